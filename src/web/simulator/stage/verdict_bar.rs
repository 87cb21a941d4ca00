//! The three verdicts on the picture, for the selected observer. Each explains itself in a panel below it.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use crate::dskit::ring::Ring;
use crate::loki::service::Service;
use crate::loki::{Labels, with_service_name};
use crate::sim::Simulation;
use crate::simulator::actions::menu::Target;
use crate::simulator::health::reachability::unattended;
use crate::simulator::view::islands::parts;
use crate::simulator::view::ring_view::answering;
use crate::simulator::{AllPushes, Answer, Verdicts, look_at_ring, verdicts};
use crate::web::simulator::session::pane::{Pane, cluster};
use crate::web::simulator::session::{LabSession, LabState};
use crate::web::simulator::shortcuts::Action;
use crate::web::simulator::widgets::panel::is_left;
use crate::web::text::unbroken;

/// A verdict, and the first pod that causes trouble.
#[derive(Debug, Clone, PartialEq)]
struct Verdict {
    answer: Answer,
    culprit: Option<(u32, Arc<str>)>,
}

/// What helps, as far as a button can.
#[derive(Debug, Clone, PartialEq)]
enum Help {
    RunUntilServed,
    /// Shows a pod, by its number and name.
    Show(u32, Arc<str>),
}

impl Verdict {
    fn new(answer: Answer, ring: Option<&Ring>, simulation: &Simulation) -> Self {
        let mut pods = answer.culprits.iter().filter_map(|instance| simulation.pod(ring?.id(*instance)));
        let culprit = pods.next().map(|pod| (pod.index, Arc::clone(&pod.name)));
        Self { answer, culprit }
    }

    fn help(&self, place: usize) -> Option<Help> {
        match (self.answer.service, &self.culprit) {
            (Service::Works, _) => None,
            (Service::Fails, _) if place < 2 => Some(Help::RunUntilServed),
            (_, culprit) => culprit.clone().map(|(pod, name)| Help::Show(pod, name)),
        }
    }
}

#[component]
pub(crate) fn VerdictBar() -> impl IntoView {
    let session = expect_context::<LabSession>();
    let answers = Memo::new(move |_| {
        let (tenant, labels) = (session.tenant.get(), session.labels.get());
        session
            .read(|state| {
                let labels = Labels::parse(&labels).map_err(|error| error.to_string())?;
                let LabState { lab, ring, wall, part_rings, panes, .. } = state;
                let simulation = lab.simulation();
                let observer = session.observer.get_untracked();
                let labels = with_service_name(&labels);
                let sides = match observer {
                    Some(_) => vec![observer],
                    None => parts(simulation).into_iter().map(|part| part.observer).collect(),
                };
                let refused = lab.current().record().refusals(lab.now());
                let cut_off = cluster(panes, false)
                    .and_then(|pane| pane.picture().services().find_map(|side| side.cut_off.first()));
                let cut_off = cut_off.map(|one| (one.fails(), one.words(simulation)));
                let unattended = unattended(simulation);
                part_rings.resize_with(sides.len(), Default::default);
                let seen_by = |(side, (own, all)): (Option<u32>, &mut (Option<Ring>, AllPushes))| {
                    let (ring, wall) = if side == observer {
                        (ring.as_ref(), *wall)
                    } else {
                        let wall = look_at_ring(simulation, side, own);
                        (own.as_ref(), wall)
                    };
                    let answering = ring.map(|ring| answering(simulation, side, ring)).unwrap_or_default();
                    let answers = |instance: u32| answering[instance as usize];
                    let Verdicts { mut write, mut read, ready, .. } =
                        verdicts(ring, wall, &tenant, &labels, answers, all);
                    for (place, (answer, what)) in
                        [(&mut write, "pushes"), (&mut read, "queries")].into_iter().enumerate()
                    {
                        match &cut_off {
                            _ if unattended[place] => answer.unattended(what),
                            Some((fails, why)) if fails[place] => answer.cut_off(what, why),
                            _ if refused[place] => answer.refuse_some(what),
                            _ => {}
                        }
                    }
                    [write, read, ready].map(|answer| Verdict::new(answer, ring, simulation))
                };
                // Of a cluster that has fallen apart, the part where users fare worst.
                let seen = sides.into_iter().zip(part_rings).map(seen_by);
                Ok::<_, String>(
                    seen.min_by_key(|[write, read, _]| (write.answer.service, read.answer.service)),
                )
            })
            .and_then(Result::transpose)
    });
    let wrong =
        move || answers.with(|answers| answers.as_ref().and_then(|answers| answers.as_ref().err().cloned()));
    // What has only just been started has not failed.
    let starting = Memo::new(move |_| {
        let words = session.read(|state| {
            let (now, record) = (state.now(), state.lab.current().record());
            match record.history.lanes.iter().all(|lane| lane.is_starting(now)) {
                true => Some("not started yet"),
                false => {
                    (state.panes.iter().any(Pane::is_parted) && record.is_starting(now)).then_some("starting")
                }
            }
        });
        words.flatten()
    });
    let chip = move |place: usize| {
        let verdict = Memo::new(move |_| {
            answers.with(|answers| match answers {
                Some(Ok(answers)) => Some(answers[place].clone()),
                _ => None,
            })
        });
        view! { <Chip place verdict /> }
    };
    view! {
        <section class="lab-verdicts" aria-label="Verdicts">
            <div class="lab-chips">
                <Show when=move || starting.get().is_none() fallback=move || view! { <span class="lab-verdict" data-testid="starting">{move || starting.get()}</span> }>
                    {chip(0)} {chip(1)} {chip(2)}
                </Show>
            </div>
            <p class="error" role="alert">{wrong}</p>
        </section>
    }
}

