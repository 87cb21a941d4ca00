//! Determines how an upgrade restarts the ingesters' pods, and simulates it from the first restart until all
//! pods are ready.

#[cfg(test)]
mod measured_tests;
pub(super) mod service_gaps;

use std::time::Duration;

use ringside_engine::internal::apply_query_retries;

use super::deployment::{DeployedCluster, request_path_groups};
use super::example_runs::{link_with_clients, new_scenario, step_at};
use super::kubernetes::transition::Transition;
use super::settings::PlanSettings;
use crate::doctor::config::ConfigValue;
use crate::sim::experiment::rolling_update::{FailurePeriod, RequestKind, RolloutOutcome, RolloutRun};
use crate::sim::{Command, GoDuration, Options, PodGroup, Scenario, WorkloadChange};

/// When the upgrade starts in the simulation.
const UPGRADE_START_SECS: u64 = 5;
/// Larger StatefulSets are scaled down to this size, because their simulation would be too slow to watch.
const MAX_PODS_PER_SET: usize = 30;
/// The time from a pod's exit until its successor runs. The pod is deleted, recreated and scheduled, and may
/// have to pull an image.
const POD_REPLACEMENT_SECS: u64 = 5;
/// The maximum length of a simulator link. Some chat and mail clients truncate longer links.
const MAX_LINK_LEN: usize = 4_000;

/// How ingesters restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RolloutStrategy {
    /// The ingesters don't restart.
    NoRestart,
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts zone after zone.
    Operator,
    /// The ingesters only restart when their pods are deleted manually.
    Manual,
    /// New StatefulSets replace the existing ones.
    Replaced,
}

impl RolloutStrategy {
    fn choose(new: &DeployedCluster, is_replaced: bool, restarts_pods: bool) -> Self {
        let settings = new.rollout_settings();
        let is_on_delete =
            settings.is_some_and(|rollout| rollout.strategy.value.as_text() == Some("OnDelete"));
        let has_operator = settings.is_some_and(|rollout| rollout.operator.value == ConfigValue::Bool(true));
        if is_replaced {
            Self::Replaced
        } else if !restarts_pods {
            Self::NoRestart
        } else if is_on_delete && has_operator && new.has_stateful_set_per_zone() {
            Self::Operator
        } else if is_on_delete {
            Self::Manual
        } else {
            Self::Rolling
        }
    }
}

/// How an upgrade affects the ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Upgrade {
    pub(super) strategy: RolloutStrategy,
    /// The number of ingesters before and after.
    pub(super) ingester_counts: (usize, usize),
    /// The new cluster's StatefulSets that don't restart with the others, because they are new or unchanged.
    idle_sets: Vec<String>,
    /// The grace period of the ingesters that go away, if it is known apart from that of the others.
    pub(super) leaving_grace: Option<GoDuration>,
}

impl Upgrade {
    pub(super) fn from_transition(
        old: &DeployedCluster,
        new: &DeployedCluster,
        transition: &Transition,
    ) -> Self {
        let names = new.stateful_sets().map(|set| set.name.clone());
        Self {
            strategy: RolloutStrategy::choose(
                new,
                transition.replaces_ingesters,
                !transition.updated_sets.is_empty(),
            ),
            ingester_counts: (old.ingester_count(), new.ingester_count()),
            leaving_grace: transition.leaving_grace_seconds.map(GoDuration::secs),
            idle_sets: names.filter(|name| !transition.updated_sets.contains(name)).collect(),
        }
    }

    /// Whether Kubernetes or the rollout operator restarts the ingesters.
    pub(super) fn restarts_pods(&self) -> bool {
        matches!(self.strategy, RolloutStrategy::Rolling | RolloutStrategy::Operator)
    }

