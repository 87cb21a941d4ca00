//! The `restart` question: what fails, and for how long, during a rolling restart of all ingesters.

use maud::{PreEscaped, html};
use ringside_change::cluster::{Cluster, PodSet};
use ringside_change::driver::{ChangeRun, ChangeScript, RecordedRun};
use ringside_change::event::Event;
use ringside_change::harm::Harm;
use ringside_change::outcome::{EventOutcome, LineOutcome, RequestLevel, Unsimulated};
use ringside_change::release::to_cluster;
use ringside_change::stage::{Stage, replacement_secs};
use ringside_change::upgrade::{MAX_PODS_PER_SET, SampleCache, Upgrade};
use ringside_change::words::{describe_until, explain_repair};
use ringside_cluster::facts::{LineHarm, Storage};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::base::text::capitalize;
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::experiment::rolling_update::{FailurePeriod, RequestKind};
use ringside_engine::sim::{GoDuration, Scenario, SimulationError};

use super::store_outage;
use super::store_outage::FAILURE_TIME_METRICS;
use crate::counting::random_ring::rings_of;
use crate::counting::replica_sets::share_without_replicas;
use crate::counting::zone_sizes::ZONES;
use crate::example_runs::FIRST_STEP_AT;
use crate::failure_sample::FailureSample;
use crate::notes::{
    AnswerNote, REFUSED_LINES, describe_failing_streams, describe_short_grace, describe_streams,
};
use crate::parameter::{
    FACTOR, FLUSH_ON_SHUTDOWN, HEARTBEAT_TIMEOUT, HOW, MODE_BY_SIZE, STORAGE, UPDATES, VOLUMES, ZONE_PERCENT,
};
use crate::supplement::Supplement;
use crate::unit::describe_share;
use crate::{
    AllowedValues, ChartUnit, DataPoint, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer,
    WhatIfJob, WhatIfQuery, WhatifError, build_points, example_runs,
};

/// The values of the `pace` parameter. The next pods restart as soon as the previous ones are Ready, or after
/// a fixed number of seconds.
const PACES: &[&str] = &["ready", "10", "20", "30", "45", "60", "90"];
const ZONE_COUNTS: &[&str] = &["0", "2", "3"];

pub(crate) static RESTART: Question = Question {
    name: "restart",
    title: "I restart them all?",
    knobs: &[
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, 100), "6"),
        ZONES,
        HOW,
        Parameter::new("pace", "seconds to the next restart", AllowedValues::OneOf(PACES), "ready"),
        Parameter::new("wal_replay", "seconds to replay the WAL", AllowedValues::Number(0, 600), "30"),
        Parameter::new(
            "unregister_on_shutdown",
            "unregister_on_shutdown (default: off with zones)",
            AllowedValues::OneOf(&["default", "true", "false"]),
            "default",
        ),
        FACTOR,
        VOLUMES,
        FLUSH_ON_SHUTDOWN,
        HEARTBEAT_TIMEOUT,
        STORAGE,
        MODE_BY_SIZE,
        ZONE_PERCENT,
    ],
    runs: 5,
    supplement,
    create_jobs: |query| {
        if query.text_value("pace") != "ready" && query.number_value("ingesters") > MAX_PODS_PER_SET {
            let allowed =
                format!("at most {MAX_PODS_PER_SET}, unless each restart waits until the last pod is ready");
            return Err(WhatifError::Value {
                name: "ingesters".into(),
                value: query.text_value("ingesters").into(),
                allowed,
            });
        }
        let job = |axis_value: &&str| WhatIfJob {
            kind: JobKind::RollingRestart(Box::new(RestartPlan::from_query(query, axis_value))),
        };
        Ok(choose_axis(query).2.iter().map(job).collect())
    },
    build_answer,
};

