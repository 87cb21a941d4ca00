//! Shares the current instant of a run, and checks that it is the same where it is opened.

use super::Shared;
use crate::sim::Advance;
use crate::simulator::Branch;

/// The result of comparing fingerprints.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FingerprintCheck {
    /// The run is identical.
    Same(u64),
    /// Something happened differently, so this is another version.
    Other {
        /// The fingerprint in the link.
        shared: u64,
        /// The fingerprint here.
        here: u64,
    },
}

impl Shared {
    /// The run at its cursor, after all events at this instant, and the heartbeat that is followed there.
    pub fn of(branch: &Branch) -> Self {
        let fingerprint = Some(fingerprint(branch));
        let follow = branch.simulation().world.followed.as_ref().map(|heartbeat| heartbeat.id.to_string());
        Self { at: branch.now(), follow, fingerprint, ..Self::new(branch.scenario()) }
    }
}

impl FingerprintCheck {
    /// Compares a run at the shared instant with the link.
    pub fn of(branch: &Branch, shared: u64) -> Self {
        let here = fingerprint(branch);
        if shared == here { Self::Same(here) } else { Self::Other { shared, here } }
    }
}

fn fingerprint(branch: &Branch) -> u64 {
    let mut simulation = branch.simulation().clone();
    while simulation.advance(branch.now(), u64::MAX) == Advance::OutOfBudget {}
    simulation.fingerprint()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::Instant;
    use crate::sim::Command;
    use crate::sim::experiment::catalog;
    use crate::simulator::Laboratory;
    use crate::simulator::tests::go_to;

    fn opened(shared: &Shared) -> Laboratory {
        let mut laboratory = Laboratory::new(shared.scenario.clone()).unwrap();
        go_to(&mut laboratory, shared.at);
        laboratory
    }

    fn secs(secs: u64) -> Instant {
        Instant::START + std::time::Duration::from_secs(secs)
    }

    #[test]
    fn what_was_done_by_hand_is_the_same_run_where_the_link_is_opened() {
        let mut laboratory = Laboratory::new(catalog::find("healthy-3").unwrap()).unwrap();
        go_to(&mut laboratory, secs(20));
        laboratory.act(vec![Command::Kill { pod: "loki-1".into(), dark: false }]).unwrap();
        go_to(&mut laboratory, secs(40));
        go_to(&mut laboratory, secs(33));
        laboratory.act(vec![Command::Loss { millionths: 500_000 }]).unwrap();
        go_to(&mut laboratory, secs(70));
        for _ in 0..5 {
            laboratory.step();
            let shared = Shared::of(laboratory.current());
            let link = shared.to_link().unwrap();
            let there = Shared::from_link(&link).unwrap().unwrap();
            assert_eq!(there, shared);
            let fingerprint = shared.fingerprint.unwrap();
            let there = opened(&there);
            assert_eq!(
                FingerprintCheck::of(there.current(), fingerprint),
                FingerprintCheck::Same(fingerprint)
            );
            let other = FingerprintCheck::Other { shared: 7, here: fingerprint };
            assert_eq!(FingerprintCheck::of(there.current(), 7), other);
        }
    }

    #[test]
    fn a_scenario_that_came_with_the_page_is_called_by_its_name() {
        for scenario in catalog::all() {
            let name = scenario.name.clone();
            let laboratory = Laboratory::new(scenario).unwrap();
            let link = Shared::of(laboratory.current()).to_link().unwrap();
            assert!(link.starts_with(&format!("scenario={name}&seed=1&t=0s&fp=")), "{link}");
        }
    }
}
