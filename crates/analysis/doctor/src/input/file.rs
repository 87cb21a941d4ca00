//! Opens input files of any kind. Files are read lazily: only as far as is needed to detect their kind or to
//! return their text.

use std::io::{self, Read, empty};

use ringside_cluster::endpoints::ring::PageError;
use ringside_cluster::recording::{MAX_RECORDING_BYTES, RecordingError};
use ringside_config::ConfigError;

use super::archive;
use super::archive::{ArchivedFile, UnpackError};
use super::kind::{self, DETECTION_BYTES, InputKind};
use super::unsupported::UnsupportedInput;
use crate::logs::LogAnalyzer;

/// Why an input can't be used.
#[derive(Debug, thiserror::Error)]
pub enum UnusableInput {
    #[error(transparent)]
    Read(#[from] io::Error),
    #[error(transparent)]
    Archive(#[from] UnpackError),
    /// The input isn't a log, a config or an endpoint response.
    #[error(transparent)]
    Foreign(#[from] UnsupportedInput),
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The response of one of Loki's HTTP endpoints can't be parsed.
    #[error("{0}{help}", help = .0.help().map(|help| format!("; try: {help}")).unwrap_or_default())]
    Page(#[from] PageError),
    #[error(transparent)]
    Recording(#[from] RecordingError),
}

impl UnusableInput {
    /// Whether the file seems to be about something other than Loki, rather than broken.
    pub const fn is_unrelated(&self) -> bool {
        match self {
            Self::Page(error) => {
                matches!(error, PageError::OtherJson { .. } | PageError::Html | PageError::Unused(_))
            }
            Self::Config(error) => !matches!(error, ConfigError::TooLarge { .. }),
            Self::Foreign(_) => true,
            Self::Read(_) | Self::Archive(_) | Self::Recording(_) => false,
        }
    }
}

pub fn is_named_like_log(name: &str) -> bool {
    name.rsplit('/').next().unwrap_or(name).split(['.', '-', '_']).any(|word| matches!(word, "log" | "logs"))
}

/// Whether a name is one under which people, or `check --save`, keep a pod list or an endpoint's response.
pub(crate) fn is_named_like_page(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name);
    let stem = name.trim_end_matches(".json").trim_end_matches(".txt");
    matches!(stem, "pods" | "ring" | "rings" | "traffic") || name.ends_with(".http")
}

/// Whether a name is that of a running process's response to `/config`.
pub fn is_named_like_dump(name: &str) -> bool {
    name.ends_with("/config")
}

/// An input file, or a file inside an archive.
pub struct OpenedFile<'r> {
    pub name: String,
    /// Whether the file came from an archive, which may also hold unrelated files.
    pub is_packed: bool,
    /// The bytes that have been read so far.
    pub buffer: Vec<u8>,
    reader: Box<dyn Read + 'r>,
}

/// Opens a file. An archive yields the files inside it, and a text with several kinds of input yields each.
pub fn open<'r>(name: &str, content: impl Read + 'r) -> Result<Vec<OpenedFile<'r>>, UnusableInput> {
    let reader = Box::new(content);
    let mut file = OpenedFile { name: name.to_owned(), is_packed: false, buffer: Vec::new(), reader };
    file.fill_buffer(DETECTION_BYTES)?;
    if !archive::is_archive(&file.buffer) {
        return Ok(file.split());
    }
    file.fill_buffer(archive::MAX_ARCHIVE_BYTES + 1)?;
    let open_inner = |inner: ArchivedFile| {
        OpenedFile::from_bytes(format!("{name}/{}", inner.name), true, inner.bytes).split()
    };
    Ok(archive::unpack(&file.buffer)?.into_iter().flat_map(open_inner).collect())
}

impl OpenedFile<'_> {
    fn from_bytes(name: String, is_packed: bool, buffer: Vec<u8>) -> Self {
        Self { name, is_packed, buffer, reader: Box::new(empty()) }
    }

    fn split(self) -> Vec<Self> {
        let Some(parts) = super::sections::split(&self.buffer) else { return vec![self] };
        parts
            .into_iter()
            .map(|part| Self::from_bytes(self.name.clone(), self.is_packed, part.into()))
            .collect()
    }

    /// Reads until the buffer holds `length` bytes or the file ends.
    fn fill_buffer(&mut self, length: usize) -> io::Result<()> {
        let missing_bytes = length.saturating_sub(self.buffer.len()) as u64;
        self.reader.by_ref().take(missing_bytes).read_to_end(&mut self.buffer).map(drop)
    }

    /// A larger file only turns out to be damaged while it is read.
    pub(crate) fn is_damaged(&self) -> bool {
        self.buffer.len() < DETECTION_BYTES && archive::is_damaged_gzip(&self.buffer)
    }

    pub fn kind(&self) -> Result<InputKind, UnsupportedInput> {
        let prefix = &self.buffer[..self.buffer.len().min(DETECTION_BYTES)];
        kind::identify(prefix, self.buffer.len() < DETECTION_BYTES)
    }

    /// Returns the whole text of a configuration or an endpoint response. Reads one byte more than
    /// `MAX_RECORDING_BYTES`, so that the parser can report that the input is too large.
    pub fn read_text(&mut self) -> io::Result<String> {
        self.fill_buffer(MAX_RECORDING_BYTES + 1)?;
        let text = archive::decode_text(&self.buffer, MAX_RECORDING_BYTES + 1);
        Ok(String::from_utf8_lossy(&text).into_owned())
    }

    /// Feeds a log to the analyzer in chunks.
    pub(crate) fn feed_to(mut self, analyzer: &mut LogAnalyzer<'_>) -> io::Result<()> {
        const CHUNK_BYTES: usize = 256 << 10;

        analyzer.begin_file(&self.name);
        if self.buffer.len() < DETECTION_BYTES {
            analyzer.feed(&archive::decode_if_small(&self.buffer));
            return Ok(());
        }
        while !self.buffer.is_empty() {
            analyzer.feed(&self.buffer);
            self.buffer.clear();
            self.fill_buffer(CHUNK_BYTES)?;
        }
        Ok(())
    }
}
