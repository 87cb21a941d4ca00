//! Draws the walk on a ring with tracks: the tracks at the pin, straightened and magnified.

use std::f64::consts::FRAC_PI_2;

use ringside_engine::base::text::{format_count, plural};

use super::StreamPainter;
use super::marks::{self, ARROW_WIDTH, CopyBadge};
use super::walk::{Stop, StopOutcome};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines};
use crate::ring::area::Rect;
use crate::ring::layout::RingLayout;
use crate::ring::tracks::{KeyRange, PALE, TrackPainter, range_at, search};
use crate::scene::{Anchor, Scene, Style};

const HEADER_HEIGHT: f64 = 26.0;
const ROW_HEIGHT: f64 = 23.0;
const BAR_HEIGHT: f64 = 18.0;
/// The room on each side of the tracks in a wide region: for the title, and for the names.
const SIDE_WIDTH: f64 = 215.0;
const MIN_TITLED_WIDTH: f64 = 760.0;
/// The room for the names in a narrow region.
const NAMES_WIDTH: f64 = 148.0;

pub(super) fn fits(region: Rect, copy_count: usize) -> bool {
    HEADER_HEIGHT + copy_count as f64 * ROW_HEIGHT <= region.height()
}

struct Lens {
    left: f64,
    right: f64,
    pin: f64,
    key: u32,
    pixels_per_key: f64,
}

impl Lens {
    fn x_after_pin(&self, key: u32) -> f64 {
        self.pin + f64::from(key.wrapping_sub(self.key)) * self.pixels_per_key
    }

    fn x_before_pin(&self, key: u32) -> f64 {
        self.pin - f64::from(self.key.wrapping_sub(key)) * self.pixels_per_key
    }
}

