//! Slow-motion playback of one heartbeat: time passes quickly until the heartbeat is sent, slowly while it
//! spreads, and then at the previous speed.
//!
//! A heartbeat needs a few milliseconds to reach 6 ingesters, and most of a second to reach 100. Both
//! animations should take the same real time. The slowdown has to be known in advance, so a copy of the
//! cluster runs ahead as soon as the heartbeat is sent.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::convergence::spread::Arrival;
use ringside_engine::sim::{Pod, Simulation};

use super::{PendingJob, Simulator};
use crate::clock::{PlaybackClock, Speed};
use crate::run::branch::Branch;
use crate::view::cluster_picture::min_flight_time;
use crate::view::heartbeat_spread;
use crate::view::ring_view::next_heartbeat;

/// The real time over which a heartbeat's spread is shown.
const DISPLAY_TIME: Duration = Duration::from_secs(4);
/// The minimum virtual time that passes during `DISPLAY_TIME`. A heartbeat reaches three ingesters in only a
/// millisecond, and stretching so little time over `DISPLAY_TIME` would make the simulation look frozen.
const MIN_VIRTUAL_DURATION: Duration = Duration::from_millis(40);
/// The speed until the heartbeat is sent, which may take seconds.
const WAITING_SPEED: Speed = Speed::TEN;

/// The playback state for a followed heartbeat, in addition to what the simulation tracks.
#[derive(Debug, Default)]
pub(super) struct FollowState {
    /// The name of an ingester that isn't running yet, and whose first heartbeat will be followed.
    pending_pod: Option<String>,
    slow_motion: Option<SlowMotion>,
    /// Whether the clock was paused when following began. If so, it is paused again when following ends.
    was_paused: bool,
    /// Whether the user has chosen a speed, which overrides slow motion.
    has_manual_speed: bool,
}

/// The timing of the slow motion while a heartbeat spreads.
#[derive(Debug)]
struct SlowMotion {
    /// When the heartbeat was sent.
    sent_at: Instant,
    /// When the last pod has received the heartbeat and the animation has finished.
    ends_at: Instant,
    /// The virtual time that passes during `DISPLAY_TIME`.
    virtual_duration: Duration,
    /// How long a message is shown in flight.
    flight_time: Duration,
    arrivals: Arc<[Arrival]>,
}

impl SlowMotion {
    /// Computes the timing by running a copy of the cluster ahead from the instant at which the heartbeat was
    /// sent.
    fn new(mut lookahead: Simulation, sent_at: Instant) -> Self {
        const STEP: Duration = Duration::from_millis(10);

        while !heartbeat_spread::is_spread_over(&lookahead) {
            lookahead.run_until(lookahead.now() + STEP);
        }
        let deliveries = heartbeat_spread::animated_deliveries(&lookahead, Duration::ZERO);
        let spread_time = deliveries.last().map_or(Duration::ZERO, |last| last.arrives_at.since(sent_at));
        // The fewer hops there are, the longer each message is shown. The last message arrives at the end of
        // `virtual_duration`.
        let max_hops = deliveries.iter().map(|delivery| delivery.hops).max().unwrap_or(0).clamp(1, 6);
        let virtual_duration =
            (spread_time * (2 * max_hops + 3) / (2 * max_hops + 1)).max(MIN_VIRTUAL_DURATION);
        let flight_time = virtual_duration * 2 / (2 * max_hops + 3);
        let (ends_at, arrivals) =
            (sent_at + spread_time + flight_time * 2, heartbeat_spread::arrivals(&lookahead).into());
        Self { sent_at, ends_at, virtual_duration, flight_time, arrivals }
    }

    /// The virtual time that passes during `real_time`.
    fn virtual_time(&self, real_time: Duration) -> Duration {
        Duration::from_nanos(
            (real_time.as_nanos() * self.virtual_duration.as_nanos() / DISPLAY_TIME.as_nanos()) as u64,
        )
    }
}

impl FollowState {
    /// Advances by one animation frame if a followed heartbeat is about to be sent or is spreading. Returns
    /// false otherwise, in which case normal playback applies.
    pub(super) fn play(
        &mut self,
        branch: &mut Branch,
        clock: &mut PlaybackClock,
        real_time: Duration,
        has_budget: &mut impl FnMut() -> bool,
    ) -> bool {
        let simulation = branch.simulation_mut();
        if let Some(heartbeat) =
            self.pending_pod.as_deref().and_then(|name| simulation.pod(name)).and_then(next_heartbeat)
        {
            simulation.world.followed = Some(heartbeat);
            self.pending_pod = None;
        }
        let Some(heartbeat) = simulation.world.followed.as_ref().filter(|_| !self.has_manual_speed) else {
            return false;
        };
        let (now, real_time) = (simulation.now(), PlaybackClock::clamp_frame_time(real_time));
        let Some(sent_at) = heartbeat.sent else {
            branch.advance_to_event(
                now + WAITING_SPEED.virtual_time(real_time),
                is_heartbeat_sent,
                has_budget,
            );
            return true;
        };
        let slow_motion = self.slow_motion.take().filter(|slow_motion| slow_motion.sent_at == sent_at);
        let slow_motion = self
            .slow_motion
            .insert(slow_motion.unwrap_or_else(|| SlowMotion::new(simulation.clone(), sent_at)));
        if now >= slow_motion.ends_at {
            return false;
        }
        branch.advance((now + slow_motion.virtual_time(real_time)).min(slow_motion.ends_at), has_budget);
        if branch.now() >= slow_motion.ends_at {
            clock.playing &= !std::mem::take(&mut self.was_paused);
            clock.reset();
        }
        true
    }
}

