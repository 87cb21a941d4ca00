//! A change that is made at once, as by one `helm upgrade`.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RolloutOutcome};
use ringside_engine::sim::{Options, SimulationError};

use super::cluster::{Cluster, PodSet};
use super::driver::{ChangeRun, ChangeScript};
use super::stage::{Stage, StageEnd};

/// A larger StatefulSet is too slow to watch.
pub const MAX_PODS_PER_SET: usize = 30;
/// A sample has pods of at most this many zones of a set, unless the replication factor needs more.
const MAX_SAMPLED_ZONES: usize = 9;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Upgrade {
    pub from: Cluster,
    pub to: Cluster,
}

/// The samples that have been simulated. Clusters that differ only in size often have the same one.
#[derive(Default)]
pub struct SampleCache(Vec<(ChangeScript, ChangeRun)>);

impl SampleCache {
    fn run(&mut self, script: ChangeScript) -> Result<ChangeRun, SimulationError> {
        if let Some((_, run)) = self.0.iter().find(|(known, _)| *known == script) {
            return Ok(run.clone());
        }
        let run = script.run()?;
        self.0.push((script, run.clone()));
        Ok(run)
    }
}

impl Upgrade {
    pub fn restart(cluster: Cluster) -> Self {
        Self { to: cluster.restarted(), from: cluster }
    }

    pub(crate) fn removed_ingesters(&self) -> Vec<String> {
        let staying = self.to.ingester_names();
        self.from.ingester_names().into_iter().filter(|name| !staying.contains(name)).collect()
    }

    pub fn script(&self) -> ChangeScript {
        let mut cluster = self.from.clone();
        cluster.make_room_for(&self.to);
        let mut stages = vec![Stage::new(self.from.actions_to(&self.to), StageEnd::Ready)];
        if !self.removed_ingesters().is_empty() {
            // Those receive requests until they have flushed, even if all others are ready.
            stages[0].until =
                StageEnd::Elapsed(cluster.options.ingester.flush_duration.0 + Duration::from_secs(2));
            stages.push(Stage::pause(StageEnd::Ready));
        }
        ChangeScript { cluster: cluster.to_spec(), stages, patience: self.patience() }
    }

    fn patience(&self) -> Duration {
        // A batch that takes this much longer than its configured waits counts as stuck.
        const SLACK: Duration = Duration::from_secs(180);
        const MAX_WAIT: Duration = Duration::from_secs(3_600);

        let Options { lifecycler, ingester, deployment, .. } = &self.from.options;
        let waits = [
            lifecycler.final_sleep,
            lifecycler.join_after,
            lifecycler.observe_period,
            lifecycler.min_ready_duration,
            ingester.wal_replay,
            ingester.flush_duration,
            deployment.readiness_initial_delay,
            deployment.readiness_period,
        ];
        let batch_count = if self.restarts_pods() { self.to.batches().len().max(1) } else { 1 };
        // It takes two kills to show a crash loop.
        let kills =
            2 * self.from.settings.liveness_limit.map_or(Duration::ZERO, |limit| limit.0.min(MAX_WAIT));
        (waits.iter().fold(SLACK, |sum, wait| sum + wait.0.min(MAX_WAIT)) * batch_count as u32)
            .max(kills + SLACK)
    }

    /// All batches of a rollout behave alike, so this simulates a sample, and repeats what happens there.
    pub fn estimate(&self, seed: u64) -> Result<ChangeRun, SimulationError> {
        self.estimate_with(seed, &mut SampleCache::default())
    }

    pub fn estimate_with(&self, seed: u64, cache: &mut SampleCache) -> Result<ChangeRun, SimulationError> {
        let sample = self.sample();
        let mut script = sample.script();
        script.cluster.seed = seed;
        Ok(self.extend(cache.run(script)?, &sample))
    }

    /// Like `estimate`, but slower, because it also follows the log lines.
    pub fn estimate_with_lines(&self) -> Result<ChangeRun, SimulationError> {
        let sample = self.sample();
        Ok(self.extend(sample.script().record(&mut |_| {})?.run, &sample))
    }

