//! Classifies and explains a failed request to a ring endpoint.
//!
//! Browsers report the same error whether nothing listens at the address or CORS blocked the response. Two
//! probe requests tell the cases apart: one that does not read the response (`no-cors`), and one without the
//! headers that need a preflight.

use std::net::Ipv4Addr;
use std::time::Duration;

use ringside_engine::base::text::capitalize;

use super::address::without_scheme;
use super::masked::MaskedAddress;
use crate::endpoints::ring::{MAX_PAGE_BYTES, PageError};

/// The status that browsers report for a redirect that they were told not to follow.
const UNFOLLOWED_REDIRECT: u16 = 0;

/// The results of the probe requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ProbeResults {
    /// Whether the server responded to a `no-cors` request, whose response the browser doesn't let the web UI
    /// read; `None` if that was not tried.
    pub answers_unread: Option<bool>,
    /// Whether the response can be read without the headers that need a preflight; `None` if that was not
    /// tried.
    pub answers_without_headers: Option<bool>,
    /// The state of the browser's permission for the web UI to access local networks.
    pub local_network: BrowserPermission,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum BrowserPermission {
    /// The browser has no such permission, or does not say.
    #[default]
    Unknown,
    /// The user has not decided yet.
    Prompt,
    Granted,
    Denied,
}

/// A request that failed, and the origin that it came from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FailedRequest {
    pub address: MaskedAddress,
    /// The origin of the web UI.
    pub page_origin: String,
    /// Whether the request needs a CORS preflight, because it has an `Authorization` or `X-Scope-OrgID`
    /// header.
    pub needs_consent: bool,
}

/// Why a request returned no ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FetchFailure {
    /// Nothing answers at the address.
    Unreachable,
    /// The server answers, but the web UI may not read the response.
    CorsMissing,
    /// The CORS preflight failed: the web UI may read the response, but may not send its authentication
    /// headers.
    PreflightRefused,
    /// The web UI uses https, and the address uses http.
    MixedContent,
    /// The browser doesn't let a public website access the local network.
    LocalNetwork,
    /// The server requires authentication: status 401 or 403.
    Login(u16),
    /// 404: the process does not serve this path.
    NotFound,
    /// A server error: status 5xx.
    Server(u16),
    /// Any other status than 200.
    Status(u16),
    /// The response body could not be parsed as a ring.
    Page(PageError),
    /// The response is too large to be a ring.
    TooLarge,
    /// The request timed out after this long.
    Slow(Duration),
    /// The connection was lost during the response.
    BrokeOff,
}

impl FetchFailure {
    /// Classifies a request that the browser only reports as failed.
    pub fn from_network_error(request: &FailedRequest, probes: ProbeResults) -> Self {
        match (probes.answers_unread, probes.answers_without_headers) {
            (_, Some(true)) => return Self::PreflightRefused,
            (Some(true), _) => return Self::CorsMissing,
            _ => {}
        }
        let is_mixed = is_mixed_content(request);
        match probes.local_network {
            BrowserPermission::Unknown if is_mixed => Self::MixedContent,
            // A browser with that permission allows plain HTTP to an address that it can see to be local.
            _ if is_mixed && !is_local_address(&request.address) => Self::MixedContent,
            BrowserPermission::Prompt if is_mixed => Self::LocalNetwork,
            BrowserPermission::Denied if may_be_local(&request.address) => Self::LocalNetwork,
            _ => Self::Unreachable,
        }
    }

    /// The failure for a response with this status; `None` for 200.
    pub fn from_status(status: u16) -> Option<Self> {
        match status {
            200 => None,
            401 | 403 => Some(Self::Login(status)),
            404 => Some(Self::NotFound),
            500..=599 => Some(Self::Server(status)),
            _ => Some(Self::Status(status)),
        }
    }

    /// Whether the Loki process may be down. A CORS failure, a login prompt or a wrong response comes from a
    /// running process, and a request that the browser blocked says nothing about the process.
    pub const fn process_may_be_down(&self) -> bool {
        matches!(self, Self::Unreachable | Self::Slow(_) | Self::BrokeOff | Self::Server(502..=504))
    }