/// A verdict in a few words; a click explains it.
#[component]
fn Chip(place: usize, verdict: Memo<Option<Verdict>>) -> impl IntoView {
    let open = RwSignal::new(false);
    let whole = NodeRef::<Div>::new();
    let word = Memo::new(move |_| {
        verdict.with(|verdict| verdict.as_ref().map(|verdict| verdict.answer.word.clone()))
    });
    let class = move || {
        let tone = verdict
            .with(|verdict| verdict.as_ref().map_or("", |verdict| tone(place, verdict.answer.service)));
        format!("lab-verdict {tone}")
    };
    // Whether a pod could start only matters when it couldn't.
    let is_shown = move || {
        verdict.with(|verdict| {
            verdict.as_ref().is_some_and(|verdict| place < 2 || verdict.answer.service != Service::Works)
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
    let escape = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && open.get_untracked() {
            event.prevent_default();
            event.stop_propagation();
            open.set(false);
        }
    };
    view! {
        <Show when=is_shown>
            <div class="lab-chip" node_ref=whole on:keydown=escape
                on:focusout=move |event| if is_left(whole, &event) { open.set(false) }>
                <button type="button" class=class data-testid=format!("verdict-{place}")
                    aria-expanded=move || open.get().to_string() on:click=toggle>{move || word.get()}</button>
                <Show when=move || open.get()>
                    <Explained place verdict open />
                </Show>
            </div>
        </Show>
    }
}

/// A verdict in one sentence, what helps, and how it is counted.
#[component]
fn Explained(place: usize, verdict: Memo<Option<Verdict>>, open: RwSignal<bool>) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let sentence =
        Memo::new(move |_| verdict.with(|verdict| Some(verdict.as_ref()?.answer.sentence.clone())));
    let arithmetic = Memo::new(move |_| {
        verdict.with(|verdict| {
            verdict.as_ref().map_or_else(Vec::new, |verdict| verdict.answer.arithmetic.clone())
        })
    });
    let help = Memo::new(move |_| verdict.with(|verdict| verdict.as_ref()?.help(place)));
    let button = move || {
        help.get().map(|help| match help {
            Help::RunUntilServed => view! {
                <button type="button" data-testid="when-over"
                    on:click=move |_| { open.set(false); session.run(Action::UntilServed) }>"Run until it works again"</button>
            }
            .into_any(),
            Help::Show(pod, name) => view! {
                <button type="button" data-testid="show-culprit"
                    on:click=move |_| { open.set(false); session.select(Target::Node(pod)) }>{format!("Show {name}")}</button>
            }
            .into_any(),
        })
    };
    view! {
        <div class="lab-explained" role="group" aria-label="Why" tabindex="-1" data-testid="explained">
            <p>{move || sentence.get().map(|sentence| unbroken(&sentence))}</p>
            {button}
            <details>
                <summary>"How it is counted"</summary>
                <ul>{move || arithmetic.get().into_iter().map(|line| view! { <li>{unbroken(&line)}</li> }).collect_view()}</ul>
                {(place == 0).then(|| view! { <StreamField /> })}
            </details>
        </div>
    }
}

/// The stream whose copies are counted, and drawn.
#[component]
fn StreamField() -> impl IntoView {
    let session = expect_context::<LabSession>();
    view! {
        <label>"Another stream "
            <input type="text" class="mono" data-testid="stream" prop:value=move || session.labels.get()
                on:change=move |event| { session.labels.set(event_target_value(&event)); session.changed(); } />
        </label>
    }
}

/// What works needs no colour, and a pod that has to wait does no harm yet.
pub(crate) const fn tone(place: usize, service: Service) -> &'static str {
    match service {
        Service::Works => "",
        Service::Fails if place < 2 => "bad",
        Service::NoSpare | Service::Fails => "warn",
    }
}
