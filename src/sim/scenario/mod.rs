//! A run as data. Files, links, tests and the command line all use this format.

pub(super) mod cost;
mod describe;
pub(super) mod error;
pub(super) mod options;
pub(super) mod span;
pub(super) mod validate;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Options, Span};
use crate::base::json::{self, JsonError};

/// A cluster, the commands for it, and the expected results.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// Its short name, as commands and links use it.
    pub name: String,
    /// The title for readers.
    #[serde(default)]
    pub title: String,
    /// What it shows, in a few sentences.
    #[serde(default)]
    pub about: String,
    /// The seed of all random numbers.
    #[serde(default = "one")]
    pub seed: u64,
    /// How long it runs.
    pub until: Span,
    /// The cluster and its world.
    #[serde(default)]
    pub options: Options,
    #[serde(default)]
    pub steps: Vec<TimedCommand>,
    /// What to look at, for readers.
    #[serde(default)]
    pub watch: Vec<String>,
    /// Conditions that must hold.
    #[serde(default)]
    pub expect: Vec<Expectation>,
}

/// A command at its time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TimedCommand {
    /// Time since the start of the run.
    pub at: Span,
    #[serde(rename = "do")]
    pub command: Command,
    /// Why it is done, shown to readers.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

/// Something that happens to the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Command {
    /// SIGKILL. The host stays up and refuses connections, unless `dark` is set.
    Kill {
        /// Which: a name, `zone:NAME` or `group:NAME`, here and wherever several pods make sense.
        pod: String,
        /// Its address swallows packets from now on, as when a machine is gone.
        #[serde(default)]
        dark: bool,
    },
    Terminate {
        pod: String,
    },
    /// Starts pods that are down; a single one under a new name or at a new address if given.
    Start {
        pod: String,
        /// Its new name, as a Deployment's pod gets one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rename: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<String>,
    },
    /// Pauses a process: SIGSTOP, a long garbage collection, or no CPU time. Its kernel keeps running.
    Pause {
        pod: String,
    },
    /// Resumes a paused process.
    Resume {
        pod: String,
    },
    /// Steps a pod's clock.
    Clock {
        pod: String,
        /// How far, in milliseconds; negative is back.
        step_ms: i64,
    },
    /// Cuts the network into parts that can't reach each other: names, `zone:NAME` or `group:NAME`. Pods in no part
    /// stay with the first.
    Partition {
        parts: Vec<Vec<String>>,
    },
    /// Drops all traffic one way.
    Cut {
        from: String,
        to: String,
    },
    /// Slows all traffic one way.
    Clog {
        from: String,
        to: String,
        delay: Span,
    },
    /// Loses a share of the traffic one way, if it is more than the whole network loses. 0 ends that.
    LinkLoss {
        from: String,
        to: String,
        /// Of a million segments.
        millionths: u32,
    },
    /// Removes cut, delay and loss one way. Partitions stay.
    Mend {
        from: String,
        to: String,
    },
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
    /// Removes every partition, cut, delay, lossy link and blocked port, and any loss that was added later.
    Heal {},
    /// Drops a message in flight: a packet, or one half of a full exchange.
    Drop {
        /// Its number, counted from 0 over all messages.
        message: u64,
    },
    /// Delays a message in flight.
    Delay {
        /// Its number, counted from 0 over all messages.
        message: u64,
        by: Span,
    },
    /// Changes settings of the network, as in `options.network`. Fields that are not given stay the same, but a bound
    /// of the latency moves if the other one passes it.
    Network {
        /// One way, the fastest.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_min: Option<Span>,
        /// One way, the slowest.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_max: Option<Span>,
        /// Added between zones, one way.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_between_zones: Option<Span>,
        /// Packets that arrive twice, in millionths.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        duplication: Option<u32>,
    },
    /// Changes settings of the workload. Fields that are not given stay the same.
    Workload(WorkloadChange),
    /// Takes the name server down, or brings it back.
    Dns {
        down: bool,
    },
    /// Takes the central store down, or brings it back.
    Store {
        down: bool,
    },
    /// Fills a pod's disk, or frees it.
    Disk {
        pod: String,
        full: bool,
    },
    /// How long the replay of the write-ahead log will take at the pod's next start.
    WalReplay {
        pod: String,
        takes: Span,
    },
    /// How long a pod's next process takes to start. Later ones take `deployment.init` again.
    Init {
        pod: String,
        /// Until memberlist starts.
        takes: Span,
        /// From there to the first module.
        modules: Span,
    },
    /// The `final_sleep` of a pod's processes from its next start on.
    FinalSleep {
        pod: String,
        takes: Span,
    },
    /// What a pod's memberlist binds to and advertises at its next start.
    Bind {
        pod: String,
        /// `bind_addr`; empty is the pod's own address.
        #[serde(default)]
        bind: String,
        /// `advertise_addr`; empty is the pod's own address.
        #[serde(default)]
        advertise: String,
        /// Another process has the port.
        #[serde(default)]
        taken: bool,
    },
    /// The forget button of a pod's ring page.
    Forget {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
    },
    Push {
        via: String,
        labels: String,
        #[serde(default = "one")]
        lines: u64,
    },
    /// One query of the ingesters.
    Query {
        via: String,
    },
    /// Requests `/ready`, which starts an ingester's `min_ready_duration`.
    Ready {
        pod: String,
    },
    /// Restarts a group's pods one after the other, the last one first, each when the previous one is ready.
    Rollout {
        group: String,
    },
    /// Restarts groups as Grafana's rollout operator does if they update `OnDelete`: the next one when all pods are
    /// ready, in each the first pod first, several at once.
    OperatorRollout {
        groups: Vec<String>,
        /// How many pods of a group may be away at once. By default a third, as in Loki's Helm chart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        max_unavailable: Option<usize>,
    },
    /// Starts or stops pods until a group has this many. The last ones stop first.
    Scale {
        group: String,
        count: usize,
    },
}