/// The name, the label and the values of the parameter that the chart compares.
fn choose_axis(query: &WhatIfQuery) -> (&'static str, &'static str, &'static [&'static str]) {
    match query.text_value("pace") {
        _ if query.shape().deployed().ingesters == 1 => ("volumes", "volumes", &["off", "on"]),
        "ready" if query.number_value("zones") <= 1 => ("zones", "zones", ZONE_COUNTS),
        "ready" => ("how", "how they restart", UPDATES),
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
    /// Whether `Harm` passes it. Following the lines takes long, so that is only asked of the first run at a fixed pace.
    is_safe: bool,
}

impl RolloutSample {
    fn encode(self) -> Vec<f64> {
        self.failures.encode([
            self.lasts,
            self.streams_refused,
            self.queries_slow_for,
            f64::from(self.is_safe),
        ])
    }

    fn decode(run: &[f64]) -> Self {
        let (failures, [lasts, streams_refused, queries_slow_for, is_safe]) = FailureSample::decode(run);
        Self { failures, lasts, streams_refused, queries_slow_for, is_safe: is_safe > 0.0 }
    }
}

impl RestartPlan {
    pub(crate) fn sample(&self, seed: u64, run_index: u32) -> Result<Vec<f64>, WhatifError> {
        let mut sample =
            self.measure(seed.wrapping_add(u64::from(run_index)), &mut SampleCache::default())?;
        if run_index == 0 && self.interval_secs.is_some() && sample.failures.first_failure.is_none() {
            sample.is_safe = self.record()?.harm.is_safe();
        }
        Ok(sample.encode())
    }

    /// A run that follows the log lines.
    fn record(&self) -> Result<RecordedRun, SimulationError> {
        self.script().record(&mut |_| {})
    }

    fn measure(&self, seed: u64, cache: &mut SampleCache) -> Result<RolloutSample, WhatifError> {
        let run = self.run(seed, cache)?;
        let outcome = &run.outcome;
        let lasts = outcome.lasts.as_secs_f64().max(1.0);
        let weighted_secs = |kind: RequestKind| {
            let add = |sum: f64, period: &FailurePeriod| {
                sum + period.share * (period.to - period.from).as_secs_f64()
            };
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
        Ok(RolloutSample {
            failures,
            lasts,
            streams_refused,
            queries_slow_for: run.slow_queries().as_secs_f64(),
            is_safe: false,
        })
    }

    fn run(&self, seed: u64, cache: &mut SampleCache) -> Result<ChangeRun, SimulationError> {
        if self.interval_secs.is_some() {
            let mut script = self.script();
            script.cluster.seed = seed;
            return script.run();
        }
        let mut run = Upgrade::restart(self.cluster.clone()).estimate_with(seed, cache)?;
        if run.outcome.failure_duration(RequestKind::Pushes).is_zero() {
            return Ok(run);
        }

        // The run may only have had some of the pods.
        let batch = self.cluster.batches().swap_remove(0);
        let share = rings_of(self.shape)
            .impact_of_losing(|name, _| batch.iter().any(|pod| pod == name))
            .unwritable_share;
        for period in
            run.outcome.failing.iter_mut().filter(|period| period.what == RequestKind::Pushes && share > 0.0)
        {
            period.share = share;
        }
        Ok(run)
    }
}

/// What this question answers for `shape`, with the defaults for all else.
pub(crate) fn typical_restart(shape: ClusterShape, cache: &mut SampleCache) -> Option<DataPoint> {
    let plan = RestartPlan { shape, cluster: to_cluster(shape), interval_secs: None, down_secs: 0 };
    let runs = (1..=RESTART.runs)
        .map(|seed| Some(plan.measure(seed.into(), cache).ok()?.encode()))
        .collect::<Option<_>>()?;
    Some(DataPoint { at: String::new(), metrics: rollout_metrics(&runs) })
}

/// The time is scaled up from a few pods, so seconds would look too exact.
pub(crate) fn rollout_minutes(point: &DataPoint) -> f64 {
    (point.value("lasts") / 60.0).round().max(1.0)
}

fn rollout_metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let median = |field: fn(RolloutSample) -> f64| {
        Estimate::median(runs.iter().map(|run| field(RolloutSample::decode(run))))
    };
    let mut metrics = store_outage::failure_metrics(runs);
    // Scripts rely on the order of the columns.
    metrics.splice(
        3..3,
        [("lasts", median(|run| run.lasts)), ("streams_refused", median(|run| run.streams_refused))],
    );
    metrics.push(("queries_slow_for", median(|run| run.queries_slow_for)));
    metrics
}

fn supplement(query: &WhatIfQuery) -> Supplement {
    const MAX_DRAWN_INGESTERS: usize = 12;

    let asked = query.shape().deployed();
    // With a fixed pace, the number of pods decides what happens.
    let is_paced = query.text_value("pace") != "ready";
    let count = if is_paced { asked.ingesters } else { asked.ingesters.min(MAX_DRAWN_INGESTERS) };
    let mut supplement = Supplement::default();
    for (has_volumes, title) in [(true, "Log lines, with volumes"), (false, "Log lines, without volumes")] {
        let plan = RestartPlan::new(
            asked.resized(count, asked.zones).with_volumes(has_volumes),
            query.text_value("pace"),
        );
        let Ok(recorded) = plan.record() else { continue };
        supplement.notes.push(AnswerNote { title, text: describe_lines(&recorded.harm, plan.shape) });
        supplement.rests_on_replay |=
            plan.shape.spare().is_some() && Event::Upgrade.replays_every_copy(plan.shape);
        if has_volumes == asked.has_volumes() {
            supplement.picture = html! {
                (PreEscaped(recorded.lanes.to_html(&plan.describe())))
                @if plan.shape.ingesters < asked.ingesters { p class="note" { "Drawn with only " (plan.shape.ingesters) " ingesters." } }
            };
        }
    }
    supplement
}

fn describe_lines(harm: &Harm, shape: ClusterShape) -> String {
    let accepted = match harm.lines {
        _ if shape.spare().is_none() => return "This cluster accepts none.".into(),
        LineHarm::AllLost => "All lines are lost, even the flushed ones, because their chunks are deleted with the pod.".into(),
        LineHarm::UnflushedLost if shape.cuts_flush_short() => format!("The unflushed lines are lost. {}", describe_short_grace(shape)),
        LineHarm::UnflushedLost => format!("The unflushed lines of {} are lost.", describe_streams(harm.lost_share)),
        LineHarm::Unknown => "The simulator couldn’t follow them to the end.".into(),
        LineHarm::EarlierHidden if !shape.has_volumes() => format!(
            "No accepted line is lost if the flush ends within the grace period, but queries can lack recent lines until their index arrives, up to {} later.",
            DurationStyle::Short.format(shape.index_intervals().max_download_delay())
        ),
        _ if shape.storage() != Storage::ObjectStore && shape.ingesters > 1 => "No accepted line is lost, but unless the pods share one disk, queries can lack flushed lines.".into(),
        LineHarm::EarlierHidden => "No accepted line is lost, but queries can lack recent lines while pods are out of the ring.".into(),
        _ if shape.ingesters == 1 => "No accepted line is lost: the pod replays its WAL.".into(),
        _ => "No accepted line is lost. A line that arrives while a pod is stopping gets one copy fewer, so a query can miss it for a while.".into(),
    };
    if harm.pushes_fail.is_zero() { accepted } else { format!("{accepted} {REFUSED_LINES}") }
}

/// A rolling restart of all ingesters of a cluster.
#[derive(Debug)]
pub(crate) struct RestartPlan {
    shape: ClusterShape,
    pub(crate) cluster: Cluster,
    /// Seconds from one restart to the next; `None` if each restart waits until the previous pod is Ready.
    interval_secs: Option<u64>,
    /// For how many seconds a pod is down.
    down_secs: u64,
}

impl RestartPlan {
    /// The restart that `query` describes, with the charted parameter set to `axis_value`.
    fn from_query(query: &WhatIfQuery, axis_value: &str) -> Self {
        let axis = choose_axis(query).0;
        let query = query.with(&[(axis, axis_value)]);
        let mut shape = query.shape();
        // A chart of zones shows what Kubernetes does by itself.
        if axis == "zones" {
            shape.strategy = Strategy::Rolling;
        }
        Self::new(shape, query.text_value("pace"))
    }

    fn new(shape: ClusterShape, pace: &str) -> Self {
        let shape = shape.deployed();
        let mut cluster = to_cluster(shape);
        cluster.options.workload.streams_per_push = 20;
        let replay_secs = if shape.has_volumes() { shape.replay_secs } else { 0 };
        Self {
            shape,
            cluster,
            interval_secs: if shape.ingesters == 1 { None } else { pace.parse().ok() },
            down_secs: replacement_secs(shape) + replay_secs,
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
        let shape = self.shape;
        let overlap = self.overlapping_batches();
        let missing_share = |batches: &[Vec<String>]| {
            let down = batches.concat();
            let down_in =
                |set: &PodSet| set.pod_names().iter().filter(|pod| down.contains(pod)).count() as f64;
            self.cluster.ingester_sets().map(|set| down_in(set) / shape.set_size() as f64).product()
        };
        match shape.aware_zones() {
            // Without any ingester, queries fail.
            _ if shape.ingesters == 1 => 0.0,
            _ if !self.cluster.options.lifecycler.unregister_on_shutdown => 0.0,
            0 => share_without_replicas(shape.ingesters, overlap, shape.replica_count()),
            _ => self.cluster.batches().windows(overlap).map(missing_share).fold(0.0, f64::max),
        }
    }

    fn script(&self) -> ChangeScript {
        let mut spec = self.cluster.to_spec();
        spec.until = GoDuration(FIRST_STEP_AT);
        let rollout = Upgrade::restart(self.cluster.clone()).script();
        let stages = self.interval_secs.map_or(rollout.stages, |interval| {
            Stage::timed_restarts(self.cluster.batches(), interval, replacement_secs(self.shape))
        });
        let script = ChangeScript::new(spec, stages);
        ChangeScript { patience: script.patience.max(rollout.patience), ..script }
    }

    fn scenario(&self) -> Scenario {
        // A pod is Ready about 45 seconds after its write-ahead log is replayed.
        let batch_secs = self.interval_secs.unwrap_or(self.down_secs + 45);
        let until =
            FIRST_STEP_AT.as_secs() + self.cluster.batches().len() as u64 * batch_secs + self.down_secs + 60;
        let mut spec = self.script().opening();
        spec.title = match self.shape.ingesters {
            1 => "The only pod restarts".into(),
            count => format!("{count} ingesters restart"),
        };
        spec.until = GoDuration::secs(until);
        // The link opens at the first try that fails.
        spec.settings.query_tries = 1;
        spec
    }

    /// For example, `Restart one ingester every 30 s`.
    fn describe(&self) -> String {
        let batch = match self.shape.strategy {
            _ if self.shape.ingesters == 1 => return "Restart the only pod".into(),
            Strategy::Rolling if self.shape.is_zone_aware => "one ingester in each zone",
            Strategy::OPERATOR_DEFAULT => "a third of a zone",
            Strategy::ZoneAfterZone { percent: 100 } => "a whole zone",
            Strategy::ZoneAfterZone { percent: percent @ 1.. } => &format!("{percent}\u{202f}% of a zone"),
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
        Some(point.value(metric))
            .filter(|secs| *secs > 0.0)
            .map(|secs| ChartUnit::Minutes.format(secs / 60.0))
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
            ("no request fails".into(), slow.map(|time| format!("queries are slow for {time}")))
        }
    }
}

/// What the headline says besides its times, which are medians. At a fixed pace, the samples add what that pace does.
pub(crate) fn judge_restart(query: &WhatIfQuery) -> Result<EventOutcome, SimulationError> {
    let shape = query.shape().deployed();
    if shape.spare().is_none() {
        return Ok(EventOutcome::default());
    }
    Ok(Event::Upgrade.judge(shape)?.outcome)
}

fn build_answer(query: &WhatIfQuery, samples: &[Samples]) -> WhatIfAnswer {
    let (axis, axis_label, values) = choose_axis(query);
    let mut points = build_points(values.iter().copied(), samples, rollout_metrics);
    for point in &mut points {
        let plan = RestartPlan::from_query(query, &point.at);
        // The only pod refuses all streams or none, but a run samples whole seconds.
        if plan.shape.ingesters == 1
            && let Some((_, refused)) = point.metrics.iter_mut().find(|(name, _)| *name == "streams_refused")
        {
            *refused = Estimate::exact(refused.value.ceil());
        }
        let missing_share = plan.missing_stream_share();
        point.metrics.insert(2, ("streams_missing", Estimate::exact(missing_share)));
    }
    let selected_index = query.choice_index(axis);
    let (selected_point, plan) =
        (&points[selected_index], RestartPlan::from_query(query, values[selected_index]));
    let outcome = judge_restart(query)
        .unwrap_or(EventOutcome { lines: LineOutcome::Unknown, ..EventOutcome::default() });
    let lines = outcome.lines;
    let premise = outcome
        .rests_on
        .map(|time| format!(", {}", time.describe_for(&plan.cluster.options)))
        .unwrap_or_default();
    let missing_logs_note = match selected_point.value("streams_missing") {
        _ if lines == LineOutcome::AllLost => ". All stored logs are lost".into(),
        _ if lines == LineOutcome::UnflushedLost => ". All unflushed logs are lost".into(),
        _ if lines == LineOutcome::Dropped => ". Clients drop some lines".into(),
        _ if lines == LineOutcome::Hidden && !plan.shape.has_volumes() => {
            ". Recent logs are hidden for minutes".into()
        }
        0.0 if plan.interval_secs.is_some()
            && selected_point.value("runs_with_failures") == 0.0
            && !is_safe(&samples[selected_index]) =>
        {
            ", but queries can lack recent logs".into()
        }
        0.0 => String::new(),
        share => {
            format!(", but queries silently miss logs of {}", describe_share(share, "stream", "streams"))
        }
    };
    let (main_failure, other_failure) = match outcome.awaits {
        Some(repair) if outcome.has_failures() => (format!("requests fail {}", describe_until(repair)), None),
        Some(repair) => (format!("the rollout stalls {}", describe_until(repair)), None),
        None if outcome.unsimulated == Some(Unsimulated::OverlappingPods) => {
            ("requests may fail briefly".into(), None)
        }
        None if outcome.pushes.level == RequestLevel::Retried
            && selected_point.value("runs_with_failures") == 0.0 =>
        {
            ("some requests need a retry".into(), None)
        }
        None => describe_failures(selected_point),
    };
    let headline = format!("{}, and {main_failure}{missing_logs_note}{premise}.", plan.describe());
    let duration = match selected_point.value("lasts") {
        // A simulated rollout stops after an hour, so longer times aren't measured.
        3_600.0.. if plan.interval_secs.is_some() => "more than an hour".into(),
        _ => format!("about {}", ChartUnit::Minutes.format(rollout_minutes(selected_point))),
    };
    let outcome_of = |index: usize| describe_failures(&points[index]).0;
    let alternative = match (plan.interval_secs, plan.shape.aware_zones(), plan.shape.strategy) {
        _ if let Some(part) = outcome.unsimulated => part.explain().into(),
        _ if plan.shape.ingesters == 1 => "No other pod takes over.".into(),
        (Some(_), ..) => describe_safe_interval(&points, samples),
        (None, 0, _) => {
            format!("With 3 zones, Kubernetes restarts one in each at once, and {}.", outcome_of(2))
        }
        (None, _, Strategy::Rolling) => {
            format!("With the rollout operator and OnDelete, {}.", outcome_of(1))
        }
        (None, ..) => format!("Without the rollout operator and OnDelete, {}.", outcome_of(0)),
    };
    let other_failure = other_failure.map(|failure| format!("{failure}, and ")).unwrap_or_default();
    let subject = match plan.shape.ingesters {
        1 => "the restart takes".into(),
        count => format!("all {count} ingesters take"),
    };
    let detail = match outcome.awaits {
        Some(repair) => explain_repair(repair).to_owned(),
        None => capitalize(&format!("{other_failure}{subject} {duration}. {alternative}")),
    };
    let interval_secs = plan.interval_secs.unwrap_or_default();
    // The time at which the most pods are down.
    let peak_secs = FIRST_STEP_AT.as_secs() + interval_secs * (plan.overlapping_batches() as u64 - 1) + 4;
    let link = example_runs::first_failure_link(query, plan.scenario(), &samples[selected_index], peak_secs);
    WhatIfAnswer {
        headline,
        detail,
        method: format!(
            "Median of {} simulated rollouts for each point, with a few pods that stand for all unless the pace is fixed; ranges cover 9 of 10 runs",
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

/// Whether the runs at a fixed pace show that it is safe.
fn is_safe(runs: &Samples) -> bool {
    let runs: Vec<_> = runs.iter().map(|run| RolloutSample::decode(run)).collect();
    runs.iter().any(|run| run.is_safe) && runs.iter().all(|run| run.failures.first_failure.is_none())
}

/// A sentence that names the shortest restart interval at and above which a rollout is safe.
fn describe_safe_interval(points: &[DataPoint], samples: &[Samples]) -> String {
    let paced = points.iter().zip(samples).skip(1);
    match paced.rev().take_while(|(_, runs)| is_safe(runs)).last() {
        Some((point, _)) => format!(
            "With {}\u{202f}s or more between restarts, no request failed in any run, and no earlier line was hidden.",
            point.at
        ),
        None => "None of the intervals tried is safe.".to_owned(),
    }
}

fn describe_pushes(unwritable_share: f64) -> String {
    if unwritable_share == 1.0 {
        "all pushes".into()
    } else {
        format!("pushes to {}", describe_failing_streams(unwritable_share))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_rollout_of_over_an_hour_gets_the_time_that_it_needs() {
        let query = WhatIfQuery::from_link("restart.html?ingesters=12&wal_replay=300").unwrap();

        let outcome = RestartPlan::from_query(&query, "ready").script().run().unwrap().outcome;

        assert!(outcome.finished && outcome.lasts > Duration::from_secs(3_600), "{outcome:?}");
    }

    #[test]
    fn at_a_fixed_pace_a_pod_that_flushes_comes_back() {
        let query = WhatIfQuery::from_link("restart.html?ingesters=3&pace=90&flush_on_shutdown=on").unwrap();

        let outcome = RestartPlan::from_query(&query, "90").script().run().unwrap().outcome;

        assert!(outcome.finished && outcome.failing.is_empty(), "{outcome:?}");
    }

    #[test]
    fn a_pace_that_hides_earlier_lines_is_not_recommended() {
        let mut query = WhatIfQuery::from_link("restart.html?pace=20").unwrap();
        query.runs = 1;

        let answer = query.answer().unwrap();

        assert!(!RestartPlan::from_query(&query, "20").record().unwrap().harm.is_safe());
        assert!(answer.headline.contains("queries can lack recent logs"), "{}", answer.headline);
        assert!(answer.detail.contains("With 45\u{202f}s or more"), "{}", answer.detail);
    }
}
