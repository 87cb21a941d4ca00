//! The entry point: takes bytes of files in chunks of any size, returns a [`Reading`].

use std::collections::BTreeMap;

use super::analysis::{Analysis, Observer, Seen};
use super::catalogue::Catalogue;
use super::model::{Reading, Verdict};
use super::parse::stream::Stream;
use super::report::incidents;
use super::report::incidents::Summarized;

/// Reads logs as they arrive. Memory use does not grow with the input.
pub struct Decoder<'o> {
    analysis: Analysis<'o>,
    stream: Option<Stream>,
}

/// The verdicts on groups, for callers that recorded single lines.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Verdicts {
    /// By the number of the group.
    groups: BTreeMap<u32, Verdict>,
    /// By entry: that of its latest group, for lines that were given before or forgotten.
    entries: BTreeMap<u32, Verdict>,
}

impl Verdicts {
    /// The verdict on a line, considering everything before and after it.
    pub fn of(&self, seen: Seen) -> Verdict {
        let own = seen.group.and_then(|group| self.groups.get(&group));
        own.or_else(|| self.entries.get(&seen.entry?)).copied().unwrap_or_default()
    }
}

impl Default for Decoder<'_> {
    fn default() -> Self {
        Self::new()
    }
}

impl<'o> Decoder<'o> {
    /// A decoder with the built-in catalogue.
    pub fn new() -> Self {
        Self { analysis: Analysis::new(Catalogue::embedded(), None), stream: None }
    }

    /// A decoder that reports to `observer` every line that is recognised or is at warn or above, in input order.
    pub fn with_observer(observer: impl FnMut(Seen) + 'o) -> Self {
        let observer: Observer<'o> = Box::new(observer);
        Self { analysis: Analysis::new(Catalogue::embedded(), Some(observer)), stream: None }
    }

    /// Starts another file. Without this call, the file is named `pasted text`.
    pub fn begin_file(&mut self, name: &str) {
        self.end_file();
        self.analysis.begin_file(name);
        self.stream = Some(Stream::default());
    }

    /// The next bytes of the file. Detects gzip by its first bytes.
    pub fn feed(&mut self, bytes: &[u8]) {
        if self.stream.is_none() {
            self.begin_file("pasted text");
        }
        if let Some(stream) = &mut self.stream {
            stream.feed(&self.analysis.catalogue.matcher, bytes, &mut self.analysis);
        }
    }

    /// Number of lines read so far.
    pub fn lines(&self) -> u64 {
        self.analysis.totals.lines + self.stream.as_ref().map_or(0, Stream::lines)
    }

    fn end_file(&mut self) {
        if let Some(stream) = self.stream.take() {
            let (lines, bytes) = stream.end(&self.analysis.catalogue.matcher, &mut self.analysis);
            self.analysis.end_file();
            self.analysis.totals.lines += lines;
            self.analysis.totals.bytes += bytes;
        }
    }

    /// Ends the input and returns the result.
    pub fn finish(self) -> Reading {
        self.finish_with_verdicts().0
    }

    /// The same, with the verdicts for the observed lines.
    pub fn finish_with_verdicts(mut self) -> (Reading, Verdicts) {
        self.end_file();
        let Summarized { reading, verdicts } = incidents::summarize(self.analysis);
        let groups = verdicts.iter().map(|(group, _, verdict)| (*group, *verdict)).collect();
        let entries = verdicts.iter().map(|(_, entry, verdict)| (*entry, *verdict)).collect();
        (reading, Verdicts { groups, entries })
    }
}
