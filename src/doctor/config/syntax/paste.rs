//! Finds the YAML in what people paste: quoted mails, Markdown with fences, Terraform with heredocs, `...` for what was
//! left out.

use std::borrow::Cow;
use std::ops::Range;

/// Blocks looked at in one text.
const MOST: usize = 50;

/// Signs that a mail or a terminal puts before quoted lines.
const QUOTES: [char; 2] = ['>', '\u{2502}'];

/// The text with marks that are not YAML replaced by as many spaces, so that all positions stay the same.
pub(crate) fn cleaned(text: &str) -> Cow<'_, str> {
    let is_around = |line: &str| line.trim().is_empty() || line.starts_with(QUOTES) || is_sentence(line);
    let is_quoted = text.lines().any(|line| line.starts_with(QUOTES)) && text.lines().all(is_around);
    let has_marks = text.contains(['\u{2018}', '\u{201c}', '\u{201d}', '\u{a0}'])
        || text.lines().any(|line| is_left_out(line) || bold(line).is_some());
    if !is_quoted && !has_marks {
        return Cow::Borrowed(text);
    }
    let mut clean = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let content = line.trim_end_matches(['\n', '\r']);
        if is_left_out(content) {
            clean.extend(content.bytes().map(|_| ' '));
            clean.push_str(&line[content.len()..]);
            continue;
        }
        if let Some((indent, inside)) = bold(content) {
            clean.push_str(&format!("{indent}{inside}    {}", &line[content.len()..]));
            continue;
        }
        // Alone, the closing one is an apostrophe.
        let is_quoted_once = line.contains('\u{2018}');
        let marks = line.len() - line.trim_start_matches([' ', QUOTES[0], QUOTES[1]]).len();
        for (at, letter) in line.char_indices() {
            match letter {
                mark if at < marks && is_quoted => clean.extend([' '].repeat(mark.len_utf8())),
                '\u{a0}' => clean.push_str("  "),
                '\u{201c}' => clean.push_str("  \""),
                '\u{201d}' => clean.push_str("\"  "),
                '\u{2018}' => clean.push_str("  '"),
                '\u{2019}' if is_quoted_once => clean.push_str("'  "),
                letter => clean.push(letter),
            }
        }
    }
    Cow::Owned(clean)
}

/// The indentation and the text of a line that Markdown was to make bold.
fn bold(line: &str) -> Option<(&str, &str)> {
    let text = line.trim_start();
    let inside = text.strip_prefix("**")?.strip_suffix("**")?;
    (inside.contains(':') && !inside.contains("**")).then(|| (&line[..line.len() - text.len()], inside))
}

/// Whether a line only says that something was left out. In YAML `...` would end the document.
pub(crate) fn is_left_out(line: &str) -> bool {
    let word = line.trim().trim_start_matches(['#', '/', ' ']);
    let bare = word.trim_matches(['[', ']', '(', ')', '<', '>']);
    !word.is_empty()
        && (matches!(bare, "..." | "\u{2026}" | "snip" | "...snip..." | "\u{2026}snip\u{2026}")
            || is_taken_out(line))
}

/// Whether a line was taken out of the text, so that only a note such as `<redacted>` is left.
pub(crate) fn is_taken_out(line: &str) -> bool {
    let text = line.trim();
    let is_bracketed = |(start, end): (char, char)| text.starts_with(start) && text.ends_with(end);
    let is_note = [('<', '>'), ('[', ']'), ('(', ')')].into_iter().any(is_bracketed)
        && text.split(|c: char| !c.is_alphabetic()).any(is_word_for_it);
    // A comment doesn't need a mark, and `[redacted]` may be a list that goes on.
    !text.contains([':', '#']) && (is_note || is_redacted(text))
}

fn is_word_for_it(word: &str) -> bool {
    const WORDS: [&str; 7] = ["redacted", "removed", "omitted", "hidden", "masked", "censored", "stripped"];
    WORDS.iter().any(|known| word.eq_ignore_ascii_case(known))
}

/// Whether a word stands for a value that was taken out: `<redacted>`, `REDACTED`, `****`.
pub(crate) fn is_redacted(word: &str) -> bool {
    let bare = word.trim_matches(|c: char| "<>[](){}*_-".contains(c));
    let is_marked = bare.len() < word.len() || bare.chars().all(|c| c.is_ascii_uppercase());
    let is_mask = word.chars().count() > 2 && word.chars().all(|c| "*xX\u{2588}\u{2022}".contains(c));
    is_mask || is_marked && is_word_for_it(bare)
}

/// The text without the sentences around a configuration, as in a mail or a chat; nothing if there are none.
pub(crate) fn without_sentences(text: &str) -> Option<String> {
    let mut clean = String::with_capacity(text.len());
    let mut is_changed = false;
    for line in text.split_inclusive('\n') {
        let content = line.trim_end_matches(['\n', '\r']);
        if is_sentence(content) {
            is_changed = true;
            clean.extend(content.bytes().map(|_| ' '));
            clean.push_str(&line[content.len()..]);
        } else {
            clean.push_str(line);
        }
    }
    is_changed.then_some(clean)
}

