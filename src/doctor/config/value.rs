use std::fmt;
use std::time::Duration;

use super::syntax::paste;
use super::syntax::yaml::{Node, Tree};
use crate::base::go::duration;
use crate::base::redact::redact;
use crate::dskit::settings::{Kind, Setting};

/// Maximum length of a value in messages.
const SHOWN: usize = 80;

/// A value as Loki would read it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Value {
    /// Unknown until Loki runs: a template, a flag of each pod, or something unreadable.
    Unknown,
    /// `true` or `false`.
    Bool(bool),
    Int(i64),
    /// A duration.
    Span(Duration),
    Text(String),
    /// A list of strings.
    List(Vec<String>),
}

impl Value {
    pub(super) fn as_bool(&self) -> Option<bool> {
        match self {
            Self::Bool(value) => Some(*value),
            _ => None,
        }
    }

    pub(super) fn as_int(&self) -> Option<i64> {
        match self {
            Self::Int(value) => Some(*value),
            _ => None,
        }
    }

    pub(super) fn as_span(&self) -> Option<Duration> {
        match self {
            Self::Span(value) => Some(*value),
            _ => None,
        }
    }

    pub(super) fn as_text(&self) -> Option<&str> {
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

    /// Whether it is an empty text or list.
    pub(super) fn is_empty(&self) -> bool {
        match self {
            Self::Text(text) => text.is_empty(),
            Self::List(items) => items.is_empty(),
            _ => false,
        }
    }

    /// A default as the table of settings has it.
    pub(super) fn of_default(setting: &Setting) -> Self {
        let text = setting.default;
        match setting.kind {
            Kind::List => {
                Self::List(text.split(',').filter(|item| !item.is_empty()).map(Into::into).collect())
            }
            kind => Self::of_text(kind, text).unwrap_or(Self::Unknown),
        }
    }

    /// Reads a node as this kind of value, or explains why Loki would reject it.
    pub(super) fn of_node(kind: Kind, tree: &Tree, node: &Node) -> Result<Self, &'static str> {
        if is_unknown(node) {
            return Ok(Self::Unknown);
        }
        if let Kind::List = kind {
            if !node.items().is_empty() || node.text().is_none() && !node.is_map() {
                let mut items = Vec::new();
                for item in node.items() {
                    let node = tree.node(item.node);
                    match node.text() {
                        _ if is_unknown(node) => return Ok(Self::Unknown),
                        Some(text) => items.push(without_credentials(text)),
                        None => return Err("a list of words"),
                    }
                }
                return Ok(Self::List(items));
            }
            return Err("a list, such as [\"…\"]");
        }
        match node.text() {
            Some(text) => Self::of_text(kind, text),
            None => Err(wanted(kind)),
        }
    }

    fn of_text(kind: Kind, text: &str) -> Result<Self, &'static str> {
        let value = match kind {
            Kind::Bool => match text {
                "true" | "True" | "TRUE" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" | "y" | "Y" => {
                    Some(Self::Bool(true))
                }
                "false" | "False" | "FALSE" | "no" | "No" | "NO" | "off" | "Off" | "OFF" | "n" | "N" => {
                    Some(Self::Bool(false))
                }
                _ => None,
            },
            Kind::Count { .. } => text.replace('_', "").parse().ok().map(Self::Int),
            Kind::Span { .. } => duration::parse(text).ok().map(Self::Span),
            Kind::Text | Kind::Store | Kind::List => Some(Self::Text(without_credentials(text))),
        };
        value.ok_or(wanted(kind))
    }
}

/// The boolean that an unquoted word stands for: `true`, `True`, `yes`.
pub(super) fn truth(word: &str) -> Option<bool> {
    Value::of_text(Kind::Bool, word).ok()?.as_bool()
}

/// Whether the text does not show the value: it is a template, or was taken out.
fn is_unknown(node: &Node) -> bool {
    node.is_template || node.text().is_some_and(paste::is_redacted)
}

const fn wanted(kind: Kind) -> &'static str {
    match kind {
        Kind::Bool => "true or false",
        Kind::Count { .. } => "a whole number",
        Kind::Span { .. } => "a duration with its unit, such as 15s or 1m30s",
        Kind::Text => "a text",
        Kind::List => "a list, such as [\"…\"]",
        Kind::Store => "memberlist, consul, etcd, inmemory or multi",
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.write_str("?"),
            Self::Bool(value) => value.fmt(f),
            Self::Int(value) => value.fmt(f),
            Self::Span(value) => f.write_str(&duration::format(*value)),
            Self::Text(text) if text.is_empty() => f.write_str("\"\""),
            Self::Text(text) => f.write_str(&shown(text)),
            Self::List(items) => {
                let items = Vec::from_iter(items.iter().map(|item| without_password(item)));
                write!(f, "[{}]", cut(&items.join(", ")))
            }
        }
    }
}

/// Rules split and quote values, after which a password can no longer be recognised.
fn without_credentials(text: &str) -> String {
    if redact(text) == text { text.to_owned() } else { without_password(text) }
}

/// The start of a value, without user names and passwords in addresses.
pub(super) fn shown(text: &str) -> String {
    cut(&without_password(text))
}

fn cut(text: &str) -> String {
    match text.chars().count() {
        0..=SHOWN => text.to_owned(),
        _ => text.chars().take(SHOWN).chain(['…']).collect(),
    }
}

/// A value without the user name and password of an address, which may lack a scheme.
pub fn without_password(text: &str) -> String {
    let Some(at) = text.rfind('@') else { return redact(text).into_owned() };
    let start = text[..at].find("://").map_or(0, |scheme| scheme + 3);
    format!("{}…{}", &text[..start], redact(&text[at..]))
}