    /// A short identifier of the failure, for the web UI's list of sources and for tests.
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
            Self::Status(UNFOLLOWED_REDIRECT) => "redirected",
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
    pub fn summary(&self) -> String {
        match self {
            Self::Unreachable => "Nothing answers at this address.".to_owned(),
            Self::CorsMissing => {
                "The server answers, but the browser doesn’t let this page read the response.".to_owned()
            }
            Self::PreflightRefused => {
                "The server allows this page to read, but not with the headers you entered.".to_owned()
            }
            Self::MixedContent => {
                "This page was loaded over https, so the browser blocks requests to plain http addresses."
                    .to_owned()
            }
            Self::LocalNetwork => "The browser doesn’t let this page reach your local network.".to_owned(),
            Self::Login(status) => format!("The server requires a login ({status})."),
            Self::NotFound => "There is no ring page at this path (404).".to_owned(),
            Self::Server(status @ 502..=504) => {
                format!("The request was forwarded, but Loki didn’t answer it ({status}).")
            }
            Self::Server(status) => format!("The server failed ({status})."),
            Self::Status(UNFOLLOWED_REDIRECT) => "The server redirects to another address.".to_owned(),
            Self::Status(status) => format!("The server answered {status} instead of a ring."),
            Self::Page(PageError::Html) => "The response is an HTML page, not JSON.".to_owned(),
            Self::Page(PageError::Truncated { line, column }) => {
                format!("The response is cut off at line {line}, column {column}.")
            }
            Self::Page(error) => format!("{}.", capitalize(&error.to_string())),
            Self::TooLarge => {
                format!(
                    "The response is larger than {} MiB, too large for a ring page.",
                    MAX_PAGE_BYTES >> 20
                )
            }
            Self::Slow(timeout) => format!("No response within {} s.", timeout.as_secs()),
            Self::BrokeOff => "The connection was lost during the response.".to_owned(),
        }
    }

    /// The likely cause, and what to check.
    pub fn explanation(&self, request: &FailedRequest) -> String {
        let is_local = is_local_address(&request.address);
        match self {
            Self::Unreachable if is_local => {
                "Nothing listens there, a firewall is in the way, or the browser doesn’t let this page reach private \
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
                "Loki sends no CORS headers, so browsers do not let other sites read its pages. A gateway’s error \
                 page or login page looks the same from here; curl shows which it is. If the gateway logs you in with \
                 a cookie, turn on “Send my cookies” under “Options”, and add the address again."
                    .to_owned()
            }
            Self::PreflightRefused => {
                "Before sending Authorization or X-Scope-OrgID, a browser makes an OPTIONS request, which Loki \
                 answers with 405. Ring pages need neither header, so add the address again without them. If a \
                 gateway in front requires them, it must also answer OPTIONS."
                    .to_owned()
            }
            Self::MixedContent => {
                "Serve this page over http, or reach the cluster over https. Chrome and Firefox allow addresses of \
                 this machine (127.0.0.1, localhost), but Safari doesn’t."
                    .to_owned()
            }
            Self::LocalNetwork if !is_local => {
                "If this name resolves to a private address, allow “local network access” in the site’s settings. \
                 Otherwise, nothing answers there: does curl work from a terminal on this machine?"
                    .to_owned()
            }
            Self::LocalNetwork => {
                "Browsers ask for permission before a public page may reach private addresses. Allow it in the \
                 site's settings (“local network access”), or host this page inside your network."
                    .to_owned()
            }
            Self::Login(_) => {
                "A gateway or proxy in front of Loki requires a user or a token. Enter it under \
                 “Options”, and add the address again. It is kept only in this page's memory. For a login with a \
                 cookie, turn on “Send my cookies” there. Loki itself never requires a login for a ring page."
                    .to_owned()
            }
            Self::NotFound => {
                "Each process serves only the pages of its own rings, and a gateway may forward only some paths. A \
                 query-frontend has no ring page at all."
                    .to_owned()
            }
            Self::Server(502..=504) => {
                "Loki is down or hung, or a port-forward to it has ended. Behind a gateway, the pod may also be \
                 unready, or missing from the gateway’s Service."
                    .to_owned()
            }
            Self::Server(_) => "The process could not read its ring, or something in front of it failed. Its log says why.".to_owned(),
            Self::Page(PageError::Html) => {
                "Something in front of Loki answers itself, or removes the Accept header. If it is a login form, \
                 enter your login under “Options”, or turn on “Send my cookies” there, and add the address again."
                    .to_owned()
            }
            Self::Page(PageError::Truncated { .. }) | Self::BrokeOff => {
                "A proxy hit a limit or timeout, the pod stopped while answering, or the connection broke. The \
                 next request shows whether it is still a problem."
                    .to_owned()
            }
            Self::Status(UNFOLLOWED_REDIRECT) => {
                "The browser would send your tenant there, even to another server. Open the address in another tab to \
                 see where it leads, and add that address instead."
                    .to_owned()
            }
            Self::Status(_) | Self::Page(_) => "This address serves something other than a ring page.".to_owned(),
            Self::TooLarge => "Is this the address of a ring page?".to_owned(),
            Self::Slow(_) => {
                "The process is overloaded or stuck, the network drops packets, or a proxy is waiting for a pod \
                 that is gone. If it keeps happening, check that pod."
                    .to_owned()
            }
        }
    }

