//! Kubernetes objects like those of Loki's Helm chart, with a secret planted wherever users put theirs.

use std::net::Ipv4Addr;

use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::sim::{JournalEvent, Pod, PodGroup, Simulation, Target};
use serde_json::{Value, json};

use super::api::NODE_IP;
use super::kubelet::NODE_NAME;
use super::situation::{Situation, Upgrade};

const IMAGE: &str = "docker.io/grafana/loki:3.7.6";
const SIDECAR_IMAGE: &str = "docker.io/kiwigrid/k8s-sidecar:2.10.1";
const OLD_REVISION: &str = "65c766f84";
const NEW_REVISION: &str = "7b9d4c5f6";
const NO_NODE: &str = "0/3 nodes are available: 3 Insufficient memory.";

/// The zone comes from a flag, so only a process's `/config` has it.
pub(super) fn config(situation: &Situation, zone: &str) -> String {
    let options = &situation.scenario.options;
    format!(
        r#"auth_enabled: true
common:
  path_prefix: /var/loki
  replication_factor: 3
  storage:
    s3:
      s3: s3://loki:PLANTED-config-url@storage.example/chunks
      secret_access_key: PLANTED-config-key
ingester:
  lifecycler:
    availability_zone: "{zone}"
    ring:
      zone_awareness_enabled: {}
    unregister_on_shutdown: {}
memberlist:
  bind_port: 7946
  join_members:
  - loki-memberlist
  rejoin_interval: {}
ruler:
  remote_write:
    clients:
      mimir:
        headers:
          X-Gateway: PLANTED-config-header
        url: https://mimir.example/api/v1/push
schema_config:
  configs:
  - from: "2024-04-01"
    index:
      period: 24h
      prefix: loki_index_
    object_store: s3
    schema: v13
    store: tsdb
server:
  grpc_listen_port: 9095
  http_listen_port: {}
  http_path_prefix: "{}"
"#,
        options.zone_awareness_enabled,
        options.lifecycler.unregister_on_shutdown,
        options.memberlist.rejoin_interval,
        situation.port,
        situation.path_prefix,
    )
}

pub(super) fn config_map(situation: &Situation) -> Value {
    json!({
        "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": { "name": "loki", "labels": { "app.kubernetes.io/name": "loki" } },
        "data": { "config.yaml": config(situation, "") },
    })
}

fn labels(component: &str) -> Value {
    json!({
        "app.kubernetes.io/name": "loki",
        "app.kubernetes.io/instance": "loki",
        "app.kubernetes.io/component": component,
    })
}

fn pod_template(situation: &Situation, group: &PodGroup) -> Value {
    let target = group.target;
    let mut labels = labels(if target == Target::All { "single-binary" } else { target.name() });
    labels["app.kubernetes.io/part-of"] = "memberlist".into();
    let annotations = json!({
        "kubectl.kubernetes.io/default-container": "loki",
        "example.com/webhook": "https://hooks.example/PLANTED-annotation",
    });
    let mut loki = json!({
        "name": "loki", "image": IMAGE,
        "args": [
            "-config.file=/etc/loki/config/config.yaml",
            "-config.expand-env=true",
            "-memberlist.advertise-addr=$(POD_IP)",
            "-s3.session-token=PLANTED-arg",
            "-store.chunks-cache.redis.password", "PLANTED-separate-arg",
            format!("-ingester.availability-zone={}", group.zones.concat()),
            format!("-target={}", target.name()),
        ],
        "ports": [
            { "name": "http-metrics", "containerPort": situation.port },
            { "name": "grpc", "containerPort": 9095 },
            { "name": "http-memberlist", "containerPort": 7946 },
        ],
        "env": [
            { "name": "POD_IP", "valueFrom": { "fieldRef": { "fieldPath": "status.podIP" } } },
            { "name": "AWS_SECRET_ACCESS_KEY", "value": "PLANTED-env" },
            { "name": "LICENSE", "value": "PLANTED-plain-env" },
        ],
        "volumeMounts": [{ "name": "config", "mountPath": "/etc/loki/config" }],
        "readinessProbe": { "httpGet": { "path": format!("{}/ready", situation.path_prefix), "port": "http-metrics" } },
    });
    if let Some(port) = situation.internal_port {
        loki["ports"].as_array_mut().unwrap().push(json!({ "name": "healthchecks", "containerPort": port }));
        loki["readinessProbe"]["httpGet"]["port"] = port.into();
    }
    let sidecar = json!({
        "name": "loki-sc-rules", "image": SIDECAR_IMAGE, "ports": [{ "name": "http-sidecar", "containerPort": 8081 }],
    });
    let config = json!({ "name": "loki", "items": [{ "key": "config.yaml", "path": "config.yaml" }] });
    json!({
        "metadata": { "labels": labels, "annotations": annotations },
        "spec": { "containers": [loki, sidecar], "volumes": [{ "name": "config", "configMap": config }] },
    })
}

