//! Selects the run to show, and another one for comparison.

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::Branch;
use crate::web::simulator::session::LabSession;

/// What the selection shows.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Runs {
    names: Vec<String>,
    current: usize,
    compared: Option<usize>,
}

/// The selection of runs. Hidden while there is only one.
#[component]
pub(crate) fn Branches() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let runs = Memo::new(move |_| {
        session.edits.track();
        let runs = session.read(|state| Runs {
            names: state.lab.branches().iter().map(described).collect(),
            current: state.lab.current_index(),
            compared: state.lab.compared_index(),
        });
        runs.unwrap_or_default()
    });
    let place = |event: leptos::ev::Event| event_target_value(&event).parse::<usize>().ok();
    let select = move |event: leptos::ev::Event| {
        if let Some(chosen) = place(event) {
            session.change(|lab| lab.select(chosen));
        }
    };
    let compare = move |event: leptos::ev::Event| {
        let chosen = place(event);
        session.change(|lab| lab.compare(chosen));
    };
    let discard = move |_| {
        session.change(|lab| {
            if let Some(place) = lab.compared_index() {
                lab.discard(place);
            }
        });
    };
    let options = move |leave_out: Option<usize>, chosen: Option<usize>| {
        let names = runs.with(|runs| runs.names.clone());
        let option = |(place, name): (usize, String)| {
            view! { <option value=place.to_string() selected=chosen == Some(place)>{name}</option> }
        };
        names
            .into_iter()
            .enumerate()
            .filter(move |(place, _)| leave_out != Some(*place))
            .map(option)
            .collect_view()
    };
    let value = |place: Option<usize>| place.map_or(String::new(), |place| place.to_string());
    view! {
        <Show when=move || runs.with(|runs| runs.names.len() > 1)>
            <div class="lab-branches">
                <label>"run "
                    <select data-testid="run" on:change=select prop:value=move || runs.with(|runs| value(Some(runs.current)))>
                        {move || options(None, Some(runs.with(|runs| runs.current)))}
                    </select>
                </label>
                <label>"compare with "
                    <select data-testid="compare" on:change=compare prop:value=move || runs.with(|runs| value(runs.compared))>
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

/// The name of a run, and where it was branched from.
fn described(branch: &Branch) -> String {
    match &branch.left {
        Some((other, at)) if *at > Instant::START => {
            format!("{}, branched from {other} at {}", branch.name, at.on_watch(3))
        }
        _ => branch.name.to_string(),
    }
}
