//! The pods that a request passes before it reaches the ring, and which of them have no spare.

use ringside_engine::sim::Target;

use super::ClusterShape;
use crate::facts::tuning::{Tunable, Tuned};
use crate::facts::{Chart, ClusterFacts, OTHER_TARGETS};

/// A kind of pod that a run replaces, if the cluster has only one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PathPod {
    pub target: Target,
    /// The setting that counts them.
    pub setting: &'static str,
    /// Their section in the chart's values.
    pub component: &'static str,
    pub noun: &'static str,
    /// Whether an upgrade keeps the only pod until its successor is Ready.
    pub surge: Tunable,
}

impl PathPod {
    pub const ALL: [Self; 4] = [
        Self::new(Target::Read, ["read", "read", "read pod"], Tunable::QuerierSurge),
        Self::new(Target::Distributor, ["distributor"; 3], Tunable::DistributorSurge),
        Self::new(Target::Querier, ["querier"; 3], Tunable::QuerierSurge),
        Self::new(
            Target::QueryFrontend,
            ["query_frontend", "queryFrontend", "query frontend"],
            Tunable::FrontendSurge,
        ),
    ];

    const fn new(target: Target, [setting, component, noun]: [&'static str; 3], surge: Tunable) -> Self {
        Self { target, setting, component, noun, surge }
    }

    pub fn of(target: Target) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.target == target)
    }

    /// Its place in `other_pods`.
    pub fn index(self) -> usize {
        OTHER_TARGETS.iter().position(|target| *target == self.target).unwrap_or_default()
    }
}

/// Of several gateway pods.
const fn gives_gateways_a_budget(chart: Option<Chart>) -> bool {
    !matches!(chart, Some(Chart::Community | Chart::OlderCommunity))
}

/// What files say about the gateways.
#[derive(Debug, Clone, Copy)]
pub struct GatewayFacts {
    pub has_budget: bool,
    pub is_pinned: bool,
    pub stop_together: bool,
}

impl ClusterFacts {
    /// Only keeps what can matter, and what the chart doesn't imply.
    pub fn describe_gateways(&mut self, gateways: GatewayFacts) {
        if self.gateway_pods.assumed() > Some(1)
            && gateways.has_budget != gives_gateways_a_budget(self.chart.assumed())
        {
            self.tuning.set(Tunable::GatewayBudget, Tuned::switch(gateways.has_budget));
        }
        if self.gateway_pods.assumed() > Some(0) {
            self.tuning.set(Tunable::GatewayPinned, Tuned::switch(gateways.is_pinned));
            self.tuning.set(Tunable::GatewayRecreate, Tuned::switch(gateways.stop_together));
        }
    }

    /// `surges` is only asked about the kinds that have one pod.
    pub fn describe_surges(&mut self, surges: &dyn Fn(PathPod) -> bool) {
        for kind in PathPod::ALL {
            if self.other_pods[kind.index()].assumed() == Some(1) && surges(kind) {
                self.tuning.set(kind.surge, Tuned::switch(true));
            }
        }
    }
}

impl ClusterShape {
    /// The gateway pods that a run has. Without Kubernetes, nothing would replace a lost one.
    pub fn simulated_gateways(self) -> u8 {
        let count = self.gateway_pods.filter(|_| self.platform.is_kubernetes()).unwrap_or(0);
        let on_separate_nodes = if self.are_gateways_pinned() { count.min(1) } else { count };
        on_separate_nodes.try_into().unwrap_or(u8::MAX)
    }

    pub fn are_gateways_pinned(self) -> bool {
        self.tuning.is_on(Tunable::GatewayPinned)
    }

    pub(super) fn usual_gateway_budget(self) -> Tuned {
        Tuned::switch(gives_gateways_a_budget(self.chart))
    }

    /// Whether a drain evicts several gateways one at a time.
    pub fn has_gateway_budget(self) -> bool {
        self.tuning.or(&self.usual_tuning()).is_on(Tunable::GatewayBudget)
    }

    pub fn with_gateway_budget(mut self, has_budget: bool) -> Self {
        self.tuning.set(Tunable::GatewayBudget, Tuned::switch(has_budget));
        self.tuning = self.tuning.without(&self.usual_tuning());
        self
    }

    /// Whether an upgrade stops all gateways before it starts new ones.
    pub fn recreates_gateways(self) -> bool {
        self.simulated_gateways() > 0 && self.tuning.is_on(Tunable::GatewayRecreate)
    }

    pub fn with_recreated_gateways(mut self, are_recreated: bool) -> Self {
        self.tuning.set(Tunable::GatewayRecreate, Tuned::switch(are_recreated));
        self
    }

    /// With the pods before the ring, the gateways' strategy and the disruption budgets of `other`.
    pub fn with_spares_of(self, other: Self) -> Self {
        let Self { gateway_pods, given_budget, other_pods, .. } = other;
        Self { gateway_pods, given_budget, other_pods, ..self }
            .with_gateway_budget(other.has_gateway_budget())
            .with_recreated_gateways(other.tuning.is_on(Tunable::GatewayRecreate))
    }

    pub fn count_of(self, kind: PathPod) -> Option<u16> {
        self.other_pods[kind.index()]
    }

    pub fn lone_pods(self) -> impl Iterator<Item = PathPod> {
        PathPod::ALL.into_iter().filter(move |kind| self.count_of(*kind) == Some(1))
    }

    /// The lone pods that an upgrade stops before their successors run.
    pub fn pods_stopped_by_upgrade(self) -> impl Iterator<Item = PathPod> {
        self.lone_pods().filter(move |kind| !self.tuning.is_on(kind.surge))
    }

    /// The lone pods that real queries need, and simulated ones don't.
    pub fn unsimulated_lone_pods(self) -> impl Iterator<Item = Target> {
        let lone = OTHER_TARGETS.into_iter().zip(self.other_pods).filter(|(_, count)| *count == Some(1));
        lone.map(|(target, _)| target).filter(|target| {
            matches!(target, Target::Backend | Target::QueryScheduler | Target::IndexGateway)
        })
    }
}
