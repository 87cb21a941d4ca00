//! A pod: a name, an address, a disk, and its process if one is running.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::Address;
use crate::dskit::ring::Tokens;
use crate::sim::events::event::EventKind;
use crate::sim::network::dns::DEFAULT_PORT;
use crate::sim::process::Process;
use crate::sim::{Span, Target, World};

/// One pod of the cluster.
#[derive(Debug, Clone)]
pub struct Pod {
    pub index: u32,
    /// Its name, which is its instances' ID.
    pub name: Arc<str>,
    pub group: u32,
    /// Its number in the group.
    pub ordinal: usize,
    pub zone: Arc<str>,
    pub zone_number: u16,
    /// Whether it is its zone's bridge.
    pub is_bridge: bool,
    /// Whether it belongs to another cluster.
    pub foreign: bool,
    pub target: Target,
    /// The number of its current or last process; 0 before the first.
    pub epoch: u32,
    /// The process, if one runs.
    pub process: Option<Box<Process>>,
    /// Whether the process is paused (SIGSTOP).
    pub paused: bool,
    /// Whether its orchestrator considers it ready.
    pub ready: bool,
    /// How far its machine's clock is ahead, in nanoseconds.
    pub clock_offset: i64,
    /// The tokens files on its disk.
    pub tokens: BTreeMap<RingKind, Tokens>,
    /// Whether its disk takes no more writes.
    pub disk_full: bool,
    /// The records in its write-ahead log.
    pub(crate) wal: Vec<(Instant, u32)>,
    pub(crate) wal_replay: Option<Span>,
    pub(crate) next_init: NextInit,
    pub(crate) final_sleep: Option<Span>,
    pub(crate) bind: Bind,
    pub(crate) backlog: Vec<EventKind>,
    pub(crate) crashes: u32,
    pub(crate) probe_failures: u32,
}

/// How long a pod's next process takes to start, if that differs from the options.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct NextInit {
    /// Until memberlist starts.
    pub(crate) takes: Option<Span>,
    /// From there to the first module.
    pub(crate) modules: Option<Span>,
}

/// What a pod's memberlist binds to and advertises.
#[derive(Debug, Clone, Default)]
pub(crate) struct Bind {
    pub(crate) bind: String,
    pub(crate) advertise: String,
    pub(crate) taken: bool,
}

impl Pod {
    /// How many records its process and its log hold.
    pub(crate) fn records(&self) -> usize {
        self.wal.len() + self.process.as_ref().map_or(0, |process| process.requests.in_memory())
    }

    /// Whether a process runs.
    pub fn is_up(&self) -> bool {
        self.process.is_some()
    }

    /// Whether a process runs and isn't paused.
    pub fn responds(&self) -> bool {
        self.is_up() && !self.paused
    }

    /// Whether it is an ingester of this cluster.
    pub fn is_ingester(&self) -> bool {
        !self.foreign && self.target.has_ingester()
    }

    /// How many records its write-ahead log holds that no process has in memory.
    pub fn in_wal(&self) -> usize {
        self.wal.len()
    }

    /// How long the replay of the write-ahead log takes.
    pub(crate) fn wal_replay(&mut self, world: &World) -> Duration {
        let asked = self.wal_replay.take().unwrap_or(world.options.ingester.wal_replay);
        if world.options.ingester.wal { asked.0 } else { Duration::ZERO }
    }

    /// Writes or deletes a tokens file, unless the disk is full.
    pub(crate) fn save_tokens(&mut self, kind: RingKind, tokens: Option<Tokens>) {
        match tokens {
            Some(tokens) if !self.disk_full => {
                self.tokens.insert(kind, tokens);
            }
            Some(_) => {}
            None => {
                self.tokens.remove(&kind);
            }
        }
    }

    /// Where its memberlist says that it listens.
    pub(crate) fn advertised(&self, world: &World) -> Address {
        let own = world.hosts[self.index as usize].ip;
        let ip = self.bind.advertise.parse::<std::net::Ipv4Addr>().map_or(own, u32::from);
        Address { ip, port: DEFAULT_PORT }
    }

    /// The one address that its memberlist listens at, if it is not the pod's own.
    pub(crate) fn listens_elsewhere(&self) -> Option<u32> {
        let address = self.bind.bind.parse::<std::net::Ipv4Addr>().ok()?;
        (!address.is_unspecified()).then(|| u32::from(address))
    }

    /// Why its transport cannot be made, in Go's words.
    pub(crate) fn bind_error(&self, own_ip: u32) -> Option<String> {
        let bind = &self.bind;
        let address = if bind.bind.is_empty() { "0.0.0.0" } else { &bind.bind };
        if address.parse::<std::net::IpAddr>().is_err() {
            return Some(format!("could not parse bind addr {address:?} as IP address"));
        }
        let failed = |why: &str| {
            Some(format!(
                "failed to start TCP listener on {address:?} port {DEFAULT_PORT}: listen tcp {address}:{DEFAULT_PORT}: bind: {why}"
            ))
        };
        if bind.taken {
            return failed("address already in use");
        }
        let elsewhere = self.listens_elsewhere().filter(|ip| *ip != own_ip && ip >> 24 != 127);
        elsewhere.and_then(|_| failed("cannot assign requested address"))
    }
}
