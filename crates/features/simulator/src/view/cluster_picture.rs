//! `ClusterDiagram`: draws a simulated cluster at an instant, and finds the element under the pointer.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::ring::{
    FlightTiming, Overlays, PaintedRing, Rect, RingCut, RingInteraction, RingPainter, RingTarget, RingView,
    Round, StreamCloud, Walk,
};
use ringside_draw::scene::{Anchor, Layer, Scene, Style};
use ringside_draw::snapshot::{Message, ProcessState};
use ringside_draw::wave::{self, Wave};
use ringside_draw::{Hover, Interaction};
use ringside_engine::base::text::format_list;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::Desc;
use ringside_engine::loki::service::{Availability, RequestPrediction, describe_failures};
use ringside_engine::sim::experiment::convergence::spread::Arrival;
use ringside_engine::sim::lines::IngesterPhase;
use ringside_engine::sim::{Pod, Simulation};

use super::islands::{Island, find_islands};
use super::ring_view::{RequestStatus, RingViewBuilder, StreamSelection};
use super::service_status::{EvaluatedRing, StatusProbe};
use super::traced_stream::StreamHandle;
use super::{heartbeat_spread, snapshot};
use crate::clock::Speed;
use crate::health::reachability::pod_name;
use crate::health::status::{ClientRequest, ServiceStatus};
use crate::health::verdicts::AffectedStreams;
use crate::story::sentences::Sentences;

/// A diagram of a cluster. If the cluster is partitioned, it shows one ring for each partition.
#[derive(Debug)]
pub struct ClusterDiagram {
    /// The stream whose path is shown.
    pub traced: StreamSelection,
    pub stream_handle: StreamHandle,
    /// Whether the diagram of another run stands beside this one.
    pub is_beside_another: bool,
    /// See [`Overlays::keeps_strip`].
    pub keeps_strip: bool,
    /// The start of the step that the player shows. The arcs that have changed hands since then stay raised. See
    /// also [`Overlays::is_presented`].
    pub presented_since: Option<Instant>,
    /// How the followed heartbeat will spread. Its wave is laid out for this, so that the pods stay in place.
    pub expected_arrivals: Option<Arc<[Arrival]>>,
    /// How it has spread so far.
    arrivals: Vec<Arrival>,
    /// Whether a cut in the network is what separates the partitions.
    is_cut: bool,
    partitions: Vec<PartitionView>,
    /// The ring of the one pod whose requests fail. It is painted in place of the true ring, which looks healthy.
    failing_copy: Option<PartitionView>,
    /// The number of partitions that aren't shown.
    hidden_count: usize,
    flight_timing: FlightTiming,
    status_probe: StatusProbe,
    service_status: ServiceStatus,
}

/// The height of the caption below each partition's ring.
const CAPTION_HEIGHT: f64 = 40.0;
/// The room above a ring for the name of the pod whose copy it is.
const COPY_TITLE_HEIGHT: f64 = 24.0;
/// The maximum number of partitions that are drawn. With more, each ring is too small to read.
const MAX_PARTITIONS: usize = 6;
/// Among this many ingesters, the ways of a heartbeat across the ring would be a tangle.
const MIN_INGESTERS_FOR_WAVE: usize = 24;

/// The ring as one observer sees it.
#[derive(Debug, Default)]
struct PartitionView {
    view_builder: RingViewBuilder,
    view: Arc<RingView>,
    overlays: Overlays,
    status: Option<RequestStatus>,
    observer: Option<u32>,
    messages: Vec<Message>,
    /// The caption that names the pods whose view this is. Only shown if there are several partitions.
    caption: String,
    /// `None` until the partition has been painted.
    painted: Option<PaintedPartition>,
}

/// A ring as it was last painted. Hit tests use it even if a newer view exists, because it is what the user
/// sees.
#[derive(Debug)]
struct PaintedPartition {
    ring: PaintedRing,
    bounds: Rect,
    view: Arc<RingView>,
}

/// An element of the diagram that no other diagram has, and that [`Hover`] therefore doesn’t name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiagramPart {
    /// The stream’s handle, by which it is dragged.
    Stream,
    Store,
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
    /// The minimum real time for which a message is visible.
    const MIN_VISIBLE_TIME: Duration = Duration::from_millis(320);

    speed.virtual_time(MIN_VISIBLE_TIME)
}

