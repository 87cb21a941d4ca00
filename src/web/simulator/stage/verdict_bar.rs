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
use crate::web::text::prose_nowrap;

/// The verdict for one kind of request, with the index and name of the first pod that is to blame.
#[derive(Debug, Clone, PartialEq)]
struct BadgeVerdict {
    request: RequestVerdict,
    culprit: Option<(u32, Arc<str>)>,
}

/// The action that a verdict's explanation offers.
#[derive(Debug, Clone, PartialEq)]
enum SuggestedAction {
    /// Runs the simulation until requests succeed again.
    RunUntilServed,
    /// Selects a pod, given by its index and name.
    ShowPod(u32, Arc<str>),
}

impl BadgeVerdict {
    fn new(request: RequestVerdict, ring: Option<&Ring>, simulation: &Simulation) -> Self {
        let mut pods = request.culprits.iter().filter_map(|instance| simulation.pod(ring?.id(*instance)));
        let culprit = pods.next().map(|pod| (pod.index, Arc::clone(&pod.name)));
        Self { request, culprit }
    }

    fn suggested_action(&self, badge_index: usize) -> Option<SuggestedAction> {
        match (self.request.service, &self.culprit) {
            (Availability::Works, _) => None,
            (Availability::Fails, _) if badge_index < 2 => Some(SuggestedAction::RunUntilServed),
            (_, culprit) => culprit.clone().map(|(pod, name)| SuggestedAction::ShowPod(pod, name)),
        }
    }
}

#[component]
pub(crate) fn VerdictBar() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let badges = Memo::new(move |_| {
        let (tenant, labels) = (session.tenant.get(), session.labels.get());
        session
            .read(|state| {
                let labels = Labels::parse(&labels).map_err(|error| error.to_string())?;
                Ok::<_, String>(worst_verdicts(state, session.observer.get_untracked(), &tenant, &labels))
            })
            .and_then(Result::transpose)
    });
    let error_message =
        move || badges.with(|result| result.as_ref().and_then(|result| result.as_ref().err().cloned()));
    // A cluster that is still starting isn't shown as failing.
    let startup_label = Memo::new(move |_| {
        let label = session.read(|state| {
            let (now, record) = (state.now(), state.simulator.current().record());
            if record.history.lanes.iter().all(|lane| lane.is_starting(now)) {
                Some("not started yet")
            } else {
                (state.panes.iter().any(Pane::is_split) && record.is_starting(now)).then_some("starting")
            }
        });
        label.flatten()
    });
    let badge = move |index: usize| {
        let verdict = Memo::new(move |_| {
            badges.with(|result| match result {
                Some(Ok(verdicts)) => Some(verdicts[index].clone()),
                _ => None,
            })
        });
        view! { <StatusBadge index verdict /> }
    };
    view! {
        <section class="lab-verdicts" aria-label="Verdicts">
            <div class="lab-chips">
                <Show when=move || startup_label.get().is_none()
                    fallback=move || view! { <span class="lab-verdict" data-testid="starting">{move || startup_label.get()}</span> }>
                    {badge(0)} {badge(1)} {badge(2)}
                </Show>
            </div>
            <p class="error" role="alert">{error_message}</p>
        </section>
    }
}

/// The verdicts on pushes, queries and readiness. In a split cluster, those of the side where requests fare
/// worst.
fn worst_verdicts(
    state: &mut SimulatorState,
    observer: Option<u32>,
    tenant: &str,
    labels: &Labels,
) -> Option<[BadgeVerdict; 3]> {
    let SimulatorState { simulator, ring, observer_clock: wall, partition_rings: part_rings, panes, .. } =
        state;
    let simulation = simulator.simulation();
    let labels = with_service_name(labels);
    let island_observers = match observer {
        Some(_) => vec![observer],
        None => find_islands(simulation).into_iter().map(|island| island.observer).collect(),
    };
    let refused = simulator.current().record().recent_failures(simulator.now());
    let cut_off = cluster_pane(panes, false)
        .and_then(|pane| pane.diagram().request_statuses().find_map(|island| island.cut_off.first()));
    let cut_off = cut_off.map(|process| (process.fails(), process.describe(simulation)));
    let no_entry_point = missing_entry_points(simulation);
    part_rings.resize_with(island_observers.len(), Default::default);
    let island_verdicts =
        |(island_observer, (island_ring, cache)): (Option<u32>, &mut (Option<Ring>, PushOutcomeCache))| {
            let (ring, wall_time) = if island_observer == observer {
                (ring.as_ref(), *wall)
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
                match &cut_off {
                    _ if no_entry_point[index] => verdict.mark_no_entry_point(request_kind),
                    Some((fails, reason)) if fails[index] => verdict.mark_cut_off(request_kind, reason),
                    _ if refused[index] => verdict.mark_recent_failures(request_kind),
                    _ => {}
                }
            }
            [write, read, ready].map(|verdict| BadgeVerdict::new(verdict, ring, simulation))
        };
    let per_island = island_observers.into_iter().zip(part_rings).map(island_verdicts);
    per_island.min_by_key(|[write, read, _]| (write.request.service, read.request.service))
}

