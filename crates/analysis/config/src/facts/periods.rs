//! Reads where Loki looks for stored logs: the periods of its schema, each with its bucket.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::base::go::duration;
use serde_json::Value;

use super::find_likeliest_deployer;
use super::lookup::{Deployer, Located, Reader};
use super::process::read_with;
use crate::source::file::ConfigFile;
use crate::source::startup::Startup;
use crate::syntax::yaml::NodeId;

pub(super) const FILESYSTEM: &str = "filesystem";
pub(crate) const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// The names under which Loki takes the bucket of one kind of store.
struct Store {
    kind: &'static str,
    /// Its section in `storage_config`.
    section: &'static str,
    key: &'static str,
    flag: &'static str,
}

const STORES: [Store; 7] = [
    Store { kind: "s3", section: "aws", key: "bucketnames", flag: "s3.buckets" },
    Store { kind: "gcs", section: "gcs", key: "bucket_name", flag: "gcs.bucketname" },
    Store { kind: "azure", section: "azure", key: "container_name", flag: "azure.container-name" },
    Store { kind: "swift", section: "swift", key: "container_name", flag: "swift.container-name" },
    Store { kind: "alibabacloud", section: "alibabacloud", key: "bucket", flag: "oss.bucketname" },
    Store { kind: "cos", section: "cos", key: "bucketnames", flag: "cos.buckets" },
    Store { kind: "bos", section: "bos", key: "bucket_name", flag: "bos.bucket-name" },
];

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

impl SchemaPeriod {
    pub fn is_on_disk(&self) -> bool {
        self.layout.object_store == FILESYSTEM
    }
}

/// The periods of Helm values or of Loki's configuration, oldest first. `None` if a part of one is unknown.
pub fn read_periods(text: &str) -> Option<Vec<SchemaPeriod>> {
    let file = ConfigFile::parse(text).ok()?;
    let (deployer, mode) = find_likeliest_deployer(&file);
    let variables = read_with(&file, deployer, mode, |reader| reader.read_variables());
    read_periods_with(text, &Startup::default(), &variables)
}

/// The same for a Loki that gets these flags and variables.
pub(crate) fn read_periods_with(
    text: &str,
    startup: &Startup,
    variables: &BTreeMap<String, String>,
) -> Option<Vec<SchemaPeriod>> {
    let text = expand_names(text, variables);
    let file = ConfigFile::read(&text, startup).ok()?;
    let (deployer, mode) = find_likeliest_deployer(&file);
    read_with(&file, deployer, mode, |reader| {
        let nodes = reader.schema_periods().ok()?;
        let periods = reader.whole_periods()?.into_iter().enumerate();
        periods.map(|(index, period)| reader.read_period(&period, nodes.get(index).copied())).collect()
    })
}

/// Replaces `${NAME}` and `${NAME:-default}` as Loki does, if the value could be a bucket, a prefix, a date or a duration.
/// Other values might break the YAML, and no period needs them.
pub(super) fn expand_names(text: &str, variables: &BTreeMap<String, String>) -> String {
    const MAX_NAME_LEN: usize = 255;

    let is_name = |value: &&String| {
        (1..=MAX_NAME_LEN).contains(&value.len())
            && value.chars().all(|c| c.is_ascii_alphanumeric() || "._-/".contains(c))
    };
    let mut parts = text.split("${");
    let mut expanded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let replacement = part.split_once('}').and_then(|(reference, rest)| {
            Some((variables.get(reference.split(':').next()?).filter(is_name)?, rest))
        });
        match replacement {
            Some((value, rest)) => expanded.extend([value, rest]),
            None => expanded.extend(["${", part]),
        }
    }
    expanded
}

/// Whether a key of the values or of the configuration is one that `read_periods` takes the chunks' bucket from.
pub fn names_chunk_bucket(key: &str) -> bool {
    let last = key.rsplit('.').next().unwrap_or(key);
    let is_of_store = key.contains("storage")
        && !key.contains("ruler")
        && (last == "s3" || STORES.iter().any(|store| store.key == last));
    is_of_store || key.ends_with("bucketNames.chunks")
}

/// Loki writes and reads days in this form, but also takes them without the zeros.
pub(crate) fn normalize_day(text: &str) -> Option<String> {
    let numbers: Option<Vec<u32>> = text.split('-').map(|part| part.parse().ok()).collect();
    let [year, month, day] = numbers?[..] else { return None };
    Some(format!("{year:04}-{month:02}-{day:02}"))
}

