//! Tests for the narration, including a snapshot over all built-in scenarios.

mod agreement;
mod containers;
mod lines;
mod truth;
mod unseen_faults;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use ringside_engine::loki::Labels;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;
use ringside_testing::snapshots::assert_snapshots;

use super::*;
use crate::Simulator;
use crate::actions::suggestions::Stage;
use crate::tests::{finish_pending_work, go_to};
use crate::view::ring_view::StreamSelection;

fn instant_at_secs(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

fn open_scenario(scenario: &str) -> Simulator {
    Simulator::new(catalog::find(scenario).unwrap()).unwrap()
}

fn seek_secs(simulator: &mut Simulator, seconds: u64) {
    go_to(simulator, instant_at_secs(seconds));
}

/// Applies commands, each given as its time in seconds and its JSON.
fn apply_at(simulator: &mut Simulator, commands: &[(u64, &str)]) {
    for (at, command) in commands {
        seek_secs(simulator, *at);
        simulator.apply_commands(vec![Command::parse(command).unwrap()]).unwrap();
        finish_pending_work(simulator);
    }
}

fn diagram_of(simulator: &Simulator) -> ClusterDiagram {
    let labels = Labels::parse("{app=\"blog\"}").unwrap();
    let mut diagram = ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels });
    diagram.update(simulator.simulation(), None, Duration::ZERO);
    diagram
}

fn narration(simulator: &Simulator) -> String {
    narration_with(simulator, &diagram_of(simulator))
}

/// The narration with ordinary spaces.
fn narration_with(simulator: &Simulator, diagram: &ClusterDiagram) -> String {
    narrate(simulator.current(), diagram, "Kill one.").replace('\u{a0}', " ")
}

const KILL_4: &str = r#"{"kill": {"pod": "ingester-4"}}"#;
const KILL_5: &str = r#"{"kill": {"pod": "ingester-5"}}"#;
const START_4: &str = r#"{"start": {"pod": "ingester-4"}}"#;

#[test]
fn a_loss_is_narrated_with_its_ring_state_and_consequences() {
    let mut simulator = open_scenario("six-ingesters");
    seek_secs(&mut simulator, 60);
    assert_eq!(narration(&simulator), "6 ingesters, simulated on this page. Kill one.");
    apply_at(&mut simulator, &[(60, KILL_4)]);
    seek_secs(&mut simulator, 72);
    let text = narration(&simulator);
    let rest =
        text.strip_prefix("ingester-4 was killed 12 s ago. The ring still shows it as ACTIVE for another ");
    let (remaining, rest) = rest.and_then(|rest| rest.split_once(" s. ")).unwrap_or_else(|| panic!("{text}"));
    assert!(rest.starts_with("Nothing fails yet, but one more loss breaks "), "{text}");
    let remaining = remaining.parse::<u64>().unwrap();
    seek_secs(&mut simulator, 72 + remaining - 1);
    assert!(narration(&simulator).contains("still shows it as ACTIVE"), "{}", narration(&simulator));
    seek_secs(&mut simulator, 72 + remaining + 2);
    assert!(narration(&simulator).contains("The ring marks it as UNHEALTHY."), "{}", narration(&simulator));
}

#[test]
fn a_loss_has_a_headline_without_a_clock_and_durations_that_do_not_break() {
    let mut simulator = open_scenario("six-ingesters");
    apply_at(&mut simulator, &[(60, KILL_4)]);
    for (second, headline) in [
        (80, "ingester-4 is gone, but the ring doesn’t know yet."),
        (130, "ingester-4 is gone, and the ring knows."),
    ] {
        seek_secs(&mut simulator, second);
        let text = caption(simulator.current(), &diagram_of(&simulator), "");
        let (lead, body) = text.split_lead().unwrap();
        assert_eq!(lead, headline);
        assert!(body.starts_with(&format!("It was killed {}\u{a0}s ago. ", second - 60)), "{body}");
    }
}

