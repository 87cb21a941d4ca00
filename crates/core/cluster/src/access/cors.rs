//! Ready-made proxy configurations that let the web UI read a cluster's ring endpoints from another origin.
//!
//! Loki sends no CORS headers, so the proxy in front of it has to. Each configuration allows one origin to
//! read the ring endpoints and `/memberlist`; the push and query APIs stay closed. No configuration allows
//! CORS credentials: browsers send no cookies, and the web UI sends a password in a header, which needs an
//! OPTIONS preflight (`with_auth`). The allowed origin is fixed, so no response needs `Vary`. Origins are
//! passed as a validated [`Origin`], so they need no quoting.
//!
//! Configurations that open a new server only accept the host names in `ALLOWED_HOSTS`. Otherwise a hostile
//! site could point its own name at the server (DNS rebinding), and its pages would count as same-origin.
//! Paths are compared as the client sent them, because a proxy forwards them unchanged: a rule for the
//! normalised path would let `/config%2f..%2fring` through.
//!
//! A POST to a ring endpoint can remove an ingester, so every configuration refuses it, even where it only adds to a
//! server that proxies the endpoint already.

use std::collections::BTreeSet;

use super::origin::Origin;
use crate::endpoints::paths::{EndpointPath, rings_and_memberlist};

/// The request headers of the web UI that need a preflight.
pub const ALLOWED_HEADERS: &str = "Authorization, X-Scope-OrgID";

/// How long a browser may cache the preflight response.
pub const MAX_AGE_SECONDS: u32 = 600;

/// The listen address for configurations that open a new server.
pub const LISTEN_ADDRESS: &str = "127.0.0.1:3101";

/// The host names that are accepted by configurations that open a new server.
pub(crate) const ALLOWED_HOSTS: [&str; 2] = ["localhost", "127.0.0.1"];

/// The end of the path of every ring endpoint and of `/memberlist`. The start is left open for a path prefix, and for
/// the proxy of Loki's UI.
const RING_PATH_END_REGEX: &str = "/(ring|partition-ring|memberlist)/*$";

/// Below these paths, `ring` can be the name of a group of alerting rules.
const API_PREFIXES: [&str; 2] = ["/loki/api/v1/", "/api/prom/"];

/// The response to a POST, for those who try to forget an ingester.
const READ_ONLY_MESSAGE: &str = "The ring is read-only here. Send this request to a Loki process itself.";

/// A ready-made configuration to paste, with notes on how to use it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProxySnippet {
    pub name: &'static str,
    /// The language of the text, for a code block.
    pub language: &'static str,
    /// The text, ending with a line feed.
    pub text: String,
    /// Where to put the text and what it allows.
    pub note: &'static str,
}

/// All configurations for a web UI at `origin` and a Loki at `upstream`, least invasive first. Set
/// `with_auth` if the web UI sends a password or a tenant.
pub fn snippets(origin: &Origin, upstream: &Origin, with_auth: bool) -> [ProxySnippet; 7] {
    [
        kubectl_snippet(),
        helm_snippet(origin, with_auth),
        nginx_snippet(origin, upstream, with_auth),
        caddy_snippet(origin, upstream, with_auth),
        traefik_snippet(origin, upstream, with_auth),
        envoy_snippet(origin, upstream, with_auth),
        same_origin_snippet(),
    ]
}

/// kubectl serves the site's files beside the API, so that both have one origin.
fn kubectl_snippet() -> ProxySnippet {
    ProxySnippet {
        name: "kubectl proxy",
        language: "sh",
        text: "kubectl proxy --www SITE --www-prefix /site/ --reject-methods POST,PUT,PATCH,DELETE \\\n  \
               --accept-paths '^/api/v1/namespaces/loki/(pods|services)/[a-z0-9-]+:3100/proxy/[a-z/-]*(ring|memberlist|metrics|ready)$'\n\
               # Open http://127.0.0.1:8001/site/ and enter this address in My cluster:\n\
               # http://127.0.0.1:8001/api/v1/namespaces/loki/services/loki-write:3100/proxy/ring\n"
            .to_owned(),
        note: "SITE is a folder with the files of Ringside's site. Use your own namespace and Service. This changes \
               nothing in the cluster, and only opens the ring pages, /memberlist, /metrics and /ready for reading. \
               You need permission to get services/proxy, or pods/proxy for the address of a pod.",
    }
}

