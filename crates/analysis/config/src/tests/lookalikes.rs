//! Correct files that resemble a fault. For a rule with a fix, `invariants` uses the result of that fix.

use super::examples::EXAMPLES;
use super::invariants::RULES_WITHOUT_FIX;
use super::triggered_rules;
use crate::Severity;

/// For each rule without a fix, a replacement that corrects its first example.
const CORRECTIONS: [(&str, &str, &str); RULES_WITHOUT_FIX.len()] = [
    ("AUTOFORGET-THREE", "loki:", "write: {replicas: 4}\nloki:"),
    ("CHART-BUCKETS", "gcs", "gcs, bucketNames: {chunks: a, ruler: b}"),
    ("CHART-OLD", "promtail:", "deploymentMode: SingleBinary\npromtail:"),
    ("CHART-RELEASE", "write:", "# helm.sh/chart: loki-6.55.0\nwrite:"),
    ("CHART-SCALERS", "true}}", "false}}"),
    ("CHART-STORAGE", "filesystem", "s3"),
    ("CHART-TOO-OLD", "5.4.0", "6.55.0"),
    ("CHART-ZONES", "replicas: 3", "replicas: 3\n  zoneAwareReplication: {enabled: false}"),
    ("CHUNKS-UNREADABLE", "ingester:", "loki: {schemaConfig: {configs: [{object_store: s3}]}}\ningester:"),
    ("CLAIM-DELETED", "{replicas: 1}", "{replicas: 1, persistence: {enableStatefulSetAutoDeletePVC: false}}"),
    ("COMPACTOR-NONE", "ingester:", "compactor: {replicas: 1}\ningester:"),
    ("CONFIG-PART", "join_members: [a]\n", "memberlist:\n  join_members: [a]\n  "),
    ("CONFIG-TEXT", "config: |", "structuredConfig:"),
    ("DOCUMENTS", "foo: 1", ""),
    ("ENV-UNEXPANDED", "write: {", "write: {extraArgs: [-config.expand-env=true], "),
    ("FIRST-LINE", "memberlist:", "    memberlist:"),
    ("FLAGS-ONLY", "loki -config", "auth_enabled: false\n# loki -config"),
    ("HEALTH-HIDES", "/ready || exit 1\"]", "/metrics\"]\n    entrypoint: loki -target=all"),
    ("HEALTH-TOOLS", "3.6.2", "3.4.2"),
    ("INDEX-REMOVED", "boltdb-shipper", "tsdb"),
    ("JOIN-NONE", "common:", "common:\n  replication_factor: 1"),
    ("KEY-TWICE", "bind_port: 7947", "advertise_port: 7946"),
    ("LIVENESS", "loki: {", "loki: {livenessProbe: {httpGet: {path: /metrics}}, "),
    ("MINIO-IMAGE", "6.55.0", "7.3.0"),
    ("NETWORK-POLICY", "true", "false"),
    ("OTHER-PRODUCT", "receivers", "otlp_config"),
    ("QUERY-WINDOW", "SimpleScalable", "SingleBinary"),
    ("READ-ONLY", "/srv/loki", "/var/loki"),
    ("RESTART-LOSS", "replicas: 3", "replicas: 3, persistence: {enabled: true}"),
    ("RETENTION-STORE", "true}", "true, delete_request_store: s3}"),
    ("RULER-NONE", "ingester:", "ruler: {replicas: 1}\ningester:"),
    ("SCALABLE-GONE", "SimpleScalable", "Distributed"),
    ("SCHEMA-METADATA", "schema_config", "limits_config: {allow_structured_metadata: false}\nschema_config"),
    ("SCHEMA-NONE", "server:", "schema_config: {}\nserver:"),
    ("SCHEMA-ORDER", "2023-", "2025-"),
    ("SCHEMA-TSDB", "168h", "24h"),
    ("STORE-CLIENTS", "{aws", "{use_thanos_objstore: false, aws"),
    ("TEXT-REPAIRED", "\u{a0}3", " 3 #\u{a0}“three”"),
    ("TEXT-TAKEN-OUT", "<redacted>", "# <redacted>"),
    ("TMP-FOLDER", "/tmp/", "/var/lib/"),
    ("VALUES-UNREAD", "{kind: Secret, name: loki}", ""),
    ("VERSION-NEWER", "19.0", "18.11"),
];

#[test]
fn a_rule_without_a_fix_is_silent_on_its_corrected_example() {
    assert_eq!(CORRECTIONS.map(|(rule, ..)| rule), RULES_WITHOUT_FIX);
    for (rule, from, to) in CORRECTIONS {
        let (_, example) = EXAMPLES.iter().find(|(other, _)| *other == rule).unwrap();
        assert!(!triggered_rules(&example.replace(from, to), Severity::Note).contains(&rule), "{rule}");
    }
}

#[test]
fn the_address_of_the_store_is_only_missed_while_the_ingesters_lack_it() {
    for (store, address) in [("consul", "consul: {host: kv}"), ("etcd", "etcd: {endpoints: [kv]}")] {
        let rules = |own: &str| {
            let text = format!(
                "distributor:\n  ring:\n    kvstore: {{store: {store}, {address} }}\n\
                 ingester:\n  lifecycler:\n    ring:\n      kvstore: {{store: {store}, {own} }}\n"
            );
            triggered_rules(&text, Severity::Look)
        };
        assert_eq!(rules(""), ["STORE-NONE"]);
        assert_eq!(rules(address), [""; 0]);
    }
}

#[test]
fn only_a_process_that_runs_an_ingester_needs_a_zone() {
    let config = "ingester: {lifecycler: {availability_zone: '', ring: {zone_awareness_enabled: true}}}
memberlist: {join_members: [loki-memberlist]}";
    for (target, is_missing) in
        [("distributor", false), ("querier", false), ("ingester", true), ("write", true)]
    {
        let rules = triggered_rules(&format!("target: {target}\n{config}"), Severity::Note);
        assert_eq!(rules.contains(&"ZONE-MISSING"), is_missing, "{target}");
    }
}
