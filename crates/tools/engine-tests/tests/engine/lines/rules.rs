//! One small run for each rule in the life of a log line.

use std::collections::BTreeSet;
use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::swarm::changes::{generate_run, run_with_line_checks};
use ringside_engine::sim::lines::{Acceptance, Cause, LineAccount, LineShares, LineState, Refusal};
use ringside_engine::sim::{Scenario, Simulation};
use serde_json::{Value, json};

/// A settled cluster of ingesters `i-0`, `i-1` and so on, with a distributor and a querier.
pub(super) fn cluster(ingesters: usize, settings: &[(&str, &str)], steps: &[(u64, Value)]) -> Simulation {
    let steps: Vec<_> =
        steps.iter().map(|(at, action)| json!({"at": format!("{at}s"), "do": action})).collect();
    let spec = json!({"name": "t", "until": "1h", "steps": steps, "options": {
        "settled": true, "deployment": {"restart_backoff": "0s"}, "lifecycler": {"rings": []},
        "groups": [{"name": "i", "count": ingesters, "target": "ingester"},
                   {"name": "d", "count": 1, "target": "distributor"}, {"name": "q", "count": 1, "target": "querier"}]}});
    let settings: Vec<_> = settings.iter().map(|(path, value)| ((*path).into(), (*value).into())).collect();
    Scenario::from_value(&spec).unwrap().with_settings(&settings).unwrap().start().unwrap()
}

pub(super) fn on(command: &str, pod: &str) -> Value {
    json!({command: {"pod": pod}})
}

fn rollout() -> Value {
    json!({"rollout": {"group": "i"}})
}

pub(super) fn shares_at(simulation: &mut Simulation, seconds: u64) -> LineShares {
    simulation.run_until(Instant::START + Duration::from_secs(seconds));
    LineAccount::new(simulation).shares()
}

pub(super) fn gaps_at(simulation: &mut Simulation, seconds: u64) -> Vec<(LineState, Cause)> {
    shares_at(simulation, seconds).gaps.iter().map(|gap| (gap.state, gap.cause)).collect()
}

#[test]
fn forgetting_half_of_the_ingesters_hides_lines_until_they_return() {
    let pods = ["i-3", "i-4", "i-5"];
    let steps = pods.map(|pod| {
        [(5, on("kill", pod)), (20, json!({"forget": {"via": "d-0", "id": pod}})), (60, on("start", pod))]
    });
    let mut simulation = cluster(6, &[], &steps.concat());
    let shares = shares_at(&mut simulation, 50);
    // Of the 20 sets of three owners, one has no running ingester, and nine have one.
    for (state, expected) in LineState::ALL.into_iter().zip([0.5, 0.45, 0.05, 0.0]) {
        assert!((shares.of(state) - expected).abs() < 0.05, "{state:?}: {}", shares.of(state));
    }
    let hidden = &shares.gaps[0];
    assert_eq!((hidden.cause, &*hidden.pods, hidden.safe_at), (Cause::IngesterStopped, &[3, 4, 5][..], None));
    assert_eq!(shares_at(&mut simulation, 70).of(LineState::Safe), 1.0);
}

#[test]
fn an_empty_dir_survives_a_crash_but_not_a_rollout() {
    let steps = [(5, on("kill", "group:i")), (6, on("start", "group:i")), (60, rollout())];
    let mut simulation = cluster(3, &[("volumes", "false")], &steps);
    assert_eq!(gaps_at(&mut simulation, 50), []);
    assert_eq!(shares_at(&mut simulation, 200).of(LineState::Lost), 1.0);
    assert_eq!(simulation.world.ledger.tally.lines_lost, 0, "the initial lines never enter the totals");
}

#[test]
fn the_rollout_that_turns_the_flush_on_loses_lines_unless_the_old_pods_are_prepared() {
    let configure = json!({"configure": {"pod": "group:i", "set": {"flush_on_shutdown": true}}});
    let steps = [(5, configure), (10, rollout()), (6, on("prepare_shutdown", "group:i"))];
    let lost_with =
        |steps| shares_at(&mut cluster(3, &[("volumes", "false")], steps), 200).of(LineState::Lost);
    assert_eq!([lost_with(&steps[..2]), lost_with(&steps)], [1.0, 0.0]);
}

#[test]
fn flushed_lines_are_hidden_until_the_predicted_download() {
    let mut simulation = cluster(2, &[("replication_factor", "1")], &[(5, on("shutdown", "i-1"))]);
    let safe_at = shares_at(&mut simulation, 30).gaps[0].safe_at.unwrap().since(Instant::START).as_secs();
    assert_eq!(gaps_at(&mut simulation, safe_at), [(LineState::Hidden, Cause::IndexPending)]);
    assert_eq!(gaps_at(&mut simulation, safe_at + 1), []);
    assert!(simulation.pods[1].is_up());
}

