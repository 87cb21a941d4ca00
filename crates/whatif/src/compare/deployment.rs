//! How the cluster is deployed, as far as the reader has said, and what that means for a route.

use ringside_change::judge::ClusterModel;
use ringside_change::release::{Chart, Mode};
use ringside_change::route::ChangeRoute;
use ringside_change::route::step::{Action, Farewell};
use ringside_cluster::facts::{ChunkStore, LineHarm};
use ringside_simulator::setup::shape::{ClusterShape, Storage};

use crate::cluster::sources::Caveat;
use crate::parameter::{STORAGE, UNREADY_PODS};
use crate::{AllowedValues, Parameter, WhatIfQuery};

const UNKNOWN: &str = "unknown";
const RETIRED: &str = "retired";

pub(crate) const MODE: Parameter =
    Parameter::new("mode", "Mode", AllowedValues::OneOf(Mode::NAMES), Mode::NAMES[0]);
pub(crate) const CHART: Parameter = Parameter::new(
    "chart",
    "Helm chart",
    AllowedValues::OneOf(&[UNKNOWN, "grafana", "community", RETIRED]),
    UNKNOWN,
);

/// The chart gives single binaries 30 s, and other ingesters this.
pub(super) const LONGER_GRACE_SECS: u64 = Mode::Distributed.default_grace_secs();

#[derive(Debug, Clone, Copy)]
pub(super) struct Deployment {
    pub(super) mode: Mode,
    pub(super) chart: Option<Chart>,
    /// Its keys differ, and its Loki may lack the endpoints that drain an ingester.
    pub(super) is_retired: bool,
    pub(super) storage: Option<Storage>,
    pub(super) after_storage: Option<Storage>,
    /// Whether either cluster says if its Services list unready pods.
    pub(super) are_services_known: bool,
    /// Whether the values have the chart delete volume claims.
    pub(super) deletes_claims: Option<bool>,
    /// `None` for the chart's default.
    pub(super) grace_secs: Option<u64>,
}

/// Why no steps are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// The chunks are on an emptyDir, which a restart deletes.
    ChunksInPod,
    /// The change takes their volume away.
    VolumeRemoved,
    /// The number of pods changes, and each only reads its own.
    ChunksNotShared,
    /// The steps need endpoints that the Loki of a retired chart may lack.
    OldLoki,
    /// The chunks would have to move to a disk.
    OtherDisk,
    /// Only After has a storage.
    UnknownStorage,
}

impl Deployment {
    pub(super) fn of(query: &WhatIfQuery) -> Self {
        Self {
            mode: Mode::ALL[query.choice_index(MODE.name)],
            chart: [None, Some(Chart::Grafana), Some(Chart::Community), None][query.choice_index(CHART.name)],
            is_retired: query.text_value(CHART.name) == RETIRED,
            storage: Storage::named(query.text_value(STORAGE.name)),
            after_storage: Storage::named(query.text_value("after_storage")),
            are_services_known: stated_services(query) != [None; 2],
            grace_secs: query.sources.grace_secs,
            deletes_claims: if query.sources.has(Caveat::ClaimKept) {
                Some(false)
            } else {
                query.sources.has(Caveat::ClaimDeleted).then_some(true)
            },
        }
    }

    /// The chart for which the steps are written.
    pub(super) fn assumed_chart(self) -> Chart {
        self.chart.unwrap_or(if self.is_retired { Chart::Retired } else { Chart::Community })
    }

    /// Now and After. What After leaves unknown stays as it is.
    pub(super) fn shapes(self, query: &WhatIfQuery) -> [ClusterShape; 2] {
        let mut now = query.shape("");
        let mut after = query.shape("after_");
        if self.are_services_known {
            let [stated_now, stated_after] = stated_services(query);
            now.lists_unready_pods = stated_now.unwrap_or(self.assumed_chart().lists_unready_pods());
            after.lists_unready_pods = stated_after.unwrap_or(now.lists_unready_pods);
        }
        // The name of the same storage depends on whether the WAL has a volume.
        let unmoved = ClusterShape { storage: now.storage, ..after };
        if self.storage.is_none() || self.after_storage.is_none() || unmoved.chunks() == after.chunks() {
            after = unmoved;
        }
        [now, after]
    }

    /// Now and After, each with its grace period.
    pub(super) fn models(self, shapes: [ClusterShape; 2]) -> [ClusterModel; 2] {
        let [now, after] =
            shapes.map(|shape| ClusterModel::new(shape, self.mode).with_grace(self.grace_secs));
        if needs_longer_grace(after.shape, after.mode) && !needs_longer_grace(now.shape, now.mode) {
            return [now, after.with_grace(Some(LONGER_GRACE_SECS))];
        }
        [now, after]
    }

    pub(super) fn uses_filesystem(self) -> bool {
        self.storage.is_some_and(|storage| storage != Storage::ObjectStore)
    }

    pub(super) fn find_obstacle(self, route: &ChangeRoute) -> Option<Obstacle> {
        let needs_endpoints = route.steps.iter().any(|step| {
            matches!(
                step.action,
                Action::PrepareRollout
                    | Action::Remove
                    | Action::Drain(_)
                    | Action::Replace(_, Farewell::Drain)
            )
        });
        self.find_disk_obstacle(route).or((self.is_retired && needs_endpoints).then_some(Obstacle::OldLoki))
    }

    /// A lone ingester often has filesystem storage, so its disk isn't given up on an assumption.
    fn find_disk_obstacle(self, route: &ChangeRoute) -> Option<Obstacle> {
        let now = route.start.shape;
        let after = route.end().shape;
        let may_use_filesystem = self.uses_filesystem() || self.storage.is_none() && now.ingesters == 1;
        let is_copied = route.copies_chunks();
        if self.storage.is_none() && self.after_storage.is_some() {
            return Some(Obstacle::UnknownStorage);
        }
        if is_copied && after.storage == Storage::ObjectStore {
            return None;
        }
        if now.storage != after.storage && !(is_copied && after.storage == Storage::Filesystem) {
            return Some(Obstacle::OtherDisk);
        }
        if !may_use_filesystem || route.steps.iter().all(|step| step.action.leaves_pods_alone()) {
            return None;
        }
        let is_in_pod = |shape: ClusterShape| match self.storage {
            Some(_) => shape.chunks() == ChunkStore::Ephemeral,
            None => !shape.has_volumes,
        };
        if is_in_pod(now) && !is_copied {
            Some(Obstacle::ChunksInPod)
        } else if is_in_pod(after) {
            Some(Obstacle::VolumeRemoved)
        } else if self.uses_filesystem() && (now.ingesters, now.zones) != (after.ingesters, after.zones) {
            Some(Obstacle::ChunksNotShared)
        } else {
            None
        }
    }
}

/// Whether the steps that lead to this cluster set its grace period to `LONGER_GRACE_SECS`.
pub(super) fn needs_longer_grace(shape: ClusterShape, mode: Mode) -> bool {
    mode == Mode::SingleBinary && shape.restart_lines() == LineHarm::EarlierHidden
}

fn stated_services(query: &WhatIfQuery) -> [Option<bool>; 2] {
    [UNREADY_PODS.name, "after_unready_pods"].map(|name| match query.text_value(name) {
        "on" => Some(true),
        "off" => Some(false),
        _ => None,
    })
}
