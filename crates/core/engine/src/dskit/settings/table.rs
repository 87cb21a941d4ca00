//! Loki's settings, one per row. When a Loki release adds a key or changes a default, edit it here.
//!
//! From dskit's `memberlist_client.go:216-263`, `tcp_transport.go:75-88`, `lifecycler.go:74-106` and Loki's
//! `pkg/util/ring/ring_config.go:27-75`. Keys that only exist in some versions are included.

use std::time::Duration;

use super::Setting;
use super::ValueKind::{self, Bool, List, Store, Text};

const ANY_DURATION: ValueKind = ValueKind::Span { min: Duration::ZERO };
const AT_LEAST_1MS: ValueKind = ValueKind::Span { min: Duration::from_millis(1) };
/// The kind of a numeric setting that the simulator doesn't use, and that therefore needs no bounds.
const ANY_NUMBER: ValueKind = count(0, u64::MAX);

const fn count(min: u64, max: u64) -> ValueKind {
    ValueKind::Count { min, max }
}

const fn row(
    name: &'static str,
    kind: ValueKind,
    default: &'static str,
    description: &'static str,
) -> Setting {
    Setting { name, kind, default, meaning: description, since: None }
}

impl Setting {
    const fn since(self, major: u32, minor: u32) -> Self {
        Self { since: Some((major, minor)), ..self }
    }
}

