//! The buttons that break the cluster, and heal it, with one click.

use leptos::prelude::*;
use ringside_simulator::actions::faults::{Effect, QuickAction, Situation, explain_idle_heal};

use crate::simulator::session::{SimulatorSession, SimulatorState};

struct ButtonText {
    key: &'static str,
    label: &'static str,
    tooltip: &'static str,
    /// The answer to a click that has nothing to do.
    refusal: &'static str,
}

const fn button_text(action: QuickAction) -> ButtonText {
    match action {
        QuickAction::Kill => ButtonText {
            key: "kill",
            label: "Kill",
            tooltip: "Kill an ingester. To choose which, click it first.",
            refusal: "No ingester is running.",
        },
        QuickAction::Cut => ButtonText {
            key: "cut",
            label: "Cut",
            tooltip: "Cut the network in two. To choose where, draw a line through the ring.",
            refusal: "There is nothing left to cut. To cut elsewhere, draw a line through the ring.",
        },
        QuickAction::LoseZone => ButtonText {
            key: "zone",
            label: "Lose a zone",
            tooltip: "Take a whole zone down.",
            refusal: "All zones are down.",
        },
        QuickAction::Heal => ButtonText {
            key: "heal",
            label: "Heal",
            tooltip: "End every fault, and start what was killed.",
            refusal: "There is no fault to end.",
        },
    }
}

#[component]
pub(super) fn FaultButtons() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let render_button = move |action: QuickAction| {
        let ButtonText { key, label, tooltip, .. } = button_text(action);
        let applies = session.memo(move |state| action.applies_to(state.simulator.simulation()));
        view! {
            <button type="button" title=tooltip data-testid=format!("fault-{key}") class:gone=move || !applies.get()
                on:click=move |_| run(session, action)>
                {label}
            </button>
        }
    };
    view! { <div class="lab-faults" role="group" aria-label="Faults">{QuickAction::ALL.map(render_button)}</div> }
}

pub(crate) fn run(session: SimulatorSession, action: QuickAction) {
    session.settle_count();
    let selected_pod = session.selection.get_untracked().pod_index();
    let effect = session.with(|state: &mut SimulatorState| {
        let (run, view) = (state.simulator.current(), state.diagram()?.view());
        Some(action.effect(Situation {
            simulation: run.simulation(),
            steps: run.steps(),
            view,
            selected_pod,
        }))
    });
    match effect.flatten().unwrap_or(Effect::Nothing) {
        Effect::Commands(commands) => session.send_and_play(commands),
        Effect::Nothing if action == QuickAction::Heal => {
            let answer = session.with(|state| explain_idle_heal(state.simulator.current()));
            session.announce(answer.unwrap_or(button_text(action).refusal))
        }
        Effect::Nothing => session.announce(button_text(action).refusal),
    }
}
