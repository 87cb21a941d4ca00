//! The messages behind an instant of a run. The run itself records none: a copy replays them from a checkpoint,
//! and then keeps up with the clock.

mod story;
#[cfg(test)]
mod tests;

use std::ops::Range;
use std::time::Duration;

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::trace::Trace;
use ringside_engine::sim::{AdvanceResult, Command, Scenario, Simulation, StoreKind};
pub use story::MessageStory;
use story::{LOOKAHEAD, SPREAD_TIME, whole_second};

use crate::run::branch::{Branch, WORK_SLICE};
use crate::run::log_store::{LogStore, StoredLogLine};
use crate::story::phrases::affected_pods;
use crate::view::ring_view::next_heartbeat;

/// The longest story: ten attempts to join take five minutes.
const MAX_WINDOW: Duration = Duration::from_secs(330);
/// Enough for a probe and the fault before it, and for a routine heartbeat.
const LEAD: Duration = Duration::from_secs(30);
/// Above this many pods, the trace leaves out repeated gossip.
const MAX_DETAILED_PODS: usize = 30;
/// A trace starts over at this size, which is about 30 MB.
const MAX_EVENTS: usize = 250_000;

pub struct MessageReplay {
    scenario: Scenario,
    simulation: Simulation,
    trace: Trace,
    window_start: Instant,
    /// The instant that was asked for last.
    at: Instant,
}

impl MessageReplay {
    /// The story of `line`, or else what matters at `at`. `None` if the budget ends first; the next call then
    /// continues `replay`.
    pub fn story(
        replay: &mut Option<Self>,
        branch: &mut Branch,
        (at, line): (Instant, Option<&StoredLogLine>),
        has_budget: impl FnMut() -> bool,
    ) -> Option<MessageStory> {
        let window = window_start(&branch.record().log, at)..at;
        Self::tell(replay, branch, window, has_budget, &|trace| MessageStory::new(trace, at, line))
    }

    /// Like [`Self::story`] at the cursor, but it stays on the pods that the latest fault named.
    pub fn story_of_latest_fault(
        replay: &mut Option<Self>,
        branch: &mut Branch,
        has_budget: impl FnMut() -> bool,
    ) -> Option<MessageStory> {
        /// By then, even a large cluster has declared a pod dead.
        const MAX_LENGTH: Duration = Duration::from_secs(90);

        let now = branch.now();
        let past = branch.steps().iter().filter(|step| step.instant() <= now);
        let faults = past.map(|step| (step.instant(), struck_pods(&step.command, branch.simulation())));
        let Some((struck_at, pods)) = faults.filter(|(_, pods)| !pods.is_empty()).max_by_key(|(at, _)| *at)
        else {
            return Self::story(replay, branch, (now, None), has_budget);
        };
        let at = now.min(struck_at + MAX_LENGTH);
        let window = struck_at.saturating_sub(LEAD)..at;
        Self::tell(replay, branch, window, has_budget, &|trace| {
            MessageStory::of_pods(trace, &pods, struck_at, at)
        })
    }

    fn tell(
        replay: &mut Option<Self>,
        branch: &mut Branch,
        Range { start: window_start, end: at }: Range<Instant>,
        mut has_budget: impl FnMut() -> bool,
        tell: &dyn Fn(&Trace) -> MessageStory,
    ) -> Option<MessageStory> {
        if branch.simulation().world.options.store != StoreKind::Memberlist {
            let simulation = branch.simulation();
            return Some(MessageStory::without_gossip(simulation.world.options.store, Unit::of(simulation)));
        }
        replay.take_if(|replay| !replay.can_reach(branch, window_start, at));
        let replay = replay.get_or_insert_with(|| Self::new(branch, window_start, at));
        replay.at = at;
        while !replay.advance(whole_second(at) + LOOKAHEAD) {
            if !has_budget() {
                return None;
            }
        }
        Some(tell(&replay.trace))
    }