/// Values for the gateway of Loki's Helm chart.
pub fn helm_snippet(origin: &Origin, with_auth: bool) -> ProxySnippet {
    let mut text = "gateway:\n  nginxConfig:\n    httpSnippet: |\n".to_owned();
    text.push_str(&indent(&nginx_maps(origin, with_auth), 6));
    text.push_str("    serverSnippet: |\n");
    text.push_str(&indent(&nginx_headers(with_auth), 6));
    text.push_str(&indent(&nginx_read_only_ring(), 6));
    ProxySnippet {
        name: "Helm values for the chart's gateway",
        language: "yaml",
        text,
        note: "Adds headers to what the gateway already serves, and refuses POST to the ring pages. It does not \
               expose any new path. If your values or \
               your chart version already have an httpSnippet or serverSnippet, keep those lines and add these. \
               The gateway still answers for any host name, so put an Ingress with a fixed host in front or set a \
               password. It sends /ring to one pod; to compare pods, read them one by one.",
    }
}

/// The configuration of a new nginx server.
pub fn nginx_snippet(origin: &Origin, upstream: &Origin, with_auth: bool) -> ProxySnippet {
    let mut text = nginx_maps(origin, with_auth);
    text.push_str(&format!("server {{\n    listen {LISTEN_ADDRESS} default_server;\n    return 421;\n}}\n"));
    text.push_str(&format!(
        "server {{\n    listen {LISTEN_ADDRESS};\n    server_name {};\n",
        ALLOWED_HOSTS.join(" ")
    ));
    text.push_str(&indent(&nginx_headers(with_auth), 4));
    text.push_str(&indent(&nginx_read_only_ring(), 4));
    text.push_str("    if ($ringside_origin = \"\") {\n        return 404;\n    }\n");
    text.push_str("    location / {\n        limit_except GET {\n            deny all;\n        }\n");
    text.push_str(&format!("        proxy_pass {upstream};\n        proxy_pass_request_body off;\n"));
    text.push_str("        proxy_set_header Content-Length \"\";\n    }\n}\n");
    ProxySnippet {
        name: "nginx",
        language: "nginx",
        text,
        note: "A file for conf.d. It forwards only GET requests to the ring pages, and only for this machine. To \
               let others in, change listen and server_name and add a certificate. If you already run nginx in \
               front of Loki, copy the maps, and into your server block the lines from add_header to the brace \
               after return 403. A location with its own add_header needs the add_header lines again.",
    }
}

/// The configuration of a new Caddy site.
pub fn caddy_snippet(origin: &Origin, upstream: &Origin, with_auth: bool) -> ProxySnippet {
    let port = LISTEN_ADDRESS.rsplit(':').next().unwrap_or_default();
    let mut text = format!(
        "http://:{port} {{\n\tbind 127.0.0.1\n\t@ring {{\n\t\thost {}\n\t\tmethod GET OPTIONS\n\t\t\
         vars_regexp {{http.request.uri}} {}\n\t}}\n",
        ALLOWED_HOSTS.join(" "),
        request_target_regex()
    );
    text.push_str(&format!("\thandle @ring {{\n\t\theader Access-Control-Allow-Origin {origin}\n"));
    text.push_str("\t\t@preflight method OPTIONS\n\t\thandle @preflight {\n");
    if with_auth {
        text.push_str(&format!("\t\t\theader Access-Control-Allow-Headers \"{ALLOWED_HEADERS}\"\n"));
        text.push_str(&format!("\t\t\theader Access-Control-Max-Age {MAX_AGE_SECONDS}\n"));
    }
    text.push_str("\t\t\trespond 204\n\t\t}\n\t\thandle {\n");
    text.push_str("\t\t\trequest_body {\n\t\t\t\tmax_size 1\n\t\t\t}\n");
    text.push_str(&format!("\t\t\treverse_proxy {upstream}\n\t\t}}\n\t}}\n"));
    text.push_str(&format!(
        "\t@ring_change {{\n\t\tnot method GET HEAD OPTIONS\n\t\tnot path {}*\n\t\tpath_regexp {RING_PATH_END_REGEX}\n\t}}\n\
         \thandle @ring_change {{\n\t\trespond \"{READ_ONLY_MESSAGE}\" 403\n\t}}\n",
        API_PREFIXES.join("* ")
    ));
    text.push_str("\thandle {\n\t\trespond 404\n\t}\n}\n");
    ProxySnippet {
        name: "Caddy",
        language: "caddyfile",
        text,
        note: "A site for the Caddyfile. It forwards only GET requests to the ring pages, and only for this \
               machine. To let others in, change bind and host. In an existing site, copy @ring and \
               @ring_change with their handles, and put authentication next to reverse_proxy.",
    }
}

