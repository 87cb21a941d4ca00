//! The `restart` question: what fails, and for how long, during a rolling restart of all ingesters.

use std::collections::BTreeMap;
use std::time::Duration;

use super::store_outage;
use super::store_outage::FAILURE_TIME_METRICS;
use crate::base::text::capitalize;
use crate::change::cluster::{Cluster, PodSet};
use crate::change::driver::ChangeScript;
use crate::change::stage::{Stage, StageEnd};
use crate::change::upgrade::Upgrade;
use crate::sim::experiment::rolling_update::{FailurePeriod, RequestKind};
use crate::sim::{Command, GoDuration, Scenario};
use crate::simulator::setup::shape::{ClusterShape, Strategy};
use crate::whatif::breaking_points::describe_pushes;
use crate::whatif::counting::replica_sets::share_without_replicas;
use crate::whatif::example_runs::FIRST_STEP_AT;
use crate::whatif::failure_sample::FailureSample;
use crate::whatif::unit::describe_share;
use crate::whatif::{
    AllowedValues, ChartUnit, DEFAULT_REPLICATION_FACTOR, DataPoint, Estimate, JobKind, Parameter, Question,
    Samples, WhatIfAnswer, WhatIfJob, WhatIfQuery, WhatifError, build_points, example_runs,
};

/// The values of the `pace` parameter. The next pods restart as soon as the previous ones are Ready, or after
/// a fixed number of seconds.
const PACES: &[&str] = &["ready", "10", "20", "30", "45", "60", "90"];
const ZONE_COUNTS: &[&str] = &["0", "2", "3"];

/// The number of seconds from a process's SIGTERM until its replacement starts. In that time, the server
/// waits for open requests and Kubernetes replaces the pod.
const RESTART_GAP_SECS: u64 = 8;

pub(crate) static RESTART: Question = Question {
    name: "restart",
    title: "I restart them all?",
    knobs: &[
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(3, 30), "6"),
        Parameter::new("zones", "zones", AllowedValues::OneOf(ZONE_COUNTS), "0"),
        Parameter::new(
            "how",
            "with zones, they restart",
            AllowedValues::OneOf(Strategy::NAMES),
            "one-in-each-zone",
        ),
        Parameter::new(
            "pace",
            "seconds between restarts, or wait until Ready",
            AllowedValues::OneOf(PACES),
            "ready",
        ),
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
        let job = |axis_value: &&str| {
            let rollout = RestartPlan::from_query(query, axis_value).script();
            WhatIfJob { kind: JobKind::RollingRestart(Box::new(rollout)) }
        };
        Ok(choose_axis(query).2.iter().map(job).collect())
    },
    build_answer,
};

/// The name, the label and the values of the parameter that the chart compares.
fn choose_axis(query: &WhatIfQuery) -> (&'static str, &'static str, &'static [&'static str]) {
    match query.text_value("pace") {
        "ready" if query.number_value("zones") == 0 => ("zones", "zones", ZONE_COUNTS),
        "ready" => ("how", "how they restart", Strategy::NAMES),
        _ => ("pace", "seconds to the next one", PACES),
    }
}

/// One simulated rollout. Times are in seconds.
struct RolloutSample {
    failures: FailureSample,
    lasts: f64,
    /// The share of streams that can't be written while pushes fail.
    streams_refused: f64,
    /// For how long the query frontend's retries make queries slow instead of failing.
    queries_slow_for: f64,
}

impl RolloutSample {
    fn encode(self) -> Vec<f64> {
        self.failures.encode([self.lasts, self.streams_refused, self.queries_slow_for])
    }

    fn decode(run: &[f64]) -> Self {
        let (failures, [lasts, streams_refused, queries_slow_for]) = FailureSample::decode(run);
        Self { failures, lasts, streams_refused, queries_slow_for }
    }
}

pub(crate) fn simulate_rollout(
    script: &ChangeScript,
    seed: u64,
    run_index: u32,
) -> Result<Vec<f64>, WhatifError> {
    let mut script = script.clone();
    script.cluster.seed = seed.wrapping_add(u64::from(run_index));
    let run = script.run()?;
    let outcome = &run.outcome;
    let lasts = outcome.lasts.as_secs_f64().max(1.0);
    let weighted_secs = |kind: RequestKind| {
        let add =
            |sum: f64, period: &FailurePeriod| sum + period.share * (period.to - period.from).as_secs_f64();
        outcome.failing.iter().filter(|period| period.what == kind).fold(0.0, add)
    };
    let failures = FailureSample {
        pushes_failed: weighted_secs(RequestKind::Pushes) / lasts,
        queries_failed: weighted_secs(RequestKind::Queries) / lasts,
        first_failure: outcome.failing.first().map(|period| period.from.as_secs_f64()),
        pushes_fail_for: outcome.failure_duration(RequestKind::Pushes).as_secs_f64(),
        queries_fail_for: outcome.failure_duration(RequestKind::Queries).as_secs_f64(),
    };
    let streams_refused = weighted_secs(RequestKind::Pushes) / failures.pushes_fail_for.max(1.0);
    Ok(RolloutSample { failures, lasts, streams_refused, queries_slow_for: run.slow_queries().as_secs_f64() }
        .encode())
}

