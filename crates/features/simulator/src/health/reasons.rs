//! Puts the causes of failing requests into words.

use std::sync::Arc;

use ringside_change::hindrance::Hindrance;
use ringside_draw::pods::unit::Unit;
use ringside_draw::snapshot::Phase;
use ringside_engine::base::text::{capitalize_ascii, common_prefix, format_list, is_or_are, plural};
use ringside_engine::sim::{ObjectStoreFault, Pod, Process, Simulation};

use super::faults::refuses_for_full_disk;
use super::reachability::pod_name;
use super::status::{Cause, ClientRequest, ObservedReason, ServiceStatus, Unheard};
use super::verdicts::AffectedStreams;
use crate::story::ingester_names::{MAX_NAMES, format_ingester_count, list_ingesters};
use crate::story::phrases::{format_duration, store_name};
use crate::story::sentences::Sentences;

pub(crate) const ZONE_AWARENESS_NOTE: &str = "Zone awareness is off, so each counts as a separate loss.";

/// Names the affected pushes and queries, such as `queries and some pushes`; `None` if there are none.
pub(crate) const fn name_requests(affected: [AffectedStreams; 2]) -> Option<&'static str> {
    use AffectedStreams as Share;

    Some(match affected {
        [Share::All, Share::All] => "pushes and queries",
        [Share::All, Share::Some] => "pushes and some queries",
        [Share::Some, Share::All] => "queries and some pushes",
        [Share::Some, Share::Some] => "some pushes and queries",
        [Share::All, Share::None] => "pushes",
        [Share::Some, Share::None] => "some pushes",
        [Share::None, Share::All] => "queries",
        [Share::None, Share::Some] => "some queries",
        [Share::None, Share::None] => return None,
    })
}

/// One or two sentences that say why these requests fail, may soon fail, or just did.
pub fn cause_sentences(
    status: &ServiceStatus,
    request: ClientRequest,
    simulation: &Simulation,
) -> Option<Sentences> {
    let name = |pod: &u32| pod_name(simulation, *pod);
    let list = |ids: &[Arc<str>]| list_ingesters(&ids.iter().map(|id| &**id).collect::<Vec<_>>(), simulation);
    let cause = status.of(request).cause.as_ref()?;
    let shares_cause = status.requests.iter().all(|health| health.cause.as_ref() == Some(cause));
    let requests = if shares_cause { "pushes and queries" } else { request.plural() };
    let unit = Unit::of(simulation);
    let sentence = match cause {
        Cause::NoEntryPoint => format!("No {unit} is left to take {requests}."),
        Cause::NotReady if unit == Unit::Container => "Requests wait until Loki is ready.".to_owned(),
        Cause::NotReady => "The Service waits until a pod is Ready.".to_owned(),
        Cause::Retrying => "First tries fail, and the query frontend tries again.".to_owned(),
        Cause::Hindered(Hindrance::Unsimulated(part)) => part.explain().to_owned(),
        Cause::Hindered(Hindrance::Rollout) => {
            "A real upgrade also replaces the pods that answer queries.".to_owned()
        }
        Cause::Hindered(Hindrance::NoGateway) => "No gateway is up, so no request reaches Loki.".to_owned(),
        Cause::Hindered(Hindrance::NoFrontend) => "The only query frontend is down.".to_owned(),
        Cause::Hindered(Hindrance::SilentGateway) => {
            "The Service still sends some to the gateway whose node is lost.".to_owned()
        }
        Cause::Hindered(Hindrance::ObjectStoreDown) => return describe_object_store(simulation),
        Cause::Hindered(Hindrance::StaleEndpoint(endpoint)) if unit == Unit::Container => {
            format!("Some are still sent to {}.", name(&endpoint.pod))
        }
        Cause::Hindered(Hindrance::StaleEndpoint(endpoint)) => {
            format!("The Service still sends some to {}.", name(&endpoint.pod))
        }
        Cause::NoRing { pod: None } => "The ring lists no ingester.".to_owned(),
        Cause::NoRing { pod: Some(pod) } => format!("{} hasn’t heard of any ingester.", name(pod)),
        Cause::NetworkCut => format!("The network is cut, so some {unit}s can’t reach enough ingesters."),
        Cause::Unheard => return Some(describe_unheard(status.unheard.as_ref()?, "", simulation)),
        Cause::SeparateRings => format!("The {unit}s form separate rings: they haven’t found each other."),
        Cause::StoreDown => describe_store_down(simulation),
        Cause::CutLinks(process) => format!("{}, which the ring doesn’t show.", process.describe(simulation)),
        Cause::HungPod(pod) => format!("{} still gets its share of {requests}, which time out.", name(pod)),
        Cause::NoScheduler => {
            format!("No {unit} with a query scheduler runs, so queries wait until they time out.")
        }
        Cause::IngestersImpaired => return describe_impaired_ingesters(simulation),
        Cause::OwnCopy { pod, unhealthy } => {
            format!("{} counts {} as UNHEALTHY in its own copy of the ring.", name(pod), list(unhealthy))
        }
        Cause::OutdatedCopy { pod, gone } => {
            format!("{} hasn’t heard yet that {} left the ring.", name(pod), list(gone))
        }
        Cause::TooFewIngesters { pod, count } => format!(
            "{} only {}, too few for replication factor {}.",
            pod.as_ref().map_or_else(|| "The ring lists".to_owned(), |pod| format!("{} knows of", name(pod))),
            format_ingester_count(*count),
            simulation.ring_config(*pod).replication_factor
        ),
        Cause::IngestersUnavailable { ids, .. } => {
            format!("{} {} unavailable.", list(ids).at_start(), is_or_are(ids.len()))
        }
        Cause::Observed { reason, .. } => describe_observed(reason, request.plural(), simulation),
    };
    let needs_zone_awareness =
        matches!(cause, Cause::IngestersUnavailable { needs_zone_awareness: true, .. });
    Some(Sentences::new(sentence).then(if needs_zone_awareness { ZONE_AWARENESS_NOTE } else { "" }))
}

