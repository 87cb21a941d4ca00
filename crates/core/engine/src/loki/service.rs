//! Predicts whether pushes of a stream and queries work, and whether they would survive the loss of another
//! ingester.
//!
//! The ring alone isn't enough: a dead ingester stays ACTIVE until its heartbeat times out, and pushes that
//! are sent to it fail. The prediction therefore also takes into account which processes actually respond.

use std::fmt;

use super::trace::{Replicas, trace_key, trace_read};
use crate::base::time::WallTime;
use crate::dskit::ring::{Operation, Ring, RingError};

/// Whether pushes or queries work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Availability {
    /// Requests fail.
    Fails,
    /// Requests work, but would fail if one more of their ingesters were lost.
    NoSpare,
    /// Requests work, and tolerate the loss of at least one more ingester.
    Works,
}

/// How well one kind of request works over all streams and processes, worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ServiceLevel {
    Fails,
    /// Requests fail for some streams, or at some processes.
    SomeFail,
    /// Requests work, but little more needs to go wrong.
    NoSpare,
    Works,
}

impl ServiceLevel {
    pub const fn has_failures(self) -> bool {
        matches!(self, Self::Fails | Self::SomeFail)
    }

    /// The availability of the requests that fare worst.
    pub const fn availability(self) -> Availability {
        match self {
            Self::Fails | Self::SomeFail => Availability::Fails,
            Self::NoSpare => Availability::NoSpare,
            Self::Works => Availability::Works,
        }
    }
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
pub const fn describe_failures(pushes_fail: bool, queries_fail: bool) -> &'static str {
    match (pushes_fail, queries_fail) {
        (true, true) => "pushes and queries fail",
        (true, false) => "pushes fail",
        (false, true) => "queries fail",
        (false, false) => "",
    }
}

/// The ingesters of a request, and its expected result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestPrediction {
    /// The request's availability: whether it works, and whether it tolerates another failure.
    pub service: Availability,
    /// The index of each of the request's ingesters, and whether that ingester is available: healthy in the
    /// ring, with a process that responds.
    pub ingesters: Vec<(u32, bool)>,
    /// Loki's error, if the ring lookup itself fails.
    pub error: Option<RingError>,
}

/// Predicts the result of a push of the stream with this key. `is_responding` says whether an instance's
/// process accepts requests.
pub fn predict_push(
    ring: &Ring,
    key: u32,
    now: WallTime,
    is_responding: impl Fn(u32) -> bool,
) -> RequestPrediction {
    let trace = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now);
    let is_available =
        |candidate: &super::trace::Candidate| candidate.health.is_ok() && is_responding(candidate.instance);
    let ingesters =
        trace.candidates.iter().map(|candidate| (candidate.instance, is_available(candidate))).collect();
    build_prediction(ring, trace.outcome, ingesters, is_responding)
}

/// Predicts the result of a query of recent logs, which goes to all ingesters.
pub fn predict_query(ring: &Ring, now: WallTime, is_responding: impl Fn(u32) -> bool) -> RequestPrediction {
    let health = ring.health_at(now);
    let is_available = |instance: u32| {
        ring.instance(instance).is_healthy(Operation::READ, health) && is_responding(instance)
    };
    let ingesters =
        (0..ring.instances().len() as u32).map(|instance| (instance, is_available(instance))).collect();
    build_prediction(ring, trace_read(ring, now).outcome, ingesters, is_responding)
}

fn build_prediction(
    ring: &Ring,
    outcome: Result<Replicas, RingError>,
    ingesters: Vec<(u32, bool)>,
    is_responding: impl Fn(u32) -> bool,
) -> RequestPrediction {
    let replicas = match outcome {
        Ok(replicas) => replicas,
        Err(error) => {
            return RequestPrediction { service: Availability::Fails, ingesters, error: Some(error) };
        }
    };
    let unresponsive = replicas.instances.iter().filter(|instance| !is_responding(**instance));
    let (failure_count, max_failures) = match replicas.max_unavailable_zones {
        Some(max_failed_zones) => {
            let mut failed_zones: Vec<_> =
                unresponsive.map(|instance| ring.topology().zone_of(*instance)).collect();
            failed_zones.sort_unstable();
            failed_zones.dedup();
            (failed_zones.len(), max_failed_zones)
        }
        None => (unresponsive.count(), replicas.max_errors),
    };
    let availability = match max_failures.checked_sub(failure_count) {
        None => Availability::Fails,
        Some(0) => Availability::NoSpare,
        Some(_) => Availability::Works,
    };
    RequestPrediction { service: availability, ingesters, error: None }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{InstanceDesc, InstanceState, RingConfig};

    const NOW_SECS: i64 = 1_000_000;

    /// Builds a ring from heartbeat ages in seconds. Instances are spread over three zones.
    fn ring_with_ages(ages: &[i64], zone_awareness_enabled: bool) -> Ring {
        let entries = ages.iter().enumerate().map(|(index, age)| {
            let desc = InstanceDesc {
                state: InstanceState::Active,
                timestamp: NOW_SECS - age,
                tokens: (0..16).map(|token| token * 250_000_000 + index as u32 * 9_000_000).collect(),
                zone: format!("zone-{}", index % 3).into(),
                ..InstanceDesc::default()
            };
            (format!("loki-{index}"), desc)
        });
        Ring::new(&entries.collect(), RingConfig { zone_awareness_enabled, ..RingConfig::default() })
    }

    fn push_and_query_availability(ages: &[i64], dead: &[u32]) -> (Availability, Availability) {
        let ring = ring_with_ages(ages, false);
        let is_responding = |instance: u32| !dead.contains(&instance);
        let now = WallTime::from_unix_secs(NOW_SECS);
        (predict_push(&ring, 7, now, is_responding).service, predict_query(&ring, now, is_responding).service)
    }

    #[test]
    fn a_dead_ingester_reduces_availability_before_its_heartbeat_times_out() {
        use Availability::{Fails, NoSpare, Works};

        assert_eq!(push_and_query_availability(&[1, 1, 1], &[]), (Works, Works));
        assert_eq!(
            push_and_query_availability(&[1, 1, 1], &[2]),
            (NoSpare, NoSpare),
            "the ring still calls it ACTIVE"
        );
        assert_eq!(
            push_and_query_availability(&[1, 1, 61], &[2]),
            (NoSpare, NoSpare),
            "the ring has noticed, nothing else changes"
        );
        assert_eq!(push_and_query_availability(&[1, 1, 61], &[1, 2]), (Fails, Fails));
        assert_eq!(push_and_query_availability(&[1, 61, 61], &[1, 2]), (Fails, Fails));
    }

    #[test]
    fn two_unhealthy_instances_fail_all_queries_even_in_a_large_ring() {
        let mut ages = [1; 60];
        (ages[3], ages[40]) = (70, 70);
        let ring = ring_with_ages(&ages, false);
        let now = WallTime::from_unix_secs(NOW_SECS);
        assert_eq!(predict_query(&ring, now, |_| true).service, Availability::Fails);
    }

    #[test]
    fn with_zone_awareness_a_whole_zone_may_be_down() {
        let now = WallTime::from_unix_secs(NOW_SECS);
        let ring = ring_with_ages(&[1; 9], true);
        let query_availability =
            |dead: &[u32]| predict_query(&ring, now, |instance| !dead.contains(&instance)).service;
        assert_eq!(query_availability(&[]), Availability::Works);
        assert_eq!(query_availability(&[0, 3, 6]), Availability::NoSpare, "all three of one zone");
        assert_eq!(query_availability(&[0, 1]), Availability::Fails, "one each of two zones");
    }
}
