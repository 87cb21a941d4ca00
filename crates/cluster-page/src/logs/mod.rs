//! The report on the logs: incidents, routine lines, a timeline, and unknown lines.

pub(super) mod progress;
pub(super) mod reader;
mod timeline;
pub mod worker;

use leptos::prelude::*;
use ringside_doctor::case::assessment::Assessment;
use ringside_doctor::logs::{EvidenceLine, Incident, LogReport, LogTime, RelatedLines, UnknownLine};
use ringside_doctor::rings::IncidentSection;
use ringside_engine::base::text;
use ringside_finding::{FindingKind, Verdict};
use timeline::LogTimeline;

use super::session::ClusterSession;
use super::verdict::diagnosis::DiagnosisMemo;
use super::widgets::findings::{FindingItem, error_page_link, error_page_of, scenario_link};
use super::widgets::fold::Fold;
use super::widgets::prose::{expandable_list, external_link, labelled_text, render_text};

// How many items of each list are shown before the user expands it.
const INITIAL_INCIDENTS: usize = 5;
const INITIAL_EVIDENCE_ROWS: usize = 2;
const INITIAL_LINK_ROWS: usize = 3;
const INITIAL_PEER_ROWS: usize = 12;
const INITIAL_UNKNOWN_ROWS: usize = 5;

/// What the diagnosis already says about an incident, so that its entry in the list needn't.
#[derive(Debug, Clone, Default, PartialEq)]
struct Coverage {
    sections: Vec<IncidentSection>,
    /// The verdict in the light of all inputs. Rings may show that the incident is over.
    verdict: Option<Verdict>,
    has_scenario: bool,
    is_headline: bool,
    /// Whether a finding from the rings stands for the incident. Its steps know more than the log's.
    is_superseded: bool,
}

impl Coverage {
    /// The diagnosis only takes up the most urgent incident.
    fn of_first_incident(result: &Assessment) -> Self {
        let findings = &result.diagnosis.findings;
        let log_finding = findings.iter().find(|finding| finding.kind() == FindingKind::Log);
        Self {
            sections: findings.iter().flat_map(|finding| finding.repeats.iter().copied()).collect(),
            verdict: log_finding.map(|finding| finding.verdict),
            has_scenario: log_finding.is_some_and(|finding| finding.scenario.is_some()),
            is_headline: result.has_headline_from(FindingKind::Log),
            is_superseded: log_finding.is_none()
                && matches!(result.diagnosis.verdict, Verdict::Act | Verdict::NoSpare),
        }
    }
}

#[component]
pub(super) fn LogSection() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.has_ring());
    let diagnosis = expect_context::<DiagnosisMemo>();
    let coverage = diagnosis.select(Coverage::of_first_incident);
    let skips_logs = diagnosis.select(|result| result.skips_logs);
    // There is no diagnosis while files are opened, which must not render the report again.
    let is_skipped = Memo::new(move |_| skips_logs.get() == Some(true));
    move || {
        let report = session.log_report.get()?;
        if is_skipped.get() {
            let names = text::format_short_list(&report.totals.files, 5);
            return Some(
                view! { <p class="note">"Skipped, as they have no log lines: "{names}</p> }.into_any(),
            );
        }
        Some(report_view(&report, coverage, has_ring).into_any())
    }
}

