//! Runs of whole clusters whose requests are counted, and the question that needs only them: a store that fails.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::{JournalEvent, Scenario, ScenarioError, Simulation, Tally};
use crate::simulator::view::snapshot;
use crate::whatif::example_runs::BEGINS;
use crate::whatif::{
    Answer, Asked, Choice, Estimate, Job, Knob, Point, Question, Samples, Unit, WhatifError, Work,
    example_runs, points,
};

/// Clients start when the cluster is up.
const CLIENTS: &str = r#"{"at":"40s","do":{"workload":{"pushes_per_second":5,"queries_per_second":2}}}"#;

pub(crate) const CHARTED: &[(&str, &str)] =
    &[("queries_failed", "failed queries"), ("pushes_failed", "failed pushes")];
/// For how many seconds requests fail.
pub(crate) const FAILING: &[(&str, &str)] =
    &[("queries_fail_for", "queries fail"), ("pushes_fail_for", "pushes fail")];

/// A scenario whose requests are counted from an instant on.
#[derive(Debug)]
pub(crate) struct Simulated {
    scenario: Scenario,
    from: Instant,
    /// Whether every ring is compared with the true one, each second.
    compares_rings: bool,
}

impl Simulated {
    fn job(scenario: Scenario) -> Job {
        Self { scenario, from: Instant::START + BEGINS, compares_rings: false }.into()
    }

    /// A job that compares rings as well.
    pub(crate) fn with_rings(scenario: Scenario) -> Job {
        Self { scenario, from: Instant::START + BEGINS, compares_rings: true }.into()
    }

    /// Shares of pushes and queries that failed; after how many seconds the first one did, less than 0 if none; in how many
    /// seconds pushes and queries failed; for how many some process had an outdated ring; messages and bytes a second.
    pub(crate) fn run(&self, seed: u64, run: u32) -> Result<Vec<f64>, WhatifError> {
        let seed = seed.wrapping_add(u64::from(run));
        let mut simulation = Simulation::of(&Scenario { seed, ..self.scenario.clone() })?;
        simulation.run_until(self.from);
        let before = simulation.world.ledger.tally;
        let sent = simulation.world.traffic.total();
        let mut outdated = Duration::ZERO;
        let (mut pushes_for, mut queries_for) = (Duration::ZERO, Duration::ZERO);
        let mut first = None;
        let mut seen = simulation.world.journal.written();
        let end = Instant::START + self.scenario.until.0;
        while simulation.now() < end {
            let to = (simulation.now() + Duration::from_secs(1)).min(end);
            let step = to.since(simulation.now());
            let known = simulation.world.ledger.tally;
            simulation.run_until(to);
            let now = simulation.world.ledger.tally;
            if now.pushes_failed > known.pushes_failed {
                pushes_for += step;
            }
            if now.queries_failed > known.queries_failed {
                queries_for += step;
            }
            if self.compares_rings && !snapshot::all_agree(&simulation) {
                outdated += step;
            }
            let written = simulation.world.journal.written();
            let news = simulation.world.journal.entries().rev().take((written - seen) as usize);
            let failed = |event: &JournalEvent| {
                matches!(
                    event,
                    JournalEvent::Push { error: Some(_), .. } | JournalEvent::Query { error: Some(_), .. }
                )
            };
            first = first.or_else(|| news.filter(|entry| failed(&entry.what)).map(|entry| entry.at).min());
            seen = written;
        }
        let Tally { pushes_ok, pushes_failed, queries_ok, queries_failed, .. } =
            simulation.world.ledger.tally.since(before);
        let traffic = simulation.world.traffic.total();
        let seconds = end.since(self.from).as_secs_f64().max(1.0);
        let share = |failed: u64, ok: u64| failed as f64 / (failed + ok).max(1) as f64;
        Ok(vec![
            share(pushes_failed, pushes_ok),
            share(queries_failed, queries_ok),
            first.map_or(-1.0, |at| at.since(self.from).as_secs_f64()),
            pushes_for.as_secs_f64(),
            queries_for.as_secs_f64(),
            outdated.as_secs_f64(),
            (traffic.messages - sent.messages) as f64 / seconds,
            (traffic.bytes - sent.bytes) as f64 / seconds,
        ])
    }
}

impl From<Simulated> for Job {
    fn from(simulated: Simulated) -> Self {
        Self { run: Work::Simulated(Box::new(simulated)) }
    }
}

/// The metrics of failed requests.
pub(crate) fn metrics(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let of = |metric: usize| Vec::from_iter(runs.iter().map(|run| run[metric]));
    let seconds = |metric: usize| Estimate::spread(of(metric).into_iter());
    let hit = runs.iter().filter(|run| run[0] > 0.0 || run[1] > 0.0).count();
    let first = runs.iter().map(|run| run[2]).filter(|first| *first >= 0.0);
    let mut metrics = vec![
        ("pushes_failed", Estimate::mean(&of(0))),
        ("queries_failed", Estimate::mean(&of(1))),
        ("runs_with_failures", Estimate::share(hit, runs.len())),
        ("pushes_fail_for", seconds(3)),
        ("queries_fail_for", seconds(4)),
    ];
    if hit > 0 {
        metrics.push(("first_failure_after", Estimate::spread(first)));
    }
    metrics
}

