//! A cheap simulation of the gossip just before a run, which finds the updates that are still spreading when
//! the run begins.
//!
//! It only tracks which node has received which update, so a node's state is a bit set and a packet takes a
//! few instructions.

use std::collections::VecDeque;

use crate::base::bit_set::BitSet;
use crate::base::sort;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WarmUpEvent {
    /// The node writes the update with this ID.
    Update(usize),
    /// The node gossips to a few peers.
    Gossip,
    /// The node pings a peer. Both the ping and the ack carry updates.
    Probe,
}

/// The state of the warm-up simulation: the updates that each node has, and the packets in flight.
pub(super) struct GossipWarmUp {
    nodes: Vec<WarmUpNode>,
    /// For each update, the older update that it supersedes.
    superseded_ids: Vec<Option<usize>>,
    /// How many times a node sends each update.
    retransmit_limit: usize,
    /// How long a packet takes to arrive.
    flight_time_nanos: u64,
    in_flight: VecDeque<WarmUpPacket>,
}

#[derive(Clone)]
struct WarmUpNode {
    received: BitSet,
    /// The updates that the node is still retransmitting.
    queued: BitSet,
    /// The queued updates in the order received, each with the value of `packets_sent` at that time.
    /// Superseded updates stay in this queue.
    queue: VecDeque<(usize, usize)>,
    packets_sent: usize,
}

struct WarmUpPacket {
    arrives_at: u64,
    to: usize,
    updates: BitSet,
}

impl GossipWarmUp {
    /// Creates nodes that have received nothing yet. `superseded_ids` gives, for each update, the older
    /// update that it supersedes.
    pub(super) fn new(
        node_count: usize,
        superseded_ids: Vec<Option<usize>>,
        retransmit_limit: usize,
        flight_time_nanos: u64,
    ) -> Self {
        let node = WarmUpNode {
            received: BitSet::default(),
            queued: BitSet::default(),
            queue: VecDeque::new(),
            packets_sent: 0,
        };
        Self {
            nodes: vec![node; node_count],
            superseded_ids,
            retransmit_limit,
            flight_time_nanos,
            in_flight: VecDeque::new(),
        }
    }

    /// Processes `(time, node, event)` tuples in order. `choose_peers` picks a node's peers for a round.
    pub(super) fn run(
        &mut self,
        mut events: Vec<(u64, usize, WarmUpEvent)>,
        mut choose_peers: impl FnMut(usize) -> Vec<usize>,
    ) {
        sort::by(&mut events, Ord::cmp);
        for (now, node, event) in events {
            self.deliver_due_packets(now);
            match event {
                WarmUpEvent::Update(id) => self.receive(node, id),
                WarmUpEvent::Gossip => choose_peers(node).into_iter().for_each(|to| self.send(now, node, to)),
                WarmUpEvent::Probe => {
                    if let Some(peer) = choose_peers(node).first() {
                        self.send(now, node, *peer);
                        self.send(now, *peer, node);
                    }
                }
            }
        }
        self.deliver_due_packets(u64::MAX);
    }

    /// The updates that a node has not received.
    pub(super) fn missing_updates(&self, node: usize) -> impl Iterator<Item = usize> {
        let received = &self.nodes[node].received;
        (0..self.superseded_ids.len()).filter(|id| !received.contains(*id))
    }

    /// The updates that a node is still retransmitting, oldest first, each with its number of transmissions
    /// so far.
    pub(super) fn queued_updates(&self, node: usize) -> impl Iterator<Item = (usize, u32)> {
        let WarmUpNode { queued, queue, packets_sent, .. } = &self.nodes[node];
        let queue = queue.iter().filter(|(id, _)| queued.contains(*id));
        queue.map(move |(id, sent_before)| (*id, (packets_sent - sent_before) as u32))
    }

