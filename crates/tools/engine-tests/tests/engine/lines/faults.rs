//! One small run for each fault that the ring doesn't show.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::lines::{Cause, LineAccount, LineState};
use ringside_engine::sim::{
    IngesterOutcome, JournalEvent, Process, RequestTotals, Scenario, Simulation, TracedRequest,
};
use serde_json::{Value, json};

use super::rules::{cluster, gaps_at, on, shares_at};

const CLIENTS: [(&str, &str); 2] =
    [("workload.pushes_per_second", "4"), ("workload.queries_per_second", "4")];

/// A settled cluster with these groups, and with clients.
fn spec(groups: &[(&str, usize)], settings: &Value, steps: &[(u64, Value)]) -> Value {
    let groups: Vec<_> = groups
        .iter()
        .map(|(target, count)| json!({"name": target, "target": target, "count": count}))
        .collect();
    let steps: Vec<_> =
        steps.iter().map(|(at, action)| json!({"at": format!("{at}s"), "do": action})).collect();
    json!({"name": "t", "until": "1h", "steps": steps, "settings": settings, "options": {
        "settled": true, "groups": groups, "deployment": {"restart_backoff": "0s"},
        "replication_factor": groups[0]["count"], "workload": {"pushes_per_second": 4, "queries_per_second": 4}}})
}

fn start(spec: &Value) -> Simulation {
    Scenario::from_value(spec).unwrap().start().unwrap()
}

fn run_to(simulation: &mut Simulation, seconds: u64) {
    simulation.run_until(Instant::START + Duration::from_secs(seconds));
}

/// The requests that end between two times.
fn totals(simulation: &mut Simulation, from: u64, to: u64) -> RequestTotals {
    run_to(simulation, from);
    let before = simulation.world.ledger.tally;
    run_to(simulation, to);
    simulation.world.ledger.tally.since(before)
}

/// How many pushes and how many queries fail.
fn failing(simulation: &mut Simulation, from: u64, to: u64) -> [&'static str; 2] {
    let totals = totals(simulation, from, to);
    [(totals.pushes_failed, totals.pushes_ok), (totals.queries_failed, totals.queries_ok)].map(|counts| {
        match counts {
            (0, 0) => "no response",
            (0, _) => "none",
            (_, 0) => "all",
            _ => "some",
        }
    })
}

fn has_logged(simulation: &Simulation, message: &str) -> bool {
    let mut entries = simulation.world.journal.entries();
    entries.any(|entry| matches!(&entry.what, JournalEvent::Log { line, .. } if *line.message == *message))
}

fn disks(is_full: bool) -> Value {
    json!({"disk": {"pod": "group:i", "full": is_full}})
}

fn object_store(fails: &str) -> Value {
    json!({"object_store": {"fails": fails}})
}

fn slow(pod: &str, delay: &str) -> Value {
    json!({"slow": {"pod": pod, "delay": delay}})
}

#[test]
fn a_flush_only_counts_once_it_has_ended() {
    let settings = [("ingester.wal", "false"), ("ingester.flush_duration", "4m")];
    for command in ["terminate", "flush", "shutdown"] {
        let lost_before_10s = |killed_at| {
            let steps = [(10, on(command, "group:i")), (killed_at, on("kill", "group:i"))];
            let mut simulation = cluster(3, &settings, &steps);
            run_to(&mut simulation, 270);
            LineAccount::new(&simulation).shares_of(0..10).of(LineState::Lost)
        };
        assert_eq!([15, 245, 255].map(lost_before_10s), [1.0, 1.0, 0.0], "{command}");
    }
}

#[test]
fn a_full_disk_keeps_the_lines_that_it_has() {
    let steps =
        [(5, disks(true)), (6, on("kill", "group:i")), (10, disks(false)), (15, on("start", "group:i"))];
    assert_eq!(shares_at(&mut cluster(3, &[], &steps), 30).of(LineState::Safe), 1.0);
}

#[test]
fn within_ten_seconds_a_full_disk_refuses_pushes_until_it_is_freed() {
    let mut simulation = cluster(3, &CLIENTS, &[(5, disks(true)), (40, disks(false))]);
    assert_eq!(failing(&mut simulation, 16, 39), ["all", "none"]);
    assert_eq!(LineAccount::new(&simulation).shares().waiting, 1.0);
    assert!(has_logged(&simulation, "disk usage exceeded threshold, throttling writes"));
    assert_eq!(failing(&mut simulation, 51, 60), ["none", "none"]);
    assert!(has_logged(&simulation, "disk usage below threshold, resuming writes"));
}

