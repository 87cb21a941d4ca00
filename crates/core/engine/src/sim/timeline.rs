//! `Timeline`: a run that can seek to any time, by keeping checkpoints and replaying the events between them.
//!
//! Forks of a timeline share their checkpoints. A memory budget limits the number of checkpoints.

use std::sync::Arc;
use std::time::Duration;

use super::{
    AdvanceResult, Command, CommandError, GoDuration, Scenario, Simulation, SimulationError, TimedCommand,
};
use crate::base::time::Instant;

/// A simulation with its checkpoints.
#[derive(Debug, Clone)]
pub struct Timeline {
    /// `scenario.steps` holds the current commands, which older checkpoints may lack.
    scenario: Scenario,
    simulation: Simulation,
    /// Clones of the simulation, oldest first. The first is the start of the run.
    checkpoints: Vec<Arc<Simulation>>,
    /// The estimated size of one more checkpoint. For a large run, measuring it takes longer than a typical
    /// call to `advance`, so it is only updated with each new checkpoint.
    checkpoint_bytes: u64,
    /// A running mean of a checkpoint's extra size for tables that changed since the previous checkpoint.
    changed_table_bytes: u64,
}

/// How many checkpoints of size `bytes` to keep: as many as fit in 256 MB, but at least 2 and at most 256.
fn max_checkpoints_of_size(bytes: u64) -> usize {
    const MEMORY_BUDGET: u64 = 256 << 20;

    (MEMORY_BUDGET / bytes.max(1)).clamp(2, 256) as usize
}

/// The work of cloning a simulation of size `bytes`, in the units of `Simulation::total_work`.
const fn clone_work(bytes: u64) -> u64 {
    const BYTES_PER_MICRO: u64 = 500;

    bytes / BYTES_PER_MICRO
}

/// The minimum work between two checkpoints of size `bytes`.
fn min_checkpoint_spacing(bytes: u64) -> u64 {
    /// The spacing as a multiple of the work of one clone.
    const SPACING_FACTOR: u64 = 25;
    /// From this size on, checkpoints are spaced further apart, because only a few fit in memory and saving
    /// each one stalls the web UI.
    const LARGE_CHECKPOINT_BYTES: u64 = 4 << 20;
    const LARGE_SPACING_FACTOR: u64 = 40;

    (clone_work(bytes) * if bytes < LARGE_CHECKPOINT_BYTES { SPACING_FACTOR } else { LARGE_SPACING_FACTOR })
        .max(1_000)
}

/// How much of the journal a checkpoint keeps. No message is in flight for longer, and the UI has already
/// consumed older entries.
const JOURNAL_RETENTION: Duration = Duration::from_secs(4);
/// When stepping back, a checkpoint is saved this many events before the target, to make further steps back
/// cheap.
const STEP_BACK_MARGIN: u64 = 300;

// Whatever clones a simulation is `#[inline]`, so that it is compiled with its caller. In the page, that is
// optimised for size, and has its own copy of that code anyway.
impl Timeline {
    /// Creates a timeline at the start of `scenario`.
    #[inline]
    pub fn new(scenario: Scenario) -> Result<Self, SimulationError> {
        let simulation = scenario.start()?;
        let (bytes, checkpoints) = (simulation.bytes_per_clone(), vec![Arc::new(simulation.clone())]);
        Ok(Self { scenario, simulation, checkpoints, checkpoint_bytes: bytes, changed_table_bytes: 0 })
    }

    /// The simulation at the current position.
    pub fn simulation(&self) -> &Simulation {
        &self.simulation
    }

    /// Mutable access to the current simulation, for HTTP requests that only change the responding process.
    pub fn simulation_mut(&mut self) -> &mut Simulation {
        &mut self.simulation
    }

    pub fn now(&self) -> Instant {
        self.simulation.now()
    }

    /// All commands, past and scheduled, in the order in which they were added.
    pub fn steps(&self) -> &[TimedCommand] {
        &self.scenario.steps
    }

