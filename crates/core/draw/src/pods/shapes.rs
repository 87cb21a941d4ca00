//! The small shapes and texts of which the Pods view is made.

use std::f64::consts::TAU;

use super::picture::{Mark, RequestKind};
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Layer, Scene, Style};
use crate::text_width::text_width;

#[derive(Clone, Copy)]
pub(crate) struct Font {
    pub(crate) size: f64,
    pub(crate) is_bold: bool,
    pub(crate) role: Role,
    pub(crate) anchor: Anchor,
}

pub(crate) const NOTE: Font = Font { size: 12.0, is_bold: false, role: Role::InkSoft, anchor: Anchor::Start };
pub(crate) const NAME: Font = Font { size: 13.0, is_bold: true, role: Role::Ink, ..NOTE };

/// A note is bold in any colour but its own.
pub(crate) fn note_in(role: Role) -> Font {
    Font { role, is_bold: role != Role::InkSoft, ..NOTE }
}

impl Font {
    pub(crate) fn centred(self) -> Self {
        Self { anchor: Anchor::Middle, ..self }
    }

    pub(crate) fn width(self, text: &str) -> f64 {
        // The upper bound would shorten names that fit, and every text here has padding beside it.
        text_width(text, self.size, self.is_bold) * 0.9
    }

    pub(crate) fn write(self, text: &str, at: Point, scene: &mut Scene) {
        let label = scene.add_text(at, self.role, self.anchor, text);
        label.size = self.size;
        label.strong = self.is_bold;
    }

    /// Keeps the end of a name, by which pods differ.
    pub(crate) fn shorten(self, name: &str, width: f64) -> String {
        if self.width(name) <= width {
            return name.to_owned();
        }
        let words = name.match_indices('-').map(|(at, _)| &name[at + 1..]).filter(|rest| rest.len() > 4);
        let letters = name.char_indices().map(|(at, _)| format!("…{}", &name[at..]));
        words.map(str::to_owned).chain(letters).find(|rest| self.width(rest) <= width).unwrap_or_default()
    }

    /// The longer wording if that fits.
    pub(crate) fn choose(self, [long, short]: [&str; 2], width: f64) -> &str {
        if self.width(long) <= width { long } else { short }
    }
}

pub(crate) fn paint_box(rect: Rect, radius: f64, fill: Role, border: (Role, Style), scene: &mut Scene) {
    for (role, style) in [(fill, Style::Fill), border] {
        rect.add_rounded_outline(radius, scene.add_layer(role, style));
    }
}

pub(crate) const HAIRLINE: (Role, Style) = (Role::Mute, Style::Stroke(1.0));

pub(crate) fn paint_tint(rect: Rect, radius: f64, scene: &mut Scene) {
    rect.add_rounded_outline(radius, scene.add_layer(Role::Line, Style::Fill).with_opacity(0.58));
}

pub(crate) fn add_line(points: impl IntoIterator<Item = Point>, layer: &mut Layer) {
    layer.starts.push(layer.points.len() as u32);
    layer.points.extend(points);
}

pub(crate) fn paint_strokes(strokes: &[&[(f64, f64)]], center: Point, role: Role, scene: &mut Scene) {
    let layer = scene.add_layer(role, Style::Stroke(1.6));
    for stroke in strokes {
        add_line(stroke.iter().map(|(x, y)| center.offset(*x, *y)), layer);
    }
}

/// `from` and `to` are in turns, clockwise from the top.
pub(crate) fn arc(center: Point, radius: f64, from: f64, to: f64) -> impl Iterator<Item = Point> {
    let steps = ((to - from).abs() * 36.0).ceil().max(1.0);
    (0..=steps as u32).map(move |step| {
        let (sine, cosine) = ((from + (to - from) * f64::from(step) / steps) * TAU).sin_cos();
        center.offset(radius * sine, -radius * cosine)
    })
}

pub(crate) fn paint_disk(center: Point, role: Role, scene: &mut Scene) {
    let rim = |y: f64, from, to| {
        arc(Point::default(), 6.0, from, to).map(move |point| center.offset(point.x, y + point.y * 0.4))
    };
    let layer = scene.add_layer(role, Style::Stroke(1.3));
    add_line(rim(-4.5, 0.25, 1.25).chain(rim(4.5, 0.25, 0.75)).chain([center.offset(-6.0, -4.5)]), layer);
    add_line(rim(0.0, 0.25, 0.75), layer);
}