#[test]
fn without_a_wal_a_full_disk_refuses_nothing() {
    let mut simulation = cluster(3, &[CLIENTS[0], ("ingester.wal", "false")], &[(5, disks(true))]);
    assert_eq!(failing(&mut simulation, 5, 40)[0], "none");
}

#[test]
fn requests_that_no_pod_can_take_have_failed() {
    let mut simulation = start(&spec(&[("all", 1)], &json!({}), &[(5, on("kill", "all-0"))]));
    assert_eq!(failing(&mut simulation, 6, 20), ["all", "all"]);
}

#[test]
fn requests_wait_for_a_hung_pod_and_time_out_unless_it_resumes() {
    let paused_until = |at| {
        start(&spec(&[("all", 1)], &json!({}), &[(5, on("pause", "all-0")), (at, on("resume", "all-0"))]))
    };
    assert_eq!(failing(&mut paused_until(10), 0, 50), ["none", "none"]);
    let mut simulation = paused_until(100);
    assert_eq!(failing(&mut simulation, 6, 14), ["no response", "no response"]);
    assert_eq!(failing(&mut simulation, 14, 60), ["all", "all"]);
}

#[test]
fn a_hung_write_pod_gets_pushes_until_it_is_not_ready_unless_its_service_ignores_that() {
    let groups = [("write", 3), ("read", 1), ("backend", 1)];
    for (keeps_unready, later) in [(false, "none"), (true, "some")] {
        let settings = json!({"unready_pods_get_requests": keeps_unready});
        let mut simulation = start(&spec(&groups, &settings, &[(5, on("pause", "write-1"))]));
        assert_eq!(failing(&mut simulation, 15, 25), ["some", "none"]);
        assert_eq!(failing(&mut simulation, 65, 85), [later, "none"]);
    }
}

#[test]
fn without_a_backend_pod_queries_hang_and_pushes_work() {
    let steps = [(5, on("kill", "group:backend")), (60, on("start", "backend-1"))];
    let mut simulation = start(&spec(&[("write", 3), ("read", 1), ("backend", 2)], &json!({}), &steps));
    assert_eq!(failing(&mut simulation, 6, 34), ["none", "no response"]);
    assert_eq!(failing(&mut simulation, 34, 59), ["none", "all"]);
    assert_eq!(LineAccount::new(&simulation).query_plans(), []);
    assert_eq!(failing(&mut simulation, 75, 85), ["none", "none"]);
}

#[test]
fn one_slow_ingester_of_three_fails_nothing_and_two_fail_all_pushes() {
    let steps = [(5, slow("i-0", "8s")), (30, slow("i-1", "8s")), (70, slow("group:i", "0s"))];
    let mut simulation = cluster(3, &CLIENTS, &steps);
    assert_eq!(failing(&mut simulation, 5, 30), ["none", "none"]);
    assert!(has_logged(&simulation, "removing ingester failing healthcheck"));
    assert_eq!(failing(&mut simulation, 40, 69), ["all", "none"]);
    assert_eq!(LineAccount::new(&simulation).shares().waiting, 1.0);
    assert_eq!(failing(&mut simulation, 80, 90), ["none", "none"]);
}

#[test]
fn an_object_store_that_is_down_hides_flushed_lines_and_fails_no_request() {
    let steps =
        [(5, object_store("writes")), (30, object_store("everything")), (60, object_store("nothing"))];
    let mut simulation = cluster(3, &CLIENTS, &steps);
    assert_eq!(failing(&mut simulation, 5, 29), ["none", "none"]);
    assert!(has_logged(&simulation, "failed to flush"));
    assert!(!has_logged(&simulation, "error fetching chunks"));
    assert_eq!(gaps_at(&mut simulation, 29), []);
    assert_eq!(failing(&mut simulation, 31, 59), ["none", "none"]);
    assert!(has_logged(&simulation, "error fetching chunks"));
    assert_eq!(gaps_at(&mut simulation, 59), [(LineState::Hidden, Cause::ObjectStoreDown)]);
    assert_eq!(LineAccount::new(&simulation).shares_of(0..59).of(LineState::Safe), 1.0);
    assert_eq!(failing(&mut simulation, 61, 70), ["none", "none"]);
    assert_eq!(gaps_at(&mut simulation, 70), []);
}

#[test]
fn a_flush_that_cannot_end_keeps_the_pod_until_it_is_killed_and_only_a_volume_saves_the_lines() {
    for (volumes, lost) in [("true", 0.0), ("false", 1.0)] {
        let settings = [("ingester.flush_on_shutdown", "true"), ("volumes", volumes)];
        let mut simulation =
            cluster(3, &settings, &[(5, object_store("writes")), (10, on("terminate", "group:i"))]);
        run_to(&mut simulation, 309);
        assert!(simulation.pods[0].process.as_deref().is_some_and(Process::is_in_final_flush));
        assert_eq!(shares_at(&mut simulation, 311).of(LineState::Lost), lost);
        assert!(!simulation.pods[0].is_up());
    }
}

