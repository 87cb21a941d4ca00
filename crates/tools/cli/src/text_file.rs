//! Reads a whole file as text, or refuses it.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::Path;

use ringside_doctor::input::archive::{self, UnpackError};
use ringside_plan::MAX_MANIFEST_BYTES;

/// A caller that reads many files can pass the same `buffer` each time.
pub(crate) fn read_text(path: &Path, max_bytes: usize, buffer: &mut Vec<u8>) -> io::Result<String> {
    buffer.clear();
    File::open(path)?.take(max_bytes as u64 + 1).read_to_end(buffer)?;
    match archive::decode_whole(buffer, max_bytes) {
        Ok(text) => Ok(String::from_utf8_lossy(&text).into_owned()),
        Err(UnpackError::TooLarge) => {
            Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("more than {} MiB", max_bytes >> 20)))
        }
        Err(error) => Err(io::Error::other(error)),
    }
}

/// A file that only gives hints, so it counts as empty if it can't be read.
pub(crate) fn read_or_empty(path: impl AsRef<Path>) -> String {
    read_text(path.as_ref(), MAX_MANIFEST_BYTES, &mut Vec::new()).unwrap_or_default()
}

/// A file that is only compared with another, which works at any size.
pub(crate) fn read_to_compare(path: impl AsRef<Path>) -> String {
    read_text(path.as_ref(), MAX_MANIFEST_BYTES, &mut Vec::new())
        .unwrap_or_else(|_| String::from_utf8_lossy(&fs::read(path).unwrap_or_default()).into_owned())
}

/// For bytes that a program printed from a file.
pub(crate) fn decode(bytes: &[u8]) -> String {
    String::from_utf8_lossy(&archive::decode_text(bytes, MAX_MANIFEST_BYTES)).into_owned()
}
