//! What a deployment does to a setup: the logs that it loses, and the settings that never reach Loki.

use crate::Severity::{Act, Look};
use crate::setup::{SetupFile, examine_setup, read_layers};
use crate::{ConfigFinding, Severity, config_of_image};

const ONE_POD: &str = "deploymentMode: SingleBinary
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
loki:
  commonConfig: {replication_factor: 1}
  schemaConfig: {configs: [{store: tsdb, object_store: s3, index: {period: 24h}}]}
  storage:
    bucketNames: {chunks: a, ruler: b}
    s3: {accessKeyId: someone}
singleBinary:
  replicas: 1
";
const SECRET: &str = "  extraEnvFrom: [{secretRef: {name: store}}]\n";

fn values(chart: &str, rest: &str) -> String {
    format!("# helm.sh/chart: loki-{chart}\n{ONE_POD}{rest}")
}

fn compose(tag: &str, rest: &str) -> String {
    format!(
        "services:\n  loki:\n    image: grafana/loki:{tag}\n    command: -config.file=/a.yaml\n    \
         volumes:\n      - ./loki.yaml:/a.yaml\n{rest}"
    )
}

fn config_with_bucket() -> String {
    config_of_image(false).replace("object_store: filesystem", "object_store: s3")
        + "storage_config:\n  aws:\n    access_key_id: ${STORE_ID}\n"
}

fn findings(rule: &str, files: &[(&str, &str)]) -> Vec<ConfigFinding> {
    let files: Vec<_> = files.iter().map(|(name, text)| SetupFile::read(name, text).unwrap()).collect();
    let all = examine_setup(&files).into_iter().flat_map(|report| report.examined.findings);
    all.filter(|finding| finding.rule == rule).collect()
}

fn in_values(rule: &str, values: &str) -> Vec<Severity> {
    findings(rule, &[("values.yaml", values)]).iter().map(|finding| finding.severity).collect()
}

fn in_container(rule: &str, compose: &str, config: &str) -> Vec<Severity> {
    let files = [("compose.yaml", compose), ("loki.yaml", config)];
    findings(rule, &files).iter().map(|finding| finding.severity).collect()
}

#[test]
fn a_container_without_a_volume_loses_logs() {
    for config in [config_of_image(false), config_with_bucket()] {
        assert_eq!(in_container("RESTART-LOSS", &compose("3.7.6", ""), &config), [Look]);
        assert_eq!(in_container("RESTART-LOSS", &compose("3.7.6", "      - data:/loki\n"), &config), []);
    }

    let stock = "services:\n  loki:\n    image: grafana/loki:3.7.6\n";
    assert_eq!(findings("RESTART-LOSS", &[("compose.yaml", stock)])[0].line, None);
    assert_eq!(in_container("RESTART-LOSS", stock, &config_with_bucket()), [Look]);
}

#[test]
fn lokis_keys_among_the_charts_own_are_reported_with_their_place() {
    for (chart, rest, meant) in [
        ("7.3.0", "ingester: {wal: {flush_on_shutdown: true}}", "loki.ingester.wal.flush_on_shutdown"),
        ("7.3.0", "ingester: {chunk_idle_period: 1m}", "loki.ingester.chunk_idle_period"),
        ("7.3.0", "  wal: {flush_on_shutdown: true}", "loki.ingester.wal"),
        ("7.3.0", "compactor: {retention_enabled: true}", "loki.compactor.retention_enabled"),
        ("7.3.0", "ruler: {enable_api: true}", "loki.rulerConfig.enable_api"),
        ("7.3.0", "common: {replication_factor: 1}", "loki.commonConfig"),
        ("distributed-0.80.6", "ingester: {wal: {dir: /a}}", "loki.structuredConfig.ingester.wal"),
    ] {
        let found = findings("CHART-IGNORED", &[("values.yaml", &values(chart, rest))]);
        assert!(matches!(&found[..], [only] if only.advice.contains(meant)), "{rest}: {found:?}");
    }

    for rest in [
        "ingester: {replicas: 0, zoneAwareReplication: {enabled: false}}",
        "tableManager: {retention_period: 1h}\nrollout_operator: {enabled: false}",
        "limits_config: &limits {retention_period: 1h}\nother: *limits",
    ] {
        assert_eq!(in_values("CHART-IGNORED", &values("7.3.0", rest)), [], "{rest}");
    }
}

