//! Marks on a real ring: what a loss would do, and which ingesters can restart.

use super::annotations::{TextLine, draw_caption, draw_lines};
use super::area::Rect;
use super::layout::RingLayout;
use super::occupancy::Occupancy;
use crate::geometry::Size;
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};

const PILL: Size = Size { width: 82.0, height: 19.0 };

/// Ingesters are given by their index in the view.
#[derive(Debug, Clone)]
pub struct Outlook {
    /// The ingesters whose loss is supposed, and their zone if it is all of one.
    pub lost: Vec<u32>,
    pub zone: Option<u16>,
    pub restartable: Vec<u32>,
    /// A sentence for the centre, and the colour of its middle part.
    pub caption: Option<([String; 3], Role)>,
}

impl Outlook {
    pub(super) fn paint(&self, layout: &RingLayout, occupancy: &mut Occupancy, scene: &mut Scene) {
        let has_room_for_words = layout.discs.windows(2).all(|pair| pair[0].distance(pair[1]) >= PILL.width);
        for disc in self.restartable.iter().map(|index| layout.discs[*index as usize]) {
            if has_room_for_words {
                let pill = Rect::around(disc.offset(0.0, layout.disc + 6.0), PILL);
                pill.add_rounded_outline(PILL.height / 2.0, scene.add_layer(Role::Ground, Style::Fill));
                pill.add_rounded_outline(PILL.height / 2.0, scene.add_layer(Role::Ink, Style::Stroke(1.0)));
                draw_lines(
                    &[TextLine::bold("can restart", 11.0, Role::Ink)],
                    pill.center(),
                    Anchor::Middle,
                    scene,
                );
                occupancy.text_bounds.push(pill);
            } else {
                let radius = layout.disc.min(6.0);
                // A dot is too small to have a badge beside it.
                let shift = if layout.disc > 8.0 { layout.disc * 0.86 } else { 0.0 };
                let center = disc.offset(shift, shift);
                scene.add_layer(Role::Ink, Style::Fill).disc(center, radius);
                let tick = scene.add_layer(Role::Ground, Style::Stroke(1.4));
                tick.move_to(center.offset(-0.5 * radius, 0.0));
                tick.line_to(center.offset(-0.1 * radius, 0.4 * radius));
                tick.line_to(center.offset(0.5 * radius, -0.35 * radius));
            }
        }

        if let Some(caption) = &self.caption {
            draw_caption(caption, layout, occupancy, scene);
        }
    }
}
