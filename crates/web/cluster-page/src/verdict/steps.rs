//! The steps as cards, with a switch for the platform. Beside a picture, only the first one shows.

use std::collections::BTreeSet;
use std::ops::Range;

use leptos::prelude::*;
use ringside_cluster::command::Runtime;
use ringside_doctor::runbook::{PLACEHOLDERS, PLATFORMS, StepCard, Steps, Wait, Work};
use ringside_engine::base::text::plural;
use ringside_finding::Verdict;

use super::diagnosis::DiagnosisMemo;
use crate::input::drops::OUTPUT_CLASS;
use crate::session::{ClusterSession, Layout};
use crate::widgets::command::{later_command_view, with_own_names};
use crate::widgets::fold::Fold;
use crate::widgets::prose::render_text;

/// The choice of the switch that stands for a platform.
const fn family(runtime: Runtime) -> Runtime {
    match runtime {
        Runtime::Kubernetes | Runtime::OpenShift => Runtime::Kubernetes,
        Runtime::Docker | Runtime::Compose | Runtime::Podman => Runtime::Docker,
        Runtime::Systemd => Runtime::Systemd,
    }
}

#[derive(Clone, Copy)]
pub(crate) struct StepsMemo(pub(super) Memo<Steps>);

impl StepsMemo {
    pub(crate) fn new(diagnosis: DiagnosisMemo) -> Self {
        Self(Memo::new(move |_| {
            diagnosis.with(|result| result.map(|it| it.steps.clone()).unwrap_or_default())
        }))
    }
}

/// What each box in a command starts with.
type Guesses = Vec<(&'static str, String)>;

pub(crate) fn guess_names(steps: &Steps) -> Guesses {
    let guess = |name| match name {
        "NAMESPACE" => "loki",
        "POD" => steps.likely_pod.as_deref().unwrap_or(name),
        _ => name,
    };
    PLACEHOLDERS.iter().map(|name| (*name, guess(*name).to_owned())).collect()
}

#[component]
pub(crate) fn StepList() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let StepsMemo(steps) = expect_context();
    let are_optional = diagnosis.select(|result| result.are_steps_optional);
    let cards = Memo::new(move |_| steps.read().cards.clone());
    let folds = Memo::new(move |_| steps.read().folds.clone());
    let guesses = Memo::new(move |_| guess_names(&steps.read()));
    let lead = Memo::new(move |_| steps.read().lead());
    let wait = Memo::new(move |_| steps.read().wait.clone());
    let avoid = Memo::new(move |_| steps.read().avoid.clone());
    let has_commands = Memo::new(move |_| cards.read().iter().any(StepCard::has_command));
    let has_cards = Memo::new(move |_| !cards.read().is_empty());
    let fold_title = Memo::new(move |_| match wait.get() {
        _ if are_optional.get() == Some(true) => Some("To be sure"),
        Some(_) if !has_commands.get() => Some("If it goes on"),
        _ => None,
    });
    let has_open_cards = Memo::new(move |_| has_cards.get() && fold_title.get().is_none());
    let lone_warning = move || if has_open_cards.get() { None } else { avoid.get() };
    let has_steps = Memo::new(move |_| !steps.read().is_empty());
    let is_urgent = diagnosis.select(|result| matches!(result.verdict, Verdict::Act | Verdict::NoSpare));
    // While nothing may be wrong, the first step of a runbook usually settles it.
    let shown_count = Memo::new(move |_| match lead.get() {
        Some(lead) if steps.read().runbook.is_some() && is_urgent.get() == Some(false) => lead + 1,
        _ => cards.read().len(),
    });

    let cards_view = move |range: Range<usize>| {
        let mut names = BTreeSet::new();
        let items = cards.get().into_iter().enumerate().filter(|(index, _)| range.contains(index));
        let items = items.map(|(index, mut card)| {
            let is_lead = lead.get() == Some(index);
            if is_lead {
                // Beside the picture, it is the only one.
                names.clear();
                card.work.splice(..0, avoid.get().filter(|_| has_open_cards.get()).map(Work::Warning));
            }
            card_view(card, is_lead, &guesses.read(), &mut names)
        });
        view! { <ol class="step-cards">{items.collect_view()}</ol> }
    };
    let folds_view = move || {
        let items = folds.get().into_iter().map(|fold| fold_view(fold, &guesses.read())).collect_view();
        (!folds.read().is_empty()).then(|| view! { <div class="fold-list step-folds">{items}</div> })
    };
    let rest_view = move || {
        let rest = shown_count.get()..cards.read().len();
        if rest.is_empty() {
            return folds_view().into_any();
        }
        let note = plural(rest.len() as u64, "step");
        view! {
            <div class="fold-list later-steps">
                <Fold title="If that doesn’t settle it" note>{cards_view(rest)}{folds_view}</Fold>
            </div>
        }
        .into_any()
    };
    let list = move || {
        view! {
            <StepTools steps has_commands />
            {move || cards_view(0..shown_count.get())}
            {rest_view}
        }
    };
    view! {
        <Show when=move || has_steps.get()>
            <section class="cluster-steps" id="verdict-first" aria-label="The steps">
                {move || wait.get().map(|wait| wait_view(wait, lone_warning()))}
                {move || has_cards.get().then(|| match fold_title.get() {
                    Some(title) => {
                        let note = Signal::derive(move || plural(cards.read().len() as u64, "step"));
                        view! { <div class="fold-list"><Fold id="to-be-sure" title note>{list}</Fold></div> }.into_any()
                    }
                    None => list().into_any(),
                })}
                {move || if wait.read().is_some() { None } else { lone_warning().map(warning_view) }}
            </section>
        </Show>
    }
}

