//! Messages on their way between ingesters: grey. While a heartbeat is followed, only those that bring it.

use std::time::Duration;

use super::layout::{Layout, Scale};
use super::occupancy::on_curve;
use super::view::{Followed, RingView};
use crate::base::time::Instant;
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::scene::{Scene, Style};
use crate::draw::snapshot::{Message, ProcessState};
use crate::sim::MessageKind;

/// A tail fades in so many steps; in a crowd, in fewer.
const STEPS: usize = 5;
const STEPS_IN_CROWD: usize = 2;
const CROWD: usize = 400;
/// How much of the way a tail takes.
const TAIL: f64 = 0.4;

/// How messages are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Flight {
    /// The present instant.
    pub now: Instant,
    /// A message is seen on its way for at least so long; real ones take a thousandth of a second.
    pub least: Duration,
}

/// What a reader looks at, which is worth more messages.
#[derive(Debug, Clone, Copy)]
pub(super) struct Looked {
    pub ingester: Option<u32>,
    pub message: Option<u64>,
    /// Whether there is room for pings.
    pub wide: bool,
}

/// How far messages are, from 0 to 1, with both ends of the way; more than 1 is a tail that has nearly arrived.
struct Comet {
    id: u64,
    from: Point,
    by: Point,
    to: Point,
    head: f64,
    is_lost: bool,
}

/// Draws the messages; where they are, with their numbers.
pub(super) fn paint(
    view: &RingView,
    layout: &Layout,
    messages: &[Message],
    flight: Flight,
    Looked { ingester: selected, message: marked, wide }: Looked,
    scene: &mut Scene,
) -> Vec<(Point, u64)> {
    if let Some(followed) = &view.followed {
        return news(followed, view.colour(followed.of), layout, marked, scene);
    }
    let (mut plain, mut lost) = (Vec::new(), Vec::new());
    for message in messages {
        let (Some(from), Some(to)) = (view.place_of(message.from), view.place_of(message.to)) else {
            continue;
        };
        let Some(comet) = comet(layout, message, flight, from, to) else { continue };
        let is_news = matches!(message.kind, MessageKind::Gossip | MessageKind::PushPull);
        // Pings go on all the time, and are only worth the room for a pod that is silent or selected.
        let is_silent = |place: u32| view.ingesters[place as usize].process != ProcessState::Up;
        let is_asked =
            is_silent(to) || is_silent(from) || selected.is_some_and(|one| one == from || one == to);
        if !is_news && (!wide || layout.scale != Scale::Few || !is_asked) {
            continue;
        }
        if comet.is_lost { lost.push(comet) } else { plain.push(comet) }
    }
    // Lines of one pixel are drawn several times faster than wider ones, and there are hundreds of them.
    let width = [2.0, 1.5, 1.0][layout.scale as usize];
    let opacity = [0.9, 0.5, 0.35][layout.scale as usize];
    draw(&plain, Role::Traffic, width, opacity, scene);
    draw(&lost, Role::Bad, width, opacity.max(0.6), scene);
    plain.append(&mut lost);
    mark(&plain, marked, width, scene)
}

/// Draws a followed heartbeat on its way, and nothing else. Each message that brings it to another ingester leaves a line, so that
/// in the end the picture shows who heard it from whom.
fn news(
    followed: &Followed,
    role: Role,
    layout: &Layout,
    marked: Option<u64>,
    scene: &mut Scene,
) -> Vec<(Point, u64)> {
    /// Of a line.
    const PARTS: usize = 12;

    let width = [3.0, 2.4, 1.8][layout.scale as usize];
    // Other processes stand in the middle.
    let place = |place: Option<u32>| place.map_or(layout.center, |place| layout.discs[place as usize]);
    let comets = followed
        .ways
        .iter()
        .map(|way| Comet::new(way.message, (place(way.from), place(way.to)), way.done, false));
    let mut comets = Vec::from_iter(comets);
    let lines = scene.layer(role, Style::Stroke(width / 2.0)).faint([0.4, 0.35, 0.25][layout.scale as usize]);
    for comet in &comets {
        lines.start(comet.from);
        let gone = comet.head.min(1.0);
        (1..=PARTS).for_each(|part| lines.to(comet.at(gone * part as f64 / PARTS as f64)));
    }
    // A ring spreads from the sender as it begins, and then from each that hears it.
    let begins = comets.first().map(|comet| (comet.from, comet.head));
    let hears = comets.iter().map(|comet| (comet.to, comet.head - 1.0));
    for (at, share) in begins.into_iter().chain(hears).filter(|(_, share)| (0.0..1.0).contains(share)) {
        let radius = layout.disc + layout.rim() + share * (layout.disc * 0.8 + 4.0);
        scene.layer(role, Style::Stroke(width * 0.8)).faint(0.7 * (1.0 - share)).disc(at, radius);
    }
    comets.retain(|comet| comet.head <= 1.0 + TAIL);
    draw(&comets, role, width, 1.0, scene);
    mark(&comets, marked, width, scene)
}

