//! Follows the counters in one process's `/metrics`. `check`, `serve` and My cluster only differ in how often
//! they read them.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::WallTime;

use super::endpoints::metrics::metric_value;
use super::traffic::{DiskState, FlushState, IngesterMetrics, RequestCounts, TrafficSample};
use super::write_counts::WriteCounts;

/// Requests are counted back to the oldest reading of at most this age, or else to the previous one.
const WINDOW: Duration = Duration::from_secs(12);
/// After a reading that is this late, as in a hidden tab, the earlier ones say nothing about the present.
pub(crate) const MAX_DELAY: Duration = Duration::from_secs(30);
/// An address that has led to several processes is distrusted for this long.
const SWITCH_MEMORY: Duration = Duration::from_secs(120);
/// Loki paces its flushes, so a healthy queue can stand still for nearly this long.
const MAX_QUEUE_PAUSE: Duration = Duration::from_secs(10);
/// By default, Loki waits up to this long before it repeats a failed flush.
const MAX_FLUSH_BACKOFF: Duration = Duration::from_secs(60);
/// A flush that still fails does so again within this time: the backoff, and the wait for Loki's next sweep.
pub const FLUSH_RETRY_WINDOW: Duration = Duration::from_secs(120);

/// Fewer pushes than this may all pass a limit that rejects many.
const MIN_TELLING_PUSHES: u64 = 10;

/// The default of `ingester.wal.disk_full_threshold`.
pub const FULL_DISK_PERCENT: u8 = 90;
const NEARLY_FULL_DISK_PERCENT: u8 = 85;
const FILLING_DISK_PERCENT: u8 = 80;
/// On an emptier disk, writes fail for another reason.
const MIN_THRESHOLD_PERCENT: u8 = 50;

const FLUSH_FAILURES: &str = "loki_ingester_chunks_flush_failures_total";
const QUEUE_LENGTH: &str = "loki_ingester_flush_queue_length";

#[derive(Debug, Clone)]
struct Reading {
    at: WallTime,
    /// In milliseconds.
    process_start: u64,
    requests: Option<[RequestCounts; 2]>,
    flushes: RequestCounts,
    /// Flushes that wait or are under way.
    queue_length: u64,
    has_ingester: bool,
    counts_failed_flushes: bool,
    ingester: IngesterMetrics,
    /// What distributors have sent to this ingester.
    writes: RequestCounts,
    /// It counts each time that the disk passes the threshold, and each write for which the WAL has no room.
    full_disk_count: u64,
    /// A history keeps each reading several times.
    write_counts: Arc<WriteCounts>,
}

impl Reading {
    fn parse(metrics: &str, at: WallTime) -> Self {
        let mut reading = Self {
            at,
            process_start: 0,
            requests: RequestCounts::parse(metrics),
            flushes: RequestCounts::default(),
            queue_length: 0,
            has_ingester: false,
            counts_failed_flushes: false,
            ingester: IngesterMetrics::default(),
            writes: RequestCounts::default(),
            full_disk_count: 0,
            write_counts: Arc::new(WriteCounts::parse(metrics)),
        };
        let mut attempts = 0_u64;
        for line in metrics.lines() {
            let name = line.split(['{', ' ']).next().unwrap_or_default();
            // Loki 2 exports the queue's length from every process, under Cortex's name.
            reading.has_ingester |= name.starts_with("loki_ingester_wal_") || name == QUEUE_LENGTH;
            reading.counts_failed_flushes |= name == FLUSH_FAILURES;

            let value = || metric_value(line).unwrap_or(0.0);
            let ingester = &mut reading.ingester;
            match name {
                "loki_ingester_wal_disk_usage_percent" => {
                    ingester.disk_percent = (value() * 100.0).round() as u8;
                    ingester.disk_permille = Some((value() * 1_000.0).round() as u16);
                }
                "loki_ingester_memory_chunks" => ingester.chunks = Some(value() as u64),
                // Containers that start together only differ in the fraction.
                "process_start_time_seconds" => reading.process_start = (value() * 1_000.0) as u64,
                "loki_distributor_replication_factor" => ingester.has_distributor = true,
                "loki_querier_worker_concurrency" => ingester.has_querier = true,
                "loki_ingester_wal_replay_active" => ingester.is_replaying = value() > 0.0,
                "loki_kv_request_duration_seconds_count" if line.contains("\"ingester-lifecycler\"") => {
                    ingester.has_ring_in_memory = line.contains("type=\"inmemory\"");
                }
                _ => {}
            }

            let is_write =
                name == "loki_request_duration_seconds_count" && line.contains("/logproto.Pusher/Push");
            let sum = match name {
                _ if is_write && line.contains("status_code=\"success\"") => &mut reading.writes.succeeded,
                _ if is_write && line.contains("status_code=\"error\"") => &mut reading.writes.failed,
                "loki_ingester_wal_disk_full_failures_total" => &mut reading.full_disk_count,
                "loki_ingester_chunks_flush_requests_total" => &mut attempts,
                "loki_ingester_chunks_flushed_total" => &mut reading.flushes.succeeded,
                FLUSH_FAILURES => &mut reading.flushes.failed,
                QUEUE_LENGTH | "cortex_ingester_flush_queue_length" => &mut reading.queue_length,
                _ => continue,
            };
            *sum = sum.saturating_add(value() as u64);
        }

        // A flush that hangs has left Loki's queue, which a few streams never fill.
        let unfinished =
            attempts.saturating_sub(reading.flushes.succeeded).saturating_sub(reading.flushes.failed);
        reading.queue_length = reading.queue_length.saturating_add(unfinished);
        reading
    }

