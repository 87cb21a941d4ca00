//! The row of tabs, and the tabs that take the ring's place on the stage.

mod endpoints;
pub(super) mod log;

use endpoints::{EndpointsPanel, EndpointsPanelState};
use leptos::prelude::*;
use log::LogPanel;

use super::copies::CopiesView;
use super::messages::MessagesPanel;
use super::metrics::MetricsView;
use super::pods::PodsView;
use super::session::SimulatorSession;
use super::session::open_panels::StageTab;
use super::stage::BeliefsPane;
use super::stage::text_alternative::NodeTable;

#[component]
pub(super) fn StageTabs() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let unit = session.unit();
    let render_tab = move |tab: StageTab| {
        view! {
            <button type="button" class="quiet" data-testid=format!("tab-{}", tab.key())
                aria-pressed=move || (session.stage_tab.get() == tab).to_string()
                on:click=move |_| session.open_tab(tab)>{move || tab.label(unit.get())}</button>
        }
    };
    view! {
        <div class="lab-tabs" role="group" aria-label="What is shown">
            {StageTab::PRIMARY.map(render_tab)}
            {move || Some(session.stage_tab.get()).filter(|tab| !StageTab::PRIMARY.contains(tab)).map(render_tab)}
        </div>
    }
}

/// The open tab, unless that is the ring. Only this one is mounted and updated.
#[component]
pub(super) fn OpenTab() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let (log_state, endpoints_state) = (expect_context(), EndpointsPanelState::new());
    let tab = Memo::new(move |_| session.stage_tab.get());
    move || {
        let content = match tab.get() {
            StageTab::Ring => return None,
            StageTab::Pods => view! { <PodsView /> }.into_any(),
            StageTab::Copies => view! { <CopiesView /> }.into_any(),
            StageTab::Messages => view! { <MessagesPanel /> }.into_any(),
            StageTab::Beliefs => view! { <BeliefsPane /> }.into_any(),
            StageTab::Logs => view! { <LogPanel state=log_state /> }.into_any(),
            StageTab::Metrics => view! { <MetricsView /> }.into_any(),
            StageTab::Nodes => view! { <NodeTable /> }.into_any(),
            StageTab::Endpoints => view! { <EndpointsPanel state=endpoints_state /> }.into_any(),
        };
        Some(view! { <div class="lab-drawer">{content}</div> })
    }
}
