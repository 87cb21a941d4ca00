//! The history of one source's copy of a ring: one frame for each response, and the changes between frames.
//!
//! A frame shares everything but states and heartbeats with the previous one, so each poll costs nine bytes
//! per instance instead of a copy of all tokens. When the memory limit is reached, every second frame in the
//! older half of the history is dropped. Changes are kept longer than frames.

mod change;
mod frame;
mod metrics;
mod readings;

use std::collections::VecDeque;
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::time::Duration;

pub(crate) use change::changes_between;
pub use change::{ChangeKind, InstanceChange};
pub use frame::{RingFrame, Roster, RosterEntry};
pub(crate) use metrics::MAX_SERIES_BYTES;
pub use metrics::{MetricsFrame, metrics_for_web_ui};
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use super::endpoints::ring::RingPage;
use super::poller::is_stale;

/// Memory limit for one source's frames and rosters.
const MAX_HISTORY_BYTES: usize = 48 << 20;
/// The maximum number of changes that are kept; the oldest are dropped first. The same limit applies to
/// failed polls.
const MAX_CHANGES: usize = 20_000;
/// This many frames are always kept, even above the memory limit.
const MIN_FRAMES: usize = 8;

/// A request that returned no ring, or a series of consecutive requests that failed for the same reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailedPoll {
    /// The time of the first failure, by the local clock.
    pub at: WallTime,
    /// The time of the last failure in the series.
    pub until: WallTime,
    /// A short description of the reason.
    pub why: Arc<str>,
}

/// The recorded responses, changes and failed requests of one source (a polled endpoint).
#[derive(Debug, Clone, Default)]
pub struct SourceHistory {
    frames: VecDeque<RingFrame>,
    changes: VecDeque<InstanceChange>,
    failures: VecDeque<FailedPoll>,
    /// Total number of frames, including dropped ones.
    recorded_count: u64,
    readings: metrics::Readings,
}

impl SourceHistory {
    /// Adds a response received at `at`, and returns the number of new changes; see [`Self::changes`]. `at`
    /// is clamped so that it is never before the previous frame's time.
    ///
    /// A new heartbeat counts as a change if it is more than `max_heartbeat_gap` after the previous one.
    pub fn record(&mut self, at: WallTime, page: &RingPage, max_heartbeat_gap: Duration) -> usize {
        let at = self.frames.back().map_or(at, |last| at.max(last.at));
        let frame = RingFrame::new(at, page, self.frames.back().map(|last| &last.roster));
        let changes =
            self.frames.back().map_or(Vec::new(), |last| changes_between(last, &frame, max_heartbeat_gap));
        let change_count = changes.len();
        self.changes.extend(changes);
        self.frames.push_back(frame);
        self.recorded_count += 1;
        while self.changes.len() > MAX_CHANGES {
            self.changes.pop_front();
        }
        self.downsample();
        change_count
    }

    /// Records a request that returned no ring. If the previous request failed for the same reason, its entry
    /// is extended instead.
    pub fn record_failure(&mut self, at: WallTime, reason: &str) {
        let last_frame_at = self.frames.back().map(|frame| frame.at);
        let ongoing = self
            .failures
            .back_mut()
            .filter(|last| *last.why == *reason && last_frame_at.is_none_or(|frame_at| frame_at <= last.at));
        if let Some(ongoing) = ongoing {
            ongoing.until = at;
            return;
        }
        self.failures.push_back(FailedPoll { at, until: at, why: reason.into() });
        if self.failures.len() > MAX_CHANGES {
            self.failures.pop_front();
        }
    }

    /// The frames that haven't been dropped, oldest first.
    pub fn frames(&self) -> impl DoubleEndedIterator<Item = &RingFrame> + ExactSizeIterator + Clone {
        self.frames.iter()
    }

    /// The changes that haven't been dropped, oldest first.
    pub fn changes(&self) -> impl DoubleEndedIterator<Item = &InstanceChange> + ExactSizeIterator + Clone {
        self.changes.iter()
    }

    /// The failed requests, oldest first.
    pub fn failures(&self) -> impl DoubleEndedIterator<Item = &FailedPoll> + ExactSizeIterator + Clone {
        self.failures.iter()
    }

    pub fn latest_frame(&self) -> Option<&RingFrame> {
        self.frames.back()
    }

    /// When the source was last polled, whether or not it answered.
    pub fn last_poll_at(&self) -> Option<WallTime> {
        let last_failure_at = self.failures.back().map(|failure| failure.until);
        self.latest_frame().map(|frame| frame.at).max(last_failure_at)
    }

