//! The steps of a run: commands of both versions in one list.

use serde::{Deserialize, Deserializer, Serialize};

use super::change::Change;
use super::extended;
use crate::base::time::Instant;
use crate::base::{json, sort};
use crate::sim::scenario::to_scenario_error;
use crate::sim::{Command, GoDuration, ScenarioError, TimedCommand};

/// A command and the time at which it runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "TimedCommand"))]
#[serde(deny_unknown_fields)]
pub struct RunStep {
    /// Time since the start of the run.
    pub at: GoDuration,
    #[serde(rename = "do")]
    pub action: RunAction,
    /// An explanation of the step, shown to users.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
#[serde(untagged)]
pub enum RunAction {
    Command(Command),
    Change(Change),
}

impl<'de> Deserialize<'de> for RunAction {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        extended::deserialize(deserializer, Self::Command, Self::Change)
    }
}

impl From<Command> for RunAction {
    fn from(command: Command) -> Self {
        Self::Command(command)
    }
}

impl From<Change> for RunAction {
    fn from(change: Change) -> Self {
        Self::Change(change)
    }
}

impl RunAction {
    /// Parses what a step has under `do`.
    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        json::parse(json).map_err(|error| to_scenario_error("command", error))
    }
}

impl From<TimedCommand> for RunStep {
    fn from(TimedCommand { at, command, note }: TimedCommand) -> Self {
        Self { at, action: command.into(), note }
    }
}

impl RunStep {
    pub fn new(at: GoDuration, action: impl Into<RunAction>) -> Self {
        Self { at, action: action.into(), note: String::new() }
    }

    pub fn instant(&self) -> Instant {
        Instant::START + self.at.0
    }

    /// `None` for a step that needs version 2.
    pub fn to_timed_command(&self) -> Option<TimedCommand> {
        let RunAction::Command(command) = &self.action else { return None };
        Some(TimedCommand { at: self.at, command: command.clone(), note: self.note.clone() })
    }

    /// The indices of `steps` in the order in which they run.
    pub fn execution_order(steps: &[Self]) -> Vec<usize> {
        let mut indices: Vec<_> = (0..steps.len()).collect();
        sort::by_key(&mut indices, |index| steps[*index].at);
        indices
    }

    /// The time at which two lists of steps first differ, ignoring notes.
    pub fn first_difference(old: &[Self], new: &[Self]) -> Option<Instant> {
        let mut old_steps = Self::execution_order(old).into_iter().map(|index| &old[index]);
        let mut new_steps = Self::execution_order(new).into_iter().map(|index| &new[index]);
        loop {
            return match (old_steps.next(), new_steps.next()) {
                (Some(a), Some(b)) if a.at == b.at && a.action == b.action => continue,
                (Some(a), Some(b)) => Some(a.instant().min(b.instant())),
                (Some(extra), None) | (None, Some(extra)) => Some(extra.instant()),
                (None, None) => None,
            };
        }
    }
}
