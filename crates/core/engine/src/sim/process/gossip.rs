//! Sends and receives a process's gossip: packets and streams.

use std::time::Duration;

use super::joiner::{JoinContext, JoinOutput};
use super::modules::ServiceState;
use super::{LeavePhase, Process};
use crate::base::logfmt::{Level, LogLine};
use crate::base::time::{Instant, saturating_nanos};
use crate::dskit::kv::MemberlistKv;
use crate::dskit::memberlist::{
    self, Address, Delegate, MemberState, Memberlist, NodeEvent, NodeName, NodeOutput, Packet,
};
use crate::sim::events::event::{EventKind, PacketArrival, StreamError, StreamReply, StreamRequest};
use crate::sim::events::heartbeat_trace::{FullState, GossipPayload};
use crate::sim::events::journal::JournalEvent;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::network::traffic::push_pull_bytes;
use crate::sim::network::transport::PendingExchange;
use crate::sim::network::{DialFailure, DialTiming};
use crate::sim::world::recorder::Step;
use crate::sim::{Joiner, MessageKind, World};

/// Describes one message of a full state exchange: whether it is the request or the reply, and whether it is
/// part of a join.
#[derive(Clone, Copy)]
struct PushPullMessageInfo {
    is_reply: bool,
    is_join: bool,
}

type Batch = <MemberlistKv as Delegate>::Batch;

impl Process {
    /// Runs `action` on memberlist and processes its outputs. Returns whether the node has left the cluster.
    pub(crate) fn with_memberlist(
        &mut self,
        world: &mut World,
        action: impl FnOnce(&mut Memberlist, &mut MemberlistKv, &mut Vec<NodeOutput<MemberlistKv>>),
    ) -> bool {
        let Some(memberlist) = &mut self.swim else { return false };
        let mut out = std::mem::take(&mut world.buffers.outputs);
        self.kv.set_member_count(memberlist.num_members());
        self.kv.store.set_contested_tokens(&world.contested);
        std::mem::swap(&mut self.kv.registry, &mut world.updates);
        action(memberlist, &mut self.kv, &mut out);
        std::mem::swap(&mut self.kv.registry, &mut world.updates);
        self.kv.end_gossip_round();
        let has_left = !out.is_empty() && self.drain_outputs(&mut out, world);
        if self.kv.store.has_transitions() {
            self.record_transitions(world);
        }
        world.buffers.outputs = out;
        has_left
    }

    /// Processes memberlist's outputs. Returns whether the node has left the cluster.
    pub(crate) fn process_outputs(
        &mut self,
        mut out: Vec<NodeOutput<MemberlistKv>>,
        world: &mut World,
    ) -> bool {
        self.drain_outputs(&mut out, world)
    }

    fn drain_outputs(&mut self, out: &mut Vec<NodeOutput<MemberlistKv>>, world: &mut World) -> bool {
        let mut has_left = false;
        for output in out.drain(..) {
            match output {
                NodeOutput::Packet { to, packet } => self.send_packet(to, packet, world),
                NodeOutput::Timer { at, timer } => {
                    world.report(self.pod, Step::SetTimer(at, timer));
                    world.schedule(at, self.pod, self.epoch, EventKind::Swim(timer));
                }
                NodeOutput::PushPull { to, name } => self.open_stream(to, Some(name), world),
                NodeOutput::LeaveDone => has_left = true,
                NodeOutput::Note(event) => self.handle_node_event(event, world),
            }
        }
        has_left
    }

    pub(crate) fn on_memberlist_timer(
        &mut self,
        timer: memberlist::MemberlistTimer,
        pod: &mut Pod,
        world: &mut World,
    ) {
        if timer == memberlist::MemberlistTimer::Gossip {
            // The gossip loop itself waits for a writer, so a tick that finds none free is delayed.
            let blocked_until = self.writers.blocked_until(world.now);
            if blocked_until > world.now {
                return world.schedule(blocked_until, self.pod, self.epoch, EventKind::Swim(timer));
            }
        }
        let now = world.now;
        if self.with_memberlist(world, |memberlist, kv, out| memberlist.handle_timer(now, timer, kv, out)) {
            self.on_left(pod, world);
        }
    }

