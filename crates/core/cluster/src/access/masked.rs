//! The form in which an address is shown, copied and saved.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// Stands for an address in which the secret can't be told from the host.
const MASK: &str = "REDACTED";

/// Where a path ends. Some servers put a session after `;`, and `&` is a common slip for `?`.
pub(super) const PATH_ENDS: [char; 4] = ['?', '#', ';', '&'];

/// An address without its user, password, query and fragment. It never holds them, so it can't leak them.
///
/// A token may have any name, so of the query only Loki's own parameters stay.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MaskedAddress {
    text: Arc<str>,
    lacks_query: bool,
}

impl MaskedAddress {
    /// Takes any text, because errors quote addresses that don't parse.
    pub fn new(address: &str) -> Self {
        let (scheme, rest) = split_scheme(address);
        // A password may contain any character, so only the last `@` can end it.
        let (user_info, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
        let (location, tail) = rest.split_at(rest.find(PATH_ENDS).unwrap_or(rest.len()));

        // Such an `@` may be part of a query, and such a port may be a password whose `@` is missing.
        if user_info.contains(PATH_ENDS) || has_invalid_port(location) {
            return Self { text: [scheme, MASK].concat().into(), lacks_query: false };
        }

        let mut text = [scheme, location].concat();
        let mut lacks_query = false;
        let query = tail.split('#').next().unwrap_or_default();
        for parameter in query.strip_prefix('?').unwrap_or(query).split('&').filter(|it| !it.is_empty()) {
            if is_parameter_of_loki(parameter) {
                text.push(if text.contains('?') { '&' } else { '?' });
                text.push_str(parameter);
            } else {
                lacks_query = true;
            }
        }
        Self { text: text.into(), lacks_query }
    }

    /// Whether parameters were removed, without which the server may refuse a request.
    pub const fn lacks_query(&self) -> bool {
        self.lacks_query
    }

    pub(super) fn is_masked_whole(&self) -> bool {
        split_scheme(&self.text).1 == MASK
    }
}

impl Deref for MaskedAddress {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl fmt::Display for MaskedAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The scheme with its `://`, and the rest. A password or a query may also contain `://`.
pub(super) fn split_scheme(address: &str) -> (&str, &str) {
    match address.split_once("://") {
        Some((scheme, rest)) if scheme.bytes().all(|byte| byte.is_ascii_alphanumeric()) => {
            (&address[..scheme.len() + 3], rest)
        }
        _ => ("", address),
    }
}

fn has_invalid_port(location: &str) -> bool {
    let authority = location.split('/').next().unwrap_or_default();
    let is_ipv6_byte = |byte: u8| byte.is_ascii_hexdigit() || b":.".contains(&byte);
    // A list of pods has IPv6 addresses without brackets.
    if authority.matches(':').count() > 1 && authority.bytes().all(is_ipv6_byte) {
        return false;
    }
    let after_host = authority.strip_prefix('[').and_then(|rest| rest.split_once(']'));
    let port = after_host.map_or(authority, |(_, rest)| rest).split_once(':');
    port.is_some_and(|(_, port)| !port.is_empty() && port.parse::<u16>().is_err())
}

/// These select a ring or its format.
fn is_parameter_of_loki(parameter: &str) -> bool {
    let is_key_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"/%._-".contains(&byte);
    matches!(parameter, "tokens=true" | "tokens=false" | "format=json" | "format=json-pretty")
        || parameter.strip_prefix("viewKey=").is_some_and(|key| key.bytes().all(is_key_byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_user_the_password_the_query_and_the_fragment_are_removed() {
        for (address, expected, lacks_query) in [
            ("https://bob:hunter@loki/ring", "https://loki/ring", false),
            ("bob:hun/t@er@loki:3100", "loki:3100", false),
            ("bob:hun://ter@loki:3100", "loki:3100", false),
            ("http://loki/ring#hunter", "http://loki/ring", false),
            ("http://loki/ring#a?tokens=true", "http://loki/ring", false),
            ("http://loki/ring?sid=hunter", "http://loki/ring", true),
            ("http://loki?hunter", "http://loki", true),
            ("/ring?next=http://hunter/", "/ring", true),
            ("http://loki/ring;jsessionid=hunter", "http://loki/ring", true),
            ("http://loki/ring&sid=hunter", "http://loki/ring", true),
            ("http://loki/ring?tokens=hunter", "http://loki/ring", true),
            ("http://loki/ring?tokens=true;sid=hunter", "http://loki/ring", true),
            ("http://loki/ring?sid=hunter&tokens=true#hunter", "http://loki/ring?tokens=true", true),
        ] {
            let masked = MaskedAddress::new(address);

            assert_eq!((&*masked, masked.lacks_query()), (expected, lacks_query), "{address}");
            assert_eq!(&*MaskedAddress::new(&masked), expected);
        }
    }

    #[test]
    fn an_address_whose_host_may_be_a_secret_is_masked_whole() {
        for address in [
            "http://loki/ring?sid=a@hunter",
            "http://bob:hun?ter@loki/ring",
            "http://bob:hunter",
            "http://bob:123456/ring",
            "http://bob:hunter%40loki:3100/ring",
        ] {
            assert_eq!(&*MaskedAddress::new(address), "http://REDACTED", "{address}");
        }
    }

    #[test]
    fn an_address_without_secrets_stays_as_it_is() {
        for address in [
            "",
            "/relay/loki-0:3100/ring",
            "http://[fd00::2]:3100/ring?tokens=true",
            "http://fd00::2",
            "https://loki/memberlist?viewKey=collectors%2Fring&format=json",
        ] {
            let masked = MaskedAddress::new(address);

            assert_eq!((&*masked, masked.lacks_query()), (address, false));
        }
    }
}
