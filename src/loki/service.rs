//! Determines whether pushes of a stream and queries work, and whether they would survive another loss.
//!
//! The ring alone can't tell: a dead ingester stays ACTIVE until its heartbeat is too old, and pushes that
//! are sent to it fail. So this also takes into account which processes actually respond.

use std::fmt;

use super::trace::{Replicas, trace_key, trace_read};
use crate::base::time::WallTime;
use crate::dskit::ring::{Operation, Ring, RingError};

/// Whether pushes or queries work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Availability {
    /// Requests fail.
    Fails,
    /// Requests work, but would fail after one more loss among their ingesters.
    NoSpare,
    /// Requests work, and tolerate at least one more loss.
    Works,
}

impl fmt::Display for Availability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Works => "works",
            Self::NoSpare => "works, no spare",
            Self::Fails => "fails",
        })
    }
}

/// Describes which requests fail, such as `pushes and queries fail`. Empty if none do.
pub const fn describe_failures(pushes: bool, queries: bool) -> &'static str {
    match (pushes, queries) {
        (true, true) => "pushes and queries fail",
        (true, false) => "pushes fail",
        (false, true) => "queries fail",
        (false, false) => "",
    }
}

/// The ingesters of a request, and its expected result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestOutlook {
    /// Whether the request works, and with how much to spare.
    pub service: Availability,
    /// The request's ingesters, each with whether it takes part: it is healthy in the ring and its process
    /// responds.
    pub ingesters: Vec<(u32, bool)>,
    /// Loki's error, if the ring itself refuses the request.
    pub error: Option<RingError>,
}

/// The outlook for a push of the stream with this key. `responds` says whether an instance's process accepts
/// requests.
pub fn push_outlook(ring: &Ring, key: u32, now: WallTime, responds: impl Fn(u32) -> bool) -> RequestOutlook {
    let trace = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now);
    let takes_part =
        |candidate: &super::trace::Candidate| candidate.health.is_ok() && responds(candidate.instance);
    let ingesters =
        trace.candidates.iter().map(|candidate| (candidate.instance, takes_part(candidate))).collect();
    build_outlook(ring, trace.outcome, ingesters, responds)
}

/// The outlook for a query of recent logs, which goes to all ingesters.
pub fn query_outlook(ring: &Ring, now: WallTime, responds: impl Fn(u32) -> bool) -> RequestOutlook {
    let health = ring.health_at(now);
    let takes_part =
        |instance: u32| ring.instance(instance).is_healthy(Operation::READ, health) && responds(instance);
    let ingesters =
        (0..ring.instances().len() as u32).map(|instance| (instance, takes_part(instance))).collect();
    build_outlook(ring, trace_read(ring, now).outcome, ingesters, responds)
}

fn build_outlook(
    ring: &Ring,
    outcome: Result<Replicas, RingError>,
    ingesters: Vec<(u32, bool)>,
    responds: impl Fn(u32) -> bool,
) -> RequestOutlook {
    let set = match outcome {
        Ok(set) => set,
        Err(error) => return RequestOutlook { service: Availability::Fails, ingesters, error: Some(error) },
    };
    let unresponsive = set.instances.iter().filter(|instance| !responds(**instance));
    let (lost, tolerated) = match set.max_unavailable_zones {
        Some(zones) => {
            let mut lost: Vec<_> = unresponsive.map(|instance| ring.topology().zone_of(*instance)).collect();
            lost.sort_unstable();
            lost.dedup();
            (lost.len(), zones)
        }
        None => (unresponsive.count(), set.max_errors),
    };
    let service = match tolerated.checked_sub(lost) {
        None => Availability::Fails,
        Some(0) => Availability::NoSpare,
        Some(_) => Availability::Works,
    };
    RequestOutlook { service, ingesters, error: None }
}

#[doc(hidden)]
pub use crate::compat::in_loki_service::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{InstanceDesc, InstanceState, RingConfig};

    const NOW: i64 = 1_000_000;

    /// Builds a ring from heartbeat ages in seconds. Instances are spread over three zones.
    fn ring(ages: &[i64], zone_awareness_enabled: bool) -> Ring {
        let entries = ages.iter().enumerate().map(|(index, age)| {
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: NOW - age,
                tokens: (0..16).map(|token| token * 250_000_000 + index as u32 * 9_000_000).collect(),
                zone: format!("zone-{}", index % 3).into(),
                ..InstanceDesc::default()
            };
            (format!("loki-{index}"), desc)
        });
        Ring::new(&entries.collect(), RingConfig { zone_awareness_enabled, ..RingConfig::default() })
    }

    fn availability(ages: &[i64], dead: &[u32]) -> (Availability, Availability) {
        let ring = ring(ages, false);
        let responds = |instance: u32| !dead.contains(&instance);
        let now = WallTime::from_unix_secs(NOW);
        (push_outlook(&ring, 7, now, responds).service, query_outlook(&ring, now, responds).service)
    }

    #[test]
    fn a_dead_ingester_counts_at_once_and_not_when_its_heartbeat_is_too_old() {
        use Availability::{Fails, NoSpare, Works};

        assert_eq!(availability(&[1, 1, 1], &[]), (Works, Works));
        assert_eq!(availability(&[1, 1, 1], &[2]), (NoSpare, NoSpare), "the ring still calls it ACTIVE");
        assert_eq!(
            availability(&[1, 1, 61], &[2]),
            (NoSpare, NoSpare),
            "the ring has noticed, nothing else changes"
        );
        assert_eq!(availability(&[1, 1, 61], &[1, 2]), (Fails, Fails));
        assert_eq!(availability(&[1, 61, 61], &[1, 2]), (Fails, Fails));
    }

    #[test]
    fn the_second_bad_entry_stops_all_queries_however_large_the_ring_is() {
        let mut ages = [1; 60];
        (ages[3], ages[40]) = (70, 70);
        let ring = ring(&ages, false);
        let now = WallTime::from_unix_secs(NOW);
        assert_eq!(query_outlook(&ring, now, |_| true).service, Availability::Fails);
    }

    #[test]
    fn with_zone_awareness_a_whole_zone_may_be_down() {
        let now = WallTime::from_unix_secs(NOW);
        let ring = ring(&[1; 9], true);
        let query = |dead: &[u32]| query_outlook(&ring, now, |instance| !dead.contains(&instance)).service;
        assert_eq!(query(&[]), Availability::Works);
        assert_eq!(query(&[0, 3, 6]), Availability::NoSpare, "all three of one zone");
        assert_eq!(query(&[0, 1]), Availability::Fails, "one each of two zones");
    }
}
