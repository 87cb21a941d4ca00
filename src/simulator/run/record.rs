use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::health_history::Course;
use super::log_store::{Line, LogStore};
use super::request_failures::{Effects, Request};
use crate::base::time::Instant;
use crate::draw::snapshot::{History, Lane, Milestone, Phase, Topic, Why};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::State;
use crate::dskit::ring::InstanceState;
use crate::sim::{Exit, JournalEntry, JournalEvent, Pod, Simulation, TimedCommand};
use crate::simulator::story::ingester_names::named;
use crate::simulator::story::is_event;
use crate::simulator::story::phrases::{concerned, in_words, store_name};
use crate::simulator::view::series::Series;
use crate::simulator::view::snapshot;

/// Everything seen of a run so far. It stays when the reader goes back in time.
#[derive(Debug, Clone, Default)]
pub struct Record {
    pub history: History,
    pub series: Series,
    /// The log of all pods.
    pub log: LogStore,
    /// How the cluster fared, noted with each sample of the charts.
    pub course: Course,
    /// What came of what was done, noted at the same times.
    effects: Effects,
    /// When processes ended, with their pods and the reason.
    exits: Vec<(Instant, u32, Exit)>,
    /// Number of journal events recorded, since the start.
    taken: u64,
    /// Number of entries read from the current journal, and how many of them were events.
    looked_at: (u64, u64),
    /// The last known state of each unhealthy member.
    members: LiteMap<Arc<str>, State>,
    paused: Vec<bool>,
    /// Ownership, until an instance comes or goes.
    owned: Option<(f64, f64)>,
}

/// The longest time from a command to what it does to a process.
const SAME_MOMENT: Duration = Duration::from_millis(100);

impl Record {
    /// The record of a run at its beginning, with what was running before.
    pub fn of(simulation: &Simulation) -> Self {
        let mut record = Self::default();
        if simulation.pods.iter().any(Pod::is_up) {
            record.history.lanes.resize_with(simulation.pods.len(), Lane::default);
            record.paused.resize(simulation.pods.len(), false);
        }
        for pod in simulation.pods.iter().filter(|pod| pod.is_up()) {
            let slot = pod.process.as_ref().and_then(|process| process.slot(RingKind::Ingester));
            let is_instance = slot.is_some_and(|slot| slot.lifecycler.is_some());
            let phase = if is_instance { Phase::Active } else { Phase::Up };
            record.enter(Some(pod.index), simulation.now(), phase);
        }
        record
    }

    /// Records new entries of the simulation's journal.
    pub fn collect(&mut self, simulation: &Simulation) {
        let journal = &simulation.world.journal;
        let (seen, mut told) = self.looked_at;
        if journal.written() > seen {
            // After going back there may be fewer pods, but the events of the later ones stay.
            let count = simulation.pods.len().max(self.history.lanes.len());
            self.history.lanes.resize_with(count, Lane::default);
            self.paused.resize(count, false);
            for entry in journal.since(seen).filter(|entry| !entry.what.is_message()) {
                told += 1;
                if told > self.taken {
                    self.take(entry, simulation);
                }
            }
            self.looked_at = (journal.written(), journal.told());
            self.taken = self.taken.max(journal.told());
        }
        self.history.explored = self.history.explored.max(simulation.now());
    }

    /// Takes a sample for the charts, if one is due.
    pub fn sample(&mut self, simulation: &Simulation) {
        if simulation.now() >= self.series.next_at() && simulation.now() >= self.history.explored {
            let owned = *self.owned.get_or_insert_with(|| snapshot::ownership_spread(simulation));
            self.series.push(snapshot::sample(simulation, owned));
            self.course.look(simulation);
            self.note_effects(simulation);
        }
    }

    /// When a pod's process last ended by an instant, and why.
    pub fn exit(&self, pod: u32, now: Instant) -> Option<(Instant, Exit)> {
        let ended = self.exits.iter().rev().find(|(at, of, _)| *of == pod && *at <= now);
        ended.map(|(at, _, reason)| (*at, *reason))
    }

    /// Whether the cluster has only just been started: no request has worked yet, which is no reason to worry.
    pub fn is_starting(&self, now: Instant) -> bool {
        /// A start takes less than that, unless something is wrong.
        const PATIENCE: Duration = Duration::from_secs(60);

        let lanes = &self.history.lanes;
        let begins = lanes.iter().filter_map(|lane| Some(lane.phases().first()?.0)).filter(|at| *at <= now);
        begins.max().is_none_or(|at| now.since(at) < PATIENCE)
            && self.course.turns(now).iter().all(|(_, condition)| !condition.is_served())
            && lanes.iter().all(|lane| lane.at(now) != Phase::Down)
    }

    /// Whether some clients' pushes, and queries, were refused in the 30 s before an instant although by the ring everything
    /// works.
    pub fn refusals(&self, now: Instant) -> [bool; 2] {
        self.effects.refusals(now, &self.course)
    }

