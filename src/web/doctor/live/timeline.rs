//! The timeline of every instance's state since the first response. Dragging in it goes back in time.

use leptos::prelude::*;
use web_sys::{PointerEvent, WheelEvent};

use crate::base::time::{Instant, WallTime};
use crate::draw::geometry::Point;
use crate::draw::real::observed;
use crate::draw::snapshot::{History, Phase, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelineDiagram};
use crate::draw::{Hover, Interaction};
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::drawing::{CanvasHandle, HoverReadout};
use crate::web::surface::{capture_pointer, pointer_position};

const CANVAS_ID: &str = "live-timeline";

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
    is_pressed: bool,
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
    fn describe_hovered(&self) -> String {
        let name = |node: u32| self.snapshot.nodes.get(node as usize).map_or("", |node| &*node.name);
        let format_time = |at: Instant| {
            self.start_time.map(|start| observed::to_wall_time(start, at).to_rfc3339()).unwrap_or_default()
        };
        match self.hover {
            Some(Hover::Node(node)) => name(node).to_owned(),
            Some(Hover::Lane { node, at }) => {
                let phase =
                    self.history.lanes.get(node as usize).map_or("", |lane| match lane.phase_at(at) {
                        Phase::Waiting => "not in the ring yet",
                        phase => phase.name(),
                    });
                format!("{} at {}: {phase}", name(node), format_time(at))
            }
            Some(Hover::Milestone(index)) => {
                let milestone = self.history.milestones.get(index);
                milestone.map_or(String::new(), |milestone| {
                    format!("{} {}", format_time(milestone.at), milestone.text)
                })
            }
            _ => String::new(),
        }
    }
}

#[component]
pub(crate) fn Timeline() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let drawing = CanvasHandle::new(TimelineState::default(), |state, size, scene| {
        let interaction = Interaction { hover: state.hover, ..Interaction::default() };
        let window = state.visible_window();
        state.diagram.paint(&state.history, &state.snapshot, window, &interaction, size, scene);
        false
    });
    let (text, summary) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    sync_with_history(session, drawing, text, summary);
    let on_hover = move |position: Option<Point>| {
        drawing.with_content(|state| {
            state.hover = position.and_then(|position| state.diagram.hit_test(position, HIT_TOLERANCE));
            text.set(state.describe_hovered());
        });
        drawing.repaint();
    };
    let seek = move |x: f64| {
        if let Some(to) = drawing.with_content(|state| state.time_at(x)) {
            session.cursor.set(to);
        }
    };
    let on_pointer_down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        capture_pointer(&event);
        let position = pointer_position(&event);
        let milestone_x = drawing.with_content(|state| {
            state.is_pressed = true;
            match state.diagram.hit_test(position, HIT_TOLERANCE) {
                // Seek to just after the milestone, so that the ring includes its change.
                Some(Hover::Milestone(index)) => {
                    Some(state.diagram.x_of(state.history.milestones.get(index)?.at) + 0.5)
                }
                _ => None,
            }
        });
        seek(milestone_x.flatten().unwrap_or(position.x));
    };
    let on_pointer_move = move |event: PointerEvent| match drawing.with_content(|state| state.is_pressed) {
        Some(true) => seek(pointer_position(&event).x),
        _ => on_hover(Some(pointer_position(&event))),
    };
    let on_release = move |_: PointerEvent| {
        drawing.with_content(|state| state.is_pressed = false);
    };
    let set_window = move |new_window: &dyn Fn(&TimelineState) -> Option<TimeWindow>| {
        drawing.with_content(|state| state.zoom_window = new_window(state));
        drawing.repaint();
    };
    let on_wheel = move |event: WheelEvent| {
        // Until the timeline has the focus, the wheel scrolls the page.
        if !browser::has_focus(CANVAS_ID) {
            return;
        }
        event.prevent_default();
        let zoom_factor = (-event.delta_y() / 240.0).exp2().clamp(0.25, 4.0);
        set_window(&|state| {
            let mut window = state.visible_window();
            window.zoom_at(state.diagram.instant_at(f64::from(event.offset_x())), zoom_factor);
            Some(window)
        });
    };
    view! {
        <figure class="copies-figure timeline">
            <div class="canvas-box">
                <canvas id=CANVAS_ID class="live-canvas" data-testid="canvas-timeline" tabindex="0" role="img"
                    aria-label=move || summary.get() node_ref=drawing.node
                    on:pointerdown=on_pointer_down on:pointermove=on_pointer_move on:pointerup=on_release
                    on:pointercancel=on_release
                    on:pointerleave=move |_| on_hover(None) on:wheel=on_wheel on:dblclick=move |_| set_window(&|_| None)></canvas>
            </div>
            <HoverReadout text hint="Drag to go back in time. Then scroll to zoom; double-click to see all." />
        </figure>
    }
}

/// Keeps the diagram, its readout and its summary up to date with the polled history.
fn sync_with_history(
    session: ClusterSession,
    canvas: CanvasHandle<TimelineState>,
    readout: RwSignal<String>,
    summary: RwSignal<String>,
) {
    Effect::new(move || {
        let Some((start, end)) = session.recorded_range() else { return };
        let (at, selected) = (session.cursor.get().unwrap_or(end), session.selected_source_id.get());
        let source_index = session
            .tracked_sources
            .with(|sources| sources.iter().position(|tracked| Some(tracked.id) == selected));
        canvas.with_content(|state| {
            state.start_time = Some(start);
            (state.snapshot, state.history) = session.with_sources(|sources| {
                observed::build_timeline(sources, source_index.unwrap_or_default(), at)
            });
            summary.set(format!(
                "Timeline of {} instances with {} changes. The list of changes below has the same data.",
                state.history.lanes.len(),
                state.history.milestones.len()
            ));
            readout.set(state.describe_hovered());
        });
        canvas.repaint();
    });
}
