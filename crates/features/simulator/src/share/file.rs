//! Saves and loads a run as a file: `{"ringside": 1, "scenario": …, "at": "42.18s", …}`, or a bare scenario. The
//! version is the oldest that can hold the run.

use ringside_engine::base::json;
use ringside_engine::sim::{Scenario, ScenarioError};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::link::{format_instant, parse_fingerprint, parse_instant};
use super::{LinkError, RunLink, check_length};

pub const MAX_FILE_BYTES: usize = 20_000_000;

/// The file format: a scenario, plus the instant and the state of the UI.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RunFile<S> {
    /// The version of the file format.
    ringside: u64,
    at: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    view: String,
    /// The second diagram, if two are shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    view2: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    observer: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    selected: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    follow: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stream: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    position: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    fingerprint: Option<String>,
    scenario: S,
}

impl RunLink {
    /// Serializes the permalink as the contents of a file, in pretty-printed JSON.
    pub fn to_file(&self) -> String {
        let file = RunFile {
            ringside: self.scenario.version(),
            at: format_instant(self.at),
            view: self.picture.clone(),
            view2: self.second.clone(),
            observer: self.observer.clone(),
            selected: self.selected.clone(),
            follow: self.follow.clone(),
            stream: self.stream.clone(),
            position: self.position,
            fingerprint: self.fingerprint.map(|fingerprint| format!("{fingerprint:016x}")),
            scenario: &self.scenario,
        };
        serde_json::to_string_pretty(&file).unwrap_or_default()
    }

    /// Parses a file. A file with only a scenario opens at the scenario's start.
    pub fn from_file(text: &str) -> Result<Self, LinkError> {
        check_length("the file", text.len(), MAX_FILE_BYTES)?;
        match text.trim_start().chars().next() {
            None => return Err(shape_error("file", "it is empty".into())),
            Some('{' | '[') => {}
            Some(_) => {
                return Err(shape_error(
                    "file",
                    "it isn't JSON; a scenario begins with {, without a fence or a comment".into(),
                ));
            }
        }
        let value: Value =
            serde_json::from_str(text).map_err(|error| shape_error("file", error.to_string()))?;
        let version = value.get("ringside");
        match version.map(Value::as_u64) {
            None | Some(Some(1..=Scenario::LATEST_VERSION)) => {}
            Some(None | Some(0)) => {
                let reason = "the format’s version must be the number 1 or 2, without quotes";
                return Err(shape_error("ringside", reason.into()));
            }
            Some(Some(newer)) => return Err(LinkError::Version { version: newer.to_string() }),
        }
        if version.is_none() || ["name", "until"].iter().any(|key| value.get(key).is_some()) {
            return Ok(Self::new(Scenario::parse(text)?));
        }
        let file: RunFile<Value> =
            json::parse(text).map_err(|error| shape_error(&error.path, error.reason))?;
        let invalid_value = |name, value: &str, allowed: &str| LinkError::Value {
            name,
            value: value.chars().take(80).collect(),
            allowed: allowed.to_owned(),
        };
        let at = parse_instant(&file.at)
            .ok_or_else(|| invalid_value("at", &file.at, "a duration such as 42.18s or 1m0s"))?;
        let fingerprint = file.fingerprint.as_deref().map(|text| {
            parse_fingerprint(text).ok_or_else(|| invalid_value("fingerprint", text, "16 hexadecimal digits"))
        });
        Ok(Self {
            scenario: Scenario::from_value(&file.scenario)?,
            at,
            picture: file.view,
            second: file.view2,
            observer: file.observer,
            selected: file.selected,
            follow: file.follow,
            stream: file.stream,
            position: file.position,
            fingerprint: fingerprint.transpose()?,
        })
    }
}

/// The error for JSON with the wrong structure. The path `.` (the root) is reported as `file`.
fn shape_error(field: &str, reason: String) -> LinkError {
    let field = if field == "." { "file" } else { field };
    ScenarioError::Shape { field: field.to_owned(), reason }.into()
}
