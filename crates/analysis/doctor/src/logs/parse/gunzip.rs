//! Decompresses gzip as a stream, in small pieces, so that a decompression bomb costs time but no memory.

use std::io::Write;

use flate2::write::MultiGzDecoder;

/// Decompresses a gzip file that arrives in chunks. The file may consist of several concatenated gzip
/// members.
pub(crate) struct GzipStreamDecoder {
    /// `None` once the file has ended or turned out to be corrupt. Any further input is ignored, as gzip
    /// does.
    decoder: Option<MultiGzDecoder<Vec<u8>>>,
}

impl Default for GzipStreamDecoder {
    fn default() -> Self {
        Self { decoder: Some(MultiGzDecoder::new(Vec::new())) }
    }
}

impl GzipStreamDecoder {
    /// Reads the next bytes and passes the decompressed data to `sink`, in pieces of at most 96 KiB.
    pub(crate) fn feed(&mut self, mut input: &[u8], sink: &mut impl FnMut(&[u8])) {
        while let Some(decoder) = &mut self.decoder
            && !input.is_empty()
        {
            // `write_all` would buffer everything that the input expands to, so write one step at a time.
            let result = decoder.write(input);
            let flush_result = decoder.flush();
            let output = decoder.get_mut();
            if !output.is_empty() {
                sink(output);
                output.clear();
            }
            match result {
                Ok(consumed @ 1..) if flush_result.is_ok() => input = &input[consumed..],
                _ => self.decoder = None,
            }
        }
    }

    /// Whether the input was corrupt, or ended too early.
    pub(crate) fn is_damaged(&mut self) -> bool {
        self.decoder.as_mut().is_none_or(|decoder| decoder.try_finish().is_err())
    }
}

#[cfg(test)]
mod tests {
    use flate2::{Compression, GzBuilder};

    use super::*;

    fn gzip_member(text: &[u8], header: GzBuilder) -> Vec<u8> {
        let mut encoder = header.write(Vec::new(), Compression::default());
        encoder.write_all(text).unwrap();
        encoder.finish().unwrap()
    }

    fn gunzip(bytes: &[u8], chunk_size: usize) -> (Vec<u8>, usize) {
        let (mut decoder, mut out, mut max_piece_len) = (GzipStreamDecoder::default(), Vec::new(), 0);
        for piece in bytes.chunks(chunk_size) {
            decoder.feed(piece, &mut |bytes| {
                out.extend_from_slice(bytes);
                max_piece_len = max_piece_len.max(bytes.len());
            });
        }
        (out, max_piece_len)
    }

    #[test]
    fn members_are_concatenated_for_any_chunk_size() {
        let text = "level=info msg=x\n".repeat(20_000).into_bytes();
        let header_with_name = GzBuilder::new().extra([1, 2, 3]).filename("loki.log");
        let file = [
            gzip_member(&text, GzBuilder::new()),
            gzip_member(b"second\n", header_with_name),
            b"\0\0".to_vec(),
        ]
        .concat();
        let expected = [&text[..], b"second\n"].concat();
        for chunk_size in [1, 7, 4096, file.len()] {
            let (out, max_piece_len) = gunzip(&file, chunk_size);
            assert!(out == expected, "chunks of {chunk_size}");
            assert!(max_piece_len <= 96 << 10, "{max_piece_len}");
        }
    }

    #[test]
    fn decompression_stops_at_a_corrupt_member() {
        let mut file = gzip_member(&b"line\n".repeat(1000), GzBuilder::new());
        file.truncate(file.len() / 2);
        file.extend([0xff; 100]);
        assert!(gunzip(&file, 16).0.len() <= 5000);
        assert_eq!(gunzip(b"\x1f\x8bnonsense", 3).0, b"");
    }
}
