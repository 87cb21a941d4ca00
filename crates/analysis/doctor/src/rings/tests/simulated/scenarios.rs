//! Checks that the scenario to which a finding links really produces that finding.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::experiment::catalog;
use ringside_finding::scenarios::FINDING_SCENARIOS;

use super::{assumptions_for, query_pods};
use crate::rings::Verdict;
use crate::rings::tests::diagnose;
use crate::rings::tests::situations::diagnose_with_log;

/// The key of a finding that this test can't produce. It needs responses from several points in time, which
/// show two processes writing one entry in turn.
const HISTORY_FINDING_KEY: &str = "duplicate-id";

/// Whether the scenario produces a finding that has this key and links back to the scenario. Every 15
/// seconds, it diagnoses all pods together, the first pod alone and the last pod alone.
fn produces_finding(finding_key: &str, scenario_name: &str) -> bool {
    let scenario = catalog::find(scenario_name).unwrap();
    let mut simulation = scenario.start().unwrap();
    (15..=scenario.until.0.as_secs()).step_by(15).any(|second| {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        let last_pod = simulation.pods.len() as u32 - 1;
        let samples = [0..=last_pod, 0..=0, last_pod..=last_pod]
            .map(|range| query_pods(&mut simulation, |pod| range.contains(&pod)));
        let mut findings =
            samples.iter().flat_map(|processes| diagnose(processes, &assumptions_for(&scenario)).findings);
        findings
            .any(|finding| finding.key == finding_key && finding.scenario.as_deref() == Some(scenario_name))
    })
}

#[test]
fn each_linked_scenario_produces_its_finding() {
    for (kind, verdict, _, scenario_name) in FINDING_SCENARIOS {
        let finding_key = kind.key();
        assert!(catalog::find(scenario_name).is_some(), "{scenario_name}");
        assert!(
            finding_key == HISTORY_FINDING_KEY || produces_finding(finding_key, scenario_name),
            "{finding_key} {}: {scenario_name}",
            verdict.key()
        );
    }
    for scenario_name in ["single-replica-rf3", "two-of-three-killed", "wal-replay-blackout"] {
        assert!(produces_finding("service", scenario_name), "{scenario_name}");
    }
}

/// The verdict at the end of the scenario to which the finding about a log links.
fn verdict_after_scenario_of(log: &str) -> Verdict {
    let name = diagnose_with_log(&[], "log", log).findings[0].scenario.clone().unwrap();
    let scenario = catalog::find(&name).unwrap();
    let mut simulation = scenario.start().unwrap();
    simulation.run_until(Instant::START + scenario.until.0);
    diagnose(&query_pods(&mut simulation, |_| true), &assumptions_for(&scenario)).verdict
}

#[test]
fn the_scenario_of_a_failed_attempt_to_join_recovers_unless_the_log_shows_that_the_pod_never_joined() {
    let error = "failed to fast-join the memberlist cluster at startup";
    for log in [
        error,
        "fast-joining node failed",
        "memberlist fast-join failed to reach minimum required seed nodes",
    ] {
        assert_eq!(verdict_after_scenario_of(log), Verdict::Healthy, "{log}");
    }
    let never_joined = include_str!("../../../../../../../public/samples/doctor/dead-join-list.log");
    let without_end: Vec<_> = never_joined.lines().filter(|line| !line.contains("cluster failed")).collect();
    assert_eq!(verdict_after_scenario_of(&without_end.join("\n")), Verdict::Act);
}
