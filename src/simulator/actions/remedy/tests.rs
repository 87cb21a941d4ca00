use std::time::Duration;

use super::*;
use crate::base::time::Instant;
use crate::loki::Labels;
use crate::sim::experiment::catalog;
use crate::simulator::Laboratory;
use crate::simulator::tests::{finish, go_to};
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::simulator::view::ring_view::Traced;

/// A run a moment after the last of these commands, each with its second.
fn after(scenario: &str, commands: Vec<(u64, Command)>) -> Laboratory {
    let mut lab = Laboratory::new(catalog::find(scenario).unwrap()).unwrap();
    for (second, command) in commands {
        go_to(&mut lab, Instant::START + Duration::from_secs(second));
        lab.act(vec![command]).unwrap();
        finish(&mut lab);
    }
    lab
}

fn at(scenario: &str, second: u64) -> Laboratory {
    let mut lab = after(scenario, Vec::new());
    go_to(&mut lab, Instant::START + Duration::from_secs(second));
    lab
}

/// What the button says beside the damage.
fn offered(lab: &Laboratory, selected: Option<u32>) -> String {
    let traced = Traced { tenant: "fake".into(), labels: Labels::parse("{app=\"blog\"}").unwrap() };
    let mut picture = ClusterPicture::new(traced);
    picture.observe(lab.simulation(), None, Duration::ZERO);
    let mut adviser = Adviser::default();
    loop {
        let remedy = adviser.advise(&picture, lab.simulation(), lab.current().steps(), selected).cloned();
        if !adviser.is_looking() {
            return words(remedy);
        }
    }
}

fn kill(pod: &str) -> (u64, Command) {
    (60, Command::Kill { pod: pod.into(), dark: false })
}

fn words(remedy: Option<Remedy>) -> String {
    remedy.map(|remedy| remedy.words).unwrap_or_default()
}

fn needed(lab: &Laboratory, steps: &[TimedCommand]) -> String {
    words(Remedy::needed(lab.simulation(), steps))
}

#[test]
fn of_several_missing_ingesters_the_selected_one_has_the_button() {
    let two =
        after("six-ingesters", vec![kill("ingester-4"), (60, Command::Pause { pod: "ingester-1".into() })]);
    assert_eq!(offered(&two, Some(4)), "Start ingester-4");
    assert_eq!(offered(&two, Some(1)), "Resume ingester-1");
    assert_ne!(offered(&two, None), "", "one of them is enough");
    let parts = vec![vec!["ingester-0".into()], vec!["ingester-1".into()]];
    let cut = after("six-ingesters", vec![kill("ingester-4"), (60, Command::Partition { parts })]);
    assert_eq!(offered(&cut, Some(4)), "Heal the network");
}

#[test]
fn what_is_offered_is_what_helps_in_the_run() {
    for (scenario, second, expected) in [
        ("six-ingesters", 60, ""),
        // Its node is lost for good, and so is the second one.
        ("second-ghost", 70, "Forget the entry of ingester-4"),
        ("second-ghost", 210, "Forget the entry of ingester-4"),
        ("sigkill-one-of-three", 70, "Start loki-2"),
        ("sigkill-one-of-three", 250, "Forget the entry of loki-2"),
        ("scale-down-leaves-entries", 100, "Forget the entry of ingester-3"),
        // Forgotten, it is back at once.
        ("clock-ahead", 100, ""),
        ("zone-outage", 100, "Start zone-b"),
        ("zone-outage", 200, "Start ingester-2"),
        ("one-way-cut", 40, "Heal the network"),
        ("consul-outage", 130, "Bring Consul back"),
        ("split-that-stays", 400, "Restart loki-0"),
        // These end by themselves, or not by anything that a button could do.
        ("all-at-once-late-dns", 20, ""),
        ("wal-replay-blackout", 60, ""),
        ("wrong-join-list", 200, ""),
    ] {
        assert_eq!(offered(&at(scenario, second), None), expected, "{scenario} at {second} s");
    }
}

#[test]
fn a_failure_needs_help_if_nothing_planned_and_no_pod_on_its_way_can_end_it() {
    let dead = || vec![kill("ingester-4"), kill("ingester-5")];
    let lab = after("six-ingesters", dead());
    assert_eq!(needed(&lab, lab.current().steps()), "Start ingester-4");
    let start = Command::Start { pod: "ingester-4".into(), rename: None, address: None };
    let later = TimedCommand { at: Span::secs(90), command: start.clone(), note: String::new() };
    assert_eq!(needed(&lab, &[later]), "");
    let comes = after("six-ingesters", [dead(), vec![(130, start)]].concat());
    assert_eq!(needed(&comes, comes.current().steps()), "", "its first heartbeat is on the way");
    // There, Kubernetes restarts what was killed.
    let restarts = after("all-at-once-late-dns", vec![kill("loki-1"), kill("loki-2")]);
    assert_eq!(needed(&restarts, restarts.current().steps()), "");
}
