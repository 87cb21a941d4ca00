//! Decides which compactor is active.
//!
//! Models loki pkg/compactor/compactor.go:461-532: every 5 s each compactor looks up the owner of key 0 in
//! its ring, and compacts if it is that owner.

use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::modules::{ModuleInstance, RingRole, ServiceState};
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{LookupBuffer, Operation};
use crate::sim::World;
use crate::sim::events::event::EventKind;
use crate::sim::warm_start::until_next_tick;

const POLL_INTERVAL: Duration = Duration::from_secs(5);
const LEADER_KEY: u32 = 0;

impl Process {
    pub(crate) fn schedule_leader_poll(&self, world: &mut World) {
        world.schedule(world.now + POLL_INTERVAL, self.pod, self.epoch, EventKind::LeaderPoll);
    }

    /// Restores the leader state of a process that was already running when the run began, and schedules its
    /// next poll.
    pub(crate) fn resume_leader_polls(&mut self, leader_address: Option<&Arc<str>>, world: &mut World) {
        self.compacts = leader_address.is_some() && leader_address == self.own_compactor_address().as_ref();
        world.schedule(
            world.now + until_next_tick(self.prior_uptime, POLL_INTERVAL),
            self.pod,
            self.epoch,
            EventKind::LeaderPoll,
        );
    }

    /// Checks whether this compactor should be the active one.
    pub(crate) fn poll_leader(&mut self, world: &mut World) {
        if self.compactor_module().is_none_or(|compactor| compactor.state != ServiceState::Running) {
            return;
        }
        self.schedule_leader_poll(world);
        let line = match self.should_compact(world) {
            Err(line) => line,
            Ok(is_leader) if is_leader == self.compacts => return,
            Ok(true) => {
                let text = "this instance has been chosen to run the compactor, starting compactor";
                LogLine::new(Level::Info, "compactor.go:493", text)
            }
            Ok(false) => {
                let text = "this instance should no longer run the compactor, stopping compactor";
                self.write_log(world, LogLine::new(Level::Info, "compactor.go:524", text));
                LogLine::new(Level::Info, "compactor.go:529", "compactor stopped")
            }
        };
        if line.level == Level::Info {
            self.compacts = !self.compacts;
        }
        self.write_log(world, line);
    }

    /// The compactor module, if this process has one.
    pub(crate) fn compactor_module(&self) -> Option<&ModuleInstance> {
        self.modules.iter().find(|instance| matches!(instance.work, RingRole::Member(RingKind::Compactor, _)))
    }

    fn own_compactor_address(&self) -> Option<Arc<str>> {
        let lifecycler = self.ring_slot(RingKind::Compactor)?.lifecycler.as_ref()?;
        Some(Arc::clone(&lifecycler.identity().addr))
    }

    fn should_compact(&mut self, world: &World) -> Result<bool, LogLine> {
        let own_address = self.own_compactor_address();
        self.find_compactor_leader(world).map(|leader| own_address.is_some_and(|address| address == leader))
    }

    /// The address of the compactor that should be the active one. The error is the line that Loki logs if
    /// the ring lookup fails.
    pub(crate) fn find_compactor_leader(&mut self, world: &World) -> Result<Arc<str>, LogLine> {
        let error_line = |error: String| {
            let text = "error asking ring for who should run the compactor, will check again";
            LogLine::new(Level::Error, "compactor.go:481", text).with_field("err", error)
        };
        let health = self.heartbeat_health(world);
        let ring = self.ring(RingKind::Compactor, world).ok_or_else(|| error_line("empty ring".into()))?;
        let mut buffer = LookupBuffer::default();
        let set = ring.get(LEADER_KEY, Operation::WRITE, health, &mut buffer);
        match *set.map_err(|error| error_line(error.to_string()))?.instances {
            [leader] => Ok(Arc::clone(&ring.instance(leader).addr)),
            _ => {
                let text = "too many addresses (more that one) return when asking the ring who should run \
                            the compactor, will check again";
                Err(LogLine::new(Level::Error, "compactor.go:487", text))
            }
        }
    }
}
