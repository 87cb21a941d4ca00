//! Writes answers as JSON and CSV, and reads queries from JSON and from links.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use ringside_cluster::endpoints::ring::{self, RingPage};
use ringside_engine::base::collect::CollectTree;
use ringside_engine::base::query;
use ringside_engine::dskit::ring::InstanceDesc;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::cluster::examples::EXAMPLES;
use super::{Estimate, WhatIfAnswer, WhatIfQuery, WhatifError};

/// The maximum number of runs per data point. More runs would take longer without improving the estimate.
const MAX_RUNS: u32 = 100_000;

/// The JSON form of a query, as saved in a file or sent by the web UI.
#[derive(Debug, Deserialize)]
pub(super) struct QueryJson {
    name: String,
    #[serde(default)]
    settings: BTreeMap<String, Value>,
    runs: Option<u32>,
    seed: Option<u64>,
    /// The JSON response of `/ring`.
    ring: Option<Value>,
}

impl QueryJson {
    pub(super) fn into_query(self) -> Result<WhatIfQuery, WhatifError> {
        let mut query = WhatIfQuery::new(&self.name)?;
        if let Some(ring) = &self.ring {
            query.use_real_ring(ring::parse(&ring.to_string())?)?;
        }
        for (name, value) in &self.settings {
            query.set(name, value.as_str().unwrap_or(&value.to_string()))?;
        }
        query.runs = self.runs.unwrap_or(query.runs).min(MAX_RUNS);
        query.seed = self.seed.unwrap_or(query.seed);
        Ok(query)
    }
}

impl WhatIfQuery {
    /// Parses `{"name", "settings"?, "runs"?, "seed"?, "ring"?}`. Also accepts a saved answer, and returns
    /// the query that produced it.
    pub fn from_json(text: &str) -> Result<Self, WhatifError> {
        let mut json: Value = serde_json::from_str(text)?;
        let query_json = json.get_mut("experiment").map(Value::take).unwrap_or(json);
        serde_json::from_value::<QueryJson>(query_json)?.into_query()
    }

    /// Parses the URL of a question: `…/whatif/lose-ingesters.html?zones=3`. An unknown or invalid parameter
    /// is an error.
    pub fn from_link(link: &str) -> Result<Self, WhatifError> {
        let link = link.split('#').next().unwrap_or_default();
        let (path, query_string) = link.split_once('?').unwrap_or((link, ""));
        let name = path.rsplit('/').next().unwrap_or_default();
        let name = name.strip_suffix(".html").unwrap_or(name);
        let example = EXAMPLES.iter().find(|example| example.page == name || name == "index");
        let query_string = match example {
            Some(example) if matches!(query_string, "" | "example") => example.settings,
            _ => query_string,
        };
        let mut parsed_query = if example.is_some() { Self::blank_survival() } else { Self::new(name)? };
        // `embed` and `theme` only control how the web UI looks in an iframe, and `example` what its tab keeps.
        let settings =
            query::decode(query_string).filter(|(name, _)| !matches!(*name, "embed" | "theme" | "example"));
        for (name, value) in settings {
            // A value that can't be decoded becomes U+FFFD, which isn't a valid value of any parameter.
            parsed_query.set(name, &value.unwrap_or_else(|| "\u{fffd}".to_owned()))?;
        }
        Ok(parsed_query)
    }

    fn settings_json(&self) -> Map<String, Value> {
        self.settings().map(|(knob, value)| (knob.name.to_owned(), number_or_string(value))).collect_tree()
    }

    fn to_json(&self) -> Value {
        let mut json = json!({
            "name": self.question.name,
            "settings": self.settings_json(),
            "runs": self.runs,
            "seed": self.seed,
        });
        for (name, value) in self.further.iter().chain(&self.trial) {
            json["settings"][name] = number_or_string(value);
        }
        if let Some(page) = &self.ring {
            json["ring"] = ring_to_json(page);
        }
        json
    }
}

impl WhatIfAnswer {
    /// Serializes the answer and its query as `{"experiment", "headline", "detail", "method", "points":
    /// [{"at": {…}, "metrics": {name: {"value", "low", "high", "runs"}}}]}`.
    pub fn to_json(&self, query: &WhatIfQuery) -> Value {
        let point = |(point, row): (&super::DataPoint, Option<&str>)| {
            let mut coordinates = query.settings_json();
            coordinates.insert(self.axis.to_owned(), number_or_string(&point.at));
            coordinates.extend(row.map(|row| (format!("{}_too", self.axis), number_or_string(row))));
            let metric_json = |(name, estimate): &(&str, Estimate)| {
                let Estimate { value, low, high, runs } = estimate;
                ((*name).to_owned(), json!({ "value": value, "low": low, "high": high, "runs": runs }))
            };
            json!({ "at": coordinates, "metrics": point.metrics.iter().map(metric_json).collect_tree::<Map<_, _>>() })
        };
        json!({
            "experiment": query.to_json(),
            "headline": self.headline,
            "detail": self.detail,
            "method": self.method,
            "points": self.points_with_rows().map(point).collect::<Vec<_>>(),
        })
    }

    /// Formats the answer as CSV, with one line for each data point and metric. Numbers are rounded to nine
    /// decimals, because later digits can change in a JSON round trip.
    pub fn to_csv(&self) -> String {
        let second_axis_header =
            if self.grid.is_some() { format!("{}_too,", self.axis) } else { String::new() };
        let mut csv = format!("{},{second_axis_header}metric,value,low,high,runs\n", self.axis);
        for (point, row) in self.points_with_rows() {
            let coordinates =
                std::iter::once(point.at.as_str()).chain(row).map(escape_csv).collect::<Vec<_>>().join(",");
            for (name, Estimate { value, low, high, runs }) in &point.metrics {
                // Writing to a String cannot fail.
                let _ = writeln!(csv, "{coordinates},{name},{value:.9},{low:.9},{high:.9},{runs}");
            }
        }
        csv
    }
}

/// The fields of a `/ring` response that questions use, in that endpoint's JSON format.
pub(super) fn ring_to_json(page: &RingPage) -> Value {
    let instance_json = |(id, instance): (&Arc<str>, &InstanceDesc)| {
        let (state, tokens) = (page.shown_state(id), &instance.tokens[..]);
        json!({ "id": **id, "state": state, "zone": *instance.zone, "tokens": tokens })
    };
    json!({ "shards": page.desc.ingesters.iter().map(instance_json).collect::<Vec<_>>() })
}

pub(super) fn number_or_string(value: &str) -> Value {
    value.parse::<u64>().map_or_else(|_| json!(value), |number| json!(number))
}

/// Escapes a CSV field. A field that looks like a formula gets a leading `'`, because spreadsheets would
/// evaluate it.
fn escape_csv(field: &str) -> String {
    let field = if field.starts_with(['=', '+', '-', '@', '\t', '\r']) {
        format!("'{field}")
    } else {
        field.to_owned()
    };
    if field.contains([',', '"', '\n', '\r']) { format!("\"{}\"", field.replace('"', "\"\"")) } else { field }
}
