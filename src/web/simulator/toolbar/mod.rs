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
use crate::base::text::plural;
use crate::simulator::setup::settings;

#[component]
pub(super) fn Toolbar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // The scenario's title, the index of its ingester group, and a summary of its settings.
    let summary = Memo::new(move |_| {
        session.edit_count.track();
        session
            .with(|state| {
                let scenario = state.simulator.current().scenario();
                let settings_summary = String::new();
                let ingester_group = settings::ingester_layout(&scenario).map(|layout| layout.group);
                (scenario.title, ingester_group, settings_summary)
            })
            .unwrap_or_default()
    });
    // The group may have been scaled since the start, so its size comes from the simulation.
    let size_label = Memo::new(move |_| {
        let ingester_group = summary.with(|summary| summary.1);
        let label = session.with_tracked(|state| match ingester_group {
            Some(group) => plural(state.simulator.simulation().desired_count(group) as u64, "ingester"),
            None => plural(state.snapshot.nodes.len() as u64, "pod"),
        });
        label.unwrap_or_default()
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
                "Scenario"<span class="lab-rest">": "{move || summary.with(|summary| summary.0.clone())}</span>
            </PanelButton>
            <PanelButton tab=SideTab::Settings>
                {size_label}<span class="lab-rest">{move || summary.with(|summary| summary.2.clone())}</span>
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
