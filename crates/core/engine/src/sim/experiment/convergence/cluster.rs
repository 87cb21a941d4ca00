//! A minimal memberlist cluster, without Loki or network latency, for the convergence measurements.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::{MAX_START_GAP, SETTLE_TIME};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::{
    Address, BroadcastBatch, Config, Delegate, MemberState, Memberlist, MemberlistTimer, NodeEvent, NodeName,
    NodeOutput, NodeState, Packet, TransmitLimitedQueue,
};

/// The size of the test message, which equals that of a heartbeat of an ingester with 128 tokens.
const MESSAGE_BYTES: usize = 739;

/// A memberlist cluster in which packets arrive instantly.
pub(super) struct GossipCluster {
    now: Instant,
    nodes: Vec<GossipNode>,
    timers: BinaryHeap<Reverse<(Instant, u64, NodeTimer)>>,
    next_timer_id: u64,
    /// Packets to deliver at the current instant, in the order in which they were sent.
    pending_packets: VecDeque<(usize, PendingPacket)>,
    output_buffer: Vec<NodeOutput<MessageRelay>>,
    killed_node: Option<usize>,
    /// The node whose packet or state is being handled.
    sender: usize,
    deliveries: Vec<Delivery>,
    /// How many survivors still consider the killed node alive or suspect.
    unaware_count: usize,
    first_suspected_at: Option<Instant>,
    first_declared_dead_at: Option<Instant>,
}

/// The first time that a node received the test message.
pub(super) struct Delivery {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) at: Instant,
}

struct GossipNode {
    memberlist: Memberlist,
    relay: MessageRelay,
    /// The next gossip tick, while the node has nothing to send. Most ticks are idle, so they are skipped and
    /// replayed when the node's next event occurs.
    next_idle_tick: Option<Instant>,
}

/// A node's index and its timer. `Ord` is only implemented because the heap requires it. It never affects the
/// order in which timers fire, because timer IDs are unique.
#[derive(Clone, Copy, PartialEq, Eq)]
struct NodeTimer(u32, MemberlistTimer);

struct PendingPacket {
    from: Address,
    packet: Packet<BroadcastBatch<()>>,
}

/// A node's memberlist delegate, which rebroadcasts the single test message.
struct MessageRelay {
    queue: TransmitLimitedQueue<()>,
    has_message: bool,
    num_members: usize,
}

impl GossipCluster {
    fn new() -> Self {
        Self {
            now: Instant::START,
            nodes: Vec::new(),
            timers: BinaryHeap::new(),
            next_timer_id: 0,
            pending_packets: VecDeque::new(),
            output_buffer: Vec::new(),
            killed_node: None,
            sender: 0,
            deliveries: Vec::new(),
            unaware_count: 0,
            first_suspected_at: None,
            first_declared_dead_at: None,
        }
    }

    /// Starts and joins the nodes one by one, and lets the cluster settle.
    pub(super) fn by_joining(config: &Arc<Config>, node_count: usize, prng: &mut Prng) -> Self {
        let mut cluster = Self::new();
        for index in 0..node_count {
            cluster.run_for(prng.between(Duration::ZERO, MAX_START_GAP));
            let node_prng = Prng::stream(prng.next_u64(), "node", index as u64);
            let memberlist =
                Memberlist::new(config.clone(), NodeName(index as u32), address_of(index), node_prng);
            cluster.add_node(memberlist);
            let now = cluster.now;
            cluster.with_node(index, |node, out| node.memberlist.start(now, out));
            if index > 0 {
                cluster.push_pull(index, 0, true);
            }
            cluster.deliver_packets();
        }
        cluster.run_for(SETTLE_TIME);
        cluster
    }

    /// Builds the state that `by_joining` would reach, without simulating the joins.
    pub(super) fn warm_start(config: &Arc<Config>, node_count: usize, prng: &mut Prng) -> Self {
        let members: Vec<_> = (0..node_count)
            .map(|index| NodeState {
                name: NodeName(index as u32),
                address: address_of(index),
                meta: config.meta(),
                incarnation: 1,
                state: MemberState::Alive,
                state_change: Instant::START,
            })
            .collect();
        let (mut cluster, mut uptime) = (Self::new(), SETTLE_TIME);
        for (index, &NodeState { name, address, .. }) in members.iter().enumerate() {
            uptime += prng.between(Duration::ZERO, MAX_START_GAP);
            let (node_prng, mut timers) = (Prng::stream(prng.next_u64(), "node", index as u64), Vec::new());
            cluster.add_node(Memberlist::warm_start(
                config.clone(),
                name,
                address,
                node_prng,
                &members,
                uptime,
                &mut timers,
            ));
            cluster.with_node(index, |_, out| out.append(&mut timers));
        }
        cluster
    }