/// The settings under `memberlist:`.
#[rustfmt::skip]
pub const MEMBERLIST: &[Setting] = &[
    row("join_members", List, "",
        "Where a starting node looks for the cluster: host, host:port or dns+host:port. If nothing resolves, every node stays alone. Empty by default in Loki."),
    row("node_name", Text, "",
        "The node's name in memberlist; by default its host name."),
    row("randomize_node_name", Bool, "true",
        "Adds a random suffix to node names at every start. If off, a node that returns with a new address has a name conflict until its old entry is dead."),
    row("cluster_label", Text, "",
        "Nodes ignore nodes with a different label. Without a label, two clusters merge as soon as one gets an address the other knows."),
    row("cluster_label_verification_disabled", Bool, "false",
        "Nodes also accept nodes with other labels. Only for rolling out a label."),
    row("abort_if_cluster_fast_join_fails", Bool, "false",
        "A node that reaches no other before its modules start exits. The first node of a cluster then cannot start, unless join_members includes itself.").since(3, 6),
    row("abort_if_cluster_fast_join_fails_min_nodes", count(0, 1000), "1",
        "How many nodes the fast-join must reach. Only matters with abort_if_cluster_fast_join_fails.").since(3, 7),
    row("abort_if_cluster_join_fails", Bool, "false",
        "A node that has used up its attempts to join exits instead of running alone."),
    row("min_join_backoff", AT_LEAST_1MS, "1s",
        "The first pause between two attempts to join."),
    row("max_join_backoff", AT_LEAST_1MS, "1m0s",
        "The longest pause between two attempts to join."),
    row("max_join_retries", count(1, 1000), "10",
        "How many times a starting node tries to join. After that it runs alone, forever if rejoin_interval is 0s."),
    row("rejoin_interval", ANY_DURATION, "0s",
        "How often a node joins again; 0s is never. If off, a cluster that was split may stay split."),
    row("rejoin_seed_nodes", List, "",
        "The addresses a running node uses to rejoin; by default join_members.").since(3, 7),
    row("bind_addr", List, "",
        "The addresses a node listens on for gossip; by default all."),
    row("bind_port", ANY_NUMBER, "7946",
        "The port a node listens on for gossip."),
    row("advertise_addr", Text, "",
        "The address at which other nodes reach this one; by default that of its network interface."),
    row("advertise_port", ANY_NUMBER, "7946",
        "The port at which other nodes reach this one."),
    row("gossip_interval", AT_LEAST_1MS, "200ms",
        "How often a node sends its queued updates to others. Longer makes updates spread more slowly."),
    row("gossip_nodes", count(1, 1000), "3",
        "How many nodes get each round of gossip."),
    row("pull_push_interval", ANY_DURATION, "30s",
        "How often a node exchanges its full state with another; 0s is never. Only this recovers lost \
         gossip."),
    row("gossip_to_dead_nodes_time", ANY_DURATION, "30s",
        "How long dead nodes still get gossip, so that one that is alive after all can refute it."),
    row("dead_node_reclaim_time", ANY_DURATION, "0s",
        "How long until a dead node's name may be used from a new address; 0s is never."),
    row("left_ingesters_timeout", ANY_DURATION, "5m0s",
        "How long LEFT entries are kept. A node that was cut off for longer brings removed instances back."),
    row("obsolete_entries_timeout", ANY_DURATION, "30s",
        "How long keys that were deleted from the store are kept.").since(3, 5),
    row("leave_timeout", ANY_DURATION, "20s",
        "How long a stopping node tries to announce that it is leaving. Nodes that miss it see a dead node instead."),
    row("broadcast_timeout_for_local_updates_on_shutdown", ANY_DURATION, "10s",
        "How long a stopping node waits for its last updates to be sent; 0s waits forever.").since(3, 2),
    row("retransmit_factor", count(1, 100), "4",
        "Each message is sent this many times the logarithm of the cluster's size. With less, some nodes only catch up by push/pull."),
    row("stream_timeout", AT_LEAST_1MS, "2s",
        "Timeout for joins and push/pull. If it is too short for the network, no node can join."),
    row("packet_dial_timeout", AT_LEAST_1MS, "2s",
        "How long a node tries to connect before it drops a packet. Each attempt occupies one writer."),
    row("packet_write_timeout", ANY_DURATION, "5s",
        "How long a node tries to write a packet once it is connected."),
    row("max_concurrent_writes", count(1, 1000), "3",
        "How many packets a node sends at once. Dead addresses can occupy all writers, and then gossip to every other node is dropped.").since(3, 5),
    row("acquire_writer_timeout", ANY_DURATION, "250ms",
        "How long a packet waits for a free writer before it is dropped.").since(3, 5),
    row("notify_interval", ANY_DURATION, "0s",
        "How often watchers of a key are notified of changes; 0s is immediately.").since(3, 5),
    row("message_history_buffer_bytes", ANY_NUMBER, "0",
        "How much memory the page /memberlist can use for sent and received messages; 0 turns that off."),
    row("compression_enabled", Bool, "true",
        "Messages are compressed."),
    row("compression_algorithm", Text, "lzw",
        "How messages are compressed: lzw or snappy.").since(3, 8),
    row("received_messages_queue_size", ANY_NUMBER, "1024",
        "How many received messages can wait to be handled. Further ones are dropped.").since(3, 8),
    row("processed_messages_queue_size", ANY_NUMBER, "1024",
        "How many received updates of one key can wait to be merged.").since(3, 8),
    row("watch_prefix_buffer_size", ANY_NUMBER, "128",
        "How many changes are buffered for a watcher of a prefix. Further ones are dropped.").since(3, 6),
    row("tls_enabled", Bool, "false",
        "Gossip is encrypted and needs certificates."),
    row("zone_aware_routing.enabled", Bool, "false",
        "Nodes gossip within their zone, and only bridges with other zones.").since(3, 7),
    row("zone_aware_routing.instance_availability_zone", Text, "",
        "The zone of this node.").since(3, 7),
    row("zone_aware_routing.role", Text, "member",
        "Whether this node is a member of its zone or a bridge to others.").since(3, 7),
];

/// The settings under `common:`.
#[rustfmt::skip]
pub const COMMON: &[Setting] = &[
    row("replication_factor", count(1, 100), "3",
        "How many ingesters get each stream. A push needs more than half of them, so with fewer ingesters \
         than that, every push fails."),
    row("path_prefix", Text, "",
        "The directory under which Loki keeps its files."),
    row("persist_tokens", Bool, "false",
        "Instances save their tokens to a file and keep them across restarts. Needs common.path_prefix."),
    row("instance_addr", Text, "",
        "The address at which other processes reach an instance, in all rings and in memberlist."),
    row("instance_interface_names", List, "",
        "The network interfaces that an instance can take its address from, in all rings."),
];

