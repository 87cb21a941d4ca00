//! How updates spread: gossip, piggybacking on other packets, and full state exchanges (ml state.go:122-207,
//! 565-700; broadcast.go).

use super::members::k_random_nodes;
use super::message::{COMPOUND_HEADER_OVERHEAD, COMPOUND_OVERHEAD, USER_MSG_OVERHEAD};
use super::tickers::{GOSSIP_TICKER_LAG, next_tick};
use super::zones::ZoneWithoutBridge;
use super::{
    Address, Delegate, MemberState, Memberlist, MemberlistTimer, NodeEvent, NodeName, NodeOutput, NodeState,
    Packet, ProbeMessage, Rumour, Zone, formula,
};
use crate::base::time::Instant;

/// The checksum of a packet to a node in the table.
const CRC_BYTES: usize = 5;

/// The bytes that the transport adds to a packet: a type, the sender's address with its length, a digest (dskit
/// kv/memberlist/tcp_transport.go).
const TRANSPORT_BYTES: usize = 1 + 1 + "10.0.0.1:7946".len() + 16;

impl Memberlist {
    /// Sends a few peers as many queued messages as fit. The peers are picked before the queue is read.
    pub(super) fn gossip_tick<D: Delegate>(
        &mut self,
        now: Instant,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let targets = self.choose_gossip_targets(now, out);
        let limit = self.config.udp_buffer_size.saturating_sub(COMPOUND_HEADER_OVERHEAD);
        for &index in targets.as_slice() {
            let mut packet = self.packet_from_queues::<D>(delegate, limit);
            if packet.rumours.is_empty() && packet.batch.is_none() {
                break;
            }
            packet.bytes += CRC_BYTES as u32;
            out.push(NodeOutput::Packet { to: self.members.as_slice()[index as usize].address, packet });
        }
        self.targets = targets;
        let at =
            next_tick(self.started + GOSSIP_TICKER_LAG, self.prior_uptime, now, self.config.gossip_interval);
        out.push(NodeOutput::Timer { at, timer: MemberlistTimer::Gossip });
    }

    /// Prefetches the memory needed to receive a packet or, if `is_sender`, for a gossip round. `depth` 0
    /// reads this struct's fields, and higher depths follow their pointers.
    #[inline(always)]
    pub(crate) fn prefetch(&self, depth: u8, is_sender: bool) -> usize {
        match (depth, is_sender) {
            (0, false) => self.members.live_count() ^ self.leave_state as usize,
            (0, true) => {
                let times = self.started.nanos() ^ self.prior_uptime.as_secs() ^ self.prng.clone().next_u64();
                self.members.live_count() ^ self.queue.len() ^ self.targets.len() ^ times as usize
            }
            (1, true) => {
                self.members.as_slice().len() ^ self.targets.first().map_or(0, |first| *first as usize)
            }
            _ => 0,
        }
    }

    /// Picks the members that a gossip round goes to.
    pub fn gossip_target_names<D: Delegate>(&mut self, now: Instant) -> Vec<NodeName> {
        let chosen = self.choose_gossip_targets::<D>(now, &mut Vec::new());
        let names = chosen.iter().map(|index| self.members.as_slice()[*index as usize].name).collect();
        self.targets = chosen;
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
        let wait = formula::push_pull_scale(self.config.push_pull_interval, self.members.len());
        out.push(NodeOutput::Timer { at: now + wait, timer: MemberlistTimer::PushPull });
    }

