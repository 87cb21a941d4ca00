//! Generates `examples/proxy/` from the snippets that the web UI offers, and parses those that `make test-proxies` doesn't run.

use expect_test::expect_file;
use ringside_cluster::access::cors::{self, ALLOWED_HEADERS, ProxySnippet};
use ringside_cluster::access::origin::Origin;
use ringside_cluster::endpoints::paths::rings_and_memberlist;
use serde_json::{Value, json};

/// The file of each snippet, and what it was tested with.
const EXAMPLES: [(&str, &str); 8] = [
    ("kubectl-proxy.sh", "Tested with kubectl 1.34."),
    ("helm-gateway.yaml", "Tested with nginx 1.22, in a configuration that follows the chart's template."),
    ("nginx.conf", "Tested with nginx 1.22."),
    ("Caddyfile", "Tested with Caddy 2.6."),
    ("traefik.yaml", "Tested with Traefik 3.7."),
    ("envoy.yaml", "Untested: it has never been run with Envoy."),
    ("same-origin.conf", "Tested with nginx 1.22."),
    ("helm-gateway-with-login.yaml", "Use this variant with gateway.basicAuth or a tenant."),
];

fn example_origins() -> (Origin, Origin) {
    (Origin::parse("http://localhost:8080").unwrap(), Origin::parse("http://127.0.0.1:3100").unwrap())
}

fn parse_yaml(snippet: &ProxySnippet) -> Value {
    assert_eq!(snippet.language, "yaml");
    serde_saphyr::from_str(&snippet.text).unwrap_or_else(|error| panic!("{error}\n{}", snippet.text))
}

/// `UPDATE_EXPECT=1` rewrites the files.
#[test]
fn the_examples_are_the_snippets_of_the_web_ui() {
    let (origin, upstream) = example_origins();
    let snippets =
        cors::snippets(&origin, &upstream, false).into_iter().chain([cors::helm_snippet(&origin, true)]);
    for ((file, status), snippet) in EXAMPLES.iter().zip(snippets) {
        let comment = textwrap::indent(&textwrap::fill(&format!("{} {status}", snippet.note), 98), "# ");
        let path = format!("{}/examples/proxy/{file}", env!("CARGO_MANIFEST_DIR"));
        expect_file![path].assert_eq(&format!("{comment}\n{}", snippet.text));
    }
}

#[test]
fn traefik_snippet_routes_only_get_requests_for_ring_endpoints() {
    let (origin, upstream) = example_origins();
    for with_auth in [false, true] {
        let http = parse_yaml(&cors::traefik_snippet(&origin, &upstream, with_auth))["http"].clone();
        let rule = http["routers"]["ringside"]["rule"].as_str().unwrap();
        let paths: Vec<_> =
            rings_and_memberlist().map(|endpoint| format!("Path(`{}`)", endpoint.path)).collect();
        let (conditions, path_conditions) = rule.split_once(" && ( ").unwrap();
        assert_eq!(
            conditions,
            "(Host(`localhost`) || Host(`127.0.0.1`)) && (Method(`GET`) || Method(`OPTIONS`)) && \
             !Query(`deleteMessages`, `true`)"
        );
        assert_eq!(path_conditions, format!("{})", paths.join(" || ")));
        assert_eq!(http["routers"]["ringside"]["middlewares"], json!(["ringside"]));
        let headers = &http["middlewares"]["ringside"]["headers"];
        assert_eq!(headers["accessControlAllowOriginList"], json!(["http://localhost:8080"]));
        assert_eq!(headers["accessControlAllowMethods"], json!(["GET"]));
        let allowed_headers = if with_auth { json!(["Authorization", "X-Scope-OrgID"]) } else { Value::Null };
        assert_eq!(headers["accessControlAllowHeaders"], allowed_headers);
        let server = &http["services"]["ringside"]["loadBalancer"]["servers"][0];
        assert_eq!(server["url"], "http://127.0.0.1:3100");
    }
}

#[test]
fn envoy_snippet_routes_only_get_requests_for_ring_endpoints() {
    let (origin, upstream) = example_origins();
    for with_auth in [false, true] {
        let connection_manager = parse_yaml(&cors::envoy_snippet(&origin, &upstream, with_auth));
        assert_eq!(connection_manager["http_filters"][0]["name"], "envoy.filters.http.cors");
        let host = &connection_manager["route_config"]["virtual_hosts"][0];
        assert_eq!(host["domains"], json!(["localhost", "127.0.0.1"]));
        let policy = &host["typed_per_filter_config"]["envoy.filters.http.cors"];
        assert_eq!(policy["allow_origin_string_match"], json!([{ "exact": "http://localhost:8080" }]));
        assert_eq!(policy["allow_methods"], "GET");
        let allowed_headers = if with_auth { json!(ALLOWED_HEADERS) } else { Value::Null };
        assert_eq!(policy["allow_headers"], allowed_headers);
        let routes = host["routes"].as_array().unwrap();
        for (route, header, status) in [(&routes[0], ":method", 405), (&routes[1], ":path", 404)] {
            let matcher = &route["match"]["headers"][0];
            assert_eq!((&matcher["name"], &matcher["invert_match"]), (&json!(header), &json!(true)));
            assert_eq!(route["direct_response"]["status"], status);
        }
        let proxied = routes[2..].iter().map(|route| (&route["match"]["path"], &route["route"]["cluster"]));
        let proxied: Vec<_> = proxied.map(|(path, cluster)| (path.clone(), cluster.clone())).collect();
        let expected_routes = rings_and_memberlist().map(|endpoint| (json!(endpoint.path), json!("loki")));
        assert_eq!(proxied, expected_routes.into_iter().collect::<Vec<_>>());
    }
}
