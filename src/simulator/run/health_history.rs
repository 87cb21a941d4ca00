//! Tracks a cluster's health over a run: which requests fail, and how many ingesters are missing.

use std::sync::Arc;

use litemap::LiteMap;

use crate::base::time::Instant;
use crate::dskit::ring::Ring;
use crate::loki::service::{self, Availability};
use crate::sim::{Pod, Simulation};
use crate::simulator::health::reachability::{CutOffFinder, missing_entry_points};
use crate::simulator::health::verdicts::{AffectedStreams, PushOutcomeCache};
use crate::simulator::view::islands::find_islands;
use crate::simulator::view::ring_view::responding_instances;
use crate::simulator::view::snapshot::observe_ring;

/// A cluster's health at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClusterHealth {
    /// Which streams' pushes fail. `Some` if they only fail in part of the cluster.
    pub pushes: AffectedStreams,
    /// Which queries fail. `Some` if they only fail in part of the cluster.
    pub queries: AffectedStreams,
    /// How many ingesters are down or frozen.
    pub missing: usize,
    /// How many entries of the ring are UNHEALTHY.
    pub unhealthy: usize,
}

/// Measures a cluster's health, and caches the expensive intermediate results.
#[derive(Debug, Clone, Default)]
pub struct HealthProbe {
    rings: Vec<(Option<Ring>, PushOutcomeCache)>,
    reach: CutOffFinder,
    /// The IDs of the instances that are UNHEALTHY in any ring.
    pub(crate) unhealthy: LiteMap<Arc<str>, ()>,
}

/// The changes in a run's health, as far as the run has been simulated.
#[derive(Debug, Clone, Default)]
pub struct HealthHistory {
    pub(crate) probe: HealthProbe,
    transitions: Vec<(Instant, ClusterHealth)>,
}

/// The instant at which failing requests began to work again, and which kinds did.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovery {
    pub at: Instant,
    pub pushes: bool,
    pub queries: bool,
}

impl ClusterHealth {
    pub fn all_requests_work(self) -> bool {
        self.pushes == AffectedStreams::None && self.queries == AffectedStreams::None
    }
}

impl HealthProbe {
    /// The number of partitions at the last measurement.
    pub(crate) fn partition_count(&self) -> usize {
        self.rings.len()
    }

    /// Measures the cluster's current health.
    pub fn measure(&mut self, simulation: &Simulation) -> ClusterHealth {
        let partitions = find_islands(simulation);
        self.rings.resize_with(partitions.len(), Default::default);
        let missing = simulation.pods.iter().filter(|pod| is_missing(simulation, pod)).count();
        let mut condition = ClusterHealth { missing, ..ClusterHealth::default() };
        let mut pushes = Vec::with_capacity(partitions.len());
        let mut cut_off = Vec::new();
        self.unhealthy.clear();
        for (partition, (ring, push_cache)) in partitions.iter().zip(&mut self.rings) {
            let now = observe_ring(simulation, partition.observer, ring);
            let Some(ring) = ring else {
                pushes.push(AffectedStreams::All);
                condition.queries = AffectedStreams::All;
                continue;
            };
            let responding = responding_instances(simulation, partition.observer, ring);
            let responds = |instance: u32| responding[instance as usize];
            pushes.push(push_cache.failing_streams(ring, now, responds));
            if service::query_outlook(ring, now, responds).service == Availability::Fails {
                condition.queries = AffectedStreams::All;
            }
            // In a partitioned cluster, each partition is already evaluated from its own view.
            if partitions.len() == 1 {
                cut_off = self.reach.find(simulation, ring, now, responds);
            }
            let health = ring.health_at(now);
            for (id, _) in ring.instances().iter().filter(|(_, entry)| !health.is_recent(entry.timestamp)) {
                condition.unhealthy += 1;
                self.unhealthy.insert(Arc::clone(id), ());
            }
        }
        condition.pushes = match pushes.first() {
            Some(first) if pushes.iter().all(|streams| streams == first) => *first,
            _ => AffectedStreams::Some,
        };
        for isolated in cut_off {
            condition.pushes = condition.pushes.max(isolated.pushes.min(AffectedStreams::Some));
            if isolated.queries_fail {
                condition.queries = condition.queries.max(AffectedStreams::Some);
            }
        }
        let [no_pushes, no_queries] = missing_entry_points(simulation);
        if no_pushes {
            condition.pushes = AffectedStreams::All;
        }
        if no_queries {
            condition.queries = AffectedStreams::All;
        }
        condition
    }
}

