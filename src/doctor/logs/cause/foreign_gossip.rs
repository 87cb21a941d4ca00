//! Gossip of other programs that use the same library.

use super::template::{Cause, NAMED};
use crate::base::text::short_list;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::groups::Group;
use crate::doctor::logs::analysis::process::host;
use crate::doctor::logs::catalogue::{Effect, Rating, Role, program};
use crate::doctor::logs::model::Verdict;
use crate::doctor::logs::parse::fields::Fields;

/// Entries that only tell of gossip begin with these letters.
const GOSSIP: [char; 3] = ['A', 'B', 'C'];

/// A broken connection does not explain rejections that go on for so many seconds, or come so often.
const LASTS: i64 = 300;
const OFTEN: u64 = 6;

pub(super) fn find(analysis: &Analysis<'_>) -> Option<Cause> {
    let mut programs = analysis.processes.iter().filter_map(|process| process.program);
    let first = programs.next()?;
    if !programs.all(|program| program == first) {
        return None;
    }
    match first {
        program::DOCKER => Some(docker(analysis)),
        program::ALLOY => alloy(analysis),
        _ => None,
    }
}

/// Docker Swarm's hosts also gossip on port 7946.
fn docker(analysis: &Analysis<'_>) -> Cause {
    let is_cut_off = analysis
        .groups
        .all
        .iter()
        .any(|group| analysis.catalogue.effect(group.key.entry as usize) == Some(Effect::NoAnswer));
    let follows =
        if is_cut_off { "; the Swarm hosts can\u{2019}t reach each other on port 7946" } else { "" };
    let mut cause = Cause::new("other", &[("follows", &follows)]);
    if is_cut_off {
        cause.incident.verdict = Verdict::Act;
    }
    cause
}

/// Alloy instances use their own gossip to share work, with `--cluster.name` as its label.
fn alloy(analysis: &Analysis<'_>) -> Option<Cause> {
    let entry = |group: &Group| &analysis.catalogue.entries[group.key.entry as usize];
    let groups = Vec::from_iter(analysis.groups.all.iter().filter(|group| !group.key.is_inner));
    let is_trouble = groups.iter().any(|group| entry(group).verdict != Rating::Harmless);
    // What else Alloy logs is about the logs that it sends.
    if !is_trouble || !groups.iter().all(|group| entry(group).id.starts_with(GOSSIP)) {
        return None;
    }
    let refused = Vec::from_iter(
        groups.iter().filter(|group| analysis.catalogue.has_role(&entry(group).id, Role::OtherLabel)),
    );
    let lines = refused.iter().flat_map(|group| &group.evidence);
    let mut nodes = Vec::from_iter(lines.filter_map(|line| rejected(&line.text)));
    nodes.sort();
    nodes.dedup();
    let first = refused.iter().filter_map(|group| group.first).min();
    let last = refused.iter().filter_map(|group| group.last).max();
    let lasts = first.zip(last).is_some_and(|(first, last)| last.seconds_since(first) >= LASTS)
        || refused.iter().map(|group| group.count).sum::<u64>() >= OFTEN;
    let runs = analysis.processes.iter().flat_map(|process| &process.runs);
    let peers = Vec::from_iter(runs.flat_map(|run| &run.facts.seeds));
    let (own, strangers) = nodes.into_iter().partition::<Vec<_>, _>(|(address, _)| peers.contains(&address));
    let mut cause = match (&own[..], &strangers[..]) {
        ([(_, label), ..], _) => {
            let addresses = Vec::from_iter(own.iter().map(|(address, _)| address));
            let peers = if addresses.len() == 1 { "peer" } else { "peers" };
            let peers = format!("{peers} {}", short_list(&addresses, NAMED));
            Cause::new("other/alloy-peer", &[("peers", &peers), ("label", &cluster_name(label))])
        }
        ([], [(address, label), ..]) => {
            Cause::new("other/alloy-stranger", &[("address", address), ("label", &cluster_name(label))])
        }
        ([], []) => Cause::new("other/alloy", &[]),
    };
    if lasts && !(own.is_empty() && strangers.is_empty()) {
        cause.incident.verdict = Verdict::Act;
    }
    Some(cause.at(first, last).with_lines(analysis, None))
}

/// A cluster name in a sentence.
fn cluster_name(label: &str) -> String {
    match label {
        "" => "the cluster name is missing".to_owned(),
        label => format!("the cluster name there is \u{201c}{label}\u{201d}"),
    }
}

/// The address of a rejected node, and its label: `discarding stream with unacceptable label "x": from=10.0.0.2:33920`.
fn rejected(line: &str) -> Option<(String, String)> {
    let line = Fields::parse(line);
    let (_, rest) = line.msg.split_once("unacceptable label \"")?;
    let (label, rest) = rest.split_once('"')?;
    let (_, address) = rest.split_once("from=")?;
    Some((host(address.split_whitespace().next()?).to_owned(), label.to_owned()))
}
