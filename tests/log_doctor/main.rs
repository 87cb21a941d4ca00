//! End-to-end tests of the log doctor: sample lines of every catalogue entry, recorded processes, simulated
//! clusters, and hostile input.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod captures;
mod catalogue;
mod causes;
mod formats;
mod fragments;
mod hostile;
mod long;
mod mistakes;
mod oracle;
mod pieces;
mod scenarios;
mod starts;
mod truth;
mod verdicts;

use std::cell::RefCell;
use std::path::PathBuf;

use ringside::doctor::finding::Urgency;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::doctor::logs::{Incident, LogAnalyzer, LogReport, ObservedLine};

fn fixture_path(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/doctor").join(name)
}

/// Decodes one text as a file called `log`.
fn read_log(text: &str) -> LogReport {
    read_files(&[("log", text.as_bytes())], usize::MAX).0
}

/// Decodes files in chunks. Also returns the number, catalogue entry and verdict of each observed line.
fn read_files(
    files: &[(&str, &[u8])],
    chunk_size: usize,
) -> (LogReport, Vec<(u64, Option<String>, Urgency)>) {
    let observed = RefCell::new(Vec::<ObservedLine>::new());
    let mut decoder = LogAnalyzer::with_observer(|line| observed.borrow_mut().push(line));
    for (name, bytes) in files {
        decoder.begin_file(name);
        bytes.chunks(chunk_size.min(bytes.len().max(1))).for_each(|piece| decoder.feed(piece));
    }
    let (report, verdicts) = decoder.finish_with_verdicts();
    let entry_id =
        |line: ObservedLine| line.entry.map(|entry| Catalogue::embedded().entries[entry as usize].id.clone());
    let lines =
        observed.borrow().iter().map(|line| (line.line, entry_id(*line), verdicts.for_line(*line))).collect();
    (report, lines)
}

/// The top of a report: the headline, the first step, and the reason.
fn summary_text(report: &LogReport) -> String {
    let check = report.incidents.first().map_or("", |first| first.check.as_str());
    format!("{} First: {check} {}", report.headline, report.reason())
}

/// Checks the verdict, the most urgent incident, and that the summary mentions `facts`: names, settings,
/// commands. The golden files check the exact wording.
#[track_caller]
fn assert_report(report: &LogReport, verdict: Urgency, id: &str, facts: &[&str]) {
    let summary = summary_text(report);
    let first = report.incidents.first().map_or("", |first| first.id.as_str());
    assert_eq!((report.verdict, first), (verdict, id), "{summary}");
    for fact in facts {
        assert!(summary.contains(fact), "{fact:?} is not in {summary:?}");
    }
}

/// The ID of the catalogue entry that a single line matches.
fn entry_id_of(line: &str) -> Option<String> {
    read_files(&[("log", line.as_bytes())], usize::MAX).1.into_iter().next().and_then(|(_, id, _)| id)
}

fn incidents_with_id<'r>(report: &'r LogReport, id: &str) -> Vec<&'r Incident> {
    report.incidents.iter().filter(|incident| incident.id == id).collect()
}

/// Asserts that exactly one incident has this ID, and returns it.
fn only_incident<'r>(report: &'r LogReport, id: &str) -> &'r Incident {
    let found = incidents_with_id(report, id);
    assert_eq!(found.len(), 1, "{id} in {:#?}", report.incidents);
    found[0]
}

/// How many lines matched an entry, as an incident or as a symptom of one.
fn line_count(report: &LogReport, id: &str) -> u64 {
    let direct = report.incidents.iter().filter(|incident| incident.id == id).map(|incident| incident.count);
    let symptoms = report.incidents.iter().flat_map(|incident| &incident.symptoms);
    direct.chain(symptoms.filter(|symptom| symptom.id == id).map(|symptom| symptom.count)).sum()
}
