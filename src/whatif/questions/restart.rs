//! The `restart` question: what fails, and for how long, during a rolling restart of all ingesters.

use std::time::Duration;

use ringside_engine::internal::{DEFAULT_TRIES, apply_query_retries};
use serde_json::{Value, json};

use super::store_outage;
use super::store_outage::FAILURE_TIME_METRICS;
use crate::base::time::DurationStyle;
use crate::sim::Scenario;
use crate::sim::experiment::rolling_update::{FailurePeriod, RequestKind, RolloutRun};
use crate::whatif::counting::replica_sets::share_without_replicas;
use crate::whatif::example_runs::FIRST_STEP_AT;
use crate::whatif::unit::describe_share;
use crate::whatif::{
    AllowedValues, ChartUnit, DEFAULT_REPLICATION_FACTOR, DataPoint, Estimate, JobKind, Parameter, Question,
    Samples, WhatIfAnswer, WhatIfJob, WhatIfQuery, WhatifError, build_points, example_runs,
};

/// The values of the `pace` parameter. The next pods restart as soon as the previous ones are Ready, or after
/// a fixed number of seconds.
const PACES: &[&str] = &["ready", "10", "20", "30", "45", "60", "90"];
const ZONE_COUNTS: &[&str] = &["0", "2", "3"];
/// The strategies that decide which pods of a cluster with zones restart together. Kubernetes uses
/// `one-in-each-zone`, and the rollout operator uses `zone-after-zone`.
const STRATEGIES: &[&str] = &["one-in-each-zone", "zone-after-zone", "one-at-a-time"];

/// The number of seconds from a process's SIGTERM until its replacement starts. In that time, the server
/// waits for open requests and Kubernetes replaces the pod.
const RESTART_GAP_SECS: usize = 8;
/// The part of `RESTART_GAP_SECS` that Kubernetes needs to replace the pod after its process has exited.
const POD_REPLACEMENT_TIME: &str = "6s";

pub(crate) static RESTART: Question = Question {
    name: "restart",
    title: "I restart them all?",
    knobs: &[
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(3, 30), "6"),
        Parameter::new("zones", "zones", AllowedValues::OneOf(ZONE_COUNTS), "0"),
        Parameter::new(
            "how",
            "with zones, they restart",
            AllowedValues::OneOf(STRATEGIES),
            "one-in-each-zone",
        ),
        Parameter::new("pace", "the next when Ready, or after seconds", AllowedValues::OneOf(PACES), "ready"),
        Parameter::new("wal_replay", "seconds to replay the WAL", AllowedValues::Number(0, 600), "30"),
        Parameter::new(
            "unregister_on_shutdown",
            "unregister_on_shutdown (default: off with zones)",
            AllowedValues::OneOf(&["default", "true", "false"]),
            "default",
        ),
    ],
    runs: 5,
    create_jobs: |query| {
        let job = |axis_value: &&str| -> Result<WhatIfJob, WhatifError> {
            let rollout = RolloutRun::new(RestartPlan::from_query(query, axis_value).scenario()?);
            Ok(WhatIfJob { kind: JobKind::RollingRestart(Box::new(rollout)) })
        };
        choose_axis(query).2.iter().map(job).collect()
    },
    build_answer,
};

/// The name, the label and the values of the parameter that the chart compares.
fn choose_axis(query: &WhatIfQuery) -> (&'static str, &'static str, &'static [&'static str]) {
    match query.text_value("pace") {
        "ready" if query.number_value("zones") == 0 => ("zones", "zones", ZONE_COUNTS),
        "ready" => ("how", "how they restart", STRATEGIES),
        _ => ("pace", "seconds to the next one", PACES),
    }
}