    pub(crate) fn on_packet(&mut self, mut arrival: Box<PacketArrival>, pod: &mut Pod, world: &mut World) {
        /// Limits the pool of reusable boxes to about the number of packets in flight between 3,000 pods.
        const MAX_POOLED_BOXES: usize = 100;

        self.process_packet(&arrival, pod, world);
        if world.buffers.arrival_boxes.len() < MAX_POOLED_BOXES && arrival.packet.rumours.is_empty() {
            arrival.packet.batch = None;
            world.buffers.arrival_boxes.push(arrival);
        }
    }

    fn process_packet(&mut self, arrival: &PacketArrival, pod: &mut Pod, world: &mut World) {
        self.writers.counters.packets_received += 1;
        self.writers.counters.packets_received_bytes += u64::from(arrival.packet.bytes);
        if !self.accepts_cluster_label_of(arrival.sender, world) {
            let label = world.hosts[arrival.sender as usize].label.to_string();
            let text = format!("discarding packet with unacceptable label {label:?}: from={}", arrival.from);
            return self.write_log(world, LogLine::new(Level::Error, MEMBERLIST_CALLER, text));
        }
        let payload = GossipPayload::Packet(arrival.packet.batch.as_ref());
        world.trace_receive((arrival.sender, self.pod), arrival.id, payload);
        let now = world.now;
        if self.with_memberlist(world, |memberlist, kv, out| {
            memberlist.handle_packet(now, arrival.from, &arrival.packet, kv, out)
        }) {
            self.on_left(pod, world);
        }
    }

    /// Whether this process accepts messages with the cluster label of the pod `sender`.
    #[inline]
    fn accepts_cluster_label_of(&self, sender: u32, world: &World) -> bool {
        let hosts = world.hosts.as_slice();
        let (own_label, sender_label) = (&hosts[self.pod as usize].label, &hosts[sender as usize].label);
        std::sync::Arc::ptr_eq(own_label, sender_label)
            || own_label == sender_label
            || world.options.memberlist.cluster_label_verification_disabled
    }

    /// Sends a packet. Each packet uses its own connection, through one of a limited number of writers.
    fn send_packet(&mut self, to: Address, packet: Packet<Batch>, world: &mut World) {
        let Some((writer, send_start)) = self.writers.acquire(world.now) else { return };
        self.writers.counters.packets_sent += 1;
        self.writers.counters.packets_sent_bytes += u64::from(packet.bytes);
        let kind = MessageKind::from_probe(packet.head);
        let id = world.traffic.record(kind, packet.bytes);
        let timeout = saturating_nanos(world.options.memberlist.packet_dial_timeout.0);
        let (host, dial_result) = world.dial(self.pod, to, timeout);
        let arrives_at = dial_result.ok().map(|timing| send_start.add_nanos(timing.delivered_after));
        world.report(self.pod, Step::SendPacket { id, to, packet: &packet, arrives_at });
        if let Some(host) = host.filter(|_| world.watch_packets || world.followed.is_some()) {
            let carries_traced_heartbeat = world.trace_send(GossipPayload::Packet(packet.batch.as_ref()));
            world.record_sent_message(self.pod, || JournalEvent::Packet {
                id,
                to: host,
                arrives: arrives_at,
                kind,
                messages: (packet.rumours.len()
                    + packet.batch.as_ref().map_or(0, |batch| MemberlistKv::batch_size(batch).1))
                    as u32,
                bytes: packet.bytes,
                followed: carries_traced_heartbeat,
            });
        }
        match (host, dial_result) {
            (
                Some(host),
                Ok(DialTiming {
                    connected_after: connected,
                    delivered_after: delivered,
                    duplicate_after: duplicate,
                }),
            ) => {
                self.writers.occupy(writer, send_start.add_nanos(connected));
                let epoch = world.hosts.as_slice()[host as usize].epoch;
                let (sender, from) = (self.pod, self.memberlist_address().unwrap_or(to));
                let arrival = match world.buffers.arrival_boxes.pop() {
                    Some(mut pooled_box) => {
                        *pooled_box = PacketArrival { id, sender, from, packet };
                        pooled_box
                    }
                    None => Box::new(PacketArrival { id, sender, from, packet }),
                };
                if let Some(duplicate) = duplicate {
                    world.schedule(
                        send_start.add_nanos(duplicate),
                        host,
                        epoch,
                        EventKind::Packet(arrival.clone()),
                    );
                }
                world.schedule(send_start.add_nanos(delivered), host, epoch, EventKind::Packet(arrival));
            }
            (_, Err(DialFailure::Refused(refused_after))) => {
                // A refused connection is neither reported to memberlist nor logged.
                self.writers.occupy(writer, send_start.add_nanos(refused_after));
                self.writers.counters.packets_sent_errors += 1;
            }
            _ => {
                self.writers.occupy(writer, send_start.add_nanos(timeout));
                world.report(self.pod, Step::WriteHangs { to });
                world.schedule(
                    send_start.add_nanos(timeout),
                    self.pod,
                    self.epoch,
                    EventKind::WriteFailed { to },
                );
            }
        }
    }

