use std::sync::Arc;
use std::time::Duration;

use super::members::Members;
use super::message::Announcement;
use super::suspicion::Suspicion;
use super::tickers::{self, LAG};
use super::zones::Selection;
use super::{
    Address, Awareness, Config, Delegate, Name, NodeState, Output, Packet, PushNodeState, PushPull, Rumour,
    Timer, TransmitLimitedQueue, formula,
};
use crate::base::prng::Prng;
use crate::base::time::Instant;

/// One node of the cluster (`memberlist.Memberlist`): its member table, its queue and its current probe.
#[derive(Debug, Clone)]
pub struct Memberlist {
    pub(super) config: Arc<Config>,
    pub(super) name: Name,
    pub(super) address: Address,
    pub(super) prng: Prng,
    pub(super) started: Instant,
    /// How long it had run before that, if the run began later than the node.
    pub(super) ran: Duration,
    pub(super) members: Members,
    pub(super) incarnation: u32,
    pub(super) awareness: Awareness,
    pub(super) queue: TransmitLimitedQueue<Rumour>,
    pub(super) suspicions: Vec<Suspicion>,
    pub(super) seq_no: u32,
    pub(super) probe_index: usize,
    pub(super) probe: Option<Probe>,
    pub(super) relays: Vec<Relay>,
    pub(super) leave: Leave,
    /// Kept between calls to reuse the memory.
    pub(super) targets: Vec<u32>,
    pub(super) selection: Selection,
}

/// The current probe.
#[derive(Debug, Clone)]
pub(super) struct Probe {
    pub(super) seq_no: u32,
    pub(super) started: Instant,
    pub(super) deadline: Instant,
    /// Whom, as known at the start.
    pub(super) target: NodeState,
    /// How many helpers were asked; `None` before.
    pub(super) asked: Option<u32>,
    pub(super) nacks: u32,
}

/// A ping on behalf of another node.
#[derive(Debug, Clone)]
pub(super) struct Relay {
    pub(super) seq_no: u32,
    pub(super) asker: Address,
    pub(super) asker_seq_no: u32,
}

/// Progress of leaving.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Leave {
    Staying,
    /// Its leave message is queued.
    Saying,
    Said,
}

impl Memberlist {
    /// A node that knows no members yet, not even itself. `prng` is its own source of randomness.
    pub fn new(config: Arc<Config>, name: Name, address: Address, prng: Prng) -> Self {
        Self {
            awareness: Awareness::new(config.awareness_max_multiplier),
            queue: TransmitLimitedQueue::new(config.retransmit_mult),
            config,
            name,
            address,
            prng,
            started: Instant::START,
            ran: Duration::ZERO,
            members: Members::default(),
            incarnation: 0,
            suspicions: Vec::new(),
            seq_no: 0,
            probe_index: 0,
            probe: None,
            relays: Vec::new(),
            leave: Leave::Staying,
            targets: Vec::new(),
            selection: Selection::default(),
        }
    }

    /// Adds the node to its own table and sets its timers (`setAlive`, `schedule`). Probes and gossip keep the phase
    /// of this moment, because Go's tickers already run during their first random wait.
    pub fn start<D: Delegate>(&mut self, now: Instant, out: &mut Vec<Output<D>>) {
        self.started = now;
        self.incarnation = self.incarnation.wrapping_add(1);
        let (name, address, incarnation, meta) =
            (self.name, self.address, self.incarnation, self.config.meta());
        self.bootstrap(now, Announcement { name, address, incarnation, meta }, out);

        let Config { probe_interval, gossip_interval, gossip_nodes, push_pull_interval, .. } = *self.config;
        if !probe_interval.is_zero() {
            out.push(Output::Timer { at: now + probe_interval, timer: Timer::Probe });
        }
        if !gossip_interval.is_zero() && gossip_nodes > 0 {
            out.push(Output::Timer { at: now + LAG + gossip_interval, timer: Timer::Gossip });
        }
        if !push_pull_interval.is_zero() {
            let stagger = self.prng.between(Duration::ZERO, push_pull_interval);
            out.push(Output::Timer { at: now + stagger, timer: Timer::PushPullStagger });
        }
    }

