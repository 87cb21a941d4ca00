//! The player's picture: it is laid out at a fixed size, and then scaled to its room.

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::pods::flow::lines::FlowPicture;
use ringside_draw::pods::flow::motion::{GOSSIP_SECS, Pace};
use ringside_draw::pods::flow::paint::PaintedFlow;
use ringside_draw::pods::gateway::WIDTH_WITH_GATEWAYS;
use ringside_draw::pods::strip::PodStrip;
use ringside_draw::pods::{Captions, PodParts};
use ringside_draw::ring::FlightTiming;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Message;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::MessageKind;
use ringside_simulator::pods::PodsWatcher;
use ringside_simulator::pods::flow::{keep_shown_gossip, paint_motion};
use ringside_simulator::view::snapshot::collect_messages;

use super::plain_ring::PlainRing;
use crate::Figure;
use crate::block::BlockError;
use crate::block::parts::Parts;
use crate::gossip::Gossip;
use crate::views::{MIN_SCALE, View, find_view, make_flow, paint_wide_or_short, scale_to_fit};

const PODS_WIDTH: f64 = 1_000.0;
/// In a lower room, cards stand in for the pods. They and the other pictures may then be higher than the room.
const MIN_HEIGHT: f64 = 240.0;
/// In a larger room, these pictures are magnified, so that their labels grow with them.
const RING_SIZE: Size = Size { width: 660.0, height: 440.0 };
const GOSSIP_SIZE: Size = Size { width: 1_000.0, height: 420.0 };
const VIEW_SIZE: Size = Size { width: 800.0, height: 520.0 };
/// While time stands still, the messages of this much time before are sent again and again.
const REPEAT_PERIOD: Duration = Duration::from_secs(8);
const RING_FLIGHT_TIME: Duration = Duration::from_millis(500);

/// The size of a scene, and by how much it is magnified on the screen.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Fit {
    pub size: Size,
    pub scale: f64,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Time {
    /// Simulated seconds for each real one.
    Running(f64),
    /// For this much real time. Requests and gossip repeat their motion.
    Stopped(Duration),
    /// Nothing moves.
    Still,
}

impl Time {
    /// The real time for which a heartbeat has moved.
    const fn shown_for(self) -> Option<Duration> {
        match self {
            Self::Running(_) => Some(Duration::ZERO),
            Self::Stopped(waited) => Some(waited),
            Self::Still => None,
        }
    }
}

pub(super) struct Stage {
    content: Content,
    is_ready: bool,
}

enum Content {
    Pods(Box<Pods>),
    Ring,
    PlainRing(Box<PlainRing>),
    /// With the pod whose heartbeat it shows. There is no picture before the first update.
    Gossip(Option<String>, Option<Gossip>),
    Other(Box<dyn View>),
}

#[derive(Default)]
struct Pods {
    parts: Option<PodParts>,
    watcher: PodsWatcher,
    picture: Option<FlowPicture>,
    /// What stands still. `None` if the picture has changed since it was painted.
    backdrop: Option<Backdrop>,
    /// The same for the cards.
    cards: Option<PodStrip>,
}

struct Backdrop {
    room: Size,
    scene: Scene,
    painted: PaintedFlow,
    fit: Fit,
}

impl Stage {
    pub(super) fn new(view: &str, parts: Option<&Parts>, explains_tokens: bool) -> Result<Self, BlockError> {
        let content = match (view, parts) {
            ("pods", _) => {
                Content::Pods(Box::new(Pods { parts: parts.map(|parts| parts.pods), ..Pods::default() }))
            }
            ("gossip", _) => Content::Gossip(parts.and_then(|parts| parts.heartbeat.clone()), None),
            (_, Some(parts)) => Content::PlainRing(Box::new(PlainRing::new(parts.clone(), explains_tokens))),
            (_, None) => find_view(view)?.map_or(Content::Ring, Content::Other),
        };
        Ok(Self { content, is_ready: false })
    }

    pub(super) fn plain_ring(&self) -> Option<&PlainRing> {
        match &self.content {
            Content::PlainRing(ring) => Some(ring),
            _ => None,
        }
    }

    pub(super) fn is_ready(&self) -> bool {
        self.is_ready
    }

    /// Catches up with the figure, and returns the text alternative. `None` if the budget ends first.
    pub(super) fn update(
        &mut self,
        figure: &mut Figure,
        has_ended: bool,
        has_budget: &mut dyn FnMut() -> bool,
    ) -> Option<String> {
        let description = match &mut self.content {
            Content::Pods(pods) => Some(pods.update(figure)),
            Content::Ring => Some(figure.text_alternative().join(" ")),
            Content::PlainRing(ring) => Some(ring.update(figure, has_ended)),
            Content::Gossip(heartbeat, gossip) => {
                Some(gossip.insert(Gossip::new(figure, heartbeat.as_deref(), has_ended)).describe(figure))
            }
            Content::Other(view) => {
                view.update(figure, has_budget).map(|caption| view.describe().unwrap_or(caption))
            }
        };
        self.is_ready |= description.is_some();
        description
    }

