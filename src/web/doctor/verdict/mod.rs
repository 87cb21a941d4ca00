//! The diagnosis at the top of the page: the verdict as a badge and a headline, the recommended next step,
//! and what to avoid meanwhile. The reasons and all other findings are in collapsed sections.

pub(super) mod configurations;
pub(super) mod contradictions;
pub(super) mod diagnosis;
mod pending;

use std::sync::Arc;

use diagnosis::{DiagnosisMemo, PageDiagnosis};
use leptos::prelude::*;
use pending::NoVerdict;

use super::logs::scenario_link;
use super::session::ClusterSession;
use super::widgets::folds::CollapsibleSection;
use super::widgets::prose::{CommandBlock, labelled_text, render_text};
use crate::base::text::format_short_list;
use crate::base::time::WallTime;
use crate::doctor::case::report::{InputsReport, Urgency, render_markdown};
use crate::doctor::rings::{Finding, NextStep, Verdict};
use crate::web::browser;
use crate::web::text::render_prose;

const fn verdict_class(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Act => "bad",
        Verdict::NoSpare | Verdict::Wait => "warn",
        Verdict::CantTell | Verdict::Harmless | Verdict::Healthy => "plain",
    }
}

#[component]
pub(super) fn DiagnosisSummary() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let announcement = diagnosis.select(|result| {
        let (headline, consequence) = headline_parts(result);
        format!("{}: {headline}{consequence}", result.diagnosis.verdict.title())
    });
    Effect::new(move || {
        if let Some(text) = announcement.get() {
            session.page.announcement.set(text);
        }
    });
    let has_diagnosis = diagnosis.is_available();
    let verdict = diagnosis.select(|result| result.diagnosis.verdict);
    view! {
            <section class="answer" aria-labelledby="verdict-headline" id="verdict">
                <div class="row wrap">
                    {move || verdict.get().map(|verdict| view! {
                        <p class=format!("verdict-chip {}", verdict_class(verdict)) id="verdict-word"
                            data-verdict=verdict.key()>
                            {verdict.title()}
                        </p>
                    })}
                    {move || session.has_only_examples().then(|| view! {
                        <p id="source" class="sample">"Example, not your cluster"</p>
                    })}
                </div>
                {move || if has_diagnosis.get() {
    view! { <VerdictDetails /> }.into_any()
    } else {
    view! { <NoVerdict /> }.into_any()
    }}
            </section>
        }
}

/// The headline in two parts: a short statement of the problem, and its consequence.
fn headline_parts(result: &PageDiagnosis) -> (String, String) {
    let cluster_diagnosis = &result.diagnosis;
    let summary =
        cluster_diagnosis.findings.first().map_or(cluster_diagnosis.headline.as_str(), Finding::brief);
    let (_, consequence) = cluster_diagnosis.headline_parts();
    let separator = if consequence.is_empty() { "" } else { " " };
    (format!("{summary}{separator}"), consequence.to_owned())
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
    view! {
        <h1 id="verdict-headline" data-key=move || finding_key.get().flatten()>{move || headline.get().map(|(summary, consequence)| {
            view! { {render_prose(&summary)}<span class="follows">{render_text(&consequence)}</span> }
        })}</h1>
        {move || quote.get().filter(|quote| !quote.is_empty()).map(|quote| view! {
            <p class="mono" id="verdict-quote">{quote}</p>
        })}
        <SinceLine />
        {move || next_steps.get().map(|(first, then, avoid)| view! { <NextSteps first then avoid /> })}
    }
}

/// A line that says which pods' logs show the problem, and since when.
#[component]
fn SinceLine() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let since = diagnosis.select(|result| result.diagnosis.since);
    let is_log_finding = diagnosis
        .select(|result| result.diagnosis.findings.first().is_some_and(|finding| finding.key == "log"));
    let pods = Memo::new(move |_| {
        let report = session.log_report.get().filter(|_| is_log_finding.get() == Some(true))?;
        // Skip an incident whose title is a whole sentence, because that title already names its pod.
        let incident =
            report.incidents.first().filter(|first| !first.told && first.verdict > Urgency::Harmless)?;
        Some(format_short_list(&incident.pods, 3)).filter(|pods| !pods.is_empty())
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
            view! { <p class="soft" id="verdict-since"><bdi>{pods}</bdi>{connector}{since.map(local_time_view)}</p> },
        )
    }
}

/// Two collapsed sections: the reasons for the verdict, and all other findings.
#[component]
pub(super) fn Reasons() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let reason = diagnosis.select(|result| {
        let cluster_diagnosis = &result.diagnosis;
        cluster_diagnosis
            .findings
            .first()
            .map(|finding| cluster_diagnosis.explanation_for(finding))
            .unwrap_or_default()
    });
    // Log findings are skipped, because the log section already links to their scenario.
    let scenario = diagnosis.select(|result| {
        result.diagnosis.findings.first().filter(|finding| finding.key != "log")?.scenario.clone()
    });
    let basis = diagnosis.select(|result| (result.diagnosis.rests_on.clone(), result.settings_note.clone()));
    let others = diagnosis.select(other_findings);
    let others_title = diagnosis.select(other_findings_title);
    let has_diagnosis = diagnosis.is_available();
    view! {
        <Show when=move || has_diagnosis.get()>
            <CollapsibleSection id="why" title="Why, and what this is based on">
                <p id="verdict-why">{move || reason.with(|text| text.as_deref().map(render_text))}</p>
                {move || scenario.get().flatten().as_deref().map(scenario_link)}
                {move || basis.get().map(|(evidence_note, settings_note)| view! {
                    <p class="soft" id="verdict-basis">{evidence_note}</p>
                    {(!settings_note.is_empty()).then(|| view! { <p class="note" id="verdict-assumes">{settings_note}</p> })}
                })}
            </CollapsibleSection>
        </Show>
        <Show when=move || others.with(|others| others.as_ref().is_some_and(|findings| !findings.is_empty()))>
            <CollapsibleSection id="others" title=Signal::derive(move || others_title.get().unwrap_or_default())>
                <ul class="story" id="story">
                    {move || others.get().map(|others| others.into_iter().map(finding_row).collect_view())}
                </ul>
            </CollapsibleSection>
        </Show>
    }
}

