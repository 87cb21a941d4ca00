//! `Simulator`, the interactive session: its branches, the playback position (the cursor), the clock, and any
//! seek or search in progress.

pub mod compare;
mod difference;
mod following;
mod history;
pub mod pace;
pub mod run_until;
mod undo;

use std::sync::Arc;
use std::time::Duration;

use following::FollowState;
use pace::AutoSpeed;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{
    Command, CommandError, GoDuration, MAX_MEGABYTES, Scenario, ScenarioError, Simulation, SimulationError,
    TimedCommand,
};
use run_until::{ConditionSearch, SearchHit, SearchProgress, StopCondition};
use undo::{DeletedBranch, UndoEntry};

use super::clock::PlaybackClock;
use super::run::branch::{Branch, WORK_SLICE};
use super::run::scrapes::Scraper;

/// The state behind the Simulate view.
#[derive(Debug)]
pub struct Simulator {
    branches: Vec<Branch>,
    /// The index in `branches` of the branch that is shown.
    current: usize,
    /// The index in `branches` of the branch that is shown for comparison.
    compared: Option<usize>,
    pub clock: PlaybackClock,
    pending_job: Option<PendingJob>,
    undo_stack: Vec<UndoEntry>,
    /// The number of branches created so far, used to name the next one.
    branches_created: u32,
    /// Incremented on every visible change.
    version: u64,
    auto_speed: AutoSpeed,
    following: FollowState,
    /// Set to record each run's metrics.
    pub scraper: Option<Scraper>,
}

/// Work that is spread over several frames.
#[derive(Debug)]
enum PendingJob {
    /// Seeking to an instant.
    Seek { from: Instant, to: Instant },
    /// Seeking to the point at which this many events have been executed.
    Step(u64),
    /// Searching for an event. If none is found, the run is restored to `saved_branch`.
    Search { search: Box<ConditionSearch>, saved_branch: Box<Branch> },
}

/// The result of one animation frame.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FrameResult {
    /// Whether anything visible has changed.
    pub changed: bool,
    /// The result of a search that ended in this frame: the hit, or a message that says why nothing was
    /// found.
    pub found: Option<Result<SearchHit, String>>,
    /// Whether playback was paused because the runs reached the memory limit.
    pub is_full: bool,
}

