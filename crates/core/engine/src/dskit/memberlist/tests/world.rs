//! A small test cluster of memberlist nodes on a simple network.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::harness::{TestDelegate, address, at_secs};
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::dskit::memberlist::*;

/// A few nodes that reach each other in a millisecond, unless their link is cut.
pub(super) struct TestCluster {
    pub(super) now: Instant,
    pub(super) nodes: Vec<Memberlist>,
    pub(super) delegates: Vec<TestDelegate>,
    /// Every observed event, with its time and the index of its node.
    pub(super) log: Vec<(Instant, usize, ObservedEvent)>,
    cut_links: BTreeSet<(usize, usize)>,
    /// Scheduled events with their node index, keyed by due time and event ID.
    pending_events: BTreeMap<(Instant, usize), (usize, PendingEvent)>,
    next_event_id: usize,
}

/// An event that the tests can observe on a node.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum ObservedEvent {
    Sent { to: usize, probe_message: Option<ProbeMessage>, update_count: usize, bytes: u32 },
    PushPull { peer: usize },
    LeaveDone,
    NodeEvent(NodeEvent),
}

enum PendingEvent {
    Timer(MemberlistTimer),
    Packet(Address, Packet<BroadcastBatch<u32>>),
}

const LATENCY: Duration = Duration::from_millis(1);

impl TestCluster {
    /// Creates nodes that start together and know each other, one for each configuration.
    pub(super) fn with_configs(seed: u64, configs: Vec<Config>) -> Self {
        let mut cluster = Self {
            now: Instant::START,
            nodes: Vec::new(),
            delegates: Vec::new(),
            log: Vec::new(),
            cut_links: BTreeSet::new(),
            pending_events: BTreeMap::new(),
            next_event_id: 0,
        };
        for (index, config) in configs.into_iter().enumerate() {
            let prng = Prng::stream(seed, "node", index as u64);
            let name = NodeName(index as u32);
            cluster.nodes.push(Memberlist::new(Arc::new(config), name, address(index as u32), prng));
            cluster.delegates.push(TestDelegate::new());
            cluster.with_node(index, |memberlist, _, out| memberlist.start(Instant::START, out));
        }
        for pass in 0..2 {
            for index in pass..cluster.nodes.len() {
                cluster.push_pull(index, 0);
            }
        }
        cluster
    }

    pub(super) fn with_default_config(seed: u64, node_count: usize) -> Self {
        Self::with_configs(seed, vec![Config::dskit(); node_count])
    }

    pub(super) fn cut(&mut self, a: usize, b: usize) {
        self.cut_links.extend([(a, b), (b, a)]);
    }

    pub(super) fn isolate(&mut self, node: usize) {
        (0..self.nodes.len()).for_each(|other| self.cut(node, other));
    }

    pub(super) fn heal(&mut self) {
        self.cut_links.clear();
    }

    /// Handles all events up to `seconds` after the start.
    pub(super) fn run_to(&mut self, seconds: u64) -> &mut Self {
        while let Some(next) =
            self.pending_events.first_entry().filter(|next| next.key().0 <= at_secs(seconds))
        {
            self.now = next.key().0;
            let (node, event) = next.remove();
            let now = self.now;
            match event {
                PendingEvent::Timer(timer) => {
                    self.with_node(node, |memberlist, delegate, out| {
                        memberlist.handle_timer(now, timer, delegate, out)
                    });
                }
                PendingEvent::Packet(from, packet) => {
                    self.with_node(node, |memberlist, delegate, out| {
                        memberlist.handle_packet(now, from, &packet, delegate, out)
                    });
                }
            }
        }
        self.now = at_secs(seconds);
        self
    }

    pub(super) fn leave(&mut self, node: usize) {
        let now = self.now;
        self.with_node(node, |memberlist, _, out| memberlist.leave(now, out));
    }

    /// The state of `member` as `observer` sees it.
    pub(super) fn state(&self, observer: usize, member: usize) -> Option<MemberState> {
        self.nodes[observer].member(NodeName(member as u32)).map(|node| node.state)
    }

    /// The times, in milliseconds, of the events of `node` that match `predicate`.
    pub(super) fn event_times(&self, node: usize, predicate: impl Fn(&ObservedEvent) -> bool) -> Vec<u64> {
        let matching = self.log.iter().filter(|(_, source, event)| *source == node && predicate(event));
        matching.map(|(at, ..)| at.nanos() / 1_000_000).collect()
    }

    fn push_pull(&mut self, from: usize, to: usize) {
        if self.cut_links.contains(&(from, to)) || from == to {
            return;
        }
        let now = self.now;
        let request = self.nodes[from].local_push_pull(&mut self.delegates[from], false);
        let mut reply = None;
        self.with_node(to, |memberlist, delegate, out| {
            reply = Some(memberlist.handle_push_pull(now, &request, delegate, out))
        });
        let reply = reply.unwrap();
        self.with_node(from, |memberlist, delegate, out| {
            memberlist.handle_push_pull_reply(now, &reply, delegate, out)
        });
    }

    /// Runs `action` on one node, then carries out and logs the node's outputs.
    fn with_node(
        &mut self,
        node: usize,
        action: impl FnOnce(&mut Memberlist, &mut TestDelegate, &mut Vec<NodeOutput<TestDelegate>>),
    ) {
        let mut out = Vec::new();
        self.delegates[node].num_members = self.nodes[node].num_members();
        action(&mut self.nodes[node], &mut self.delegates[node], &mut out);
        for output in out {
            let event = match output {
                NodeOutput::Timer { at, timer } => {
                    self.schedule(at, node, PendingEvent::Timer(timer));
                    continue;
                }
                NodeOutput::Packet { to, packet } => {
                    let to = (to.ip & 0xff) as usize;
                    let Packet { head: probe_message, rumours: ref updates, bytes, .. } = packet;
                    let update_count = updates.len();
                    if !self.cut_links.contains(&(node, to)) {
                        let from = address(node as u32);
                        self.schedule(self.now + LATENCY, to, PendingEvent::Packet(from, packet));
                    }
                    ObservedEvent::Sent { to, probe_message, update_count, bytes }
                }
                NodeOutput::PushPull { name, .. } => {
                    let peer = name.0 as usize;
                    self.push_pull(node, peer);
                    ObservedEvent::PushPull { peer }
                }
                NodeOutput::LeaveDone => ObservedEvent::LeaveDone,
                NodeOutput::Note(node_event) => ObservedEvent::NodeEvent(node_event),
            };
            self.log.push((self.now, node, event));
        }
    }

    fn schedule(&mut self, at: Instant, node: usize, event: PendingEvent) {
        self.pending_events.insert((at, self.next_event_id), (node, event));
        self.next_event_id += 1;
    }
}