    /// After the simulation has gone back: everything up to the last recorded event is already known.
    pub fn rewound(&mut self, simulation: &Simulation) {
        let journal = &simulation.world.journal;
        self.looked_at = (journal.written(), journal.told());
    }

    /// Drops everything after the simulation's present, as it will happen differently. All events of this instant
    /// must have been executed.
    pub fn truncate(&mut self, simulation: &Simulation) {
        let now = simulation.now();
        self.history.truncate(now);
        self.history.lanes.truncate(simulation.pods.len());
        self.series.truncate(now);
        self.log.truncate(now);
        self.course.truncate(now);
        self.effects.truncate(now);
        self.exits.retain(|(at, ..)| *at <= now);
        self.taken = simulation.world.journal.told();
        self.members.clear();
        self.owned = None;
        self.paused = simulation.pods.iter().map(|pod| pod.paused).collect();
        self.rewound(simulation);
    }

    fn take(&mut self, entry: &JournalEntry, simulation: &Simulation) {
        let at = entry.at;
        let name =
            || entry.pod.map_or_else(|| Arc::from(""), |pod| Arc::clone(&simulation.pods[pod as usize].name));
        match &entry.what {
            JournalEvent::Log { line, clock } => {
                let pod = entry.pod.unwrap_or(u32::MAX);
                self.log.push(Line { at, pod, line: Arc::clone(line), clock: *clock });
            }
            JournalEvent::Fault { text, .. } => {
                // The journal has the words of a command; the command itself says whom it concerns, and why.
                let is_it = |step: &&TimedCommand| {
                    Instant::START + step.at.0 == at && step.command.describe() == *text
                };
                match simulation.commands().iter().find(is_it) {
                    Some(step) => self.history.milestones.push(told(step, simulation)),
                    // What a pod answers to a command.
                    None if entry.pod.is_some() => self.mark(entry, Topic::Detail, text.clone()),
                    None => self.mark(entry, Topic::Other, text.clone()),
                }
                self.note_pauses(at, simulation);
            }
            JournalEvent::Started { run } => {
                self.enter(entry.pod, at, Phase::Up);
                if *run > 1 && !self.is_told(entry) {
                    self.mark(entry, Topic::Other, format!("{} restarted", name()));
                }
            }
            JournalEvent::Exited { reason } => {
                self.enter(entry.pod, at, Phase::Down);
                self.exits.extend(entry.pod.map(|pod| (at, pod, *reason)));
                let how = match reason {
                    Exit::Stopped => "stopped",
                    Exit::Killed => "was killed",
                    Exit::Failed => "crashed",
                };
                if !(*reason == Exit::Killed && self.is_told(entry)) {
                    self.mark(entry, Topic::Other, format!("{} {how}", name()));
                }
            }
            JournalEvent::Instance { ring, id, state } => {
                self.owned = None;
                if *ring == RingKind::Ingester.name() && *id == name() {
                    let phase = match state {
                        InstanceState::Pending => Phase::Pending,
                        InstanceState::Joining => Phase::Joining,
                        InstanceState::Active => Phase::Active,
                        InstanceState::Leaving => Phase::Leaving,
                        InstanceState::Left => Phase::Up,
                    };
                    self.enter(entry.pod, at, phase);
                }
            }
            JournalEvent::Member { name: member, state } => {
                let news = match state {
                    State::Alive | State::Left => {
                        self.members.remove(member);
                        return;
                    }
                    _ => self.members.insert(Arc::clone(member), *state) != Some(*state),
                };
                if news {
                    let (name, other) = (name(), called(member, simulation));
                    let text = match state {
                        State::Suspect => format!("{name} suspects {other}"),
                        _ => format!("{name} declares {other} dead"),
                    };
                    self.mark(entry, Topic::Detail, text);
                    let pod = simulation.world.pod_of_member(member).map(|(pod, _)| pod);
                    if let Some(milestone) = self.history.milestones.last_mut() {
                        milestone.others.extend(pod);
                    }
                }
            }
            JournalEvent::Readiness { ready, .. } => {
                // If there is no process, a pod that isn't ready is no news.
                let lane = entry.pod.and_then(|pod| self.history.lanes.get(pod as usize));
                if *ready || lane.is_none_or(|lane| lane.at(at) != Phase::Down) {
                    let (topic, how) = match ready {
                        true => (Topic::Ready, "is ready"),
                        false => (Topic::Detail, "is not ready"),
                    };
                    self.mark(entry, topic, format!("{} {how}", name()));
                }
            }
            JournalEvent::Push { error: Some(error), .. } => self.refuse(Request::Push, error, at),
            JournalEvent::Query { error: Some(error), .. } => self.refuse(Request::Query, error, at),
            JournalEvent::Push { .. }
            | JournalEvent::Query { .. }
            | JournalEvent::Packet { .. }
            | JournalEvent::PushPull { .. } => {}
        }
    }

