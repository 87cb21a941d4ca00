//! All copies of the ring side by side, at one time.

use leptos::prelude::*;

use crate::draw::beliefs::{self, BeliefPicture};
use crate::draw::geometry::Point;
use crate::draw::real::observed;
use crate::draw::snapshot::Snapshot;
use crate::draw::{BeliefCell, Hover, Interaction};
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::drawing::{Drawing, Pointed};
use crate::web::surface::point;

const HINT: &str = "Each row is one pod\u{2019}s copy of the ring, the newest on top; each column is an instance. Upper left: ring. \
                    Lower right: memberlist, if it was fetched. Outlined: differs from the newest copy. Darker: older heartbeat.";

#[derive(Default)]
struct Copies {
    snapshot: Snapshot,
    picture: BeliefPicture,
    /// What is under the pointer.
    cell: Option<BeliefCell>,
}

impl Copies {
    fn describe(&self) -> String {
        self.cell.map(|cell| beliefs::describe(&self.snapshot, cell)).unwrap_or_default()
    }
}

#[component]
pub(crate) fn Beliefs() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let drawing = Drawing::new(Copies::default(), |copies, size, scene| {
        let look = Interaction { hover: copies.cell.map(Hover::from), ..Interaction::default() };
        copies.picture.paint(&copies.snapshot, &look, size, scene);
        false
    });
    let (words, summary) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    Effect::new(move || {
        let Some((_, end)) = session.extent() else { return };
        let (at, timeout) = (session.cursor.get().unwrap_or(end), session.heartbeat_timeout());
        drawing.with(|copies| {
            session.copies(|sources| observed::beliefs(sources, at, timeout, &mut copies.snapshot));
            summary.set(format!("Copies side by side. {}", beliefs::summary(&copies.snapshot)));
            words.set(copies.describe());
        });
        drawing.repaint();
    });
    let hover = move |at: Option<Point>| {
        drawing.with(|copies| {
            copies.cell = at.and_then(|at| copies.picture.hit(at));
            words.set(copies.describe());
        });
        drawing.repaint();
    };
    view! {
        <figure class="copies-figure beliefs">
            <div class="canvas-box">
                <canvas class="live-canvas" data-testid="canvas-beliefs" tabindex="0" role="img" aria-label=move || summary.get() node_ref=drawing.node
                    on:pointerdown=move |event| hover(Some(point(&event))) on:pointermove=move |event| hover(Some(point(&event)))
                    on:pointerleave=move |_| hover(None)></canvas>
            </div>
            <Pointed words hint=HINT />
        </figure>
    }
}
