//! What Kubernetes or Docker does about a Loki that is dead, or that doesn't become ready.
//!
//! Difference from Kubernetes: the liveness probe only watches a pod until it has passed once.

use std::time::Duration;

use super::pod::Pod;
use super::supervision::{EVICTION_TIME, RESTART_DELAY, Repair, Task, backoff_after};
use crate::base::time::Instant;
use crate::sim::events::event::EventKind;
use crate::sim::events::journal::{ExitReason, JournalEvent};
use crate::sim::lines::phase::waits_for_dead_entry;
use crate::sim::{Lifetime, Simulation, Supervisor, World};

/// Kubernetes' defaults: the third failure in a row kills the container.
const PROBE_PERIOD: Duration = Duration::from_secs(10);
const TOLERATED_FAILURES: u32 = 2;
/// One kill may take the WAL with it, after which the pod starts in time.
const KILLS_IN_A_LOOP: u32 = 2;
const MIN_RESTART_TIME: Duration = Duration::from_secs(5);

impl Pod {
    fn plan(&mut self, at: Instant, task: Task, world: &mut World) {
        self.supervision.task = Some((at, task));
        world.schedule(at, self.index, 0, EventKind::Probe);
    }

    pub(super) fn supervise_start(&mut self, world: &mut World) {
        self.supervision.task = None;
        self.supervision.awaited = None;
        self.supervision.node_silent_since = None;

        if let Some(limit) = world.settings.liveness_limit
            && self.is_ingester()
        {
            let delay = limit.0.saturating_sub(PROBE_PERIOD * TOLERATED_FAILURES);
            self.plan(world.now + delay, Task::ProbeLiveness { kills_at: world.now + limit.0 }, world);
        }
    }

    pub(crate) fn run_due_task(&mut self, world: &mut World) {
        let Some((_, task)) = self.supervision.task.take_if(|(at, _)| *at == world.now) else { return };
        match task {
            Task::ProbeLiveness { kills_at } => self.probe_liveness(kills_at, world),
            Task::Restart => self.start(world),
            Task::ReplaceElsewhere => {
                self.end_lifetimes(&[Lifetime::Node], world);
                self.start(world);
            }
        }
    }

    fn probe_liveness(&mut self, kills_at: Instant, world: &mut World) {
        let Some(process) = &mut self.process else { return };
        if !self.paused && process.handle_ready_request(world).0 == 200 {
            return;
        }
        if world.now < kills_at {
            return self.plan(
                kills_at.min(world.now + PROBE_PERIOD),
                Task::ProbeLiveness { kills_at },
                world,
            );
        }

        // A longer probe wouldn't help a pod that waits for another.
        if !(process.runs_ingester() && waits_for_dead_entry(process, world)) {
            self.supervision.liveness_kills += 1;
        }
        let text = format!("the liveness probe kills {}", self.name);
        world.record(Some(self.index), JournalEvent::Fault { text, hurts: true });
        let earlier_crashes = self.crash_count;
        self.exit(ExitReason::Killed, world);
        self.crash_count = earlier_crashes + 1;
        self.plan(world.now + backoff_after(RESTART_DELAY, earlier_crashes), Task::Restart, world);
    }

    /// A pod that a command has stopped stays down, even if it was in a crash loop.
    pub(crate) fn hold_down(&mut self) {
        self.supervision.task.take_if(|(_, task)| *task != Task::ReplaceElsewhere);
        self.supervision.liveness_kills = 0;
        self.is_restarting = false;
    }

    pub(crate) fn start_once_down(&mut self, world: &mut World) {
        self.is_restarting = self.is_up();
        if !self.is_up() {
            let pause = world.options.deployment.replacement.0.max(MIN_RESTART_TIME);
            self.plan(world.now + pause, Task::Restart, world);
        }
    }

    /// The process has already ended.
    pub(crate) fn lose_node(&mut self, world: &mut World) {
        // Docker keeps a container through a restart of its machine.
        self.end_lifetimes(&[Lifetime::Pod], world);
        let Some(supervisor) = world.settings.supervisor else { return };

        self.supervision.node_silent_since = Some(world.now);
        if !supervisor.is_deployment() || world.settings.pinned {
            self.supervision.awaited = Some(Repair::RestoreNode);
        } else if self.folders(world).has(Lifetime::Claim) {
            self.supervision.awaited = Some(Repair::MoveVolume);
        } else {
            self.plan(world.now + EVICTION_TIME, Task::ReplaceElsewhere, world);
        }
    }

    pub(crate) fn destroy_disk(&mut self, world: &mut World) {
        self.exit(ExitReason::Killed, world);
        self.hold_down();
        self.lose_disk(world);
        if self.supervision.awaited == Some(Repair::RestoreNode) {
            self.supervision.awaited = Some(Repair::ReplacePod);
        }
    }

    pub(crate) fn apply_restart_policy(&mut self, world: &mut World) {
        if self.is_up() {
            return;
        }
        let has_rebooted = self.supervision.node_silent_since.take().is_some();
        world.hosts[self.index as usize].dark = false;

        match world.settings.supervisor {
            Some(Supervisor::Never) => self.supervision.awaited = Some(Repair::Start),
            Some(Supervisor::OnFailure) if has_rebooted => self.supervision.awaited = Some(Repair::Start),
            _ => self.start(world),
        }
    }

    /// Starts the pod, unless its only node takes none.
    pub(crate) fn start_if_schedulable(&mut self, world: &mut World) {
        if self.supervision.is_cordoned && world.settings.pinned && !self.is_up() {
            self.supervision.awaited = Some(Repair::Uncordon);
        } else {
            self.start(world);
        }
    }

    pub fn awaited_repair(&self) -> Option<Repair> {
        if self.supervision.liveness_kills >= KILLS_IN_A_LOOP {
            return Some(Repair::FixProbe);
        }
        self.supervision.awaited.or(self.disk_full.then_some(Repair::FreeSpace))
    }
}

impl Simulation {
    /// What a person has to do before all pods work again.
    pub fn awaited_repair(&self) -> Option<Repair> {
        let desired = self.pods.iter().filter(|pod| !pod.foreign && !self.is_scaled_down(pod));
        desired.filter_map(Pod::awaited_repair).max()
    }
}
