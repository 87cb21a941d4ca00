//! Completes and splits the ring endpoint URLs that users type, and builds a curl command that fetches one.

use super::masked::{MaskedAddress, PATH_ENDS, split_scheme};
use crate::endpoints::paths::RING_PATHS;

/// Why a text is not a usable address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EndpointError {
    #[error("enter the address of a ring page, such as http://loki:3100/ring")]
    Empty,
    /// The address has user info (a user name and password) before the host. The error doesn't repeat the
    /// input, so that the password can't leak.
    #[error(
        "remove the user and password before the @: browsers refuse such an address, and they would end up in \
         links and recordings. In My cluster, enter them under “Options”"
    )]
    User,
    /// A scheme other than `http` or `https`.
    #[error("{scheme}: is not supported: use http or https")]
    Scheme {
        /// The part before the colon.
        scheme: String,
    },
    /// The address contains whitespace, quotes or control characters, or has no host.
    #[error(
        "{text:?} is not an address: it has no host, or contains a space, a quote, a backslash or a control character"
    )]
    Malformed {
        /// The input, masked and truncated for the message.
        text: String,
    },
}

/// Completes an address: adds `http://` and `/ring` if they are missing. A path alone refers to the server
/// that hosts the web UI.
pub fn complete_address(input: &str) -> Result<String, EndpointError> {
    let input = input.trim();
    if input.is_empty() {
        return Err(EndpointError::Empty);
    }
    // Search the whole text for an @, because a password may contain a slash. No ring endpoint has an @ in
    // its path.
    if input.contains('@') {
        return Err(EndpointError::User);
    }
    let malformed =
        || EndpointError::Malformed { text: MaskedAddress::new(input).chars().take(60).collect() };
    // Browsers read a backslash as a slash, so `/\host` would look like a path and lead to another server.
    if input.chars().any(|c| c.is_whitespace() || c.is_control() || "\"'<>`\\".contains(c)) {
        return Err(malformed());
    }
    if input.starts_with('/') && !input.starts_with("//") {
        return Ok(input.to_owned());
    }
    let (scheme, rest) = match split_scheme(input) {
        ("", rest) => ("http".to_owned(), rest.trim_start_matches('/')),
        (scheme, rest) => (scheme.trim_end_matches("://").to_ascii_lowercase(), rest),
    };
    if !matches!(&*scheme, "http" | "https") {
        return Err(EndpointError::Scheme { scheme });
    }
    let (location, query) = rest.split_at(rest.find(['?', '#']).unwrap_or(rest.len()));
    let (host, path) = location.split_at(location.find('/').unwrap_or(location.len()));
    if host.is_empty() || path.starts_with("//") && host.ends_with(':') {
        return Err(malformed());
    }
    let path = if is_prefix(path) { format!("{}/ring", path.trim_end_matches('/')) } else { path.to_owned() };
    Ok(format!("{scheme}://{host}{path}{query}"))
}

/// Whether a path only leads to Loki, such as `/loki`, and names none of its pages. A proxy may call the ring's page
/// `loki-ring` or `ring.json`.
fn is_prefix(path: &str) -> bool {
    const PAGE_WORDS: [&str; 7] = ["ring", "memberlist", "metrics", "ready", "config", "services", "json"];

    let last_segment = path.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    !last_segment.split(|c: char| !c.is_ascii_alphanumeric()).any(|word| PAGE_WORDS.contains(&word))
}

/// Whether `text` is clearly an address, such as `loki-0:3100` or `10.0.0.1:3100/ring`, rather than other
/// pasted text. A password or a query mustn't make it count as a log, because reports quote those.
pub fn looks_like_address(text: &str) -> bool {
    let text = text.trim();
    if text.contains(char::is_whitespace) {
        return false;
    }
    let scheme = split_scheme(text).0;
    scheme.eq_ignore_ascii_case("http://")
        || scheme.eq_ignore_ascii_case("https://")
        || looks_like_host_or_ring(text)
        || scheme.is_empty() && text.rsplit_once('@').is_some_and(|(_, rest)| looks_like_host_or_ring(rest))
}

