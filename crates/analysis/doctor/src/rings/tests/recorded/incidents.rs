//! Tests the diagnosis on the inputs that an on-call engineer has during an incident: a few log lines, and
//! the rings of the processes that still respond. The README in `tests/fixtures/nights` says what happened in
//! each case.

use std::fmt::Write as _;
use std::fs::File;
use std::path::Path;

use ringside_engine::base::time::WallTime;
use ringside_testing::snapshots::assert_snapshots;

use crate::case::ClusterInputs;
use crate::rings::tests::situations::{NOW, assert_top_finding};
use crate::rings::tests::snapshots::{file_name, fixtures_path, sorted_entries};
use crate::rings::{ClusterDiagnosis, NextStep, Verdict};

struct ExpectedDiagnosis {
    /// The name of the folder in `tests/fixtures/nights`.
    fixture: &'static str,
    verdict: Verdict,
    /// The key of the finding that supplies the headline, and the IDs of the instances that the finding
    /// names.
    top_finding: (&'static str, &'static [&'static str]),
    /// Text that the first suggested command must contain.
    command_substring: &'static str,
}

const LOST_INGESTERS: &[&str] = &["loki-ingester-1", "loki-ingester-2"];

const EXPECTED_DIAGNOSES: [ExpectedDiagnosis; 13] = [
    expected("01-two-killed", Verdict::Act, ("service", LOST_INGESTERS), "get pods -l"),
    expected("02-mild-lines", Verdict::Act, ("service", LOST_INGESTERS), "get pods -l"),
    expected("03-live-replicas", Verdict::Act, ("service", LOST_INGESTERS), "get pods -l"),
    expected(
        "04-compactor-first",
        Verdict::Act,
        ("service", &["loki-write-1", "loki-write-2"]),
        "get pods -l",
    ),
    expected("05-only-the-compactors-ring", Verdict::Act, ("log", &[]), ""),
    expected("06-errors-lost", Verdict::Act, ("service", LOST_INGESTERS), "loki-ingester-2"),
    expected("07-pods-listed", Verdict::Act, ("not-running", &["loki-ingester-1"]), "loki-ingester-1"),
    expected(
        "08-pod-described",
        Verdict::Act,
        ("not-running", &["loki-ingester-1"]),
        "describe pod loki-ingester-1 | grep -A 2 Limits",
    ),
    expected("09-grpc-port-blocked", Verdict::Act, ("unreached", LOST_INGESTERS), "nc -vz 10.42.1.12 9095"),
    expected(
        "10-gossip-port-blocked",
        Verdict::Act,
        ("split", &["loki-ingester-0", "loki-ingester-1", "loki-ingester-2"]),
        "nc -vz 10.42.1.13 7946",
    ),
    expected("11-third-clock", Verdict::Act, ("clock", &["loki-ingester-1"]), "loki-ingester-1"),
    expected(
        "12-tomorrow",
        Verdict::NoSpare,
        ("shared-address", &["loki-ingester-old-2", "loki-ingester-2"]),
        "",
    ),
    expected("13-clients-tell", Verdict::Act, ("service", &[]), ""),
];

const fn expected(
    fixture: &'static str,
    verdict: Verdict,
    top_finding: (&'static str, &'static [&'static str]),
    command_substring: &'static str,
) -> ExpectedDiagnosis {
    ExpectedDiagnosis { fixture, verdict, top_finding, command_substring }
}

/// Diagnoses all files in a folder, with the current time set to long after the incident.
fn diagnose_folder(folder: &Path) -> ClusterDiagnosis {
    let mut inputs = ClusterInputs::default();
    for file in sorted_entries(folder) {
        inputs.add_input(file_name(&file), File::open(&file).unwrap()).unwrap();
    }
    inputs.diagnose(WallTime::from_unix_secs(NOW)).situation
}

/// Renders a complete diagnosis as the user reads it.
pub(crate) fn render_diagnosis(diagnosis: &ClusterDiagnosis) -> String {
    let mut text = format!("{}: {}\n", diagnosis.verdict.title(), diagnosis.headline);
    let NextStep { what: description, command } = &diagnosis.first;
    if !description.is_empty() {
        let _ = writeln!(text, "First: {description}");
    }
    command.iter().for_each(|command| text.extend(["  ", command, "\n"]));
    diagnosis.follow_up().iter().for_each(|(label, fix)| text.extend([label, ": ", fix, "\n"]));
    for (index, finding) in diagnosis.findings.iter().enumerate() {
        let heading = if index == 0 { "Why" } else { &finding.what };
        let _ = writeln!(text, "- {heading}\n  {}", finding.explanation_without_warning(None));
        let steps = finding.steps().filter(|_| index > 0);
        steps.for_each(|(label, step)| text.extend(["  ", label, ": ", step, "\n"]));
    }
    let _ = writeln!(text, "{}", diagnosis.rests_on);
    text
}

#[test]
fn diagnoses_of_incidents_match_their_snapshots() {
    let folders = sorted_entries(&fixtures_path().join("nights")).into_iter().filter(|path| path.is_dir());
    let cases =
        folders.map(|folder| (file_name(&folder).to_owned(), render_diagnosis(&diagnose_folder(&folder))));
    assert_snapshots("doctor/nights", cases);
}

#[test]
fn incidents_get_the_expected_verdict_and_first_step() {
    for ExpectedDiagnosis { fixture, verdict, top_finding, command_substring } in EXPECTED_DIAGNOSES {
        let diagnosis = diagnose_folder(&fixtures_path().join("nights").join(fixture));
        assert_top_finding(&diagnosis, verdict, top_finding, &[]);
        let command = diagnosis.first.command.as_deref().unwrap_or_default();
        assert!(command.contains(command_substring), "{fixture}: no {command_substring:?} in {command:?}");
    }
}
