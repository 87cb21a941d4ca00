//! When chunks are flushed, and when their index is cut, uploaded and downloaded.
//!
//! Models tsdb/head_manager.go, uploads/table_manager.go and downloads/table_manager.go of loki
//! pkg/storage/stores/shipper/indexshipper. Difference from Loki: listings of the object store are only cached in the
//! worst case.

use std::time::Duration;

use crate::base::time::Instant;
use crate::sim::{Options, RunSettings};

/// Nanoseconds since the start of the run. Unlike an `Instant`, it can be in a settled cluster's past.
pub(crate) type Nanos = i64;

pub(crate) const SECOND: Nanos = 1_000_000_000;
/// 73 years. A few times and durations up to this can be added without an overflow.
const FAR_FUTURE: Nanos = Nanos::MAX / 4;

pub(crate) fn nanos(duration: Duration) -> Nanos {
    duration.as_nanos().min(FAR_FUTURE as u128) as Nanos
}

pub(crate) fn nanos_at(instant: Instant) -> Nanos {
    instant.nanos().min(FAR_FUTURE as u64) as Nanos
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Timing {
    pub(crate) flush_after: Nanos,
    pub(super) flush_duration: Nanos,
    /// Otherwise each pod has its chunks and its index on its own disk.
    pub(super) is_storage_shared: bool,
    cut_period: Nanos,
    /// A time at which the wall clock is a multiple of `cut_period`.
    cut_origin: Nanos,
    pub(super) upload_interval: Nanos,
    pub(super) resync_interval: Nanos,
    pub(super) is_worst_case: bool,
}

impl Default for Timing {
    fn default() -> Self {
        Self::new(&Options::default(), RunSettings::default())
    }
}

impl Timing {
    pub(crate) fn new(options: &Options, settings: RunSettings) -> Self {
        let index = settings.index;
        let cut_period = nanos(index.cut_period.0);
        let epoch = i128::from(options.epoch) * i128::from(SECOND);
        Self {
            flush_after: nanos(options.ingester.flush_after.0),
            flush_duration: nanos(options.ingester.flush_duration.0),
            is_storage_shared: settings.chunks.is_shared(),
            cut_period,
            cut_origin: -(epoch.rem_euclid(cut_period.into()) as Nanos),
            upload_interval: nanos(index.upload_interval.0),
            resync_interval: nanos(if index.worst_case {
                index.max_download_delay()
            } else {
                index.resync_interval.0
            }),
            is_worst_case: index.worst_case,
        }
    }

    pub(crate) fn age(&mut self, time: Nanos) {
        self.cut_origin -= time;
    }

    /// When an ingester that has run since `started` uploads the index of a chunk.
    pub(super) fn upload_time(&self, flushed: Nanos, started: Nanos) -> Nanos {
        if self.is_worst_case {
            return next_tick(flushed, self.cut_origin, self.upload_interval)
                + self.cut_period
                + self.upload_interval;
        }
        let last_check = last_tick(flushed, started, self.upload_interval);
        let period_end = last_tick(last_check, self.cut_origin, self.cut_period) + self.cut_period;
        let cut = next_tick(period_end, started, self.upload_interval);
        // The uploader's ticker starts just before that of the cut, so it has just missed the file.
        cut + self.upload_interval
    }

    /// The latest download of a reader that has run since `started`.
    pub(super) fn last_download(&self, now: Nanos, started: Nanos) -> Nanos {
        if self.is_worst_case {
            now - self.resync_interval
        } else {
            last_tick(now, started, self.resync_interval)
        }
    }

    /// When a reader that has run since `started` gets an index file.
    pub(super) fn download_time(&self, uploaded: Nanos, started: Nanos) -> Nanos {
        if self.is_worst_case {
            uploaded + self.resync_interval
        } else {
            next_tick(uploaded, started, self.resync_interval)
        }
    }
}

/// The tick at or before `time`.
fn last_tick(time: Nanos, origin: Nanos, period: Nanos) -> Nanos {
    time - (time - origin).rem_euclid(period)
}

/// The tick at or after `time`.
pub(super) fn next_tick(time: Nanos, origin: Nanos, period: Nanos) -> Nanos {
    time + (origin - time).rem_euclid(period)
}
