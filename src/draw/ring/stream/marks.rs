//! The symbols of a walk, which look the same on the ring and in the strip.

use super::walk::{Stop, StopOutcome};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::ring::annotations::TextLine;
use crate::draw::ring::layout::polar;
use crate::draw::scene::{Anchor, Scene, Style};

pub(super) const ARROW_WIDTH: f64 = 2.0;
pub(super) const ARROWHEAD_LENGTH: f64 = 10.0;

/// Draws the stream: a hollow circle on a pin that ends at `tip`.
pub(super) fn paint_handle(center: Point, tip: Point, radius: f64, scene: &mut Scene) {
    scene.add_layer(Role::Ink, Style::Stroke(2.4)).line(center, tip);
    scene.add_layer(Role::Surface, Style::Fill).disc(center, radius);
    scene.add_layer(Role::Ink, Style::Stroke(2.4)).disc(center, radius);
}

/// Draws a copy’s number in a disc, which is red if the ingester doesn’t take the copy.
pub(super) fn paint_number(center: Point, radius: f64, number: usize, is_refused: bool, scene: &mut Scene) {
    scene.add_layer(Role::Ground, Style::Fill).disc(center, radius + 1.5);
    scene.add_layer(if is_refused { Role::Bad } else { Role::Ink }, Style::Fill).disc(center, radius);
    let position = Point::new(center.x, center.y + 0.5);
    let label = scene.add_label(position, Role::Ground, Anchor::Middle, format_args!("{number}"));
    (label.size, label.strong) = ((radius * 1.35).round().min(13.0), true);
}

/// Draws a replica as its number, and a skipped token as a dash.
pub(super) fn paint_stop(stop: &Stop, center: Point, radius: f64, scene: &mut Scene) {
    if let StopOutcome::Replica { number, refusal } = stop.outcome {
        return paint_number(center, radius, number, refusal.is_some(), scene);
    }
    scene.add_layer(Role::Ground, Style::Fill).disc(center, radius);
    scene.add_layer(Role::InkSoft, Style::Dashed(1.3)).disc(center, radius - 0.6);
    let dash = [-0.35, 0.35].map(|side| Point::new(center.x + side * radius, center.y));
    scene.add_layer(Role::InkSoft, Style::Stroke(1.5)).line(dash[0], dash[1]);
}

/// Draws an arrowhead that points in the direction `angle`, in radians from 12 o’clock.
pub(super) fn paint_arrowhead(tip: Point, angle: f64, scene: &mut Scene) {
    let [left, right] = [-0.46, 0.46].map(|spread| polar(tip, angle + spread, -ARROWHEAD_LENGTH));
    scene.add_layer(Role::Ink, Style::Fill).outline([tip, left, right]);
}

pub(super) fn title_line<'t>(stop: &Stop, title: &'t str) -> TextLine<'t> {
    if stop.is_replica() {
        TextLine::bold(title, 13.0, Role::Ink)
    } else {
        TextLine::plain(title, 13.0, Role::InkSoft)
    }
}

pub(super) fn note_line<'t>(stop: &Stop, note: &'t str) -> TextLine<'t> {
    TextLine::plain(note, 12.0, if stop.is_refused() { Role::Bad } else { Role::InkSoft })
}
