//! Feeds live mode from the engine, through a gateway that picks a pod at random for each request.

use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{self, Scenario};
use ringside_finding::FindingKind;
use ringside_testing::sweep;
use serde_json::{Value, json};

use crate::case::assessment::Assessment;
use crate::rings::tests::recorded::page::{Page, blamed, headline};

const WATCH_FROM_SECS: u64 = 120;
const FAULT_SECS: u64 = 180;
const POLL_SECS: usize = 5;

struct Mode {
    /// The target and the size of each group. The first has the ingesters.
    groups: &'static [(&'static str, usize)],
    /// The group to which the chart's gateway sends `/ring`.
    entrance: &'static str,
}

const MODES: [Mode; 3] = [
    Mode { groups: &[("all", 3)], entrance: "all" },
    Mode { groups: &[("write", 3), ("read", 2), ("backend", 1)], entrance: "write" },
    Mode { groups: &[("ingester", 3), ("distributor", 2), ("querier", 2)], entrance: "distributor" },
];

/// Returns what the page shows until two heartbeat timeouts after the `faults`.
fn watch(mode: &Mode, seed: u64, faults: &[Value]) -> Vec<Assessment> {
    let (period, timeout) = [(5, 60), (15, 60), (30, 120)][seed as usize % 3];
    let groups =
        mode.groups.iter().map(|(target, count)| json!({"name": target, "target": target, "count": count}));
    let steps = faults.iter().map(|fault| json!({"at": format!("{FAULT_SECS}s"), "do": fault}));
    let scenario = json!({
        "name": "gateway", "seed": seed, "until": "10m", "steps": steps.collect::<Vec<_>>(),
        "options": {
            "groups": groups.collect::<Vec<_>>(),
            "lifecycler": {"heartbeat_period": format!("{period}s"), "heartbeat_timeout": format!("{timeout}s")},
            "deployment": {"restart_backoff": "1h"},
        },
    });
    let mut simulation = Scenario::from_value(&scenario).unwrap().start().unwrap();
    let pods = (0..).zip(&simulation.pods).filter(|(_, pod)| pod.name.starts_with(mode.entrance));
    let pods: Vec<u32> = pods.map(|(index, _)| index).collect();

    let mut prng = Prng::stream(seed, "gateway", 0);
    let mut page = Page::default();
    let mut shown = Vec::new();
    let mut first_at = None;
    for second in (WATCH_FROM_SECS..=FAULT_SECS + 2 * timeout).step_by(POLL_SECS) {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        let [ring, members] = ["/ring", "/memberlist"]
            .map(|path| sim::http_get(&mut simulation, pods[prng.index(pods.len())], path));
        let first_at = *first_at.get_or_insert_with(|| ring::parse(&ring.body).unwrap().now.unwrap());
        let at = first_at.add_nanos((second - WATCH_FROM_SECS) as i64 * 1_000_000_000);

        let poll = match ring.status {
            200 => json!({"ring": ring.body, "memberlist": members.body}),
            _ => json!({"error": "502 Bad Gateway"}),
        };
        page.record("http://gateway", &poll, at);
        shown.push(page.show(at));
    }
    shown
}

fn runs() -> impl Iterator<Item = (&'static Mode, u64)> {
    MODES.iter().flat_map(|mode| (0..sweep::size(6, 30)).map(move |seed| (mode, seed)))
}

fn transcript(mode: &Mode, seed: u64, shown: &[Assessment]) -> String {
    let mut lines: Vec<_> = shown.iter().map(headline).collect();
    lines.dedup();
    format!("{}, seed {seed}:\n{}\n", mode.entrance, lines.join("\n"))
}

fn expect_only_victim(fault: impl Fn(&str, Vec<String>) -> Value) {
    let mut failures = String::new();
    for (mode, seed) in runs() {
        let pods =
            mode.groups.iter().flat_map(|(name, count)| (0..*count).map(move |it| format!("{name}-{it}")));
        let mut others: Vec<_> = pods.collect();
        let victim = others.remove(Prng::stream(seed, "victim", 0).index(mode.groups[0].1));

        let shown = watch(mode, seed, &[fault(&victim, others.clone())]);

        let is_named = shown.last().unwrap().diagnosis.findings[0].about == [victim];
        if !is_named || shown.iter().flat_map(blamed).any(|name| others.iter().any(|other| other == name)) {
            failures += &transcript(mode, seed, &shown);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn a_cluster_without_a_fault_raises_no_alarm() {
    for (mode, seed) in runs() {
        let shown = watch(mode, seed, &[]);

        assert!(shown.iter().all(|it| it.are_steps_optional), "{}", transcript(mode, seed, &shown));
    }
}

#[test]
fn a_dead_ingester_is_named_and_no_other_pod_is_blamed() {
    expect_only_victim(|victim, _| json!({"kill": {"pod": victim}}));
}

#[test]
fn an_ingester_that_is_cut_off_is_named_and_no_other_pod_is_blamed() {
    expect_only_victim(|victim, others| json!({"partition": {"parts": [[victim], others]}}));
}

#[test]
fn a_distributor_that_is_cut_off_gets_no_ingester_blamed() {
    let mode = &MODES[2];
    let others = ["ingester-0", "ingester-1", "ingester-2", "distributor-0", "querier-0", "querier-1"];
    for seed in 0..3 {
        let shown = watch(mode, seed, &[json!({"partition": {"parts": [["distributor-1"], others]}})]);

        let is_split = shown.last().unwrap().has_headline_from(FindingKind::Split);
        assert!(
            is_split && shown.iter().all(|it| blamed(it).is_empty()),
            "{}",
            transcript(mode, seed, &shown)
        );
    }
}
