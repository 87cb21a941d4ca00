//! The `store` question, about an outage of Consul or etcd, and `ScenarioJob`, which simulates a whole
//! cluster and counts its failed requests. Other questions also use `ScenarioJob` and its metrics.

use std::time::Duration;

use ringside_change::event::Event;
use ringside_change::release::to_cluster;
use ringside_cluster::facts::Named;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, GoDuration, JournalEvent, RequestTotals, Scenario, TimedCommand};
use ringside_simulator::view::snapshot;

use crate::example_runs::FIRST_STEP_AT;
use crate::failure_sample::FailureSample;
use crate::notes::{AnswerNote, REFUSED_LINES};
use crate::parameter::{FACTOR, HEARTBEAT_TIMEOUT};
use crate::supplement::Supplement;
use crate::{
    AllowedValues, ChartUnit, DataPoint, Estimate, JobKind, Parameter, Question, Samples, WhatIfAnswer,
    WhatIfJob, WhatIfQuery, WhatifError, build_points, example_runs,
};

/// The metrics for the share of requests that fail, each with its display label.
pub(crate) const FAILURE_SHARE_METRICS: &[(&str, &str)] =
    &[("queries_failed", "failed queries"), ("pushes_failed", "failed pushes")];
/// The metrics for how many seconds requests fail, each with its display label.
pub(crate) const FAILURE_TIME_METRICS: &[(&str, &str)] =
    &[("queries_fail_for", "queries fail"), ("pushes_fail_for", "pushes fail")];

/// A scenario to simulate. Requests are counted starting at `FIRST_STEP_AT`.
#[derive(Debug)]
pub(crate) struct ScenarioJob {
    scenario: Scenario,
    /// Whether the job checks once a second if any process has an outdated ring.
    checks_rings: bool,
}

impl ScenarioJob {
    fn without_ring_check(scenario: Scenario) -> WhatIfJob {
        WhatIfJob { kind: JobKind::Scenario(Box::new(Self { scenario, checks_rings: false })) }
    }

    /// Creates a job that also checks for outdated rings.
    pub(crate) fn with_ring_check(scenario: Scenario) -> WhatIfJob {
        WhatIfJob { kind: JobKind::Scenario(Box::new(Self { scenario, checks_rings: true })) }
    }

    /// Simulates one run and returns, in this order:
    ///
    /// - the shares of pushes and of queries that failed;
    /// - the seconds until the first failure, or a negative number if there was none;
    /// - the seconds during which pushes failed, and during which queries failed;
    /// - the seconds during which some process had an outdated ring;
    /// - messages per second and bytes per second.
    pub(crate) fn run(&self, seed: u64, run: u32) -> Result<Vec<f64>, WhatifError> {
        let seed = seed.wrapping_add(u64::from(run));
        let mut simulation = Scenario { seed, ..self.scenario.clone() }.start()?;
        let count_from = Instant::START + FIRST_STEP_AT;
        simulation.run_until(count_from);
        let initial_totals = simulation.world.ledger.tally;
        let initial_traffic = simulation.world.traffic.total();
        let mut outdated_ring_time = Duration::ZERO;
        let (mut push_failure_time, mut query_failure_time) = (Duration::ZERO, Duration::ZERO);
        let mut first_failure = None;
        let mut entries_read = simulation.world.journal.total_written();
        let end = Instant::START + self.scenario.until.0;
        while simulation.now() < end {
            let step_end = (simulation.now() + Duration::from_secs(1)).min(end);
            let step = step_end.since(simulation.now());
            let previous = simulation.world.ledger.tally;
            simulation.run_until(step_end);
            let current = simulation.world.ledger.tally;
            if current.pushes_failed > previous.pushes_failed {
                push_failure_time += step;
            }
            if current.queries_failed > previous.queries_failed {
                query_failure_time += step;
            }
            if self.checks_rings && !snapshot::all_rings_correct(&simulation) {
                outdated_ring_time += step;
            }
            let entries_written = simulation.world.journal.total_written();
            let new_entries =
                simulation.world.journal.entries().rev().take((entries_written - entries_read) as usize);
            let is_failure = |event: &JournalEvent| {
                matches!(
                    event,
                    JournalEvent::Push { error: Some(_), .. } | JournalEvent::Query { error: Some(_), .. }
                )
            };
            first_failure = first_failure
                .or_else(|| new_entries.filter(|entry| is_failure(&entry.what)).map(|entry| entry.at).min());
            entries_read = entries_written;
        }
        let RequestTotals { pushes_ok, pushes_failed, queries_ok, queries_failed, .. } =
            simulation.world.ledger.tally.since(initial_totals);
        let traffic = simulation.world.traffic.total();
        let measured_secs = end.since(count_from).as_secs_f64().max(1.0);
        let failure_share = |failed: u64, ok: u64| failed as f64 / (failed + ok).max(1) as f64;
        let failures = FailureSample {
            pushes_failed: failure_share(pushes_failed, pushes_ok),
            queries_failed: failure_share(queries_failed, queries_ok),
            first_failure: first_failure.map(|at| at.since(count_from).as_secs_f64()),
            pushes_fail_for: push_failure_time.as_secs_f64(),
            queries_fail_for: query_failure_time.as_secs_f64(),
        };
        Ok(failures.encode([
            outdated_ring_time.as_secs_f64(),
            (traffic.messages - initial_traffic.messages) as f64 / measured_secs,
            (traffic.bytes - initial_traffic.bytes) as f64 / measured_secs,
        ]))
    }
}

