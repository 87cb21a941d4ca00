//! Draws a simulated cluster at an instant, and finds the element under the pointer.

use std::sync::Arc;
use std::time::Duration;

use super::islands::{Island, find_islands};
use super::ring_view::{RingObserver, ServiceStatus, StreamSelection};
use super::{heartbeat_spread, snapshot};
use crate::base::text::format_list;
use crate::base::time::Instant;
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::ring::{
    self, Area, ButtonPlacer, FlightTiming, RingCut, RingInteraction, RingLayout, RingTarget, RingView,
};
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{Message, ProcessState};
use crate::draw::{Hover, Interaction};
use crate::dskit::ring::Desc;
use crate::loki::service::RequestOutlook;
use crate::sim::{Pod, Simulation};
use crate::simulator::clock::Speed;

/// A diagram of a cluster. If the cluster is partitioned, it shows one ring for each partition.
#[derive(Debug)]
pub struct ClusterDiagram {
    /// The stream whose path is shown.
    pub traced: StreamSelection,
    sides: Vec<PartitionView>,
    /// The number of partitions that aren't shown.
    hidden_sides: usize,
    flight: FlightTiming,
}

/// With more rings than this, each is too small to read.
const MAX_SIDES: usize = 6;

/// The ring as one observer sees it.
#[derive(Debug, Default)]
struct PartitionView {
    observer: RingObserver,
    view: Arc<RingView>,
    services: Option<ServiceStatus>,
    messages: Vec<Message>,
    /// Says whose view this is. Only shown if there are several.
    caption: String,
    painted: Option<PaintedRing>,
}

/// What is on the canvas. Hit tests use this even if a newer view exists, because it is what the user sees.
#[derive(Debug)]
struct PaintedRing {
    frame: Area,
    layout: RingLayout,
    view: Arc<RingView>,
}

/// The pods that a line drawn through the diagram separates from all others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartitionGesture {
    /// The indices of the separated pods, in ascending order.
    pub pods: Vec<u32>,
    /// A description such as `separate 4 and 5 from 0, 1, 2 and 3`.
    pub words: String,
}

/// The minimum virtual time for which a message is shown in flight at this speed.
pub fn min_flight_time(speed: Speed) -> Duration {
    /// In real time.
    const MIN_VISIBLE_TIME: Duration = Duration::from_millis(320);

    speed.virtual_time(MIN_VISIBLE_TIME)
}

impl ClusterDiagram {
    /// An empty diagram.
    pub fn new(traced: StreamSelection) -> Self {
        Self {
            traced,
            sides: vec![PartitionView::default()],
            hidden_sides: 0,
            flight: FlightTiming { now: Instant::START, least: Duration::ZERO },
        }
    }

    /// Updates the diagram with the cluster as `observer` sees it, or with its true state. Messages are shown
    /// in flight for at least `flight`; see `min_flight_time`.
    pub fn observe(&mut self, simulation: &Simulation, observer: Option<u32>, flight: Duration) {
        self.update(simulation, None, observer, flight);
    }

    /// Like [`Self::observe`], for callers that already have the newest ring entries from `Observer::newest`.
    pub fn observe_from(
        &mut self,
        newest: &Desc,
        simulation: &Simulation,
        observer: Option<u32>,
        flight: Duration,
    ) {
        self.update(simulation, Some(newest), observer, flight);
    }

    /// Only updates what moves: messages and the followed heartbeat. In a large cluster, this is much faster
    /// than a full update. Returns `false` if a full update is needed because the cluster is partitioned.
    pub fn observe_traffic(&mut self, simulation: &Simulation, flight: Duration) -> bool {
        let [side] = self.sides.as_mut_slice() else { return false };
        self.flight = FlightTiming { now: simulation.now(), least: flight };
        snapshot::collect_messages(simulation, flight * 2, &mut side.messages);
        let followed = heartbeat_spread::followed_view(simulation, flight, &side.view);
        if followed.is_some() || side.view.followed.is_some() {
            Arc::make_mut(&mut side.view).followed = followed;
        }
        true
    }

