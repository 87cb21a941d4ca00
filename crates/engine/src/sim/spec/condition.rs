//! What a run can expect: conditions of both versions in one list.

use serde::{Deserialize, Deserializer, Serialize};

use super::extended::{self, Extension};
use crate::sim::lines::fate::LineState;
use crate::sim::{Condition, Expectation, GoDuration};

/// A condition that must hold at a given time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Expectation"))]
#[serde(deny_unknown_fields)]
pub struct RunExpectation {
    /// When the condition is checked, by default at the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<GoDuration>,
    #[serde(rename = "that")]
    pub condition: RunCondition,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(untagged)]
pub enum RunCondition {
    Cluster(Condition),
    Lines(LineCondition),
}

/// Statements about log lines, which need version 2. A stream has the state of its worst accepted line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum LineCondition {
    /// The share of all streams that are in this state is between the two percentages, inclusive.
    Streams { state: LineState, min_percent: u8, max_percent: u8 },
    /// The stream with these labels is in this state.
    Stream { labels: String, state: LineState },
}

impl Extension for LineCondition {
    const NAMES: &[&str] = &["streams", "stream"];
}

impl<'de> Deserialize<'de> for RunCondition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        extended::deserialize(deserializer, Self::Cluster, Self::Lines)
    }
}

impl From<Expectation> for RunExpectation {
    fn from(Expectation { at, condition }: Expectation) -> Self {
        Self { at, condition: RunCondition::Cluster(condition) }
    }
}
