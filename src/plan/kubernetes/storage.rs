//! Finds the changes that delete a volume claim, or the only copy of the chunks.

use ringside_engine::internal::ChunkStorage;

use super::hazard::Hazard;
use super::installation::Installation;
use super::object::ObjectId;
use super::workload::Workload;
use crate::cluster::version::Version;
use crate::doctor::config::{ChartValues, ClaimDeletion};
use crate::plan::deployment::DeployedCluster;
use crate::sim::{PodGroup, Target};

/// The single binaries' claims, by the manifests.
pub(super) fn deleted_claim(old: &Installation, new: &Installation) -> Option<Hazard> {
    let policy = |side: &Installation, set: &Workload| {
        let spec = side.object(&set.id).get("spec");
        let has_claims = !spec.get("volumeClaimTemplates").items().is_empty();
        let deletes =
            |key| has_claims && spec.get("persistentVolumeClaimRetentionPolicy").text_at(key) == "Delete";
        ClaimDeletion { when_deleted: deletes("whenDeleted"), when_scaled: deletes("whenScaled") }
    };
    let loses_claim = |before: &&Workload| match new.workloads.get(&before.id) {
        Some(after) => after.max_pod_count() < before.max_pod_count() && policy(new, after).when_scaled,
        None => policy(old, before).when_deleted,
    };
    let set = old.running(|target| target == Target::All).find(loses_claim)?;
    Some(Hazard::ClaimDeleted { id: set.id.clone(), has_chunks: old.uses_filesystem() })
}

/// The same by the values.
pub(super) fn estimate_deleted_claim(old: &DeployedCluster, new: &DeployedCluster) -> Option<Hazard> {
    let before = single_binaries(old)?;
    let loses_claim = match single_binaries(new) {
        Some(after) if after.name == before.name => {
            after.count < before.count && claim_deletion(new)?.when_scaled
        }
        _ => claim_deletion(old)?.when_deleted,
    };
    let values = ChartValues::parse(&old.text)?;
    let has_claim = values.text_at("singleBinary.persistence.enabled") != Some("false");
    let has_chunks = values.chunk_storage() == Some(ChunkStorage::Filesystem);
    (loses_claim && has_claim).then(|| Hazard::ClaimDeleted { id: to_id(before), has_chunks })
}

/// For a restart of `old`, or one that leads to `new`. A mount of the user's own may be a persistent volume.
pub(super) fn estimate_chunks_in_pod(old: &DeployedCluster, new: &DeployedCluster) -> Option<Hazard> {
    let has_chunks_in_pod = |cluster: &DeployedCluster| {
        !cluster.is_persistent
            && ChartValues::parse(&cluster.text).is_some_and(|values| {
                values.chunk_storage() == Some(ChunkStorage::Filesystem)
                    && !values.is_truthy("singleBinary.extraVolumeMounts")
            })
    };
    let id = to_id(single_binaries(old)?);
    let was_in_pod = has_chunks_in_pod(old);
    (was_in_pod || has_chunks_in_pod(new)).then_some(Hazard::ChunksInPod { id, is_new: !was_in_pod })
}

fn single_binaries(cluster: &DeployedCluster) -> Option<&PodGroup> {
    cluster.chart()?;
    cluster.stateful_sets().find(|set| set.target == Target::All)
}

/// If the chart's version is a guess, the oldest that fits counts, because the old ones delete claims.
fn claim_deletion(cluster: &DeployedCluster) -> Option<ClaimDeletion> {
    let chart = cluster.chart()?;
    let values = ChartValues::parse(&cluster.text)?;
    let version = if chart.is_named {
        Version::parse(&chart.release)?
    } else {
        values.possible_chart_versions().pop()?
    };
    Some(values.claim_deletion(version))
}

fn to_id(set: &PodGroup) -> ObjectId {
    ObjectId { name: set.name.clone(), kind: "StatefulSet".into(), namespace: String::new() }
}
