//! Follows Loki's folders from each kind of file, through the written form, to the shape that a run gets.

use ringside_cluster::facts::{ClusterFacts, Minio};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::Lifetime::{self, Claim, Container, Node, Pod, Process};
use serde_json::{Value, json};

use super::reading::{ClusterReading, state_setting};
use super::test_clusters::Base;
use crate::WhatIfQuery;

const CONFIG: &str = "auth_enabled: false
common:
  path_prefix: /loki
  replication_factor: 1
  ring: {kvstore: {store: inmemory}}
  storage: {filesystem: {chunks_directory: /loki/chunks}}
schema_config:
  configs:
    - {from: 2024-04-01, store: tsdb, object_store: filesystem, schema: v13, index: {prefix: index_, period: 24h}}
";
const CLAIM: &str = "persistentVolumeClaim: {claimName: data}";

fn manifests(config: &str, volume: &str) -> String {
    format!(
        "apiVersion: v1
kind: ConfigMap
metadata: {{name: loki}}
data: {{loki.yaml: {}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: loki}}
spec:
  template:
    spec:
      containers:
        - name: loki
          image: grafana/loki:3.5.1
          args: [-config.file=/etc/loki/loki.yaml]
          volumeMounts: [{{name: config, mountPath: /etc/loki}}, {{name: data, mountPath: /loki}}]
      volumes: [{{name: config, configMap: {{name: loki}}}}, {{name: data, {volume}}}]
",
        json!(config)
    )
}

fn read(text: &str) -> ClusterReading {
    ClusterReading::of_files(&[("loki.yaml", text)]).unwrap()
}

fn read_compose(config: &str, volume: &str, rest: &str) -> ClusterReading {
    let compose = format!(
        "volumes: {{data: {{}}, memory: {{driver_opts: {{type: tmpfs, device: tmpfs}}}}}}
services:
  loki:
    image: grafana/loki:3.5.1
    volumes: [./loki.yaml:/etc/loki/local-config.yaml, {volume}]
    {rest}
"
    );
    ClusterReading::of_files(&[("compose.yaml", &compose), ("loki.yaml", config)]).unwrap()
}

fn query(reading: &ClusterReading) -> WhatIfQuery {
    let mut query = WhatIfQuery::new("survives").unwrap();
    reading.apply(&mut query, &[]).unwrap();
    query
}

/// Those of the WAL and of the chunks.
fn lifetimes(shape: ClusterShape) -> [Lifetime; 2] {
    [shape.folders.wal, shape.folders.chunks.unwrap()]
}

fn shape(reading: &ClusterReading) -> ClusterShape {
    query(reading).shape()
}

#[test]
fn a_volume_has_the_same_lifetime_in_values_and_in_manifests() {
    for (kind, source, expected) in [
        ("hostPath", json!({ "path": "/srv" }), Node),
        ("emptyDir", json!({ "medium": "Memory" }), Pod),
        ("nfs", json!({ "server": "nas" }), Claim),
    ] {
        let values = Base::OnePod
            .cluster()
            .with("singleBinary.persistence.enabled", false)
            .with("singleBinary.extraVolumes", json!([{ "name": "own", kind: source }]))
            .with("singleBinary.extraVolumeMounts", json!([{ "name": "own", "mountPath": "/var/loki" }]));
        for text in [values.text(), manifests(CONFIG, &format!("{kind}: {source}"))] {
            assert_eq!(lifetimes(shape(&read(&text))), [expected; 2], "{text}");
        }
    }
}

#[test]
fn what_docker_keeps_in_memory_ends_with_the_process() {
    for (volume, rest, expected) in [
        ("", "", [Container; 2]),
        ("", "tmpfs: /loki:uid=10001", [Process; 2]),
        ("memory:/loki", "", [Process; 2]),
        ("{type: tmpfs, target: /loki}", "", [Process; 2]),
        ("", "deploy: {placement: {constraints: [a]}}", [Process; 2]),
        ("data:/loki", "tmpfs: [/loki/wal]", [Process, Claim]),
        ("data:/loki/wal", "tmpfs: [/loki]", [Claim, Process]),
        ("", "tmpfs: [/loki/wal]", [Process, Container]),
    ] {
        assert_eq!(lifetimes(shape(&read_compose(CONFIG, volume, rest))), expected, "{volume} {rest}");
    }
}

