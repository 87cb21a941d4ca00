//! A report for a terminal or for Markdown, as blocks that say what may be wrapped and what is emphasised.

use std::fmt;

use super::table::Table;

const BULLET: &str = "• ";

/// A report. `Display` gives it without colour, and with each paragraph on one line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Document {
    blocks: Vec<Block>,
    /// One for each block.
    roles: Vec<BlockRole>,
}

/// What a block is, beyond what the released `Block` can say.
#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BlockRole {
    Plain,
    Heading,
    Subheading,
    ListItem,
    /// Something to tick off.
    Task,
    /// After the first span, each three are a link's title, its address and the words after it.
    Links,
    /// Lines to copy, in this language.
    Listing(&'static str),
    /// Its block has it as plain text.
    Table(Table),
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
        self.roles.extend(other.roles);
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
        self.push(BlockRole::Plain, Block::Prose { prefix: prefix.into(), text: text.into() });
    }

    pub fn command(&mut self, indent: usize, command: impl Into<String>) {
        self.push(BlockRole::Plain, Block::Command { indent, command: command.into() });
    }

    pub fn diff(&mut self, diff: impl Into<String>) {
        self.push(BlockRole::Plain, Block::Diff(diff.into()));
    }

    /// Adds `text` as it is, without a line break of its own.
    pub fn verbatim(&mut self, text: impl Into<String>) {
        self.push(BlockRole::Plain, Block::Verbatim(text.into()));
    }
}

/// The `add_` methods put a blank line before their block, unless it continues a list.
impl Document {
    fn push(&mut self, role: BlockRole, block: Block) {
        self.blocks.push(block);
        self.roles.push(role);
    }

    fn push_apart(&mut self, role: BlockRole, block: Block) {
        match (self.roles.last(), &role) {
            (None, _) | (Some(BlockRole::ListItem), BlockRole::ListItem) => {}
            _ => self.blank_line(),
        }
        self.push(role, block);
    }

    #[doc(hidden)]
    pub fn blocks_with_roles(&self) -> impl Iterator<Item = (&Block, &BlockRole)> {
        self.blocks.iter().zip(&self.roles)
    }

    #[doc(hidden)]
    pub fn add_prose(&mut self, role: BlockRole, spans: &[(Style, &str)]) {
        let mut prefix = Vec::new();
        if matches!(role, BlockRole::ListItem) {
            prefix.push(Style::Plain.span(BULLET));
        }
        let mut text = Vec::new();
        for (style, words) in spans {
            text.push(style.span(*words));
        }
        self.push_apart(role, Block::Prose { prefix, text });
    }

    /// Adds nothing for an empty text.
    #[doc(hidden)]
    pub fn add_paragraph(&mut self, text: &str) {
        if !text.is_empty() {
            self.add_prose(BlockRole::Plain, &[(Style::Plain, text)]);
        }
    }

    /// Adds an item of a list right below the block before.
    #[doc(hidden)]
    pub fn add_to_list(&mut self, text: &str) {
        let block =
            Block::Prose { prefix: vec![Style::Plain.span(BULLET)], text: vec![Style::Plain.span(text)] };
        self.push(BlockRole::ListItem, block);
    }

    /// A paragraph whose first words are emphasised.
    #[doc(hidden)]
    pub fn add_lead(&mut self, role: BlockRole, style: Style, lead: &str, text: &str) {
        self.add_prose(role, &[(style, lead), (Style::Plain, " "), (Style::Plain, text)]);
    }

    #[doc(hidden)]
    pub fn add_heading(&mut self, text: &str) {
        self.add_prose(BlockRole::Heading, &[(Style::Plain, text)]);
    }

    /// A sentence that begins with `text`, and ends with a choice of links. Each has a title and an address.
    #[doc(hidden)]
    pub fn add_links(&mut self, text: &str, links: &[(&str, &str)]) {
        let mut spans = vec![(Style::Plain, text)];
        for (index, (title, address)) in links.iter().enumerate() {
            spans.push((Style::Plain, title));
            spans.push((Style::Plain, address));
            spans.push((Style::Plain, if index + 1 < links.len() { " or " } else { "." }));
        }
        self.add_prose(BlockRole::Links, &spans);
    }