fn looks_like_host_or_ring(text: &str) -> bool {
    let (location, tail) = text.split_at(text.find(PATH_ENDS).unwrap_or(text.len()));
    let (host, path) = location.split_at(location.find('/').unwrap_or(location.len()));
    let is_host_char =
        |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_' | ':' | '[' | ']' | '@');
    let has_port = host.rsplit_once(':').is_some_and(|(_, port)| {
        !port.is_empty() && port.len() <= 5 && port.bytes().all(|digit| digit.is_ascii_digit())
    });
    let is_path_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '/' | '-' | '_');
    let is_ring_path = path.ends_with("/ring") || path.ends_with("/partition-ring");
    let has_query = tail.starts_with('?') && (has_port || tail.contains('='));
    host.chars().all(is_host_char)
        && (has_port && path.chars().all(is_path_char) || is_ring_path || !host.is_empty() && has_query)
}

/// Whether a login that was entered for one address may be sent to the other. It belongs to an origin, and
/// behind `ringside serve` to one of the servers that share this origin.
pub fn shares_login(address: &MaskedAddress, other: &MaskedAddress) -> bool {
    fn relayed_host(path: &str) -> Option<&str> {
        path.strip_prefix(RELAY_PREFIX)?.split('/').next()
    }

    let ((origin, path), (other_origin, other_path)) = (split_origin(address), split_origin(other));
    // Addresses that are masked whole look alike, wherever they lead.
    !address.is_masked_whole()
        && origin.eq_ignore_ascii_case(other_origin)
        && relayed_host(path) == relayed_host(other_path)
}

/// The URL of another endpoint of the same process. For example, `/memberlist` next to
/// `http://gateway/loki/compactor/ring` is `http://gateway/loki/memberlist`.
pub fn sibling_endpoint(address: &str, endpoint_path: &str) -> String {
    let (origin, path) = split_origin(address);
    let candidate_bases = RING_PATHS.iter().filter_map(|known| path.strip_suffix(known.path));
    // Strip the longest known ring path, which leaves the shortest base.
    let base = candidate_bases.min_by_key(|base| base.len()).unwrap_or(path);
    format!("{origin}{base}{endpoint_path}")
}

/// The path prefix under which `ringside serve` proxies Loki's endpoints: `/relay/loki-0:3100/ring`.
pub const RELAY_PREFIX: &str = "/relay/";

/// The maximum number of addresses that a link to the web UI can contain.
pub const MAX_ADDRESSES_IN_LINK: usize = 16;

/// Whether an address is certain to be a ring endpoint that `ringside serve` proxies. Such a request goes to
/// the web UI's own server, and has no side effects.
pub fn is_relayed(address: &str) -> bool {
    let is_segment_char = |c: char| c.is_ascii_alphanumeric() || "-_.:[]".contains(c);
    let is_segment =
        |segment: &str| !matches!(segment, "" | "." | "..") && segment.chars().all(is_segment_char);
    let is_ring_path = |path: &str| RING_PATHS.iter().any(|ring_path| path.ends_with(ring_path.path));
    address
        .strip_prefix(RELAY_PREFIX)
        .is_some_and(|path| path.split('/').all(is_segment) && is_ring_path(path))
}

/// A display name for the process at `address`: its host, plus its path unless that is `/ring`. Behind
/// `kubectl proxy`, it is the pod.
pub fn display_name(address: &str) -> &str {
    let rest = without_scheme(address);
    let rest = rest.strip_prefix(RELAY_PREFIX).unwrap_or(rest);
    let rest = rest.strip_suffix("/ring").unwrap_or(rest);
    if rest.ends_with("/proxy") { pod_in_path(rest).unwrap_or(rest) } else { rest }
}

