//! Runs every built-in scenario.

use ringside_engine::sim::experiment::catalog;

/// The fingerprint of each built-in scenario with its default seed. Links contain these
/// fingerprints, so they must not change.
const FINGERPRINTS: &str = include_str!("../../../../../tests/stored/expected/built-in.txt");

const DEFAULT_SEED_COUNT: u64 = 3;

/// Runs `DEFAULT_SEED_COUNT` seeds, unless the environment variable `RINGSIDE_SEEDS` gives another
/// number.
#[test]
fn scenario_expectations_hold_for_every_seed() {
    let seeds = std::env::var("RINGSIDE_SEEDS").map_or(DEFAULT_SEED_COUNT, |seeds| seeds.parse().unwrap());
    for scenario in catalog::all() {
        for seed in 1..=seeds {
            let mut seeded = scenario.clone();
            seeded.seed = seed;
            let report = seeded.run().unwrap();
            assert!(report.is_as_expected(), "seed {seed}: {}", report.to_text());
            if seed == scenario.seed {
                let actual = format!("{} {:016x}", scenario.name, report.simulation.fingerprint());
                assert!(FINGERPRINTS.lines().any(|line| line == actual), "now {actual}");
            }
        }
    }
}

#[test]
fn every_scenario_has_one_fingerprint_and_a_tested_default_seed() {
    let mut fingerprinted_names: Vec<_> =
        FINGERPRINTS.lines().map(|line| line.split_once(' ').unwrap().0).collect();
    let mut built_in_names: Vec<_> = catalog::names().collect();
    fingerprinted_names.sort_unstable();
    built_in_names.sort_unstable();
    assert_eq!(fingerprinted_names, built_in_names);
    for scenario in catalog::all() {
        assert!((1..=DEFAULT_SEED_COUNT).contains(&scenario.seed), "{}", scenario.name);
    }
}
