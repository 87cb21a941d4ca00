//! What became of every instance since the first page. Drag to go back in time.

use leptos::prelude::*;
use web_sys::{PointerEvent, WheelEvent};

use crate::base::time::{Instant, WallTime};
use crate::draw::geometry::Point;
use crate::draw::real::observed;
use crate::draw::snapshot::{History, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelinePicture};
use crate::draw::{Hover, Interaction};
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::drawing::{Drawing, Pointed};
use crate::web::surface::{capture, point};

/// How far from a milestone the pointer still hits it.
const SLACK: f64 = 3.0;

#[derive(Default)]
struct Past {
    snapshot: Snapshot,
    history: History,
    strip: TimelinePicture,
    /// The time range shown, if the reader has chosen one.
    window: Option<TimeWindow>,
    hover: Option<Hover>,
    start: Option<WallTime>,
    is_pressed: bool,
}

impl Past {
    /// Everything seen so far with a margin, at least half a minute.
    fn shown_window(&self) -> TimeWindow {
        let end = self.history.explored.max(Instant::from_nanos(30_000_000_000));
        self.window.unwrap_or(TimeWindow { from: Instant::START, to: end + end.since(Instant::START) / 20 })
    }

    /// The instant at a distance from the left edge; `None` for the right end, which stands for the present.
    fn time_at(&self, x: f64) -> Option<WallTime> {
        let at = self.strip.instant_at(x);
        self.start.filter(|_| at < self.history.explored).map(|start| observed::wall_of(start, at))
    }

    /// What is under the pointer.
    fn describe(&self) -> String {
        let name = |node: u32| self.snapshot.nodes.get(node as usize).map_or("", |node| &*node.name);
        let time = |at: Instant| {
            self.start.map(|start| observed::wall_of(start, at).to_rfc3339()).unwrap_or_default()
        };
        match self.hover {
            Some(Hover::Node(node)) => name(node).to_owned(),
            Some(Hover::Lane { node, at }) => {
                let phase = self.history.lanes.get(node as usize).map_or("", |lane| lane.at(at).name());
                let phase = if phase == "not started" { "not in the ring yet" } else { phase };
                format!("{} at {}: {phase}", name(node), time(at))
            }
            Some(Hover::Milestone(place)) => {
                let milestone = self.history.milestones.get(place);
                milestone.map_or(String::new(), |one| format!("{} {}", time(one.at), one.text))
            }
            _ => String::new(),
        }
    }
}

#[component]
pub(crate) fn Timeline() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let drawing = Drawing::new(Past::default(), |past, size, scene| {
        let look = Interaction { hover: past.hover, ..Interaction::default() };
        let window = past.shown_window();
        past.strip.paint(&past.history, &past.snapshot, window, &look, size, scene);
        false
    });
    let (words, summary) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    Effect::new(move || {
        let Some((start, end)) = session.extent() else { return };
        let (at, selected) = (session.cursor.get().unwrap_or(end), session.selected.get());
        let place = session.watched.with(|all| all.iter().position(|one| Some(one.id) == selected));
        drawing.with(|past| {
            past.start = Some(start);
            (past.snapshot, past.history) =
                session.sources(|sources| observed::timeline(sources, place.unwrap_or_default(), at));
            summary.set(format!(
                "Timeline of {} instances with {} changes. The list of changes below has the same data.",
                past.history.lanes.len(),
                past.history.milestones.len()
            ));
            words.set(past.describe());
        });
        drawing.repaint();
    });
    let hover = move |at: Option<Point>| {
        drawing.with(|past| {
            past.hover = at.and_then(|at| past.strip.hit(at, SLACK));
            words.set(past.describe());
        });
        drawing.repaint();
    };
    let go = move |x: f64| {
        if let Some(to) = drawing.with(|past| past.time_at(x)) {
            session.cursor.set(to);
        }
    };
    let down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        capture(&event);
        let at = point(&event);
        let x = drawing.with(|past| {
            past.is_pressed = true;
            match past.strip.hit(at, SLACK) {
                // Just after it, so that it has happened.
                Some(Hover::Milestone(place)) => {
                    Some(past.strip.x_of(past.history.milestones.get(place)?.at) + 0.5)
                }
                _ => None,
            }
        });
        go(x.flatten().unwrap_or(at.x));
    };
    let moved = move |event: PointerEvent| match drawing.with(|past| past.is_pressed) {
        Some(true) => go(point(&event).x),
        _ => hover(Some(point(&event))),
    };
    let released = move |_: PointerEvent| {
        drawing.with(|past| past.is_pressed = false);
    };
    let show = move |window: &dyn Fn(&Past) -> Option<TimeWindow>| {
        drawing.with(|past| past.window = window(past));
        drawing.repaint();
    };
    let wheel = move |event: WheelEvent| {
        event.prevent_default();
        let factor = (-event.delta_y() / 240.0).exp2().clamp(0.25, 4.0);
        show(&|past| {
            let mut window = past.shown_window();
            window.zoom_at(past.strip.instant_at(f64::from(event.offset_x())), factor);
            Some(window)
        });
    };
    view! {
        <figure class="copies-figure timeline">
            <div class="canvas-box">
                <canvas class="live-canvas" data-testid="canvas-timeline" tabindex="0" role="img" aria-label=move || summary.get() node_ref=drawing.node
                    on:pointerdown=down on:pointermove=moved on:pointerup=released on:pointercancel=released
                    on:pointerleave=move |_| hover(None) on:wheel=wheel on:dblclick=move |_| show(&|_| None)></canvas>
            </div>
            <Pointed words hint="Drag to go back in time, scroll to zoom, double-click to show everything." />
        </figure>
    }
}
