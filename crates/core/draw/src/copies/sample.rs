//! Chooses the lines and the events of a run that the picture has room for.

use std::ops::Range;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::lines::{Acceptance, LineSpan, LineState};
use ringside_engine::sim::{Command, Simulation, TimedCommand};

use super::grid::{COLUMN_COUNT, Mark};

/// A settled cluster's past is cut to this, or to half of the run, because it would take nearly all columns.
const MIN_PAST_SECS: i64 = COLUMN_COUNT as i64;

struct Stretch {
    seconds: Range<i64>,
    /// Of too many stretches, the least important ones are left out.
    importance: u8,
    column_count: i64,
}

impl Stretch {
    fn length(&self) -> i64 {
        self.seconds.end - self.seconds.start
    }
}

/// The seconds of the lines to show. They are spread evenly, except that even the shortest gap gets a column.
pub(super) fn sample_seconds(spans: &[LineSpan]) -> Vec<i64> {
    let oldest = -spans.last().map_or(0, |span| span.seconds.end / 2).max(MIN_PAST_SECS);
    let mut stretches = Vec::new();
    for alike in spans.chunk_by(|a, b| look_alike(&a.outcome, &b.outcome)) {
        let end = alike[alike.len() - 1].seconds.end;
        let importance = match &alike[0].outcome {
            Acceptance::Accepted(fate) if fate.state == LineState::Safe => 0,
            Acceptance::Refused(_) => 1,
            Acceptance::Accepted(fate) => 1 + fate.state as u8,
        };
        let start = alike[0].seconds.start.max(oldest).min(end - 1);
        stretches.push(Stretch { seconds: start..end, importance, column_count: 0 });
    }
    let is_recent = |stretch: &Stretch| stretch.seconds.end > oldest;
    let mut shown: Vec<_> =
        stretches.iter().filter(|stretch| is_recent(stretch)).map(|stretch| stretch.importance).collect();
    stretches.retain(|stretch| {
        let is_new = stretch.importance > 0 && !shown.contains(&stretch.importance);
        shown.extend(is_new.then_some(stretch.importance));
        is_new || is_recent(stretch)
    });
    for _ in 0..COLUMN_COUNT {
        let open = stretches.iter_mut().filter(|stretch| stretch.column_count < stretch.length());
        let neediest = open.max_by_key(|stretch| {
            let first_claim = (stretch.column_count == 0).then_some(stretch.importance);
            (first_claim, 1_000 * stretch.length() / (2 * stretch.column_count + 1))
        });
        if let Some(stretch) = neediest {
            stretch.column_count += 1;
        }
    }
    let second_of =
        |stretch: &Stretch, column| stretch.seconds.start + stretch.length() * column / stretch.column_count;
    stretches
        .iter()
        .flat_map(|stretch| (0..stretch.column_count).map(move |column| second_of(stretch, column)))
        .collect()
}

fn look_alike(a: &Acceptance, b: &Acceptance) -> bool {
    match (a, b) {
        (Acceptance::Accepted(a), Acceptance::Accepted(b)) => a.state == b.state && a.copies == b.copies,
        _ => a == b,
    }
}

/// The steps so far that can affect log lines. Of several alike in a row, the first stands for all.
pub(super) fn marks(simulation: &Simulation) -> Vec<Mark> {
    let steps = simulation.steps();
    let ordered = TimedCommand::in_order(steps);
    let past = ordered.filter(|step| step.instant() <= simulation.now());
    let named: Vec<_> = past.filter_map(|step| Some((step.instant(), name_of(&step.command)?))).collect();
    let to_mark = |alike: &[(Instant, &'static str)]| {
        let (at, name) = alike[0];
        let time = at.format_stopwatch(0);
        let is_at_once = alike[alike.len() - 1].0.format_stopwatch(0) == time;
        Mark { at, name, full_text: format!("{name} {} {time}", if is_at_once { "at" } else { "from" }) }
    };
    named.chunk_by(|a, b| a.1 == b.1).map(to_mark).collect()
}

fn name_of(action: &Command) -> Option<&'static str> {
    Some(match action {
        Command::Kill { .. } => "killed",
        Command::Terminate { .. } | Command::Shutdown { .. } => "stopped",
        Command::Start { .. } => "started",
        Command::Pause { .. } => "paused",
        Command::Resume { .. } => "resumed",
        Command::Forget { .. } => "forgotten",
        Command::Partition { .. } | Command::Cut { .. } => "cut",
        Command::Heal {} => "healed",
        Command::Rollout { .. } | Command::OperatorRollout { .. } => "rollout",
        Command::Scale { .. } => "scaled",
        Command::LoseDisk { .. } => "disk lost",
        Command::Flush { .. } => "flush",
        _ => return None,
    })
}