    /// The length of the scenario.
    pub fn scenario_duration(&self) -> GoDuration {
        self.scenario.until
    }

    /// Runs up to `until`, using at most `work_budget` of [`Simulation::total_work`], and saves checkpoints
    /// along the way.
    #[inline]
    pub fn advance(&mut self, until: Instant, work_budget: u64) -> AdvanceResult {
        let mut remaining_budget = work_budget;
        loop {
            let checkpoint_due_work = self.next_checkpoint_work();
            let work_before = self.simulation.total_work();
            let result = self
                .simulation
                .advance(until, remaining_budget.min(checkpoint_due_work.saturating_sub(work_before)));
            remaining_budget -= (self.simulation.total_work() - work_before).min(remaining_budget);
            if self.next_checkpoint_work() <= self.simulation.total_work() {
                self.save_checkpoint();
                remaining_budget = remaining_budget.saturating_sub(clone_work(self.checkpoint_bytes));
            }
            if result == AdvanceResult::Reached || remaining_budget == 0 {
                return result;
            }
        }
    }

    /// Executes exactly one event.
    #[inline]
    pub fn step(&mut self) {
        if self.next_checkpoint_work() <= self.simulation.total_work() {
            self.save_checkpoint();
        }
        self.simulation.step();
    }

    /// Goes back by one event.
    #[inline]
    pub fn step_back(&mut self) {
        let target_event_count = self.simulation.event_count().saturating_sub(1);
        self.rewind_to_step(target_event_count);
        while !self.advance_to_step(target_event_count, u64::MAX) {}
    }

    /// Restores the newest checkpoint with at most `event_count` events, without running anything. Call
    /// [`Self::advance_to_step`] to run the remaining events.
    #[inline]
    pub fn rewind_to_step(&mut self, event_count: u64) {
        self.restore_checkpoint(|checkpoint| checkpoint.event_count() <= event_count);
    }

    /// Runs until `event_count` events have been processed, using at most `work_budget` of
    /// [`Simulation::total_work`]. Returns whether it finished.
    #[inline]
    pub fn advance_to_step(&mut self, event_count: u64, work_budget: u64) -> bool {
        let work_limit = self.simulation.total_work().saturating_add(work_budget);
        while self.simulation.event_count() < event_count && self.simulation.total_work() < work_limit {
            // A user who steps back once often steps back again, so a checkpoint here soon pays off.
            if self.simulation.event_count() + STEP_BACK_MARGIN == event_count {
                self.save_checkpoint_after_work(clone_work(self.checkpoint_bytes) / 2);
            }
            if self.simulation.step().is_none() {
                return true;
            }
        }
        self.simulation.event_count() >= event_count
    }

    /// Moves to the time `to`, which may be in the past or the future.
    #[inline]
    pub fn seek(&mut self, to: Instant) {
        self.rewind(to);
        while self.advance(to, u64::MAX) == AdvanceResult::OutOfBudget {}
    }

    /// Moves as close to `to` as checkpoints allow, without passing it or running anything. Call
    /// [`Self::advance`] to run the remaining events.
    #[inline]
    pub fn rewind(&mut self, to: Instant) {
        let break_even_work = self.simulation.total_work() + clone_work(self.checkpoint_bytes);
        let has_useful_checkpoint_ahead = self
            .checkpoints
            .iter()
            .any(|checkpoint| checkpoint.total_work() > break_even_work && checkpoint.now() <= to);
        if to < self.simulation.now() || has_useful_checkpoint_ahead {
            self.restore_checkpoint(|checkpoint| checkpoint.now() <= to);
        }
    }

