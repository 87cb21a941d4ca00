//! The settings that only a run needs. A row here takes one from the reader's files to every page.

use std::ops::RangeInclusive;

use ringside_engine::loki::query_retry::DEFAULT_TRIES;
use ringside_engine::sim::{GoDuration, IndexIntervals, Options, Surges};

const SECOND: u32 = 1_000;
const MINUTE: u32 = 60 * SECOND;
const DAY: u32 = 24 * 60 * MINUTE;

const SWITCH: RangeInclusive<u32> = 0..=1;
/// Every restart takes this much longer, and all of it is simulated.
const WAIT: RangeInclusive<u32> = 0..=10 * MINUTE;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    /// 1 is on.
    Switch,
    Count,
    Milliseconds,
}

pub struct Row {
    /// In Loki's configuration, or for a Kubernetes object in the chart's values.
    pub key: &'static str,
    pub unit: Unit,
    /// What the engine takes, and runs in a bearable time.
    pub range: RangeInclusive<u32>,
    pub(super) field: fn(&mut Fields) -> &mut dyn Number,
}

/// The parts of a run that rows lead to.
pub(super) struct Fields {
    pub(super) options: Options,
    pub(super) query_tries: u8,
    pub(super) index: IndexIntervals,
    pub(super) surges: Surges,
    has_gateway_budget: bool,
    are_gateways_pinned: bool,
    pub(super) recreates_gateways: bool,
}

impl Fields {
    pub(super) fn new(options: Options) -> Self {
        Self {
            options,
            query_tries: DEFAULT_TRIES,
            index: IndexIntervals::default(),
            surges: Surges::default(),
            has_gateway_budget: true,
            are_gateways_pinned: false,
            recreates_gateways: false,
        }
    }
}

macro_rules! tunables {
    ($($variant:ident $name:literal, $key:literal, $unit:ident, $range:expr => $($field:ident).+;)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Tunable {
            $($variant),*
        }

        impl Tunable {
            pub const ALL: &[Self] = &[$(Self::$variant),*];
            /// As in links and `--set`.
            pub const NAMES: &[&str] = &[$($name),*];
            const ROWS: &[Row] = &[
                $(Row { key: $key, unit: Unit::$unit, range: $range, field: |run| &mut run.$($field).+ }),*
            ];
        }
    };
}