    /// Whether workarounds for missing CORS headers help.
    pub const fn needs_cors_help(&self) -> bool {
        matches!(self, Self::CorsMissing | Self::PreflightRefused | Self::MixedContent | Self::LocalNetwork)
    }

    /// Whether something in front of Loki has answered, so that another way to the pods isn't the first thing to try.
    pub const fn may_need_login(&self) -> bool {
        matches!(self, Self::Login(_) | Self::Page(PageError::Html))
    }

    /// Whether showing the list of ring paths helps.
    pub const fn needs_path_help(&self) -> bool {
        matches!(self, Self::NotFound | Self::Status(_) | Self::Page(_))
    }
}

/// What a page knows about a request besides its probes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Circumstances {
    pub has_worked: bool,
    pub sends_cookies: bool,
    /// Safari also blocks plain HTTP to this machine.
    pub is_safari: bool,
}

impl Circumstances {
    pub fn refine(self, request: &FailedRequest, failure: FetchFailure) -> FetchFailure {
        match failure {
            FetchFailure::MixedContent if self.has_worked => FetchFailure::Unreachable,
            FetchFailure::LocalNetwork if self.has_worked && !is_local_address(&request.address) => {
                FetchFailure::Unreachable
            }
            FetchFailure::Unreachable if self.is_safari && !self.has_worked && is_downgrade(request) => {
                FetchFailure::MixedContent
            }
            failure => failure,
        }
    }

    /// Whether CORS headers or another way to the address would help.
    pub const fn needs_cors_help(self, failure: &FetchFailure) -> bool {
        failure.needs_cors_help() && !self.has_worked && !self.sends_cookies
    }

    pub fn explain(self, request: &FailedRequest, failure: &FetchFailure) -> String {
        match failure {
            FetchFailure::CorsMissing if self.has_worked => {
                "This address worked before. A proxy usually sends its errors without CORS headers, so Loki may be \
                 down behind it, or your login may have expired. curl shows the status."
                    .to_owned()
            }
            FetchFailure::CorsMissing | FetchFailure::Login(_) if self.sends_cookies => {
                "Open the address in another tab, and log in. The gateway must name this site in \
                 Access-Control-Allow-Origin, and send Access-Control-Allow-Credentials: true. If it is on another \
                 domain, its cookie needs SameSite=None, and your browser may still block it."
                    .to_owned()
            }
            _ => failure.explanation(request),
        }
    }
}

fn is_downgrade(request: &FailedRequest) -> bool {
    request.page_origin.starts_with("https:") && request.address.starts_with("http:")
}

fn is_mixed_content(request: &FailedRequest) -> bool {
    is_downgrade(request) && !is_loopback(&request.address)
}

pub fn is_loopback(address: &str) -> bool {
    let host = host_of(address);
    matches!(host, "localhost" | "[::1]") || host.parse::<Ipv4Addr>().is_ok_and(|ip| ip.is_loopback())
}

