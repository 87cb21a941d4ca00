//! Test helpers: a delegate, message constructors, and a single node without a network.

use std::sync::Arc;
use std::time::Duration;

use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::*;

/// A delegate that rebroadcasts numbers, each counted as one byte.
#[derive(Clone)]
pub(super) struct TestDelegate {
    pub(super) queue: TransmitLimitedQueue<u32>,
    pub(super) received: Vec<u32>,
    pub(super) num_members: usize,
}

impl TestDelegate {
    pub(super) fn new() -> Self {
        Self { queue: TransmitLimitedQueue::new(4), received: Vec::new(), num_members: 1 }
    }

    pub(super) fn broadcast(&mut self, message: u32) {
        self.received.push(message);
        self.queue.push_invalidating(message, 1, |_| false);
    }

    fn receive(&mut self, message: u32) {
        if !self.received.contains(&message) {
            self.broadcast(message);
        }
    }
}

impl Delegate for TestDelegate {
    type Batch = BroadcastBatch<u32>;
    type State = Arc<[u32]>;

    fn notify_msg(&mut self, _now: Instant, batch: &BroadcastBatch<u32>) {
        batch.iter().rev().for_each(|&message| self.receive(message));
    }

    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<BroadcastBatch<u32>> {
        self.queue.get_broadcasts(self.num_members, overhead, limit)
    }

    fn batch_size(batch: &BroadcastBatch<u32>) -> (usize, usize) {
        (batch.bytes(), batch.len())
    }

    fn local_state(&mut self, _join: bool) -> Option<Arc<[u32]>> {
        (!self.received.is_empty()).then(|| self.received.as_slice().into())
    }

    fn merge_remote_state(&mut self, _now: Instant, state: &Arc<[u32]>, _join: bool) {
        state.iter().for_each(|&message| self.receive(message));
    }
}

pub(super) fn address(index: u32) -> Address {
    Address { ip: (10 << 24) + index, port: 7946 }
}

pub(super) fn at_secs(seconds: u64) -> Instant {
    Instant::START + Duration::from_secs(seconds)
}

pub(super) const LOCAL: NodeName = NodeName(0);
pub(super) const ANN: NodeName = NodeName(1);
pub(super) const BOB: NodeName = NodeName(2);
pub(super) const EVE: NodeName = NodeName(3);

pub(super) fn alive(name: NodeName, incarnation: u32) -> MemberUpdate {
    MemberUpdate::Alive { name, address: address(name.0), incarnation, meta: NodeMeta::default() }
}

pub(super) fn suspect(name: NodeName, incarnation: u32, from: NodeName) -> MemberUpdate {
    MemberUpdate::Suspect { name, incarnation, from }
}

pub(super) fn dead(name: NodeName, incarnation: u32, from: NodeName) -> MemberUpdate {
    MemberUpdate::Dead { name, incarnation, from }
}

/// A single node, named `LOCAL`, without a network.
pub(super) struct TestNode {
    pub(super) now: Instant,
    pub(super) memberlist: Memberlist,
    pub(super) delegate: TestDelegate,
    pub(super) out: Vec<NodeOutput<TestDelegate>>,
}

impl TestNode {
    /// Creates a started node whose first announcement has already been sent.
    pub(super) fn new() -> Self {
        Self::with_config(Config::dskit())
    }

    pub(super) fn with_config(config: Config) -> Self {
        let memberlist = Memberlist::new(Arc::new(config), LOCAL, address(0), Prng::stream(1, "bench", 0));
        let mut node =
            Self { now: Instant::START, memberlist, delegate: TestDelegate::new(), out: Vec::new() };
        node.memberlist.start(node.now, &mut node.out);
        node.drain_queue();
        node.out.clear();
        node
    }

    /// Sets the clock to `seconds` after the start.
    pub(super) fn set_time(&mut self, seconds: u64) -> &mut Self {
        self.now = at_secs(seconds);
        self
    }

    /// Drains the queue and clears the outputs, then receives a packet with these updates.
    pub(super) fn receive_updates(&mut self, updates: &[MemberUpdate]) -> &mut Self {
        self.drain_queue();
        self.out.clear();
        self.receive_packet(None, updates)
    }

    pub(super) fn receive_packet(
        &mut self,
        probe_message: Option<ProbeMessage>,
        updates: &[MemberUpdate],
    ) -> &mut Self {
        let packet = Packet { head: probe_message, rumours: updates.to_vec(), batch: None, bytes: 0 };
        self.memberlist.handle_packet(self.now, address(9), &packet, &mut self.delegate, &mut self.out);
        self
    }

    pub(super) fn fire_timer(&mut self, timer: MemberlistTimer) -> &mut Self {
        self.memberlist.handle_timer(self.now, timer, &mut self.delegate, &mut self.out);
        self
    }

    /// Drains the queue and clears the outputs, then receives a push/pull reply that lists one member.
    pub(super) fn merge_remote(&mut self, name: NodeName, incarnation: u32, state: MemberState) -> &mut Self {
        self.drain_queue();
        self.out.clear();
        let node =
            PushNodeState { name, address: address(name.0), meta: NodeMeta::default(), incarnation, state };
        let remote = PushPull { nodes: Arc::new([node]), user_state: None, join: false };
        self.memberlist.handle_push_pull_reply(self.now, &remote, &mut self.delegate, &mut self.out);
        self
    }

    pub(super) fn leave(&mut self) -> &mut Self {
        self.memberlist.leave(self.now, &mut self.out);
        self
    }

    pub(super) fn state_and_incarnation(&self, name: NodeName) -> Option<(MemberState, u32)> {
        self.memberlist.member(name).map(|node| (node.state, node.incarnation))
    }

    pub(super) fn queued_updates(&self) -> Vec<MemberUpdate> {
        self.memberlist.queued_updates().map(|(update, _)| *update).collect()
    }

    pub(super) fn events(&self) -> Vec<NodeEvent> {
        let as_event = |output: &NodeOutput<TestDelegate>| match output {
            NodeOutput::Note(event) => Some(*event),
            _ => None,
        };
        self.out.iter().filter_map(as_event).collect()
    }

    pub(super) fn timers(&self) -> Vec<(Instant, MemberlistTimer)> {
        let as_timer = |output: &NodeOutput<TestDelegate>| match output {
            NodeOutput::Timer { at, timer } => Some((*at, *timer)),
            _ => None,
        };
        self.out.iter().filter_map(as_timer).collect()
    }

    pub(super) fn packets(&self) -> Vec<(Address, Packet<BroadcastBatch<u32>>)> {
        let as_packet = |output: &NodeOutput<TestDelegate>| match output {
            NodeOutput::Packet { to, packet } => Some((*to, packet.clone())),
            _ => None,
        };
        self.out.iter().filter_map(as_packet).collect()
    }

    pub(super) fn has_left(&self) -> bool {
        self.out.iter().any(|output| matches!(output, NodeOutput::LeaveDone))
    }

    /// Empties the queue by piggybacking its updates on the acks to dummy pings.
    pub(super) fn drain_queue(&mut self) {
        while !self.queued_updates().is_empty() {
            self.receive_packet(Some(ProbeMessage::Ping { seq_no: 0, target: LOCAL }), &[]);
        }
    }
}
