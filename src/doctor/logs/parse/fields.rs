//! Splits a line into fields: logfmt, JSON or plain text.

use std::borrow::Cow;

use serde_json::Value;

use crate::base::logfmt::Level;
use crate::doctor::logs::timestamp::Stamp;

/// A field: name and value.
type Pair<'l> = (Cow<'l, str>, Cow<'l, str>);

/// A parsed line.
#[derive(Debug, Default)]
pub(crate) struct Fields<'l> {
    /// Its log level; `Info` for all below a warning.
    pub(crate) level: Level,
    /// The timestamp in the line itself, not that of its wrapper.
    pub(crate) time: Option<Stamp>,
    /// The message; the whole line if it has no structure.
    pub(crate) msg: Cow<'l, str>,
    /// Whether the line has fields.
    pub(crate) structured: bool,
    /// The fields, including the message.
    pub(crate) pairs: Vec<Pair<'l>>,
    /// Whether the line ends inside a quoted value or before its message. A terminal may have wrapped it.
    pub(crate) open: bool,
    /// The catalogue entry of whose message the line is a fragment, if the line is the whole input.
    pub(crate) fragment_of: Option<usize>,
}

/// Maximum number of fields. The rest is ignored.
const MOST_PAIRS: usize = 64;

/// Names of the field with the time.
const TIMES: [&str; 5] = ["ts", "time", "timestamp", "@timestamp", "t"];

/// Names of fields with errors.
const ERRORS: [&str; 5] = ["err", "error", "reason", "errors", "cause"];

impl<'l> Fields<'l> {
    /// Parses a line that [`super::envelope`] has unwrapped.
    pub(crate) fn parse(line: &'l str) -> Self {
        let line = line.trim();
        if line.starts_with('{')
            && let Ok(Value::Object(object)) = serde_json::from_str(line)
        {
            return Self::of_json(&object);
        }
        let (pairs, open) = logfmt(line);
        let known = |key: &str| matches!(key, "level" | "lvl" | "msg" | "ts" | "caller" | "err" | "error");
        if pairs.iter().any(|(key, _)| known(key)) {
            let says = |(key, _): &Pair<'_>| *key == "msg" || ERRORS.contains(&key.as_ref());
            let open = open || !pairs.iter().any(says);
            let mut fields = Self { open, ..Self::of_pairs(pairs) };
            // If only the end of a line was copied, the start of the message is missing: `failed to flush" err=x`.
            if fields.msg.is_empty()
                && let Some((before, _)) = line.split_once("\" ")
                && !before.contains('=')
            {
                fields.msg = before.trim_start_matches('"').into();
            }
            return fields;
        }
        Self { level: level_in(line), msg: line.into(), ..Self::default() }
    }

    /// The fields of a JSON object, without nested ones.
    pub(crate) fn of_json(object: &serde_json::Map<String, Value>) -> Self {
        let text = |value: &Value| match value {
            Value::String(text) => Some(Cow::Owned(text.clone())),
            Value::Number(number) => Some(Cow::Owned(number.to_string())),
            Value::Bool(truth) => Some(Cow::Owned(truth.to_string())),
            _ => None,
        };
        let pairs = object.iter().filter_map(|(key, value)| Some((Cow::Owned(key.clone()), text(value)?)));
        Self::of_pairs(pairs.take(MOST_PAIRS).collect())
    }

    fn of_pairs(pairs: Vec<Pair<'l>>) -> Self {
        let first = |names: &[&str]| {
            names
                .iter()
                .find_map(|name| pairs.iter().find(|(key, _)| key == name))
                .map(|(_, value)| value.clone())
        };
        let msg = first(&["msg", "message", "log", "line", "text"]).unwrap_or_default();
        let level = first(&["level", "lvl", "severity", "detected_level"]).map(|word| level_of(&word));
        let level = level.unwrap_or_default();
        let time = first(&TIMES).and_then(|text| Stamp::parse(&text));
        Self { level, time, msg, structured: true, pairs, open: false, fragment_of: None }
    }

    /// Whether a field of this name has the time.
    pub(crate) fn is_time(name: &str) -> bool {
        TIMES.contains(&name)
    }

    /// The value of a field.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.pairs.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_ref())
    }

    /// The fields with errors.
    pub(crate) fn errors(&self) -> impl Iterator<Item = &str> {
        let errors = self.pairs.iter().filter(|(key, _)| ERRORS.contains(&key.as_ref()));
        errors.map(|(_, value)| value.as_ref())
    }
}

/// The `cluster_label` that a line tells; empty if there is none.
pub(crate) fn cluster_label(line: &str) -> Option<String> {
    Fields::parse(line).get("cluster_label").map(str::to_owned)
}

/// The level from a value of `level`.
fn level_of(word: &str) -> Level {
    let is = |start: &str| word.get(..start.len()).is_some_and(|l| l.eq_ignore_ascii_case(start));
    match () {
        () if is("warn") => Level::Warn,
        () if ["err", "fatal", "crit", "panic", "emerg", "alert", "dpanic"].iter().any(|name| is(name)) => {
            Level::Error
        }
        () => Level::Info,
    }
}

