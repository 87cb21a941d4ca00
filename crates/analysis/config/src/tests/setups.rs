//! Files that are given together are one setup, and only what they prove is urgent.

use crate::Severity::{Act, Look, Note};
use crate::setup::{SetupFile, examine_setup};
use crate::{Severity, compare, examine};

const SINGLE: &str = "common:\n  replication_factor: 1\n  instance_addr: 127.0.0.1\n  ring:\n    kvstore:\n      store: inmemory\n";
const OLD_KEY: &str = "compactor:\n  shared_store: filesystem\n";

fn compose(tag: &str, rest: &str) -> String {
    format!(
        "services:\n  logs:\n    image: grafana/loki:{tag}\n    volumes: [./loki.yaml:/etc/a.yaml:ro]\n    \
         command: -config.file=/etc/a.yaml{rest}\n"
    )
}

fn findings(files: &[(&str, &str)]) -> Vec<(&'static str, Severity)> {
    let files: Vec<_> =
        files.iter().map(|(name, text)| SetupFile::read_leniently(name, text).unwrap()).collect();
    let reports = examine_setup(&files);
    let named: Vec<_> = reports.iter().map(|report| (report.name.as_str(), &report.examined)).collect();
    let own = reports.iter().flat_map(|report| report.examined.findings.clone());
    own.chain(compare(&named)).map(|finding| (finding.rule, finding.severity)).collect()
}

fn problems(files: &[(&str, &str)]) -> Vec<(&'static str, Severity)> {
    findings(files).into_iter().filter(|(_, severity)| *severity > Note).collect()
}

fn alone(config: &str) -> Vec<(&'static str, Severity)> {
    problems(&[("loki.yaml", config)])
}

fn started_by(launcher: &str, config: &str) -> Vec<(&'static str, Severity)> {
    problems(&[("launcher", launcher), ("loki.yaml", config)])
}

#[test]
fn the_other_services_of_a_compose_file_are_neither_values_nor_loki() {
    for others in [
        "\n  minio: {image: minio/minio}\n  tempo: {image: grafana/tempo}",
        "\n    depends_on: {minio: {condition: a}, mimir: {condition: a}}\nvolumes: {ingester: {}}",
        "\n  mimir: {image: grafana/mimir, command: -config.file=/m.yaml -memberlist.join=dns+m}",
    ] {
        assert_eq!(started_by(&compose("3.7.6", others), SINGLE), [], "{others}");
    }
    assert!(examine("global: {scrape_interval: 5s}\nscrape_configs: []\n").is_err());
}

#[test]
fn a_compose_file_alone_asks_for_the_file_that_loki_reads() {
    let text = compose("3.7.6", "")
        .replace("services:", "services:\n  a: {image: a, command: --config.file=/p.yaml}");
    assert!(examine(&text).unwrap_err().to_string().contains("/etc/a.yaml"));
    assert_eq!(alone(&text), [("FLAGS-ONLY", Look)]);
    assert_eq!(
        findings(&[("a", "services: {a: {image: grafana/loki}}")]),
        [("RESTART-LOSS", Look), ("FLAGS-ONLY", Note)]
    );
}

#[test]
fn whatever_starts_loki_gives_its_version() {
    let config = [SINGLE, OLD_KEY].concat();
    for launcher in [
        &compose("TAG", ""),
        "loki:\n  image: grafana/loki:TAG\n  volumes: [./loki.yaml:/etc/loki/local-config.yaml]\n",
        "kind: Deployment\nspec: {template: {spec: {containers: [{image: 'grafana/loki:TAG', args: [-config.file, /a/loki.yaml]}]}}}",
        "[Service]\nExecStart=/usr/bin/docker run --name loki grafana/loki:TAG \\\n  -config.file /a/loki.yaml\n",
    ] {
        let old = launcher.replace("TAG", "2.9.4");
        assert!(findings(&[("loki.yaml", &config), ("a", &old)]).contains(&("KEY-REMOVED", Note)), "{old}");
        assert_eq!(started_by(&old, &config), [], "{old}");
        assert_eq!(started_by(&launcher.replace("TAG", "3.4.2"), &config), [("KEY-REMOVED", Act)]);
        assert_eq!(started_by(&launcher.replace("TAG", "latest"), &config), [("KEY-REMOVED", Look)]);
    }
}

