//! Tests configurations that are pasted inside manifests, emails, Markdown or command lines.

use ringside_testing::snapshots::assert_snapshot;

use super::effective_text;
use crate::{ConfigFlavour, ConfigReport, Product, Severity, examine};

const REPLICATION_FACTOR_KEY: &str = "common.replication_factor";

fn examine_ok(text: &str) -> ConfigReport {
    examine(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// Appends `text` to `parent_yaml`, with each line indented by `spaces`.
fn indent_under(parent_yaml: &str, text: &str, spaces: usize) -> String {
    let indent = " ".repeat(spaces);
    let lines = text.lines().map(|line| format!("{indent}{line}\n")).collect::<String>();
    format!("{parent_yaml}\n{lines}")
}

const LOKI_CONFIG: &str =
    "auth_enabled: false\ncommon:\n  replication_factor: 2\nmemberlist:\n  join_members: [\"dns+a:7946\"]\n";
const HELM_VALUES: &str = "deploymentMode: SimpleScalable\nwrite:\n  replicas: 3\nloki:\n  commonConfig:\n    replication_factor: 2\n";

#[test]
fn embedded_yaml_is_examined_and_fixed_in_place() {
    for (text, location) in [
        (
            indent_under("apiVersion: v1\nkind: ConfigMap\ndata:\n  loki.yaml: |", LOKI_CONFIG, 4),
            "data.\"loki.yaml\"",
        ),
        (
            indent_under(
                "kind: Application\nspec:\n  source:\n    chart: loki\n    helm:\n      values: |-",
                HELM_VALUES,
                8,
            ),
            "spec.source.helm.values",
        ),
        (
            indent_under(
                "kind: Application\nspec:\n  sources:\n    - chart: loki\n      helm:\n        valuesObject:",
                HELM_VALUES,
                10,
            ),
            "spec.sources.helm.valuesObject",
        ),
        (indent_under("kind: HelmRelease\nspec:\n  values:", HELM_VALUES, 4), "spec.values"),
        (
            indent_under(
                "kind: Kustomization\nhelmCharts:\n  - name: loki\n    version: 6.6.2\n    valuesInline:",
                HELM_VALUES,
                6,
            ),
            "helmCharts.valuesInline",
        ),
        (
            indent_under(
                "services:\n  loki: {image: grafana/loki}\nconfigs:\n  loki:\n    content: |",
                LOKI_CONFIG,
                6,
            ),
            "configs.loki.content",
        ),
        (
            indent_under("resource \"helm_release\" \"loki\" {\n  values = [<<-EOT", HELM_VALUES, 4)
                + "  EOT\n  ]\n}\n",
            "",
        ),
        (format!("My configuration:\n\n```yaml\n{LOKI_CONFIG}```\n\nWhat is wrong?\n"), ""),
        (
            indent_under(
                "deploymentMode: SimpleScalable\nwrite:\n  replicas: 3\nloki:\n  config: |",
                LOKI_CONFIG,
                4,
            ),
            "",
        ),
    ] {
        let report = examine_ok(&text);
        assert_eq!(
            (effective_text(&report, REPLICATION_FACTOR_KEY).as_str(), report.place.as_str()),
            ("2", location),
            "{text}"
        );
        let line = text.lines().position(|line| line.contains("replication_factor")).unwrap() + 1;
        let even_factor_finding = report.findings.iter().find(|finding| finding.rule == "RF-EVEN").unwrap();
        assert_eq!(even_factor_finding.line, Some(line), "{text}");
        let fixed = even_factor_finding.fix.as_ref().unwrap().apply(&text);
        assert_eq!(fixed, text.replace("factor: 2", "factor: 3"));
    }
}

#[test]
fn encoded_configurations_are_read_without_fixes() {
    use base64::Engine as _;
    let encoded = base64::prelude::BASE64_STANDARD.encode(LOKI_CONFIG);
    let secret = format!("apiVersion: v1\nkind: Secret\ndata:\n  config.yaml: {encoded}\n");
    let json = format!("{{\"kind\": \"ConfigMap\", \"data\": {{\"config.yaml\": {LOKI_CONFIG:?}}}}}");
    for text in [secret, json] {
        let report = examine_ok(&text);
        assert_eq!(
            (effective_text(&report, REPLICATION_FACTOR_KEY).as_str(), report.place.as_str()),
            ("2", "config.yaml")
        );
        assert!(report.findings.iter().all(|finding| finding.fix.is_none()));
    }
}

#[test]
fn email_quoting_and_ellipses_are_ignored() {
    let quoted = LOKI_CONFIG.lines().map(|line| format!("> {line}\n")).collect::<String>();
    let elided = format!("...\n{}...\n", LOKI_CONFIG.replace("memberlist", "...\nmemberlist"));
    let curly_quoted = LOKI_CONFIG.replace("[\"", "[“").replace("\"]", "”]");
    for text in [quoted, elided, curly_quoted] {
        let report = examine_ok(&text);
        assert_eq!(effective_text(&report, REPLICATION_FACTOR_KEY), "2", "{text}");
        assert_eq!(effective_text(&report, "memberlist.join_members"), "[dns+a:7946]", "{text}");
    }
}

#[test]
fn redacted_parts_are_skipped_and_the_rest_is_checked() {
    let text =
        "gateway:\n  enabled: true\n  <redacted>\ndeploymentMode: SimpleScalable\nwrite:\n  replicas: 1\n";
    let first_finding = examine_ok(text).findings.remove(0);
    assert_eq!(first_finding.rule, "RF-REPLICAS");
    assert!(first_finding.why.contains("Line 3 "), "{}", first_finding.why);
    for value in ["****", "<redacted>", "REDACTED", "**** # ours"] {
        let report = examine_ok(&LOKI_CONFIG.replace("factor: 2", &format!("factor: {value}")));
        assert_eq!(effective_text(&report, REPLICATION_FACTOR_KEY), "?", "{value}");
        assert!(report.findings.iter().all(|finding| finding.severity < Severity::Act), "{value}");
    }
}

#[test]
fn prose_around_a_configuration_is_ignored() {
    let indented = LOKI_CONFIG.lines().map(|line| format!("    {line}\n")).collect::<String>();
    let quoted = LOKI_CONFIG.lines().map(|line| format!("> {line}\n")).collect::<String>();
    for text in [
        format!("Hi, this is our configuration:\n\n{indented}\nWhy does it fail?\n"),
        format!("On Monday Bob wrote:\n{quoted}\nThat is not enough.\n"),
    ] {
        assert_eq!(effective_text(&examine_ok(&text), REPLICATION_FACTOR_KEY), "2", "{text}");
    }
}

#[test]
fn keys_are_checked_against_the_loki_version_in_the_text() {
    let rule_ids = |text: &str| super::triggered_rules(text, Severity::Look);
    let removed_key_config = "ingester: {max_transfer_retries: 0}\ncommon: {replication_factor: 1}\n";
    let new_key_config = "common: {replication_factor: 1, scratch_path: /tmp}\n";
    let zero_timeout = "common: {replication_factor: 1}\ndistributor: {ring: {heartbeat_timeout: 0}}\n";
    for (version, text, rule, should_trigger) in [
        ("3.4.2", removed_key_config, "KEY-REMOVED", true),
        ("2.9.8", removed_key_config, "KEY-REMOVED", false),
        ("3.5.0", new_key_config, "KEY-TOO-NEW", true),
        ("3.6.0", new_key_config, "KEY-TOO-NEW", false),
    ] {
        let text = format!("# image: grafana/loki:{version}\n{text}");
        assert_eq!(rule_ids(&text).contains(&rule), should_trigger, "{text}");
    }
    for (version, severity) in [("3.6.12", Severity::Look), ("3.7.0", Severity::Act)] {
        let text = format!("# app.kubernetes.io/version: \"{version}\"\n{zero_timeout}");
        assert_eq!(examine_ok(&text).findings[0].severity, severity, "{text}");
    }
}

#[test]
fn flags_are_read_with_their_lines_and_the_rest_stays_unknown() {
    let compose = "services:\n  loki:\n    image: grafana/loki:3.4.2\n    command:\n      - -config.file=/etc/loki/loki.yaml\n      \
                   - -memberlist.join=http://loki:7946\n";
    let report = examine_ok(compose);
    let findings: Vec<_> = report.findings.iter().map(|finding| (finding.rule, finding.line)).collect();
    assert_eq!(findings, [("JOIN-FORM", Some(6)), ("FLAGS-ONLY", Some(5))]);
    assert_eq!(effective_text(&report, REPLICATION_FACTOR_KEY), "?");
    let message = examine("services:\n  loki:\n    command: -config.file=/etc/loki/loki.yaml\n")
        .unwrap_err()
        .to_string();
    assert!(message.starts_with("line 3") && message.contains("/etc/loki/loki.yaml"), "{message}");
}

#[test]
fn sibling_products_are_detected_by_their_keys() {
    for (text, product) in [
        (
            "multitenancy_enabled: false\nblocks_storage: {backend: s3}\ningester: {ring: {replication_factor: 1}}\n",
            Product::Mimir,
        ),
        ("alertmanager: {data_dir: /data}\nactivity_tracker: {filepath: /a}\n", Product::Mimir),
        ("ingester: {ring: {instance_id: a, replication_factor: 1}}\n", Product::Mimir),
        (
            "auth_enabled: false\nblocks_storage: {backend: s3}\ningester: {lifecycler: {ring: {}}}\n",
            Product::Cortex,
        ),
        (
            "storage: {trace: {backend: local}}\ningester: {lifecycler: {ring: {replication_factor: 2}}}\n",
            Product::Tempo,
        ),
    ] {
        let report = examine_ok(&format!("{text}memberlist: {{join_members: [\"dns+x\"]}}\n"));
        assert_eq!(report.flavour, ConfigFlavour::Sibling(product));
        let rules: Vec<_> = report.findings.iter().map(|finding| finding.rule).collect();
        assert_eq!(rules, ["JOIN-PORT-MISSING", "OTHER-PRODUCT", "LABEL-NONE"]);
    }
    let mimir_values =
        "mimir:\n  structuredConfig:\n    memberlist: {join_members: [a]}\ningester: {replicas: 3}\n";
    assert_eq!(examine_ok(mimir_values).flavour, ConfigFlavour::Sibling(Product::Mimir));
    let old_cortex_values = "config:\n  auth_enabled: false\n  ingester: {lifecycler: {ring: {}}}\n  limits: {reject_old_samples: true}\n  schema: {configs: []}\n";
    assert_eq!(examine_ok(old_cortex_values).flavour, ConfigFlavour::Sibling(Product::Cortex));
    assert_eq!(
        examine_ok(&old_cortex_values.replace("schema:", "schema_config:")).flavour,
        ConfigFlavour::Loki
    );
    let loki_config = "schema_config: {}\nstorage: {trace: {}}\ningester: {ring: {}}\n";
    assert_eq!(examine_ok(loki_config).flavour, ConfigFlavour::Loki);
}

#[test]
fn retired_charts_are_named_and_read_with_their_own_defaults() {
    let loki_stack_values = "loki:\n  enabled: true\n  config:\n    auth_enabled: false\n    common: {replication_factor: 2}\npromtail: {enabled: true}\n";
    let report = examine_ok(loki_stack_values);
    assert_eq!((effective_text(&report, REPLICATION_FACTOR_KEY).as_str(), report.topology), ("2", None));
    let pre_v3_values =
        "image: {tag: 2.4.1}\nconfig:\n  auth_enabled: false\n  ingester: {lifecycler: {ring: {}}}\n";
    let headlines: Vec<_> =
        examine_ok(pre_v3_values).findings.into_iter().map(|finding| finding.what).collect();
    assert_snapshot("doctor/wording", "values of an old chart", &headlines.join("\n"));
    let application = "kind: Application\nspec:\n  source:\n    chart: loki-distributed\n    helm:\n      valuesObject: {loki: {image: {tag: 2.9.2}}, ingester: {replicas: 2}}\n";

    let terraform = "chart = \"loki-distributed\"\nvalues = [<<EOF\ningester: {replicas: 1}\nEOF\n]\n";
    for report in [application, terraform].map(examine_ok) {
        assert!(
            report.findings.iter().any(|finding| finding.what.contains("loki-distributed, which is retired"))
        );
        assert_eq!(effective_text(&report, "ingester.lifecycler.ring.replication_factor"), "1");
    }
    let current_chart_values = "loki:\n  loki: {commonConfig: {replication_factor: 1}}\n  singleBinary: {replicas: 1}\npromtail: {enabled: true}\n";
    assert_eq!(examine_ok(current_chart_values).flavour, ConfigFlavour::Helm);
}

#[test]
fn markdown_bold_markers_are_ignored() {
    let values = "loki:\n  auth_enabled: false\n  **commonConfig:**\n    replication_factor: 2\nwrite: {replicas: 3}\n";
    assert_eq!(effective_text(&examine_ok(values), REPLICATION_FACTOR_KEY), "2");
    assert!(examine(&values.replace("**common", "** common")).is_err(), "that is no key");
}

#[test]
fn an_indent_error_names_both_valid_levels() {
    let text = "common:\n  ring:\n    kvstore:\n      store: memberlist\n   replication_factor: 1\n";
    assert_snapshot("doctor/wording", "wrong indent", &examine(text).unwrap_err().to_string());
    let config_map =
        indent_under("kind: ConfigMap\ndata:\n  a.yaml: |", "common:\n  ring: {}\n   path_prefix: a", 4);
    assert!(
        examine(&config_map).unwrap_err().to_string().starts_with("line 6"),
        "{}",
        examine(&config_map).unwrap_err()
    );
}
