//! Selects from a trace what a space-time diagram shows.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use ringside_engine::base::logfmt::{Level, LogLine};
use ringside_engine::base::text::{format_count, plural};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::{MemberState, MemberUpdate};
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::trace::{
    LogTopic, MessageContent, Peer, ProcessChange, Trace, TraceEvent, TraceKind, TracedMessage,
};
use ringside_engine::sim::{DnsAnswer, member_state_label};

use super::band::{Segment, member_role};
use super::{Arrow, Band, Fate, Lane, Pin, SpaceTime, Timer};
use crate::palette::Role;

const MAX_LANES: usize = 7;
/// More routine messages would only be a grey area.
const MAX_ROUTINE_ARROWS: usize = 500;

/// What a diagram is about.
#[derive(Debug, Clone)]
pub struct Focus {
    /// The pod in the first lane.
    pub observer: u32,
    pub subject: Subject,
    /// The events to show, by their index in the trace. What led to them is shown as well.
    pub events: Vec<usize>,
    /// The log line whose causes are highlighted.
    pub chosen: Option<usize>,
    pub start: Instant,
    pub end: Instant,
    pub shows_routine: bool,
}

/// What the band shows the observer's belief about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// A pod, which gets the last lane.
    Member(u32),
    Ring,
}

impl SpaceTime {
    pub fn new(trace: &Trace, focus: &Focus) -> Self {
        let chosen_pod = focus.chosen.map(|line| trace.events[line].pod);
        let mut shown = trace.with_causes(focus.events.iter().copied().chain(focus.chosen));
        // Other pods' probes are reduced to their ping, or they would bury the observer's.
        shown.retain(|index| {
            let event = &trace.events[*index];
            let is_detailed = |pod: u32| pod == focus.observer || Some(pod) == chosen_pod;
            (focus.start..=focus.end).contains(&event.at)
                && event.message().and_then(indirect_prober).is_none_or(is_detailed)
        });
        let highlighted = focus.chosen.map(|line| trace.with_causes([line]));
        let is_faded = |index: usize| highlighted.as_ref().is_some_and(|causes| !causes.contains(&index));
        let (peers, hidden_count) = choose_peers(trace, focus, &shown);
        let lane_of = |peer: Peer| peers.iter().position(|other| *other == peer);
        let mut diagram = Self {
            start: focus.start,
            end: focus.end,
            lanes: peers.iter().map(|peer| build_lane(trace, focus, *peer)).collect(),
            band: build_band(trace, focus),
            arrows: Vec::new(),
            routine: Vec::new(),
            timers: Vec::new(),
            pins: Vec::new(),
            omissions: Vec::new(),
            stage_height: None,
        };
        if hidden_count > 0 {
            diagram.omissions.push(format!("{} involved", plural(hidden_count as u64, "more pod")));
        }
        let to_arrow = |index: usize| {
            let (event, message) = (&trace.events[index], trace.events[index].message()?);
            let (role, label, is_reply) = describe_message(message, event, focus);
            let arrives_at = message.read_at.filter(|_| !message.has_waited).or(message.arrives_at);
            Some(Arrow {
                from: lane_of(message.from)?,
                to: lane_of(message.to)?,
                sent_at: event.at,
                arrives_at: arrives_at.unwrap_or(event.at).max(event.at + Duration::from_micros(100)),
                fate: fate_of(message, trace.end),
                is_reply,
                role,
                label,
                is_faded: is_faded(index),
            })
        };
        let causes_line: BTreeSet<_> = (shown.iter().map(|index| &trace.events[*index]))
            .filter(|event| event.log_line().is_some())
            .flat_map(|line| line.causes.iter().copied())
            .collect();
        for &index in &shown {
            let event = &trace.events[index];
            diagram.arrows.extend(to_arrow(index));
            let Some(lane) = lane_of(Peer::Pod(event.pod)) else { continue };
            let shown_cause = event.causes.first().filter(|cause| shown.contains(cause));
            match (&event.kind, shown_cause.map(|cause| &trace.events[*cause])) {
                // The band shows the observer's countdown.
                (TraceKind::Timeout, Some(TraceEvent { kind: TraceKind::Countdown { .. }, .. }))
                    if lane == 0 => {}
                (TraceKind::Timeout, Some(first)) if lane == 0 || causes_line.contains(&index) => {
                    let from = first.at.max(focus.start);
                    diagram.timers.push(Timer { lane, from, to: event.at, is_faded: is_faded(index) });
                }
                (TraceKind::Log { line, topic }, _) => {
                    let is_main_line = focus.events.contains(&index) && *topic != LogTopic::Join;
                    let pin = Pin {
                        event: index,
                        lane,
                        at: event.at,
                        level: line.level,
                        text: shorten(line),
                        has_callout: focus.chosen.map_or(is_main_line, |line| line == index),
                        is_faded: is_faded(index),
                    };
                    diagram.add_pin(pin, focus);
                }
                _ => {}
            }
        }
        if focus.shows_routine {
            let mut ids: BTreeSet<_> =
                shown.iter().filter_map(|index| trace.events[*index].message()?.id).collect();
            let routine = trace.find(|event| (focus.start..focus.end).contains(&event.at)).filter(|index| {
                trace.events[*index].message().is_some_and(|message| {
                    let has_lanes = lane_of(message.from).and(lane_of(message.to)).is_some();
                    has_lanes && !shown.contains(index) && message.id.is_none_or(|id| ids.insert(id))
                })
            });
            let routine: Vec<_> = routine.collect();
            let step = routine.len().div_ceil(MAX_ROUTINE_ARROWS).max(1);
            if step > 1 {
                diagram.omissions.push(format!("1 in {} routine messages", format_count(step as u64)));
            }
            diagram.routine = routine.into_iter().step_by(step).filter_map(to_arrow).collect();
        }
        diagram
    }

