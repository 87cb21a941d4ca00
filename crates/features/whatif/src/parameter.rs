//! The input parameters of what-if questions: their allowed values, suggestions and validation.

use std::time::Duration;

pub(super) use ringside_change::assumptions::MAX_STREAMS;
use ringside_cluster::facts::times::{SETTINGS_IN_SECONDS, parse_time_in};
use ringside_engine::base::numbers::parse_number;
use ringside_simulator::share::MAX_LINK_BYTES;

use super::WhatifError;

/// An input parameter of a question.
#[derive(Debug)]
pub struct Parameter {
    /// The name on the command line. Where possible, it matches Loki's configuration: `replication_factor`.
    pub name: &'static str,
    pub label: &'static str,
    /// The allowed values.
    pub choice: AllowedValues,
    /// The values that the web UI suggests. If this is empty, the web UI suggests all allowed values.
    pub offered: &'static [&'static str],
    pub default: &'static str,
}

/// The values that a parameter accepts.
#[derive(Debug)]
pub enum AllowedValues {
    /// A whole number in an inclusive range.
    Number(usize, usize),
    /// One of a fixed list of values.
    OneOf(&'static [&'static str]),
    /// Any text. The question validates it.
    Text {
        /// Returns the values that the web UI suggests.
        offers: fn() -> Vec<SuggestedValue>,
    },
}

/// A value that the web UI suggests for a text parameter.
#[derive(Debug)]
pub struct SuggestedValue {
    pub value: String,
    /// The label that is displayed for the value.
    pub words: String,
    /// If `value` is the path of a setting to vary, a comma-separated list of values for that setting that
    /// produce different results.
    pub values: &'static str,
}

/// The parameter for the whole cluster's ingestion rate in MB/s, used by the questions about load.
pub(super) const INGEST_RATE_MB: Parameter =
    Parameter::new("megabytes", "MB/s of new logs", AllowedValues::Number(1, 100_000), "10");
/// Replaces the rate with a daily volume, such as `5 TB`.
pub(super) const PER_DAY: Parameter = Parameter::text("per_day", "or GB or TB a day", Vec::new, "");

pub(super) const STREAMS: Parameter =
    Parameter::new("streams", "active streams", AllowedValues::Number(1, MAX_STREAMS), "4000");
/// Loki's `max_global_streams_per_user`.
pub(super) const STREAM_LIMIT: Parameter =
    Parameter::new("stream_limit", "stream limit", AllowedValues::Number(0, MAX_STREAMS), "5000");

pub(super) const FACTOR: Parameter =
    Parameter::new("replication_factor", "replication factor", AllowedValues::Number(1, 7), "3")
        .with_suggestions(&["1", "2", "3", "4", "5"]);
pub(super) const HEARTBEAT_TIMEOUT: Parameter = Parameter::new(
    "heartbeat_timeout",
    "heartbeat timeout in seconds",
    AllowedValues::Number(10, 3600),
    "60",
)
.with_suggestions(&["10", "30", "60", "120", "300"]);
pub(super) const UPDATES: &[&str] = &["one-in-each-zone", "zone-after-zone", "one-at-a-time"];
pub(super) const HOW: Parameter =
    Parameter::new("how", "zones restart", AllowedValues::OneOf(UPDATES), UPDATES[0]);

const MODES: &[&str] = &["default", "distributed", "simple-scalable", "single-binary"];
pub(super) const MODE: Parameter =
    Parameter::new("mode", "Mode", AllowedValues::OneOf(MODES.split_at(1).1), MODES[1]);
/// By default, one ingester is a single binary, and several run in Distributed mode.
pub(super) const MODE_BY_SIZE: Parameter =
    Parameter::new("mode", "mode", AllowedValues::OneOf(MODES), "default");

/// The rollout operator's `maxUnavailablePct`.
pub(super) const ZONE_PERCENT: Parameter =
    Parameter::new("zone_percent", "% of a zone at once", AllowedValues::Number(1, 100), "33");
const STORAGES: &[&str] = &["unknown", "object-store", "filesystem", "own-volume", "empty-dir"];
pub(super) const STORAGE: Parameter =
    Parameter::new("storage", "Storage", AllowedValues::OneOf(STORAGES), "unknown")
        .with_suggestions(STORAGES.split_at(3).0);

