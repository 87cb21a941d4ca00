//! Every sentence about configurations, kept to be read as a whole.

use std::collections::BTreeSet;

use super::examples::{EXAMPLES, SOUND};
use crate::base::kept::assert_kept;
use crate::doctor::config::{compare, examine, scenario};

/// Texts that are refused, each for another reason.
const REFUSED: &[&str] = &[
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

/// Changes of [`SOUND`] with which two files contradict each other.
const CHANGES: &[(&str, &str)] = &[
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

#[test]
fn of_configurations_the_same_is_said_as_before() {
    let (mut told, mut known) = (String::new(), BTreeSet::new());
    let mut tell = |text: String| {
        if known.insert(text.clone()) {
            told += &text;
        }
    };
    let examined = Vec::from_iter(EXAMPLES.iter().map(|(_, text)| examine(text).unwrap()));
    let changed = CHANGES.iter().flat_map(|(old, new)| {
        let other = examine(&SOUND.replace(old, new)).unwrap();
        compare(&[("a.yaml", &examine(SOUND).unwrap()), ("b.yaml", &other), ("c.yaml", &other)])
    });
    for finding in examined.iter().flat_map(|examined| &examined.findings).cloned().chain(changed) {
        let (severity, rule) = (finding.severity, finding.rule);
        tell(format!("{rule} ({severity:?})\n  {}\n  {}\n  {}\n", finding.what, finding.why, finding.advice));
    }
    for text in REFUSED {
        tell(format!("refused: {}\n", examine(text).unwrap_err()));
    }
    for simulated in examined.iter().filter_map(|examined| scenario(examined).ok()) {
        simulated.assumed.into_iter().for_each(|text| tell(format!("assumed: {text}\n")));
        simulated.left_out.into_iter().for_each(|text| tell(format!("left out: {text}\n")));
    }
    assert_kept(&told, "said/configurations", "RINGSIDE_WRITE_SAID", "same_is_said");
}