/// The settings under `common.ring:`, which the sections of several other rings share.
#[rustfmt::skip]
pub const RING: &[Setting] = &[
    row("kvstore.store", Store, "consul",
        "Where the rings are kept. With inmemory, every process sees only itself. Loki's own default is \
         consul, unless memberlist.join_members is set."),
    row("kvstore.prefix", Text, "collectors/",
        "The start of the ring's key in the store."),
    row("heartbeat_period", AT_LEAST_1MS, "15s",
        "How often an instance renews its entry."),
    row("heartbeat_timeout", ANY_DURATION, "1m0s",
        "How old a heartbeat may be before its instance counts as unhealthy."),
    row("tokens_file_path", Text, "",
        "The file that keeps an instance's tokens across restarts."),
    row("zone_awareness_enabled", Bool, "false",
        "The replicas of a key are in different zones."),
    row("num_tokens", ANY_NUMBER, "128",
        "Tokens of each instance."),
    row("replication_factor", ANY_NUMBER, "3",
        "How many instances have each key."),
    row("instance_id", Text, "",
        "The instance's ID in the ring; by default its host name."),
    row("instance_interface_names", List, "",
        "The network interfaces that an instance can take its address from."),
    row("instance_port", ANY_NUMBER, "0",
        "The port at which other processes reach an instance; 0 means the port of its gRPC server."),
    row("instance_addr", Text, "",
        "The address at which other processes reach an instance."),
    row("instance_availability_zone", Text, "",
        "The zone of this instance."),
    row("instance_enable_ipv6", Bool, "false",
        "An instance may have an IPv6 address."),
];

/// The settings under `ingester.lifecycler:` and `pattern_ingester.lifecycler:`.
#[rustfmt::skip]
pub const LIFECYCLER: &[Setting] = &[
    row("ring.kvstore.store", Store, "consul",
        "Where the ring is kept."),
    row("ring.kvstore.prefix", Text, "collectors/",
        "The start of the ring's key in the store."),
    row("ring.heartbeat_timeout", AT_LEAST_1MS, "1m0s",
        "How old a heartbeat may be before readers see the instance as unhealthy, by the reader's clock. Close to the heartbeat period healthy instances flap. 0 turned the check off up to Loki 3.6; from 3.7 on it makes all of them unhealthy."),
    row("ring.replication_factor", ANY_NUMBER, "3",
        "How many ingesters get each stream; common.replication_factor sets it."),
    row("ring.zone_awareness_enabled", Bool, "false",
        "Puts the copies of a stream in different zones. With fewer zones than the replication factor, streams get fewer copies."),
    row("ring.excluded_zones", Text, "",
        "Zones whose ingesters are ignored."),
    row("heartbeat_period", ANY_DURATION, "5s",
        "How often an ingester renews its entry."),
    row("heartbeat_timeout", ANY_DURATION, "1m0s",
        "How old another ingester's heartbeat may be before the lifecycler considers it unhealthy."),
    row("num_tokens", count(1, 4096), "128",
        "Tokens per ingester. Fewer make shares uneven; more make the ring and its gossip larger."),
    row("observe_period", ANY_DURATION, "0s",
        "How long an ingester stays JOINING to check for token conflicts. A push has one copy less for each \
         JOINING ingester."),
    row("join_after", ANY_DURATION, "0s",
        "How long an ingester stays PENDING before it takes tokens."),
    row("min_ready_duration", ANY_DURATION, "15s",
        "How long an ingester must be healthy before /ready succeeds. A rollout waits this long for every pod."),
    row("final_sleep", ANY_DURATION, "0s",
        "How long a stopping ingester keeps running before it exits. If this exceeds the grace period, it is killed."),
    row("tokens_file_path", Text, "",
        "The file that keeps an ingester's tokens across restarts."),
    row("availability_zone", Text, "",
        "The zone of this ingester."),
    row("unregister_on_shutdown", Bool, "true",
        "A stopping ingester removes its entry from the ring. If off, the entry stays LEAVING until the same instance comes back."),
    row("readiness_check_ring_health", Bool, "true",
        "A starting ingester becomes ready only when every instance in the ring is healthy. One dead entry then blocks a rollout."),
    row("interface_names", List, "",
        "The network interfaces that an ingester can take its address from."),
    row("enable_inet6", Bool, "false",
        "An ingester may have an IPv6 address."),
    row("address", Text, "",
        "The address at which other processes reach an ingester."),
    row("port", ANY_NUMBER, "0",
        "The port at which other processes reach an ingester; 0 means the port of its gRPC server."),
    row("id", Text, "",
        "The ingester's ID in the ring; by default its host name."),
];

