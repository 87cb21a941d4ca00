//! The check for `StopCondition::Unhealthy`: a process sees an instance's heartbeat as expired.

use std::sync::Arc;
use std::time::Duration;

use super::INGESTER_RING;
use crate::base::time::{Instant, WallTime, format_age};
use crate::dskit::ring::{HeartbeatHealth, InstanceState};
use crate::sim::{GoDuration, Pod, Process, Simulation, StoreKind};

/// Finds out when a process will next see an instance as UNHEALTHY.
///
/// Heartbeats in a process's copy of the ring only get newer, except on state changes, which are in the
/// journal. The cached expiry is therefore never too late. When it is reached, all processes are checked
/// again.
#[derive(Debug, Clone, Default)]
pub(super) struct StalenessCheck {
    /// The earliest instant at which a heartbeat can become too old.
    next_expiry: Option<Instant>,
    is_expiry_cached: bool,
    /// A fingerprint of the ring copies that processes received from the central store. It detects store
    /// updates, which aren't in the journal.
    store_fingerprint: usize,
}

impl StalenessCheck {
    /// If a process sees the instance as UNHEALTHY, returns a description and that process's pod.
    /// `has_changes` says whether the journal has new entries about rings or running processes.
    pub(super) fn check(
        &mut self,
        id: &str,
        simulation: &Simulation,
        has_changes: bool,
    ) -> Option<(String, u32)> {
        if has_changes || self.poll_store_update(simulation) {
            self.is_expiry_cached = false;
        }
        self.deadline(id, simulation).filter(|expiry| *expiry <= simulation.now())?;
        let describe_if_stale = |pod: &Pod| {
            let process = watching_process(pod)?;
            let entry = process.ring_desc(INGESTER_RING)?.ingesters.get(id)?;
            let timeout = process.heartbeat_timeout;
            let wall_time = process.wall_time(&simulation.world);
            let is_stale = entry.state != InstanceState::Left
                && !HeartbeatHealth::at(wall_time, timeout).is_recent(entry.timestamp);
            let age = wall_time.since(WallTime::from_unix_secs(entry.timestamp)).unwrap_or_default();
            is_stale.then(|| {
                let description = format!(
                    "{} sees {id} as UNHEALTHY: its last heartbeat is {} old, the limit is {}",
                    pod.name,
                    format_age(age),
                    GoDuration(timeout)
                );
                (description, pod.index)
            })
        };
        let found = simulation.pods.iter().find_map(describe_if_stale);
        // If nothing was found, a new heartbeat has arrived, and the expiry has to be recomputed.
        self.is_expiry_cached = found.is_some();
        found
    }

    /// The earliest time at which a process may see the instance as UNHEALTHY.
    pub(super) fn deadline(&mut self, id: &str, simulation: &Simulation) -> Option<Instant> {
        if !self.is_expiry_cached || self.next_expiry.is_some_and(|expiry| expiry <= simulation.now()) {
            self.next_expiry = simulation.pods.iter().filter_map(|pod| expires_at(pod, id, simulation)).min();
            self.is_expiry_cached = true;
        }
        self.next_expiry
    }

    /// Whether any process has received a new copy of the ring from the central store since the last call.
    fn poll_store_update(&mut self, simulation: &Simulation) -> bool {
        if simulation.world.options.store == StoreKind::Memberlist {
            return false;
        }
        let pod_fingerprint = |pod: &Pod| {
            let slot = pod.process.as_ref()?.ring_slot(INGESTER_RING)?;
            slot.watched
                .as_ref()
                .map(|desc| Arc::as_ptr(desc).addr().wrapping_mul(2 * pod.index as usize + 1))
        };
        let fingerprint = simulation.pods.iter().filter_map(pod_fingerprint).fold(0, usize::wrapping_add);
        std::mem::replace(&mut self.store_fingerprint, fingerprint) != fingerprint
    }
}

/// The pod's process, if it is running in this cluster and watches the ring.
fn watching_process(pod: &Pod) -> Option<&Process> {
    let process = pod.process.as_deref().filter(|_| !pod.paused && !pod.foreign)?;
    process.ring_slot(INGESTER_RING).map(|_| process)
}

/// The first nanosecond at which a pod's process sees the instance as UNHEALTHY.
fn expires_at(pod: &Pod, id: &str, simulation: &Simulation) -> Option<Instant> {
    let process = watching_process(pod)?;
    let entry = process
        .ring_desc(INGESTER_RING)?
        .ingesters
        .get(id)
        .filter(|entry| entry.state != InstanceState::Left)?;
    let timeout = process.heartbeat_timeout;
    let last_healthy_nanos =
        WallTime::from_unix_secs(entry.timestamp).unix_nanos() + timeout.as_nanos() as i128;
    let start_nanos = simulation.world.clock(process.clock_offset).wall_time_at(Instant::START).unix_nanos();
    let nanos = u64::try_from((last_healthy_nanos - start_nanos + 1).max(0)).unwrap_or(u64::MAX);
    Some(Instant::START + Duration::from_nanos(nanos))
}
