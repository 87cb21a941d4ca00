//! How the cluster is deployed, as far as the reader has said, and what that means for a route.

use ringside_engine::internal::ChunkStorage;

use crate::change::release::{Chart, Mode};
use crate::change::route::ChangeRoute;
use crate::cluster::version::Version;
use crate::doctor::config::{ConfigReport, UNREADY_KEY_SINCE};
use crate::simulator::setup::shape::ClusterShape;
use crate::whatif::{AllowedValues, Parameter, WhatIfQuery};

const UNKNOWN: &str = "unknown";
/// The first chart version that only the community has.
const FIRST_COMMUNITY_VERSION: Version = Version::new(8, 0, 0);

pub(super) const MODE: Parameter =
    Parameter::new("mode", "Mode", AllowedValues::OneOf(Mode::NAMES), Mode::NAMES[0]);
pub(super) const CHART: Parameter =
    Parameter::new("chart", "Helm chart", AllowedValues::OneOf(&[UNKNOWN, "grafana", "community"]), UNKNOWN);
pub(super) const STORAGE: Parameter = Parameter::new(
    "storage",
    "Storage",
    AllowedValues::OneOf(&[UNKNOWN, "object-store", "filesystem"]),
    UNKNOWN,
);

#[derive(Debug, Clone, Copy)]
pub(super) struct Deployment {
    pub(super) mode: Mode,
    pub(super) chart: Option<Chart>,
    pub(super) storage: Option<ChunkStorage>,
}

/// Why no steps are printed if the chunks are on a pod's disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// They are on an emptyDir, which a restart deletes.
    ChunksInPod,
    /// The change takes their volume away.
    VolumeRemoved,
    /// The number of pods changes, and each only reads its own.
    ChunksNotShared,
}

impl Deployment {
    pub(super) fn of(query: &WhatIfQuery) -> Self {
        Self {
            mode: Mode::ALL[query.choice_index(MODE.name)],
            chart: [None, Some(Chart::Grafana), Some(Chart::Community)][query.choice_index(CHART.name)],
            storage: [None, Some(ChunkStorage::ObjectStore), Some(ChunkStorage::Filesystem)]
                [query.choice_index(STORAGE.name)],
        }
    }

    /// The chart for which the steps are written.
    pub(super) fn assumed_chart(self) -> Chart {
        self.chart.unwrap_or(Chart::Community)
    }

    pub(super) fn uses_filesystem(self) -> bool {
        self.storage == Some(ChunkStorage::Filesystem)
    }

    pub(super) fn loses_lines_in_restart(self, shape: ClusterShape) -> bool {
        shape.loses_lines_in_restart() || self.uses_filesystem() && !shape.has_volumes
    }

    pub(super) fn hides_lines_in_restart(self, shape: ClusterShape) -> bool {
        shape.hides_lines_in_restart() && !self.uses_filesystem()
    }

    /// A lone ingester often has filesystem storage, so its disk isn't given up on an assumption.
    pub(super) fn find_obstacle(self, route: &ChangeRoute) -> Option<Obstacle> {
        let now = route.start.shape;
        let after = route.end().shape;
        let may_use_filesystem = self.uses_filesystem() || self.storage.is_none() && now.ingesters == 1;
        if !may_use_filesystem || route.steps.is_empty() {
            return None;
        }
        if !now.has_volumes {
            Some(Obstacle::ChunksInPod)
        } else if !after.has_volumes {
            Some(Obstacle::VolumeRemoved)
        } else if self.uses_filesystem() && (now.ingesters, now.zones) != (after.ingesters, after.zones) {
            Some(Obstacle::ChunksNotShared)
        } else {
            None
        }
    }
}

impl Chart {
    /// The version with which the keys were rendered.
    pub(super) const fn rendered_version(self) -> Version {
        match self {
            Self::Grafana => Version::new(7, 3, 0),
            Self::Community => Version::new(18, 11, 0),
        }
    }
}

/// The value of the parameter `chart` for these values. The community's earlier versions fit neither set of keys.
pub(in crate::whatif) fn chart_name(report: &ConfigReport) -> &'static str {
    let Some(updates) = report.topology.as_ref().map(|topology| &topology.updates) else { return UNKNOWN };
    match Version::parse(&updates.release) {
        Some(version) if version < FIRST_COMMUNITY_VERSION => "grafana",
        Some(version) if version >= UNREADY_KEY_SINCE && updates.is_named => "community",
        _ => UNKNOWN,
    }
}

/// The value of the parameter `storage`.
pub(super) const fn storage_name(storage: Option<ChunkStorage>) -> &'static str {
    match storage {
        None => UNKNOWN,
        Some(ChunkStorage::ObjectStore) => "object-store",
        Some(ChunkStorage::Filesystem) => "filesystem",
    }
}
