//! What a scenario can expect.

use serde::{Deserialize, Serialize};

use super::{ingester, one};
use crate::sim::GoDuration;
use crate::sim::lines::fate::LineState;

/// A condition that must hold at a given time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Expectation {
    /// When the condition is checked, by default at the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<GoDuration>,
    #[serde(rename = "that")]
    pub condition: Condition,
}

/// A statement about the cluster that a scenario can expect to be true. `streams` and `stream` need version 2.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Condition {
    /// The `/ring` endpoint of the pod `via` shows the instance `id` in the given state.
    RingState {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
        /// `ACTIVE`, `UNHEALTHY` and so on, or `absent`.
        state: String,
    },
    /// The `/memberlist` endpoint of the pod `via` shows `count` members.
    Members { via: String, count: usize },
    /// A pod's `/ready` would succeed if `ready` is true, and fail otherwise.
    Ready { pod: String, ready: bool },
    /// A pod has logged a line that contains `text`.
    Logged {
        pod: String,
        /// A substring of the line, without its timestamp.
        text: String,
        /// The minimum number of matching lines.
        #[serde(default = "one")]
        times: u64,
    },
    /// A pod has never logged a line that contains `text`.
    NeverLogged {
        pod: String,
        /// A substring of the line, without its timestamp.
        text: String,
    },
    /// The number of failed pushes since the start of the run is between `min` and `max`, inclusive.
    PushesFailed { min: u64, max: u64 },
    /// The number of failed queries since the start of the run is between `min` and `max`, inclusive.
    QueriesFailed { min: u64, max: u64 },
    /// The number of matching errors that clients got since the start of the run is between `min` and `max`,
    /// inclusive.
    Errors {
        /// A substring of the error message.
        text: String,
        min: u64,
        max: u64,
    },
    /// The number of accepted lines that have no replica left is between `min` and `max`, inclusive.
    LinesLost { min: u64, max: u64 },
    /// All live processes have the same ingester ring.
    Agreement {},
    /// The share of all streams that are in this state is between the two percentages, inclusive. A stream has the
    /// state of its worst accepted line.
    Streams { state: LineState, min_percent: u8, max_percent: u8 },
    /// The stream with these labels is in this state.
    Stream { labels: String, state: LineState },
}

impl Condition {
    /// The oldest version of the format that has this condition.
    pub(super) const fn version(&self) -> u64 {
        match self {
            Self::Streams { .. } | Self::Stream { .. } => 2,
            _ => 1,
        }
    }
}
