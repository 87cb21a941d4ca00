//! What is folded below the steps: the other findings, where to read more, and what the verdict is based on.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_config::{ConfigFinding, Severity};
use ringside_doctor::logs::Incident;
use ringside_doctor::rings::{Finding, Verdict};
use ringside_engine::base::text::plural;
use ringside_finding::FindingKind;

use super::diagnosis::DiagnosisMemo;
use crate::live::pods::describe_coverage;
use crate::session::ClusterSession;
use crate::widgets::fold::Fold;
use crate::widgets::links::{error_page_link, limits_link, rule_link, scenario_link};
use crate::widgets::prose::{CommandBlock, expandable_list, external_link, labelled_text, render_text};

const INITIAL_INCIDENT_ROWS: usize = 5;
const INITIAL_LINK_ROWS: usize = 3;

/// The findings besides the headline's, then the contradictions between inputs, and then the other incidents in
/// the logs. The diagnosis only takes up the most urgent of those.
#[component]
pub(crate) fn OtherFindings() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = expect_context::<DiagnosisMemo>();
    let findings = diagnosis.select(|result| result.other_findings());
    let findings = move || findings.get().unwrap_or_default();
    let contradictions = diagnosis.select(|result| result.other_contradictions());
    let contradictions = move || contradictions.get().unwrap_or_default();
    let incidents = Memo::new(move |_| {
        let report = session.log_report.get();
        let others = report.iter().flat_map(|report| report.incidents.iter().skip(1));
        others.filter(|incident| !incident.routine).cloned().collect::<Vec<_>>()
    });
    let count = Memo::new(move |_| findings().len() + contradictions().len() + incidents.read().len());
    let note = Signal::derive(move || {
        let first = findings().first().map(|finding| finding.brief().to_owned());
        let first = first.or_else(|| Some(contradictions().first()?.what.clone()));
        match (count.get(), first.or_else(|| Some(incidents.read().first()?.title.clone()))) {
            (1, Some(only)) => only.replace('`', ""),
            (count, _) => plural(count as u64, "finding"),
        }
    });
    // A row outlasts changes of its text, such as an age, so that it stays open.
    let rows = move || findings().into_iter().map(|finding| (finding.key, finding.verdict)).enumerate();
    let row = move |(index, (key, verdict)): (usize, (&'static str, Verdict))| {
        let finding = Memo::new(move |_| findings().into_iter().nth(index));
        let title = move || finding.get().map(|finding| render_text(finding.headline_parts().0));
        folded_finding(key.to_owned(), verdict, title, move || finding.get().map(finding_details))
    };
    view! {
        <Show when=move || { count.get() > 0 }>
            <Fold id="others" title="Also found" note>
                <ul class="findings" id="story"><For each=rows key=|row| *row children=row /></ul>
                <ul class="findings" id="part-together">
                    {move || contradictions().into_iter().map(contradiction_item).collect_view()}
                </ul>
                <ul class="findings" id="incidents">
                    {move || expandable_list(incidents.get(), INITIAL_INCIDENT_ROWS, "incidents", incident_item)}
                </ul>
            </Fold>
        </Show>
    }
}

fn folded_finding(
    key: String,
    verdict: Verdict,
    title: impl IntoView,
    details: impl IntoView,
) -> impl IntoView {
    // A remark that doesn't affect the cluster's verdict, such as an offset of the clock, isn't itself healthy.
    let badge = match verdict {
        Verdict::Healthy => None,
        Verdict::Act => Some("verdict-badge bad"),
        Verdict::NoSpare | Verdict::Wait => Some("verdict-badge warn"),
        Verdict::CantTell | Verdict::Harmless => Some("verdict-badge"),
    };
    view! {
        <li data-testid="finding-row" data-finding=key data-verdict=verdict.key()>
            <details class="fold">
                <summary><h3>{title}</h3>{badge.map(|class| view! { <span class=class>{verdict.title()}</span> })}</summary>
                <div class="folded">{details}</div>
            </details>
        </li>
    }
}

fn finding_details(finding: Finding) -> impl IntoView {
    let since = if finding.verdict.needs_attention() { finding.since } else { None };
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
    // A note only informs.
    let verdict = if finding.severity == Severity::Note { Verdict::Healthy } else { finding.severity.into() };
    folded_finding(finding.rule.to_owned(), verdict, render_text(&finding.what), details)
}

fn incident_item(incident: &Incident) -> impl IntoView + use<> {
    let advice = incident.verdict().needs_attention().then(|| {
        view! { {labelled_text("Check", &incident.check)}{labelled_text("Do", &incident.advice())} }
    });
    let details = view! {
        <p>{render_text(&incident.why)}</p>
        {incident.until.as_deref().and_then(|until| labelled_text("Wait until", until))}
        {advice}
        {incident.scenario.as_deref().map(scenario_link)}
        {error_page_link(incident)}
    };
    folded_finding(incident.id.clone(), incident.verdict(), render_text(&incident.title), details.into_any())
}

/// Where the headline's finding is explained.
#[component]
pub(crate) fn About() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = expect_context::<DiagnosisMemo>();
    let scenario = diagnosis.select(|result| result.diagnosis.findings.first()?.scenario.clone());
    let is_from_log = diagnosis.select(|result| result.has_headline_from(FindingKind::Log));
    let is_rejected = diagnosis.select(|result| result.has_headline_from(FindingKind::Rejected));
    let content = Memo::new(move |_| {
        let incident = session.log_report.get().and_then(|report| report.incidents.first().cloned());
        (scenario.get().flatten(), if is_from_log.get() == Some(true) { incident } else { None })
    });
    move || {
        let (scenario, incident) = content.get();
        let error_page = match is_rejected.get() {
            Some(true) => Some(limits_link()),
            _ => incident.as_ref().and_then(error_page_link),
        };
        let title = if incident.is_some() { "About this message" } else { "About this finding" };
        let Incident { links, versions, .. } = incident.unwrap_or_default();
        (scenario.is_some() || error_page.is_some() || !links.is_empty() || versions.is_some()).then(|| {
            view! {
                <Fold id="about" title note="Where to see it, and to read more">
                    {scenario.as_deref().map(scenario_link)}
                    {error_page}
                    <ul class="doctor-links" aria-label="Threads">
                        {expandable_list(links, INITIAL_LINK_ROWS, "links", |link| view! { <li>{external_link(link)}</li> })}
                    </ul>
                    {versions.map(|versions| view! { <p class="note">{versions}</p> })}
                </Fold>
            }
        })
    }
}

/// The inputs that the verdict is based on.
#[component]
pub(crate) fn Basis() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let basis = expect_context::<DiagnosisMemo>().select(|result| result.diagnosis.rests_on.clone());
    let coverage = move || session.coverage().map(describe_coverage);
    move || basis.get().map(|basis| view! { <p class="basis" id="verdict-basis">{basis}" "{coverage}</p> })
}
