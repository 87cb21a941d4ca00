//! Takes log lines out of the strings in which a script has printed them, such as the items of a JSON array or of
//! a Python list.

use std::str::Chars;

use super::labels::is_log_line;

/// Returns the log lines in the strings of `text`. There are none if `text` is a log line itself.
pub(crate) fn find_lines(text: &str) -> Vec<String> {
    let prefix = text.split_once("level").map_or("", |(prefix, _)| prefix);
    let Some((unquoted, _)) = prefix.split_once(['"', '\'']) else { return Vec::new() };
    if text.starts_with("{\"") || unquoted.contains("ts=") || unquoted.ends_with("msg=") {
        return Vec::new();
    }
    let mut lines = Vec::new();
    let mut rest = text.chars();
    let mut previous = ' ';
    while let Some(letter) = rest.next() {
        let opens_string = matches!(letter, '"' | '\'') && " \t[{(,:=".contains(previous);
        if opens_string
            && let Some(string) = read_string(&mut rest, letter)
            && is_log_line(string.as_bytes())
        {
            lines.extend(string.lines().map(str::to_owned));
        }
        previous = letter;
    }
    // A JSON wrapper around one line also has its pod, which `envelope` reads.
    if lines.len() == 1 && unquoted.trim_end().ends_with('{') && !prefix.contains('\'') {
        lines.clear();
    }
    lines
}

/// Reads up to the closing quote. `None` if the quotes inside aren't escaped with backslashes, as in CSV.
fn read_string(rest: &mut Chars<'_>, quote: char) -> Option<String> {
    let mut string = String::new();
    loop {
        match rest.next()? {
            '\\' => match rest.next()? {
                'n' => string.push('\n'),
                'r' | 't' => string.push(' '),
                'u' => {
                    let code = u32::from_str_radix(&rest.take(4).collect::<String>(), 16).ok()?;
                    string.push(char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER));
                }
                escaped => string.push(escaped),
            },
            letter if letter == quote => {
                let is_closed = rest.clone().next().is_none_or(|next| " ,:]})\r\n".contains(next));
                return is_closed.then_some(string);
            }
            letter => string.push(letter),
        }
    }
}
