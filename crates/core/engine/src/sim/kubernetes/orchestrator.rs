//! The pods' orchestrator, which starts their processes, probes their readiness, and restarts them when they
//! exit.

use std::time::Duration;

use super::pod::Pod;
use super::supervision::{Supervision, backoff_after};
use crate::sim::events::event::EventKind;
use crate::sim::events::journal::{ExitReason, JournalEvent};
use crate::sim::lines::storage::StorageEvent;
use crate::sim::process::Process;
use crate::sim::{Lifetime, Supervisor, World};

impl Pod {
    pub(crate) fn start(&mut self, world: &mut World) {
        if self.process.is_some() {
            return;
        }
        if self.settings.volume == Some(!self.has_volume) {
            self.has_volume = !self.has_volume;
            self.lose_disk(world);
        }
        self.move_folders(world);
        self.epoch += 1;
        self.paused = false;
        self.ready = false;
        self.probe_failures = 0;
        let host = &mut world.hosts[self.index as usize];
        (host.epoch, host.dark) = (self.epoch, false);
        let ip = host.ip;
        world.add_to_fingerprint(u64::from(self.index) << 32 | u64::from(self.epoch));
        world.record(Some(self.index), JournalEvent::Started { run: self.epoch });
        world.record_storage(self.index, StorageEvent::Started);
        if let Some(zone) = &self.settings.zone {
            self.zone = zone.as_str().into();
            self.zone_number = world.intern_zone(zone);
            world.network.move_to_zone(self.index, self.zone_number);
        }
        self.process = Some(Box::new(Process::new(self, world)));
        let init_delay = self.init_override.memberlist_delay.take().unwrap_or(world.options.deployment.init);
        world.schedule(world.now + init_delay.0, self.index, self.epoch, EventKind::Begin);
        if world.dns.publishes_not_ready_pods() {
            self.set_listed_in_dns(ip, true, world);
        }
        let deployment = &world.options.deployment;
        if deployment.readiness_period.0 > Duration::ZERO {
            let first_probe_at = world.now + deployment.readiness_initial_delay.0;
            world.schedule(first_probe_at, self.index, self.epoch, EventKind::Probe);
        }
        self.supervise_start(world);
    }

    /// Cleans up after the process has ended for any reason, and schedules a restart after a crash.
    pub(crate) fn exit(&mut self, reason: ExitReason, world: &mut World) {
        let Some(mut process) = self.process.take() else { return };
        process.drop_memory(self, world);
        let is_clean = reason != ExitReason::Killed && process.is_built;
        world.record_storage(self.index, if is_clean { StorageEvent::Exited } else { StorageEvent::Killed });
        if is_clean {
            self.has_shutdown_marker = false;
        }
        self.was_flush_cut_short |= process.final_flush.is_some() && !world.faults.do_flushes_fail();
        if world.settings.supervisor.is_none_or(Supervisor::is_kubernetes) {
            self.end_lifetimes(&[Lifetime::Process, Lifetime::Container], world);
        } else {
            self.end_lifetimes(&[Lifetime::Process], world);
        }
        if self.is_deleted {
            self.delete(world);
        }
        self.paused = false;
        self.events_while_paused.clear();
        let host = &mut world.hosts[self.index as usize];
        (host.epoch, host.gossips, host.serves) = (0, false, false);
        let ip = host.ip;
        world.central.drop_owner(self.index + 1);
        self.set_listed_in_dns(ip, false, world);
        world.add_to_fingerprint(u64::from(self.index) << 8 | reason as u64);
        world.record(Some(self.index), JournalEvent::Exited { reason });
        self.set_ready(false, String::new(), world);
        if self.is_restarting {
            return self.start_once_down(world);
        }
        let backoff = world.options.deployment.restart_backoff.0;
        // A pod that received SIGTERM is not restarted, even if it was killed when its grace period ended.
        if reason != ExitReason::Stopped && !process.stop_received && backoff > Duration::ZERO {
            let backoff = backoff_after(backoff, self.crash_count);
            self.crash_count += 1;
            world.schedule(world.now + backoff, self.index, 0, EventKind::Start);
        }
    }

    /// Runs a readiness probe against `/ready`.
    pub(crate) fn probe(&mut self, world: &mut World) {
        const FAILURE_THRESHOLD: u32 = 3;

        let period = world.options.deployment.readiness_period.0;
        world.schedule(world.now + period, self.index, self.epoch, EventKind::Probe);
        let response = match &mut self.process {
            Some(process) if !self.paused => process.handle_ready_request(world),
            _ => (0, "no answer".into()),
        };
        if response.0 == 200 {
            self.probe_failures = 0;
            self.crash_count = 0;
            self.set_ready(true, response.1, world);
        } else {
            self.probe_failures += 1;
            if self.probe_failures >= FAILURE_THRESHOLD || !self.ready {
                self.set_ready(false, response.1, world);
            }
        }
    }

    fn set_ready(&mut self, ready: bool, body: String, world: &mut World) {
        if std::mem::replace(&mut self.ready, ready) == ready {
            return;
        }
        if ready {
            self.supervision = Supervision::default();
        }
        world.record(Some(self.index), JournalEvent::Readiness { ready, body });
        if !world.dns.publishes_not_ready_pods() {
            let ip = world.hosts[self.index as usize].ip;
            self.set_listed_in_dns(ip, ready, world);
        }
    }

    fn set_listed_in_dns(&self, ip: u32, is_listed: bool, world: &mut World) {
        if !self.foreign {
            world.dns.set_listed(world.now, ip, is_listed);
        }
    }
}
