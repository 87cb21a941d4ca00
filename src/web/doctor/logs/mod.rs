//! The report on the logs: incidents, routine lines, a timeline, and unknown lines.

pub(super) mod progress;
pub(super) mod reader;
pub(super) mod summary;
mod timeline;
pub(crate) mod worker;

use std::sync::Arc;

use leptos::prelude::*;
use timeline::LogTimeline;

use super::session::ClusterSession;
use super::widgets::folds::{CollapsibleSection, finding_view, unless_in_summary};
use super::widgets::prose::{expandable_list, external_link, labelled_text, render_text};
use crate::base::{query, text};
use crate::doctor::finding::Urgency;
use crate::doctor::logs::{EvidenceLine, Incident, LogReport, RelatedLines, UnknownLine};
use crate::doctor::rings::{Finding, IncidentSection};
use crate::sim::experiment::catalog;

// How many items of each list are shown before the user expands it.
const INITIAL_EVIDENCE_ROWS: usize = 4;
const INITIAL_LINK_ROWS: usize = 3;
const INITIAL_PEER_ROWS: usize = 12;
const INITIAL_UNKNOWN_ROWS: usize = 12;

#[component]
pub(super) fn LogSection() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.has_ring());
    move || session.log_report.get().map(|report| view! { <LogReportView report has_ring=has_ring.get() /> })
}

#[component]
fn LogReportView(report: Arc<LogReport>, has_ring: bool) -> impl IntoView {
    let (routine, incidents) = report.incidents.iter().partition::<Vec<_>, _>(|incident| incident.routine);
    let incidents: Vec<_> = incidents.into_iter().cloned().collect();
    let to_related = |incident: &Incident| RelatedLines {
        id: incident.id.clone(),
        title: incident.title.clone(),
        count: incident.count,
    };
    let routine: Vec<_> = routine.into_iter().map(to_related).collect();
    let top_urgency = incidents.first().map_or(Urgency::Unknown, |first| first.verdict);
    let unknown = report.unknown.clone();
    let others = report.unknown_others;
    view! {
        <CollapsibleSection id="part-log" title=section_title(&report, incidents.len())>
            <p class="note" id="doctor-totals">{describe_totals(&report)}</p>
            {incidents.is_empty().then(|| view! { <p class="soft">"No incidents"</p> })}
            <ul class="findings" id="incidents">
                {incidents.into_iter().enumerate().map(|(index, incident)| {
                    // Open the first incident. The next two are also opened if they are equally urgent and
                    // not harmless.
                    let is_open = index == 0 || index < 3 && incident.verdict == top_urgency && top_urgency > Urgency::Harmless;
                    incident_view(incident, index == 0, is_open, has_ring)
                }).collect_view()}
            </ul>
            {line_count_list(Some("routine"), routine, |lines| format!("Routine: {lines} you can ignore"))}
            <LogTimeline events=report.timeline.clone() />
            {(!unknown.is_empty()).then(|| view! { <UnknownLines unknown others /> })}
        </CollapsibleSection>
    }
}

/// For example, `What the logs say: 2 incidents in 42 lines`.
fn section_title(report: &LogReport, incident_count: usize) -> String {
    let subject = if report.totals.files.len() > 1 { "logs say" } else { "log says" };
    let incidents = text::plural(incident_count as u64, "incident");
    format!("What the {subject}: {incidents} in {}", text::plural(report.totals.lines, "line"))
}

fn describe_totals(report: &LogReport) -> String {
    let totals = &report.totals;
    let mut summary = format!(
        "{}, {} recognised, {}, {}",
        text::plural(totals.lines, "line"),
        text::format_count(totals.matched),
        text::plural(totals.errors, "error"),
        text::plural(totals.warnings, "warning")
    );
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        summary += &format!(", {} to {}", first.to_rfc3339(), last.to_rfc3339());
    }
    summary += &format!(", from {}", text::plural(totals.pods.len() as u64, "pod"));
    if !totals.versions.is_empty() {
        summary += &format!(", Loki {}", totals.versions.join(", "));
    }
    summary.push('.');
    totals.left_out.notes().iter().for_each(|note| summary += &format!(" {note}"));
    summary
}

fn incident_view(incident: Incident, is_first: bool, is_open: bool, has_ring: bool) -> impl IntoView {
    let urgency = incident.verdict;
    let (id, title) = (incident.id.clone(), incident.title.clone());
    let incident = Arc::new(incident);
    finding_view(urgency, urgency.title(), id, title, is_open, move || {
        incident_body(&incident, is_first, has_ring)
    })
}

