//! Splits a JSON document of any size into log lines, while it is streamed.
//!
//! A record is an object in an array, or at the top. A record with one line is passed on as it is. If it has
//! several, each is passed on with the labels of its record and of the records around that.

use std::mem::take;

use memchr::memchr3;

use super::labels::{LINE_KEYS, NAMESPACE_LABELS, POD_LABELS, is_log_line};
use super::lines::MAX_LINE_BYTES;

const MAX_RECORD_BYTES: usize = 4 * MAX_LINE_BYTES;

/// A record's labels may follow its lines, so the lines are held back, up to this size.
const MAX_HELD_BYTES: usize = 1 << 20;
const MAX_LABELS_BYTES: usize = 2 << 10;

/// Deeper objects and arrays are only counted.
const MAX_DEPTH: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Container {
    Array,
    Record,
    /// An object that is the value of a key.
    Part,
}

#[derive(Default)]
struct Record {
    /// Where the record starts in `JsonExport::raw`. `None` if it can't be passed on whole any more.
    start: Option<usize>,
    /// Its pod and namespace, as JSON members that each end with a comma.
    labels: Vec<u8>,
    /// The contents of its strings that are log lines, still escaped.
    lines: Vec<Vec<u8>>,
    held_bytes: usize,
    /// Whether it has a key such as `message`, so that it may be a line without a level.
    has_line_key: bool,
    /// Whether it has the key `msg`, so that any line in its strings is only quoted.
    has_message: bool,
}

#[derive(Default)]
pub(super) struct JsonExport {
    containers: Vec<Container>,
    excess_depth: usize,
    records: Vec<Record>,
    /// The text of the open records.
    raw: Vec<u8>,
    in_string: bool,
    is_escaped: bool,
    expects_key: bool,
    key: Vec<u8>,
    string: Vec<u8>,
}

