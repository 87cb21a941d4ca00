//! Reads the facts from rendered manifests. It shares no code with Ringside, so that it can't share a mistake.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

pub(super) type Facts = BTreeMap<&'static str, String>;

/// Fails if there is no ingester, or if Kubernetes or Loki would refuse what was rendered.
pub(super) fn read(manifests: &str, has_operator: bool) -> Result<Facts, String> {
    let objects = parse_objects(manifests)?;
    let workloads: Vec<_> = objects.iter().filter_map(Workload::with_ingesters).collect();
    let workload = workloads.first().ok_or("there is no ingester")?;
    if workloads.iter().any(|other| other.mode() != workload.mode()) {
        return Err("there are ingesters of two modes".into());
    }
    workload.validate()?;

    let config = workload.config(&objects)?;
    let periods = list(&config["schema_config"]["configs"]);
    let period = periods.last().ok_or("there is no schema")?;
    let setting = |flag: &str, keys: &[&str], default: &str| {
        workload.flag(flag).or_else(|| look_up(&config, keys, default))
    };

    let zones = if workloads.len() > 1 { workloads.len() } else { 0 };
    let update = match workload.spec["updateStrategy"]["type"].as_str() {
        Some("OnDelete") if has_operator && zones > 0 => "operator",
        Some("OnDelete") => "manual",
        _ => "rolling",
    };

    let wal = || {
        if setting("ingester.wal-enabled", &["ingester.wal.enabled"], "true")? == "false" {
            return Some("off");
        }
        let prefix = look_up(&config, &["common.path_prefix"], "").unwrap_or_default();
        let directory = setting("ingester.wal-dir", &["ingester.wal.dir"], &format!("{prefix}/wal"))?;
        Some(if workload.is_persistent(&directory) { "persistent" } else { "ephemeral" })
    };

    let chunks = || {
        let keys = ["storage_config.filesystem.directory", "common.storage.filesystem.chunks_directory"];
        if period["object_store"].as_str()? != "filesystem" {
            // A restart also deletes the chunks of an earlier period.
            let uses_folder = periods.iter().any(|period| period["object_store"] == "filesystem");
            let folder = look_up(&config, &keys, "").unwrap_or_default();
            let is_in_pod = uses_folder && !folder.is_empty() && !workload.is_persistent(&folder);
            return Some(if is_in_pod { "ephemeral" } else { "object-store" });
        }
        Some(if workload.is_persistent(&look_up(&config, &keys, "")?) { "volume" } else { "ephemeral" })
    };

    let factor_keys = ["ingester.lifecycler.ring.replication_factor", "common.replication_factor"];
    // The distributors decide how many copies a line gets.
    let containers =
        objects.iter().flat_map(|object| list(&object["spec"]["template"]["spec"]["containers"]));
    let mut commands = containers.map(|container| list(&container["args"]));
    let factor = match commands.find(|arguments| arguments.iter().any(|it| it == "-target=distributor")) {
        Some(arguments) => {
            let mut flags = arguments.iter().rev().filter_map(Value::as_str);
            let flag = flags.find_map(|it| it.strip_prefix("-distributor.replication-factor="));
            flag.map(str::to_owned).or_else(|| look_up(&config, &factor_keys, "3"))
        }
        None => setting("distributor.replication-factor", &factor_keys, "3"),
    };
    let timeout_keys = ["ingester.lifecycler.ring.heartbeat_timeout", "common.ring.heartbeat_timeout"];
    let flush_keys = ["ingester.wal.flush_on_shutdown"];
    let limit_keys = ["limits_config.max_global_streams_per_user"];
    let grace_seconds = workload.pod["terminationGracePeriodSeconds"].as_u64().unwrap_or(30);

    let takes_pushes = |object: &&Value| {
        let name = object["metadata"]["name"].as_str().unwrap_or_default();
        let suffix = match workload.mode() {
            Some("distributed") => "-distributor",
            Some("simple-scalable") => "-write",
            _ => "loki",
        };
        object["kind"] == "Service" && name.ends_with(suffix)
    };
    let service = objects.iter().find(takes_pushes);

    let facts = [
        ("unready_pods", service.map(|it| (it["spec"]["publishNotReadyAddresses"] == true).to_string())),
        ("mode", workload.mode().map(String::from)),
        ("ingesters", Some(workloads.iter().map(Workload::replicas).sum::<u64>().to_string())),
        ("zones", Some(zones.to_string())),
        ("replication_factor", factor),
        ("wal", wal().map(String::from)),
        ("chunks", chunks().map(String::from)),
        ("flush_on_shutdown", setting("ingester.flush-on-shutdown", &flush_keys, "false")),
        ("update", Some(update.into())),
        ("grace_seconds", Some(grace_seconds.to_string())),
        ("claims", Some(workload.claim_policy().into())),
        ("heartbeat_timeout", setting("ring.heartbeat-timeout", &timeout_keys, "1m").as_deref().map(seconds)),
        ("stream_limit", setting("ingester.max-global-streams-per-user", &limit_keys, "5000")),
    ];
    Ok(facts.into_iter().filter_map(|(name, value)| Some((name, value?))).collect())
}

