//! The bar above the picture: what runs, how it is set, who looks at it; and the panel that it opens at the side.

mod branches;
mod scenario_menu;

use branches::Branches;
use leptos::prelude::*;
use scenario_menu::ScenarioMenu;

use super::menu::items::FaultPanel;
use super::playback::commands::CommandList;
use super::session::LabSession;
use super::session::open_panels::Side;
use super::settings::ClusterPanel;
use super::share::ShareButton;
use super::shortcuts::Action;
use crate::base::text::plural;
use crate::sim::StoreKind;
use crate::simulator::setup::settings;

#[component]
pub(super) fn Bar() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let words = Memo::new(move |_| {
        session.edits.track();
        session
            .with(|state| {
                let scenario = state.lab.current().scenario();
                let options = &scenario.options;
                let store = match options.store {
                    StoreKind::Memberlist => "memberlist",
                    StoreKind::Consul => "Consul",
                    StoreKind::Etcd => "etcd",
                    StoreKind::Inmemory => "inmemory",
                };
                let settings = format!(" \u{b7} RF {} \u{b7} {store}", options.replication_factor);
                let group = settings::front(&scenario).map(|front| front.group);
                (scenario.title, group, settings)
            })
            .unwrap_or_default()
    });
    // It may have been scaled since the beginning.
    let size = Memo::new(move |_| {
        let group = words.with(|words| words.1);
        let size = session.read(|state| match group {
            Some(group) => plural(state.lab.simulation().wanted(group) as u64, "ingester"),
            None => plural(state.snapshot.nodes.len() as u64, "pod"),
        });
        size.unwrap_or_default()
    });
    // The end of the words is left out where there is little room.
    let door = move |side: Side, key: &'static str, words: Signal<String>, end: Signal<String>| {
        view! {
            <button type="button" class="lab-door" data-testid=format!("side-{key}") aria-controls="lab-side"
                aria-expanded=move || (session.side.get() == Some(side)).to_string()
                on:click=move |_| session.side.update(|open| *open = (*open != Some(side)).then_some(side))>
                <span>{words}<span class="lab-rest">{end}</span></span><span aria-hidden="true">"\u{25be}"</span>
            </button>
        }
    };
    let tool = move |action: Action, name: &'static str, key: &'static str| {
        view! {
            <button type="button" class="quiet" title=format!("{name} ({key})") on:click=move |_| session.run(action)>{name}</button>
        }
    };
    view! {
        <div class="lab-top">
            {door(Side::Scenario, "scenario", Signal::derive(move || words.with(|words| format!("Scenario: {}", words.0))), Signal::default())}
            {door(
                Side::Settings, "settings", size.into(),
                Signal::derive(move || words.with(|words| words.2.clone())),
            )}
            {door(Side::Commands, "commands", Signal::stored("Faults".to_owned()), Signal::stored(" and commands".to_owned()))}
            <Branches />
            <div class="lab-tools">
                {tool(Action::Undo, "Undo", "u")} {tool(Action::Palette, "Find\u{2026}", "Ctrl or \u{2318} + K")}
            </div>
            <ShareButton />
            <ObserverMenu />
        </div>
    }
}

/// Whose view of the ring is shown.
#[component]
fn ObserverMenu() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let names = session.names();
    let observe = move |event: leptos::ev::Event| session.observe(event_target_value(&event).parse().ok());
    view! {
        <label class="lab-observer" title="A pod knows only its own copy of the ring">"view "
            <select data-testid="observer" on:change=observe
                prop:value=move || session.observer.get().map_or(String::new(), |pod| pod.to_string())>
                <option value="">"as it really is"</option>
                {move || names.get().into_iter().zip(0_u32..).map(|(name, pod)| view! {
                    <option value=pod.to_string() selected=move || session.observer.get() == Some(pod)>"as "{name}" sees it"</option>
                }).collect_view()}
            </select>
        </label>
    }
}

/// The panel at the side.
#[component]
pub(super) fn SidePanel() -> impl IntoView {
    let session = expect_context::<LabSession>();
    view! {
        <aside class="lab-side" id="lab-side" aria-label="Cluster and faults" class:gone=move || session.side.get().is_none()>
            <Kept side=Side::Scenario><ScenarioMenu /></Kept>
            <Kept side=Side::Settings><ClusterPanel /></Kept>
            <Kept side=Side::Commands><FaultPanel /><CommandList /></Kept>
        </aside>
    }
}

/// A part of the panel: made when it is first opened, and kept from then on with what was typed into it.
#[component]
fn Kept(side: Side, children: ChildrenFn) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let was_open = Memo::new(move |before: Option<&bool>| {
        session.side.get() == Some(side) || before.is_some_and(|before| *before)
    });
    let children = StoredValue::new(children);
    view! {
        <div class:gone=move || session.side.get() != Some(side)>
            <Show when=move || was_open.get()>{children.with_value(|children| children())}</Show>
        </div>
    }
}
