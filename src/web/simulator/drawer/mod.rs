//! The drawer beside the diagram, with tabs for beliefs, nodes, log, charts and Loki's own endpoints. Only the open tab
//! is updated.

mod charts;
mod endpoints;
pub(super) mod log;

use charts::Charts;
use endpoints::{EndpointsPanel, EndpointsPanelState};
use leptos::prelude::*;
use log::LogPanel;

use super::session::SimulatorSession;
use super::session::open_panels::DrawerTab;
use super::stage::BeliefsPane;
use super::stage::follow::FollowButton;
use super::stage::text_alternative::NodeTable;
use super::widgets::panel::Panel;

/// The buttons beside the diagram that open the drawer and other views.
#[component]
pub(super) fn DrawerButtons() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let is_open = move |tab| session.drawer_tab.get() == Some(tab) && session.side_tab.get().is_none();
    view! {
        <div class="lab-openers" role="group" aria-label="More about this moment">
            <FollowButton />
            {DrawerTab::PRIMARY.map(|tab| view! {
                <button type="button" data-testid=format!("open-{}", tab.key()) aria-controls="lab-drawer"
                    aria-expanded=move || is_open(tab).to_string()
                    on:click=move |_| if is_open(tab) { session.drawer_tab.set(None) } else { session.open_drawer(tab) }>
                    {tab.label()}
                </button>
            })}
        </div>
    }
}

/// The drawer with its open tab. A panel of the toolbar hides it until that is closed.
#[component]
pub(super) fn DrawerPanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let (log_state, endpoints_state) = (expect_context(), EndpointsPanelState::new());
    let visible_tab =
        Memo::new(move |_| session.drawer_tab.get().filter(|_| session.side_tab.get().is_none()));
    let tabs = move || {
        view! {
            <div class="lab-tabs" role="group" aria-label="What is shown here">
                {DrawerTab::ALL.map(|tab| view! {
                    <button type="button" class="quiet" data-testid=format!("show-{}", tab.key())
                        aria-pressed=move || (session.drawer_tab.get() == Some(tab)).to_string()
                        on:click=move |_| session.open_drawer(tab)>{tab.label()}</button>
                })}
            </div>
        }
    };
    view! {
        <Panel id="lab-drawer" label=Signal::stored("More about this moment") header=tabs
            is_open=Signal::derive(move || visible_tab.get().is_some())
            on_close=Callback::new(move |()| session.drawer_tab.set(None))>
            {move || visible_tab.get().map(|tab| match tab {
                DrawerTab::Beliefs => view! { <BeliefsPane /> }.into_any(),
                DrawerTab::Nodes => view! { <NodeTable /> }.into_any(),
                DrawerTab::Log => view! { <LogPanel state=log_state /> }.into_any(),
                DrawerTab::Charts => view! { <Charts /> }.into_any(),
                DrawerTab::Endpoints => view! { <EndpointsPanel state=endpoints_state /> }.into_any(),
            })}
        </Panel>
    }
}
