//! Decompresses gzip as a stream, a little at a time, so a zip bomb costs time but no memory.

use std::io::Write;

use flate2::write::MultiGzDecoder;

/// The first bytes of a gzip file.
pub(crate) const MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Decompresses a gzip file that arrives in chunks, with any number of members.
pub(crate) struct Gunzip {
    /// `None` once the file has ended or turned out to be corrupt. Any further input is ignored, as gzip
    /// does.
    decoder: Option<MultiGzDecoder<Vec<u8>>>,
}

impl Default for Gunzip {
    fn default() -> Self {
        Self { decoder: Some(MultiGzDecoder::new(Vec::new())) }
    }
}

impl Gunzip {
    /// Reads the next bytes and passes the decompressed data to `sink`, in pieces of at most 96 KiB.
    pub(crate) fn feed(&mut self, mut input: &[u8], sink: &mut impl FnMut(&[u8])) {
        while let Some(decoder) = &mut self.decoder
            && !input.is_empty()
        {
            // `write_all` would buffer everything that the input expands to, so write one step at a time.
            let result = decoder.write(input);
            let flushed = decoder.flush();
            let output = decoder.get_mut();
            if !output.is_empty() {
                sink(output);
                output.clear();
            }
            match result {
                Ok(consumed @ 1..) if flushed.is_ok() => input = &input[consumed..],
                _ => self.decoder = None,
            }
        }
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
        let (mut gunzip, mut out, mut longest) = (Gunzip::default(), Vec::new(), 0);
        for piece in bytes.chunks(chunk_size) {
            gunzip.feed(piece, &mut |bytes| {
                out.extend_from_slice(bytes);
                longest = longest.max(bytes.len());
            });
        }
        (out, longest)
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
            let (out, longest) = gunzip(&file, chunk_size);
            assert!(out == expected, "chunks of {chunk_size}");
            assert!(longest <= 96 << 10, "{longest}");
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
