//! Unpacks inputs that contain several files, so that they can be read like a folder: archives, and the
//! output of `kubectl cluster-info dump`.

use std::borrow::Cow;
use std::io::{self, Cursor, Read};

use flate2::read::{DeflateDecoder, MultiGzDecoder};
use rawzip::{CompressionMethod, ZipArchive};

use super::typography;
use crate::encoding;
use crate::logs::GZIP_MAGIC;

/// A file from an archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchivedFile {
    /// The path inside the archive.
    pub name: String,
    pub bytes: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnpackError {
    #[error("more than {} MB or {MAX_FILES} files are in it; unpack it, and give what matters", MAX_ARCHIVE_BYTES >> 20)]
    TooLarge,
    #[error("the archive is damaged: {0}")]
    Damaged(String),
}

/// Limits both the size of an archive and the total size of its unpacked files.
pub const MAX_ARCHIVE_BYTES: usize = 256 << 20;
const MAX_FILES: usize = 2_000;
/// Gzip files in an archive are read as streams, so they may expand beyond `MAX_ARCHIVE_BYTES`, up to this
/// multiple of the archive's size. Real logs stay well below it.
const MAX_COMPRESSION_RATIO: u64 = 100;

const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
/// The offset and the value of tar's magic number.
const TAR_MAGIC: (usize, &[u8]) = (257, b"ustar");

/// The markers around a container's log in a kubectl dump.
const LOG_START_MARKER: &str = "==== START logs for container ";
const LOG_END_MARKER: &str = "==== END logs for container ";
/// The output of `kubectl cluster-info dump` has this text near its start.
const DUMP_MARKER: &str = "\"kind\": \"NodeList\"";

/// Whether an input that starts with these bytes contains other files.
pub fn is_archive(prefix: &[u8]) -> bool {
    prefix.starts_with(ZIP_MAGIC) || is_tar(prefix) || is_tar(&gunzip(prefix, 512)) || is_kubectl_dump(prefix)
}

fn is_tar(prefix: &[u8]) -> bool {
    prefix.get(TAR_MAGIC.0..).is_some_and(|magic| magic.starts_with(TAR_MAGIC.1))
}

/// Decompresses up to `max_bytes` of a gzip file. Empty for any other file.
fn gunzip(bytes: &[u8], max_bytes: usize) -> Vec<u8> {
    let mut content = Vec::new();
    // A truncated file is read as far as it goes.
    let _ = MultiGzDecoder::new(bytes).take(max_bytes as u64).read_to_end(&mut content);
    content
}

/// Whether a whole file begins like gzip, and is corrupt or cut off.
pub(crate) fn is_damaged_gzip(bytes: &[u8]) -> bool {
    let mut content = MultiGzDecoder::new(bytes).take(MAX_SMALL_FILE_BYTES as u64);
    bytes.starts_with(GZIP_MAGIC) && io::copy(&mut content, &mut io::sink()).is_err()
}

fn is_kubectl_dump(prefix: &[u8]) -> bool {
    let start_text = String::from_utf8_lossy(&prefix[..prefix.len().min(200)]);
    start_text.trim_start().starts_with(LOG_START_MARKER)
        || start_text.trim_start().starts_with('{') && start_text.contains(DUMP_MARKER)
}

/// Returns a file's text as plain UTF-8. A gzip file is decompressed first, up to `max_bytes`. Binary data
/// isn't converted.
pub fn decode_text(bytes: &[u8], max_bytes: usize) -> Cow<'_, [u8]> {
    if !bytes.starts_with(GZIP_MAGIC) {
        return to_plain_text(bytes);
    }
    to_plain_text(&gunzip(bytes, max_bytes)).into_owned().into()
}

fn to_plain_text(bytes: &[u8]) -> Cow<'_, [u8]> {
    let text = encoding::to_utf8(bytes);
    let repaired = str::from_utf8(&text).ok().and_then(typography::repair);
    repaired.map_or(text, |repaired| repaired.into_bytes().into())
}

