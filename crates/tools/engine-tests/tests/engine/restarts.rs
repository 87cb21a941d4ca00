//! Replays restarts of real Loki processes in the simulator, and checks that requests fail for as long as
//! they did in the real cluster.
//!
//! `tests/fixtures/restarts.json` has each scenario, with a lower and an upper bound on the seconds during
//! which requests failed. Only bounds are known because the real cluster was probed every few seconds.
//! Requests to a process that was itself down or stopping are left out.

use std::time::Duration;

use ringside_engine::sim::experiment::request_meter::RequestMeter;
use ringside_engine::sim::experiment::rolling_update::{RequestKind, RolloutOutcome};
use ringside_engine::sim::{Command, Pod, Scenario, TimedCommand};
use serde::Deserialize;
use serde_json::Value;

const HOUR: Duration = Duration::from_secs(3600);

#[derive(Deserialize)]
struct RecordedRestart {
    /// A description of the restart.
    about: String,
    scenario: Value,
    /// The minimum and maximum number of seconds during which pushes failed.
    pushes: (u64, u64),
    /// The minimum and maximum number of seconds during which queries failed; `None` if queries weren't
    /// probed.
    queries: Option<(u64, u64)>,
}

/// Measures from the first command that can stop a pod, until every pod is ready again.
fn measure(scenario: &Scenario, limit: Duration) -> RolloutOutcome {
    use Command::{Kill, OperatorRollout, Rollout, Scale, Terminate};

    let stops = scenario.steps.iter().filter(|step| {
        matches!(
            step.command,
            Rollout { .. } | OperatorRollout { .. } | Terminate { .. } | Kill { .. } | Scale { .. }
        )
    });
    let start = stops.map(|step| step.at.0).min().unwrap_or_default();
    let last_step_at = scenario.steps.iter().map(TimedCommand::instant).max().unwrap();
    let mut meter = RequestMeter::new(scenario, start).unwrap();
    let (mut lasts, mut finished) = (Duration::ZERO, false);
    while !finished && lasts < limit {
        meter.run_second();
        lasts += Duration::from_secs(1);
        let simulation = &meter.simulation;
        let is_wanted =
            |pod: &&Pod| !pod.foreign && pod.ordinal < simulation.desired_count(pod.group as usize);
        finished = simulation.now() > last_step_at
            && !simulation.is_rollout_in_progress()
            && simulation.pods.iter().filter(is_wanted).all(|pod| simulation.is_ready(pod.index));
    }
    RolloutOutcome { lasts, failing: meter.failures().unwrap().first_tries, finished }
}

#[test]
fn requests_fail_for_as_many_seconds_as_when_real_processes_restarted() {
    let recorded: Vec<RecordedRestart> =
        serde_json::from_str(include_str!("../../../../../tests/fixtures/restarts.json")).unwrap();
    for RecordedRestart { about: description, scenario, pushes, queries } in recorded {
        let scenario = Scenario::from_value(&scenario).unwrap();
        for seed in 1..=5 {
            let outcome = measure(&Scenario { seed, ..scenario.clone() }, Duration::from_secs(180));
            for (kind, failure_bounds) in
                [(RequestKind::Pushes, Some(pushes)), (RequestKind::Queries, queries)]
            {
                let Some((min_secs, max_secs)) = failure_bounds else { continue };
                let seconds = outcome.failure_duration(kind).as_secs();
                assert!(
                    (min_secs..=max_secs).contains(&seconds),
                    "{description}, seed {seed}: {kind:?} fail for {seconds} s, in fact for {min_secs} to {max_secs}; {outcome:?}"
                );
            }
        }
    }
}

/// Ingesters in three zones, plus a distributor and a querier that aren't restarted.
fn three_zone_rollout(pods_per_zone: usize, steps_json: &str) -> RolloutOutcome {
    let zone_group_json = |zone: &str| {
        format!(
            r#"{{"name":"zone-{zone}","count":{pods_per_zone},"target":"ingester","zones":["zone-{zone}"]}}"#
        )
    };
    let scenario = format!(
        r#"{{"name":"t","until":"1m","options":{{"settled":true,"zone_awareness_enabled":true,"groups":[{},{},{},
            {{"name":"distributor","count":1,"target":"distributor"}},{{"name":"querier","count":1,"target":"querier"}}],
            "lifecycler":{{"unregister_on_shutdown":false}},"ingester":{{"wal_replay":"30s"}},
            "deployment":{{"replacement":"6s"}}}},"steps":[{steps_json}]}}"#,
        zone_group_json("a"),
        zone_group_json("b"),
        zone_group_json("c"),
    );
    measure(&Scenario::parse(&scenario).unwrap(), HOUR)
}

#[test]
fn parallel_rollouts_in_three_zones_fail_all_queries() {
    let rollouts =
        ["a", "b", "c"].map(|zone| format!(r#"{{"at":"5s","do":{{"rollout":{{"group":"zone-{zone}"}}}}}}"#));
    let outcome = three_zone_rollout(2, &rollouts.join(","));
    assert!(outcome.finished);
    assert!((110..150).contains(&outcome.lasts.as_secs()), "{outcome:?}");
    let query_failure_secs = outcome.failure_duration(RequestKind::Queries).as_secs();
    assert!((70..85).contains(&query_failure_secs), "{outcome:?}");
    let periods_of = |kind: RequestKind| outcome.failing.iter().filter(move |period| period.what == kind);
    assert!(periods_of(RequestKind::Queries).all(|period| period.share > 0.9), "{outcome:?}");
    // 1 of 2 ingesters in each zone is down, so half of the streams have lost at least 2 of their 3
    // replicas.
    assert!(periods_of(RequestKind::Pushes).all(|period| (0.3..0.7).contains(&period.share)), "{outcome:?}");
}

#[test]
fn the_rollout_operator_takes_longer_and_nothing_fails() {
    let operator = r#"{"at":"5s","do":{"operator_rollout":{"groups":["zone-a","zone-b","zone-c"]}}}"#;
    let outcome = three_zone_rollout(2, operator);
    assert!(outcome.finished && outcome.lasts.as_secs() > 300, "{outcome:?}");
    assert_eq!(outcome.failing, []);
}

#[test]
fn all_requests_fail_while_no_process_accepts_them() {
    let scenario = r#"{"name":"t","until":"1m","options":{"settled":true,"groups":[{"count":1}],"replication_factor":1},
        "steps":[{"at":"5s","do":{"rollout":{"group":"loki"}}}]}"#;
    let outcome = measure(&Scenario::parse(scenario).unwrap(), HOUR);
    assert!(outcome.failure_duration(RequestKind::Pushes) > Duration::ZERO, "{outcome:?}");
    assert!(outcome.failure_duration(RequestKind::Queries) > Duration::ZERO, "{outcome:?}");
}
