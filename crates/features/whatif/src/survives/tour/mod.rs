//! The tour of a cluster: a story in three chapters, about its ring, its gossip and what it survives.
//!
//! The captions of events come from the same outcomes as the table's cells.

mod change_captions;
mod event_captions;
mod gossip;
mod opening;
mod ring;
mod stage;
mod survival;
#[cfg(test)]
pub(crate) mod tests;

use change_captions::Gain;
use gossip::Sight;
use ringside_change::event::Event;
use ringside_change::outcome::EventOutcome;
use ringside_engine::base::query;
use ringside_figure::block::rows::{Row, find_worst_row};
use ringside_simulator::setup::tab_cluster::ClusterSource;
use stage::Stage;

use crate::cluster::carry::encode;
use crate::survives::remedy::Recommendation;
use crate::survives::table::QueryTable;

const PLAYER: &str = "../present/index.html";

/// A block, and what its steps are about.
pub(crate) struct Tour {
    pub(crate) block: String,
    pub(crate) steps: Vec<StepTopic>,
    /// The index of the step with which “What you survive” begins.
    pub(crate) survival_start: usize,
    /// Whether the cluster is from the reader's files.
    is_own: bool,
    /// The parameters that mark trial changes. A block can't hold them, so the player passes them on from its address.
    trial: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepTopic {
    Healthy,
    Heartbeat,
    Gossip(Sight),
    /// The event, until its fault shows.
    Onset(Row),
    /// The rest of it.
    End(Row),
    /// Both in one step.
    Whole(Row),
    /// The event after the change, with the outcome that it has then.
    Retry(Row, Gain),
}

impl Tour {
    /// `None` if Loki doesn't work even without a fault.
    pub(crate) fn of_table(table: &QueryTable, best: Option<&Recommendation>) -> Option<Self> {
        let variant = table.worst_variant();
        let stage = table.stage(variant)?;
        let worst = find_worst_row(table.given().shape, &table.outcomes(variant))?;

        let mut tour = Self::new(table, &table.write_title(), &stage);
        tour.add_ring_chapter(&stage, &table.write_opening(variant));
        tour.add_gossip_chapter(&stage);
        tour.survival_start = tour.steps.len();
        tour.add_survival_chapter(table, &stage, worst, best);
        Some(tour)
    }

    /// The story of one row, for the values with which its outcome is worst. `None` if its event can't happen.
    pub(crate) fn of_row(table: &QueryTable, row: usize) -> Option<Self> {
        let (variant, outcome) = table.worst_in_row(row)?;
        let stage = table.stage(variant)?;
        let row = (Event::of_table(table.given().shape)[row], outcome);
        let words = stage.words(row);

        let play = stage.play(row);

        let mut story = Self::new(table, &words.title(), &stage);
        // Only a story with a reset starts as the table's runs do.
        story.add_step(StepTopic::Healthy, &table.write_opening(variant), "reset: yes\n");
        story.add_event(StepTopic::Onset(row), &words.explain(), &words.button(), &play.write_onset());
        story.add_end(&stage, row, &play);
        Some(story)
    }

    pub(crate) fn of_worst_row(table: &QueryTable) -> Option<Self> {
        let shape = table.given().shape;
        let (worst, _) = find_worst_row(shape, &table.outcomes(table.worst_variant()))?;
        Self::of_row(table, Event::of_table(shape).iter().position(|event| *event == worst)?)
    }

    /// The address of the player, from a page of What if.
    pub(crate) fn address(&self) -> String {
        let separator = if self.trial.is_empty() { "" } else { "?" };
        format!("{PLAYER}{separator}{}#{}", self.trial, self.to_fragment())
    }

    /// The same, for the last part of Learn's path. The player ticks that part when the tour ends.
    pub(crate) fn address_in_path(&self) -> String {
        let separator = if self.trial.is_empty() { "" } else { "&" };
        format!("{PLAYER}?tour=your-cluster{separator}{}#{}", self.trial, self.to_fragment())
    }

    fn to_fragment(&self) -> String {
        query::encode([("block", &*self.block)])
    }

    fn new(table: &QueryTable, title: &str, stage: &Stage) -> Self {
        let trial = encode(&table.query.trial);
        // The title stays in view after the first step, which names the changes.
        let mark = if trial.is_empty() { "" } else { " (trial)" };
        Self {
            block: format!("caption: {title}{mark}\n{}", stage.lines),
            steps: Vec::new(),
            survival_start: 0,
            is_own: table.query.source == ClusterSource::Files,
            trial,
        }
    }

    /// What begins a sentence about the cluster's pods.
    const fn possessive(&self) -> &'static str {
        if self.is_own { "Your" } else { "The" }
    }

    fn add_step(&mut self, topic: StepTopic, caption: &str, lines: &str) {
        self.add_drawn_step(topic, caption, "pushes, queries, storage", lines);
    }

    fn add_drawn_step(&mut self, topic: StepTopic, caption: &str, parts: &str, lines: &str) {
        self.block += &format!("\nstep: {caption}\ndraw: {parts}\n{lines}");
        self.steps.push(topic);
    }
}

impl QueryTable {
    fn stage(&self, variant: usize) -> Option<Stage> {
        if self.is_broken() { None } else { Stage::new(&self.variants[variant].cluster) }
    }

    /// The index of the variant for which a row's outcome is worst, and that outcome.
    pub(crate) fn worst_in_row(&self, row: usize) -> Option<(usize, EventOutcome)> {
        let outcomes = self.rows.get(row)?.iter().enumerate();
        outcomes
            .filter_map(|(index, outcome)| Some((index, (*outcome)?)))
            .rev()
            .max_by_key(|(_, outcome)| *outcome)
    }
}
