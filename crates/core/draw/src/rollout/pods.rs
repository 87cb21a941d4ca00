//! The lanes of pods. A ramp is an ingester's memory, as it empties or fills.

use std::collections::BTreeSet;
use std::ops::Range;

use ringside_engine::base::collect::CollectTree;
use ringside_engine::sim::lines::IngesterPhase;

use super::axis::label_width;
use super::lanes::{PodLane, Track};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};

/// With more pods, those that do the same share a lane.
const MAX_LANES: usize = 12;
const BAR_HEIGHT: f64 = 5.0;
const BOX_HEIGHT: f64 = 15.0;

/// `zone-a-1` for `loki-ingester-zone-a-1`, and `write-0` for `loki-write-0`.
pub fn short_name(pod: &str) -> &str {
    let last_two_parts = pod.rmatch_indices('-').nth(1).map_or(0, |(index, _)| index + 1);
    &pod[pod.rfind("zone-").unwrap_or(last_two_parts)..]
}

pub(super) fn fold(pods: &[PodLane]) -> Vec<PodLane> {
    if pods.len() <= MAX_LANES {
        return pods.chunks(1).map(merge).collect();
    }
    // A pod may pass the others of its phases between two seconds.
    let deeds = |pod: &PodLane| {
        let phases = pod.phases.0.iter().map(|(_, phase)| *phase);
        phases
            .filter(|phase| !matches!(phase, IngesterPhase::Down | IngesterPhase::Replaying))
            .collect_tree::<BTreeSet<_>>()
    };
    let groups: Vec<_> = pods.chunk_by(|a, b| a.set == b.set && deeds(a) == deeds(b)).collect();
    let lanes_each = (MAX_LANES / groups.len()).clamp(1, 6);
    let mut lanes = Vec::new();
    for group in groups {
        let last_changes = || group.iter().filter_map(|pod| pod.phases.0.last()).map(|(second, _)| *second);
        let take_turns = last_changes().max() > last_changes().min().map(|first| first + 25);
        let size = if take_turns { group.len().div_ceil(lanes_each) } else { group.len() };
        lanes.extend(group.chunks(size).map(merge));
    }
    lanes
}

fn merge(pods: &[PodLane]) -> PodLane {
    let mut name = short_name(&pods[0].name).to_owned();
    if let [_, .., last] = pods {
        name = format!("{name} to {}", last.name.rsplit('-').next().unwrap_or_default());
    }
    let seconds = pods.iter().flat_map(|pod| &pod.phases.0).map(|(second, _)| *second).collect();
    let phase_at =
        |second| pods.iter().filter_map(|pod| pod.phases.at(second)).fold(IngesterPhase::Idle, Ord::max);
    PodLane { name, set: pods[0].set, phases: Track::sample(seconds, phase_at) }
}

/// In the legend's order.
pub(super) const LEGEND: [(IngesterPhase, &str); 7] = [
    (IngesterPhase::Active, "active"),
    (IngesterPhase::Flushing, "flushing"),
    (IngesterPhase::IndexPending, "gone, its chunks not findable yet"),
    (IngesterPhase::Down, "down or idle"),
    (IngesterPhase::Replaying, "replaying its WAL"),
    (IngesterPhase::NotReady, "not ready, but taking requests"),
    (IngesterPhase::Blocked, "kept unready by a dead entry"),
];

pub(super) fn paint_phase(phase: IngesterPhase, span: Range<f64>, y: f64, colour: Role, scene: &mut Scene) {
    let width = span.end - span.start;
    let mut from = Point::new(span.start, y);
    let to = Point::new(span.end, y);
    let note = match phase {
        IngesterPhase::IndexPending => "index on its way",
        IngesterPhase::Abandoned => "stopped without a flush",
        IngesterPhase::NotReady if width > 240.0 => "minimum time",
        IngesterPhase::Blocked => "waits for the dead entry",
        _ => "",
    };
    if !note.is_empty() && label_width(note) + 14.0 <= width {
        scene.add_text(from.offset(7.0, 0.0), Role::InkSoft, Anchor::Start, note);
        from.x += (label_width(note) * 1.1 + 14.0).min(width);
    }

    let (role, style) = match phase {
        IngesterPhase::Active => (colour, Style::Stroke(BAR_HEIGHT)),
        IngesterPhase::NotReady => (colour, Style::Dashed(BAR_HEIGHT)),
        IngesterPhase::Blocked => (Role::Warn, Style::Dashed(2.0 * BAR_HEIGHT)),
        IngesterPhase::Idle | IngesterPhase::Abandoned | IngesterPhase::Down => {
            (Role::LineStrong, Style::Dotted(1.2))
        }
        IngesterPhase::IndexPending | IngesterPhase::Replaying | IngesterPhase::Flushing => {
            return paint_box(
                phase,
                Point::new(span.start, y - BOX_HEIGHT / 2.0),
                (width - 1.5).max(1.0),
                colour,
                scene,
            );
        }
    };
    scene.add_layer(role, style).line(from, to);
}

fn paint_box(phase: IngesterPhase, corner: Point, width: f64, colour: Role, scene: &mut Scene) {
    scene.add_layer(colour, Style::Stroke(1.2)).rect(corner, width, BOX_HEIGHT);
    let peak = match phase {
        IngesterPhase::Flushing => corner,
        IngesterPhase::Replaying => corner.offset(width, 0.0),
        _ => return,
    };
    scene.add_layer(colour, Style::Fill).outline([
        peak,
        corner.offset(width, BOX_HEIGHT),
        corner.offset(0.0, BOX_HEIGHT),
    ]);
}