    fn restarting_sets<'a>(&self, cluster: &'a DeployedCluster) -> Vec<&'a PodGroup> {
        cluster.stateful_sets().filter(|set| !self.idle_sets.contains(&set.name)).collect()
    }

    /// Returns a predicate on an ingester's name and zone that matches the ingesters that are down together
    /// at the worst point of the upgrade.
    pub(super) fn worst_case_down_filter<'a>(
        &self,
        new: &'a DeployedCluster,
    ) -> impl Fn(&str, &str) -> bool + use<'a> {
        let (strategy, sets) = (self.strategy, self.restarting_sets(new));
        let batch_size = operator_batch_size(new, sets.first().map_or(0, |set| set.count));
        move |name: &str, _: &str| {
            let has_ordinal_in = |set: &PodGroup, ordinals: std::ops::Range<usize>| {
                name.strip_prefix(set.name.as_str())
                    .and_then(|rest| rest.strip_prefix('-')?.parse::<usize>().ok())
                    .is_some_and(|ordinal| ordinals.contains(&ordinal))
            };
            match strategy {
                RolloutStrategy::NoRestart | RolloutStrategy::Manual => false,
                RolloutStrategy::Replaced => true,
                RolloutStrategy::Rolling => {
                    sets.iter().any(|set| has_ordinal_in(set, set.count.saturating_sub(1)..set.count))
                }
                RolloutStrategy::Operator => {
                    sets.first().is_some_and(|set| has_ordinal_in(set, 0..batch_size))
                }
            }
        }
    }

    /// The scenario for the upgrade, scaled down to at most `max_pods` pods per StatefulSet. `None` if
    /// nothing happens, or if a simulation would be misleading.
    fn scenario(
        &self,
        old: &DeployedCluster,
        new: &DeployedCluster,
        settings: &PlanSettings,
        max_pods: usize,
    ) -> Option<Scenario> {
        let (count_before, count_after) = self.ingester_counts;
        let nothing_happens = matches!(self.strategy, RolloutStrategy::NoRestart | RolloutStrategy::Manual)
            && old.members() == new.members();
        // The old and the new ingesters of a move to zones have different settings, and a run has one set.
        let is_migrating = old.migration().or(new.migration()).is_some();
        if nothing_happens
            || self.strategy == RolloutStrategy::Replaced
            || count_before == 0
            || is_migrating && !old.has_same_stateful_sets(new)
        {
            return None;
        }
        let mut options = self.simulation_options(old, new, settings);
        let largest_set_size =
            old.stateful_sets().chain(new.stateful_sets()).map(|set| set.count).max().unwrap_or(0);
        let scale_down = |count: usize| {
            if largest_set_size > max_pods { (count * max_pods).div_ceil(largest_set_size) } else { count }
        };
        let mut commands = Vec::new();
        for set in new.stateful_sets().chain(old.sets_missing_from(new)) {
            let count_in = |cluster: &DeployedCluster| {
                cluster
                    .stateful_sets()
                    .find(|other| other.name == set.name)
                    .map_or(0, |set| scale_down(set.count))
            };
            let (group, old_count, count) = (set.name.clone(), count_in(old), count_in(new));
            options.groups.push(PodGroup { count: old_count, ..set.clone() });
            if old_count != count {
                commands.push(Command::Scale { group, count });
            }
        }
        options.groups.extend(request_path_groups(new));
        let set_names = self.restarting_sets(new).into_iter().map(|set| set.name.clone());
        match self.strategy {
            RolloutStrategy::Rolling => commands.extend(set_names.map(|group| Command::Rollout { group })),
            RolloutStrategy::Operator => commands.push(Command::OperatorRollout {
                groups: set_names.collect(),
                max_unavailable: Some(operator_batch_size(new, scale_down(largest_set_size))),
            }),
            _ => {}
        }
        let mut steps: Vec<_> =
            commands.into_iter().map(|command| step_at(UPGRADE_START_SECS, command)).collect();
        if count_after < count_before || old.sets_missing_from(new).next().is_some() {
            // Removed ingesters receive requests until they have flushed, so this no-op step keeps the
            // simulation running until then.
            let flush_end_secs = UPGRADE_START_SECS + assumed_duration_secs(settings, "flush", old) + 2;
            steps.push(step_at(flush_end_secs, Command::Workload(WorkloadChange::default())));
        }
        Some(new_scenario("Before you merge: the upgrade".into(), options, steps))
    }

    /// The number of restart batches if each StatefulSet has `pods_per_set` pods.
    fn batch_count(&self, new: &DeployedCluster, pods_per_set: usize) -> u32 {
        let batches = match self.strategy {
            RolloutStrategy::Operator => {
                new.stateful_sets().count() * pods_per_set.div_ceil(operator_batch_size(new, pods_per_set))
            }
            RolloutStrategy::Rolling => pods_per_set,
            _ => 1,
        };
        u32::try_from(batches).unwrap_or(u32::MAX).max(1)
    }

    /// Simulates the upgrade. All restarts behave alike, so only a few are simulated and the rest are
    /// extrapolated. The failure periods of pushes in an extrapolated run get `unwritable_share`, the exact
    /// share for the full cluster.
    pub(super) fn simulate(
        &self,
        old: &DeployedCluster,
        new: &DeployedCluster,
        settings: &PlanSettings,
        unwritable_share: f64,
    ) -> Option<SimulatedUpgrade> {
        let max_pods = match self.strategy {
            RolloutStrategy::NoRestart | RolloutStrategy::Manual => MAX_PODS_PER_SET,
            _ if new.has_stateful_set_per_zone() => 2,
            // With fewer pods, a restart would fail requests that it doesn't fail in the full cluster.
            _ => 4.max(new.options.replication_factor + 1),
        };
        let mut outcome = RolloutRun::new(self.scenario(old, new, settings, max_pods)?).run(1).ok()?;
        let largest_set_size = new.stateful_sets().map(|set| set.count).max().unwrap_or(0);
        if largest_set_size > max_pods {
            extrapolate(
                &mut outcome,
                self.batch_count(new, largest_set_size),
                self.batch_count(new, max_pods),
            );
            let push_failures =
                outcome.failing.iter_mut().filter(|period| period.what == RequestKind::Pushes);
            push_failures.for_each(|period| period.share = unwritable_share);
        }
        let linked_failure = outcome
            .failing
            .iter()
            .find(|period| period.what == RequestKind::Queries)
            .or(outcome.failing.first());
        let link_offset = linked_failure
            .map_or(Duration::from_secs(10), |period| period.from + (period.to - period.from) / 2);
        let full_scenario = self.scenario(old, new, settings, MAX_PODS_PER_SET)?;
        let start = Duration::from_secs(UPGRADE_START_SECS);
        let until = start + outcome.lasts + Duration::from_secs(30);
        let simulator_link = link_with_clients(full_scenario, start + link_offset, until)
            .filter(|link| link.len() <= MAX_LINK_LEN);
        // The query frontend of a single binary stops with its ingester.
        let keeps_frontend = new.options.groups.iter().any(|group| !group.target.has_ingester())
            || self.ingester_counts.0.min(self.ingester_counts.1) > 1;
        let tries = old.request_path.query_tries.min(new.request_path.query_tries);
        let slow_queries = apply_query_retries(&mut outcome, if keeps_frontend { tries } else { 1 });
        Some(SimulatedUpgrade { outcome, slow_queries, simulator_link })
    }

    fn simulation_options(
        &self,
        old: &DeployedCluster,
        new: &DeployedCluster,
        settings: &PlanSettings,
    ) -> Options {
        let mut options = Options { groups: Vec::new(), settled: true, ..new.options.clone() };
        // The pods that stop still have the old settings.
        options.ingester.flush_on_shutdown = old.options.ingester.flush_on_shutdown;
        options.ingester.flush_duration = GoDuration::secs(assumed_duration_secs(settings, "flush", old));
        options.ingester.wal_replay = GoDuration::secs(assumed_duration_secs(settings, "wal_replay", new));
        // A run has one grace period, and it matters most to the pods that don't come back to leave the ring.
        let grace = &mut options.deployment.termination_grace_period;
        *grace = self.leaving_grace.unwrap_or(*grace);
        options.deployment.replacement = GoDuration::secs(POD_REPLACEMENT_SECS);
        // Only the ingester ring matters here, so the other rings are disabled.
        options.lifecycler.rings.clear();
        options
    }
}

