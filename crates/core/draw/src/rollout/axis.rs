//! The time axis, with a route's steps or with minutes.

use std::ops::Range;
use std::time::Duration;

use ringside_engine::base::time::DurationStyle;

use super::lanes::{RolloutLanes, StepMark};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::text_width;

/// A skipped wait is at most as wide as this many seconds.
const SKIP_SECS: f64 = 120.0;
/// The share of the lanes that shows the cluster before the change, and again after it.
const MARGIN: f64 = 0.045;
const STEP_RADIUS: f64 = 10.0;

pub(super) struct Axis<'a> {
    pub(super) lanes: &'a RolloutLanes,
    pub(super) left: f64,
    pub(super) right: f64,
}

/// About how wide a label is in the site's font.
pub(super) fn label_width(text: &str) -> f64 {
    0.86 * text_width(text, 12.0, false)
}

impl Axis<'_> {
    fn shortened(&self, second: u64) -> f64 {
        let saved = self.lanes.skips.iter().map(|skip| {
            let passed = (second.clamp(skip.start, skip.end) - skip.start) as f64;
            passed * (1.0 - SKIP_SECS / (skip.end - skip.start) as f64).max(0.0)
        });
        second as f64 - saved.sum::<f64>()
    }

    pub(super) fn x_of(&self, second: u64) -> f64 {
        let share = self.shortened(second) / self.shortened(self.lanes.end).max(1.0);
        self.left + (self.right - self.left) * (MARGIN + share * (1.0 - 2.0 * MARGIN))
    }

    /// The first and the last span of a lane reach into the margins.
    pub(super) fn span(&self, seconds: &Range<u64>) -> Range<f64> {
        let left = if seconds.start == 0 { self.left } else { self.x_of(seconds.start) };
        left..if seconds.end > self.lanes.end { self.right } else { self.x_of(seconds.end) }
    }

    /// Paints the axis below the lanes, and its grid behind them. Returns its lower edge.
    pub(super) fn paint(&self, lanes: Range<f64>, grid: usize, scene: &mut Scene) -> f64 {
        let mut add_line =
            |x: f64| scene.layer_at(grid).line(Point::new(x, lanes.start), Point::new(x, lanes.end));
        if self.lanes.steps.is_empty() {
            let ticks = self.minute_ticks();
            ticks.iter().for_each(|second| add_line(self.x_of(*second)));
            for second in ticks {
                let text = format_offset(second);
                let x = self.x_of(second).min(self.right - label_width(&text) / 2.0);
                scene.add_text(Point::new(x, lanes.end + 14.0), Role::InkSoft, Anchor::Middle, &text);
            }
            return lanes.end + 24.0;
        }
        let places = self.place_steps();
        places.iter().filter_map(|(_, step)| step.at).for_each(|at| add_line(self.x_of(at + 1)));
        self.paint_steps(&places, lanes.end + 22.0, scene)
    }

    fn minute_ticks(&self) -> Vec<u64> {
        const MIN_DISTANCE: f64 = 56.0;

        let pixels_per_minute = (self.x_of(1) - self.x_of(0)) * 60.0;
        let minutes =
            [1, 2, 5, 10, 20].into_iter().find(|minutes| *minutes as f64 * pixels_per_minute >= MIN_DISTANCE);
        let mut ticks: Vec<_> = (0..=self.lanes.end).step_by(60 * minutes.unwrap_or(60)).collect();
        ticks.dedup_by(|next, last| self.x_of(*next) - self.x_of(*last) < MIN_DISTANCE - 1.0);
        ticks
    }

    /// Every step gets a disc, even if that has to move aside. Its repetitions only get one where there is room.
    fn place_steps(&self) -> Vec<(f64, &StepMark)> {
        const DISTANCE: f64 = 2.0 * STEP_RADIUS + 2.0;

        let mut places: Vec<(f64, &StepMark)> = Vec::new();
        for step in &self.lanes.steps {
            let x = step.at.map_or(self.left - 48.0, |at| self.x_of(at + 1));
            match places.last() {
                Some((last_x, last)) if last.number == step.number && x < last_x + 2.0 * DISTANCE => {}
                last => places.push((last.map_or(x, |(last_x, _)| x.max(last_x + DISTANCE)), step)),
            }
        }
        let mut limit = self.right - STEP_RADIUS;
        for (x, _) in places.iter_mut().rev() {
            *x = x.min(limit);
            limit = *x - DISTANCE;
        }
        places
    }

    fn paint_steps(&self, places: &[(f64, &StepMark)], y: f64, scene: &mut Scene) -> f64 {
        scene
            .add_layer(Role::Line, Style::Stroke(1.5))
            .line(Point::new(self.left, y), Point::new(self.right, y));
        let mut labelled_until = -8.0;
        for (index, &(x, step)) in places.iter().enumerate() {
            let next_x = places.get(index + 1).map_or(f64::MAX, |(x, _)| *x);
            let skip = self.lanes.skips.iter().find(|skip| Some(skip.start) >= step.at);
            if let Some((texts, skip)) = step.wait.as_ref().zip(skip) {
                let span = self.span(skip);
                paint_wait(
                    span.start.max(x + STEP_RADIUS + 2.0)..span.end.min(next_x - STEP_RADIUS),
                    y,
                    texts,
                    scene,
                );
            }
            let center = Point::new(x, y);
            scene.add_layer(Role::Ink, Style::Fill).disc(center, STEP_RADIUS);
            scene.add_text(center, Role::Surface, Anchor::Middle, &step.number.to_string()).strong = true;

            let half_width = label_width(&step.label).max(56.0) * 0.6;
            let label_x = x.min(self.right - half_width).max(half_width);
            let label_x = label_x.max(labelled_until + 8.0 + half_width);
            // A label may move aside, as long as it stays below its disc.
            if label_x - half_width <= x - STEP_RADIUS && label_x + half_width <= self.right + 0.5 {
                labelled_until = label_x + half_width;
                scene
                    .add_text(Point::new(label_x, y + 24.0), Role::Ink, Anchor::Middle, &step.label)
                    .strong = true;
                scene.add_text(
                    Point::new(label_x, y + 41.0),
                    Role::InkSoft,
                    Anchor::Middle,
                    &step.at.map_or("before".into(), format_offset),
                );
            }
        }
        y + 50.0
    }
}

fn paint_wait(span: Range<f64>, y: f64, texts: &[String; 2], scene: &mut Scene) {
    let Some(text) = texts.iter().find(|text| label_width(text) + 8.0 <= span.end - span.start) else {
        return;
    };
    let middle = span.start.midpoint(span.end);
    let gap = label_width(text) / 2.0 + 4.0;
    let bracket = scene.add_layer(Role::Ink, Style::Stroke(1.5));
    bracket.line(Point::new(span.start, y - 4.0), Point::new(span.start, y + 4.0));
    bracket.line(Point::new(span.start, y), Point::new(span.end, y));
    scene.add_layer(scene.ground, Style::Fill).rect(Point::new(middle - gap, y - 2.0), 2.0 * gap, 4.0);
    scene.add_text(Point::new(middle, y), Role::Ink, Anchor::Middle, text);
}

fn format_offset(second: u64) -> String {
    match (second + 30) / 60 {
        _ if (5..100).contains(&second) && second != 60 => format!("{second} s"),
        minutes @ ..100 => format!("{minutes} min"),
        minutes @ 100..600 => format!("{} h {} min", minutes / 60, minutes % 60),
        _ => DurationStyle::Short.format(Duration::from_secs(second)),
    }
}