#[test]
fn a_version_only_proves_something_about_the_file_that_is_named() {
    let config = [SINGLE, OLD_KEY].concat();
    let new = compose("3.4.2", "");
    assert_eq!(problems(&[("a", &new), ("pasted", &config)]), [("KEY-REMOVED", Look)]);
    let files = [("new/a", new.as_str()), ("new/loki.yaml", SINGLE), ("old/loki.yaml", &config)];
    assert_eq!(problems(&files), [("KEY-REMOVED", Look)]);
}

#[test]
fn flags_and_replicas_apply_to_the_configuration() {
    let replicated = SINGLE.replace("factor: 1", "factor: 3");
    let unit = "[Service]\nExecStart=/usr/bin/loki -config.file /etc/loki.yaml";
    assert_eq!(started_by(unit, &replicated), [("INMEMORY", Act)]);
    assert_eq!(started_by(&format!("{unit} -distributor.replication-factor=1"), &replicated), []);
    assert_eq!(started_by(&compose("3.7.6", " -target=read"), SINGLE), [("INMEMORY", Act)]);
    assert_eq!(started_by(&compose("3.7.6", "\n    scale: 2"), SINGLE), [("INMEMORY", Act)]);
    assert_eq!(
        started_by(&compose("3.7.6", ""), "memberlist: {join_members: [logs]}"),
        [("RF-REPLICAS", Look)]
    );
}

#[test]
fn rules_for_clusters_need_a_second_process() {
    assert_eq!(alone(&SINGLE.replace("127.0.0.1", "0.0.0.0")), []);
    let gossiping = SINGLE.replace("inmemory", "memberlist") + "memberlist: {join_members: [logs]}";
    assert_eq!(alone(&gossiping), [("ADDRESS-LOOPBACK", Look)]);
    assert_eq!(started_by(&compose("3.7.6", ""), &gossiping), []);
    assert_eq!(started_by(&compose("3.7.6", "\n    scale: 2"), &gossiping), [("ADDRESS-LOOPBACK", Act)]);
}

#[test]
fn what_only_some_charts_refuse_is_urgent_once_the_chart_is_named() {
    let values = "deploymentMode: SimpleScalable\nminio: {enabled: true}\n";
    assert_eq!(alone(values), [("MINIO-IMAGE", Look)]);
    assert_eq!(
        alone(&format!("# helm.sh/chart: loki-18.11.0\n{values}")),
        [("CHART-MINIO", Act), ("MINIO-IMAGE", Look)]
    );
}

#[test]
fn the_configuration_of_a_client_is_only_a_mistake_if_loki_gets_it() {
    let client = "server: {http_listen_port: 9080}\nscrape_configs: []\n";
    assert_eq!(problems(&[("loki.yaml", SINGLE), ("promtail.yaml", client)]), []);
    assert_eq!(started_by(&compose("3.7.6", ""), client), [("KEY-UNKNOWN", Act)]);
}

#[test]
fn a_health_check_with_wget_depends_on_the_tag() {
    let with_tag = |tag| started_by(&compose(tag, "\n    healthcheck: {test: wget localhost}"), SINGLE);
    assert_eq!(with_tag("3.4.2"), []);
    assert_eq!(with_tag("latest"), [("HEALTH-TOOLS", Look)]);
    assert_eq!(with_tag("3.7.6"), [("HEALTH-TOOLS", Act)]);
}

#[test]
fn the_actions_of_a_template_are_not_read_as_yaml() {
    for action in [
        "{{/* Later:\nruler: {{ .a }}\n  b: c\n*/}}",
        "{{- if and .a\n  .b }}\n{{- end }}",
        "{# Später:\nruler: [\n#}",
        "{% if a %}\nauth_enabled: true\n{% endif %}",
        "auth_enabled: <%= @auth %>",
    ] {
        assert_eq!(alone(&format!("{SINGLE}{action}\n")), [], "{action}");
    }
    assert_eq!(alone(&format!("{SINGLE}{{% if a %}}\nruler: [\n")), [("YAML", Look)]);
}

