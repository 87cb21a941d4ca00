//! The toolbar above the diagram, and the panels that it opens.

mod branches;
mod more;
mod scenario_menu;

use branches::BranchSelector;
use leptos::prelude::*;
use more::MorePanel;
use scenario_menu::ScenarioMenu;

use super::menu::items::FaultPanel;
use super::playback::commands::CommandList;
use super::session::SimulatorSession;
use super::session::open_panels::SideTab;
use super::settings::SettingsPanel;
use super::share::ShareButton;
use super::shortcuts::UiAction;
use super::widgets::panel::Panel;
use crate::simulator::actions::script::executed_count;
use crate::simulator::setup::own_cluster::cluster_label_parts;
use crate::simulator::setup::settings::effective_scenario;

#[component]
pub(super) fn Toolbar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title = Memo::new(move |_| {
        session.edit_count.track();
        session.with(|state| state.simulator.current().scenario().title).unwrap_or_default()
    });
    // A command may have scaled the cluster or changed a setting.
    let command_progress = Memo::new(move |_| {
        let executed_count =
            session.with_tracked(|state| executed_count(state.simulator.current().steps(), state.now()));
        (session.edit_count.get(), executed_count)
    });
    let cluster = Memo::new(move |_| {
        command_progress.with(|_| ());
        let scenario =
            session.with(|state| effective_scenario(&state.simulator.current().scenario(), state.now()));
        scenario.map(|scenario| cluster_label_parts(&scenario)).unwrap_or_default()
    });
    let can_undo = Memo::new(move |_| {
        session.edit_count.track();
        session.with(|state| state.simulator.can_undo()) == Some(true)
    });
    let observer_name =
        move || session.observer.get().and_then(|pod| session.with(|state| state.pod_name(pod))?);
    view! {
        <div class="lab-top">
            <PanelButton tab=SideTab::Scenario>
                "Scenario"<span class="lab-rest">": "{title}</span>
            </PanelButton>
            <PanelButton tab=SideTab::Settings>
                {move || cluster.with(|parts| parts.first().cloned())}
                <span class="lab-rest">{move || cluster.with(|parts| parts.iter().skip(1).map(|part| format!(" · {part}")).collect::<String>())}</span>
            </PanelButton>
            <PanelButton tab=SideTab::Commands>"Faults"</PanelButton>
            <BranchSelector />
            <span class="lab-gap"></span>
            {move || observer_name().map(|name| view! {
                <button type="button" class="lab-observer" data-testid="true-state" title="See the cluster as it really is (O)"
                    on:click=move |_| session.set_observer(None)>"As "{name}" sees it"<span aria-hidden="true">"×"</span></button>
            })}
            <Show when=move || can_undo.get()>
                <button type="button" class="quiet lab-undo" data-testid="undo" title="Undo (u)"
                    on:click=move |_| session.run_action(UiAction::Undo)>"Undo"</button>
            </Show>
            <ShareButton />
            <PanelButton tab=SideTab::More>"More"</PanelButton>
        </div>
    }
}

#[component]
fn PanelButton(tab: SideTab, children: Children) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <button type="button" class="lab-door" data-testid=format!("side-{}", tab.key()) aria-controls="lab-side"
            aria-expanded=move || (session.side_tab.get() == Some(tab)).to_string()
            on:click=move |_| session.side_tab.update(|open_tab| *open_tab = (*open_tab != Some(tab)).then_some(tab))>
            <span>{children()}</span>
        </button>
    }
}

#[component]
pub(super) fn SidePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title = move || session.side_tab.get().map_or("", SideTab::title);
    view! {
        <Panel id="lab-side" label=Signal::derive(title) is_open=Signal::derive(move || session.side_tab.get().is_some())
            on_close=Callback::new(move |()| session.side_tab.set(None)) header=move || view! { <h2>{title}</h2> }>
            <KeepAliveTab tab=SideTab::Scenario><ScenarioMenu /></KeepAliveTab>
            <KeepAliveTab tab=SideTab::Settings><SettingsPanel /></KeepAliveTab>
            <KeepAliveTab tab=SideTab::Commands><FaultPanel /><CommandList /></KeepAliveTab>
            <Show when=move || session.side_tab.get() == Some(SideTab::More)><div class="lab-tab"><MorePanel /></div></Show>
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
    let children = StoredValue::new(children);
    view! {
        <div class="lab-tab" class:gone=move || session.side_tab.get() != Some(tab)>
            <Show when=move || was_open.get()>{children.with_value(|children| children())}</Show>
        </div>
    }
}
