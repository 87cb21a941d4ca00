use ringside_engine::base::time::WallTime;
use ringside_survival::steps::obstacle::{Mismatch, Obstacle};

use super::{compare, comparison_steps};
use crate::WhatIfQuery;
use crate::cluster::reading::{ClusterReading, set_time};
use crate::survives::report::SurvivalReport;

pub(super) const ONE_POD: &str = "# helm.sh/chart: loki-6.55.0
deploymentMode: SingleBinary
singleBinary: {replicas: 1}
read: {replicas: 0}
write: {replicas: 0}
backend: {replicas: 0}
loki:
  commonConfig: {replication_factor: 1}
  storage: {type: filesystem}
  schemaConfig:
    configs:
      - {from: '2023-05-01', store: boltdb-shipper, object_store: filesystem, schema: v12, index: {prefix: old_, period: 24h}}
      - {from: '2025-02-01', store: tsdb, object_store: filesystem, schema: v13, index: {prefix: idx_, period: 24h}}
";
pub(super) const COMPOSE: &str = "services:
  logs:
    image: grafana/loki:3.5.3
    command: -config.file=/etc/loki/own.yaml
    volumes: [./loki.yaml:/etc/loki/own.yaml:ro, lines:/loki]
";
pub(super) const IMAGE_ALONE: &str = "services: {loki: {image: 'grafana/loki:3.5.3'}}";
pub(super) const CONFIG: &str = "common:
  path_prefix: /srv/lines
  replication_factor: 1
  ring: {kvstore: {store: inmemory}}
  storage: {filesystem: {chunks_directory: /srv/lines/chunks}}
schema_config:
  configs:
    - {from: '2025-02-01', store: tsdb, object_store: filesystem, schema: v13, index: {prefix: idx_, period: 24h}}
";
pub(super) const MANIFESTS: &str = include_str!("../../../../../tests/fixtures/clusters/manifests.yaml");
pub(super) const BUCKET: &str = "after_storage=object-store";
pub(super) const THREE: &str = "after_storage=object-store&after_ingesters=3&after_replication_factor=3";
pub(super) const VOLUME: &str = "after_volumes=on";

pub(super) fn query(files: &[(&str, &str)], change: &str) -> WhatIfQuery {
    let mut query = WhatIfQuery::from_link(&format!("compare.html?{change}")).unwrap();
    ClusterReading::of_files(files).unwrap().apply(&mut query, &[]).unwrap();
    set_time(&mut query, WallTime::parse_rfc3339("2027-03-01T12:00:00Z").unwrap());
    query
}

pub(super) fn with_layer(layer: &str, change: &str) -> WhatIfQuery {
    query(&[("values.yaml", ONE_POD), ("own.yaml", layer)], change)
}

