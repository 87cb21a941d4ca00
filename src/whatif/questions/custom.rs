//! The reader's own question: what changes in a scenario if one or two of its settings vary.

use std::time::Duration;

use super::store_outage;
use super::store_outage::Simulated;
use crate::base::time::Instant;
use crate::sim::experiment::catalog;
use crate::sim::{Scenario, ScenarioError};
use crate::simulator::setup::settings;
use crate::simulator::share::Shared;
use crate::whatif::example_runs::BEGINS;
use crate::whatif::{
    Answer, Asked, Choice, Grid, Job, Knob, Offer, Point, Question, Samples, Unit, WhatifError, example_runs,
};

/// Settings that people ask about, with values that show a difference.
const VARIED: &[(&str, &str)] = &[
    ("replication_factor", "1, 3, 5"),
    ("lifecycler.heartbeat_period", "5s, 15s, 45s"),
    ("lifecycler.heartbeat_timeout", "30s, 1m, 5m"),
    ("lifecycler.unregister_on_shutdown", "true, false"),
    ("ingester.autoforget_unhealthy", "true, false"),
    ("ingester.wal_replay", "0s, 30s, 2m"),
    ("store", "memberlist, consul"),
    ("network.loss", "0, 10, 40"),
    ("network.latency_max", "5ms, 100ms, 1s"),
    ("workload.streams_per_push", "1, 20, 100"),
];
/// The most values of a setting.
const MOST: usize = 12;

/// A metric to compare by.
struct Measure {
    charted: &'static [(&'static str, &'static str)],
    unit: Unit,
}

/// In the order of the setting `metric`.
const MEASURES: &[Measure] = &[
    Measure { charted: store_outage::CHARTED, unit: Unit::Share },
    Measure { charted: &[("seconds_outdated", "outdated ring")], unit: Unit::Seconds },
    Measure { charted: &[("messages_per_second", "messages")], unit: Unit::PerSecond },
    Measure { charted: &[("bytes_per_second", "traffic")], unit: Unit::BytesPerSecond },
];

pub(crate) static CUSTOM: Question = Question {
    name: "custom",
    title: "something else changes?",
    knobs: &[
        Knob::new("scenario", "scenario", Choice::Text { offers: scenarios }, "second-ghost"),
        Knob::new("vary", "vary", Choice::Text { offers: varied_settings }, "replication_factor"),
        Knob::new("values", "its values", Choice::Text { offers: Vec::new }, "1, 3, 5"),
        Knob::new("vary_too", "also vary", Choice::Text { offers: varied_besides }, ""),
        Knob::new("values_too", "its values", Choice::Text { offers: Vec::new }, ""),
        Knob::new(
            "metric",
            "measure",
            Choice::OneOf(&["requests_failed", "rings_outdated", "messages_per_second", "bytes_per_second"]),
            "requests_failed",
        ),
    ],
    runs: 5,
    jobs,
    conclude,
};

fn scenarios() -> Vec<Offer> {
    let offer = |scenario: Scenario| Offer { value: scenario.name, words: scenario.title, values: "" };
    catalog::all().map(offer).collect()
}

fn varied_settings() -> Vec<Offer> {
    let offer = |(path, values): &(&str, &'static str)| Offer {
        value: (*path).into(),
        words: label(path).into(),
        values,
    };
    VARIED.iter().map(offer).collect()
}

fn varied_besides() -> Vec<Offer> {
    let nothing = Offer { value: String::new(), words: "Nothing".into(), values: "" };
    std::iter::once(nothing).chain(varied_settings()).collect()
}

/// A setting's name for people, or its path.
fn label(path: &str) -> &str {
    settings::find(path).map_or(path, |setting| setting.label)
}

fn jobs(asked: &Asked) -> Result<Vec<Job>, WhatifError> {
    Ok(scenarios_of(asked)?.into_iter().map(Simulated::with_rings).collect())
}

/// The scenario of each point.
fn scenarios_of(asked: &Asked) -> Result<Vec<Scenario>, WhatifError> {
    let Shared { mut scenario, .. } = varied(asked)?;
    // Its texts may be wrong for other settings.
    scenario.about.clear();
    scenario.watch.clear();
    scenario.expect.clear();
    // Without requests there would be nothing to measure.
    let workload = &mut scenario.options.workload;
    workload.pushes_per_second = workload.pushes_per_second.max(1);
    workload.queries_per_second = workload.queries_per_second.max(1);
    let rows = if asked.text("vary_too").is_empty() {
        vec![scenario]
    } else {
        with_each(&scenario, asked, "vary_too", "values_too")?
    };
    let mut all = Vec::new();
    for row in rows {
        all.extend(with_each(&row, asked, "vary", "values")?);
    }
    Ok(all)
}