impl ClusterDiagram {
    /// An empty diagram.
    pub fn new(traced: StreamSelection) -> Self {
        Self {
            traced,
            stream_handle: StreamHandle::default(),
            is_beside_another: false,
            keeps_strip: false,
            presented_since: None,
            expected_arrivals: None,
            arrivals: Vec::new(),
            is_cut: false,
            partitions: vec![PartitionView::default()],
            failing_copy: None,
            hidden_count: 0,
            flight_timing: FlightTiming { now: Instant::START, least: Duration::ZERO },
            status_probe: StatusProbe::default(),
            service_status: ServiceStatus::default(),
        }
    }

    /// Updates the diagram with the cluster as the pod `observer` sees it, or with the true state if
    /// `observer` is `None`. Messages are shown in flight for at least `flight_time`; see `min_flight_time`.
    pub fn update(&mut self, simulation: &Simulation, observer: Option<u32>, flight_time: Duration) {
        self.update_partitions(simulation, None, observer, flight_time);
    }

    /// Like `update`, for callers that have already merged the newest ring entries of all processes into
    /// `merged_ring`.
    pub fn update_from_merged_ring(
        &mut self,
        merged_ring: &Desc,
        simulation: &Simulation,
        observer: Option<u32>,
        flight_time: Duration,
    ) {
        self.update_partitions(simulation, Some(merged_ring), observer, flight_time);
    }

    /// Updates only the animated parts: messages and the followed heartbeat. In a large cluster, this is much
    /// faster than a full update. Returns `false` if a full update is needed because the cluster is
    /// partitioned.
    pub fn update_traffic(&mut self, simulation: &Simulation, flight_time: Duration) -> bool {
        let [partition] = self.partitions.as_mut_slice() else { return false };
        self.flight_timing = FlightTiming { now: simulation.now(), least: flight_time };
        snapshot::collect_messages(simulation, flight_time * 2, &mut partition.messages);
        self.arrivals = heartbeat_spread::arrivals(simulation);
        let followed = heartbeat_spread::followed_view(simulation, flight_time, &partition.view);
        if followed.is_some() || partition.view.followed.is_some() {
            Arc::make_mut(&mut partition.view).followed = followed;
        }
        true
    }

    /// Shows these messages until the next update. The rings of a split cluster show none.
    pub fn show_traffic(&mut self, messages: &[Message], timing: FlightTiming) {
        let messages = if self.partitions.len() == 1 { messages } else { &[] };
        self.flight_timing = timing;
        self.partitions.iter_mut().for_each(|partition| messages.clone_into(&mut partition.messages));
    }

    /// Shows no messages until the next update.
    pub fn hide_traffic(&mut self) {
        self.show_traffic(&[], self.flight_timing);
    }