    fn update(
        &mut self,
        simulation: &Simulation,
        newest: Option<&Desc>,
        observer: Option<u32>,
        flight: Duration,
    ) {
        self.flight = FlightTiming { now: simulation.now(), least: flight };
        let mut messages = Vec::new();
        snapshot::collect_messages(simulation, flight * 2, &mut messages);
        let mut partitions = match observer {
            Some(_) => vec![Island { observer, pods: Vec::new() }],
            None => find_islands(simulation),
        };
        self.hidden_sides = partitions.len().saturating_sub(MAX_SIDES);
        partitions.truncate(MAX_SIDES);
        let is_partitioned = partitions.len() > 1;
        self.sides.resize_with(partitions.len(), PartitionView::default);
        let sender = simulation.world.followed.as_ref().and_then(|heartbeat| simulation.pod(&heartbeat.id));
        for (side, Island { observer, pods }) in self.sides.iter_mut().zip(partitions) {
            let mut view = RingView::default();
            side.services = match newest {
                Some(newest) => {
                    side.observer.observe_from(newest, simulation, observer, &self.traced, &mut view)
                }
                None => side.observer.observe(simulation, observer, &self.traced, &mut view),
            };
            if is_partitioned {
                show_dead(simulation, observer, &mut view);
            }
            // A heartbeat doesn't leave its sender's partition.
            if !is_partitioned || sender.is_some_and(|sender| pods.binary_search(&sender.index).is_ok()) {
                view.followed = heartbeat_spread::followed_view(simulation, flight, &view);
            }
            // All sides share the messages, and each shows those of its own pods.
            let own_messages = messages
                .iter()
                .filter(|message| !is_partitioned || pods.binary_search(&message.from).is_ok());
            side.messages.clear();
            side.messages.extend(own_messages.copied());
            side.caption = if is_partitioned { side_caption(&pods, &view) } else { String::new() };
            side.view = Arc::new(view);
        }
    }

    /// The diagram's content as a list of sentences.
    pub fn facts(&self) -> Vec<String> {
        self.sides.iter().flat_map(|side| side.view.descriptions()).collect()
    }

    /// The number of separate rings, including those that don't fit into the diagram.
    pub fn ring_count(&self) -> usize {
        self.sides.len() + self.hidden_sides
    }

    /// The first side's view.
    pub fn view(&self) -> &RingView {
        &self.sides[0].view
    }

    /// A sentence about the progress of the followed heartbeat.
    pub fn heartbeat_status(&self) -> Option<String> {
        self.sides.iter().find_map(|side| heartbeat_spread::caption(&side.view))
    }

    /// Whether requests work on each side.
    pub fn services(&self) -> impl Iterator<Item = &ServiceStatus> {
        self.sides.iter().filter_map(|side| side.services.as_ref())
    }

    /// The worst outlook on any side for pushes of the traced stream, and for queries; `None` without a ring.
    pub fn worst_outlooks(&self) -> Option<(&RequestOutlook, &RequestOutlook)> {
        let push = self.services().map(|services| &services.push).min_by_key(|push| push.service)?;
        let query = self.services().map(|services| &services.query).min_by_key(|query| query.service)?;
        Some((push, query))
    }

    /// The element within `radius` of `point`.
    pub fn hit(&self, point: Point, radius: f64) -> Option<Hover> {
        let PaintedRing { layout, view, .. } = self.painted_at(point)?;
        match layout.hit_test(view, point, radius)? {
            RingTarget::Ingester(index) => {
                let pod = view.places.iter().position(|pod_ingester| *pod_ingester == Some(index))?;
                Some(Hover::Node(pod as u32))
            }
            RingTarget::Message(id) => Some(Hover::Message(id)),
            RingTarget::Zone(zone) => Some(Hover::Zone(zone)),
            RingTarget::Stream | RingTarget::Key(_) => None,
        }
    }

    fn painted_at(&self, point: Point) -> Option<&PaintedRing> {
        let mut painted = self.sides.iter().filter_map(|side| side.painted.as_ref());
        painted.find(|painted| painted.frame.distance(point) <= 0.0)
    }

    /// The pods that a line from `from` to `to` separates from all others.
    pub fn cut(&self, from: Point, to: Point) -> Option<PartitionGesture> {
        let PaintedRing { layout, view, .. } = self.painted_at(from)?;
        let RingCut { beyond, near, .. } = layout.cut(from, to)?;
        let is_beyond = |index: &Option<u32>| index.is_some_and(|index| beyond.contains(&index));
        let pods = view.places.iter().zip(0..).filter(|(index, _)| is_beyond(index));
        let pods: Vec<_> = pods.map(|(_, pod)| pod).collect();
        Some(PartitionGesture {
            pods,
            words: format!(
                "separate {} from {}",
                list_short_names(&beyond, view),
                list_short_names(&near, view)
            ),
        })
    }

    /// Finds free space for a button with this text on the last painted scene. The button goes next to `pod`
    /// if one is given, and otherwise in the middle of the cluster or between its partitions.
    pub fn button_position(&self, text: &str, pod: Option<u32>, size: Size, scene: &Scene) -> Option<Point> {
        let painted = || self.sides.iter().filter_map(|side| side.painted.as_ref());
        let free_space = ButtonPlacer::new(painted().map(|painted| &painted.layout), size, scene);
        let Some(pod) = pod else {
            let mut rings = painted().map(|painted| painted.frame.center());
            let first = rings.next()?;
            return free_space.between(first, rings.next().unwrap_or(first), text);
        };
        painted().find_map(|PaintedRing { layout, view, .. }| {
            free_space.beside(layout, view.ingester_index(pod)?, text)
        })
    }

