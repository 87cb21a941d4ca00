//! Tracks which parts of the ring diagram are occupied, so that text and lines don't overlap anything.

use super::area::Rect;
use super::layout::RingLayout;
use crate::geometry::Point;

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
    /// The band's centre, inner radius and outer radius.
    band: (Point, f64, f64),
}

/// Pixels between the sample points of a line.
pub(super) const SAMPLE_STEP: f64 = 4.0;
/// The margin that is kept free around a text.
const TEXT_MARGIN: f64 = 2.0;

impl Occupancy {
    /// Starts with the band and all discs occupied.
    pub(super) fn new(layout: &RingLayout, viewport: Rect) -> Self {
        Self {
            viewport,
            discs: layout.discs.iter().map(|disc| (*disc, layout.rim_radius())).collect(),
            text_bounds: Vec::new(),
            lines: Vec::new(),
            band: (layout.center, layout.inner_radius(), layout.radius + layout.rise),
        }
    }

    /// Whether `bounds` is inside the viewport and overlaps nothing.
    pub(super) fn is_free(&self, bounds: &Rect) -> bool {
        let Rect { from, to } = bounds.grown(TEXT_MARGIN);
        let is_inside = self.viewport.distance(from) <= 0.0 && self.viewport.distance(to) <= 0.0;
        let (center, inner_radius, outer_radius) = self.band;
        let farthest_corner = Point::new(
            if bounds.center().x < center.x { bounds.from.x } else { bounds.to.x },
            if bounds.center().y < center.y { bounds.from.y } else { bounds.to.y },
        );
        let is_off_band = farthest_corner.distance(center) + TEXT_MARGIN < inner_radius
            || bounds.distance(center) > outer_radius + TEXT_MARGIN;
        is_inside
            && is_off_band
            && self.is_off_texts(bounds)
            && self.discs.iter().all(|(disc, radius)| bounds.distance(*disc) > radius + TEXT_MARGIN)
            && self.lines.iter().flatten().all(|point| bounds.distance(*point) > TEXT_MARGIN)
    }

    pub(super) fn is_off_texts(&self, bounds: &Rect) -> bool {
        self.text_bounds.iter().all(|text| !text.overlaps(bounds))
    }
}

/// Samples a straight line, as points at most `SAMPLE_STEP` apart.
pub(super) fn sample_line(from: Point, to: Point) -> Vec<Point> {
    let step_count = (from.distance(to) / SAMPLE_STEP).ceil().max(2.0) as u32;
    (0..=step_count).map(|step| from.lerp(to, f64::from(step) / f64::from(step_count))).collect()
}