/// Paints the inside of a store's box: its symbol, its name, and a note below that.
pub(crate) fn paint_store_label(
    frame: Rect,
    [(name, role), (note, note_role)]: [(&str, Role); 2],
    scene: &mut Scene,
) {
    paint_disk(frame.from.offset(24.0, 26.0), role, scene);
    Font { role, ..NAME }.write(name, frame.from.offset(44.0, 18.0), scene);
    note_in(note_role).write(note, frame.from.offset(44.0, 35.0), scene);
}

/// The size of the pill that stands for the distributor or querier of an ingester's pod.
pub(crate) const PILL_WIDTH: f64 = 88.0;
pub(crate) const PILL_HEIGHT: f64 = 24.0;
pub(crate) const STORE_HEIGHT: f64 = 52.0;
pub(crate) const SENDER_RADIUS: f64 = 20.0;
/// The icon of what picks one of several pods.
pub(crate) const FORK: &[&[(f64, f64)]] =
    &[&[(-7.0, 0.0), (7.0, 0.0)], &[(7.0, -6.0), (2.0, -6.0), (-2.0, 0.0), (2.0, 6.0), (7.0, 6.0)]];

#[derive(Clone, Copy)]
pub(crate) enum PillLook {
    InUse,
    Idle,
    /// No request was counted there.
    Unknown,
}

pub(crate) fn paint_pill(kind: RequestKind, look: PillLook, center: Point, scene: &mut Scene) {
    let pill = Rect::new(center.offset(-PILL_WIDTH / 2.0, -PILL_HEIGHT / 2.0), PILL_WIDTH, PILL_HEIGHT);
    let radius = PILL_HEIGHT / 2.0;
    let mut font = NOTE;
    match look {
        PillLook::InUse => {
            pill.add_rounded_outline(radius, scene.add_layer(Role::Ink, Style::Fill));
            font = note_in(Role::Ground);
        }
        PillLook::Idle => paint_tint(pill, radius, scene),
        PillLook::Unknown => {
            pill.add_rounded_outline(radius, scene.add_layer(Role::Mute, Style::Dashed(1.0)))
        }
    }
    font.centred().write(kind.receiver(), center, scene);
}

/// Log lines for the sender of pushes, and a chart for that of queries.
pub(crate) fn paint_sender_icon(kind: RequestKind, center: Point, radius: f64, scene: &mut Scene) {
    let icon: &[&[_]] = match kind {
        RequestKind::Push => {
            &[&[(-7.0, -5.0), (7.0, -5.0)], &[(-7.0, 0.0), (2.0, 0.0)], &[(-7.0, 5.0), (5.0, 5.0)]]
        }
        RequestKind::Query => {
            &[&[(-7.0, -7.0), (-7.0, 7.0), (7.0, 7.0)], &[(-4.0, 3.0), (-1.0, -2.0), (2.0, 1.0), (6.0, -5.0)]]
        }
    };
    paint_sender(icon, center, radius, scene);
}

pub(crate) fn paint_sender(icon: &[&[(f64, f64)]], center: Point, radius: f64, scene: &mut Scene) {
    for (role, style) in [(Role::Surface, Style::Fill), HAIRLINE] {
        scene.add_layer(role, style).disc(center, radius);
    }
    paint_strokes(icon, center, Role::Ink, scene);
}

impl Mark {
    /// An answer is the usual case, so on a wire it stays in the background.
    pub(crate) fn paint_on_wire(self, center: Point, scene: &mut Scene) {
        self.paint_with(Role::Surface, center, scene);
    }

    pub fn paint(self, center: Point, scene: &mut Scene) {
        self.paint_with(Role::Ink, center, scene);
    }

    pub(super) fn paint_with(self, answer_fill: Role, center: Point, scene: &mut Scene) {
        let (fill, strokes): (_, &[&[_]]) = match self {
            Self::Answered => (answer_fill, &[&[(-4.0, 0.0), (-1.0, 3.0), (4.0, -3.0)]]),
            Self::Failed => (Role::Bad, &[&[(-3.0, -3.0), (3.0, 3.0)], &[(3.0, -3.0), (-3.0, 3.0)]]),
            Self::NotAsked => (Role::Surface, &[&[(-3.5, 0.0), (3.5, 0.0)]]),
            Self::NotAwaited => (Role::Surface, &[&[(0.0, -4.5), (0.0, 0.0), (3.0, 2.0)]]),
        };
        scene.add_layer(fill, Style::Fill).disc(center, 8.5);
        if fill == Role::Surface {
            scene.add_layer(Role::LineStrong, Style::Stroke(1.2)).disc(center, 8.5);
        }
        paint_strokes(
            strokes,
            center,
            if fill == Role::Surface { Role::InkSoft } else { Role::Ground },
            scene,
        );
    }
}
