//! Makes text from untrusted rings, logs, configurations and files safe to print.

use std::borrow::Cow;
use std::fmt::Write as _;

use ringside_engine::base::go::strconv;
use ringside_engine::base::redact::redact;

/// Redacts the credentials in addresses, and escapes control characters.
pub(super) fn sanitize(text: &str) -> Cow<'_, str> {
    match redact(text) {
        Cow::Borrowed(text) => escape_controls(text),
        Cow::Owned(text) => Cow::Owned(escape_controls(&text).into_owned()),
    }
}

/// Like `sanitize`, and also escapes line breaks.
pub(super) fn sanitize_line(text: &str) -> String {
    sanitize(text).replace('\n', "\\n")
}

/// Like `sanitize`, but keeps what `patch` has to find in the file: CRLF and tabs. Neither can hide or
/// overwrite text if the pipe ends in a terminal after all.
pub(super) fn sanitize_diff(diff: &str) -> String {
    let escape_line = |line: &str| line.split('\t').map(escape_controls).collect::<Vec<_>>().join("\t");
    redact(diff).split("\r\n").map(escape_line).collect::<Vec<_>>().join("\r\n")
}

/// Escapes control characters as JSON does, so that JSON output keeps its meaning.
fn escape_controls(text: &str) -> Cow<'_, str> {
    // U+202F, the narrow no-break space, is allowed because Ringside prints it before a percent sign.
    let is_harmless = |c: char| matches!(c, '\n' | '\u{202f}') || strconv::is_print(c);
    if text.bytes().all(|byte| matches!(byte, b'\n' | b' '..=b'~')) {
        return Cow::Borrowed(text);
    }
    let mut escaped = String::with_capacity(text.len() + 16);
    for c in text.chars() {
        if is_harmless(c) {
            escaped.push(c);
        } else {
            for unit in c.encode_utf16(&mut [0; 2]) {
                let _ = write!(escaped, "\\u{unit:04x}");
            }
        }
    }
    Cow::Owned(escaped)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped_and_json_stays_valid() {
        let hostile = "\u{1b}[2J \u{9b}31m \u{202e} \u{7f} \r \u{e0001} é 漢\n";
        let escaped = escape_controls(hostile);
        assert_eq!(escaped, "\\u001b[2J \\u009b31m \\u202e \\u007f \\u000d \\udb40\\udc01 é 漢\n");
        let json = serde_json::to_string(hostile).unwrap();
        assert_eq!(serde_json::from_str::<String>(&escape_controls(&json)).unwrap(), hostile);
    }
}
