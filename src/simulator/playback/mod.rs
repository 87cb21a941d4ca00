//! Everything a reader works with: runs and their branches, one cursor, a clock, and what is in progress.

pub mod compare;
mod following;
mod pace;
pub mod run_until;
mod undo;

use std::sync::Arc;
use std::time::Duration;

use following::Following;
use pace::Pace;
use run_until::{Found, Progress, Search, Until};
use undo::{Gone, Undo};

use super::clock::Clock;
use super::run::branch::{Branch, SLICE};
use crate::base::time::Instant;
use crate::sim::{
    Command, CommandError, MOST_MEGABYTES, Scenario, ScenarioError, Simulation, SimulationError, Span,
    TimedCommand, first_difference,
};

/// The state of the simulator page.
#[derive(Debug)]
pub struct Laboratory {
    branches: Vec<Branch>,
    current: usize,
    compared: Option<usize>,
    pub clock: Clock,
    job: Option<Job>,
    undo: Vec<Undo>,
    /// Number of branches created so far.
    named: u32,
    /// Goes up with every visible change.
    version: u64,
    pace: Pace,
    following: Following,
}

/// Work that is spread over several frames.
#[derive(Debug)]
enum Job {
    /// Going to an instant.
    Seek { from: Instant, to: Instant },
    /// Going to the event with this number.
    Step(u64),
    /// Looking for an event. If there is none, the run returns to its state from `before` the search.
    Until { search: Box<Search>, before: Box<Branch> },
}

/// The result of a frame.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Frame {
    /// Whether anything visible has changed.
    pub changed: bool,
    /// The result of a search.
    pub found: Option<Result<Found, String>>,
    /// Whether the run stopped because it has become too large.
    pub is_full: bool,
}

