//! How often a watched cluster sends heartbeats, and when they are overdue.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use super::history::{RingFrame, SourceHistory};
use super::watch::Source;

const MAX_FRAMES: usize = 40;
/// One source may be cut off, but more than a few only cost time.
const MAX_SOURCES: usize = 4;
/// Rarer polls would measure their own interval.
const MAX_POLL_GAP: Duration = Duration::from_secs(16);
/// Below Loki's shortest default, the delays of gossip would count as missed heartbeats.
const MIN_PERIOD_SECS: i64 = 5;
pub(crate) const MAX_PERIOD_SECS: i64 = 3_600;
/// All ingesters have the same period, so a few of them show it.
const SAMPLED_ENTRIES: usize = 12;

/// The heartbeat period of the ingesters, as seen until `at`.
pub fn cluster_period<'a>(sources: impl IntoIterator<Item = &'a Source>, at: WallTime) -> Option<Duration> {
    let ingester_rings = sources.into_iter().filter(|source| !source.has_other_ring());
    ingester_rings.filter_map(|source| period(&source.history, at)).take(MAX_SOURCES).max()
}

/// The usual time between two heartbeats, in seconds.
pub(crate) fn interval_secs(history: &SourceHistory, at: WallTime) -> Option<i64> {
    typical_interval(&mut renewals(history, at, SAMPLED_ENTRIES))
}

fn typical_interval(renewals: &mut [Renewal<'_>]) -> Option<i64> {
    sort::by_key(renewals, |renewal| renewal.interval);
    // A single interval may span a heartbeat that gossip has lost, or a restart.
    Some(renewals.get(renewals.len().checked_sub(2)? / 2)?.interval.clamp(MIN_PERIOD_SECS, MAX_PERIOD_SECS))
}

/// It is longer than the configured period if some heartbeats always look old, as those of a slow clock do.
fn period(history: &SourceHistory, at: WallTime) -> Option<Duration> {
    let mut renewals = renewals(history, at, usize::MAX);
    let typical = typical_interval(&mut renewals)?;

    let mut usual_ages = BTreeMap::new();
    for renewal in renewals.iter().filter(|renewal| renewal.interval <= typical) {
        let age = usual_ages.entry(renewal.id).or_insert(renewal.age);
        *age = renewal.age.min(*age);
    }
    // Heartbeats are rounded down to seconds.
    let oldest = usual_ages.into_values().max()?.saturating_sub(1);
    Some(Duration::from_secs(typical.max(oldest).min(MAX_PERIOD_SECS) as u64))
}

/// One heartbeat that replaces another. Times are in seconds.
struct Renewal<'a> {
    id: &'a str,
    interval: i64,
    /// How old the previous one was when it was last seen.
    age: i64,
}

/// Only the newest heartbeat of each ingester counts. Behind a gateway, the step from a stale copy to a fresh one
/// would otherwise pass for a long period.
fn renewals(history: &SourceHistory, at: WallTime, max_entries: usize) -> Vec<Renewal<'_>> {
    let frames: Vec<_> = history.frames().rev().skip_while(|frame| frame.at > at).take(MAX_FRAMES).collect();
    let mut newest = BTreeMap::new();
    let mut renewals = Vec::new();

    for frame in frames.into_iter().rev() {
        for (index, entry) in frame.roster.entries().iter().enumerate().take(max_entries) {
            let known = newest.entry(&entry.id).or_insert((frame, index));
            let (older, older_index) = *known;
            let interval = frame.heartbeat(index).saturating_sub(older.heartbeat(older_index));

            if interval > 0 && frame.at.since(older.at) <= Some(MAX_POLL_GAP) {
                renewals.push(Renewal { id: &entry.id, interval, age: heartbeat_age(older, older_index) });
            }
            if interval >= 0 {
                *known = (frame, index);
            }
        }
    }
    renewals
}

pub(crate) fn heartbeat_age(frame: &RingFrame, index: usize) -> i64 {
    frame.now().unix_secs().saturating_sub(frame.heartbeat(index))
}

/// Gossip loses a heartbeat now and then. An older one than this means that two in a row are missing.
pub fn max_age_after_one_loss(period: Duration) -> Duration {
    2 * period + Duration::from_secs(1)
}

/// How long after the latest response another one could show a second missing heartbeat, if one is missing already.
pub fn time_until_overdue(history: &SourceHistory) -> Option<Duration> {
    let frame = history.latest_frame()?;
    let period = period(history, frame.at)?;
    let max_age = max_age_after_one_loss(period).as_secs() as i64;
    let late_ages = period.as_secs() as i64 + 2..=max_age;
    let ages = (0..frame.roster.entries().len()).map(|index| heartbeat_age(frame, index));
    let oldest = ages.filter(|age| late_ages.contains(age)).max()?;
    Some(Duration::from_secs((max_age + 1 - oldest) as u64))
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::ring::InstanceDesc;

    use super::*;
    use crate::endpoints::ring::RingPage;

    const END: i64 = 1_000_120;

    /// Polls one ingester for two minutes. `heartbeat` gives its last heartbeat at each time.
    fn watch(interval: usize, heartbeat: impl Fn(i64) -> i64) -> SourceHistory {
        let mut history = SourceHistory::default();
        for now in (END - 120..=END).step_by(interval) {
            let entry = InstanceDesc { timestamp: heartbeat(now), ..InstanceDesc::default() };
            let desc = [("a".to_owned(), entry)].into_iter().collect();
            let page = RingPage { desc, now: None, reported: BTreeMap::new(), tombstones: Vec::new() };
            history.record(WallTime::from_unix_secs(now), &page, Duration::MAX);
        }
        history
    }

    fn period_secs(history: &SourceHistory) -> Option<u64> {
        Some(period(history, WallTime::from_unix_secs(END))?.as_secs())
    }

    #[test]
    fn the_period_is_measured_unless_polls_are_too_rare() {
        for period in [5, 15, 30] {
            assert_eq!(period_secs(&watch(5, |now| now - now % period)), Some(period as u64));
        }
        assert_eq!(period_secs(&watch(30, |now| now - now % 5)), None);
    }

    #[test]
    fn heartbeats_that_always_look_old_are_given_more_time() {
        assert_eq!(period_secs(&watch(5, |now| now - 13)), Some(12));
    }

    #[test]
    fn only_a_missing_heartbeat_calls_for_an_early_poll() {
        assert_eq!(time_until_overdue(&watch(5, |now| now - 4)), None);
        assert_eq!(time_until_overdue(&watch(5, |now| now.min(END - 5) - 4)), Some(Duration::from_secs(3)));
    }
}
