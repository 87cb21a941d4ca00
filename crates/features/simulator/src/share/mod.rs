//! Links and files that restore a scenario, an instant and the state of the UI.
//!
//! A built-in scenario is referred to by name, which keeps the link readable. Any other scenario is embedded
//! in the link, deflated (RFC 1951, without a header) and encoded as URL-safe Base64 (RFC 4648, section 5).
//! The size of untrusted input is checked before it is parsed.

mod anonymize;
pub mod embed;
pub mod experiment;
mod file;
mod fingerprint;
pub mod lanes;
mod link;
mod minimal;
pub mod outage;
mod packed;
pub mod run_link;
mod snippets;
pub mod stored;

pub use embed::{EmbedFormat, EmbedOptions, EmbedTheme, figure_attributes};
pub use file::MAX_FILE_BYTES;
pub use fingerprint::FingerprintCheck;
pub use packed::{pack, unpack};
use ringside_engine::sim::ScenarioError;
pub use run_link::RunLink;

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
    #[error("{}", explain_version(version))]
    Version { version: String },
    /// The scenario is invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

fn check_length(what: &'static str, length: usize, most: usize) -> Result<(), LinkError> {
    if length > most { Err(LinkError::TooLong { what, length, most }) } else { Ok(()) }
}

fn explain_version(version: &str) -> String {
    let advice =
        if cfg!(target_arch = "wasm32") { "reload the page to update it" } else { "update Ringside" };
    format!("the file has version {version}, but this Ringside reads versions 1 and 2: {advice}")
}

#[cfg(test)]
mod tests;
