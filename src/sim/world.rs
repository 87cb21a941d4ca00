use std::sync::Arc;

use super::events::event::{Arrival, Event, EventKind};
use super::events::heartbeat_trace::Carrier;
use super::events::journal::{Heartbeat, JournalEvent};
use super::network::addresses::Addresses;
use super::network::{Failure, Way};
use super::process::token_claims::Claims;
use super::{Central, Dns, Journal, Ledger, Network, News, Options, Scheduler, StoreKind, Traffic};
use crate::base::logfmt::LogLine;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{Clock, Contested, Key, MemberlistKv, Updates};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::{Address, Config, Name, Output};

/// What all pods share: time, order, randomness, network and accounting.
#[derive(Debug, Clone)]
pub struct World {
    /// The options of the scenario.
    pub options: Arc<Options>,
    /// The seed of all random streams.
    pub seed: u64,
    pub now: Instant,
    pub scheduler: Scheduler<Event>,
    pub network: Network,
    pub dns: Dns,
    pub central: Central,
    /// The journal of events.
    pub journal: Journal,
    /// The pods' machines, by number.
    pub hosts: Vec<Host>,
    /// All pushes and queries.
    pub ledger: Ledger,
    /// All traffic between memberlists.
    pub traffic: Traffic,
    /// The messages about rings that are passed on.
    pub updates: Box<Updates>,
    /// Whether the journal has every packet and every full exchange from now on. It changes nothing else.
    pub watch_packets: bool,
    /// The heartbeat whose messages the journal marks. It is not part of the run: the viewer sets it.
    pub followed: Option<Heartbeat>,
    /// Who has heard it, in the order in which they did.
    pub news: Vec<News>,
    /// Memberlist's names, by number.
    pub names: Vec<Arc<str>>,
    /// Zones by number; the first is the empty one.
    pub zones: Vec<Arc<str>>,
    /// The rings that are kept, in the order of their keys.
    pub rings: Arc<[RingKind]>,
    pub(super) outbox: Outbox,
    /// Tokens that two instances claim.
    pub contested: Contested,
    claims: Arc<Claims>,
    /// The different configurations of memberlist.
    configs: Vec<Arc<Config>>,
    by_ip: Addresses,
    /// The pod and process of each name.
    owners: Vec<(u32, u32)>,
    fingerprint: u64,
}

/// Memory that every packet uses for a moment; a copy of the world starts without it.
#[derive(Default)]
pub(super) struct Outbox {
    /// Empty, for the outputs of memberlist.
    pub(super) outputs: Vec<Output<MemberlistKv>>,
    /// Of packets that have arrived.
    #[expect(clippy::vec_box, reason = "the boxes are what is used again")]
    pub(super) envelopes: Vec<Box<Arrival>>,
}

impl Clone for Outbox {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl std::fmt::Debug for Outbox {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Outbox")
    }
}

/// The part of a pod's machine that others can see.
#[derive(Debug, Clone)]
pub struct Host {
    pub ip: u32,
    /// The process that runs there; 0 when none.
    pub epoch: u32,
    /// Whether memberlist listens.
    pub gossips: bool,
    /// The one address that it listens at, if that is not the machine's own.
    pub listens: Option<u32>,
    /// Whether gRPC is served.
    pub serves: bool,
    /// Whether the address swallows packets.
    pub dark: bool,
    /// The cluster label of its memberlist.
    pub label: Arc<str>,
}

impl World {
    /// Keeps the settings of the viewer after the run has moved in time.
    pub(super) fn watch_as(&mut self, before: &Self) {
        self.watch_packets = before.watch_packets;
        let which = |world: &Self| {
            world
                .followed
                .as_ref()
                .map(|heartbeat| (heartbeat.key, Arc::clone(&heartbeat.id), heartbeat.after))
        };
        // A checkpoint of the same watch knows how far the heartbeat had come.
        if which(self) == which(before) {
            return;
        }
        self.followed.clone_from(&before.followed);
        self.news.clone_from(&before.news);
        if let Some(heartbeat) = &mut self.followed {
            heartbeat.sent = heartbeat.sent.filter(|sent| *sent <= self.now);
        }
        self.news.retain(|news| news.heard <= self.now);
    }

    /// Whether what is sent has the heartbeat that is followed.
    pub(super) fn carries_followed(&mut self, carrier: Carrier<'_>) -> bool {
        let Some(heartbeat) = &mut self.followed else { return false };
        let carries = carrier.has(heartbeat, &self.updates);
        if carries {
            heartbeat.sent.get_or_insert(self.now);
        }
        carries
    }

