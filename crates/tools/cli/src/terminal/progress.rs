//! A line on standard error that says what a slow command is doing.

use std::io::{self, IsTerminal as _, Read, Write as _};
use std::sync::{Mutex, PoisonError};

use ringside_engine::base::text::format_bytes;
use terminal_size::{Width, terminal_size_of};
use textwrap::core::display_width;

use super::escape::sanitize_line;
use super::layout::DEFAULT_WIDTH;

const ERASE_TO_END_OF_LINE: &str = "\u{1b}[K";

/// The line that the terminal shows. It is global, because all other output has to clear it first.
static SHOWN_LINE: Mutex<String> = Mutex::new(String::new());

/// Shows one line on standard error if that is a terminal, and clears it when dropped.
pub(crate) struct Progress {
    is_enabled: bool,
}

impl Progress {
    pub(crate) fn new() -> Self {
        let is_dumb = std::env::var_os("TERM").is_some_and(|name| name == "dumb");
        Self { is_enabled: io::stderr().is_terminal() && !is_dumb }
    }

    /// For work that reports no steps.
    pub(crate) fn showing(text: &str) -> Self {
        let progress = Self::new();
        progress.set(text);
        progress
    }

    pub(crate) fn set(&self, text: &str) {
        if self.is_enabled {
            let columns =
                terminal_size_of(io::stderr()).map_or(DEFAULT_WIDTH, |(Width(width), _)| width.into());
            // A line that reaches the last column may wrap, and then it can't be overwritten.
            show(truncate(&sanitize_line(text), columns.saturating_sub(1)));
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        clear();
    }
}

pub(super) fn clear() {
    show("");
}

fn show(line: &str) {
    let mut shown = SHOWN_LINE.lock().unwrap_or_else(PoisonError::into_inner);
    if *shown != line {
        // Failing to show the progress must not stop the work.
        let _ = io::stderr().write_all(format!("\r{line}{ERASE_TO_END_OF_LINE}").as_bytes());
        line.clone_into(&mut shown);
    }
}

fn truncate(text: &str, columns: usize) -> &str {
    let mut width = 0;
    let overflow = text.char_indices().find(|(_, c)| {
        width += display_width(c.encode_utf8(&mut [0; 4]));
        width > columns
    });
    overflow.map_or(text, |(offset, _)| &text[..offset])
}

/// Shows how much of a large input has been read.
pub(crate) struct ProgressReader<R> {
    reader: R,
    name: String,
    /// Unknown for a pipe.
    total_bytes: Option<u64>,
    read_bytes: u64,
    progress: Progress,
}

impl<R> ProgressReader<R> {
    pub(crate) fn new(reader: R, name: String, total_bytes: Option<u64>) -> Self {
        Self { reader, name, total_bytes, read_bytes: 0, progress: Progress::new() }
    }
}

impl<R: Read> Read for ProgressReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        /// Smaller inputs are read too quickly to need a line.
        const STEP_BYTES: u64 = 2_000_000;

        let count = self.reader.read(buffer)?;
        let previous_step = self.read_bytes / STEP_BYTES;
        self.read_bytes += count as u64;
        if self.read_bytes / STEP_BYTES > previous_step {
            let size = |bytes: u64| format_bytes(bytes as usize);
            let total = self.total_bytes.map_or_else(String::new, |total| format!(" of {}", size(total)));
            self.progress.set(&format!("Read {}{total} from {}", size(self.read_bytes), self.name));
        }
        Ok(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_cut_by_columns_and_not_by_bytes() {
        assert_eq!([truncate("é漢字", 4), truncate("é漢字", 5), truncate("a", 0)], ["é漢", "é漢字", ""]);
    }
}