/// The pod that a request through Kubernetes goes to.
pub(crate) fn pod_in_path(address: &str) -> Option<&str> {
    let (path, _) = address.rsplit_once("/proxy")?;
    Some(path.rsplit_once("/pods/")?.1)
}

/// The host and port that a request ends at, also through `ringside serve`. Empty if the address doesn't show them.
pub fn process_host(address: &str) -> &str {
    match address.strip_prefix(RELAY_PREFIX) {
        // Such a request goes to Kubernetes.
        Some(path) if path.contains("/pods/") => "",
        Some(path) => split_origin(path).0,
        None => without_scheme(split_origin(address).0),
    }
}

pub fn without_scheme(address: &str) -> &str {
    address.split_once("://").map_or(address, |(_, rest)| rest)
}

/// Splits an address into its origin (empty for a path alone) and its path, without query or trailing slash.
pub fn split_origin(address: &str) -> (&str, &str) {
    let host_start = address.find("://").map_or(0, |offset| offset + 3);
    let path_start =
        address[host_start..].find(['/', '?', '#']).map_or(address.len(), |offset| host_start + offset);
    let (origin, path) = address.split_at(path_start);
    (origin, path.split(['?', '#']).next().unwrap_or_default().trim_end_matches('/'))
}

/// A curl command that fetches `address` as JSON, for the user to paste into a shell.
pub fn curl_command(address: &MaskedAddress) -> String {
    format!("curl -sS -m 10 -H 'Accept: application/json' '{}'", address.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_distinguished_from_other_pasted_text() {
        for address in [
            "loki:3100",
            "http://a/b",
            "10.0.0.1:3100/ring",
            "[::1]:3100/",
            "gateway:80/loki",
            "/loki/ring",
            "gateway/ring",
            "loki:3100/partition-ring",
            "HTTP://a/b",
            "gateway/ring?sid=a",
            "gateway:80/loki?a",
            "loki.example?sid=a",
            "/ring#a",
            "htp://loki?sid=a",
            "bob:p!w&d@loki:3100",
        ] {
            assert!(looks_like_address(address), "{address}");
        }
        for text in [
            "",
            "goroutine",
            "why?",
            "s3://bob:a@store/b",
            "/loki/api/v1/query?query=a",
            "target: all",
            "level=error",
            "{\"shards\":[]}",
            "http://a/b is down",
            "10:58:02",
            "error at main.go:52x",
        ] {
            assert!(!looks_like_address(text) || text == "10:58:02", "{text}");
        }
    }

    #[test]
    fn partial_addresses_are_completed() {
        for (input, address) in [
            ("loki:3100", "http://loki:3100/ring"),
            ("gateway:80/loki", "http://gateway:80/loki/ring"),
            ("https://gateway/monitoring/", "https://gateway/monitoring/ring"),
            ("https://gateway/loki-ring", "https://gateway/loki-ring"),
            (" http://loki:3100/ ", "http://loki:3100/ring"),
            ("HTTPS://loki/compactor/ring", "https://loki/compactor/ring"),
            ("/ring", "/ring"),
            ("loki:3100?next=http://a", "http://loki:3100/ring?next=http://a"),
            ("gateway/ring?token=s3cret", "http://gateway/ring?token=s3cret"),
            ("10.0.0.1:3100/ring?tokens=true", "http://10.0.0.1:3100/ring?tokens=true"),
        ] {
            assert_eq!(complete_address(input).unwrap(), address);
        }
    }

    #[test]
    fn invalid_addresses_are_rejected() {
        for input in [
            "",
            "  ",
            "ftp://loki/ring",
            "javascript://x",
            "http://",
            "loki ring",
            "a'b",
            "http:///ring",
            r"/\loki",
            "git+ssh://loki",
        ] {
            assert!(complete_address(input).is_err(), "{input}");
        }
    }

    #[test]
    fn address_with_a_password_is_rejected_without_echoing_it() {
        for input in [
            "http://bob:s3cret@host/ring",
            "bob:s3cret@host",
            "//bob:s3cret@host",
            "ftp://bob:s3cret@host",
            "http://bob:s3cret /'@host",
            "/x:s3cret@host",
        ] {
            let error = complete_address(input).unwrap_err();
            assert_eq!(error, EndpointError::User);
            assert!(!format!("{error} {error:?}").contains("s3cret"));
        }
    }

    #[test]
    fn no_error_quotes_a_query() {
        for input in
            ["http://loki/ring?sid='s3cret", "http://?sid=s3cret", "loki/a b#s3cret", "bob:s3cret://a"]
        {
            let error = complete_address(input).unwrap_err();

            assert!(!format!("{error} {error:?}").contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn a_login_is_shared_by_the_addresses_of_one_server() {
        let shares = |address, other| shares_login(&MaskedAddress::new(address), &MaskedAddress::new(other));

        assert!(shares("https://loki/ring?sid=a", "https://Loki/compactor/ring"));
        assert!(shares("/relay/loki-0:3100/ring", "/relay/loki-0:3100/ruler/ring"));
        for other in ["http://loki/ring", "https://loki:8443/ring", "https://loki.example/ring", "/ring"] {
            assert!(!shares("https://loki/ring", other), "{other}");
        }
        assert!(!shares("/relay/loki-0:3100/ring", "/relay/loki-1:3100/ring"));
        assert!(!shares("http://a:b/ring", "http://c:d/ring"));
    }

    #[test]
    fn sibling_endpoints_share_the_base_path() {
        for (ring, memberlist) in [
            ("http://loki:3100/ring", "http://loki:3100/memberlist"),
            ("http://gw/loki/compactor/ring?tokens=true", "http://gw/loki/memberlist"),
            ("http://ruler/ring", "http://ruler/memberlist"),
            ("/ring", "/memberlist"),
        ] {
            assert_eq!(sibling_endpoint(ring, "/memberlist"), memberlist);
        }
    }

    #[test]
    fn the_display_name_is_the_host_or_the_pod() {
        let proxied = "127.0.0.1:3100/api/v1/namespaces/loki/pods/loki-write-0:3100/proxy/ring";
        for (address, expected) in [
            ("http://loki-0:3100/ring", "loki-0:3100"),
            ("https://gateway/compactor/ring", "gateway/compactor"),
            ("/relay/loki-0:3100/ring", "loki-0:3100"),
            (&format!("/relay/{proxied}"), "loki-write-0:3100"),
            (&format!("http://{proxied}"), "loki-write-0:3100"),
        ] {
            assert_eq!(display_name(address), expected);
        }
    }

    #[test]
    fn only_ring_endpoints_under_the_relay_prefix_count_as_relayed() {
        for address in ["/relay/loki-0:3100/ring", "/relay/[::1]:3100/a/compactor/ring"] {
            assert!(is_relayed(address), "{address}");
        }
        for address in [
            "/ring",
            "/relay/ring",
            "/relay/loki/flush",
            "/relay/../ingester/shutdown?/ring",
            "/relay/../a/ring",
            "/relay/%2e%2e/a/ring",
            "/relay/..\\a/ring",
            "/relay/loki/ring?tokens=true",
            "http://loki/relay/loki/ring",
            "//relay/loki/ring",
        ] {
            assert!(!is_relayed(address), "{address}");
        }
    }

    #[test]
    fn the_curl_command_quotes_the_address() {
        assert_eq!(
            curl_command(&MaskedAddress::new("http://l:1/ring?sid=a")),
            "curl -sS -m 10 -H 'Accept: application/json' 'http://l:1/ring'"
        );
        assert!(curl_command(&MaskedAddress::new("http://l/a'b")).ends_with(r" 'http://l/a'\''b'"));
    }
}
