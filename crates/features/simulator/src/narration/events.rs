//! The main events of a run as data: its commands, what happens to its pods, when requests fail, and what becomes
//! of its log lines.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::timeline::{LineLevel, RequestState};
use ringside_engine::base::sort;
use ringside_engine::base::time::Instant;
use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::{Command, Simulation, TimedCommand};

use crate::run::pod_events::PodChange;
use crate::run::record::RunRecord;
use crate::story::phrases::affected_pods;
use crate::story::{is_main_step, prelude};

/// The same change in several pods is one event if they are at most this far apart. Requests must work for
/// longer than this to count as recovered.
const MAX_GAP: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// If several pods are affected, when it has happened to the first one, and to the last.
    pub at: Instant,
    pub(super) last_at: Instant,
    pub(super) kind: EventKind,
    pub(super) pods: Vec<Arc<str>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum EventKind {
    Command(TimedCommand),
    Pods(PodChange),
    /// `[pushes, queries]` begin to fail, or work again.
    Requests([bool; 2], ServiceLevel),
    Lines(LineLevel),
}

impl Event {
    const fn new(at: Instant, kind: EventKind, pods: Vec<Arc<str>>) -> Self {
        Self { at, last_at: at, kind, pods }
    }

    /// Whether a person or a script caused it.
    pub(crate) const fn is_action(&self) -> bool {
        matches!(self.kind, EventKind::Command(_))
    }
}

/// The recorded events and all commands, also the scheduled ones, oldest first.
pub(crate) fn list_events(record: &RunRecord, simulation: &Simulation) -> Vec<Event> {
    let commands = simulation.steps().iter().filter(|step| is_main_step(step)).map(|step| {
        let pods = affected_pods(&step.command, simulation).into_iter();
        let pods = pods.map(|pod| Arc::clone(&simulation.pods[pod as usize].name)).collect();
        Event::new(step.instant(), EventKind::Command(step.clone()), pods)
    });
    let changes = record.pod_events.iter().map(|event| {
        Event::new(event.began_at(), EventKind::Pods(event.change), event.pod.iter().cloned().collect())
    });
    let requests = record.service_levels().iter().zip([[true, false], [false, true]]);
    let requests = requests.flat_map(|(levels, requests)| {
        let to_event = move |(at, level)| Event::new(at, EventKind::Requests(requests, level), Vec::new());
        outage_edges(levels).into_iter().map(to_event)
    });
    let bars = record.lines.bars().into_iter().skip_while(|bar| bar.level <= LineLevel::NoneAccepted);
    let lines = bars.map(|bar| Event::new(bar.from, EventKind::Lines(bar.level), Vec::new()));
    let mut all: Vec<_> = commands.chain(changes).chain(requests).chain(lines).collect();
    let story_start = prelude::end(simulation);
    all.retain(|event| event.at >= story_start);
    sort::by_key(&mut all, |event| event.at);
    drop_repeats(&mut all);
    let mut events = Vec::new();
    for event in all {
        merge(&mut events, event, simulation.now());
    }
    // What matters about a start is when it is complete.
    for event in events.iter_mut().filter(|event| event.kind == EventKind::Pods(PodChange::Ready)) {
        event.at = event.last_at;
    }
    sort::by_key(&mut events, |event| event.at);
    events
}

/// When requests begin to fail, fail differently, or work again.
fn outage_edges(levels: &[(Instant, RequestState)]) -> Vec<(Instant, ServiceLevel)> {
    let mut edges = Vec::<(Instant, ServiceLevel)>::new();
    for &(at, RequestState { level, .. }) in levels {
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
            // These don't change what pods know of each other.
            EventKind::Command(TimedCommand {
                command: Command::Skip { .. } | Command::ObjectStore { .. } | Command::Gateway { .. },
                ..
            }) => {}
            EventKind::Command(_) if event.pods.is_empty() => seen.clear(),
            EventKind::Command(_) => {
                event.pods.iter().for_each(|pod| _ = seen.remove(&Some(Arc::clone(pod))))
            }
            EventKind::Requests(..) | EventKind::Lines(_) => {}
        }
        true
    });
}

/// Appends `event`, or adds it to a recent one that says the same of other pods or requests. What has happened by
/// `now` stays apart from what is to come.
fn merge(events: &mut Vec<Event>, mut event: Event, now: Instant) {
    for earlier in events.iter_mut().rev() {
        if is_alike(earlier, &event) && (earlier.at <= now) == (event.at <= now) {
            earlier.pods.append(&mut event.pods);
            earlier.last_at = event.at;
            if let EventKind::Requests(requests, _) = &mut earlier.kind {
                *requests = [true; 2];
            }
            return;
        }
        // What follows a command is its effect, and so a new event.
        if matches!(earlier.kind, EventKind::Command(_)) {
            break;
        }
    }
    events.push(event);
}

fn is_alike(earlier: &Event, later: &Event) -> bool {
    let gap = later.at.since(earlier.last_at);
    let have_pods = !earlier.pods.is_empty() && !later.pods.is_empty();
    match (&earlier.kind, &later.kind) {
        (EventKind::Command(a), EventKind::Command(b)) => {
            let lose_disks =
                matches!((&a.command, &b.command), (Command::LoseDisk { .. }, Command::LoseDisk { .. }));
            gap.is_zero() && (lose_disks || have_pods && pod_verb(a).is_some() && pod_verb(a) == pod_verb(b))
        }
        (EventKind::Pods(a), EventKind::Pods(b)) => a == b && gap <= MAX_GAP && have_pods,
        (EventKind::Requests(_, a), EventKind::Requests(_, b)) => a == b && gap.is_zero(),
        _ => false,
    }
}

/// The verb and its participle, for a command that says nothing but what is done to some pods.
pub(super) fn pod_verb(step: &TimedCommand) -> Option<(&'static str, &'static str)> {
    Some(match step.command {
        Command::Kill { .. } => ("kill", "killed"),
        Command::Terminate { .. } => ("shut down", "shut down"),
        Command::Start { .. } => ("start", "started"),
        Command::Pause { .. } => ("pause", "paused"),
        Command::Resume { .. } => ("resume", "resumed"),
        Command::Forget { .. } => ("forget", "forgotten"),
        _ => return None,
    })
}
