//! One heartbeat in slow motion, with an arrow for each message that first brought it to a pod.

use std::f64::consts::PI;
use std::time::Duration;

use super::{PlainPainter, write};
use crate::geometry::Size;
use crate::palette::Role;
use crate::ring::annotations::{TextLine, draw_lines};
use crate::ring::layout::angle_at;
use crate::ring::{DetailLevel, Rect, polar};
use crate::scene::{Anchor, Scene, Style};

const HOP_SECS: f64 = 1.5;
const REST_SECS: f64 = 2.0;

/// Pods are given by their index in the simulation.
#[derive(Debug, Clone, Copy)]
pub struct Heartbeat<'a> {
    pub origin: u32,
    /// In the order of their arrival.
    pub hops: &'a [Hop],
    /// The real time for which it has been shown. Without it, only its end is.
    pub shown_for: Option<Duration>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hop {
    pub from: u32,
    pub to: u32,
    /// 1 for a message from the origin.
    pub depth: u32,
    /// From the first message to this one's arrival.
    pub after: Duration,
}

/// A heartbeat at one instant. Pods are given by their index in the view.
pub(super) struct Spread {
    pub(super) origin: u32,
    hops: Vec<Hop>,
    /// In hops.
    progress: f64,
    is_moving: bool,
}

impl Spread {
    fn arrived(&self) -> impl Iterator<Item = &Hop> {
        self.hops.iter().filter(|hop| f64::from(hop.depth) <= self.progress)
    }

    pub(super) fn has_reached(&self, index: u32) -> bool {
        index == self.origin || self.arrived().any(|hop| hop.to == index)
    }
}

impl PlainPainter<'_> {
    /// `None` for a ring on the other side of a cut.
    pub(super) fn locate(&self, heartbeat: Heartbeat<'_>) -> Option<Spread> {
        let view = self.ring.view;
        let origin = view
            .ingester_index(heartbeat.origin)
            .filter(|index| !self.ring.overlays.unreachable.contains(index))?;
        let in_view = |hop: &Hop| {
            Some(Hop { from: view.ingester_index(hop.from)?, to: view.ingester_index(hop.to)?, ..*hop })
        };
        let hops: Vec<_> = heartbeat.hops.iter().filter_map(in_view).collect();

        let period = f64::from(hops.iter().map(|hop| hop.depth).max().unwrap_or(0)) * HOP_SECS + REST_SECS;
        let progress = heartbeat.shown_for.map_or(f64::MAX, |time| time.as_secs_f64() % period / HOP_SECS);
        Some(Spread { origin, hops, progress, is_moving: heartbeat.shown_for.is_some() })
    }

    pub(super) fn paint_spread(&self, spread: &Spread, scene: &mut Scene) {
        let layout = &self.layout;
        let colour = self.ring.view.colour(spread.origin);
        for hop in &spread.hops {
            self.paint_hop(hop, spread.progress - f64::from(hop.depth - 1), colour, scene);
        }

        let origin = layout.discs[spread.origin as usize];
        scene.add_layer(Role::Ink, Style::Stroke(1.8)).disc(origin, layout.disc + 3.0);
        if self.ring.view.ingesters[spread.origin as usize].is_active() {
            let pill =
                Rect::around(origin.offset(0.0, layout.disc + 16.0), Size { width: 84.0, height: 20.0 });
            pill.add_rounded_outline(10.0, scene.add_layer(Role::Ink, Style::Fill));
            scene.add_text(pill.center(), Role::Ground, Anchor::Middle, "“I’m alive”").strong = true;
        }

        self.count_listeners(spread, scene);
        if spread.is_moving && !self.ring.overlays.is_compact {
            let line = [TextLine::plain("Slow motion", 12.0, Role::InkSoft)];
            write(&line, self.place(&line, layout.center, PI, layout.radius + 14.0), scene);
        }
    }

    /// `progress` goes from 0 at the sender to 1 at the receiver.
    fn paint_hop(&self, hop: &Hop, progress: f64, colour: Role, scene: &mut Scene) {
        let [sender, receiver] = [hop.from, hop.to].map(|index| self.layout.discs[index as usize]);
        let angle = angle_at(sender, receiver);
        let clearance = self.layout.disc + 5.0;
        let (from, to) = (polar(sender, angle, clearance), polar(receiver, angle, -clearance));
        let head = if self.layout.scale == DetailLevel::Few { 11.0 } else { 6.0 };
        let width = head * 0.23;

        if progress >= 1.0 {
            scene.add_layer(colour, Style::Stroke(width)).line(from, polar(to, angle, -head * 0.7));
            let [left, right] = [-0.46, 0.46].map(|spread| polar(to, angle + spread, -head));
            scene.add_layer(colour, Style::Fill).outline([to, left, right]);
        } else if progress > 0.0 {
            let at = from.lerp(to, progress);
            scene.add_layer(colour, Style::Stroke(width)).with_opacity(0.45).line(from, at);
            scene.add_layer(colour, Style::Fill).disc(at, head * 0.6);
        }
    }

    fn count_listeners(&self, spread: &Spread, scene: &mut Scene) {
        let arrived = spread.arrived().count();
        let count = format!("{} of {}", arrived + 1, self.ring.view.ingesters.len());
        let last = spread.hops.last().filter(|_| arrived == spread.hops.len());
        let time =
            last.map(|hop| format!("after {:.1} s", hop.after.as_secs_f64().max(0.1))).unwrap_or_default();

        let lines = [
            TextLine::bold(&count, (self.layout.radius * 0.13).max(14.0), Role::Ink),
            TextLine::plain(if arrived == 0 { "knows it" } else { "have heard it" }, 12.0, Role::InkSoft),
            TextLine::plain(&time, 12.0, Role::InkSoft),
        ];
        draw_lines(&lines, self.layout.center, Anchor::Middle, scene);
    }
}
