//! Renders a `Document` with colours, and fits it into a terminal.

use std::io::{self, IsTerminal as _};

use anstyle::AnsiColor;
use ringside_engine::base::document::{Block, BlockRole, Document, Inline, Span, Style};
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_engine::base::table::Table;
use terminal_size::{Height, Width, terminal_size_of};
use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

use super::escape::{sanitize, sanitize_diff};
use super::table;

/// Longer lines are hard to read, however wide the terminal is.
pub(super) const MAX_WIDTH: usize = 100;
/// For terminals that don't report their size.
pub(super) const DEFAULT_WIDTH: usize = 80;

/// Stands for a space at which a line must not break. `sanitize` escapes it, so no input contains one.
const NO_BREAK: &str = "\u{a0}";

#[derive(Clone, Copy)]
pub(super) struct Layout {
    pub(super) has_colour: bool,
    /// `None` leaves each paragraph on one line, for grep and for files.
    pub(super) width: Option<usize>,
}

impl Layout {
    pub(super) fn of_stdout() -> Self {
        let stdout = io::stdout();
        Self::new(anstream::AutoStream::choice(&stdout), stdout.is_terminal(), terminal_size_of(&stdout))
    }

    /// Logs of jobs get no colour there, whatever `--color` says.
    pub(super) fn of_stderr() -> Self {
        let stderr = io::stderr();
        let colour = if stderr.is_terminal() {
            anstream::AutoStream::choice(&stderr)
        } else {
            anstream::ColorChoice::Never
        };
        Self::new(colour, stderr.is_terminal(), terminal_size_of(&stderr))
    }

    fn new(colour: anstream::ColorChoice, is_terminal: bool, size: Option<(Width, Height)>) -> Self {
        let columns = size.map_or(DEFAULT_WIDTH, |(Width(width), _)| width.into());
        Self {
            has_colour: colour != anstream::ColorChoice::Never,
            width: is_terminal.then(|| columns.min(MAX_WIDTH)),
        }
    }

    /// A command is never wrapped here, so the terminal does that.
    pub(super) fn count_rows(&self, document: &Document) -> usize {
        let rows = |line: &str| self.width.map_or(1, |width| display_width(line).div_ceil(width).max(1));
        self.render(document).lines().map(rows).sum()
    }

    /// Every text is sanitized before it is coloured or wrapped, since a line break could hide a secret from
    /// the redaction.
    pub(super) fn render(self, document: &Document) -> String {
        let mut out = String::new();
        for block in document.blocks() {
            out += &match block {
                Block::Prose { role, prefix, text } => {
                    let text: Vec<_> = text.iter().map(Inline::to_span).collect();
                    match role {
                        BlockRole::Title | BlockRole::Heading | BlockRole::Subheading => {
                            self.render_heading(&text, role)
                        }
                        _ => self.render_prose(prefix, &text),
                    }
                }
                Block::Command { indent, command } => self.render_code(*indent, command),
                Block::Diff(diff) if self.width.is_none() => self.render_diff(&sanitize_diff(diff)),
                Block::Diff(diff) => self.render_diff(&sanitize(&diff.replace("\r\n", "\n"))),
                Block::Verbatim(text) => sanitize(text).into_owned(),
                Block::Listing { text, .. } => self.render_code(0, text.trim_end()),
                Block::Table(table) if let Some(width) = self.width => self.render_table(table, width),
                Block::Table(table) => sanitize(&table.to_text()).into_owned(),
                Block::FoldEnd => String::new(),
            };
        }
        out
    }

    fn render_code(self, indent: usize, code: &str) -> String {
        let lines: Vec<_> =
            sanitize(code).split('\n').map(|line| self.paint(ansi_style(Style::Code), line)).collect();
        format!("{:indent$}{}\n", "", lines.join("\n"))
    }

    fn render_heading(self, text: &[Span], role: &BlockRole) -> String {
        let text: String = text.iter().map(|span| &*span.text).collect();
        let heading = self.render_prose(&[], &[Style::Strong.span(&text)]);
        if *role == BlockRole::Subheading {
            return heading;
        }
        heading + &self.paint(ansi_style(Style::Faint), &"─".repeat(display_width(&text))) + "\n"
    }

    fn render_table(self, table: &Table, width: usize) -> String {
        let paint_line = |line: &table::Line| {
            line.iter().map(|span| self.paint(ansi_style(span.style), &span.text)).collect::<String>() + "\n"
        };
        if let Some(lines) = table::fit(table, width) {
            return lines.iter().map(paint_line).collect();
        }

        let mut out = String::new();
        for row in table.rows.iter().skip(1) {
            let mut texts = row.iter().map(|cell| match cell.mark {
                Some(mark) => format!("{} {}", mark.symbol(), cell.text),
                None => cell.text.clone(),
            });
            out += &self.render_prose(&[], &[Style::Strong.span(texts.next().unwrap_or_default())]);
            let rest: Vec<_> = texts.filter(|text| !text.is_empty()).collect();
            out += &self.render_prose(&[Style::Plain.span("  ")], &[Style::Plain.span(rest.join(" · "))]);
        }
        out
    }

    fn render_prose(self, prefix: &[Span], text: &[Span]) -> String {
        let render_span = |span: &Span| self.paint(ansi_style(span.style), &sanitize(&span.text));
        let prefix: String = prefix.iter().map(render_span).collect();
        let Some(width) = self.width else {
            return prefix + &text.iter().map(render_span).collect::<String>() + "\n";
        };
        let indent = " ".repeat(display_width(&prefix));
        // Keys, paths and URLs are copied and searched for, so words are never split, not even at hyphens.
        let options = Options::new(width)
            .initial_indent(&prefix)
            .subsequent_indent(&indent)
            .break_words(false)
            .word_splitter(WordSplitter::NoHyphenation);
        let text: String = text.iter().map(|span| self.render_with_code(span)).collect();
        textwrap::wrap(&text, options).join("\n").replace(NO_BREAK, " ") + "\n"
    }

