//! The options that describe a cluster, its configuration and its environment. Together with the seed and the
//! commands, they define a run.
//!
//! Where Loki has a setting, its name and default are used, taken from [`crate::dskit::settings`].

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::base::prng::Ratio;
use crate::dskit::settings::{self, default_bool, default_count};
use crate::sim::GoDuration;

/// Describes a cluster and its environment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Options {
    /// One entry per StatefulSet or Deployment.
    pub groups: Vec<PodGroup>,
    /// `common.replication_factor`.
    pub replication_factor: usize,
    /// `distributor.zone_awareness_enabled`.
    pub zone_awareness_enabled: bool,
    /// Where the rings are stored.
    pub store: StoreKind,
    /// Loki's `memberlist:` block.
    pub memberlist: MemberlistOptions,
    /// Loki's `ingester.lifecycler:` block, and the settings that all rings share.
    pub lifecycler: LifecyclerOptions,
    /// Loki's `ingester:` block.
    pub ingester: IngesterOptions,
    /// The behaviour of Consul or etcd, if one of them stores the rings instead of memberlist.
    pub central: CentralStoreOptions,
    pub network: NetworkOptions,
    pub dns: DnsOptions,
    /// How pods are started and restarted.
    pub deployment: DeploymentOptions,
    /// Whether the run has a warm start: the initial pods have already been running for a while when it
    /// begins, so they know each other and are ACTIVE and ready.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub settled: bool,
    /// The clients that push and query.
    pub workload: WorkloadOptions,
    /// The initial tokens file of each ingester, by pod name. The files are read if `persist_tokens` is on.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tokens_files: BTreeMap<String, Vec<u32>>,
    /// The wall clock at the start, in Unix seconds.
    pub epoch: i64,
    /// The maximum number of journal entries to keep.
    pub journal: usize,
    /// Whether the journal also records every packet.
    pub journal_packets: bool,
}

/// A set of identical pods, such as a StatefulSet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct PodGroup {
    /// The pods are called `name-0`, `name-1` and so on.
    pub name: String,
    /// Custom names for the group's first pods, in order. They replace the generated names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    pub count: usize,
    /// The number in the first pod's name. With 1, the pods are called `name-1`, `name-2` and so on.
    pub first: usize,
    /// Loki's `-target` flag, which selects the components that the pods run.
    pub target: Target,
    /// Zones, assigned round-robin. Without any, all pods are in the empty zone.
    pub zones: Vec<String>,
    /// The first pod's address; the other pods get the following ones. If empty, a free address is chosen.
    pub address: String,
    /// Whether the pods belong to another Loki cluster on the same network. This cluster's DNS names and
    /// clients do not reach them.
    pub foreign: bool,
    /// `memberlist.cluster_label`, if it differs from the cluster's.
    pub cluster_label: Option<String>,
    /// `memberlist.join_members`, if it differs from the cluster's.
    pub join_members: Option<Vec<String>>,
    /// `heartbeat_timeout`, if it differs from the cluster's.
    pub heartbeat_timeout: Option<GoDuration>,
    /// `distributor.zone_awareness_enabled`, if it differs from the cluster's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone_awareness_enabled: Option<bool>,
    /// When the pods start, counted from the start of the run.
    pub start_at: GoDuration,
    /// How many pods start with the group, by default all. The rest stay down until a command starts them.
    pub started: Option<usize>,
}

/// The components that a process runs, as selected by `-target` (loki pkg/loki/loki.go:826-874). Read, write
/// and backend exist up to Loki 3.7.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Target {
    /// Everything in one process.
    #[default]
    All,
    /// Accepts pushes.
    Distributor,
    /// Keeps recent logs.
    Ingester,
    /// Answers queries.
    Querier,
    /// Splits queries.
    QueryFrontend,
    /// Queues queries.
    QueryScheduler,
    /// Serves the index.
    IndexGateway,
    /// Compacts the index.
    Compactor,
    /// Evaluates rules.
    Ruler,
    /// Query-frontend and querier (up to Loki 3.7).
    Read,
    /// Ingester, distributor and pattern-ingester (up to Loki 3.7).
    Write,
    /// Scheduler, ruler, compactor and index gateway (up to Loki 3.7).
    Backend,
}

