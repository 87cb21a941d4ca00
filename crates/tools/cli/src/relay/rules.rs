//! Decides which requests the relay forwards, based only on method, URI and headers.

use std::net::IpAddr;

use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use ringside_cluster::access::origin::{Origin, OriginError};
use ringside_cluster::endpoints::paths;

use crate::remote::Endpoint;

/// The relay's access rules: which `Host` headers it accepts, and which origins may read its responses.
pub(crate) struct RelayRules {
    listen_ip: IpAddr,
    allowed_hosts: Vec<String>,
    allowed_origins: Vec<String>,
    allows_any_origin: bool,
}

/// The relay's decision about a request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct RelayDecision {
    pub(super) action: RelayAction,
    /// The value for the `Access-Control-Allow-Origin` header. It is also set on most rejections, so that an
    /// allowed origin can read the error.
    pub(super) allow_origin: Option<HeaderValue>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum RelayAction {
    Reject(StatusCode, String),
    Preflight,
    Forward(Endpoint),
}

impl RelayRules {
    /// Creates the rules for a relay that listens on `listen_ip`. `allowed_origins` may contain `*`, which
    /// allows all origins.
    pub(crate) fn new(listen_ip: IpAddr, allowed_origins: &[String]) -> Result<Self, OriginError> {
        let explicit_origins = allowed_origins.iter().filter(|origin| *origin != "*");
        let origins = explicit_origins.map(|origin| Ok(Origin::parse(origin)?.to_string()));
        Ok(Self {
            listen_ip,
            allowed_hosts: Vec::new(),
            allowed_origins: origins.collect::<Result<_, _>>()?,
            allows_any_origin: allowed_origins.iter().any(|origin| origin == "*"),
        })
    }

    /// Sets the host names that are accepted besides `localhost`. The user has deliberately pointed them at
    /// this machine.
    pub(crate) fn with_hosts(mut self, hosts: &[String]) -> Result<Self, OriginError> {
        let names = hosts.iter().map(|host| Ok(Origin::parse(&format!("http://{host}"))?.host().to_owned()));
        self.allowed_hosts = names.collect::<Result<_, _>>()?;
        Ok(self)
    }

    pub(super) fn decide(&self, request: &Parts) -> RelayDecision {
        match self.check_client(request) {
            Err(reason) => RelayDecision {
                action: RelayAction::Reject(StatusCode::FORBIDDEN, reason),
                allow_origin: None,
            },
            Ok(allow_origin) => {
                RelayDecision { action: choose_action(request, allow_origin.is_some()), allow_origin }
            }
        }
    }

    /// Whether the client may read anything here. Returns the value for `Access-Control-Allow-Origin`.
    pub(crate) fn check_client(&self, request: &Parts) -> Result<Option<HeaderValue>, String> {
        self.check_host(request)?;
        self.allowed_origin(&request.headers)
    }

    /// Rejects requests with an unknown `Host` header, to prevent DNS rebinding: a hostile site can point its
    /// own DNS name at this machine, but the browser then sends that name in `Host`.
    fn check_host(&self, request: &Parts) -> Result<(), String> {
        if request.uri.authority().is_some() {
            return Err("this is not a proxy: request a path".to_owned());
        }
        let host = single_header(&request.headers, &header::HOST)
            .and_then(|host| host.to_str().ok())
            .unwrap_or_default();
        if self.is_own_host(host) {
            return Ok(());
        }
        let host = host.chars().take(80).collect::<String>();
        Err(format!(
            "the relay does not serve the host {host:?}: use localhost or the address it listens on; `ringside \
             serve` takes other names with --host"
        ))
    }

    /// Whether a `Host` header refers to the relay. The port is ignored, as a tunnel may forward from a
    /// different one.
    fn is_own_host(&self, host: &str) -> bool {
        let Ok(origin) = Origin::parse(&format!("http://{host}")) else { return false };
        let name = origin.host();
        let address = name.trim_start_matches('[').trim_end_matches(']').parse::<IpAddr>();
        match address {
            // IP addresses are safe from DNS rebinding, which needs a name.
            Ok(address) => {
                address == self.listen_ip || address.is_loopback() || self.listen_ip.is_unspecified()
            }
            Err(_) => name == "localhost" || self.allowed_hosts.iter().any(|host| host == name),
        }
    }

