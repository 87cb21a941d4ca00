//! Parses the output of `kubectl get pods -o json`, which may also have StatefulSets and events.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ringside_engine::base::time::WallTime;
use serde::Deserialize;

use super::pod::ListedPod;
use super::termination::{self, ContainerInfo};
use super::{PodList, scheduler};
use crate::endpoints::response::SavedResponse;
use crate::platform::{Platform, is_valid_namespace, is_valid_pod_name};

/// The first object must declare its kind within this many bytes.
const SNIFF_BYTES: usize = 2_000;

/// The most pods that a StatefulSet is believed to have.
const MAX_REPLICAS: u32 = 1_000;

/// The status of a pod that a StatefulSet should have, but that isn't in the list.
const NOT_CREATED: &str = "NotCreated";

/// The top-level object of the output. A list has its pods in `items`; for a single pod only `kind` is used.
#[derive(Deserialize)]
struct KubeObject {
    #[serde(default)]
    kind: String,
    #[serde(default)]
    items: Vec<KubePod>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct KubePod {
    kind: String,
    metadata: KubeMetadata,
    status: PodStatus,
    /// Of a StatefulSet.
    spec: StatefulSetSpec,
    /// Of an event.
    last_timestamp: Option<String>,
    /// Of an event.
    involved_object: KubeMetadata,
    /// Of an event.
    reason: String,
    /// Of an event.
    message: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StatefulSetSpec {
    replicas: u32,
    ordinals: Ordinals,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Ordinals {
    start: u32,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct KubeMetadata {
    name: String,
    namespace: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct PodStatus {
    phase: String,
    /// Why the whole pod is down, for example because it was evicted from its node.
    reason: String,
    #[serde(rename = "podIP")]
    pod_ip: String,
    init_container_statuses: Vec<ContainerStatus>,
    container_statuses: Vec<ContainerStatus>,
    conditions: Vec<Condition>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Condition {
    r#type: String,
    message: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ContainerStatus {
    name: String,
    ready: bool,
    state: ContainerState,
    last_state: ContainerState,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ContainerState {
    waiting: Option<StateDetails>,
    terminated: Option<StateDetails>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct StateDetails {
    reason: String,
    exit_code: Option<i64>,
    finished_at: Option<String>,
}

/// Whether `text` begins like the JSON of a pod or a list of pods, optionally after the command that printed
/// it.
pub(super) fn looks_like_pod_json(text: &str) -> bool {
    let prefix = &text[..text.floor_char_boundary(SNIFF_BYTES)];
    let kinds = prefix
        .match_indices("\"kind\"")
        .map(|(at, key)| (&prefix[..at], prefix[at + key.len()..].trim_start_matches([' ', ':', '"'])));
    // A list names its own kind before its items, unless the keys are sorted.
    let Some((before, kind)) = kinds.into_iter().find(|(_, kind)| !kind.starts_with("List\"")) else {
        return false;
    };
    let is_object = prefix.trim_start().starts_with('{') || prefix.contains("\n{");
    // Events also contain `"kind": "Pod"`, in their `involvedObject`, so they must be excluded.
    is_object
        && prefix.contains("\"apiVersion\"")
        && !before.contains("\"involvedObject\"")
        && (kind.starts_with("Pod\"") || kind.starts_with("PodList\""))
}

pub(super) fn parse(text: &str) -> Option<PodList> {
    if !looks_like_pod_json(text) {
        return None;
    }
    let body = SavedResponse::parse(text).body;
    let KubeObject { kind, items } = serde_json::from_str(body).ok()?;
    let mut list = read_surroundings(&items);
    let pods = match kind.as_str() {
        "Pod" => vec![serde_json::from_str(body).ok()?],
        _ => items,
    };
    // The items of a `PodList` have no `kind`.
    let is_pod = |pod: &KubePod| matches!(pod.kind.as_str(), "" | "Pod") && !pod.metadata.name.is_empty();
    let (pods, others) = pods.into_iter().partition::<Vec<_>, _>(is_pod);
    let missing = missing_pods(&pods, &others);
    let killed: BTreeSet<_> = others.iter().filter_map(killed_container).collect();
    let pods = pods.into_iter().filter(|pod| pod.status.phase != "Succeeded");
    let mut events = BTreeMap::<_, Vec<_>>::new();
    for event in &others {
        events.entry(&*event.involved_object.name).or_default().push(&*event.message);
    }
    list.pods = pods.map(|pod| to_listed_pod(pod, &killed, &events)).chain(missing).collect();
    Some(list)
}

/// All that a list says besides the pods' present states.
fn read_surroundings(items: &[KubePod]) -> PodList {
    let sets = items.iter().filter(|object| object.kind == "StatefulSet");
    let stops = items.iter().filter(|event| event.message.starts_with("Stopping container "));
    let last_exit = |pod: &KubePod| {
        let states = pod.status.container_statuses.iter().filter_map(|it| it.last_state.terminated.as_ref());
        let times = states.filter_map(|state| WallTime::parse_rfc3339(state.finished_at.as_ref()?).ok());
        Some((pod.metadata.name.clone(), times.max()?))
    };
    PodList {
        pods: Vec::new(),
        stateful_sets: sets.map(|set| (set.metadata.name.clone(), set.spec.replicas)).collect(),
        stopping: stops.map(|event| event.involved_object.name.clone()).collect(),
        deleted: items.iter().filter_map(deleted_pod).collect(),
        last_exits: items.iter().filter_map(last_exit).collect(),
    }
}

/// The pods that the StatefulSets among `others` lack. Without this, their entries in the ring would look like
/// those of pods that were scaled away.
fn missing_pods(pods: &[KubePod], others: &[KubePod]) -> Vec<ListedPod> {
    let present: BTreeSet<_> =
        pods.iter().map(|pod| (&*pod.metadata.namespace, &*pod.metadata.name)).collect();
    let mut missing = Vec::new();
    for KubePod { metadata, spec, .. } in others.iter().filter(|object| object.kind == "StatefulSet") {
        let ordinals =
            (0..spec.replicas.min(MAX_REPLICAS)).map(|index| index.saturating_add(spec.ordinals.start));
        let names = ordinals.map(|ordinal| format!("{}-{ordinal}", metadata.name));
        let names = names.filter(|name| !present.contains(&(&*metadata.namespace, &**name)));
        missing.extend(names.take(MAX_REPLICAS as usize - missing.len()).map(|name| ListedPod {
            name,
            is_down: Some(NOT_CREATED.to_owned()),
            place: platform_in(&metadata.namespace),
            ..ListedPod::default()
        }));
    }
    missing
}

/// The pod and the time, if this is the event of a StatefulSet that has deleted it.
fn deleted_pod(event: &KubePod) -> Option<(String, Option<WallTime>)> {
    // Newer controllers begin the message with a capital letter.
    let message = event.message.to_ascii_lowercase();
    let (name, _) = message.split_once("delete pod ")?.1.split_once(" in statefulset ")?;
    let at = event.last_timestamp.as_ref().and_then(|time| WallTime::parse_rfc3339(time).ok());
    (matches!(&*event.reason, "" | "SuccessfulDelete") && is_valid_pod_name(name))
        .then(|| (name.to_owned(), at))
}

/// The pod and the container, if this is the event of a failed liveness probe.
fn killed_container(event: &KubePod) -> Option<(&str, &str)> {
    let (before, _) = event.message.split_once(" failed liveness probe")?;
    Some((&event.involved_object.name, before.rsplit(' ').next()?))
}

fn platform_in(namespace: &str) -> Platform {
    Platform { namespace: is_valid_namespace(namespace).then(|| namespace.to_owned()), ..Platform::default() }
}

fn to_listed_pod(
    KubePod { metadata, status, .. }: KubePod,
    killed: &BTreeSet<(&str, &str)>,
    events: &BTreeMap<&str, Vec<&str>>,
) -> ListedPod {
    let unfinished_init_containers = status.init_container_statuses.into_iter().filter(|init| !init.ready);
    let mut containers: Vec<_> =
        unfinished_init_containers.chain(status.container_statuses).map(to_container_info).collect();
    for container in &mut containers {
        container.is_killed_by_probe = killed.contains(&(&*metadata.name, &*container.name));
    }
    let phase = if status.reason.is_empty() { status.phase } else { status.reason };
    let mut pod = ListedPod {
        name: metadata.name,
        is_down: Some(phase).filter(|phase| !matches!(phase.as_str(), "" | "Running")),
        ip: Some(status.pod_ip).filter(|ip| ip.parse::<IpAddr>().is_ok()),
        place: platform_in(&metadata.namespace),
        ..ListedPod::default()
    };
    termination::apply_container_states(&mut pod, &containers);
    // The condition has the scheduler's latest message, but an event may be about an obstacle that is gone.
    if let Some(condition) = status.conditions.iter().find(|it| it.r#type == "PodScheduled") {
        scheduler::add_reason(&mut pod, &[&condition.message]);
    } else if let Some(messages) = events.get(&*pod.name) {
        scheduler::add_reason(&mut pod, messages);
    }
    pod
}

fn to_container_info(ContainerStatus { name, ready, state, last_state }: ContainerStatus) -> ContainerInfo {
    let current_state = state.waiting.or_else(|| state.terminated.clone());
    let last_termination = last_state.terminated.or(state.terminated);
    let non_empty = |text: String| Some(text).filter(|text| !text.is_empty());
    ContainerInfo {
        name,
        is_down: current_state.is_some(),
        is_ready: ready,
        exit_code: last_termination.as_ref().and_then(|last| last.exit_code).map(|code| code.to_string()),
        last_termination_reason: last_termination.and_then(|last| non_empty(last.reason)),
        reason: current_state.and_then(|details| non_empty(details.reason)),
        is_killed_by_probe: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statefulset_shows_which_pod_is_missing_and_an_event_why_one_restarted() {
        let list = r#"{"apiVersion":"v1","items":[
            {"kind":"Pod","metadata":{"name":"loki-0"},"status":{"phase":"Running","containerStatuses":[
                {"name":"loki","ready":true,"lastState":{"terminated":{"reason":"Error","exitCode":137}}}]}},
            {"kind":"StatefulSet","metadata":{"name":"loki"},"spec":{"replicas":2}},
            {"kind":"Event","involvedObject":{"kind":"Pod","name":"loki-0"},
             "message":"Container loki failed liveness probe, will be restarted"}],"kind":"List"}"#;
        let pods = parse(list).unwrap().pods;
        let summaries: Vec<_> =
            pods.iter().map(|pod| (&*pod.name, pod.is_down.as_deref(), pod.is_killed_by_probe)).collect();
        assert_eq!(summaries, [("loki-0", None, true), ("loki-1", Some(NOT_CREATED), false)]);
    }

    #[test]
    fn reports_why_a_pod_is_down() {
        let pod_json = |status: &str| {
            format!(
                r#"{{"apiVersion":"v1","kind":"Pod","metadata":{{"name":"loki-0","namespace":"logs"}},"status":{{{status}}}}}"#
            )
        };
        let summarize = |status: &str| {
            let pod = parse(&pod_json(status)).unwrap().pods.remove(0);
            (pod.is_down, pod.container, pod.is_unready)
        };
        let container_json = |name: &str, ready: bool, state: &str| {
            format!(r#"{{"name":"{name}","ready":{ready},"state":{{{state}}}}}"#)
        };
        let some = |text: &str| Some(text.to_owned());
        assert_eq!(summarize(r#""phase":"Pending""#), (some("Pending"), None, false));
        assert_eq!(summarize(r#""phase":"Failed","reason":"Evicted""#), (some("Evicted"), None, false));
        let running = container_json("rules", true, r#""running":{}"#);
        let waiting = container_json("loki", false, r#""waiting":{"reason":"ImagePullBackOff"}"#);
        let both = format!(r#""phase":"Pending","containerStatuses":[{running},{waiting}]"#);
        assert_eq!(summarize(&both), (some("ImagePullBackOff"), some("loki"), false));
        let starting = container_json("loki", false, r#""running":{"startedAt":"2026-01-02T10:00:00Z"}"#);
        assert_eq!(
            summarize(&format!(r#""phase":"Running","containerStatuses":[{starting}]"#)),
            (None, None, true)
        );
        assert_eq!(
            parse(&format!("$ kubectl get pod loki-0 -o json\n{}\n$ ", pod_json(""))).unwrap().pods.len(),
            1
        );
    }

    #[test]
    fn a_deleted_pod_is_found_in_the_wording_of_any_controller() {
        let find = |reason: &str, verb: &str| {
            let message = format!("{verb} Pod loki-write-3 in StatefulSet loki-write");
            deleted_pod(&KubePod { reason: reason.to_owned(), message, ..KubePod::default() })
                .map(|(name, _)| name)
        };

        assert_eq!(find("SuccessfulDelete", "delete").as_deref(), Some("loki-write-3"));
        assert_eq!(find("SuccessfulDelete", "Delete").as_deref(), Some("loki-write-3"));
        assert_eq!(find("FailedDelete", "Delete"), None);
    }
}
