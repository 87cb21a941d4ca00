//! The origin of a web page (scheme, host and port), as browsers send it in `Origin`.
//!
//! Parsing is strict on purpose, because origins are written into server configurations. The result only has letters,
//! digits, dots, hyphens, underscores, colons, slashes and the brackets of an IPv6 address.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr};

use super::masked::MaskedAddress;

/// The limit that DNS sets for a host name.
const MAX_HOST_BYTES: usize = 253;

/// `scheme://host[:port]` in lower case, without the default port.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Origin {
    is_https: bool,
    host: String,
    port: Option<u16>,
}

/// Why a text is not an origin. Quoted parts are masked, truncated and escaped.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OriginError {
    #[error("enter an origin, such as https://docs.example")]
    Empty,
    /// No scheme, or not HTTP.
    #[error("an origin starts with http:// or https://, this one with {0:?}")]
    Scheme(String),
    /// The text has a trailing part after the host and port, such as a path or a query.
    #[error("an origin ends after its host and port: remove everything from {0:?} on")]
    Tail(String),
    /// The text contains a user name or password.
    #[error("an origin has no user name: remove everything up to the @")]
    User,
    /// The host is not a name, an IPv4 address or a bracketed IPv6 address.
    #[error(
        "{0:?} is not a host: use letters, digits, dots and hyphens, or an IP address (IPv6 in brackets)"
    )]
    Host(String),
    /// The port is not a number from 1 to 65535. It isn't quoted, because it may be a password.
    #[error("what follows the colon is not a port: use 1 to 65535")]
    Port,
}

impl Origin {
    /// Parses an origin. Upper-case letters and the default port are accepted.
    pub fn parse(text: &str) -> Result<Self, OriginError> {
        if text.is_empty() {
            return Err(OriginError::Empty);
        }
        // Checked before any text is quoted, as a password may contain anything.
        if text.contains('@') {
            return Err(OriginError::User);
        }
        let (scheme, rest) =
            text.split_once("://").ok_or_else(|| OriginError::Scheme(truncate_for_error(text)))?;
        let is_https = match &*scheme.to_ascii_lowercase() {
            "http" => false,
            "https" => true,
            _ => return Err(OriginError::Scheme(truncate_for_error(scheme))),
        };
        if let Some(end) = rest.find(['/', '?', '#', '\\']) {
            let path = truncate_for_error(&rest[end..]);
            return Err(OriginError::Tail(if path.starts_with('/') {
                path
            } else {
                rest[end..=end].to_owned()
            }));
        }
        // The colons of an IPv6 address are inside its brackets.
        let search_start = rest.rfind(']').map_or(0, |bracket| bracket + 1);
        let (host, port) = match rest[search_start..].find(':') {
            Some(colon) => (&rest[..search_start + colon], Some(&rest[search_start + colon + 1..])),
            None => (rest, None),
        };
        let host = parse_host(host).ok_or_else(|| OriginError::Host(truncate_for_error(host)))?;
        let port = port.map(|port| parse_port(port).ok_or(OriginError::Port)).transpose()?;
        let default_port = if is_https { 443 } else { 80 };
        Ok(Self { is_https, host, port: port.filter(|&port| port != default_port) })
    }

    /// The name or address; IPv6 addresses are in brackets.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// The port, or the scheme's default.
    pub fn port(&self) -> u16 {
        self.port.unwrap_or(if self.is_https { 443 } else { 80 })
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://{}", if self.is_https { "https" } else { "http" }, self.host)?;
        self.port.map_or(Ok(()), |port| write!(f, ":{port}"))
    }
}

impl std::str::FromStr for Origin {
    type Err = OriginError;

    fn from_str(text: &str) -> Result<Self, OriginError> {
        Self::parse(text)
    }
}

