//! A figure's legend and status badges, computed from the simulation.

use super::Figure;
use crate::loki::service::{Availability, RequestPrediction};
use crate::simulator::health::verdicts::{push_label, query_label};
use crate::simulator::narration;
use crate::simulator::view::ring_view::RequestStatus;

/// A badge that shows the status of pushes or of queries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusBadge {
    /// The availability of the requests: they work, work with no spare ingester, or fail.
    pub service: Availability,
    /// Such as `queries work, no spare`.
    pub text: String,
    /// A sentence that explains the status.
    pub why: String,
}

/// A general description of the diagram, shown while there is no event to narrate.
pub(super) fn legend(figure: &Figure) -> String {
    let stream_sentence = figure.ring_view().stream.as_ref().map_or_else(String::new, |stream| {
        let noun = if stream.copies.len() == 1 { "copy" } else { "copies" };
        format!(" {} has {} {noun}.", stream.labels, stream.copies.len())
    });
    format!("{}{stream_sentence}", narration::legend(figure.ring_view().ingesters.len()))
}

/// The status badges for the worst side of a partitioned network, or for the whole cluster if there is no
/// partition.
pub(super) fn badges(figure: &Figure) -> Vec<StatusBadge> {
    let Some((push, query)) = figure.diagram.worst_outcomes() else { return Vec::new() };
    let available_count = |prediction: &RequestPrediction| {
        prediction.ingesters.iter().filter(|(_, is_available)| *is_available).count()
    };
    let (available_replica_count, replica_count) = (available_count(push), push.ingesters.len());
    let queried_count = query.ingesters.len();
    let mut badges = vec![
        StatusBadge {
            service: push.service,
            text: match (push.service, &figure.ring_view().stream) {
                // As soon as anything is wrong, the push badge names the traced stream.
                (Availability::Works, Some(stream)) if query.service != Availability::Works => {
                    format!("{}: {available_replica_count} of {replica_count} copies", stream.labels)
                }
                (Availability::Works, _) | (_, None) => push_label(push),
                (Availability::NoSpare, Some(stream)) => format!("{}: {}", stream.labels, push_label(push)),
                (Availability::Fails, Some(stream)) => format!("{}: pushes fail", stream.labels),
            },
            why: match &push.error {
                Some(error) => format!("Loki answers: {error}."),
                None => format!(
                    "{available_replica_count} of the {replica_count} ingesters that this stream belongs to take it."
                ),
            },
        },
        StatusBadge {
            service: query.service,
            text: query_label(query).into(),
            why: match &query.error {
                Some(error) => format!("Loki answers: {error}."),
                None => {
                    format!(
                        "A query of recent logs asks all ingesters; {} of {queried_count} answer.",
                        available_count(query)
                    )
                }
            },
        },
    ];
    // A badge that names no stream applies to all requests, so it must also report failures of other streams.
    if push.service == Availability::Works
        && query.service == Availability::Works
        && figure.request_statuses().any(RequestStatus::has_failures)
    {
        badges[0] =
            partial_failure_badge("pushes", "Pushes of this stream work, but those of others fail.".into());
    }
    for cut_off in figure.request_statuses().flat_map(|status| &status.cut_off) {
        for ((badge, request_kind), fails) in
            badges.iter_mut().zip(["pushes", "queries"]).zip(cut_off.failing_requests())
        {
            if fails && badge.service != Availability::Fails {
                *badge = partial_failure_badge(
                    request_kind,
                    format!("{}.", cut_off.describe(figure.simulation())),
                );
            }
        }
    }
    badges
}

fn partial_failure_badge(request_kind: &str, explanation: String) -> StatusBadge {
    StatusBadge { service: Availability::Fails, text: format!("some {request_kind} fail"), why: explanation }
}
