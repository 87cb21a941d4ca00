//! The pods of the gossip picture, in a circle and grouped by workload.

use std::f64::consts::{PI, TAU};

use ringside_engine::base::sort;
use ringside_engine::base::text::common_prefix;
use ringside_engine::dskit::ring::DisplayedState;

use super::{GossipPicture, Member};
use crate::geometry::{Point, Size};
use crate::heartbeat::{ArrowLook, PILL_SIZE, Spread, paint_sign_of_life};
use crate::palette::Role;
use crate::pods::shapes::{Font, NAME, add_line, arc};
use crate::ring::{Rect, polar};
use crate::scene::{Scene, Style};
use crate::text_width::font_size_in_disc;

const GROUP_NAME: Font = Font { size: 12.0, ..NAME };
const LABEL_HEIGHT: f64 = 14.0;
const MAX_DISC_RADIUS: f64 = 23.0;
/// The opacity of an ingester that takes no lines for now.
const PALE: f64 = 0.3;
/// With more groups, their names leave out what they have in common.
const MAX_FULL_NAMES: usize = 3;

pub(super) struct Circle<'a> {
    picture: &'a GossipPicture,
    room: Rect,
    radius: f64,
    disc_radius: f64,
    /// The name of each group.
    names: Vec<String>,
    /// The turns from one member to the next.
    spacing: f64,
}

impl<'a> Circle<'a> {
    pub(super) fn new(picture: &'a GossipPicture, room: Rect) -> Self {
        let groups = &picture.groups;
        let prefix = common_prefix(groups.iter().map(|group| &*group.name));
        let skipped = if groups.len() > MAX_FULL_NAMES { prefix.len() } else { 0 };
        let names: Vec<_> = groups
            .iter()
            .map(|group| match group.omitted_count {
                0 => group.name[skipped..].to_owned(),
                count => format!("{} +{count}", &group.name[prefix.len()..]),
            })
            .collect();

        let count = picture.members().count().max(1) as f64;
        // Few names stand at the very side, so they need less room than the widest has.
        let name_room = names.iter().map(|name| GROUP_NAME.width(name) * 0.75).fold(0.0, f64::max).min(84.0);
        let outer = (room.height() / 2.0 - LABEL_HEIGHT).min(room.width() / 2.0 - name_room - 6.0);
        let share = (PI / count.max(6.0)).sin() * 0.8;
        let disc_radius = (outer * share / (1.0 + share)).min(outer * 0.17).min(MAX_DISC_RADIUS);
        let radius = if count > 1.0 { outer - disc_radius - 5.0 } else { 0.0 };
        Self { picture, room, radius, disc_radius, names, spacing: 1.0 / count }
    }

    /// The turns from the top to a member. The first group is at the right, next to the lists.
    fn turns_to(&self, slot: f64) -> f64 {
        let first_count = self.picture.groups.first().map_or(1, |group| group.members.len());
        0.25 + (slot - (first_count as f64 - 1.0) / 2.0) * self.spacing
    }

    fn place(&self, slot: usize) -> Point {
        polar(self.room.center(), self.turns_to(slot as f64) * TAU, self.radius)
    }

    pub(super) fn paint(&self, spread: Option<&Spread>, scene: &mut Scene) {
        let members: Vec<_> = self.picture.members().collect();
        let slot_of = |pod| members.iter().position(|member| member.pod == pod);
        let origin = spread.and_then(|spread| slot_of(spread.origin));
        let colour = origin.and_then(|slot| members[slot].colour).unwrap_or(Role::owner(0));
        let pill = origin.filter(|slot| members[*slot].is_running).map(|slot| self.place_pill(slot));

        self.paint_groups(pill, scene);
        if let Some(spread) = spread {
            let look = ArrowLook {
                colour,
                opacity: 1.0,
                clearance: self.disc_radius + 4.0,
                head_length: (self.disc_radius * 0.5).max(6.0),
            };
            spread.paint_arrows(&|pod| self.place(slot_of(pod).unwrap_or_default()), look, scene);
        }
        for (slot, member) in members.iter().enumerate() {
            let fill =
                spread.map(|spread| if spread.has_reached(member.pod) { colour } else { Role::Surface });
            self.paint_member(member, self.place(slot), fill, scene);
        }
        if let Some((slot, pill)) = origin.zip(pill) {
            scene.add_layer(Role::Ink, Style::Stroke(1.8)).disc(self.place(slot), self.disc_radius + 2.5);
            paint_sign_of_life(pill.center(), scene);
        }
    }

    /// Outside the circle, or else below its pod.
    fn place_pill(&self, slot: usize) -> Rect {
        let beside = |angle| {
            self.keep_inside(Rect::beside(self.place(slot), angle, self.disc_radius + 7.0, PILL_SIZE))
        };
        let outside = beside(self.turns_to(slot as f64) * TAU);
        if outside.distance(self.place(slot)) > self.disc_radius && self.radius > 0.0 {
            outside
        } else {
            beside(PI)
        }
    }

