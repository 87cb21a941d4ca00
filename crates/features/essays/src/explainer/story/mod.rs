//! Stories: figures that follow a few pods through a run. A lesson's block describes the run, and names the parts of
//! the picture. Those are HTML, so that their text wraps on any screen, also without scripts.

mod answers;
mod cards;
mod frame;
mod joining;
mod log;
mod restart;
mod script;
pub(super) mod timelines;
mod tokens;

use std::collections::BTreeSet;
use std::time::Duration;

use frame::{Frame, render_buttons};
use maud::{Markup, html};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::trace::{LogTopic, Trace, TraceKind};
use ringside_simulator::RunRecord;
use ringside_simulator::pods::details::pod_details;
use script::Script;

use super::drawing::{Drawing, progress};
use super::memo::memoized;
use super::query::Query;
use super::{Explanation, SettingsError};

type Part = fn(&Frame<'_>) -> Markup;

const PARTS: [(&str, Part); 15] = [
    ("output", cards::output),
    ("entries", cards::with_entries),
    ("pushes", cards::with_pushes),
    ("opinions", cards::with_opinions),
    ("roles", cards::with_roles),
    ("answers", answers::render),
    ("chain", joining::chain),
    ("service", joining::service),
    ("calls", joining::calls),
    ("attempts", joining::attempts),
    ("log", log::render),
    ("steps", restart::steps),
    ("status", restart::status),
    ("flush", restart::flush),
    ("tokens", tokens::render),
];

const MAX_SECOND: u64 = 1_200;
const PICTURE_TIME: Duration = Duration::from_millis(600);
const MAX_PLAY_TIME: Duration = Duration::from_secs(4);

/// Draws the story at the second `time`. With `before`, it plays there from that second.
pub(super) fn draw(query: &Query, _width: f64) -> Result<Drawing, SettingsError> {
    let drawings = memoized(&query.without("elapsed"), || draw_all(query));
    let drawings = drawings.as_deref().map_err(Clone::clone)?;
    let last = drawings.len() - 1;
    let progress = progress(query.elapsed()?, MAX_PLAY_TIME.min(PICTURE_TIME * last.max(1) as u32));
    let index = (progress * last as f64) as usize;
    Ok(Drawing { is_animating: index < last, ..drawings[index].clone() })
}

fn draw_all(query: &Query) -> Result<Vec<Drawing>, SettingsError> {
    let script = &Script::read(query)?;
    let first = script.moments[0].second;
    let second = query.number("time", 0..=MAX_SECOND)?.unwrap_or(first);
    let before = query.number("before", 0..=second)?.unwrap_or(second);
    let next = script.next_stop(second).map(|(text, stop)| (text, format!("time={stop}&before={second}")));
    let buttons = render_buttons(next, (second != first).then(|| format!("time={first}"))).into_string();
    let parts = read_parts(query).ok_or_else(|| query.invalid("show"))?;

    let mut simulation = script.spec.start().map_err(|_| query.invalid("do"))?;
    let mut record = RunRecord::new(&simulation);
    // The trace begins earlier, for the first lines of a pod that has just started.
    simulation.run_until(script.origin.saturating_sub(Duration::from_secs(1)));
    let trace = &Trace::record(&mut simulation.clone(), |copy| copy.run_until(script.instant(second)));
    simulation.run_until(script.origin);
    let at_origin = &simulation.clone();
    let subject = query.text("pod").map_or(simulation.pods.first(), |name| simulation.pod(name));
    let subject = subject.ok_or_else(|| query.invalid("pod"))?.index as usize;

    let mut drawings = Vec::new();
    for instant in instants_to_show(trace, script.instant(before), script.instant(second)) {
        simulation.run_until(instant);
        record.read_journal(&simulation);
        let pods = &pod_details(&simulation, Some(&record));
        let frame =
            Frame { script, simulation: &simulation, at_origin, trace, pods, subject: &pods[subject] };
        let explanation = Explanation {
            svg: html! { .story { @for part in &parts { (part(&frame)) } } }.into_string(),
            caption: script.moment_at(second).caption.to_owned(),
            answer: frame.answer().to_owned(),
            ..Explanation::default()
        };
        drawings.push(Drawing { buttons: buttons.clone(), ..explanation.into() });
    }
    drawings.dedup();
    Ok(drawings)
}

fn read_parts(query: &Query) -> Option<Vec<Part>> {
    let find = |wanted| PARTS.iter().find(|(name, _)| *name == wanted).map(|(_, part)| *part);
    query.text("show")?.split(", ").map(find).collect()
}

/// A join only takes milliseconds, so even steps alone would miss it.
fn instants_to_show(trace: &Trace, from: Instant, to: Instant) -> BTreeSet<Instant> {
    const STEP_COUNT: u32 = 20;

    let events = trace.events.iter().filter(|event| match &event.kind {
        TraceKind::Message(message) => joining::dns_answer(message).is_some(),
        TraceKind::Log { topic, .. } => matches!(topic, LogTopic::JoinResult { .. }),
        kind => matches!(kind, TraceKind::RingEntry { .. } | TraceKind::Process(_)),
    });
    let steps = (1..=STEP_COUNT).map(|step| from + to.since(from) * step / STEP_COUNT);
    events.map(|event| event.at).filter(|at| (from..to).contains(at)).chain(steps).collect()
}
