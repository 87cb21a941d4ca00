//! The three status badges on the diagram (pushes, queries, readiness) for the selected observer. One that
//! warns or fails opens a panel with its explanation.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::loki::service::Availability;
use crate::simulator::actions::menu::MenuTarget;
use crate::simulator::narration::chips::{Chip, readiness_chip, request_chips};
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::session::pane::{Pane, cluster_pane};
use crate::web::simulator::shortcuts::UiAction;
use crate::web::simulator::widgets::panel::is_focus_leaving;
use crate::web::text::render_prose;

/// The action that a verdict's explanation offers.
#[derive(Debug, Clone, PartialEq)]
enum SuggestedAction {
    /// Runs the simulation until requests succeed again.
    RunUntilRecovered,
    /// Selects a pod, given by its index and name.
    ShowPod(u32, Arc<str>),
}

/// `badge_index` is 0 for pushes, 1 for queries and 2 for readiness.
fn suggested_action(chip: &Chip, badge_index: usize) -> Option<SuggestedAction> {
    match (chip.verdict.service, &chip.culprit) {
        (Availability::Works, _) => None,
        (Availability::Fails, _) if badge_index < 2 => Some(SuggestedAction::RunUntilRecovered),
        (_, culprit) => culprit.clone().map(|(pod, name)| SuggestedAction::ShowPod(pod, name)),
    }
}

#[component]
pub(crate) fn VerdictBar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // The diagram knows the observer and the traced stream, so the chips are always about what it shows.
    let chips = Memo::new(move |_| {
        session.traced_tenant.track();
        session.traced_labels.track();
        let chips = session.with_tracked(|state| {
            let (run, diagram) = (state.simulator.current(), cluster_pane(&state.panes, false)?.diagram());
            // The diagram is empty until it is first drawn.
            diagram.view().ingesters.first()?;
            let [pushes, queries] = request_chips(run, diagram);
            Some([Some(pushes), Some(queries), readiness_chip(run, diagram)])
        });
        chips.flatten().unwrap_or_default()
    });
    // A cluster that is still starting isn't shown as failing.
    let startup_label = Memo::new(move |_| {
        let label = session.with_tracked(|state| {
            let (now, record) = (state.now(), state.simulator.current().record());
            if record.history.lanes.iter().all(|lane| lane.is_starting(now)) {
                Some("not started yet")
            } else {
                (state.panes.iter().any(Pane::is_split) && record.is_starting(now)).then_some("starting")
            }
        });
        label.flatten()
    });
    let render_badge = move |index: usize| {
        let verdict = Memo::new(move |_| chips.with(|chips| chips[index].clone()));
        view! { <StatusBadge badge_index=index verdict /> }
    };
    view! {
        <section class="lab-verdicts" aria-label="Verdicts">
            <div class="lab-chips">
                <Show when=move || startup_label.get().is_none()
                    fallback=move || view! { <span class="lab-verdict" data-testid="starting">{move || startup_label.get()}</span> }>
                    {render_badge(0)} {render_badge(1)} {render_badge(2)}
                </Show>
            </div>
        </section>
    }
}

/// A status badge; unless all is well, a click opens its explanation. `badge_index` is 0 for pushes, 1 for
/// queries and 2 for readiness.
#[component]
fn StatusBadge(badge_index: usize, verdict: Memo<Option<Chip>>) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let container_ref = NodeRef::<Div>::new();
    let label =
        Memo::new(move |_| verdict.with(|verdict| verdict.as_ref().map(|chip| chip.verdict.word.clone())));
    let class = move || {
        let severity_class = verdict.with(|verdict| {
            verdict.as_ref().map_or("", |chip| badge_class(badge_index, chip.verdict.service))
        });
        format!("lab-verdict {severity_class}")
    };
    let is_visible = move || verdict.with(Option::is_some);
    let is_button = move || {
        is_open.get()
            || verdict
                .with(|chip| chip.as_ref().is_some_and(|chip| chip.verdict.service != Availability::Works))
    };
    let test_id = move || format!("verdict-{badge_index}");
    let toggle = move |event: leptos::ev::MouseEvent| {
        is_open.update(|is_open| *is_open = !*is_open);
        // Focus the button explicitly: not every browser does so on a click, and the panel relies on
        // `focusout` to close.
        let button = event.current_target().and_then(|button| button.dyn_into::<web_sys::HtmlElement>().ok());
        if let Some(button) = button {
            let _ = button.focus();
        }
    };
    let close_on_escape = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && is_open.get_untracked() {
            event.prevent_default();
            event.stop_propagation();
            is_open.set(false);
        }
    };
    view! {
        <Show when=is_visible>
            <div class="lab-chip" node_ref=container_ref on:keydown=close_on_escape
                on:focusout=move |event| if is_focus_leaving(container_ref, &event) { is_open.set(false) }>
                <Show when=is_button
                    fallback=move || view! { <span class="lab-verdict" data-testid=test_id>{move || label.get()}</span> }>
                    <button type="button" class=class data-testid=test_id
                        aria-expanded=move || is_open.get().to_string() on:click=toggle>{move || label.get()}</button>
                </Show>
                <Show when=move || is_open.get()>
                    <VerdictExplanation badge_index verdict is_open />
                </Show>
            </div>
        </Show>
    }
}

/// The verdict in one sentence, a suggested action, and the calculation behind it.
#[component]
fn VerdictExplanation(
    badge_index: usize,
    verdict: Memo<Option<Chip>>,
    is_open: RwSignal<bool>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let summary =
        Memo::new(move |_| verdict.with(|verdict| Some(verdict.as_ref()?.verdict.sentence.clone())));
    let calculation_steps = Memo::new(move |_| {
        verdict.with(|verdict| verdict.as_ref().map_or_else(Vec::new, |chip| chip.verdict.arithmetic.clone()))
    });
    let action = Memo::new(move |_| verdict.with(|verdict| suggested_action(verdict.as_ref()?, badge_index)));
    let action_button = move || {
        action.get().map(|action| match action {
            SuggestedAction::RunUntilRecovered => view! {
                <button type="button" data-testid="when-over"
                    on:click=move |_| { is_open.set(false); session.run_action(UiAction::UntilRecovered) }>"Run until it works again"</button>
            }
            .into_any(),
            SuggestedAction::ShowPod(pod, name) => view! {
                <button type="button" data-testid="show-culprit"
                    on:click=move |_| { is_open.set(false); session.select(MenuTarget::Node(pod)) }>{format!("Show {name}")}</button>
            }
            .into_any(),
        })
    };
    view! {
        <div class="lab-explained" role="group" aria-label="Why" tabindex="-1" data-testid="explained">
            <button type="button" class="quiet icon lab-shut" aria-label="Close" on:click=move |_| is_open.set(false)>"×"</button>
            <p>{move || summary.get().map(|text| render_prose(&text))}</p>
            {action_button}
            <details>
                <summary>"How it is counted"</summary>
                <ul>
                    {move || calculation_steps.get().into_iter().map(|line| view! {
                        <li>{render_prose(&line)}</li>
                    }).collect_view()}
                </ul>
            </details>
        </div>
    }
}

/// The CSS class of a badge. Failing readiness (index 2) is only a warning, because it doesn't affect
/// requests yet.
pub(crate) const fn badge_class(badge_index: usize, availability: Availability) -> &'static str {
    match availability {
        Availability::Works => "",
        Availability::Fails if badge_index < 2 => "bad",
        Availability::NoSpare | Availability::Fails => "warn",
    }
}
