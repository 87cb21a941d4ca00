//! Simulates each kind of failure and checks the verdict when all processes are queried.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::Scenario;
use ringside_testing::snapshots::assert_snapshot;
use serde_json::{Value, json};

use super::{assumptions_for, query_pods};
use crate::rings::Verdict;
use crate::rings::tests::diagnose;
use crate::rings::tests::situations::assert_top_finding;

/// A scenario with three ingesters, the given options merged into the defaults, and the given steps.
fn build_scenario(options: &Value, steps: &Value) -> Scenario {
    let mut merged = json!({
        "groups": [{"name": "loki", "count": 3, "first": 1}],
        "lifecycler": {"heartbeat_period": "15s", "heartbeat_timeout": "1m0s"},
        "deployment": {"restart_backoff": "1h"},
    });
    for (key, value) in options.as_object().unwrap() {
        match (&mut merged[key], value) {
            (Value::Object(defaults), Value::Object(overrides)) => defaults.extend(overrides.clone()),
            (slot, value) => *slot = value.clone(),
        }
    }
    let steps = steps.as_array().unwrap().iter().map(|step| json!({"at": step[0], "do": step[1]}));
    let value = json!({"name": "kind", "until": "10m", "options": merged, "steps": steps.into_iter().collect::<Vec<_>>()});
    Scenario::from_value(&value).unwrap()
}

/// An expected diagnosis, as (time in seconds, verdict, key of the first finding, IDs of the instances that
/// the finding names).
type ExpectedDiagnosisAt<'t> = (u64, Verdict, &'t str, &'t [&'t str]);

/// Runs the scenario and checks the diagnosis at each expected time.
fn check_scenario(options: &Value, steps: &Value, expected: &[ExpectedDiagnosisAt<'_>]) {
    let scenario = build_scenario(options, steps);
    let mut simulation = scenario.start().unwrap();
    for (second, verdict, finding_key, instance_ids) in expected {
        simulation.run_until(Instant::START + Duration::from_secs(*second));
        let diagnosis = diagnose(&query_pods(&mut simulation, |_| true), &assumptions_for(&scenario));
        println!("{second:4} {}: {}", diagnosis.verdict.key(), diagnosis.headline);
        assert_top_finding(&diagnosis, *verdict, (finding_key, instance_ids), &[]);
    }
}

#[test]
fn verdict_is_act_for_killed_ingesters_and_wait_for_restarted_ones() {
    let steps = json!([
        ["60s", {"kill": {"pod": "loki-2"}}], ["60s", {"kill": {"pod": "loki-3"}}],
        ["170s", {"start": {"pod": "loki-2"}}], ["170s", {"start": {"pod": "loki-3"}}],
    ]);
    let expected = [
        (61, Verdict::Act, "service", &["loki-2", "loki-3"][..]),
        (100, Verdict::Act, "service", &["loki-2", "loki-3"]),
        (175, Verdict::Wait, "service", &[]),
        (200, Verdict::Healthy, "service", &[]),
    ];
    check_scenario(&json!({}), &steps, &expected);
    // An ingester that starts while another is down never becomes ready.
    let rollout = json!([
        ["60s", {"kill": {"pod": "loki-3"}}],
        ["140s", {"terminate": {"pod": "loki-2"}}], ["145s", {"start": {"pod": "loki-2"}}],
    ]);
    check_scenario(&json!({}), &rollout, &[(200, Verdict::Act, "held-up", &["loki-2"])]);
    let slow_replay = json!({"ingester": {"wal_replay": "60s"}});
    check_scenario(&slow_replay, &json!([]), &[(20, Verdict::Wait, "nobody-ready", &[])]);
}

#[test]
fn ingesters_that_are_stopping_answer_queries_until_they_have_stopped() {
    let steps = json!([["60s", {"terminate": {"pod": "loki-2"}}], ["60s", {"terminate": {"pod": "loki-3"}}]]);
    let scenario = build_scenario(&json!({"lifecycler": {"final_sleep": "30s"}}), &steps);
    let mut simulation = scenario.start().unwrap();
    let mut headline_at = |second| {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        diagnose(&query_pods(&mut simulation, |_| true), &assumptions_for(&scenario)).headline
    };
    assert_snapshot(
        "doctor/wording",
        "stopping, then stopped",
        &[headline_at(65), headline_at(95)].join("\n"),
    );
}

#[test]
fn network_cut_is_reported_before_requests_fail() {
    let partition = json!([["60s", {"partition": {"parts": [["loki-1", "loki-2"], ["loki-3"]]}}]]);
    let expected = [
        (59, Verdict::Healthy, "service", &[][..]),
        (110, Verdict::Act, "split", &["loki-1", "loki-2", "loki-3"]),
    ];
    check_scenario(&json!({}), &partition, &expected);
    let unresolvable_join_list = json!({"memberlist": {"join_members": ["nowhere:7946"]}});
    let all_pods = &["loki-1", "loki-2", "loki-3"][..];
    check_scenario(
        &unresolvable_join_list,
        &json!([]),
        &[(40, Verdict::Wait, "split", all_pods), (100, Verdict::Act, "split", all_pods)],
    );
}

#[test]
fn clock_skew_and_store_outage_are_reported_before_the_timeout() {
    let clock_step = json!([["60s", {"clock": {"pod": "loki-3", "step_ms": 90_000}}]]);
    check_scenario(&json!({}), &clock_step, &[(61, Verdict::Act, "clock", &["loki-3"])]);
    let store_outage = json!([["60s", {"store": {"down": true}}]]);
    let all_pods = &["loki-1", "loki-2", "loki-3"][..];
    let expected = [(95, Verdict::Act, "unheard", all_pods), (130, Verdict::Act, "unheard", all_pods)];
    check_scenario(&json!({"store": "consul"}), &store_outage, &expected);
}

#[test]
fn renamed_pod_is_not_reported_as_a_duplicate() {
    let rename_steps = json!([
        ["60s", {"kill": {"pod": "loki-3"}}], ["62s", {"start": {"pod": "loki-3", "rename": "loki-4"}}],
    ]);
    check_scenario(
        &json!({}),
        &rename_steps,
        &[(70, Verdict::Wait, "shared-address", &["loki-3", "loki-4"])],
    );
}
