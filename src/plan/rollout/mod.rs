//! Simulates an upgrade from the first restart until all pods are ready.

#[cfg(test)]
mod measured_tests;
pub(super) mod service_gaps;

use std::time::Duration;

use ringside_engine::internal::RetriedRollout;

use super::comparison::{ClusterComparison, SimulatedUpgrade};
use super::deployment::{RolloutStrategy, simulation_options};
use super::example_runs::{link_with_clients, new_scenario, step_at};
use crate::sim::experiment::rolling_update::{FailurePeriod, RequestKind, RolloutOutcome, RolloutRun};
use crate::sim::{Command, GoDuration, PodGroup, Scenario, WorkloadChange};

/// When the upgrade starts in the simulation.
const UPGRADE_START_SECS: u64 = 5;
/// Larger StatefulSets are scaled down to this size, because their simulation would be too slow to watch.
const MAX_PODS_PER_SET: usize = 30;
/// The time from a pod's exit until its successor runs. The pod is deleted, recreated and scheduled, and may
/// have to pull an image.
const POD_REPLACEMENT_SECS: u64 = 5;
/// The maximum length of a simulator link. Some chat and mail clients truncate longer links.
const MAX_LINK_LEN: usize = 4_000;

impl ClusterComparison {
    /// The scenario for the upgrade, scaled down to at most `max_pods` pods per StatefulSet. `None` if
    /// nothing happens, or if a simulation would be misleading.
    fn scenario(&self, max_pods: usize) -> Option<Scenario> {
        let (old, new) = (self.current(), &self.new);
        let (count_before, count_after) = self.ingester_counts;
        let nothing_happens = matches!(self.strategy, RolloutStrategy::NoRestart | RolloutStrategy::Manual)
            && old.members() == new.members();
        // The old and the new ingesters of a move to zones have different settings, and a run has one set.
        let is_migrating = old.migration.or(new.migration).is_some();
        if nothing_happens
            || self.strategy == RolloutStrategy::Replaced
            || count_before == 0
            || is_migrating && !old.has_same_stateful_sets(new)
        {
            return None;
        }
        let largest_set_size =
            old.stateful_sets().chain(new.stateful_sets()).map(|set| set.count).max().unwrap_or(0);
        let scale_down = |count: usize| (count * max_pods).div_ceil(largest_set_size.max(max_pods));
        let (mut sets, mut commands) = (Vec::new(), Vec::new());
        for set in new.stateful_sets().chain(old.sets_missing_from(new)) {
            let found = [old, new].map(|cluster| cluster.stateful_sets().find(|it| it.name == set.name));
            let [old_count, count] = found.map(|set| set.map_or(0, |set| scale_down(set.count)));
            sets.push(PodGroup { count: old_count, ..set.clone() });
            commands.extend((old_count != count).then(|| Command::Scale { group: set.name.clone(), count }));
        }
        let mut options = simulation_options(new, sets);
        // The pods that stop still have the old settings.
        options.ingester.flush_on_shutdown = old.options.ingester.flush_on_shutdown;
        options.ingester.flush_duration = GoDuration::secs(self.flush_secs());
        options.ingester.wal_replay = GoDuration::secs(self.wal_replay_secs());
        // A run has one grace period, and it matters most to the pods that don't come back to leave the ring.
        let grace = &mut options.deployment.termination_grace_period;
        *grace = self.transition.leaving_grace_seconds.map_or(*grace, GoDuration::secs);
        options.deployment.replacement = GoDuration::secs(POD_REPLACEMENT_SECS);
        let set_names = self.restarting_sets(new).map(|set| set.name.clone());
        match self.strategy {
            RolloutStrategy::Rolling => commands.extend(set_names.map(|group| Command::Rollout { group })),
            RolloutStrategy::Operator => commands.push(Command::OperatorRollout {
                groups: set_names.collect(),
                max_unavailable: Some(new.operator_batch_size(scale_down(largest_set_size))),
            }),
            _ => {}
        }
        let mut steps: Vec<_> =
            commands.into_iter().map(|command| step_at(UPGRADE_START_SECS, command)).collect();
        if count_after < count_before || old.sets_missing_from(new).next().is_some() {
            // Removed ingesters receive requests until they have flushed, so this no-op step keeps the
            // simulation running until then.
            let flush_end_secs = UPGRADE_START_SECS + self.flush_secs() + 2;
            steps.push(step_at(flush_end_secs, Command::Workload(WorkloadChange::default())));
        }
        Some(new_scenario("the upgrade", options, steps))
    }

