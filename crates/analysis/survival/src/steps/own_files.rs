//! Fits the edits of a step to the reader's files, applies them, and reads the result. A step is only offered if that
//! is the cluster which it promises.

use ringside_change::release::{Mode, Release};
use ringside_change::route::step::RouteStep;
use ringside_cluster::facts::{
    ChunkStore, ClusterFacts, Fact, InstallMethod, Named, Outline, Reason, Storage, Update,
};
use ringside_cluster::shape::path::PathPod;
use ringside_config::outline::{loki_version, read_with_warnings};
use ringside_config::{ConfigFinding, strategy_key};
use serde_json::Value;

use super::edits::{ValueEdit, parse};
use super::keys::{FACTOR_KEY, GATEWAY_BUDGET_KEY, auto_delete_key, moves_onto_claim};
use super::obstacle::Mismatch;
use super::storage::{THANOS_SWITCH, aws_values, keep_old_clients, leaves_disk, names_bucket, new_period};

const OVERRIDES: &str = "loki.structuredConfig";
/// The chart's values that fill a section of Loki's configuration.
const SECTIONS: [(&str, &str); 4] = [
    ("loki.commonConfig.", "common."),
    ("loki.ingester.", "ingester."),
    ("loki.schemaConfig.", "schema_config."),
    ("loki.storage_config.", "storage_config."),
];
/// Each wins over `FACTOR_KEY`.
const OWN_FACTOR_KEYS: [&str; 2] = [
    "loki.ingester.lifecycler.ring.replication_factor",
    "loki.structuredConfig.ingester.lifecycler.ring.replication_factor",
];

/// The reader's files, after the steps so far.
#[derive(Debug, Clone)]
pub struct OwnFiles {
    pub outline: Outline,
    pub facts: ClusterFacts,
    warnings: Vec<ConfigFinding>,
    /// The rules that warned before the first step.
    earlier_rules: Vec<&'static str>,
}

/// What files for this release have to say.
fn promises(release: Release) -> Vec<(&'static str, String)> {
    let shape = release.shape;
    let chunks = if release.has_bucket_period { ChunkStore::ObjectStore } else { shape.chunks() };
    let mut settings = vec![
        ("replication_factor", shape.replication_factor.to_string()),
        ("heartbeat_timeout", shape.heartbeat_timeout_secs.to_string()),
        ("storage", Storage::of_chunks(chunks).name().to_owned()),
        ("zones", shape.aware_zones().to_string()),
        ("mode", shape.mode().name().to_owned()),
        ("platform", shape.platform.name().to_owned()),
    ];
    if release.migration.is_none() {
        settings.push(("ingesters", shape.ingesters.to_string()));
    }
    if shape.has_wal {
        settings.push(("volumes", shape.has_volumes().name().to_owned()));
        settings.push(("flush_on_shutdown", shape.flushes_on_shutdown.name().to_owned()));
    }
    settings
}

pub(crate) fn changes_files(step: &RouteStep) -> bool {
    promises(step.before) != promises(step.after)
}

/// These only count in the step that changes them, because a preparation or the number of pods can change them too.
fn further_promises(release: Release) -> Vec<(&'static str, String)> {
    let shape = release.shape;
    let mut settings = vec![
        ("unready_pods", shape.lists_unready_pods.name().to_owned()),
        ("disruption_budget", shape.budget().name().to_owned()),
        ("gateway", shape.gateway_pods.unwrap_or_default().to_string()),
    ];
    settings.extend(
        PathPod::ALL.map(|kind| (kind.setting, shape.count_of(kind).unwrap_or_default().to_string())),
    );
    if shape.assumed_chart().strategy_key(shape.mode()).is_some() {
        let update = match (release.is_manual, release.has_operator()) {
            (true, _) => Update::OneAtATime,
            (false, true) => Update::Operator,
            (false, false) => Update::Rolling,
        };
        settings.push(("how", update.name().to_owned()));
    }
    settings
}

/// Each scalar with its path. Lists are left out.
fn list_scalars<'a>(value: &'a Value, path: &str, scalars: &mut Vec<(String, &'a str)>) {
    for (key, value) in value.as_object().into_iter().flatten() {
        let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
        match value.as_str() {
            _ if !key.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') => {}
            Some(text) => scalars.push((path, text)),
            None => list_scalars(value, &path, scalars),
        }
    }
}

