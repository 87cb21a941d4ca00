//! What a page asks its workers, as JSON. One worker can do everything. Several share the runs, and any of them
//! computes the answer.
//!
//! | request | answer |
//! | --- | --- |
//! | `{"name", "settings", "runs"?, "seed"?, "width"?}` | the answer; or `{"jobs", "runs"}` if something has to be run |
//! | the same with `"job", "from", "to"` | `{"samples"}`: those runs of that job |
//! | the same with `"samples"`: those of all jobs | the answer |
//! | the same with `"beside"`: another such request, with its samples | the answer, and in `"beside"` the chart of the other, on the same scale |
//! | an invalid request | `{"error"}` |

use serde::Deserialize;
use serde_json::{Value, json};

use super::chart::heat_map::Heat;
use super::chart::{Bars, Chart};
use super::output::Experiment;
use super::{Answer, Asked, Job, Samples, WhatifError};
use crate::draw::geometry::Size;
use crate::draw::scene::Scene;
use crate::draw::svg::{self, Colours};
use crate::plan;
use crate::simulator::share::Shared;

/// A chart has one of two sizes and the page scales it, so that a new one is never larger than the one before.
const WIDE: Size = Size { width: 920.0, height: 380.0 };
const NARROW: Size = Size { width: 350.0, height: 300.0 };

#[derive(Deserialize)]
struct Request {
    #[serde(flatten)]
    experiment: Experiment,
    width: Option<f64>,
    job: Option<usize>,
    #[serde(default)]
    from: u32,
    #[serde(default)]
    to: u32,
    samples: Option<Vec<Samples>>,
    beside: Option<Box<Request>>,
}

/// Answers a request. One with the field `plan` is about a change of a values file, and asks the same worker.
pub fn respond(request: &str) -> String {
    #[derive(Deserialize)]
    struct OfPlan {
        #[serde(rename = "plan")]
        _plan: serde::de::IgnoredAny,
    }
    if serde_json::from_str::<OfPlan>(request).is_ok() {
        return plan::respond(request);
    }
    let answer = match serde_json::from_str(request) {
        Ok(request) => reply(request).unwrap_or_else(|error| json!({ "error": error.to_string() })),
        Err(error) => json!({ "error": error.to_string() }),
    };
    answer.to_string()
}

fn reply(request: Request) -> Result<Value, WhatifError> {
    let asked = request.experiment.read()?;
    let jobs = asked.jobs()?;
    if let Some(job) = request.job {
        let runs = request.from..request.to.min(asked.runs);
        let samples = jobs.get(job).map_or_else(|| Ok(Vec::new()), |job| job.run(asked.seed, runs))?;
        return Ok(json!({ "samples": samples }));
    }
    let Some(answer) = conclude(&asked, &jobs, request.samples) else {
        return Ok(json!({ "jobs": jobs.len(), "runs": asked.runs }));
    };
    let width = request.width.unwrap_or(WIDE.width);
    let mut page = answer.for_page(&asked, width);
    if let Some(Request { experiment, samples, .. }) = request.beside.map(|beside| *beside) {
        let asked = experiment.read()?;
        if let Some(other) = conclude(&asked, &asked.jobs()?, samples) {
            let all = [&other, &answer];
            (page["svg"], page["beside"]) =
                (answer.drawn(&all, width).into(), other.drawn(&all, width).into());
        }
    }
    Ok(page)
}

/// The answer, unless something has to be run first.
fn conclude(asked: &Asked, jobs: &[Job], samples: Option<Vec<Samples>>) -> Option<Answer> {
    let fits =
        |samples: &Vec<Samples>| samples.len() == jobs.len() && samples.iter().all(|runs| !runs.is_empty());
    let samples = samples.filter(fits).unwrap_or_default();
    (jobs.is_empty() || !samples.is_empty()).then(|| asked.conclude(&samples))
}

impl Answer {
    /// The chart in the colours of the page, for a column of about this width.
    pub fn svg(&self, width: f64) -> String {
        self.drawn(&[self], width)
    }