impl JsonExport {
    /// Whether a file that starts like this is one document, rather than one log line after another.
    pub(super) fn starts(first_bytes: &[u8]) -> bool {
        let first_bytes = first_bytes.trim_ascii_start();
        let first_line = first_bytes.split(|byte| *byte == b'\n').next().unwrap_or_default();
        let compact = |bytes: &[u8]| -> Vec<u8> {
            bytes.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).collect()
        };
        let (all, line) = (compact(first_bytes), compact(first_line));
        let has_array = line.windows(3).any(|part| part == b"\":[");
        let is_list_of_lines = line.starts_with(b"[\"") && is_log_line(&line);
        is_list_of_lines || all.starts_with(b"[{") || all.starts_with(b"{\"") && (line == b"{" || has_array)
    }

    /// Reads the next bytes. If other text follows the document, returns that text.
    pub(super) fn feed<'b>(&mut self, mut bytes: &'b [u8], emit: &mut impl FnMut(&[u8])) -> Option<&'b [u8]> {
        while let Some(&byte) = bytes.first() {
            if self.in_string {
                bytes = self.read_string(bytes, emit);
                continue;
            }
            if self.containers.is_empty() && !b"[{, \t\r\n".contains(&byte) {
                return Some(bytes);
            }
            bytes = &bytes[1..];
            if byte == b'{' || byte == b'[' {
                self.open(byte);
            }
            self.keep_raw(&[byte]);
            match byte {
                b'"' => self.in_string = true,
                b'{' | b',' => self.expects_key = self.containers.last() != Some(&Container::Array),
                b':' | b'[' => self.expects_key = false,
                b'}' | b']' => self.close(emit),
                _ => {}
            }
        }
        None
    }

    /// Passes on the lines of a document that was cut off.
    pub(super) fn finish(&mut self, emit: &mut impl FnMut(&[u8])) {
        while !self.records.is_empty() {
            self.emit_held_lines(emit);
            self.records.pop();
        }
    }

    fn keep_raw(&mut self, bytes: &[u8]) {
        if self.raw.len() + bytes.len() > MAX_RECORD_BYTES {
            self.drop_raw();
        } else if !self.records.is_empty() {
            self.raw.extend_from_slice(bytes);
        }
    }

    fn drop_raw(&mut self) {
        self.raw.clear();
        self.records.iter_mut().for_each(|record| record.start = None);
    }

    fn open(&mut self, bracket: u8) {
        if self.containers.len() == MAX_DEPTH {
            self.excess_depth += 1;
            return;
        }
        let container = match (bracket, self.containers.last()) {
            (b'[', _) => Container::Array,
            (_, None | Some(Container::Array)) => Container::Record,
            _ => Container::Part,
        };
        if container == Container::Record {
            self.records.push(Record { start: Some(self.raw.len()), ..Record::default() });
        }
        self.containers.push(container);
    }

    fn close(&mut self, emit: &mut impl FnMut(&[u8])) {
        if self.excess_depth > 0 {
            self.excess_depth -= 1;
            return;
        }
        if self.containers.pop() != Some(Container::Record) {
            return;
        }
        let Some((record, outer)) = self.records.split_last() else { return };
        let is_one_line = match record.lines.len() {
            0 => record.has_line_key || outer.is_empty(),
            1 => outer.iter().all(|record| record.labels.is_empty()),
            _ => false,
        };
        match record.start.filter(|_| is_one_line || record.has_message) {
            // It's a field of a log line, not a line itself.
            _ if outer.iter().any(|record| record.has_message) => {}
            Some(start) => {
                emit(&self.raw[start..]);
                self.drop_raw();
            }
            None => self.emit_held_lines(emit),
        }
        self.records.pop();
    }

    /// Reads up to the end of the current string. Returns the rest of `bytes`.
    fn read_string<'b>(&mut self, bytes: &'b [u8], emit: &mut impl FnMut(&[u8])) -> &'b [u8] {
        let stop = if take(&mut self.is_escaped) { Some((0, 0)) } else { None };
        let stop = stop.or_else(|| memchr3(b'"', b'\\', b'\n', bytes).map(|offset| (offset, bytes[offset])));
        let (read, rest) = bytes.split_at(stop.map_or(bytes.len(), |(offset, _)| offset + 1));
        if matches!(stop, Some((_, b'\n'))) {
            // No string has a line break, so this line was cut off, and the next one starts afresh.
            self.finish(emit);
            *self = Self::default();
            return rest;
        }
        self.keep_raw(read);
        self.is_escaped = matches!(stop, Some((_, b'\\')));
        self.in_string = !matches!(stop, Some((_, b'"')));
        let content = &read[..read.len() - usize::from(!self.in_string)];
        let room = MAX_LINE_BYTES - self.string.len();
        self.string.extend_from_slice(&content[..content.len().min(room)]);
        if !self.in_string {
            self.end_string(emit);
            self.string.clear();
        }
        rest
    }

    fn end_string(&mut self, emit: &mut impl FnMut(&[u8])) {
        let Some(record) = self.records.last_mut() else {
            return emit(&[&b"\""[..], &self.string, b"\""].concat());
        };
        let is_any = |key: &[u8], names: &[&str]| names.iter().any(|name| name.as_bytes() == key);
        if self.expects_key {
            record.has_message |= self.string == b"msg";
            record.has_line_key |= is_any(&self.string, &LINE_KEYS);
            std::mem::swap(&mut self.key, &mut self.string);
        } else if is_log_line(&self.string) {
            record.held_bytes += self.string.len();
            record.lines.push(self.string.clone());
            if record.held_bytes > MAX_HELD_BYTES {
                self.emit_held_lines(emit);
            }
        } else if (is_any(&self.key, &POD_LABELS) || is_any(&self.key, &NAMESPACE_LABELS))
            && self.containers.last() != Some(&Container::Array)
            && record.labels.len() + self.string.len() < MAX_LABELS_BYTES
        {
            record.labels.extend([&b"\""[..], &self.key, b"\":\"", &self.string, b"\","].concat());
        }
    }

    fn emit_held_lines(&mut self, emit: &mut impl FnMut(&[u8])) {
        let Some(record) = self.records.last_mut().filter(|record| !record.lines.is_empty()) else { return };
        let lines = take(&mut record.lines);
        record.held_bytes = 0;
        let labels: Vec<_> = self.records.iter().flat_map(|record| &record.labels).copied().collect();
        for line in lines {
            emit(&[&b"{"[..], &labels, b"\"line\":\"", &line, b"\"}"].concat());
        }
        self.drop_raw();
    }
}
