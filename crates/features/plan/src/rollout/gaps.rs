//! Names the pods that are to blame for the requests that fail before they reach the ring. Runs say for how long.

use ringside_change::judge::{recreate_gateways, restart_lone_pod};
use ringside_change::outcome::{EventOutcome, RequestLevel, RequestOutcome};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::path::PathPod;
use ringside_config::ServingComponent;
use ringside_engine::base::sort;
use ringside_engine::sim::Target;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind};

use super::RolloutStrategy;
use crate::comparison::ClusterComparison;
use crate::service_gap::{GapCause, ServiceGap};

/// A component before and after the upgrade.
type Pair<'a> = (&'a ServingComponent, &'a ServingComponent);

impl ClusterComparison {
    pub(crate) fn gaps(&self) -> Vec<ServiceGap> {
        let of_lone_pods = self.lone_pod_gaps.get_or_init(|| self.restart_lone_pods());
        let of_unready_pods = self.lasting_components().find_map(|pair| self.find_unready_pod_gap(pair));
        of_unready_pods.into_iter().chain(of_lone_pods.iter().cloned()).collect()
    }

    pub(crate) fn outcome_with_lone_pods(&self) -> Option<EventOutcome> {
        let mut outcome = self.simulation.as_ref()?.verdict;
        for gap in self.gaps().iter().filter(|gap| gap.cause != GapCause::UnreadyPods) {
            let EventOutcome { pushes, queries, .. } = &mut outcome;
            for (requests, kind) in [(pushes, RequestKind::Pushes), (queries, RequestKind::Queries)] {
                let failing_seconds = gap.duration(kind).as_secs();
                if failing_seconds > 0 && !requests.has_failures() {
                    *requests = RequestOutcome { level: RequestLevel::Fail, failing_seconds, until: None };
                }
            }
        }
        Some(outcome)
    }

    /// The components without a gap whose Service sends requests to a restarting pod. Other pods answer
    /// meanwhile, so a client that retries gets through. How many requests that concerns hasn't been measured.
    pub(crate) fn components_needing_client_retries(&self) -> Vec<&'static str> {
        let is_alone = |after: &ServingComponent| match after.target {
            Target::Write => self.ingester_counts.1 == 1,
            target => stops_only_pod(self.new.shape, target),
        };
        let needs_retries = |after: &&ServingComponent| {
            after.gets_requests_while_unready
                && after.target != Target::All
                && !is_alone(after)
                && self.is_restarted(after.target)
        };
        self.lasting_components().map(|(_, after)| after).filter(needs_retries).map(|it| it.name).collect()
    }

    /// The periods in which requests fail, in the ring or before it. Those of one kind don't overlap.
    pub(crate) fn all_failure_periods(&self) -> Vec<FailurePeriod> {
        let Some(run) = &self.simulation else { return Vec::new() };
        let mut periods = run.outcome.failing.clone();
        periods.extend(self.gaps().into_iter().flat_map(|gap| gap.periods));
        sort::by_key(&mut periods, |period| (period.what, period.from));
        periods.dedup_by(|next, previous| {
            let overlaps = next.what == previous.what && next.from < previous.to;
            if overlaps {
                (previous.to, previous.share) = (previous.to.max(next.to), previous.share.max(next.share));
            }
            overlaps
        });
        sort::by_key(&mut periods, |period| (period.from, period.what));
        periods
    }

    /// Each component that runs both before and after the upgrade, in both states.
    fn lasting_components(&self) -> impl Iterator<Item = Pair<'_>> {
        let running = &self.current().request_path.components;
        let components = self.new.request_path.components.iter();
        components.filter_map(|after| Some((running.iter().find(|before| before.name == after.name)?, after)))
    }

    fn is_restarted(&self, target: Target) -> bool {
        self.transition.restarted_targets.contains(&target)
            && (!target.has_ingester() || self.strategy == RolloutStrategy::Rolling)
    }

    /// Kubernetes goes by the new count: if that is two, it keeps the old pod until another is Ready.
    fn restart_lone_pods(&self) -> Vec<ServiceGap> {
        let to_gap = |(_, after): Pair<'_>| {
            let kind = PathPod::of(after.target)?;
            if !stops_only_pod(self.new.shape, kind.target) || !self.is_restarted(kind.target) {
                return None;
            }
            let shape =
                ClusterShape { lists_unready_pods: after.gets_requests_while_unready, ..self.new.shape };
            let periods = restart_lone_pod(shape, kind).ok()?.outcome.failing;
            let is_usual = stops_only_pod(self.current().shape, kind.target);
            (!periods.is_empty()).then_some(ServiceGap {
                component: after.name,
                cause: GapCause::OnlyPodStops,
                periods,
                is_usual,
            })
        };
        self.lasting_components().filter_map(to_gap).chain(self.find_gateway_gap()).collect()
    }

    fn find_gateway_gap(&self) -> Option<ServiceGap> {
        if !self.transition.restarts_gateways || !self.new.shape.recreates_gateways() {
            return None;
        }
        Some(ServiceGap {
            component: "gateway",
            cause: GapCause::AllGatewaysStop,
            periods: recreate_gateways().ok()?.outcome.failing,
            is_usual: self.current().shape.recreates_gateways(),
        })
    }

    fn find_unready_pod_gap(&self, (before, after): Pair<'_>) -> Option<ServiceGap> {
        let (old_count, new_count) = self.ingester_counts;
        if after.target != Target::All
            || !after.gets_requests_while_unready
            || old_count <= 1
            || new_count == 0
        {
            return None;
        }
        // The run may only have had some of the pods.
        let share = if self.is_restarted(after.target) {
            1.0 / new_count as f64
        } else {
            old_count.checked_sub(new_count)? as f64 / old_count as f64
        };

        let misdirected = &self.simulation.as_ref()?.misdirected.failing;
        let periods: Vec<_> = misdirected.iter().map(|period| FailurePeriod { share, ..*period }).collect();
        let is_usual = before.gets_requests_while_unready && old_count <= new_count + 1;
        (share > 0.0 && !periods.is_empty()).then_some(ServiceGap {
            component: after.name,
            cause: GapCause::UnreadyPods,
            periods,
            is_usual,
        })
    }
}

fn stops_only_pod(shape: ClusterShape, target: Target) -> bool {
    shape.pods_stopped_by_upgrade().any(|kind| kind.target == target)
}
