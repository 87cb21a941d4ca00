//! Replays captures of real Loki processes in the simulator.
//!
//! Each folder of `tests/fixtures/captures` has a scenario that does to the simulator what was done to Loki,
//! the ring-related lines that each process logged, and observations at certain times. Loki's modules start
//! and stop concurrently, so the lines of its threads interleave differently every time. The test compares
//! the order within each thread, and a few orderings that hold across threads.
//!
//! A capture is only one of many random outcomes: tokens decide which compactor leads, and gossip ticks
//! decide which members know each other at a given time. So a capture counts as reproduced if there is a seed
//! with which the simulator does everything as Loki did.

mod known_differences;
mod line;
mod observations;
mod run;
mod threads;

use std::fs;
use std::path::{Path, PathBuf};

use known_differences::KNOWN_DIFFERENCES;
use observations::{Observation, find_mismatches};
use ringside_engine::sim::Scenario;
use run::ProcessLogs;

/// The number of seeds to try for each capture, counting up from the scenario's own seed.
const MAX_SEEDS: u64 = 60;

/// The result of replaying a capture with one seed.
#[derive(Debug)]
struct ReplayResult {
    seed: u64,
    /// For each entry of `KNOWN_DIFFERENCES`, whether this replay had that difference.
    known_differences_found: Vec<bool>,
    /// The remaining differences, in the logs and in the observations.
    differences: Vec<String>,
}

#[test]
fn simulator_reproduces_the_behaviour_and_logs_of_every_capture() {
    let mut use_counts = vec![0; KNOWN_DIFFERENCES.len()];
    let mut failures = Vec::new();
    for folder in capture_folders() {
        let name = folder.file_name().unwrap().to_str().unwrap().to_owned();
        let result = best_replay(&name, &folder);
        println!("{name}: seed {}, {} differences", result.seed, result.differences.len());
        use_counts
            .iter_mut()
            .zip(&result.known_differences_found)
            .for_each(|(count, was_applied)| *count += usize::from(*was_applied));
        failures
            .extend(result.differences.iter().map(|line| format!("{name}, seed {}: {line}", result.seed)));
    }
    for (count, difference) in use_counts.iter().zip(KNOWN_DIFFERENCES) {
        println!("{count} captures differ in {}: {}", difference.description, difference.reason);
        if *count == 0 {
            failures.push(format!("an explanation explains nothing: {}", difference.description));
        }
    }
    assert!(failures.is_empty(), "{} faults:\n{}", failures.len(), failures.join("\n"));
}

fn capture_folders() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fixtures/captures");
    let mut folders: Vec<_> = fs::read_dir(root).unwrap().map(|entry| entry.unwrap().path()).collect();
    folders.retain(|folder| folder.is_dir());
    folders.sort();
    assert_eq!(folders.len(), 14);
    folders
}

/// Returns the replay with the first seed that has no differences, or else the one with the fewest.
fn best_replay(name: &str, folder: &Path) -> ReplayResult {
    let read = |file: &str| fs::read_to_string(folder.join(file)).unwrap();
    let scenario = Scenario::parse(&read("scenario.json")).unwrap_or_else(|error| panic!("{name}: {error}"));
    let observations: Vec<Observation> = serde_json::from_str(&read("moments.json")).unwrap();
    let mut best: Option<ReplayResult> = None;
    for seed in scenario.seed..scenario.seed + MAX_SEEDS {
        let result = replay_capture(name, folder, &Scenario { seed, ..scenario.clone() }, &observations);
        let is_exact = result.differences.is_empty();
        if best.as_ref().is_none_or(|best| result.differences.len() < best.differences.len()) {
            best = Some(result);
        }
        if is_exact {
            break;
        }
    }
    best.unwrap()
}

fn replay_capture(
    name: &str,
    folder: &Path,
    scenario: &Scenario,
    observations: &[Observation],
) -> ReplayResult {
    let mut simulation = scenario.start().unwrap_or_else(|error| panic!("{name}: {error}"));
    let mut differences = find_mismatches(observations, &mut simulation, scenario.until);
    let mut all_logs = ProcessLogs::load_all(name, folder, &simulation);
    let known_differences_found =
        KNOWN_DIFFERENCES.iter().map(|difference| (difference.normalize)(&mut all_logs)).collect();
    differences.extend(all_logs.iter().flat_map(ProcessLogs::differences));
    ReplayResult { seed: scenario.seed, known_differences_found, differences }
}
