//! Detects processes that run alone because their join address doesn't resolve.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::sort;

use crate::logs::model::PeerCount;
use ringside_finding::templates::TemplateArgs;

use super::kind::CauseCase;
use super::template::{Cause, list_names, subject_name};
use super::user_impact::UserImpact;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::{LineGroup, NO_PEER};
use crate::logs::analysis::process::host_of;
use crate::logs::catalogue::EntryRole;

/// A name may fail to resolve for a moment whenever a pod starts.
const MIN_FAILED_LOOKUPS: u64 = 3;

/// An address is only blamed if other pods joined through another one, or if requests fail for lack of
/// ingesters. Otherwise the pod may just be the first.
pub(super) fn find_cause(analysis: &LogAnalysis<'_>, impact: &UserImpact) -> Option<Cause> {
    let lookups = analysis.groups_with_role(EntryRole::Unresolved).filter(|group| is_alone(analysis, group));
    let lookups: Vec<_> = lookups.filter(|group| group.key.peer != NO_PEER).collect();
    let hosts: BTreeSet<_> = lookups.iter().map(|group| bare_host(&group.peer)).collect();
    let working_hosts = working_hosts(analysis);
    let differs = !working_hosts.is_empty()
        && working_hosts.is_disjoint(&hosts)
        && lookups.iter().any(|group| group.event_count >= MIN_FAILED_LOOKUPS);
    let lacks_ingesters =
        |group: &&LineGroup| analysis.observations.missed_quorums.contains_key(&group.key.process);
    if !(differs || impact.is_ongoing() && lookups.iter().any(lacks_ingesters)) {
        return None;
    }
    let processes = lookups.iter().map(|group| analysis.process_of(group));
    let pods: BTreeSet<_> = processes.map(|process| subject_name(analysis, process)).collect();
    let list = |hosts: BTreeSet<&str>| list_names(&Vec::from_iter(hosts));
    let args: &TemplateArgs<'_> = &[("addresses", &list(hosts)), ("working", &list(working_hosts))];
    let mut cause =
        Cause::new(if differs { CauseCase::JoinAddressDiffers } else { CauseCase::JoinAddress }, args);
    cause.incident.peers = count_lookups(lookups.iter().copied());
    let first = lookups.iter().filter_map(|group| group.first_time).min();
    // The process stops trying after a while, but stays alone.
    let last = lookups.iter().filter_map(|group| analysis.observed_until(group.key.process)).max();
    Some(cause.with_pods(pods).with_times(first, last).with_evidence(analysis, None))
}

/// The name in the join list that these pods most often failed to resolve.
pub(crate) fn unresolved_name(analysis: &LogAnalysis<'_>, pods: &[String]) -> Option<String> {
    let lookups = analysis.groups_with_role(EntryRole::Unresolved).filter(|group| group.key.peer != NO_PEER);
    let names = count_lookups(lookups.filter(|group| analysis.is_logged_by(group, pods)));
    names.into_iter().next().map(|peer| peer.name)
}

/// Counts the failed lookups of each name, most frequent first.
fn count_lookups<'g>(lookups: impl Iterator<Item = &'g LineGroup>) -> Vec<PeerCount> {
    let mut counts = BTreeMap::<_, u64>::new();
    lookups.for_each(|group| *counts.entry(bare_host(&group.peer)).or_default() += group.count);
    let mut names: Vec<_> =
        counts.into_iter().map(|(name, count)| PeerCount::new(name, name, count)).collect();
    sort::by_key(&mut names, |peer| Reverse(peer.count));
    names
}

/// Whether the lines are from a process that still runs and has never joined.
fn is_alone(analysis: &LogAnalysis<'_>, group: &LineGroup) -> bool {
    let runs = &analysis.process_of(group).runs;
    let run = runs.last().filter(|_| group.key.run as usize + 1 == runs.len());
    run.is_some_and(|run| run.joined_at.is_none() && run.reached_seed_count == 0 && !run.has_logged_exit())
}

/// Returns the join addresses of the runs that reached other members.
fn working_hosts<'a>(analysis: &'a LogAnalysis<'_>) -> BTreeSet<&'a str> {
    let runs = analysis.processes.iter().flat_map(|process| &process.runs);
    let seeds = runs.filter(|run| run.reached_seed_count > 1).flat_map(|run| &run.seeds);
    seeds.map(|seed| bare_host(seed)).collect()
}

/// Strips the port, and a prefix such as `dns+`.
fn bare_host(address: &str) -> &str {
    host_of(address.split_once('+').map_or(address, |(_, rest)| rest)).trim_end_matches('.')
}
