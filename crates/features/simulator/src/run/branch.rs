//! `Branch`: a simulation's timeline together with the record of what happened in it.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{
    AdvanceResult, GoDuration, Scenario, Simulation, SimulationError, TimedCommand, Timeline,
};

use super::record::RunRecord;
use super::scrapes::Scraper;
use crate::health::lines::LineStatus;

/// One run of a simulation. The user can move back and forth in it, and it keeps a record of everything
/// simulated so far.
#[derive(Debug, Clone)]
pub struct Branch {
    pub name: Arc<str>,
    /// The name of the run that this one was forked from, and the instant of the fork.
    pub left: Option<(Arc<str>, Instant)>,
    timeline: Timeline,
    record: RunRecord,
    /// The furthest instant that the user had reached before the run had to be recomputed.
    pub(crate) visited_until: Instant,
    /// The journal size that the scenario specifies, before clamping.
    requested_journal_size: usize,
}

/// The amount of work between two checks of the journal and the time budget: about two milliseconds.
pub(crate) const WORK_SLICE: u64 = 2_000;
/// Extra checkpoints are saved within this much virtual time before a seek's target, so that stepping back
/// from the target is fast.
const CHECKPOINT_WINDOW: Duration = Duration::from_millis(300);
/// The minimum and maximum journal size. The minimum exceeds the number of messages in one slice of work, so
/// no entry is evicted before it is recorded. The maximum guards against permalinks, which can ask for any
/// size.
const JOURNAL_SIZE_RANGE: (usize, usize) = (20_000, 200_000);

impl Branch {
    /// Creates a run of `scenario`, positioned at its start.
    pub fn new(name: &str, mut scenario: Scenario) -> Result<Self, SimulationError> {
        let requested_journal_size = scenario.options.journal;
        scenario.options.journal = requested_journal_size.clamp(JOURNAL_SIZE_RANGE.0, JOURNAL_SIZE_RANGE.1);
        let mut timeline = Timeline::new(scenario)?;
        timeline.simulation_mut().world.watch_packets = true;
        let record = RunRecord::new(timeline.simulation());
        let mut branch = Self {
            name: name.into(),
            left: None,
            timeline,
            record,
            visited_until: Instant::START,
            requested_journal_size,
        };
        branch.record_events();
        Ok(branch)
    }

    /// The cluster at the cursor.
    pub fn simulation(&self) -> &Simulation {
        self.timeline.simulation()
    }

    /// The cluster at the cursor, for lookups that need `&mut` but don't change the run.
    pub fn simulation_mut(&mut self) -> &mut Simulation {
        self.timeline.simulation_mut()
    }

    /// A copy of the cluster at an earlier instant.
    pub fn simulation_at(&self, at: Instant) -> Simulation {
        let mut simulation = self.timeline.checkpoint_before(at);
        simulation.run_until(at);
        simulation
    }

