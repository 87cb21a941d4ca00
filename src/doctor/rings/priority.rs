//! Collects and orders the findings, causes first: clock skew, duplicate names, split rings and lost
//! processes come before whether requests work.

use super::facts::overview::ClusterEvidence;
use super::membership::counts;
use super::{Finding, Verdict};

/// All findings, most urgent first. At equal urgency, a cause comes before its consequences.
pub(super) fn ranked_findings(overview: &ClusterEvidence<'_>) -> Vec<Finding> {
    if overview.views.is_empty() {
        return counts::diagnose_without_rings(overview.processes, overview.assumptions)
            .into_iter()
            .collect();
    }
    let mut findings: Vec<_> = overview.clock_findings().collect();
    let duplicate_id = overview.duplicate_instance_id();
    let has_duplicate_id = duplicate_id.is_some();
    findings.extend(duplicate_id);
    findings.extend(overview.duplicate_member_name());
    findings.extend(overview.split_brain());
    findings.extend(overview.blocked_grpc_port());
    findings.extend(overview.short_timeout());
    findings.extend(overview.mismatched_factors());
    if findings.is_empty() {
        findings.extend(overview.missing_heartbeats());
        findings.extend(overview.wrong_address());
    }
    // While processes disagree on which ingesters exist, a name that one of them lacks proves nothing.
    let do_views_agree = findings.is_empty();
    findings.extend(overview.hung_processes());
    findings.sort_by_key(|finding| finding.verdict);
    let is_root_cause = |cause: &&mut Finding| cause.verdict == Verdict::Act || cause.key == "split";
    let service = overview.service_finding(findings.first_mut().filter(is_root_cause));
    // Dead ingesters rank above clock skew that merely coincides with them.
    let is_failing = service.as_ref().is_some_and(|service| service.verdict == Verdict::Act);
    let index = if is_failing { 0 } else { findings.len() };
    findings.splice(index..index, service);
    findings.extend(overview.suggest_forget().filter(|_| do_views_agree));
    findings.extend(overview.readiness_blocked());
    // A process may seem to have no entry because it shares an instance ID with another process.
    findings.extend(overview.running_but_unregistered().filter(|_| !has_duplicate_id));
    findings.extend(overview.transient_states());
    findings.sort_by_key(|finding| finding.verdict);
    // In a healthy cluster, a process that is down and has no entry was most likely shut down on purpose.
    if let Some(worst) = findings.first_mut().filter(|worst| worst.verdict <= Verdict::NoSpare) {
        let absent = overview.down_and_unregistered();
        let has_too_few_ingesters = overview.instance.len() < overview.assumptions.ring.replication_factor;
        // The missing process may be the cause of a finding that has no command of its own.
        let next_step = absent
            .as_ref()
            .map(|absent| absent.first.clone())
            .or_else(|| has_too_few_ingesters.then(|| overview.check_for_missing_pods()));
        if let Some(next_step) = next_step.filter(|_| worst.first.command.is_none()) {
            worst.first = next_step;
        }
        findings.extend(absent);
        findings.sort_by_key(|finding| finding.verdict);
    }
    if findings.len() > 1 {
        findings.retain(|finding| finding.verdict != Verdict::Healthy);
    }
    findings
}