    /// Handles a failed connection for a packet. The failure is logged, but not reported to memberlist.
    pub(crate) fn on_write_failed(&mut self, to: Address, world: &mut World) {
        self.writers.counters.packets_sent_errors += 1;
        let line = LogLine::new(Level::Warn, "tcp_transport.go:507", "WriteTo failed")
            .with_context("component", "memberlist TCPTransport")
            .with_field("addr", to.to_string())
            .with_field("err", StreamError::DialTimeout.go_message(to));
        self.write_log(world, line);
    }

    /// Opens a stream and sends the full local state. `peer_name` is `None` during a join.
    fn open_stream(&mut self, to: Address, peer_name: Option<NodeName>, world: &mut World) {
        let exchange_id = self.exchanges.next_id;
        self.exchanges.next_id += 1;
        self.exchanges.open.push(PendingExchange { id: exchange_id, to, peer_name });
        self.writers.counters.outgoing_streams += 1;
        world.report(self.pod, Step::OpenExchange { id: exchange_id, to });
        let timeout = saturating_nanos(world.options.memberlist.stream_timeout.0);
        let message_info = PushPullMessageInfo { is_reply: false, is_join: peer_name.is_none() };
        let (failure_delay, error) = match world.dial(self.pod, to, timeout) {
            (Some(host), Ok(DialTiming { connected_after: connected, delivered_after: delivered, .. })) => {
                let Some(memberlist) = &mut self.swim else { return };
                let state = memberlist.local_push_pull(&mut self.kv, message_info.is_join);
                let arrives_at = world.now.add_nanos(delivered);
                let message_id =
                    self.record_push_pull_message(host, message_info, Some(&state), Some(arrives_at), world);
                let request = StreamRequest {
                    id: message_id,
                    sender: self.pod,
                    epoch: self.epoch,
                    exchange: exchange_id,
                    state,
                };
                let epoch = world.hosts[host as usize].epoch;
                world.schedule(arrives_at, host, epoch, EventKind::StreamIn(Box::new(request)));
                (connected + timeout, StreamError::ReadTimeout)
            }
            (host, dial_result) => {
                if let Some(host) = host {
                    self.record_push_pull_message(host, message_info, None, None, world);
                }
                match dial_result {
                    Err(DialFailure::Refused(refused_after)) => (refused_after, StreamError::Refused),
                    _ => (timeout, StreamError::DialTimeout),
                }
            }
        };
        let event = EventKind::StreamFailed { exchange: exchange_id, error };
        world.schedule(world.now.add_nanos(failure_delay), self.pod, self.epoch, event);
    }

