//! Places the labels of ingesters. A label is either close enough to its disc to be unambiguous, or has a
//! leader line. If neither is possible, the label is omitted; every diagram also has a text alternative with
//! the same information.

use std::f64::consts::{PI, TAU};

use ringside_engine::sim::lines::IngesterPhase;

use super::annotations::{TextLine, draw_lines, text_size};
use super::area::Rect;
use super::layout::{DetailLevel, RingLayout, angle_at};
use super::occupancy::{Occupancy, sample_line};
use super::view::{IngesterView, RingView, Unready};
use super::zones;
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::snapshot::ProcessState;
use crate::text_width::font_size_in_disc;

/// Pixels between the rim of a disc and its label.
const LABEL_GAP: f64 = 5.0;
/// A label farther from its disc than this needs a leader line.
const MAX_ADJACENT_DISTANCE: f64 = 12.0;
/// A label without a leader line must be at least this much farther from every other disc than from its own.
const MIN_CLEARANCE: f64 = 6.0;
/// The distances from its disc that are tried, in order, for a label with a leader line.
const LEADER_DISTANCES: [f64; 8] = [16.0, 24.0, 34.0, 46.0, 60.0, 80.0, 110.0, 150.0];
/// The directions that are tried for a label, in sixteenths of a turn from 12 o'clock, in order: beside,
/// below, above, then in between.
const DIRECTIONS: [u8; 16] = [4, 12, 8, 0, 6, 10, 2, 14, 7, 9, 5, 11, 1, 15, 3, 13];

