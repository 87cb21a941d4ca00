//! Traces a ring lookup step by step, from a key to its instances.
//!
//! The results come from [`Ring::get`] and [`Ring::replication_set_for_operation`]. This module also records
//! the instances that those methods skip, and explains the quorum calculation in a sentence.

use std::fmt;
use std::time::Duration;

use super::{Labels, token_for};
use crate::base::go::duration;
use crate::base::text::plural_without_separators;
use crate::base::time::{WallTime, format_age};
use crate::dskit::ring::{
    HeartbeatHealth, InstanceState, LookupBuffer, Operation, ReplicationStrategy, Ring, RingError, WalkTrace,
    query_spare_zones,
};

/// A stream's key, with the traces of a write and a read of that stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamTrace {
    /// The canonical label string, from which Loki computes the key.
    pub canonical: String,
    pub key: u32,
    /// The write, as the distributor does it (`WriteNoExtend`).
    pub write: KeyTrace,
    /// The query, as the querier does it: every query goes to the whole ring, regardless of the stream.
    pub read: ReadTrace,
}

/// The walk of one key, and its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyTrace {
    /// The tokens visited.
    pub walk: WalkTrace,
    /// The instances found, clockwise from the key.
    pub candidates: Vec<Candidate>,
    /// The replica set, or dskit's error.
    pub outcome: Result<Replicas, RingError>,
    /// The explanation of the quorum calculation, for display.
    pub arithmetic: String,
}

/// An instance found on the walk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    /// The instance's index in the ring.
    pub instance: u32,
    /// `Err` gives the reason if the instance does not count as healthy.
    pub health: Result<(), UnhealthyReason>,
}

/// The instances that a request is sent to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replicas {
    /// Instance indices: clockwise from the key for a write, ordered by ID for a read.
    pub instances: Vec<u32>,
    /// How many instances may fail.
    pub max_errors: usize,
    /// How many zones may fail, or `None` if failures are counted by instance.
    pub max_unavailable_zones: Option<usize>,
}

/// The result of a query of the whole ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadTrace {
    /// The instances that the querier asks, or dskit's error.
    pub outcome: Result<Replicas, RingError>,
    /// The explanation of the quorum calculation, for display.
    pub arithmetic: String,
}

/// Why an instance does not count as healthy for an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnhealthyReason {
    /// The operation does not accept this state.
    State(InstanceState),
    /// The instance's heartbeat is too old.
    Heartbeat {
        age: Duration,
        /// The heartbeat timeout.
        timeout: Duration,
    },
}

impl fmt::Display for UnhealthyReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::State(state) => write!(f, "{state} does not count"),
            Self::Heartbeat { age, timeout } => {
                write!(f, "last heartbeat {} ago, limit {}", format_age(*age), duration::format(*timeout))
            }
        }
    }
}

/// Traces the stream `labels` of `tenant`. The labels are hashed as given; to trace a push over HTTP, first
/// add a `service_name` with [`super::with_service_name`].
pub fn trace_stream(ring: &Ring, tenant: &str, labels: &Labels, now: WallTime) -> StreamTrace {
    let canonical = labels.to_string();
    let key = token_for(tenant, &canonical);
    StreamTrace { canonical, ..trace_position(ring, key, now) }
}

/// Traces a bare position on the ring, as if a stream hashed to it. Its `canonical` is empty.
pub fn trace_position(ring: &Ring, key: u32, now: WallTime) -> StreamTrace {
    let operation = match ring.config().strategy {
        ReplicationStrategy::Default => Operation::WRITE_NO_EXTEND,
        ReplicationStrategy::IgnoreUnhealthy => Operation::WRITE,
    };
    let (write, read) = (trace_key(ring, key, operation, now), trace_read(ring, now));
    StreamTrace { canonical: String::new(), key, write, read }
}

/// Explains the lookup of one key, step by step.
pub fn trace_key(ring: &Ring, key: u32, operation: Operation, now: WallTime) -> KeyTrace {
    let mut buffer = LookupBuffer::default();
    let health = ring.health_at(now);
    let walk = ring.trace(key, operation, &mut buffer);
    let candidates: Vec<Candidate> = walk
        .taken
        .iter()
        .map(|&instance| Candidate { instance, health: check_health(ring, instance, operation, health, now) })
        .collect();
    let outcome = ring.get(key, operation, health, &mut buffer).map(|set| Replicas {
        instances: set.instances.to_vec(),
        max_errors: set.max_errors,
        max_unavailable_zones: None,
    });
    let explanation = explain_write_quorum(ring, &candidates);
    KeyTrace { walk, candidates, outcome, arithmetic: explanation }
}

