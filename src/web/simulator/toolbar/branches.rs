//! The dropdowns that select the simulation run to show and a second run to compare it with.

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::Branch;
use crate::web::simulator::session::SimulatorSession;

/// The state that the run selectors show.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct RunChoices {
    labels: Vec<String>,
    current_index: usize,
    compared_index: Option<usize>,
}

/// The run selectors. Hidden while there is only one run.
#[component]
pub(crate) fn BranchSelector() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let runs = Memo::new(move |_| {
        session.edit_count.track();
        let runs = session.with_tracked(|state| RunChoices {
            labels: state.simulator.branches().iter().map(branch_label).collect(),
            current_index: state.simulator.current_index(),
            compared_index: state.simulator.compared_index(),
        });
        runs.unwrap_or_default()
    });
    let selected_index = |event: leptos::ev::Event| event_target_value(&event).parse::<usize>().ok();
    let on_run_change = move |event: leptos::ev::Event| {
        if let Some(index) = selected_index(event) {
            session.apply_change(|simulator| simulator.select(index));
        }
    };
    let on_compared_change = move |event: leptos::ev::Event| {
        let index = selected_index(event);
        session.apply_change(|simulator| simulator.compare(index));
    };
    let discard_compared = move |_| {
        session.apply_change(|simulator| {
            if let Some(index) = simulator.compared_index() {
                simulator.delete_branch(index);
            }
        });
    };
    let render_options = move |excluded: Option<usize>, selected_run: Option<usize>| {
        let labels = runs.with(|runs| runs.labels.clone());
        let render_option = |(index, label): (usize, String)| {
            view! { <option value=index.to_string() selected=selected_run == Some(index)>{label}</option> }
        };
        labels
            .into_iter()
            .enumerate()
            .filter(move |(index, _)| excluded != Some(*index))
            .map(render_option)
            .collect_view()
    };
    let option_value = |index: Option<usize>| index.map_or(String::new(), |index| index.to_string());
    view! {
        <Show when=move || runs.with(|runs| runs.labels.len() > 1)>
            <div class="lab-branches">
                <label>"run "
                    <select data-testid="run" on:change=on_run_change prop:value=move || runs.with(|runs| option_value(Some(runs.current_index)))>
                        {move || render_options(None, Some(runs.with(|runs| runs.current_index)))}
                    </select>
                </label>
                <label>"compare with "
                    <select data-testid="compare" on:change=on_compared_change prop:value=move || runs.with(|runs| option_value(runs.compared_index))>
                        <option value="">"nothing"</option>
                        {move || render_options(Some(runs.with(|runs| runs.current_index)), runs.with(|runs| runs.compared_index))}
                    </select>
                </label>
                <Show when=move || runs.with(|runs| runs.compared_index.is_some())>
                    <button type="button" class="quiet" data-testid="discard" on:click=discard_compared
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
