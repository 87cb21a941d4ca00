//! Decides which compactor is active.
//!
//! Models loki pkg/compactor/compactor.go:461-532: every 5 s each compactor asks its ring who owns key 0, and
//! compacts if it is that instance.

use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::modules::{Running, ServiceState, Work};
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{LookupBuffer, Operation};
use crate::sim::World;
use crate::sim::events::event::EventKind;
use crate::sim::warm_start::until_next;

const POLL: Duration = Duration::from_secs(5);
const KEY: u32 = 0;

impl Process {
    pub(crate) fn plan_leader_poll(&self, world: &mut World) {
        world.plan(world.now + POLL, self.pod, self.epoch, EventKind::LeaderPoll);
    }

    /// Goes on checking after the run has begun.
    pub(crate) fn resume_leader_polls(&mut self, leader: Option<&Arc<str>>, world: &mut World) {
        self.compacts = leader.is_some() && leader == self.own_address().as_ref();
        world.plan(world.now + until_next(self.ran, POLL), self.pod, self.epoch, EventKind::LeaderPoll);
    }

    /// Checks whether this compactor should be the active one.
    pub(crate) fn leader_poll(&mut self, world: &mut World) {
        if self.compactor().is_none_or(|compactor| compactor.state != ServiceState::Running) {
            return;
        }
        self.plan_leader_poll(world);
        let line = match self.should_compact(world) {
            Err(line) => line,
            Ok(compacts) if compacts == self.compacts => return,
            Ok(true) => {
                let text = "this instance has been chosen to run the compactor, starting compactor";
                LogLine::new(Level::Info, "compactor.go:493", text)
            }
            Ok(false) => {
                let text = "this instance should no longer run the compactor, stopping compactor";
                self.say(world, LogLine::new(Level::Info, "compactor.go:524", text));
                LogLine::new(Level::Info, "compactor.go:529", "compactor stopped")
            }
        };
        if line.level == Level::Info {
            self.compacts = !self.compacts;
        }
        self.say(world, line);
    }

    /// The module that compacts, if this process has it.
    pub(crate) fn compactor(&self) -> Option<&Running> {
        self.modules.iter().find(|running| matches!(running.work, Work::Member(RingKind::Compactor, _)))
    }

    fn own_address(&self) -> Option<Arc<str>> {
        let own = self.slot(RingKind::Compactor)?.lifecycler.as_ref()?;
        Some(Arc::clone(&own.identity().addr))
    }

    fn should_compact(&mut self, world: &World) -> Result<bool, LogLine> {
        let own = self.own_address();
        self.leader(world).map(|leader| own.is_some_and(|own| own == leader))
    }

    /// The address of the compactor that should be the active one.
    pub(crate) fn leader(&mut self, world: &World) -> Result<Arc<str>, LogLine> {
        let trouble = |error: String| {
            let text = "error asking ring for who should run the compactor, will check again";
            LogLine::new(Level::Error, "compactor.go:481", text).with("err", error)
        };
        let health = self.health(world);
        let ring = self.ring(RingKind::Compactor, world).ok_or_else(|| trouble("empty ring".into()))?;
        let mut buffer = LookupBuffer::default();
        let set = ring.get(KEY, Operation::WRITE, health, &mut buffer);
        match *set.map_err(|error| trouble(error.to_string()))?.instances {
            [leader] => Ok(Arc::clone(&ring.instance(leader).addr)),
            _ => {
                let text = "too many addresses (more that one) return when asking the ring who should run \
                            the compactor, will check again";
                Err(LogLine::new(Level::Error, "compactor.go:487", text))
            }
        }
    }
}
