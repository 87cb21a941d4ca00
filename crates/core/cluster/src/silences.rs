//! The times in which watched ingesters gave no sign of life. A pod that crashes keeps its ring entry, so a crash loop
//! only shows as one silence after another.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::history::{RingFrame, SourceHistory};
use super::rhythm::{self, heartbeat_age, max_age_after_one_loss};
use super::watch::Source;

/// It holds two of the longest pauses that Kubernetes makes between restarts.
const WINDOW: Duration = Duration::from_secs(12 * 60);
/// A process that has run for this long has recovered.
const MIN_UPTIME: Duration = Duration::from_secs(60);
/// One source may be the pod that restarts, but more than a few only cost time.
const MAX_SOURCES: usize = 4;

/// By this machine's clock.
#[derive(Debug, Clone, Copy)]
struct Silence {
    start: WallTime,
    end: Option<WallTime>,
}

#[derive(Debug, Default)]
pub struct Silences {
    /// The ingesters that went silent again soon after they were back, and haven't recovered since.
    pub looping: BTreeSet<Arc<str>>,
    /// When the heartbeats of any ingester last resumed.
    pub resumed_at: Option<WallTime>,
}

impl Silences {
    pub fn at(sources: &[&Source], at: WallTime) -> Self {
        let mut found = Self::default();
        let Some(period) = rhythm::cluster_period(sources.iter().copied(), at) else { return found };
        let max_age = max_age_after_one_loss(period).as_secs() as i64;
        let start = at.add_nanos(-(WINDOW.as_nanos() as i64));
        let sources = sources.iter().filter(|source| !source.has_other_ring());

        let mut frames = Vec::new();
        for source in sources.clone().take(MAX_SOURCES) {
            let past = source.history.frames().rev().skip_while(|frame| frame.at > at);
            frames.extend(past.take_while(|frame| frame.at > start));
        }
        // A pod that is cut off or has just started says nothing about the others.
        frames.retain(|frame| late_ids(frame, max_age).count() * 2 <= frame.roster.entries().len());
        frames.retain(|frame| frame.roster.entries().len() > 1);
        sort::by_key(&mut frames, |frame| frame.at);

        let suspects: BTreeSet<_> = frames.iter().flat_map(|frame| late_ids(frame, max_age)).collect();
        for id in suspects {
            let silences = in_heartbeats(&frames, id, max_age);
            found.resumed_at = found.resumed_at.max(silences.iter().filter_map(|silence| silence.end).max());
            if is_looping(&silences, at) {
                found.looping.insert(id.clone());
            }
        }
        for source in sources {
            if let Some(id) = source.own_id(at)
                && is_looping(&in_polls(&source.history, id, start, at), at)
            {
                found.looping.insert(id.clone());
            }
        }
        found
    }
}

fn late_ids(frame: &RingFrame, max_age: i64) -> impl Iterator<Item = &Arc<str>> {
    let entries = frame.roster.entries().iter().enumerate();
    entries.filter(move |(index, _)| heartbeat_age(frame, *index) > max_age).map(|(_, entry)| &entry.id)
}

/// Those since the ingester last left cleanly, oldest first.
fn in_heartbeats(frames: &[&RingFrame], id: &str, max_age: i64) -> Vec<Silence> {
    /// Gossip can also lose two heartbeats in a row, which makes a gap that is only a little longer than `max_age`.
    const MARGIN_SECS: i64 = 4;

    let mut silences = Vec::<Silence>::new();
    let mut newest = i64::MIN;
    let mut late_since = None;

    for frame in frames {
        let Some(index) = frame.roster.index_of(id).filter(|it| frame.state(*it) != DisplayedState::LEAVING)
        else {
            silences.clear();
            late_since = None;
            continue;
        };
        newest = newest.max(frame.heartbeat(index));
        let now = frame.now().unix_secs();
        let is_late = now.saturating_sub(newest) > max_age;
        if is_late {
            late_since.get_or_insert((frame.at, newest));
        }

        let Some((start, last_heartbeat)) = late_since else { continue };
        silences.pop_if(|silence| silence.end.is_none());
        let gap = if is_late { now } else { newest }.saturating_sub(last_heartbeat);
        if gap > max_age + MARGIN_SECS {
            silences.push(Silence { start, end: (!is_late).then_some(frame.at) });
        }
        if !is_late {
            late_since = None;
        }
    }
    silences
}

/// An ingester's own address shows a crash before any heartbeat is missing. The first silence only counts if a
/// new process took over the old entry, because the way to the pod may have failed instead.
fn in_polls(history: &SourceHistory, id: &str, start: WallTime, at: WallTime) -> Vec<Silence> {
    let started_at = |time| history.metrics_at(time)?.value("process_start_time_seconds");
    let registered_at = |time| {
        let roster = &history.frame_at(time)?.roster;
        Some(roster.entries()[roster.index_of(id)?].registered_timestamp)
    };

    let runs = history.failure_runs(start, at);
    let next_starts = runs.iter().skip(1).map(|run| Some(*run.start())).chain([None]);
    let mut silences = Vec::new();
    for (run, next_start) in runs.iter().zip(next_starts) {
        let (before, after) = (*run.start(), next_start.unwrap_or(at));
        let is_ongoing = next_start.is_none() && history.failure_at(at).is_some();
        let is_new_process = started_at(before).is_some_and(|old| started_at(after) > Some(old));
        let has_crashed =
            is_new_process && registered_at(before).is_some_and(|old| registered_at(after) == Some(old));

        silences.push(Silence { start: before, end: (!is_ongoing).then_some(*run.end()) });
        // Once a loop has begun, a process may end before its metrics are read.
        if !has_crashed && !is_looping(&silences, before) {
            silences.clear();
        }
    }
    silences
}

fn is_looping(silences: &[Silence], at: WallTime) -> bool {
    let is_soon_after =
        |silence: &Silence, time: WallTime| silence.end.is_none_or(|end| time.since(end) < Some(MIN_UPTIME));

    matches!(silences, [.., earlier, last] if is_soon_after(earlier, last.start) && is_soon_after(last, at))
}
