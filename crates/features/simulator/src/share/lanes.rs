//! A run's timeline as a picture.

use std::time::Duration;

use ringside_draw::Interaction;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::timeline::{TimeWindow, TimelineDiagram};
use ringside_engine::base::time::Instant;

use crate::narration::events::{Event, list_events};
use crate::narration::overview::run_overview;
use crate::run::branch::Branch;

/// The timeline of a run between two instants.
pub fn paint_lanes(run: &Branch, from: Instant, to: Instant, size: Size) -> Scene {
    let (mut timeline, mut scene) = (TimelineDiagram::new(), Scene::default());
    timeline.set_overview(run_overview(run.record(), run.simulation(), run.steps()));
    timeline.log_lines = Some(run.record().lines.bars());
    let events = list_events(run.record(), run.simulation());
    timeline.markers = Some(events.iter().filter_map(Event::marker).collect());
    // A picture has no cursor, so it stands just outside the window.
    let snapshot = Snapshot { now: run.now() + Duration::from_nanos(1), ..Snapshot::default() };
    let window = TimeWindow::new(from, to.since(from));
    timeline.paint(&run.record().history, &snapshot, window, &Interaction::default(), size, &mut scene);
    scene
}
