//! Rates a group of log lines: by the first matching rule of its catalogue entry, or else by the entry's
//! default verdict.

use std::collections::{BTreeMap, BTreeSet};

use super::groups::{LineGroup, NO_PEER};
use super::process::{LogProcess, ProcessRun, strip_random_suffix};
use super::{LogAnalysis, ObservedLine};
use crate::doctor::finding::{Urgency, Verdict};
use crate::doctor::logs::catalogue::{Catalogue, FailureEffect, Rating, RatingRule, RuleCondition};
use crate::doctor::logs::timestamp::{LogTime, NANOS_PER_SEC};

/// The final verdicts on groups of lines, for callers that recorded single lines with an observer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LineVerdicts {
    pub(crate) by_group: BTreeMap<u32, Urgency>,
    /// The verdict on the latest group of each catalogue entry. It is used for duplicate lines, and for lines
    /// whose group was evicted.
    pub(crate) by_catalogue_entry: BTreeMap<u32, Urgency>,
}

impl LineVerdicts {
    /// Returns the verdict on a line, considering everything before and after it.
    pub fn for_line(&self, line: ObservedLine) -> Urgency {
        let group_verdict = line.group.and_then(|group| self.by_group.get(&group));
        group_verdict.or_else(|| self.by_catalogue_entry.get(&line.entry?)).copied().unwrap_or_default()
    }
}

/// A group's rating, and the rule that gave it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct GroupRating {
    /// The verdict from the catalogue.
    pub(crate) rating: Rating,
    /// Index of the matching rule.
    pub(crate) rule_index: Option<usize>,
}

impl GroupRating {
    pub(crate) fn verdict(self) -> Verdict {
        self.rating.into()
    }
}

/// Rates a group by the first rule that holds for it, or else by its catalogue entry's default.
pub(crate) fn rate_group(analysis: &LogAnalysis<'_>, group: &LineGroup) -> GroupRating {
    let catalogue = Catalogue::embedded();
    let mut rules = catalogue.rules(group.key.entry as usize).enumerate();
    match rules.find(|(rule_index, rule)| rule_holds(analysis, group, *rule_index, rule)) {
        Some((rule_index, rule)) => GroupRating { rating: rule.verdict, rule_index: Some(rule_index) },
        None => GroupRating { rating: catalogue.entries[group.canonical_index()].verdict, rule_index: None },
    }
}

fn rule_holds(analysis: &LogAnalysis<'_>, group: &LineGroup, rule_index: usize, rule: &RatingRule) -> bool {
    if group.key.rule_bits & (1 << rule_index) == 0 {
        return false;
    }
    let condition = &rule.when;
    let process = &analysis.processes[group.key.process as usize];
    let run = process.runs.get(group.key.run as usize);
    let (first_time, last_time) = (group.first_time, group.last_time);
    let duration_nanos = first_time.zip(last_time).map_or(0, |(first, last)| last.0 - first.0);

    let comes_before = |other: &LineGroup| match (first_time, other.first_time, other.last_time) {
        (Some(first), Some(other_first), Some(other_last)) => {
            other_first <= first && other_last >= first.plus_secs(-condition.within)
        }
        _ => other.first_position < group.first_position,
    };
    let is_still_seen = |other: &LineGroup| {
        first_time
            .zip(other.last_time)
            .is_some_and(|(first, other_last)| other_last >= first.plus_secs(condition.within))
    };

    satisfies_followed_by(analysis, group, condition)
        && has_required_group(analysis, group, &condition.preceded_by, comes_before)
        && has_required_group(analysis, group, &condition.still_seen, is_still_seen)
        && condition
            .at_start
            .is_none_or(|seconds| is_just_after(run.and_then(|run| run.started_at), group, seconds))
        && condition.after_start.is_none_or(|seconds| is_long_after_start(run, first_time, seconds))
        && (!condition.timeless || first_time.is_none())
        && (!condition.joined || run.is_some_and(|run| run.facts.reached_seed_count > 1))
        && (!condition.ended || has_run_ended(process, run, last_time))
        && (!condition.queries_fail
            || analysis
                .observations
                .failure_windows
                .contains_key(&(group.key.process, FailureEffect::QueriesFail)))
        && condition.at_stop.is_none_or(|seconds| {
            is_just_after(run.and_then(|run| run.stopping_at.or(run.stopped_at)), group, seconds)
        })
        && condition.quiet_after.is_none_or(|seconds| is_quiet_after(analysis, group, run, seconds))
        && (!condition.not_again || !is_logged_again(analysis, group))
        && condition.lasts.is_none_or(|seconds| duration_nanos >= seconds * NANOS_PER_SEC)
        && condition.lasts_at_most.is_none_or(|seconds| duration_nanos <= seconds * NANOS_PER_SEC)
        && condition.repeats.is_none_or(|min_count| is_frequent(analysis, group, min_count, rule))
        && condition.peers.is_none_or(|min_peers| peer_count(analysis, group) >= min_peers)
        && condition
            .pods
            .is_none_or(|min_pods| matching_pod_count(analysis, group, rule_index, condition) >= min_pods)
        && condition.peer_back.is_none_or(|seconds| peer_came_back(analysis, group, seconds))
}

