//! The `plan` question: what fails, and for how long, during a rolling restart of all ingesters.

use std::time::Duration;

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

/// Seconds from a process's SIGTERM until its successor starts. In that time, the server waits for open
/// requests and Kubernetes replaces the pod.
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
    build_answer: conclude,
};

/// The name, the label and the values of the parameter that the chart compares.
fn choose_axis(query: &WhatIfQuery) -> (&'static str, &'static str, &'static [&'static str]) {
    match query.text("pace") {
        "ready" if query.number("zones") == 0 => ("zones", "zones", ZONE_COUNTS),
        "ready" => ("how", "how they restart", STRATEGIES),
        _ => ("pace", "seconds to the next one", PACES),
    }
}

/// Simulates one rollout. The first five numbers match those of `store_outage::ScenarioJob::run`. They are
/// followed by the rollout's duration in seconds, and by the share of streams that can't be written while
/// pushes fail.
pub(crate) fn simulate_rollout(rollout: &RolloutRun, seed: u64, run: u32) -> Result<Vec<f64>, WhatifError> {
    let outcome = rollout.run(seed.wrapping_add(u64::from(run)))?;
    let duration = outcome.lasts.as_secs_f64().max(1.0);
    let failures_of = |kind: RequestKind| {
        let periods = outcome.failing.iter().filter(|period| period.what == kind);
        let add_period =
            |sum: f64, period: &FailurePeriod| sum + period.share * (period.to - period.from).as_secs_f64();
        let weighted_seconds = periods.fold(0.0, add_period);
        (weighted_seconds, outcome.failure_duration(kind).as_secs_f64())
    };
    let ((weighted_pushes, push_failure_secs), (weighted_queries, query_failure_secs)) =
        (failures_of(RequestKind::Pushes), failures_of(RequestKind::Queries));
    Ok(vec![
        weighted_pushes / duration,
        weighted_queries / duration,
        outcome.failing.first().map_or(-1.0, |period| period.from.as_secs_f64()),
        push_failure_secs,
        query_failure_secs,
        duration,
        weighted_pushes / push_failure_secs.max(1.0),
    ])
}

fn metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let spread = |metric: usize| Estimate::spread(runs.iter().map(|run| run[metric]));
    let mut metrics = store_outage::failure_metrics(runs);
    metrics.splice(3..3, [("lasts", spread(5)), ("streams_refused", spread(6))]);
    metrics
}

/// A rolling restart of all ingesters of a cluster.
#[derive(Debug, Clone, Copy)]
struct RestartPlan<'a> {
    /// The number of ingesters per zone, or the total if there are no zones.
    ingesters: usize,
    zones: usize,
    strategy: &'a str,
    /// Seconds from one restart to the next; `None` if each restart waits until the previous pod is Ready.
    interval_secs: Option<usize>,
    wal_replay_secs: usize,
    unregister_on_shutdown: bool,
}

impl<'a> RestartPlan<'a> {
    /// The restart that `query` describes, with the charted parameter set to `axis_value`.
    fn from_query(query: &'a WhatIfQuery, axis_value: &'a str) -> Self {
        let (strategy, pace) = (query.text("how"), query.text("pace"));
        let (zones, strategy, pace) = if ZONE_COUNTS.contains(&axis_value) {
            // Kubernetes restarts all zones in parallel.
            (axis_value.parse().unwrap_or_default(), STRATEGIES[0], pace)
        } else if STRATEGIES.contains(&axis_value) {
            (query.number("zones"), axis_value, pace)
        } else {
            (query.number("zones"), strategy, axis_value)
        };
        Self {
            // Round up like the Helm chart, which gives every zone the same size.
            ingesters: query.number("ingesters").div_ceil(zones.max(1)),
            zones,
            strategy,
            interval_secs: pace.parse().ok(),
            wal_replay_secs: query.number("wal_replay"),
            unregister_on_shutdown: match query.text("unregister_on_shutdown") {
                "default" => zones == 0,
                text => text == "true",
            },
        }
    }

    fn total_ingesters(self) -> usize {
        self.ingesters * self.zones.max(1)
    }

    /// The names of the ingesters' StatefulSets.
    fn stateful_set_names(self) -> Vec<String> {
        match self.zones {
            0 => vec!["loki".into()],
            zones => ('a'..).take(zones).map(|zone| format!("loki-ingester-zone-{zone}")).collect(),
        }
    }

