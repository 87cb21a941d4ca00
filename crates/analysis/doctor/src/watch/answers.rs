//! The picture of rings that belong to no known pod: the answers of a gateway, or a pasted page.

use std::collections::BTreeSet;

use ringside_cluster::answers::{AnswerKind, Answers as AddressAnswers};
use ringside_cluster::history::RingFrame;
use ringside_cluster::watch::SourceKind;
use ringside_draw::real::live::picture::{AnsweredEntry, AnsweredRing, Answers, Member, RecentAnswer};

use super::copies::{RingCopies, heartbeat_age};
use super::observation::Observation;

pub(super) fn majority_ring(copies: &RingCopies, members: &[Member]) -> AnsweredRing {
    let entries = members.iter().filter_map(|member| {
        let entry = copies.entries.get(&member.name)?;
        Some(AnsweredEntry { member: member.clone(), state: entry.state, heartbeat_age: entry.heartbeat_age })
    });
    AnsweredRing { entries: entries.collect(), lacks: Vec::new(), is_separate: false }
}

/// The answers of the first source that has shown the most rings.
pub(super) fn of_address(
    observation: &Observation<'_>,
    members: &[Member],
    is_stale: bool,
) -> Option<Answers> {
    let sources = observation.sources.iter().filter(|source| !source.has_other_ring());
    let all: Vec<_> = sources.filter_map(|it| Some((*it, AddressAnswers::at(it, observation.at)?))).collect();
    let (source, answers) = all.iter().rev().max_by_key(|(_, answers)| answers.copies.len())?;

    let frames: Vec<_> = match &answers.copies[..] {
        [_] => vec![answers.majority_frame()],
        copies => copies.iter().map(|copy| copy.frame.clone()).collect(),
    };
    let listed: BTreeSet<_> =
        frames.iter().flat_map(|frame| frame.roster.entries()).map(|it| &it.id).collect();
    let to_ring = |frame: &RingFrame| {
        let (present, absent): (Vec<_>, Vec<_>) =
            members.iter().partition(|member| frame.roster.index_of(&member.name).is_some());
        let entries = present.into_iter().filter_map(|member| {
            let index = frame.roster.index_of(&member.name)?;
            let heartbeat_age = heartbeat_age(frame, index);
            Some(AnsweredEntry { member: member.clone(), state: frame.state(index), heartbeat_age })
        });
        let majority = frames[0].roster.entries();
        let shared = majority.iter().filter(|entry| frame.roster.index_of(&entry.id).is_some()).count();
        AnsweredRing {
            entries: entries.collect(),
            lacks: absent
                .into_iter()
                .map(|it| it.name.clone())
                .filter(|name| listed.contains(name))
                .collect(),
            is_separate: 2 * shared < majority.len(),
        }
    };
    let recent = answers.recent.iter().map(|answer| match answer.kind {
        AnswerKind::Copy(copy) => {
            Some(RecentAnswer { copy, ring: to_ring(source.history.frame_at(answer.at)?) })
        }
        AnswerKind::Other | AnswerKind::Failed => None,
    });
    let recent = if source.kind == SourceKind::Given { Vec::new() } else { recent.collect() };
    Some(Answers { rings: frames.iter().map(to_ring).collect(), recent, is_stale })
}
