//! Which parts of the picture are taken: texts and lines are placed so that nothing lies on anything else.

use super::area::Area;
use super::layout::Layout;
use crate::draw::geometry::Point;

/// What is on the canvas already.
#[derive(Debug, Clone)]
pub(super) struct Space {
    /// The part of the canvas that the picture has.
    pub frame: Area,
    /// Discs with what surrounds them.
    pub discs: Vec<(Point, f64)>,
    pub texts: Vec<Area>,
    /// Lines, as points no farther apart than [`STEP`].
    pub lines: Vec<Vec<Point>>,
    /// Those of the texts that name an ingester.
    pub callouts: Vec<Callout>,
    /// The middle of the band, its inner and its outer edge.
    band: (Point, f64, f64),
}

/// An ingester's name beside its disc.
#[derive(Debug, Clone)]
pub(super) struct Callout {
    /// The ingester's place.
    pub place: usize,
    pub area: Area,
    /// A line from the text to the disc, if it is needed.
    pub line: Vec<Point>,
}

/// How finely lines are looked at.
pub(super) const STEP: f64 = 4.0;
/// What a text keeps free around itself.
const AROUND: f64 = 2.0;

impl Space {
    /// The canvas with the band and all discs on it.
    pub(super) fn new(layout: &Layout, frame: Area) -> Self {
        let reach = layout.disc + layout.rim();
        Self {
            frame,
            discs: layout.discs.iter().map(|disc| (*disc, reach)).collect(),
            texts: Vec::new(),
            lines: Vec::new(),
            callouts: Vec::new(),
            band: (layout.center, layout.inner(), layout.radius + layout.rise),
        }
    }

    /// Whether a text fits there: on the canvas, and on nothing else.
    pub(super) fn is_free(&self, area: &Area) -> bool {
        let is_inside = area.from.x >= self.frame.from.x + AROUND
            && area.from.y >= self.frame.from.y + AROUND
            && area.to.x <= self.frame.to.x - AROUND
            && area.to.y <= self.frame.to.y - AROUND;
        let corners =
            [area.from, Point::new(area.to.x, area.from.y), area.to, Point::new(area.from.x, area.to.y)];
        let (center, inner, outer) = self.band;
        let farthest = corners.iter().map(|corner| corner.distance(center)).fold(0.0, f64::max);
        let is_off_band = farthest + AROUND < inner || area.distance(center) > outer + AROUND;
        is_inside
            && is_off_band
            && self.discs.iter().all(|(disc, radius)| area.distance(*disc) > radius + AROUND)
            && self.texts.iter().all(|text| !text.meets(area))
            && self.lines.iter().flatten().all(|point| area.distance(*point) > AROUND)
    }

    /// Whether a point keeps clear of all texts and lines.
    pub(super) fn is_empty_at(&self, point: Point) -> bool {
        self.texts.iter().all(|text| text.distance(point) > AROUND)
            && self.lines.iter().flatten().all(|other| other.distance(point) > AROUND)
    }

    /// How many points of a line keep clear of all discs but its own, before the first that does not.
    pub(super) fn free_points(&self, line: &[Point], own: usize) -> usize {
        /// Of a thousand discs, few are near a piece of so many points.
        const PIECE: usize = 12;

        let (mut free, mut near) = (0, Vec::new());
        for piece in line.chunks(PIECE) {
            let reach = piece.iter().map(|point| point.distance(piece[0])).fold(0.0, f64::max) + 3.0;
            near.clear();
            for (place, &(disc, radius)) in self.discs.as_slice().iter().enumerate() {
                let most = radius + reach;
                if (disc.x - piece[0].x).abs() <= most && (disc.y - piece[0].y).abs() <= most && place != own
                {
                    near.push((disc, radius));
                }
            }
            let is_clear =
                |point: &&Point| near.iter().all(|(disc, radius)| disc.distance(**point) > radius + 2.0);
            let clear = piece.iter().take_while(is_clear).count();
            free += clear;
            if clear < piece.len() {
                break;
            }
        }
        free
    }
}

/// The points of a curve with one bend, no farther apart than [`STEP`]; `bend` is how far it leaves the straight line,
/// as a share of its length.
pub(super) fn curve(from: Point, to: Point, bend: f64) -> Vec<Point> {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    curve_by(from, Point::new((from.x + to.x) / 2.0 - dy * bend, (from.y + to.y) / 2.0 + dx * bend), to)
}

/// The points of a curve that is drawn to a third point on its way, no farther apart than [`STEP`].
pub(super) fn curve_by(from: Point, by: Point, to: Point) -> Vec<Point> {
    let steps = ((from.distance(by) + by.distance(to)) / STEP).ceil().max(2.0) as usize;
    (0..=steps).map(|step| on_curve(from, by, to, step as f64 / steps as f64)).collect()
}

/// The points of a curve with two bends, about [`STEP`] apart.
pub(super) fn swing(from: Point, by: [Point; 2], to: Point) -> Vec<Point> {
    let steps = ((from.distance(by[0]) + by[0].distance(by[1]) + by[1].distance(to)) / STEP).ceil().max(2.0);
    let at = |share: f64| {
        let (first, last) = (on_curve(from, by[0], by[1], share), on_curve(by[0], by[1], to, share));
        Point::new(first.x + (last.x - first.x) * share, first.y + (last.y - first.y) * share)
    };
    (0..=steps as usize).map(|step| at(step as f64 / steps)).collect()
}

/// The point at a share of the way along a curve with one bend.
pub(super) fn on_curve(from: Point, by: Point, to: Point, share: f64) -> Point {
    let left = 1.0 - share;
    let mix = |a: f64, b: f64, c: f64| left * left * a + 2.0 * share * left * b + share * share * c;
    Point::new(mix(from.x, by.x, to.x), mix(from.y, by.y, to.y))
}
