//! Finds the YAML in pasted text: quoted emails, Markdown with code fences, Terraform with heredocs, and
//! excerpts with `...` for omitted lines.

use std::borrow::Cow;
use std::ops::Range;

use super::frames::strip_frames;

const MAX_BLOCKS: usize = 50;

/// Characters that an email client or a terminal puts before quoted lines.
const QUOTE_MARKERS: [char; 2] = ['>', '│'];

/// Blanks out markup that is not YAML, and straightens typographic quotes. Padding with spaces preserves all
/// offsets.
pub(crate) fn strip_markup(text: &str) -> Cow<'_, str> {
    let unframed = strip_frames(text);
    let text = &*unframed;
    let is_quote_or_prose =
        |line: &str| line.trim().is_empty() || line.starts_with(QUOTE_MARKERS) || is_prose(line);
    let is_quoted =
        text.lines().any(|line| line.starts_with(QUOTE_MARKERS)) && text.lines().all(is_quote_or_prose);
    let has_markup = text.contains(['‘', '“', '”', '\u{a0}'])
        || text
            .lines()
            .any(|line| is_omission_marker(line) || is_prompt(line) || parse_bold_line(line).is_some());
    if !is_quoted && !has_markup {
        return unframed;
    }
    let mut clean = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let content = line.trim_end_matches(['\n', '\r']);
        if is_omission_marker(content) || is_prompt(content) {
            clean.push_str(&blank_out(line));
            continue;
        }
        if let Some((indent, inside)) = parse_bold_line(content) {
            clean.push_str(&format!("{indent}{inside}    {}", &line[content.len()..]));
            continue;
        }
        // Without an opening single quote on the line, a closing one is an apostrophe.
        let has_opening_quote = line.contains('‘');
        let prefix_len =
            line.len() - line.trim_start_matches([' ', QUOTE_MARKERS[0], QUOTE_MARKERS[1]]).len();
        for (offset, ch) in line.char_indices() {
            match ch {
                marker if offset < prefix_len && is_quoted => clean.extend([' '].repeat(marker.len_utf8())),
                '\u{a0}' => clean.push_str("  "),
                '“' => clean.push_str("  \""),
                '”' => clean.push_str("\"  "),
                '‘' => clean.push_str("  '"),
                '’' if has_opening_quote => clean.push_str("'  "),
                other => clean.push(other),
            }
        }
    }
    Cow::Owned(clean)
}

/// Whether a line begins with a shell's prompt. A command that opens a heredoc is left to `candidate_blocks`.
pub fn is_prompt(line: &str) -> bool {
    let Some((before, command)) = line.split_once(['$', '#', '%', '❯', '➜']) else {
        return line.starts_with("PS ");
    };
    let is_host = before.contains('@') && !before.contains(": ") && !before.starts_with([' ', '-']);
    (is_host || before.is_empty() && !line.starts_with('#'))
        && (command.is_empty() || command.starts_with(' '))
        && !command.contains("<<")
}

/// Splits a Markdown bold line (`**key: value**`) into its indentation and its content.
fn parse_bold_line(line: &str) -> Option<(&str, &str)> {
    let text = line.trim_start();
    let inside = text.strip_prefix("**")?.strip_suffix("**")?;
    (inside.contains(':') && !inside.contains("**")).then(|| (&line[..line.len() - text.len()], inside))
}

/// Whether a line only marks an omission. In YAML, `...` would end the document.
pub(crate) fn is_omission_marker(line: &str) -> bool {
    let marker = line.trim().trim_start_matches(['#', '/', ' ']);
    let unbracketed = marker.trim_matches(['[', ']', '(', ')', '<', '>']);
    !marker.is_empty()
        && (matches!(unbracketed, "..." | "…" | "snip" | "...snip..." | "…snip…") || is_redaction_note(line))
}

/// Whether a line is only a note, such as `<redacted>`, that replaces removed text.
pub(crate) fn is_redaction_note(line: &str) -> bool {
    let text = line.trim();
    let is_bracketed = |(start, end): (char, char)| text.starts_with(start) && text.ends_with(end);
    let is_note = [('<', '>'), ('[', ']'), ('(', ')')].into_iter().any(is_bracketed)
        && text.split(|c: char| !c.is_alphabetic()).any(is_redaction_word);
    // A line with a key or a comment is real YAML: there, `[redacted]` may be a list.
    !text.contains([':', '#']) && (is_note || is_redacted(text))
}

fn is_redaction_word(word: &str) -> bool {
    const REDACTION_WORDS: [&str; 7] =
        ["redacted", "removed", "omitted", "hidden", "masked", "censored", "stripped"];
    REDACTION_WORDS.iter().any(|candidate| word.eq_ignore_ascii_case(candidate))
}

/// Whether a word is a placeholder for a removed value: `<redacted>`, `REDACTED`, `****`.
pub(crate) fn is_redacted(word: &str) -> bool {
    let unbracketed = word.trim_matches(|c: char| "<>[](){}*_-".contains(c));
    let is_marked = unbracketed.len() < word.len() || unbracketed.chars().all(|c| c.is_ascii_uppercase());
    let is_mask = word.chars().count() > 2 && word.chars().all(|c| "*xX█•".contains(c));
    is_mask || is_marked && is_redaction_word(unbracketed)
}

/// Blanks out the prose around a configuration, as in an email or a chat. `None` if there is no prose.
pub(crate) fn strip_prose(text: &str) -> Option<String> {
    let strip = |line: &str| if is_prose(line) { blank_out(line) } else { line.to_owned() };
    text.lines().any(is_prose).then(|| text.split_inclusive('\n').map(strip).collect())
}

fn blank_out(line: &str) -> String {
    let content_len = line.trim_end_matches(['\n', '\r']).len();
    " ".repeat(content_len) + &line[content_len..]
}

