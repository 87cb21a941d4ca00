//! The picture of a simulated cluster at an instant. It also finds the thing that a reader points at.

use std::sync::Arc;
use std::time::Duration;

use super::islands::{Part, parts};
use super::ring_view::{RingObserver, Services, Traced};
use super::{heartbeat_spread, snapshot};
use crate::base::text::list;
use crate::base::time::Instant;
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::ring::{self, Area, Attention, Cut, Flight, Layout, RingView, Room, Target};
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{Message, ProcessState};
use crate::draw::{Hover, Interaction};
use crate::dskit::ring::Desc;
use crate::loki::service::Outlook;
use crate::sim::{Pod, Simulation};
use crate::simulator::clock::Speed;

/// A cluster as one picture, or as one for each part into which it has fallen.
#[derive(Debug)]
pub struct ClusterPicture {
    /// The stream whose path is shown.
    pub traced: Traced,
    sides: Vec<Side>,
    /// The number of parts that are not shown.
    left_out: usize,
    flight: Flight,
}

/// More pictures than that are too small to be read.
const MOST_SIDES: usize = 6;

/// The picture as one observer has it.
#[derive(Debug, Default)]
struct Side {
    observer: RingObserver,
    view: Arc<RingView>,
    services: Option<Services>,
    messages: Vec<Message>,
    /// The observer of this side, shown if there are several.
    caption: String,
    painted: Option<Painted>,
}

/// The contents of the canvas. Readers point at these, even if a newer view exists.
#[derive(Debug)]
struct Painted {
    frame: Area,
    layout: Layout,
    view: Arc<RingView>,
}

/// Whom a line parts from all others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Parted {
    /// Their pods, ascending.
    pub pods: Vec<u32>,
    /// `part 4 and 5 from 0, 1, 2 and 3`
    pub words: String,
}

/// How long a message is shown in flight at least, at this speed.
pub fn flight(speed: Speed) -> Duration {
    /// In the reader's time.
    const FLIGHT: Duration = Duration::from_millis(320);

    speed.of(FLIGHT)
}

impl ClusterPicture {
    /// A picture of nothing yet.
    pub fn new(traced: Traced) -> Self {
        Self {
            traced,
            sides: vec![Side::default()],
            left_out: 0,
            flight: Flight { now: Instant::START, least: Duration::ZERO },
        }
    }

    /// Looks at a cluster: as `observer` has it, or as it really is. A message is seen on its way for `flight` at least,
    /// see [`flight`].
    pub fn observe(&mut self, simulation: &Simulation, observer: Option<u32>, flight: Duration) {
        self.look(simulation, None, observer, flight);
    }

    /// The same where the newest entries are known already, see [`Observer::newest`](snapshot::Observer::newest).
    pub fn observe_from(
        &mut self,
        newest: &Desc,
        simulation: &Simulation,
        observer: Option<u32>,
        flight: Duration,
    ) {
        self.look(simulation, Some(newest), observer, flight);
    }

    /// Looks only at what moves: messages, and a heartbeat that is followed. That takes a fraction of the time in a large cluster.
    /// Returns `false` where it is not enough, because the cluster has fallen apart.
    pub fn observe_traffic(&mut self, simulation: &Simulation, flight: Duration) -> bool {
        let [side] = self.sides.as_mut_slice() else { return false };
        self.flight = Flight { now: simulation.now(), least: flight };
        snapshot::messages(simulation, flight * 2, &mut side.messages);
        let followed = heartbeat_spread::followed(simulation, flight, &side.view);
        if followed.is_some() || side.view.followed.is_some() {
            Arc::make_mut(&mut side.view).followed = followed;
        }
        true
    }