/// Simulates one rollout. The first five numbers match those of `store_outage::ScenarioJob::run`. They are
/// followed by the rollout's duration in seconds, by the share of streams that can't be written while pushes
/// fail, and by the seconds in which the query frontend's retries make queries slow instead of failing.
pub(crate) fn simulate_rollout(
    rollout: &RolloutRun,
    seed: u64,
    run_index: u32,
) -> Result<Vec<f64>, WhatifError> {
    let mut outcome = rollout.run(seed.wrapping_add(u64::from(run_index)))?;
    let slow_queries = apply_query_retries(&mut outcome, DEFAULT_TRIES);
    let duration_secs = outcome.lasts.as_secs_f64().max(1.0);
    let failure_seconds = |kind: RequestKind| {
        let periods = outcome.failing.iter().filter(|period| period.what == kind);
        let add_period =
            |sum: f64, period: &FailurePeriod| sum + period.share * (period.to - period.from).as_secs_f64();
        let weighted_seconds = periods.fold(0.0, add_period);
        (weighted_seconds, outcome.failure_duration(kind).as_secs_f64())
    };
    let ((weighted_pushes, push_failure_secs), (weighted_queries, query_failure_secs)) =
        (failure_seconds(RequestKind::Pushes), failure_seconds(RequestKind::Queries));
    Ok(vec![
        weighted_pushes / duration_secs,
        weighted_queries / duration_secs,
        outcome.failing.first().map_or(-1.0, |period| period.from.as_secs_f64()),
        push_failure_secs,
        query_failure_secs,
        duration_secs,
        weighted_pushes / push_failure_secs.max(1.0),
        slow_queries.as_secs_f64(),
    ])
}

fn rollout_metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let median_of = |metric: usize| Estimate::median(runs.iter().map(|run| run[metric]));
    let mut metrics = store_outage::failure_metrics(runs);
    metrics.splice(3..3, [("lasts", median_of(5)), ("streams_refused", median_of(6))]);
    metrics.push(("queries_slow_for", median_of(7)));
    metrics
}

/// A rolling restart of all ingesters of a cluster.
#[derive(Debug, Clone, Copy)]
struct RestartPlan<'a> {
    /// The number of ingesters per zone, or the total if there are no zones.
    ingesters_per_zone: usize,
    zone_count: usize,
    strategy: &'a str,
    /// Seconds from one restart to the next; `None` if each restart waits until the previous pod is Ready.
    interval_secs: Option<usize>,
    wal_replay_secs: usize,
    unregister_on_shutdown: bool,
}

impl<'a> RestartPlan<'a> {
    /// The restart that `query` describes, with the charted parameter set to `axis_value`.
    fn from_query(query: &'a WhatIfQuery, axis_value: &'a str) -> Self {
        let (strategy, pace) = (query.text_value("how"), query.text_value("pace"));
        let (zone_count, strategy, pace) = if ZONE_COUNTS.contains(&axis_value) {
            // Kubernetes restarts all zones in parallel.
            (axis_value.parse().unwrap_or_default(), STRATEGIES[0], pace)
        } else if STRATEGIES.contains(&axis_value) {
            (query.number_value("zones"), axis_value, pace)
        } else {
            (query.number_value("zones"), strategy, axis_value)
        };
        Self {
            // Round up like the Helm chart, which gives every zone the same size.
            ingesters_per_zone: query.number_value("ingesters").div_ceil(zone_count.max(1)),
            zone_count,
            strategy,
            interval_secs: pace.parse().ok(),
            wal_replay_secs: query.number_value("wal_replay"),
            unregister_on_shutdown: match query.text_value("unregister_on_shutdown") {
                "default" => zone_count == 0,
                text => text == "true",
            },
        }
    }

    fn total_ingesters(self) -> usize {
        self.ingesters_per_zone * self.zone_count.max(1)
    }

    /// The names of the ingesters' StatefulSets.
    fn stateful_set_names(self) -> Vec<String> {
        match self.zone_count {
            0 => vec!["loki".into()],
            zone_count => ('a'..).take(zone_count).map(|zone| format!("loki-ingester-zone-{zone}")).collect(),
        }
    }

    /// The pods that restart together in each batch, as pairs of StatefulSet index and ordinal.
    fn restart_batches(self) -> Vec<Vec<(usize, usize)>> {
        let (groups, ordinals) = (0..self.zone_count.max(1), 0..self.ingesters_per_zone);
        let batch_size = match self.strategy {
            "zone-after-zone" if self.zone_count > 0 => (self.ingesters_per_zone * 33).div_ceil(100),
            _ => 1,
        };
        if self.zone_count == 0 || self.strategy == "one-in-each-zone" {
            return ordinals.rev().map(|pod| groups.clone().map(|group| (group, pod)).collect()).collect();
        }
        let pods: Vec<_> = ordinals.into_iter().collect();
        let batches_of = |group: usize| {
            pods.chunks(batch_size).map(move |pods| pods.iter().map(|pod| (group, *pod)).collect())
        };
        groups.flat_map(batches_of).collect()
    }

