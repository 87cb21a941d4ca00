//! The side panel tab that selects a built-in scenario and a seed, and describes the scenario.

use leptos::prelude::*;

use crate::sim::Scenario;
use crate::sim::experiment::catalog;
use crate::web::simulator::session::SimulatorSession;
use crate::web::text::render_prose;

#[derive(Debug, Clone, PartialEq, Eq)]
struct ScenarioInfo {
    name: String,
    title: String,
    description: String,
    /// Hints about what to look out for while the scenario runs.
    watch_hints: Vec<String>,
    seed: u64,
}

/// The scenario and seed selectors, with the scenario's description.
#[component]
pub(crate) fn ScenarioMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let info = Memo::new(move |_| {
        session.edit_count.track();
        session.with(|state| {
            let Scenario { name, title, about: description, watch: watch_hints, seed, .. } =
                state.simulator.current().scenario();
            ScenarioInfo { name, title, description, watch_hints, seed }
        })
    });
    let info_text = move |get_text: fn(&ScenarioInfo) -> String| {
        info.with(|info| info.as_ref().map(get_text).unwrap_or_default())
    };
    let select_scenario = move |event: leptos::ev::Event| {
        if let Some(scenario) = catalog::find(&event_target_value(&event)) {
            session.open_and_play(scenario);
        }
    };
    let restart_with_seed = move |event: leptos::ev::Event| {
        let Ok(seed) = event_target_value(&event).trim().parse::<u64>() else {
            session
                .error_message
                .set(Some("A seed is a whole number from 0 to 18446744073709551615.".into()));
            return;
        };
        session.try_apply_change(|simulator| {
            let scenario = Scenario { seed, ..simulator.current().scenario() };
            simulator.restart(scenario)
        });
    };
    view! {
        <section class="panel lab-scenario">
            <label>"Scenario"
                <select data-testid="scenario" on:change=select_scenario prop:value=move || info_text(|info| info.name.clone())>
                    {catalog::groups().map(|(heading, scenarios)| view! {
                        <optgroup label=heading>
                            {scenarios.into_iter().map(|scenario| {
                                let name = scenario.name.clone();
                                view! {
                                    <option value=scenario.name
                                        selected=move || info_text(|info| info.name.clone()) == name>
                                        {scenario.title}
                                    </option>
                                }
                            }).collect_view()}
                        </optgroup>
                    }).collect_view()}
                </select>
            </label>
            <p class="note"><a href="learn/scenarios.html">"All scenarios, by question"</a></p>
            <label>"Seed"
                <input type="text" inputmode="numeric" data-testid="seed" prop:value=move || info_text(|info| info.seed.to_string())
                    on:change=restart_with_seed />
            </label>
            <details open>
                <summary>"What it shows"</summary>
                <p data-testid="about">{move || render_prose(&info_text(|info| info.description.clone()))}</p>
                <ul class="lab-watch">
                    {move || info.with(|info| info.as_ref().map(|info| info.watch_hints.clone()).unwrap_or_default())
                        .into_iter().map(|line| view! { <li>{render_prose(&line)}</li> }).collect_view()}
                </ul>
            </details>
        </section>
    }
}
