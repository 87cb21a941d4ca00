//! A pane: a canvas with one diagram of the current instant.

use std::time::Duration;

use ringside_browser::browser;
use ringside_browser::surface::Surface;
use ringside_draw::beliefs::BeliefMatrix;
use ringside_draw::geometry::Point;
use ringside_draw::ring::StreamInteraction;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::timeline::{TimeWindow, TimelineDiagram};
use ringside_draw::{Hover, Interaction};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::{Desc, Ring};
use ringside_engine::loki::Labels;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::narration::events::Event;
use ringside_simulator::narration::overview::run_overview;
use ringside_simulator::run::ownership::CloudMode;
use ringside_simulator::view::cluster_picture::{ClusterDiagram, PartitionGesture};
use ringside_simulator::view::ring_view::{StreamSelection, colour_indices};
use ringside_simulator::{Branch, Simulator};

/// What a pane can show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PaneKind {
    Cluster,
    Beliefs,
    Timeline,
}

/// A canvas with its diagram and pointer state.
pub(crate) struct Pane {
    pub(crate) id: u32,
    pub(crate) kind: PaneKind,
    /// Whether the pane shows the compared branch instead of the current one.
    pub(crate) is_compared: bool,
    pub(crate) surface: Surface,
    /// The cluster diagram, as of the last update.
    pub(crate) diagram: ClusterDiagram,
    belief_matrix: BeliefMatrix,
    pub(crate) timeline: TimelineDiagram,
    /// The time range of the timeline, if the user has zoomed or panned.
    pub(crate) time_window: Option<TimeWindow>,
    /// What is under the pointer.
    pub(crate) hover: Option<Hover>,
    /// The line that the user is dragging from a node: the node's index, and the pointer's position.
    pub(crate) drag: Option<(u32, Point)>,
    /// A line being dragged across the diagram to cut the network.
    pub(crate) cut_line: Option<(Point, Point)>,
    reduced_motion: bool,
}

/// The cluster pane of the current run, or of the compared run.
pub(crate) fn cluster_pane(panes: &[Pane], is_compared: bool) -> Option<&Pane> {
    panes.iter().find(|pane| pane.kind == PaneKind::Cluster && pane.is_compared == is_compared)
}

/// What a cluster diagram shows of the streams.
pub(crate) struct StreamChoice {
    pub(crate) tenant: String,
    /// `None` if the labels are invalid.
    pub(crate) labels: Option<Labels>,
    pub(crate) position: Option<u32>,
    pub(crate) cloud_mode: Option<CloudMode>,
}

/// The data that a pane draws: a branch at its current time, as the observer sees it.
#[derive(Clone, Copy)]
pub(crate) struct PaneContent<'a> {
    pub(crate) snapshot: &'a Snapshot,
    pub(crate) simulator: &'a Simulator,
    pub(crate) ring: Option<&'a Ring>,
    pub(crate) branch: &'a Branch,
    /// The ring merged from all processes' copies, with the newest entry of every instance.
    pub(crate) merged_ring: &'a Desc,
    /// The main events of the current run, past and predicted.
    pub(crate) events: &'a [Event],
    /// When this run and the compared one start to differ.
    pub(crate) diverges_at: Option<Instant>,
}

impl Pane {
    pub(crate) fn new(id: u32, kind: PaneKind, is_compared: bool, surface: Surface) -> Self {
        Self {
            id,
            kind,
            is_compared,
            surface,
            diagram: ClusterDiagram::new(StreamSelection {
                tenant: String::new(),
                labels: Labels::default(),
            }),
            belief_matrix: BeliefMatrix::new(),
            timeline: TimelineDiagram::new(),
            time_window: None,
            hover: None,
            drag: None,
            cut_line: None,
            reduced_motion: browser::prefers_reduced_motion(),
        }
    }

    /// Updates the cluster diagram to the current instant.
    pub(crate) fn update(&mut self, content: PaneContent<'_>, stream: &StreamChoice) {
        if self.kind != PaneKind::Cluster {
            return;
        }
        if let Some(labels) = stream.labels.as_ref().filter(|labels| **labels != self.diagram.traced.labels) {
            self.diagram.traced.labels = labels.clone();
            self.start_walk();
        }
        stream.tenant.clone_into(&mut self.diagram.traced.tenant);
        self.diagram.expected_arrivals = content.simulator.expected_arrivals();
        self.diagram.is_beside_another = content.simulator.compared().is_some();
        self.diagram.keeps_strip = true;
        self.diagram.stream_handle.position = stream.position;
        let PaneContent { merged_ring, branch, snapshot, simulator, .. } = content;
        let (simulation, flight_time) = (branch.simulation(), simulator.min_flight_time());
        self.diagram.update_from_merged_ring(merged_ring, simulation, snapshot.observer, flight_time);
        let view = self.diagram.view();
        let cloud =
            stream.cloud_mode.and_then(|mode| branch.record().stream_cloud(simulation.now(), view, mode));
        self.diagram.show_cloud(cloud);
    }

    /// Sends the walk’s arrow off from the stream.
    pub(crate) fn start_walk(&mut self) {
        if !self.reduced_motion {
            self.diagram.stream_handle.start_walk();
        }
    }

    /// Shows the stream as hovered or dragged, with its whole walk.
    pub(crate) fn hold_stream(&mut self, is_held: bool) {
        self.diagram.stream_handle.interaction = StreamInteraction { is_held, elapsed: None };
    }