fn parse_objects(manifests: &str) -> Result<Vec<Value>, String> {
    let kinds = ["kind: StatefulSet", "kind: ConfigMap", "kind: Secret", "kind: Service"];
    let is_needed = |document: &&str| {
        document.contains("-target=distributor") || document.lines().any(|line| kinds.contains(&line))
    };
    manifests.split("\n---\n").filter(is_needed).map(parse).collect()
}

fn parse(yaml: &str) -> Result<Value, String> {
    // Some charts repeat a label, which Helm tolerates.
    let options = serde_saphyr::options! { duplicate_keys: serde_saphyr::DuplicateKeyPolicy::LastWins };
    serde_saphyr::from_str_with_options(yaml, options).map_err(|error| error.to_string())
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The first of `keys` that is set. There is no answer for a `null` that reaches Loki: whether that means zero
/// or the default is up to Loki's parser, which Helm can't referee.
fn look_up(config: &Value, keys: &[&str], default: &str) -> Option<String> {
    let find = |key: &&str| {
        key.split('.')
            .try_fold(config, |value, name| if value.is_null() { Some(value) } else { value.get(name) })
    };
    match keys.iter().find_map(find) {
        None => Some(default.into()),
        Some(Value::Null) => None,
        Some(Value::String(text)) => Some(text.clone()),
        // Helm may write a million as 1e+06.
        Some(Value::Number(number)) => Some(number.as_f64().unwrap().to_string()),
        Some(other) => Some(other.to_string()),
    }
}

fn seconds(duration: &str) -> String {
    let parts = duration.split_inclusive(['h', 'm', 's']).map(|part| {
        let (count, unit) = part.split_at(part.len() - 1);
        let unit_seconds = match unit {
            "h" => 3600,
            "m" => 60,
            _ => 1,
        };
        count.parse::<u64>().unwrap() * unit_seconds
    });
    parts.sum::<u64>().to_string()
}

struct Workload<'a> {
    spec: &'a Value,
    pod: &'a Value,
    container: &'a Value,
}

impl<'a> Workload<'a> {
    fn with_ingesters(object: &'a Value) -> Option<Self> {
        let spec = &object["spec"];
        let pod = &spec["template"]["spec"];
        let mut candidates = list(&pod["containers"]).iter().map(|container| Self { spec, pod, container });
        candidates.find(|workload| workload.mode().is_some() && workload.replicas() > 0)
    }

    fn replicas(&self) -> u64 {
        self.spec["replicas"].as_u64().unwrap_or(1)
    }