    #[doc(hidden)]
    pub fn add_listing(&mut self, language: &'static str, text: &str) {
        self.push_apart(BlockRole::Listing(language), Block::Verbatim(format!("{text}\n")));
    }

    #[doc(hidden)]
    pub fn add_table(&mut self, table: Table) {
        let text = table.to_text();
        self.push_apart(BlockRole::Table(table), Block::Verbatim(text));
    }

    /// Nothing is escaped, so this is for our own words, in which text between backticks is code.
    #[doc(hidden)]
    pub fn to_markdown(&self) -> String {
        let mut markdown = String::new();
        for (block, role) in self.blocks_with_roles() {
            match (block, role) {
                (_, BlockRole::Table(table)) => table.write_markdown(&mut markdown),
                (Block::Prose { text, .. }, _) => write_prose(&mut markdown, role, text),
                (Block::Verbatim(text), BlockRole::Listing(language)) => {
                    markdown += &format!("```{language}\n{text}```\n");
                }
                (Block::Verbatim(text), _) => markdown += text,
                (Block::Command { command, .. }, _) => markdown += &format!("```sh\n{command}\n```\n"),
                (Block::Diff(diff), _) => markdown += &format!("```diff\n{diff}```\n"),
            }
        }
        markdown
    }
}

fn write_prose(markdown: &mut String, role: &BlockRole, spans: &[Span]) {
    *markdown += match role {
        BlockRole::Heading => "## ",
        BlockRole::Subheading => "### ",
        BlockRole::ListItem => "- ",
        BlockRole::Task => "- [ ] ",
        _ => "",
    };
    for (index, Span { style, text }) in spans.iter().enumerate() {
        let (before, after) = match (style, role, index % 3) {
            (_, BlockRole::Links, 1) => ("[", "]"),
            (_, BlockRole::Links, 2) => ("(", ")"),
            (Style::Plain, ..) => ("", ""),
            (Style::Faint, ..) => ("*", "*"),
            (Style::Code, ..) => ("`", "`"),
            (Style::Strong | Style::Good | Style::Warning | Style::Bad, ..) => ("**", "**"),
        };
        *markdown += before;
        *markdown += text;
        *markdown += after;
    }
    *markdown += "\n";
}

impl From<String> for Document {
    fn from(text: String) -> Self {
        Self { blocks: vec![Block::Verbatim(text)], roles: vec![BlockRole::Plain] }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::table::Mark;

    #[test]
    fn a_table_is_verbatim_text_for_released_readers_and_a_table_in_markdown() {
        let mut table = Table::new(&["Event", "Lines"]);
        table.add_row(["A crash".into(), Mark::Bad.cell("Lost")]);
        let mut document = Document::default();
        document.add_table(table);

        assert_eq!(document.blocks(), [Block::Verbatim("Event    Lines\nA crash  × Lost\n".into())]);
        assert_eq!(document.to_markdown(), "| Event   | Lines |\n| ---     | ---   |\n| A crash | Lost  |\n");
    }

    #[test]
    fn markdown_has_blank_lines_between_blocks_but_not_within_a_list() {
        let mut document = Document::default();
        document.add_heading("Costs");
        document.add_lead(BlockRole::ListItem, Style::Strong, "Time.", "An hour");
        document.add_lead(BlockRole::ListItem, Style::Faint, "Why?", "A wait");
        document.add_listing("sh", "ls");
        document.add_links("See ", &[("a", "a.html"), ("b", "b.html")]);

        assert_eq!(
            document.to_markdown(),
            "## Costs\n\n- **Time.** An hour\n- *Why?* A wait\n\n```sh\nls\n```\n\nSee [a](a.html) or [b](b.html).\n"
        );
    }
}
