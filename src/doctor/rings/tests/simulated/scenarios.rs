//! Findings that name a scenario, and what is found in its cluster.

use std::time::Duration;

use super::{ask, assumed};
use crate::base::time::Instant;
use crate::doctor::finding::scenarios::SHOWN;
use crate::doctor::rings::judge;
use crate::sim::Simulation;
use crate::sim::experiment::catalog;

/// Only pages of several moments show that two processes write one entry in turn.
const OVER_TIME: &str = "duplicate-id";

/// Whether the pods of a scenario, asked every quarter of a minute, all or only one, give a finding that names the scenario.
fn is_found(key: &str, name: &str) -> bool {
    let scenario = catalog::find(name).unwrap();
    let mut simulation = Simulation::of(&scenario).unwrap();
    (15..=scenario.until.0.as_secs()).step_by(15).any(|at| {
        simulation.run_until(Instant::START + Duration::from_secs(at));
        let last = simulation.pods.len() as u32 - 1;
        let witnesses =
            [0..=last, 0..=0, last..=last].map(|some| ask(&mut simulation, |pod| some.contains(&pod)));
        let mut found = witnesses.iter().flat_map(|witnesses| judge(witnesses, &assumed(&scenario)).findings);
        found.any(|found| found.key == key && found.scenario.as_deref() == Some(name))
    })
}

#[test]
fn a_finding_names_a_scenario_in_which_it_is_found() {
    for (key, verdict, _, name) in SHOWN {
        assert!(catalog::find(name).is_some(), "{name}");
        assert!(*key == OVER_TIME || is_found(key, name), "{key} {}: {name}", verdict.key());
    }
    for name in ["single-replica-rf3", "two-of-three-killed", "wal-replay-blackout"] {
        assert!(is_found("service", name), "{name}");
    }
}
