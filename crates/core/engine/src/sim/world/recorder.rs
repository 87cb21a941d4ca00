//! Builds a trace from the steps that the simulation reports.
//!
//! What a process does is caused by the message or timer that it is handling. A timer's causes are found through
//! the same keys by which the protocol matches it to its task, such as a probe's sequence number.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use super::World;
use crate::base::logfmt::Level;
use crate::base::time::Instant;
use crate::dskit::kv::Batch;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::{
    Address, MemberState, MemberUpdate, Memberlist, MemberlistTimer, NodeEvent, NodeName, Packet,
    ProbeMessage,
};
use crate::sim::events::heartbeat_trace::GossipPayload;
use crate::sim::network::dns::DnsAnswer;
use crate::sim::process::joiner::JoinOutput;
use crate::sim::trace::{
    LogTopic, MessageContent, Peer, ProcessChange, TraceEvent, TraceKind, TracedMessage,
};
use crate::sim::{EventKind, JournalEvent};

/// What a pod is doing.
pub(in crate::sim) enum Step<'a> {
    /// Begins to handle an event.
    Handle(&'a EventKind),
    /// Has finished handling it.
    Done,
    /// Gets an event while it is paused.
    Backlog(&'a EventKind),
    SendPacket {
        id: u64,
        to: Address,
        packet: &'a Packet<Batch>,
        arrives_at: Option<Instant>,
    },
    /// The packet that was just sent will time out.
    WriteHangs {
        to: Address,
    },
    /// Is about to send the request of this exchange.
    OpenExchange {
        id: u32,
        to: Address,
    },
    SendState {
        id: u64,
        to: u32,
        is_reply: bool,
        arrives_at: Option<Instant>,
    },
    AskStore {
        cas_id: u32,
        is_write: bool,
    },
    SetTimer(Instant, MemberlistTimer),
    Note(NodeEvent, Option<&'a Memberlist>),
    Resolve(DnsAnswer),
    Join(&'a JoinOutput),
    Journal(&'a JournalEvent),
    Change(ProcessChange),
}

/// Something that a pod does over several events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Task {
    Probe {
        seq_no: u32,
    },
    Suspicion(NodeName),
    Exchange(u32),
    Write(Address),
    Cas(u32),
    Join,
    /// Spreading an update: its member, state, incarnation and author. The pod's own have incarnation 0.
    Spread(NodeName, MemberState, u32, Option<NodeName>),
}

#[derive(Debug, Clone)]
pub(in crate::sim) struct Recorder {
    pub(in crate::sim) events: Vec<TraceEvent>,
    /// Always `Self::record`. The simulation calls it through this pointer, so that WASM modules that never
    /// record don't contain it.
    pub(super) on_step: fn(&mut Self, &World, u32, Step<'_>),
    /// The events of each pod's tasks so far.
    tasks: BTreeMap<(u32, Task), Vec<usize>>,
    /// The parts of each message, in the order of their IDs.
    messages: Vec<(u64, Range<usize>)>,
    /// When each pod's joiner last began to wait.
    join_waits: BTreeMap<u32, Instant>,
    handling: Handling,
    is_lean: bool,
}

/// What is known about the event that is being handled.
#[derive(Debug, Clone, Default)]
struct Handling {
    cause: Option<usize>,
    /// The parts of the message, if it is one.
    parts: Range<usize>,
    /// The causes of a timer. Most timers are obsolete when they fire, so one is only recorded at its first effect.
    timer: Option<Vec<usize>>,
    /// The topic and the cause of the log line that comes next.
    next_log: Option<(LogTopic, Option<usize>)>,
    /// The exchange whose request comes next, and its cause.
    next_exchange: Option<(u32, Option<usize>)>,
    is_joining: bool,
}

impl Recorder {
    pub(in crate::sim) fn new(is_lean: bool) -> Self {
        Self {
            events: Vec::new(),
            is_lean,
            on_step: Self::record,
            tasks: BTreeMap::new(),
            messages: Vec::new(),
            join_waits: BTreeMap::new(),
            handling: Handling::default(),
        }
    }

    fn record(&mut self, world: &World, pod: u32, step: Step<'_>) {
        let now = world.now;
        match step {
            Step::Handle(event) => self.begin_handling(now, pod, event),
            Step::Done => self.handling = Handling::default(),
            Step::Backlog(event) => self.update_parts(event, |message| message.has_waited = true),
            Step::SendPacket { id, to, packet, arrives_at } => {
                let message = outgoing(pod, peer_at(world, to), MessageContent::Gossip, arrives_at);
                self.send_packet(world, pod, TracedMessage { id: Some(id), ..message }, packet);
            }
            Step::WriteHangs { to } => {
                let packet = self.messages.last().map(|(_, parts)| parts.start);
                self.task(pod, Task::Write(to)).extend(packet);
            }
            Step::OpenExchange { id, to } => {
                let cause = if self.handling.is_joining { self.last_of(pod, Task::Join) } else { None };
                self.handling.next_exchange = Some((id, cause));
                // The simulation only reports a request if some pod has the address.
                if world.host_at(to).is_none() {
                    let content = MessageContent::Exchange { is_reply: false };
                    self.send_state(now, pod, outgoing(pod, Peer::Unknown(to), content, None));
                }
            }
            Step::SendState { id, to, is_reply, arrives_at } => {
                let message = outgoing(pod, Peer::Pod(to), MessageContent::Exchange { is_reply }, arrives_at);
                self.send_state(now, pod, TracedMessage { id: Some(id), ..message });
            }
            Step::AskStore { cas_id, is_write } => {
                let arrives_at = (!world.central.is_down()).then_some(now);
                let request =
                    outgoing(pod, Peer::Store, MessageContent::StoreRequest { is_write }, arrives_at);
                let request = TraceKind::Message(TracedMessage { read_at: arrives_at, ..request });
                *self.task(pod, Task::Cas(cas_id)) = vec![self.push(now, pod, request, self.handling.cause)];
            }
            Step::SetTimer(deadline, MemberlistTimer::Suspicion { name, since }) => {
                let cause = self.cause_about(now, pod, name);
                let index =
                    self.push(now, pod, TraceKind::Countdown { about: pod_of(world, name), deadline }, cause);
                if since == now {
                    self.task(pod, Task::Suspicion(name)).clear();
                }
                self.task(pod, Task::Suspicion(name)).push(index);
            }
            Step::SetTimer(..) => {}
            Step::Note(event, memberlist) => self.on_note(world, pod, event, memberlist),
            Step::Resolve(answer) => self.on_lookup(now, pod, answer),
            Step::Join(output) => self.on_join_output(now, pod, output),
            Step::Journal(event) => self.on_journal_event(now, pod, event),
            Step::Change(change) => drop(self.push(now, pod, TraceKind::Process(change), None)),
        }
    }

    fn begin_handling(&mut self, now: Instant, pod: u32, event: &EventKind) {
        self.update_parts(event, |message| message.read_at = message.read_at.or(Some(now)));
        let parts = self.parts_of(event);
        self.handling = Handling { cause: parts.clone().next(), parts: parts.clone(), ..Handling::default() };
        let timed_task = match event {
            EventKind::Packet(arrival) => {
                if let Some(ProbeMessage::Nack { seq_no }) = arrival.packet.head {
                    self.task(pod, Task::Probe { seq_no }).extend(parts.clone().next());
                }
                for index in parts {
                    if let Some(MessageContent::Update(update)) = self.content(index) {
                        self.tasks.entry((pod, spread_task(*update))).or_insert_with(|| vec![index]);
                    }
                }
                return;
            }
            EventKind::Swim(
                MemberlistTimer::ProbeTimeout { seq_no }
                | MemberlistTimer::ProbeVerdict { seq_no }
                | MemberlistTimer::NackTimeout { seq_no },
            ) => Task::Probe { seq_no: *seq_no },
            EventKind::Swim(MemberlistTimer::Suspicion { name, .. }) => Task::Suspicion(*name),
            EventKind::StreamFailed { exchange, .. } => Task::Exchange(*exchange),
            EventKind::Join { .. } => Task::Join,
            EventKind::WriteFailed { to } => {
                let packets = self.task(pod, Task::Write(*to));
                self.handling.timer = Some(packets.drain(..packets.len().min(1)).collect());
                return;
            }
            EventKind::CentralRead { run, answer: None }
            | EventKind::CentralWritten { run, written: None } => Task::Cas(*run),
            EventKind::CentralRead { run, .. } | EventKind::CentralWritten { run, .. } => {
                let Some(&[request]) = self.tasks.remove(&(pod, Task::Cas(*run))).as_deref() else { return };
                let answer = incoming(Peer::Store, pod, MessageContent::StoreAnswer, now);
                self.handling.cause = Some(self.push(self.events[request].at, pod, answer, Some(request)));
                return;
            }
            _ => return,
        };
        self.handling.timer = Some(self.task(pod, timed_task).clone());
    }

    fn send_packet(&mut self, world: &World, pod: u32, message: TracedMessage, packet: &Packet<Batch>) {
        let receiver = if let Peer::Pod(receiver) = message.to { Some(receiver) } else { None };
        let is_known =
            |update| receiver.is_some_and(|to| self.tasks.contains_key(&(to, spread_task(update))));
        // While a cluster starts, packets are full of first announcements, which are routine.
        let is_routine = |update: MemberUpdate| {
            matches!(update, MemberUpdate::Alive { incarnation: ..=1, .. })
                || (self.is_lean && is_known(update))
        };
        let updates: Vec<_> = packet.rumours.iter().copied().filter(|update| !is_routine(*update)).collect();
        let heartbeat = receiver.and_then(|receiver| followed_heartbeat(world, packet, receiver));
        let has_news = packet.head.is_some() || !updates.is_empty() || heartbeat.is_some();
        if self.is_lean && !has_news && message.arrives_at.is_some() {
            return;
        }
        let (now, first) = (world.now, self.handling.parts.clone().next());
        let request = first.filter(|index| self.content(*index) == Some(&MessageContent::IndirectPing));
        let (content, cause) = match packet.head {
            None => (MessageContent::Gossip, None),
            // A pod's own ping is due to its ticker, even if it goes out as the previous probe ends.
            Some(ProbeMessage::Ping { .. }) => {
                (MessageContent::Ping { requester: request.map(|index| self.events[index].pod) }, request)
            }
            Some(ProbeMessage::IndirectPing { .. }) => (MessageContent::IndirectPing, self.cause(now, pod)),
            Some(ProbeMessage::Ack { .. }) => (MessageContent::Ack, self.cause(now, pod)),
            Some(ProbeMessage::Nack { .. }) => (MessageContent::Nack, self.cause(now, pod)),
        };
        let start =
            self.push(now, pod, TraceKind::Message(TracedMessage { content, ..message.clone() }), cause);
        if let Some(ProbeMessage::Ping { seq_no, .. } | ProbeMessage::IndirectPing { seq_no, .. }) =
            packet.head
        {
            self.task(pod, Task::Probe { seq_no }).push(start);
        }
        if let Some(content) = heartbeat {
            self.push(now, pod, TraceKind::Message(TracedMessage { content, ..message.clone() }), None);
        }
        for update in updates {
            let (name, state, _, author) = update_fields(update);
            let is_own = pod_of(world, author) == pod;
            let cause = self
                .last_of(pod, if is_own { Task::Spread(name, state, 0, None) } else { spread_task(update) });
            let part = TracedMessage { content: MessageContent::Update(update), ..message.clone() };
            self.push(now, pod, TraceKind::Message(part), cause);
        }
        self.messages.extend(message.id.map(|id| (id, start..self.events.len())));
    }

    fn send_state(&mut self, now: Instant, pod: u32, message: TracedMessage) {
        let (id, exchange) = (message.id, self.handling.next_exchange.take());
        let cause = exchange.map_or(self.handling.cause, |(_, cause)| cause);
        let index = self.push(now, pod, TraceKind::Message(message), cause);
        self.messages.extend(id.map(|id| (id, index..index + 1)));
        if let Some((exchange_id, _)) = exchange {
            *self.task(pod, Task::Exchange(exchange_id)) = vec![index];
        }
    }

    fn on_note(&mut self, world: &World, pod: u32, event: NodeEvent, memberlist: Option<&Memberlist>) {
        let (now, Some(memberlist)) = (world.now, memberlist) else { return };
        let own_name = memberlist.name();
        let (topic, name, spreads) = match event {
            NodeEvent::StateChanged { name, from, to } => {
                let incarnation = memberlist.member(name).map_or(0, |member| member.incarnation);
                let belief = TraceKind::Belief { about: pod_of(world, name), from, to, incarnation };
                let cause = self.cause_about(now, pod, name);
                let index = self.push(now, pod, belief, cause);
                if name != own_name {
                    *self.task(pod, Task::Spread(name, to, 0, None)) = vec![index];
                }
                return;
            }
            NodeEvent::ProbeFailed { name } => {
                (LogTopic::ProbeFailed { about: pod_of(world, name) }, name, MemberState::Suspect)
            }
            NodeEvent::MarkingFailed { name, .. } => {
                (LogTopic::MarkedDead { about: pod_of(world, name) }, name, MemberState::Dead)
            }
            NodeEvent::RefutingSuspect { .. }
            | NodeEvent::RefutingDead { .. }
            | NodeEvent::RefutingAlive { .. } => (LogTopic::Refuted, own_name, MemberState::Alive),
            NodeEvent::Reaped { .. } => return,
            _ => {
                self.handling.next_log = Some((LogTopic::Other, self.handling.cause));
                return;
            }
        };
        let accuser = match event {
            NodeEvent::RefutingSuspect { from } | NodeEvent::RefutingDead { from } => Some(from),
            _ => None,
        };
        let accusation =
            accuser.and_then(|from| self.find_update(|(about, .., author)| (about, author) == (name, from)));
        self.handling.next_log = Some((topic, accusation.or_else(|| self.cause_about(now, pod, name))));
        // The line is written next, and explains the update that the pod spreads from then on.
        *self.task(pod, Task::Spread(name, spreads, 0, None)) = vec![self.events.len()];
    }

    fn on_lookup(&mut self, now: Instant, pod: u32, answer: DnsAnswer) {
        // The timer that fired was the wait for this answer.
        self.handling.timer = None;
        let cause = self.last_of(pod, Task::Join);
        let asked_at = self.join_waits.get(&pod).copied().unwrap_or(now);
        // Several names are looked up at the same time.
        let cause = cause.filter(|cause| self.events[*cause].at <= asked_at);
        let has_answer = answer != DnsAnswer::Timeout;
        let arrives_at = has_answer.then(|| asked_at + now.since(asked_at) / 2);
        let lookup = TracedMessage {
            read_at: arrives_at,
            ..outgoing(pod, Peer::Dns, MessageContent::Lookup, arrives_at)
        };
        let lookup = self.push(asked_at, pod, TraceKind::Message(lookup), cause);
        let last = match arrives_at {
            Some(at) => self.push(
                at,
                pod,
                incoming(Peer::Dns, pod, MessageContent::LookupAnswer(answer), now),
                Some(lookup),
            ),
            None => self.push(now, pod, TraceKind::Timeout, Some(lookup)),
        };
        *self.task(pod, Task::Join) = vec![last];
    }

    /// The steps of a join form a chain, in which each is caused by the one before.
    fn on_join_output(&mut self, now: Instant, pod: u32, output: &JoinOutput) {
        if !std::mem::replace(&mut self.handling.is_joining, true)
            && let Some(cause) = self.cause(now, pod)
        {
            *self.task(pod, Task::Join) = vec![cause];
        }
        let last = self.last_of(pod, Task::Join);
        match output {
            JoinOutput::Wait { .. } => drop(self.join_waits.insert(pod, now)),
            JoinOutput::Log(line) if line.level > Level::Debug => {
                self.handling.next_log = Some((LogTopic::Join, last));
                *self.task(pod, Task::Join) = vec![self.events.len()];
            }
            JoinOutput::Log(_) | JoinOutput::Exchange(_) => {}
            JoinOutput::FastJoined(_) | JoinOutput::Joined { .. } | JoinOutput::Rejoined => {
                if let Some(TraceKind::Log { topic, .. }) = last.map(|index| &mut self.events[index].kind) {
                    *topic = LogTopic::JoinResult { is_fast: matches!(output, JoinOutput::FastJoined(_)) };
                }
                self.tasks.remove(&(pod, Task::Join));
                self.handling.cause = None;
            }
        }
    }

    fn on_journal_event(&mut self, now: Instant, pod: u32, event: &JournalEvent) {
        let (kind, cause) = match event {
            JournalEvent::Log { line, .. } => {
                let (topic, cause) = match self.handling.next_log.take() {
                    Some(next_log) => next_log,
                    None if line.level >= Level::Warn => (LogTopic::Other, self.cause(now, pod)),
                    None => (LogTopic::Other, None),
                };
                if matches!(topic, LogTopic::ProbeFailed { .. } | LogTopic::MarkedDead { .. }) {
                    self.handling.cause = Some(self.events.len());
                }
                (TraceKind::Log { line: Arc::clone(line), topic }, cause)
            }
            JournalEvent::Instance { ring, id, state } if *ring == RingKind::Ingester.name() => {
                (TraceKind::RingEntry { id: Arc::clone(id), state: *state }, self.handling.cause)
            }
            JournalEvent::Started { .. } => {
                self.tasks.retain(|(owner, _), _| *owner != pod);
                (TraceKind::Process(ProcessChange::Started), None)
            }
            JournalEvent::Exited { reason } => (TraceKind::Process(ProcessChange::Exited(*reason)), None),
            JournalEvent::Readiness { ready: true, .. } => (TraceKind::Process(ProcessChange::Ready), None),
            _ => return,
        };
        self.push(now, pod, kind, cause);
    }

    /// The message or timer that is being handled.
    fn cause(&mut self, now: Instant, pod: u32) -> Option<usize> {
        if let Some(causes) = self.handling.timer.take() {
            self.handling.cause = Some(self.events.len());
            self.events.push(TraceEvent { at: now, pod, kind: TraceKind::Timeout, causes });
        }
        self.handling.cause
    }

    /// Like `cause`, but prefers the part of a packet that is about this member.
    fn cause_about(&mut self, now: Instant, pod: u32, name: NodeName) -> Option<usize> {
        self.find_update(|(about, ..)| about == name).or_else(|| self.cause(now, pod))
    }

    fn find_update(&self, matches: impl Fn(UpdateFields) -> bool) -> Option<usize> {
        self.handling.parts.clone().find(|index| {
            matches!(self.content(*index), Some(MessageContent::Update(update)) if matches(update_fields(*update)))
        })
    }

    fn content(&self, index: usize) -> Option<&MessageContent> {
        self.events[index].message().map(|message| &message.content)
    }

    /// Empty if the event isn't a message, or if that was sent before the trace began.
    fn parts_of(&self, event: &EventKind) -> Range<usize> {
        let find = |id| self.messages.binary_search_by_key(&id, |(id, _)| *id).ok();
        event.message_id().and_then(find).map_or(0..0, |index| self.messages[index].1.clone())
    }

    fn update_parts(&mut self, event: &EventKind, update: impl Fn(&mut TracedMessage)) {
        for index in self.parts_of(event) {
            if let TraceKind::Message(message) = &mut self.events[index].kind {
                update(message);
            }
        }
    }

    fn task(&mut self, pod: u32, task: Task) -> &mut Vec<usize> {
        self.tasks.entry((pod, task)).or_default()
    }

    fn last_of(&self, pod: u32, task: Task) -> Option<usize> {
        self.tasks.get(&(pod, task))?.last().copied()
    }

    fn push(&mut self, at: Instant, pod: u32, kind: TraceKind, cause: Option<usize>) -> usize {
        self.events.push(TraceEvent { at, pod, kind, causes: cause.into_iter().collect() });
        self.events.len() - 1
    }
}

fn outgoing(pod: u32, to: Peer, content: MessageContent, arrives_at: Option<Instant>) -> TracedMessage {
    TracedMessage {
        id: None,
        from: Peer::Pod(pod),
        to,
        content,
        arrives_at,
        read_at: None,
        has_waited: false,
    }
}

fn incoming(from: Peer, pod: u32, content: MessageContent, now: Instant) -> TraceKind {
    let message = outgoing(pod, Peer::Pod(pod), content, Some(now));
    TraceKind::Message(TracedMessage { from, read_at: Some(now), ..message })
}

fn followed_heartbeat(world: &World, packet: &Packet<Batch>, receiver: u32) -> Option<MessageContent> {
    let heartbeat = world.followed.as_ref().filter(|_| !world.has_traced_heartbeat(receiver))?;
    let is_carried = GossipPayload::Packet(packet.batch.as_ref()).contains(heartbeat, &world.updates);
    is_carried.then(|| MessageContent::Heartbeat {
        id: Arc::clone(&heartbeat.id),
        first_sent_at: heartbeat.sent.unwrap_or(world.now),
    })
}

fn peer_at(world: &World, address: Address) -> Peer {
    world.host_at(address).map_or(Peer::Unknown(address), Peer::Pod)
}

fn pod_of(world: &World, name: NodeName) -> u32 {
    world.owner_of_node_name(name).expect("every node name is registered").0
}

/// The member that an update is about, its state and incarnation, and the update's author.
type UpdateFields = (NodeName, MemberState, u32, NodeName);

fn update_fields(update: MemberUpdate) -> UpdateFields {
    match update {
        MemberUpdate::Alive { name, incarnation, .. } => (name, MemberState::Alive, incarnation, name),
        MemberUpdate::Suspect { name, incarnation, from } => (name, MemberState::Suspect, incarnation, from),
        MemberUpdate::Dead { name, incarnation, from } => (name, MemberState::Dead, incarnation, from),
    }
}

fn spread_task(update: MemberUpdate) -> Task {
    let (name, state, incarnation, author) = update_fields(update);
    Task::Spread(name, state, incarnation, Some(author))
}
