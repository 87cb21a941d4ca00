//! The state of the faults that the ring doesn't show: slow ingesters, lost gateways, and an object store that
//! fails.

use std::time::Duration;

use litemap::LiteMap;

use crate::base::time::Instant;
use crate::sim::ObjectStoreFault;

#[derive(Debug, Clone, Default)]
pub(crate) struct Faults {
    pub(crate) object_store: ObjectStoreFault,
    pub(crate) object_store_recovered_at: Option<Instant>,
    /// By pod index.
    pub(crate) delays: LiteMap<u32, Duration>,
    /// When each of these gateways lost its node, in the time of the run with its skipped waits.
    pub(crate) lost_gateways: LiteMap<u8, Duration>,
    /// When a drain or an upgrade last stopped all gateways together, in the same time.
    pub(crate) gateways_stopped_at: Option<Duration>,
    /// Whether nodes were cordoned, which makes a drain of the next rollout.
    pub(crate) is_drain_pending: bool,
    /// When the last drain began. It has a rollout for each zone, and none of them is an upgrade.
    pub(crate) drained_at: Option<Instant>,
    pub(crate) is_check_scheduled: bool,
}

impl Faults {
    /// How late a pod's ingester responds.
    pub(crate) fn delay(&self, pod: u32) -> Duration {
        self.delays.get(&pod).copied().unwrap_or_default()
    }

    pub(crate) fn do_flushes_fail(&self) -> bool {
        self.object_store != ObjectStoreFault::Nothing
    }

    /// Loki only logs that, and the query succeeds without those chunks.
    pub(crate) fn do_chunk_reads_fail(&self) -> bool {
        self.object_store == ObjectStoreFault::Everything
    }
}
