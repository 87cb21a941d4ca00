//! Three usual clusters as Helm values, and a change to each setting that the reader of values knows.

use serde_json::{Value, json};

use super::reading::ClusterReading;
use crate::WhatIfQuery;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Base {
    OnePod,
    ThreePods,
    Zones,
}

#[derive(Debug, Clone)]
pub(crate) struct TestCluster {
    pub(crate) base: Base,
    /// `None` if the values don't name their chart's version.
    pub(crate) chart: Option<&'static str>,
    pub(crate) values: Value,
}

/// The setting that changes, with the cluster before and after.
pub(crate) type Mutation = (&'static str, TestCluster, TestCluster);

impl Base {
    pub(crate) const ALL: [Self; 3] = [Self::OnePod, Self::ThreePods, Self::Zones];

    const fn component(self) -> &'static str {
        match self {
            Self::OnePod => "singleBinary",
            Self::ThreePods => "write",
            Self::Zones => "ingester",
        }
    }

    pub(crate) fn cluster(self) -> TestCluster {
        let values = json!({
            "loki": { "storage": { "bucketNames": { "chunks": "chunks", "ruler": "ruler", "admin": "admin" } } },
            "write": { "replicas": 0 },
            "read": { "replicas": 0 },
            "backend": { "replicas": 0 },
        });
        let cluster = TestCluster { base: self, chart: Some("6.55.0"), values };
        match self {
            Self::OnePod => cluster
                .with("deploymentMode", "SingleBinary")
                .with("loki.commonConfig.replication_factor", 1)
                .with_pods("replicas", 1)
                .with_store("filesystem"),
            Self::ThreePods => cluster
                .with("deploymentMode", "SimpleScalable")
                .with_pods("replicas", 3)
                .with("read.replicas", 3)
                .with("backend.replicas", 3)
                .with_store("s3"),
            Self::Zones => ["distributor", "querier", "queryFrontend", "queryScheduler"]
                .into_iter()
                .fold(cluster, |cluster, name| {
                    cluster.with(name, json!({ "replicas": 2, "maxUnavailable": 1 }))
                })
                .with("compactor.replicas", 1)
                .with("deploymentMode", "Distributed")
                .with_pods("replicas", 3)
                .with_pods("persistence.enabled", true)
                .with_store("s3"),
        }
    }

    pub(crate) fn mutations(self) -> Vec<Mutation> {
        self.mutations_of(self.cluster())
    }

    /// `usual` has to be in the same mode as this base.
    pub(crate) fn mutations_of(self, usual: TestCluster) -> Vec<Mutation> {
        let in_bucket = usual.with_store("s3");

        let without_volumes = in_bucket.on_empty_dirs();
        let flushing = without_volumes.with("loki.ingester.wal.flush_on_shutdown", true);
        let newest = TestCluster { chart: Some("18.11.0"), ..usual.clone() };
        let one_copy = usual.with("loki.commonConfig.replication_factor", 1);
        let liveness_probe = json!({ "httpGet": { "path": "/ready" }, "initialDelaySeconds": 10 });
        let consul = json!({ "store": "consul", "consul": { "host": "consul:8500" } });

        let mut mutations = Vec::new();
        let mut add = |name, before: &TestCluster, after| mutations.push((name, before.clone(), after));
        let mut change = |name, key, value: Value| add(name, &usual, usual.with(key, value));
        change("heartbeat_timeout", "loki.ingester.lifecycler.ring.heartbeat_timeout", json!("2m"));
        change("heartbeat_period", "loki.ingester.lifecycler.heartbeat_period", json!("15s"));
        change("ring_store", "loki.commonConfig.ring.kvstore", consul);
        change("wal", "loki.ingester.wal.enabled", json!(false));
        change("readiness_delay", "loki.readinessProbe.initialDelaySeconds", json!(300));
        change("liveness_limit", "loki.livenessProbe", liveness_probe);
        change("newer", "loki.image.tag", json!("3.9.0"));
        change("gateway", "gateway.replicas", json!(2));
        change("stream_limit", "loki.limits_config.max_global_streams_per_user", json!(4_100));

        // The age of chunks matters where a lost disk only takes the unflushed lines.
        let at_risk = one_copy.with_store("s3");
        add("max_chunk_age", &at_risk, at_risk.with("loki.ingester.max_chunk_age", "12h"));
        add("chunk_idle_period", &at_risk, at_risk.with("loki.ingester.chunk_idle_period", "2h"));
        add("ingesters", &in_bucket, in_bucket.with_pods("replicas", 6));
        add("volumes", &in_bucket, without_volumes.clone());
        add("flush_on_shutdown", &without_volumes, flushing.clone());
        add("grace_period", &flushing, flushing.with_pods("terminationGracePeriodSeconds", 1));
        add("minio", &in_bucket, in_bucket.with("minio.enabled", true));
        add("chart", &usual, newest.clone());
        add("unready_pods", &newest, newest.with("defaults.service.publishNotReadyAddresses", false));

        match self {
            Self::OnePod => {
                add("storage", &in_bucket, usual.clone());
                let writable =
                    without_volumes.with("loki.containerSecurityContext.readOnlyRootFilesystem", false);
                add("wal_lifetime", &writable, writable.with_pods("extraVolumeMounts", json!([])));
                let on_disk = writable.with_store("filesystem");
                add(
                    "chunk_lifetime",
                    &on_disk,
                    on_disk.with("loki.storage.filesystem.chunks_directory", "/loki/chunks"),
                );
                let lenient = usual.with("loki.containerSecurityContext.readOnlyRootFilesystem", false);
                let index_key = "loki.storage_config.tsdb_shipper.active_index_directory";
                add("index_lifetime", &lenient, lenient.with(index_key, "/index"));
                add("pinned", &usual, usual.with_pods("persistence.storageClass", "local-path"));
                let movable = newest.with_pods("persistence.enabled", false);
                add("recovery", &movable, movable.with_pods("kind", "Deployment"));
                add(
                    "claims",
                    &usual.with_pods("persistence.enableStatefulSetAutoDeletePVC", false),
                    usual.clone(),
                );
            }
            Self::ThreePods => {
                let staying = one_copy.with("loki.ingester.lifecycler.unregister_on_shutdown", false);
                add("replication_factor", &usual, one_copy.clone());
                add("unregister_on_shutdown", &one_copy, staying);
                add("disruption_budget", &usual, usual.with_pods("maxUnavailable", 2));
                add("machines", &usual, usual.with_pods("affinity", Value::Null));
                add("read", &usual, usual.with("read.replicas", 1));
                add("backend", &usual, usual.with("backend.replicas", 1));
                add("mode", &usual, Self::Zones.cluster().with_pods("zoneAwareReplication.enabled", false));
            }
            Self::Zones => {
                let operated = usual
                    .with("rollout_operator.enabled", true)
                    .with_pods("updateStrategy.type", "OnDelete")
                    .with_pods("replicas", 6);
                add("zones", &usual.with_pods("zoneAwareReplication.enabled", false), usual.clone());
                add("how", &usual.with_pods("replicas", 6), operated.clone());
                add(
                    "zone_percent",
                    &operated,
                    operated.with_pods("zoneAwareReplication.maxUnavailablePct", 100),
                );
                for (name, key) in [
                    ("distributor", "distributor.replicas"),
                    ("querier", "querier.replicas"),
                    ("query_frontend", "queryFrontend.replicas"),
                    ("query_scheduler", "queryScheduler.replicas"),
                    ("index_gateway", "indexGateway.replicas"),
                    ("ruler", "ruler.replicas"),
                ] {
                    add(name, &usual, usual.with(key, 1));
                }
                add("compactor", &usual, usual.with("compactor.replicas", 0));
                add(
                    "manual_updates",
                    &usual.with_pods("replicas", 6),
                    operated.with("rollout_operator.enabled", false),
                );
            }
        }
        mutations
    }
}