/// The periods of an index and of retention are Prometheus's durations, which also have years, weeks and days.
pub(crate) fn parse_model_duration(text: &str) -> Option<Duration> {
    let (mut total, mut rest) = (Duration::ZERO, text);
    for (unit, days) in [('y', 365), ('w', 7), ('d', 1)] {
        if let Some((count, smaller_units)) = rest.split_once(unit) {
            total = total.checked_add(DAY.checked_mul(count.parse().ok()?)?.checked_mul(days)?)?;
            rest = smaller_units;
        }
    }
    if rest.is_empty() && !text.is_empty() {
        Some(total)
    } else {
        total.checked_add(duration::parse(rest).ok()?)
    }
}

impl Reader<'_> {
    /// The variables of the ingesters' pods whose values are written in the Helm values.
    fn read_variables(self) -> BTreeMap<String, String> {
        self.read_variables_of(&self.pod_key(""))
    }

    /// The same for the pods whose keys begin with `pods`.
    pub(super) fn read_variables_of(self, pods: &str) -> BTreeMap<String, String> {
        let items = self.list_for(pods, "extraEnv").unwrap_or_default().into_iter();
        let read = |item, key| Some(self.file.tree.node_at(item, key)?.literal()?.to_owned());
        items.filter_map(|item| read(item, "name").zip(read(item, "value"))).collect()
    }

    fn read_period(self, period: &Value, node: Option<NodeId>) -> Option<SchemaPeriod> {
        let text = |pointer: &str, default: &str| {
            period.pointer(pointer).and_then(Value::as_str).unwrap_or(default).to_owned()
        };
        let object_store =
            Some(text("/object_store", "")).filter(|name| name != "aws").unwrap_or_else(|| "s3".to_owned());
        let bucket = match node.and_then(|node| self.named_store(node)) {
            Some((_, store)) => {
                let name = STORES.iter().find_map(|it| self.store_setting(store, it.key).ok()?);
                name.map(|it| it.value)
                    .or_else(|| find_bucket_in_url(&self.store_setting(store, "s3").ok()??.value))
            }
            None => self.find_bucket(&object_store),
        };
        let layout = PeriodLayout {
            store: text("/store", ""),
            object_store,
            schema: text("/schema", ""),
            index_prefix: text("/index/prefix", ""),
            index_path: text("/index/path_prefix", "index/"),
            index_period: parse_model_duration(&text("/index/period", "24h")),
        };
        Some(SchemaPeriod { from: normalize_day(&text("/from", ""))?, layout, bucket })
    }

    fn find_bucket(self, kind: &str) -> Option<String> {
        let Store { section, key, flag, .. } = STORES.into_iter().find(|store| store.kind == kind)?;
        let uses_thanos =
            self.has_thanos_setting() || self.switch("loki.storage.use_thanos_objstore", false).ok()?.value;
        let (flag, keys) = if uses_thanos {
            let key = if key == "container_name" { key } else { "bucket_name" };
            let keys = ["storage_config", "common.storage"]
                .map(|parent| format!("{parent}.object_store.{kind}.{key}"));
            (format!("object-store.{kind}.{}", key.replace('_', "-")), keys)
        } else {
            (
                flag.to_owned(),
                [format!("storage_config.{section}.{key}"), format!("common.storage.{kind}.{key}")],
            )
        };
        // A flag overrides its key, and a store's own section overrides `common`.
        for (flag, key) in [flag.clone(), format!("common.storage.{flag}")].into_iter().zip(keys) {
            let given = match self.flag(&flag).ok()? {
                None => self.setting(&key).ok()?,
                given => given,
            };
            if let Some(Located { value, .. }) = given.filter(|it| !it.value.is_empty()) {
                return Some(value);
            }
        }

        let is_from_chart = self.deployer != Deployer::Other
            && self.file.own_config.is_none()
            && !self.switch("minio.enabled", false).ok()?.value
            && self.text("loki.storage.type", "s3").ok()?.value == kind;
        let name = self.text("loki.storage.bucketNames.chunks", "").ok()?.value;
        if is_from_chart && !name.is_empty() {
            return Some(name.to_owned());
        }

        // The path of an S3 URL only counts if nothing else names a bucket.
        let mut urls = ["storage_config.aws.s3", "common.storage.s3.s3"].into_iter();
        let url = urls.find_map(|key| self.setting(key).ok()?).filter(|_| kind == "s3" && !uses_thanos)?;
        find_bucket_in_url(&url.value)
    }
}

/// For example, `logs` in `s3://key:secret@eu-west-1/logs`.
fn find_bucket_in_url(url: &str) -> Option<String> {
    let (_, address) = url.split_once("://")?;
    let (_, bucket) = address.rsplit('@').next()?.split_once('/')?;
    (!bucket.is_empty()).then(|| bucket.to_owned())
}