/// The same, with rings and traffic.
pub(crate) fn metrics_with_rings(runs: &Samples) -> Vec<(&'static str, Estimate)> {
    let of = |metric: usize| Estimate::mean(&Vec::from_iter(runs.iter().map(|run| run[metric])));
    let mut metrics = metrics(runs);
    metrics.splice(
        3..3,
        [("seconds_outdated", of(5)), ("messages_per_second", of(6)), ("bytes_per_second", of(7))],
    );
    metrics
}

pub(crate) fn method(asked: &Asked) -> String {
    format!(
        "Mean of {} simulated clusters for each point, with continuous requests; lines show the 95\u{202f}% interval",
        asked.runs
    )
}

/// `nothing fails`, `12 % of the pushes fail`.
pub(crate) fn failed(point: &Point) -> String {
    let part = |metric: &str, word: &str| {
        let share = point.estimate(metric);
        (share.value > 0.0).then(|| format!("{} of the {word}", Unit::Share.text(share.rounded(share.value))))
    };
    match (part("pushes_failed", "pushes"), part("queries_failed", "queries")) {
        (None, None) => "nothing fails".into(),
        (Some(part), None) | (None, Some(part)) => format!("{part} fail"),
        (Some(pushes), Some(queries)) => format!("{pushes} and {queries} fail"),
    }
}

pub(crate) static STORE: Question = Question {
    name: "store",
    title: "the ring is in Consul or etcd?",
    knobs: &[
        Knob::new("store", "the ring is in", Choice::OneOf(&["consul", "etcd", "memberlist"]), "consul"),
        Knob::new("outage", "seconds that the store is down", Choice::Number(1, 3600), "90")
            .offering(&["20", "40", "60", "90", "180"]),
        Knob::new("ingesters", "ingesters", Choice::Number(3, 30), "3").offering(&["3", "6", "12"]),
    ],
    runs: 5,
    jobs: |asked| {
        let job = |outage: &String| Ok(Simulated::job(store_outage(asked, outage)?));
        asked.axis("outage").0.iter().map(job).collect()
    },
    conclude: |asked, samples| {
        let (outages, marked) = asked.axis("outage");
        let points = points(outages.iter().map(String::as_str), samples, metrics);
        let (store, here) = (asked.text("store"), &points[marked]);
        let name = match store {
            "consul" => "Consul",
            store => store,
        };
        let headline = match (store, here.get("runs_with_failures")) {
            ("memberlist", _) => {
                "With memberlist there is no central store that can go down. Nothing fails.".to_owned()
            }
            (_, 0.0) => format!("{name} is down for {} seconds, and nothing fails.", here.at),
            _ => format!(
                "{name} is down for {} seconds. After {:.0} seconds, pushes and queries fail, for {:.0} seconds.",
                here.at,
                here.get("first_failure_after"),
                here.get("queries_fail_for")
            ),
        };
        // Just before the store is back.
        let still_down = BEGINS.as_secs() + here.at.parse().unwrap_or(60) - 2;
        let scenario = store_outage(asked, &here.at).ok();
        let link = scenario
            .and_then(|scenario| example_runs::of_runs(asked, scenario, &samples[marked], still_down));
        Answer {
            headline,
            detail: if store == "memberlist" {
                "Every process has its own copy of the ring, and they tell each other about changes."
            } else {
                "No ingester can write its heartbeat while the store is down. When the last heartbeats are older than \
                 heartbeat_timeout, a minute by default, all ingesters turn UNHEALTHY at once. One heartbeat after the \
                 store is back, everything works again."
            }
            .into(),
            method: method(asked),
            axis: "outage",
            axis_words: "seconds that the store is down",
            points,
            marked,
            charted: FAILING,
            grid: None,
            unit: Unit::Seconds,
            link,
        }
    },
};

fn store_outage(asked: &Asked, seconds: &str) -> Result<Scenario, ScenarioError> {
    let (ingesters, store) = (asked.number("ingesters"), asked.text("store"));
    let outage: u64 = seconds.parse().unwrap_or(60);
    Scenario::parse(&format!(
        r#"{{"name":"store-outage","title":"{store} is down for {outage} s","until":"{}s",
            "options":{{"groups":[{{"name":"loki","count":{ingesters}}}],"store":"{store}"}},
            "steps":[{CLIENTS},{{"at":"60s","do":{{"store":{{"down":true}}}}}},{{"at":"{}s","do":{{"store":{{"down":false}}}}}}]}}"#,
        60 + outage + 10,
        60 + outage
    ))
}
