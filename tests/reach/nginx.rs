//! Runs a real nginx with the snippets that the web UI offers, standalone and as the Helm chart's gateway,
//! and checks what it proxies.

use std::fmt::Write as _;
use std::fs;

use ringside_cluster::access::cors::{self, LISTEN_ADDRESS};
use ringside_cluster::access::origin::Origin;
use ringside_cluster::endpoints::paths::rings_and_memberlist;
use serde_json::Value;

use super::proxy::Proxy;
use super::read_only::assert_ring_is_read_only;
use super::upstream::{FakeLoki, RING_PAGE, RawResponse, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, WEB_UI_ORIGIN};

/// The locations that the chart's gateway proxies, according to its template; everything else is 404.
const CHART_LOCATIONS: [&str; 12] = [
    "= /ring",
    "= /memberlist",
    "= /distributor/ring",
    "= /compactor/ring",
    "= /scheduler/ring",
    "= /indexgateway/ring",
    "= /ruler/ring",
    "^~ /loki/api/v1/",
    "= /otlp/v1/logs",
    "= /flush",
    "^~ /ingester/",
    "^~ /ui",
];

const AUTH_HEADER: (&str, &str) = ("Authorization", "Basic bG9raTpzZWNyZXQ=");

fn origin(text: &str) -> Origin {
    Origin::parse(text).unwrap()
}

/// Starts the chart's gateway with the snippet's values, assembled as the chart's template does.
fn start_chart_gateway(test_name: &str, upstream: &FakeLoki, with_auth: bool) -> Proxy {
    let values: Value =
        serde_saphyr::from_str(&cors::helm_snippet(&origin(WEB_UI_ORIGIN), with_auth).text).unwrap();
    let value = |name: &str| values["gateway"]["nginxConfig"][name].as_str().unwrap().to_owned();
    let mut text = format!("{}\nserver {{\nlisten {LISTEN_ADDRESS};\n", value("httpSnippet"));
    if with_auth {
        let file = format!("{}/nginx-{test_name}.htpasswd", env!("CARGO_TARGET_TMPDIR"));
        fs::write(&file, "loki:{PLAIN}secret\n").unwrap();
        let _ = write!(text, "auth_basic \"Loki\";\nauth_basic_user_file \"{file}\";\n");
    }
    for location in CHART_LOCATIONS {
        let _ = writeln!(text, "location {location} {{ proxy_pass {}$request_uri; }}", upstream.origin);
    }
    Proxy::start_nginx(test_name, &format!("{text}{}\n}}\n", value("serverSnippet")))
}

fn get(proxy: &Proxy, path: &str, extra_headers: &[(&str, &str)]) -> RawResponse {
    let headers = [&[("Host", &*proxy.address), ("Origin", WEB_UI_ORIGIN)], extra_headers].concat();
    send_request(&proxy.address, &format!("GET {path}"), &headers)
}

