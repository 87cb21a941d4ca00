//! A heartbeat is stamped with the writer's clock and evaluated with the reader's. Delay can't explain a
//! heartbeat from the future, so one of the two clocks must be wrong. If the heartbeats of all other
//! instances are in the future, it is the reader's clock.

use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::InstanceState;

use crate::rings::ProcessEvidence;
use crate::rings::facts::view::ProcessView;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ClockSkew {
    pub(crate) id: Arc<str>,
    /// By how many seconds the clock is ahead of the others. Negative if it is behind.
    pub(crate) offset_secs: i64,
    pub(crate) isolation: Isolation,
}

impl ClockSkew {
    /// Otherwise the process may just be cut off.
    pub(crate) const fn is_likely(&self) -> bool {
        matches!(self.isolation, Isolation::Connected | Isolation::HeartbeatsMissing)
    }
}

/// Whether an apparent skew may instead mean that the process is cut off, or that all others are down. This
/// ambiguity arises when a process has lost all others at the same time and no other process was queried.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Isolation {
    /// The process isn't cut off, so the skew is real.
    Connected,
    /// The process may be cut off, and there is no memberlist response to confirm it.
    Possible,
    /// The other instances are still in the process's memberlist, so they are running: either its clock is
    /// ahead, or their heartbeats don't arrive.
    HeartbeatsMissing,
    /// The process is cut off: its memberlist has also lost the others, and memberlist doesn't depend on
    /// clocks.
    Confirmed,
}

/// Clocks in a healthy cluster differ by less than this.
const MAX_NORMAL_SKEW_SECS: i64 = 10;
/// The heartbeats of running instances differ by up to this much, because they are spread over the heartbeat
/// period.
const HEARTBEAT_SPREAD_SECS: i64 = 20;
/// The last heartbeat of a healthy ingester is never this old.
const MAX_HEARTBEAT_AGE_SECS: i64 = 40;

/// Looks up an instance in the result of `find_skews`.
pub(crate) fn skew_of<'s>(skews: &'s [ClockSkew], id: &str) -> Option<&'s ClockSkew> {
    skews.binary_search_by(|skew| (*skew.id).cmp(id)).ok().map(|index| &skews[index])
}