fn rollout_metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let median = |field: fn(RolloutSample) -> f64| {
        Estimate::median(runs.iter().map(|run| field(RolloutSample::decode(run))))
    };
    let mut metrics = store_outage::failure_metrics(runs);
    // The order of the columns is released.
    metrics.splice(
        3..3,
        [("lasts", median(|run| run.lasts)), ("streams_refused", median(|run| run.streams_refused))],
    );
    metrics.push(("queries_slow_for", median(|run| run.queries_slow_for)));
    metrics
}

/// One run of the chosen rollout as HTML. It is empty for other questions.
pub fn draw_restart(query: &WhatIfQuery) -> String {
    if query.question.name != RESTART.name {
        return String::new();
    }
    let plan = RestartPlan::from_query(query, query.text_value(choose_axis(query).0));
    plan.script()
        .record(&mut |_| {})
        .map(|recorded| recorded.lanes.to_html(&plan.describe()))
        .unwrap_or_default()
}

/// A rolling restart of all ingesters of a cluster.
struct RestartPlan {
    shape: ClusterShape,
    cluster: Cluster,
    /// Seconds from one restart to the next; `None` if each restart waits until the previous pod is Ready.
    interval_secs: Option<u64>,
    /// For how many seconds a pod is down.
    down_secs: u64,
}

impl RestartPlan {
    /// The restart that `query` describes, with the charted parameter set to `axis_value`.
    fn from_query(query: &WhatIfQuery, axis_value: &str) -> Self {
        let axis = choose_axis(query).0;
        let value = |name: &str| if name == axis { axis_value } else { query.text_value(name) };
        let shape = ClusterShape::replicated(
            query.number_value("ingesters"),
            value("zones").parse().unwrap_or(0),
            DEFAULT_REPLICATION_FACTOR,
        );
        // A chart of zones shows what Kubernetes does by itself.
        let strategy = if axis == "zones" { Strategy::Rolling } else { Strategy::named(value("how")) };
        let shape = ClusterShape { strategy, ..shape }.deployed();
        let (mut cluster, replay_secs) = (shape.cluster(), query.number_value("wal_replay") as u64);
        let options = &mut cluster.options;
        options.ingester.wal_replay = GoDuration::secs(replay_secs);
        options.workload.streams_per_push = 20;
        if let Ok(unregisters) = value("unregister_on_shutdown").parse() {
            options.lifecycler.unregister_on_shutdown = unregisters;
        }
        Self {
            shape,
            cluster,
            interval_secs: value("pace").parse().ok(),
            down_secs: RESTART_GAP_SECS + replay_secs,
        }
    }

    /// The number of batches whose pods are down at the same time.
    fn overlapping_batches(&self) -> usize {
        let overlap = self.interval_secs.map_or(1, |interval| self.down_secs / interval + 1);
        self.cluster.batches().len().min(overlap as usize)
    }

    /// The share of streams whose replicas are all on pods that are down. If those pods have left the ring,
    /// queries succeed but silently miss these streams.
    fn missing_stream_share(&self) -> f64 {
        let (shape, overlap) = (self.shape, self.overlapping_batches());
        let missing_share = |batches: &[Vec<String>]| {
            let down = batches.concat();
            let down_in =
                |set: &PodSet| set.pod_names().iter().filter(|pod| down.contains(pod)).count() as f64;
            self.cluster.ingester_sets().map(|set| down_in(set) / shape.set_size() as f64).product()
        };
        match shape.aware_zones() {
            _ if !self.cluster.options.lifecycler.unregister_on_shutdown => 0.0,
            0 => share_without_replicas(shape.ingesters, overlap, DEFAULT_REPLICATION_FACTOR),
            _ => self.cluster.batches().windows(overlap).map(missing_share).fold(0.0, f64::max),
        }
    }

    fn script(&self) -> ChangeScript {
        let mut spec = self.cluster.to_spec();
        spec.until = GoDuration(FIRST_STEP_AT);
        let stages = match self.interval_secs {
            Some(interval) => self.paced_stages(interval),
            None => Upgrade::restart(self.cluster.clone()).script().stages,
        };
        ChangeScript::new(spec, stages)
    }

