//! Every setting of a run that users can change: its name, its allowed values, and what breaks if it is
//! wrong.
//!
//! Values are text, written as in a configuration file: `200ms`, `true`, `3`, `2%`,
//! `dns+gossip-ring:7946, other`.

mod draft;
mod groups;
mod restart;
mod table;
mod text;

use std::iter;

pub use draft::{ChangeEffect, SettingEdit, SettingsDraft, effective_scenario};
pub(crate) use groups::group_index;
pub use groups::{IngesterLayout, add_group, remove_group, with_ingesters, with_zones};
use ringside_engine::sim::{
    Command, GoDuration, Options, OptionsError, Scenario, ScenarioError, WorkloadChange,
};
use serde_json::Value;
pub(crate) use text::{millionths_as_percent, parse_percent};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Setting {
    /// The path as [`Scenario::with_settings`] takes it. For a group's setting, only the part after
    /// `groups.N.`.
    pub path: &'static str,
    pub section: SettingSection,
    /// The key in Loki's own configuration; `None` if the setting describes Loki's environment.
    pub loki: Option<&'static str>,
    /// The name shown in the UI.
    pub label: &'static str,
    /// The allowed values.
    pub kind: SettingKind,
    pub default: &'static str,
    /// What the setting does, or what breaks when it is wrong.
    pub help: &'static str,
}

impl Setting {
    /// Whether each word of `query` occurs in the path, Loki key, label or help, ignoring case.
    pub fn matches_query(&self, query: &str) -> bool {
        let texts = [self.path, self.loki.unwrap_or_default(), self.label, self.help].map(str::to_lowercase);
        let mut words = query.split_whitespace().map(str::to_lowercase);
        words.all(|word| texts.iter().any(|text| text.contains(&word)))
    }
}

/// The sections of the settings panel.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SettingSection {
    /// Which pods run, and in which zones.
    Cluster,
    /// How instances join, stay in and leave rings.
    Ring,
    /// How members discover each other and gossip.
    /// The seed and the length of the run.
    Memberlist,
    /// The WAL, flushing and auto-forget.
    Ingester,
    /// Consul or etcd, when they hold the rings.
    Store,
    Network,
    /// How DNS names are resolved.
    Dns,
    /// How pods are started and restarted.
    Deployment,
    /// The clients that push and query.
    Workload,
    Run,
}

impl SettingSection {
    /// All sections, in the order of the panel.
    pub const ALL: [Self; 10] = [
        Self::Cluster,
        Self::Ring,
        Self::Memberlist,
        Self::Ingester,
        Self::Store,
        Self::Network,
        Self::Dns,
        Self::Deployment,
        Self::Workload,
        Self::Run,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Cluster => "Cluster",
            Self::Ring => "Rings",
            Self::Memberlist => "Memberlist",
            Self::Ingester => "Ingester",
            Self::Store => "Store",
            Self::Network => "Network",
            Self::Dns => "DNS",
            Self::Deployment => "Deployment",
            Self::Workload => "Workload",
            Self::Run => "Run",
        }
    }
}

/// The type and allowed range of a setting's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingKind {
    /// `true` or `false`.
    Bool,
    Count {
        min: u64,
        max: u64,
    },
    /// A duration in Go's format, such as `1m30s`.
    Duration {
        min: GoDuration,
    },
    /// A percentage with up to four decimals; the scenario stores millionths.
    Percent,
    Text,
    Choice(&'static [&'static str]),
    /// A comma-separated selection of these values.
    Subset(&'static [&'static str]),
    /// Comma-separated strings.
    List,
}

/// A setting whose value differs from that in a baseline scenario.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SettingChange {
    /// The full path, such as `memberlist.gossip_interval` or `groups.0.count`.
    pub path: String,
    pub setting: &'static Setting,
    pub value: String,
    /// The value in the baseline scenario.
    pub before: String,
}

/// All cluster-wide settings, ordered by section.
pub fn all() -> impl Iterator<Item = &'static Setting> + Clone {
    table::CLUSTER.iter().chain(table::MEMBERLIST).chain(table::ENVIRONMENT)
}

/// The settings that are set separately for each group of pods.
pub const fn group_settings() -> &'static [Setting] {
    table::GROUP
}

/// The setting with this path, such as `memberlist.gossip_interval` or `groups.0.count`.
pub fn find(path: &str) -> Option<&'static Setting> {
    let path = path.strip_prefix("options.").unwrap_or(path);
    match path.strip_prefix("groups.").and_then(|rest| rest.split_once('.')) {
        Some((index, field)) => {
            index.parse::<usize>().ok()?;
            group_settings().iter().find(|setting| setting.path == field)
        }
        None => all().find(|setting| setting.path == path),
    }
}

/// The cluster-wide settings that match every word of `query`, in the order of the panel.
pub fn search(query: &str) -> Vec<&'static Setting> {
    all().filter(|setting| setting.matches_query(query)).collect()
}

/// A scenario's settings, serialized once so that many values can be looked up cheaply.
#[derive(Debug, Clone, PartialEq)]
pub struct SettingValues(Value);

impl SettingValues {
    pub fn from_scenario(scenario: &Scenario) -> Self {
        Self(scenario.to_value())
    }

    /// The defaults of Loki and of its environment.
    pub fn defaults() -> Self {
        Self::from_scenario(&default_scenario())
    }