/// Settings of the workload, as in `options.workload`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadChange {
    /// Pushes a second, over all distributors; 0 is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pushes_per_second: Option<u32>,
    /// Queries a second, over all queriers; 0 is none.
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
    /// How unequal streams are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skew: Option<u32>,
    /// Into how many shards a pushed stream is split.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shards: Option<u32>,
}

/// A condition that must hold at a time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expectation {
    /// When it is checked; by default at the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Span>,
    #[serde(rename = "that")]
    pub condition: Condition,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Condition {
    /// How a ring page shows an instance.
    RingState {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
        /// `ACTIVE`, `UNHEALTHY` and so on, or `absent`.
        state: String,
    },
    /// How many members a memberlist page shows.
    Members { via: String, count: usize },
    /// Whether `/ready` would say so.
    Ready { pod: String, ready: bool },
    /// A line of a pod's log since the beginning has this message.
    Logged {
        pod: String,
        /// Part of the line without its time.
        text: String,
        /// How often at least.
        #[serde(default = "one")]
        times: u64,
    },
    /// No line of a pod's log has this message.
    NeverLogged {
        pod: String,
        /// Part of the line without its time.
        text: String,
    },
    /// How many pushes failed since the beginning.
    PushesFailed { min: u64, max: u64 },
    /// How many queries failed since the beginning.
    QueriesFailed { min: u64, max: u64 },
    /// How often clients got an error since the beginning.
    Errors {
        /// Part of its text.
        text: String,
        min: u64,
        max: u64,
    },
    /// Accepted lines that no longer exist anywhere.
    LinesLost { min: u64, max: u64 },
    /// All live processes have the same ring.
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
        /// Where, as a path; `scenario` for the whole.
        field: String,
        /// Why, and what is allowed.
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
    /// Reads one as it stands in a step, such as `{"kill": {"pod": "loki-1"}}`.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        json::read(json).map_err(|error| shape("command", error))
    }
}

/// The whole has a name of its own.
fn shape(whole: &str, error: JsonError) -> ScenarioError {
    let field = if error.path == "." { whole.to_owned() } else { error.path };
    ScenarioError::Shape { field, reason: error.reason }
}

