//! What no values file says, and the reader may know.

use std::collections::BTreeMap;

use super::PlanError;

/// Each setting with the most that it may be.
const NUMBERS: [(&str, u32); 5] = [
    ("wal_replay", 3_600),
    ("flush", 3_600),
    ("streams_per_push", 10_000),
    ("ingesters", 1_000),
    ("megabytes", 1_000_000),
];
const RELEASES: [&str; 2] = ["chart", "old_chart"];

/// Their values; nothing for what is assumed.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Settings {
    numbers: BTreeMap<&'static str, f64>,
    /// Releases of the chart.
    releases: BTreeMap<&'static str, String>,
}

impl Settings {
    pub(super) fn read(given: &BTreeMap<String, String>) -> Result<Self, PlanError> {
        let mut settings = Self::default();
        for (key, value) in given.iter().filter(|(_, value)| !value.trim().is_empty()) {
            let value = value.trim();
            let wrong = |name: &'static str, allowed: String| PlanError::Value {
                name,
                value: value.chars().take(40).collect(),
                allowed,
            };
            if let Some((name, most)) = NUMBERS.into_iter().find(|(name, _)| name == key) {
                let least = if matches!(name, "streams_per_push" | "ingesters") { 1.0 } else { 0.0 };
                let number = value.parse().ok().filter(|number| (least..=f64::from(most)).contains(number));
                let number = number.filter(|number| name == "megabytes" || number.fract() == 0.0);
                settings.numbers.insert(
                    name,
                    number.ok_or_else(|| wrong(name, format!("a number from {least} to {most}")))?,
                );
            } else if let Some(name) = RELEASES.into_iter().find(|name| name == key) {
                let release = value.trim_start_matches('v');
                let is_release = release.split('.').count() == 3
                    && release.split('.').all(|part| part.parse::<u32>().is_ok());
                if !is_release {
                    return Err(wrong(name, "a release of the chart, such as 18.11.0".into()));
                }
                settings.releases.insert(name, release.to_owned());
            } else {
                let known = NUMBERS.iter().map(|(name, _)| *name).chain(RELEASES);
                let known = crate::base::text::list(&Vec::from_iter(known));
                return Err(PlanError::Setting { name: key.chars().take(40).collect(), known });
            }
        }
        Ok(settings)
    }

    pub(super) fn number(&self, name: &str) -> Option<f64> {
        self.numbers.get(name).copied()
    }

    pub(super) fn count(&self, name: &str) -> Option<usize> {
        self.number(name).map(|number| number as usize)
    }

    pub(super) fn release(&self, name: &str) -> Option<&str> {
        self.releases.get(name).map(String::as_str)
    }
}
