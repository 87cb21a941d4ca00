//! Pods as `kubectl get pods -o json` prints them.

use std::net::IpAddr;

use serde::Deserialize;

use super::pod::ListedPod;
use super::termination;
use super::termination::Container;
use crate::cluster::endpoints::response::Saved;
use crate::cluster::platform::{Place, is_namespace};

/// Bytes in which the first object says what it is.
const HEAD: usize = 2_000;

/// A pod, or a list of them. What else there is has no status of containers.
#[derive(Deserialize)]
struct Object {
    #[serde(default)]
    kind: String,
    #[serde(default)]
    items: Vec<Pod>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Pod {
    kind: String,
    metadata: Metadata,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
    namespace: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    phase: String,
    /// Why all of it is down, such as that its node has evicted it.
    reason: String,
    #[serde(rename = "podIP")]
    pod_ip: String,
    init_container_statuses: Vec<ContainerStatus>,
    container_statuses: Vec<ContainerStatus>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ContainerStatus {
    name: String,
    ready: bool,
    state: State,
    last_state: State,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct State {
    waiting: Option<Ending>,
    terminated: Option<Ending>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Ending {
    reason: String,
    exit_code: Option<i64>,
}

/// Whether a text begins like a pod or a list of pods. The command may stand before it.
pub(super) fn is_one(text: &str) -> bool {
    let start = &text[..text.floor_char_boundary(HEAD)];
    let Some((_, rest)) = start.split_once("\"kind\"") else { return false };
    let kind = rest.trim_start_matches([' ', ':', '"']);
    let is_object = start.trim_start().starts_with('{') || start.contains("\n{");
    // Events also name pods.
    is_object
        && start.contains("\"apiVersion\"")
        && !start.contains("\"involvedObject\"")
        && (kind.starts_with("Pod\"") || kind.starts_with("PodList\""))
}

pub(super) fn parse(text: &str) -> Option<Vec<ListedPod>> {
    if !is_one(text) {
        return None;
    }
    let body = Saved::read(text).body;
    let Object { kind, items } = serde_json::from_str(body).ok()?;
    let pods = match kind.as_str() {
        "Pod" => vec![serde_json::from_str(body).ok()?],
        _ => items,
    };
    // A list of pods alone does not name their kind.
    let is_pod = |pod: &Pod| matches!(pod.kind.as_str(), "" | "Pod") && !pod.metadata.name.is_empty();
    Some(pods.into_iter().filter(is_pod).filter(|pod| pod.status.phase != "Succeeded").map(listed).collect())
}

fn listed(Pod { metadata, status, .. }: Pod) -> ListedPod {
    let prepared = status.init_container_statuses.into_iter().filter(|one| !one.ready);
    let containers = Vec::from_iter(prepared.chain(status.container_statuses).map(container));
    let phase = if status.reason.is_empty() { status.phase } else { status.reason };
    let mut pod = ListedPod {
        name: metadata.name,
        is_down: Some(phase).filter(|phase| !matches!(phase.as_str(), "" | "Running")),
        ip: Some(status.pod_ip).filter(|ip| ip.parse::<IpAddr>().is_ok()),
        place: Place {
            namespace: Some(metadata.namespace).filter(|name| is_namespace(name)),
            ..Place::default()
        },
        ..ListedPod::default()
    };
    termination::explain(&mut pod, &containers);
    pod
}

fn container(ContainerStatus { name, ready, state, last_state }: ContainerStatus) -> Container {
    let ending = state.waiting.or_else(|| state.terminated.clone());
    let last = last_state.terminated.or(state.terminated);
    let some = |text: String| Some(text).filter(|text| !text.is_empty());
    Container {
        name,
        is_down: ending.is_some(),
        is_ready: ready,
        exit_code: last.as_ref().and_then(|last| last.exit_code).map(|code| code.to_string()),
        last_reason: last.and_then(|last| some(last.reason)),
        reason: ending.and_then(|ending| some(ending.reason)),
        is_killed_by_probe: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objects_say_why_a_pod_is_down() {
        let pod = |status: &str| {
            format!(
                r#"{{"apiVersion":"v1","kind":"Pod","metadata":{{"name":"loki-0","namespace":"logs"}},"status":{{{status}}}}}"#
            )
        };
        let told = |status: &str| {
            let pod = parse(&pod(status)).unwrap().remove(0);
            (pod.is_down, pod.container, pod.is_unready)
        };
        let container = |name: &str, ready: bool, state: &str| {
            format!(r#"{{"name":"{name}","ready":{ready},"state":{{{state}}}}}"#)
        };
        let some = |text: &str| Some(text.to_owned());
        assert_eq!(told(r#""phase":"Pending""#), (some("Pending"), None, false));
        assert_eq!(told(r#""phase":"Failed","reason":"Evicted""#), (some("Evicted"), None, false));
        let runs = container("rules", true, r#""running":{}"#);
        let waits = container("loki", false, r#""waiting":{"reason":"ImagePullBackOff"}"#);
        let both = format!(r#""phase":"Pending","containerStatuses":[{runs},{waits}]"#);
        assert_eq!(told(&both), (some("ImagePullBackOff"), some("loki"), false));
        let starts = container("loki", false, r#""running":{"startedAt":"2026-01-02T10:00:00Z"}"#);
        assert_eq!(told(&format!(r#""phase":"Running","containerStatuses":[{starts}]"#)), (None, None, true));
        assert_eq!(parse(&format!("$ kubectl get pod loki-0 -o json\n{}\n$ ", pod(""))).unwrap().len(), 1);
    }
}
