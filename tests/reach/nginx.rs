use std::fmt::Write as _;
use std::fs;

use ringside::cluster::access::cors;
use ringside::cluster::access::cors::LISTEN_ADDRESS;
use ringside::cluster::access::origin::Origin;
use ringside::cluster::endpoints::paths::rings_and_memberlist;
use serde_json::Value;

use super::proxy::Proxy;
use super::upstream::{FakeLoki, RING_PAGE, RawResponse, send_request};
use super::{FOREIGN_HOSTS, HOSTILE_TARGETS, PAGE_ORIGIN};

/// The locations that the chart's gateway proxies, according to its template; everything else is 404.
const CHART_LOCATIONS: [&str; 8] = [
    "= /ring",
    "= /memberlist",
    "= /distributor/ring",
    "= /compactor/ring",
    "= /scheduler/ring",
    "= /indexgateway/ring",
    "= /ruler/ring",
    "^~ /loki/api/v1/",
];

const AUTH_HEADER: (&str, &str) = ("Authorization", "Basic bG9raTpzZWNyZXQ=");

fn origin(text: &str) -> Origin {
    Origin::parse(text).unwrap()
}

/// Starts the chart's gateway with the snippet's values, assembled as the chart's template does.
fn start_chart_gateway(test: &str, upstream: &FakeLoki, with_auth: bool) -> Proxy {
    let values: Value =
        serde_saphyr::from_str(&cors::helm_snippet(&origin(PAGE_ORIGIN), with_auth).text).unwrap();
    let value = |name: &str| values["gateway"]["nginxConfig"][name].as_str().unwrap().to_owned();
    let mut text = format!("{}\nserver {{\nlisten {LISTEN_ADDRESS};\n", value("httpSnippet"));
    if with_auth {
        let file = format!("{}/nginx-{test}.htpasswd", env!("CARGO_TARGET_TMPDIR"));
        fs::write(&file, "loki:{PLAIN}secret\n").unwrap();
        let _ = write!(text, "auth_basic \"Loki\";\nauth_basic_user_file \"{file}\";\n");
    }
    for location in CHART_LOCATIONS {
        let _ = writeln!(text, "location {location} {{ proxy_pass {}$request_uri; }}", upstream.origin);
    }
    Proxy::nginx(test, &format!("{text}{}\n}}\n", value("serverSnippet")))
}

fn get(proxy: &Proxy, path: &str, extra_headers: &[(&str, &str)]) -> RawResponse {
    let headers = [&[("Host", &*proxy.address), ("Origin", PAGE_ORIGIN)], extra_headers].concat();
    send_request(&proxy.address, &format!("GET {path}"), &headers)
}

fn preflight(proxy: &Proxy, path: &str) -> RawResponse {
    let headers = [
        ("Host", &*proxy.address),
        ("Origin", PAGE_ORIGIN),
        ("Access-Control-Request-Method", "GET"),
        ("Access-Control-Request-Headers", "authorization,x-scope-orgid"),
    ];
    send_request(&proxy.address, &format!("OPTIONS {path}"), &headers)
}

#[test]
fn the_charts_gateway_lets_the_page_read_rings_and_nothing_else() {
    let upstream = FakeLoki::start();
    let proxy = start_chart_gateway("values", &upstream, false);
    for page in rings_and_memberlist() {
        let reply = get(&proxy, page.path, &[]);
        assert_eq!(reply.allowed_origin(), Some(PAGE_ORIGIN), "{}", page.path);
        if CHART_LOCATIONS.contains(&&*format!("= {}", page.path)) {
            assert_eq!((reply.status, &*reply.body), (200, RING_PAGE));
        }
    }
    assert_eq!(
        get(&proxy, "/memberlist?viewKey=collectors/ring&format=json", &[]).allowed_origin(),
        Some(PAGE_ORIGIN)
    );
    for path in ["/loki/api/v1/push", "/loki/api/v1/query?query=a", "/loki/api/v1/x/ring"] {
        let reply = get(&proxy, path, &[]);
        assert_eq!(
            (reply.status, reply.allowed_origin()),
            (200, None),
            "{path} is served, and not for the page"
        );
    }
    for target in ["/config"].iter().chain(&HOSTILE_TARGETS) {
        assert_eq!(get(&proxy, target, &[]).allowed_origin(), None, "{target}");
    }
}

