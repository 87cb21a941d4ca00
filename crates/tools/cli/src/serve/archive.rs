//! `SiteArchive`: an in-memory file system with the static site, read from the archive that `make release`
//! writes.
#![expect(clippy::disallowed_types, reason = "browsers ask when a file last changed")]

use std::collections::BTreeMap;
use std::future::{Ready, ready};
use std::io::{self, Cursor, ErrorKind, Read as _, SeekFrom};
use std::path::{Component, Path, PathBuf};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, SystemTime};

use axum::body::Bytes;
use flate2::read::GzDecoder;
use tokio::io::{AsyncRead, AsyncSeek, ReadBuf};
use tower_http::services::fs::{Backend, File, Metadata};

/// The maximum uncompressed size of an archive. Any site that `make release` builds is smaller.
const MAX_BYTES: u64 = 256 << 20;

/// The files by absolute path, with `/` as the root of the site.
#[derive(Clone)]
pub(super) struct SiteArchive(Arc<BTreeMap<PathBuf, ArchiveFile>>);

/// A file from the archive. Each open file is a clone with its own read position.
#[derive(Clone)]
pub(super) struct ArchiveFile {
    content: Cursor<Bytes>,
    modified: SystemTime,
}

pub(super) struct ArchiveMetadata {
    is_dir: bool,
    len: u64,
    modified: SystemTime,
}

impl SiteArchive {
    /// Reads a gzip-compressed tar archive.
    pub(super) fn read(archive: &[u8]) -> io::Result<Self> {
        let mut files = BTreeMap::new();
        for entry in tar::Archive::new(GzDecoder::new(archive).take(MAX_BYTES)).entries()? {
            let mut entry = entry?;
            if !entry.header().entry_type().is_file() {
                continue;
            }
            // Paths in the archive begin with `./`.
            let is_normal = |component: &Component<'_>| matches!(component, Component::Normal(_));
            let path = Path::new("/").join(entry.path()?.components().filter(is_normal).collect::<PathBuf>());
            let modified = SystemTime::UNIX_EPOCH + Duration::from_secs(entry.header().mtime()?);
            let mut content = Vec::new();
            entry.read_to_end(&mut content)?;
            files.insert(path, ArchiveFile { content: Cursor::new(content.into()), modified });
        }
        Ok(Self(Arc::new(files)))
    }

    pub(super) fn contains(&self, path: &str) -> bool {
        self.0.contains_key(Path::new(path))
    }
}

impl Backend for SiteArchive {
    type File = ArchiveFile;
    type Metadata = ArchiveMetadata;
    type OpenFuture = Ready<io::Result<ArchiveFile>>;
    type MetadataFuture = Ready<io::Result<ArchiveMetadata>>;

    fn open(&self, path: PathBuf) -> Self::OpenFuture {
        ready(self.0.get(&path).cloned().ok_or_else(|| ErrorKind::NotFound.into()))
    }

    fn metadata(&self, path: PathBuf) -> Self::MetadataFuture {
        // Folders have no entries of their own. In sorted order, a folder's files directly follow the
        // folder's path, so `path` is a folder if the next entry is inside it.
        let next = self.0.range(path.clone()..).next().filter(|(next, _)| next.starts_with(&path));
        let metadata =
            next.map(|(next, entry)| ArchiveMetadata { is_dir: *next != path, ..entry.file_metadata() });
        ready(metadata.ok_or_else(|| ErrorKind::NotFound.into()))
    }
}

impl ArchiveFile {
    fn file_metadata(&self) -> ArchiveMetadata {
        ArchiveMetadata { is_dir: false, len: self.content.get_ref().len() as u64, modified: self.modified }
    }
}

impl File for ArchiveFile {
    type Metadata = ArchiveMetadata;
    type MetadataFuture<'a> = Ready<io::Result<ArchiveMetadata>>;

    fn metadata(&self) -> Self::MetadataFuture<'_> {
        ready(Ok(self.file_metadata()))
    }
}

impl AsyncRead for ArchiveFile {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.content).poll_read(context, buffer)
    }
}

impl AsyncSeek for ArchiveFile {
    fn start_seek(mut self: Pin<&mut Self>, position: SeekFrom) -> io::Result<()> {
        Pin::new(&mut self.content).start_seek(position)
    }

    fn poll_complete(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<u64>> {
        Pin::new(&mut self.content).poll_complete(context)
    }
}

impl Metadata for ArchiveMetadata {
    fn is_dir(&self) -> bool {
        self.is_dir
    }

    fn modified(&self) -> io::Result<SystemTime> {
        Ok(self.modified)
    }

    fn len(&self) -> u64 {
        self.len
    }
}
