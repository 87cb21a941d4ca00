//! Follows the counters in one process's `/metrics`. `check`, `serve` and My cluster only differ in how often
//! they read them.

use std::collections::VecDeque;
use std::time::Duration;

use ringside_engine::base::time::WallTime;

use super::traffic::{FlushState, RequestCounts, TrafficSample, metric_value};

/// Requests are counted back to the oldest reading of at most this age, or else to the previous one.
const WINDOW: Duration = Duration::from_secs(12);
/// After a reading that is this late, as in a hidden tab, the earlier ones say nothing about the present.
const MAX_DELAY: Duration = Duration::from_secs(30);
/// Loki paces its flushes, so a healthy queue can stand still for nearly this long.
const MAX_QUEUE_PAUSE: Duration = Duration::from_secs(10);
/// By default, Loki waits up to this long before it repeats a failed flush.
const MAX_FLUSH_BACKOFF: Duration = Duration::from_secs(60);
/// A flush that still fails does so again within this time: the backoff, and the wait for Loki's next sweep.
pub const FLUSH_RETRY_WINDOW: Duration = Duration::from_secs(120);

const FLUSH_FAILURES: &str = "loki_ingester_chunks_flush_failures_total";
const QUEUE_LENGTH: &str = "loki_ingester_flush_queue_length";

#[derive(Debug, Clone, Copy)]
struct Reading {
    at: WallTime,
    process_start: u64,
    requests: Option<[RequestCounts; 2]>,
    flushes: RequestCounts,
    /// Flushes that wait or are under way.
    queue_length: u64,
    has_ingester: bool,
    counts_failed_flushes: bool,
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
        };
        let mut attempts = 0_u64;
        for line in metrics.lines() {
            let name = line.split(['{', ' ']).next().unwrap_or_default();
            // Loki 2 exports the queue's length from every process, under Cortex's name.
            reading.has_ingester |= name.starts_with("loki_ingester_wal_") || name == QUEUE_LENGTH;
            reading.counts_failed_flushes |= name == FLUSH_FAILURES;

            let sum = match name {
                "process_start_time_seconds" => &mut reading.process_start,
                "loki_ingester_chunks_flush_requests_total" => &mut attempts,
                "loki_ingester_chunks_flushed_total" => &mut reading.flushes.succeeded,
                FLUSH_FAILURES => &mut reading.flushes.failed,
                QUEUE_LENGTH | "cortex_ingester_flush_queue_length" => &mut reading.queue_length,
                _ => continue,
            };
            *sum = sum.saturating_add(metric_value(line).unwrap_or(0));
        }

        // A flush that hangs has left Loki's queue, which a few streams never fill.
        let unfinished =
            attempts.saturating_sub(reading.flushes.succeeded).saturating_sub(reading.flushes.failed);
        reading.queue_length = reading.queue_length.saturating_add(unfinished);
        reading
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
}

impl CounterWatch {
    /// `interval` is the time that should have passed since the last reading.
    pub fn record(&mut self, metrics: &str, now: WallTime, interval: Duration) {
        let new = Reading::parse(metrics, now);
        let is_continued = |last: &Reading| {
            last.process_start == new.process_start && new.time_since(last.at) <= interval + MAX_DELAY
        };
        match self.readings.back().copied().filter(is_continued) {
            Some(last) => self.follow_flushes(&last, &new),
            None => *self = Self { started_at: Some(now), ..Self::default() },
        }

        self.readings.push_back(new);
        while self.readings.len() > 2 && new.time_since(self.readings[0].at) > WINDOW {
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
        let is_stuck = self.queue_paused_at.is_some_and(|at| last.time_since(at) >= MAX_QUEUE_PAUSE);
        let is_retrying = self
            .flush_failed_at
            .is_some_and(|at| self.flushed_at < Some(at) || last.time_since(at) < MAX_FLUSH_BACKOFF);
        let may_retry = self.started_at.is_some_and(|at| last.time_since(at) < FLUSH_RETRY_WINDOW);

        if is_retrying || has_ever_failed && (is_stuck || last.flushes.succeeded == 0) {
            Some(FlushState::Failing)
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

    /// One reading is only enough to show that there are no counters.
    fn has_too_few_readings(&self) -> bool {
        self.readings.len() < 2 && self.readings.iter().all(|reading| reading.requests.is_some())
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

    /// Call this after `TrafficSample::add_unread`.
    pub fn add_to(&self, sample: &mut TrafficSample, process: &str) {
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
        }
    }
}
