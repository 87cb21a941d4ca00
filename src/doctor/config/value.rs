//! Typed configuration values: parses them from YAML as Loki would, and formats them without credentials.

use std::fmt;
use std::time::Duration;

use super::syntax::paste;
use super::syntax::yaml::{Node, YamlTree};
use crate::base::go::duration;
use crate::base::redact::redact;
use crate::base::text::ellipsize;
use crate::dskit::settings::{Setting, ValueKind};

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
    pub(crate) fn as_bool(&self) -> Option<bool> {
        match self {
            Self::Bool(value) => Some(*value),
            _ => None,
        }
    }

    pub(crate) fn as_int(&self) -> Option<i64> {
        match self {
            Self::Int(value) => Some(*value),
            _ => None,
        }
    }

    pub(crate) fn as_duration(&self) -> Option<Duration> {
        match self {
            Self::Span(value) => Some(*value),
            _ => None,
        }
    }

    pub(crate) fn as_text(&self) -> Option<&str> {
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
        let text = setting.default;
        match setting.kind {
            ValueKind::List => Self::from_comma_list(text),
            kind => Self::from_text(kind, text).unwrap_or(Self::Unknown),
        }
    }

    pub(super) fn from_comma_list(text: &str) -> Self {
        Self::List(text.split(',').filter(|item| !item.is_empty()).map(strip_credentials_on_parse).collect())
    }

    /// Parses a YAML node as the given kind of value. If Loki would reject the node, the error describes the
    /// expected format.
    pub(super) fn from_node(kind: ValueKind, tree: &YamlTree, node: &Node) -> Result<Self, &'static str> {
        if is_unknown(node) {
            return Ok(Self::Unknown);
        }
        if let ValueKind::List = kind {
            if !node.items().is_empty() || node.text().is_none() && !node.is_map() {
                let mut items = Vec::new();
                for item in node.items() {
                    let node = tree.node(item.node);
                    match node.text() {
                        _ if is_unknown(node) => return Ok(Self::Unknown),
                        Some(text) => items.push(strip_credentials_on_parse(text)),
                        None => return Err("a list of words"),
                    }
                }
                return Ok(Self::List(items));
            }
            return Err("a list, such as [\"…\"]");
        }
        match node.text() {
            Some(text) => Self::from_text(kind, text),
            None => Err(expected_format(kind)),
        }
    }

    fn from_text(kind: ValueKind, text: &str) -> Result<Self, &'static str> {
        let value = match kind {
            ValueKind::Bool => parse_bool(text).map(Self::Bool),
            ValueKind::Count { .. } => text.replace('_', "").parse().ok().map(Self::Int),
            ValueKind::Span { .. } => duration::parse(text).ok().map(Self::Span),
            ValueKind::Text | ValueKind::Store | ValueKind::List => {
                Some(Self::Text(strip_credentials_on_parse(text)))
            }
        };
        value.ok_or(expected_format(kind))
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

/// Whether the node's value is hidden by a template or a redaction.
fn is_unknown(node: &Node) -> bool {
    node.is_template || node.text().is_some_and(paste::is_redacted)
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
