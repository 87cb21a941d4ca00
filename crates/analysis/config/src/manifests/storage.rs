//! Hands the ingesters' configuration, flags and mounts to the reader of facts, and looks up its answers.

use std::collections::BTreeMap;

use ringside_cluster::facts::{ChunkStore, ClusterFacts, Fact, Machines};
use ringside_engine::base::collect::CollectTree;

use super::installation::{Installation, MAX_RING_WORKLOADS};
use super::object::ObjectId;
use super::settings::to_startup;
use super::volumes::PodVolumes;
use super::workload::{Workload, command_words, image_name};
use super::yaml::Node;
use crate::facts::storage::StorageFacts;
use crate::facts::{read_setting_facts, read_storage};
use crate::minio::MinioServer;
use crate::mounts::Mounts;
use crate::source::file::ConfigFile;

impl Installation {
    fn parse_config(&self) -> Option<ConfigFile<'_>> {
        let text = self.config.as_ref().map_or("common: {}", |(_, file)| &file.text);
        let mut file = ConfigFile::parse(text).or_else(|_| ConfigFile::parse("common: {}")).ok()?;
        file.is_partial |= self.config.is_none();
        Some(file)
    }

    pub(super) fn read_setting_facts(&self) -> Option<ClusterFacts> {
        let mut file = self.parse_config()?;
        file.startup = self.startup();
        Some(read_setting_facts(&file))
    }

    pub(super) fn read_storage(&self) -> BTreeMap<ObjectId, StorageFacts> {
        let Some(mut file) = self.parse_config() else { return BTreeMap::new() };
        file.startup.minio_servers =
            self.workloads.values().filter_map(|it| self.minio_server(it)).take(MAX_RING_WORKLOADS).collect();

        let read = |set: &Workload| {
            file.startup.flags = to_startup(&[set]).flags;
            file.startup.mounts = vec![self.mounts(set)];
            (set.id.clone(), read_storage(&file))
        };
        self.ingesters().take(MAX_RING_WORKLOADS).map(read).collect_tree()
    }

    pub(super) fn volumes<'a>(&'a self, workload: &'a Workload) -> PodVolumes<'a> {
        PodVolumes { id: &workload.id, objects: &self.objects }
    }

    pub(super) fn mounts(&self, set: &Workload) -> Mounts {
        loki_container(set).map(|container| self.volumes(set).mounts(container)).unwrap_or_default()
    }

    pub(super) fn is_pinned(&self) -> bool {
        let is_pinned =
            |set| loki_container(set).is_some_and(|container| self.volumes(set).is_pinned(container));
        self.ingesters().take(MAX_RING_WORKLOADS).any(is_pinned)
    }

    pub(super) fn machines(&self) -> Fact<Machines> {
        let sets: Vec<_> = self.ingesters().take(MAX_RING_WORKLOADS).collect();
        let nodes: Vec<_> = sets.iter().map(|set| self.volumes(set).node_name()).collect();
        let has_own_node = |index: usize| {
            let is_only_one = nodes.iter().filter(|node| **node == nodes[index]).count() == 1;
            nodes[index].is_some() && is_only_one && sets[index].max_pod_count() == 1
        };

        match sets[..] {
            [only] if only.max_pod_count() <= 1 => Fact::ABSENT,
            _ if nodes.iter().all(|node| node.is_some() && *node == nodes[0]) => {
                Fact::Stated(Machines::One, None)
            }
            _ if (0..sets.len()).all(|it| has_own_node(it) || self.volumes(sets[it]).keeps_pods_apart()) => {
                Fact::ABSENT
            }
            _ => Fact::Stated(Machines::Either, None),
        }
    }

    fn minio_server(&self, workload: &Workload) -> Option<MinioServer> {
        if workload.pod_count() == 0 {
            return None;
        }
        let containers = self.object(&workload.id).at("spec.template.spec.containers").items();
        let container = containers.iter().find(|container| image_name(container) == "minio")?;
        let services = self.services.iter().filter(|(_, service)| service.backends.contains(&workload.id));
        let hosts = services.map(|(id, _)| id).chain([&workload.id]).map(|id| id.name.clone()).collect();
        let command: Vec<_> = command_words(container).collect();
        Some(MinioServer::new(hosts, &command, &self.volumes(workload).mounts(container)))
    }

    /// Identifies the volume that keeps the workload's WAL when a pod is deleted; `None` if there is none.
    pub fn wal_volume<'a>(&self, set: &'a Workload) -> Option<&'a Node> {
        let folder = self.storage.get(&set.id)?.wal_folder.as_ref()?;
        let mounts = self.mounts(set);
        if mounts.keeps(folder) { set.loki.as_ref()?.volume_source(&mounts.resolve(folder)) } else { None }
    }

    /// Where the folders of the WAL and of the chunks are on their volumes.
    pub fn folder_paths(&self, set: &Workload) -> [Option<String>; 2] {
        let Some(storage) = self.storage.get(&set.id) else { return [None, None] };
        let mounts = self.mounts(set);
        [&storage.wal_folder, &storage.chunk_folder]
            .map(|folder| Some(mounts.path_on_volume(folder.as_ref()?)))
    }

    /// Those of an earlier schema period count too.
    pub fn has_chunks_on_disk(&self, set: &Workload) -> bool {
        self.storage.get(&set.id).is_some_and(|it| {
            it.has_old_chunks_on_disk || !it.chunks.candidates().contains(&ChunkStore::ObjectStore)
        })
    }

    pub fn chunk_store(&self, set: &Workload) -> Option<ChunkStore> {
        self.storage.get(&set.id)?.chunks.known()
    }
}

fn loki_container(set: &Workload) -> Option<&Node> {
    set.loki.as_ref()?.container.as_ref()
}
