//! The buttons that break the cluster, and heal it, with one click.

use leptos::prelude::*;
use ringside_simulator::actions::faults::{Effect, QuickAction, Situation};

use crate::simulator::session::{SimulatorSession, SimulatorState};

struct ButtonText {
    key: &'static str,
    label: &'static str,
    tooltip: &'static str,
    /// The answer to a click that has nothing to do.
    refusal: &'static str,
    /// An SVG path in a 16 × 16 view box.
    icon: &'static str,
}

const fn button_text(action: QuickAction) -> ButtonText {
    match action {
        QuickAction::Kill => ButtonText {
            key: "kill",
            label: "Kill",
            tooltip: "Kill an ingester. To choose which, click it first.",
            refusal: "No ingester is running.",
            icon: "M8 1.5a6.5 6.5 0 1 0 0 13a6.5 6.5 0 0 0 0-13M5.7 5.7l4.6 4.6M10.3 5.7l-4.6 4.6",
        },
        QuickAction::Cut => ButtonText {
            key: "cut",
            label: "Cut",
            tooltip: "Cut the network in two. To choose where, draw a line through the ring.",
            refusal: "There is nothing left to cut. To cut elsewhere, draw a line through the ring.",
            icon: "M3.5 2a2 2 0 1 0 0 4a2 2 0 0 0 0-4M3.5 10a2 2 0 1 0 0 4a2 2 0 0 0 0-4M5.2 5.2L14 13M5.2 10.8L14 3",
        },
        QuickAction::LoseZone => ButtonText {
            key: "zone",
            label: "Lose a zone",
            tooltip: "Take a whole zone down.",
            refusal: "All zones are down.",
            icon: "M2 5V2h3M7 2h2M11 2h3v3M14 7v2M14 11v3h-3M9 14H7M5 14H2v-3M2 9V7M5.5 8h5",
        },
        QuickAction::Heal => ButtonText {
            key: "heal",
            label: "Heal",
            tooltip: "End every fault, and start what was killed.",
            refusal: "There is no fault to end.",
            icon: "M2.6 9.5a5.6 5.6 0 1 0 1.2-5.3L2.2 6M2 2.2V6h3.8",
        },
    }
}

#[component]
pub(super) fn FaultButtons() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let render_button = move |action: QuickAction| {
        let ButtonText { key, label, tooltip, icon, .. } = button_text(action);
        let applies = session.memo(move |state| action.applies_to(state.simulator.simulation()));
        view! {
            <button type="button" title=tooltip data-testid=format!("fault-{key}") class:gone=move || !applies.get()
                on:click=move |_| run(session, action)>
                <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><path d=icon /></svg>{label}
            </button>
        }
    };
    view! { <div class="lab-quick" role="group" aria-label="Faults">{QuickAction::ALL.map(render_button)}</div> }
}

pub(crate) fn run(session: SimulatorSession, action: QuickAction) {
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
        Effect::Nothing => session.announce(button_text(action).refusal),
    }
}
