//! The three status badges on the diagram (pushes, queries, readiness) for the selected observer. Each opens
//! a panel with its explanation.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::dskit::ring::Ring;
use crate::loki::service::Availability;
use crate::loki::{Labels, with_service_name};
use crate::sim::Simulation;
use crate::simulator::actions::menu::MenuTarget;
use crate::simulator::health::reachability::missing_entry_points;
use crate::simulator::view::islands::find_islands;
use crate::simulator::view::ring_view::responding_instances;
use crate::simulator::{PushOutcomeCache, RequestVerdict, Verdicts, compute_verdicts, observe_ring};
use crate::web::simulator::session::pane::{Pane, cluster_pane};
use crate::web::simulator::session::{SimulatorSession, SimulatorState};
use crate::web::simulator::shortcuts::UiAction;
use crate::web::simulator::widgets::panel::is_focus_leaving;
use crate::web::text::render_prose;

/// The verdict on pushes, queries or readiness, with the index and name of the first pod that causes a
/// problem.
#[derive(Debug, Clone, PartialEq)]
struct BadgeVerdict {
    request_verdict: RequestVerdict,
    culprit: Option<(u32, Arc<str>)>,
}

/// The action that a verdict's explanation offers.
#[derive(Debug, Clone, PartialEq)]
enum SuggestedAction {
    /// Runs the simulation until requests succeed again.
    RunUntilRecovered,
    /// Selects a pod, given by its index and name.
    ShowPod(u32, Arc<str>),
}

impl BadgeVerdict {
    fn new(request_verdict: RequestVerdict, ring: Option<&Ring>, simulation: &Simulation) -> Self {
        let mut pods =
            request_verdict.culprits.iter().filter_map(|instance| simulation.pod(ring?.id(*instance)));
        let culprit = pods.next().map(|pod| (pod.index, Arc::clone(&pod.name)));
        Self { request_verdict, culprit }
    }

    /// `badge_index` is 0 for pushes, 1 for queries and 2 for readiness.
    fn suggested_action(&self, badge_index: usize) -> Option<SuggestedAction> {
        match (self.request_verdict.service, &self.culprit) {
            (Availability::Works, _) => None,
            (Availability::Fails, _) if badge_index < 2 => Some(SuggestedAction::RunUntilRecovered),
            (_, culprit) => culprit.clone().map(|(pod, name)| SuggestedAction::ShowPod(pod, name)),
        }
    }
}

#[component]
pub(crate) fn VerdictBar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let verdicts_result = Memo::new(move |_| {
        let (tenant, labels) = (session.traced_tenant.get(), session.traced_labels.get());
        session
            .with_tracked(|state| {
                let labels = Labels::parse(&labels).map_err(|error| error.to_string())?;
                Ok::<_, String>(worst_verdicts(state, session.observer.get_untracked(), &tenant, &labels))
            })
            .and_then(Result::transpose)
    });
    let error_message = move || {
        verdicts_result.with(|result| result.as_ref().and_then(|result| result.as_ref().err().cloned()))
    };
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
        let verdict = Memo::new(move |_| {
            verdicts_result.with(|result| match result {
                Some(Ok(verdicts)) => Some(verdicts[index].clone()),
                _ => None,
            })
        });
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
            <p class="error" role="alert">{error_message}</p>
        </section>
    }
}

