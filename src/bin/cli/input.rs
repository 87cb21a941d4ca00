use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use ringside::base::go::duration;
use ringside::base::redact::{redact, split_user_info};
use ringside::base::time::WallTime;
use ringside::cluster::endpoints::ring;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside::cluster::pasted::Pages;
use ringside::doctor::case::Unusable;
use ringside::doctor::input::kind::Kind;
use ringside::doctor::input::unsupported::Foreign;
use ringside::doctor::input::{archive, kind, unsupported};
use ringside::doctor::rings::Assumed;
use ringside::dskit::ring::Ring;
use ringside::sim::experiment::convergence::ReferenceError;

/// A ring, and settings that its JSON does not contain.
#[derive(Args)]
pub(crate) struct RingInput {
    /// The JSON of a ring page; `-` reads standard input
    #[arg(value_name = "RING.json")]
    path: PathBuf,
    #[command(flatten)]
    settings: RingSettings,
}

/// Settings that no ring page contains.
#[derive(Args)]
pub(crate) struct RingSettings {
    /// Replication factor (common.replication_factor) [default: 3]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    rf: Option<u16>,
    /// Put replicas in different zones (ring.zone_awareness_enabled)
    #[arg(long)]
    zone_aware: bool,
    /// How old a heartbeat may be (ring.heartbeat_timeout) [default: 1m]
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    heartbeat_timeout: Option<Duration>,
    /// The time to evaluate at, RFC 3339. By default, the time in the data, or else this machine's clock
    #[arg(long, value_name = "RFC3339", value_parser = WallTime::parse_rfc3339)]
    now: Option<WallTime>,
}

