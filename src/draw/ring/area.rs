//! Rectangles, for laying out the ring diagram and detecting overlaps.

use crate::draw::geometry::Point;
use crate::draw::scene::Anchor;

/// An axis-aligned rectangle.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Rect {
    /// The upper left corner.
    pub from: Point,
    /// The lower right corner.
    pub to: Point,
}

impl Rect {
    /// A negative width or height is treated as 0.
    pub const fn new(top_left: Point, width: f64, height: f64) -> Self {
        Self { from: top_left, to: Point::new(top_left.x + width.max(0.0), top_left.y + height.max(0.0)) }
    }

    pub fn width(&self) -> f64 {
        self.to.x - self.from.x
    }

    pub fn height(&self) -> f64 {
        self.to.y - self.from.y
    }

    pub fn center(&self) -> Point {
        Point::new((self.from.x + self.to.x) / 2.0, (self.from.y + self.to.y) / 2.0)
    }

    /// The bounding box of a line of text with this width and font size.
    pub fn from_text(position: Point, anchor: Anchor, width: f64, font_size: f64) -> Self {
        let left_offset = match anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => width / 2.0,
            Anchor::End => width,
        };
        let top_left = Point::new(position.x - left_offset, position.y - font_size * 0.62);
        Self { from: top_left, to: Point::new(top_left.x + width, position.y + font_size * 0.62) }
    }

    /// The distance from `point` to the rectangle; 0 if the point is inside.
    pub fn distance(&self, point: Point) -> f64 {
        let nearest =
            Point::new(point.x.clamp(self.from.x, self.to.x), point.y.clamp(self.from.y, self.to.y));
        nearest.distance(point)
    }

    pub fn overlaps(&self, other: &Self) -> bool {
        self.from.x < other.to.x
            && other.from.x < self.to.x
            && self.from.y < other.to.y
            && other.from.y < self.to.y
    }
}
