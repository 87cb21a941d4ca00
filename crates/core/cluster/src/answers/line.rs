//! A line of answers, each of which could have followed from the one before, as those of one pod do.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use super::freshness::{Freshness, clock_offset_millis, have_one_clock, is_clock_near};
use crate::history::RingFrame;

/// Each pod of a rollout can return an empty ring as it starts.
const MIN_EMPTY_ANSWERS: usize = 4;
/// A new process finds a running cluster within this time.
const SETTLE_SECS: i64 = 10;
/// A line stands for the majority until this many answers in a row weren't its own. Twice as many, if it has come back
/// before.
const MAX_MISSED_ANSWERS: usize = 6;
const MAX_MAJORITY_AGE: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub(super) struct Line<'a> {
    /// It is never empty, and has the oldest first.
    frames: Vec<&'a RingFrame>,
    freshness: Freshness,
}

/// Returns the majority's line, and the others.
pub(super) fn sort_out<'a>(
    frames: &[&'a RingFrame],
    freshness: Freshness,
) -> Option<(Line<'a>, Vec<Line<'a>>)> {
    let mut lines = Vec::<Line<'_>>::new();
    for &frame in frames {
        let fresh = freshness.fresh_ids(frame);
        let likeness = |line: &&mut Line<'_>| {
            let other = freshness.fresh_ids(line.latest());
            let shared_count = other.iter().filter(|id| fresh.binary_search(id).is_ok()).count();
            (Reverse(fresh.len() + other.len() - 2 * shared_count), line.latest().at)
        };
        match lines
            .iter_mut()
            .filter(|line| freshness.could_follow(line.latest(), frame) && !line.has_outrun(frame))
            .max_by_key(likeness)
        {
            Some(line) => line.frames.push(frame),
            None => lines.push(Line { frames: vec![frame], freshness }),
        }
    }

    let newest_at = frames.last()?.at;
    let is_current = |line: &Line<'_>| {
        let latest = line.latest();
        let mut later = lines.iter().map(Line::latest).filter(|other| other.at > latest.at);
        let has_returned =
            lines.iter().any(|other| !std::ptr::eq(other, line) && other.frames[0].at < latest.at);
        let missed_count = frames.iter().filter(|frame| frame.at > latest.at).count();
        missed_count <= MAX_MISSED_ANSWERS * if has_returned { 2 } else { 1 }
            && newest_at.since(latest.at) <= Some(MAX_MAJORITY_AGE)
            && !later.any(|other| freshness.could_follow(latest, other))
    };
    let (main, _) =
        lines.iter().enumerate().filter(|(_, line)| is_current(line)).max_by_key(|(_, line)| {
            let has_our_clock = is_clock_near(line.latest(), 0);
            let heard = || freshness.heard_ids(line.latest());
            // Equal sides mustn't take turns.
            (
                freshness.fresh_ids(line.latest()).len(),
                heard().count(),
                has_our_clock,
                Reverse(heard().next()),
            )
        })?;
    Some((lines.remove(main), lines))
}

impl<'a> Line<'a> {
    pub(super) fn of(frames: &[&'a RingFrame], freshness: Freshness) -> Option<Self> {
        (!frames.is_empty()).then(|| Self { frames: frames.to_vec(), freshness })
    }

    pub(super) fn frames(&self) -> impl DoubleEndedIterator<Item = &'a RingFrame> + Clone {
        self.frames.iter().copied()
    }

