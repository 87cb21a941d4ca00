//! Snapshots of the complete diagnosis of recorded, simulated and saved clusters. Their diff shows every
//! effect of a change to the doctor.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::recorded::capture::read_replay;
use super::recorded::replay;
use super::simulated::{assumptions_for, harmless_advice, query_pods};
use crate::base::kept::assert_kept;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::doctor::logs::LogDecoder;
use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{
    ClusterDiagnosis, Finding, NextStep, ProcessEvidence, RingAssumptions, diagnose, diagnose_all,
};
use crate::sim::{Simulation, WorkloadOptions};

/// Accumulates the diagnoses of one cluster after another, without repetitions.
#[derive(Default)]
struct Snapshot {
    text: String,
    /// The previous diagnosis, without its digits.
    last: String,
    /// Explanations and advice that are already in `text`.
    seen: BTreeSet<String>,
}

/// Numbers change from second to second, so they are ignored when texts are compared.
pub(super) fn without_digits(text: &str) -> String {
    text.replace(|c: char| c.is_ascii_digit(), "")
}

/// Formats a finding's explanation, its first step and its follow-up on one line.
pub(super) fn format_reason(finding: &Finding) -> String {
    let (explanation, NextStep { what, command }) = (finding.reason_without(None), &finding.first);
    let follow_up = finding.follow_up().map_or_else(String::new, |(label, fix)| format!(" > {label}: {fix}"));
    format!("{explanation} > {what}: {}{follow_up}", command.as_deref().unwrap_or("-"))
}

impl Snapshot {
    fn begin(&mut self, name: &str) {
        self.last.clear();
        let _ = writeln!(self.text, "\n## {name}");
    }

    /// Adds a diagnosis, unless it only differs from the previous one in its numbers.
    fn add(&mut self, at: impl std::fmt::Display, diagnosis: &ClusterDiagnosis) {
        let findings = diagnosis.findings.iter();
        let lines = findings.map(|finding| format!("{} {:?} {}", finding.key, finding.verdict, finding.what));
        let fingerprint = without_digits(&format!(
            "{:?} {}",
            diagnosis.verdict,
            lines.into_iter().collect::<Vec<_>>().join("\n")
        ));
        if std::mem::replace(&mut self.last, fingerprint.clone()) == fingerprint {
            return;
        }
        let _ = writeln!(self.text, "{at} {}: {}", diagnosis.verdict.key(), diagnosis.headline);
        for finding in &diagnosis.findings {
            let Finding { key, verdict, what, since, .. } = finding;
            let what = if *what == diagnosis.headline { "" } else { what };
            let since = if since.is_some() { " since" } else { "" };
            let _ = writeln!(self.text, "  [{key}] {}{since} {what}", verdict.key());
            let details = format_reason(finding);
            if self.seen.insert(without_digits(&details)) {
                let _ = writeln!(self.text, "    {details}");
            }
        }
        if self.seen.insert(without_digits(&diagnosis.rests_on)) {
            let _ = writeln!(self.text, "  {}", diagnosis.rests_on);
        }
    }
}

pub(super) fn fixtures() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures"))
}

/// Compares `text` with its snapshot. With `RINGSIDE_WRITE_SAID` set, writes the snapshot instead.
#[track_caller]
pub(super) fn assert_diagnosis_snapshot(name: &str, text: &str) {
    assert_kept(text, &format!("said/{name}"), "RINGSIDE_WRITE_SAID", "same_is_said");
}

#[test]
fn of_recorded_clusters_the_same_is_said_as_before() {
    let mut snapshot = Snapshot::default();
    for path in replay::replay_paths(&fixtures().join("replays")) {
        snapshot.begin(&path.file_stem().unwrap().to_string_lossy());
        let replay = read_replay(&path);
        for probe in &replay.probes {
            let processes = replay::query_all(&replay, probe.at);
            snapshot
                .add(probe.at, &diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes)));
        }
    }
    assert_diagnosis_snapshot("recorded", &snapshot.text);
}