    /// Simulates the upgrade. All restarts behave alike, so only a few are simulated and the rest are
    /// extrapolated. The failure periods of pushes in an extrapolated run get the exact share for the full cluster.
    pub(super) fn run_rollout(&self) -> Option<SimulatedUpgrade> {
        let (old, new) = (self.current(), &self.new);
        let max_pods = match self.strategy {
            RolloutStrategy::NoRestart | RolloutStrategy::Manual => MAX_PODS_PER_SET,
            _ if new.has_set_per_zone => 2,
            // With fewer pods, a restart would fail requests that it doesn't fail in the full cluster.
            _ => 4.max(new.options.replication_factor + 1),
        };
        // The query frontend of a single binary stops with its ingester.
        let keeps_frontend = new.options.groups.iter().any(|group| !group.target.has_ingester())
            || self.ingester_counts.0.min(self.ingester_counts.1) > 1;
        let tries = old.request_path.query_tries.min(new.request_path.query_tries);
        let rollout = RolloutRun::new(self.scenario(max_pods)?);
        let mut run = RetriedRollout::run(&rollout, 1, if keeps_frontend { tries } else { 1 }).ok()?;
        let largest_set_size = new.stateful_sets().map(|set| set.count).max().unwrap_or(0);
        if largest_set_size > max_pods {
            let batches = |pods: usize| match self.strategy {
                RolloutStrategy::Operator => pods.div_ceil(new.operator_batch_size(pods)) as u32,
                RolloutStrategy::Rolling => pods as u32,
                _ => 1,
            };
            for outcome in [&mut run.outcome, &mut run.first_tries] {
                extrapolate(outcome, batches(largest_set_size), batches(max_pods));
            }
            let unwritable_share = self.worst_impact_during_upgrade(new).unwritable_share;
            let push_failures =
                run.outcome.failing.iter_mut().filter(|period| period.what == RequestKind::Pushes);
            push_failures.for_each(|period| period.share = unwritable_share);
        }
        let linked_failure =
            run.first_tries.failing.iter().min_by_key(|period| period.what != RequestKind::Queries);
        let link_offset = linked_failure
            .map_or(Duration::from_secs(10), |period| period.from + (period.to - period.from) / 2);
        let full_scenario = self.scenario(MAX_PODS_PER_SET)?;
        let start = Duration::from_secs(UPGRADE_START_SECS);
        let until = start + run.outcome.lasts + Duration::from_secs(30);
        let simulator_link = link_with_clients(full_scenario, start + link_offset, until)
            .filter(|link| link.len() <= MAX_LINK_LEN);
        Some(SimulatedUpgrade { slow_queries: run.slow_queries(), outcome: run.outcome, simulator_link })
    }
}

/// Extends an outcome from `simulated_batches` restart batches to `total_batches` by repeating its failures.
fn extrapolate(outcome: &mut RolloutOutcome, total_batches: u32, simulated_batches: u32) {
    let (cycle_duration, total_duration) = (outcome.lasts, outcome.lasts * total_batches / simulated_batches);
    let first_cycle_failures = std::mem::take(&mut outcome.failing);
    let mut offset = Duration::ZERO;
    while offset < total_duration && !cycle_duration.is_zero() {
        let shifted = first_cycle_failures.iter().map(|period| FailurePeriod {
            from: period.from + offset,
            to: (period.to + offset).min(total_duration),
            ..*period
        });
        outcome.failing.extend(shifted.filter(|period| period.from < period.to));
        offset += cycle_duration;
    }
    outcome.lasts = total_duration;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extrapolation_repeats_failure_periods() {
        let secs = Duration::from_secs;
        let failure = FailurePeriod { what: RequestKind::Queries, from: secs(5), to: secs(45), share: 1.0 };
        let mut outcome = RolloutOutcome { lasts: secs(50), failing: vec![failure], finished: true };
        extrapolate(&mut outcome, 5, 2);
        assert_eq!(outcome.lasts, secs(125));
        let periods = outcome.failing.iter().map(|period| (period.from.as_secs(), period.to.as_secs()));
        assert_eq!(periods.into_iter().collect::<Vec<_>>(), [(5, 45), (55, 95), (105, 125)]);
    }
}
