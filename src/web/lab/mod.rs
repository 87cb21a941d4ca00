//! The simulator page. Its state is in a [`session::LabSession`] and nothing is global, so a page can have several
//! figures.

mod actions;
mod bar;
mod branches;
mod brief;
mod charts;
mod cluster;
mod cluster_field;
mod cluster_fold;
mod cluster_groups;
mod cluster_state;
mod cluster_yaml;
mod commands;
mod drawer;
mod facts;
mod follow;
mod icon;
mod inspector;
mod key;
mod log;
mod memory;
mod menu;
mod menu_items;
mod narration;
mod opened;
mod pages;
mod palette;
mod pane;
mod part;
mod picture_file;
mod popover;
mod remedy;
mod run_title;
mod scenario_menu;
mod session;
mod share;
mod stage;
mod story;
mod text_alternative;
mod transport;
mod until;
mod verdict_bar;

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::browser;
use super::page::{Page, listen};
use bar::{Bar, SidePanel};
use drawer::{DrawerButtons, OpenDrawer};
use inspector::Inspector;
use narration::Narration;
use palette::{Palette, Sheet};
use session::LabSession;
use share::{ArrivalLine, SharePanel};
use stage::Stage;
use transport::Transport;
use verdict_bar::VerdictBar;

/// The page at `#/simulate`.
#[component]
pub(super) fn LabPage() -> impl IntoView {
    let page = expect_context::<Page>();
    let session = LabSession::new(page.dark);
    provide_context(session);
    provide_context(log::LogState::new());
    memory::recall(session);
    share::open_address(session);
    if !page.embedded {
        memory::keep(session);
    }
    listen(ev::keydown, move |event| {
        let typing = event
            .target()
            .and_then(|target| target.dyn_into::<web_sys::Element>().ok())
            .is_some_and(|element| takes_text(&element));
        let Some(action) = actions::action_of(&event) else { return };
        let chord = event.ctrl_key() || event.meta_key();
        if (typing && !chord) || event.default_prevented() {
            return;
        }
        // Space and Enter belong to a focused button.
        let on_button = event.key() == " " && session_button(&event);
        if !on_button {
            event.prevent_default();
            session.run(action);
        }
    });
    Effect::new(move || page.said.set(session.said.get()));
    if page.embedded {
        return view! { <Figure /> }.into_any();
    }
    // With several pictures there are no free corners.
    let is_crowded = Memo::new(move |_| {
        let is_crowded = |state: &mut session::LabState| {
            let clusters = state.panes.iter().filter(|pane| pane.kind != pane::PictureKind::Timeline);
            clusters.count() > 1 || state.panes.iter().any(pane::Pane::is_parted)
        };
        session.edits.track();
        session.read(is_crowded) == Some(true)
    });
    view! {
        <h1 class="unseen">"Simulate"</h1>
        <div class="lab">
            <Bar />
            <SidePanel />
            <div class="lab-centre">
                <Problem />
                <ArrivalLine />
                <div class="lab-view" class:crowded=move || is_crowded.get() || session.side.get().is_some()>
                    <Stage />
                    <VerdictBar />
                    <Narration />
                    <DrawerButtons />
                </div>
                <OpenDrawer />
            </div>
            <aside class="lab-inspector" aria-label="Inspector">
                <Inspector />
            </aside>
            <Transport />
        </div>
        <Palette />
        <SharePanel />
        <Sheet />
    }
    .into_any()
}

/// The pictures with their clock, for embedding.
#[component]
fn Figure() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let title = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| state.lab.current().scenario().title).unwrap_or_default()
    });
    view! {
        <h1 class="unseen">{title}</h1>
        <div class="lab-figure">
            <Problem />
            <ArrivalLine />
            <Stage />
            <VerdictBar />
            <Transport />
            <p class="note">
                {title}" · "
                <a href=browser::address_of_its_own target="_blank" rel="noopener">"Open in Ringside"</a>
            </p>
        </div>
    }
}

/// The last error.
#[component]
fn Problem() -> impl IntoView {
    let session = expect_context::<LabSession>();
    view! {
        {move || session.problem.get().map(|what| view! {
            <div class="problem" role="alert" data-testid="lab-problem">
                <p>{what}</p>
                <div class="row">
                    {session.offer.get().map(|remedy| {
                        let words = remedy.words.clone();
                        view! { <button type="button" data-testid="offer" on:click=move |_| session.help(remedy.clone())>{words}</button> }
                    })}
                    <button type="button" class="quiet" on:click=move |_| session.problem.set(None)>"Dismiss"</button>
                </div>
            </div>
        })}
    }
}

/// Whether keys pressed in an element are text input.
fn takes_text(element: &web_sys::Element) -> bool {
    match element.tag_name().as_str() {
        "TEXTAREA" | "SELECT" => true,
        "INPUT" => {
            element.get_attribute("type").is_none_or(|kind| !matches!(&*kind, "checkbox" | "radio" | "range"))
        }
        _ => element.has_attribute("contenteditable"),
    }
}

fn session_button(event: &web_sys::KeyboardEvent) -> bool {
    let element = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    element.is_some_and(|element| matches!(element.tag_name().as_str(), "BUTTON" | "SUMMARY" | "A" | "INPUT"))
}