    fn send(&mut self, now: u64, from: usize, to: usize) {
        let WarmUpNode { queued, queue, packets_sent, .. } = &mut self.nodes[from];
        if queue.is_empty() {
            return;
        }
        let arrives_at = now.saturating_add(self.flight_time_nanos);
        self.in_flight.push_back(WarmUpPacket { arrives_at, to, updates: queued.clone() });
        *packets_sent += 1;
        while let Some((id, _)) =
            queue.pop_front_if(|(_, sent_before)| *sent_before + self.retransmit_limit <= *packets_sent)
        {
            queued.remove(id);
        }
    }

    fn deliver_due_packets(&mut self, now: u64) {
        while let Some(WarmUpPacket { to, updates, .. }) =
            self.in_flight.pop_front_if(|packet| packet.arrives_at <= now)
        {
            for word_index in 0..updates.word_count() {
                let mut new_bits = updates.word(word_index) & !self.nodes[to].received.word(word_index);
                while new_bits != 0 {
                    self.receive(to, word_index * 64 + new_bits.trailing_zeros() as usize);
                    new_bits &= new_bits - 1;
                }
            }
        }
    }

    fn receive(&mut self, node: usize, id: usize) {
        let WarmUpNode { received, queued, queue, packets_sent } = &mut self.nodes[node];
        if received.contains(id) {
            return;
        }
        received.insert(id);
        queued.insert(id);
        queue.push_back((id, *packets_sent));
        let mut older_id = self.superseded_ids[id];
        while let Some(id) = older_id {
            received.insert(id);
            queued.remove(id);
            older_id = self.superseded_ids[id];
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs four nodes in a circle, each gossiping to the next every 10 time units. Each update is a
    /// `(time, node)` pair.
    fn run_circle(updates: &[(u64, usize)], superseded_ids: Vec<Option<usize>>, until: u64) -> GossipWarmUp {
        let mut warm_up = GossipWarmUp::new(4, superseded_ids, 3, 1);
        let rounds =
            (0..until / 10).flat_map(|round| (0..4).map(move |node| (round * 10, node, WarmUpEvent::Gossip)));
        let updates =
            updates.iter().enumerate().map(|(id, (at, node))| (*at, *node, WarmUpEvent::Update(id)));
        warm_up.run(rounds.chain(updates).collect(), |node| vec![(node + 1) % 4]);
        warm_up
    }

    fn queues_by_node(warm_up: &GossipWarmUp) -> [Vec<(usize, u32)>; 4] {
        [0, 1, 2, 3].map(|node| warm_up.queued_updates(node).collect())
    }

    #[test]
    fn updates_spread_until_the_retransmit_limit() {
        let queues_at = |until| queues_by_node(&run_circle(&[(5, 0)], vec![None], until));
        assert_eq!(queues_at(10), [vec![(0, 0)], vec![], vec![], vec![]]);
        assert_eq!(queues_at(20), [vec![(0, 1)], vec![(0, 0)], vec![], vec![]]);
        assert_eq!(queues_at(40), [vec![], vec![(0, 2)], vec![(0, 1)], vec![(0, 0)]]);
        assert_eq!(queues_at(70), [vec![], vec![], vec![], vec![]]);
        assert_eq!(run_circle(&[(5, 0)], vec![None], 30).missing_updates(3).collect::<Vec<_>>(), [0]);
    }

    #[test]
    fn newer_updates_supersede_older_ones_even_if_never_received() {
        let warm_up = run_circle(&[(5, 0), (15, 0)], vec![None, Some(0)], 30);
        assert_eq!(queues_by_node(&warm_up), [vec![(1, 1)], vec![(1, 0)], vec![(0, 0)], vec![]]);
        let warm_up = run_circle(&[(5, 0), (8, 0)], vec![None, Some(0)], 50);
        assert!((0..4).all(|node| warm_up.missing_updates(node).count() == 0));
    }

    #[test]
    fn many_updates_all_arrive() {
        let updates: Vec<_> = (0..130).map(|id| (id % 7, id as usize % 4)).collect();
        let warm_up = run_circle(&updates, vec![None; 130], 100);
        for node in 0..4 {
            assert_eq!((warm_up.missing_updates(node).count(), warm_up.queued_updates(node).count()), (0, 0));
        }
    }
}
