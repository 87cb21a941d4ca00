//! The files of one pod, three pods and zones: as Helm values, as manifests and for Compose.

use serde_json::{Value, json};

use crate::cluster::test_clusters::{Base, TestCluster};

/// An upgrade replaces it.
pub(super) const TAG: &str = "3.5.1";

#[derive(Debug, Clone)]
pub(super) enum Files {
    Values(TestCluster),
    /// The ingesters' workload stands for that of each zone.
    Manifests {
        base: Base,
        workload: Value,
        config: Value,
    },
    Compose {
        base: Base,
        service: Value,
        config: Value,
    },
}

fn config(base: Base) -> Value {
    let is_alone = base == Base::OnePod;
    let store = if is_alone { "filesystem" } else { "s3" };
    let period = json!({ "from": "2025-01-01", "store": "tsdb", "object_store": store, "schema": "v13", "index": { "prefix": "index_", "period": "24h" } });
    let mut config = json!({
        "auth_enabled": false,
        "common": { "path_prefix": "/data", "replication_factor": if is_alone { 1 } else { 3 } },
        "schema_config": { "configs": [period] },
    });
    if is_alone {
        config["common"]["ring"] = json!({ "kvstore": { "store": "inmemory" } });
        config["common"]["storage"] = json!({ "filesystem": { "chunks_directory": "/data/chunks" } });
    } else {
        config["memberlist"] = json!({ "join_members": ["loki:7946"] });
        config["common"]["storage"] = json!({ "s3": { "bucketnames": "logs", "region": "eu-west-1" } });
    }
    if base == Base::Zones {
        config["ingester"]["lifecycler"] =
            json!({ "unregister_on_shutdown": false, "ring": { "zone_awareness_enabled": true } });
    }
    config
}

fn workload(name: &str, target: &str, replicas: usize) -> Value {
    let container = json!({
        "name": "loki",
        "image": format!("grafana/loki:{TAG}"),
        "args": ["-config.file=/etc/loki/config.yaml", format!("-target={target}")],
        "readinessProbe": { "httpGet": { "path": "/ready", "port": 3100 }, "initialDelaySeconds": 15 },
        "volumeMounts": [{ "name": "data", "mountPath": "/data" }, { "name": "config", "mountPath": "/etc/loki" }],
    });
    let labels = json!({ "app": "loki", "component": target });
    json!({
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": { "name": name },
        "spec": {
            "replicas": replicas,
            "selector": { "matchLabels": labels },
            "template": { "metadata": { "labels": labels }, "spec": { "containers": [container], "volumes": [{ "name": "config", "configMap": { "name": "loki" } }] } },
            "volumeClaimTemplates": [{ "metadata": { "name": "data" }, "spec": { "accessModes": ["ReadWriteOnce"] } }],
        },
    })
}

/// A number in the path is an index.
fn set(root: &mut Value, path: &str, value: Value) {
    let place = path.split('.').fold(root, |node, key| match key.parse::<usize>() {
        Ok(index) => &mut node[index],
        Err(_) => &mut node[key],
    });
    *place = value;
}

impl Files {
    pub(super) fn manifests(base: Base) -> Self {
        let workload = match base {
            Base::OnePod => workload("loki", "all", 1),
            Base::ThreePods => workload("loki", "all", 3),
            Base::Zones => workload("ingester", "ingester", 1),
        };
        Self::Manifests { base, workload, config: config(base) }
    }

    pub(super) fn compose(base: Base) -> Self {
        let service = json!({
            "image": format!("grafana/loki:{TAG}"),
            "command": "-config.file=/etc/loki/loki.yaml",
            "restart": "unless-stopped",
            "volumes": ["./loki.yaml:/etc/loki/loki.yaml", "NAME:/data"],
        });
        Self::Compose { base, service, config: config(base) }
    }

    /// Edits the values, the workload or the service.
    pub(super) fn with(&self, path: &str, value: impl Into<Value>) -> Self {
        let mut files = self.clone();
        match &mut files {
            Self::Values(cluster) => *cluster = cluster.with(path, value),
            Self::Manifests { workload: root, .. } | Self::Compose { service: root, .. } => {
                set(root, path, value.into())
            }
        }
        files
    }

    /// Edits Loki's own configuration.
    pub(super) fn with_setting(&self, key: &str, value: impl Into<Value>) -> Self {
        let mut files = self.clone();
        match &mut files {
            Self::Values(cluster) => *cluster = cluster.with(&format!("loki.{key}"), value),
            Self::Manifests { config, .. } | Self::Compose { config, .. } => set(config, key, value.into()),
        }
        files
    }

    /// Replaces a workload's claim.
    pub(super) fn with_volume(&self, kind: &str, source: Value) -> Self {
        let volumes =
            json!([{ "name": "config", "configMap": { "name": "loki" } }, { "name": "data", kind: source }]);
        self.with("spec.volumeClaimTemplates", json!([])).with("spec.template.spec.volumes", volumes)
    }

    /// Names and texts.
    pub(super) fn render(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Values(cluster) => vec![("values.yaml", cluster.with("loki.image.tag", TAG).text())],
            Self::Manifests { base, workload, config } => {
                vec![("loki.yaml", render_manifests(*base, workload, config))]
            }
            Self::Compose { base, service, config } => {
                let names = if *base == Base::OnePod { &["loki"][..] } else { &["loki", "loki-b", "loki-c"] };
                let mut file = json!({});
                for name in names {
                    file["services"][name] = service.to_string().replace("NAME", name).parse().unwrap();
                    file["volumes"][name] = json!({});
                }
                vec![("compose.yaml", to_yaml(&file)), ("loki.yaml", to_yaml(config))]
            }
        }
    }
}

fn render_manifests(base: Base, ingesters: &Value, config: &Value) -> String {
    let metadata = json!({ "name": "loki" });
    let mut objects = vec![
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": { "config.yaml": to_yaml(config) } }),
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": { "selector": { "app": "loki" }, "ports": [{ "port": 3100 }, { "port": 7946 }] } }),
    ];
    if base == Base::Zones {
        for zone in ["zone-a", "zone-b", "zone-c"] {
            let zoned = objects.push_mut(ingesters.clone());
            zoned["metadata"]["name"] = format!("ingester-{zone}").into();
            let args = zoned["spec"]["template"]["spec"]["containers"][0]["args"].as_array_mut().unwrap();
            args.push(format!("-ingester.availability-zone={zone}").into());
        }
        objects
            .extend(["distributor", "querier", "query-frontend"].map(|target| workload(target, target, 2)));
    } else {
        objects.push(ingesters.clone());
    }
    objects.iter().map(to_yaml).collect::<Vec<_>>().join("---\n")
}

pub(super) fn to_yaml(value: &Value) -> String {
    serde_saphyr::to_string(value).unwrap()
}
