//! Describes the impact on users at an instant: which requests fail, and what another loss would break.

use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::Simulation;

use crate::health::reasons::{describe_observed, name_requests};
use crate::health::status::{Cause, ClientRequest, ServiceStatus};

/// Says what another loss would break; `None` if it would break nothing, or if requests already fail.
pub(super) fn next_loss_warning(status: &ServiceStatus) -> Option<&'static str> {
    match status.requests.each_ref().map(|health| health.level == ServiceLevel::NoSpare) {
        _ if status.has_failures() => None,
        [true, true] => Some("one more loss breaks pushes or queries"),
        [true, false] => Some("one more loss breaks pushes"),
        [false, true] => Some("one more loss breaks queries"),
        [false, false] => None,
    }
}

pub(super) fn has_observed_failures(status: &ServiceStatus) -> bool {
    status.requests.iter().any(|health| matches!(health.cause, Some(Cause::Observed { .. })))
}

/// Whether all requests work, have lately, and would survive the loss of another ingester.
pub(super) fn is_all_well(status: &ServiceStatus) -> bool {
    status.requests.iter().all(|health| health.level == ServiceLevel::Works && health.cause.is_none())
}

/// Says which requests fail, such as `queries and some pushes fail`; `None` if all work.
pub(super) fn failure_clause(status: &ServiceStatus) -> Option<String> {
    let working = match status.requests.each_ref().map(|health| health.level.has_failures()) {
        [true, false] => "; queries still work",
        [false, true] => "; pushes still work",
        _ => "",
    };
    Some(format!("{} fail{working}", name_requests(status.affected())?))
}

/// Says why some requests failed although they should work; empty if none did.
pub(super) fn observed_note(status: &ServiceStatus, simulation: &Simulation) -> String {
    let reasons = ClientRequest::ALL.map(|request| match &status.of(request).cause {
        Some(Cause::Observed { at, reason }) => Some((*at, reason, request)),
        _ => None,
    });
    match reasons {
        [Some((_, push, _)), Some((_, query, _))] if push == query => {
            describe_observed(push, "pushes and queries", simulation)
        }
        _ => (reasons.into_iter().flatten().max_by_key(|(at, ..)| *at))
            .map(|(_, reason, request)| describe_observed(reason, request.plural(), simulation))
            .unwrap_or_default(),
    }
}
