//! One Loki process: its modules, its gossip, its rings.

mod compactor;
pub(super) mod config;
pub(super) mod gossip;
pub(super) mod joiner;
pub(super) mod modules;
pub(super) mod ring_slot;
mod rings;
mod services;
pub(super) mod startup;
pub(super) mod token_claims;

use std::sync::Arc;
use std::time::Duration;

use modules::{Running, ServiceState};
use ring_slot::{CasRun, RingSlot};

use super::network::transport::Exchanges;
use super::{Joiner, MemberlistOptions, Requests, World, Writers};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::MemberlistKv;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::{Address, Memberlist};
use crate::dskit::ring::HeartbeatHealth;

/// A process that runs in a pod.
#[derive(Debug, Clone)]
pub struct Process {
    pub pod: u32,
    /// Which of the pod's processes.
    pub epoch: u32,
    pub began: Instant,
    /// How long it had run before that, if it is older than the run.
    pub(super) ran: Duration,
    /// How far its clock is ahead, in nanoseconds.
    pub clock_offset: i64,
    pub modules: Vec<Running>,
    pub rings: Vec<RingSlot>,
    /// Its memberlist, where rings are kept by gossip.
    pub swim: Option<Memberlist>,
    /// Its own store, with the queues.
    pub kv: MemberlistKv,
    /// The state of the memberlist client.
    pub kv_state: ServiceState,
    /// The writers of its transport.
    pub writers: Writers,
    /// Requests to the ingesters, sent and received.
    pub requests: Requests,
    /// Whether it has to stop.
    pub stop_received: bool,
    /// Whether it is the active compactor.
    pub compacts: bool,
    /// Why it exits, once it does.
    pub exit: Option<super::Exit>,
    pub(super) joiner: Joiner,
    /// `memberlist:`, as this process has it.
    pub(super) memberlist: Arc<MemberlistOptions>,
    /// `heartbeat_timeout`, as this process has it.
    pub heartbeat_timeout: Duration,
    /// Whether it spreads the copies of a stream over zones.
    pub zone_awareness_enabled: bool,
    pub(super) exchanges: Exchanges,
    pub(super) runs: Vec<CasRun>,
    pub(super) next_run: u32,
    pub(super) prng: Prng,
    pub(super) leaving: Option<Leaving>,
    /// Why the memberlist client leaves by itself.
    pub(super) leave_error: Option<String>,
    /// Why the client of memberlist failed, while no module has noticed.
    pub(super) kv_error: Option<String>,
    pub(super) started: bool,
    /// Whether all modules are made.
    pub(super) is_built: bool,
    /// The first error that ends the process.
    pub(super) failure: Option<String>,
}

/// How far the memberlist client is with leaving the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Leaving {
    /// Sends its own messages first.
    Draining {
        /// The latest time to wait until.
        deadline: Instant,
    },
    /// Waits for its leave message to be sent.
    Leaving,
}

impl Process {
    /// How long it has been running.
    pub fn age(&self, now: Instant) -> Duration {
        now.since(self.began) + self.ran
    }

    /// What the process's clock shows.
    pub fn wall(&self, world: &World) -> WallTime {
        world.clock(self.clock_offset).at(world.now)
    }

    /// Decides which heartbeats are recent enough by the process's clock.
    pub fn health(&self, world: &World) -> HeartbeatHealth {
        HeartbeatHealth::at(self.wall(world), self.heartbeat_timeout)
    }

    /// Whether it runs a module of Loki, in whatever state that is.
    pub fn has_module(&self, name: &str) -> bool {
        self.modules.iter().any(|running| running.module.name == name)
    }

    /// Writes a line into the process's log.
    pub(super) fn say(&self, world: &mut World, line: LogLine) {
        // Loki's default `log_level` is info.
        if line.level > Level::Debug {
            world.say(self.pod, self.clock_offset, line);
        }
    }

    /// Steps the process's clock.
    pub(super) fn set_clock(&mut self, offset: i64, world: &World) {
        self.clock_offset = offset;
        self.kv.set_clock(world.clock(offset));
    }

    /// What the process holds of a ring.
    pub fn slot(&self, kind: RingKind) -> Option<&RingSlot> {
        self.rings.iter().find(|slot| slot.kind == kind)
    }

    /// Where its memberlist says that it listens.
    pub fn address(&self) -> Option<Address> {
        self.swim.as_ref().map(Memberlist::address)
    }
}
