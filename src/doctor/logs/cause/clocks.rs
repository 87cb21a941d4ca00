//! Finds a wrong clock by its effects: a process sees live members as dead, or the entry of a process can't be updated.

use std::collections::BTreeSet;

use super::template::{Cause, NAMED, called, clock};
use crate::base::text::short_list;
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::analysis::Analysis;
use crate::doctor::logs::analysis::groups::Group;
use crate::doctor::logs::analysis::process::{Process, Run, host};
use crate::doctor::logs::catalogue::Role;
use crate::doctor::logs::timestamp::Stamp;

/// An entry turns UNHEALTHY after a minute. If it is called that earlier, it was UNHEALTHY when the process started.
const AT_START: i64 = 75;

/// Fewer writes without an effect may be chance.
const OFTEN: u64 = 3;

pub(super) fn find(analysis: &Analysis<'_>) -> Option<Cause> {
    let processes = || analysis.processes.iter().zip(0_u32..).filter(|(process, _)| !process.mixed);
    let last = |process: &Process| process.runs.len().saturating_sub(1);
    let ahead = processes().find_map(|(process, number)| ahead(analysis, process, number, last(process)));
    ahead.or_else(|| {
        processes().find_map(|(process, number)| overruled(analysis, process, number, last(process)))
    })
}

/// A process that sees members as dead although it has just reached them.
fn ahead(analysis: &Analysis<'_>, process: &Process, number: u32, run_number: usize) -> Option<Cause> {
    let run = process.runs.get(run_number)?;
    let start = run.start?;
    let at_start = |at: Option<Stamp>| at.is_some_and(|at| at <= start.plus(AT_START));
    let is_own = |address: &str| process.addresses.iter().any(|own| own == address);
    let listed = analysis.signs.listed.iter().filter(|((by, address), listed)| {
        *by == number && listed.run as usize == run_number && at_start(listed.first) && !is_own(address)
    });
    let mut stale = BTreeSet::from_iter(listed.map(|((_, address), _)| address.clone()));
    let named = |role: Role, by: i64| {
        let groups = analysis.lines_in(number, Some(run_number as u32), role);
        let early = groups.filter(move |group| group.first.is_some_and(|at| at <= start.plus(by)));
        let peers = early.map(|group| host(analysis.groups.peer_name(group.key.peer)).to_owned());
        BTreeSet::from_iter(peers.filter(|peer| !peer.is_empty() && !is_own(peer)))
    };
    stale.extend(named(Role::SeesStale, AT_START));
    let forgotten = named(Role::Forgets, AT_START + 60);
    let is_reached = |address: &String| run.facts.seeds.contains(address);
    let all_seeds = run.facts.seeds.len() > 2 && run.facts.reached >= run.facts.seeds.len();
    let alive = match all_seeds {
        true => Vec::from_iter(stale.into_iter().filter(is_reached)),
        // Seeds with a name stand for any number of members.
        false if run.facts.reached > 2 && stale.len() + 1 >= run.facts.reached => Vec::from_iter(stale),
        false => Vec::new(),
    };
    let (cause, members) = match (alive.len(), forgotten.len()) {
        (2.., _) => ("clock", alive),
        (_, 2..) => ("clock/removes", Vec::from_iter(forgotten)),
        _ => return None,
    };
    let members = Vec::from_iter(members.iter().map(|address| analysis.pod_of_peer(address)));
    let name = called(analysis, process);
    let words: &Words<'_> =
        &[("name", &name), ("at", &clock("at", Some(start))), ("members", &short_list(&members, NAMED))];
    let cause = Cause::new(cause, words).about([name.clone()]);
    Some(cause.at(Some(start), run.last).with_lines(analysis, Some(number)))
}

/// A process whose writes have no effect because the ring has a newer entry.
fn overruled(analysis: &Analysis<'_>, process: &Process, number: u32, run_number: usize) -> Option<Cause> {
    let run = process.runs.get(run_number)?;
    let stops = |group: &&Group| run.stopping.is_none_or(|stop| group.first < Some(stop.plus(-2)));
    let groups =
        Vec::from_iter(analysis.lines_in(number, Some(run_number as u32), Role::Overruled).filter(stops));
    let count = groups.iter().map(|group| group.count).sum::<u64>();
    if groups.is_empty() || !(run.failed || count >= OFTEN) {
        return None;
    }
    let first = groups.iter().filter_map(|group| group.first).min();
    let name = called(analysis, process);
    let cause = if is_starting(run, first) { "clock/behind" } else { "clock/future" };
    let words: &Words<'_> =
        &[("name", &name), ("at", &clock("at", first)), ("since", &clock("since", first))];
    let cause = Cause::new(cause, words).about([name.clone()]);
    Some(cause.at(first, run.last).with_lines(analysis, Some(number)))
}

fn is_starting(run: &Run, first: Option<Stamp>) -> bool {
    run.failed || run.start.zip(first).is_some_and(|(start, first)| first <= start.plus(AT_START))
}