#[test]
fn an_ingester_that_replays_its_wal_is_not_described_as_stopping() {
    let mut simulator = open_scenario("six-ingesters");
    let replay = r#"{"wal_replay": {"pod": "ingester-4", "takes": "40s"}}"#;
    apply_at(&mut simulator, &[(60, replay), (61, KILL_4), (70, START_4)]);
    seek_secs(&mut simulator, 80);
    let text = narration(&simulator);
    let expected = "ingester-4 is starting. It won’t respond until it has replayed its write-ahead log";
    assert!(text.starts_with(expected), "{text}");
}

#[test]
fn a_recovery_is_narrated_with_its_cause() {
    let mut simulator = open_scenario("six-ingesters");
    apply_at(&mut simulator, &[(60, KILL_4), (65, KILL_5), (140, START_4)]);
    seek_secs(&mut simulator, 138);
    assert!(narration(&simulator).contains("Queries and some pushes fail."), "{}", narration(&simulator));
    // ingester-4 was started again at 140 s.
    seek_secs(&mut simulator, 150);
    let text = narration(&simulator);
    assert!(text.starts_with("Pushes and queries work again. They recovered "), "{text}");
    let expected_ending = " after ingester-4 started. ingester-5 is still down, so one more loss breaks ";
    assert!(text.contains(expected_ending), "{text}");
    // Returning to the same instant gives the same text.
    seek_secs(&mut simulator, 30);
    seek_secs(&mut simulator, 150);
    assert_eq!(narration(&simulator), text);
}

#[test]
fn the_next_event_is_announced() {
    let mut simulator = open_scenario("second-ghost");
    seek_secs(&mut simulator, 55);
    assert_eq!(
        narration(&simulator),
        "6 ingesters are running. Nothing fails. In 5 s, ingester-4 is killed."
    );
}

