//! What happens to pods without a command, as data that can be merged and worded in any tense.

use std::sync::Arc;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Pod, Simulation};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PodChange {
    Ready,
    Restarted,
    Stopped,
    Killed,
    /// Its grace period ended during its last flush.
    KilledInFlush,
    Crashed,
    Suspected,
    Dead,
    Unhealthy,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PodEvent {
    pub(crate) at: Instant,
    pub(crate) change: PodChange,
    /// `None` if the pod is only missed because it is on the other side of a cut network.
    pub(crate) pod: Option<Arc<str>>,
}

impl PodEvent {
    /// Heartbeats have whole seconds, so one expires just after a whole second, and the next sample finds that.
    pub(crate) fn began_at(&self) -> Instant {
        const SECOND: u64 = 1_000_000_000;

        match (self.change, self.at.nanos()) {
            (PodChange::Unhealthy, nanos @ 1..) => Instant::from_nanos((nanos - 1) / SECOND * SECOND + 1),
            _ => self.at,
        }
    }

    pub(super) fn new(at: Instant, change: PodChange, name: &Arc<str>, simulation: &Simulation) -> Self {
        let is_across_cut = change == PodChange::Unhealthy
            && simulation.world.network.is_partitioned()
            && simulation.pod(name).is_some_and(Pod::is_responsive);
        Self { at, change, pod: (!is_across_cut).then(|| Arc::clone(name)) }
    }
}
