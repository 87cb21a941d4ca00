//! How old a heartbeat may be in one copy of a ring, by the cluster's heartbeat period.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use crate::history::{RingFrame, SourceHistory};
use crate::rhythm::{self, MAX_PERIOD_SECS, heartbeat_age};

/// If a gateway picks among three pods at random, this many answers hardly ever lack one of them.
pub const COMPARED_ANSWERS: usize = 24;
/// One copy can lag by this much however short the period is, because gossip gets no faster with it.
const MIN_PERIOD_SECS: i64 = 15;
/// The default heartbeat timeout. An older heartbeat has more likely stopped.
const MAX_GUESSED_PERIOD_SECS: i64 = 60;
const GOSSIP_SECS: i64 = 5;
/// Half the default heartbeat timeout. A smaller difference between clocks does no harm.
const MAX_CLOCK_GAP_MILLIS: u64 = 30_000;

#[derive(Debug, Clone, Copy)]
pub struct Freshness {
    period_secs: i64,
}

impl Freshness {
    pub fn of(history: &SourceHistory, at: WallTime) -> Self {
        let period = rhythm::interval_secs(history, at).or_else(|| oldest_heartbeat_secs(history, at));
        Self { period_secs: period.unwrap_or(0).clamp(MIN_PERIOD_SECS, MAX_PERIOD_SECS) }
    }

    /// The age of a heartbeat while none is missing.
    pub const fn max_age_secs(self) -> i64 {
        self.period_secs + GOSSIP_SECS
    }

    /// Sorted.
    pub(super) fn fresh_ids(self, frame: &RingFrame) -> Vec<&Arc<str>> {
        ids_with_age(frame, -2..=self.max_age_secs()).collect()
    }

    /// It allows for one heartbeat that gossip has lost.
    pub(super) fn heard_ids(self, frame: &RingFrame) -> impl Iterator<Item = &Arc<str>> {
        ids_with_age(frame, -10..=self.max_age_secs() + self.period_secs)
    }

    /// Whether one pod could have given both answers, or two that gossip: the clock is the same, no heartbeat has gone
    /// far back, and most ingesters are still there.
    pub fn could_follow(self, earlier: &RingFrame, later: &RingFrame) -> bool {
        let heard_count = self.heard_ids(earlier).count();
        let missing_count = self.heard_ids(earlier).filter(|id| later.roster.index_of(id).is_none()).count();
        let mut lags = earlier.roster.entries().iter().enumerate().filter_map(|(index, entry)| {
            Some(earlier.heartbeat(index).saturating_sub(later.heartbeat(later.roster.index_of(&entry.id)?)))
        });

        have_one_clock(earlier, later)
            && missing_count * 2 <= heard_count
            && lags.all(|lag| lag <= self.max_age_secs())
    }
}

/// Until heartbeats were seen to advance, the period may be as long as any ingester's latest heartbeat is old.
fn oldest_heartbeat_secs(history: &SourceHistory, at: WallTime) -> Option<i64> {
    let mut ages = BTreeMap::new();
    for frame in history.frames().rev().skip_while(|frame| frame.at > at).take(COMPARED_ANSWERS) {
        for (index, entry) in frame.roster.entries().iter().enumerate() {
            if frame.state(index) != DisplayedState::Unhealthy {
                let age = ages.entry(&entry.id).or_insert(i64::MAX);
                *age = heartbeat_age(frame, index).min(*age);
            }
        }
    }
    ages.into_values().filter(|age| *age <= MAX_GUESSED_PERIOD_SECS).max()
}

fn ids_with_age(frame: &RingFrame, ages: RangeInclusive<i64>) -> impl Iterator<Item = &Arc<str>> {
    let entries = frame.roster.entries().iter().enumerate().filter(move |(index, _)| {
        frame.state(*index) != DisplayedState::Unhealthy && ages.contains(&heartbeat_age(frame, *index))
    });
    entries.map(|(_, entry)| &entry.id)
}

/// Against this machine's clock.
pub(super) fn clock_offset_millis(frame: &RingFrame) -> i64 {
    ((frame.now().unix_nanos() - frame.at.unix_nanos()) / 1_000_000) as i64
}

pub(super) fn have_one_clock(frame: &RingFrame, other: &RingFrame) -> bool {
    is_clock_near(frame, clock_offset_millis(other))
}

pub(super) fn is_clock_near(frame: &RingFrame, offset_millis: i64) -> bool {
    clock_offset_millis(frame).abs_diff(offset_millis) < MAX_CLOCK_GAP_MILLIS
}
