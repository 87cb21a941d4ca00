//! Links and files that restore a scenario, an instant and what was shown.
//!
//! A built-in scenario is referred to by name, which keeps the link readable. Any other is part of the link, deflated
//! (RFC 1951, without a header) and in URL-safe base 64 (RFC 4648, section 5). The size of untrusted input is checked
//! before it is read.

mod anonymize;
mod embed;
mod file;
mod fingerprint;
mod link;
mod minimal;
mod packed;
mod snippets;
pub(crate) mod standalone;

pub use embed::{Form, Theme, Wish, attributes};
pub use file::LONGEST_FILE;
pub use fingerprint::FingerprintCheck;
pub use minimal::minimal;
pub(crate) use packed::{pack, unpack};
pub use snippets::Snippets;
pub use standalone::{Program, one_file, program_files};

use crate::base::time::Instant;
use crate::sim::{Scenario, ScenarioError};

/// The content of a link or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shared {
    pub scenario: Scenario,
    /// The current instant.
    pub at: Instant,
    /// The picture; empty for the default.
    pub picture: String,
    /// The second picture, if there is one.
    pub second: Option<String>,
    /// The observer; empty for the true state.
    pub observer: Option<String>,
    /// The selection.
    pub selected: Option<String>,
    /// The ingester whose next heartbeat is followed.
    pub follow: Option<String>,
    /// The labels of the log stream that arrives; empty for the usual ones.
    pub stream: Option<String>,
    /// Fingerprint of the run at that instant, to verify that it is the same.
    pub fingerprint: Option<u64>,
}

impl Shared {
    /// A scenario at its start.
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

/// Maximum length of a link that browsers, mail and chats handle.
pub const LONGEST_LINK: usize = 8_000;

/// The link would be longer than [`LONGEST_LINK`]. Files have no such limit.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "the link would have {length} characters; more than {LONGEST_LINK} do not work everywhere, so save a file instead"
)]
pub struct TooLong {
    pub length: usize,
}

/// Why a link or a file can't be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// Longer than anything Ringside writes.
    #[error("{what} is too long: {length} bytes; the limit is {most}")]
    TooLong {
        what: &'static str,
        length: usize,
        /// The limit.
        most: usize,
    },
    /// A value with broken escapes.
    #[error("the link's {name} is damaged: its %-escapes are not valid text; copy the whole link again")]
    Escape { name: &'static str },
    /// An invalid value.
    #[error("{name}: {value:?} is not allowed; expected {allowed}")]
    Value { name: &'static str, value: String, allowed: String },
    /// There is no built-in scenario with this name.
    #[error("there is no scenario {name:?}; there are {known}")]
    UnknownScenario {
        name: String,
        /// The known names.
        known: String,
    },
    /// The packed scenario is damaged.
    #[error("the link's scenario is damaged ({reason}); it may have been cut off: copy the whole link again")]
    Packed { reason: String },
    /// The fingerprint is damaged, so the rest may be damaged as well.
    #[error(
        "the link is damaged: it should end with a fingerprint of 16 hexadecimal digits, not {value:?}; copy \
         the whole link again"
    )]
    Fingerprint { value: String },
    /// The file was written by a newer version.
    #[error(
        "the file has version {version}, but this page reads version {VERSION}: reload the page to update it"
    )]
    Version { version: String },
    /// The scenario is invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

/// The version of the file format.
const VERSION: u64 = 1;

#[cfg(test)]
mod tests;