    /// Updates only the messages in flight. Returns `false` if the diagram needs a full update.
    pub(crate) fn update_traffic(&mut self, content: PaneContent<'_>) -> bool {
        match self.kind {
            PaneKind::Cluster => {
                self.diagram.expected_arrivals = content.simulator.expected_arrivals();
                self.diagram.update_traffic(content.branch.simulation(), content.simulator.min_flight_time())
            }
            PaneKind::Beliefs => false,
            PaneKind::Timeline => true,
        }
    }

    /// Paints the diagram as of the last call to `update`, `elapsed` real time after the last frame. Returns
    /// whether the field that lies over the stream's label has to move.
    pub(crate) fn paint(
        &mut self,
        content: PaneContent<'_>,
        selection: MenuTarget,
        elapsed: Duration,
    ) -> bool {
        let label_before = self.diagram.stream_label();
        self.diagram.advance_walk(elapsed);
        self.paint_diagram(content, selection);
        self.diagram.stream_label() != label_before
    }

    fn paint_diagram(&mut self, content: PaneContent<'_>, selection: MenuTarget) {
        let Some(size) = self.surface.fit_to_element() else { return };
        let PaneContent { snapshot, branch, diverges_at, .. } = content;
        let history = &branch.record().history;
        let interaction = Interaction {
            node: selection.pod_index(),
            hover: self.hover,
            message: match selection {
                MenuTarget::Message(message) => Some(message),
                _ => None,
            },
            drag: self.drag,
            cut: self.cut_line,
            reduced_motion: self.reduced_motion,
        };
        match self.kind {
            PaneKind::Cluster => self.surface.paint(|scene| self.diagram.paint(&interaction, size, scene)),
            PaneKind::Beliefs => {
                self.surface.paint(|scene| self.belief_matrix.paint(snapshot, &interaction, size, scene));
            }
            PaneKind::Timeline => {
                let window = self.time_window.unwrap_or_else(|| default_window(content));
                let timeline = &mut self.timeline;
                timeline.parts_at = diverges_at;
                timeline.owners = colour_indices(branch.simulation());
                timeline.set_overview(run_overview(branch.record(), branch.simulation(), branch.steps()));
                timeline.log_lines = Some(branch.record().lines.bars());
                timeline.markers = Some(content.events.iter().filter_map(Event::marker).collect());
                self.surface
                    .paint(|scene| timeline.paint(history, snapshot, window, &interaction, size, scene));
            }
        }
    }

    /// The element of the diagram that is within `tolerance` pixels of `point`.
    pub(crate) fn hit_test(&self, point: Point, tolerance: f64) -> Option<Hover> {
        match self.kind {
            PaneKind::Cluster => self.diagram.hit_test(point, tolerance),
            PaneKind::Beliefs => self.belief_matrix.hit_test(point).map(Hover::from),
            PaneKind::Timeline => self.timeline.hit_test(point, tolerance),
        }
    }

    /// Whether the pane has work for another frame, even while the run is paused.
    pub(crate) fn needs_frame(&self) -> bool {
        self.diagram.stream_handle.interaction.elapsed.is_some()
    }

    /// Whether the pane shows a cluster that has split into several rings.
    pub(crate) fn is_split(&self) -> bool {
        self.kind == PaneKind::Cluster && self.diagram.ring_count() > 1
    }

    /// Folds or unfolds the timeline's lane whose label is at `point`. Returns whether there is one.
    pub(crate) fn toggle_fold(&mut self, point: Point) -> bool {
        self.kind == PaneKind::Timeline && self.timeline.toggle_fold(point)
    }

    /// The partition that would result if the user finished dragging the cut line at its current position.
    pub(crate) fn pending_partition(&self) -> Option<PartitionGesture> {
        let (from, to) = self.cut_line?;
        self.diagram.partition_gesture(from, to)
    }

    /// The height that the timeline needs for its unfolded lanes.
    pub(crate) fn timeline_height(&self) -> Option<f64> {
        (self.kind == PaneKind::Timeline).then(|| self.timeline.preferred_height())
    }

    /// Zooms the timeline around a point. Other diagrams don't zoom.
    pub(crate) fn zoom(&mut self, content: PaneContent<'_>, point: Point, factor: f64) {
        if self.kind == PaneKind::Timeline {
            let instant = self.timeline.instant_at(point.x);
            let window = self.time_window.get_or_insert_with(|| default_window(content));
            window.zoom_at(instant, factor);
        }
    }

    /// Pans the timeline. Other diagrams don't pan.
    pub(crate) fn pan(&mut self, content: PaneContent<'_>, delta: Point) {
        if self.kind == PaneKind::Timeline {
            let window = self.time_window.get_or_insert_with(|| default_window(content));
            window.pan(-delta.x / self.timeline.width().max(1.0));
        }
    }
}

/// The timeline's default range. It covers the recorded history and the coming events, rounded up
/// so that the scale rarely changes.
fn default_window(PaneContent { branch, snapshot, events, .. }: PaneContent<'_>) -> TimeWindow {
    const ROUND_SECONDS: [u64; 11] = [150, 240, 360, 600, 900, 1_200, 1_800, 3_600, 7_200, 14_400, 36_000];
    /// Events further ahead than this are left out, so that they don't compress the recorded history.
    const MAX_LOOKAHEAD: Duration = Duration::from_secs(600);

    let simulated_until = branch.record().history.explored.max(snapshot.now);
    let last_event = events.iter().rfind(|event| event.at <= simulated_until + MAX_LOOKAHEAD);
    let end = last_event.map_or(simulated_until, |event| event.at.max(simulated_until));
    let end = end + end.since(Instant::START) / 20;
    let round_ends = ROUND_SECONDS.map(|seconds| Instant::START + Duration::from_secs(seconds));
    TimeWindow {
        from: Instant::START,
        to: round_ends.into_iter().find(|round_end| *round_end >= end).unwrap_or(end),
    }
}
