//! Whole pictures of clusters, kept as text, so that a diff shows every change.

use std::time::Duration;

use super::fixtures::{at, chatter, cluster, history, kill, trouble};
use super::scene_text::assert_scene;
use crate::draw::beliefs::BeliefPicture;
use crate::draw::geometry::{Point, Size};
use crate::draw::interaction::{BeliefCell, Hover, Interaction};
use crate::draw::scene::Scene;
use crate::draw::snapshot::{History, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelinePicture};

const SIZE: Size = Size { width: 480.0, height: 400.0 };

fn beliefs(snapshot: &Snapshot, look: &Interaction) -> Scene {
    let mut scene = Scene::default();
    BeliefPicture::new().paint(snapshot, look, SIZE, &mut scene);
    scene
}

fn strip(history: &History, snapshot: &Snapshot, window: TimeWindow) -> Scene {
    let mut scene = Scene::default();
    TimelinePicture::new().paint(history, snapshot, window, &Interaction::default(), SIZE, &mut scene);
    scene
}

/// One of three nodes has just died.
fn three() -> Snapshot {
    let mut snapshot = cluster(3, 1);
    chatter(&mut snapshot, 12);
    kill(&mut snapshot, 1);
    snapshot
}

/// Thirty nodes in three zones with all sorts of trouble.
fn thirty() -> Snapshot {
    let mut snapshot = cluster(30, 3);
    chatter(&mut snapshot, 24);
    trouble(&mut snapshot);
    snapshot
}

fn minute() -> TimeWindow {
    TimeWindow::new(at(0), Duration::from_secs(60))
}

#[test]
fn beliefs_of_three() {
    assert_scene(&beliefs(&three(), &Interaction::default()), "beliefs-3");
}

#[test]
fn beliefs_of_thirty_with_faults() {
    let cell = BeliefCell { observer: Some(2), subject: 6 };
    assert_scene(
        &beliefs(&thirty(), &Interaction { hover: Some(Hover::Cell(cell)), ..Interaction::default() }),
        "beliefs-30",
    );
}

#[test]
fn beliefs_of_three_hundred() {
    let mut snapshot = cluster(300, 3);
    trouble(&mut snapshot);
    assert_scene(&beliefs(&snapshot, &Interaction::default()), "beliefs-300");
}

#[test]
fn a_timeline_of_three() {
    assert_scene(&strip(&history(3, at(55_000)), &three(), minute()), "timeline-3");
}

#[test]
fn a_timeline_of_three_close_enough_for_messages() {
    let window = TimeWindow::new(at(41_996), Duration::from_millis(8));
    assert_scene(&strip(&history(3, at(55_000)), &three(), window), "timeline-3-close");
}

#[test]
fn a_lane_says_nothing_about_what_has_not_happened_yet() {
    let mut strip = TimelinePicture::new();
    let look = Interaction::default();
    strip.paint(&history(3, at(45_000)), &three(), minute(), &look, SIZE, &mut Scene::default());
    let hit = |millis| strip.hit(Point::new(strip.x_of(at(millis)), strip.y_of(2)), 0.0);
    assert!(matches!(hit(44_000), Some(Hover::Lane { node: 2, .. })), "{:?}", hit(44_000));
    assert_eq!(hit(50_000), None);
}

#[test]
fn a_timeline_of_thirty() {
    assert_scene(&strip(&history(30, at(42_000)), &thirty(), minute()), "timeline-30");
}

#[test]
fn a_timeline_of_three_hundred() {
    assert_scene(&strip(&history(300, at(42_000)), &cluster(300, 3), minute()), "timeline-300");
}

#[test]
fn pictures_of_nothing_say_so() {
    let (nothing, look) = (Snapshot::default(), Interaction::default());
    let scenes = [beliefs(&nothing, &look), strip(&History::default(), &nothing, minute())];
    for scene in scenes {
        assert!(scene.labels().any(|(_, text)| text == "no nodes"));
    }
}
