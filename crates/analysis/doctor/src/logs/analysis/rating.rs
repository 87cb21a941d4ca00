//! Rates a group of log lines: by the first matching rule of its catalogue entry, or else by the entry's
//! default verdict.

use std::collections::{BTreeMap, BTreeSet};

use ringside_finding::{Urgency, Verdict};

use super::groups::{Delivery, LineGroup, NO_PEER};
use super::line_facts::{MIN_FREQUENT_FAILURES, WINDOW_GAP_SECS};
use super::outages::Outage;
use super::process::{ProcessRun, strip_random_suffix};
use super::recovery::MAX_QUIET_SECS;
use super::requests::Source;
use super::{LogAnalysis, ObservedLine};
use crate::logs::catalogue::{Catalogue, EntryRole, FailureEffect, Rating, RatingRule, RuleCondition};
use crate::logs::parse::request::{Reporter, RequestKind};
use crate::logs::timestamp::{LogTime, NANOS_PER_SEC, is_at_least_apart};
use crate::role::may_be_ingester;

/// An ingester refuses pushes with the same words while it stops and while its disk is full.
const REFUSED_PUSH_ID: &str = "G22";
/// The entries that a process only logs while it stops.
const STOP_IDS: [&str; 4] = ["E28", "F10", "H05", "H06"];
const STOP_SECS: i64 = 120;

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

/// Rates a group by the first rule that holds for it, or else by its catalogue entry's default.
pub(crate) fn rate_group(analysis: &LogAnalysis<'_>, group: &LineGroup) -> GroupRating {
    let catalogue = Catalogue::embedded();
    let context = GroupContext { analysis, group, run: analysis.run_of(group) };
    let mut rules = catalogue.rules(group.key.entry as usize).enumerate();
    let rule = rules.find(|(rule_index, rule)| context.satisfies(*rule_index, rule));
    // An error of Loki is rated by its own rules in any log, unless the client drops the lines.
    let is_dropped = group.key.delivery == Some(Delivery::Dropped);
    if (is_dropped || group.has_role(EntryRole::Client))
        && let Some(outage) = client_outage(analysis, group)
    {
        let rating = rate_verdict(outage.course.verdict(is_dropped));
        let fitting = rule.filter(|(_, rule)| rule.verdict == rating || !rule.when.with.is_empty());
        return GroupRating { rating, rule_index: fitting.map(|(rule_index, _)| rule_index) };
    }

    let rating = rule.map_or(catalogue.entries[group.canonical_index()].verdict, |(_, rule)| rule.verdict);
    let is_passing = rule.is_none() && group.entry().id == REFUSED_PUSH_ID && context.is_near_ingester_stop();
    let rating = if is_passing { Rating::Wait } else { rating };
    let rating = match rating {
        Rating::Wait if context.is_over() => Rating::Harmless,
        // The failures may only have stopped for lack of requests.
        Rating::Act if context.is_over() => Rating::Look,
        _ => rating,
    };
    GroupRating { rating, rule_index: rule.map(|(rule_index, _)| rule_index) }
}

/// The outage to which a client's lines about failed pushes belong.
fn client_outage(analysis: &LogAnalysis<'_>, group: &LineGroup) -> Option<Outage> {
    group.key.delivery?;
    let source = Source { process: group.key.process, reporter: Reporter::Client, kind: RequestKind::Push };
    analysis.outages.get(&source)?.iter().rfind(|outage| outage.span.overlaps(group.span())).copied()
}

const fn rate_verdict(verdict: Verdict) -> Rating {
    match verdict {
        Verdict::Act => Rating::Act,
        Verdict::Wait => Rating::Wait,
        Verdict::Harmless => Rating::Harmless,
        _ => Rating::Look,
    }
}

/// A group, and what the conditions of a rule compare it with.
struct GroupContext<'a, 'o> {
    analysis: &'a LogAnalysis<'o>,
    group: &'a LineGroup,
    run: Option<&'a ProcessRun>,
}