/// Whether a pod is an ingester that should be running but doesn't respond.
pub fn is_missing(simulation: &Simulation, pod: &Pod) -> bool {
    pod.is_ingester() && pod.epoch > 0 && !pod.is_responsive() && !simulation.is_scaled_down(pod)
}

impl HealthHistory {
    /// Records the cluster's current health if it has changed.
    pub fn record(&mut self, simulation: &Simulation) {
        let condition = self.probe.measure(simulation);
        if self.transitions.last().is_none_or(|(_, last)| *last != condition) {
            self.transitions.push((simulation.now(), condition));
        }
    }

    /// Drops the transitions after an instant.
    pub fn truncate(&mut self, after: Instant) {
        self.transitions.retain(|(at, _)| *at <= after);
    }

    /// All transitions up to `now`, oldest first.
    pub fn transitions(&self, now: Instant) -> &[(Instant, ClusterHealth)] {
        &self.transitions[..self.transitions.partition_point(|(at, _)| *at <= now)]
    }

    /// The most recent recovery up to `now`. Requests that work for the first time, as a cluster starts,
    /// don't count as a recovery.
    pub fn last_recovery(&self, now: Instant) -> Option<Recovery> {
        let transitions = self.transitions(now);
        (1..transitions.len()).rev().find_map(|index| {
            let (before, (at, after)) = (transitions[index - 1].1, transitions[index]);
            let recovered = |fails: fn(&ClusterHealth) -> bool| {
                fails(&before)
                    && !fails(&after)
                    && transitions[..index].iter().any(|(_, earlier)| !fails(earlier))
            };
            let (pushes, queries) = (
                recovered(|health| health.pushes != AffectedStreams::None),
                recovered(|health| health.queries != AffectedStreams::None),
            );
            (pushes || queries).then_some(Recovery { at, pushes, queries })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;
    use crate::sim::{Command, Span};

    fn history(fails: &[(bool, bool)]) -> HealthHistory {
        let streams = |fail: bool| if fail { AffectedStreams::All } else { AffectedStreams::None };
        let condition = |&(pushes, queries): &(bool, bool)| ClusterHealth {
            pushes: streams(pushes),
            queries: streams(queries),
            ..ClusterHealth::default()
        };
        let transitions =
            fails.iter().map(condition).zip(1..).map(|(health, at)| (Instant::from_nanos(at), health));
        HealthHistory { probe: HealthProbe::default(), transitions: transitions.collect() }
    }

    #[test]
    fn requests_work_again_only_if_they_have_worked_before() {
        let recovery =
            |fails: &[(bool, bool)], now: u64| history(fails).last_recovery(Instant::from_nanos(now));
        let startup = [(true, true), (false, false)];
        assert_eq!(recovery(&startup, 9), None);
        let outage =
            [(true, true), (false, false), (false, true), (true, true), (false, true), (false, false)];
        let at = Instant::from_nanos;
        assert_eq!(recovery(&outage, 4), None);
        assert_eq!(recovery(&outage, 5), Some(Recovery { at: at(5), pushes: true, queries: false }));
        assert_eq!(recovery(&outage, 9), Some(Recovery { at: at(6), pushes: false, queries: true }));
    }

    #[test]
    fn pods_that_were_scaled_away_are_not_missing_even_if_there_are_as_many_as_at_first() {
        let mut simulation = Simulation::from_scenario(&catalog::find("healthy-3").unwrap()).unwrap();
        for (second, count) in [(60, 4), (120, 3)] {
            simulation.run_until(Instant::START + Span::secs(second).0);
            simulation.apply(Command::Scale { group: "loki".into(), count }).unwrap();
        }
        simulation.run_until(Instant::START + Span::secs(180).0);
        assert!(!simulation.pods[3].is_up());
        assert_eq!(HealthProbe::default().measure(&simulation).missing, 0);
    }
}
