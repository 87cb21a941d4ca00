//! Reads where the WAL and the chunks really are: in which folder, and for how long. It does so for
//! values, manifests and Compose files alike.

use ringside_cluster::facts::{ChunkStore, ClusterFacts, Fact, FileFacts, Minio, Mode, Reason, Storage, Wal};
use ringside_cluster::version::Version;
use ringside_engine::sim::Lifetime;
use serde_json::{Value, json};

use super::lookup::{Deployer, Entry, Located, Read, Reader, to_fact, unreadable};
use super::outline::{MASK, is_plain_word, mask};
use super::periods::FILESYSTEM;
use crate::helm::OBJECT_STORES;
use crate::minio::{find_used, host_of};
use crate::mounts::{by_risk, is_inside};
use crate::syntax::yaml::NodeId;
use crate::value::parse_bool;

pub const AUTO_DELETE_KEY: &str = "singleBinary.persistence.enableStatefulSetAutoDeletePVC";
pub(crate) const TEST_SCHEMA_KEY: &str = "loki.useTestSchema";
const THANOS_FOLDER_KEYS: [&str; 2] =
    ["storage_config.object_store.filesystem.dir", "common.storage.object_store.filesystem.dir"];
const CHUNK_FOLDER_KEYS: [&str; 2] =
    ["storage_config.filesystem.directory", "common.storage.filesystem.chunks_directory"];

/// Where one set of ingesters keeps its logs.
#[derive(Debug, Clone)]
pub(crate) struct StorageFacts {
    pub(crate) wal: Fact<Wal>,
    pub(crate) chunks: Fact<ChunkStore>,
    pub(crate) wal_lifetime: Fact<Lifetime>,
    pub(crate) chunk_lifetime: Fact<Lifetime>,
    pub(crate) index_lifetime: Fact<Lifetime>,
    pub(crate) minio: Fact<Minio>,
    pub(crate) wal_folder: Option<String>,
    pub(crate) chunk_folder: Option<String>,
    pub(crate) has_old_chunks_on_disk: bool,
    pub(crate) unwritable: Option<UnwritableFolder>,
}

#[derive(Debug, Clone)]
pub(crate) struct UnwritableFolder {
    /// `WAL` or `chunks`.
    pub(crate) content: &'static str,
    pub(crate) path: String,
    pub(crate) line: Option<usize>,
}

impl StorageFacts {
    pub(crate) fn folders(&self) -> impl Iterator<Item = &String> {
        self.wal_folder.iter().chain(&self.chunk_folder)
    }

    pub(crate) fn add_to(&self, facts: &mut ClusterFacts) {
        facts.durability.has_wal = self.wal.map(&|wal| wal != Wal::Off);
        facts.set_volumes(&self.wal.map(&|wal| wal == Wal::Persistent));
        facts.set_storage(&self.chunks.map(&Storage::of_chunks));

        if let Some(lifetime) = self.wal.known().and(self.wal_lifetime.known()) {
            facts.refine_wal_lifetime(lifetime);
        }
        if let Some(lifetime) = self.chunk_lifetime.known() {
            facts.refine_chunk_lifetime(lifetime);
        }
        if self.index_lifetime.known().zip(self.wal_lifetime.known()).is_some_and(|(index, wal)| index < wal)
        {
            facts.durability.index_lifetime = self.index_lifetime.clone();
        }
    }
}

impl<'a> Reader<'a> {
    pub(super) fn storage(self) -> StorageFacts {
        let wal = to_fact(self.wal(), &[Wal::Persistent, Wal::Ephemeral]);
        let chunks = self.chunks();
        let wal_folder =
            if wal.known() == Some(Wal::Off) { Err(Reason::NotInFiles) } else { self.wal_folder() };
        let chunk_folder = if chunks.known() == Some(ChunkStore::ObjectStore) {
            Err(Reason::NotInFiles)
        } else {
            self.chunk_folder()
        };

        let lifetime = |folder: &Read<String>| {
            let found = self.lifetime_of(&folder.clone()?)?;
            Ok(found.with(found.value.ok_or(Reason::NotInFiles)?))
        };
        let mut unwritable = None;
        if wal.known().is_some() {
            unwritable = self.find_unwritable("WAL", &wal_folder);
        }
        if chunks.known().is_some() && unwritable.is_none() {
            unwritable = self.find_unwritable("chunks", &chunk_folder);
        }
        StorageFacts {
            wal_lifetime: to_fact(lifetime(&wal_folder), &[]),
            chunk_lifetime: to_fact(lifetime(&chunk_folder), &[]),
            index_lifetime: to_fact(lifetime(&self.index_folder()), &[]),
            minio: self.minio(&chunks),
            wal_folder: self.wal_folder().ok().map(|folder| folder.value),
            chunk_folder: chunk_folder.ok().map(|folder| folder.value),
            has_old_chunks_on_disk: self.has_old_chunks_on_disk(),
            wal,
            chunks,
            unwritable,
        }
    }

