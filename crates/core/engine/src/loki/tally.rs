//! Ring statistics: each instance's ownership, and the results of pushes and queries over all keys.
//!
//! The numbers follow dskit's rules and use the ring and the clock of one process. Diagnosing the cluster is
//! left to other modules.

use std::sync::Arc;
use std::time::Duration;

use crate::base::time::WallTime;
use crate::dskit::ring::{
    Desc, DisplayedState, HeartbeatHealth, InstanceDesc, LookupBuffer, NotReady, Operation,
    ReplicationStrategy, Ring, RingError, ownership_percent, token_distance,
};

pub const KEY_SPACE_SIZE: u64 = 1 << 32;

/// Ownership, read and write availability, and readiness of one ring at one point in time.
#[derive(Debug, Clone, PartialEq)]
pub struct RingStats {
    /// Every instance, sorted by ID.
    pub instances: Vec<InstanceStats>,
    /// Reads of the whole ring; `None` for rings that are only looked up by key.
    pub reads: Option<ReadStats>,
    /// Writes (or lookups) over all keys.
    pub writes: WriteStats,
    /// Whether a starting ingester would become ready; `None` for other rings.
    pub readiness: Option<Result<(), NotReady>>,
}

/// An instance's state as a ring client sees it, and its share of the key space.
#[derive(Debug, Clone, PartialEq)]
pub struct InstanceStats {
    /// The instance's index in the ring.
    pub index: u32,
    /// The state as a ring client sees it.
    pub shown_state: DisplayedState,
    /// `None` if the heartbeat is in the future.
    pub heartbeat_age: Option<Duration>,
    /// Number of tokens.
    pub tokens: usize,
    /// Number of keys that the instance owns in its zone.
    pub owned_keys: u64,
    /// The instance's ownership: `owned_keys` in percent, as `/ring` computes it.
    pub percent: f64,
    /// The ownership that the instance would have if tokens were evenly spaced: its share of its zone's
    /// tokens, in percent.
    pub expected_percent: f64,
}

/// The result of a query of the whole ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadStats {
    /// Number of instances that are healthy for a read.
    pub healthy: usize,
    /// How many more instances or zones may fail, or dskit's error.
    pub outcome: Result<usize, RingError>,
}

/// The results of pushes, over all keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteStats {
    /// Number of keys without a quorum.
    pub failing_keys: u64,
    /// The number of keys whose writes succeed but tolerate no further failure.
    pub keys_without_slack: u64,
    /// One failing key and its error.
    pub example: Option<(u32, RingError)>,
}

impl WriteStats {
    /// The percentage of keys without a quorum.
    pub fn failing_percent(&self) -> f64 {
        self.failing_keys as f64 / KEY_SPACE_SIZE as f64 * 100.0
    }
}

impl RingStats {
    /// Computes the statistics at `now`. Costs one lookup per token.
    pub fn new(ring: &Ring, now: WallTime) -> Self {
        let health = ring.health_at(now);
        let is_ingester_ring = ring.config().strategy == ReplicationStrategy::Default;
        let entries = || ring.instances().iter().map(|(id, instance)| (Arc::clone(id), instance.clone()));
        let readiness = || Desc::from_iter(entries()).is_ready(now, ring.config().heartbeat_timeout);
        Self {
            instances: instance_stats(ring, now),
            reads: is_ingester_ring.then(|| read_stats(ring, health)),
            writes: write_stats(ring, now, |_| true),
            readiness: is_ingester_ring.then(readiness),
        }
    }
}

/// The state and ownership of every instance at `now`.
pub fn instance_stats(ring: &Ring, now: WallTime) -> Vec<InstanceStats> {
    let (topology, health) = (ring.topology(), ring.health_at(now));
    let mut token_count_by_zone = vec![0usize; topology.zones().len()];
    for (index, (_, instance)) in ring.instances().iter().enumerate() {
        token_count_by_zone[topology.zone_of(index as u32)] += instance.tokens.len();
    }
    let to_stats = |(index, ((_, instance), owned_key_count)): (usize, (&(Arc<str>, InstanceDesc), u64))| {
        let token_count = instance.tokens.len();
        let tokens_in_zone = token_count_by_zone[topology.zone_of(index as u32)];
        InstanceStats {
            index: index as u32,
            shown_state: DisplayedState::from_instance(instance, health),
            heartbeat_age: now.since(WallTime::from_unix_secs(instance.timestamp)),
            tokens: token_count,
            owned_keys: owned_key_count,
            percent: ownership_percent(owned_key_count),
            expected_percent: if tokens_in_zone == 0 {
                0.0
            } else {
                token_count as f64 / tokens_in_zone as f64 * 100.0
            },
        }
    };
    ring.instances().iter().zip(topology.owned_key_counts()).enumerate().map(to_stats).collect()
}

fn read_stats(ring: &Ring, health: HeartbeatHealth) -> ReadStats {
    let is_healthy = |(_, instance): &&(Arc<str>, InstanceDesc)| instance.is_healthy(Operation::READ, health);
    let mut buffer = LookupBuffer::default();
    let outcome = ring.replication_set_for_operation(Operation::READ, health, &mut buffer);
    ReadStats {
        healthy: ring.instances().iter().filter(is_healthy).count(),
        outcome: outcome.map(|set| set.max_errors.max(set.max_unavailable_zones)),
    }
}

/// Evaluates a write for every key. `is_responding` says whether an instance's process accepts requests. One
/// lookup per token is enough, because all keys between two tokens have the same replicas.
pub fn write_stats(ring: &Ring, now: WallTime, is_responding: impl Fn(u32) -> bool) -> WriteStats {
    estimate_write_stats(ring, now, usize::MAX, is_responding)
}

/// Like `write_stats`, but with at most `max_lookups` lookups. In a ring with more tokens than that, the
/// tokens are sampled, and each lookup represents all keys up to the next sample.
pub fn estimate_write_stats(
    ring: &Ring,
    now: WallTime,
    max_lookups: usize,
    is_responding: impl Fn(u32) -> bool,
) -> WriteStats {
    let health = ring.health_at(now);
    let is_ingester_ring = ring.config().strategy == ReplicationStrategy::Default;
    let operation = if is_ingester_ring { Operation::WRITE_NO_EXTEND } else { Operation::WRITE };
    let tokens = ring.topology().tokens();
    let tokens = tokens.iter().step_by(tokens.len().div_ceil(max_lookups).max(1));
    let Some(&last_token) = tokens.clone().next_back() else {
        return WriteStats {
            failing_keys: KEY_SPACE_SIZE,
            keys_without_slack: 0,
            example: Some((0, RingError::EmptyRing)),
        };
    };
    let mut stats = WriteStats { failing_keys: 0, keys_without_slack: 0, example: None };
    let mut buffer = LookupBuffer::default();
    let mut previous_token = last_token;
    for &token in tokens {
        let key_count = token_distance(previous_token, token);
        match ring.get(previous_token, operation, health, &mut buffer) {
            Ok(set) => {
                let unresponsive_count = set.instances.iter().filter(|index| !is_responding(**index)).count();
                match set.max_errors.checked_sub(unresponsive_count) {
                    None => stats.failing_keys += key_count,
                    Some(0) => stats.keys_without_slack += key_count,
                    Some(_) => {}
                }
            }
            Err(error) => {
                stats.failing_keys += key_count;
                stats.example.get_or_insert((previous_token, error));
            }
        }
        previous_token = token;
    }
    stats
}
