//! Following a heartbeat: time passes quickly until it is sent, slowly while it spreads, and then as before.
//!
//! A heartbeat takes some milliseconds through 6 ingesters and most of a second through 100. The reader sees both for the
//! same time. How slow that is has to be known beforehand, so a copy of the cluster runs ahead when the heartbeat is sent.

use std::sync::Arc;
use std::time::Duration;

use super::{Job, Laboratory};
use crate::base::time::Instant;
use crate::sim::{Pod, Simulation};
use crate::simulator::clock::{Clock, Speed};
use crate::simulator::run::branch::Branch;
use crate::simulator::view::cluster_picture::flight;
use crate::simulator::view::heartbeat_spread;
use crate::simulator::view::ring_view::next_heartbeat;

/// For how long a reader sees a heartbeat spread.
const SEEN: Duration = Duration::from_secs(4);
/// The least time that passes meanwhile. Three ingesters need a thousandth of a second, which would be a still picture.
const LEAST: Duration = Duration::from_millis(40);
/// How fast time passes until the heartbeat is sent, which may take seconds.
const WAITING: Speed = Speed::TEN;

/// What a reader follows, besides what the simulation knows of it.
#[derive(Debug, Default)]
pub(super) struct Following {
    /// An ingester that does not run yet. Its first heartbeat is followed.
    waits_for: Option<String>,
    slow: Option<SlowMotion>,
    /// Whether the clock stood still before, and does so again afterwards.
    was_paused: bool,
    /// Whether the reader has chosen how fast time passes.
    is_own_speed: bool,
}

/// How time passes while a heartbeat spreads.
#[derive(Debug, Clone, Copy)]
struct SlowMotion {
    /// When it was sent.
    from: Instant,
    /// When the last one has heard it, and that has been seen.
    to: Instant,
    /// What passes in the time of [`SEEN`].
    span: Duration,
    /// For how long a message is seen on its way.
    flight: Duration,
}

impl SlowMotion {
    /// Lets a copy of the cluster run ahead from the instant at which the heartbeat was sent.
    fn new(mut ahead: Simulation, from: Instant) -> Self {
        const STEP: Duration = Duration::from_millis(10);

        while !heartbeat_spread::is_over(&ahead) {
            ahead.run_until(ahead.now() + STEP);
        }
        let told = heartbeat_spread::told(&ahead, Duration::ZERO);
        let takes = told.last().map_or(Duration::ZERO, |last| last.arrives.since(from));
        // Few messages one after the other are seen for longer each. The last one arrives at the end.
        let hops = told.iter().map(|told| told.hops).max().unwrap_or(0).clamp(1, 6);
        let span = (takes * (2 * hops + 3) / (2 * hops + 1)).max(LEAST);
        let flight = span * 2 / (2 * hops + 3);
        Self { from, to: from + takes + flight * 2, span, flight }
    }

    /// What passes in so much of the reader's time.
    fn passes(&self, real: Duration) -> Duration {
        Duration::from_nanos((real.as_nanos() * self.span.as_nanos() / SEEN.as_nanos()) as u64)
    }
}

impl Following {
    /// Lets a frame's share of time pass if a heartbeat is about to be sent or spreads; whether that is so.
    pub(super) fn play(
        &mut self,
        branch: &mut Branch,
        clock: &mut Clock,
        real: Duration,
        may_go_on: &mut impl FnMut() -> bool,
    ) -> bool {
        let simulation = branch.simulation_mut();
        if let Some(heartbeat) =
            self.waits_for.as_deref().and_then(|name| simulation.pod(name)).and_then(next_heartbeat)
        {
            simulation.world.followed = Some(heartbeat);
            self.waits_for = None;
        }
        let Some(heartbeat) = simulation.world.followed.as_ref().filter(|_| !self.is_own_speed) else {
            return false;
        };
        let (now, real) = (simulation.now(), Clock::counted(real));
        let Some(sent) = heartbeat.sent else {
            branch.advance_to_event(now + WAITING.of(real), is_sent, may_go_on);
            return true;
        };
        let slow = self.slow.filter(|slow| slow.from == sent);
        let slow = *self.slow.insert(slow.unwrap_or_else(|| SlowMotion::new(simulation.clone(), sent)));
        if now >= slow.to {
            return false;
        }
        branch.advance((now + slow.passes(real)).min(slow.to), may_go_on);
        if branch.now() >= slow.to {
            clock.playing &= !std::mem::take(&mut self.was_paused);
            clock.reset();
        }
        true
    }
}