tunables! {
    RejoinInterval "rejoin_interval", "memberlist.rejoin_interval",
        Milliseconds, SECOND..=DAY => options.memberlist.rejoin_interval;
    AbortIfClusterJoinFails "abort_if_cluster_join_fails", "memberlist.abort_if_cluster_join_fails",
        Switch, SWITCH => options.memberlist.abort_if_cluster_join_fails;
    AbortIfClusterFastJoinFails "abort_if_cluster_fast_join_fails", "memberlist.abort_if_cluster_fast_join_fails",
        Switch, SWITCH => options.memberlist.abort_if_cluster_fast_join_fails;
    AbortIfClusterFastJoinFailsMinNodes "abort_if_cluster_fast_join_fails_min_nodes",
        "memberlist.abort_if_cluster_fast_join_fails_min_nodes",
        Count, 0..=1_000 => options.memberlist.abort_if_cluster_fast_join_fails_min_nodes;
    MinJoinBackoff "min_join_backoff", "memberlist.min_join_backoff",
        Milliseconds, 100..=DAY => options.memberlist.min_join_backoff;
    MaxJoinBackoff "max_join_backoff", "memberlist.max_join_backoff",
        Milliseconds, 0..=DAY => options.memberlist.max_join_backoff;
    MaxJoinRetries "max_join_retries", "memberlist.max_join_retries",
        Count, 1..=1_000 => options.memberlist.max_join_retries;
    RandomizeNodeName "randomize_node_name", "memberlist.randomize_node_name",
        Switch, SWITCH => options.memberlist.randomize_node_name;
    ClusterLabelVerificationDisabled "cluster_label_verification_disabled",
        "memberlist.cluster_label_verification_disabled",
        Switch, SWITCH => options.memberlist.cluster_label_verification_disabled;
    LeftIngestersTimeout "left_ingesters_timeout", "memberlist.left_ingesters_timeout",
        Milliseconds, 0..=DAY => options.memberlist.left_ingesters_timeout;
    LeaveTimeout "leave_timeout", "memberlist.leave_timeout",
        Milliseconds, WAIT => options.memberlist.leave_timeout;
    BroadcastTimeoutForLocalUpdatesOnShutdown "broadcast_timeout_for_local_updates_on_shutdown",
        "memberlist.broadcast_timeout_for_local_updates_on_shutdown",
        Milliseconds, WAIT => options.memberlist.broadcast_timeout_for_local_updates_on_shutdown;
    GossipInterval "gossip_interval", "memberlist.gossip_interval",
        Milliseconds, 50..=DAY => options.memberlist.gossip_interval;
    GossipNodes "gossip_nodes", "memberlist.gossip_nodes",
        Count, 1..=20 => options.memberlist.gossip_nodes;
    PullPushInterval "pull_push_interval", "memberlist.pull_push_interval",
        Milliseconds, SECOND..=DAY => options.memberlist.pull_push_interval;
    GossipToDeadNodesTime "gossip_to_dead_nodes_time", "memberlist.gossip_to_dead_nodes_time",
        Milliseconds, 0..=DAY => options.memberlist.gossip_to_dead_nodes_time;
    DeadNodeReclaimTime "dead_node_reclaim_time", "memberlist.dead_node_reclaim_time",
        Milliseconds, 0..=DAY => options.memberlist.dead_node_reclaim_time;
    RetransmitFactor "retransmit_factor", "memberlist.retransmit_factor",
        Count, 1..=20 => options.memberlist.retransmit_factor;
    StreamTimeout "stream_timeout", "memberlist.stream_timeout",
        Milliseconds, 10..=10 * MINUTE => options.memberlist.stream_timeout;
    PacketDialTimeout "packet_dial_timeout", "memberlist.packet_dial_timeout",
        Milliseconds, 10..=10 * MINUTE => options.memberlist.packet_dial_timeout;
    MaxConcurrentWrites "max_concurrent_writes", "memberlist.max_concurrent_writes",
        Count, 1..=1_000 => options.memberlist.max_concurrent_writes;
    AcquireWriterTimeout "acquire_writer_timeout", "memberlist.acquire_writer_timeout",
        Milliseconds, WAIT => options.memberlist.acquire_writer_timeout;
    // It needs the zone and the role of every pod, which no description has.
    ZoneAwareRouting "zone_aware_routing", "memberlist.zone_aware_routing.enabled",
        Switch, 0..=0 => options.memberlist.zone_aware_routing;
    PublishNotReadyAddresses "publish_not_ready_addresses", "memberlist.service.publishNotReadyAddresses",
        Switch, SWITCH => options.dns.publish_not_ready_addresses;

    NumTokens "num_tokens", "ingester.lifecycler.num_tokens",
        Count, 1..=1_024 => options.lifecycler.num_tokens;
    JoinAfter "join_after", "ingester.lifecycler.join_after",
        Milliseconds, WAIT => options.lifecycler.join_after;
    ObservePeriod "observe_period", "ingester.lifecycler.observe_period",
        Milliseconds, WAIT => options.lifecycler.observe_period;
    MinReadyDuration "min_ready_duration", "ingester.lifecycler.min_ready_duration",
        Milliseconds, WAIT => options.lifecycler.min_ready_duration;
    FinalSleep "final_sleep", "ingester.lifecycler.final_sleep",
        Milliseconds, WAIT => options.lifecycler.final_sleep;
    ReadinessCheckRingHealth "readiness_check_ring_health", "ingester.lifecycler.readiness_check_ring_health",
        Switch, SWITCH => options.lifecycler.readiness_check_ring_health;
    PersistTokens "persist_tokens", "common.persist_tokens",
        Switch, SWITCH => options.lifecycler.persist_tokens;
    ExactHeartbeatPeriod "exact_heartbeat_period", "ingester.lifecycler.heartbeat_period",
        Milliseconds, 250..=DAY => options.lifecycler.heartbeat_period;
    ExactHeartbeatTimeout "exact_heartbeat_timeout", "ingester.lifecycler.ring.heartbeat_timeout",
        Milliseconds, 1..=DAY => options.lifecycler.heartbeat_timeout;

    AutoforgetUnhealthy "autoforget_unhealthy", "ingester.autoforget_unhealthy",
        Switch, SWITCH => options.ingester.autoforget_unhealthy;
    RemoteTimeout "remote_timeout", "ingester_client.remote_timeout",
        Milliseconds, 10..=10 * MINUTE => options.workload.push_timeout;
    QueryTries "query_tries", "query_range.max_retries",
        Count, 1..=20 => query_tries;
    ResyncInterval "resync_interval", "storage_config.tsdb_shipper.resync_interval",
        Milliseconds, SECOND..=DAY => index.resync_interval;

    DistributorSurge "distributor_surge", "distributor.strategy", Switch, SWITCH => surges.distributor;
    QuerierSurge "querier_surge", "querier.strategy", Switch, SWITCH => surges.querier;
    FrontendSurge "query_frontend_surge", "queryFrontend.strategy", Switch, SWITCH => surges.frontend;
    GatewayBudget "gateway_budget", "gateway.podDisruptionBudget", Switch, SWITCH => has_gateway_budget;
    GatewayPinned "gateway_pinned", "gateway.nodeSelector", Switch, SWITCH => are_gateways_pinned;
    GatewayRecreate "gateway_recreate", "gateway.deploymentStrategy", Switch, SWITCH => recreates_gateways;
}

impl Tunable {
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    pub const fn row(self) -> &'static Row {
        &Self::ROWS[self as usize]
    }
}

/// A field of any type, in its row's unit.
pub(super) trait Number {
    fn get(&self) -> u32;
    fn set(&mut self, number: u32);
}

impl Number for bool {
    fn get(&self) -> u32 {
        (*self).into()
    }

    fn set(&mut self, number: u32) {
        *self = number > 0;
    }
}

impl Number for GoDuration {
    fn get(&self) -> u32 {
        self.0.as_nanos().div_ceil(1_000_000).try_into().unwrap_or(u32::MAX)
    }

    fn set(&mut self, number: u32) {
        *self = Self::millis(number.into());
    }
}

macro_rules! counts {
    ($($type:ty),*) => {
        $(impl Number for $type {
            fn get(&self) -> u32 {
                (*self).try_into().unwrap_or(u32::MAX)
            }

            fn set(&mut self, number: u32) {
                *self = number.try_into().unwrap_or(Self::MAX);
            }
        })*
    };
}

counts!(u8, u32, usize);