/// Any name may resolve to a private address.
fn may_be_local(address: &str) -> bool {
    let host = host_of(address).trim_matches(['[', ']']);
    is_local_address(address) || !host.is_empty() && host.parse::<std::net::IpAddr>().is_err()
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
pub(crate) fn is_local_address(address: &str) -> bool {
    let host = host_of(address);
    let unbracketed_host = host.trim_matches(['[', ']']);
    match unbracketed_host.parse::<std::net::IpAddr>() {
        Ok(std::net::IpAddr::V4(ip)) => ip.is_loopback() || ip.is_private() || ip.is_link_local(),
        Ok(std::net::IpAddr::V6(ip)) => {
            ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local()
        }
        Err(_) => host == "localhost" || host.ends_with(".localhost") || host.ends_with(".local"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed_request(address: &str, page_origin: &str, needs_preflight: bool) -> FailedRequest {
        FailedRequest {
            address: MaskedAddress::new(address),
            page_origin: page_origin.into(),
            needs_consent: needs_preflight,
        }
    }

    fn failure_key(
        request: &FailedRequest,
        no_cors: Option<bool>,
        without_headers: Option<bool>,
    ) -> &'static str {
        let probes = ProbeResults {
            answers_unread: no_cors,
            answers_without_headers: without_headers,
            ..ProbeResults::default()
        };
        FetchFailure::from_network_error(request, probes).key()
    }

    #[test]
    fn probes_distinguish_an_unreachable_server_from_missing_cors() {
        let without_headers = failed_request("http://10.0.0.1:3100/ring", "http://docs", false);
        assert_eq!(failure_key(&without_headers, Some(false), None), "unreachable");
        assert_eq!(failure_key(&without_headers, Some(true), None), "cors");
        let with_headers = FailedRequest { needs_consent: true, ..without_headers };
        assert_eq!(failure_key(&with_headers, Some(true), Some(false)), "cors");
        assert_eq!(failure_key(&with_headers, Some(true), Some(true)), "preflight");
    }

    #[test]
    fn http_from_https_is_mixed_content_except_for_loopback() {
        assert_eq!(
            failure_key(&failed_request("http://loki:3100/ring", "https://docs", false), None, None),
            "mixed-content"
        );
        for loopback in ["http://127.0.0.1:3100/ring", "http://localhost/ring", "http://[::1]:3100/ring"] {
            assert_eq!(
                failure_key(&failed_request(loopback, "https://docs", false), Some(false), None),
                "unreachable",
                "{loopback}"
            );
        }
        assert_eq!(
            failure_key(&failed_request("http://loki:3100/ring", "http://docs", false), Some(false), None),
            "unreachable"
        );
    }

    #[test]
    fn a_host_name_that_starts_with_127_is_not_loopback() {
        let request = failed_request("http://127.example.com/ring", "https://docs", false);
        assert_eq!(failure_key(&request, Some(false), None), "mixed-content");
    }

    #[test]
    fn a_denied_local_network_permission_affects_names_but_not_public_addresses() {
        let denied = ProbeResults {
            answers_unread: Some(false),
            local_network: BrowserPermission::Denied,
            ..ProbeResults::default()
        };
        let local = failed_request("http://10.1.2.3/ring", "http://docs", false);
        assert_eq!(FetchFailure::from_network_error(&local, denied), FetchFailure::LocalNetwork);
        let name = failed_request("https://loki.example/ring", "https://docs", false);
        assert_eq!(FetchFailure::from_network_error(&name, denied), FetchFailure::LocalNetwork);
        let public = failed_request("http://192.0.2.1/ring", "http://docs", false);
        assert_eq!(FetchFailure::from_network_error(&public, denied), FetchFailure::Unreachable);
    }

    #[test]
    fn plain_http_that_the_browser_allows_is_not_blamed() {
        let request = failed_request("http://loki.local/ring", "https://docs", false);
        let granted = ProbeResults { local_network: BrowserPermission::Granted, ..ProbeResults::default() };

        assert_eq!(FetchFailure::from_network_error(&request, granted), FetchFailure::Unreachable);
        assert_eq!(failure_key(&request, Some(true), None), "cors");
    }

    #[test]
    fn safari_blocks_the_relay_from_an_https_page() {
        let safari = Circumstances { is_safari: true, ..Circumstances::default() };
        let from = |origin| {
            safari.refine(&failed_request("http://127.0.0.1/ring", origin, false), FetchFailure::Unreachable)
        };

        assert_eq!(
            ["https://docs", "http://docs"].map(from),
            [FetchFailure::MixedContent, FetchFailure::Unreachable]
        );
    }

    #[test]
    fn an_address_that_has_worked_needs_no_cors_headers_and_may_be_down() {
        let request = failed_request("https://loki.example/ring", "https://docs", false);
        let later = Circumstances { has_worked: true, ..Circumstances::default() };

        assert!(!later.needs_cors_help(&FetchFailure::CorsMissing));
        assert!(later.explain(&request, &FetchFailure::CorsMissing).contains("may be down"));
    }

    #[test]
    fn recognizes_local_addresses() {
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
        assert_eq!(FetchFailure::from_status(200), None);
        let keys =
            [401, 403, 404, 405, 500, 503].map(|status| FetchFailure::from_status(status).unwrap().key());
        assert_eq!(keys, ["login", "login", "not-found", "status", "server-error", "server-error"]);
    }

    #[test]
    fn every_failure_has_a_summary_and_an_explanation() {
        let request = failed_request("http://loki/ring", "http://docs", false);
        for failure in [
            FetchFailure::Unreachable,
            FetchFailure::Login(401),
            FetchFailure::Page(PageError::Html),
            FetchFailure::Slow(Duration::from_secs(15)),
            FetchFailure::Server(503),
        ] {
            let summary = failure.summary();
            assert!(summary.ends_with('.') && summary.starts_with(char::is_uppercase), "{summary}");
            assert!(failure.explanation(&request).len() > 40);
        }
    }
}