/// Names the running ingesters that match, with the verb for their number.
fn name_ingesters(
    simulation: &Simulation,
    matches: &dyn Fn(&Pod) -> bool,
    [singular, plural]: [&str; 2],
) -> Option<String> {
    let pods = simulation.pods.iter().filter(|pod| pod.is_ingester() && pod.is_responsive() && matches(pod));
    let names: Vec<_> = pods.map(|pod| &*pod.name).collect();
    let verb = match names.len() {
        0 => return None,
        1 => singular,
        _ => plural,
    };
    Some(format!("{} {verb}", list_ingesters(&names, simulation).at_start()))
}

/// `None` if no ingester is slow, or refuses pushes for a full disk.
pub(crate) fn describe_impaired_ingesters(simulation: &Simulation) -> Option<Sentences> {
    let is_slow = |pod: &Pod| !simulation.response_delay(pod.index).is_zero();
    let full = name_ingesters(simulation, &refuses_for_full_disk, ["has a full disk", "have full disks"]);
    let slow = name_ingesters(simulation, &is_slow, ["is slow", "are slow"]);
    let text =
        match (full, slow) {
            (Some(full), Some(slow)) => Sentences::new(format!("{full}.")).then(format!("{slow}.")),
            (Some(full), None) => Sentences::new(format!("{full}."))
                .then("Loki refuses pushes there, which the ring doesn’t show."),
            (None, Some(slow)) => Sentences::new(format!("{slow}."))
                .then("Heartbeats are on time, so the ring doesn’t show it."),
            (None, None) => return None,
        };
    Some(text)
}

/// `None` while the object store works.
pub(crate) fn describe_object_store(simulation: &Simulation) -> Option<Sentences> {
    let fault = match simulation.object_store_fault()? {
        ObjectStoreFault::Nothing => return None,
        ObjectStoreFault::Writes => Sentences::new("The object store refuses writes."),
        ObjectStoreFault::Everything => {
            Sentences::new("The object store is down.").then("Queries can’t read older logs.")
        }
    };
    let is_flushing = |pod: &Pod| pod.process.as_deref().is_some_and(Process::is_in_final_flush);
    let effect = match name_ingesters(simulation, &is_flushing, ["stays", "stay"]) {
        Some(stuck) => format!("{stuck} LEAVING, because the last flush can’t end."),
        None => "Ingesters can’t flush, so their memory grows.".to_owned(),
    };
    Some(fault.then(effect))
}