/// Why a command could not run.
#[derive(Debug, thiserror::Error)]
pub(crate) enum InputError {
    #[error("{path}: {error}")]
    Unusable { path: String, error: Unusable },
    #[error("{path}: this is an archive: `ringside check` reads everything in it")]
    Archive { path: String },
    #[error("{path}: {what}")]
    Elsewhere { path: String, what: String },
    #[error("{path}: {error}")]
    Samples { path: String, error: ReferenceError },
    #[error("{0}")]
    Scenario(String),
    #[error(transparent)]
    Relay(#[from] crate::relay::RelayError),
    #[error(transparent)]
    Serve(#[from] crate::serve::ServeError),
    #[error("--labels: {0}")]
    Labels(#[from] ringside::loki::LabelsError),
}

impl InputError {
    /// An input that can't be used.
    pub(crate) fn unusable(path: impl Into<String>, error: impl Into<Unusable>) -> Self {
        Self::Unusable { path: path.into(), error: error.into() }
    }

    /// An invalid scenario.
    pub(crate) fn scenario(error: impl std::fmt::Display) -> Self {
        Self::Scenario(error.to_string())
    }
}

impl RingInput {
    /// The ring in a text, and the time to evaluate it at.
    pub(crate) fn parse(&self, text: &str) -> Result<(Ring, WallTime), InputError> {
        self.parse_from(&self.path, text)
    }

    /// The same for the text of another file.
    pub(crate) fn parse_from(&self, path: &Path, text: &str) -> Result<(Ring, WallTime), InputError> {
        let page = ring::parse(text).map_err(|error| {
            let error = InputError::unusable(name(path), error);
            misplaced(path, text, Ok(Kind::Page), error)
        })?;
        let now = self.settings.now.or(page.now).unwrap_or_else(this_machines_clock);
        Ok((Ring::new(&page.desc, self.settings.assumed(Assumed::default()).ring), now))
    }

    /// Its name in messages.
    pub(crate) fn name(&self) -> String {
        name(&self.path)
    }

    /// The text of the file.
    pub(crate) fn text(&self) -> Result<String, InputError> {
        read(&self.path, MAX_PAGE_BYTES)
    }
}

impl RingSettings {
    /// The assumptions, with the settings of the command line in their place.
    pub(crate) fn assumed(&self, mut assumed: Assumed) -> Assumed {
        if let Some(factor) = self.rf {
            (assumed.ring.replication_factor, assumed.is_factor_known) = (factor.into(), true);
        }
        if self.zone_aware {
            (assumed.ring.zone_awareness_enabled, assumed.is_awareness_known) = (true, true);
        }
        if let Some(timeout) = self.heartbeat_timeout {
            assumed.ring.heartbeat_timeout = timeout;
        }
        assumed
    }

    /// Sets the time to read pages at: the one from the command line, or this machine's clock for pages without a
    /// time.
    pub(crate) fn set_clock(&self, pages: &mut Pages) {
        pages.at.get_or_insert_with(this_machines_clock);
        if let Some(now) = self.now {
            pages.read_at(now, self.assumed(Assumed::default()).ring.heartbeat_timeout);
        }
    }
}

/// The files in a folder, and in its folders a few levels deep, by name.
pub(crate) fn files_in(folder: &Path) -> Result<Vec<PathBuf>, InputError> {
    const DEEPEST: usize = 4;

    fn list(folder: &Path, depth: usize, files: &mut Vec<PathBuf>) -> std::io::Result<()> {
        let entries = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let mut paths = entries.collect::<std::io::Result<Vec<PathBuf>>>()?;
        paths.sort();
        for path in paths {
            match path.is_dir() {
                true if depth < DEEPEST => list(&path, depth + 1, files)?,
                true => {}
                false => files.push(path),
            }
        }
        Ok(())
    }

    let mut files = Vec::new();
    list(folder, 1, &mut files).map_err(|error| InputError::unusable(name(folder), error))?;
    Ok(files)
}

/// The text of a file, or of standard input for `-`. Reads one byte more than allowed, so that the parser reports an
/// error if it is too large.
pub(crate) fn read(path: &Path, most: usize) -> Result<String, InputError> {
    let mut bytes = Vec::new();
    let read = open(path)?.take(most as u64 + 1).read_to_end(&mut bytes);
    read.map_err(|error| InputError::unusable(name(path), error))?;
    if archive::is_packed(&bytes) {
        return Err(InputError::Archive { path: name(path) });
    }
    let text = archive::plain(&bytes, most + 1);
    match unsupported::of(&text, true) {
        Some(foreign @ Foreign::Binary(_)) => Err(InputError::unusable(name(path), foreign)),
        _ => Ok(String::from_utf8_lossy(&text).into_owned()),
    }
}

/// Why a command can't use a text: it belongs to another command, or its own parser rejects it. `own` is the kind
/// that the command reads.
pub(crate) fn misplaced(
    path: &Path,
    text: &str,
    own: Result<Kind, Foreign>,
    error: InputError,
) -> InputError {
    let elsewhere = kind::elsewhere(text, own);
    elsewhere.map_or(error, |what| InputError::Elsewhere { path: name(path), what })
}

/// A file, or standard input for `-`, to be read piece by piece.
pub(crate) fn open(path: &Path) -> Result<Box<dyn std::io::Read>, InputError> {
    if path == Path::new("-") {
        return Ok(Box::new(std::io::stdin().lock()));
    }
    match std::fs::File::open(path) {
        Ok(file) => Ok(Box::new(file)),
        Err(error) => Err(InputError::unusable(name(path), error)),
    }
}

/// The name of an input in messages.
pub(crate) fn name(path: &Path) -> String {
    let name = path.to_string_lossy();
    if name == "-" {
        "standard input".to_owned()
    } else if name.contains(':') && !path.exists() {
        // It may be an address that was given in place of a file.
        redact(&split_user_info(&name).1).into_owned()
    } else {
        name.into_owned()
    }
}

#[expect(clippy::disallowed_types, reason = "the command line is where the engine's clock comes from")]
pub(crate) fn this_machines_clock() -> WallTime {
    let since_epoch = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    WallTime::from_unix_nanos(since_epoch.as_nanos() as i128)
}