impl TestCluster {
    /// The values of one of the examples, which is in the same mode as `base`.
    pub(crate) fn of_example(base: Base, text: &str) -> Self {
        Self { values: serde_saphyr::from_str(text).unwrap(), ..base.cluster() }
    }

    pub(crate) fn with(&self, key: &str, value: impl Into<Value>) -> Self {
        let mut cluster = self.clone();
        *key.split('.').fold(&mut cluster.values, |map, key| &mut map[key]) = value.into();
        cluster
    }

    fn with_pods(&self, key: &str, value: impl Into<Value>) -> Self {
        self.with(&format!("{}.{key}", self.base.component()), value)
    }

    pub(crate) fn on_empty_dirs(&self) -> Self {
        match self.base {
            // Grafana's chart mounts none by itself.
            Base::OnePod => self
                .with_pods("persistence.enabled", false)
                .with_pods("extraVolumes", json!([{ "name": "data", "emptyDir": {} }]))
                .with_pods("extraVolumeMounts", json!([{ "name": "data", "mountPath": "/var/loki" }])),
            Base::ThreePods => self.with_pods("persistence.volumeClaimsEnabled", false),
            Base::Zones => self.with_pods("persistence.enabled", false),
        }
    }

    pub(crate) fn with_store(&self, store: &str) -> Self {
        let index = json!({ "prefix": "index_", "period": "24h" });
        let period = json!({ "from": "2025-01-01", "store": "tsdb", "object_store": store, "schema": "v13", "index": index });
        self.with("loki.storage.type", store).with("loki.schemaConfig.configs", vec![period])
    }

    pub(crate) fn text(&self) -> String {
        let label = self.chart.map(|version| format!("# helm.sh/chart: loki-{version}\n"));
        format!("{}{:#}\n", label.unwrap_or_default(), self.values)
    }

    /// `None` if the question says that it can't take this cluster.
    pub(crate) fn query(&self, question: &str) -> Option<WhatIfQuery> {
        let mut query = WhatIfQuery::new(question).unwrap();
        query.runs = query.runs.min(1);
        let reading = ClusterReading::of_files(&[("values.yaml", &self.text())]).unwrap();
        reading.apply(&mut query, &[]).ok()?;
        Some(query)
    }
}
