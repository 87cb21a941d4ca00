//! The number of ingesters, and the button that upgrades them.

use std::time::Duration;

use leptos::prelude::*;
use ringside_cluster::shape::ClusterShape;
use ringside_simulator::actions::ingesters;

use crate::simulator::session::SimulatorSession;

/// Clicks that follow each other within this time make one change, as one edit of the replicas would.
const PATIENCE: Duration = Duration::from_secs(1);

impl SimulatorSession {
    /// `wanted` gets the number of ingesters, and the smallest step by which it can change.
    pub(in crate::simulator) fn scale(self, wanted: impl FnOnce(usize, usize) -> usize) {
        self.settle_count();
        let commands = self.with(|state| {
            let simulation = state.simulator.simulation();
            ingesters::scale_to(simulation, wanted(ingesters::count(simulation), ingesters::step(simulation)))
        });
        if let Some(commands) = commands.filter(|commands| !commands.is_empty()) {
            self.send_and_play(commands);
        }
    }

    pub(in crate::simulator) fn upgrade(self) {
        self.settle_count();
        let commands = self.with(|state| ingesters::upgrade(state.simulator.simulation()));
        self.send_and_play(commands.unwrap_or_default());
    }

    /// Applies clicks on − and + that are still waiting for more. Whatever the user does next comes after them.
    pub(in crate::simulator) fn settle_count(self) {
        if let Some(wanted) = self.pending_count.try_get_untracked().flatten() {
            self.pending_count.set(None);
            self.scale(|_, _| wanted);
        }
    }
}

#[component]
pub(super) fn IngesterControls() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let count = session.memo(|state| ingesters::count(state.simulator.simulation()));
    let step = session.memo(|state| ingesters::step(state.simulator.simulation()));
    let pending = session.pending_count;
    let click_count = StoredValue::new(0_u32);
    let shown = move || pending.get().unwrap_or(count.get());

    let choose = move |wanted: usize| {
        pending.set(Some(wanted.clamp(step.get_untracked(), ClusterShape::MAX_INGESTERS)));
        click_count.update_value(|count| *count += 1);
        let own_click = click_count.get_value();
        set_timeout(
            move || {
                if click_count.try_get_value() == Some(own_click) {
                    session.settle_count()
                }
            },
            PATIENCE,
        );
    };
    let take_typed = move |event: leptos::ev::Event| {
        let field: web_sys::HtmlInputElement = event_target(&event);
        pending.set(field.value().trim().parse().ok());
        session.settle_count();
        // A number that was refused or rounded mustn't stay in the field.
        let now = session.with(|state| ingesters::count(state.simulator.simulation()));
        field.set_value(&now.unwrap_or_default().to_string());
    };

    view! {
        <div class="lab-size" role="group" aria-label="Number of ingesters">
            <button type="button" data-testid="scale-down" aria-label="Remove an ingester"
                on:click=move |_| choose(untrack(shown).saturating_sub(step.get_untracked()))>"−"</button>
            <label>
                <input type="text" inputmode="numeric" autocomplete="off" data-testid="ingester-count"
                    style:width=move || format!("{}.5ch", shown().to_string().len())
                    prop:value=move || shown().to_string() on:change=take_typed />
                {move || if shown() == 1 { "ingester" } else { "ingesters" }}
            </label>
            <button type="button" data-testid="scale-up" aria-label="Add an ingester"
                on:click=move |_| choose(untrack(shown) + step.get_untracked())>"+"</button>
        </div>
        <button type="button" data-testid="upgrade" title="Restart all ingesters, as helm upgrade does."
            on:click=move |_| session.upgrade()>"Upgrade"</button>
    }
}