    /// The ring as it was painted last. Of several, it is the one on whose side `pod` is.
    pub fn painted_round(&self, pod: Option<u32>) -> Option<Round<'_>> {
        let has_pod = |partition: &&PartitionView| {
            let index = pod.and_then(|pod| partition.view.ingester_index(pod));
            index.is_some_and(|index| !partition.overlays.unreachable.contains(&index))
        };
        let partition = self.partitions.iter().find(has_pod).unwrap_or(&self.partitions[0]);
        let PaintedPartition { ring, view, .. } = partition.painted.as_ref()?;
        Some(Round { layout: &ring.layout, view, walk: self.walk() })
    }

    fn update_partitions(
        &mut self,
        simulation: &Simulation,
        merged_ring: Option<&Desc>,
        observer: Option<u32>,
        flight_time: Duration,
    ) {
        self.flight_timing = FlightTiming { now: simulation.now(), least: flight_time };
        self.arrivals = heartbeat_spread::arrivals(simulation);
        let mut messages = Vec::new();
        snapshot::collect_messages(simulation, flight_time * 2, &mut messages);
        let mut islands = match observer {
            Some(_) => vec![Island { observer, pods: Vec::new() }],
            None => find_islands(simulation),
        };
        self.hidden_count = islands.len().saturating_sub(MAX_PARTITIONS);
        islands.truncate(MAX_PARTITIONS);
        self.is_cut = simulation.world.network.is_partitioned();
        let is_partitioned = islands.len() > 1;
        self.partitions.resize_with(islands.len(), PartitionView::default);
        let sender = simulation.world.followed.as_ref().and_then(|heartbeat| simulation.pod(&heartbeat.id));
        for (partition, Island { observer, pods }) in self.partitions.iter_mut().zip(islands.clone()) {
            partition.observer = observer;
            let mut view = RingView::default();
            partition.view_builder.position = self.stream_handle.position;
            partition.view_builder.newcomer_period =
                self.presented_since.map_or(Duration::ZERO, |start| simulation.now().since(start));
            partition.status = partition.view_builder.update_from(
                merged_ring,
                simulation,
                observer,
                &self.traced,
                &mut view,
            );
            partition.overlays = partition.view_builder.overlays(simulation, partition.status.as_ref());
            partition.overlays.is_compact = is_partitioned || self.is_beside_another;
            partition.overlays.keeps_strip = self.keeps_strip;
            partition.overlays.is_presented = self.presented_since.is_some();
            // An observer only has the ring, which doesn't show readiness.
            if observer.is_none() {
                let unready =
                    simulation.pods.iter().filter(|pod| !pod.ready && !pod.paused).filter_map(|pod| {
                        view.ingester_index(pod.index).zip(IngesterPhase::before_ready(pod, simulation))
                    });
                partition.overlays.unready = unready.collect();
            }
            if is_partitioned && let Some(observer) = observer {
                let is_cut_off = |pod: &u32| !simulation.world.network.in_same_partition(observer, *pod);
                let cut_off = (0..simulation.pods.len() as u32).filter(is_cut_off);
                partition.overlays.unreachable = cut_off.filter_map(|pod| view.ingester_index(pod)).collect();
            }
            if is_partitioned {
                // Each side has its own answer.
                partition.overlays.walk = None;
                mark_dead_pods(simulation, observer, &mut view);
            }
            // A heartbeat doesn't leave its sender's partition.
            if !is_partitioned || sender.is_some_and(|sender| pods.binary_search(&sender.index).is_ok()) {
                view.followed = heartbeat_spread::followed_view(simulation, flight_time, &view);
            }
            // Each partition shows only the messages that its own pods sent.
            let own_messages = messages
                .iter()
                .filter(|message| !is_partitioned || pods.binary_search(&message.from).is_ok());
            partition.messages.clear();
            partition.messages.extend(own_messages.copied());
            partition.caption = if is_partitioned { partition_caption(&pods, &view) } else { String::new() };
            partition.view = Arc::new(view);
        }
        let rings = self.partitions.iter().map(|partition| partition.view_builder.evaluated_ring());
        let islands: Vec<_> = islands.iter().zip(rings).collect();
        self.service_status = self.status_probe.measure(simulation, &islands);
        let has_failing_pushes = self.service_status.of(ClientRequest::Push).level.has_failures();
        for partition in &mut self.partitions {
            partition.overlays.has_failing_pushes = has_failing_pushes;
        }
        self.update_failing_copy(simulation);
    }

    fn update_failing_copy(&mut self, simulation: &Simulation) {
        let copy = self.failing_copy.take();
        let [truth @ PartitionView { observer: None, .. }] = self.partitions.as_slice() else { return };
        let Some(pod) = self.service_status.pod_with_failing_copy() else { return };
        if truth.view.followed.is_some() {
            return;
        }

        let (mut copy, mut view) = (copy.unwrap_or_default(), RingView::default());
        copy.view_builder.position = self.stream_handle.position;
        copy.status = copy.view_builder.update(simulation, Some(pod), &self.traced, &mut view);
        mark_dead_pods(simulation, Some(pod), &mut view);
        copy.view = Arc::new(view);
        copy.overlays = Overlays {
            is_compact: truth.overlays.is_compact,
            keeps_strip: truth.overlays.keeps_strip,
            is_presented: truth.overlays.is_presented,
            has_failing_pushes: truth.overlays.has_failing_pushes,
            ..copy.view_builder.overlays(simulation, copy.status.as_ref())
        };
        copy.caption = format!("As {} sees it", pod_name(simulation, pod));
        self.failing_copy = Some(copy);
    }

    /// The first ring as it is painted.
    fn shown(&self) -> &PartitionView {
        self.failing_copy.as_ref().unwrap_or(&self.partitions[0])
    }

    /// The view whose ingesters [`Self::walk`] refers to.
    pub fn shown_view(&self) -> &RingView {
        &self.shown().view
    }

    /// A text alternative for the diagram, as a list of sentences.
    pub fn descriptions(&self) -> Vec<String> {
        let describe = |PartitionView { view, overlays, .. }: &PartitionView| {
            let mut sentences = view.descriptions();
            sentences.extend(overlays.walk.as_ref().and_then(Walk::describe_skips));
            sentences.extend(
                overlays.store.filter(|store| store.is_down).map(|store| format!("{} is down.", store.name)),
            );
            sentences
                .extend(overlays.cloud.iter().flat_map(StreamCloud::titles).map(|title| format!("{title}.")));
            sentences
        };
        match &self.failing_copy {
            Some(copy) => [vec![format!("{}:", copy.caption)], describe(copy)].concat(),
            None => self.partitions.iter().flat_map(describe).collect(),
        }
    }

    /// The traced stream’s walk; `None` without a ring, and if the cluster has split.
    pub fn walk(&self) -> Option<&Walk> {
        self.shown().overlays.walk.as_ref()
    }

    /// Moves the walk’s arrow on by this much real time. Returns whether it is still on its way.
    pub fn advance_walk(&mut self, real_time: Duration) -> bool {
        self.stream_handle.advance_walk(self.partitions[0].overlays.walk.as_ref(), real_time);
        self.stream_handle.interaction.elapsed.is_some()
    }

    /// Shows a cloud of streams in place of the traced one, until the next update. It isn’t shown while the
    /// cluster is split, because then no ingester is a stream’s one owner.
    pub fn show_cloud(&mut self, cloud: Option<StreamCloud>) {
        self.failing_copy.take_if(|_| cloud.is_some());
        if let [partition] = self.partitions.as_mut_slice() {
            partition.overlays.cloud = cloud;
        }
    }

    /// Leaves the traced stream out, until the next update.
    pub fn hide_stream(&mut self) {
        for partition in self.partitions.iter_mut().chain(&mut self.failing_copy) {
            (Arc::make_mut(&mut partition.view).stream, partition.overlays.walk) = (None, None);
        }
    }

    /// Leaves the tokens out, until the next update.
    pub fn hide_tokens(&mut self) {
        for partition in self.partitions.iter_mut().chain(&mut self.failing_copy) {
            partition.overlays.hides_tokens = true;
        }
    }

    pub(crate) fn cloud(&self) -> Option<&StreamCloud> {
        self.partitions[0].overlays.cloud.as_ref()
    }

    /// Where the box with the stream’s labels was last painted.
    pub fn stream_label(&self) -> Option<Rect> {
        self.partitions[0].painted.as_ref()?.ring.stream_label
    }

    /// The stream’s handle or the store, if it is within `radius` of `point`.
    pub fn part_at(&self, point: Point, radius: f64) -> Option<DiagramPart> {
        let PaintedPartition { ring: PaintedRing { layout, store, .. }, view, .. } =
            self.painted_at(point)?;
        let shows_stream = view.followed.is_none() && self.cloud().is_none();
        if shows_stream && layout.hit_test(view, point, radius) == Some(RingTarget::Stream) {
            return Some(DiagramPart::Stream);
        }
        store.filter(|store| store.distance(point) <= radius).map(|_| DiagramPart::Store)
    }

    /// The key that the stream gets if it is dragged from `start` to `point`.
    pub fn key_at(&self, start: Point, point: Point) -> Option<u32> {
        Some(self.painted_at(start)?.ring.layout.key_at(point))
    }

    /// The number of separate rings, including those that don't fit into the diagram.
    pub fn ring_count(&self) -> usize {
        self.partitions.len() + self.hidden_count
    }

    /// The view of the first partition.
    pub fn view(&self) -> &RingView {
        &self.partitions[0].view
    }

    /// Each partition's observer and view.
    pub fn views(&self) -> impl Iterator<Item = (Option<u32>, &RingView)> {
        self.partitions.iter().map(|partition| (partition.observer, &*partition.view))
    }

    /// A sentence about the progress of the followed heartbeat.
    #[cfg(test)]
    pub(crate) fn heartbeat_status(&self) -> Option<String> {
        self.heartbeat_caption().map(|caption| caption.to_string())
    }

    pub(crate) fn heartbeat_caption(&self) -> Option<Sentences> {
        self.partitions.iter().find_map(|partition| heartbeat_spread::caption(&partition.view))
    }

    /// Whether pushes and queries work, by the state of the last update.
    pub fn service_status(&self) -> &ServiceStatus {
        &self.service_status
    }

    /// Each partition's observer and ring, with the traced stream's key.
    pub(crate) fn evaluated_rings(&self) -> impl Iterator<Item = (Option<u32>, EvaluatedRing<'_>, u32)> {
        self.partitions.iter().map(|partition| {
            let key = partition.view.stream.as_ref().map_or(0, |stream| stream.key);
            (partition.observer, partition.view_builder.evaluated_ring(), key)
        })
    }

    /// The status of pushes and queries in each partition.
    pub fn request_statuses(&self) -> impl Iterator<Item = &RequestStatus> {
        self.partitions.iter().filter_map(|partition| partition.status.as_ref())
    }

    /// The worst predicted outcome in any partition, for pushes of the traced stream and for queries; `None`
    /// without a ring.
    pub fn worst_outcomes(&self) -> Option<(&RequestPrediction, &RequestPrediction)> {
        let push = self.request_statuses().map(|status| &status.push).min_by_key(|push| push.service)?;
        let query = self.request_statuses().map(|status| &status.query).min_by_key(|query| query.service)?;
        Some((push, query))
    }

    /// The element within `radius` of `point`.
    pub fn hit_test(&self, point: Point, radius: f64) -> Option<Hover> {
        let PaintedPartition { ring: PaintedRing { layout, .. }, view, .. } = self.painted_at(point)?;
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

    fn painted_at(&self, point: Point) -> Option<&PaintedPartition> {
        let mut painted = self.partitions.iter().filter_map(|partition| partition.painted.as_ref());
        painted.find(|painted| painted.bounds.distance(point) <= 0.0)
    }

    /// The pods that a line from `from` to `to` separates from all others.
    pub fn partition_gesture(&self, from: Point, to: Point) -> Option<PartitionGesture> {
        let PaintedPartition { ring: PaintedRing { layout, .. }, view, .. } = self.painted_at(from)?;
        let RingCut { beyond, near, .. } = layout.cut(from, to)?;
        let is_separated = |index: &Option<u32>| index.is_some_and(|index| beyond.contains(&index));
        let pods = view.places.iter().zip(0..).filter(|(index, _)| is_separated(index));
        let pods: Vec<_> = pods.map(|(_, pod)| pod).collect();
        Some(PartitionGesture {
            pods,
            words: format!(
                "separate {} from {}",
                format_short_names(&beyond, view),
                format_short_names(&near, view)
            ),
        })
    }

    /// The followed heartbeat of a large cluster, and the number of ingesters that have heard it.
    fn wave(&self) -> Option<(Wave<'_>, usize)> {
        let [PartitionView { view, .. }] = self.partitions.as_slice() else { return None };
        let followed = view.followed.as_ref().filter(|followed| followed.since.is_some())?;
        let expected = self.expected_arrivals.as_deref();
        let expected = expected.filter(|expected| !followed.is_over && expected.starts_with(&self.arrivals));
        let (arrivals, pod_count) = (expected.unwrap_or(&self.arrivals), view.ingesters.len());
        let wave = Wave { name: &view.ingesters[followed.of as usize].name, arrivals, pod_count };
        (pod_count >= MIN_INGESTERS_FOR_WAVE && arrivals.len() > 1)
            .then(|| (wave, followed.received_count().min(arrivals.len())))
    }

    /// Draws the state from the last update, with the ring as each partition sees it.
    pub fn paint(&mut self, interaction: &Interaction, size: Size, scene: &mut Scene) {
        self.paint_with(interaction, size, false, scene, &mut |ring, bounds, scene| {
            ring.paint(bounds, None, scene)
        });
    }

    /// Leaves each ring to `paint_ring`. With `names_success`, a side of a split also says that its pushes work.
    pub fn paint_with(
        &mut self,
        interaction: &Interaction,
        size: Size,
        names_success: bool,
        scene: &mut Scene,
        paint_ring: &mut dyn FnMut(RingPainter<'_>, Rect, &mut Scene) -> PaintedRing,
    ) {
        scene.clear();
        if let Some((wave, heard_count)) = self.wave() {
            wave::paint_alone(wave, heard_count, size, scene);
            self.partitions[0].painted = None;
            return;
        }
        let partition_count = self.partitions.len();
        // With reduced motion, messages don't fly and nothing pulses.
        let flight_time = if interaction.reduced_motion { Duration::ZERO } else { self.flight_timing.least };
        let flight_timing = FlightTiming { least: flight_time, ..self.flight_timing };
        let (columns, rows) = grid_dimensions(partition_count, size);
        let (width, height) = (size.width / columns as f64, size.height / rows as f64);
        for (index, partition) in self.partitions.iter_mut().enumerate() {
            // Centre the rings of the last row.
            let rings_in_row = columns.min(partition_count - index / columns * columns);
            let x = (index % columns) as f64 + (columns - rings_in_row) as f64 / 2.0;
            let y = (index / columns) as f64;
            let caption_height = if partition_count > 1 { CAPTION_HEIGHT } else { 0.0 };
            let title_height = if self.failing_copy.is_some() { COPY_TITLE_HEIGHT } else { 0.0 };
            let corner = Point::new(x * width, y * height + title_height);
            let bounds = Rect::new(corner, width, height - caption_height - title_height);
            let shown = self.failing_copy.as_ref().unwrap_or(partition);
            let ingester_index = |pod: u32| shown.view.ingester_index(pod);
            let hovered = match interaction.hover {
                Some(Hover::Message(id)) => Some(RingTarget::Message(id)),
                Some(Hover::Zone(zone)) => Some(RingTarget::Zone(zone)),
                _ => interaction.hovered_node().and_then(ingester_index).map(RingTarget::Ingester),
            };
            let ring_interaction = RingInteraction {
                pointed: hovered,
                selected: interaction.node.and_then(ingester_index),
                message: interaction.message,
                drag: interaction.drag.and_then(|(pod, to)| Some((ingester_index(pod)?, to))),
                ..RingInteraction::default()
            };
            let messages = if interaction.reduced_motion { &[][..] } else { &partition.messages };
            let painter = RingPainter {
                messages,
                timing: flight_timing,
                interaction: ring_interaction,
                stream: self.stream_handle.interaction,
                ..RingPainter::new(&shown.view, &shown.overlays)
            };
            let ring = paint_ring(painter, bounds, scene);
            let layout = &ring.layout;
            if let Some(copy) = &self.failing_copy {
                let label = scene.add_text(
                    Point::new(layout.center.x, 14.0),
                    Role::Warn,
                    Anchor::Middle,
                    &copy.caption,
                );
                (label.size, label.strong) = (14.0, true);
            }
            if partition_count > 1 {
                let hidden_count = if index + 1 == partition_count { self.hidden_count } else { 0 };
                let top = (layout.center.y + layout.radius + layout.stub).min(bounds.to.y);
                partition.paint_caption(
                    Point::new(layout.center.x, top),
                    width,
                    hidden_count,
                    names_success,
                    scene,
                );
            }
            if let Some((from, to)) = interaction.cut.filter(|(from, _)| bounds.distance(*from) <= 0.0) {
                if let Some(RingCut { ends: (start, end), .. }) = layout.cut(from, to) {
                    scene.add_layer(Role::Ink, Style::Dashed(1.6)).line(start, end);
                }
                scene.add_layer(Role::Ink, Style::Stroke(3.0)).line(from, to);
            }
            partition.painted = Some(PaintedPartition { ring, bounds, view: Arc::clone(&shown.view) });
        }
        if self.is_cut {
            paint_cuts((columns, rows), partition_count, size, scene);
        }
    }
}

impl PartitionView {
    /// Says whose view the ring is, and which requests fail on that side. `top` is the middle of the caption’s
    /// upper edge.
    fn paint_caption(
        &self,
        top: Point,
        width: f64,
        hidden_count: usize,
        names_success: bool,
        scene: &mut Scene,
    ) {
        let hidden_note =
            if hidden_count > 0 { format!(", and {hidden_count} more like it") } else { String::new() };
        let caption = format_args!("{}{hidden_note}", self.caption);
        let font_size = if width < 240.0 { 12.0 } else { 14.0 };
        scene.add_label(top.offset(0.0, 10.0), Role::InkSoft, Anchor::Middle, caption).size = font_size;
        let Some(status) = &self.status else { return };
        let failures = match (status.failing, status.query.service == Availability::Fails) {
            (AffectedStreams::Some | AffectedStreams::All, true) if width < 260.0 => "requests fail",
            (AffectedStreams::Some, true) => "queries and some pushes fail",
            (AffectedStreams::Some, false) => "some pushes fail",
            (pushes, queries_fail) => describe_failures(pushes == AffectedStreams::All, queries_fail),
        };
        if failures.is_empty() && names_success {
            scene.add_text(top.offset(0.0, 28.0), Role::InkSoft, Anchor::Middle, "pushes work").size =
                font_size;
            return;
        }
        let label = scene.add_text(top.offset(0.0, 28.0), Role::Bad, Anchor::Middle, failures);
        (label.size, label.strong) = (font_size, width >= 240.0);
    }
}

/// Draws the cut in the network as a jagged line between the rings of a grid.
fn paint_cuts((columns, rows): (usize, usize), ring_count: usize, size: Size, scene: &mut Scene) {
    const MARGIN: f64 = 20.0;

    let (width, height) = (size.width / columns as f64, size.height / rows as f64);
    let layer = scene.add_layer(Role::Bad, Style::Stroke(2.0));
    for row in 0..rows {
        let (top, rings_in_row) = (row as f64 * height, columns.min(ring_count - row * columns));
        if row > 0 {
            draw_zigzag(layer, Point::new(MARGIN, top), Point::new(size.width - MARGIN, top));
        }
        let inset = ((height - width * 1.1) / 2.0).max(MARGIN);
        for column in 1..rings_in_row {
            let x = (column as f64 + (columns - rings_in_row) as f64 / 2.0) * width;
            draw_zigzag(layer, Point::new(x, top + inset), Point::new(x, top + height - inset));
        }
    }
}

fn draw_zigzag(layer: &mut Layer, from: Point, to: Point) {
    const TOOTH_LENGTH: f64 = 12.0;
    const TOOTH_DEPTH: f64 = 3.5;

    let length = from.distance(to);
    let (dx, dy) = ((to.x - from.x) / length, (to.y - from.y) / length);
    layer.move_to(from);
    for tooth in 1..=(length / TOOTH_LENGTH) as u32 {
        let (along, across) =
            (f64::from(tooth) * TOOTH_LENGTH, if tooth % 2 == 0 { TOOTH_DEPTH } else { -TOOTH_DEPTH });
        layer.line_to(Point::new(from.x + dx * along - dy * across, from.y + dy * along + dx * across));
    }
}

/// The number of columns and rows that makes each of `ring_count` rings as large as possible.
fn grid_dimensions(ring_count: usize, size: Size) -> (usize, usize) {
    let cell_size = |columns: &usize| {
        let rows = ring_count.div_ceil(*columns);
        (size.width / *columns as f64).min(size.height / rows as f64)
    };
    let columns = (1..=ring_count).max_by(|a, b| cell_size(a).total_cmp(&cell_size(b))).unwrap_or(1);
    (columns, ring_count.div_ceil(columns))
}

/// Marks the dead pods in the observer's own partition as down, without waiting for the ring to show it. Pods
/// in other partitions are left alone, because the observer can't tell why they don't respond.
fn mark_dead_pods(simulation: &Simulation, observer: Option<u32>, view: &mut RingView) {
    let network = &simulation.world.network;
    let is_in_same_partition =
        |pod: &Pod| observer.is_some_and(|observer_pod| network.in_same_partition(observer_pod, pod.index));
    for (pod, index) in simulation.pods.iter().zip(&view.places) {
        if let Some(index) = index.filter(|_| pod.epoch > 0 && !pod.is_up() && is_in_same_partition(pod)) {
            view.ingesters[index as usize].process = ProcessState::Down;
        }
    }
}

/// A caption that names the ingesters whose view a ring shows, such as `as 0, 1 and 2 see it`.
fn partition_caption(pods: &[u32], view: &RingView) -> String {
    let mut indices: Vec<_> = pods.iter().filter_map(|pod| view.ingester_index(*pod)).collect();
    indices.sort_unstable();
    match indices.len() {
        0 => "as the others see it".into(),
        1 => format!("as {} sees it", view.ingesters[indices[0] as usize].name),
        2..=MAX_NAMES => format!("as {} see it", format_short_names(&indices, view)),
        count => format!("as these {count} see it"),
    }
}

/// The maximum number of names that are listed. A longer list is replaced by a count.
const MAX_NAMES: usize = 5;

/// Lists ingesters without the common prefix of their names: `0, 1 and 2`.
fn format_short_names(indices: &[u32], view: &RingView) -> String {
    let prefix_len = view.common_name_prefix().len();
    let names = indices.iter().map(|index| &view.ingesters[*index as usize].name[prefix_len..]);
    match indices.len() {
        0..=MAX_NAMES => format_list(&names.into_iter().collect::<Vec<_>>()),
        count => format!("{count} ingesters"),
    }
}
