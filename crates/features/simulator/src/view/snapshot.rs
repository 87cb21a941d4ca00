//! Takes snapshots of a simulation for the diagrams.
//!
//! The true state, which no single node can see, consists of the newest entry of every instance in any
//! process's copy of the ring, evaluated with a correct clock, and the real state of every process.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::snapshot::{Belief, Message, Node, ProcessState, Snapshot};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::kv::{DescView, StoredRing};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::{
    Desc, DisplayedState, HeartbeatHealth, InstanceDesc, InstanceState, Ring, RingConfig, RingUpdate,
};
use ringside_engine::sim::{
    Command, JournalEntry, JournalEvent, MessageKind, Pod, Process, Simulation, TimedCommand, World,
};

use super::series::Sample;

/// Takes snapshots, and caches data between them for speed.
#[derive(Debug, Default)]
pub struct SnapshotBuilder {
    /// Pod names and indices, sorted by name. Among pods with the same name, the newest comes last.
    pods_by_name: Vec<(Arc<str>, u32)>,
    /// The next row of the belief matrix to update. Each row holds one process's view of all pods.
    next_row: usize,
    /// Set if no further snapshots will follow soon, to fill in the rest of a large matrix.
    pub updates_all_rows: bool,
    /// The newest entry of every instance when the last snapshot was taken.
    merged_ring: Desc,
}

/// What a snapshot should include.
#[derive(Debug, Clone, Copy, Default)]
pub struct SnapshotRequest {
    /// The observer; `None` for the true state.
    pub observer: Option<u32>,
    /// The time window of messages to include, counted back from now; zero for none.
    pub messages: Duration,
    /// Whether to update the belief matrix: each process's view of all pods.
    pub beliefs: bool,
}

/// The maximum number of beliefs updated per snapshot. Larger clusters need several snapshots for a full
/// update.
const MAX_BELIEFS_PER_SNAPSHOT: usize = 60_000;
/// The maximum number of messages in a snapshot. More can't be told apart on screen, so the oldest are left
/// out.
const MAX_MESSAGES: usize = 2_000;
/// The cluster size up to which all messages are shown. With twice as many pods, every second message is
/// shown, and so on. Lost messages are always shown.
const PODS_PER_SAMPLING_STEP: u64 = 100;
/// Messages that take longer are drawn as if they took this long.
const MAX_FLIGHT_TIME: Duration = Duration::from_secs(3);

impl SnapshotBuilder {
    pub fn update(&mut self, simulation: &Simulation, request: SnapshotRequest, snapshot: &mut Snapshot) {
        let world = &simulation.world;
        if snapshot.now > world.now || snapshot.nodes.len() != simulation.pods.len() {
            self.next_row = 0;
        }
        self.update_name_index(&simulation.pods);
        snapshot.now = world.now;
        snapshot.observer = request.observer;
        if snapshot.zones != world.zones {
            snapshot.zones.clone_from(&world.zones);
        }
        self.fill_nodes(simulation, request.observer, snapshot);
        if request.beliefs {
            self.update_beliefs(simulation, snapshot);
        }
        collect_messages(simulation, request.messages, &mut snapshot.messages);
    }

    /// The newest entry of every instance in any process at the instant of the last snapshot, so that other
    /// views of that instant needn't recompute it.
    pub fn merged_ring(&self) -> &Desc {
        &self.merged_ring
    }

    fn update_name_index(&mut self, pods: &[Pod]) {
        let is_current = self.pods_by_name.len() == pods.len()
            && self.pods_by_name.iter().all(|(name, pod)| Arc::ptr_eq(name, &pods[*pod as usize].name));
        if !is_current {
            self.pods_by_name = pods.iter().map(|pod| (Arc::clone(&pod.name), pod.index)).collect();
            self.pods_by_name.sort_by(|(a, i), (b, j)| a.cmp(b).then(i.cmp(j)));
        }
    }

