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
    node_count: u64,
    /// How many times each node sends an update.
    retransmit_limit: u64,
    /// The size of an update, by ring.
    update_bytes: Vec<u64>,
    /// The size of the full state, which contains all rings.
    state_bytes: u64,
}

impl<'a> CounterEstimator<'a> {
    pub(super) fn new(rings: &'a [SettledRing], node_count: usize, options: &'a MemberlistOptions) -> Self {
        let message_bytes = |ring: &SettledRing, instance_count: usize| {
            let entries = ring.desc.ingesters.iter().take(instance_count);
            let entries = entries.map(|(id, entry)| (id.clone(), entry.clone())).collect();
            KvMessage::new(ring.key, entries, 0).bytes as u64
        };
        Self {
            rings,
            options,
            node_count: node_count as u64,
            retransmit_limit: retransmit_limit(options.retransmit_factor, node_count).into(),
            update_bytes: rings.iter().map(|ring| message_bytes(ring, 1)).collect(),
            state_bytes: rings.iter().map(|ring| message_bytes(ring, usize::MAX)).sum(),
        }
    }

    /// Estimates the counters of the process at `process_index`, whose memberlist has been running for
    /// `uptime`.
    pub(super) fn estimate(&self, process_index: usize, uptime: Duration) -> (KvCounters, TransportCounters) {
        /// The size of a packet without its updates.
        const PACKET_OVERHEAD: u64 = 45;

        let elapsed_periods = |period: Duration| (uptime.as_nanos() / period.as_nanos().max(1)) as u64;
        let own_writers = self
            .rings
            .iter()
            .flat_map(|ring| &ring.writers)
            .filter(|writer| writer.process_index == process_index);
        let write_count: u64 = own_writers.map(|writer| writer.write_count()).sum();
        let peer_count = self.node_count - 1;
        // On average, a node receives each update as many times as a node sends it.
        let received_updates = |ring: &SettledRing| {
            let period = ring.writers.first().map_or(Duration::MAX, |writer| writer.heartbeat_period);
            elapsed_periods(period)
                * ring.writers.len() as u64
                * if peer_count == 0 { 0 } else { self.retransmit_limit }
        };
        let update_counts: Vec<_> = self.rings.iter().map(received_updates).collect();
        let received_broadcasts: u64 = update_counts.iter().sum();
        let received_broadcasts_bytes: u64 = update_counts
            .iter()
            .zip(&self.update_bytes)
            .map(|(update_count, bytes)| update_count * bytes)
            .sum();

        let max_packets = elapsed_periods(self.options.gossip_interval.0)
            * peer_count.min(self.options.gossip_nodes as u64);
        // A process's updates for all its rings share packets, so the busiest ring determines how many
        // packets are sent.
        let updates_per_packet =
            update_counts.iter().copied().max().unwrap_or(0) as f64 / max_packets.max(1) as f64;
        // The share of gossip packets with nothing to carry: about e^(-x) for Poisson arrivals, with a
        // truncated series.
        let idle_share = 1.0
            / (1.0
                + updates_per_packet
                + updates_per_packet * updates_per_packet / 2.0
                + updates_per_packet * updates_per_packet * updates_per_packet / 6.0);
        let probe_packets = elapsed_periods(Config::dskit().probe_interval) * 2 * peer_count.min(1);
        let packet_count = (max_packets as f64 * (1.0 - idle_share)) as u64 + probe_packets;
        let packet_bytes = packet_count * PACKET_OVERHEAD + received_broadcasts_bytes;

        let exchange_interval = push_pull_scale(self.options.pull_push_interval.0, self.node_count as usize);
        let exchange_count = if exchange_interval.is_zero() {
            0
        } else {
            elapsed_periods(exchange_interval) * peer_count.min(1)
        };
        // While joining, each pair of nodes exchanged states once, and some pairs had already done so in the
        // fast-join.
        let join_count = self.node_count / 2 + self.retransmit_limit.min(self.node_count);
        let stream_count = exchange_count + join_count;
        // On average, the cluster was half its final size during the joins.
        let exchanged_bytes = (2 * exchange_count + join_count) * self.state_bytes;
        (
            KvCounters {
                cas_attempts: write_count,
                cas_successes: write_count,
                cas_failures: 0,
                received_broadcasts,
                received_broadcasts_bytes,
                state_pulls: 2 * stream_count,
                state_pulls_bytes: exchanged_bytes,
                state_pushes: 2 * stream_count,
                state_pushes_bytes: exchanged_bytes,
            },
            TransportCounters {
                packets_sent: packet_count,
                packets_sent_bytes: packet_bytes,
                packets_received: packet_count,
                packets_received_bytes: packet_bytes,
                outgoing_streams: stream_count,
                incoming_streams: stream_count,
                ..TransportCounters::default()
            },
        )
    }
}
