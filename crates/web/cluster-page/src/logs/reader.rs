//! Feeds logs to the analyzer in chunks, in a worker or on the main thread.

use js_sys::Uint8Array;
use ringside_doctor::input::file::{OpenedFile, UnusableInput};
use ringside_doctor::input::kind::DETECTION_BYTES;
use ringside_doctor::input::{archive, file, sections};
use ringside_doctor::logs::LogAnalyzer;
use ringside_doctor::logs::report::commands::DraftReport;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

const COMPARE_CHUNK_BYTES: f64 = (1 << 20) as f64;

#[derive(Debug, Clone)]
pub(crate) struct LogFile {
    pub(crate) name: String,
    pub(crate) blob: Blob,
}

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct ReadProgress {
    /// Bytes read, before decompression.
    pub(crate) bytes_read: f64,
    pub(crate) total_bytes: f64,
    pub(crate) lines: f64,
}

/// Analyzes the logs one after the other. `on_progress` returns whether to continue; the result is `None` if
/// it cancels.
pub(crate) async fn analyze_logs(
    logs: &[LogFile],
    chunk_size: f64,
    mut on_progress: impl FnMut(ReadProgress) -> bool,
) -> Result<Option<DraftReport>, String> {
    let mut analyzer = LogAnalyzer::new();
    let total_bytes = logs.iter().map(|log| log.blob.size()).sum();
    let mut bytes_read = 0.0;
    for LogFile { name, blob } in logs {
        analyzer.begin_file(name);
        let size = blob.size();
        // A short log may have been mangled by a chat app, which can only be undone on the whole text.
        let is_short = size <= DETECTION_BYTES as f64;
        let chunk_size = if is_short { size } else { chunk_size };
        let mut offset = 0.0;
        while offset < size {
            let end = (offset + chunk_size).min(size);
            let bytes = read_range(blob, offset, end).await;
            let bytes =
                bytes.ok_or_else(|| format!("Could not read {name}. Has it been moved or deleted?"))?;
            analyzer.feed(&if is_short { archive::decode_if_small(&bytes) } else { bytes.as_slice().into() });
            bytes_read += end - offset;
            offset = end;
            if !on_progress(ReadProgress { bytes_read, total_bytes, lines: analyzer.line_count() as f64 }) {
                return Ok(None);
            }
        }
    }
    Ok(Some(analyzer.finish_draft().0))
}

pub(crate) async fn read_range(blob: &Blob, from: f64, to: f64) -> Option<Vec<u8>> {
    let part = blob.slice_with_f64_and_f64(from, to).ok()?;
    let buffer = JsFuture::from(part.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&buffer).to_vec())
}

/// Whether the shorter blob is a prefix of the longer one, ending at a line boundary. Stops reading at the
/// first difference.
pub(crate) async fn one_is_prefix_of_other(a: &Blob, b: &Blob) -> bool {
    let (shorter, longer) = if a.size() <= b.size() { (a, b) } else { (b, a) };
    let (mut offset, length) = (0.0, shorter.size());
    while offset < length {
        let end = (offset + COMPARE_CHUNK_BYTES).min(length);
        let (shorter_chunk, longer_chunk) =
            (read_range(shorter, offset, end).await, read_range(longer, offset, end).await);
        if shorter_chunk.is_none() || shorter_chunk != longer_chunk {
            return false;
        }
        offset = end;
    }
    // The shorter text must end at a line boundary of the longer one.
    let boundary = read_range(longer, (length - 1.0).max(0.0), (length + 1.0).min(longer.size())).await;
    length > 0.0 && (length == longer.size() || boundary.is_some_and(|boundary| boundary.contains(&b'\n')))
}

/// The files in an archive, or the kinds of input in a text, each with its name.
pub(crate) async fn unpack_archive(name: &str, blob: &Blob) -> Result<Vec<(String, Blob)>, UnusableInput> {
    let prefix = read_range(blob, 0.0, blob.size().min(DETECTION_BYTES as f64)).await.unwrap_or_default();
    if !archive::is_archive(&prefix) && sections::split(&prefix).is_none() {
        return Ok(vec![(name.to_owned(), blob.clone())]);
    }
    // Read one byte beyond the limit, so that an oversized archive is detected.
    let bytes = read_range(blob, 0.0, archive::MAX_ARCHIVE_BYTES as f64 + 1.0).await.unwrap_or_default();
    let files = file::open(name, &*bytes)?;
    let to_named_blob = |file: OpenedFile<'_>| {
        let parts = js_sys::Array::of1(&Uint8Array::from(&*file.buffer));
        Some((file.name, Blob::new_with_u8_array_sequence(&parts).ok()?))
    };
    Ok(files.into_iter().filter_map(to_named_blob).collect())
}
