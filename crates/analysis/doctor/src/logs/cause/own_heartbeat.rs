//! Explains why a process finds its own heartbeat stale: it was stopping, it stood still, or its
//! `heartbeat_timeout` is shorter than the heartbeat period.

use std::net::IpAddr;

use super::kind::CauseCase;
use super::template::{Cause, subject_name};
use super::user_impact::UserImpact;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::groups::LineGroup;
use crate::logs::analysis::line_facts::WINDOW_GAP_SECS;
use crate::logs::analysis::process::LogProcess;
use crate::logs::catalogue::EntryRole;
use crate::logs::timestamp::{LogTime, earliest, is_at_least_apart};

/// A process that stood still sees its entry as UNHEALTHY only until its next heartbeat. With a short timeout
/// it does so for at least this long.
const MIN_PERSISTENT_SECS: i64 = 45;

/// A process that forgets its own entry more often than this can't have stood still for a minute each time.
const MIN_SECS_BETWEEN_STALLS: i64 = 20;

/// Until this long after a start, a stale entry is that of the previous run.
const STARTUP_SECS: i64 = 75;

/// The catalogue entry in which auto-forget finds its own process unhealthy.
const OWN_ID_UNHEALTHY: &str = "G27";

/// The catalogue entry for a failed health check, which a process that stands still also logs about itself.
const HEALTH_CHECK_FAILED: &str = "G19";

/// An ingester that flushes its chunks may be LEAVING for this long.
const MAX_SHUTDOWN_SECS: i64 = 1_800;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>, impact: &UserImpact) -> Option<Cause> {
    detect_short_timeout(analysis).or_else(|| {
        let processes = analysis.processes.iter().zip(0_u32..).filter(|(process, _)| !process.mixes_pods);
        let stalls = processes.filter_map(|(_, index)| detect_stall(analysis, impact, index));
        stalls.max_by_key(|cause| cause.incident.last)
    })
}

fn detect_short_timeout(analysis: &LogAnalysis<'_>) -> Option<Cause> {
    let keeps_forgetting_itself = || {
        analysis.processes.iter().zip(0_u32..).find_map(|(process, index)| {
            let group = own_removals(analysis, index).find(|group| {
                let too_frequent =
                    MIN_PERSISTENT_SECS..(group.event_count as i64 - 1) * MIN_SECS_BETWEEN_STALLS;
                let times = group.first_time.zip(group.last_time);
                times.is_some_and(|(first, last)| too_frequent.contains(&last.seconds_since(first)))
            })?;
            Some((subject_name(analysis, process), group.first_time))
        })
    };
    let stays_unhealthy =
        analysis.observations.unhealthy_instances.iter().find_map(|((process, host), instance)| {
            let reporter = analysis.processes.get(*process as usize)?;
            let duration_secs = instance.last_time?.seconds_since(instance.first_time?);
            // A few lines that are hours apart are separate stalls.
            let is_persistent =
                (MIN_PERSISTENT_SECS..instance.count as i64 * WINDOW_GAP_SECS).contains(&duration_secs);
            (is_persistent
                && reporter.addresses.contains(host)
                && !is_stopping_at(reporter, instance.first_time))
            .then(|| (subject_name(analysis, reporter), instance.first_time))
        });
    let (name, since) = stays_unhealthy.or_else(keeps_forgetting_itself)?;
    let cause = Cause::new(CauseCase::ShortTimeout, &[]);
    Some(cause.with_pods([name]).with_times(since, None).with_evidence(analysis, None))
}

