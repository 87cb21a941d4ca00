//! The files that the reader has after the last step.

use ringside_config::setup::{SetupFile, read_setup};
use ringside_config::{ConfigFinding, Severity};
use ringside_engine::base::document::Document;
use ringside_testing::printed_steps;
use serde_json::Value;

use super::changes::TableChanges;
use super::own_files_tests::{BUCKET, COMPOSE, CONFIG, ONE_POD, THREE, VOLUME, assert_steps_have, query};
use super::{compare, comparison_steps};
use crate::WhatIfQuery;

const EMPTY_DIR: &str = "singleBinary:
  persistence: {enabled: false}
  extraVolumes: [{name: scratch, emptyDir: {}}]
  extraVolumeMounts: [{name: scratch, mountPath: /var/loki}]";
const IN_BUCKET: &str = "loki:
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}, s3: {region: eu-west-1}}
  schemaConfig:
    configs: [{from: '2025-02-01', store: tsdb, object_store: s3, schema: v13, index: {prefix: i_, period: 24h}}]";
const WRITE_PODS: &str = "deploymentMode: SimpleScalable
loki: {commonConfig: {replication_factor: 3}}
singleBinary: {replicas: 0}
read: {replicas: 3}
backend: {replicas: 3}
write: {replicas: 3, persistence: {volumeClaimsEnabled: false, enableStatefulSetAutoDeletePVC: true}}";
const DISTRIBUTED: &str = "deploymentMode: Distributed
loki: {commonConfig: {replication_factor: 3}}
singleBinary: {replicas: 0}
ingester: {replicas: 3, zoneAwareReplication: {enabled: false}}
distributor: {replicas: 2, maxUnavailable: 1}
querier: {replicas: 2, maxUnavailable: 1}
queryFrontend: {replicas: 2, maxUnavailable: 1}
queryScheduler: {replicas: 2}
compactor: {replicas: 1}";

fn merge(base: &mut Value, layer: Value) {
    match layer {
        Value::Object(map) if base.is_object() => {
            map.into_iter().for_each(|(key, value)| merge(&mut base[key], value));
        }
        _ => *base = layer,
    }
}

fn merge_values(chart: &str, layers: &[&str]) -> String {
    let mut values = Value::Null;
    for layer in layers {
        merge(&mut values, serde_json::from_str(&ringside_config::yaml_to_json(layer).unwrap()).unwrap());
    }
    format!("# helm.sh/chart: {chart}\n{values:#}\n")
}

fn list_warnings(values: &str) -> Vec<ConfigFinding> {
    let mut setup = read_setup(&[SetupFile::read("values.yaml", values).unwrap()]);
    let mut findings = setup.reports.remove(0).examined.findings;
    findings.retain(|finding| finding.severity > Severity::Note);
    findings
}

/// What is worse after the printed edits, and not among the costs. `None` if there are no steps.
fn list_surprises(chart: &str, layers: &[&str], change: &str) -> Option<Vec<String>> {
    let before = merge_values(chart, layers);
    let asked = query(&[("values.yaml", &before)], change);
    let steps = printed_steps::parse(&comparison_steps(&asked));
    let blocks = steps.iter().flat_map(|step| &step.blocks);
    let values = blocks.filter(|block| block.is_yaml && !block.place.contains(" this flag "));
    let edits: Vec<_> = values.map(|block| &*block.text).collect();
    if edits.is_empty() {
        return None;
    }
    let after = merge_values(chart, &[layers, &edits].concat());

    let comparison = compare(&asked);
    let mut trade = Document::default();
    comparison.add_trade_to(&mut trade);
    let costs = trade.to_markdown();
    let earlier = list_warnings(&before);
    let mut surprises = Vec::new();
    for warning in list_warnings(&after) {
        if earlier.iter().all(|it| it.rule != warning.rule) && !costs.contains(warning.rule) {
            surprises.push(format!("{}: {}", warning.rule, warning.what));
        }
    }

    // The costs have each cell that is worse in the promised table, so the real one mustn't be worse than that.
    let [now, promised] = comparison.shapes;
    let mut reached = compare(&query(&[("values.yaml", &after)], "")).shapes[0];
    let [deleted_before, deletes] =
        [now, reached].map(|shape| shape.claim_deletion.is_some_and(|it| it.may_happen()));
    if deletes && !deleted_before {
        surprises.push("the chart deletes the claims".to_owned());
    }
    reached.claim_deletion = promised.claim_deletion;
    let setbacks = TableChanges::between([promised, reached]).setbacks;
    surprises.extend(setbacks.iter().map(|cell| format!("{cell:?}")));
    Some(surprises)
}

