//! Infers the root causes behind log lines: what happened first, to which pod and when, what the consequences
//! are, and whether it is over.
//!
//! A single line shows a symptom. A cause is inferred from several lines, and from what is missing in a pod's
//! log.

mod clocks;
mod error_meanings;
mod exits;
mod failed_requests;
mod foreign_gossip;
mod invalid_config;
mod join_address;
mod kind;
mod losses;
mod members;
mod own_heartbeat;
mod splits;
mod stores;
pub(super) mod symptoms;
mod template;
mod too_few_ingesters;
mod user_impact;

pub(super) use error_meanings::{ErrorAdvice, advice_for_any_message, advice_for_error};
pub(super) use join_address::unresolved_name;
pub(crate) use kind::CauseKind;
pub(super) use members::unclean_restarts;
pub(super) use template::{Cause, DraftIncident};
pub(super) use user_impact::{FailurePeriod, UserImpact, describe_periods};

use ringside_finding::Verdict;

use super::analysis::LogAnalysis;

/// Returns the causes that the logs show, root causes first.
pub(super) fn find_causes(analysis: &LogAnalysis<'_>) -> Vec<Cause> {
    if let Some(cause) = foreign_gossip::find_cause(analysis) {
        return vec![cause];
    }
    let impact = UserImpact::from_analysis(analysis);
    let mut causes = exits::find_causes(analysis);
    // Processes also exit when their store is down. The outage explains those exits, unless the store just
    // isn't configured.
    if let Some(store_cause) = stores::find_cause(analysis)
        && causes.iter().all(|cause| cause.case.kind() == CauseKind::Exit && !cause.mentions_default_store)
    {
        causes = vec![store_cause];
    }
    if causes.iter().all(|cause| cause.case.kind() != CauseKind::Store) {
        causes.extend(own_heartbeat::find_cause(analysis, &impact));
    }
    causes.extend(clocks::find_cause(analysis));
    causes.extend(splits::find_cause(analysis));
    if causes.is_empty() {
        causes.extend(join_address::find_cause(analysis, &impact));
    }
    for cause in &mut causes {
        cause.incident.consequence = impact.describe_for_cause(cause.incident.first);
    }
    // A wrong clock or a split cluster makes live members look dead.
    if causes.iter().all(|cause| !cause.template().hides_losses) {
        let loss_cause = losses::find_cause(analysis, &impact, &causes);
        causes.extend(loss_cause);
    }
    if causes.is_empty() {
        causes.extend(too_few_ingesters::find_cause(analysis, &impact));
    }
    let has_other_cause = causes.iter().any(|cause| cause.incident.verdict() == Verdict::Act);
    causes.extend(failed_requests::find_causes(analysis, has_other_cause));
    causes
}
