//! Draws the lanes of pushes and queries. They are quiet while all is well.

use std::f64::consts::FRAC_PI_2;
use std::time::Duration;

use super::{TimelineDiagram, label_width};
use crate::base::time::{DurationStyle, Instant};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Layer, Scene, Style};
use crate::loki::service::ServiceLevel;

/// Even the shortest failure can be seen.
const MIN_BAR_WIDTH: f64 = 2.0;
const BAR_PADDING: f64 = 8.0;

impl TimelineDiagram {
    pub(super) fn paint_requests(&self, levels: &[(Instant, ServiceLevel)], lane: u32, scene: &mut Scene) {
        let (area, y) = (self.area, self.area.lane_middle(lane));
        let start = levels.first().map_or(self.simulated_until, |(at, _)| *at);
        let unknown = scene.add_layer(Role::Line, Style::Stroke(1.0));
        for (from, to) in [(Instant::START, start), (self.simulated_until, area.window.to)] {
            if let Some((left, right)) = self.visible_range(from, to) {
                unknown.line(Point::new(left, y), Point::new(right, y));
            }
        }
        // In the order of `ServiceLevel`: the fill, its opacity, and the text on it.
        let looks = [
            (Role::Bad, 1.0, Role::Surface),
            (Role::Bad, 0.3, Role::Ink),
            (Role::Warn, 0.15, Role::Warn),
            (Role::LineStrong, 0.16, Role::InkSoft),
        ];
        let first_layer = scene.add_layers(looks.iter().map(|(role, ..)| *role), Style::Fill);
        let ends = levels.iter().skip(1).map(|(at, _)| *at).chain([self.simulated_until]);
        for (&(from, level), to) in levels.iter().zip(ends) {
            let Some((left, right)) = self.visible_range(from, to) else { continue };
            let (_, opacity, text_role) = looks[level as usize];
            let (width, height) =
                ((right - left - 1.0).max(MIN_BAR_WIDTH), (area.lane_height - 3.0).max(1.0));
            let layer = scene.layer_at(first_layer + level as usize).with_opacity(opacity);
            rounded_rect(layer, Point::new(left, y - height / 2.0), width, height);
            let word = ["fail", "some fail", "no spare", "work"][level as usize];
            let timed = level.has_failures().then(|| format!("{word} for {}", format_length(to.since(from))));
            let fits = |text: &&str| label_width(text) + BAR_PADDING * 1.5 <= width && height >= 12.0;
            if let Some(text) = timed.as_deref().into_iter().chain([word]).find(fits) {
                let at = Point::new(left + BAR_PADDING, y);
                scene.add_text(at, text_role, Anchor::Start, text);
            }
        }
    }

    /// The x range of the part of a time range that is inside the window.
    pub(super) fn visible_range(&self, from: Instant, to: Instant) -> Option<(f64, f64)> {
        let window = self.area.window;
        (from <= window.to && to >= window.from)
            .then(|| (self.area.x_of(from.max(window.from)), self.area.x_of(to.min(window.to))))
    }
}

pub(crate) fn format_length(length: Duration) -> String {
    match length.as_secs() {
        // Rounded minutes would disagree with the axis below the bar.
        seconds @ 120..600 if seconds % 60 > 0 => format!("{} min {} s", seconds / 60, seconds % 60),
        _ => DurationStyle::Short.format(length).replace('\u{202f}', " "),
    }
}

fn rounded_rect(layer: &mut Layer, Point { x, y }: Point, width: f64, height: f64) {
    let radius = (width.min(height) / 2.0).min(4.0);
    let (left, right, top, bottom) = (x + radius, x + width - radius, y + radius, y + height - radius);
    let centres = [(right, bottom), (left, bottom), (left, top), (right, top)];
    layer.outline::<16>(std::array::from_fn(|index| {
        let ((x, y), angle) =
            (centres[index / 4], ((index / 4) as f64 + (index % 4) as f64 / 3.0) * FRAC_PI_2);
        Point::new(x + radius * angle.cos(), y + radius * angle.sin())
    }));
}
