//! Feeds logs to the decoder in chunks, in a worker or on the page.

use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

use crate::doctor::input::archive;
use crate::doctor::input::archive::Inner;
use crate::doctor::input::kind::LOOKED_AT;
use crate::doctor::logs::{Decoder, Reading};

/// So many bytes are compared at once.
const PIECE: f64 = (1 << 20) as f64;

/// A log and its name.
#[derive(Debug, Clone)]
pub(crate) struct Log {
    pub(crate) name: String,
    pub(crate) blob: Blob,
}

/// The progress.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Progress {
    /// Bytes read, before decompression.
    pub(crate) read: f64,
    /// Total bytes of all files.
    pub(crate) of: f64,
    pub(crate) lines: f64,
}

/// Reads logs one after the other in chunks of this size. `tell` reports progress and returns whether to continue.
pub(crate) async fn read(
    logs: &[Log],
    chunk: f64,
    mut tell: impl FnMut(Progress) -> bool,
) -> Result<Option<Reading>, String> {
    let mut decoder = Decoder::new();
    let of = logs.iter().map(|log| log.blob.size()).sum();
    let mut read = 0.0;
    for Log { name, blob } in logs {
        decoder.begin_file(name);
        let size = blob.size();
        // A short log may come from a chat. What that changed can only be undone in the whole text.
        let is_short = size <= LOOKED_AT as f64;
        let chunk = if is_short { size } else { chunk };
        let mut at = 0.0;
        while at < size {
            let end = (at + chunk).min(size);
            let bytes = bytes(blob, at, end).await;
            let bytes =
                bytes.ok_or_else(|| format!("Could not read {name}. Has it been moved or deleted?"))?;
            decoder.feed(&if is_short { archive::short(&bytes) } else { bytes.as_slice().into() });
            read += end - at;
            at = end;
            if !tell(Progress { read, of, lines: decoder.lines() as f64 }) {
                return Ok(None);
            }
        }
    }
    Ok(Some(decoder.finish()))
}

/// A part of a file.
pub(crate) async fn bytes(blob: &Blob, from: f64, to: f64) -> Option<Vec<u8>> {
    let part = blob.slice_with_f64_and_f64(from, to).ok()?;
    let buffer = JsFuture::from(part.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&buffer).to_vec())
}

/// Whether one text has all lines of the other, and perhaps more after them. Reads no further than they agree.
pub(crate) async fn is_one_begun_by_the_other(one: &Blob, other: &Blob) -> bool {
    let (shorter, longer) = if one.size() <= other.size() { (one, other) } else { (other, one) };
    let (mut at, length) = (0.0, shorter.size());
    while at < length {
        let end = (at + PIECE).min(length);
        let (known, new) = (bytes(shorter, at, end).await, bytes(longer, at, end).await);
        if known.is_none() || known != new {
            return false;
        }
        at = end;
    }
    // A line may also only begin like the last one.
    let edge = bytes(longer, (length - 1.0).max(0.0), (length + 1.0).min(longer.size())).await;
    length > 0.0 && (length == longer.size() || edge.is_some_and(|edge| edge.contains(&b'\n')))
}

/// The whole text of a configuration or a page, whatever its compression and encoding.
pub(crate) async fn text(blob: &Blob, most: usize) -> Option<String> {
    let bytes = bytes(blob, 0.0, blob.size()).await?;
    Some(String::from_utf8_lossy(&archive::plain(&bytes, most + 1)).into_owned())
}

/// The files in an archive by their names, or the file itself.
pub(crate) async fn unpacked(name: String, blob: Blob) -> Result<Vec<(String, Blob)>, String> {
    let start = bytes(&blob, 0.0, blob.size().min(LOOKED_AT as f64)).await;
    if !start.is_some_and(|start| archive::is_packed(&start)) {
        return Ok(vec![(name, blob)]);
    }
    // One byte more than allowed says that it is too large.
    let all = bytes(&blob, 0.0, blob.size().min(archive::MOST_BYTES as f64 + 1.0)).await;
    let files = archive::unpack(&all.unwrap_or_default()).map_err(|error| format!("{name}: {error}."))?;
    let file = |Inner { name: inner, bytes }: Inner| {
        let parts = js_sys::Array::of1(&Uint8Array::from(&*bytes));
        Some((format!("{name}/{inner}"), Blob::new_with_u8_array_sequence(&parts).ok()?))
    };
    Ok(files.into_iter().filter_map(file).collect())
}