#[component]
fn StepTools(steps: Memo<Steps>, has_commands: Memo<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = expect_context::<DiagnosisMemo>();
    let current = diagnosis.select(|result| result.environment.runtime.map(family));
    // Another platform may have a command where this one has none.
    let has_switch =
        move || has_commands.get() || session.platform.get().is_some() || current.get() == Some(None);
    let has_boxes = Memo::new(move |_| !steps.read().placeholders().is_empty());
    let choice = move |(runtime, label): (Runtime, &'static str)| {
        let is_current = move || current.get().flatten() == Some(runtime);
        let choose = move |_| {
            if !untrack(is_current) {
                session.platform.set(Some(runtime));
            }
        };
        view! {
            <button type="button" data-platform=label aria-pressed=move || is_current().to_string() on:click=choose>{label}</button>
        }
    };
    let copy = move |_| {
        let headline = diagnosis.get_untracked().map(|result| result.summary.clone()).unwrap_or_default();
        let mut steps = steps.get_untracked();
        let guesses = guess_names(&steps);
        for work in steps.cards.iter_mut().chain(&mut steps.folds).flat_map(|card| &mut card.work) {
            if let Work::Command { command, .. } = work {
                *command = with_own_names(command, &guesses);
            }
        }
        let checklist = steps.to_checklist(&headline);
        session.page.copy_to_clipboard(checklist, "Select the steps and copy them.");
    };
    view! {
        <div class="step-tools">
            <h2>"The steps"</h2>
            <Show when=has_switch>
                <div class="choices" id="platform" role="group" aria-label="Platform">{PLATFORMS.map(choice)}</div>
            </Show>
            <Show when=move || has_boxes.get()>
                <p class="note">"Edit a boxed word, and every command follows."</p>
            </Show>
            <button type="button" class="primary" id="copy-steps" on:click=copy>"Copy as a checklist"</button>
            <button type="button" class="quiet" id="all-steps" on:click=move |_| session.choose_layout(Layout::OnCall)>
                "See all steps"
            </button>
        </div>
    }
}

fn warning_view(warning: String) -> impl IntoView {
    view! { <p class="step-warning">{render_text(&warning)}</p> }
}

fn wait_view(wait: Wait, warning: Option<String>) -> impl IntoView {
    let text = match wait {
        Wait::Until(what) => view! { <strong>"Wait until "</strong>{render_text(&what)}"." }.into_any(),
        Wait::Sentence(sentence) => view! { <strong>{render_text(&sentence)}</strong> }.into_any(),
    };
    view! { <div class="step-wait"><p id="verdict-wait">{text}</p>{warning.map(warning_view)}</div> }
}

fn card_view(
    card: StepCard,
    is_lead: bool,
    guesses: &Guesses,
    names: &mut BTreeSet<&'static str>,
) -> impl IntoView + use<> {
    let StepCard { title, note, work, takes_output, takes_new_ring, is_done, .. } = card;
    let session = expect_context::<ClusterSession>();
    // A paste is taken at once. This is for text that arrives in another way.
    let add_text = move |event| {
        let field: web_sys::HtmlTextAreaElement = event_target(&event);
        if takes_new_ring {
            session.add_new_ring(&field.value());
        } else {
            session.add_text(&field.value());
        }
        field.set_value("");
    };
    let outcome = if is_done {
        view! { <p class="note">"Ringside has read it."</p> }.into_any()
    } else {
        view! {
            <div class="step-work">
                {work.into_iter().map(|work| work_view(work, guesses, names)).collect_view()}
                {takes_output.then(|| view! {
                    <textarea class=OUTPUT_CLASS rows="1" spellcheck="false" aria-label="The command’s output"
                        placeholder="Paste the output here" data-new-ring=takes_new_ring on:change=add_text></textarea>
                })}
            </div>
        }
        .into_any()
    };
    view! {
        <li class:done=is_done class:leads=is_lead>
            <div class="step-reason">
                <h3>{render_text(&title)}</h3>
                {(!note.is_empty()).then(|| view! { <p>{render_text(&note)}</p> })}
            </div>
            {outcome}
        </li>
    }
}

fn fold_view(StepCard { title, note, work, .. }: StepCard, guesses: &Guesses) -> impl IntoView + use<> {
    view! {
        <details class="fold">
            <summary><span>{render_text(&title)}</span><span class="fold-note">{render_text(&note)}</span></summary>
            <div class="step-work">{work.into_iter().map(|work| work_view(work, guesses, &mut BTreeSet::new())).collect_view()}</div>
        </details>
    }
}

fn work_view(work: Work, guesses: &Guesses, names: &mut BTreeSet<&'static str>) -> AnyView {
    match work {
        Work::Warning(warning) => warning_view(warning).into_any(),
        Work::Words(words) | Work::Hint(words) => view! { <p>{render_text(&words)}</p> }.into_any(),
        Work::Link { title, address } => view! { <p><a href=address>{title}</a></p> }.into_any(),
        Work::Command { lead, command } => view! {
            {(!lead.is_empty()).then(|| view! { <p>{render_text(&lead)}</p> })}
            <div class="step-command">{later_command_view(&command, guesses, names)}</div>
        }
        .into_any(),
    }
}
