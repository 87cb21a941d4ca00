//! Reads where the WAL and the chunks really are: in which folder, and on which volume.

use ringside_cluster::facts::{
    ChunkStore, ClaimDeletion, Durability, Fact, FileFacts, Minio, Mode, Reason, Unmounted, Wal,
};
use ringside_cluster::version::Version;
use serde_json::{Value, json};

use super::lookup::{Deployer, Entry, Located, Read, Reader, to_fact, unreadable};
use super::outline::{MASK, is_plain_word, mask};
use crate::helm::OBJECT_STORES;
use crate::release::paths::segments;
use crate::syntax::yaml::NodeId;
use crate::value::parse_bool;

#[doc(hidden)]
pub const AUTO_DELETE_KEY: &str = "singleBinary.persistence.enableStatefulSetAutoDeletePVC";
pub(crate) const TEST_SCHEMA_KEY: &str = "loki.useTestSchema";
const FILESYSTEM: &str = "filesystem";
const CHUNK_FOLDER_KEYS: [&str; 2] =
    ["storage_config.filesystem.directory", "common.storage.filesystem.chunks_directory"];

/// From this chart version on, either of the two keys for persistence turns it on.
const EITHER_SWITCH_SINCE: Version = Version::new(13, 0, 0);
/// Before this chart version, a single binary without persistence has nothing mounted at /var/loki.
const EMPTY_DIR_SINCE: Version = Version::new(8, 0, 0);
const AUTO_DELETE_SINCE: Version = Version::new(4, 4, 1);
/// From this chart version on, a single binary's claim is kept by default.
const CLAIM_KEPT_SINCE: Version = Version::new(18, 3, 0);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Volume {
    /// The folder is among the files of the container.
    Missing,
    Ephemeral,
    /// The StatefulSet has a template for it.
    Claimed,
    /// A claim of the user's own, or a folder on the node or on a server.
    External,
}

impl Volume {
    const fn is_persistent(self) -> bool {
        matches!(self, Self::Claimed | Self::External)
    }
}

