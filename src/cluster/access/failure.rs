//! Finds out why a request returned no ring.
//!
//! Browsers report the same error for everything between "nothing listens there" and "there was a response, but you
//! may not read it". Two more requests tell them apart: one that does not read the response (`no-cors`), and one
//! without the headers that need the server's permission.

use std::time::Duration;

use super::address::without_scheme;
use crate::base::text::capital;
use crate::cluster::endpoints::ring::{MAX_PAGE_BYTES, PageError};

/// What the additional requests showed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Probes {
    /// Whether the server answered a request that does not read the response; `None` if that was not tried.
    pub answers_unread: Option<bool>,
    /// Whether the page can be read without the headers that need permission; `None` if that was not tried.
    pub answers_without_headers: Option<bool>,
    /// The browser's permission for local networks.
    pub local_network: Permission,
}

/// A browser permission.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Permission {
    /// The browser has no such permission, or does not say.
    #[default]
    Unknown,
    /// The user has not decided yet.
    Prompt,
    Granted,
    Denied,
}

/// A request, and the page it came from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Asked {
    pub address: String,
    /// The origin of the page.
    pub page_origin: String,
    /// Whether it had a header that needs the server's permission: `Authorization`, `X-Scope-OrgID`.
    pub needs_consent: bool,
}

/// Why there is no ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Failure {
    /// Nothing answers at the address.
    Unreachable,
    /// The server answers, but the page may not read the response.
    CorsMissing,
    /// The page may read, but not with these headers.
    PreflightRefused,
    /// The page uses https, the address http.
    MixedContent,
    /// The browser blocks public pages from local networks.
    LocalNetwork,
    /// 401 or 403.
    Login(u16),
    /// 404: the process does not serve this path.
    NotFound,
    /// 5xx.
    Server(u16),
    Status(u16),
    /// The response is not a ring.
    Page(PageError),
    /// Too large for a ring page.
    TooLarge,
    /// Timeout.
    Slow(Duration),
    /// The connection was lost during the response.
    BrokeOff,
}

impl Failure {
    /// The reason for a request that the browser only reports as failed.
    pub fn of_network_error(asked: &Asked, probes: Probes) -> Self {
        let is_local = is_local_address(&asked.address);
        if is_mixed(asked) {
            return Self::MixedContent;
        }
        match (probes.answers_unread, probes.answers_without_headers) {
            (_, Some(true)) => Self::PreflightRefused,
            (Some(true), _) => Self::CorsMissing,
            _ if is_local && probes.local_network == Permission::Denied => Self::LocalNetwork,
            _ => Self::Unreachable,
        }
    }

    /// The failure for a response with this status; `None` for 200.
    pub fn of_status(status: u16) -> Option<Self> {
        match status {
            200 => None,
            401 | 403 => Some(Self::Login(status)),
            404 => Some(Self::NotFound),
            500..=599 => Some(Self::Server(status)),
            _ => Some(Self::Status(status)),
        }
    }

    /// Whether the process itself may be down. A refusal, a login or another page come from a running process, and a browser that
    /// doesn't ask knows nothing.
    pub const fn is_silence(&self) -> bool {
        matches!(self, Self::Unreachable | Self::Slow(_) | Self::BrokeOff | Self::Server(502..=504))
    }