/// Whether a line is prose: it consists of words, none of which looks like a key.
fn is_prose(line: &str) -> bool {
    let is_word = |word: &str| !word.contains(['_', ':', '=', '{', '"', '<']) && !word.starts_with('-');
    let words = line.trim_end().trim_end_matches([':', '.', '?', '!', ',']);
    let reads_as_sentence = match (words.split_whitespace().count(), &line.trim_end()[words.len()..]) {
        // These look like YAML: `common:`, `target all`.
        (1, ":") | (2, "" | ":") => false,
        _ => true,
    };
    line.starts_with(char::is_alphabetic) && reads_as_sentence && words.split_whitespace().all(is_word)
}

/// Returns the byte ranges that may be YAML, most likely first.
pub(crate) fn candidate_blocks(text: &str) -> Vec<Range<usize>> {
    let mut blocks = Vec::new();
    // The block being read, as (closing lines, start offset).
    let mut open_block: Option<(Vec<&str>, usize)> = None;
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        let trimmed = line.trim();
        let open_here = || Some((block_terminators(trimmed)?, offset + line.len()));
        match &open_block {
            Some((terminators, start)) if terminators.contains(&trimmed) => {
                blocks.push(*start..offset);
                open_block = None;
            }
            // `kubectl describe` underlines the name of a ConfigMap's next file.
            Some((_, start)) if trimmed == "----" => {
                let end = text[..offset].trim_end().rfind('\n').unwrap_or(0).max(*start);
                blocks.push(*start..end);
                open_block = open_here();
            }
            Some(_) => {}
            None => open_block = open_here(),
        }
        offset += line.len();
        if blocks.len() >= MAX_BLOCKS {
            break;
        }
    }
    if blocks.is_empty() {
        blocks.push(open_block.map_or(0, |(_, start)| start)..text.len());
    }
    blocks
}

/// If `line` opens a code fence or a heredoc, returns the lines that would close it.
fn block_terminators(line: &str) -> Option<Vec<&str>> {
    if let Some(fence @ ("```" | "~~~")) = line.get(..3) {
        return Some(vec![fence]);
    }
    if line == "----" {
        return Some(vec!["BinaryData", "Events:", "Events:  <none>"]);
    }
    // A heredoc, such as `values = [<<-EOT` or `cat <<'EOF' > config.yaml`.
    let (_, rest) = line.split_once("<<")?;
    let rest = rest.trim_start_matches(['-', '~', '"', '\'']);
    let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
    let delimiter = &rest[..end];
    (delimiter.len() > 1 && delimiter.starts_with(|c: char| c.is_ascii_uppercase())).then(|| vec![delimiter])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn block_texts(text: &str) -> Vec<(&str, usize)> {
        candidate_blocks(text)
            .into_iter()
            .map(|range| (&text[range.clone()], text[..range.start].lines().count()))
            .collect()
    }

    #[test]
    fn markup_becomes_spaces_of_the_same_length() {
        for (text, clean) in [
            ("> a:\n>   b: 1\n", "  a:\n    b: 1\n"),
            ("a: 1\n...\nb: 2\n", "a: 1\n   \nb: 2\n"),
            ("a: “x”\n", "a:   \"x\"  \n"),
            ("a: ‘x’\nb: x’s\n", "a:   'x'  \nb: x’s\n"),
            ("a: >\n  x\n", "a: >\n  x\n"),
            ("Today Bob wrote:\n> > a:\n>>   b: 1\n", "Today Bob wrote:\n    a:\n     b: 1\n"),
            ("a: 1\n  <redacted>\nb: 2\n", "a: 1\n            \nb: 2\n"),
        ] {
            assert_eq!(strip_markup(text), clean);
            assert_eq!(strip_markup(text).len(), text.len());
        }
    }

    #[test]
    fn redaction_notes_are_distinguished_from_content() {
        for line in ["  <redacted>", "[removed 12 lines]", "****", "  REDACTED", "(some keys omitted)"] {
            assert!(is_redaction_note(line), "{line}");
        }
        for line in ["- removed", "hidden: true", "removed", "[a, b]", "---", "# <redacted>", "<<: *a", ""] {
            assert!(!is_redaction_note(line), "{line}");
        }
        assert!(
            is_redacted("<REDACTED>") && is_redacted("xxxxx") && !is_redacted("hidden") && !is_redacted("xx")
        );
    }

    #[test]
    fn prose_is_removed_and_keys_are_kept() {
        let mail = "Hi,\nthis is our configuration:\n\n  common:\n    ring: {}\n\nWhy does it fail?\n";
        let stripped = strip_prose(mail).unwrap();
        assert_eq!((stripped.trim(), stripped.len()), ("common:\n    ring: {}", mail.len()));
        for line in ["common:", "target all", "path_prefix /loki now", "a: b c d", "- one two three"] {
            assert_eq!(strip_prose(line), None, "{line}");
        }
    }

    #[test]
    fn blocks_are_found_in_fences_and_heredocs() {
        assert_eq!(
            block_texts("Hello\n```yaml\na: 1\n```\nand\n```\nb: 2\n```\n"),
            [("a: 1\n", 2), ("b: 2\n", 6)]
        );
        let terraform = "resource \"helm_release\" \"loki\" {\n  values = [<<-EOT\n    a: 1\n  EOT\n  ]\n}\n";
        assert_eq!(block_texts(terraform), [("    a: 1\n", 2)]);
        assert_eq!(block_texts("```\na: 1\n"), [("a: 1\n", 1)]);
        assert_eq!(block_texts("a: 1 << 2\n<<: *b\n"), [("a: 1 << 2\n<<: *b\n", 0)]);
    }
}