    fn look(
        &mut self,
        simulation: &Simulation,
        newest: Option<&Desc>,
        observer: Option<u32>,
        flight: Duration,
    ) {
        self.flight = Flight { now: simulation.now(), least: flight };
        let mut messages = Vec::new();
        snapshot::messages(simulation, flight * 2, &mut messages);
        let mut parts = match observer {
            Some(_) => vec![Part { observer, pods: Vec::new() }],
            None => parts(simulation),
        };
        self.left_out = parts.len().saturating_sub(MOST_SIDES);
        parts.truncate(MOST_SIDES);
        let is_cut = parts.len() > 1;
        self.sides.resize_with(parts.len(), Side::default);
        let sender = simulation.world.followed.as_ref().and_then(|heartbeat| simulation.pod(&heartbeat.id));
        for (side, Part { observer, pods }) in self.sides.iter_mut().zip(parts) {
            let mut view = RingView::default();
            side.services = match newest {
                Some(newest) => {
                    side.observer.observe_from(newest, simulation, observer, &self.traced, &mut view)
                }
                None => side.observer.observe(simulation, observer, &self.traced, &mut view),
            };
            if is_cut {
                show_dead(simulation, observer, &mut view);
            }
            // A heartbeat gets no further than to its sender's side.
            if !is_cut || sender.is_some_and(|sender| pods.binary_search(&sender.index).is_ok()) {
                view.followed = heartbeat_spread::followed(simulation, flight, &view);
            }
            // All sides share the messages, and each shows those of its own pods.
            let ours = messages.iter().filter(|one| !is_cut || pods.binary_search(&one.from).is_ok());
            side.messages.clear();
            side.messages.extend(ours.copied());
            side.caption = if is_cut { seen_by(&pods, &view) } else { String::new() };
            side.view = Arc::new(view);
        }
    }

    /// The picture as a list.
    pub fn facts(&self) -> Vec<String> {
        self.sides.iter().flat_map(|side| side.view.facts()).collect()
    }

    /// How many rings there are, or more than that if they don't all fit.
    pub fn rings(&self) -> usize {
        self.sides.len() + self.left_out
    }

    /// The first side's view.
    pub fn view(&self) -> &RingView {
        &self.sides[0].view
    }

    /// What there is to say about the heartbeat that is followed.
    pub fn news(&self) -> Option<String> {
        self.sides.iter().find_map(|side| heartbeat_spread::sentence(&side.view))
    }

    /// Whether requests work on each side.
    pub fn services(&self) -> impl Iterator<Item = &Services> {
        self.sides.iter().filter_map(|side| side.services.as_ref())
    }

    /// Pushes of the traced stream and queries, each on the side where that is worst; `None` without a ring.
    pub fn worst(&self) -> Option<(&Outlook, &Outlook)> {
        let push = self.services().map(|services| &services.push).min_by_key(|push| push.service)?;
        let query = self.services().map(|services| &services.query).min_by_key(|query| query.service)?;
        Some((push, query))
    }

    /// The thing under a point.
    pub fn hit(&self, point: Point, reach: f64) -> Option<Hover> {
        let Painted { layout, view, .. } = self.painted_at(point)?;
        match layout.hit(view, point, reach)? {
            Target::Ingester(place) => {
                let pod = view.places.iter().position(|of_pod| *of_pod == Some(place))?;
                Some(Hover::Node(pod as u32))
            }
            Target::Message(id) => Some(Hover::Message(id)),
            Target::Zone(zone) => Some(Hover::Zone(zone)),
            Target::Stream | Target::Key(_) => None,
        }
    }

    fn painted_at(&self, point: Point) -> Option<&Painted> {
        let mut painted = self.sides.iter().filter_map(|side| side.painted.as_ref());
        painted.find(|painted| painted.frame.distance(point) <= 0.0)
    }

    /// Whom a line through the picture parts from all others.
    pub fn cut(&self, from: Point, to: Point) -> Option<Parted> {
        let Painted { layout, view, .. } = self.painted_at(from)?;
        let Cut { beyond, near, .. } = layout.cut(from, to)?;
        let is_beyond = |place: &Option<u32>| place.is_some_and(|place| beyond.contains(&place));
        let pods = view.places.iter().zip(0..).filter(|(place, _)| is_beyond(place));
        let pods = Vec::from_iter(pods.map(|(_, pod)| pod));
        Some(Parted { pods, words: format!("separate {} from {}", those(&beyond, view), those(&near, view)) })
    }

    /// Where a button with this text has room on the scene that was painted last: beside a pod, or without one in the middle
    /// of the cluster, between its parts if it has fallen apart.
    pub fn room_for(&self, text: &str, pod: Option<u32>, size: Size, scene: &Scene) -> Option<Point> {
        let painted = || self.sides.iter().filter_map(|side| side.painted.as_ref());
        let room = Room::new(painted().map(|painted| &painted.layout), size, scene);
        let Some(pod) = pod else {
            let mut rings = painted().map(|painted| painted.frame.middle());
            let first = rings.next()?;
            return room.between(first, rings.next().unwrap_or(first), text);
        };
        painted().find_map(|Painted { layout, view, .. }| room.beside(layout, view.place_of(pod)?, text))
    }

