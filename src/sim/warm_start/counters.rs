//! Estimates the metrics counters of processes that are already running when the run begins.

use std::time::Duration;

use super::settled_ring::SettledRing;
use crate::dskit::kv::{KvCounters, KvMessage};
use crate::dskit::memberlist::Config;
use crate::dskit::memberlist::formula::{push_pull_scale, retransmit_limit};
use crate::sim::{MemberlistOptions, TransportCounters};

/// Estimates the counters of a cluster that has had no faults. The counters only appear in `/metrics`, and
/// nothing else depends on them.
pub(super) struct CounterEstimator<'a> {
    rings: &'a [SettledRing],
    options: &'a MemberlistOptions,
    nodes: u64,
    /// How many times each node sends an update.
    retransmit_limit: u64,
    /// The size of an update, by ring.
    update_bytes: Vec<u64>,
    /// The size of all rings.
    state_bytes: u64,
}

impl<'a> CounterEstimator<'a> {
    pub(super) fn new(rings: &'a [SettledRing], nodes: usize, options: &'a MemberlistOptions) -> Self {
        let message_bytes = |ring: &SettledRing, instances: usize| {
            let entries = ring.desc.ingesters.iter().take(instances);
            let entries = entries.map(|(id, entry)| (id.clone(), entry.clone())).collect();
            KvMessage::new(ring.key, entries, 0).bytes as u64
        };
        Self {
            rings,
            options,
            nodes: nodes as u64,
            retransmit_limit: retransmit_limit(options.retransmit_factor, nodes).into(),
            update_bytes: rings.iter().map(|ring| message_bytes(ring, 1)).collect(),
            state_bytes: rings.iter().map(|ring| message_bytes(ring, usize::MAX)).sum(),
        }
    }

    /// The counters of the process with this index, whose memberlist has been running for `uptime`.
    pub(super) fn counters(&self, process: usize, uptime: Duration) -> (KvCounters, TransportCounters) {
        /// The size of a packet without its updates.
        const PACKET_OVERHEAD: u64 = 45;

        let periods = |period: Duration| (uptime.as_nanos() / period.as_nanos().max(1)) as u64;
        let own_writers =
            self.rings.iter().flat_map(|ring| &ring.writers).filter(|writer| writer.process == process);
        let writes: u64 = own_writers.map(|writer| writer.write_count()).sum();
        let peers = self.nodes - 1;
        // Each update is received as often as it is sent.
        let received_updates = |ring: &SettledRing| {
            let period = ring.writers.first().map_or(Duration::MAX, |writer| writer.heartbeat_period);
            periods(period) * ring.writers.len() as u64 * if peers == 0 { 0 } else { self.retransmit_limit }
        };
        let updates: Vec<_> = self.rings.iter().map(received_updates).collect();
        let received_broadcasts: u64 = updates.iter().sum();
        let received_broadcasts_bytes: u64 =
            updates.iter().zip(&self.update_bytes).map(|(updates, bytes)| updates * bytes).sum();

        let max_packets =
            periods(self.options.gossip_interval.0) * peers.min(self.options.gossip_nodes as u64);
        // A process's updates for all its rings travel together.
        let load = updates.iter().copied().max().unwrap_or(0) as f64 / max_packets.max(1) as f64;
        let idle_share = 1.0 / (1.0 + load + load * load / 2.0 + load * load * load / 6.0);
        let pings = periods(Config::dskit().probe_interval) * 2 * peers.min(1);
        let packets = (max_packets as f64 * (1.0 - idle_share)) as u64 + pings;
        let packet_bytes = packets * PACKET_OVERHEAD + received_broadcasts_bytes;

        let exchange_interval = push_pull_scale(self.options.pull_push_interval.0, self.nodes as usize);
        let exchanges =
            if exchange_interval.is_zero() { 0 } else { periods(exchange_interval) * peers.min(1) };
        // While joining, each pair of nodes exchanged states once, and some pairs had already done so in the
        // fast-join.
        let joins = self.nodes / 2 + self.retransmit_limit.min(self.nodes);
        let streams = exchanges + joins;
        // On average, the cluster was half its final size during the joins.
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