const CHARTS: &[&str] = &["unknown", "grafana", "community", "retired", "older-community"];
pub(super) const CHART: Parameter =
    Parameter::new("chart", "Helm chart", AllowedValues::OneOf(CHARTS), "unknown")
        .with_suggestions(CHARTS.split_at(4).0);

const PLATFORMS: &[&str] = &["helm", "compose", "manifests", "process"];
pub(super) const PLATFORM: Parameter =
    Parameter::new("platform", "Installed with", AllowedValues::OneOf(PLATFORMS), PLATFORMS[0]);

pub(super) const DOWN_MINUTES: Parameter =
    Parameter::new("down_minutes", "minutes down a month, each", AllowedValues::Number(1, 1440), "60")
        .with_suggestions(&["10", "60", "600"]);

const SWITCH: AllowedValues = AllowedValues::OneOf(&["off", "on"]);
pub(super) const VOLUMES: Parameter = Parameter::new("volumes", "Volumes", SWITCH, "on");
pub(super) const FLUSH_ON_SHUTDOWN: Parameter =
    Parameter::new("flush_on_shutdown", "Flush on shutdown", SWITCH, "off");

pub(super) const UNREADY_PODS: Parameter = Parameter::new(
    "unready_pods",
    "Requests to unready pods",
    AllowedValues::OneOf(&["unknown", "on", "off"]),
    "unknown",
);

/// The bytes per second of a daily volume.
pub(super) fn parse_daily_volume(text: &str) -> Option<f64> {
    const SECONDS_PER_DAY: f64 = 86_400.0;

    let text = text.to_ascii_uppercase();
    let (number, unit) = [("GB", 1e9), ("TB", 1e12)]
        .into_iter()
        .find_map(|(name, unit)| Some((text.strip_suffix(name)?, unit)))?;
    let bytes = parse_number(number.trim())? * unit;
    (1e8..=1e16).contains(&bytes).then_some(bytes / SECONDS_PER_DAY)
}

/// The number that a time such as `2m` stands for, if the setting counts seconds or minutes.
pub(super) fn time_to_number(name: &str, text: &str) -> Option<String> {
    let unit = match name.strip_prefix("after_").unwrap_or(name) {
        "down_minutes" => Duration::from_mins(1),
        "pause" | "pace" | "outage" => Duration::from_secs(1),
        name if SETTINGS_IN_SECONDS.contains(&name) => Duration::from_secs(1),
        _ => return None,
    };
    Some(parse_time_in(unit, text)?.to_string())
}

impl Parameter {
    pub(super) const fn new(
        name: &'static str,
        label: &'static str,
        allowed: AllowedValues,
        default: &'static str,
    ) -> Self {
        Self { name, label, choice: allowed, offered: &[], default }
    }

    /// A parameter that takes any text.
    pub(super) const fn text(
        name: &'static str,
        label: &'static str,
        offers: fn() -> Vec<SuggestedValue>,
        default: &'static str,
    ) -> Self {
        Self::new(name, label, AllowedValues::Text { offers }, default)
    }

    /// Limits the values that the web UI suggests.
    pub(super) const fn with_suggestions(self, suggestions: &'static [&'static str]) -> Self {
        Self { offered: suggestions, ..self }
    }

    /// Validates and normalizes a value that the user typed.
    pub(super) fn parse(&self, text: &str) -> Result<String, WhatifError> {
        let text = text.trim();
        if text == self.default {
            return Ok(text.to_owned());
        }
        let allowed_description = match self.choice {
            AllowedValues::Number(min, max) => {
                let number = text.parse::<usize>().ok().filter(|number| (min..=max).contains(number));
                if let Some(number) = number {
                    return Ok(number.to_string());
                }
                format!("a whole number from {min} to {max}")
            }
            AllowedValues::OneOf(values) if values.contains(&text) => return Ok(text.to_owned()),
            AllowedValues::OneOf(values) => ringside_engine::base::text::format_list(values),
            AllowedValues::Text { .. } if self.name == PER_DAY.name && parse_daily_volume(text).is_none() => {
                "a number with GB or TB, from 0.1 GB to 10000 TB".into()
            }
            AllowedValues::Text { .. } if text.len() <= MAX_LINK_BYTES => return Ok(text.to_owned()),
            AllowedValues::Text { .. } => format!("at most {MAX_LINK_BYTES} characters"),
        };
        let value = text.chars().take(40).collect();
        Err(WhatifError::Value { name: self.name.to_owned(), value, allowed: allowed_description })
    }
}