impl Target {
    /// All targets, in the same order as `NAMES`.
    pub const ALL: [Self; 12] = [
        Self::All,
        Self::Distributor,
        Self::Ingester,
        Self::Querier,
        Self::QueryFrontend,
        Self::QueryScheduler,
        Self::IndexGateway,
        Self::Compactor,
        Self::Ruler,
        Self::Read,
        Self::Write,
        Self::Backend,
    ];
    /// The values of `-target`.
    pub const NAMES: [&str; 12] = [
        "all",
        "distributor",
        "ingester",
        "querier",
        "query-frontend",
        "query-scheduler",
        "index-gateway",
        "compactor",
        "ruler",
        "read",
        "write",
        "backend",
    ];

    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    pub const fn has_ingester(self) -> bool {
        matches!(self, Self::All | Self::Ingester | Self::Write)
    }

    /// Whether this target accepts pushes from clients.
    pub const fn has_distributor(self) -> bool {
        matches!(self, Self::All | Self::Distributor | Self::Write)
    }

    /// Whether this target answers queries from clients.
    pub const fn has_querier(self) -> bool {
        matches!(self, Self::All | Self::Querier | Self::Read)
    }
}

/// Where rings are stored (`kvstore.store`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum StoreKind {
    /// On every node, by gossip.
    #[default]
    Memberlist,
    Consul,
    Etcd,
    /// In the memory of each process, where no other process sees it.
    Inmemory,
}

/// Loki's `memberlist:` block, with the same names and defaults.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct MemberlistOptions {
    /// `join_members`: `host`, `host:port`, `dns+host:port`.
    pub join_members: Vec<String>,
    pub randomize_node_name: bool,
    pub cluster_label: String,
    pub cluster_label_verification_disabled: bool,
    pub abort_if_cluster_fast_join_fails: bool,
    pub abort_if_cluster_fast_join_fails_min_nodes: usize,
    pub abort_if_cluster_join_fails: bool,
    pub min_join_backoff: GoDuration,
    pub max_join_backoff: GoDuration,
    pub max_join_retries: usize,
    /// Zero disables rejoining.
    pub rejoin_interval: GoDuration,
    pub left_ingesters_timeout: GoDuration,
    pub leave_timeout: GoDuration,
    /// Zero waits forever.
    pub broadcast_timeout_for_local_updates_on_shutdown: GoDuration,
    pub gossip_interval: GoDuration,
    pub gossip_nodes: usize,
    pub pull_push_interval: GoDuration,
    pub gossip_to_dead_nodes_time: GoDuration,
    /// Zero means that a dead node's name is never reclaimed.
    pub dead_node_reclaim_time: GoDuration,
    pub retransmit_factor: u32,
    pub stream_timeout: GoDuration,
    pub packet_dial_timeout: GoDuration,
    pub max_concurrent_writes: usize,
    pub acquire_writer_timeout: GoDuration,
    /// `zone_aware_routing.enabled`; the first pod of each zone is its bridge.
    pub zone_aware_routing: bool,
}

/// The lifecyclers' and rings' settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct LifecyclerOptions {
    /// `heartbeat_period` of all rings whose default period is 5 s.
    pub heartbeat_period: GoDuration,
    /// `heartbeat_timeout` of all rings.
    pub heartbeat_timeout: GoDuration,
    /// `num_tokens` of the ingester ring.
    pub num_tokens: usize,
    pub join_after: GoDuration,
    pub observe_period: GoDuration,
    pub min_ready_duration: GoDuration,
    pub final_sleep: GoDuration,
    pub unregister_on_shutdown: bool,
    pub readiness_check_ring_health: bool,
    /// Whether `tokens_file_path` is set (`common.persist_tokens`).
    pub persist_tokens: bool,
    /// The rings that are enabled besides the ingester ring: distributor, compactor, scheduler,
    /// index-gateway, ruler, pattern-ingester.
    pub rings: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct IngesterOptions {
    pub autoforget_unhealthy: bool,
    /// `wal.enabled`.
    pub wal: bool,
    /// How long the replay of the write-ahead log takes before the ingester joins.
    pub wal_replay: GoDuration,
    /// `wal.flush_on_shutdown`.
    pub flush_on_shutdown: bool,
    /// How long a flush takes.
    pub flush_duration: GoDuration,
    /// How long it takes for an accepted line to reach the object store.
    pub flush_after: GoDuration,
}

