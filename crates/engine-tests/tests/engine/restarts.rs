//! Replays restarts of real Loki processes in the simulator, and checks that requests fail for as long as
//! they did in the real cluster.
//!
//! `tests/fixtures/restarts.json` has each scenario, with a lower and an upper bound on the seconds during
//! which requests failed. Only bounds are known because the real cluster was probed every few seconds.
//! Requests to a process that was itself down or stopping are left out.

use std::time::Duration;

use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::rolling_update::{RequestKind, RolloutRun};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct RecordedRestart {
    /// A description of the restart.
    about: String,
    scenario: Value,
    /// The minimum and maximum number of seconds during which pushes failed.
    pushes: (u64, u64),
    /// The minimum and maximum number of seconds during which queries failed; `None` if queries weren't
    /// probed.
    queries: Option<(u64, u64)>,
}

#[test]
fn requests_fail_for_as_many_seconds_as_when_real_processes_restarted() {
    let recorded: Vec<RecordedRestart> =
        serde_json::from_str(include_str!("../../../../tests/fixtures/restarts.json")).unwrap();
    for RecordedRestart { about: description, scenario, pushes, queries } in recorded {
        let scenario = Scenario::from_value(&scenario).unwrap();
        let rollout = RolloutRun { limit: Duration::from_secs(180), ..RolloutRun::new(scenario) };
        for seed in 1..=5 {
            let outcome = rollout.run(seed).unwrap();
            for (kind, failure_bounds) in
                [(RequestKind::Pushes, Some(pushes)), (RequestKind::Queries, queries)]
            {
                let Some((min_secs, max_secs)) = failure_bounds else { continue };
                let seconds = outcome.failure_duration(kind).as_secs();
                assert!(
                    (min_secs..=max_secs).contains(&seconds),
                    "{description}, seed {seed}: {kind:?} fail for {seconds} s, in fact for {min_secs} to {max_secs}; {outcome:?}"
                );
            }
        }
    }
}