    /// A world without pods.
    pub fn new(options: Arc<Options>, seed: u64, rings: Arc<[RingKind]>) -> Self {
        Self {
            seed,
            now: Instant::START,
            scheduler: Scheduler::new(),
            network: Network::new(&options.network, seed),
            dns: Dns::new(&options.dns),
            central: Central::default(),
            journal: Journal::new(options.journal),
            hosts: Vec::new(),
            ledger: Ledger::default(),
            traffic: Traffic::default(),
            updates: Box::new(Updates::common()),
            watch_packets: options.journal_packets,
            followed: None,
            news: Vec::new(),
            names: Vec::new(),
            zones: vec!["".into()],
            rings,
            outbox: Outbox::default(),
            contested: Contested::default(),
            claims: Arc::default(),
            configs: Vec::new(),
            by_ip: Addresses::default(),
            owners: Vec::new(),
            fingerprint: seed,
            options,
        }
    }

    /// Adds a machine at `ip`, and returns its number.
    pub fn add_host(&mut self, ip: u32, zone: u16) -> u32 {
        let number = self.hosts.len() as u32;
        let label = self.options.memberlist.cluster_label.as_str();
        // Shared, as every packet compares two.
        let known = self.hosts.last().filter(|host| *host.label == *label);
        let label = known.map_or_else(|| label.into(), |host| Arc::clone(&host.label));
        self.hosts.push(Host {
            ip,
            epoch: 0,
            gossips: false,
            listens: None,
            serves: false,
            dark: false,
            label,
        });
        self.by_ip.insert(ip, number);
        self.network.add_host(zone);
        number
    }

    /// Gives a machine another address. The old one is free, unless another machine has taken it.
    pub fn move_host(&mut self, host: u32, ip: u32) {
        let old = std::mem::replace(&mut self.hosts[host as usize].ip, ip);
        if self.by_ip.get(old) == Some(host) {
            self.by_ip.remove(old);
        }
        self.by_ip.insert(ip, host);
    }

    /// Memberlist listens on a machine: at its own address, or only at another that the machine has too.
    pub(super) fn listen(&mut self, host: u32, elsewhere: Option<u32>) {
        let machine = &mut self.hosts[host as usize];
        machine.gossips = true;
        machine.listens = elsewhere.filter(|ip| *ip != machine.ip);
        if let Some(ip) = machine.listens
            && self.by_ip.get(ip).is_none()
        {
            self.by_ip.insert(ip, host);
        }
    }

    /// Whether memberlist of `host` can be reached at `address`.
    #[inline]
    pub fn listens_at(&self, host: u32, address: Address) -> bool {
        let machine = &self.hosts[host as usize];
        machine.gossips && machine.listens.unwrap_or(machine.ip) == address.ip
    }

    /// A pod dials memberlist at an address, for at most so many nanoseconds. Returns the machine there, and the result.
    #[inline(always)]
    pub(super) fn dial(
        &mut self,
        from: u32,
        to: Address,
        timeout: u64,
    ) -> (Option<u32>, Result<Way, Failure>) {
        let Some(host) = self.host_at(to) else {
            // No machine has this address. Loopback refuses the connection; a network gives no answer.
            return (None, Err(if to.ip >> 24 == 127 { Failure::Refused(0) } else { Failure::Silence }));
        };
        let result = match self.network.open(from, host, true, timeout) {
            Some(_) if self.hosts.as_slice()[host as usize].dark => Err(Failure::Silence),
            Some(way) if self.listens_at(host, to) => Ok(way),
            Some(way) => Err(Failure::Refused(way.connected)),
            None => Err(Failure::Silence),
        };
        (Some(host), result)
    }

    /// The machine at an address.
    #[inline]
    pub fn host_at(&self, address: Address) -> Option<u32> {
        self.by_ip.get(address.ip)
    }

    /// Whether the rings are kept in a central store that is down.
    pub fn is_store_down(&self) -> bool {
        matches!(self.options.store, StoreKind::Consul | StoreKind::Etcd) && self.central.is_down()
    }

    /// Whether any machine has this address.
    pub fn is_taken(&self, ip: u32) -> bool {
        self.by_ip.get(ip).is_some()
    }

    /// Whether a process runs at an address.
    pub fn is_up_at(&self, ip: u32) -> bool {
        self.by_ip.get(ip).is_some_and(|host| self.hosts[host as usize].epoch > 0)
    }

    /// Plans something for a process.
    #[inline]
    pub fn plan(&mut self, at: Instant, pod: u32, epoch: u32, what: EventKind) {
        self.scheduler.plan(at, Event { pod, epoch, what });
    }

