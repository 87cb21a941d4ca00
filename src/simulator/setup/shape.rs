//! `ClusterShape`: a cluster in the few numbers that a user knows by heart.

use serde::{Deserialize, Serialize};

use crate::dskit::ring::{push_quorum, query_quorum, query_spare_zones};
use crate::sim::LifecyclerOptions;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ClusterShape {
    pub(crate) ingesters: usize,
    /// 1 for a cluster without zones.
    pub(crate) zones: usize,
    pub(crate) replication_factor: usize,
    pub(crate) is_zone_aware: bool,
    pub(crate) heartbeat_timeout_secs: u64,
    pub(crate) strategy: Strategy,
    pub(crate) has_volumes: bool,
    pub(crate) flushes_on_shutdown: bool,
}

impl ClusterShape {
    /// A cluster with volumes and Loki's defaults, which include no zone awareness.
    pub(crate) const fn new(ingesters: usize, zones: usize) -> Self {
        Self {
            ingesters,
            zones,
            replication_factor: 3,
            is_zone_aware: false,
            heartbeat_timeout_secs: 60,
            strategy: Strategy::Rolling,
            has_volumes: true,
            flushes_on_shutdown: false,
        }
    }

    /// A cluster that has zone awareness if it has zones.
    pub(crate) fn replicated(ingesters: usize, zones: usize, replication_factor: usize) -> Self {
        Self { replication_factor, ..Self::new(1, 1).resized(ingesters, zones) }
    }

    pub(crate) fn resized(self, ingesters: usize, zones: usize) -> Self {
        Self { ingesters, zones: zones.max(1), is_zone_aware: zones > 1, ..self }
    }

    /// What Loki's Helm chart makes of it: zones have equal sizes, and only zones have a choice of how to restart.
    pub(crate) const fn deployed(self) -> Self {
        match self.zones {
            1 => Self { strategy: Strategy::Rolling, ..self },
            zones => Self { ingesters: self.ingesters.next_multiple_of(zones), ..self },
        }
    }

    /// The number of zones over which copies are spread, or 0.
    pub(crate) const fn aware_zones(self) -> usize {
        if self.is_zone_aware { self.zones } else { 0 }
    }

    /// The number of pods in the largest zone.
    pub(crate) const fn set_size(self) -> usize {
        self.ingesters.div_ceil(self.zones)
    }

    pub(crate) fn replica_count(self) -> usize {
        self.replication_factor.min(if self.is_zone_aware { self.zones } else { self.ingesters })
    }

    /// How many ingesters may be lost, or with zones how many zones. `None` if requests fail without a loss.
    pub(crate) fn spare(self) -> Option<usize> {
        let for_pushes = self.replica_count().checked_sub(push_quorum(self.replication_factor))?;
        let for_queries = if self.is_zone_aware {
            query_spare_zones(self.zones, self.replication_factor)
        } else {
            self.ingesters.checked_sub(query_quorum(self.ingesters, self.replication_factor))?
        };
        Some(for_pushes.min(for_queries))
    }

    /// For how many seconds an ingester can hang before it may be marked UNHEALTHY, if that is less than two
    /// heartbeats.
    pub(crate) fn short_pause_secs(self) -> Option<u64> {
        let period = LifecyclerOptions::default().heartbeat_period.0.as_secs();
        Some(self.heartbeat_timeout_secs.saturating_sub(period)).filter(|pause| *pause < 2 * period)
    }

    pub(crate) const fn loses_lines_in_restart(self) -> bool {
        !self.has_volumes && !self.flushes_on_shutdown
    }

    pub(crate) const fn hides_lines_in_restart(self) -> bool {
        !self.has_volumes && self.flushes_on_shutdown
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Strategy {
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts this percentage of one StatefulSet at a time.
    ZoneAfterZone { percent: usize },
}

impl Strategy {
    pub(crate) const OPERATOR_DEFAULT: Self = Self::ZoneAfterZone { percent: 33 };

    /// The values of the parameter `how`, in the order of `ALL`.
    pub(crate) const NAMES: &[&str] = &["one-in-each-zone", "zone-after-zone", "one-at-a-time"];
    pub(crate) const ALL: [Self; 3] =
        [Self::Rolling, Self::OPERATOR_DEFAULT, Self::ZoneAfterZone { percent: 0 }];

    pub(crate) fn named(name: &str) -> Self {
        Self::ALL.into_iter().find(|strategy| strategy.name() == name).unwrap_or(Self::Rolling)
    }

    pub(crate) fn name(self) -> &'static str {
        Self::NAMES[Self::ALL.iter().position(|strategy| *strategy == self).unwrap_or(1)]
    }

    /// How many pods of a StatefulSet restart together.
    pub(crate) fn batch_size(self, set_size: usize) -> usize {
        match self {
            Self::Rolling => 1,
            Self::ZoneAfterZone { percent } => (set_size * percent.min(100)).div_ceil(100).max(1),
        }
    }
}

/// How links and settings write a switch.
pub(crate) const fn switch_name(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}
