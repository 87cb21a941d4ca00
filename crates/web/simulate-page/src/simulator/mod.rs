//! The simulator's web UI. Its state is in a [`session::SimulatorSession`] and nothing is global, so one HTML
//! page can have several instances.

mod copies;
mod drawer;
mod inspector;
mod menu;
mod messages;
mod metrics;
mod playback;
mod pods;
mod session;
mod settings;
mod share;
mod shortcuts;
mod stage;
mod story;
mod toolbar;
mod widgets;

use drawer::OpenTab;
use inspector::Inspector;
use leptos::ev;
use leptos::prelude::*;
use playback::transport::PlaybackBar;
use ringside_browser::browser;
use ringside_components::page::{PageContext, listen_on_window};
use session::SimulatorSession;
use session::open_panels::{SideTab, StageTab};
use session::pane::PaneKind;
use session::settings_state::SettingsPanelContext;
use share::{MismatchWarning, ShareButton, SharePanel};
use shortcuts::palette::{CommandPalette, HelpSheet};
use stage::Stage;
use stage::notices::{ErrorNotice, ReplayProgress, Toast};
use stage::text_alternative::HoverDescription;
use story::Story;
use story::remedy::{RemedyButton, RemedyPlace};
use story::verdicts::Verdicts;
use toolbar::{SidePanel, Toolbar, UndoButton, ViewBar};
use wasm_bindgen::JsCast;

/// The page at `#/simulate`.
#[component]
pub fn SimulatorPage() -> impl IntoView {
    let page = expect_context::<PageContext>();
    let session = SimulatorSession::new(page.is_dark);
    provide_context(session);
    provide_context(drawer::log::LogPanelState::new());
    session::preferences::restore(session);
    share::open_from_url(session);
    if !page.is_embedded {
        session::preferences::persist_changes(session);
    }
    listen_on_window(ev::keydown, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let is_typing = target.as_ref().is_some_and(accepts_text);
        let Some(action) = shortcuts::action_for_key(&event) else { return };
        let has_modifier = event.ctrl_key() || event.meta_key();
        if (is_typing && !has_modifier) || event.default_prevented() {
            return;
        }
        // If a control has the focus, Space activates it instead of running the shortcut.
        let is_space_on_control = event.key() == " "
            && target
                .is_some_and(|target| matches!(&*target.tag_name(), "BUTTON" | "SUMMARY" | "A" | "INPUT"));
        if !is_space_on_control {
            event.prevent_default();
            session.run_action(action);
        }
    });
    Effect::new(move || page.announcement.set(session.announcement.get()));
    if page.is_embedded {
        return view! { <EmbeddedFigure /> }.into_any();
    }
    provide_context(SettingsPanelContext::new(session));
    let shows_ring = move || session.stage_tab.get() == StageTab::Ring;
    // A panel opens on the side of its button.
    let is_panel_left =
        move || matches!(session.side_tab.get(), Some(SideTab::Scenario | SideTab::Cluster | SideTab::More));
    view! {
        <h1 class="unseen">"Simulate"</h1>
        <div class="lab" class:panel-left=is_panel_left>
            <Toolbar />
            <SidePanel />
            <Story />
            <section class="lab-stage" aria-label="Pictures">
                <ViewBar />
                // The story is told from the ring's diagram, so that stays up to date behind other tabs.
                <div class="lab-ring" class:gone=move || !shows_ring()>
                    <Stage />
                    <HoverDescription kind=PaneKind::Cluster />
                </div>
                <OpenTab />
                <ReplayProgress />
                <Toast />
            </section>
            <Inspector />
            <div class="lab-bottom"><PlaybackBar /><div class="lab-ends"><UndoButton /><ShareButton /></div></div>
        </div>
        <CommandPalette />
        <SharePanel />
        <HelpSheet />
    }
    .into_any()
}

/// The diagrams with the playback controls, for embedding.
#[component]
fn EmbeddedFigure() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title = session.edit_memo(|state| state.simulator.current().scenario().title);
    view! {
        <h1 class="unseen">{title}</h1>
        <div class="lab-figure">
            <ErrorNotice />
            <MismatchWarning />
            <section class="lab-stage" aria-label="Pictures"><Stage /><ReplayProgress /><Toast /></section>
            <div class="row"><Verdicts /><RemedyButton place=RemedyPlace::Embedded /></div>
            <PlaybackBar />
            <p class="note">
                {title}" · "
                <a href=browser::standalone_url target="_blank" rel="noopener">"Open in Simulate"</a>
            </p>
        </div>
    }
}

/// Whether the element uses key presses as text input.
fn accepts_text(element: &web_sys::Element) -> bool {
    match element.tag_name().as_str() {
        "TEXTAREA" | "SELECT" => true,
        "INPUT" => {
            element.get_attribute("type").is_none_or(|kind| !matches!(&*kind, "checkbox" | "radio" | "range"))
        }
        _ => element.has_attribute("contenteditable"),
    }
}