#[test]
fn of_simulated_clusters_the_same_is_said_as_before() {
    const SEEDS: u64 = 40;

    let mut snapshots = [Snapshot::default(), Snapshot::default()];
    for seed in 0..SEEDS {
        let mut scenario = harmless_advice::random_scenario(seed, seed % 4 == 3);
        // Pages don't depend on the workload.
        scenario.options.workload = WorkloadOptions::default();
        let Ok(mut simulation) = Simulation::from_scenario(&scenario) else { continue };
        let mut prng = Prng::stream(seed, "said", 0);
        let is_queried: Vec<_> = simulation.pods.iter().map(|_| prng.below(3) > 0).collect();
        snapshots.iter_mut().for_each(|snapshot| snapshot.begin(&format!("seed {seed}")));
        for at in (10..scenario.until.0.as_secs()).step_by(13) {
            simulation.run_until(Instant::START + Duration::from_secs(at));
            for (snapshot, is_all) in snapshots.iter_mut().zip([true, false]) {
                let is_queried =
                    |pod: u32| is_all || is_queried.get(pod as usize).is_some_and(|is_queried| *is_queried);
                let processes = query_pods(&mut simulation, is_queried);
                snapshot.add(at, &diagnose(&processes, &assumptions_for(&scenario)));
            }
        }
    }
    assert_diagnosis_snapshot("simulated-all-asked", &snapshots[0].text);
    assert_diagnosis_snapshot("simulated-some-asked", &snapshots[1].text);
}

pub(super) fn sorted_entries(path: &Path) -> BTreeSet<PathBuf> {
    std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()).collect()
}

pub(super) fn file_name(path: &Path) -> &str {
    path.file_name().unwrap().to_str().unwrap()
}

/// Reads all pages in a folder and groups them by process.
fn pages_in(folder: &Path) -> Vec<ProcessEvidence> {
    let mut processes = Vec::new();
    for page in sorted_entries(folder) {
        gather::add_pages(&mut processes, file_name(&page), &std::fs::read_to_string(&page).unwrap());
    }
    processes
}

#[test]
fn of_saved_pages_the_same_is_said_as_before() {
    let mut snapshot = Snapshot::default();
    for folder in sorted_entries(&fixtures().join("pages")).into_iter().filter(|path| path.is_dir()) {
        snapshot.begin(file_name(&folder));
        for page in sorted_entries(&folder) {
            let mut single = Vec::new();
            gather::add_pages(&mut single, file_name(&page), &std::fs::read_to_string(&page).unwrap());
            if !single.is_empty() {
                snapshot.add(
                    file_name(&page),
                    &diagnose(&single, &RingAssumptions::from_evidence([].iter(), &single)),
                );
            }
        }
        let processes = pages_in(&folder);
        snapshot.add("all", &diagnose(&processes, &RingAssumptions::from_evidence([].iter(), &processes)));
    }
    assert_diagnosis_snapshot("saved", &snapshot.text);
}

#[test]
fn of_logs_with_and_without_pages_the_same_is_said_as_before() {
    let mut snapshot = Snapshot::default();
    for folder in sorted_entries(&fixtures().join("captures")).into_iter().filter(|path| path.is_dir()) {
        snapshot.begin(file_name(&folder));
        let mut log = LogDecoder::new();
        for file in sorted_entries(&folder).iter().filter(|file| file_name(file).starts_with("log-")) {
            log.begin_file(file_name(file));
            log.feed(&std::fs::read(file).unwrap());
        }
        let report = log.finish();
        snapshot.add("log", &diagnose_all(&[], &RingAssumptions::default(), Some(&report), &[]));
        // Pages that were saved in the same situation have the same number in their folder's name.
        let (number, _) = file_name(&folder).split_once('_').unwrap();
        let has_same_number =
            |path: &PathBuf| file_name(path).split_once('_').is_some_and(|(prefix, _)| prefix == number);
        for pages in sorted_entries(&fixtures().join("pages")).into_iter().filter(has_same_number) {
            let processes = pages_in(&pages);
            snapshot.add(
                file_name(&pages),
                &diagnose_all(
                    &processes,
                    &RingAssumptions::from_evidence([].iter(), &processes),
                    Some(&report),
                    &[],
                ),
            );
        }
    }
    assert_diagnosis_snapshot("logs", &snapshot.text);
}