fn report_view(
    report: &LogReport,
    coverage: Memo<Option<Coverage>>,
    has_ring: Memo<bool>,
) -> impl IntoView + use<> {
    let (routine, incidents) = report.incidents.iter().partition::<Vec<_>, _>(|incident| incident.routine);
    let incidents: Vec<_> = incidents.into_iter().cloned().enumerate().collect();
    let to_related = |incident: &Incident| RelatedLines {
        id: incident.id.clone(),
        title: incident.title.clone(),
        count: incident.count,
    };
    let routine: Vec<_> = routine.into_iter().map(to_related).collect();
    let routine_title = format!("Routine: {} you can ignore", count_lines(&routine));
    let (unknown, others) = (report.unknown.clone(), report.unknown_others);
    let incident_row = move |(index, incident): &(usize, Incident)| {
        let (is_first, incident) = (*index == 0, incident.clone());
        move || {
            let coverage = coverage.get().filter(|_| is_first).unwrap_or_default();
            incident_item(&incident, &coverage, has_ring.get())
        }
    };
    let title = if report.totals.files.len() > 1 { "What the logs say" } else { "What the log says" };
    let (totals, events) = (describe_totals(report), report.timeline.clone());
    view! {
        <Fold id="part-log" title open=Signal::derive(move || !has_ring.get())>
            <p class="note" id="doctor-totals">{totals}</p>
            <ul class="findings" id="incidents">
                {expandable_list(incidents, INITIAL_INCIDENTS, "incidents", incident_row)}
            </ul>
            {(!unknown.is_empty()).then(|| view! { <UnknownLines unknown others /> })}
            <div>
                {(!routine.is_empty()).then(|| view! { <Fold id="routine" title=routine_title>{kind_list(routine)}</Fold> })}
                <LogTimeline events />
            </div>
        </Fold>
    }
}

fn describe_totals(report: &LogReport) -> String {
    let totals = &report.totals;
    let mut summary =
        format!("{}, {} recognised", text::plural(totals.lines, "line"), text::format_count(totals.matched));
    // An error that is pasted without its level isn't counted, so "0 errors" would be wrong.
    if totals.errors + totals.warnings > 0 {
        summary += &format!(
            ", {}, {}",
            text::plural(totals.errors, "error"),
            text::plural(totals.warnings, "warning")
        );
    }
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        summary += &format!(", {}", describe_period(first, last));
    }
    summary += &format!(", from {}", text::plural(totals.pods.len() as u64, "pod"));
    if !totals.versions.is_empty() {
        summary += &format!(", Loki {}", totals.versions.join(", "));
    }
    summary.push('.');
    totals.left_out.notes().iter().for_each(|note| summary += &format!(" {note}"));
    summary
}

/// For example, `2026-11-24 02:13:01 to 02:13:06 UTC`.
fn describe_period(first: LogTime, last: LogTime) -> String {
    let date = |at: LogTime| at.to_rfc3339().split('T').next().unwrap_or_default().to_owned();
    let start = format!("{} {}", date(first), first.time_of_day());
    match (date(first) == date(last), first.time_of_day() == last.time_of_day()) {
        (true, true) => format!("{start} UTC"),
        (true, false) => format!("{start} to {} UTC", last.time_of_day()),
        (false, _) => format!("{start} to {} {} UTC", date(last), last.time_of_day()),
    }
}

fn incident_item(incident: &Incident, coverage: &Coverage, has_ring: bool) -> impl IntoView + use<> {
    let is_new = |section| !coverage.sections.contains(&section);
    let verdict = coverage.verdict.unwrap_or_else(|| incident.verdict());
    let is_answered = has_ring && (coverage.is_superseded || incident.asks_rings);
    let advice = (incident.verdict().needs_attention() && !is_answered).then(|| {
        view! {
            {is_new(IncidentSection::Check).then(|| labelled_text("Check", &incident.check))}
            {is_new(IncidentSection::Fix).then(|| labelled_text("Do", &incident.advice()))}
        }
    });
    let evidence = incident.evidence.clone();
    let body = view! {
        <p>{render_text(&incident.happened)}" "{is_new(IncidentSection::Why).then(|| render_text(&incident.why))}</p>
        {incident.until.as_deref().and_then(|until| labelled_text("Wait until", until))}
        {advice}
        {(!evidence.is_empty()).then(|| view! {
            <ul class="evidence" aria-label="Lines">
                {expandable_list(evidence, INITIAL_EVIDENCE_ROWS, "lines", evidence_row)}
            </ul>
        })}
        {incident.scenario.as_deref().filter(|_| !coverage.has_scenario).map(scenario_link)}
        {error_page_of(incident).filter(|_| !coverage.is_headline).map(error_page_link)}
        {incident_background(incident)}
    }
    .into_any();
    let (key, title) = (incident.id.clone(), incident.title.clone());
    view! { <FindingItem origin=key.clone() key verdict=Some(verdict) title>{body}</FindingItem> }
}