    fn extend(&self, mut run: ChangeRun, sample: &Self) -> ChangeRun {
        let [total, simulated] = [self, sample].map(|upgrade| upgrade.to.batches().len() as u32);
        if self.restarts_pods() && total > simulated && run.judge().awaits.is_none() {
            let stops_lone_pod = |set: &PodSet| self.to.settings.is_stopped_by_upgrade(set.group.target);
            let has_lone_pod = self.to.sets.iter().any(stops_lone_pod) || self.to.settings.recreates_gateways;
            for outcome in [&mut run.outcome, &mut run.first_tries, &mut run.misdirected] {
                let mut once = outcome.failing.clone();
                once.retain(|period| has_lone_pod && outcome.fails_only_at_start(period.what));
                outcome.failing.retain(|period| !once.contains(period));
                extrapolate(outcome, total, simulated);
                outcome.failing.splice(..0, once);
            }
        }
        run
    }

    fn restarts_pods(&self) -> bool {
        !self.from.rollouts_to(&self.to).is_empty()
    }

    /// With fewer ingesters than the replication factor and a spare, a restart would fail requests that it doesn't
    /// fail in the whole cluster.
    fn min_sample_size(&self) -> usize {
        self.to.options.replication_factor.max(3) + 1
    }

    pub fn sample(&self) -> Self {
        if !self.restarts_pods() {
            return self.scaled_down(MAX_PODS_PER_SET);
        }
        let zone_count: usize = self.to.ingester_sets().map(|set| ordinals_by_zone(set).len()).sum();
        self.scaled_down(self.min_sample_size().div_ceil(zone_count.max(1)).max(2))
    }

    /// The same change with at most `max_pods` ingesters in each zone of each set.
    pub fn scaled_down(&self, max_pods: usize) -> Self {
        let zones = self.from.ingester_sets().chain(self.to.ingester_sets()).flat_map(ordinals_by_zone);
        let largest = zones.map(|ordinals| ordinals.len()).fold(max_pods, usize::max);
        let mut scaled = self.clone();
        for cluster in [&mut scaled.from, &mut scaled.to] {
            for set in cluster.sets.iter_mut().filter(|set| set.group.target.has_ingester()) {
                let mut kept = Vec::new();
                for ordinals in
                    ordinals_by_zone(set).into_iter().take(self.min_sample_size().max(MAX_SAMPLED_ZONES))
                {
                    let count = (ordinals.len() * max_pods).div_ceil(largest);
                    kept.extend(ordinals.into_iter().take(count));
                }
                sort::by_key(&mut kept, |ordinal| *ordinal);
                keep_pods(set, &kept);
            }
            let names = cluster.ingester_names();
            cluster.options.tokens_files.retain(|name, _| names.contains(name));
        }
        scaled
    }
}

fn ordinals_by_zone(set: &PodSet) -> Vec<Vec<usize>> {
    let mut zones = BTreeMap::<_, Vec<_>>::new();
    for ordinal in 0..set.group.count {
        zones.entry(set.zone_of(ordinal)).or_default().push(ordinal);
    }
    zones.into_values().collect()
}

fn keep_pods(set: &mut PodSet, ordinals: &[usize]) {
    let names = set.pod_names();
    if !set.group.names.is_empty() {
        set.group.names = ordinals.iter().map(|ordinal| names[*ordinal].clone()).collect();
    }
    if set.group.zones.len() > 1 {
        set.group.zones = ordinals.iter().map(|ordinal| set.zone_of(*ordinal).to_owned()).collect();
    }
    set.group.count = ordinals.len();
}

/// Extends an outcome from `simulated_batches` restart batches to `total_batches` by repeating its failures.
fn extrapolate(outcome: &mut RolloutOutcome, total_batches: u32, simulated_batches: u32) {
    let cycle_duration = outcome.lasts;
    let total_duration = cycle_duration * total_batches / simulated_batches;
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
    use ringside_engine::sim::experiment::rolling_update::RequestKind;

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
