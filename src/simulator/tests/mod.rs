//! Runs, their branches, and their history.

mod random_walk;
mod requests;

use std::sync::Arc;
use std::time::Duration;

use super::actions::script;
use super::view::inspect;
use super::view::snapshot::{Observer, SnapshotRequest};
use super::{Laboratory, Until, look_at_ring};
use crate::base::time::Instant;
use crate::draw::snapshot::{Phase, ProcessState, Snapshot};
use crate::dskit::memberlist::State;
use crate::dskit::ring::ShownState;
use crate::sim::experiment::catalog;
use crate::sim::{Command, Scenario};

fn healthy() -> Laboratory {
    Laboratory::new(catalog::find("healthy-3").unwrap()).unwrap()
}

fn second(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

/// Finishes pending work at once.
pub(crate) fn finish(lab: &mut Laboratory) {
    while lab.is_busy() {
        lab.frame(Duration::ZERO, || true);
    }
}

/// Goes to an instant at once.
pub(crate) fn go_to(lab: &mut Laboratory, to: Instant) {
    lab.seek(to);
    finish(lab);
}

/// Finishes pending work, one slice in each frame.
fn rest(lab: &mut Laboratory) {
    while lab.is_busy() {
        lab.frame(Duration::from_millis(16), || false);
    }
}

fn go(lab: &mut Laboratory, to: u64) {
    lab.seek(second(to));
    rest(lab);
    assert_eq!(lab.now(), second(to));
}

fn kill(lab: &mut Laboratory, pod: &str) {
    lab.act(vec![Command::Kill { pod: pod.into(), dark: false }]).unwrap();
    rest(lab);
}

fn seen(lab: &Laboratory, observer: Option<u32>) -> Snapshot {
    let mut snapshot = Snapshot::default();
    let wanted = SnapshotRequest { observer, beliefs: true, messages: Duration::from_secs(1) };
    Observer::default().observe(lab.simulation(), wanted, &mut snapshot);
    snapshot
}

#[test]
fn what_is_done_while_time_stands_still_shows_at_once() {
    let mut lab = healthy();
    go(&mut lab, 40);
    lab.act(vec![Command::Pause { pod: "loki-1".into() }]).unwrap();
    rest(&mut lab);
    assert!(lab.simulation().pods[1].paused);
    lab.undo();
    rest(&mut lab);
    assert!(!lab.simulation().pods[1].paused);
    go(&mut lab, 10);
    kill(&mut lab, "loki-2");
    assert!(!lab.simulation().pods[2].is_up());
    assert_eq!(lab.branches().len(), 2, "others have been further: their run stays");
}

#[test]
fn going_back_and_forth_sees_the_same_run_and_takes_nothing_down_twice() {
    let (mut straight, mut about) = (healthy(), healthy());
    go(&mut straight, 90);
    for to in [50, 20, 70, 5, 90, 31, 90] {
        go(&mut about, to);
    }
    for _ in 0..7 {
        about.step();
        about.step_back();
    }
    rest(&mut about);
    assert_eq!(about.now(), straight.now());
    assert_eq!(about.simulation().fingerprint(), straight.simulation().fingerprint());
    let (a, b) = (about.current().record(), straight.current().record());
    assert_eq!(a.history.lanes, b.history.lanes);
    assert_eq!(a.history.milestones, b.history.milestones);
    assert_eq!(a.series.samples(), b.series.samples());
}

#[test]
fn what_later_pods_did_is_known_after_going_back_to_before_they_came() {
    let mut lab = Laboratory::new(catalog::find("scale-3-to-6").unwrap()).unwrap();
    go(&mut lab, 120);
    let lanes = lab.current().record().history.lanes.clone();
    assert_eq!(lanes.len(), 6);
    for to in [0, 5, 120] {
        go(&mut lab, to);
    }
    assert_eq!(lab.current().record().history.lanes, lanes);
}

#[test]
fn a_search_that_finds_nothing_leaves_the_run_where_it_was() {
    let alone =
        r#"{"name": "alone", "until": "5m", "options": {"groups": [{"count": 1}], "replication_factor": 1}}"#;
    let mut lab = Laboratory::new(Scenario::parse(alone).unwrap()).unwrap();
    go(&mut lab, 90);
    go(&mut lab, 80);
    let seen = |lab: &Laboratory| {
        (lab.now(), lab.simulation().fingerprint(), lab.current().record().history.explored)
    };
    let before = seen(&lab);
    lab.run_until(Until::NextMilestone);
    let mut found = None;
    while lab.is_busy() {
        found = lab.frame(Duration::from_millis(16), || true).found;
    }
    let said = found.unwrap().unwrap_err();
    assert!(said.starts_with("Nothing more will happen"), "{said}");
    assert_eq!(seen(&lab), before);

    go(&mut lab, 90);
    lab.run_until(Until::FirstFailedPush);
    lab.frame(Duration::from_millis(16), || false);
    let at = lab.now();
    lab.act(vec![Command::Query { via: "loki-0".into() }]).unwrap();
    rest(&mut lab);
    assert_eq!((lab.current().steps().len(), lab.now()), (1, at), "earlier commands stay");
}

#[test]
fn a_run_that_is_left_goes_on_as_it_was_and_the_other_forgets_what_came() {
    let mut lab = healthy();
    go(&mut lab, 100);
    let end = lab.simulation().fingerprint();
    go(&mut lab, 60);
    kill(&mut lab, "loki-1");
    assert_eq!(lab.current_index(), 1);
    let (left, at) = lab.current().left.clone().unwrap();
    assert_eq!((&*left, at), ("run 1", second(60)));
    let record = lab.current().record();
    assert!(record.history.explored < second(61));
    assert!(record.history.milestones.iter().all(|milestone| milestone.at < second(61)));
    assert_eq!(record.history.lanes[1].at(lab.now()), Phase::Down);

    go(&mut lab, 100);
    assert_ne!(lab.simulation().fingerprint(), end);
    lab.compare(Some(0));
    rest(&mut lab);
    lab.frame(Duration::ZERO, || true);
    let beside = lab.compared().unwrap();
    assert_eq!((beside.now(), beside.simulation().fingerprint()), (second(100), end));
    lab.select(0);
    rest(&mut lab);
    assert_eq!(lab.simulation().fingerprint(), end);
    assert_eq!(lab.compared_index(), Some(1), "the two change places");
    lab.discard(1);
    assert_eq!((lab.branches().len(), lab.compared_index()), (1, None));
}

#[test]
fn another_note_changes_nothing_about_the_run() {
    let mut lab = healthy();
    go(&mut lab, 30);
    kill(&mut lab, "loki-1");
    go(&mut lab, 60);
    go(&mut lab, 40);
    let mut steps = lab.current().steps().to_vec();
    steps[0].note = "the node is drained".into();
    lab.change(steps.clone()).unwrap();
    assert_eq!((lab.branches().len(), lab.now(), lab.current().steps()), (1, second(40), &*steps));
    assert_eq!(lab.current().record().history.explored, second(60));
    steps.clear();
    lab.change(steps).unwrap();
    assert_eq!(lab.branches().len(), 2, "a command makes a difference");
}

#[test]
fn the_end_is_that_of_the_scenario_and_beyond_it_where_the_reader_has_been() {
    let mut lab = healthy();
    let end = lab.current().until().0.as_secs();
    let to_end = |lab: &mut Laboratory| {
        lab.seek_end();
        rest(lab);
        lab.now()
    };
    go(&mut lab, 50);
    assert_eq!(to_end(&mut lab), second(end));
    assert_eq!(to_end(&mut lab), second(end), "there is nothing further");
    go(&mut lab, end + 20);
    go(&mut lab, 50);
    // Also in a run that undo brought back.
    lab.open(catalog::find("six-ingesters").unwrap()).unwrap();
    lab.undo();
    assert_eq!([to_end(&mut lab), to_end(&mut lab)], [second(end), second(end + 20)]);
}

#[test]
fn undoing_goes_back_run_by_run_and_a_deleted_one_comes_back_first() {
    let mut lab = healthy();
    go(&mut lab, 30);
    lab.fork();
    lab.fork();
    assert_eq!(lab.current_index(), 2);
    lab.discard(0);
    for (name, runs) in [("run 3", 3), ("run 2", 2), ("run 1", 1)] {
        lab.undo();
        rest(&mut lab);
        assert_eq!((&*lab.current().name, lab.branches().len()), (name, runs));
    }
    assert!(!lab.can_undo());
}

#[test]
fn a_command_that_is_refused_changes_nothing() {
    let mut lab = healthy();
    go(&mut lab, 30);
    let before = (lab.simulation().fingerprint(), lab.current().steps().len());
    let error = lab.act(vec![Command::Kill { pod: "loki-9".into(), dark: false }]).unwrap_err();
    assert!(error.to_string().contains("loki-9"), "{error}");
    assert_eq!((lab.simulation().fingerprint(), lab.current().steps().len()), before);
    assert_eq!((lab.branches().len(), lab.can_undo()), (1, false));
}

#[test]
fn a_killed_node_is_known_in_truth_at_once_and_to_others_when_they_hear_of_it() {
    let mut lab = healthy();
    go(&mut lab, 60);
    assert_eq!(seen(&lab, None).beliefs.agreement(), (3, 3));
    kill(&mut lab, "loki-1");
    let now = seen(&lab, None);
    assert_eq!(now.nodes[1].process, ProcessState::Down);
    assert_eq!(now.beliefs.truth()[1].member, Some(State::Dead));
    assert_eq!(now.beliefs.row(0).unwrap()[1].member, Some(State::Alive));
    assert!(now.beliefs.row(1).is_none(), "a process that is down has no beliefs");

    lab.run_until(Until::Unhealthy { id: "loki-1".into() });
    rest(&mut lab);
    assert!(lab.now() > second(110) && lab.now() < second(130), "{:?}", lab.now());
    let later = seen(&lab, Some(0));
    assert_eq!(later.beliefs.row(0).unwrap()[1].ring, Some(ShownState::Unhealthy));
    assert_eq!(later.nodes[1].instance, Some(ShownState::Unhealthy));
    assert_eq!(later.nodes[0].instance, Some(ShownState::ACTIVE));
}

#[test]
fn only_what_takes_something_from_a_cluster_is_a_fault_on_the_timeline() {
    let mut lab = healthy();
    go(&mut lab, 40);
    kill(&mut lab, "loki-1");
    lab.act(vec![Command::Start { pod: "loki-1".into(), rename: None, address: None }]).unwrap();
    lab.act(vec![Command::Query { via: "loki-0".into() }]).unwrap();
    go(&mut lab, 50);
    let milestones = &lab.current().record().history.milestones;
    let faults = milestones.iter().filter(|milestone| milestone.is_fault).map(|milestone| &*milestone.text);
    assert_eq!(Vec::from_iter(faults), ["loki-1 was killed"]);
}

#[test]
fn a_death_is_told_once_and_that_of_a_process_that_was_replaced_as_such() {
    let mut lab = healthy();
    go(&mut lab, 40);
    kill(&mut lab, "loki-1");
    go(&mut lab, 41);
    lab.act(vec![Command::Start { pod: "loki-1".into(), rename: None, address: None }]).unwrap();
    go(&mut lab, 90);
    let milestones = &lab.current().record().history.milestones;
    let told = Vec::from_iter(milestones.iter().map(|one| &*one.text).filter(|text| text.contains("dead")));
    assert_eq!(told.len(), 1, "{told:?}");
    assert!(told[0].ends_with("declares the old loki-1 dead"), "{told:?}");
}

#[test]
fn the_next_milestone_is_always_one_of_the_timeline() {
    let mut lab = healthy();
    go(&mut lab, 40);
    kill(&mut lab, "loki-1");
    let mut stops = Vec::new();
    // The second time everything is known already.
    for _ in 0..2 {
        go(&mut lab, 0);
        while lab.now() < second(90) {
            lab.run_until(Until::NextMilestone);
            let mut found = None;
            while lab.is_busy() {
                found = lab.frame(Duration::from_millis(16), || false).found;
            }
            let Some(Ok(found)) = found else { break };
            assert_eq!(found.at, lab.now());
            let milestones = &lab.current().record().history.milestones;
            let is_milestone = milestones.iter().any(|one| one.at == found.at && *one.text == *found.why);
            assert!(is_milestone, "{found:?}");
            stops.push(found.at);
        }
        stops.dedup();
    }
    let (first, again) = stops.split_at(stops.len() / 2);
    assert!(first.len() > 3 && first == again, "{first:?} {again:?}");
}

#[test]
fn an_observer_beyond_a_cut_sees_another_ring_than_the_truth() {
    let mut lab = healthy();
    go(&mut lab, 60);
    let parts = vec![vec!["loki-0".into()], vec!["loki-1".into(), "loki-2".into()]];
    lab.act(vec![Command::Partition { parts }]).unwrap();
    go(&mut lab, 150);
    let alone = seen(&lab, Some(0));
    let ill = |snapshot: &Snapshot| {
        let is_ill = |node: &&crate::draw::snapshot::Node| node.instance == Some(ShownState::Unhealthy);
        snapshot.nodes.iter().filter(is_ill).count()
    };
    assert_eq!((ill(&alone), ill(&seen(&lab, None))), (2, 0));
    assert_eq!(alone.beliefs.agreement().0, 0, "every process misses another one");
}

#[test]
fn heartbeats_leave_the_topology_of_a_ring_alone() {
    let mut lab = healthy();
    go(&mut lab, 60);
    let mut ring = None;
    look_at_ring(lab.simulation(), None, &mut ring);
    let topology = Arc::clone(ring.as_ref().unwrap().topology());
    let stamp = |ring: &Option<crate::dskit::ring::Ring>| ring.as_ref().unwrap().instance(0).timestamp;
    let before = stamp(&ring);
    go(&mut lab, 75);
    look_at_ring(lab.simulation(), None, &mut ring);
    assert!(stamp(&ring) > before);
    assert!(Arc::ptr_eq(&topology, ring.as_ref().unwrap().topology()));
    go(&mut lab, 0);
    look_at_ring(lab.simulation(), None, &mut ring);
    assert!(ring.is_none(), "nothing has been written yet");
}

#[test]
fn messages_on_the_picture_are_those_of_the_last_moments() {
    let mut lab = healthy();
    go(&mut lab, 60);
    let snapshot = seen(&lab, None);
    assert!(!snapshot.messages.is_empty());
    for message in &snapshot.messages {
        assert!(message.sent <= snapshot.now, "{message:?}");
        let end = message.arrives.unwrap_or(message.sent).max(message.sent);
        assert!(end + Duration::from_secs(1) >= snapshot.now, "{message:?}");
    }
}

#[test]
fn a_frame_may_stop_anywhere_and_the_run_is_the_same() {
    let scenario = Scenario { seed: 9, ..catalog::find("second-ghost").unwrap() };
    let mut lab = Laboratory::new(scenario.clone()).unwrap();
    lab.seek(second(150));
    let mut turn = 0;
    while lab.is_busy() {
        turn += 1;
        let mut slices = turn % 4;
        lab.frame(Duration::from_millis(16), || {
            slices -= 1;
            slices > 0
        });
    }
    let mut whole = Laboratory::new(scenario).unwrap();
    whole.seek(second(150));
    whole.frame(Duration::ZERO, || true);
    assert_eq!(lab.simulation().fingerprint(), whole.simulation().fingerprint());
}

/// A run in which every push is as much work as thousands of packets.
fn heavy() -> Laboratory {
    let json = r#"{"name": "heavy", "until": "5m", "options": {"workload": {"pushes_per_second": 10,
        "streams_per_push": 600, "lines_per_stream": 3, "shards": 3}}}"#;
    Laboratory::new(Scenario::parse(json).unwrap()).unwrap()
}