    fn keep_inside(&self, rect: Rect) -> Rect {
        let size = Size { width: rect.width(), height: rect.height() };
        let corner = self.room.from.offset(size.width / 2.0, size.height / 2.0);
        let allowed = Rect::new(corner, self.room.width() - size.width, self.room.height() - size.height);
        Rect::around(allowed.nearest_point(rect.center()), size)
    }

    fn paint_groups(&self, pill: Option<Rect>, scene: &mut Scene) {
        let center = self.room.center();
        let half_width = self.disc_radius * 1.3;
        let mut labels = Vec::new();
        let mut first = 0;
        for (group, name) in self.picture.groups.iter().zip(&self.names) {
            let last = first + group.members.len() - 1;
            let [from, to] = [first, last].map(|slot| self.turns_to(slot as f64));
            // One outline with round ends, because overlapping tints would be darker.
            let outline = arc(center, self.radius + half_width, from, to)
                .chain(arc(self.place(last), half_width, to, to + 0.5))
                .chain(arc(center, self.radius - half_width, to, from))
                .chain(arc(self.place(first), half_width, from + 0.5, from + 1.0));
            add_line(outline, scene.add_layer(Role::Line, Style::Fill).with_opacity(0.58));

            let size = Size { width: GROUP_NAME.width(name), height: LABEL_HEIGHT };
            let angle = (from + to) * PI;
            labels
                .push((Rect::beside(polar(center, angle, self.radius), angle, half_width + 1.0, size), name));
            first = last + 1;
        }

        // The labels near the top and the bottom make way.
        sort::by_key(&mut labels, |(rect, _)| (rect.center().y - center.y).abs() as u32);
        let mut taken = Vec::new();
        if let Some(pill) = pill {
            taken.push(pill);
        }
        for (rect, name) in labels {
            let away = if rect.center().y > center.y + 1.0 { 2.0 } else { -2.0 };
            let shifted = |step: u8| {
                self.keep_inside(Rect::new(
                    rect.from.offset(0.0, away * f64::from(step)),
                    rect.width(),
                    rect.height(),
                ))
            };
            let free = (0..16).map(shifted).find(|rect| !taken.iter().any(|other| other.overlaps(rect)));
            let rect = free.unwrap_or_else(|| shifted(0));
            GROUP_NAME.centred().write(name, rect.center(), scene);
            taken.push(rect);
        }
    }

    /// With a `fill`, the disc has that one colour in place of its own and its rim.
    fn paint_member(&self, member: &Member, center: Point, fill: Option<Role>, scene: &mut Scene) {
        let radius = self.disc_radius;
        let fill = if member.is_running { fill } else { None };
        scene.add_layer(fill.unwrap_or(Role::Surface), Style::Fill).disc(center, radius);
        let mut behind_label = fill.unwrap_or(Role::Surface);
        if !member.is_running {
            let badge = center.offset(radius * 0.75, -radius * 0.75);
            scene.add_layer(Role::Bad, Style::Dashed(1.0)).disc(center, radius);
            scene.add_layer(Role::Bad, Style::Fill).disc(badge, 6.0);
            scene.add_layer(Role::Ground, Style::Stroke(1.4)).cross(badge, 2.3);
        } else if fill.is_none() {
            self.paint_rim(&member.rim, center, scene);
            if let Some(colour) = member.colour {
                let opacity = if member.is_changing { PALE } else { 1.0 };
                scene.add_layer(colour, Style::Fill).with_opacity(opacity).disc(center, radius * 0.62);
                behind_label = if member.is_changing { Role::Line } else { colour };
            }
        }

        if let Some(size) = font_size_in_disc(&member.label, radius * 0.85) {
            let role = if behind_label == Role::Surface { Role::InkSoft } else { behind_label.text_role() };
            Font { size, role, ..NAME.centred() }.write(&member.label, center, scene);
        }
        if member.is_cut_off {
            const CORNER_COUNT: u32 = 32;

            let corner = |index: u32| {
                let distance = radius * if index.is_multiple_of(2) { 1.25 } else { 1.5 };
                polar(center, f64::from(index) * TAU / f64::from(CORNER_COUNT), distance)
            };
            add_line((0..=CORNER_COUNT).map(corner), scene.add_layer(Role::Bad, Style::Stroke(1.5)));
        }
    }

    fn paint_rim(&self, rim: &[(Role, DisplayedState)], center: Point, scene: &mut Scene) {
        let width = self.disc_radius * 0.24;
        let share = 1.0 / rim.len() as f64;
        let gap = if rim.len() > 1 { 0.01 } else { 0.0 };
        for (&(colour, state), index) in rim.iter().zip(0..) {
            let from = f64::from(index) * share;
            let (style, opacity) = match state {
                DisplayedState::ACTIVE => (Style::Stroke(width), 1.0),
                DisplayedState::Unhealthy => (Style::Dotted(width / 2.0), 1.0),
                DisplayedState::Stated(_) => (Style::Stroke(width), PALE),
            };
            let line = arc(center, self.disc_radius - width / 2.0, from, from + share - gap);
            add_line(line, scene.add_layer(colour, style).with_opacity(opacity));
        }
    }
}
