//! The dropdowns that select the simulation run to show and a second run to compare it with.

use leptos::prelude::*;
use ringside_simulator::playback::compare::run_labels;

use crate::simulator::session::SimulatorSession;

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
    let runs = session.edit_memo(|state| RunChoices {
        labels: run_labels(state.simulator.branches()),
        current_index: state.simulator.current_index(),
        compared_index: state.simulator.compared_index(),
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
    let label_of =
        move |pick: fn(&RunChoices) -> Option<usize>| runs.with(|runs| runs.labels.get(pick(runs)?).cloned());
    let compared_label = move || label_of(|runs| runs.compared_index);
    let discard_label = move || compared_label().map(|label| format!("Discard the other run, “{label}”"));
    let discard_compared = move |_| {
        if let Some(label) = untrack(compared_label) {
            session.announce(format!("Discarded the run “{label}”. Undo brings it back."));
        }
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
            <div class="lab-runs">
                <select data-testid="run" aria-label="Run" title=move || label_of(|runs| Some(runs.current_index))
                    on:change=on_run_change prop:value=move || runs.with(|runs| option_value(Some(runs.current_index)))>
                    {move || render_options(None, Some(runs.with(|runs| runs.current_index)))}
                </select>
                <Show when=move || runs.with(|runs| runs.compared_index.is_some())><span aria-hidden="true">"vs"</span></Show>
                <select data-testid="compare" aria-label="Compare with" title=compared_label
                    on:change=on_compared_change prop:value=move || runs.with(|runs| option_value(runs.compared_index))>
                    <option value="">{move || if compared_label().is_some() { "Stop comparing" } else { "Compare with…" }}</option>
                    {move || render_options(Some(runs.with(|runs| runs.current_index)), runs.with(|runs| runs.compared_index))}
                </select>
                <Show when=move || runs.with(|runs| runs.compared_index.is_some())>
                    <button type="button" class="quiet" data-testid="discard" on:click=discard_compared
                        title=discard_label aria-label=discard_label>"Discard the other"</button>
                </Show>
            </div>
        </Show>
    }
}
