//! The zoomable ring diagram: which instances respond, whose heartbeat is fresh, and who owns which keys,
//! down to single tokens.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::observe;
use ringside_draw::camera::Camera;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::ring::{PaintedRing, StreamInteraction};
use ringside_draw::scene::Scene;

use super::readout::describe_focus;
use crate::losses::Losses;
use crate::session::ClusterSession;
use crate::widgets::drawing::{Readout, canvas_for};

const ANIMATION_MILLIS: f64 = 220.0;

/// What the diagram shows of the ring, and how.
#[derive(Default)]
pub(crate) struct Viewport {
    /// The ID of the source whose ring `camera` shows. Switching to another source resets the camera.
    source_id: Option<u32>,
    pub(crate) camera: Option<Camera>,
    animation: Option<CameraAnimation>,
    /// Where the parts of the diagram were last drawn.
    pub(crate) painted: Option<PaintedRing>,
    pub(crate) hovered_stream_part: Option<StreamPart>,
}

/// A part of the traced stream that reacts to the pointer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StreamPart {
    Handle,
    Labels,
}

#[derive(Clone, Copy)]
struct CameraAnimation {
    from: Camera,
    to: Camera,
    /// When the animation began, in milliseconds as returned by `browser::performance_now`.
    started_at_ms: f64,
}

impl Viewport {
    /// Paints the ring. Returns whether the camera has moved, and may move on.
    fn paint(&mut self, session: ClusterSession, size: Size, scene: &mut Scene) -> bool {
        let focus = session.focus.get_untracked();
        let previous_camera = self.camera;
        session.with_ring_mut(|displayed| {
            if self.source_id.replace(displayed.source_id) != Some(displayed.source_id) {
                (self.camera, self.animation) = (None, None);
            }
            let home_camera = displayed.diagram.home_camera(size);
            let mut camera = self.camera.unwrap_or(home_camera);
            if let Some(animation) = self.animation {
                let progress = ((browser::performance_now() - animation.started_at_ms) / ANIMATION_MILLIS)
                    .clamp(0.0, 1.0);
                let eased = 1.0 - (1.0 - progress) * (1.0 - progress);
                camera = animation.from.interpolate(&animation.to, eased);
                if progress >= 1.0 {
                    self.animation = None;
                }
            }
            camera.refit(&home_camera);
            self.camera = Some(camera);
            let is_held = self.hovered_stream_part == Some(StreamPart::Handle);
            let stream = StreamInteraction { is_held, elapsed: None };
            self.painted = Some(displayed.diagram.paint_with_stream(&camera, focus, stream, scene));
        });
        self.animation.is_some() || self.camera != previous_camera
    }
}

#[derive(Clone, Copy)]
pub(crate) struct RingCanvas {
    pub(crate) viewport: RwSignal<Viewport, LocalStorage>,
    pub(crate) session: ClusterSession,
}

impl RingCanvas {
    /// Moves the camera without animation.
    pub(crate) fn move_camera(self, adjust: impl FnOnce(&mut Camera)) {
        self.viewport.update(|viewport| {
            viewport.animation = None;
            if let Some(camera) = &mut viewport.camera {
                adjust(camera);
            }
        });
    }

    /// Moves the camera smoothly, or at once with reduced motion.
    pub(crate) fn animate_camera(self, adjust: impl FnOnce(&mut Camera)) {
        if browser::prefers_reduced_motion() {
            return self.move_camera(adjust);
        }
        self.viewport.update(|viewport| {
            let Some(from) = viewport.camera else { return };
            let mut to = viewport.animation.map_or(from, |animation| animation.to);
            adjust(&mut to);
            viewport.animation =
                Some(CameraAnimation { from, to, started_at_ms: browser::performance_now() });
        });
    }

    pub(crate) fn show_whole_ring(self) {
        self.animate_camera(|camera| *camera = camera.to_home());
    }

    pub(crate) fn zoom_by(self, factor: f64) {
        self.animate_camera(move |camera| {
            let point = self.point_of_interest(camera).unwrap_or_else(|| camera.size().center());
            camera.zoom_at(point, factor);
        });
    }

