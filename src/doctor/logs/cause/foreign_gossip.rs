//! Diagnoses gossip logs from other programs that use memberlist: Docker Swarm and Alloy.

use super::template::{Cause, MAX_LISTED_NAMES};
use crate::base::text::format_short_list;
use crate::doctor::finding::Urgency;
use crate::doctor::logs::analysis::LogAnalysis;
use crate::doctor::logs::analysis::groups::LineGroup;
use crate::doctor::logs::analysis::process::host;
use crate::doctor::logs::catalogue::{EntryRole, FailureEffect, Rating, program};
use crate::doctor::logs::parse::fields::Fields;

/// The IDs of catalogue entries about gossip begin with these letters.
const GOSSIP_ID_PREFIXES: [char; 3] = ['A', 'B', 'C'];

/// Rejections that last this long, or are this frequent, aren't explained by one broken connection.
const MIN_PERSISTENT_SECS: i64 = 300;
const MIN_PERSISTENT_LINES: u64 = 6;

pub(super) fn find(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let mut programs = analysis.processes.iter().filter_map(|process| process.program);
    let first = programs.next()?;
    if !programs.all(|program| program == first) {
        return None;
    }
    match first {
        program::DOCKER => Some(docker_cause(analysis)),
        program::ALLOY => alloy_cause(analysis),
        _ => None,
    }
}

/// Docker Swarm's hosts also gossip on port 7946.
fn docker_cause(analysis: &LogAnalysis<'_>) -> Cause {
    let is_cut_off =
        analysis.groups.all.iter().any(|group| {
            analysis.catalogue.effect(group.key.entry as usize) == Some(FailureEffect::NoAnswer)
        });
    let consequence = if is_cut_off { "; the Swarm hosts can’t reach each other on port 7946" } else { "" };
    let mut cause = Cause::new("other", &[("follows", &consequence)]);
    if is_cut_off {
        cause.incident.verdict = Urgency::Act;
    }
    cause
}

/// Alloy instances use their own gossip to share work, with `--cluster.name` as its label.
fn alloy_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let entry = |group: &LineGroup| &analysis.catalogue.entries[group.key.entry as usize];
    let groups: Vec<_> = analysis.groups.all.iter().filter(|group| !group.key.is_inner).collect();
    let has_problem = groups.iter().any(|group| entry(group).verdict != Rating::Harmless);
    // Alloy's other messages are about the logs that it sends, so they are diagnosed as usual.
    if !has_problem || !groups.iter().all(|group| entry(group).id.starts_with(GOSSIP_ID_PREFIXES)) {
        return None;
    }
    let rejections: Vec<_> = groups
        .iter()
        .filter(|group| analysis.catalogue.has_role(&entry(group).id, EntryRole::OtherLabel))
        .collect();
    let lines = rejections.iter().flat_map(|group| &group.evidence);
    let mut nodes: Vec<_> = lines.filter_map(|line| parse_rejection(&line.text)).collect();
    nodes.sort();
    nodes.dedup();
    let first = rejections.iter().filter_map(|group| group.first).min();
    let last = rejections.iter().filter_map(|group| group.last).max();
    let is_persistent =
        first.zip(last).is_some_and(|(first, last)| last.seconds_since(first) >= MIN_PERSISTENT_SECS)
            || rejections.iter().map(|group| group.count).sum::<u64>() >= MIN_PERSISTENT_LINES;
    let runs = analysis.processes.iter().flat_map(|process| &process.runs);
    let peers: Vec<_> = runs.flat_map(|run| &run.facts.seeds).collect();
    let (known_peers, strangers) =
        nodes.into_iter().partition::<Vec<_>, _>(|(address, _)| peers.contains(&address));
    let mut cause = match (&known_peers[..], &strangers[..]) {
        ([(_, label), ..], _) => {
            let addresses: Vec<_> = known_peers.iter().map(|(address, _)| address).collect();
            let peers = if addresses.len() == 1 { "peer" } else { "peers" };
            let peers = format!("{peers} {}", format_short_list(&addresses, MAX_LISTED_NAMES));
            Cause::new("other/alloy-peer", &[("peers", &peers), ("label", &describe_cluster_name(label))])
        }
        ([], [(address, label), ..]) => Cause::new(
            "other/alloy-stranger",
            &[("address", address), ("label", &describe_cluster_name(label))],
        ),
        ([], []) => Cause::new("other/alloy", &[]),
    };
    if is_persistent && !(known_peers.is_empty() && strangers.is_empty()) {
        cause.incident.verdict = Urgency::Act;
    }
    Some(cause.with_times(first, last).with_evidence(analysis, None))
}

fn describe_cluster_name(label: &str) -> String {
    match label {
        "" => "the cluster name is missing".to_owned(),
        label => format!("the cluster name there is “{label}”"),
    }
}

/// Parses the address and label of a rejected node from `discarding stream with unacceptable label "x":
/// from=10.0.0.2:33920`.
fn parse_rejection(line: &str) -> Option<(String, String)> {
    let fields = Fields::parse(line);
    let (_, rest) = fields.msg.split_once("unacceptable label \"")?;
    let (label, rest) = rest.split_once('"')?;
    let (_, address) = rest.split_once("from=")?;
    Some((host(address.split_whitespace().next()?).to_owned(), label.to_owned()))
}
