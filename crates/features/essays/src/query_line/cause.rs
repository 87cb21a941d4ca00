//! The rule that names the cause of a slow query. Its thresholds come from queries whose cause was arranged.

use super::stats::{Counts, QueryStats, Waits};

const MIN_SLOW_SECONDS: f64 = 0.5;
const MIN_WAIT_SHARE: f64 = 0.2;
/// Every query downloads chunks, so that wait has to be larger.
const MIN_STORE_SHARE: f64 = 0.5;
/// Recorded queries that only queued behind themselves had 0.3 or more, and those behind another had about 0.05.
const MIN_BUSY_SHARE: f64 = 0.2;
const MANY_SUBQUERIES: u64 = 50;
const SMALL_SUBQUERY_BYTES: f64 = 1e6;
const SMALL_CHUNK_BYTES: f64 = 1e5;
pub(super) const MANY_BYTES: f64 = 1e8;
const BOLTDB_SHARDS_PER_SPLIT: u64 = 16;

/// What each wait took of the workers' time, from 0 to 1. `None` if the line doesn't show it.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) struct Shares {
    pub queue: Option<f64>,
    pub ingesters: Option<f64>,
    pub index: Option<f64>,
    pub store: Option<f64>,
    /// The time in which the workers ran this query, which includes all waits but the queue.
    busy: Option<f64>,
}

impl Shares {
    /// Each wait is a sum over all subqueries, so it is compared with the time of all workers that the query could use.
    pub(super) fn of(stats: &QueryStats, worker_count: u32) -> Self {
        let Some(counts) = stats.counts else { return Self::default() };
        let (workers, subqueries) = (f64::from(worker_count.max(1)), counts.subquery_count() as f64);
        let at_once = if stats.is_sequential { subqueries / counts.splits as f64 } else { subqueries };

        let Waits { queue, ingesters, index, store } = stats.waits;
        // A query with more subqueries than there are workers queues behind itself, even on an idle cluster.
        let waits = [queue.filter(|_| subqueries <= workers), ingesters, index, store];
        let total = (stats.seconds * at_once.min(workers)).max(waits.iter().flatten().sum());

        let share_of = |seconds: Option<f64>| Some(seconds? / total.max(f64::MIN_POSITIVE));
        let busy = share_of(stats.subquery_seconds.zip(queue).map(|(all, queued)| all - queued));
        let [queue, ingesters, index, store] = waits.map(share_of);
        Self { queue, ingesters, index, store, busy }
    }

    /// The seconds of a long wait in the queue that has no share, because the query may have waited for itself.
    pub(super) fn unexplained_queue(&self, stats: &QueryStats) -> Option<f64> {
        stats.waits.queue.filter(|seconds| self.queue.is_none() && *seconds >= MIN_WAIT_SHARE * stats.seconds)
    }

    pub(super) fn rest(&self) -> f64 {
        1.0 - [self.queue, self.ingesters, self.index, self.store].iter().flatten().sum::<f64>()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    Fast,
    Ingesters,
    /// Too many subqueries, because boltdb-shipper cuts every split into 16.
    ManyShards,
    ManySplits,
    Queue,
    SmallChunks,
    Store,
    Index,
    Reading,
    /// It read much and queued for long, and nothing shows that it kept the workers busy itself.
    ReadingOrQueue,
    Unknown,
}

impl Cause {
    /// The first cause that fits.
    pub(super) fn of(stats: &QueryStats, shares: &Shares) -> Self {
        let is_large = |share: Option<f64>| share >= Some(MIN_WAIT_SHARE);
        let has_small_subqueries = |counts: &Counts| {
            let count = counts.subquery_count();
            count >= MANY_SUBQUERIES && stats.bytes / (count as f64) < SMALL_SUBQUERY_BYTES
        };

        if stats.seconds < MIN_SLOW_SECONDS {
            Self::Fast
        } else if is_large(shares.ingesters) {
            Self::Ingesters
        } else if let Some(Counts { splits, shards }) = stats.counts.filter(has_small_subqueries) {
            if shards == splits.saturating_mul(BOLTDB_SHARDS_PER_SPLIT) {
                Self::ManyShards
            } else {
                Self::ManySplits
            }
        } else if is_large(shares.queue) {
            Self::Queue
        } else if shares.store >= Some(MIN_STORE_SHARE) {
            if stats.bytes < SMALL_CHUNK_BYTES * stats.chunk_count as f64 {
                Self::SmallChunks
            } else {
                Self::Store
            }
        } else if is_large(shares.index) {
            Self::Index
        } else if stats.bytes < MANY_BYTES {
            Self::Unknown
        } else if shares.unexplained_queue(stats).is_some() && shares.busy < Some(MIN_BUSY_SHARE) {
            Self::ReadingOrQueue
        } else {
            Self::Reading
        }
    }
}
