//! Selects a built-in scenario and a seed, and describes the scenario.

use leptos::prelude::*;

use crate::sim::Scenario;
use crate::sim::experiment::catalog;
use crate::web::simulator::session::SimulatorSession;
use crate::web::text::prose_nowrap;

#[derive(Debug, Clone, PartialEq, Eq)]
struct ScenarioInfo {
    name: String,
    title: String,
    about: String,
    watch: Vec<String>,
    seed: u64,
}

/// The scenario and seed selectors, with the scenario's description.
#[component]
pub(crate) fn ScenarioMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let info = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| {
            let Scenario { name, title, about, watch, seed, .. } = state.simulator.current().scenario();
            ScenarioInfo { name, title, about, watch, seed }
        })
    });
    let field = move |pick: fn(&ScenarioInfo) -> String| {
        info.with(|info| info.as_ref().map(pick).unwrap_or_default())
    };
    let choose = move |event: leptos::ev::Event| {
        if let Some(scenario) = catalog::find(&event_target_value(&event)) {
            session.open_and_play(scenario);
        }
    };
    let reseed = move |event: leptos::ev::Event| {
        let Ok(seed) = event_target_value(&event).trim().parse::<u64>() else {
            session.problem.set(Some("A seed is a whole number from 0 to 18446744073709551615.".into()));
            return;
        };
        session.try_change(|simulator| {
            let scenario = Scenario { seed, ..simulator.current().scenario() };
            simulator.restart(scenario)
        });
    };
    view! {
        <section class="panel lab-scenario">
            <label>"Scenario"
                <select data-testid="scenario" on:change=choose prop:value=move || field(|info| info.name.clone())>
                    {catalog::groups().map(|(heading, scenarios)| view! {
                        <optgroup label=heading>
                            {scenarios.into_iter().map(|scenario| {
                                let name = scenario.name.clone();
                                view! {
                                    <option value=scenario.name
                                        selected=move || field(|info| info.name.clone()) == name>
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
                <input type="text" inputmode="numeric" data-testid="seed" prop:value=move || field(|info| info.seed.to_string())
                    on:change=reseed />
            </label>
            <details open>
                <summary>"What it shows"</summary>
                <p data-testid="about">{move || prose_nowrap(&field(|info| info.about.clone()))}</p>
                <ul class="lab-watch">
                    {move || info.with(|info| info.as_ref().map(|info| info.watch.clone()).unwrap_or_default())
                        .into_iter().map(|line| view! { <li>{prose_nowrap(&line)}</li> }).collect_view()}
                </ul>
            </details>
        </section>
    }
}
