//! The kinds of ring in Loki, and the default configuration of each.

use std::time::Duration;

use crate::base::logfmt::{Level, LogLine};
use crate::dskit::ring::{InstanceState, ReplicationStrategy};
use crate::dskit::settings::{default_count, default_duration};

/// All rings of Loki that instances join with a lifecycler.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RingKind {
    /// Decides which ingesters store a stream.
    Ingester,
    /// Counts the distributors, whose number divides global rate limits.
    Distributor,
    /// Elects the compactor that does the work.
    Compactor,
    /// Decides which two query schedulers are active.
    Scheduler,
    /// Index gateways, in mode `ring`.
    IndexGateway,
    /// Rulers, with sharding enabled.
    Ruler,
    /// Pattern ingesters, if enabled.
    PatternIngester,
    /// Ingest limits, if enabled.
    IngestLimits,
    /// Front ends of ingest limits, if enabled.
    IngestLimitsFrontend,
    /// Loki's web UI, if enabled.
    Ui,
    /// Builders of data objects (experimental).
    DataobjConsumer,
}

/// The kind of lifecycler that a ring uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LifecyclerKind {
    /// `ring.Lifecycler`: PENDING, then ACTIVE.
    Ingester,
    /// `ring.BasicLifecycler` with Loki's delegates.
    Basic {
        /// The start mode: how the instance becomes ACTIVE.
        starter: StartMode,
        /// Entries are forgotten after this many heartbeat timeouts.
        forget_periods: u32,
    },
}

/// How a basic lifecycler's instance becomes ACTIVE.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartMode {
    /// The instance registers as ACTIVE.
    Direct,
    /// The instance registers as JOINING and keeps its tokens in a file. It becomes ACTIVE once its own ring
    /// client sees the entry (loki pkg/util/ring/ringmanager.go:162-206).
    RingManager,
    /// Like `RingManager`, with the compactor's log messages (loki pkg/compactor/compactor.go:391-437).
    Compactor,
}

/// Loki's default configuration of a ring.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct RingPreset {
    /// The `name` label of the ring's metrics, and the `ring` field of its log lines.
    pub name: &'static str,
    /// The ring's key in the store, including the prefix.
    pub key: &'static str,
    pub lifecycler: LifecyclerKind,
    /// Number of tokens per instance.
    pub num_tokens: usize,
    pub replication_factor: usize,
    /// Decides how many of a key's replicas must be healthy.
    pub strategy: ReplicationStrategy,
    pub heartbeat_period: Duration,
    /// An instance whose last heartbeat is older than this is unhealthy.
    pub heartbeat_timeout: Duration,
    /// The path of the ring's status endpoint.
    pub page: &'static str,
}

impl RingKind {
    pub const ALL: [Self; 11] = [
        Self::Ingester,
        Self::Distributor,
        Self::Compactor,
        Self::Scheduler,
        Self::IndexGateway,
        Self::Ruler,
        Self::PatternIngester,
        Self::IngestLimits,
        Self::IngestLimitsFrontend,
        Self::Ui,
        Self::DataobjConsumer,
    ];

