//! Describes what users experience at an instant: which requests fail, where, and what another loss would
//! break.

use crate::base::text::capitalize_ascii;
use crate::loki::service::Availability;
use crate::simulator::health::verdicts::AffectedStreams;
use crate::simulator::run::branch::Branch;
use crate::simulator::view::cluster_picture::ClusterDiagram;
use crate::simulator::view::ring_view::ServiceStatus;

/// The outlook if everything works and would survive another loss.
pub(super) const ALL_HEALTHY: &str = "Nothing fails.";

/// Says what another loss would break; `None` if it would break nothing, or if requests already fail.
pub(super) fn next_loss_warning(diagram: &ClusterDiagram) -> Option<&'static str> {
    let has_no_spare = |service_of: fn(&ServiceStatus) -> Availability| {
        diagram.services().any(|side| service_of(side) == Availability::NoSpare)
    };
    let no_spare = [has_no_spare(|side| side.push.service), has_no_spare(|side| side.query.service)];
    match no_spare {
        _ if diagram.services().any(ServiceStatus::fails) => None,
        [true, true] => Some("one more loss breaks pushes or queries"),
        [true, false] => Some("one more loss breaks pushes"),
        [false, true] => Some("one more loss breaks queries"),
        [false, false] => None,
    }
}

/// Describes a process whose requests fail although the ring is healthy, and the ingesters that it can't
/// reach.
pub(super) fn cut_off_note(run: &Branch, diagram: &ClusterDiagram) -> Option<String> {
    let isolated = diagram.services().find_map(|side| side.cut_off.first())?;
    let (kinds, reason) = (request_kinds(isolated.fails())?, isolated.describe(run.simulation()));
    Some(format!("Some {kinds} fail, although the ring looks healthy: {reason}."))
}

/// The kinds of request that failed recently although the ring says that everything works.
fn recently_refused(run: &Branch) -> Option<&'static str> {
    request_kinds(run.record().refusals(run.now()))
}

/// Names the kinds of request in `[pushes, queries]` that are set.
const fn request_kinds(flags: [bool; 2]) -> Option<&'static str> {
    match flags {
        [false, false] => None,
        [true, false] => Some("pushes"),
        [false, true] => Some("queries"),
        [true, true] => Some("pushes and queries"),
    }
}

/// Describes which requests fail and, if the cluster is partitioned, where.
pub(super) fn outlook(run: &Branch, diagram: &ClusterDiagram) -> String {
    let sides: Vec<_> = diagram.services().collect();
    let pushes = sides.iter().filter(|side| side.failing != AffectedStreams::None).count();
    let queries = sides.iter().filter(|side| side.query.service == Availability::Fails).count();
    let location = |failing: usize| match (sides.len(), failing) {
        (0 | 1, _) => "",
        (2, 1) => " on one side",
        (2, _) => " on both sides",
        (total, failing) if total == failing => " everywhere",
        _ => " in some parts of the cluster",
    };
    let push_subject =
        if sides.iter().any(|side| side.failing == AffectedStreams::Some) { "some pushes" } else { "pushes" };
    match (pushes, queries) {
        _ if sides.is_empty() => String::new(),
        (0, 0) => match (cut_off_note(run, diagram), recently_refused(run), next_loss_warning(diagram)) {
            (Some(text), ..) => text,
            (_, Some(kinds), _) => format!("Some {kinds} failed in the last 30 s."),
            (_, _, Some(risk)) => format!("Nothing fails yet, but {risk}."),
            (None, None, None) => ALL_HEALTHY.into(),
        },
        (0, _) => format!("Queries fail{}; pushes still work.", location(queries)),
        (_, 0) => format!("{} fail{}; queries still work.", capitalize_ascii(push_subject), location(pushes)),
        _ if pushes == queries && push_subject == "pushes" => {
            format!("Pushes and queries fail{}.", location(queries))
        }
        _ if pushes == queries => format!("Queries and {push_subject} fail{}.", location(queries)),
        _ => format!("Queries fail{}, and {push_subject}{}.", location(queries), location(pushes)),
    }
}