impl GroupContext<'_, '_> {
    fn satisfies(&self, rule_index: usize, rule: &RatingRule) -> bool {
        let Self { analysis, group, run } = *self;
        let when = &rule.when;
        let first_time = group.first_time;
        let duration_nanos = first_time.zip(group.last_time).map_or(0, |(first, last)| last.0 - first.0);
        let comes_before = |other: &LineGroup| match (first_time, other.first_time, other.last_time) {
            (Some(first), Some(other_first), Some(other_last)) => {
                other_first <= first && other_last >= first.plus_secs(-when.within)
            }
            _ => other.first_position < group.first_position,
        };
        let is_still_seen = |other: &LineGroup| {
            let is_new_outage = other.count >= MIN_FREQUENT_FAILURES
                && is_at_least_apart(first_time, other.first_time, when.within + WINDOW_GAP_SECS);
            is_at_least_apart(first_time, other.last_time, when.within) && !is_new_outage
        };
        let is_later =
            |it: &LineGroup| (it.last_time, it.last_position) > (group.last_time, group.last_position);
        let started_at = run.and_then(|run| run.started_at);
        let running_since = started_at.or_else(|| run?.up_at);
        let shutdown_at = run.and_then(ProcessRun::shutdown_at);
        let failed_queries = (group.key.process, FailureEffect::QueriesFail);
        group.key.rule_bits & (1 << rule_index) != 0
            && self.is_followed(group, when)
            && self.has_required(group, &when.preceded_by, comes_before)
            && self.has_required(group, &when.still_seen, is_still_seen)
            && when.at_start.is_none_or(|seconds| self.is_just_after(started_at, seconds))
            && when.after_start.is_none_or(|seconds| is_at_least_apart(running_since, first_time, seconds))
            && (!when.timeless || first_time.is_none())
            && (!when.joined || run.is_some_and(|run| run.reached_seed_count > 1))
            && (!when.ended || shutdown_at.is_some() || self.has_restarted())
            && (!when.queries_fail || analysis.observations.failure_windows.contains_key(&failed_queries))
            && when.at_stop.is_none_or(|seconds| self.is_just_after(shutdown_at, seconds))
            && when.quiet_after.is_none_or(|seconds| self.is_quiet_after(seconds))
            && (!when.not_again || !self.same_entry().any(is_later))
            && when.lasts.is_none_or(|seconds| duration_nanos >= seconds * NANOS_PER_SEC)
            && when.lasts_at_most.is_none_or(|seconds| duration_nanos <= seconds * NANOS_PER_SEC)
            && when.repeats.is_none_or(|min_count| self.is_frequent(min_count, rule))
            && when.peers.is_none_or(|min_peers| self.peer_count() >= min_peers)
            && when.pods.is_none_or(|min_pods| self.matching_pod_count(rule_index, when) >= min_pods)
            && when.peer_back.is_none_or(|seconds| self.peer_came_back(seconds))
    }

    fn is_over(&self) -> bool {
        let Self { analysis, group, .. } = *self;
        let Some(effect) = group.effect() else {
            if group.key.delivery.is_some() || group.has_role(EntryRole::RefusesPushes) {
                return self.has_refusal_ended();
            }
            return group.has_role(EntryRole::Client) && self.is_quiet_after(MAX_QUIET_SECS);
        };
        let failures = analysis.observations.failure_windows.get(&(group.key.process, effect));
        let Some((kind, failures)) = effect.request_kind().zip(failures) else {
            return self.is_quiet_after(WINDOW_GAP_SECS);
        };

        let recovery = analysis.recovery(group.key.process, Some(kind));
        let latest = recovery.join(failures.iter()).pop().filter(|it| it.overlaps(group.span()));
        // The requests may go on failing with another error, while this one has stopped.
        let own =
            self.same_peer().map(LineGroup::span).filter(|it| latest.is_some_and(|all| all.overlaps(*it)));
        let own = own.reduce(|mut all, span| {
            all.merge(span);
            all
        });
        own.is_none_or(|own| recovery.after_at_least(WINDOW_GAP_SECS).has_ended(own))
    }

    /// For an error that only hits some pushes, such as that of a limit.
    fn has_refusal_ended(&self) -> bool {
        let recovery = self.analysis.recovery(self.group.key.process, Some(RequestKind::Push));
        let recovery = recovery.after_at_least(MAX_QUIET_SECS);
        let spans = || self.same_peer().map(LineGroup::span);
        let next = spans().map(|it| it.first).filter(|first| *first > self.group.last_time).min();
        spans().max_by_key(|it| it.last).is_some_and(|latest| recovery.has_ended(latest))
            || next.is_some_and(|next| recovery.has_ended_before(self.group.span(), next))
    }

    /// Whether the run of `group` has a group that belongs to one of the entries `ids` and satisfies `test`. A
    /// rule that names no entries needs none.
    fn has_required(&self, group: &LineGroup, ids: &[String], test: impl Fn(&LineGroup) -> bool) -> bool {
        let groups = |id: &String| self.analysis.groups_of_entry(group.key.process, Some(group.key.run), id);
        ids.is_empty() || ids.iter().flat_map(groups).any(test)
    }

    fn is_followed(&self, group: &LineGroup, when: &RuleCondition) -> bool {
        let comes_after = |other: &LineGroup| match (group.last_time, other.first_time, other.last_time) {
            (Some(last), Some(other_first), Some(other_last)) => {
                (other_last, other.last_position) >= (last, group.last_position)
                    && other_first <= last.plus_secs(when.within)
            }
            _ => other.last_position > group.last_position,
        };
        self.has_required(group, &when.followed_by, comes_after)
    }

    /// Whether all of the group's lines are within `seconds` after `event_time`.
    fn is_just_after(&self, event_time: Option<LogTime>, seconds: i64) -> bool {
        is_at_least_apart(event_time, self.group.first_time, -2)
            && self.group.last_time <= event_time.map(|time| time.plus_secs(seconds))
    }

