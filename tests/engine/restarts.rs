//! Restarts of real Loki processes, done again in the simulator: requests fail for as many seconds.
//!
//! `tests/fixtures/restarts.json` has what was done, and between how many and how many seconds requests were refused: the
//! real cluster was asked every few seconds. Requests to a process that was down or stopping itself are left out.

use std::time::Duration;

use ringside::sim::Scenario;
use ringside::sim::experiment::rolling_update::{Rolling, What};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct Recorded {
    about: String,
    scenario: Value,
    pushes: (u64, u64),
    /// Not always asked.
    queries: Option<(u64, u64)>,
}

#[test]
fn requests_fail_for_as_many_seconds_as_when_real_processes_restarted() {
    let recorded: Vec<Recorded> = serde_json::from_str(include_str!("../fixtures/restarts.json")).unwrap();
    for Recorded { about, scenario, pushes, queries } in recorded {
        let scenario = Scenario::from_value(&scenario).unwrap();
        let rolling = Rolling { limit: Duration::from_secs(180), ..Rolling::new(scenario) };
        for seed in 1..=5 {
            let outcome = rolling.run(seed).unwrap();
            for (what, refused) in [(What::Pushes, Some(pushes)), (What::Queries, queries)] {
                let Some((least, most)) = refused else { continue };
                let seconds = outcome.fails_for(what).as_secs();
                assert!(
                    (least..=most).contains(&seconds),
                    "{about}, seed {seed}: {what:?} fail for {seconds} s, in fact for {least} to {most}; {outcome:?}"
                );
            }
        }
    }
}
