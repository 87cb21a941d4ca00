//! The arcs and their tokens.

use std::f64::consts::TAU;

use super::{DIMMED, PlainPainter, write};
use crate::geometry::{KEY_COUNT, Point, angle_of};
use crate::palette::Role;
use crate::ring::annotations::{TextLine, text_size};
use crate::ring::band::{self, Slice};
use crate::ring::{Stop, polar};
use crate::scene::{Scene, Style};

const TOKEN: &str = "its token";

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

    /// Names one arc and its token, if tokens are drawn.
    pub(super) fn label_token(&self, scene: &mut Scene) {
        if !band::shows_tokens(self.ring.view, &self.layout) {
            return;
        }
        if self.has_side_room() {
            self.label_token_at_side(scene);
        } else {
            self.label_token_in_row(scene);
        }
    }

    fn label_token_at_side(&self, scene: &mut Scene) {
        const LEADER_LENGTH: f64 = 36.0;

        let layout = &self.layout;
        let Some(slice) = band::slice_containing(self.ring.view, (0.2 * KEY_COUNT) as u32) else { return };
        let mut labels = Vec::new();
        for (text, share) in [(&*self.name_arc(&slice), 0.5), (TOKEN, 1.0)] {
            let angle = angle_of(slice.from + slice.key_count * share);
            let to = polar(layout.center, angle, layout.radius + LEADER_LENGTH);
            let line = to_line(text);
            let mut room = self.place(&line, to, TAU / 4.0, 2.0);
            // A short arc has both at nearly the same spot.
            if labels.iter().any(|other| room.overlaps(other)) {
                room = self.place(&line, room.center(), TAU / 2.0, 4.0);
            }

            self.paint_leader(angle, room.nearest_point(to), scene);
            write(&line, room, scene);
            labels.push(room);
        }
    }

    /// A narrow picture only has room below and above the ring, so it takes the token that is nearest to either.
    fn label_token_in_row(&self, scene: &mut Scene) {
        const DISTANCE: f64 = 32.0;
        const GAP: f64 = 16.0;
        /// The middle of a long arc would be at the ring's side.
        const MAX_KEYS_APART: f64 = 0.08 * KEY_COUNT;

        let layout = &self.layout;
        let angle_of_token = |slice: &Slice| angle_of(slice.from + slice.key_count);
        let height_of = |slice: &Slice| angle_of_token(slice).cos().abs();
        let slices = band::drawn_slices(self.ring.view, layout).into_iter();
        let Some(slice) = slices.max_by(|a, b| height_of(a).total_cmp(&height_of(b))) else { return };

        let token_angle = angle_of_token(&slice);
        let arc_angle = token_angle - angle_of((slice.key_count / 2.0).min(MAX_KEYS_APART));
        let arc = self.name_arc(&slice);
        let mut labels = [(to_line(&arc), arc_angle), (to_line(TOKEN), token_angle)];
        let is_below = token_angle.cos() < 0.0;
        if is_below {
            // There, the ring runs from right to left.
            labels.reverse();
        }

        let [left, right] = labels.each_ref().map(|(line, _)| text_size(line).width + GAP / 2.0);
        let between = polar(layout.center, f64::midpoint(arc_angle, token_angle), layout.radius).x;
        let between = between.min(self.viewport.to.x - right).max(self.viewport.from.x + left);
        let row = polar(layout.center, if is_below { TAU / 2.0 } else { 0.0 }, layout.radius + DISTANCE);
        for ((line, angle), side) in labels.iter().zip([-TAU / 4.0, TAU / 4.0]) {
            let room = self.place(line, Point::new(between, row.y), side, GAP / 2.0);
            self.paint_leader(*angle, room.nearest_point(polar(layout.center, *angle, layout.radius)), scene);
            write(line, room, scene);
        }
    }

    fn name_arc(&self, slice: &Slice) -> String {
        format!("an arc of {}", self.ring.view.ingesters[slice.owner as usize].name)
    }

    fn paint_leader(&self, angle: f64, to: Point, scene: &mut Scene) {
        let from = polar(self.layout.center, angle, self.layout.radius + 5.0);
        scene.add_layer(Role::LineStrong, Style::Stroke(1.2)).line(from, to);
    }
}

fn to_line(text: &str) -> [TextLine<'_>; 1] {
    [TextLine::plain(text, 14.0, Role::Ink)]
}