#[test]
fn advice_for_values_names_the_charts_key() {
    let setting = "loki:\n  ingester: {lifecycler: {unregister_on_shutdown: false}}\n";
    let text = values("7.3.0", "").replace("loki:\n", setting).replace("replicas: 1", "replicas: 3");
    let found = findings("UNREGISTER-OFF", &[("values.yaml", &text)]);
    assert!(found[0].advice.contains("loki.ingester.autoforget_unhealthy"), "{found:?}");
}

#[test]
fn a_version_that_ringside_does_not_know_is_named() {
    assert_eq!(in_values("VERSION-NEWER", &values("19.0.0", "")), [Look]);
    assert_eq!(in_values("VERSION-NEWER", &values("18.11.2", "")), []);
    assert_eq!(in_container("VERSION-NEWER", &compose("4.0.0", ""), &config_of_image(false)), [Look]);
    assert_eq!(in_values("VERSION-NEWER", "services:\n  loki:\n    image: grafana/loki:4.0.0\n"), [Look]);
}

#[test]
fn chart_20_refuses_what_is_left_of_minio_and_gets_no_diff_that_deletes_it() {
    for rest in ["minio: {enabled: true}", "minio: {enabled: false}", "ignoreMinioDeprecation: true"] {
        assert_eq!(in_values("CHART-REMOVED", &values("21.4.3", rest)), [Act], "{rest}");
        assert_eq!(in_values("CHART-MINIO", &values("21.4.3", rest)), [], "{rest}");
        assert_eq!(in_values("CHART-REMOVED", &values("19.3.0", rest)), [], "{rest}");
    }

    let in_use = values("20.0.0", "minio: {enabled: true}");
    assert_eq!(findings("CHART-REMOVED", &[("values.yaml", &in_use)])[0].fix, None);
}

#[test]
fn what_loki_4_removes_is_only_reported_for_loki_4() {
    for (rule, config) in [
        ("INDEX-REMOVED", config_of_image(true)),
        ("KEY-REMOVED", config_of_image(false) + "table_manager: {retention_period: 168h}\n"),
        ("KEY-REMOVED", config_of_image(false).replace("schema: v13", "schema: v13, row_shards: 16")),
        ("STORE-CLIENTS", config_with_bucket()),
    ] {
        assert_eq!(in_container(rule, &compose("4.0.0", ""), &config).len(), 1, "{rule}");
        assert_eq!(in_container(rule, &compose("3.7.6", ""), &config), [], "{rule}");
        assert_eq!(in_container(rule, &compose("latest", ""), &config), [], "{rule}");
    }

    let writer = config_of_image(false) + "target: write\n";
    assert_eq!(in_container("SCALABLE-GONE", &compose("4.0.0", ""), &writer), [Act]);
}

#[test]
fn loki_4_refuses_the_shipper_that_the_chart_writes_until_the_values_set_it_to_null() {
    let with_tag =
        |chart, tag: &str| values(chart, "").replace("loki:\n", &format!("loki:\n  image: {{tag: {tag}}}\n"));

    for chart in ["6.55.0", "7.3.0", "18.11.0"] {
        let text = with_tag(chart, "4.0.0");
        let [finding] = &findings("KEY-REMOVED", &[("values.yaml", &text)])[..] else { panic!("{chart}") };
        assert!(finding.advice.contains("loki.storage_config.boltdb_shipper: null"));

        let fixed = text.replace("loki:\n", "loki:\n  storage_config: {boltdb_shipper: null}\n");
        assert_eq!(in_values("KEY-REMOVED", &fixed), [], "{chart}");
        let filled = fixed.replace("null", "{cache_ttl: 1h}");
        assert_eq!(in_values("KEY-REMOVED", &filled), [Act], "{chart}");
        assert_eq!(in_values("KEY-REMOVED", &with_tag(chart, "3.7.6")), [], "{chart}");
    }
}

#[test]
fn loki_4_refuses_simple_scalable_mode_even_as_the_default_of_the_chart() {
    let values = "# helm.sh/chart: loki-6.55.0\nloki:\n  image: {tag: 4.0.0}\n  useTestSchema: true\n  \
        storage: {bucketNames: {chunks: a, ruler: b}}\n";

    assert_eq!(in_values("SCALABLE-GONE", values), [Act]);
    assert_eq!(in_values("SCALABLE-GONE", &values.replace("4.0.0", "3.7.6")), []);
}

