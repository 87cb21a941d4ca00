//! Takes snapshots of a simulation for the pictures.
//! No single node can see the true state: the newest entry of every instance anywhere, evaluated with a correct
//! clock, and the real state of every process.

use std::sync::Arc;
use std::time::Duration;

use super::series::Sample;
use crate::base::time::WallTime;
use crate::draw::snapshot::{Belief, Message, Node, ProcessState, Snapshot};
use crate::dskit::kv::{Value, View};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::State;
use crate::dskit::ring::{
    Desc, HeartbeatHealth, InstanceDesc, InstanceState, Ring, RingConfig, RingUpdate, ShownState,
};
use crate::sim::{JournalEntry, JournalEvent, MessageKind, Pod, Process, Simulation, World};

/// Takes snapshots. Keeps data between them to be faster.
#[derive(Debug, Default)]
pub struct Observer {
    /// Pods sorted by name; if several have the same name, the newest.
    by_name: Vec<(Arc<str>, u32)>,
    /// The next row of beliefs to update.
    next_row: usize,
    /// The newest entry of every instance when the last snapshot was taken.
    newest: Desc,
}

/// The contents of a snapshot.
#[derive(Debug, Clone, Copy, Default)]
pub struct SnapshotRequest {
    /// The observer; `None` for the true state.
    pub observer: Option<u32>,
    /// How far back messages are included; zero for none.
    pub messages: Duration,
    /// Whether beliefs are included.
    pub beliefs: bool,
}

/// Maximum number of beliefs updated per snapshot. Larger clusters take several snapshots.
const CELLS: usize = 60_000;
/// More messages than this cannot be told apart; only the newest are shown.
const MOST_MESSAGES: usize = 2_000;
/// Of so many pods all messages are shown; of twice as many every second one, and so on. Lost ones are always shown.
const TALKERS: u64 = 100;
/// Messages that take longer are drawn as if they took this long.
const LONGEST_FLIGHT: Duration = Duration::from_secs(3);

impl Observer {
    pub fn observe(&mut self, simulation: &Simulation, wanted: SnapshotRequest, into: &mut Snapshot) {
        let world = &simulation.world;
        if into.now > world.now || into.nodes.len() != simulation.pods.len() {
            self.next_row = 0;
        }
        self.learn_names(&simulation.pods);
        into.now = world.now;
        into.observer = wanted.observer;
        if into.zones != world.zones {
            into.zones.clone_from(&world.zones);
        }
        self.nodes(simulation, wanted.observer, into);
        if wanted.beliefs {
            self.beliefs(simulation, into);
        }
        messages(simulation, wanted.messages, &mut into.messages);
    }

    /// The newest entries anywhere at the instant of the last snapshot, for others that look at the same instant.
    pub fn newest(&self) -> &Desc {
        &self.newest
    }

    fn learn_names(&mut self, pods: &[Pod]) {
        let known = self.by_name.len() == pods.len()
            && self.by_name.iter().all(|(name, pod)| Arc::ptr_eq(name, &pods[*pod as usize].name));
        if !known {
            self.by_name = pods.iter().map(|pod| (Arc::clone(&pod.name), pod.index)).collect();
            self.by_name.sort_by(|(a, i), (b, j)| a.cmp(b).then(i.cmp(j)));
        }
    }

    /// For each entry of a list sorted by ID, the pod with that name.
    fn matched<'a, T>(
        &'a self,
        entries: impl Iterator<Item = (&'a Arc<str>, T)>,
        mut take: impl FnMut(u32, T),
    ) {
        let mut place = 0;
        for (id, entry) in entries {
            while self.by_name.get(place).is_some_and(|(name, _)| name < id) {
                place += 1;
            }
            // If several pods have the same name, the newest comes last.
            while self.by_name.get(place + 1).is_some_and(|(name, _)| name == id) {
                place += 1;
            }
            if let Some((name, pod)) = self.by_name.get(place)
                && name == id
            {
                take(*pod, entry);
            }
        }
    }

