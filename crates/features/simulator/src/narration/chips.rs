//! The chips that say whether pushes and queries work, and whether a new pod would get ready.

use std::sync::Arc;

use ringside_draw::pods::unit::Unit;
use ringside_engine::loki::service::{Availability, ServiceLevel};

use crate::health::faults::lacks_flushed_logs;
use crate::health::reasons::{LACKING_FLUSHED_LOGS, ZONE_AWARENESS_NOTE, cause_sentences, object_store_note};
use crate::health::status::{Cause, ClientRequest};
use crate::health::usual_tokens::{describe_usual_share, has_few_tokens, mean_failing_share};
use crate::health::verdicts::{
    RequestVerdict, push_verdict, query_verdict, ready_verdict, verdicts_without_ring,
};
use crate::run::branch::Branch;
use crate::view::cluster_picture::ClusterDiagram;
use crate::view::snapshot::observer_time;

/// A verdict with its explanation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chip {
    pub verdict: RequestVerdict,
    /// The index and name of the first pod that causes a problem.
    pub culprit: Option<(u32, Arc<str>)>,
}

/// The chips for pushes and for queries. Of several rings, the one that is worst off explains them.
pub fn request_chips(run: &Branch, diagram: &ClusterDiagram) -> [Chip; 2] {
    let simulation = run.simulation();
    let status = run.record().with_observed_failures(diagram.service_status(), simulation);
    ClientRequest::ALL.map(|request| {
        let health = status.of(request);
        let rings =
            diagram.evaluated_rings().filter_map(|(pod, evaluated, key)| Some((pod, evaluated?, key)));
        // A side without distributors or queriers may be worse off than any client notices.
        let worst = rings.min_by_key(|(_, (_, outcome), _)| {
            let level = outcome.level(request);
            (level.has_failures() != health.level.has_failures(), level)
        });
        let mut verdict = match (worst, request) {
            (None, ClientRequest::Push) => verdicts_without_ring().write,
            (None, ClientRequest::Query) => verdicts_without_ring().read,
            (Some((observer, (ring, outcome), key)), _) => {
                let now = observer_time(simulation, observer);
                let responds = |instance: u32| outcome.serving[request as usize][instance as usize];
                match request {
                    ClientRequest::Push => push_verdict(ring, now, key, &outcome.pushes, &responds),
                    ClientRequest::Query => query_verdict(ring, now, &outcome.query, &responds),
                }
            }
        };
        let ring_level = worst.map_or(ServiceLevel::Fails, |(_, (_, outcome), _)| outcome.level(request));
        let cause = cause_sentences(&status, request, simulation);
        // The ring's own label is more specific: it counts this stream's copies, or the streams that fail.
        if !health.follows_from_ring() || ring_level != health.level {
            (verdict.service, verdict.word) = (health.level.availability(), health.label(request));
            if let Some(cause) = cause {
                verdict.arithmetic.insert(0, std::mem::replace(&mut verdict.sentence, cause.to_string()));
            }
        } else if matches!(health.cause, Some(Cause::IngestersUnavailable { needs_zone_awareness: true, .. }))
        {
            verdict.sentence = format!("{} {ZONE_AWARENESS_NOTE}", verdict.sentence);
        }
        if verdict.service != Availability::Fails && lacks_flushed_logs(simulation, request) {
            let note = object_store_note(simulation).unwrap_or_default().to_owned();
            verdict.arithmetic.insert(0, std::mem::replace(&mut verdict.sentence, note));
            verdict.service = Availability::NoSpare;
            verdict.word = LACKING_FLUSHED_LOGS.to_owned();
        }
        let ids = verdict.culprits.iter().filter_map(|instance| Some(worst?.1.0.id(*instance)));
        Chip { culprit: first_pod(run, ids), verdict }
    })
}

/// If pushes fail for a share of streams in a ring with few tokens, what that share usually is.
pub fn usual_push_share(run: &Branch, diagram: &ClusterDiagram) -> Option<String> {
    let simulation = run.simulation();
    let pushes = diagram.service_status().of(ClientRequest::Push);
    if !has_few_tokens(simulation) || pushes.level != ServiceLevel::SomeFail || !pushes.follows_from_ring() {
        return None;
    }
    let (observer, evaluated, _) = diagram.evaluated_rings().next()?;
    let (ring, outcome) =
        evaluated.filter(|(_, outcome)| outcome.level(ClientRequest::Push) == pushes.level)?;
    mean_failing_share(ring, observer_time(simulation, observer), &outcome.responding)
        .map(describe_usual_share)
}

/// The chip for readiness; `None` if a new pod would get ready.
pub fn readiness_chip(run: &Branch, diagram: &ClusterDiagram) -> Option<Chip> {
    diagram.evaluated_rings().find_map(|(observer, evaluated, _)| {
        let (ring, _) = evaluated?;
        let now = observer_time(run.simulation(), observer);
        let verdict = ready_verdict(ring, now, Unit::of(run.simulation()));
        let culprit = first_pod(run, verdict.culprits.iter().map(|instance| ring.id(*instance)));
        (verdict.service != Availability::Works).then_some(Chip { verdict, culprit })
    })
}

fn first_pod<'a>(run: &Branch, mut ids: impl Iterator<Item = &'a Arc<str>>) -> Option<(u32, Arc<str>)> {
    ids.find_map(|id| run.simulation().pod(id)).map(|pod| (pod.index, Arc::clone(&pod.name)))
}
