//! What clients meet on their way to the ring, and behind it.

use ringside_engine::internal::{
    Folders, ObjectStoreFault, StaleEndpoint, Supervisor, is_cordoned, object_store_fault, run_settings,
};
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{Pod, Simulation, Target};

use super::outcome::{RequestLevel, Unsimulated};

/// Why requests fare differently from what the ring makes of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hindrance {
    Unsimulated(Unsimulated),
    StaleEndpoint(StaleEndpoint),
    ObjectStoreDown,
}

impl Hindrance {
    /// The one that matters most.
    pub fn find(simulation: &Simulation, kind: RequestKind) -> Option<Self> {
        let is_store_down = object_store_fault(simulation) == Some(ObjectStoreFault::Everything);
        let found = [
            simulation.stale_endpoint(kind).map(Self::StaleEndpoint),
            is_store_down.then_some(Self::ObjectStoreDown),
            Unsimulated::find(simulation).map(Self::Unsimulated),
        ];
        let hindering = found.into_iter().flatten().filter(|it| it.level(kind) > RequestLevel::Work);
        hindering.max_by_key(|it| it.level(kind))
    }

    /// How requests fare that the ring would serve.
    pub const fn level(self, kind: RequestKind) -> RequestLevel {
        match (self, kind) {
            (Self::StaleEndpoint(StaleEndpoint { is_silent: true, .. }), RequestKind::Queries) => {
                RequestLevel::SomeFail
            }
            (Self::StaleEndpoint(_) | Self::Unsimulated(Unsimulated::OverlappingPods), _) => {
                RequestLevel::Retried
            }
            (Self::Unsimulated(Unsimulated::SharedVolume), _) | (_, RequestKind::Pushes) => {
                RequestLevel::Work
            }
            (Self::Unsimulated(_), RequestKind::Queries) => RequestLevel::Unknown,
            (Self::ObjectStoreDown, RequestKind::Queries) => RequestLevel::Incomplete,
        }
    }
}

impl Unsimulated {
    pub fn find(simulation: &Simulation) -> Option<Self> {
        if is_out_of_reach(simulation, Target::QueryFrontend) {
            return Some(Self::NoQueryFrontend);
        }
        if is_out_of_reach(simulation, Target::IndexGateway) {
            return Some(Self::NoIndexGateway);
        }

        let settings = run_settings(simulation);
        if settings.supervisor != Some(Supervisor::RollingDeployment) || !simulation.is_rollout_in_progress()
        {
            return None;
        }
        let mut ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
        let first = ingesters.next()?;
        // Of several pods, the others do the work. And a drain evicts a pod before its successor exists.
        if ingesters.next().is_some() || is_cordoned(first) || first.awaited_repair().is_some() {
            return None;
        }
        let Folders { wal, chunks, .. } = settings.folders?;
        let has_volume = wal.max(chunks.unwrap_or(wal)).is_persistent();
        Some(if has_volume { Self::SharedVolume } else { Self::OverlappingPods })
    }
}

/// Whether pods of this kind have run, and no querier can use any.
fn is_out_of_reach(simulation: &Simulation, target: Target) -> bool {
    let network = &simulation.world.network;
    let own = || simulation.pods.iter().filter(|pod| !pod.foreign);
    let is_usable = |pod: &Pod| {
        let mut queriers = own().filter(|other| other.target.has_querier());
        pod.is_responsive()
            && (network.is_healthy() || queriers.any(|querier| network.can_reach(querier.index, pod.index)))
    };
    let mut pods = own().filter(|pod| pod.target == target && pod.epoch > 0).peekable();
    pods.peek().is_some() && !pods.any(is_usable)
}