    fn nodes(&mut self, simulation: &Simulation, observer: Option<u32>, into: &mut Snapshot) {
        let world = &simulation.world;
        into.nodes.clear();
        into.nodes.extend(simulation.pods.iter().map(|pod| Node {
            name: Arc::clone(&pod.name),
            zone: pod.zone_number,
            group: pod.group,
            process: process_state(pod),
            ready: pod.ready,
            foreign: pod.foreign,
            instance: None,
            member: None,
        }));
        into.beliefs.resize(simulation.pods.len(), simulation.pods.len());
        self.truth(simulation, into.beliefs.truth_mut());
        let mut row = Vec::new();
        let beliefs = match observer.and_then(|pod| simulation.pods.get(pod as usize)) {
            None => into.beliefs.truth(),
            Some(Pod { process: Some(process), .. }) => {
                row.resize(simulation.pods.len(), Belief::default());
                self.row(process, world, &mut row);
                &row
            }
            Some(_) => return,
        };
        for (node, belief) in into.nodes.iter_mut().zip(beliefs) {
            node.instance = belief.instance();
            node.member = belief.member;
        }
    }

    /// The beliefs of one process about all pods.
    fn row(&self, process: &Process, world: &World, row: &mut [Belief]) {
        row.fill(Belief::default());
        let judge = HeartbeatJudge::new(process.wall(world), process.heartbeat_timeout);
        let mut take = |pod: u32, (state, timestamp)| {
            let belief = &mut row[pod as usize];
            (belief.ring, belief.age) = judge.evaluate(state, timestamp);
        };
        match RingCopy::of(process) {
            Some(RingCopy::Watched(desc)) => {
                let entries = desc.ingesters.iter();
                self.matched(entries.map(|(id, entry)| (id, (entry.state, entry.timestamp))), &mut take);
            }
            Some(RingCopy::Gossiped(value)) => {
                let entries = value.heartbeats();
                self.matched(entries.map(|(id, state, seconds)| (id, (state, seconds))), &mut take);
            }
            None => {}
        }
        let Some(swim) = &process.swim else { return };
        for member in swim.members() {
            let Some((pod, _)) = world.pod_of_name(member.name) else { continue };
            let belief = &mut row[pod as usize].member;
            // A pod may have had other names before. A living one counts first.
            *belief = belief.map_or(Some(member.state), |known| Some(known.min(member.state)));
        }
    }

    /// The true state.
    fn truth(&mut self, simulation: &Simulation, truth: &mut [Belief]) {
        self.newest = newest(simulation);
        let world = &simulation.world;
        let timeout = world.options.lifecycler.heartbeat_timeout.0;
        let judge = HeartbeatJudge::new(world.clock(0).at(world.now), timeout);
        truth.fill(Belief::default());
        self.matched(self.newest.ingesters.iter(), |pod, entry| {
            let belief = &mut truth[pod as usize];
            (belief.ring, belief.age) = judge.evaluate(entry.state, entry.timestamp);
        });
        for (pod, belief) in simulation.pods.iter().zip(truth) {
            belief.member = match &pod.process {
                Some(process) => process.swim.is_some().then_some(State::Alive),
                None => (pod.epoch > 0).then_some(State::Dead),
            };
        }
    }

    fn beliefs(&mut self, simulation: &Simulation, into: &mut Snapshot) {
        let pods = &simulation.pods;
        let rows = (CELLS / pods.len().max(1)).clamp(1, pods.len().max(1));
        for _ in 0..rows.min(pods.len()) {
            let place = self.next_row % pods.len();
            self.next_row = place + 1;
            match &pods[place].process {
                Some(process) if !pods[place].foreign => {
                    self.row(process, &simulation.world, into.beliefs.row_mut(place as u32));
                }
                _ => into.beliefs.silence(place as u32),
            }
        }
    }
}

