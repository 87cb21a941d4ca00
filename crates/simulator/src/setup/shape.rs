//! `ClusterShape`: a cluster in the few numbers that a user knows by heart.

use ringside_cluster::facts::{ChunkStore, LineHarm, Update, Wal};
use ringside_engine::dskit::ring::{push_quorum, query_quorum, query_spare_zones};
use ringside_engine::sim::LifecyclerOptions;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClusterShape {
    pub ingesters: usize,
    /// 1 for a cluster without zones.
    pub zones: usize,
    pub replication_factor: usize,
    pub is_zone_aware: bool,
    pub heartbeat_timeout_secs: u64,
    pub strategy: Strategy,
    pub has_volumes: bool,
    pub flushes_on_shutdown: bool,
    pub storage: Storage,
    /// Whether Services send requests to pods that aren't Ready: `publishNotReadyAddresses`.
    pub lists_unready_pods: bool,
}

/// Where the chunks go.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Storage {
    ObjectStore,
    /// The pod's disk, which also has the WAL.
    Filesystem,
    /// A volume, even if the WAL has none.
    OwnVolume,
    /// An emptyDir, even if the WAL has a volume.
    EmptyDir,
}

impl Storage {
    /// The values of the parameter `storage`: one for a storage that isn't known, and then those of `ALL`.
    pub const NAMES: &[&str] = &["unknown", "object-store", "filesystem", "own-volume", "empty-dir"];
    const ALL: [Self; 4] = [Self::ObjectStore, Self::Filesystem, Self::OwnVolume, Self::EmptyDir];

    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize + 1]
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|storage| storage.name() == name)
    }
}

impl ClusterShape {
    /// A cluster with volumes and Loki's defaults, which include no zone awareness.
    pub const fn new(ingesters: usize, zones: usize) -> Self {
        Self {
            ingesters,
            zones,
            replication_factor: 3,
            is_zone_aware: false,
            heartbeat_timeout_secs: 60,
            strategy: Strategy::Rolling,
            has_volumes: true,
            flushes_on_shutdown: false,
            storage: Storage::ObjectStore,
            lists_unready_pods: false,
        }
    }