/// Like [`decode_text`], but never returns only a part of the text.
pub fn decode_whole(bytes: &[u8], max_bytes: usize) -> Result<Cow<'_, [u8]>, UnpackError> {
    if bytes.len() > max_bytes {
        return Err(UnpackError::TooLarge);
    } else if !bytes.starts_with(GZIP_MAGIC) {
        return Ok(to_plain_text(bytes));
    }

    let mut content = Vec::new();
    match MultiGzDecoder::new(bytes).take(max_bytes as u64 + 1).read_to_end(&mut content) {
        Ok(length) if length > max_bytes => Err(UnpackError::TooLarge),
        Ok(_) => Ok(to_plain_text(&content).into_owned().into()),
        Err(error) => Err(UnpackError::Damaged(error.to_string())),
    }
}

/// Decompresses and decodes a whole small file for log analysis. A large file is returned unchanged, because
/// the log analyzer decodes it in chunks.
pub fn decode_if_small(bytes: &[u8]) -> Cow<'_, [u8]> {
    let text = decode_text(bytes, MAX_SMALL_FILE_BYTES);
    // The analyzer would decompress a second layer of gzip, which no limit has counted.
    if text.len() < MAX_SMALL_FILE_BYTES && !text.starts_with(GZIP_MAGIC) { text } else { bytes.into() }
}

/// The size up to which a file is decoded in one piece. It is large enough for any log that was copied from a
/// chat message.
const MAX_SMALL_FILE_BYTES: usize = 2 << 20;

/// Extracts the files from a zip or tar archive or from a kubectl dump.
pub fn unpack(bytes: &[u8]) -> Result<Vec<ArchivedFile>, UnpackError> {
    unpack_with_limit(bytes, MAX_ARCHIVE_BYTES)
}

fn unpack_with_limit(bytes: &[u8], max_bytes: usize) -> Result<Vec<ArchivedFile>, UnpackError> {
    let mut collector = FileCollector {
        files: Vec::new(),
        remaining_bytes: max_bytes,
        remaining_expanded_bytes: (bytes.len() as u64 * MAX_COMPRESSION_RATIO).max(max_bytes as u64),
    };
    if bytes.len() > max_bytes {
        return Err(UnpackError::TooLarge);
    } else if bytes.starts_with(ZIP_MAGIC) {
        unpack_zip(bytes, &mut collector)?
    } else if is_tar(bytes) {
        unpack_tar(Cursor::new(bytes), &mut collector)?
    } else if bytes.starts_with(GZIP_MAGIC) {
        unpack_tar(MultiGzDecoder::new(bytes), &mut collector)?
    } else {
        unpack_kubectl_dump(&String::from_utf8_lossy(bytes), &mut collector)?
    }
    Ok(collector.files)
}

struct FileCollector {
    files: Vec<ArchivedFile>,
    /// How much more may be held in memory.
    remaining_bytes: usize,
    /// How much more there may be to read, once gzip files are also decompressed.
    remaining_expanded_bytes: u64,
}

impl FileCollector {
    /// Reads a file to its end and collects it. The size limit applies to the unpacked bytes, which guards
    /// against decompression bombs.
    fn add(&mut self, name: &str, content: impl Read) -> Result<(), UnpackError> {
        // macOS adds metadata files to archives.
        if name.starts_with("__MACOSX/")
            || name.rsplit('/').next().is_some_and(|file_name| file_name.starts_with("._"))
        {
            return Ok(());
        }
        let mut bytes = Vec::new();
        content.take(self.remaining_bytes as u64 + 1).read_to_end(&mut bytes).map_err(damaged_error)?;
        if bytes.len() > self.remaining_bytes || self.files.len() >= MAX_FILES {
            return Err(UnpackError::TooLarge);
        }
        self.remaining_bytes -= bytes.len();
        let expanded_len = expanded_len(&bytes, self.remaining_expanded_bytes + 1);
        self.remaining_expanded_bytes =
            self.remaining_expanded_bytes.checked_sub(expanded_len).ok_or(UnpackError::TooLarge)?;
        if is_kubernetes_list(&String::from_utf8_lossy(&bytes[..bytes.len().min(100)])) {
            return Ok(());
        }
        self.files.push(ArchivedFile { name: name.to_owned(), bytes });
        Ok(())
    }
}