/// Computes the metrics about failed requests from runs in the format of `ScenarioJob::run`.
pub(crate) fn failure_metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let runs: Vec<_> = runs.iter().map(|run| FailureSample::decode::<0>(run).0).collect();
    let mean = |field: fn(&FailureSample) -> f64| Estimate::mean(&runs.iter().map(field).collect::<Vec<_>>());
    let runs_with_failures = runs.iter().filter(|run| run.pushes_failed + run.queries_failed > 0.0).count();
    let first_failure_secs = runs.iter().filter_map(|run| run.first_failure);
    let mut metrics = vec![
        ("pushes_failed", mean(|run| run.pushes_failed)),
        ("queries_failed", mean(|run| run.queries_failed)),
        ("runs_with_failures", Estimate::proportion(runs_with_failures, runs.len())),
        ("pushes_fail_for", Estimate::median(runs.iter().map(|run| run.pushes_fail_for))),
        ("queries_fail_for", Estimate::median(runs.iter().map(|run| run.queries_fail_for))),
    ];
    if runs_with_failures > 0 {
        metrics.push(("first_failure_after", Estimate::median(first_failure_secs)));
    }
    metrics
}

/// The failure metrics, plus those for outdated rings and traffic.
pub(crate) fn all_metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let mean = |metric: usize| Estimate::mean(&runs.iter().map(|run| run[metric]).collect::<Vec<_>>());
    let mut metrics = failure_metrics(runs);
    metrics.splice(
        3..3,
        [("seconds_outdated", mean(5)), ("messages_per_second", mean(6)), ("bytes_per_second", mean(7))],
    );
    metrics
}

pub(crate) fn describe_method(query: &WhatIfQuery) -> String {
    format!(
        "Mean of {} simulated clusters for each point, with continuous requests; ranges are the 95\u{202f}% interval",
        query.runs
    )
}

/// For example, `nothing fails` or `12 % of the pushes fail`.
pub(crate) fn describe_failure_shares(point: &DataPoint) -> String {
    let describe_failed_share = |metric: &str, noun: &str| {
        let share = point.estimate(metric);
        (share.value > 0.0)
            .then(|| format!("{} of the {noun}", ChartUnit::Share.format(share.rounded(share.value))))
    };
    match (
        describe_failed_share("pushes_failed", "pushes"),
        describe_failed_share("queries_failed", "queries"),
    ) {
        (None, None) => "nothing fails".into(),
        (Some(share), None) | (None, Some(share)) => format!("{share} fail"),
        (Some(pushes), Some(queries)) => format!("{pushes} and {queries} fail"),
    }
}

