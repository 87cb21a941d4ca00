//! The main events of a run as data: its commands, what happens to its pods, and when requests fail.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::internal::{Change, RunAction, run_steps, sort};

use crate::base::time::Instant;
use crate::loki::service::ServiceLevel;
use crate::sim::{Command, Simulation, TimedCommand};
use crate::simulator::run::pod_events::PodChange;
use crate::simulator::run::record::RunRecord;
use crate::simulator::story::is_main_step;
use crate::simulator::story::phrases::affected_pods;

/// The same change in several pods is one event if they are at most this far apart. Requests must work for
/// longer than this to count as recovered.
const MAX_GAP: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Event {
    /// If several pods are affected, when it has happened to the last one.
    pub(crate) at: Instant,
    pub(super) kind: EventKind,
    pub(super) pods: Vec<Arc<str>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum EventKind {
    Command(TimedCommand),
    Change(Change),
    Pods(PodChange),
    /// `[pushes, queries]` begin to fail, or work again.
    Requests([bool; 2], ServiceLevel),
}

impl Event {
    /// Whether the event is that requests begin to fail.
    pub(crate) const fn is_failure(&self) -> bool {
        matches!(self.kind, EventKind::Requests(_, level) if level.has_failures())
    }
}

/// The recorded events and all commands, also the scheduled ones, oldest first.
pub(crate) fn list_events(record: &RunRecord, simulation: &Simulation) -> Vec<Event> {
    let commands = run_steps(simulation).iter().filter(|step| is_main_step(step)).filter_map(|step| {
        let (pods, kind) = match &step.action {
            RunAction::Command(command) => {
                (affected_pods(command, simulation), EventKind::Command(step.to_timed_command()?))
            }
            RunAction::Change(change) => (
                simulation.select_pods(change.selector()).unwrap_or_default(),
                EventKind::Change(change.clone()),
            ),
        };
        let pods = pods.into_iter().map(|pod| Arc::clone(&simulation.pods[pod as usize].name)).collect();
        Some(Event { at: step.instant(), kind, pods })
    });
    let changes = record.pod_events.iter().map(|event| Event {
        at: event.at,
        kind: EventKind::Pods(event.change),
        pods: event.pod.iter().cloned().collect(),
    });
    let requests = record.service_levels().iter().zip([[true, false], [false, true]]);
    let requests = requests.flat_map(|(levels, requests)| {
        let to_event =
            move |(at, level)| Event { at, kind: EventKind::Requests(requests, level), pods: Vec::new() };
        outage_edges(levels).into_iter().map(to_event)
    });
    let mut all: Vec<_> = commands.chain(changes).chain(requests).collect();
    sort::by_key(&mut all, |event| event.at);
    drop_repeats(&mut all);
    let mut events = Vec::new();
    for event in all {
        merge(&mut events, event);
    }
    events
}

/// When requests begin to fail, fail differently, or work again.
fn outage_edges(levels: &[(Instant, ServiceLevel)]) -> Vec<(Instant, ServiceLevel)> {
    let mut edges = Vec::<(Instant, ServiceLevel)>::new();
    for &(at, level) in levels {
        let level = if level.has_failures() { level } else { ServiceLevel::Works };
        edges.pop_if(|(since, last)| {
            level.has_failures() && !last.has_failures() && at.since(*since) <= MAX_GAP
        });
        if edges.last().map_or(ServiceLevel::Works, |(_, last)| *last) != level {
            edges.push((at, level));
        }
    }
    edges
}

/// Keeps each change of a pod once, until the pod is ready again or gets a command. Otherwise a crash loop, or
/// each further pod that misses a dead one, would fill the list.
fn drop_repeats(events: &mut Vec<Event>) {
    let mut seen = BTreeMap::<Option<Arc<str>>, Vec<PodChange>>::new();
    events.retain(|event| {
        match event.kind {
            EventKind::Pods(change) => {
                let changes = seen.entry(event.pods.first().cloned()).or_default();
                if changes.contains(&change) {
                    return false;
                }
                changes.retain(|earlier| *earlier != PodChange::Ready && change != PodChange::Ready);
                changes.push(change);
            }
            EventKind::Command(_) if event.pods.is_empty() => seen.clear(),
            EventKind::Command(_) | EventKind::Change(_) => {
                event.pods.iter().for_each(|pod| _ = seen.remove(&Some(Arc::clone(pod))))
            }
            EventKind::Requests(..) => {}
        }
        true
    });
}

/// Appends `event`, together with a recent one that says the same of other pods or requests.
fn merge(events: &mut Vec<Event>, mut event: Event) {
    let is_alike = |earlier: &Event| match (&earlier.kind, &event.kind) {
        (EventKind::Command(a), EventKind::Command(b)) => {
            a.at == b.at && discriminant(&a.command) == discriminant(&b.command) && pod_verb(a).is_some()
        }
        (EventKind::Pods(a), EventKind::Pods(b)) => {
            a == b && earlier.pods.is_empty() == event.pods.is_empty()
        }
        (EventKind::Requests(_, a), EventKind::Requests(_, b)) => a == b && earlier.at == event.at,
        _ => false,
    };
    let recent = events.iter().rev().take_while(|earlier| event.at.since(earlier.at) <= MAX_GAP);
    // What follows a command is its effect, and so a new event.
    let is_barrier = |earlier: &Event| matches!(earlier.kind, EventKind::Command(_) | EventKind::Change(_));
    let nearest = recent.enumerate().find(|(_, earlier)| is_alike(earlier) || is_barrier(earlier));
    if let Some((distance, _)) = nearest.filter(|(_, earlier)| is_alike(earlier)) {
        let mut earlier = events.remove(events.len() - 1 - distance);
        earlier.pods.append(&mut event.pods);
        event.pods = earlier.pods;
        if let EventKind::Requests(requests, _) = &mut event.kind {
            *requests = [true; 2];
        }
    }
    events.push(event);
}

/// The verb and its participle, for a command that says nothing but what is done to some pods.
pub(super) fn pod_verb(step: &TimedCommand) -> Option<(&'static str, &'static str)> {
    Some(match step.command {
        Command::Kill { .. } => ("kill", "killed"),
        Command::Terminate { .. } => ("shut down", "shut down"),
        Command::Start { .. } => ("start", "started"),
        Command::Pause { .. } => ("pause", "paused"),
        Command::Resume { .. } => ("resume", "resumed"),
        _ => return None,
    })
}