#[test]
fn a_frame_ends_after_so_much_work_however_far_the_way_is_and_the_way_can_be_left() {
    const MOST: u64 = 50_000;

    let mut lab = heavy();
    lab.seek(second(3_600));
    for _ in 0..100 {
        let before = lab.simulation().work();
        assert!(lab.frame(Duration::ZERO, || false).changed);
        assert!(
            lab.simulation().work() - before < MOST,
            "{} at {:?}",
            lab.simulation().work() - before,
            lab.now()
        );
    }
    let (to, done) = lab.seeks().unwrap();
    assert_eq!(to, second(3_600));
    assert!(done < 10, "{done}");
    lab.stop();
    assert!(!lab.is_busy() && lab.seeks().is_none() && lab.now() > second(1));
}

#[test]
fn a_step_back_that_takes_long_is_brought_there_by_frames() {
    let mut lab = heavy();
    go(&mut lab, 29);
    let steps = lab.simulation().steps();
    lab.step_back();
    assert!(lab.is_busy(), "from the beginning it is a long way");
    lab.step_back();
    rest(&mut lab);
    assert_eq!(lab.simulation().steps(), steps - 2);
}

/// Changes a run at its end, and one that has been further, then undoes the change.
#[track_caller]
fn is_undone(what: &str, act: impl Fn(&mut Laboratory)) {
    for further in [40, 45] {
        let mut lab = healthy();
        go(&mut lab, further);
        go(&mut lab, 40);
        let seen = |lab: &Laboratory| {
            let steps = lab.current().steps().to_vec();
            (
                lab.now(),
                lab.simulation().fingerprint(),
                lab.current().scenario().name,
                steps,
                lab.branches().len(),
            )
        };
        let before = seen(&lab);
        act(&mut lab);
        rest(&mut lab);
        assert!(lab.can_undo(), "{what}");
        lab.undo();
        rest(&mut lab);
        assert!(seen(&lab) == before, "{what} is still there after {further} s");
    }
}