fn is_heartbeat_sent(simulation: &Simulation) -> bool {
    simulation.world.followed.as_ref().is_some_and(|heartbeat| heartbeat.sent.is_some())
}

/// Controls for following a heartbeat.
impl Simulator {
    /// Follows an ingester's next heartbeat through the cluster, in slow motion once it is sent. `None` stops
    /// following and restores the clock.
    pub fn follow(&mut self, pod_name: Option<&str>) {
        let simulation = self.branches[self.current].simulation_mut();
        let heartbeat = pod_name.and_then(|name| simulation.pod(name)).and_then(next_heartbeat);
        let pending_pod = pod_name.filter(|_| heartbeat.is_none()).map(str::to_owned);
        simulation.world.followed = heartbeat;
        simulation.world.news.clear();
        let previous =
            std::mem::replace(&mut self.following, FollowState { pending_pod, ..FollowState::default() });
        match pod_name {
            Some(_) => self.following.was_paused = previous.was_paused,
            None => self.clock.playing &= !previous.was_paused,
        }
        self.mark_changed();
    }

    /// Follows a pod's next heartbeat right away: starts the clock, and pauses it again afterwards if it was
    /// paused before. If `animate` is false, seeks to the instant at which all pods have received the
    /// heartbeat instead.
    pub fn follow_now(&mut self, pod_name: &str, animate: bool) {
        /// The longest wait for the next heartbeat. Two heartbeats are rarely further apart than this.
        const MAX_WAIT: Duration = Duration::from_secs(60);

        self.pending_job = None;
        self.follow(Some(pod_name));
        if animate {
            self.following.was_paused |= !std::mem::replace(&mut self.clock.playing, true);
            return;
        }
        let mut lookahead = self.simulation().clone();
        let deadline = lookahead.now() + MAX_WAIT;
        while lookahead.world.followed.as_ref().is_some_and(|heartbeat| heartbeat.sent.is_none())
            && lookahead.next_event_at().is_some_and(|at| at <= deadline)
        {
            lookahead.step();
        }
        if let Some(sent_at) = lookahead.world.followed.as_ref().and_then(|heartbeat| heartbeat.sent) {
            let slow_motion = SlowMotion::new(lookahead, sent_at);
            self.clock.playing = false;
            // Seek forward without rewinding, because a checkpoint may have been taken before this heartbeat
            // was followed.
            self.pending_job = Some(PendingJob::Seek { from: self.now(), to: slow_motion.ends_at });
            self.following.slow_motion = Some(slow_motion);
        }
    }

    /// Whether a heartbeat is followed, or will be as soon as its ingester runs.
    pub fn is_following(&self) -> bool {
        self.simulation().world.followed.is_some() || self.following.pending_pod.is_some()
    }

    /// The pod whose heartbeat to follow: the selected one if it sends heartbeats, and otherwise the first
    /// one that does.
    pub fn followable_pod(&self, selected: Option<u32>) -> Option<Arc<str>> {
        let pods = &self.simulation().pods;
        let sends_heartbeats = |pod: &&Pod| !pod.foreign && !pod.paused && next_heartbeat(pod).is_some();
        let selected = selected.and_then(|pod| pods.get(pod as usize)).filter(sends_heartbeats);
        selected.or_else(|| pods.iter().find(sends_heartbeats)).map(|pod| Arc::clone(&pod.name))
    }

    /// The effective speed, rounded to the speed scale. While a heartbeat is followed, it differs from the
    /// clock's speed.
    pub fn speed(&self) -> Speed {
        let followed = self.simulation().world.followed.as_ref().filter(|_| !self.following.has_manual_speed);
        match (followed.map(|heartbeat| heartbeat.sent), &self.following.slow_motion) {
            (Some(None), _) => WAITING_SPEED,
            (Some(sent), Some(slow_motion))
                if sent == Some(slow_motion.sent_at) && self.now() < slow_motion.ends_at =>
            {
                Speed::nearest(slow_motion.virtual_duration.as_secs_f64() / DISPLAY_TIME.as_secs_f64())
            }
            _ => self.clock.speed,
        }
    }

    /// Sets a fixed speed, which overrides automatic speed changes.
    pub fn set_manual_speed(&mut self, speed: Speed) {
        (self.clock.speed, self.clock.skips_idle) = (speed, false);
        self.clock.reset();
        self.following.has_manual_speed = true;
        self.mark_changed();
    }

    /// The minimum virtual time for which a message is shown in flight.
    pub fn min_flight_time(&self) -> Duration {
        let slow_motion =
            self.following.slow_motion.as_ref().filter(|_| is_heartbeat_sent(self.simulation()));
        slow_motion.map_or_else(|| min_flight_time(self.clock.speed), |slow_motion| slow_motion.flight_time)
    }

    /// How the followed heartbeat will spread, if nothing interferes.
    pub fn expected_arrivals(&self) -> Option<Arc<[Arrival]>> {
        self.following.slow_motion.as_ref().map(|slow_motion| Arc::clone(&slow_motion.arrivals))
    }

    /// Switches to the sender's next heartbeat if a seek has skipped the followed one.
    pub(super) fn refollow_after_seek(&mut self) {
        let simulation = self.branches[self.current].simulation_mut();
        if heartbeat_spread::has_missed_delivery(simulation) {
            let followed = simulation.world.followed.take();
            let sender = followed.and_then(|heartbeat| simulation.pod(&heartbeat.id));
            simulation.world.followed = sender.and_then(next_heartbeat);
            simulation.world.news.clear();
        }
    }
}
