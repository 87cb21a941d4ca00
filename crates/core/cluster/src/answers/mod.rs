//! Sorts the recent answers of one address into copies of the ring. Behind a gateway, each answer may come from
//! another pod, and none says from which.

mod address;
mod freshness;
mod line;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

pub use address::AddressKind;
pub use freshness::{COMPARED_ANSWERS, Freshness};
use line::Line;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::history::{ChangeKind, RingFrame};
use super::rhythm::{self, heartbeat_age};
use super::watch::Source;

const SHOWN_ANSWERS: usize = 12;
/// Fewer answers in a row may all be from one of three pods. There are often only two read pods or distributors, for
/// which it takes twice as many.
const CONFIRMING_ANSWERS: usize = 6;
const MAX_ANSWER_AGE: Duration = Duration::from_secs(150);
/// Failed requests in a row may all have gone to one pod for this long, and for longer once some have alternated with
/// good answers.
const MAX_FIRST_SILENCE: Duration = Duration::from_secs(18);
const MAX_LATER_SILENCE: Duration = Duration::from_secs(30);
/// Every healthy ingester sends a heartbeat within this time.
const ADVANCE_WINDOW: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnswerKind {
    /// An index into `Answers::copies`.
    Copy(usize),
    /// It differs, but not as a copy that is known to be separate.
    Other,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answer {
    pub at: WallTime,
    pub kind: AnswerKind,
}

#[derive(Debug, Clone)]
pub struct RingCopy<'a> {
    /// Its latest answer.
    pub frame: &'a RingFrame,
    /// The ingesters on its side: those whose heartbeats arrive there.
    pub members: Vec<Arc<str>>,
    /// How far its clock is ahead of the first copy's. 0 unless that is enough to matter.
    pub clock_offset_secs: i64,
}

#[derive(Debug, Clone)]
pub struct Answers<'a> {
    pub address: AddressKind,
    pub freshness: Freshness,
    /// The oldest first. Of failures in a row, a history only keeps the first and the last.
    pub recent: Vec<Answer>,
    /// The majority's first, and then those that are known to be separate from it.
    pub copies: Vec<RingCopy<'a>>,
    /// The majority's answers that have the clock of its latest.
    agreeing: Vec<&'a RingFrame>,
    source: &'a Source,
    at: WallTime,
}

impl<'a> Answers<'a> {
    /// `None` before the first ring.
    pub fn at(source: &'a Source, at: WallTime) -> Option<Self> {
        let latest = source.history.frame_at(at).filter(|frame| frame.at <= at)?;
        let address = AddressKind::of(source, at);
        let freshness = Freshness::of(&source.history, at);
        let past = source.history.frames().rev().skip_while(|frame| frame.at > at);
        let is_recent = |frame: &&RingFrame| latest.at.since(frame.at) <= Some(MAX_ANSWER_AGE);
        let mut frames: Vec<_> = past.take(COMPARED_ANSWERS).take_while(is_recent).collect();
        frames.reverse();

        let (main, others) = if address.is_one_process() {
            (Line::of(&frames, freshness)?, Vec::new())
        } else {
            line::sort_out(&frames, freshness)?
        };
        let failed_at = failure_times(source, frames[0].at, at).max();
        let mut copies = vec![RingCopy { frame: main.latest(), members: Vec::new(), clock_offset_secs: 0 }];
        let mut kinds: BTreeMap<_, _> = main.frames().map(|frame| (frame.at, AnswerKind::Copy(0))).collect();
        for other in others.iter().filter(|other| other.is_separate_from(&main, failed_at)) {
            let members = other.side();
            let known = copies.iter().skip(1).position(|copy| copy.members == members);
            let index = known.map_or(copies.len(), |index| index + 1);
            if known.is_none() {
                let clock_offset_secs = other.clock_offset_from(&main);
                copies.push(RingCopy { frame: other.latest(), members, clock_offset_secs });
            }
            kinds.extend(other.frames().map(|frame| (frame.at, AnswerKind::Copy(index))));
        }
        let is_elsewhere = |id: &Arc<str>| copies.iter().any(|copy| copy.members.contains(id));
        copies[0].members =
            freshness.heard_ids(main.latest()).filter(|id| !is_elsewhere(id)).cloned().collect();

        let kind_of = |frame: &RingFrame| kinds.get(&frame.at).copied().unwrap_or(AnswerKind::Other);
        let mut recent: Vec<_> = frames.iter().map(|it| Answer { at: it.at, kind: kind_of(it) }).collect();
        recent.extend(
            failure_times(source, frames[0].at, at).map(|at| Answer { at, kind: AnswerKind::Failed }),
        );
        sort::by_key(&mut recent, |answer| answer.at);
        recent.drain(..recent.len().saturating_sub(SHOWN_ANSWERS));

        // Any other answer may be from a pod that is cut off, whose heartbeats would make the ring look whole.
        frames.retain(|frame| {
            kind_of(frame) == AnswerKind::Copy(0) && freshness::have_one_clock(frame, main.latest())
        });
        let do_rings_differ = copies.len() > 1 || recent.iter().any(|it| it.kind == AnswerKind::Other);
        let mut answers = Self { address, freshness, recent, copies, agreeing: frames, source, at };
        if do_rings_differ || answers.has_silent_pod(None) {
            answers.address = AddressKind::Several;
        }
        Some(answers)
    }

