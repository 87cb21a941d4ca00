//! Keeps the ledger's histories up to date while a simulation runs.

use std::sync::Arc;
use std::time::Duration;

use super::routes::{Member, Route};
use super::storage::StorageEvent;
use super::timing::{SECOND, nanos, nanos_at};
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, Operation};
use crate::sim::clients::requests::QUERY_TIMEOUT;
use crate::sim::network::dns::{HostPort, address_with_port};
use crate::sim::{Options, Pod, Process, ServiceState, Simulation, Target, World};

/// Reading the ring of every process each second would take longer than simulating a large cluster.
const MAX_VIEWPOINTS: usize = 8;
/// In a cluster that starts from nothing, clients wait this long for the first ingester to be ready.
const MAX_CLIENT_WAIT: Duration = Duration::from_secs(60);
const COMPACTION_SECS: u64 = 60;
/// Longer than an ingester answers for the chunks on its disk.
const STORED_SECS: i64 = 3 * 3600;

/// Who sends a kind of request to the ingesters, and which of those serve it.
pub(super) struct RequestPath {
    has_sender: fn(Target) -> bool,
    sends: fn(&Process) -> bool,
    serves: fn(&Process) -> bool,
    operation: Operation,
    /// How long a sender waits for a slow ingester.
    timeout: fn(&Options) -> Duration,
}

const WRITE_PATH: RequestPath = RequestPath {
    has_sender: Target::has_distributor,
    sends: Process::accepts_pushes,
    serves: Process::takes_lines,
    operation: Operation::WRITE_NO_EXTEND,
    timeout: |options| options.workload.push_timeout.0,
};

/// Loki doesn't wait for the end of a replay before it takes a push.
pub(super) const REPLAY_PATH: RequestPath = RequestPath {
    serves: |process| process.takes_lines() || process.ingester_state() == Some(ServiceState::Starting),
    ..WRITE_PATH
};

pub(super) const READ_PATH: RequestPath = RequestPath {
    has_sender: Target::has_querier,
    sends: Process::accepts_queries,
    serves: Process::serves_ingester_queries,
    operation: Operation::READ,
    timeout: |_| QUERY_TIMEOUT,
};

impl Simulation {
    /// Gives a settled cluster the lines that it wouldn't have flushed yet, and those on its disks.
    pub(crate) fn add_initial_lines(&mut self) {
        for process in self.pods.iter().filter_map(|pod| pod.process.as_deref()) {
            self.world.ledger.start_before_run(process.pod, -nanos(process.prior_uptime));
        }
        if self.pods.iter().any(Pod::is_up) {
            let routes = self.routes(&WRITE_PATH, Instant::START);
            let settings = &self.world.settings;
            let stored_secs =
                if settings.stored_logs && !settings.chunks.is_shared() { STORED_SECS } else { 0 };
            let ledger = &mut self.world.ledger;
            ledger.routes.record(-ledger.timing.flush_after / SECOND - stored_secs, routes);
        }
    }

