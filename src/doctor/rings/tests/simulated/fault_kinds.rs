//! The kinds of trouble that clusters get into, played in simulated ones, and the verdict when all are asked.

use std::time::Duration;

use serde_json::{Value, json};

use super::{ask, assumed};
use crate::base::time::Instant;
use crate::doctor::rings::tests::situations::assert_first;
use crate::doctor::rings::{Verdict, judge};
use crate::sim::{Scenario, Simulation};

/// Three ingesters with these settings, to whom this happens.
fn scenario(options: &Value, steps: &Value) -> Scenario {
    let mut all = json!({
        "groups": [{"name": "loki", "count": 3, "first": 1}],
        "lifecycler": {"heartbeat_period": "15s", "heartbeat_timeout": "1m0s"},
        "deployment": {"restart_backoff": "1h"},
    });
    for (key, value) in options.as_object().unwrap() {
        match (&mut all[key], value) {
            (Value::Object(known), Value::Object(more)) => known.extend(more.clone()),
            (slot, value) => *slot = value.clone(),
        }
    }
    let steps = steps.as_array().unwrap().iter().map(|step| json!({"at": step[0], "do": step[1]}));
    let value = json!({"name": "kind", "until": "10m", "options": all, "steps": Vec::from_iter(steps)});
    Scenario::from_value(&value).unwrap()
}

/// A second, the verdict then, and the finding that comes first, with the instances that it names.
type Told<'t> = (u64, Verdict, &'t str, &'t [&'t str]);

/// Plays it, and sees what is said at these seconds.
fn play(options: &Value, steps: &Value, told: &[Told<'_>]) {
    let scenario = scenario(options, steps);
    let mut simulation = Simulation::of(&scenario).unwrap();
    for (at, verdict, key, about) in told {
        simulation.run_until(Instant::START + Duration::from_secs(*at));
        let situation = judge(&ask(&mut simulation, |_| true), &assumed(&scenario));
        println!("{at:4} {}: {}", situation.verdict.key(), situation.headline);
        assert_first(&situation, *verdict, (key, about), &[]);
    }
}

#[test]
fn an_ingester_that_is_back_is_waited_for_and_a_lost_one_is_looked_for() {
    let two = json!([
        ["60s", {"kill": {"pod": "loki-2"}}], ["60s", {"kill": {"pod": "loki-3"}}],
        ["170s", {"start": {"pod": "loki-2"}}], ["170s", {"start": {"pod": "loki-3"}}],
    ]);
    let told = [
        (61, Verdict::Act, "service", &["loki-2", "loki-3"][..]),
        (100, Verdict::Act, "service", &["loki-2", "loki-3"]),
        (175, Verdict::Wait, "service", &[]),
        (200, Verdict::Healthy, "service", &[]),
    ];
    play(&json!({}), &two, &told);
    // One that starts while another is gone never gets ready.
    let rollout = json!([
        ["60s", {"kill": {"pod": "loki-3"}}],
        ["140s", {"terminate": {"pod": "loki-2"}}], ["145s", {"start": {"pod": "loki-2"}}],
    ]);
    play(&json!({}), &rollout, &[(200, Verdict::Act, "held-up", &["loki-2"])]);
    let logs = json!({"ingester": {"wal_replay": "60s"}});
    play(&logs, &json!([]), &[(20, Verdict::Wait, "nobody-ready", &[])]);
}

#[test]
fn ingesters_that_are_stopping_answer_queries_until_they_have_stopped() {
    let two = json!([["60s", {"terminate": {"pod": "loki-2"}}], ["60s", {"terminate": {"pod": "loki-3"}}]]);
    let scenario = scenario(&json!({"lifecycler": {"final_sleep": "30s"}}), &two);
    let mut simulation = Simulation::of(&scenario).unwrap();
    let mut headline = |at| {
        simulation.run_until(Instant::START + Duration::from_secs(at));
        judge(&ask(&mut simulation, |_| true), &assumed(&scenario)).headline
    };
    let stopping = "2 of 3 ingesters are stopping: loki-2 and loki-3. Pushes fail; queries work, but one more loss breaks them.";
    assert_eq!(headline(65), stopping);
    assert_eq!(headline(95), "There is only 1 ingester for replication factor 3. Pushes and queries fail.");
}

#[test]
fn a_cut_is_named_before_requests_fail() {
    let parts = json!([["60s", {"partition": {"parts": [["loki-1", "loki-2"], ["loki-3"]]}}]]);
    let told = [
        (59, Verdict::Healthy, "service", &[][..]),
        (110, Verdict::Act, "split", &["loki-1", "loki-2", "loki-3"]),
    ];
    play(&json!({}), &parts, &told);
    let nowhere = json!({"memberlist": {"join_members": ["nowhere:7946"]}});
    let all = &["loki-1", "loki-2", "loki-3"][..];
    play(&nowhere, &json!([]), &[(40, Verdict::Wait, "split", all), (100, Verdict::Act, "split", all)]);
}

#[test]
fn a_clock_is_named_at_once_and_a_lost_store_before_the_ring_gives_up() {
    let clock = json!([["60s", {"clock": {"pod": "loki-3", "step_ms": 90_000}}]]);
    play(&json!({}), &clock, &[(61, Verdict::Act, "clock", &["loki-3"])]);
    let store = json!([["60s", {"store": {"down": true}}]]);
    let all = &["loki-1", "loki-2", "loki-3"][..];
    let told = [(95, Verdict::Act, "unheard", all), (130, Verdict::Act, "unheard", all)];
    play(&json!({"store": "consul"}), &store, &told);
}

#[test]
fn a_pod_that_came_back_under_another_name_is_no_second_one() {
    let renamed = json!([
        ["60s", {"kill": {"pod": "loki-3"}}], ["62s", {"start": {"pod": "loki-3", "rename": "loki-4"}}],
    ]);
    play(&json!({}), &renamed, &[(70, Verdict::Wait, "shared-address", &["loki-3", "loki-4"])]);
}