/// Fills in the messages of so long ago and since, by the time they were sent.
pub fn messages(simulation: &Simulation, window: Duration, into: &mut Vec<Message>) {
    into.clear();
    if window == Duration::ZERO {
        return;
    }
    let now = simulation.world.now;
    let since = now.before(window.max(LONGEST_FLIGHT));
    let every = (simulation.pods.len() as u64 / TALKERS).max(1);
    let shown = |message: &Message| {
        let flight = message.arrives.map_or(window, |at| at.since(message.sent)).max(window);
        let is_one = message.arrives.is_none() || message.id.is_multiple_of(every);
        is_one && now.since(message.sent) <= flight
    };
    let entries = simulation.world.journal.entries().rev().take_while(|entry| entry.at >= since);
    for entry in entries {
        let Some(message) = message(entry).filter(shown) else { continue };
        into.push(message);
        if into.len() == MOST_MESSAGES {
            break;
        }
    }
    into.reverse();
}

/// The ingesters' ring as an observer's client sees it, or for the true state the newest entries anywhere. `None` if
/// there is no ring yet.
pub fn ring_of(simulation: &Simulation, observer: Option<u32>) -> Option<Desc> {
    match observer {
        None => whole_ring(&newest(simulation)),
        Some(pod) => {
            let desc = simulation.pods.get(pod as usize)?.process.as_ref()?.desc(RingKind::Ingester)?;
            Some(View::new(desc).to_desc())
        }
    }
}

/// The ring of the newest entries, without tombstones.
fn whole_ring(newest: &Desc) -> Option<Desc> {
    (!newest.ingesters.is_empty()).then(|| View::new(newest).to_desc())
}

/// Updates a ring for look-ups to the state that an observer sees. Returns whether its members have changed; only
/// then is it rebuilt.
pub fn refresh_ring(simulation: &Simulation, observer: Option<u32>, ring: &mut Option<Ring>) -> bool {
    refresh_to(simulation, observer, ring_of(simulation, observer), ring)
}

/// The same where the newest entries are known already, see [`Observer::newest`].
pub(crate) fn refresh_ring_from(
    newest: &Desc,
    simulation: &Simulation,
    observer: Option<u32>,
    ring: &mut Option<Ring>,
) -> bool {
    let seen = if observer.is_none() { whole_ring(newest) } else { ring_of(simulation, observer) };
    refresh_to(simulation, observer, seen, ring)
}

fn refresh_to(
    simulation: &Simulation,
    observer: Option<u32>,
    seen: Option<Desc>,
    ring: &mut Option<Ring>,
) -> bool {
    let options = &simulation.world.options;
    let process = observer.and_then(|pod| simulation.pods.get(pod as usize)?.process.as_ref());
    let timeout = options.lifecycler.heartbeat_timeout.0;
    let config = RingConfig {
        replication_factor: options.replication_factor,
        zone_awareness_enabled: process
            .map_or(options.zone_awareness_enabled, |process| process.zone_awareness_enabled),
        heartbeat_timeout: process.map_or(timeout, |process| process.heartbeat_timeout),
        ..RingConfig::default()
    };
    match (seen, ring) {
        (None, ring) => ring.take().is_some(),
        (Some(desc), Some(ring)) if *ring.config() == config => ring.update(&desc) == RingUpdate::Different,
        (Some(desc), ring) => {
            *ring = Some(Ring::new(&desc, config));
            true
        }
    }
}

/// Updates the ring in the same way, and returns the observer's clock.
pub fn look_at_ring(simulation: &Simulation, observer: Option<u32>, ring: &mut Option<Ring>) -> WallTime {
    refresh_ring(simulation, observer, ring);
    clock_of(simulation, observer)
}

