//! The state that a process has for each of its rings, and its pending writes.

use std::sync::Arc;

use crate::base::time::Instant;
use crate::dskit::kv::{Edit, Key};
use crate::dskit::lifecycle::{Cas, Lifecycler, RingKind};
use crate::dskit::ring::{Desc, Ring};

/// One ring in one process.
#[derive(Debug, Clone)]
pub struct RingSlot {
    pub kind: RingKind,
    pub key: Key,
    /// The instance that this process is in the ring.
    pub lifecycler: Option<Lifecycler>,
    /// The last value from a central store. Memberlist's store is read directly.
    pub watched: Option<Arc<Desc>>,
    /// When a central store told it last.
    pub(crate) watched_at: Instant,
    /// The client's prepared copy, and the version that it was made of.
    pub(crate) copy: Option<(u64, Ring)>,
}

/// A compare-and-swap under way.
#[derive(Debug, Clone)]
pub(crate) struct CasRun {
    pub(crate) id: u32,
    pub(crate) ring: usize,
    pub(crate) purpose: Purpose,
    pub(crate) attempt: u32,
    /// The value to write to a central store, and the version it is based on.
    pub(crate) edit: Edit,
    pub(crate) seen: u64,
    pub(crate) error: Option<String>,
}

/// The reason for a compare-and-swap.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Purpose {
    Lifecycler(Cas),
    Forget(Arc<str>),
}

impl RingSlot {
    /// A ring that has not been read yet.
    pub fn new(kind: RingKind, key: Key, lifecycler: Option<Lifecycler>) -> Self {
        Self { kind, key, lifecycler, watched: None, watched_at: Instant::START, copy: None }
    }
}