#[test]
fn the_charts_gateway_requires_the_password_except_for_preflights() {
    let upstream = FakeLoki::start();
    let proxy = start_chart_gateway("password", &upstream, true);
    let reply = preflight(&proxy, "/ring");
    assert_eq!((reply.status, reply.allowed_origin()), (204, Some(PAGE_ORIGIN)));
    assert_eq!(reply.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(reply.header("access-control-max-age"), Some("600"));
    let reply = preflight(&proxy, "/loki/api/v1/push");
    assert_eq!((reply.status, reply.allowed_origin()), (401, None), "nothing is allowed for push");
    assert_eq!(reply.header("access-control-allow-headers"), None);
    assert_eq!(upstream.requests(), [""; 0]);

    let reply = get(&proxy, "/ring", &[]);
    assert_eq!(
        (reply.status, reply.allowed_origin()),
        (401, Some(PAGE_ORIGIN)),
        "the page sees that a password is wanted"
    );
    let reply = get(&proxy, "/ring", &[AUTH_HEADER]);
    assert_eq!((reply.status, &*reply.body, reply.allowed_origin()), (200, RING_PAGE, Some(PAGE_ORIGIN)));
    assert_eq!(reply.header("access-control-allow-headers"), None);
    assert_eq!(get(&proxy, "/loki/api/v1/push", &[AUTH_HEADER]).allowed_origin(), None);
}

#[test]
fn error_responses_also_have_cors_headers() {
    let upstream = FakeLoki::start();
    for proxy in [
        start_chart_gateway("errors", &upstream, false),
        start_chart_gateway("errors-password", &upstream, true),
    ] {
        for (tenant, status) in [("missing", 404), ("broken", 500)] {
            let reply = get(&proxy, "/memberlist", &[AUTH_HEADER, ("X-Scope-OrgID", tenant)]);
            assert_eq!((reply.status, reply.allowed_origin()), (status, Some(PAGE_ORIGIN)), "{}", reply.body);
        }
    }
}

#[test]
fn a_standalone_server_proxies_ring_pages_and_nothing_else() {
    let upstream = FakeLoki::start();
    let text = cors::nginx_snippet(&origin(PAGE_ORIGIN), &origin(&upstream.origin), false).text;
    assert_eq!(text.matches(LISTEN_ADDRESS).count(), 2, "the test changes the port, and nothing else");
    let proxy = Proxy::nginx("own", &text);
    for page in rings_and_memberlist() {
        let reply = get(&proxy, page.path, &[("Accept", "application/json")]);
        assert_eq!(
            (reply.status, &*reply.body, reply.allowed_origin()),
            (200, RING_PAGE, Some(PAGE_ORIGIN)),
            "{}",
            page.path
        );
    }
    let requests = upstream.requests();
    assert!(requests.iter().all(|request| request.contains("\naccept: application/json\n")), "{requests:?}");
    for path in ["/", "/config", "/ring/", "/loki/api/v1/push", "/loki/api/v1/query", "/metrics"] {
        let reply = get(&proxy, path, &[]);
        assert_eq!((reply.status, reply.allowed_origin()), (404, None), "{path}");
    }
    for method in ["POST", "PUT", "DELETE"] {
        let headers = [("Host", &*proxy.address), ("Origin", PAGE_ORIGIN), ("Content-Length", "0")];
        assert_eq!(
            send_request(&proxy.address, &format!("{method} /ring"), &headers).status,
            403,
            "{method}"
        );
    }
    for target in HOSTILE_TARGETS {
        let reply = get(&proxy, target, &[]);
        assert_eq!((reply.status, reply.allowed_origin()), (404, None), "{target}");
    }
    for host in FOREIGN_HOSTS {
        let reply = send_request(&proxy.address, "GET /ring", &[("Host", host)]);
        assert_eq!((reply.status, reply.allowed_origin()), (421, None), "{host}");
    }
    assert_eq!(upstream.requests().len(), requests.len(), "Loki has seen nothing of that");
}

#[test]
fn a_standalone_server_accepts_localhost_and_proxies_read_only_queries_without_a_body() {
    let upstream = FakeLoki::start();
    let proxy = Proxy::nginx(
        "query",
        &cors::nginx_snippet(&origin(PAGE_ORIGIN), &origin(&upstream.origin), false).text,
    );
    let target = "GET /memberlist?viewKey=collectors%2Fring&format=json";
    let form = [("Host", "localhost"), ("Content-Length", "8"), ("Connection", "close\r\n\r\nforget=a")];
    assert_eq!(send_request(&proxy.address, target, &form).status, 200);
    let request = upstream.requests().remove(0);
    assert!(request.starts_with(&format!("{target}\n")) && !request.contains("forget"), "{request}");
}

#[test]
fn a_standalone_server_answers_preflights_and_returns_502_when_loki_is_down() {
    let dead_upstream = Origin::parse("http://127.0.0.1:9").unwrap();
    let proxy = Proxy::nginx("gone", &cors::nginx_snippet(&origin(PAGE_ORIGIN), &dead_upstream, true).text);
    let reply = preflight(&proxy, "/memberlist");
    assert_eq!((reply.status, reply.allowed_origin()), (204, Some(PAGE_ORIGIN)));
    assert_eq!(reply.header("access-control-allow-headers"), Some("Authorization, X-Scope-OrgID"));
    assert_eq!(preflight(&proxy, "/loki/api/v1/push").status, 404);
    let reply = get(&proxy, "/ring", &[]);
    assert_eq!((reply.status, reply.allowed_origin()), (502, Some(PAGE_ORIGIN)));
}

#[test]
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
    let ring = format!("location = /ring {{ proxy_pass {}; }}", upstream.origin);
    let proxy = Proxy::nginx(
        "page",
        &format!(
            "default_type application/octet-stream;\nserver {{\nlisten {LISTEN_ADDRESS};\n{ring}\n{snippet}}}\n"
        ),
    );
    for (path, content_type) in [
        ("/ringside/", "text/html"),
        ("/ringside/a.js", "text/javascript"),
        ("/ringside/a_bg.wasm", "application/wasm"),
        ("/ringside/a.css", "text/css"),
    ] {
        let reply = get(&proxy, path, &[]);
        assert_eq!((reply.status, reply.header("content-type")), (200, Some(content_type)), "{path}");
    }
    assert_eq!(get(&proxy, "/ringside/", &[]).body, "<!doctype html>");
    assert_eq!(get(&proxy, "/ringside/../ring", &[]).body, RING_PAGE);
    assert_eq!(get(&proxy, "/ringside../nginx-page/nginx.conf", &[]).status, 404);
}
