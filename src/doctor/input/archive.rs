//! Takes apart what has several files in it, so that they are read like those in a folder: archives, and what
//! `kubectl cluster-info dump` prints.

use std::borrow::Cow;
use std::io::{Cursor, Read};

use flate2::read::{DeflateDecoder, MultiGzDecoder};
use rawzip::{CompressionMethod, ZipArchive};

use crate::base::encoding;

/// A file that was in another one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inner {
    /// Its path in there.
    pub name: String,
    pub bytes: Vec<u8>,
}

/// Why nothing was taken out.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum UnpackError {
    #[error("more than {} MB or {MOST_FILES} files are in it; unpack it, and give what matters", MOST_BYTES >> 20)]
    TooLarge,
    #[error("the archive is damaged: {0}")]
    Damaged(String),
}

/// Bytes that are read of an archive, and that may be in it altogether.
pub const MOST_BYTES: usize = 256 << 20;
const MOST_FILES: usize = 2_000;

const GZIP: &[u8] = &[0x1f, 0x8b];
const ZIP: &[u8] = b"PK\x03\x04";
/// Where a tar file says that it is one.
const TAR: (usize, &[u8]) = (257, b"ustar");

/// How the logs of a container begin and end in a dump of kubectl.
const BEGINS: &str = "==== START logs for container ";
const ENDS: &str = "==== END logs for container ";
/// How such a dump begins, near enough.
const DUMP: &str = "\"kind\": \"NodeList\"";

/// Whether something that begins like this has other files in it.
pub fn is_packed(start: &[u8]) -> bool {
    start.starts_with(ZIP) || is_tar(start) || is_tar(&unzipped(start)) || is_dump(start)
}

fn is_tar(start: &[u8]) -> bool {
    start.get(TAR.0..).is_some_and(|mark| mark.starts_with(TAR.1))
}

/// The first block of a compressed file; nothing for another one.
fn unzipped(start: &[u8]) -> Vec<u8> {
    let mut block = Vec::new();
    if start.starts_with(GZIP) {
        // What can't be read is no archive.
        let _ = MultiGzDecoder::new(start).take(512).read_to_end(&mut block);
    }
    block
}

fn is_dump(start: &[u8]) -> bool {
    let head = String::from_utf8_lossy(&start[..start.len().min(200)]);
    head.trim_start().starts_with(BEGINS) || head.trim_start().starts_with('{') && head.contains(DUMP)
}

/// The text in a file as it was typed, however it was compressed and encoded: at most `most` bytes of it. What isn't
/// text stays as it is.
pub fn plain(bytes: &[u8], most: usize) -> Cow<'_, [u8]> {
    if !bytes.starts_with(GZIP) {
        return encoding::text(bytes);
    }
    let mut text = Vec::new();
    // What was cut off is read as far as it goes.
    let _ = MultiGzDecoder::new(bytes).take(most as u64).read_to_end(&mut text);
    encoding::text(&text).into_owned().into()
}

/// A whole file for the reader of logs, as it was typed. A long one stays as it is, to be taken apart piece by piece.
pub fn short(bytes: &[u8]) -> Cow<'_, [u8]> {
    let text = plain(bytes, LONGEST_SHORT);
    if text.len() < LONGEST_SHORT { text } else { bytes.into() }
}

/// More than people copy from a chat.
const LONGEST_SHORT: usize = 2 << 20;

/// The files in it.
pub fn unpack(bytes: &[u8]) -> Result<Vec<Inner>, UnpackError> {
    unpack_at_most(bytes, MOST_BYTES)
}

fn unpack_at_most(bytes: &[u8], most: usize) -> Result<Vec<Inner>, UnpackError> {
    let mut files = Files { files: Vec::new(), left: most };
    match () {
        () if bytes.len() > most => return Err(UnpackError::TooLarge),
        () if bytes.starts_with(ZIP) => zip(bytes, &mut files)?,
        () if is_tar(bytes) => tar(Cursor::new(bytes), &mut files)?,
        () if bytes.starts_with(GZIP) => tar(MultiGzDecoder::new(bytes), &mut files)?,
        () => dump(&String::from_utf8_lossy(bytes), &mut files)?,
    }
    Ok(files.files)
}

struct Files {
    files: Vec<Inner>,
    /// Bytes that may still come.
    left: usize,
}

impl Files {
    /// Reads one to its end, however little room its archive takes.
    fn add(&mut self, name: &str, content: impl Read) -> Result<(), UnpackError> {
        // macOS packs its own notes beside the files.
        if name.starts_with("__MACOSX/") || name.rsplit('/').next().is_some_and(|file| file.starts_with("._"))
        {
            return Ok(());
        }
        let mut bytes = Vec::new();
        content.take(self.left as u64 + 1).read_to_end(&mut bytes).map_err(damaged)?;
        if bytes.len() > self.left || self.files.len() >= MOST_FILES {
            return Err(UnpackError::TooLarge);
        }
        self.left -= bytes.len();
        if is_list(&String::from_utf8_lossy(&bytes[..bytes.len().min(100)])) {
            return Ok(());
        }
        self.files.push(Inner { name: name.to_owned(), bytes });
        Ok(())
    }
}

fn damaged(error: impl std::fmt::Display) -> UnpackError {
    UnpackError::Damaged(error.to_string())
}