    /// Lines that a pod writes at the same moment share a pin: that of a line in focus, or else of the last line.
    fn add_pin(&mut self, pin: Pin, focus: &Focus) {
        let is_in_focus = |pin: &Pin| focus.chosen == Some(pin.event) || focus.events.contains(&pin.event);
        match self.pins.iter_mut().find(|other| (other.lane, other.at) == (pin.lane, pin.at)) {
            Some(other) if is_in_focus(other) && focus.chosen != Some(pin.event) => {}
            Some(other) => *other = pin,
            None => self.pins.push(pin),
        }
    }
}

/// A line's level and message, and its error if that is short.
fn shorten(line: &LogLine) -> String {
    let error = line.fields.iter().find(|(name, value)| *name == "err" && value.len() <= 30);
    let error = error.map_or_else(String::new, |(_, value)| format!(" err={value:?}"));
    format!("level={} msg={:?}{error}", line.level.name(), line.message)
}

/// The pod whose probe this message helps with; `None` for a direct ping and for all other messages.
fn indirect_prober(message: &TracedMessage) -> Option<u32> {
    match (&message.content, message.from, message.to) {
        (MessageContent::Ping { requester }, ..) => *requester,
        (MessageContent::IndirectPing, Peer::Pod(pod), _) | (MessageContent::Nack, _, Peer::Pod(pod)) => {
            Some(pod)
        }
        _ => None,
    }
}

/// The peers that get a lane, in order, and how many more take part. Those that take part first are kept.
fn choose_peers(trace: &Trace, focus: &Focus, shown: &BTreeSet<usize>) -> (Vec<Peer>, usize) {
    let observer = Peer::Pod(focus.observer);
    let subject = match focus.subject {
        Subject::Member(pod) => Peer::Pod(pod),
        Subject::Ring => observer,
    };
    let taking_part =
        shown.iter().map(|index| &trace.events[*index]).flat_map(|event| match event.message() {
            Some(message) => [message.from, message.to],
            None => [Peer::Pod(event.pod); 2],
        });
    let mut seen = BTreeSet::new();
    let mut peers: Vec<_> =
        [observer, subject].into_iter().chain(taking_part).filter(|peer| seen.insert(*peer)).collect();
    peers.truncate(MAX_LANES);
    peers.sort_by_key(|peer| (*peer != observer, *peer == subject, *peer));
    let hidden_count = seen.len() - peers.len();
    (peers, hidden_count)
}

fn build_lane(trace: &Trace, focus: &Focus, peer: Peer) -> Lane {
    let mut changes = Vec::new();
    let name = match peer {
        Peer::Dns => "DNS".to_owned(),
        Peer::Store => "Store".to_owned(),
        Peer::Unknown(address) => address.to_string(),
        Peer::Pod(pod) => trace.pod_names[pod as usize].to_string(),
    };
    if matches!(peer, Peer::Dns | Peer::Store) {
        changes.push((focus.start, ProcessChange::WasRunning));
    }
    for event in trace.events.iter().filter(|event| Peer::Pod(event.pod) == peer && event.at <= focus.end) {
        match event.kind {
            TraceKind::Process(change) if event.at >= focus.start => changes.push((event.at, change)),
            TraceKind::Process(ProcessChange::Exited(_)) => changes.clear(),
            TraceKind::Process(ProcessChange::Paused) => changes = vec![(focus.start, ProcessChange::Paused)],
            TraceKind::Process(_) => changes = vec![(focus.start, ProcessChange::WasRunning)],
            _ => {}
        }
    }
    Lane { peer, name, hue: None, changes }
}

