//! The settings of a run, one per row. Settings that also exist in Loki take their bounds, default and help
//! from `dskit/settings/table.rs`.

use ringside_engine::dskit::settings as loki;
use ringside_engine::sim::{GoDuration, Target};

use super::Setting;
use super::SettingKind::{self, Bool, Choice, List, Percent, Subset, Text};
use super::SettingSection::{
    self, Cluster, Deployment, Dns, Ingester, Memberlist, Network, Ring, Run, Store, Workload,
};

const ANY_DURATION: SettingKind = SettingKind::Duration { min: GoDuration::ZERO };
const ANY_COUNT: SettingKind = count_range(0, u64::MAX);

const fn count_range(min: u64, max: u64) -> SettingKind {
    SettingKind::Count { min, max }
}

const fn row(
    section: SettingSection,
    path: &'static str,
    label: &'static str,
    kind: SettingKind,
    default: &'static str,
    help: &'static str,
) -> Setting {
    Setting { path, section, loki: None, label, kind, default, help }
}

/// A setting that corresponds to `key` in Loki's configuration.
const fn loki_row(
    section: SettingSection,
    path: &'static str,
    key: &'static str,
    label: &'static str,
) -> Setting {
    let loki_setting = loki::get(key);
    let kind = match loki_setting.kind {
        loki::ValueKind::Bool => Bool,
        loki::ValueKind::Count { min, max } => SettingKind::Count { min, max },
        loki::ValueKind::Span { min } => SettingKind::Duration { min: GoDuration(min) },
        loki::ValueKind::Text => Text,
        loki::ValueKind::List => List,
        loki::ValueKind::Store => Choice(&["memberlist", "consul", "etcd", "inmemory"]),
    };
    row(section, path, label, kind, loki_setting.default, loki_setting.meaning).with_loki_key(key)
}

/// A memberlist setting, whose path is the same in a scenario and in Loki's configuration.
const fn memberlist_row(path: &'static str, label: &'static str) -> Setting {
    loki_row(Memberlist, path, path, label)
}

impl Setting {
    const fn with_loki_key(self, key: &'static str) -> Self {
        Self { loki: Some(key), ..self }
    }

    const fn with_default(self, default: &'static str) -> Self {
        Self { default, ..self }
    }

    const fn with_help(self, help: &'static str) -> Self {
        Self { help, ..self }
    }
}

