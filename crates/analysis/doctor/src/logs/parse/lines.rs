//! Splits a stream into lines and passes them to a sink. Only the start of an incomplete line is buffered.
//!
//! Each chunk is searched as a whole. Only lines in which the matcher finds something, or which the sink
//! asked for, need to be parsed. The result does not depend on how the stream is split into chunks.

use memchr::{memchr, memchr_iter};

use crate::logs::catalogue::Catalogue;

/// Lines are truncated to this length.
pub(crate) const MAX_LINE_BYTES: usize = 64 << 10;

/// Why a line needs to be parsed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ParseReason {
    /// The line contains part of a known message, or is at warn or above.
    Candidate,
    /// When the sink handled the previous line, it asked for this one to be parsed.
    Requested,
}

#[derive(Debug, Default)]
pub(crate) struct LineSplitter {
    /// The start of an incomplete line.
    pending: Vec<u8>,
    /// Number of lines, including an incomplete one at the end of a file.
    pub(crate) line_count: u64,
    /// Whether the sink asked for the next line.
    wants_next_line: bool,
}

/// Receives lines without their line endings, with 1-based line numbers.
pub(crate) trait LineSink {
    /// Handles a line that needs to be parsed. Returns whether the next line must also be parsed.
    fn line(&mut self, bytes: &[u8], number: u64, reason: ParseReason) -> bool;

    /// Handles a line without a known message, of which only the timestamp may matter.
    fn routine(&mut self, bytes: &[u8], number: u64);
}

impl LineSplitter {
    /// Reads the next bytes of the file.
    pub(crate) fn feed(&mut self, mut bytes: &[u8], sink: &mut impl LineSink) {
        if !self.pending.is_empty() {
            let end = memchr(b'\n', bytes);
            let piece = &bytes[..end.unwrap_or(bytes.len())];
            let remaining_capacity = MAX_LINE_BYTES.saturating_sub(self.pending.len());
            self.pending.extend_from_slice(&piece[..piece.len().min(remaining_capacity)]);
            let Some(end) = end else { return };
            bytes = &bytes[end + 1..];
            self.flush(sink);
        }
        let (mut start, mut match_end) = (0, 0);
        for end in memchr_iter(b'\n', bytes) {
            if match_end <= start {
                match_end = next_match_end(bytes, start).unwrap_or(usize::MAX);
            }
            // A match beyond `MAX_LINE_BYTES` doesn't count.
            self.emit(&bytes[start..end], match_end <= end.min(start + MAX_LINE_BYTES), sink);
            start = end + 1;
        }
        let rest = &bytes[start..];
        self.pending.extend_from_slice(&rest[..rest.len().min(MAX_LINE_BYTES)]);
    }

    /// Emits the incomplete line, which may be the last one of the file.
    pub(crate) fn flush(&mut self, sink: &mut impl LineSink) {
        let line = std::mem::take(&mut self.pending);
        if !line.is_empty() {
            self.emit(&line, next_match_end(&line, 0).is_some(), sink);
        }
    }

    /// Emits a record of a JSON document as a line.
    pub(crate) fn emit_record(&mut self, record: &[u8], sink: &mut impl LineSink) {
        self.line_count += 1;
        match next_match_end(record, 0) {
            Some(_) => _ = sink.line(record, self.line_count, ParseReason::Candidate),
            None => sink.routine(record, self.line_count),
        }
    }

    fn emit(&mut self, line: &[u8], is_match: bool, sink: &mut impl LineSink) {
        self.line_count += 1;
        let line = &line[..line.len().min(MAX_LINE_BYTES)];
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        match (is_match, self.wants_next_line) {
            (true, _) => self.wants_next_line = sink.line(line, self.line_count, ParseReason::Candidate),
            (false, true) => self.wants_next_line = sink.line(line, self.line_count, ParseReason::Requested),
            (false, false) => sink.routine(line, self.line_count),
        }
    }
}

fn next_match_end(bytes: &[u8], offset: usize) -> Option<usize> {
    Catalogue::embedded().matcher.find_from(bytes, offset).map(|(_, end)| end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Default)]
    struct RecordingSink(Vec<(u64, Option<ParseReason>, usize)>);

    impl LineSink for RecordingSink {
        fn line(&mut self, bytes: &[u8], number: u64, reason: ParseReason) -> bool {
            self.0.push((number, Some(reason), bytes.len()));
            bytes.ends_with(b"more")
        }

        fn routine(&mut self, bytes: &[u8], number: u64) {
            self.0.push((number, None, bytes.len()));
        }
    }

    fn split_lines(text: &[u8], chunk_size: usize) -> Vec<(u64, Option<ParseReason>, usize)> {
        let (mut splitter, mut sink) = (LineSplitter::default(), RecordingSink::default());
        text.chunks(chunk_size).for_each(|piece| splitter.feed(piece, &mut sink));
        splitter.flush(&mut sink);
        assert_eq!(splitter.line_count, sink.0.len() as u64);
        sink.0
    }

    #[test]
    fn every_line_is_emitted_once_for_any_chunk_size() {
        let mut text = "quiet\n".repeat(200);
        text.push_str("x EMPTY ring more\r\nquiet\nlevel=error\n");
        text.push_str(&"y".repeat(MAX_LINE_BYTES));
        text.push_str(" empty ring\nlast empty ring\nend\n\nopen");
        let expected = split_lines(text.as_bytes(), text.len());
        let parsed = expected.iter().filter_map(|(number, reason, _)| Some((*number, (*reason)?)));
        let expected_parsed = [
            (201, ParseReason::Candidate),
            (202, ParseReason::Requested),
            (203, ParseReason::Candidate),
            (205, ParseReason::Candidate),
        ];
        assert_eq!(parsed.into_iter().collect::<Vec<_>>(), expected_parsed);
        for chunk_size in [1, 2, 3, 64, 1000, 70_000] {
            assert_eq!(split_lines(text.as_bytes(), chunk_size), expected, "chunks of {chunk_size}");
        }
    }
}
