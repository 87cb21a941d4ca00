//! What the pictures of an experiment show, on the page and in the image.

use ringside_change::condition::Proviso;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::Incident;
use ringside_change::experiment::ring_watch::{PodLabel, PodLook, RingMoment};
use ringside_change::experiment::run::{RunSummary, State};
use ringside_change::experiment::words::describe_share;
use ringside_change::outcome::{Column, LineOutcome, RequestLevel};
use ringside_draw::ring::{MAX_DISCS, SchematicPod};
use ringside_draw::sheet::{Tone, Verdict};
use ringside_draw::snapshot::ProcessState;
use ringside_simulator::view::lanes::{ComparedRun, Look};

use super::{Run, Study};

/// The axis ends at most this long after the last action.
const MAX_TAIL_SECS: u64 = 600;

/// How bad it is, for comparing two moments of a column.
fn severity(state: State, column: Column) -> u8 {
    match column {
        Column::Pushes => state.pushes.max(RequestLevel::NoSpare) as u8,
        Column::Queries => state.queries.max(RequestLevel::NoSpare) as u8,
        Column::Lines => state.lines as u8,
    }
}

impl Study {
    /// The run with seed 1, or the worst run if the headline counts runs.
    pub(super) fn shown_run(&self, side: Side) -> Option<&Run> {
        let mut runs = self.runs_of(0, side).into_iter().take(self.seed_count(0));
        if !self.counts_runs() {
            return runs.next();
        }
        let column = self.main_column();
        runs.rev().max_by_key(|run| measure(&run.summary, column))
    }

    pub(super) fn main_column(&self) -> Column {
        self.differences(0).first().map_or(Column::Pushes, |difference| difference.column)
    }

    pub(super) fn shown_runs(&self) -> Vec<(Side, &RunSummary)> {
        self.working_sides().filter_map(|side| Some((side, &self.shown_run(side)?.summary))).collect()
    }

    pub(super) fn axis_end(&self) -> u64 {
        let last_action =
            self.experiment.plots.iter().flat_map(|plot| &plot.marks).map(|mark| mark.second).max();
        let longest = self.shown_runs().iter().map(|(_, run)| run.end).max().unwrap_or(0);
        longest.clamp(1, last_action.unwrap_or(0) + MAX_TAIL_SECS)
    }

    /// The middle of the longest stretch that shows the main difference, or else any trouble.
    pub(super) fn opening_second(&self) -> u64 {
        let runs = self.shown_runs();
        let longest = |test: &dyn Fn(u64) -> bool| {
            let flags: Vec<_> = (0..self.axis_end()).map(|second| (second, test(second))).collect();
            let stretch = flags
                .chunk_by(|a, b| a.1 == b.1)
                .filter(|stretch| stretch[0].1)
                .rev()
                .max_by_key(|it| it.len())?;
            Some(stretch[stretch.len() / 2].0)
        };
        let of_difference = || {
            let difference = *self.differences(0).first()?;
            let level = |side: Side, second| severity(runs[side as usize].1.at(second), difference.column);
            longest(&|second| level(difference.better.other(), second) > level(difference.better, second))
        };
        let is_troubled = |column, second| runs.iter().any(|(_, run)| run.at(second).is_troubled(column));
        let has_label = |second| {
            runs.iter()
                .filter_map(|(_, run)| run.ring.at(second))
                .any(|ring| ring.pods.iter().any(|pod| pod.label.is_some()))
        };
        of_difference()
            .or_else(|| {
                Column::ALL.into_iter().find_map(|column| longest(&|second| is_troubled(column, second)))
            })
            .or_else(|| longest(&has_label))
            .unwrap_or(0)
    }

