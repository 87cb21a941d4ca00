//! The arcs and their tokens.

use std::f64::consts::TAU;

use super::{DIMMED, PlainPainter, write};
use crate::geometry::{KEY_COUNT, angle_of};
use crate::palette::Role;
use crate::ring::annotations::TextLine;
use crate::ring::band::{self, Slice};
use crate::ring::{Stop, polar};
use crate::scene::{Scene, Style};

impl PlainPainter<'_> {
    /// With `replicas`, only their arcs are in full colour.
    pub(super) fn paint_tokens(&self, replicas: &[Stop], scene: &mut Scene) {
        let (view, layout) = (self.ring.view, &self.layout);
        let shades = view.shades();
        let is_chosen = |slice: &Slice| {
            replicas.is_empty() || replicas.iter().any(|stop| stop.token == view.tokens[slice.token_index].0)
        };
        let (chosen, others): (Vec<_>, Vec<_>) =
            band::drawn_slices(view, layout).into_iter().partition(is_chosen);

        let groups = [(others, DIMMED), (chosen, 1.0)];
        for (slices, opacity) in &groups {
            band::paint_slices(slices, (view, &shades), *opacity, layout, scene);
        }
        if !band::shows_tokens(view, layout) {
            return;
        }

        let radius = self.token_radius();
        for (slices, opacity) in &groups {
            for slice in slices.iter().filter(|slice| !view.ingesters[slice.owner as usize].is_gone()) {
                let center =
                    layout.point_at_key(view.tokens[slice.token_index].0, layout.radius - layout.band / 2.0);
                scene.add_layer(Role::Ground, Style::Fill).disc(center, radius * 1.25);
                scene
                    .add_layer(view.colour(slice.owner), Style::Fill)
                    .with_opacity(*opacity)
                    .disc(center, radius);
            }
        }
    }

    fn token_radius(&self) -> f64 {
        let spacing = self.layout.radius * TAU / self.ring.view.tokens.len() as f64;
        (self.layout.band * 0.75).min(spacing * 0.2)
    }

    /// Names one arc and its token, where there is room for words.
    pub(super) fn label_token(&self, scene: &mut Scene) {
        const LEADER_LENGTH: f64 = 36.0;

        let (view, layout) = (self.ring.view, &self.layout);
        let (turns, side) = if self.has_side_room() { (0.2, TAU / 4.0) } else { (0.42, TAU / 2.0) };
        let slice = band::slice_containing(view, (turns * KEY_COUNT) as u32);
        let Some(slice) = slice.filter(|_| band::shows_tokens(view, layout)) else { return };

        let arc = format!("an arc of {}", view.ingesters[slice.owner as usize].name);
        let mut labels = Vec::new();
        for (text, share) in [(&*arc, 0.5), ("its token", 1.0)] {
            let angle = angle_of(slice.from + slice.key_count * share);
            let [from, to] =
                [5.0, LEADER_LENGTH].map(|length| polar(layout.center, angle, layout.radius + length));
            let line = [TextLine::plain(text, 14.0, Role::Ink)];
            let mut room = self.place(&line, to, side, 2.0);
            // A short arc has both at nearly the same spot.
            if labels.iter().any(|other| room.overlaps(other)) {
                room = self.place(&line, room.center(), TAU / 2.0, 4.0);
            }

            scene.add_layer(Role::LineStrong, Style::Stroke(1.2)).line(from, room.nearest_point(to));
            write(&line, room, scene);
            labels.push(room);
        }
    }
}
