//! The part of a recording that has a source's `/metrics` and `/ready`.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use ringside_engine::base::time::WallTime;
use serde::{Deserialize, Serialize};

use crate::endpoints::ready::Readiness;
use crate::history::{MAX_SERIES_BYTES, SourceHistory};

const READINESS_WORDS: [(Readiness, &str); 4] = [
    (Readiness::Ready, "ready"),
    (Readiness::NotYet, "not-yet"),
    (Readiness::Starting, "starting"),
    (Readiness::Stopping, "stopping"),
];

#[derive(Serialize, Deserialize, Default)]
#[serde(default)]
pub(super) struct ReadingsJson {
    /// Names with their labels.
    series: Vec<String>,
    metrics: Vec<MetricsJson>,
    /// Each change, with its time.
    ready: Vec<(String, String)>,
}

#[derive(Serialize, Deserialize)]
struct MetricsJson {
    at: String,
    interval_secs: u16,
    /// In the order of `series`. Those that are missing at the end didn't exist yet.
    values: Vec<Option<f64>>,
}

impl ReadingsJson {
    pub(super) fn new(history: &SourceHistory) -> Self {
        let mut json = Self::default();
        let mut indices = BTreeMap::new();
        for frame in history.metrics() {
            let mut values = Vec::new();
            for (series, value) in frame.text().lines().filter_map(|line| line.rsplit_once(' ')) {
                let index = *indices.entry(series).or_insert_with(|| {
                    json.series.push(series.to_owned());
                    json.series.len() - 1
                });
                values.resize(values.len().max(index + 1), None);
                values[index] = value.parse().ok();
            }
            let interval_secs = frame.interval.as_secs().try_into().unwrap_or(u16::MAX);
            json.metrics.push(MetricsJson { at: frame.at.to_rfc3339(), interval_secs, values });
        }

        for (at, readiness) in history.readiness_changes() {
            let word = READINESS_WORDS.iter().find(|(state, _)| *state == readiness);
            json.ready.extend(word.map(|(_, word)| (at.to_rfc3339(), (*word).to_owned())));
        }
        json
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.metrics.is_empty() && self.ready.is_empty()
    }

    /// The error is the path of what is invalid, and the reason.
    pub(super) fn add_to(&self, history: &mut SourceHistory) -> Result<(), String> {
        if self.series.iter().any(|series| series.len() > MAX_SERIES_BYTES) {
            return Err(format!("series: one is longer than {MAX_SERIES_BYTES} bytes"));
        }
        for (index, reading) in self.metrics.iter().enumerate() {
            let at =
                WallTime::parse_rfc3339(&reading.at).map_err(|error| format!("metrics[{index}]: {error}"))?;
            let mut text = String::new();
            for (series, value) in self.series.iter().zip(&reading.values) {
                if let Some(value) = value {
                    let _ = writeln!(text, "{series} {value}");
                }
            }
            history.record_metrics(at, &text, Duration::from_secs(reading.interval_secs.into()));
        }

        for (index, (at, word)) in self.ready.iter().enumerate() {
            let at = WallTime::parse_rfc3339(at).map_err(|error| format!("ready[{index}]: {error}"))?;
            let known = READINESS_WORDS.iter().find(|(_, other)| other == word);
            let (readiness, _) = known.ok_or_else(|| format!("ready[{index}]: this is not a state"))?;
            history.record_readiness(at, *readiness);
        }
        Ok(())
    }
}
