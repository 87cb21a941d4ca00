//! Log lines as Loki's processes write them: go-kit's logfmt.
//!
//! Models go-kit/log's logfmt encoder and the fields that dskit's and Loki's loggers put first.

use std::borrow::Cow;
use std::fmt;

use crate::base::time::WallTime;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Level {
    /// Hidden by default.
    Debug,
    #[default]
    Info,
    /// May be of interest to an operator.
    Warn,
    /// An operation failed, possibly only temporarily.
    Error,
}

impl Level {
    /// The value of `level=`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Debug => "debug",
            Self::Info => "info",
            Self::Warn => "warn",
            Self::Error => "error",
        }
    }
}

/// One log line of a process, without a timestamp; `to_logfmt` adds that.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    pub level: Level,
    /// The `file.go:line` of the logging call in the modelled version of Loki.
    pub caller: &'static str,
    /// Fields before `msg`, such as `component` and `phase`.
    pub context: Vec<(&'static str, Cow<'static, str>)>,
    /// Value of `msg`.
    pub message: Cow<'static, str>,
    /// Fields after `msg`.
    pub fields: Vec<(&'static str, Cow<'static, str>)>,
}

impl LogLine {
    /// A line without fields.
    pub fn new(level: Level, caller: &'static str, message: impl Into<Cow<'static, str>>) -> Self {
        Self { level, caller, context: Vec::new(), message: message.into(), fields: Vec::new() }
    }

    /// Adds a field after `msg`.
    #[must_use]
    pub fn with_field(mut self, key: &'static str, value: impl Into<Cow<'static, str>>) -> Self {
        self.fields.push((key, value.into()));
        self
    }

    /// Adds a field before `msg`.
    #[must_use]
    pub(crate) fn with_context(mut self, key: &'static str, value: impl Into<Cow<'static, str>>) -> Self {
        self.context.push((key, value.into()));
        self
    }

    /// Formats the line as Loki would log it at time `at`.
    pub fn to_logfmt(&self, at: WallTime) -> String {
        let mut out = String::new();
        let mut append_field = |key: &str, value: &str| {
            if !out.is_empty() {
                out.push(' ');
            }
            out.push_str(key);
            out.push('=');
            append_value(&mut out, value);
        };
        let timestamp = at.to_rfc3339();
        // dskit's adapter for memberlist's own lines puts the level last.
        if self.caller.starts_with("memberlist_logger.go") {
            append_field("ts", &timestamp);
            append_field("caller", self.caller);
            append_field("level", self.level.name());
        } else {
            append_field("level", self.level.name());
            append_field("ts", &timestamp);
            append_field("caller", self.caller);
        }
        self.context.iter().for_each(|(key, value)| append_field(key, value));
        append_field("msg", &self.message);
        self.fields.iter().for_each(|(key, value)| append_field(key, value));
        out
    }
}

impl fmt::Display for LogLine {
    /// Level, message and fields, without the caller.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.level.name(), self.message)?;
        self.fields.iter().try_for_each(|(key, value)| write!(f, " {key}={value}"))
    }
}

/// Writes a logfmt value, quoted like a JSON string if necessary.
fn append_value(out: &mut String, value: &str) {
    let is_safe_unquoted =
        |c: char| c > ' ' && c != '=' && c != '"' && c != '\u{7f}' && c != char::REPLACEMENT_CHARACTER;
    if value.chars().all(is_safe_unquoted) {
        out.push_str(value);
        return;
    }
    out.push('"');
    for c in value.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '\0'..='\u{1f}' | '\u{2028}' | '\u{2029}' => out.push_str(&format!("\\u{:04x}", c as u32)),
            _ => out.push(c),
        }
    }
    out.push('"');
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_a_line_exactly_like_loki() {
        let at = WallTime::parse_rfc3339("2026-11-22T09:56:14.876528607Z").unwrap();
        let line = LogLine::new(Level::Info, "memberlist_client.go:782", "fast-joining node failed")
            .with_field("node", "127.0.0.99:7946")
            .with_field("err", "1 error occurred:\n\t* failed to join\n\n");
        assert_eq!(
            line.to_logfmt(at),
            "level=info ts=2026-11-22T09:56:14.876528607Z caller=memberlist_client.go:782 \
             msg=\"fast-joining node failed\" node=127.0.0.99:7946 \
             err=\"1 error occurred:\\n\\t* failed to join\\n\\n\""
        );
    }

    #[test]
    fn empty_values_are_unquoted_and_context_precedes_the_message() {
        let at = WallTime::from_unix_secs(0);
        let line = LogLine::new(Level::Warn, "ring.go:1", "x")
            .with_context("phase", "startup")
            .with_field("cluster_label", "");
        assert_eq!(
            line.to_logfmt(at),
            "level=warn ts=1970-01-01T00:00:00Z caller=ring.go:1 phase=startup msg=x cluster_label="
        );
    }

    #[test]
    fn memberlist_lines_use_a_different_key_order() {
        let at = WallTime::from_unix_secs(0);
        let line =
            LogLine::new(Level::Warn, "memberlist_logger.go:74", "Refuting a suspect message (from: a)");
        assert_eq!(
            line.to_logfmt(at),
            "ts=1970-01-01T00:00:00Z caller=memberlist_logger.go:74 level=warn \
             msg=\"Refuting a suspect message (from: a)\""
        );
    }
}
