//! Tests of runs, their branches and their history.

mod random_walk;
mod requests;
mod toolbar;
pub(crate) mod verdicts;
mod version_2;
mod views_agree;
pub(crate) mod walks;

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::snapshot::{Phase, ProcessState, Snapshot};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Command, Scenario};

use super::actions::script;
use super::view::inspect;
use super::view::snapshot::{SnapshotBuilder, SnapshotRequest};
use super::{Simulator, StopCondition};
use crate::view::snapshot::observe_ring;

fn healthy_simulator() -> Simulator {
    Simulator::new(catalog::find("healthy-3").unwrap()).unwrap()
}

fn at_second(second: u64) -> Instant {
    Instant::START + Duration::from_secs(second)
}

/// Finishes pending work without a limit per frame.
pub(crate) fn finish_pending_work(simulator: &mut Simulator) {
    while simulator.is_busy() {
        simulator.advance_frame(Duration::ZERO, || true);
    }
}

/// Seeks to an instant and runs frames until the seek is complete.
pub(crate) fn go_to(simulator: &mut Simulator, to: Instant) {
    simulator.seek(to);
    finish_pending_work(simulator);
}

/// Finishes pending work, one slice per frame.
fn finish_in_slices(simulator: &mut Simulator) {
    while simulator.is_busy() {
        simulator.advance_frame(Duration::from_millis(16), || false);
    }
}

fn go_to_second(simulator: &mut Simulator, seconds: u64) {
    simulator.seek(at_second(seconds));
    finish_in_slices(simulator);
    assert_eq!(simulator.now(), at_second(seconds));
}

fn kill(simulator: &mut Simulator, pod: &str) {
    simulator.apply_commands(vec![Command::Kill { pod: pod.into(), dark: false }]).unwrap();
    finish_in_slices(simulator);
}

fn snapshot_of(simulator: &Simulator, observer: Option<u32>) -> Snapshot {
    let mut snapshot = Snapshot::default();
    let request = SnapshotRequest { observer, beliefs: true, messages: Duration::from_secs(1) };
    SnapshotBuilder::default().update(simulator.simulation(), request, &mut snapshot);
    snapshot
}

#[test]
fn commands_take_effect_immediately_while_paused() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    simulator.apply_commands(vec![Command::Pause { pod: "loki-1".into() }]).unwrap();
    finish_in_slices(&mut simulator);
    assert!(simulator.simulation().pods[1].paused);
    simulator.undo();
    finish_in_slices(&mut simulator);
    assert!(!simulator.simulation().pods[1].paused);
    go_to_second(&mut simulator, 10);
    kill(&mut simulator, "loki-2");
    assert!(!simulator.simulation().pods[2].is_up());
    assert_eq!(simulator.branches().len(), 2, "others have been further: their run stays");
}

#[test]
fn seeking_back_and_forth_gives_the_same_run_and_records_nothing_twice() {
    let (mut forward_only, mut back_and_forth) = (healthy_simulator(), healthy_simulator());
    go_to_second(&mut forward_only, 90);
    for to in [50, 20, 70, 5, 90, 31, 90] {
        go_to_second(&mut back_and_forth, to);
    }
    for _ in 0..7 {
        back_and_forth.step();
        back_and_forth.step_back();
    }
    finish_in_slices(&mut back_and_forth);
    assert_eq!(back_and_forth.now(), forward_only.now());
    assert_eq!(back_and_forth.simulation().fingerprint(), forward_only.simulation().fingerprint());
    let (a, b) = (back_and_forth.current().record(), forward_only.current().record());
    assert_eq!(a.history.lanes, b.history.lanes);
    assert_eq!(a.history.milestones, b.history.milestones);
    assert_eq!(a.series.samples(), b.series.samples());
}

#[test]
fn rewinding_keeps_the_lanes_of_pods_created_later() {
    let mut simulator = Simulator::new(catalog::find("scale-3-to-6").unwrap()).unwrap();
    go_to_second(&mut simulator, 120);
    let lanes = simulator.current().record().history.lanes.clone();
    assert_eq!(lanes.len(), 6);
    for to in [0, 5, 120] {
        go_to_second(&mut simulator, to);
    }
    assert_eq!(simulator.current().record().history.lanes, lanes);
}