    /// The ring's settings. `uses_common_ring` says whether `common.ring` is set, which gives all rings the
    /// same heartbeat period and key prefix (loki pkg/util/ring/ring_config.go:61-67,
    /// pkg/loki/config_wrapper.go).
    pub const fn preset(self, uses_common_ring: bool) -> RingPreset {
        use ReplicationStrategy::{Default, IgnoreUnhealthy};

        const fn basic(start_mode: StartMode, forget_periods: u32) -> LifecyclerKind {
            LifecyclerKind::Basic { starter: start_mode, forget_periods }
        }
        const INGESTER: LifecyclerKind = LifecyclerKind::Ingester;
        const INGESTER_HEARTBEAT: Duration = default_duration("ingester.lifecycler.heartbeat_period");
        const INGESTER_TOKENS: usize = default_count("ingester.lifecycler.num_tokens");
        const INGESTER_REPLICATION_FACTOR: usize =
            default_count("ingester.lifecycler.ring.replication_factor");
        const COMMON_HEARTBEAT: Duration = default_duration("common.ring.heartbeat_period");
        const COMMON_TOKENS: usize = default_count("common.ring.num_tokens");
        const COMMON_REPLICATION_FACTOR: usize = default_count("common.ring.replication_factor");
        let (name, key, endpoint_path) = self.name_key_and_path(uses_common_ring);
        let (lifecycler, num_tokens, replication_factor, strategy, heartbeat_period) = match self {
            Self::Ingester => {
                (INGESTER, INGESTER_TOKENS, INGESTER_REPLICATION_FACTOR, Default, INGESTER_HEARTBEAT)
            }
            Self::Distributor => (basic(StartMode::Direct, 2), 1, 1, Default, INGESTER_HEARTBEAT),
            Self::Compactor => (basic(StartMode::Compactor, 10), 1, 1, IgnoreUnhealthy, COMMON_HEARTBEAT),
            Self::Scheduler => (basic(StartMode::RingManager, 10), 1, 2, IgnoreUnhealthy, COMMON_HEARTBEAT),
            Self::IndexGateway => (
                basic(StartMode::RingManager, 10),
                COMMON_TOKENS,
                COMMON_REPLICATION_FACTOR,
                IgnoreUnhealthy,
                COMMON_HEARTBEAT,
            ),
            Self::Ruler => {
                (basic(StartMode::Direct, 2), COMMON_TOKENS, 1, IgnoreUnhealthy, INGESTER_HEARTBEAT)
            }
            Self::PatternIngester => (INGESTER, INGESTER_TOKENS, 1, Default, INGESTER_HEARTBEAT),
            Self::IngestLimits | Self::IngestLimitsFrontend | Self::DataobjConsumer => {
                (INGESTER, INGESTER_TOKENS, INGESTER_REPLICATION_FACTOR, Default, INGESTER_HEARTBEAT)
            }
            Self::Ui => (basic(StartMode::RingManager, 10), 1, 1, IgnoreUnhealthy, COMMON_HEARTBEAT),
        };
        RingPreset {
            name,
            key,
            lifecycler,
            num_tokens,
            replication_factor,
            strategy,
            heartbeat_period: if uses_common_ring { COMMON_HEARTBEAT } else { heartbeat_period },
            heartbeat_timeout: const { default_duration("common.ring.heartbeat_timeout") },
            page: endpoint_path,
        }
    }

    /// The `name` label of the ring's metrics, and the `ring` field of its log lines.
    pub const fn name(self) -> &'static str {
        self.name_key_and_path(false).0
    }

    const fn name_key_and_path(self, uses_common_ring: bool) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Ingester => ("ingester", "collectors/ring", "/ring"),
            Self::Distributor => ("distributor", "collectors/distributor", "/distributor/ring"),
            Self::Compactor => ("compactor", "collectors/compactor", "/compactor/ring"),
            Self::Scheduler => ("scheduler", "collectors/scheduler", "/scheduler/ring"),
            Self::IndexGateway => ("index-gateway", "collectors/index-gateway", "/indexgateway/ring"),
            Self::Ruler if uses_common_ring => ("ruler", "collectors/rulers", "/ruler/ring"),
            Self::Ruler => ("ruler", "rulers/rulers", "/ruler/ring"),
            Self::PatternIngester => ("pattern-ingester", "collectors/pattern-ring", "/pattern/ring"),
            Self::IngestLimits => ("ingest-limits", "collectors/ingest-limits", "/ingest-limits/ring"),
            Self::IngestLimitsFrontend => (
                "ingest-limits-frontend",
                "collectors/ingest-limits-frontend",
                "/ingest-limits-frontend/ring",
            ),
            Self::Ui => ("ui", "collectors/ui", "/ui/ring"),
            Self::DataobjConsumer => {
                ("dataobj-consumer", "collectors/dataobj-consumer", "/dataobj-consumer/ring")
            }
        }
    }

    /// The `component` field of the ring's log lines, if they have one.
    pub const fn log_component(self) -> Option<&'static str> {
        match self {
            Self::Ingester
            | Self::PatternIngester
            | Self::Distributor
            | Self::IngestLimitsFrontend
            | Self::DataobjConsumer => Some(self.name()),
            Self::Compactor
            | Self::Scheduler
            | Self::IndexGateway
            | Self::Ruler
            | Self::IngestLimits
            | Self::Ui => None,
        }
    }

    /// Whether instances log "transfers are disabled" when they stop, as ingesters do. Instances of the other
    /// rings report the transfer as done, although none of them transfers data
    /// (`FlushTransferer.TransferOut`).
    pub(super) const fn disables_transfers(self) -> bool {
        matches!(self, Self::Ingester | Self::PatternIngester)
    }

    pub(super) fn log_line(
        self,
        level: Level,
        caller: &'static str,
        message: impl Into<std::borrow::Cow<'static, str>>,
    ) -> LogLine {
        let line = LogLine::new(level, caller, message);
        match self.log_component() {
            Some(component) => line.with_context("component", component),
            None => line,
        }
    }
}

impl StartMode {
    /// The state that an instance registers with.
    pub const fn register_state(self) -> InstanceState {
        match self {
            Self::Direct => InstanceState::Active,
            Self::RingManager | Self::Compactor => InstanceState::Joining,
        }
    }
}
