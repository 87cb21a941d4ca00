//! What an ingester does about a full disk, and about an object store that fails.
//!
//! Models loki pkg/ingester/wal.go and flush.go. Differences from Loki: a full disk still has room for the lines that
//! arrive before the ingester notices, and a flush that fails begins anew.

use std::time::Duration;

use super::Process;
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::backoff::Backoff;
use crate::dskit::lifecycle::Lifecycler;
use crate::sim::World;
use crate::sim::events::event::EventKind;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::lines::storage::StorageEvent;

/// How often Loki checks its disk. It is also the shortest wait after a failed flush.
const CHECK_PERIOD_SECS: u64 = 10;
const MAX_FLUSH_BACKOFF: Duration = Duration::from_secs(60);
const FLUSH_ERROR: &str = "failed to flush chunks: store put chunk: operation error S3: PutObject, exceeded \
                           maximum number of attempts, 3, https response error StatusCode: 503";

impl Process {
    pub(super) fn begin_final_flush(&mut self, ring: u8, world: &mut World) {
        self.final_flush = Some(Backoff::new(Duration::from_secs(CHECK_PERIOD_SECS), MAX_FLUSH_BACKOFF));
        let ends_at = world.now + world.options.ingester.flush_duration.0;
        world.schedule(ends_at, self.pod, self.epoch, EventKind::Flushed { ring });
    }

    /// Ends the flush of a shutdown if it has succeeded. Loki keeps trying until it is killed.
    pub(crate) fn on_final_flush_due(&mut self, ring: u8, pod: &mut Pod, world: &mut World) {
        let Some(backoff) = &mut self.final_flush else { return };
        let duration = world.options.ingester.flush_duration.0;
        let ends_at = if world.faults.do_flushes_fail() {
            world.now + backoff.next_delay(&mut self.prng)
        } else {
            world.faults.object_store_recovered_at.map_or(world.now, |recovered_at| recovered_at + duration)
        };
        if ends_at > world.now {
            return world.schedule(ends_at, self.pod, self.epoch, EventKind::Flushed { ring });
        }
        self.final_flush = None;
        world.record_storage(self.pod, StorageEvent::FlushedOnShutdown);
        self.requests.in_memory_count = 0;
        let kind = self.rings[ring as usize].kind;
        self.with_lifecycler(kind, pod, world, Lifecycler::on_flushed);
    }

    /// Runs every second while a disk is full or the object store fails.
    pub(crate) fn check_storage(&mut self, is_disk_full: bool, world: &mut World) {
        let uptime = self.uptime(world.now).as_secs();
        if uptime == 0 || !uptime.is_multiple_of(CHECK_PERIOD_SECS) || !self.serves_ingester_queries() {
            return;
        }
        if world.options.ingester.wal && self.is_throttled != is_disk_full {
            self.is_throttled = is_disk_full;
            self.write_log(world, throttling_line(is_disk_full));
        }
        if world.faults.do_flushes_fail()
            && (self.final_flush.is_some() || world.ledger.is_flush_overdue(self.pod, world.now))
        {
            let line = LogLine::new(Level::Error, "flush.go:262", "failed to flush");
            self.write_log(world, line.with_context("component", "ingester").with_field("err", FLUSH_ERROR));
        }
    }
}

fn throttling_line(is_throttled: bool) -> LogLine {
    let line = if is_throttled {
        LogLine::new(Level::Warn, "wal.go:215", "disk usage exceeded threshold, throttling writes")
            .with_field("usage_percent", "95.00%")
    } else {
        LogLine::new(Level::Info, "wal.go:223", "disk usage below threshold, resuming writes")
            .with_field("usage_percent", "50.00%")
    };
    line.with_field("threshold_percent", "90.00%").with_field("component", "wal")
}
