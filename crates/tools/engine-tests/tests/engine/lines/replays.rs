//! Crashes of Loki 3.7.6 with volumes, each of which was also run for real with numbered lines.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::lines::{Cause, LineAccount, LineState};
use ringside_engine::sim::{Scenario, Simulation};
use serde_json::{Value, json};

use super::rules::{gaps_at, on};

const HIDDEN: &[(LineState, Cause)] = &[(LineState::SometimesHidden, Cause::IncompleteReplay)];
const LOST: (LineState, Cause) = (LineState::Lost, Cause::IncompleteReplay);

/// Write pods `w-0`, `w-1` and so on, and a read pod that keeps the ring while they are down.
fn write_pods(replication_factor: usize, steps: &[(u64, Value)]) -> Simulation {
    let groups =
        json!([{"name": "w", "count": 3, "target": "write"}, {"name": "r", "count": 1, "target": "read"}]);
    start(groups, replication_factor, steps)
}

fn start(groups: Value, replication_factor: usize, steps: &[(u64, Value)]) -> Simulation {
    let mut steps = steps.to_vec();
    steps.sort_by_key(|(at, _)| *at);
    let steps: Vec<_> =
        steps.iter().map(|(at, action)| json!({"at": format!("{at}s"), "do": action})).collect();
    let spec = json!({"name": "t", "until": "3h", "steps": steps, "settings": {"gateways": 1}, "options": {
        "settled": true, "replication_factor": replication_factor, "deployment": {"restart_backoff": "0s"},
        "ingester": {"wal_replay": "7s", "flush_after": "10m"}, "groups": groups}});
    Scenario::from_value(&spec).unwrap().start().unwrap()
}

/// Each pod crashes at its second, and restarts after `delay`.
fn crashes(seconds: &[u64], delay: u64) -> Vec<(u64, Value)> {
    let crash = |(index, at): (usize, &u64)| {
        let pod = format!("w-{index}");
        [(*at, on("kill", &pod)), (at + delay, on("start", &pod))]
    };
    seconds.iter().enumerate().flat_map(crash).collect()
}

fn gaps_after(steps: &[(u64, Value)]) -> Vec<(LineState, Cause)> {
    gaps_at(&mut write_pods(3, steps), 300)
}

#[test]
fn one_crash_of_three_pods_is_harmless() {
    assert_eq!(gaps_after(&crashes(&[10], 10)), []);
}

#[test]
fn two_crashes_hide_some_lines_until_they_are_flushed() {
    let mut simulation = write_pods(3, &crashes(&[10, 10], 10));

    assert_eq!(gaps_at(&mut simulation, 300), HIDDEN);
    let safe_at = LineAccount::new(&simulation).shares().gaps[0].safe_at.unwrap();
    assert!(safe_at > Instant::START + Duration::from_mins(10));
    assert_eq!(gaps_at(&mut simulation, safe_at.since(Instant::START).as_secs() + 1), []);
}

#[test]
fn three_crashes_lose_some_lines_for_good() {
    let mut simulation = write_pods(3, &crashes(&[10, 10, 10], 10));

    assert_eq!(gaps_at(&mut simulation, 300), [LOST]);
    assert_eq!(gaps_at(&mut simulation, 3_600), [LOST]);
}

#[test]
fn two_crashes_after_the_first_pod_is_back_lose_some_lines_and_hide_others() {
    assert_eq!(gaps_after(&crashes(&[10, 83, 83], 10)), [LOST, HIDDEN[0]]);
}

#[test]
fn a_crash_loop_of_all_pods_loses_some_lines() {
    let rounds = [10, 50, 90].map(|at| crashes(&[at, at + 3, at + 6], 10));

    assert_eq!(gaps_after(&rounds.concat())[0], LOST);
}

#[test]
fn three_crashes_lose_nothing_if_no_push_arrives_meanwhile() {
    let mut steps = crashes(&[10, 10, 10], 10);
    steps.push((9, json!({"gateway": {"index": 0, "lost": true}})));

    assert_eq!(gaps_after(&steps), []);
}

#[test]
fn three_crashes_lose_nothing_if_the_entries_are_unhealthy_by_the_restart() {
    assert_eq!(gaps_after(&crashes(&[10, 10, 10], 70)), []);
}

#[test]
fn with_one_copy_a_crash_loses_some_lines() {
    assert_eq!(gaps_at(&mut write_pods(1, &crashes(&[10], 10)), 300), [LOST]);
}

#[test]
fn a_lone_single_binary_loses_nothing_in_a_crash() {
    let groups = json!([{"name": "w", "count": 1, "target": "all"}]);

    assert_eq!(gaps_at(&mut start(groups, 1, &crashes(&[10], 10)), 300), []);
}