    /// The cluster that the settings of What if describe. An empty one has its default.
    pub fn from_settings<'a>(text: &dyn Fn(&str) -> &'a str) -> Self {
        let defaults = Self::new(1, 1)
            .resized(text("ingesters").parse().unwrap_or(1), text("zones").parse().unwrap_or(1));
        Self {
            replication_factor: text("replication_factor").parse().unwrap_or(defaults.replication_factor),
            heartbeat_timeout_secs: text("heartbeat_timeout")
                .parse()
                .unwrap_or(defaults.heartbeat_timeout_secs),
            strategy: match (Strategy::named(text("how")), text("zone_percent").parse()) {
                (Strategy::OPERATOR_DEFAULT, Ok(percent)) => Strategy::ZoneAfterZone { percent },
                (strategy, _) => strategy,
            },
            has_volumes: text("volumes") != "off",
            flushes_on_shutdown: text("flush_on_shutdown") == "on",
            storage: Storage::named(text("storage")).unwrap_or(defaults.storage),
            lists_unready_pods: text("unready_pods") == "on",
            ..defaults
        }
    }

    /// A cluster that has zone awareness if it has zones.
    pub fn replicated(ingesters: usize, zones: usize, replication_factor: usize) -> Self {
        Self { replication_factor, ..Self::new(1, 1).resized(ingesters, zones) }
    }

    pub fn resized(self, ingesters: usize, zones: usize) -> Self {
        Self { ingesters, zones: zones.max(1), is_zone_aware: zones > 1, ..self }
    }

    /// What Loki's Helm chart makes of it: zones have equal sizes, and only zones have a choice of how to restart.
    pub const fn deployed(self) -> Self {
        match self.zones {
            1 => Self { strategy: Strategy::Rolling, ..self },
            zones => Self { ingesters: self.ingesters.next_multiple_of(zones), ..self },
        }
    }

    /// The number of zones over which copies are spread, or 0.
    pub const fn aware_zones(self) -> usize {
        if self.is_zone_aware { self.zones } else { 0 }
    }

    /// The number of pods in the largest zone.
    pub const fn set_size(self) -> usize {
        self.ingesters.div_ceil(self.zones)
    }

    pub fn replica_count(self) -> usize {
        self.replication_factor.min(if self.is_zone_aware { self.zones } else { self.ingesters })
    }

    /// How many ingesters may be lost, or with zones how many zones. `None` if requests fail without a loss.
    pub fn spare(self) -> Option<usize> {
        let for_pushes = self.replica_count().checked_sub(push_quorum(self.replication_factor))?;
        let for_queries = if self.is_zone_aware {
            query_spare_zones(self.zones, self.replication_factor)
        } else {
            self.ingesters.checked_sub(query_quorum(self.ingesters, self.replication_factor))?
        };
        Some(for_pushes.min(for_queries))
    }

    /// Whether a restart takes down more than the cluster can spare.
    pub fn restart_breaks_quorum(self) -> bool {
        let down = if self.strategy == Strategy::Rolling { self.zones } else { 1 };
        self.spare() < Some(down)
    }

    /// For how many seconds an ingester can hang before it may be marked UNHEALTHY, if that is less than two
    /// heartbeats.
    pub fn short_pause_secs(self) -> Option<u64> {
        let period = LifecyclerOptions::default().heartbeat_period.0.as_secs();
        Some(self.heartbeat_timeout_secs.saturating_sub(period)).filter(|pause| *pause < 2 * period)
    }

    pub const fn chunks(self) -> ChunkStore {
        match (self.storage, self.has_volumes) {
            (Storage::ObjectStore, _) => ChunkStore::ObjectStore,
            (Storage::OwnVolume, _) | (Storage::Filesystem, true) => ChunkStore::OnVolume,
            (Storage::EmptyDir, _) | (Storage::Filesystem, false) => ChunkStore::Ephemeral,
        }
    }

    pub const fn restart_lines(self) -> LineHarm {
        let wal = if self.has_volumes { Wal::Persistent } else { Wal::Ephemeral };
        LineHarm::of_restart(wal, self.chunks(), self.flushes_on_shutdown)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Strategy {
    /// Kubernetes restarts one pod of each StatefulSet at a time.
    Rolling,
    /// The rollout operator restarts this percentage of one StatefulSet at a time.
    ZoneAfterZone { percent: usize },
}

impl Strategy {
    pub const OPERATOR_DEFAULT: Self = Self::ZoneAfterZone { percent: 33 };

    /// The values of the parameter `how`, in the order of `ALL`.
    pub const NAMES: &[&str] = &["one-in-each-zone", "zone-after-zone", "one-at-a-time"];
    pub const ALL: [Self; 3] = [Self::Rolling, Self::OPERATOR_DEFAULT, Self::ZoneAfterZone { percent: 0 }];

    /// Pods that are deleted by hand are taken to go one at a time.
    pub const fn of_update(update: Update) -> Self {
        match update {
            Update::Rolling => Self::Rolling,
            Update::Operator { percent } => Self::ZoneAfterZone { percent },
            Update::Manual => Self::ZoneAfterZone { percent: 0 },
        }
    }

    pub(crate) fn named(name: &str) -> Self {
        Self::ALL.into_iter().find(|strategy| strategy.name() == name).unwrap_or(Self::Rolling)
    }

    pub fn name(self) -> &'static str {
        Self::NAMES[Self::ALL.iter().position(|strategy| *strategy == self).unwrap_or(1)]
    }

    /// How many pods of a StatefulSet restart together.
    pub fn batch_size(self, set_size: usize) -> usize {
        match self {
            Self::Rolling => 1,
            Self::ZoneAfterZone { percent } => (set_size * percent.min(100)).div_ceil(100).max(1),
        }
    }
}

/// How links and settings write a switch.
pub const fn switch_name(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}
