//! A step's line `reset`, which begins a new run of the healthy cluster, and the runs into which it divides a story.

use std::ops::Range;

use ringside_cluster::facts::spelling::parse_switch;
use ringside_cluster::facts::{ClusterFacts, SOURCES};
use ringside_engine::base::time::Instant;

use super::error::BlockError;
use super::keys::needs_description;
use super::syntax::{Entry, split_pairs};
use super::{FigureBlock, Schedule};
use crate::spec::FigureSpec;

/// As the value of a setting, it removes the block's line for that setting.
pub const DEFAULT: &str = "default";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Reset {
    /// The cluster lines that differ in this run. They have the line of the reset, which their errors name.
    pub(super) settings: Vec<Entry>,
}

/// The steps of a story that share one simulation.
#[derive(Debug, Clone)]
pub(crate) struct StoryRun {
    pub(crate) spec: FigureSpec,
    /// Their indices in the story.
    pub(crate) steps: Range<usize>,
    /// When the first of them begins, and then when each one ends.
    times: Vec<Instant>,
}

impl Reset {
    /// `None` for `reset: no`.
    pub(super) fn read(entry: &Entry) -> Result<Option<Self>, BlockError> {
        let text = entry.value();
        if let Some(is_on) = parse_switch(&text) {
            return Ok(is_on.then(|| Self { settings: Vec::new() }));
        }

        let mut settings = Vec::new();
        read_settings(entry, &mut settings)?;
        Ok(Some(Self { settings }))
    }
}

/// Adds those of a line `reset` or `compare`, as cluster lines.
pub(super) fn read_settings(entry: &Entry, settings: &mut Vec<Entry>) -> Result<(), BlockError> {
    let (start, subject) =
        if entry.key == "reset" { ("Enter yes, or", "A reset") } else { ("Enter", "This line") };
    let is_setting = |key: &str| {
        ClusterFacts::is_setting(&key.replace('-', "_")) && key != SOURCES
            || key == "seed" && entry.key == "reset"
    };
    for (key, value) in split_pairs(&entry.value()) {
        if key.is_empty() || value.is_empty() || value.contains('=') {
            return Err(
                entry.error(format!("{start} settings with commas between them: gateway=2, volumes=on."))
            );
        } else if !is_setting(&key) {
            return Err(entry.error(format!(
                "There is no setting “{key}”. {subject} takes cluster lines, such as “ingesters” or “volumes”."
            )));
        } else if settings.iter().any(|other| other.key == key) {
            return Err(entry.error(format!("{key} is there twice.")));
        }
        settings.push(Entry { line: entry.line, key, items: vec![(entry.line, value)] });
    }
    Ok(())
}

impl StoryRun {
    /// From the start of one of its steps to the end.
    pub(crate) fn time_of(&self, step: usize) -> Range<Instant> {
        let own = step - self.steps.start;
        self.times[own]..self.times[own + 1]
    }

    pub(crate) fn start(&self) -> Instant {
        self.times[0]
    }
}

impl FigureBlock {
    /// A block without resets for each run. A block that has none is its only run.
    pub(super) fn split_runs(&self) -> Vec<Self> {
        if self.steps.iter().all(|step| step.reset.is_none()) {
            return vec![self.clone()];
        }

        let runs: Vec<_> = self.steps.chunk_by(|_, next| next.reset.is_none()).collect();
        let to_block = |index: usize| {
            let first_line = if index == 0 { 0 } else { runs[index][0].line };
            let own_lines = first_line..runs.get(index + 1).map_or(usize::MAX, |next| next[0].line);
            // Each action stays on its line, so that errors still name it.
            let actions = (1..).zip(self.actions.lines());
            let actions: Vec<_> =
                actions.map(|(line, text)| if own_lines.contains(&line) { text } else { "" }).collect();

            let mut block = Self {
                actions: actions.join("\n"),
                steps: runs[index].to_vec(),
                has_past: true,
                ..self.clone()
            };
            for setting in block.steps[0].reset.take().into_iter().flat_map(|reset| reset.settings) {
                block.entries.retain(|entry| entry.key != setting.key);
                block.entries.extend((setting.value() != DEFAULT).then_some(setting));
            }
            block
        };
        (0..runs.len()).map(to_block).collect()
    }

    /// With such a setting, one run would have other pods than the rest of the story.
    pub(super) fn check_resets(&self) -> Option<BlockError> {
        let mut settings = self.steps.iter().flat_map(|step| &step.reset).flat_map(|reset| &reset.settings);
        let setting = settings.find(|setting| needs_description(&setting.key) && !self.is_described())?;
        Some(setting.error(
            "A reset can only change this if the block has a “mode” line, such as “mode: simple-scalable”. \
            The pods then get the chart’s names, such as loki-write-0.",
        ))
    }

    /// The settings that the story's last run changes, with the names that What if has for them.
    pub fn last_changes(&self) -> Vec<(String, String)> {
        let reset = self.steps.iter().rev().find_map(|step| step.reset.as_ref());
        let settings = reset.into_iter().flat_map(|reset| &reset.settings);
        settings.map(|setting| (setting.key.replace('-', "_"), setting.value())).collect()
    }

    pub(crate) fn resolve_runs(&self, file: Option<&str>) -> Result<Vec<StoryRun>, BlockError> {
        let mut runs: Vec<StoryRun> = Vec::new();
        for block in self.split_runs() {
            let (spec, Schedule { step_times: times, .. }) = block.resolve_with(&|_| None, file)?;
            let first = runs.last().map_or(0, |run| run.steps.end);
            runs.push(StoryRun { spec, steps: first..first + block.steps.len(), times });
        }
        Ok(runs)
    }
}
