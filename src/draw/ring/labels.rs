//! Places the name labels of ingesters. A label is either close enough to its disc to be unambiguous, or has
//! a leader line. If neither is possible, the label is omitted; every diagram also has a text alternative
//! with the same information.

use std::f64::consts::{PI, TAU};

use super::annotations::{TextLine, draw_lines, text_bounds};
use super::layout::{DetailLevel, RingLayout, angle_at};
use super::occupancy::{Callout, Occupancy, bent_curve};
use super::view::RingView;
use super::zones;
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::ProcessState;

/// Pixels between the rim of a disc and its label.
const LABEL_GAP: f64 = 5.0;
/// A label farther from its disc than this needs a leader line.
pub(super) const MAX_ADJACENT_DISTANCE: f64 = 12.0;
/// A label without a leader line must be at least this much farther from every other disc than from its own.
const MIN_CLEARANCE: f64 = 6.0;
/// The distances from its disc that are tried, in order, for a label with a leader line.
const LEADER_DISTANCES: [f64; 6] = [16.0, 24.0, 34.0, 46.0, 60.0, 80.0];
/// The directions that are tried for a label, in sixteenths of a turn from 12 o'clock, in order: below,
/// above, beside, then in between.
const DIRECTIONS: [u8; 16] = [8, 0, 4, 12, 6, 10, 2, 14, 7, 9, 5, 11, 1, 15, 3, 13];

/// Which ingesters get a label, besides those with a problem.
#[derive(Debug, Clone, Copy)]
pub(super) struct LabelScope {
    pub selected: Option<u32>,
    /// Whether the stream’s replicas are labelled where they are only dots.
    pub names_replicas: bool,
    /// Whether ingesters that are merely out of sight go without a label.
    pub is_compact: bool,
}

/// Labels ingesters with their full name and status.
pub(super) fn paint(
    view: &RingView,
    layout: &RingLayout,
    scope: LabelScope,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    for index in labelled_ingesters(view, layout, scope) {
        let ingester = &view.ingesters[index];
        let (status, has_problem) = (ingester.status_text(), ingester.has_problem());
        let role = if has_problem { Role::Bad } else { Role::InkSoft };
        let lines = [TextLine::bold(&ingester.name, 13.0, Role::Ink), TextLine::plain(&status, 12.0, role)];
        let try_adjacent = |lines| Some((lines, place_adjacent(lines, layout, occupancy, index)?));
        let try_with_leader = || Some((&lines[..], place_with_leader(&lines, layout, occupancy, index)?));
        // If space is tight, drop the status and keep the name: a status alone could belong to any ingester.
        let placement =
            try_adjacent(&lines[..]).or_else(try_with_leader).or_else(|| try_adjacent(&lines[..1]));
        let Some((lines, callout)) = placement else { continue };
        if let [from, .., to] = callout.leader_line[..] {
            scene.add_layer(Role::LineStrong, Style::Stroke(1.0)).line(from, to);
        }
        let (bounds, disc) = (callout.bounds, layout.discs[callout.index]);
        // Align the lines on the side that faces the disc.
        let (x, anchor) = if bounds.from.x >= disc.x {
            (bounds.from.x, Anchor::Start)
        } else if bounds.to.x <= disc.x {
            (bounds.to.x, Anchor::End)
        } else {
            (bounds.center().x, Anchor::Middle)
        };
        draw_lines(lines, Point::new(x, bounds.center().y), anchor, scene);
        occupancy.text_bounds.push(bounds);
        occupancy.lines.push(callout.leader_line.clone());
        occupancy.callouts.push(callout);
    }
}