    /// Records the request or the reply of a full state exchange, whether it was sent or failed, and returns
    /// its message ID.
    fn record_push_pull_message(
        &self,
        to: u32,
        message_info: PushPullMessageInfo,
        state: Option<&FullState>,
        arrives_at: Option<Instant>,
        world: &mut World,
    ) -> u64 {
        let bytes = state.map_or(0, push_pull_bytes);
        let id = world.traffic.record(MessageKind::PushPull, bytes);
        let PushPullMessageInfo { is_reply, is_join } = message_info;
        let carries_traced_heartbeat =
            state.is_some_and(|state| world.trace_send(GossipPayload::Exchange(state)));
        let event = || JournalEvent::PushPull {
            id,
            to,
            arrives: arrives_at,
            answer: is_reply,
            join: is_join,
            bytes,
            followed: carries_traced_heartbeat,
        };
        world.record_sent_message(self.pod, event);
        world.report(self.pod, Step::SendState { id, to, is_reply, arrives_at });
        id
    }

    /// Handles a stream that another process opened. The reply is the local state before the merge.
    pub(crate) fn on_stream_request(&mut self, request: StreamRequest, pod: &mut Pod, world: &mut World) {
        self.writers.counters.incoming_streams += 1;
        let latency = world.network.one_way_latency(self.pod, request.sender);
        if !self.accepts_cluster_label_of(request.sender, world) {
            let label = world.hosts[request.sender as usize].label.to_string();
            let text = format!("discarding stream with unacceptable label {label:?}");
            self.write_log(world, LogLine::new(Level::Error, MEMBERLIST_CALLER, text));
            if let Some(latency) = latency {
                let event =
                    EventKind::StreamFailed { exchange: request.exchange, error: StreamError::Closed };
                world.schedule(world.now + latency, request.sender, request.epoch, event);
            }
            return;
        }
        world.trace_receive((request.sender, self.pod), request.id, GossipPayload::Exchange(&request.state));
        let now = world.now;
        let mut reply = None;
        let has_left = self.with_memberlist(world, |memberlist, kv, out| {
            reply = Some(memberlist.handle_push_pull(now, &request.state, kv, out));
        });
        if let Some(state) = reply {
            let arrives_at = latency.map(|latency| now + latency);
            let message_info = PushPullMessageInfo { is_reply: true, is_join: request.state.join };
            let id =
                self.record_push_pull_message(request.sender, message_info, Some(&state), arrives_at, world);
            if let Some(at) = arrives_at {
                let stream_reply = StreamReply { id, exchange: request.exchange, state };
                world.schedule(
                    at,
                    request.sender,
                    request.epoch,
                    EventKind::StreamBack(Box::new(stream_reply)),
                );
            }
        }
        if has_left {
            self.on_left(pod, world);
        }
    }

    pub(crate) fn on_stream_reply(&mut self, reply: &StreamReply, pod: &mut Pod, world: &mut World) {
        let Some(exchange) = self.close_exchange(reply.exchange) else { return };
        if let Some(from) = world.host_at(exchange.to) {
            world.trace_receive((from, self.pod), reply.id, GossipPayload::Exchange(&reply.state));
        }
        let now = world.now;
        let has_left = self.with_memberlist(world, |memberlist, kv, out| {
            memberlist.handle_push_pull_reply(now, &reply.state, kv, out)
        });
        if exchange.peer_name.is_none() {
            self.with_joiner(pod, world, |joiner, ctx| joiner.on_exchange_done(Ok(()), ctx));
        }
        if has_left {
            self.on_left(pod, world);
        }
    }

    pub(crate) fn on_stream_failed(
        &mut self,
        exchange_id: u32,
        error: StreamError,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(exchange) = self.close_exchange(exchange_id) else { return };
        if matches!(error, StreamError::Refused | StreamError::DialTimeout) {
            self.writers.counters.outgoing_stream_errors += 1;
        }
        let text = error.go_message(exchange.to);
        match exchange.peer_name {
            None => self.with_joiner(pod, world, |joiner, ctx| joiner.on_exchange_done(Err(text), ctx)),
            Some(name) => {
                let name = world.names[name.0 as usize].to_string();
                let text = format!("Push/Pull with {name} failed: {text}");
                self.write_log(world, LogLine::new(Level::Error, MEMBERLIST_CALLER, text));
            }
        }
    }

