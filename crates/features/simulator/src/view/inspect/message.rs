//! The inspector's sections for one memberlist message: its contents and what its receiver will do with it.

use std::borrow::Cow;
use std::sync::Arc;

use ringside_draw::snapshot::Message;
use ringside_engine::base::text::{format_bytes, plural_without_separators};
use ringside_engine::base::time::{Instant, WallTime, format_age};
use ringside_engine::dskit::kv::{KvMessage, KvSnapshot};
use ringside_engine::dskit::memberlist::{MemberState, MemberUpdate, ProbeMessage, PushNodeState, PushPull};
use ringside_engine::dskit::ring::{InstanceDesc, InstanceState};
use ringside_engine::sim::{
    Event, EventKind, GoDuration, JournalEvent, MessageKind, PacketArrival, Process, Simulation,
    member_state_label,
};

use super::gossip::{describe_update, node_name, ring_name};
use super::{InspectorSection, RowTone, count_members, pod_name};
use crate::view::snapshot::message_from_entry;

/// The maximum number of rows in each list.
const MAX_ROWS: usize = 12;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct InFlightMessage {
    pub arrives: Instant,
    pub id: u64,
    /// A short label for the kind of message.
    pub kind: &'static str,
}

/// The messages in flight from one pod to another, next arrival first.
pub(crate) fn messages_between(simulation: &Simulation, from: u32, to: u32) -> Vec<InFlightMessage> {
    let scheduled = simulation.world.scheduler.iter().filter(|(_, event)| event.pod == to);
    let from_sender = scheduled.filter_map(|(arrives, event)| {
        let (id, sender, kind) = match &event.what {
            EventKind::Packet(arrival) => {
                (arrival.id, Some(arrival.sender), MessageKind::from_probe(arrival.packet.head).name())
            }
            EventKind::StreamIn(request) => (request.id, Some(request.sender), MessageKind::PushPull.name()),
            EventKind::StreamBack(response) => (
                response.id,
                find_sent_message(simulation, response.id).map(|(sent, _)| sent.from),
                "push/pull, response",
            ),
            _ => return None,
        };
        (sender == Some(from)).then_some(InFlightMessage { arrives, id, kind })
    });
    let mut messages: Vec<_> = from_sender.into_iter().collect();
    messages.sort();
    messages
}

/// The inspector's sections for a message. While the message is in flight, they show its contents;
/// afterwards, only the journal's record of it.
pub fn inspect_message(simulation: &Simulation, id: u64) -> Vec<InspectorSection> {
    let mut scheduled = simulation.world.scheduler.iter();
    match scheduled.find(|(_, event)| event.what.message_id() == Some(id)) {
        Some((arrives, event)) => in_flight_sections(simulation, id, arrives, event),
        None => find_sent_message(simulation, id)
            .map(|(sent, kind)| past_message_section(simulation, sent, kind))
            .into_iter()
            .collect(),
    }
}

fn in_flight_sections(
    simulation: &Simulation,
    id: u64,
    arrives: Instant,
    event: &Event,
) -> Vec<InspectorSection> {
    let to = event.pod;
    let sent = find_sent_message(simulation, id).map(|(message, _)| message);
    let mut section = InspectorSection::new("Message");
    let (sender, content_sections) = match &event.what {
        EventKind::Packet(arrival) => {
            (Some(arrival.sender), packet_sections(&mut section, arrival, to, simulation))
        }
        EventKind::StreamIn(request) => {
            let kind =
                if request.state.join { "request for a join" } else { "request for a full state exchange" };
            section.add_row("Kind", format!("push/pull: {kind}"));
            (Some(request.sender), push_pull_sections(&request.state, to, simulation))
        }
        EventKind::StreamBack(response) => {
            section.add_row("Kind", "push/pull: response of a full state exchange");
            (None, push_pull_sections(&response.state, to, simulation))
        }
        _ => return Vec::new(),
    };
    if let (Some(sent), EventKind::StreamIn(_) | EventKind::StreamBack(_)) = (&sent, &event.what) {
        section.add_row("Size", format_bytes(sent.bytes as usize));
    }
    let sender = sender.or(sent.as_ref().map(|sent| sent.from));
    add_route_rows(&mut section, sender, to, sent.map(|message| message.sent), simulation);
    let remaining = format_age(arrives.since(simulation.now()));
    section.add_row("Arrives", format!("in {remaining}, at {}", arrives.format_compact()));
    let on_arrival = arrival_section(&event.what, to, simulation);
    [section, on_arrival].into_iter().chain(content_sections).collect()
}

