//! One heartbeat in slow motion, with an arrow for each message that first brought it to a pod.

use std::time::Duration;

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::ring::{Rect, angle_at, polar};
use crate::scene::{Anchor, Scene, Style};

const HOP_SECS: f64 = 1.5;
const REST_SECS: f64 = 2.0;
pub(crate) const PILL_SIZE: Size = Size { width: 84.0, height: 20.0 };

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

/// A heartbeat at one instant.
pub(crate) struct Spread {
    pub(crate) origin: u32,
    pub(crate) hops: Vec<Hop>,
    /// In hops.
    pub(crate) progress: f64,
}

#[derive(Clone, Copy)]
pub(crate) struct ArrowLook {
    pub(crate) colour: Role,
    pub(crate) opacity: f64,
    /// From the centre of a pod to an arrow's end.
    pub(crate) clearance: f64,
    pub(crate) head_length: f64,
}

/// The hops between some of the pods. One that passed through others comes from the last pod that is kept.
pub fn keep_hops_between(hops: &[Hop], origin: u32, is_kept: impl Fn(u32) -> bool) -> Vec<Hop> {
    let pod_count = hops.iter().map(|hop| hop.to.max(hop.from) + 1).max().unwrap_or(0);
    // For each pod, the last kept one on the way to it, and that one's depth.
    let mut tellers = vec![(origin, 0); pod_count as usize];
    let mut kept = Vec::new();
    for hop in hops {
        let (from, depth) = tellers[hop.from as usize];
        tellers[hop.to as usize] = (from, depth);
        if is_kept(hop.to) {
            tellers[hop.to as usize] = (hop.to, depth + 1);
            kept.push(Hop { from, depth: depth + 1, ..*hop });
        }
    }
    kept
}

impl Spread {
    /// It starts again after a rest.
    pub(crate) fn repeating(origin: u32, hops: Vec<Hop>, shown_for: Option<Duration>) -> Self {
        let period = f64::from(hops.iter().map(|hop| hop.depth).max().unwrap_or(0)) * HOP_SECS + REST_SECS;
        let progress = shown_for.map_or(f64::MAX, |time| time.as_secs_f64() % period / HOP_SECS);
        Self { origin, hops, progress }
    }

    pub(crate) fn arrived(&self) -> impl Iterator<Item = &Hop> {
        self.hops.iter().filter(|hop| f64::from(hop.depth) <= self.progress)
    }

    pub(crate) fn is_over(&self) -> bool {
        self.arrived().count() == self.hops.len()
    }

    pub(crate) fn has_reached(&self, pod: u32) -> bool {
        pod == self.origin || self.arrived().any(|hop| hop.to == pod)
    }

    pub(crate) fn paint_arrows(&self, place_of: &dyn Fn(u32) -> Point, look: ArrowLook, scene: &mut Scene) {
        let ArrowLook { colour, opacity, clearance, head_length } = look;
        let shaft = Style::Stroke(head_length * 0.23);
        for hop in &self.hops {
            let [sender, receiver] = [hop.from, hop.to].map(place_of);
            let angle = angle_at(sender, receiver);
            let (from, to) = (polar(sender, angle, clearance), polar(receiver, angle, -clearance));

            let progress = self.progress - f64::from(hop.depth - 1);
            if progress >= 1.0 {
                let [left, right] = [-0.46, 0.46].map(|spread| polar(to, angle + spread, -head_length));
                let neck = polar(to, angle, -head_length * 0.7);
                scene.add_layer(colour, shaft).with_opacity(opacity).line(from, neck);
                scene.add_layer(colour, Style::Fill).with_opacity(opacity).outline([to, left, right]);
            } else if progress > 0.0 {
                let at = from.lerp(to, progress);
                scene.add_layer(colour, shaft).with_opacity(0.45).line(from, at);
                scene.add_layer(colour, Style::Fill).disc(at, head_length * 0.6);
            }
        }
    }
}

impl Hop {
    /// Such as `after 0.4 s`.
    pub(crate) fn describe_time(self) -> String {
        format!("after {:.1} s", self.after.as_secs_f64().max(0.1))
    }
}

pub(crate) fn paint_sign_of_life(center: Point, scene: &mut Scene) {
    Rect::around(center, PILL_SIZE).add_rounded_outline(10.0, scene.add_layer(Role::Ink, Style::Fill));
    scene.add_text(center, Role::Ground, Anchor::Middle, "“I’m alive”").strong = true;
}