/// Why an action failed. A failed action changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SimulatorError {
    /// The simulation rejected the command.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// The simulation rejected the scenario.
    #[error(transparent)]
    Simulation(#[from] SimulationError),
    /// The settings are invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

/// The maximum number of branches. When it is exceeded, the oldest branch that isn't in use is dropped.
const MAX_BRANCHES: usize = 6;
const MAX_UNDOS: usize = 50;

impl Simulator {
    /// Creates a simulator with one run of `scenario`, positioned at its start.
    pub fn new(scenario: Scenario) -> Result<Self, SimulatorError> {
        let branch = Branch::new("run 1", scenario)?;
        Ok(Self {
            branches: vec![branch],
            current: 0,
            compared: None,
            clock: PlaybackClock::new(),
            pending_job: None,
            undo_stack: Vec::new(),
            branches_created: 1,
            scraper: None,
            version: 0,
            auto_speed: AutoSpeed::new(),
            following: FollowState::default(),
        })
    }

    /// All branches, oldest first.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    pub fn current(&self) -> &Branch {
        &self.branches[self.current]
    }

    /// The current branch, for lookups that need `&mut` but don't change the run.
    pub fn current_mut(&mut self) -> &mut Branch {
        &mut self.branches[self.current]
    }

    pub fn current_index(&self) -> usize {
        self.current
    }

    /// The branch shown for comparison, at the same instant.
    pub fn compared(&self) -> Option<&Branch> {
        self.branches.get(self.compared?)
    }

    /// The index of the branch shown for comparison.
    pub fn compared_index(&self) -> Option<usize> {
        self.compared
    }

    /// The cluster at the cursor.
    pub fn simulation(&self) -> &Simulation {
        self.current().simulation()
    }

    /// A counter that changes whenever anything visible does.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Whether a seek or a search is in progress, or the compared run has yet to reach the cursor.
    pub fn is_busy(&self) -> bool {
        self.pending_job.is_some() || !self.are_runs_aligned()
    }

    /// Whether the compared run, if there is one, is at the cursor.
    pub fn are_runs_aligned(&self) -> bool {
        self.compared().is_none_or(|compared| compared.now() == self.now())
    }

    /// The condition that is being searched for, if a search is running.
    pub fn search_target(&self) -> Option<&StopCondition> {
        match &self.pending_job {
            Some(PendingJob::Search { search, .. }) => Some(search.condition()),
            _ => None,
        }
    }

    /// Whether the estimated memory use of all runs together has reached `MAX_MEGABYTES`.
    fn exceeds_memory_limit(&self) -> bool {
        self.branches.iter().map(|branch| branch.simulation().estimated_bytes()).sum::<u64>() >> 20
            >= MAX_MEGABYTES
    }

    /// The target of a seek in progress, and the percentage that is done.
    pub fn seek_progress(&self) -> Option<(Instant, u64)> {
        let (from, to) = match self.pending_job {
            Some(PendingJob::Seek { from, to }) => (from, to),
            None if !self.clock.playing && !self.are_runs_aligned() => (Instant::START, self.now()),
            _ => return None,
        };
        let reached = self.compared().map_or(self.now(), |compared| compared.now().min(self.now()));
        let (done, total) = (reached.since(from).as_nanos(), to.since(from).as_nanos());
        Some((to, (done * 100 / total.max(1)).min(100) as u64))
    }

    /// Advances by one animation frame. `real_time` is the duration of the previous frame. `has_budget` is
    /// called after each slice of work, and returns whether the frame has time for another slice.
    pub fn advance_frame(
        &mut self,
        real_time: Duration,
        mut has_budget: impl FnMut() -> bool,
    ) -> FrameResult {
        if let Some(scraper) = self.scraper {
            self.branches.iter_mut().for_each(|branch| branch.record_metrics(scraper));
        }
        let position_before = (self.now(), self.simulation().event_count());
        let mut found = None;
        // The current run waits for the compared one, which would otherwise fall further behind in each frame.
        if self.are_runs_aligned() {
            found = self.advance_current(real_time, &mut has_budget);
        } else if self.clock.playing {
            self.clock.record_frame(real_time, Duration::ZERO);
        }
        let now = self.now();
        let misaligned = self.compared.filter(|_| !self.are_runs_aligned());
        if let Some(index) = misaligned {
            self.branches[index].rewind(now);
            self.branches[index].advance(now, &mut has_budget);
        }
        let is_full = (self.pending_job.is_some() || self.clock.playing) && self.exceeds_memory_limit();
        if is_full {
            self.pause();
        }
        let has_moved = (now, self.simulation().event_count()) != position_before || misaligned.is_some();
        let changed = has_moved || found.is_some() || is_full;
        self.version += u64::from(changed);
        FrameResult { changed, found, is_full }
    }

    /// Continues the pending job, or else plays. Returns the result of a search that has ended.
    fn advance_current(
        &mut self,
        real_time: Duration,
        has_budget: &mut impl FnMut() -> bool,
    ) -> Option<Result<SearchHit, String>> {
        match self.pending_job.take() {
            Some(PendingJob::Seek { from, to }) => {
                if self.current_mut().advance(to, has_budget) {
                    self.refollow_after_seek();
                } else {
                    self.pending_job = Some(PendingJob::Seek { from, to });
                }
            }
            Some(PendingJob::Step(target_step)) => self.go_to_step(target_step, has_budget),
            Some(PendingJob::Search { mut search, saved_branch }) => loop {
                let found = match search.run(self.current_mut(), WORK_SLICE) {
                    SearchProgress::Going if has_budget() => continue,
                    SearchProgress::Going => {
                        self.pending_job = Some(PendingJob::Search { search, saved_branch });
                        break;
                    }
                    SearchProgress::Found(hit) => Ok(hit),
                    SearchProgress::Nothing(reason) => {
                        *self.current_mut() = *saved_branch;
                        Err(search.condition().not_met_message(&reason))
                    }
                };
                self.clock.playing = false;
                return Some(found);
            },
            None if self.clock.playing => self.play_frame(real_time, has_budget),
            None => {}
        }
        None
    }

    fn play_frame(&mut self, real_time: Duration, has_budget: &mut impl FnMut() -> bool) {
        if self.following.play(&mut self.branches[self.current], &mut self.clock, real_time, has_budget) {
            return;
        }
        self.update_auto_speed(real_time);
        let branch = &mut self.branches[self.current];
        let from = branch.now();
        branch.advance(from + self.clock.frame_budget(real_time), has_budget);
        self.clock.record_frame(real_time, branch.now().since(from));
    }

    /// Adjusts the speed to what is happening in the scenario, unless the user has chosen a speed.
    fn update_auto_speed(&mut self, real_time: Duration) {
        if self.clock.skips_idle {
            let speed = self.auto_speed.speed(&self.branches[self.current], real_time);
            if speed != self.clock.speed {
                self.clock.speed = speed;
                self.clock.reset();
            }
        }
    }

    pub fn now(&self) -> Instant {
        self.current().now()
    }

    /// Goes to an instant, over several frames if necessary.
    pub fn seek(&mut self, to: Instant) {
        self.branches[self.current].rewind(to);
        self.pending_job = Some(PendingJob::Seek { from: self.now(), to });
        self.mark_changed();
    }

    /// Seeks to the end of the scenario. If the cursor is already at or past the end, seeks to the latest
    /// instant that the user has visited in this run, simulating it again if necessary.
    pub fn seek_end(&mut self) {
        let from = self.seek_progress().map_or(self.now(), |(to, _)| to);
        let end = Instant::START + self.current().duration().0;
        self.seek(if from < end { end } else { self.current().furthest_visited().max(from) });
    }

    /// Seeks ahead by `seconds`, or back if negative. During a seek, this counts from that seek's target.
    pub fn seek_by(&mut self, seconds: i64) {
        let from = self.seek_progress().map_or(self.now(), |(to, _)| to);
        let distance = Duration::from_secs(seconds.unsigned_abs());
        self.seek(if seconds < 0 { from.saturating_sub(distance) } else { from + distance });
    }

    /// Runs until a condition is met, over several frames. If it is never met, the run returns to the current
    /// instant.
    pub fn run_until(&mut self, condition: StopCondition) {
        let search = Box::new(ConditionSearch::new(condition, self.simulation()));
        self.pending_job =
            Some(PendingJob::Search { search, saved_branch: Box::new(self.current().clone()) });
        self.mark_changed();
    }

    /// Pauses the clock, and cancels any seek or search in progress.
    pub fn stop(&mut self) {
        self.pause();
        self.mark_changed();
    }

    /// Executes exactly one event.
    pub fn step(&mut self) {
        self.pause();
        self.current_mut().step();
        self.mark_changed();
    }

    /// Goes to the previous event, over several frames if necessary.
    pub fn step_back(&mut self) {
        let current_step = match self.pending_job {
            Some(PendingJob::Step(target_step)) => target_step,
            _ => self.simulation().event_count(),
        };
        self.pause();
        let previous_step = current_step.saturating_sub(1);
        self.current_mut().rewind_to_step(previous_step);
        // Ten slices are usually enough to finish without waiting for the next frame.
        let mut slice_budget = 0..10;
        self.go_to_step(previous_step, &mut || slice_budget.next().is_some());
        self.mark_changed();
    }

    /// Runs until `target_step` events have been executed. If the budget runs out first, the next frame
    /// continues.
    fn go_to_step(&mut self, target_step: u64, has_budget: &mut impl FnMut() -> bool) {
        let is_done = self.branches[self.current].advance_to_step(target_step, has_budget);
        self.pending_job = (!is_done).then_some(PendingJob::Step(target_step));
    }

    /// Starts or pauses the clock, and cancels any seek or search in progress.
    pub fn toggle_playing(&mut self) {
        self.pending_job = None;
        self.clock.playing = !self.clock.playing;
        self.clock.reset();
        self.auto_speed = AutoSpeed::new();
        self.mark_changed();
    }

    fn pause(&mut self) {
        self.pending_job = None;
        self.clock.playing = false;
    }

    /// Applies commands at the current instant. If the run has already been simulated past that instant, this
    /// creates a branch.
    pub fn apply_commands(&mut self, actions: Vec<Command>) -> Result<(), SimulatorError> {
        let at = GoDuration(Duration::from_nanos(self.now().nanos().saturating_add(1)));
        let new_steps = actions.into_iter().map(|action| TimedCommand::new(at, action));
        let steps: Vec<_> = self.current().steps().iter().cloned().chain(new_steps).collect();
        self.replace_steps(steps)?;
        // A paused clock would never reach the new commands, so seek to them to make their effect visible.
        if !self.clock.playing && !matches!(self.pending_job, Some(PendingJob::Search { .. })) {
            self.seek(Instant::START + at.0);
        }
        Ok(())
    }

    /// Replaces the run's commands. If that changes anything already simulated, the old run is kept as a
    /// branch.
    pub fn replace_steps(&mut self, steps: Vec<TimedCommand>) -> Result<(), SimulatorError> {
        let at = self.now();
        let old_branch = self.current();
        let differs_at = TimedCommand::first_difference(old_branch.steps(), &steps);
        let only_changes_future =
            differs_at.is_none_or(|differs_at| differs_at > at && old_branch.is_at_latest());
        let name = if only_changes_future { old_branch.name.to_string() } else { self.next_branch_name() };
        let mut branch = old_branch.with_steps(&name, steps)?;
        if only_changes_future {
            branch.left.clone_from(&old_branch.left);
            // A running search continues. If it finds nothing, the run returns to this instant and keeps the
            // new commands.
            if let Some(PendingJob::Search { saved_branch, .. }) = &mut self.pending_job {
                **saved_branch = branch.clone();
            }
            let old_branch = std::mem::replace(&mut self.branches[self.current], branch);
            self.push_undo(UndoEntry::StepsChanged {
                branch_name: Arc::clone(&old_branch.name),
                previous_steps: old_branch.steps().to_vec(),
                at,
            });
        } else {
            self.add_branch(branch);
        }
        if self.now() < at {
            self.seek(at);
        }
        self.mark_changed();
        Ok(())
    }

    /// Opens another scenario in place of all runs.
    pub fn open(&mut self, scenario: Scenario) -> Result<(), SimulatorError> {
        let branch = Branch::new("run 1", scenario)?;
        let at = self.now();
        let runs = std::mem::replace(&mut self.branches, vec![branch]);
        let runs = runs.iter().map(DeletedBranch::new).collect();
        self.push_undo(UndoEntry::ScenarioOpened {
            previous_branches: runs,
            current_index: self.current,
            branches_created: self.branches_created,
            at,
        });
        (self.current, self.compared, self.branches_created) = (0, None, 1);
        self.pause();
        self.clock.reset();
        self.auto_speed = AutoSpeed::new();
        self.mark_changed();
        Ok(())
    }

    /// Starts over with another scenario or other settings. Old runs are kept, up to the branch limit.
    pub fn restart(&mut self, scenario: Scenario) -> Result<(), SimulatorError> {
        let branch = Branch::new(&self.next_branch_name(), scenario)?;
        self.add_branch(branch);
        self.compared = None;
        self.mark_changed();
        Ok(())
    }

    /// Creates a branch at the current instant.
    pub fn fork(&mut self) {
        let fork = self.current().fork(&self.next_branch_name());
        self.add_branch(fork);
        self.mark_changed();
    }

    fn next_branch_name(&self) -> String {
        format!("run {}", self.branches_created + 1)
    }

    fn add_branch(&mut self, branch: Branch) {
        let (created_name, previous_name) = (Arc::clone(&branch.name), Arc::clone(&self.current().name));
        let undo_entry = UndoEntry::BranchCreated { created_name, previous_name, at: self.now() };
        self.push_undo(undo_entry);
        self.branches_created += 1;
        self.branches.push(branch);
        let last = self.branches.len() - 1;
        let in_use = [self.current, last, self.compared.unwrap_or(last)];
        self.current = last;
        if self.branches.len() > MAX_BRANCHES
            && let Some(oldest) = (0..last).find(|index| !in_use.contains(index))
        {
            self.drop_branch(oldest);
        }
        self.pending_job = None;
    }

    fn drop_branch(&mut self, removed_index: usize) {
        self.branches.remove(removed_index);
        let adjust_index = |index: usize| if index > removed_index { index - 1 } else { index };
        self.current = adjust_index(self.current).min(self.branches.len() - 1);
        self.compared = self.compared.filter(|compared| *compared != removed_index).map(adjust_index);
    }

    fn push_undo(&mut self, entry: UndoEntry) {
        self.undo_stack.push(entry);
        if self.undo_stack.len() > MAX_UNDOS {
            self.undo_stack.remove(0);
        }
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.branches.iter().position(|branch| *branch.name == *name)
    }

    /// Whether the last action can be undone.
    pub fn can_undo(&self) -> bool {
        !self.undo_stack.is_empty()
    }

    /// Undoes the last action.
    pub fn undo(&mut self) {
        match self.undo_stack.pop() {
            None => return,
            Some(UndoEntry::BranchCreated { created_name, previous_name, at }) => {
                if let Some(created_index) = self.index_of(&previous_name).and(self.index_of(&created_name)) {
                    self.drop_branch(created_index);
                    self.current = self.index_of(&previous_name).unwrap_or(0);
                    self.seek(at);
                }
            }
            Some(UndoEntry::StepsChanged { branch_name: branch, previous_steps: steps, at }) => {
                if let Some(index) = self.index_of(&branch)
                    && let Ok(mut restored) = self.branches[index].with_steps(&branch, steps)
                {
                    restored.left = self.branches[index].left.clone();
                    restored.visited_until = at;
                    self.branches[index] = restored;
                    self.current = index;
                    self.seek(at);
                }
            }
            Some(UndoEntry::BranchDeleted(run)) => self.branches.extend(run.restore()),
            Some(UndoEntry::ScenarioOpened { previous_branches, current_index, branches_created, at }) => {
                let runs: Vec<_> = previous_branches.into_iter().filter_map(DeletedBranch::restore).collect();
                if current_index < runs.len() {
                    (self.branches, self.current, self.compared) = (runs, current_index, None);
                    self.branches_created = branches_created;
                    self.seek(at);
                }
            }
        }
        self.mark_changed();
    }

    /// Switches to another branch at the same instant.
    pub fn select(&mut self, index: usize) {
        if index < self.branches.len() && index != self.current {
            let at = self.now();
            if self.compared == Some(index) {
                self.compared = Some(self.current);
            }
            self.current = index;
            self.seek(at);
        }
    }

    /// Selects a branch for comparison, or none.
    pub fn compare(&mut self, index: Option<usize>) {
        self.compared = index.filter(|index| *index < self.branches.len() && *index != self.current);
        self.mark_changed();
    }

    /// Deletes a branch that is not shown.
    pub fn delete_branch(&mut self, index: usize) {
        if index < self.branches.len() && index != self.current {
            let deleted = DeletedBranch::new(&self.branches[index]);
            self.push_undo(UndoEntry::BranchDeleted(Box::new(deleted)));
            self.drop_branch(index);
            self.mark_changed();
        }
    }

    /// The instant from which the two compared runs differ, if they do.
    pub fn diverges_at(&self) -> Option<Instant> {
        let (current, compared) = (self.current(), self.compared()?);
        let seed_and_options = |branch: &Branch| {
            let Scenario { seed, options, settings, .. } = branch.scenario();
            (seed, options, settings)
        };
        if seed_and_options(current) == seed_and_options(compared) {
            TimedCommand::first_difference(current.steps(), compared.steps())
        } else {
            Some(Instant::START)
        }
    }

    fn mark_changed(&mut self) {
        self.version += 1;
    }
}
