//! How updates spread: gossip, piggybacking on other packets, and full state exchanges (memberlist
//! state.go:122-207, 565-700; broadcast.go).

use super::members::k_random_nodes;
use super::message::{COMPOUND_HEADER_OVERHEAD, COMPOUND_OVERHEAD, USER_MSG_OVERHEAD};
use super::tickers::{GOSSIP_TICKER_LAG, next_tick};
use super::zones::ZoneWithoutBridge;
use super::{
    Address, Delegate, MemberState, MemberUpdate, Memberlist, MemberlistTimer, NodeEvent, NodeName,
    NodeOutput, NodeState, Packet, ProbeMessage, Zone, formula,
};
use crate::base::time::Instant;

/// The size of the checksum that is added to packets for known members.
const CRC_BYTES: usize = 5;

/// The bytes that the transport adds to a packet: a message type, the sender's address with its length, and a
/// digest (dskit kv/memberlist/tcp_transport.go).
const TRANSPORT_BYTES: usize = 1 + 1 + "10.0.0.1:7946".len() + 16;

impl Memberlist {
    /// Sends as many queued messages as fit in a packet to each of a few random peers. The peers are picked
    /// before the queue is read.
    pub(super) fn gossip_tick<D: Delegate>(
        &mut self,
        now: Instant,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let targets = self.choose_gossip_targets(now, out);
        let byte_limit = self.config.udp_buffer_size.saturating_sub(COMPOUND_HEADER_OVERHEAD);
        for &index in targets.as_slice() {
            let mut packet = self.packet_from_queues::<D>(delegate, byte_limit);
            if packet.rumours.is_empty() && packet.batch.is_none() {
                break;
            }
            packet.bytes += CRC_BYTES as u32;
            out.push(NodeOutput::Packet { to: self.members.as_slice()[index as usize].address, packet });
        }
        self.peer_buffer = targets;
        let at = next_tick(
            self.started_at + GOSSIP_TICKER_LAG,
            self.prior_uptime,
            now,
            self.config.gossip_interval,
        );
        out.push(NodeOutput::Timer { at, timer: MemberlistTimer::Gossip });
    }

    /// Warms the CPU cache with the memory needed to receive a packet or, if `is_sender`, to run a gossip
    /// round. A `pointer_depth` of 0 reads this struct's fields, and 1 follows their pointers. The result is
    /// meaningless; it only keeps the reads from being optimised away.
    #[inline]
    pub(crate) fn prefetch(&self, pointer_depth: u8, is_sender: bool) -> usize {
        match (pointer_depth, is_sender) {
            (0, false) => self.members.live_count() ^ self.leave_state as usize,
            (0, true) => {
                let timer_fields =
                    self.started_at.nanos() ^ self.prior_uptime.as_secs() ^ self.prng.clone().next_u64();
                self.members.live_count() ^ self.queue.len() ^ self.peer_buffer.len() ^ timer_fields as usize
            }
            (1, true) => {
                self.members.as_slice().len() ^ self.peer_buffer.first().map_or(0, |index| *index as usize)
            }
            _ => 0,
        }
    }

    /// Picks the members that a gossip round goes to.
    pub fn choose_gossip_target_names<D: Delegate>(&mut self, now: Instant) -> Vec<NodeName> {
        let chosen = self.choose_gossip_targets::<D>(now, &mut Vec::new());
        let names = chosen.iter().map(|index| self.members.as_slice()[*index as usize].name).collect();
        self.peer_buffer = chosen;
        names
    }

