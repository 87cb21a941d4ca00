//! Where an ingester is in a restart or on its way out.

use std::ops::Range;

use super::account::LineAccount;
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::sim::events::event::EventKind;
use crate::sim::{Pod, Process, ServiceState, Simulation, World};

/// Where one lane stands for several pods, it shows the last of their phases in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum IngesterPhase {
    /// It doesn't exist yet, or nothing depends on it any more.
    Idle,
    /// It was removed without a flush.
    Abandoned,
    Active,
    /// It has flushed and gone for good, but queries can't find its chunks yet.
    IndexPending,
    /// It takes requests, and waits for `min_ready_duration` and the next probe.
    NotReady,
    /// It takes requests, but can't become ready while the ring has an unhealthy entry.
    Blocked,
    Down,
    Replaying,
    Flushing,
}

impl IngesterPhase {
    /// What a running ingester waits for, if it isn't ready yet.
    pub fn before_ready(pod: &Pod, simulation: &Simulation) -> Option<Self> {
        let process = pod.process.as_deref()?;
        match process.ingester_state()? {
            ServiceState::Starting => Some(Self::Replaying),
            ServiceState::Running if simulation.is_ready(pod.index) => None,
            ServiceState::Running if waits_for_dead_entry(process, &simulation.world) => Some(Self::Blocked),
            ServiceState::Running => Some(Self::NotReady),
            _ => None,
        }
    }
}

impl LineAccount<'_> {
    pub fn phase(&self, pod: &Pod) -> IngesterPhase {
        let is_removed = self.simulation.is_scaled_down(pod);
        let Some(process) = pod.process.as_deref() else {
            return if is_removed { self.phase_after_leaving(pod) } else { IngesterPhase::Down };
        };
        let flushes = process.final_flush.is_some() || self.ledger.storage(pod.index).final_flush().is_some();
        match process.ingester_state().unwrap_or(ServiceState::Waiting) {
            ServiceState::Starting | ServiceState::Running => {
                IngesterPhase::before_ready(pod, self.simulation).unwrap_or(IngesterPhase::Active)
            }
            ServiceState::Stopping if flushes => IngesterPhase::Flushing,
            ServiceState::Terminated if is_removed || !process.stop_received => self.phase_after_leaving(pod),
            _ => IngesterPhase::Down,
        }
    }

    /// From the start of a pod to the end of its WAL replay, while that is under way.
    pub fn replay(&self, pod: &Pod) -> Option<Range<Instant>> {
        let process = pod.process.as_deref()?;
        if process.ingester_state()? != ServiceState::Starting {
            return None;
        }
        let started = self.ledger.storage(pod.index).latest_start()?;
        let (end, _) = self.simulation.world.scheduler.iter().find(|(_, event)| {
            matches!(event.what, EventKind::WalReplayed)
                && event.pod == pod.index
                && event.epoch == process.epoch
        })?;
        Some(Instant::from_nanos(started.max(0).unsigned_abs())..end)
    }

    fn phase_after_leaving(&self, pod: &Pod) -> IngesterPhase {
        let storage = self.ledger.storage(pod.index);
        let Some(flushed) = storage.final_flush() else { return IngesterPhase::Abandoned };
        match storage.upload_time(flushed, self.now, &self.ledger.timing) {
            Some(uploaded) if uploaded > self.oldest_download => IngesterPhase::IndexPending,
            _ => IngesterPhase::Idle,
        }
    }
}

pub(crate) fn waits_for_dead_entry(process: &Process, world: &World) -> bool {
    let health = process.heartbeat_health(world);
    let mut entries =
        process.ring_view(RingKind::Ingester).into_iter().flat_map(|view| view.iter_with_heartbeats());
    world.options.lifecycler.readiness_check_ring_health
        && entries.any(|(_, _, heartbeat)| !health.is_recent(heartbeat))
}