    /// The pods that restart together in each step, as pairs of StatefulSet index and ordinal.
    fn steps(self) -> Vec<Vec<(usize, usize)>> {
        let (groups, ordinals) = (0..self.zones.max(1), 0..self.ingesters);
        let batch_size = match self.strategy {
            "zone-after-zone" if self.zones > 0 => (self.ingesters * 33).div_ceil(100),
            _ => 1,
        };
        if self.zones == 0 || self.strategy == "one-in-each-zone" {
            return ordinals.rev().map(|pod| groups.clone().map(|group| (group, pod)).collect()).collect();
        }
        let pods: Vec<_> = ordinals.into_iter().collect();
        let batches_of = |group: usize| {
            pods.chunks(batch_size).map(move |pods| pods.iter().map(|pod| (group, *pod)).collect())
        };
        groups.flat_map(batches_of).collect()
    }

    /// The number of steps whose pods are down at the same time.
    fn overlapping_steps(self) -> usize {
        let steps = self.steps().len();
        self.interval_secs.map_or(1, |pace| (RESTART_GAP_SECS + self.wal_replay_secs) / pace + 1).min(steps)
    }

    /// The share of streams whose replicas are all on pods that are down. If those pods have left the ring,
    /// queries succeed but silently miss these streams.
    fn missing_stream_share(self) -> f64 {
        let overlap = self.overlapping_steps();
        match self.zones {
            _ if !self.unregister_on_shutdown => 0.0,
            0 => share_without_replicas(self.ingesters, overlap, DEFAULT_REPLICATION_FACTOR),
            zones => {
                let steps = self.steps();
                let share_down = |steps: &[Vec<(usize, usize)>], zone: usize| {
                    let pods = steps.iter().flatten().filter(|(group, _)| *group == zone);
                    pods.count() as f64 / self.ingesters as f64
                };
                let missing_share =
                    |steps: &[Vec<(usize, usize)>]| (0..zones).map(|zone| share_down(steps, zone)).product();
                steps.windows(overlap).map(missing_share).fold(0.0, f64::max)
            }
        }
    }