impl StreamPainter<'_> {
    pub(super) fn paint_lens(
        &self,
        region: Rect,
        painter: &TrackPainter<'_>,
        layout: &RingLayout,
        scene: &mut Scene,
    ) {
        let Some(last) = self.stops.iter().rfind(|stop| stop.is_replica()) else { return };
        let key = self.stream.key;
        let has_title = region.width() >= MIN_TITLED_WIDTH;
        let start = region.from.x + region.side_margin();
        let end = region.to.x - region.side_margin();
        let left = if has_title { start + SIDE_WIDTH } else { start };
        let right = end - if has_title { SIDE_WIDTH } else { NAMES_WIDTH };
        let pin = left + (right - left) * 0.2;
        let pixels_per_key = (right - pin) * 0.75 / f64::from(last.token.wrapping_sub(key).max(1));
        let lens = Lens { left, right, pin, key, pixels_per_key };

        let mut top = region.from.y + HEADER_HEIGHT;
        for ranges in painter.tracks.ranges() {
            let Some(range) = range_at(ranges, key) else { continue };
            let is_its_stop = |stop: &&Stop| stop.is_replica() && stop.ingester == range.ingester;
            let Some(stop) = self.stops.iter().find(is_its_stop) else { continue };
            self.paint_row(&lens, top, (ranges, stop), painter, scene);
            if self.reached().contains(stop) {
                self.label_row(stop, Rect::new(Point::new(right + 6.0, top), end - right, BAR_HEIGHT), scene);
            }
            top += ROW_HEIGHT;
        }

        let handle = Point::new(pin, region.from.y + 13.0);
        let xs: Vec<_> = self.stops.iter().map(|stop| lens.x_after_pin(stop.token)).collect();
        let zoom =
            format!("magnified {}×", format_count((pixels_per_key / layout.pixels_per_key()).ceil() as u64));
        let zoom = TextLine::plain(&zoom, 12.0, Role::InkSoft);
        let tip = Point::new(self.progress.position(pin, &xs).min(right - zoom.width() - 10.0), handle.y);
        if tip.x > pin + 20.0 {
            scene.add_layer(Role::Ink, Style::Stroke(ARROW_WIDTH)).line(handle, tip.offset(-8.0, 0.0));
            marks::paint_arrowhead(tip, FRAC_PI_2, scene);
        }
        draw_lines(&[zoom], Point::new(right - 2.0, handle.y), Anchor::End, scene);
        marks::paint_needle(handle, Point::new(pin, top), 6.0, scene);

        if has_title {
            let crossing = format!("The pin crosses {},", plural(self.stream.copies.len() as u64, "range"));
            let title = [
                TextLine::bold("The walk", 14.0, Role::Ink),
                TextLine::plain("A range ends at a token.", 13.0, Role::InkSoft),
                TextLine::plain(&crossing, 13.0, Role::InkSoft),
                TextLine::plain("one for each copy.", 13.0, Role::InkSoft),
            ];
            draw_lines(&title, Point::new(start, region.from.y + 58.0), Anchor::Start, scene);
        }
    }

    fn paint_row(
        &self,
        lens: &Lens,
        top: f64,
        (ranges, stop): (&[KeyRange], &Stop),
        painter: &TrackPainter<'_>,
        scene: &mut Scene,
    ) {
        let mut paint_bar = |from: f64, to: f64, ingester: u32, is_at_pin: bool| {
            let from = from.max(lens.left);
            let width = to.min(lens.right) - from - if is_at_pin { 0.0 } else { 2.0 };
            let part = painter.part(ingester);
            let (style, opacity) = if !part.is_available || is_at_pin && stop.is_refused() {
                (Style::Stroke(1.2), 1.0)
            } else {
                (Style::Fill, if is_at_pin || part.is_selected { 1.0 } else { PALE })
            };
            if width >= 1.0 {
                let layer = scene.add_layer(self.view.colour(ingester), style).with_opacity(opacity);
                layer.rect_with_radius(Point::new(from, top), width, BAR_HEIGHT, 3.0);
            }
        };
        let at_pin = search(ranges, lens.key);
        let token_x = lens.x_after_pin(stop.token);
        paint_bar(lens.x_before_pin(ranges[at_pin].first), token_x, stop.ingester, true);
        for distance in 1..ranges.len() {
            let before = ranges[(at_pin + ranges.len() - distance) % ranges.len()];
            let after = ranges[(at_pin + distance) % ranges.len()];
            if lens.x_before_pin(before.last) < lens.left && lens.x_after_pin(after.first) > lens.right {
                break;
            }
            paint_bar(
                lens.x_before_pin(before.first),
                lens.x_before_pin(before.last),
                before.ingester,
                false,
            );
            // A track is cut at key 0, but the bar at the pin goes on to its token.
            let from = lens.x_after_pin(after.first).max(token_x);
            paint_bar(from + 2.0, lens.x_after_pin(after.last) + 2.0, after.ingester, false);
        }

        let notes = stop.notes(self.view);
        let note = match notes.last() {
            Some(reason) if stop.is_refused() => TextLine::plain(reason, 12.0, Role::Bad),
            _ if !painter.part(stop.ingester).is_available => return,
            _ => TextLine::plain("its token ›", 12.0, self.view.colour(stop.ingester).text_role()),
        };
        if note.width() + 8.0 < token_x - lens.pin {
            scene.add_text(
                Point::new(token_x - 7.0, top + BAR_HEIGHT / 2.0),
                note.role,
                Anchor::End,
                note.text,
            );
        }
    }

    fn label_row(&self, stop: &Stop, room: Rect, scene: &mut Scene) {
        let StopOutcome::Replica { number, .. } = stop.outcome else { return };
        let badge = CopyBadge::new(number, self.stream.copies.len(), stop.is_refused());
        let (for_badge, for_name) = room.split_at_x(badge.size().width + 12.0);
        badge.paint(for_badge.center(), scene);

        let name = stop.title(self.view);
        let role = if stop.is_refused() { Role::Bad } else { Role::Ink };
        let names = [&name, &name[self.view.common_name_prefix().len()..]];
        let mut lines = names.into_iter().map(|name| TextLine::bold(name, 13.0, role));
        let line = lines.find(|line| line.width() <= for_name.width());
        draw_lines(line.as_slice(), Point::new(for_name.from.x, room.center().y), Anchor::Start, scene);
    }
}
