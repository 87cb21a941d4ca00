//! The scenario format, which describes a run. Files, links, tests and the CLI all use it.

pub(crate) mod cost;
mod describe;
pub(super) mod error;
pub(super) mod options;
#[cfg(test)]
mod schema_tests;
pub(super) mod span;
pub(super) mod validate;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{GoDuration, Options};
use crate::base::json::{self, JsonError};

/// A cluster, the commands for it, and the expected results.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The short name used in commands and links.
    pub name: String,
    /// The title shown to users.
    #[serde(default)]
    pub title: String,
    /// A description of what the scenario shows, in a few sentences.
    #[serde(default)]
    pub about: String,
    /// The seed of all random numbers.
    #[serde(default = "one")]
    pub seed: u64,
    /// How long the run lasts.
    pub until: GoDuration,
    #[serde(default)]
    pub options: Options,
    /// The commands to run, each with its time.
    #[serde(default)]
    pub steps: Vec<TimedCommand>,
    /// Hints for the user about what to look at.
    #[serde(default)]
    pub watch: Vec<String>,
    /// Conditions that must hold.
    #[serde(default)]
    pub expect: Vec<Expectation>,
}

/// A command and the time at which it runs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimedCommand {
    /// Time since the start of the run.
    pub at: GoDuration,
    #[serde(rename = "do")]
    pub command: Command,
    /// An explanation of the step, shown to users.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

