//! Selects a built-in scenario and a seed, and describes the scenario.

use leptos::prelude::*;

use crate::sim::Scenario;
use crate::sim::experiment::catalog;
use crate::web::simulator::session::LabSession;
use crate::web::text::unbroken;

/// The description of the current scenario.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Shown {
    name: String,
    title: String,
    about: String,
    watch: Vec<String>,
    seed: u64,
}

/// The selection, with the description of the scenario.
#[component]
pub(crate) fn ScenarioMenu() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let shown = Memo::new(move |_| {
        session.edits.track();
        session.with(|state| {
            let Scenario { name, title, about, watch, seed, .. } = state.lab.current().scenario();
            Shown { name, title, about, watch, seed }
        })
    });
    let field =
        move |pick: fn(&Shown) -> String| shown.with(|shown| shown.as_ref().map(pick).unwrap_or_default());
    let choose = move |event: leptos::ev::Event| {
        if let Some(scenario) = catalog::find(&event_target_value(&event)) {
            session.tell(scenario);
        }
    };
    let reseed = move |event: leptos::ev::Event| {
        let Ok(seed) = event_target_value(&event).trim().parse::<u64>() else {
            session.problem.set(Some("A seed is a whole number from 0 to 18446744073709551615.".into()));
            return;
        };
        session.act(|lab| {
            let scenario = Scenario { seed, ..lab.current().scenario() };
            lab.restart(scenario)
        });
    };
    view! {
        <section class="panel lab-scenario">
            <label>"Scenario"
                <select data-testid="scenario" on:change=choose prop:value=move || field(|shown| shown.name.clone())>
                    {catalog::groups().map(|(heading, scenarios)| view! {
                        <optgroup label=heading>
                            {scenarios.into_iter().map(|scenario| {
                                let name = scenario.name.clone();
                                view! {
                                    <option value=scenario.name selected=move || field(|shown| shown.name.clone()) == name>{scenario.title}</option>
                                }
                            }).collect_view()}
                        </optgroup>
                    }).collect_view()}
                </select>
            </label>
            <p class="note"><a href="learn/scenarios.html">"All scenarios, by question"</a></p>
            <label>"Seed"
                <input type="text" inputmode="numeric" data-testid="seed" prop:value=move || field(|shown| shown.seed.to_string())
                    on:change=reseed />
            </label>
            <details open>
                <summary>"What it shows"</summary>
                <p data-testid="about">{move || unbroken(&field(|shown| shown.about.clone()))}</p>
                <ul class="lab-watch">
                    {move || shown.with(|shown| shown.as_ref().map(|shown| shown.watch.clone()).unwrap_or_default())
                        .into_iter().map(|line| view! { <li>{unbroken(&line)}</li> }).collect_view()}
                </ul>
            </details>
        </section>
    }
}