    fn choose_gossip_targets<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) -> Vec<u32> {
        let dead_retention = self.config.gossip_to_the_dead_time;
        let is_eligible = |node: &NodeState| match node.state {
            MemberState::Alive | MemberState::Suspect => true,
            MemberState::Dead => now.since(node.state_change) <= dead_retention,
            MemberState::Left => false,
        };
        self.choose_peers(self.config.gossip_nodes, is_eligible, out)
    }

    /// Sets the timer for the next full state exchange, depending on the size of the cluster.
    pub(super) fn schedule_push_pull<D: Delegate>(&self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        let interval = formula::push_pull_scale(self.config.push_pull_interval, self.members.len());
        out.push(NodeOutput::Timer { at: now + interval, timer: MemberlistTimer::PushPull });
    }

    /// Requests the full state exchanges of this round.
    pub(super) fn push_pull_tick<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        let is_alive = |node: &NodeState| node.state == MemberState::Alive;
        let mut targets = self.choose_peers(self.config.push_pull_nodes.max(1), is_alive, out);
        for index in targets.drain(..) {
            let NodeState { address: to, name, .. } = self.members.as_slice()[index as usize];
            out.push(NodeOutput::PushPull { to, name });
        }
        self.peer_buffer = targets;
        self.schedule_push_pull(now, out);
    }

    /// Sends a probe message with as many queued messages as fit (`encodeAndSendMsg`).
    pub(super) fn send_probe_message<D: Delegate>(
        &mut self,
        to: Address,
        probe_message: ProbeMessage,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let probe_bytes = probe_message.size();
        let byte_limit = self.config.udp_buffer_size.saturating_sub(probe_bytes + COMPOUND_HEADER_OVERHEAD);
        let mut packet = self.packet_from_queues::<D>(delegate, byte_limit);
        packet.bytes += if packet.rumours.is_empty() && packet.batch.is_none() {
            probe_bytes
        } else {
            probe_bytes + COMPOUND_OVERHEAD
        } as u32;
        out.push(NodeOutput::Packet { to, packet: Packet { head: Some(probe_message), ..packet } });
    }

    /// Builds a packet of one probe message and one update, without anything from the queues.
    pub(super) fn compound_packet<B>(&self, probe_message: ProbeMessage, update: MemberUpdate) -> Packet<B> {
        let payload_bytes =
            probe_message.size() + update.size() + COMPOUND_HEADER_OVERHEAD + 2 * COMPOUND_OVERHEAD;
        let bytes = (payload_bytes + CRC_BYTES + TRANSPORT_BYTES) as u32;
        Packet { head: Some(probe_message), rumours: vec![update], batch: None, bytes }
    }

    /// Builds a packet of at most `byte_limit` bytes from member updates and, if there is room left, delegate
    /// messages (`getBroadcasts`).
    fn packet_from_queues<D: Delegate>(&mut self, delegate: &mut D, byte_limit: usize) -> Packet<D::Batch> {
        let (mut updates, mut used_bytes, mut message_count) = (Vec::new(), 0, 0);
        if let Some(broadcasts) = self.queue.get_broadcasts(self.members.len(), COMPOUND_OVERHEAD, byte_limit)
        {
            updates.extend(broadcasts.iter());
            message_count = updates.len();
            used_bytes = broadcasts.bytes() + message_count * COMPOUND_OVERHEAD;
        }
        let remaining_bytes = byte_limit.saturating_sub(used_bytes);
        let mut user_messages = None;
        if remaining_bytes > COMPOUND_OVERHEAD + USER_MSG_OVERHEAD {
            user_messages = delegate.get_broadcasts(COMPOUND_OVERHEAD + USER_MSG_OVERHEAD, remaining_bytes);
        }
        if let Some(user_messages) = &user_messages {
            let (bytes, count) = D::batch_size(user_messages);
            used_bytes += bytes + count * (COMPOUND_OVERHEAD + USER_MSG_OVERHEAD);
            message_count += count;
        }
        // A single message needs no compound header.
        let header_bytes = if message_count > 1 { COMPOUND_HEADER_OVERHEAD } else { 0 };
        let bytes = u32::try_from(used_bytes + header_bytes + TRANSPORT_BYTES).unwrap_or(u32::MAX / 2);
        Packet { head: None, rumours: updates, batch: user_messages, bytes }
    }

    /// Picks up to `k` random peers, by zone if zone-aware routing is on (`kRandomNodes` with the selection
    /// delegate), and returns their indices in the member table. The returned vector is taken from
    /// `self.peer_buffer`, and the caller must put it back.
    fn choose_peers<D: Delegate>(
        &mut self,
        k: usize,
        is_eligible: impl Fn(&NodeState) -> bool,
        out: &mut Vec<NodeOutput<D>>,
    ) -> Vec<u32> {
        let mut chosen = std::mem::take(&mut self.peer_buffer);
        chosen.clear();
        let nodes = self.members.as_slice();
        let is_excluded =
            |index: u32| nodes[index as usize].name == self.name || !is_eligible(&nodes[index as usize]);
        let prng = &mut self.prng;
        let zone_routing = self.config.zone_aware_routing.filter(|routing| routing.zone != Zone::default());
        let selection_result = zone_routing.map(|routing| self.zone_selection.select(routing, nodes, prng));
        match selection_result {
            Some(Ok(())) => {
                let candidates = &self.zone_selection.candidates;
                chosen.extend(self.zone_selection.preferred.filter(|&index| k > 0 && !is_excluded(index)));
                k_random_nodes(prng, &mut chosen, k, candidates.len(), |i| candidates[i], is_excluded);
            }
            Some(Err(ZoneWithoutBridge(zone))) => {
                out.push(NodeOutput::Note(NodeEvent::ZoneWithoutBridge { zone }));
                k_random_nodes(prng, &mut chosen, k, nodes.len(), |i| i as u32, is_excluded);
            }
            None => k_random_nodes(prng, &mut chosen, k, nodes.len(), |i| i as u32, is_excluded),
        }
        chosen
    }
}
