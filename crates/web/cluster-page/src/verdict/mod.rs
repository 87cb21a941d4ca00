//! The diagnosis at the top of the page: how pushes and queries fare, the headline, and the reason.

pub(super) mod background;
pub(super) mod diagnosis;
pub(super) mod pending;
pub(super) mod steps;

use diagnosis::DiagnosisMemo;
use leptos::prelude::*;
use pending::NoVerdict;
use ringside_browser::browser;
use ringside_components::text::render_prose;
use ringside_doctor::case::steady::HOLD;
use ringside_doctor::watch::request_levels;
use ringside_draw::real::live::levels::RequestLevel;
use ringside_engine::base::text::{format_short_list, join_sentences};
use ringside_engine::base::time::WallTime;
use ringside_finding::FindingKind;
use steps::StepsMemo;

use super::live::pods::ClusterGaps;
use super::session::ClusterSession;
use super::widgets::fold::Fold;

/// Beside the picture, a longer headline gets smaller letters.
const MAX_SHORT_HEADLINE: usize = 60;

#[component]
pub(super) fn DiagnosisSummary(#[prop(optional, into)] is_reason_folded: Signal<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = expect_context::<DiagnosisMemo>();
    let announcement = diagnosis.select(|result| {
        format!("{}: {}", result.title, join_sentences([&*result.summary, &result.consequence]))
    });
    Effect::new(move || {
        if let Some(text) = announcement.get() {
            session.page.announcement.set(text);
        }
    });
    let has_diagnosis = diagnosis.is_available();
    let is_demo = Memo::new(move |_| session.is_demo());
    view! {
        <section class="answer" aria-labelledby="verdict-headline" id="verdict">
            <Show when=move || has_diagnosis.get() fallback=NoVerdict>
                {(!session.page.is_embedded).then(StatusRows)}
                <Headline is_reason_folded />
                <ClusterGaps />
            </Show>
            <Show when=move || session.has_only_examples()>
                <p class="note" id="source">
                    "This is an example, not your cluster. "
                    {move || is_demo.get().then_some(
                        "One pod is killed after 15 seconds, and another after 45. Both come back after 2 minutes."
                    )}
                </p>
            </Show>
        </section>
    }
}

/// Only counted successes get a tick.
#[component]
fn StatusRows() -> impl IntoView {
    let rows = expect_context::<DiagnosisMemo>().select(|result| {
        let levels = request_levels(result);
        [(0, "Pushes"), (1, "Queries")].map(|(kind, subject)| {
            let (look, label) = match levels[kind] {
                RequestLevel::Work => ("works", ""),
                RequestLevel::NoSpare => ("works", "no spare"),
                RequestLevel::Unmeasured => ("unknown", "not measured"),
                level if level.is_fault() => ("fails", ""),
                _ => ("unknown", ""),
            };
            (look, result.requests[kind].title(subject), label)
        })
    });
    let item = |(level, title, label): (&'static str, String, &'static str)| {
        view! { <li data-level=level><strong>{title}</strong>{(!label.is_empty()).then(|| view! { " "<span>{label}</span> })}</li> }
    };
    view! { <ul class="effects" id="status-rows">{move || rows.get().map(|rows| rows.map(item))}</ul> }
}

#[component]
fn Headline(is_reason_folded: Signal<bool>) -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let summary = diagnosis.select(|result| result.summary.clone());
    let finding_key = diagnosis.select(|result| result.diagnosis.findings.first().map(|finding| finding.key));
    let verdict = diagnosis.select(|result| (result.verdict, result.title));
    let consequence = diagnosis.select(|result| result.consequence.clone());
    let StepsMemo(steps) = expect_context();
    let reason = Memo::new(move |_| Some(steps.read().reason.clone()));
    let quote = diagnosis.select(|result| result.diagnosis.findings.first().map(|top| top.quote.clone()));
    let is_held = diagnosis.select(|result| result.is_held);
    let is_long =
        move || summary.with(|text| text.as_ref().is_some_and(|text| text.len() > MAX_SHORT_HEADLINE));
    let prose = |text: Memo<Option<String>>| move || text.with(|text| text.as_deref().map(render_prose));
    view! {
        <h1 id="verdict-headline" class:long=is_long data-key=move || finding_key.get().flatten()>{prose(summary)}</h1>
        <p id="verdict-lead">
            {move || verdict.get().map(|(verdict, title)| view! {
                <strong id="verdict-word" data-verdict=verdict.key()>{title}</strong>" "
            })}
            {prose(consequence)}" "
            <Show when=move || !is_reason_folded.get()><span id="verdict-why">{prose(reason)}</span></Show>
        </p>
        {move || quote.get().flatten().filter(|quote| !quote.is_empty()).map(|quote| view! {
            <p class="mono" id="verdict-quote">{quote}</p>
        })}
        <SinceLine />
        <Show when=move || is_held.get() == Some(true)>
            <p class="note" id="verdict-held">{format!("Looks better now. That has to last {} s.", HOLD.as_secs())}</p>
        </Show>
    }
}

/// Beside the picture, the column only has room for the consequence and the first step.
#[component]
pub(super) fn FoldedReason() -> impl IntoView {
    let StepsMemo(steps) = expect_context();
    let reason = Memo::new(move |_| steps.read().reason.clone());
    view! {
        <Show when=move || !reason.read().is_empty()>
            <Fold id="reason" title="Why"><p id="verdict-why">{move || render_prose(&reason.read())}</p></Fold>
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
        // Lines that don't name their pod are attributed to their file, which the source menu already names.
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
        Some(
            view! { <p class="note" id="verdict-since"><bdi>{pods}</bdi>{connector}{since.map(local_time_view)}</p> },
        )
    }
}

/// Renders a time of day in the browser's time zone.
fn local_time_view(at: WallTime) -> impl IntoView {
    view! { <time datetime=at.to_rfc3339() title=at.to_rfc3339()>{browser::format_time_of_day(at)}</time> }
}
