//! `World`: the state that all pods of a simulation share, and `Host`, a pod's machine.

mod faults;
pub(super) mod recorder;

use std::sync::Arc;
use std::time::Duration;

use faults::Faults;
use recorder::{Recorder, Step};

use super::events::event::{Event, EventKind, PacketArrival, WORLD_POD_INDEX};
use super::events::heartbeat_trace::GossipPayload;
use super::events::journal::{JournalEvent, TracedHeartbeat};
use super::lines::storage::StorageEvent;
use super::network::addresses::AddressTable;
use super::network::{DialFailure, DialTiming};
use super::process::token_claims::TokenClaims;
use super::{
    CentralStore, Dns, HeartbeatDelivery, Journal, Ledger, Network, Options, Scheduler, StoreKind, Traffic,
};
use crate::base::logfmt::LogLine;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{ContestedTokens, Key, MemberlistKv, MessageRegistry, ProcessClock};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::{Address, Config, NodeName, NodeOutput};
use crate::sim::RunSettings;

/// The state that all pods share: time, the event queue, randomness, the network and accounting.
#[derive(Debug, Clone)]
pub struct World {
    pub options: Arc<Options>,
    pub(crate) settings: RunSettings,
    /// The seed of all random streams.
    pub seed: u64,
    pub now: Instant,
    pub scheduler: Scheduler<Event>,
    pub network: Network,
    pub dns: Dns,
    pub central: CentralStore,
    pub(crate) faults: Faults,
    pub journal: Journal,
    /// The pods' machines, by pod index.
    pub hosts: Vec<Host>,
    /// Accounts for all pushes and queries.
    pub ledger: Ledger,
    /// Counts all traffic between memberlist nodes.
    pub traffic: Traffic,
    /// The registry of the ring updates that are being gossiped.
    pub updates: Box<MessageRegistry>,
    /// Whether the journal records every packet and full state exchange. This has no effect on the run.
    pub watch_packets: bool,
    /// The traced heartbeat, whose messages the journal marks. The UI sets it, and it has no effect on the
    /// run.
    pub followed: Option<TracedHeartbeat>,
    /// The deliveries of the traced heartbeat, in chronological order.
    pub news: Vec<HeartbeatDelivery>,
    /// The memberlist node names, indexed by `NodeName`.
    pub names: Vec<Arc<str>>,
    /// The zone names, by index. The first is the empty zone.
    pub zones: Vec<Arc<str>>,
    /// The enabled rings, in the order of their keys.
    pub rings: Arc<[RingKind]>,
    pub(super) buffers: PacketBuffers,
    /// Only present while a trace is recorded.
    pub(super) recorder: Option<Box<Recorder>>,
    /// For each ring, the tokens that more than one instance has claimed.
    pub contested: ContestedTokens,
    token_claims: Arc<TokenClaims>,
    /// The distinct memberlist configurations, for sharing between nodes.
    memberlist_configs: Vec<Arc<Config>>,
    hosts_by_ip: AddressTable,
    /// The pod and epoch that own each node name.
    name_owners: Vec<(u32, u32)>,
    fingerprint: u64,
}

/// Buffers that are reused for every packet. A clone of the world starts with empty ones.
#[derive(Default)]
pub(super) struct PacketBuffers {
    /// An empty vector for memberlist's outputs.
    pub(super) outputs: Vec<NodeOutput<MemberlistKv>>,
    /// A pool of boxes from packets that have already arrived, for reuse.
    #[expect(clippy::vec_box, reason = "the boxes are what is used again")]
    pub(super) arrival_boxes: Vec<Box<PacketArrival>>,
}

impl Clone for PacketBuffers {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl std::fmt::Debug for PacketBuffers {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Outbox")
    }
}

/// The externally visible state of a pod's machine.
#[derive(Debug, Clone)]
pub struct Host {
    pub ip: u32,
    /// The epoch of the running process, or 0 if there is none.
    pub epoch: u32,
    /// Whether memberlist is listening.
    pub gossips: bool,
    /// The IP that memberlist is bound to, if that is not the machine's own.
    pub listens: Option<u32>,
    /// Whether the process's gRPC port accepts connections.
    pub serves: bool,
    /// Whether the machine silently drops all packets.
    pub dark: bool,
    /// The memberlist cluster label.
    pub label: Arc<str>,
}