    /// Requests the full state exchanges of this round.
    pub(super) fn push_pull_tick<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        let is_alive = |node: &NodeState| node.state == MemberState::Alive;
        let mut targets = self.choose_peers(self.config.push_pull_nodes.max(1), is_alive, out);
        for index in targets.drain(..) {
            let NodeState { address: to, name, .. } = self.members.as_slice()[index as usize];
            out.push(NodeOutput::PushPull { to, name });
        }
        self.targets = targets;
        self.schedule_push_pull(now, out);
    }

    /// Sends a probe message with as many queued messages as fit (`encodeAndSendMsg`).
    pub(super) fn send<D: Delegate>(
        &mut self,
        to: Address,
        head: ProbeMessage,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        let head_bytes = head.size();
        let limit = self.config.udp_buffer_size.saturating_sub(head_bytes + COMPOUND_HEADER_OVERHEAD);
        let mut packet = self.packet_from_queues::<D>(delegate, limit);
        packet.bytes += if packet.rumours.is_empty() && packet.batch.is_none() {
            head_bytes
        } else {
            head_bytes + COMPOUND_OVERHEAD
        } as u32;
        out.push(NodeOutput::Packet { to, packet: Packet { head: Some(head), ..packet } });
    }

    /// Builds a packet of one probe message and one update, without anything from the queues.
    pub(super) fn compound<B>(&self, head: ProbeMessage, rumour: Rumour) -> Packet<B> {
        let payload_bytes = head.size() + rumour.size() + COMPOUND_HEADER_OVERHEAD + 2 * COMPOUND_OVERHEAD;
        let bytes = (payload_bytes + CRC_BYTES + TRANSPORT_BYTES) as u32;
        Packet { head: Some(head), rumours: vec![rumour], batch: None, bytes }
    }

    /// Builds a packet of at most `limit` bytes from member updates and, if there is room left, delegate
    /// messages (`getBroadcasts`).
    fn packet_from_queues<D: Delegate>(&mut self, delegate: &mut D, limit: usize) -> Packet<D::Batch> {
        let (mut rumours, mut used, mut message_count) = (Vec::new(), 0, 0);
        if let Some(broadcasts) = self.queue.get_broadcasts(self.members.len(), COMPOUND_OVERHEAD, limit) {
            rumours.extend(broadcasts.iter());
            message_count = rumours.len();
            used = broadcasts.bytes() + message_count * COMPOUND_OVERHEAD;
        }
        let remaining = limit.saturating_sub(used);
        let mut batch = None;
        if remaining > COMPOUND_OVERHEAD + USER_MSG_OVERHEAD {
            batch = delegate.get_broadcasts(COMPOUND_OVERHEAD + USER_MSG_OVERHEAD, remaining);
        }
        if let Some(batch) = &batch {
            let (bytes, count) = D::batch_size(batch);
            used += bytes + count * (COMPOUND_OVERHEAD + USER_MSG_OVERHEAD);
            message_count += count;
        }
        // A single message needs no compound frame.
        let frame = if message_count > 1 { COMPOUND_HEADER_OVERHEAD } else { 0 };
        let bytes = u32::try_from(used + frame + TRANSPORT_BYTES).unwrap_or(u32::MAX / 2);
        Packet { head: None, rumours, batch, bytes }
    }

    /// Picks up to `k` random peers, by zone if zone-aware routing is on (`kRandomNodes` with the selection
    /// delegate). Takes the buffer `self.targets`, which the caller must put back.
    fn choose_peers<D: Delegate>(
        &mut self,
        k: usize,
        is_eligible: impl Fn(&NodeState) -> bool,
        out: &mut Vec<NodeOutput<D>>,
    ) -> Vec<u32> {
        let mut chosen = std::mem::take(&mut self.targets);
        chosen.clear();
        let nodes = self.members.as_slice();
        let is_excluded =
            |index: u32| nodes[index as usize].name == self.name || !is_eligible(&nodes[index as usize]);
        let prng = &mut self.prng;
        let by_zone = self.config.zone_aware_routing.filter(|routing| routing.zone != Zone::default());
        let selected = by_zone.map(|routing| self.selection.select(routing, nodes, prng));
        match selected {
            Some(Ok(())) => {
                let selected = &self.selection.selected;
                chosen.extend(self.selection.preferred.filter(|&index| k > 0 && !is_excluded(index)));
                k_random_nodes(prng, &mut chosen, k, selected.len(), |i| selected[i], is_excluded);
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
