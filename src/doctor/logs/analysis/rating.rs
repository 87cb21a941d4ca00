//! Rates a group of lines: by the first matching rule of its entry, or else by the entry's own verdict.

use std::collections::BTreeSet;

use super::LogAnalysis;
use super::groups::{LineGroup, NO_PEER};
use super::process::{LogProcess, ProcessRun, strip_random_suffix};
use crate::doctor::finding::Urgency;
use crate::doctor::logs::catalogue::{FailureEffect, Rating, RatingRule, RuleCondition};
use crate::doctor::logs::timestamp::{LogTime, NANOS_PER_SEC};

/// A group's rating, and the rule that gave it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GroupRating {
    /// The verdict from the catalogue.
    pub(crate) rating: Rating,
    /// Index of the matching rule.
    pub(crate) rule: Option<usize>,
}

impl GroupRating {
    /// The verdict shown to readers.
    pub(crate) fn verdict(self) -> Urgency {
        self.rating.into()
    }
}

/// Rates a group by the first rule that holds for it.
pub(crate) fn rate_group(analysis: &LogAnalysis<'_>, group: &LineGroup) -> GroupRating {
    let entry = group.key.entry as usize;
    let mut rules = analysis.catalogue.rules(entry).enumerate();
    match rules.find(|(rule_index, rule)| rule_holds(analysis, group, *rule_index, rule)) {
        Some((rule_index, rule)) => GroupRating { rating: rule.verdict, rule: Some(rule_index) },
        None => GroupRating {
            rating: analysis.catalogue.entries[analysis.catalogue.canonical(entry)].verdict,
            rule: None,
        },
    }
}

fn rule_holds(analysis: &LogAnalysis<'_>, group: &LineGroup, rule_index: usize, rule: &RatingRule) -> bool {
    if group.key.rule_bits & (1 << rule_index) == 0 {
        return false;
    }
    let when = &rule.when;
    let process = &analysis.processes[group.key.process as usize];
    let run = process.runs.get(group.key.run as usize);
    let (first, last) = (group.first, group.last);
    let span = first.zip(last).map_or(0, |(first, last)| last.0 - first.0);

    let comes_before = |other: &LineGroup| match (first, other.first, other.last) {
        (Some(first), Some(other_first), Some(other_last)) => {
            other_first <= first && other_last >= first.plus_secs(-when.within)
        }
        _ => other.first_position < group.first_position,
    };
    let is_still_seen = |other: &LineGroup| {
        first.zip(other.last).is_some_and(|(first, other_last)| other_last >= first.plus_secs(when.within))
    };

    is_followed(analysis, group, when)
        && (when.preceded_by.is_empty()
            || any_related_group(analysis, group, &when.preceded_by, &comes_before))
        && (when.still_seen.is_empty()
            || any_related_group(analysis, group, &when.still_seen, &is_still_seen))
        && when.at_start.is_none_or(|seconds| is_just_after(run.and_then(|run| run.start), group, seconds))
        && when.after_start.is_none_or(|seconds| is_long_after_start(run, first, seconds))
        && (!when.timeless || first.is_none())
        && (!when.joined || run.is_some_and(|run| run.facts.reached > 1))
        && (!when.ended || has_ended(process, run, last))
        && (!when.queries_fail
            || analysis.signs.failure_windows.contains_key(&(group.key.process, FailureEffect::QueriesFail)))
        && when.at_stop.is_none_or(|seconds| {
            is_just_after(run.and_then(|run| run.stopping.or(run.stopped)), group, seconds)
        })
        && when.quiet_after.is_none_or(|seconds| is_quiet(analysis, group, run, seconds))
        && (!when.not_again || !is_logged_again(analysis, group))
        && when.lasts.is_none_or(|seconds| span >= seconds * NANOS_PER_SEC)
        && when.lasts_at_most.is_none_or(|seconds| span <= seconds * NANOS_PER_SEC)
        && when.repeats.is_none_or(|times| is_frequent(analysis, group, times, when.within))
        && when.peers.is_none_or(|peers| peer_count(analysis, group) >= peers)
        && when.pods.is_none_or(|pods| matching_pod_count(analysis, group, rule_index, when) >= pods)
        && when.peer_back.is_none_or(|seconds| peer_came_back(analysis, group, seconds))
}

/// Whether the same run has a group of one of the entries `ids` for which `predicate` is true.
fn any_related_group(
    analysis: &LogAnalysis<'_>,
    group: &LineGroup,
    ids: &[String],
    predicate: &dyn Fn(&LineGroup) -> bool,
) -> bool {
    ids.iter().any(|id| analysis.groups_of_entry(group.key.process, Some(group.key.run), id).any(predicate))
}

