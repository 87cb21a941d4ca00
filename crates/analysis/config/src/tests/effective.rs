//! Tests how effective values are derived from explicit settings, `common`, the Helm chart and defaults.

use super::effective_text;
use super::examples::VALID_CONFIG;
use crate::{ValueOrigin, examine};

fn origin_of(text: &str, key: &str) -> ValueOrigin {
    examine(text).unwrap().get(key).unwrap().origin.clone()
}

#[test]
fn a_store_address_counts_as_a_common_ring_setting() {
    let text = "common: {ring: {kvstore: {store: consul, consul: {host: \"consul:8500\"}}}}\nmemberlist: {join_members: [a]}\n";
    assert_eq!(effective_text(&examine(text).unwrap(), "ingester.lifecycler.ring.kvstore.store"), "consul");
}

#[test]
fn join_members_sets_every_ring_store_to_memberlist() {
    let report = examine(VALID_CONFIG).unwrap();
    for key in [
        "ingester.lifecycler.ring",
        "distributor.ring",
        "compactor.compactor_ring",
        "query_scheduler.scheduler_ring",
    ] {
        assert_eq!(effective_text(&report, &format!("{key}.kvstore.store")), "memberlist");
    }
    let expected = ValueOrigin::Derived { from: "memberlist.join_members".into(), line: Some(4) };
    assert_eq!(origin_of(VALID_CONFIG, "ruler.ring.kvstore.store"), expected);
    assert_eq!(effective_text(&report, "ingester.lifecycler.heartbeat_period"), "5s");
    assert_eq!(effective_text(&report, "compactor.compactor_ring.heartbeat_period"), "15s");
}

#[test]
fn any_key_in_common_ring_applies_the_whole_section() {
    let text = "common:\n  ring:\n    instance_availability_zone: a\nmemberlist:\n  join_members: [a]\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "ingester.lifecycler.ring.kvstore.store"), "consul");
    assert_eq!(effective_text(&report, "ingester.lifecycler.heartbeat_period"), "15s");
    assert_eq!(effective_text(&report, "distributor.ring.heartbeat_period"), "15s");
    assert_eq!(effective_text(&report, "ingester.lifecycler.availability_zone"), "a");
    let expected =
        ValueOrigin::Derived { from: "common.ring.instance_availability_zone".into(), line: Some(3) };
    assert_eq!(origin_of(text, "ingester.lifecycler.availability_zone"), expected);
}

#[test]
fn ring_specific_settings_override_common_ring() {
    let text = "common:\n  ring:\n    heartbeat_period: 20s\n    kvstore: {store: etcd}\ningester:\n  lifecycler:\n    heartbeat_period: 7s\n    ring: {kvstore: {store: inmemory}}\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "ingester.lifecycler.heartbeat_period"), "7s");
    assert_eq!(effective_text(&report, "ingester.lifecycler.ring.kvstore.store"), "inmemory");
    assert_eq!(effective_text(&report, "distributor.ring.heartbeat_period"), "20s");
    assert_eq!(effective_text(&report, "distributor.ring.kvstore.store"), "etcd");
}

#[test]
fn explicit_defaults_in_common_ring_have_no_effect() {
    let text = "common:\n  ring:\n    heartbeat_period: 15s\n    kvstore:\n      store: consul\n      prefix: collectors/\nmemberlist:\n  join_members: [a]\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "ingester.lifecycler.ring.kvstore.store"), "memberlist");
    assert_eq!(effective_text(&report, "ingester.lifecycler.heartbeat_period"), "5s");
}

#[test]
fn rings_copy_the_ingester_ring_without_common_ring_or_join_members() {
    let text = "ingester:\n  lifecycler:\n    ring:\n      kvstore:\n        store: inmemory\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "distributor.ring.kvstore.store"), "inmemory");
    assert_eq!(effective_text(&report, "compactor.compactor_ring.heartbeat_period"), "5s");
}

#[test]
fn the_replication_factor_comes_from_common() {
    let report = examine("common:\n  replication_factor: 1\n").unwrap();
    assert_eq!(effective_text(&report, "ingester.lifecycler.ring.replication_factor"), "1");
    assert_eq!(effective_text(&report, "common.ring.replication_factor"), "3");
}

#[test]
fn tokens_files_are_under_the_path_prefix() {
    let report = examine("common:\n  persist_tokens: true\n  path_prefix: /data\n").unwrap();
    assert_eq!(effective_text(&report, "ingester.lifecycler.tokens_file_path"), "/data/ingester.tokens");
}

#[test]
fn anchors_and_merge_keys_are_followed() {
    let text =
        "x: &ring\n  kvstore: {store: etcd}\ncommon:\n  ring:\n    <<: *ring\n    heartbeat_period: 9s\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "distributor.ring.kvstore.store"), "etcd");
    assert_eq!(effective_text(&report, "distributor.ring.heartbeat_period"), "9s");
}

#[test]
fn chart_settings_appear_in_the_effective_values() {
    let text = "deploymentMode: Distributed\ningester: {replicas: 4}\nloki:\n  commonConfig: {replication_factor: 3}\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "ingester.replicas"), "6");
    assert_eq!(effective_text(&report, "ingester.lifecycler.unregister_on_shutdown"), "false");
    assert_eq!(effective_text(&report, "ingester.lifecycler.ring.kvstore.store"), "memberlist");
    assert_eq!(effective_text(&report, "common.path_prefix"), "/var/loki");
    let templated_report =
        examine("loki:\n  config: |\n    auth_enabled: {{ .Values.a }}\nwrite: {replicas: 3}\n").unwrap();
    assert_eq!(effective_text(&templated_report, "common.replication_factor"), "?");
    let structured_values = "loki:\n  structuredConfig:\n    memberlist: {cluster_label: a}\n  extraMemberlistConfig: {cluster_label: b}\nwrite: {replicas: 3}\n";
    assert_eq!(effective_text(&examine(structured_values).unwrap(), "memberlist.cluster_label"), "a");
}

#[test]
fn subchart_values_are_found_in_a_parent_chart() {
    let text = "loki:\n  deploymentMode: SingleBinary\n  singleBinary:\n    replicas: 1\n  loki:\n    auth_enabled: false\n";
    let report = examine(text).unwrap();
    assert_eq!(effective_text(&report, "singleBinary.replicas"), "1");
    assert!(report.findings.iter().any(|finding| finding.rule == "RF-REPLICAS"));
}

#[test]
fn only_requests_that_lack_a_quorum_are_reported_as_failing() {
    let finding_text = |ingester_count: usize, replication_factor: usize| {
        let text = format!(
            "deploymentMode: SimpleScalable\nwrite: {{replicas: {ingester_count}}}\n\
             loki: {{commonConfig: {{replication_factor: {replication_factor}}}}}\n"
        );
        let findings = examine(&text).unwrap().findings;
        let finding = findings.into_iter().find(|finding| matches!(finding.rule, "RF-REPLICAS" | "RF-SLACK"));
        finding.map(|finding| finding.what + " " + &finding.why).unwrap()
    };
    for (ingester_count, replication_factor, mentions_queries, has_no_spare) in [
        (1, 3, true, false),
        (1, 2, false, false),
        (2, 3, true, true),
        (3, 4, false, true),
        (4, 5, true, false),
    ] {
        let message = finding_text(ingester_count, replication_factor);
        assert_eq!(
            (message.contains("quer"), message.contains("losing")),
            (mentions_queries, has_no_spare),
            "{message}"
        );
    }
}
