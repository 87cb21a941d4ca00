//! Replication sets, quorum rules, and the errors of ring lookups.

use std::fmt;
use std::sync::Arc;

/// The instances for a key or for the whole ring, and how many of them may fail.
///
/// Models dskit ring/replication_set.go.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplicationSet<'b> {
    /// Instance indices. For a key, they are in clockwise order from the key.
    pub instances: &'b [u32],
    /// How many of the instances may fail.
    pub max_errors: usize,
    /// How many zones may fail. Only set by lookups of the whole ring.
    pub max_unavailable_zones: usize,
    /// Whether failures are counted by zone instead of by instance. Only set by lookups of the whole ring.
    pub zone_awareness_enabled: bool,
}

/// How many of a key's instances must be healthy (dskit ring/replication_strategy.go).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ReplicationStrategy {
    /// A majority of max(replication factor, instances found). The ingester, distributor and pattern ingester
    /// rings use this.
    #[default]
    Default,
    /// One healthy instance is enough. The compactor, scheduler, index gateway and ruler rings use this.
    IgnoreUnhealthy,
}

/// Why a lookup failed. The error messages match dskit's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RingError {
    /// There is no instance, or none with tokens.
    #[error("empty ring")]
    EmptyRing,
    /// Too many instances or zones of the whole ring are unhealthy.
    #[error("too many unhealthy instances in the ring")]
    TooManyUnhealthyInstances,
    /// Too few of a key's instances are healthy.
    #[error(transparent)]
    Quorum(QuorumError),
    /// The requested replication factor (`asked`) is higher than the `configured` one, which the strategy
    /// doesn't allow.
    #[error(
        "per-call replication factor {asked} cannot exceed the configured replication factor {configured} with this replication strategy"
    )]
    ReplicationFactor { asked: usize, configured: usize },
    /// There is no instance with this ID.
    #[error("instance not found in the ring")]
    InstanceNotFound,
}

/// Too few of a key's instances are healthy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuorumError {
    pub strategy: ReplicationStrategy,
    /// Selects the wording of the error message, which mentions zones if this is set.
    pub zone_awareness_enabled: bool,
    /// The number of healthy instances that the quorum needs.
    pub required: usize,
    /// The number of healthy instances that were found.
    pub found: usize,
    /// The `host:port` of each unhealthy instance, clockwise from the key.
    pub unhealthy: Vec<Arc<str>>,
}

impl std::error::Error for QuorumError {}

impl fmt::Display for QuorumError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (noun, zones_suffix) = match (self.strategy, self.zone_awareness_enabled) {
            (ReplicationStrategy::IgnoreUnhealthy, _) => ("healthy replica", ""),
            (ReplicationStrategy::Default, false) => ("live replicas", ""),
            (ReplicationStrategy::Default, true) => ("live replicas", " across different availability zones"),
        };
        let Self { required, found, .. } = self;
        write!(f, "at least {required} {noun} required{zones_suffix}, could only find {found}")?;
        for (i, addr) in self.unhealthy.iter().enumerate() {
            f.write_str(if i == 0 { " - unhealthy instances: " } else { "," })?;
            f.write_str(addr)?;
        }
        Ok(())
    }
}

/// How many replicas of a stream a push needs: a majority of the replication factor, even if fewer instances
/// exist.
pub const fn push_quorum(replication_factor: usize) -> usize {
    replication_factor / 2 + 1
}

/// How many instances must respond to a query without zone awareness. The query goes to all instances of the
/// ring.
pub fn query_quorum(instance_count: usize, replication_factor: usize) -> usize {
    instance_count.max(replication_factor) - replication_factor / 2
}

/// How many zones may fail during a query with zone awareness. The query goes to all zones of the ring.
pub fn query_spare_zones(zone_count: usize, replication_factor: usize) -> usize {
    zone_count.min(replication_factor) / 2
}

impl ReplicationStrategy {
    /// How many of the `found_count` instances of a key must be healthy.
    pub const fn required_healthy_count(self, replication_factor: usize, found_count: usize) -> usize {
        match self {
            Self::Default => {
                push_quorum(if found_count > replication_factor { found_count } else { replication_factor })
            }
            Self::IgnoreUnhealthy => 1,
        }
    }

    /// Whether more replicas than configured may be requested.
    pub const fn supports_expanded_replication(self) -> bool {
        matches!(self, Self::IgnoreUnhealthy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorums_match_dskit() {
        assert_eq!([1, 2, 3, 4, 5].map(push_quorum), [1, 2, 2, 3, 3]);
        let query_cases = [(1, 1), (3, 1), (1, 2), (1, 3), (2, 3), (3, 3), (50, 3), (4, 4), (50, 4)];
        let quorums = query_cases
            .map(|(instance_count, replication_factor)| query_quorum(instance_count, replication_factor));
        assert_eq!(quorums, [1, 3, 1, 2, 2, 2, 49, 2, 48]);
        let zone_cases = [(3, 1), (1, 3), (2, 3), (3, 3), (5, 3), (5, 5)];
        assert_eq!(
            zone_cases
                .map(|(zone_count, replication_factor)| query_spare_zones(zone_count, replication_factor)),
            [0, 0, 1, 1, 1, 2]
        );
    }
}