fn is_followed(analysis: &LogAnalysis<'_>, group: &LineGroup, when: &RuleCondition) -> bool {
    let comes_after = |other: &LineGroup| match (group.last, other.first, other.last) {
        (Some(last), Some(other_first), Some(other_last)) => {
            other_last >= last
                && other_first <= last.plus_secs(when.within)
                && (other_last > last || other.last_position >= group.last_position)
        }
        _ => other.last_position > group.last_position,
    };
    when.followed_by.is_empty() || any_related_group(analysis, group, &when.followed_by, &comes_after)
}

/// Whether all of the group's lines are within `seconds` after `begin`.
fn is_just_after(begin: Option<LogTime>, group: &LineGroup, seconds: i64) -> bool {
    let span = begin.zip(group.first.zip(group.last));
    span.is_some_and(|(begin, (first, last))| {
        first >= begin.plus_secs(-2) && last <= begin.plus_secs(seconds)
    })
}

fn has_ended(process: &LogProcess, run: Option<&ProcessRun>, since: Option<LogTime>) -> bool {
    let is_later = |other: &ProcessRun| other.started && since.is_some() && other.start > since;
    run.is_some_and(|run| run.stopping.or(run.stopped).is_some()) || process.runs.iter().any(is_later)
}

fn is_long_after_start(run: Option<&ProcessRun>, first: Option<LogTime>, seconds: i64) -> bool {
    let start = run.and_then(|run| run.start.or(run.up));
    start.zip(first).is_some_and(|(start, first)| first >= start.plus_secs(seconds))
}

/// Returns all groups of the same entry in the same run.
fn same_entry_groups<'a>(
    analysis: &'a LogAnalysis<'_>,
    group: &LineGroup,
) -> impl Iterator<Item = &'a LineGroup> + use<'a> {
    analysis.groups.for_entry(group.key.process, Some(group.key.run), group.key.entry)
}

/// Whether the run continues for `seconds` without another such group about the same peer.
fn is_quiet(analysis: &LogAnalysis<'_>, group: &LineGroup, run: Option<&ProcessRun>, seconds: i64) -> bool {
    let Some(last) = group.last else { return false };
    let keeps_running = run.and_then(|run| run.last).is_some_and(|end| end >= last.plus_secs(seconds));
    let is_repeat = |other: &LineGroup| {
        other.key.peer == group.key.peer
            && other
                .first
                .is_some_and(|other_first| other_first > last && other_first <= last.plus_secs(seconds))
    };
    keeps_running && !same_entry_groups(analysis, group).any(is_repeat)
}

fn is_logged_again(analysis: &LogAnalysis<'_>, group: &LineGroup) -> bool {
    same_entry_groups(analysis, group)
        .any(|other| other.last_position > group.last_position && other.last >= group.last)
}

/// Whether there are at least `times` lines about the same peer, and on average that many per `within`
/// seconds.
fn is_frequent(analysis: &LogAnalysis<'_>, group: &LineGroup, times: u64, within: i64) -> bool {
    let same_peer = || same_entry_groups(analysis, group).filter(|other| other.key.peer == group.key.peer);
    let count = same_peer().map(|group| group.count).sum::<u64>();
    let first = same_peer().filter_map(|group| group.first).min();
    let span = same_peer()
        .filter_map(|group| group.last)
        .max()
        .zip(first)
        .map_or(0, |(last, first)| last.0 - first.0);
    count >= times
        && (within == 0
            || i128::from(span) * i128::from(times) <= i128::from(within * NANOS_PER_SEC) * i128::from(count))
}

fn peer_count(analysis: &LogAnalysis<'_>, group: &LineGroup) -> usize {
    let peers =
        same_entry_groups(analysis, group).map(|group| group.key.peer).filter(|peer| *peer != NO_PEER);
    peers.into_iter().collect::<BTreeSet<_>>().len()
}

/// Counts the pods that log the entry followed by the expected lines. Returns 0 unless every line of the
/// entry matches the rule.
fn matching_pod_count(
    analysis: &LogAnalysis<'_>,
    group: &LineGroup,
    rule_index: usize,
    when: &RuleCondition,
) -> usize {
    let groups = analysis.groups.all.iter().filter(|other| other.key.entry == group.key.entry);
    let pod = |other: &LineGroup| analysis.processes[other.key.process as usize].display_name();
    if groups.clone().all(|other| other.key.rule_bits & (1 << rule_index) != 0) {
        groups.filter(|other| is_followed(analysis, other, when)).map(pod).collect::<BTreeSet<_>>().len()
    } else {
        0
    }
}

/// Whether a process with the peer's name starts within `seconds` after the group began.
fn peer_came_back(analysis: &LogAnalysis<'_>, group: &LineGroup, seconds: i64) -> bool {
    let Some(first) = group.first.filter(|_| group.key.peer != NO_PEER) else { return false };
    let name = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
    analysis.processes_of_pod(strip_random_suffix(&name)).any(|process| {
        let starts = process.runs.iter().filter_map(|run| run.start);
        starts.into_iter().any(|start| start >= first.plus_secs(-5) && start <= first.plus_secs(seconds))
    })
}
