//! Optional inputs for a plan that no values file contains, such as the WAL replay time or the chart version.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::facts::times::parse_time_in;
use ringside_cluster::version::Version;
use ringside_engine::base::text::format_list;

use super::PlanError;

/// The numeric settings, each with its maximum.
const NUMERIC_SETTINGS: [(&str, u32); 5] = [
    ("wal_replay", 3_600),
    ("flush_time", 3_600),
    ("streams_per_push", 10_000),
    ("ingesters", 1_000),
    ("megabytes", 1_000_000),
];
const VERSION_SETTINGS: [&str; 2] = ["chart_version", "old_chart_version"];

/// The settings that the user supplied. For missing ones, the plan uses its assumptions.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct PlanSettings {
    pub(super) numbers: BTreeMap<&'static str, f64>,
    /// It comes from the context, because a link to a plan must not keep it.
    pub(super) today: Option<String>,
    pub(super) chart_versions: BTreeMap<&'static str, String>,
    /// The StatefulSets, by name or component, that a job recreates when an immutable field changes.
    pub(super) recreated: Vec<String>,
    /// Whether an excerpt of values is completed with the chart's defaults, which no gate may do.
    pub(super) completes_excerpts: bool,
    pub(super) has_masked_secrets: bool,
    /// Whether both sides only have Loki's parts of their files.
    pub(super) is_trimmed: bool,
}

/// All that `--set` takes. A number comes with its range.
pub fn list_settings() -> Vec<(&'static str, Option<[u32; 2]>)> {
    let numbers = NUMERIC_SETTINGS.map(|(name, max)| (name, Some([minimum_of(name), max])));
    let texts = VERSION_SETTINGS.into_iter().chain(["recreated"]).map(|name| (name, None));
    numbers.into_iter().chain(texts).collect()
}

fn minimum_of(name: &str) -> u32 {
    matches!(name, "streams_per_push" | "ingesters").into()
}

impl PlanSettings {
    pub(super) fn parse(input: &BTreeMap<String, String>) -> Result<Self, PlanError> {
        let mut settings = Self::default();
        for (key, value) in input.iter().filter(|(_, value)| !value.trim().is_empty()) {
            let value = value.trim();
            let invalid_value = |name: &'static str, allowed: String| PlanError::Value {
                name,
                value: value.chars().take(40).collect(),
                allowed,
            };
            if let Some((name, max)) = NUMERIC_SETTINGS.into_iter().find(|(name, _)| name == key) {
                let min = f64::from(minimum_of(name));
                let number = match (name, parse_time_in(Duration::from_secs(1), value)) {
                    ("wal_replay" | "flush_time", Some(secs)) => Some(secs as f64),
                    _ => value.parse().ok(),
                };
                let number = number.filter(|number| (min..=f64::from(max)).contains(number));
                let number = number.filter(|number| name == "megabytes" || number.fract() == 0.0);
                settings.numbers.insert(
                    name,
                    number.ok_or_else(|| invalid_value(name, format!("a number from {min} to {max}")))?,
                );
            } else if let Some(name) = VERSION_SETTINGS.into_iter().find(|name| name == key) {
                let version = value.trim_start_matches('v');
                if Version::parse(version).is_none() {
                    return Err(invalid_value(name, "a chart version, such as 18.11.0".into()));
                }
                settings.chart_versions.insert(name, version.to_owned());
            } else if key == "recreated" {
                settings.recreated = value.split(',').map(|name| name.trim().to_owned()).collect();
            } else {
                let known: Vec<_> = list_settings().into_iter().map(|(name, _)| name).collect();
                let known = format_list(&known);
                return Err(PlanError::Setting { name: key.chars().take(40).collect(), known });
            }
        }
        Ok(settings)
    }

    pub(super) fn number(&self, name: &str) -> Option<f64> {
        self.numbers.get(name).copied()
    }

    /// A numeric setting as a whole number.
    pub(super) fn count(&self, name: &str) -> Option<usize> {
        self.number(name).map(|number| number as usize)
    }
}
