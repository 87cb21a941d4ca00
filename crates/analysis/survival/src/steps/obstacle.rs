//! What keeps a route from being offered.

use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Farewell};
use ringside_cluster::facts::{Chart, ChunkStore, Reason, Storage};
use ringside_cluster::shape::ClusterShape;

/// Why no steps are printed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Obstacle {
    /// The chunks are on an emptyDir, which a restart deletes.
    ChunksInPod,
    /// The change takes their volume away.
    VolumeRemoved,
    /// The number of pods changes, and each only reads its own.
    ChunksNotShared,
    /// The steps need endpoints that the Loki of a retired chart may lack.
    OldLoki,
    /// An early version of the chart `loki` has neither today's keys nor those of a retired chart.
    OldKeys,
    /// Only some of the steps have keys for a retired chart.
    RetiredKeys,
    /// The chunks would have to move to a disk.
    OtherDisk,
    /// Only After has a storage.
    UnknownStorage,
    /// The edits don't give the reader's files the cluster that a step promises.
    Unverified(Mismatch),
    /// Their keys for a bucket differ.
    ThanosClients,
    /// The values write Loki's `common.storage` themselves.
    OwnStorage,
    /// This key of the values wins over those for a new bucket.
    OtherBucket(&'static str),
    /// A new schema period has to be the last.
    FuturePeriod,
    /// Only two changes have steps there.
    WithoutHelm,
    BeforeLoki3,
    /// The index type `boltdb` never reaches the chunks' storage.
    LocalIndex,
    UnknownFolders,
    /// Even a stop of the container deletes logs, so they can't be copied out afterwards.
    VolatileFolder,
    /// Compose's commands don't reach its services.
    Swarm,
}

/// Why edited files don't give the promised cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Mismatch {
    /// With the reason, if the setting is unknown instead of different.
    Setting {
        name: &'static str,
        promised: String,
        doubt: Option<Reason>,
    },
    /// Loki or its chart refuses them, by this rule.
    Refused(String),
    /// Only some versions of the chart may take them.
    NeedsVersion,
    Unreadable,
}

impl Obstacle {
    /// Whether the change itself endangers the logs on a disk. Otherwise, only its steps are missing.
    pub const fn endangers_disk(&self) -> bool {
        matches!(self, Self::ChunksInPod | Self::VolumeRemoved | Self::ChunksNotShared)
    }

    /// `is_storage_assumed` is for Now and for After.
    pub fn find(route: &ChangeRoute, is_storage_assumed: [bool; 2]) -> Option<Self> {
        let needs_endpoints = route.steps.iter().any(|step| {
            matches!(
                step.action,
                Action::PrepareRollout
                    | Action::Remove
                    | Action::Drain(_)
                    | Action::Replace(_, Farewell::Drain)
            )
        });
        let is_retired = route.start.shape.chart == Some(Chart::Retired);
        Self::find_on_disks(route, is_storage_assumed)
            .or((is_retired && needs_endpoints).then_some(Self::OldLoki))
    }

    /// A lone ingester often has filesystem storage, so its disk isn't given up on an assumption.
    fn find_on_disks(route: &ChangeRoute, [is_assumed, is_later_assumed]: [bool; 2]) -> Option<Self> {
        let now = route.start.shape;
        let after = route.end().shape;
        let uses_filesystem = now.storage() != Storage::ObjectStore;
        let may_use_filesystem = uses_filesystem || is_assumed && now.ingesters == 1;
        let is_copied = route.copies_chunks();
        if is_assumed && !is_later_assumed {
            return Some(Self::UnknownStorage);
        }
        if is_copied && after.storage() == Storage::ObjectStore {
            return None;
        }
        if now.moves_chunks_for(after) && !(is_copied && after.storage() == Storage::Filesystem) {
            return Some(Self::OtherDisk);
        }
        if !may_use_filesystem || route.steps.iter().all(|step| step.action.leaves_pods_alone()) {
            return None;
        }
        let is_in_pod = |shape: ClusterShape| {
            if is_assumed { !shape.has_volumes() } else { shape.chunks() == ChunkStore::Ephemeral }
        };
        if is_in_pod(now) && !is_copied {
            Some(Self::ChunksInPod)
        } else if is_in_pod(after) {
            Some(Self::VolumeRemoved)
        } else if uses_filesystem && (now.ingesters, now.zones) != (after.ingesters, after.zones) {
            Some(Self::ChunksNotShared)
        } else {
            None
        }
    }
}
