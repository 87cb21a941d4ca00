//! The symbols of a walk, which look the same on the ring and in the strip.

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::area::Rect;
use crate::ring::layout::polar;
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::text_width;

pub(super) const ARROW_WIDTH: f64 = 1.6;
pub(super) const ARROWHEAD_LENGTH: f64 = 10.0;

/// Draws the stream: a hollow circle on a pin that ends at `tip`.
pub(in crate::ring) fn paint_handle(center: Point, tip: Point, radius: f64, scene: &mut Scene) {
    scene.add_layer(Role::Ink, Style::Stroke(2.0)).line(center, tip);
    scene.add_layer(Role::Surface, Style::Fill).disc(center, radius);
    scene.add_layer(Role::Ink, Style::Stroke(2.0)).disc(center, radius);
}

/// Like [`paint_handle`], with a margin that sets the pin off from the tracks that it crosses.
pub(super) fn paint_needle(center: Point, tip: Point, radius: f64, scene: &mut Scene) {
    scene.add_layer(Role::Ground, Style::Stroke(5.0)).line(center, tip);
    paint_handle(center, tip, radius, scene);
}

/// Draws an arrowhead that points in the direction `angle`, in radians from 12 o’clock.
pub(in crate::ring) fn paint_arrowhead(tip: Point, angle: f64, scene: &mut Scene) {
    let [left, right] = [-0.46, 0.46].map(|spread| polar(tip, angle + spread, -ARROWHEAD_LENGTH));
    scene.add_layer(Role::Ink, Style::Fill).outline([tip, left, right]);
}

/// Says which copy of the stream an ingester keeps. It has an ordinal, because ingesters have plain numbers.
pub(in crate::ring) struct CopyBadge {
    pub(in crate::ring) text: String,
    is_refused: bool,
}

impl CopyBadge {
    /// The badge of copy `number`, counted from 1, of `count`.
    pub(in crate::ring) fn new(number: usize, count: usize, is_refused: bool) -> Self {
        let suffix = match (number % 10, number / 10 % 10) {
            (0 | 4.., _) | (_, 1) => "th",
            (1, _) => "st",
            (2, _) => "nd",
            _ => "rd",
        };
        Self { text: if count == 1 { "owner".to_owned() } else { format!("{number}{suffix}") }, is_refused }
    }

    pub(in crate::ring) fn size(&self) -> Size {
        Size { width: text_width(&self.text, 12.0, true).max(26.0) + 10.0, height: 20.0 }
    }

    pub(in crate::ring) fn paint(&self, center: Point, scene: &mut Scene) {
        let bounds = Rect::around(center, self.size());
        bounds.grown(1.5).add_rounded_outline(11.5, scene.add_layer(Role::Ground, Style::Fill));
        let role = if self.is_refused { Role::Bad } else { Role::Ink };
        bounds.add_rounded_outline(10.0, scene.add_layer(role, Style::Fill));
        let position = center.offset(0.0, 0.5);
        scene.add_text(position, Role::Ground, Anchor::Middle, &self.text).strong = true;
    }
}
