//! The pieces of a paragraph or of a table's cell.

use super::{Span, Style};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Inline {
    /// Our sentences, in which text between backticks is code. The names in them can't become tags or bracketed links,
    /// but a git host may link a bare address or a mention.
    Words(Span),
    /// Text from the user's files or logs. No character of it has a meaning in Markdown.
    Literal(Span),
    Link {
        title: String,
        address: String,
    },
}

impl Inline {
    pub fn words(text: &str) -> Self {
        Self::styled(Style::Plain, text)
    }

    pub fn styled(style: Style, text: &str) -> Self {
        Self::Words(style.span(text))
    }

    pub fn literal(text: &str) -> Self {
        Self::Literal(Style::Plain.span(text))
    }

    pub fn literal_code(text: &str) -> Self {
        Self::Literal(Style::Code.span(text))
    }

    pub fn link(title: &str, address: &str) -> Self {
        Self::Link { title: title.to_owned(), address: address.to_owned() }
    }

    /// An emphasised label, and a literal text after it.
    pub fn labelled(label: &str, text: &str) -> [Self; 3] {
        [Self::styled(Style::Strong, &format!("{label}:")), Self::words(" "), Self::literal(text)]
    }

    /// As a terminal shows it.
    pub fn to_span(&self) -> Span {
        match self {
            Self::Words(span) | Self::Literal(span) => span.clone(),
            Self::Link { title, address } => Style::Plain.span(format!("{title} ({address})")),
        }
    }
}
