//! An experiment: the same events on today's cluster and on a changed one, and what differs.
//!
//! `plot` turns the events into a script, `run` sums up one run of it, `rule` tells a difference from luck, and `words`
//! phrases the result.

pub mod incident;
pub mod plot;
pub mod ring_watch;
pub mod rule;
pub mod run;
pub mod words;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Side {
    Today,
    Changed,
}

impl Side {
    pub const BOTH: [Self; 2] = [Self::Today, Self::Changed];

    pub const fn other(self) -> Self {
        match self {
            Self::Today => Self::Changed,
            Self::Changed => Self::Today,
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Self::Today => "Today",
            Self::Changed => "With the change",
        }
    }
}