    fn add_node(&mut self, memberlist: Memberlist) {
        let queue = TransmitLimitedQueue::new(memberlist.config().retransmit_mult);
        let relay = MessageRelay { queue, has_message: false, num_members: 1 };
        self.nodes.push(GossipNode { memberlist, relay, next_idle_tick: None });
    }

    pub(super) fn now(&self) -> Instant {
        self.now
    }

    /// Number of nodes, including the killed one.
    pub(super) fn node_count(&self) -> usize {
        self.nodes.len()
    }

    /// Earliest first, beginning with the node on which the message was queued.
    pub(super) fn deliveries(&self) -> &[Delivery] {
        &self.deliveries
    }

    /// When the first survivor suspected the killed node.
    pub(super) fn first_suspected_at(&self) -> Option<Instant> {
        self.first_suspected_at
    }

    /// When the first survivor declared the killed node dead.
    pub(super) fn first_declared_dead_at(&self) -> Option<Instant> {
        self.first_declared_dead_at
    }

    /// Whether every survivor has declared the killed node dead, or never knew it.
    pub(super) fn is_dead_everywhere(&self) -> bool {
        self.unaware_count == 0
    }

    pub(super) fn queue_message(&mut self, origin: usize) {
        self.with_node(origin, |node, _| node.relay.receive());
    }

    pub(super) fn kill(&mut self, index: usize) {
        self.killed_node = Some(index);
        let name = NodeName(index as u32);
        let members = self.nodes.iter().filter_map(|node| node.memberlist.member(name));
        self.unaware_count = members.filter(|member| !member.dead_or_left()).count() - 1;
    }

    pub(super) fn run_for(&mut self, duration: Duration) {
        let end = self.now + duration;
        self.run_until(end, |_| false);
        self.now = end;
    }

    /// Runs until `is_done` returns true or `end` is reached.
    pub(super) fn run_until(&mut self, end: Instant, is_done: impl Fn(&Self) -> bool) {
        while !is_done(self)
            && let Some(&Reverse((at, _, NodeTimer(index, timer)))) = self.timers.peek()
            && at <= end
        {
            self.timers.pop();
            self.now = at;
            let index = index as usize;
            if self.killed_node != Some(index) {
                self.with_node(index, |node, out| {
                    node.memberlist.handle_timer(at, timer, &mut node.relay, out)
                });
                self.deliver_packets();
            }
        }
    }

    fn deliver_packets(&mut self) {
        let now = self.now;
        while let Some((to, PendingPacket { from, packet })) = self.pending_packets.pop_front() {
            self.sender = index_of(from);
            self.with_node(to, |node, out| {
                node.memberlist.handle_packet(now, from, &packet, &mut node.relay, out)
            });
        }
    }

    fn push_pull(&mut self, from: usize, to: usize, is_join: bool) {
        if self.killed_node == Some(to) {
            return;
        }
        let now = self.now;
        let GossipNode { memberlist, relay, .. } = &mut self.nodes[from];
        let request = memberlist.local_push_pull(relay, is_join);
        let mut reply = None;
        self.sender = from;
        self.with_node(to, |GossipNode { memberlist, relay, .. }, out| {
            reply = Some(memberlist.handle_push_pull(now, &request, relay, out));
        });
        if let Some(reply) = reply {
            self.sender = to;
            self.with_node(from, |GossipNode { memberlist, relay, .. }, out| {
                memberlist.handle_push_pull_reply(now, &reply, relay, out);
            });
        }
    }

