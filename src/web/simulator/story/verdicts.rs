//! What users meet: whether pushes and queries work, and whether a new pod would get ready. A row that warns or
//! fails unfolds its explanation.

use leptos::prelude::*;
use ringside_engine::internal::capitalize_ascii;

use crate::loki::service::{Availability, ServiceLevel};
use crate::simulator::actions::menu::MenuTarget;
use crate::simulator::health::status::ClientRequest;
use crate::simulator::narration::chips::{Chip, readiness_chip, request_chips};
use crate::web::simulator::session::pane::{Pane, cluster_pane};
use crate::web::simulator::session::{SimulatorSession, SimulatorState};
use crate::web::simulator::shortcuts::UiAction;
use crate::web::text::render_prose;

#[derive(Debug, Clone, PartialEq)]
struct Row {
    /// Whether the row says that requests work, beside the tag "no spare".
    has_no_spare: bool,
    chip: Chip,
}

/// The rows for pushes, queries and readiness. The diagram knows the observer and the traced stream, so they are
/// always about what it shows.
fn rows(state: &SimulatorState, is_compared: bool) -> Option<Vec<Row>> {
    let run = if is_compared { state.simulator.compared()? } else { state.simulator.current() };
    let diagram = &cluster_pane(&state.panes, is_compared)?.diagram;
    // The diagram is empty until it is first updated.
    diagram.view().ingesters.first()?;
    let status = run.record().with_observed_failures(diagram.service_status(), run.simulation());
    let mut rows = Vec::new();
    for (request, mut chip) in ClientRequest::ALL.into_iter().zip(request_chips(run, diagram)) {
        let health = status.of(request);
        let has_no_spare = health.level == ServiceLevel::NoSpare && health.cause.is_none();
        if has_no_spare {
            chip.verdict.word = format!("{} work", request.plural());
            chip.verdict.service = Availability::NoSpare;
        }
        rows.push(Row { has_no_spare, chip });
    }
    // Failing readiness is only a warning, because it doesn't affect requests yet.
    if let Some(mut chip) = readiness_chip(run, diagram) {
        chip.verdict.service = Availability::NoSpare;
        rows.push(Row { has_no_spare: false, chip });
    }
    Some(rows)
}

/// A cluster that is still starting isn't shown as failing.
fn is_starting(state: &SimulatorState) -> bool {
    let (now, record) = (state.now(), state.simulator.current().record());
    record.history.lanes.iter().all(|lane| lane.is_starting(now))
        || state.panes.iter().any(Pane::is_split) && record.is_starting(now)
}

#[component]
pub(crate) fn Verdicts(#[prop(optional)] is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let rows = session.tick_memo(move |state| rows(state, is_compared));
    let is_starting = session.tick_memo(|state| is_starting(state));
    let render_row = move |index: usize| {
        let row = Memo::new(move |_| rows.with(|rows| rows.as_ref()?.get(index).cloned()));
        let test_id = format!("{}verdict-{index}", if is_compared { "other-" } else { "" });
        view! { <VerdictRow row test_id is_compared /> }
    };
    view! {
        <div class="lab-verdicts">
            <Show when=move || !is_starting.get()
                fallback=|| view! { <p class="lab-verdict starting" data-testid="starting">"The cluster is starting"</p> }>
                {[0, 1, 2].map(render_row)}
            </Show>
        </div>
    }
}

#[component]
fn VerdictRow(row: Memo<Option<Row>>, test_id: String, is_compared: bool) -> impl IntoView {
    let test_id = StoredValue::new(test_id);
    let availability = Memo::new(move |_| row.with(|row| Some(row.as_ref()?.chip.verdict.service)));
    let has_no_spare = move || row.with(|row| row.as_ref().is_some_and(|row| row.has_no_spare));
    let class = move || match availability.get() {
        Some(Availability::Fails) => "lab-verdict fails",
        Some(Availability::NoSpare) if !has_no_spare() => "lab-verdict warns",
        _ => "lab-verdict",
    };
    let content = move || {
        view! {
            {move || row.with(|row| row.as_ref().map(|row| capitalize_ascii(&row.chip.verdict.word)))}
            {move || has_no_spare().then(|| view! { " "<span class="lab-tag">"no spare"</span> })}
        }
    };
    let can_unfold = Memo::new(move |_| Some(availability.get()? != Availability::Works && !is_compared));
    move || {
        Some(if can_unfold.get()? {
            view! {
                <details>
                    <summary class=class data-testid=test_id.get_value()>{content()}</summary>
                    <Explanation row />
                </details>
            }
            .into_any()
        } else {
            view! { <p class=class data-testid=test_id.get_value()>{content()}</p> }.into_any()
        })
    }
}

/// The verdict in one sentence, the calculation behind it, and a way to see more.
#[component]
fn Explanation(row: Memo<Option<Row>>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let lines = Memo::new(move |_| {
        let verdict = row.get()?.chip.verdict;
        Some([verdict.sentence].into_iter().chain(verdict.arithmetic).collect::<Vec<_>>())
    });
    let fails = Memo::new(move |_| {
        row.with(|row| row.as_ref().is_some_and(|row| row.chip.verdict.service == Availability::Fails))
    });
    let culprit = Memo::new(move |_| row.with(|row| row.as_ref()?.chip.culprit.clone()));
    view! {
        <div class="lab-explained" data-testid="explained">
            {move || lines.get().into_iter().flatten().map(|line| view! { <p>{render_prose(&line)}</p> }).collect_view()}
            <Show when=move || fails.get() fallback=move || culprit.get().map(|(pod, name)| view! {
                <button type="button" class="chip" data-testid="show-culprit"
                    on:click=move |_| session.select(MenuTarget::Node(pod))>{format!("Show {name}")}</button>
            })>
                <button type="button" class="chip" data-testid="when-over"
                    on:click=move |_| session.run_action(UiAction::UntilRecovered)>"Run until it works again"</button>
            </Show>
        </div>
    }
}
