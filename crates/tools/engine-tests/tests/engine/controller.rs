//! Tests that scaling and upgrades move towards one count and one revision. `tests/cluster/controller.rs` compares
//! their order with that of Kubernetes.

use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Pod, Scenario, Simulation};
use ringside_testing::sweep;
use serde_json::{Value, json};

/// Three pods that take 30 s to stop, ten minutes after the last step.
fn run(steps: &[(u64, Value)]) -> Simulation {
    let end = steps.last().unwrap().0 + 600;
    let steps: Vec<_> =
        steps.iter().map(|(at, command)| json!({ "at": format!("{at}s"), "do": command })).collect();
    let options = json!({
        "settled": true, "lifecycler": { "final_sleep": "30s" },
        "deployment": { "restart_backoff": "0s", "termination_grace_period": "60s" },
    });
    let scenario = json!({ "name": "t", "until": "1h", "options": options, "steps": steps });
    let mut simulation = Scenario::from_value(&scenario).unwrap().start().unwrap();
    simulation.run_until(Instant::START + Duration::from_secs(end));
    simulation
}

fn scale(count: usize) -> Value {
    json!({ "scale": { "group": "loki", "count": count } })
}

fn upgrades() -> [Value; 2] {
    [json!({ "rollout": { "group": "loki" } }), json!({ "operator_rollout": { "groups": ["loki"] } })]
}

fn list_running(simulation: &Simulation) -> Vec<bool> {
    simulation.pods.iter().map(Pod::is_up).collect()
}

#[test]
fn scaling_up_brings_back_a_pod_that_is_still_terminating() {
    assert_eq!(list_running(&run(&[(10, scale(2)), (13, scale(3))])), [true; 3]);
    assert_eq!(list_running(&run(&[(10, scale(2)), (13, scale(3)), (16, scale(2))])), [true, true, false]);
}

#[test]
fn scaling_does_not_start_a_pod_that_was_killed() {
    let simulation = run(&[(10, json!({ "kill": { "pod": "loki-1" } })), (20, scale(4))]);

    assert_eq!(list_running(&simulation), [true, false, true, true]);
}

#[test]
fn a_second_upgrade_takes_over_so_that_pods_restart_only_once_if_it_comes_early() {
    for upgrade in upgrades() {
        let simulation = run(&[(10, upgrade.clone()), (20, upgrade)]);

        assert_eq!(simulation.pods.iter().map(|pod| pod.epoch).collect::<Vec<_>>(), [2; 3]);
        assert!(!simulation.is_rollout_in_progress());
    }
}

#[test]
fn after_any_scaling_and_upgrades_exactly_the_desired_pods_run() {
    for seed in sweep::seeds(12, 300) {
        let mut prng = Prng::stream(seed, "controller", 0);
        let (mut at, mut count, mut steps) = (0, 3, Vec::new());
        for _ in 0..6 {
            at += [1, 3, 20, 31, 36, 70][prng.index(6)];
            if prng.index(2) == 0 {
                count = 1 + prng.index(5);
                steps.push((at, scale(count)));
            } else {
                steps.push((at, upgrades()[prng.index(2)].clone()));
            }
        }

        let running = list_running(&run(&steps));
        let desired: Vec<_> = (0..running.len()).map(|ordinal| ordinal < count).collect();
        assert_eq!(running, desired, "{seed}: {steps:?}");
    }
}
