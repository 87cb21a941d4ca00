//! Whether a push of a stream works, whether queries work, and whether they would survive another loss.
//! The ring alone can't tell: a dead ingester stays ACTIVE in it until its heartbeat is too old, and pushes that are
//! sent to it fail there. So this also takes into account which processes really answer.

use std::fmt;

use super::trace::{Replicas, trace_key, trace_read};
use crate::base::time::WallTime;
use crate::dskit::ring::{Operation, Ring, RingError};

/// Whether pushes or queries work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Service {
    /// They fail now.
    Fails,
    /// They work, and stop with the next loss that concerns them.
    NoSpare,
    /// They work, and tolerate at least one more loss.
    Works,
}

impl fmt::Display for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Works => "works",
            Self::NoSpare => "works, no spare",
            Self::Fails => "fails",
        })
    }
}

/// Which requests fail: `pushes and queries fail`; empty if none do.
pub const fn failing(pushes: bool, queries: bool) -> &'static str {
    match (pushes, queries) {
        (true, true) => "pushes and queries fail",
        (true, false) => "pushes fail",
        (false, true) => "queries fail",
        (false, false) => "",
    }
}

/// The ingesters of a request, and its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outlook {
    /// The answer in a word.
    pub service: Service,
    /// The ingesters that the request is for, and whether each one takes part: by the ring's rules and in fact.
    pub ingesters: Vec<(u32, bool)>,
    /// Loki's error, if the ring itself refuses the request.
    pub error: Option<RingError>,
}

/// The result of a push of the stream with this key. `answers` says whether an instance's process takes requests.
pub fn push(ring: &Ring, key: u32, now: WallTime, answers: impl Fn(u32) -> bool) -> Outlook {
    let trace = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now);
    let takes_part =
        |candidate: &super::trace::Candidate| candidate.health.is_ok() && answers(candidate.instance);
    let ingesters = trace.candidates.iter().map(|one| (one.instance, takes_part(one))).collect();
    outlook(ring, trace.outcome, ingesters, answers)
}

/// The result of a query of recent logs, which asks all ingesters.
pub fn query(ring: &Ring, now: WallTime, answers: impl Fn(u32) -> bool) -> Outlook {
    let health = ring.health_at(now);
    let takes_part = |one: u32| ring.instance(one).is_healthy(Operation::READ, health) && answers(one);
    let ingesters = (0..ring.instances().len() as u32).map(|one| (one, takes_part(one))).collect();
    outlook(ring, trace_read(ring, now).outcome, ingesters, answers)
}

fn outlook(
    ring: &Ring,
    outcome: Result<Replicas, RingError>,
    ingesters: Vec<(u32, bool)>,
    answers: impl Fn(u32) -> bool,
) -> Outlook {
    let set = match outcome {
        Ok(set) => set,
        Err(error) => return Outlook { service: Service::Fails, ingesters, error: Some(error) },
    };
    let silent = set.instances.iter().filter(|one| !answers(**one));
    let (lost, may_fail) = match set.max_unavailable_zones {
        Some(zones) => {
            let mut lost = Vec::from_iter(silent.map(|one| ring.topology().zone_of(*one)));
            lost.sort_unstable();
            lost.dedup();
            (lost.len(), zones)
        }
        None => (silent.count(), set.max_errors),
    };
    let service = match may_fail.checked_sub(lost) {
        None => Service::Fails,
        Some(0) => Service::NoSpare,
        Some(_) => Service::Works,
    };
    Outlook { service, ingesters, error: None }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{InstanceDesc, InstanceState, RingConfig};

    const NOW: i64 = 1_000_000;

    /// Instances with a heartbeat of so many seconds ago, each in a zone of its own if zones count.
    fn ring(silent: &[i64], zone_awareness_enabled: bool) -> Ring {
        let entries = silent.iter().enumerate().map(|(place, silent)| {
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: NOW - silent,
                tokens: (0..16).map(|token| token * 250_000_000 + place as u32 * 9_000_000).collect(),
                zone: format!("zone-{}", place % 3).into(),
                ..InstanceDesc::default()
            };
            (format!("loki-{place}"), desc)
        });
        Ring::new(&entries.collect(), RingConfig { zone_awareness_enabled, ..RingConfig::default() })
    }

    fn services(silent: &[i64], dead: &[u32]) -> (Service, Service) {
        let ring = ring(silent, false);
        let answers = |one: u32| !dead.contains(&one);
        let now = WallTime::from_unix_secs(NOW);
        (push(&ring, 7, now, answers).service, query(&ring, now, answers).service)
    }

    #[test]
    fn a_dead_ingester_counts_at_once_and_not_when_its_heartbeat_is_too_old() {
        use Service::{Fails, NoSpare, Works};

        assert_eq!(services(&[1, 1, 1], &[]), (Works, Works));
        assert_eq!(services(&[1, 1, 1], &[2]), (NoSpare, NoSpare), "the ring still calls it ACTIVE");
        assert_eq!(
            services(&[1, 1, 61], &[2]),
            (NoSpare, NoSpare),
            "the ring has noticed, nothing else changes"
        );
        assert_eq!(services(&[1, 1, 61], &[1, 2]), (Fails, Fails));
        assert_eq!(services(&[1, 61, 61], &[1, 2]), (Fails, Fails));
    }

    #[test]
    fn the_second_bad_entry_stops_all_queries_however_large_the_ring_is() {
        let mut silent = [1; 60];
        (silent[3], silent[40]) = (70, 70);
        let ring = ring(&silent, false);
        let now = WallTime::from_unix_secs(NOW);
        assert_eq!(query(&ring, now, |_| true).service, Service::Fails);
    }

    #[test]
    fn with_zone_awareness_a_whole_zone_may_be_silent() {
        let now = WallTime::from_unix_secs(NOW);
        let ring = ring(&[1; 9], true);
        let query = |dead: &[u32]| query(&ring, now, |one| !dead.contains(&one)).service;
        assert_eq!(query(&[]), Service::Works);
        assert_eq!(query(&[0, 3, 6]), Service::NoSpare, "all three of one zone");
        assert_eq!(query(&[0, 1]), Service::Fails, "one each of two zones");
    }
}