    /// Returns a function that stores the belief about an entry in `row`, at the index of the pod of that name.
    /// It must get the entries in the order of their IDs.
    fn belief_writer<'a>(
        &'a self,
        evaluator: HeartbeatEvaluator,
        row: &'a mut [Belief],
    ) -> impl FnMut(&'a Arc<str>, InstanceState, i64) {
        let mut index = 0;
        move |id, state, heartbeat| {
            // If several pods have the same name, the newest comes last.
            while self.pods_by_name.get(index).is_some_and(|(name, _)| name <= id) {
                index += 1;
            }
            if let Some((name, pod)) = self.pods_by_name[..index].last()
                && name == id
            {
                let belief = &mut row[*pod as usize];
                (belief.ring, belief.age) = evaluator.evaluate(state, heartbeat);
            }
        }
    }

    fn fill_nodes(&mut self, simulation: &Simulation, observer: Option<u32>, snapshot: &mut Snapshot) {
        let world = &simulation.world;
        snapshot.nodes.clear();
        snapshot.nodes.extend(simulation.pods.iter().map(|pod| Node {
            name: Arc::clone(&pod.name),
            zone: pod.zone_number,
            group: pod.group,
            process: process_state(pod),
            ready: pod.ready,
            foreign: pod.foreign,
            instance: None,
            member: None,
        }));
        snapshot.beliefs.resize(simulation.pods.len(), simulation.pods.len());
        self.fill_true_states(simulation, snapshot.beliefs.true_states_mut());
        let mut row = Vec::new();
        let beliefs = match observer.and_then(|pod| simulation.pods.get(pod as usize)) {
            None => snapshot.beliefs.true_states(),
            Some(Pod { process: Some(process), .. }) => {
                row.resize(simulation.pods.len(), Belief::default());
                self.fill_belief_row(process, world, &mut row);
                &row
            }
            Some(_) => return,
        };
        for (node, belief) in snapshot.nodes.iter_mut().zip(beliefs) {
            node.instance = belief.visible_ring_state();
            node.member = belief.member;
        }
    }

    /// Fills `row` with one process's beliefs about all pods.
    fn fill_belief_row(&self, process: &Process, world: &World, row: &mut [Belief]) {
        row.fill(Belief::default());
        let evaluator = HeartbeatEvaluator::new(process.wall_time(world), process.heartbeat_timeout);
        if let Some(copy) = RingCopy::from_process(process) {
            copy.for_each_entry(self.belief_writer(evaluator, row));
        }
        let Some(swim) = &process.swim else { return };
        for member in swim.members() {
            let Some((pod, _)) = world.owner_of_node_name(member.name) else { continue };
            let belief = &mut row[pod as usize].member;
            // A pod may have had other node names before. A name that is alive takes precedence.
            *belief = belief.map_or(Some(member.state), |current| Some(current.min(member.state)));
        }
    }

    /// Fills `true_states` with the true state of every pod, and updates `merged_ring`.
    fn fill_true_states(&mut self, simulation: &Simulation, true_states: &mut [Belief]) {
        self.merged_ring = merge_newest_entries(simulation);
        let world = &simulation.world;
        let timeout = simulation.ring_config(None).heartbeat_timeout;
        let evaluator = HeartbeatEvaluator::new(world.clock(0).wall_time_at(world.now), timeout);
        true_states.fill(Belief::default());
        RingCopy::Watched(&self.merged_ring).for_each_entry(self.belief_writer(evaluator, true_states));
        for (pod, belief) in simulation.pods.iter().zip(true_states) {
            belief.member = match &pod.process {
                Some(process) => process.swim.is_some().then_some(MemberState::Alive),
                None => (pod.epoch > 0).then_some(MemberState::Dead),
            };
        }
    }

    fn update_beliefs(&mut self, simulation: &Simulation, snapshot: &mut Snapshot) {
        let pods = &simulation.pods;
        let budget = if self.updates_all_rows { usize::MAX } else { MAX_BELIEFS_PER_SNAPSHOT };
        let rows_per_snapshot = (budget / pods.len().max(1)).clamp(1, pods.len().max(1));
        for _ in 0..rows_per_snapshot.min(pods.len()) {
            let index = self.next_row % pods.len();
            self.next_row = index + 1;
            match &pods[index].process {
                Some(process) if !pods[index].foreign => {
                    self.fill_belief_row(process, &simulation.world, snapshot.beliefs.row_mut(index as u32));
                }
                _ => snapshot.beliefs.clear_row(index as u32),
            }
        }
    }
}