/// The behaviour of a central store (Consul or etcd).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct CentralStoreOptions {
    /// The minimum one-way latency.
    pub latency_min: GoDuration,
    /// The maximum one-way latency.
    pub latency_max: GoDuration,
    /// The delay between a write and the notification of watchers.
    pub watch_delay: GoDuration,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct NetworkOptions {
    /// The minimum one-way latency.
    pub latency_min: GoDuration,
    /// The maximum one-way latency.
    pub latency_max: GoDuration,
    /// The extra one-way latency between zones.
    pub latency_between_zones: GoDuration,
    /// The share of lost segments, in millionths. TCP retransmits them, so loss causes delays, and timeouts
    /// when it is high.
    pub loss: u32,
    /// The share of packets that arrive twice, in millionths. TCP never duplicates packets, but the gossip
    /// protocol must tolerate duplicates.
    pub duplication: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct DnsOptions {
    /// The name of the headless Service that lists all pods.
    pub service: String,
    /// `publishNotReadyAddresses`.
    pub publish_not_ready_addresses: bool,
    /// How long a lookup takes.
    pub latency: GoDuration,
    /// The delay until lookups include a pod that became ready, or exclude one that died.
    pub update_delay: GoDuration,
    /// The cache TTL: how long a resolver caches an answer.
    pub cache: GoDuration,
    /// The server address that appears in error messages.
    pub server: String,
}

/// How pods are started and restarted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct DeploymentOptions {
    /// `podManagementPolicy`.
    pub pod_management: PodManagement,
    /// With `Parallel`, a group's pods start at random times within this duration.
    pub start_spread: GoDuration,
    /// `readinessProbe.initialDelaySeconds`.
    pub readiness_initial_delay: GoDuration,
    /// `readinessProbe.periodSeconds`; zero means no probes.
    pub readiness_period: GoDuration,
    /// The initial restart delay of a crashed container, which doubles up to five minutes. With zero, the
    /// container stays down.
    pub restart_backoff: GoDuration,
    /// How long a process takes from its start to its first module.
    pub init: GoDuration,
    /// `terminationGracePeriodSeconds`.
    pub termination_grace_period: GoDuration,
    /// In a rollout, the time from the end of a pod's process to the start of the next, during which the pod
    /// is deleted, recreated and scheduled, and may pull an image.
    #[serde(skip_serializing_if = "is_nothing")]
    pub replacement: GoDuration,
}

/// In which order a StatefulSet's pods start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "PascalCase")]
pub enum PodManagement {
    #[default]
    Parallel,
    /// Each pod starts when the previous one is ready.
    OrderedReady,
}

/// The clients that push and query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadOptions {
    /// The push rate, in total over all distributors.
    pub pushes_per_second: u32,
    /// How many streams there are.
    pub streams: u32,
    /// Streams in one push.
    pub streams_per_push: u32,
    /// Lines in each stream of a push.
    pub lines_per_stream: u32,
    /// How unevenly pushes are spread over streams. With skew s (up to 3), stream k has a share proportional
    /// to 1/(k+1)^s, so 0 is uniform.
    pub skew: u32,
    /// How many shards a pushed stream is split into (`shard_streams`). 1 disables sharding.
    pub shards: u32,
    /// The query rate, in total over all queriers.
    pub queries_per_second: u32,
    /// `ingester.client.timeout`.
    pub push_timeout: GoDuration,
    pub tenant: String,
}

/// Whether the duration is zero, in which case serde omits the field.
fn is_nothing(duration: &GoDuration) -> bool {
    *duration == GoDuration::ZERO
}

/// Loki's default for a duration setting.
const fn default_go_duration(key: &str) -> GoDuration {
    GoDuration(settings::default_duration(key))
}

impl Default for Options {
    fn default() -> Self {
        Self {
            groups: vec![PodGroup::default()],
            replication_factor: const { default_count("common.replication_factor") },
            zone_awareness_enabled: const { default_bool("ingester.lifecycler.ring.zone_awareness_enabled") },
            store: StoreKind::default(),
            memberlist: MemberlistOptions::default(),
            lifecycler: LifecyclerOptions::default(),
            ingester: IngesterOptions::default(),
            central: CentralStoreOptions::default(),
            network: NetworkOptions::default(),
            dns: DnsOptions::default(),
            deployment: DeploymentOptions::default(),
            settled: false,
            workload: WorkloadOptions::default(),
            tokens_files: BTreeMap::new(),
            epoch: 1_767_225_600,
            journal: 20_000,
            journal_packets: false,
        }
    }
}