#[test]
fn a_search_that_finds_nothing_leaves_the_run_where_it_was() {
    let json =
        r#"{"name": "alone", "until": "5m", "options": {"groups": [{"count": 1}], "replication_factor": 1}}"#;
    let mut simulator = Simulator::new(Scenario::parse(json).unwrap()).unwrap();
    go_to_second(&mut simulator, 90);
    go_to_second(&mut simulator, 80);
    let run_state = |simulator: &Simulator| {
        (simulator.now(), simulator.simulation().fingerprint(), simulator.current().record().history.explored)
    };
    let before = run_state(&simulator);
    simulator.run_until(StopCondition::NextMilestone);
    let mut search_result = None;
    while simulator.is_busy() {
        search_result = simulator.advance_frame(Duration::from_millis(16), || true).found;
    }
    let message = search_result.unwrap().unwrap_err();
    assert!(message.starts_with("Nothing more will happen"), "{message}");
    assert_eq!(run_state(&simulator), before);

    go_to_second(&mut simulator, 90);
    simulator.run_until(StopCondition::FirstFailedPush);
    simulator.advance_frame(Duration::from_millis(16), || false);
    let at = simulator.now();
    simulator.apply_commands(vec![Command::Query { via: "loki-0".into() }]).unwrap();
    finish_in_slices(&mut simulator);
    assert_eq!((simulator.current().steps().len(), simulator.now()), (1, at), "earlier commands stay");
}

#[test]
fn branching_keeps_the_old_run_and_truncates_the_new_one() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 100);
    let final_fingerprint = simulator.simulation().fingerprint();
    go_to_second(&mut simulator, 60);
    kill(&mut simulator, "loki-1");
    assert_eq!(simulator.current_index(), 1);
    let (parent, at) = simulator.current().left.clone().unwrap();
    assert_eq!((&*parent, at), ("run 1", at_second(60)));
    let record = simulator.current().record();
    assert!(record.history.explored < at_second(61));
    assert!(record.history.milestones.iter().all(|milestone| milestone.at < at_second(61)));
    assert_eq!(record.history.lanes[1].phase_at(simulator.now()), Phase::Down);

    go_to_second(&mut simulator, 100);
    assert_ne!(simulator.simulation().fingerprint(), final_fingerprint);
    simulator.compare(Some(0));
    finish_in_slices(&mut simulator);
    let compared = simulator.compared().unwrap();
    assert_eq!((compared.now(), compared.simulation().fingerprint()), (at_second(100), final_fingerprint));
    simulator.select(0);
    finish_in_slices(&mut simulator);
    assert_eq!(simulator.simulation().fingerprint(), final_fingerprint);
    assert_eq!(simulator.compared_index(), Some(1), "the two change places");
    simulator.delete_branch(1);
    assert_eq!((simulator.branches().len(), simulator.compared_index()), (1, None));
}

#[test]
fn compared_runs_show_the_same_time_however_short_the_frames_are() {
    /// Runs one frame of four slices, and then more until the page would paint. Returns both runs' times.
    fn next_paint(simulator: &mut Simulator) -> [Instant; 2] {
        loop {
            let mut slices = 0..3;
            simulator.advance_frame(Duration::from_millis(16), || slices.next().is_some());
            if !simulator.is_busy() {
                return [simulator.now(), simulator.compared().unwrap().now()];
            }
        }
    }

    let mut simulator = healthy_simulator();
    simulator.fork();
    simulator.compare(Some(0));
    for second in [90, 20, 100] {
        simulator.seek(at_second(second));
        assert_eq!(next_paint(&mut simulator), [at_second(second); 2]);
    }
    simulator.set_manual_speed(super::Speed::FASTEST);
    simulator.toggle_playing();
    for _ in 0..5 {
        let before = simulator.now();
        let [current, compared] = next_paint(&mut simulator);
        assert!(current == compared && current > before, "{current:?} and {compared:?}");
    }
}

