//! Turns bytes into UTF-8, by their byte order mark alone.
//!
//! `encoding_rs` would add 97 kB to a WASM module, so the browser's own decoder does the work there.

use std::borrow::Cow;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Encoding {
    Utf8,
    /// The label is that of the Encoding Standard.
    Utf16(&'static str),
}

/// The encoding that a file's mark names, and the bytes after the mark.
pub(crate) fn split_mark(bytes: &[u8]) -> (Encoding, &[u8]) {
    match bytes {
        [0xff, 0xfe, text @ ..] => (Encoding::Utf16("utf-16le"), text),
        [0xfe, 0xff, text @ ..] => (Encoding::Utf16("utf-16be"), text),
        [0xef, 0xbb, 0xbf, text @ ..] | text => (Encoding::Utf8, text),
    }
}

/// Bytes without a mark stay as they are, because they may be binary.
pub(crate) fn to_utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    match split_mark(bytes) {
        (Encoding::Utf8, text) => text.into(),
        (Encoding::Utf16(label), text) => ChunkDecoder::new(label).decode(text).into_bytes().into(),
    }
}

/// Keeps an incomplete character for the next chunk.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) struct ChunkDecoder(encoding_rs::Decoder);

#[cfg(not(target_arch = "wasm32"))]
impl ChunkDecoder {
    pub(crate) fn new(label: &str) -> Self {
        let encoding =
            encoding_rs::Encoding::for_label(label.as_bytes()).expect("the label is a standard one");
        Self(encoding.new_decoder_without_bom_handling())
    }

    pub(crate) fn decode(&mut self, chunk: &[u8]) -> String {
        let mut text = String::with_capacity(self.0.max_utf8_buffer_length(chunk.len()).unwrap_or_default());
        let _ = self.0.decode_to_string(chunk, &mut text, false);
        text
    }
}

#[cfg(target_arch = "wasm32")]
pub(crate) struct ChunkDecoder(web_sys::TextDecoder);

#[cfg(target_arch = "wasm32")]
impl ChunkDecoder {
    pub(crate) fn new(label: &str) -> Self {
        Self(web_sys::TextDecoder::new_with_label(label).expect("the label is a standard one"))
    }

    pub(crate) fn decode(&mut self, chunk: &[u8]) -> String {
        let options = web_sys::TextDecodeOptions::new();
        options.set_stream(true);
        self.0.decode_with_u8_array_and_options(chunk, &options).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_decides_the_encoding_and_is_removed() {
        let text = "{\"id\": \"löki 😀\"}\r\n";
        let marked = format!("\u{feff}{text}");
        for to_bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<_> = marked.encode_utf16().flat_map(to_bytes).collect();
            assert_eq!(*to_utf8(&bytes), *text.as_bytes());
        }
        assert_eq!(*to_utf8(marked.as_bytes()), *text.as_bytes());
    }

    #[test]
    fn bytes_without_a_mark_are_unchanged() {
        for bytes in [&b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..], b"a\0b\0c\0", b"", &[0x1f, 0x8b, 8, 0]] {
            assert_eq!(*to_utf8(bytes), *bytes);
        }
    }
}
