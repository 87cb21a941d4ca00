//! A report for a terminal or for Markdown, as blocks that say what may be wrapped and what is emphasised.

mod inline;
mod markdown;

use std::fmt;

pub use self::{inline::Inline, markdown::Markdown};
use super::table::Table;

const BULLET: &str = "• ";

/// A report. `Display` gives it without colour, and with each paragraph on one line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Document {
    blocks: Vec<Block>,
}

/// What a paragraph is for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BlockRole {
    Plain,
    Title,
    Heading,
    Subheading,
    Caution,
    ListItem,
    NumberedItem(usize),
    /// Something to tick off.
    Task,
    /// The summary of the blocks up to [`Block::FoldEnd`]. Markdown hides those until the reader opens them.
    FoldStart,
}

impl BlockRole {
    const fn is_list_item(&self) -> bool {
        matches!(self, Self::ListItem | Self::NumberedItem(_))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block {
    /// A paragraph. If it is wrapped, its further lines are indented by the width of `prefix`.
    Prose {
        role: BlockRole,
        prefix: Vec<Span>,
        text: Vec<Inline>,
    },
    /// A shell command, alone on its line so that it can be copied.
    Command {
        indent: usize,
        command: String,
    },
    /// A unified diff.
    Diff(String),
    /// Text whose lines stay as they are, such as a quoted log line or JSON.
    Verbatim(String),
    /// Lines to copy.
    Listing {
        language: &'static str,
        text: String,
    },
    Table(Table),
    FoldEnd,
}

/// A run of text in one style.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    pub style: Style,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    Plain,
    Strong,
    Faint,
    /// A command within a sentence. It is never broken across lines.
    Code,
    Good,
    Warning,
    Bad,
}

impl Style {
    pub fn span(self, text: impl Into<String>) -> Span {
        Span { style: self, text: text.into() }
    }
}

impl Document {
    pub fn blocks(&self) -> &[Block] {
        &self.blocks
    }

    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    pub fn append(&mut self, other: Self) {
        self.blocks.extend(other.blocks);
    }

    pub fn blank_line(&mut self) {
        self.verbatim("\n");
    }

    pub fn heading(&mut self, text: impl Into<String>) {
        self.styled([], [Style::Strong.span(text)]);
    }

    pub fn paragraph(&mut self, text: impl Into<String>) {
        self.styled([], [Style::Plain.span(text)]);
    }

    /// Adds a paragraph that hangs from `prefix`: a label, a number or only spaces.
    pub fn item(&mut self, prefix: impl Into<String>, text: impl Into<String>) {
        self.styled([Style::Plain.span(prefix)], [Style::Plain.span(text)]);
    }

    pub fn styled(&mut self, prefix: impl Into<Vec<Span>>, text: impl Into<Vec<Span>>) {
        self.push_prose(
            BlockRole::Plain,
            prefix.into(),
            text.into().into_iter().map(Inline::Words).collect(),
        );
    }

    pub fn command(&mut self, indent: usize, command: impl Into<String>) {
        self.blocks.push(Block::Command { indent, command: command.into() });
    }

    pub fn diff(&mut self, diff: impl Into<String>) {
        self.blocks.push(Block::Diff(diff.into()));
    }

    /// Adds `text` as it is, without a line break of its own.
    pub fn verbatim(&mut self, text: impl Into<String>) {
        self.blocks.push(Block::Verbatim(text.into()));
    }
}

/// Takes the blocks of a report. Each gets a blank line before it, unless it continues a list.
pub trait DocumentWriter: Default {
    fn add_prose(&mut self, role: BlockRole, inlines: &[Inline]);

