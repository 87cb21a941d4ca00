use std::sync::Arc;
use std::time::Duration;

use crate::dskit::lifecycle::{LifecyclerKind, RingKind, Starter};

/// The settings of a [`super::BasicLifecycler`] (`ring.BasicLifecyclerConfig`) and of the delegates that Loki adds.
/// All of them leave when stopping; the distributor's also counts healthy instances.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BasicLifecyclerConfig {
    pub kind: RingKind,
    /// How the instance becomes ACTIVE.
    pub starter: Starter,
    /// Number of tokens.
    pub num_tokens: usize,
    /// Time between heartbeats.
    pub heartbeat_period: Duration,
    /// Heartbeats older than this are too old.
    pub heartbeat_timeout: Duration,
    /// Entries are forgotten after this many heartbeat timeouts.
    pub forget_periods: u32,
    /// Whether tokens are kept in a file; only with a ring manager or compactor.
    pub tokens_file_path: Option<Arc<str>>,
}

impl BasicLifecyclerConfig {
    /// Loki's defaults. `common_ring` says whether `common.ring` is set. Rings without a basic lifecycler in Loki are
    /// treated like the distributors'.
    pub const fn new(kind: RingKind, common_ring: bool) -> Self {
        let preset = kind.preset(common_ring);
        let (starter, forget_periods) = match preset.lifecycler {
            LifecyclerKind::Basic { starter, forget_periods } => (starter, forget_periods),
            LifecyclerKind::Ingester => (Starter::Direct, 2),
        };
        Self {
            kind,
            starter,
            num_tokens: preset.num_tokens,
            heartbeat_period: preset.heartbeat_period,
            heartbeat_timeout: preset.heartbeat_timeout,
            forget_periods,
            tokens_file_path: None,
        }
    }

    /// Age at which an entry is forgotten.
    pub const fn forget_period(&self) -> Duration {
        self.heartbeat_timeout.saturating_mul(self.forget_periods)
    }
}
