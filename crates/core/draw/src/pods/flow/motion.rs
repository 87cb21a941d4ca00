//! What travels. Each position follows from the time and the speed alone, so nothing is kept between frames.

use std::ops::Range;
use std::time::Duration;

use ringside_engine::base::time::Instant;

use crate::geometry::Point;
use crate::palette::Role;
use crate::pods::picture::{Mark, Request, RequestKind, RequestOutcome, Tile};
use crate::pods::shapes::{add_line, arc};
use crate::scene::{Layer, Scene, Style};
use crate::snapshot::Message;

/// A push leaves this often, and a query halfway between two.
pub const BEAT_SECS: f64 = 4.0;
pub const GOSSIP_SECS: f64 = 1.0;
/// When a request reaches the pod that shares it out, when the ingesters have it, and when their replies are back.
const SPLITS_AT: f64 = 1.0;
const ARRIVES_AT: f64 = 1.9;
const REPLIES_AT: f64 = 2.6;
/// The longest fall, in real time.
const FALL_SECS: f64 = 3.0;
/// From the centre of a small ring to where gossip shows.
const RING_CLEARANCE: f64 = 27.0;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Pace {
    /// For images, and for readers who prefer reduced motion.
    Still,
    /// Simulated seconds for each real one.
    Speed(f64),
}