/// The label of queries that succeed while the object store is down.
pub const LACKING_FLUSHED_LOGS: &str = "queries lack flushed logs";

/// One sentence, for a story that is about something else. `None` while the object store works.
pub fn object_store_note(simulation: &Simulation) -> Option<&'static str> {
    match simulation.object_store_fault()? {
        ObjectStoreFault::Nothing => None,
        ObjectStoreFault::Writes => Some("Ingesters can’t flush, because the object store refuses writes."),
        ObjectStoreFault::Everything => {
            Some("Queries can’t read older logs, because the object store is down.")
        }
    }
}

pub(crate) fn describe_store_down(simulation: &Simulation) -> String {
    let store = capitalize_ascii(&store_name(simulation).to_string());
    format!("{store} is down, so no heartbeat gets into the ring.")
}

/// Why some `requests`, such as `pushes and queries`, failed although they should work by now.
pub(crate) fn describe_observed(reason: &ObservedReason, requests: &str, simulation: &Simulation) -> String {
    let unit = Unit::of(simulation);
    match reason {
        ObservedReason::SentDuringOutage => {
            format!("{} sent during the outage may still fail.", capitalize_ascii(requests))
        }
        ObservedReason::ShortTimeout { pod } => format!(
            "Some {requests} fail between heartbeats: the heartbeat_timeout of {} is too short.",
            pod_name(simulation, *pod)
        ),
        ObservedReason::BadNetwork => {
            format!("Some {requests} failed because the network lost or delayed them.")
        }
        ObservedReason::PodChanged { pod, phase } => {
            let change = match phase {
                Phase::Paused => "was paused".to_owned(),
                Phase::Leaving | Phase::Down => format!("was stopping, before every {unit} knew"),
                Phase::Unhealthy => "counted as UNHEALTHY".to_owned(),
                _ => format!("was starting, before every {unit} knew"),
            };
            format!("Some {requests} failed while {} {change}.", pod_name(simulation, *pod))
        }
        ObservedReason::RecentCommand => {
            format!("Some {requests} failed before the last change had reached every {unit}.")
        }
        ObservedReason::Error(error) => format!("Some {requests} failed, and Loki answered: {error}."),
    }
}

/// Says that the network is healed, and which pods haven't heard from which. `consequence` continues that sentence.
pub(crate) fn describe_unheard(unheard: &Unheard, consequence: &str, simulation: &Simulation) -> Sentences {
    /// After this long, "yet" would promise too much: the sides may have given up on each other.
    const MAX_HOPEFUL_SECS: u64 = 60;

    // Ingesters go by the short names that the diagram shows in their discs.
    let ingesters = simulation.pods.iter().filter(|pod| pod.is_ingester());
    let prefix_len = common_prefix(ingesters.map(|pod| &*pod.name)).len();
    let names = |pods: &[u32]| {
        let pods = pods.iter().filter_map(|pod| simulation.pods.get(*pod as usize));
        let names = pods.map(|pod| &pod.name[if pod.is_ingester() { prefix_len } else { 0 }..]);
        format_list(&names.collect::<Vec<_>>())
    };
    let unit = Unit::of(simulation);
    let (listeners, verb) = match unheard.listeners.len() {
        1 => (pod_name(simulation, unheard.listeners[0]).to_owned(), "hasn’t"),
        ..=MAX_NAMES => (format!("{}s {}", unit.title(), names(&unheard.listeners)), "haven’t"),
        _ => (format!("Several {unit}s"), "haven’t"),
    };
    let speakers = match unheard.speakers.len() {
        1 => pod_name(simulation, unheard.speakers[0]).to_owned(),
        ..=MAX_NAMES => names(&unheard.speakers),
        count => plural(count as u64, "ingester"),
    };
    let elapsed = simulation.now().since(unheard.healed_at);
    if elapsed.as_secs() < MAX_HOPEFUL_SECS {
        Sentences::new("The network is healed, but gossip hasn’t caught up.")
            .then(format!("{listeners} {verb} heard from {speakers} yet{consequence}."))
    } else {
        Sentences::new(format!(
            "The network was healed {} ago, but the split remains.",
            format_duration(elapsed)
        ))
        .then(format!("{listeners} still {verb} heard from {speakers}{consequence}."))
    }
}