/// The size of a file's content. A gzip file is decompressed, up to `max_bytes`, because the size in its
/// trailer may be wrong.
fn expanded_len(bytes: &[u8], max_bytes: u64) -> u64 {
    if !bytes.starts_with(GZIP_MAGIC) {
        return bytes.len() as u64;
    }
    let mut content = MultiGzDecoder::new(bytes).take(max_bytes);
    // A truncated file is read as far as it goes.
    let _ = io::copy(&mut content, &mut io::sink());
    max_bytes - content.limit()
}

fn damaged_error(error: impl std::fmt::Display) -> UnpackError {
    UnpackError::Damaged(error.to_string())
}

fn unpack_tar(archive: impl Read, collector: &mut FileCollector) -> Result<(), UnpackError> {
    // Entries that are skipped still have to be read, so the limit applies to the whole stream.
    let mut archive = tar::Archive::new(archive.take(2 * MAX_ARCHIVE_BYTES as u64));
    for entry in archive.entries().map_err(damaged_error)? {
        let entry = entry.map_err(damaged_error)?;
        if entry.header().entry_type().is_file() {
            let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
            collector.add(&name, entry)?;
        }
    }
    Ok(())
}

fn unpack_zip(bytes: &[u8], collector: &mut FileCollector) -> Result<(), UnpackError> {
    let archive = ZipArchive::from_slice(bytes).map_err(damaged_error)?;
    let mut entries = archive.entries();
    while let Some(entry) = entries.next_entry().map_err(damaged_error)? {
        if entry.is_dir() {
            continue;
        }
        let name = String::from_utf8_lossy(entry.file_path().as_ref()).into_owned();
        let content = archive.get_entry(entry.wayfinder()).map_err(damaged_error)?;
        match entry.compression_method() {
            CompressionMethod::STORE => collector.add(&name, content.data())?,
            CompressionMethod::DEFLATE => collector.add(&name, DeflateDecoder::new(content.data()))?,
            _ => return Err(damaged_error(format!("{name} uses an unsupported compression method"))),
        }
    }
    Ok(())
}

/// Extracts the logs of all containers, and skips the lists of Kubernetes objects around them.
fn unpack_kubectl_dump(text: &str, collector: &mut FileCollector) -> Result<(), UnpackError> {
    for part in text.split(LOG_START_MARKER).skip(1) {
        // Each part starts with a title line such as `loki of pod logging/loki-0 ====`.
        let (title, log) = part.split_once('\n').unwrap_or((part, ""));
        let title = title.trim_end().trim_end_matches(" ====");
        let (container, pod) = title.split_once(" of pod ").unwrap_or((title, "pod"));
        let log = log.split(LOG_END_MARKER).next().unwrap_or_default();
        collector.add(&format!("{pod}/{container}.log"), log.as_bytes())?;
    }
    Ok(())
}

