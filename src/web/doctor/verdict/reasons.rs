//! What follows the first step: the reason for the verdict, the other findings, and the inputs and settings
//! that they are based on.

use leptos::prelude::*;

use super::diagnosis::{DiagnosisMemo, PageDiagnosis};
use crate::doctor::config::{ConfigFinding, Severity};
use crate::doctor::finding::FindingKind;
use crate::doctor::rings::{Finding, NextStep};
use crate::web::browser;
use crate::web::doctor::live::pods::describe_coverage;
use crate::web::doctor::ring::settings_form::open_settings;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::findings::{
    FindingItem, config_verdict, error_page_link, error_page_of, rule_link, scenario_link,
};
use crate::web::doctor::widgets::prose::{CommandBlock, labelled_text, render_text};
use crate::web::text::render_prose;

#[component]
pub(crate) fn Reason() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let reason = diagnosis.select(|result| {
        let top_finding = result.diagnosis.findings.first();
        top_finding.map(|finding| result.diagnosis.explanation_for(finding)).unwrap_or_default()
    });
    let scenario = diagnosis.select(|result| result.diagnosis.findings.first()?.scenario.clone());
    let session = expect_context::<ClusterSession>();
    let is_from_log = diagnosis.select(|result| result.has_headline_from(FindingKind::Log));
    let error_page = Memo::new(move |_| {
        let report = session.log_report.get().filter(|_| is_from_log.get() == Some(true))?;
        error_page_of(report.incidents.first()?)
    });
    let has_content = move || {
        reason.with(|reason| reason.as_ref().is_some_and(|reason| !reason.is_empty()))
            || scenario.get().flatten().is_some()
    };
    view! {
        <Show when=has_content>
            <section class="part" id="why">
                <h2>"Why"</h2>
                <p id="verdict-why">{move || reason.with(|text| text.as_deref().map(render_prose))}</p>
                {move || scenario.get().flatten().as_deref().map(scenario_link)}
                {move || error_page.get().map(error_page_link)}
            </section>
        </Show>
    }
}

/// The findings besides the headline's, then the contradictions between inputs.
#[component]
pub(crate) fn OtherFindings() -> impl IntoView {
    let diagnosis = expect_context::<DiagnosisMemo>();
    let (findings, contradictions) =
        (diagnosis.select(other_findings), diagnosis.select(other_contradictions));
    let (findings, contradictions) =
        (move || findings.get().unwrap_or_default(), move || contradictions.get().unwrap_or_default());
    view! {
        <Show when=move || !findings().is_empty() || !contradictions().is_empty()>
            <section class="part" id="others">
                <h2>"Also found"</h2>
                <ul class="findings" id="story">{move || findings().into_iter().map(finding_item).collect_view()}</ul>
                <ul class="findings" id="part-together">
                    {move || contradictions().into_iter().map(contradiction_item).collect_view()}
                </ul>
            </section>
        </Show>
    }
}

/// All findings except the headline's, without the steps and warnings that the summary already has.
fn other_findings(result: &PageDiagnosis) -> Vec<Finding> {
    let diagnosis = &result.diagnosis;
    let without_repetition = |finding: &Finding| Finding {
        why: diagnosis.explanation_for(finding),
        first: if finding.first == diagnosis.first || !finding.verdict.needs_attention() {
            NextStep::default()
        } else {
            finding.first.clone()
        },
        ..finding.clone()
    };
    // If only configurations have findings, their own sections are right beside the verdict.
    let is_only_about_configs = (diagnosis.findings.iter())
        .all(|finding| matches!(finding.kind(), FindingKind::Config | FindingKind::Rule(_)));
    let is_listed = |finding: &&Finding| !is_only_about_configs || finding.kind() != FindingKind::Config;
    diagnosis.findings.iter().skip(1).filter(is_listed).map(without_repetition).collect()
}

/// The contradictions that aren't findings of the diagnosis as well.
fn other_contradictions(result: &PageDiagnosis) -> Vec<ConfigFinding> {
    let is_finding = |contradiction: &ConfigFinding| {
        contradiction.severity == Severity::Act
            && result
                .diagnosis
                .findings
                .iter()
                .any(|finding| finding.kind() == FindingKind::Rule(contradiction.rule))
    };
    result.contradictions.iter().filter(|contradiction| !is_finding(contradiction)).cloned().collect()
}

fn finding_item(finding: Finding) -> impl IntoView {
    let follow_up = finding.follow_up().and_then(|(label, fix)| labelled_text(label, fix));
    let (summary, consequence) = finding.headline_parts();
    let (title, consequence) = (summary.to_owned(), consequence.to_owned());
    let Finding { key, verdict, why, since, first, scenario, .. } = finding;
    let since = since.filter(|_| verdict.needs_attention());
    let origin =
        since.map(|at| format!("since about {}", browser::format_time_of_day(at))).unwrap_or_default();
    view! {
        <FindingItem test_id="finding-row" key verdict=Some(verdict) title origin>
            <p>{render_text(&consequence)}" "{render_text(&why)}</p>
            {labelled_text("First", &first.what)}
            {first.command.map(|command| view! { <CommandBlock command /> })}
            {follow_up}
            {scenario.as_deref().map(scenario_link)}
        </FindingItem>
    }
}

fn contradiction_item(finding: ConfigFinding) -> impl IntoView {
    let scenario = finding.scenario();
    let ConfigFinding { rule, severity, what, why, advice, .. } = finding;
    view! {
        <FindingItem key=rule verdict=config_verdict(severity) title=what origin=rule.to_owned()>
            <p>{render_text(&why)}</p>
            {labelled_text("Check", &advice)}
            {scenario.as_deref().map(scenario_link)}
            {rule_link(rule)}
        </FindingItem>
    }
}

/// The inputs and the settings that the verdict is based on.
#[component]
pub(crate) fn Basis() -> impl IntoView {
    let (session, diagnosis) = (expect_context::<ClusterSession>(), expect_context::<DiagnosisMemo>());
    let basis = diagnosis.select(|result| (result.diagnosis.rests_on.clone(), result.settings_note.clone()));
    let settings_view = move |note: String| {
        view! {
            " "<span id="verdict-assumes">{note}</span>" "
            {(!session.page.is_embedded).then(|| view! {
                <button type="button" class="link" id="change-settings" on:click=|_| open_settings()>"Change them"</button>
            })}
        }
    };
    move || {
        basis.get().map(|(inputs, settings)| {
            view! {
                <p class="basis">
                    <span id="verdict-basis">{inputs}</span>
                    {move || session.coverage().map(|coverage| {
                        format!(" {}", describe_coverage(coverage))
                    })}
                    {(!settings.is_empty()).then(|| settings_view(settings))}
                </p>
            }
        })
    }
}