/// A new router in Traefik's dynamic configuration, version 2 or 3.
pub fn traefik_snippet(origin: &Origin, upstream: &Origin, with_auth: bool) -> ProxySnippet {
    let hosts = ALLOWED_HOSTS.map(|host| format!("Host(`{host}`)")).join(" || ");
    let paths: Vec<_> = rings_and_memberlist().map(|endpoint| format!("Path(`{}`)", endpoint.path)).collect();
    let paths = paths.join(" ||\n        ");
    let headers = if with_auth {
        format!(
            "        accessControlAllowHeaders: [{ALLOWED_HEADERS}]\n        accessControlMaxAge: {MAX_AGE_SECONDS}\n"
        )
    } else {
        String::new()
    };
    let text = format!(
        "http:\n  routers:\n    ringside:\n      rule: >-\n        ({hosts}) &&\n        (Method(`GET`) || \
         Method(`OPTIONS`)) && !Query(`deleteMessages`, `true`) && (\n        \
         {paths})\n      middlewares: [ringside]\n      service: ringside\n    \
         ringside-read-only:\n      rule: >-\n        ({hosts}) &&\n        !Method(`GET`) && !Method(`HEAD`) && \
         !Method(`OPTIONS`) && (\n        {paths})\n      service: noop@internal\n  middlewares:\n    ringside:\n      \
         headers:\n        accessControlAllowOriginList: [\"{origin}\"]\n        accessControlAllowMethods: [GET]\n\
         {headers}        addVaryHeader: true\n  services:\n    ringside:\n      loadBalancer:\n        servers:\n          \
         - url: \"{upstream}\"\n"
    );
    ProxySnippet {
        name: "Traefik",
        language: "yaml",
        text,
        note: "For the file provider. Set your host, entry point and TLS in both routers. The second one answers a \
               POST to the ring pages with 418, so that no other router forwards it. List any authentication \
               middleware after ringside, which answers the browser's OPTIONS request itself.",
    }
}

/// A new virtual host in Envoy, with the CORS filter.
pub fn envoy_snippet(origin: &Origin, upstream: &Origin, with_auth: bool) -> ProxySnippet {
    let mut text = format!(
        r#"http_filters:
  - name: envoy.filters.http.cors
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors
  - name: envoy.filters.http.router
    typed_config:
      "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
route_config:
  ignore_port_in_host_matching: true
  virtual_hosts:
    - name: ringside # the cluster loki is {upstream}
      domains: [{}]
      typed_per_filter_config:
        envoy.filters.http.cors:
          "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy
          allow_origin_string_match:
            - exact: {origin}
          allow_methods: GET
"#,
        ALLOWED_HOSTS.join(", ")
    );
    if with_auth {
        text.push_str(&format!(
            "          allow_headers: {ALLOWED_HEADERS}\n          max_age: \"{MAX_AGE_SECONDS}\"\n"
        ));
    }
    text.push_str("      routes:\n");
    // Envoy does not accept a regular expression as long as `request_target_regex()`, so each path has its
    // own route.
    for (status, header, allowed_regex) in
        [(405, ":method", "GET|OPTIONS".to_owned()), (404, ":path", format!("[a-z/-]*{}", query_regex()))]
    {
        text.push_str(&format!(
            r#"        - match:
            prefix: /
            headers:
              - name: "{header}"
                invert_match: true
                string_match: {{ safe_regex: {{ regex: '{allowed_regex}' }} }}
          direct_response: {{ status: {status} }}
"#
        ));
    }
    for endpoint in rings_and_memberlist() {
        text.push_str(&format!(
            "        - {{ match: {{ path: {} }}, route: {{ cluster: loki }} }}\n",
            endpoint.path
        ));
    }
    ProxySnippet {
        name: "Envoy",
        language: "yaml",
        text,
        note: "Goes into the HTTP connection manager. Put the filter before the router and before any \
               authentication. Set your host under domains.",
    }
}

/// Hosts the web UI on the gateway itself. The origin is then the same, so no CORS headers are needed.
pub fn same_origin_snippet() -> ProxySnippet {
    ProxySnippet {
        name: "Host the site on the gateway",
        language: "nginx",
        text: "location /ringside/ {\n    alias /usr/share/ringside/;\n    index index.html;\n    types {\n        \
               text/html html;\n        text/css css;\n        text/javascript js;\n        application/json json;\n        \
               application/wasm wasm;\n        image/svg+xml svg;\n    }\n    add_header X-Content-Type-Options nosniff \
               always;\n}\n"
            .to_owned()
            + &nginx_read_only_ring(),
        note: "Goes into the server block that serves /ring, and refuses POST to the ring pages. Copy dist/ to the alias folder (with Helm, mount it \
               with gateway.extraVolumes and put these lines into serverSnippet), then enter /ring as the address \
               in My cluster.",
    }
}

