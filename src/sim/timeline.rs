//! A run that can be viewed at any instant. It keeps checkpoints, and reruns what lies between them.
//!
//! Branches share checkpoints, whose number is limited by memory.

use std::sync::Arc;
use std::time::Duration;

use super::commands::in_order;
use super::{Advance, Command, CommandError, Scenario, Simulation, SimulationError, Span, TimedCommand};
use crate::base::time::Instant;

/// A simulation with its past.
#[derive(Debug, Clone)]
pub struct Timeline {
    /// Its steps are the current commands, which older checkpoints may not have.
    scenario: Scenario,
    present: Simulation,
    /// Copies of the past, oldest first; the first is the beginning.
    checkpoints: Vec<Arc<Simulation>>,
    /// What one more takes, and what it takes besides for tables that have changed since the one before, as a running mean. To
    /// count them takes longer than a slice of a large run, so that is only done for a new checkpoint.
    bytes: u64,
    changed_bytes: u64,
}

/// How many checkpoints of so many bytes are kept: as many as take up to 256 MB, two at least, 256 at most.
fn most_checkpoints(bytes: u64) -> usize {
    const MEMORY: u64 = 256 << 20;

    (MEMORY / bytes.max(1)).clamp(2, 256) as usize
}

/// The work of copying a cluster of so many bytes.
const fn copying(bytes: u64) -> u64 {
    /// About how many bytes are copied in a microsecond, as a checkpoint is also work.
    const COPIED: u64 = 500;

    bytes / COPIED
}

/// The least work between two checkpoints of so many bytes.
fn least_spacing(bytes: u64) -> u64 {
    /// In copies of one.
    const COPIES: u64 = 25;
    /// Of a cluster as large as this only a few are kept, and each holds up the page.
    const LARGE: u64 = 4 << 20;
    const COPIES_OF_LARGE: u64 = 40;

    (copying(bytes) * if bytes < LARGE { COPIES } else { COPIES_OF_LARGE }).max(1_000)
}

/// How much of the journal a checkpoint keeps. No message is in flight for longer, and the rest has already been
/// read.
const REMEMBERED: Duration = Duration::from_secs(4);
/// A checkpoint is kept this many events before the one that a reader goes back to, for further steps back.
const CLOSE: u64 = 300;

impl Timeline {
    /// A scenario at its beginning.
    pub fn new(scenario: Scenario) -> Result<Self, SimulationError> {
        let present = Simulation::of(&scenario)?;
        let (bytes, checkpoints) = (present.bytes_of_a_copy(), vec![Arc::new(present.clone())]);
        Ok(Self { scenario, present, checkpoints, bytes, changed_bytes: 0 })
    }

    /// The cluster as it is now.
    pub fn present(&self) -> &Simulation {
        &self.present
    }

    /// The present cluster, for requests that only change the process that answers.
    pub fn present_mut(&mut self) -> &mut Simulation {
        &mut self.present
    }

    pub fn now(&self) -> Instant {
        self.present.now()
    }

    /// All commands, done and planned, in the order in which they were given.
    pub fn steps(&self) -> &[TimedCommand] {
        &self.scenario.steps
    }

    /// Length of the scenario.
    pub fn until(&self) -> Span {
        self.scenario.until
    }

    /// Runs up to `until`, but for no more than a `budget` of [`Simulation::work`], and keeps checkpoints on the way.
    pub fn advance(&mut self, until: Instant, budget: u64) -> Advance {
        let mut left = budget;
        loop {
            let due = self.next_checkpoint();
            let before = self.present.work();
            let result = self.present.advance(until, left.min(due.saturating_sub(before)));
            left -= (self.present.work() - before).min(left);
            if self.next_checkpoint() <= self.present.work() {
                self.keep();
                left = left.saturating_sub(copying(self.bytes));
            }
            if result == Advance::Reached || left == 0 {
                return result;
            }
        }
    }

    /// Executes exactly one event.
    pub fn step(&mut self) {
        if self.next_checkpoint() <= self.present.work() {
            self.keep();
        }
        self.present.step();
    }