    fn scenario(self) -> Result<Scenario, WhatifError> {
        let groups = self.stateful_set_names();
        let group = |(name, zone): (&String, char)| match self.zones {
            0 => json!({ "name": name, "count": self.ingesters }),
            _ => json!({
                "name": name, "count": self.ingesters, "target": "ingester", "zones": [format!("zone-{zone}")],
            }),
        };
        let mut pod_groups: Vec<_> = groups.iter().zip('a'..).map(group).collect();
        if self.zones > 0 {
            // Distributors and queriers don't restart with the ingesters.
            pod_groups.extend(
                ["distributor", "querier"]
                    .map(|target| json!({ "name": format!("loki-{target}"), "count": 2, "target": target })),
            );
        }
        let start = FIRST_STEP_AT.as_secs() as usize;
        let step = |at: usize, action: Value| json!({ "at": format!("{at}s"), "do": action });
        let workload = json!({ "pushes_per_second": 5, "streams_per_push": 20, "queries_per_second": 2 });
        let mut steps = vec![step(start - 20, json!({ "workload": workload }))];
        match self.interval_secs {
            None if self.zones == 0 || self.strategy == "one-in-each-zone" => {
                steps
                    .extend(groups.iter().map(|group| step(start, json!({ "rollout": { "group": group } }))));
            }
            None => {
                let mut rollout = json!({ "groups": groups });
                if self.strategy == "one-at-a-time" {
                    rollout["max_unavailable"] = 1.into();
                }
                steps.push(step(start, json!({ "operator_rollout": rollout })));
            }
            Some(pace) => {
                for (index, pods) in self.steps().iter().enumerate() {
                    for (group, pod) in pods {
                        let (at, pod) =
                            (start + index * pace, json!({ "pod": format!("{}-{pod}", groups[*group]) }));
                        steps.push(step(at, json!({ "terminate": pod })));
                        steps.push(step(at + RESTART_GAP_SECS, json!({ "start": pod })));
                    }
                }
            }
        }
        // A pod is Ready about 45 seconds after its write-ahead log is replayed.
        let step_secs = self.interval_secs.unwrap_or(RESTART_GAP_SECS + self.wal_replay_secs + 45);
        let until = start + self.steps().len() * step_secs + self.wal_replay_secs + 60;
        let scenario = json!({
            "name": "restart",
            "title": format!("{} ingesters restart", self.total_ingesters()),
            "until": format!("{until}s"),
            "options": {
                "settled": true,
                "groups": pod_groups,
                "zone_awareness_enabled": self.zones > 0,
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
        let is_parallel = self.strategy == "one-in-each-zone" && self.zones > 0;
        match self.interval_secs {
            None if is_parallel => {
                format!(
                    "Restart {total} ingesters as Kubernetes does it, 1 in each of {} zones at once",
                    self.zones
                )
            }
            None if self.zones == 0 => {
                format!("Restart {total} ingesters as Kubernetes does it, one at a time")
            }
            None if self.strategy == "zone-after-zone" => {
                format!("Let the rollout operator restart {total} ingesters, zone after zone")
            }
            None => format!("Restart {total} ingesters one at a time"),
            Some(pace) if is_parallel => format!("Restart 1 ingester in each zone every {pace} seconds"),
            Some(pace) if self.strategy == "zone-after-zone" && self.zones > 0 => {
                format!("Restart a third of a zone every {pace} seconds")
            }
            Some(pace) => format!("Restart one every {pace} seconds"),
        }
    }
}

/// For example, `76 seconds` or `about 4 minutes`.
fn describe_measured_time(seconds: f64) -> String {
    match seconds.round() as u64 {
        // Runs stop after an hour.
        3_600.. => "more than an hour".into(),
        seconds => DurationStyle::Approximate.format(Duration::from_secs(seconds)),
    }
}

/// For example, `queries fail for 76 seconds, and pushes to half of the streams fail for 75 seconds`.
fn describe_failures(point: &DataPoint) -> String {
    let (queries, pushes) = (point.value("queries_fail_for"), point.value("pushes_fail_for"));
    let affected_pushes = || match point.value("streams_refused") {
        0.95.. => "all pushes".to_owned(),
        0.45..0.55 => "pushes to half of the streams".into(),
        share @ ..0.04 => format!("pushes to {}", describe_share(share, "stream", "streams")),
        share => format!("pushes to {:.0}\u{202f}% of the streams", share * 100.0),
    };
    match (queries > 0.0, pushes > 0.0) {
        (false, false) if point.value("runs_with_failures") > 0.0 => {
            format!(
                "requests fail for a moment in {}",
                describe_share(point.value("runs_with_failures"), "run", "runs")
            )
        }
        (false, false) => "nothing fails".into(),
        (true, false) => format!("queries fail for {}", describe_measured_time(queries)),
        (false, true) => format!("{} fail for {}", affected_pushes(), describe_measured_time(pushes)),
        (true, true) => {
            format!(
                "queries fail for {}, and {} fail for {}",
                describe_measured_time(queries),
                affected_pushes(),
                describe_measured_time(pushes)
            )
        }
    }
}

/// For example, `nothing fails; it takes about 4 minutes`.
fn describe_rollout(point: &DataPoint) -> String {
    format!("{}; it takes {}", describe_failures(point), describe_measured_time(point.value("lasts")))
}

fn conclude(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let (axis, axis_label, values) = choose_axis(query);
    let mut points = build_points(values.iter().copied(), samples, metrics);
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
    let mut detail = match (plan.interval_secs, plan.zones, plan.strategy) {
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
    if selected_point.value("pushes_fail_for") > 0.0 {
        detail += " A push with many streams fails if one of them can’t be written.";
    }
    let requested = query.number("ingesters");
    if plan.total_ingesters() != requested {
        let total = plan.total_ingesters();
        detail += &format!(
            " The Helm chart gives every zone the same number of ingesters, so {requested} become {total}."
        );
    }
    let pace = plan.interval_secs.unwrap_or_default();
    // The time at which the most pods are down.
    let peak_time = FIRST_STEP_AT.as_secs() + (pace * (plan.overlapping_steps() - 1)) as u64 + 4;
    let link = plan.scenario().ok().and_then(|scenario| {
        example_runs::first_failure_link(query, scenario, &samples[selected_index], peak_time)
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
