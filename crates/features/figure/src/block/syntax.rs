//! Reads the `key: value` lines of a block, with the parts of YAML that people type.
//!
//! It isn't YAML: keys repeat, their order counts, and values such as `{app="api"}` or `Note: this` need no quotes.

use super::error::BlockError;

/// The keys whose values are sentences, in which `#` and brackets are ordinary characters.
const PROSE_KEYS: [&str; 6] = ["caption", "step", "hint", "idle", "button", "when"];

/// A line of a text, with its number.
pub(super) type Line<'a> = (usize, &'a str);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) line: usize,
    pub(super) key: String,
    /// The value, or the items of a list, each with its line.
    pub(super) items: Vec<(usize, String)>,
}

impl Entry {
    pub(super) fn value(&self) -> String {
        let items: Vec<_> = self.items.iter().map(|(_, item)| item.as_str()).collect();
        items.join(if self.is_prose() { " " } else { ", " })
    }

    pub(super) fn error(&self, reason: impl Into<String>) -> BlockError {
        BlockError::in_line((self.line, &format!("{}: {}", self.key, self.value())), reason)
    }

    fn is_prose(&self) -> bool {
        PROSE_KEYS.contains(&self.key.as_str())
    }

    fn add(&mut self, line: usize, text: &str) -> Result<(), &'static str> {
        let text = strip_comment(text, self.is_prose());
        if !text.starts_with('[') || self.is_prose() {
            self.items.extend((!text.is_empty()).then(|| (line, unquote(text))));
            return Ok(());
        }
        let mut rest = text[1..].strip_suffix(']').unwrap_or(&text[1..]);
        while !rest.trim().is_empty() {
            let end =
                top_level(rest).find(|(_, letter)| *letter == ',').map_or(rest.len(), |(index, _)| index);
            self.items.push((line, unquote(rest[..end].trim())));
            rest = rest.get(end + 1..).unwrap_or_default();
        }
        if text.ends_with(']') { Ok(()) } else { Err("End the list with ] in the same line.") }
    }
}

pub(super) fn numbered_lines(text: &str) -> Vec<Line<'_>> {
    (1..).zip(text.lines()).collect()
}

/// Whether a line is empty or a comment.
pub(super) fn is_blank(line: &str) -> bool {
    matches!(line.trim(), "" | "---" | "...") || line.trim_start().starts_with('#')
}

pub(super) fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Reads entries up to the first list item that belongs to none. Also returns the lines from there on.
pub(super) fn read_entries<'l, 't>(
    mut lines: &'l [Line<'t>],
    errors: &mut Vec<BlockError>,
) -> (Vec<Entry>, &'l [Line<'t>]) {
    let mut entries = Vec::new();
    while let [line @ (number, text), rest @ ..] = lines
        && list_item(text).is_none()
    {
        lines = rest;
        if is_blank(text) {
            continue;
        }
        let Some((key, value)) = text.split_once(':') else {
            errors.push(BlockError::in_line(*line, "Write a key and its value, such as “ingesters: 6”."));
            continue;
        };
        let mut entry =
            Entry { line: *number, key: unquote(key.trim()).replace('_', "-"), items: Vec::new() };
        let head = strip_comment(value, entry.is_prose());
        let is_paragraph = matches!(head, "|" | "|-" | ">" | ">-");
        if !is_paragraph && !head.is_empty() {
            errors.extend(entry.add(*number, value).err().map(|reason| BlockError::in_line(*line, reason)));
            entries.push(entry);
            continue;
        }
        // The value is in the next lines. The items of a list all have the indent of the first.
        let mut list_indent = None;
        while let [next @ (number, next_text), rest @ ..] = lines {
            let item = match list_item(next_text) {
                _ if is_blank(next_text) => "",
                _ if is_paragraph && indent(next_text) > indent(text) => next_text,
                Some(item)
                    if !is_paragraph
                        && indent(next_text) >= *list_indent.get_or_insert(indent(next_text)) =>
                {
                    item
                }
                _ => break,
            };
            errors.extend(entry.add(*number, item).err().map(|reason| BlockError::in_line(*next, reason)));
            lines = rest;
        }
        entries.push(entry);
    }
    (entries, lines)
}

pub(super) fn list_item(line: &str) -> Option<&str> {
    line.trim_start().strip_prefix('-').filter(|item| item.starts_with(char::is_whitespace))
}

/// In a sentence without quotes, only two spaces before a `#` start a comment, so that “incident #42” stays whole.
pub(super) fn strip_comment(text: &str, is_prose: bool) -> &str {
    let starts_comment = |(index, letter): &(usize, char)| {
        let before = &text[..*index];
        let follows_value = || {
            !is_prose || before.ends_with("  ") || before.trim_end().ends_with(['"', '\'']) && is_quote(text)
        };
        *letter == '#' && before.ends_with(char::is_whitespace) && follows_value()
    };
    text[..top_level(text).find(starts_comment).map_or(text.len(), |(index, _)| index)].trim()
}

fn is_quote(text: &str) -> bool {
    text.trim_start().starts_with(['"', '\''])
}

/// The characters that are outside all quotes and brackets.
pub(super) fn top_level(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut letters = text.char_indices();
    let mut depth = 0_usize;
    std::iter::from_fn(move || {
        loop {
            let (index, letter) = letters.next()?;
            match letter {
                // After a letter, it is an apostrophe.
                '"' | '\'' if !text[..index].ends_with(|before: char| before.is_ascii_alphanumeric()) => {
                    loop {
                        match letters.next()?.1 {
                            '\\' if letter == '"' => _ = letters.next(),
                            inner if inner == letter => break,
                            _ => {}
                        }
                    }
                }
                '[' | '{' => depth += 1,
                ']' | '}' => depth = depth.saturating_sub(1),
                _ if depth == 0 => return Some((index, letter)),
                _ => {}
            }
        }
    })
}

/// Removes quotes that enclose the whole text.
pub(super) fn unquote(text: &str) -> String {
    if let Some(inner) = text.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\''))
        && !inner.replace("''", "").contains('\'')
    {
        return inner.replace("''", "'");
    }
    serde_json::from_str(text).unwrap_or_else(|_| text.to_owned())
}

/// A line's value as it was typed, which may be wrong: an event's name with its parameters, or settings.
pub fn split_pairs(text: &str) -> Vec<(String, String)> {
    let mut pairs: Vec<(String, String)> = Vec::new();
    for part in text.split(',') {
        match pairs.last_mut() {
            // No name begins with a digit, so this is a value such as “4, 6”, whose own error says more.
            Some((_, value)) if part.trim_start().starts_with(|first: char| first.is_ascii_digit()) => {
                *value += &format!(", {}", part.trim());
            }
            _ => {
                let (name, value) = part.split_once('=').unwrap_or((part, ""));
                pairs.push((name.trim().replace('_', "-"), value.trim().to_owned()));
            }
        }
    }
    pairs
}
