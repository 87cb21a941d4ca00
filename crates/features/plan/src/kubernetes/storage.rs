//! Finds the changes that delete a volume claim, or the only copy of the chunks.

use ringside_cluster::facts::{ChunkStore, Judgement, LineHarm};
use ringside_config::manifests::installation::Installation;
use ringside_config::manifests::object::ObjectId;
use ringside_config::manifests::workload::Workload;
use ringside_engine::sim::{PodGroup, Target};

use super::hazard::Hazard;
use crate::deployment::DeployedCluster;

/// The single binaries' claims, by the manifests.
pub(super) fn deleted_claim(old: &Installation, new: &Installation) -> Option<Hazard> {
    let loses_claim = |before: &&Workload| match new.workloads.get(&before.id) {
        Some(after) => {
            after.max_pod_count() < before.max_pod_count() && new.claim_deletion(after).when_scaled
        }
        None => old.claim_deletion(before).when_deleted,
    };
    let set = old.running(|target| target == Target::All).find(loses_claim)?;
    Some(Hazard::ClaimDeleted { id: set.id.clone(), has_chunks: old.has_chunks_on_disk(set) })
}

/// The same by the values. A claim that may be deleted counts.
pub(super) fn estimate_deleted_claim(old: &DeployedCluster, new: &DeployedCluster) -> Option<Hazard> {
    let before = single_binaries(old)?;
    let facts = &old.facts;
    let loses_claim = match single_binaries(new) {
        Some(after) if after.name == before.name => {
            after.count < before.count
                && new.facts.claim_deletion.candidates().iter().any(|it| it.when_scaled)
        }
        _ => facts.claim_deletion.candidates().iter().any(|it| it.when_deleted),
    };
    let has_chunks = facts.durability.chunks().as_read() == Some(ChunkStore::OnVolume)
        || facts.files.has_old_chunks_on_disk;
    loses_claim.then(|| Hazard::ClaimDeleted { id: to_id(before), has_chunks })
}

/// For a restart of `old`, or one that leads to `new`.
pub(super) fn estimate_chunks_in_pod(old: &DeployedCluster, new: &DeployedCluster) -> Option<Hazard> {
    let has_chunks_in_pod = |cluster: &DeployedCluster| {
        matches!(
            cluster.judge_restart(),
            Some(Judgement::Known(LineHarm::AllLost) | Judgement::AsRead(LineHarm::AllLost))
        )
    };
    let id = to_id(old.stateful_sets().next()?);
    let was_in_pod = has_chunks_in_pod(old);
    (was_in_pod || has_chunks_in_pod(new)).then_some(Hazard::ChunksInPod { id, is_new: !was_in_pod })
}

fn single_binaries(cluster: &DeployedCluster) -> Option<&PodGroup> {
    cluster.chart()?;
    cluster.stateful_sets().find(|set| set.target == Target::All)
}

fn to_id(set: &PodGroup) -> ObjectId {
    ObjectId { name: set.name.clone(), kind: "StatefulSet".into(), namespace: String::new() }
}
