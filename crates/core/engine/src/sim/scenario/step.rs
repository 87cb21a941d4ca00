//! The steps of a scenario, and the order in which they run.

use serde::{Deserialize, Serialize};

use crate::base::sort;
use crate::base::time::Instant;
use crate::sim::{Command, GoDuration};

/// A command and the time at which it runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TimedCommand {
    /// Time since the start of the run.
    pub at: GoDuration,
    #[serde(rename = "do")]
    pub command: Command,
    /// An explanation of the step, shown to users.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

impl TimedCommand {
    pub const fn new(at: GoDuration, command: Command) -> Self {
        Self { at, command, note: String::new() }
    }

    pub fn instant(&self) -> Instant {
        Instant::START + self.at.0
    }

    /// The indices of `steps` in the order in which they run.
    pub fn execution_order(steps: &[Self]) -> Vec<usize> {
        let mut indices: Vec<_> = (0..steps.len()).collect();
        sort::by_key(&mut indices, |index| steps[*index].at);
        indices
    }

    /// The steps in the order in which they run.
    pub fn in_order(steps: &[Self]) -> impl DoubleEndedIterator<Item = &Self> + Clone {
        Self::execution_order(steps).into_iter().map(|index| &steps[index])
    }

    /// The time at which two lists of steps first differ, ignoring notes.
    pub fn first_difference(old: &[Self], new: &[Self]) -> Option<Instant> {
        let mut old_steps = Self::in_order(old);
        let mut new_steps = Self::in_order(new);
        loop {
            return match (old_steps.next(), new_steps.next()) {
                (Some(a), Some(b)) if a.at == b.at && a.command == b.command => continue,
                (Some(a), Some(b)) => Some(a.instant().min(b.instant())),
                (Some(extra), None) | (None, Some(extra)) => Some(extra.instant()),
                (None, None) => None,
            };
        }
    }
}
