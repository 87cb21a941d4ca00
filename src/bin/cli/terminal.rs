//! All output to the terminal goes through here.
//!
//! Names come from rings, logs, configurations and files that others wrote. None of them may control the reader's
//! terminal, and passwords in addresses must not be printed.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::io::{self, BufWriter, StdoutLock, Write as _};

use ringside::base::go::strconv;
use ringside::base::redact::redact;

/// Buffered standard output, for millions of lines.
pub(crate) struct Output(BufWriter<StdoutLock<'static>>);

impl Output {
    pub(crate) fn new() -> Self {
        Self(BufWriter::with_capacity(256 << 10, io::stdout().lock()))
    }

    pub(crate) fn write(&mut self, text: &str) -> io::Result<()> {
        self.0.write_all(escaped(&redact(text)).as_bytes())
    }

    pub(crate) fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Writes to standard output.
pub(crate) fn answer(text: &str) -> io::Result<()> {
    let mut output = Output::new();
    output.write(text)?;
    output.flush()
}

/// Writes an error to standard error, always on one line.
pub(crate) fn complain(error: &str) {
    let error = redact(error).replace('\n', "\\n");
    let _ = writeln!(io::stderr(), "ringside: {}", escaped(&error));
}

/// Writes a usage error to standard error.
pub(crate) fn explain_usage(error: &clap::Error) {
    let _ = write!(io::stderr(), "{}", escaped(&redact(&error.render().to_string())));
}

/// `text` with control characters escaped as in JSON. JSON stays equivalent.
fn escaped(text: &str) -> Cow<'_, str> {
    // A narrow space stands before a percent sign.
    let is_harmless = |c: char| matches!(c, '\n' | '\u{202f}') || strconv::is_print(c);
    if text.bytes().all(|byte| matches!(byte, b'\n' | b' '..=b'~')) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len() + 16);
    for c in text.chars() {
        if is_harmless(c) {
            shown.push(c);
        } else {
            for unit in c.encode_utf16(&mut [0; 2]) {
                let _ = write!(shown, "\\u{unit:04x}");
            }
        }
    }
    Cow::Owned(shown)
}

/// Makes columns as wide as their widest cell.
pub(crate) fn table(rows: &[impl AsRef<[String]>]) -> String {
    let mut widths = Vec::new();
    for row in rows.iter().map(AsRef::as_ref) {
        widths.resize(row.len(), 0);
        widths.iter_mut().zip(row).for_each(|(width, cell)| *width = cell.chars().count().max(*width));
    }
    let mut text = String::new();
    for row in rows {
        let cells = row.as_ref().iter().zip(&widths).map(|(cell, &width)| format!("{cell:width$}"));
        text.push_str(cells.collect::<Vec<_>>().join("  ").trim_end());
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_steers_a_terminal_is_escaped_and_json_stays_json() {
        let hostile = "\u{1b}[2J \u{9b}31m \u{202e} \u{7f} \r \u{e0001} é 漢\n";
        let shown = escaped(hostile);
        assert_eq!(shown, "\\u001b[2J \\u009b31m \\u202e \\u007f \\u000d \\udb40\\udc01 é 漢\n");
        let json = serde_json::to_string(hostile).unwrap();
        assert_eq!(serde_json::from_str::<String>(&escaped(&json)).unwrap(), hostile);
    }
}
