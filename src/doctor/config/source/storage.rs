//! Reads where chunks are stored, and when the chart deletes a single binary's volume claim.

use ringside_engine::internal::ChunkStorage;

use super::blind_spots::ChartValues;
use crate::cluster::version::Version;
use crate::doctor::config::helm;

pub(crate) const AUTO_DELETE_KEY: &str = "singleBinary.persistence.enableStatefulSetAutoDeletePVC";

/// From this chart version on, that key is off by default.
const CLAIM_KEPT_SINCE: Version = Version::new(18, 3, 0);
/// From this chart version on, the values have `whenDeleted` and `whenScaled`.
const POLICY_KEYS_SINCE: Version = Version::new(6, 42, 0);

/// When Kubernetes deletes the claims of a StatefulSet's pods: its `persistentVolumeClaimRetentionPolicy`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct ClaimDeletion {
    pub(crate) when_deleted: bool,
    pub(crate) when_scaled: bool,
}

impl ChartValues<'_> {
    /// `None` unless the text says it. An earlier schema period on the disk may still hold logs, so that is `None` too.
    pub(crate) fn chunk_storage(&self) -> Option<ChunkStorage> {
        let file = &self.0;
        let periods = file
            .explicit_node("schema_config.configs")
            .or_else(|| file.values().node_at("loki.schemaConfig.configs"));
        let periods = periods.map_or(&[][..], |node| node.items());
        let store_of = |node| file.tree.node_at(node, "object_store")?.literal();
        let stores: Vec<_> = periods.iter().map(|period| store_of(period.node)).collect();
        if let Some(&current) = stores.last() {
            if current? == "filesystem" {
                return Some(ChunkStorage::Filesystem);
            }
            return (!stores.contains(&Some("filesystem"))).then_some(ChunkStorage::ObjectStore);
        }
        if self.is_truthy("minio.enabled") {
            return Some(ChunkStorage::ObjectStore);
        }
        self.text_at("loki.storage.type")?;
        let is_shared = helm::has_object_store(file.values())?;
        Some(if is_shared { ChunkStorage::ObjectStore } else { ChunkStorage::Filesystem })
    }

    /// That of the single binaries. What a template decides counts as deletion.
    pub(crate) fn claim_deletion(&self, chart_version: Version) -> ClaimDeletion {
        let by_default = chart_version < CLAIM_KEPT_SINCE;
        let is_on = helm::get_bool(self.0.values(), AUTO_DELETE_KEY, by_default) != Some(false);
        let deletes = |key: &str| {
            let is_read = chart_version >= POLICY_KEYS_SINCE;
            is_on && !(is_read && self.text_at(&format!("singleBinary.persistence.{key}")) == Some("Retain"))
        };
        ClaimDeletion { when_deleted: deletes("whenDeleted"), when_scaled: deletes("whenScaled") }
    }
}
