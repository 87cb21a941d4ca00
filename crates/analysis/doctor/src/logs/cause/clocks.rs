//! Detects clock skew by its effects: a process sees live members as dead, or its own ring entry can't be
//! updated.

use std::collections::BTreeSet;

use super::kind::CauseCase;
use super::template::{Cause, list_names, subject_name};
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::process::{ProcessRun, host_of};
use crate::logs::catalogue::EntryRole;
use crate::logs::timestamp::LogTime;

/// A ring entry turns UNHEALTHY after a minute without heartbeats. If a process reports one within this time
/// after its start, it saw the entry as UNHEALTHY from the beginning.
const STARTUP_WINDOW_SECS: i64 = 75;

/// The minimum number of ring writes without effect. Fewer could be a coincidence.
const MIN_IGNORED_WRITES: u64 = 3;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let processes = || analysis.processes.iter().zip(0_u32..).filter(|(process, _)| !process.mixes_pods);
    let fast_clock = processes().find_map(|(_, index)| detect_clock_ahead(analysis, index));
    fast_clock.or_else(|| processes().find_map(|(_, index)| detect_ignored_writes(analysis, index)))
}

fn is_soon_after_start(run: &ProcessRun, time: Option<LogTime>, seconds: i64) -> bool {
    run.started_at.zip(time).is_some_and(|(start, time)| time <= start.plus_secs(seconds))
}

/// Detects a process that sees members as dead although it has just reached them.
fn detect_clock_ahead(analysis: &LogAnalysis<'_>, process_index: u32) -> Option<Cause> {
    let process = &analysis.processes[process_index as usize];
    let (run_index, run) = process.runs.iter().enumerate().next_back()?;
    let start = run.started_at?;
    let is_own = |address: &str| process.addresses.iter().any(|own_address| own_address == address);
    let unhealthy =
        analysis.observations.unhealthy_instances.iter().filter(|((reporter, address), instance)| {
            *reporter == process_index
                && instance.run as usize == run_index
                && is_soon_after_start(run, instance.first_time, STARTUP_WINDOW_SECS)
                && !is_own(address)
        });
    let mut stale_hosts: BTreeSet<_> = unhealthy.map(|((_, address), _)| address.clone()).collect();
    let peers_named = |role: EntryRole, window_secs: i64| {
        let groups = analysis.process_groups_with_role(process_index, Some(run_index as u32), role);
        let early_groups =
            groups.filter(move |group| is_soon_after_start(run, group.first_time, window_secs));
        let peers = early_groups.map(|group| host_of(&group.peer).to_owned());
        peers.filter(|peer| !peer.is_empty() && !is_own(peer)).collect::<BTreeSet<_>>()
    };
    stale_hosts.extend(peers_named(EntryRole::SeesStale, STARTUP_WINDOW_SECS));
    let forgotten_hosts = peers_named(EntryRole::Forgets, STARTUP_WINDOW_SECS + 60);
    let reached_all_seeds = run.seeds.len() > 2 && run.reached_seed_count >= run.seeds.len();
    // A seed that is a DNS name can stand for any number of members.
    let reached_as_many = (3..=stale_hosts.len() + 1).contains(&run.reached_seed_count);
    stale_hosts.retain(|host| if reached_all_seeds { run.seeds.contains(host) } else { reached_as_many });
    let (case, members) = match (stale_hosts.len(), forgotten_hosts.len()) {
        (2.., _) => (CauseCase::ClockAhead, stale_hosts),
        (_, 2..) => (CauseCase::ClockRemoves, forgotten_hosts),
        _ => return None,
    };
    let members: Vec<_> = members.iter().map(|address| analysis.pod_of_peer(address)).collect();
    let cause =
        Cause::new(case, &[("members", &list_names(&members))]).with_pods([subject_name(analysis, process)]);
    Some(cause.with_times(Some(start), run.last_time).with_evidence(analysis, Some(process_index)))
}

/// Detects a process whose writes have no effect because the ring has a newer entry.
fn detect_ignored_writes(analysis: &LogAnalysis<'_>, process_index: u32) -> Option<Cause> {
    let process = &analysis.processes[process_index as usize];
    let (run_index, run) = process.runs.iter().enumerate().next_back()?;
    let is_before_shutdown =
        |group: &&LineGroup| run.stopping_at.is_none_or(|stop| group.first_time < Some(stop.plus_secs(-2)));
    let groups: Vec<_> = analysis
        .process_groups_with_role(process_index, Some(run_index as u32), EntryRole::Overruled)
        .filter(is_before_shutdown)
        .collect();
    let count = groups.iter().map(|group| group.count).sum::<u64>();
    if groups.is_empty() || !(run.has_crashed || count >= MIN_IGNORED_WRITES) {
        return None;
    }
    let first_time = groups.iter().filter_map(|group| group.first_time).min();
    let is_at_startup = run.has_crashed || is_soon_after_start(run, first_time, STARTUP_WINDOW_SECS);
    let case = if is_at_startup { CauseCase::ClockBehind } else { CauseCase::ClockFuture };
    let cause = Cause::new(case, &[]).with_pods([subject_name(analysis, process)]);
    Some(cause.with_times(first_time, run.last_time).with_evidence(analysis, Some(process_index)))
}
