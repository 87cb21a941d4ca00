//! The ring that is shown, as the one picture: who answers, whose heartbeat is fresh, who owns what, down to single tokens.

use leptos::prelude::*;

use super::readout::Readout;
use crate::draw::camera::Camera;
use crate::draw::geometry::{Point, Size};
use crate::draw::scene::Scene;
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::drawing::Drawing;

const GLIDE_MILLIS: f64 = 220.0;

/// How the reader looks at the ring.
pub(crate) struct Look {
    session: ClusterSession,
    /// The source of the ring that the camera was moved for.
    source: u32,
    pub(crate) camera: Option<Camera>,
    glide: Option<Glide>,
    zoomed: RwSignal<bool>,
    pub(crate) pointers: Vec<(i32, Point)>,
    /// How far the pointer has moved since it was pressed.
    pub(crate) dragged: f64,
}

#[derive(Clone, Copy)]
struct Glide {
    from: Camera,
    to: Camera,
    start: f64,
}

impl Look {
    /// Paints the ring. Returns whether the camera still glides.
    fn paint(&mut self, size: Size, scene: &mut Scene) -> bool {
        let focus = self.session.focus.get_untracked();
        self.session.ring_mut(|shown| {
            if std::mem::replace(&mut self.source, shown.source) != shown.source {
                (self.camera, self.glide) = (None, None);
            }
            let home = shown.picture.home(size);
            let mut camera = self.camera.unwrap_or(home);
            if let Some(glide) = self.glide {
                let progress = ((browser::performance_now() - glide.start) / GLIDE_MILLIS).clamp(0.0, 1.0);
                let eased = 1.0 - (1.0 - progress) * (1.0 - progress);
                camera = glide.from.toward(&glide.to, eased);
                if progress >= 1.0 {
                    self.glide = None;
                }
            }
            camera.refit(&home);
            self.camera = Some(camera);
            shown.picture.paint(&camera, focus, scene);
            if self.zoomed.get_untracked() == camera.is_home() {
                self.zoomed.set(!camera.is_home());
            }
        });
        self.glide.is_some()
    }
}

/// A handle to the canvas.
#[derive(Clone, Copy)]
pub(crate) struct RingCanvas {
    drawing: Drawing<Look>,
    pub(crate) session: ClusterSession,
}

impl RingCanvas {
    pub(crate) fn with<T>(self, ask: impl FnOnce(&mut Look) -> T) -> Option<T> {
        self.drawing.with(ask)
    }

    /// Moves the camera at once.
    pub(crate) fn steer(self, turn: impl FnOnce(&mut Camera)) {
        self.with(|look| {
            look.glide = None;
            if let Some(camera) = &mut look.camera {
                turn(camera);
            }
        });
        self.drawing.repaint();
    }

    /// Moves the camera smoothly, or at once with reduced motion.
    pub(crate) fn glide(self, turn: impl FnOnce(&mut Camera)) {
        if browser::wants_less_motion() {
            self.steer(turn);
            return;
        }
        self.with(|look| {
            let Some(from) = look.camera else { return };
            let mut to = look.glide.map_or(from, |glide| glide.to);
            turn(&mut to);
            look.glide = Some(Glide { from, to, start: browser::performance_now() });
        });
        self.drawing.repaint();
    }

    pub(crate) fn go_home(self) {
        self.glide(|camera| *camera = camera.at_home());
    }

    pub(crate) fn zoom_by(self, factor: f64) {
        self.glide(move |camera| {
            let point = self.point_of_interest(camera).unwrap_or_else(|| camera.size().middle());
            camera.zoom_at(point, factor);
        });
    }

    /// Position of the selection on the band, otherwise of the stream, if visible.
    fn point_of_interest(self, camera: &Camera) -> Option<Point> {
        let focus = self.session.focus.get_untracked();
        let (toward, _) = camera.place(camera.size().middle());
        self.session.ring(|shown| {
            let token = focus.token.or_else(|| shown.picture.nearest_token(focus.instance?, toward as u32));
            let arc = token.and_then(|position| shown.picture.arc(position));
            let selected = arc.map(|arc| f64::from(arc.token) - arc.keys as f64 / 2.0);
            let stream = shown.picture.traced_key().map(f64::from);
            let points = [selected, stream].into_iter().flatten().map(|key| camera.at(key, 0.0));
            points.into_iter().find(|&point| camera.size().holds(point, 0.0))
        })?
    }
}

/// What a screen reader hears of more instances is in the table.
const TOLD: usize = 12;

/// The canvas, its buttons and the readout.
#[component]
pub(crate) fn RingFigure() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let zoomed = RwSignal::new(false);
    let look = Look {
        session,
        source: u32::MAX,
        camera: None,
        glide: None,
        zoomed,
        pointers: Vec::new(),
        dragged: 0.0,
    };
    let canvas = RingCanvas { drawing: Drawing::new(look, Look::paint), session };
    Effect::new(move || {
        session.shown.track();
        session.focus.track();
        session.trace.track();
        canvas.drawing.repaint();
    });
    let notice = Memo::new(move |_| session.staleness());
    let label = Memo::new(move |_| {
        let label = session.each_ring(|shown| {
            let (instances, tokens) =
                (shown.ring().instances().len(), shown.ring().topology().tokens().len());
            let facts = shown.picture.facts();
            format!(
                "The ring: {instances} instances, {tokens} tokens. {}",
                facts[..facts.len().min(TOLD)].join(" ")
            )
        });
        label.unwrap_or_default()
    });
    view! {
        <figure class="cluster-ring">
            <div class="canvas-box">
                <canvas
                    id="ring-canvas" tabindex="0" role="application" aria-roledescription="picture of the ring"
                    aria-label=label aria-describedby="canvas-help readout"
                    class:zoomed=move || zoomed.get()
                    node_ref=canvas.drawing.node
                    on:pointerdown=move |event| canvas.pointer_down(&event)
                    on:pointermove=move |event| canvas.pointer_move(&event)
                    on:pointerup=move |event| canvas.pointer_up(&event)
                    on:pointercancel=move |event| canvas.pointer_gone(&event)
                    on:pointerleave=move |_| canvas.pointer_left()
                    on:wheel=move |event| canvas.wheel(&event)
                    on:dblclick=move |_| canvas.go_home()
                    on:keydown=move |event| canvas.key(&event)
                ></canvas>
                {move || notice.get().map(|notice| view! { <p class="stage-notice" id="stage-notice">{notice}</p> })}
            </div>
            <div class="zoom" role="group" aria-label="Zoom">
                <button type="button" id="zoom-in" aria-label="Zoom in"
                    title="Or click the ring, then scroll. Drag to move it, double-click to see all of it" on:click=move |_| canvas.zoom_by(2.0)>"+"</button>
                <button type="button" id="zoom-out" aria-label="Zoom out" on:click=move |_| canvas.zoom_by(0.5)>"\u{2212}"</button>
                <button type="button" id="zoom-reset" title="Show the whole ring"
                    disabled=move || !zoomed.get() on:click=move |_| canvas.go_home()>"Fit"</button>
            </div>
            <Readout />
            <p class="unseen" id="canvas-help">
                "Left and right arrow: previous and next token, of the selected instance if there is one. Up and \
                 down arrow: previous and next instance. Plus and minus: zoom. Enter: show the selected token. 0: \
                 the whole ring. Escape: clear the selection. The table of instances below has the same data."
            </p>
        </figure>
    }
}
