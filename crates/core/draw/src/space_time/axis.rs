//! A time axis that gives every moment at which something happens some room, and quiet time little.

use std::time::Duration;

use ringside_engine::base::time::Instant;

use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};

/// Time is linear between neighbouring knots.
#[derive(Debug, Clone)]
pub struct Axis {
    knots: Vec<(Instant, f64)>,
    /// Whether labels show the run's clock, and not the seconds since the origin.
    pub(super) shows_clock: bool,
}

impl Axis {
    /// An axis from `left` to `right` for at least one moment. With only two, it is linear.
    pub fn new(moments: impl Iterator<Item = Instant>, left: f64, right: f64) -> Self {
        let mut moments: Vec<_> = moments.collect();
        moments.sort_unstable();
        moments.dedup_by(|later, earlier| later.since(*earlier) < Duration::from_micros(10));
        let mut knots = vec![(moments[0], 0.0)];
        let mut length = 0.0;
        for [from, to] in moments.array_windows() {
            // The constant part slants even an arrow that takes a millisecond.
            length += 1.0 + 3.0 * (to.since(*from).as_secs_f64() / 0.7).ln_1p();
            knots.push((*to, length));
        }
        knots.iter_mut().for_each(|(_, x)| *x = left + *x / length.max(1.0) * (right - left));
        Self { knots, shows_clock: false }
    }

    pub fn x(&self, at: Instant) -> f64 {
        let next = self.knots.partition_point(|(knot, _)| *knot <= at);
        let (from, from_x) = self.knots[next.saturating_sub(1)];
        match self.knots.get(next) {
            Some(&(to, to_x)) if next > 0 => {
                from_x + (to_x - from_x) * at.since(from).div_duration_f64(to.since(from))
            }
            _ => from_x,
        }
    }

    /// Paints the axis at `y`, with a tick for each second since `origin`, and grid lines that reach up to `top`.
    pub fn paint(&self, origin: Instant, (top, y): (f64, f64), scene: &mut Scene) {
        const MIN_LABEL_DISTANCE: f64 = 48.0;
        const MIN_TICK_DISTANCE: f64 = 2.0;

        let ((_, left), (end, right)) = (self.knots[0], self.knots[self.knots.len() - 1]);
        let last_second = end.since(origin).as_secs();
        let x_of = |second: u64| self.x(origin + Duration::from_secs(second));
        let mut labelled: Vec<(u64, f64)> = Vec::new();
        for second in [60, 10, 5, 1].into_iter().flat_map(|step| (0..=last_second).step_by(step)) {
            let x = x_of(second);
            if labelled.iter().all(|(_, other)| (x - other).abs() >= MIN_LABEL_DISTANCE) {
                labelled.push((second, x));
            }
        }
        let grid = scene.add_layer(Role::Line, Style::Stroke(1.0));
        labelled.iter().for_each(|&(_, x)| grid.line(Point::new(x, top), Point::new(x, y)));
        let ticks = scene.add_layer(Role::LineStrong, Style::Stroke(1.0));
        ticks.line(Point::new(left, y), Point::new(right, y));
        let mut previous_x = f64::NEG_INFINITY;
        for x in (0..=last_second).map(x_of) {
            if x - previous_x >= MIN_TICK_DISTANCE {
                ticks.line(Point::new(x, y), Point::new(x, y + 4.0));
                previous_x = x;
            }
        }
        labelled.iter().for_each(|&(_, x)| ticks.line(Point::new(x, y), Point::new(x, y + 7.0)));
        for (second, x) in labelled {
            let anchor = if x > right - 12.0 { Anchor::End } else { Anchor::Middle };
            let clock = self.shows_clock.then(|| (origin + Duration::from_secs(second)).format_stopwatch(0));
            let text = clock.unwrap_or_else(|| format!("{second}\u{202f}s"));
            scene.add_text(Point::new(x, y + 18.0), Role::InkSoft, anchor, &text);
        }
    }
}