/// The same where the newest entries are known already, see [`Observer::newest`].
pub fn look_at_ring_from(
    newest: &Desc,
    simulation: &Simulation,
    observer: Option<u32>,
    ring: &mut Option<Ring>,
) -> WallTime {
    refresh_ring_from(newest, simulation, observer, ring);
    clock_of(simulation, observer)
}

/// The clock that an observer evaluates heartbeats with; the true time if the pod does not exist, or not yet.
pub fn clock_of(simulation: &Simulation, observer: Option<u32>) -> WallTime {
    let observer = observer.and_then(|pod| simulation.pods.get(pod as usize));
    let offset = observer.map_or(0, |pod| pod.clock_offset);
    simulation.world.clock(offset).at(simulation.world.now)
}

/// The newest entry of every instance, by ID: its own, unless its process is gone. IDs without a pod come from the
/// first process that knows them.
fn newest(simulation: &Simulation) -> Desc {
    let live = || {
        let pods = simulation.pods.iter().filter(|pod| !pod.foreign);
        pods.filter_map(|pod| Some((&pod.name, RingCopy::of(pod.process.as_deref()?)?)))
    };
    let mut found: Desc =
        live().filter_map(|(name, copy)| Some((Arc::clone(name), copy.entry(name)?))).collect();
    let pods = simulation.pods.iter().filter(|pod| !pod.foreign && pod.epoch > 0).map(|pod| &pod.name);
    let others = live().next().into_iter().flat_map(|(_, copy)| copy.ids());
    for id in pods.chain(others) {
        if found.ingesters.contains_key(id) {
            continue;
        }
        let entries = live().filter_map(|(_, copy)| copy.entry(id));
        if let Some(entry) = entries.max_by_key(InstanceDesc::precedence) {
            found.ingesters.insert(Arc::clone(id), entry);
        }
    }
    found
}

/// A process's copy of the ingesters' ring.
pub(crate) enum RingCopy<'a> {
    /// Received from a central store.
    Watched(&'a Desc),
    Gossiped(&'a Value),
}

impl<'a> RingCopy<'a> {
    pub(crate) fn of(process: &'a Process) -> Option<Self> {
        let slot = process.slot(RingKind::Ingester)?;
        match &slot.watched {
            Some(desc) => Some(Self::Watched(desc)),
            None => process.kv.store.get(slot.key).map(Self::Gossiped),
        }
    }

    fn entry(&self, id: &str) -> Option<InstanceDesc> {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).cloned(),
            Self::Gossiped(value) => value.entry(id),
        }
    }

    /// The latest heartbeat of an instance that it knows, in Unix seconds.
    pub(crate) fn heartbeat(&self, id: &str) -> Option<i64> {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).map(|entry| entry.timestamp),
            Self::Gossiped(value) => value.heartbeat(id),
        }
    }

    /// Whether an instance is in it.
    pub(crate) fn has(&self, id: &str) -> bool {
        match self {
            Self::Watched(desc) => desc.ingesters.get(id).is_some(),
            Self::Gossiped(value) => value.has(id),
        }
    }

    /// Whether it is empty.
    pub(crate) fn is_empty(&self) -> bool {
        match self {
            Self::Watched(desc) => desc.ingesters.is_empty(),
            Self::Gossiped(value) => value.heartbeats().next().is_none(),
        }
    }

    /// The IDs of its entries.
    pub(crate) fn ids(&self) -> Vec<&'a Arc<str>> {
        match self {
            Self::Watched(desc) => desc.ingesters.keys().collect(),
            Self::Gossiped(value) => value.heartbeats().map(|(id, _, _)| id).collect(),
        }
    }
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