/// Explains which instances a querier asks, and how many of them may fail.
pub fn trace_read(ring: &Ring, now: WallTime) -> ReadTrace {
    let mut buffer = LookupBuffer::default();
    let health = ring.health_at(now);
    let outcome =
        ring.replication_set_for_operation(Operation::READ, health, &mut buffer).map(|set| Replicas {
            instances: set.instances.to_vec(),
            max_errors: set.max_errors,
            max_unavailable_zones: set.zone_awareness_enabled.then_some(set.max_unavailable_zones),
        });
    ReadTrace { outcome, arithmetic: explain_read_quorum(ring, health) }
}

pub(super) fn check_health(
    ring: &Ring,
    instance: u32,
    operation: Operation,
    health: HeartbeatHealth,
    now: WallTime,
) -> Result<(), UnhealthyReason> {
    let instance = ring.instance(instance);
    if !operation.is_healthy(instance.state) {
        return Err(UnhealthyReason::State(instance.state));
    }
    if !health.is_recent(instance.timestamp) {
        let age = now.since(WallTime::from_unix_secs(instance.timestamp)).unwrap_or_default();
        return Err(UnhealthyReason::Heartbeat { age, timeout: ring.config().heartbeat_timeout });
    }
    Ok(())
}

fn explain_write_quorum(ring: &Ring, candidates: &[Candidate]) -> String {
    let (candidate_count, replication_factor) = (candidates.len(), ring.config().replication_factor);
    let healthy_count = candidates.iter().filter(|candidate| candidate.health.is_ok()).count();
    if ring.topology().tokens().is_empty() {
        return "No instance has tokens, so no stream has an ingester.".to_owned();
    }
    let required = ring.config().strategy.required_healthy_count(replication_factor, candidate_count);
    let noun = if candidate_count == 1 { "instance" } else { "instances" };
    let intro = format!(
        "This stream belongs to {candidate_count} {noun}, and the replication factor is {replication_factor}:"
    );
    let rule = match ring.config().strategy {
        ReplicationStrategy::Default => {
            format!(
                "{intro} ⌊max({replication_factor}, {candidate_count}) / 2⌋ + 1 = {required} must be healthy"
            )
        }
        ReplicationStrategy::IgnoreUnhealthy => {
            format!("{intro} 1 healthy one is enough")
        }
    };
    format!("{rule}. {}.", describe_tolerance(healthy_count, required))
}

fn explain_read_quorum(ring: &Ring, health: HeartbeatHealth) -> String {
    let replication_factor = ring.config().replication_factor;
    let instances = ring.instances();
    if ring.topology().tokens().is_empty() {
        return "No instance has tokens, so a query has no instance to ask.".to_owned();
    }
    let is_healthy = |index: usize| instances[index].1.is_healthy(Operation::READ, health);
    if !ring.config().zone_awareness_enabled {
        let healthy_count = (0..instances.len()).filter(|&index| is_healthy(index)).count();
        let required = ring.whole_ring_read_quorum();
        let instance_count = instances.len();
        return format!(
            "A query asks the whole ring. It has {instance_count} {}, and the replication factor is {replication_factor}: max({instance_count}, {replication_factor}) - \
             ⌊{replication_factor}/2⌋ = {required} must be healthy. {}.",
            if instance_count == 1 { "instance" } else { "instances" },
            describe_tolerance(healthy_count, required)
        );
    }
    let zones = ring.topology().zones();
    let failing_zones: Vec<&str> = zones
        .iter()
        .enumerate()
        .filter(|(zone, _)| {
            (0..instances.len())
                .any(|index| ring.topology().zone_of(index as u32) == *zone && !is_healthy(index))
        })
        .map(|(_, name)| &**name)
        .collect();
    let (zone_count, spare_zones) = (zones.len(), query_spare_zones(zones.len(), replication_factor));
    let failing_text = match failing_zones.len() {
        0 => "None has an unhealthy instance".to_owned(),
        1 => format!("1 has an unhealthy instance: {}", failing_zones[0]),
        failing_count => format!("{failing_count} have unhealthy instances: {}", failing_zones.join(", ")),
    };
    format!(
        "A query asks all {zone_count} zones, and the replication factor is {replication_factor}: ⌊min({zone_count}, {replication_factor}) / 2⌋ = \
         {spare_zones} can fail. {failing_text}."
    )
}

fn describe_tolerance(healthy_count: usize, required: usize) -> String {
    match healthy_count.checked_sub(required) {
        None => format!("The ring counts only {healthy_count} as healthy"),
        Some(0) => format!("The ring counts {healthy_count} as healthy, so it tolerates no failure"),
        Some(spare_count) => {
            let failures_text = plural_without_separators(spare_count, "failure");
            format!("The ring counts {healthy_count} as healthy, so it tolerates {failures_text}")
        }
    }
}
