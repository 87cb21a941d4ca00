//! What the verdicts say of requests is what requests meet.

use std::time::Duration;

use serde_json::json;

use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::loki::service::{self, Service};
use crate::loki::{Labels, with_service_name};
use crate::sim::{Command, Process, Scenario, Simulation};
use crate::simulator::view::ring_view::answering;
use crate::simulator::view::snapshot::all_agree;
use crate::simulator::{AllPushes, look_at_ring, verdicts};

const SEEDS: u64 = 20;
/// Seconds from one command to the next.
const EVERY: u64 = 20;
const COMMANDS: u64 = 12;
/// A request to a frozen process is given up after 5 seconds, which has to be before the next command.
const LATEST: u64 = 14;

/// A cluster whose pods are killed, stopped, frozen and started at random.
fn cluster(seed: u64) -> Scenario {
    let mut prng = Prng::stream(seed, "requests", 0);
    let mut one_of = |values: &[u64]| values[prng.index(values.len())];
    let ingesters = one_of(&[3, 4, 6]);
    let has_zones = one_of(&[0, 1]) == 1;
    let options = json!({
        "settled": true,
        "groups": [{
            "name": "loki", "count": ingesters, "zones": if has_zones { &["a", "b", "c"][..] } else { &[] },
        }],
        "zone_awareness_enabled": has_zones,
        "lifecycler": { "unregister_on_shutdown": one_of(&[0, 0, 1]) == 1 },
        "ingester": { "wal_replay": format!("{}s", one_of(&[0, 25, 90])), "flush_on_shutdown": one_of(&[0, 1]) == 1 },
        "deployment": { "restart_backoff": "0s" },
    });
    let step = |number: u64| {
        let pod = json!({ "pod": format!("loki-{}", one_of(&[0, 1, 2, ingesters - 1])) });
        let command =
            ["kill", "terminate", "start", "start", "pause", "resume"][one_of(&[0, 1, 2, 3, 4, 5]) as usize];
        json!({ "at": format!("{}s", 5 + number * EVERY), "do": { command: pod } })
    };
    let steps = Vec::from_iter((0..COMMANDS).map(step));
    let until = format!("{}s", (COMMANDS + 1) * EVERY);
    Scenario::from_value(&json!({ "name": "requests", "until": until, "options": options, "steps": steps }))
        .unwrap()
}

/// Whether a push of the stream and a query fail that go to a pod now.
fn fail(simulation: &Simulation, via: &str, labels: &str) -> [bool; 2] {
    let mut asked = simulation.clone();
    let before = asked.world.ledger.tally;
    asked.apply(Command::Push { via: via.into(), labels: labels.into(), lines: 1 }).unwrap();
    asked.apply(Command::Query { via: via.into() }).unwrap();
    asked.run_until(asked.now() + Duration::from_millis(5_500));
    let after = asked.world.ledger.tally;
    let failed = [after.pushes_failed - before.pushes_failed, after.queries_failed - before.queries_failed];
    let worked = [after.pushes_ok - before.pushes_ok, after.queries_ok - before.queries_ok];
    assert_eq!([failed[0] + worked[0], failed[1] + worked[1]], [1, 1], "each is decided");
    failed.map(|failed| failed == 1)
}

#[test]
fn the_verdicts_say_what_requests_meet() {
    const LABELS: [&str; 3] = [r#"{app="a"}"#, r#"{app="b"}"#, r#"{app="c"}"#];

    // Of pushes and of queries, how many worked and how many failed.
    let mut met = [[0; 2]; 2];
    for seed in 0..SEEDS {
        let mut simulation = Simulation::of(&cluster(seed)).unwrap();
        for (number, after) in (0..COMMANDS).flat_map(|number| [2, 8, LATEST].map(|after| (number, after))) {
            simulation.run_until(Instant::START + Duration::from_secs(5 + number * EVERY + after));
            let takes = |process: &Process| process.distributes() && process.queries();
            let via =
                simulation.pods.iter().find(|pod| !pod.paused && pod.process.as_deref().is_some_and(takes));
            // While the news of a shutdown spreads, requests still go to the process that stops.
            let Some(via) = via.filter(|_| all_agree(&simulation)) else { continue };
            let mut ring = None;
            let now = look_at_ring(&simulation, Some(via.index), &mut ring);
            let ring = ring.unwrap();
            let answering = answering(&simulation, Some(via.index), &ring);
            let answers = |one: u32| answering[one as usize];
            for labels in LABELS {
                let stream = with_service_name(&Labels::parse(labels).unwrap());
                let said = verdicts(Some(&ring), now, "fake", &stream, answers, &mut AllPushes::default());
                let push = service::push(&ring, said.trace.unwrap().key, now, answers).service;
                let said = [push == Service::Fails, said.read.service == Service::Fails];
                let failed = fail(&simulation, &via.name, labels);
                assert_eq!(
                    said, failed,
                    "seed {seed}, {after} s after command {number}, via {}: {labels}",
                    via.name
                );
                (0..2).for_each(|kind| met[kind][usize::from(failed[kind])] += 1);
            }
        }
    }
    assert!(met.as_flattened().iter().all(|count| *count > 50), "{met:?}");
}