#[test]
fn editing_a_note_does_not_create_a_branch() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 30);
    kill(&mut simulator, "loki-1");
    go_to_second(&mut simulator, 60);
    go_to_second(&mut simulator, 40);
    let mut steps = simulator.current().steps().to_vec();
    steps[0].note = "the node is drained".into();
    simulator.replace_steps(steps.clone()).unwrap();
    assert_eq!(
        (simulator.branches().len(), simulator.now(), simulator.current().steps()),
        (1, at_second(40), &*steps)
    );
    assert_eq!(simulator.current().record().history.explored, at_second(60));
    steps.clear();
    simulator.replace_steps(steps).unwrap();
    assert_eq!(simulator.branches().len(), 2, "a command makes a difference");
}

#[test]
fn seek_end_goes_to_the_scenario_end_then_to_the_furthest_visited_time() {
    let mut simulator = healthy_simulator();
    let end = simulator.current().duration().0.as_secs();
    let seek_to_end = |simulator: &mut Simulator| {
        simulator.seek_end();
        finish_in_slices(simulator);
        simulator.now()
    };
    go_to_second(&mut simulator, 50);
    assert_eq!(seek_to_end(&mut simulator), at_second(end));
    assert_eq!(seek_to_end(&mut simulator), at_second(end), "there is nothing further");
    go_to_second(&mut simulator, end + 20);
    go_to_second(&mut simulator, 50);
    // This also holds for a run that undo has restored.
    simulator.open(catalog::find("six-ingesters").unwrap()).unwrap();
    simulator.undo();
    assert_eq!(
        [seek_to_end(&mut simulator), seek_to_end(&mut simulator)],
        [at_second(end), at_second(end + 20)]
    );
}

#[test]
fn undo_restores_a_deleted_branch_and_then_reverts_each_fork() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 30);
    simulator.fork();
    simulator.fork();
    assert_eq!(simulator.current_index(), 2);
    simulator.delete_branch(0);
    for (name, run_count) in [("run 3", 3), ("run 2", 2), ("run 1", 1)] {
        simulator.undo();
        finish_in_slices(&mut simulator);
        assert_eq!((&*simulator.current().name, simulator.branches().len()), (name, run_count));
    }
    assert!(!simulator.can_undo());
}

#[test]
fn a_rejected_command_changes_nothing() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 30);
    let before = (simulator.simulation().fingerprint(), simulator.current().steps().len());
    let error =
        simulator.apply_commands(vec![Command::Kill { pod: "loki-9".into(), dark: false }]).unwrap_err();
    assert!(error.to_string().contains("loki-9"), "{error}");
    assert_eq!((simulator.simulation().fingerprint(), simulator.current().steps().len()), before);
    assert_eq!((simulator.branches().len(), simulator.can_undo()), (1, false));
}

#[test]
fn a_kill_shows_in_the_true_state_at_once_and_to_observers_later() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 60);
    assert_eq!(snapshot_of(&simulator, None).beliefs.agreement_counts(), (3, 3));
    kill(&mut simulator, "loki-1");
    let after_kill = snapshot_of(&simulator, None);
    assert_eq!(after_kill.nodes[1].process, ProcessState::Down);
    assert_eq!(after_kill.beliefs.true_states()[1].member, Some(MemberState::Dead));
    assert_eq!(after_kill.beliefs.row(0).unwrap()[1].member, Some(MemberState::Alive));
    assert!(after_kill.beliefs.row(1).is_none(), "a process that is down has no beliefs");

    simulator.run_until(StopCondition::Unhealthy { id: "loki-1".into() });
    finish_in_slices(&mut simulator);
    assert!(simulator.now() > at_second(110) && simulator.now() < at_second(130), "{:?}", simulator.now());
    let later = snapshot_of(&simulator, Some(0));
    assert_eq!(later.beliefs.row(0).unwrap()[1].ring, Some(DisplayedState::Unhealthy));
    assert_eq!(later.nodes[1].instance, Some(DisplayedState::Unhealthy));
    assert_eq!(later.nodes[0].instance, Some(DisplayedState::ACTIVE));
}

