//! Sorts the recent answers of one address into copies of the ring. Behind a gateway, each answer may come from
//! another pod, and none says from which.

mod line;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

pub use line::could_follow;
use line::{Line, heard_ids};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::internal::sort;

use super::access::address::is_relayed;
use super::history::{ChangeKind, RingFrame};
use super::watch::{Source, SourceKind};

const SHOWN_ANSWERS: usize = 12;
/// If a gateway picks among three pods at random, this many answers hardly ever lack one of them.
pub const COMPARED_ANSWERS: usize = 24;
const MAX_ANSWER_AGE: Duration = Duration::from_secs(150);
/// Failed requests in a row may all have gone to one pod for this long, and for longer once some have alternated with
/// good answers.
const MAX_FIRST_SILENCE: Duration = Duration::from_secs(18);
const MAX_LATER_SILENCE: Duration = Duration::from_secs(30);
/// Each page is read at its own time, and may come from a pod that gossip hasn't reached.
const JOIN_LAG: Duration = Duration::from_secs(15);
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
    /// Whether nothing ties the address to one process.
    pub may_be_gateway: bool,
    /// The oldest first. Of failures in a row, a history only keeps the first and the last.
    pub recent: Vec<Answer>,
    /// The majority's first, and then those that are known to be separate from it.
    pub copies: Vec<RingCopy<'a>>,
    /// The majority's answers that have the clock of its latest.
    agreeing: Vec<&'a RingFrame>,
    source: &'a Source,
    at: WallTime,
}

pub(crate) fn may_be_gateway(source: &Source, frame: &RingFrame, at: WallTime) -> bool {
    let is_pod = is_relayed(&source.address) && !source.name.contains([':', '.']);
    let has_own_metrics = match source.history.metrics_at(at) {
        Some(metrics) => !metrics.counters.leads_to_several(),
        None => source.metrics.is_some(),
    };
    source.kind != SourceKind::Given
        && !is_pod
        && !has_own_metrics
        && source.own_instance_index(frame).is_none()
}

impl<'a> Answers<'a> {
    /// `None` before the first ring.
    pub fn at(source: &'a Source, at: WallTime) -> Option<Self> {
        let latest = source.history.frame_at(at).filter(|frame| frame.at <= at)?;
        let may_be_gateway = may_be_gateway(source, latest, at);
        let past = source.history.frames().rev().skip_while(|frame| frame.at > at);
        let is_recent = |frame: &&RingFrame| latest.at.since(frame.at) <= Some(MAX_ANSWER_AGE);
        let mut frames: Vec<_> = past.take(COMPARED_ANSWERS).take_while(is_recent).collect();
        frames.reverse();

        let (main, others) =
            if may_be_gateway { line::sort_out(&frames)? } else { (Line::of(&frames)?, Vec::new()) };
        let mut copies = vec![RingCopy { frame: main.latest(), members: Vec::new(), clock_offset_secs: 0 }];
        let mut kinds: BTreeMap<_, _> = main.frames().map(|frame| (frame.at, AnswerKind::Copy(0))).collect();
        for other in others.iter().filter(|other| other.is_separate_from(&main)) {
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
        copies[0].members = heard_ids(main.latest()).filter(|id| !is_elsewhere(id)).cloned().collect();

        let kind_of = |frame: &RingFrame| kinds.get(&frame.at).copied().unwrap_or(AnswerKind::Other);
        let mut recent: Vec<_> = frames.iter().map(|it| Answer { at: it.at, kind: kind_of(it) }).collect();
        recent.extend(
            failure_times(source, frames[0].at, at).map(|at| Answer { at, kind: AnswerKind::Failed }),
        );
        sort::by_key(&mut recent, |answer| answer.at);
        recent.drain(..recent.len().saturating_sub(SHOWN_ANSWERS));

        // Any other answer may be from a pod that is cut off, whose heartbeats would make the ring look whole.
        frames.retain(|frame| {
            kind_of(frame) == AnswerKind::Copy(0) && line::have_one_clock(frame, main.latest())
        });
        Some(Self { may_be_gateway, recent, copies, agreeing: frames, source, at })
    }

    /// The majority's latest ring, with any newer heartbeats in earlier answers. Otherwise one pod that lags
    /// would make all others look late.
    pub fn majority_frame(&self) -> RingFrame {
        let frame = self.copies[0].frame;
        if !self.may_be_gateway {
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

    /// Whether an ingester has joined so lately that the address's other pages may not know it yet.
    pub fn has_new_member(&self) -> bool {
        let changes = self.source.history.changes().rev().skip_while(|change| change.at > self.at);
        let mut recent = changes.take_while(|change| self.at.since(change.at) < Some(JOIN_LAG));
        self.may_be_gateway && recent.any(|change| matches!(change.what, ChangeKind::Joined(_)))
    }

    /// Whether the answers can't all be from one pod that has kept running.
    pub fn are_of_several_pods(&self) -> bool {
        self.copies.len() > 1
            || self.recent.iter().any(|it| it.kind == AnswerKind::Other)
            || self.has_silent_pod()
    }

    /// Whether the address counts as responding although its latest requests failed, because they may all have gone
    /// to one pod.
    pub fn may_hide_other_pods(&self) -> bool {
        let last_answer = self.last_answered_at();
        let has_alternated = self.failures().any(|failed_at| Some(failed_at) < last_answer);
        let limit = if has_alternated { MAX_LATER_SILENCE } else { MAX_FIRST_SILENCE };
        let is_alone = self.copies.len() == 1 && self.copies[0].frame.roster.entries().len() <= 1;
        self.may_be_gateway && !is_alone && last_answer.and_then(|at| self.at.since(at)) < Some(limit)
    }

    /// Whether requests fail between good answers, since the last pod came back.
    pub fn has_silent_pod(&self) -> bool {
        let changes = self.source.history.changes().rev().skip_while(|change| change.at > self.at);
        let mut changes =
            changes.take_while(|change| self.recent.first().is_some_and(|it| change.at >= it.at));
        let arrival = changes.find(|it| matches!(it.what, ChangeKind::Joined(_) | ChangeKind::Registered));
        let failures: Vec<_> = self.failures().filter(|at| arrival.is_none_or(|it| *at > it.at)).collect();
        let last_answer = self.last_answered_at();
        self.may_be_gateway && failures.len() > 1 && Some(failures[0]) < last_answer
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
