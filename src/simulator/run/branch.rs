use std::sync::Arc;
use std::time::Duration;

use super::record::Record;
use crate::base::time::Instant;
use crate::sim::{
    Advance, Scenario, Simulation, SimulationError, Span, TimedCommand, Timeline, first_difference,
};

/// One run. Readers can go back and forth in it, and it remembers everything seen so far.
#[derive(Debug, Clone)]
pub struct Branch {
    pub name: Arc<str>,
    /// The run it was branched from, and when.
    pub left: Option<(Arc<str>, Instant)>,
    timeline: Timeline,
    record: Record,
    /// How far the reader had been in it before it had to be computed again.
    pub(crate) reached: Instant,
    /// Journal size that the scenario itself asks for.
    journal: usize,
}

/// Work between two looks at the journal and the clock: about two milliseconds.
pub(crate) const SLICE: u64 = 2_000;
/// Going back from where the reader arrives takes running for about so much virtual time.
const CLOSE: Duration = Duration::from_millis(300);
/// Minimum journal size: more than all messages in one slice of work. The maximum is a limit for links, which may ask
/// for any number.
const JOURNAL: (usize, usize) = (20_000, 200_000);

impl Branch {
    /// A scenario at its start.
    pub fn new(name: &str, mut scenario: Scenario) -> Result<Self, SimulationError> {
        let journal = scenario.options.journal;
        scenario.options.journal = journal.clamp(JOURNAL.0, JOURNAL.1);
        let mut timeline = Timeline::new(scenario)?;
        timeline.present_mut().world.watch_packets = true;
        let record = Record::of(timeline.present());
        let mut branch =
            Self { name: name.into(), left: None, timeline, record, reached: Instant::START, journal };
        branch.collect();
        Ok(branch)
    }

    /// The cluster at the cursor.
    pub fn simulation(&self) -> &Simulation {
        self.timeline.present()
    }

    /// The same, for questions that do not change the run.
    pub fn simulation_mut(&mut self) -> &mut Simulation {
        self.timeline.present_mut()
    }

    pub fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.timeline
    }

    /// Everything seen of the run so far.
    pub fn record(&self) -> &Record {
        &self.record
    }

    /// The same, for searching.
    pub fn record_mut(&mut self) -> &mut Record {
        &mut self.record
    }

    /// The current instant.
    pub fn now(&self) -> Instant {
        self.timeline.now()
    }

    /// The run as a scenario.
    pub fn scenario(&self) -> Scenario {
        let mut scenario = self.timeline.export();
        scenario.options.journal = self.journal;
        scenario
    }

    /// All commands, done and planned, in the order in which they were given.
    pub fn steps(&self) -> &[TimedCommand] {
        self.timeline.steps()
    }

    /// Length of the scenario.
    pub fn until(&self) -> Span {
        self.timeline.until()
    }

    /// Whether the scenario is over at the cursor.
    pub fn is_over(&self) -> bool {
        self.now() >= Instant::START + self.until().0
    }

    /// The latest instant that the reader has been to.
    pub fn reached(&self) -> Instant {
        self.reached.max(self.record.history.explored)
    }

    /// Whether the cursor is at the latest instant reached.
    pub fn is_at_its_end(&self) -> bool {
        self.now() >= self.record.history.explored
    }

    /// Advances to `until` in slices, for as long as it is allowed to. Returns whether it got there.
    pub fn advance(&mut self, until: Instant, mut may_go_on: impl FnMut() -> bool) -> bool {
        let close = until.before(CLOSE);
        loop {
            // An overdue sample must not keep time from passing.
            let sample = Some(self.record.series.next_at()).filter(|at| *at > self.now());
            let mut to = sample.map_or(until, |at| at.min(until));
            if self.now() < close {
                to = to.min(close);
            } else {
                self.timeline.keep_close();
            }
            let reached = self.timeline.advance(to, SLICE) == Advance::Reached;
            self.collect();
            if reached && to >= until {
                return true;
            }
            if !may_go_on() {
                return false;
            }
        }
    }

    /// Advances to the first event after which `is_there` holds, but not beyond `until`. For a short way, as no
    /// checkpoints are kept on it.
    pub(crate) fn advance_to_event(
        &mut self,
        until: Instant,
        is_there: impl Fn(&Simulation) -> bool,
        mut may_go_on: impl FnMut() -> bool,
    ) {
        /// Events between two looks at the clock.
        const SOME: u32 = 200;

        let present = self.timeline.present_mut();
        let mut steps = 0;
        while !is_there(present) && (steps % SOME != SOME - 1 || may_go_on()) {
            if present.next_at().is_none_or(|at| at > until) {
                self.advance(until, || true);
                return;
            }
            present.step();
            steps += 1;
        }
        self.collect();
    }

    /// Executes exactly one event.
    pub fn step(&mut self) {
        self.timeline.step();
        self.collect();
    }

    /// Goes back to the nearest checkpoint with at most this many events. Continue with [`Self::advance_to_step`].
    pub fn rewind_to_step(&mut self, steps: u64) {
        self.timeline.rewind_to_step(steps);
        self.record.rewound(self.timeline.present());
    }

    /// Advances until this many events have happened, in slices, for as long as it is allowed to. Returns whether it
    /// got there.
    pub fn advance_to_step(&mut self, steps: u64, mut may_go_on: impl FnMut() -> bool) -> bool {
        loop {
            let is_there = self.timeline.advance_to_step(steps, SLICE);
            self.collect();
            if is_there || !may_go_on() {
                return is_there;
            }
        }
    }

    /// Goes back to the nearest checkpoint at or before an instant. Continue with [`Self::advance`].
    pub fn rewind(&mut self, to: Instant) {
        self.timeline.rewind(to);
        self.record.rewound(self.timeline.present());
    }

    /// Records new events.
    pub fn collect(&mut self) {
        self.record.collect(self.timeline.present());
        self.record.sample(self.timeline.present());
    }

    /// A copy of this run up to the cursor, which can continue differently.
    pub fn fork(&self, name: &str) -> Self {
        let mut fork =
            Self { name: name.into(), left: Some((Arc::clone(&self.name), self.now())), ..self.clone() };
        fork.forget_the_future();
        fork
    }

    /// Forgets everything seen after the cursor, as it may happen differently.
    pub fn forget_the_future(&mut self) {
        // Completes this instant before anything is changed.
        while self.timeline.advance(self.now(), u64::MAX) == Advance::OutOfBudget {}
        self.record.collect(self.timeline.present());
        self.record.truncate(self.timeline.present());
        self.reached = self.now();
    }

    /// The same run with other commands. The cursor stays, or goes back to where the first difference is; what was seen
    /// after it stays only if nothing differs but notes.
    pub fn with_steps(&self, name: &str, steps: Vec<TimedCommand>) -> Result<Self, SimulationError> {
        let differs = first_difference(self.steps(), &steps).is_some();
        let timeline = self.timeline.with_steps(steps)?;
        let left = Some((Arc::clone(&self.name), timeline.now()));
        let (record, reached) = (self.record.clone(), self.reached);
        let mut branch = Self { name: name.into(), left, timeline, record, reached, journal: self.journal };
        branch.record.rewound(branch.timeline.present());
        if differs {
            branch.forget_the_future();
        }
        Ok(branch)
    }
}
