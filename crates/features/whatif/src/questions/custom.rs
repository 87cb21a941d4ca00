//! The `custom` question: how a scenario's results change when one or two of its settings vary.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Scenario, ScenarioError};
use ringside_simulator::setup::settings;
use ringside_simulator::share::RunLink;

use super::store_outage;
use super::store_outage::ScenarioJob;
use crate::example_runs::FIRST_STEP_AT;
use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, DataPoint, Parameter, Question, Samples, SecondAxis, SuggestedValue,
    WhatIfAnswer, WhatIfJob, WhatIfQuery, WhatifError, example_runs,
};

/// Commonly varied settings, each with values that produce different results.
const SUGGESTED_SETTINGS: &[(&str, &str)] = &[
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
/// The maximum number of values per varied setting.
const MAX_VALUES: usize = 12;

/// The metrics by which the runs are compared, and their unit.
struct MetricChoice {
    /// Each metric's name and display label.
    metrics: &'static [(&'static str, &'static str)],
    unit: ChartUnit,
}

/// The choices for the `metric` parameter, in the same order as its allowed values.
const METRIC_CHOICES: &[MetricChoice] = &[
    MetricChoice { metrics: store_outage::FAILURE_SHARE_METRICS, unit: ChartUnit::Share },
    MetricChoice { metrics: &[("seconds_outdated", "outdated ring")], unit: ChartUnit::Seconds },
    MetricChoice { metrics: &[("messages_per_second", "messages")], unit: ChartUnit::PerSecond },
    MetricChoice { metrics: &[("bytes_per_second", "traffic")], unit: ChartUnit::BytesPerSecond },
];

pub(crate) static CUSTOM: Question = Question {
    name: "custom",
    title: "something else changes?",
    knobs: &[
        Parameter::text("scenario", "scenario", scenario_suggestions, "second-ghost"),
        Parameter::text("vary", "vary", setting_suggestions, "replication_factor"),
        Parameter::text("values", "its values", Vec::new, "1, 3, 5"),
        Parameter::text("vary_too", "also vary", second_setting_suggestions, ""),
        Parameter::text("values_too", "its values", Vec::new, ""),
        Parameter::new(
            "metric",
            "measure",
            AllowedValues::OneOf(&[
                "requests_failed",
                "rings_outdated",
                "messages_per_second",
                "bytes_per_second",
            ]),
            "requests_failed",
        ),
    ],
    runs: 5,
    supplement: |_| Supplement::default(),
    create_jobs,
    build_answer,
};

fn scenario_suggestions() -> Vec<SuggestedValue> {
    let suggestion =
        |scenario: Scenario| SuggestedValue { value: scenario.name, words: scenario.title, values: "" };
    catalog::all().map(suggestion).collect()
}

fn setting_suggestions() -> Vec<SuggestedValue> {
    let suggestion = |(path, values): &(&str, &'static str)| SuggestedValue {
        value: (*path).into(),
        words: setting_label(path).into(),
        values,
    };
    SUGGESTED_SETTINGS.iter().map(suggestion).collect()
}

fn second_setting_suggestions() -> Vec<SuggestedValue> {
    let none_option = SuggestedValue { value: String::new(), words: "Nothing".into(), values: "" };
    std::iter::once(none_option).chain(setting_suggestions()).collect()
}

/// The display label of a setting, or its path if it has none.
fn setting_label(path: &str) -> &str {
    settings::find(path).map_or(path, |setting| setting.label)
}

fn create_jobs(query: &WhatIfQuery) -> Result<Vec<WhatIfJob>, WhatifError> {
    Ok(point_scenarios(query)?.into_iter().map(ScenarioJob::with_ring_check).collect())
}

/// One scenario for each data point of the answer, in row-major order.
fn point_scenarios(query: &WhatIfQuery) -> Result<Vec<Scenario>, WhatifError> {
    let RunLink { mut scenario, .. } = base_permalink(query)?;
    // The scenario's description, hints and expectations may be wrong under other settings.
    scenario.about.clear();
    scenario.watch.clear();
    scenario.expect.clear();
    // Without requests there would be nothing to measure.
    let workload = &mut scenario.options.workload;
    workload.pushes_per_second = workload.pushes_per_second.max(1);
    workload.queries_per_second = workload.queries_per_second.max(1);
    let row_scenarios = if query.text_value("vary_too").is_empty() {
        vec![scenario]
    } else {
        scenario_variants(&scenario, query, "vary_too", "values_too")?
    };
    let mut scenarios = Vec::new();
    for row_scenario in row_scenarios {
        scenarios.extend(scenario_variants(&row_scenario, query, "vary", "values")?);
    }
    Ok(scenarios)
}

/// Returns one copy of `scenario` for each value of a varied setting. `setting_param` and `values_param` name
/// the query parameters that hold the setting's path and its values.
fn scenario_variants(
    scenario: &Scenario,
    query: &WhatIfQuery,
    setting_param: &str,
    values_param: &str,
) -> Result<Vec<Scenario>, WhatifError> {
    let path = query.text_value(setting_param);
    let invalid_value = |allowed: String| WhatifError::Value {
        name: values_param.into(),
        value: query.text_value(values_param).chars().take(40).collect(),
        allowed,
    };
    match listed_values(query, values_param).count() {
        0 => return Err(invalid_value(format!("values of {path} with commas between them"))),
        1..=MAX_VALUES => {}
        _ => return Err(invalid_value(format!("at most {MAX_VALUES} values"))),
    }
    let with_value = |value: &str| match settings::set(scenario, path, value) {
        // Any field of a scenario can vary, even one that the simulator's settings panel doesn't offer.
        Err(ScenarioError::NoSuchSetting { .. }) => scenario.with_settings(&[(path.into(), value.into())]),
        result => result,
    };
    listed_values(query, values_param).map(|value| Ok(with_value(value)?)).collect()
}

fn listed_values<'a>(query: &'a WhatIfQuery, values_param: &str) -> impl Iterator<Item = &'a str> {
    query.text_value(values_param).split(',').map(str::trim).filter(|value| !value.is_empty())
}