    /// A short name, for the list of sources and for tests.
    pub const fn key(&self) -> &'static str {
        match self {
            Self::Unreachable => "unreachable",
            Self::CorsMissing => "cors",
            Self::PreflightRefused => "preflight",
            Self::MixedContent => "mixed-content",
            Self::LocalNetwork => "local-network",
            Self::Login(_) => "login",
            Self::NotFound => "not-found",
            Self::Server(_) => "server-error",
            Self::Status(_) => "status",
            Self::Page(PageError::Html) => "html",
            Self::Page(PageError::Truncated { .. }) => "truncated",
            Self::Page(PageError::TooLarge { .. }) | Self::TooLarge => "too-large",
            Self::Page(_) => "no-ring",
            Self::Slow(_) => "slow",
            Self::BrokeOff => "broke-off",
        }
    }

    /// What happened, in one sentence.
    pub fn what(&self) -> String {
        match self {
            Self::Unreachable => "Nothing answers at this address.".to_owned(),
            Self::CorsMissing => {
                "The server answers, but the browser doesn\u{2019}t let this page read the response."
                    .to_owned()
            }
            Self::PreflightRefused => {
                "The server allows this page to read, but not with the headers you entered.".to_owned()
            }
            Self::MixedContent => {
                "This page was loaded over https, so the browser blocks requests to plain http addresses."
                    .to_owned()
            }
            Self::LocalNetwork => {
                "The browser doesn\u{2019}t let this page reach your local network.".to_owned()
            }
            Self::Login(status) => format!("The server requires a login ({status})."),
            Self::NotFound => "There is no ring page at this path (404).".to_owned(),
            Self::Server(status @ 502..=504) => {
                format!("A proxy answered {status}: it could not reach Loki.")
            }
            Self::Server(status) => format!("The server failed ({status})."),
            Self::Status(status) => format!("The server answered {status} instead of a ring."),
            Self::Page(PageError::Html) => "The response is an HTML page, not JSON.".to_owned(),
            Self::Page(PageError::Truncated { line, column }) => {
                format!("The response is cut off at line {line}, column {column}.")
            }
            Self::Page(error) => sentence(&error.to_string()),
            Self::TooLarge => {
                format!(
                    "The response is larger than {} MiB, too large for a ring page.",
                    MAX_PAGE_BYTES >> 20
                )
            }
            Self::Slow(after) => format!("No response within {} s.", after.as_secs()),
            Self::BrokeOff => "The connection was lost during the response.".to_owned(),
        }
    }

    /// The likely cause, and what to check.
    pub fn why(&self, asked: &Asked) -> String {
        let local = is_local_address(&asked.address);
        match self {
            Self::Unreachable if local => {
                "Nothing listens there, a firewall is in the way, or the browser doesn\u{2019}t let this page reach private \
                 addresses. Does curl work from a terminal on this machine?"
                    .to_owned()
            }
            Self::Unreachable => {
                "The name does not resolve, nothing listens there, a firewall is in the way, or the certificate is \
                 not trusted. Does curl work from a terminal on this machine? Names inside a cluster resolve only \
                 there."
                    .to_owned()
            }
            Self::CorsMissing => {
                "Loki sends no CORS headers, so browsers do not let other sites read its pages. Nothing is wrong \
                 with the cluster, and curl is not affected."
                    .to_owned()
            }
            Self::PreflightRefused => {
                "Before sending Authorization or X-Scope-OrgID, a browser makes an OPTIONS request, which Loki \
                 answers with 405. Ring pages need neither header, so remove them. If a gateway in front requires \
                 them, it must also answer OPTIONS."
                    .to_owned()
            }
            Self::MixedContent => {
                "Serve this page over http, or reach the cluster over https. Most browsers allow addresses of this \
                 machine (127.0.0.1, localhost)."
                    .to_owned()
            }
            Self::LocalNetwork => {
                "Browsers ask for permission before a public page may reach private addresses. Allow it in the \
                 site's settings (\u{201c}local network access\u{201d}), or host this page inside your network."
                    .to_owned()
            }
            Self::Login(_) => {
                "A gateway or proxy in front of Loki requires a user or a token. Enter it under \
                 \u{201c}Options\u{201d}; it is kept only in this page's memory. Loki itself never requires one for a ring \
                 page."
                    .to_owned()
            }
            Self::NotFound => {
                "Each process serves only the pages of its own rings, and a gateway may forward only some paths. A \
                 query-frontend has no ring page at all."
                    .to_owned()
            }
            Self::Server(502..=504) => {
                "The pod is down, not ready, or not part of the service that the proxy uses."
                    .to_owned()
            }
            Self::Server(_) => "The process could not read its ring, or something in front of it failed. Its log says why.".to_owned(),
            Self::Status(_) => "This address serves something other than a ring page.".to_owned(),
            Self::Page(PageError::Html) => {
                "This is the human-readable page or a login form. Loki returns JSON when the request accepts it, \
                 so something in between removes the Accept header or answers itself."
                    .to_owned()
            }
            Self::Page(PageError::Truncated { .. }) | Self::BrokeOff => {
                "A proxy hit a limit or timeout, the pod stopped while answering, or the connection broke. The \
                 next request shows whether it is still a problem."
                    .to_owned()
            }
            Self::Page(_) => "This address serves something other than a ring page.".to_owned(),
            Self::TooLarge => "Is this the address of a ring page?".to_owned(),
            Self::Slow(_) => {
                "The process is overloaded or stuck, the network drops packets, or a proxy is waiting for a pod \
                 that is gone. If it keeps happening, check that pod."
                    .to_owned()
            }
        }
    }

    /// Whether workarounds for missing CORS headers help.
    pub const fn wants_cors(&self) -> bool {
        matches!(self, Self::CorsMissing | Self::PreflightRefused | Self::MixedContent | Self::LocalNetwork)
    }

    /// Whether the list of ring pages helps.
    pub const fn wants_paths(&self) -> bool {
        matches!(self, Self::NotFound | Self::Status(_) | Self::Page(_))
    }
}

/// An error's text as a sentence.
fn sentence(text: &str) -> String {
    format!("{}.", capital(text))
}

fn is_mixed(asked: &Asked) -> bool {
    let host = host_of(&asked.address);
    let is_own = host == "localhost" || host.starts_with("127.") || host == "[::1]";
    asked.page_origin.starts_with("https:") && asked.address.starts_with("http:") && !is_own
}