/// Other keys that affect rings, by their full paths.
#[rustfmt::skip]
pub const OTHER_SETTINGS: &[Setting] = &[
    row("target", Text, "all",
        "The components that a process runs."),
    row("server.grpc_listen_address", Text, "",
        "The address on which a process listens for requests; by default all."),
    row("server.grpc_listen_port", ANY_NUMBER, "9095",
        "The port on which a process listens for requests."),
    row("ingester.autoforget_unhealthy", Bool, "false",
        "Ingesters remove entries whose heartbeat is too old, unless only one healthy instance is left. \
         After a slow restart, an ingester may have lost its entry."),
    row("ingester.wal.enabled", Bool, "true",
        "Keeps lines on disk so that they survive a crash. If off, a stopping ingester flushes, and a crash \
         loses the lines in memory."),
    row("ingester.wal.flush_on_shutdown", Bool, "false",
        "A stopping ingester flushes to the object store even if it has a WAL. It is LEAVING while it does."),
    row("limits_config.ingestion_rate_strategy", Text, "global",
        "Whether a tenant's rate limit applies to all distributors together, which then need a ring, or to \
         each one."),
    row("limits_config.ingestion_rate_mb", Text, "4",
        "How many megabytes a second a tenant may send."),
    row("distributor.kafka_writes_enabled", Bool, "false",
        "Distributors write each push to Kafka."),
    row("distributor.ingester_writes_enabled", Bool, "true",
        "Distributors send each push to the ingesters that the ring picks, with or without Kafka."),
    row("querier.query_partition_ingesters", Bool, "false",
        "A query asks one owner of every partition, instead of all ingesters in the ring."),
    row("index_gateway.mode", Text, "simple",
        "Whether index gateways share the tenants through a ring, or each one serves all."),
    row("ruler.enable_sharding", Bool, "false",
        "Rulers share the rules through a ring."),
    row("pattern_ingester.enabled", Bool, "false",
        "Runs pattern ingesters, which have their own ring."),
    row("query_scheduler.use_scheduler_ring", Bool, "false",
        "Finds schedulers through a ring. Loki turns this on by itself if no frontend or scheduler address \
         is set."),
    row("frontend.scheduler_address", Text, "",
        "Where query frontends find the schedulers."),
    row("frontend.downstream_url", Text, "",
        "The Loki that gets the queries of a query frontend without schedulers."),
    row("frontend_worker.scheduler_address", Text, "",
        "Where queriers find the schedulers."),
    row("frontend_worker.frontend_address", Text, "",
        "Where queriers find the query frontends."),
];

/// Keys that affect pushes, by their full paths.
#[rustfmt::skip]
pub(super) const PUSH_SETTINGS: &[Setting] = &[
    row("ingester_client.remote_timeout", ANY_DURATION, "5s",
        "How long a distributor waits for an ingester. A push that needs an ingester on a dead machine takes \
         this long."),
];