#[test]
fn ingesters_whose_ring_is_in_consul_turn_active_and_then_unhealthy_in_their_lanes() {
    let mut simulator = Simulator::new(catalog::find("consul-outage").unwrap()).unwrap();
    go_to_second(&mut simulator, 130);
    let lanes = &simulator.current().record().history.lanes;
    let phases: Vec<_> =
        lanes.iter().map(|lane| [50, 130].map(|second| lane.phase_at(at_second(second)))).collect();
    assert_eq!(phases, [[Phase::Active, Phase::Unhealthy]; 3]);
}

#[test]
fn each_of_several_commands_at_one_instant_gets_its_own_milestone() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    let pause = |pod: &str| Command::Pause { pod: pod.into() };
    simulator.apply_commands(vec![pause("loki-2"), Command::Heal {}, pause("loki-0")]).unwrap();
    finish_in_slices(&mut simulator);
    let milestones = simulator.current().record().history.milestones.iter();
    let texts: Vec<_> = milestones
        .filter(|milestone| milestone.at > at_second(40))
        .map(|milestone| &*milestone.text)
        .collect();
    assert_eq!(
        texts,
        ["loki-2 was paused", "the network was healed", "loki-0 was paused", "pushes and queries fail"]
    );
}

#[test]
fn only_harmful_commands_are_faults_on_the_timeline() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    kill(&mut simulator, "loki-1");
    simulator
        .apply_commands(vec![Command::Start { pod: "loki-1".into(), rename: None, address: None }])
        .unwrap();
    simulator.apply_commands(vec![Command::Query { via: "loki-0".into() }]).unwrap();
    go_to_second(&mut simulator, 50);
    let milestones = &simulator.current().record().history.milestones;
    let faults = milestones.iter().filter(|milestone| milestone.is_fault).map(|milestone| &*milestone.text);
    assert_eq!(faults.into_iter().collect::<Vec<_>>(), ["loki-1 was killed"]);
}

#[test]
fn a_replaced_process_is_declared_dead_once_as_the_old_one() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    kill(&mut simulator, "loki-1");
    go_to_second(&mut simulator, 41);
    simulator
        .apply_commands(vec![Command::Start { pod: "loki-1".into(), rename: None, address: None }])
        .unwrap();
    go_to_second(&mut simulator, 90);
    let milestones = &simulator.current().record().history.milestones;
    let deaths: Vec<_> =
        milestones.iter().map(|milestone| &*milestone.text).filter(|text| text.contains("dead")).collect();
    assert_eq!(deaths.len(), 1, "{deaths:?}");
    assert!(deaths[0].ends_with("declares the old loki-1 dead"), "{deaths:?}");
}

#[test]
fn next_milestone_always_stops_at_a_recorded_milestone() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    kill(&mut simulator, "loki-1");
    let mut stops = Vec::new();
    // The second pass goes through history that is already recorded.
    for _ in 0..2 {
        go_to_second(&mut simulator, 0);
        while simulator.now() < at_second(90) {
            simulator.run_until(StopCondition::NextMilestone);
            let mut search_result = None;
            while simulator.is_busy() {
                search_result = simulator.advance_frame(Duration::from_millis(16), || false).found;
            }
            let Some(Ok(hit)) = search_result else { break };
            assert_eq!(hit.at, simulator.now());
            let milestones = &simulator.current().record().history.milestones;
            let is_milestone =
                milestones.iter().any(|milestone| milestone.at == hit.at && *milestone.text == *hit.why);
            assert!(is_milestone, "{hit:?}");
            stops.push(hit.at);
        }
        stops.dedup();
    }
    let (first_pass, second_pass) = stops.split_at(stops.len() / 2);
    assert!(first_pass.len() > 3 && first_pass == second_pass, "{first_pass:?} {second_pass:?}");
}

