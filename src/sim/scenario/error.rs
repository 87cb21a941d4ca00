use crate::sim::{OptionsError, Span};

/// Why a command is not possible. It has changed nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CommandError {
    /// There is no such pod.
    #[error("there is no pod {name:?}; pods are {known}")]
    UnknownPod {
        name: String,
        /// Some of the existing names.
        known: String,
    },
    /// There is no such group.
    #[error("there is no group {name:?}; groups are {known}")]
    UnknownGroup {
        name: String,
        /// The known names.
        known: String,
    },
    /// There is no such zone.
    #[error("there is no zone {name:?}; zones are {known}")]
    UnknownZone {
        name: String,
        /// The known names.
        known: String,
    },
    /// There is no such ring.
    #[error("there is no ring {name:?}; rings are {known}")]
    UnknownRing {
        name: String,
        /// Those that are switched on.
        known: String,
    },
    /// The labels do not parse.
    #[error("labels {labels}: {reason}")]
    Labels {
        /// The given value.
        labels: String,
        /// Why not.
        reason: String,
    },
    /// The address is invalid, or another pod has it.
    #[error("address {address:?} is not a free IPv4 address")]
    Address {
        /// The given value.
        address: String,
    },
    /// The process of this pod is not running.
    #[error("{pod} is down")]
    Down { pod: String },
    /// The process of this pod is paused, so it does not answer.
    #[error("{pod} is paused")]
    Paused { pod: String },
    /// The message has arrived, or never will.
    #[error("message {message} is not in flight")]
    NoSuchMessage {
        /// Its number.
        message: u64,
    },
    /// An invalid setting.
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// Its time is over.
    #[error("{at} is in the past")]
    Past {
        /// When it should have been.
        at: Span,
    },
    /// The number is too large.
    #[error("{what}: {value} is not allowed; expected {allowed}")]
    Value {
        /// Which value.
        what: &'static str,
        /// The given value.
        value: String,
        /// What may be.
        allowed: String,
    },
}

/// Why there is no simulation of a scenario.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SimulationError {
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// One of its steps.
    #[error("steps[{index}]: {error}")]
    Command {
        /// Which, from 0.
        index: usize,
        error: CommandError,
    },
}