#[test]
fn flushes_end_once_the_object_store_has_recovered() {
    let settings = [("ingester.flush_on_shutdown", "true"), ("volumes", "false")];
    let steps =
        [(5, object_store("writes")), (10, on("terminate", "group:i")), (100, object_store("nothing"))];
    let mut simulation = cluster(3, &settings, &steps);
    assert_eq!(shares_at(&mut simulation, 170).of(LineState::Lost), 0.0);
    assert!(!simulation.pods[0].is_up());

    let lost_after_recovery_at = |at| {
        let steps =
            [(5, object_store("writes")), (10, on("flush", "group:i")), (at, object_store("nothing"))];
        let mut simulation =
            cluster(3, &[("ingester.wal", "false")], &[&steps[..], &[(60, on("kill", "group:i"))]].concat());
        run_to(&mut simulation, 70);
        LineAccount::new(&simulation).shares_of(0..10).of(LineState::Lost)
    };
    assert_eq!([50, 58].map(lost_after_recovery_at), [0.0, 1.0]);
}

#[test]
fn chunks_in_an_empty_dir_go_with_the_pod_however_old_they_are() {
    let steps = [
        (5, on("flush", "all-0")),
        (20, json!({"skip": {"time": "5h"}})),
        (25, json!({"rollout": {"group": "all"}})),
    ];
    let gaps = |has_volumes| {
        let settings = json!({"chunks": "filesystem", "volumes": has_volumes});
        gaps_at(&mut start(&spec(&[("all", 1)], &settings, &steps)), 90)
    };
    assert_eq!(gaps(true), []);
    assert_eq!(gaps(false), [(LineState::Lost, Cause::ChunksLost), (LineState::Lost, Cause::DiskLost)]);
}

#[test]
fn pods_with_their_own_directories_hide_old_lines_unless_each_has_a_copy() {
    let gaps_after = |time: &str, factor: usize| {
        let mut spec =
            spec(&[("all", 3)], &json!({"chunks": "filesystem"}), &[(5, json!({"skip": {"time": time}}))]);
        spec["options"]["replication_factor"] = factor.into();
        gaps_at(&mut start(&spec), 10)
    };
    assert_eq!(gaps_after("2h", 1), []);
    assert_eq!(gaps_after("3h", 1), [(LineState::SometimesHidden, Cause::OwnDirectory)]);
    assert_eq!(gaps_after("3h", 3), []);
}

#[test]
fn a_run_is_refused_if_its_storage_makes_no_sense() {
    let settings = json!({"chunks": "filesystem"});
    let error = Scenario::from_value(&spec(&[("write", 1), ("read", 1)], &settings, &[])).unwrap_err();
    assert!(error.to_string().contains("settings.chunks"), "{error}");
    let spec = Scenario::from_value(&spec(&[("all", 1)], &settings, &[(5, object_store("writes"))])).unwrap();
    assert!(spec.start().unwrap_err().to_string().contains("settings.chunks"));
}

#[test]
fn a_traced_request_has_the_outcome_at_each_ingester() {
    use IngesterOutcome::{NotAsked, Refused, Succeeded, TimedOut};

    let steps = [(10, on("kill", "i-0")), (100, on("start", "i-0")), (130, slow("i-0", "8s"))];
    let mut simulation = cluster(3, &CLIENTS, &steps);
    let labels = Labels::parse(r#"{a="b"}"#).unwrap();
    let mut outcomes_of_first = |at| {
        run_to(&mut simulation, at);
        let push = TracedRequest::push(&simulation, 3, &labels).unwrap();
        [push, TracedRequest::query(&simulation, 4).unwrap()].map(|mut request| {
            assert!(request.error.is_none() && request.took < Duration::from_secs(1), "{request:?}");
            request.ingesters.sort_by(|a, b| a.0.cmp(&b.0));
            assert!(matches!(request.ingesters[1..], [(_, Succeeded(_)), (_, Succeeded(_))]), "{request:?}");
            request.ingesters[0].1
        })
    };
    assert!(matches!(outcomes_of_first(5), [Succeeded(_), Succeeded(_)]));
    assert!(matches!(outcomes_of_first(15), [Refused(_), Refused(_)]));
    assert_eq!(outcomes_of_first(90), [NotAsked, NotAsked]);
    assert!(matches!(outcomes_of_first(135), [TimedOut(_), Succeeded(after)] if after.as_secs() == 8));
    assert_eq!(TracedRequest::query(&simulation, 3), None);
}
