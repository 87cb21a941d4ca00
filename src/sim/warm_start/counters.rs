use std::time::Duration;

use super::settled_ring::KnownRing;
use crate::dskit::kv::{KvCounters, KvMessage};
use crate::dskit::memberlist::Config;
use crate::dskit::memberlist::formula::{push_pull_scale, retransmit_limit};
use crate::sim::{MemberlistOptions, TransportCounters};

/// What the processes of a cluster count as long as nothing happens, about. `/metrics` shows it, and nothing depends on it.
pub(super) struct Usual<'a> {
    rings: &'a [KnownRing],
    options: &'a MemberlistOptions,
    nodes: u64,
    /// How often each node sends an update.
    limit: u64,
    /// The size of an update, by ring.
    update_bytes: Vec<u64>,
    /// The size of all rings.
    state_bytes: u64,
}

impl<'a> Usual<'a> {
    pub(super) fn of(rings: &'a [KnownRing], nodes: usize, options: &'a MemberlistOptions) -> Self {
        let bytes = |ring: &KnownRing, instances: usize| {
            let some = ring.desc.ingesters.iter().take(instances);
            let some = some.map(|(id, entry)| (id.clone(), entry.clone())).collect();
            KvMessage::new(ring.key, some, 0).bytes as u64
        };
        Self {
            rings,
            options,
            nodes: nodes as u64,
            limit: retransmit_limit(options.retransmit_factor, nodes).into(),
            update_bytes: rings.iter().map(|ring| bytes(ring, 1)).collect(),
            state_bytes: rings.iter().map(|ring| bytes(ring, usize::MAX)).sum(),
        }
    }

    /// The counters of the process at this place, which has had a memberlist for so long.
    pub(super) fn counters(&self, process: usize, since: Duration) -> (KvCounters, TransportCounters) {
        /// What a packet has besides updates.
        const PACKET_BYTES: u64 = 45;

        let times = |period: Duration| (since.as_nanos() / period.as_nanos().max(1)) as u64;
        let own = self.rings.iter().flat_map(|ring| &ring.writers).filter(|writer| writer.process == process);
        let writes: u64 = own.map(|writer| writer.writes()).sum();
        let peers = self.nodes - 1;
        // Each update is received as often as it is sent.
        let heard = |ring: &KnownRing| {
            let period = ring.writers.first().map_or(Duration::MAX, |writer| writer.period);
            times(period) * ring.writers.len() as u64 * if peers == 0 { 0 } else { self.limit }
        };
        let updates = Vec::from_iter(self.rings.iter().map(heard));
        let received_broadcasts: u64 = updates.iter().sum();
        let received_broadcasts_bytes: u64 =
            updates.iter().zip(&self.update_bytes).map(|(updates, bytes)| updates * bytes).sum();

        let most = times(self.options.gossip_interval.0) * peers.min(self.options.gossip_nodes as u64);
        // The updates of one process come together, whatever their ring.
        let load = updates.iter().copied().max().unwrap_or(0) as f64 / most.max(1) as f64;
        let silence = 1.0 / (1.0 + load + load * load / 2.0 + load * load * load / 6.0);
        let pings = times(Config::dskit().probe_interval) * 2 * peers.min(1);
        let packets = (most as f64 * (1.0 - silence)) as u64 + pings;
        let packet_bytes = packets * PACKET_BYTES + received_broadcasts_bytes;

        let wait = push_pull_scale(self.options.pull_push_interval.0, self.nodes as usize);
        let exchanges = if wait.is_zero() { 0 } else { times(wait) * peers.min(1) };
        // While joining, each pair exchanged its states once, and some did it before.
        let joins = self.nodes / 2 + self.limit.min(self.nodes);
        let streams = exchanges + joins;
        // The cluster was half as large then, in the mean.
        let states_bytes = (2 * exchanges + joins) * self.state_bytes;
        (
            KvCounters {
                cas_attempts: writes,
                cas_successes: writes,
                cas_failures: 0,
                received_broadcasts,
                received_broadcasts_bytes,
                state_pulls: 2 * streams,
                state_pulls_bytes: states_bytes,
                state_pushes: 2 * streams,
                state_pushes_bytes: states_bytes,
            },
            TransportCounters {
                packets_sent: packets,
                packets_sent_bytes: packet_bytes,
                packets_received: packets,
                packets_received_bytes: packet_bytes,
                outgoing_streams: streams,
                incoming_streams: streams,
                ..TransportCounters::default()
            },
        )
    }
}