    /// The frame that was current at `at`, or the first frame if `at` is earlier than all frames.
    pub fn frame_at(&self, at: WallTime) -> Option<&RingFrame> {
        let next_index = self.frames.partition_point(|frame| frame.at <= at);
        self.frames.get(next_index.saturating_sub(1))
    }

    /// The two frames between which a change was seen.
    pub fn frames_around(&self, change: &InstanceChange) -> Option<(&RingFrame, &RingFrame)> {
        let index = self.frames.partition_point(|frame| frame.at < change.at);
        Some((self.frames.get(index.checked_sub(1)?)?, self.frames.get(index)?))
    }

    /// The failure that was current at `at`: the latest one, unless a frame has arrived since.
    pub fn failure_at(&self, at: WallTime) -> Option<&FailedPoll> {
        let failure = self.failures().rev().find(|failure| failure.at <= at)?;
        let frame = self.frame_at(at).filter(|frame| frame.at <= at);
        frame.is_none_or(|frame| frame.at < failure.at).then_some(failure)
    }

    /// The first and the last time of each run of failures that no ring interrupts, oldest first.
    pub(crate) fn failure_runs(&self, after: WallTime, until: WallTime) -> Vec<RangeInclusive<WallTime>> {
        let first = self.failures.partition_point(|failure| failure.at <= after);
        let ring_count = |at| self.frames.partition_point(|frame| frame.at <= at);

        let mut runs = Vec::<RangeInclusive<WallTime>>::new();
        for failure in self.failures.range(first..).take_while(|failure| failure.at <= until) {
            let continued = runs.pop_if(|run| ring_count(*run.start()) == ring_count(failure.at));
            runs.push(continued.map_or(failure.at, |run| *run.start())..=failure.until.min(until));
        }
        runs
    }

    /// The times without responses, such as those of a hidden tab. Each begins when a response was due.
    pub fn gaps(&self) -> Vec<Range<WallTime>> {
        /// The interval can change, so each is compared with this many on either side.
        const NEIGHBOURS: usize = 4;

        let pairs = self.frames().zip(self.frames().skip(1));
        let intervals: Vec<_> = pairs.map(|(old, new)| new.at.since(old.at).unwrap_or_default()).collect();
        let mut gaps = Vec::new();
        for (index, interval) in intervals.iter().enumerate() {
            let mut nearby = intervals
                [index.saturating_sub(NEIGHBOURS)..intervals.len().min(index + NEIGHBOURS + 1)]
                .to_vec();
            sort::by(&mut nearby, Ord::cmp);
            let usual = nearby[(nearby.len() - 1) / 2];
            if is_stale(*interval, usual) {
                gaps.push(
                    self.frames[index].at.add_nanos(usual.as_nanos() as i64)..self.frames[index + 1].at,
                );
            }
        }
        gaps
    }

    /// The number of responses recorded, including those whose frames were dropped.
    pub fn recorded_count(&self) -> u64 {
        self.recorded_count
    }

    /// Approximate memory use.
    pub(crate) fn memory_bytes(&self) -> usize {
        let mut bytes = 0;
        let mut previous_roster: Option<&Arc<Roster>> = None;
        for frame in &self.frames {
            bytes += frame.own_bytes();
            if previous_roster.is_none_or(|previous| !Arc::ptr_eq(previous, &frame.roster)) {
                bytes += frame.roster.unshared_bytes(previous_roster.map(|previous| &**previous));
            }
            previous_roster = Some(&frame.roster);
        }
        bytes
    }

    /// While the history is over the memory limit, drops every second frame of the older half, but never the
    /// first frame.
    fn downsample(&mut self) {
        // Measuring takes time proportional to the number of frames, so it is only done for every 16th frame.
        if !self.recorded_count.is_multiple_of(16) {
            return;
        }
        while self.frames.len() > MIN_FRAMES && self.memory_bytes() > MAX_HISTORY_BYTES {
            let older_count = self.frames.len() / 2;
            let mut position = 0;
            self.frames.retain(|_| {
                position += 1;
                position > older_count || position % 2 == 1
            });
        }
    }

    /// Rebuilds a history from stored parts, for recordings.
    pub(super) fn from_frames(
        frames: Vec<RingFrame>,
        failures: Vec<FailedPoll>,
        max_heartbeat_gap: Duration,
    ) -> Self {
        let mut history =
            Self { recorded_count: frames.len() as u64, failures: failures.into(), ..Self::default() };
        for pair in frames.windows(2) {
            history.changes.extend(changes_between(&pair[0], &pair[1], max_heartbeat_gap));
        }
        history.frames = frames.into();
        while history.changes.len() > MAX_CHANGES {
            history.changes.pop_front();
        }
        history
    }
}

#[cfg(test)]
mod tests;
