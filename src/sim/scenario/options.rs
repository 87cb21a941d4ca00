//! The cluster, its configuration and its environment. Together with the seed and the commands they define a run.
//!
//! Names and defaults are Loki's where it has them, and come from [`crate::dskit::settings`].

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::base::prng::Ratio;
use crate::dskit::settings::{self, count, is_on};
use crate::sim::Span;

/// The cluster and the world it lives in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Options {
    /// What runs: one StatefulSet or Deployment after the other.
    pub groups: Vec<Group>,
    /// `common.replication_factor`.
    pub replication_factor: usize,
    /// `distributor.zone_awareness_enabled`.
    pub zone_awareness_enabled: bool,
    /// Where the rings are kept.
    pub store: StoreKind,
    /// `memberlist:`.
    pub memberlist: MemberlistOptions,
    /// `ingester.lifecycler:` and the rings' common settings.
    pub lifecycler: LifecyclerOptions,
    /// `ingester:`.
    pub ingester: IngesterOptions,
    /// Consul or etcd, if they keep the rings instead of memberlist.
    pub central: CentralOptions,
    pub network: NetworkOptions,
    /// DNS.
    pub dns: DnsOptions,
    /// How pods are started and restarted.
    pub deployment: DeploymentOptions,
    /// Whether the pods that start with the run have been running for a while by then: they know each other, are ACTIVE
    /// and ready.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub settled: bool,
    /// The clients that push and query.
    pub workload: WorkloadOptions,
    /// The ingesters' tokens files at the start, by pod. They are read if `persist_tokens` is on.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tokens_files: BTreeMap<String, Vec<u32>>,
    /// The wall clock at the start, in Unix seconds.
    pub epoch: i64,
    /// How many entries of the journal are kept.
    pub journal: usize,
    /// Whether the journal also has every packet.
    pub journal_packets: bool,
}

/// Pods of one kind.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Group {
    /// The pods are called `name-0`, `name-1` and so on.
    pub name: String,
    /// Names of the first pods, if they differ.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<String>,
    pub count: usize,
    /// The first pod's number.
    pub first: usize,
    /// `-target`.
    pub target: Target,
    /// Zones, assigned in turn. Without any, all pods are in the empty zone.
    pub zones: Vec<String>,
    /// The first pod's address; the others follow it. Empty for one that is free.
    pub address: String,
    /// Whether its pods belong to another Loki cluster on the same network. This cluster's DNS names and clients do
    /// not reach them.
    pub foreign: bool,
    /// `memberlist.cluster_label`, if it differs from the cluster's.
    pub cluster_label: Option<String>,
    /// `memberlist.join_members`, if it differs from the cluster's.
    pub join_members: Option<Vec<String>>,
    /// `heartbeat_timeout`, if it differs from the cluster's.
    pub heartbeat_timeout: Option<Span>,
    /// `distributor.zone_awareness_enabled`, if it differs from the cluster's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone_awareness_enabled: Option<bool>,
    /// When its pods start, counted from the start of the run.
    pub start_at: Span,
    /// The pods that start with the group; the rest wait for a command. All by default.
    pub started: Option<usize>,
}

/// What a process runs (loki pkg/loki/loki.go:826-874; read, write and backend up to Loki 3.7).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default)]
#[serde(rename_all = "kebab-case")]
pub enum Target {
    /// Everything in one process.
    #[default]
    All,
    /// Takes pushes.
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
    /// All of them, in the order of their names.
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
    /// As `-target` has them.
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

    /// Whether its processes include an ingester.
    pub const fn has_ingester(self) -> bool {
        matches!(self, Self::All | Self::Ingester | Self::Write)
    }

    /// Whether they take pushes of clients.
    pub const fn has_distributor(self) -> bool {
        matches!(self, Self::All | Self::Distributor | Self::Write)
    }

    /// Whether they answer queries of clients.
    pub const fn has_querier(self) -> bool {
        matches!(self, Self::All | Self::Querier | Self::Read)
    }
}

/// Where rings are kept (`kvstore.store`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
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

