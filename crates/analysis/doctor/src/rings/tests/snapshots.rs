//! Snapshot tests of the complete diagnosis of recorded, simulated and saved clusters. A diff of the
//! snapshots shows every effect of a change to the doctor.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::WorkloadOptions;
use ringside_testing::snapshots::{assert_sampled_snapshots, assert_snapshots};
use ringside_testing::sweep;

use super::recorded::capture::read_replay;
use super::recorded::replay;
use super::simulated::{assumptions_for, harmless_advice, query_pods};
use crate::case::ClusterInputs;
use crate::logs::{LogAnalyzer, LogReport};
use crate::rings::facts::gather;
use crate::rings::{ClusterDiagnosis, Finding, NextStep, ProcessEvidence, RingAssumptions};

pub(super) fn diagnose(processes: &[ProcessEvidence], assumptions: &RingAssumptions) -> ClusterDiagnosis {
    diagnose_with_log(processes, assumptions, None)
}

/// Diagnoses as the web UI and the CLI do.
fn diagnose_with_log(
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
    log: Option<&LogReport>,
) -> ClusterDiagnosis {
    ClusterInputs::new(processes.to_vec(), &[], log).check(assumptions).0.situation
}

/// Accumulates the diagnoses of one cluster, without repetitions.
#[derive(Default)]
struct DiagnosisSnapshot {
    text: String,
    /// The previous diagnosis, without its digits.
    last_fingerprint: String,
    /// The explanations and advice that are already in `text`, without their digits.
    written_details: BTreeSet<String>,
}

/// Removes the digits, so that a comparison of texts ignores numbers, which change from second to second.
pub(super) fn without_digits(text: &str) -> String {
    text.replace(|c: char| c.is_ascii_digit(), "")
}

/// Formats a finding's explanation, its first step and its follow-up on one line.
pub(super) fn format_finding_details(finding: &Finding) -> String {
    let (explanation, NextStep { what: step_description, command }) =
        (finding.explanation_without_warning(None), &finding.first);
    let follow_up = finding.follow_up().map_or_else(String::new, |(label, fix)| format!(" > {label}: {fix}"));
    format!("{explanation} > {step_description}: {}{follow_up}", command.as_deref().unwrap_or("-"))
}

impl DiagnosisSnapshot {
    /// Adds a diagnosis, unless it only differs from the previous one in its numbers.
    fn add(&mut self, label: impl std::fmt::Display, diagnosis: &ClusterDiagnosis) {
        let findings = diagnosis.findings.iter();
        let lines = findings.map(|finding| format!("{} {:?} {}", finding.key, finding.verdict, finding.what));
        let fingerprint = without_digits(&format!(
            "{:?} {}",
            diagnosis.verdict,
            lines.into_iter().collect::<Vec<_>>().join("\n")
        ));
        if std::mem::replace(&mut self.last_fingerprint, fingerprint.clone()) == fingerprint {
            return;
        }
        let _ = writeln!(self.text, "{label} {}: {}", diagnosis.verdict.key(), diagnosis.headline);
        for finding in &diagnosis.findings {
            let Finding { key, verdict, what: headline, since, .. } = finding;
            let headline = if *headline == diagnosis.headline { "" } else { headline };
            let since_marker = if since.is_some() { " since" } else { "" };
            let _ = writeln!(self.text, "  [{key}] {}{since_marker} {headline}", verdict.key());
            let details = format_finding_details(finding);
            if self.written_details.insert(without_digits(&details)) {
                let _ = writeln!(self.text, "    {details}");
            }
        }
        if self.written_details.insert(without_digits(&diagnosis.rests_on)) {
            let _ = writeln!(self.text, "  {}", diagnosis.rests_on);
        }
    }
}

pub(super) fn fixtures_path() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures"))
}

#[test]
fn diagnoses_of_recorded_clusters_match_their_snapshots() {
    let cases = replay::replay_paths(&fixtures_path().join("replays")).into_iter().map(|path| {
        let (replay, mut snapshot) = (read_replay(&path), DiagnosisSnapshot::default());
        for probe in &replay.probes {
            let processes = replay::responses_at(&replay, probe.at);
            snapshot
                .add(probe.at, &diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes)));
        }
        (path.file_stem().unwrap().to_string_lossy().into_owned(), snapshot.text)
    });
    assert_snapshots("doctor/recorded", cases);
}

#[test]
fn diagnoses_of_simulated_clusters_match_their_snapshots() {
    let cases = sweep::numbers(5, 40).map(|seed| (format!("seed {seed:02}"), diagnose_random_cluster(seed)));
    assert_sampled_snapshots("doctor/simulated", cases);
}