    /// The same beside the charts of others.
    fn drawn(&self, all: &[&Self], width: f64) -> String {
        let size = if width < 600.0 { NARROW } else { WIDE };
        let mut scene = Scene::default();
        match &self.grid {
            Some(grid) => Heat(self, grid, all).paint(size, &mut scene),
            None => Chart { answer: self, all }.paint(size, &mut scene),
        }
        svg::write(&scene, size, &self.headline, Colours::OfPage)
    }

    /// The answer as a page shows it: texts, the chart as SVG, the table, and a link to watch it.
    pub fn for_page(&self, asked: &Asked, width: f64) -> Value {
        let bars = Bars(self);
        let row = |(point, row): (&super::Point, Option<&str>)| {
            let at = row.map_or_else(|| point.at.clone(), |row| format!("{}, {row}", point.at));
            let values = point.metrics.iter().map(|(name, one)| json!([name, one.value, one.low, one.high]));
            json!({ "at": at, "says": bars.says(point), "metrics": Vec::from_iter(values) })
        };
        json!({
            "headline": self.headline,
            "detail": self.detail,
            "method": self.method,
            "svg": self.svg(width),
            "axis": self.axis_words,
            "rows": Vec::from_iter(self.places().map(row)),
            "marked": self.marked,
            // So that it happens while the reader watches.
            "link": self.link.as_deref().map(Shared::without_instant),
            "share": self.shared(asked),
            "csv": self.to_csv(),
            "json": self.to_json(asked),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ask(request: Value) -> Value {
        serde_json::from_str(&respond(&request.to_string())).unwrap()
    }

    #[test]
    fn several_workers_give_the_answer_of_one() {
        let base = json!({ "name": "add-ingesters", "settings": { "ingesters": "4" }, "runs": 6 });
        let with = |more: Value| {
            let mut request = base.clone();
            more.as_object().unwrap().iter().for_each(|(key, value)| request[key] = value.clone());
            ask(request)
        };
        let plan = with(json!({}));
        assert_eq!(plan["runs"], 6);
        let job = |job: u64, cuts: &[u64]| {
            let parts = cuts.windows(2).flat_map(|cut| {
                with(json!({ "job": job, "from": cut[0], "to": cut[1] }))["samples"]
                    .as_array()
                    .unwrap()
                    .clone()
            });
            Vec::from_iter(parts)
        };
        let all =
            |cuts: &[u64]| Vec::from_iter((0..plan["jobs"].as_u64().unwrap()).map(|one| job(one, cuts)));
        let (one, three) =
            (with(json!({ "samples": all(&[0, 6]) })), with(json!({ "samples": all(&[0, 1, 4, 6]) })));
        assert_eq!(one, three);
        assert!(one["svg"].as_str().unwrap().starts_with("<svg"));
    }

    #[test]
    fn compared_charts_have_one_scale_and_one_colour_for_a_metric() {
        let of =
            |minutes: &str| json!({ "name": "replication-factor", "settings": { "down_minutes": minutes } });
        let alone = ask(of("10"));
        let mut both = of("1440");
        both["beside"] = of("10");
        let both = ask(both);
        let ticks = |svg: &Value| {
            let labels = svg.as_str().unwrap().split("text-anchor=\"end\"").skip(1);
            Vec::from_iter(labels.map(|label| label.split(['>', '<']).nth(1).unwrap().to_owned()))
        };
        assert_eq!(ticks(&both["svg"]), ticks(&both["beside"]));
        assert_ne!(ticks(&alone["svg"]), ticks(&both["beside"]));
        // What has to be run first is left out until it has been.
        let mut unrun = of("10");
        unrun["beside"] = json!({ "name": "add-ingesters" });
        assert_eq!(ask(unrun)["beside"], Value::Null);
    }

    #[test]
    fn what_can_t_be_answered_is_said_and_nothing_panics() {
        for request in [
            json!({}),
            json!({ "name": "x" }),
            json!({ "name": "lose-ingesters", "settings": { "ingesters": "-1" } }),
        ] {
            assert!(ask(request)["error"].is_string());
        }
        let strange = ask(json!({ "name": "size", "samples": [[]], "job": 99, "from": 5, "to": 1 }));
        assert_eq!(strange["samples"], json!([]));
        assert!(ask(json!({ "name": "size", "samples": [[]] }))["jobs"].is_number());
    }
}
