//! Tracks which parts of the ring diagram are occupied, so that text and lines don't overlap anything. Also
//! samples Bézier curves.

use super::area::Rect;
use super::layout::RingLayout;
use crate::draw::geometry::Point;

/// The shapes that are already on the canvas.
#[derive(Debug, Clone)]
pub(super) struct Occupancy {
    /// The part of the canvas that the diagram may use.
    pub viewport: Rect,
    /// The centre and radius of each disc, including its rim.
    pub discs: Vec<(Point, f64)>,
    pub text_bounds: Vec<Rect>,
    /// Lines, as points no farther apart than `SAMPLE_STEP`.
    pub lines: Vec<Vec<Point>>,
    /// The labels of the ingesters.
    pub callouts: Vec<Callout>,
    /// The band's centre, inner radius and outer radius.
    band: (Point, f64, f64),
}

/// An ingester's label, placed beside its disc.
#[derive(Debug, Clone)]
pub(super) struct Callout {
    /// The ingester's index in the view.
    pub index: usize,
    /// The bounding box of the text.
    pub bounds: Rect,
    /// The line from the text to the disc; empty if none is needed.
    pub leader_line: Vec<Point>,
}

/// Pixels between the sample points of a line.
pub(super) const SAMPLE_STEP: f64 = 4.0;
/// The margin that is kept free around a text.
const TEXT_MARGIN: f64 = 2.0;

impl Occupancy {
    /// Starts with the band and all discs occupied.
    pub(super) fn new(layout: &RingLayout, viewport: Rect) -> Self {
        let outer_radius = layout.disc + layout.rim_margin();
        Self {
            viewport,
            discs: layout.discs.iter().map(|disc| (*disc, outer_radius)).collect(),
            text_bounds: Vec::new(),
            lines: Vec::new(),
            callouts: Vec::new(),
            band: (layout.center, layout.inner_radius(), layout.radius + layout.rise),
        }
    }

    /// Keeps text from coming nearer to the band’s outside than `radius` from the centre.
    pub(super) fn reserve_outside_band(&mut self, radius: f64) {
        self.band.2 = self.band.2.max(radius);
    }

    /// Whether `bounds` is inside the viewport and overlaps nothing.
    pub(super) fn is_free(&self, bounds: &Rect) -> bool {
        let is_inside = bounds.from.x >= self.viewport.from.x + TEXT_MARGIN
            && bounds.from.y >= self.viewport.from.y + TEXT_MARGIN
            && bounds.to.x <= self.viewport.to.x - TEXT_MARGIN
            && bounds.to.y <= self.viewport.to.y - TEXT_MARGIN;
        let corners = [
            bounds.from,
            Point::new(bounds.to.x, bounds.from.y),
            bounds.to,
            Point::new(bounds.from.x, bounds.to.y),
        ];
        let (center, inner_radius, outer_radius) = self.band;
        let farthest_corner_distance =
            corners.iter().map(|corner| corner.distance(center)).fold(0.0, f64::max);
        let is_off_band = farthest_corner_distance + TEXT_MARGIN < inner_radius
            || bounds.distance(center) > outer_radius + TEXT_MARGIN;
        is_inside
            && is_off_band
            && self.discs.iter().all(|(disc, radius)| bounds.distance(*disc) > radius + TEXT_MARGIN)
            && self.text_bounds.iter().all(|text| !text.overlaps(bounds))
            && self.lines.iter().flatten().all(|point| bounds.distance(*point) > TEXT_MARGIN)
    }

    /// Whether a point is clear of all texts and lines.
    pub(super) fn is_point_clear(&self, point: Point) -> bool {
        self.text_bounds.iter().all(|text| text.distance(point) > TEXT_MARGIN)
            && self.lines.iter().flatten().all(|other| other.distance(point) > TEXT_MARGIN)
    }

    /// The number of leading points of `line` that keep clear of all discs except the one at `own_index`.
    pub(super) fn clear_prefix_len(&self, line: &[Point], own_index: usize) -> usize {
        /// The line is checked in chunks of this many points, because few of a thousand discs are near any
        /// one chunk.
        const CHUNK_LEN: usize = 12;

        let (mut prefix_len, mut nearby_discs) = (0, Vec::new());
        for chunk in line.chunks(CHUNK_LEN) {
            let chunk_radius = chunk.iter().map(|point| point.distance(chunk[0])).fold(0.0, f64::max) + 3.0;
            nearby_discs.clear();
            for (index, &(disc, radius)) in self.discs.as_slice().iter().enumerate() {
                let max_distance = radius + chunk_radius;
                if (disc.x - chunk[0].x).abs() <= max_distance
                    && (disc.y - chunk[0].y).abs() <= max_distance
                    && index != own_index
                {
                    nearby_discs.push((disc, radius));
                }
            }
            let is_clear = |point: &&Point| {
                nearby_discs.iter().all(|(disc, radius)| disc.distance(**point) > radius + 2.0)
            };
            let clear_count = chunk.iter().take_while(is_clear).count();
            prefix_len += clear_count;
            if clear_count < chunk.len() {
                break;
            }
        }
        prefix_len
    }
}

/// Samples a curve with one bend, as points at most `SAMPLE_STEP` apart. `bend` is the control point's
/// distance from the straight line between `from` and `to`, as a fraction of that line's length.
pub(super) fn bent_curve(from: Point, to: Point, bend: f64) -> Vec<Point> {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    quadratic_curve(
        from,
        Point::new((from.x + to.x) / 2.0 - dy * bend, (from.y + to.y) / 2.0 + dx * bend),
        to,
    )
}

/// Samples a quadratic Bézier curve, at most `SAMPLE_STEP` apart.
pub(super) fn quadratic_curve(from: Point, control: Point, to: Point) -> Vec<Point> {
    let step_count = ((from.distance(control) + control.distance(to)) / SAMPLE_STEP).ceil().max(2.0) as usize;
    (0..=step_count).map(|step| quadratic_point(from, control, to, step as f64 / step_count as f64)).collect()
}

/// Samples a cubic Bézier curve, about `SAMPLE_STEP` apart.
pub(super) fn cubic_curve(from: Point, controls: [Point; 2], to: Point) -> Vec<Point> {
    let step_count =
        ((from.distance(controls[0]) + controls[0].distance(controls[1]) + controls[1].distance(to))
            / SAMPLE_STEP)
            .ceil()
            .max(2.0);
    let point_at = |t: f64| {
        let (a, b) = (
            quadratic_point(from, controls[0], controls[1], t),
            quadratic_point(controls[0], controls[1], to, t),
        );
        Point::new(a.x + (b.x - a.x) * t, a.y + (b.y - a.y) * t)
    };
    (0..=step_count as usize).map(|step| point_at(step as f64 / step_count)).collect()
}

/// The point at `t`, from 0 to 1, on a quadratic Bézier curve.
pub(super) fn quadratic_point(from: Point, control: Point, to: Point, t: f64) -> Point {
    let u = 1.0 - t;
    let mix = |a: f64, b: f64, c: f64| u * u * a + 2.0 * t * u * b + t * t * c;
    Point::new(mix(from.x, control.x, to.x), mix(from.y, control.y, to.y))
}
