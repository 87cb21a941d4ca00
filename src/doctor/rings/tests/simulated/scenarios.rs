//! Checks that the scenario to which a finding links really produces that finding.

use std::time::Duration;

use super::{assumptions_for, query_pods};
use crate::base::time::Instant;
use crate::doctor::finding::scenarios::FINDING_SCENARIOS;
use crate::doctor::rings::diagnose;
use crate::sim::Simulation;
use crate::sim::experiment::catalog;

/// The key of the finding that needs responses from several points in time, which show two processes writing
/// one entry in turn.
const NEEDS_HISTORY: &str = "duplicate-id";

/// Whether the scenario produces a finding with this key that links back to it, when all pods or a single pod
/// are queried every 15 seconds.
fn produces_finding(key: &str, name: &str) -> bool {
    let scenario = catalog::find(name).unwrap();
    let mut simulation = Simulation::from_scenario(&scenario).unwrap();
    (15..=scenario.until.0.as_secs()).step_by(15).any(|second| {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        let last = simulation.pods.len() as u32 - 1;
        let samples = [0..=last, 0..=0, last..=last]
            .map(|range| query_pods(&mut simulation, |pod| range.contains(&pod)));
        let mut findings =
            samples.iter().flat_map(|processes| diagnose(processes, &assumptions_for(&scenario)).findings);
        findings.any(|finding| finding.key == key && finding.scenario.as_deref() == Some(name))
    })
}

#[test]
fn each_linked_scenario_produces_its_finding() {
    for (key, verdict, _, name) in FINDING_SCENARIOS {
        assert!(catalog::find(name).is_some(), "{name}");
        assert!(*key == NEEDS_HISTORY || produces_finding(key, name), "{key} {}: {name}", verdict.key());
    }
    for name in ["single-replica-rf3", "two-of-three-killed", "wal-replay-blackout"] {
        assert!(produces_finding("service", name), "{name}");
    }
}
