//! Collects and orders the findings, causes first: clock skew, duplicate names, split rings and lost
//! processes come before the finding on whether requests work.

use super::facts::instances::{InstanceEvidence, find_instance};
use super::facts::overview::ClusterEvidence;
use super::membership::counts;
use super::requests::service::RequestsReport;
use super::{Finding, FindingKind, Verdict};

/// All findings, most urgent first. At equal urgency, a cause comes before its consequences.
pub(super) fn ranked_findings(evidence: &ClusterEvidence<'_>) -> Vec<Finding> {
    if evidence.views.is_empty() {
        return counts::diagnose_without_rings(evidence.processes, evidence.assumptions)
            .into_iter()
            .collect();
    }
    let word = |problem| evidence.word(problem);
    let mut findings: Vec<_> = evidence.skews.iter().map(|skew| word(evidence.clock_problem(skew))).collect();
    // A single response shows only one of the two addresses, but a watched source's history may show both.
    let mut history = evidence.processes.iter().flat_map(|process| &process.over_time);
    let in_history = || history.find(|finding| finding.kind() == FindingKind::DuplicateId).cloned();
    let duplicate_id = evidence.check_duplicate_id().map(word).or_else(in_history);
    let has_duplicate_id = duplicate_id.is_some();
    findings.extend(duplicate_id);
    findings.extend(evidence.check_duplicate_member().map(word));
    findings.extend(evidence.check_split_brain().map(word));
    findings.extend(evidence.check_grpc_port().map(word));
    findings.extend(evidence.check_short_timeout().map(word));
    findings.extend(evidence.check_replication_factor_mismatch().map(word));
    if findings.is_empty() {
        findings.extend(evidence.check_missing_heartbeats().map(word));
        findings.extend(evidence.check_wrong_address().map(word));
    }
    // While processes disagree on which ingesters exist, an ingester that is missing from one view proves
    // nothing, so forgetting entries isn't suggested.
    let do_views_agree = findings.is_empty();
    findings.extend(evidence.check_hung_processes().map(word));
    findings.sort_by_key(|finding| finding.verdict);
    let availability_finding = report_requests(evidence, &mut findings);
    // Failing requests caused by dead ingesters rank above a clock skew that merely coincides with them.
    let is_failing = availability_finding.as_ref().is_some_and(|finding| finding.verdict == Verdict::Act);
    let index = if is_failing { 0 } else { findings.len() };
    findings.splice(index..index, availability_finding);
    findings.extend(evidence.suggest_forget().filter(|_| do_views_agree).map(word));
    findings.extend(evidence.check_readiness_blocked().map(word));
    // A process may seem to have no entry because it shares an instance ID with another process.
    findings.extend(evidence.check_running_without_entry().filter(|_| !has_duplicate_id).map(word));
    findings.extend(evidence.check_transient_states().map(word));
    findings.sort_by_key(|finding| finding.verdict);
    let names_scaled_away = |finding: &&mut Finding| {
        let mut named = finding.about.iter().filter_map(|name| find_instance(&evidence.instances, name));
        named.any(InstanceEvidence::is_scaled_away)
    };
    if let Some(finding) = findings.iter_mut().find(names_scaled_away) {
        finding.fix = evidence.how_to_forget_scaled_away().unwrap_or_default();
    }
    // A process that doesn't respond and has no ring entry was most likely shut down on purpose, unless
    // something else is wrong. If a pod list shows that it is down, `pods` reports it in any case.
    if let Some(worst) = findings.first_mut().filter(|worst| worst.verdict.is_more_urgent_than(Verdict::Wait))
    {
        let absent_finding = evidence.check_down_without_entry().map(word);
        // The missing process may be the cause of a finding that has no command of its own.
        let next_step = absent_finding
            .as_ref()
            .map(|finding| finding.first.clone())
            .or_else(|| evidence.has_too_few_ingesters().then(|| evidence.missing_pods_step()));
        if let Some(next_step) = next_step.filter(|_| worst.first.command.is_none()) {
            worst.first = next_step;
        }
        findings.extend(absent_finding);
        findings.sort_by_key(|finding| finding.verdict);
    }
    if findings.len() > 1 {
        findings.retain(|finding| finding.verdict != Verdict::Healthy);
    }
    findings
}

/// The finding about requests. If they only suffer from the most urgent of `causes`, their state becomes part
/// of that finding instead.
fn report_requests(evidence: &ClusterEvidence<'_>, causes: &mut [Finding]) -> Option<Finding> {
    let cause = causes
        .first_mut()
        .filter(|cause| cause.verdict == Verdict::Act || cause.kind() == FindingKind::Split);
    match evidence.check_availability(cause.as_deref())? {
        RequestsReport::Finding(finding) => Some(*finding),
        RequestsReport::Consequence { text, warnings } => {
            let cause = cause?;
            *cause = warnings.into_iter().fold(cause.clone().with_consequence(&text), Finding::with_warning);
            None
        }
    }
}