/// Whether the run of `group` has a group that belongs to one of `entry_ids` and satisfies `predicate`. A rule
/// that names no entries needs none.
fn has_required_group(
    analysis: &LogAnalysis<'_>,
    group: &LineGroup,
    entry_ids: &[String],
    predicate: impl Fn(&LineGroup) -> bool,
) -> bool {
    let groups = |id: &String| analysis.groups_of_entry(group.key.process, Some(group.key.run), id);
    entry_ids.is_empty() || entry_ids.iter().flat_map(groups).any(predicate)
}

fn satisfies_followed_by(analysis: &LogAnalysis<'_>, group: &LineGroup, condition: &RuleCondition) -> bool {
    let comes_after = |other: &LineGroup| match (group.last_time, other.first_time, other.last_time) {
        (Some(last), Some(other_first), Some(other_last)) => {
            other_last >= last
                && other_first <= last.plus_secs(condition.within)
                && (other_last > last || other.last_position >= group.last_position)
        }
        _ => other.last_position > group.last_position,
    };
    has_required_group(analysis, group, &condition.followed_by, comes_after)
}

/// Whether all of the group's lines are within `seconds` after `event_time`.
fn is_just_after(event_time: Option<LogTime>, group: &LineGroup, seconds: i64) -> bool {
    let times = event_time.zip(group.first_time.zip(group.last_time));
    times.is_some_and(|(event_time, (first, last))| {
        first >= event_time.plus_secs(-2) && last <= event_time.plus_secs(seconds)
    })
}

/// Whether the run has begun to shut down, or the process has started again after `since`.
fn has_run_ended(process: &LogProcess, run: Option<&ProcessRun>, since: Option<LogTime>) -> bool {
    let is_later = |other: &ProcessRun| other.has_start_line && since.is_some() && other.started_at > since;
    run.is_some_and(|run| run.stopping_at.or(run.stopped_at).is_some()) || process.runs.iter().any(is_later)
}

fn is_long_after_start(run: Option<&ProcessRun>, first: Option<LogTime>, seconds: i64) -> bool {
    let start = run.and_then(|run| run.started_at.or(run.up_at));
    start.zip(first).is_some_and(|(start, first)| first >= start.plus_secs(seconds))
}

/// Returns all groups of the same catalogue entry in the same run.
fn same_entry_groups<'a>(
    analysis: &'a LogAnalysis<'_>,
    group: &LineGroup,
) -> impl Iterator<Item = &'a LineGroup> + use<'a> {
    analysis.groups.for_entry(group.key.process, Some(group.key.run), group.key.entry)
}

