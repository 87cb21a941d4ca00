//! The toolbar above the diagram (scenario, settings, observer), and the side panel that it opens.

mod branches;
mod scenario_menu;

use branches::BranchSelector;
use leptos::prelude::*;
use scenario_menu::ScenarioMenu;

use super::menu::items::FaultPanel;
use super::playback::commands::CommandList;
use super::session::SimulatorSession;
use super::session::open_panels::SideTab;
use super::settings::SettingsPanel;
use super::share::ShareButton;
use super::shortcuts::UiAction;
use crate::base::text::plural;
use crate::sim::StoreKind;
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
                let options = &scenario.options;
                let store = match options.store {
                    StoreKind::Memberlist => "memberlist",
                    StoreKind::Consul => "Consul",
                    StoreKind::Etcd => "etcd",
                    StoreKind::Inmemory => "inmemory",
                };
                let settings_summary = format!(" · RF {} · {store}", options.replication_factor);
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
    // `suffix` is hidden on narrow screens.
    let panel_button = move |tab: SideTab,
                             test_id: &'static str,
                             label: Signal<String>,
                             suffix: Signal<String>| {
        view! {
            <button type="button" class="lab-door" data-testid=format!("side-{test_id}") aria-controls="lab-side"
                aria-expanded=move || (session.side_tab.get() == Some(tab)).to_string()
                on:click=move |_| session.side_tab.update(|open_tab| *open_tab = (*open_tab != Some(tab)).then_some(tab))>
                <span>{label}<span class="lab-rest">{suffix}</span></span><span aria-hidden="true">"▾"</span>
            </button>
        }
    };
    let tool_button = move |action: UiAction, label: &'static str, shortcut: &'static str| {
        view! {
            <button type="button" class="quiet" title=format!("{label} ({shortcut})") on:click=move |_| session.run_action(action)>
                {label}
            </button>
        }
    };
    view! {
        <div class="lab-top">
            {panel_button(
                SideTab::Scenario,
                "scenario",
                Signal::derive(move || summary.with(|summary| format!("Scenario: {}", summary.0))),
                Signal::default(),
            )}
            {panel_button(
                SideTab::Settings, "settings", size_label.into(),
                Signal::derive(move || summary.with(|summary| summary.2.clone())),
            )}
            {panel_button(
                SideTab::Commands,
                "commands",
                Signal::stored("Faults".to_owned()),
                Signal::stored(" and commands".to_owned()),
            )}
            <BranchSelector />
            <div class="lab-tools">
                {tool_button(UiAction::Undo, "Undo", "u")} {tool_button(UiAction::OpenPalette, "Find…", "Ctrl or ⌘ + K")}
            </div>
            <ShareButton />
            <ObserverMenu />
        </div>
    }
}

/// A dropdown that selects the pod whose view of the ring is shown.
#[component]
fn ObserverMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let node_names = session.node_names();
    let select_observer =
        move |event: leptos::ev::Event| session.set_observer(event_target_value(&event).parse().ok());
    view! {
        <label class="lab-observer" title="A pod knows only its own copy of the ring">"view "
            <select data-testid="observer" on:change=select_observer
                prop:value=move || session.observer.get().map_or(String::new(), |pod| pod.to_string())>
                <option value="">"as it really is"</option>
                {move || node_names.get().into_iter().zip(0_u32..).map(|(name, pod)| view! {
                    <option value=pod.to_string() selected=move || session.observer.get() == Some(pod)>
                        "as "{name}" sees it"
                    </option>
                }).collect_view()}
            </select>
        </label>
    }
}

#[component]
pub(super) fn SidePanel() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <aside class="lab-side" id="lab-side" aria-label="Cluster and faults" class:gone=move || session.side_tab.get().is_none()>
            <KeepAliveTab tab=SideTab::Scenario><ScenarioMenu /></KeepAliveTab>
            <KeepAliveTab tab=SideTab::Settings><SettingsPanel /></KeepAliveTab>
            <KeepAliveTab tab=SideTab::Commands><FaultPanel /><CommandList /></KeepAliveTab>
        </aside>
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
        <div class:gone=move || session.side_tab.get() != Some(tab)>
            <Show when=move || was_open.get()>{children.with_value(|children| children())}</Show>
        </div>
    }
}