/// The indices of the ingesters that get a label.
fn labelled_ingesters(view: &RingView, layout: &RingLayout, scope: LabelScope) -> Vec<usize> {
    /// If more ingesters need a label than this, only the selected one gets it.
    const MAX_LABELS: usize = 8;
    /// The maximum number of labels when ingesters are drawn as dots.
    const MAX_DOT_LABELS: usize = 3;
    /// In a ring with a smaller radius, there is no room to label the traced stream's replicas when they are
    /// drawn as dots.
    const MIN_RADIUS_FOR_REPLICA_LABELS: f64 = 200.0;

    let LabelScope { selected, names_replicas, .. } = scope;
    // While a heartbeat is followed, only its sender is labelled, or else the selected ingester.
    if let Some(followed) = &view.followed {
        return vec![selected.unwrap_or(followed.of) as usize];
    }
    let is_drawn_as_dots = layout.scale == DetailLevel::Dots;
    let lost_zones = layout.sectors.iter().map(|sector| sector.zone);
    let lost_zones: Vec<_> = lost_zones.filter(|zone| zones::shared_problem(view, *zone).is_some()).collect();
    let with_problem = view.ingesters.iter().enumerate().filter(|(_, ingester)| {
        ingester.has_problem()
            && !(scope.is_compact && ingester.process == ProcessState::Unknown)
            && !lost_zones.contains(&ingester.zone)
    });
    let with_problem = with_problem.map(|(index, _)| index).filter(|index| selected != Some(*index as u32));
    let selected = selected.map(|index| index as usize);
    let mut indices: Vec<_> = selected.into_iter().chain(with_problem).take(MAX_LABELS + 1).collect();
    if indices.len() > if is_drawn_as_dots { MAX_DOT_LABELS } else { MAX_LABELS } {
        indices.truncate(usize::from(selected.is_some()));
    }
    if names_replicas && is_drawn_as_dots && layout.radius > MIN_RADIUS_FOR_REPLICA_LABELS {
        let replicas = view.stream.iter().flat_map(|stream| &stream.copies).map(|(index, _)| *index as usize);
        let replicas: Vec<_> = replicas.filter(|index| !indices.contains(index)).collect();
        indices.extend(replicas);
    }
    indices
}

/// Finds a free position right next to the disc.
fn place_adjacent(
    lines: &[TextLine<'_>],
    layout: &RingLayout,
    occupancy: &Occupancy,
    index: usize,
) -> Option<Callout> {
    let (disc, outer_radius) = (layout.discs[index], layout.disc + layout.rim_margin());
    let candidates = DIRECTIONS.iter().map(|direction| {
        text_bounds(lines, disc, f64::from(*direction) / 16.0 * TAU, outer_radius + LABEL_GAP)
    });
    let mut candidates = candidates.filter(|bounds| {
        let gap = bounds.distance(disc) - outer_radius;
        gap <= MAX_ADJACENT_DISTANCE
            && other_disc_centers(layout, index)
                .all(|other| bounds.distance(other) - outer_radius >= gap + MIN_CLEARANCE)
    });
    let bounds = candidates.find(|bounds| occupancy.is_free(bounds))?;
    Some(Callout { index, bounds, leader_line: Vec::new() })
}

/// Finds a free position farther away, with a leader line to the disc, and far enough from all other discs to
/// be unambiguous.
fn place_with_leader(
    lines: &[TextLine<'_>],
    layout: &RingLayout,
    occupancy: &Occupancy,
    index: usize,
) -> Option<Callout> {
    let (disc, outer_radius) = (layout.discs[index], layout.disc + layout.rim_margin());
    // Most of the free space is inside the ring.
    let inward_angle = angle_at(layout.center, disc) + PI;
    let angles = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].map(|step| inward_angle + step / 16.0 * TAU);
    let candidates = LEADER_DISTANCES
        .iter()
        .flat_map(|distance| angles.map(|angle| text_bounds(lines, disc, angle, outer_radius + distance)));
    candidates.into_iter().find_map(|bounds| {
        let is_unambiguous = other_disc_centers(layout, index)
            .all(|other| bounds.distance(other) - outer_radius > MAX_ADJACENT_DISTANCE);
        if !is_unambiguous || !occupancy.is_free(&bounds) {
            return None;
        }
        let nearest_label_point = bounds.nearest_point(disc);
        let length = nearest_label_point.distance(disc);
        let point_on_line = |distance: f64| {
            Point::new(
                disc.x + (nearest_label_point.x - disc.x) * distance / length,
                disc.y + (nearest_label_point.y - disc.y) * distance / length,
            )
        };
        let line = bent_curve(point_on_line(length - 3.0), point_on_line(outer_radius + 1.5), 0.0);
        // Dots are too close together for a line to pass between them, so the line goes straight towards the
        // centre.
        let is_clear =
            layout.scale == DetailLevel::Dots || occupancy.clear_prefix_len(&line, index) == line.len();
        let is_clear = is_clear && line.iter().all(|point| occupancy.is_point_clear(*point));
        is_clear.then_some(Callout { index, bounds, leader_line: line })
    })
}

fn other_disc_centers(layout: &RingLayout, index: usize) -> impl Iterator<Item = Point> {
    let others = layout.discs.iter().enumerate().filter(move |(other, _)| *other != index);
    others.map(|(_, disc)| *disc)
}
