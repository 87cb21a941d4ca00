//! Routes the lines from the band to a stream’s replicas.

use std::f64::consts::{PI, TAU};

use crate::draw::geometry::{Point, angle_of};
use crate::draw::ring::layout::{RingLayout, angle_at, polar};
use crate::draw::ring::occupancy::{Occupancy, SAMPLE_STEP, bent_curve, cubic_curve, quadratic_curve};

/// The curvatures that are tried for a line to a replica, in order; see `bent_curve`.
const BENDS: [f64; 17] =
    [0.0, 0.1, -0.1, 0.18, -0.18, 0.25, -0.25, 0.32, -0.32, 0.4, -0.4, 0.5, -0.5, 0.6, -0.6, 0.7, -0.7];

/// The angles, in radians, that are tried in order for a detour when another ingester blocks the direct
/// route.
const DETOUR_ANGLES: [f64; 12] = [0.3, -0.3, 0.45, -0.45, 0.6, -0.6, 0.8, -0.8, 1.0, -1.0, 1.25, -1.25];

/// Routes a line to an ingester without crossing another ingester, which would wrongly suggest that ingesters
/// forward pushes.
///
/// In order of preference, the line is straight or bent, detours around the nearest ingester, passes between
/// two ingesters and through the centre, or follows the band. In the last case, `lane` places it between the
/// ingesters (0) and the band (1).
pub(super) fn route_to_replica(
    layout: &RingLayout,
    occupancy: &Occupancy,
    key: u32,
    index: usize,
    lane: f64,
) -> Vec<Point> {
    let from = layout.point_at_key(key, layout.inner_radius() - 2.0);
    let to = layout.discs[index];
    let outer_radius = layout.disc + layout.rim_margin() + 1.0;
    let trim_at_rim = |line: Vec<Point>| {
        let end = line.iter().position(|point| point.distance(to) < outer_radius).unwrap_or(line.len());
        line[..end.max(1)].to_vec()
    };
    let bent_curves = BENDS.iter().map(|bend| bent_curve(from, to, *bend));
    let detours = DETOUR_ANGLES.iter().map(|detour_angle| {
        let start =
            polar(layout.center, angle_of(f64::from(key)) + detour_angle, layout.inner_radius() - 2.0);
        cubic_curve(from, [start, Point::new((start.x + to.x) / 2.0, (start.y + to.y) / 2.0)], to)
    });
    for line in bent_curves.chain(detours).map(trim_at_rim) {
        let is_inside = line.iter().all(|point| point.distance(layout.center) < layout.inner_radius());
        if is_inside && occupancy.clear_prefix_len(&line, index) == line.len() {
            return line;
        }
    }
    if let Some(line) = route_through_center(layout, key, to) {
        return trim_at_rim(line);
    }
    let outermost_disc_edge =
        layout.discs.iter().map(|disc| disc.distance(layout.center)).fold(0.0, f64::max) + outer_radius;
    let corridor_width = (layout.inner_radius() - outermost_disc_edge).max(0.0);
    let lane_radius = outermost_disc_edge + corridor_width * lane;
    let (start_angle, sweep_angle) = start_and_sweep_angle(layout, key, to);
    // Round the corners where the line leaves the band and where it turns to its ingester.
    let corner_angle =
        |depth: f64| sweep_angle.signum() * (2.0 * depth / lane_radius).min(sweep_angle.abs() / 2.0);
    let point_at = |angle: f64| polar(layout.center, start_angle + angle, lane_radius);
    let arc_start = corner_angle(layout.inner_radius() - lane_radius);
    let arc_end = sweep_angle - corner_angle(lane_radius - to.distance(layout.center));
    let mut line = quadratic_curve(from, point_at(0.0), point_at(arc_start));
    let step_count = ((arc_end - arc_start).abs() * lane_radius / SAMPLE_STEP).ceil().max(1.0) as usize;
    line.extend(
        (1..=step_count)
            .map(|step| point_at(arc_start + (arc_end - arc_start) * step as f64 / step_count as f64)),
    );
    line.extend(quadratic_curve(point_at(arc_end), point_at(sweep_angle), to).into_iter().skip(1));
    let mut line = trim_at_rim(line);
    line.truncate(occupancy.clear_prefix_len(&line, index).max(1));
    line
}

/// The angle of `key`, and the signed angle of the shorter way from there around the ring to `to`.
fn start_and_sweep_angle(layout: &RingLayout, key: u32, to: Point) -> (f64, f64) {
    let (start_angle, end_angle) = (angle_of(f64::from(key)), angle_at(layout.center, to));
    (start_angle, (end_angle - start_angle + PI).rem_euclid(TAU) - PI)
}

/// Routes a line that enters the circle of ingesters between the two that are nearest to `key`, and crosses
/// the centre to reach `to`. Returns `None` if those two are too close together, or if the ingesters are
/// arranged in several rows.
fn route_through_center(layout: &RingLayout, key: u32, to: Point) -> Option<Vec<Point>> {
    /// The gap that a line needs between two discs.
    const MIN_GAP: f64 = 3.6;

    let row_radius = to.distance(layout.center);
    let (start_angle, sweep_angle) = start_and_sweep_angle(layout, key, to);
    let angles = layout.discs.iter().map(|disc| {
        let is_same_row = (disc.distance(layout.center) - row_radius).abs() < 0.5;
        is_same_row.then(|| (angle_at(layout.center, *disc) - start_angle).rem_euclid(TAU))
    });
    let angles = angles.collect::<Option<Vec<_>>>()?;
    let next_disc_angle = angles.iter().copied().fold(TAU, f64::min);
    let previous_disc_angle = angles.iter().copied().fold(0.0, f64::max) - TAU;
    if (next_disc_angle - previous_disc_angle) * row_radius < 2.0 * layout.disc + MIN_GAP {
        return None;
    }
    let gap_angle = start_angle + (next_disc_angle + previous_disc_angle) / 2.0;
    let point_at = |angle: f64, distance: f64| polar(layout.center, angle, distance);
    let outer_radius = layout.disc + layout.rim_margin();
    let (band_radius, outside_radius, inside_radius) =
        (layout.inner_radius() - 2.0, row_radius + outer_radius, row_radius - outer_radius);
    let mid_radius = (band_radius + outside_radius) / 2.0;
    // The line is nearly straight if the target is on the opposite side, and a tight arc if it is a
    // neighbour.
    let control_radius = row_radius * (0.7 - 0.55 * sweep_angle.abs() / PI);
    let mut line = cubic_curve(
        point_at(start_angle, band_radius),
        [point_at(start_angle, mid_radius), point_at(gap_angle, mid_radius)],
        point_at(gap_angle, outside_radius),
    );
    line.extend(bent_curve(point_at(gap_angle, outside_radius), point_at(gap_angle, inside_radius), 0.0));
    line.extend(cubic_curve(
        point_at(gap_angle, inside_radius),
        [point_at(gap_angle, control_radius), point_at(start_angle + sweep_angle, control_radius)],
        to,
    ));
    Some(line)
}