    /// Backticks enclose commands and quotations from logs. A colour or quotes replace them, and no line breaks there.
    fn render_with_code(self, span: &Span) -> String {
        let render_code = |code: &str| self.paint(ansi_style(Style::Code), &code.replace(' ', NO_BREAK));
        let text = sanitize(&span.text);
        if span.style == Style::Code {
            return render_code(&text);
        }
        // An error may quote a fence.
        if text.contains("```") {
            return self.paint(ansi_style(span.style), &text);
        }
        let render_part = |part| match part {
            TextSpan::Words(words) => self.paint(ansi_style(span.style), words),
            TextSpan::Code(code) if self.has_colour => render_code(code),
            TextSpan::Code(code) => format!("‘{}’", render_code(code)),
        };
        parse_spans(&text).into_iter().map(render_part).collect()
    }

    fn render_diff(self, diff: &str) -> String {
        let render_line = |line: &str| {
            let style = match line.as_bytes() {
                [b'+', b'+', b'+', b' ', ..] | [b'-', b'-', b'-', b' ', ..] => ansi_style(Style::Strong),
                [b'+', ..] => AnsiColor::Green.on_default(),
                [b'-', ..] => AnsiColor::Red.on_default(),
                _ => anstyle::Style::new(),
            };
            self.paint(style, line)
        };
        diff.split('\n').map(render_line).collect::<Vec<_>>().join("\n")
    }

    fn paint(self, style: anstyle::Style, text: &str) -> String {
        if self.has_colour && !text.is_empty() { format!("{style}{text}{style:#}") } else { text.to_owned() }
    }
}

/// Only the terminal's own palette is used, which suits both light and dark backgrounds.
pub(super) fn ansi_style(style: Style) -> anstyle::Style {
    match style {
        Style::Plain => anstyle::Style::new(),
        Style::Strong => anstyle::Style::new().bold(),
        Style::Faint => anstyle::Style::new().dimmed(),
        Style::Code => AnsiColor::Cyan.on_default(),
        // Some terminals brighten bold colours, which makes these two invisible on white.
        Style::Good => AnsiColor::Green.on_default(),
        Style::Warning => AnsiColor::Yellow.on_default(),
        Style::Bad => AnsiColor::Red.on_default().bold(),
    }
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::document::DocumentWriter as _;

    use super::*;

    const PIPE: Layout = Layout { has_colour: false, width: None };
    const NARROW: Layout = Layout { has_colour: false, width: Some(24) };
    const COLOURED: Layout = Layout { has_colour: true, ..NARROW };

    fn sample() -> Document {
        let mut document = Document::default();
        document
            .styled([Style::Bad.span("ACT: ")], [Style::Strong.span("2 of 3 ingesters aren’t responding.")]);
        document.item("  do ", "Look for `failed to join` near memberlist.abort-if-join-fails now.");
        document.styled([], [Style::Plain.span("Or else run "), Style::Code.span("ringside plan a b")]);
        document.command(2, "kubectl -n loki logs loki-0 --previous");
        document.diff("-a: a line that is longer than the terminal\n+a: 2\n");
        document.verbatim("level=warn msg=\"a line that is longer than the terminal\"\n");
        document
    }

    #[test]
    fn prose_hangs_from_its_prefix_while_code_and_long_words_stay_whole() {
        let expected = [
            "ACT: 2 of 3 ingesters",
            "     aren’t responding.",
            "  do Look for",
            "     ‘failed to join’",
            "     near",
            "     memberlist.abort-if-join-fails",
            "     now.",
            "Or else run",
            "ringside plan a b",
            "  kubectl -n loki logs loki-0 --previous",
            "-a: a line that is longer than the terminal",
            "+a: 2",
            "level=warn msg=\"a line that is longer than the terminal\"",
        ];
        assert_eq!(NARROW.render(&sample()).lines().collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_pipe_gets_the_plain_text() {
        assert_eq!(PIPE.render(&sample()), sample().to_string());
    }

    #[test]
    fn a_diff_keeps_its_line_ends_in_a_pipe_but_no_other_carriage_return() {
        let mut document = Document::default();
        document.diff("-a\rb\r\n");
        assert_eq!(PIPE.render(&document), "-a\\u000db\r\n");
        assert_eq!(NARROW.render(&document), "-a\\u000db\n");
    }

    #[test]
    fn colour_takes_no_room() {
        let coloured = COLOURED.render(&sample());
        assert!(coloured.starts_with("\u{1b}[1m\u{1b}[31mACT: "), "{coloured:?}");
        let unquoted = NARROW.render(&sample()).replace("‘failed to join’\n     near", "failed to join near");
        assert_eq!(anstream::adapter::strip_str(&coloured).to_string(), unquoted);
    }

    #[test]
    fn every_kind_of_block_is_sanitized() {
        let hostile = "\u{1b}[2J\u{a0} http://user:hunter2@loki/?token=hunter3";
        let mut document = Document::from(hostile.to_owned());
        document.item(hostile, hostile);
        document.command(0, hostile);
        document.diff(hostile);
        document.add_listing("sh", hostile);
        document.add_table(Table { rows: vec![vec!["".into()], vec![hostile.into()]], ..Table::default() });
        for layout in [PIPE, COLOURED] {
            let text = layout.render(&document);
            assert!(!text.contains("hunter") && text.matches("\\u001b[2J\\u00a0").count() == 7, "{text}");
        }
    }
}