#[test]
fn a_partitioned_observer_sees_a_ring_that_differs_from_the_true_one() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 60);
    let parts = vec![vec!["loki-0".into()], vec!["loki-1".into(), "loki-2".into()]];
    simulator.apply_commands(vec![Command::Partition { parts }]).unwrap();
    go_to_second(&mut simulator, 150);
    let isolated_view = snapshot_of(&simulator, Some(0));
    let count_unhealthy = |snapshot: &Snapshot| {
        let is_unhealthy =
            |node: &&ringside_draw::snapshot::Node| node.instance == Some(DisplayedState::Unhealthy);
        snapshot.nodes.iter().filter(is_unhealthy).count()
    };
    assert_eq!((count_unhealthy(&isolated_view), count_unhealthy(&snapshot_of(&simulator, None))), (2, 0));
    assert_eq!(isolated_view.beliefs.agreement_counts().0, 0, "every process misses another one");
}

#[test]
fn heartbeats_do_not_rebuild_the_ring_topology() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 60);
    let mut ring = None;
    observe_ring(simulator.simulation(), None, &mut ring);
    let topology = Arc::clone(ring.as_ref().unwrap().topology());
    let first_timestamp =
        |ring: &Option<ringside_engine::dskit::ring::Ring>| ring.as_ref().unwrap().instance(0).timestamp;
    let before = first_timestamp(&ring);
    go_to_second(&mut simulator, 75);
    observe_ring(simulator.simulation(), None, &mut ring);
    assert!(first_timestamp(&ring) > before);
    assert!(Arc::ptr_eq(&topology, ring.as_ref().unwrap().topology()));
    go_to_second(&mut simulator, 0);
    observe_ring(simulator.simulation(), None, &mut ring);
    assert!(ring.is_none(), "nothing has been written yet");
}

#[test]
fn a_snapshot_has_only_recent_messages() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 60);
    let snapshot = snapshot_of(&simulator, None);
    assert!(!snapshot.messages.is_empty());
    for message in &snapshot.messages {
        assert!(message.sent <= snapshot.now, "{message:?}");
        let end = message.arrives.unwrap_or(message.sent).max(message.sent);
        assert!(end + Duration::from_secs(1) >= snapshot.now, "{message:?}");
    }
}

#[test]
fn the_run_does_not_depend_on_frame_boundaries() {
    let scenario = Scenario { seed: 9, ..catalog::find("second-ghost").unwrap() };
    let mut simulator = Simulator::new(scenario.clone()).unwrap();
    simulator.seek(at_second(150));
    let mut frame_count = 0;
    while simulator.is_busy() {
        frame_count += 1;
        let mut remaining_slices = frame_count % 4;
        simulator.advance_frame(Duration::from_millis(16), || {
            remaining_slices -= 1;
            remaining_slices > 0
        });
    }
    let mut uninterrupted = Simulator::new(scenario).unwrap();
    uninterrupted.seek(at_second(150));
    uninterrupted.advance_frame(Duration::ZERO, || true);
    assert_eq!(simulator.simulation().fingerprint(), uninterrupted.simulation().fingerprint());
}

/// A simulator with a heavy workload, in which every push costs as much work as thousands of packets.
fn heavy_simulator() -> Simulator {
    let json = r#"{"name": "heavy", "until": "5m", "options": {"workload": {"pushes_per_second": 10,
        "streams_per_push": 600, "lines_per_stream": 3, "shards": 3}}}"#;
    Simulator::new(Scenario::parse(json).unwrap()).unwrap()
}

#[test]
fn a_long_seek_does_bounded_work_per_frame_and_can_be_cancelled() {
    const MAX_WORK_PER_FRAME: u64 = 50_000;

    let mut simulator = heavy_simulator();
    simulator.seek(at_second(3_600));
    for _ in 0..100 {
        let before = simulator.simulation().total_work();
        assert!(simulator.advance_frame(Duration::ZERO, || false).changed);
        assert!(
            simulator.simulation().total_work() - before < MAX_WORK_PER_FRAME,
            "{} at {:?}",
            simulator.simulation().total_work() - before,
            simulator.now()
        );
    }
    let (target, progress) = simulator.seek_progress().unwrap();
    assert_eq!(target, at_second(3_600));
    assert!(progress < 10, "{progress}");
    simulator.stop();
    assert!(!simulator.is_busy() && simulator.seek_progress().is_none() && simulator.now() > at_second(1));
}

