//! Draws the messages in flight between ingesters as comets: grey dots with a fading tail. While a heartbeat
//! is followed, only the messages that carry it are drawn.

use std::time::Duration;

use crate::base::time::Instant;
use crate::draw::geometry::Point;
use crate::draw::palette::Role;
use crate::draw::ring::layout::{DetailLevel, RingLayout};
use crate::draw::ring::occupancy::quadratic_point;
use crate::draw::ring::view::{FollowedHeartbeat, RingView};
use crate::draw::scene::{Scene, Style};
use crate::draw::snapshot::{Message, ProcessState};
use crate::sim::MessageKind;

/// The number of opacity steps in a tail. With more than `BUSY_THRESHOLD` messages, fewer steps are used.
const FADE_STEPS: usize = 5;
const FADE_STEPS_WHEN_BUSY: usize = 2;
const BUSY_THRESHOLD: usize = 400;
/// The length of a comet's tail, as a fraction of its path.
const TAIL_LENGTH: f64 = 0.4;

/// The timing with which messages are animated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FlightTiming {
    /// The current simulation time.
    pub now: Instant,
    /// The minimum time for which a message is shown in flight; real ones take about a millisecond.
    pub least: Duration,
}

/// The user's selection and the canvas width, which decide whether probe messages such as pings are drawn,
/// and which message is highlighted.
#[derive(Debug, Clone, Copy)]
pub(in crate::draw::ring) struct TrafficFocus {
    pub ingester: Option<u32>,
    pub message: Option<u64>,
    pub has_room_for_pings: bool,
}

/// A message in flight along a curve.
struct Comet {
    id: u64,
    from: Point,
    control: Point,
    to: Point,
    /// From 0 to 1 along the path. Above 1, only the tail is still arriving.
    progress: f64,
    is_lost: bool,
}

/// Draws the messages. Returns their positions and IDs.
pub(in crate::draw::ring) fn paint(
    view: &RingView,
    layout: &RingLayout,
    messages: &[Message],
    timing: FlightTiming,
    TrafficFocus { ingester: selected, message: selected_message, has_room_for_pings }: TrafficFocus,
    scene: &mut Scene,
) -> Vec<(Point, u64)> {
    if let Some(followed) = &view.followed {
        return paint_followed_heartbeat(followed, view.colour(followed.of), layout, selected_message, scene);
    }
    let (mut delivered, mut lost) = (Vec::new(), Vec::new());
    for message in messages {
        let (Some(from), Some(to)) = (view.ingester_index(message.from), view.ingester_index(message.to))
        else {
            continue;
        };
        let Some(comet) = comet_for(layout, message, timing, from, to) else { continue };
        let is_gossip = matches!(message.kind, MessageKind::Gossip | MessageKind::PushPull);
        // Pings are sent constantly, so they are only drawn for a pod that is unresponsive or selected.
        let is_unresponsive = |index: u32| view.ingesters[index as usize].process != ProcessState::Up;
        let is_relevant = is_unresponsive(to)
            || is_unresponsive(from)
            || selected.is_some_and(|index| index == from || index == to);
        if !is_gossip && (!has_room_for_pings || layout.scale != DetailLevel::Few || !is_relevant) {
            continue;
        }
        if comet.is_lost { lost.push(comet) } else { delivered.push(comet) }
    }
    // Lines of one pixel are drawn several times faster than wider ones, and there are hundreds of them.
    let stroke_width = [2.0, 1.5, 1.0][layout.scale as usize];
    let opacity = [0.9, 0.5, 0.35][layout.scale as usize];
    draw_comets(&delivered, Role::Traffic, stroke_width, opacity, scene);
    draw_comets(&lost, Role::Bad, stroke_width, opacity.max(0.6), scene);
    delivered.append(&mut lost);
    highlight_selected(&delivered, selected_message, stroke_width, scene)
}

/// Draws only the messages that carry a followed heartbeat. Each one leaves a line, so that in the end the
/// diagram shows the path by which the heartbeat reached each ingester.
fn paint_followed_heartbeat(
    followed: &FollowedHeartbeat,
    role: Role,
    layout: &RingLayout,
    selected_message: Option<u64>,
    scene: &mut Scene,
) -> Vec<(Point, u64)> {
    /// The number of straight segments that approximate a curved line.
    const SEGMENT_COUNT: usize = 12;

    // With a thousand dots on a phone, bold messages would hide the dots that they reach.
    let boldness = (layout.radius / 260.0 * (100.0 / layout.discs.len() as f64).sqrt()).clamp(0.3, 1.0);
    let boldness = if layout.scale == DetailLevel::Dots { boldness } else { 1.0 };
    let stroke_width = [3.0, 2.4, 1.8 * boldness.max(0.5)][layout.scale as usize];
    // Non-ingester processes are drawn in the centre.
    let position_of = |index: Option<u32>| index.map_or(layout.center, |index| layout.discs[index as usize]);
    let comets = followed
        .ways
        .iter()
        .map(|hop| Comet::new(hop.message, (position_of(hop.from), position_of(hop.to)), hop.done, false));
    let mut comets: Vec<_> = comets.into_iter().collect();
    let trail_layer = scene
        .add_layer(role, Style::Stroke(stroke_width / 2.0))
        .with_opacity([0.4, 0.35, 0.25 * boldness.sqrt()][layout.scale as usize]);
    for comet in &comets {
        trail_layer.move_to(comet.from);
        let progress = comet.progress.min(1.0);
        (1..=SEGMENT_COUNT).for_each(|segment| {
            trail_layer.line_to(comet.point_at(progress * segment as f64 / SEGMENT_COUNT as f64))
        });
    }
    // A ripple spreads from the sender at the start, and then from each receiver.
    let sender_ripple = comets.first().map(|comet| (comet.from, comet.progress));
    let receiver_ripples = comets.iter().map(|comet| (comet.to, comet.progress - 1.0));
    for (center, progress) in sender_ripple
        .into_iter()
        .chain(receiver_ripples)
        .filter(|(_, progress)| (0.0..1.0).contains(progress))
    {
        let radius = layout.disc + layout.rim_margin() + progress * (layout.disc * 0.8 + 4.0);
        scene
            .add_layer(role, Style::Stroke(stroke_width * 0.8))
            .with_opacity(0.7 * boldness * (1.0 - progress))
            .disc(center, radius);
    }
    comets.retain(|comet| comet.progress <= 1.0 + TAIL_LENGTH);
    draw_comets(&comets, role, stroke_width, boldness, scene);
    highlight_selected(&comets, selected_message, stroke_width, scene)
}