fn message(entry: &JournalEntry) -> Option<Message> {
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

/// Evaluates entries with one clock.
struct HeartbeatJudge {
    now_secs: i64,
    timeout_secs: i64,
    health: HeartbeatHealth,
}

impl HeartbeatJudge {
    fn new(now: WallTime, timeout: Duration) -> Self {
        let timeout_secs = i64::try_from(timeout.as_secs()).unwrap_or(i64::MAX).max(1);
        Self { now_secs: now.unix_secs(), timeout_secs, health: HeartbeatHealth::at(now, timeout) }
    }

    fn evaluate(&self, state: InstanceState, timestamp: i64) -> (Option<ShownState>, u8) {
        let age = self.now_secs.saturating_sub(timestamp).max(0);
        let eighths = (age.saturating_mul(8) / self.timeout_secs).min(8) as u8;
        let shown = match state {
            // No page shows a tombstone, so that it is none the worse for its age.
            InstanceState::Left => ShownState::LEFT,
            _ if !self.health.covers(timestamp) => ShownState::Unhealthy,
            state => ShownState::Stated(state),
        };
        (Some(shown), eighths)
    }
}

/// The run at this instant in numbers. Ownership rarely changes and is passed in.
pub fn sample(simulation: &Simulation, (least_owned, most_owned): (f64, f64)) -> Sample {
    let world = &simulation.world;
    let tally = &world.ledger.tally;
    let (agreeing, observers) = agreement(simulation);
    Sample {
        at_nanos: world.now.nanos(),
        agreeing,
        observers,
        messages: MessageKind::ALL.map(|kind| world.traffic.of(kind).messages),
        bytes: MessageKind::ALL.map(|kind| world.traffic.of(kind).bytes),
        pushes_ok: tally.pushes_ok,
        pushes_failed: tally.pushes_failed,
        queries_ok: tally.queries_ok,
        queries_failed: tally.queries_failed,
        least_owned,
        most_owned,
    }
}

/// Whether every process that has a ring shows it as it is.
pub fn all_agree(simulation: &Simulation) -> bool {
    let (agreeing, observers) = agreement(simulation);
    agreeing == observers
}

/// How many processes show the true ring, and how many have a ring at all.
fn agreement(simulation: &Simulation) -> (u32, u32) {
    let truth = newest(simulation);
    let truth = View::new(&truth);
    let live = simulation.pods.iter().filter(|pod| !pod.foreign && !pod.paused);
    let processes = live.filter_map(|pod| pod.process.as_deref());
    let observers = processes.filter(|process| process.slot(RingKind::Ingester).is_some());
    // Most copies share their entries, and so the answer.
    let mut last: Option<(&Value, bool)> = None;
    observers.fold((0, 0), |(agreeing, all), process| {
        let agrees = match RingCopy::of(process) {
            None => truth.is_empty(),
            Some(RingCopy::Watched(desc)) => View::new(desc).first_difference(truth).is_none(),
            Some(RingCopy::Gossiped(value)) => {
                let known = last.filter(|(other, _)| value.shares_entries(other)).map(|(_, agrees)| agrees);
                let agrees = known.unwrap_or_else(|| View::of(value).first_difference(truth).is_none());
                last = Some((value, agrees));
                agrees
            }
        };
        (agreeing + u32::from(agrees), all + 1)
    })
}

/// The smallest and largest share of the ring that an instance owns, in percent of an equal share within its zone.
pub fn ownership_spread(simulation: &Simulation) -> (f64, f64) {
    let Some(desc) = ring_of(simulation, None) else { return (0.0, 0.0) };
    let ring = Ring::new(&desc, RingConfig::default());
    let topology = ring.topology();
    let owned = topology.owned_keys();
    let share = |(instance, keys): (usize, &u64)| {
        let alike = topology.instances_per_zone()[topology.zone_of(instance as u32)];
        *keys as f64 * f64::from(alike) / (1_u64 << 32) as f64 * 100.0
    };
    let shares = Vec::from_iter(owned.iter().enumerate().map(share));
    match shares.is_empty() {
        true => (0.0, 0.0),
        false => {
            (shares.iter().copied().fold(f64::MAX, f64::min), shares.iter().copied().fold(0.0, f64::max))
        }
    }
}