/// The level of a line without fields: `[ERR] memberlist: …`, `panic: …`.
fn level_in(line: &str) -> Level {
    let start = line.get(..line.floor_char_boundary(80)).unwrap_or_default().to_ascii_lowercase();
    if ["[err", "[fatal", "[crit", "panic: ", "fatal error: "].iter().any(|mark| start.contains(mark)) {
        Level::Error
    } else if start.contains("[warn") {
        Level::Warn
    } else {
        Level::Info
    }
}

/// The fields of a logfmt line, and whether it ends inside a quoted value.
fn logfmt(line: &str) -> (Vec<Pair<'_>>, bool) {
    let (mut pairs, mut rest) = (Vec::new(), line);
    while pairs.len() < MOST_PAIRS {
        rest = rest.trim_start();
        let Some(end) = rest.find(|c: char| c == '=' || c.is_whitespace()) else { break };
        let key = &rest[..end];
        let Some(value) = rest[end..].strip_prefix('=') else {
            rest = &rest[end..];
            continue;
        };
        if let Some(quoted) = value.strip_prefix('"') {
            let (text, length, closed) = unquote(quoted);
            pairs.push((key.into(), text));
            if !closed {
                return (pairs, true);
            }
            rest = &quoted[length..];
        } else {
            let end = value.find(char::is_whitespace).unwrap_or(value.len());
            pairs.push((key.into(), value[..end].into()));
            rest = &value[end..];
        }
    }
    (pairs, false)
}

/// The text up to the closing quote, the number of bytes including the quote, and whether there was one.
fn unquote(quoted: &str) -> (Cow<'_, str>, usize, bool) {
    let bytes = quoted.as_bytes();
    let mut end = 0;
    while let Some(step) = memchr::memchr2(b'"', b'\\', &bytes[end..]) {
        end += step;
        if bytes[end] == b'"' {
            return (unescape(&quoted[..end]), end + 1, true);
        }
        end = (end + 2).min(bytes.len());
    }
    (unescape(quoted), quoted.len(), false)
}

/// Unescapes a quoted value. Escapes that Go does not have stay as they are.
fn unescape(text: &str) -> Cow<'_, str> {
    if !text.contains('\\') {
        return text.into();
    }
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(at) = rest.find('\\') {
        out.push_str(&rest[..at]);
        let after = &rest[at + 1..];
        let taken = match after.chars().next() {
            Some('n') => ('\n', 1),
            Some('t') => ('\t', 1),
            Some('r') => ('\r', 1),
            Some('u') => {
                let code = after.get(1..5).and_then(|hex| u32::from_str_radix(hex, 16).ok());
                code.and_then(char::from_u32).map_or(('\\', 0), |c| (c, 5))
            }
            Some(c) => (c, c.len_utf8()),
            None => ('\\', 0),
        };
        out.push(taken.0);
        rest = &after[taken.1..];
    }
    out.push_str(rest);
    out.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_key_orders_of_loki_are_read() {
        for line in [
            "level=warn ts=2026-11-22T10:15:37Z caller=a.go:1 msg=\"x \\\"y\\\"\" err=z",
            "ts=2026-11-22T10:15:37Z caller=memberlist_logger.go:74 level=warn msg=\"x \\\"y\\\"\" err=z",
            r#"{"ts":"2026-11-22T10:15:37Z","level":"WARN","msg":"x \"y\"","err":"z","n":{"deep":[1]}}"#,
        ] {
            let fields = Fields::parse(line);
            assert_eq!((fields.level, fields.msg.as_ref()), (Level::Warn, "x \"y\""), "{line}");
            assert_eq!(Vec::from_iter(fields.errors()), ["z"]);
            assert_eq!(fields.time, Stamp::parse("2026-11-22T10:15:37Z"));
            assert!(!fields.open);
        }
    }

    #[test]
    fn a_line_that_a_terminal_cut_is_open() {
        assert!(Fields::parse("level=warn msg=\"half a mess").open);
        assert!(Fields::parse("level=warn ts=2026-11-22T10:15:37Z caller=a.go:1").open);
        assert!(!Fields::parse("level=warn msg=x err=\"whole\"").open);
        assert!(!Fields::parse("level=error err=\"whole\"").open);
    }

    #[test]
    fn plain_words_are_one_message() {
        let fields = Fields::parse("2024/01/01 [ERR] memberlist: Conflicting address");
        assert_eq!((fields.level, fields.structured), (Level::Error, false));
        assert_eq!(Fields::parse("a = b \\").msg, "a = b \\");
    }

    #[test]
    fn hostile_lines_are_words_and_no_trouble() {
        let deep = "{\"a\":".repeat(5000);
        assert!(!Fields::parse(&deep).structured);
        for line in ["msg=\"\\", "msg=\"\\u12", "=", "\"", "level=\u{0}", "msg=\"\\é\""] {
            Fields::parse(line);
        }
    }
}