    /// Goes back by one event.
    pub fn step_back(&mut self) {
        let wanted = self.present.steps().saturating_sub(1);
        self.rewind_to_step(wanted);
        while !self.advance_to_step(wanted, u64::MAX) {}
    }

    /// Goes back to the nearest place with no more than so many events that takes no running:
    /// [`Self::advance_to_step`] does the rest.
    pub fn rewind_to_step(&mut self, steps: u64) {
        self.restore(|past| past.steps() <= steps);
    }

    /// Lets events happen until there were so many, but for no more than a `budget` of [`Simulation::work`]; whether
    /// there were.
    pub fn advance_to_step(&mut self, steps: u64, budget: u64) -> bool {
        let enough = self.present.work().saturating_add(budget);
        while self.present.steps() < steps && self.present.work() < enough {
            // A reader who goes back by one event often continues, so a copy pays off soon.
            if self.present.steps() + CLOSE == steps {
                self.keep_after(copying(self.bytes) / 2);
            }
            if self.present.step().is_none() {
                return true;
            }
        }
        self.present.steps() >= steps
    }

    /// Goes to an instant, in the past or ahead.
    pub fn seek(&mut self, to: Instant) {
        self.rewind(to);
        while self.advance(to, u64::MAX) == Advance::OutOfBudget {}
    }

    /// Goes to the nearest instant up to `to` that takes no running: [`Self::advance`] does the rest.
    pub fn rewind(&mut self, to: Instant) {
        let worth = self.present.work() + copying(self.bytes);
        let kept_on_the_way = self.checkpoints.iter().any(|past| past.work() > worth && past.now() <= to);
        if to < self.present.now() || kept_on_the_way {
            self.restore(|past| past.now() <= to);
        }
    }