/// The host of an address, without port; IPv6 addresses keep their brackets.
pub fn host_of(address: &str) -> &str {
    let rest = without_scheme(address);
    let authority = &rest[..rest.find(['/', '?', '#']).unwrap_or(rest.len())];
    let host = authority.rsplit_once('@').map_or(authority, |(_, host)| host);
    match host.find(']') {
        Some(end) => &host[..=end],
        None => host.split(':').next().unwrap_or_default(),
    }
}

/// Whether an address looks like this machine or a private network.
pub fn is_local_address(address: &str) -> bool {
    let host = host_of(address);
    let bare = host.trim_matches(['[', ']']);
    match bare.parse::<std::net::IpAddr>() {
        Ok(std::net::IpAddr::V4(ip)) => ip.is_loopback() || ip.is_private() || ip.is_link_local(),
        Ok(std::net::IpAddr::V6(ip)) => {
            let first = ip.segments()[0];
            ip.is_loopback() || first & 0xfe00 == 0xfc00 || first & 0xffc0 == 0xfe80
        }
        Err(_) => host == "localhost" || host.ends_with(".localhost") || host.ends_with(".local"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(address: &str, page_origin: &str, needs_consent: bool) -> Asked {
        Asked { address: address.into(), page_origin: page_origin.into(), needs_consent }
    }

    fn key(asked: &Asked, unread: Option<bool>, without_headers: Option<bool>) -> &'static str {
        let probes =
            Probes { answers_unread: unread, answers_without_headers: without_headers, ..Probes::default() };
        Failure::of_network_error(asked, probes).key()
    }

    #[test]
    fn asking_again_tells_a_silent_server_from_one_that_may_not_be_read() {
        let plain = asked("http://10.0.0.1:3100/ring", "http://docs", false);
        assert_eq!(key(&plain, Some(false), None), "unreachable");
        assert_eq!(key(&plain, Some(true), None), "cors");
        let with_headers = Asked { needs_consent: true, ..plain };
        assert_eq!(key(&with_headers, Some(true), Some(false)), "cors");
        assert_eq!(key(&with_headers, Some(true), Some(true)), "preflight");
    }

    #[test]
    fn a_secure_page_may_not_ask_a_plain_address_but_its_own_machine() {
        assert_eq!(key(&asked("http://loki:3100/ring", "https://docs", false), None, None), "mixed-content");
        for own in ["http://127.0.0.1:3100/ring", "http://localhost/ring", "http://[::1]:3100/ring"] {
            assert_eq!(key(&asked(own, "https://docs", false), Some(false), None), "unreachable", "{own}");
        }
        assert_eq!(
            key(&asked("http://loki:3100/ring", "http://docs", false), Some(false), None),
            "unreachable"
        );
    }

    #[test]
    fn local_networks_are_named_only_where_the_browser_says_that_it_denies_them() {
        let denied =
            Probes { answers_unread: Some(false), local_network: Permission::Denied, ..Probes::default() };
        let local = asked("http://10.1.2.3/ring", "http://docs", false);
        assert_eq!(Failure::of_network_error(&local, denied), Failure::LocalNetwork);
        let public = asked("http://loki.example/ring", "http://docs", false);
        assert_eq!(Failure::of_network_error(&public, denied), Failure::Unreachable);
    }

    #[test]
    fn local_addresses_are_known_by_their_text() {
        for local in [
            "http://10.0.0.1/",
            "192.168.1.1:80",
            "http://u@172.20.0.1/x",
            "http://[fd00::1]:3100/",
            "http://a.local",
        ] {
            assert!(is_local_address(local), "{local}");
        }
        for public in [
            "http://11.0.0.1/",
            "https://loki.example/10.0.0.1",
            "http://[2001:db8::1]/",
            "http://172.32.0.1",
        ] {
            assert!(!is_local_address(public), "{public}");
        }
    }

    #[test]
    fn every_status_but_200_is_a_failure() {
        assert_eq!(Failure::of_status(200), None);
        let keys = [401, 403, 404, 405, 500, 503].map(|status| Failure::of_status(status).unwrap().key());
        assert_eq!(keys, ["login", "login", "not-found", "status", "server-error", "server-error"]);
    }

    #[test]
    fn every_failure_says_what_and_why() {
        let asked = asked("http://loki/ring", "http://docs", false);
        for failure in [
            Failure::Unreachable,
            Failure::Login(401),
            Failure::Page(PageError::Html),
            Failure::Slow(Duration::from_secs(15)),
            Failure::Server(503),
        ] {
            let what = failure.what();
            assert!(what.ends_with('.') && what.starts_with(char::is_uppercase), "{what}");
            assert!(failure.why(&asked).len() > 40);
        }
    }
}
