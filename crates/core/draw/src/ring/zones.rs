//! Draws each zone as a tinted area behind its ingesters, with its name.

use std::f64::consts::{PI, TAU};

use super::annotations::{TextLine, try_draw_lines};
use super::area::Rect;
use super::layout::{DetailLevel, RingLayout, Sector, angle_at, polar};
use super::occupancy::Occupancy;
use super::view::{IngesterView, RingView};
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Layer, Scene, Style};
use crate::snapshot::ProcessState;

/// A part of an annulus with rounded ends. Angles are radians from 12 o’clock.
struct ZoneArea {
    from: f64,
    to: f64,
    inner_radius: f64,
    outer_radius: f64,
    /// How far each rounded end reaches beyond `from` and `to`, in pixels.
    end_length: f64,
}

impl ZoneArea {
    fn new(sector: &Sector, layout: &RingLayout) -> Self {
        let row_radius = layout.discs.first().map_or(0.0, |disc| disc.distance(layout.center));
        let disc_radius = layout.rim_radius();
        let room = layout.inner_radius() - row_radius - disc_radius - 2.0;
        let padding = (layout.radius * 0.03).min(room).max(0.0);
        let (inner_radius, outer_radius) = (sector.inner - padding, row_radius + disc_radius + padding);
        if layout.scale == DetailLevel::Dots {
            return Self { from: sector.from, to: sector.to, inner_radius, outer_radius, end_length: 3.0 };
        }
        // The ends are concentric with the zone’s first and last disc.
        let angles = layout.discs.iter().map(|disc| angle_at(layout.center, *disc).rem_euclid(TAU));
        let (from, to) = angles
            .filter(|angle| (sector.from..sector.to).contains(angle))
            .fold((sector.to, sector.from), |(from, to), angle| (from.min(angle), to.max(angle)));
        Self { from, to, inner_radius, outer_radius, end_length: disc_radius + padding }
    }

    fn contains(&self, center: Point, point: Point) -> bool {
        let distance = point.distance(center);
        let margin = self.end_length / distance.max(1.0);
        let angle = (angle_at(center, point) - self.from + margin).rem_euclid(TAU);
        (self.inner_radius..=self.outer_radius).contains(&distance)
            && angle <= self.to - self.from + 2.0 * margin
    }

    /// One closed outline, because overlapping shapes would show through each other.
    fn outline(&self, center: Point, layer: &mut Layer) {
        const END_STEPS: u32 = 12;
        const MAX_STEP_ANGLE: f64 = 0.06;

        let (middle, half_width) =
            ((self.inner_radius + self.outer_radius) / 2.0, (self.outer_radius - self.inner_radius) / 2.0);
        let side_steps = ((self.to - self.from) / MAX_STEP_ANGLE).ceil().max(1.0) as u32;
        layer.move_to(polar(center, self.from, self.outer_radius));
        for (start, end, side) in [(self.from, self.to, 1.0), (self.to, self.from, -1.0)] {
            for step in 1..=side_steps {
                let angle = start + (end - start) * f64::from(step) / f64::from(side_steps);
                layer.line_to(polar(center, angle, middle + side * half_width));
            }
            for step in 1..=END_STEPS {
                let (along, across) = (PI * f64::from(step) / f64::from(END_STEPS)).sin_cos();
                let on_axis = polar(center, end, middle + side * half_width * across);
                layer.line_to(polar(on_axis, end + PI / 2.0, side * self.end_length * along));
            }
        }
    }
}

/// The zone whose area contains `point`.
pub(super) fn zone_at(layout: &RingLayout, point: Point) -> Option<u16> {
    let mut sectors = layout.sectors.iter();
    sectors
        .find(|sector| ZoneArea::new(sector, layout).contains(layout.center, point))
        .map(|sector| sector.zone)
}

/// Draws the areas. The `highlighted` zone is outlined.
pub(super) fn paint(view: &RingView, layout: &RingLayout, highlighted: Option<u16>, scene: &mut Scene) {
    for sector in &layout.sectors {
        let area = ZoneArea::new(sector, layout);
        // A followed heartbeat is the only thing in colour.
        let role = if view.followed.is_some() { Role::Mute } else { view.zone_colour(sector.zone) };
        area.outline(layout.center, scene.add_layer(role, Style::Fill).with_opacity(0.14));
        if highlighted == Some(sector.zone) {
            area.outline(layout.center, scene.add_layer(role, Style::Stroke(2.0)));
        }
    }
}

/// What is wrong with a zone of several ingesters, if it is wrong with all of them. The zone’s label then
/// stands for theirs.
pub(super) fn shared_problem(view: &RingView, zone: u16) -> Option<&'static str> {
    let members = || view.ingesters.iter().filter(|ingester| ingester.zone == zone);
    let is_unhealthy = |ingester: &IngesterView| ingester.entry.is_some_and(|entry| entry.is_unhealthy());
    if !view.has_zones() || members().nth(1).is_none() {
        None
    } else if members().all(is_unhealthy) {
        Some("UNHEALTHY")
    } else {
        members().all(|ingester| ingester.process == ProcessState::Down).then_some("down")
    }
}

/// Draws each zone’s name between its ingesters and the centre. Returns the bounding boxes with their zone
/// indices.
pub(super) fn label(
    view: &RingView,
    layout: &RingLayout,
    occupancy: &mut Occupancy,
    scene: &mut Scene,
) -> Vec<(Rect, u16)> {
    /// The minimum distance of a zone’s name from the centre. Any nearer, the name could belong to any zone.
    const MIN_CENTER_DISTANCE: f64 = 14.0;

    let font_size = if layout.radius > 180.0 { 14.0 } else { 12.0 };
    let mut zone_rects = Vec::new();
    for sector in &layout.sectors {
        let name = view.zones.get(sector.zone as usize).map_or("", |name| &**name);
        let name = TextLine::bold(if name.is_empty() { "no zone" } else { name }, font_size, Role::Ink);
        let problem =
            shared_problem(view, sector.zone).map(|problem| TextLine::plain(problem, 12.0, Role::Bad));
        let lines: Vec<_> = [Some(name), problem].into_iter().flatten().collect();
        let half_width = lines.iter().map(TextLine::width).fold(0.0, f64::max) / 2.0;
        let inner_radius = ZoneArea::new(sector, layout).inner_radius;
        let mid_angle = (sector.from + sector.to) / 2.0;
        let angle_step = (sector.to - sector.from) / 8.0;
        let candidates = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].into_iter().flat_map(|step| {
            let angle = mid_angle + step * angle_step;
            // On the left and right of the ring, a wide text needs a larger offset to clear the ingesters.
            let offset = 4.0 + 9.0 * lines.len() as f64 * angle.cos().abs() + half_width * angle.sin().abs();
            let distances =
                [0.0, -8.0, 14.0, 30.0, -40.0, -70.0].map(|extra| inner_radius - offset - extra).into_iter();
            distances
                .filter(|distance| *distance >= MIN_CENTER_DISTANCE)
                .map(move |distance| polar(layout.center, angle, distance))
        });
        // A small ring may only have room in the corners around it.
        let outside = [0.0, 1.0, -1.0, 2.0, -2.0, 3.0, -3.0].map(|step| {
            polar(layout.center, mid_angle + step * angle_step, layout.radius + half_width + 12.0)
        });
        if candidates.chain(outside).any(|position| try_draw_lines(&lines, position, occupancy, scene)) {
            zone_rects.extend(
                occupancy.text_bounds.iter().rev().take(lines.len()).map(|rect| (*rect, sector.zone)),
            );
        }
    }
    zone_rects
}