pub(super) fn stateful_set(situation: &Situation, simulation: &Simulation, group_index: usize) -> Value {
    let group = &simulation.world.options.groups[group_index];
    let template = pod_template(situation, group);
    let labels = &template["metadata"]["labels"];
    let replicas = simulation.desired_count(group_index);
    let ready = simulation.pods.iter().filter(|pod| pod.group as usize == group_index && pod.ready).count();
    let outdated = situation.upgrade.map_or(0, |upgrade| upgrade.first_new);
    let revision = if situation.upgrade.is_some() { NEW_REVISION } else { OLD_REVISION };
    json!({
        "apiVersion": "apps/v1", "kind": "StatefulSet",
        "metadata": { "name": group.name, "labels": labels },
        "spec": {
            "replicas": replicas, "selector": { "matchLabels": labels }, "template": template,
            "serviceName": "loki-headless", "podManagementPolicy": "Parallel",
        },
        "status": {
            "replicas": replicas, "currentReplicas": replicas, "updatedReplicas": replicas - outdated,
            "readyReplicas": ready, "availableReplicas": ready,
            "observedGeneration": 1, "currentRevision": OLD_REVISION, "updateRevision": revision,
        },
    })
}

pub(super) fn pod_ip(simulation: &Simulation, pod: &Pod) -> Ipv4Addr {
    simulation.world.hosts[pod.index as usize].ip.into()
}

fn timestamp(simulation: &Simulation, at: Instant) -> String {
    let seconds = at.since(Instant::START).as_secs().cast_signed();
    WallTime::from_unix_secs(simulation.world.options.epoch + seconds).to_rfc3339()
}

/// When a command last concerned the cluster, which is when its pods got into trouble.
fn last_change(situation: &Situation) -> Instant {
    situation.scenario.steps.last().map_or(Instant::START, |step| Instant::START + step.at.0)
}

fn owner_references(kind: &str, name: &str) -> Value {
    json!([{ "apiVersion": "apps/v1", "kind": kind, "name": name, "uid": name, "controller": true }])
}

pub(super) fn is_deployment(group: &PodGroup) -> bool {
    group.target == Target::Read
}

/// The upgrade that has replaced this pod.
pub(super) fn upgrade_of(situation: &Situation, pod: &Pod) -> Option<Upgrade> {
    let ordinal: usize = pod.name.rsplit('-').next()?.parse().ok()?;
    situation.upgrade.filter(|upgrade| ordinal >= upgrade.first_new)
}

pub(super) fn loki_pod(situation: &Situation, simulation: &Simulation, pod: &Pod) -> Value {
    let group = &simulation.world.options.groups[pod.group as usize];
    let mut object = pod_template(situation, group);
    object["apiVersion"] = "v1".into();
    object["kind"] = "Pod".into();
    object["metadata"]["name"] = json!(*pod.name);
    let revision = if upgrade_of(situation, pod).is_some() { NEW_REVISION } else { OLD_REVISION };
    if is_deployment(group) {
        object["metadata"]["ownerReferences"] =
            owner_references("ReplicaSet", &format!("{}-{revision}", group.name));
    } else {
        object["metadata"]["labels"]["controller-revision-hash"] = revision.into();
        object["metadata"]["ownerReferences"] = owner_references("StatefulSet", &group.name);
    }
    if !pod.is_up() && situation.is_out_of_nodes {
        let condition = json!({
            "type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": NO_NODE,
            "lastTransitionTime": timestamp(simulation, last_change(situation)),
        });
        object["status"] = json!({ "phase": "Pending", "conditions": [condition] });
    } else {
        object["spec"]["nodeName"] = NODE_NAME.into();
        object["status"] = running_status(situation, simulation, pod);
    }
    object
}

