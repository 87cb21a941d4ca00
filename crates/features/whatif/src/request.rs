//! The JSON protocol between the web UI and its workers. One worker can do everything. With several workers,
//! the runs are split among them, and any of them computes the answer.
//!
//! | request | response |
//! | --- | --- |
//! | `{"name", "settings", "runs"?, "seed"?, "width"?}` | the answer; or `{"jobs", "runs"}` if jobs have to run first |
//! | that request plus `"job", "from", "to"` | `{"samples"}`: the results of those runs of that job |
//! | that request plus `"samples"` of all jobs | the answer |
//! | a request for `compare`, plus `"first": true` to leave out all simulations, or `"table": true` that of the steps | the answer, with its HTML and Markdown |
//! | a request for `survives`, plus the `"rows"` of its last response and the state's `"finding"` and `"whose"` | `{"html", "rows"}`: the next step; the last has `"share"` |
//! | that request plus `"tour": true`, with the `"rows"` that are done | `{"html", "tour"}`: the ways into the tour, and its block or null |
//! | any of those three, plus the state's `"files"` and the time as `"now"` | the same, checked against those files |
//! | `{"try"}`: a request of an experiment | see `experiment/request.rs` |
//! | `{"cards", "at"}`: a run's link, and the playhead | `{"html"}`: its pods |
//! | `{"read"}`: a ring, Helm values or a configuration | `{"settings", "note", "unknown", "ring"}`: the cluster in it |
//! | `{"summarize"}`: a list of names and texts | the table's headline for them, or null |
//! | `{"state", "edits"}` | the page's next state |
//! | `{"candidates"}`: the paths in a folder | which of them to read, and the limits |
//! | an invalid request | `{"error"}` |

use std::sync::Arc;
use std::time::Duration;

use ringside_change::outcome::EventOutcome;
use ringside_cluster::facts::{FindingWords, Named, Outline};
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg;
use ringside_draw::svg::SvgColours;
use ringside_engine::base::time::WallTime;
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_simulator::share::RunLink;
use serde::Deserialize;
use serde_json::{Value, json};

use super::chart::BarChart;
use super::chart::heat_map::HeatMap;
use super::cluster::reading;
use super::compare::{self, Depth};
use super::files::folder::select_candidates;
use super::output::QueryJson;
use super::run_view::cards::render_linked_cards;
use super::supplement::{AnswerTable, Supplement};
use super::survives::page::{prepare_tour, take_step};
use super::survives::summary::Summary;
use super::{Estimate, Samples, WhatIfAnswer, WhatIfQuery, WhatifError, experiment, page_state};

/// Charts come in two fixed sizes, which the web UI scales, so that a new chart is never larger than the
/// previous one.
const WIDE_CHART: Size = Size { width: 920.0, height: 380.0 };
const NARROW_CHART: Size = Size { width: 350.0, height: 300.0 };

#[derive(Deserialize)]
struct WorkerRequest {
    /// The what-if query.
    #[serde(flatten)]
    experiment: QueryJson,
    /// The width available for the chart, in pixels.
    width: Option<f64>,
    /// The index of the job to run, if the request asks for samples.
    job: Option<usize>,
    /// The index of the first run to execute.
    #[serde(default)]
    from: u32,
    /// The index after the last run to execute.
    #[serde(default)]
    to: u32,
    /// The results of all jobs, if the request asks for the answer.
    samples: Option<Vec<Samples>>,
    /// Whether a comparison leaves out what needs a simulation.
    #[serde(default)]
    first: bool,
    /// Whether a comparison only simulates what its table needs.
    #[serde(default)]
    table: bool,
    /// The finished rows of what a cluster survives.
    rows: Option<Vec<Vec<Option<EventOutcome>>>>,
    /// Whether it asks for that cluster's tour, in place of the table's next step.
    #[serde(default)]
    tour: bool,
    /// What the page's state has of a finding that stops Loki.
    finding: Option<FindingWords>,
    /// What it has of the reader's files.
    files: Option<Outline>,
    /// Where its cluster is from.
    #[serde(default)]
    whose: String,
    /// In seconds since 1970.
    now: Option<u32>,
}