    fn enter(&mut self, pod: Option<u32>, at: Instant, phase: Phase) {
        if let Some(lane) = pod.and_then(|pod| self.history.lanes.get_mut(pod as usize)) {
            lane.enter(at, phase);
        }
    }

    fn mark(&mut self, entry: &JournalEntry, topic: Topic, text: String) {
        let (at, node, text) = (entry.at, entry.pod, text.into());
        self.history.milestones.push(Milestone { at, node, topic, text, ..Milestone::default() });
    }

    /// Whether the command that did this to a pod has said it already.
    fn is_told(&self, entry: &JournalEntry) -> bool {
        let recent = self.history.milestones.iter().rev();
        let mut recent = recent.take_while(|milestone| entry.at.since(milestone.at) < SAME_MOMENT);
        recent.any(|one| one.topic == Topic::Command && entry.pod.is_some_and(|pod| one.concerns(pod)))
    }

    /// A client's request failed. If it was told before that they do, the first answer explains it.
    fn refuse(&mut self, request: Request, error: &str, at: Instant) {
        self.effects.refuse(request, error, at);
        let mut turns = self.history.milestones.iter_mut().rev();
        let last = turns.find(|milestone| milestone.topic == Topic::Requests);
        if let Some(last) = last.filter(|last| last.why.is_none()) {
            last.why = self.effects.answer(at).map(Why::Loki);
        }
    }

    /// Notes what comes of what was done: first what the ring says, then what users meet.
    fn note_effects(&mut self, simulation: &Simulation) {
        let at = simulation.now();
        let [marked, cleared] = self.effects.mark(at, &self.course.watch.unhealthy);
        let pod = |id: &Arc<str>| simulation.pod(id).map(|pod| pod.index);
        let is_whole = self.course.watch.parts() == 1;
        let changes = [
            (&marked, Phase::Active, Phase::Unhealthy, is_whole),
            (&cleared, Phase::Unhealthy, Phase::Active, true),
        ];
        for (ids, from, to, _) in changes.into_iter().filter(|(.., is_shown)| *is_shown) {
            for pod in ids.iter().filter_map(pod) {
                if let Some(lane) =
                    self.history.lanes.get_mut(pod as usize).filter(|lane| lane.at(at) == from)
                {
                    lane.enter(at, to);
                }
            }
        }
        if !marked.is_empty() {
            let text = match is_whole {
                true => {
                    let names = Vec::from_iter(marked.iter().map(|id| &**id));
                    format!("the ring marks {} as UNHEALTHY", named(&names, simulation))
                }
                false => "each part of the cluster marks the others as UNHEALTHY".to_owned(),
            };
            let (node, others) = places(marked.iter().filter_map(pod).collect());
            let text = text.into();
            self.history.milestones.push(Milestone { at, node, others, text, ..Milestone::default() });
        }
        let is_starting = !is_whole && self.is_starting(at);
        if let Some(text) = (!is_starting).then(|| self.effects.turn(at, &self.course)).flatten() {
            let why = self.effects.answer(at).map(Why::Loki);
            let (topic, text) = (Topic::Requests, text.into());
            self.history.milestones.push(Milestone { at, topic, text, why, ..Milestone::default() });
        }
    }

    /// A fault may have paused or resumed processes, which continue in their previous phase.
    fn note_pauses(&mut self, at: Instant, simulation: &Simulation) {
        for (pod, lane) in simulation.pods.iter().zip(&mut self.history.lanes) {
            let was = std::mem::replace(&mut self.paused[pod.index as usize], pod.paused);
            match (was, pod.paused) {
                (false, true) => lane.enter(at, Phase::Paused),
                (true, false) if pod.is_up() => lane.resume(at),
                _ => {}
            }
        }
    }
}

/// The pod behind a member, whose name in memberlist has a random end. If the pod has restarted since, it is called
/// the old one.
fn called(member: &str, simulation: &Simulation) -> String {
    let Some((pod, epoch)) = simulation.world.pod_of_member(member) else { return member.to_owned() };
    let pod = &simulation.pods[pod as usize];
    if pod.is_up() && pod.epoch > epoch { format!("the old {}", pod.name) } else { pod.name.to_string() }
}

/// A command that was carried out.
fn told(step: &TimedCommand, simulation: &Simulation) -> Milestone {
    let (node, others) = places(concerned(&step.command, simulation));
    Milestone {
        at: Instant::START + step.at.0,
        node,
        others,
        is_fault: step.command.hurts(),
        topic: if is_event(&step.command) { Topic::Command } else { Topic::Detail },
        text: in_words(&step.command, true, store_name(simulation)).into(),
        why: (!step.note.is_empty()).then(|| Why::Reason(step.note.as_str().into())),
    }
}

/// Where something stands that is about these pods: at the only one, or at none.
fn places(pods: Vec<u32>) -> (Option<u32>, Vec<u32>) {
    match pods[..] {
        [only] => (Some(only), Vec::new()),
        _ => (None, pods),
    }
}
