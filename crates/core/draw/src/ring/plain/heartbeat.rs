//! A heartbeat on its way between the ingesters of a plain ring.

use std::f64::consts::PI;

use super::{PlainPainter, write};
use crate::heartbeat::{ArrowLook, Heartbeat, Hop, Spread, paint_sign_of_life};
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines};
use crate::ring::{DetailLevel, RingView};
use crate::scene::{Anchor, Scene, Style};

impl RingView {
    /// The same hops with indices of this view. Those of other pods are left out.
    pub(in crate::ring) fn locate_hops(&self, hops: &[Hop]) -> Vec<Hop> {
        let locate = |hop: &Hop| {
            Some(Hop { from: self.ingester_index(hop.from)?, to: self.ingester_index(hop.to)?, ..*hop })
        };
        hops.iter().filter_map(locate).collect()
    }
}

impl PlainPainter<'_> {
    /// Its pods are given by their index in the view. `None` for a ring on the other side of a cut.
    pub(super) fn locate(&self, heartbeat: Heartbeat<'_>) -> Option<Spread> {
        let view = self.ring.view;
        let origin = view
            .ingester_index(heartbeat.origin)
            .filter(|index| !self.ring.overlays.unreachable.contains(index))?;
        Some(Spread::repeating(origin, view.locate_hops(heartbeat.hops), heartbeat.shown_for))
    }

    pub(super) fn paint_spread(&self, spread: &Spread, is_moving: bool, scene: &mut Scene) {
        let layout = &self.layout;
        let look = ArrowLook {
            colour: self.ring.view.colour(spread.origin),
            opacity: 1.0,
            clearance: layout.disc + 5.0,
            head_length: if layout.scale == DetailLevel::Few { 11.0 } else { 6.0 },
        };
        spread.paint_arrows(&|index| layout.discs[index as usize], look, scene);

        let origin = layout.discs[spread.origin as usize];
        scene.add_layer(Role::Ink, Style::Stroke(1.8)).disc(origin, layout.disc + 3.0);
        if self.ring.view.ingesters[spread.origin as usize].is_active() {
            paint_sign_of_life(origin.offset(0.0, layout.disc + 16.0), scene);
        }

        self.count_listeners(spread, scene);
        if is_moving && !self.ring.overlays.is_compact {
            let line = [TextLine::plain("Slow motion", 12.0, Role::InkSoft)];
            write(&line, self.place(&line, layout.center, PI, layout.radius + 14.0), scene);
        }
    }

    fn count_listeners(&self, spread: &Spread, scene: &mut Scene) {
        let arrived = spread.arrived().count();
        let count = format!("{} of {}", arrived + 1, self.ring.view.ingesters.len());
        let time = match spread.hops.last() {
            Some(last) if spread.is_over() => last.describe_time(),
            _ => String::new(),
        };

        let lines = [
            TextLine::bold(&count, (self.layout.radius * 0.13).max(14.0), Role::Ink),
            TextLine::plain(if arrived == 0 { "knows it" } else { "have heard it" }, 12.0, Role::InkSoft),
            TextLine::plain(&time, 12.0, Role::InkSoft),
        ];
        draw_lines(&lines, self.layout.center, Anchor::Middle, scene);
    }
}
