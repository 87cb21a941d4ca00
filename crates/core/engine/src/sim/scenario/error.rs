//! The errors for invalid commands and scenarios.

use crate::sim::{GoDuration, OptionsError};

/// Why a command was rejected. A rejected command changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CommandError {
    #[error("there is no pod {name:?}; pods are {known}")]
    UnknownPod {
        name: String,
        /// Some of the existing pod names.
        known: String,
    },
    #[error("there is no group {name:?}; groups are {known}")]
    UnknownGroup {
        name: String,
        /// The existing group names.
        known: String,
    },
    #[error("there is no zone {name:?}; zones are {known}")]
    UnknownZone {
        name: String,
        /// The existing zone names.
        known: String,
    },
    #[error("there is no ring {name:?}; rings are {known}")]
    UnknownRing {
        name: String,
        /// The names of the enabled rings.
        known: String,
    },
    /// The labels do not parse.
    #[error("labels {labels}: {reason}")]
    Labels {
        labels: String,
        /// The parser's error message.
        reason: String,
    },
    /// The address is invalid, or another pod has it.
    #[error("address {address:?} is not a free IPv4 address")]
    Address { address: String },
    /// The process of this pod is not running.
    #[error("{pod} is down")]
    Down { pod: String },
    /// The process of this pod is paused, so it does not respond.
    #[error("{pod} is paused")]
    Paused { pod: String },
    /// The message has already arrived, or never will.
    #[error("message {message} is not in flight")]
    NoSuchMessage {
        /// The message's ID.
        message: u64,
    },
    /// An invalid setting.
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// The command is scheduled for a time that has already passed.
    #[error("{at} is in the past")]
    Past {
        /// The requested time, since the start of the run.
        at: GoDuration,
    },
    /// A field of the command has an invalid value.
    #[error("{what}: {value} is not allowed; expected {allowed}")]
    Value {
        /// The name of the field.
        what: &'static str,
        value: String,
        /// A description of the allowed values.
        allowed: String,
    },
}

/// Why a simulation could not be created from a scenario.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SimulationError {
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// One of the scenario's steps is invalid.
    #[error("steps[{index}]: {error}")]
    Command {
        /// The zero-based index of the step.
        index: usize,
        error: CommandError,
    },
}
