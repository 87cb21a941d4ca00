//! The diagnosis at the top of the page: the verdict as a badge and a headline, what users meet, the first
//! step, and what to avoid meanwhile.

pub(super) mod diagnosis;
mod pending;
pub(super) mod reasons;
pub(super) mod status;

use std::sync::Arc;

use diagnosis::DiagnosisMemo;
use leptos::prelude::*;
use pending::NoVerdict;
use ringside_browser::browser;
use ringside_components::text::render_prose;
use ringside_doctor::case::assessment::Assessment;
use ringside_doctor::case::report::{InputsReport, render_markdown};
use ringside_doctor::case::steady::HOLD;
use ringside_doctor::rings::NextStep;
use ringside_engine::base::text::format_short_list;
use ringside_engine::base::time::WallTime;
use ringside_finding::FindingKind;
use status::StatusRows;

use super::live::pods::ClusterGaps;
use super::session::ClusterSession;
use super::widgets::findings::badge_class;
use super::widgets::fold::Fold;
use super::widgets::prose::{CommandBlock, labelled_text, render_text};

#[component]
pub(super) fn DiagnosisSummary() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let announcement = diagnosis.select(|result| {
        let (headline, consequence) = headline_parts(result);
        format!("{}: {headline}{consequence}", result.title)
    });
    Effect::new(move || {
        if let Some(text) = announcement.get() {
            session.page.announcement.set(text);
        }
    });
    let has_diagnosis = diagnosis.is_available();
    let verdict = diagnosis.select(|result| (result.verdict, result.title));
    let details = move || {
        if has_diagnosis.get() {
            view! { <VerdictDetails /><ClusterGaps /> }.into_any()
        } else {
            view! { <NoVerdict /> }.into_any()
        }
    };
    let is_held = diagnosis.select(|result| result.is_held);
    let is_demo = Memo::new(move |_| session.is_demo());
    view! {
        <section class="answer" aria-labelledby="verdict-headline" id="verdict">
            <div class="row wrap">
                {move || verdict.get().map(|(verdict, title)| view! {
                    <p class=badge_class(verdict) id="verdict-word" data-verdict=verdict.key()>{title}</p>
                })}
                <SinceLine />
                <Show when=move || is_held.get() == Some(true)>
                    <p id="verdict-held">{format!("Looks better now. That has to last {} s.", HOLD.as_secs())}</p>
                </Show>
                {move || session.has_only_examples().then(|| view! { <p id="source">"Example, not your cluster"</p> })}
            </div>
            <Show when=move || is_demo.get()>
                <p id="demo-plot">
                    <strong>"Playing. "</strong>
                    "One pod is killed after 15 seconds, and another after 45. Both come back after 2 minutes."
                </p>
            </Show>
            {details}
        </section>
    }
}

/// The headline in two parts: a short statement of the problem, and its consequence.
fn headline_parts(Assessment { summary, consequence, .. }: &Assessment) -> (String, String) {
    let separator = if consequence.is_empty() { "" } else { " " };
    (format!("{summary}{separator}"), consequence.clone())
}

#[component]
fn VerdictDetails() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let headline = diagnosis.select(headline_parts);
    let finding_key = diagnosis.select(|result| result.diagnosis.findings.first().map(|finding| finding.key));
    let quote = diagnosis.select(|result| {
        result.diagnosis.findings.first().map(|finding| finding.quote.clone()).unwrap_or_default()
    });
    let next_steps = diagnosis.select(|result| {
        let cluster_diagnosis = &result.diagnosis;
        let follow_up = cluster_diagnosis.follow_up().map(|(label, fix)| (label, fix.to_owned()));
        (cluster_diagnosis.first.clone(), follow_up, cluster_diagnosis.avoid.clone())
    });
    let looks_healthy = diagnosis.select(|result| result.are_steps_optional);
    let steps = move || next_steps.get().map(|(first, then, avoid)| view! { <NextSteps first then avoid /> });
    view! {
        <h1 id="verdict-headline" data-key=move || finding_key.get().flatten()>{move || headline.get().map(|(summary, consequence)| {
            view! { {render_prose(&summary)}<span class="follows">{render_prose(&consequence)}</span> }
        })}</h1>
        {move || quote.get().filter(|quote| !quote.is_empty()).map(|quote| view! {
            <p class="mono" id="verdict-quote">{quote}</p>
        })}
        {(!expect_context::<ClusterSession>().page.is_embedded).then(StatusRows)}
        <Show when=move || looks_healthy.get() == Some(true) fallback=move || steps>
            <Fold id="to-be-sure" title="To be sure, read every ingester">{steps}</Fold>
        </Show>
    }
}