impl World {
    /// Carries over the UI's settings (`watch_packets` and the traced heartbeat) from `previous` after a jump
    /// in time.
    pub(super) fn copy_tracing_settings(&mut self, previous: &Self) {
        self.watch_packets = previous.watch_packets;
        let trace_id = |world: &Self| {
            world
                .followed
                .as_ref()
                .map(|heartbeat| (heartbeat.key, Arc::clone(&heartbeat.id), heartbeat.after))
        };
        // A checkpoint that traced the same heartbeat already knows how far it had spread.
        if trace_id(self) == trace_id(previous) {
            return;
        }
        self.followed.clone_from(&previous.followed);
        self.news.clone_from(&previous.news);
        if let Some(heartbeat) = &mut self.followed {
            heartbeat.sent = heartbeat.sent.filter(|sent_at| *sent_at <= self.now);
        }
        self.news.retain(|delivery| delivery.heard <= self.now);
    }

    /// Whether an outgoing payload contains the traced heartbeat. Records the time of the first one that
    /// does.
    pub(super) fn trace_send(&mut self, payload: GossipPayload<'_>) -> bool {
        let Some(heartbeat) = &mut self.followed else { return false };
        let carries_heartbeat = payload.contains(heartbeat, &self.updates);
        if carries_heartbeat {
            heartbeat.sent.get_or_insert(self.now);
        }
        carries_heartbeat
    }

    /// Creates a world without pods.
    pub fn new(options: Arc<Options>, seed: u64, rings: Arc<[RingKind]>) -> Self {
        Self {
            settings: RunSettings::default(),
            seed,
            now: Instant::START,
            scheduler: Scheduler::new(),
            network: Network::new(&options.network, seed),
            dns: Dns::new(&options.dns),
            central: CentralStore::default(),
            faults: Faults::default(),
            journal: Journal::new(options.journal),
            hosts: Vec::new(),
            ledger: Ledger::default(),
            traffic: Traffic::default(),
            updates: Box::new(MessageRegistry::new_shared()),
            watch_packets: options.journal_packets,
            followed: None,
            news: Vec::new(),
            names: Vec::new(),
            zones: vec!["".into()],
            rings,
            buffers: PacketBuffers::default(),
            recorder: None,
            contested: ContestedTokens::default(),
            token_claims: Arc::default(),
            memberlist_configs: Vec::new(),
            hosts_by_ip: AddressTable::default(),
            name_owners: Vec::new(),
            fingerprint: seed,
            options,
        }
    }

    /// Adds a machine at `ip`, and returns its index.
    pub fn add_host(&mut self, ip: u32, zone: u16) -> u32 {
        let index = self.hosts.len() as u32;
        let label = self.options.memberlist.cluster_label.as_str();
        // Share the label, so that the comparison for each packet is a pointer check.
        let host_with_same_label = self.hosts.last().filter(|host| *host.label == *label);
        let label = host_with_same_label.map_or_else(|| label.into(), |host| Arc::clone(&host.label));
        self.hosts.push(Host {
            ip,
            epoch: 0,
            gossips: false,
            listens: None,
            serves: false,
            dark: false,
            label,
        });
        self.hosts_by_ip.insert(ip, index);
        self.network.add_host(zone);
        self.ledger.add_pod();
        if self.faults.do_flushes_fail() {
            self.record_storage(index, StorageEvent::ObjectStoreFailed);
        }
        index
    }

    /// Gives a machine a new address. The old one becomes free, unless another machine has taken it.
    pub(crate) fn move_host(&mut self, host: u32, ip: u32) {
        let old_ip = std::mem::replace(&mut self.hosts[host as usize].ip, ip);
        if self.hosts_by_ip.get(old_ip) == Some(host) {
            self.hosts_by_ip.remove(old_ip);
        }
        self.hosts_by_ip.insert(ip, host);
    }

    /// Marks memberlist as listening on a machine, at `bind_ip` if given and otherwise at the machine's own
    /// address.
    pub(super) fn listen(&mut self, host: u32, bind_ip: Option<u32>) {
        let machine = &mut self.hosts[host as usize];
        machine.gossips = true;
        machine.listens = bind_ip.filter(|ip| *ip != machine.ip);
        if let Some(ip) = machine.listens
            && self.hosts_by_ip.get(ip).is_none()
        {
            self.hosts_by_ip.insert(ip, host);
        }
    }

