//! Escapes untrusted text for Markdown, and finds code between backticks.

/// Escapes Markdown's special characters in inline text, and prevents URLs from becoming links.
pub fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '|' | '~' | '#' | '!' => out.extend(['\\', c]),
            // A zero-width space prevents @-mentions.
            '@' => out.push_str("@\u{200b}"),
            '&' => out.push_str("&amp;"),
            c if c.is_control() => out.push(' '),
            c => out.push(c),
        }
    }
    out.replace("://", "\\://").replace("www.", "www\\.")
}

/// A code block with a fence longer than any run of backticks in the text.
pub fn code_block(text: &str, language: &str) -> String {
    let fence = backtick_fence(text, 3);
    format!("{fence}{language}\n{}\n{fence}\n", text.trim_end_matches('\n'))
}

/// Formats `text` as a Markdown code span. Blank text becomes `(empty)`.
pub(crate) fn inline_code(text: &str) -> String {
    let fence = backtick_fence(text, 1);
    let text: String = text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
    if text.trim().is_empty() {
        return "(empty)".to_owned();
    }
    // Markdown removes one space on each side, which separates backticks in the text from the fence.
    format!("{fence} {text} {fence}")
}

/// A run of at least `min_len` backticks that is longer than any run in `text`.
fn backtick_fence(text: &str, min_len: usize) -> String {
    let (mut longest_run, mut current_run) = (0, 0);
    for c in text.chars() {
        current_run = if c == '`' { current_run + 1 } else { 0 };
        longest_run = longest_run.max(current_run);
    }
    "`".repeat(min_len.max(longest_run + 1))
}

/// A run of plain text or of code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TextSpan<'a> {
    /// Plain text, outside backticks.
    Words(&'a str),
    /// Code, without its backticks.
    Code(&'a str),
}

/// Splits a text into plain text and code. An unmatched backtick is plain text.
pub fn parse_spans(text: &str) -> Vec<TextSpan<'_>> {
    let mut spans = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('`') {
        let Some((code, remainder)) = after.split_once('`') else { break };
        spans.extend((!before.is_empty()).then_some(TextSpan::Words(before)));
        spans.extend((!code.is_empty()).then_some(TextSpan::Code(code)));
        rest = remainder;
    }
    spans.extend((!rest.is_empty()).then_some(TextSpan::Words(rest)));
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untrusted_text_cannot_inject_markup() {
        assert_eq!(escape("<img> @team\n[a](b)"), "\\<img\\> @\u{200b}team \\[a\\](b)");
        assert_eq!(escape("see http://evil, www.evil"), "see http\\://evil, www\\.evil");
        assert_eq!(code_block("a\n```\nb\n", "diff"), "````diff\na\n```\nb\n````\n");
    }

    #[test]
    fn text_between_backticks_is_code() {
        use TextSpan::{Code, Words};
        assert_eq!(
            parse_spans("look for `a b` in `c`"),
            [Words("look for "), Code("a b"), Words(" in "), Code("c")]
        );
        assert_eq!(parse_spans("one ` alone"), [Words("one ` alone")]);
        assert_eq!(parse_spans(""), []);
    }
}