    /// Schedules a command for one nanosecond from now. Later commands stay scheduled.
    pub fn apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.simulation.check_now(&command)?;
        let at = GoDuration(Duration::from_nanos(self.simulation.now().nanos().saturating_add(1)));
        self.schedule(TimedCommand { at, command, note: String::new() })
    }

    /// Schedules a future command, and drops the checkpoints that it invalidates.
    pub fn schedule(&mut self, step: TimedCommand) -> Result<(), CommandError> {
        self.scenario.check_cost_with(std::slice::from_ref(&step)).map_err(CommandError::Options)?;
        self.simulation.schedule_command(step.clone())?;
        let at = step.instant();
        self.checkpoints.retain(|checkpoint| checkpoint.event_count() == 0 || checkpoint.now() < at);
        self.scenario.steps.push(step);
        Ok(())
    }

    /// Returns this run with different commands, without rerunning the common prefix. The new timeline is at
    /// the current time if all differences lie in the future, and otherwise at the last checkpoint before the
    /// first difference.
    #[inline]
    pub fn with_steps(&self, steps: Vec<TimedCommand>) -> Result<Self, SimulationError> {
        let mut scenario = self.scenario.clone();
        scenario.steps = steps;
        // Validate the commands exactly as those of a scenario file.
        scenario.start()?;
        let differs_at = TimedCommand::first_difference(&self.scenario.steps, &scenario.steps);
        let is_still_valid = |checkpoint: &Simulation| {
            checkpoint.event_count() == 0 || differs_at.is_none_or(|at| checkpoint.now() < at)
        };
        let checkpoints: Vec<_> =
            self.checkpoints.iter().filter(|checkpoint| is_still_valid(checkpoint)).map(Arc::clone).collect();
        let latest_checkpoint = checkpoints.last().map_or(&self.simulation, |checkpoint| &**checkpoint);
        let mut simulation =
            if is_still_valid(&self.simulation) { &self.simulation } else { latest_checkpoint }.clone();
        simulation.replace_commands(&scenario.steps);
        simulation.world.copy_tracing_settings(&self.simulation.world);
        Ok(Self { scenario, simulation, checkpoints, ..*self })
    }

    /// Creates an independent branch at the current time.
    #[inline]
    pub fn fork(&self) -> Self {
        self.clone()
    }

    /// A copy of the newest checkpoint at or before `at`, with the current commands.
    #[inline]
    pub fn checkpoint_before(&self, at: Instant) -> Simulation {
        let count = self.checkpoints.partition_point(|checkpoint| checkpoint.now() <= at);
        let mut simulation = Simulation::clone(&self.checkpoints[count.saturating_sub(1)]);
        simulation.replace_commands(&self.scenario.steps);
        simulation
    }

    /// The run so far, as a scenario that reproduces it.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// The total work at which the next checkpoint is due. Checkpoints are spread evenly over work rather
    /// than time, because a cluster does as much work in one second of startup as in a minute later on.
    fn next_checkpoint_work(&self) -> u64 {
        let max_count = self.max_checkpoints() as u64;
        let spacing =
            (self.simulation.total_work() / max_count).max(min_checkpoint_spacing(self.checkpoint_bytes));
        let index = self.past_checkpoint_count();
        let previous_work = self.checkpoints[index - 1].total_work();
        match self.checkpoints.get(index) {
            Some(next) if next.total_work() <= previous_work + 2 * spacing => next.total_work() + 1,
            _ => previous_work + spacing,
        }
    }

    /// The number of checkpoints at or before the current position.
    fn past_checkpoint_count(&self) -> usize {
        self.checkpoints
            .partition_point(|checkpoint| checkpoint.event_count() <= self.simulation.event_count())
            .max(1)
    }

    /// Saves a checkpoint unless there is a recent one. Call this before the user moves back and forth around
    /// the current time.
    #[inline]
    pub fn save_checkpoint_unless_recent(&mut self) {
        self.save_checkpoint_after_work(min_checkpoint_spacing(self.checkpoint_bytes));
    }

    /// Saves a checkpoint if at least `min_work` has been done since the last one.
    #[inline]
    fn save_checkpoint_after_work(&mut self, min_work: u64) {
        if self.simulation.total_work() - self.checkpoints[self.past_checkpoint_count() - 1].total_work()
            >= min_work
        {
            self.save_checkpoint();
        }
    }

    #[inline]
    fn save_checkpoint(&mut self) {
        let mut checkpoint = self.simulation.clone();
        checkpoint
            .pods
            .iter_mut()
            .filter_map(|pod| pod.process.as_deref_mut())
            .for_each(|process| process.kv.store.drop_caches());
        checkpoint.world.journal.drop_before(checkpoint.now().saturating_sub(JOURNAL_RETENTION));
        let mut new_index = self.past_checkpoint_count();
        self.checkpoint_bytes = checkpoint.bytes_per_clone();
        self.changed_table_bytes = (3 * self.changed_table_bytes
            + checkpoint.table_bytes(Some(&self.checkpoints[new_index - 1])))
            / 4;
        self.checkpoints.insert(new_index, Arc::new(checkpoint));
        while self.checkpoints.len() > self.max_checkpoints() {
            let gap_if_removed = |index: &usize| {
                self.checkpoints[index + 1].total_work() - self.checkpoints[index - 1].total_work()
            };
            let last_index = self.checkpoints.len() - 1;
            let most_redundant =
                (1..last_index).filter(|index| *index != new_index).min_by_key(gap_if_removed);
            let evicted_index = most_redundant.unwrap_or(last_index);
            self.checkpoints.remove(evicted_index);
            new_index -= usize::from(evicted_index < new_index);
        }
    }

    fn max_checkpoints(&self) -> usize {
        max_checkpoints_of_size(self.checkpoint_bytes + self.changed_table_bytes)
    }

    /// Restores the newest checkpoint that matches `predicate`, with the current commands.
    #[inline]
    fn restore_checkpoint(&mut self, predicate: impl Fn(&Simulation) -> bool) {
        let Some(checkpoint) = self.checkpoints.iter().rev().find(|checkpoint| predicate(checkpoint)) else {
            return;
        };
        let previous = std::mem::replace(&mut self.simulation, Simulation::clone(checkpoint));
        self.simulation.replace_commands(&self.scenario.steps);
        self.simulation.world.copy_tracing_settings(&previous.world);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_timeline() -> Timeline {
        Timeline::new(Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap()).unwrap()
    }

    fn at(secs: u64) -> Instant {
        Instant::START + Duration::from_secs(secs)
    }

    fn fingerprint_at(timeline: &mut Timeline, secs: u64) -> u64 {
        timeline.seek(at(secs));
        timeline.simulation().fingerprint()
    }

    #[test]
    fn seeking_back_and_forth_matches_a_straight_run() {
        let expected = fingerprint_at(&mut new_timeline(), 60);
        let mut seeking = new_timeline();
        for secs in [45, 7, 59, 0, 33] {
            seeking.seek(at(secs));
        }
        assert_eq!(fingerprint_at(&mut seeking, 60), expected);
    }

    #[test]
    fn step_back_then_step_restores_the_state() {
        let mut timeline = new_timeline();
        timeline.seek(at(25));
        timeline.step();
        let (event_count, fingerprint) =
            (timeline.simulation().event_count(), timeline.simulation().fingerprint());
        timeline.step_back();
        assert_eq!(timeline.simulation().event_count(), event_count - 1);
        timeline.step();
        assert_eq!(timeline.simulation().fingerprint(), fingerprint);
    }

    #[test]
    fn a_live_command_matches_a_scripted_one() {
        let mut live = new_timeline();
        live.seek(at(20));
        live.apply(Command::Kill { pod: "loki-1".into(), dark: false }).unwrap();
        let fingerprint = fingerprint_at(&mut live, 50);
        let mut replay = Timeline::new(live.scenario().clone()).unwrap();
        assert_eq!(fingerprint_at(&mut replay, 50), fingerprint);
        live.seek(at(10));
        assert_eq!(fingerprint_at(&mut live, 50), fingerprint);
    }

    #[test]
    fn fork_diverges_without_affecting_the_original() {
        let mut original = new_timeline();
        original.seek(at(20));
        let mut fork = original.fork();
        fork.apply(Command::Kill { pod: "loki-1".into(), dark: false }).unwrap();
        assert_ne!(fingerprint_at(&mut fork, 25), fingerprint_at(&mut original, 25));
        assert!(original.simulation().pods[1].is_up() && !fork.simulation().pods[1].is_up());
    }

    #[test]
    fn command_in_the_past_is_rejected() {
        let mut timeline = new_timeline();
        timeline.seek(at(20));
        let past_command =
            TimedCommand { at: GoDuration::secs(5), command: Command::Heal {}, note: String::new() };
        assert!(matches!(timeline.schedule(past_command), Err(CommandError::Past { .. })));
    }

    #[test]
    fn checkpoints_are_evenly_spread_and_bounded() {
        let mut timeline = new_timeline();
        timeline.seek(at(3 * 3_600));
        let max_count = timeline.max_checkpoints();
        assert!(
            (max_count / 2..=max_count).contains(&timeline.checkpoints.len()),
            "{}",
            timeline.checkpoints.len()
        );
        let work_marks: Vec<_> =
            timeline.checkpoints.iter().map(|checkpoint| checkpoint.total_work()).collect();
        let max_gap = work_marks.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap();
        let even_gap = timeline.simulation().total_work() / max_count as u64;
        assert!(max_gap <= 4 * even_gap, "{max_gap} instead of {even_gap}");
    }

    #[test]
    fn stepping_back_saves_a_nearby_checkpoint() {
        let mut timeline = new_timeline();
        timeline.seek(at(600));
        timeline.step_back();
        let target = timeline.simulation().event_count() - 1;
        timeline.rewind_to_step(target);
        assert!(target - timeline.simulation().event_count() <= 2 * STEP_BACK_MARGIN);
    }

    #[test]
    fn larger_simulations_keep_fewer_checkpoints() {
        let counts = [20 << 10, 3 << 20, 12 << 20, 80 << 20, 1 << 30].map(max_checkpoints_of_size);
        assert_eq!((counts[0], counts[4]), (256, 2));
        assert!(counts.is_sorted_by(|a, b| a >= b), "{counts:?}");
    }

    fn kill_step(secs: u64, pod: &str) -> TimedCommand {
        let command = Command::Kill { pod: pod.into(), dark: false };
        TimedCommand { at: GoDuration::secs(secs), command, note: String::new() }
    }

    #[test]
    fn edited_commands_match_a_fresh_run() {
        let steps = vec![kill_step(20, "loki-1"), kill_step(70, "loki-2")];
        let mut original = new_timeline().with_steps(steps.clone()).unwrap();
        original.seek(at(100));
        let edits = [
            vec![],
            vec![steps[1].clone(), steps[0].clone()],
            vec![steps[0].clone(), kill_step(80, "loki-2")],
            vec![steps[0].clone(), kill_step(65, "loki-0"), steps[1].clone()],
            vec![kill_step(0, "loki-0"), steps[1].clone()],
            vec![steps[0].clone(), steps[1].clone(), kill_step(100, "loki-0"), kill_step(101, "loki-0")],
        ];
        for (case_index, steps) in edits.into_iter().enumerate() {
            let mut edited = original.with_steps(steps.clone()).unwrap();
            let mut fresh = new_timeline().with_steps(steps.clone()).unwrap();
            assert_eq!(fingerprint_at(&mut edited, 110), fingerprint_at(&mut fresh, 110), "{case_index}");
            edited.seek(at(50));
            assert_eq!(fingerprint_at(&mut edited, 110), fresh.simulation().fingerprint(), "{case_index}");
            assert_eq!(edited.steps(), steps);
        }
    }

    #[test]
    fn the_common_prefix_is_not_rerun() {
        let mut original = new_timeline().with_steps(vec![kill_step(95, "loki-1")]).unwrap();
        original.seek(at(100));
        let future_edit =
            original.with_steps(vec![kill_step(95, "loki-1"), kill_step(200, "loki-2")]).unwrap();
        assert_eq!(future_edit.now(), at(100));
        let past_edit = original.with_steps(vec![kill_step(96, "loki-1")]).unwrap();
        assert!(past_edit.now() > at(30) && past_edit.now() < at(95), "{:?}", past_edit.now());
        let invalid = original.with_steps(vec![kill_step(95, "loki-1"), kill_step(96, "loki-9")]);
        assert!(matches!(invalid, Err(SimulationError::Command { index: 1, .. })));
    }

    #[test]
    fn rewind_restores_a_checkpoint_and_advance_runs_the_rest_within_budgets() {
        let mut timeline = new_timeline();
        let fingerprint = fingerprint_at(&mut timeline, 80);
        timeline.seek(at(200));
        timeline.simulation_mut().world.watch_packets = true;
        timeline.rewind(at(80));
        assert!(timeline.now() > at(30) && timeline.now() < at(80), "{:?}", timeline.now());
        assert!(timeline.simulation().world.watch_packets, "who watches goes on watching");
        let mut slice_count = 0;
        while timeline.advance(at(80), 100) == AdvanceResult::OutOfBudget {
            slice_count += 1;
        }
        assert!(slice_count > 1);
        assert_eq!(timeline.simulation().fingerprint(), fingerprint);
        timeline.rewind(at(190));
        assert!(timeline.now() > at(100), "a checkpoint ahead is nearer than {:?}", timeline.now());
    }

    #[test]
    fn a_scaled_up_pod_can_be_named_after_seeking() {
        let mut timeline = new_timeline();
        timeline.seek(at(20));
        timeline.apply(Command::Scale { group: "loki".into(), count: 4 }).unwrap();
        timeline.seek(at(40));
        timeline.apply(Command::Kill { pod: "loki-3".into(), dark: false }).unwrap();
        let fingerprint = fingerprint_at(&mut timeline, 60);
        timeline.seek(at(10));
        assert_eq!(fingerprint_at(&mut timeline, 60), fingerprint);
        assert_eq!(timeline.simulation().pods[3].epoch, 2, "killed, and started again");
        let mut replay = Timeline::new(timeline.scenario().clone()).unwrap();
        assert_eq!(fingerprint_at(&mut replay, 60), fingerprint);
    }

    #[test]
    fn only_messages_in_flight_can_be_dropped_or_delayed() {
        let mut scenario = Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap();
        scenario.options.network.latency_min = GoDuration::millis(200);
        scenario.options.network.latency_max = GoDuration::millis(200);
        let mut timeline = Timeline::new(scenario).unwrap();
        timeline.seek(at(20));
        let message_id = timeline.simulation().world.traffic.message_count() - 1;
        let mut fork = timeline.fork();
        timeline.apply(Command::Drop { message: message_id }).unwrap();
        timeline.seek(at(21));
        let second_drop = timeline.apply(Command::Drop { message: message_id });
        assert_eq!(second_drop, Err(CommandError::NoSuchMessage { message: message_id }));
        fork.apply(Command::Delay { message: message_id, by: GoDuration::secs(1) }).unwrap();
        fork.seek(Instant::START + Duration::from_millis(21_100));
        fork.apply(Command::Drop { message: message_id }).unwrap();
        let (fingerprint, other_fingerprint) =
            (fingerprint_at(&mut timeline, 40), fingerprint_at(&mut fork, 40));
        assert_ne!(fingerprint, other_fingerprint);
        for (live, fingerprint) in [(&mut timeline, fingerprint), (&mut fork, other_fingerprint)] {
            live.seek(at(5));
            assert_eq!(fingerprint_at(live, 40), fingerprint);
            assert_eq!(fingerprint_at(&mut Timeline::new(live.scenario().clone()).unwrap(), 40), fingerprint);
        }
    }
}
