//! Files of any kind, read only as far as needed: what they are, their text, or why they can't be used.

use std::io::{self, Read, empty};

use super::archive;
use super::archive::{Inner, UnpackError};
use super::kind::{self, Kind, LOOKED_AT};
use super::unsupported::Foreign;
use crate::cluster::endpoints::ring::PageError;
use crate::cluster::recording::{MAX_RECORDING_BYTES, RecordingError};
use crate::doctor::config::ConfigError;
use crate::doctor::logs::Decoder;

/// Why an input can't be used.
#[derive(Debug, thiserror::Error)]
pub enum Unusable {
    #[error(transparent)]
    Read(#[from] io::Error),
    #[error(transparent)]
    Archive(#[from] UnpackError),
    #[error(transparent)]
    Foreign(#[from] Foreign),
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error("{0}{help}", help = .0.help().map(|help| format!("; try: {help}")).unwrap_or_default())]
    Page(#[from] PageError),
    #[error(transparent)]
    Recording(#[from] RecordingError),
}

/// A file, or one of those in an archive.
pub struct Opened<'r> {
    pub name: String,
    /// Whether it was in an archive, which may hold anything.
    pub is_packed: bool,
    /// What was read so far.
    start: Vec<u8>,
    rest: Box<dyn Read + 'r>,
}

/// Opens a file, or those that are in it.
pub fn open<'r>(name: &str, content: impl Read + 'r) -> Result<Vec<Opened<'r>>, Unusable> {
    let rest = Box::new(content);
    let mut file = Opened { name: name.to_owned(), is_packed: false, start: Vec::new(), rest };
    file.read_to(LOOKED_AT)?;
    if !archive::is_packed(&file.start) {
        return Ok(vec![file]);
    }
    file.read_to(archive::MOST_BYTES + 1)?;
    let inner = |Inner { name: inner, bytes }| Opened {
        name: format!("{name}/{inner}"),
        is_packed: true,
        start: bytes,
        rest: Box::new(empty()),
    };
    Ok(archive::unpack(&file.start)?.into_iter().map(inner).collect())
}

impl Opened<'_> {
    /// Reads on until `length` bytes are there, or the file ends.
    fn read_to(&mut self, length: usize) -> io::Result<()> {
        let more = length.saturating_sub(self.start.len()) as u64;
        self.rest.by_ref().take(more).read_to_end(&mut self.start).map(drop)
    }

    /// What it is.
    pub fn kind(&self) -> Result<Kind, Foreign> {
        let start = &self.start[..self.start.len().min(LOOKED_AT)];
        kind::identify(start, self.start.len() < LOOKED_AT)
    }

    /// The whole text of a configuration or a page. One byte more than allowed lets the parser report that it is too large.
    pub fn text(&mut self) -> io::Result<String> {
        self.read_to(MAX_RECORDING_BYTES + 1)?;
        let text = archive::plain(&self.start, MAX_RECORDING_BYTES + 1);
        Ok(String::from_utf8_lossy(&text).into_owned())
    }

    /// Hands a log on, piece by piece.
    pub fn feed(mut self, log: &mut Decoder<'_>) -> io::Result<()> {
        const CHUNK: usize = 256 << 10;

        log.begin_file(&self.name);
        if self.start.len() < LOOKED_AT {
            log.feed(&archive::short(&self.start));
            return Ok(());
        }
        while !self.start.is_empty() {
            log.feed(&self.start);
            self.start.clear();
            self.read_to(CHUNK)?;
        }
        Ok(())
    }
}
