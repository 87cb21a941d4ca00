//! `RunSummary`: all that an experiment keeps of one run. It travels between workers as JSON.

use std::ops::{Range, RangeInclusive};

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use serde::{Deserialize, Serialize};

use super::ring_watch::{Culprit, RingWatch};
use crate::course::Course;
use crate::driver::RecordedRun;
use crate::outcome::{Column, EventOutcome, LineOutcome, RequestLevel};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct RunSummary {
    pub outcome: EventOutcome,
    /// Of all streams, at the worst moment.
    pub unwritable_share: f64,
    pub hidden_secs: u64,
    /// Whether some hidden lines don't come back by themselves.
    pub stay_hidden: bool,
    /// Each holds until the next, and the last until `end`.
    pub states: Vec<State>,
    pub end: u64,
    pub ring: RingWatch,
}

/// How requests and lines fare from a second on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    pub second: u64,
    pub pushes: RequestLevel,
    pub queries: RequestLevel,
    pub lines: LineOutcome,
}

impl State {
    /// Whether the column is worse than a retry.
    pub fn is_troubled(self, column: Column) -> bool {
        match column {
            Column::Pushes => self.pushes > RequestLevel::Retried,
            Column::Queries => self.queries > RequestLevel::Retried,
            Column::Lines => self.lines > LineOutcome::Safe,
        }
    }
}

impl RunSummary {
    pub fn new(outcome: EventOutcome, recorded: RecordedRun) -> Self {
        let RecordedRun { run, harm, ring, .. } = recorded;
        let hidden = harm.hidden.unwrap_or_default();
        let mut summary = Self {
            outcome,
            unwritable_share: harm.unwritable_share,
            hidden_secs: hidden.lasts.as_secs(),
            stay_hidden: hidden.is_lasting,
            ring,
            ..Self::of_course(&run.course, run.stretch)
        };
        // The outcome of a row also covers what no run has, such as MinIO's pod.
        if summary.states.iter().all(|state| state.lines < outcome.lines) && outcome.loses_lines() {
            summary.states.iter_mut().for_each(|state| state.lines = outcome.lines);
        }
        summary
    }

    /// It knows no shares, and nothing of the ring.
    pub fn of_course(course: &Course, stretch: RangeInclusive<Instant>) -> Self {
        let second_of = |at: Instant| at.since(*stretch.start()).as_secs();
        let mut states: Vec<State> = Vec::new();
        for (time, moment) in course.spans(stretch.clone()) {
            let [pushes, queries] =
                [RequestKind::Pushes, RequestKind::Queries].map(|kind| moment.level(kind));
            let state = State { second: second_of(time.start), pushes, queries, lines: moment.lines.outcome };
            states.pop_if(|last| last.second == state.second);
            if states.last().is_none_or(|last| State { second: state.second, ..*last } != state) {
                states.push(state);
            }
        }

        let mut summary = Self {
            outcome: course.outcome(stretch.clone()),
            states,
            end: second_of(*stretch.end()),
            ..Self::default()
        };
        let hidden = summary.spans().filter(|(_, state)| state.lines == LineOutcome::Hidden);
        summary.hidden_secs = hidden.map(|(time, _)| time.end - time.start).sum();
        summary
    }

    pub fn spans(&self) -> impl Iterator<Item = (Range<u64>, State)> {
        let ends = self.states.iter().skip(1).map(|state| state.second).chain([self.end]);
        self.states.iter().zip(ends).map(|(state, end)| (state.second..end, *state))
    }

    /// After the end, the last state holds.
    pub fn at(&self, second: u64) -> State {
        self.states.iter().rfind(|state| state.second <= second).copied().unwrap_or_default()
    }

    /// Whether the run ended before that trouble did.
    pub fn is_lasting(&self, column: Column) -> bool {
        self.at(self.end).is_troubled(column)
    }

    /// The longest time in which `test` holds without a break.
    pub fn longest(&self, test: &dyn Fn(State) -> bool) -> Option<Range<u64>> {
        let mut stretches: Vec<Range<u64>> = Vec::new();
        for (time, _) in self.spans().filter(|(_, state)| test(*state)) {
            match stretches.last_mut() {
                Some(last) if last.end == time.start => last.end = time.end,
                _ => stretches.push(time),
            }
        }
        stretches.into_iter().rev().max_by_key(|time| time.end - time.start)
    }

    /// In the middle of the longest failure.
    pub fn culprit(&self) -> Option<Culprit> {
        let failure = self.longest(&|state| state.pushes.has_failures() || state.queries.has_failures())?;
        self.ring.at(failure.start.midpoint(failure.end))?.culprit
    }
}
