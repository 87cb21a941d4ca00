//! Empties a pod's folders when their lifetimes end.

use std::sync::Arc;

use super::pod::Pod;
use crate::sim::lines::storage::StorageEvent;
use crate::sim::{Folders, Lifetime, PodSettings, World};

impl Pod {
    pub(crate) fn folders(&self, world: &World) -> Folders {
        let usual = if self.has_volume { Lifetime::Claim } else { Lifetime::Pod };
        let has_chunks = !world.settings.chunks.is_shared();
        // A pod can gain or lose its volume during a run.
        let Folders { wal, chunks, index } = match world.settings.folders {
            Some(folders) if folders.are_persistent() == self.has_volume => folders,
            _ => Folders { wal: usual, chunks: None, index: None },
        };
        Folders { wal, chunks: has_chunks.then_some(chunks.unwrap_or(wal)), index }
    }

    /// The pod has to be down.
    pub(crate) fn end_lifetimes(&mut self, ended: &[Lifetime], world: &mut World) {
        let folders = self.folders(world);
        let loses_wal = ended.contains(&folders.wal);
        let loses_chunks = folders.chunks.map_or(loses_wal, |lifetime| ended.contains(&lifetime));

        self.empty_folders(loses_wal, loses_chunks, world);
        if folders.index.is_some_and(|lifetime| ended.contains(&lifetime)) {
            world.record_storage(self.index, StorageEvent::IndexLost);
        }
    }

    /// What the last process left in the old folders is out of the next one's sight.
    pub(super) fn move_folders(&mut self, world: &mut World) {
        let PodSettings { new_wal_folder, new_chunk_folder, .. } = *self.settings;
        if new_wal_folder || new_chunk_folder {
            self.empty_folders(new_wal_folder, new_chunk_folder && !world.settings.chunks.is_shared(), world);

            let settings = Arc::make_mut(&mut self.settings);
            (settings.new_wal_folder, settings.new_chunk_folder) = (false, false);
        }
    }

    fn empty_folders(&mut self, loses_wal: bool, loses_chunks: bool, world: &mut World) {
        if loses_wal && loses_chunks {
            self.lose_disk(world);
        } else if loses_wal {
            self.empty_wal_folder();
            world.record_storage(self.index, StorageEvent::WalLost);
        } else if loses_chunks {
            world.record_storage(self.index, StorageEvent::ChunksLost);
        }
    }

    /// Empties all folders of a pod that is down.
    pub(crate) fn lose_disk(&mut self, world: &mut World) {
        self.empty_wal_folder();
        world.record_storage(self.index, StorageEvent::DiskLost);
    }

    fn empty_wal_folder(&mut self) {
        self.tokens.clear();
        self.wal_count = 0;
        self.has_wal_files = false;
        self.has_shutdown_marker = false;
    }

    /// Deletes the pod as Kubernetes does, as soon as no process runs in it.
    pub(crate) fn delete(&mut self, world: &mut World) {
        self.is_deleted = self.is_up();
        if self.is_up() {
            return;
        }

        let mut ended = vec![Lifetime::Container, Lifetime::Pod];
        if self.supervision.is_cordoned && !world.settings.pinned {
            ended.push(Lifetime::Node);
        }
        if std::mem::take(&mut self.is_claim_deleted) {
            ended.push(Lifetime::Claim);
        }
        self.end_lifetimes(&ended, world);
    }
}