/// The scenario with each of the values of a setting.
fn with_each(
    scenario: &Scenario,
    asked: &Asked,
    vary: &str,
    list: &str,
) -> Result<Vec<Scenario>, WhatifError> {
    let path = asked.text(vary);
    let refuse = |allowed: String| WhatifError::Value {
        name: list.into(),
        value: asked.text(list).chars().take(40).collect(),
        allowed,
    };
    match values(asked, list).count() {
        0 => return Err(refuse(format!("values of {path} with commas between them"))),
        1..=MOST => {}
        _ => return Err(refuse(format!("at most {MOST} values"))),
    }
    let change = |value: &str| match settings::set(scenario, path, value) {
        // Every field of a scenario can vary, even those without a setting in the simulator's panel.
        Err(ScenarioError::NoSuchSetting { .. }) => scenario.with_settings(&[(path.into(), value.into())]),
        changed => changed,
    };
    values(asked, list).map(|value| Ok(change(value)?)).collect()
}

fn values<'a>(asked: &'a Asked, list: &str) -> impl Iterator<Item = &'a str> {
    asked.text(list).split(',').map(str::trim).filter(|value| !value.is_empty())
}

/// The scenario that varies: a built-in one by its name, or what a link to the simulator has.
fn varied(asked: &Asked) -> Result<Shared, WhatifError> {
    let text = asked.text("scenario");
    if let Some(scenario) = catalog::find(text) {
        return Ok(Shared { at: Instant::START + BEGINS + Duration::from_secs(10), ..Shared::new(scenario) });
    }
    let query = text.split_once('?').map_or(text, |(_, query)| query);
    Shared::from_link(query)?.ok_or_else(|| WhatifError::Value {
        name: "scenario".into(),
        value: text.chars().take(40).collect(),
        allowed: "the name of a built-in scenario, or a link from Simulate".into(),
    })
}

fn conclude(asked: &Asked, samples: &[Samples]) -> Answer {
    let measure = &MEASURES[asked.place("metric")];
    let columns = Vec::from_iter(values(asked, "values"));
    let is_grid = !asked.text("vary_too").is_empty();
    let rows = Vec::from_iter(values(asked, "values_too").filter(|_| is_grid).map(str::to_owned));
    let at = columns.iter().copied().cycle();
    let points = crate::whatif::points(at.take(samples.len()), samples, store_outage::metrics_with_rings);
    let total = |point: &Point| -> f64 { measure.charted.iter().map(|(name, _)| point.get(name)).sum() };
    let marked = (0..points.len()).min_by(|a, b| total(&points[*a]).total_cmp(&total(&points[*b])));
    let marked = marked.unwrap_or_default();
    // Two points differ if the intervals of a metric don't overlap.
    let differ = |one: &Point, other: &Point| {
        measure.charted.iter().any(|(name, _)| {
            let (one, other) = (one.estimate(name), other.estimate(name));
            one.low > other.high || other.low > one.high
        })
    };
    let said = |point: &Point| {
        let one = point.estimate(measure.charted[0].0);
        let text = measure.unit.text(one.rounded(one.value));
        match measure.unit {
            Unit::Share => store_outage::failed(point),
            Unit::Seconds if one.rounded(one.value) == 0.0 => "no process has an outdated ring".to_owned(),
            Unit::Seconds => format!("some process has an outdated ring for {text}"),
            _ => format!("memberlist sends {text}"),
        }
    };
    let with = |place: usize| {
        let column = format!("{} {}", label(asked.text("vary")), points[place].at);
        match rows.get(place / columns.len().max(1)) {
            Some(row) => {
                format!("{column}, with {row} for \u{201c}{}\u{201d},", label(asked.text("vary_too")))
            }
            None => column,
        }
    };
    // `jobs` has already refused a question without a scenario.
    let shared = varied(asked).ok();
    let title = shared.as_ref().map(|shared| shared.scenario.title.clone()).unwrap_or_default();
    let headline = match points.get(marked) {
        None => String::new(),
        Some(best) if !points.iter().any(|point| differ(best, point)) => {
            let what = label(asked.text("vary"));
            match is_grid {
                true => format!(
                    "Neither \u{201c}{what}\u{201d} nor \u{201c}{}\u{201d} makes a difference: {}.",
                    label(asked.text("vary_too")),
                    said(best)
                ),
                false => format!("\u{201c}{what}\u{201d} makes no difference: {}.", said(best)),
            }
        }
        Some(best) => format!("{} is best: {}.", with(marked), said(best)),
    };
    let quiet = shared.map_or(0, |shared| shared.at.since(Instant::START).as_secs());
    let scenario = scenarios_of(asked).ok().and_then(|all| all.into_iter().nth(marked));
    let link =
        scenario.and_then(|scenario| example_runs::of_runs(asked, scenario, samples.get(marked)?, quiet));
    Answer {
        headline,
        detail: format!(
            "The scenario is \u{201c}{title}\u{201d}, run with {} different settings.",
            points.len()
        ),
        method: store_outage::method(asked),
        axis: "value",
        axis_words: settings::find(asked.text("vary"))
            .map_or("value of the setting", |setting| setting.label),
        grid: is_grid.then(|| Grid { axis_words: label(asked.text("vary_too")).to_owned(), rows }),
        points,
        marked,
        charted: measure.charted,
        unit: measure.unit,
        link,
    }
}
