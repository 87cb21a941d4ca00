//! Tests `ringside relay`: which requests and headers it proxies to Loki, which it refuses, and its CORS
//! headers.

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};

use ringside_cluster::endpoints::paths;

use super::server::{Server, assert_refuses_to_start};
use super::upstream::{FakeLoki, RELAYED_METRICS, RING_PAGE, RawResponse, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, WEB_UI_ORIGIN};

struct Relay(Server);

impl Relay {
    fn start(upstream: &str, extra_args: &[&str]) -> Self {
        Self::start_at("127.0.0.1:0", upstream, extra_args).0
    }

    /// Starts a relay, and also returns the first line that it prints.
    fn start_at(listen: &str, upstream: &str, extra_args: &[&str]) -> (Self, String) {
        let base_args = ["relay", "--to", upstream, "--allow-origin", WEB_UI_ORIGIN, "--listen", listen];
        let (server, line) = Server::start(&[&base_args, extra_args].concat(), ". Enter http://");
        (Self(server), line)
    }

    /// Sends a request with the `Origin` header of the web page that the relay allows.
    fn send(&self, request_line: &str, extra_headers: &[(&str, &str)]) -> RawResponse {
        let headers = [&[("Host", &*self.0.address), ("Origin", WEB_UI_ORIGIN)], extra_headers].concat();
        send_request(&self.0.address, request_line, &headers)
    }
}

#[test]
fn every_page_but_the_metrics_is_relayed_unchanged_with_only_the_allowed_headers() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for page in paths::all().filter(|page| page.path != "/metrics") {
        let response = relay.send(&format!("GET {}", page.path), &[("Accept", "application/json")]);
        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (200, RING_PAGE, Some(WEB_UI_ORIGIN)),
            "{}",
            page.path
        );
        assert_eq!(response.header("content-type"), Some("application/json"));
        assert_eq!(response.header("vary"), Some("Origin"));
        assert_eq!(
            response.header_names(),
            [
                "access-control-allow-origin",
                "cache-control",
                "connection",
                "content-length",
                "content-type",
                "date",
                "vary",
                "x-content-type-options"
            ]
        );
    }
    let query = "/memberlist?viewKey=collectors%2Fring&format=json";
    assert_eq!(relay.send(&format!("GET {query}"), &[]).status, 200);
    assert!(upstream.requests().last().unwrap().starts_with(&format!("GET {query}\n")));
}

#[test]
fn only_the_metrics_that_the_web_ui_reads_are_relayed() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for (tenant, status, body) in [("metrics", 200, RELAYED_METRICS), ("broken", 500, "")] {
        let response = relay.send("GET /metrics", &[("X-Scope-OrgID", tenant)]);

        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (status, body, Some(WEB_UI_ORIGIN))
        );
    }
}

#[test]
fn only_accept_tenant_and_authorization_headers_reach_loki() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let forwarded_headers =
        [("Authorization", "Basic YTpi"), ("X-Scope-OrgID", "t"), ("Accept", "application/json")];
    let dropped_headers = [
        ("Cookie", "session=1"),
        ("Referer", WEB_UI_ORIGIN),
        ("X-Forwarded-For", "10.0.0.1"),
        ("If-None-Match", "a"),
    ];
    relay.send("GET /ring", &[&forwarded_headers[..], &dropped_headers[..]].concat());
    let request = upstream.requests().remove(0);
    let mut names: Vec<_> = request.lines().skip(1).map(|line| line.split(':').next().unwrap()).collect();
    names.sort_unstable();
    assert_eq!(names, ["accept", "authorization", "host", "user-agent", "x-scope-orgid"]);
    assert!(
        request.contains("authorization: Basic YTpi\n") && request.contains("x-scope-orgid: t\n"),
        "{request}"
    );
}

#[test]
fn lokis_errors_are_proxied_with_cors_headers() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for (tenant, status, body) in
        [("missing", 404, "value not found"), ("broken", 500, "too many unhealthy instances in the ring")]
    {
        let response = relay.send("GET /memberlist", &[("X-Scope-OrgID", tenant)]);
        assert_eq!(
            (response.status, &*response.body, response.allowed_origin()),
            (status, body, Some(WEB_UI_ORIGIN))
        );
    }
}

