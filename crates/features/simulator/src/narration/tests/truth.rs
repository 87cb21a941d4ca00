//! Checks the status and the captions against the requests that really fail.

use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::loki::service::{Availability, ServiceLevel};
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;
use ringside_testing::sweep;
use serde_json::{Value, json};

use crate::health::reasons::ZONE_AWARENESS_NOTE;
use crate::health::status::{Cause, ClientRequest, ObservedReason, ServiceStatus};
use crate::narration::chips::request_chips;
use crate::narration::{Narrator, narrate};
use crate::run::branch::Branch;
use crate::view::cluster_picture::ClusterDiagram;
use crate::view::ring_view::StreamSelection;

const IDLE_HINT: &str = "Nothing to see.";
const SEED_COUNT: u64 = 24;
const MAX_PODS: usize = 16;

/// A run at the end of one of its seconds.
struct Moment<'r> {
    second: u64,
    run: &'r Branch,
    diagram: &'r ClusterDiagram,
    status: ServiceStatus,
    /// Whether a push and a query failed in this second.
    failed: [bool; 2],
}

impl Moment<'_> {
    fn caption(&self) -> String {
        narrate(self.run, self.diagram, IDLE_HINT)
    }
}

fn play(scenario: Scenario, mut visit: impl FnMut(Moment<'_>)) {
    let last_second = scenario.until.0.as_secs();
    let mut run = Branch::new("run", scenario).unwrap();
    let labels = Labels::parse("{app=\"api\"}").unwrap();
    let mut diagram = ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels });
    for second in 1..=last_second {
        let before = run.simulation().world.ledger.tally;
        run.advance(Instant::START + Duration::from_secs(second), || true);
        let after = run.simulation().world.ledger.tally;
        diagram.update(run.simulation(), None, Duration::ZERO);
        let failed =
            [after.pushes_failed > before.pushes_failed, after.queries_failed > before.queries_failed];
        visit(Moment {
            second,
            status: Narrator::new(&run, &diagram).status,
            run: &run,
            diagram: &diagram,
            failed,
        });
    }
}

/// A running cluster with clients. Each step is a time in seconds and a command.
fn scenario(seed: u64, mut options: Value, steps: &[(u64, Value)], until: u64) -> Scenario {
    options["settled"] = json!(true);
    options["lifecycler"]["num_tokens"] = json!(8);
    options["deployment"] = json!({ "restart_backoff": "0s" });
    let clients = (1, json!({ "workload": { "pushes_per_second": 4, "queries_per_second": 3 } }));
    let steps = [&clients]
        .into_iter()
        .chain(steps)
        .map(|(at, command)| json!({ "at": format!("{at}s"), "do": command }));
    let steps: Vec<_> = steps.collect();
    let value = json!({ "name": "test", "seed": seed, "until": format!("{until}s"), "options": options, "steps": steps });
    Scenario::from_value(&value).unwrap()
}

fn ingesters(zones: &[&str]) -> Value {
    json!({ "groups": [{ "name": "ingester", "count": 6, "zones": zones }] })
}

fn cut_off(parts: &[&[u64]]) -> Value {
    let names = |part: &&[u64]| part.iter().map(|index| format!("ingester-{index}")).collect::<Vec<_>>();
    let rest = vec!["group:ingester".to_owned()];
    json!({ "partition": { "parts": std::iter::once(rest).chain(parts.iter().map(names)).collect::<Vec<_>>() } })
}

fn random_scenario(seed: u64) -> Scenario {
    let mut prng = Prng::stream(seed, "story", 0);
    let mut options = ingesters(&["zone-a", "zone-b", "zone-c"]);
    options["zone_awareness_enabled"] = json!(seed.is_multiple_of(2));
    if seed.is_multiple_of(3) {
        options["store"] = json!("consul");
    }
    let (mut at, mut steps) = (5, Vec::new());
    for _ in 0..10 {
        let index = prng.below(6);
        let pod = format!("ingester-{index}");
        let command = match prng.below(15) {
            0 => json!({ "kill": { "pod": pod } }),
            1 => json!({ "terminate": { "pod": pod } }),
            2 => json!({ "pause": { "pod": pod } }),
            3 => json!({ "resume": { "pod": "group:ingester" } }),
            4 | 5 => json!({ "start": { "pod": "group:ingester" } }),
            6 => cut_off(&[&[0, 1, 2, 3, 4][..=index.min(4) as usize]]),
            7 => json!({ "cut": { "from": pod, "to": "zone:zone-a" } }),
            8 | 9 => json!({ "heal": {} }),
            10 => json!({ "kill": { "pod": "zone:zone-b", "dark": true } }),
            11 => json!({ "forget": { "via": "ingester-0", "id": pod } }),
            12 => json!({ "store": { "down": index < 4 } }),
            13 => json!({ "scale": { "group": "ingester", "count": 3 + index } }),
            _ => json!({ "loss": { "millionths": 100_000 * index } }),
        };
        steps.push((at, command));
        at += [2, 10, 25, 70][prng.index(4)];
    }
    scenario(seed, options, &steps, at + 30)
}

