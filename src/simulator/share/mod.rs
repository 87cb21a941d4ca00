//! Links and files that restore a scenario, an instant and the state of the UI.
//!
//! A built-in scenario is referred to by name, which keeps the link readable. Any other scenario is embedded
//! in the link, deflated (RFC 1951, without a header) and encoded as URL-safe Base64 (RFC 4648, section 5).
//! The size of untrusted input is checked before it is parsed.

mod anonymize;
mod embed;
mod file;
mod fingerprint;
mod link;
mod minimal;
mod outage;
pub(crate) mod outage_picture;
mod packed;
mod snippets;
pub(crate) mod standalone;
pub(crate) mod stored;

pub use embed::{EmbedFormat, EmbedOptions, EmbedTheme, figure_attributes};
pub use file::MAX_FILE_BYTES;
pub use fingerprint::FingerprintCheck;
pub use minimal::minimal_json;
pub(crate) use packed::{pack, unpack};
pub use snippets::EmbedSnippets;
pub use standalone::{FigureAssets, asset_file_names, standalone_html};

use crate::base::time::Instant;
use crate::sim::{Scenario, ScenarioError};

/// The content of a link or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Permalink {
    pub scenario: Scenario,
    /// The instant at which the simulation opens.
    pub at: Instant,
    /// The name of the diagram; empty for the default.
    pub picture: String,
    /// The name of the second diagram, if two are shown.
    pub second: Option<String>,
    /// The pod whose view of the ring is shown; `None` shows the simulation's ground truth.
    pub observer: Option<String>,
    /// The name of the selected pod.
    pub selected: Option<String>,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    /// The labels of the traced log stream; `None` for the default labels.
    pub stream: Option<String>,
    /// The run's fingerprint at `at`, used to verify that the opened run is identical.
    pub fingerprint: Option<u64>,
}

impl Permalink {
    /// A permalink to the start of `scenario`.
    pub fn new(scenario: Scenario) -> Self {
        Self {
            scenario,
            at: Instant::START,
            picture: String::new(),
            second: None,
            observer: None,
            selected: None,
            follow: None,
            stream: None,
            fingerprint: None,
        }
    }
}

/// The longest link that browsers, mail and chat clients all handle.
pub const MAX_LINK_BYTES: usize = 8_000;

/// The link would be longer than [`MAX_LINK_BYTES`]. Files have no such limit.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the link would have {length} characters; more than {MAX_LINK_BYTES} do not work everywhere, so save a file instead"
)]
pub struct LinkTooLong {
    pub length: usize,
}

/// Why a link or a file can't be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The input exceeds its size limit.
    #[error("{what} is too long: {length} bytes; the limit is {most}")]
    TooLong {
        /// The name of the input that is too long, such as "the link".
        what: &'static str,
        length: usize,
        /// The size limit in bytes.
        most: usize,
    },
    /// A parameter has invalid percent-encoding.
    #[error("the link's {name} is damaged: its %-escapes are not valid text; copy the whole link again")]
    Escape { name: &'static str },
    /// The parameter `name` has an invalid value. `allowed` describes the valid ones.
    #[error("{name}: {value:?} is not allowed; expected {allowed}")]
    Value { name: &'static str, value: String, allowed: String },
    /// There is no built-in scenario with this name.
    #[error("there is no scenario {name:?}; there are {known}")]
    UnknownScenario {
        name: String,
        /// The names of the built-in scenarios, separated by commas.
        known: String,
    },
    /// The packed scenario is damaged.
    #[error("the link's scenario is damaged ({reason}); it may have been cut off: copy the whole link again")]
    Packed { reason: String },
    /// The fingerprint is malformed, so the rest of the link may be damaged as well.
    #[error(
        "the link is damaged: it should end with a fingerprint of 16 hexadecimal digits, not {value:?}; copy \
         the whole link again"
    )]
    Fingerprint { value: String },
    /// The file has an unsupported format version, probably because a newer version of Ringside wrote it.
    #[error(
        "the file has version {version}, but this page reads version {FILE_FORMAT_VERSION}: reload the page to update it"
    )]
    Version { version: String },
    /// The scenario is invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

fn check_length(what: &'static str, length: usize, most: usize) -> Result<(), LinkError> {
    if length > most { Err(LinkError::TooLong { what, length, most }) } else { Ok(()) }
}

const FILE_FORMAT_VERSION: u64 = 1;

#[cfg(test)]
mod tests;
