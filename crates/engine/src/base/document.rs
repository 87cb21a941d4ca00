//! Text for a terminal, as blocks that say what may be wrapped and what is emphasised.

use std::fmt;

/// A report. `Display` gives it without colour, and with each paragraph on one line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Document {
    blocks: Vec<Block>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block {
    /// A paragraph. If it is wrapped, its further lines are indented by the width of `prefix`.
    Prose { prefix: Vec<Span>, text: Vec<Span> },
    /// A shell command, alone on its line so that it can be copied.
    Command { indent: usize, command: String },
    /// A unified diff.
    Diff(String),
    /// Text whose lines stay as they are, such as a table, a quoted log line or JSON.
    Verbatim(String),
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
        self.blocks.push(Block::Prose { prefix: prefix.into(), text: text.into() });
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

impl From<String> for Document {
    fn from(text: String) -> Self {
        Self { blocks: vec![Block::Verbatim(text)] }
    }
}

impl fmt::Display for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.blocks.iter().try_for_each(|block| match block {
            Block::Prose { prefix, text } => {
                prefix.iter().chain(text).try_for_each(|span| f.write_str(&span.text))?;
                writeln!(f)
            }
            Block::Command { indent, command } => writeln!(f, "{:indent$}{command}", ""),
            Block::Diff(text) | Block::Verbatim(text) => f.write_str(text),
        })
    }
}