    fn close_exchange(&mut self, id: u32) -> Option<PendingExchange> {
        let index = self.exchanges.open.iter().position(|exchange| exchange.id == id)?;
        Some(self.exchanges.open.swap_remove(index))
    }

    /// Runs `action` on the joiner and processes its outputs.
    pub(crate) fn with_joiner(
        &mut self,
        pod: &mut Pod,
        world: &mut World,
        action: impl FnOnce(&mut Joiner, &mut JoinContext<'_>),
    ) {
        let mut out = Vec::new();
        let options = std::sync::Arc::clone(&self.memberlist_options);
        let mut ctx = JoinContext {
            now: world.now,
            options: &options,
            dns: &mut world.dns,
            prng: &mut self.prng,
            out: &mut out,
        };
        action(&mut self.joiner, &mut ctx);
        for answer in world.dns.take_answers() {
            world.report(self.pod, Step::Resolve(answer));
        }
        for output in out {
            world.report(self.pod, Step::Join(&output));
            match output {
                JoinOutput::Wait { until, token } => {
                    world.schedule(until, self.pod, self.epoch, EventKind::Join { token })
                }
                JoinOutput::Exchange(address) => self.open_stream(address, None, world),
                JoinOutput::Log(line) => self.write_log(world, line),
                JoinOutput::FastJoined(result) => self.on_fast_join_done(result, pod, world),
                JoinOutput::Joined { ok } => self.on_join_done(ok, world),
                JoinOutput::Rejoined => {
                    let next_rejoin_at = world.now + world.options.memberlist.rejoin_interval.0;
                    world.schedule(next_rejoin_at, self.pod, self.epoch, EventKind::Rejoin);
                }
            }
        }
    }

    /// Stops the memberlist client, which sends its queued local broadcasts and then leaves.
    pub(crate) fn leave_memberlist(&mut self, world: &mut World) {
        if let Some(line) = self.joiner.stop(world.now) {
            self.write_log(world, line);
        }
        self.kv_state = ServiceState::Stopping;
        self.kv.stop_broadcasting();
        self.write_log(
            world,
            LogLine::new(Level::Info, "memberlist_client.go:995", "leaving memberlist cluster"),
        );
        let timeout = world.options.memberlist.broadcast_timeout_for_local_updates_on_shutdown.0;
        let deadline = if timeout > Duration::ZERO { world.now + timeout } else { Instant::NEVER };
        self.leave_phase = Some(LeavePhase::Draining { deadline });
        world.schedule(world.now, self.pod, self.epoch, EventKind::LeavePoll);
    }

    /// Leaves once the local broadcasts have been sent or the deadline has passed.
    pub(crate) fn on_leave_poll(&mut self, pod: &mut Pod, world: &mut World) {
        const POLL_INTERVAL: Duration = Duration::from_millis(250);

        let Some(LeavePhase::Draining { deadline }) = self.leave_phase else { return };
        let queued_count = self.kv.queued_local_count();
        let member_count = self.swim.as_ref().map_or(0, Memberlist::num_members);
        if queued_count > 0 && member_count > 1 && world.now < deadline {
            let text = "waiting for locally-generated broadcast messages to be sent out";
            let line = LogLine::new(Level::Info, "memberlist_client.go:1006", text);
            self.write_log(
                world,
                line.with_field("count", queued_count.to_string())
                    .with_field("nodes", member_count.to_string()),
            );
            return world.schedule(world.now + POLL_INTERVAL, self.pod, self.epoch, EventKind::LeavePoll);
        }
        if queued_count > 0 {
            let text = "locally-generated broadcast messages left the queue";
            let line = LogLine::new(Level::Warn, "memberlist_client.go:1014", text);
            self.write_log(
                world,
                line.with_field("count", queued_count.to_string())
                    .with_field("nodes", member_count.to_string()),
            );
        }
        self.leave_phase = Some(LeavePhase::Leaving);
        let now = world.now;
        let timeout = world.options.memberlist.leave_timeout.0;
        if self.with_memberlist(world, |memberlist, _, out| memberlist.leave(now, out)) {
            self.on_left(pod, world);
        } else {
            world.schedule(now + timeout, self.pod, self.epoch, EventKind::LeaveTimeout);
        }
    }

    /// Handles the timeout for sending the leave message.
    pub(crate) fn on_leave_timeout(&mut self, pod: &mut Pod, world: &mut World) {
        if self.leave_phase == Some(LeavePhase::Leaving) {
            let line = LogLine::new(
                Level::Error,
                "memberlist_client.go:1019",
                "error when leaving memberlist cluster",
            );
            self.write_log(world, line.with_field("err", "timeout waiting for leave broadcast"));
            self.on_left(pod, world);
        }
    }

    /// Finishes the shutdown of gossip after the node has left memberlist.
    fn on_left(&mut self, pod: &mut Pod, world: &mut World) {
        if self.leave_phase.take() == Some(LeavePhase::Leaving) {
            self.on_gossip_stopped(pod, world);
        }
    }

    fn handle_node_event(&mut self, event: NodeEvent, world: &mut World) {
        world.report(self.pod, Step::Note(event, self.swim.as_ref()));
        let name_of = |name: NodeName| world.names[name.0 as usize].to_string();
        let (level, text) = match event {
            NodeEvent::StateChanged { name, to, .. } => {
                world.add_to_fingerprint(u64::from(self.pod) << 36 | u64::from(name.0) << 4 | to as u64);
                let name = std::sync::Arc::clone(&world.names[name.0 as usize]);
                return world.record(Some(self.pod), JournalEvent::Member { name, state: to });
            }
            NodeEvent::Reaped { .. } => return,
            NodeEvent::ProbeFailed { name: node } => {
                (Level::Info, format!("Suspect {} has failed, no acks received", name_of(node)))
            }
            NodeEvent::MarkingFailed { name: node, confirmations } => (
                Level::Info,
                format!(
                    "Marking {} as failed, suspect timeout reached ({confirmations} peer confirmations)",
                    name_of(node)
                ),
            ),
            NodeEvent::RefutingSuspect { from } => {
                (Level::Warn, format!("Refuting a suspect message (from: {})", name_of(from)))
            }
            NodeEvent::RefutingDead { from } => {
                (Level::Warn, format!("Refuting a dead message (from: {})", name_of(from)))
            }
            NodeEvent::RefutingAlive { name: node, theirs } => {
                (Level::Warn, format!("Refuting an alive message for '{}' ({theirs})", name_of(node)))
            }
            NodeEvent::ConflictingAddress { name: node, mine, theirs, old_state } => (
                Level::Error,
                format!(
                    "Conflicting address for {}. Mine: {mine} Theirs: {theirs} Old state: {}",
                    name_of(node),
                    old_state as u8
                ),
            ),
            NodeEvent::UpdatingAddress { name: node, from, to } => (
                Level::Info,
                format!("Updating address for left or failed node {} from {from} to {to}", name_of(node)),
            ),
            NodeEvent::UnexpectedPing { target, from } => {
                (Level::Warn, format!("Got ping for unexpected node '{}' from={from}", name_of(target)))
            }
            NodeEvent::ZoneWithoutBridge { zone } => {
                let zone = world.zones[zone.0 as usize].to_string();
                let text = "memberlist zone-aware routing is skipped because a zone has no alive bridge";
                let line = LogLine::new(Level::Warn, "node_zone_aware_routing.go:176", text)
                    .with_field("zone", zone);
                return self.write_log(world, line);
            }
        };
        self.write_log(world, LogLine::new(level, MEMBERLIST_CALLER, text));
    }
}

/// The `caller` of memberlist's own log lines, which dskit forwards.
const MEMBERLIST_CALLER: &str = "memberlist_logger.go:74";

pub const fn member_state_label(state: MemberState) -> &'static str {
    match state {
        MemberState::Alive => "alive",
        MemberState::Suspect => "suspect",
        MemberState::Dead => "dead",
        MemberState::Left => "left",
    }
}