fn parse_host(host: &str) -> Option<String> {
    if let Some(address) = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        return address.parse::<Ipv6Addr>().ok().map(|address| format!("[{address}]"));
    }
    let is_label = |label: &str| {
        let has_valid_chars =
            label.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'));
        has_valid_chars && (1..=63).contains(&label.len()) && !label.starts_with('-') && !label.ends_with('-')
    };
    if host.len() > MAX_HOST_BYTES || !host.split('.').all(is_label) {
        return None;
    }
    // Browsers read a host that ends in a number as an IPv4 address, in any notation.
    let last_label = host.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    if last_label.starts_with("0x") || last_label.bytes().all(|byte| byte.is_ascii_digit()) {
        return host.parse::<Ipv4Addr>().ok().map(|address| address.to_string());
    }
    Some(host.to_ascii_lowercase())
}

fn parse_port(port: &str) -> Option<u16> {
    let is_digits = (1..=5).contains(&port.len()) && port.bytes().all(|byte| byte.is_ascii_digit());
    is_digits.then(|| port.parse().ok()).flatten().filter(|&port| port > 0)
}

fn truncate_for_error(text: &str) -> String {
    MaskedAddress::new(text).chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn origins_are_normalized_like_in_a_browser() {
        for (text, origin) in [
            ("https://docs.example", "https://docs.example"),
            ("HTTPS://Docs.Example:443", "https://docs.example"),
            ("http://docs.example:80", "http://docs.example"),
            ("http://docs.example:443", "http://docs.example:443"),
            ("http://127.0.0.1:8080", "http://127.0.0.1:8080"),
            ("http://localhost:8080", "http://localhost:8080"),
            ("http://[0:0::1]:3101", "http://[::1]:3101"),
            ("https://xn--bcher-kva.example", "https://xn--bcher-kva.example"),
            ("https://loki_gateway.svc.cluster.local", "https://loki_gateway.svc.cluster.local"),
        ] {
            let parsed = Origin::parse(text).unwrap();
            assert_eq!(parsed.to_string(), origin);
            assert_eq!(Origin::parse(origin), Ok(parsed), "what is written is read back as the same");
        }
        assert_eq!(Origin::parse("https://a").unwrap().port(), 443);
    }

    #[test]
    fn invalid_origins_are_rejected() {
        use OriginError::{Empty, Host, Port, Scheme, Tail, User};
        let owned = |text: &str| text.to_owned();
        for (input, error) in [
            ("", Empty),
            ("*", Scheme(owned("*"))),
            ("null", Scheme(owned("null"))),
            ("docs.example", Scheme(owned("docs.example"))),
            ("ftp://docs.example", Scheme(owned("ftp"))),
            ("https://docs.example/", Tail(owned("/"))),
            ("https://docs.example/ringside/", Tail(owned("/ringside/"))),
            ("https://docs.example?a", Tail(owned("?"))),
            ("https://docs.example/a#/cluster?url=b", Tail(owned("/a"))),
            ("docs.example?sid=a", Scheme(owned("docs.example"))),
            ("https://docs.example\\@evil.example", User),
            ("bob:secret@docs.example", User),
            ("https://bob:sec/ret@docs.example", User),
            ("https://docs.example@evil.example", User),
            ("https://", Host(owned(""))),
            ("https://docs..example", Host(owned("docs..example"))),
            ("https://-docs.example", Host(owned("-docs.example"))),
            ("https://*.example", Host(owned("*.example"))),
            ("https://bücher.example", Host(owned("bücher.example"))),
            ("https://127.1", Host(owned("127.1"))),
            ("https://0x7f000001", Host(owned("0x7f000001"))),
            ("https://::1", Host(owned(""))),
            ("https://[::1", Host(owned("["))),
            ("https://a:", Port),
            ("https://a:0", Port),
            ("https://a:65536", Port),
            ("https://a:+80", Port),
        ] {
            assert_eq!(Origin::parse(input), Err(error), "{input}");
        }
    }

    #[test]
    fn characters_that_are_special_in_configurations_are_rejected() {
        for special in "\"'`;{}()$\\ \t\n\r\0#%&*+,<>=!|^~".chars() {
            for input in [
                format!("https://a{special}.example"),
                format!("https://a.example{special}"),
                format!("{special}https://a"),
            ] {
                assert!(Origin::parse(&input).is_err(), "{input:?}");
            }
        }
    }
}