#[test]
fn a_slow_step_back_is_spread_over_frames() {
    let mut simulator = heavy_simulator();
    go_to_second(&mut simulator, 29);
    let events_before = simulator.simulation().event_count();
    simulator.step_back();
    assert!(simulator.is_busy(), "from the beginning it is a long way");
    simulator.step_back();
    finish_in_slices(&mut simulator);
    assert_eq!(simulator.simulation().event_count(), events_before - 2);
}

/// Checks that undo reverts `action`, both at the end of a run and in a run that was rewound.
#[track_caller]
fn assert_undoable(label: &str, action: impl Fn(&mut Simulator)) {
    for visited_secs in [40, 45] {
        let mut simulator = healthy_simulator();
        go_to_second(&mut simulator, visited_secs);
        go_to_second(&mut simulator, 40);
        let run_state = |simulator: &Simulator| {
            let steps = simulator.current().steps().to_vec();
            (
                simulator.now(),
                simulator.simulation().fingerprint(),
                simulator.current().scenario().name,
                steps,
                simulator.branches().len(),
            )
        };
        let before = run_state(&simulator);
        action(&mut simulator);
        finish_in_slices(&mut simulator);
        assert!(simulator.can_undo(), "{label}");
        simulator.undo();
        finish_in_slices(&mut simulator);
        assert!(run_state(&simulator) == before, "{label} is still there after {visited_secs} s");
    }
}

#[test]
fn every_action_can_be_undone() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 40);
    for (label, command) in script::templates(simulator.simulation()) {
        assert_undoable(label, |simulator| simulator.apply_commands(vec![command.clone()]).unwrap());
    }
    assert_undoable("a branch", Simulator::fork);
    assert_undoable("another seed", |simulator| {
        let scenario = Scenario { seed: 9, ..simulator.current().scenario() };
        simulator.restart(scenario).unwrap();
    });
    assert_undoable("another scenario", |simulator| {
        simulator.open(catalog::find("six-ingesters").unwrap()).unwrap()
    });
}

#[test]
fn undo_restores_a_deleted_branch() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 30);
    kill(&mut simulator, "loki-1");
    simulator.fork();
    let deleted_scenario = simulator.branches()[0].scenario();
    simulator.delete_branch(0);
    simulator.undo();
    assert!(
        simulator
            .branches()
            .iter()
            .any(|branch| &*branch.name == "run 1" && branch.scenario() == deleted_scenario)
    );
}

#[test]
fn two_runs_diverge_at_the_first_command_that_one_of_them_lacks() {
    let mut simulator = healthy_simulator();
    go_to_second(&mut simulator, 60);
    go_to_second(&mut simulator, 40);
    kill(&mut simulator, "loki-1");
    assert_eq!(simulator.diverges_at(), None, "nothing is compared");
    simulator.compare(Some(0));
    let diverges_at = simulator.diverges_at().unwrap();
    assert!(diverges_at >= at_second(40) && diverges_at < at_second(41), "{diverges_at:?}");
    simulator.compare(None);
    let scenario = Scenario { seed: 9, ..simulator.current().scenario() };
    simulator.restart(scenario).unwrap();
    simulator.compare(Some(0));
    assert_eq!(simulator.diverges_at(), Some(Instant::START), "another seed is another run from the start");
}

#[test]
fn a_settled_run_starts_with_uptime_but_no_milestones_or_log() {
    let simulator = Simulator::new(catalog::find("one-heartbeat-100").unwrap()).unwrap();
    let record = simulator.current().record();
    assert_eq!(record.history.lanes.len(), 100);
    assert!(record.history.lanes.iter().all(|lane| lane.phase_at(Instant::START) == Phase::Active));
    assert!(record.history.milestones.is_empty() && record.log.is_empty());
    let sections = inspect::inspect_node(simulator.simulation(), 7, None);
    let text = format!("{sections:?}");
    assert!(text.contains("runs for 10m") && text.contains("before the run"), "{text}");
}