/// An action on the cluster, such as a fault or a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Command {
    /// Sends SIGKILL to a pod's process. The host stays up and refuses connections, unless `dark` is set.
    Kill {
        /// A pod name, `zone:NAME` or `group:NAME`. Other commands also accept these selectors, wherever
        /// several pods make sense.
        pod: String,
        /// Whether the host silently drops all packets from then on, as when a machine is gone.
        #[serde(default)]
        dark: bool,
    },
    /// Sends SIGTERM to a pod's process, and SIGKILL when the grace period ends.
    Terminate { pod: String },
    /// Starts pods that are down. A single pod can be given a new name or address.
    Start {
        pod: String,
        /// A new name, as a Deployment's pod would get.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rename: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<String>,
    },
    /// Pauses a process, as SIGSTOP, a long garbage collection or CPU starvation would. Its kernel keeps
    /// running.
    Pause { pod: String },
    /// Resumes a paused process.
    Resume { pod: String },
    /// Moves a pod's clock forwards or backwards in one step.
    Clock {
        pod: String,
        /// The step in milliseconds. A negative step sets the clock back.
        step_ms: i64,
    },
    /// Splits the network into parts that can't reach each other. Each part lists pod names, `zone:NAME` or
    /// `group:NAME`. Unlisted pods belong to the first part.
    Partition { parts: Vec<Vec<String>> },
    /// Drops all traffic in one direction.
    Cut { from: String, to: String },
    /// Delays all traffic in one direction.
    Clog { from: String, to: String, delay: GoDuration },
    /// Drops a share of the traffic in one direction, if that exceeds the whole network's loss. 0 removes the
    /// link's loss.
    LinkLoss {
        from: String,
        to: String,
        /// Lost segments per million.
        millionths: u32,
    },
    /// Heals one direction of a link: removes its cut, delay and loss. Partitions stay.
    Mend { from: String, to: String },
    /// Blocks a pod's memberlist port, like a network policy does, or opens it again.
    BlockPort {
        pod: String,
        #[serde(default = "yes", skip_serializing_if = "is_true")]
        blocked: bool,
    },
    /// Sets the share of segments that the whole network loses.
    Loss {
        /// Lost segments per million.
        millionths: u32,
    },
    /// Removes every partition, cut, delay, lossy link and blocked port, and resets the loss to the
    /// configured value.
    Heal {},
    /// Drops a message in flight: a packet, or the request or reply of a full state exchange.
    Drop {
        /// The message's ID. All messages are numbered from 0.
        message: u64,
    },
    /// Delays a message in flight.
    Delay {
        /// The message's ID. All messages are numbered from 0.
        message: u64,
        /// The extra delay.
        by: GoDuration,
    },
    /// Changes network settings, as in `options.network`. Omitted fields stay unchanged, except that one
    /// latency bound moves if the other would cross it.
    Network {
        /// The minimum one-way latency.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_min: Option<GoDuration>,
        /// The maximum one-way latency.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_max: Option<GoDuration>,
        /// The extra one-way latency between zones.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_between_zones: Option<GoDuration>,
        /// The share of packets that arrive twice, in millionths.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        duplication: Option<u32>,
    },
    /// Changes workload settings. Omitted fields stay unchanged.
    Workload(WorkloadChange),
    /// Takes the name server down, or brings it back.
    Dns { down: bool },
    /// Takes the central store down, or brings it back.
    Store { down: bool },
    /// Fills a pod's disk, or frees it. Within 10 seconds, an ingester with a WAL refuses pushes, or takes them again.
    Disk { pod: String, full: bool },
    /// Sets how long the replay of the write-ahead log takes at the pod's next start. `takes` is that
    /// duration.
    WalReplay { pod: String, takes: GoDuration },
    /// Sets how long a pod's next process takes to start. Later processes use `deployment.init` again.
    Init {
        pod: String,
        /// The time until memberlist starts.
        takes: GoDuration,
        /// The time from the start of memberlist to the first module.
        modules: GoDuration,
    },
    /// Sets a pod's `final_sleep` to the duration `takes`, effective from its next start.
    FinalSleep { pod: String, takes: GoDuration },
    /// Sets the addresses that a pod's memberlist binds to and advertises at its next start.
    Bind {
        pod: String,
        /// `bind_addr`. If empty, the pod's own address is used.
        #[serde(default)]
        bind: String,
        /// `advertise_addr`. If empty, the pod's own address is used.
        #[serde(default)]
        advertise: String,
        /// Whether another process already uses the port.
        #[serde(default)]
        taken: bool,
    },
    /// Removes the instance `id` from a ring, like the Forget button on the `/ring` endpoint of the pod
    /// `via`.
    Forget {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
    },
    /// Sends one push to the distributor in the pod `via`.
    Push {
        via: String,
        labels: String,
        #[serde(default = "one")]
        lines: u64,
    },
    /// Sends one query to the querier in the pod `via`.
    Query { via: String },
    /// Requests `/ready`, which starts an ingester's `min_ready_duration`.
    Ready { pod: String },
    /// Restarts a group's pods one at a time, starting with the last, and waits for each to be ready.
    Rollout { group: String },
    /// Restarts groups as Grafana's rollout operator does with the `OnDelete` strategy. Within a group,
    /// several pods restart at once, starting with the first. The next group begins when all pods are ready.
    OperatorRollout {
        groups: Vec<String>,
        /// How many pods of a group may be unavailable at once. By default a third, as in Loki's Helm chart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        max_unavailable: Option<usize>,
    },
    /// Starts or stops pods until a group has `count` of them. The pods with the highest ordinals are the
    /// ones that stop.
    Scale { group: String, count: usize },
}

/// Changes to the settings in `options.workload`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadChange {
    /// The push rate, in total over all distributors.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pushes_per_second: Option<u32>,
    /// The query rate, in total over all queriers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queries_per_second: Option<u32>,
    /// How many streams there are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub streams: Option<u32>,
    /// Streams in one push.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub streams_per_push: Option<u32>,
    /// Lines in each stream of a push.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lines_per_stream: Option<u32>,
    /// How unevenly pushes are spread over streams.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skew: Option<u32>,
    /// How many shards a pushed stream is split into.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shards: Option<u32>,
}

/// A condition that must hold at a given time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expectation {
    /// When the condition is checked, by default at the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<GoDuration>,
    #[serde(rename = "that")]
    pub condition: Condition,
}

