//! Creates a permalink to a run's current instant, and uses a fingerprint to check that the opened run is
//! identical.

use ringside_engine::sim::AdvanceResult;

use super::RunLink;
use crate::Branch;

/// The result of comparing fingerprints.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FingerprintCheck {
    /// The run is identical.
    Same(u64),
    /// The run differs, which means that the link comes from another version of Ringside.
    Other {
        /// The fingerprint in the link.
        shared: u64,
        /// The fingerprint of the local run.
        here: u64,
    },
}

impl RunLink {
    /// A permalink to the branch's current instant, after all events at that instant. If a heartbeat is being
    /// followed, the permalink follows it as well.
    pub fn from_branch(branch: &Branch) -> Self {
        let fingerprint = Some(branch_fingerprint(branch));
        let follow = branch.simulation().world.followed.as_ref().map(|heartbeat| heartbeat.id.to_string());
        Self { at: branch.now(), follow, fingerprint, ..Self::new(branch.scenario()) }
    }
}

impl FingerprintCheck {
    /// Compares a run at the shared instant with the fingerprint from the link.
    pub fn compare(branch: &Branch, expected: u64) -> Self {
        let actual = branch_fingerprint(branch);
        if expected == actual { Self::Same(actual) } else { Self::Other { shared: expected, here: actual } }
    }
}

fn branch_fingerprint(branch: &Branch) -> u64 {
    let mut simulation = branch.simulation().clone();
    while simulation.advance(branch.now(), u64::MAX) == AdvanceResult::OutOfBudget {}
    simulation.fingerprint()
}

#[cfg(test)]
mod tests {
    use ringside_engine::base::time::Instant;
    use ringside_engine::sim::Command;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::Simulator;
    use crate::share::RunLink;
    use crate::tests::go_to;

    fn open_permalink(permalink: &RunLink) -> Simulator {
        let mut simulator = Simulator::new(permalink.scenario.clone()).unwrap();
        go_to(&mut simulator, permalink.at);
        simulator
    }

    fn at_secs(secs: u64) -> Instant {
        Instant::START + std::time::Duration::from_secs(secs)
    }

    #[test]
    fn a_link_reproduces_a_run_with_manual_actions() {
        let mut simulator = Simulator::new(catalog::find("healthy-3").unwrap()).unwrap();
        go_to(&mut simulator, at_secs(20));
        simulator.apply_commands(vec![Command::Kill { pod: "loki-1".into(), dark: false }]).unwrap();
        go_to(&mut simulator, at_secs(40));
        go_to(&mut simulator, at_secs(33));
        simulator.apply_commands(vec![Command::Loss { millionths: 500_000 }]).unwrap();
        go_to(&mut simulator, at_secs(70));
        for _ in 0..5 {
            simulator.step();
            let permalink = RunLink::from_branch(simulator.current());
            let link = permalink.to_query_string().unwrap();
            let parsed = RunLink::from_query_string(&link).unwrap().unwrap();
            assert_eq!(parsed, permalink);
            let fingerprint = permalink.fingerprint.unwrap();
            let reopened = open_permalink(&parsed);
            assert_eq!(
                FingerprintCheck::compare(reopened.current(), fingerprint),
                FingerprintCheck::Same(fingerprint)
            );
            let mismatch = FingerprintCheck::Other { shared: 7, here: fingerprint };
            assert_eq!(FingerprintCheck::compare(reopened.current(), 7), mismatch);
        }
    }

    #[test]
    fn a_built_in_scenario_is_linked_by_name() {
        for scenario in catalog::all() {
            let name = scenario.name.clone();
            let simulator = Simulator::new(scenario).unwrap();
            let link = RunLink::from_branch(simulator.current()).to_query_string().unwrap();
            assert!(link.starts_with(&format!("scenario={name}&seed=1&t=0s&fp=")), "{link}");
        }
    }
}
