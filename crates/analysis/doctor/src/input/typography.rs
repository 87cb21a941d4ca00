//! Undoes what chat apps and word processors do to pasted text.

use memchr::memmem;

const CURLY_QUOTES: [char; 2] = ['“', '”'];
const NO_BREAK_SPACE: char = '\u{a0}';
/// The byte order mark, which appears mid-text where two files were concatenated, and the zero-width space
/// that chat apps insert into long words.
const INVISIBLE_CHARS: [char; 2] = ['\u{feff}', '\u{200b}'];

/// Restores the spaces and JSON quotes that chat apps and word processors have replaced; `None` if there is
/// nothing to restore. Quotes in log lines and YAML are left alone, because they may be part of a message.
pub(super) fn repair(text: &str) -> Option<String> {
    let contains = |c: char| memmem::find(text.as_bytes(), c.encode_utf8(&mut [0; 4]).as_bytes()).is_some();
    let has_curly_json_quotes = CURLY_QUOTES.into_iter().any(contains)
        && has_key_quoted_with(text, &CURLY_QUOTES)
        && !has_key_quoted_with(text, &['"']);
    // Some editors end lines with a carriage return alone.
    let has_cr_line_endings = contains('\r') && !contains('\n');
    if !has_curly_json_quotes
        && !has_cr_line_endings
        && !contains(NO_BREAK_SPACE)
        && !INVISIBLE_CHARS.into_iter().any(contains)
    {
        return None;
    }
    let normalized = text.chars().filter(|c| !INVISIBLE_CHARS.contains(c)).map(|c| match c {
        NO_BREAK_SPACE => ' ',
        '\r' if has_cr_line_endings => '\n',
        c if has_curly_json_quotes && CURLY_QUOTES.contains(&c) => '"',
        c => c,
    });
    Some(normalized.collect())
}

/// Whether the first key of any JSON object in `text` starts with one of `quotes`.
fn has_key_quoted_with(text: &str, quotes: &[char]) -> bool {
    text.match_indices('{').any(|(offset, _)| text[offset + 1..].trim_start().starts_with(quotes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restores_spaces_and_json_quotes_replaced_by_chat_apps() {
        let normalize = |input: &str| repair(input).unwrap_or_else(|| input.to_owned());
        assert_eq!(normalize("{ “a”:\u{a0}“b”}"), "{ \"a\": \"b\"}");
        assert_eq!(normalize("level=info\rlevel=warn\r"), "level=info\nlevel=warn\n");
        for unchanged in ["a\r\nb\r\n", "{\"a\": \"x {“b”}\"}", "msg=“x “y” z”"] {
            assert_eq!(normalize(unchanged), unchanged);
        }
    }
}