impl Default for PodGroup {
    fn default() -> Self {
        Self {
            name: "loki".into(),
            names: Vec::new(),
            count: 3,
            first: 0,
            target: Target::All,
            zones: Vec::new(),
            address: String::new(),
            foreign: false,
            cluster_label: None,
            join_members: None,
            heartbeat_timeout: None,
            zone_awareness_enabled: None,
            start_at: GoDuration::ZERO,
            started: None,
        }
    }
}

impl Options {
    /// Whether the pods of a group are already running and converged when the run begins.
    pub(crate) fn starts_settled(&self, group: &PodGroup) -> bool {
        self.settled && group.start_at == GoDuration::ZERO
    }
}

impl PodGroup {
    /// How many pods start with the group.
    pub(crate) fn initial_pod_count(&self) -> usize {
        self.started.unwrap_or(self.count).min(self.count)
    }

    /// The preferred address of the group's first pod, which is used if it is free.
    pub(crate) fn first_ip(&self, group_index: usize) -> u32 {
        let default_ip = |_| u32::from(Ipv4Addr::new(10, 244, (group_index % 250) as u8, 10));
        self.address.parse::<Ipv4Addr>().map_or_else(default_ip, u32::from)
    }

    /// The name of the pod with this zero-based ordinal.
    pub fn pod_name(&self, ordinal: usize) -> String {
        let custom_name = self.names.get(ordinal).cloned();
        custom_name.unwrap_or_else(|| format!("{}-{}", self.name, self.first + ordinal))
    }
}

impl Default for MemberlistOptions {
    fn default() -> Self {
        Self {
            join_members: vec!["dns+gossip-ring:7946".into()],
            randomize_node_name: const { default_bool("memberlist.randomize_node_name") },
            cluster_label: String::new(),
            cluster_label_verification_disabled: const {
                default_bool("memberlist.cluster_label_verification_disabled")
            },
            abort_if_cluster_fast_join_fails: const { default_bool("memberlist.abort_if_cluster_fast_join_fails") },
            abort_if_cluster_fast_join_fails_min_nodes: const {
                default_count("memberlist.abort_if_cluster_fast_join_fails_min_nodes")
            },
            abort_if_cluster_join_fails: const { default_bool("memberlist.abort_if_cluster_join_fails") },
            min_join_backoff: const { default_go_duration("memberlist.min_join_backoff") },
            max_join_backoff: const { default_go_duration("memberlist.max_join_backoff") },
            max_join_retries: const { default_count("memberlist.max_join_retries") },
            rejoin_interval: const { default_go_duration("memberlist.rejoin_interval") },
            left_ingesters_timeout: const { default_go_duration("memberlist.left_ingesters_timeout") },
            leave_timeout: const { default_go_duration("memberlist.leave_timeout") },
            broadcast_timeout_for_local_updates_on_shutdown: const {
                default_go_duration("memberlist.broadcast_timeout_for_local_updates_on_shutdown")
            },
            gossip_interval: const { default_go_duration("memberlist.gossip_interval") },
            gossip_nodes: const { default_count("memberlist.gossip_nodes") },
            pull_push_interval: const { default_go_duration("memberlist.pull_push_interval") },
            gossip_to_dead_nodes_time: const { default_go_duration("memberlist.gossip_to_dead_nodes_time") },
            dead_node_reclaim_time: const { default_go_duration("memberlist.dead_node_reclaim_time") },
            retransmit_factor: const { default_count("memberlist.retransmit_factor") as u32 },
            stream_timeout: const { default_go_duration("memberlist.stream_timeout") },
            packet_dial_timeout: const { default_go_duration("memberlist.packet_dial_timeout") },
            max_concurrent_writes: const { default_count("memberlist.max_concurrent_writes") },
            acquire_writer_timeout: const { default_go_duration("memberlist.acquire_writer_timeout") },
            zone_aware_routing: const { default_bool("memberlist.zone_aware_routing.enabled") },
        }
    }
}