/// Labels the ingesters that have a problem with their status, and the `selected` one also with its name. In a
/// compact ring, ingesters that are merely out of sight go without a label.
pub(super) fn paint(
    view: &RingView,
    unready: &Unready,
    layout: &RingLayout,
    (selected, is_compact): (Option<u32>, bool),
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let prefix_len = view.common_name_prefix().len();
    let mut indices = labelled_ingesters(view, layout, selected, is_compact);
    // While a whole cluster starts, its pale discs say enough.
    if unready.len() < view.ingesters.len().min(4) && view.followed.is_none() {
        let others: Vec<_> =
            unready.keys().map(|index| *index as usize).filter(|index| !indices.contains(index)).collect();
        indices.extend(others);
    }
    for index in indices {
        let ingester = &view.ingesters[index];
        let (status, role) = match unready.get(&(index as u32)) {
            Some(IngesterPhase::Replaying) if !ingester.is_gone() => ("replaying".into(), Role::Warn),
            Some(_) if !ingester.has_problem() => ("not ready".into(), Role::Warn),
            _ => (ingester.status_text(), status_role(ingester)),
        };
        let full = [TextLine::bold(&ingester.name, 13.0, Role::Ink), TextLine::plain(&status, 12.0, role)];
        let status_alone = [TextLine::bold(&status, if layout.radius > 180.0 { 14.0 } else { 12.0 }, role)];
        let down = [TextLine::bold("down", 14.0, role)];
        let is_named_by_disc = font_size_in_disc(&ingester.name[prefix_len..], layout.disc).is_some();
        let wordings: &[&[TextLine<'_>]] = match (is_named_by_disc, selected == Some(index as u32)) {
            (true, false) if ingester.process == ProcessState::Down => &[&status_alone, &down],
            (true, false) => &[&status_alone, &full],
            (true, true) => &[&full, &status_alone],
            (false, _) => &[&full, &full[..1]],
        };
        let outwards = angle_at(layout.center, layout.discs[index]);
        // Most of the room is towards the centre, so a line across the band is the last resort.
        let mut attempts = [outwards + PI, outwards]
            .into_iter()
            .flat_map(|direction| wordings.iter().map(move |lines| (lines, direction)));
        let placement = attempts.find_map(|(lines, direction)| {
            let size = text_size(lines);
            let has_name = !is_named_by_disc || lines.len() == full.len();
            // A wide label can begin beside its own disc, and still stand under the next one.
            let is_unambiguous = |bounds: &Rect| has_name || is_centred_on(bounds, layout, index);
            let adjacent = place_adjacent(size, layout, occupancy, index, &is_unambiguous)
                .map(|bounds| (bounds, Vec::new()));
            Some((
                lines,
                adjacent.or_else(|| {
                    place_with_leader(size, direction, layout, occupancy, index, &is_unambiguous)
                })?,
            ))
        });
        let Some((lines, (bounds, leader_line))) = placement else { continue };
        if let [from, .., to] = leader_line[..] {
            scene.add_layer(Role::LineStrong, Style::Stroke(1.0)).line(from, to);
        }
        // Align the lines on the side that faces the disc.
        let (x, anchor) = match layout.discs[index].x {
            x if x <= bounds.from.x => (bounds.from.x, Anchor::Start),
            x if x >= bounds.to.x => (bounds.to.x, Anchor::End),
            _ => (bounds.center().x, Anchor::Middle),
        };
        draw_lines(lines, Point::new(x, bounds.center().y), anchor, scene);
        // Two labels that touch would read as two lines about one ingester.
        occupancy.text_bounds.push(bounds.grown(2.0 * MIN_CLEARANCE));
        occupancy.lines.push(leader_line);
    }
}

/// Red is for an ingester that is gone. One that is paused or leaving may still be fine.
fn status_role(ingester: &IngesterView) -> Role {
    match (ingester.is_gone(), ingester.has_problem()) {
        (true, _) => Role::Bad,
        (false, true) => Role::Warn,
        (false, false) => Role::InkSoft,
    }
}

/// The indices of the ingesters that get a label.
fn labelled_ingesters(
    view: &RingView,
    layout: &RingLayout,
    selected: Option<u32>,
    is_compact: bool,
) -> Vec<usize> {
    let lost_zones = layout.sectors.iter().map(|sector| sector.zone);
    let lost_zones: Vec<_> = lost_zones.filter(|zone| zones::shared_problem(view, *zone).is_some()).collect();
    // While a heartbeat is followed, nothing else matters.
    let with_problem = view.ingesters.iter().enumerate().filter(|(_, ingester)| {
        ingester.has_problem()
            && view.followed.is_none()
            && !(is_compact && ingester.process == ProcessState::Unknown)
            && !lost_zones.contains(&ingester.zone)
    });
    let with_problem = with_problem.map(|(index, _)| index).filter(|index| selected != Some(*index as u32));
    let selected = selected.map(|index| index as usize);
    // If more ingesters need a label than this, only the selected one gets it.
    let max_count = if layout.scale == DetailLevel::Dots { 3 } else { 8 };
    let mut indices: Vec<_> = selected.into_iter().chain(with_problem).take(max_count + 1).collect();
    if indices.len() > max_count {
        indices.truncate(usize::from(selected.is_some()));
    }
    indices
}

/// Finds a free position right next to the disc.
fn place_adjacent(
    size: Size,
    layout: &RingLayout,
    occupancy: &Occupancy,
    index: usize,
    is_unambiguous: &dyn Fn(&Rect) -> bool,
) -> Option<Rect> {
    let (disc, rim) = (layout.discs[index], layout.rim_radius());
    let angles = DIRECTIONS.iter().map(|direction| f64::from(*direction) / 16.0 * TAU);
    angles.map(|angle| Rect::beside(disc, angle, rim + LABEL_GAP, size)).find(|bounds| {
        let distance = bounds.distance(disc);
        distance - rim <= MAX_ADJACENT_DISTANCE
            && is_away_from_others(bounds, distance + MIN_CLEARANCE, layout, index)
            && is_unambiguous(bounds)
            && occupancy.is_free(bounds)
    })
}

/// Finds a free position in about this direction from the disc. Returns it with its leader line.
fn place_with_leader(
    size: Size,
    direction: f64,
    layout: &RingLayout,
    occupancy: &Occupancy,
    index: usize,
    is_unambiguous: &dyn Fn(&Rect) -> bool,
) -> Option<(Rect, Vec<Point>)> {
    let (disc, rim) = (layout.discs[index], layout.rim_radius());
    let angles = [0.0, 0.4, -0.4, 0.8, -0.8].map(|turn| direction + turn);
    // Across the centre, a label would seem to belong to a disc on the other side.
    let mut candidates = LEADER_DISTANCES
        .iter()
        .filter(|distance| **distance <= disc.distance(layout.center))
        .flat_map(|distance| angles.map(|angle| Rect::beside(disc, angle, rim + distance, size)));
    candidates.find_map(|bounds| {
        if !is_away_from_others(&bounds, rim + MAX_ADJACENT_DISTANCE, layout, index)
            || !is_unambiguous(&bounds)
            || !occupancy.is_free(&bounds)
        {
            return None;
        }
        let mut line = sample_line(disc, bounds.nearest_point(disc));
        line.retain(|point| point.distance(disc) > rim && bounds.distance(*point) > 2.0);
        let is_clear = |point: &Point| occupancy.text_bounds.iter().all(|text| text.distance(*point) > 2.0);
        line.iter().all(is_clear).then_some((bounds, line))
    })
}

/// Whether the middle of the label is clearly nearer to this disc than to any other.
fn is_centred_on(bounds: &Rect, layout: &RingLayout, index: usize) -> bool {
    let middle = Rect::new(bounds.center(), 0.0, 0.0);
    is_away_from_others(&middle, middle.distance(layout.discs[index]) + MIN_CLEARANCE, layout, index)
}

fn is_away_from_others(bounds: &Rect, distance: f64, layout: &RingLayout, index: usize) -> bool {
    layout.discs.iter().enumerate().all(|(other, disc)| other == index || bounds.distance(*disc) >= distance)
}
