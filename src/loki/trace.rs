//! Explains step by step how a key finds its instances.
//!
//! The results come from [`Ring::get`] and [`Ring::replication_set_for_operation`]. This module also records what
//! they skip, and puts the arithmetic into words.

use std::fmt;
use std::time::Duration;

use super::{Labels, token_for};
use crate::base::go::duration;
use crate::base::text::plain_plural;
use crate::base::time::{WallTime, age_text};
use crate::dskit::ring::{
    HeartbeatHealth, InstanceState, LookupBuffer, Operation, ReplicationStrategy, Ring, RingError, Walk,
    query_spare_zones,
};

/// A stream's key, and how a write and a read of it go.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamTrace {
    /// The labels as Loki writes them before hashing.
    pub canonical: String,
    pub key: u32,
    /// The write, as the distributor does it (`WriteNoExtend`).
    pub write: KeyTrace,
    /// The query, as the querier does it: it asks the whole ring, whatever the stream.
    pub read: ReadTrace,
}

/// The walk of one key, and its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyTrace {
    /// The tokens visited.
    pub walk: Walk,
    /// The instances found, clockwise from the key.
    pub candidates: Vec<Candidate>,
    /// The replica set, or dskit's error.
    pub outcome: Result<Replicas, RingError>,
    /// How the result is reached, in one sentence.
    pub arithmetic: String,
}

/// An instance found on the walk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    /// Index of the token's owner.
    pub instance: u32,
    /// Why it does not count, if it does not.
    pub health: Result<(), Unhealthy>,
}

/// The instances that a request is sent to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replicas {
    /// Indices, clockwise from the key; for a read, ordered by ID.
    pub instances: Vec<u32>,
    /// How many may fail.
    pub max_errors: usize,
    /// How many zones may fail, if zones are counted.
    pub max_unavailable_zones: Option<usize>,
}

/// The result of a query of the whole ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadTrace {
    /// The instances that the querier asks, or dskit's error.
    pub outcome: Result<Replicas, RingError>,
    /// How the result is reached, in one sentence.
    pub arithmetic: String,
}

/// Why an instance does not count for an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unhealthy {
    /// The operation does not accept this state.
    State(InstanceState),
    /// Its heartbeat is too old.
    Heartbeat {
        age: Duration,
        /// The heartbeat timeout.
        timeout: Duration,
    },
}

impl fmt::Display for Unhealthy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::State(state) => write!(f, "{state} does not count"),
            Self::Heartbeat { age, timeout } => {
                write!(f, "last heartbeat {} ago, limit {}", age_text(*age), duration::format(*timeout))
            }
        }
    }
}

/// Traces the stream `labels` of `tenant`. The labels are hashed as given. Pushes over HTTP get a `service_name`
/// first, see [`super::with_service_name`].
pub fn trace_stream(ring: &Ring, tenant: &str, labels: &Labels, now: WallTime) -> StreamTrace {
    let canonical = labels.to_string();
    let key = token_for(tenant, &canonical);
    let operation = match ring.config().strategy {
        ReplicationStrategy::Default => Operation::WRITE_NO_EXTEND,
        ReplicationStrategy::IgnoreUnhealthy => Operation::WRITE,
    };
    StreamTrace { write: trace_key(ring, key, operation, now), read: trace_read(ring, now), canonical, key }
}

/// Explains the lookup of one key, step by step.
pub fn trace_key(ring: &Ring, key: u32, operation: Operation, now: WallTime) -> KeyTrace {
    let mut buffer = LookupBuffer::default();
    let health = ring.health_at(now);
    let walk = ring.trace(key, operation, &mut buffer);
    let candidates: Vec<Candidate> = walk
        .taken
        .iter()
        .map(|&instance| Candidate { instance, health: health_of(ring, instance, operation, health, now) })
        .collect();
    let outcome = ring.get(key, operation, health, &mut buffer).map(|set| Replicas {
        instances: set.instances.to_vec(),
        max_errors: set.max_errors,
        max_unavailable_zones: None,
    });
    let arithmetic = key_arithmetic(ring, &candidates);
    KeyTrace { walk, candidates, outcome, arithmetic }
}

