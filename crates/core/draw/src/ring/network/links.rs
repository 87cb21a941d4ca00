//! Draws faulty network links: between two ingesters, and from other processes to ingesters.

use std::f64::consts::TAU;

use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::layout::{RingLayout, polar};
use crate::ring::occupancy::{Occupancy, sample_line};
use crate::ring::view::{LinkFaultKind, OtherProcess, RingView};
use crate::scene::{Scene, Style};

/// The radius of the marker for a process that isn't an ingester.
const MARKER_RADIUS: f64 = 6.0;
/// The maximum number of non-ingester processes that are drawn. More would add no information.
const MAX_OTHER_PROCESSES: usize = 3;

/// Draws each faulty link between ingesters as a dotted line; a cut link is red and has a cross.
pub(in crate::ring) fn paint(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let outer_radius = layout.rim_radius() + 2.0;
    for link in &view.links {
        let ends = [link.from, link.to].map(|index| (layout.discs[index as usize], outer_radius));
        paint_link(ends, link.trouble, occupancy, scene);
    }
}

/// Draws markers in the centre of the ring for the non-ingester processes that have faulty links, along with
/// those links. Returns the markers' positions.
pub(in crate::ring) fn paint_other_processes<'v>(
    view: &'v RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Vec<(&'v OtherProcess, Point)> {
    let marker_count = view.outsiders.len().min(MAX_OTHER_PROCESSES);
    let center_distance = if marker_count > 1 { layout.radius * 0.2 } else { 0.0 };
    let position_of =
        |index: usize| polar(layout.center, TAU * index as f64 / marker_count as f64, center_distance);
    let markers: Vec<_> = view.outsiders.iter().zip((0..marker_count).map(position_of)).collect();
    for (process, position) in &markers {
        for (index, fault) in &process.links {
            let disc = (layout.discs[*index as usize], layout.rim_radius() + 2.0);
            paint_link([(*position, MARKER_RADIUS + 2.0), disc], *fault, occupancy, scene);
        }
        scene.add_layer(Role::InkSoft, Style::Fill).disc(*position, MARKER_RADIUS);
        occupancy.discs.push((*position, MARKER_RADIUS));
    }
    markers
}

/// Draws a line between two discs, each given as centre and radius.
fn paint_link(
    [from, to]: [(Point, f64); 2],
    fault: LinkFaultKind,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) {
    let mut line = sample_line(from.0, to.0);
    line.retain(|point| [from, to].iter().all(|(end, radius)| point.distance(*end) > *radius));
    let Some(middle) = line.get(line.len() / 2).copied() else { return };
    let is_cut = fault == LinkFaultKind::Cut;
    let role = if is_cut { Role::Bad } else { Role::Warn };
    scene.add_layer(role, Style::Dotted(1.6)).line(line[0], line[line.len() - 1]);
    if is_cut {
        scene.add_layer(Role::Ground, Style::Fill).disc(middle, 8.0);
        scene.add_layer(role, Style::Stroke(2.2)).cross(middle, 4.5);
    }
    occupancy.lines.push(line);
}
