//! The settings of a run that `Options` doesn't have.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::hosting::{Folders, Supervisor};
use crate::sim::{GoDuration, Options, OptionsError, PodGroup, Target};

/// More settings of the cluster. They need version 2.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct RunSettings {
    /// Whether pods have persistent volumes. Otherwise they have an emptyDir, which survives a container's
    /// restart, but not the pod's replacement: `terminate`, a rollout, a scale-down, a lost machine or a new
    /// address.
    pub volumes: bool,
    #[serde(skip_serializing_if = "ChunkStorage::is_shared")]
    pub chunks: ChunkStorage,
    pub index: IndexIntervals,
    /// How often the query frontend tries a query that fails (`query_range.max_retries`, which is 5 in Loki).
    pub query_tries: u8,
    /// Whether a paused pod keeps getting its share of the clients' requests once it isn't ready, as behind a
    /// Service with `publishNotReadyAddresses`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unready_pods_get_requests: bool,
    /// Whether a pod that has started gets no requests until it is ready, as behind a Service without
    /// `publishNotReadyAddresses`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub waits_for_ready: bool,
    /// What each folder ends with. Where that contradicts `volumes`, it is ignored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub folders: Option<Folders>,
    /// Whether a scale-down deletes the claims of the pods that it removes (`whenScaled: Delete`).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub deletes_claims: bool,
    /// Whether an ingester can only run on its own node, as with a local volume.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pinned: bool,
    /// Whether all ingesters are on one machine. They are lost with it, and so are their disks.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub one_machine: bool,
    /// Whether a process that finds no WAL starts without the time for a replay.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub skips_empty_wal: bool,
    /// Whether the disks of a settled cluster already hold three hours of flushed logs.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stored_logs: bool,
    /// When a liveness probe kills an ingester that hasn't become ready since its start.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub liveness_limit: Option<GoDuration>,
    /// What restarts Loki. With it, Services notice a silent node late.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub supervisor: Option<Supervisor>,
    /// How an upgrade restarts the ingesters, unless each group restarts one pod at a time. It changes no run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update: Option<UpdateOrder>,
    /// Whether the cluster has only one distributor, so that a drain leaves none for a while.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lone_distributor: bool,
    /// The same for a read pod or a querier.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lone_querier: bool,
    /// The same for a query frontend. Queries then fail while it is away.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lone_frontend: bool,
    /// The same for another kind of pod that queries need. It changes no run, but in a drain, queries aren't said to
    /// work.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lone_query_pod: bool,
    /// The lone pods that an upgrade keeps until their successors are ready. It changes no run.
    #[serde(skip_serializing_if = "Surges::is_empty")]
    pub surges: Surges,
    /// How many gateway pods every request passes through. They change no run until they are lost or replaced.
    #[serde(skip_serializing_if = "is_zero")]
    pub gateways: u8,
    /// Whether no disruption budget keeps a drain from evicting two gateways at once.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub gateways_lack_budget: bool,
    /// Whether an upgrade stops all gateways before it starts new ones, as the strategy `Recreate` does.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub recreates_gateways: bool,
    /// What isn't known of the cluster. It changes no run, but log lines aren't called safe.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub omission: Option<Omission>,
}

const fn is_zero(count: &u8) -> bool {
    *count == 0
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Surges {
    pub distributor: bool,
    /// Or the read pod.
    pub querier: bool,
    pub frontend: bool,
}

impl Surges {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Something that can cost log lines, and that a run leaves out. The last three are only in runs that 0.4 saved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Omission {
    /// Some Helm values weren't read.
    UnreadValues,
    /// Nothing says where the chunks are.
    UnknownStorage,
    /// The chunks are on disks that several pods would have to share.
    SharedDisk,
    /// The lines that describe the folders contradict each other.
    ConflictingLines,
    /// The chunks are on a volume of their own.
    ChunkVolume,
    /// A liveness probe kills a pod before it has replayed its WAL.
    LivenessProbe,
    /// The WAL or the chunks are on no mount, so a crash deletes them.
    ContainerFiles,
}

/// The order in which an upgrade restarts the ingesters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum UpdateOrder {
    /// The rollout operator restarts one group after the other.
    Operator {
        /// How much of a group restarts at once. It is at least one pod.
        percent: u8,
    },
    /// All stop together, as with `docker compose up`.
    AtOnce {},
}

/// Where ingesters put the chunks that they flush, and their index.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ChunkStorage {
    /// An object store, or a directory that all pods share.
    #[default]
    ObjectStore,
    /// Each pod's own disk, which `volumes` makes a volume or an emptyDir.
    Filesystem,
}

impl ChunkStorage {
    pub fn is_shared(&self) -> bool {
        *self == Self::ObjectStore
    }
}