fn incident_body(incident: &Incident, is_first: bool, has_ring: bool) -> impl IntoView + use<> {
    // Omit the parts of the first (most urgent) incident that the diagnosis summary at the top already shows.
    let is_repeated_by = move |section: IncidentSection| {
        move |candidate: &Finding| is_first && candidate.repeats.contains(&section)
    };
    let evidence = incident.evidence.clone();
    let is_urgent = incident.verdict > Urgency::Harmless;
    let links = if is_urgent { incident.links.clone() } else { Vec::new() };
    view! {
            <p>{render_text(&incident.happened)}</p>
            {unless_in_summary(&incident.why, is_repeated_by(IncidentSection::Why), |reason| view! { <p>{render_text(reason)}</p> })}
            {incident.until.as_deref().and_then(|until| labelled_text("Wait until", until))}
            {if is_urgent && has_ring && incident.asks_rings {
    // The user has already supplied the `/ring` responses that this incident asks for, so the advice comes
    // from the diagnosis.
    view! { <p class="note">"The ring pages that you gave answer that: see the top of this page."</p> }.into_any()
    } else {
    view! {
                    {is_urgent.then(|| unless_in_summary(&incident.check, is_repeated_by(IncidentSection::Check), |check| {
                        labelled_text("Check", check)
                    }))}
                    {is_urgent.then(|| unless_in_summary(&incident.advice(), is_repeated_by(IncidentSection::Fix), |fix| {
                        labelled_text("Do", fix)
                    }))}
                }.into_any()
    }}
            {peer_list(incident)}
            {line_count_list(None, incident.reasons.clone(), |lines| format!("Reason given: {lines}"))}
            {line_count_list(None, incident.symptoms.clone(), |lines| format!("Caused by this: {lines}"))}
            {(!evidence.is_empty()).then(|| view! {
                <ul class="evidence" aria-label="Lines">
                    {expandable_list(evidence, INITIAL_EVIDENCE_ROWS, "lines", evidence_row)}
                </ul>
            })}
            {(!links.is_empty()).then(|| view! {
                <ul class="doctor-links" aria-label="Threads">
                    {expandable_list(links, INITIAL_LINK_ROWS, "links", |link| view! { <li>{external_link(link)}</li> })}
                </ul>
            })}
            {incident.versions.clone().map(|versions| view! { <p class="soft">{versions}</p> })}
            {incident.scenario.as_deref().map(scenario_link)}
        }
}

/// A link to a simulator scenario that shows the same problem.
pub(super) fn scenario_link(scenario: &str) -> impl IntoView + use<> {
    let title = catalog::find(scenario).map(|scenario| scenario.title);
    let url = format!("#/simulate?{}", query::encode([("scenario", scenario)]));
    view! {
        <p class="doctor-show">
            <a class="button" data-testid="show-me" href=url>"Show me"</a>
            <span class="soft">"In the simulator: "{title}</span>
        </p>
    }
}

fn peer_list(incident: &Incident) -> Option<impl IntoView + use<>> {
    let peers = incident.peers.clone();
    (peers.len() > 1).then(|| {
        view! {
            <p class="told"><strong>"About: "</strong></p>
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

/// A collapsed list of kinds of lines with their counts. `format_title` builds the heading from the total,
/// such as "3 lines".
fn line_count_list(
    id: Option<&'static str>,
    kinds: Vec<RelatedLines>,
    format_title: fn(String) -> String,
) -> Option<impl IntoView + use<>> {
    let lines = text::plural(kinds.iter().map(|kind| kind.count).sum(), "line");
    (!kinds.is_empty()).then(|| {
        view! {
            <details class="related" id=id>
                <summary>{format_title(lines)}</summary>
                <ul>
                    {kinds.into_iter().map(|kind| view! {
                        <li>
                            {kind.title}" "
                            <span class="soft">
                                {format!("{}×, ", text::format_count(kind.count))}<span class="mono">{kind.id}</span>
                            </span>
                        </li>
                    }).collect_view()}
                </ul>
            </details>
        }
    })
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
        <section class="panel" aria-labelledby="unknown-title" id="unknown">
            <h2 id="unknown-title">"Unknown warnings and errors"</h2>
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