    /// The origin that may read the response; `Ok(None)` if the request has no `Origin` header, and an error
    /// message if its origin isn't allowed.
    fn allowed_origin(&self, headers: &HeaderMap) -> Result<Option<HeaderValue>, String> {
        if !headers.contains_key(header::ORIGIN) {
            let fetch_site = headers.get("sec-fetch-site").map(HeaderValue::as_bytes);
            return match fetch_site {
                // A web page that only embeds the response sends no `Origin` header, but `Sec-Fetch-Site`
                // reveals it.
                Some(b"cross-site" | b"same-site") if !self.allows_any_origin => {
                    Err("other sites may not embed or link to this".to_owned())
                }
                _ => Ok(None),
            };
        }
        if self.allows_any_origin {
            return Ok(Some(HeaderValue::from_static("*")));
        }
        let origin = single_header(headers, &header::ORIGIN);
        let matched = origin.filter(|origin| {
            self.allowed_origins.iter().any(|allowed| allowed.as_bytes() == origin.as_bytes())
        });
        matched.cloned().map(Some).ok_or_else(|| {
            let origin = origin.and_then(|origin| origin.to_str().ok()).unwrap_or_default();
            let origin = origin.chars().take(80).collect::<String>();
            format!(
                "pages from {origin:?} may not read this: `ringside relay` allows them with --allow-origin"
            )
        })
    }
}

fn choose_action(request: &Parts, has_allowed_origin: bool) -> RelayAction {
    let Some(endpoint) = paths::find(request.uri.path()) else {
        let known_paths = paths::all().map(|endpoint| endpoint.path).collect::<Vec<_>>().join(" ");
        return RelayAction::Reject(
            StatusCode::NOT_FOUND,
            format!("no such path here; there are {known_paths}"),
        );
    };
    let requested_method = request.headers.get(header::ACCESS_CONTROL_REQUEST_METHOD);
    match (&request.method, requested_method.map(HeaderValue::as_bytes)) {
        (&Method::GET, _) => match endpoint.check_query(request.uri.query().unwrap_or_default()) {
            Ok(()) => RelayAction::Forward(endpoint.into()),
            Err(error) => RelayAction::Reject(StatusCode::BAD_REQUEST, error.to_string()),
        },
        (&Method::OPTIONS, Some(b"GET")) if has_allowed_origin => RelayAction::Preflight,
        _ => RelayAction::Reject(StatusCode::METHOD_NOT_ALLOWED, "only GET is forwarded".to_owned()),
    }
}