#[test]
fn refused_requests_never_reach_loki() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    for (request_line, status) in [
        ("POST /ring", 405),
        ("POST /memberlist", 405),
        ("PUT /ring", 405),
        ("DELETE /ring", 405),
        ("HEAD /ring", 405),
        ("GET /", 404),
        ("GET /config", 404),
        ("GET /flush", 404),
        ("GET /ingester/shutdown", 404),
        ("POST /loki/api/v1/push", 404),
        ("GET /loki/api/v1/query?query=a", 404),
        ("GET /ring/../config", 404),
        ("GET //ring", 404),
        ("GET /memberlist?deleteMessages=true", 400),
        ("GET /ring?tokens=true&forget=a", 400),
    ] {
        let response = relay.send(request_line, &[]);
        assert_eq!(
            (response.status, response.allowed_origin()),
            (status, Some(WEB_UI_ORIGIN)),
            "{request_line}"
        );
        assert!(
            response.body.is_empty() || response.body.starts_with("ringside relay: "),
            "{}",
            response.body
        );
    }
    for target in HOSTILE_TARGETS {
        let response = relay.send(&format!("GET {target}"), &[]);
        assert!(matches!(response.status, 400 | 404), "{target}: {}", response.status);
    }
    for host in FOREIGN_HOSTS {
        assert_eq!(send_request(&relay.0.address, "GET /ring", &[("Host", host)]).status, 403, "{host}");
    }
    let own_host = ("Host", &*relay.0.address);
    for headers in [
        vec![own_host, ("Origin", "https://evil.example")],
        vec![own_host, ("Origin", "null")],
        vec![own_host, ("Sec-Fetch-Site", "cross-site")],
        vec![("Host", "evil.example"), ("Origin", WEB_UI_ORIGIN)],
        vec![],
    ] {
        let response = send_request(&relay.0.address, "GET /ring", &headers);
        assert!(matches!(response.status, 400 | 403), "{headers:?}");
        assert_eq!(response.allowed_origin(), None, "{headers:?}");
    }
    let not_found_body = relay.send("GET /config", &[]).body;
    assert!(paths::all().all(|page| not_found_body.contains(page.path)), "{not_found_body}");
    assert_eq!(relay.send("POST /ring", &[]).header("allow"), Some("GET, OPTIONS"));
    assert_eq!(upstream.requests(), [""; 0]);
}

#[test]
fn a_form_that_forgets_an_instance_is_not_relayed() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let form = [("Content-Type", "application/x-www-form-urlencoded"), ("Content-Length", "0")];
    assert_eq!(relay.send("POST /ring", &form).status, 405);
    assert_eq!(relay.send("POST /ring?forget=ingester-0", &form).status, 405);
    assert_eq!(upstream.requests(), [""; 0]);
}

#[test]
fn the_upstreams_path_prefix_is_added_to_every_request() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&format!("{}/pods/loki-write-0:3100/proxy", upstream.origin), &[]);
    assert_eq!(relay.send("GET /ring?tokens=true", &[]).status, 200);
    assert!(upstream.requests()[0].starts_with("GET /pods/loki-write-0:3100/proxy/ring?tokens=true\n"));
}

#[test]
fn stalled_clients_hold_at_most_four_responses() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &["--timeout", "3s"]);
    // The response has the maximum size, which is more than the socket buffers hold. The client only reads
    // the status line, so the response stalls.
    let open_stalled_request = || {
        let mut stream = TcpStream::connect(&relay.0.address).unwrap();
        stream.write_all(b"GET /ring HTTP/1.1\r\nHost: localhost\r\nX-Scope-OrgID: full\r\n\r\n").unwrap();
        let mut status_line = [0; 12];
        stream.read_exact(&mut status_line).unwrap();
        (stream, String::from_utf8(status_line.to_vec()).unwrap())
    };
    let mut stalled_requests: Vec<_> = (0..4).map(|_| open_stalled_request()).collect();
    assert!(
        stalled_requests.iter().all(|(_, status_line)| status_line == "HTTP/1.1 200"),
        "{stalled_requests:?}"
    );
    assert_eq!(open_stalled_request().1, "HTTP/1.1 503");
    assert_eq!(upstream.requests().len(), 4, "Loki isn't asked for what there is no room for");
    stalled_requests.pop();
    assert_eq!(open_stalled_request().1, "HTTP/1.1 200", "a client that leaves makes room");
}

