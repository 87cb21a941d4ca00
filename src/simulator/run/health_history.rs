//! Tracks a cluster's health over a run: which requests fail, and how many ingesters are missing.

use std::sync::Arc;

use litemap::LiteMap;

use crate::base::time::Instant;
use crate::sim::{Pod, Simulation};
use crate::simulator::health::status::{RequestHealth, ServiceStatus};
use crate::simulator::health::verdicts::AffectedStreams;
use crate::simulator::view::islands::find_islands;
use crate::simulator::view::service_status::{ObservedRing, StatusProbe};
use crate::simulator::view::snapshot::observer_time;

/// A cluster's health at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClusterHealth {
    /// The share of streams whose pushes fail. `Some` is also used if pushes only fail in part of the
    /// cluster.
    pub pushes: AffectedStreams,
    /// Whether queries fail: `All` if they fail at every querier, `Some` if only at some.
    pub queries: AffectedStreams,
    /// The number of ingesters that are down or paused.
    pub missing: usize,
    /// How many entries of the ring are UNHEALTHY.
    pub unhealthy: usize,
}

/// Measures a cluster's health, and caches the expensive intermediate results.
#[derive(Debug, Clone, Default)]
pub struct HealthProbe {
    /// The cached ring of each partition.
    rings: Vec<ObservedRing>,
    status_probe: StatusProbe,
    /// The status at the last measurement.
    pub(crate) status: ServiceStatus,
    /// The IDs of the instances that are UNHEALTHY in any ring.
    pub(crate) unhealthy_ids: LiteMap<Arc<str>, ()>,
}

/// The changes in a run's health, as far as the run has been simulated.
#[derive(Debug, Clone, Default)]
pub struct HealthHistory {
    pub(crate) probe: HealthProbe,
    transitions: Vec<(Instant, ClusterHealth)>,
}

/// The instant at which failing requests began to work again, with a flag for each kind of request that
/// recovered.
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
        let islands = find_islands(simulation);
        self.rings.resize_with(islands.len(), Default::default);
        self.unhealthy_ids.clear();
        let mut unhealthy = 0;
        for (island, observed) in islands.iter().zip(&mut self.rings) {
            observed.update(simulation, island.observer);
            let Some(ring) = &observed.ring else { continue };
            let health = ring.health_at(observer_time(simulation, island.observer));
            for (id, _) in ring.instances().iter().filter(|(_, entry)| !health.is_recent(entry.timestamp)) {
                unhealthy += 1;
                self.unhealthy_ids.insert(Arc::clone(id), ());
            }
        }
        let islands: Vec<_> = islands.iter().zip(self.rings.iter().map(ObservedRing::evaluated)).collect();
        self.status = self.status_probe.measure(simulation, &islands);
        let [pushes, queries] = self.status.requests.each_ref().map(RequestHealth::affected);
        let missing = simulation.pods.iter().filter(|pod| is_missing(simulation, pod)).count();
        ClusterHealth { pushes, queries, missing, unhealthy }
    }
}

/// Whether a pod is an ingester that should be running but doesn't respond.
pub fn is_missing(simulation: &Simulation, pod: &Pod) -> bool {
    pod.is_ingester() && pod.epoch > 0 && !pod.is_responsive() && !simulation.is_scaled_down(pod)
}

impl HealthHistory {
    /// Records the cluster's current health if it has changed.
    pub fn record(&mut self, simulation: &Simulation) {
        let mut health = self.probe.measure(simulation);
        // An outage isn't over while it may come back by itself.
        if let Some((_, last)) = self.transitions.last().filter(|_| self.probe.status.is_precarious()) {
            for (now, before) in [(&mut health.pushes, last.pushes), (&mut health.queries, last.queries)] {
                if *now == AffectedStreams::None {
                    *now = before;
                }
            }
        }
        if self.transitions.last().is_none_or(|(_, last)| *last != health) {
            self.transitions.push((simulation.now(), health));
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
            let has_recovered = |fails: fn(&ClusterHealth) -> bool| {
                fails(&before)
                    && !fails(&after)
                    && transitions[..index].iter().any(|(_, earlier)| !fails(earlier))
            };
            let (pushes_recovered, queries_recovered) = (
                has_recovered(|health| health.pushes != AffectedStreams::None),
                has_recovered(|health| health.queries != AffectedStreams::None),
            );
            (pushes_recovered || queries_recovered).then_some(Recovery {
                at,
                pushes: pushes_recovered,
                queries: queries_recovered,
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;
    use crate::sim::{Command, GoDuration};

    /// A history with one transition per nanosecond. Each pair is `(pushes fail, queries fail)`.
    fn history_from(failures: &[(bool, bool)]) -> HealthHistory {
        let affected_streams =
            |is_failing: bool| if is_failing { AffectedStreams::All } else { AffectedStreams::None };
        let to_health = |&(pushes, queries): &(bool, bool)| ClusterHealth {
            pushes: affected_streams(pushes),
            queries: affected_streams(queries),
            ..ClusterHealth::default()
        };
        let transitions =
            failures.iter().map(to_health).zip(1..).map(|(health, at)| (Instant::from_nanos(at), health));
        HealthHistory { probe: HealthProbe::default(), transitions: transitions.collect() }
    }

    #[test]
    fn a_recovery_is_only_reported_if_requests_worked_earlier() {
        let recovery = |failures: &[(bool, bool)], now: u64| {
            history_from(failures).last_recovery(Instant::from_nanos(now))
        };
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
    fn a_pod_removed_by_scaling_back_to_the_initial_count_is_not_missing() {
        let mut simulation = Simulation::from_scenario(&catalog::find("healthy-3").unwrap()).unwrap();
        for (second, count) in [(60, 4), (120, 3)] {
            simulation.run_until(Instant::START + GoDuration::secs(second).0);
            simulation.apply(Command::Scale { group: "loki".into(), count }).unwrap();
        }
        simulation.run_until(Instant::START + GoDuration::secs(180).0);
        assert!(!simulation.pods[3].is_up());
        assert_eq!(HealthProbe::default().measure(&simulation).missing, 0);
    }
}
