//! Draws the timeline's time axis, below its lanes.

use super::TimelineDiagram;
use crate::geometry::Point;
use crate::palette::Role;
use crate::scene::{Anchor, Scene};
use crate::text_width::CHAR_WIDTH;

/// In pixels.
const TICK_SPACING: f64 = 90.0;

impl TimelineDiagram {
    pub(super) fn paint_axis(&self, scene: &mut Scene) {
        let area = &self.area;
        for (instant, text) in area.window.ticks((area.right - area.left) / TICK_SPACING) {
            let x = area.x_of(instant);
            let half_width = text.chars().count() as f64 * CHAR_WIDTH / 2.0;
            // At both ends of the axis, the text is moved inwards so that it stays on the canvas.
            let label_x =
                x.clamp(area.left.min(x + half_width), (area.right + 4.0 - half_width).max(area.left));
            scene.add_text(Point::new(label_x, area.bottom() + 13.0), Role::InkSoft, Anchor::Middle, &text);
        }
    }
}