/// Replaces the contents of `messages` with those that are in flight or were sent within `window`, ordered by
/// the time they were sent.
pub fn collect_messages(simulation: &Simulation, window: Duration, messages: &mut Vec<Message>) {
    messages.clear();
    if window == Duration::ZERO {
        return;
    }
    let now = simulation.world.now;
    let since = now.saturating_sub(window.max(MAX_FLIGHT_TIME));
    let sample_step = (simulation.pods.len() as u64 / PODS_PER_SAMPLING_STEP).max(1);
    let is_shown = |message: &Message| {
        let flight_time = message.arrives.map_or(window, |at| at.since(message.sent)).max(window);
        let is_sampled = message.arrives.is_none() || message.id.is_multiple_of(sample_step);
        is_sampled && now.since(message.sent) <= flight_time
    };
    let entries = simulation.world.journal.entries().rev().take_while(|entry| entry.at >= since);
    messages.extend(entries.filter_map(message_from_entry).filter(is_shown).take(MAX_MESSAGES));
    messages.reverse();
}

/// The ingesters' ring as the observer's ring client sees it or, without an observer, the newest entries of
/// all processes. `None` if there is no ring yet.
pub fn ring_seen_by(simulation: &Simulation, observer: Option<u32>) -> Option<Desc> {
    match observer {
        None => true_ring(&merge_newest_entries(simulation)),
        Some(pod) => {
            let desc = simulation.pods.get(pod as usize)?.process.as_ref()?.ring_desc(RingKind::Ingester)?;
            Some(DescView::new(desc).to_desc())
        }
    }
}

/// The ring of the newest entries, without tombstones.
fn true_ring(merged_ring: &Desc) -> Option<Desc> {
    (!merged_ring.ingesters.is_empty()).then(|| DescView::new(merged_ring).to_desc())
}

/// Updates `ring` to the state that `observer` sees. Returns whether the ring's members have changed; it is
/// only rebuilt if they have.
pub(crate) fn refresh_ring(simulation: &Simulation, observer: Option<u32>, ring: &mut Option<Ring>) -> bool {
    refresh_ring_from(None, simulation, observer, ring)
}

/// Like [`refresh_ring`]. A caller that has already merged the newest entries passes them as `merged_ring`.
pub(super) fn refresh_ring_from(
    merged_ring: Option<&Desc>,
    simulation: &Simulation,
    observer: Option<u32>,
    ring: &mut Option<Ring>,
) -> bool {
    let observed = match (merged_ring, observer) {
        (Some(merged_ring), None) => true_ring(merged_ring),
        _ => ring_seen_by(simulation, observer),
    };
    let config = simulation.ring_config(observer);
    match (observed, ring) {
        (None, ring) => ring.take().is_some(),
        (Some(desc), Some(ring)) if *ring.config() == config => ring.update(&desc) == RingUpdate::Different,
        (Some(desc), ring) => {
            *ring = Some(Ring::new(&desc, config));
            true
        }
    }
}

/// Calls [`refresh_ring`] and returns the observer's wall-clock time.
pub(crate) fn observe_ring(
    simulation: &Simulation,
    observer: Option<u32>,
    ring: &mut Option<Ring>,
) -> WallTime {
    refresh_ring(simulation, observer, ring);
    observer_time(simulation, observer)
}

/// Like `observe_ring`, for callers that have already merged the newest entries into `merged_ring`.
pub fn observe_ring_from(
    merged_ring: &Desc,
    simulation: &Simulation,
    observer: Option<u32>,
    ring: &mut Option<Ring>,
) -> WallTime {
    refresh_ring_from(Some(merged_ring), simulation, observer, ring);
    observer_time(simulation, observer)
}

