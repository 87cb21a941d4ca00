use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{MetricState, Scenario};
use serde_json::{Value, json};

use super::dashboard::{Dashboard, Line};
use super::panel::{Panel, Quantity};
use crate::health::status::ClientRequest;
use crate::narration::events::list_events;
use crate::run::branch::Branch;
use crate::run::scrapes::{MAX_SCRAPES, Scrape};

const ACTIVE: Quantity = Quantity::RingMembers(MetricState::Active);
const UNHEALTHY: Quantity = Quantity::RingMembers(MetricState::Unhealthy);
const QUERIES: Quantity = Quantity::Failures(ClientRequest::Query);

fn at(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

fn play(spec: Scenario, seconds: u64) -> Branch {
    let mut run = Branch::new("run", spec).unwrap();
    run.record_metrics(Scrape::take);
    run.advance(at(seconds), || true);
    run
}

fn cluster(pod_count: u32, steps: &[(&str, Value)]) -> Scenario {
    let steps: Vec<_> = steps.iter().map(|(at, command)| json!({ "at": at, "do": command })).collect();
    let options = json!({
        "groups": [{ "name": "loki", "count": pod_count }], "settled": true, "deployment": { "restart_backoff": "0s" },
        "workload": { "pushes_per_second": 5, "queries_per_second": 2 },
    });

    Scenario::parse(&json!({ "name": "test", "until": "5m", "options": options, "steps": steps }).to_string())
        .unwrap()
}

fn on(command: &str, pod: &str) -> Value {
    json!({ command: { "pod": pod } })
}

fn dashboard(run: &Branch) -> Dashboard {
    Dashboard::new(run, None, &list_events(run.record(), run.simulation()))
}

fn line(dashboard: &Dashboard, quantity: Quantity) -> &Line {
    let mut lines = dashboard.panels.iter().flat_map(|(_, plots)| plots).flat_map(|plot| &plot.lines);
    lines.find(|line| line.quantity == quantity).unwrap()
}

/// Each label, with the second at which it first applies.
fn changes(dashboard: &Dashboard, quantity: Quantity) -> String {
    let mut points = line(dashboard, quantity).points.clone();
    points.dedup_by_key(|(_, value)| *value);
    let describe = |(at, value): (Instant, Option<_>)| {
        format!("{} {}", at.format_stopwatch(0), value.map_or("gap".to_owned(), |it| quantity.label(it).0))
    };

    points.into_iter().map(describe).collect::<Vec<_>>().join(", ")
}

fn value(dashboard: &Dashboard, quantity: Quantity, second: u64) -> f64 {
    line(dashboard, quantity).point_at(at(second)).unwrap().1[1]
}

#[test]
fn after_two_kills_requests_fail_first_then_gossip_notices_and_the_ring_last() {
    let shown =
        dashboard(&play(cluster(6, &[("1m", on("kill", "loki-3")), ("1m", on("kill", "loki-4"))]), 180));

    assert_eq!(changes(&shown, Quantity::GossipMembers), "0:00 6, 1:30 4");
    assert_eq!(changes(&shown, ACTIVE), "0:00 6, 2:00 4 to 5, 2:05 4");
    assert_eq!(changes(&shown, UNHEALTHY), "0:00 0, 2:00 1 to 2, 2:05 2");
    assert_eq!([60, 120, 125].map(|second| value(&shown, Quantity::HeartbeatAge, second)), [6.0, 61.0, 5.0]);
    assert_eq!([60, 90, 180].map(|second| value(&shown, QUERIES, second)), [0.0, 1.0, 2.0]);
    assert_eq!(shown.describe_blind_spans(), "Requests fail, yet all entries are ACTIVE: from 1:00 to 2:00.");
    assert_eq!(shown.actions.iter().map(|action| action.label).collect::<Vec<_>>(), ["killed"]);
    assert_eq!(
        shown.describe(Panel::GossipMembers, at(180)),
        "Pods that gossip knows at 3:00. 4 pods (lowest 4 pods at 1:30, highest 6 pods at 0:00)."
    );
}

#[test]
fn failures_that_begin_with_leaving_entries_are_no_blind_span() {
    let steps = ["loki-1", "loki-2"].map(|pod| ("61s", on("terminate", pod)));
    let mut scenario = cluster(3, &steps);
    scenario.options.lifecycler.final_sleep = ringside_engine::sim::GoDuration::secs(25);
    let shown = dashboard(&play(scenario, 80));

    assert!(value(&shown, ACTIVE, 80) < 2.0);
    assert!(shown.blind_spans.is_empty(), "{}", shown.describe_blind_spans());
}

#[test]
fn pods_disagree_in_an_uneven_split_but_not_in_an_even_one() {
    for (side, active) in [(&["loki-4", "loki-5"][..], "2 to 4"), (&["loki-3", "loki-4", "loki-5"], "3")] {
        let rest: Vec<_> = (0..6 - side.len()).map(|index| format!("loki-{index}")).collect();
        let shown =
            dashboard(&play(cluster(6, &[("1m", json!({ "partition": { "parts": [rest, side] } }))]), 150));

        assert_eq!(ACTIVE.label(line(&shown, ACTIVE).point_at(at(150)).unwrap().1).0, active);
    }
}

#[test]
fn without_consul_the_counts_freeze_and_only_the_age_shows_it() {
    let shown = dashboard(&play(catalog::find("consul-outage").unwrap(), 200));

    assert_eq!(value(&shown, UNHEALTHY, 200), 0.0);
    assert_eq!(value(&shown, Quantity::HeartbeatAge, 200), 145.0);
    assert_eq!(shown.plots(Panel::GossipMembers), []);
}

#[test]
fn there_is_a_gap_while_no_pod_runs() {
    let shown = dashboard(&play(cluster(3, &[("12s", on("kill", "group:loki"))]), 30));

    assert_eq!(changes(&shown, ACTIVE), "0:00 3, 0:15 gap");
    assert_eq!(changes(&shown, QUERIES), "0:00 0, 0:15 gap");
}

#[test]
fn neither_a_restart_nor_a_pause_counts_a_failure_twice() {
    let outage = [
        ("10s", on("kill", "loki-3")),
        ("10s", on("kill", "loki-4")),
        ("30s", on("start", "loki-3")),
        ("30s", on("start", "loki-4")),
    ];
    let quiet = ("100s", json!({ "workload": { "pushes_per_second": 0, "queries_per_second": 0 } }));
    let later = [
        ("131s", on("pause", "loki-0")),
        ("141s", on("resume", "loki-0")),
        ("151s", on("kill", "loki-1")),
        ("152s", on("start", "loki-1")),
    ];
    let run = play(cluster(6, &[&outage[..], &[quiet], &later].concat()), 200);
    let [before, after] = [130, 200].map(|second| run.record().scrapes.at(at(second)).unwrap().failures);

    assert!(before[1] > 0);
    assert_eq!(after, before);
}

#[test]
fn a_fork_has_the_metrics_of_its_parent_and_scraping_changes_no_run() {
    let spec = cluster(6, &[("10s", on("kill", "loki-3")), ("10s", on("kill", "loki-4"))]);
    let mut parent = play(spec.clone(), 60);
    let mut unscraped = Branch::new("run", spec).unwrap();
    unscraped.advance(at(60), || true);
    assert_eq!(parent.simulation().fingerprint(), unscraped.simulation().fingerprint());

    parent.rewind(at(32));
    parent.advance(at(32), || true);
    let mut fork = parent.fork("fork");
    fork.advance(at(60), || true);
    assert_eq!(fork.record().scrapes.all(), parent.record().scrapes.all());
}

#[test]
fn a_long_run_keeps_a_bounded_number_of_scrapes() {
    let quiet = ("0s", json!({ "workload": { "pushes_per_second": 0, "queries_per_second": 0 } }));
    let run = play(cluster(1, &[quiet]), 3 * 3_600);
    let scrapes = &run.record().scrapes;

    assert!((MAX_SCRAPES / 2..=MAX_SCRAPES).contains(&scrapes.all().len()));
    assert_eq!(scrapes.interval(), Duration::from_secs(20));
    assert_eq!(scrapes.all().last().unwrap().at, at(3 * 3_600));
}

/// The recording is of three real processes, of which two were killed. It ends with that, and has a scrape every 15 s.
#[test]
fn after_two_kills_the_ring_members_take_the_values_of_a_real_loki_in_its_order() {
    let recording: Value =
        serde_json::from_str(include_str!("../../../../../tests/fixtures/metrics/hanging-queries.json"))
            .unwrap();
    let shown =
        dashboard(&play(cluster(3, &[("10s", on("kill", "loki-1")), ("20s", on("kill", "loki-2"))]), 120));

    for (state, quantity) in [("ACTIVE", ACTIVE), ("Unhealthy", UNHEALTHY)] {
        let series = format!(r#"loki_ring_members{{name="ingester",state="{state}"}}"#);
        let recorded = recording["targets"][0]["series"][series].as_str().unwrap().split(' ');
        let mut real: Vec<f64> = recorded.skip(43).map(|value| value.parse().unwrap()).collect();
        let mut simulated: Vec<_> =
            line(&shown, quantity).points.iter().map(|point| point.1.unwrap()[0]).collect();
        real.dedup();
        simulated.dedup();

        assert_eq!((simulated.len(), simulated), (3, real), "{state}");
    }
}
