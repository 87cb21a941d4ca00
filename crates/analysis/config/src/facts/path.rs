//! Reads what keeps the pods before the ring available: their least number, their update strategy and their budget.

use ringside_cluster::facts::{ClusterFacts, DisruptionBudget, Fact, Mode};
use ringside_cluster::shape::path::{GatewayFacts, PathPod};
use ringside_cluster::version::Version;
use ringside_engine::sim::Target;

use super::lookup::{Deployer, Reader};
use crate::manifests::workload::count_unavailable;
use crate::pod_spec::{requires_one_node, selects_one_node};
use crate::release::documents::Cursor;

/// From this chart version on, the values have the strategy of every Deployment. It is `maxUnavailable: 1` by
/// default, as in the templates before.
const DEPLOYMENT_STRATEGY_SINCE: Version = Version::new(17, 1, 0);
/// From this chart version on, the gateways only have a budget if the values give one.
const OWN_GATEWAY_BUDGET_SINCE: Version = Version::new(9, 4, 1);

impl Reader<'_> {
    pub(super) fn add_request_path(self, facts: &mut ClusterFacts) {
        if self.deployer == Deployer::Other {
            return;
        }
        for kind in PathPod::ALL.into_iter().filter(|kind| self.may_scale_to_one(*kind)) {
            facts.other_pods[kind.index()] = Fact::Stated(1, None);
        }
        facts.describe_surges(&|kind| self.surges(kind));

        let gateways = facts.gateway_pods.assumed().unwrap_or_default();
        facts.describe_gateways(GatewayFacts {
            has_budget: self.has_gateway_budget(gateways),
            is_pinned: self.pins_gateways(),
            stop_together: self.stops_all_gateways(gateways),
        });
    }

    fn filled_text(self, key: &str) -> Option<String> {
        self.text(key, "").ok().map(|text| text.value.to_owned()).filter(|text| !text.is_empty())
    }

    fn may_scale_to_one(self, kind: PathPod) -> bool {
        let is_read = kind.target == Target::Read;
        let key = |field| format!("{}.autoscaling.{field}", kind.component);

        self.mode == if is_read { Mode::SimpleScalable } else { Mode::Distributed }
            && self.switch(&key("enabled"), false).is_ok_and(|it| it.value)
            && self.count(&key("minReplicas"), if is_read { 2 } else { 1 }).is_ok_and(|it| it.value == 1)
    }

    fn surges(self, kind: PathPod) -> bool {
        let max_unavailable =
            self.filled_text(&format!("{}.strategy.rollingUpdate.maxUnavailable", kind.component));
        // Kubernetes rounds a percentage down.
        self.is_chart_since(DEPLOYMENT_STRATEGY_SINCE)
            && max_unavailable.is_some_and(|limit| limit == "0" || limit.ends_with('%') && limit != "100%")
    }

    fn has_gateway_budget(self, pods: usize) -> bool {
        if !self.is_chart_since(OWN_GATEWAY_BUDGET_SINCE) {
            return true;
        }
        let max = self
            .filled_text("gateway.podDisruptionBudget.maxUnavailable")
            .or(self.filled_text("gateway.maxUnavailable"));
        let min = self.filled_text("gateway.podDisruptionBudget.minAvailable");

        self.switch("gateway.podDisruptionBudget.enabled", true).is_ok_and(|it| it.value)
            && DisruptionBudget::of(pods, max.as_deref(), min.as_deref())
                .is_some_and(|it| it != DisruptionBudget::Loose)
    }

    fn stops_all_gateways(self, pods: usize) -> bool {
        let [kind, max_unavailable, max_surge] =
            ["type", "rollingUpdate.maxUnavailable", "rollingUpdate.maxSurge"]
                .map(|key| self.filled_text(&format!("gateway.deploymentStrategy.{key}")));

        kind.as_deref() == Some("Recreate")
            || count_unavailable(max_unavailable.as_deref(), max_surge.as_deref(), pods) >= pods
    }

    fn pins_gateways(self) -> bool {
        let find = |key| self.find_filled(key).map(|id| Cursor::new(&self.file.tree, id));
        find("gateway.nodeSelector").is_some_and(selects_one_node)
            || find("gateway.affinity").is_some_and(requires_one_node)
    }
}
