//! Typed configuration values: parses them from YAML as Loki would, and formats them without credentials.

use std::fmt;
use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::redact::redact;
use ringside_engine::base::text::ellipsize;
use ringside_engine::dskit::settings::{Setting, ValueKind};

use super::syntax::paste;
use super::syntax::yaml::{Node, YamlTree};

/// Values in messages are truncated to this many characters.
const MAX_DISPLAY_CHARS: usize = 80;

/// A value as Loki would read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConfigValue {
    /// Unknown until Loki runs: a template, a per-pod flag, or an invalid value.
    Unknown,
    Bool(bool),
    Int(i64),
    /// A duration.
    Span(Duration),
    Text(String),
    List(Vec<String>),
}

impl ConfigValue {
    pub fn as_bool(&self) -> Option<bool> {
        match self {
            Self::Bool(value) => Some(*value),
            _ => None,
        }
    }

    pub fn as_int(&self) -> Option<i64> {
        match self {
            Self::Int(value) => Some(*value),
            _ => None,
        }
    }

    pub fn as_duration(&self) -> Option<Duration> {
        match self {
            Self::Span(value) => Some(*value),
            _ => None,
        }
    }

    pub fn as_text(&self) -> Option<&str> {
        match self {
            Self::Text(value) => Some(value),
            _ => None,
        }
    }

    pub(super) fn as_list(&self) -> Option<&[String]> {
        match self {
            Self::List(value) => Some(value),
            _ => None,
        }
    }

    /// Whether the value is an empty string or an empty list.
    pub(super) fn is_empty(&self) -> bool {
        match self {
            Self::Text(text) => text.is_empty(),
            Self::List(items) => items.is_empty(),
            _ => false,
        }
    }

    /// Parses the default value of a `Setting`, which is stored as text.
    pub(super) fn from_default(setting: &Setting) -> Self {
        Self::from_text(setting.kind, setting.default).unwrap_or(Self::Unknown)
    }

    /// Parses a YAML node as the given kind of value. If Loki would reject the node, the error describes the
    /// expected format.
    pub(super) fn from_node(kind: ValueKind, tree: &YamlTree, node: &Node) -> Result<Self, &'static str> {
        if is_unknown(node) {
            return Ok(Self::Unknown);
        }
        let items = node.items().iter().map(|item| tree.node(item.node));
        match (kind, node.text()) {
            (ValueKind::List, None) if items.clone().any(is_unknown) => Ok(Self::Unknown),
            (ValueKind::List, None) if !node.is_map() => {
                let texts: Option<_> =
                    items.map(|item| item.text().map(strip_credentials_on_parse)).collect();
                texts.map(Self::List).ok_or("a list of words")
            }
            (ValueKind::List, _) | (_, None) => Err(expected_format(kind)),
            (_, Some(text)) => Self::from_text(kind, text).ok_or(expected_format(kind)),
        }
    }

    /// Parses a value as Go prints it, with commas between the items of a list.
    pub(super) fn from_text(kind: ValueKind, text: &str) -> Option<Self> {
        let items = text.split(',').filter(|item| !item.is_empty());
        match kind {
            ValueKind::Bool => parse_bool(text).map(Self::Bool),
            ValueKind::Count { .. } => parse_int(text).map(Self::Int),
            ValueKind::Span { .. } => duration::parse(text).ok().map(Self::Span),
            ValueKind::Text | ValueKind::Store => Some(Self::Text(strip_credentials_on_parse(text))),
            ValueKind::List => Some(Self::List(items.map(strip_credentials_on_parse).collect())),
        }
    }
}

/// Parses a whole number in the forms that Loki takes, such as `1_000`, `3.0` and `0x10`.
pub(super) fn parse_int(text: &str) -> Option<i64> {
    let digits = text.strip_suffix(".0").unwrap_or(text).replace('_', "");
    match digits.strip_prefix("0x") {
        _ if text.starts_with('_') => None,
        Some(hex) => i64::from_str_radix(hex, 16).ok(),
        None => digits.parse().ok(),
    }
}

/// Parses an unquoted YAML 1.1 boolean, such as `true`, `True` or `yes`.
pub(super) fn parse_bool(text: &str) -> Option<bool> {
    match text {
        "true" | "True" | "TRUE" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" | "y" | "Y" => Some(true),
        "false" | "False" | "FALSE" | "no" | "No" | "NO" | "off" | "Off" | "OFF" | "n" | "N" => Some(false),
        _ => None,
    }
}

/// Whether the node's value is hidden by a template, a variable such as `$HOST`, or a redaction.
pub(super) fn is_unknown(node: &Node) -> bool {
    node.is_template || node.text().is_some_and(|text| text.contains('$') || paste::is_redacted(text))
}

const fn expected_format(kind: ValueKind) -> &'static str {
    match kind {
        ValueKind::Bool => "true or false",
        ValueKind::Count { .. } => "a whole number",
        ValueKind::Span { .. } => "a duration with its unit, such as 15s or 1m30s",
        ValueKind::Text => "a text",
        ValueKind::List => "a list, such as [\"…\"]",
        ValueKind::Store => "memberlist, consul, etcd, inmemory or multi",
    }
}

impl fmt::Display for ConfigValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.write_str("?"),
            Self::Bool(value) => value.fmt(f),
            Self::Int(value) => value.fmt(f),
            Self::Span(value) => f.write_str(&duration::format(*value)),
            Self::Text(text) if text.is_empty() => f.write_str("\"\""),
            Self::Text(text) => f.write_str(&display_value(text)),
            Self::List(items) => {
                let items: Vec<_> = items.iter().map(|item| without_password(item)).collect();
                write!(f, "[{}]", ellipsize(&items.join(", "), MAX_DISPLAY_CHARS))
            }
        }
    }
}

/// Removes credentials from a value as soon as it is parsed, because a password can't be recognised after
/// rules have split or quoted the value.
fn strip_credentials_on_parse(text: &str) -> String {
    if redact(text) == text { text.to_owned() } else { without_password(text) }
}

/// Prepares a value for a message: removes credentials from addresses, and truncates it.
pub(super) fn display_value(text: &str) -> String {
    ellipsize(&without_password(text), MAX_DISPLAY_CHARS)
}

/// Removes the user name and password from an address, which may lack a scheme.
pub fn without_password(text: &str) -> String {
    let Some(at_sign) = text.rfind('@') else { return redact(text).into_owned() };
    let start = text[..at_sign].find("://").map_or(0, |scheme_end| scheme_end + 3);
    format!("{}…{}", &text[..start], redact(&text[at_sign..]))
}
