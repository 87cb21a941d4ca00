//! Workloads, Services and a configuration, modelled on those of Loki's Helm chart.

use serde_json::{Value, json};

use crate::harness::api;
use crate::harness::kubelet::NODE_NAME;

pub(super) const IMAGE: &str = "docker.io/grafana/loki:3.7.6";

pub(super) struct Mode {
    /// The target, the zone and the replicas of each.
    workloads: &'static [(&'static str, Option<&'static str>, u32)],
    /// The Services for pushes and for queries.
    pub(super) entrances: [&'static str; 2],
    /// Continues `loki.yaml`, which ends within `ingester`.
    config: &'static str,
}

pub(super) const SIMPLE_SCALABLE: Mode = Mode {
    workloads: &[("write", None, 3), ("read", None, 1), ("backend", None, 1)],
    entrances: ["loki-write", "loki-read"],
    config: "storage_config:
  tsdb_shipper:
    index_gateway_client:
      server_address: dns+loki-backend.NAMESPACE.svc.cluster.local:9095
",
};

pub(super) const MICROSERVICES: Mode = Mode {
    workloads: &[
        ("ingester", Some("zone-a"), 1),
        ("ingester", Some("zone-b"), 1),
        ("ingester", Some("zone-c"), 1),
        ("distributor", None, 1),
        ("querier", None, 1),
        ("query-frontend", None, 1),
        ("query-scheduler", None, 1),
    ],
    entrances: ["loki-distributor", "loki-query-frontend"],
    config: "  lifecycler:
    ring:
      zone_awareness_enabled: true
frontend:
  scheduler_address: loki-query-scheduler.NAMESPACE.svc.cluster.local:9095
frontend_worker:
  scheduler_address: loki-query-scheduler.NAMESPACE.svc.cluster.local:9095
",
};

impl Mode {
    pub(super) fn config(&self, namespace: &str) -> String {
        [include_str!("loki.yaml"), self.config].concat().replace("NAMESPACE", namespace)
    }

    pub(super) fn install(&self, namespace: &str) {
        api::create_namespace(namespace);
        apply_config(namespace, &self.config(namespace));
        let gossip = json!({
            "clusterIP": "None", "selector": { "app.kubernetes.io/part-of": "memberlist" },
            "ports": [{ "port": 7946, "targetPort": "http-memberlist" }],
        });
        apply(namespace, "Service", "loki-memberlist", &gossip);
        for &(target, zone, replicas) in self.workloads {
            let service = json!({
                "publishNotReadyAddresses": true, "selector": { "app.kubernetes.io/component": target },
                "ports": [
                    { "name": "http-metrics", "port": 3100, "targetPort": "http-metrics" },
                    { "name": "grpc", "port": 9095, "targetPort": "grpc" },
                ],
            });
            let name = format!("loki-{target}");
            apply(namespace, "Service", &name, &service);
            let name = zone.map(|zone| format!("{name}-{zone}")).unwrap_or(name);
            let template = pod_template(&name, target, zone);
            let mut spec = json!({ "replicas": replicas, "selector": { "matchLabels": { "name": name } }, "template": template });
            if matches!(target, "write" | "backend" | "ingester") {
                spec["podManagementPolicy"] = "Parallel".into();
                apply(namespace, "StatefulSet", &name, &spec);
            } else {
                apply(namespace, "Deployment", &name, &spec);
            }
        }
    }
}

pub(super) fn apply_config(namespace: &str, text: &str) {
    let object = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "loki" }, "data": { "config.yaml": text },
    });
    api::apply(&format!("/api/v1/namespaces/{namespace}/configmaps"), &object);
}

fn apply(namespace: &str, kind: &str, name: &str, spec: &Value) {
    let (root, version) = if kind == "Service" { ("api", "v1") } else { ("apis", "apps/v1") };
    let object = json!({ "apiVersion": version, "kind": kind, "metadata": { "name": name }, "spec": spec });
    api::apply(&format!("/{root}/{version}/namespaces/{namespace}/{}s", kind.to_lowercase()), &object);
}

fn pod_template(name: &str, target: &str, zone: Option<&str>) -> Value {
    let mut labels = json!({
        "name": name, "app.kubernetes.io/name": "loki", "app.kubernetes.io/instance": "loki",
        "app.kubernetes.io/component": target,
    });
    if !target.starts_with("query-") {
        labels["app.kubernetes.io/part-of"] = "memberlist".into();
    }
    let mut args = vec!["-config.file=/srv/config/config.yaml".to_owned(), format!("-target={target}")];
    args.extend(zone.map(|zone| format!("-ingester.availability-zone={zone}")));
    let container = json!({
        "name": "loki", "image": IMAGE, "args": args,
        "ports": [
            { "name": "http-metrics", "containerPort": 3100 },
            { "name": "grpc", "containerPort": 9095 },
            { "name": "http-memberlist", "containerPort": 7946 },
        ],
        "volumeMounts": [{ "name": "config", "mountPath": "/srv/config" }],
        "readinessProbe": { "httpGet": { "path": "/ready", "port": "http-metrics" } },
    });
    json!({
        "metadata": { "labels": labels },
        "spec": {
            "nodeName": NODE_NAME, "containers": [container],
            "volumes": [{ "name": "config", "configMap": { "name": "loki" } }],
        },
    })
}