#[test]
fn a_variable_in_values_needs_the_flag_on_the_ingesters() {
    let with_variable = |chart, rest: &str| values(chart, rest).replace("someone", "\"${STORE_ID}\"");
    let flag = "  extraArgs: [-config.expand-env=true]\n";
    for (chart, rest, expected) in [
        ("6.55.0", SECRET.to_owned(), &[Act][..]),
        ("6.55.0", format!("{SECRET}global:\n{flag}"), &[Act]),
        ("6.55.0", format!("{SECRET}{flag}"), &[]),
        ("6.55.0", format!("{SECRET}# Run envsubst on this file.\n"), &[]),
        ("6.55.0", String::new(), &[Look]),
        ("unknown", SECRET.to_owned(), &[Look]),
        ("13.1.0", SECRET.to_owned(), &[]),
    ] {
        let text = with_variable(chart, &rest).replace("# helm.sh/chart: loki-unknown", "");
        assert_eq!(in_values("ENV-UNEXPANDED", &text), expected, "{chart} {rest}");

        let facts = read_layers(&[("values.yaml", &text)]).unwrap();
        assert_eq!(facts.stopped_by.is_some(), expected == [Act], "{chart} {rest}");
        assert_eq!(!facts.unread.is_empty(), expected == [Look], "{chart} {rest}");
    }

    let text = with_variable("6.55.0", SECRET);
    for (layers, count) in [("[file(\"values.yaml\")]", 1), ("[templatefile(\"values.yaml\", var.a)]", 0)] {
        let files = [("main.tf", &*terraform(layers)), ("values.yaml", &text)];
        assert_eq!(findings("ENV-UNEXPANDED", &files).len(), count, "{layers}");
    }
}

#[test]
fn a_variable_in_a_mounted_file_needs_the_flag_in_the_command() {
    let service = compose("3.7.6", "    environment: [STORE_ID=a]\n");
    let with_flag = service.replace("command:", "command: -config.expand-env");
    assert_eq!(in_container("ENV-UNEXPANDED", &service, &config_with_bucket()), [Act]);
    assert_eq!(in_container("ENV-UNEXPANDED", &with_flag, &config_with_bucket()), []);
    assert_eq!(findings("ENV-UNEXPANDED", &[("loki.yaml", &config_with_bucket())]), []);
}

fn terraform(layers: &str) -> String {
    format!(
        "resource \"helm_release\" \"loki\" {{\n  chart = \"loki\"\n  version = \"6.55.0\"\n  values = {layers}\n}}\n"
    )
}

#[test]
fn no_file_stands_in_for_the_layers_of_an_expression() {
    for (layers, unread) in [
        (r#"flatten([file("values.yaml"), local.site])"#, &["local.site"][..]),
        (r#"concat([file("values.yaml")], compact(var.extra))"#, &["var.extra"]),
        (r#"var.is_small ? [file("values.yaml")] : local.large"#, &["an expression"]),
        ("[for name in var.files : file(name)]", &["an expression"]),
        ("[yamlencode(merge(local.a, local.b))]", &["merge(…)"]),
        ("local.layers", &["local.layers"]),
        (r#"flatten([[file("values.yaml")]])"#, &[]),
        ("[file(var.path)]", &[]),
    ] {
        let files = [("values.yaml", ONE_POD), ("main.tf", &terraform(layers))];
        let facts = read_layers(&files).unwrap();
        assert_eq!(facts.unread_names(), unread, "{layers}");
        assert_eq!(facts.files.layers, ["values.yaml"], "{layers}");
        assert_eq!(findings("VALUES-UNREAD", &files).len(), unread.len(), "{layers}");
    }
}

#[test]
fn minios_own_images_are_named_until_both_are_replaced() {
    let check =
        |chart, rest| in_values("MINIO-IMAGE", &values(chart, &format!("minio: {{enabled: true, {rest}}}")));

    for chart in ["5.48.0", "6.55.0", "18.11.0"] {
        assert_eq!(check(chart, ""), [Look], "{chart}");
        assert_eq!(check(chart, "image: {repository: own/minio}"), [Look], "{chart}");
        assert_eq!(check(chart, "image: {repository: own/minio}, mcImage: {repository: own/mc}"), []);
    }
    assert_eq!(check("7.3.0", ""), []);
    assert_eq!(check("7.3.0", "image: {repository: minio/minio}"), [Look]);
    assert_eq!(check("21.4.3", ""), []);
    assert_eq!(in_values("MINIO-IMAGE", &values("6.55.0", "")), []);
}

#[test]
fn a_health_check_without_its_tool_is_replaced_so_that_clients_still_start() {
    let compose = compose("3.7.6", "    healthcheck: {test: wget localhost}\n");
    let found = findings("HEALTH-TOOLS", &[("compose.yaml", &compose), ("loki.yaml", &config_with_bucket())]);

    assert!(["-health", "3.6.5", "service_healthy"].iter().all(|part| found[0].advice.contains(part)));
}
