//! Splits a line into fields: logfmt, JSON or plain text.

use std::borrow::Cow;

use ringside_engine::base::logfmt::Level;
use ringside_engine::base::logfmt_parser::{FieldPair, parse_logfmt};
use serde_json::Value;

use super::plain::{self, PlainFormat, PlainLine};
use crate::logs::timestamp::LogTime;

/// A parsed log line.
#[derive(Debug, Default)]
pub(crate) struct LogFields<'l> {
    /// `Info` stands for every level below a warning.
    pub(crate) level: Level,
    /// The timestamp in the line itself, not that of its wrapper.
    pub(crate) time: Option<LogTime>,
    /// The message; the whole line if it has no structure.
    pub(crate) msg: Cow<'l, str>,
    /// Whether the line is logfmt or JSON.
    pub(crate) is_structured: bool,
    /// All fields, including the message.
    pub(crate) pairs: Vec<FieldPair<'l>>,
    /// Whether the line ends inside a quoted value or before its message. A terminal may have wrapped it.
    pub(crate) is_incomplete: bool,
    /// If the line is a fragment of a known message, the index of that catalogue entry.
    pub(crate) fragment_of: Option<usize>,
    /// `None` for logfmt, for JSON, and for text without any structure.
    pub(crate) plain_format: Option<PlainFormat>,
}

/// The maximum number of fields that are read from a line.
const MAX_FIELDS: usize = 64;

pub(crate) const TIME_KEYS: [&str; 5] = ["ts", "time", "timestamp", "@timestamp", "t"];

const LEVEL_KEYS: [&str; 4] = ["level", "lvl", "severity", "detected_level"];

const ERROR_KEYS: [&str; 5] = ["err", "error", "reason", "errors", "cause"];

impl<'l> LogFields<'l> {
    /// Parses a line that [`super::envelope`] has unwrapped.
    pub(crate) fn parse(line: &'l str) -> Self {
        let line = line.trim();
        if line.starts_with('{')
            && let Ok(Value::Object(object)) = serde_json::from_str(line)
        {
            return Self::from_json(&object);
        }
        let (pairs, is_incomplete) = parse_logfmt(line, MAX_FIELDS);
        let is_log_key =
            |key: &str| matches!(key, "level" | "lvl" | "msg" | "ts" | "caller" | "err" | "error");
        if pairs.iter().any(|(key, _)| is_log_key(key)) {
            let has_content = |(key, _): &FieldPair<'_>| *key == "msg" || ERROR_KEYS.contains(&key.as_ref());
            let is_incomplete = is_incomplete || !pairs.iter().any(has_content);
            let mut fields = Self { is_incomplete, ..Self::from_pairs(pairs) };
            if !fields.is_log_line() {
                fields.level = buried_level(line);
            }
            // If only the end of a line was copied, the start of the message is missing: `failed to flush" err=x`.
            if fields.msg.is_empty()
                && let Some((before, _)) = line.split_once("\" ")
                && !before.contains('=')
            {
                fields.msg = before.trim_start_matches('"').into();
            }
            return fields;
        }
        if let Some(PlainLine { format, time, pairs }) = plain::parse(line) {
            let pairs = pairs.into_iter().map(|(name, value)| (name.into(), value)).collect();
            return Self { time: Some(time), plain_format: Some(format), ..Self::from_pairs(pairs) };
        }
        Self { level: unstructured_level(line), msg: line.into(), ..Self::default() }
    }

    /// Takes the fields of a JSON object, ignoring nested ones.
    pub(crate) fn from_json(object: &serde_json::Map<String, Value>) -> Self {
        let value_to_text = |value: &Value| match value {
            Value::String(text) => Some(Cow::Owned(text.clone())),
            Value::Number(number) => Some(Cow::Owned(number.to_string())),
            Value::Bool(flag) => Some(Cow::Owned(flag.to_string())),
            _ => None,
        };
        let pairs =
            object.iter().filter_map(|(key, value)| Some((Cow::Owned(key.clone()), value_to_text(value)?)));
        Self::from_pairs(pairs.take(MAX_FIELDS).collect())
    }

    fn from_pairs(pairs: Vec<FieldPair<'l>>) -> Self {
        let first_value =
            |names: &[&str]| names.iter().find_map(|name| Some(&pairs.iter().find(|it| it.0 == *name)?.1));
        let msg = first_value(&["msg", "message", "log", "line", "text"]).cloned().unwrap_or_default();
        let level = first_value(&LEVEL_KEYS).map(|word| parse_level(word)).unwrap_or_default();
        let time = first_value(&TIME_KEYS).and_then(|text| LogTime::parse(text));
        Self { level, time, msg, is_structured: true, pairs, ..Self::default() }
    }

    /// Returns the address in an error such as `dial tcp 10.0.0.2:9095: i/o timeout`.
    pub(crate) fn dialled_address(&self) -> Option<&str> {
        self.errors().chain([&*self.msg]).find_map(|text| {
            let (_, rest) = text.split_once("dial tcp ").or_else(|| text.split_once("->"))?;
            let address = rest.split([' ', '"']).next()?.trim_end_matches(':');
            port_of(address).map(|_| address)
        })
    }