impl Default for LifecyclerOptions {
    fn default() -> Self {
        Self {
            heartbeat_period: Self::DEFAULT_HEARTBEAT_PERIOD,
            heartbeat_timeout: const { default_go_duration("ingester.lifecycler.ring.heartbeat_timeout") },
            num_tokens: const { default_count("ingester.lifecycler.num_tokens") },
            join_after: const { default_go_duration("ingester.lifecycler.join_after") },
            observe_period: const { default_go_duration("ingester.lifecycler.observe_period") },
            min_ready_duration: const { default_go_duration("ingester.lifecycler.min_ready_duration") },
            final_sleep: const { default_go_duration("ingester.lifecycler.final_sleep") },
            unregister_on_shutdown: const { default_bool("ingester.lifecycler.unregister_on_shutdown") },
            readiness_check_ring_health: const { default_bool("ingester.lifecycler.readiness_check_ring_health") },
            persist_tokens: const { default_bool("common.persist_tokens") },
            rings: ["distributor", "compactor", "scheduler", "index-gateway"].map(String::from).into(),
        }
    }
}

impl Default for IngesterOptions {
    fn default() -> Self {
        Self {
            autoforget_unhealthy: const { default_bool("ingester.autoforget_unhealthy") },
            wal: const { default_bool("ingester.wal.enabled") },
            wal_replay: GoDuration::ZERO,
            flush_on_shutdown: const { default_bool("ingester.wal.flush_on_shutdown") },
            flush_duration: GoDuration::secs(5),
            flush_after: GoDuration::secs(30 * 60),
        }
    }
}

impl Default for CentralStoreOptions {
    fn default() -> Self {
        Self {
            latency_min: GoDuration::millis(1),
            latency_max: GoDuration::millis(5),
            watch_delay: GoDuration::millis(10),
        }
    }
}

impl Default for NetworkOptions {
    fn default() -> Self {
        Self {
            latency_min: GoDuration(std::time::Duration::from_micros(250)),
            latency_max: GoDuration::millis(1),
            latency_between_zones: GoDuration::ZERO,
            loss: 0,
            duplication: 0,
        }
    }
}

impl Default for DnsOptions {
    fn default() -> Self {
        Self {
            service: "gossip-ring".into(),
            publish_not_ready_addresses: true,
            latency: GoDuration::millis(1),
            update_delay: GoDuration::millis(500),
            cache: GoDuration::ZERO,
            server: "10.96.0.10:53".into(),
        }
    }
}

impl Default for DeploymentOptions {
    fn default() -> Self {
        Self {
            pod_management: PodManagement::Parallel,
            start_spread: GoDuration::secs(3),
            readiness_initial_delay: GoDuration::secs(15),
            readiness_period: GoDuration::secs(10),
            restart_backoff: GoDuration::secs(10),
            init: GoDuration::millis(20),
            termination_grace_period: GoDuration::secs(300),
            replacement: GoDuration::ZERO,
        }
    }
}

impl Default for WorkloadOptions {
    fn default() -> Self {
        Self {
            pushes_per_second: 0,
            streams: 100,
            streams_per_push: 1,
            lines_per_stream: 1,
            skew: 0,
            shards: 1,
            queries_per_second: 0,
            push_timeout: const { default_go_duration("ingester_client.remote_timeout") },
            tenant: "fake".into(),
        }
    }
}

impl LifecyclerOptions {
    /// Loki's default heartbeat period for ingesters. While `heartbeat_period` has this value, `common.ring`
    /// counts as unset, and each ring uses its own default.
    pub const DEFAULT_HEARTBEAT_PERIOD: GoDuration =
        default_go_duration("ingester.lifecycler.heartbeat_period");
}

impl DnsOptions {
    /// Whether `host` is the service's short name or a qualified form of it.
    pub(crate) fn is_service_name(&self, host: &str) -> bool {
        host.strip_prefix(&self.service).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }
}

impl NetworkOptions {
    pub fn loss(&self) -> Ratio {
        Ratio::from_millionths(self.loss)
    }

    /// The share of packets that arrive twice.
    pub fn duplication(&self) -> Ratio {
        Ratio::from_millionths(self.duplication)
    }
}
