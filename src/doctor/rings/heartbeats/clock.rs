//! Whose clock is off, and by how much.
//!
//! A heartbeat is written with its writer's clock and read with another one. A heartbeat from the future can't be late news: one of
//! the two clocks is wrong. If all but the reader are in the future, it is the reader's own.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::base::time::WallTime;
use crate::doctor::rings::Witness;
use crate::doctor::rings::facts::view::View;
use crate::dskit::ring::InstanceState;

/// A clock that is off.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Skew {
    pub(crate) id: Arc<str>,
    /// How far it is ahead of the others'; behind if negative.
    pub(crate) seconds: i64,
    pub(crate) alone: Alone,
}

/// Whether a process may be cut off instead, or all others be gone: it has lost all of them at the same time, and no other was asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Alone {
    No,
    Perhaps,
    /// Its memberlist still has them, so they are running: its clock is ahead, or their heartbeats don't arrive.
    Unheard,
    /// Its memberlist has lost them as well, which does not look at clocks.
    Surely,
}

/// Clocks differ by less everywhere.
const USUAL: i64 = 10;
/// Heartbeats of living instances are spread over their period.
const SPREAD: i64 = 20;
/// No healthy ingester is silent for so long.
const SILENT: i64 = 40;

/// The clocks that are off.
pub(crate) fn skews(witnesses: &[Witness], views: &[View<'_>]) -> Vec<Skew> {
    let mut votes = BTreeMap::<Arc<str>, Vec<i64>>::new();
    for view in views {
        let now = view.now.unix_secs();
        let others = view.page.desc.ingesters.iter().filter(|(id, _)| Some(*id) != view.own.as_ref());
        let ahead = Vec::from_iter(others.map(|(id, desc)| (id, desc.timestamp - now)));
        let future = ahead.iter().filter(|(_, seconds)| *seconds > USUAL);
        // One that died long ago agrees with none.
        let agreeing = ahead.iter().filter(|(_, seconds)| (-SILENT..=USUAL).contains(seconds));
        let agreeing = Vec::from_iter(agreeing.map(|(id, _)| *id));
        // A page without a name is that of the only one that agrees with it.
        let reader = match (&view.own, &agreeing[..]) {
            (Some(own), []) => Some(own),
            (None, [only]) => Some(*only),
            _ => None,
        };
        match reader {
            // All others are ahead of it, so it is behind.
            Some(own) if future.clone().count() > 1 => {
                let most = ahead.iter().map(|(_, seconds)| *seconds).max().unwrap_or_default();
                votes.entry(Arc::clone(own)).or_default().push(-most);
            }
            _ => future.for_each(|(id, seconds)| votes.entry(Arc::clone(id)).or_default().push(*seconds)),
        }
    }
    for view in views {
        if let Some((own, seconds)) = ahead_of_news(views, view).or_else(|| behind_the_rest(views, view)) {
            votes.entry(own).or_default().push(seconds);
        }
    }
    // A clock that is behind looks ahead to none, and those ahead of it are right.
    let behind = votes.iter().any(|(_, votes)| votes.iter().any(|seconds| *seconds < 0));
    let skew = |(id, votes): (Arc<str>, Vec<i64>)| {
        let seconds = votes.iter().copied().max_by_key(|seconds| seconds.abs())?;
        let own = own_clock(views, &id);
        // Pages that were taken together show all clocks, and its own is among the others: the one that accuses it is off.
        let is_acquitted = has_third(views) && own.is_some_and(|own| own.abs() <= USUAL);
        (!is_acquitted && (!behind || seconds < 0)).then(|| {
            let seconds = own.filter(|own| (own - seconds).abs() <= 30).unwrap_or(seconds);
            Skew { id, seconds, alone: Alone::No }
        })
    };
    let mut skews = Vec::from_iter(votes.into_iter().filter_map(skew));
    if let ([view], true) = (views, skews.is_empty()) {
        skews.extend(alone_or_ahead(witnesses, view));
    }
    skews
}

/// A process that is ahead, before any heartbeat says so: its page is later than the others, and all that it has heard is older by as
/// much. If its page had only been taken later, it would have newer heartbeats.
fn ahead_of_news(views: &[View<'_>], view: &View<'_>) -> Option<(Arc<str>, i64)> {
    let own = view.own.as_ref().filter(|_| views.len() > 2)?;
    let ahead = own_clock(views, own).filter(|ahead| *ahead > SILENT)?;
    let others = view.page.desc.ingesters.keys().filter(|id| *id != own);
    let ages = Vec::from_iter(others.filter_map(|id| view.age(id)));
    let is_so = ages.len() > 1 && ages.iter().all(|age| (ahead - USUAL..ahead + SPREAD).contains(age));
    is_so.then(|| (Arc::clone(own), ahead))
}

/// A process that is behind all others, which agree: it takes their heartbeats for ones from the future, and would not if its page
/// had only been taken earlier.
fn behind_the_rest(views: &[View<'_>], view: &View<'_>) -> Option<(Arc<str>, i64)> {
    let own = view.own.as_ref().filter(|_| has_third(views))?;
    let others = clocks_beside(views, own, view);
    let (least, most) = (others.first()?, others.last()?);
    let now = view.now.unix_secs();
    let mut ids = view.page.desc.ingesters.keys().filter(|id| *id != own);
    let sees_future = ids.any(|id| view.age(id).is_some_and(|age| age < -USUAL));
    (sees_future && least - now > USUAL && most - least <= USUAL).then(|| (Arc::clone(own), now - least))
}

/// How far an instance's own page is ahead of the middle one of the others, if they were taken together.
fn own_clock(views: &[View<'_>], id: &Arc<str>) -> Option<i64> {
    let own = views.iter().find(|view| view.own.as_ref() == Some(id))?;
    let others = clocks_beside(views, id, own);
    Some(own.now.unix_secs() - others.get(others.len() / 2)?)
}

/// What all other clocks showed when this instance answered, the earliest first.
fn clocks_beside(views: &[View<'_>], id: &Arc<str>, own: &View<'_>) -> Vec<i64> {
    let others = views.iter().filter(|view| view.own.as_ref() != Some(id)).map(|view| view.now.unix_secs());
    let mut others = Vec::from_iter(others.chain(readers_clock(views, own)));
    others.sort_unstable();
    others
}

/// Whether there are more than two clocks, so that two can overrule one.
pub(crate) fn has_third(views: &[View<'_>]) -> bool {
    views.len() > 2 || views.first().is_some_and(|view| readers_clock(views, view).is_some())
}

/// The reader's own clock when a process answered. It counts if all pages were fetched just now, which one of their clocks confirms.
fn readers_clock(views: &[View<'_>], own: &View<'_>) -> Option<i64> {
    let at = |view: &View<'_>| {
        let pages = view.witness.answer.as_ref().ok().filter(|_| view.witness.host.is_some())?;
        pages.at.filter(|_| view.page.now.is_some()).map(WallTime::unix_secs)
    };
    let all = views.iter().map(at).collect::<Option<Vec<_>>>()?;
    let are_together = all.iter().max()? - all.iter().min()? <= SPREAD;
    let is_confirmed = views.iter().zip(&all).any(|(view, at)| (view.now.unix_secs() - at).abs() <= USUAL);
    at(own).filter(|_| are_together && is_confirmed)
}

/// One witness that has lost all others for about the same time. A page without a name may be that of the only one that isn't
/// silent.
fn alone_or_ahead(witnesses: &[Witness], view: &View<'_>) -> Option<Skew> {
    let mut fresh = view.page.desc.ingesters.keys().filter(|id| view.age(id).is_some_and(|age| age < SPREAD));
    let own = view.own.as_ref().or_else(|| fresh.next().filter(|_| fresh.next().is_none()))?;
    // They are silent for others as well.
    if witnesses.iter().any(|witness| witness.is_silent()) {
        return None;
    }
    let ages = |is_own: bool| {
        let ids = view.page.desc.ingesters.keys().filter(move |id| (*id == own) == is_own);
        ids.filter_map(|id| view.age(id))
    };
    let (least, most) = (ages(false).min()?, ages(false).max()?);
    let is_so = ages(false).count() > 1 && ages(true).all(|age| age < SPREAD);
    if !is_so || least <= SILENT || most - least >= SPREAD {
        return None;
    }
    let list = view.witness.memberlist();
    let (mut members, mut lost) = (0, 0);
    for (id, desc) in view.page.desc.ingesters.iter().filter(|(id, _)| *id != own) {
        match list.map(|list| list.member_of(id, &desc.addr).is_some()) {
            Some(true) => members += 1,
            Some(false) => lost += 1,
            None => {}
        }
    }
    let mut states = view.page.desc.ingesters.values().map(|desc| desc.state);
    let has_left = states.any(|state| state == InstanceState::Leaving);
    // Memberlist drops the dead within half a minute.
    let alone = match (members, lost) {
        (0, 0) => Alone::Perhaps,
        (_, 0) => Alone::Unheard,
        // They were shutting down, so no process has to be cut off.
        (0, _) if has_left => return None,
        (0, _) => Alone::Surely,
        // Some are gone, and the others' heartbeats are old for another reason.
        _ => return None,
    };
    Some(Skew { id: Arc::clone(own), seconds: least, alone })
}
