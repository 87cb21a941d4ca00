//! "Your lines": what the logs had, without any advice. That is in the steps, and under "Also found".

pub(super) mod progress;
pub(super) mod reader;
pub mod worker;

use leptos::prelude::*;
use ringside_doctor::logs::{
    EvidenceLine, Incident, LogEvent, LogReport, LogTime, RelatedLines, UnknownLine,
};
use ringside_engine::base::text;

use super::session::ClusterSession;
use super::verdict::diagnosis::DiagnosisMemo;
use super::widgets::fold::Fold;
use super::widgets::prose::{expandable_list, render_text};

// How many items of each list are shown before the user expands it.
const INITIAL_INCIDENTS: usize = 5;
const INITIAL_EVIDENCE_ROWS: usize = 2;
const INITIAL_PEER_ROWS: usize = 12;
const INITIAL_UNKNOWN_ROWS: usize = 5;
const INITIAL_EVENT_ROWS: usize = 30;

#[component]
pub(super) fn YourLines() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let skips_logs = expect_context::<DiagnosisMemo>().select(|result| result.skips_logs);
    // There is no diagnosis while files are opened, which must not render the lines again.
    let is_skipped = Memo::new(move |_| skips_logs.get() == Some(true));
    move || {
        let report = session.log_report.get()?;
        if is_skipped.get() {
            let names = text::format_short_list(&report.totals.files, 5);
            return Some(
                view! { <p class="note">"Skipped, as they have no log lines: "{names}</p> }.into_any(),
            );
        }
        Some(lines_view(&report).into_any())
    }
}

fn lines_view(report: &LogReport) -> impl IntoView + use<> {
    let (routine, incidents) =
        report.incidents.iter().cloned().partition::<Vec<_>, _>(|incident| incident.routine);
    let routine: Vec<_> = routine
        .into_iter()
        .map(|Incident { id, title, count, .. }| RelatedLines { id, title, count })
        .collect();
    let (unknown, others) = (report.unknown.clone(), report.unknown_others);
    let mut note = text::plural(report.totals.lines, "line");
    if report.totals.unknown > 0 {
        note += &format!(", with {} that Ringside doesn’t know", text::format_count(report.totals.unknown));
    }
    let totals = describe_totals(report);
    let events = report.timeline.clone();
    view! {
        <Fold id="part-log" title="Your lines" note>
            <p class="note" id="doctor-totals">{totals}</p>
            <ul class="line-groups">{expandable_list(incidents, INITIAL_INCIDENTS, "messages", incident_lines)}</ul>
            {(!unknown.is_empty()).then(|| view! { <UnknownLines unknown others /> })}
            {related_lines("Routine", routine)}
            {(!events.is_empty()).then(|| view! {
                <h3>"Events (UTC)"</h3>
                <ol class="moments">{expandable_list(events, INITIAL_EVENT_ROWS, "events", event_row)}</ol>
            })}
        </Fold>
    }
}

fn event_row(event: &LogEvent) -> impl IntoView + use<> {
    view! {
        <li data-testid="moment">
            <time title=event.at.to_rfc3339()>{event.at.time_of_day()}</time>
            <span>{event.text.clone()}</span>
        </li>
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

fn incident_lines(incident: &Incident) -> impl IntoView + use<> {
    view! {
        <li data-testid="line-group" data-finding=incident.id.clone()>
            <p>{render_text(&incident.happened)}" "<span class="soft mono">{incident.id.clone()}</span></p>
            <ul class="evidence" aria-label="Lines">
                {expandable_list(incident.evidence.clone(), INITIAL_EVIDENCE_ROWS, "lines", evidence_row)}
            </ul>
            {peer_list(incident)}
            {related_lines("Reason given", incident.reasons.clone())}
            {related_lines("Caused by this", incident.symptoms.clone())}
        </li>
    }
}

fn related_lines(label: &str, kinds: Vec<RelatedLines>) -> Option<AnyView> {
    let title = format!("{label}: {}", count_lines(&kinds));
    (!kinds.is_empty()).then(|| view! { <p>{title}</p>{kind_list(kinds)} }.into_any())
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
            <h3>"Unknown warnings and errors"</h3>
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
