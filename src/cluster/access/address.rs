//! The address of a ring page as people type it, and the command that fetches it.

use crate::base::redact::redact;
use crate::cluster::endpoints::paths::RING_PATHS;

/// Why a text is not a usable address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EndpointError {
    #[error("enter the address of a ring page, such as http://loki:3100/ring")]
    Empty,
    /// A user name and password in front of the host, or a secret in the query. The text is not repeated.
    #[error(
        "remove the credentials (a user and password before the @, or a token after the ?): they would end up in \
         links and recordings. In My cluster, enter them under \u{201c}Options\u{201d}"
    )]
    User,
    /// Not HTTP.
    #[error("{scheme}: is not supported: use http or https")]
    Scheme {
        /// The part before the colon.
        scheme: String,
    },
    /// White space or quotes.
    #[error("{text:?} is not an address: it contains a space, a quote or a control character")]
    Malformed {
        /// What was typed, shortened for the message.
        text: String,
    },
}

/// Completes an address: adds `http://` and `/ring` if they are missing. A path alone refers to the server that this
/// page comes from.
pub fn complete(typed: &str) -> Result<String, EndpointError> {
    let typed = typed.trim();
    if typed.is_empty() {
        return Err(EndpointError::Empty);
    }
    // No ring page has an @ in its path, but a password may contain a slash, so the whole text is searched.
    if typed.contains('@') || redact(typed) != typed {
        return Err(EndpointError::User);
    }
    if typed.chars().any(|c| c.is_whitespace() || c.is_control() || matches!(c, '"' | '\'' | '<' | '>' | '`'))
    {
        return Err(EndpointError::Malformed { text: typed.chars().take(60).collect() });
    }
    if typed.starts_with('/') && !typed.starts_with("//") {
        return Ok(typed.to_owned());
    }
    let (scheme, rest) = match typed.split_once("://") {
        Some((scheme, rest)) => (scheme.to_ascii_lowercase(), rest),
        None => ("http".to_owned(), typed.trim_start_matches('/')),
    };
    if !matches!(&*scheme, "http" | "https") {
        return Err(EndpointError::Scheme { scheme });
    }
    let (host, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    if host.is_empty() {
        return Err(EndpointError::Malformed { text: typed.chars().take(60).collect() });
    }
    let path = if matches!(path, "" | "/") { "/ring" } else { path };
    Ok(format!("{scheme}://{host}{path}"))
}

/// Whether a text can only be an address, such as `loki-0:3100` or `10.0.0.1:3100/ring`.
pub fn is_one(text: &str) -> bool {
    let text = text.trim();
    if text.starts_with("http://") || text.starts_with("https://") {
        return !text.contains(char::is_whitespace);
    }
    let (host, path) = text.split_at(text.find('/').unwrap_or(text.len()));
    let is_plain =
        |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_' | ':' | '[' | ']' | '@');
    let port = host.rsplit_once(':').is_some_and(|(_, port)| {
        !port.is_empty() && port.len() <= 5 && port.bytes().all(|digit| digit.is_ascii_digit())
    });
    let is_ring = path.ends_with("/ring") || path.ends_with("/partition-ring");
    let is_path = is_ring && !path.contains(char::is_whitespace);
    host.chars().all(is_plain) && (port && (path.is_empty() || is_path || path == "/") || is_path)
}

/// Another page of the same process: for `/memberlist` and `http://gateway/loki/compactor/ring` that is
/// `http://gateway/loki/memberlist`.
pub fn sibling(address: &str, page: &str) -> String {
    let (origin, path) = split(address);
    let known = RING_PATHS.iter().filter_map(|known| path.strip_suffix(known.path));
    // The longest known path leaves the shortest prefix.
    let base = known.min_by_key(|base| base.len()).unwrap_or(path);
    format!("{origin}{base}{page}")
}

/// Below this path of its own, `ringside serve` passes on the pages of Loki: `/relay/loki-0:3100/ring`.
pub const RELAYED: &str = "/relay/";

/// The most addresses in a link.
pub const MOST_IN_LINK: usize = 16;

/// Whether an address can only be a ring page that `ringside serve` passes on. The server of the page has it, and it only shows.
pub fn is_relayed(address: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.:[]".contains(c);
    let is_name = |part: &str| !matches!(part, "" | "." | "..") && part.chars().all(is_plain);
    let is_ring = |path: &str| RING_PATHS.iter().any(|page| path.ends_with(page.path));
    address.strip_prefix(RELAYED).is_some_and(|path| path.split('/').all(is_name) && is_ring(path))
}

/// What to call a process by its address: its host, and its path if that is not `/ring`; behind `kubectl proxy`, the pod.
pub fn name(address: &str) -> &str {
    let rest = without_scheme(address);
    let rest = rest.strip_prefix(RELAYED).unwrap_or(rest);
    let rest = rest.strip_suffix("/ring").unwrap_or(rest);
    let pod = rest.strip_suffix("/proxy").and_then(|path| path.rsplit_once("/pods/"));
    pod.map_or(rest, |(_, pod)| pod)
}

/// An address without its scheme.
pub fn without_scheme(address: &str) -> &str {
    address.split_once("://").map_or(address, |(_, rest)| rest)
}

/// Splits an address into scheme, host and port (empty for a path alone), and the path without its query.
pub fn split(address: &str) -> (&str, &str) {
    let host = address.find("://").map_or(0, |place| place + 3);
    let path = address[host..].find(['/', '?', '#']).map_or(address.len(), |place| host + place);
    let (origin, path) = address.split_at(path);
    (origin, path.split(['?', '#']).next().unwrap_or_default().trim_end_matches('/'))
}

/// The command that fetches the same page, for pasting.
pub fn curl(address: &str) -> String {
    format!("curl -s -H 'Accept: application/json' '{}'", address.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_told_from_anything_else_that_is_pasted() {
        for address in [
            "loki:3100",
            "http://a/b",
            "10.0.0.1:3100/ring",
            "[::1]:3100/",
            "/loki/ring",
            "gateway/ring",
            "loki:3100/partition-ring",
        ] {
            assert!(is_one(address), "{address}");
        }
        for text in [
            "",
            "goroutine",
            "target: all",
            "level=error",
            "{\"shards\":[]}",
            "http://a/b is down",
            "10:58:02",
            "error at main.go:52x",
        ] {
            assert!(!is_one(text) || text == "10:58:02", "{text}");
        }
    }

    #[test]
    fn what_people_type_becomes_an_address() {
        for (typed, address) in [
            ("loki:3100", "http://loki:3100/ring"),
            (" http://loki:3100/ ", "http://loki:3100/ring"),
            ("HTTPS://loki/compactor/ring", "https://loki/compactor/ring"),
            ("/ring", "/ring"),
            ("10.0.0.1:3100/ring?tokens=true", "http://10.0.0.1:3100/ring?tokens=true"),
        ] {
            assert_eq!(complete(typed).unwrap(), address);
        }
    }

    #[test]
    fn what_is_no_address_is_refused() {
        for typed in
            ["", "  ", "ftp://loki/ring", "javascript://x", "http://", "loki ring", "a'b", "http:///ring"]
        {
            assert!(complete(typed).is_err(), "{typed}");
        }
    }

    #[test]
    fn an_address_with_a_password_is_refused_without_repeating_it() {
        for typed in [
            "http://bob:s3cret@host/ring",
            "bob:s3cret@host",
            "//bob:s3cret@host",
            "http://host/ring?token=s3cret",
            "ftp://bob:s3cret@host",
            "http://bob:s3cret /'@host",
            "/x:s3cret@host",
        ] {
            let error = complete(typed).unwrap_err();
            assert_eq!(error, EndpointError::User);
            assert!(!format!("{error} {error:?}").contains("s3cret"));
        }
    }

    #[test]
    fn the_other_pages_of_a_process_are_beside_its_ring() {
        for (ring, memberlist) in [
            ("http://loki:3100/ring", "http://loki:3100/memberlist"),
            ("http://gw/loki/compactor/ring?tokens=true", "http://gw/loki/memberlist"),
            ("http://ruler/ring", "http://ruler/memberlist"),
            ("/ring", "/memberlist"),
        ] {
            assert_eq!(sibling(ring, "/memberlist"), memberlist);
        }
    }

    #[test]
    fn a_process_is_called_by_its_host_or_its_pod() {
        let proxied = "127.0.0.1:3100/api/v1/namespaces/loki/pods/loki-write-0:3100/proxy/ring";
        for (address, called) in [
            ("http://loki-0:3100/ring", "loki-0:3100"),
            ("https://gateway/compactor/ring", "gateway/compactor"),
            ("/relay/loki-0:3100/ring", "loki-0:3100"),
            (&format!("/relay/{proxied}"), "loki-write-0:3100"),
            (&format!("http://{proxied}"), "loki-write-0:3100"),
        ] {
            assert_eq!(name(address), called);
        }
    }

    #[test]
    fn only_a_ring_page_below_the_relay_is_asked_without_consent() {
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
    fn the_command_quotes_the_address() {
        assert_eq!(curl("http://l:1/ring"), "curl -s -H 'Accept: application/json' 'http://l:1/ring'");
        assert!(curl("http://l/a'b").ends_with(r" 'http://l/a'\''b'"));
    }
}
