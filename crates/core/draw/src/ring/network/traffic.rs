//! Draws the messages in flight between ingesters as darts: grey dots with a short, fading tail. They pass
//! behind labels and discs. While a heartbeat is followed, only the messages that carry it are drawn.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::MessageKind;

use crate::geometry::Point;
use crate::palette::Role;
use crate::ring::area::Rect;
use crate::ring::layout::{DetailLevel, RingLayout};
use crate::ring::occupancy::{Occupancy, sample_line};
use crate::ring::view::{FollowedHeartbeat, RingView};
use crate::scene::{Anchor, Layer, Scene, Style};
use crate::snapshot::{Message, ProcessState};

/// Among more ingesters, routine messages would be a texture, so only the selected ingester’s are drawn.
pub const MAX_INGESTERS_FOR_GOSSIP: usize = 12;
const MAX_DARTS: usize = 48;
/// On a narrower canvas, pings aren't drawn.
const MIN_WIDTH_FOR_PINGS: f64 = 560.0;
/// The number of opacity steps in a tail.
const FADE_STEPS: u8 = 5;
/// The length of a tail in pixels, unless that is more than half of the way.
const TAIL_LENGTH: f64 = 48.0;
/// The fraction of the way at which a lost message ends.
const LOST_AT: f64 = 0.45;

/// The timing with which messages are animated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FlightTiming {
    /// The current simulation time.
    pub now: Instant,
    /// The minimum time for which a message is shown in flight; real ones take about a millisecond.
    pub least: Duration,
}

/// A message on its way from one rim to another.
struct Dart {
    id: u64,
    from: Point,
    to: Point,
    /// From 0 to 1 along the way. Above 1, only the tail is still arriving.
    progress: f64,
    is_lost: bool,
}

/// Draws the messages of a finished diagram, whose texts and discs are in `occupancy`.
pub(in crate::ring) struct TrafficPainter<'a> {
    pub view: &'a RingView,
    pub layout: &'a RingLayout,
    pub occupancy: &'a Occupancy,
    pub selected_ingester: Option<u32>,
    pub selected_message: Option<u64>,
    pub has_gossip: bool,
}

