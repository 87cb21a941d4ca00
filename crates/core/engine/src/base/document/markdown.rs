//! Writes a document as Markdown.

use super::{Block, BlockRole, Document, DocumentWriter, Inline, Span, Style};
use crate::base::markdown::{TextSpan, code_block, escape, inline_code, parse_spans};
use crate::base::table::{Table, TableCell};

/// A report as Markdown. A WASM module can write to this directly, which keeps `Document` out of it.
#[derive(Debug, Default)]
pub struct Markdown {
    pub text: String,
    is_in_list: bool,
}

impl Document {
    pub fn to_markdown(&self) -> String {
        let mut markdown = Markdown::default();
        for block in &self.blocks {
            match block {
                Block::Prose { role: BlockRole::FoldStart, text, .. } => {
                    markdown.write_fold_start(&text.iter().map(Inline::to_span).collect::<Vec<_>>());
                }
                Block::Prose { role, text, .. } => markdown.write_prose(role, text),
                Block::Command { command, .. } => markdown.write_listing("sh", command),
                Block::Diff(diff) => markdown.write_listing("diff", diff),
                Block::Verbatim(text) => markdown.write(&[text]),
                Block::Listing { language, text } => markdown.write_listing(language, text),
                Block::Table(table) => markdown.write_table(table),
                Block::FoldEnd => markdown.write(&["\n</details>\n"]),
            }
        }
        markdown.text
    }
}

impl DocumentWriter for Markdown {
    #[inline]
    fn add_prose(&mut self, role: BlockRole, inlines: &[Inline]) {
        self.begin_block(role.is_list_item());
        self.write_prose(&role, inlines);
    }

    #[inline]
    fn add_listing(&mut self, language: &'static str, text: &str) {
        self.begin_block(false);
        self.write_listing(language, text);
    }

    #[inline]
    fn add_table(&mut self, table: Table) {
        self.begin_block(false);
        self.write_table(&table);
    }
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
        self.write(&[&code_block(text, language)]);
    }

    /// The summary is inside HTML, where a backslash escapes nothing.
    fn write_fold_start(&mut self, summary: &[Span]) {
        self.write(&["<details><summary>"]);
        for character in summary.iter().flat_map(|span| span.text.chars()) {
            match character {
                '&' => self.write(&["&amp;"]),
                '<' => self.write(&["&lt;"]),
                '>' => self.write(&["&gt;"]),
                '"' => self.write(&["&quot;"]),
                '\n' | '\r' => self.write(&[" "]),
                _ => self.text.push(character),
            }
        }
        self.write(&["</summary>\n"]);
    }

    #[inline]
    fn write_prose(&mut self, role: &BlockRole, inlines: &[Inline]) {
        let marker = match role {
            BlockRole::Title => "# ",
            BlockRole::Heading => "## ",
            BlockRole::Subheading => "### ",
            BlockRole::Caution => "> ",
            BlockRole::ListItem => "- ",
            BlockRole::NumberedItem(number) => &format!("{number}. "),
            BlockRole::Task => "- [ ] ",
            _ => "",
        };
        self.write(&[marker]);
        for inline in inlines {
            self.write_inline(inline);
        }
        self.write(&["\n"]);
    }

    #[inline]
    fn write_inline(&mut self, inline: &Inline) {
        match inline {
            Inline::Link { title, address } => self.write(&["[", title, "](", address, ")"]),
            Inline::Literal(Span { style: Style::Code, text }) => self.write(&[&inline_code(text)]),
            Inline::Literal(Span { style, text }) => {
                self.write(&[emphasis(*style), &escape(text), emphasis(*style)]);
            }
            Inline::Words(Span { style: Style::Code, text }) => self.write(&["`", text, "`"]),
            Inline::Words(Span { style, text }) => {
                self.write(&[emphasis(*style)]);
                self.write_sentences(text);
                self.write(&[emphasis(*style)]);
            }
        }
    }

    /// People also read this as it is, in a pipe. So it only escapes what could start a tag, a link or a block.
    #[inline]
    fn write_sentences(&mut self, text: &str) {
        for span in parse_spans(&text.replace(['\n', '\r'], " ")) {
            match span {
                TextSpan::Code(code) => self.write(&["`", code, "`"]),
                TextSpan::Words(words) => self.write_words(words),
            }
        }
    }

    #[inline]
    fn write_words(&mut self, words: &str) {
        let mut characters = words.chars().peekable();
        while let Some(character) = characters.next() {
            match (character, characters.peek()) {
                ('<', Some(' ' | '\u{a0}' | '\u{202f}')) => self.text.push(character),
                ('<', _) => self.write(&["&lt;"]),
                ('\\' | '`', _) | (']', Some('(' | ':') | None) => {
                    self.text.push('\\');
                    self.text.push(character);
                }
                _ => self.text.push(character),
            }
        }
    }

    #[inline]
    fn write_table(&mut self, table: &Table) {
        let widths = table.column_widths(|cell| cell.text.chars().count());
        for (index, row) in table.rows.iter().enumerate() {
            self.write_row(table, &widths, Some(row));
            if index == 0 {
                self.write_row(table, &widths, None);
            }
        }
    }

    /// Without cells, it is the rule below the headings.
    #[inline]
    fn write_row(&mut self, table: &Table, widths: &[usize], cells: Option<&[TableCell]>) {
        for (column, width) in widths.iter().enumerate() {
            let rule = if table.has_numbers && column > 0 { "---:" } else { "---" };
            self.write(&["| "]);
            let start = self.text.len();
            match cells.map(|cells| cells.get(column)) {
                None => self.write(&[rule]),
                Some(Some(cell)) if cell.inlines.is_empty() => self.write_cell(&[Inline::words(&cell.text)]),
                Some(Some(cell)) => self.write_cell(&cell.inlines),
                Some(None) => {}
            }

            let written = self.text[start..].chars().count();
            let padding = if table.is_compact {
                usize::from(written > 0)
            } else {
                1 + rule.len().max(*width).saturating_sub(written)
            };
            for _ in 0..padding {
                self.text.push(' ');
            }
        }
        self.write(&["|\n"]);
    }

    /// A bare `|` ends the cell, even inside code or a link.
    #[inline]
    fn write_cell(&mut self, inlines: &[Inline]) {
        for inline in inlines {
            let start = self.text.len();
            self.write_inline(inline);

            let is_escaped = matches!(inline, Inline::Literal(span) if span.style != Style::Code);
            if !is_escaped {
                let written = self.text.split_off(start);
                self.write(&[&written.replace('|', "\\|")]);
            }
        }
    }
}

