//! The stage: the central area of the simulator, with one or two diagrams side by side.

pub(super) mod follow;
mod input;
pub(super) mod legend;
pub(super) mod notices;
mod run_title;
mod stream_field;
pub(super) mod text_alternative;

use std::sync::atomic::{AtomicU32, Ordering};

use input::PaneInput;
use leptos::html::Canvas;
use leptos::prelude::*;
use ringside_browser::surface::Surface;
use ringside_components::observe;
use ringside_components::page::PageContext;
use run_title::RunTitle;
use stream_field::StreamField;

use super::menu::{ContextMenu, OpenMenu};
use super::session::pane::PaneKind;
use super::session::{SimulatorSession, pane};

/// The cluster diagram and, if there is one, the compared run's diagram beside it.
#[component]
pub(super) fn Stage() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let is_comparing = session.edit_memo(|state| state.simulator.compared_index().is_some());
    view! {
        <div class="lab-panes" class:two=move || is_comparing.get()>
            <ClusterPane is_compared=false />
            <Show when=move || is_comparing.get()><ClusterPane is_compared=true /></Show>
        </div>
    }
}

#[component]
fn ClusterPane(is_compared: bool) -> impl IntoView {
    view! {
        <figure class="lab-pane" data-testid=if is_compared { "pane-cluster-other" } else { "pane-cluster" }>
            <RunTitle is_compared />
            <PaneCanvas kind=PaneKind::Cluster is_compared />
        </figure>
    }
}

/// The matrix of what each node believes of every other.
#[component]
pub(super) fn BeliefsPane() -> impl IntoView {
    view! {
        <figure class="lab-beliefs" data-testid="pane-beliefs">
            <PaneCanvas kind=PaneKind::Beliefs is_compared=false />
            <text_alternative::HoverDescription kind=PaneKind::Beliefs />
            <legend::Legend kind=PaneKind::Beliefs />
        </figure>
    }
}

/// The timeline of the whole run, with one lane per node. Dragging in it seeks.
#[component]
pub(super) fn TimelineStrip() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let height = session.tick_memo(|state| state.panes.iter().find_map(pane::Pane::timeline_height));
    view! {
        <div class="lab-strip" data-testid="pane-timeline" style=("--wanted", move || format!("{}px", height.get().unwrap_or_default()))>
            <PaneCanvas kind=PaneKind::Timeline is_compared=false />
        </div>
    }
}

static NEXT_PANE_ID: AtomicU32 = AtomicU32::new(0);

/// A pane's canvas with its input handlers and context menu.
#[component]
fn PaneCanvas(kind: PaneKind, is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let pane_id = NEXT_PANE_ID.fetch_add(1, Ordering::Relaxed);
    let canvas_ref = NodeRef::<Canvas>::new();
    let menu = RwSignal::new(None::<OpenMenu>);
    canvas_ref.on_load(move |canvas| {
        let Some(surface) = Surface::new(canvas.clone()) else { return };
        session.with(|state| state.panes.push(pane::Pane::new(pane_id, kind, is_compared, surface)));
        session.mark_changed();
        observe::watch_size(&canvas, move || session.request_frame());
    });
    on_cleanup(move || {
        session.with(|state| state.panes.retain(|pane| pane.id != pane_id));
    });
    Effect::new(move || {
        session.is_dark.track();
        session.with(|state| state.panes.iter_mut().for_each(|pane| pane.surface.load_theme_colours()));
        session.request_frame();
    });
    let is_embedded = expect_context::<PageContext>().is_embedded;
    let input = PaneInput { session, pane_id, kind, is_compared, is_embedded, canvas_ref, menu };
    observe::attach_pointer(canvas_ref, input);
    let aria_label = move || {
        session
            .with_tracked(|state| text_alternative::summarize_diagram(kind, state.pane_content(is_compared)))
    };
    view! {
        <div class="canvas-box lab-canvas-box">
            <canvas node_ref=canvas_ref tabindex="0" role="application" aria-roledescription="picture of the cluster"
                aria-label=aria_label
                class="lab-canvas"
                on:keydown=move |event| input.on_key_down(&event)
            ></canvas>
            {(kind == PaneKind::Cluster && !is_compared).then(|| view! { <StreamField /> })}
            <ContextMenu menu />
        </div>
    }
}
