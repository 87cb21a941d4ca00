//! The fields of Kubernetes' objects that are read. Only those that can't hold a secret are ever written again.

use std::collections::BTreeMap;

use ringside_engine::base::time::WallTime;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// A restart that is longer ago than this explains nothing.
const MAX_RESTART_AGE_SECS: i64 = 60 * 60;

#[derive(Deserialize)]
pub(super) struct List<T> {
    pub(super) metadata: ListMetadata,
    pub(super) items: Option<Vec<T>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ListMetadata {
    pub(super) r#continue: String,
}

/// An error of the API server.
#[derive(Deserialize)]
pub(super) struct Status {
    pub(super) kind: String,
    pub(super) message: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Metadata {
    pub(super) name: String,
    pub(super) namespace: String,
    pub(super) uid: String,
    generation: i64,
    pub(super) labels: BTreeMap<String, String>,
    pub(super) owner_references: Vec<Reference>,
    creation_timestamp: Option<String>,
    pub(super) deletion_timestamp: Option<String>,
    managed_fields: Vec<FieldManager>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct FieldManager {
    /// When it last changed the object.
    time: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Reference {
    pub(super) kind: String,
    pub(super) name: String,
    pub(super) uid: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Pod {
    pub(super) metadata: Metadata,
    pub(super) spec: PodSpec,
    pub(super) status: PodStatus,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct PodSpec {
    pub(super) containers: Vec<Container>,
    pub(super) volumes: Vec<Volume>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Container {
    pub(super) name: String,
    pub(super) image: String,
    pub(super) command: Vec<String>,
    pub(super) args: Vec<String>,
    pub(super) env: Vec<EnvVar>,
    pub(super) ports: Vec<Port>,
    pub(super) volume_mounts: Vec<VolumeMount>,
    pub(super) readiness_probe: Probe,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct EnvVar {
    pub(super) name: String,
    pub(super) value: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Port {
    pub(super) name: String,
    pub(super) container_port: u16,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Probe {
    pub(super) http_get: HttpGet,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct HttpGet {
    pub(super) path: String,
    /// A number or a name.
    pub(super) port: Value,
    pub(super) scheme: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct VolumeMount {
    pub(super) name: String,
    pub(super) mount_path: String,
    pub(super) sub_path: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Volume {
    pub(super) name: String,
    pub(super) config_map: Option<ConfigMapVolume>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ConfigMapVolume {
    pub(super) name: String,
    pub(super) items: Vec<KeyToPath>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct KeyToPath {
    pub(super) key: String,
    pub(super) path: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ConfigMap {
    pub(super) metadata: Metadata,
    pub(super) data: BTreeMap<String, String>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct PodStatus {
    pub(super) phase: String,
    reason: String,
    #[serde(rename = "podIP")]
    pub(super) pod_ip: String,
    conditions: Vec<Condition>,
    init_container_statuses: Vec<ContainerStatus>,
    pub(super) container_statuses: Vec<ContainerStatus>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
struct Condition {
    #[serde(skip_serializing)]
    last_transition_time: Option<String>,
    r#type: String,
    status: String,
    message: String,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ContainerStatus {
    pub(super) name: String,
    ready: bool,
    restart_count: u32,
    pub(super) state: ContainerState,
    pub(super) last_state: ContainerState,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default)]
pub(super) struct ContainerState {
    #[serde(skip_serializing_if = "Option::is_none")]
    waiting: Option<StateDetails>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) terminated: Option<StateDetails>,
}

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct StateDetails {
    reason: String,
    exit_code: Option<i64>,
    finished_at: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct StatefulSet {
    pub(super) metadata: Metadata,
    pub(super) spec: StatefulSetSpec,
    pub(super) status: StatefulSetStatus,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct StatefulSetSpec {
    pub(super) replicas: u32,
    pub(super) template: Pod,
    ordinals: Value,
    update_strategy: Value,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct StatefulSetStatus {
    observed_generation: Option<i64>,
    replicas: u32,
    pub(super) ready_replicas: u32,
    pub(super) updated_replicas: u32,
    current_revision: String,
    update_revision: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Event {
    pub(super) involved_object: Reference,
    pub(super) r#type: String,
    pub(super) reason: String,
    message: String,
    last_timestamp: Option<String>,
    event_time: Option<String>,
    series: Value,
}

#[derive(Deserialize)]
pub(super) struct Service {
    #[serde(default)]
    pub(super) metadata: Metadata,
    pub(super) spec: ServiceSpec,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ServiceSpec {
    #[serde(rename = "clusterIP")]
    cluster_ip: String,
    pub(super) publish_not_ready_addresses: bool,
    selector: BTreeMap<String, String>,
    ports: Vec<Value>,
}

impl ServiceSpec {
    pub(super) fn is_headless(&self) -> bool {
        self.cluster_ip == "None"
    }

    /// A Service without a selector selects nothing. Its target is the number or the name of a port.
    pub(super) fn leads_to(&self, pod: &Pod, port: u16) -> bool {
        let is_port = |target: &Value| {
            let mut named = pod.spec.containers.iter().flat_map(|container| &container.ports);
            *target == port || named.any(|it| it.container_port == port && *target == it.name)
        };
        !self.selector.is_empty()
            && self.selector.iter().all(|(label, value)| pod.metadata.labels.get(label) == Some(value))
            && self.ports.iter().any(|it| is_port(&it["targetPort"]))
    }
}

/// The seconds since `time`; 0 if it is missing, so that what has no time isn't taken for old.
fn age_secs(time: Option<&str>, now: WallTime) -> i64 {
    let time = time.and_then(|time| WallTime::parse_rfc3339(time).ok());
    time.map_or(0, |time| now.unix_secs() - time.unix_secs())
}

impl Metadata {
    pub(super) fn created_at(&self) -> Option<WallTime> {
        WallTime::parse_rfc3339(self.creation_timestamp.as_deref()?).ok()
    }

    pub(super) fn changed_at(&self) -> Option<WallTime> {
        self.managed_fields.iter().filter_map(|it| WallTime::parse_rfc3339(it.time.as_deref()?).ok()).max()
    }
}

impl StateDetails {
    pub(super) fn age_secs(&self, now: WallTime) -> i64 {
        age_secs(self.finished_at.as_deref(), now)
    }
}

impl ContainerStatus {
    pub(super) const fn is_running(&self) -> bool {
        self.state.waiting.is_none() && self.state.terminated.is_none()
    }
}

impl Pod {
    pub(super) fn age_secs(&self, now: WallTime) -> i64 {
        age_secs(self.metadata.creation_timestamp.as_deref(), now)
    }

    /// The seconds since the grace period of a deleted pod ended. They are negative until then.
    pub(super) fn overdue_secs(&self, now: WallTime) -> Option<i64> {
        Some(age_secs(Some(self.metadata.deletion_timestamp.as_deref()?), now))
    }

    /// For how long a condition has had this status.
    pub(super) fn secs_with(&self, condition: &str, status: &str, now: WallTime) -> Option<i64> {
        let condition =
            self.status.conditions.iter().find(|it| it.r#type == condition && it.status == status)?;
        Some(age_secs(Some(condition.last_transition_time.as_deref()?), now))
    }

    pub(super) fn owner(&self, kind: &str) -> Option<&str> {
        Some(&self.metadata.owner_references.iter().find(|owner| owner.kind == kind)?.name)
    }

    pub(super) fn is_ready(&self) -> bool {
        match self.status.conditions.iter().find(|condition| condition.r#type == "Ready") {
            Some(condition) => condition.status == "True",
            None => {
                self.status.phase == "Running" && self.status.container_statuses.iter().all(|it| it.ready)
            }
        }
    }

    /// The status as `kubectl get pods` shows it.
    pub(super) fn status_word(&self) -> &str {
        let states = self.status.container_statuses.iter().map(|container| &container.state);
        let mut stopped = states.filter_map(|state| state.waiting.as_ref().or(state.terminated.as_ref()));
        match stopped.find(|details| !details.reason.is_empty()) {
            _ if self.metadata.deletion_timestamp.is_some() => "Terminating",
            Some(details) => &details.reason,
            None if !self.status.reason.is_empty() => &self.status.reason,
            None if self.status.phase == "Running" => "running, but not ready",
            None => &self.status.phase,
        }
    }

    pub(super) fn to_json(&self, now: WallTime) -> Value {
        let mut status = self.status.clone();
        // Only the scheduler's message is known not to quote the pod.
        status
            .conditions
            .retain(|condition| condition.r#type == "PodScheduled" && condition.status == "False");
        for container in status.container_statuses.iter_mut().filter(|container| container.is_running()) {
            container.last_state.terminated.take_if(|last| last.age_secs(now) > MAX_RESTART_AGE_SECS);
        }
        let metadata = json!({ "name": self.metadata.name, "namespace": self.metadata.namespace });
        json!({ "apiVersion": "v1", "kind": "Pod", "metadata": metadata, "status": status })
    }
}

impl StatefulSet {
    /// Whether some pods are still of an earlier revision, other than those that a partition holds back.
    pub(super) fn is_updating(&self) -> bool {
        self.status.observed_generation.is_some_and(|observed| observed < self.metadata.generation)
            || self.status.current_revision != self.status.update_revision
                && u64::from(self.status.updated_replicas) + self.partition() < u64::from(self.spec.replicas)
    }

    fn partition(&self) -> u64 {
        self.spec.update_strategy["rollingUpdate"]["partition"].as_u64().unwrap_or(0)
    }

    /// Whether Kubernetes itself replaces all pods. Only then does the new revision become the current one, once the
    /// last pod is Ready.
    pub(super) fn replaces_all_pods(&self) -> bool {
        self.spec.update_strategy["type"] != "OnDelete" && self.partition() == 0
    }

    pub(super) fn has_two_revisions(&self) -> bool {
        self.status.current_revision != self.status.update_revision
    }

    pub(super) fn is_outdated(&self, pod: &Pod) -> bool {
        let wanted = &self.status.update_revision;
        !wanted.is_empty()
            && pod.metadata.labels.get("controller-revision-hash").is_some_and(|own| own != wanted)
    }

    pub(super) fn is_settled(&self) -> bool {
        let StatefulSetStatus { replicas, ready_replicas, .. } = self.status;
        !self.is_updating() && ready_replicas == self.spec.replicas && replicas <= self.spec.replicas
    }

    pub(super) fn to_json(&self) -> Value {
        let start = self.spec.ordinals["start"].as_u64().unwrap_or(0);
        json!({
            "apiVersion": "apps/v1",
            "kind": "StatefulSet",
            "metadata": { "name": self.metadata.name, "namespace": self.metadata.namespace },
            "spec": { "replicas": self.spec.replicas, "ordinals": { "start": start } },
        })
    }
}

impl Event {
    pub(super) fn age_secs(&self, now: WallTime) -> i64 {
        let last = self.series["lastObservedTime"].as_str().or(self.last_timestamp.as_deref());
        age_secs(last.or(self.event_time.as_deref()), now)
    }

    pub(super) fn to_json(&self) -> Value {
        // Other messages may quote a probe's output, a hook's command or a registry's answer.
        let is_plain = matches!(&*self.reason, "FailedScheduling" | "Killing" | "SuccessfulDelete");
        let Reference { kind, name, .. } = &self.involved_object;
        json!({
            "apiVersion": "v1",
            "kind": "Event",
            "involvedObject": { "kind": kind, "name": name },
            "type": self.r#type,
            "reason": self.reason,
            "message": if is_plain { &*self.message } else { "" },
            "lastTimestamp": self.last_timestamp,
        })
    }
}
