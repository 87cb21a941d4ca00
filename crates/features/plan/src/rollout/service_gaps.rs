//! Finds the requests that fail before they reach the ring, because the pod that a client needs is restarting.
//!
//! The simulation can't show these: its clients only use pods that accept requests, and only its ingesters
//! restart.

use std::time::Duration;

use ringside_config::ServingComponent;
use ringside_engine::base::sort;
use ringside_engine::sim::Target;
use ringside_engine::sim::experiment::rolling_update::FailurePeriod;
use ringside_engine::sim::experiment::rolling_update::RequestKind::{self, Pushes, Queries};

use super::{POD_REPLACEMENT_SECS, RolloutStrategy};
use crate::comparison::ClusterComparison;

/// The time from SIGTERM until a process exits if it has nothing to flush.
const STOP_SECS: u64 = 2;

/// A time in which requests fail because a pod doesn't accept them.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct ServiceGap {
    /// The chart's name for the component, such as `queryFrontend`.
    pub(crate) component: &'static str,
    /// Whether its only pod stops. Otherwise its Service also sends requests to pods that aren't ready.
    pub(crate) is_only_pod: bool,
    pub(crate) requests: &'static [RequestKind],
    /// The share of these requests that fail.
    pub(crate) share: f64,
    pub(crate) duration: Duration,
    /// How often it happens during the rollout.
    pub(crate) count: u32,
    /// Whether a restart of today's cluster costs as much.
    pub(crate) is_usual: bool,
}

impl ServiceGap {
    /// The gap's periods for one kind of request, spread evenly over a rollout of `rollout_duration`.
    pub(crate) fn periods(
        self,
        kind: RequestKind,
        rollout_duration: Duration,
    ) -> impl Iterator<Item = FailurePeriod> {
        let count = if self.requests.contains(&kind) { self.count } else { 0 };
        (0..count).map(move |index| {
            let from = Duration::from_secs((rollout_duration * index / count).as_secs());
            FailurePeriod { what: kind, from, to: from + self.duration, share: self.share }
        })
    }
}

/// A component before and after the upgrade.
type Pair<'a> = (&'a ServingComponent, &'a ServingComponent);

/// All gaps of the upgrade.
pub(crate) fn find_gaps(comparison: &ClusterComparison) -> Vec<ServiceGap> {
    let find_gap = |(before, after): Pair<'_>| match after.target {
        Target::All => unready_pod_gap(comparison, (before, after)),
        // The simulation has the restart of a single ingester.
        Target::Write => None,
        _ => only_pod_gap(comparison, (before, after)),
    };
    lasting_components(comparison).filter_map(find_gap).collect()
}

/// The components without a gap whose Service sends requests to a restarting pod. Other pods answer
/// meanwhile, so a client that retries gets through. How many requests that concerns hasn't been measured.
pub(crate) fn components_needing_client_retries(comparison: &ClusterComparison) -> Vec<&'static str> {
    let needs_retries = |(before, after): &Pair<'_>| {
        after.gets_requests_while_unready
            && after.target != Target::All
            && (after.waits_for_successor || !has_one_pod(before, after))
            && is_restarted(comparison, after)
    };
    lasting_components(comparison).filter(needs_retries).map(|(_, after)| after.name).collect()
}

/// The periods in which requests fail, in the ring or before it. Those of one kind don't overlap.
pub(crate) fn all_failure_periods(comparison: &ClusterComparison) -> Vec<FailurePeriod> {
    let Some(run) = &comparison.simulation else { return Vec::new() };
    let mut periods = run.outcome.failing.clone();
    for gap in find_gaps(comparison) {
        periods.extend(gap.requests.iter().flat_map(|kind| gap.periods(*kind, run.outcome.lasts)));
    }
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
fn lasting_components(comparison: &ClusterComparison) -> impl Iterator<Item = Pair<'_>> {
    let running = &comparison.current().request_path.components;
    let components = comparison.new.request_path.components.iter();
    components.filter_map(|after| Some((running.iter().find(|before| before.name == after.name)?, after)))
}

fn is_restarted(comparison: &ClusterComparison, component: &ServingComponent) -> bool {
    comparison.transition.restarted_targets.contains(&component.target)
        && (!component.target.has_ingester() || comparison.strategy == RolloutStrategy::Rolling)
}

/// Kubernetes goes by the new count: if that is two, it keeps the old pod until another is Ready.
fn has_one_pod(before: &ServingComponent, after: &ServingComponent) -> bool {
    after.pod_count.or(before.pod_count) == Some(1)
}

fn only_pod_gap(comparison: &ClusterComparison, (before, after): Pair<'_>) -> Option<ServiceGap> {
    if !has_one_pod(before, after) || after.waits_for_successor || !is_restarted(comparison, after) {
        return None;
    }
    let wait_for_readiness = if after.gets_requests_while_unready || after.target == Target::Querier {
        Duration::ZERO
    } else {
        Duration::from_secs(comparison.new.shape.readiness_delay_secs)
    };
    Some(ServiceGap {
        component: after.name,
        is_only_pod: true,
        requests: if after.target == Target::Distributor { &[Pushes] } else { &[Queries] },
        share: 1.0,
        duration: Duration::from_secs(STOP_SECS + POD_REPLACEMENT_SECS) + wait_for_readiness,
        count: 1,
        is_usual: before.pod_count == Some(1) && !before.waits_for_successor,
    })
}

fn unready_pod_gap(comparison: &ClusterComparison, (before, after): Pair<'_>) -> Option<ServiceGap> {
    let counts = comparison.ingester_counts;
    let (old_count, new_count) = (before.pod_count.unwrap_or(counts.0), after.pod_count.unwrap_or(counts.1));
    if !after.gets_requests_while_unready || old_count <= 1 || new_count == 0 {
        return None;
    }
    let grace_secs = comparison.current().shape.grace_secs();
    let stop_secs = (STOP_SECS + comparison.flush_secs()).min(grace_secs);
    let (share, secs, count) = if is_restarted(comparison, after) {
        let start_secs = POD_REPLACEMENT_SECS + comparison.wal_replay_secs();
        (1.0 / new_count as f64, stop_secs + start_secs, old_count.min(new_count))
    } else if new_count < old_count {
        ((old_count - new_count) as f64 / old_count as f64, stop_secs, 1)
    } else {
        return None;
    };
    Some(ServiceGap {
        component: after.name,
        is_only_pod: false,
        requests: &[Pushes, Queries],
        share,
        duration: Duration::from_secs(secs),
        count: u32::try_from(count).unwrap_or(u32::MAX),
        is_usual: before.gets_requests_while_unready && old_count <= new_count + 1,
    })
}