/// The result of a querier's request.
pub fn trace_read(ring: &Ring, now: WallTime) -> ReadTrace {
    let mut buffer = LookupBuffer::default();
    let health = ring.health_at(now);
    let outcome =
        ring.replication_set_for_operation(Operation::READ, health, &mut buffer).map(|set| Replicas {
            instances: set.instances.to_vec(),
            max_errors: set.max_errors,
            max_unavailable_zones: set.zone_awareness_enabled.then_some(set.max_unavailable_zones),
        });
    ReadTrace { outcome, arithmetic: read_arithmetic(ring, health) }
}

pub(super) fn health_of(
    ring: &Ring,
    instance: u32,
    operation: Operation,
    health: HeartbeatHealth,
    now: WallTime,
) -> Result<(), Unhealthy> {
    let instance = ring.instance(instance);
    if !operation.is_healthy(instance.state) {
        return Err(Unhealthy::State(instance.state));
    }
    if !health.covers(instance.timestamp) {
        let age = now.since(WallTime::from_unix_secs(instance.timestamp)).unwrap_or_default();
        return Err(Unhealthy::Heartbeat { age, timeout: ring.config().heartbeat_timeout });
    }
    Ok(())
}

fn key_arithmetic(ring: &Ring, candidates: &[Candidate]) -> String {
    let (found, factor) = (candidates.len(), ring.config().replication_factor);
    let healthy = candidates.iter().filter(|candidate| candidate.health.is_ok()).count();
    if ring.topology().tokens().is_empty() {
        return "No instance has tokens, so no stream has an ingester.".to_owned();
    }
    let required = ring.config().strategy.required(factor, found);
    let instances = if found == 1 { "instance" } else { "instances" };
    let belongs =
        format!("This stream belongs to {found} {instances}, and the replication factor is {factor}:");
    let rule = match ring.config().strategy {
        ReplicationStrategy::Default => {
            format!("{belongs} \u{230a}max({factor}, {found}) / 2\u{230b} + 1 = {required} must be healthy")
        }
        ReplicationStrategy::IgnoreUnhealthy => {
            format!("{belongs} 1 healthy one is enough")
        }
    };
    format!("{rule}. {}.", conclusion(healthy, required))
}

fn read_arithmetic(ring: &Ring, health: HeartbeatHealth) -> String {
    let factor = ring.config().replication_factor;
    let instances = ring.instances();
    if ring.topology().tokens().is_empty() {
        return "No instance has tokens, so a query has no instance to ask.".to_owned();
    }
    let is_healthy = |index: usize| instances[index].1.is_healthy(Operation::READ, health);
    if !ring.config().zone_awareness_enabled {
        let healthy = (0..instances.len()).filter(|&index| is_healthy(index)).count();
        let required = ring.required_for_read_of_all();
        let count = instances.len();
        return format!(
            "A query asks the whole ring. It has {count} {}, and the replication factor is {factor}: max({count}, {factor}) - \
             \u{230a}{factor}/2\u{230b} = {required} must be healthy. {}.",
            if count == 1 { "instance" } else { "instances" },
            conclusion(healthy, required)
        );
    }
    let zones = ring.topology().zones();
    let failing: Vec<&str> = zones
        .iter()
        .enumerate()
        .filter(|(zone, _)| {
            (0..instances.len())
                .any(|index| ring.topology().zone_of(index as u32) == *zone && !is_healthy(index))
        })
        .map(|(_, name)| &**name)
        .collect();
    let (count, may_fail) = (zones.len(), query_spare_zones(zones.len(), factor));
    let failing = match failing.len() {
        0 => "None has an unhealthy instance".to_owned(),
        1 => format!("1 has an unhealthy instance: {}", failing[0]),
        fail => format!("{fail} have unhealthy instances: {}", failing.join(", ")),
    };
    format!(
        "A query asks all {count} zones, and the replication factor is {factor}: \u{230a}min({count}, {factor}) / 2\u{230b} = \
         {may_fail} can fail. {failing}."
    )
}

fn conclusion(healthy: usize, required: usize) -> String {
    match healthy.checked_sub(required) {
        None => format!("The ring counts only {healthy} as healthy"),
        Some(0) => format!("The ring counts {healthy} as healthy, so it tolerates no failure"),
        Some(spare) => {
            let failures = plain_plural(spare, "failure");
            format!("The ring counts {healthy} as healthy, so it tolerates {failures}")
        }
    }
}