/// Draws a ring around the message that is marked; where all of them are, with their numbers.
fn mark(comets: &[Comet], marked: Option<u64>, width: f64, scene: &mut Scene) -> Vec<(Point, u64)> {
    if let Some(comet) = comets.iter().find(|comet| Some(comet.id) == marked) {
        scene.layer(Role::Ink, Style::Stroke(1.6)).disc(comet.place(), width * 1.5 + 4.0);
    }
    comets.iter().filter(|comet| comet.head < 1.0).map(|comet| (comet.place(), comet.id)).collect()
}

impl Comet {
    fn new(id: u64, (from, to): (Point, Point), head: f64, is_lost: bool) -> Self {
        const BEND: f64 = 0.12;

        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let by = Point::new((from.x + to.x) / 2.0 - dy * BEND, (from.y + to.y) / 2.0 + dx * BEND);
        Self { id, from, by, to, head, is_lost }
    }

    /// How far it gets.
    fn end(&self) -> f64 {
        if self.is_lost { 0.45 } else { 1.0 }
    }

    fn place(&self) -> Point {
        self.at(self.head.min(self.end()))
    }

    /// The point at a share of the way.
    fn at(&self, share: f64) -> Point {
        on_curve(self.from, self.by, self.to, share)
    }
}

fn comet(layout: &Layout, message: &Message, flight: Flight, from: u32, to: u32) -> Option<Comet> {
    let takes = message.arrives.map_or(flight.least, |at| at.since(message.sent).max(flight.least));
    let head = flight.now.since(message.sent).as_secs_f64() / takes.as_secs_f64();
    if head <= 0.0 || from == to {
        return None;
    }
    let ends = (layout.discs[from as usize], layout.discs[to as usize]);
    let comet = Comet::new(message.id, ends, head, message.arrives.is_none());
    Some(comet).filter(|comet| head <= comet.end() + TAIL)
}

fn draw(comets: &[Comet], role: Role, width: f64, opacity: f64, scene: &mut Scene) {
    let steps = if comets.len() > CROWD { STEPS_IN_CROWD } else { STEPS };
    for step in 0..steps {
        let strength = opacity * (step + 1) as f64 / steps as f64;
        let layer = scene.layer(role, Style::Stroke(width)).faint(strength);
        for comet in comets {
            let (tail, head) = ((comet.head - TAIL).max(0.0), comet.head.min(comet.end()));
            let length = (head - tail).max(0.0);
            let at = |share: f64| comet.at(tail + length * share);
            let (start, stop) = (step as f64 / steps as f64, (step + 1) as f64 / steps as f64);
            layer.line(at(start), at(stop));
        }
    }
    let heads = scene.layer(role, Style::Fill).faint(opacity);
    for comet in comets.iter().filter(|comet| !comet.is_lost && comet.head < 1.0) {
        heads.disc(comet.place(), width * 1.5);
    }
    // What never arrives ends in a cross.
    let crosses = scene.layer(role, Style::Stroke(width.max(1.5))).faint(opacity);
    for comet in comets.iter().filter(|comet| comet.is_lost) {
        crosses.cross(comet.place(), width * 1.8);
    }
}
