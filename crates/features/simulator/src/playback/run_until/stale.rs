//! The check for `StopCondition::Unhealthy`: a process sees an instance's heartbeat as expired.

use std::time::Duration;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{GoDuration, Pod, Process, Simulation};

use super::{INGESTER_RING, watching_process};

/// Finds out when a process will next see an instance as UNHEALTHY.
///
/// Heartbeats in a process's copy of the ring only get newer, except on state changes, which are in the
/// journal. The cached expiry is therefore never too late. When it is reached, all processes are checked
/// again.
#[derive(Debug, Clone, Default)]
pub(super) struct StalenessCheck {
    /// The earliest instant at which a heartbeat can become too old.
    pub(super) next_expiry: Option<Instant>,
}

impl StalenessCheck {
    /// If a process sees the instance as UNHEALTHY, returns a description and that process's pod.
    /// `has_changes` says whether rings or running processes may have changed.
    pub(super) fn check(
        &mut self,
        id: &str,
        simulation: &Simulation,
        has_changes: bool,
    ) -> Option<(String, Option<u32>)> {
        let is_due = |expiry: Instant| expiry <= simulation.now();
        if !has_changes && !self.next_expiry.is_some_and(is_due) {
            return None;
        }
        let heartbeats = || simulation.pods.iter().filter_map(|pod| Some((pod, last_heartbeat(pod, id)?)));
        let expiry = |(process, heartbeat): (&Process, WallTime)| expires_at(process, heartbeat, simulation);
        self.next_expiry = heartbeats().map(|(_, seen)| expiry(seen)).min();
        self.next_expiry.filter(|at| is_due(*at))?;
        let (pod, (process, _)) = heartbeats().find(|(_, seen)| is_due(expiry(*seen)))?;
        let (name, limit) = (&pod.name, GoDuration(process.heartbeat_timeout));
        let description =
            format!("{name} sees {id} as UNHEALTHY: its last heartbeat is older than the limit of {limit}");
        Some((description, Some(pod.index)))
    }
}

/// A pod's process, with the instance's last heartbeat in its copy of the ring.
fn last_heartbeat<'p>(pod: &'p Pod, id: &str) -> Option<(&'p Process, WallTime)> {
    let process = watching_process(pod)?;
    let entry = process.ring_desc(INGESTER_RING)?.ingesters.get(id)?;
    (entry.state != InstanceState::Left).then(|| (process, WallTime::from_unix_secs(entry.timestamp)))
}

/// The first nanosecond at which a process finds this heartbeat too old.
fn expires_at(process: &Process, heartbeat: WallTime, simulation: &Simulation) -> Instant {
    let last_healthy_nanos = heartbeat.unix_nanos() + process.heartbeat_timeout.as_nanos() as i128;
    let start_nanos = simulation.world.clock(process.clock_offset).wall_time_at(Instant::START).unix_nanos();
    let nanos = u64::try_from((last_healthy_nanos - start_nanos + 1).max(0)).unwrap_or(u64::MAX);
    Instant::START + Duration::from_nanos(nanos)
}