fn running_status(situation: &Situation, simulation: &Simulation, pod: &Pod) -> Value {
    let (start, change) =
        (timestamp(simulation, Instant::START), timestamp(simulation, last_change(situation)));
    let container = |name: &str, image: &str, is_ready: bool| {
        let state = json!({ "running": { "startedAt": start } });
        json!({ "name": name, "image": image, "imageID": "", "ready": is_ready, "restartCount": 0, "state": state })
    };
    let mut loki = container("loki", IMAGE, pod.ready);
    let upgrade = upgrade_of(situation, pod);
    if !pod.is_up() && upgrade.is_some_and(|upgrade| upgrade.error.is_none()) {
        loki["state"] = json!({ "waiting": { "reason": "ContainerCreating" } });
    } else if !pod.is_up() {
        let (code, reason) = if upgrade.is_some() { (1, "Error") } else { (137, "OOMKilled") };
        let message = format!("back-off 2m40s restarting failed container=loki pod={}", pod.name);
        loki["state"] = json!({ "waiting": { "reason": "CrashLoopBackOff", "message": message } });
        loki["lastState"] = json!({ "terminated": { "exitCode": code, "reason": reason, "startedAt": start, "finishedAt": change } });
        loki["restartCount"] = 4.into();
    }
    let (ready, since) = if pod.ready { ("True", &start) } else { ("False", &change) };
    let ip = pod_ip(simulation, pod).to_string();
    json!({
        "phase": "Running", "hostIP": NODE_IP, "podIP": ip, "podIPs": [{ "ip": ip }], "startTime": start,
        "conditions": [
            { "type": "Ready", "status": ready, "lastTransitionTime": since },
            { "type": "PodScheduled", "status": "True", "lastTransitionTime": start },
        ],
        "containerStatuses": [loki, container("loki-sc-rules", SIDECAR_IMAGE, true)],
    })
}

/// The gateway and the canaries, which have Loki's labels and a port called `http-metrics`, but no ring.
pub(super) fn other_pods(situation: &Situation) -> Vec<Value> {
    let pod = |name: &str, component: &str, image: &str, port: u16| {
        let container = json!({ "name": component, "image": image, "ports": [{ "name": "http-metrics", "containerPort": port }] });
        json!({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {
                "name": name, "labels": labels(component),
                "ownerReferences": owner_references("ReplicaSet", component),
            },
            "spec": { "nodeName": NODE_NAME, "containers": [container] },
            "status": { "phase": "Running", "podIP": NODE_IP, "conditions": [{ "type": "Ready", "status": "True" }] },
        })
    };
    // Their names sort before those of Loki's pods, so enough of them fill the first page of a list.
    let canary =
        |index| pod(&format!("canary-{index}"), "canary", "docker.io/grafana/loki-canary:3.7.6", 3500);
    let gateway =
        pod("loki-gateway-6954578d89-xhtch", "gateway", "docker.io/nginxinc/nginx-unprivileged:1.31", 4040);
    (0..situation.canary_count).map(canary).chain([gateway]).collect()
}

pub(super) fn events(
    situation: &Situation,
    simulation: &Simulation,
    namespace: &str,
    pod: &Pod,
) -> Vec<Value> {
    let event = |kind: &str, reason: &str, message: &str, first: Instant, last: Instant| {
        json!({
            "apiVersion": "v1", "kind": "Event",
            "metadata": { "name": format!("{}.{}", pod.name, reason.to_lowercase()) },
            "involvedObject": { "apiVersion": "v1", "kind": "Pod", "namespace": namespace, "name": *pod.name },
            "type": kind, "reason": reason, "message": message, "count": if first == last { 1 } else { 4 },
            "firstTimestamp": timestamp(simulation, first), "lastTimestamp": timestamp(simulation, last),
        })
    };
    let pulled = "Successfully pulled image \"loki:PLANTED-event@registry.example/loki\"";
    let probe_failure = "Readiness probe failed: Get \"http://loki:PLANTED-event@localhost/ready\": timeout";
    let mut events = vec![event("Normal", "Pulled", pulled, Instant::START, Instant::START)];
    if !pod.ready {
        let (reason, message) = match (pod.is_up(), situation.is_out_of_nodes) {
            (true, _) => ("Unhealthy", probe_failure),
            (false, true) => ("FailedScheduling", NO_NODE),
            (false, false) => ("BackOff", "Back-off restarting failed container loki"),
        };
        events.push(event("Warning", reason, message, last_change(situation), simulation.now()));
    }
    events
}

pub(super) fn log_lines(simulation: &Simulation, pod: &Pod) -> Vec<String> {
    let start = timestamp(simulation, Instant::START);
    let planted = [
        format!(
            r#"level=info ts={start} caller=client.go:52 msg="using storage" url=s3://loki:PLANTED-log-url@storage.example"#
        ),
        format!(
            r#"level=debug ts={start} caller=logging.go:118 msg="GET /ready (200)" Authorization="Bearer PLANTED-log-header""#
        ),
    ];
    let entries = simulation.world.journal.entries().filter(|entry| entry.pod == Some(pod.index));
    let simulated = entries.filter_map(|entry| match &entry.what {
        JournalEvent::Log { line, clock } => Some(line.to_logfmt(*clock)),
        _ => None,
    });
    planted.into_iter().chain(simulated).collect()
}