/// The time against which an observer evaluates heartbeats. This is the true time if there is no such pod.
pub(crate) fn observer_time(simulation: &Simulation, observer: Option<u32>) -> WallTime {
    let observer = observer.and_then(|pod| simulation.pods.get(pod as usize));
    let offset = observer.map_or(0, |pod| pod.clock_offset);
    simulation.world.clock(offset).wall_time_at(simulation.world.now)
}

/// The newest entry of every instance, by ID. Each entry comes from the instance's own process if that is
/// running, and otherwise from whichever copy has the newest one. IDs that belong to no pod are only found if
/// the first running process has them.
fn merge_newest_entries(simulation: &Simulation) -> Desc {
    let live_copies = || {
        let pods = simulation.pods.iter().filter(|pod| !pod.foreign);
        pods.filter_map(|pod| Some((&pod.name, RingCopy::from_process(pod.process.as_deref()?)?)))
    };
    let mut merged: Desc =
        live_copies().filter_map(|(name, copy)| Some((Arc::clone(name), copy.entry(name)?))).collect();
    let pod_names = simulation.pods.iter().filter(|pod| !pod.foreign && pod.epoch > 0).map(|pod| &pod.name);
    let other_ids = live_copies().next().into_iter().flat_map(|(_, copy)| copy.ids());
    for id in pod_names.chain(other_ids) {
        if merged.ingesters.contains_key(id) {
            continue;
        }
        let entries = live_copies().filter_map(|(_, copy)| copy.entry(id));
        if let Some(entry) = entries.max_by_key(InstanceDesc::precedence) {
            merged.ingesters.insert(Arc::clone(id), entry);
        }
    }
    merged
}

/// A process's copy of the ingesters' ring.
pub(crate) enum RingCopy<'a> {
    /// Received from a central store.
    Watched(&'a Desc),
    /// Held in the process's own memberlist KV store.
    Gossiped(&'a StoredRing),
}

impl<'a> RingCopy<'a> {
    pub(crate) fn from_process(process: &'a Process) -> Option<Self> {
        let slot = process.ring_slot(RingKind::Ingester)?;
        match &slot.watched {
            Some(desc) => Some(Self::Watched(desc)),
            None => process.kv.store.get(slot.key).map(Self::Gossiped),
        }
    }

    pub(crate) fn entry(&self, id: &str) -> Option<InstanceDesc> {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).cloned(),
            Self::Gossiped(value) => value.entry(id),
        }
    }

    /// The latest heartbeat of an instance in this copy, in Unix seconds.
    pub(crate) fn heartbeat(&self, id: &str) -> Option<i64> {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).map(|entry| entry.timestamp),
            Self::Gossiped(value) => value.heartbeat(id),
        }
    }

    /// Visits the ID, state and latest heartbeat of every entry, in the order of the IDs.
    pub(crate) fn for_each_entry(&self, mut visit: impl FnMut(&'a Arc<str>, InstanceState, i64)) {
        match self {
            Self::Watched(desc) => {
                desc.ingesters.iter().for_each(|(id, entry)| visit(id, entry.state, entry.timestamp))
            }
            Self::Gossiped(value) => {
                value.states_and_heartbeats().for_each(|(id, state, at)| visit(id, state, at))
            }
        }
    }

    /// Like `for_each_entry`, without the tombstones.
    pub(crate) fn for_each_heartbeat(&self, mut visit: impl FnMut(&'a Arc<str>, i64)) {
        self.for_each_entry(|id, state, heartbeat| {
            if state != InstanceState::Left {
                visit(id, heartbeat);
            }
        });
    }

    pub(crate) fn contains(&self, id: &str) -> bool {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).is_some(),
            Self::Gossiped(value) => value.contains(id),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        match self {
            Self::Watched(desc) => desc.ingesters.is_empty(),
            Self::Gossiped(value) => value.states_and_heartbeats().next().is_none(),
        }
    }

    pub(crate) fn ids(&self) -> Vec<&'a Arc<str>> {
        match self {
            Self::Watched(desc) => desc.ingesters.keys().collect(),
            Self::Gossiped(value) => value.states_and_heartbeats().map(|(id, _, _)| id).collect(),
        }
    }
}