#[test]
fn whatever_is_done_can_be_undone() {
    let mut lab = healthy();
    go(&mut lab, 40);
    for (what, command) in script::templates(lab.simulation()) {
        is_undone(what, |lab| lab.act(vec![command.clone()]).unwrap());
    }
    is_undone("a branch", Laboratory::fork);
    is_undone("another seed", |lab| {
        let scenario = Scenario { seed: 9, ..lab.current().scenario() };
        lab.restart(scenario).unwrap();
    });
    is_undone("another scenario", |lab| lab.open(catalog::find("six-ingesters").unwrap()).unwrap());
}

#[test]
fn a_run_that_was_deleted_comes_back() {
    let mut lab = healthy();
    go(&mut lab, 30);
    kill(&mut lab, "loki-1");
    lab.fork();
    let end = lab.branches()[0].scenario();
    lab.discard(0);
    lab.undo();
    assert!(lab.branches().iter().any(|branch| &*branch.name == "run 1" && branch.scenario() == end));
}

#[test]
fn two_runs_part_at_the_first_command_that_one_of_them_lacks() {
    let mut lab = healthy();
    go(&mut lab, 60);
    go(&mut lab, 40);
    kill(&mut lab, "loki-1");
    assert_eq!(lab.parts_at(), None, "nothing is compared");
    lab.compare(Some(0));
    let parts_at = lab.parts_at().unwrap();
    assert!(parts_at >= second(40) && parts_at < second(41), "{parts_at:?}");
    lab.compare(None);
    let scenario = Scenario { seed: 9, ..lab.current().scenario() };
    lab.restart(scenario).unwrap();
    lab.compare(Some(0));
    assert_eq!(lab.parts_at(), Some(Instant::START), "another seed is another run from the start");
}

#[test]
fn a_run_that_begins_settled_has_a_past_but_no_news() {
    let lab = Laboratory::new(catalog::find("one-heartbeat-100").unwrap()).unwrap();
    let record = lab.current().record();
    assert_eq!(record.history.lanes.len(), 100);
    assert!(record.history.lanes.iter().all(|lane| lane.at(Instant::START) == Phase::Active));
    assert!(record.history.milestones.is_empty() && record.log.is_empty());
    let facts = inspect::node(lab.simulation(), 7, None);
    let text = format!("{facts:?}");
    assert!(text.contains("runs for 10m") && text.contains("before the run"), "{text}");
}
