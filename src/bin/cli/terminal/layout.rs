//! Renders a `Document` with colours, and wraps its prose.

use std::io::{self, IsTerminal as _};

use anstyle::AnsiColor;
use ringside::base::document::{Block, Document, Span, Style};
use terminal_size::{Width, terminal_size_of};
use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

use super::escape::{sanitize, sanitize_diff};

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
    width: Option<usize>,
}

impl Layout {
    pub(super) fn of_stdout() -> Self {
        let stdout = io::stdout();
        let columns = || terminal_size_of(&stdout).map_or(DEFAULT_WIDTH, |(Width(width), _)| width.into());
        Self {
            has_colour: anstream::AutoStream::choice(&stdout) != anstream::ColorChoice::Never,
            width: stdout.is_terminal().then(|| columns().min(MAX_WIDTH)),
        }
    }

    /// Every text is sanitized before it is coloured or wrapped, since a line break could hide a secret from
    /// the redaction.
    pub(super) fn render(self, document: &Document) -> String {
        let mut out = String::new();
        for block in document.blocks() {
            match block {
                Block::Prose { prefix, text } => out += &self.render_prose(prefix, text),
                Block::Command { indent, command } => {
                    let command = self.paint(ansi_style(Style::Code), &sanitize(command));
                    out += &format!("{:indent$}{command}\n", "");
                }
                Block::Diff(diff) if self.width.is_none() => out += &self.render_diff(&sanitize_diff(diff)),
                Block::Diff(diff) => out += &self.render_diff(&sanitize(&diff.replace("\r\n", "\n"))),
                Block::Verbatim(text) => out += &sanitize(text),
            }
        }
        out
    }

    fn render_prose(self, prefix: &[Span], text: &[Span]) -> String {
        let render_span = |span: &Span| self.paint(ansi_style(span.style), &sanitize(&span.text));
        let prefix: String = prefix.iter().map(render_span).collect();
        let Some(width) = self.width else {
            return prefix + &text.iter().map(render_span).collect::<String>() + "\n";
        };
        let render_unbroken = |span: &Span| match span.style {
            Style::Code => render_span(span).replace(' ', NO_BREAK),
            _ => keep_code_together(&render_span(span)),
        };
        let indent = " ".repeat(display_width(&prefix));
        // Keys, paths and URLs are copied and searched for, so words are never split, not even at hyphens.
        let options = Options::new(width)
            .initial_indent(&prefix)
            .subsequent_indent(&indent)
            .break_words(false)
            .word_splitter(WordSplitter::NoHyphenation);
        let text: String = text.iter().map(render_unbroken).collect();
        textwrap::wrap(&text, options).join("\n").replace(NO_BREAK, " ") + "\n"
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
        Style::Good => AnsiColor::Green.on_default().bold(),
        Style::Warning => AnsiColor::Yellow.on_default().bold(),
        Style::Bad => AnsiColor::Red.on_default().bold(),
    }
}

/// Protects the spaces between backticks, which enclose commands and quotations from logs.
fn keep_code_together(text: &str) -> String {
    let backticks = text.matches('`').count();
    let protect = |(index, part): (usize, &str)| {
        if index % 2 == 1 && index < backticks { part.replace(' ', NO_BREAK) } else { part.to_owned() }
    };
    text.split('`').enumerate().map(protect).collect::<Vec<_>>().join("`")
}

#[cfg(test)]
mod tests {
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
            "     `failed to join`",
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
        assert_eq!(anstream::adapter::strip_str(&coloured).to_string(), NARROW.render(&sample()));
    }

    #[test]
    fn every_kind_of_block_is_sanitized() {
        let hostile = "\u{1b}[2J\u{a0} http://user:hunter2@loki/?token=hunter3";
        let mut document = Document::from(hostile.to_owned());
        document.item(hostile, hostile);
        document.command(0, hostile);
        document.diff(hostile);
        for layout in [PIPE, COLOURED] {
            let text = layout.render(&document);
            assert!(!text.contains("hunter") && text.matches("\\u001b[2J\\u00a0").count() == 5, "{text}");
        }
    }
}
