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

/// Takes the blocks of a report. Each gets a blank line before it, unless it continues a list.
#[doc(hidden)]
pub trait DocumentWriter: Default {
    fn add_prose(&mut self, role: BlockRole, spans: &[(Style, &str)]);

    fn add_listing(&mut self, language: &'static str, text: &str);

    fn add_table(&mut self, table: Table);

    /// Adds nothing for an empty text.
    fn add_paragraph(&mut self, text: &str) {
        if !text.is_empty() {
            self.add_prose(BlockRole::Plain, &[(Style::Plain, text)]);
        }
    }

    /// A paragraph whose first words are emphasised.
    fn add_lead(&mut self, role: BlockRole, style: Style, lead: &str, text: &str) {
        self.add_prose(role, &[(style, lead), (Style::Plain, " "), (Style::Plain, text)]);
    }

    fn add_heading(&mut self, text: &str) {
        self.add_prose(BlockRole::Heading, &[(Style::Plain, text)]);
    }

    /// A sentence that begins with `text`, and ends with a choice of links. Each has a title and an address.
    fn add_links(&mut self, text: &str, links: &[(&str, &str)]) {
        let mut spans = vec![(Style::Plain, text); 1 + 3 * links.len()];
        for (index, (link, (title, address))) in spans[1..].chunks_exact_mut(3).zip(links).enumerate() {
            link[0].1 = title;
            link[1].1 = address;
            link[2].1 = if index + 1 < links.len() { " or " } else { "." };
        }
        self.add_prose(BlockRole::Links, &spans);
    }
}

impl DocumentWriter for Document {
    fn add_prose(&mut self, role: BlockRole, spans: &[(Style, &str)]) {
        let prefix = if role == BlockRole::ListItem { vec![Style::Plain.span(BULLET)] } else { Vec::new() };
        let text = spans.iter().map(|(style, words)| style.span(*words)).collect();
        self.push_apart(role, Block::Prose { prefix, text });
    }

    fn add_listing(&mut self, language: &'static str, text: &str) {
        self.push_apart(BlockRole::Listing(language), Block::Verbatim(format!("{text}\n")));
    }

    fn add_table(&mut self, table: Table) {
        let text = table.to_text();
        self.push_apart(BlockRole::Table(table), Block::Verbatim(text));
    }
}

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

    /// Adds an item of a list right below the block before.
    #[doc(hidden)]
    pub fn add_to_list(&mut self, text: &str) {
        let block =
            Block::Prose { prefix: vec![Style::Plain.span(BULLET)], text: vec![Style::Plain.span(text)] };
        self.push(BlockRole::ListItem, block);
    }

    #[doc(hidden)]
    pub fn to_markdown(&self) -> String {
        let mut markdown = Markdown::default();
        for (block, role) in self.blocks_with_roles() {
            match (block, role) {
                (_, BlockRole::Table(table)) => table.write_markdown(&mut markdown.text),
                (Block::Prose { text, .. }, _) => {
                    let spans: Vec<_> = text.iter().map(|span| (span.style, &*span.text)).collect();
                    markdown.write_prose(role, &spans);
                }
                (Block::Verbatim(text), BlockRole::Listing(language)) => {
                    markdown.write_listing(language, text.strip_suffix('\n').unwrap_or(text));
                }
                (Block::Verbatim(text), _) => markdown.text += text,
                (Block::Command { command, .. }, _) => markdown.write_listing("sh", command),
                (Block::Diff(diff), _) => markdown.write_listing("diff", diff.trim_end_matches('\n')),
            }
        }
        markdown.text
    }
}

/// A report as Markdown. A WASM module writes to this directly, which keeps `Document` out of it.
///
/// Nothing is escaped, so this is for our own words, in which text between backticks is code.
#[doc(hidden)]
#[derive(Debug, Default)]
pub struct Markdown {
    pub text: String,
    is_in_list: bool,
}

// Inlined, so that a WASM module optimises them for size.
impl Markdown {
    #[inline]
    fn write(&mut self, parts: &[&str]) {
        for part in parts {
            self.text += part;
        }
    }

    #[inline]
    fn begin_block(&mut self, is_list_item: bool) {
        let continues_list = self.is_in_list && is_list_item;
        if !self.text.is_empty() && !continues_list {
            self.write(&["\n"]);
        }
        self.is_in_list = is_list_item;
    }

    #[inline]
    fn write_listing(&mut self, language: &str, text: &str) {
        self.write(&["```", language, "\n", text, "\n```\n"]);
    }

    #[inline]
    fn write_prose(&mut self, role: &BlockRole, spans: &[(Style, &str)]) {
        self.write(&[match role {
            BlockRole::Heading => "## ",
            BlockRole::Subheading => "### ",
            BlockRole::ListItem => "- ",
            BlockRole::Task => "- [ ] ",
            _ => "",
        }]);
        for (index, (style, text)) in spans.iter().enumerate() {
            let (before, after) = match (style, role, index % 3) {
                (_, BlockRole::Links, 1) => ("[", "]"),
                (_, BlockRole::Links, 2) => ("(", ")"),
                (Style::Plain, ..) => ("", ""),
                (Style::Faint, ..) => ("*", "*"),
                (Style::Code, ..) => ("`", "`"),
                (Style::Strong | Style::Good | Style::Warning | Style::Bad, ..) => ("**", "**"),
            };
            self.write(&[before, text, after]);
        }
        self.write(&["\n"]);
    }
}

impl DocumentWriter for Markdown {
    #[inline]
    fn add_prose(&mut self, role: BlockRole, spans: &[(Style, &str)]) {
        self.begin_block(matches!(role, BlockRole::ListItem));
        self.write_prose(&role, spans);
    }

    #[inline]
    fn add_listing(&mut self, language: &'static str, text: &str) {
        self.begin_block(false);
        self.write_listing(language, text);
    }

    #[inline]
    fn add_table(&mut self, table: Table) {
        self.begin_block(false);
        table.write_markdown(&mut self.text);
    }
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

    fn write_sample<W: DocumentWriter>() -> W {
        let mut writer = W::default();
        writer.add_heading("Costs");
        writer.add_lead(BlockRole::ListItem, Style::Strong, "Time.", "An hour");
        writer.add_lead(BlockRole::ListItem, Style::Faint, "Why?", "A wait");
        writer.add_listing("sh", "ls");
        writer.add_table(Table::new(&["Now"]));
        writer.add_links("See ", &[("a", "a.html"), ("b", "b.html")]);
        writer
    }

    #[test]
    fn markdown_is_the_same_with_and_without_a_document() {
        let expected = "## Costs\n\n- **Time.** An hour\n- *Why?* A wait\n\n```sh\nls\n```\n\n| Now |\n| --- |\n\n\
                        See [a](a.html) or [b](b.html).\n";
        assert_eq!(write_sample::<Markdown>().text, expected);
        assert_eq!(write_sample::<Document>().to_markdown(), expected);
    }
}
