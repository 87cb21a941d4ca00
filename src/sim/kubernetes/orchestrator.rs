//! The orchestrator of the pods: it starts their processes, checks their readiness, and restarts them when they exit.

use std::time::Duration;

use super::pod::Pod;
use crate::sim::World;
use crate::sim::events::event::EventKind;
use crate::sim::events::journal::{Exit, JournalEvent};
use crate::sim::process::Process;

impl Pod {
    pub(crate) fn start(&mut self, world: &mut World) {
        if self.process.is_some() {
            return;
        }
        self.epoch += 1;
        self.paused = false;
        self.ready = false;
        self.probe_failures = 0;
        let host = &mut world.hosts[self.index as usize];
        (host.epoch, host.dark) = (self.epoch, false);
        let ip = host.ip;
        world.mix(u64::from(self.index) << 32 | u64::from(self.epoch));
        world.note(Some(self.index), JournalEvent::Started { run: self.epoch });
        self.process = Some(Box::new(Process::new(self, world)));
        let init = self.next_init.takes.take().unwrap_or(world.options.deployment.init);
        world.plan(world.now + init.0, self.index, self.epoch, EventKind::Begin);
        if world.dns.publishes_not_ready() {
            self.publish(ip, true, world);
        }
        let deployment = &world.options.deployment;
        if deployment.readiness_period.0 > Duration::ZERO {
            let first = world.now + deployment.readiness_initial_delay.0;
            world.plan(first, self.index, self.epoch, EventKind::Probe);
        }
    }

    /// The process is gone, whatever the reason.
    pub(crate) fn exit(&mut self, reason: Exit, world: &mut World) {
        let Some(mut process) = self.process.take() else { return };
        let keeps_log = world.options.ingester.wal && !self.disk_full;
        // The part of the log that it had not replayed yet is still there.
        self.wal.extend(process.requests.crash(keeps_log, world));
        self.paused = false;
        self.backlog.clear();
        let host = &mut world.hosts[self.index as usize];
        (host.epoch, host.gossips, host.serves) = (0, false, false);
        let ip = host.ip;
        world.central.drop_owner(self.index + 1);
        self.publish(ip, false, world);
        world.mix(u64::from(self.index) << 8 | reason as u64);
        world.note(Some(self.index), JournalEvent::Exited { reason });
        self.set_ready(false, String::new(), world);
        let pause = world.options.deployment.restart_backoff.0;
        // A pod that had to stop is not restarted, even if it was killed in the end.
        if reason != Exit::Stopped && !process.stop_received && pause > Duration::ZERO {
            const LONGEST: Duration = Duration::from_secs(300);

            let pause = pause.saturating_mul(1 << self.crashes.min(16)).min(LONGEST);
            self.crashes += 1;
            world.plan(world.now + pause, self.index, 0, EventKind::Start);
        }
    }

    /// The orchestrator asks `/ready`.
    pub(crate) fn probe(&mut self, world: &mut World) {
        const FAILURES: u32 = 3;

        let period = world.options.deployment.readiness_period.0;
        world.plan(world.now + period, self.index, self.epoch, EventKind::Probe);
        let answer = match &mut self.process {
            Some(process) if !self.paused => process.ready(world),
            _ => (0, "no answer".into()),
        };
        if answer.0 == 200 {
            self.probe_failures = 0;
            self.crashes = 0;
            self.set_ready(true, answer.1, world);
        } else {
            self.probe_failures += 1;
            if self.probe_failures >= FAILURES || !self.ready {
                self.set_ready(false, answer.1, world);
            }
        }
    }

    fn set_ready(&mut self, ready: bool, body: String, world: &mut World) {
        if std::mem::replace(&mut self.ready, ready) == ready {
            return;
        }
        world.note(Some(self.index), JournalEvent::Readiness { ready, body });
        if !world.dns.publishes_not_ready() {
            let ip = world.hosts[self.index as usize].ip;
            self.publish(ip, ready, world);
        }
    }

    fn publish(&self, ip: u32, listed: bool, world: &mut World) {
        if !self.foreign {
            world.dns.publish(world.now, ip, listed);
        }
    }
}