fn preflight(proxy: &Proxy, path: &str) -> RawResponse {
    let headers = [
        ("Host", &*proxy.address),
        ("Origin", WEB_UI_ORIGIN),
        ("Access-Control-Request-Method", "GET"),
        ("Access-Control-Request-Headers", "authorization,x-scope-orgid"),
    ];
    send_request(&proxy.address, &format!("OPTIONS {path}"), &headers)
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_charts_gateway_lets_the_web_ui_read_rings_and_nothing_else() {
    let upstream = FakeLoki::start();
    let proxy = start_chart_gateway("values", &upstream, false);
    for endpoint in rings_and_memberlist() {
        let response = get(&proxy, endpoint.path, &[]);
        assert_eq!(response.allowed_origin(), Some(WEB_UI_ORIGIN), "{}", endpoint.path);
        if CHART_LOCATIONS.contains(&&*format!("= {}", endpoint.path)) {
            assert_eq!((response.status, &*response.body), (200, RING_PAGE));
        }
    }
    assert_eq!(
        get(&proxy, "/memberlist?viewKey=collectors/ring&format=json", &[]).allowed_origin(),
        Some(WEB_UI_ORIGIN)
    );
    for path in ["/loki/api/v1/push", "/loki/api/v1/query?query=a", "/loki/api/v1/x/ring"] {
        let response = get(&proxy, path, &[]);
        assert_eq!(
            (response.status, response.allowed_origin()),
            (200, None),
            "{path} is served, and not for the page"
        );
    }
    for target in ["/config"].iter().chain(&HOSTILE_TARGETS) {
        assert_eq!(get(&proxy, target, &[]).allowed_origin(), None, "{target}");
    }
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_charts_gateway_requires_the_password_except_for_preflights() {
    let upstream = FakeLoki::start();
    let proxy = start_chart_gateway("password", &upstream, true);
    let response = preflight(&proxy, "/ring");
    assert_eq!((response.status, response.allowed_origin()), (204, Some(WEB_UI_ORIGIN)));
    assert_eq!(response.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(response.header("access-control-max-age"), Some("600"));
    let response = preflight(&proxy, "/loki/api/v1/push");
    assert_eq!((response.status, response.allowed_origin()), (401, None), "nothing is allowed for push");
    assert_eq!(response.header("access-control-allow-headers"), None);
    assert_eq!(upstream.requests(), [""; 0]);

    let response = get(&proxy, "/ring", &[]);
    assert_eq!(
        (response.status, response.allowed_origin()),
        (401, Some(WEB_UI_ORIGIN)),
        "the page sees that a password is wanted"
    );
    let response = get(&proxy, "/ring", &[AUTH_HEADER]);
    assert_eq!(
        (response.status, &*response.body, response.allowed_origin()),
        (200, RING_PAGE, Some(WEB_UI_ORIGIN))
    );
    assert_eq!(response.header("access-control-allow-headers"), None);
    assert_eq!(get(&proxy, "/loki/api/v1/push", &[AUTH_HEADER]).allowed_origin(), None);
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn error_responses_also_have_cors_headers() {
    let upstream = FakeLoki::start();
    for proxy in [
        start_chart_gateway("errors", &upstream, false),
        start_chart_gateway("errors-password", &upstream, true),
    ] {
        for (tenant, status) in [("missing", 404), ("broken", 500)] {
            let response = get(&proxy, "/memberlist", &[AUTH_HEADER, ("X-Scope-OrgID", tenant)]);
            assert_eq!(
                (response.status, response.allowed_origin()),
                (status, Some(WEB_UI_ORIGIN)),
                "{}",
                response.body
            );
        }
    }
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn a_standalone_server_proxies_ring_endpoints_and_nothing_else() {
    let upstream = FakeLoki::start();
    let text = cors::nginx_snippet(&origin(WEB_UI_ORIGIN), &origin(&upstream.origin), false).text;
    assert_eq!(text.matches(LISTEN_ADDRESS).count(), 2, "the test changes the port, and nothing else");
    let proxy = Proxy::start_nginx("own", &text);
    for endpoint in rings_and_memberlist() {
        let response = get(&proxy, endpoint.path, &[("Accept", "application/json")]);
        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (200, RING_PAGE, Some(WEB_UI_ORIGIN)),
            "{}",
            endpoint.path
        );
    }
    let requests = upstream.requests();
    assert!(requests.iter().all(|request| request.contains("\naccept: application/json\n")), "{requests:?}");
    for path in ["/", "/config", "/ring/", "/loki/api/v1/push", "/loki/api/v1/query", "/metrics"] {
        let response = get(&proxy, path, &[]);
        assert_eq!((response.status, response.allowed_origin()), (404, None), "{path}");
    }
    for method in ["POST", "PUT", "DELETE"] {
        let headers = [("Host", &*proxy.address), ("Origin", WEB_UI_ORIGIN), ("Content-Length", "0")];
        assert_eq!(
            send_request(&proxy.address, &format!("{method} /ring"), &headers).status,
            403,
            "{method}"
        );
    }
    for target in HOSTILE_TARGETS {
        let response = get(&proxy, target, &[]);
        assert_eq!((response.status, response.allowed_origin()), (404, None), "{target}");
    }
    for host in FOREIGN_HOSTS {
        let response = send_request(&proxy.address, "GET /ring", &[("Host", host)]);
        assert_eq!((response.status, response.allowed_origin()), (421, None), "{host}");
    }
    assert_eq!(upstream.requests().len(), requests.len(), "Loki has seen nothing of that");
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn a_standalone_server_accepts_localhost_and_proxies_read_only_queries_without_a_body() {
    let upstream = FakeLoki::start();
    let proxy = Proxy::start_nginx(
        "query",
        &cors::nginx_snippet(&origin(WEB_UI_ORIGIN), &origin(&upstream.origin), false).text,
    );
    let target = "GET /memberlist?viewKey=collectors%2Fring&format=json";
    let form = [("Host", "localhost"), ("Content-Length", "8"), ("Connection", "close\r\n\r\nforget=a")];
    assert_eq!(send_request(&proxy.address, target, &form).status, 200);
    let request = upstream.requests().remove(0);
    assert!(request.starts_with(&format!("{target}\n")) && !request.contains("forget"), "{request}");
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn a_standalone_server_answers_preflights_and_returns_502_when_loki_is_down() {
    let dead_upstream = Origin::parse("http://127.0.0.1:9").unwrap();
    let proxy =
        Proxy::start_nginx("gone", &cors::nginx_snippet(&origin(WEB_UI_ORIGIN), &dead_upstream, true).text);
    let response = preflight(&proxy, "/memberlist");
    assert_eq!((response.status, response.allowed_origin()), (204, Some(WEB_UI_ORIGIN)));
    assert_eq!(response.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(preflight(&proxy, "/loki/api/v1/push").status, 404);
    let response = get(&proxy, "/ring", &[]);
    assert_eq!((response.status, response.allowed_origin()), (502, Some(WEB_UI_ORIGIN)));
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_site_is_served_beside_the_rings_with_correct_mime_types() {
    let upstream = FakeLoki::start();
    let folder = format!("{}/nginx-page-dist", env!("CARGO_TARGET_TMPDIR"));
    fs::create_dir_all(&folder).unwrap();
    for (name, text) in
        [("index.html", "<!doctype html>"), ("a.js", ""), ("a_bg.wasm", "\0asm"), ("a.css", "")]
    {
        fs::write(format!("{folder}/{name}"), text).unwrap();
    }
    let snippet = cors::same_origin_snippet().text;
    let alias = "alias /usr/share/ringside/;";
    assert_eq!(snippet.matches(alias).count(), 1, "the test changes the folder, and nothing else");
    let snippet = snippet.replace(alias, &format!("alias \"{folder}/\";"));
    let ring_location = format!("location = /ring {{ proxy_pass {}; }}", upstream.origin);
    let proxy = Proxy::start_nginx(
        "page",
        &format!(
            "default_type application/octet-stream;\nserver {{\nlisten {LISTEN_ADDRESS};\n{ring_location}\n{snippet}}}\n"
        ),
    );
    for (path, content_type) in [
        ("/ringside/", "text/html"),
        ("/ringside/a.js", "text/javascript"),
        ("/ringside/a_bg.wasm", "application/wasm"),
        ("/ringside/a.css", "text/css"),
    ] {
        let response = get(&proxy, path, &[]);
        assert_eq!((response.status, response.header("content-type")), (200, Some(content_type)), "{path}");
    }
    assert_eq!(get(&proxy, "/ringside/", &[]).body, "<!doctype html>");
    assert_eq!(get(&proxy, "/ringside/../ring", &[]).body, RING_PAGE);
    assert_eq!(get(&proxy, "/ringside../nginx-page/nginx.conf", &[]).status, 404);
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_charts_gateway_refuses_to_change_a_ring() {
    for with_auth in [false, true] {
        let upstream = FakeLoki::start();
        let proxy = start_chart_gateway(&format!("read-only-{with_auth}"), &upstream, with_auth);

        assert_ring_is_read_only(&proxy, &upstream, &[AUTH_HEADER]);
    }
}

/// Starts a server that forwards every request, with these additions to the `http` and the `server` block.
fn start_existing_server(test_name: &str, upstream: &FakeLoki, http: &str, server: &str) -> Proxy {
    let location = format!("location / {{ proxy_pass {}; }}", upstream.origin);
    Proxy::start_nginx(
        test_name,
        &format!("{http}server {{\nlisten {LISTEN_ADDRESS};\n{location}\n{server}}}\n"),
    )
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn a_server_that_hosts_the_site_refuses_to_change_a_ring() {
    let upstream = FakeLoki::start();
    let proxy = start_existing_server("read-only-site", &upstream, "", &cors::same_origin_snippet().text);

    assert_ring_is_read_only(&proxy, &upstream, &[]);
}

#[test]
#[ignore = "skipped: it needs nginx, which `make test-proxies` installs"]
fn the_lines_for_an_existing_server_refuse_to_change_a_ring() {
    for with_auth in [false, true] {
        let upstream = FakeLoki::start();
        let text = cors::nginx_snippet(&origin(WEB_UI_ORIGIN), &origin(&upstream.origin), with_auth).text;
        // The snippet's note names these parts.
        let maps = &text[..text.find("server {").unwrap()];
        let lines = &text[text.find("add_header").unwrap()..];
        let refusal = lines.find("return 403").unwrap();
        let lines = &lines[..=refusal + lines[refusal..].find('}').unwrap()];
        let proxy = start_existing_server(&format!("read-only-existing-{with_auth}"), &upstream, maps, lines);

        assert_ring_is_read_only(&proxy, &upstream, &[]);
    }
}
