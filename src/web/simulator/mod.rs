//! The simulator page. Its state is in a [`session::LabSession`] and nothing is global, so a page can have several
//! figures.

mod drawer;
mod inspector;
mod menu;
mod playback;
mod session;
mod settings;
mod share;
mod shortcuts;
mod stage;
mod toolbar;
mod widgets;

use drawer::{DrawerButtons, OpenDrawer};
use inspector::Inspector;
use leptos::ev;
use leptos::prelude::*;
use playback::transport::Transport;
use session::LabSession;
use share::{ArrivalLine, SharePanel};
use shortcuts::palette::{Palette, Sheet};
use stage::Stage;
use stage::narration::Narration;
use stage::verdict_bar::VerdictBar;
use toolbar::{Bar, SidePanel};
use wasm_bindgen::JsCast;

use super::browser;
use super::page::{Page, listen};

/// The page at `#/simulate`.
#[component]
pub(super) fn LabPage() -> impl IntoView {
    let page = expect_context::<Page>();
    let session = LabSession::new(page.dark);
    provide_context(session);
    provide_context(drawer::log::LogState::new());
    session::preferences::recall(session);
    share::open_address(session);
    if !page.embedded {
        session::preferences::keep(session);
    }
    listen(ev::keydown, move |event| {
        let typing = event
            .target()
            .and_then(|target| target.dyn_into::<web_sys::Element>().ok())
            .is_some_and(|element| takes_text(&element));
        let Some(action) = shortcuts::action_of(&event) else { return };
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
            let clusters =
                state.panes.iter().filter(|pane| pane.kind != session::pane::PictureKind::Timeline);
            clusters.count() > 1 || state.panes.iter().any(session::pane::Pane::is_parted)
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