/// Why an action failed. Nothing was changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LabError {
    /// The simulator rejects the command.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// The simulator rejects the scenario.
    #[error(transparent)]
    Simulation(#[from] SimulationError),
    /// The settings are invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

/// Maximum number of branches. The oldest one not in use is dropped.
const MOST_BRANCHES: usize = 6;
const MOST_UNDOS: usize = 50;

impl Laboratory {
    /// A scenario at its start.
    pub fn new(scenario: Scenario) -> Result<Self, LabError> {
        let branch = Branch::new("run 1", scenario)?;
        Ok(Self {
            branches: vec![branch],
            current: 0,
            compared: None,
            clock: Clock::new(),
            job: None,
            undo: Vec::new(),
            named: 1,
            version: 0,
            pace: Pace::new(),
            following: Following::default(),
        })
    }

    /// All branches, oldest first.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// The current branch.
    pub fn current(&self) -> &Branch {
        &self.branches[self.current]
    }

    /// The same, for questions that do not change the run.
    pub fn current_mut(&mut self) -> &mut Branch {
        &mut self.branches[self.current]
    }

    /// Index of the current branch.
    pub fn current_index(&self) -> usize {
        self.current
    }

    /// The branch shown for comparison, at the same instant.
    pub fn compared(&self) -> Option<&Branch> {
        self.branches.get(self.compared?)
    }

    /// Index of the run that is shown for comparison.
    pub fn compared_index(&self) -> Option<usize> {
        self.compared
    }

    /// The cluster at the cursor.
    pub fn simulation(&self) -> &Simulation {
        self.current().simulation()
    }

    /// Changes with everything visible.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Whether there is work for the next frames.
    pub fn is_busy(&self) -> bool {
        self.job.is_some()
    }

    /// The current search, if there is one.
    pub fn searches_for(&self) -> Option<&Until> {
        match &self.job {
            Some(Job::Until { search, .. }) => Some(search.until()),
            _ => None,
        }
    }

    /// Whether the runs together use more memory than a run may.
    fn is_too_large(&self) -> bool {
        self.branches.iter().map(|branch| branch.simulation().bytes()).sum::<u64>() >> 20 >= MOST_MEGABYTES
    }

    /// The target of a jump in progress, and how much is done in percent.
    pub fn seeks(&self) -> Option<(Instant, u64)> {
        let Some(Job::Seek { from, to }) = &self.job else { return None };
        let (done, all) = (self.now().since(*from).as_nanos(), to.since(*from).as_nanos());
        Some((*to, (done * 100 / all.max(1)).min(100) as u64))
    }

    /// Advances by one frame. `real` is the duration of the last one, and `may_go_on` is asked after each slice of
    /// work.
    pub fn frame(&mut self, real: Duration, mut may_go_on: impl FnMut() -> bool) -> Frame {
        let mut frame = Frame::default();
        let before = (self.now(), self.simulation().steps());
        match self.job.take() {
            Some(Job::Seek { from, to }) => {
                let is_there = self.branches[self.current].advance(to, &mut may_go_on);
                self.job = (!is_there).then_some(Job::Seek { from, to });
                if is_there {
                    self.follow_on();
                }
            }
            Some(Job::Step(steps)) => self.go_to_step(steps, &mut may_go_on),
            Some(Job::Until { mut search, before }) => {
                let branch = &mut self.branches[self.current];
                let progress = loop {
                    let progress = search.run(branch, SLICE);
                    if !matches!(progress, Progress::Going) || !may_go_on() {
                        break progress;
                    }
                };
                match progress {
                    Progress::Found(found) => {
                        self.clock.playing = false;
                        frame.found = Some(Ok(found));
                    }
                    Progress::Nothing(why) => {
                        self.clock.playing = false;
                        frame.found = Some(Err(search.until().missed(&why)));
                        *branch = *before;
                    }
                    Progress::Going => self.job = Some(Job::Until { search, before }),
                }
            }
            None if self.clock.playing => self.play(real, &mut may_go_on),
            None => {}
        }
        let to = self.now();
        if let Some(compared) = self.compared {
            let other = &mut self.branches[compared];
            if other.now() > to {
                other.rewind(to);
            }
            if other.now() < to {
                other.advance(to, &mut may_go_on);
                frame.changed = true;
            }
        }
        if (self.is_busy() || self.clock.playing) && self.is_too_large() {
            self.pause();
            frame.is_full = true;
        }
        if (self.now(), self.simulation().steps()) != before || frame.found.is_some() || frame.is_full {
            frame.changed = true;
        }
        self.version += u64::from(frame.changed);
        frame
    }

    fn play(&mut self, real: Duration, may_go_on: &mut impl FnMut() -> bool) {
        if self.following.play(&mut self.branches[self.current], &mut self.clock, real, may_go_on) {
            return;
        }
        self.keep_pace(real);
        let branch = &mut self.branches[self.current];
        let from = branch.now();
        branch.advance(from + self.clock.wanted(real), may_go_on);
        self.clock.note(real, branch.now().since(from));
    }

    /// Lets time pass as fast as the story wants it, unless the reader has chosen a speed.
    fn keep_pace(&mut self, real: Duration) {
        if self.clock.skips_idle {
            let speed = self.pace.speed(&self.branches[self.current], real);
            if speed != self.clock.speed {
                self.clock.speed = speed;
                self.clock.reset();
            }
        }
    }

    /// The current instant.
    pub fn now(&self) -> Instant {
        self.current().now()
    }

    /// Goes to an instant, over several frames if necessary.
    pub fn seek(&mut self, to: Instant) {
        self.branches[self.current].rewind(to);
        self.job = Some(Job::Seek { from: self.now(), to });
        self.touch();
    }

    /// Goes to the end of the scenario; from there, to the latest instant that the reader has been to in this run, also if it
    /// has to be computed again.
    pub fn seek_end(&mut self) {
        let from = self.seeks().map_or(self.now(), |(to, _)| to);
        let end = Instant::START + self.current().until().0;
        self.seek(if from < end { end } else { self.current().reached().max(from) });
    }

    /// Goes so many seconds ahead, or back if they are negative; during a jump, from where that ends.
    pub fn seek_by(&mut self, seconds: i64) {
        let from = self.seeks().map_or(self.now(), |(to, _)| to);
        let by = Duration::from_secs(seconds.unsigned_abs());
        self.seek(if seconds < 0 { from.before(by) } else { from + by });
    }

    /// Runs until a condition is met, over several frames. If that never happens, the run returns to the present instant.
    pub fn run_until(&mut self, until: Until) {
        let search = Box::new(Search::new(until, self.simulation()));
        self.job = Some(Job::Until { search, before: Box::new(self.current().clone()) });
        self.touch();
    }

    /// Cancels the work in progress.
    pub fn stop(&mut self) {
        self.job = None;
        self.clock.playing = false;
        self.touch();
    }

    /// Executes exactly one event.
    pub fn step(&mut self) {
        self.pause();
        self.current_mut().step();
        self.touch();
    }

    /// Goes to the previous event, over several frames if necessary.
    pub fn step_back(&mut self) {
        let wanted = match self.job {
            Some(Job::Step(wanted)) => wanted,
            _ => self.simulation().steps(),
        };
        self.pause();
        let before = wanted.saturating_sub(1);
        self.current_mut().rewind_to_step(before);
        // Usually done at once.
        let mut slices = 0..10;
        self.go_to_step(before, &mut || slices.next().is_some());
        self.touch();
    }

    fn go_to_step(&mut self, steps: u64, may_go_on: &mut impl FnMut() -> bool) {
        let is_there = self.branches[self.current].advance_to_step(steps, may_go_on);
        self.job = (!is_there).then_some(Job::Step(steps));
    }

    /// Whether the clock is running.
    pub fn toggle(&mut self) {
        self.job = None;
        self.clock.playing = !self.clock.playing;
        self.clock.reset();
        self.pace = Pace::new();
        self.touch();
    }

    fn pause(&mut self) {
        self.job = None;
        self.clock.playing = false;
    }

    /// Applies a command now. If the run has already been further, this creates a branch.
    pub fn act(&mut self, commands: Vec<Command>) -> Result<(), LabError> {
        let at = Span(Duration::from_nanos(self.now().nanos().saturating_add(1)));
        let new = commands.into_iter().map(|command| TimedCommand { at, command, note: String::new() });
        let steps = Vec::from_iter(self.current().steps().iter().cloned().chain(new));
        self.change(steps)?;
        // While the clock is paused, the effect must still be visible.
        if !self.clock.playing && !matches!(self.job, Some(Job::Until { .. })) {
            self.seek(Instant::START + at.0);
        }
        Ok(())
    }

    /// Replaces the commands of the run. If that changes anything already seen, the old run is kept as a branch.
    pub fn change(&mut self, steps: Vec<TimedCommand>) -> Result<(), LabError> {
        let at = self.now();
        let old = self.current();
        let differs_at = first_difference(old.steps(), &steps);
        let is_new_future = differs_at.is_none_or(|differs_at| differs_at > at && old.is_at_its_end());
        let (name, left) = match is_new_future {
            true => (old.name.to_string(), old.left.clone()),
            false => (format!("run {}", self.named + 1), None),
        };
        let mut branch = old.with_steps(&name, steps)?;
        if is_new_future {
            branch.left = left;
            // A search in progress continues. If it finds nothing, the run returns to here and keeps the new commands.
            if let Some(Job::Until { before, .. }) = &mut self.job {
                **before = branch.clone();
            }
            let old = std::mem::replace(&mut self.branches[self.current], branch);
            self.push_undo(Undo::Changed { branch: Arc::clone(&old.name), steps: old.steps().to_vec(), at });
        } else {
            self.add(branch);
        }
        if self.now() < at {
            self.seek(at);
        }
        self.touch();
        Ok(())
    }

    /// Opens another scenario in place of all runs.
    pub fn open(&mut self, scenario: Scenario) -> Result<(), LabError> {
        let branch = Branch::new("run 1", scenario)?;
        let at = self.now();
        let runs = std::mem::replace(&mut self.branches, vec![branch]);
        let runs = runs.iter().map(Gone::new).collect();
        self.push_undo(Undo::Opened { runs, current: self.current, named: self.named, at });
        (self.current, self.compared, self.named) = (0, None, 1);
        self.pause();
        self.clock.reset();
        self.pace = Pace::new();
        self.touch();
        Ok(())
    }

    /// Starts over with another scenario or settings. Old runs stay while there is room.
    pub fn restart(&mut self, scenario: Scenario) -> Result<(), LabError> {
        let branch = Branch::new(&format!("run {}", self.named + 1), scenario)?;
        self.add(branch);
        self.compared = None;
        self.touch();
        Ok(())
    }

    /// Creates a branch here.
    pub fn fork(&mut self) {
        let fork = self.current().fork(&format!("run {}", self.named + 1));
        self.add(fork);
        self.touch();
    }

    fn add(&mut self, branch: Branch) {
        let (made, current) = (Arc::clone(&branch.name), Arc::clone(&self.current().name));
        let undo = Undo::Made { made, current, at: self.now() };
        self.push_undo(undo);
        self.named += 1;
        self.branches.push(branch);
        let last = self.branches.len() - 1;
        let looked_at = [self.current, last, self.compared.unwrap_or(last)];
        self.current = last;
        if self.branches.len() > MOST_BRANCHES
            && let Some(oldest) = (0..last).find(|place| !looked_at.contains(place))
        {
            self.drop_branch(oldest);
        }
        self.job = None;
    }

    fn drop_branch(&mut self, place: usize) {
        self.branches.remove(place);
        let shift = |index: usize| if index > place { index - 1 } else { index };
        self.current = shift(self.current).min(self.branches.len() - 1);
        self.compared = self.compared.filter(|compared| *compared != place).map(shift);
    }

    fn push_undo(&mut self, undo: Undo) {
        self.undo.push(undo);
        if self.undo.len() > MOST_UNDOS {
            self.undo.remove(0);
        }
    }

    /// Whether the last action can be undone.
    pub fn can_undo(&self) -> bool {
        !self.undo.is_empty()
    }

    /// Undoes the last action.
    pub fn undo(&mut self) {
        let place = |name: &Arc<str>, lab: &Self| lab.branches.iter().position(|branch| branch.name == *name);
        match self.undo.pop() {
            None => return,
            Some(Undo::Made { made, current, at }) => {
                if let (Some(made), Some(_)) = (place(&made, self), place(&current, self)) {
                    self.drop_branch(made);
                    self.current = place(&current, self).unwrap_or(0);
                    self.seek(at);
                }
            }
            Some(Undo::Changed { branch, steps, at }) => {
                if let Some(place) = place(&branch, self)
                    && let Ok(mut before) = self.branches[place].with_steps(&branch, steps)
                {
                    before.left = self.branches[place].left.clone();
                    before.reached = at;
                    self.branches[place] = before;
                    self.current = place;
                    self.seek(at);
                }
            }
            Some(Undo::Discarded(run)) => self.branches.extend(run.again()),
            Some(Undo::Opened { runs, current, named, at }) => {
                let runs = Vec::from_iter(runs.into_iter().filter_map(Gone::again));
                if current < runs.len() {
                    (self.branches, self.current, self.compared) = (runs, current, None);
                    self.named = named;
                    self.seek(at);
                }
            }
        }
        self.touch();
    }

    /// Switches to another branch at the same instant.
    pub fn select(&mut self, place: usize) {
        if place < self.branches.len() && place != self.current {
            let at = self.now();
            if self.compared == Some(place) {
                self.compared = Some(self.current);
            }
            self.current = place;
            self.seek(at);
        }
    }

    /// Selects a branch for comparison, or none.
    pub fn compare(&mut self, place: Option<usize>) {
        self.compared = place.filter(|place| *place < self.branches.len() && *place != self.current);
        self.touch();
    }

    /// Deletes a branch that is not shown.
    pub fn discard(&mut self, place: usize) {
        if place < self.branches.len() && place != self.current {
            let gone = Gone::new(&self.branches[place]);
            self.push_undo(Undo::Discarded(Box::new(gone)));
            self.drop_branch(place);
            self.touch();
        }
    }

    /// From when on the two compared runs differ, if they do.
    pub fn parts_at(&self) -> Option<Instant> {
        let (one, other) = (self.current(), self.compared()?);
        let cluster = |branch: &Branch| (branch.scenario().seed, branch.scenario().options);
        match cluster(one) == cluster(other) {
            true => first_difference(one.steps(), other.steps()),
            false => Some(Instant::START),
        }
    }

    fn touch(&mut self) {
        self.version += 1;
    }
}
