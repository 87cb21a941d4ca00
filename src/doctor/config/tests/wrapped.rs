//! What people paste around a configuration.

use super::shown;
use crate::doctor::config::{Examined, Flavour, Product, Severity, examine};

const FACTOR: &str = "common.replication_factor";

fn read(text: &str) -> Examined {
    examine(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// A text below a key, in block style.
fn below(head: &str, text: &str, spaces: usize) -> String {
    let indent = " ".repeat(spaces);
    let lines = text.lines().map(|line| format!("{indent}{line}\n")).collect::<String>();
    format!("{head}\n{lines}")
}

const CONFIG: &str =
    "auth_enabled: false\ncommon:\n  replication_factor: 2\nmemberlist:\n  join_members: [\"dns+a:7946\"]\n";
const VALUES: &str = "deploymentMode: SimpleScalable\nwrite:\n  replicas: 3\nloki:\n  commonConfig:\n    replication_factor: 2\n";

#[test]
fn yaml_in_yaml_is_examined_in_its_place_and_its_fix_fits_the_whole_text() {
    for (text, place) in [
        (below("apiVersion: v1\nkind: ConfigMap\ndata:\n  loki.yaml: |", CONFIG, 4), "data.\"loki.yaml\""),
        (
            below(
                "kind: Application\nspec:\n  source:\n    chart: loki\n    helm:\n      values: |-",
                VALUES,
                8,
            ),
            "spec.source.helm.values",
        ),
        (
            below(
                "kind: Application\nspec:\n  sources:\n    - chart: loki\n      helm:\n        valuesObject:",
                VALUES,
                10,
            ),
            "spec.sources.helm.valuesObject",
        ),
        (below("kind: HelmRelease\nspec:\n  values:", VALUES, 4), "spec.values"),
        (
            below(
                "kind: Kustomization\nhelmCharts:\n  - name: loki\n    version: 6.6.2\n    valuesInline:",
                VALUES,
                6,
            ),
            "helmCharts.valuesInline",
        ),
        (
            below("services:\n  loki: {image: grafana/loki}\nconfigs:\n  loki:\n    content: |", CONFIG, 6),
            "configs.loki.content",
        ),
        (
            below("resource \"helm_release\" \"loki\" {\n  values = [<<-EOT", VALUES, 4) + "  EOT\n  ]\n}\n",
            "",
        ),
        (format!("My configuration:\n\n```yaml\n{CONFIG}```\n\nWhat is wrong?\n"), ""),
        (below("deploymentMode: SimpleScalable\nwrite:\n  replicas: 3\nloki:\n  config: |", CONFIG, 4), ""),
    ] {
        let examined = read(&text);
        assert_eq!((shown(&examined, FACTOR).as_str(), examined.place.as_str()), ("2", place), "{text}");
        let line = text.lines().position(|line| line.contains("replication_factor")).unwrap() + 1;
        let even = examined.findings.iter().find(|finding| finding.rule == "RF-EVEN").unwrap();
        assert_eq!(even.line, Some(line), "{text}");
        let fixed = even.fix.as_ref().unwrap().apply(&text);
        assert_eq!(fixed, text.replace("factor: 2", "factor: 3"));
    }
}

#[test]
fn what_is_encoded_is_read_without_fixes() {
    use base64::Engine as _;
    let packed = base64::prelude::BASE64_STANDARD.encode(CONFIG);
    let secret = format!("apiVersion: v1\nkind: Secret\ndata:\n  config.yaml: {packed}\n");
    let json = format!("{{\"kind\": \"ConfigMap\", \"data\": {{\"config.yaml\": {CONFIG:?}}}}}");
    for text in [secret, json] {
        let examined = read(&text);
        assert_eq!((shown(&examined, FACTOR).as_str(), examined.place.as_str()), ("2", "config.yaml"));
        assert!(examined.findings.iter().all(|finding| finding.fix.is_none()));
    }
}

#[test]
fn marks_of_mails_and_what_was_left_out_do_not_matter() {
    let quoted = CONFIG.lines().map(|line| format!("> {line}\n")).collect::<String>();
    let cut = format!("...\n{}...\n", CONFIG.replace("memberlist", "...\nmemberlist"));
    let curly = CONFIG.replace("[\"", "[\u{201c}").replace("\"]", "\u{201d}]");
    for text in [quoted, cut, curly] {
        let examined = read(&text);
        assert_eq!(shown(&examined, FACTOR), "2", "{text}");
        assert_eq!(shown(&examined, "memberlist.join_members"), "[dns+a:7946]", "{text}");
    }
}

#[test]
fn what_was_taken_out_is_skipped_and_the_rest_is_judged() {
    let text =
        "gateway:\n  enabled: true\n  <redacted>\ndeploymentMode: SimpleScalable\nwrite:\n  replicas: 1\n";
    let first = read(text).findings.remove(0);
    assert_eq!(first.rule, "RF-REPLICAS");
    assert!(first.why.contains("Line 3 "), "{}", first.why);
    for value in ["****", "<redacted>", "REDACTED", "**** # ours"] {
        let examined = read(&CONFIG.replace("factor: 2", &format!("factor: {value}")));
        assert_eq!(shown(&examined, FACTOR), "?", "{value}");
        assert!(examined.findings.iter().all(|finding| finding.severity < Severity::Act), "{value}");
    }
}

#[test]
fn sentences_around_a_configuration_do_not_matter() {
    let inner = CONFIG.lines().map(|line| format!("    {line}\n")).collect::<String>();
    let quoted = CONFIG.lines().map(|line| format!("> {line}\n")).collect::<String>();
    for text in [
        format!("Hi, this is our configuration:\n\n{inner}\nWhy does it fail?\n"),
        format!("On Monday Bob wrote:\n{quoted}\nThat is not enough.\n"),
    ] {
        assert_eq!(shown(&read(&text), FACTOR), "2", "{text}");
    }
}

#[test]
fn keys_are_held_against_the_version_beside_them() {
    let rules = |text: &str| Vec::from_iter(read(text).findings.into_iter().map(|finding| finding.rule));
    let old = "ingester: {max_transfer_retries: 0}\ncommon: {replication_factor: 1}\n";
    let new = "common: {replication_factor: 1, scratch_path: /tmp}\n";
    let off = "common: {replication_factor: 1}\ndistributor: {ring: {heartbeat_timeout: 0}}\n";
    for (image, text, rule, is_found) in [
        ("3.4.2", old, "KEY-REMOVED", true),
        ("2.9.8", old, "KEY-REMOVED", false),
        ("3.5.0", new, "KEY-TOO-NEW", true),
        ("3.6.0", new, "KEY-TOO-NEW", false),
    ] {
        let text = format!("# image: grafana/loki:{image}\n{text}");
        assert_eq!(rules(&text).contains(&rule), is_found, "{text}");
    }
    for (image, severity) in [("3.6.12", Severity::Look), ("3.7.0", Severity::Act)] {
        let text = format!("# app.kubernetes.io/version: \"{image}\"\n{off}");
        assert_eq!(read(&text).findings[0].severity, severity, "{text}");
    }
}

#[test]
fn flags_are_read_with_their_lines_and_the_rest_stays_unknown() {
    let compose = "services:\n  loki:\n    image: grafana/loki:3.4.2\n    command:\n      - -config.file=/etc/loki/loki.yaml\n      \
                   - -memberlist.join=http://loki:7946\n";
    let examined = read(compose);
    let found = Vec::from_iter(examined.findings.iter().map(|finding| (finding.rule, finding.line)));
    assert_eq!(found, [("JOIN-FORM", Some(6)), ("FLAGS-ONLY", Some(5))]);
    assert_eq!(shown(&examined, FACTOR), "?");
    let named = examine("services:\n  loki:\n    command: -config.file=/etc/loki/loki.yaml\n")
        .unwrap_err()
        .to_string();
    assert!(named.starts_with("line 3: Loki reads its configuration from /etc/loki/loki.yaml"), "{named}");
}

#[test]
fn others_are_told_by_their_keys() {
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
        let examined = read(&format!("{text}memberlist: {{join_members: [\"dns+x\"]}}\n"));
        assert_eq!(examined.flavour, Flavour::Sibling(product));
        let rules = Vec::from_iter(examined.findings.iter().map(|finding| finding.rule));
        assert_eq!(rules, ["JOIN-PORT-MISSING", "OTHER-PRODUCT", "LABEL-NONE"]);
    }
    let chart = "mimir:\n  structuredConfig:\n    memberlist: {join_members: [a]}\ningester: {replicas: 3}\n";
    assert_eq!(read(chart).flavour, Flavour::Sibling(Product::Mimir));
    let old = "config:\n  auth_enabled: false\n  ingester: {lifecycler: {ring: {}}}\n  limits: {reject_old_samples: true}\n  schema: {configs: []}\n";
    assert_eq!(read(old).flavour, Flavour::Sibling(Product::Cortex));
    assert_eq!(read(&old.replace("schema:", "schema_config:")).flavour, Flavour::Loki);
    let loki = "schema_config: {}\nstorage: {trace: {}}\ningester: {ring: {}}\n";
    assert_eq!(read(loki).flavour, Flavour::Loki);
}

#[test]
fn old_charts_are_named_and_only_lokis_own_part_is_read() {
    let stack = "loki:\n  enabled: true\n  config:\n    auth_enabled: false\n    common: {replication_factor: 2}\npromtail: {enabled: true}\n";
    let examined = read(stack);
    assert_eq!((shown(&examined, FACTOR).as_str(), examined.topology), ("2", None));
    let first = "image: {tag: 2.4.1}\nconfig:\n  auth_enabled: false\n  ingester: {lifecycler: {ring: {}}}\n";
    assert!(read(first).findings.iter().any(|finding| finding.what.contains("loki before release 3")));
    let application = "kind: Application\nspec:\n  source:\n    chart: loki-distributed\n    helm:\n      valuesObject: {loki: {image: {tag: 2.9.2}}, ingester: {replicas: 2}}\n";
    assert!(examine(application).unwrap_err().to_string().contains("chart loki-distributed"));
    let terraform = "chart = \"loki-distributed\"\nvalues = [<<EOF\ningester: {replicas: 1}\nEOF\n]\n";
    assert!(examine(terraform).unwrap_err().to_string().contains("chart loki-distributed"));
    let today = "loki:\n  loki: {commonConfig: {replication_factor: 1}}\n  singleBinary: {replicas: 1}\npromtail: {enabled: true}\n";
    assert_eq!(read(today).flavour, Flavour::Helm);
}

#[test]
fn what_markdown_was_to_make_bold_is_read_as_it_was() {
    let values = "loki:\n  auth_enabled: false\n  **commonConfig:**\n    replication_factor: 2\nwrite: {replicas: 3}\n";
    assert_eq!(shown(&read(values), FACTOR), "2");
    assert!(examine(&values.replace("**common", "** common")).is_err(), "that is no key");
}

#[test]
fn a_mistake_in_the_columns_is_told_with_both() {
    let text = "common:\n  ring:\n    kvstore:\n      store: memberlist\n   replication_factor: 1\n";
    assert!(
        examine(text)
            .unwrap_err()
            .to_string()
            .starts_with("line 5 is indented by 3 spaces, but the keys above it by 2 or 4: ")
    );
    let inner = below("kind: ConfigMap\ndata:\n  a.yaml: |", "common:\n  ring: {}\n   path_prefix: a", 4);
    assert!(
        examine(&inner).unwrap_err().to_string().starts_with("line 6 is indented"),
        "{}",
        examine(&inner).unwrap_err()
    );
}