    fn add_listing(&mut self, language: &'static str, text: &str);

    fn add_table(&mut self, table: Table);

    /// Adds nothing for an empty text.
    fn add_paragraph(&mut self, text: &str) {
        if !text.is_empty() {
            self.add_prose(BlockRole::Plain, &[Inline::words(text)]);
        }
    }

    /// A block of one `Inline::Literal`. Adds nothing for an empty text.
    fn add_literal(&mut self, role: BlockRole, text: &str) {
        if !text.is_empty() {
            self.add_prose(role, &[Inline::literal(text)]);
        }
    }

    /// Like `add_literal`, after an emphasised label.
    fn add_labelled(&mut self, role: BlockRole, label: &str, text: &str) {
        if !text.is_empty() {
            self.add_prose(role, &Inline::labelled(label, text));
        }
    }

    /// A paragraph whose first words are emphasised.
    fn add_lead(&mut self, role: BlockRole, style: Style, lead: &str, text: &str) {
        self.add_prose(role, &[Inline::styled(style, lead), Inline::words(" "), Inline::words(text)]);
    }

    fn add_heading(&mut self, text: &str) {
        self.add_prose(BlockRole::Heading, &[Inline::words(text)]);
    }

    /// A sentence that begins with `text`, and ends with a choice of links. Each has a title and an address.
    fn add_links(&mut self, text: &str, links: &[(&str, &str)]) {
        let mut inlines = vec![Inline::words(text)];
        for (index, (title, address)) in links.iter().enumerate() {
            inlines.push(Inline::link(title, address));
            inlines.push(Inline::words(if index + 1 < links.len() { " or " } else { "." }));
        }
        self.add_prose(BlockRole::Plain, &inlines);
    }
}

impl DocumentWriter for Document {
    fn add_prose(&mut self, role: BlockRole, inlines: &[Inline]) {
        let prefix = match role {
            BlockRole::ListItem => vec![Style::Plain.span(BULLET)],
            BlockRole::NumberedItem(number) => vec![Style::Plain.span(format!("{number}. "))],
            _ => Vec::new(),
        };
        let is_in_list = matches!(self.blocks.last(), Some(Block::Prose { role, .. }) if role.is_list_item());
        if !(is_in_list && role.is_list_item()) {
            self.set_apart();
        }
        self.push_prose(role, prefix, inlines.to_vec());
    }

    fn add_listing(&mut self, language: &'static str, text: &str) {
        self.set_apart();
        self.blocks.push(Block::Listing { language, text: format!("{text}\n") });
    }

    fn add_table(&mut self, table: Table) {
        self.set_apart();
        self.blocks.push(Block::Table(table));
    }
}

impl Document {
    fn push_prose(&mut self, role: BlockRole, prefix: Vec<Span>, inlines: Vec<Inline>) {
        self.blocks.push(Block::Prose { role, prefix, text: inlines });
    }

    fn set_apart(&mut self) {
        if !self.is_empty() {
            self.blank_line();
        }
    }

    /// Adds an item of a list right below the block before.
    pub fn add_to_list(&mut self, inlines: impl Into<Vec<Inline>>) {
        self.push_prose(BlockRole::ListItem, vec![Style::Plain.span(BULLET)], inlines.into());
    }

    pub fn add_fold(&mut self, summary: &str, content: Self) {
        self.add_prose(BlockRole::FoldStart, &[Inline::literal(summary)]);
        self.blank_line();
        self.append(content);
        self.blocks.push(Block::FoldEnd);
    }
}

impl From<String> for Document {
    fn from(text: String) -> Self {
        let mut document = Self::default();
        document.verbatim(text);
        document
    }
}

impl fmt::Display for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.blocks.iter().try_for_each(|block| match block {
            Block::Prose { prefix, text, .. } => {
                prefix
                    .iter()
                    .cloned()
                    .chain(text.iter().map(Inline::to_span))
                    .try_for_each(|span| f.write_str(&span.text))?;
                writeln!(f)
            }
            Block::Command { indent, command } => writeln!(f, "{:indent$}{command}", ""),
            Block::Diff(text) | Block::Verbatim(text) | Block::Listing { text, .. } => f.write_str(text),
            Block::Table(table) => f.write_str(&table.to_text()),
            Block::FoldEnd => Ok(()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::table::Mark;

    #[test]
    fn a_table_is_aligned_in_text_and_a_table_in_markdown() {
        let mut table = Table::new(&["Event", "Lines"]);
        table.add_row(["A crash".into(), Mark::Bad.cell("Lost")]);
        let mut document = Document::default();
        document.add_table(table);

        assert_eq!(document.to_string(), "Event    Lines\nA crash  × Lost\n");
        assert_eq!(document.to_markdown(), "| Event   | Lines |\n| ---     | ---   |\n| A crash | Lost  |\n");
    }

    #[test]
    fn plain_text_opens_folds_spells_out_links_and_escapes_nothing() {
        let mut content = Document::default();
        content.add_labelled(BlockRole::NumberedItem(1), "Key", "<a_b>");
        content.add_links("See ", &[("this", "a.html")]);
        let mut document = Document::default();
        document.add_fold("More", content);

        assert_eq!(document.to_string(), "More\n\n1. Key: <a_b>\n\nSee this (a.html).\n");
    }
}
