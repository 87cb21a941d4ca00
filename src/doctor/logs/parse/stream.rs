//! Turns the bytes of a file into lines: handles gzip, byte order marks, UTF-16 and arrays of JSON objects, detected
//! by the first bytes.

use super::gunzip::{self, Gunzip};
use super::lines::{LONGEST_LINE, Lines, Reason, Sink};
use crate::base::encoding::{Encoding, Wide};
use crate::doctor::logs::catalogue::matcher::Matcher;

/// Number of bytes needed to detect the encoding.
const OPENING: usize = 256;

/// A file being read.
#[derive(Default)]
pub(crate) struct Stream {
    packing: Packing,
    text: Text,
}

#[derive(Default)]
enum Packing {
    #[default]
    Unsure,
    /// Only the first byte of the magic number has arrived.
    Half,
    Plain,
    Gzip(Box<Gunzip>),
}

/// The encoding after decompression.
#[derive(Default)]
struct Text {
    opening: Vec<u8>,
    kind: Option<Kind>,
    lines: Lines,
    /// Bytes after decompression.
    bytes: u64,
}

enum Kind {
    Lines,
    Wide(Wide),
    Array(Array),
}

impl Stream {
    /// Reads the next bytes.
    pub(crate) fn feed(&mut self, matcher: &Matcher, mut bytes: &[u8], sink: &mut impl Sink) {
        if bytes.is_empty() {
            return;
        }
        if matches!(self.packing, Packing::Unsure | Packing::Half) {
            let had_first = matches!(self.packing, Packing::Half);
            let start = if had_first { 1 } else { 0 };
            let fits = bytes.iter().zip(&gunzip::MAGIC[start..]).take_while(|(a, b)| a == b).count();
            let known = start + fits;
            if known == 1 && fits == bytes.len() {
                self.packing = Packing::Half;
                return;
            }
            self.packing = if known == 2 { Packing::Gzip(Box::default()) } else { Packing::Plain };
            if had_first {
                self.unpacked(matcher, &gunzip::MAGIC[..1], sink);
            }
            if known == 2 && !had_first {
                self.unpacked(matcher, &gunzip::MAGIC, sink);
                bytes = &bytes[2..];
            }
        }
        self.unpacked(matcher, bytes, sink);
    }

    fn unpacked(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl Sink) {
        let text = &mut self.text;
        match &mut self.packing {
            Packing::Gzip(gunzip) => gunzip.feed(bytes, &mut |bytes| text.feed(matcher, bytes, sink)),
            _ => text.feed(matcher, bytes, sink),
        }
    }

    /// Ends the file. Returns its number of lines and bytes.
    pub(crate) fn end(mut self, matcher: &Matcher, sink: &mut impl Sink) -> (u64, u64) {
        if matches!(self.packing, Packing::Half) {
            self.text.feed(matcher, &gunzip::MAGIC[..1], sink);
        }
        self.text.end(matcher, sink)
    }

    pub(crate) const fn lines(&self) -> u64 {
        self.text.lines.count
    }
}

impl Text {
    fn feed(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl Sink) {
        self.bytes += bytes.len() as u64;
        if self.kind.is_none() {
            let room = OPENING - self.opening.len();
            self.opening.extend_from_slice(&bytes[..bytes.len().min(room)]);
            if self.opening.len() == OPENING {
                self.open(matcher, sink);
                self.pass(matcher, &bytes[room..], sink);
            }
            return;
        }
        self.pass(matcher, bytes, sink);
    }

    /// Detects the encoding from the first bytes, then passes them on.
    fn open(&mut self, matcher: &Matcher, sink: &mut impl Sink) {
        let opening = std::mem::take(&mut self.opening);
        let (encoding, skipped) = Encoding::of(&opening);
        let kind = match encoding {
            Encoding::Utf16 { big_endian } => Kind::Wide(Wide::new(big_endian)),
            Encoding::Utf8 => kind_of(&opening[skipped..]),
        };
        self.kind = Some(kind);
        self.pass(matcher, &opening[skipped..], sink);
    }

    fn pass(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl Sink) {
        let lines = &mut self.lines;
        match &mut self.kind {
            Some(Kind::Wide(wide)) => wide.feed(bytes, &mut |text| lines.feed(matcher, text, sink)),
            Some(Kind::Array(array)) => array.feed(matcher, bytes, lines, sink),
            Some(Kind::Lines) | None => lines.feed(matcher, bytes, sink),
        }
    }

    fn end(mut self, matcher: &Matcher, sink: &mut impl Sink) -> (u64, u64) {
        if self.kind.is_none() {
            let text = String::from_utf8_lossy(&self.opening);
            if text.trim().lines().count() == 1 && sink.fragment(text.trim()) {
                return (1, self.bytes);
            }
            self.open(matcher, sink);
        }
        self.lines.end(matcher, sink);
        (self.lines.count, self.bytes)
    }
}

/// An array of objects, or lines.
fn kind_of(opening: &[u8]) -> Kind {
    let mut signs = opening.iter().filter(|byte| !byte.is_ascii_whitespace());
    match (signs.next(), signs.next()) {
        (Some(b'['), Some(b'{')) => Kind::Array(Array::default()),
        _ => Kind::Lines,
    }
}

/// Passes on the objects of a JSON array as lines. Finds them by their braces.
#[derive(Default)]
struct Array {
    depth: u32,
    in_text: bool,
    escaped: bool,
    object: Vec<u8>,
}

impl Array {
    fn feed(&mut self, matcher: &Matcher, bytes: &[u8], lines: &mut Lines, sink: &mut impl Sink) {
        for &byte in bytes {
            if self.depth > 0 && self.object.len() < 4 * LONGEST_LINE {
                self.object.push(byte);
            }
            if self.in_text {
                self.in_text = byte != b'"' || self.escaped;
                self.escaped = byte == b'\\' && !self.escaped;
                continue;
            }
            match byte {
                b'"' => self.in_text = self.depth > 0,
                b'{' => {
                    if self.depth == 0 {
                        self.object.clear();
                        self.object.push(byte);
                    }
                    self.depth = self.depth.saturating_add(1);
                }
                b'}' if self.depth > 0 => {
                    self.depth -= 1;
                    if self.depth == 0 {
                        lines.count += 1;
                        match matcher.next(&self.object, 0) {
                            Some(_) => _ = sink.line(&self.object, lines.count, Reason::Candidate),
                            None => sink.routine(&self.object, lines.count),
                        }
                    }
                }
                _ => {}
            }
        }
    }
}