    pub(super) fn to_compared<'a>(&self, side: Side, summary: &'a RunSummary) -> ComparedRun<'a> {
        ComparedRun { summary, has_spare: self.experiment.shapes[side as usize].spare() > Some(0) }
    }

    pub(super) fn list_verdicts(&self, side: Side, run: &RunSummary, state: State) -> Vec<Verdict> {
        let shape = self.experiment.shapes[side as usize];
        let cuts_requests = |incident: &Incident| {
            Proviso::of_cluster(incident.event, run.outcome, shape) == Some(Proviso::Retry)
        };
        let needs_retries = run.outcome.pushes.level >= RequestLevel::Retried
            || run.outcome.queries.level == RequestLevel::Retried
            || self.experiment.incidents.iter().any(cuts_requests);
        let to_verdict = |column: Column| {
            let Look { tone, word, .. } = self.to_compared(side, run).look_at(state, column);
            let (title, noun) = (column.title(), column.title().to_lowercase());
            let (text, note) = match (column, state.lines, tone) {
                (Column::Lines, LineOutcome::Safe, _) => {
                    ("Log lines are safe".to_owned(), if needs_retries { "if clients retry" } else { "" })
                }
                (Column::Lines, LineOutcome::Unknown, _) => ("Log lines may be missing".to_owned(), ""),
                (Column::Lines, LineOutcome::Dropped, _) => ("Clients drop some lines".to_owned(), ""),
                (Column::Lines, LineOutcome::AllLost, _) => ("Stored logs are lost".to_owned(), ""),
                (Column::Lines, _, Tone::Fails) => ("Some lines are lost".to_owned(), ""),
                (Column::Lines, ..) => ("Some lines are hidden".to_owned(), ""),
                (_, _, Tone::NoSpare) => (format!("{title} work"), word),
                _ if requests_at(state, column) == RequestLevel::Retried => {
                    (format!("Some {noun} need a retry"), "")
                }
                _ if requests_at(state, column) == RequestLevel::SomeFail => {
                    (format!("Some {noun} fail"), "")
                }
                _ => (format!("{title} {word}"), ""),
            };
            let has_share = column == Column::Pushes && state.pushes == RequestLevel::SomeFail;
            let note = if has_share {
                format!("{} of streams", describe_share(run.unwritable_share))
            } else {
                note.to_owned()
            };
            Verdict { tone, short: text.clone(), text, note, recovery: "" }
        };
        Column::ALL.map(to_verdict).into()
    }

    pub(super) fn list_pods(&self, side: Side, run: &RunSummary, moment: &RingMoment) -> Vec<SchematicPod> {
        let victims = &self.experiment.plots[side as usize].victims;
        let to_pod = |(name, PodLook { label, has_entry, is_running }): (&String, PodLook)| SchematicPod {
            name: name.clone(),
            process: match label {
                Some(PodLabel::Left | PodLabel::Forgotten) if !is_running => ProcessState::Waiting,
                Some(PodLabel::Hung) => ProcessState::Paused,
                _ if is_running => ProcessState::Up,
                _ => ProcessState::Down,
            },
            is_starting: label == Some(PodLabel::Starting) && is_running,
            has_entry,
            label: label.map(PodLabel::word),
            // An upgrade names no pods, so it shows those that it has reached.
            has_disc: run.ring.names.len() <= MAX_DISCS
                || victims.contains(name)
                || victims.is_empty() && label.is_some(),
        };
        run.ring.names.iter().zip(moment.pods.iter().copied()).map(to_pod).collect()
    }
}

fn requests_at(state: State, column: Column) -> RequestLevel {
    if column == Column::Pushes { state.pushes } else { state.queries }
}

/// For how many seconds a column is in trouble.
pub(super) fn measure(run: &RunSummary, column: Column) -> u64 {
    match column {
        Column::Pushes => run.outcome.pushes.failing_seconds,
        Column::Queries => run.outcome.queries.failing_seconds,
        Column::Lines => run
            .spans()
            .filter(|(_, state)| state.is_troubled(column))
            .map(|(time, _)| time.end - time.start)
            .sum(),
    }
}

pub(super) fn format_clock(second: u64) -> String {
    format!("{}:{:02}", second / 60, second % 60)
}

/// At most six, from 0 on.
pub(super) fn list_ticks(end: u64) -> impl Iterator<Item = u64> {
    let step =
        [10, 15, 30, 60, 120, 300, 600, 1_200].into_iter().find(|step| 6 * step >= end).unwrap_or(3_600);
    (0..end - end / 20).step_by(step as usize)
}
