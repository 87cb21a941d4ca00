//! How updates spread: gossip, updates added to other packets, full state exchanges (ml state.go:122-207, 565-700;
//! broadcast.go).

use super::members::k_random_nodes;
use super::message::{COMPOUND_HEADER_OVERHEAD, COMPOUND_OVERHEAD, USER_MSG_OVERHEAD};
use super::tickers::{LAG, next_tick};
use super::zones::ZoneWithoutBridge;
use super::{
    Address, Delegate, Head, Memberlist, Name, NodeState, Note, Output, Packet, Rumour, State, Timer, Zone,
    formula,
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
        out: &mut Vec<Output<D>>,
    ) {
        let targets = self.choose_listeners(now, out);
        let limit = self.config.udp_buffer_size.saturating_sub(COMPOUND_HEADER_OVERHEAD);
        for &place in targets.as_slice() {
            let mut packet = self.queued::<D>(delegate, limit);
            if packet.rumours.is_empty() && packet.batch.is_none() {
                break;
            }
            packet.bytes += CRC_BYTES as u32;
            out.push(Output::Packet { to: self.members.as_slice()[place as usize].address, packet });
        }
        self.targets = targets;
        let at = next_tick(self.started + LAG, self.ran, now, self.config.gossip_interval);
        out.push(Output::Timer { at, timer: Timer::Gossip });
    }

    /// Reads what it needs to take a packet, or if it `sends`, for a round of gossip: at `depth` 0 of its own fields, then of
    /// what they point to.
    #[inline(always)]
    pub(crate) fn fetch(&self, depth: u8, sends: bool) -> usize {
        match (depth, sends) {
            (0, false) => self.members.not_gone() ^ self.leave as usize,
            (0, true) => {
                let times = self.started.nanos() ^ self.ran.as_secs() ^ self.prng.clone().next_u64();
                self.members.not_gone() ^ self.queue.len() ^ self.targets.len() ^ times as usize
            }
            (1, true) => {
                self.members.as_slice().len() ^ self.targets.first().map_or(0, |first| *first as usize)
            }
            _ => 0,
        }
    }

    /// Draws the members that a round of gossip goes to.
    pub fn draw_listeners<D: Delegate>(&mut self, now: Instant) -> Vec<Name> {
        let chosen = self.choose_listeners::<D>(now, &mut Vec::new());
        let names = chosen.iter().map(|place| self.members.as_slice()[*place as usize].name).collect();
        self.targets = chosen;
        names
    }

    fn choose_listeners<D: Delegate>(&mut self, now: Instant, out: &mut Vec<Output<D>>) -> Vec<u32> {
        let patience = self.config.gossip_to_the_dead_time;
        let hears = |node: &NodeState| match node.state {
            State::Alive | State::Suspect => true,
            State::Dead => now.since(node.state_change) <= patience,
            State::Left => false,
        };
        self.choose_peers(self.config.gossip_nodes, hears, out)
    }

    /// Sets the timer for the next full state exchange, depending on the size of the cluster.
    pub(super) fn push_pull_wait<D: Delegate>(&self, now: Instant, out: &mut Vec<Output<D>>) {
        let wait = formula::push_pull_scale(self.config.push_pull_interval, self.members.len());
        out.push(Output::Timer { at: now + wait, timer: Timer::PushPull });
    }

    /// Requests the full state exchanges of this round.
    pub(super) fn push_pull_tick<D: Delegate>(&mut self, now: Instant, out: &mut Vec<Output<D>>) {
        let alive = |node: &NodeState| node.state == State::Alive;
        let mut targets = self.choose_peers(self.config.push_pull_nodes.max(1), alive, out);
        for place in targets.drain(..) {
            let NodeState { address: to, name, .. } = self.members.as_slice()[place as usize];
            out.push(Output::PushPull { to, name });
        }
        self.targets = targets;
        self.push_pull_wait(now, out);
    }

    /// Sends a probe message with as many queued messages as fit (`encodeAndSendMsg`).
    pub(super) fn send<D: Delegate>(
        &mut self,
        to: Address,
        head: Head,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) {
        let head_bytes = head.size();
        let limit = self.config.udp_buffer_size.saturating_sub(head_bytes + COMPOUND_HEADER_OVERHEAD);
        let mut packet = self.queued::<D>(delegate, limit);
        packet.bytes += match packet.rumours.is_empty() && packet.batch.is_none() {
            true => head_bytes,
            false => head_bytes + COMPOUND_OVERHEAD,
        } as u32;
        out.push(Output::Packet { to, packet: Packet { head: Some(head), ..packet } });
    }

    /// Sends one probe message and one update, without anything from the queues.
    pub(super) fn compound<B>(&self, head: Head, rumour: Rumour) -> Packet<B> {
        let parts = head.size() + rumour.size() + COMPOUND_HEADER_OVERHEAD + 2 * COMPOUND_OVERHEAD;
        let bytes = (parts + CRC_BYTES + TRANSPORT_BYTES) as u32;
        Packet { head: Some(head), rumours: vec![rumour], batch: None, bytes }
    }

    /// At most `limit` bytes of member updates, and delegate messages if there is room left (`getBroadcasts`).
    fn queued<D: Delegate>(&mut self, delegate: &mut D, limit: usize) -> Packet<D::Batch> {
        let (mut rumours, mut used, mut parts) = (Vec::new(), 0, 0);
        if let Some(sent) = self.queue.get_broadcasts(self.members.len(), COMPOUND_OVERHEAD, limit) {
            rumours.extend(sent.iter());
            parts = rumours.len();
            used = sent.bytes() + parts * COMPOUND_OVERHEAD;
        }
        let left = limit.saturating_sub(used);
        let mut batch = None;
        if left > COMPOUND_OVERHEAD + USER_MSG_OVERHEAD {
            batch = delegate.get_broadcasts(COMPOUND_OVERHEAD + USER_MSG_OVERHEAD, left);
        }
        if let Some(batch) = &batch {
            let (bytes, count) = D::batch_size(batch);
            used += bytes + count * (COMPOUND_OVERHEAD + USER_MSG_OVERHEAD);
            parts += count;
        }
        // A single message needs no compound frame.
        let frame = if parts > 1 { COMPOUND_HEADER_OVERHEAD } else { 0 };
        let bytes = u32::try_from(used + frame + TRANSPORT_BYTES).unwrap_or(u32::MAX / 2);
        Packet { head: None, rumours, batch, bytes }
    }

    /// Up to `k` random peers, by zone if that is on (`kRandomNodes` with the selection delegate). Uses the memory of
    /// `self.targets`, which the caller must give back.
    fn choose_peers<D: Delegate>(
        &mut self,
        k: usize,
        eligible: impl Fn(&NodeState) -> bool,
        out: &mut Vec<Output<D>>,
    ) -> Vec<u32> {
        let mut chosen = std::mem::take(&mut self.targets);
        chosen.clear();
        let nodes = self.members.as_slice();
        let excluded =
            |place: u32| nodes[place as usize].name == self.name || !eligible(&nodes[place as usize]);
        let prng = &mut self.prng;
        let by_zone = self.config.zone_aware_routing.filter(|routing| routing.zone != Zone::default());
        let selected = by_zone.map(|routing| self.selection.select(routing, nodes, prng));
        match selected {
            Some(Ok(())) => {
                let selected = &self.selection.selected;
                chosen.extend(self.selection.preferred.filter(|&place| k > 0 && !excluded(place)));
                k_random_nodes(prng, &mut chosen, k, selected.len(), |drawn| selected[drawn], excluded);
            }
            Some(Err(ZoneWithoutBridge(zone))) => {
                out.push(Output::Note(Note::ZoneWithoutBridge { zone }));
                k_random_nodes(prng, &mut chosen, k, nodes.len(), |drawn| drawn as u32, excluded);
            }
            None => k_random_nodes(prng, &mut chosen, k, nodes.len(), |drawn| drawn as u32, excluded),
        }
        chosen
    }
}