    /// Where the index is until Loki uploads it.
    fn index_folder(self) -> Read<String> {
        let periods = self.schema_periods()?;
        let (section, name) = match periods.last().and_then(|period| self.file.tree.text_at(*period, "store"))
        {
            Some("tsdb") => ("tsdb_shipper", "tsdb-shipper-active"),
            Some("boltdb-shipper") => ("boltdb_shipper", "boltdb-shipper-active"),
            _ => return Err(Reason::NotInFiles),
        };
        if let Some(folder) = self.setting(&format!("storage_config.{section}.active_index_directory"))? {
            return Ok(folder);
        }

        let prefix = self.setting("common.path_prefix")?.ok_or(Reason::NotInFiles)?;
        Ok(prefix.with(format!("{}/{name}", prefix.value)))
    }

    /// What the steps of a change need to know.
    pub(super) fn storage_details(self) -> FileFacts {
        let to_folder = |folder: Read<String>| Some(folder.ok()?.value).filter(|path| is_plain_word(path));
        let is_on_or_unknown = |switch: Read<bool>| switch.map_or(true, |switch| switch.value);
        FileFacts {
            chunk_folder: to_folder(self.chunk_folder()),
            wal_folder: to_folder(self.wal_folder()),
            schema_periods: self.whole_periods().unwrap_or_default(),
            uses_thanos_clients: self.has_thanos_setting()
                || is_on_or_unknown(self.switch("loki.storage.use_thanos_objstore", false)),
            has_chart_volume: self.has_claim_template() == Ok(true),
            ..FileFacts::default()
        }
    }

