//! How a whole cluster fares in the course of a run: which requests fail, and how many ingesters are missing.

use std::sync::Arc;

use litemap::LiteMap;

use crate::base::time::Instant;
use crate::dskit::ring::Ring;
use crate::loki::service::{self, Service};
use crate::sim::{Pod, Simulation};
use crate::simulator::health::reachability::{Reach, unattended};
use crate::simulator::health::verdicts::{AllPushes, Streams};
use crate::simulator::view::islands::parts;
use crate::simulator::view::ring_view::answering;
use crate::simulator::view::snapshot::look_at_ring;

/// How a cluster fares at an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Condition {
    /// The streams whose pushes fail; if not everywhere in the cluster, some.
    pub pushes: Streams,
    /// The same for queries.
    pub queries: Streams,
    /// How many ingesters are down or frozen.
    pub missing: usize,
    /// How many entries of the ring are UNHEALTHY.
    pub unhealthy: usize,
}

/// Looks at clusters. It keeps what takes long to count.
#[derive(Debug, Clone, Default)]
pub struct Watch {
    rings: Vec<(Option<Ring>, AllPushes)>,
    reach: Reach,
    /// Whose entries are UNHEALTHY in any ring.
    pub(crate) unhealthy: LiteMap<Arc<str>, ()>,
}

/// When a run began to fare differently, as far as it has been seen.
#[derive(Debug, Clone, Default)]
pub struct Course {
    pub(crate) watch: Watch,
    turns: Vec<(Instant, Condition)>,
}

/// Requests work again that had failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovery {
    pub at: Instant,
    pub pushes: bool,
    pub queries: bool,
}

impl Condition {
    /// Whether all requests work.
    pub fn is_served(self) -> bool {
        self.pushes == Streams::None && self.queries == Streams::None
    }
}

impl Watch {
    /// How many parts the cluster had at the last look.
    pub(crate) fn parts(&self) -> usize {
        self.rings.len()
    }

    /// How a cluster fares now.
    pub fn look(&mut self, simulation: &Simulation) -> Condition {
        let parts = parts(simulation);
        self.rings.resize_with(parts.len(), Default::default);
        let missing = simulation.pods.iter().filter(|pod| is_missing(simulation, pod)).count();
        let mut condition = Condition { missing, ..Condition::default() };
        let mut pushes = Vec::with_capacity(parts.len());
        let mut cut_off = Vec::new();
        self.unhealthy.clear();
        for (part, (ring, all)) in parts.iter().zip(&mut self.rings) {
            let now = look_at_ring(simulation, part.observer, ring);
            let Some(ring) = ring else {
                pushes.push(Streams::All);
                condition.queries = Streams::All;
                continue;
            };
            let answering = answering(simulation, part.observer, ring);
            let answers = |instance: u32| answering[instance as usize];
            pushes.push(all.failing(ring, now, answers));
            if service::query(ring, now, answers).service == Service::Fails {
                condition.queries = Streams::All;
            }
            // Where the cluster has fallen apart, each part is seen from inside.
            if parts.len() == 1 {
                cut_off = self.reach.cut_off(simulation, ring, now, answers);
            }
            let health = ring.health_at(now);
            for (id, _) in ring.instances().iter().filter(|(_, entry)| !health.covers(entry.timestamp)) {
                condition.unhealthy += 1;
                self.unhealthy.insert(Arc::clone(id), ());
            }
        }
        condition.pushes = match pushes.first() {
            Some(first) if pushes.iter().all(|one| one == first) => *first,
            _ => Streams::Some,
        };
        for one in cut_off {
            condition.pushes = condition.pushes.max(one.pushes.min(Streams::Some));
            if one.queries_fail {
                condition.queries = condition.queries.max(Streams::Some);
            }
        }
        let [no_pushes, no_queries] = unattended(simulation);
        if no_pushes {
            condition.pushes = Streams::All;
        }
        if no_queries {
            condition.queries = Streams::All;
        }
        condition
    }
}

/// Whether a pod is an ingester that should run and does not.
pub fn is_missing(simulation: &Simulation, pod: &Pod) -> bool {
    pod.is_ingester() && pod.epoch > 0 && !pod.responds() && !simulation.is_scaled_away(pod)
}

impl Course {
    /// Notes how the cluster fares now, if that has changed.
    pub fn look(&mut self, simulation: &Simulation) {
        let condition = self.watch.look(simulation);
        if self.turns.last().is_none_or(|(_, last)| *last != condition) {
            self.turns.push((simulation.now(), condition));
        }
    }

    /// Drops what was seen after an instant.
    pub fn truncate(&mut self, after: Instant) {
        self.turns.retain(|(at, _)| *at <= after);
    }

    /// All changes up to an instant, oldest first.
    pub fn turns(&self, now: Instant) -> &[(Instant, Condition)] {
        &self.turns[..self.turns.partition_point(|(at, _)| *at <= now)]
    }

    /// The last time by then that requests worked again. When a cluster starts, they work for the first time.
    pub fn recovery(&self, now: Instant) -> Option<Recovery> {
        let turns = self.turns(now);
        (1..turns.len()).rev().find_map(|place| {
            let (before, (at, after)) = (turns[place - 1].1, turns[place]);
            let again = |fails: fn(&Condition) -> bool| {
                fails(&before) && !fails(&after) && turns[..place].iter().any(|(_, earlier)| !fails(earlier))
            };
            let (pushes, queries) =
                (again(|one| one.pushes != Streams::None), again(|one| one.queries != Streams::None));
            (pushes || queries).then_some(Recovery { at, pushes, queries })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::experiment::catalog;
    use crate::sim::{Command, Span};

    fn course(fails: &[(bool, bool)]) -> Course {
        let all = |fail: bool| if fail { Streams::All } else { Streams::None };
        let condition = |&(pushes, queries): &(bool, bool)| Condition {
            pushes: all(pushes),
            queries: all(queries),
            ..Condition::default()
        };
        let turns = fails.iter().map(condition).zip(1..).map(|(one, at)| (Instant::from_nanos(at), one));
        Course { watch: Watch::default(), turns: turns.collect() }
    }

    #[test]
    fn requests_work_again_only_if_they_have_worked_before() {
        let recovery = |fails: &[(bool, bool)], now: u64| course(fails).recovery(Instant::from_nanos(now));
        let starts = [(true, true), (false, false)];
        assert_eq!(recovery(&starts, 9), None);
        let outage =
            [(true, true), (false, false), (false, true), (true, true), (false, true), (false, false)];
        let at = Instant::from_nanos;
        assert_eq!(recovery(&outage, 4), None);
        assert_eq!(recovery(&outage, 5), Some(Recovery { at: at(5), pushes: true, queries: false }));
        assert_eq!(recovery(&outage, 9), Some(Recovery { at: at(6), pushes: false, queries: true }));
    }

    #[test]
    fn pods_that_were_scaled_away_are_not_missing_even_if_there_are_as_many_as_at_first() {
        let mut simulation = Simulation::of(&catalog::find("healthy-3").unwrap()).unwrap();
        for (second, count) in [(60, 4), (120, 3)] {
            simulation.run_until(Instant::START + Span::secs(second).0);
            simulation.apply(Command::Scale { group: "loki".into(), count }).unwrap();
        }
        simulation.run_until(Instant::START + Span::secs(180).0);
        assert!(!simulation.pods[3].is_up());
        assert_eq!(Watch::default().look(&simulation).missing, 0);
    }
}
