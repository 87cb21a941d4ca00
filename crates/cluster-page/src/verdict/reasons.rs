//! What follows the first step: the reason for the verdict, the other findings, and the inputs that
//! they are based on.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::text::render_prose;
use ringside_config::ConfigFinding;
use ringside_doctor::case::assessment::Assessment;
use ringside_doctor::rings::{Finding, Verdict};
use ringside_finding::FindingKind;

use super::diagnosis::DiagnosisMemo;
use crate::live::pods::describe_coverage;
use crate::session::ClusterSession;
use crate::widgets::findings::{
    config_verdict, error_page_link, error_page_of, finding_badge, rule_link, scenario_link,
};
use crate::widgets::prose::{CommandBlock, labelled_text, render_text};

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
        (diagnosis.select(Assessment::other_findings), diagnosis.select(Assessment::other_contradictions));
    let (findings, contradictions) =
        (move || findings.get().unwrap_or_default(), move || contradictions.get().unwrap_or_default());
    // A row outlasts changes of its text, such as an age, so that it stays open.
    let rows = move || findings().into_iter().map(|finding| (finding.key, finding.verdict)).enumerate();
    let row = move |(index, (key, verdict))| {
        let finding = Memo::new(move |_| findings().into_iter().nth(index));
        let title = move || finding.get().map(|finding| render_text(finding.headline_parts().0));
        folded_finding(key, Some(verdict), title, move || finding.get().map(finding_details))
    };
    view! {
        <Show when=move || !findings().is_empty() || !contradictions().is_empty()>
            <section class="part" id="others">
                <h2>"Also found"</h2>
                <ul class="findings" id="story"><For each=rows key=|row| *row children=row /></ul>
                <ul class="findings" id="part-together">
                    {move || contradictions().into_iter().map(contradiction_item).collect_view()}
                </ul>
            </section>
        </Show>
    }
}

fn folded_finding(
    key: &'static str,
    verdict: Option<Verdict>,
    title: impl IntoView,
    details: impl IntoView,
) -> impl IntoView {
    view! {
        <li data-testid="finding-row" data-finding=key data-verdict=verdict.map(Verdict::key)>
            <details class="fold">
                <summary><h3>{title}</h3>{finding_badge(verdict)}</summary>
                <div class="folded">{details}</div>
            </details>
        </li>
    }
}

fn finding_details(finding: Finding) -> impl IntoView {
    let since = finding.since.filter(|_| finding.verdict.needs_attention());
    view! {
        {since.map(|at| view! { <p class="note">"Since about "{browser::format_time_of_day(at)}</p> })}
        <p>{render_text(finding.headline_parts().1)}" "{render_text(&finding.why)}</p>
        {labelled_text("First", &finding.first.what)}
        {finding.first.command.clone().map(|command| view! { <CommandBlock command /> })}
        {finding.follow_up().and_then(|(label, fix)| labelled_text(label, fix))}
        {finding.scenario.as_deref().map(scenario_link)}
    }
}

fn contradiction_item(finding: ConfigFinding) -> impl IntoView {
    let details = view! {
        <p>{render_text(&finding.why)}</p>
        {labelled_text("Check", &finding.advice)}
        {finding.scenario().as_deref().map(scenario_link)}
        {rule_link(finding.rule)}
    };
    folded_finding(finding.rule, config_verdict(finding.severity), render_text(&finding.what), details)
}

/// The inputs that the verdict is based on.
#[component]
pub(crate) fn Basis() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let basis = expect_context::<DiagnosisMemo>().select(|result| result.diagnosis.rests_on.clone());
    let coverage = move || session.coverage().map(describe_coverage);
    move || basis.get().map(|basis| view! { <p class="basis" id="verdict-basis">{basis}" "{coverage}</p> })
}