    /// Those of the values, or else of the chart. `None` if a part of one is unknown.
    pub(super) fn whole_periods(self) -> Option<Vec<Value>> {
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

    fn minio(self, chunks: &Fact<ChunkStore>) -> Fact<Minio> {
        let may_have_one = match self.deployer {
            Deployer::Chart(_) => true,
            Deployer::Retired(chart, _) => chart.mode == Mode::SimpleScalable,
            Deployer::Other => !self.file.startup.minio_servers.is_empty(),
        };
        if !may_have_one || !chunks.candidates().contains(&ChunkStore::ObjectStore) {
            return Fact::Default(Minio::Off);
        }
        if self.deployer == Deployer::Other {
            return find_used(&self.file.startup.minio_servers, self.s3_hosts());
        }

        let has_claims = self.switch("minio.persistence.enabled", true);
        let disks =
            has_claims.map(|is_on| is_on.with(if is_on.value { Minio::OnClaims } else { Minio::Ephemeral }));
        let disks = to_fact(disks, &[Minio::OnClaims, Minio::Ephemeral]);
        match self.switch("minio.enabled", false) {
            // The chart puts MinIO's address into that section.
            Ok(Located { value: true, .. })
                if matches!(self.entry("loki.commonConfig"), Ok(Entry::Removed(_))) =>
            {
                let reason = Reason::Key("the object store’s address".to_owned());
                Fact::Unknown(reason, [&[Minio::Off], disks.candidates()].concat())
            }
            Ok(Located { value: true, .. }) => disks,
            Ok(_) => Fact::Default(Minio::Off),
            Err(reason) => Fact::Unknown(reason, [&[Minio::Off], disks.candidates()].concat()),
        }
    }

    pub(super) fn with_flush_hooks(self, flushes: &Fact<bool>) -> Fact<bool> {
        // A hook may ask for a flush, and the chart adds one to autoscaled write pods.
        let mut hooks = vec![self.pod_key("lifecycle.preStop")];
        if self.mode == Mode::SimpleScalable && self.is_chart_since(Version::new(5, 5, 6)) {
            hooks.push(self.pod_key("autoscaling.enabled"));
        }
        for key in hooks {
            if flushes.known() == Some(false) && self.switch(&key, false).map_or(true, |hook| hook.value) {
                return Fact::Unknown(Reason::Key(key), vec![true, false]);
            }
        }
        flushes.clone()
    }

    fn wal(self) -> Read<Wal> {
        /// Earlier versions have no WAL, or leave it off.
        const ON_BY_DEFAULT_SINCE: (u32, u32) = (2, 4);

        let default = self.file.loki_version.is_none_or(|version| version >= ON_BY_DEFAULT_SINCE);
        let is_enabled = self.parsed_setting("ingester.wal.enabled", parse_bool, default)?;
        if !is_enabled.value {
            return Ok(is_enabled.with(Wal::Off));
        }
        if matches!(self.deployer, Deployer::Retired(chart, version) if version < chart.described_since) {
            return Err(unreadable("the defaults of so old a chart"));
        }
        let is_kept = self.is_kept(&self.wal_folder()?)?;
        Ok(is_kept.with(if is_kept.value { Wal::Persistent } else { Wal::Ephemeral }))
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

    fn find_unwritable(self, content: &'static str, folder: &Read<String>) -> Option<UnwritableFolder> {
        let folder = folder.as_ref().ok()?;
        let Located { value: None, line } = self.lifetime_of(folder).ok()? else { return None };
        // No chart's own defaults are unwritable, so without a line some default isn't known.
        let is_certain = line.is_some() || self.deployer == Deployer::Other;
        is_certain.then(|| UnwritableFolder { content, path: folder.value.clone(), line })
    }

    fn chunks(self) -> Fact<ChunkStore> {
        let on_disk = self.chunk_folder().and_then(|folder| self.is_kept(&folder)).map(|is_kept| {
            is_kept.with(if is_kept.value { ChunkStore::OnVolume } else { ChunkStore::Ephemeral })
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
            && self.chunk_folder().is_err()
            && CHUNK_FOLDER_KEYS.iter().all(|key| matches!(self.setting(key), Ok(None)))
    }

    pub(super) fn schema_periods(self) -> Result<Vec<NodeId>, Reason> {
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

    fn has_old_chunks_on_disk(self) -> bool {
        let periods = self.schema_periods().unwrap_or_default();
        periods.iter().rev().skip(1).any(|period| self.is_on_disk(*period))
    }

    fn is_on_disk(self, period: NodeId) -> bool {
        let kind = self.named_store(period).map(|(kind, _)| kind);
        kind.or(self.file.tree.text_at(period, "object_store")) == Some(FILESYSTEM)
    }

    /// The kind and the settings of the period's store, if the configuration defines it under a name.
    pub(super) fn named_store(self, period: NodeId) -> Option<(&'a str, NodeId)> {
        let tree = &self.file.tree;
        let name = tree.text_at(period, "object_store")?;
        let key = if self.has_thanos_setting() {
            "storage_config.object_store.named_stores"
        } else {
            "storage_config.named_stores"
        };
        let Ok(Entry::Found(kinds)) = self.setting_entry(key) else { return None };
        self.node(kinds)
            .entries()
            .iter()
            .find_map(|kind| Some((&*kind.key, tree.get(kind.value.node, name)?.value.node)))
    }

    pub(super) fn has_thanos_setting(self) -> bool {
        matches!(self.setting("storage_config.use_thanos_objstore"), Ok(Some(text)) if parse_bool(&text.value) != Some(false))
    }

    pub(super) fn store_setting(self, store: NodeId, key: &str) -> Result<Option<Located<String>>, Reason> {
        let Entry::Found(id) = self.entry_below(store, key)? else { return Ok(None) };
        let node = self.node(id);
        Ok(node.text().map(|text| Located { value: text.to_owned(), line: Some(node.line) }))
    }

    /// The hosts to which Loki sends requests for S3. There are none for AWS's own endpoints.
    fn s3_hosts(self) -> Result<Vec<String>, Reason> {
        const SECTIONS: [&str; 4] = [
            "storage_config.aws",
            "common.storage.s3",
            "storage_config.object_store.s3",
            "common.storage.object_store.s3",
        ];

        let mut stores = vec![[self.flag("s3.endpoint"), self.flag("s3.url")]];
        stores.extend(
            SECTIONS.map(|section| ["endpoint", "s3"].map(|key| self.setting(&format!("{section}.{key}")))),
        );
        let named = self.schema_periods()?.into_iter().filter_map(|period| self.named_store(period));
        stores.extend(named.map(|(_, store)| ["endpoint", "s3"].map(|key| self.store_setting(store, key))));

        let mut hosts = Vec::new();
        for [endpoint, url] in stores {
            if let Some(endpoint) = endpoint?.filter(|endpoint| !endpoint.value.is_empty()) {
                hosts.push(host_of(&endpoint.value).to_owned());
            } else if let Some(url) = url? {
                // Without a dot or a port, the host of a URL is a region.
                let host = host_of(&url.value);
                if host.contains('.') || url.value.contains(&format!("{host}:")) {
                    hosts.push(host.to_owned());
                }
            }
        }
        Ok(hosts)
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
            _ if let Some((kind, _)) = period.and_then(|it| self.named_store(it)) => {
                Ok(store.with(kind == FILESYSTEM))
            }
            FILESYSTEM | "local" => Ok(store.with(true)),
            name if OBJECT_STORES.contains(&name)
                || matches!(name, "aws" | "aws-dynamo" | "bigtable" | "cassandra" | "gcp") =>
            {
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

    /// Each period may have a folder of its own. The one at the greatest risk counts.
    fn chunk_folder(self) -> Read<String> {
        let key = if self.has_thanos_setting() { "dir" } else { "directory" };
        let periods =
            self.schema_periods().unwrap_or_default().into_iter().rev().filter(|it| self.is_on_disk(*it));
        let folders = periods.map(|period| match self.named_store(period) {
            Some((_, store)) => self.store_setting(store, key)?.ok_or_else(|| unreadable("a named store")),
            None => self.default_chunk_folder(),
        });
        let risk = |folder: &Read<String>| {
            by_risk(&to_fact(folder.clone().and_then(|it| self.lifetime_of(&it)), &[]))
        };
        folders.min_by_key(risk).unwrap_or_else(|| self.default_chunk_folder())
    }

    fn default_chunk_folder(self) -> Read<String> {
        if self.switch("loki.storage.use_thanos_objstore", false)?.value {
            return Err(unreadable("loki.storage.use_thanos_objstore"));
        }
        let keys: &[_] = match self.deployer {
            Deployer::Other if self.has_thanos_setting() => &[THANOS_FOLDER_KEYS, CHUNK_FOLDER_KEYS],
            Deployer::Other => &[CHUNK_FOLDER_KEYS, THANOS_FOLDER_KEYS],
            _ => &[CHUNK_FOLDER_KEYS],
        };
        for key in keys.as_flattened() {
            if let Some(folder) = self.setting(key)? {
                return Ok(folder);
            }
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

    /// `None` if Loki can't write there. Where the ingesters differ, the worst counts.
    fn lifetime_of(self, folder: &Located<String>) -> Read<Option<Lifetime>> {
        let mut line = folder.line;
        let lifetime = if self.deployer == Deployer::Other {
            let lifetimes = self.file.startup.mounts.iter().map(|mounts| mounts.lifetime_of(&folder.value));
            lifetimes.min_by_key(by_risk).unwrap_or(Fact::ABSENT)
        } else if folder.line.is_some() && !folder.value.starts_with('/') {
            return Err(unreadable("a relative or masked folder"));
        } else {
            // There, the chart's persistence decides, and not the folder's name.
            if is_inside(&folder.value, self.data_path()) {
                line = self.line_that_unmounts_data();
            }
            self.chart_mounts()?.lifetime_of(&folder.value)
        };
        match lifetime {
            Fact::Stated(value, line) => Ok(Located { value, line }),
            Fact::Default(value) => Ok(Located { value, line }),
            Fact::Unknown(reason, _) => Err(reason),
        }
    }

    fn is_kept(self, folder: &Located<String>) -> Read<bool> {
        let lifetime = self.lifetime_of(folder)?;
        Ok(lifetime.with(lifetime.value.is_some_and(Lifetime::is_persistent)))
    }
}