/// A status badge; a click opens its explanation. `index` is 0 for pushes, 1 for queries and 2 for readiness.
#[component]
fn StatusBadge(index: usize, verdict: Memo<Option<BadgeVerdict>>) -> impl IntoView {
    let open = RwSignal::new(false);
    let container = NodeRef::<Div>::new();
    let label = Memo::new(move |_| {
        verdict.with(|verdict| verdict.as_ref().map(|verdict| verdict.request.word.clone()))
    });
    let class = move || {
        let severity_class = verdict.with(|verdict| {
            verdict.as_ref().map_or("", |verdict| badge_class(index, verdict.request.service))
        });
        format!("lab-verdict {severity_class}")
    };
    // The readiness badge only appears if a starting pod wouldn't become ready.
    let is_visible = move || {
        verdict.with(|verdict| {
            verdict
                .as_ref()
                .is_some_and(|verdict| index < 2 || verdict.request.service != Availability::Works)
        })
    };
    let toggle = move |event: leptos::ev::MouseEvent| {
        open.update(|open| *open = !*open);
        // Not every browser focuses a button that is clicked, and the panel closes when the focus leaves.
        let button = event.current_target().and_then(|button| button.dyn_into::<web_sys::HtmlElement>().ok());
        if let Some(button) = button {
            let _ = button.focus();
        }
    };
    let close_on_escape = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && open.get_untracked() {
            event.prevent_default();
            event.stop_propagation();
            open.set(false);
        }
    };
    view! {
        <Show when=is_visible>
            <div class="lab-chip" node_ref=container on:keydown=close_on_escape
                on:focusout=move |event| if is_focus_leaving(container, &event) { open.set(false) }>
                <button type="button" class=class data-testid=format!("verdict-{index}")
                    aria-expanded=move || open.get().to_string() on:click=toggle>{move || label.get()}</button>
                <Show when=move || open.get()>
                    <VerdictExplanation index verdict open />
                </Show>
            </div>
        </Show>
    }
}

/// The verdict in one sentence, a suggested action, and the calculation behind it.
#[component]
fn VerdictExplanation(
    index: usize,
    verdict: Memo<Option<BadgeVerdict>>,
    open: RwSignal<bool>,
) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let sentence =
        Memo::new(move |_| verdict.with(|verdict| Some(verdict.as_ref()?.request.sentence.clone())));
    let calculation_steps = Memo::new(move |_| {
        verdict.with(|verdict| {
            verdict.as_ref().map_or_else(Vec::new, |verdict| verdict.request.arithmetic.clone())
        })
    });
    let action = Memo::new(move |_| verdict.with(|verdict| verdict.as_ref()?.suggested_action(index)));
    let button = move || {
        action.get().map(|action| match action {
            SuggestedAction::RunUntilServed => view! {
                <button type="button" data-testid="when-over"
                    on:click=move |_| { open.set(false); session.run_action(UiAction::UntilServed) }>"Run until it works again"</button>
            }
            .into_any(),
            SuggestedAction::ShowPod(pod, name) => view! {
                <button type="button" data-testid="show-culprit"
                    on:click=move |_| { open.set(false); session.select(MenuTarget::Node(pod)) }>{format!("Show {name}")}</button>
            }
            .into_any(),
        })
    };
    view! {
        <div class="lab-explained" role="group" aria-label="Why" tabindex="-1" data-testid="explained">
            <p>{move || sentence.get().map(|sentence| prose_nowrap(&sentence))}</p>
            {button}
            <details>
                <summary>"How it is counted"</summary>
                <ul>
                    {move || calculation_steps.get().into_iter().map(|line| view! {
                        <li>{prose_nowrap(&line)}</li>
                    }).collect_view()}
                </ul>
                {(index == 0).then(|| view! { <StreamField /> })}
            </details>
        </div>
    }
}

/// An input for the labels of the example stream, whose replicas the push verdict counts and the diagram
/// shows.
#[component]
fn StreamField() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <label>"Another stream "
            <input type="text" class="mono" data-testid="stream" prop:value=move || session.labels.get()
                on:change=move |event| { session.labels.set(event_target_value(&event)); session.mark_changed(); } />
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
