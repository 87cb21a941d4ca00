//! The top of a node's inspector: the node's current phase and when it began, how other nodes see the node,
//! and the common actions.

use leptos::prelude::*;
use ringside_draw::pods::flow::paint::Part;
use ringside_draw::snapshot::Phase;
use ringside_simulator::actions::menu::MenuTarget;
use ringside_simulator::view::inspect;

use super::facts::FactRows;
use crate::simulator::drawer::log::LogPanelState;
use crate::simulator::menu::items::MenuItems;
use crate::simulator::session::SimulatorSession;
use crate::simulator::session::open_panels::StageTab;
use crate::simulator::widgets::part_actions::PartActions;

#[component]
pub(crate) fn NodeSummary(node: u32) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let status = session.memo(move |state| {
        let (now, history) = (state.now(), &state.simulator.current().record().history);
        let Some(lane) = history.lanes.get(node as usize) else { return (Phase::default(), None) };
        let since = lane.phases().iter().rev().find(|(since, _)| *since <= now);
        (lane.phase_at(now), since.map(|(since, _)| since.format_stopwatch(0)))
    });
    let rows = session.memo(move |state| {
        let observed_ring = state.ring.as_ref().map(|ring| (ring, state.observer_clock));
        inspect::summary_section(state.simulator.simulation(), node, observed_ring).rows
    });
    let colour_class = move || match status.get().0 {
        Phase::Active => "good",
        Phase::Waiting | Phase::Up => "",
        Phase::Pending | Phase::Joining | Phase::Leaving => "warn",
        Phase::Unhealthy | Phase::Paused | Phase::Down => "bad",
    };
    let status_text = move || {
        let (phase, since) = status.get();
        since.map_or_else(|| phase.name().to_owned(), |since| format!("{} since {since}", phase.name()))
    };
    view! {
        <p class=move || format!("verdict-chip {}", colour_class()) data-testid="standing">{status_text}</p>
        <ul class="lab-facts" data-testid="brief"><FactRows rows /></ul>
        <QuickActions node on_done=Callback::new(|()| ()) />
    }
}

/// Buttons for the node's common actions, its log, and a menu of all other actions. `on_done` is
/// called after each action.
#[component]
pub(crate) fn QuickActions(node: u32, on_done: Callback<()>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let log_state = expect_context::<LogPanelState>();
    let is_menu_open = RwSignal::new(false);
    let show_log = move |_| {
        log_state.show_selected_node();
        session.open_tab(StageTab::Logs);
        on_done.run(());
    };
    let is_observer = move || session.observer.get() == Some(node);
    let toggle_observer = move |_| session.set_observer((!is_observer()).then_some(node));
    view! {
        <div class="lab-usual">
            <PartActions part=Part::Pod(node) on_done />
            <button type="button" data-testid="its-log" on:click=show_log>"Its log"</button>
            <button type="button" data-testid="more-actions" aria-expanded=move || is_menu_open.get().to_string()
                on:click=move |_| is_menu_open.update(|is_menu_open| *is_menu_open = !*is_menu_open)>"More…"</button>
        </div>
        <Show when=move || is_menu_open.get()>
            <button type="button" class="chip" data-testid="inspector-observe"
                aria-pressed=move || is_observer().to_string() on:click=toggle_observer>"See the cluster as it does"</button>
            <MenuItems target=MenuTarget::Node(node) on_done=Callback::new(move |()| { is_menu_open.set(false); on_done.run(()) }) />
        </Show>
    }
}