/// How the TSDB index of flushed chunks gets from an ingester to the processes that read it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct IndexIntervals {
    /// An ingester cuts an index file when the wall clock has passed a multiple of this. It is fixed in Loki.
    pub cut_period: GoDuration,
    /// How often an ingester uploads its index files, and checks whether to cut one. It is fixed in Loki.
    pub upload_interval: GoDuration,
    /// How often an index gateway or a querier downloads the index (`tsdb_shipper.resync_interval`).
    pub resync_interval: GoDuration,
    /// Whether every index file just misses each of these timers, and a reader's cached listing of the store.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub worst_case: bool,
}

impl IndexIntervals {
    /// The longest time from a flush to the upload of its index, if the process keeps running.
    pub fn max_upload_delay(&self) -> Duration {
        // An ingester notices the cut at one tick, and uploads at the next.
        self.cut_period.0 + 2 * self.upload_interval.0
    }

    /// The longest time from an upload until every reader has the file.
    pub fn max_download_delay(&self) -> Duration {
        // loki pkg/storage/stores/shipper/indexshipper/storage/cached_client.go
        const LISTING_CACHE: Duration = Duration::from_secs(60);

        self.resync_interval.0 + LISTING_CACHE
    }
}

impl Default for RunSettings {
    fn default() -> Self {
        Self {
            volumes: true,
            chunks: ChunkStorage::ObjectStore,
            index: IndexIntervals::default(),
            query_tries: 1,
            unready_pods_get_requests: false,
            waits_for_ready: false,
            folders: None,
            deletes_claims: false,
            pinned: false,
            one_machine: false,
            skips_empty_wal: false,
            stored_logs: false,
            liveness_limit: None,
            supervisor: None,
            update: None,
            lone_distributor: false,
            lone_querier: false,
            lone_frontend: false,
            lone_query_pod: false,
            surges: Surges::default(),
            gateways: 0,
            gateways_lack_budget: false,
            recreates_gateways: false,
            omission: None,
        }
    }
}

impl Default for IndexIntervals {
    fn default() -> Self {
        Self {
            cut_period: GoDuration::secs(15 * 60),
            upload_interval: GoDuration::secs(60),
            resync_interval: GoDuration::secs(5 * 60),
            worst_case: false,
        }
    }
}

impl RunSettings {
    pub(crate) const MAX_QUERY_TRIES: u8 = 100;

    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Whether the cluster has only one pod of this kind, and whether an upgrade keeps it until its successor is ready.
    const fn describe_lone_pod(&self, target: Target) -> (bool, bool) {
        match target {
            Target::Distributor => (self.lone_distributor, self.surges.distributor),
            Target::Read | Target::Querier => (self.lone_querier, self.surges.querier),
            Target::QueryFrontend => (self.lone_frontend, self.surges.frontend),
            _ => (false, false),
        }
    }

    pub const fn is_lone(&self, target: Target) -> bool {
        self.describe_lone_pod(target).0
    }

    /// Whether an upgrade leaves no pod of this kind for a while.
    pub fn is_stopped_by_upgrade(&self, target: Target) -> bool {
        self.describe_lone_pod(target) == (true, false)
    }

    /// Without a budget, two nodes are drained at once.
    pub const fn does_drain_stop_gateways(&self) -> bool {
        self.gateways == 1 || self.gateways == 2 && self.gateways_lack_budget
    }

    /// Why lines may not be safe, even where a run finds them so.
    pub fn find_omission(&self) -> Option<Omission> {
        // A described cluster only starts without its stored logs if nothing says which pods can read them.
        let lacks_stored_logs = self.folders.is_some() && !self.chunks.is_shared() && !self.stored_logs;
        if lacks_stored_logs { Some(Omission::SharedDisk) } else { self.omission }
    }

    pub(super) fn check(&self, options: &Options) -> Result<(), OptionsError> {
        let reject = |field: &str, value: String, allowed: &str| {
            Err(OptionsError { field: format!("settings.{field}"), value, allowed: allowed.into() })
        };
        for (field, interval) in [
            ("index.cut_period", self.index.cut_period),
            ("index.upload_interval", self.index.upload_interval),
            ("index.resync_interval", self.index.resync_interval),
        ] {
            if !(GoDuration::secs(1)..=GoDuration::secs(24 * 3600)).contains(&interval) {
                return reject(field, interval.to_string(), "1s to 24h");
            }
        }
        if !(1..=Self::MAX_QUERY_TRIES).contains(&self.query_tries) {
            return reject("query_tries", self.query_tries.to_string(), "1 to 100");
        }
        if let Some(limit) = self.liveness_limit
            && !(GoDuration::secs(1)..=GoDuration::secs(24 * 3600)).contains(&limit)
        {
            return reject("liveness_limit", limit.to_string(), "1s to 24h");
        }
        let only_reads = |group: &PodGroup| group.target.has_querier() && !group.target.has_ingester();
        if !self.chunks.is_shared() && self.folders.is_none() && options.groups.iter().any(only_reads) {
            let allowed = "object_store, because queriers without an ingester can't read other pods' disks";
            return reject("chunks", "filesystem".into(), allowed);
        }
        Ok(())
    }
}