    /// The majority's latest ring, with any newer heartbeats in earlier answers. Otherwise one pod that lags
    /// would make all others look late.
    pub fn majority_frame(&self) -> RingFrame {
        let frame = self.copies[0].frame;
        if self.address.is_one_process() {
            return frame.clone();
        }

        let newest = |(index, id): (usize, &Arc<str>)| {
            let mut newest = (frame.state(index), frame.heartbeat(index));
            for other in self.agreeing.iter().filter(|other| other.at <= frame.at) {
                if let Some(index) = other.roster.index_of(id)
                    && other.heartbeat(index) > newest.1
                {
                    newest = (other.state(index), other.heartbeat(index));
                }
            }
            newest
        };
        let ids = frame.roster.entries().iter().map(|entry| &entry.id);
        let (states, heartbeats) = ids.enumerate().map(newest).unzip();
        RingFrame::from_parts(frame.at, frame.server_now, Arc::clone(&frame.roster), states, heartbeats)
            .unwrap_or_else(|| frame.clone())
    }

    /// Whether the address's `/memberlist` can be read together with its ring. It may be from another pod, which is cut
    /// off or hasn't heard of a join yet.
    pub fn does_memberlist_fit(&self) -> bool {
        let Some(list) = &self.source.memberlist else { return false };
        match self.address {
            AddressKind::OneProcess => true,
            AddressKind::Several => false,
            AddressKind::Unknown => {
                let frame = self.majority_frame();
                let fresh = self.freshness.fresh_ids(&frame);
                let mut entries = frame.roster.entries().iter();
                entries.all(|it| {
                    fresh.binary_search(&&it.id).is_err() || list.member_of(&it.id, &it.addr).is_some()
                })
            }
        }
    }

    /// Whether the address counts as responding although its latest requests failed, because they may all have gone
    /// to one pod.
    pub fn may_hide_other_pods(&self) -> bool {
        let last_answer = self.last_answered_at();
        let has_alternated = self.failures().any(|failed_at| Some(failed_at) < last_answer);
        let limit = if has_alternated { MAX_LATER_SILENCE } else { MAX_FIRST_SILENCE };
        let is_alone = self.copies.len() == 1 && self.copies[0].frame.roster.entries().len() <= 1;
        !self.address.is_one_process()
            && !is_alone
            && last_answer.and_then(|at| self.at.since(at)) < Some(limit)
    }

    /// Whether requests have failed in two separate runs since the last pod came back. One run may be an outage of the
    /// gateway itself. `resumed_at` is when an ingester's heartbeats last resumed.
    pub fn has_silent_pod(&self, resumed_at: Option<WallTime>) -> bool {
        if self.address.is_one_process() || self.failures().next().is_none() {
            return false;
        }
        let history = &self.source.history;
        let start = self.at.add_nanos(-(MAX_ANSWER_AGE.as_nanos() as i64));
        let changes = history.changes().rev().skip_while(|change| change.at > self.at);
        let arrival = (changes.take_while(|change| change.at >= start))
            .find(|change| matches!(change.what, ChangeKind::Joined(_) | ChangeKind::Registered));
        let start = arrival.map_or(start, |change| change.at).max(resumed_at.unwrap_or(start));

        let runs = history.failure_runs(start, self.at);
        runs.iter().filter(|run| run.end().since(*run.start()) <= Some(MAX_LATER_SILENCE)).count() > 1
    }

