//! Writes the CLI's output. Everything that is printed goes through this module.
//!
//! The output includes names from untrusted rings, logs, configurations and files, so control characters are
//! escaped and passwords in addresses are redacted.

pub(crate) mod check_list;
mod escape;
pub(crate) mod help;
mod layout;
pub(crate) mod manual;
mod progress;
mod table;

use std::io::{self, BufWriter, IsTerminal as _, StdoutLock, Write as _};

use clap::ColorChoice;
use clap::builder::StyledStr;
use escape::{sanitize, sanitize_line};
use layout::Layout;
pub(crate) use progress::{Progress, ProgressReader};
use ringside_engine::base::document::{Document, Style};

/// Applies `--color`. With `auto`, the terminal and the variables NO_COLOR, CLICOLOR_FORCE and TERM decide.
pub(crate) fn set_colour(choice: ColorChoice) {
    match choice {
        ColorChoice::Auto => anstream::ColorChoice::Auto,
        ColorChoice::Always => anstream::ColorChoice::Always,
        ColorChoice::Never => anstream::ColorChoice::Never,
    }
    .write_global();
}

/// Buffered standard output, for commands that may print millions of lines.
pub(crate) struct BufferedStdout(BufWriter<StdoutLock<'static>>);

impl BufferedStdout {
    pub(crate) fn new() -> Self {
        progress::clear();
        Self(BufWriter::with_capacity(256 << 10, io::stdout().lock()))
    }

    pub(crate) fn write(&mut self, text: &str) -> io::Result<()> {
        self.0.write_all(sanitize(text).as_bytes())
    }

    pub(crate) fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Whether a person reads the output, and not a file or another program.
pub(crate) fn is_stdout_terminal() -> bool {
    io::stdout().is_terminal()
}

/// The first of these forms of an answer that fits one screen, or else the last. `rest` says how to see all of it.
pub(crate) fn fit_screen(mut forms: Vec<Document>, rest: &str) -> Document {
    for form in &mut forms {
        form.styled([], [Style::Faint.span(rest)]);
    }
    let index = forms.iter().position(fits_screen).unwrap_or(forms.len().saturating_sub(1));
    forms.into_iter().nth(index).unwrap_or_default()
}

pub(crate) fn fits_screen(document: &Document) -> bool {
    /// A terminal opens with 24 rows, and the prompt needs one.
    const ROWS: usize = 23;

    Layout::of_stdout().count_rows(document) <= ROWS
}

/// Each line becomes a paragraph.
pub(crate) fn to_paragraphs(text: &str) -> Document {
    let mut document = Document::default();
    for line in text.lines() {
        let words = line.trim_start_matches(' ');
        document.item(&line[..line.len() - words.len()], words);
    }
    document
}

pub(crate) fn print_stdout(text: &str) -> io::Result<()> {
    print_document(&to_paragraphs(text))
}

/// Prints a report, with the colours and the width that standard output has.
pub(crate) fn print_document(document: &Document) -> io::Result<()> {
    print_trusted(Layout::of_stdout().render(document).as_bytes())
}

/// Prints the help or the version that the user asked for.
pub(crate) fn print_help(help: &StyledStr) -> io::Result<()> {
    let text = if Layout::of_stdout().has_colour { help.ansi().to_string() } else { help.to_string() };
    // The texts come from doc comments.
    print_trusted(text.replace('`', "'").as_bytes())
}

/// Prints text that is sanitized already, or that contains no input.
fn print_trusted(bytes: &[u8]) -> io::Result<()> {
    progress::clear();
    let mut stdout = io::stdout().lock();
    ignore_closed_pipe(stdout.write_all(bytes).and_then(|()| stdout.flush()))
}

/// The other end of a pipe, such as `head`, may have exited, which is not an error.
pub(crate) fn ignore_closed_pipe(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Ok(()),
        kind => Err(io::Error::new(kind, format!("the output can’t be written: {error}"))),
    })
}

/// Writes an error to standard error. Unless that is a terminal, it takes one line.
pub(crate) fn print_error(error: &str) {
    print_labelled(Style::Bad, "error: ", error);
}

/// Like `print_error`, for what doesn't stop the command.
pub(crate) fn print_warning(warning: &str) {
    print_labelled(Style::Warning, "note: ", warning);
}

fn print_labelled(style: Style, label: &str, text: &str) {
    let label = if io::stderr().is_terminal() { label } else { "ringside: " };
    let mut document = Document::default();
    document.styled([style.span(label)], [Style::Plain.span(sanitize_line(text))]);
    print_aside(&document);
}

/// Says why a command takes long. Unlike `Progress`, it also shows in the log of a job.
pub(crate) fn print_notice(notice: &str) {
    let mut document = Document::default();
    document.paragraph(sanitize_line(notice));
    print_aside(&document);
}

/// Prints to standard error.
pub(crate) fn print_aside(document: &Document) {
    progress::clear();
    let _ = io::stderr().write_all(Layout::of_stderr().render(document).as_bytes());
}

pub(crate) fn print_usage_error(error: &str) {
    let text = sanitize(error).into_owned();
    let mut document = Document::default();
    match text.strip_prefix("error: ").and_then(|rest| rest.split_once('\n')) {
        Some((first, rest)) => {
            document.styled([Style::Bad.span("error: ")], [Style::Plain.span(first)]);
            document.append(to_paragraphs(rest));
        }
        // Without any argument, it is the help.
        None => document.verbatim(text),
    }
    print_aside(&document);
}

pub(crate) fn json_line(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default() + "\n"
}