pub(crate) static STORE: Question = Question {
    name: "store",
    title: "the ring is in Consul or etcd?",
    knobs: &[
        Parameter::new(
            "store",
            "the ring is in",
            AllowedValues::OneOf(&["consul", "etcd", "memberlist"]),
            "consul",
        ),
        Parameter::new("outage", "seconds that the store is down", AllowedValues::Number(1, 3600), "90")
            .with_suggestions(&["20", "40", "60", "90", "180"]),
        Parameter::new("ingesters", "ingesters", AllowedValues::Number(1, 30), "3")
            .with_suggestions(&["3", "6", "12"]),
        FACTOR,
        HEARTBEAT_TIMEOUT,
    ],
    runs: 5,
    supplement,
    create_jobs: |query| {
        let job = |outage: &String| ScenarioJob::without_ring_check(store_outage_run(query, outage));
        Ok(query.axis_values("outage").0.iter().map(job).collect())
    },
    build_answer: |query, samples| {
        let (outage_lengths, selected_index) = query.axis_values("outage");
        let points = build_points(outage_lengths.iter().map(String::as_str), samples, failure_metrics);
        let (store, selected_point) = (query.text_value("store"), &points[selected_index]);
        let store_name = match store {
            "consul" => "Consul",
            store => store,
        };
        let headline = match (store, selected_point.value("runs_with_failures")) {
            _ if query.shape().spare().is_none() => {
                "Every push fails anyway: there are too few ingesters for this replication factor.".to_owned()
            }
            ("memberlist", _) => {
                "With memberlist there is no central store that can go down. Nothing fails.".to_owned()
            }
            (_, 0.0) => {
                format!("{store_name} is down for {}\u{202f}s, and nothing fails.", selected_point.at)
            }
            _ => format!(
                "{store_name} is down for {}\u{202f}s. After {:.0}\u{202f}s, pushes and queries fail for {:.0}\u{202f}s.",
                selected_point.at,
                selected_point.value("first_failure_after"),
                selected_point.value("queries_fail_for")
            ),
        };
        // The link opens just before the store recovers.
        let link_secs = FIRST_STEP_AT.as_secs() + selected_point.at.parse().unwrap_or(60) - 2;
        let run = store_outage_run(query, &selected_point.at);
        let link = example_runs::first_failure_link(query, run, &samples[selected_index], link_secs);
        WhatIfAnswer {
            headline,
            detail: if store == "memberlist" {
                "Every process has its own copy of the ring, and they tell each other about changes."
            } else {
                "No ingester can write its heartbeat, so all turn UNHEALTHY at once after heartbeat_timeout. They recover with the first heartbeat after the outage."
            }
            .into(),
            method: describe_method(query),
            axis: "outage",
            axis_words: "seconds that the store is down",
            points,
            marked: selected_index,
            charted: FAILURE_TIME_METRICS,
            grid: None,
            unit: ChartUnit::Seconds,
            link,
        }
    },
};

fn supplement(query: &WhatIfQuery) -> Supplement {
    if query.text_value("store") == "memberlist" {
        return Supplement::default();
    }
    let accepted = "None is lost, with or without disks, because no ingester stops. Don’t restart any meanwhile: without \
                    a volume or a flush, that destroys its copies.";
    let refused = format!("Clients send them again. {REFUSED_LINES}");
    let notes = vec![
        AnswerNote { title: "Log lines that were accepted", text: accepted.into() },
        AnswerNote { title: "Log lines that are refused", text: refused },
    ];
    let event = Event::RingStoreOutage { secs: query.number_value("outage") as u64 };
    Supplement {
        notes,
        picture: with_store(query)
            .render_run(event, "The ring’s store is down", &|view| view.render_pods()),
        ..Supplement::default()
    }
}

/// The reader's cluster, with its ring in the store that the question is about.
fn with_store(query: &WhatIfQuery) -> WhatIfQuery {
    query.with(&[("ring_store", query.text_value("store"))])
}

fn store_outage_run(query: &WhatIfQuery, outage_text: &str) -> Scenario {
    let shape = with_store(query).shape();
    let outage_secs: u64 = outage_text.parse().unwrap_or(60);
    let repaired_at = FIRST_STEP_AT.as_secs() + outage_secs;
    let step = |secs, down| TimedCommand::new(GoDuration::secs(secs), Command::Store { down });

    let mut spec = to_cluster(shape).to_spec();
    spec.name = "store-outage".into();
    spec.title = format!("{} is down for {outage_secs} s", shape.ring_store.name());
    spec.settings.query_tries = 1;
    spec.steps = vec![step(FIRST_STEP_AT.as_secs(), true), step(repaired_at, false)];
    spec.until = GoDuration::secs(repaired_at + 10);
    spec
}