    /// Draws the last observed state, with the ring as each part of the cluster sees it.
    pub fn paint(&mut self, look: &Interaction, size: Size, scene: &mut Scene) {
        /// Below each side stands whose view it is.
        const CAPTION: f64 = 30.0;

        scene.clear();
        let count = self.sides.len();
        // Without motion nothing flies, and nothing pulses.
        let least = if look.reduced_motion { Duration::ZERO } else { self.flight.least };
        let flight = Flight { least, ..self.flight };
        let (columns, rows) = grid(count, size);
        let (width, height) = (size.width / columns as f64, size.height / rows as f64);
        for (number, side) in self.sides.iter_mut().enumerate() {
            // The pictures of the last row are centred.
            let in_row = columns.min(count - number / columns * columns);
            let x = (number % columns) as f64 + (columns - in_row) as f64 / 2.0;
            let y = (number / columns) as f64;
            let below = if count > 1 { CAPTION } else { 0.0 };
            let frame = Area::new(Point::new(x * width, y * height), width, height - below);
            let place = |pod: u32| side.view.place_of(pod);
            let pointed = match look.hover {
                Some(Hover::Message(id)) => Some(Target::Message(id)),
                _ => look.hovered_node().and_then(place).map(Target::Ingester),
            };
            let attention = Attention {
                pointed,
                selected: look.node.and_then(place),
                message: look.message,
                drag: look.drag.and_then(|(pod, to)| Some((place(pod)?, to))),
                ..Attention::default()
            };
            let messages = if look.reduced_motion { &[][..] } else { &side.messages };
            let layout = ring::paint(&side.view, (messages, flight), attention, frame, None, scene);
            if count > 1 {
                let at = Point::new(frame.middle().x, frame.to.y + CAPTION / 2.0);
                let more = match self.left_out {
                    left if left > 0 && number + 1 == count => format!(", and {left} more like it"),
                    _ => String::new(),
                };
                let caption = format_args!("{}{more}", side.caption);
                scene.label(at, Role::InkSoft, Anchor::Middle, caption).size = 14.0;
            }
            if let Some((from, to)) = look.cut.filter(|(from, _)| frame.distance(*from) <= 0.0) {
                if let Some(Cut { ends: (start, end), .. }) = layout.cut(from, to) {
                    scene.layer(Role::Bad, Style::Dashed(1.6)).line(start, end);
                }
                scene.layer(Role::Bad, Style::Stroke(3.0)).line(from, to);
            }
            side.painted = Some(Painted { frame, layout, view: Arc::clone(&side.view) });
        }
    }
}

/// The number of columns and rows that makes each of the pictures as large as possible.
fn grid(count: usize, size: Size) -> (usize, usize) {
    let edge = |columns: &usize| {
        let rows = count.div_ceil(*columns);
        (size.width / *columns as f64).min(size.height / rows as f64)
    };
    let columns = (1..=count).max_by(|a, b| edge(a).total_cmp(&edge(b))).unwrap_or(1);
    (columns, count.div_ceil(columns))
}

/// Pods in the same part of the network are shown as dead at once. Only the silence of the others is uncertain.
fn show_dead(simulation: &Simulation, observer: Option<u32>, view: &mut RingView) {
    let network = &simulation.world.network;
    let is_ours = |pod: &Pod| observer.is_some_and(|one| network.is_same_part(one, pod.index));
    for (pod, place) in simulation.pods.iter().zip(&view.places) {
        if let Some(place) = place.filter(|_| pod.epoch > 0 && !pod.is_up() && is_ours(pod)) {
            view.ingesters[place as usize].process = ProcessState::Down;
        }
    }
}

/// `as 0, 1 and 2 see it`
fn seen_by(pods: &[u32], view: &RingView) -> String {
    let mut places = Vec::from_iter(pods.iter().filter_map(|pod| view.place_of(*pod)));
    places.sort_unstable();
    match places.len() {
        0 => "as the others see it".into(),
        1 => format!("as {} sees it", those(&places, view)),
        2..=MOST_NAMES => format!("as {} see it", those(&places, view)),
        count => format!("as these {count} see it"),
    }
}

/// More names than that are a number.
const MOST_NAMES: usize = 5;

/// `0, 1 and 2`: the names without their common start.
fn those(places: &[u32], view: &RingView) -> String {
    let common = view.common_name().len();
    let names = places.iter().map(|place| &view.ingesters[*place as usize].name[common..]);
    match places.len() {
        0..=MOST_NAMES => list(&Vec::from_iter(names)),
        count => format!("{count} ingesters"),
    }
}
