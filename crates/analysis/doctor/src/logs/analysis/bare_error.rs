//! Recognises an unknown error that was copied without its log line, as from Grafana or a client.

use ringside_engine::base::logfmt::Level;

use super::{LEADING_LINES, LogAnalysis};
use crate::logs::parse::envelope;

const MAX_ERROR_BYTES: usize = 2_000;

/// Such a text has no level, so only its words set it apart from a note or another file of a project.
const ERROR_WORDS: &str = "err=|[err|error|fail|cannot|can't|could not|unable|invalid|unexpected|denied|refused|\
    exceed|timeout|timed out|canceled|unavailable|unauthorized|not found|no such|too many|too far|bad gateway|\
    read-only file|no space left|already in use|does not exist|not authorized|nosuch";

impl LogAnalysis<'_> {
    /// Keeps the first line of a file that is neither blank nor a command.
    pub(super) fn keep_opening_line(&mut self, text: &str, line_number: u64) {
        if self.opening_line.is_none() && !text.trim().is_empty() && !ringside_config::is_prompt(text) {
            self.opening_line = Some((text.to_owned(), line_number));
        }
    }

    /// Counts a short file as one unknown error, if it begins with one and nothing in it was understood.
    pub(crate) fn record_bare_error(&mut self, line_count: u64) {
        let Some((text, line_number)) = self.opening_line.take() else { return };
        if self.is_file_understood || line_count > LEADING_LINES || !reads_like_error(&text) {
            return;
        }
        self.is_file_understood = true;

        let unwrapped = envelope::unwrap_line(&text);
        let mut fields = unwrapped.body.fields();
        // A line with a level of its own has been counted.
        if fields.level < Level::Warn {
            fields.level = Level::Error;
            self.record_line(&unwrapped, &fields, line_number);
        }
    }
}

fn reads_like_error(text: &str) -> bool {
    let is_sentence = text.len() <= MAX_ERROR_BYTES && text.contains(' ') && !text.starts_with('#');
    let lowercase = text.to_ascii_lowercase();
    is_sentence && ERROR_WORDS.split('|').any(|word| lowercase.contains(word))
}