impl Reader<'_> {
    pub(super) fn durability(self) -> Durability {
        Durability::new(
            &to_fact(self.wal(), &[Wal::Persistent, Wal::Ephemeral]),
            &self.chunks(),
            to_fact(self.flush_on_shutdown(), &[true, false]),
            to_fact(self.grace_secs(), &[]),
        )
    }

    /// What the steps of a change need to know.
    pub(super) fn storage_details(self) -> FileFacts {
        let to_folder = |folder: Read<String>| Some(folder.ok()?.value).filter(|path| is_plain_word(path));
        let is_on_or_unknown = |switch: Read<bool>| switch.map_or(true, |switch| switch.value);
        let has_thanos_setting = matches!(
            self.setting("storage_config.use_thanos_objstore"),
            Ok(Some(text)) if parse_bool(&text.value) != Some(false)
        );
        FileFacts {
            chunk_folder: to_folder(self.chunk_folder()),
            wal_folder: to_folder(self.wal_folder()),
            schema_periods: self.whole_periods().unwrap_or_default(),
            uses_thanos_clients: has_thanos_setting
                || is_on_or_unknown(self.switch("loki.storage.use_thanos_objstore", false)),
            has_chart_volume: self.deployer != Deployer::Other
                && self.data_volume().is_ok_and(|volume| volume.value == Volume::Claimed),
            ..FileFacts::default()
        }
    }

    /// Those of the values, or else of the chart. `None` if a part of one is unknown.
    fn whole_periods(self) -> Option<Vec<Value>> {
        let own = self.schema_periods().ok()?;
        let uses_test_schema = self.uses_test_schema().ok()?;
        if !own.is_empty() && !uses_test_schema {
            let periods: Vec<_> =
                own.into_iter().map(|id| mask(&self.file.tree, id)).collect::<Option<_>>()?;
            return periods.iter().all(|period| !period.to_string().contains(MASK)).then_some(periods);
        }

        let has_own_test_schema =
            own.iter().any(|id| self.file.tree.text_at(*id, "from") != Some("2024-04-01"));
        if has_own_test_schema
            || own.len() > 1
            || self.file.own_config.is_some()
            || !self.uses_filesystem(None).ok()?.value
        {
            return None;
        }
        let (from, store, schema, prefix) = match (self.deployer, self.mode) {
            _ if uses_test_schema => ("2024-04-01", "tsdb", "v13", "index_"),
            (Deployer::Retired(chart, version), _) if version < chart.described_since => return None,
            (Deployer::Retired(..), Mode::SingleBinary) => ("2020-10-24", "boltdb-shipper", "v11", "index_"),
            (Deployer::Retired(..), Mode::Distributed) => {
                ("2020-09-07", "boltdb-shipper", "v11", "loki_index_")
            }
            (Deployer::Chart(version), _) if version.major_minor().0 == 5 => {
                ("2022-01-11", "boltdb-shipper", "v12", "loki_index_")
            }
            _ => return None,
        };
        let index = json!({ "prefix": prefix, "period": "24h" });
        Some(vec![
            json!({ "from": from, "store": store, "object_store": FILESYSTEM, "schema": schema, "index": index }),
        ])
    }

    pub(super) fn minio(self) -> Fact<Minio> {
        let has_subchart = match self.deployer {
            Deployer::Chart(_) => true,
            Deployer::Retired(chart, _) => chart.mode == Mode::SimpleScalable,
            Deployer::Other => self.file.startup.minio.is_some(),
        };
        if !has_subchart || self.chunks().candidates().iter().all(|store| *store != ChunkStore::ObjectStore) {
            return Fact::Default(Minio::Off);
        }
        if let Some(minio) = self.file.startup.minio {
            return Fact::Stated(minio, None);
        }

        let has_claims = self.switch("minio.persistence.enabled", true);
        let disks =
            has_claims.map(|is_on| is_on.with(if is_on.value { Minio::OnClaims } else { Minio::Ephemeral }));
        let disks = to_fact(disks, &[Minio::OnClaims, Minio::Ephemeral]);
        match self.switch("minio.enabled", false) {
            Ok(Located { value: true, .. }) => disks,
            Ok(_) => Fact::Default(Minio::Off),
            Err(reason) => Fact::Unknown(reason, [&[Minio::Off], disks.candidates()].concat()),
        }
    }

    fn flush_on_shutdown(self) -> Read<bool> {
        let flushes = self.parsed_setting(&["ingester.wal.flush_on_shutdown"], parse_bool, false)?;
        // A hook may ask for a flush, and the chart adds one to autoscaled write pods.
        let mut hooks = vec![self.pod_key("lifecycle.preStop")];
        if self.mode == Mode::SimpleScalable && self.is_chart_since(Version::new(5, 5, 6)) {
            hooks.push(self.pod_key("autoscaling.enabled"));
        }
        for key in hooks {
            if !flushes.value && self.switch(&key, false)?.value {
                return Err(Reason::Key(key));
            }
        }
        Ok(flushes)
    }

    fn wal(self) -> Read<Wal> {
        let is_enabled = self.parsed_setting(&["ingester.wal.enabled"], parse_bool, true)?;
        if !is_enabled.value {
            return Ok(is_enabled.with(Wal::Off));
        }
        if matches!(self.deployer, Deployer::Retired(chart, version) if version < chart.described_since) {
            return Err(unreadable("the defaults of so old a chart"));
        }
        let volume = self.volume_under(&self.wal_folder()?)?;
        Ok(volume.with(if volume.value.is_persistent() { Wal::Persistent } else { Wal::Ephemeral }))
    }

    fn wal_folder(self) -> Read<String> {
        Ok(match self.setting("ingester.wal.dir")? {
            Some(folder) if folder.value != "wal" => folder,
            _ => match self.setting("common.path_prefix")? {
                Some(prefix) => prefix.with(format!("{}/wal", prefix.value)),
                None => Located::default("wal".to_owned()),
            },
        })
    }

    /// The chart makes the container's own files read-only, and mounts an emptyDir at /tmp in most modes.
    pub(super) fn unwritable_wal_folder(self) -> Option<(String, usize)> {
        let folder = self.wal_folder().ok()?;
        let volume = self.volume_under(&folder).ok()?;
        let is_unwritable = !self.may_write_own_files()
            && self.wal().ok()?.value != Wal::Off
            && volume.value == Volume::Missing
            && segments(&folder.value).first() != Some(&"tmp");
        is_unwritable.then_some((folder.value, volume.line?))
    }

    /// Only a container that may write its own files can keep logs there.
    pub(super) fn unmounted(self) -> Fact<Unmounted> {
        let has_tmp_mount = self.mode == Mode::SingleBinary || self.has_shared_template();
        let lacks_mount = |folder: Read<String>| {
            let Ok(folder) = folder else { return false };
            if self.deployer == Deployer::Other {
                return self.file.startup.is_volatile(&folder.value);
            }
            let is_in_tmp = segments(&folder.value).first() == Some(&"tmp");
            let is_missing = self.volume_under(&folder).is_ok_and(|volume| volume.value == Volume::Missing);
            is_missing && !(is_in_tmp && has_tmp_mount)
        };

        if self.deployer != Deployer::Other && !self.may_write_own_files() {
            Fact::Default(Unmounted::Nothing)
        } else if self.chunks().candidates().contains(&ChunkStore::Ephemeral)
            && lacks_mount(self.chunk_folder())
        {
            Fact::Stated(Unmounted::Chunks, None)
        } else if lacks_mount(self.wal_folder()) {
            Fact::Stated(Unmounted::Wal, None)
        } else {
            Fact::Default(Unmounted::Nothing)
        }
    }

    fn may_write_own_files(self) -> bool {
        let is_read_only = |context: &str, by_default| {
            self.switch(&format!("{context}.readOnlyRootFilesystem"), by_default).is_ok_and(|it| it.value)
        };
        let own_contexts = [&self.pod_key("containerSecurityContext"), "defaults.containerSecurityContext"];
        match own_contexts.into_iter().find(|key| self.is_set(key)) {
            // The shared template takes the first context, and merges none.
            Some(context) if self.has_shared_template() => !is_read_only(context, false),
            Some(context) if !is_read_only(context, true) => true,
            _ => !is_read_only("loki.containerSecurityContext", true),
        }
    }

    fn chunks(self) -> Fact<ChunkStore> {
        let on_disk = self.chunk_folder().and_then(|folder| self.volume_under(&folder)).map(|volume| {
            volume.with(if volume.value.is_persistent() {
                ChunkStore::OnVolume
            } else {
                ChunkStore::Ephemeral
            })
        });
        let on_disk = to_fact(on_disk, &[ChunkStore::OnVolume, ChunkStore::Ephemeral]);
        let periods = self.schema_periods().unwrap_or_default();
        match self.uses_filesystem(periods.last().copied()) {
            // Beside an object store, the test schema gets no folder. The image is read-only, so no chunk is on an emptyDir.
            Ok(Located { value: true, .. })
                if self.uses_test_schema() == Ok(true)
                    && self.has_object_store() == Ok(true)
                    && self.chunk_folder().is_err() =>
            {
                Fact::Unknown(
                    unreadable(TEST_SCHEMA_KEY),
                    vec![ChunkStore::ObjectStore, ChunkStore::OnVolume],
                )
            }
            Ok(Located { value: true, .. }) => on_disk,
            Ok(_) if let Some(at_risk) = self.earlier_chunks_at_risk(&periods, &on_disk) => at_risk,
            Ok(store) => to_fact(Ok(store.with(ChunkStore::ObjectStore)), &[]),
            Err(reason) => Fact::Unknown(reason, [&[ChunkStore::ObjectStore], on_disk.candidates()].concat()),
        }
    }

    /// A later period doesn't move the chunks of an earlier one, and may not even have begun. `None` unless a restart
    /// can delete those.
    fn earlier_chunks_at_risk(
        self,
        periods: &[NodeId],
        on_disk: &Fact<ChunkStore>,
    ) -> Option<Fact<ChunkStore>> {
        if !on_disk.candidates().contains(&ChunkStore::Ephemeral) || self.lacks_chunk_folder() {
            return None;
        }

        let mut doubt = None;
        for period in periods.iter().rev().skip(1) {
            match (self.uses_filesystem(Some(*period)), on_disk.reason()) {
                (Ok(Located { value: false, .. }), _) => {}
                (Ok(_), None) => return Some(on_disk.clone()),
                (Ok(_), Some(reason)) => doubt = Some(reason.clone()),
                (Err(reason), _) => doubt = Some(reason),
            }
        }
        Some(Fact::Unknown(doubt?, vec![ChunkStore::ObjectStore, ChunkStore::Ephemeral]))
    }

    /// Beside an object store, the chart gives Loki no folder, so no chunk is on a disk unless the values name one.
    fn lacks_chunk_folder(self) -> bool {
        self.deployer != Deployer::Other
            && self.has_object_store() == Ok(true)
            && matches!(
                self.switch("loki.storage.use_thanos_objstore", false),
                Ok(Located { value: false, .. })
            )
            && CHUNK_FOLDER_KEYS.iter().all(|key| matches!(self.setting(key), Ok(None)))
    }

    fn schema_periods(self) -> Result<Vec<NodeId>, Reason> {
        let mut periods = self.setting_entry("schema_config.configs")?;
        if self.uses_test_schema()? {
            periods = self.entry("loki.testSchemaConfig.configs")?;
        }
        Ok(match periods {
            Entry::Found(list) => self.node(list).items().iter().map(|item| item.node).collect(),
            Entry::Missing | Entry::Removed(_) => Vec::new(),
        })
    }

    fn uses_test_schema(self) -> Result<bool, Reason> {
        Ok(self.is_chart_since(Version::new(6, 0, 0))
            && self.file.own_config.is_none()
            && self.switch("loki.useTestSchema", false)?.value)
    }

    pub(super) fn has_old_chunks_on_disk(self) -> bool {
        let periods = self.schema_periods().unwrap_or_default();
        periods
            .iter()
            .rev()
            .skip(1)
            .any(|period| self.file.tree.text_at(*period, "object_store") == Some(FILESYSTEM))
    }

    /// The schema decides that, and not the chart's type of storage.
    fn uses_filesystem(self, period: Option<NodeId>) -> Read<bool> {
        let periods = self.schema_periods()?;
        let store = period.and_then(|period| self.file.tree.node_at(period, "object_store"));
        let store = match (store.and_then(|node| node.literal()), self.deployer) {
            (Some(value), _) => Located { value, line: store.map(|node| node.line) },
            _ if self.uses_test_schema()? => {
                let has_minio = self.switch("minio.enabled", false)?;
                return Ok(has_minio.with(!(has_minio.value && self.is_chart_since(Version::new(6, 2, 3)))));
            }
            _ if !periods.is_empty() => return Err(unreadable("the schema’s object_store")),
            (_, Deployer::Other) => return Err(Reason::NotInFiles),
            (_, Deployer::Retired(chart, _)) if chart.mode != Mode::SimpleScalable => {
                Located::default(FILESYSTEM)
            }
            _ => self.text("loki.storage.type", "s3")?,
        };
        match store.value {
            FILESYSTEM | "local" => Ok(store.with(true)),
            name if OBJECT_STORES.contains(&name) || matches!(name, "aws" | "cassandra") => {
                Ok(store.with(false))
            }
            // It is a named store, or a shared link has masked it.
            _ if matches!(self.deployer, Deployer::Chart(_))
                && !periods.is_empty()
                && matches!(
                    self.setting_entry("storage_config.named_stores.filesystem")?,
                    Entry::Missing
                ) =>
            {
                Ok(store.with(!self.has_object_store()?))
            }
            _ => Err(unreadable("the schema’s object_store")),
        }
    }

    fn has_object_store(self) -> Result<bool, Reason> {
        Ok(OBJECT_STORES.contains(&self.text("loki.storage.type", "s3")?.value)
            || self.switch("minio.enabled", false)?.value)
    }

    fn chunk_folder(self) -> Read<String> {
        if self.switch("loki.storage.use_thanos_objstore", false)?.value {
            return Err(unreadable("loki.storage.use_thanos_objstore"));
        }
        for key in CHUNK_FOLDER_KEYS {
            if let Some(folder) = self.setting(key)? {
                return Ok(folder);
            }
        }
        if self.deployer == Deployer::Other
            && let Some(folder) = self.setting("storage_config.object_store.filesystem.dir")?
        {
            return Ok(folder);
        }
        // With another type, the chart gives Loki no folder.
        let is_local = !self.has_object_store()?;
        let key = match self.deployer {
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Chart(_) if is_local => "loki.storage.filesystem.chunks_directory",
            Deployer::Retired(..) if is_local => "loki.storage.local.chunks_directory",
            _ => return Err(unreadable("a filesystem schema without a folder")),
        };
        let folder = self.text(key, "/var/loki/chunks")?;
        Ok(folder.with(folder.value.to_owned()))
    }

    /// The volume of the innermost mount around a folder.
    fn volume_under(self, folder: &Located<String>) -> Read<Volume> {
        let depth_of = |mount: &str| {
            let mount = segments(mount);
            segments(&folder.value).starts_with(&mount).then_some(mount.len())
        };
        let data_path = match self.deployer {
            Deployer::Chart(_) => "/var/loki",
            Deployer::Retired(chart, _) => chart.data_path,
            Deployer::Other
                if self.file.startup.mounts.iter().any(|mount| depth_of(mount).is_some())
                    && !self.file.startup.is_volatile(&folder.value) =>
            {
                return Ok(folder.with(Volume::External));
            }
            Deployer::Other if self.file.startup.is_on_host && depth_of("/tmp").is_none() => {
                return Ok(folder.with(Volume::External));
            }
            Deployer::Other if self.file.startup.has_all_mounts => return Ok(folder.with(Volume::Missing)),
            Deployer::Other => return Err(Reason::NotInFiles),
        };

        if folder.line.is_some() && !folder.value.starts_with('/') {
            return Err(unreadable("a relative or masked folder"));
        }

        let mut innermost = None;
        let mut max_depth = depth_of(data_path);
        for mount in self.pod_list("extraVolumeMounts")? {
            let path = self.file.tree.node_at(mount, "mountPath").and_then(|node| node.literal());
            let depth = depth_of(path.ok_or_else(|| Reason::Key(self.pod_key("extraVolumeMounts")))?);
            if depth.is_some() && depth >= max_depth {
                innermost = self.file.tree.text_at(mount, "name");
                max_depth = depth;
            }
        }
        match innermost {
            Some(name) => self.named_volume(name),
            None if max_depth.is_some() => self.data_volume(),
            None => Ok(folder.with(Volume::Missing)),
        }
    }

    fn named_volume(self, name: &str) -> Read<Volume> {
        let find = |key| -> Result<_, Reason> {
            let is_named = |item: &NodeId| {
                ["name", "metadata.name"].iter().any(|path| self.file.tree.text_at(*item, path) == Some(name))
            };
            Ok(self.pod_list(key)?.into_iter().find(is_named))
        };
        if let Some(volume) = find("extraVolumes")? {
            return self.volume_source(volume, "extraVolumes");
        }
        let is_claim = find("persistence.claims")?.or(find("extraVolumeClaimTemplates")?).is_some();
        match name {
            _ if is_claim => self.data_volume(),
            "data" | "storage" => self.data_volume(),
            _ => Err(Reason::Key(self.pod_key("extraVolumeMounts"))),
        }
    }

    fn volume_source(self, volume: NodeId, key: &str) -> Read<Volume> {
        let has_any = |kinds: &[&str]| {
            kinds
                .iter()
                .any(|kind| self.file.tree.node_at(volume, kind).is_some_and(|source| !source.is_null()))
        };
        let value = if has_any(&["persistentVolumeClaim", "hostPath", "nfs"]) {
            Volume::External
        } else if has_any(&["emptyDir", "ephemeral"]) {
            Volume::Ephemeral
        } else {
            return Err(Reason::Key(self.pod_key(key)));
        };
        Ok(Located { value, line: Some(self.node(volume).line) })
    }

    fn is_persistence_on(self) -> Read<bool> {
        let switch = |key, default| self.switch(&self.pod_key(key), default);
        let (key, other_key, since) = match self.mode {
            Mode::SimpleScalable => {
                ("persistence.volumeClaimsEnabled", "persistence.enabled", Version::new(5, 26, 0))
            }
            _ => ("persistence.enabled", "persistence.volumeClaimsEnabled", Version::new(3, 4, 3)),
        };
        let is_on = match self.deployer {
            Deployer::Retired(..) if self.mode != Mode::SimpleScalable => switch(key, false)?,
            _ if self.is_chart_since(since) => switch(key, self.mode != Mode::Distributed)?,
            _ => Located::default(true),
        };
        if is_on.value || !self.has_shared_template() || !switch(other_key, false)?.value {
            Ok(is_on)
        } else if self.is_chart_since(EITHER_SWITCH_SINCE) {
            switch(other_key, false)
        } else {
            Err(Reason::Key(self.pod_key(other_key)))
        }
    }

    /// The volume that the chart itself mounts.
    fn data_volume(self) -> Read<Volume> {
        let key = |name: &str| self.pod_key(&format!("persistence.{name}"));
        let is_on = self.is_persistence_on()?;
        let in_memory = self.switch(&key("inMemory"), false)?;
        let is_memory_read = if self.is_chart_since(EITHER_SWITCH_SINCE) {
            !is_on.value
        } else {
            self.mode == Mode::Distributed || self.has_shared_template()
        };
        if in_memory.value && is_memory_read {
            return Ok(in_memory.with(Volume::Ephemeral));
        }
        if !is_on.value {
            let lacks_mount = self.mode == Mode::SingleBinary
                && matches!(self.deployer, Deployer::Chart(version) if version < EMPTY_DIR_SINCE);
            let has_parameters = self.mode == Mode::SimpleScalable || self.has_shared_template();
            return match self.entry(&key("dataVolumeParameters"))? {
                Entry::Found(source) if has_parameters && self.node(source).is_filled() => {
                    self.volume_source(source, "persistence.dataVolumeParameters")
                }
                _ if lacks_mount => Ok(is_on.with(Volume::Missing)),
                _ => Ok(is_on.with(Volume::Ephemeral)),
            };
        }

        let kind = self.text(&self.pod_key("kind"), "StatefulSet")?;
        let claim_type = self.text(&key("type"), "pvc")?;
        let claims = self.pod_list("persistence.claims")?;
        let lacks_claim = self.mode == Mode::Distributed
            && !claims.is_empty()
            && claims.iter().all(|claim| self.file.tree.text_at(*claim, "name") != Some("data"));
        match self.deployer {
            Deployer::Retired(..) if self.mode == Mode::Distributed && kind.value == "Deployment" => {
                Ok(kind.with(Volume::Ephemeral))
            }
            _ if self.has_shared_template() && claim_type.value == "ephemeral" => {
                Ok(claim_type.with(Volume::Ephemeral))
            }
            _ if self.has_shared_template() && kind.value != "StatefulSet" => {
                Err(Reason::Key(self.pod_key("kind")))
            }
            _ if lacks_claim => Err(Reason::Key(key("claims"))),
            _ => Ok(is_on.with(Volume::Claimed)),
        }
    }

    pub(super) fn claim_deletion(self) -> Read<ClaimDeletion> {
        let has_key = match self.deployer {
            Deployer::Chart(version) => version >= AUTO_DELETE_SINCE,
            Deployer::Retired(chart, version) => {
                chart.mode == Mode::Distributed && version >= Version::new(0, 74, 4)
            }
            Deployer::Other => return Err(Reason::NotInFiles),
        };
        let by_default = self.mode == Mode::SingleBinary && !self.is_chart_since(CLAIM_KEPT_SINCE);
        let is_on = self.switch(&self.pod_key("persistence.enableStatefulSetAutoDeletePVC"), by_default)?;
        if !has_key || !is_on.value || self.data_volume()?.value != Volume::Claimed {
            return Ok(is_on.with(ClaimDeletion::default()));
        }

        let (has_policy_keys, default) = match self.mode {
            Mode::Distributed => (true, "Retain"),
            Mode::SimpleScalable => (self.is_chart_since(Version::new(11, 5, 1)), "Delete"),
            Mode::SingleBinary => (self.is_chart_since(Version::new(6, 42, 0)), "Delete"),
        };
        let deletes =
            |key| self.text(&self.pod_key(key), default).map(|it| !has_policy_keys || it.value == "Delete");
        Ok(is_on.with(ClaimDeletion {
            when_deleted: deletes("persistence.whenDeleted")?,
            when_scaled: deletes("persistence.whenScaled")?,
        }))
    }
}
