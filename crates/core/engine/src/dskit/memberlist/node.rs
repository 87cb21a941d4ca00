//! A memberlist node: its state, and its entry points for timers, packets and push/pull exchanges.

use std::sync::Arc;
use std::time::Duration;

use super::members::MemberTable;
use super::message::AliveMessage;
use super::suspicion::Suspicion;
use super::tickers::{self, GOSSIP_TICKER_LAG};
use super::zones::ZoneSelection;
use super::{
    Address, Awareness, Config, Delegate, MemberUpdate, MemberlistTimer, NodeName, NodeOutput, NodeState,
    Packet, PushNodeState, PushPull, TransmitLimitedQueue, formula,
};
use crate::base::prng::Prng;
use crate::base::time::Instant;

/// One node of the cluster (`memberlist.Memberlist`): its member table, its broadcast queue and its current
/// probe.
#[derive(Debug, Clone)]
pub struct Memberlist {
    pub(super) config: Arc<Config>,
    pub(super) name: NodeName,
    pub(super) address: Address,
    pub(super) prng: Prng,
    pub(super) started_at: Instant,
    /// How long the node had been running before `started_at`. Zero unless it started before the simulation.
    pub(super) prior_uptime: Duration,
    pub(super) members: MemberTable,
    pub(super) incarnation: u32,
    pub(super) awareness: Awareness,
    pub(super) queue: TransmitLimitedQueue<MemberUpdate>,
    pub(super) suspicions: Vec<Suspicion>,
    /// The sequence number of the most recent ping.
    pub(super) seq_no: u32,
    /// The index in `members` of the next member to probe.
    pub(super) probe_index: usize,
    pub(super) probe: Option<Probe>,
    pub(super) relayed_pings: Vec<RelayedPing>,
    pub(super) leave_state: LeaveState,
    /// A buffer for the member table indices of chosen peers, kept between calls to reuse its memory.
    pub(super) peer_buffer: Vec<u32>,
    pub(super) zone_selection: ZoneSelection,
}

/// The current probe.
#[derive(Debug, Clone)]
pub(super) struct Probe {
    pub(super) seq_no: u32,
    pub(super) started_at: Instant,
    pub(super) deadline: Instant,
    /// The probed member, as known when the probe started.
    pub(super) target: NodeState,
    /// How many nodes were asked for an indirect ping, or `None` before that stage.
    pub(super) helper_count: Option<u32>,
    pub(super) nack_count: u32,
}

/// A ping on behalf of another node.
#[derive(Debug, Clone)]
pub(super) struct RelayedPing {
    pub(super) seq_no: u32,
    pub(super) requester: Address,
    pub(super) requester_seq_no: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LeaveState {
    NotLeaving,
    /// The leave message is queued.
    Announcing,
    Announced,
}

impl Memberlist {
    /// A node that knows no members yet, not even itself. `prng` is its own source of randomness.
    pub fn new(config: Arc<Config>, name: NodeName, address: Address, prng: Prng) -> Self {
        Self {
            awareness: Awareness::new(config.awareness_max_multiplier),
            queue: TransmitLimitedQueue::new(config.retransmit_mult),
            config,
            name,
            address,
            prng,
            started_at: Instant::START,
            prior_uptime: Duration::ZERO,
            members: MemberTable::default(),
            incarnation: 0,
            suspicions: Vec::new(),
            seq_no: 0,
            probe_index: 0,
            probe: None,
            relayed_pings: Vec::new(),
            leave_state: LeaveState::NotLeaving,
            peer_buffer: Vec::new(),
            zone_selection: ZoneSelection::default(),
        }
    }

    /// Adds the node to its own member table and sets its timers (`setAlive`, `schedule`). Probe and gossip
    /// ticks are aligned to `now`, because Go's tickers already run during the initial random stagger.
    pub fn start<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        self.started_at = now;
        self.incarnation = self.incarnation.wrapping_add(1);
        let (name, address, incarnation, meta) =
            (self.name, self.address, self.incarnation, self.config.meta());
        self.bootstrap(now, AliveMessage { name, address, incarnation, meta }, out);

        let Config { probe_interval, gossip_interval, gossip_nodes, push_pull_interval, .. } = *self.config;
        if !probe_interval.is_zero() {
            out.push(NodeOutput::Timer { at: now + probe_interval, timer: MemberlistTimer::Probe });
        }
        if !gossip_interval.is_zero() && gossip_nodes > 0 {
            out.push(NodeOutput::Timer {
                at: now + GOSSIP_TICKER_LAG + gossip_interval,
                timer: MemberlistTimer::Gossip,
            });
        }
        if !push_pull_interval.is_zero() {
            let stagger = self.prng.between(Duration::ZERO, push_pull_interval);
            out.push(NodeOutput::Timer { at: now + stagger, timer: MemberlistTimer::PushPullStagger });
        }
    }

