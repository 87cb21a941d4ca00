//! What is wrong, causes first: a clock, two processes with one name, rings that don't hear each other, lost processes; and only then
//! whether requests work.

use super::facts::overview::Overview;
use super::membership::counts;
use super::{Finding, Verdict};

/// All findings, the most urgent first; of those that weigh the same, the cause before what follows from it.
pub(super) fn in_order(overview: &Overview<'_>) -> Vec<Finding> {
    if overview.views.is_empty() {
        return counts::without_rings(overview.witnesses, overview.assumed).into_iter().collect();
    }
    let mut findings = Vec::from_iter(overview.clocks());
    let twins = overview.twins();
    let are_twins = twins.is_some();
    findings.extend(twins);
    findings.extend(overview.namesakes());
    findings.extend(overview.apart());
    findings.extend(overview.unreached());
    findings.extend(overview.short_time_out());
    findings.extend(overview.factors());
    if findings.is_empty() {
        findings.extend(overview.unheard());
        findings.extend(overview.misplaced());
    }
    // While processes differ on which ingesters there are, a name that one of them misses proves nothing.
    let is_clear = findings.is_empty();
    findings.extend(overview.hanging());
    findings.sort_by_key(|finding| finding.verdict);
    let explains = |cause: &&mut Finding| cause.verdict == Verdict::Act || cause.key == "split";
    let service = overview.service(findings.first_mut().filter(explains));
    // Dead ingesters come before a wrong clock that only goes with them.
    let is_failing = service.as_ref().is_some_and(|service| service.verdict == Verdict::Act);
    let place = if is_failing { 0 } else { findings.len() };
    findings.splice(place..place, service);
    findings.extend(overview.forget().filter(|_| is_clear));
    findings.extend(overview.held_up());
    // The entry of a process may be that of its twin.
    findings.extend(overview.unlisted().filter(|_| !are_twins));
    findings.extend(overview.passing());
    findings.sort_by_key(|finding| finding.verdict);
    // Beside a cluster that is well, it was most likely shut down.
    if let Some(worst) = findings.first_mut().filter(|worst| worst.verdict <= Verdict::NoSpare) {
        let absent = overview.absent();
        let is_short = overview.known.len() < overview.assumed.ring.replication_factor;
        // It may be the reason for what has no first step of its own.
        let look = absent
            .as_ref()
            .map(|absent| absent.first.clone())
            .or_else(|| is_short.then(|| overview.all_run()));
        if let Some(look) = look.filter(|_| worst.first.command.is_none()) {
            worst.first = look;
        }
        findings.extend(absent);
        findings.sort_by_key(|finding| finding.verdict);
    }
    if findings.len() > 1 {
        findings.retain(|finding| finding.verdict != Verdict::Healthy);
    }
    findings
}