fn build_band(trace: &Trace, focus: &Focus) -> Option<Band> {
    let events = trace.events.iter().filter(|event| event.at <= focus.end);
    let (mut segments, mut countdown) = (Vec::<Segment>::new(), Vec::new());
    let mut add_segment = |at: Instant, role: Role, texts: Vec<String>| {
        let from = at.max(focus.start);
        segments.pop_if(|last| last.from == from);
        if segments.last().is_none_or(|last| (last.role, &last.texts) != (role, &texts)) {
            segments.push(Segment { from, role, texts });
        }
    };
    let about = match focus.subject {
        Subject::Member(subject) => {
            let mut is_first = true;
            for event in events.filter(|event| event.pod == focus.observer) {
                match event.kind {
                    TraceKind::Belief { about, from, to, incarnation } if about == subject => {
                        if let Some(from) = from.filter(|_| is_first) {
                            // A suspicion names the incarnation that was alive until then.
                            let known = (to == MemberState::Suspect).then_some(incarnation);
                            add_segment(focus.start, member_role(from), member_texts(from, known));
                        }
                        add_segment(event.at, member_role(to), member_texts(to, Some(incarnation)));
                        is_first = false;
                    }
                    TraceKind::Countdown { about, deadline }
                        if about == subject && event.at >= focus.start =>
                    {
                        countdown.push((event.at, deadline));
                    }
                    _ => {}
                }
            }
            trace.pod_names[subject as usize].to_string()
        }
        Subject::Ring => {
            let mut states = BTreeMap::new();
            for event in events.filter(|event| event.pod == focus.observer) {
                match &event.kind {
                    TraceKind::RingEntry { id, state } => drop(states.insert(id, *state)),
                    TraceKind::Process(ProcessChange::Exited(_)) => states.clear(),
                    // What the pod knew before isn't in the trace.
                    TraceKind::Process(ProcessChange::WasRunning) => return None,
                    _ => continue,
                }
                let count = states.values().filter(|state| **state == InstanceState::Active).count();
                if count == 0 {
                    let texts = vec!["no ACTIVE ingester yet".into(), "empty".into()];
                    add_segment(event.at, Role::InkSoft, texts);
                    continue;
                }
                let (role, noun) =
                    if count == 1 { (Role::Warn, "ingester") } else { (Role::Good, "ingesters") };
                let texts =
                    vec![format!("a ring of {count} {noun}"), format!("ring of {count}"), count.to_string()];
                add_segment(event.at, role, texts);
            }
            "the ring".to_owned()
        }
    };
    let title =
        [format!("What {} believes", trace.pod_names[focus.observer as usize]), format!("about {about}")];
    (!segments.is_empty()).then_some(Band { title, segments, countdown })
}

fn member_texts(state: MemberState, incarnation: Option<u32>) -> Vec<String> {
    let label = member_state_label(state);
    match incarnation.filter(|_| state == MemberState::Alive) {
        Some(number) => vec![format!("{label}, incarnation {number}"), label.to_owned()],
        None => vec![label.to_owned()],
    }
}

fn fate_of(message: &TracedMessage, end: Instant) -> Fate {
    let is_in_flight = message.arrives_at.is_some_and(|at| at > end);
    if message.has_waited {
        Fate::Waiting
    } else if message.read_at.is_some() || is_in_flight {
        Fate::Read
    } else {
        Fate::Lost
    }
}