/// `memberlist:` (protocol names; defaults as Loki's).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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
    pub min_join_backoff: Span,
    pub max_join_backoff: Span,
    pub max_join_retries: usize,
    /// `rejoin_interval`; zero is off.
    pub rejoin_interval: Span,
    pub left_ingesters_timeout: Span,
    pub leave_timeout: Span,
    /// `broadcast_timeout_for_local_updates_on_shutdown`; zero waits forever.
    pub broadcast_timeout_for_local_updates_on_shutdown: Span,
    pub gossip_interval: Span,
    pub gossip_nodes: usize,
    pub pull_push_interval: Span,
    pub gossip_to_dead_nodes_time: Span,
    /// `dead_node_reclaim_time`; zero is never.
    pub dead_node_reclaim_time: Span,
    pub retransmit_factor: u32,
    pub stream_timeout: Span,
    pub packet_dial_timeout: Span,
    pub max_concurrent_writes: usize,
    pub acquire_writer_timeout: Span,
    /// `zone_aware_routing.enabled`; the first pod of each zone is its bridge.
    pub zone_aware_routing: bool,
}

/// The lifecyclers' and rings' settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LifecyclerOptions {
    /// `heartbeat_period` of all rings that have 5 s by default.
    pub heartbeat_period: Span,
    /// `heartbeat_timeout` of all rings.
    pub heartbeat_timeout: Span,
    /// `num_tokens` of the ingester ring.
    pub num_tokens: usize,
    pub join_after: Span,
    pub observe_period: Span,
    pub min_ready_duration: Span,
    pub final_sleep: Span,
    pub unregister_on_shutdown: bool,
    pub readiness_check_ring_health: bool,
    /// Whether `tokens_file_path` is set (`common.persist_tokens`).
    pub persist_tokens: bool,
    /// Rings that are switched on besides the ingesters': distributor, compactor, scheduler,
    /// index-gateway, ruler, pattern-ingester.
    pub rings: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct IngesterOptions {
    pub autoforget_unhealthy: bool,
    /// `wal.enabled`.
    pub wal: bool,
    /// How long the replay of the write-ahead log takes before the ingester joins.
    pub wal_replay: Span,
    /// `wal.flush_on_shutdown`.
    pub flush_on_shutdown: bool,
    /// How long a flush takes.
    pub flush_duration: Span,
    /// After how long an accepted line is in the object store.
    pub flush_after: Span,
}

/// A central store's behaviour.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CentralOptions {
    /// One way, the fastest.
    pub latency_min: Span,
    /// One way, the slowest.
    pub latency_max: Span,
    /// From a write to a watcher's notice.
    pub watch_delay: Span,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NetworkOptions {
    /// One way, the fastest.
    pub latency_min: Span,
    /// One way, the slowest.
    pub latency_max: Span,
    /// Added between zones, one way.
    pub latency_between_zones: Span,
    /// Segments lost, in millionths. TCP sends them again, so loss means delay, and timeouts when it is high.
    pub loss: u32,
    /// Packets that arrive twice, in millionths. TCP never does this, but the protocol must tolerate it.
    pub duplication: u32,
}

/// DNS.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct DnsOptions {
    /// The headless service in front of all pods.
    pub service: String,
    /// `publishNotReadyAddresses`.
    pub publish_not_ready_addresses: bool,
    /// How long a lookup takes.
    pub latency: Span,
    /// How long until answers include a pod that became ready, or no longer include one that died.
    pub update_delay: Span,
    /// How long a resolver keeps an answer.
    pub cache: Span,
    /// The server that errors name.
    pub server: String,
}

/// How pods are started and restarted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct DeploymentOptions {
    /// `podManagementPolicy`.
    pub pod_management: PodManagement,
    /// Pods of a parallel group start within this time.
    pub start_spread: Span,
    /// `readinessProbe.initialDelaySeconds`.
    pub readiness_initial_delay: Span,
    /// `readinessProbe.periodSeconds`; zero means no probes.
    pub readiness_period: Span,
    /// The first pause of a container that crashes; doubles up to five minutes. Zero: it stays down.
    pub restart_backoff: Span,
    /// How long a process takes from its start to its first module.
    pub init: Span,
    /// `terminationGracePeriodSeconds`.
    pub termination_grace_period: Span,
    /// In a rollout, from the end of a pod's process to the start of the next: the pod is deleted, made again,
    /// scheduled, and may pull an image.
    #[serde(skip_serializing_if = "is_nothing")]
    pub replacement: Span,
}