/// The processes whose copies of a ring with `entry_count` entries are read in full. Reading all takes
/// quadratic time, so a large cluster is sampled evenly.
pub(crate) fn sample_copies<T>(processes: &[T], entry_count: usize) -> impl Iterator<Item = &T> {
    const MAX_ENTRIES_READ: usize = 1_000;
    const MIN_SAMPLE_SIZE: usize = 4;

    let sample_size = (MAX_ENTRIES_READ / entry_count.max(1)).max(MIN_SAMPLE_SIZE);
    processes.iter().step_by(processes.len().div_ceil(sample_size).max(1))
}

/// The true state of a pod's process.
pub(crate) fn process_state(pod: &Pod) -> ProcessState {
    match (pod.is_up(), pod.paused) {
        (true, true) => ProcessState::Paused,
        (true, false) => ProcessState::Up,
        (false, _) if pod.epoch == 0 => ProcessState::Waiting,
        (false, _) => ProcessState::Down,
    }
}

pub(super) fn message_from_entry(entry: &JournalEntry) -> Option<Message> {
    let from = entry.pod?;
    let (id, to, kind, arrives, bytes) = match entry.what {
        JournalEvent::Packet { id, to, kind, arrives, bytes, .. } => (id, to, kind, arrives, bytes),
        JournalEvent::PushPull { id, to, arrives, bytes, .. } => {
            (id, to, MessageKind::PushPull, arrives, bytes)
        }
        _ => return None,
    };
    Some(Message { id, from, to, kind, sent: entry.at, arrives, bytes })
}

/// Evaluates the heartbeats of entries against one clock.
struct HeartbeatEvaluator {
    now_secs: i64,
    timeout_secs: i64,
    health: HeartbeatHealth,
}

impl HeartbeatEvaluator {
    fn new(now: WallTime, timeout: Duration) -> Self {
        let timeout_secs = i64::try_from(timeout.as_secs()).unwrap_or(i64::MAX).max(1);
        Self { now_secs: now.unix_secs(), timeout_secs, health: HeartbeatHealth::at(now, timeout) }
    }

    /// Returns the displayed state, and the heartbeat's age in eighths of the timeout (at most 8).
    fn evaluate(&self, state: InstanceState, timestamp: i64) -> (Option<DisplayedState>, u8) {
        let age = self.now_secs.saturating_sub(timestamp).max(0);
        let age_in_eighths = (age.saturating_mul(8) / self.timeout_secs).min(8) as u8;
        let displayed_state = match state {
            // `/ring` doesn't show tombstones, so their age never makes them UNHEALTHY.
            InstanceState::Left => DisplayedState::LEFT,
            _ if !self.health.is_recent(timestamp) => DisplayedState::Unhealthy,
            state => DisplayedState::Stated(state),
        };
        (Some(displayed_state), age_in_eighths)
    }
}

/// Measures the run at this instant. The ownership range is passed in, because it rarely changes and the
/// caller caches it.
pub(crate) fn take_sample(simulation: &Simulation, (min_owned, max_owned): (f64, f64)) -> Sample {
    let world = &simulation.world;
    let totals = &world.ledger.tally;
    // Comparing heartbeats takes quadratic time, and they only fall behind after a fault in the network.
    let is_network_fault = |step: &TimedCommand| {
        use Command::{BlockPort, Clog, Cut, LinkLoss, Loss, Partition};
        step.instant() <= world.now
            && matches!(
                step.command,
                Partition { .. }
                    | Cut { .. }
                    | BlockPort { .. }
                    | Loss { .. }
                    | LinkLoss { .. }
                    | Clog { .. }
            )
    };
    let (agreeing, observers) = count_agreeing(simulation, simulation.steps().iter().any(is_network_fault));
    Sample {
        at_nanos: world.now.nanos(),
        agreeing,
        observers,
        messages: MessageKind::ALL.map(|kind| world.traffic.totals_for(kind).messages),
        bytes: MessageKind::ALL.map(|kind| world.traffic.totals_for(kind).bytes),
        pushes_ok: totals.pushes_ok,
        pushes_failed: totals.pushes_failed,
        queries_ok: totals.queries_ok,
        queries_failed: totals.queries_failed,
        least_owned: min_owned,
        most_owned: max_owned,
    }
}

