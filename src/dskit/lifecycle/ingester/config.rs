use std::sync::Arc;
use std::time::Duration;

use crate::dskit::lifecycle::RingKind;
use crate::dskit::settings::{is_on, span};

/// The settings of an [`super::IngesterLifecycler`] (`ring.LifecyclerConfig`, and what Loki's ingester adds).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IngesterLifecyclerConfig {
    pub kind: RingKind,
    /// Number of tokens.
    pub num_tokens: usize,
    /// Time between heartbeats.
    pub heartbeat_period: Duration,
    /// Heartbeats older than this are too old: `ring.heartbeat_timeout`.
    pub heartbeat_timeout: Duration,
    /// How long to check for token conflicts before becoming ACTIVE; zero skips it.
    pub observe_period: Duration,
    /// How long to stay PENDING.
    pub join_after: Duration,
    /// How long `/ready` waits after all other checks have passed.
    pub min_ready_duration: Duration,
    /// How long a stopping instance sleeps before it leaves the ring.
    pub final_sleep: Duration,
    /// Whether tokens are kept in a file.
    pub tokens_file_path: Option<Arc<str>>,
    /// Whether a stopping instance removes its entry.
    pub unregister_on_shutdown: bool,
    /// Whether `/ready` checks all instances in the ring or only its own.
    pub readiness_check_ring_health: bool,
    /// Whether a stopping instance flushes all chunks. Needs transfers to be disabled, as they are in ingesters.
    pub flush_on_shutdown: bool,
    /// Whether it forgets unhealthy instances (only Loki's ingesters).
    pub autoforget_unhealthy: bool,
}

impl IngesterLifecyclerConfig {
    /// Loki's defaults. `common_ring` says whether `common.ring` is set.
    ///
    /// Differs: pattern ingesters are set to flush when they stop, but that takes no time here.
    pub const fn new(kind: RingKind, common_ring: bool) -> Self {
        let preset = kind.preset(common_ring);
        Self {
            kind,
            num_tokens: preset.num_tokens,
            heartbeat_period: preset.heartbeat_period,
            heartbeat_timeout: preset.heartbeat_timeout,
            observe_period: const { span("ingester.lifecycler.observe_period") },
            join_after: const { span("ingester.lifecycler.join_after") },
            min_ready_duration: const { span("ingester.lifecycler.min_ready_duration") },
            final_sleep: const { span("ingester.lifecycler.final_sleep") },
            tokens_file_path: None,
            unregister_on_shutdown: const { is_on("ingester.lifecycler.unregister_on_shutdown") },
            readiness_check_ring_health: const { is_on("ingester.lifecycler.readiness_check_ring_health") },
            flush_on_shutdown: const { is_on("ingester.wal.flush_on_shutdown") },
            autoforget_unhealthy: const { is_on("ingester.autoforget_unhealthy") },
        }
    }
}
