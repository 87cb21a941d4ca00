//! The dropdowns that select the simulation run to show and a second run to compare it with.

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::Branch;
use crate::web::simulator::session::SimulatorSession;

/// The state that the run selectors show.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct RunChoices {
    names: Vec<String>,
    current: usize,
    compared: Option<usize>,
}

/// The run selectors. Hidden while there is only one run.
#[component]
pub(crate) fn BranchSelector() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let runs = Memo::new(move |_| {
        session.edit_count.track();
        let runs = session.read(|state| RunChoices {
            names: state.simulator.branches().iter().map(branch_label).collect(),
            current: state.simulator.current_index(),
            compared: state.simulator.compared_index(),
        });
        runs.unwrap_or_default()
    });
    let selected_index = |event: leptos::ev::Event| event_target_value(&event).parse::<usize>().ok();
    let select = move |event: leptos::ev::Event| {
        if let Some(chosen) = selected_index(event) {
            session.change(|simulator| simulator.select(chosen));
        }
    };
    let compare = move |event: leptos::ev::Event| {
        let chosen = selected_index(event);
        session.change(|simulator| simulator.compare(chosen));
    };
    let discard = move |_| {
        session.change(|simulator| {
            if let Some(index) = simulator.compared_index() {
                simulator.discard(index);
            }
        });
    };
    let options = move |excluded: Option<usize>, selected_run: Option<usize>| {
        let names = runs.with(|runs| runs.names.clone());
        let option = |(index, name): (usize, String)| {
            view! { <option value=index.to_string() selected=selected_run == Some(index)>{name}</option> }
        };
        names
            .into_iter()
            .enumerate()
            .filter(move |(index, _)| excluded != Some(*index))
            .map(option)
            .collect_view()
    };
    let option_value = |index: Option<usize>| index.map_or(String::new(), |index| index.to_string());
    view! {
        <Show when=move || runs.with(|runs| runs.names.len() > 1)>
            <div class="lab-branches">
                <label>"run "
                    <select data-testid="run" on:change=select prop:value=move || runs.with(|runs| option_value(Some(runs.current)))>
                        {move || options(None, Some(runs.with(|runs| runs.current)))}
                    </select>
                </label>
                <label>"compare with "
                    <select data-testid="compare" on:change=compare prop:value=move || runs.with(|runs| option_value(runs.compared))>
                        <option value="">"nothing"</option>
                        {move || options(Some(runs.with(|runs| runs.current)), runs.with(|runs| runs.compared))}
                    </select>
                </label>
                <Show when=move || runs.with(|runs| runs.compared.is_some())>
                    <button type="button" class="quiet" data-testid="discard" on:click=discard
                        title="Deletes the other run">"Discard it"</button>
                </Show>
            </div>
        </Show>
    }
}

/// The name of a run, with its parent run and the time at which it was branched.
fn branch_label(branch: &Branch) -> String {
    match &branch.left {
        Some((parent, at)) if *at > Instant::START => {
            format!("{}, branched from {parent} at {}", branch.name, at.format_stopwatch(3))
        }
        _ => branch.name.to_string(),
    }
}
