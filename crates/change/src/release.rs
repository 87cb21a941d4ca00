//! `Release`: what Loki's Helm chart has installed, also halfway through a route.

use ringside_cluster::facts::ChunkStore;
pub use ringside_cluster::facts::Mode;
use ringside_engine::internal::PodSettings;
use ringside_engine::sim::{GoDuration, Options, PodGroup, Target};
use ringside_simulator::setup::shape::{ClusterShape, Storage, Strategy};

use super::cluster::{Cluster, PodSet, with_assumed_times};

/// The two Helm charts named `loki`, and their predecessors.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Chart {
    Grafana,
    Community,
    /// Its Loki may lack the endpoints that drain an ingester.
    Retired,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Release {
    pub shape: ClusterShape,
    pub mode: Mode,
    /// The replication factors of distributors and of queriers. A flag can override the common one.
    pub write_factor: usize,
    pub read_factor: usize,
    /// Whether ingesters only restart when they are deleted by hand.
    pub is_manual: bool,
    pub migration: Option<Migration>,
    /// Whether the last schema period is in a bucket, while earlier ones are still on the disk.
    pub has_bucket_period: bool,
}

/// Ingesters without zones run beside those in zones, and form one more zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Migration {
    pub unzoned: usize,
    pub awareness: Awareness,
}

/// Who has zone awareness.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Awareness {
    Off,
    Writers,
    All,
}

impl Chart {
    /// The default for the Services that take pushes. Only the chart that has it on has a key for it.
    pub fn lists_unready_pods(self) -> bool {
        self == Self::Community
    }

    /// The key, in the ingesters' section, for their StatefulSet's update strategy. `None` if the chart has none.
    pub const fn strategy_key(self, mode: Mode) -> Option<&'static str> {
        match (self, mode) {
            (Self::Community, _) => Some("strategy"),
            (_, Mode::Distributed) => Some("updateStrategy"),
            _ => None,
        }
    }
}

/// As the chart lays it out in Distributed mode.
pub fn distributed_cluster(shape: ClusterShape) -> Cluster {
    Release::new(shape, Mode::Distributed).cluster(1)
}

impl Release {
    pub const fn new(shape: ClusterShape, mode: Mode) -> Self {
        let factor = shape.replication_factor;
        Self {
            shape,
            mode,
            write_factor: factor,
            read_factor: factor,
            is_manual: false,
            migration: None,
            has_bucket_period: false,
        }
    }

    pub fn has_operator(self) -> bool {
        !self.is_manual && self.shape.strategy != Strategy::Rolling
    }

    pub fn awareness(self) -> Awareness {
        match self.migration {
            Some(migration) => migration.awareness,
            None if self.shape.is_zone_aware => Awareness::All,
            None => Awareness::Off,
        }
    }

    /// The ring as distributors see it.
    pub fn write_ring(self) -> ClusterShape {
        let shape = ClusterShape { replication_factor: self.write_factor, ..self.shape };
        let Some(Migration { unzoned, awareness }) = self.migration else { return shape };
        shape
            .resized(shape.ingesters + unzoned, if awareness == Awareness::Off { 1 } else { shape.zones + 1 })
    }

    /// `client_count` is the number of distributors, and that of queriers.
    pub fn cluster(self, client_count: usize) -> Cluster {
        let shape = self.shape;
        let mut options = with_assumed_times(Options::default());
        options.replication_factor = shape.replication_factor;
        options.zone_awareness_enabled = shape.is_zone_aware;
        options.lifecycler.heartbeat_timeout = GoDuration::secs(shape.heartbeat_timeout_secs);
        options.lifecycler.unregister_on_shutdown = !shape.is_zone_aware;
        options.lifecycler.persist_tokens = true;
        options.ingester.flush_on_shutdown = shape.flushes_on_shutdown;
        options.deployment.restart_backoff = GoDuration::ZERO;
        options.deployment.termination_grace_period = GoDuration::secs(self.mode.default_grace_secs());
        if !shape.has_volumes {
            options.ingester.wal_replay = GoDuration::ZERO;
        }

        let mut cluster = Cluster::new(options, shape.strategy);
        cluster.sets = [self.ingester_sets(), self.client_sets(client_count)].concat();
        cluster.settings.volumes = self.keeps_disks();
        cluster.settings.unready_pods_get_requests = shape.lists_unready_pods;
        if matches!(shape.storage, Storage::Filesystem | Storage::EmptyDir) {
            cluster.keep_chunks_on_disks();
        }
        // The query frontend of a single process stops with it.
        if self.mode == Mode::SingleBinary && shape.ingesters == 1 {
            cluster.settings.query_tries = 1;
        }
        if self.is_manual {
            cluster.strategy = None;
        }
        cluster
    }

    /// A simulated pod has one disk, so the loss of its chunks counts as the loss of that.
    fn keeps_disks(self) -> bool {
        self.shape.has_volumes && self.shape.chunks() != ChunkStore::Ephemeral
    }

    /// What all pods get from their common configuration.
    fn template(self) -> PodSettings {
        PodSettings {
            replication_factor: Some(self.shape.replication_factor),
            heartbeat_timeout: Some(GoDuration::secs(self.shape.heartbeat_timeout_secs)),
            flush_on_shutdown: Some(self.shape.flushes_on_shutdown),
            ..PodSettings::default()
        }
    }

    pub fn ingester_sets(self) -> Vec<PodSet> {
        let ClusterShape { ingesters, zones, .. } = self.shape;
        let (name, target) = match self.mode {
            Mode::Distributed => ("loki-ingester", Target::Ingester),
            Mode::SimpleScalable => ("loki-write", Target::Write),
            Mode::SingleBinary => ("loki", Target::All),
        };
        let new_set = |zone: Option<String>, count| PodSet {
            template: PodSettings {
                volume: Some(self.keeps_disks()),
                unregister_on_shutdown: Some(zone.is_none()),
                ..self.template()
            },
            group: PodGroup {
                name: zone.as_ref().map_or(name.to_owned(), |zone| format!("{name}-{zone}")),
                zones: Vec::from_iter(zone),
                count,
                target,
                ..PodGroup::default()
            },
            revision: usize::from(self.has_bucket_period),
        };
        if zones == 1 {
            return vec![new_set(None, ingesters)];
        }
        let zoned = (0..zones).zip('a'..).map(|(index, letter)| {
            new_set(Some(format!("zone-{letter}")), ingesters.saturating_sub(index).div_ceil(zones))
        });
        zoned.chain(self.migration.map(|migration| new_set(None, migration.unzoned))).collect()
    }

    fn client_sets(self, count: usize) -> Vec<PodSet> {
        let new_set = |target: Target, factor, awareness| PodSet {
            group: PodGroup { name: format!("loki-{}", target.name()), count, target, ..PodGroup::default() },
            template: PodSettings {
                replication_factor: Some(factor),
                zone_awareness_enabled: Some(self.awareness() >= awareness),
                ..self.template()
            },
            // They also restart for a factor that a flag overrides, and when the chart adds its flag for zones.
            revision: 4 * self.shape.replication_factor
                + 2 * usize::from(self.shape.is_zone_aware)
                + usize::from(self.has_bucket_period),
        };
        match self.mode {
            Mode::Distributed => vec![
                new_set(Target::Distributor, self.write_factor, Awareness::Writers),
                new_set(Target::Querier, self.read_factor, Awareness::All),
            ],
            Mode::SimpleScalable => vec![new_set(Target::Read, self.read_factor, Awareness::All)],
            Mode::SingleBinary => Vec::new(),
        }
    }
}