fn is_sent(simulation: &Simulation) -> bool {
    simulation.world.followed.as_ref().is_some_and(|heartbeat| heartbeat.sent.is_some())
}

/// What a reader can do about it.
impl Laboratory {
    /// Follows the next heartbeat of an ingester through the cluster, in slow motion once it is sent. Without a name,
    /// nothing is followed any more, and the clock is as it was before.
    pub fn follow(&mut self, name: Option<&str>) {
        let simulation = self.branches[self.current].simulation_mut();
        let heartbeat = name.and_then(|name| simulation.pod(name)).and_then(next_heartbeat);
        let waits_for = name.filter(|_| heartbeat.is_none()).map(str::to_owned);
        simulation.world.followed = heartbeat;
        simulation.world.news.clear();
        let before = std::mem::replace(&mut self.following, Following { waits_for, ..Following::default() });
        match name {
            Some(_) => self.following.was_paused = before.was_paused,
            None => self.clock.playing &= !before.was_paused,
        }
        self.touch();
    }

    /// The same at once: the clock runs for it, and stands still again afterwards if it did before. For readers who want no
    /// motion, goes to where all have heard it.
    pub fn follow_now(&mut self, name: &str, moves: bool) {
        /// Two heartbeats are seldom further apart.
        const LONGEST: Duration = Duration::from_secs(60);

        self.job = None;
        self.follow(Some(name));
        if moves {
            self.following.was_paused |= !std::mem::replace(&mut self.clock.playing, true);
            return;
        }
        let mut ahead = self.simulation().clone();
        let end = ahead.now() + LONGEST;
        while ahead.world.followed.as_ref().is_some_and(|heartbeat| heartbeat.sent.is_none())
            && ahead.next_at().is_some_and(|at| at <= end)
        {
            ahead.step();
        }
        if let Some(sent) = ahead.world.followed.as_ref().and_then(|heartbeat| heartbeat.sent) {
            let slow = SlowMotion::new(ahead, sent);
            self.following.slow = Some(slow);
            self.clock.playing = false;
            // Runs there, as a checkpoint on the way may know nothing of the heartbeat.
            self.job = Some(Job::Seek { from: self.now(), to: slow.to });
        }
    }

    /// Whether a heartbeat is followed, or will be as soon as its ingester runs.
    pub fn is_following(&self) -> bool {
        self.simulation().world.followed.is_some() || self.following.waits_for.is_some()
    }

    /// Whose heartbeat can be followed: that of the selected pod, else of the first ingester that sends some.
    pub fn followable(&self, selected: Option<u32>) -> Option<Arc<str>> {
        let pods = &self.simulation().pods;
        let sends = |pod: &&Pod| !pod.foreign && !pod.paused && next_heartbeat(pod).is_some();
        let selected = selected.and_then(|pod| pods.get(pod as usize)).filter(sends);
        selected.or_else(|| pods.iter().find(sends)).map(|pod| Arc::clone(&pod.name))
    }

    /// How fast time passes now, as far as the scale has it: not as the clock says while a heartbeat is followed.
    pub fn speed(&self) -> Speed {
        let followed = self.simulation().world.followed.as_ref().filter(|_| !self.following.is_own_speed);
        match (followed.map(|heartbeat| heartbeat.sent), self.following.slow) {
            (Some(None), _) => WAITING,
            (Some(sent), Some(slow)) if sent == Some(slow.from) && self.now() < slow.to => {
                Speed::nearest(slow.span.as_secs_f64() / SEEN.as_secs_f64())
            }
            _ => self.clock.speed,
        }
    }

    /// Lets time pass at this speed, whatever happens.
    pub fn choose_speed(&mut self, speed: Speed) {
        (self.clock.speed, self.clock.skips_idle) = (speed, false);
        self.clock.reset();
        self.following.is_own_speed = true;
        self.touch();
    }

    /// For how long a message is seen on its way at least.
    pub fn flight(&self) -> Duration {
        let slow = self.following.slow.filter(|_| is_sent(self.simulation()));
        slow.map_or_else(|| flight(self.clock.speed), |slow| slow.flight)
    }

    /// After a jump in time, which may have gone past the heartbeat: then the next one is followed.
    pub(super) fn follow_on(&mut self) {
        let simulation = self.branches[self.current].simulation_mut();
        if heartbeat_spread::is_missed(simulation) {
            let followed = simulation.world.followed.take();
            let sender = followed.and_then(|heartbeat| simulation.pod(&heartbeat.id));
            simulation.world.followed = sender.and_then(next_heartbeat);
            simulation.world.news.clear();
        }
    }
}