/// The permalink of the scenario to vary. The `scenario` parameter is either the name of a built-in scenario
/// or a simulator link.
fn base_permalink(query: &WhatIfQuery) -> Result<RunLink, WhatifError> {
    let text = query.text_value("scenario");
    if let Some(scenario) = catalog::find(text) {
        return Ok(RunLink {
            at: Instant::START + FIRST_STEP_AT + Duration::from_secs(10),
            ..RunLink::new(scenario)
        });
    }
    let query_string = text.split_once('?').map_or(text, |(_, query_string)| query_string);
    RunLink::from_query_string(query_string)?.ok_or_else(|| WhatifError::Value {
        name: "scenario".into(),
        value: text.chars().take(40).collect(),
        allowed: "the name of a built-in scenario, or a link from Simulate".into(),
    })
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let metric_choice = &METRIC_CHOICES[query.choice_index("metric")];
    let columns: Vec<_> = listed_values(query, "values").collect();
    let is_grid = !query.text_value("vary_too").is_empty();
    let rows: Vec<_> = listed_values(query, "values_too").filter(|_| is_grid).map(str::to_owned).collect();
    let labels = columns.iter().copied().cycle();
    let points = crate::build_points(labels.take(samples.len()), samples, store_outage::all_metrics);
    let metric_sum =
        |point: &DataPoint| -> f64 { metric_choice.metrics.iter().map(|(name, _)| point.value(name)).sum() };
    let best_index =
        (0..points.len()).min_by(|a, b| metric_sum(&points[*a]).total_cmp(&metric_sum(&points[*b])));
    let best_index = best_index.unwrap_or_default();
    // Two points differ significantly if, for at least one metric, their intervals don't overlap.
    let differ_significantly = |a: &DataPoint, b: &DataPoint| {
        metric_choice.metrics.iter().any(|(name, _)| {
            let (a, b) = (a.estimate(name), b.estimate(name));
            a.low > b.high || b.low > a.high
        })
    };
    let describe_result = |point: &DataPoint| {
        let estimate = point.estimate(metric_choice.metrics[0].0);
        let text = metric_choice.unit.format(estimate.rounded(estimate.value));
        match metric_choice.unit {
            ChartUnit::Share => store_outage::describe_failure_shares(point),
            ChartUnit::Seconds if estimate.rounded(estimate.value) == 0.0 => {
                "no process has an outdated ring".to_owned()
            }
            ChartUnit::Seconds => format!("some process has an outdated ring for {text}"),
            _ => format!("memberlist sends {text}"),
        }
    };
    let [setting, second_setting] = ["vary", "vary_too"].map(|name| setting_label(query.text_value(name)));
    let describe_settings = |index: usize| {
        let column_text = format!("{setting} {}", points[index].at);
        match rows.get(index / columns.len().max(1)) {
            Some(row) => format!("{column_text}, with {row} for “{second_setting}”,"),
            None => column_text,
        }
    };
    // `create_jobs` has already rejected a query without a valid scenario.
    let permalink = base_permalink(query).ok();
    let title = permalink.as_ref().map(|permalink| permalink.scenario.title.clone()).unwrap_or_default();
    let headline = points.get(best_index).map_or_else(String::new, |best| {
        let result = describe_result(best);
        if points.iter().any(|point| differ_significantly(best, point)) {
            format!("{} does best in this scenario: {result}.", describe_settings(best_index))
        } else if is_grid {
            format!("Neither “{setting}” nor “{second_setting}” makes a difference: {result}.")
        } else {
            format!("“{setting}” makes no difference: {result}.")
        }
    });
    let fallback_secs = permalink.map_or(0, |permalink| permalink.at.since(Instant::START).as_secs());
    let scenario = point_scenarios(query).ok().and_then(|scenarios| scenarios.into_iter().nth(best_index));
    let link = scenario.and_then(|scenario| {
        example_runs::first_failure_link(query, scenario, samples.get(best_index)?, fallback_secs)
    });
    WhatIfAnswer {
        headline,
        detail: format!("The scenario “{title}” was run with {} different settings.", points.len()),
        method: store_outage::describe_method(query),
        axis: "value",
        axis_words: settings::find(query.text_value("vary"))
            .map_or("value of the setting", |setting| setting.label),
        grid: is_grid.then(|| SecondAxis { axis_words: second_setting.to_owned(), rows }),
        points,
        marked: best_index,
        charted: metric_choice.metrics,
        unit: metric_choice.unit,
        link,
    }
}

#[cfg(test)]
mod tests {
    use ringside_simulator::setup::own_cluster::default_run;

    use super::*;

    fn vary(scenario: &str) -> Vec<Scenario> {
        let mut query = WhatIfQuery::new("custom").unwrap();
        query.set("scenario", scenario).unwrap();
        point_scenarios(&query).unwrap_or_else(|error| panic!("{scenario}: {error}"))
    }

    #[test]
    fn every_built_in_scenario_can_be_varied_and_keeps_its_steps() {
        for scenario in catalog::all() {
            for varied in vary(&scenario.name) {
                assert_eq!((&varied.steps, varied.settings), (&scenario.steps, scenario.settings));
                varied.start().unwrap();
            }
        }
    }

    #[test]
    fn a_link_to_the_default_run_of_simulate_can_be_varied() {
        let run = default_run().unwrap();
        let varied = vary(&RunLink::new(run.clone()).to_query_string().unwrap());
        assert_eq!(Vec::from_iter(varied.iter().map(|it| it.options.replication_factor)), [1, 3, 5]);
        assert!(varied.iter().all(|it| it.settings == run.settings && it.steps == run.steps));
    }
}
