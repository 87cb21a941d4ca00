//! Checks that real-world configurations cause no false alarms.

use std::path::PathBuf;

use ringside_testing::sweep;

use super::triggered_rules;
use crate::{ConfigFlavour, ConfigValue, FLAGS_COMMENT, Severity, examine, mask_config};

/// Returns the name and the contents of each file in a fixture directory, sorted by name.
fn read_fixtures(directory: &str) -> Vec<(String, String)> {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("../../../tests/fixtures/doctor/config")
        .join(directory);
    let mut files: Vec<_> = std::fs::read_dir(folder)
        .unwrap()
        .map(|file| {
            let path = file.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            (name, std::fs::read_to_string(path).unwrap())
        })
        .collect();
    files.sort();
    assert!(files.len() > 10, "{}", files.len());
    files
}

#[test]
fn configs_shipped_with_loki_and_its_chart_have_no_false_positives() {
    for (name, text) in read_fixtures("shipped") {
        let expected: &[&str] = match &*name {
            // It turns on the chart's MinIO.
            "chart-distributed-single-copy.yaml" => &["MINIO-IMAGE", "ZONES-ROLLOUT"],
            // The chart rolls out zone-aware ingesters unsafely by default, so this finding is correct even
            // though these values don't configure the rollout.
            _ if name.starts_with("chart-distributed") => &["ZONES-ROLLOUT"],
            // The test schema asks for filesystem storage, and beside the default of S3 the chart renders no folder.
            "chart-single-three.yaml" => &["CHUNKS-UNREADABLE"],
            _ => &[],
        };
        assert_eq!(triggered_rules(&text, Severity::Look), expected, "{name}");
    }
}

#[test]
fn captured_configurations_have_the_expected_findings() {
    for (name, text) in read_fixtures("captures") {
        let expected: &[&str] = match name.as_str() {
            // Each of these uses a loopback address, although its join list names another host.
            "04a.yaml" | "04b.yaml" => &["ADDRESS-LOOPBACK", "BIND-LOOPBACK"],
            "10-bind-other.yaml" => &["BIND-ADVERTISE"],
            "10-malformed-ip.yaml" | "10-not-an-ip.yaml" => &["BIND-FORM"],
            "10-not-local.yaml" => &["BIND-ADVERTISE"],
            "11-abort-join.yaml" => &["ABORT-JOIN", "RETRIES-FEW"],
            "11-abort-fast-join.yaml" => &["ABORT-FAST-JOIN"],
            _ => &[],
        };
        assert_eq!(sorted_triggered_rules(&text), expected, "{name}");
    }
}

fn sorted_triggered_rules(text: &str) -> Vec<&'static str> {
    let mut rules = triggered_rules(text, Severity::Look);
    rules.sort_unstable();
    rules
}

/// `/config` of a real Loki with the chart's configuration for three single binaries, and planted secrets.
const RUNNING_CONFIG: &str = include_str!("../../../../../tests/fixtures/doctor/config/running-loki.yaml");

#[test]
fn the_configuration_of_a_running_loki_is_never_called_invalid() {
    assert_eq!(sorted_triggered_rules(RUNNING_CONFIG), ["ABORT-JOIN"]);
    let report = examine(RUNNING_CONFIG).unwrap();
    assert_eq!(report.get("memberlist.join_members").unwrap().value.as_list().unwrap().len(), 3);
    let of_a_later_release = format!("{RUNNING_CONFIG}new_section: {{}}\n")
        .replace("    gossip_nodes: 3\n", "    gossip_nodes: auto\n    gossip_node: 1\n");
    assert_eq!(sorted_triggered_rules(&of_a_later_release), ["ABORT-JOIN"]);
}

#[test]
fn a_zone_that_a_flag_sets_is_not_missing() {
    let config = "ingester: {lifecycler: {ring: {zone_awareness_enabled: true}}}\n";
    let lacks_zone = |text: &str| sorted_triggered_rules(text).contains(&"ZONE-MISSING");
    assert!(lacks_zone(config));
    assert!(!lacks_zone(&format!("{config}{FLAGS_COMMENT} config.file ingester.availability-zone\n")));
}

#[test]
fn masking_removes_the_secrets_of_a_configuration_and_changes_no_finding() {
    let configs = read_fixtures("shipped").into_iter().chain(read_fixtures("captures"));
    for (name, text) in configs.chain([("running".to_owned(), RUNNING_CONFIG.to_owned())]) {
        if examine(&text).unwrap().flavour == ConfigFlavour::Loki {
            let masked = mask_config(&text, "10.244.200.1", &mut |_, _| ()).unwrap();
            assert!(!masked.contains("hunter"), "{name}");
            assert_eq!(sorted_triggered_rules(&masked), sorted_triggered_rules(&text), "{name}");
        }
    }
}

/// Imitates the response of Loki's `/config` endpoint: every key with its effective value.
fn dump_effective_config(text: &str) -> String {
    let mut dump = String::new();
    let mut open_sections: Vec<&str> = Vec::new();
    let report = examine(text).unwrap();
    let mut values: Vec<_> = report.effective.iter().collect();
    values.sort_by_key(|value| value.key.split('.').collect::<Vec<_>>());
    for value in values {
        let path: Vec<_> = value.key.split('.').collect();
        let (name, sections) = path.split_last().unwrap();
        let shared_depth = open_sections.iter().zip(sections).take_while(|(a, b)| a == b).count();
        open_sections.truncate(shared_depth);
        for section in &sections[shared_depth..] {
            dump.push_str(&format!("{}{section}:\n", "  ".repeat(open_sections.len())));
            open_sections.push(section);
        }
        let rendered = match &value.value {
            ConfigValue::Text(text) => format!("{text:?}"),
            ConfigValue::List(items) => format!("{items:?}"),
            other => other.to_string(),
        };
        dump.push_str(&format!("{}{name}: {rendered}\n", "  ".repeat(open_sections.len())));
    }
    dump
}

#[test]
fn an_explicit_default_is_never_a_finding() {
    for (name, text) in
        sweep::one_in(4, read_fixtures("shipped").into_iter().chain(read_fixtures("captures")))
    {
        if examine(&text).unwrap().flavour == ConfigFlavour::Helm {
            continue;
        }
        let original_rules = sorted_triggered_rules(&text);
        // The rate is kept as a text, but Loki only takes a number.
        let unquote = |line: &str| {
            if line.contains("_mb:") { line.replace('"', "") } else { line.to_owned() }
        };
        // This key would make the dump look like a whole configuration, which needs a schema.
        let is_kept = |line: &&str| !line.starts_with("auth_enabled:");
        let dump = dump_effective_config(&text);
        let dump: String = dump.split_inclusive('\n').filter(is_kept).map(unquote).collect();
        let dump_report = examine(&dump).unwrap();
        assert!(dump_report.effective.iter().all(crate::EffectiveValue::is_explicit), "{name}");
        assert_eq!(sorted_triggered_rules(&dump), original_rules, "{name}\n{dump}");
    }
}