    /// Draws the last observed state, with the ring as each partition sees it.
    pub fn paint(&mut self, interaction: &Interaction, size: Size, scene: &mut Scene) {
        /// Each side has a caption below it that says whose view it is.
        const CAPTION_HEIGHT: f64 = 30.0;

        scene.clear();
        let count = self.sides.len();
        // With reduced motion, messages don't fly and nothing pulses.
        let min_flight = if interaction.reduced_motion { Duration::ZERO } else { self.flight.least };
        let flight = FlightTiming { least: min_flight, ..self.flight };
        let (columns, rows) = grid(count, size);
        let (width, height) = (size.width / columns as f64, size.height / rows as f64);
        for (number, side) in self.sides.iter_mut().enumerate() {
            // Centre the rings of the last row.
            let in_row = columns.min(count - number / columns * columns);
            let x = (number % columns) as f64 + (columns - in_row) as f64 / 2.0;
            let y = (number / columns) as f64;
            let caption_height = if count > 1 { CAPTION_HEIGHT } else { 0.0 };
            let frame = Area::new(Point::new(x * width, y * height), width, height - caption_height);
            let ingester_index = |pod: u32| side.view.ingester_index(pod);
            let pointed = match interaction.hover {
                Some(Hover::Message(id)) => Some(RingTarget::Message(id)),
                _ => interaction.hovered_node().and_then(ingester_index).map(RingTarget::Ingester),
            };
            let attention = RingInteraction {
                pointed,
                selected: interaction.node.and_then(ingester_index),
                message: interaction.message,
                drag: interaction.drag.and_then(|(pod, to)| Some((ingester_index(pod)?, to))),
                ..RingInteraction::default()
            };
            let messages = if interaction.reduced_motion { &[][..] } else { &side.messages };
            let layout = ring::paint(&side.view, (messages, flight), attention, frame, None, scene);
            if count > 1 {
                let position = Point::new(frame.center().x, frame.to.y + CAPTION_HEIGHT / 2.0);
                let more = match self.hidden_sides {
                    hidden if hidden > 0 && number + 1 == count => format!(", and {hidden} more like it"),
                    _ => String::new(),
                };
                let caption = format_args!("{}{more}", side.caption);
                scene.label(position, Role::InkSoft, Anchor::Middle, caption).size = 14.0;
            }
            if let Some((from, to)) = interaction.cut.filter(|(from, _)| frame.distance(*from) <= 0.0) {
                if let Some(RingCut { ends: (start, end), .. }) = layout.cut(from, to) {
                    scene.layer(Role::Bad, Style::Dashed(1.6)).line(start, end);
                }
                scene.layer(Role::Bad, Style::Stroke(3.0)).line(from, to);
            }
            side.painted = Some(PaintedRing { frame, layout, view: Arc::clone(&side.view) });
        }
    }
}

/// The number of columns and rows that makes each ring as large as possible.
fn grid(count: usize, size: Size) -> (usize, usize) {
    let edge = |columns: &usize| {
        let rows = count.div_ceil(*columns);
        (size.width / *columns as f64).min(size.height / rows as f64)
    };
    let columns = (1..=count).max_by(|a, b| edge(a).total_cmp(&edge(b))).unwrap_or(1);
    (columns, count.div_ceil(columns))
}

/// Shows dead pods in the observer's own partition as down right away. For pods in other partitions, the
/// observer can't tell why they are silent.
fn show_dead(simulation: &Simulation, observer: Option<u32>, view: &mut RingView) {
    let network = &simulation.world.network;
    let is_same_side =
        |pod: &Pod| observer.is_some_and(|observer_pod| network.in_same_partition(observer_pod, pod.index));
    for (pod, index) in simulation.pods.iter().zip(&view.places) {
        if let Some(index) = index.filter(|_| pod.epoch > 0 && !pod.is_up() && is_same_side(pod)) {
            view.ingesters[index as usize].process = ProcessState::Down;
        }
    }
}

/// For example, `as 0, 1 and 2 see it`.
fn side_caption(pods: &[u32], view: &RingView) -> String {
    let mut indices: Vec<_> = pods.iter().filter_map(|pod| view.ingester_index(*pod)).collect();
    indices.sort_unstable();
    match indices.len() {
        0 => "as the others see it".into(),
        1 => format!("as {} sees it", list_short_names(&indices, view)),
        2..=MAX_NAMES => format!("as {} see it", list_short_names(&indices, view)),
        count => format!("as these {count} see it"),
    }
}

/// Longer lists of names are replaced by a count.
const MAX_NAMES: usize = 5;

/// Lists ingesters without the common prefix of their names: `0, 1 and 2`.
fn list_short_names(indices: &[u32], view: &RingView) -> String {
    let prefix_len = view.common_name_prefix().len();
    let names = indices.iter().map(|index| &view.ingesters[*index as usize].name[prefix_len..]);
    match indices.len() {
        0..=MAX_NAMES => format_list(&names.into_iter().collect::<Vec<_>>()),
        count => format!("{count} ingesters"),
    }
}