    /// Whether requests have failed more than once just now, whatever the cause is.
    pub fn do_polls_fail(&self) -> bool {
        self.failures().count() > 1 && self.failures().any(|at| self.at.since(at) <= Some(MAX_LATER_SILENCE))
    }

    /// If most ingesters have missed a heartbeat, the answers since then may all be from one pod that is cut off.
    /// Returns those ingesters, until enough answers agree or Loki marks them all.
    pub fn unconfirmed_losses(&self) -> Option<Vec<Arc<str>>> {
        if self.address.is_one_process() {
            return None;
        }
        let history = &self.source.history;
        let period = rhythm::interval_secs(history, self.at)?;
        let frame = self.majority_frame();
        let entries = frame.roster.entries();
        let late: Vec<_> =
            (0..entries.len()).filter(|index| heartbeat_age(&frame, *index) > period + 1).collect();

        let confirms = |answer: &&RingFrame| {
            let mut indices = late.iter().filter_map(|index| answer.roster.index_of(&entries[*index].id));
            indices.all(|index| heartbeat_age(answer, index) > period)
        };
        let needed = CONFIRMING_ANSWERS * if late.len() == entries.len() { 2 } else { 1 };
        let past = history.frames().rev().skip_while(|answer| answer.at > self.at);
        let is_confirmed = past.take(needed).take_while(confirms).count() == needed
            || late.iter().all(|index| frame.state(*index) == DisplayedState::Unhealthy);

        let are_most_late = late.len() > 1 && late.len() * 2 > entries.len();
        (are_most_late && !is_confirmed)
            .then(|| late.iter().map(|index| entries[*index].id.clone()).collect())
    }

    /// Whether several ingesters are all ACTIVE and heard of, by a clock that runs.
    pub fn look_sound(&self) -> bool {
        let frame = self.copies[0].frame;
        let count = frame.roster.entries().len();
        count > 1
            && self.copies[0].members.len() == count
            && (0..count).all(|index| frame.state(index) == DisplayedState::ACTIVE)
            && self.agreeing.iter().any(|other| other.server_now != frame.server_now)
    }

    /// Whether every ingester of the majority's ring was seen to send a heartbeat.
    pub fn do_heartbeats_advance(&self) -> bool {
        let frame = self.majority_frame();
        let earlier = self.source.history.frame_at(frame.at.add_nanos(-(ADVANCE_WINDOW.as_nanos() as i64)));
        let earlier = self.agreeing.iter().copied().chain(earlier);
        frame.roster.entries().iter().enumerate().all(|(index, entry)| {
            let mut heartbeats =
                earlier.clone().filter_map(|it| Some(it.heartbeat(it.roster.index_of(&entry.id)?)));
            heartbeats.any(|heartbeat| heartbeat < frame.heartbeat(index))
        })
    }

    fn last_answered_at(&self) -> Option<WallTime> {
        self.source.history.frame_at(self.at).map(|frame| frame.at)
    }

    fn failures(&self) -> impl Iterator<Item = WallTime> {
        self.recent.iter().filter(|answer| answer.kind == AnswerKind::Failed).map(|answer| answer.at)
    }
}

fn failure_times(source: &Source, from: WallTime, to: WallTime) -> impl Iterator<Item = WallTime> {
    let past = source.history.failures().rev().skip_while(move |failure| failure.at > to);
    let recent = past
        .take_while(move |failure| to.since(failure.until) <= Some(MAX_ANSWER_AGE) || failure.until >= from);
    let times = recent.flat_map(|it| [Some(it.at), (it.until > it.at).then_some(it.until)]);
    times.flatten().filter(move |at| *at <= to)
}
