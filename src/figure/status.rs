//! A figure's legend and status badges, computed from the simulation.

use super::Figure;
use crate::loki::service::{Availability, RequestOutlook};
use crate::simulator::health::verdicts::{push_label, query_label};
use crate::simulator::narration;
use crate::simulator::view::ring_view::ServiceStatus;

/// A badge that shows the status of pushes or of queries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusBadge {
    /// Whether the requests work, work without a spare, or fail.
    pub service: Availability,
    /// Such as `queries work, no spare`.
    pub text: String,
    /// A sentence that explains the status.
    pub why: String,
}

/// Describes the diagram, for times when nothing is happening.
pub(super) fn legend(figure: &Figure) -> String {
    let copies = figure.view().stream.as_ref().map_or_else(String::new, |stream| {
        let copies = if stream.copies.len() == 1 { "copy" } else { "copies" };
        format!(" {} has {} {copies}.", stream.labels, stream.copies.len())
    });
    format!("{}{copies}", narration::legend(figure.view().ingesters.len()))
}

/// The status badges for the worst partition.
pub(super) fn badges(figure: &Figure) -> Vec<StatusBadge> {
    let Some((push, query)) = figure.picture.worst_outlooks() else { return Vec::new() };
    let accepting_count =
        |outlook: &RequestOutlook| outlook.ingesters.iter().filter(|(_, accepts)| *accepts).count();
    let (copies, replicas) = (accepting_count(push), push.ingesters.len());
    let queried = query.ingesters.len();
    let mut badges = vec![
        StatusBadge {
            service: push.service,
            text: match (push.service, &figure.view().stream) {
                // Name the stream as soon as anything is wrong.
                (Availability::Works, Some(stream)) if query.service != Availability::Works => {
                    format!("{}: {copies} of {replicas} copies", stream.labels)
                }
                (Availability::Works, _) | (_, None) => push_label(push),
                (Availability::NoSpare, Some(stream)) => format!("{}: {}", stream.labels, push_label(push)),
                (Availability::Fails, Some(stream)) => format!("{}: pushes fail", stream.labels),
            },
            why: match &push.error {
                Some(error) => format!("Loki answers: {error}."),
                None => format!("{copies} of the {replicas} ingesters that this stream belongs to take it."),
            },
        },
        StatusBadge {
            service: query.service,
            text: query_label(query).into(),
            why: match &query.error {
                Some(error) => format!("Loki answers: {error}."),
                None => {
                    format!(
                        "A query of recent logs asks all ingesters; {} of {queried} answer.",
                        accepting_count(query)
                    )
                }
            },
        },
    ];
    // A badge that names no stream is about all requests.
    if push.service == Availability::Works
        && query.service == Availability::Works
        && figure.services().any(ServiceStatus::fails)
    {
        badges[0] =
            partial_failure_badge("pushes", "Pushes of this stream work, but those of others fail.".into());
    }
    for cut_off in figure.services().flat_map(|side| &side.cut_off) {
        for ((badge, requests), fails) in badges.iter_mut().zip(["pushes", "queries"]).zip(cut_off.fails()) {
            if fails && badge.service != Availability::Fails {
                *badge =
                    partial_failure_badge(requests, format!("{}.", cut_off.describe(figure.simulation())));
            }
        }
    }
    badges
}

fn partial_failure_badge(requests: &str, why: String) -> StatusBadge {
    StatusBadge { service: Availability::Fails, text: format!("some {requests} fail"), why }
}
