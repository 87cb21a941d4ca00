//! Runs a real Traefik with the snippet that the web UI offers, and checks what reaches Loki.

use std::time::Duration;
use std::{fs, thread};

use ringside_cluster::access::cors;
use ringside_cluster::access::origin::Origin;
use ringside_cluster::endpoints::paths::rings_and_memberlist;

use super::proxy::Proxy;
use super::upstream::{FakeLoki, RING_PAGE, RawResponse, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, WEB_UI_ORIGIN};

/// `routers` are those that the user had before.
fn start_traefik(test_name: &str, upstream: &str, routers: &str) -> Proxy {
    let snippet = cors::traefik_snippet(
        &Origin::parse(WEB_UI_ORIGIN).unwrap(),
        &Origin::parse(upstream).unwrap(),
        true,
    );
    let proxy = Proxy::start("traefik", test_name, |command, folder, port| {
        let text = snippet.text.replace("  routers:\n", &format!("  routers:\n{routers}"));
        fs::write(folder.join("routes.yaml"), text).unwrap();
        command.current_dir(folder).stdout(fs::File::create(folder.join("log")).unwrap());
        command.arg(format!("--entryPoints.web.address=127.0.0.1:{port}"));
        command.args(["--providers.file.filename=routes.yaml", "--global.checkNewVersion=false"]);
    });
    // Traefik listens before it has loaded its routes.
    let has_routes = (0..600).any(|_| {
        thread::sleep(Duration::from_millis(50));
        send(&proxy, "GET /ring", &[]).status == 200
    });
    assert!(has_routes, "Traefik doesn't route /ring");
    proxy
}

fn send(proxy: &Proxy, request_line: &str, extra_headers: &[(&str, &str)]) -> RawResponse {
    let headers = [&[("Host", &*proxy.address), ("Origin", WEB_UI_ORIGIN)], extra_headers].concat();
    send_request(&proxy.address, request_line, &headers)
}

#[test]
#[ignore = "skipped: it needs Traefik, which `make test-traefik` installs"]
fn traefik_proxies_reads_of_ring_endpoints_and_nothing_else() {
    let upstream = FakeLoki::start();
    let proxy = start_traefik("ring", &upstream.origin, "");
    for endpoint in rings_and_memberlist() {
        let response = send(&proxy, &format!("GET {}", endpoint.path), &[]);
        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (200, RING_PAGE, Some(WEB_UI_ORIGIN))
        );
    }
    let request_count = upstream.requests().len();
    let preflight =
        [("Access-Control-Request-Method", "GET"), ("Access-Control-Request-Headers", "authorization")];
    let response = send(&proxy, "OPTIONS /ring", &preflight);
    assert_eq!(response.header("access-control-allow-headers"), Some("Authorization,X-Scope-OrgID"));
    for line in ["GET /config", "GET /loki/api/v1/query", "GET /ingester/shutdown"] {
        assert_eq!(send(&proxy, line, &[("Content-Length", "0")]).status, 404, "{line}");
    }
    assert_eq!(send(&proxy, "POST /ring", &[("Content-Length", "0")]).status, 418);
    for host in FOREIGN_HOSTS {
        assert_eq!(send_request(&proxy.address, "GET /ring", &[("Host", host)]).status, 404, "{host}");
    }
    assert_eq!(upstream.requests().len(), request_count, "Loki has seen nothing of that");

    // Traefik normalizes a path before it matches and forwards it. Forgetting an instance takes a POST.
    for target in HOSTILE_TARGETS {
        send(&proxy, &format!("GET {target}"), &[]);
    }
    for request in &upstream.requests()[request_count..] {
        let line = request.lines().next().unwrap();
        assert!(["GET /ring", "GET /%72ing", "GET /ring?forget=ingester-0"].contains(&line), "{line}");
    }
}

#[test]
#[ignore = "skipped: it needs Traefik, which `make test-traefik` installs"]
fn traefik_keeps_another_router_from_changing_a_ring() {
    let upstream = FakeLoki::start();
    let router = "    loki:\n      rule: Host(`127.0.0.1`)\n      service: ringside\n";
    let proxy = start_traefik("existing", &upstream.origin, router);
    let post = |path: &str| send(&proxy, &format!("POST {path}"), &[("Content-Length", "0")]).status;

    for path in
        rings_and_memberlist().map(|endpoint| endpoint.path).chain(["//ring", "/%72ing", "/ring?forget=a"])
    {
        assert_eq!(post(path), 418, "{path}");
    }
    assert_eq!(["/loki/api/v1/push", "/loki/api/v1/query_range"].map(post), [200; 2]);
}