#[test]
fn the_last_files_get_no_new_warning_that_the_costs_do_not_name() {
    let mut clusters =
        vec![("loki-stack-2.10.3", vec!["promtail: {enabled: true}\nloki: {isDefault: true}"])];
    for chart in ["loki-6.55.0", "loki-18.11.0"] {
        for layers in [
            &[][..],
            &[EMPTY_DIR],
            &[IN_BUCKET, EMPTY_DIR],
            &[IN_BUCKET, WRITE_PODS],
            &[IN_BUCKET, DISTRIBUTED],
        ] {
            clusters.push((chart, [&[ONE_POD], layers].concat()));
        }
    }

    let mut route_count = 0;
    let mut surprises = Vec::new();
    for (index, (chart, layers)) in clusters.iter().enumerate() {
        for change in
            [VOLUME, BUCKET, THREE, "after_flush_on_shutdown=on", "after_ingesters=6", "after_zones=3"]
        {
            let Some(found) = list_surprises(chart, layers, change) else { continue };
            route_count += 1;
            surprises.extend(found.iter().map(|surprise| format!("cluster {index}, {change}: {surprise}")));
        }
    }
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
    assert_eq!(route_count, 33);
}

#[test]
fn without_files_a_new_volume_is_also_kept() {
    let link =
        "compare.html?mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem&volumes=off";
    let text = comparison_steps(&WhatIfQuery::from_link(&format!("{link}&{VOLUME}")).unwrap());

    assert!(text.contains("enableStatefulSetAutoDeletePVC: false"), "{text}");
}

fn container(tag: &str, config: &str) -> WhatIfQuery {
    let compose = COMPOSE.replace("3.5.3", tag).replace("lines:/loki", "lines:/srv/lines");
    query(&[("compose.yaml", &compose), ("loki.yaml", config)], BUCKET)
}

#[test]
fn a_new_period_uses_tsdb_where_loki_has_it() {
    let to_boltdb = |text: &str| text.replace("tsdb", "boltdb-shipper").replace("v13", "v11");
    let new_period = |query: &WhatIfQuery| {
        let text = comparison_steps(query);
        let (_, period) = text.split_once("\"2027-03-02\"").unwrap();
        period.split_whitespace().take(6).collect::<Vec<_>>().join(" ")
    };
    let with_tag = |tag: &str| {
        let values = format!("{}  image: {{tag: {tag}}}\n", to_boltdb(ONE_POD).replace("6.55.0", "5.48.0"));
        query(&[("values.yaml", &values)], BUCKET)
    };
    let config = to_boltdb(CONFIG) + "limits_config: {allow_structured_metadata: false}\n";

    assert_eq!(new_period(&container("3.5.3", &config)), "store: tsdb object_store: s3 schema: v13");
    assert_eq!(new_period(&with_tag("2.8.2")), "store: tsdb object_store: s3 schema: v12");
    assert_eq!(new_period(&with_tag("2.6.1")), "store: boltdb-shipper object_store: s3 schema: v11");

    let without_prefix = config.replace("  path_prefix: /srv/lines\n", "")
        + "ingester: {wal: {dir: /srv/lines/wal}}
compactor: {working_directory: /srv/lines/compactor}
storage_config: {boltdb_shipper: {active_index_directory: /srv/lines/index, cache_location: /srv/lines/cache}}";
    assert_steps_have(
        &container("3.5.3", &without_prefix),
        &[
            "active_index_directory: /srv/lines/tsdb-shipper-active",
            "cache_location: /srv/lines/tsdb-shipper-cache",
        ],
    );
}

#[test]
fn the_old_keys_for_a_bucket_turn_the_thanos_clients_off_where_loki_has_them() {
    const SWITCH: &str = "  use_thanos_objstore: false\n";

    for (tag, has_switch) in [("latest", true), ("3.5.3", true), ("3.2.1", false)] {
        assert_eq!(comparison_steps(&container(tag, CONFIG)).contains(SWITCH), has_switch, "{tag}");
    }
    for (chart, has_switch) in [("6.55.0", true), ("6.10.0", false)] {
        let query = query(&[("values.yaml", &ONE_POD.replace("6.55.0", chart))], BUCKET);
        assert_eq!(comparison_steps(&query).contains(SWITCH), has_switch, "{chart}");
    }
}