/// Named faults to narrate in `six-ingesters`, in addition to the built-in scenarios.
const EXTRA_INCIDENTS: &[(&str, &[(u64, &str)])] = &[
    (
        "a split that heals",
        &[
            (
                60,
                r#"{"partition": {"parts": [["ingester-0", "ingester-1", "ingester-2"], ["ingester-3", "ingester-4", "ingester-5"]]}}"#,
            ),
            (150, r#"{"heal": {}}"#),
        ],
    ),
    (
        "three ingesters cut off",
        &[(60, r#"{"partition": {"parts": [["ingester-0"], ["ingester-1"], ["ingester-2"]]}}"#)],
    ),
    (
        "a pause and a kill",
        &[
            (60, r#"{"pause": {"pod": "ingester-1"}}"#),
            (70, KILL_4),
            (150, r#"{"resume": {"pod": "ingester-1"}}"#),
        ],
    ),
    (
        "all killed and started",
        &[
            (60, KILL_4),
            (61, KILL_5),
            (65, r#"{"kill": {"pod": "group:ingester"}}"#),
            (150, r#"{"start": {"pod": "group:ingester"}}"#),
        ],
    ),
    ("a cut link", &[(60, r#"{"cut": {"from": "ingester-0", "to": "ingester-1"}}"#)]),
    ("a blocked port", &[(60, r#"{"block_port": {"pod": "ingester-0"}}"#)]),
    ("scaled down", &[(60, r#"{"scale": {"group": "ingester", "count": 4}}"#)]),
    (
        "a clock ahead and a kill",
        &[
            (60, r#"{"clock": {"pod": "ingester-0", "step_ms": 600000}}"#),
            (75, r#"{"kill": {"pod": "ingester-0"}}"#),
        ],
    ),
];

#[test]
fn narration_matches_its_snapshots() {
    /// Three lines of the story column.
    const MAX_HEADLINE_CHARS: usize = 70;

    let (mut cases, mut malformed) = (Vec::new(), Vec::new());
    let built_in = catalog::names().map(|name| (name.to_owned(), name, &[][..]));
    let extra = EXTRA_INCIDENTS
        .iter()
        .map(|(name, commands)| (format!("six-ingesters with {name}"), "six-ingesters", *commands));
    for (name, scenario, commands) in built_in.chain(extra) {
        let mut simulator = open_scenario(scenario);
        apply_at(&mut simulator, commands);
        let (mut snapshot, mut seen_patterns) = (String::new(), BTreeSet::new());
        let last_second =
            commands.last().map_or(simulator.current().duration().0.as_secs(), |(at, _)| at + 90);
        let first_second = commands.first().map_or(0, |(at, _)| *at);
        // Sample around each event, and every 15 seconds.
        let events = main_events(simulator.current().steps()).map(|(at, _)| at.nanos() / 1_000_000_000);
        let near_events = events.flat_map(|at| [at.saturating_sub(5), at, at + 2, at + 5]);
        let sample_seconds: BTreeSet<_> =
            (first_second..=last_second).step_by(15).chain(near_events).collect();
        for seconds in sample_seconds.range(first_second..=last_second).copied() {
            seek_secs(&mut simulator, seconds);
            let diagram = diagram_of(&simulator);
            let text = narration_with(&simulator, &diagram);
            let caption = caption(simulator.current(), &diagram, "Kill one.");
            let headline =
                caption.split_lead().map_or_else(|| caption.to_string(), |(lead, _)| lead.to_owned());
            if headline.chars().count() > MAX_HEADLINE_CHARS {
                malformed.push(format!("{name}: the headline {headline}"));
            }
            let pattern = text.replace(|character: char| character.is_ascii_digit(), "");
            if seen_patterns.insert(pattern) {
                let _ = writeln!(snapshot, "{} {text}", instant_at_secs(seconds).format_stopwatch(0));
            }
            let is_well_formed = text.ends_with('.') && !text.contains("  ") && !text.contains("..");
            if !is_well_formed || text.len() > 330 {
                malformed.push(format!("{name}: {text}"));
            }
        }
        cases.push((name, snapshot));
    }
    assert_snapshots("simulator/narration", cases);
    assert!(malformed.is_empty(), "{malformed:#?}");
}

#[test]
fn a_drained_pod_is_not_taken_for_a_newcomer_and_leaves_the_diagram_once_it_is_removed() {
    let json = r#"{"ringside": 2, "name": "drain", "until": "3m",
        "options": {"settled": true, "groups": [{"name": "ingester", "count": 6, "target": "ingester"}]},
        "steps": [{"at": "5s", "do": {"shutdown": {"pod": "ingester-5"}}},
                  {"at": "2m", "do": {"scale": {"group": "ingester", "count": 4}}}]}"#;
    let mut simulator = Simulator::new(Scenario::parse(json).unwrap()).unwrap();

    seek_secs(&mut simulator, 90);
    assert!(narration(&simulator).contains("ingester-5 is out of the ring"), "{}", narration(&simulator));

    // ingester-4 stays, because it left its lines unflushed.
    seek_secs(&mut simulator, 170);
    assert_eq!(&*diagram_of(&simulator).view().ingesters.last().unwrap().name, "ingester-4");
}

#[test]
fn the_story_column_says_what_is_true_now_while_a_cluster_starts_and_after_it_recovers() {
    for (scenario, seconds, expected) in [
        ("fast-join-unresolvable-name", 5, "The cluster is starting."),
        ("fast-join-unresolvable-name", 65, "Pushes and queries fail."),
        ("full-disk", 170, "Pushes and queries work again."),
        ("two-of-three-killed", 10, "Everything works so far."),
        ("two-of-three-killed", 25, "Everything works so far. In 5"),
    ] {
        let mut simulator = open_scenario(scenario);
        seek_secs(&mut simulator, seconds);
        let text =
            column::tell(simulator.current(), &diagram_of(&simulator), Stage::Scenario, "").to_string();
        assert!(text.starts_with(expected), "{scenario} at {seconds} s: {text}");
    }
}