    /// Whether memberlist on `host` can be reached at `address`.
    #[inline]
    pub(crate) fn listens_at(&self, host: u32, address: Address) -> bool {
        let machine = &self.hosts[host as usize];
        machine.gossips && machine.listens.unwrap_or(machine.ip) == address.ip
    }

    /// Dials memberlist at an address. Returns the index of the machine at that address, if there is one, and
    /// the result.
    #[inline]
    pub(super) fn dial(
        &mut self,
        from: u32,
        to: Address,
        timeout_nanos: u64,
    ) -> (Option<u32>, Result<DialTiming, DialFailure>) {
        let Some(host) = self.host_at(to) else {
            // No machine has this address. Loopback refuses the connection, and any other address doesn't
            // respond.
            return (
                None,
                Err(if to.ip >> 24 == 127 { DialFailure::Refused(0) } else { DialFailure::NoResponse }),
            );
        };
        let result = match self.network.dial_nanos(from, host, true, timeout_nanos) {
            Some(_) if self.hosts.as_slice()[host as usize].dark => Err(DialFailure::NoResponse),
            Some(timing) if self.listens_at(host, to) => Ok(timing),
            Some(timing) => Err(DialFailure::Refused(timing.connected_after)),
            None => Err(DialFailure::NoResponse),
        };
        (Some(host), result)
    }

    /// The machine at an address.
    #[inline]
    pub(crate) fn host_at(&self, address: Address) -> Option<u32> {
        self.hosts_by_ip.get(address.ip)
    }

    /// Whether the rings are stored in a central store that is down.
    pub fn is_store_down(&self) -> bool {
        matches!(self.options.store, StoreKind::Consul | StoreKind::Etcd) && self.central.is_down()
    }

    /// Whether any machine has this address.
    pub fn is_ip_taken(&self, ip: u32) -> bool {
        self.hosts_by_ip.get(ip).is_some()
    }

    /// Whether a process runs at an address.
    pub(crate) fn is_up_at(&self, ip: u32) -> bool {
        self.hosts_by_ip.get(ip).is_some_and(|host| self.hosts[host as usize].epoch > 0)
    }

    /// Schedules an event for a process.
    #[inline]
    pub fn schedule(&mut self, at: Instant, pod: u32, epoch: u32, kind: EventKind) {
        self.scheduler.schedule(at, Event { pod, epoch, what: kind });
    }

    /// Has waiting requests, disks and flushes checked in a second. A run in which nothing is wrong with them has
    /// no such events.
    pub(super) fn schedule_fault_check(&mut self) {
        if !std::mem::replace(&mut self.faults.is_check_scheduled, true) {
            self.schedule(self.now + Duration::from_secs(1), WORLD_POD_INDEX, 0, EventKind::Probe);
        }
    }

    /// Interns a memberlist configuration. Every gossip round reads it, so nodes with equal configurations
    /// share one.
    pub(super) fn intern_memberlist_config(&mut self, config: Config) -> Arc<Config> {
        let existing = self.memberlist_configs.iter().find(|existing| ***existing == config).cloned();
        existing.unwrap_or_else(|| {
            let config = Arc::new(config);
            self.memberlist_configs.push(Arc::clone(&config));
            config
        })
    }

    /// Registers a memberlist node name for a pod's process, and returns the interned name.
    pub(super) fn register_node_name(&mut self, name: &str, pod: u32, epoch: u32) -> NodeName {
        let existing = self.names.iter().position(|existing| **existing == *name);
        let index = existing.unwrap_or_else(|| {
            self.names.push(name.into());
            self.name_owners.push((pod, epoch));
            self.names.len() - 1
        });
        self.name_owners[index] = (pod, epoch);
        NodeName(index as u32)
    }

    /// The pod and epoch that own a node name. If several have used the name, the newest wins.
    pub fn owner_of_node_name(&self, name: NodeName) -> Option<(u32, u32)> {
        self.name_owners.get(name.0 as usize).copied()
    }

    /// Like `owner_of_node_name`, for a node name given as text.
    pub fn owner_of_member_name(&self, member_name: &str) -> Option<(u32, u32)> {
        let index = self.names.iter().position(|existing| **existing == *member_name)?;
        self.name_owners.get(index).copied()
    }

