//! A band of states along a time axis, and the shapes that diagrams with such an axis share.

use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;

use super::axis::Axis;
use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::Rect;
use crate::scene::{Anchor, Scene, Style};
use crate::text_width::text_width;

pub const BAND_HEIGHT: f64 = 28.0;

/// A state that lasts until the next one begins.
#[derive(Debug, Clone, PartialEq)]
pub struct Segment {
    pub from: Instant,
    pub role: Role,
    /// The first text that fits is shown, or else the last one in a smaller size.
    pub texts: Vec<String>,
}

pub const fn member_role(state: MemberState) -> Role {
    match state {
        MemberState::Alive => Role::Good,
        MemberState::Suspect => Role::Warn,
        MemberState::Dead => Role::Bad,
        MemberState::Left => Role::InkSoft,
    }
}

/// Paints the segments up to `end`, with their upper edge at `top`.
pub fn paint_band(segments: &[Segment], end: Instant, axis: &Axis, top: f64, scene: &mut Scene) {
    let ends = segments.iter().skip(1).map(|next| next.from.min(end)).chain([end]);
    for (segment, to) in segments.iter().zip(ends).filter(|(segment, to)| segment.from < *to) {
        let (left, right) = (axis.x(segment.from) + 1.0, axis.x(to) - 1.0);
        let area = Rect::new(Point::new(left, top), right - left, BAND_HEIGHT);
        paint_tinted_box(&area, segment.role, scene);
        let fits = |text: &&String| label_width(text) + 10.0 <= area.width();
        let Some(text) = segment.texts.iter().find(fits).or(segment.texts.last()) else { continue };
        let size = (12.0 * (area.width() - 4.0) / label_width(text)).min(12.0).floor();
        if size >= 8.0 {
            let padding = ((area.width() - label_width(text) * size / 12.0) / 2.0).min(10.0);
            let at = Point::new(left + padding, area.center().y);
            let label = scene.add_text(at, segment.role, Anchor::Start, text);
            (label.size, label.strong) = (size, true);
        }
    }
}

pub fn paint_tinted_box(area: &Rect, role: Role, scene: &mut Scene) {
    let layers = [
        (Role::Ground, Style::Fill, 1.0),
        (role, Style::Fill, if role == Role::Ink { 0.03 } else { 0.1 }),
        (role, Style::Stroke(1.0), 0.8),
    ];
    for (role, style, opacity) in layers {
        area.add_rounded_outline(5.0, scene.add_layer(role, style).with_opacity(opacity));
    }
}

/// Paints a pod's disc, with the number that its name ends with if that fits.
pub fn paint_pod_disc(center: Point, radius: f64, pod: u32, name: &str, scene: &mut Scene) {
    let role = Role::owner(pod);
    scene.add_layer(role, Style::Fill).disc(center, radius);
    let number = &name[name.trim_end_matches(|c: char| c.is_ascii_digit()).len()..];
    if number.len() <= 3 && radius > 8.0 {
        let label = scene.add_text(center, role.text_role(), Anchor::Middle, number);
        (label.size, label.strong) = (if number.len() == 3 { 10.0 } else { radius.max(11.0) }, true);
    }
}

/// Paints the mark of a process that was killed.
pub fn paint_death(center: Point, scene: &mut Scene) {
    scene.add_layer(Role::Bad, Style::Fill).disc(center, 8.0);
    scene.add_layer(Role::Ground, Style::Stroke(1.8)).cross(center, 3.0);
}

/// The width of a label in the default size.
pub fn label_width(text: &str) -> f64 {
    text_width(text, 11.0, false)
}
