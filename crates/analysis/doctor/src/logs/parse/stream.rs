//! Turns the bytes of a file into lines. Detects gzip, byte order marks, UTF-16 and JSON documents
//! from the first bytes.

use super::gunzip::GzipStreamDecoder;
use super::json_export::JsonExport;
use super::lines::{LineSink, LineSplitter};
use crate::encoding::{ChunkDecoder, Encoding, split_mark};

/// This many bytes are buffered to detect the encoding.
const SNIFF_BYTES: usize = 256;
pub(crate) const GZIP_MAGIC: &[u8] = &[0x1f, 0x8b];

/// A file being read.
#[derive(Default)]
pub(crate) struct FileStream {
    gunzip: Option<Box<GzipStreamDecoder>>,
    /// Only one layer of gzip is removed, because each layer multiplies the size.
    is_compressed: bool,
    /// The first bytes, which are buffered until the format is detected.
    sniff_buffer: Vec<u8>,
    format: Option<TextFormat>,
    line_splitter: LineSplitter,
    /// The number of bytes after decompression.
    byte_count: u64,
}

enum TextFormat {
    Lines,
    Utf16(ChunkDecoder),
    Json(JsonExport),
}

impl FileStream {
    pub(crate) fn feed(&mut self, bytes: &[u8], sink: &mut impl LineSink) {
        // The decompressor is taken out while it runs, so that its output is fed like a plain file.
        if let Some(mut gunzip) = self.gunzip.take() {
            gunzip.feed(bytes, &mut |text| self.feed(text, sink));
            self.gunzip = Some(gunzip);
        } else if self.format.is_some() {
            self.decode(bytes, sink);
        } else if let Some((head, rest)) = bytes.split_at_checked(SNIFF_BYTES - self.sniff_buffer.len()) {
            self.sniff_buffer.extend_from_slice(head);
            self.detect_format(sink);
            self.feed(rest, sink);
        } else {
            self.sniff_buffer.extend_from_slice(bytes);
        }
    }

    /// Detects the format from the buffered first bytes, then decodes them.
    fn detect_format(&mut self, sink: &mut impl LineSink) {
        let first_bytes = std::mem::take(&mut self.sniff_buffer);
        if first_bytes.starts_with(GZIP_MAGIC) && !self.is_compressed {
            self.is_compressed = true;
            self.gunzip = Some(Box::default());
            return self.feed(&first_bytes, sink);
        }
        let (encoding, text) = split_mark(&first_bytes);
        self.byte_count = (first_bytes.len() - text.len()) as u64;
        self.format = Some(match encoding {
            Encoding::Utf16(label) => TextFormat::Utf16(ChunkDecoder::new(label)),
            Encoding::Utf8 if JsonExport::starts(text) => TextFormat::Json(JsonExport::default()),
            Encoding::Utf8 => TextFormat::Lines,
        });
        self.decode(text, sink);
    }

    fn decode(&mut self, bytes: &[u8], sink: &mut impl LineSink) {
        self.byte_count += bytes.len() as u64;
        let line_splitter = &mut self.line_splitter;
        match &mut self.format {
            Some(TextFormat::Utf16(decoder)) => line_splitter.feed(decoder.decode(bytes).as_bytes(), sink),
            Some(TextFormat::Json(export)) => {
                if let Some(rest) = export.feed(bytes, &mut |record| line_splitter.emit_record(record, sink))
                {
                    self.format = Some(TextFormat::Lines);
                    line_splitter.feed(rest, sink);
                }
            }
            Some(TextFormat::Lines) | None => line_splitter.feed(bytes, sink),
        }
    }

    /// After `finish`: whether the file was compressed, and couldn't be read to its end.
    pub(crate) fn is_damaged(&mut self) -> bool {
        self.gunzip.as_mut().is_some_and(|gunzip| gunzip.is_damaged())
    }

    /// Ends the file. Returns its number of lines and bytes.
    pub(crate) fn finish(&mut self, sink: &mut impl LineSink) -> (u64, u64) {
        // A short gzip file takes two rounds.
        while self.format.is_none() {
            self.detect_format(sink);
        }
        if let Some(TextFormat::Json(export)) = &mut self.format {
            export.finish(&mut |record| self.line_splitter.emit_record(record, sink));
        }
        self.line_splitter.flush(sink);
        (self.line_count(), self.byte_count)
    }

    pub(crate) const fn line_count(&self) -> u64 {
        self.line_splitter.line_count
    }
}
