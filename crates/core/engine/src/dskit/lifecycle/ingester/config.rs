//! The configuration of an ingester's lifecycler, with Loki's defaults.

use std::sync::Arc;
use std::time::Duration;

use crate::dskit::lifecycle::RingKind;
use crate::dskit::settings::{default_bool, default_duration};

/// The settings of an [`super::IngesterLifecycler`] (`ring.LifecyclerConfig`, and what Loki's ingester adds).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IngesterLifecyclerConfig {
    pub kind: RingKind,
    pub num_tokens: usize,
    pub heartbeat_period: Duration,
    /// An instance whose last heartbeat is older than this is unhealthy (`ring.heartbeat_timeout`).
    pub heartbeat_timeout: Duration,
    /// How long to check for token conflicts before becoming ACTIVE; zero skips it.
    pub observe_period: Duration,
    /// How long to stay PENDING.
    pub join_after: Duration,
    /// How long `/ready` waits after all other checks have passed.
    pub min_ready_duration: Duration,
    /// How long a stopping instance sleeps before it leaves the ring.
    pub final_sleep: Duration,
    /// The file that tokens are saved in, if any.
    pub tokens_file_path: Option<Arc<str>>,
    /// Whether a stopping instance removes its entry.
    pub unregister_on_shutdown: bool,
    /// Whether `/ready` checks all instances in the ring or only its own.
    pub readiness_check_ring_health: bool,
    /// Whether a stopping instance flushes all chunks. In dskit, this also requires transfers to be disabled,
    /// which they are in Loki's ingesters.
    pub flush_on_shutdown: bool,
    /// Whether unhealthy instances are removed from the ring (only for Loki's ingesters).
    pub autoforget_unhealthy: bool,
}

impl IngesterLifecyclerConfig {
    /// Loki's defaults. `uses_common_ring` says whether `common.ring` is set.
    ///
    /// Difference from Loki: pattern ingesters flush when they stop, and that takes no time here.
    pub const fn new(kind: RingKind, uses_common_ring: bool) -> Self {
        let preset = kind.preset(uses_common_ring);
        Self {
            kind,
            num_tokens: preset.num_tokens,
            heartbeat_period: preset.heartbeat_period,
            heartbeat_timeout: preset.heartbeat_timeout,
            observe_period: const { default_duration("ingester.lifecycler.observe_period") },
            join_after: const { default_duration("ingester.lifecycler.join_after") },
            min_ready_duration: const { default_duration("ingester.lifecycler.min_ready_duration") },
            final_sleep: const { default_duration("ingester.lifecycler.final_sleep") },
            tokens_file_path: None,
            unregister_on_shutdown: const { default_bool("ingester.lifecycler.unregister_on_shutdown") },
            readiness_check_ring_health: const { default_bool("ingester.lifecycler.readiness_check_ring_health") },
            flush_on_shutdown: const { default_bool("ingester.wal.flush_on_shutdown") },
            autoforget_unhealthy: const { default_bool("ingester.autoforget_unhealthy") },
        }
    }
}
