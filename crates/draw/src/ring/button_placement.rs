//! Finds a free position for a button on a painted ring diagram.

use std::f64::consts::{PI, TAU};

use super::area::Rect;
use super::layout::{RingLayout, angle_at, polar};
use super::occupancy::{Occupancy, sample_line};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Scene, Style};
use crate::text_width::text_width;

/// Finds positions that avoid discs, bands and text. A button may cover thin lines, unless they show
/// a failure.
#[derive(Debug)]
pub struct ButtonPlacer {
    occupancies: Vec<Occupancy>,
    canvas: Rect,
}

/// A button's font size. This and the padding and height below are in pixels.
const BUTTON_FONT_SIZE: f64 = 13.0;
const BUTTON_PADDING: f64 = 26.0;
/// Large enough for touch input.
const BUTTON_HEIGHT: f64 = 40.0;
/// The room that stays free around a button.
const BUTTON_MARGIN: f64 = 6.0;
/// How far from a disc to search, in pixels.
const MAX_SEARCH_DISTANCE: u32 = 260;
const SEARCH_STEP: u32 = 6;

impl ButtonPlacer {
    /// Collects the occupied areas of a canvas that shows these rings.
    pub fn new<'l>(layouts: impl Iterator<Item = &'l RingLayout>, size: Size, scene: &Scene) -> Self {
        Self::within(layouts, Rect::new(Point::default(), size.width, size.height), scene)
    }

    /// Like `new`, for a part of the canvas.
    pub fn within<'l>(layouts: impl Iterator<Item = &'l RingLayout>, canvas: Rect, scene: &Scene) -> Self {
        let text_rects = scene.labels().map(|(label, text)| {
            Rect::from_text(label.at, label.anchor, text_width(text, label.size, label.strong), label.size)
        });
        let text_rects: Vec<_> = text_rects.into_iter().collect();
        let failure_layers =
            scene.layers().filter(|layer| layer.role == Role::Bad && matches!(layer.style, Style::Dashed(_)));
        let segments = failure_layers.flat_map(|layer| layer.lines()).flat_map(|line| line.windows(2));
        let failure_lines: Vec<_> = segments.map(|ends| sample_line(ends[0], ends[1])).collect();
        let to_occupancy = |layout: &RingLayout| {
            let mut occupancy = Occupancy::new(layout, canvas);
            occupancy.reserve_outside_band(layout.lane_radius() + layout.stop_radius() - BUTTON_MARGIN);
            occupancy.text_bounds.clone_from(&text_rects);
            occupancy.lines.clone_from(&failure_lines);
            occupancy
        };
        Self { occupancies: layouts.map(to_occupancy).collect(), canvas }
    }

    /// The centre for a button with this text, as near to an ingester's disc as possible. It stays in the disc’s
    /// direction from the ring’s centre, so that it doesn't seem to belong to another ingester or zone.
    pub fn place_beside(&self, layout: &RingLayout, ingester_index: u32, text: &str) -> Option<Point> {
        let disc = *layout.discs.get(ingester_index as usize)?;
        let (angle, disc_distance) =
            (angle_at(layout.center, disc).rem_euclid(TAU), disc.distance(layout.center));
        let sector = layout.sectors.iter().find(|sector| (sector.from..sector.to).contains(&angle));
        let max_turn = sector.map_or(PI / layout.discs.len().min(12) as f64, |sector| {
            (angle - sector.from).min(sector.to - angle)
        });
        let offsets = (0..MAX_SEARCH_DISTANCE).step_by(SEARCH_STEP as usize).map(f64::from);
        let distances =
            offsets.flat_map(|offset| [(disc_distance - offset).max(0.0), disc_distance + offset]);
        let mut candidates = distances.flat_map(|distance| {
            [0.0, 0.4, -0.4, 0.8, -0.8].map(|turn| polar(layout.center, angle + turn * max_turn, distance))
        });
        candidates.find(|center| self.has_room_for_button(*center, text))
    }

    /// The centre for a button with this text between the rings centred at `a` and `b`: at their midpoint, or
    /// as near to it as there is room.
    pub fn place_between(&self, a: Point, b: Point, text: &str) -> Option<Point> {
        let middle = Point::new((a.x + b.x) / 2.0, (a.y + b.y) / 2.0);
        let (width, height) = (self.canvas.width(), self.canvas.height());
        // If the rings are stacked vertically, the free space is to the side.
        let (dx, dy) = if (a.x - b.x).abs() < 1.0 { (1.0, 0.0) } else { (0.0, 1.0) };
        let max_offset = width.max(height) as u32 / 2;
        let mut candidates = (0..max_offset)
            .step_by(SEARCH_STEP as usize)
            .map(f64::from)
            .flat_map(|offset| [offset, -offset].map(|offset| middle.offset(dx * offset, dy * offset)));
        candidates.find(|center| self.has_room_for_button(*center, text))
    }

    /// The centre for a button with this text in a free corner of the canvas.
    pub fn place_in_corner(&self, text: &str) -> Option<Point> {
        let (dx, dy) = (
            button_bounds(Point::default(), text).width() / 2.0 + 3.0,
            BUTTON_HEIGHT / 2.0 + BUTTON_MARGIN + 3.0,
        );
        let Rect { from, to } = self.canvas;
        let corners = [to.y - dy, from.y + dy].map(|y| [from.x + dx, to.x - dx].map(|x| Point::new(x, y)));
        corners.into_iter().flatten().find(|center| self.has_room_for_button(*center, text))
    }

    fn has_room_for_button(&self, center: Point, text: &str) -> bool {
        let bounds = button_bounds(center, text);
        self.occupancies.iter().all(|occupancy| occupancy.is_free(&bounds))
    }
}

fn button_bounds(center: Point, text: &str) -> Rect {
    let width = text_width(text, BUTTON_FONT_SIZE, true) + BUTTON_PADDING;
    Rect::around(center, Size { width, height: BUTTON_HEIGHT }).grown(BUTTON_MARGIN)
}
