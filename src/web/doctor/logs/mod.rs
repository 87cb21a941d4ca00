//! What logs say: incidents, routine lines, a timeline, and unknown lines.

pub(super) mod progress;
pub(super) mod reader;
pub(super) mod summary;
mod timeline;
pub(crate) mod worker;

use std::sync::Arc;

use leptos::prelude::*;
use timeline::LogTimeline;

use super::session::ClusterSession;
use super::widgets::folds::{Fold, finding, unless_told};
use super::widgets::prose::{cut, outside, prose, told};
use crate::base::{query, text};
use crate::doctor::logs::{Evidence, Incident, Reading, Related, UnknownLine, Verdict};
use crate::doctor::rings::{Finding, Part};
use crate::sim::experiment::catalog;

/// Lines of evidence shown at first.
const EVIDENCE: usize = 4;
/// Links shown at first.
const LINKS: usize = 3;
/// Peers named at first.
const PEERS: usize = 12;
/// Kinds of unknown lines shown at first.
const UNKNOWN: usize = 12;

#[component]
pub(super) fn Logs() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.has_ring());
    move || session.log.get().map(|reading| view! { <Log reading has_ring=has_ring.get() /> })
}

#[component]
fn Log(reading: Arc<Reading>, has_ring: bool) -> impl IntoView {
    let (routine, told) = reading.incidents.iter().partition::<Vec<_>, _>(|incident| incident.routine);
    let told = Vec::from_iter(told.into_iter().cloned());
    let line = |one: &Incident| Related { id: one.id.clone(), title: one.title.clone(), count: one.count };
    let routine = Vec::from_iter(routine.into_iter().map(line));
    let most = told.first().map_or(Verdict::Unknown, |first| first.verdict);
    let unknown = reading.unknown.clone();
    let others = reading.unknown_others;
    view! {
        <Fold id="part-log" title=title(&reading, told.len())>
            <p class="note" id="doctor-totals">{totals(&reading)}</p>
            {told.is_empty().then(|| view! { <p class="soft">"No incidents"</p> })}
            <ul class="findings" id="incidents">
                {told.into_iter().enumerate().map(|(place, incident)| {
                    // Shows the first incident and equally urgent ones, up to a screenful.
                    let is_open = place == 0 || place < 3 && incident.verdict == most && most > Verdict::Harmless;
                    one(incident, place == 0, is_open, has_ring)
                }).collect_view()}
            </ul>
            {counted(Some("routine"), routine, |lines| format!("Routine: {lines} you can ignore"))}
            <LogTimeline moments=reading.timeline.clone() />
            {(!unknown.is_empty()).then(|| view! { <Unknown unknown others /> })}
        </Fold>
    }
}

/// `What the logs say: 2 incidents in 42 lines`
fn title(reading: &Reading, incidents: usize) -> String {
    let logs = if reading.totals.files.len() > 1 { "logs say" } else { "log says" };
    let incidents = text::plural(incidents as u64, "incident");
    format!("What the {logs}: {incidents} in {}", text::plural(reading.totals.lines, "line"))
}

fn totals(reading: &Reading) -> String {
    let totals = &reading.totals;
    let mut said = format!(
        "{}, {} recognised, {}, {}",
        text::plural(totals.lines, "line"),
        text::count(totals.matched),
        text::plural(totals.errors, "error"),
        text::plural(totals.warnings, "warning")
    );
    if let (Some(first), Some(last)) = (totals.first, totals.last) {
        said += &format!(", {} to {}", first.to_text(), last.to_text());
    }
    said += &format!(", from {}", text::plural(totals.pods.len() as u64, "pod"));
    if !totals.versions.is_empty() {
        said += &format!(", Loki {}", totals.versions.join(", "));
    }
    said.push('.');
    totals.left_out.notes().iter().for_each(|note| said += &format!(" {note}"));
    said
}

fn one(incident: Incident, is_first: bool, is_open: bool, has_ring: bool) -> impl IntoView {
    let urgency = incident.verdict;
    let (id, title) = (incident.id.clone(), incident.title.clone());
    let incident = Arc::new(incident);
    finding(urgency, urgency.title(), id, title, is_open, move || body(&incident, is_first, has_ring))
}