/// Circles the selected message. Returns the positions and IDs of all messages that are still in flight.
fn highlight_selected(
    comets: &[Comet],
    selected_message: Option<u64>,
    stroke_width: f64,
    scene: &mut Scene,
) -> Vec<(Point, u64)> {
    if let Some(comet) = comets.iter().find(|comet| Some(comet.id) == selected_message) {
        scene.add_layer(Role::Ink, Style::Stroke(1.6)).disc(comet.head_position(), stroke_width * 1.5 + 4.0);
    }
    comets
        .iter()
        .filter(|comet| comet.progress < 1.0)
        .map(|comet| (comet.head_position(), comet.id))
        .collect()
}

impl Comet {
    fn new(id: u64, (from, to): (Point, Point), progress: f64, is_lost: bool) -> Self {
        const BEND: f64 = 0.12;

        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let control = Point::new((from.x + to.x) / 2.0 - dy * BEND, (from.y + to.y) / 2.0 + dx * BEND);
        Self { id, from, control, to, progress, is_lost }
    }

    /// The fraction of the path that the message covers; a lost one stops partway.
    fn max_progress(&self) -> f64 {
        if self.is_lost { 0.45 } else { 1.0 }
    }

    fn head_position(&self) -> Point {
        self.point_at(self.progress.min(self.max_progress()))
    }

    /// The point at `t`, from 0 to 1, along the path.
    fn point_at(&self, t: f64) -> Point {
        quadratic_point(self.from, self.control, self.to, t)
    }
}

/// The comet for a message between the ingesters `from` and `to`, or `None` if the message isn't visible at
/// this time.
fn comet_for(
    layout: &RingLayout,
    message: &Message,
    timing: FlightTiming,
    from: u32,
    to: u32,
) -> Option<Comet> {
    let flight_time = message.arrives.map_or(timing.least, |at| at.since(message.sent).max(timing.least));
    let progress = timing.now.since(message.sent).as_secs_f64() / flight_time.as_secs_f64();
    if progress <= 0.0 || from == to {
        return None;
    }
    let ends = (layout.discs[from as usize], layout.discs[to as usize]);
    let comet = Comet::new(message.id, ends, progress, message.arrives.is_none());
    Some(comet).filter(|comet| progress <= comet.max_progress() + TAIL_LENGTH)
}

fn draw_comets(comets: &[Comet], role: Role, stroke_width: f64, opacity: f64, scene: &mut Scene) {
    let step_count = if comets.len() > BUSY_THRESHOLD { FADE_STEPS_WHEN_BUSY } else { FADE_STEPS };
    for step in 0..step_count {
        let step_opacity = opacity * (step + 1) as f64 / step_count as f64;
        let layer = scene.add_layer(role, Style::Stroke(stroke_width)).with_opacity(step_opacity);
        for comet in comets {
            let (tail_progress, head_progress) =
                ((comet.progress - TAIL_LENGTH).max(0.0), comet.progress.min(comet.max_progress()));
            let length = (head_progress - tail_progress).max(0.0);
            let point_along_tail = |t: f64| comet.point_at(tail_progress + length * t);
            let (start, stop) = (step as f64 / step_count as f64, (step + 1) as f64 / step_count as f64);
            layer.line(point_along_tail(start), point_along_tail(stop));
        }
    }
    let head_layer = scene.add_layer(role, Style::Fill).with_opacity(opacity);
    for comet in comets.iter().filter(|comet| !comet.is_lost && comet.progress < 1.0) {
        head_layer.disc(comet.head_position(), stroke_width * 1.5);
    }
    // A lost message ends in a cross.
    let cross_layer = scene.add_layer(role, Style::Stroke(stroke_width.max(1.5))).with_opacity(opacity);
    for comet in comets.iter().filter(|comet| comet.is_lost) {
        cross_layer.cross(comet.head_position(), stroke_width * 1.8);
    }
}