#[test]
fn manifests_and_compose_find_the_same_folders() {
    let named = CONFIG.replace("object_store: filesystem", "object_store: disk")
        + "storage_config: {named_stores: {filesystem: {disk: {directory: /tmp/chunks}}}}";
    for (config, expected) in [
        (named, [Claim, Container]),
        (format!("{CONFIG}ingester: {{wal: {{dir: wal}}}}"), [Claim; 2]),
        (format!("{CONFIG}ingester: {{wal: {{dir: /loki/../wal}}}}"), [Container, Claim]),
    ] {
        for reading in [read(&manifests(&config, CLAIM)), read_compose(&config, "data:/loki", "")] {
            assert_eq!(lifetimes(shape(&reading)), expected, "{config}");
        }
    }
}

#[test]
fn a_relative_folder_is_below_the_working_directory() {
    let config = CONFIG.replace("/loki/chunks", "chunks");
    let text = manifests(&config, CLAIM).replace("args:", "workingDir: /loki\n          args:");
    for reading in [read(&text), read_compose(&config, "data:/loki", "working_dir: /loki")] {
        assert_eq!(lifetimes(shape(&reading)), [Claim; 2]);
    }
}

#[test]
fn a_pod_that_only_fits_one_node_is_pinned() {
    let affinity = |nodes: Value| {
        let term = json!({ "matchExpressions": [{ "key": "kubernetes.io/hostname", "operator": "In", "values": nodes }] });
        json!({ "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": [term] } } })
    };
    for (key, value, expected) in [
        ("nodeSelector", json!({ "kubernetes.io/hostname": "a" }), true),
        ("nodeSelector", json!({ "kubernetes.io/os": "linux" }), false),
        ("affinity", affinity(json!(["a"])), true),
        ("affinity", affinity(json!(["a", "b"])), false),
    ] {
        let rendered = read(&format!("{}      {key}: {value}", manifests(CONFIG, CLAIM)));
        let values = read(&Base::OnePod.cluster().with(&format!("singleBinary.{key}"), value).text());
        for reading in [rendered, values.with_chart("18.11.0").unwrap(), values] {
            assert_eq!(shape(&reading).is_pinned, expected, "{key}: {}", reading.note);
        }
    }
}

#[test]
fn a_local_storage_class_pins_its_pod() {
    for (class, expected) in [("local-path", true), ("openebs-hostpath", true), ("gp3", false)] {
        let claim = format!(
            "kind: PersistentVolumeClaim\nmetadata: {{name: data}}\nspec: {{storageClassName: {class}}}"
        );
        let rendered = read(&format!("{}---\n{claim}", manifests(CONFIG, CLAIM)));
        let values =
            read(&Base::OnePod.cluster().with("singleBinary.persistence.storageClass", class).text());
        for reading in [rendered, values.with_chart("18.11.0").unwrap(), values] {
            assert_eq!(shape(&reading).is_pinned, expected, "{class}: {}", reading.note);
        }
    }
}

#[test]
fn a_claim_on_a_host_path_stays_with_its_node() {
    let objects = "---\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {storageClassName: manual}
---\nkind: PersistentVolume\nmetadata: {name: disk}\nspec: {storageClassName: manual, hostPath: {path: /srv}}";
    assert_eq!(lifetimes(shape(&read(&(manifests(CONFIG, CLAIM) + objects)))), [Node; 2]);
}

#[test]
fn chunks_in_a_read_only_folder_stop_loki() {
    let config = CONFIG.replace("/loki/chunks", "/srv/chunks");
    let context = "securityContext: {readOnlyRootFilesystem: true}\n          args:";
    let stack = "# helm.sh/chart: loki-stack-2.10.2\nloki: {config: {storage_config: {filesystem: {directory: /srv/chunks}}}}";
    for reading in [
        read(stack),
        read(&Base::OnePod.cluster().with("loki.storage.filesystem.chunks_directory", "/srv/chunks").text()),
        read(&manifests(&config, CLAIM).replace("args:", context)),
        read_compose(&config, "data:/loki", "read_only: true"),
        read_compose(&config, "data:/srv:ro", ""),
    ] {
        let finding = reading.finding().expect(&reading.note);
        assert_eq!(finding.what, "Loki can’t start: it can’t write its chunks to /srv/chunks.");
    }
    assert_eq!(read(&stack.replace("/srv", "/tmp")).finding(), None);
}