    /// Creates a node that started before the simulation, in a stable cluster of `members` that includes it.
    /// No member is suspect, and no member updates are in flight.
    pub fn warm_start<D: Delegate>(
        config: Arc<Config>,
        name: NodeName,
        address: Address,
        prng: Prng,
        members: &[NodeState],
        prior_uptime: Duration,
        out: &mut Vec<NodeOutput<D>>,
    ) -> Self {
        let mut node = Self { prior_uptime, incarnation: 1, ..Self::new(config, name, address, prng) };
        node.members = MemberTable::shuffled(members, &mut node.prng);
        node.probe_index = node.prng.index(members.len() + 1);
        let Config { probe_interval, gossip_interval, gossip_nodes, push_pull_interval, .. } = *node.config;
        let now = node.started_at;
        if !probe_interval.is_zero() {
            node.seq_no = (prior_uptime.as_nanos() / probe_interval.as_nanos()) as u32;
            let at = tickers::next_tick(now, prior_uptime, now, probe_interval);
            out.push(NodeOutput::Timer { at, timer: MemberlistTimer::Probe });
        }
        if !gossip_interval.is_zero() && gossip_nodes > 0 {
            let at = tickers::next_tick(now + GOSSIP_TICKER_LAG, prior_uptime, now, gossip_interval);
            out.push(NodeOutput::Timer { at, timer: MemberlistTimer::Gossip });
        }
        if !push_pull_interval.is_zero() {
            let scaled_interval = formula::push_pull_scale(push_pull_interval, members.len());
            let at = now + node.prng.between(Duration::ZERO, scaled_interval);
            out.push(NodeOutput::Timer { at, timer: MemberlistTimer::PushPull });
        }
        node
    }

    pub fn handle_timer<D: Delegate>(
        &mut self,
        now: Instant,
        timer: MemberlistTimer,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        match timer {
            MemberlistTimer::Probe => self.probe_tick(now, delegate, out),
            MemberlistTimer::ProbeTimeout { seq_no } => self.handle_probe_timeout(now, seq_no, delegate, out),
            MemberlistTimer::ProbeVerdict { seq_no } => {
                self.handle_probe_deadline(now, seq_no, delegate, out)
            }
            MemberlistTimer::NackTimeout { seq_no } => self.handle_nack_timeout(seq_no, delegate, out),
            MemberlistTimer::Gossip => self.gossip_tick(now, delegate, out),
            MemberlistTimer::PushPullStagger => self.schedule_push_pull(now, out),
            MemberlistTimer::PushPull => self.push_pull_tick(now, out),
            MemberlistTimer::Suspicion { name, since } => {
                self.handle_suspicion_timeout(now, name, since, out)
            }
        }
        self.check_leave_done(out);
    }

    /// Handles a packet from the node at `from`. The probe message is handled first. The other messages
    /// follow in the order of memberlist's hand-off queues: alive messages before the rest, and newer ones
    /// before older ones.
    pub fn handle_packet<D: Delegate>(
        &mut self,
        now: Instant,
        from: Address,
        packet: &Packet<D::Batch>,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        if let Some(probe_message) = packet.head {
            self.handle_probe_message(now, from, probe_message, delegate, out);
        }
        if !packet.rumours.is_empty() {
            self.handle_member_updates(now, packet, delegate, out);
        } else if let Some(user_messages) = &packet.batch {
            delegate.notify_msg(now, user_messages);
        }
        self.check_leave_done(out);
    }

    #[inline(never)]
    fn handle_member_updates<D: Delegate>(
        &mut self,
        now: Instant,
        packet: &Packet<D::Batch>,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        // While many members join, most of the time goes to cache misses on their member table entries, so
        // prefetch all the entries at once.
        let entries = packet.rumours.iter().filter_map(|update| self.members.get(update.name()));
        std::hint::black_box(entries.fold(0, |sum, node| sum ^ node.incarnation));
        for update in packet.rumours.iter().rev() {
            if let MemberUpdate::Alive { name, address, incarnation, meta } = *update {
                self.alive_node(now, AliveMessage { name, address, incarnation, meta }, out);
            }
        }
        if let Some(user_messages) = &packet.batch {
            delegate.notify_msg(now, user_messages);
        }
        for update in packet.rumours.iter().rev() {
            match *update {
                MemberUpdate::Alive { .. } => {}
                MemberUpdate::Suspect { name, incarnation, from } => {
                    self.suspect_node(now, name, incarnation, from, out);
                }
                MemberUpdate::Dead { name, incarnation, from } => {
                    self.dead_node(now, name, incarnation, from, out)
                }
            }
        }
    }