    /// A node that had run for a while when the run began, in a cluster of these members; it is one of them. None is
    /// suspected, and no news about members is on its way.
    pub fn settled<D: Delegate>(
        config: Arc<Config>,
        name: Name,
        address: Address,
        prng: Prng,
        members: &[NodeState],
        ran: Duration,
        out: &mut Vec<Output<D>>,
    ) -> Self {
        let mut node = Self { ran, incarnation: 1, ..Self::new(config, name, address, prng) };
        node.members = Members::of(members, &mut node.prng);
        node.probe_index = node.prng.index(members.len() + 1);
        let Config { probe_interval, gossip_interval, gossip_nodes, push_pull_interval, .. } = *node.config;
        let now = node.started;
        if !probe_interval.is_zero() {
            node.seq_no = (ran.as_nanos() / probe_interval.as_nanos()) as u32;
            let at = tickers::next_tick(now, ran, now, probe_interval);
            out.push(Output::Timer { at, timer: Timer::Probe });
        }
        if !gossip_interval.is_zero() && gossip_nodes > 0 {
            let at = tickers::next_tick(now + LAG, ran, now, gossip_interval);
            out.push(Output::Timer { at, timer: Timer::Gossip });
        }
        if !push_pull_interval.is_zero() {
            let wait = formula::push_pull_scale(push_pull_interval, members.len());
            let at = now + node.prng.between(Duration::ZERO, wait);
            out.push(Output::Timer { at, timer: Timer::PushPull });
        }
        node
    }

    /// Called when one of its timers fires.
    pub fn handle_timer<D: Delegate>(
        &mut self,
        now: Instant,
        timer: Timer,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) {
        match timer {
            Timer::Probe => self.probe_tick(now, delegate, out),
            Timer::ProbeTimeout { seq_no } => self.probe_timeout(now, seq_no, delegate, out),
            Timer::ProbeVerdict { seq_no } => self.probe_verdict(now, seq_no, delegate, out),
            Timer::NackTimeout { seq_no } => self.nack_timeout(seq_no, delegate, out),
            Timer::Gossip => self.gossip_tick(now, delegate, out),
            Timer::PushPullStagger => self.push_pull_wait(now, out),
            Timer::PushPull => self.push_pull_tick(now, out),
            Timer::Suspicion { name, since } => self.suspicion_timeout(now, name, since, out),
        }
        self.tell_left(out);
    }

    /// Handles a packet from the node at `from`. Probe messages are handled at once, then the rest in the order of
    /// the library's queues: alive messages first, newest first.
    pub fn handle_packet<D: Delegate>(
        &mut self,
        now: Instant,
        from: Address,
        packet: &Packet<D::Batch>,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) {
        if let Some(head) = packet.head {
            self.handle_head(now, from, head, delegate, out);
        }
        if !packet.rumours.is_empty() {
            self.handle_rumours(now, packet, delegate, out);
        } else if let Some(batch) = &packet.batch {
            delegate.notify_msg(now, batch);
        }
        self.tell_left(out);
    }

    #[inline(never)]
    fn handle_rumours<D: Delegate>(
        &mut self,
        now: Instant,
        packet: &Packet<D::Batch>,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) {
        // While a large cluster joins, most of the work is to wait for these entries. This fetches all of them at once.
        let entries = packet.rumours.iter().filter_map(|rumour| self.members.get(rumour.name()));
        std::hint::black_box(entries.fold(0, |sum, node| sum ^ node.incarnation));
        for rumour in packet.rumours.iter().rev() {
            if let Rumour::Alive { name, address, incarnation, meta } = *rumour {
                self.alive_node(now, Announcement { name, address, incarnation, meta }, out);
            }
        }
        if let Some(batch) = &packet.batch {
            delegate.notify_msg(now, batch);
        }
        for rumour in packet.rumours.iter().rev() {
            match *rumour {
                Rumour::Alive { .. } => {}
                Rumour::Suspect { name, incarnation, from } => {
                    self.suspect_node(now, name, incarnation, from, out);
                }
                Rumour::Dead { name, incarnation, from } => self.dead_node(now, name, incarnation, from, out),
            }
        }
    }

    /// The request of a full state exchange, from the node that opens the stream; `join` if it is joining.
    pub fn local_push_pull<D: Delegate>(&mut self, delegate: &mut D, join: bool) -> PushPull<D::State> {
        let state = |node: &NodeState| {
            let NodeState { name, address, meta, incarnation, state, .. } = *node;
            PushNodeState { name, address, meta, incarnation, state }
        };
        PushPull {
            nodes: self.members.as_slice().iter().map(state).collect(),
            user_state: delegate.local_state(join),
            join,
        }
    }

