//! A setting gives the same facts as a key and as a flag, in values, manifests and Compose files.

use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::facts::tuning::{Tunable, Tuned};
use ringside_whatif::cluster::reading::ClusterReading;
use serde_json::{Value, json};

use super::advice::Renderer;
use super::find_real_charts;

/// Each line has a key, its flag in `loki -help`, and a value that isn't the default.
const SETTINGS: &str = include_str!("../../fixtures/flags.txt");
const TARGETS: [&str; 3] = ["write", "read", "backend"];

/// What is added to a cluster in simple scalable mode.
#[derive(Default)]
struct Addition {
    key: Option<(&'static str, Value)>,
    flag: Option<String>,
}

fn settings() -> impl Iterator<Item = (&'static str, [Addition; 2])> {
    SETTINGS.lines().map(|line| {
        let [key, flag, value] = line.split(' ').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let as_key =
            Addition { key: Some((key, serde_json::from_str(value).unwrap_or(value.into()))), flag: None };
        (key, [as_key, Addition { key: None, flag: Some(format!("{flag}={value}")) }])
    })
}

fn schema() -> Value {
    let index = json!({ "prefix": "index_", "period": "24h" });
    json!({ "configs": [{ "from": "2025-01-01", "store": "tsdb", "object_store": "s3", "schema": "v13", "index": index }] })
}

impl Addition {
    fn added_to(&self, mut config: Value) -> Value {
        if let Some((key, value)) = &self.key {
            *key.split('.').fold(&mut config, |section, name| &mut section[name]) = value.clone();
        }
        config
    }

    fn config(&self) -> String {
        let config = self.added_to(json!({
            "auth_enabled": false,
            "common": { "path_prefix": "/var/loki", "storage": { "s3": { "bucketnames": "logs" } } },
            "memberlist": { "join_members": ["write"] },
            "schema_config": schema(),
        }));
        format!("{config:#}")
    }

    fn arguments(&self, target: &str) -> Vec<String> {
        let usual = ["-config.file=/etc/loki/config.yaml".to_owned(), format!("-target={target}")];
        usual.into_iter().chain(self.flag.clone()).collect()
    }

    fn values(&self) -> Value {
        json!({
            "deploymentMode": "SimpleScalable",
            "global": { "extraArgs": self.flag.as_slice() },
            "loki": {
                "containerSecurityContext": { "readOnlyRootFilesystem": false },
                "schemaConfig": schema(),
                "storage": { "type": "s3", "bucketNames": { "chunks": "logs", "ruler": "logs", "admin": "logs" } },
                "structuredConfig": self.added_to(json!({})),
            },
        })
    }

    fn in_values(&self) -> Vec<String> {
        describe(&[("values.yaml", &format!("# helm.sh/chart: loki-6.55.0\n{:#}", self.values()))])
    }

    fn in_manifests(&self) -> Vec<String> {
        let mounts = json!([{ "name": "config", "mountPath": "/etc/loki" }, { "name": "data", "mountPath": "/var/loki" }]);
        let mut objects = Vec::from(TARGETS.map(|target| {
            let container = json!({ "name": "loki", "image": "grafana/loki:3.6.7", "args": self.arguments(target), "volumeMounts": mounts });
            let pod = json!({ "containers": [container], "volumes": [{ "name": "config", "configMap": { "name": "loki" } }] });
            let claims = json!([{ "metadata": { "name": "data" } }]);
            let spec = json!({ "replicas": 3, "template": { "spec": pod }, "volumeClaimTemplates": claims });
            json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": target }, "spec": spec })
        }));
        let data = json!({ "config.yaml": self.config() });
        objects.push(
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "loki" }, "data": data }),
        );

        let text: String = objects.iter().map(|object| format!("{object:#}\n---\n")).collect();
        describe(&[("manifests.yaml", &text)])
    }

    fn in_compose(&self) -> Vec<String> {
        let volumes = ["./config.yaml:/etc/loki/config.yaml", "data:/var/loki"];
        let service = |target| json!({ "image": "grafana/loki:3.6.7", "scale": 3, "command": self.arguments(target), "volumes": volumes });
        let services: Value = TARGETS.into_iter().map(|target| (target, service(target))).collect();
        describe(&[
            ("compose.yaml", &format!("{:#}", json!({ "services": services }))),
            ("config.yaml", &self.config()),
        ])
    }
}

/// The facts that Loki's settings decide.
fn describe(files: &[(&str, &str)]) -> Vec<String> {
    let facts: ClusterFacts = ClusterReading::of_files(files).unwrap().facts.unwrap();
    let durability = &facts.durability;
    let numbers = [
        &facts.replication_factor,
        &facts.zones,
        &facts.stream_limit,
        &facts.heartbeat_timeout_secs,
        &facts.heartbeat_period_secs,
        &facts.max_chunk_age_secs,
        &facts.chunk_idle_secs,
    ];
    let switches = [&facts.unregisters, &durability.has_wal, &durability.flush_on_shutdown];
    // Without a WAL, it is the platform's shortest.
    let wal_lifetime = durability.wal_lifetime.known().filter(|_| durability.has_wal.known() != Some(false));
    let tuned = Tunable::ALL.iter().map(|it| (*it, facts.tuning.get(*it)));
    let tuned =
        tuned.filter(|(it, value)| *it != Tunable::PublishNotReadyAddresses && *value != Tuned::Usual);

    vec![
        format!("{:?}", numbers.map(|fact| fact.known())),
        format!("{:?}", switches.map(|fact| fact.known())),
        format!("{:?}", (facts.ring_store.known(), wal_lifetime)),
        format!("{:?}", tuned.collect::<Vec<_>>()),
    ]
}

#[test]
fn a_setting_gives_the_same_facts_as_a_key_and_as_a_flag_in_each_kind_of_file() {
    let usual = Addition::default().in_values();

    for (key, additions) in settings() {
        let expected = additions[0].in_values();
        assert_ne!(expected, usual, "{key}");
        for addition in additions {
            assert_eq!(addition.in_values(), expected, "values: {key} {:?}", addition.flag);
            assert_eq!(addition.in_manifests(), expected, "manifests: {key} {:?}", addition.flag);
            assert_eq!(addition.in_compose(), expected, "Compose: {key} {:?}", addition.flag);
        }
    }
}

#[test]
fn every_tunable_that_has_a_flag_is_among_those_settings() {
    let mut others = Tunable::ALL.to_vec();
    others.retain(|it| settings().all(|(key, _)| key != it.row().key));
    let names: Vec<_> = others.into_iter().map(Tunable::name).collect();
    assert_eq!(
        names.join(" "),
        "publish_not_ready_addresses persist_tokens distributor_surge querier_surge query_frontend_surge gateway_budget gateway_pinned gateway_recreate"
    );
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_real_charts_render_manifests_with_the_same_facts() {
    for chart in find_real_charts() {
        // The others have no `global.extraArgs`, or other defaults.
        if !matches!(&*chart.label(), "loki-6.55.0" | "loki-7.3.0") {
            continue;
        }
        let renderer = Renderer::new(&chart, "helm-flags");
        for (key, additions) in ringside_testing::sweep::one_in(8, settings()) {
            for addition in additions {
                let rendered = renderer.render(&[addition.values()]).unwrap();
                assert_eq!(
                    describe(&[("rendered.yaml", &rendered)]),
                    addition.in_manifests(),
                    "{} {key}",
                    chart.label()
                );
            }
        }
    }
}
