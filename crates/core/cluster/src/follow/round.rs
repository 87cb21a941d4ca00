//! Chooses which pods to ask in one round, and for what.
//!
//! Each pod returns the whole ring, so asking all of them costs the square of their number: 140 MB for 300
//! pods. In a large cluster only a few are asked for their ring, and the others take turns to answer `/ready`.

use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use super::pod::{FollowedPod, elapsed};

/// How many ring entries one round may fetch, which is enough for all rings of 32 pods.
const MAX_ENTRIES: usize = 1_024;
const MIN_RINGS: usize = 6;
/// This many of the compared rings are those of other pods in each round.
const ROTATING_RINGS: usize = 2;
/// `/memberlist` has all rings in it, so only the pods of a cluster up to this size are asked for it.
const MAX_PODS_WITH_MEMBERS: usize = 12;
/// The rate at which the other pods are asked in turn, and at which suspicious or new ones are asked besides.
const TURNS_PER_SECOND: usize = 6;
const URGENT_PER_SECOND: usize = 4;
/// A pod's turn doesn't come again sooner than this.
const MIN_TURN_GAP: Duration = Duration::from_secs(30);

/// The requests to one pod: `/ready`, and if it answers, the pages named here.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visit {
    pub pod: String,
    pub ring_path: String,
    pub wants_ring: bool,
    pub wants_members: bool,
    pub wants_partitions: bool,
    /// Whether there is a reason to expect that the pod hangs.
    pub(super) may_hang: bool,
}

/// The indices of the pods whose rings are compared. In a large cluster these are the pod whose ring is
/// `shown`, suspicious ones, the first ones, which have a history without gaps, and a few in rotation.
pub(super) fn choose_compared(pods: &[FollowedPod], shown: Option<&str>) -> Vec<usize> {
    let askable: Vec<_> = (0..pods.len()).filter(|&index| pods[index].ring_path.is_some()).collect();
    let count = (MAX_ENTRIES / askable.len().max(1)).max(MIN_RINGS);
    if askable.len() <= count {
        return askable;
    }
    let candidates = || askable.iter().copied().filter(|&index| pods[index].may_show_ring());
    let mut in_rotation: Vec<_> = candidates().collect();
    sort::by_key(&mut in_rotation, |&index| pods[index].ring_asked_at);
    let shown = candidates().filter(|&index| Some(&*pods[index].name) == shown);
    let (suspects, others) = candidates().partition::<Vec<_>, _>(|&index| pods[index].is_suspicious());
    let suspects = suspects.into_iter().filter(|&index| pods[index].has_answered()).take(count / 3);
    let mut chosen = Vec::new();
    let mut fill = |indices: Vec<usize>, limit: usize| {
        for index in indices {
            if chosen.len() < limit && !chosen.contains(&index) {
                chosen.push(index);
            }
        }
    };
    fill(shown.chain(suspects).chain(others).collect(), count - ROTATING_RINGS);
    fill(in_rotation, count);
    chosen
}

/// The visits of one round, the most important first. One pod is asked for the partitions.
pub(super) fn plan_visits(
    pods: &[FollowedPod],
    now: WallTime,
    interval: Duration,
    partition_reader: Option<&str>,
) -> Vec<Visit> {
    let mut askable: Vec<_> = pods.iter().filter(|pod| pod.ring_path.is_some()).collect();
    // If a round runs out of time, the next one begins with the pods that were left.
    sort::by_key(&mut askable, |pod| pod.asked_at);
    let wants_members = askable.len() <= MAX_PODS_WITH_MEMBERS;
    let (compared, others) = askable.into_iter().partition::<Vec<_>, _>(|pod| pod.is_compared);
    let (mut urgent, calm) = others.into_iter().partition::<Vec<_>, _>(|pod| pod.is_suspicious());
    let seconds = interval.as_secs().max(1) as usize;
    urgent.truncate(URGENT_PER_SECOND * seconds);
    let (unasked, asked) = calm.into_iter().partition::<Vec<_>, _>(|pod| pod.last_reply.is_none());
    let spare_count = unasked.len().min(URGENT_PER_SECOND * seconds - urgent.len());
    let is_due = |pod: &&FollowedPod| pod.asked_at.is_none_or(|at| elapsed(now, at) >= MIN_TURN_GAP);
    let in_turn = unasked.into_iter().chain(asked.into_iter().filter(is_due));
    let in_turn = in_turn.take(TURNS_PER_SECOND * seconds + spare_count);
    let to_visit = |pod: &FollowedPod| Visit {
        pod: pod.name.clone(),
        ring_path: pod.ring_path.clone().unwrap_or_default(),
        wants_ring: pod.is_compared,
        wants_members,
        wants_partitions: Some(&*pod.name) == partition_reader,
        may_hang: pod.is_silent() || pod.looks_unwell && !pod.has_answered(),
    };
    compared.into_iter().chain(urgent).chain(in_turn).map(to_visit).collect()
}