/// The skews, sorted by ID. One that isn't `Isolation::Connected` is always the only one.
pub(crate) fn find_skews(processes: &[ProcessEvidence], views: &[ProcessView<'_>]) -> Vec<ClockSkew> {
    let mut offsets_by_id = BTreeMap::<Arc<str>, Vec<i64>>::new();
    for view in views {
        let now = view.now.unix_secs();
        let others = view.page.desc.ingesters.iter().filter(|(id, _)| Some(*id) != view.own_id.as_ref());
        let heartbeat_offsets: Vec<_> = others.map(|(id, desc)| (id, desc.timestamp - now)).collect();
        let future_heartbeats =
            heartbeat_offsets.iter().filter(|(_, seconds)| *seconds > MAX_NORMAL_SKEW_SECS);
        // An instance that died long ago has an old heartbeat, which doesn't agree with any clock.
        let agreeing = heartbeat_offsets
            .iter()
            .filter(|(_, seconds)| (-MAX_HEARTBEAT_AGE_SECS..=MAX_NORMAL_SKEW_SECS).contains(seconds));
        let agreeing: Vec<_> = agreeing.map(|(id, _)| *id).collect();
        // If the source of a response is unknown, attribute it to the only instance whose heartbeat agrees
        // with the response's clock.
        let reader_id = match (&view.own_id, &agreeing[..]) {
            (Some(own_id), []) => Some(own_id),
            (None, [only]) => Some(*only),
            _ => None,
        };
        match reader_id {
            // All others are ahead of the reading process, so its clock is behind.
            Some(own_id) if future_heartbeats.clone().count() > 1 => {
                let max_ahead =
                    heartbeat_offsets.iter().map(|(_, seconds)| *seconds).max().unwrap_or_default();
                offsets_by_id.entry(Arc::clone(own_id)).or_default().push(-max_ahead);
            }
            _ => future_heartbeats
                .for_each(|(id, seconds)| offsets_by_id.entry(Arc::clone(id)).or_default().push(*seconds)),
        }
    }
    for view in views {
        if let Some((own_id, seconds)) =
            detect_clock_ahead(views, view).or_else(|| detect_clock_behind(views, view))
        {
            offsets_by_id.entry(own_id).or_default().push(seconds);
        }
    }
    // If one clock is behind, the clocks that appear to be ahead of it are right.
    let is_any_behind = offsets_by_id.iter().any(|(_, offsets)| offsets.iter().any(|seconds| *seconds < 0));
    let to_skew = |(id, offsets): (Arc<str>, Vec<i64>)| {
        let seconds = offsets.iter().copied().max_by_key(|seconds| seconds.abs())?;
        let own_offset = offset_from_median(views, &id);
        // Responses that were fetched together show all clocks. If this instance's clock agrees with the
        // others, it is the reading process whose clock is off.
        let agrees_with_others =
            has_third_clock(views) && own_offset.is_some_and(|offset| offset.abs() <= MAX_NORMAL_SKEW_SECS);
        (!agrees_with_others && (!is_any_behind || seconds < 0)).then(|| {
            let seconds = own_offset.filter(|offset| (offset - seconds).abs() <= 30).unwrap_or(seconds);
            ClockSkew { id, offset_secs: seconds, isolation: Isolation::Connected }
        })
    };
    let mut skews: Vec<_> = offsets_by_id.into_iter().filter_map(to_skew).collect();
    if let ([view], true) = (views, skews.is_empty()) {
        skews.extend(detect_isolated_or_ahead(processes, view));
    }
    skews
}

/// Detects a clock that is ahead before any heartbeat shows it: the process's response has a later time than
/// the other responses, and all heartbeats in it are older by the same amount. A response that was merely
/// fetched later would have newer heartbeats.
fn detect_clock_ahead(views: &[ProcessView<'_>], view: &ProcessView<'_>) -> Option<(Arc<str>, i64)> {
    let own_id = view.own_id.as_ref().filter(|_| views.len() > 2)?;
    let ahead_secs = offset_from_median(views, own_id).filter(|ahead| *ahead > MAX_HEARTBEAT_AGE_SECS)?;
    let expected = ahead_secs - MAX_NORMAL_SKEW_SECS..ahead_secs + HEARTBEAT_SPREAD_SECS;
    let ages = view.ages_except(own_id);
    let do_ages_match = ages.len() > 1 && ages.iter().all(|age| expected.contains(age));
    do_ages_match.then(|| (Arc::clone(own_id), ahead_secs))
}

/// Detects a clock that is behind all others, which agree with each other. The process sees their heartbeats
/// in the future, which it wouldn't if its response had merely been fetched earlier.
fn detect_clock_behind(views: &[ProcessView<'_>], view: &ProcessView<'_>) -> Option<(Arc<str>, i64)> {
    let own_id = view.own_id.as_ref().filter(|_| has_third_clock(views))?;
    let other_times = other_clock_times(views, own_id, view);
    let (earliest, latest) = (other_times.first()?, other_times.last()?);
    let now = view.now.unix_secs();
    let sees_future = view.ages_except(own_id).iter().any(|age| *age < -MAX_NORMAL_SKEW_SECS);
    (sees_future && earliest - now > MAX_NORMAL_SKEW_SECS && latest - earliest <= MAX_NORMAL_SKEW_SECS)
        .then(|| (Arc::clone(own_id), now - earliest))
}

/// Seconds by which the time in an instance's own response is ahead of the median of the other clocks.
/// Assumes that the responses were fetched together.
fn offset_from_median(views: &[ProcessView<'_>], id: &Arc<str>) -> Option<i64> {
    let own_view = views.iter().find(|view| view.own_id.as_ref() == Some(id))?;
    let other_times = other_clock_times(views, id, own_view);
    Some(own_view.now.unix_secs() - other_times.get(other_times.len() / 2)?)
}

/// The times on all other clocks when this instance responded, earliest first.
fn other_clock_times(views: &[ProcessView<'_>], id: &Arc<str>, own_view: &ProcessView<'_>) -> Vec<i64> {
    let other_times =
        views.iter().filter(|view| view.own_id.as_ref() != Some(id)).map(|view| view.now.unix_secs());
    let mut other_times: Vec<_> = other_times.chain(local_clock_time(views, own_view)).collect();
    other_times.sort_unstable();
    other_times
}

/// Whether there are more than two clocks, so that two can outvote one.
pub(crate) fn has_third_clock(views: &[ProcessView<'_>]) -> bool {
    views.len() > 2 || views.first().is_some_and(|view| local_clock_time(views, view).is_some())
}

/// The time on this machine when a process responded. `None` unless all responses were fetched together and
/// at least one process's clock agrees with this machine's.
fn local_clock_time(views: &[ProcessView<'_>], own_view: &ProcessView<'_>) -> Option<i64> {
    let fetched_at = |view: &ProcessView<'_>| {
        let pages = view.process.answer.as_ref().ok().filter(|_| view.process.host.is_some())?;
        pages.at.filter(|_| view.page.now.is_some()).map(WallTime::unix_secs)
    };
    let fetch_times = views.iter().map(fetched_at).collect::<Option<Vec<_>>>()?;
    let are_together = fetch_times.iter().max()? - fetch_times.iter().min()? <= HEARTBEAT_SPREAD_SECS;
    let is_local_clock_confirmed = views
        .iter()
        .zip(&fetch_times)
        .any(|(view, fetch_time)| (view.now.unix_secs() - fetch_time).abs() <= MAX_NORMAL_SKEW_SECS);
    fetched_at(own_view).filter(|_| are_together && is_local_clock_confirmed)
}

/// Detects a single process that lost all others at about the same time. If the source of the response is
/// unknown, it is attributed to the only instance with a recent heartbeat.
fn detect_isolated_or_ahead(processes: &[ProcessEvidence], view: &ProcessView<'_>) -> Option<ClockSkew> {
    let is_fresh = |id: &str| view.heartbeat_age(id).is_none_or(|age| age < HEARTBEAT_SPREAD_SECS);
    let mut fresh_ids = view.page.desc.ingesters.keys().filter(|id| is_fresh(id));
    let own_id = view.own_id.as_ref().or_else(|| fresh_ids.next().filter(|_| fresh_ids.next().is_none()))?;
    // If some process also fails to respond to this machine, the old heartbeats are real and not caused by a
    // clock.
    if processes.iter().any(|process| process.is_unresponsive()) {
        return None;
    }
    let ages = view.ages_except(own_id);
    let (min_age, max_age) = (*ages.iter().min()?, *ages.iter().max()?);
    let lost_all_others = ages.len() > 1 && is_fresh(own_id);
    if !lost_all_others || min_age <= MAX_HEARTBEAT_AGE_SECS || max_age - min_age >= HEARTBEAT_SPREAD_SECS {
        return None;
    }
    let others = view.page.desc.ingesters.iter().filter(|(id, _)| *id != own_id);
    let (members, lost): (Vec<_>, Vec<_>) = match view.process.memberlist() {
        Some(memberlist) => others.partition(|(id, desc)| memberlist.member_of(id, &desc.addr).is_some()),
        None => Default::default(),
    };
    let mut states = view.page.desc.ingesters.values().map(|desc| desc.state);
    let is_any_leaving = states.any(|state| state == InstanceState::Leaving);
    // Memberlist drops dead members within half a minute.
    let isolation = match (members.len(), lost.len()) {
        (0, 0) => Isolation::Possible,
        (_, 0) => Isolation::HeartbeatsMissing,
        // The others were shutting down, so there is no reason to assume that this process is cut off.
        (0, _) if is_any_leaving => return None,
        (0, _) => Isolation::Confirmed,
        // Some members are gone, and the heartbeats of the rest are old for another reason.
        _ => return None,
    };
    Some(ClockSkew { id: Arc::clone(own_id), offset_secs: min_age, isolation })
}