/// The nginx `map` blocks that decide which paths allow the origin, and which preflight requests are
/// answered.
fn nginx_maps(origin: &Origin, with_auth: bool) -> String {
    let mut text = format!(
        "map $request_uri $ringside_origin {{\n    default \"\";\n    \"~{}\" {origin};\n}}\n",
        request_target_regex()
    );
    if with_auth {
        text.push_str(&format!(
            "map $request_method $ringside_preflight {{\n    default \"\";\n    OPTIONS $ringside_origin;\n}}\n\
             map $ringside_preflight $ringside_headers {{\n    default \"{ALLOWED_HEADERS}\";\n    \"\" \"\";\n}}\n\
             map $ringside_preflight $ringside_age {{\n    default {MAX_AGE_SECONDS};\n    \"\" \"\";\n}}\n"
        ));
    }
    text
}

/// The directives that use the maps from `nginx_maps`. nginx omits headers with an empty value. Preflight
/// requests come without a password, so they must be answered before authentication.
fn nginx_headers(with_auth: bool) -> String {
    let mut text = "add_header Access-Control-Allow-Origin $ringside_origin always;\n".to_owned();
    if with_auth {
        text.push_str(
            "add_header Access-Control-Allow-Headers $ringside_headers always;\n\
             add_header Access-Control-Max-Age $ringside_age always;\n\
             if ($ringside_preflight) {\n    return 204;\n}\n",
        );
    }
    text
}

/// The directives for a server block that refuse to change a ring. They need no `map` and no `location`, so they fit
/// into any server, whichever locations it has. `$uri` is normalized, so another spelling of a path is also refused.
fn nginx_read_only_ring() -> String {
    format!(
        "set $ringside_method GET;\n\
         if ($uri ~ \"^(?!{}).*{RING_PATH_END_REGEX}\") {{\n    set $ringside_method $request_method;\n}}\n\
         if ($ringside_method !~ \"^(GET|HEAD|OPTIONS)$\") {{\n    return 403 \"{READ_ONLY_MESSAGE}\\n\";\n}}\n",
        API_PREFIXES.join("|")
    )
}

/// A regular expression for the allowed request targets: one of the allowed paths, spelled exactly, followed
/// by `query_regex`.
fn request_target_regex() -> String {
    let paths = rings_and_memberlist().map(|endpoint| endpoint.path).collect::<Vec<_>>().join("|");
    format!("^({paths}){}$", query_regex())
}

/// A regular expression for a query string that is empty or has only harmless parameters, which excludes
/// `deleteMessages`. Nothing in the expression needs escaping inside quotes.
fn query_regex() -> String {
    let names: BTreeSet<_> =
        rings_and_memberlist().flat_map(EndpointPath::allowed_parameters).copied().collect();
    let names = names.into_iter().collect::<Vec<_>>().join("|");
    format!(r"(\?(({names})=[A-Za-z0-9/%._-]*(&|$))*)?")
}

fn indent(text: &str, width: usize) -> String {
    text.lines().map(|line| format!("{:width$}{line}\n", "")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn example_snippets(with_auth: bool) -> [ProxySnippet; 7] {
        let origin = Origin::parse("https://docs.example").unwrap();
        snippets(&origin, &Origin::parse("http://loki.example:3100").unwrap(), with_auth)
    }

    #[test]
    fn snippets_allow_only_the_given_origin() {
        for snippet in example_snippets(true) {
            assert!(
                !snippet.text.contains("Origin *") && !snippet.text.contains("redentials"),
                "{}",
                snippet.text
            );
            let origin_count = snippet.text.matches("https://docs.example").count();
            assert!(origin_count <= rings_and_memberlist().count(), "{}", snippet.text);
            assert_eq!(
                origin_count == 0,
                [same_origin_snippet(), kubectl_snippet()].contains(&snippet),
                "{}",
                snippet.text
            );
        }
    }

    #[test]
    fn proxy_configurations_list_exactly_the_ring_endpoints() {
        for snippet in &example_snippets(false)[1..6] {
            for endpoint in rings_and_memberlist() {
                assert!(snippet.text.contains(endpoint.path), "{}: {}", snippet.name, endpoint.path);
            }
            let allowing_lines =
                snippet.text.lines().filter(|line| !line.contains("(?!") && !line.contains("not path"));
            for path in ["/loki/api", "/metrics", "/ready", "/config"] {
                assert!(!allowing_lines.clone().any(|line| line.contains(path)), "{}: {path}", snippet.name);
            }
        }
    }

    #[test]
    fn headers_are_allowed_only_with_auth() {
        for (without_auth, with_auth) in
            example_snippets(false)[1..6].iter().zip(&example_snippets(true)[1..6])
        {
            assert!(!without_auth.text.contains("Authorization"), "{}", without_auth.text);
            assert!(with_auth.text.contains(ALLOWED_HEADERS), "{}", with_auth.text);
        }
    }

    #[test]
    fn snippets_contain_no_helm_template_syntax() {
        assert!(example_snippets(true).iter().all(|snippet| !snippet.text.contains("{{")));
    }
}