/// Settings of the cluster, the rings and the ingesters.
#[rustfmt::skip]
pub(super) const CLUSTER: &[Setting] = &[
    loki_row(Cluster, "replication_factor", "common.replication_factor", "Replication factor"),
    loki_row(Cluster, "zone_awareness_enabled", "ingester.lifecycler.ring.zone_awareness_enabled", "Zone awareness"),
    loki_row(Cluster, "store", "common.ring.kvstore.store", "Store of the rings").with_default("memberlist"),
    loki_row(Ring, "lifecycler.heartbeat_period", "common.ring.heartbeat_period", "Heartbeat period").with_default("5s")
        .with_help("How often an instance renews its entry. Any value but 5s is set in common.ring, so it also applies to the rings that have 15s by default."),
    loki_row(Ring, "lifecycler.heartbeat_timeout", "ingester.lifecycler.ring.heartbeat_timeout", "Heartbeat timeout"),
    loki_row(Ring, "lifecycler.num_tokens", "ingester.lifecycler.num_tokens", "Tokens"),
    loki_row(Ring, "lifecycler.join_after", "ingester.lifecycler.join_after", "Join after"),
    loki_row(Ring, "lifecycler.observe_period", "ingester.lifecycler.observe_period", "Observe period"),
    loki_row(Ring, "lifecycler.min_ready_duration", "ingester.lifecycler.min_ready_duration", "Min ready duration"),
    loki_row(Ring, "lifecycler.final_sleep", "ingester.lifecycler.final_sleep", "Final sleep"),
    loki_row(Ring, "lifecycler.unregister_on_shutdown", "ingester.lifecycler.unregister_on_shutdown", "Unregister on shutdown"),
    loki_row(Ring, "lifecycler.readiness_check_ring_health", "ingester.lifecycler.readiness_check_ring_health", "Readiness checks the ring"),
    loki_row(Ring, "lifecycler.persist_tokens", "common.persist_tokens", "Persist tokens"),
    row(Ring, "lifecycler.rings", "Other rings", Subset(&["distributor", "compactor", "scheduler", "index-gateway", "ruler", "pattern-ingester"]),
        "distributor, compactor, scheduler, index-gateway",
        "Rings besides the ingesters', switched on by limits_config.ingestion_rate_strategy, index_gateway.mode, ruler.enable_sharding and so on. Every ring adds heartbeats to the gossip."),
    loki_row(Ingester, "ingester.autoforget_unhealthy", "ingester.autoforget_unhealthy", "Auto-forget unhealthy"),
    loki_row(Ingester, "ingester.wal", "ingester.wal.enabled", "Write-ahead log"),
    row(Ingester, "ingester.wal_replay", "WAL replay takes", ANY_DURATION, "0s",
        "How long an ingester replays its WAL before it joins the ring."),
    loki_row(Ingester, "ingester.flush_on_shutdown", "ingester.wal.flush_on_shutdown", "Flush on shutdown"),
    row(Ingester, "ingester.flush_duration", "A flush takes", ANY_DURATION, "5s",
        "How long a full flush of an ingester takes."),
    row(Ingester, "ingester.flush_after", "Lines are stored after", ANY_DURATION, "30m0s",
        "How long until a line is in the object store; stands for chunk_idle_period, max_chunk_age and chunk_target_size. Until then only the ingesters have it."),
];

/// Settings of Loki's `memberlist:` block.
#[rustfmt::skip]
pub(super) const MEMBERLIST: &[Setting] = &[
    memberlist_row("memberlist.join_members", "Join members").with_default("dns+gossip-ring:7946"),
    memberlist_row("memberlist.min_join_backoff", "Min join backoff"),
    memberlist_row("memberlist.max_join_backoff", "Max join backoff"),
    memberlist_row("memberlist.max_join_retries", "Max join retries"),
    memberlist_row("memberlist.rejoin_interval", "Rejoin interval"),
    memberlist_row("memberlist.abort_if_cluster_fast_join_fails", "Abort if fast-join fails"),
    memberlist_row("memberlist.abort_if_cluster_fast_join_fails_min_nodes", "Min nodes of the fast-join"),
    memberlist_row("memberlist.abort_if_cluster_join_fails", "Abort if join fails"),
    memberlist_row("memberlist.cluster_label", "Cluster label"),
    memberlist_row("memberlist.cluster_label_verification_disabled", "Skip the label check"),
    memberlist_row("memberlist.randomize_node_name", "Random node names"),
    memberlist_row("memberlist.gossip_interval", "Gossip interval"),
    memberlist_row("memberlist.gossip_nodes", "Gossip nodes"),
    memberlist_row("memberlist.retransmit_factor", "Retransmit factor"),
    memberlist_row("memberlist.pull_push_interval", "Pull/push interval"),
    memberlist_row("memberlist.gossip_to_dead_nodes_time", "Gossip to the dead"),
    memberlist_row("memberlist.dead_node_reclaim_time", "Dead node reclaim time"),
    memberlist_row("memberlist.left_ingesters_timeout", "Left ingesters timeout"),
    memberlist_row("memberlist.leave_timeout", "Leave timeout"),
    memberlist_row("memberlist.broadcast_timeout_for_local_updates_on_shutdown", "Broadcast timeout on shutdown"),
    memberlist_row("memberlist.stream_timeout", "Stream timeout"),
    memberlist_row("memberlist.packet_dial_timeout", "Packet dial timeout"),
    memberlist_row("memberlist.max_concurrent_writes", "Max concurrent writes"),
    memberlist_row("memberlist.acquire_writer_timeout", "Acquire writer timeout"),
    loki_row(Memberlist, "memberlist.zone_aware_routing", "memberlist.zone_aware_routing.enabled", "Zone-aware routing")
        .with_help("Nodes gossip within their zone; only the first member of each zone talks to other zones. Zone names may have at most 16 bytes."),
];