impl Pace {
    /// Whether the eye can follow a single request.
    pub fn is_slow(self) -> bool {
        matches!(self, Self::Speed(..=2.0))
    }
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Motion {
    pub(super) trips: Vec<Trip>,
    pub(super) falls: Vec<Fall>,
    pub(super) replays: Vec<Replay>,
    /// The centre of each small ring, by pod.
    pub(super) rings: Vec<(u32, Point)>,
    /// Where lines fall out of the client's queue.
    pub(super) leak: Option<Point>,
    pub(super) resent: Range<i64>,
}

/// The way of a request, and of its reply.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Trip {
    pub(super) kind: RequestKind,
    pub(super) succeeds: bool,
    pub(super) way_in: Leg,
    pub(super) copies: Vec<Leg>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Leg {
    pub(super) path: Vec<Point>,
    pub(super) colour: Role,
    /// The seconds until the answer, or until the sender gives up.
    pub(super) wait: f64,
    pub(super) is_answered: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Fall {
    pub(super) path: Vec<Point>,
    pub(super) colour: Role,
    /// When each square sets off, latest first.
    pub(super) times: Vec<i64>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Replay {
    pub(super) seconds: Range<f64>,
    pub(super) colour: Role,
    /// Each square's place on the disk and in memory, oldest first.
    pub(super) moves: Vec<[Point; 2]>,
}

#[derive(Clone, Copy)]
pub(super) enum Traveller {
    Push,
    Acceptance,
    Query,
    Dot,
    Square,
}

pub fn seconds_at(at: Instant) -> f64 {
    at.nanos() as f64 / 1e9
}

impl Motion {
    pub fn paint(&self, at: Instant, pace: Pace, gossip: &[Message], scene: &mut Scene) {
        let now = seconds_at(at);
        self.replays.iter().for_each(|replay| replay.paint(now, pace, scene));
        self.paint_travellers(now, pace, (gossip, now), scene);
    }

    /// For a run that has stood still at `at` for some real time. `gossip` comes with the instant at which it is shown.
    pub fn paint_repeating(
        &self,
        at: Instant,
        waited: Duration,
        (gossip, shown): (&[Message], Instant),
        scene: &mut Scene,
    ) {
        self.replays.iter().for_each(|replay| replay.paint(seconds_at(at), Pace::Still, scene));
        self.paint_travellers(seconds_at(at + waited), Pace::Speed(1.0), (gossip, seconds_at(shown)), scene);
    }

    fn paint_travellers(&self, now: f64, pace: Pace, (gossip, shown): (&[Message], f64), scene: &mut Scene) {
        if let Some(leak) = self.leak {
            paint_leak(leak, now, pace, scene);
        }
        let Pace::Speed(speed) = pace else { return };

        self.falls.iter().for_each(|fall| fall.paint(now, speed, scene));
        gossip.iter().for_each(|message| self.paint_gossip(message, shown, scene));
        for trip in &self.trips {
            if pace.is_slow() {
                trip.paint(now, scene);
            } else if trip.kind == RequestKind::Push {
                trip.paint_beads(now / speed, scene);
            }
        }
        if let Some(push) = self.trips.iter().find(|trip| trip.kind == RequestKind::Push && trip.succeeds) {
            let elapsed = (now - self.resent.end as f64) / speed.max(1.0);
            for (index, _) in self.resent.clone().step_by(BEAT_SECS as usize).enumerate() {
                Traveller::Dot.fly(&push.way_in.path, elapsed - 0.07 * index as f64, Role::Warn, scene);
            }
        }
    }

    /// Joins neighbouring rings that have exchanged one of these messages, so that gossip also shows while it rests.
    pub fn paint_gossip_ways(&self, messages: &[Message], scene: &mut Scene) {
        let layer = scene.add_layer(Role::InkSoft, Style::Dotted(2.0));
        for [(one, from), (other, to)] in self.rings.array_windows() {
            let is_between =
                |message: &Message| [[*one, *other], [*other, *one]].contains(&[message.from, message.to]);
            // A slanted line would cross the cards' words.
            if (from.x == to.x || from.y == to.y) && messages.iter().any(is_between) {
                let inset = (RING_CLEARANCE + 2.0) / from.distance(*to);
                layer.line(from.lerp(*to, inset), to.lerp(*from, inset));
            }
        }
    }

    fn paint_gossip(&self, message: &Message, now: f64, scene: &mut Scene) {
        let ring_of = |pod: u32| self.rings.iter().find(|(other, _)| *other == pod);
        let Some(((_, from), (_, to))) = ring_of(message.from).zip(ring_of(message.to)) else { return };
        let at = from.lerp(*to, (now - seconds_at(message.sent)) / GOSSIP_SECS);
        // It passes behind the rings.
        if self.rings.iter().all(|(_, ring)| ring.distance(at) > RING_CLEARANCE) {
            Traveller::Dot.paint(at, Role::Traffic, scene);
        }
    }
}

impl Trip {
    /// `path` leads to the pod that shares the request out, or to where it stops.
    pub(super) fn new(request: &Request, path: Vec<Point>, copies: Vec<Leg>) -> Self {
        let succeeds = matches!(request.outcome, RequestOutcome::Succeeded(_));
        let way_in = Leg {
            path,
            colour: if succeeds { Role::Ink } else { Role::Bad },
            wait: request.took.as_secs_f64(),
            is_answered: !matches!(request.outcome, RequestOutcome::NoResponse | RequestOutcome::NoScheduler),
        };
        Self { kind: request.kind, succeeds, way_in, copies }
    }

    /// Waits take their true time, so several requests can be under way.
    fn paint(&self, now: f64, scene: &mut Scene) {
        let lead = if self.kind == RequestKind::Push { 0.0 } else { BEAT_SECS / 2.0 };
        let longest_wait = self.copies.iter().map(|leg| leg.wait).fold(self.way_in.wait, f64::max);
        let mut age = (now + lead) % BEAT_SECS;
        while age < longest_wait + BEAT_SECS {
            self.paint_request(age, scene);
            age += BEAT_SECS;
        }
    }

    fn paint_request(&self, age: f64, scene: &mut Scene) {
        let shape = |of_push| if self.kind == RequestKind::Push { of_push } else { Traveller::Query };
        shape(Traveller::Push).fly(&self.way_in.path, age / SPLITS_AT, Role::Ink, scene);

        for leg in &self.copies {
            let held = age - ARRIVES_AT;
            shape(Traveller::Push).fly(
                &leg.path,
                (age - SPLITS_AT) / (ARRIVES_AT - SPLITS_AT),
                leg.colour,
                scene,
            );
            if self.kind == RequestKind::Push && (0.0..leg.wait).contains(&held) {
                leg.paint_held(held, scene);
            }
            if leg.is_answered {
                shape(Traveller::Dot).fly_back(
                    &leg.path,
                    (held - leg.wait) / (REPLIES_AT - ARRIVES_AT),
                    Role::Good,
                    scene,
                );
            }
        }

        let replies_at = if self.copies.is_empty() { SPLITS_AT } else { REPLIES_AT } + self.way_in.wait;
        let (reply, colour) =
            if self.succeeds { (Traveller::Acceptance, Role::Good) } else { (Traveller::Push, Role::Bad) };
        if self.way_in.is_answered {
            shape(reply).fly_back(&self.way_in.path, age - replies_at, colour, scene);
        }
    }

    fn paint_beads(&self, real_secs: f64, scene: &mut Scene) {
        for leg in self.copies.iter().chain([&self.way_in]) {
            let layer = scene.add_layer(leg.colour, Style::Fill);
            beads(&leg.path, real_secs).for_each(|at| layer.disc(at, 3.2));
        }
    }
}

impl Leg {
    /// A copy that fails or has to wait only gets as far as its mark. `None` if the tile isn't asked.
    pub(super) fn to_tile(
        request: &Request,
        tile: &Tile,
        [whole, up_to_mark]: [Vec<Point>; 2],
    ) -> Option<Self> {
        let is_answered = tile.mark(request.kind).filter(|mark| *mark != Mark::NotAsked)? != Mark::Failed;
        let waits = request.waits.iter().filter(|(id, _)| tile.cards().any(|card| card.name == *id));
        let wait = waits.map(|(_, wait)| wait.as_secs_f64()).fold(0.0, f64::max);
        let path = if is_answered && wait == 0.0 { whole } else { up_to_mark };
        Some(Self { path, colour: tile.cards().next()?.colour, wait, is_answered })
    }

    /// A dial around the copy fills while it waits. An older copy makes room for the next.
    fn paint_held(&self, held: f64, scene: &mut Scene) {
        let Some(end) = self.path.last() else { return };
        let at = end.offset(0.0, -26.0 * ease((held - BEAT_SECS) * 4.0 + 1.0));
        scene.add_layer(Role::Surface, Style::Fill).disc(at, 12.0);
        scene.add_layer(self.colour, Style::Fill).disc(at, 6.0);
        add_line(arc(at, 11.0, 0.0, held / self.wait), scene.add_layer(Role::Warn, Style::Stroke(2.0)));
    }
}

impl Fall {
    fn paint(&self, now: f64, speed: f64, scene: &mut Scene) {
        let elapsed = |since: i64| (now - since as f64) / speed.max(1.0);
        if speed > 100.0 {
            if self.times.first().is_some_and(|latest| elapsed(*latest) < FALL_SECS / 2.0) {
                let layer = scene.add_layer(self.colour, Style::Fill);
                beads(&self.path, now / speed).for_each(|at| add_square(at, 7.0, layer));
            }
            return;
        }
        // Squares from different pods would otherwise land on each other.
        let duration = (length(&self.path) / 120.0).clamp(FALL_SECS / 2.0, FALL_SECS);
        for together in self.times.chunk_by(PartialEq::eq) {
            for (index, time) in together.iter().enumerate() {
                let progress = (elapsed(*time) - 0.12 * index as f64) / duration;
                Traveller::Square.fly(&self.path, progress, self.colour, scene);
            }
        }
    }
}

impl Replay {
    /// Squares stay pale, because no query sees them before the replay ends.
    fn paint(&self, now: f64, pace: Pace, scene: &mut Scene) {
        let now = if pace == Pace::Still { now.floor() } else { now };
        let progress = (now - self.seconds.start) / (self.seconds.end - self.seconds.start);
        for (index, [disk, memory]) in self.moves.iter().enumerate() {
            let rise = (progress * (self.moves.len() + 1) as f64 - index as f64) / 2.0;
            if rise >= 1.0 {
                add_square(*memory, 9.0, scene.add_layer(self.colour, Style::Fill).with_opacity(0.55));
            } else if rise > 0.0 && pace != Pace::Still {
                add_square(disk.lerp(*memory, ease(rise)), 9.0, scene.add_layer(self.colour, Style::Fill));
            }
        }
    }
}

fn paint_leak(from: Point, now: f64, pace: Pace, scene: &mut Scene) {
    let phase = match pace {
        Pace::Still => 0.5,
        Pace::Speed(speed) => (now / speed.max(1.0) / BEAT_SECS).fract(),
    };
    for step in [0.0, 1.0, 2.0] {
        let depth = (step + phase) / 3.0;
        let layer = scene.add_layer(Role::Bad, Style::Stroke(1.5));
        layer.with_opacity(1.0 - 0.8 * depth).cross(from.offset(0.0, 32.0 * depth), 3.0);
    }
}

impl Traveller {
    pub(super) fn paint(self, at: Point, colour: Role, scene: &mut Scene) {
        match self {
            Self::Push => {
                scene.add_layer(Role::Surface, Style::Fill).disc(at, 9.5);
                scene.add_layer(colour, Style::Fill).disc(at, 7.0);
            }
            Self::Acceptance => Mark::Answered.paint_with(colour, at, scene),
            Self::Query => {
                scene.add_layer(Role::Ink, Style::Fill).disc(at, 4.8);
                scene.add_layer(Role::Surface, Style::Fill).disc(at, 3.3);
            }
            Self::Dot => scene.add_layer(colour, Style::Fill).disc(at, 3.2),
            Self::Square => add_square(at, 10.0, scene.add_layer(colour, Style::Fill)),
        }
    }

    /// Paints nothing unless `progress` is between 0 and 1.
    fn fly(self, path: &[Point], progress: f64, colour: Role, scene: &mut Scene) {
        if progress <= 0.0 || progress >= 1.0 {
            return;
        }
        let distance = ease(progress) * length(path);
        // The tail shows the direction, also in a paused run.
        if !matches!(self, Self::Query | Self::Dot) {
            for steps in [5, 8] {
                let tail = (0..=steps).map(|step| along(path, distance - 4.0 * f64::from(step)));
                add_line(tail, scene.add_layer(colour, Style::Stroke(4.0)).with_opacity(0.25));
            }
        }
        self.paint(along(path, distance), colour, scene);
    }

    fn fly_back(self, path: &[Point], progress: f64, colour: Role, scene: &mut Scene) {
        let mut back = path.to_vec();
        back.reverse();
        self.fly(&back, progress, colour, scene);
    }
}

pub(super) fn add_square(center: Point, side: f64, layer: &mut Layer) {
    layer.rect_with_radius(center.offset(-side / 2.0, -side / 2.0), side, side, side / 4.0);
}

fn beads(path: &[Point], real_secs: f64) -> impl Iterator<Item = Point> {
    const PITCH: f64 = 24.0;
    const PIXELS_PER_SECOND: f64 = 48.0;

    let first = real_secs * PIXELS_PER_SECOND % PITCH;
    let count = ((length(path) - 6.0 - first) / PITCH).ceil() as u32;
    (0..count).map(move |index| along(path, first + f64::from(index) * PITCH))
}

fn ease(progress: f64) -> f64 {
    let progress = progress.clamp(0.0, 1.0);
    progress * progress * (3.0 - 2.0 * progress)
}

fn length(path: &[Point]) -> f64 {
    path.array_windows().map(|[from, to]| from.distance(*to)).sum()
}

fn along(path: &[Point], distance: f64) -> Point {
    let mut left = distance.max(0.0);
    for [from, to] in path.array_windows() {
        let length = from.distance(*to);
        if left < length {
            return from.lerp(*to, left / length);
        }
        left -= length;
    }
    path.last().copied().unwrap_or_default()
}
