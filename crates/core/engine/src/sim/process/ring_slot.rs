//! A process's state for each of its rings, and its pending compare-and-swap operations.

use std::sync::Arc;

use crate::base::time::Instant;
use crate::dskit::kv::{Key, RingEdit};
use crate::dskit::lifecycle::{CasKind, Lifecycler, RingKind};
use crate::dskit::ring::{Desc, Ring};

/// A process's state for one ring.
#[derive(Debug, Clone)]
pub struct RingSlot {
    pub kind: RingKind,
    pub key: Key,
    /// Present if this process is a member of the ring.
    pub lifecycler: Option<Lifecycler>,
    /// The last value received from a central store (Consul, etcd). Unused with memberlist, whose store is
    /// read directly.
    pub watched: Option<Arc<Desc>>,
    /// When the central store last sent a value.
    pub(crate) watched_at: Instant,
    /// The `Ring` that the ring client uses for lookups, with the store version that it was built from.
    pub(crate) cached_ring: Option<(u64, Ring)>,
}

/// A compare-and-swap in progress.
#[derive(Debug, Clone)]
pub(crate) struct PendingCas {
    pub(crate) id: u32,
    pub(crate) ring_index: usize,
    pub(crate) purpose: CasPurpose,
    pub(crate) attempt: u32,
    /// The change to write to a central store.
    pub(crate) edit: RingEdit,
    /// The version of the stored value that `edit` is based on.
    pub(crate) read_version: u64,
    pub(crate) last_error: Option<String>,
}

/// The reason for a compare-and-swap.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CasPurpose {
    Lifecycler(CasKind),
    Forget(Arc<str>),
}

impl RingSlot {
    /// A ring that has not been read yet.
    pub fn new(kind: RingKind, key: Key, lifecycler: Option<Lifecycler>) -> Self {
        Self { kind, key, lifecycler, watched: None, watched_at: Instant::START, cached_ring: None }
    }
}
