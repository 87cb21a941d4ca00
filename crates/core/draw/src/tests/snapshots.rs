//! Snapshot tests of the cluster diagrams. The scenes are stored as text, so that a diff shows every change.

use std::time::Duration;

use super::fixtures::{add_faults, add_messages, at_millis, healthy_cluster, kill, startup_history};
use super::scene_text::assert_scene_snapshot;
use crate::beliefs::BeliefMatrix;
use crate::geometry::{Point, Size};
use crate::interaction::{BeliefCell, Hover, Interaction};
use crate::scene::Scene;
use crate::snapshot::{History, Snapshot};
use crate::timeline::{INGESTER, RunOverview, TimeWindow, TimelineDiagram};

const SIZE: Size = Size { width: 480.0, height: 400.0 };

fn beliefs_scene(snapshot: &Snapshot, interaction: &Interaction) -> Scene {
    let mut scene = Scene::default();
    BeliefMatrix::new().paint(snapshot, interaction, SIZE, &mut scene);
    scene
}

fn unfolded_timeline(pod_count: usize) -> TimelineDiagram {
    let mut timeline = TimelineDiagram::new();
    timeline.set_overview(RunOverview { kinds: vec![Some(INGESTER); pod_count], ..RunOverview::default() });
    timeline.shows_pods = true;
    timeline
}

fn timeline_scene(history: &History, snapshot: &Snapshot, window: TimeWindow) -> Scene {
    let mut scene = Scene::default();
    unfolded_timeline(snapshot.nodes.len()).paint(
        history,
        snapshot,
        window,
        &Interaction::default(),
        SIZE,
        &mut scene,
    );
    scene
}

/// A cluster of three nodes, one of which has just died.
fn three_node_cluster() -> Snapshot {
    let mut snapshot = healthy_cluster(3, 1);
    add_messages(&mut snapshot, 12);
    kill(&mut snapshot, 1);
    snapshot
}

/// Thirty nodes in three zones with a variety of faults.
fn thirty_node_cluster() -> Snapshot {
    let mut snapshot = healthy_cluster(30, 3);
    add_messages(&mut snapshot, 24);
    add_faults(&mut snapshot);
    snapshot
}

fn first_minute() -> TimeWindow {
    TimeWindow::new(at_millis(0), Duration::from_secs(60))
}

#[test]
fn belief_matrix_with_3_nodes() {
    assert_scene_snapshot(&beliefs_scene(&three_node_cluster(), &Interaction::default()), "beliefs-3");
}

#[test]
fn belief_matrix_with_30_nodes_and_faults() {
    let cell = BeliefCell { observer: Some(2), subject: 6 };
    assert_scene_snapshot(
        &beliefs_scene(
            &thirty_node_cluster(),
            &Interaction { hover: Some(Hover::Cell(cell)), ..Interaction::default() },
        ),
        "beliefs-30",
    );
}

#[test]
fn belief_matrix_with_300_nodes() {
    let mut snapshot = healthy_cluster(300, 3);
    add_faults(&mut snapshot);
    assert_scene_snapshot(&beliefs_scene(&snapshot, &Interaction::default()), "beliefs-300");
}

#[test]
fn timeline_with_3_nodes() {
    assert_scene_snapshot(
        &timeline_scene(&startup_history(3, at_millis(55_000)), &three_node_cluster(), first_minute()),
        "timeline-3",
    );
}

#[test]
fn zoomed_in_timeline_shows_messages() {
    let window = TimeWindow::new(at_millis(41_996), Duration::from_millis(8));
    assert_scene_snapshot(
        &timeline_scene(&startup_history(3, at_millis(55_000)), &three_node_cluster(), window),
        "timeline-3-close",
    );
}

#[test]
fn a_lane_has_no_hover_past_the_end_of_the_history() {
    let mut timeline = unfolded_timeline(3);
    let interaction = Interaction::default();
    timeline.paint(
        &startup_history(3, at_millis(45_000)),
        &three_node_cluster(),
        first_minute(),
        &interaction,
        SIZE,
        &mut Scene::default(),
    );
    let hit_test_at =
        |millis| timeline.hit_test(Point::new(timeline.x_of(at_millis(millis)), timeline.y_of(2)), 0.0);
    assert!(matches!(hit_test_at(44_000), Some(Hover::Lane { node: 2, .. })), "{:?}", hit_test_at(44_000));
    assert_eq!(hit_test_at(50_000), None);
}

#[test]
fn timeline_with_30_nodes() {
    assert_scene_snapshot(
        &timeline_scene(&startup_history(30, at_millis(42_000)), &thirty_node_cluster(), first_minute()),
        "timeline-30",
    );
}

#[test]
fn timeline_with_300_nodes() {
    assert_scene_snapshot(
        &timeline_scene(&startup_history(300, at_millis(42_000)), &healthy_cluster(300, 3), first_minute()),
        "timeline-300",
    );
}

#[test]
fn an_empty_matrix_of_beliefs_says_that_it_has_no_nodes() {
    let scene = beliefs_scene(&Snapshot::default(), &Interaction::default());
    assert!(scene.labels().any(|(_, text)| text == "no nodes"));
}
