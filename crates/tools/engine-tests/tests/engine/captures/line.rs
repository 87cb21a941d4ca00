//! Parses a log line, and removes the parts that differ between any two runs: times and random name suffixes.

use std::fmt;

/// A normalised logfmt line.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CapturedLine {
    pub level: String,
    /// `file.go:line`.
    pub caller: String,
    /// All other fields except `ts`, in their original order.
    pub fields: Vec<(String, String)>,
}

/// Fields with times or durations, whose values are replaced with `*`.
const TIME_FIELDS: [&str; 5] =
    ["elapsed_time", "last_heartbeat_at", "registered_at", "running_time", "startup_time"];

impl CapturedLine {
    pub(super) fn parse(text: &str) -> Self {
        let mut line = Self { level: String::new(), caller: String::new(), fields: Vec::new() };
        let mut rest = text.trim_end();
        while let Some((key, after)) = rest.split_once('=') {
            let (value, after) = parse_value(after);
            rest = after;
            match key {
                "ts" => {}
                "level" => line.level = value,
                "caller" => line.caller = value,
                _ if TIME_FIELDS.contains(&key) => line.fields.push((key.into(), "*".into())),
                _ => line.fields.push((key.into(), mask_random_suffixes(&value))),
            }
        }
        line
    }

    /// Returns a field's value; empty if the line doesn't have the field.
    pub(super) fn field(&self, key: &str) -> &str {
        self.fields.iter().find(|(name, _)| name == key).map_or("", |(_, value)| value)
    }

    pub(super) fn message(&self) -> &str {
        self.field("msg")
    }

    /// Returns the caller's file name, without `.go`.
    pub(super) fn caller_file(&self) -> &str {
        self.caller.split(".go").next().unwrap_or_default()
    }

    /// Replaces a field's value.
    pub(super) fn set_field(&mut self, key: &str, value: &str) {
        self.fields
            .iter_mut()
            .filter(|(name, _)| name == key)
            .for_each(|(_, old_value)| *old_value = value.into());
    }
}

impl fmt::Display for CapturedLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.level, self.caller)?;
        self.fields.iter().try_for_each(|(key, value)| write!(f, " {key}={value:?}"))
    }
}

/// Parses the value at the start of `text`. Returns it and the rest of the text.
fn parse_value(text: &str) -> (String, &str) {
    let Some(quoted) = text.strip_prefix('"') else {
        let (value, rest) = text.split_once(' ').unwrap_or((text, ""));
        return (value.into(), rest);
    };
    let mut value = String::new();
    let mut characters = quoted.char_indices();
    while let Some((offset, character)) = characters.next() {
        match character {
            '"' => return (value, quoted[offset + 1..].trim_start()),
            '\\' => match characters.next() {
                Some((_, 'n')) => value.push('\n'),
                Some((_, 't')) => value.push('\t'),
                Some((_, other)) => value.push(other),
                None => {}
            },
            other => value.push(other),
        }
    }
    (value, "")
}

/// Replaces the eight random hex digits at the end of member names with `*`.
fn mask_random_suffixes(text: &str) -> String {
    let mut masked = String::new();
    for (index, part) in text.split('-').enumerate() {
        let hex_digit_count = part.chars().take_while(|c| c.is_ascii_hexdigit() && !c.is_uppercase()).count();
        let ends_word = part[hex_digit_count..].chars().next().is_none_or(|c| !c.is_alphanumeric());
        masked.push_str(if index > 0 { "-" } else { "" });
        if index > 0 && hex_digit_count == 8 && ends_word {
            masked.push('*');
            masked.push_str(&part[hex_digit_count..]);
        } else {
            masked.push_str(part);
        }
    }
    masked
}

#[test]
fn times_and_random_suffixes_are_masked() {
    let line = CapturedLine::parse(
        "level=info ts=2026-11-22T10:15:37.822Z caller=memberlist_client.go:563 msg=\"a \\\"b\\\"\\n\" \
         cluster_label= node=loki-1-d5f6acf3 elapsed_time=1.5ms err=\"with loki-3-4aa6fd89 (0)\"",
    );
    assert_eq!(
        line.to_string(),
        "info memberlist_client.go:563 msg=\"a \\\"b\\\"\\n\" cluster_label=\"\" node=\"loki-1-*\" \
         elapsed_time=\"*\" err=\"with loki-3-* (0)\""
    );
}
