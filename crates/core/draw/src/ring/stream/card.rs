//! Draws a stream’s labels in a box, with their hash.

use std::f64::consts::{PI, TAU};

use ringside_engine::base::text::{ellipsize, format_count};

use crate::geometry::{Point, angle_of};
use crate::palette::Role;
use crate::ring::annotations::{MONO_CHAR_WIDTH, TextLine, draw_lines};
use crate::ring::area::Rect;
use crate::ring::layout::{RingLayout, angle_at, polar};
use crate::ring::occupancy::Occupancy;
use crate::ring::view::TracedStream;
use crate::scene::{Anchor, Scene, Style};

const FONT_SIZE: f64 = 14.0;
const BOX_HEIGHT: f64 = 30.0;
const PADDING: f64 = 9.0;
const HASH_HEIGHT: f64 = 19.0;
/// The height of a row that holds the box and the hash side by side.
pub(super) const ROW_HEIGHT: f64 = BOX_HEIGHT + 8.0;

struct Card {
    labels: String,
    note: String,
    /// A stream that was dragged has a position, but no labels that hash to it.
    is_position: bool,
}

impl Card {
    fn new(stream: &TracedStream, max_chars: usize) -> Self {
        let (is_position, key) = (stream.labels.is_empty(), format_count(stream.key.into()));
        let labels = if is_position { "no labels".to_owned() } else { ellipsize(&stream.labels, max_chars) };
        Self { labels, note: format!("{} {key}", if is_position { "position" } else { "hash" }), is_position }
    }

    fn labels_line(&self) -> TextLine<'_> {
        let role = if self.is_position { Role::InkSoft } else { Role::Ink };
        TextLine { is_monospace: true, ..TextLine::plain(&self.labels, FONT_SIZE, role) }
    }

    fn note_line(&self) -> TextLine<'_> {
        TextLine::plain(&self.note, 12.0, Role::InkSoft)
    }

    fn box_width(&self) -> f64 {
        self.labels_line().width() + 2.0 * PADDING
    }

    fn paint_box(&self, top_left: Point, scene: &mut Scene) -> Rect {
        let bounds = Rect::new(top_left, self.box_width(), BOX_HEIGHT);
        bounds.paint_box(Role::LineStrong, 1.0, scene);
        draw_lines(&[self.labels_line()], bounds.center(), Anchor::Middle, scene);
        bounds
    }
}

/// Draws the box and the hash side by side in `row`. Returns the box.
pub(super) fn paint_in_row(stream: &TracedStream, row: Rect, scene: &mut Scene) -> Rect {
    const GAP: f64 = 10.0;

    let hash_width = Card::new(stream, 1).note_line().width() + GAP;
    let room = row.width() - hash_width - 2.0 * PADDING - 8.0;
    let card = Card::new(stream, ((room / (FONT_SIZE * MONO_CHAR_WIDTH)) as usize).max(4));
    let left = row.center().x - (card.box_width() + hash_width) / 2.0;
    let bounds = card.paint_box(Point::new(left, row.from.y + 4.0), scene);
    draw_lines(&[card.note_line()], Point::new(bounds.to.x + GAP, bounds.center().y), Anchor::Start, scene);
    bounds
}

/// Draws the box, with the hash below it, outside the ring and as near to the stream as there is room. Returns
/// the box.
pub(super) fn paint_beside(
    stream: &TracedStream,
    explains_itself: bool,
    stays_near: bool,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Option<Rect> {
    /// A card farther from the stream than this gets a line to it.
    const MAX_ADJACENT_DISTANCE: f64 = 30.0;

    let (card, bounds) = [36, 24, 14].into_iter().find_map(|max_chars| {
        let mut card = Card::new(stream, max_chars);
        if explains_itself {
            card.note = "a log stream".into();
        }
        let width = card.box_width().max(card.note_line().width());
        let bounds = find_room(stream.key, width, stays_near, layout, occupancy)?;
        Some((card, bounds))
    })?;
    let handle = layout.point_at_key(stream.key, layout.lane_radius());
    if bounds.distance(handle) > MAX_ADJACENT_DISTANCE {
        // A straight line would cut through the band, so this one follows it.
        let (center, lane) = (layout.center, layout.lane_radius());
        let end = bounds.nearest_point(polar(center, angle_at(center, bounds.center()), lane));
        let start_angle = angle_at(center, handle);
        let sweep = (angle_at(center, end) - start_angle + PI).rem_euclid(TAU) - PI;
        let layer = scene.add_layer(Role::LineStrong, Style::Dotted(1.6));
        layer.move_to(polar(center, start_angle + sweep.signum() * layout.stop_radius() / lane, lane));
        for t in (2..=12).map(|step| f64::from(step) / 12.0) {
            layer.line_to(polar(
                center,
                start_angle + sweep * t,
                lane + (end.distance(center) - lane) * t * t,
            ));
        }
    }
    occupancy.text_bounds.push(bounds);
    let x = bounds.center().x;
    draw_lines(&[card.note_line()], Point::new(x, bounds.to.y - 7.0), Anchor::Middle, scene);
    Some(card.paint_box(Point::new(x - card.box_width() / 2.0, bounds.from.y), scene))
}

/// A free place for a card. The walk goes clockwise, so the other direction is tried first, unless the card
/// `stays_near`.
fn find_room(
    key: u32,
    width: f64,
    stays_near: bool,
    layout: &RingLayout,
    occupancy: &Occupancy,
) -> Option<Rect> {
    /// The distance between the places that are tried, in pixels along the lane.
    const STEP: f64 = 12.0;
    const MAX_STEPS: u32 = 22;
    const MARGIN: f64 = 6.0;

    let height = BOX_HEIGHT + HASH_HEIGHT;
    let clearance = layout.lane_radius() + layout.stop_radius() + 6.0;
    let steps = || (1..MAX_STEPS).map(f64::from);
    let steps_back = if stays_near { 0 } else { MAX_STEPS as usize };
    let backwards = || steps().map(|step| -step);
    let offsets = [0.0]
        .into_iter()
        .chain(backwards().take(steps_back))
        .chain(steps())
        .chain(backwards().skip(steps_back));
    let viewport = occupancy.viewport;
    let mut candidates = offsets.map(|offset| {
        let angle = angle_of(f64::from(key)) + offset * STEP / clearance;
        let anchor = polar(layout.center, angle, clearance);
        // The card slides around its anchor, so that the part of it nearest to the ring is there.
        let outwards = polar(Point::default(), angle, 3.0);
        let left = anchor.x + (outwards.x.clamp(-1.0, 1.0) - 1.0) * width / 2.0;
        let top = anchor.y + (outwards.y.clamp(-1.0, 1.0) - 1.0) * height / 2.0;
        let left = left.min(viewport.to.x - width - MARGIN).max(viewport.from.x + MARGIN);
        let top = top.min(viewport.to.y - height - MARGIN).max(viewport.from.y + MARGIN);
        Rect::new(Point::new(left, top), width, height)
    });
    candidates.find(|bounds| occupancy.is_free(bounds))
}