    /// No metric has the threshold, so what happens to writes counts more than its default.
    fn disk_state(&self, earlier: &Self) -> Option<DiskState> {
        let percent = self.ingester.disk_percent;
        let writes = self.writes.since(earlier.writes);
        let new_failures = self.full_disk_count.saturating_sub(earlier.full_disk_count);
        let is_refusing = if percent < MIN_THRESHOLD_PERCENT || self.full_disk_count == 0 {
            false
        } else if percent >= FULL_DISK_PERCENT {
            new_failures > 0 || !writes.works()
        } else {
            writes.succeeded == 0 && writes.failed > 0 && percent >= earlier.ingester.disk_percent
        };

        match percent {
            _ if is_refusing => Some(DiskState::RefusesWrites),
            0 if new_failures > 0 => Some(DiskState::SkipsWal),
            NEARLY_FULL_DISK_PERCENT.. => Some(DiskState::NearlyFull),
            FILLING_DISK_PERCENT.. => Some(DiskState::Filling),
            _ => None,
        }
    }

    fn refuses_writes(&self) -> bool {
        self.ingester.disk == Some(DiskState::RefusesWrites)
    }

    fn time_since(&self, earlier: WallTime) -> Duration {
        self.at.since(earlier).unwrap_or_default()
    }
}

#[derive(Debug, Clone, Default)]
pub struct CounterWatch {
    /// The oldest first.
    readings: VecDeque<Reading>,
    started_at: Option<WallTime>,
    /// Since when flushes have been waiting without any progress.
    queue_paused_at: Option<WallTime>,
    flush_failed_at: Option<WallTime>,
    flushed_at: Option<WallTime>,
    /// When an older process answered after a newer one, so that the address must lead to both.
    switched_at: Option<WallTime>,
}

impl CounterWatch {
    /// `interval` is the time that should have passed since the last reading.
    pub fn record(&mut self, metrics: &str, now: WallTime, interval: Duration) {
        let mut new = Reading::parse(metrics, now);
        let is_continued = |last: &Reading| {
            last.process_start == new.process_start && new.time_since(last.at) <= interval + MAX_DELAY
        };
        if self.readings.back().is_some_and(|last| last.process_start > new.process_start) {
            self.switched_at = Some(now);
        }
        self.switched_at.take_if(|at| new.time_since(*at) > SWITCH_MEMORY);

        let last = self.readings.back().cloned().filter(is_continued);
        new.ingester.disk = new.disk_state(last.as_ref().unwrap_or(&new));
        match &last {
            Some(last) => self.follow_flushes(last, &new),
            None => *self = Self { started_at: Some(now), switched_at: self.switched_at, ..Self::default() },
        }
        // The failures in these readings would outlast their cause.
        if last.is_some_and(|last| last.refuses_writes()) && !new.refuses_writes() {
            self.readings.clear();
        }

        self.readings.push_back(new);
        while self.readings.len() > 2 && now.since(self.readings[0].at) > Some(WINDOW) {
            self.readings.pop_front();
        }
    }

    fn follow_flushes(&mut self, last: &Reading, new: &Reading) {
        let flushes = new.flushes.since(last.flushes);
        if flushes.fails() {
            self.flush_failed_at = Some(new.at);
        } else if flushes.succeeded > 0 {
            self.flushed_at = Some(new.at);
        }

        if flushes.succeeded == 0 && (1..=new.queue_length).contains(&last.queue_length) {
            self.queue_paused_at.get_or_insert(last.at);
        } else {
            self.queue_paused_at = None;
        }
    }

    /// `None` if nothing speaks against the flushes. No counter moves between two attempts, so only a flush that
    /// works ends a failure that was seen.
    fn flush_state(&self) -> Option<FlushState> {
        let last = self.readings.back()?;
        let has_ever_failed = last.flushes.failed > 0;
        let pause = self.queue_paused_at.map(|at| last.time_since(at));
        let is_stuck = pause >= Some(MAX_QUEUE_PAUSE);
        let is_retrying = self
            .flush_failed_at
            .is_some_and(|at| self.flushed_at < Some(at) || last.time_since(at) < MAX_FLUSH_BACKOFF);
        let may_retry = self.started_at.is_some_and(|at| last.time_since(at) < FLUSH_RETRY_WINDOW);

        if is_retrying || has_ever_failed && (is_stuck || last.flushes.succeeded == 0) {
            Some(FlushState::Failing)
        } else if pause >= Some(MAX_FLUSH_BACKOFF) {
            Some(FlushState::Hanging)
        } else if is_stuck {
            Some(FlushState::Stuck)
        } else if has_ever_failed && may_retry && self.flushed_at.is_none() {
            Some(FlushState::FailedEarlier)
        } else if last.has_ingester && !last.counts_failed_flushes {
            Some(FlushState::Unchecked)
        } else {
            None
        }
    }