/// Whether a line is for people: some words, none of which looks like a key.
fn is_sentence(line: &str) -> bool {
    let is_word = |word: &str| !word.contains(['_', ':', '=', '{', '"', '<']) && !word.starts_with('-');
    let words = line.trim_end().trim_end_matches([':', '.', '?', '!', ',']);
    let is_whole = match (words.split_whitespace().count(), &line.trim_end()[words.len()..]) {
        // `common:`, `target all`
        (1, ":") | (2, "" | ":") => false,
        _ => true,
    };
    line.starts_with(char::is_alphabetic) && is_whole && words.split_whitespace().all(is_word)
}

/// The parts that may be YAML, most likely ones first, with the number of lines before each.
pub(crate) fn blocks(text: &str) -> Vec<(Range<usize>, usize)> {
    let mut blocks = Vec::new();
    let mut open: Option<(Vec<&str>, usize, usize)> = None;
    let mut at = 0;
    for (number, line) in text.split_inclusive('\n').enumerate() {
        let word = line.trim();
        match &open {
            Some((ends, start, above)) if ends.contains(&word) => {
                blocks.push((*start..at, *above));
                open = None;
            }
            Some(_) => {}
            None => open = ends(word).map(|ends| (ends, at + line.len(), number + 1)),
        }
        at += line.len();
        if blocks.len() >= MOST {
            break;
        }
    }
    if let Some((_, start, above)) = open.filter(|_| blocks.is_empty()) {
        blocks.push((start..text.len(), above));
    }
    if blocks.is_empty() {
        blocks.push((0..text.len(), 0));
    }
    blocks
}

/// What ends the block that begins with this line, if one does.
fn ends(line: &str) -> Option<Vec<&str>> {
    if line.starts_with("```") {
        return Some(vec!["```"]);
    }
    if line.starts_with("~~~") {
        return Some(vec!["~~~"]);
    }
    // values = [<<-EOT, or cat <<'EOF' > config.yaml
    let (_, rest) = line.split_once("<<")?;
    let rest = rest.trim_start_matches(['-', '~', '"', '\'']);
    let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
    let word = &rest[..end];
    (word.len() > 1 && word.starts_with(|c: char| c.is_ascii_uppercase())).then(|| vec![word])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(text: &str) -> Vec<(&str, usize)> {
        blocks(text).into_iter().map(|(range, above)| (&text[range], above)).collect()
    }

    #[test]
    fn marks_around_the_text_become_spaces_of_the_same_length() {
        for (text, clean) in [
            ("> a:\n>   b: 1\n", "  a:\n    b: 1\n"),
            ("a: 1\n...\nb: 2\n", "a: 1\n   \nb: 2\n"),
            ("a: \u{201c}x\u{201d}\n", "a:   \"x\"  \n"),
            ("a: \u{2018}x\u{2019}\nb: x\u{2019}s\n", "a:   'x'  \nb: x\u{2019}s\n"),
            ("a: >\n  x\n", "a: >\n  x\n"),
            ("Today Bob wrote:\n> > a:\n>>   b: 1\n", "Today Bob wrote:\n    a:\n     b: 1\n"),
            ("a: 1\n  <redacted>\nb: 2\n", "a: 1\n            \nb: 2\n"),
        ] {
            assert_eq!(cleaned(text), clean);
            assert_eq!(cleaned(text).len(), text.len());
        }
    }

    #[test]
    fn what_was_taken_out_is_told_from_what_the_file_has() {
        for line in ["  <redacted>", "[removed 12 lines]", "****", "  REDACTED", "(some keys omitted)"] {
            assert!(is_taken_out(line), "{line}");
        }
        for line in ["- removed", "hidden: true", "removed", "[a, b]", "---", "# <redacted>", "<<: *a", ""] {
            assert!(!is_taken_out(line), "{line}");
        }
        assert!(
            is_redacted("<REDACTED>") && is_redacted("xxxxx") && !is_redacted("hidden") && !is_redacted("xx")
        );
    }

    #[test]
    fn sentences_go_and_keys_stay() {
        let mail = "Hi,\nthis is our configuration:\n\n  common:\n    ring: {}\n\nWhy does it fail?\n";
        let bare = without_sentences(mail).unwrap();
        assert_eq!((bare.trim(), bare.len()), ("common:\n    ring: {}", mail.len()));
        for line in ["common:", "target all", "path_prefix /loki now", "a: b c d", "- one two three"] {
            assert_eq!(without_sentences(line), None, "{line}");
        }
    }

    #[test]
    fn fences_and_heredocs_hold_the_text() {
        assert_eq!(parts("Hello\n```yaml\na: 1\n```\nand\n```\nb: 2\n```\n"), [("a: 1\n", 2), ("b: 2\n", 6)]);
        let terraform = "resource \"helm_release\" \"loki\" {\n  values = [<<-EOT\n    a: 1\n  EOT\n  ]\n}\n";
        assert_eq!(parts(terraform), [("    a: 1\n", 2)]);
        assert_eq!(parts("```\na: 1\n"), [("a: 1\n", 1)]);
        assert_eq!(parts("a: 1 << 2\n<<: *b\n"), [("a: 1 << 2\n<<: *b\n", 0)]);
    }
}
