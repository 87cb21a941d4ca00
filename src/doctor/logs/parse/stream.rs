//! Turns the bytes of a file into lines. Detects gzip, byte order marks, UTF-16 and JSON documents
//! from the first bytes.

use super::gunzip::{self, GzipStreamDecoder};
use super::json_export::JsonExport;
use super::lines::{LineSink, LineSplitter};
use crate::base::encoding::{Encoding, Utf16Decoder};
use crate::doctor::logs::catalogue::matcher::Matcher;

/// This many bytes are buffered to detect the encoding.
const SNIFF_BYTES: usize = 256;

/// A file being read.
#[derive(Default)]
pub(crate) struct FileStream {
    /// The first bytes, which are held back until they show whether the file is compressed.
    magic: Vec<u8>,
    gunzip: Option<Box<GzipStreamDecoder>>,
    text_decoder: TextDecoder,
}

/// Decodes the bytes after decompression.
#[derive(Default)]
struct TextDecoder {
    /// The first bytes, which are buffered until the format is detected.
    sniff_buffer: Vec<u8>,
    format: Option<TextFormat>,
    line_splitter: LineSplitter,
    /// The number of bytes after decompression.
    byte_count: u64,
}

enum TextFormat {
    Lines,
    Utf16(Utf16Decoder),
    Json(JsonExport),
}

impl FileStream {
    pub(crate) fn feed(&mut self, matcher: &Matcher, mut bytes: &[u8], sink: &mut impl LineSink) {
        while self.magic.len() < gunzip::MAGIC.len() {
            let Some((byte, rest)) = bytes.split_first() else { return };
            self.magic.push(*byte);
            bytes = rest;
            if let [first, second] = self.magic[..] {
                self.gunzip = ([first, second] == gunzip::MAGIC).then(Box::default);
                self.decompress(matcher, &[first, second], sink);
            }
        }
        self.decompress(matcher, bytes, sink);
    }

    fn decompress(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl LineSink) {
        let text_decoder = &mut self.text_decoder;
        match &mut self.gunzip {
            Some(gunzip) => gunzip.feed(bytes, &mut |bytes| text_decoder.feed(matcher, bytes, sink)),
            None => text_decoder.feed(matcher, bytes, sink),
        }
    }

    /// Ends the file. Returns its number of lines and bytes.
    pub(crate) fn finish(mut self, matcher: &Matcher, sink: &mut impl LineSink) -> (u64, u64) {
        if self.magic.len() < gunzip::MAGIC.len() {
            self.text_decoder.feed(matcher, &self.magic, sink);
        }
        self.text_decoder.finish(matcher, sink)
    }

    pub(crate) const fn line_count(&self) -> u64 {
        self.text_decoder.line_splitter.line_count
    }
}

impl TextDecoder {
    fn feed(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl LineSink) {
        self.byte_count += bytes.len() as u64;
        if self.format.is_none() {
            let missing_len = SNIFF_BYTES - self.sniff_buffer.len();
            self.sniff_buffer.extend_from_slice(&bytes[..bytes.len().min(missing_len)]);
            if self.sniff_buffer.len() == SNIFF_BYTES {
                self.detect_format(matcher, sink);
                self.decode(matcher, &bytes[missing_len..], sink);
            }
            return;
        }
        self.decode(matcher, bytes, sink);
    }

    /// Detects the format from the buffered first bytes, then decodes them.
    fn detect_format(&mut self, matcher: &Matcher, sink: &mut impl LineSink) {
        let first_bytes = std::mem::take(&mut self.sniff_buffer);
        let (encoding, bom_len) = Encoding::detect(&first_bytes);
        let format = match encoding {
            Encoding::Utf16 { big_endian } => TextFormat::Utf16(Utf16Decoder::new(big_endian)),
            Encoding::Utf8 if JsonExport::starts(&first_bytes[bom_len..]) => {
                TextFormat::Json(JsonExport::default())
            }
            Encoding::Utf8 => TextFormat::Lines,
        };
        self.format = Some(format);
        self.decode(matcher, &first_bytes[bom_len..], sink);
    }

    fn decode(&mut self, matcher: &Matcher, bytes: &[u8], sink: &mut impl LineSink) {
        let line_splitter = &mut self.line_splitter;
        match &mut self.format {
            Some(TextFormat::Utf16(decoder)) => {
                decoder.feed(bytes, &mut |text| line_splitter.feed(matcher, text, sink))
            }
            Some(TextFormat::Json(export)) => {
                if let Some(rest) =
                    export.feed(bytes, &mut |record| line_splitter.emit_record(matcher, record, sink))
                {
                    self.format = Some(TextFormat::Lines);
                    line_splitter.feed(matcher, rest, sink);
                }
            }
            Some(TextFormat::Lines) | None => line_splitter.feed(matcher, bytes, sink),
        }
    }

    fn finish(mut self, matcher: &Matcher, sink: &mut impl LineSink) -> (u64, u64) {
        if self.format.is_none() {
            self.detect_format(matcher, sink);
        }
        if let Some(TextFormat::Json(export)) = &mut self.format {
            export.finish(&mut |record| self.line_splitter.emit_record(matcher, record, sink));
        }
        self.line_splitter.flush(matcher, sink);
        (self.line_splitter.line_count, self.byte_count)
    }
}