    /// A rule only sees one process, but a distributor logs what another pod's stop causes.
    fn is_near_ingester_stop(&self) -> bool {
        let mut stops =
            self.analysis.groups.all.iter().filter(|other| STOP_IDS.contains(&&*other.entry().id));
        stops.any(|stop| {
            may_be_ingester(&self.analysis.process_of(stop).display_name)
                && !is_at_least_apart(stop.last_time, self.group.last_time, STOP_SECS)
                && !is_at_least_apart(self.group.first_time, stop.first_time, STOP_SECS)
        })
    }

    /// Whether the process has started again after the group's last line.
    fn has_restarted(&self) -> bool {
        let mut runs = self.analysis.process_of(self.group).runs.iter().filter(|run| run.has_start_line);
        self.group.last_time.is_some() && runs.any(|run| run.started_at > self.group.last_time)
    }

    /// Returns all groups of the same catalogue entry in the same run.
    fn same_entry(&self) -> impl Iterator<Item = &LineGroup> {
        self.analysis.groups.for_entry(self.group.key.process, Some(self.group.key.run), self.group.key.entry)
    }

    fn same_peer(&self) -> impl Iterator<Item = &LineGroup> {
        self.same_entry().filter(|other| other.key.peer == self.group.key.peer)
    }

    /// Whether the run continues for `seconds` after the group without another group of the same catalogue
    /// entry about the same peer.
    fn is_quiet_after(&self, seconds: i64) -> bool {
        let Some(last) = self.group.last_time else { return false };
        // A client's retries may go on for another reason, and then end together.
        if self.group.has_role(EntryRole::Client) {
            let last_retry = self.same_peer().filter_map(|other| other.last_time).max();
            if is_at_least_apart(last_retry, self.run.and_then(|run| run.last_time), seconds) {
                return true;
            }
        }
        let mut repeats = self.same_peer().filter_map(|other| other.first_time);
        is_at_least_apart(Some(last), self.run.and_then(|run| run.last_time), seconds)
            && !repeats.any(|time| time > last && time <= last.plus_secs(seconds))
    }

    /// Whether there are at least `min_count` events about the same peer, and on average that many per
    /// `within` seconds. A burst doesn't call for action: for that, the events must be spread over time.
    fn is_frequent(&self, min_count: u64, rule: &RatingRule) -> bool {
        const MIN_SPREAD_SECS: i64 = 10;
        let first = self.same_peer().filter_map(|group| group.first_time).min();
        let last = self.same_peer().filter_map(|group| group.last_time).max();
        let duration_secs = last.zip(first).map(|(last, first)| last.seconds_since(first));
        let events = |is_inner: bool| -> u64 {
            self.same_peer().filter(|it| it.key.is_inner == is_inner).map(|it| it.event_count).sum()
        };
        let count = match (rule.verdict, duration_secs) {
            (Rating::Act, Some(..MIN_SPREAD_SECS)) => 1,
            // One event may be both a line's own message and the error in the next line.
            (Rating::Act, _) => events(false).max(events(true)),
            _ => self.same_peer().map(|group| group.count).sum(),
        };
        let [duration_secs, window_secs] = [duration_secs.unwrap_or(0), rule.when.within].map(i128::from);
        count >= min_count
            && (window_secs == 0 || duration_secs * i128::from(min_count) <= window_secs * i128::from(count))
    }

    fn peer_count(&self) -> usize {
        let peers = self.same_entry().map(|group| group.key.peer).filter(|peer| *peer != NO_PEER);
        peers.collect::<BTreeSet<_>>().len()
    }

    /// Counts the pods in which the group's catalogue entry is logged and `when.followed_by` is satisfied.
    /// Returns 0 unless every line of that entry matches the rule.
    fn matching_pod_count(&self, rule_index: usize, when: &RuleCondition) -> usize {
        let groups = self.analysis.groups.all.iter().filter(|other| other.key.entry == self.group.key.entry);
        if groups.clone().any(|other| other.key.rule_bits & (1 << rule_index) == 0) {
            return 0;
        }
        let followed = groups.filter(|other| self.is_followed(other, when));
        followed.map(|other| &self.analysis.process_of(other).display_name).collect::<BTreeSet<_>>().len()
    }

    /// Whether a process with the peer's name starts within `seconds` after the group began.
    fn peer_came_back(&self, seconds: i64) -> bool {
        let Some(first) = self.group.first_time.filter(|_| self.group.key.peer != NO_PEER) else {
            return false;
        };
        let name = self.analysis.pod_of_peer(&self.group.peer);
        let runs = self.analysis.processes_of_pod(strip_random_suffix(&name)).flat_map(|it| &it.runs);
        let window = first.plus_secs(-5)..=first.plus_secs(seconds);
        runs.filter_map(|run| run.started_at).any(|start| window.contains(&start))
    }
}