/// A line that says which pods' logs show the problem, and since when.
#[component]
fn SinceLine() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let since = diagnosis.select(|result| result.diagnosis.since);
    let is_log_finding = diagnosis.select(|result| result.has_headline_from(FindingKind::Log));
    let pods = Memo::new(move |_| {
        let report = session.log_report.get().filter(|_| is_log_finding.get() == Some(true))?;
        // Skip an incident whose title is a whole sentence, because that title already names its pod.
        let incident =
            report.incidents.first().filter(|first| !first.told && first.verdict().needs_attention())?;
        // Lines that don't name their pod are attributed to their file, which already has a chip.
        let is_file = |pod: &str| session.files.with(|files| files.iter().any(|file| file.name == pod));
        let pods: Vec<_> = incident.pods.iter().filter(|pod| !is_file(pod)).collect();
        (!pods.is_empty()).then(|| format_short_list(&pods, 3))
    });
    move || {
        let (pods, since) = (pods.get(), since.get().flatten());
        let connector = match (&pods, since) {
            (None, None) => return None,
            (Some(_), None) => "",
            (None, Some(_)) => "Since about ",
            (Some(_), Some(_)) => ", since about ",
        };
        Some(view! { <p id="verdict-since"><bdi>{pods}</bdi>{connector}{since.map(local_time_view)}</p> })
    }
}

/// Renders a time of day in the browser's time zone.
fn local_time_view(at: WallTime) -> impl IntoView {
    view! { <time datetime=at.to_rfc3339() title=at.to_rfc3339()>{browser::format_time_of_day(at)}</time> }
}

/// Buttons that copy or save the whole report as Markdown, for a ticket.
#[component]
pub(super) fn ReportButtons() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let has_diagnosis = diagnosis.is_available();
    let report_text = move || {
        let Some(result) = diagnosis.get_untracked() else {
            return String::new();
        };
        let log = if result.skips_logs {
            None
        } else {
            session.log_report.get_untracked().map(Arc::unwrap_or_clone)
        };
        let configs = Arc::unwrap_or_clone(session.configs.get_untracked());
        render_markdown(&result.diagnosis, &InputsReport { log, configs, together: result.contradictions })
    };
    let copy_report = move |_| {
        session
            .page
            .copy_to_clipboard(report_text(), "Save the report instead, or select the text and copy it.")
    };
    let save_report = move |_| browser::download("ringside-report.md", &report_text(), "text/markdown");
    let is_disabled = move || !has_diagnosis.get();
    view! {
        <button type="button" class="chip" id="copy-report" title="Markdown, for a ticket" disabled=is_disabled
            on:click=copy_report>
            "Copy report"
        </button>
        <button type="button" class="chip" id="save-report" disabled=is_disabled on:click=save_report>"Save as .md"</button>
    }
}

/// The recommended next step, its follow-up, and what to avoid meanwhile.
#[component]
pub(super) fn NextSteps(
    /// The step to take first.
    first: NextStep,
    /// The follow-up step, as `(label, text)`.
    then: Option<(&'static str, String)>,
    avoid: Option<String>,
) -> impl IntoView {
    let NextStep { what: description, command } = first;
    let first_step = match command {
        Some(command) => view! { <h2>{render_text(&description)}</h2><CommandBlock command /> }.into_any(),
        // The text itself may contain commands, which `labelled_text` renders with Copy buttons.
        None => labelled_text("First", &description).into_any(),
    };
    (!description.is_empty() || then.is_some() || avoid.is_some()).then(|| {
        view! {
            <div class="do-first" id="verdict-first">
                {first_step}
                {then.and_then(|(label, fix)| labelled_text(label, &fix))}
                {avoid.map(|avoid| view! { <p id="verdict-avoid">{render_text(&avoid)}</p> })}
            </div>
        }
    })
}