    /// Handles the request of an exchange. Returns what this node knew before.
    pub fn handle_push_pull<D: Delegate>(
        &mut self,
        now: Instant,
        remote: &PushPull<D::State>,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) -> PushPull<D::State> {
        let local = self.local_push_pull(delegate, remote.join);
        self.handle_push_pull_reply(now, remote, delegate, out);
        local
    }

    /// Handles the response of an exchange.
    pub fn handle_push_pull_reply<D: Delegate>(
        &mut self,
        now: Instant,
        remote: &PushPull<D::State>,
        delegate: &mut D,
        out: &mut Vec<Output<D>>,
    ) {
        self.merge_state(now, &remote.nodes, out);
        if let Some(state) = &remote.user_state {
            delegate.merge_remote_state(now, state, remote.join);
        }
        self.tell_left(out);
    }

    /// Announces that the node is leaving. [`Output::LeaveDone`] follows when the message was sent often enough, or
    /// at once if there is no other node. The caller is responsible for the timeout. The node keeps running until the
    /// caller drops it.
    pub fn leave<D: Delegate>(&mut self, now: Instant, out: &mut Vec<Output<D>>) {
        if self.leave != Leave::Staying {
            return;
        }
        self.leave = Leave::Saying;
        if let Some(me) = self.members.get(self.name) {
            self.dead_node(now, self.name, me.incarnation, self.name, out);
        }
        if !self.members.as_slice().iter().any(|node| !node.dead_or_left() && node.name != self.name) {
            self.leave = Leave::Said;
            out.push(Output::LeaveDone);
        }
    }

    pub fn name(&self) -> Name {
        self.name
    }

    pub fn address(&self) -> Address {
        self.address
    }

    /// Its latest incarnation; 0 before the start.
    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    pub fn config(&self) -> &Config {
        &self.config
    }

    /// The whole table in probing order, including itself and members that are gone.
    pub fn members(&self) -> &[NodeState] {
        self.members.as_slice()
    }

    /// Whether a copy of the node still shares its table.
    pub(crate) fn shares_members(&self, other: &Self) -> bool {
        self.members.shares_storage(&other.members)
    }

    /// What it knows about `name`.
    pub fn member(&self, name: Name) -> Option<&NodeState> {
        self.members.get(name)
    }

    /// Number of alive and suspect members (`NumMembers`).
    pub fn num_members(&self) -> usize {
        self.members.not_gone()
    }

    /// Size of the table. The library scales its timeouts and counts by it (`estNumNodes`).
    pub fn estimated_nodes(&self) -> usize {
        self.members.len()
    }

    /// Its own health score; 0 is healthy (`GetHealthScore`).
    pub fn health_score(&self) -> u32 {
        self.awareness.health_score()
    }

    /// The member it is probing, and when it gives up; `None` between probes.
    pub fn probing(&self) -> Option<(Name, Instant)> {
        self.probe.as_ref().map(|probe| (probe.target.name, probe.deadline))
    }

    /// When a suspect will be declared dead, unless it refutes.
    pub fn suspicion_ends(&self, name: Name) -> Option<Instant> {
        self.suspicions.iter().find(|suspicion| suspicion.name == name).map(|suspicion| suspicion.deadline)
    }

    /// The updates waiting to be sent, in sending order, with how often each has been sent.
    pub fn queued_rumours(&self) -> impl Iterator<Item = (&Rumour, u32)> {
        self.queue.iter()
    }

    /// Whether any update waits to be sent.
    pub(crate) fn has_rumours(&self) -> bool {
        !self.queue.is_empty()
    }

    /// When a timeout set now will expire.
    pub(super) fn after(&mut self, now: Instant, timeout: Duration) -> Instant {
        now + timeout + tickers::lag(&mut self.prng)
    }

    /// Reports once that the leave message has left the queue.
    #[inline]
    fn tell_left<D: Delegate>(&mut self, out: &mut Vec<Output<D>>) {
        let is_goodbye = |rumour: &Rumour| match *rumour {
            Rumour::Dead { name, from, .. } => name == self.name && from == self.name,
            _ => false,
        };
        if self.leave == Leave::Saying && !self.queued_rumours().any(|(rumour, _)| is_goodbye(rumour)) {
            self.leave = Leave::Said;
            out.push(Output::LeaveDone);
        }
    }
}