    /// The value at a path, formatted as text; empty if there is no such setting.
    pub fn text(&self, path: &str) -> String {
        let value = find(path).and_then(|setting| Some((setting, self.0.pointer(&json_pointer(path))?)));
        value.map(|(setting, value)| text::format_value(setting.kind, value)).unwrap_or_default()
    }

    pub fn is_default(&self, path: &str) -> bool {
        find(path).is_some_and(|setting| self.text(path) == setting.default)
    }

    /// The settings that differ from their defaults.
    pub fn non_default(&self) -> Vec<SettingChange> {
        self.changed_since(&Self::defaults())
    }

    /// The settings that differ from `baseline`. The settings of new groups are compared with the defaults.
    pub fn changed_since(&self, baseline: &Self) -> Vec<SettingChange> {
        let group_count = self.0.pointer("/options/groups").and_then(Value::as_array).map_or(0, Vec::len);
        let group_paths = (0..group_count).flat_map(|index| {
            group_settings().iter().map(move |setting| (format!("groups.{index}.{}", setting.path), setting))
        });
        let paths = all().map(|setting| (setting.path.to_owned(), setting)).chain(group_paths);
        let candidates = paths.map(|(path, setting)| {
            let baseline_value = match baseline.0.pointer(&json_pointer(&path)) {
                Some(value) => text::format_value(setting.kind, value),
                None => setting.default.to_owned(),
            };
            SettingChange { value: self.text(&path), before: baseline_value, path, setting }
        });
        candidates.filter(|change| change.value != change.before).collect()
    }
}

/// A copy of the scenario with one setting changed. Fails if the setting is unknown or the result is invalid.
pub fn set(scenario: &Scenario, path: &str, text: &str) -> Result<Scenario, ScenarioError> {
    let no_such_setting = || ScenarioError::NoSuchSetting { path: path.to_owned() };
    let setting = find(path).ok_or_else(no_such_setting)?;
    let value = text::parse_value(setting, text).map_err(|allowed| {
        let truncated = text.chars().take(80).collect();
        OptionsError { field: path.to_owned(), value: truncated, allowed }
    })?;
    let mut values = SettingValues::from_scenario(scenario);
    *values.0.pointer_mut(&json_pointer(path)).ok_or_else(no_such_setting)? = value;
    Scenario::from_value(&values.0)
}

/// The command that applies one setting to a running cluster. `changed` is the scenario with the new value at
/// `path`. Returns `None` if the setting only takes effect in a new run.
pub(crate) fn live_command(changed: &Scenario, path: &str) -> Option<Command> {
    const MAX_GROUP_SIZE: usize = 1000;

    let Options { network, workload, groups, .. } = &changed.options;
    let command = match path.strip_prefix("options.").unwrap_or(path) {
        "network.loss" => Command::Loss { millionths: network.loss },
        "network.latency_min" => network_command(Some(network.latency_min), None, None, None),
        "network.latency_max" => network_command(None, Some(network.latency_max), None, None),
        "network.latency_between_zones" => {
            network_command(None, None, Some(network.latency_between_zones), None)
        }
        "network.duplication" => network_command(None, None, None, Some(network.duplication)),
        path if path.starts_with("workload.") => {
            let mut change = WorkloadChange::default();
            match path {
                "workload.pushes_per_second" => change.pushes_per_second = Some(workload.pushes_per_second),
                "workload.queries_per_second" => {
                    change.queries_per_second = Some(workload.queries_per_second)
                }
                "workload.streams" => change.streams = Some(workload.streams),
                "workload.streams_per_push" => change.streams_per_push = Some(workload.streams_per_push),
                "workload.lines_per_stream" => change.lines_per_stream = Some(workload.lines_per_stream),
                "workload.skew" => change.skew = Some(workload.skew),
                "workload.shards" => change.shards = Some(workload.shards),
                _ => return None,
            }
            Command::Workload(change)
        }
        path => {
            let group = groups.get(group_index(path.strip_suffix(".count")?)?);
            let group = group.filter(|group| group.count <= MAX_GROUP_SIZE)?;
            Command::Scale { group: group.name.clone(), count: group.count }
        }
    };
    Some(command)
}

/// Whether the setting at `path` can be changed in a running cluster.
pub fn can_change_live(path: &str) -> bool {
    let path = path.strip_prefix("options.").unwrap_or(path);
    let is_count = path.starts_with("groups.") && path.ends_with(".count");
    let needs_new_run = matches!(path, "workload.push_timeout" | "workload.tenant");
    is_count || path.starts_with("network.") || path.starts_with("workload.") && !needs_new_run
}

const fn network_command(
    latency_min: Option<GoDuration>,
    latency_max: Option<GoDuration>,
    latency_between_zones: Option<GoDuration>,
    duplication: Option<u32>,
) -> Command {
    Command::Network { latency_min, latency_max, latency_between_zones, duplication }
}

fn default_scenario() -> Scenario {
    Scenario {
        name: String::new(),
        title: String::new(),
        about: String::new(),
        seed: 1,
        until: GoDuration::secs(600),
        options: Options::default(),
        steps: Vec::new(),
        watch: Vec::new(),
        expect: Vec::new(),
        ..Scenario::default()
    }
}

/// The JSON pointer to a setting in a serialized scenario.
fn json_pointer(path: &str) -> String {
    let path = path.strip_prefix("options.").unwrap_or(path);
    let root = if matches!(path, "seed" | "until") { "" } else { "/options" };
    iter::once(root).chain(path.split('.')).collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests;
