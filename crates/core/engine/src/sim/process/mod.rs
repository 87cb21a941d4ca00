//! A simulated Loki process, with its modules, its memberlist client and its rings.

pub(super) mod client_errors;
mod compactor;
pub(super) mod config;
pub(super) mod gossip;
pub(crate) mod joiner;
pub(super) mod modules;
pub(super) mod ring_slot;
mod rings;
mod services;
pub(super) mod startup;
mod storage;
pub(super) mod token_claims;

use std::sync::Arc;
use std::time::Duration;

use modules::{ModuleInstance, ServiceState};
use ring_slot::{PendingCas, RingSlot};

use super::network::transport::OpenExchanges;
use super::{Joiner, MemberlistOptions, RequestState, World, WriterPool};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::dskit::backoff::Backoff;
use crate::dskit::kv::MemberlistKv;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::{Address, Memberlist};
use crate::dskit::ring::HeartbeatHealth;

/// A process that runs in a pod.
#[derive(Debug, Clone)]
pub struct Process {
    /// The index of the pod in which the process runs.
    pub pod: u32,
    /// The pod's epoch when this process started.
    pub epoch: u32,
    /// When the process started.
    pub began: Instant,
    /// How long the process had been running before `began`. This is only nonzero for processes that were
    /// already running when the simulation started.
    pub(super) prior_uptime: Duration,
    /// How far the process's clock is ahead, in nanoseconds.
    pub clock_offset: i64,
    pub modules: Vec<ModuleInstance>,
    pub rings: Vec<RingSlot>,
    /// The memberlist node, if rings are stored by gossip.
    pub swim: Option<Memberlist>,
    /// The local key-value store, with its broadcast queues.
    pub kv: MemberlistKv,
    /// The service state of the memberlist client.
    pub kv_state: ServiceState,
    /// The writers of the TCP transport.
    pub writers: WriterPool,
    /// Requests to the ingesters, sent and received.
    pub requests: RequestState,
    /// Whether the process has been told to stop.
    pub stop_received: bool,
    /// Whether this is the active compactor.
    pub compacts: bool,
    /// Why the process is exiting, if it is.
    pub exit: Option<super::ExitReason>,
    pub(super) joiner: Joiner,
    /// The `memberlist:` block, with this process's overrides.
    pub(super) memberlist_options: Arc<MemberlistOptions>,
    /// `heartbeat_timeout`, with this process's override.
    pub heartbeat_timeout: Duration,
    /// Whether the process spreads a stream's replicas over zones.
    pub zone_awareness_enabled: bool,
    pub(super) replication_factor: usize,
    /// Whether the process started with settings that were changed during the run.
    pub(super) is_reconfigured: bool,
    pub(super) exchanges: OpenExchanges,
    pub(super) pending_cas: Vec<PendingCas>,
    pub(super) next_cas_id: u32,
    pub(super) prng: Prng,
    pub(super) leave_phase: Option<LeavePhase>,
    /// The error that made the memberlist client leave on its own.
    pub(super) leave_error: Option<String>,
    /// The memberlist client's error, until a module notices it.
    pub(super) kv_error: Option<String>,
    /// Whether all modules have reached the running state.
    pub(super) has_started: bool,
    /// Whether all modules have been built.
    pub(super) is_built: bool,
    /// The first error that ends the process.
    pub(super) failure: Option<String>,
    /// Whether the ingester has noticed that its disk is full, and refuses pushes.
    pub(crate) is_throttled: bool,
    /// While the ingester flushes for its shutdown, the waits after each failure.
    pub(crate) final_flush: Option<Backoff>,
}

/// The memberlist client's progress in leaving the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LeavePhase {
    /// Waiting for the queued local broadcasts to be sent.
    Draining { deadline: Instant },
    /// Waiting for the leave message to be sent.
    Leaving,
}

impl Process {
    /// Whether an ingester refuses pushes because its disk is full.
    pub const fn is_throttled(&self) -> bool {
        self.is_throttled
    }

    /// Whether an ingester is in the flush of its shutdown.
    pub const fn is_in_final_flush(&self) -> bool {
        self.final_flush.is_some()
    }

    /// How long the process has been running, including any time before the run.
    pub fn uptime(&self, now: Instant) -> Duration {
        now.since(self.began) + self.prior_uptime
    }

    /// The time on the process's clock.
    pub fn wall_time(&self, world: &World) -> WallTime {
        world.clock(self.clock_offset).wall_time_at(world.now)
    }

    /// The criteria by which this process evaluates heartbeats: its own clock and its heartbeat timeout.
    pub fn heartbeat_health(&self, world: &World) -> HeartbeatHealth {
        HeartbeatHealth::at(self.wall_time(world), self.heartbeat_timeout)
    }

    /// Whether the process has a Loki module, in any state.
    pub fn has_module(&self, name: &str) -> bool {
        self.modules.iter().any(|instance| instance.module.name == name)
    }

    pub(super) fn write_log(&self, world: &mut World, line: LogLine) {
        // Loki's default `log_level` is info.
        if line.level > Level::Debug {
            world.write_log(self.pod, self.clock_offset, line);
        }
    }

    pub(super) fn set_clock_offset(&mut self, offset_nanos: i64, world: &World) {
        self.clock_offset = offset_nanos;
        self.kv.set_clock(world.clock(offset_nanos));
    }

    /// The process's state for the ring of this kind, if it uses that ring.
    pub fn ring_slot(&self, kind: RingKind) -> Option<&RingSlot> {
        self.rings.iter().find(|slot| slot.kind == kind)
    }

    /// The address that memberlist advertises.
    pub(crate) fn memberlist_address(&self) -> Option<Address> {
        self.swim.as_ref().map(Memberlist::address)
    }
}