/// A statement about the cluster that a scenario can expect to be true.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Condition {
    /// The `/ring` endpoint of the pod `via` shows the instance `id` in the given state.
    RingState {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
        /// `ACTIVE`, `UNHEALTHY` and so on, or `absent`.
        state: String,
    },
    /// The `/memberlist` endpoint of the pod `via` shows `count` members.
    Members { via: String, count: usize },
    /// A pod's `/ready` would succeed if `ready` is true, and fail otherwise.
    Ready { pod: String, ready: bool },
    /// A pod has logged a line that contains `text`.
    Logged {
        pod: String,
        /// A substring of the line, without its timestamp.
        text: String,
        /// The minimum number of matching lines.
        #[serde(default = "one")]
        times: u64,
    },
    /// A pod has never logged a line that contains `text`.
    NeverLogged {
        pod: String,
        /// A substring of the line, without its timestamp.
        text: String,
    },
    /// The number of failed pushes since the start of the run is between `min` and `max`, inclusive.
    PushesFailed { min: u64, max: u64 },
    /// The number of failed queries since the start of the run is between `min` and `max`, inclusive.
    QueriesFailed { min: u64, max: u64 },
    /// The number of matching errors that clients got since the start of the run is between `min` and `max`,
    /// inclusive.
    Errors {
        /// A substring of the error message.
        text: String,
        min: u64,
        max: u64,
    },
    /// The number of accepted lines that have no replica left is between `min` and `max`, inclusive.
    LinesLost { min: u64, max: u64 },
    /// All live processes have the same ingester ring.
    Agreement {},
}

/// The scenario has an invalid value. Nothing was run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {value} is not allowed; expected {allowed}")]
pub struct OptionsError {
    pub field: String,
    pub value: String,
    /// The allowed values.
    pub allowed: String,
}

/// Why a scenario is invalid. Nothing was run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScenarioError {
    /// The text is not JSON, or has the wrong structure.
    #[error("{field}: {reason}")]
    Shape {
        /// The path of the field, or `scenario` for the whole document.
        field: String,
        /// What is wrong, and what is allowed.
        reason: String,
    },
    /// An invalid value.
    #[error(transparent)]
    Options(#[from] OptionsError),
    /// A setting whose path does not exist.
    #[error(
        "{path}: no such setting; use a path such as options.replication_factor, or the part after options."
    )]
    NoSuchSetting { path: String },
}

impl Command {
    /// Parses a command as it appears in a step, such as `{"kill": {"pod": "loki-1"}}`.
    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        json::parse(json).map_err(|error| to_scenario_error("command", error))
    }
}

/// Converts a JSON error. Errors at the top level are reported under `root_name`.
pub(super) fn to_scenario_error(root_name: &str, error: JsonError) -> ScenarioError {
    let field = if error.path == "." { root_name.to_owned() } else { error.path };
    ScenarioError::Shape { field, reason: error.reason }
}

// Whatever reads or writes JSON is `#[inline]`, so that it is compiled with its caller. In the page, that is
// optimised for size, and shares one copy of serde's code.
impl Scenario {
    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let scenario: Self = json::parse(json).map_err(|mut error| {
            let keys = json::top_level_keys(json);
            if keys.contains(&"ringside") && keys.contains(&"until") {
                error.path = "ringside".into();
                error.reason =
                    "this function only reads version 1; open a run of version 2 in Simulate, in a figure \
                                or with `ringside run`"
                        .into();
            }
            to_scenario_error("scenario", error)
        })?;
        scenario.check()?;
        Ok(scenario)
    }

    #[inline]
    pub fn from_value(value: &Value) -> Result<Self, ScenarioError> {
        Self::parse(&value.to_string())
    }

    /// Returns a copy with `(path, value)` settings applied. A path is a dotted JSON path, with or without
    /// its leading `options.`, and a value is JSON or plain text.
    #[inline]
    pub fn with_settings(&self, settings: &[(String, String)]) -> Result<Self, ScenarioError> {
        let mut value = self.to_value();
        apply_settings(&mut value, settings)?;
        Self::from_value(&value)
    }

    /// The scenario as JSON that includes every setting, even those that files omit.
    #[inline]
    pub fn to_value(&self) -> Value {
        let mut value = serde_json::to_value(self).unwrap_or_default();
        add_omitted_options(&mut value, &self.options);
        value
    }

    /// The scenario in its file format.
    #[inline]
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default()
    }
}