    /// The screen position of the selection, or else of the traced stream, if it is visible.
    fn point_of_interest(self, camera: &Camera) -> Option<Point> {
        let focus = self.session.focus.get_untracked();
        let (centre_key, _) = camera.to_polar(camera.size().center());
        self.session.with_ring_untracked(|displayed| {
            let token =
                focus.token.or_else(|| displayed.diagram.nearest_token(focus.instance?, centre_key as u32));
            let arc = token.and_then(|position| displayed.diagram.arc_at(position));
            let selected_key = arc.map(|arc| f64::from(arc.token) - arc.keys as f64 / 2.0);
            let stream_key = displayed.diagram.traced_key().map(f64::from);
            let points =
                [selected_key, stream_key].into_iter().flatten().map(|key| camera.point_at(key, 0.0));
            points.into_iter().find(|&point| camera.size().contains(point, 0.0))
        })?
    }
}

/// The maximum number of instances that the accessible label describes. The instance table lists all of them.
const MAX_LABEL_DESCRIPTIONS: usize = 12;

fn accessible_label(session: ClusterSession) -> Option<String> {
    session.trace.track();
    session.with_ring(|displayed| {
        let (instance_count, token_count) =
            (displayed.ring().instances().len(), displayed.ring().topology().tokens().len());
        let descriptions = displayed.diagram.descriptions();
        format!(
            "The ring: {instance_count} instances, {token_count} tokens. {}",
            descriptions[..descriptions.len().min(MAX_LABEL_DESCRIPTIONS)].join(" ")
        )
    })
}

/// The ring diagram's canvas, its zoom buttons, and the readout that describes the hovered or selected
/// element.
#[component]
pub(crate) fn RingFigure() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let viewport = RwSignal::new_local(Viewport::default());
    let node = canvas_for(viewport, move |viewport, size, scene| viewport.paint(session, size, scene));
    let canvas = RingCanvas { viewport, session };
    observe::attach_pointer(node, canvas);
    let losses = expect_context::<Losses>();
    Effect::new(move || {
        let ring = losses.model.get().map(|model| Arc::clone(&model.ring));
        let outlook = session.with_ring(|displayed| losses.outlook(&displayed.diagram)).flatten();
        session.with_ring_mut(|displayed| displayed.diagram.set_outlook(ring.zip(outlook)));
        viewport.notify();
    });
    Effect::new(move || {
        session.focus.track();
        session.trace.track();
        session.is_tracing.track();
        viewport.notify();
    });
    let is_zoomed =
        Memo::new(move |_| viewport.with(|viewport| viewport.camera.is_some_and(|camera| !camera.is_home())));
    let is_over = move |part| viewport.with(|viewport| viewport.hovered_stream_part == Some(part));
    let parts = Memo::new(move |_| {
        session
            .with_ring(|displayed| describe_focus(displayed, session.focus.get()))
            .flatten()
            .unwrap_or_default()
    });
    let label = Memo::new(move |_| accessible_label(session).unwrap_or_default());
    view! {
        <figure class="cluster-ring" class:traced=move || session.is_tracing.get()>
            <div class="canvas-box">
                <canvas
                    id="ring-canvas" tabindex="0" role="application" aria-roledescription="picture of the ring"
                    aria-label=label aria-describedby="canvas-help readout"
                    class:zoomed=move || is_zoomed.get()
                    class:over-handle=move || is_over(StreamPart::Handle)
                    class:over-labels=move || is_over(StreamPart::Labels)
                    node_ref=node
                    on:keydown=move |event| canvas.on_key_down(&event)
                ></canvas>
            </div>
            <div class="zoom" role="group" aria-label="Zoom">
                <button type="button" id="zoom-in" aria-label="Zoom in"
                    title="Or click the ring, then scroll. Drag to move it, double-click to see all of it"
                    on:click=move |_| canvas.zoom_by(2.0)>
                    "+"
                </button>
                <button type="button" id="zoom-out" aria-label="Zoom out" on:click=move |_| canvas.zoom_by(0.5)>"−"</button>
                <button type="button" id="zoom-reset" title="Show the whole ring"
                    disabled=move || !is_zoomed.get() on:click=move |_| canvas.show_whole_ring()>"Fit"</button>
            </div>
            <Readout id="readout" parts hint="Point at an arc or instance for details." />
            <p class="unseen" id="canvas-help">
                "Left and right arrow: previous and next token, of the selected instance if there is one. Up and \
                 down arrow: previous and next instance. Plus and minus: zoom. Enter: show the selected token. 0: \
                 the whole ring. Escape: clear the selection. The table of instances has the same data."
            </p>
        </figure>
    }
}
