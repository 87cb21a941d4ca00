//! The buttons that suggest what to do next.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::Command;
use ringside_simulator::Speed;
use ringside_simulator::actions::faults::QuickAction;
use ringside_simulator::actions::suggestions::{Stage, Suggestion, flush_all, suggest};

use super::remedy::RemedyPlace;
use crate::simulator::session::SimulatorSession;
use crate::simulator::toolbar::faults;

/// At this speed, an empty pile fills in 18 seconds.
const FAST_FORWARD: f64 = 100.0;

#[component]
pub(super) fn Suggestions(stage: Memo<Stage>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let suggestions = Memo::new(move |_| {
        let stage = stage.get();
        session.with_tracked(|state| {
            // That repair has its own button, and comes before any further fault.
            if state.remedy.as_ref().is_some_and(|remedy| RemedyPlace::Edge.offers(remedy)) {
                return Vec::new();
            }
            let is_fast = state.simulator.speed().factor() >= FAST_FORWARD;
            let mut suggestions = state
                .diagram()
                .map(|diagram| suggest(state.simulator.current(), diagram, stage))
                .unwrap_or_default();
            suggestions.retain(|suggestion| !(is_fast && *suggestion == Suggestion::FastForward));
            suggestions
        })
    });
    let unit = session.unit();
    let render = move |(index, suggestion): (usize, Suggestion)| {
        view! {
            <button type="button" class:primary=index == 0 data-testid=format!("suggestion-{index}")
                on:click=move |_| follow(session, suggestion)>{move || suggestion.label(unit.get())}</button>
        }
    };
    move || suggestions.get().unwrap_or_default().into_iter().enumerate().map(render).collect_view()
}

fn follow(session: SimulatorSession, suggestion: Suggestion) {
    // The button disappears, so the story takes the focus.
    browser::focus("lab-story");
    match suggestion {
        Suggestion::Act(action) => session.act_on_part(action),
        Suggestion::HealNetwork => session.send_and_play(vec![Command::Heal {}]),
        Suggestion::KillOne | Suggestion::KillAnother => faults::run(session, QuickAction::Kill),
        Suggestion::WatchFlush => session
            .send_and_play(session.with(|state| flush_all(state.simulator.current())).unwrap_or_default()),
        Suggestion::FastForward => session.apply_change(|simulator| {
            simulator.set_manual_speed(Speed::nearest(FAST_FORWARD));
            simulator.clock.playing = true;
        }),
    }
}
