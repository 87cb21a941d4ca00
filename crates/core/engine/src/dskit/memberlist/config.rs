//! The configuration of a memberlist node, and its defaults in Loki.

use std::time::Duration;

use super::message::{NodeMeta, NodeRole, Zone};
use crate::dskit::settings::{default_count, default_duration};

/// A node's settings, with the field names of Go's `memberlist.Config`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// Time between probes.
    pub probe_interval: Duration,
    /// How long to wait for a direct ping before asking other nodes to ping.
    pub probe_timeout: Duration,
    /// How many other nodes are asked for an indirect ping.
    pub indirect_checks: usize,
    /// The exclusive upper bound of the node's health score. A higher score lengthens the probe interval.
    pub awareness_max_multiplier: u32,
    /// Multiplier of the suspicion timeout.
    pub suspicion_mult: u32,
    /// Longest suspicion timeout, as a multiple of the shortest.
    pub suspicion_max_timeout_mult: u32,
    /// Multiplier of the retransmission limit.
    pub retransmit_mult: u32,
    /// Time between rounds of gossip.
    pub gossip_interval: Duration,
    /// Number of peers per round of gossip.
    pub gossip_nodes: usize,
    /// How long a dead node still receives gossip and stays in the member table.
    pub gossip_to_the_dead_time: Duration,
    /// Time between full state exchanges, before scaling by cluster size; zero turns them off.
    pub push_pull_interval: Duration,
    /// Number of peers per round of full state exchanges.
    pub push_pull_nodes: usize,
    /// How long until a dead node's name may be reused from another address; zero means never.
    pub dead_node_reclaim_time: Duration,
    /// The timeout of a TCP stream, such as a full state exchange.
    pub tcp_timeout: Duration,
    /// Maximum size of a packet in bytes.
    pub udp_buffer_size: usize,
    /// Zone-aware selection of gossip and push/pull peers (dskit kv/memberlist/node_zone_aware_routing.go);
    /// `None` disables it.
    pub zone_aware_routing: Option<ZoneAwareRouting>,
}

/// A node's metadata for zone-aware routing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ZoneAwareRouting {
    pub zone: Zone,
    pub role: NodeRole,
}

impl Config {
    /// dskit's settings with Loki's default flags (dskit kv/memberlist/memberlist_client.go:500-560, applied
    /// on top of memberlist config.go:321-362).
    pub fn dskit() -> Self {
        Self {
            probe_interval: Duration::from_secs(5),
            probe_timeout: Duration::from_secs(2),
            indirect_checks: 3,
            awareness_max_multiplier: 8,
            suspicion_mult: 4,
            suspicion_max_timeout_mult: 6,
            retransmit_mult: const { default_count("memberlist.retransmit_factor") as u32 },
            gossip_interval: const { default_duration("memberlist.gossip_interval") },
            gossip_nodes: const { default_count("memberlist.gossip_nodes") },
            gossip_to_the_dead_time: const { default_duration("memberlist.gossip_to_dead_nodes_time") },
            push_pull_interval: const { default_duration("memberlist.pull_push_interval") },
            push_pull_nodes: 1,
            dead_node_reclaim_time: const { default_duration("memberlist.dead_node_reclaim_time") },
            tcp_timeout: const { default_duration("memberlist.stream_timeout") },
            udp_buffer_size: 10 << 20,
            zone_aware_routing: None,
        }
    }

    /// The metadata that the node advertises.
    pub fn meta(&self) -> NodeMeta {
        let meta = self.zone_aware_routing.map(|routing| NodeMeta { zone: routing.zone, role: routing.role });
        meta.unwrap_or_default()
    }

    /// Enables zone-aware routing. A bridge exchanges full state with two peers per round.
    pub fn with_zone_aware_routing(self, routing: ZoneAwareRouting) -> Self {
        let push_pull_nodes = if routing.role == NodeRole::Bridge { 2 } else { self.push_pull_nodes };
        Self { push_pull_nodes, zone_aware_routing: Some(routing), ..self }
    }
}
