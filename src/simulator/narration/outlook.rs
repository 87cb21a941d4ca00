//! Describes the impact on users at an instant: which requests fail, where, and what another loss would
//! break.

use crate::base::text::capitalize_ascii;
use crate::loki::service::Availability;
use crate::simulator::health::verdicts::AffectedStreams;
use crate::simulator::run::branch::Branch;
use crate::simulator::view::cluster_picture::ClusterDiagram;
use crate::simulator::view::ring_view::RequestStatus;

/// The impact text when all requests work and would survive the loss of another ingester.
pub(super) const ALL_HEALTHY: &str = "Nothing fails.";

/// Says what another loss would break; `None` if it would break nothing, or if requests already fail.
pub(super) fn next_loss_warning(diagram: &ClusterDiagram) -> Option<&'static str> {
    let has_no_spare = |availability_of: fn(&RequestStatus) -> Availability| {
        diagram.request_statuses().any(|status| availability_of(status) == Availability::NoSpare)
    };
    let no_spare = [has_no_spare(|status| status.push.service), has_no_spare(|status| status.query.service)];
    match no_spare {
        _ if diagram.request_statuses().any(RequestStatus::has_failures) => None,
        [true, true] => Some("one more loss breaks pushes or queries"),
        [true, false] => Some("one more loss breaks pushes"),
        [false, true] => Some("one more loss breaks queries"),
        [false, false] => None,
    }
}

/// Describes a process whose requests fail although the ring is healthy, and the ingesters that it can't
/// reach.
pub(super) fn cut_off_note(run: &Branch, diagram: &ClusterDiagram) -> Option<String> {
    let process = diagram.request_statuses().find_map(|status| status.cut_off.first())?;
    let (kinds, reason) =
        (request_kinds_label(process.failing_requests())?, process.describe(run.simulation()));
    Some(format!("Some {kinds} fail, although the ring looks healthy: {reason}."))
}

/// The kinds of request that failed recently although the ring says that everything works.
fn recently_failed_kinds(run: &Branch) -> Option<&'static str> {
    request_kinds_label(run.record().recent_failures(run.now()))
}

/// The text for the kinds of request whose flags are set; `None` if neither is. `flags` is
/// `[pushes, queries]`.
const fn request_kinds_label(flags: [bool; 2]) -> Option<&'static str> {
    match flags {
        [false, false] => None,
        [true, false] => Some("pushes"),
        [false, true] => Some("queries"),
        [true, true] => Some("pushes and queries"),
    }
}

/// Describes which requests fail and, if the cluster is partitioned, where.
pub(super) fn describe_impact(run: &Branch, diagram: &ClusterDiagram) -> String {
    let statuses: Vec<_> = diagram.request_statuses().collect();
    let push_failure_count = statuses.iter().filter(|status| status.failing != AffectedStreams::None).count();
    let query_failure_count =
        statuses.iter().filter(|status| status.query.service == Availability::Fails).count();
    let location_suffix = |failure_count: usize| match (statuses.len(), failure_count) {
        (0 | 1, _) => "",
        (2, 1) => " on one side",
        (2, _) => " on both sides",
        (total, failure_count) if total == failure_count => " everywhere",
        _ => " in some parts of the cluster",
    };
    let push_subject = if statuses.iter().any(|status| status.failing == AffectedStreams::Some) {
        "some pushes"
    } else {
        "pushes"
    };
    match (push_failure_count, query_failure_count) {
        _ if statuses.is_empty() => String::new(),
        (0, 0) => {
            match (cut_off_note(run, diagram), recently_failed_kinds(run), next_loss_warning(diagram)) {
                (Some(text), ..) => text,
                (_, Some(kinds), _) => format!("Some {kinds} failed in the last 30 s."),
                (_, _, Some(warning)) => format!("Nothing fails yet, but {warning}."),
                (None, None, None) => ALL_HEALTHY.into(),
            }
        }
        (0, _) => format!("Queries fail{}; pushes still work.", location_suffix(query_failure_count)),
        (_, 0) => format!(
            "{} fail{}; queries still work.",
            capitalize_ascii(push_subject),
            location_suffix(push_failure_count)
        ),
        _ if push_failure_count == query_failure_count && push_subject == "pushes" => {
            format!("Pushes and queries fail{}.", location_suffix(query_failure_count))
        }
        _ if push_failure_count == query_failure_count => {
            format!("Queries and {push_subject} fail{}.", location_suffix(query_failure_count))
        }
        _ => format!(
            "Queries fail{}, and {push_subject}{}.",
            location_suffix(query_failure_count),
            location_suffix(push_failure_count)
        ),
    }
}