/// Whether every process that has a ring has a correct copy of it.
pub fn all_rings_correct(simulation: &Simulation) -> bool {
    let (agreeing, observers) = count_agreeing(simulation, false);
    agreeing == observers
}

/// Returns how many processes have a correct ring, and how many have a ring at all. With
/// `compares_heartbeats`, a copy is also wrong if it has missed several heartbeats of an instance.
fn count_agreeing(simulation: &Simulation, compares_heartbeats: bool) -> (u32, u32) {
    const MAX_MISSED_HEARTBEATS: i64 = 3;

    let merged_ring = merge_newest_entries(simulation);
    let period = simulation.world.options.lifecycler.heartbeat_period.0;
    let max_lag_secs = MAX_MISSED_HEARTBEATS * period.as_secs().max(1) as i64;
    // Only called for a copy with the same entries as the true ring.
    let lags = |copy: RingCopy<'_>| {
        let mut entries = merged_ring.ingesters.values().filter(|entry| entry.state != InstanceState::Left);
        let mut lags = false;
        copy.for_each_heartbeat(|_, heard| {
            lags |= entries.next().is_some_and(|entry| entry.timestamp - heard > max_lag_secs);
        });
        lags
    };
    let true_view = DescView::new(&merged_ring);
    let live = simulation.pods.iter().filter(|pod| !pod.foreign && !pod.paused);
    let processes = live.filter_map(|pod| pod.process.as_deref());
    let observers = processes.filter(|process| process.ring_slot(RingKind::Ingester).is_some());
    // Most copies share their entries with the previous process's copy, in which case the previous result is
    // reused.
    let mut previous: Option<(&StoredRing, bool)> = None;
    observers.fold((0, 0), |(agreeing, total), process| {
        let agrees = match RingCopy::from_process(process) {
            None => true_view.is_empty(),
            Some(RingCopy::Watched(desc)) => DescView::new(desc).first_difference(true_view).is_none(),
            Some(RingCopy::Gossiped(value)) => {
                let cached =
                    previous.filter(|(other, _)| value.shares_entries(other)).map(|(_, agrees)| agrees);
                let agrees = cached.unwrap_or_else(|| {
                    DescView::from_stored_ring(value).first_difference(true_view).is_none()
                });
                previous = Some((value, agrees));
                agrees
            }
        };
        let agrees = agrees && !(compares_heartbeats && RingCopy::from_process(process).is_some_and(lags));
        (agreeing + u32::from(agrees), total + 1)
    })
}

/// The smallest and largest share of the ring that an instance owns, in percent of an equal share within its zone.
pub(crate) fn ownership_spread(simulation: &Simulation) -> (f64, f64) {
    let Some(desc) = ring_seen_by(simulation, None) else { return (0.0, 0.0) };
    let ring = Ring::new(&desc, RingConfig::default());
    let topology = ring.topology();
    let owned = topology.owned_key_counts();
    let share_percent = |(instance, key_count): (usize, &u64)| {
        let zone_size = topology.instances_per_zone()[topology.zone_of(instance as u32)];
        *key_count as f64 * f64::from(zone_size) / (1_u64 << 32) as f64 * 100.0
    };
    let shares = owned.iter().enumerate().map(share_percent);
    (shares.clone().reduce(f64::min).unwrap_or(0.0), shares.fold(0.0, f64::max))
}