#[inline]
const fn emphasis(style: Style) -> &'static str {
    match style {
        Style::Plain | Style::Code => "",
        Style::Faint => "*",
        Style::Strong | Style::Good | Style::Warning | Style::Bad => "**",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write_sample<W: DocumentWriter>() -> W {
        let mut writer = W::default();
        writer.add_heading("Costs");
        writer.add_lead(BlockRole::ListItem, Style::Strong, "Time.", "An hour");
        writer.add_lead(BlockRole::ListItem, Style::Faint, "Why?", "A wait");
        writer.add_listing("sh", "ls");
        writer.add_table(Table::new(&["Now"]));
        writer.add_links("See ", &[("a", "a.html"), ("b", "b.html")]);
        writer.add_literal(BlockRole::NumberedItem(1), "a_b");
        writer.add_literal(BlockRole::NumberedItem(2), "c");
        writer
    }

    fn write_inline(inline: Inline) -> String {
        let mut markdown = Markdown::default();
        markdown.write_inline(&inline);
        markdown.text
    }

    #[test]
    fn markdown_is_the_same_with_and_without_a_document() {
        let expected = "## Costs\n\n- **Time.** An hour\n- *Why?* A wait\n\n```sh\nls\n```\n\n| Now |\n| --- |\n\n\
                        See [a](a.html) or [b](b.html).\n\n1. a\\_b\n2. c\n";
        assert_eq!(write_sample::<Markdown>().text, expected);
        assert_eq!(write_sample::<Document>().to_markdown(), expected);
    }

    #[test]
    fn log_text_is_escaped_for_tickets() {
        let code = |text| write_inline(Inline::literal_code(text));
        let literal = |text| write_inline(Inline::literal(text));

        assert_eq!(code("a `b` ``c`` <script>"), "``` a `b` ``c`` <script> ```");
        assert_eq!(code("x\ny"), "` x y `");
        assert_eq!(literal("<img> [a](b) @team"), "\\<img\\> \\[a\\](b) @\u{200b}team");
        assert!(!literal("see http://evil").contains("http://"));
    }

    #[test]
    fn a_name_in_our_sentence_becomes_no_tag_bracketed_link_or_block() {
        let words = |text| write_inline(Inline::words(text));

        assert_eq!(words("<1@a.b>"), "&lt;1@a.b>");
        assert_eq!(words("Read <i>/[a](b)\n# c"), "Read &lt;i>/[a\\](b) # c");
        assert_eq!(words("\\`<i>` and ```<i>``"), "\\\\`<i>` and `<i>`\\`");
    }

    #[test]
    fn our_code_keys_and_comparisons_stay_as_they_are() {
        let text = "Set flush_on_shutdown, run `ls <dir>`, and lose < 1 % of configs[0].";
        assert_eq!(write_inline(Inline::words(text)), text);
    }

    #[test]
    fn a_bar_in_words_code_or_a_link_stays_in_its_cell() {
        let mut table = Table::compact(&["a|b", "`c|d`"]);
        table.add_row([vec![Inline::literal_code("e|f")], vec![Inline::link("g|h", "i.html")]]);
        let mut markdown = Markdown::default();
        markdown.add_table(table);

        assert_eq!(markdown.text, "| a\\|b | `c\\|d` |\n| --- | --- |\n| ` e\\|f ` | [g\\|h](i.html) |\n");
    }

    #[test]
    fn no_text_ends_its_listing_its_cell_or_its_fold() {
        let mut table = Table::compact(&["", "Value"]);
        table.add_row([vec![Inline::literal("a|b")], vec![Inline::link("c", "c.html")]]);
        let mut content = Document::default();
        content.add_listing("diff", " ```\n");
        content.add_table(table);
        let mut document = Document::default();
        document.add_fold("</summary>\n", content);

        assert_eq!(
            document.to_markdown(),
            "<details><summary>&lt;/summary&gt; </summary>\n\n````diff\n ```\n````\n\n\
             | | Value |\n| --- | --- |\n| a\\|b | [c](c.html) |\n\n</details>\n"
        );
    }
}
