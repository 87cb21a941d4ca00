//! The scenario format, which describes a run. Files, links, tests and the CLI all use it.
//!
//! Version 1 is a subset of version 2, so one reader takes both. Only the writer needs to know the version.

pub(super) mod command;
pub(super) mod condition;
pub(crate) mod cost;
mod describe;
pub(super) mod error;
pub(super) mod hosting;
pub(super) mod options;
pub(super) mod pod_settings;
#[cfg(test)]
mod schema_tests;
pub(super) mod settings;
pub(super) mod span;
pub(super) mod step;
pub(super) mod validate;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Expectation, GoDuration, Options, RunSettings, TimedCommand};
use crate::base::json::{self, JsonError};

/// A cluster, the commands for it, and the expected results.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The version of the format. Ringside writes 2 if the scenario uses anything that is marked as version 2
    /// here, so that older releases refuse it.
    #[serde(default, rename = "ringside", skip_serializing_if = "Option::is_none")]
    pub version_marker: Option<u64>,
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
    #[serde(default, skip_serializing_if = "RunSettings::is_default")]
    pub settings: RunSettings,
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

impl Default for Scenario {
    fn default() -> Self {
        Self {
            version_marker: None,
            name: String::new(),
            title: String::new(),
            about: String::new(),
            seed: one(),
            until: GoDuration::ZERO,
            options: Options::default(),
            settings: RunSettings::default(),
            steps: Vec::new(),
            watch: Vec::new(),
            expect: Vec::new(),
        }
    }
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

/// Converts a JSON error. Errors at the top level are reported under `root_name`.
fn to_scenario_error(root_name: &str, error: JsonError) -> ScenarioError {
    let field = if error.path == "." { root_name.to_owned() } else { error.path };
    ScenarioError::Shape { field, reason: error.reason }
}

// Whatever reads or writes JSON is `#[inline]`, so that it is compiled with its caller. In the page, that is
// optimised for size, and shares one copy of serde's code.
impl Scenario {
    pub const LATEST_VERSION: u64 = 2;

    /// The oldest version of the format that can hold this run.
    pub fn version(&self) -> u64 {
        let of_settings = if self.settings.is_default() { 1 } else { 2 };
        let of_steps = self.steps.iter().map(|step| step.command.version());
        let of_conditions = self.expect.iter().map(|expectation| expectation.condition.version());
        of_steps.chain(of_conditions).fold(of_settings, u64::max)
    }

    /// Returns the first invalid value, or an error if the run would be too expensive.
    pub fn check(&self) -> Result<(), OptionsError> {
        self.options.check()?;
        self.settings.check(&self.options)?;
        self.check_cost_with(&[])
    }

    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let mut spec: Self = json::parse(json).map_err(|error| to_scenario_error("scenario", error))?;
        if let Some(version) = spec.version_marker.take()
            && !(1..=Self::LATEST_VERSION).contains(&version)
        {
            let reason = format!("this Ringside reads versions 1 and 2, but not {version}; update it");
            return Err(ScenarioError::Shape { field: "ringside".into(), reason });
        }
        spec.check()?;
        Ok(spec)
    }

    /// The scenario as JSON that includes every option, even those that files omit.
    #[inline]
    pub fn to_value(&self) -> Value {
        let mut value = serde_json::to_value(self).unwrap_or_default();
        value["options"]["settled"] = self.options.settled.into();
        value["options"]["deployment"]["replacement"] =
            self.options.deployment.replacement.to_string().into();
        value
    }

    /// Returns a copy with `(path, value)` settings applied. A path is a dotted JSON path, with or without
    /// its leading `options.` or `settings.`, and a value is JSON or plain text.
    #[inline]
    pub fn with_settings(&self, settings: &[(String, String)]) -> Result<Self, ScenarioError> {
        let mut value = self.to_value();
        value["settings"] = serde_json::to_value(self.settings).unwrap_or_default();
        // These are omitted while they have their defaults, and only what is there can be set.
        value["settings"]["chunks"] = serde_json::to_value(self.settings.chunks).unwrap_or_default();
        value["settings"]["unready_pods_get_requests"] = self.settings.unready_pods_get_requests.into();
        value["settings"]["waits_for_ready"] = self.settings.waits_for_ready.into();
        value["settings"]["index"]["worst_case"] = self.settings.index.worst_case.into();
        value["settings"]["deletes_claims"] = self.settings.deletes_claims.into();
        value["settings"]["pinned"] = self.settings.pinned.into();
        value["settings"]["skips_empty_wal"] = self.settings.skips_empty_wal.into();
        value["settings"]["stored_logs"] = self.settings.stored_logs.into();
        value["settings"]["gateways"] = self.settings.gateways.into();
        apply_settings(&mut value, settings)?;
        Self::parse(&value.to_string())
    }

    /// The run as it is written where nothing around it gives the version.
    pub fn versioned(&self) -> impl Serialize + use<> {
        let version = self.version();
        Self { version_marker: (version > 1).then_some(version), ..self.clone() }
    }

    /// The run in the file format of scenarios.
    #[inline]
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(&self.versioned()).unwrap_or_default()
    }

    #[inline]
    pub fn from_value(value: &Value) -> Result<Self, ScenarioError> {
        Self::parse(&value.to_string())
    }
}

/// Sets `(path, value)` pairs in the JSON of a scenario.
#[inline]
fn apply_settings(scenario: &mut Value, settings: &[(String, String)]) -> Result<(), ScenarioError> {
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

/// The default value 1, for `#[serde(default = "one")]`.
pub(super) const fn one() -> u64 {
    1
}

/// The default value `true`, for `#[serde(default = "yes")]`.
pub(super) const fn yes() -> bool {
    true
}

/// The default ring name, for `#[serde(default = "ingester")]`.
fn ingester() -> String {
    "ingester".into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Command;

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
