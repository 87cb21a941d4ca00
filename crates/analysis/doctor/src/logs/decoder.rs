//! `LogAnalyzer`, the entry point of log analysis: takes the bytes of log files in chunks of any size, and
//! returns a `LogReport`.

use ringside_cluster::command::Environment;

use super::analysis::rating::LineVerdicts;
use super::analysis::{LogAnalysis, ObservedLine};
use super::model::LogReport;
use super::parse::stream::FileStream;
use super::report::commands::DraftReport;
use super::report::incidents;

/// Analyzes logs as a stream. Memory use does not grow with the input.
#[derive(Default)]
pub struct LogAnalyzer<'o> {
    analysis: LogAnalysis<'o>,
    stream: Option<FileStream>,
}

impl<'o> LogAnalyzer<'o> {
    /// Creates an analyzer with the built-in catalogue.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an analyzer that reports to `observer` every line that is recognised or is at level warn or
    /// above, in input order.
    pub fn with_observer(observer: impl FnMut(ObservedLine) + 'o) -> Self {
        let mut analyzer = Self::new();
        analyzer.analysis.observer = Some(Box::new(observer));
        analyzer
    }

    /// Starts another file. Without this call, the file is named `pasted text`.
    pub fn begin_file(&mut self, name: &str) {
        self.end_file();
        self.analysis.begin_file(name);
        self.stream = Some(FileStream::default());
    }

    /// Reads the next bytes of the file. A gzip file is detected by its first bytes.
    pub fn feed(&mut self, bytes: &[u8]) {
        if self.stream.is_none() {
            self.begin_file("pasted text");
        }
        if let Some(stream) = &mut self.stream {
            stream.feed(bytes, &mut self.analysis);
        }
    }

    pub(crate) fn file_names(&self) -> &[String] {
        &self.analysis.totals.files
    }

    pub fn line_count(&self) -> u64 {
        self.analysis.totals.lines + self.stream.as_ref().map_or(0, FileStream::line_count)
    }

    fn end_file(&mut self) {
        if let Some(mut stream) = self.stream.take() {
            let (lines, bytes) = stream.finish(&mut self.analysis);
            self.analysis.end_file();
            self.analysis.record_bare_error(lines);
            if !std::mem::take(&mut self.analysis.is_file_understood) && lines > 0 || stream.is_damaged() {
                self.analysis.unread_files.extend(self.analysis.totals.files.last().cloned());
            }
            self.analysis.totals.lines += lines;
            self.analysis.totals.bytes += bytes;
        }
    }

    /// Ends the input and returns the result.
    pub fn finish(self) -> LogReport {
        self.finish_with_verdicts().0
    }

    /// Like `finish`, but also returns the verdicts for the observed lines.
    pub fn finish_with_verdicts(self) -> (LogReport, LineVerdicts) {
        let (draft, verdicts) = self.finish_draft();
        (draft.render(&Environment::default(), &[]), verdicts)
    }

    /// Like `finish_with_verdicts`, for a caller that may know the platform from other inputs.
    pub fn finish_draft(mut self) -> (DraftReport, LineVerdicts) {
        self.end_file();
        incidents::summarize(self.analysis)
    }
}