    /// Moves the histories of all lines into the past, as if the cluster had stayed as it is for this long.
    pub fn age_lines(&mut self, seconds: u64) {
        let skipped = Duration::from_secs(self.world.ledger.age(seconds));
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            process.prior_uptime += skipped;
        }
        self.compact_ledger(self.now());
    }

    /// Runs before the first event of each second.
    #[inline(never)]
    pub(crate) fn update_ledger(&mut self, event_at: Instant) {
        self.sample_routes();
        self.disturb_replays(event_at);
        let second = event_at.since(Instant::START).as_secs();
        let next_sample_at = Instant::START + Duration::from_secs(second + 1);
        let sampled_at = std::mem::replace(&mut self.world.ledger.routes.next_sample_at, next_sample_at);
        if sampled_at.since(Instant::START).as_secs().next_multiple_of(COMPACTION_SECS) <= second {
            self.compact_ledger(event_at);
        }
    }

    /// Records where lines go from the first whole second after the latest event. Repeating it changes nothing.
    pub(crate) fn sample_routes(&mut self) {
        let at = self.world.ledger.routes.next_sample_at;
        let have_clients_begun = self.world.ledger.routes.first_second().is_some()
            || self.executed_command_count > 0
            || at >= Instant::START + MAX_CLIENT_WAIT
            || self.pods.iter().any(|pod| pod.is_ingester() && self.is_ready(pod.index));
        if have_clients_begun {
            let routes = if self.lacks_gateway() { Vec::new() } else { self.routes(&WRITE_PATH, at) };
            self.world.ledger.routes.record(nanos_at(at) / SECOND, routes);
        }
    }

    fn compact_ledger(&mut self, now: Instant) {
        let processes = self.pods.iter().filter_map(|pod| pod.process.as_deref());
        let pushes = processes.flat_map(|process| &process.requests.pushes);
        self.world.ledger.compact(pushes.flat_map(|push| &push.records).copied().collect(), now);
        for process in self.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
            if process.requests.in_memory_count > 0 {
                process.requests.in_memory_count = self.world.ledger.unflushed_count(process.pod, now);
            }
        }
    }

    /// The processes that send this kind of request. If the cluster has no pods for that, its ingesters stand in.
    pub(super) fn senders(&self, path: &RequestPath) -> Vec<&Process> {
        let has_senders = self.has_group(path.has_sender);
        let pods = self.pods.iter().filter(|pod| !pod.foreign && !pod.paused);
        let pods = pods.filter(|pod| !has_senders || (path.has_sender)(pod.target));
        // Saved runs without a supervisor also count the pods that their Service doesn't list.
        let pods = pods.filter(|pod| self.world.settings.supervisor.is_none() || self.gets_requests(pod));
        let sends = if has_senders { path.sends } else { path.serves };
        pods.filter_map(|pod| pod.process.as_deref()).filter(|process| sends(process)).collect()
    }

    /// The distinct routes of the senders.
    pub(super) fn routes(&self, path: &RequestPath, at: Instant) -> Vec<Route> {
        let timeout = (path.timeout)(&self.world.options);
        let is_serving = |pod: &Pod| {
            let is_in_time = !pod.paused && self.world.faults.delay(pod.index) < timeout;
            is_in_time && pod.process.as_deref().is_some_and(path.serves)
        };
        let serving: Vec<_> = self.pods.iter().map(is_serving).collect();
        let network = &self.world.network;
        let has_faults = !network.is_healthy();
        let mut routes: Vec<Route> = Vec::new();
        for sender in self.viewpoints(self.senders(path), at) {
            let members = sender.members(routes.iter().chain(self.world.ledger.routes.latest()));
            let health = sender.health_at(at, &self.world);
            let pods = sender.ring_entries().zip(&*members).map(|((_, entry, heartbeat), member)| {
                let pod = self.world.host_at(address_with_port(member.ip?, None))?;
                let is_asked = path.operation.is_healthy(entry.state) && health.is_recent(heartbeat);
                let is_connected =
                    !has_faults || network.can_reach(sender.pod, pod) && network.can_reach(pod, sender.pod);
                (is_asked && is_connected && *serving.get(pod as usize)?).then_some(pod)
            });
            let route = Route {
                replication_factor: sender.replication_factor,
                is_zone_aware: sender.zone_awareness_enabled,
                pods: pods.collect(),
                members,
            };
            if !routes.contains(&route) {
                routes.push(route);
            }
        }
        routes
    }

    /// All senders if they are few, and otherwise one of each kind that has a reason to route differently.
    fn viewpoints<'a>(&self, senders: Vec<&'a Process>, at: Instant) -> Vec<&'a Process> {
        if senders.len() <= MAX_VIEWPOINTS {
            return senders;
        }
        let network = &self.world.network;
        let mut cut_counts = vec![0; self.pods.len()];
        for pod in network.cuts().flat_map(<[u32; 2]>::from).chain(network.hosts_with_blocked_port()) {
            cut_counts[pod as usize] += 1;
        }
        let mut kinds: Vec<(&Process, _)> = Vec::new();
        for sender in senders {
            let settings =
                (sender.replication_factor, sender.zone_awareness_enabled, sender.heartbeat_timeout);
            // Processes that don't gossip with each other disagree even about the first entry.
            let health = sender.health_at(at, &self.world);
            let first_entry =
                sender.ring_entries().next().map(|(id, _, heartbeat)| (id, health.is_recent(heartbeat)));
            let kind = (settings, sender.clock_offset, cut_counts[sender.pod as usize], first_entry);
            if !kinds
                .iter()
                .any(|(other, known)| *known == kind && network.in_same_partition(other.pod, sender.pod))
            {
                kinds.push((sender, kind));
            }
            if kinds.len() == MAX_VIEWPOINTS {
                break;
            }
        }
        kinds.into_iter().map(|(sender, _)| sender).collect()
    }
}