fn add_route_rows(
    section: &mut InspectorSection,
    from: Option<u32>,
    to: u32,
    sent_at: Option<Instant>,
    simulation: &Simulation,
) {
    if let Some(from) = from {
        section.add_row("From", pod_name(simulation, from));
    }
    section.add_row("To", pod_name(simulation, to));
    if let Some(at) = sent_at {
        section.add_row(
            "Sent",
            format!("{} ago, at {}", format_age(simulation.now().since(at)), at.format_compact()),
        );
    }
}

/// The journal's record of a sent message, with a label for its kind.
fn find_sent_message(simulation: &Simulation, id: u64) -> Option<(Message, &'static str)> {
    simulation.world.journal.entries().rev().find_map(|entry| {
        let message = message_from_entry(entry).filter(|message| message.id == id)?;
        let kind = match entry.what {
            JournalEvent::PushPull { answer: true, .. } => "push/pull: response",
            JournalEvent::PushPull { answer: false, .. } => "push/pull: request",
            _ => message.kind.name(),
        };
        Some((message, kind))
    })
}

/// The section for a message that has arrived or was lost.
fn past_message_section(simulation: &Simulation, message: Message, kind: &str) -> InspectorSection {
    let mut section = InspectorSection::new("Message");
    section.add_row("Kind", kind);
    section.add_row("Size", format_bytes(message.bytes as usize));
    add_route_rows(&mut section, Some(message.from), message.to, Some(message.sent), simulation);
    match message.arrives {
        Some(at) if at <= simulation.now() => {
            let ago = format_age(simulation.now().since(at));
            section.add_row("Arrived", format!("{ago} ago, after {}", GoDuration(at.since(message.sent))));
            section.add_text_row("Its receiver has merged it.", RowTone::Plain);
        }
        Some(_) => section.add_text_row("It was dropped, or its arrival time was changed.", RowTone::Plain),
        None => section.add_text_row("It never arrives: nothing answers at its address.", RowTone::Bad),
    }
    section
}

/// The section that explains what the receiver will do with a message.
fn arrival_section(event: &EventKind, to: u32, simulation: &Simulation) -> InspectorSection {
    use RowTone::{Bad, Plain, Warn};

    let mut section = InspectorSection::new("When it arrives");
    let Some(pod) = simulation.pods.get(to as usize) else { return section };
    let receiver = &pod.name;
    let mut add = |action: &str, tone| section.add_text_row(format!("{receiver} {action}."), tone);
    let Some(swim) = pod.process.as_ref().and_then(|process| process.swim.as_ref()) else {
        add("is not running memberlist, so it is dropped", Bad);
        return section;
    };
    if pod.paused {
        add("is paused and handles it when it resumes", Warn);
    }
    match event {
        EventKind::Packet(arrival) => {
            let sender = pod_name(simulation, arrival.sender);
            let name = |node| node_name(node, simulation);
            match arrival.packet.head {
                None => {}
                Some(ProbeMessage::Ping { seq_no, target }) if target == swim.name() => {
                    add(&format!("answers {sender} with ack {seq_no}"), Plain);
                }
                Some(ProbeMessage::Ping { target, .. }) => {
                    let (old, new) = (name(target), name(swim.name()));
                    add(&format!("does not answer: the ping is for {old}, and it is called {new} now"), Warn);
                }
                Some(ProbeMessage::IndirectPing { target, .. }) => {
                    let target = name(target);
                    add(
                        &format!("pings {target} itself and forwards the ack to {sender}, or sends a nack"),
                        Plain,
                    );
                }
                Some(ProbeMessage::Ack { .. }) if swim.current_probe().is_some() => {
                    add("ends its current probe with success, if this is the answer to it", Plain);
                }
                Some(ProbeMessage::Ack { .. }) => add("has no probe running and ignores the ack", Plain),
                Some(ProbeMessage::Nack { .. }) => {
                    let effect = "so the failed probe does not raise its health score";
                    add(&format!("learns that {sender} is reachable, {effect}"), Plain);
                }
            }
            if !arrival.packet.rumours.is_empty() {
                add("accepts the member updates that are newer than what it knows, and forwards them", Plain);
            }
            if arrival.packet.batch.is_some() {
                add("merges the ring updates, and forwards what changed its own copy", Plain);
            }
        }
        EventKind::StreamIn(request) => {
            let sender = pod_name(simulation, request.sender);
            add(&format!("sends its full state back to {sender}, then merges this one"), Plain);
        }
        EventKind::StreamBack(_) => add("merges this. Both then know everything the other knew", Plain),
        _ => {}
    }
    section
}

