//! Draws a walk as a straight strip below the ring. With 128 tokens for each ingester, the whole walk covers a
//! few pixels of the band, so the strip magnifies it and spaces the tokens evenly.

use std::f64::consts::FRAC_PI_2;
use std::time::Duration;

use super::marks::{self, ARROW_WIDTH, ARROWHEAD_LENGTH};
use super::walk::{Progress, Stop, StopOutcome, Walk};
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::ring::annotations::{TextLine, draw_lines};
use crate::draw::ring::area::Rect;
use crate::draw::ring::colours::Shade;
use crate::draw::ring::view::RingView;
use crate::draw::scene::{Anchor, Scene, Style};

pub(super) const HEIGHT: f64 = 90.0;
const STOP_RADIUS: f64 = 10.0;
const BAND_HEIGHT: f64 = 14.0;
/// The room that a stop needs for a note, and the most that it takes.
const MIN_STOP_WIDTH: f64 = 85.0;
const MAX_STOP_WIDTH: f64 = 170.0;
/// The room for the handle, before the first stop’s.
const LEAD_IN: f64 = 30.0;

/// A walk, laid out from left to right.
pub(super) struct WalkStrip {
    bounds: Rect,
    stops: Vec<Stop>,
    stop_width: f64,
    progress: Progress,
}

impl WalkStrip {
    pub(super) fn new(walk: &Walk, elapsed: Option<Duration>, region: Rect) -> Self {
        let room = region.width() - 16.0 - LEAD_IN;
        let stops = walk.condensed((room / MIN_STOP_WIDTH) as usize);
        let stop_width = (room / stops.len().max(1) as f64).min(MAX_STOP_WIDTH);
        let width = LEAD_IN + stop_width * stops.len() as f64;
        let bounds = Rect::new(Point::new(region.center().x - width / 2.0, region.from.y), width, HEIGHT);
        Self { bounds, progress: Progress::new(elapsed, stops.len()), stops, stop_width }
    }

    /// The stops that the arrow has reached.
    pub(super) fn reached(&self) -> &[Stop] {
        &self.stops[..self.progress.reached]
    }

    pub(super) fn paint(&self, view: &RingView, shades: &[Shade], scene: &mut Scene) {
        let Rect { from: Point { x: left, y: top }, to: Point { x: right, .. } } = self.bounds;
        let (arrow_y, band_y) = (top + 14.0, top + 38.0);
        let xs: Vec<_> = (0..self.stops.len())
            .map(|index| left + LEAD_IN + (index as f64 + 0.5) * self.stop_width)
            .collect();
        // A token owns the keys before it.
        let mut slice_start = left;
        for (stop, x) in self.stops.iter().zip(&xs) {
            let Shade { role, opacity } = token_shade(stop, shades);
            let layer = scene.add_layer(role, Style::Stroke(BAND_HEIGHT));
            layer.with_opacity(if stop.is_replica() { opacity } else { 0.28 });
            layer.line(Point::new(slice_start, band_y), Point::new(*x, band_y));
            slice_start = *x;
        }
        let rest = scene.add_layer(Role::Line, Style::Stroke(BAND_HEIGHT));
        rest.line(Point::new(slice_start, band_y), Point::new(right, band_y));
        for (stop, x) in self.stops.iter().zip(&xs) {
            let center = Point::new(*x, band_y);
            scene.add_layer(Role::Ground, Style::Fill).disc(center, 7.5);
            scene.add_layer(token_shade(stop, shades).role, Style::Fill).disc(center, 5.0);
        }
        let handle = Point::new(left + 14.0, arrow_y);
        let tip = Point::new(self.progress.position(handle.x, &xs) - STOP_RADIUS - 2.0, arrow_y);
        if tip.x > handle.x + ARROWHEAD_LENGTH {
            let shaft_end = Point::new(tip.x - ARROWHEAD_LENGTH * 0.8, arrow_y);
            scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH)).line(handle, shaft_end);
            marks::paint_arrowhead(tip, FRAC_PI_2, scene);
        }
        marks::paint_handle(handle, Point::new(handle.x, band_y + BAND_HEIGHT / 2.0 + 2.0), 7.0, scene);
        let prefix_len = self.name_prefix_to_omit(view);
        for (stop, x) in self.reached().iter().zip(xs) {
            marks::paint_stop(stop, Point::new(x, arrow_y), STOP_RADIUS, scene);
            let title = stop.title(view);
            let is_name = !matches!(stop.outcome, StopOutcome::SkippedRun(_));
            let notes = stop.notes(view);
            let title = Some(marks::title_line(stop, if is_name { &title[prefix_len..] } else { &title }));
            let note = notes.iter().map(|note| marks::note_line(stop, note)).find(|line| self.fits(line));
            for (line, y) in [(title.filter(|line| self.fits(line)), top + 58.0), (note, top + 74.0)] {
                draw_lines(line.as_slice(), Point::new(x, y), Anchor::Middle, scene);
            }
        }
    }

    fn fits(&self, line: &TextLine<'_>) -> bool {
        line.width() <= self.stop_width
    }

    /// If any name is too long for its stop, all are shortened as on the discs.
    fn name_prefix_to_omit(&self, view: &RingView) -> usize {
        let all_fit = self.stops.iter().all(|stop| self.fits(&marks::title_line(stop, &stop.title(view))));
        if all_fit { 0 } else { view.common_name_prefix().len() }
    }
}

fn token_shade(stop: &Stop, shades: &[Shade]) -> Shade {
    match stop.outcome {
        StopOutcome::SkippedRun(_) => Shade::solid(Role::LineStrong),
        _ => shades[stop.ingester as usize],
    }
}
