//! End-to-end tests of the log doctor: sample lines of every catalogue entry, recorded processes, simulated
//! clusters, and hostile input.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod captures;
mod catalogue;
mod causes;
mod clients;
mod commands;
mod exports;
mod false_alarms;
mod formats;
mod fragments;
mod hostile;
mod long;
mod mistakes;
mod mutations;
mod oracle;
mod outages;
mod pasted;
mod pieces;
mod scenarios;
mod shuffled;
mod starts;
mod truth;
mod verdicts;

use std::cell::RefCell;
use std::path::PathBuf;

use ringside_doctor::logs::catalogue::Catalogue;
use ringside_doctor::logs::{Incident, LogAnalyzer, LogReport, ObservedLine};
use ringside_finding::Urgency;
use ringside_testing::sweep;

fn fixture_path(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fixtures/doctor").join(name)
}

fn seeds(full_count: u64) -> std::ops::Range<u64> {
    sweep::seeds(full_count.div_ceil(4), full_count)
}

/// Analyzes one text as a file called `log`.
fn analyze_log(text: &str) -> LogReport {
    analyze_in_chunks(&[("log", text.as_bytes())], usize::MAX).0
}

/// Analyzes files in chunks of `chunk_size` bytes. Returns the report, and the line number, catalogue entry
/// ID and verdict of each observed line.
fn analyze_in_chunks(
    files: &[(&str, &[u8])],
    chunk_size: usize,
) -> (LogReport, Vec<(u64, Option<String>, Urgency)>) {
    let observed = RefCell::new(Vec::<ObservedLine>::new());
    let mut analyzer = LogAnalyzer::with_observer(|line| observed.borrow_mut().push(line));
    for (name, bytes) in files {
        analyzer.begin_file(name);
        bytes.chunks(chunk_size.min(bytes.len().max(1))).for_each(|chunk| analyzer.feed(chunk));
    }
    let (report, verdicts) = analyzer.finish_with_verdicts();
    let entry_id =
        |line: ObservedLine| line.entry.map(|entry| Catalogue::embedded().entries[entry as usize].id.clone());
    let lines =
        observed.borrow().iter().map(|line| (line.line, entry_id(*line), verdicts.for_line(*line))).collect();
    (report, lines)
}

/// The summary at the top of a report: the headline, the first thing to check, and the reason.
fn summary_text(report: &LogReport) -> String {
    let check = report.incidents.first().map_or("", |first| first.check.as_str());
    format!("{} First: {check} {}", report.headline, report.explanation_and_advice())
}

/// Checks the verdict and the ID of the most urgent incident, and that the summary mentions all `facts`, such
/// as names, settings and commands. A fact is never a phrase of ours: those belong in `assert_wording`.
#[track_caller]
fn assert_report(report: &LogReport, verdict: Urgency, id: &str, facts: &[&str]) {
    let summary = summary_text(report);
    let first = report.incidents.first().map_or("", |first| first.id.as_str());
    assert_eq!((report.verdict, first), (verdict, id), "{summary}");
    for fact in facts {
        assert!(summary.contains(fact), "{fact:?} is not in {summary:?}");
    }
}

/// Compares a summary with its snapshot, for a case in which only the words show the difference.
fn assert_wording(case: &str, report: &LogReport) {
    let mut settings = insta::Settings::new();
    settings.set_snapshot_path("../../../../../tests/snapshots/doctor/summaries");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(case, summary_text(report)));
}

/// The ID of the catalogue entry that a single line matches.
fn entry_id_of(line: &str) -> Option<String> {
    analyze_in_chunks(&[("log", line.as_bytes())], usize::MAX).1.into_iter().next().and_then(|(_, id, _)| id)
}

fn incidents_with_id<'r>(report: &'r LogReport, id: &str) -> Vec<&'r Incident> {
    report.incidents.iter().filter(|incident| incident.id == id).collect()
}

/// Asserts that exactly one incident has this ID, and returns it.
fn only_incident<'r>(report: &'r LogReport, id: &str) -> &'r Incident {
    let incidents = incidents_with_id(report, id);
    assert_eq!(incidents.len(), 1, "{id} in {:#?}", report.incidents);
    incidents[0]
}

/// How many log lines matched the catalogue entry `id`, as an incident or as a symptom of one.
fn count_matched_lines(report: &LogReport, id: &str) -> u64 {
    let incident_counts =
        report.incidents.iter().filter(|incident| incident.id == id).map(|incident| incident.count);
    let symptoms = report.incidents.iter().flat_map(|incident| &incident.symptoms);
    incident_counts.chain(symptoms.filter(|symptom| symptom.id == id).map(|symptom| symptom.count)).sum()
}
