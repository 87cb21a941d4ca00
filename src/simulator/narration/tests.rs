use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::*;
use crate::base::kept::assert_kept;
use crate::loki::Labels;
use crate::sim::experiment::catalog;
use crate::simulator::Laboratory;
use crate::simulator::tests::{finish, go_to};
use crate::simulator::view::ring_view::Traced;

fn second(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

fn open(scenario: &str) -> Laboratory {
    Laboratory::new(catalog::find(scenario).unwrap()).unwrap()
}

fn go(lab: &mut Laboratory, to: u64) {
    go_to(lab, second(to));
}

/// Does things at their seconds, each as JSON.
fn act(lab: &mut Laboratory, commands: &[(u64, &str)]) {
    for (at, command) in commands {
        go(lab, *at);
        lab.act(vec![Command::parse(command).unwrap()]).unwrap();
        finish(lab);
    }
}

fn told(lab: &Laboratory) -> String {
    let labels = Labels::parse("{app=\"blog\"}").unwrap();
    let mut picture = ClusterPicture::new(Traced { tenant: "fake".into(), labels });
    picture.observe(lab.simulation(), None, Duration::ZERO);
    narrate(lab.current(), &picture, "Kill one.")
}

const KILL_4: &str = r#"{"kill": {"pod": "ingester-4"}}"#;
const KILL_5: &str = r#"{"kill": {"pod": "ingester-5"}}"#;
const START_4: &str = r#"{"start": {"pod": "ingester-4"}}"#;

#[test]
fn a_loss_is_told_with_what_the_ring_makes_of_it_and_what_it_means() {
    let mut lab = open("six-ingesters");
    go(&mut lab, 60);
    assert_eq!(told(&lab), "6 ingesters, simulated on this page. Kill one.");
    act(&mut lab, &[(60, KILL_4)]);
    go(&mut lab, 72);
    let says = told(&lab);
    let rest =
        says.strip_prefix("ingester-4 was killed 12 s ago. The ring still shows it as ACTIVE for another ");
    let (left, rest) = rest.and_then(|rest| rest.split_once(" s. ")).unwrap_or_else(|| panic!("{says}"));
    assert!(rest.starts_with("Nothing fails yet, but one more loss breaks "), "{says}");
    let left = left.parse::<u64>().unwrap();
    go(&mut lab, 72 + left - 1);
    assert!(told(&lab).contains("still shows it as ACTIVE"), "{}", told(&lab));
    go(&mut lab, 72 + left + 2);
    assert!(told(&lab).contains("The ring marks it as UNHEALTHY."), "{}", told(&lab));
}

#[test]
fn an_ingester_that_reads_its_log_is_not_said_to_shut_down() {
    let mut lab = open("six-ingesters");
    let replay = r#"{"wal_replay": {"pod": "ingester-4", "takes": "40s"}}"#;
    act(&mut lab, &[(60, replay), (61, KILL_4), (70, START_4)]);
    go(&mut lab, 80);
    let says = told(&lab);
    let starts = "ingester-4 is starting and won\u{2019}t respond until it has replayed its write-ahead log";
    assert!(says.starts_with(starts), "{says}");
}

#[test]
fn the_return_of_service_is_told_with_what_brought_it() {
    let mut lab = open("six-ingesters");
    act(&mut lab, &[(60, KILL_4), (65, KILL_5), (140, START_4)]);
    go(&mut lab, 138);
    assert!(told(&lab).contains("Queries and some pushes fail."), "{}", told(&lab));
    // The other run, in which it was started.
    go(&mut lab, 150);
    let says = told(&lab);
    assert!(says.starts_with("Pushes and queries work again, "), "{says}");
    let rest = " after ingester-4 started. ingester-5 is still down, so one more loss breaks ";
    assert!(says.contains(rest), "{says}");
    // Whoever comes back to this moment reads the same.
    go(&mut lab, 30);
    go(&mut lab, 150);
    assert_eq!(told(&lab), says);
}

#[test]
fn the_next_event_is_announced() {
    let mut lab = open("second-ghost");
    go(&mut lab, 55);
    assert_eq!(told(&lab), "6 ingesters are running. Nothing fails. In 5 s, ingester-4 is killed.");
}

/// What else happens to clusters, beside the built-in scenarios.
const NIGHTS: &[(&str, &[(u64, &str)])] = &[
    (
        "six-ingesters",
        &[
            (
                60,
                r#"{"partition": {"parts": [["ingester-0", "ingester-1", "ingester-2"], ["ingester-3", "ingester-4", "ingester-5"]]}}"#,
            ),
            (150, r#"{"heal": {}}"#),
        ],
    ),
    (
        "six-ingesters",
        &[(60, r#"{"partition": {"parts": [["ingester-0"], ["ingester-1"], ["ingester-2"]]}}"#)],
    ),
    (
        "six-ingesters",
        &[
            (60, r#"{"pause": {"pod": "ingester-1"}}"#),
            (70, KILL_4),
            (150, r#"{"resume": {"pod": "ingester-1"}}"#),
        ],
    ),
    (
        "six-ingesters",
        &[
            (60, KILL_4),
            (61, KILL_5),
            (65, r#"{"kill": {"pod": "group:ingester"}}"#),
            (150, r#"{"start": {"pod": "group:ingester"}}"#),
        ],
    ),
    ("six-ingesters", &[(60, r#"{"cut": {"from": "ingester-0", "to": "ingester-1"}}"#)]),
    ("six-ingesters", &[(60, r#"{"block_port": {"pod": "ingester-0"}}"#)]),
    ("six-ingesters", &[(60, r#"{"scale": {"group": "ingester", "count": 4}}"#)]),
    (
        "six-ingesters",
        &[
            (60, r#"{"clock": {"pod": "ingester-0", "step_ms": 600000}}"#),
            (75, r#"{"kill": {"pod": "ingester-0"}}"#),
        ],
    ),
];

#[test]
fn of_simulated_runs_the_same_is_said_as_before() {
    let mut said = String::new();
    let mut known = BTreeSet::new();
    let mut faults = Vec::new();
    let stories = catalog::names().map(|name| (name, &[][..])).chain(NIGHTS.iter().copied());
    for (name, commands) in stories {
        let mut lab = open(name);
        act(&mut lab, commands);
        let _ = writeln!(said, "\n{name}{}", if commands.is_empty() { "" } else { ", and more" });
        let last = commands.last().map_or(lab.current().until().0.as_secs(), |(at, _)| at + 90);
        let first = commands.first().map_or(0, |(at, _)| *at);
        // Around each event, and now and then.
        let events = events(lab.current().steps()).map(|(at, _)| at.nanos() / 1_000_000_000);
        let around = events.flat_map(|at| [at.saturating_sub(5), at, at + 2, at + 5]);
        let instants = BTreeSet::from_iter((first..=last).step_by(15).chain(around));
        for at in instants.range(first..=last).copied() {
            go(&mut lab, at);
            let says = told(&lab);
            let pattern = says.replace(|letter: char| letter.is_ascii_digit(), "");
            if known.insert(pattern) {
                let _ = writeln!(said, "{} {says}", second(at).on_watch(0));
            }
            let is_well = says.ends_with('.') && !says.contains("  ") && !says.contains("..");
            if !is_well || says.len() > 330 {
                faults.push(format!("{name}: {says}"));
            }
        }
    }
    assert_kept(&said, "said/simulator", "RINGSIDE_WRITE_SAID", "same_is_said");
    assert!(faults.is_empty(), "{faults:#?}");
}
