//! Draws a walk as a straight strip below the ring. With 128 tokens for each ingester, the whole walk covers a
//! few pixels of the band, so the strip magnifies it and spaces the tokens evenly.

use std::f64::consts::FRAC_PI_2;

use ringside_engine::base::text::plural;

use super::StreamPainter;
use super::marks::{self, ARROW_WIDTH, ARROWHEAD_LENGTH, CopyBadge};
use super::walk::{Stop, StopOutcome};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines};
use crate::ring::area::Rect;
use crate::ring::band::{GONE_OPACITY, HATCH_SPACING, HATCH_WIDTH};
use crate::ring::colours::Shade;
use crate::scene::{Anchor, Scene, Style};

const BAND_HEIGHT: f64 = 16.0;
/// The room that a stop needs for a note, and the most that it takes.
const MIN_STOP_WIDTH: f64 = 85.0;
const MAX_STOP_WIDTH: f64 = 210.0;
/// The room for the handle, before the first stop’s.
const LEAD_IN: f64 = 36.0;
/// The room for the title, and the narrowest strip that has one.
const TITLE_WIDTH: f64 = 180.0;
const MIN_TITLED_WIDTH: f64 = 760.0;

/// The part of `region` that the margins and the title leave for the stops.
fn room_for_stops(region: Rect) -> Rect {
    let title_width = if region.width() >= MIN_TITLED_WIDTH { TITLE_WIDTH } else { 0.0 };
    let without_right_margin = region.split_at_x(region.width() - region.side_margin()).0;
    without_right_margin.split_at_x(region.side_margin() + title_width + LEAD_IN).1
}

pub(super) fn max_stop_count(region: Rect) -> usize {
    (room_for_stops(region).width() / MIN_STOP_WIDTH) as usize
}

impl StreamPainter<'_> {
    pub(super) fn paint_strip(&self, region: Rect, shades: &[Shade], scene: &mut Scene) {
        let (room, count) = (room_for_stops(region), self.stops.len() as f64);
        let stop_width = (room.width() / count.max(1.0)).min(MAX_STOP_WIDTH);
        let start = (region.center().x - (stop_width * count - LEAD_IN) / 2.0).max(room.from.x);
        let xs: Vec<_> =
            (0..self.stops.len()).map(|index| start + (index as f64 + 0.5) * stop_width).collect();
        let (handle, band_y) = (Point::new(start - 12.0, region.from.y + 14.0), region.from.y + 44.0);
        let top_left = Point::new(start - LEAD_IN, band_y - BAND_HEIGHT / 2.0);
        let track = Rect::new(top_left, LEAD_IN + stop_width * count, BAND_HEIGHT);
        track.add_rounded_outline(4.0, scene.add_layer(Role::Line, Style::Fill));
        self.paint_ranges(handle.x, &xs, track, shades, scene);
        let tip = Point::new(self.progress.position(handle.x, &xs) - 21.0, handle.y);
        if tip.x > handle.x + 2.0 * ARROWHEAD_LENGTH {
            let shaft_end = tip.offset(-ARROWHEAD_LENGTH * 0.8, 0.0);
            scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH)).line(handle, shaft_end);
            marks::paint_arrowhead(tip, FRAC_PI_2, scene);
        }
        marks::paint_handle(handle, Point::new(handle.x, track.to.y), 7.0, scene);
        self.label_stops(&xs, stop_width, region.from.y, scene);
        if region.width() >= MIN_TITLED_WIDTH {
            let goal = format!("to {}", plural(self.stream.copies.len() as u64, "ingester"));
            let title = [
                TextLine::bold("The walk", 14.0, Role::Ink),
                TextLine::plain("From the hash, clockwise,", 13.0, Role::InkSoft),
                TextLine::plain(&goal, 13.0, Role::InkSoft),
            ];
            let position = Point::new(region.from.x + region.side_margin(), region.from.y + 31.0);
            draw_lines(&title, position, Anchor::Start, scene);
        }
    }

    /// Draws each token at its position in `xs`, with the keys before it that it owns.
    fn paint_ranges(&self, mut left: f64, xs: &[f64], track: Rect, shades: &[Shade], scene: &mut Scene) {
        let role_of = |stop: &Stop| match stop.outcome {
            StopOutcome::SkippedRun(_) => Role::LineStrong,
            _ => shades[stop.ingester as usize].role,
        };
        for (stop, x) in self.stops.iter().zip(xs) {
            let (from, to) = (Point::new(left, track.from.y), Point::new(*x, track.to.y));
            let is_gone = stop.is_replica() && self.view.ingesters[stop.ingester as usize].is_gone();
            let opacity = if is_gone || !stop.is_replica() { GONE_OPACITY } else { 1.0 };
            scene.add_layer(Role::Ground, Style::Fill).rect(from, x - left, BAND_HEIGHT);
            let role = role_of(stop);
            scene.add_layer(role, Style::Fill).with_opacity(opacity).rect(from, x - left, BAND_HEIGHT);
            if is_gone {
                scene.add_layer(role, Style::Stroke(HATCH_WIDTH)).hatch(from, to, HATCH_SPACING, false);
            }
            left = *x;
        }
        for (stop, x) in self.stops.iter().zip(xs) {
            let center = Point::new(*x, track.center().y);
            scene.add_layer(Role::Ground, Style::Fill).disc(center, 10.0);
            scene.add_layer(role_of(stop), Style::Fill).disc(center, 7.0);
        }
    }

    fn label_stops(&self, xs: &[f64], stop_width: f64, top: f64, scene: &mut Scene) {
        let fits = |line: &TextLine<'_>| line.width() <= stop_width;
        // If any name is too long for its stop, all are shortened as on the discs.
        let all_fit = self.stops.iter().all(|stop| fits(&title_line(stop, &stop.title(self.view))));
        let prefix = if all_fit { "" } else { self.view.common_name_prefix() };
        for (stop, x) in self.reached().iter().zip(xs) {
            if let StopOutcome::Replica { number, refusal } = stop.outcome {
                let badge = CopyBadge::new(number, self.stream.copies.len(), refusal.is_some());
                badge.paint(Point::new(*x, top + 14.0), scene);
            }
            let (title, notes) = (stop.title(self.view), stop.notes(self.view));
            let title = Some(title_line(stop, title.strip_prefix(prefix).unwrap_or(&title))).filter(fits);
            let role = if stop.is_refused() { Role::Bad } else { Role::InkSoft };
            let note = notes.iter().map(|note| TextLine::plain(note, 12.0, role)).find(fits);
            for (line, y) in [(title, top + 68.0), (note, top + 85.0)] {
                draw_lines(line.as_slice(), Point::new(*x, y), Anchor::Middle, scene);
            }
        }
    }
}

fn title_line<'t>(stop: &Stop, title: &'t str) -> TextLine<'t> {
    if stop.is_replica() {
        TextLine::bold(title, 14.0, Role::Ink)
    } else {
        TextLine::plain(title, 13.0, Role::InkSoft)
    }
}