    pub(super) fn latest(&self) -> &'a RingFrame {
        self.frames[self.frames.len() - 1]
    }

    /// The ingesters whose heartbeats arrive in this copy.
    pub(super) fn side(&self) -> Vec<Arc<str>> {
        self.freshness.fresh_ids(self.latest()).into_iter().cloned().collect()
    }

    /// Whether `frame` is a stale copy: it has no fresh heartbeat, and an earlier answer had newer ones. Such a copy falls
    /// behind slowly, so each of its answers could follow from the one before.
    fn has_outrun(&self, frame: &RingFrame) -> bool {
        let entries = frame.roster.entries();
        let is_newer = |earlier: &RingFrame| {
            let newer = entries.iter().enumerate().filter(|(index, entry)| {
                earlier
                    .roster
                    .index_of(&entry.id)
                    .is_some_and(|it| earlier.heartbeat(it) > frame.heartbeat(*index))
            });
            newer.count() * 2 > entries.len()
        };
        self.freshness.fresh_ids(frame).is_empty()
            && self.frames().filter(|it| it.at < frame.at).any(is_newer)
    }

    /// It is rounded, because the time that an answer takes varies.
    pub(super) fn clock_offset_from(&self, main: &Self) -> i64 {
        let median = |line: &Self| {
            let mut offsets: Vec<_> = line.frames().map(clock_offset_millis).collect();
            sort::by(&mut offsets, Ord::cmp);
            offsets[offsets.len() / 2]
        };
        if have_one_clock(self.latest(), main.latest()) {
            return 0;
        }
        (median(self).saturating_sub(median(main)) as f64 / 5_000.0).round() as i64 * 5
    }

    /// One pod that has just started or was paused also gives an odd answer, so the lines have to alternate.
    /// `failed_at` is when a request last failed, as it does before either.
    pub(super) fn is_separate_from(&self, main: &Self, failed_at: Option<WallTime>) -> bool {
        let latest = self.latest();
        let side = self.freshness.fresh_ids(latest);
        let Some(first) = self.frames().find(|frame| self.freshness.fresh_ids(frame) == side) else {
            return false;
        };
        let do_alternate = first.at < main.latest().at && main.frames[0].at < latest.at;

        let before = main.frames().rfind(|frame| frame.at < latest.at);
        let after = main.frames().find(|frame| frame.at > latest.at);
        let do_conflict = before.is_some_and(|before| !self.freshness.could_follow(before, latest))
            || after.is_some_and(|after| !self.freshness.could_follow(latest, after))
            || main.has_outrun(latest);

        let now = latest.now().unix_secs();
        let is_settled = !side.is_empty()
            && side
                .iter()
                .all(|id| now.saturating_sub(registration(latest, id).unwrap_or(now)) >= SETTLE_SECS);
        let lacks_others =
            self.freshness.heard_ids(main.latest()).any(|id| latest.roster.index_of(id).is_none());
        let has_lasted = latest.at.unix_secs() - first.at.unix_secs() >= SETTLE_SECS;
        // Among many pods, one that is cut off may only answer once.
        let is_still_unheard = main.latest().at.unix_secs() - first.at.unix_secs() >= SETTLE_SECS
            && self.freshness.heard_ids(main.latest()).all(|id| !side.contains(&id));
        let stands_apart = first.at < latest.at
            || lacks_others
            || is_still_unheard
            || !have_one_clock(latest, main.latest());
        let is_sure = if latest.roster.entries().is_empty() {
            has_lasted && self.frames().filter(|it| Some(it.at) > failed_at).count() >= MIN_EMPTY_ANSWERS
        } else if side.is_empty() {
            // Nothing else shows that such a copy has caught up.
            let is_recent = main.frames().filter(|it| it.at > latest.at).count() <= 2 * MAX_MISSED_ANSWERS;
            is_recent && (has_lasted || failed_at.is_none() && have_one_clock(latest, main.latest()))
        } else {
            has_lasted || is_settled && stands_apart
        };

        do_alternate && do_conflict && is_sure && !self.has_merged_into(main, before)
    }

    /// Whether the majority has begun to hear this side since `before`.
    fn has_merged_into(&self, main: &Self, before: Option<&RingFrame>) -> bool {
        let latest = self.latest();
        let side = self.freshness.fresh_ids(latest);
        let hears_side = |frame: &RingFrame| {
            let fresh = self.freshness.fresh_ids(frame);
            // An older registration is that of a process that has ended.
            let is_same_process = |id| registration(frame, id) >= registration(latest, id);
            side.iter().all(|id| {
                fresh.binary_search(id).is_ok() && (is_same_process(id) || !have_one_clock(frame, latest))
            })
        };
        let mut since = main.frames().filter(|frame| before.is_none_or(|before| frame.at >= before.at));
        main.latest().at > latest.at && hears_side(main.latest()) && !since.all(hears_side)
    }
}

fn registration(frame: &RingFrame, id: &str) -> Option<i64> {
    Some(frame.roster.entries()[frame.roster.index_of(id)?].registered_timestamp)
}