    fn paced_stages(&self, interval_secs: u64) -> Vec<Stage> {
        let mut commands = BTreeMap::<u64, Vec<Command>>::new();
        for (at, pods) in (0..).map(|index| index * interval_secs).zip(self.cluster.batches()) {
            for pod in pods {
                commands.entry(at).or_default().push(Command::Terminate { pod: pod.clone() });
                commands.entry(at + RESTART_GAP_SECS).or_default().push(Command::Start {
                    pod,
                    rename: None,
                    address: None,
                });
            }
        }
        let gaps =
            commands.keys().zip(commands.keys().skip(1)).map(|(at, next)| Duration::from_secs(next - at));
        let ends = gaps.map(StageEnd::Elapsed).chain([StageEnd::Ready]);
        commands.values().zip(ends).map(|(commands, until)| Stage::new(commands.clone(), until)).collect()
    }

    fn scenario(&self) -> Scenario {
        // A pod is Ready about 45 seconds after its write-ahead log is replayed.
        let batch_secs = self.interval_secs.unwrap_or(self.down_secs + 45);
        let until =
            FIRST_STEP_AT.as_secs() + self.cluster.batches().len() as u64 * batch_secs + self.down_secs + 60;
        Scenario {
            title: format!("{} ingesters restart", self.shape.ingesters),
            until: GoDuration::secs(until),
            ..self.script().opening().base()
        }
    }

    /// For example, `Restart one ingester every 30 s`.
    fn describe(&self) -> String {
        let batch = match self.shape.strategy {
            Strategy::Rolling if self.shape.is_zone_aware => "one ingester in each zone",
            Strategy::OPERATOR_DEFAULT => "a third of a zone",
            _ => "one ingester",
        };
        let pace =
            self.interval_secs.map_or_else(|| "at a time".into(), |secs| format!("every {secs}\u{202f}s"));
        format!("Restart {batch} {pace}")
    }
}

/// The clauses about what fails, the most important first. For example, `queries fail for 76 s`.
fn describe_failures(point: &DataPoint) -> (String, Option<String>) {
    let time = |metric| {
        Some(point.value(metric)).filter(|secs| *secs > 0.0).map(|secs| ChartUnit::Seconds.format(secs))
    };
    let pushes = time("pushes_fail_for")
        .map(|time| format!("{} fail for {time}", describe_pushes(point.value("streams_refused"))));
    match (time("queries_fail_for"), pushes, time("queries_slow_for")) {
        (Some(time), pushes, _) => (format!("queries fail for {time}"), pushes),
        (None, Some(pushes), _) => (pushes, None),
        _ if point.value("runs_with_failures") > 0.0 => {
            let runs = describe_share(point.value("runs_with_failures"), "run", "runs");
            (format!("requests fail for a moment in {runs}"), None)
        }
        (None, None, slow) => {
            ("nothing fails".into(), slow.map(|time| format!("queries are slow for {time}")))
        }
    }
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
    let missing_logs_note = match selected_point.value("streams_missing") {
        0.0 if selected_point.value("runs_with_failures") == 0.0 => {
            ". Without disks, recent logs can be lost".into()
        }
        0.0 => String::new(),
        share => {
            format!(", but queries silently miss logs of {}", describe_share(share, "stream", "streams"))
        }
    };
    let (main_failure, other_failure) = describe_failures(selected_point);
    let headline = format!("{}, and {main_failure}{missing_logs_note}.", plan.describe());
    let duration = match selected_point.value("lasts") {
        // A simulated rollout stops after an hour, so longer times aren't measured.
        3_600.0.. => "more than an hour".into(),
        secs @ ..90.0 => ChartUnit::Seconds.format(secs),
        secs => format!("about {}", ChartUnit::Minutes.format((secs / 60.0).round())),
    };
    let outcome_of = |index: usize| describe_failures(&points[index]).0;
    let alternative = match (plan.interval_secs, plan.shape.aware_zones(), plan.shape.strategy) {
        (Some(_), ..) => describe_safe_interval(&points),
        (None, 0, _) => {
            format!("With 3 zones, Kubernetes restarts one in each at once, and {}.", outcome_of(2))
        }
        (None, _, Strategy::Rolling) => {
            format!("With the rollout operator and OnDelete, {}.", outcome_of(1))
        }
        (None, ..) => format!("Without the rollout operator and OnDelete, {}.", outcome_of(0)),
    };
    let other_failure = other_failure.map(|failure| format!("{failure}, and ")).unwrap_or_default();
    let detail = capitalize(&format!(
        "{other_failure}all {} ingesters take {duration}. {alternative}",
        plan.shape.ingesters
    ));
    let interval_secs = plan.interval_secs.unwrap_or_default();
    // The time at which the most pods are down.
    let peak_secs = FIRST_STEP_AT.as_secs() + interval_secs * (plan.overlapping_batches() as u64 - 1) + 4;
    let link = example_runs::first_failure_link(query, plan.scenario(), &samples[selected_index], peak_secs);
    WhatIfAnswer {
        headline,
        detail,
        method: format!(
            "Median of {} simulated rollouts for each point, with continuous requests and with disks, which the \
             chart’s Distributed mode lacks by default; lines show 9 of 10 runs",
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
        |point| format!("With {}\u{202f}s or more between restarts, nothing failed in any run.", point.at),
    )
}