    /// Takes a command a nanosecond from now. Commands that were planned for later stay planned.
    pub fn apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.present.check_now(&command)?;
        let at = Span(Duration::from_nanos(self.present.now().nanos().saturating_add(1)));
        self.plan(TimedCommand { at, command, note: String::new() })
    }

    /// Plans a command that lies ahead. What was run beyond it is forgotten.
    pub fn plan(&mut self, timed: TimedCommand) -> Result<(), CommandError> {
        let more = std::slice::from_ref(&timed);
        self.scenario.check_with(more).map_err(CommandError::Options)?;
        self.present.plan_command(timed.clone())?;
        let at = Instant::START + timed.at.0;
        self.checkpoints.retain(|past| past.steps() == 0 || past.now() < at);
        self.scenario.steps.push(timed);
        Ok(())
    }

    /// The same run with other commands: at the present if all differences lie ahead, else at the last checkpoint
    /// before them. The common part is not run again.
    pub fn with_steps(&self, steps: Vec<TimedCommand>) -> Result<Self, SimulationError> {
        let scenario = Scenario { steps, ..self.scenario.clone() };
        // A command is refused here if it were in a scenario's file.
        Simulation::of(&scenario)?;
        let differs_at = first_difference(&self.scenario.steps, &scenario.steps);
        let stays = |past: &Simulation| past.steps() == 0 || differs_at.is_none_or(|at| past.now() < at);
        let checkpoints = Vec::from_iter(self.checkpoints.iter().filter(|past| stays(past)).map(Arc::clone));
        let newest = checkpoints.last().map_or(&self.present, |past| &**past);
        let mut present = if stays(&self.present) { &self.present } else { newest }.clone();
        present.replace_commands(&scenario.steps);
        present.world.watch_as(&self.present.world);
        Ok(Self { scenario, present, checkpoints, ..*self })
    }

    /// A branch from here.
    pub fn fork(&self) -> Self {
        self.clone()
    }

    /// The run so far as a scenario, which gives the same run again.
    pub fn export(&self) -> Scenario {
        self.scenario.clone()
    }

    /// After how much work since the beginning the next checkpoint is due. They are evenly spread over the
    /// work, not over time: a cluster that starts does in a second what it does in a minute later.
    fn next_checkpoint(&self) -> u64 {
        let most = self.most_checkpoints() as u64;
        let spacing = (self.present.work() / most).max(least_spacing(self.bytes));
        let place = self.place();
        let before = self.checkpoints[place - 1].work();
        match self.checkpoints.get(place) {
            Some(next) if next.work() <= before + 2 * spacing => next.work() + 1,
            _ => before + spacing,
        }
    }

    /// The number of checkpoints in the past.
    fn place(&self) -> usize {
        self.checkpoints.partition_point(|past| past.steps() <= self.present.steps()).max(1)
    }

    /// Keeps a checkpoint here unless the last one is close, for a reader who is about to go back and forth.
    pub fn keep_close(&mut self) {
        self.keep_after(least_spacing(self.bytes));
    }

    /// Keeps a checkpoint here if there was so much work since the last one.
    fn keep_after(&mut self, work: u64) {
        if self.present.work() - self.checkpoints[self.place() - 1].work() >= work {
            self.keep();
        }
    }

    fn keep(&mut self) {
        let mut past = self.present.clone();
        past.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()).for_each(|it| it.kv.store.shrink());
        past.world.journal.forget_before(past.now().before(REMEMBERED));
        let mut new = self.place();
        self.bytes = past.bytes_of_a_copy();
        self.changed_bytes =
            (3 * self.changed_bytes + past.bytes_of_tables(Some(&self.checkpoints[new - 1]))) / 4;
        self.checkpoints.insert(new, Arc::new(past));
        while self.checkpoints.len() > self.most_checkpoints() {
            let gap = |place: &usize| self.checkpoints[place + 1].work() - self.checkpoints[place - 1].work();
            let last = self.checkpoints.len() - 1;
            let least_missed = (1..last).filter(|place| *place != new).min_by_key(gap);
            let goes = least_missed.unwrap_or(last);
            self.checkpoints.remove(goes);
            new -= usize::from(goes < new);
        }
    }

    fn most_checkpoints(&self) -> usize {
        most_checkpoints(self.bytes + self.changed_bytes)
    }

    /// Goes back to the newest checkpoint that `fits`, with the current commands.
    fn restore(&mut self, fits: impl Fn(&Simulation) -> bool) {
        let Some(past) = self.checkpoints.iter().rev().find(|past| fits(past)) else { return };
        let before = std::mem::replace(&mut self.present, Simulation::clone(past));
        self.present.replace_commands(&self.scenario.steps);
        self.present.world.watch_as(&before.world);
    }
}

