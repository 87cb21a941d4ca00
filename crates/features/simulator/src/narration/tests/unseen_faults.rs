//! Faults that leave the ring healthy must not make Simulate say that all is well.

use ringside_draw::Interaction;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault};

use super::*;
use crate::narration::chips::request_chips;

/// The scenario, 30 seconds after these faults began.
fn with_faults(scenario: &str, faults: Vec<Command>) -> Simulator {
    let mut simulator = open_scenario(scenario);
    seek_secs(&mut simulator, 60);
    simulator.apply_commands(faults).unwrap();
    finish_pending_work(&mut simulator);
    seek_secs(&mut simulator, 90);
    simulator
}

fn object_store(fails: ObjectStoreFault) -> Command {
    Command::ObjectStore { fails }
}

fn ring_labels(simulator: &Simulator) -> String {
    let mut scene = Scene::default();
    diagram_of(simulator).paint(&Interaction::default(), Size { width: 900.0, height: 600.0 }, &mut scene);
    scene.labels().map(|(_, text)| text).collect::<Vec<_>>().join(" ")
}

#[test]
fn the_story_says_what_a_failing_object_store_breaks_also_beside_another_fault() {
    for (fault, harm) in
        [(ObjectStoreFault::Everything, "read older logs"), (ObjectStoreFault::Writes, "can’t flush")]
    {
        let kill = Command::parse(KILL_4).unwrap();
        for faults in [vec![object_store(fault)], vec![object_store(fault), kill]] {
            let simulator = with_faults("six-ingesters", faults);
            let diagram = diagram_of(&simulator);
            for text in [
                narration(&simulator),
                caption(simulator.current(), &diagram, "").to_string(),
                describe_remaining_faults(simulator.current(), &diagram),
            ] {
                assert!(text.contains(harm) && !text.contains("Nothing fails"), "{text}");
            }
        }
    }
}

#[test]
fn queries_get_a_warning_while_they_cannot_read_the_object_store() {
    for (fault, expected) in [
        (ObjectStoreFault::Everything, Availability::NoSpare),
        (ObjectStoreFault::Writes, Availability::Works),
    ] {
        let simulator = with_faults("six-ingesters", vec![object_store(fault)]);
        let chips = request_chips(simulator.current(), &diagram_of(&simulator));
        assert_eq!(chips.map(|chip| chip.verdict.service), [Availability::Works, expected]);
    }
}

#[test]
fn the_ring_counts_no_copy_on_an_ingester_that_is_too_slow_or_has_a_full_disk() {
    let slow = || Command::Slow { pod: "write-1".into(), delay: GoDuration::secs(8) };
    let full = || Command::Disk { pod: "write-2".into(), full: true };
    for (faults, expected) in [
        (vec![slow(), full()], "Pushes fail for every stream"),
        (vec![slow()], "Only 2 copies of every stream"),
        (vec![full()], "Only 2 copies of every stream"),
    ] {
        let labels = ring_labels(&with_faults("simple-scalable", faults));
        assert!(labels.contains(expected), "{labels}");
    }
}

#[test]
fn the_ring_promises_no_copies_while_pushes_fail_for_a_reason_that_it_cannot_draw() {
    let cut = |to: &str| {
        let command = format!(r#"{{"cut": {{"from": "write-0", "to": "{to}"}}}}"#);
        Command::parse(&command).unwrap()
    };
    let simulator = with_faults("simple-scalable", vec![cut("write-1"), cut("write-2")]);
    assert!(diagram_of(&simulator).service_status().of(ClientRequest::Push).level.has_failures());
    let labels = ring_labels(&simulator);
    assert!(!labels.contains("of every stream"), "{labels}");
}