    /// Whether this is a line as a logger writes it, rather than some other text or object.
    pub(crate) fn is_log_line(&self) -> bool {
        self.is_structured && self.pairs.iter().any(|(key, _)| LEVEL_KEYS.contains(&key.as_ref()))
    }

    /// Fluent Bit writes the body of a response on the next line.
    pub(crate) fn awaits_body(&self) -> bool {
        self.plain_format == Some(PlainFormat::FluentBit) && self.get("error") == Some("")
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.pairs.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_ref())
    }

    /// Returns the values of all error fields.
    pub(crate) fn errors(&self) -> impl Iterator<Item = &str> {
        let errors = self.pairs.iter().filter(|(key, _)| ERROR_KEYS.contains(&key.as_ref()));
        errors.map(|(_, value)| value.as_ref())
    }
}

pub(crate) fn port_of(address: &str) -> Option<u16> {
    address.rsplit_once(':')?.1.parse().ok()
}

/// Returns the value of a line's `cluster_label` field, which is empty for a cluster without a label.
pub(crate) fn cluster_label(line: &str) -> Option<String> {
    LogFields::parse(line).get("cluster_label").map(str::to_owned)
}

/// Parses the value of a `level` field.
fn parse_level(word: &str) -> Level {
    let starts_with =
        |prefix: &str| word.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
    if starts_with("warn") {
        Level::Warn
    } else if ["err", "fatal", "crit", "panic", "emerg", "alert", "dpanic"].into_iter().any(starts_with) {
        Level::Error
    } else {
        Level::Info
    }
}

/// Detects the level of an unstructured line: `[ERR] memberlist: …`, `panic: …`.
fn unstructured_level(line: &str) -> Level {
    let prefix = line.get(..line.floor_char_boundary(80)).unwrap_or_default().to_ascii_lowercase();
    if ["[err", "[fatal", "[crit", "panic: ", "fatal error: "].iter().any(|marker| prefix.contains(marker)) {
        Level::Error
    } else if prefix.contains("[warn") {
        Level::Warn
    } else {
        buried_level(line)
    }
}

/// Finds the level of a line whose wrapper wasn't understood, so that a warning in it doesn't pass unseen.
fn buried_level(line: &str) -> Level {
    let Some((_, rest)) = line.split_once("level") else { return Level::Info };
    let value = rest.trim_start_matches(['\\', '"']).strip_prefix(['=', ':']).unwrap_or_default();
    if line.contains("msg") { parse_level(value.trim_start_matches(['\\', '"', ' '])) } else { Level::Info }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logfmt_in_either_key_order_and_json_are_parsed() {
        for line in [
            "level=warn ts=2026-11-22T10:15:37Z caller=a.go:1 msg=\"x \\\"y\\\"\" err=z",
            "ts=2026-11-22T10:15:37Z caller=memberlist_logger.go:74 level=warn msg=\"x \\\"y\\\"\" err=z",
            r#"{"ts":"2026-11-22T10:15:37Z","level":"WARN","msg":"x \"y\"","err":"z","n":{"deep":[1]}}"#,
        ] {
            let fields = LogFields::parse(line);
            assert_eq!((fields.level, fields.msg.as_ref()), (Level::Warn, "x \"y\""), "{line}");
            assert_eq!(fields.errors().collect::<Vec<_>>(), ["z"]);
            assert_eq!(fields.time, LogTime::parse("2026-11-22T10:15:37Z"));
            assert!(!fields.is_incomplete);
        }
    }

    #[test]
    fn a_line_that_a_terminal_wrapped_is_incomplete() {
        assert!(LogFields::parse("level=warn msg=\"half a mess").is_incomplete);
        assert!(LogFields::parse("level=warn ts=2026-11-22T10:15:37Z caller=a.go:1").is_incomplete);
        assert!(!LogFields::parse("level=warn msg=x err=\"whole\"").is_incomplete);
        assert!(!LogFields::parse("level=error err=\"whole\"").is_incomplete);
    }

    #[test]
    fn any_whitespace_ends_a_field_and_other_characters_do_not() {
        let fields = LogFields::parse("level=warn\u{a0}größe=1µs\tmsg=a=b");
        assert_eq!((fields.level, fields.get("größe"), &*fields.msg), (Level::Warn, Some("1µs"), "a=b"));
    }

    #[test]
    fn plain_text_is_one_message() {
        let fields = LogFields::parse("2024/01/01 [ERR] memberlist: Conflicting address");
        assert_eq!((fields.level, fields.is_structured), (Level::Error, false));
        assert_eq!(LogFields::parse("a = b \\").msg, "a = b \\");
    }

    #[test]
    fn malformed_lines_do_not_panic() {
        let deep = "{\"a\":".repeat(5000);
        assert!(!LogFields::parse(&deep).is_structured);
        for line in ["msg=\"\\", "msg=\"\\u12", "=", "\"", "level=\u{0}", "msg=\"\\é\""] {
            LogFields::parse(line);
        }
    }
}