/// The verdicts on pushes, queries and readiness. For a split cluster, returns the verdicts of the partition
/// with the lowest availability.
fn worst_verdicts(
    state: &mut SimulatorState,
    observer: Option<u32>,
    tenant: &str,
    labels: &Labels,
) -> Option<[BadgeVerdict; 3]> {
    let SimulatorState { simulator, ring, observer_clock, partition_rings, panes, .. } = state;
    let simulation = simulator.simulation();
    let labels = with_service_name(labels);
    let island_observers = match observer {
        Some(_) => vec![observer],
        None => find_islands(simulation).into_iter().map(|island| island.observer).collect(),
    };
    let has_recent_failures = simulator.current().record().recent_failures(simulator.now());
    let cut_off_process = cluster_pane(panes, false)
        .and_then(|pane| pane.diagram().request_statuses().find_map(|island| island.cut_off.first()));
    let cut_off_failure =
        cut_off_process.map(|process| (process.failing_requests(), process.describe(simulation)));
    let lacks_entry_point = missing_entry_points(simulation);
    partition_rings.resize_with(island_observers.len(), Default::default);
    let island_verdicts =
        |(island_observer, (island_ring, cache)): (Option<u32>, &mut (Option<Ring>, PushOutcomeCache))| {
            let (ring, wall_time) = if island_observer == observer {
                (ring.as_ref(), *observer_clock)
            } else {
                let wall_time = observe_ring(simulation, island_observer, island_ring);
                (island_ring.as_ref(), wall_time)
            };
            let responding =
                ring.map(|ring| responding_instances(simulation, island_observer, ring)).unwrap_or_default();
            let responds = |instance: u32| responding[instance as usize];
            let Verdicts { mut write, mut read, ready, .. } =
                compute_verdicts(ring, wall_time, tenant, &labels, responds, cache);
            for (index, (verdict, request_kind)) in
                [(&mut write, "pushes"), (&mut read, "queries")].into_iter().enumerate()
            {
                match &cut_off_failure {
                    _ if lacks_entry_point[index] => verdict.mark_no_entry_point(request_kind),
                    Some((failing_kinds, reason)) if failing_kinds[index] => {
                        verdict.mark_cut_off(request_kind, reason)
                    }
                    _ if has_recent_failures[index] => verdict.mark_recent_failures(request_kind),
                    _ => {}
                }
            }
            [write, read, ready].map(|verdict| BadgeVerdict::new(verdict, ring, simulation))
        };
    let verdicts_per_island = island_observers.into_iter().zip(partition_rings).map(island_verdicts);
    verdicts_per_island
        .min_by_key(|[write, read, _]| (write.request_verdict.service, read.request_verdict.service))
}

/// A status badge; a click opens its explanation. `index` is 0 for pushes, 1 for queries and 2 for readiness.
#[component]
fn StatusBadge(badge_index: usize, verdict: Memo<Option<BadgeVerdict>>) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let container_ref = NodeRef::<Div>::new();
    let label = Memo::new(move |_| {
        verdict.with(|verdict| verdict.as_ref().map(|verdict| verdict.request_verdict.word.clone()))
    });
    let class = move || {
        let severity_class = verdict.with(|verdict| {
            verdict.as_ref().map_or("", |verdict| badge_class(badge_index, verdict.request_verdict.service))
        });
        format!("lab-verdict {severity_class}")
    };
    // The readiness badge only appears if a starting pod wouldn't become ready.
    let is_visible = move || {
        verdict.with(|verdict| {
            verdict.as_ref().is_some_and(|verdict| {
                badge_index < 2 || verdict.request_verdict.service != Availability::Works
            })
        })
    };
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
                <button type="button" class=class data-testid=format!("verdict-{badge_index}")
                    aria-expanded=move || is_open.get().to_string() on:click=toggle>{move || label.get()}</button>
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
    verdict: Memo<Option<BadgeVerdict>>,
    is_open: RwSignal<bool>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let summary =
        Memo::new(move |_| verdict.with(|verdict| Some(verdict.as_ref()?.request_verdict.sentence.clone())));
    let calculation_steps = Memo::new(move |_| {
        verdict.with(|verdict| {
            verdict.as_ref().map_or_else(Vec::new, |verdict| verdict.request_verdict.arithmetic.clone())
        })
    });
    let action = Memo::new(move |_| verdict.with(|verdict| verdict.as_ref()?.suggested_action(badge_index)));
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
            <p>{move || summary.get().map(|text| render_prose(&text))}</p>
            {action_button}
            <details>
                <summary>"How it is counted"</summary>
                <ul>
                    {move || calculation_steps.get().into_iter().map(|line| view! {
                        <li>{render_prose(&line)}</li>
                    }).collect_view()}
                </ul>
                {(badge_index == 0).then(|| view! { <StreamField /> })}
            </details>
        </div>
    }
}

/// An input for the labels of the traced log stream. The push verdict counts that stream's replicas, and the
/// diagram shows them.
#[component]
fn StreamField() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <label>"Another stream "
            <input type="text" class="mono" data-testid="stream" prop:value=move || session.traced_labels.get()
                on:change=move |event| { session.traced_labels.set(event_target_value(&event)); session.mark_changed(); } />
        </label>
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
