//! The address of a Loki process, as people type it for curl.

use std::fmt;
use std::net::IpAddr;
use std::path::Path;

use ringside_cluster::access::address::{looks_like_address, without_scheme};
use ringside_cluster::access::origin::{Origin, OriginError};
use ringside_cluster::endpoints::paths;
use ringside_engine::base::redact::split_user_info;

use super::Endpoint;

/// An origin, and a path prefix as with `kubectl proxy` or `server.http_path_prefix`. It is displayed without
/// its credentials.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Address {
    pub(super) origin: Origin,
    prefix: String,
    /// The endpoint that the address ended in.
    pub(super) endpoint: Option<Endpoint>,
    /// `user:password`, if it stood before the host.
    pub(super) user_info: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum AddressError {
    #[error(transparent)]
    Origin(#[from] OriginError),
    #[error("a path may only have letters, digits and -_.: between slashes")]
    InvalidPath,
    #[error("remove the part from ? on; send a token with --header or --bearer-token-file")]
    Query,
    #[error("the host is unclear, because an @ follows a ? or a #; remove the query, or use --password-file")]
    UnclearHost,
}

/// Whether an argument is an address, and not a file.
pub(crate) fn is_address(argument: &str) -> bool {
    let bare = split_user_info(argument).1;
    let has_scheme = bare.split_once("://").is_some_and(|(scheme, _)| {
        scheme.eq_ignore_ascii_case("http") || scheme.eq_ignore_ascii_case("https")
    });
    let host = bare.split('/').next().unwrap_or_default();
    let has_port = host.contains(':') && looks_like_address(host);
    let has_secret = argument.contains(['?', '#', '@']) && looks_like_address(argument);
    has_scheme || (has_port || has_secret) && !Path::new(argument).exists()
}

/// Whether the last `@` may be part of a query. If it were taken for the end of a password, the query would be sent as
/// a login to whatever follows it.
fn has_unclear_host(text: &str) -> bool {
    let before_query = text.rsplit_once('@').and_then(|(before, _)| before.split_once(['?', '#']));
    before_query.is_some_and(|(location, _)| {
        let location = split_user_info(location).1;
        let host = without_scheme(&location).split('/').next().unwrap_or_default();
        Origin::parse(&format!("http://{host}")).is_ok()
    })
}

/// Whether a path is empty, or has only segments that no server reads as anything else.
pub(crate) fn is_plain_path(path: &str) -> bool {
    let is_plain_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte);
    let is_plain = |segment: &str| !matches!(segment, "" | "." | "..") && segment.bytes().all(is_plain_byte);
    path.is_empty() || path.strip_prefix('/').is_some_and(|path| path.split('/').all(is_plain))
}

impl Address {
    pub(crate) fn parse(text: &str) -> Result<Self, AddressError> {
        if has_unclear_host(text) {
            return Err(AddressError::UnclearHost);
        }
        // A password may contain a slash, so errors could otherwise quote parts of it as a port or a path.
        let (user_info, text) = split_user_info(text);
        let text = if text.contains("://") { text.into_owned() } else { format!("http://{text}") };
        let text = text.split('#').next().unwrap_or_default();
        let (text, query) = text.split_once('?').unwrap_or((text, ""));
        let text = text.strip_suffix('/').unwrap_or(text);
        let path = without_scheme(text).find('/').map_or("", |slash| &without_scheme(text)[slash..]);
        let origin = Origin::parse(&text[..text.len() - path.len()])?;
        if !is_plain_path(path) {
            return Err(AddressError::InvalidPath);
        }
        // A browser's address bar has this after a click on a ring page.
        if !matches!(query, "" | "tokens=true" | "tokens=false") {
            return Err(AddressError::Query);
        }
        let endpoints = paths::all().map(Endpoint::from).chain([Endpoint::INGESTER_RING]);
        let endpoint = endpoints
            .filter(|endpoint| path.ends_with(endpoint.path()))
            .max_by_key(|endpoint| endpoint.path().len());
        let prefix = &path[..path.len() - endpoint.map_or(0, |endpoint| endpoint.path().len())];
        Ok(Self { origin, prefix: prefix.to_owned(), endpoint, user_info: user_info.map(str::to_owned) })
    }

    /// The ring that the address names, or else that of the ingesters.
    pub(crate) fn ring(&self) -> Endpoint {
        let is_ring = |endpoint: &Endpoint| paths::RING_PATHS.iter().any(|ring| ring.path == endpoint.path());
        self.endpoint.filter(is_ring).unwrap_or(Endpoint::RING)
    }

    /// The pod, if the address goes through `kubectl proxy`.
    pub(super) fn pod(&self) -> Option<&str> {
        let (_, rest) = self.prefix.split_once("/pods/")?;
        let (pod, _) = rest.split_once("/proxy")?;
        // It is written as [SCHEME:]NAME[:PORT].
        pod.trim_start_matches("https:").trim_start_matches("http:").split(':').next()
    }

    pub(super) fn host_and_port(&self) -> String {
        without_scheme(&self.origin.to_string()).to_owned()
    }

    pub(super) fn last_segment(&self) -> Option<&str> {
        self.prefix.rsplit_once('/').map(|(_, segment)| segment)
    }
}

pub(crate) fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.origin, self.prefix)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_keeps_its_prefix_and_loses_its_endpoint_and_password() {
        for (input, base, ring) in [
            ("http://loki:80/", "http://loki", "/ring"),
            ("loki:3100", "http://loki:3100", "/ring"),
            ("[::1]:3100/ring", "http://[::1]:3100", "/ring"),
            ("HTTPS://bob:a/b@loki/logs/ring?tokens=true", "https://loki/logs", "/ring"),
            ("http://bob:a?b#c@loki", "http://loki", "/ring"),
            ("http://loki/compactor/ring", "http://loki", "/compactor/ring"),
            ("http://loki/a/memberlist", "http://loki/a", "/ring"),
            ("mimir:8080/ingester/ring", "http://mimir:8080", "/ring"),
        ] {
            let address = Address::parse(input).unwrap();
            assert_eq!((&*address.to_string(), address.ring().path()), (base, ring));
        }
    }

    #[test]
    fn an_address_that_could_lead_to_another_endpoint_is_rejected() {
        for input in ["loki/a/../b", "loki/a//b", "loki/a%2f", "loki/a;b"] {
            assert!(matches!(Address::parse(input), Err(AddressError::InvalidPath)), "{input}");
        }
        assert!(matches!(Address::parse("loki/ring?forget=a"), Err(AddressError::Query)));
    }

    #[test]
    fn an_at_sign_in_a_query_does_not_name_the_host() {
        for input in ["loki/ring?sid=a&user=bob@example.com", "https://bob:a@loki:3100#b@example.com"] {
            assert!(matches!(Address::parse(input), Err(AddressError::UnclearHost)), "{input}");
        }
    }

    #[test]
    fn behind_kubectl_proxy_a_process_is_named_after_its_pod() {
        for pod in ["loki-0", "loki-0:3100", "https:loki-0:3100"] {
            let address = format!("127.0.0.1:8001/api/v1/namespaces/loki/pods/{pod}/proxy/logs/ring");
            assert_eq!(Address::parse(&address).unwrap().pod(), Some("loki-0"));
        }
    }

    #[test]
    fn a_host_with_a_port_is_an_address_and_a_path_is_not() {
        assert_eq!(["loki:3100", "a:b@loki:3100/x", "https://loki"].map(is_address), [true; 3]);
        assert_eq!(["saved/ring", "loki.log", "-", "C:/logs", "a/b:1"].map(is_address), [false; 5]);
    }
}