#[test]
fn a_skipped_wait_brings_the_index_if_it_is_long_enough() {
    let gaps_after = |time: &str| {
        let steps = [(5, on("shutdown", "i-1")), (30, json!({"skip": {"time": time}}))];
        gaps_at(&mut cluster(2, &[("replication_factor", "1"), ("index.worst_case", "true")], &steps), 35)
    };
    assert_eq!(gaps_after("20m"), [(LineState::Hidden, Cause::IndexPending)]);
    assert_eq!(gaps_after("25m"), []);
}

#[test]
fn the_rollout_that_adds_volumes_starts_with_empty_disks() {
    let steps = [(5, json!({"configure": {"pod": "group:i", "set": {"volume": true}}})), (10, rollout())];
    assert_eq!(shares_at(&mut cluster(3, &[("volumes", "false")], &steps), 200).of(LineState::Lost), 1.0);
}

#[test]
fn a_querier_that_starts_downloads_the_index_at_once() {
    let steps = [(5, on("terminate", "i-1")), (40, on("kill", "q-0")), (41, on("start", "q-0"))];
    let mut simulation =
        cluster(2, &[("replication_factor", "1"), ("ingester.flush_on_shutdown", "true")], &steps);
    assert_eq!(gaps_at(&mut simulation, 39), [(LineState::Hidden, Cause::IndexPending)]);
    assert_eq!(gaps_at(&mut simulation, 45), []);
}

#[test]
fn a_disk_that_is_lost_after_a_flush_takes_the_index_with_it() {
    let push = json!({"push": {"via": "d-0", "labels": "{a=\"b\"}", "lines": 7}});
    let mut simulation =
        cluster(3, &[], &[(1, push), (5, on("flush", "group:i")), (10, on("lose_disk", "group:i"))]);
    // The lines that arrived during the flush were only in the WAL.
    let causes = [Cause::IndexLost, Cause::DiskLost];
    assert_eq!(gaps_at(&mut simulation, 15), causes.map(|cause| (LineState::Lost, cause)));
    assert_eq!(simulation.world.ledger.tally.lines_lost, 7);
}

#[test]
fn a_client_resends_refused_lines_for_a_few_minutes() {
    let mut simulation = cluster(3, &[], &[(10, on("kill", "group:i")), (400, on("start", "group:i"))]);
    let refused = [100, 300, 410]
        .map(|at| shares_at(&mut simulation, at))
        .map(|shares| [shares.waiting, shares.dropped]);
    assert_eq!(refused, [[1.0, 0.0], [1.0, 1.0], [0.0, 1.0]]);
    let spans = LineAccount::new(&simulation).stream(1).into_iter();
    let refusals = spans.filter_map(|span| match span.outcome {
        Acceptance::Refused(refusal) => Some((span.seconds, refusal)),
        Acceptance::Accepted(_) => None,
    });
    assert_eq!(
        refusals.collect::<Vec<_>>(),
        [(11..151, Refusal::Dropped), (151..406, Refusal::Resent { second: 406 })]
    );
}

#[test]
fn during_a_rollout_old_and_new_settings_run_side_by_side_and_added_pods_get_the_new_ones() {
    let configure = json!({"configure": {"pod": "group:i", "set": {"replication_factor": 1, "zone": "b"}}});
    let mut simulation =
        cluster(3, &[], &[(1, configure), (2, rollout()), (3, json!({"scale": {"group": "i", "count": 4}}))]);
    simulation.run_until(Instant::START + Duration::from_secs(20));
    let ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
    let settings =
        ingesters.map(|pod| (simulation.ring_config(Some(pod.index)).replication_factor, &*pod.zone));
    assert_eq!(settings.collect::<Vec<_>>(), [(3, ""), (3, ""), (1, "b"), (1, "b")]);
}

#[test]
fn the_account_is_the_same_however_often_it_is_read() {
    let mut stepped = cluster(4, &[("volumes", "false"), ("store", "consul")], &[(5, rollout())]);
    let mut straight = stepped.clone();
    (1..150).for_each(|second| drop(shares_at(&mut stepped, second)));
    assert_eq!(shares_at(&mut stepped, 150), shares_at(&mut straight, 150));
    assert_eq!(stepped.fingerprint(), straight.fingerprint());
}

#[test]
fn the_invariants_of_log_lines_hold_in_random_runs_with_every_new_command() {
    let mut used = BTreeSet::new();
    for seed in ringside_testing::sweep::seeds(40, 200) {
        let spec = generate_run(seed);
        assert_eq!(
            run_with_line_checks(&spec).failure,
            None,
            "cargo dev swarm --lines --seeds 1 --from {seed}"
        );
        used.extend(
            serde_json::to_string(&(&spec.steps, spec.settings)).unwrap().split('"').map(str::to_owned),
        );
    }
    let required = "lose_disk flush prepare_shutdown shutdown replication_factor zone zone_awareness_enabled \
                    heartbeat_timeout flush_on_shutdown unregister_on_shutdown tokens \
                    slow writes everything disk filesystem unready_pods_get_requests";
    assert_eq!(required.split(' ').find(|name| !used.contains(*name)), None);
}
