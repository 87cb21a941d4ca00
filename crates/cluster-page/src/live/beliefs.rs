//! The belief matrix: every pod's copy of the ring at one time, side by side.

use leptos::prelude::*;
use ringside_browser::surface::pointer_position;
use ringside_draw::beliefs::BeliefMatrix;
use ringside_draw::geometry::Point;
use ringside_draw::real::observed;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::{BeliefCell, Hover, Interaction, beliefs};

use crate::session::ClusterSession;
use crate::widgets::drawing::{Readout, canvas_for};

const HINT: &str = "Each row is one pod’s copy of the ring, the newest on top; each column is an instance. Upper left: ring. \
                    Lower right: memberlist, if it was fetched. Outlined: differs from the newest copy. Darker: older heartbeat.";

#[derive(Default)]
struct BeliefCanvas {
    snapshot: Snapshot,
    diagram: BeliefMatrix,
    hovered_cell: Option<BeliefCell>,
}

#[component]
pub(crate) fn Beliefs() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let state = RwSignal::new_local(BeliefCanvas::default());
    let node = canvas_for(state, |state, size, scene| {
        let interaction =
            Interaction { hover: state.hovered_cell.map(Hover::from), ..Interaction::default() };
        state.diagram.paint(&state.snapshot, &interaction, size, scene);
        false
    });
    let summary = RwSignal::new(String::new());
    Effect::new(move || {
        let Some((_, end)) = session.recorded_range() else { return };
        let (at, timeout) = (session.cursor.get().unwrap_or(end), session.heartbeat_timeout());
        state.update(|state| {
            session.with_ring_copies(|sources| {
                observed::fill_beliefs(sources, at, timeout, &mut state.snapshot)
            });
            summary.set(format!("Copies side by side. {}", beliefs::describe_matrix(&state.snapshot)));
        });
    });
    let parts = Memo::new(move |_| {
        state.with(|state| {
            Vec::from_iter(state.hovered_cell.map(|cell| beliefs::describe_cell(&state.snapshot, cell)))
        })
    });
    let on_hover = move |position: Option<Point>| {
        state.update(|state| state.hovered_cell = position.and_then(|at| state.diagram.hit_test(at)));
    };
    view! {
        <figure class="copies-figure beliefs">
            <div class="canvas-box">
                <canvas class="live-canvas" data-testid="canvas-beliefs" tabindex="0" role="img"
                    aria-label=move || summary.get() node_ref=node
                    on:pointerdown=move |event| on_hover(Some(pointer_position(&event)))
                    on:pointermove=move |event| on_hover(Some(pointer_position(&event)))
                    on:pointerleave=move |_| on_hover(None)></canvas>
            </div>
            <Readout parts hint=HINT />
        </figure>
    }
}
