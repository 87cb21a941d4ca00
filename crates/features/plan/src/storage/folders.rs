//! Finds the folders in which a replaced pod won't find what its predecessor left.

use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::Lifetime;

use crate::deployment::DeployedCluster;

/// Why the new pods don't read a folder that outlasts the old ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FolderChange {
    Moved,
    TurnedOff,
    Unmounted,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct FolderChanges {
    pub(crate) wal: Option<FolderChange>,
    pub(crate) are_chunks_moved: bool,
    /// Whether both sides name a folder for chunks, so that a move would have shown.
    pub(crate) has_chunk_folders: bool,
}

impl FolderChanges {
    pub(crate) fn between(old: &DeployedCluster, new: &DeployedCluster) -> Self {
        let paths = list_paths(old, new);
        let is_moved = |folder: usize| {
            paths.iter().any(|[before, after]| {
                before[folder].as_ref().zip(after[folder].as_ref()).is_some_and(|(was, is)| was != is)
            })
        };

        let wal = if !old.shape.has_volumes() {
            None
        } else if !new.shape.has_wal {
            Some(FolderChange::TurnedOff)
        } else if !new.shape.has_volumes() {
            Some(FolderChange::Unmounted)
        } else {
            is_moved(0).then_some(FolderChange::Moved)
        };
        let keeps_chunks =
            |it: &DeployedCluster| it.shape.folders.chunks.is_some_and(Lifetime::is_persistent);
        Self {
            wal,
            are_chunks_moved: keeps_chunks(old) && keeps_chunks(new) && is_moved(1),
            has_chunk_folders: paths.iter().flatten().all(|[_, chunks]| chunks.is_some()),
        }
    }

    /// For a rule, a folder that is never read is one that ends with its pod.
    pub(crate) fn end_with_pods(self, mut shape: ClusterShape) -> ClusterShape {
        if self.wal.is_some() {
            shape.folders.wal = Lifetime::Pod;
        }
        if self.are_chunks_moved {
            shape.folders.chunks = Some(Lifetime::Pod);
        }
        shape
    }
}

/// For each set of ingesters that stays: before and after, the paths of its WAL and of its chunks.
fn list_paths(old: &DeployedCluster, new: &DeployedCluster) -> Vec<[[Option<String>; 2]; 2]> {
    if let (Some(old), Some(new)) = (&old.installation, &new.installation) {
        let sets = old.ingesters().filter_map(|before| Some((before, new.workloads.get(&before.id)?)));
        return sets.map(|(before, after)| [old.folder_paths(before), new.folder_paths(after)]).collect();
    }

    let normalize = |path: &String| {
        path.split('/').filter(|segment| !matches!(*segment, "" | ".")).collect::<Vec<_>>().join("/")
    };
    vec![[old, new].map(|cluster| {
        let files = &cluster.facts.files;
        [&files.wal_folder, &files.chunk_folder].map(|path| path.as_ref().map(normalize))
    })]
}
