//! Input handling that the commands share: reading files and standard input, the ring flags, and
//! `InputError`.

use std::fmt;
use std::io::{IsTerminal as _, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::endpoints::response::SavedResponse;
use ringside_cluster::endpoints::ring::{self, MAX_PAGE_BYTES, RingPage};
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::recording::MAX_RECORDING_BYTES;
use ringside_doctor::case::UnusableInput;
use ringside_doctor::input::archive::{self, UnpackError};
use ringside_doctor::input::kind::{self, InputKind};
use ringside_doctor::input::unsupported::{self, UnsupportedInput};
use ringside_doctor::rings::RingAssumptions;
use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::Ring;
use ringside_plan::MAX_MANIFEST_BYTES;
use ringside_simulator::share::MAX_FILE_BYTES;
use walkdir::WalkDir;

use crate::clock::system_now;
use crate::remote::is_address;
use crate::terminal::{self, ProgressReader};

/// Settings that no ring page contains.
#[derive(Args)]
pub(crate) struct RingSettingsArgs {
    /// Replication factor (common.replication_factor) [default: 3]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    rf: Option<u16>,
    /// Put replicas in different zones (ring.zone_awareness_enabled)
    #[arg(long)]
    zone_aware: bool,
    /// How old a heartbeat may be (ring.heartbeat_timeout) [default: 1m]
    #[arg(long, value_name = "DURATION", value_parser = duration::parse)]
    heartbeat_timeout: Option<Duration>,
    /// The time to evaluate at, RFC 3339. By default, the time in the data, or else its newest heartbeat
    #[arg(long, value_name = "RFC3339", value_parser = WallTime::parse_rfc3339)]
    now: Option<WallTime>,
}

/// Why a command could not run.
#[derive(Debug, thiserror::Error)]
pub(crate) enum InputError {
    #[error("{0}")]
    Scenario(String),
    #[error("{name}: this is more than {limit}")]
    TooLarge { name: String, limit: Limit },
    #[error(transparent)]
    Files(#[from] crate::question::FilesQuestion),
    #[error(transparent)]
    Relay(#[from] crate::relay::RelayError),
    #[error(transparent)]
    Serve(#[from] crate::serve::ServeError),
    #[error("{name}: {error}")]
    Address { name: String, error: crate::remote::AddressError },
    #[error(transparent)]
    Http(#[from] crate::remote::HttpError),
    #[error(transparent)]
    Kubernetes(#[from] crate::kubernetes::KubernetesError),
    #[error("--labels: {0}")]
    Labels(#[from] ringside_engine::loki::LabelsError),
}

impl InputError {
    pub(crate) fn unusable(path: impl Into<String>, error: impl Into<UnusableInput>) -> Self {
        let error: UnusableInput = error.into();
        Self::Scenario(format!("{}: {error}", path.into()))
    }

    pub(crate) fn in_file(path: &Path, error: impl fmt::Display) -> Self {
        Self::Scenario(format!("{}: {error}", display_name(path)))
    }

    pub(crate) fn scenario(error: impl fmt::Display) -> Self {
        Self::Scenario(error.to_string())
    }
}

/// Parses a ring page from `text`. `path` names the input in error messages.
pub(crate) fn parse_ring_page(path: &Path, text: &str) -> Result<RingPage, InputError> {
    ring::parse(text).map_err(|error| {
        wrong_command_or(path, text, Ok(InputKind::Page), InputError::unusable(display_name(path), error))
    })
}

impl RingSettingsArgs {
    /// Parses the ring in `text`, and returns it with the time to evaluate it at.
    pub(crate) fn parse_ring(&self, path: &Path, text: &str) -> Result<(Ring, WallTime), InputError> {
        let page = parse_ring_page(path, text)?;
        let fetched_at = SavedResponse::parse(text).date();
        if self.now.or(page.now).or(fetched_at).is_none() {
            terminal::print_warning("the ring has no time, so its newest heartbeat is used: give --now");
        }
        let now = self.now.unwrap_or_else(|| page.evaluation_time(fetched_at));
        Ok((Ring::new(&page.desc, self.override_assumptions(RingAssumptions::default()).ring), now))
    }

    /// Overrides the assumptions with the settings from the command line.
    pub(crate) fn override_assumptions(&self, mut assumptions: RingAssumptions) -> RingAssumptions {
        if let Some(replication_factor) = self.rf {
            (assumptions.ring.replication_factor, assumptions.is_factor_known) =
                (replication_factor.into(), true);
        }
        if self.zone_aware {
            (assumptions.ring.zone_awareness_enabled, assumptions.is_awareness_known) = (true, true);
        }
        if let Some(timeout) = self.heartbeat_timeout {
            assumptions.ring.heartbeat_timeout = timeout;
        }
        assumptions
    }

    /// Sets the time at which the responses are evaluated. `--now` takes precedence, then the time in the
    /// responses, then their newest heartbeat.
    pub(crate) fn set_evaluation_time(&self, pages: &mut ProcessPages) {
        pages.note_local_time(system_now());
        if let Some(now) = self.now {
            pages.evaluate_at(
                now,
                self.override_assumptions(RingAssumptions::default()).ring.heartbeat_timeout,
            );
        }
    }
}

/// How deep saved rings and logs may lie in a folder.
pub(crate) const MAX_DEPTH: usize = 4;

/// Lists the regular files in a folder, sorted by name. Kubernetes keeps logs behind links, so those are followed.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>, InputError> {
    let mut files = Vec::new();
    for entry in WalkDir::new(folder).follow_links(true).max_depth(MAX_DEPTH).sort_by_file_name() {
        match entry {
            Ok(entry) if entry.file_type().is_file() => files.push(entry.into_path()),
            Ok(_) => {}
            Err(error) if error.path().is_some_and(Path::is_symlink) => {}
            Err(error) => return Err(InputError::in_file(folder, error)),
        }
    }
    Ok(files)
}

/// How large an input may be.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Limit {
    /// Of each file that sets up a cluster, and of all named ones together.
    ClusterFiles,
    Ring,
    Recording,
    /// Also of a page with figures.
    Scenario,
}

impl Limit {
    pub(crate) const fn bytes(self) -> usize {
        match self {
            Self::ClusterFiles => MAX_MANIFEST_BYTES,
            Self::Ring => MAX_PAGE_BYTES,
            Self::Recording => MAX_RECORDING_BYTES,
            Self::Scenario => MAX_FILE_BYTES,
        }
    }

    pub(crate) fn refuse(self, path: &Path) -> InputError {
        InputError::TooLarge { name: display_name(path), limit: self }
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (mebibytes, megabytes) = (self.bytes() >> 20, self.bytes() / 1_000_000);
        match self {
            Self::ClusterFiles => write!(formatter, "{mebibytes} MiB, the limit for a cluster’s files"),
            Self::Ring => write!(formatter, "{mebibytes} MiB, the limit for a ring"),
            Self::Recording => write!(formatter, "{mebibytes} MiB, the limit for a recording"),
            Self::Scenario => write!(formatter, "{megabytes} MB, the limit for a page or a scenario"),
        }
    }
}

/// Reads all of a file, or of standard input for `-`, as text. It refuses an input that is over the limit, because the
/// start of one can be valid, and describe something else.
pub(crate) fn read(path: &Path, limit: Limit) -> Result<String, InputError> {
    read_with_bytes(path, open(path)?, limit).map(|(text, _)| text)
}

/// Like `read` for an input that is open. Also returns the bytes from which the text was decoded.
pub(crate) fn read_with_bytes(
    path: &Path,
    reader: impl Read,
    limit: Limit,
) -> Result<(String, Vec<u8>), InputError> {
    let mut bytes = Vec::new();
    let result = reader.take(limit.bytes() as u64 + 1).read_to_end(&mut bytes);
    result.map_err(|error| InputError::in_file(path, error))?;
    if archive::is_archive(&bytes) {
        return Err(InputError::in_file(path, "this is an archive: `ringside check` reads everything in it"));
    }
    let text = archive::decode_whole(&bytes, limit.bytes()).map_err(|error| match error {
        UnpackError::TooLarge => limit.refuse(path),
        UnpackError::Damaged(_) => InputError::in_file(path, error),
    })?;
    match unsupported::detect(&text, true) {
        Some(binary @ UnsupportedInput::Binary(_)) => Err(InputError::in_file(path, binary)),
        _ => Ok((String::from_utf8_lossy(&text).into_owned(), bytes)),
    }
}

/// Returns a hint if `text` is input for another command, and `error` otherwise.
/// `expected` is the kind of input that this command reads.
pub(crate) fn wrong_command_or(
    path: &Path,
    text: &str,
    expected: Result<InputKind, UnsupportedInput>,
    error: InputError,
) -> InputError {
    let hint = kind::wrong_input_hint(text, expected);
    hint.map_or(error, |hint| InputError::in_file(path, hint))
}

/// Opens a file, or standard input for `-`, for streaming.
pub(crate) fn open(path: &Path) -> Result<Box<dyn Read>, InputError> {
    if path == Path::new("-") {
        if std::io::stdin().is_terminal() {
            terminal::print_warning("reading standard input: paste the text, then press Ctrl-D");
        }
        return Ok(Box::new(ProgressReader::new(std::io::stdin().lock(), display_name(path), None)));
    }
    if path.is_dir() {
        return Err(InputError::in_file(path, "this is a folder: name the file in it that you mean"));
    }
    match std::fs::File::open(path) {
        Ok(file) => {
            let size = file.metadata().ok().filter(std::fs::Metadata::is_file).map(|metadata| metadata.len());
            Ok(Box::new(ProgressReader::new(file, display_name(path), size)))
        }
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(InputError::in_file(path, error)),
        Err(_) if path.to_str().is_some_and(|name| name.contains("://") || is_address(name)) => {
            Err(InputError::in_file(
                path,
                "this takes a file, and not an address: give the address to `ringside check`, or pipe it in with curl",
            ))
        }
        Err(_) => Err(InputError::in_file(path, "No such file or directory. Check the path.")),
    }
}

/// Returns the name of an input for use in messages.
pub(crate) fn display_name(path: &Path) -> String {
    let name = path.to_string_lossy();
    if name == "-" {
        "standard input".to_owned()
    } else if name.contains(':') && !path.exists() {
        // The user may have passed a URL instead of a file, so credentials are removed.
        MaskedAddress::new(&name).to_string()
    } else {
        name.into_owned()
    }
}
