//! Splits a stream into lines and passes them on, with what is known of them. Only keeps the start of an incomplete line.
//!
//! The whole chunk is searched at once, and only lines in which [`Matcher`] finds something, or which the receiver asked
//! for, are to be read. The result does not depend on how the stream is split into chunks.

use memchr::{memchr, memchr_iter, memrchr};

use crate::doctor::logs::catalogue::matcher::Matcher;

/// Maximum number of bytes read per line. The rest is skipped.
pub(crate) const LONGEST_LINE: usize = 64 << 10;

/// Why a line is to be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reason {
    /// It contains part of a known message, or is at warn or above.
    Candidate,
    /// The previous line requested it.
    Next,
}

/// Splits chunks into lines.
#[derive(Debug, Default)]
pub(crate) struct Lines {
    /// The start of an incomplete line.
    pending: Vec<u8>,
    /// The length of that line so far.
    pending_length: usize,
    /// Number of lines, including an incomplete one at the end of a file.
    pub(crate) count: u64,
    /// Whether the last line that was read requested the next one.
    wants_next: bool,
}

/// Receives lines without their ends, and their numbers from 1.
pub(crate) trait Sink {
    /// A line to be read. Returns whether the next one is needed too.
    fn line(&mut self, bytes: &[u8], number: u64, reason: Reason) -> bool;

    /// A line without a known message, of which only the time may matter.
    fn routine(&mut self, bytes: &[u8], number: u64);

    /// The only line of a short file, which may be a fragment of a known message. Returns whether it was read as one.
    fn fragment(&mut self, _text: &str) -> bool {
        false
    }
}

impl Lines {
    /// Reads the next bytes of the file.
    pub(crate) fn feed(&mut self, matcher: &Matcher, mut bytes: &[u8], sink: &mut impl Sink) {
        if self.pending_length > 0 {
            let end = memchr(b'\n', bytes);
            let piece = &bytes[..end.unwrap_or(bytes.len())];
            let room = LONGEST_LINE.saturating_sub(self.pending.len());
            self.pending.extend_from_slice(&piece[..piece.len().min(room)]);
            self.pending_length = self.pending_length.saturating_add(piece.len());
            let Some(end) = end else { return };
            bytes = &bytes[end + 1..];
            self.end(matcher, sink);
        }
        let whole = memrchr(b'\n', bytes).map_or(0, |end| end + 1);
        self.whole_lines(matcher, &bytes[..whole], sink);
        let rest = &bytes[whole..];
        self.pending_length = rest.len();
        self.pending.extend_from_slice(&rest[..rest.len().min(LONGEST_LINE)]);
    }

    /// Ends an incomplete line, which may be the last one of the file.
    pub(crate) fn end(&mut self, matcher: &Matcher, sink: &mut impl Sink) {
        if self.pending_length == 0 {
            return;
        }
        let line = std::mem::take(&mut self.pending);
        self.pending_length = 0;
        let found = matcher.next(&line, 0).is_some();
        self.hand_on(&line, found, sink);
        self.pending = line;
        self.pending.clear();
    }

    /// Counts a line and passes it on.
    fn hand_on(&mut self, line: &[u8], found: bool, sink: &mut impl Sink) {
        self.count += 1;
        let line = &line[..line.len().min(LONGEST_LINE)];
        let line = line.strip_suffix(b"\r").unwrap_or(line);
        match (found, self.wants_next) {
            (true, _) => self.wants_next = sink.line(line, self.count, Reason::Candidate),
            (false, true) => self.wants_next = sink.line(line, self.count, Reason::Next),
            (false, false) => sink.routine(line, self.count),
        }
    }

    /// Passes on the lines that end in `bytes`.
    fn whole_lines(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl Sink) {
        let mut at = 0;
        while at < bytes.len() {
            if self.wants_next {
                let end = line_end(bytes, at);
                let line = &bytes[at..end];
                self.hand_on(line, matcher.next(&line[..line.len().min(LONGEST_LINE)], 0).is_some(), sink);
                at = end + 1;
                continue;
            }
            let found = matcher.next(bytes, at);
            let start = found
                .map_or(bytes.len(), |(_, end)| memrchr(b'\n', &bytes[at..end]).map_or(at, |n| at + n + 1));
            let from = at;
            for end in memchr_iter(b'\n', &bytes[from..start]) {
                self.hand_on(&bytes[at..from + end], false, sink);
                at = from + end + 1;
            }
            if let Some((_, found_end)) = found {
                let end = line_end(bytes, at);
                // Matches after the part that is read do not count.
                let counts = found_end - at <= LONGEST_LINE;
                self.hand_on(&bytes[at..end], counts, sink);
                at = end + 1;
            }
        }
    }
}

fn line_end(bytes: &[u8], from: usize) -> usize {
    memchr(b'\n', &bytes[from..]).map_or(bytes.len(), |end| from + end)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::logs::catalogue::pattern::Pattern;

    #[derive(Default)]
    struct Taken(Vec<(u64, Option<Reason>, usize)>);

    impl Sink for Taken {
        fn line(&mut self, bytes: &[u8], number: u64, reason: Reason) -> bool {
            self.0.push((number, Some(reason), bytes.len()));
            bytes.ends_with(b"more")
        }

        fn routine(&mut self, bytes: &[u8], number: u64) {
            self.0.push((number, None, bytes.len()));
        }
    }

    fn take(text: &[u8], chunk: usize) -> Vec<(u64, Option<Reason>, usize)> {
        let pattern = Pattern::parse("suspect timeout").unwrap();
        let matcher = Matcher::new(std::iter::once(&pattern));
        let (mut lines, mut taken) = (Lines::default(), Taken::default());
        text.chunks(chunk).for_each(|piece| lines.feed(&matcher, piece, &mut taken));
        lines.end(&matcher, &mut taken);
        assert_eq!(lines.count, taken.0.len() as u64);
        taken.0
    }

    #[test]
    fn every_line_is_handed_on_once_and_only_interesting_ones_to_be_read_whatever_the_chunks() {
        let mut text = "quiet\n".repeat(200);
        text.push_str("x SUSPECT timeout more\r\nquiet\nlevel=error\n");
        text.push_str(&"y".repeat(LONGEST_LINE));
        text.push_str(" suspect timeout\nlast suspect timeout\nend\n\nopen");
        let expected = take(text.as_bytes(), text.len());
        let read = expected.iter().filter_map(|(number, reason, _)| Some((*number, (*reason)?)));
        let numbers = [
            (201, Reason::Candidate),
            (202, Reason::Next),
            (203, Reason::Candidate),
            (205, Reason::Candidate),
        ];
        assert_eq!(Vec::from_iter(read), numbers);
        for chunk in [1, 2, 3, 64, 1000, 70_000] {
            assert_eq!(take(text.as_bytes(), chunk), expected, "chunks of {chunk}");
        }
    }
}