#[test]
fn preflights_are_answered_without_loki() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &[]);
    let preflight_headers = [
        ("Access-Control-Request-Method", "GET"),
        ("Access-Control-Request-Headers", "authorization,x-scope-orgid"),
    ];
    let response = relay.send("OPTIONS /ring", &preflight_headers);
    assert_eq!((response.status, response.allowed_origin()), (204, Some(WEB_UI_ORIGIN)));
    assert_eq!(response.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(response.header("access-control-allow-methods"), Some("GET"));
    assert_eq!(response.header("access-control-allow-private-network"), None);
    let private_network_headers =
        [&preflight_headers[..], &[("Access-Control-Request-Private-Network", "true")]].concat();
    let response = relay.send("OPTIONS /ring", &private_network_headers);
    assert_eq!(response.header("access-control-allow-private-network"), Some("true"));
    let foreign_origin_headers =
        [&private_network_headers[..], &[("Host", &*relay.0.address), ("Origin", "https://evil.example")]]
            .concat();
    assert_eq!(send_request(&relay.0.address, "OPTIONS /ring", &foreign_origin_headers).status, 403);
    assert_eq!(relay.send("OPTIONS /ring", &[("Access-Control-Request-Method", "POST")]).status, 405);
    assert_eq!(upstream.requests(), [""; 0]);
}

#[test]
fn upstream_failures_are_reported_to_the_page() {
    let upstream = FakeLoki::start();
    let relay = Relay::start(&upstream.origin, &["--timeout", "300ms"]);
    for (tenant, status, message) in [
        ("large", 502, "sent more than 33554432 bytes"),
        ("elsewhere", 502, "answered 302 Found, a redirect"),
        ("silent", 504, "did not respond within 300ms"),
    ] {
        let relay = if tenant == "silent" { &relay } else { &Relay::start(&upstream.origin, &[]) };
        let response = relay.send("GET /ring", &[("X-Scope-OrgID", tenant)]);
        assert_eq!(
            (response.status, response.allowed_origin()),
            (status, Some(WEB_UI_ORIGIN)),
            "{tenant}: {}",
            response.body
        );
        assert!(response.body.starts_with("ringside relay: http://127.0.0.1:"), "{}", response.body);
        assert!(response.body.contains(message), "{}", response.body);
        assert_eq!(response.header("location"), None);
    }
    let closed_address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let response = Relay::start(&format!("http://{closed_address}"), &[]).send("GET /ring", &[]);
    assert_eq!((response.status, response.allowed_origin()), (502, Some(WEB_UI_ORIGIN)));
    assert!(response.body.contains("cannot reach"), "{}", response.body);
}

#[test]
fn a_relay_with_invalid_or_unsafe_arguments_does_not_start() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let used_address = listener.local_addr().unwrap().to_string();
    let loki_url = "http://127.0.0.1:3100";
    for (arguments, message) in [
        (["--to", "ftp://loki.example", "--allow-origin", WEB_UI_ORIGIN], "--to: an origin starts with"),
        (["--to", "loki.example/a/../ring", "--allow-origin", WEB_UI_ORIGIN], "--to: a path may only"),
        (
            ["--to", loki_url, "--allow-origin", "docs.example"],
            "--allow-origin: an origin starts with http:// or https://",
        ),
        (["--to", loki_url, "--allow-origin", WEB_UI_ORIGIN], "choose another address"),
    ] {
        assert_refuses_to_start(
            &[&["relay"], &arguments[..], &["--listen", &used_address]].concat(),
            message,
        );
    }
    assert_refuses_to_start(
        &["relay", "--to", loki_url, "--allow-origin", WEB_UI_ORIGIN, "--listen", "0.0.0.0:0"],
        "add --expose",
    );
    assert_refuses_to_start(&["relay", "--to", loki_url], "--allow-origin");
}

#[test]
fn exposed_relay_prints_a_warning_and_still_refuses_foreign_hosts() {
    let upstream = FakeLoki::start();
    let (relay, line) = Relay::start_at("0.0.0.0:0", &upstream.origin, &["--expose"]);
    assert!(line.contains("Enter http://127.0.0.1:") && line.contains("Anyone who can reach"), "{line}");
    assert_eq!(relay.send("GET /ring", &[]).status, 200);
    assert_eq!(send_request(&relay.0.address, "GET /ring", &[("Host", "10.0.0.1:3101")]).status, 200);
    assert_eq!(send_request(&relay.0.address, "GET /ring", &[("Host", "evil.example")]).status, 403);
    assert!(!Relay::start_at("127.0.0.1:0", &upstream.origin, &[]).1.contains("Anyone who can reach"));
}