    /// The number of batches whose pods are down at the same time.
    fn overlapping_batches(self) -> usize {
        let batch_count = self.restart_batches().len();
        self.interval_secs
            .map_or(1, |interval| (RESTART_GAP_SECS + self.wal_replay_secs) / interval + 1)
            .min(batch_count)
    }

    /// The share of streams whose replicas are all on pods that are down. If those pods have left the ring,
    /// queries succeed but silently miss these streams.
    fn missing_stream_share(self) -> f64 {
        let overlap = self.overlapping_batches();
        match self.zone_count {
            _ if !self.unregister_on_shutdown => 0.0,
            0 => share_without_replicas(self.ingesters_per_zone, overlap, DEFAULT_REPLICATION_FACTOR),
            zone_count => {
                let batches = self.restart_batches();
                let share_down = |batches: &[Vec<(usize, usize)>], zone: usize| {
                    let pods = batches.iter().flatten().filter(|(group, _)| *group == zone);
                    pods.count() as f64 / self.ingesters_per_zone as f64
                };
                let missing_share = |batches: &[Vec<(usize, usize)>]| {
                    (0..zone_count).map(|zone| share_down(batches, zone)).product()
                };
                batches.windows(overlap).map(missing_share).fold(0.0, f64::max)
            }
        }
    }

    fn scenario(self) -> Result<Scenario, WhatifError> {
        let group_names = self.stateful_set_names();
        let group = |(name, zone): (&String, char)| match self.zone_count {
            0 => json!({ "name": name, "count": self.ingesters_per_zone }),
            _ => json!({
                "name": name, "count": self.ingesters_per_zone, "target": "ingester", "zones": [format!("zone-{zone}")],
            }),
        };
        let mut pod_groups: Vec<_> = group_names.iter().zip('a'..).map(group).collect();
        if self.zone_count > 0 {
            // Distributors and queriers don't restart with the ingesters.
            pod_groups.extend(
                ["distributor", "querier"]
                    .map(|target| json!({ "name": format!("loki-{target}"), "count": 2, "target": target })),
            );
        }
        let start_secs = FIRST_STEP_AT.as_secs() as usize;
        let step = |at: usize, action: Value| json!({ "at": format!("{at}s"), "do": action });
        let workload = json!({ "pushes_per_second": 5, "streams_per_push": 20, "queries_per_second": 2 });
        let mut steps = vec![step(start_secs - 20, json!({ "workload": workload }))];
        match self.interval_secs {
            None if self.zone_count == 0 || self.strategy == "one-in-each-zone" => {
                steps.extend(
                    group_names
                        .iter()
                        .map(|group| step(start_secs, json!({ "rollout": { "group": group } }))),
                );
            }
            None => {
                let mut rollout = json!({ "groups": group_names });
                if self.strategy == "one-at-a-time" {
                    rollout["max_unavailable"] = 1.into();
                }
                steps.push(step(start_secs, json!({ "operator_rollout": rollout })));
            }
            Some(interval) => {
                for (index, pods) in self.restart_batches().iter().enumerate() {
                    for (group, pod) in pods {
                        let (at, pod) = (
                            start_secs + index * interval,
                            json!({ "pod": format!("{}-{pod}", group_names[*group]) }),
                        );
                        steps.push(step(at, json!({ "terminate": pod })));
                        steps.push(step(at + RESTART_GAP_SECS, json!({ "start": pod })));
                    }
                }
            }
        }
        // A pod is Ready about 45 seconds after its write-ahead log is replayed.
        let batch_secs = self.interval_secs.unwrap_or(RESTART_GAP_SECS + self.wal_replay_secs + 45);
        let until_secs = start_secs + self.restart_batches().len() * batch_secs + self.wal_replay_secs + 60;
        let scenario = json!({
            "name": "restart",
            "title": format!("{} ingesters restart", self.total_ingesters()),
            "until": format!("{until_secs}s"),
            "options": {
                "settled": true,
                "groups": pod_groups,
                "zone_awareness_enabled": self.zone_count > 0,
                "lifecycler": { "unregister_on_shutdown": self.unregister_on_shutdown },
                "ingester": { "wal_replay": format!("{}s", self.wal_replay_secs) },
                "deployment": { "replacement": POD_REPLACEMENT_TIME },
            },
            "steps": steps,
        });
        Ok(Scenario::from_value(&scenario)?)
    }

