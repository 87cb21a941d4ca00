//! What clients meet on their way to the ring, and behind it.

use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{
    Folders, GatewayState, ObjectStoreFault, Pod, Simulation, StaleEndpoint, Supervisor, Target,
};

use super::outcome::{RequestLevel, Unsimulated};

/// Why requests fare differently from what the ring makes of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hindrance {
    Unsimulated(Unsimulated),
    StaleEndpoint(StaleEndpoint),
    ObjectStoreDown,
    NoGateway,
    /// The only query frontend is away.
    NoFrontend,
    /// Another gateway is up, but the Service still lists a lost one.
    SilentGateway,
    /// It also replaces the pods that answer queries. A run leaves them alone if there are several.
    Rollout,
}

impl Hindrance {
    /// The one that matters most.
    pub fn find(simulation: &Simulation, kind: RequestKind) -> Option<Self> {
        let is_store_down = simulation.object_store_fault() == Some(ObjectStoreFault::Everything);
        let found = [
            replaces_query_pods(simulation).then_some(Self::Rollout),
            simulation.stale_endpoint(kind).map(Self::StaleEndpoint),
            is_store_down.then_some(Self::ObjectStoreDown),
            simulation.gateways().any(|it| it == GatewayState::Silent).then_some(Self::SilentGateway),
            simulation.lacks_gateway().then_some(Self::NoGateway),
            simulation.lacks_frontend().then_some(Self::NoFrontend),
        ];
        let unsimulated = Unsimulated::list(simulation).map(Self::Unsimulated);
        let hindering =
            found.into_iter().flatten().chain(unsimulated).filter(|it| it.level(kind) > RequestLevel::Work);
        hindering.max_by_key(|it| it.level(kind))
    }

    /// How requests fare that the ring would serve.
    pub const fn level(self, kind: RequestKind) -> RequestLevel {
        match (self, kind) {
            (Self::NoGateway, _) | (Self::NoFrontend, RequestKind::Queries) => RequestLevel::Fail,
            (Self::SilentGateway, _) => RequestLevel::Retried,
            (Self::StaleEndpoint(StaleEndpoint { is_silent: true, .. }), RequestKind::Queries) => {
                RequestLevel::SomeFail
            }
            (Self::StaleEndpoint(_) | Self::Unsimulated(Unsimulated::OverlappingPods), _) => {
                RequestLevel::Retried
            }
            (Self::Rollout, RequestKind::Queries) => RequestLevel::Retried,
            (Self::Unsimulated(Unsimulated::NoDns), _)
            | (Self::Unsimulated(Unsimulated::ClockBehind), RequestKind::Pushes) => RequestLevel::Unknown,
            (Self::Unsimulated(Unsimulated::SharedVolume | Unsimulated::ClockBehind), _)
            | (_, RequestKind::Pushes) => RequestLevel::Work,
            (Self::Unsimulated(_), RequestKind::Queries) => RequestLevel::Unknown,
            (Self::ObjectStoreDown, RequestKind::Queries) => RequestLevel::Incomplete,
        }
    }
}

impl Unsimulated {
    pub fn list(simulation: &Simulation) -> impl Iterator<Item = Self> + use<> {
        /// Loki's default for `creation_grace_period`, in nanoseconds.
        const MAX_CLOCK_LAG: i64 = 600_000_000_000;

        let is_behind = |pod: &Pod| {
            pod.clock_offset < -MAX_CLOCK_LAG && !pod.foreign && pod.target.has_distributor() && pod.is_up()
        };
        // If no scheduler runs, simulated queries fail too.
        let is_scheduler_cut_off = !simulation.world.network.is_healthy()
            && [Target::Backend, Target::QueryScheduler].iter().any(|it| is_out_of_reach(simulation, *it))
            && !simulation.lacks_scheduler();
        // Only a described cluster has Services.
        let lacks_dns = simulation.world.dns.is_down() && simulation.settings().supervisor.is_some();

        let found = [
            (is_out_of_reach(simulation, Target::QueryFrontend) && !simulation.lacks_frontend())
                .then_some(Self::NoQueryFrontend),
            is_out_of_reach(simulation, Target::IndexGateway).then_some(Self::NoIndexGateway),
            is_scheduler_cut_off.then_some(Self::NoScheduler),
            lacks_dns.then_some(Self::NoDns),
            simulation.pods.iter().any(is_behind).then_some(Self::ClockBehind),
            Self::find_in_drain(simulation),
            Self::find_overlap(simulation),
        ];
        found.into_iter().flatten()
    }

    fn find_in_drain(simulation: &Simulation) -> Option<Self> {
        let is_draining =
            || simulation.is_rollout_in_progress() && simulation.pods.iter().any(Pod::is_cordoned);
        (simulation.settings().lone_query_pod && is_draining()).then_some(Self::LoneQueryPod)
    }

    fn find_overlap(simulation: &Simulation) -> Option<Self> {
        let settings = simulation.settings();
        if settings.supervisor != Some(Supervisor::RollingDeployment) || !simulation.is_rollout_in_progress()
        {
            return None;
        }
        let mut ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
        let first = ingesters.next()?;
        // Of several pods, the others do the work. And a drain evicts a pod before its successor exists.
        if ingesters.next().is_some() || first.is_cordoned() || first.awaited_repair().is_some() {
            return None;
        }
        let Folders { wal, chunks, .. } = settings.folders?;
        let has_volume = wal.max(chunks.unwrap_or(wal)).is_persistent();
        Some(if has_volume { Self::SharedVolume } else { Self::OverlappingPods })
    }
}

/// Single binaries answer queries themselves, so their run leaves nothing out.
fn replaces_query_pods(simulation: &Simulation) -> bool {
    let is_query_pod = |pod: &Pod| !pod.foreign && pod.target.has_querier() && !pod.target.has_ingester();

    simulation.is_rollout_in_progress()
        && simulation.settings().supervisor.is_some_and(Supervisor::is_kubernetes)
        && simulation.pods.iter().any(is_query_pod)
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