impl TrafficPainter<'_> {
    /// Returns the positions and IDs of the messages that are still in flight.
    pub(in crate::ring) fn paint(
        &self,
        messages: &[Message],
        timing: FlightTiming,
        scene: &mut Scene,
    ) -> Vec<(Point, u64)> {
        let width = [2.0, 1.6, 1.2][self.layout.scale as usize];
        let darts = if let Some(followed) = &self.view.followed {
            self.paint_heartbeat(followed, width * 1.5, scene)
        } else {
            let darts = messages.iter().filter_map(|message| self.dart_for(message, timing)).take(MAX_DARTS);
            let (lost, mut darts): (Vec<_>, Vec<_>) = darts.partition(|dart| dart.is_lost);
            self.draw_darts(&darts, Role::Traffic, width, scene);
            self.draw_darts(&lost, Role::Bad, width, scene);
            darts.extend(lost);
            if !timing.least.is_zero() && self.has_gossip {
                self.paint_key(scene);
            }
            darts
        };
        if let Some(dart) = darts.iter().find(|dart| Some(dart.id) == self.selected_message) {
            scene.add_layer(Role::Ink, Style::Stroke(1.6)).disc(dart.head(), width * 1.7 + 4.0);
        }
        darts.iter().filter(|dart| dart.progress < 1.0).map(|dart| (dart.head(), dart.id)).collect()
    }

    /// Names the darts in the lower left corner. A label that flew with one would be gone before it is read.
    fn paint_key(&self, scene: &mut Scene) {
        let viewport = self.occupancy.viewport;
        let from = Point::new(viewport.from.x + viewport.side_margin(), viewport.to.y - 24.0);
        let bounds = Rect::new(from.offset(0.0, -8.0), 80.0, 16.0);
        if self.view.ingesters.len() <= MAX_INGESTERS_FOR_GOSSIP && self.occupancy.is_free(&bounds) {
            let dart = Dart { id: 0, from, to: from.offset(44.0, 0.0), progress: 0.5, is_lost: false };
            self.draw_darts(&[dart], Role::Traffic, 2.0, scene);
            scene.add_text(from.offset(31.0, 0.0), Role::InkSoft, Anchor::Start, "gossip");
        }
    }

    /// The dart for a message; `None` if it isn't visible at this time, or isn't worth showing.
    fn dart_for(&self, message: &Message, timing: FlightTiming) -> Option<Dart> {
        let Self { view, layout, .. } = *self;
        let ends = [view.ingester_index(message.from)?, view.ingester_index(message.to)?];
        let is_selected = self.selected_ingester.is_some_and(|index| ends.contains(&index));
        let is_lost = message.arrives.is_none();
        let is_shown = if matches!(message.kind, MessageKind::Gossip | MessageKind::PushPull) {
            // Every pod passes a heartbeat on, so a sample keeps its burst to a few darts at any size.
            let is_sampled = message.id.is_multiple_of(view.ingesters.len() as u64 + 1);
            is_selected || is_sampled && (is_lost || view.ingesters.len() <= MAX_INGESTERS_FOR_GOSSIP)
        } else {
            // Pings are sent constantly, so they are only drawn for a pod that is unresponsive or selected.
            let is_silent = |index: &u32| view.ingesters[*index as usize].process != ProcessState::Up;
            layout.scale == DetailLevel::Few
                && self.occupancy.viewport.width() >= MIN_WIDTH_FOR_PINGS
                && (is_selected || ends.iter().any(is_silent))
        };
        let flight_time = message.arrives.map_or(timing.least, |at| at.since(message.sent).max(timing.least));
        let progress = timing.now.since(message.sent).as_secs_f64() / flight_time.as_secs_f64();
        let dart = (is_shown && progress > 0.0 && ends[0] != ends[1])
            .then(|| Dart { is_lost, ..self.dart(message.id, ends.map(Some), progress) })?;
        (progress <= dart.end() + dart.tail()).then_some(dart)
    }

    /// Processes that aren't ingesters stand in the centre.
    fn dart(&self, id: u64, ends: [Option<u32>; 2], progress: f64) -> Dart {
        let layout = self.layout;
        let [from, to] = ends.map(|index| index.map_or(layout.center, |index| layout.discs[index as usize]));
        let inset = ((layout.rim_radius() + 3.0) / from.distance(to)).min(0.45);
        Dart { id, from: from.lerp(to, inset), to: to.lerp(from, inset), progress, is_lost: false }
    }

    /// Each message leaves a line, so that in the end the diagram shows how the heartbeat reached each ingester.
    fn paint_heartbeat(&self, followed: &FollowedHeartbeat, width: f64, scene: &mut Scene) -> Vec<Dart> {
        let role = self.view.colour(followed.of);
        let darts = followed.ways.iter().map(|hop| self.dart(hop.message, [hop.from, hop.to], hop.done));
        let mut darts: Vec<_> = darts.collect();
        let trails = scene.add_layer(role, Style::Stroke(width / 2.0)).with_opacity(0.4);
        darts.iter().for_each(|dart| self.draw_visible_parts(dart.from, dart.head(), trails));
        darts.retain(|dart| dart.progress <= 1.0 + dart.tail());
        self.draw_darts(&darts, role, width, scene);
        darts
    }

    fn draw_darts(&self, darts: &[Dart], role: Role, width: f64, scene: &mut Scene) {
        for step in 0..FADE_STEPS {
            let shares = [step, step + 1].map(|step| f64::from(step) / f64::from(FADE_STEPS));
            let layer = scene.add_layer(role, Style::Stroke(width)).with_opacity(shares[1] * 0.8);
            for dart in darts {
                let [from, to] =
                    shares.map(|share| dart.point_at(dart.progress - dart.tail() * (1.0 - share)));
                self.draw_visible_parts(from, to, layer);
            }
        }
        let visible = || darts.iter().filter(|dart| self.is_visible(dart.head()));
        let heads = scene.add_layer(role, Style::Fill);
        let arriving = visible().filter(|dart| !dart.is_lost && dart.progress < 1.0);
        arriving.for_each(|dart| heads.disc(dart.head(), width * 1.7));
        // A lost message ends in a cross.
        let crosses = scene.add_layer(role, Style::Stroke(width));
        visible().filter(|dart| dart.is_lost).for_each(|dart| crosses.cross(dart.head(), width * 1.8));
    }

    fn draw_visible_parts(&self, from: Point, to: Point, layer: &mut Layer) {
        for part in sample_line(from, to).split(|point| !self.is_visible(*point)) {
            if let [start, .., end] = part {
                layer.line(*start, *end);
            }
        }
    }

    /// Whether `point` is clear of all texts and discs. Dots don't count, because nothing could pass between them.
    fn is_visible(&self, point: Point) -> bool {
        let Occupancy { text_bounds, discs, .. } = self.occupancy;
        text_bounds.iter().all(|text| text.distance(point) > 6.0)
            && (self.layout.scale == DetailLevel::Dots
                || discs.iter().all(|(disc, radius)| disc.distance(point) > *radius))
    }
}

impl Dart {
    /// The fraction of the way that the message covers.
    fn end(&self) -> f64 {
        if self.is_lost { LOST_AT } else { 1.0 }
    }

    /// The tail’s length, as a fraction of the way.
    fn tail(&self) -> f64 {
        (TAIL_LENGTH / self.from.distance(self.to)).min(0.5)
    }

    fn head(&self) -> Point {
        self.point_at(self.progress)
    }

    fn point_at(&self, progress: f64) -> Point {
        self.from.lerp(self.to, progress.min(self.end()).max(0.0))
    }
}