/// How many pods the rollout operator restarts at once in a zone with `pod_count` pods.
pub(super) fn operator_batch_size(new: &DeployedCluster, pod_count: usize) -> usize {
    let percent = match new.rollout_settings().map(|rollout| &rollout.percent_at_once.value) {
        Some(ConfigValue::Int(percent)) => usize::try_from(*percent).unwrap_or(0).min(100),
        _ => 33,
    };
    (pod_count * percent).div_ceil(100).max(1)
}

/// How many seconds a flush or a WAL replay takes. Returns the user's value for `setting_name` (`flush` or
/// `wal_replay`) if there is one, and a default otherwise.
pub(super) fn assumed_duration_secs(
    settings: &PlanSettings,
    setting_name: &str,
    cluster: &DeployedCluster,
) -> u64 {
    let is_applicable = match setting_name {
        "flush" => cluster.flushes_on_shutdown(),
        // If the volume is deleted with its pod, there is no WAL to replay.
        _ => cluster.options.ingester.wal && cluster.is_persistent(),
    };
    settings.number(setting_name).map_or(if is_applicable { 30 } else { 0 }, |seconds| seconds as u64)
}

/// The result of simulating an upgrade.
#[derive(Debug, Clone)]
pub(super) struct SimulatedUpgrade {
    pub(super) outcome: RolloutOutcome,
    /// For how long queries only succeed because the query frontend retries them.
    pub(super) slow_queries: Duration,
    /// The query string of a link that opens the run in the simulator.
    pub(super) simulator_link: Option<String>,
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
