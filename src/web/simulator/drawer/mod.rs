//! What can be opened below the picture: nodes, log, charts and Loki's own pages. Only the open one is updated.

mod charts;
mod endpoints;
pub(super) mod log;

use charts::Charts;
use endpoints::{PagesPanel, PagesState};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Section;
use leptos::prelude::*;
use log::LogPanel;

use super::session::LabSession;
use super::session::open_panels::Drawer;
use super::stage::follow::FollowButton;
use super::stage::text_alternative::TextAlternative;
use crate::web::surface::capture;

/// In pixels.
const LEAST_HEIGHT: f64 = 120.0;
const MOST_HEIGHT: f64 = 900.0;
const STEP: f64 = 24.0;

/// The buttons that open them, on the picture.
#[component]
pub(super) fn DrawerButtons() -> impl IntoView {
    let session = expect_context::<LabSession>();
    view! {
        <div class="lab-openers" role="group" aria-label="More about this moment">
            <FollowButton />
            <button type="button" data-testid="beliefs" aria-pressed=move || session.beliefs.get().to_string()
                title="What every node believes of every other (2)"
                on:click=move |_| session.run(super::shortcuts::Action::Beliefs)>"Who believes what"</button>
            {Drawer::FIRST.map(|drawer| view! {
                <button type="button" data-testid=format!("open-{}", drawer.key()) aria-controls="lab-drawer"
                    aria-expanded=move || (session.drawer.get() == Some(drawer)).to_string()
                    on:click=move |_| session.drawer.update(|open| *open = (*open != Some(drawer)).then_some(drawer))>
                    {drawer.name()}
                </button>
            })}
        </div>
    }
}

/// The open one, as high as the reader has made it.
#[component]
pub(super) fn OpenDrawer() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let (log, pages) = (expect_context(), PagesState::new());
    let whole = NodeRef::<Section>::new();
    let height = session.drawer_height;
    let resize = move |to: f64| height.set(to.clamp(LEAST_HEIGHT, MOST_HEIGHT).round());
    let drag = move |event: PointerEvent| {
        if event.buttons() & 1 == 1
            && let Some(whole) = whole.get_untracked()
        {
            resize(whole.get_bounding_client_rect().bottom() - f64::from(event.client_y()));
        }
    };
    let keys = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowUp" => resize(height.get_untracked() + STEP),
            "ArrowDown" => resize(height.get_untracked() - STEP),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <section class="lab-drawer" id="lab-drawer" aria-label="More about this moment" node_ref=whole
            class:gone=move || session.drawer.get().is_none() style:height=move || format!("{}px", height.get())>
            <div class="lab-grip" role="separator" aria-orientation="horizontal" aria-label="Height" tabindex="0"
                aria-valuemin=LEAST_HEIGHT aria-valuemax=MOST_HEIGHT aria-valuenow=move || height.get()
                on:pointerdown=move |event| capture(&event) on:pointermove=drag on:keydown=keys></div>
            <div class="lab-tabs" role="group" aria-label="What is shown here">
                {Drawer::ALL.map(|drawer| view! {
                    <button type="button" class="quiet" data-testid=format!("show-{}", drawer.key())
                        aria-pressed=move || (session.drawer.get() == Some(drawer)).to_string()
                        on:click=move |_| session.drawer.set(Some(drawer))>{drawer.name()}</button>
                })}
            </div>
            <button type="button" class="quiet icon lab-shut" aria-label="Close" data-testid="drawer-close"
                on:click=move |_| session.drawer.set(None)>"\u{d7}"</button>
            {move || session.drawer.get().map(|drawer| match drawer {
                Drawer::Nodes => view! { <TextAlternative /> }.into_any(),
                Drawer::Log => view! { <LogPanel state=log /> }.into_any(),
                Drawer::Charts => view! { <Charts /> }.into_any(),
                Drawer::Pages => view! { <PagesPanel state=pages /> }.into_any(),
            })}
        </section>
    }
}
