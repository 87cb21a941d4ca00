//! Tests small inputs of a few lines each, as users paste them. Each case in `tests/fixtures/inputs` starts
//! with a line that lists what its output must contain: the verdict, the key of a finding, names or commands.
//! Text after `never:` must not appear. Our own phrases are left to the snapshots.

use std::fmt::Write as _;
use std::fs;

use ringside_engine::base::time::WallTime;
use ringside_testing::snapshots::assert_snapshots;

use super::recorded::incidents::render_diagnosis;
use super::situations::{NOW, finding_keys};
use super::snapshots::{file_name, fixtures_path, sorted_entries};
use crate::case::ClusterInputs;
use crate::rings::Verdict;

/// A test case together with its diagnosis.
struct DiagnosedInput {
    title: String,
    expected: String,
    verdict: Verdict,
    finding_keys: Vec<&'static str>,
    output: String,
}

fn diagnose_inputs() -> Vec<DiagnosedInput> {
    let mut cases = Vec::new();
    for file in sorted_entries(&fixtures_path().join("inputs")) {
        let text = fs::read_to_string(&file).unwrap();
        for input in text.split("## ").skip(1) {
            let (title, rest) = input.split_once('\n').unwrap();
            let (expected, input) = rest.split_once('\n').unwrap();
            let mut inputs = ClusterInputs::default();
            inputs.add_input("pasted text", input.trim_end().as_bytes()).unwrap();
            let diagnosis = inputs.diagnose(WallTime::from_unix_secs(NOW)).situation;
            cases.push(DiagnosedInput {
                title: format!("{} {title}", file_name(&file).trim_end_matches(".txt")),
                expected: expected.trim_start_matches("> ").to_owned(),
                verdict: diagnosis.verdict,
                finding_keys: finding_keys(&diagnosis),
                output: render_diagnosis(&diagnosis),
            });
        }
    }
    cases
}

#[test]
fn diagnoses_of_small_inputs_match_their_snapshots() {
    assert_snapshots("doctor/inputs", diagnose_inputs().into_iter().map(|input| (input.title, input.output)));
}

#[test]
fn small_inputs_get_the_expected_diagnosis() {
    let mut failures = String::new();
    for DiagnosedInput { title, expected, verdict, finding_keys: keys, output } in diagnose_inputs() {
        let is_satisfied = |part: &&str| match part.strip_prefix("never: ") {
            Some(forbidden) => !output.contains(forbidden),
            None => *part == verdict.key() || keys.contains(part) || output.contains(*part),
        };
        for part in expected.split(" | ").filter(|part| !is_satisfied(part)) {
            let _ = writeln!(failures, "## {title}: {part}\n{output}");
        }
    }
    assert!(failures.is_empty(), "\n{failures}");
}
