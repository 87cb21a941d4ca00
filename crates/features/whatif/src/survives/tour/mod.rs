//! The tour of a cluster: a story that plays some rows of its table, and then the change that helps most.
//!
//! This file chooses the steps and their actions. The captions come from the same outcomes as the table's cells.

mod change_captions;
mod event_captions;
mod opening;
#[cfg(test)]
pub(crate) mod tests;

use change_captions::Gain;
use event_captions::EventWords;
use ringside_change::event::Event;
use ringside_change::outcome::{EventOutcome, LineOutcome};
use ringside_cluster::facts::{ClusterFacts, Minio};
use ringside_engine::base::query;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::{write_lines, write_reset};
use ringside_figure::block::rows::{Row, RowScript, Subject, find_worst_row, write_wait};
use ringside_survival::remedy::list_completions;

use crate::cluster::carry::encode;
use crate::survives::remedy::Recommendation;
use crate::survives::table::QueryTable;

const PLAYER: &str = "../present/index.html";
/// The rows that a tour shows before the worst one: the upgrade, a crash, and the loss of more than one pod.
const EVERYDAY_ROWS: [usize; 3] = [0, 1, 3];
/// With MinIO, a lost node comes second. No run shows that MinIO is lost, so only that step's caption can warn of it.
const EVERYDAY_ROWS_WITH_MINIO: [usize; 3] = [0, 2, 1];
const EVERYDAY_STEP_COUNT: usize = 2;

/// A block, and what its steps are about.
pub(crate) struct Tour {
    pub(crate) block: String,
    pub(crate) steps: Vec<StepTopic>,
    /// The parameters that mark trial changes. A block can't hold them, so the player passes them on from its address.
    trial: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepTopic {
    Healthy,
    /// The event, until its fault shows.
    Onset(Row),
    /// The rest of it.
    End(Row),
    /// The event after the change, with the outcome that it has then.
    Retry(Row, Gain),
}

/// The cluster of one run.
struct Stage {
    lines: String,
    subject: Subject,
}

impl Stage {
    /// `None` if a block can't describe the cluster. A block gets no names from the files, so that it can be shared.
    fn new(cluster: &ClusterFacts) -> Option<Self> {
        let lines = write_lines(&String::from(cluster.clone()), None).ok()?;
        let subject = Subject::of(&FigureBlock::parse(&lines).ok()?).ok()?;
        Some(Self { lines, subject })
    }

    const fn words(&self, (event, outcome): Row) -> EventWords {
        EventWords { event, outcome, shape: self.subject.shape }
    }

    fn write_actions(&self, row: Row) -> String {
        let script = self.subject.script(row);
        script.fault.clone() + &write_rest(&script, 0)
    }

    /// The actions of an event until its fault shows, and those of the rest.
    fn split_actions(&self, row @ (event, outcome): Row) -> [String; 2] {
        const END_SECS: u64 = 30;

        let shape = self.subject.shape;
        let mut script = self.subject.script(row);
        let is_rollout = matches!(event, Event::Upgrade | Event::Drain);
        // A caption about lost lines needs a picture of them, even if only the last pod or a replay loses them.
        if outcome.lines == LineOutcome::SomeLost {
            script.recovery_secs = script.recovery_secs.saturating_sub(END_SECS);
            return [script.fault.clone() + &write_rest(&script, 0), write_wait(END_SECS)];
        }
        let onset_secs =
            if is_rollout && outcome.loses_lines() && (shape.ingesters > 1 || shape.flushes_on_shutdown) {
                script.fault_secs.saturating_sub(END_SECS)
            } else {
                event.onset(shape).as_secs().min(script.fault_secs)
            };
        [script.fault.clone() + &write_wait(onset_secs), write_rest(&script, onset_secs)]
    }
}

/// The lines that follow once a fault has lasted `past_secs`.
fn write_rest(RowScript { fault_secs, repair, recovery_secs, .. }: &RowScript, past_secs: u64) -> String {
    if repair.is_empty() {
        write_wait(fault_secs - past_secs + recovery_secs)
    } else {
        write_wait(fault_secs - past_secs) + repair + &write_wait(*recovery_secs)
    }
}

impl Tour {
    /// `None` if Loki doesn't work even without a fault.
    pub(crate) fn of_table(table: &QueryTable, best: Option<&Recommendation>) -> Option<Self> {
        let variant = table.worst_variant();
        let (stage, outcomes) = (table.stage(variant)?, table.outcomes(variant));
        let events = Event::of_table(table.given().shape);
        let worst = find_worst_row(table.given().shape, &outcomes)?;

        let mut tour = Self::begin(table, variant, &table.write_title(), &stage, "");
        let rows =
            if stage.subject.shape.minio == Minio::Off { EVERYDAY_ROWS } else { EVERYDAY_ROWS_WITH_MINIO };
        let everyday = rows.into_iter().filter_map(|row| Some((events[row], outcomes[row]?)));
        for row in everyday.filter(|row| *row != worst).take(EVERYDAY_STEP_COUNT) {
            let words = stage.words(row);
            tour.add_onset(&stage, row, &words.describe_onset(), &words.button());
        }
        tour.add_onset(&stage, worst, &stage.words(worst).describe_onset(), "See the worst event");
        tour.add_end(&stage, worst);
        if let Some(best) = best {
            tour.add_change(&table.variants[variant].cluster, best, worst.0);
        }
        Some(tour)
    }