/// In which order a StatefulSet's pods start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
#[serde(rename_all = "PascalCase")]
pub enum PodManagement {
    #[default]
    Parallel,
    /// Each pod when the previous one is ready.
    OrderedReady,
}

/// The clients that push and query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadOptions {
    /// Pushes a second, over all distributors; 0 is none.
    pub pushes_per_second: u32,
    /// How many streams there are.
    pub streams: u32,
    /// Streams in one push.
    pub streams_per_push: u32,
    /// Lines in each stream of a push.
    pub lines_per_stream: u32,
    /// How unequal streams are: 0 is alike; with s, stream k has a share like 1/(k+1)^s, for s up to 3.
    pub skew: u32,
    /// Into how many shards a pushed stream is split (`shard_streams`); 1 is none.
    pub shards: u32,
    /// Queries a second, over all queriers; 0 is none.
    pub queries_per_second: u32,
    /// `ingester.client.timeout`.
    pub push_timeout: Span,
    pub tenant: String,
}

fn is_nothing(span: &Span) -> bool {
    *span == Span::ZERO
}

/// Loki's default of a length of time.
const fn span(key: &str) -> Span {
    Span(settings::span(key))
}

impl Default for Options {
    fn default() -> Self {
        Self {
            groups: vec![Group::default()],
            replication_factor: const { count("common.replication_factor") },
            zone_awareness_enabled: const { is_on("ingester.lifecycler.ring.zone_awareness_enabled") },
            store: StoreKind::default(),
            memberlist: MemberlistOptions::default(),
            lifecycler: LifecyclerOptions::default(),
            ingester: IngesterOptions::default(),
            central: CentralOptions::default(),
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

impl Default for Group {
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
            start_at: Span::ZERO,
            started: None,
        }
    }
}

impl Options {
    /// Whether the pods of a group have been running for a while when the run begins.
    pub(crate) fn begins_settled(&self, group: &Group) -> bool {
        self.settled && group.start_at == Span::ZERO
    }
}

impl Group {
    /// How many of its pods start with it.
    pub(crate) fn starting(&self) -> usize {
        self.started.unwrap_or(self.count).min(self.count)
    }

    /// Its first pod's address, if that is free; `number` is the group's.
    pub(crate) fn first_ip(&self, number: usize) -> u32 {
        let usual = |_| u32::from(Ipv4Addr::new(10, 244, (number % 250) as u8, 10));
        self.address.parse::<Ipv4Addr>().map_or_else(usual, u32::from)
    }

