//! Rectangles, for laying out the ring diagram and detecting overlaps.

use std::f64::consts::FRAC_PI_2;

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Anchor, Layer, Scene, Style};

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

    pub(crate) fn around(center: Point, Size { width, height }: Size) -> Self {
        Self::new(center.offset(-width / 2.0, -height / 2.0), width, height)
    }

    /// A rectangle that lies in the direction `angle` from `point`, with its near side `distance` away.
    pub(crate) fn beside(point: Point, angle: f64, distance: f64, size: Size) -> Self {
        let (x, y) = (angle.sin(), -angle.cos());
        let offset = ((distance + size.width / 2.0) / x.abs()).min((distance + size.height / 2.0) / y.abs());
        Self::around(point.offset(x * offset, y * offset), size)
    }

    pub(super) fn grown(&self, margin: f64) -> Self {
        let size = Size { width: self.width() + 2.0 * margin, height: self.height() + 2.0 * margin };
        Self::around(self.center(), size)
    }

    /// The margin that text keeps from the left and right edges of a canvas of this size.
    pub(super) fn side_margin(&self) -> f64 {
        (self.width() * 0.06 - 20.0).clamp(8.0, 32.0)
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
        let top_left = position.offset(-left_offset, -font_size * 0.62);
        Self { from: top_left, to: Point::new(top_left.x + width, position.y + font_size * 0.62) }
    }

    /// The distance from `point` to the rectangle; 0 if the point is inside.
    pub fn distance(&self, point: Point) -> f64 {
        self.nearest_point(point).distance(point)
    }

    pub(crate) fn nearest_point(&self, point: Point) -> Point {
        Point::new(point.x.clamp(self.from.x, self.to.x), point.y.clamp(self.from.y, self.to.y))
    }

    /// The upper `height` pixels, and the rest.
    pub(super) fn split_at_y(&self, height: f64) -> (Self, Self) {
        let lower = Self::new(self.from.offset(0.0, height), self.width(), self.height() - height);
        (Self::new(self.from, self.width(), height), lower)
    }

    /// The left `width` pixels, and the rest.
    pub(super) fn split_at_x(&self, width: f64) -> (Self, Self) {
        let right = Self::new(self.from.offset(width, 0.0), self.width() - width, self.height());
        (Self::new(self.from, width, self.height()), right)
    }

    /// Draws the rectangle as an opaque box with round corners and a border.
    pub(super) fn paint_box(&self, border: Role, border_width: f64, scene: &mut Scene) {
        for (role, style) in [(Role::Surface, Style::Fill), (border, Style::Stroke(border_width))] {
            self.add_rounded_outline(8.0, scene.add_layer(role, style));
        }
    }

    pub(crate) fn add_rounded_outline(&self, radius: f64, layer: &mut Layer) {
        let radius = radius.min(self.width() / 2.0);
        let (left, top, right, bottom) =
            (self.from.x + radius, self.from.y + radius, self.to.x - radius, self.to.y - radius);
        layer.move_to(Point::new(left, self.from.y));
        for ((x, y), quarter) in
            [(right, top), (right, bottom), (left, bottom), (left, top)].into_iter().zip(0..)
        {
            for step in 0..=4 {
                let (sine, cosine) = ((f64::from(quarter) + f64::from(step) / 4.0) * FRAC_PI_2).sin_cos();
                layer.line_to(Point::new(x + sine * radius, y - cosine * radius));
            }
        }
    }

    pub fn overlaps(&self, other: &Self) -> bool {
        self.from.x < other.to.x
            && other.from.x < self.to.x
            && self.from.y < other.to.y
            && other.from.y < self.to.y
    }
}