    pub(crate) fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.timeline
    }

    /// The record of everything simulated so far.
    pub fn record(&self) -> &RunRecord {
        &self.record
    }

    /// What has become of the log lines at the cursor; `None` until clients begin.
    pub fn line_status(&self) -> Option<&LineStatus> {
        self.record.lines.at(self.now())
    }

    /// Mutable access to the record, for searching it.
    pub fn record_mut(&mut self) -> &mut RunRecord {
        &mut self.record
    }

    pub fn now(&self) -> Instant {
        self.timeline.now()
    }

    /// All that defines the run.
    pub fn scenario(&self) -> Scenario {
        let mut spec = self.timeline.scenario().clone();
        spec.options.journal = self.requested_journal_size;
        spec
    }

    pub(crate) fn scenario_name(&self) -> &str {
        &self.timeline.scenario().name
    }

    /// All commands, applied and scheduled, in the order in which they were given.
    pub fn steps(&self) -> &[TimedCommand] {
        self.timeline.steps()
    }

    /// The length of the scenario.
    pub fn duration(&self) -> GoDuration {
        self.timeline.scenario_duration()
    }

    /// Whether the scenario is over at the cursor.
    pub fn is_over(&self) -> bool {
        self.now() >= Instant::START + self.duration().0
    }

    /// The latest instant that the user has visited.
    pub(crate) fn furthest_visited(&self) -> Instant {
        self.visited_until.max(self.record.history.explored)
    }

    /// Whether the cursor is at the furthest instant that has been simulated.
    pub(crate) fn is_at_latest(&self) -> bool {
        self.now() >= self.record.history.explored
    }

    /// Advances to `until` in slices of work, while `has_budget` returns true. Returns whether it reached
    /// `until`.
    pub fn advance(&mut self, until: Instant, mut has_budget: impl FnMut() -> bool) -> bool {
        let window_start = until.saturating_sub(CHECKPOINT_WINDOW);
        loop {
            let mut slice_end = self.record.next_sample_at(self.simulation()).min(until);
            if self.now() < window_start {
                slice_end = slice_end.min(window_start);
            } else {
                self.timeline.save_checkpoint_unless_recent();
            }
            let has_reached = self.timeline.advance(slice_end, WORK_SLICE) == AdvanceResult::Reached;
            self.record_events();
            if has_reached && slice_end >= until {
                return true;
            }
            if !has_budget() {
                return false;
            }
        }
    }

    /// Advances to the first event after which `should_stop` holds, but not beyond `until`. Use this only for
    /// short distances, because it saves no checkpoints.
    pub(crate) fn advance_to_event(
        &mut self,
        until: Instant,
        should_stop: impl Fn(&Simulation) -> bool,
        mut has_budget: impl FnMut() -> bool,
    ) {
        const EVENTS_PER_BUDGET_CHECK: u32 = 200;

        let simulation = self.timeline.simulation_mut();
        let mut step_count = 0;
        while !should_stop(simulation)
            && (step_count % EVENTS_PER_BUDGET_CHECK != EVENTS_PER_BUDGET_CHECK - 1 || has_budget())
        {
            if simulation.next_event_at().is_none_or(|at| at > until) {
                self.advance(until, || true);
                return;
            }
            simulation.step();
            step_count += 1;
        }
        self.record_events();
    }

    /// Executes exactly one event.
    pub fn step(&mut self) {
        self.timeline.step();
        self.record_events();
    }

    /// Goes back to the latest checkpoint at which at most `target_step` events had been executed. Continue
    /// with [`Self::advance_to_step`].
    pub fn rewind_to_step(&mut self, target_step: u64) {
        self.timeline.rewind_to_step(target_step);
        self.record.on_rewind(self.timeline.simulation());
    }

    /// Advances in slices of work until `target_step` events have been executed, while `has_budget` returns
    /// true. Returns whether it reached that step.
    pub fn advance_to_step(&mut self, target_step: u64, mut has_budget: impl FnMut() -> bool) -> bool {
        loop {
            let is_done = self.timeline.advance_to_step(target_step, WORK_SLICE);
            self.record_events();
            if is_done || !has_budget() {
                return is_done;
            }
        }
    }

    /// Goes back to the nearest checkpoint at or before an instant. Continue with [`Self::advance`].
    pub fn rewind(&mut self, to: Instant) {
        self.timeline.rewind(to);
        self.record.on_rewind(self.timeline.simulation());
    }

    /// Adds new journal entries to the record, and takes a sample if one is due.
    pub(crate) fn record_events(&mut self) {
        self.record.read_journal(self.timeline.simulation());
        self.record.sample_if_due(self.timeline.simulation());
    }

    /// Scrapes the pods from the furthest instant that has been simulated.
    pub fn record_metrics(&mut self, scraper: Scraper) {
        if self.record.scrapes.scraper.replace(scraper).is_none() && self.is_at_latest() {
            self.record.scrapes.scrape_if_due(self.timeline.simulation());
        }
    }

    /// A copy of this run up to the cursor, which can continue differently.
    pub fn fork(&self, name: &str) -> Self {
        let mut fork =
            Self { name: name.into(), left: Some((Arc::clone(&self.name), self.now())), ..self.clone() };
        fork.truncate_at_cursor();
        fork
    }

    /// Discards everything recorded after the cursor, because the run may continue differently.
    pub(crate) fn truncate_at_cursor(&mut self) {
        // Finish all events at this instant before anything is changed.
        while self.timeline.advance(self.now(), u64::MAX) == AdvanceResult::OutOfBudget {}
        self.record.read_journal(self.timeline.simulation());
        self.record.truncate(self.timeline.simulation());
        self.visited_until = self.now();
    }

    /// A copy of this run with different commands. If the first difference is before the cursor, the cursor
    /// moves back to it. The record after the cursor is only kept if the commands differ in nothing but their
    /// notes.
    pub fn with_steps(&self, name: &str, steps: Vec<TimedCommand>) -> Result<Self, SimulationError> {
        let steps_differ = TimedCommand::first_difference(self.steps(), &steps).is_some();
        let timeline = self.timeline.with_steps(steps)?;
        let forked_from = Some((Arc::clone(&self.name), timeline.now()));
        let record = self.record.clone();
        let mut branch = Self { name: name.into(), left: forked_from, timeline, record, ..*self };
        branch.record.on_rewind(branch.timeline.simulation());
        if steps_differ {
            branch.truncate_at_cursor();
        }
        Ok(branch)
    }
}