/// When two lists of commands first differ, ignoring notes; `None` if never.
pub fn first_difference(old: &[TimedCommand], new: &[TimedCommand]) -> Option<Instant> {
    let (mut old_order, mut new_order) = (in_order(old).into_iter(), in_order(new).into_iter());
    loop {
        let pair = (old_order.next().map(|place| &old[place]), new_order.next().map(|place| &new[place]));
        let at = match pair {
            (Some(one), Some(other)) if (one.at, &one.command) == (other.at, &other.command) => continue,
            (Some(one), Some(other)) => one.at.min(other.at),
            (Some(only), None) | (None, Some(only)) => only.at,
            (None, None) => return None,
        };
        return Some(Instant::START + at.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn timeline() -> Timeline {
        Timeline::new(Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap()).unwrap()
    }

    fn at(secs: u64) -> Instant {
        Instant::START + Duration::from_secs(secs)
    }

    fn print_at(timeline: &mut Timeline, secs: u64) -> u64 {
        timeline.seek(at(secs));
        timeline.present().fingerprint()
    }

    #[test]
    fn going_back_and_forth_ends_where_going_straight_ends() {
        let straight = print_at(&mut timeline(), 60);
        let mut wandering = timeline();
        for secs in [45, 7, 59, 0, 33] {
            wandering.seek(at(secs));
        }
        assert_eq!(print_at(&mut wandering, 60), straight);
    }

    #[test]
    fn one_event_back_and_one_ahead_changes_nothing() {
        let mut timeline = timeline();
        timeline.seek(at(25));
        timeline.step();
        let (steps, print) = (timeline.present().steps(), timeline.present().fingerprint());
        timeline.step_back();
        assert_eq!(timeline.present().steps(), steps - 1);
        timeline.step();
        assert_eq!(timeline.present().fingerprint(), print);
    }

    #[test]
    fn a_command_given_on_the_way_is_the_same_as_one_known_from_the_beginning() {
        let mut live = timeline();
        live.seek(at(20));
        live.apply(Command::Kill { pod: "loki-1".into(), dark: false }).unwrap();
        let print = print_at(&mut live, 50);
        let mut again = Timeline::new(live.export()).unwrap();
        assert_eq!(print_at(&mut again, 50), print);
        live.seek(at(10));
        assert_eq!(print_at(&mut live, 50), print);
    }

    #[test]
    fn a_fork_has_its_own_future() {
        let mut one = timeline();
        one.seek(at(20));
        let mut other = one.fork();
        other.apply(Command::Kill { pod: "loki-1".into(), dark: false }).unwrap();
        assert_ne!(print_at(&mut other, 25), print_at(&mut one, 25));
        assert!(one.present().pods[1].is_up() && !other.present().pods[1].is_up());
    }

    #[test]
    fn a_command_in_the_past_is_refused() {
        let mut timeline = timeline();
        timeline.seek(at(20));
        let late = TimedCommand { at: Span::secs(5), command: Command::Heal {}, note: String::new() };
        assert!(matches!(timeline.plan(late), Err(CommandError::Past { .. })));
    }

    #[test]
    fn checkpoints_are_spread_over_the_work_and_do_not_grow_without_end() {
        let mut timeline = timeline();
        timeline.seek(at(3 * 3_600));
        let most = timeline.most_checkpoints();
        assert!((most / 2..=most).contains(&timeline.checkpoints.len()), "{}", timeline.checkpoints.len());
        let works = Vec::from_iter(timeline.checkpoints.iter().map(|past| past.work()));
        let widest = works.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap();
        let even = timeline.present().work() / most as u64;
        assert!(widest <= 4 * even, "{widest} instead of {even}");
    }

    #[test]
    fn a_reader_who_goes_back_event_by_event_finds_a_checkpoint_close_by() {
        let mut timeline = timeline();
        timeline.seek(at(600));
        timeline.step_back();
        let wanted = timeline.present().steps() - 1;
        timeline.rewind_to_step(wanted);
        assert!(wanted - timeline.present().steps() <= 2 * CLOSE);
    }

    #[test]
    fn the_larger_a_run_the_fewer_checkpoints() {
        let most = [20 << 10, 3 << 20, 12 << 20, 80 << 20, 1 << 30].map(most_checkpoints);
        assert_eq!((most[0], most[4]), (256, 2));
        assert!(most.is_sorted_by(|a, b| a >= b), "{most:?}");
    }

    fn kill(secs: u64, pod: &str) -> TimedCommand {
        let command = Command::Kill { pod: pod.into(), dark: false };
        TimedCommand { at: Span::secs(secs), command, note: String::new() }
    }

    #[test]
    fn other_commands_make_the_run_that_had_them_from_the_beginning() {
        let steps = vec![kill(20, "loki-1"), kill(70, "loki-2")];
        let mut old = timeline().with_steps(steps.clone()).unwrap();
        old.seek(at(100));
        let edits = [
            vec![],
            vec![steps[1].clone(), steps[0].clone()],
            vec![steps[0].clone(), kill(80, "loki-2")],
            vec![steps[0].clone(), kill(65, "loki-0"), steps[1].clone()],
            vec![kill(0, "loki-0"), steps[1].clone()],
            vec![steps[0].clone(), steps[1].clone(), kill(100, "loki-0"), kill(101, "loki-0")],
        ];
        for (number, steps) in edits.into_iter().enumerate() {
            let mut edited = old.with_steps(steps.clone()).unwrap();
            let mut fresh = timeline().with_steps(steps.clone()).unwrap();
            assert_eq!(print_at(&mut edited, 110), print_at(&mut fresh, 110), "{number}");
            edited.seek(at(50));
            assert_eq!(print_at(&mut edited, 110), fresh.present().fingerprint(), "{number}");
            assert_eq!(edited.export().steps, steps);
        }
    }

    #[test]
    fn what_two_lists_of_commands_have_in_common_is_not_run_again() {
        let mut old = timeline().with_steps(vec![kill(95, "loki-1")]).unwrap();
        old.seek(at(100));
        let ahead = old.with_steps(vec![kill(95, "loki-1"), kill(200, "loki-2")]).unwrap();
        assert_eq!(ahead.now(), at(100));
        let behind = old.with_steps(vec![kill(96, "loki-1")]).unwrap();
        assert!(behind.now() > at(30) && behind.now() < at(95), "{:?}", behind.now());
        let wrong = old.with_steps(vec![kill(95, "loki-1"), kill(96, "loki-9")]);
        assert!(matches!(wrong, Err(SimulationError::Command { index: 1, .. })));
    }

    #[test]
    fn rewinding_takes_no_running_and_the_rest_can_be_run_in_slices() {
        let mut timeline = timeline();
        let print = print_at(&mut timeline, 80);
        timeline.seek(at(200));
        timeline.present_mut().world.watch_packets = true;
        timeline.rewind(at(80));
        assert!(timeline.now() > at(30) && timeline.now() < at(80), "{:?}", timeline.now());
        assert!(timeline.present().world.watch_packets, "who watches goes on watching");
        let mut slices = 0;
        while timeline.advance(at(80), 100) == Advance::OutOfBudget {
            slices += 1;
        }
        assert!(slices > 1);
        assert_eq!(timeline.present().fingerprint(), print);
        timeline.rewind(at(190));
        assert!(timeline.now() > at(100), "a checkpoint ahead is nearer than {:?}", timeline.now());
    }

    #[test]
    fn a_pod_that_came_by_scaling_is_known_wherever_one_goes() {
        let mut timeline = timeline();
        timeline.seek(at(20));
        timeline.apply(Command::Scale { group: "loki".into(), count: 4 }).unwrap();
        timeline.seek(at(40));
        timeline.apply(Command::Kill { pod: "loki-3".into(), dark: false }).unwrap();
        let print = print_at(&mut timeline, 60);
        timeline.seek(at(10));
        assert_eq!(print_at(&mut timeline, 60), print);
        assert_eq!(timeline.present().pods[3].epoch, 2, "killed, and started again");
        let mut again = Timeline::new(timeline.export()).unwrap();
        assert_eq!(print_at(&mut again, 60), print);
    }

    #[test]
    fn a_message_under_way_can_be_lost_or_late_and_only_then() {
        let mut scenario = Scenario::parse(r#"{"name": "t", "until": "5m"}"#).unwrap();
        scenario.options.network.latency_min = Span::millis(200);
        scenario.options.network.latency_max = Span::millis(200);
        let mut timeline = Timeline::new(scenario).unwrap();
        timeline.seek(at(20));
        let under_way = timeline.present().world.traffic.messages() - 1;
        let mut other = timeline.fork();
        timeline.apply(Command::Drop { message: under_way }).unwrap();
        timeline.seek(at(21));
        let again = timeline.apply(Command::Drop { message: under_way });
        assert_eq!(again, Err(CommandError::NoSuchMessage { message: under_way }));
        other.apply(Command::Delay { message: under_way, by: Span::secs(1) }).unwrap();
        other.seek(Instant::START + Duration::from_millis(21_100));
        other.apply(Command::Drop { message: under_way }).unwrap();
        let (print, other_print) = (print_at(&mut timeline, 40), print_at(&mut other, 40));
        assert_ne!(print, other_print);
        for (live, print) in [(&mut timeline, print), (&mut other, other_print)] {
            live.seek(at(5));
            assert_eq!(print_at(live, 40), print);
            assert_eq!(print_at(&mut Timeline::new(live.export()).unwrap(), 40), print);
        }
    }
}