fn body(incident: &Incident, is_first: bool, has_ring: bool) -> impl IntoView + use<> {
    // The answer already has parts of the most urgent incident.
    let tells = move |part: Part| move |found: &Finding| is_first && found.repeats.contains(&part);
    let evidence = incident.evidence.clone();
    let is_urgent = incident.verdict > Verdict::Harmless;
    let links = if is_urgent { incident.links.clone() } else { Vec::new() };
    view! {
        <p>{prose(&incident.happened)}</p>
        {unless_told(&incident.why, tells(Part::Why), |why| view! { <p>{prose(why)}</p> })}
        {incident.until.as_deref().and_then(|until| told("Wait until", until))}
        {match is_urgent && has_ring && incident.asks_rings {
            // What to do follows from them, not from this line.
            true => view! { <p class="note">"The ring pages that you gave answer that: see the top of this page."</p> }.into_any(),
            false => view! {
                {is_urgent.then(|| unless_told(&incident.check, tells(Part::Check), |check| told("Check", check)))}
                {is_urgent.then(|| unless_told(&incident.advice(), tells(Part::Fix), |fix| told("Do", fix)))}
            }.into_any(),
        }}
        {peers(incident)}
        {counted(None, incident.reasons.clone(), |lines| format!("Reason given: {lines}"))}
        {counted(None, incident.symptoms.clone(), |lines| format!("Caused by this: {lines}"))}
        {(!evidence.is_empty()).then(|| view! {
            <ul class="evidence" aria-label="Lines">{cut(evidence, EVIDENCE, "lines", line)}</ul>
        })}
        {(!links.is_empty()).then(|| view! {
            <ul class="doctor-links" aria-label="Threads">{cut(links, LINKS, "links", |link| view! { <li>{outside(link)}</li> })}</ul>
        })}
        {incident.versions.clone().map(|versions| view! { <p class="soft">{versions}</p> })}
        {incident.scenario.as_deref().map(show_me)}
    }
}

/// A link to a scenario that shows the same.
pub(super) fn show_me(scenario: &str) -> impl IntoView + use<> {
    let title = catalog::find(scenario).map(|scenario| scenario.title);
    let address = format!("#/simulate?{}", query::write([("scenario", scenario)]));
    view! {
        <p class="doctor-show">
            <a class="button" data-testid="show-me" href=address>"Show me"</a>
            <span class="soft">"In the simulator: "{title}</span>
        </p>
    }
}

fn peers(incident: &Incident) -> Option<impl IntoView + use<>> {
    let peers = incident.peers.clone();
    (peers.len() > 1).then(|| {
        view! {
            <p class="told"><strong>"About: "</strong></p>
            <ul class="doctor-peers">
                {cut(peers, PEERS, "names", |peer| view! {
                    <li><bdi class="mono">{peer.name.clone()}</bdi>" "<span class="soft">{format!("{}\u{d7}", text::count(peer.count))}</span></li>
                })}
            </ul>
        }
    })
}

/// Kinds of lines with how many there are, folded. The title says how many lines that makes.
fn counted(
    id: Option<&'static str>,
    all: Vec<Related>,
    title: fn(String) -> String,
) -> Option<impl IntoView + use<>> {
    let lines = text::plural(all.iter().map(|one| one.count).sum(), "line");
    (!all.is_empty()).then(|| {
        view! {
            <details class="related" id=id>
                <summary>{title(lines)}</summary>
                <ul>
                    {all.into_iter().map(|one| view! {
                        <li>{one.title}" "<span class="soft">{format!("{}\u{d7}, ", text::count(one.count))}<span class="mono">{one.id}</span></span></li>
                    }).collect_view()}
                </ul>
            </details>
        }
    })
}

/// A log line as plain text.
fn line(evidence: &Evidence) -> impl IntoView + use<> {
    view! {
        <li data-testid="evidence">
            <span class="soft"><bdi>{evidence.file.clone()}</bdi>{format!(":{}", evidence.line)}</span>
            <bdi class="mono">{evidence.text.clone()}</bdi>
        </li>
    }
}

/// Unknown lines are counted and shown, never interpreted.
#[component]
fn Unknown(unknown: Vec<UnknownLine>, others: u64) -> impl IntoView {
    let count = unknown.iter().map(|line| line.count).sum::<u64>() + others;
    view! {
        <section class="panel" aria-labelledby="unknown-title" id="unknown">
            <h2 id="unknown-title">"Unknown warnings and errors"</h2>
            <p class="note">{format!("{} that Ringside doesn\u{2019}t know. They don\u{2019}t count for the verdict.", text::plural(count, "line"))}</p>
            <ul class="evidence">
                {cut(unknown, UNKNOWN, "kinds", |line| view! {
                    <li data-testid="unknown">
                        <span class="soft">{format!("{}\u{d7} {}, ", text::count(line.count), line.level)}<bdi>{line.example.file.clone()}</bdi>{format!(":{}", line.example.line)}</span>
                        <bdi class="mono">{line.text.clone()}</bdi>
                    </li>
                })}
            </ul>
            {(others > 0).then(|| view! { <p class="note">{format!("and {} more", text::plural(others, "line"))}</p> })}
        </section>
    }
}
