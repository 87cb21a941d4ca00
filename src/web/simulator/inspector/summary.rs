//! The head of the inspector for a node: its state and since when, what others say of it, and the usual actions.

use leptos::prelude::*;

use super::facts::FactRow;
use crate::draw::snapshot::Phase;
use crate::simulator::actions::menu::{Act, Target, menu_for, usual};
use crate::simulator::view::inspect;
use crate::simulator::view::inspect::Fact;
use crate::web::simulator::drawer::log::LogState;
use crate::web::simulator::menu::items::MenuItems;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::session::open_panels::Drawer;

#[component]
pub(crate) fn Brief(node: u32) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let standing = Memo::new(move |_| {
        session.edits.track();
        session
            .read(|state| {
                let (now, history) = (state.now(), &state.lab.current().record().history);
                let lane = history.lanes.get(node as usize)?;
                let since = lane.phases().iter().rev().find(|(since, _)| *since <= now);
                Some((lane.at(now), since.map(|(since, _)| since.on_watch(0))))
            })
            .flatten()
            .unwrap_or_default()
    });
    let facts = Memo::new(move |_| {
        session.edits.track();
        let facts = session.read(|state| {
            let seen = state.ring.as_ref().map(|ring| (ring, state.wall));
            inspect::brief(state.lab.simulation(), node, seen).rows
        });
        facts.unwrap_or_default()
    });
    let tone = move || match standing.get().0 {
        Phase::Active => "good",
        Phase::Waiting | Phase::Up => "",
        Phase::Pending | Phase::Joining | Phase::Leaving => "warn",
        Phase::Unhealthy | Phase::Paused | Phase::Down => "bad",
    };
    let says = move || {
        let (phase, since) = standing.get();
        since.map_or_else(|| phase.name().to_owned(), |since| format!("{} since {since}", phase.name()))
    };
    view! {
        <p class=move || format!("verdict-chip {}", tone()) data-testid="standing">{says}</p>
        <ul class="lab-facts" data-testid="brief">
            <For each=move || 0..facts.with(Vec::len) key=|place| *place children=move |place| {
                let fact = Memo::new(move |_| facts.with(|facts: &Vec<Fact>| facts.get(place).cloned()));
                view! { <FactRow fact /> }
            } />
        </ul>
        <Usual node done=Callback::new(|()| ()) />
    }
}

/// The two usual actions, the log, and all the others. `done` is called after each.
#[component]
pub(crate) fn Usual(node: u32, done: Callback<()>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let log = expect_context::<LogState>();
    let is_open = RwSignal::new(false);
    let usual = Memo::new(move |_| {
        let observer = session.observer.get();
        session.edits.track();
        let items = session.read(|state| {
            let mut items = menu_for(Target::Node(node), observer, state.lab.simulation());
            let places = usual(&items);
            items = places.into_iter().map(|place| items[place].clone()).collect();
            items
        });
        items.unwrap_or_default()
    });
    let show_log = move |_| {
        log.show_selected();
        session.drawer.set(Some(Drawer::Log));
        done.run(());
    };
    let is_observer = move || session.observer.get() == Some(node);
    let observe = move |_| session.observe((!is_observer()).then_some(node));
    view! {
        <div class="lab-usual">
            <For each=move || usual.get() key=|item| item.label.clone() children=move |item| {
                let Act::Do(commands) = item.act else { return ().into_any() };
                view! {
                    <button type="button" title=item.about data-testid=format!("usual-{}", item.key)
                        on:click=move |_| { session.command(commands.clone()); done.run(()); }>{item.label}</button>
                }.into_any()
            } />
            <button type="button" data-testid="its-log" on:click=show_log>"Its log"</button>
            <button type="button" data-testid="more-actions" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>"More\u{2026}"</button>
        </div>
        <Show when=move || is_open.get()>
            <button type="button" class="chip" data-testid="inspector-observe"
                aria-pressed=move || is_observer().to_string() on:click=observe>"See the cluster as it does"</button>
            <MenuItems target=Target::Node(node) done=Callback::new(move |()| { is_open.set(false); done.run(()) }) />
        </Show>
    }
}