/// All findings except the headline's, without the steps and warnings that the summary already has.
fn other_findings(result: &PageDiagnosis) -> Vec<Finding> {
    let cluster_diagnosis = &result.diagnosis;
    let without_repetition = |finding: &Finding| Finding {
        why: cluster_diagnosis.explanation_for(finding),
        first: if finding.first == cluster_diagnosis.first || finding.verdict >= Verdict::Harmless {
            NextStep::default()
        } else {
            finding.first.clone()
        },
        ..finding.clone()
    };
    cluster_diagnosis.findings.iter().skip(1).map(without_repetition).collect()
}

/// The title of the other findings' section: the most urgent one that the headline doesn't already state, and
/// how many more there are.
fn other_findings_title(result: &PageDiagnosis) -> String {
    let cluster_diagnosis = &result.diagnosis;
    let others = cluster_diagnosis.findings.get(1..).unwrap_or_default();
    let brief_text = |finding: &Finding| finding.brief().trim_end_matches('.').to_owned();
    let unmentioned =
        others.iter().map(brief_text).find(|text| !cluster_diagnosis.headline.contains(text.as_str()));
    match (unmentioned, others.len()) {
        (Some(text), 0 | 1) => format!("Also: {text}"),
        (Some(text), count) => format!("Also: {text}; and {} more", count - 1),
        (None, _) => match others.first().map(|finding| format_short_list(&finding.about, 3)) {
            Some(names) if !names.is_empty() => format!("More about {names}"),
            _ => "More about this".to_owned(),
        },
    }
}

/// Renders one of the other findings: its time, description, reason and steps.
fn finding_row(finding: Finding) -> impl IntoView {
    let follow_up = finding.follow_up().and_then(|(label, fix)| labelled_text(label, fix));
    let Finding { key, what: summary, why: reason, since, first: next_step, scenario, .. } = finding;
    view! {
        <li data-testid="finding-row" data-finding=key>
            <span class="mono soft">{since.map(local_time_view)}</span>
            <div>
                <p>{render_text(&summary)}</p>
                <p class="note">{render_text(&reason)}</p>
                {labelled_text("First", &next_step.what)}
                {next_step.command.map(|command| view! { <CommandBlock command /> })}
                {follow_up}
                {scenario.as_deref().map(scenario_link)}
            </div>
        </li>
    }
}

/// Renders a time of day in the browser's time zone.
pub(super) fn local_time_view(at: WallTime) -> impl IntoView {
    view! { <time datetime=at.to_rfc3339() title=at.to_rfc3339()>{browser::format_time_of_day(at)}</time> }
}

/// Buttons that copy or save the whole report as Markdown, for a ticket.
#[component]
pub(super) fn ReportButtons() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let has_diagnosis = diagnosis.is_available();
    let report_text = move || {
        let Some(PageDiagnosis { diagnosis: cluster_diagnosis, contradictions, .. }) =
            diagnosis.get_untracked()
        else {
            return String::new();
        };
        let log_report = session.log_report.get_untracked().map(Arc::unwrap_or_clone);
        let configs = Arc::unwrap_or_clone(session.configs.get_untracked());
        render_markdown(
            &cluster_diagnosis,
            &InputsReport { log: log_report, configs, together: contradictions },
        )
    };
    let copy_report = move |_| {
        session
            .page
            .copy_to_clipboard(report_text(), "Save the report instead, or select the text and copy it.")
    };
    let save_report = move |_| browser::download("ringside-report.md", &report_text(), "text/markdown");
    let is_disabled = move || !has_diagnosis.get();
    view! {
        <div class="row wrap">
            <button type="button" class="chip" id="copy-report" title="Markdown, for a ticket" disabled=is_disabled
                on:click=copy_report>
                "Copy report"
            </button>
            <button type="button" class="chip" id="save-report" disabled=is_disabled on:click=save_report>"Save as .md"</button>
        </div>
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
    (!description.is_empty() || then.is_some() || avoid.is_some()).then(|| {
        view! {
                    <div class="do-first" id="verdict-first">
                        {if command.is_some() {
        view! { <h2>{render_text(&description)}</h2> }.into_any()
        } else {
        // There is no separate command, but the text may contain some, which `labelled_text` renders with
        // Copy buttons.
        labelled_text("First", &description).into_any()
        }}
                        {command.map(|command| view! { <CommandBlock command /> })}
                        {then.and_then(|(label, fix)| labelled_text(label, &fix))}
                        {avoid.map(|avoid| view! { <p id="verdict-avoid">{render_text(&avoid)}</p> })}
                    </div>
                }
    })
}
