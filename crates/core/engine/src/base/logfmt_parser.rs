//! Splits a logfmt line into its fields.

use std::borrow::Cow;

/// A field of a log line, as (name, value).
pub type FieldPair<'l> = (Cow<'l, str>, Cow<'l, str>);

/// Returns the first `max_fields` fields of a logfmt line, and whether it ends inside a quoted value.
pub fn parse_logfmt(line: &str, max_fields: usize) -> (Vec<FieldPair<'_>>, bool) {
    let (mut pairs, mut rest) = (Vec::new(), line);
    while pairs.len() < max_fields {
        rest = rest.trim_start();
        let end = word_len(rest, b'=');
        if end == rest.len() {
            break;
        }
        let key = &rest[..end];
        let Some(value) = rest[end..].strip_prefix('=') else {
            rest = &rest[end..];
            continue;
        };
        if let Some(quoted) = value.strip_prefix('"') {
            let (text, length, is_closed) = parse_quoted_value(quoted);
            pairs.push((key.into(), text));
            if !is_closed {
                return (pairs, true);
            }
            rest = &quoted[length..];
        } else {
            let end = word_len(value, b' ');
            pairs.push((key.into(), value[..end].into()));
            rest = &value[end..];
        }
    }
    (pairs, false)
}

/// Returns the length of the text before the first whitespace or `delimiter`. Most of a log passes through
/// here, so printable ASCII is skipped without decoding it.
fn word_len(text: &str, delimiter: u8) -> usize {
    let bytes = text.as_bytes();
    let mut ascii_len = 0;
    while ascii_len < bytes.len() && matches!(bytes[ascii_len], b'!'..=b'~') && bytes[ascii_len] != delimiter
    {
        ascii_len += 1;
    }
    let rest = &text[ascii_len..];
    ascii_len + rest.find(|c: char| c == char::from(delimiter) || c.is_whitespace()).unwrap_or(rest.len())
}

/// Parses the text after an opening quote. Returns the unescaped value, the number of bytes consumed
/// including the closing quote, and whether there was a closing quote.
fn parse_quoted_value(quoted: &str) -> (Cow<'_, str>, usize, bool) {
    let bytes = quoted.as_bytes();
    let mut end = 0;
    while let Some(distance) = memchr::memchr2(b'"', b'\\', &bytes[end..]) {
        end += distance;
        if bytes[end] == b'\\' {
            end = (end + 2).min(bytes.len());
        } else if opens_inner_quote(bytes, end) {
            end += 1;
        } else {
            return (unescape(&quoted[..end]), end + 1, true);
        }
    }
    (unescape(quoted), quoted.len(), false)
}

/// Whether the quote at `index` begins a quotation within a value, as in `Response: "empty ring`. Markdown
/// drops the backslash before such a quote. A closing quote is never followed by a letter.
fn opens_inner_quote(bytes: &[u8], index: usize) -> bool {
    bytes[..index].ends_with(b" ") && bytes.get(index + 1).is_some_and(u8::is_ascii_alphabetic)
}

/// Unescapes `\n`, `\t`, `\r` and `\uXXXX` in a quoted value. Any other escaped character stands for itself,
/// and an invalid `\u` escape is left as it is.
fn unescape(text: &str) -> Cow<'_, str> {
    if !text.contains('\\') {
        return text.into();
    }
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(backslash_offset) = rest.find('\\') {
        out.push_str(&rest[..backslash_offset]);
        let after = &rest[backslash_offset + 1..];
        let decoded = match after.chars().next() {
            Some('n') => ('\n', 1),
            Some('t') => ('\t', 1),
            Some('r') => ('\r', 1),
            Some('u') => {
                let code = after.get(1..5).and_then(|hex| u32::from_str_radix(hex, 16).ok());
                code.and_then(char::from_u32).map_or(('\\', 0), |c| (c, 5))
            }
            Some(c) => (c, c.len_utf8()),
            None => ('\\', 0),
        };
        out.push(decoded.0);
        rest = &after[decoded.1..];
    }
    out.push_str(rest);
    out.into()
}