impl Process {
    pub(crate) fn replay_wal(&mut self, pod: &mut Pod, world: &mut World) {
        world.record_storage(self.pod, StorageEvent::Replayed);
        pod.has_wal_files = true;
        self.requests.in_memory_count = std::mem::take(&mut pod.wal_count);
    }

    pub(crate) fn drop_memory(&mut self, pod: &mut Pod, world: &mut World) {
        let keeps_wal = world.options.ingester.wal;
        world.record_storage(self.pod, StorageEvent::MemoryDropped { keeps_wal });
        self.requests.in_memory_count = 0;
        pod.wal_count = world.ledger.unflushed_count(self.pod, world.now);
    }

    fn health_at(&self, at: Instant, world: &World) -> HeartbeatHealth {
        HeartbeatHealth::at(world.clock(self.clock_offset).wall_time_at(at), self.heartbeat_timeout)
    }

    fn ring_entries(&self) -> impl Iterator<Item = (&Arc<str>, &InstanceDesc, i64)> {
        self.ring_view(RingKind::Ingester).into_iter().flat_map(|view| view.iter_with_heartbeats())
    }

    /// The members of this process's ring, which share all that they can with `known` routes.
    fn members<'a>(&self, known: impl Iterator<Item = &'a Route> + Clone) -> Arc<[Arc<Member>]> {
        for route in known.clone() {
            let mut members = route.members.iter();
            let has_all = self
                .ring_entries()
                .all(|(id, entry, _)| members.next().is_some_and(|member| member.matches(id, entry)));
            if has_all && members.next().is_none() {
                return Arc::clone(&route.members);
            }
        }
        let members = self.ring_entries().map(|(id, entry, _)| {
            let mut namesakes = known.clone().filter_map(|route| {
                route.members.get(route.members.partition_point(|member| member.id < *id))
            });
            let unchanged = namesakes.find(|member| member.matches(id, entry));
            unchanged.cloned().unwrap_or_else(|| Arc::new(Member::new(id, entry)))
        });
        members.collect()
    }
}

impl Member {
    fn new(id: &Arc<str>, entry: &InstanceDesc) -> Self {
        Self {
            id: Arc::clone(id),
            addr: Arc::clone(&entry.addr),
            ip: HostPort::parse(&entry.addr).ip(),
            zone: Arc::clone(&entry.zone),
            tokens: entry.tokens.clone(),
        }
    }

    fn matches(&self, id: &Arc<str>, entry: &InstanceDesc) -> bool {
        let is_same = |a: &Arc<str>, b: &Arc<str>| Arc::ptr_eq(a, b) || a == b;
        is_same(&self.id, id)
            && is_same(&self.addr, &entry.addr)
            && is_same(&self.zone, &entry.zone)
            && (self.tokens.shares_storage(&entry.tokens) || self.tokens == entry.tokens)
    }
}