/// Handles a JSON request from the web UI.
pub fn respond(request: &str) -> String {
    respond_with_progress(request, &mut |_| {})
}

/// `report_progress` gets how much time of a route has been simulated.
pub fn respond_with_progress(request: &str, report_progress: &mut dyn FnMut(Duration)) -> String {
    let mut handle = |json: Value| match json["read"].as_str() {
        Some(text) => reading::read_cluster(text).map_err(|error| error.to_string()),
        None if let Some(edits) = json["edits"].as_array() => {
            page_state::apply(&json["state"], edits).map_err(|error| error.to_string())
        }
        None if let Some(files) = json["summarize"].as_array() => {
            let files: Vec<_> =
                files.iter().filter_map(|file| file[0].as_str().zip(file[1].as_str())).collect();
            Ok(json!(Summary::of_files(&files)))
        }
        None if json.get("try").is_some() => {
            let request =
                experiment::request::Request::deserialize(&json["try"]).map_err(|error| error.to_string())?;
            request.respond().map_err(|error| error.to_string())
        }
        None if let Some(paths) = json["candidates"].as_array() => Ok(select_candidates(paths)),
        None if let Some(link) = json["cards"].as_str() => {
            let cards = render_linked_cards(link, json["at"].as_i64().unwrap_or_default());
            cards.map(|cards| json!({ "html": cards.0 })).map_err(|error| error.to_string())
        }
        None => {
            let request = serde_json::from_value(json).map_err(|error| error.to_string())?;
            handle_request(request, report_progress).map_err(|error| error.to_string())
        }
    };
    let response = match serde_json::from_str::<Value>(request) {
        Ok(json) => handle(json).unwrap_or_else(|error| json!({ "error": error })),
        Err(error) => json!({ "error": error.to_string() }),
    };
    response.to_string()
}

fn handle_request(
    request: WorkerRequest,
    report_progress: &mut dyn FnMut(Duration),
) -> Result<Value, WhatifError> {
    let mut query = request.experiment.into_query()?;
    query.source = ClusterSource::named(&request.whose).unwrap_or_default();
    query.outline = request.files.map(Arc::new);
    query.now = request.now.map(|secs| WallTime::from_unix_secs(secs.into()));
    if query.is_survival() {
        return if request.tour {
            Ok(prepare_tour(&query, request.rows.unwrap_or_default()))
        } else {
            take_step(&query, request.rows, request.finding)
        };
    }
    if query.is_comparison() {
        let depth = if request.first {
            Depth::Counts
        } else if request.table {
            Depth::Table
        } else {
            Depth::Route
        };
        return Ok(compare::to_web_json(&query, depth, report_progress));
    }
    let jobs = query.jobs()?;
    if let Some(job_index) = request.job {
        let runs = request.from..request.to.min(query.runs);
        let samples = jobs.get(job_index).map_or_else(|| Ok(Vec::new()), |job| job.run(query.seed, runs))?;
        return Ok(json!({ "samples": samples }));
    }
    let samples = request.samples.unwrap_or_default();
    if !jobs.is_empty() && (samples.len() != jobs.len() || samples.iter().any(Vec::is_empty)) {
        return Ok(json!({ "jobs": jobs.len(), "runs": query.runs }));
    }
    Ok(query.build_answer(&samples).to_web_json(&query, request.width.unwrap_or(WIDE_CHART.width)))
}

/// A row of the table below an answer’s chart.
#[derive(Debug, Clone, PartialEq)]
pub struct AnswerRow<'a> {
    /// The point’s value on each axis.
    pub label: String,
    pub tooltip: String,
    pub metrics: &'a [(&'static str, Estimate)],
}

impl WhatIfAnswer {
    /// Renders the chart as SVG in the web UI's colours. `width` is the available width in pixels, which
    /// selects the narrow or the wide chart.
    pub fn to_svg(&self, width: f64) -> String {
        let size = if width < 600.0 { NARROW_CHART } else { WIDE_CHART };
        let mut scene = Scene::default();
        match &self.grid {
            Some(row_axis) => HeatMap(self, row_axis).paint(size, &mut scene),
            None => BarChart(self).paint(size, &mut scene),
        }
        svg::render_svg(&scene, size, &self.headline, SvgColours::OfPage)
    }