fn diagnose_random_cluster(seed: u64) -> String {
    let mut scenario = harmless_advice::random_scenario(seed, seed % 4 == 3);
    // The responses don't depend on the workload.
    scenario.options.workload = WorkloadOptions::default();
    let mut simulation = match scenario.start() {
        Ok(simulation) => simulation,
        Err(error) => return format!("not simulated: {error}"),
    };
    let mut prng = Prng::stream(seed, "said", 0);
    let is_queried: Vec<_> = simulation.pods.iter().map(|_| prng.below(3) > 0).collect();
    let mut snapshots = [DiagnosisSnapshot::default(), DiagnosisSnapshot::default()];
    for second in (10..scenario.until.0.as_secs()).step_by(13) {
        simulation.run_until(Instant::START + Duration::from_secs(second));
        for (snapshot, queries_all_pods) in snapshots.iter_mut().zip([true, false]) {
            let is_queried = |pod: u32| {
                queries_all_pods || is_queried.get(pod as usize).is_some_and(|is_selected| *is_selected)
            };
            let processes = query_pods(&mut simulation, is_queried);
            snapshot.add(second, &diagnose(&processes, &assumptions_for(&scenario)));
        }
    }
    let [full_snapshot, partial_snapshot] = snapshots;
    format!("## all asked\n{}\n## some asked\n{}", full_snapshot.text, partial_snapshot.text)
}

pub(super) fn sorted_entries(path: &Path) -> BTreeSet<PathBuf> {
    std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()).collect()
}

pub(super) fn file_name(path: &Path) -> &str {
    path.file_name().unwrap().to_str().unwrap()
}

/// Reads all saved responses in a folder and groups them by process.
fn read_processes(folder: &Path) -> Vec<ProcessEvidence> {
    let mut processes = Vec::new();
    for path in sorted_entries(folder) {
        gather::add_pages(&mut processes, file_name(&path), &std::fs::read_to_string(&path).unwrap());
    }
    processes
}

#[test]
fn diagnoses_of_saved_pages_match_their_snapshots() {
    let mut cases = Vec::new();
    for folder in sorted_entries(&fixtures_path().join("pages")).into_iter().filter(|path| path.is_dir()) {
        let mut snapshot = DiagnosisSnapshot::default();
        for path in sorted_entries(&folder) {
            let mut file_processes = Vec::new();
            gather::add_pages(
                &mut file_processes,
                file_name(&path),
                &std::fs::read_to_string(&path).unwrap(),
            );
            if !file_processes.is_empty() {
                snapshot.add(
                    file_name(&path),
                    &diagnose(&file_processes, &RingAssumptions::from_evidence([].iter(), &file_processes)),
                );
            }
        }
        let processes = read_processes(&folder);
        snapshot.add("all", &diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes)));
        cases.push((file_name(&folder).to_owned(), snapshot.text));
    }
    assert_snapshots("doctor/saved-pages", cases);
}

#[test]
fn diagnoses_of_logs_with_and_without_pages_match_their_snapshots() {
    let mut cases = Vec::new();
    for folder in sorted_entries(&fixtures_path().join("captures")).into_iter().filter(|path| path.is_dir()) {
        let mut snapshot = DiagnosisSnapshot::default();
        let mut analyzer = LogAnalyzer::new();
        for file in sorted_entries(&folder).iter().filter(|file| file_name(file).starts_with("log-")) {
            analyzer.begin_file(file_name(file));
            analyzer.feed(&std::fs::read(file).unwrap());
        }
        let report = analyzer.finish();
        snapshot.add("log", &diagnose_with_log(&[], &RingAssumptions::default(), Some(&report)));
        // Responses that were saved during the same incident have the same number in their folder's name.
        let (number, _) = file_name(&folder).split_once('_').unwrap();
        let has_same_number =
            |path: &PathBuf| file_name(path).split_once('_').is_some_and(|(prefix, _)| prefix == number);
        for pages_dir in sorted_entries(&fixtures_path().join("pages")).into_iter().filter(has_same_number) {
            let processes = read_processes(&pages_dir);
            snapshot.add(
                file_name(&pages_dir),
                &diagnose_with_log(
                    &processes,
                    &RingAssumptions::from_evidence([].iter(), &processes),
                    Some(&report),
                ),
            );
        }
        cases.push((file_name(&folder).to_owned(), snapshot.text));
    }
    assert_snapshots("doctor/saved-logs", cases);
}