/// The colour and the label of a message, and whether it is a reply.
fn describe_message(message: &TracedMessage, event: &TraceEvent, focus: &Focus) -> (Role, String, bool) {
    let is_to_observer = message.to == Peer::Pod(focus.observer);
    let (role, label, is_reply) = match &message.content {
        MessageContent::Ping { requester: None } if event.pod == focus.observer => (Role::Ink, "ping", false),
        MessageContent::Ping { requester: None } => (Role::InkSoft, "its own ping", false),
        MessageContent::Ping { .. } => (Role::Ink, "", false),
        MessageContent::IndirectPing => (Role::Ink, "“ping it for me”", false),
        MessageContent::Ack => (Role::Good, "ack", true),
        MessageContent::Nack => (Role::InkSoft, "“no ack here either”", true),
        MessageContent::Update(MemberUpdate::Suspect { .. })
            if is_to_observer && focus.subject != Subject::Member(focus.observer) =>
        {
            (Role::Warn, "confirms", false)
        }
        MessageContent::Update(MemberUpdate::Suspect { .. }) => (Role::Warn, "“it’s suspect”", false),
        MessageContent::Update(MemberUpdate::Dead { name, from, .. }) if name == from => {
            (Role::InkSoft, "“it has left”", false)
        }
        MessageContent::Update(MemberUpdate::Dead { .. }) => (Role::Bad, "“it’s dead”", false),
        MessageContent::Update(MemberUpdate::Alive { incarnation, .. }) => {
            return (Role::Good, format!("“alive, incarnation {incarnation}”"), false);
        }
        MessageContent::Gossip => (Role::Good, "gossip", false),
        MessageContent::Heartbeat { .. } => (Role::owner(focus.observer), "heartbeat", false),
        MessageContent::Exchange { is_reply: false } if message.from == message.to => {
            (Role::InkSoft, "joins itself", false)
        }
        MessageContent::Exchange { is_reply: false } if message.read_at.is_none() => {
            (Role::Ink, "tries to connect", false)
        }
        MessageContent::Exchange { is_reply: false } => (Role::Ink, "they swap lists", false),
        MessageContent::Exchange { is_reply: true } | MessageContent::StoreAnswer => (Role::Ink, "", true),
        MessageContent::Lookup => (Role::InkSoft, "", false),
        MessageContent::LookupAnswer(DnsAnswer::Addresses(addresses)) => {
            let noun = if addresses.len() == 1 { "address" } else { "addresses" };
            return (Role::Good, format!("{} {noun}", addresses.len()), true);
        }
        MessageContent::LookupAnswer(_) => (Role::Bad, "“no such host”", true),
        MessageContent::StoreRequest { is_write } => {
            (Role::Ink, if *is_write { "write" } else { "read" }, false)
        }
    };
    (role, label.to_owned(), is_reply)
}

impl Focus {
    /// These events, without a chosen line and without routine messages.
    pub fn new(observer: u32, subject: Subject, events: Vec<usize>, time: Range<Instant>) -> Self {
        let Range { start, end } = time;
        Self { observer, subject, events, chosen: None, start, end, shows_routine: false }
    }

    /// The story of one log line: what led to it, and how its subject stood at `end`.
    pub fn on_line(trace: &Trace, line: usize, end: Instant) -> Self {
        /// How long before the line's first cause a kill, pause or start still belongs to its story.
        const LEAD: Duration = Duration::from_secs(30);

        let pod = trace.events[line].pod;
        let causes = trace.with_causes([line]);
        let topic_of = |index: usize| trace.events[index].log_line().map(|(_, topic)| topic);
        let prober =
            causes.iter().find(|index| matches!(topic_of(**index), Some(LogTopic::ProbeFailed { .. })));
        let (observer, subject) = match (topic_of(line), prober) {
            (Some(LogTopic::ProbeFailed { about } | LogTopic::MarkedDead { about }), _) => {
                (pod, Subject::Member(about))
            }
            (Some(LogTopic::Refuted), Some(prober)) => (trace.events[*prober].pod, Subject::Member(pod)),
            _ => (pod, Subject::Ring),
        };
        let first_at = causes.iter().map(|index| trace.events[*index].at).min().unwrap_or(trace.start);
        let affected = if let Subject::Member(pod) = subject { pod } else { observer };
        let change = trace.find(|event| {
            let is_change =
                matches!(event.kind, TraceKind::Process(change) if change != ProcessChange::WasRunning);
            is_change && event.pod == affected && event.at <= first_at && first_at <= event.at + LEAD
        });
        let start = change.last().map_or(first_at, |change| trace.events[change].at);
        // A story that begins with the run shares its clock, which the text and the log lines use.
        let start = if start.since(trace.start) < Duration::from_secs(1) { trace.start } else { start };
        let outcomes = trace.find(|event| {
            let is_outcome = match (&event.kind, subject) {
                (TraceKind::Belief { about, .. }, Subject::Member(subject)) => *about == subject,
                (TraceKind::Log { topic: LogTopic::JoinResult { .. }, line }, Subject::Ring) => {
                    line.level == Level::Info
                }
                (TraceKind::RingEntry { state, .. }, Subject::Ring) => *state == InstanceState::Active,
                _ => false,
            };
            is_outcome && event.pod == observer && (start..=end).contains(&event.at)
        });
        let events = [line].into_iter().chain(outcomes).collect();
        Self { observer, subject, events, chosen: Some(line), start, end, shows_routine: false }
    }
}
