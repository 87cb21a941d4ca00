//! Snapshot tests of the cluster diagrams. The scenes are stored as text, so that a diff shows every change.

use std::time::Duration;

use super::fixtures::{add_faults, add_messages, at_millis, cluster, history, kill};
use super::scene_text::assert_scene;
use crate::draw::beliefs::BeliefMatrix;
use crate::draw::geometry::{Point, Size};
use crate::draw::interaction::{BeliefCell, Hover, Interaction};
use crate::draw::scene::Scene;
use crate::draw::snapshot::{History, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelineDiagram};

const SIZE: Size = Size { width: 480.0, height: 400.0 };

fn beliefs_scene(snapshot: &Snapshot, interaction: &Interaction) -> Scene {
    let mut scene = Scene::default();
    BeliefMatrix::new().paint(snapshot, interaction, SIZE, &mut scene);
    scene
}

fn timeline_scene(history: &History, snapshot: &Snapshot, window: TimeWindow) -> Scene {
    let mut scene = Scene::default();
    TimelineDiagram::new().paint(history, snapshot, window, &Interaction::default(), SIZE, &mut scene);
    scene
}

/// One of three nodes has just died.
fn three_nodes() -> Snapshot {
    let mut snapshot = cluster(3, 1);
    add_messages(&mut snapshot, 12);
    kill(&mut snapshot, 1);
    snapshot
}

/// Thirty nodes in three zones with a variety of faults.
fn thirty_nodes() -> Snapshot {
    let mut snapshot = cluster(30, 3);
    add_messages(&mut snapshot, 24);
    add_faults(&mut snapshot);
    snapshot
}

fn first_minute() -> TimeWindow {
    TimeWindow::new(at_millis(0), Duration::from_secs(60))
}

#[test]
fn beliefs_of_three() {
    assert_scene(&beliefs_scene(&three_nodes(), &Interaction::default()), "beliefs-3");
}

#[test]
fn beliefs_of_thirty_with_faults() {
    let cell = BeliefCell { observer: Some(2), subject: 6 };
    assert_scene(
        &beliefs_scene(
            &thirty_nodes(),
            &Interaction { hover: Some(Hover::Cell(cell)), ..Interaction::default() },
        ),
        "beliefs-30",
    );
}

#[test]
fn beliefs_of_three_hundred() {
    let mut snapshot = cluster(300, 3);
    add_faults(&mut snapshot);
    assert_scene(&beliefs_scene(&snapshot, &Interaction::default()), "beliefs-300");
}

#[test]
fn a_timeline_of_three() {
    assert_scene(
        &timeline_scene(&history(3, at_millis(55_000)), &three_nodes(), first_minute()),
        "timeline-3",
    );
}

#[test]
fn a_timeline_of_three_close_enough_for_messages() {
    let window = TimeWindow::new(at_millis(41_996), Duration::from_millis(8));
    assert_scene(&timeline_scene(&history(3, at_millis(55_000)), &three_nodes(), window), "timeline-3-close");
}

#[test]
fn a_lane_has_no_hover_past_the_explored_time() {
    let mut timeline = TimelineDiagram::new();
    let interaction = Interaction::default();
    timeline.paint(
        &history(3, at_millis(45_000)),
        &three_nodes(),
        first_minute(),
        &interaction,
        SIZE,
        &mut Scene::default(),
    );
    let hit = |millis| timeline.hit_test(Point::new(timeline.x_of(at_millis(millis)), timeline.y_of(2)), 0.0);
    assert!(matches!(hit(44_000), Some(Hover::Lane { node: 2, .. })), "{:?}", hit(44_000));
    assert_eq!(hit(50_000), None);
}

#[test]
fn a_timeline_of_thirty() {
    assert_scene(
        &timeline_scene(&history(30, at_millis(42_000)), &thirty_nodes(), first_minute()),
        "timeline-30",
    );
}

#[test]
fn a_timeline_of_three_hundred() {
    assert_scene(
        &timeline_scene(&history(300, at_millis(42_000)), &cluster(300, 3), first_minute()),
        "timeline-300",
    );
}

#[test]
fn empty_diagrams_say_no_nodes() {
    let (empty, interaction) = (Snapshot::default(), Interaction::default());
    let scenes =
        [beliefs_scene(&empty, &interaction), timeline_scene(&History::default(), &empty, first_minute())];
    for scene in scenes {
        assert!(scene.labels().any(|(_, text)| text == "no nodes"));
    }
}
