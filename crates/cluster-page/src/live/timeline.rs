//! The timeline of every instance's state since the first response. Dragging in it goes back in time.

use leptos::prelude::*;
use ringside_components::observe;
use ringside_draw::geometry::Point;
use ringside_draw::pointer::{Drag, GestureHandler, Grip, Zooming};
use ringside_draw::real::observed;
use ringside_draw::snapshot::{History, Phase, Snapshot};
use ringside_draw::timeline::{TimeWindow, TimelineDiagram};
use ringside_draw::{Hover, Interaction};
use ringside_engine::base::time::{Instant, WallTime};

use crate::session::ClusterSession;
use crate::widgets::drawing::{Readout, canvas_for};

/// The maximum distance in pixels at which the pointer hits a milestone.
const HIT_TOLERANCE: f64 = 3.0;

#[derive(Default)]
struct TimelineState {
    snapshot: Snapshot,
    history: History,
    diagram: TimelineDiagram,
    /// The time range shown, if the user has zoomed.
    zoom_window: Option<TimeWindow>,
    hover: Option<Hover>,
    /// The wall-clock time that corresponds to `Instant::START` in `history`.
    start_time: Option<WallTime>,
}

impl TimelineState {
    /// The time range to draw: the zoomed range if there is one, otherwise the whole history (at least 30 s)
    /// plus a margin.
    fn visible_window(&self) -> TimeWindow {
        let end = self.history.explored.max(Instant::from_nanos(30_000_000_000));
        self.zoom_window
            .unwrap_or(TimeWindow { from: Instant::START, to: end + end.since(Instant::START) / 20 })
    }

    /// The time at position `x`; `None` for the right end, which means the present.
    fn time_at(&self, x: f64) -> Option<WallTime> {
        let at = self.diagram.instant_at(x);
        self.start_time.filter(|_| at < self.history.explored).map(|start| observed::to_wall_time(start, at))
    }

    /// Describes what is under the pointer.
    fn describe_hovered(&self) -> Option<String> {
        let name = |node: u32| self.snapshot.nodes.get(node as usize).map_or("", |node| &*node.name);
        let start = self.start_time?;
        let format_time = |at: Instant| observed::to_wall_time(start, at).to_rfc3339();
        match self.hover? {
            Hover::Node(node) => Some(name(node).to_owned()),
            Hover::Lane { node, at } => {
                let phase = match self.history.lanes.get(node as usize)?.phase_at(at) {
                    Phase::Waiting => "not seen",
                    phase => phase.name(),
                };
                Some(format!("{} at {}: {phase}", name(node), format_time(at)))
            }
            Hover::Milestone(index) => {
                let milestone = self.history.milestones.get(index)?;
                Some(format!("{} {}", format_time(milestone.at), milestone.text))
            }
            _ => None,
        }
    }
}

#[derive(Clone, Copy)]
struct TimelineInput {
    state: RwSignal<TimelineState, LocalStorage>,
    cursor: RwSignal<Option<WallTime>>,
}

impl GestureHandler for TimelineInput {
    fn hover(&mut self, at: Option<Point>) {
        self.state.update(|state| state.hover = at.and_then(|at| state.diagram.hit_test(at, HIT_TOLERANCE)));
    }

    fn press(&mut self, at: Point, _tolerance: f64) -> Grip {
        self.cursor.set(self.state.with_untracked(|state| {
            let milestone = match state.diagram.hit_test(at, HIT_TOLERANCE) {
                Some(Hover::Milestone(index)) => state.history.milestones.get(index),
                _ => None,
            };
            // Seek to just after a milestone, so that the ring includes its change.
            state.time_at(milestone.map_or(at.x, |milestone| state.diagram.x_of(milestone.at) + 0.5))
        }));
        Grip::Background
    }

    fn drag(&mut self, drag: Drag) {
        self.cursor.set(self.state.with_untracked(|state| state.time_at(drag.at.x)));
    }

    fn zooming(&self) -> Zooming {
        Zooming::OnRequest
    }

    fn zoom(&mut self, at: Point, factor: f64) {
        self.state.update(|state| {
            let mut window = state.visible_window();
            window.zoom_at(state.diagram.instant_at(at.x), factor);
            state.zoom_window = Some(window);
        });
    }

    fn reset_zoom(&mut self) {
        self.state.update(|state| state.zoom_window = None);
    }
}

#[component]
pub(crate) fn Timeline() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let state = RwSignal::new_local(TimelineState::default());
    let node = canvas_for(state, |state, size, scene| {
        let interaction = Interaction { hover: state.hover, ..Interaction::default() };
        let window = state.visible_window();
        state.diagram.paint(&state.history, &state.snapshot, window, &interaction, size, scene);
        false
    });
    observe::attach_pointer(node, TimelineInput { state, cursor: session.cursor });
    Effect::new(move || {
        let Some((start, end)) = session.recorded_range() else { return };
        let (at, selected) = (session.cursor.get().unwrap_or(end), session.selected_source_id.get());
        let source_index = session
            .tracked_sources
            .with(|sources| sources.iter().position(|tracked| Some(tracked.id) == selected));
        let (snapshot, history) =
            session.with_sources(|sources| observed::build_timeline(sources, source_index.unwrap_or(0), at));
        state.update(|state| {
            (state.start_time, state.snapshot, state.history) = (Some(start), snapshot, history)
        });
    });
    let summary = move || {
        let (lanes, changes) =
            state.with(|state| (state.history.lanes.len(), state.history.milestones.len()));
        format!(
            "Timeline of {lanes} instances with {changes} changes. The list of changes below has the same data."
        )
    };
    let parts = Memo::new(move |_| Vec::from_iter(state.with(TimelineState::describe_hovered)));
    view! {
        <figure class="copies-figure timeline">
            <div class="canvas-box">
                <canvas id="live-timeline" class="live-canvas" data-testid="canvas-timeline" tabindex="0" role="img"
                    aria-label=summary node_ref=node></canvas>
            </div>
            <Readout parts hint="Drag to go back in time. Then scroll to zoom; double-click to see all." />
        </figure>
    }
}
