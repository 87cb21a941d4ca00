//! Diagnoses gossip logs from other programs that use memberlist: Docker Swarm and Alloy.

use std::collections::BTreeSet;

use super::kind::CauseCase;
use super::template::{Cause, list_names};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::process::host_of;
use crate::logs::catalogue::{EntryRole, FailureEffect, Rating, program};
use crate::logs::parse::fields::LogFields;
use crate::logs::timestamp::is_at_least_apart;

/// The IDs of catalogue entries about gossip begin with these letters.
const GOSSIP_ID_PREFIXES: [char; 3] = ['A', 'B', 'C'];

/// Rejections of a cluster label count as persistent if they last this long, or produce
/// `MIN_PERSISTENT_LINES` lines. A single broken connection can't explain that.
const MIN_PERSISTENT_SECS: i64 = 300;
const MIN_PERSISTENT_LINES: u64 = 6;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let mut programs = analysis.processes.iter().filter_map(|process| process.program);
    let first_program = programs.next()?;
    if !programs.all(|program| program == first_program) {
        return None;
    }
    match first_program {
        program::DOCKER => Some(docker_cause(analysis)),
        program::ALLOY => alloy_cause(analysis),
        _ => None,
    }
}

/// Builds the cause for Docker's logs. The hosts of a Docker Swarm also gossip on port 7946.
fn docker_cause(analysis: &LogAnalysis<'_>) -> Cause {
    let has_unreachable_hosts =
        analysis.groups.all.iter().any(|group| group.effect() == Some(FailureEffect::NoAnswer));
    let consequence =
        if has_unreachable_hosts { "; the Swarm hosts can’t reach each other on port 7946" } else { "" };
    Cause::new(CauseCase::Swarm, &[("follows", &consequence)]).urgent_if(has_unreachable_hosts)
}

/// Builds the cause for Alloy's logs. Alloy instances gossip among themselves to share work, with
/// `--cluster.name` as the cluster label.
fn alloy_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let groups: Vec<_> = analysis.groups.all.iter().filter(|group| !group.key.is_inner).collect();
    let has_problem = groups.iter().any(|group| group.entry().verdict != Rating::Harmless);
    // If Alloy also logs other messages, those are about the logs that it sends, so the usual diagnosis
    // applies.
    if !has_problem || !groups.iter().all(|group| group.entry().id.starts_with(GOSSIP_ID_PREFIXES)) {
        return None;
    }
    let rejections: Vec<_> = groups.iter().filter(|group| group.has_role(EntryRole::OtherLabel)).collect();
    let lines = rejections.iter().flat_map(|group| &group.evidence);
    let rejected_nodes: BTreeSet<_> = lines.filter_map(|line| parse_rejection(&line.text)).collect();
    let first_time = rejections.iter().filter_map(|group| group.first_time).min();
    let last_time = rejections.iter().filter_map(|group| group.last_time).max();
    let is_persistent = is_at_least_apart(first_time, last_time, MIN_PERSISTENT_SECS)
        || rejections.iter().map(|group| group.count).sum::<u64>() >= MIN_PERSISTENT_LINES;
    let runs = analysis.processes.iter().flat_map(|process| &process.runs);
    let seeds: Vec<_> = runs.flat_map(|run| &run.seeds).collect();
    let known_peers = || rejected_nodes.iter().filter(|(address, _)| seeds.contains(&address));
    let cause = match known_peers().chain(&rejected_nodes).next() {
        Some((address, label)) => {
            let case = if seeds.contains(&address) { CauseCase::AlloyPeer } else { CauseCase::AlloyStranger };
            let addresses: Vec<_> = known_peers().map(|(address, _)| address).collect();
            let peers = list_names(&addresses);
            let label = match label.as_str() {
                "" => "the cluster name is missing".to_owned(),
                label => format!("the cluster name there is “{label}”"),
            };
            Cause::new(case, &[("peers", &peers), ("address", address), ("label", &label)])
                .urgent_if(is_persistent)
        }
        None => Cause::new(CauseCase::Alloy, &[]),
    };
    Some(cause.with_times(first_time, last_time).with_evidence(analysis, None))
}

/// Parses the address and label of a rejected node from `discarding stream with unacceptable label "x":
/// from=10.0.0.2:33920`.
fn parse_rejection(line: &str) -> Option<(String, String)> {
    let fields = LogFields::parse(line);
    let (_, rest) = fields.msg.split_once("unacceptable label \"")?;
    let (label, rest) = rest.split_once('"')?;
    let (_, address) = rest.split_once("from=")?;
    Some((host_of(address.split_whitespace().next()?).to_owned(), label.to_owned()))
}
