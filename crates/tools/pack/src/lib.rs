//! Makes the published files small: it compresses them, and first merges and reorders the functions of WASM modules.
//!
//! This is the slow part of the site generator. As a crate of its own, it can be optimised alone.

mod functions;
mod merge;
mod order;

use std::io;

use brotli::enc::BrotliEncoderParams;
use brotli::enc::backward_references::BrotliEncoderMode;
use libdeflater::{CompressionLvl, Compressor};
pub use merge::merge_functions;
pub use order::reorder_functions;
pub use wasm_encoder::reencode::Error as ReorderError;

pub fn gzip(content: &[u8]) -> io::Result<Vec<u8>> {
    let mut compressor = Compressor::new(CompressionLvl::best());
    let mut compressed = vec![0; compressor.gzip_compress_bound(content.len())];
    let length = compressor.gzip_compress(content, &mut compressed).map_err(io::Error::other)?;
    compressed.truncate(length);
    Ok(compressed)
}

pub fn brotli(content: &[u8]) -> io::Result<Vec<u8>> {
    let mut compressed = Vec::new();
    let mut params = BrotliEncoderParams { quality: 11, size_hint: content.len(), ..Default::default() };
    if content.starts_with(b"\0asm") {
        // Brotli's default context model is tuned for text, not for WASM.
        params.mode = BrotliEncoderMode::BROTLI_FORCE_MSB_PRIOR;
        // The largest modules don't fit into the default window of 4 MB.
        params.lgwin = 23;
    }
    brotli::BrotliCompress(&mut &content[..], &mut compressed, &params)?;
    Ok(compressed)
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;

    #[test]
    fn both_formats_round_trip_and_are_smaller() {
        let content = b"the walk goes clockwise from the key's token ".repeat(50);
        let (gz, br) = (gzip(&content).unwrap(), brotli(&content).unwrap());
        let mut from_gz = Vec::new();
        flate2::read::GzDecoder::new(&gz[..]).read_to_end(&mut from_gz).unwrap();
        let mut from_br = Vec::new();
        brotli::BrotliDecompress(&mut &br[..], &mut from_br).unwrap();
        assert_eq!((&from_gz, &from_br), (&content, &content));
        assert!(gz.len() < content.len() && br.len() < content.len());
    }
}