/// The value of a header, if it occurs exactly once.
fn single_header<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a HeaderValue> {
    let mut values = headers.get_all(name).iter();
    values.next().filter(|_| values.next().is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALLOWED_ORIGIN: &str = "https://docs.example";

    fn rules(listen_ip: &str, allowed_origins: &[&str]) -> RelayRules {
        let allowed_origins: Vec<_> = allowed_origins.iter().map(|origin| (*origin).to_owned()).collect();
        RelayRules::new(listen_ip.parse().unwrap(), &allowed_origins).unwrap()
    }

    fn decide(
        rules: &RelayRules,
        method: Method,
        uri: &str,
        headers: &[(&'static str, &str)],
    ) -> RelayDecision {
        let mut request = axum::http::Request::builder().method(method).uri(uri);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        rules.decide(&request.body(()).unwrap().into_parts().0)
    }

    fn status(decision: &RelayDecision) -> u16 {
        match &decision.action {
            RelayAction::Reject(status, _) => status.as_u16(),
            RelayAction::Preflight => 204,
            RelayAction::Forward(_) => 200,
        }
    }

    #[test]
    fn an_allowed_origin_may_read_every_endpoint() {
        let rules = rules("127.0.0.1", &["https://other.example", "HTTPS://Docs.Example:443"]);
        for endpoint in paths::all() {
            let decision = decide(
                &rules,
                Method::GET,
                endpoint.path,
                &[("host", "127.0.0.1:3101"), ("origin", ALLOWED_ORIGIN)],
            );
            assert_eq!(decision.action, RelayAction::Forward(endpoint.into()), "{}", endpoint.path);
            assert_eq!(decision.allow_origin.unwrap(), ALLOWED_ORIGIN);
        }
    }

    #[test]
    fn unknown_host_names_are_rejected() {
        let loopback_rules = rules("127.0.0.1", &[ALLOWED_ORIGIN]);
        for host in ["127.0.0.1:3101", "127.0.0.1", "localhost:9", "LOCALHOST", "[::1]:3101"] {
            assert_eq!(
                status(&decide(&loopback_rules, Method::GET, "/ring", &[("host", host)])),
                200,
                "{host}"
            );
        }
        for host in [
            "evil.example",
            "127.0.0.1.evil.example",
            "localhost.evil.example",
            "10.0.0.1",
            "",
            "a@localhost",
        ] {
            assert_eq!(
                status(&decide(&loopback_rules, Method::GET, "/ring", &[("host", host)])),
                403,
                "{host}"
            );
        }
        let duplicate_host = [("host", "localhost"), ("host", "evil.example")];
        assert_eq!(status(&decide(&loopback_rules, Method::GET, "/ring", &duplicate_host)), 403);
        assert_eq!(status(&decide(&loopback_rules, Method::GET, "/ring", &[])), 403);
        assert_eq!(
            status(&decide(&loopback_rules, Method::GET, "http://localhost/ring", &[("host", "localhost")])),
            403
        );
        let named_host_rules = rules("127.0.0.1", &[]).with_hosts(&["Ringside.Example".to_owned()]).unwrap();
        for (host, expected) in
            [("ringside.example", 200), ("ringside.example:80", 200), ("evil.example", 403)]
        {
            assert_eq!(
                status(&decide(&named_host_rules, Method::GET, "/ring", &[("host", host)])),
                expected,
                "{host}"
            );
        }
        let exposed_rules = rules("0.0.0.0", &[ALLOWED_ORIGIN]);
        assert_eq!(status(&decide(&exposed_rules, Method::GET, "/ring", &[("host", "10.0.0.1:3101")])), 200);
        assert_eq!(status(&decide(&exposed_rules, Method::GET, "/ring", &[("host", "evil.example")])), 403);
    }

    #[test]
    fn a_foreign_origin_is_rejected_and_cannot_read_the_error() {
        let rules = rules("127.0.0.1", &[ALLOWED_ORIGIN]);
        let host = ("host", "localhost:3101");
        for origin in
            ["https://evil.example", "null", "https://docs.example.evil.example", "http://docs.example", "*"]
        {
            let decision = decide(&rules, Method::GET, "/ring", &[host, ("origin", origin)]);
            assert_eq!((status(&decision), decision.allow_origin), (403, None), "{origin}");
        }
        let embedded = [host, ("sec-fetch-site", "cross-site")];
        assert_eq!(status(&decide(&rules, Method::GET, "/ring", &embedded)), 403);
        let address_bar = [host, ("sec-fetch-site", "none")];
        assert_eq!(status(&decide(&rules, Method::GET, "/ring", &address_bar)), 200);
        let duplicate_origin = [host, ("origin", ALLOWED_ORIGIN), ("origin", "https://evil.example")];
        assert_eq!(status(&decide(&rules, Method::GET, "/ring", &duplicate_origin)), 403);
    }

    #[test]
    fn a_wildcard_allows_all_origins_and_a_bare_host_is_invalid() {
        let rules = rules("127.0.0.1", &["*"]);
        let decision = decide(
            &rules,
            Method::GET,
            "/ring",
            &[("host", "localhost"), ("origin", "https://evil.example")],
        );
        assert_eq!((status(&decision), decision.allow_origin.unwrap()), (200, HeaderValue::from_static("*")));
        assert!(RelayRules::new(IpAddr::from([127, 0, 0, 1]), &["docs.example".to_owned()]).is_err());
    }

    #[test]
    fn other_methods_paths_and_queries_are_rejected() {
        let rules = rules("127.0.0.1", &[ALLOWED_ORIGIN]);
        let headers = [("host", "localhost"), ("origin", ALLOWED_ORIGIN)];
        for method in
            [Method::POST, Method::HEAD, Method::PUT, Method::DELETE, Method::OPTIONS, Method::TRACE]
        {
            let decision = decide(&rules, method.clone(), "/ring", &headers);
            assert_eq!(status(&decision), 405, "{method}");
            assert_eq!(decision.allow_origin.unwrap(), ALLOWED_ORIGIN, "the page may read why");
        }
        for path in ["/", "/config", "/ring/", "/loki/api/v1/push", "/ring%2f", "/memberlist/../config"] {
            assert_eq!(status(&decide(&rules, Method::GET, path, &headers)), 404, "{path}");
        }
        assert_eq!(status(&decide(&rules, Method::GET, "/memberlist?deleteMessages=true", &headers)), 400);
    }

    #[test]
    fn preflights_are_answered_locally_and_only_for_get() {
        let rules = rules("127.0.0.1", &[ALLOWED_ORIGIN]);
        let preflight_status = |method| {
            let headers = [
                ("host", "localhost"),
                ("origin", ALLOWED_ORIGIN),
                ("access-control-request-method", method),
            ];
            status(&decide(&rules, Method::OPTIONS, "/ring", &headers))
        };
        assert_eq!(
            (preflight_status("GET"), preflight_status("POST"), preflight_status("DELETE")),
            (204, 405, 405)
        );
        let no_origin = [("host", "localhost"), ("access-control-request-method", "GET")];
        assert_eq!(status(&decide(&rules, Method::OPTIONS, "/ring", &no_origin)), 405);
    }
}