    /// For example, `Restart 6 ingesters as Kubernetes does it`.
    fn describe(self) -> String {
        let total = self.total_ingesters();
        let is_parallel = self.strategy == "one-in-each-zone" && self.zone_count > 0;
        match self.interval_secs {
            None if is_parallel => {
                format!(
                    "Restart {total} ingesters as Kubernetes does it, 1 in each of {} zones at once",
                    self.zone_count
                )
            }
            None if self.zone_count == 0 => {
                format!("Restart {total} ingesters as Kubernetes does it, one at a time")
            }
            None if self.strategy == "zone-after-zone" => {
                format!("Let the rollout operator restart {total} ingesters, zone after zone")
            }
            None => format!("Restart {total} ingesters one at a time"),
            Some(interval) if is_parallel => {
                format!("Restart 1 ingester in each zone every {interval} seconds")
            }
            Some(interval) if self.strategy == "zone-after-zone" && self.zone_count > 0 => {
                format!("Restart a third of a zone every {interval} seconds")
            }
            Some(interval) => format!("Restart one every {interval} seconds"),
        }
    }
}

/// For example, `76 seconds` or `about 4 minutes`.
fn describe_measured_time(seconds: f64) -> String {
    match seconds.round() as u64 {
        // A simulated rollout stops after an hour, so longer times aren't measured.
        3_600.. => "more than an hour".into(),
        seconds => DurationStyle::Approximate.format(Duration::from_secs(seconds)),
    }
}

/// For example, `queries fail for 76 seconds, and pushes to half of the streams fail for 75 seconds`.
fn describe_failures(point: &DataPoint) -> String {
    let (query_failure_secs, push_failure_secs) =
        (point.value("queries_fail_for"), point.value("pushes_fail_for"));
    let affected_pushes = || match point.value("streams_refused") {
        0.95.. => "all pushes".to_owned(),
        0.45..0.55 => "pushes to half of the streams".into(),
        share @ ..0.04 => format!("pushes to {}", describe_share(share, "stream", "streams")),
        share => format!("pushes to {:.0}\u{202f}% of the streams", share * 100.0),
    };
    match (query_failure_secs > 0.0, push_failure_secs > 0.0) {
        (false, false) if point.value("runs_with_failures") > 0.0 => {
            format!(
                "requests fail for a moment in {}",
                describe_share(point.value("runs_with_failures"), "run", "runs")
            )
        }
        (false, false) if point.value("queries_slow_for") > 0.0 => {
            format!(
                "queries are slow for {}, but nothing fails",
                describe_measured_time(point.value("queries_slow_for"))
            )
        }
        (false, false) => "nothing fails".into(),
        (true, false) => format!("queries fail for {}", describe_measured_time(query_failure_secs)),
        (false, true) => {
            format!("{} fail for {}", affected_pushes(), describe_measured_time(push_failure_secs))
        }
        (true, true) => {
            format!(
                "queries fail for {}, and {} fail for {}",
                describe_measured_time(query_failure_secs),
                affected_pushes(),
                describe_measured_time(push_failure_secs)
            )
        }
    }
}

/// For example, `nothing fails; it takes about 4 minutes`.
fn describe_rollout(point: &DataPoint) -> String {
    format!("{}; it takes {}", describe_failures(point), describe_measured_time(point.value("lasts")))
}

