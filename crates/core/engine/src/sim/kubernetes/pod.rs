//! A pod: a name, an address, a disk, and its process if one is running.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::supervision::Supervision;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::Address;
use crate::dskit::ring::Tokens;
use crate::sim::events::event::EventKind;
use crate::sim::network::dns::DEFAULT_PORT;
use crate::sim::process::Process;
use crate::sim::{GoDuration, PodSettings, Target, World};

#[derive(Debug, Clone)]
pub struct Pod {
    /// The pod's index in the simulation, which is also the index of its host.
    pub index: u32,
    /// The pod's name, which is also its instance ID in every ring.
    pub name: Arc<str>,
    /// The index of the pod's group.
    pub group: u32,
    /// The pod's index in its group.
    pub ordinal: usize,
    pub zone: Arc<str>,
    /// The index of `zone` in `World::zones`.
    pub zone_number: u16,
    /// Whether the pod is its zone's bridge for zone-aware routing.
    pub is_bridge: bool,
    /// Whether the pod belongs to another cluster.
    pub foreign: bool,
    /// The Loki components that the pod runs (Loki's `-target` flag).
    pub target: Target,
    /// Counts the pod's processes: 0 before the first starts, then 1, 2 and so on.
    pub epoch: u32,
    pub process: Option<Box<Process>>,
    /// Whether the process is paused (SIGSTOP).
    pub paused: bool,
    /// Whether the orchestrator considers the pod ready.
    pub ready: bool,
    /// How far the machine's clock is ahead, in nanoseconds.
    pub clock_offset: i64,
    /// The tokens files on the pod's disk.
    pub tokens: BTreeMap<RingKind, Tokens>,
    pub disk_full: bool,
    pub(crate) wal_count: usize,
    /// Whether an ingester has run since the WAL's folder was last empty.
    pub(crate) has_wal_files: bool,
    pub(crate) has_volume: bool,
    /// Whether the claim goes when the pod does.
    pub(crate) is_claim_deleted: bool,
    /// Whether one of its processes was killed in a flush that would have ended.
    pub was_flush_cut_short: bool,
    pub(crate) supervision: Supervision,
    /// Whether the disk has the file by which `prepare_shutdown` outlasts a crash.
    pub(crate) has_shutdown_marker: bool,
    /// Whether Kubernetes removes the pod once its process has ended.
    pub(crate) is_deleted: bool,
    /// Whether it starts again as soon as its process has ended.
    pub(crate) is_restarting: bool,
    /// What the next process starts with.
    pub(crate) settings: Arc<PodSettings>,
    /// Overrides the duration of the next WAL replay.
    pub(crate) wal_replay_override: Option<GoDuration>,
    pub(crate) init_override: InitOverride,
    pub(crate) final_sleep_override: Option<GoDuration>,
    pub(crate) bind: BindConfig,
    /// The events that arrived while the process was paused.
    pub(crate) events_while_paused: Vec<EventKind>,
    /// The number of crashes since the pod was last ready, which determines the restart backoff.
    pub(crate) crash_count: u32,
    /// The number of consecutive failed readiness probes.
    pub(crate) probe_failures: u32,
}

/// Overrides how long a pod's next process takes to start.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct InitOverride {
    /// The time until memberlist starts.
    pub(crate) memberlist_delay: Option<GoDuration>,
    /// The time from the start of memberlist to the first module.
    pub(crate) modules_delay: Option<GoDuration>,
}

/// The addresses that a pod's memberlist binds to and advertises.
#[derive(Debug, Clone, Default)]
pub(crate) struct BindConfig {
    pub(crate) bind_addr: String,
    pub(crate) advertise_addr: String,
    pub(crate) is_port_taken: bool,
}

impl Pod {
    /// Whether its node is being drained.
    pub const fn is_cordoned(&self) -> bool {
        self.supervision.is_cordoned
    }

    /// Whether a process is running.
    pub fn is_up(&self) -> bool {
        self.process.is_some()
    }

    /// Whether a process is running and isn't paused.
    pub fn is_responsive(&self) -> bool {
        self.is_up() && !self.paused
    }

    /// Whether the pod is an ingester of this cluster.
    pub fn is_ingester(&self) -> bool {
        !self.foreign && self.target.has_ingester()
    }

    /// How many records are in the write-ahead log but not in a process's memory.
    pub fn wal_record_count(&self) -> usize {
        self.wal_count
    }

    /// How long the next replay of the write-ahead log takes. Consumes the pod's override.
    pub(crate) fn take_wal_replay_time(&mut self, world: &World) -> Duration {
        let is_skipped = world.settings.skips_empty_wal && !self.has_wal_files;
        let usual = if is_skipped { GoDuration::ZERO } else { world.options.ingester.wal_replay };
        let duration = self.wal_replay_override.take().unwrap_or(usual);
        if world.options.ingester.wal { duration.0 } else { Duration::ZERO }
    }

    /// Writes a tokens file unless the disk is full, or deletes it if `tokens` is `None`.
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

    pub(crate) fn advertised_address(&self, world: &World) -> Address {
        let pod_ip = world.hosts[self.index as usize].ip;
        let ip = self.bind.advertise_addr.parse::<std::net::Ipv4Addr>().map_or(pod_ip, u32::from);
        Address { ip, port: DEFAULT_PORT }
    }

    /// The IP that memberlist binds to, or `None` if it binds to all interfaces.
    pub(crate) fn specific_bind_ip(&self) -> Option<u32> {
        let address = self.bind.bind_addr.parse::<std::net::Ipv4Addr>().ok()?;
        (!address.is_unspecified()).then(|| u32::from(address))
    }

    /// Go's error message if the memberlist transport cannot bind.
    pub(crate) fn bind_error(&self, own_ip: u32) -> Option<String> {
        let bind = &self.bind;
        let address = if bind.bind_addr.is_empty() { "0.0.0.0" } else { &bind.bind_addr };
        if address.parse::<std::net::IpAddr>().is_err() {
            return Some(format!("could not parse bind addr {address:?} as IP address"));
        }
        let listen_error = |reason: &str| {
            Some(format!(
                "failed to start TCP listener on {address:?} port {DEFAULT_PORT}: listen tcp {address}:{DEFAULT_PORT}: bind: {reason}"
            ))
        };
        if bind.is_port_taken {
            return listen_error("address already in use");
        }
        let non_local_ip = self.specific_bind_ip().filter(|ip| *ip != own_ip && ip >> 24 != 127);
        non_local_ip.and_then(|_| listen_error("cannot assign requested address"))
    }
}