    /// What it calls the pod of this ordinal, counted from 0.
    pub(crate) fn pod_name(&self, ordinal: usize) -> String {
        let own = self.names.get(ordinal).cloned();
        own.unwrap_or_else(|| format!("{}-{}", self.name, self.first + ordinal))
    }
}

impl Default for MemberlistOptions {
    fn default() -> Self {
        Self {
            join_members: vec!["dns+gossip-ring:7946".into()],
            randomize_node_name: const { is_on("memberlist.randomize_node_name") },
            cluster_label: String::new(),
            cluster_label_verification_disabled: const { is_on("memberlist.cluster_label_verification_disabled") },
            abort_if_cluster_fast_join_fails: const { is_on("memberlist.abort_if_cluster_fast_join_fails") },
            abort_if_cluster_fast_join_fails_min_nodes: const {
                count("memberlist.abort_if_cluster_fast_join_fails_min_nodes")
            },
            abort_if_cluster_join_fails: const { is_on("memberlist.abort_if_cluster_join_fails") },
            min_join_backoff: const { span("memberlist.min_join_backoff") },
            max_join_backoff: const { span("memberlist.max_join_backoff") },
            max_join_retries: const { count("memberlist.max_join_retries") },
            rejoin_interval: const { span("memberlist.rejoin_interval") },
            left_ingesters_timeout: const { span("memberlist.left_ingesters_timeout") },
            leave_timeout: const { span("memberlist.leave_timeout") },
            broadcast_timeout_for_local_updates_on_shutdown: const {
                span("memberlist.broadcast_timeout_for_local_updates_on_shutdown")
            },
            gossip_interval: const { span("memberlist.gossip_interval") },
            gossip_nodes: const { count("memberlist.gossip_nodes") },
            pull_push_interval: const { span("memberlist.pull_push_interval") },
            gossip_to_dead_nodes_time: const { span("memberlist.gossip_to_dead_nodes_time") },
            dead_node_reclaim_time: const { span("memberlist.dead_node_reclaim_time") },
            retransmit_factor: const { count("memberlist.retransmit_factor") as u32 },
            stream_timeout: const { span("memberlist.stream_timeout") },
            packet_dial_timeout: const { span("memberlist.packet_dial_timeout") },
            max_concurrent_writes: const { count("memberlist.max_concurrent_writes") },
            acquire_writer_timeout: const { span("memberlist.acquire_writer_timeout") },
            zone_aware_routing: const { is_on("memberlist.zone_aware_routing.enabled") },
        }
    }
}

impl Default for LifecyclerOptions {
    fn default() -> Self {
        Self {
            heartbeat_period: Self::HEARTBEAT_PERIOD,
            heartbeat_timeout: const { span("ingester.lifecycler.ring.heartbeat_timeout") },
            num_tokens: const { count("ingester.lifecycler.num_tokens") },
            join_after: const { span("ingester.lifecycler.join_after") },
            observe_period: const { span("ingester.lifecycler.observe_period") },
            min_ready_duration: const { span("ingester.lifecycler.min_ready_duration") },
            final_sleep: const { span("ingester.lifecycler.final_sleep") },
            unregister_on_shutdown: const { is_on("ingester.lifecycler.unregister_on_shutdown") },
            readiness_check_ring_health: const { is_on("ingester.lifecycler.readiness_check_ring_health") },
            persist_tokens: const { is_on("common.persist_tokens") },
            rings: ["distributor", "compactor", "scheduler", "index-gateway"].map(String::from).into(),
        }
    }
}

impl Default for IngesterOptions {
    fn default() -> Self {
        Self {
            autoforget_unhealthy: const { is_on("ingester.autoforget_unhealthy") },
            wal: const { is_on("ingester.wal.enabled") },
            wal_replay: Span::ZERO,
            flush_on_shutdown: const { is_on("ingester.wal.flush_on_shutdown") },
            flush_duration: Span::secs(5),
            flush_after: Span::secs(30 * 60),
        }
    }
}

impl Default for CentralOptions {
    fn default() -> Self {
        Self { latency_min: Span::millis(1), latency_max: Span::millis(5), watch_delay: Span::millis(10) }
    }
}

impl Default for NetworkOptions {
    fn default() -> Self {
        Self {
            latency_min: Span(std::time::Duration::from_micros(250)),
            latency_max: Span::millis(1),
            latency_between_zones: Span::ZERO,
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
            latency: Span::millis(1),
            update_delay: Span::millis(500),
            cache: Span::ZERO,
            server: "10.96.0.10:53".into(),
        }
    }
}

impl Default for DeploymentOptions {
    fn default() -> Self {
        Self {
            pod_management: PodManagement::Parallel,
            start_spread: Span::secs(3),
            readiness_initial_delay: Span::secs(15),
            readiness_period: Span::secs(10),
            restart_backoff: Span::secs(10),
            init: Span::millis(20),
            termination_grace_period: Span::secs(300),
            replacement: Span::ZERO,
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
            push_timeout: const { span("ingester_client.remote_timeout") },
            tenant: "fake".into(),
        }
    }
}

impl LifecyclerOptions {
    /// The period with which `common.ring` is left alone, and each ring has its own.
    pub const HEARTBEAT_PERIOD: Span = span("ingester.lifecycler.heartbeat_period");
}

impl DnsOptions {
    /// Whether a host is the service, by its short name or a longer one.
    pub(crate) fn names_service(&self, host: &str) -> bool {
        host.strip_prefix(&self.service).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }
}

impl NetworkOptions {
    pub fn loss(&self) -> Ratio {
        Ratio::from_millionths(self.loss)
    }

    /// Packets that arrive twice.
    pub fn duplication(&self) -> Ratio {
        Ratio::from_millionths(self.duplication)
    }
}
