//! Checks the predicted outcome of pushes and queries against simulated requests.

use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::Availability;
use ringside_engine::loki::{Labels, service, with_service_name};
use ringside_engine::sim::{Command, Process, Scenario, Simulation};
use serde_json::json;

use crate::PushOutcomeCache;
use crate::health::reachability::responding_instances;
use crate::tests::verdicts::compute_verdicts;
use crate::view::snapshot::{all_rings_correct, observe_ring};

const SEED_COUNT: u64 = 20;
const COMMAND_INTERVAL_SECS: u64 = 20;
const COMMAND_COUNT: u64 = 12;
/// The time of the last probe, in seconds after a command. A request to a paused process times out after 5
/// seconds, and that timeout has to expire before the next command.
const LAST_PROBE_SECS: u64 = 14;

/// A cluster whose pods are killed, stopped, paused and started at random.
fn random_scenario(seed: u64) -> Scenario {
    let mut prng = Prng::stream(seed, "requests", 0);
    let mut one_of = |values: &[u64]| values[prng.index(values.len())];
    let ingester_count = one_of(&[3, 4, 6]);
    let has_zones = one_of(&[0, 1]) == 1;
    let options = json!({
        "settled": true,
        "groups": [{
            "name": "loki", "count": ingester_count, "zones": if has_zones { &["a", "b", "c"][..] } else { &[] },
        }],
        "zone_awareness_enabled": has_zones,
        "lifecycler": { "unregister_on_shutdown": one_of(&[0, 0, 1]) == 1 },
        "ingester": { "wal_replay": format!("{}s", one_of(&[0, 25, 90])), "flush_on_shutdown": one_of(&[0, 1]) == 1 },
        "deployment": { "restart_backoff": "0s" },
    });
    let step = |index: u64| {
        let pod = json!({ "pod": format!("loki-{}", one_of(&[0, 1, 2, ingester_count - 1])) });
        let command =
            ["kill", "terminate", "start", "start", "pause", "resume"][one_of(&[0, 1, 2, 3, 4, 5]) as usize];
        json!({ "at": format!("{}s", 5 + index * COMMAND_INTERVAL_SECS), "do": { command: pod } })
    };
    let steps: Vec<_> = (0..COMMAND_COUNT).map(step).collect();
    let until = format!("{}s", (COMMAND_COUNT + 1) * COMMAND_INTERVAL_SECS);
    Scenario::from_value(&json!({ "name": "requests", "until": until, "options": options, "steps": steps }))
        .unwrap()
}

/// Sends a push of the stream and a query to the pod `via`, in a copy of the simulation. Returns whether they
/// failed, as `[push, query]`.
fn probe_failures(simulation: &Simulation, via: &str, labels: &str) -> [bool; 2] {
    let mut copy = simulation.clone();
    let before = copy.world.ledger.tally;
    copy.apply(Command::Push { via: via.into(), labels: labels.into(), lines: 1 }).unwrap();
    copy.apply(Command::Query { via: via.into() }).unwrap();
    copy.run_until(copy.now() + Duration::from_millis(5_500));
    let after = copy.world.ledger.tally;
    let failed = [after.pushes_failed - before.pushes_failed, after.queries_failed - before.queries_failed];
    let succeeded = [after.pushes_ok - before.pushes_ok, after.queries_ok - before.queries_ok];
    assert_eq!([failed[0] + succeeded[0], failed[1] + succeeded[1]], [1, 1], "each is decided");
    failed.map(|failed| failed == 1)
}

#[test]
fn verdicts_predict_the_outcome_of_requests() {
    const LABELS: [&str; 3] = [r#"{app="a"}"#, r#"{app="b"}"#, r#"{app="c"}"#];

    // Indexed by `[push, query]`, then by `[succeeded, failed]`.
    let mut outcome_counts = [[0; 2]; 2];
    for seed in 0..SEED_COUNT {
        let mut simulation = random_scenario(seed).start().unwrap();
        for (index, delay) in
            (0..COMMAND_COUNT).flat_map(|index| [2, 8, LAST_PROBE_SECS].map(|delay| (index, delay)))
        {
            simulation
                .run_until(Instant::START + Duration::from_secs(5 + index * COMMAND_INTERVAL_SECS + delay));
            let handles_requests = |process: &Process| process.accepts_pushes() && process.accepts_queries();
            let via = simulation
                .pods
                .iter()
                .find(|pod| !pod.paused && pod.process.as_deref().is_some_and(handles_requests));
            // Skip the probe unless all copies of the ring agree: while a shutdown is still being gossiped,
            // requests go to the process that is stopping.
            let Some(via) = via.filter(|_| all_rings_correct(&simulation)) else { continue };
            let mut ring = None;
            let now = observe_ring(&simulation, Some(via.index), &mut ring);
            let ring = ring.unwrap();
            let responding = responding_instances(&simulation, Some(via.index), &ring);
            let responds = |instance: u32| responding[instance as usize];
            for labels in LABELS {
                let stream = with_service_name(&Labels::parse(labels).unwrap());
                let verdicts = compute_verdicts(
                    Some(&ring),
                    now,
                    "fake",
                    &stream,
                    responds,
                    &mut PushOutcomeCache::default(),
                );
                let push = service::predict_push(&ring, verdicts.trace.unwrap().key, now, responds).service;
                let predicted = [push == Availability::Fails, verdicts.read.service == Availability::Fails];
                let failed = probe_failures(&simulation, &via.name, labels);
                assert_eq!(
                    predicted, failed,
                    "seed {seed}, {delay} s after command {index}, via {}: {labels}",
                    via.name
                );
                (0..2).for_each(|kind| outcome_counts[kind][usize::from(failed[kind])] += 1);
            }
        }
    }
    assert!(outcome_counts.as_flattened().iter().all(|count| *count > 50), "{outcome_counts:?}");
}
