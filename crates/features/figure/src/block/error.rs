//! Why a block or an element's attributes give no figure.

use ringside_engine::base::text::ellipsize;
use ringside_simulator::SimulatorError;
use ringside_simulator::share::LinkError;

use crate::FigureOptionsError;

#[derive(Debug, thiserror::Error)]
pub enum BlockError {
    #[error(transparent)]
    Options(#[from] FigureOptionsError),
    #[error(transparent)]
    File(#[from] LinkError),
    #[error(transparent)]
    Simulator(#[from] SimulatorError),
    #[error("“{key}: {value}”: {reason}")]
    Value { key: &'static str, value: String, reason: String },
    #[error("Line {number}, “{text}”: {reason}")]
    Line { number: usize, text: String, reason: String },
    #[error("This block needs {0}.")]
    Missing(&'static str),
    #[error("there is no ringside block. Begin one with the line ```ringside")]
    NoBlock,
    /// Such a text may be any file, with passwords in it, so its line isn't quoted.
    #[error("there is no ringside block, so the whole text was read as one. Line {number}: {reason}")]
    Unfenced { number: usize, reason: String },
}

impl BlockError {
    pub(super) fn in_line((number, text): (usize, &str), reason: impl Into<String>) -> Self {
        Self::Line { number, text: ellipsize(text.trim(), 120), reason: reason.into() }
    }

    pub(super) const fn line(&self) -> Option<usize> {
        match self {
            Self::Line { number, .. } => Some(*number),
            _ => None,
        }
    }

    /// The line that it is about, if it has one, and the rest of the message.
    pub fn into_parts(self) -> (Option<usize>, String) {
        match self {
            Self::Line { number, reason, .. } => (Some(number), reason),
            error => (None, error.to_string()),
        }
    }

    /// The keys whose values may have caused the error, the likeliest first.
    pub(super) fn suspected_keys(&self) -> Vec<&'static str> {
        match self {
            Self::Value { key, .. } | Self::Options(FigureOptionsError::Value { name: key, .. }) => vec![key],
            Self::Options(FigureOptionsError::Stream(_)) => vec!["stream"],
            Self::Options(FigureOptionsError::Link(LinkError::Value { name, .. })) => vec![name, "state"],
            Self::Options(_) | Self::File(_) => vec!["scenario", "state", "ring", "ingesters"],
            Self::Simulator(_)
            | Self::Line { .. }
            | Self::Missing(_)
            | Self::NoBlock
            | Self::Unfenced { .. } => Vec::new(),
        }
    }
}