/// Adds the packet's kind and size to `section`, and returns further sections for the updates that it
/// carries.
fn packet_sections(
    section: &mut InspectorSection,
    arrival: &PacketArrival,
    to: u32,
    simulation: &Simulation,
) -> Vec<InspectorSection> {
    let packet = &arrival.packet;
    let text = match packet.head {
        None => "gossip: updates only".to_owned(),
        Some(ProbeMessage::Ping { seq_no, target }) => {
            format!("ping {seq_no}: {}, are you there?", node_name(target, simulation))
        }
        Some(ProbeMessage::IndirectPing { seq_no, target, .. }) => {
            format!("indirect ping {seq_no}: please ping {} for me", node_name(target, simulation))
        }
        Some(ProbeMessage::Ack { seq_no }) => format!("ack {seq_no}: alive"),
        Some(ProbeMessage::Nack { seq_no }) => format!("nack {seq_no}: no answer so far"),
    };
    section.add_row("Kind", text);
    section.add_row("Size", format_bytes(packet.bytes as usize));
    let mut sections = Vec::new();
    if !packet.rumours.is_empty() {
        let mut updates_section = InspectorSection::new("Member updates");
        let rows = packet.rumours.iter().map(|update| {
            let tone =
                if matches!(update, MemberUpdate::Alive { .. }) { RowTone::Plain } else { RowTone::Warn };
            (Cow::from(""), describe_update(update, simulation), tone)
        });
        updates_section.add_rows(rows, MAX_ROWS);
        sections.push(updates_section);
    }
    if let Some(batch) = &packet.batch {
        sections.push(ring_updates_section(batch.messages(), to, simulation));
    }
    sections
}

fn push_pull_sections(
    state: &PushPull<KvSnapshot>,
    to: u32,
    simulation: &Simulation,
) -> Vec<InspectorSection> {
    let mut members_section = InspectorSection::new("Members");
    let states: Vec<_> = state.nodes.iter().map(|node| node.state).collect();
    members_section.add_row("Members the sender knows", count_members(&states));
    let not_alive = state.nodes.iter().filter(|node| node.state != MemberState::Alive);
    let member_row = |node: &PushNodeState| {
        let text = format!("{}, incarnation {}", node_name(node.name, simulation), node.incarnation);
        (Cow::from(member_state_label(node.state)), text, RowTone::Warn)
    };
    members_section.add_rows(not_alive.map(member_row), MAX_ROWS);
    let mut sections = vec![members_section];
    if let Some(messages) = &state.user_state {
        sections.push(ring_updates_section(messages.iter().map(|message| &**message), to, simulation));
    }
    sections
}

/// The section that lists a message's ring updates, starting with those that are new to the receiver.
fn ring_updates_section<'a>(
    messages: impl Iterator<Item = &'a KvMessage>,
    to: u32,
    simulation: &Simulation,
) -> InspectorSection {
    let receiver = simulation.pods.get(to as usize).and_then(|pod| pod.process.as_deref());
    let mut rows = Vec::new();
    for message in messages {
        let ring = ring_name(message, simulation);
        for (id, entry) in &message.change.ingesters {
            let is_new = receiver.is_some_and(|process| is_new_to(process, message, id, entry));
            rows.push((!is_new, ring, id, entry));
        }
    }
    rows.sort_by_key(|row| row.0);
    let new_count = rows.iter().filter(|row| !row.0).count();
    let mut section = InspectorSection::new("Ring updates");
    let (count, receiver) = (rows.len(), pod_name(simulation, to));
    let entries = if count == 1 { "entry" } else { "entries" };
    section.add_row("Total", format!("{count} {entries}, {new_count} of them new to {receiver}"));
    let entry_row = |(is_known, ring, id, entry): (bool, &'static str, &Arc<str>, &InstanceDesc)| {
        let tone = if is_known { RowTone::Plain } else { RowTone::Good };
        let status = if is_known { "known" } else { "new" };
        (Cow::from(ring), format!("{}; {status}", entry_text(id, entry)), tone)
    };
    section.add_rows(rows.into_iter().map(entry_row), MAX_ROWS);
    section
}

/// Whether `entry` is new to the process, that is, whether merging it would change the process's copy of the
/// ring.
fn is_new_to(process: &Process, message: &KvMessage, id: &str, entry: &InstanceDesc) -> bool {
    let current = process.kv.store.get(message.key).and_then(|value| value.desc().ingesters.get(id));
    current.is_none_or(|current| entry.precedence() > current.precedence())
}

fn entry_text(id: &str, entry: &InstanceDesc) -> String {
    let tokens = match entry.state {
        InstanceState::Left => String::new(),
        _ => format!(", {}", plural_without_separators(entry.tokens.len(), "token")),
    };
    format!(
        "{id} {}, heartbeat {}{tokens}",
        entry.state,
        WallTime::from_unix_secs(entry.timestamp).format_time_of_day()
    )
}
