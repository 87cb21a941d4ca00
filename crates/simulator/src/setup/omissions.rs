//! Words what a cluster has and no run shows, so that every page names it in the same way.

use ringside_cluster::facts::{ChunkStore, ClaimDeletion, Minio, Storage};
use ringside_engine::base::text::join_sentences;
use ringside_engine::internal::{ChunkStorage, RunSettings};

use super::shape::ClusterShape;

/// What can cost logs apart from the simulated events.
pub fn describe_risks(shape: ClusterShape) -> String {
    let minio = match shape.minio {
        Minio::Off => "",
        Minio::OnClaims => "All stored logs depend on the disks of the chart’s MinIO.",
        Minio::Ephemeral => "A restart of the chart’s MinIO loses all stored logs.",
    };
    let sharing = if shape.needs_shared_disk() {
        "The chunks are on a disk. Unless all pods share it, queries can’t read all flushed lines."
    } else {
        ""
    };
    join_sentences([minio, sharing, describe_claims(shape), &describe_liveness(shape)])
}

pub fn describe_liveness(shape: ClusterShape) -> String {
    match shape.liveness_limit_secs {
        0 => String::new(),
        secs => format!(
            "A probe kills a pod that isn’t Ready after {secs}\u{202f}s, so a longer WAL replay never ends. No run shows that."
        ),
    }
}

pub fn describe_claims(shape: ClusterShape) -> &'static str {
    if shape.claim_deletion.is_some_and(|deletion| deletion != ClaimDeletion::default()) {
        "The chart can delete a volume claim together with its pod or its StatefulSet."
    } else {
        ""
    }
}

/// The risks, and where a run with these settings keeps lines differently from the cluster.
pub fn describe_omissions(shape: ClusterShape, settings: RunSettings) -> String {
    let disks = if shape.storage != Storage::ObjectStore && settings.chunks == ChunkStorage::ObjectStore {
        "This run shows an object store in place of your disks. In your cluster, a lost disk also takes its older logs."
    } else if shape.has_volumes && shape.chunks() == ChunkStore::Ephemeral {
        "A simulated pod has only one disk, so here the WAL goes together with the chunks."
    } else {
        ""
    };
    join_sentences([disks, &describe_risks(shape)])
}