#[test]
fn a_minio_only_counts_if_loki_uses_it_and_is_only_kept_by_a_mount_for_its_data() {
    for (store, mount, expected) in [
        ("region: eu-west-1", "/other", &[Minio::Off][..]),
        ("endpoint: s3.example.com", "/other", &[Minio::Off]),
        ("endpoint: 'files:9000'", "/etc/localtime", &[Minio::Ephemeral]),
        ("s3: 'http://a:b@files.:9000/loki'", "/export", &[Minio::OnClaims]),
        ("endpoint: 'proxy:9000'", "/export", &[Minio::Off, Minio::OnClaims]),
    ] {
        let config = CONFIG.replace("filesystem", "s3").replace("chunks_directory: /loki/chunks", store);
        let server = "image: minio/minio, command: [server, --console-address, ':9001', '/export/{1...4}']";
        let service = format!("\n  files: {{{server}, volumes: ['./files:{mount}']}}");
        let workload = format!(
            "---\nkind: Deployment\nmetadata: {{name: files}}\nspec:\n  template:\n    spec:
      containers: [{{{server}, volumeMounts: [{{name: data, mountPath: {mount}}}]}}]
      volumes: [{{name: data, {CLAIM}}}]"
        );
        for reading in
            [read_compose(&config, "data:/loki", &service), read(&(manifests(&config, CLAIM) + &workload))]
        {
            assert_eq!(reading.facts.unwrap().minio.candidates(), expected, "{store}: {}", reading.note);
        }
    }
}

#[test]
fn on_a_machine_the_question_is_whether_the_folder_is_kept() {
    let unit = "[Service]\nExecStart=/usr/bin/loki -config.file=/etc/loki.yaml";
    let config = CONFIG.replace("/loki/chunks", "/tmp/chunks");
    let reading = ClusterReading::of_files(&[("loki.service", unit), ("loki.yaml", &config)]).unwrap();
    let question = query(&reading).render_open_question().0;
    assert!(question.contains("/tmp") && question.contains("a folder that is kept"), "{question}");
    assert!(!question.contains("emptyDir"), "{question}");
}

#[test]
fn an_edit_overrides_the_lifetime_that_contradicts_it() {
    for (name, value, expected) in
        [("volumes", "on", [Claim; 2]), ("storage", "own-volume", [Process, Claim])]
    {
        let mut query = query(&read_compose(CONFIG, "memory:/loki", ""));
        state_setting(&mut query, name, value).unwrap();
        assert_eq!(lifetimes(query.shape()), expected);
    }
}

#[test]
fn the_released_setting_unmounted_keeps_its_meaning() {
    for (value, expected) in [("nothing", [Pod; 2]), ("wal", [Container, Pod]), ("chunks", [Container; 2])] {
        let link = format!("volumes=off&storage=filesystem&unmounted={value}&facts=unmounted");
        let facts = ClusterFacts::try_from(link).unwrap();
        assert_eq!(lifetimes(ClusterShape::settle(&facts)), expected);
        assert_eq!(facts.to_json()["unmounted"]["value"], value);

        let mut query = query(&read(&manifests(CONFIG, "emptyDir: {}")));
        state_setting(&mut query, "unmounted", value).unwrap();
        assert_eq!(query.text_value("unmounted"), value.replace("nothing", ""));
        assert_eq!(lifetimes(query.shape()), expected);
    }
}

#[test]
fn the_link_of_a_usual_cluster_has_no_lifetimes() {
    for reading in [
        read(&Base::OnePod.cluster().text()),
        read(&manifests(CONFIG, "emptyDir: {}")),
        read_compose(CONFIG, "", ""),
    ] {
        let link = reading.to_query_string();
        assert!(!link.contains("lifetime") && !link.contains("pinned"), "{link}");
    }
}
