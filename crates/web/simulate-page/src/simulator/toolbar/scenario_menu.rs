//! The panel that lists the built-in scenarios, and sets the seed.

use std::collections::BTreeSet;

use leptos::prelude::*;
use ringside_components::text::render_prose;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::story::featured::FEATURED;

use crate::simulator::session::SimulatorSession;
use crate::simulator::widgets::panel::DetailsSection;

#[component]
pub(crate) fn ScenarioMenu() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let current = session.edit_memo(|state| {
        let Scenario { name, watch, seed, .. } = state.simulator.current().scenario();
        (name, watch, seed)
    });
    let is_current = move |name: &str| current.with(|(current_name, ..)| current_name == name);
    let expanded_titles = RwSignal::new(BTreeSet::new());
    let render_scenario = move |scenario: Scenario| {
        let (name, title) = (scenario.name.clone(), scenario.title.clone());
        let open = move |_| {
            if session.present(scenario.clone()) {
                session.side_tab.set(None);
            }
        };
        view! {
            <li>
                <button type="button" class="quiet" data-testid=format!("scenario-{name}")
                    aria-current=move || is_current(&name).to_string() on:click=open>{title}</button>
            </li>
        }
    };
    let render_list = move |scenarios: Vec<Scenario>| {
        view! { <ul class="lab-choices">{scenarios.into_iter().map(render_scenario).collect_view()}</ul> }
    };
    let restart_with_seed = move |event: leptos::ev::Event| {
        let Ok(seed) = event_target_value(&event).trim().parse::<u64>() else {
            session
                .error_message
                .set(Some("A seed is a whole number from 0 to 18446744073709551615.".into()));
            return;
        };
        session.try_apply_change(|simulator| {
            let mut spec = simulator.current().scenario();
            spec.seed = seed;
            simulator.restart(spec)
        });
    };
    view! {
        <div class="lab-scenario">
            <div>
                {render_list(FEATURED.iter().filter_map(|featured| catalog::find(featured.name)).collect())}
                <DetailsSection expanded_titles title="All".to_owned()>
                    {catalog::groups().map(|(heading, scenarios)| view! {
                        <h4 class="lab-facts-title">{heading}</h4>
                        {render_list(scenarios)}
                    }).collect_view()}
                </DetailsSection>
            </div>
            <p class="lab-elsewhere"><a href="learn/scenarios.html">"All scenarios, with pictures"</a><a href="tour/">"The tour"</a></p>
            <Show when=move || current.with(|(_, watch_hints, _)| !watch_hints.is_empty())>
                <h3>"What to watch in this one"</h3>
                <ul class="lab-watch">
                    {move || current.get().1.into_iter().map(|line| view! { <li>{render_prose(&line)}</li> }).collect_view()}
                </ul>
            </Show>
            <label>"Seed"
                <input type="text" inputmode="numeric" data-testid="seed" prop:value=move || current.with(|(.., seed)| seed.to_string())
                    on:change=restart_with_seed />
            </label>
        </div>
    }
}
