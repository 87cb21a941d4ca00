//! Decides on a group of lines: by the first matching rule of its entry, otherwise by the entry's own verdict.

use std::collections::BTreeSet;

use super::Analysis;
use super::groups::{Group, NO_PEER};
use super::process::{Process, Run, without_suffix};
use crate::doctor::logs::catalogue::{Condition, Effect, Rating, Rule};
use crate::doctor::logs::model::Verdict;
use crate::doctor::logs::timestamp::{SECOND, Stamp};

/// The decision on a group.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Decision {
    /// The verdict from the catalogue.
    pub(crate) rating: Rating,
    /// Index of the matching rule.
    pub(crate) rule: Option<usize>,
}

impl Decision {
    /// The verdict shown to readers.
    pub(crate) fn verdict(self) -> Verdict {
        self.rating.into()
    }
}

/// Finds the first rule that holds for a group.
pub(crate) fn judge(analysis: &Analysis<'_>, group: &Group) -> Decision {
    let entry = group.key.entry as usize;
    let mut rules = analysis.catalogue.rules(entry).enumerate();
    match rules.find(|(number, rule)| holds(analysis, group, *number, rule)) {
        Some((number, rule)) => Decision { rating: rule.verdict, rule: Some(number) },
        None => Decision {
            rating: analysis.catalogue.entries[analysis.catalogue.canonical(entry)].verdict,
            rule: None,
        },
    }
}

fn holds(analysis: &Analysis<'_>, group: &Group, number: usize, rule: &Rule) -> bool {
    if group.key.traits & (1 << number) == 0 {
        return false;
    }
    let when = &rule.when;
    let process = &analysis.processes[group.key.process as usize];
    let run = process.runs.get(group.key.run as usize);
    let (first, last) = (group.first, group.last);
    let span = first.zip(last).map_or(0, |(first, last)| last.0 - first.0);

    let before = |other: &Group| match (first, other.first, other.last) {
        (Some(first), Some(begins), Some(ends)) => begins <= first && ends >= first.plus(-when.within),
        _ => other.first_place < group.first_place,
    };
    let still =
        |other: &Group| first.zip(other.last).is_some_and(|(first, ends)| ends >= first.plus(when.within));

    is_followed(analysis, group, when)
        && (when.preceded_by.is_empty() || others(analysis, group, &when.preceded_by, &before))
        && (when.still_seen.is_empty() || others(analysis, group, &when.still_seen, &still))
        && when.at_start.is_none_or(|seconds| is_just_after(run.and_then(|run| run.start), group, seconds))
        && when.after_start.is_none_or(|seconds| is_long_after_start(run, first, seconds))
        && (!when.timeless || first.is_none())
        && (!when.joined || run.is_some_and(|run| run.facts.reached > 1))
        && (!when.ended || has_ended(process, run, last))
        && (!when.queries_fail
            || analysis.signs.spells.contains_key(&(group.key.process, Effect::QueriesFail)))
        && when.at_stop.is_none_or(|seconds| {
            is_just_after(run.and_then(|run| run.stopping.or(run.stopped)), group, seconds)
        })
        && when.quiet_after.is_none_or(|seconds| is_quiet(analysis, group, run, seconds))
        && (!when.not_again || !is_said_again(analysis, group))
        && when.lasts.is_none_or(|seconds| span >= seconds * SECOND)
        && when.lasts_at_most.is_none_or(|seconds| span <= seconds * SECOND)
        && when.repeats.is_none_or(|times| is_frequent(analysis, group, times, when.within))
        && when.peers.is_none_or(|peers| named_peers(analysis, group) >= peers)
        && when.pods.is_none_or(|pods| pods_that_agree(analysis, group, number, when) >= pods)
        && when.peer_back.is_none_or(|seconds| peer_came_back(analysis, group, seconds))
}

/// Whether the same run logs one of these entries at a time for which `holds` is true.
fn others(analysis: &Analysis<'_>, group: &Group, ids: &[String], holds: &dyn Fn(&Group) -> bool) -> bool {
    ids.iter().any(|id| analysis.lines_of_entry(group.key.process, Some(group.key.run), id).any(holds))
}

