//! The steps as cards, with a switch for the platform. Beside a picture, only the first one shows.

use leptos::prelude::*;
use ringside_cluster::command::Runtime;
use ringside_doctor::case::steps::{StepCard, StepInputs, Steps, Wait, Work};
use ringside_doctor::watch::ClusterView;
use ringside_engine::base::text::{capitalize, plural};

use super::diagnosis::DiagnosisMemo;
use crate::input::drops::OUTPUT_CLASS;
use crate::live::view::LiveView;
use crate::session::{ClusterSession, Layout};
use crate::widgets::fold::Fold;
use crate::widgets::prose::{CopyButton, render_text};

const PLATFORMS: [(Runtime, &str); 3] =
    [(Runtime::Kubernetes, "Kubernetes"), (Runtime::Docker, "Docker"), (Runtime::Systemd, "Hosts")];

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
    pub(crate) fn new(session: ClusterSession, diagnosis: DiagnosisMemo, live: LiveView) -> Self {
        Self(Memo::new(move |_| select_steps(session, diagnosis, live)))
    }
}

fn select_steps(session: ClusterSession, diagnosis: DiagnosisMemo, live: LiveView) -> Steps {
    let view = live.view.read();
    let unhealthy = view.as_ref().map(ClusterView::unhealthy).unwrap_or_default();
    let report = session.log_report.get();
    let steps = diagnosis.with(|result| {
        let result = result?;
        let environment = &result.environment;
        let causes = session
            .raw_log_report
            .read()
            .as_ref()
            .zip(report.as_deref())
            .map(|(draft, report)| draft.open_causes(report, environment, &session.configs.read()));
        let inputs = StepInputs {
            environment,
            incident: report.as_ref().and_then(|report| report.incidents.first()),
            causes: &causes.unwrap_or_default(),
            has_ring: session.has_ring(),
            unhealthy: &unhealthy,
        };
        Some(Steps::new(&result.diagnosis, inputs))
    });
    steps.unwrap_or_default()
}

#[component]
pub(crate) fn StepList() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let StepsMemo(steps) = expect_context();
    let are_optional = diagnosis.select(|result| result.are_steps_optional);
    let cards = Memo::new(move |_| steps.read().cards.clone());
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
    let list = move || {
        view! {
            <StepTools steps has_commands />
            <ol class="step-cards">
                {move || cards.get().into_iter().zip(0..).map(|(card, index)| {
                    card_view(card, if index == 0 && has_open_cards.get() { avoid.get() } else { None })
                }).collect_view()}
            </ol>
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
        let checklist = steps.read_untracked().to_checklist(&headline);
        session.page.copy_to_clipboard(checklist, "Select the steps and copy them.");
    };
    view! {
        <div class="step-tools">
            <h2>"The steps"</h2>
            <Show when=has_switch>
                <div class="choices" id="platform" role="group" aria-label="Platform">{PLATFORMS.map(choice)}</div>
            </Show>
            <button type="button" class="primary" id="copy-steps" on:click=copy>"Copy as a checklist"</button>
            <button type="button" class="quiet" id="all-steps" on:click=move |_| session.choose_layout(Layout::OnCall)>
                "See all steps"
            </button>
        </div>
    }
}

fn warning_view(warning: String) -> impl IntoView {
    view! { <p id="verdict-avoid">{render_text(&warning)}</p> }
}

fn wait_view(wait: Wait, warning: Option<String>) -> impl IntoView {
    let text = match wait {
        Wait::Until(what) => view! { <strong>"Wait until "</strong>{render_text(&what)}"." }.into_any(),
        Wait::Sentence(sentence) => view! { <strong>{render_text(&sentence)}</strong> }.into_any(),
    };
    view! { <div class="step-wait"><p id="verdict-wait">{text}</p>{warning.map(warning_view)}</div> }
}

fn card_view(
    StepCard { title, note, work, takes_output }: StepCard,
    warning: Option<String>,
) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // A paste is taken at once. This is for text that arrives in another way.
    let add_text = move |event| {
        let field: web_sys::HtmlTextAreaElement = event_target(&event);
        session.add_text(&field.value());
        field.set_value("");
    };
    view! {
        <li>
            <div class="step-reason">
                <h3>{render_text(&title)}</h3>
                {(!note.is_empty()).then(|| view! { <p>{render_text(&note)}</p> })}
                {warning.map(warning_view)}
            </div>
            <div class="step-work">
                {work.into_iter().map(work_view).collect_view()}
                {takes_output.then(|| view! {
                    <textarea class=OUTPUT_CLASS rows="1" spellcheck="false" aria-label="The command’s output"
                        placeholder="Paste the output here" on:change=add_text></textarea>
                })}
            </div>
        </li>
    }
}

fn work_view(work: Work) -> AnyView {
    match work {
        Work::Words(words) => view! { <p>{render_text(&words)}</p> }.into_any(),
        Work::Case { sign, fix } => view! {
            <p class="step-case"><strong>"If "{render_text(&sign)}</strong><span>{render_text(&capitalize(&fix))}"."</span></p>
        }
        .into_any(),
        Work::Command { lead, command } => view! {
            <div class="step-command" class:bare=lead.is_empty()>
                <p>{render_text(if lead.is_empty() { "Run in your terminal" } else { &lead })}</p>
                <CopyButton text=command.clone() />
                <pre tabindex="0" aria-label="Command">{command}</pre>
            </div>
        }
        .into_any(),
    }
}
