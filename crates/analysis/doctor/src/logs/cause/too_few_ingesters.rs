//! Detects a ring that has never had as many ingesters as the replication factor needs, and a compactor ring
//! that is blocked by a stale instance.

use std::collections::BTreeSet;

use ringside_finding::templates::TemplateArgs;

use super::kind::CauseCase;
use super::template::{Cause, list_names, subject_name};
use super::user_impact::UserImpact;
use crate::logs::analysis::LogAnalysis;
use crate::logs::analysis::line_facts::{MissedQuorum, MissingReplicas};
use crate::logs::catalogue::{EntryRole, FailureEffect, program};
use crate::logs::model::ConfigClue;

/// How long it takes after a process starts until the other members know about it.
const JOIN_DELAY_SECS: i64 = 60;

pub(super) fn find_cause(analysis: &LogAnalysis<'_>, impact: &UserImpact) -> Option<Cause> {
    let Some(mut cause) = detect_too_few_ingesters(analysis, impact) else {
        return detect_stale_compactor(analysis, impact);
    };
    cause.incident.consequence = impact.describe(None);
    Some(cause)
}

fn detect_too_few_ingesters(analysis: &LogAnalysis<'_>, impact: &UserImpact) -> Option<Cause> {
    let mut quorums = analysis.observations.missed_quorums.iter();
    let (process, (quorum, missed_at)) = quorums.find(|(_, (quorum, time))| {
        // An old quorum error doesn't explain requests that have since failed for another reason.
        let is_old = time.is_some_and(|it| impact.last_failure_at() > Some(it.plus_secs(JOIN_DELAY_SECS)));
        quorum.required_replicas > quorum.found_replicas && !is_old
    })?;
    if !impact.is_ongoing() {
        return cause_resolved_by_joins(analysis, *process, impact);
    }
    let pod = subject_name(analysis, &analysis.processes[*process as usize]);
    // Cortex, Tempo and Mimir log the same message, so an unnamed process isn't referred to by a program
    // name.
    let seen_by = match &*pod {
        _ if analysis.requests.is_outside_loki(*process) => "Loki",
        pod if program::is_program_name(pod) => program::UNKNOWN_PROGRAM,
        pod => pod,
    };
    let MissedQuorum { required_replicas: required, found_replicas: found, is_zone_aware, missing } = *quorum;
    let case = match missing {
        MissingReplicas::EmptyRing => CauseCase::FewNone,
        _ if found == 0 => CauseCase::FewDead,
        MissingReplicas::Unhealthy if is_zone_aware => CauseCase::FewUnhealthyZones,
        MissingReplicas::Unhealthy => CauseCase::FewUnhealthy,
        MissingReplicas::Unspecified if is_zone_aware => CauseCase::FewZones,
        MissingReplicas::Unspecified => CauseCase::Few,
    };
    let args: &TemplateArgs<'_> = &[
        ("ring", &seen_by),
        ("need", &required),
        ("found", &found),
        ("less", &(2 * required).saturating_sub(2)),
        ("more", &(2 * required).saturating_sub(1)),
    ];
    let mut cause = Cause::new(case, args).with_pods([pod.clone()]);
    cause.incident.clue = (missing == MissingReplicas::EmptyRing).then_some(ConfigClue::EmptyRing);
    Some(cause.with_times(None, *missed_at).with_evidence(analysis, Some(*process)))
}

/// Explains requests that failed only until more processes had started.
fn cause_resolved_by_joins(analysis: &LogAnalysis<'_>, process: u32, impact: &UserImpact) -> Option<Cause> {
    let end = impact.ended_at()?;
    let others = analysis.processes.iter().zip(0_u32..).filter(|(_, index)| *index != process);
    let mut starts =
        others.flat_map(|(other, _)| &other.runs).filter_map(|run| run.joined_at.or(run.started_at));
    let last_joined_at = analysis.processes[process as usize].last_joined_at();
    if !starts.any(|start| start.plus_secs(JOIN_DELAY_SECS) >= end) && last_joined_at < Some(end) {
        return None;
    }
    let had_dns_failures =
        analysis.process_groups_with_role(process, None, EntryRole::Unresolved).next().is_some();
    let reason_clause = if had_dns_failures && last_joined_at.is_some() {
        ", because the names in its join list didn’t resolve at first"
    } else {
        ""
    };
    let pod = subject_name(analysis, &analysis.processes[process as usize]);
    let cause = Cause::new(CauseCase::FewBefore, &[("ring", &pod), ("because", &reason_clause)]);
    Some(cause.with_pods([pod]).with_times(Some(end), None))
}

/// Detects a compactor ring that lists an instance that is gone, so that no other instance may compact.
fn detect_stale_compactor(analysis: &LogAnalysis<'_>, impact: &UserImpact) -> Option<Cause> {
    let since = impact.ongoing_since(FailureEffect::NoCompaction)?;
    let groups =
        analysis.groups.all.iter().filter(|group| group.effect() == Some(FailureEffect::NoCompaction));
    let waiting_processes: BTreeSet<_> = groups.map(|group| group.key.process).collect();
    let unhealthy = analysis.observations.unhealthy_instances.iter().filter(|((reporter, _), instance)| {
        !instance.in_ingester_ring && waiting_processes.contains(reporter)
    });
    let hosts: Vec<_> = unhealthy.map(|((_, host), _)| host.as_str()).collect();
    let first_host = hosts.first()?;
    let instances = list_names(&hosts);
    let mut cause = Cause::new(CauseCase::Compactor, &[("instances", &instances)]);
    cause.target.address = Some((*first_host).to_owned());
    Some(cause.with_times(since, None).with_evidence(analysis, None))
}