pub fn is_within(folder: &str, parent: &str) -> bool {
    folder
        .strip_prefix(parent.trim_end_matches('/'))
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl OwnFiles {
    /// `None` unless the outline describes this release. The reader may have changed a fact by hand.
    pub fn open(outline: &Outline, release: Release) -> Option<Self> {
        let (facts, warnings) = read_with_warnings(outline)?;
        let earlier_rules = warnings.iter().map(|warning| warning.rule).collect();
        let files = Self { outline: outline.clone(), facts, warnings, earlier_rules };

        let has_chart = release.shape.chart.is_none_or(|chart| files.allows("chart", chart.name()));
        (has_chart && promises(release).iter().all(|(name, value)| files.allows(name, value)))
            .then_some(files)
    }

    pub(crate) fn into_new_warnings(mut self) -> Vec<ConfigFinding> {
        self.warnings.retain(|warning| !self.earlier_rules.contains(&warning.rule));
        self.warnings.dedup_by_key(|warning| warning.rule);
        self.warnings
    }

    /// The chart rounds the number of ingesters up, so that all zones have the same size.
    fn read(&self, name: &str) -> Fact<String> {
        match (name, self.facts.zones.known()) {
            ("ingesters", Some(zones @ 2..)) => {
                self.facts.ingesters.map(&|count| count.next_multiple_of(zones).to_string())
            }
            _ => self.facts.get(name),
        }
    }

    fn allows(&self, name: &str, value: &str) -> bool {
        let fact = self.read(name);
        let is_open = fact.candidates().is_empty() || fact.reason() == Some(&Reason::Autoscaler);
        is_open || fact.candidates().iter().any(|candidate| candidate == value)
    }

    pub fn apply(&mut self, edits: &[ValueEdit]) -> Result<(), Mismatch> {
        if edits.is_empty() {
            return Ok(());
        }
        for edit in edits {
            edit.apply(&mut self.outline.document).ok_or(Mismatch::Unreadable)?;
        }
        self.read_again()
    }

    pub fn read_again(&mut self) -> Result<(), Mismatch> {
        let earlier_rule = self.facts.stopped_by.take().map(|finding| finding.rule);
        (self.facts, self.warnings) = read_with_warnings(&self.outline).ok_or(Mismatch::Unreadable)?;
        match &self.facts.stopped_by {
            Some(finding) if earlier_rule.as_ref() != Some(&finding.rule) => {
                if self.outline.open_without_version.is_empty() {
                    Err(Mismatch::Refused(finding.rule.clone()))
                } else {
                    Err(Mismatch::NeedsVersion)
                }
            }
            _ => Ok(()),
        }
    }

    pub fn expect(&self, name: &'static str, promised: &str) -> Result<(), Mismatch> {
        let fact = self.read(name);
        if fact.candidates() == [promised] {
            return Ok(());
        }
        // A key that only newer charts have makes the edited files look like those of such a chart.
        let was_open = self.outline.open_without_version.iter().any(|open| open == name);
        if was_open || fact.reason() == Some(&Reason::Chart) {
            return Err(Mismatch::NeedsVersion);
        }
        Err(Mismatch::Setting { name, promised: promised.to_owned(), doubt: fact.reason().cloned() })
    }

    /// What the step changes has to be certain. What it keeps may stay as open as it was.
    pub fn verify(&self, &RouteStep { before, after, .. }: &RouteStep) -> Result<(), Mismatch> {
        let kept = [promises(before), further_promises(before)].concat();
        let gains_peers = before.shape.ingesters == 1 && after.shape.ingesters > 1;
        for setting @ (name, value) in &promises(after) {
            // Copies are the point of further pods, so an assumed factor won't do.
            let is_deciding = gains_peers && *name == "replication_factor";
            if is_deciding || !kept.contains(setting) || !self.allows(name, value) {
                self.expect(name, value)?;
            }
        }
        for (name, value) in further_promises(after).iter().filter(|setting| !kept.contains(setting)) {
            self.expect(name, value)?;
        }
        Ok(())
    }

    /// The texts of Loki's own settings and of the chart's values for them, each with its path.
    pub(crate) fn scalars(&self) -> Vec<(String, &str)> {
        let mut scalars = Vec::new();
        list_scalars(&self.outline.document, "", &mut scalars);
        if self.outline.chart().is_some() {
            scalars.retain(|(path, _)| path.starts_with("loki.") || path.starts_with("config."));
        }
        scalars
    }

    fn is_retired(&self) -> bool {
        self.facts.files.charts.iter().all(|chart| chart.is_retired)
    }

    /// Whether the chart's own template, which passes its values on, isn't used.
    fn has_own_config(&self) -> bool {
        !self.is_retired() && self.outline.has("loki.config")
    }

    /// The key that decides, in place of the chart's usual one.
    fn deciding_key(&self, key: &str) -> String {
        // The chart `loki` was the subchart of `loki-stack`.
        if self.facts.files.charts.iter().any(|chart| chart.name == "loki 2") {
            return key.strip_prefix("loki.").unwrap_or(key).to_owned();
        }
        let in_overrides = |(usual, section): (&str, &str)| {
            Some(format!("{OVERRIDES}.{section}{}", key.strip_prefix(usual)?))
        };
        match SECTIONS.into_iter().find_map(in_overrides) {
            Some(other) if self.outline.has(&other) || self.has_own_config() => other,
            _ => key.to_owned(),
        }
    }

    /// Takes the edits for a release with the chart's defaults.
    pub fn fit(&self, edits: Vec<ValueEdit>, day: &str) -> Vec<ValueEdit> {
        let mut fitted = Vec::new();
        for edit in edits {
            match edit {
                ValueEdit::Set { key, value } => fitted.extend(self.fit_value(&key, &value)),
                ValueEdit::Append { ref list, .. } | ValueEdit::SetInEach { ref list, .. }
                    if list.ends_with(".configs") =>
                {
                    fitted.extend(self.fit_periods(&edit, self.deciding_key(list), day));
                }
                ValueEdit::Append { list, item } if self.items(&list).is_empty() => {
                    fitted.push(ValueEdit::set(list, format!("\n{item}")));
                }
                edit => fitted.push(edit),
            }
        }
        fitted.retain(|edit| match edit {
            ValueEdit::Set { key, value } => {
                self.outline.get(key).is_none_or(|own| Some(own) != parse(value).as_ref())
            }
            _ => true,
        });
        fitted
    }

    /// The community's chart renamed the key for the ingesters' update strategy in two stages.
    fn own_strategy_key(&self, key: &str) -> Option<String> {
        let field = key.strip_prefix("ingester.strategy.")?;
        let [chart] = self.facts.files.charts[..] else { return None };
        let (section, _) = strategy_key(chart.version, "ingester", self.facts.zones.known()? > 1);
        Some(format!("{}.{field}", section?))
    }

    /// Kubernetes refuses an autoscaler whose maximum is below its minimum.
    fn set_minimum(&self, component: &str, count: &str) -> Vec<ValueEdit> {
        const CHARTS_MAX: u64 = 3;

        let [min_key, max_key] = ["min", "max"].map(|end| format!("{component}.autoscaling.{end}Replicas"));
        let max = self.outline.get(&max_key).map_or(Some(CHARTS_MAX), Value::as_u64);
        let is_too_low = max.zip(count.parse().ok()).is_some_and(|(max, count): (_, u64)| max < count);
        let keys = [min_key].into_iter().chain(is_too_low.then_some(max_key));
        keys.map(|key| ValueEdit::set(key, count)).collect()
    }

    fn fit_value(&self, key: &str, value: &str) -> Vec<ValueEdit> {
        // A volume's size and class are the reader's, and can't change once it exists.
        let is_size = key.ends_with("persistence.size") || key.ends_with("persistence.claims");
        if is_size && (self.facts.files.has_chart_volume || self.outline.has(key)) {
            return Vec::new();
        }
        if key.starts_with("loki.storage.") && self.has_own_common_storage() {
            return Vec::new();
        }
        if key.ends_with(THANOS_SWITCH) && !self.may_have_thanos_switch() {
            return Vec::new();
        }
        if let Some(component) = key.strip_suffix(".replicas")
            && component != self.facts.mode.assumed().map_or("", Mode::component)
            && self.outline.autoscales(component)
        {
            return self.set_minimum(component, value);
        }
        // Kubernetes refuses a budget with both fields.
        if key == GATEWAY_BUDGET_KEY
            && (self.outline.has(key) || self.outline.has("gateway.podDisruptionBudget.minAvailable"))
        {
            return Vec::new();
        }
        if let Some(key) = self.own_strategy_key(key) {
            return vec![ValueEdit::set(key, value)];
        }

        let mut keys = vec![self.deciding_key(key)];
        if key == FACTOR_KEY {
            keys.extend(OWN_FACTOR_KEYS.into_iter().filter(|key| self.outline.has(key)).map(String::from));
        }
        keys.into_iter().map(|key| ValueEdit::set(key, value)).collect()
    }

    /// Helm replaces a list, so the whole list is printed where it is known.
    pub(crate) fn fit_periods(&self, edit: &ValueEdit, list: String, day: &str) -> Vec<ValueEdit> {
        let mut periods = self.facts.files.schema_periods.clone();
        let mut edits = Vec::new();
        match edit.clone() {
            ValueEdit::Append { item, .. } if periods.is_empty() => {
                return vec![ValueEdit::Append { list, item }];
            }
            ValueEdit::SetInEach { key, value, .. } if periods.is_empty() => {
                return vec![ValueEdit::SetInEach { list, key, value }];
            }
            ValueEdit::SetInEach { key, value, .. } => {
                for period in periods.iter_mut().filter(|period| period["object_store"] == "filesystem") {
                    period[key] = value.into();
                }
            }
            _ => {
                let mut period = new_period(periods.last(), day);
                if period["store"] != "tsdb"
                    && let Some(schema) = self.tsdb_schema()
                    && let Some(folders) = self.tsdb_folders()
                {
                    period = new_period(None, day);
                    period["schema"] = schema.into();
                    edits = folders;
                }
                periods.push(period);
            }
        }

        edits.push(ValueEdit::set_list(list, &periods));
        if self.outline.get("loki.useTestSchema") == Some(&Value::Bool(true)) {
            edits.push(ValueEdit::set("loki.useTestSchema", false));
        }
        edits
    }

    /// `None` before Loki 2.8, in which TSDB became stable.
    fn tsdb_schema(&self) -> Option<&'static str> {
        match loki_version(&self.outline) {
            Some(version) if version < (2, 8) => None,
            Some((2, _)) => Some("v12"),
            _ => Some("v13"),
        }
    }

    /// The edits that a first TSDB period needs. `None` if there is no folder for its index that is kept.
    fn tsdb_folders(&self) -> Option<Vec<ValueEdit>> {
        let section = match self.outline.launcher() {
            Some(_) => "storage_config.tsdb_shipper".to_owned(),
            None if self.has_own_config() => format!("{OVERRIDES}.storage_config.tsdb_shipper"),
            // The chart sets a `path_prefix`, from which Loki derives the folders.
            None => return Some(Vec::new()),
        };
        let is_kept = |folder: &&str| match self.outline.launcher() {
            Some(launcher) if launcher.platform == InstallMethod::Process => true,
            Some(launcher) => launcher.mounts.iter().any(|mount| is_within(folder, mount)),
            None => is_within(folder, "/var/loki"),
        };
        if self.outline.get("common.path_prefix").and_then(Value::as_str).is_some_and(|it| is_kept(&it)) {
            return Some(Vec::new());
        }

        let neighbours = [&self.facts.files.chunk_folder, &self.facts.files.wal_folder].into_iter().flatten();
        let parent = neighbours.filter_map(|folder| Some(folder.rsplit_once('/')?.0)).find(is_kept)?;
        Some(vec![
            ValueEdit::set(
                format!("{section}.active_index_directory"),
                format!("{parent}/tsdb-shipper-active"),
            ),
            ValueEdit::set(format!("{section}.cache_location"), format!("{parent}/tsdb-shipper-cache")),
        ])
    }

    pub(crate) fn may_have_thanos_switch(&self) -> bool {
        loki_version(&self.outline).is_none_or(|version| version >= (3, 3))
    }

    fn items(&self, list: &str) -> &[Value] {
        self.outline.get(list).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    /// The edits for what only these files have, and the step can't keep.
    pub(crate) fn further_edits(&self, step: &RouteStep) -> Vec<ValueEdit> {
        let [before, after] = [step.before.shape, step.after.shape];
        let gains_volume = !before.has_volumes() && after.has_volumes();
        let moves_chunks = before.chunks() == ChunkStore::Ephemeral && after.chunks() == ChunkStore::OnVolume;
        let gains_peers = before.ingesters == 1 && after.ingesters > 1;
        let is_on_data_disk = self.is_retired() && after.mode() == Mode::SingleBinary;
        let (mount, data) =
            if is_on_data_disk { ("/data", "/data/loki") } else { ("/var/loki", "/var/loki") };
        let is_on_mount = |folder: &str| folder == mount || folder.starts_with(&format!("{mount}/"));

        let mut edits = Vec::new();
        for (path, text) in self.scalars() {
            let is_elsewhere = text.starts_with('/') && !is_on_mount(text);
            let (parent, key) = path.rsplit_once('.').unwrap_or_default();
            let is_chunk_folder =
                key == "chunks_directory" || key == "directory" && parent.ends_with("filesystem");
            let value = match (key, text) {
                ("path_prefix", _) if gains_volume && is_elsewhere => data.to_owned(),
                ("dir", _) if gains_volume && is_elsewhere && parent.ends_with("ingester.wal") => {
                    format!("{data}/wal")
                }
                ("active_index_directory", _) if gains_volume && is_elsewhere => {
                    format!("{data}/{}-active", parent.rsplit('.').next().unwrap_or_default())
                }
                _ if is_chunk_folder && moves_chunks && is_elsewhere => format!("{data}/chunks"),
                ("delete_request_store" | "shared_store", "filesystem") if leaves_disk(step) => {
                    "s3".to_owned()
                }
                ("store", "inmemory") if gains_peers && !parent.contains("ruler") => "memberlist".to_owned(),
                ("instance_addr", "127.0.0.1") if gains_peers => "null".to_owned(),
                ("horizontal_scaling_mode", "main") if gains_peers => "disabled".to_owned(),
                _ => continue,
            };
            edits.push(ValueEdit::set(path, value));
        }
        if gains_volume {
            edits.extend(self.remove_empty_dirs(after.mode().component(), &is_on_mount));
        }
        let auto_delete = auto_delete_key(after.mode());
        if moves_onto_claim(before, after) && self.outline.get(&auto_delete) == Some(&Value::Bool(true)) {
            edits.push(ValueEdit::set(auto_delete, false));
        }
        // Once single binaries are counted, Helm refuses the chart's default pods of simple scalable mode.
        let is_counted = self.outline.get("singleBinary.replicas").is_some_and(|count| *count != 0);
        if gains_peers && after.mode() == Mode::SingleBinary && !self.is_retired() && !is_counted {
            edits.extend(
                ["write", "read", "backend"].map(|pods| ValueEdit::set(format!("{pods}.replicas"), 0)),
            );
        }
        if names_bucket(step) && (self.has_own_config() || self.has_own_common_storage()) {
            let section = format!("{OVERRIDES}.storage_config");
            edits.extend(aws_values(&section));
            // Unlike the chart's own switch, this one stops a Loki that doesn't have it.
            if loki_version(&self.outline).is_some() {
                edits.push(keep_old_clients(&section));
            }
        }
        edits
    }

    /// Those that would lie over the new volume.
    fn remove_empty_dirs(&self, component: &str, is_on_mount: &dyn Fn(&str) -> bool) -> Vec<ValueEdit> {
        let lists = ["extraVolumes", "extraVolumeMounts"].map(|list| format!("{component}.{list}"));
        let is_empty_dir = |name: &&Value| {
            self.items(&lists[0]).iter().any(|it| it["name"] == **name && it.get("emptyDir").is_some())
        };
        let mounts =
            self.items(&lists[1]).iter().filter(|mount| mount["mountPath"].as_str().is_some_and(is_on_mount));

        let mut edits = Vec::new();
        for name in mounts.map(|mount| &mount["name"]).filter(is_empty_dir).filter_map(Value::as_str) {
            edits.extend(lists.clone().map(|list| match self.items(&list) {
                [_] => ValueEdit::set(list, "[]"),
                _ => ValueEdit::RemoveNamed { list, name: name.to_owned() },
            }));
        }
        edits
    }

    /// A key that would send the logs elsewhere than to the bucket of the steps.
    pub(crate) fn find_other_bucket(&self) -> Option<&'static str> {
        const KEYS: [&str; 6] = [
            "minio.enabled",
            "loki.storage.s3.s3",
            "loki.storage_config.aws",
            "loki.structuredConfig.storage_config.aws",
            "storage_config.aws.s3",
            "common.storage.s3.s3",
        ];
        KEYS.into_iter()
            .find(|key| self.outline.get(key).is_some_and(|value| *value != false && *value != ""))
    }

    pub(crate) fn has_local_index(&self) -> bool {
        self.facts.files.schema_periods.iter().any(|period| period["store"] == "boltdb")
    }

    /// Whether the chart's values for a bucket would give Loki two kinds of storage in `common`, which it refuses.
    pub(crate) fn has_own_common_storage(&self) -> bool {
        !self.has_own_config()
            && ["loki.commonConfig.storage", "loki.structuredConfig.common.storage"]
                .iter()
                .any(|key| self.outline.has(key))
    }
}
