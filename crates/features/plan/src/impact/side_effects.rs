//! Words what users notice of a rollout besides the requests that fail in the ring: pods that don't accept
//! requests, slow queries, and queries that lack recent logs.

use std::time::Duration;

use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::sim::Target;
use ringside_engine::sim::experiment::rolling_update::RequestKind;

use crate::comparison::{ClusterComparison, SimulatedUpgrade};
use crate::impact::format::describe_share;
use crate::service_gap::{GapCause, ServiceGap};

/// The requests that fail in `gaps` and for how long, such as `all pushes and queries for 7 seconds`. Gaps of
/// several components happen at the same time, so the longest one counts.
pub(crate) fn describe_gaps(gaps: &[ServiceGap], style: DurationStyle) -> Option<String> {
    let longest = |kind| gaps.iter().map(|gap| gap.duration(kind)).max();
    let duration = longest(RequestKind::Pushes).max(longest(RequestKind::Queries))?;
    let share = gaps.iter().flat_map(|gap| &gap.periods).map(|period| period.share).fold(0.0, f64::max);
    let fails = |kind| longest(kind) > Some(Duration::ZERO);
    let requests = match (fails(RequestKind::Pushes), fails(RequestKind::Queries)) {
        (true, true) => "pushes and queries",
        (true, false) => "pushes",
        (false, _) => "queries",
    };
    Some(format!("{} for {}", describe_share(share, requests), style.format(duration)))
}

/// Sentences that say why requests fail in `gaps`, and how to avoid it.
pub(crate) fn explain_gaps(gaps: &[ServiceGap]) -> String {
    let single_pods = gaps.iter().filter(|gap| gap.cause == GapCause::OnlyPodStops);
    let single_pods: Vec<_> = single_pods.map(|gap| gap.component).collect();
    let only_pod_note = match single_pods[..] {
        [] => String::new(),
        [name] => {
            format!("There is only 1 {name} pod, and it stops before its successor runs. Run at least 2.")
        }
        _ => format!(
            "{} have only 1 pod each, which stops before its successor runs. Run at least 2 of each.",
            format_list(&single_pods)
        ),
    };
    let unready_note = if gaps.iter().any(|gap| gap.cause == GapCause::UnreadyPods) {
        "The Service also sends requests to a pod that is stopping or starting. From chart 18.10 on, \
         singleBinary.service.publishNotReadyAddresses: false prevents that."
    } else {
        ""
    };
    let gateway_note = if gaps.iter().any(|gap| gap.cause == GapCause::AllGatewaysStop) {
        "Every gateway stops before a new one runs. Run at least 2, and update one at a time."
    } else {
        ""
    };
    join_sentences([unready_note, &*only_pod_note, gateway_note])
}

/// A clause for a rollout in which nothing fails in the ring. Requests may still fail before they reach it.
pub(crate) fn describe_availability(comparison: &ClusterComparison) -> &'static str {
    let reaches_ring = comparison.gaps().is_empty() && describe_client_retries(comparison).is_empty();
    if reaches_ring { "no request fails" } else { "the ingesters stay available" }
}

/// A sentence about the requests that clients have to retry in an otherwise safe rollout; empty if there are
/// none.
pub(crate) fn describe_client_retries(comparison: &ClusterComparison) -> String {
    match &comparison.components_needing_client_retries()[..] {
        [] if replaces_query_pods(comparison) => {
            "The pods that answer queries restart too, so some queries need a retry.".to_owned()
        }
        [] => String::new(),
        names => format!(
            "Requests are also sent to {} pods that aren’t ready (publishNotReadyAddresses), so clients have to retry some.",
            format_list(names)
        ),
    }
}

/// The run only replaces pods with an ingester. Where queries fail anyway, that says more.
fn replaces_query_pods(comparison: &ClusterComparison) -> bool {
    let answers_queries =
        |target: &Target| target.has_querier() && !target.has_ingester() || *target == Target::QueryFrontend;
    let do_queries_work = |run: &SimulatedUpgrade| !run.verdict.queries.has_failures();

    comparison.restarts_pods()
        && comparison.transition.restarted_targets.iter().any(answers_queries)
        && comparison.simulation.as_ref().is_some_and(do_queries_work)
        && comparison.transition.handover.lost_index_gateways.is_none()
        && comparison.gaps().is_empty()
}
