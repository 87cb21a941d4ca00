//! The bar above the story and the stage, and the panels that it opens.

mod branches;
mod cluster_menu;
pub(super) mod faults;
mod ingesters;
mod more;
mod scenario_menu;

use branches::BranchSelector;
use cluster_menu::{ClusterMenu, cluster_name};
use faults::FaultButtons;
use ingesters::IngesterControls;
use leptos::prelude::*;
use more::MorePanel;
use scenario_menu::ScenarioMenu;

use super::drawer::StageTabs;
use super::menu::items::FaultPanel;
use super::playback::commands::CommandList;
use super::session::SimulatorSession;
use super::session::open_panels::SideTab;
use super::session::settings_state::SettingsPanelContext;
use super::settings::SettingsPanel;
use super::shortcuts::UiAction;
use super::widgets::panel::Panel;

#[component]
pub(super) fn Toolbar() -> impl IntoView {
    let settings = expect_context::<SettingsPanelContext>();
    let cluster = Memo::new(move |_| settings.running.get().map(|scenario| cluster_name(&scenario)));
    view! {
        <div class="lab-doors">
            <PanelButton tab=SideTab::Scenario>"Scenarios"</PanelButton>
            <PanelButton tab=SideTab::Cluster attr:title=move || cluster.get()>"Cluster"</PanelButton>
            <PanelButton tab=SideTab::More>"More"</PanelButton>
        </div>
        <div class="lab-top">
            <StageTabs />
            <div class="lab-quick"><IngesterControls /><FaultButtons /></div>
        </div>
    }
}

#[component]
pub(super) fn UndoButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let can_undo = session.edit_memo(|state| state.simulator.can_undo());
    view! {
        <Show when=move || can_undo.get()>
            <button type="button" class="quiet lab-undo" data-testid="undo" title="Undo (u)"
                on:click=move |_| session.run_action(UiAction::Undo)>"Undo"</button>
        </Show>
    }
}

/// Says which run and whose view the stage shows. Empty while there is one run, shown as it really is.
#[component]
pub(super) fn ViewBar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let observer_name =
        move || session.observer.get().and_then(|pod| session.with(|state| state.pod_name(pod))?);
    view! {
        <div class="lab-view-bar">
            <BranchSelector />
            {move || observer_name().map(|name| view! {
                <button type="button" class="chip" data-testid="true-state" title="See the cluster as it really is (O)"
                    on:click=move |_| session.set_observer(None)>"As "{name}" sees it"<span aria-hidden="true">"×"</span></button>
            })}
        </div>
    }
}

#[component]
fn PanelButton(tab: SideTab, children: Children) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <button type="button" class=format!("lab-door lab-door-{}", tab.key()) data-testid=format!("side-{}", tab.key())
            aria-controls="lab-side" aria-expanded=move || (session.side_tab.get() == Some(tab)).to_string()
            on:click=move |_| session.side_tab.update(|open_tab| *open_tab = (*open_tab != Some(tab)).then_some(tab))>
            <span>{children()}</span>
        </button>
    }
}

#[component]
pub(super) fn SidePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let is_open = move |tab| move || session.side_tab.get() == Some(tab);
    view! {
        <Panel open_tab=session.side_tab>
            <KeepAliveTab tab=SideTab::Scenario><ScenarioMenu /></KeepAliveTab>
            <Show when=is_open(SideTab::Cluster)><div class="lab-tab"><ClusterMenu /></div></Show>
            <Show when=is_open(SideTab::More)><div class="lab-tab"><MorePanel /></div></Show>
            <KeepAliveTab tab=SideTab::Settings><SettingsPanel /></KeepAliveTab>
            <KeepAliveTab tab=SideTab::Commands><FaultPanel /><CommandList /></KeepAliveTab>
        </Panel>
    }
}

/// A tab of the side panel. It is rendered when first opened and then stays mounted, so that typed input
/// survives.
#[component]
fn KeepAliveTab(tab: SideTab, children: ChildrenFn) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let was_open = Memo::new(move |previous: Option<&bool>| {
        session.side_tab.get() == Some(tab) || previous.is_some_and(|previous| *previous)
    });
    view! {
        <div class="lab-tab" class:gone=move || session.side_tab.get() != Some(tab)>
            <Show when=move || was_open.get()>{children()}</Show>
        </div>
    }
}
