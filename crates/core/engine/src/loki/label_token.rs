//! The tokens of a label string, and how error messages describe them.
//!
//! Models `Item` of Prometheus promql/parser/lex.go, and the grammar's list of keywords that may be metric
//! names.

use crate::base::go::strconv::quote;

/// A token with its kind, byte offset and text.
#[derive(Debug, Clone, Copy)]
pub(super) struct Token<'t> {
    pub(super) kind: TokenKind,
    pub(super) offset: usize,
    pub(super) text: &'t str,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TokenKind {
    End,
    Identifier,
    /// An identifier with a colon.
    MetricIdentifier,
    String,
    Number,
    Duration,
    /// `+`, `==`, `and`, ...
    Operator,
    /// `sum`, ...
    Aggregator,
    /// `by`, ...
    Keyword,
    /// A token that error messages show as plain quoted text: braces, brackets, commas, `=`, and the words
    /// `start`, `end`, `step`, ...
    Plain,
}

impl Token<'_> {
    pub(super) fn is_plain(&self, text: &str) -> bool {
        self.kind == TokenKind::Plain && self.text == text
    }

    /// Whether the token may be the metric name before the braces, as identifiers and most keywords may.
    pub(super) fn is_metric_name(&self) -> bool {
        let word = self.text.to_ascii_lowercase();
        match self.kind {
            TokenKind::Identifier | TokenKind::MetricIdentifier | TokenKind::Aggregator => true,
            TokenKind::Operator => matches!(&*word, "and" | "or" | "unless"),
            TokenKind::Keyword => {
                !matches!(&*word, "bool" | "on" | "ignoring" | "group_left" | "group_right")
            }
            TokenKind::Plain => word.starts_with(|c: char| c.is_ascii_alphabetic()),
            _ => false,
        }
    }

    /// Describes the token for an error message (`Item.desc`).
    pub(super) fn describe(&self) -> String {
        let text = self.text;
        match self.kind {
            TokenKind::End => "end of input".to_owned(),
            TokenKind::Identifier => format!("identifier {}", quote(text)),
            TokenKind::MetricIdentifier => format!("metric identifier {}", quote(text)),
            TokenKind::String => format!("string {}", quote_truncated(text)),
            TokenKind::Number => format!("number {}", quote_truncated(text)),
            TokenKind::Duration => format!("duration {}", quote_truncated(text)),
            TokenKind::Operator => format!("<op:{text}>"),
            TokenKind::Aggregator => format!("<aggr:{text}>"),
            TokenKind::Keyword => format!("<{text}>"),
            TokenKind::Plain => quote_truncated(text),
        }
    }
}

/// Quotes a text. If it is longer than ten bytes, only the first ten characters are quoted, followed by an
/// ellipsis.
fn quote_truncated(text: &str) -> String {
    if text.len() <= 10 {
        return quote(text);
    }
    let end = text.char_indices().nth(10).map_or(text.len(), |(end, _)| end);
    format!("{}...", quote(&text[..end]))
}