/// Whether a text is a list of Kubernetes objects. `kubectl cluster-info dump --output-directory` writes such
/// lists as separate files.
pub(crate) fn is_kubernetes_list(text: &str) -> bool {
    const OBJECT_KINDS: [&str; 8] =
        ["DaemonSet", "Deployment", "Event", "Node", "Pod", "ReplicaSet", "ReplicationController", "Service"];
    let start_text = text.get(..100).unwrap_or(text);
    let kind_field = start_text.split_once("\"kind\": \"").or_else(|| start_text.split_once("kind: "));
    kind_field.is_some_and(|(_, kind)| {
        OBJECT_KINDS
            .iter()
            .any(|object_kind| kind.strip_prefix(object_kind).is_some_and(|rest| rest.starts_with("List")))
    })
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::{DeflateEncoder, GzEncoder};
    use ringside_engine::base::prng::Prng;

    use super::*;

    fn archived_file(name: &str, text: &str) -> ArchivedFile {
        ArchivedFile { name: name.into(), bytes: text.into() }
    }

    fn make_tar(files: &[(&str, &[u8])]) -> Vec<u8> {
        let mut builder = tar::Builder::new(Vec::new());
        for (name, bytes) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(bytes.len() as u64);
            builder.append_data(&mut header, name, *bytes).unwrap();
        }
        builder.into_inner().unwrap()
    }

    fn make_gzip(bytes: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    fn make_zip(name: &str, bytes: &[u8]) -> Vec<u8> {
        let mut output = Vec::new();
        let mut archive = rawzip::ZipArchiveWriter::new(&mut output);
        let method = CompressionMethod::DEFLATE;
        let (mut entry, config) = archive.new_file(name).compression_method(method).start().unwrap();
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::default()));
        writer.write_all(bytes).unwrap();
        let (encoder, descriptor) = writer.finish().unwrap();
        encoder.finish().unwrap();
        entry.finish(descriptor).unwrap();
        archive.finish().unwrap();
        output
    }

    #[test]
    fn every_archive_format_unpacks_with_file_names() {
        let long_name = format!("logs/{}/loki.log", "a".repeat(150));
        let tar = make_tar(&[("loki-0/ring.json", b"{}"), (&long_name, b"level=info"), ("._x", b"")]);
        let expected = [archived_file("loki-0/ring.json", "{}"), archived_file(&long_name, "level=info")];
        for archive in [tar.clone(), make_gzip(&tar)] {
            assert!(is_archive(&archive));
            assert_eq!(unpack(&archive).unwrap(), expected);
        }
        let zip = make_zip("a/b.log", b"level=info");
        assert!(is_archive(&zip));
        assert_eq!(unpack(&zip).unwrap(), [archived_file("a/b.log", "level=info")]);
    }

    #[test]
    fn gzipped_logs_and_plain_text_are_not_archives() {
        for input in
            [make_gzip(b"level=info msg=x"), b"level=info".to_vec(), b"{\"shards\":[]}".to_vec(), Vec::new()]
        {
            assert!(!is_archive(&input));
        }
    }

    #[test]
    fn decompression_bomb_and_damaged_archive_are_rejected() {
        let bomb = make_gzip(&make_tar(&[("zeros", &[0; 100_000])]));
        assert!(bomb.len() < 1_000 && unpack_with_limit(&bomb, 100_000).is_ok());
        assert_eq!(unpack_with_limit(&bomb, 99_999), Err(UnpackError::TooLarge));
        let mut broken = make_zip("a", b"level=info");
        broken.truncate(40);
        assert!(matches!(unpack(&broken), Err(UnpackError::Damaged(_))));
    }

    #[test]
    fn gzip_files_in_an_archive_share_its_limit() {
        let file = make_gzip(&[b' '; 60_000]);
        let unpack_copies = |count| {
            let archive = make_gzip(&make_tar(&vec![("a.gz", &file[..]); count]));
            unpack_with_limit(&archive, 100_000).map(|files| files.len())
        };
        assert_eq!((unpack_copies(1), unpack_copies(2)), (Ok(1), Err(UnpackError::TooLarge)));
    }

    #[test]
    fn an_ordinary_gzipped_log_in_an_archive_may_exceed_the_limit() {
        let mut prng = Prng::stream(0, "chunks", 0);
        let lines: Vec<_> =
            (0..4_000).map(|_| format!("level=info msg=flushed chunk={:x}", prng.next_u64())).collect();
        let archive = make_zip("loki.log.gz", &make_gzip(lines.join("\n").as_bytes()));
        assert!(unpack_with_limit(&archive, 100_000).is_ok());
    }

    #[test]
    fn only_one_layer_of_gzip_is_removed_from_a_log() {
        let file = make_gzip(&make_gzip(b"level=info"));
        assert_eq!(decode_if_small(&file).into_owned(), file);
    }

    #[test]
    fn kubectl_dump_unpacks_to_one_log_per_container() {
        let dump = "{\n    \"kind\": \"NodeList\",\n    \"apiVersion\": \"v1\"\n}\n\
                    ==== START logs for container loki of pod logging/loki-0 ====\nlevel=info msg=a\n\
                    ==== END logs for container loki of pod logging/loki-0 ====\n\
                    ==== START logs for container loki of pod logging/loki-1 ====\nlevel=info msg=b\n\
                    ==== END logs for container loki of pod logging/loki-1 ====\n";
        assert!(is_archive(dump.as_bytes()) && is_kubernetes_list(dump));
        let logs = [
            archived_file("logging/loki-0/loki.log", "level=info msg=a\n"),
            archived_file("logging/loki-1/loki.log", "level=info msg=b\n"),
        ];
        assert_eq!(unpack(dump.as_bytes()).unwrap(), logs);
    }
}
