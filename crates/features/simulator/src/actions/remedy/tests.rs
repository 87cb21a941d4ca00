//! Tests for which remedy is offered in which scenario.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::catalog;

use super::*;
use crate::Simulator;
use crate::tests::{finish_pending_work, go_to};
use crate::view::cluster_picture::ClusterDiagram;
use crate::view::ring_view::StreamSelection;

/// Runs a scenario until just after the last of the commands. Each command comes with its time in seconds.
fn run_commands(scenario: &str, commands: Vec<(u64, Command)>) -> Simulator {
    let mut simulator = Simulator::new(catalog::find(scenario).unwrap()).unwrap();
    for (second, command) in commands {
        go_to(&mut simulator, Instant::START + Duration::from_secs(second));
        simulator.apply_commands(vec![command]).unwrap();
        finish_pending_work(&mut simulator);
    }
    simulator
}

fn run_until(scenario: &str, second: u64) -> Simulator {
    let mut simulator = run_commands(scenario, Vec::new());
    go_to(&mut simulator, Instant::START + Duration::from_secs(second));
    simulator
}

/// The label of the remedy that the adviser settles on; empty if there is none.
fn offered_label(simulator: &Simulator, selected_pod: Option<u32>) -> String {
    let stream = StreamSelection { tenant: "fake".into(), labels: Labels::parse("{app=\"blog\"}").unwrap() };
    let mut diagram = ClusterDiagram::new(stream);
    diagram.update(simulator.simulation(), None, Duration::ZERO);
    let mut adviser = Adviser::default();
    loop {
        let remedy = adviser
            .advise(&diagram, simulator.simulation(), simulator.current().steps(), selected_pod)
            .cloned();
        if !adviser.is_searching() {
            return label_or_empty(remedy);
        }
    }
}

fn kill_at_60s(pod: &str) -> (u64, Command) {
    (60, Command::Kill { pod: pod.into(), dark: false })
}

fn label_or_empty(remedy: Option<Remedy>) -> String {
    remedy.map(|remedy| remedy.words).unwrap_or_default()
}

fn required_remedy_label(simulator: &Simulator, steps: &[TimedCommand]) -> String {
    label_or_empty(Remedy::for_permanent_failure(simulator.simulation(), steps))
}

#[test]
fn the_remedy_for_the_selected_ingester_takes_precedence() {
    let two_missing = run_commands(
        "six-ingesters",
        vec![kill_at_60s("ingester-4"), (60, Command::Pause { pod: "ingester-1".into() })],
    );
    assert_eq!(offered_label(&two_missing, Some(4)), "Start ingester-4");
    assert_eq!(offered_label(&two_missing, Some(1)), "Resume ingester-1");
    assert_ne!(offered_label(&two_missing, None), "", "one of them is enough");
    let partitions = vec![vec!["ingester-0".into()], vec!["ingester-1".into()]];
    let partitioned = run_commands(
        "six-ingesters",
        vec![kill_at_60s("ingester-4"), (60, Command::Partition { parts: partitions })],
    );
    assert_eq!(offered_label(&partitioned, Some(4)), "Heal the network");
}

#[test]
fn the_adviser_offers_a_remedy_that_ends_the_failure() {
    for (scenario, second, expected) in [
        ("six-ingesters", 60, ""),
        // The ingester's node is lost for good, as is a second node later.
        ("second-ghost", 70, "Forget ingester-4"),
        ("second-ghost", 210, "Forget ingester-4"),
        ("sigkill-one-of-three", 70, "Start loki-2"),
        ("sigkill-one-of-three", 250, "Forget loki-2"),
        ("scale-down-leaves-entries", 100, "Forget ingester-3"),
        // A forgotten entry would come back immediately.
        ("clock-ahead", 100, ""),
        ("zone-outage", 100, "Start zone-b"),
        ("zone-outage", 200, "Start ingester-2"),
        ("one-way-cut", 40, "Heal the network"),
        ("consul-outage", 130, "Bring Consul back"),
        ("split-that-stays", 400, "Restart loki-0"),
        // These either recover by themselves or can't be fixed by any remedy.
        ("all-at-once-late-dns", 20, ""),
        ("wal-replay-blackout", 60, ""),
        ("wrong-join-list", 200, ""),
    ] {
        assert_eq!(offered_label(&run_until(scenario, second), None), expected, "{scenario} at {second} s");
    }
}

#[test]
fn a_remedy_is_needed_only_if_the_failure_cannot_recover_by_itself() {
    let kill_two = || vec![kill_at_60s("ingester-4"), kill_at_60s("ingester-5")];
    let simulator = run_commands("six-ingesters", kill_two());
    assert_eq!(required_remedy_label(&simulator, simulator.current().steps()), "Start ingester-4");
    let start = Command::Start { pod: "ingester-4".into(), rename: None, address: None };
    let scheduled_start =
        TimedCommand { at: GoDuration::secs(90), command: start.clone(), note: String::new() };
    assert_eq!(required_remedy_label(&simulator, &[scheduled_start]), "");
    let recovering = run_commands("six-ingesters", [kill_two(), vec![(130, start)]].concat());
    assert_eq!(
        required_remedy_label(&recovering, recovering.current().steps()),
        "",
        "its first heartbeat is on the way"
    );
    // In this scenario, Kubernetes restarts killed pods.
    let auto_restarting =
        run_commands("all-at-once-late-dns", vec![kill_at_60s("loki-1"), kill_at_60s("loki-2")]);
    assert_eq!(required_remedy_label(&auto_restarting, auto_restarting.current().steps()), "");
}