    fn flag(&self, name: &str) -> Option<String> {
        list(&self.container["args"]).iter().rev().find_map(|argument| {
            let argument = argument.as_str()?.trim_start_matches('-');
            let (key, value) = argument.split_once('=').unwrap_or((argument, "true"));
            (key == name).then(|| value.into())
        })
    }

    fn mode(&self) -> Option<&'static str> {
        // Caches and sidecars also have no target.
        self.flag("config.file")?;
        match self.flag("target").as_deref().unwrap_or("all").split(',').next()? {
            "all" => Some("single-binary"),
            "write" => Some("simple-scalable"),
            "ingester" => Some("distributed"),
            _ => None,
        }
    }

    fn validate(&self) -> Result<(), &'static str> {
        let mut paths = BTreeSet::new();
        for mount in list(&self.container["volumeMounts"]) {
            if !paths.insert(mount_path(mount)) {
                return Err("a mountPath is repeated");
            }
            if !self.has_claim_template(mount) && self.volume(mount).is_none() {
                return Err("a mount has no volume");
            }
        }

        let mut names = BTreeSet::new();
        for volume in list(&self.pod["volumes"]) {
            let source_count = volume.as_object().unwrap().values().filter(|value| value.is_object()).count();
            if !names.insert(volume["name"].as_str()) || source_count > 1 {
                return Err("a volume is repeated or has two sources");
            }
        }

        let strategy = &self.spec["updateStrategy"];
        if strategy["type"] == "OnDelete" && !strategy["rollingUpdate"].is_null() {
            return Err("OnDelete doesn't allow rollingUpdate");
        }
        Ok(())
    }

    fn mount_under(&self, path: &str) -> Option<&Value> {
        list(&self.container["volumeMounts"])
            .iter()
            .filter(|mount| Path::new(path).starts_with(mount_path(mount)))
            .max_by_key(|mount| mount_path(mount).components().count())
    }

    fn volume(&self, mount: &Value) -> Option<&Value> {
        list(&self.pod["volumes"]).iter().find(|volume| volume["name"] == mount["name"])
    }

    fn has_claim_template(&self, mount: &Value) -> bool {
        list(&self.spec["volumeClaimTemplates"])
            .iter()
            .any(|claim| claim["metadata"]["name"] == mount["name"])
    }

    fn is_persistent(&self, directory: &str) -> bool {
        let Some(mount) = self.mount_under(directory) else { return false };
        let has_source = |source: &str| self.volume(mount).is_some_and(|volume| volume[source].is_object());
        self.has_claim_template(mount)
            || ["persistentVolumeClaim", "hostPath", "nfs"].into_iter().any(has_source)
    }

    fn claim_policy(&self) -> &'static str {
        let policy = &self.spec["persistentVolumeClaimRetentionPolicy"];
        match (policy["whenDeleted"] == "Delete", policy["whenScaled"] == "Delete") {
            _ if list(&self.spec["volumeClaimTemplates"]).is_empty() => "kept",
            (true, true) => "deleted",
            (true, false) => "deleted-with-set",
            (false, true) => "deleted-when-scaled",
            (false, false) => "kept",
        }
    }

    fn config(&self, objects: &[Value]) -> Result<Value, String> {
        let path = self.flag("config.file").unwrap();
        let volume = self.volume(self.mount_under(&path).unwrap()).unwrap();
        let (kind, name) = match volume.get("secret") {
            Some(secret) => ("Secret", &secret["secretName"]),
            None => ("ConfigMap", &volume["configMap"]["name"]),
        };

        let object =
            objects.iter().find(|object| object["kind"] == kind && object["metadata"]["name"] == *name);
        let text = object.unwrap()["data"][path.rsplit('/').next().unwrap()].as_str().unwrap();
        let bytes = if kind == "Secret" { STANDARD.decode(text).unwrap() } else { text.into() };
        parse(str::from_utf8(&bytes).unwrap())
    }
}

fn mount_path(mount: &Value) -> &Path {
    Path::new(mount["mountPath"].as_str().unwrap())
}
