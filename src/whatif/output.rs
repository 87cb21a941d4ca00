//! Answers as JSON and CSV, and questions as JSON.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{Answer, Asked, Estimate, WhatifError};
use crate::base::query;
use crate::cluster::endpoints::ring;
use crate::cluster::endpoints::ring::RingPage;
use crate::dskit::ring::InstanceDesc;

/// The most runs of a point. More only cost time.
const MOST_RUNS: u32 = 100_000;

/// A question as a file or a page has it.
#[derive(Debug, Deserialize)]
pub(super) struct Experiment {
    name: String,
    #[serde(default)]
    settings: BTreeMap<String, Value>,
    runs: Option<u32>,
    seed: Option<u64>,
    /// A ring page as JSON.
    ring: Option<Value>,
}

impl Experiment {
    pub(super) fn read(self) -> Result<Asked, WhatifError> {
        let mut asked = Asked::new(&self.name)?;
        if let Some(ring) = &self.ring {
            asked.start_from(ring::parse(&ring.to_string())?)?;
        }
        for (name, value) in &self.settings {
            asked.set(name, value.as_str().unwrap_or(&value.to_string()))?;
        }
        asked.runs = self.runs.unwrap_or(asked.runs).min(MOST_RUNS);
        asked.seed = self.seed.unwrap_or(asked.seed);
        Ok(asked)
    }
}

impl Asked {
    /// Reads `{"name", "settings"?, "runs"?, "seed"?, "ring"?}`, or an answer that was saved, to ask the same again.
    pub fn from_json(text: &str) -> Result<Self, WhatifError> {
        let mut json: Value = serde_json::from_str(text)?;
        let experiment = json.get_mut("experiment").map(Value::take).unwrap_or(json);
        serde_json::from_value::<Experiment>(experiment)?.read()
    }

    /// Reads the address of a question's page: `…/whatif/lose-ingesters.html?zones=3`. Each of its values is taken, or refused.
    pub fn from_link(link: &str) -> Result<Self, WhatifError> {
        let link = link.split('#').next().unwrap_or_default();
        let (page, settings) = link.split_once('?').unwrap_or((link, ""));
        let name = page.rsplit('/').next().unwrap_or_default();
        let mut asked = Self::new(name.strip_suffix(".html").unwrap_or(name))?;
        // These say how the page looks in a frame.
        let settings = query::read(settings).filter(|(name, _)| !matches!(*name, "embed" | "theme"));
        for (name, value) in settings {
            // A value that can't be read is no value of any setting.
            asked.set(name, &value.unwrap_or_else(|| "\u{fffd}".to_owned()))?;
        }
        Ok(asked)
    }

    fn to_json(&self) -> Value {
        let settings = self.settings().map(|(knob, value)| (knob.name.to_owned(), typed(value)));
        let mut json = json!({
            "name": self.question.name,
            "settings": Map::from_iter(settings),
            "runs": self.runs,
            "seed": self.seed,
        });
        if let Some(page) = &self.ring {
            json["ring"] = ring(page);
        }
        json
    }
}

impl Answer {
    /// `{"experiment", "headline", "detail", "method", "points": [{"at": {…}, "metrics": {name: {"value", "low", "high", "runs"}}}]}`.
    pub fn to_json(&self, asked: &Asked) -> Value {
        let settings =
            Vec::from_iter(asked.settings().map(|(knob, value)| (knob.name.to_owned(), typed(value))));
        let point = |(point, row): (&super::Point, Option<&str>)| {
            let mut at = Map::from_iter(settings.iter().cloned());
            at.insert(self.axis.to_owned(), typed(&point.at));
            at.extend(row.map(|row| (format!("{}_too", self.axis), typed(row))));
            let metric = |(name, estimate): &(&str, Estimate)| {
                let Estimate { value, low, high, runs } = estimate;
                ((*name).to_owned(), json!({ "value": value, "low": low, "high": high, "runs": runs }))
            };
            json!({ "at": at, "metrics": Map::from_iter(point.metrics.iter().map(metric)) })
        };
        json!({
            "experiment": asked.to_json(),
            "headline": self.headline,
            "detail": self.detail,
            "method": self.method,
            "points": Vec::from_iter(self.places().map(point)),
        })
    }

    /// A line for each point and metric; nine digits, since the last ones depend on how often a number was written down.
    pub fn to_csv(&self) -> String {
        let second = if self.grid.is_some() { format!("{}_too,", self.axis) } else { String::new() };
        let mut out = format!("{},{second}metric,value,low,high,runs\n", self.axis);
        for (point, row) in self.places() {
            let at = std::iter::once(point.at.as_str()).chain(row).map(quoted).collect::<Vec<_>>().join(",");
            for (name, Estimate { value, low, high, runs }) in &point.metrics {
                // Writing to a String cannot fail.
                let _ = writeln!(out, "{at},{name},{value:.9},{low:.9},{high:.9},{runs}");
            }
        }
        out
    }
}

/// The important part of a ring page, in its own format.
fn ring(page: &RingPage) -> Value {
    let shard = |(id, instance): (&Arc<str>, &InstanceDesc)| {
        let (state, tokens) = (page.shown_state(id), &instance.tokens[..]);
        json!({ "id": **id, "state": state, "zone": *instance.zone, "tokens": tokens })
    };
    json!({ "shards": Vec::from_iter(page.desc.ingesters.iter().map(shard)) })
}

fn typed(value: &str) -> Value {
    value.parse::<u64>().map_or_else(|_| json!(value), |number| json!(number))
}

/// A field as CSV has it; spreadsheets would run what looks like a formula.
fn quoted(field: &str) -> String {
    let field = if field.starts_with(['=', '+', '-', '@', '\t', '\r']) {
        format!("'{field}")
    } else {
        field.to_owned()
    };
    if field.contains([',', '"', '\n', '\r']) { format!("\"{}\"", field.replace('"', "\"\"")) } else { field }
}