    pub(super) fn paint(&mut self, figure: &mut Figure, time: Time, room: Size, scene: &mut Scene) -> Fit {
        let screen_ratio = scene.pixel_ratio;
        scene.clear();
        let is_low = room.height < MIN_HEIGHT;
        let room = Size { height: room.height.max(MIN_HEIGHT), ..room };
        let fit = match &mut self.content {
            Content::Pods(pods) if is_low => pods.paint_cards(figure, room.width, scene),
            Content::Pods(pods) => pods.paint(figure, time, room, scene),
            Content::Ring => {
                if let Time::Stopped(waited) = time {
                    let (messages, now) = repeat_messages(figure, waited);
                    figure.diagram.show_traffic(&messages, FlightTiming { now, least: RING_FLIGHT_TIME });
                }
                let fit = magnify(RING_SIZE, room, scene);
                figure.paint(fit.size, scene);
                fit
            }
            Content::PlainRing(ring) => {
                let fit = magnify(RING_SIZE, room, scene);
                ring.paint(figure, time.shown_for(), fit.size, scene);
                fit
            }
            Content::Gossip(_, gossip) => {
                let fit = magnify(GOSSIP_SIZE, room, scene);
                gossip.iter().for_each(|gossip| gossip.paint(time.shown_for(), fit.size, scene));
                fit
            }
            Content::Other(view) => {
                let fit = magnify(VIEW_SIZE, room, scene);
                let size = view.paint(figure, fit.size, scene);
                Fit { size, scale: fit.scale.min(room.height / size.height) }
            }
        };
        scene.ground = Role::Ground;
        scene.pixel_ratio = screen_ratio * fit.scale;
        fit
    }
}

/// For a picture that fills whatever room it gets.
fn magnify(usual: Size, room: Size, scene: &mut Scene) -> Fit {
    let scale = (room.width / usual.width).min(room.height / usual.height).max(1.0);
    // A bitmap is painted in the screen's pixels.
    scene.pixel_ratio *= scale;
    Fit { size: Size { width: room.width / scale, height: room.height / scale }, scale }
}

/// The latest messages, and the instant among them that is shown after waiting this long.
fn repeat_messages(figure: &Figure, waited: Duration) -> (Vec<Message>, Instant) {
    let now = figure.now();
    // The last ones need the rest of the period to arrive.
    let window = REPEAT_PERIOD - Duration::from_secs_f64(GOSSIP_SECS);
    let mut messages = Vec::new();
    collect_messages(figure.simulation(), window, &mut messages);
    // An earlier message could come from a pod that is dead by now.
    let actions = figure.branch().steps().iter().map(|step| step.instant());
    let last_action = actions.filter(|at| *at <= now).max();
    messages.retain(|message| Some(message.sent) > last_action);

    let phase = Duration::from_millis((waited.as_millis() % REPEAT_PERIOD.as_millis()) as u64);
    (messages, now.saturating_sub(window) + phase)
}

impl Pods {
    fn update(&mut self, figure: &Figure) -> String {
        // At this pace, the same pod gets every push, so the wires stay in place.
        let picture = make_flow(&mut self.watcher, figure, Pace::Still);
        let cards = picture.pods.areas.iter().flat_map(|area| area.cards());
        let cards: String = cards.map(|card| format!(" {}.", card.describe())).collect();
        (self.backdrop, self.cards) = (None, None);
        self.picture.insert(picture).describe() + &cards
    }

    fn paint_cards(&mut self, figure: &Figure, width: f64, scene: &mut Scene) -> Fit {
        let start = figure.diagram.presented_since.unwrap_or(Instant::START);
        let cards = self.cards.get_or_insert_with(|| figure.cards(&figure.stretch(start)));
        Fit { size: Size { width, height: cards.paint(Point::default(), width, scene) }, scale: 1.0 }
    }

    fn paint(&mut self, figure: &Figure, time: Time, room: Size, scene: &mut Scene) -> Fit {
        let Some(picture) = &self.picture else { return Fit { size: room, scale: 1.0 } };
        self.backdrop.take_if(|backdrop| backdrop.room != room);
        let backdrop = self.backdrop.get_or_insert_with(|| Backdrop::new(picture, self.parts, figure, room));
        scene.insert(&backdrop.scene, Point::default(), Size::default());

        let motion = &backdrop.painted.motion;
        match time {
            Time::Running(speed) => {
                paint_motion(motion, figure.simulation(), None, Pace::Speed(speed), scene)
            }
            Time::Still => paint_motion(motion, figure.simulation(), None, Pace::Still, scene),
            Time::Stopped(waited) => {
                let (mut gossip, shown) = repeat_messages(figure, waited);
                keep_shown_gossip(&mut gossip, figure.simulation(), None, shown);
                motion.paint_repeating(figure.now(), waited, (&gossip, shown), scene);
            }
        }
        backdrop.fit
    }
}

impl Fit {
    fn within(room: Size, size: Size) -> Self {
        Self { size, scale: scale_to_fit(size, room) }
    }
}

impl Backdrop {
    fn new(picture: &FlowPicture, parts: Option<PodParts>, figure: &Figure, room: Size) -> Self {
        let has_gateways = !picture.pods.gateways.is_empty();
        let widths = [has_gateways.then_some(WIDTH_WITH_GATEWAYS), Some(PODS_WIDTH)];
        let (scene, painted) = paint_wide_or_short(picture, parts, room, |scene| {
            let width = widths.into_iter().flatten().find(|width| room.width >= width * MIN_SCALE)?;
            let painted = match parts {
                Some(parts) => picture.paint_parts(width, parts, scene),
                None => picture.paint_with(width, Captions::HiddenWithLegend, scene),
            };
            let (mut gossip, _) = repeat_messages(figure, Duration::ZERO);
            gossip.retain(|message| message.kind == MessageKind::Gossip && message.arrives.is_some());
            painted.motion.paint_gossip_ways(&gossip, scene);
            Some(painted)
        });
        Self { room, scene, fit: Fit::within(room, painted.pods.size), painted }
    }
}