    /// The story of one row, for the values with which its outcome is worst. `None` if its event can't happen.
    pub(crate) fn of_row(table: &QueryTable, row: usize) -> Option<Self> {
        let (variant, outcome) = table.worst_in_row(row)?;
        let stage = table.stage(variant)?;
        let row = (Event::of_table(table.given().shape)[row], outcome);
        let words = stage.words(row);

        // Only a story with a reset starts as the table's runs do.
        let mut story = Self::begin(table, variant, &words.title(), &stage, "reset: yes\n");
        story.add_onset(&stage, row, &words.explain(), &words.button());
        story.add_end(&stage, row);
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

    fn begin(table: &QueryTable, variant: usize, title: &str, stage: &Stage, lines: &str) -> Self {
        let trial = encode(&table.query.trial);
        // The title stays in view after the first step, which names the changes.
        let mark = if trial.is_empty() { "" } else { " (trial)" };
        let mut tour =
            Self { block: format!("caption: {title}{mark}\n{}", stage.lines), steps: Vec::new(), trial };
        tour.add_step(StepTopic::Healthy, &table.write_opening(variant), lines);
        tour
    }

    fn add_step(&mut self, topic: StepTopic, caption: &str, lines: &str) {
        self.block += &format!("\nstep: {caption}\ndraw: pushes, queries, storage\n{lines}");
        self.steps.push(topic);
    }

    /// A healthy step takes no time, so the event after it starts at the same moment as in the table.
    fn add_onset(&mut self, stage: &Stage, row: Row, caption: &str, button: &str) {
        let reset = if self.steps.last() == Some(&StepTopic::Healthy) { "" } else { "reset: yes\n" };
        let [onset, _] = stage.split_actions(row);
        self.add_step(StepTopic::Onset(row), caption, &format!("button: {button}\n{reset}{onset}"));
    }

    fn add_end(&mut self, stage: &Stage, row: Row) {
        let caption = stage.words(row).describe_end(stage.subject.describe_repair(row));
        let [_, rest] = stage.split_actions(row);
        self.add_step(StepTopic::End(row), &caption, &format!("button: See how it ends\n{rest}"));
    }

    /// Adds nothing if the event that gains most can't happen after the change.
    fn add_change(&mut self, cluster: &ClusterFacts, best: &Recommendation, shown: Event) -> Option<()> {
        let own = best.remedy.settings(best.now).into_iter().map(|(name, value)| (name, value.to_owned()));
        let settings = own.chain(list_completions(best.now, best.after));
        let changed = settings.fold(cluster.clone(), |changed, (name, value)| changed.with(name, &value));
        let stage = Stage::new(&changed)?;
        let reset = write_reset(&String::from(cluster.clone()), &String::from(changed)).ok()?;

        let run = best.runs[best.main_gain.row].as_ref()?;
        let row = (run.event, run.outcome);
        let gain = Gain::between(best.before[best.main_gain.row]?, run.outcome);
        self.add_step(
            StepTopic::Healthy,
            &best.introduce(),
            &format!("button: See what helps\nreset: {reset}\n"),
        );

        let words = stage.words(row);
        let is_same = run.event == shown;
        let button = if is_same { "Try the same event again".to_owned() } else { words.button() };
        let [onset, _] = stage.split_actions(row);
        let actions = if gain.shows_at_onset(run.event) { onset } else { stage.write_actions(row) };
        let caption = best.describe_gain(gain, &words, is_same);
        self.add_step(StepTopic::Retry(row, gain), &caption, &format!("button: {button}\n{actions}"));
        Some(())
    }
}

impl QueryTable {
    fn stage(&self, variant: usize) -> Option<Stage> {
        Stage::new(&self.variants[variant].cluster).filter(|_| !self.is_broken())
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