/// The collapsed rest of an incident: its peers, related lines, public reports and versions.
fn incident_background(incident: &Incident) -> Option<impl IntoView + use<>> {
    let links = if incident.verdict().needs_attention() { incident.links.clone() } else { Vec::new() };
    let related_lines = |label: &str, kinds: &[RelatedLines]| {
        (!kinds.is_empty()).then(|| {
            view! { <p>{format!("{label}: {}", count_lines(kinds))}</p>{kind_list(kinds.to_vec())} }
                .into_any()
        })
    };
    let link_list = (!links.is_empty()).then(|| {
        view! {
            <ul class="doctor-links" aria-label="Threads">
                {expandable_list(links, INITIAL_LINK_ROWS, "links", |link| view! { <li>{external_link(link)}</li> })}
            </ul>
        }
    });
    let parts = [
        peer_list(incident).map(IntoAny::into_any),
        related_lines("Reason given", &incident.reasons),
        related_lines("Caused by this", &incident.symptoms),
        link_list.map(IntoAny::into_any),
        incident.versions.clone().map(|versions| view! { <p class="note">{versions}</p> }.into_any()),
    ];
    let parts: Vec<_> = parts.into_iter().flatten().collect();
    (!parts.is_empty()).then(|| view! { <Fold title="More about this">{parts}</Fold> })
}

fn peer_list(incident: &Incident) -> Option<impl IntoView + use<>> {
    let peers = incident.peers.clone();
    (peers.len() > 1).then(|| {
        view! {
            <p>"The lines name:"</p>
            <ul class="doctor-peers">
                {expandable_list(peers, INITIAL_PEER_ROWS, "names", |peer| view! {
                    <li>
                        <bdi class="mono">{peer.name.clone()}</bdi>" "
                        <span class="soft">{format!("{}×", text::format_count(peer.count))}</span>
                    </li>
                })}
            </ul>
        }
    })
}

/// The total of several kinds of lines, such as "3 lines".
fn count_lines(kinds: &[RelatedLines]) -> String {
    text::plural(kinds.iter().map(|kind| kind.count).sum(), "line")
}

fn kind_list(kinds: Vec<RelatedLines>) -> impl IntoView {
    let item = |kind: RelatedLines| {
        view! {
            <li>
                {kind.title}" "
                <span class="soft">{format!("{}×, ", text::format_count(kind.count))}<span class="mono">{kind.id}</span></span>
            </li>
        }
    };
    view! { <ul class="copies">{kinds.into_iter().map(item).collect_view()}</ul> }
}

fn evidence_row(evidence: &EvidenceLine) -> impl IntoView + use<> {
    view! {
        <li data-testid="evidence">
            <span class="soft"><bdi>{evidence.file.clone()}</bdi>{format!(":{}", evidence.line)}</span>
            <bdi class="mono">{evidence.text.clone()}</bdi>
        </li>
    }
}

/// The section that counts and lists the warnings and errors that aren't in the catalogue of known log lines.
/// `others` is the number of further lines that aren't listed.
#[component]
fn UnknownLines(unknown: Vec<UnknownLine>, others: u64) -> impl IntoView {
    let count = unknown.iter().map(|line| line.count).sum::<u64>() + others;
    view! {
        <section class="part" id="unknown">
            <h2>"Unknown warnings and errors"</h2>
            <p class="note">
                {format!("{} that Ringside doesn’t know. They don’t count for the verdict.", text::plural(count, "line"))}
            </p>
            <ul class="evidence">
                {expandable_list(unknown, INITIAL_UNKNOWN_ROWS, "kinds", |line| view! {
                    <li data-testid="unknown">
                        <span class="soft">
                            {format!("{}× {}, ", text::format_count(line.count), line.level)}
                            <bdi>{line.example.file.clone()}</bdi>{format!(":{}", line.example.line)}
                        </span>
                        <bdi class="mono">{line.text.clone()}</bdi>
                    </li>
                })}
            </ul>
            {(others > 0).then(|| view! { <p class="note">{format!("and {} more", text::plural(others, "line"))}</p> })}
        </section>
    }
}