fn detect_stall(analysis: &LogAnalysis<'_>, impact: &UserImpact, index: u32) -> Option<Cause> {
    let process = &analysis.processes[index as usize];
    let is_after_start = |(_, last): &(Option<LogTime>, Option<LogTime>)| {
        let mut starts = process.runs.iter().filter_map(|run| run.started_at.zip(*last));
        !starts.any(|(start, last)| (0..STARTUP_SECS).contains(&last.seconds_since(start)))
    };
    let sightings = own_stale_entries(analysis, process, index).filter(is_after_start);
    let (first, last) = sightings.reduce(|a, b| (earliest(a.0, b.0), a.1.max(b.1)))?;
    let is_older_than_failures = is_at_least_apart(last, impact.last_failure_at(), WINDOW_GAP_SECS + 1);
    if impact.is_ongoing() && is_older_than_failures {
        return None;
    }
    let is_repeated = is_at_least_apart(first, last, MIN_PERSISTENT_SECS);
    let case = if is_stopping_at(process, first) && is_stopping_at(process, last) {
        CauseCase::StoppedLeaving
    } else if rules_out_stop(analysis, index, first) {
        if is_repeated { CauseCase::StalledOften } else { CauseCase::Stalled }
    } else if is_repeated {
        CauseCase::StalledOrStoppingOften
    } else {
        CauseCase::StalledOrStopping
    };
    let may_be_restart = matches!(case, CauseCase::StoppedLeaving | CauseCase::StalledOrStopping);
    let cause = Cause::new(case, &[])
        .urgent_if(impact.is_ongoing() && !may_be_restart)
        .with_pods([subject_name(analysis, process)]);
    Some(cause.with_times(first, last).with_evidence(analysis, Some(index)))
}

fn is_stopping_at(process: &LogProcess, time: Option<LogTime>) -> bool {
    process.runs.iter().filter(|run| time <= run.last_time).any(|run| {
        let times = earliest(run.stopping_at, run.leaving_at).zip(time);
        times.is_some_and(|(stop, time)| (-1..MAX_SHUTDOWN_SECS).contains(&time.seconds_since(stop)))
    })
}

/// Whether the log shows more than an unhealthy entry, which may be LEAVING. One that has the start of the process
/// would also have its stop.
fn rules_out_stop(analysis: &LogAnalysis<'_>, index: u32, time: Option<LogTime>) -> bool {
    let has_logged = |id| analysis.groups_of_entry(index, None, id).next().is_some();
    analysis.processes[index as usize].runs.iter().any(|run| run.has_start_line && run.started_at < time)
        || analysis.process_groups_with_role(index, None, EntryRole::Forgets).next().is_some()
        || has_logged(OWN_ID_UNHEALTHY)
        || has_logged(HEALTH_CHECK_FAILED)
}

/// Returns the first and last time of each series of lines in which a process calls its own entry stale.
fn own_stale_entries<'a>(
    analysis: &'a LogAnalysis<'_>,
    process: &'a LogProcess,
    index: u32,
) -> impl Iterator<Item = (Option<LogTime>, Option<LogTime>)> {
    let is_alone =
        analysis.processes_by_pod.len() == 1 && process.runs.iter().all(|run| run.reached_seed_count <= 1);
    // Single-process Loki registers with a loopback address, and is all that its rings have.
    let is_own = move |host: &String, is_whole_ring: bool| {
        let is_loopback =
            host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        if is_loopback && is_alone { is_whole_ring } else { process.addresses.contains(host) }
    };
    let unhealthy =
        analysis.observations.unhealthy_instances.range((index, String::new())..(index + 1, String::new()));
    let unhealthy = unhealthy.filter(move |((_, host), instance)| is_own(host, instance.is_whole_ring));
    let forgotten = own_removals(analysis, index);
    // If auto-forget keeps seeing this, the heartbeats don't arrive at all.
    let seen_by_autoforget =
        analysis.groups_of_entry(index, None, OWN_ID_UNHEALTHY).filter(|group| group.event_count == 1);
    let unhealthy_times = unhealthy.map(|(_, instance)| (instance.first_time, instance.last_time));
    unhealthy_times
        .chain(forgotten.chain(seen_by_autoforget).map(|group| (group.first_time, group.last_time)))
}

/// Returns the lines in which a process forgets its own entry.
fn own_removals<'a>(analysis: &'a LogAnalysis<'_>, index: u32) -> impl Iterator<Item = &'a LineGroup> {
    let forgotten = analysis.process_groups_with_role(index, None, EntryRole::Forgets);
    forgotten.filter(|group| group.peer == analysis.process_of(group).display_name)
}
