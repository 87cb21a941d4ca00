//! Snapshots of every message about configurations, one for each rule, so that the wording can be reviewed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use ringside_testing::snapshots::assert_snapshots;

use super::examples::{EXAMPLES, VALID_CONFIG};
use crate::{ConfigFinding, ConfigReport, compare, examine};

/// Inputs that `examine` rejects, each for a different reason.
const REJECTED_INPUTS: &[&str] = &[
    "",
    "<!DOCTYPE html>",
    "apiVersion: v1\nkind: ConfigMap\ndata: {}\n",
    "groups: []\nfoo: 1\n",
    "common:\n\treplication_factor: 3\n",
    "common:\n  ring:\n      kvstore: {}\n    heartbeat_timeout: 1m\n",
    "common:\n  replication_factor 3\n  ring: {}\n",
    "common:\n  a: [1, 2\nmemberlist:\n",
    "common:\n  path_prefix: \"/var\nmemberlist:\n",
    "common: *nowhere\n",
    "common: &a\n  b: *a\n",
    "services:\n  loki:\n    command: -config.file=/etc/loki/loki.yaml\n",
];

/// Replacements in `VALID_CONFIG` that make two files contradict each other.
const CONFLICTING_EDITS: &[(&str, &str)] = &[
    ("cluster_label: prod", "cluster_label: test"),
    ("cluster_label: prod", "cluster_label: prod\n  tls_enabled: true"),
    ("loki-memberlist.logs", "other-memberlist.test"),
    ("memberlist:", "common: {replication_factor: 1}\nmemberlist:"),
    ("memberlist:", "common: {ring: {kvstore: {store: etcd}}}\nmemberlist:"),
    ("memberlist:", "common: {ring: {kvstore: {store: memberlist}, heartbeat_timeout: 5m}}\nmemberlist:"),
    ("memberlist:", "ingester: {lifecycler: {heartbeat_period: 2m}}\nmemberlist:"),
    ("memberlist:", "ingester: {lifecycler: {ring: {zone_awareness_enabled: true}}}\nmemberlist:"),
    ("cluster_label: prod", "cluster_label: prod\n  advertise_addr: 10.0.0.1"),
];

/// The report of each of `EXAMPLES`, which several tests need.
pub(super) static EXAMPLE_REPORTS: LazyLock<Vec<ConfigReport>> =
    LazyLock::new(|| EXAMPLES.iter().map(|(_, text)| examine(text).unwrap()).collect());

/// The findings of all examples. Those of the rule that an example is for come first.
pub(super) fn example_findings() -> Vec<ConfigFinding> {
    let (mut intended, mut incidental) = (Vec::new(), Vec::new());
    for ((rule, _), report) in EXAMPLES.iter().zip(&*EXAMPLE_REPORTS) {
        for finding in report.findings.clone() {
            if finding.rule == *rule { &mut intended } else { &mut incidental }.push(finding);
        }
    }
    let conflicts = CONFLICTING_EDITS.iter().flat_map(|(old, new)| {
        let other = examine(&VALID_CONFIG.replace(old, new)).unwrap();
        compare(&[("a.yaml", &examine(VALID_CONFIG).unwrap()), ("b.yaml", &other), ("c.yaml", &other)])
    });
    intended.into_iter().chain(incidental).chain(conflicts).collect()
}

#[test]
fn configuration_texts_match_their_snapshots() {
    let mut cases = BTreeMap::<&str, BTreeSet<String>>::new();
    let mut record = |case: &'static str, text: String| {
        cases.entry(case).or_default().insert(text);
    };
    for finding in example_findings() {
        let (severity, rule) = (finding.severity, finding.rule);
        record(
            rule,
            format!("{rule} ({severity:?})\n  {}\n  {}\n  {}\n", finding.what, finding.why, finding.advice),
        );
    }
    for text in REJECTED_INPUTS {
        record("refused inputs", format!("{}\n", examine(text).unwrap_err()));
    }
    assert_snapshots(
        "doctor/config",
        cases.into_iter().map(|(case, texts)| (case, texts.into_iter().collect())),
    );
}

#[test]
fn every_rule_links_to_a_scenario_that_exists() {
    for name in crate::rules::RULES.iter().flat_map(|rule| &rule.scenario) {
        assert!(ringside_engine::sim::experiment::catalog::find(name).is_some(), "{name}");
    }
}