    /// Builds this node's side of a push/pull exchange. `join` says whether the initiator is joining the
    /// cluster.
    pub fn local_push_pull<D: Delegate>(&mut self, delegate: &mut D, join: bool) -> PushPull<D::State> {
        let to_push_state = |node: &NodeState| {
            let NodeState { name, address, meta, incarnation, state, .. } = *node;
            PushNodeState { name, address, meta, incarnation, state }
        };
        PushPull {
            nodes: self.members.as_slice().iter().map(to_push_state).collect(),
            user_state: delegate.local_state(join),
            join,
        }
    }

    /// Handles a push/pull request. Returns this node's state from before the merge.
    pub fn handle_push_pull<D: Delegate>(
        &mut self,
        now: Instant,
        remote: &PushPull<D::State>,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) -> PushPull<D::State> {
        let local = self.local_push_pull(delegate, remote.join);
        self.handle_push_pull_reply(now, remote, delegate, out);
        local
    }

    /// Merges the state that the peer sent in a push/pull exchange.
    pub fn handle_push_pull_reply<D: Delegate>(
        &mut self,
        now: Instant,
        remote: &PushPull<D::State>,
        delegate: &mut D,
        out: &mut Vec<NodeOutput<D>>,
    ) {
        self.merge_state(now, &remote.nodes, out);
        if let Some(state) = &remote.user_state {
            delegate.merge_remote_state(now, state, remote.join);
        }
        self.check_leave_done(out);
    }

    /// Announces that the node is leaving. [`NodeOutput::LeaveDone`] follows when the message reaches its
    /// retransmit limit, or at once if there is no other node. The caller is responsible for the timeout. The
    /// node keeps running until the caller drops it.
    pub fn leave<D: Delegate>(&mut self, now: Instant, out: &mut Vec<NodeOutput<D>>) {
        if self.leave_state != LeaveState::NotLeaving {
            return;
        }
        self.leave_state = LeaveState::Announcing;
        if let Some(own_state) = self.members.get(self.name) {
            self.dead_node(now, self.name, own_state.incarnation, self.name, out);
        }
        if !self.members.as_slice().iter().any(|node| !node.dead_or_left() && node.name != self.name) {
            self.leave_state = LeaveState::Announced;
            out.push(NodeOutput::LeaveDone);
        }
    }

    pub fn name(&self) -> NodeName {
        self.name
    }

    pub fn address(&self) -> Address {
        self.address
    }

    /// The node's latest incarnation, or 0 before it starts.
    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    pub fn config(&self) -> &Config {
        &self.config
    }

    /// The whole member table in probing order, including this node and members that are dead or have left.
    pub fn members(&self) -> &[NodeState] {
        self.members.as_slice()
    }

    /// Whether both nodes share the same member table allocation.
    pub(crate) fn shares_members(&self, other: &Self) -> bool {
        self.members.shares_storage(&other.members)
    }

    pub fn member(&self, name: NodeName) -> Option<&NodeState> {
        self.members.get(name)
    }

    /// Number of alive and suspect members (`NumMembers`).
    pub fn num_members(&self) -> usize {
        self.members.live_count()
    }

    /// The size of the member table, by which memberlist scales its timeouts and counts (`estNumNodes`).
    pub fn estimated_node_count(&self) -> usize {
        self.members.len()
    }

    /// The node's health score, where 0 is healthy (`GetHealthScore`).
    pub fn health_score(&self) -> u32 {
        self.awareness.health_score()
    }

    /// The member being probed and the probe's deadline, or `None` between probes.
    pub fn current_probe(&self) -> Option<(NodeName, Instant)> {
        self.probe.as_ref().map(|probe| (probe.target.name, probe.deadline))
    }

    /// When a suspect will be declared dead, unless it refutes.
    pub fn suspicion_deadline(&self, name: NodeName) -> Option<Instant> {
        self.suspicions.iter().find(|suspicion| suspicion.name == name).map(|suspicion| suspicion.deadline)
    }

    /// The updates waiting to be sent, in sending order, with how often each has been sent.
    pub fn queued_updates(&self) -> impl Iterator<Item = (&MemberUpdate, u32)> {
        self.queue.iter()
    }

    pub(crate) fn has_queued_updates(&self) -> bool {
        !self.queue.is_empty()
    }

    /// When a timeout that starts at `now` expires, including the timer's random lag.
    pub(super) fn deadline_after(&mut self, now: Instant, timeout: Duration) -> Instant {
        now + timeout + tickers::random_lag(&mut self.prng)
    }

    /// Emits `LeaveDone` once, when the leave message has left the queue.
    #[inline]
    fn check_leave_done<D: Delegate>(&mut self, out: &mut Vec<NodeOutput<D>>) {
        let is_leave_message = |update: &MemberUpdate| match *update {
            MemberUpdate::Dead { name, from, .. } => name == self.name && from == self.name,
            _ => false,
        };
        if self.leave_state == LeaveState::Announcing
            && !self.queued_updates().any(|(update, _)| is_leave_message(update))
        {
            self.leave_state = LeaveState::Announced;
            out.push(NodeOutput::LeaveDone);
        }
    }
}