    /// A configuration of memberlist, shared with the nodes that have the same: every round of gossip reads it.
    pub(super) fn shared_config(&mut self, config: Config) -> Arc<Config> {
        let known = self.configs.iter().find(|known| ***known == config).cloned();
        known.unwrap_or_else(|| {
            let config = Arc::new(config);
            self.configs.push(Arc::clone(&config));
            config
        })
    }

    /// Gives a memberlist name to a process of a pod, and returns the number of the name.
    pub(super) fn take_name(&mut self, text: &str, pod: u32, epoch: u32) -> Name {
        let known = self.names.iter().position(|known| **known == *text);
        let number = known.unwrap_or_else(|| {
            self.names.push(text.into());
            self.owners.push((pod, epoch));
            self.names.len() - 1
        });
        self.owners[number] = (pod, epoch);
        Name(number as u32)
    }

    /// The pod and process with a memberlist name; the newest, if there are several.
    pub fn pod_of_name(&self, name: Name) -> Option<(u32, u32)> {
        self.owners.get(name.0 as usize).copied()
    }

    /// The same for the text of a name.
    pub fn pod_of_member(&self, member: &str) -> Option<(u32, u32)> {
        let number = self.names.iter().position(|known| **known == *member)?;
        self.owners.get(number).copied()
    }

    /// The number of a zone; a new one for a new zone.
    pub fn zone(&mut self, text: &str) -> u16 {
        let known = self.zones.iter().position(|known| **known == *text);
        known.unwrap_or_else(|| {
            self.zones.push(text.into());
            self.zones.len() - 1
        }) as u16
    }

    /// The name that a ring's key has in a store.
    pub fn key_name(&self, key: Key) -> &'static str {
        let kind = self.rings.get(usize::from(key.0));
        kind.map_or("", |kind| kind.preset(self.options.lifecycler.is_common()).key)
    }

    /// Records the tokens of an instance that its ring has not seen yet.
    pub(super) fn claim(&mut self, key: Key, id: &Arc<str>, tokens: &[u32]) {
        for token in Arc::make_mut(&mut self.claims).claim(key, id, tokens) {
            let tokens = Arc::make_mut(&mut self.contested).entry(key).or_default();
            if let Err(place) = tokens.binary_search(&token) {
                tokens.insert(place, token);
            }
        }
    }

    /// A clock that is `offset` nanoseconds ahead.
    pub fn clock(&self, offset: i64) -> Clock {
        Clock { epoch: WallTime::from_unix_secs(self.options.epoch), offset }
    }

    /// Writes into the journal.
    pub fn note(&mut self, pod: Option<u32>, what: JournalEvent) {
        self.journal.write(self.now, pod, what);
    }

    /// Writes down what was sent, if packets are watched.
    #[inline]
    pub(super) fn note_sent(&mut self, from: u32, what: impl FnOnce() -> JournalEvent) {
        if self.watch_packets {
            self.note(Some(from), what());
        }
    }

    /// Writes a process's line into the journal.
    pub fn say(&mut self, pod: u32, offset: i64, line: LogLine) {
        self.mix(u64::from(pod) << 32 | line.message.len() as u64);
        self.repeat(pod, offset, line);
    }

    /// Writes a process's line about what the fingerprint has already, so that the line does not change it.
    pub(super) fn repeat(&mut self, pod: u32, offset: i64, line: LogLine) {
        let clock = self.clock(offset).at(self.now);
        self.note(Some(pod), JournalEvent::Log { line: Arc::new(line), clock });
    }

    /// Adds an event to the fingerprint.
    #[inline]
    pub fn mix(&mut self, value: u64) {
        self.fingerprint = (self.fingerprint.rotate_left(5) ^ value).wrapping_mul(0x517c_c1b7_2722_0a95);
    }

    /// A number that is equal for two runs if the same things happened in both.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Whether a message has brought the followed heartbeat to a pod.
    pub fn has_heard(&self, pod: u32) -> bool {
        self.news.iter().any(|news| news.to == pod)
    }

    /// A pod takes in a message. The first one that brings it the followed heartbeat is remembered.
    #[inline]
    pub(super) fn hear(&mut self, (from, to): (u32, u32), id: u64, carrier: Carrier<'_>) {
        if let Some(heartbeat) = &self.followed
            && !self.has_heard(to)
            && carrier.has(heartbeat, &self.updates)
        {
            self.news.push(News { id, from, to, heard: self.now });
        }
    }
}
