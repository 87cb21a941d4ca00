//! The drawer below the diagram, with tabs for nodes, log, charts and Loki's own endpoints. Only the open tab
//! is updated.

mod charts;
mod endpoints;
pub(super) mod log;

use charts::Charts;
use endpoints::{EndpointsPanel, EndpointsPanelState};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Section;
use leptos::prelude::*;
use log::LogPanel;

use super::session::SimulatorSession;
use super::session::open_panels::DrawerTab;
use super::stage::follow::FollowButton;
use super::stage::text_alternative::NodeTable;
use crate::web::surface::capture_pointer;

// The drawer's height limits, and how much an arrow key resizes it, in pixels.
const MIN_HEIGHT: f64 = 120.0;
const MAX_HEIGHT: f64 = 900.0;
const RESIZE_STEP: f64 = 24.0;

/// The buttons on the diagram that open the drawer and other views.
#[component]
pub(super) fn DrawerButtons() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <div class="lab-openers" role="group" aria-label="More about this moment">
            <FollowButton />
            <button type="button" data-testid="beliefs" aria-pressed=move || session.show_beliefs.get().to_string()
                title="What every node believes of every other (2)"
                on:click=move |_| session.run_action(super::shortcuts::UiAction::ToggleBeliefs)>"Who believes what"</button>
            {DrawerTab::PRIMARY.map(|tab| view! {
                <button type="button" data-testid=format!("open-{}", tab.key()) aria-controls="lab-drawer"
                    aria-expanded=move || (session.drawer_tab.get() == Some(tab)).to_string()
                    on:click=move |_| session.drawer_tab.update(|open_tab| *open_tab = (*open_tab != Some(tab)).then_some(tab))>
                    {tab.label()}
                </button>
            })}
        </div>
    }
}

/// The resizable drawer with its open tab.
#[component]
pub(super) fn DrawerPanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let (log_state, endpoints_state) = (expect_context(), EndpointsPanelState::new());
    let drawer_ref = NodeRef::<Section>::new();
    let height = session.drawer_height;
    let resize = move |new_height: f64| height.set(new_height.clamp(MIN_HEIGHT, MAX_HEIGHT).round());
    let on_pointer_move = move |event: PointerEvent| {
        if event.buttons() & 1 == 1
            && let Some(element) = drawer_ref.get_untracked()
        {
            resize(element.get_bounding_client_rect().bottom() - f64::from(event.client_y()));
        }
    };
    let on_key_down = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowUp" => resize(height.get_untracked() + RESIZE_STEP),
            "ArrowDown" => resize(height.get_untracked() - RESIZE_STEP),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <section class="lab-drawer" id="lab-drawer" aria-label="More about this moment" node_ref=drawer_ref
            class:gone=move || session.drawer_tab.get().is_none() style:height=move || format!("{}px", height.get())>
            <div class="lab-grip" role="separator" aria-orientation="horizontal" aria-label="Height" tabindex="0"
                aria-valuemin=MIN_HEIGHT aria-valuemax=MAX_HEIGHT aria-valuenow=move || height.get()
                on:pointerdown=move |event| capture_pointer(&event) on:pointermove=on_pointer_move on:keydown=on_key_down></div>
            <div class="lab-tabs" role="group" aria-label="What is shown here">
                {DrawerTab::ALL.map(|tab| view! {
                    <button type="button" class="quiet" data-testid=format!("show-{}", tab.key())
                        aria-pressed=move || (session.drawer_tab.get() == Some(tab)).to_string()
                        on:click=move |_| session.drawer_tab.set(Some(tab))>{tab.label()}</button>
                })}
            </div>
            <button type="button" class="quiet icon lab-shut" aria-label="Close" data-testid="drawer-close"
                on:click=move |_| session.drawer_tab.set(None)>"×"</button>
            {move || session.drawer_tab.get().map(|tab| match tab {
                DrawerTab::Nodes => view! { <NodeTable /> }.into_any(),
                DrawerTab::Log => view! { <LogPanel state=log_state /> }.into_any(),
                DrawerTab::Charts => view! { <Charts /> }.into_any(),
                DrawerTab::Endpoints => view! { <EndpointsPanel state=endpoints_state /> }.into_any(),
            })}
        </section>
    }
}