/// Plays the scenarios, and checks every second in which a request fails.
fn assert_failures_have_reasons(scenarios: impl Iterator<Item = Scenario>) {
    let (mut checked_count, mut unexplained) = (0, Vec::new());
    for scenario in scenarios {
        let name = format!("{} with seed {}", scenario.name, scenario.seed);
        play(scenario, |moment| {
            for request in ClientRequest::ALL.into_iter().filter(|request| moment.failed[*request as usize]) {
                let (cause, caption) = (&moment.status.of(request).cause, moment.caption());
                let has_reason =
                    !matches!(cause, None | Some(Cause::Observed { reason: ObservedReason::Error(_), .. }));
                if !has_reason || caption.contains(IDLE_HINT) || caption.contains("Nothing fails") {
                    unexplained
                        .push(format!("{name}, {} s, {request:?}: {cause:?}: {caption}", moment.second));
                }
                checked_count += 1;
            }
        });
    }
    assert!(
        unexplained.is_empty(),
        "{} of {checked_count}: {:#?}",
        unexplained.len(),
        &unexplained[..unexplained.len().min(20)]
    );
    assert!(checked_count > sweep::size(50, 500), "only {checked_count} failures were checked");
}

#[test]
fn every_failure_in_a_built_in_scenario_has_a_reason() {
    let pod_count =
        |scenario: &Scenario| scenario.options.groups.iter().map(|group| group.count).sum::<usize>();
    assert_failures_have_reasons(
        sweep::one_in(4, catalog::all()).filter(|scenario| pod_count(scenario) <= MAX_PODS),
    );
}

#[test]
fn every_failure_in_a_random_run_has_a_reason() {
    assert_failures_have_reasons(sweep::seeds(6, SEED_COUNT).map(random_scenario));
}

#[test]
fn after_a_heal_requests_only_work_again_once_they_keep_working() {
    const CUT_AT: u64 = 10;
    /// Requests that were sent before a recovery can take this long to time out.
    const TIMEOUT_SECS: u64 = 6;

    let shapes: [&[&[u64]]; 4] = [&[&[0, 1, 2]], &[&[4, 5]], &[&[0]], &[&[0, 1], &[2, 3]]];
    let cases = shapes.into_iter().flat_map(|shape| [15, 40, 55, 68].map(|length| (shape, length)));
    let mut unheard_count = 0;
    for ((shape, length), seed) in cases.zip(1..) {
        let healed_at = CUT_AT + length;
        let steps = [(CUT_AT, cut_off(shape)), (healed_at, json!({ "heal": {} }))];
        let mut recovered_at = None;
        play(scenario(seed, ingesters(&[]), &steps, healed_at + 80), |moment| {
            let context = format!("{shape:?} for {length} s, at {} s: {}", moment.second, moment.caption());
            if moment.second <= healed_at {
                return;
            }
            let works = request_chips(moment.run, moment.diagram)
                .map(|chip| chip.verdict.service != Availability::Fails);
            assert_eq!(works, moment.status.requests.each_ref().map(|health| !health.level.has_failures()));
            if moment.status.has_recovered() {
                recovered_at.get_or_insert(moment.second);
            } else {
                assert!(recovered_at.is_none(), "{context}");
                assert!(moment.status.unheard.is_some() && context.contains(" heard from "), "{context}");
                unheard_count += 1;
            }
            let is_long_over = recovered_at.is_some_and(|at| moment.second > at + TIMEOUT_SECS);
            assert!(!is_long_over || moment.failed == [false; 2], "{context}");
        });
    }
    assert!(unheard_count > 50, "{unheard_count}");
}

#[test]
fn a_split_stays_in_the_picture_and_the_chart_until_the_sides_have_met() {
    let steps = [(10, cut_off(&[&[0, 1, 2]])), (78, json!({ "heal": {} }))];
    play(scenario(1, ingesters(&[]), &steps, 120), |moment| {
        let agreeing = moment.run.record().series.samples().last().unwrap().agreeing;
        match moment.second {
            ..10 => assert_eq!(agreeing, 6),
            35..78 => assert_eq!(agreeing, 0),
            78.. => assert_eq!(moment.diagram.ring_count() == 2, moment.status.unheard.is_some()),
            _ => {}
        }
    });
}

#[test]
fn only_some_queries_fail_if_one_ingester_is_cut_off() {
    play(scenario(1, ingesters(&[]), &[(5, cut_off(&[&[0]]))], 8), |moment| {
        let expected = if moment.second < 5 { ServiceLevel::Works } else { ServiceLevel::SomeFail };
        assert_eq!(moment.status.of(ClientRequest::Query).level, expected);
    });
}

#[test]
fn a_lost_zone_is_blamed_on_zone_awareness_only_if_that_is_off() {
    for is_zone_aware in [false, true] {
        let mut options = ingesters(&["zone-a", "zone-b", "zone-c"]);
        options["zone_awareness_enabled"] = json!(is_zone_aware);
        play(scenario(1, options, &[(5, json!({ "kill": { "pod": "zone:zone-b" } }))], 80), |moment| {
            let expected = moment.second >= 5 && !is_zone_aware;
            assert_eq!(moment.caption().contains(ZONE_AWARENESS_NOTE), expected, "{}", moment.caption());
        });
    }
}