#[test]
fn a_value_is_accepted_only_in_the_forms_that_loki_takes() {
    for line in ["memberlist: {gossip_nodes: '3'}", "memberlist: {tls_enabled: \"false\"}", "memberlist: 3"] {
        assert_eq!(alone(&[SINGLE, line].concat()), [("VALUE-FORM", Act)], "{line}");
    }
    assert_eq!(alone(&[SINGLE, "ingester: {wal: {dir: a, dir: b}}"].concat()), [("KEY-TWICE", Act)]);
    for setting in ["gossip_nodes: 3.0", "gossip_nodes: 0x3", "gossip_nodes: $NODES", "rejoin_interval: '1m'"]
    {
        assert_eq!(alone(&format!("{SINGLE}memberlist:\n  {setting}\n")), [], "{setting}");
    }
}

#[test]
fn a_repair_is_named_with_its_line() {
    let finding = examine(&SINGLE.replace("factor: ", "factor:\u{a0}")).unwrap().findings.remove(0);
    assert_eq!((finding.rule, finding.severity, finding.line), ("TEXT-REPAIRED", Look, Some(2)));
}

#[test]
fn a_key_that_only_one_version_has_is_conditional() {
    let key = "pattern_ingester:\n  metric_aggregation: {enabled: true}\n";
    assert_eq!(alone(&[SINGLE, key].concat()), [("KEY-REMOVED", Look)]);
}

#[test]
fn values_that_may_work_as_they_are_need_no_action() {
    for values in [
        "loki: {enabled: true}\npromtail: {enabled: true}\n",
        "loki:\n  schema_config: {configs: []}\n",
        "deploymentMode: SimpleScalable\nloki:\n  table_manager: {}\n",
        "loki:\n  storage: {type: local}\n  config: |\n    common: {{ .Values.loki.commonConfig }}\n",
    ] {
        assert!(alone(values).iter().all(|(_, severity)| *severity == Look), "{:?}", alone(values));
    }
}

#[test]
fn the_template_of_a_unit_names_the_template_of_its_configuration() {
    let unit = "ExecStart={{ bin }}/loki-{{ arch }} -config.file={{ etc }}/loki.yaml\n";
    assert_eq!(findings(&[("unit.j2", unit), ("loki.yaml.j2", SINGLE)]), findings(&[("a", SINGLE)]));
}

#[test]
fn a_template_in_an_embedded_configuration_stays_unknown() {
    let text = "kind: ConfigMap\ndata:\n  a: |\n    auth_enabled: false\n    memberlist:\n      join_members:\n        - {{ .Values.name }}-gossip\n";
    assert_eq!(alone(text), []);
}

#[test]
fn a_step_before_the_start_is_no_second_process() {
    let gossiping = SINGLE.replace("inmemory", "memberlist") + "memberlist: {join_members: [logs]}";
    for other in [
        "entrypoint: [chown, '10001', /data]",
        "command: -config.file=/loki.yaml -verify-config",
        "command: -config.file=/loki.yaml -target=read, scale: 0",
    ] {
        let launcher = compose("3.7.6", &format!("\n  other: {{image: 'grafana/loki:3.7.6', {other} }}"));
        assert_eq!(started_by(&launcher, &gossiping), [], "{other}");
    }
}

#[test]
fn the_image_of_another_maker_may_have_curl() {
    let launcher = compose("3.7.6", "\n    healthcheck: {test: curl localhost}").replace("grafana/", "ours/");
    assert_eq!(started_by(&launcher, SINGLE), []);
}

#[test]
fn a_file_that_loki_may_not_read_needs_no_action() {
    let launcher = compose("3.7.6", " -target=read").replace("./loki", "./new/loki");
    for (name, severity) in
        [("new/loki.yaml", Act), ("loki.yaml", Act), ("old/loki.yaml", Look), ("local.yaml", Look)]
    {
        assert_eq!(problems(&[("a", &launcher), (name, SINGLE)]), [("INMEMORY", severity)], "{name}");
    }
}

#[test]
fn the_order_of_two_files_with_the_mounted_name_changes_nothing() {
    let launcher = compose("3.7.6", "").replace("./loki", "/srv/loki");
    let outdated = [SINGLE, OLD_KEY].concat();
    let [a, old, new] = [("a", launcher.as_str()), ("old/loki.yaml", &outdated), ("new/loki.yaml", SINGLE)];

    assert_eq!(problems(&[a, old, new]), problems(&[a, new, old]));
}