/// Sentences about what clients notice besides the counted failures. Each begins with a space.
fn describe_caveats(point: &DataPoint, plan: RestartPlan<'_>) -> String {
    let mut caveats = String::new();
    if point.value("pushes_fail_for") > 0.0 {
        caveats += " A push with many streams fails if one of them can’t be written.";
    }
    if point.value("queries_slow_for") > 0.0 {
        caveats += " The query frontend retries, so in the last 10 seconds of a gap, queries are only slow.";
    }
    if plan.zone_count == 0 {
        caveats +=
            " Requests that a Service sends to the restarting pod itself also fail, but aren’t counted here.";
    }
    caveats
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let (axis, axis_label, values) = choose_axis(query);
    let mut points = build_points(values.iter().copied(), samples, rollout_metrics);
    for point in &mut points {
        let missing_share = RestartPlan::from_query(query, &point.at).missing_stream_share();
        point.metrics.insert(2, ("streams_missing", Estimate::exact(missing_share)));
    }
    let selected_index = query.choice_index(axis);
    let (selected_point, plan) =
        (&points[selected_index], RestartPlan::from_query(query, values[selected_index]));
    let missing_logs_clause = match selected_point.value("streams_missing") {
        0.0 => String::new(),
        share => {
            format!(", but queries silently miss logs of {}", describe_share(share, "stream", "streams"))
        }
    };
    let headline = format!(
        "{}, and {}{missing_logs_clause}. It takes {}.",
        plan.describe(),
        describe_failures(selected_point),
        describe_measured_time(selected_point.value("lasts"))
    );
    let mut detail = match (plan.interval_secs, plan.zone_count, plan.strategy) {
        (Some(_), ..) => format!(
            "A pod first replays its write-ahead log, which can take minutes. {} If each restart waits until the pods \
             before it are Ready, {}.",
            describe_safe_interval(&points),
            describe_rollout(&points[0])
        ),
        (None, 0, _) => format!(
            "Kubernetes waits until a pod is Ready before it stops the next one. With 3 zones, it restarts one ingester \
             in each zone at the same time: {}.",
            describe_rollout(&points[2])
        ),
        (None, _, "one-in-each-zone") => format!(
            "Each zone is a StatefulSet, and Kubernetes updates them side by side. Queries tolerate missing \
             ingesters in only one zone. With the rollout operator and the update strategy OnDelete, {}.",
            describe_rollout(&points[1])
        ),
        (None, _, "zone-after-zone") => format!(
            "The operator only does that if the ingesters’ update strategy is OnDelete. Otherwise Kubernetes \
             restarts one ingester in each zone at the same time: {}.",
            describe_rollout(&points[0])
        ),
        (None, _, _) => format!(
            "By itself, Kubernetes restarts one ingester in each zone at the same time: {}.",
            describe_rollout(&points[0])
        ),
    };
    detail += &describe_caveats(selected_point, plan);
    let requested_count = query.number_value("ingesters");
    if plan.total_ingesters() != requested_count {
        let total = plan.total_ingesters();
        detail += &format!(
            " The Helm chart gives every zone the same number of ingesters, so {requested_count} become {total}."
        );
    }
    let interval_secs = plan.interval_secs.unwrap_or_default();
    // The time at which the most pods are down.
    let peak_secs = FIRST_STEP_AT.as_secs() + (interval_secs * (plan.overlapping_batches() - 1)) as u64 + 4;
    let link = plan.scenario().ok().and_then(|scenario| {
        example_runs::first_failure_link(query, scenario, &samples[selected_index], peak_secs)
    });
    WhatIfAnswer {
        headline,
        detail,
        method: format!(
            "Median of {} simulated rollouts for each point, with continuous requests; lines show 9 of 10 runs",
            query.runs
        ),
        axis,
        axis_words: axis_label,
        points,
        marked: selected_index,
        charted: FAILURE_TIME_METRICS,
        grid: None,
        unit: ChartUnit::Seconds,
        link,
    }
}

/// A sentence that names the shortest restart interval at and above which nothing fails.
fn describe_safe_interval(points: &[DataPoint]) -> String {
    let is_safe =
        |point: &DataPoint| point.value("runs_with_failures") == 0.0 && point.value("streams_missing") == 0.0;
    let shortest_safe = points[1..].iter().rev().take_while(|point| is_safe(point)).last();
    shortest_safe.map_or_else(
        || "None of the intervals tried is safe.".to_owned(),
        |point| format!("With {} seconds or more between restarts, nothing failed in any run.", point.at),
    )
}