    /// One row for each point, in the order of `points`.
    pub fn table_rows(&self) -> Vec<AnswerRow<'_>> {
        let bar_chart = BarChart(self);
        let rows = self.points_with_rows().map(|(point, row)| AnswerRow {
            label: row.map_or_else(|| point.at.clone(), |row| format!("{}, {row}", point.at)),
            tooltip: bar_chart.tooltip(point),
            metrics: &point.metrics,
        });
        rows.collect()
    }

    /// The answer's simulator link without its time, so that the simulation plays from the start and the user
    /// sees the failure happen.
    pub fn link_from_start(&self) -> Option<String> {
        self.link.as_deref().map(RunLink::without_instant)
    }

    /// The answer as JSON for the web UI: the texts, the chart as SVG, the table, and a link to a simulation.
    pub(crate) fn to_web_json(&self, query: &WhatIfQuery, width: f64) -> Value {
        let row = |row: &AnswerRow<'_>| {
            let metrics = row.metrics.iter();
            let values =
                metrics.map(|(name, estimate)| json!([name, estimate.value, estimate.low, estimate.high]));
            json!({ "at": row.label, "says": row.tooltip, "metrics": values.collect::<Vec<_>>() })
        };
        let supplement = Supplement::of(query);
        json!({
            "headline": self.headline,
            "detail": self.detail,
            "method": self.method,
            "svg": self.to_svg(width),
            "html": { "picture": supplement.picture.0, "notes": supplement.notes_html().0, "table": AnswerTable::to_html(self).0, "alternatives": AnswerTable::alternatives(self).0 },
            "axis": self.axis_words,
            "rows": self.table_rows().iter().map(row).collect::<Vec<_>>(),
            "marked": self.marked,
            "link": self.link_from_start(),
            "share": self.share_snippets(query),
            "csv": self.to_csv(),
            "json": self.to_json(query),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(request: Value) -> Value {
        serde_json::from_str(&respond(&request.to_string())).unwrap()
    }

    #[test]
    fn splitting_runs_among_workers_does_not_change_the_answer() {
        let base = json!({ "name": "add-ingesters", "settings": { "ingesters": "4" }, "runs": 6 });
        let send_with = |extra_fields: Value| {
            let mut request = base.clone();
            extra_fields.as_object().unwrap().iter().for_each(|(key, value)| request[key] = value.clone());
            send(request)
        };
        let job_info = send_with(json!({}));
        assert_eq!(job_info["runs"], 6);
        let job_samples = |job: u64, boundaries: &[u64]| {
            let samples = boundaries.windows(2).flat_map(|bounds| {
                send_with(json!({ "job": job, "from": bounds[0], "to": bounds[1] }))["samples"]
                    .as_array()
                    .unwrap()
                    .clone()
            });
            samples.into_iter().collect::<Vec<_>>()
        };
        let all_samples = |boundaries: &[u64]| {
            (0..job_info["jobs"].as_u64().unwrap())
                .map(|index| job_samples(index, boundaries))
                .collect::<Vec<_>>()
        };
        let (one_worker, three_workers) = (
            send_with(json!({ "samples": all_samples(&[0, 6]) })),
            send_with(json!({ "samples": all_samples(&[0, 1, 4, 6]) })),
        );
        assert_eq!(one_worker, three_workers);
        assert!(one_worker["svg"].as_str().unwrap().starts_with("<svg"));
    }

    #[test]
    fn invalid_requests_return_errors_without_panicking() {
        for request in [
            json!({}),
            json!({ "name": "x" }),
            json!({ "name": "lose-ingesters", "settings": { "ingesters": "-1" } }),
        ] {
            assert!(send(request)["error"].is_string());
        }
        let out_of_range = send(json!({ "name": "size", "samples": [[]], "job": 99, "from": 5, "to": 1 }));
        assert_eq!(out_of_range["samples"], json!([]));
        assert!(send(json!({ "name": "size", "samples": [[]] }))["jobs"].is_number());
    }
}