/// Settings of the ring store, network, DNS, deployment, workload and the run itself.
#[rustfmt::skip]
pub(super) const ENVIRONMENT: &[Setting] = &[
    row(Store, "central.latency_min", "Store latency, lowest", ANY_DURATION, "1ms",
        "One way, between a process and Consul or etcd."),
    row(Store, "central.latency_max", "Store latency, highest", ANY_DURATION, "5ms",
        "One way, between a process and Consul or etcd."),
    row(Store, "central.watch_delay", "Watch delay", ANY_DURATION, "10ms",
        "From a write until watchers are notified."),
    row(Network, "network.latency_min", "Network latency, lowest", ANY_DURATION, "250µs",
        "One way, within a zone."),
    row(Network, "network.latency_max", "Network latency, highest", ANY_DURATION, "1ms",
        "One way, within a zone."),
    row(Network, "network.latency_between_zones", "Extra latency between zones", ANY_DURATION, "0s",
        "One way, on top."),
    row(Network, "network.loss", "Loss", Percent, "0%",
        "Share of packets that get lost. TCP sends them again, so loss shows as delay, and as timeouts when it is high."),
    row(Network, "network.duplication", "Duplication", Percent, "0%",
        "Share of packets that arrive twice. TCP prevents this; it shows that the protocol would cope."),
    row(Dns, "dns.service", "Headless service", Text, "gossip-ring",
        "The DNS name that lists all instances. join_members must use it, or they do not find each other."),
    row(Dns, "dns.publish_not_ready_addresses", "Publish not-ready addresses", Bool, "true",
        "publishNotReadyAddresses of the service. If off, pods of a starting cluster find no others, as none is ready yet. Off in Loki's Helm chart."),
    row(Dns, "dns.latency", "DNS lookup takes", ANY_DURATION, "1ms",
        "How long the DNS server takes to answer."),
    row(Dns, "dns.update_delay", "Update delay", ANY_DURATION, "500ms",
        "How long until DNS lists an instance that became ready, or drops one that died."),
    row(Dns, "dns.cache", "Cache", ANY_DURATION, "0s",
        "How long resolvers cache an answer. New instances stay unknown for that long."),
    row(Dns, "dns.server", "DNS server", Text, "10.96.0.10:53",
        "Its address, as it appears in error messages."),
    row(Deployment, "settled", "Already running", Bool, "false",
        "The instances that start with the run have been running for ten minutes by then: all have joined and are ready. If off, you see them start."),
    row(Deployment, "deployment.pod_management", "Pod management", Choice(&["Parallel", "OrderedReady"]), "Parallel",
        "podManagementPolicy: start all pods at once, or each after the previous one is ready. OrderedReady never starts the second pod if the first cannot become ready alone."),
    row(Deployment, "deployment.start_spread", "Start spread", ANY_DURATION, "3s",
        "Instances of a parallel group start within this time."),
    row(Deployment, "deployment.readiness_initial_delay", "Readiness: initial delay", ANY_DURATION, "15s",
        "readinessProbe.initialDelaySeconds."),
    row(Deployment, "deployment.readiness_period", "Readiness: period", ANY_DURATION, "10s",
        "readinessProbe.periodSeconds. With 0s there are no probes, and no instance ever becomes ready."),
    row(Deployment, "deployment.restart_backoff", "Restart back-off", ANY_DURATION, "10s",
        "The first pause before a crashed container restarts; it doubles up to 5m0s. With 0s it stays down."),
    row(Deployment, "deployment.init", "Process start takes", ANY_DURATION, "20ms",
        "From the start of the process until its first module starts."),
    row(Deployment, "deployment.termination_grace_period", "Grace period", ANY_DURATION, "5m0s",
        "terminationGracePeriodSeconds: from SIGTERM to SIGKILL. If it is too short, an ingester is killed before it has flushed or left the ring."),
    row(Deployment, "deployment.replacement", "A replacement takes", ANY_DURATION, "0s",
        "In a rollout, from the end of a pod's process to the start of the next: Kubernetes deletes the pod, makes and schedules a new one, and may pull an image."),
    row(Workload, "workload.pushes_per_second", "Pushes per second", count_range(0, 10_000), "0",
        "Over all distributors together. 0 means none."),
    row(Workload, "workload.queries_per_second", "Queries per second", count_range(0, 10_000), "0",
        "Over all queriers together. 0 means none."),
    row(Workload, "workload.streams", "Streams", count_range(1, 1_000_000), "100",
        "How many different streams there are."),
    row(Workload, "workload.streams_per_push", "Streams per push", count_range(1, 1000), "1",
        "A push succeeds only if all its streams do."),
    row(Workload, "workload.lines_per_stream", "Lines per stream", count_range(1, 10_000), "1",
        "Lines of each stream in one push."),
    row(Workload, "workload.skew", "Skew", count_range(0, 3), "0",
        "How uneven streams are: 0 is equal; with s, stream k gets a share proportional to 1/(k+1)^s."),
    row(Workload, "workload.shards", "Stream shards", count_range(1, 1000), "1",
        "How many shards a stream is split into, as with shard_streams; 1 is no sharding."),
    loki_row(Workload, "workload.push_timeout", "ingester_client.remote_timeout", "Push timeout"),
    row(Workload, "workload.tenant", "Tenant", Text, "fake",
        "X-Scope-OrgID of all requests; Loki uses fake when authentication is off. It is part of the key, so it decides where streams go."),
    row(Run, "seed", "Seed", ANY_COUNT, "1",
        "Start value for everything random. A different seed gives a different run of the same cluster."),
    row(Run, "until", "Runs until", ANY_DURATION, "10m0s",
        "How long the run lasts."),
];