impl Scenario {
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let scenario: Self = json::read(json).map_err(|error| shape("scenario", error))?;
        scenario.check()?;
        Ok(scenario)
    }

    pub fn from_value(value: &Value) -> Result<Self, ScenarioError> {
        Self::parse(&value.to_string())
    }

    /// The same with settings changed: `path=value`, where the path is that of the JSON with dots, with or
    /// without its leading `options.`, and the value JSON or plain text.
    pub fn with_settings(&self, settings: &[(String, String)]) -> Result<Self, ScenarioError> {
        let mut value = self.to_value();
        for (path, text) in settings {
            let no_such = || ScenarioError::NoSuchSetting { path: path.clone() };
            let pointer = |prefix: &str| format!("{prefix}/{}", path.replace('.', "/"));
            let direct = pointer("");
            let place = if value.pointer(&direct).is_some() { direct } else { pointer("/options") };
            let slot = value.pointer_mut(&place).ok_or_else(no_such)?;
            *slot = match slot {
                Value::String(_) => Value::String(text.clone()),
                _ => serde_json::from_str(text).unwrap_or_else(|_| Value::String(text.clone())),
            };
        }
        Self::from_value(&value)
    }

    /// The scenario as JSON that has a place for every setting, also for those that files leave out.
    pub fn to_value(&self) -> Value {
        let mut value = serde_json::to_value(self).unwrap_or_default();
        if let Some(options) = value.get_mut("options") {
            options["settled"] = self.options.settled.into();
            options["deployment"]["replacement"] = self.options.deployment.replacement.to_string().into();
        }
        value
    }

    /// The scenario as a file has it.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default()
    }
}

const fn one() -> u64 {
    1
}

const fn yes() -> bool {
    true
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks like this")]
const fn is_true(value: &bool) -> bool {
    *value
}

fn ingester() -> String {
    "ingester".into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SMALL: &str =
        r#"{"name": "small", "until": "2m", "steps": [{"at": "30s", "do": {"kill": {"pod": "loki-1"}}}]}"#;

    #[test]
    fn a_scenario_reads_back_what_it_wrote() {
        let scenario = Scenario::parse(SMALL).unwrap();
        assert_eq!(scenario.steps[0].command, Command::Kill { pod: "loki-1".into(), dark: false });
        assert_eq!(Scenario::parse(&scenario.to_json()).unwrap(), scenario);
    }

    #[test]
    fn a_wrong_field_is_named_with_what_is_allowed() {
        let error = |json: &str| Scenario::parse(json).unwrap_err().to_string();
        let text = error(r#"{"name": "x", "until": "2m", "options": {"replication_factr": 3}}"#);
        assert!(text.starts_with("options.replication_factr: unknown field"), "{text}");
        let text = error(r#"{"name": "x", "until": "2m", "options": {"replication_factor": 0}}"#);
        assert_eq!(text, "options.replication_factor: 0 is not allowed; expected 1 to 100");
        let text = error(r#"{"name": "x", "until": "two"}"#);
        assert!(text.starts_with("until: "), "{text}");
        assert!(error("{").starts_with("scenario: "));
    }

    #[test]
    fn settings_change_what_they_name_and_nothing_else() {
        let scenario = Scenario::parse(SMALL).unwrap();
        let set = |path: &str, value: &str| scenario.with_settings(&[(path.into(), value.into())]);
        assert_eq!(set("replication_factor", "1").unwrap().options.replication_factor, 1);
        assert_eq!(
            set("options.memberlist.gossip_interval", "1s").unwrap().options.memberlist.gossip_interval,
            Span::secs(1)
        );
        assert_eq!(set("groups.0.count", "7").unwrap().options.groups[0].count, 7);
        let settled = set("settled", "true").unwrap();
        assert!(settled.options.settled && settled.to_json().contains("\"settled\": true"));
        assert!(!scenario.to_json().contains("settled"), "files without it stay as they were");
        assert!(matches!(set("memberlist.gosip", "1s"), Err(ScenarioError::NoSuchSetting { .. })));
        assert!(
            set("replication_factor", "many")
                .unwrap_err()
                .to_string()
                .starts_with("options.replication_factor: ")
        );
    }
}
