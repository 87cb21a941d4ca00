//! What a source's `/metrics` and `/ready` said over time, so that a verdict on the past rests on them too.

use std::time::Duration;

use ringside_engine::base::time::WallTime;

use super::metrics::{MetricsFrame, Readings, trim};
use super::{MAX_CHANGES, SourceHistory};
use crate::endpoints::ready::Readiness;

/// The oldest readings of a source are dropped beyond this. It holds over an hour of a small cluster.
const MAX_TEXT_BYTES: usize = 4 << 20;

impl SourceHistory {
    /// `interval` is the time that should have passed since the last reading.
    pub fn record_metrics(&mut self, at: WallTime, metrics: &str, interval: Duration) {
        let Readings { metrics: frames, text_bytes, .. } = &mut self.readings;
        let at = frames.back().map_or(at, |last| at.max(last.at));
        let text = trim(metrics);
        let mut counters = frames.back().map(|last| last.counters.clone()).unwrap_or_default();
        counters.record(&text, at, interval);

        *text_bytes += text.len() + size_of::<MetricsFrame>();
        frames.push_back(MetricsFrame { at, counters, interval, text: text.into() });
        while *text_bytes > MAX_TEXT_BYTES && frames.len() > 1 {
            *text_bytes -= frames.pop_front().map_or(0, |it| it.text.len() + size_of::<MetricsFrame>());
        }
    }

    /// The oldest first.
    pub fn metrics(&self) -> impl DoubleEndedIterator<Item = &MetricsFrame> + Clone {
        self.readings.metrics.iter()
    }

    /// The last reading until `at`, however old it is.
    pub fn metrics_at(&self, at: WallTime) -> Option<&MetricsFrame> {
        let frames = &self.readings.metrics;
        frames.get(frames.partition_point(|frame| frame.at <= at).checked_sub(1)?)
    }

    pub fn record_readiness(&mut self, at: WallTime, readiness: Readiness) {
        let last = self.readings.readiness.back();
        let is_new =
            last.is_none_or(|(since, last)| *last != readiness || self.has_failed_between(*since, at));
        let changes = &mut self.readings.readiness;
        if is_new {
            changes.push_back((at, readiness));
        }
        if changes.len() > MAX_CHANGES {
            changes.pop_front();
        }
    }

    /// The oldest first.
    pub fn readiness_changes(&self) -> impl DoubleEndedIterator<Item = (WallTime, Readiness)> + Clone {
        self.readings.readiness.iter().copied()
    }

    /// Whether a series of failed requests for the ring began in that time.
    pub(crate) fn has_failed_between(&self, from: WallTime, to: WallTime) -> bool {
        let count = self.failures.partition_point(|failure| failure.at <= to);
        count > 0 && self.failures[count - 1].at > from
    }

    /// The last answer until `at`, even if the process has stopped responding since.
    pub fn readiness_at(&self, at: WallTime) -> Option<Readiness> {
        Some(self.readiness_changes().rfind(|(time, _)| *time <= at)?.1)
    }
}