/// Whether the run continues for `seconds` after the group without another group of the same catalogue entry
/// about the same peer.
fn is_quiet_after(
    analysis: &LogAnalysis<'_>,
    group: &LineGroup,
    run: Option<&ProcessRun>,
    seconds: i64,
) -> bool {
    let Some(last) = group.last_time else { return false };
    let keeps_running = run.and_then(|run| run.last_time).is_some_and(|end| end >= last.plus_secs(seconds));
    let is_repeat = |other: &LineGroup| {
        other.key.peer == group.key.peer
            && other
                .first_time
                .is_some_and(|other_first| other_first > last && other_first <= last.plus_secs(seconds))
    };
    keeps_running && !same_entry_groups(analysis, group).any(is_repeat)
}

fn is_logged_again(analysis: &LogAnalysis<'_>, group: &LineGroup) -> bool {
    same_entry_groups(analysis, group)
        .any(|other| other.last_position > group.last_position && other.last_time >= group.last_time)
}

/// Whether there are at least `min_count` events about the same peer, and on average that many per `within`
/// seconds. A burst doesn't call for action: for that, the events must be spread over time.
fn is_frequent(analysis: &LogAnalysis<'_>, group: &LineGroup, min_count: u64, rule: &RatingRule) -> bool {
    const MIN_SPREAD_SECS: i64 = 10;

    let same_peer = || same_entry_groups(analysis, group).filter(|other| other.key.peer == group.key.peer);
    let first = same_peer().filter_map(|group| group.first_time).min();
    let last = same_peer().filter_map(|group| group.last_time).max();
    let duration_secs = last.zip(first).map(|(last, first)| last.seconds_since(first));
    let count = if rule.verdict == Rating::Act {
        // One event may be both a line's own message and the error in the next line.
        let events = |is_inner: bool| {
            same_peer()
                .filter(|other| other.key.is_inner == is_inner)
                .map(|other| other.event_count)
                .sum::<u64>()
        };
        let is_burst = duration_secs.is_some_and(|seconds| seconds < MIN_SPREAD_SECS);
        if is_burst { 1 } else { events(false).max(events(true)) }
    } else {
        same_peer().map(|group| group.count).sum()
    };
    let (duration_secs, window_secs) = (i128::from(duration_secs.unwrap_or(0)), i128::from(rule.when.within));
    count >= min_count
        && (window_secs == 0 || duration_secs * i128::from(min_count) <= window_secs * i128::from(count))
}

fn peer_count(analysis: &LogAnalysis<'_>, group: &LineGroup) -> usize {
    let peers =
        same_entry_groups(analysis, group).map(|group| group.key.peer).filter(|peer| *peer != NO_PEER);
    peers.into_iter().collect::<BTreeSet<_>>().len()
}

/// Counts the pods in which the group's catalogue entry is logged and `condition.followed_by` is satisfied.
/// Returns 0 unless every line of that entry matches the rule.
fn matching_pod_count(
    analysis: &LogAnalysis<'_>,
    group: &LineGroup,
    rule_index: usize,
    condition: &RuleCondition,
) -> usize {
    let groups = analysis.groups.all.iter().filter(|other| other.key.entry == group.key.entry);
    let pod_name = |other: &LineGroup| analysis.processes[other.key.process as usize].display_name();
    if groups.clone().all(|other| other.key.rule_bits & (1 << rule_index) != 0) {
        groups
            .filter(|other| satisfies_followed_by(analysis, other, condition))
            .map(pod_name)
            .collect::<BTreeSet<_>>()
            .len()
    } else {
        0
    }
}

/// Whether a process with the peer's name starts within `seconds` after the group began.
fn peer_came_back(analysis: &LogAnalysis<'_>, group: &LineGroup, seconds: i64) -> bool {
    let Some(first) = group.first_time.filter(|_| group.key.peer != NO_PEER) else { return false };
    let name = analysis.pod_of_peer(analysis.groups.peer_name(group.key.peer));
    analysis.processes_of_pod(strip_random_suffix(&name)).any(|process| {
        let starts = process.runs.iter().filter_map(|run| run.started_at);
        starts.into_iter().any(|start| start >= first.plus_secs(-5) && start <= first.plus_secs(seconds))
    })
}