/// Sets `(path, value)` pairs in the JSON of a scenario.
#[inline]
pub(super) fn apply_settings(
    scenario: &mut Value,
    settings: &[(String, String)],
) -> Result<(), ScenarioError> {
    for (path, text) in settings {
        let pointers =
            ["", "/options", "/settings"].map(|prefix| format!("{prefix}/{}", path.replace('.', "/")));
        let pointer = pointers.iter().find(|pointer| scenario.pointer(pointer).is_some());
        let Some(setting) = pointer.and_then(|pointer| scenario.pointer_mut(pointer)) else {
            return Err(ScenarioError::NoSuchSetting { path: path.clone() });
        };
        *setting = match setting {
            Value::String(_) => Value::String(text.clone()),
            _ => serde_json::from_str(text).unwrap_or_else(|_| Value::String(text.clone())),
        };
    }
    Ok(())
}

/// Adds the options that files only have if they differ from their defaults.
#[inline]
pub(super) fn add_omitted_options(scenario: &mut Value, options: &Options) {
    if let Some(written) = scenario.get_mut("options") {
        written["settled"] = options.settled.into();
        written["deployment"]["replacement"] = options.deployment.replacement.to_string().into();
    }
}

/// The default value 1, for `#[serde(default = "one")]`.
pub(super) const fn one() -> u64 {
    1
}

/// The default value `true`, for `#[serde(default = "yes")]`.
pub(super) const fn yes() -> bool {
    true
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks like this")]
const fn is_true(value: &bool) -> bool {
    *value
}

/// The default ring name, for `#[serde(default = "ingester")]`.
fn ingester() -> String {
    "ingester".into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SMALL_SCENARIO_JSON: &str =
        r#"{"name": "small", "until": "2m", "steps": [{"at": "30s", "do": {"kill": {"pod": "loki-1"}}}]}"#;

    #[test]
    fn scenarios_round_trip_through_json() {
        let scenario = Scenario::parse(SMALL_SCENARIO_JSON).unwrap();
        assert_eq!(scenario.steps[0].command, Command::Kill { pod: "loki-1".into(), dark: false });
        assert_eq!(Scenario::parse(&scenario.to_json()).unwrap(), scenario);
    }

    #[test]
    fn errors_name_the_field_and_the_allowed_values() {
        let parse_error = |json: &str| Scenario::parse(json).unwrap_err().to_string();
        let text = parse_error(r#"{"name": "x", "until": "2m", "options": {"replication_factr": 3}}"#);
        assert!(text.starts_with("options.replication_factr: unknown field"), "{text}");
        let text = parse_error(r#"{"name": "x", "until": "2m", "options": {"replication_factor": 0}}"#);
        assert_eq!(text, "options.replication_factor: 0 is not allowed; expected 1 to 100");
        let text = parse_error(r#"{"name": "x", "until": "two"}"#);
        assert!(text.starts_with("until: "), "{text}");
        assert!(parse_error("{").starts_with("scenario: "));
    }

    #[test]
    fn with_settings_changes_only_the_given_path() {
        let scenario = Scenario::parse(SMALL_SCENARIO_JSON).unwrap();
        let with_setting = |path: &str, value: &str| scenario.with_settings(&[(path.into(), value.into())]);
        assert_eq!(with_setting("replication_factor", "1").unwrap().options.replication_factor, 1);
        assert_eq!(
            with_setting("options.memberlist.gossip_interval", "1s")
                .unwrap()
                .options
                .memberlist
                .gossip_interval,
            GoDuration::secs(1)
        );
        assert_eq!(with_setting("groups.0.count", "7").unwrap().options.groups[0].count, 7);
        let settled = with_setting("settled", "true").unwrap();
        assert!(settled.options.settled && settled.to_json().contains("\"settled\": true"));
        assert!(!scenario.to_json().contains("settled"), "files without it stay as they were");
        assert!(matches!(with_setting("memberlist.gosip", "1s"), Err(ScenarioError::NoSuchSetting { .. })));
        assert!(
            with_setting("replication_factor", "many")
                .unwrap_err()
                .to_string()
                .starts_with("options.replication_factor: ")
        );
    }
}