/// The settings that are set separately for each group of pods.
#[rustfmt::skip]
pub(super) const GROUP: &[Setting] = &[
    row(Cluster, "name", "Name", Text, "loki",
        "The instances are named NAME-0, NAME-1 and so on."),
    row(Cluster, "count", "Instances", count_range(0, 10_000), "3",
        "How many instances there are."),
    row(Cluster, "target", "Target", Choice(&Target::NAMES), "all",
        "Which components a process runs. read, write and backend exist up to Loki 3.7.").with_loki_key("target"),
    row(Cluster, "zones", "Zones", List, "",
        "Instances are spread over these zones in turn. Leave empty for no zones.").with_loki_key("ingester.lifecycler.availability_zone"),
    row(Cluster, "first", "First number", ANY_COUNT, "0",
        "The number of the first instance."),
    row(Cluster, "started", "Started instances", count_range(0, 10_000), "",
        "How many instances start with the group; the others wait for a command. Empty: all."),
    row(Cluster, "start_at", "Starts at", ANY_DURATION, "0s",
        "When the group's instances start, counted from the start of the run."),
    row(Cluster, "address", "First address", Text, "",
        "IPv4 address of the first instance; the others follow. Empty: chosen for you."),
    row(Cluster, "join_members", "Join members", List, "",
        "join_members for these instances only, if it differs from the cluster's.").with_loki_key("memberlist.join_members"),
    row(Cluster, "cluster_label", "Cluster label", Text, "",
        "cluster_label for these instances only, if it differs from the cluster's.").with_loki_key("memberlist.cluster_label"),
    row(Cluster, "heartbeat_timeout", "Heartbeat timeout", SettingKind::Duration { min: GoDuration::millis(1) }, "",
        "heartbeat_timeout for these instances only, if it differs from the cluster's.").with_loki_key("ingester.lifecycler.ring.heartbeat_timeout"),
    row(Cluster, "foreign", "Another cluster", Bool, "false",
        "These instances belong to another Loki cluster on the same network. This cluster's DNS names and clients do not reach them."),
];
