//! Runs a real Caddy with the snippet that the web UI offers, and checks what it proxies.

use std::fs;

use ringside_cluster::access::cors::{self, LISTEN_ADDRESS};
use ringside_cluster::access::origin::Origin;
use ringside_cluster::endpoints::paths::rings_and_memberlist;

use super::proxy::Proxy;
use super::read_only::assert_ring_is_read_only;
use super::upstream::{FakeLoki, RING_PAGE, RawResponse, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, WEB_UI_ORIGIN};

/// Starts Caddy with the snippet for this upstream; only the port differs from what users paste.
fn start_caddy(test_name: &str, upstream: &str, with_auth: bool) -> Proxy {
    start_with(test_name, &snippet(upstream, with_auth))
}

fn snippet(upstream: &str, with_auth: bool) -> String {
    let page_origin = Origin::parse(WEB_UI_ORIGIN).unwrap();
    cors::caddy_snippet(&page_origin, &Origin::parse(upstream).unwrap(), with_auth).text
}

fn start_with(test_name: &str, text: &str) -> Proxy {
    let site = format!("http://:{} {{", LISTEN_ADDRESS.split_once(':').unwrap().1);
    assert_eq!(text.matches(&site).count(), 1);
    Proxy::start("caddy", test_name, |command, folder, port| {
        let text = text.replace(&site, &format!("http://:{port} {{"));
        // Disable Caddy's admin API, through which other processes could reconfigure it.
        fs::write(folder.join("Caddyfile"), format!("{{\n\tadmin off\n}}\n{text}")).unwrap();
        let log = fs::File::create(folder.join("log")).unwrap();
        command.arg("run").arg("--config").arg(folder.join("Caddyfile")).args(["--adapter", "caddyfile"]);
        command.env("HOME", folder).env("XDG_DATA_HOME", folder).env("XDG_CONFIG_HOME", folder).stderr(log);
    })
}

fn send(proxy: &Proxy, request_line: &str, extra_headers: &[(&str, &str)]) -> RawResponse {
    let headers = [&[("Host", &*proxy.address), ("Origin", WEB_UI_ORIGIN)], extra_headers].concat();
    send_request(&proxy.address, request_line, &headers)
}

#[test]
#[ignore = "skipped: it needs Caddy, which `make test-proxies` installs"]
fn caddy_proxies_ring_endpoints_and_nothing_else() {
    let upstream = FakeLoki::start();
    let proxy = start_caddy("plain", &upstream.origin, false);
    for endpoint in rings_and_memberlist() {
        let response = send(&proxy, &format!("GET {}", endpoint.path), &[]);
        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (200, RING_PAGE, Some(WEB_UI_ORIGIN)),
            "{}",
            endpoint.path
        );
    }
    for (tenant, status) in [("missing", 404), ("broken", 500)] {
        let response = send(&proxy, "GET /memberlist", &[("X-Scope-OrgID", tenant)]);
        assert_eq!(
            (response.status, response.allowed_origin()),
            (status, Some(WEB_UI_ORIGIN)),
            "{}",
            response.body
        );
    }
    let request_count = upstream.requests().len();
    for line in
        ["GET /loki/api/v1/push", "GET /loki/api/v1/query", "GET /config", "GET /ring/", "GET /metrics"]
    {
        let response = send(&proxy, line, &[]);
        assert_eq!((response.status, response.allowed_origin()), (404, None), "{line}");
    }
    for target in HOSTILE_TARGETS {
        let response = send(&proxy, &format!("GET {target}"), &[]);
        assert_eq!((response.status, response.allowed_origin()), (404, None), "{target}");
    }
    for host in FOREIGN_HOSTS {
        let response = send_request(&proxy.address, "GET /ring", &[("Host", host)]);
        assert_eq!((response.status, response.allowed_origin()), (404, None), "{host}");
    }
    assert_eq!(send(&proxy, "POST /ring", &[("Content-Length", "0")]).status, 403);
    assert_eq!(upstream.requests().len(), request_count, "Loki has seen nothing of that");
    let target = "GET /memberlist?viewKey=collectors%2Fring&format=json";
    assert_eq!(send_request(&proxy.address, target, &[("Host", "localhost")]).status, 200);
    assert!(upstream.requests().last().unwrap().starts_with(&format!("{target}\n")));
    let form = [("Content-Length", "8"), ("Connection", "close\r\n\r\nforget=a")];
    assert!(matches!(send(&proxy, "GET /ring", &form).status, 413 | 502));
    assert!(upstream.requests().iter().all(|request| !request.contains("forget")), "no body passes");
}

#[test]
#[ignore = "skipped: it needs Caddy, which `make test-proxies` installs"]
fn caddy_answers_preflights_and_returns_502_when_loki_is_down() {
    let proxy = start_caddy("password", "http://127.0.0.1:9", true);
    let preflight_headers =
        [("Access-Control-Request-Method", "GET"), ("Access-Control-Request-Headers", "authorization")];
    let response = send(&proxy, "OPTIONS /ring", &preflight_headers);
    assert_eq!((response.status, response.allowed_origin()), (204, Some(WEB_UI_ORIGIN)));
    assert_eq!(response.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(send(&proxy, "OPTIONS /loki/api/v1/push", &preflight_headers).status, 404);
    let response = send(&proxy, "GET /ring", &[]);
    assert_eq!((response.status, response.allowed_origin()), (502, Some(WEB_UI_ORIGIN)));
}

#[test]
#[ignore = "skipped: it needs Caddy, which `make test-proxies` installs"]
fn a_site_that_forwards_everything_else_refuses_to_change_a_ring() {
    let upstream = FakeLoki::start();
    let text = snippet(&upstream.origin, false)
        .replace("respond 404", &format!("reverse_proxy {}", upstream.origin));

    assert_ring_is_read_only(&start_with("existing", &text), &upstream, &[]);
}

#[test]
#[ignore = "skipped: it needs Caddy, which `make test-proxies` installs"]
fn the_gateway_of_three_containers_refuses_to_change_a_ring() {
    let upstream = FakeLoki::start();
    let text = include_str!("../../examples/cluster/three-containers/Caddyfile")
        .replace("\n:3100 {", "\nhttp://:3101 {\n\tbind 127.0.0.1")
        .replace("loki-1:3100 loki-2:3100 loki-3:3100", &upstream.origin)
        // Its requests would mix with those of the test.
        .replace("health_uri /ready", "");

    assert_ring_is_read_only(&start_with("three-containers", &text), &upstream, &[]);
}
