//! The configuration of a basic lifecycler, with Loki's defaults for each ring.

use std::sync::Arc;
use std::time::Duration;

use crate::dskit::lifecycle::{LifecyclerKind, RingKind, StartMode};

/// The settings of a [`super::BasicLifecycler`] (`ring.BasicLifecyclerConfig`) and of the delegates that Loki
/// adds. In every ring, a delegate sets LEAVING on shutdown; in the distributor ring, another counts healthy
/// instances.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BasicLifecyclerConfig {
    pub kind: RingKind,
    /// How the instance becomes ACTIVE.
    pub starter: StartMode,
    pub num_tokens: usize,
    pub heartbeat_period: Duration,
    /// An instance whose last heartbeat is older than this is unhealthy.
    pub heartbeat_timeout: Duration,
    /// Entries are forgotten after this many heartbeat timeouts.
    pub forget_periods: u32,
    /// The file that tokens are saved in. Only used with a ring manager or compactor.
    pub tokens_file_path: Option<Arc<str>>,
}

impl BasicLifecyclerConfig {
    /// Loki's defaults. `uses_common_ring` says whether `common.ring` is set. Rings that have no basic
    /// lifecycler in Loki are treated like the distributor ring.
    pub const fn new(kind: RingKind, uses_common_ring: bool) -> Self {
        let preset = kind.preset(uses_common_ring);
        let (start_mode, forget_periods) = match preset.lifecycler {
            LifecyclerKind::Basic { starter: start_mode, forget_periods } => (start_mode, forget_periods),
            LifecyclerKind::Ingester => (StartMode::Direct, 2),
        };
        Self {
            kind,
            starter: start_mode,
            num_tokens: preset.num_tokens,
            heartbeat_period: preset.heartbeat_period,
            heartbeat_timeout: preset.heartbeat_timeout,
            forget_periods,
            tokens_file_path: None,
        }
    }

    /// The heartbeat age at which an entry is forgotten.
    pub const fn forget_period(&self) -> Duration {
        self.heartbeat_timeout.saturating_mul(self.forget_periods)
    }
}
