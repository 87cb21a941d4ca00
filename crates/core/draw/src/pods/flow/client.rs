//! Paints the lines that the client still has, because Loki refused them.

use ringside_engine::sim::lines::CLIENT_PATIENCE_SECS;

use super::lines::StreamLines;
use super::motion::BEAT_SECS;
use super::pile::paint_alert;
use super::words::format_span;
use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::shapes::{Font, NOTE, paint_tint};
use crate::ring::Rect;
use crate::scene::{Scene, Style};

/// With its labels.
pub(super) const QUEUE_HEIGHT: f64 = 174.0;
const BOX_SIDE: f64 = 88.0;
const WAITING: Font = Font { role: Role::Warn, is_bold: true, ..NOTE };
const DROPPED: Font = Font { role: Role::Bad, ..WAITING };

/// Paints a dot for each push that waits. Returns where lines fall out, while they do.
pub(super) fn paint_queue(
    lines: &StreamLines,
    top: Point,
    has_details: bool,
    scene: &mut Scene,
) -> Option<Point> {
    let mut next = top;
    if lines.waiting > 0 {
        let frame = Rect::new(top.offset(-BOX_SIDE / 2.0, 12.0), BOX_SIDE, BOX_SIDE);
        WAITING.centred().write(&format!("{} wait", lines.describe_backlog(lines.waiting)), top, scene);
        paint_alert(frame, Role::Warn, Style::Stroke(1.0), scene);
        let layer = scene.add_layer(Role::InkSoft, Style::Fill);
        for index in 0..(lines.waiting as f64 / BEAT_SECS).ceil() as u32 {
            layer.disc(
                frame.from.offset(9.0 + f64::from(index % 8 * 10), 79.0 - f64::from(index / 8 * 10)),
                3.8,
            );
        }
        // Dropped lines fall through this place.
        if lines.dropped == 0 && has_details {
            NOTE.centred().write("in the client", Point::new(top.x, frame.to.y + 12.0), scene);
        }
        next.y = frame.to.y + 48.0;
    }
    if lines.dropped == 0 {
        return None;
    }
    DROPPED.centred().write(&lines.describe_backlog(lines.dropped), next, scene);
    Font { is_bold: false, ..DROPPED.centred() }.write("may be dropped", next.offset(0.0, 16.0), scene);
    (lines.waiting == CLIENT_PATIENCE_SECS).then(|| next.offset(0.0, -42.0))
}

/// For narrow pictures. The bar is full when the client may give up.
pub(super) fn paint_queue_bar(lines: &StreamLines, center: Point, scene: &mut Scene) {
    if lines.waiting > 0 {
        let bar = Rect::new(center.offset(-BOX_SIDE / 2.0, -3.0), BOX_SIDE, 6.0);
        let filled = BOX_SIDE * lines.waiting as f64 / CLIENT_PATIENCE_SECS as f64;
        paint_tint(bar, 3.0, scene);
        scene.add_layer(Role::Warn, Style::Fill).rounded_rect(bar.from, filled, 6.0);
        WAITING.centred().write(
            &format!("{} wait", lines.describe_backlog(lines.waiting)),
            center.offset(0.0, -13.0),
            scene,
        );
    }
    if lines.dropped > 0 {
        let amount = if lines.hides_amounts { "Lines".into() } else { format_span(lines.dropped) };
        let text = format!("{amount} may be dropped");
        DROPPED.centred().write(&text, center.offset(0.0, 13.0), scene);
    }
}