fn tar(archive: impl Read, files: &mut Files) -> Result<(), UnpackError> {
    // What is skipped is also read.
    let mut archive = tar::Archive::new(archive.take(2 * MOST_BYTES as u64));
    for entry in archive.entries().map_err(damaged)? {
        let entry = entry.map_err(damaged)?;
        if entry.header().entry_type().is_file() {
            let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
            files.add(&name, entry)?;
        }
    }
    Ok(())
}

fn zip(bytes: &[u8], files: &mut Files) -> Result<(), UnpackError> {
    let archive = ZipArchive::from_slice(bytes).map_err(damaged)?;
    let mut entries = archive.entries();
    while let Some(entry) = entries.next_entry().map_err(damaged)? {
        if entry.is_dir() {
            continue;
        }
        let name = String::from_utf8_lossy(entry.file_path().as_ref()).into_owned();
        let content = archive.get_entry(entry.wayfinder()).map_err(damaged)?;
        match entry.compression_method() {
            CompressionMethod::STORE => files.add(&name, content.data())?,
            CompressionMethod::DEFLATE => files.add(&name, DeflateDecoder::new(content.data()))?,
            _ => return Err(damaged(format!("{name} is compressed in a way that I can\u{2019}t read"))),
        }
    }
    Ok(())
}

/// The logs of all containers. What is around them are lists of what Kubernetes runs.
fn dump(text: &str, files: &mut Files) -> Result<(), UnpackError> {
    for part in text.split(BEGINS).skip(1) {
        // `loki of pod logging/loki-0 ====`
        let (title, log) = part.split_once('\n').unwrap_or((part, ""));
        let title = title.trim_end().trim_end_matches(" ====");
        let (container, pod) = title.split_once(" of pod ").unwrap_or((title, "pod"));
        let log = log.split(ENDS).next().unwrap_or_default();
        files.add(&format!("{pod}/{container}.log"), log.as_bytes())?;
    }
    Ok(())
}

/// Whether a text is a list of what Kubernetes runs. A dump into a folder has them as files of their own.
pub fn is_list(text: &str) -> bool {
    const OF: [&str; 8] =
        ["DaemonSet", "Deployment", "Event", "Node", "Pod", "ReplicaSet", "ReplicationController", "Service"];
    let head = text.get(..100).unwrap_or(text);
    let kind = head.split_once("\"kind\": \"").or_else(|| head.split_once("kind: "));
    kind.is_some_and(|(_, kind)| {
        OF.iter().any(|of| kind.strip_prefix(of).is_some_and(|rest| rest.starts_with("List")))
    })
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::{DeflateEncoder, GzEncoder};

    use super::*;

    fn inner(name: &str, text: &str) -> Inner {
        Inner { name: name.into(), bytes: text.into() }
    }

    fn tarred(files: &[(&str, &[u8])]) -> Vec<u8> {
        let mut builder = tar::Builder::new(Vec::new());
        for (name, bytes) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(bytes.len() as u64);
            builder.append_data(&mut header, name, *bytes).unwrap();
        }
        builder.into_inner().unwrap()
    }

    fn gzipped(bytes: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    fn zipped(name: &str, bytes: &[u8]) -> Vec<u8> {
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
    fn files_come_out_of_every_archive_with_their_names() {
        let long = format!("logs/{}/loki.log", "a".repeat(150));
        let tar = tarred(&[("loki-0/ring.json", b"{}"), (&long, b"level=info"), ("._x", b"")]);
        let expected = [inner("loki-0/ring.json", "{}"), inner(&long, "level=info")];
        for archive in [tar.clone(), gzipped(&tar)] {
            assert!(is_packed(&archive));
            assert_eq!(unpack(&archive).unwrap(), expected);
        }
        let zip = zipped("a/b.log", b"level=info");
        assert!(is_packed(&zip));
        assert_eq!(unpack(&zip).unwrap(), [inner("a/b.log", "level=info")]);
    }

    #[test]
    fn a_compressed_log_and_a_text_are_no_archives() {
        for other in
            [gzipped(b"level=info msg=x"), b"level=info".to_vec(), b"{\"shards\":[]}".to_vec(), Vec::new()]
        {
            assert!(!is_packed(&other));
        }
    }

    #[test]
    fn a_bomb_and_a_damaged_archive_are_refused() {
        let bomb = gzipped(&tarred(&[("zeros", &[0; 100_000])]));
        assert!(bomb.len() < 1_000 && unpack_at_most(&bomb, 100_000).is_ok());
        assert_eq!(unpack_at_most(&bomb, 99_999), Err(UnpackError::TooLarge));
        let mut broken = zipped("a", b"level=info");
        broken.truncate(40);
        assert!(matches!(unpack(&broken), Err(UnpackError::Damaged(_))));
    }

    #[test]
    fn a_dump_of_kubectl_has_the_logs_of_all_containers() {
        let dump = "{\n    \"kind\": \"NodeList\",\n    \"apiVersion\": \"v1\"\n}\n\
                    ==== START logs for container loki of pod logging/loki-0 ====\nlevel=info msg=a\n\
                    ==== END logs for container loki of pod logging/loki-0 ====\n\
                    ==== START logs for container loki of pod logging/loki-1 ====\nlevel=info msg=b\n\
                    ==== END logs for container loki of pod logging/loki-1 ====\n";
        assert!(is_packed(dump.as_bytes()) && is_list(dump));
        let logs = [
            inner("logging/loki-0/loki.log", "level=info msg=a\n"),
            inner("logging/loki-1/loki.log", "level=info msg=b\n"),
        ];
        assert_eq!(unpack(dump.as_bytes()).unwrap(), logs);
    }
}
