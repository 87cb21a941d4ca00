//! The pod card: a pod's copy of the ring around its own ingester, with its name and status.

use std::f64::consts::TAU;

use ringside_engine::dskit::ring::DisplayedState;

use super::picture::{Mark, PodCard, PodStatus, RingArc, RingUse};
use super::shapes::{Font, HAIRLINE, NAME, NOTE, add_line, arc, paint_box, paint_disk};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Scene, Style};

/// A card that is at least this high has its text below its ring.
pub(crate) const UPRIGHT_HEIGHT: f64 = 84.0;
const LINE_HEIGHT: f64 = 16.0;

impl PodCard {
    /// `body` is the part of `frame` that has the ring and the text.
    pub(crate) fn paint(&self, frame: Rect, body: Rect, scene: &mut Scene) {
        self.status.paint_frame(frame, scene);
        if self.is_selected {
            frame.add_rounded_outline(12.0, scene.add_layer(Role::Accent, Style::Stroke(2.0)));
        }
        if self.has_pile {
            // The pile's painter arranges the rest around it.
            return;
        }
        if self.has_own_storage {
            paint_disk(Point::new(body.to.x - 15.0, body.from.y + 16.0), Role::InkSoft, scene);
        }
        let radius = if self.has_ingester() { (body.height() / 2.0 - 8.0).min(25.0) } else { 16.0 };
        if body.height() >= UPRIGHT_HEIGHT {
            let center = Point::new(body.center().x, body.from.y + 8.0 + radius);
            self.paint_emblem(center, radius, scene);
            self.paint_text(center.offset(0.0, radius + 13.0), body.width() - 8.0, NOTE.centred(), scene);
        } else {
            let center = Point::new(body.from.x + 10.0 + radius, body.center().y);
            let rise = if self.has_ingester() { LINE_HEIGHT } else { LINE_HEIGHT / 2.0 };
            let first_line = center.offset(radius + 10.0, -rise);
            let padding = if self.has_own_storage { 24.0 } else { 4.0 };
            self.paint_emblem(center, radius, scene);
            self.paint_text(first_line, body.to.x - first_line.x - padding, NOTE, scene);
        }
    }

    fn paint_text(&self, at: Point, width: f64, font: Font, scene: &mut Scene) {
        Font { anchor: font.anchor, ..NAME }.write(&NAME.shorten(&self.name, width), at, scene);
        let with_age = self.status.label_with_age();
        let status = font.choose([&with_age, self.status.label()], width);
        Font { role: self.status.role(), ..font }.write(status, at.offset(0.0, LINE_HEIGHT), scene);
        if self.has_ingester() {
            let role = self.entry_role();
            let in_full = self.entry_label();
            let entry = font.choose([&in_full, self.entry.map_or("no entry", DisplayedState::name)], width);
            Font { role, ..font }.write(entry, at.offset(0.0, 2.0 * LINE_HEIGHT), scene);
        }
    }

    pub(super) fn entry_role(&self) -> Role {
        match self.entry {
            Some(DisplayedState::Unhealthy) if self.status.is_crash() => Role::Bad,
            Some(DisplayedState::ACTIVE) => Role::InkSoft,
            _ => Role::Warn,
        }
    }

    /// Paints the ring and the disc alone.
    pub fn paint_emblem(&self, center: Point, radius: f64, scene: &mut Scene) {
        if let Some(arcs) = &self.ring {
            let thickness = if self.ring_use == RingUse::Bystander { 2.0 } else { (radius * 0.27).max(4.5) };
            paint_ring(arcs, center, radius, thickness, scene);
        }
        self.paint_disc(center, (radius * 0.5).max(10.0), scene);
    }

    pub(super) fn paint_disc(&self, center: Point, disc_radius: f64, scene: &mut Scene) {
        let is_large = disc_radius > 20.0;
        let is_running = self.status.is_running();
        if !is_running {
            scene.add_layer(self.colour, Style::Stroke(1.5)).disc(center, disc_radius);
        } else if self.has_ingester() {
            scene.add_layer(self.colour, Style::Fill).disc(center, disc_radius);
        }
        let number = self.name.rsplit(|letter: char| !letter.is_ascii_digit()).next().unwrap_or_default();
        if self.has_ingester() && number.len() <= 3 {
            let role = if is_running { self.colour.text_role() } else { Role::InkSoft };
            let size = if number.len() == 3 { 9.0 } else { 12.0 } * if is_large { 1.5 } else { 1.0 };
            Font { size, role, ..NAME.centred() }.write(number, center, scene);
        }
        if self.status.is_crash() {
            let shift = if is_large { disc_radius * 0.8 } else { disc_radius + 1.0 };
            let badge = center.offset(shift, -shift);
            scene.add_layer(Role::Bad, Style::Fill).disc(badge, 6.5);
            scene.add_layer(Role::Ground, Style::Stroke(1.4)).cross(badge, 2.4);
        }
    }

    /// The colour of its dot while it is folded.
    pub(super) fn dot_role(&self) -> Role {
        if self.status.is_crash() || self.marks.contains(&Some(Mark::Failed)) {
            Role::Bad
        } else if self.is_troubled() {
            Role::Warn
        } else {
            self.colour
        }
    }
}

impl PodStatus {
    pub(super) fn role(self) -> Role {
        match self {
            _ if self.is_crash() => Role::Bad,
            _ if self.is_running() && self != Self::Ready => Role::Warn,
            _ => Role::InkSoft,
        }
    }

    pub(crate) fn paint_frame(self, frame: Rect, scene: &mut Scene) {
        if self.is_running() {
            return paint_box(frame, 12.0, Role::Surface, HAIRLINE, scene);
        }
        let border = if self.is_crash() { Role::Bad } else { Role::LineStrong };
        paint_box(frame, 12.0, Role::Ground, (border, Style::Dashed(1.0)), scene);
    }
}

pub(crate) fn paint_ring(arcs: &[RingArc], center: Point, radius: f64, thickness: f64, scene: &mut Scene) {
    if arcs.is_empty() {
        scene.add_layer(Role::LineStrong, Style::Dotted(1.5)).disc(center, radius - thickness / 2.0);
    }
    let gap = match arcs.len() {
        1 => 0.0,
        2..=6 => 1.0,
        _ => 0.5,
    };
    for (index, entry) in arcs.iter().enumerate() {
        let (style, inset) = if entry.is_unhealthy { (Style::Stroke(1.0), 0.5) } else { (Style::Fill, 0.0) };
        let margin = (gap + inset) / (TAU * radius);
        let from = index as f64 / arcs.len() as f64 + margin;
        let to = (index + 1) as f64 / arcs.len() as f64 - margin;
        let outer = || arc(center, radius - inset, from, to);
        let inner = arc(center, radius - thickness + inset, to, from);
        add_line(outer().chain(inner).chain(outer().take(1)), scene.add_layer(entry.colour, style));
    }
}
