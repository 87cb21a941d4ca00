//! Encodes and decodes URL query strings: `name=value&name=value`, percent-encoded.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// Lists and times stay readable in a link.
const ESCAPED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b':').remove(b',');

/// Builds a query string. Names must not need escaping.
pub fn encode<'a>(pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut query = String::new();
    for (name, value) in pairs {
        if !query.is_empty() {
            query.push('&');
        }
        query.push_str(name);
        query.push('=');
        query.extend(utf8_percent_encode(value, ESCAPED));
    }
    // Unescaped punctuation at the end of a link would be mistaken for part of the surrounding sentence.
    if let Some(punctuation) = query.chars().next_back().filter(|last| TRAILING_PUNCTUATION.contains(last)) {
        query.pop();
        query.push_str(&format!("%{:02X}", u32::from(punctuation)));
    }
    query
}

/// Punctuation that may follow a link in a sentence or in Markdown without being part of it.
const TRAILING_PUNCTUATION: [char; 10] = ['.', ',', ';', ':', '!', '?', ')', ']', '>', '*'];

/// Parses a query string. A value is `None` if it has an invalid escape or is not UTF-8. Segments without `=`
/// and trailing punctuation are ignored.
pub fn decode(query: &str) -> impl Iterator<Item = (&str, Option<String>)> {
    query
        .trim_end_matches(TRAILING_PUNCTUATION)
        .split('&')
        .filter_map(|pair| pair.split_once('='))
        .map(|(name, value)| (name, unescape(value)))
}

fn unescape(text: &str) -> Option<String> {
    // A link that was cut off inside an escape must not pass for another value.
    let is_complete = |escape: &str| escape.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let spaced = text.split('%').skip(1).all(is_complete).then(|| text.replace('+', " "))?;
    Some(percent_decode_str(&spaced).decode_utf8().ok()?.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_round_trip() {
        let pairs = [("a", "1m0s, b"), ("b", "ü&=%+?#/"), ("c", "")];
        let query = encode(pairs);
        assert_eq!(query, "a=1m0s,%20b&b=%C3%BC%26%3D%25%2B%3F%23%2F&c=");
        let decoded: Vec<_> = decode(&query).collect();
        assert_eq!(decoded, pairs.map(|(name, value)| (name, Some(value.to_owned()))));
    }

    #[test]
    fn punctuation_after_a_link_is_not_part_of_it() {
        assert_eq!(encode([("a", "1."), ("b", "2.")]), "a=1.&b=2%2E");
        for link in ["a=1.&b=2%2E", "a=1.&b=2%2E).", "a=1.&b=2%2E**"] {
            let values: Vec<_> = decode(link).filter_map(|(_, value)| value).collect();
            assert_eq!(values, ["1.", "2."], "{link}");
        }
    }

    #[test]
    fn an_invalid_escape_yields_no_value_and_segments_without_equals_are_skipped() {
        let decoded: Vec<_> = decode("a=%zz&b=%e4&c&&d=%2&e=+").collect();
        let values = decoded.iter().map(|(name, value)| (*name, value.as_deref()));
        assert_eq!(
            values.into_iter().collect::<Vec<_>>(),
            [("a", None), ("b", None), ("d", None), ("e", Some(" "))]
        );
    }
}