#[track_caller]
pub(super) fn assert_steps_have(query: &WhatIfQuery, parts: &[&str]) {
    let text = comparison_steps(query);
    assert!(text.contains("applied the edits"), "{:?} {text}", compare(query).obstacle);
    for part in parts {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn every_list_of_periods_keeps_the_old_ones() {
    let text = comparison_steps(&query(&[("values.yaml", ONE_POD)], BUCKET));
    let lists: Vec<_> =
        text.split("configs:").skip(1).map(|rest| rest.split_once("```").unwrap().0).collect();

    assert_eq!(lists.len(), 4, "two steps and both exits");
    for list in lists {
        assert!(
            ["2023-05-01", "old_", "2025-02-01", "2027-03-02"].iter().all(|it| list.contains(it)),
            "{list}"
        );
    }
}

#[test]
fn the_first_count_of_single_binaries_comes_with_no_pods_of_simple_scalable_mode() {
    let (_, rest) = ONE_POD.split_once("loki:\n").unwrap();
    let values = format!("# helm.sh/chart: loki-18.11.0\nloki:\n{rest}");

    assert_steps_have(
        &query(&[("values.yaml", &values)], THREE),
        &["write:\n  replicas: 0\n", "applied the edits"],
    );
}

#[test]
fn a_factor_that_is_set_twice_is_changed_twice() {
    let query = with_layer("loki: {ingester: {lifecycler: {ring: {replication_factor: 1}}}}", THREE);

    assert_steps_have(
        &query,
        &["commonConfig:\n    replication_factor: 3", "ring:\n        replication_factor: 3"],
    );
}

#[test]
fn three_pods_get_a_shared_ring_a_second_gateway_a_budget_and_one_compactor() {
    let query = with_layer("loki: {commonConfig: {ring: {kvstore: {store: inmemory}}}}", THREE);

    assert_steps_have(
        &query,
        &["store: memberlist", "gateway:\n  replicas: 2", "maxUnavailable: 1", "one main compactor"],
    );
}

#[test]
fn folders_beside_the_volume_are_moved_onto_it() {
    let layer =
        "loki: {commonConfig: {path_prefix: /tmp/a}, storage: {filesystem: {chunks_directory: /tmp/a/b}}}";
    let query = with_layer(layer, VOLUME);

    assert_steps_have(
        &query,
        &["-cC /proc/1/root/tmp/a/b ", "path_prefix: /var/loki\n", "-xC /proc/1/root/var/loki/chunks "],
    );
    assert!(!comparison_steps(&query).contains("size:"));
}

#[test]
fn the_chunks_are_copied_from_the_folder_that_the_values_name_unless_a_shell_would_act_on_it() {
    let with_folder = |folder: &str| {
        with_layer(&format!("loki: {{storage: {{filesystem: {{chunks_directory: '{folder}'}}}}}}"), BUCKET)
    };

    assert_steps_have(
        &with_folder("/var/loki/store"),
        &["directory: /var/loki/store", "cd /proc/1/root/var/loki/store"],
    );
    assert!(!comparison_steps(&with_folder("/var/loki/a;reboot")).contains("reboot"));
}

#[test]
fn the_values_of_a_subchart_stay_below_its_name() {
    let wrapped = ONE_POD.replace('\n', "\n  ").replacen("\n  ", "\nloki:\n  ", 1);

    assert_steps_have(&query(&[("values.yaml", &wrapped)], BUCKET), &["loki:\n  loki:\n    storage:"]);
}

#[test]
fn an_edit_that_something_else_overrides_is_not_offered() {
    let query = with_layer(
        "singleBinary: {extraArgs: [-ingester.flush-on-shutdown=false]}",
        "after_flush_on_shutdown=on",
    );

    assert!(matches!(
        compare(&query).obstacle,
        Some(Obstacle::Unverified(Mismatch::Setting { name: "flush_on_shutdown", .. }))
    ));
    assert_eq!(comparison_steps(&query), "");
}

#[test]
fn keys_that_depend_on_the_chart_wait_for_its_version() {
    let values = "deploymentMode: SimpleScalable\nwrite: {replicas: 3}";
    let reading = ClusterReading::of_files(&[("values.yaml", values)]).unwrap();
    let mut asked = query(&[("values.yaml", values)], "after_unready_pods=off");
    assert!(matches!(compare(&asked).obstacle, Some(Obstacle::Unverified(Mismatch::NeedsVersion))));

    let listed = "logs  ops  7  2027-01-01 10:00:00 +0000 UTC  deployed  loki-18.11.0  3.7.6";
    reading.with_chart(listed).unwrap().apply(&mut asked, &[]).unwrap();
    assert_steps_have(&asked, &["publishNotReadyAddresses: false"]);
    assert!(reading.with_chart("the newest").is_err());
}

#[test]
fn thanos_clients_get_no_steps_to_a_bucket() {
    let query = with_layer("loki: {storage_config: {use_thanos_objstore: true}}", BUCKET);

    assert_eq!(compare(&query).obstacle, Some(Obstacle::ThanosClients));
}

#[test]
fn steps_for_another_cluster_than_that_of_the_files_say_so() {
    let query = query(&[("values.yaml", ONE_POD)], BUCKET).with(&[("volumes", "off")]);

    assert!(comparison_steps(&query).contains("weren’t checked against your files"));
}

#[test]
fn an_outline_has_no_secret() {
    let layer = "loki:
  storage: {s3: {secretAccessKey: hunter2, accessKeyId: 20240917, s3: 's3://me:hunter2@host/logs'}}
  storage_config: {azure: {account_key: hunter2}}
singleBinary:
  extraArgs: [-s3.secret-access-key=hunter2]
  extraEnv: [{name: hunter2, value: '20240917'}]
minio: {rootPassword: 20240917}";
    let outline = serde_json::to_string(with_layer(layer, BUCKET).outline.as_deref().unwrap()).unwrap();

    assert!(!outline.contains("hunter2") && !outline.contains("20240917"), "{outline}");
}

#[test]
fn a_container_gets_its_volume_where_its_logs_are_and_nothing_about_kubernetes() {
    let query = query(&[("compose.yaml", COMPOSE), ("loki.yaml", CONFIG)], &format!("{VOLUME}&{BUCKET}"));

    assert_steps_have(
        &query,
        &["ps -aq logs)\":/srv/lines - >", "loki-kept:/srv/lines", "2025-02-01", "bucketnames"],
    );
    let text = comparison_steps(&query);
    assert!(["kubectl", "helm", " pod"].iter().all(|word| !text.contains(word)), "{text}");
}

#[test]
fn a_configuration_that_no_container_reads_does_not_decide_what_is_copied() {
    let query = query(&[("compose.yaml", IMAGE_ALONE), ("loki.yaml", CONFIG)], VOLUME);

    assert_steps_have(&query, &["loki-kept:/loki\n"]);
}

#[test]
fn the_configuration_in_the_image_is_taken_out_before_it_is_edited() {
    assert_steps_have(
        &query(&[("compose.yaml", IMAGE_ALONE)], BUCKET),
        &["compose cp loki:/etc/loki/local-config.yaml"],
    );
}

#[test]
fn compose_is_given_an_unusual_file_and_builds_an_image_that_holds_the_configuration() {
    let built = "services: {loki: {build: ., command: -config.file=/etc/loki.yaml, volumes: ['lines:/srv']}}";
    let with = |dockerfile| {
        query(&[("ops/logs.yml", built), ("Dockerfile", dockerfile), ("loki.yaml", CONFIG)], BUCKET)
    };
    assert_steps_have(
        &with("FROM grafana/loki:3.5.3\nCOPY loki.yaml /etc/"),
        &["compose -f logs.yml up -d --build "],
    );
    assert_eq!(compare(&with("FROM grafana/loki:2.9.1")).obstacle, Some(Obstacle::BeforeLoki3));
    assert!(with("FROM grafana/loki:3.5.3\nVOLUME /srv/lines").has_unread_values());
}

#[test]
fn a_deployment_gets_yaml_for_its_volume_and_no_shutdown_that_trips_its_probe() {
    let manifests = MANIFESTS
        .replace("StatefulSet", "Deployment")
        .replace("- name: loki", "- name: logs")
        .replace("readinessProbe", "livenessProbe")
        .replace("persistentVolumeClaim: {claimName: loki}", "emptyDir: {}");
    let text = comparison_steps(&query(&[("loki.yaml", &manifests)], VOLUME));
    for part in
        ["kind: PersistentVolumeClaim", "type: Recreate", "mountPath: /data\n", "--target=logs", "runAsGroup"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("/ingester/shutdown") && !text.contains("chart’s defaults"), "{text}");
}

#[test]
fn beside_unread_values_the_reader_looks_up_the_folder() {
    let script = "helm upgrade loki grafana/loki -f values.yaml --set $MORE";
    let query = query(&[("values.yaml", ONE_POD), ("install.sh", script)], BUCKET);
    assert_steps_have(&query, &["directory: YOUR_CHUNKS", "root/YOUR_CHUNKS", "What is YOUR_CHUNKS?"]);
}

#[test]
fn the_steps_fit_argo_cd_and_name_the_chart_that_it_installs() {
    let application = "kind: Application\nspec: {source: {chart: loki, targetRevision: 2.16.0}}";
    assert_steps_have(
        &query(&[("loki.yaml", application)], VOLUME),
        &["-L helm.sh/chart", "retired chart loki 2."],
    );
}

#[test]
fn the_table_says_by_itself_that_there_are_no_steps() {
    let files = [("loki.yaml", CONFIG)];
    let mut table = WhatIfQuery::new("survives").unwrap();
    ClusterReading::of_files(&files).unwrap().apply(&mut table, &[]).unwrap();
    let text = SurvivalReport::of(&table).unwrap().to_markdown();
    assert!(text.contains("there are no steps"), "{text}");
    assert!(!text.contains("For the steps") && !text.contains("/tmp"), "{text}");
    assert!(!compare(&query(&files, VOLUME)).is_about_size());
}

#[test]
fn a_new_volume_comes_without_a_probe_that_would_kill_each_replay() {
    let manifests =
        MANIFESTS.replace("readinessProbe", "livenessProbe").replace("mountPath: /data", "mountPath: /srv");
    let query = query(&[("loki.yaml", &manifests)], VOLUME);
    let shapes = compare(&query).shapes;

    assert!(comparison_steps(&query).contains("remove any `livenessProbe`"));
    assert!(!shapes[1].kills_replay());
    let table = WhatIfQuery::from_link(&super::link_to_table(
        [&query.to_survival(""), &query.to_survival("after_")],
        shapes,
    ))
    .unwrap();
    assert!(!table.shape().kills_replay());
}

#[test]
fn a_wal_beside_the_volume_is_flushed_and_gets_a_mount() {
    let manifests = MANIFESTS.replace("    common:", "    ingester: {wal: {dir: /wal}}\n    common:");
    let query = query(&[("loki.yaml", &manifests)], VOLUME);

    assert_steps_have(&query, &["/ingester/shutdown", "mountPath: /wal\n"]);
    assert!(!comparison_steps(&query).contains("mountPath: /data"));
}

#[test]
fn chunks_are_not_copied_without_their_index() {
    let manifests = MANIFESTS.replace("tsdb", "boltdb").replace("mountPath: /data", "mountPath: /srv");

    assert_eq!(compare(&query(&[("loki.yaml", &manifests)], VOLUME)).obstacle, Some(Obstacle::LocalIndex));
}

#[test]
fn values_with_their_own_common_storage_get_the_bucket_in_lokis_keys() {
    let layer =
        "loki: {structuredConfig: {common: {storage: {filesystem: {chunks_directory: /var/loki/c}}}}}";

    assert_steps_have(&with_layer(layer, BUCKET), &["bucketnames: YOUR_BUCKET"]);
    assert!(!comparison_steps(&with_layer(layer, BUCKET)).contains("type: s3"));
    assert_eq!(compare(&with_layer(layer, THREE)).obstacle, Some(Obstacle::OwnStorage));
}

#[test]
fn a_bucket_is_not_recommended_again_once_the_last_period_has_one() {
    let config = CONFIG.replace("/srv/lines", "/loki")
        + "    - {from: '2027-03-02', store: tsdb, object_store: s3, schema: v13, index: {period: 24h}}\n";
    let mut table = WhatIfQuery::new("survives").unwrap();
    let reading = ClusterReading::of_files(&[("compose.yaml", COMPOSE), ("loki.yaml", &config)]).unwrap();
    reading.apply(&mut table, &[]).unwrap();

    assert!(reading.note.contains("logs from before it are on the disk"));
    assert!(!SurvivalReport::of(&table).unwrap().to_markdown().contains("The change that helps most"));
}

#[test]
fn no_bucket_is_named_that_the_charts_minio_would_replace() {
    let obstacle = |layer| compare(&with_layer(layer, BUCKET)).proposal.obstacle;

    assert_eq!(obstacle("minio: {enabled: true}"), Some(Obstacle::OtherBucket("minio.enabled")));
    assert_eq!(obstacle("minio: {enabled: false}"), None);
}

#[test]
fn a_deployment_stops_its_pod_before_another_gets_the_volume() {
    let manifests = MANIFESTS.replace("StatefulSet", "Deployment");

    assert_steps_have(&query(&[("loki.yaml", &manifests)], BUCKET), &["type: Recreate"]);
}

#[test]
fn the_steps_know_a_container_that_only_writes() {
    let compose = COMPOSE.replace("own.yaml\n", "own.yaml -target=write\n");
    let config = CONFIG.replace("object_store: filesystem", "object_store: s3");

    assert_steps_have(&query(&[("compose.yaml", &compose), ("loki.yaml", &config)], VOLUME), &["-aq logs"]);
}

#[test]
fn a_chart_in_git_is_named_as_unread() {
    let application = "kind: Application\nspec: {source: {path: apps/loki, helm: {valueFiles: [own.yaml]}}}";

    assert!(query(&[("app.yaml", application), ("own.yaml", ONE_POD)], BUCKET).has_unread_values());
}

#[test]
fn the_files_are_not_blamed_for_a_step_that_has_no_keys() {
    let stack = "# helm.sh/chart: loki-stack-2.10.2
loki:
  persistence: {enabled: true}
  config:
    schema_config:
      configs: [{from: '2023-03-01', store: boltdb-shipper, object_store: s3, schema: v12, index: {period: 24h}}]
    storage_config: {aws: {bucketnames: lines}, boltdb_shipper: {shared_store: s3}}
";
    assert_eq!(compare(&query(&[("values.yaml", stack)], THREE)).obstacle, Some(Obstacle::RetiredKeys));

    let bucket =
        ONE_POD.replace("{type: filesystem}", "{type: s3, bucketNames: {chunks: a, ruler: b, admin: c}}");
    let values = bucket.replace("filesystem", "s3");
    let into_zones = query(&[("values.yaml", &values)], &format!("{THREE}&after_zones=3"));
    assert_eq!(compare(&into_zones).obstacle, None);
    assert!(comparison_steps(&into_zones).contains("weren’t checked"));
}