    fn requests(&self) -> Option<[RequestCounts; 2]> {
        let before = self.readings.front()?.requests?;
        let after = self.readings.back()?.requests?;
        Some([0, 1].map(|kind| after[kind].since(before[kind])))
    }

    fn write_counts(&self) -> Option<WriteCounts> {
        Some(self.readings.back()?.write_counts.since(&self.readings.front()?.write_counts))
    }

    pub(crate) const fn leads_to_several(&self) -> bool {
        self.switched_at.is_some()
    }

    /// Whether pushes may be rejected or writes lost, so that all processes are worth reading for longer.
    pub fn doubts_writes(&self) -> bool {
        let Some((last, recent)) = self.readings.back().zip(self.write_counts()) else { return false };
        let total = &last.write_counts;
        let pushes = self.requests().unwrap_or_default()[0];

        let may_be_rejected = (1..MIN_TELLING_PUSHES)
            .contains(&(pushes.succeeded.saturating_add(pushes.rejected)))
            && last.requests.is_some_and(|[pushes, _]| pushes.rejected > 0)
            && !total.discarded.is_empty();
        // A write that hangs isn't counted until it times out.
        let may_hang = total.failed > 0 && (1..total.sent.len()).contains(&recent.sent.len());
        may_be_rejected || may_hang || !recent.discarded.is_empty() || recent.failed > 0
    }

    /// One reading is only enough to show that there are no counters.
    fn has_too_few_readings(&self) -> bool {
        self.switched_at.is_some()
            || self.readings.len() < 2 && self.readings.iter().all(|reading| reading.requests.is_some())
    }

    /// Whether it takes another reading to tell if pushes and flushes work.
    pub fn is_undecided(&self) -> bool {
        let latest = self.readings.back().and_then(|reading| reading.requests);
        let has_only_open_pushes = latest.is_some_and(|[pushes, _]| pushes.in_flight > 0)
            && self.requests().is_some_and(|[pushes, _]| pushes.succeeded == 0 && !pushes.fails());
        let may_be_stuck = match self.flush_state() {
            None | Some(FlushState::Unchecked) => self.queue_paused_at.is_some(),
            Some(state) => state == FlushState::FailedEarlier,
        };
        self.has_too_few_readings() || has_only_open_pushes || may_be_stuck
    }

    /// Whether only a flush is missing to show that earlier failures are over.
    pub fn awaits_flush(&self) -> bool {
        self.flush_state() == Some(FlushState::FailedEarlier)
            && !self.requests().iter().flatten().any(|counts| counts.fails())
            && !self.readings.back().is_some_and(Reading::refuses_writes)
    }

    /// Whether the process is known to take pushes, and queries.
    pub fn takes_requests(&self) -> [bool; 2] {
        let Some(last) = self.readings.back() else { return [false; 2] };
        let [pushes, queries] = last.requests.unwrap_or_default();
        [
            last.ingester.has_distributor || pushes.succeeded > 0,
            last.ingester.has_querier || queries.succeeded > 0,
        ]
    }

    /// As of the last reading, however old that is. `None` unless the address leads to one ingester.
    pub fn ingester(&self) -> Option<IngesterMetrics> {
        let last = self.readings.back()?;
        (last.has_ingester && self.switched_at.is_none()).then_some(last.ingester)
    }

    /// Call this after `TrafficSample::add_unread`.
    pub fn add_to(&self, sample: &mut TrafficSample, process: &str) {
        if let Some(ingester) = self.ingester() {
            sample.ingesters.insert(process.to_owned(), ingester);
        }
        sample.flushes.extend(self.flush_state().map(|state| (process.to_owned(), state)));
        // The last readings are old by now.
        if sample.unread.iter().any(|unread| unread.process == process && unread.path == "/metrics") {
            return;
        }

        if self.has_too_few_readings() {
            sample.uncounted.insert(process.to_owned());
        } else if let (Some(requests), Some(last)) = (self.requests(), self.readings.back()) {
            sample.seconds = sample.seconds.max(last.time_since(self.readings[0].at).as_secs());
            sample.processes.insert(process.to_owned(), requests);
            if *last.write_counts != WriteCounts::default() || last.has_ingester {
                sample.writes.extend(self.write_counts().map(|counts| (process.to_owned(), counts)));
            }
        }
    }
}