    /// The index of a zone, which is added if it is new.
    pub(crate) fn intern_zone(&mut self, zone_name: &str) -> u16 {
        let existing = self.zones.iter().position(|existing| **existing == *zone_name);
        existing.unwrap_or_else(|| {
            self.zones.push(zone_name.into());
            self.zones.len() - 1
        }) as u16
    }

    /// The name of a ring's key in the store.
    pub(crate) fn key_name(&self, key: Key) -> &'static str {
        let kind = self.rings.get(usize::from(key.0));
        kind.map_or("", |kind| kind.preset(self.options.lifecycler.uses_common_ring()).key)
    }

    /// Records an instance's new tokens, and marks those that another instance has claimed as contested.
    pub(super) fn claim_tokens(&mut self, key: Key, id: &Arc<str>, tokens: &[u32]) {
        for token in Arc::make_mut(&mut self.token_claims).claim(key, id, tokens) {
            let contested_tokens = Arc::make_mut(&mut self.contested).entry(key).or_default();
            if let Err(index) = contested_tokens.binary_search(&token) {
                contested_tokens.insert(index, token);
            }
        }
    }

    /// A clock that is `offset` nanoseconds ahead.
    pub fn clock(&self, offset: i64) -> ProcessClock {
        ProcessClock { epoch: WallTime::from_unix_secs(self.options.epoch), offset }
    }

    /// Writes an event to the journal.
    pub fn record(&mut self, pod: Option<u32>, event: JournalEvent) {
        if let Some(pod) = pod {
            self.report(pod, Step::Journal(&event));
        }
        self.journal.write(self.now, pod, event);
    }

    /// Tells the ledger what happened to a pod's memory or disk.
    pub(super) fn record_storage(&mut self, pod: u32, event: StorageEvent) {
        self.ledger.record_storage(pod, event, self.now);
    }

    /// Tells the trace what a pod is doing, if one is recorded.
    #[inline]
    pub(super) fn report(&mut self, pod: u32, step: Step<'_>) {
        if let Some(mut recorder) = self.recorder.take() {
            (recorder.on_step)(&mut recorder, self, pod, step);
            self.recorder = Some(recorder);
        }
    }

    /// Writes a sent message to the journal, if `watch_packets` is on.
    #[inline]
    pub(super) fn record_sent_message(&mut self, from: u32, make_event: impl FnOnce() -> JournalEvent) {
        if self.watch_packets {
            self.record(Some(from), make_event());
        }
    }

    /// Writes a process's log line to the journal, and adds it to the fingerprint.
    pub(crate) fn write_log(&mut self, pod: u32, clock_offset: i64, line: LogLine) {
        self.add_to_fingerprint(u64::from(pod) << 32 | line.message.len() as u64);
        self.log_unfingerprinted(pod, clock_offset, line);
    }

    /// Writes a log line without changing the fingerprint, for events that the fingerprint already covers.
    pub(super) fn log_unfingerprinted(&mut self, pod: u32, clock_offset: i64, line: LogLine) {
        let clock = self.clock(clock_offset).wall_time_at(self.now);
        self.record(Some(pod), JournalEvent::Log { line: Arc::new(line), clock });
    }

    #[inline]
    pub(crate) fn add_to_fingerprint(&mut self, value: u64) {
        self.fingerprint = (self.fingerprint.rotate_left(5) ^ value).wrapping_mul(0x517c_c1b7_2722_0a95);
    }

    /// A hash that is equal for two runs if the same things happened in both.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Whether the traced heartbeat has reached a pod.
    pub fn has_traced_heartbeat(&self, pod: u32) -> bool {
        self.news.iter().any(|delivery| delivery.to == pod)
    }

    /// Records the delivery if this is the first message that brings the traced heartbeat to the pod.
    #[inline]
    pub(super) fn trace_receive(
        &mut self,
        (from, to): (u32, u32),
        message_id: u64,
        payload: GossipPayload<'_>,
    ) {
        if let Some(heartbeat) = &self.followed
            && !self.has_traced_heartbeat(to)
            && payload.contains(heartbeat, &self.updates)
        {
            self.news.push(HeartbeatDelivery { id: message_id, from, to, heard: self.now });
        }
    }
}
