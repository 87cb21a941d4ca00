//! Draws the lanes of pushes and queries. They are quiet while all is well.

use std::ops::Range;
use std::time::Duration;

use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_engine::loki::service::ServiceLevel;

use super::{RequestState, TimelineDiagram, label_width};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};

/// Even the shortest failure can be seen.
const MIN_BAR_WIDTH: f64 = 2.0;
const BAR_PADDING: f64 = 8.0;

#[derive(Clone, Copy)]
pub(crate) struct BarLook {
    pub(crate) fill: Role,
    pub(crate) opacity: f64,
    pub(crate) text: Role,
}

pub(crate) const FAILING: BarLook = BarLook { fill: Role::Bad, opacity: 1.0, text: Role::Surface };
pub(crate) const PARTLY_FAILING: BarLook = BarLook { fill: Role::Bad, opacity: 0.3, text: Role::Ink };
pub(crate) const WARNING: BarLook = BarLook { fill: Role::Warn, opacity: 0.15, text: Role::Warn };
pub(crate) const QUIET: BarLook = BarLook { fill: Role::LineStrong, opacity: 0.16, text: Role::InkSoft };

impl TimelineDiagram {
    pub(super) fn paint_requests(&self, levels: &[(Instant, RequestState)], lane: u32, scene: &mut Scene) {
        self.paint_blank_parts(levels.first().map(|(at, _)| *at), lane, scene);
        let ends = levels.iter().skip(1).map(|(at, _)| *at).chain([self.simulated_until]);
        for (&(from, RequestState { level, hindrance }), to) in levels.iter().zip(ends) {
            let (look, word) = match level {
                ServiceLevel::Fails => (FAILING, "fail"),
                ServiceLevel::SomeFail => (PARTLY_FAILING, "some fail"),
                ServiceLevel::NoSpare => (WARNING, hindrance.unwrap_or("no spare")),
                ServiceLevel::Works => (QUIET, "work"),
            };
            let timed = level.has_failures().then(|| format!("{word} for {}", format_length(to.since(from))));
            self.paint_bar(from..to, lane, look, [timed.as_deref().unwrap_or(word), word], scene);
        }
    }

    /// Draws a thin line before a lane's first bar and after its last.
    pub(super) fn paint_blank_parts(&self, start: Option<Instant>, lane: u32, scene: &mut Scene) {
        let y = self.area.lane_middle(lane);
        let start = start.unwrap_or(self.simulated_until);
        let layer = scene.add_layer(Role::Line, Style::Stroke(1.0));
        for (from, to) in [(Instant::START, start), (self.simulated_until, self.area.window.to)] {
            if let Some((left, right)) = self.visible_range(from, to) {
                layer.line(Point::new(left, y), Point::new(right, y));
            }
        }
    }

    /// Draws a bar with the first of `texts` that fits.
    pub(super) fn paint_bar(
        &self,
        time: Range<Instant>,
        lane: u32,
        look: BarLook,
        texts: [&str; 2],
        scene: &mut Scene,
    ) {
        let Some((left, right)) = self.visible_range(time.start, time.end) else { return };
        let y = self.area.lane_middle(lane);
        let width = (right - left - 1.0).max(MIN_BAR_WIDTH);
        let height = (self.area.lane_height - 3.0).max(1.0);
        let layer = scene.add_layer(look.fill, Style::Fill).with_opacity(look.opacity);
        layer.rounded_rect(Point::new(left, y - height / 2.0), width, height);
        let fits = |text: &&str| label_width(text) + BAR_PADDING * 1.5 <= width && height >= 12.0;
        if let Some(text) = texts.into_iter().find(fits) {
            scene.add_text(Point::new(left + BAR_PADDING, y), look.text, Anchor::Start, text);
        }
    }

    /// The x range of the part of a time range that is inside the window.
    pub(super) fn visible_range(&self, from: Instant, to: Instant) -> Option<(f64, f64)> {
        let window = self.area.window;
        (from <= window.to && to >= window.from)
            .then(|| (self.area.x_of(from.max(window.from)), self.area.x_of(to.min(window.to))))
    }
}

pub fn format_length(length: Duration) -> String {
    match length.as_secs() {
        // Rounded minutes would disagree with the axis below the bar.
        seconds @ 120..600 if seconds % 60 > 0 => format!("{} min {} s", seconds / 60, seconds % 60),
        _ => DurationStyle::Short.format(length).replace('\u{202f}', " "),
    }
}