    fn new(branch: &mut Branch, window_start: Instant, at: Instant) -> Self {
        let mut simulation = branch.timeline_mut().checkpoint_before(window_start);
        (simulation.world.watch_packets, simulation.world.followed) = (false, None);
        follow_heartbeats(&mut simulation);
        let trace = begin_trace(&mut simulation);
        Self { scenario: branch.scenario(), simulation, trace, window_start, at }
    }

    /// Whether to continue this replay, and not to start from a checkpoint again.
    fn can_reach(&self, branch: &Branch, window_start: Instant, at: Instant) -> bool {
        let has_window = || {
            let useful =
                self.window_start..=self.trace.end.clamp(self.window_start, self.window_start + MAX_WINDOW);
            useful.contains(&window_start) && at >= self.at.min(self.trace.start)
        };
        self.scenario == branch.scenario() && (at == self.at || has_window())
    }

    /// Does one slice of work, and returns whether it has reached `until`, which is a whole second.
    fn advance(&mut self, until: Instant) -> bool {
        if self.trace.events.len() > MAX_EVENTS {
            self.trace = begin_trace(&mut self.simulation);
        }
        let mut has_reached = self.trace.end > until;
        self.trace.resume(&mut self.simulation, |simulation| {
            let next_second = whole_second(simulation.now()) + Duration::from_secs(1);
            if !has_reached
                && simulation.advance(next_second.min(until), WORK_SLICE) == AdvanceResult::Reached
            {
                follow_heartbeats(simulation);
                has_reached = simulation.now() == until;
            }
        });
        has_reached
    }
}

/// The pods whose gossip an action changes.
fn struck_pods(action: &Command, simulation: &Simulation) -> Vec<u32> {
    let select = |selector: &String| simulation.select_pods(selector).unwrap_or_default();
    match action {
        Command::Partition { parts } => parts.last().into_iter().flatten().flat_map(select).collect(),
        Command::Forget { .. }
        | Command::Disk { .. }
        | Command::Flush { .. }
        | Command::PrepareShutdown { .. }
        | Command::Shutdown { .. }
        | Command::Configure { .. }
        | Command::Slow { .. }
        | Command::Recover { .. }
        | Command::Cordon { .. }
        | Command::Restart { .. } => Vec::new(),
        command => affected_pods(command, simulation),
    }
}

fn begin_trace(simulation: &mut Simulation) -> Trace {
    let is_lean = simulation.pods.len() > MAX_DETAILED_PODS;
    Trace::begin(simulation, is_lean)
}

/// From when messages are needed to explain `at`. Trouble shows as a series of log lines, and may go back to the
/// first of them.
fn window_start(log: &LogStore, at: Instant) -> Instant {
    /// The longest wait between two attempts to join.
    const MAX_GAP: Duration = Duration::from_secs(65);

    let mut first = at;
    for line in log.lines_before(at) {
        if first.since(line.at) > MAX_GAP || at.since(line.at) > MAX_WINDOW {
            break;
        } else if line.is_caused_by_messages() {
            first = line.at;
        }
    }
    first.saturating_sub(LEAD)
}

/// Follows one heartbeat of the first running ingester in each period.
fn follow_heartbeats(simulation: &mut Simulation) {
    const PERIOD_NANOS: u64 = 15_000_000_000;

    let now = simulation.now();
    let world = &mut simulation.world;
    world
        .followed
        .take_if(|heartbeat| heartbeat.sent.is_some_and(|sent_at| now.since(sent_at) >= SPREAD_TIME));
    let is_spreading = world.followed.as_ref().is_some_and(|heartbeat| heartbeat.sent.is_some());
    if !is_spreading && now.nanos().is_multiple_of(PERIOD_NANOS) {
        world.followed = simulation.pods.iter().filter(|pod| !pod.paused).find_map(next_heartbeat);
        world.news.clear();
    }
}