    /// Runs `action` on one node and processes the outputs.
    fn with_node(
        &mut self,
        index: usize,
        action: impl FnOnce(&mut GossipNode, &mut Vec<NodeOutput<MessageRelay>>),
    ) {
        let mut out = std::mem::take(&mut self.output_buffer);
        let node = &mut self.nodes[index];
        node.replay_idle_ticks(self.now, &mut out);
        let had_message = node.relay.has_message;
        node.relay.num_members = node.memberlist.num_members();
        action(node, &mut out);
        if node.relay.has_message && !had_message {
            self.deliveries.push(Delivery { from: self.sender, to: index, at: self.now });
        }
        let is_idle = node.is_idle();
        if !is_idle && let Some(at) = node.next_idle_tick.take() {
            out.push(NodeOutput::Timer { at, timer: MemberlistTimer::Gossip });
        }
        let from = node.memberlist.address();
        let mut push_pull_targets = Vec::new();
        for output in out.drain(..) {
            match output {
                NodeOutput::Packet { to, packet } => {
                    let to = index_of(to);
                    if self.killed_node != Some(to) {
                        self.pending_packets.push_back((to, PendingPacket { from, packet }));
                    }
                }
                NodeOutput::PushPull { to, .. } => push_pull_targets.push(index_of(to)),
                NodeOutput::Timer { at, timer: MemberlistTimer::Gossip } if is_idle => {
                    self.nodes[index].next_idle_tick = Some(at);
                }
                NodeOutput::Timer { at, timer } => {
                    self.timers.push(Reverse((at, self.next_timer_id, NodeTimer(index as u32, timer))));
                    self.next_timer_id += 1;
                }
                NodeOutput::Note(NodeEvent::StateChanged { name, from, to })
                    if self.killed_node == Some(name.0 as usize) =>
                {
                    let counts_as_live = |state| matches!(state, MemberState::Alive | MemberState::Suspect);
                    self.unaware_count += usize::from(counts_as_live(to));
                    self.unaware_count -= usize::from(from.is_some_and(counts_as_live));
                    match to {
                        MemberState::Suspect => _ = self.first_suspected_at.get_or_insert(self.now),
                        MemberState::Dead => _ = self.first_declared_dead_at.get_or_insert(self.now),
                        MemberState::Alive | MemberState::Left => {}
                    }
                }
                NodeOutput::LeaveDone | NodeOutput::Note(_) => {}
            }
        }
        self.output_buffer = out;
        for to in push_pull_targets {
            self.push_pull(index, to, false);
        }
    }
}

impl GossipNode {
    fn is_idle(&self) -> bool {
        self.relay.queue.is_empty() && !self.memberlist.has_queued_updates()
    }

    /// Replays the skipped gossip ticks up to `now`. With nothing to send, a tick only schedules the next
    /// one.
    fn replay_idle_ticks(&mut self, now: Instant, out: &mut Vec<NodeOutput<MessageRelay>>) {
        while let Some(at) = self.next_idle_tick.filter(|at| *at < now) {
            self.memberlist.handle_timer(at, MemberlistTimer::Gossip, &mut self.relay, out);
            self.next_idle_tick = out.drain(..).find_map(|output| match output {
                NodeOutput::Timer { at, .. } => Some(at),
                _ => None,
            });
        }
    }
}

impl MessageRelay {
    fn receive(&mut self) {
        if !self.has_message {
            self.has_message = true;
            self.queue.push_invalidating((), MESSAGE_BYTES, |()| false);
        }
    }
}

impl Delegate for MessageRelay {
    type Batch = BroadcastBatch<()>;
    type State = ();

    fn notify_msg(&mut self, _now: Instant, _batch: &BroadcastBatch<()>) {
        self.receive();
    }

    fn get_broadcasts(&mut self, overhead: usize, limit: usize) -> Option<BroadcastBatch<()>> {
        self.queue.get_broadcasts(self.num_members, overhead, limit)
    }

    fn batch_size(batch: &BroadcastBatch<()>) -> (usize, usize) {
        (batch.bytes(), batch.len())
    }

    fn local_state(&mut self, _join: bool) -> Option<()> {
        self.has_message.then_some(())
    }

    fn merge_remote_state(&mut self, _now: Instant, (): &(), _join: bool) {
        self.receive();
    }
}

impl Ord for NodeTimer {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.0.cmp(&other.0)
    }
}

impl PartialOrd for NodeTimer {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

fn address_of(index: usize) -> Address {
    const NETWORK: u32 = 10 << 24;
    Address { ip: NETWORK + index as u32, port: 7946 }
}

fn index_of(address: Address) -> usize {
    (address.ip & 0x00ff_ffff) as usize
}
