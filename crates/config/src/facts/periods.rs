//! Reads where Loki looks for stored logs: the periods of its schema, each with its bucket.

use std::time::Duration;

use ringside_engine::base::go::duration;
use serde_json::Value;

use super::find_likeliest_deployer;
use super::lookup::{Deployer, Located, Reader};
use super::process::read_with;
use crate::source::file::ConfigFile;
use crate::syntax::yaml::NodeId;

/// For each kind of store, the name of its section in `storage_config` and the key of its bucket.
const STORES: [(&str, &str, &str); 7] = [
    ("s3", "aws", "bucketnames"),
    ("gcs", "gcs", "bucket_name"),
    ("azure", "azure", "container_name"),
    ("swift", "swift", "container_name"),
    ("alibabacloud", "alibabacloud", "bucket"),
    ("cos", "cos", "bucketnames"),
    ("bos", "bos", "bucket_name"),
];

#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SchemaPeriod {
    /// The day on which it begins, such as `2024-04-01`.
    pub from: String,
    pub layout: PeriodLayout,
    /// `None` for a disk, and if the files don't show it.
    pub bucket: Option<String>,
}

/// All that Loki has to know to find the index and the chunks of a period. Defaults are filled in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeriodLayout {
    store: String,
    object_store: String,
    schema: String,
    index_prefix: String,
    index_path: String,
    index_period: Option<Duration>,
}

/// The periods of Helm values or of Loki's configuration, oldest first. `None` if a part of one is unknown.
pub fn read_periods(text: &str) -> Option<Vec<SchemaPeriod>> {
    let file = ConfigFile::parse(text).ok()?;
    let (deployer, mode) = find_likeliest_deployer(&file);
    read_with(&file, deployer, mode, |reader| {
        let nodes = reader.schema_periods().ok()?;
        let periods = reader.whole_periods()?.into_iter().enumerate();
        periods.map(|(index, period)| reader.read_period(&period, nodes.get(index).copied())).collect()
    })
}

/// Whether a key of the values or of the configuration is one that `read_periods` takes the chunks' bucket from.
pub fn names_chunk_bucket(key: &str) -> bool {
    let last = key.rsplit('.').next().unwrap_or(key);
    let is_of_store =
        key.contains("storage") && !key.contains("ruler") && STORES.iter().any(|(.., own)| *own == last);
    is_of_store || key.ends_with("bucketNames.chunks")
}

/// Loki writes and reads days in this form, but also takes them without the zeros.
fn normalize_day(text: &str) -> Option<String> {
    let numbers: Option<Vec<u32>> = text.split('-').map(|part| part.parse().ok()).collect();
    let [year, month, day] = numbers?[..] else { return None };
    Some(format!("{year:04}-{month:02}-{day:02}"))
}

impl Reader<'_> {
    fn read_period(self, period: &Value, node: Option<NodeId>) -> Option<SchemaPeriod> {
        let text = |pointer: &str, default: &str| {
            period.pointer(pointer).and_then(Value::as_str).unwrap_or(default).to_owned()
        };
        let object_store =
            Some(text("/object_store", "")).filter(|name| name != "aws").unwrap_or_else(|| "s3".to_owned());
        let bucket = match node.and_then(|node| self.named_store(node)) {
            Some((_, store)) => {
                STORES.iter().find_map(|(.., key)| self.store_setting(store, key).ok()?).map(|it| it.value)
            }
            None => self.find_bucket(&object_store),
        };
        let layout = PeriodLayout {
            store: text("/store", ""),
            object_store,
            schema: text("/schema", ""),
            index_prefix: text("/index/prefix", ""),
            index_path: text("/index/path_prefix", "index/"),
            index_period: duration::parse(&text("/index/period", "24h")).ok(),
        };
        Some(SchemaPeriod { from: normalize_day(&text("/from", ""))?, layout, bucket })
    }

    fn find_bucket(self, kind: &str) -> Option<String> {
        let (_, section, key) = STORES.into_iter().find(|(name, ..)| *name == kind)?;
        let uses_thanos =
            self.has_thanos_setting() || self.switch("loki.storage.use_thanos_objstore", false).ok()?.value;
        let keys = if uses_thanos {
            let key = if key == "container_name" { key } else { "bucket_name" };
            ["storage_config", "common.storage"].map(|parent| format!("{parent}.object_store.{kind}.{key}"))
        } else {
            [format!("storage_config.{section}.{key}"), format!("common.storage.{kind}.{key}")]
        };
        for key in keys {
            if let Some(Located { value, .. }) = self.setting(&key).ok()?.filter(|it| !it.value.is_empty()) {
                return Some(value);
            }
        }

        let is_from_chart = self.deployer != Deployer::Other
            && self.file.own_config.is_none()
            && !self.switch("minio.enabled", false).ok()?.value
            && self.text("loki.storage.type", "s3").ok()?.value == kind;
        let name = self.text("loki.storage.bucketNames.chunks", "").ok()?.value;
        (is_from_chart && !name.is_empty()).then(|| name.to_owned())
    }
}
