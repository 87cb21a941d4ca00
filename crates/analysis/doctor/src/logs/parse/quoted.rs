//! Takes log lines out of the strings in which a script has printed them, such as the items of a JSON array or of
//! a Python list.

use std::str::Chars;

use super::labels::is_log_line;

/// Returns the log lines in the strings of `text`. There are none if `text` is a log line itself.
pub(crate) fn find_lines(text: &str) -> Vec<String> {
    let prefix = text.split_once("level").map_or("", |(prefix, _)| prefix);
    let Some((unquoted, _)) = prefix.split_once(['"', '\'']) else { return Vec::new() };
    let is_object = text.starts_with("{\"");
    let is_one_entry = is_object && (text.contains("\"msg\"") || text.matches("level").count() < 2);
    if is_one_entry || unquoted.contains("ts=") || unquoted.ends_with("msg=") {
        return Vec::new();
    }
    let mut lines = Vec::new();
    let mut rest = text.chars();
    let mut previous = ' ';
    while let Some(letter) = rest.next() {
        if matches!(letter, '"' | '\'') && " \t[{(,:=".contains(previous) {
            let string = read_string(&mut rest, letter);
            // A line that is cut off must not vanish behind the whole ones before it.
            let follows_a_line = !lines.is_empty() || string.text.contains('\n');
            if (string.is_closed || follows_a_line) && is_log_line(string.text.as_bytes()) {
                lines.extend(string.text.lines().map(str::to_owned));
            }
        }
        previous = letter;
    }
    // A JSON wrapper around one line also has its pod, which `envelope` reads.
    let is_wrapper = is_object || unquoted.trim_end().ends_with('{') && !prefix.contains('\'');
    if is_wrapper && !has_several_entries(&lines) {
        lines.clear();
    }
    lines
}

/// A wrapper may repeat its line in a second field, with or without a prefix.
fn has_several_entries(lines: &[String]) -> bool {
    let mut entries = lines.iter().map(|line| line.trim()).filter(|line| is_log_line(line.as_bytes()));
    let Some(first) = entries.next() else { return false };
    entries.any(|entry| !entry.ends_with(first) && !first.ends_with(entry))
}

struct QuotedString {
    text: String,
    /// False if it is cut off, or if the quotes inside aren't escaped with backslashes, as in CSV.
    is_closed: bool,
}

/// Reads up to the closing quote.
fn read_string(rest: &mut Chars<'_>, quote: char) -> QuotedString {
    let mut text = String::new();
    while let Some(letter) = rest.next() {
        if letter == quote {
            let is_closed = rest.clone().next().is_none_or(|next| " ,:]})\r\n".contains(next));
            return QuotedString { text, is_closed };
        }
        text.extend(if letter == '\\' { read_escape(rest) } else { Some(letter) });
    }
    QuotedString { text, is_closed: false }
}

fn read_escape(rest: &mut Chars<'_>) -> Option<char> {
    Some(match rest.next()? {
        'n' => '\n',
        'r' | 't' => ' ',
        'u' => {
            let code = u32::from_str_radix(&rest.take(4).collect::<String>(), 16).ok();
            code.and_then(char::from_u32).unwrap_or(char::REPLACEMENT_CHARACTER)
        }
        escaped => escaped,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_found_behind_another_line_even_if_it_is_cut_off() {
        for text in [
            r#"{"stdout": "level=info msg=a\nlevel=warn msg=b"}"#,
            r#"{"stdout": "level=info msg=a\nlevel=warn msg=b"#,
            r#"{"lines": ["level=info msg=a", "level=warn msg=b"]}"#,
            r#"out: ["level=info msg=a", "level=warn msg=b"#,
        ] {
            assert_eq!(find_lines(text), ["level=info msg=a", "level=warn msg=b"], "{text}");
        }
    }

    #[test]
    fn an_object_with_one_entry_stays_whole() {
        for text in [
            r#"{"pod": "a", "log": "level=warn msg=b\n"}"#,
            r#"{"message": "level=warn msg=b", "original": "stderr F level=warn msg=b"}"#,
            r#"{"level": "info", "msg": "pushed", "body": "level=info msg=a\nlevel=warn msg=b"}"#,
        ] {
            assert_eq!(find_lines(text), [""; 0], "{text}");
        }
    }
}