fn is_followed(analysis: &Analysis<'_>, group: &Group, when: &Condition) -> bool {
    let after = |other: &Group| match (group.last, other.first, other.last) {
        (Some(last), Some(begins), Some(ends)) => {
            ends >= last
                && begins <= last.plus(when.within)
                && (ends > last || other.last_place >= group.last_place)
        }
        _ => other.last_place > group.last_place,
    };
    when.followed_by.is_empty() || others(analysis, group, &when.followed_by, &after)
}

/// Whether all lines are in the first seconds after something.
fn is_just_after(begin: Option<Stamp>, group: &Group, seconds: i64) -> bool {
    let span = begin.zip(group.first.zip(group.last));
    span.is_some_and(|(begin, (first, last))| first >= begin.plus(-2) && last <= begin.plus(seconds))
}

fn has_ended(process: &Process, run: Option<&Run>, since: Option<Stamp>) -> bool {
    let is_later = |other: &Run| other.started && since.is_some() && other.start > since;
    run.is_some_and(|run| run.stopping.or(run.stopped).is_some()) || process.runs.iter().any(is_later)
}

fn is_long_after_start(run: Option<&Run>, first: Option<Stamp>, seconds: i64) -> bool {
    let start = run.and_then(|run| run.start.or(run.up));
    start.zip(first).is_some_and(|(start, first)| first >= start.plus(seconds))
}

/// All groups of the same entry in the same run.
fn alike<'a>(analysis: &'a Analysis<'_>, group: &Group) -> impl Iterator<Item = &'a Group> + use<'a> {
    analysis.groups.of(group.key.process, Some(group.key.run), group.key.entry)
}

/// The run continues for a while without another such group about the same peer.
fn is_quiet(analysis: &Analysis<'_>, group: &Group, run: Option<&Run>, seconds: i64) -> bool {
    let Some(last) = group.last else { return false };
    let goes_on = run.and_then(|run| run.last).is_some_and(|end| end >= last.plus(seconds));
    let again = |other: &Group| {
        other.key.peer == group.key.peer
            && other.first.is_some_and(|begins| begins > last && begins <= last.plus(seconds))
    };
    goes_on && !alike(analysis, group).any(again)
}

fn is_said_again(analysis: &Analysis<'_>, group: &Group) -> bool {
    alike(analysis, group).any(|other| other.last_place > group.last_place && other.last >= group.last)
}

/// At least `times` lines about the same peer, and on average that many per `within` seconds.
fn is_frequent(analysis: &Analysis<'_>, group: &Group, times: u64, within: i64) -> bool {
    let all = || alike(analysis, group).filter(|other| other.key.peer == group.key.peer);
    let count = all().map(|group| group.count).sum::<u64>();
    let first = all().filter_map(|group| group.first).min();
    let span =
        all().filter_map(|group| group.last).max().zip(first).map_or(0, |(last, first)| last.0 - first.0);
    count >= times
        && (within == 0
            || i128::from(span) * i128::from(times) <= i128::from(within * SECOND) * i128::from(count))
}

fn named_peers(analysis: &Analysis<'_>, group: &Group) -> usize {
    let peers = alike(analysis, group).map(|group| group.key.peer).filter(|peer| *peer != NO_PEER);
    BTreeSet::from_iter(peers).len()
}

/// The pods that log it with the same lines after it, if every line of the entry matches the rule; otherwise none.
fn pods_that_agree(analysis: &Analysis<'_>, group: &Group, number: usize, when: &Condition) -> usize {
    let groups = analysis.groups.all.iter().filter(|other| other.key.entry == group.key.entry);
    let pod = |other: &Group| analysis.processes[other.key.process as usize].shown_name();
    if groups.clone().all(|other| other.key.traits & (1 << number) != 0) {
        groups.filter(|other| is_followed(analysis, other, when)).map(pod).collect::<BTreeSet<_>>().len()
    } else {
        0
    }
}

/// A process with the peer's name starts after the group began.
fn peer_came_back(analysis: &Analysis<'_>, group: &Group, seconds: i64) -> bool {
    let Some(first) = group.first.filter(|_| group.key.peer != NO_PEER) else { return false };
    let name = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
    analysis.named(without_suffix(&name)).any(|process| {
        let starts = process.runs.iter().filter_map(|run| run.start);
        starts.into_iter().any(|start| start >= first.plus(-5) && start <= first.plus(seconds))
    })
}
