//! Tests the scenarios that are built from configurations, by running them in the simulator.

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{GoDuration, Simulation, StoreKind, Target};

use super::examples::{EXAMPLES, VALID_CONFIG};
use super::snapshots::EXAMPLE_REPORTS;
use crate::{Severity, build_scenario, examine, rules};

/// Returns the number of ready pods after `seconds` of simulated time, and the total number of pods.
fn ready_pods_after(text: &str, seconds: u64) -> (usize, usize) {
    let config_scenario = build_scenario(&examine(text).unwrap()).unwrap();
    let mut simulation = Simulation::from_scenario(&config_scenario.scenario).unwrap();
    simulation.run_until(Instant::from_nanos(seconds * 1_000_000_000));
    let pod_count = config_scenario.scenario.options.groups.iter().map(|group| group.count).sum::<usize>();
    let ready_count =
        (0..pod_count).filter(|pod_index| simulation.peek_ready(*pod_index as u32).0 == 200).count();
    (ready_count, pod_count)
}

#[test]
fn every_example_runs_or_is_rejected_with_a_reason() {
    for ((rule, _), report) in EXAMPLES.iter().zip(&*EXAMPLE_REPORTS) {
        match build_scenario(report) {
            Ok(config_scenario) => {
                assert!(Simulation::from_scenario(&config_scenario.scenario).is_ok(), "{rule}")
            }
            Err(error) => assert!(!error.to_string().is_empty()),
        }
    }
}

#[test]
fn rule_to_scenario_links_are_valid() {
    for scenario_name in rules::RULES.iter().flat_map(|rule| &rule.scenario) {
        assert!(catalog::find(scenario_name).is_some(), "{scenario_name}");
    }
}

#[test]
fn a_valid_configuration_becomes_ready() {
    assert_eq!(ready_pods_after(VALID_CONFIG, 90), (3, 3));
}

#[test]
fn the_reported_deadlock_happens_and_the_fix_resolves_it() {
    let deadlocked = "deploymentMode: SingleBinary\nsingleBinary: {replicas: 3}\nloki:\n  extraMemberlistConfig:\n    abort_if_cluster_fast_join_fails: true\n";
    let report = examine(deadlocked).unwrap();
    let finding = report.findings.iter().find(|finding| finding.rule == "ABORT-DEADLOCK").unwrap();
    assert_eq!(finding.severity, Severity::Act);
    assert_eq!(ready_pods_after(deadlocked, 280).0, 0);
    let fixed = finding.fix.as_ref().unwrap().apply(deadlocked);
    assert_eq!(ready_pods_after(&fixed, 280), (3, 3));
}

#[test]
fn helm_values_are_converted_to_pod_groups() {
    let text = "deploymentMode: Distributed\ningester: {replicas: 3}\ndistributor: {replicas: 2}\nquerier: {replicas: 1}\n";
    let config_scenario = build_scenario(&examine(text).unwrap()).unwrap();
    let options = &config_scenario.scenario.options;
    let groups: Vec<_> =
        options.groups.iter().map(|group| (group.name.as_str(), group.target, group.count)).collect();
    assert_eq!(
        groups,
        [
            ("loki-ingester-zone-a", Target::Ingester, 1),
            ("loki-ingester-zone-b", Target::Ingester, 1),
            ("loki-ingester-zone-c", Target::Ingester, 1),
            ("loki-distributor", Target::Distributor, 2),
            ("loki-querier", Target::Querier, 1)
        ]
    );
    assert_eq!(options.groups[1].zones, ["zone-b"]);
    assert!(!options.dns.publish_not_ready_addresses);
    assert!(!options.lifecycler.unregister_on_shutdown && options.lifecycler.persist_tokens);
    assert_eq!(options.memberlist.join_members, ["gossip-ring"]);
}

#[test]
fn settings_are_copied_by_name() {
    let text = "common:\n  replication_factor: 5\n  ring:\n    heartbeat_period: 20s\n    heartbeat_timeout: 90s\n    kvstore: {store: etcd}\nmemberlist:\n  gossip_interval: 1s\n  notify_interval: 3s\n  join_members: [\"dns+a:7946\"]\ningester:\n  autoforget_unhealthy: true\n";
    let config_scenario = build_scenario(&examine(text).unwrap()).unwrap();
    let options = &config_scenario.scenario.options;
    assert_eq!((options.replication_factor, options.store), (5, StoreKind::Etcd));
    assert_eq!(options.lifecycler.heartbeat_period, GoDuration::secs(20));
    assert_eq!(options.lifecycler.heartbeat_timeout, GoDuration::secs(90));
    assert_eq!(options.memberlist.gossip_interval, GoDuration::secs(1));
    assert!(options.ingester.autoforget_unhealthy);
    assert!(
        config_scenario.left_out.iter().any(|text| text.contains("notify_interval")),
        "{:?}",
        config_scenario.left_out
    );
    assert_eq!(options.groups[0].count, 5, "{:?}", config_scenario.assumed);
}

#[test]
fn consecutive_join_addresses_become_pod_addresses() {
    let text = "memberlist:\n  join_members: [\"10.0.0.1:7946\", \"10.0.0.2:7946\", \"10.0.0.3:7946\"]\n";
    let options = build_scenario(&examine(text).unwrap()).unwrap().scenario.options;
    assert_eq!(options.groups[0].address, "10.0.0.1");
    assert_eq!(ready_pods_after(text, 90), (3, 3));
}

#[test]
fn too_many_pods_are_rejected() {
    let text = "deploymentMode: SingleBinary\nsingleBinary: {replicas: 20000}\n";
    assert!(build_scenario(&examine(text).unwrap()).unwrap_err().to_string().contains("10000"));
}
