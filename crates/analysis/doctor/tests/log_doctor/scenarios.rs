//! Tests with the logs of the built-in scenarios: a catalogue entry only links to a scenario that produces
//! it, and the verdicts match what happens in the scenarios.

use std::collections::{BTreeMap, BTreeSet};

use ringside_doctor::logs::LogReport;
use ringside_doctor::logs::catalogue::Catalogue;
use ringside_engine::sim::JournalEvent;
use ringside_engine::sim::experiment::catalog;
use ringside_finding::Urgency;

use crate::analyze_log;

/// Runs a scenario. Returns its log as `kubectl logs --prefix` prints it, and the distinct request errors and
/// `/ready` bodies.
fn run_scenario(name: &str) -> (String, BTreeSet<String>) {
    let mut scenario = catalog::find(name).unwrap();
    scenario.options.journal = usize::MAX;
    let report = scenario.run().unwrap();
    let (mut log, mut responses) = (String::new(), BTreeSet::new());
    for entry in report.simulation.world.journal.entries() {
        match &entry.what {
            JournalEvent::Log { line, clock } => {
                let pod = &report.simulation.pods[entry.pod.unwrap() as usize].name;
                log.push_str(&format!("[pod/{pod}/loki] {}\n", line.to_logfmt(*clock)));
            }
            JournalEvent::Push { error: Some(error), .. }
            | JournalEvent::Query { error: Some(error), .. } => {
                responses.insert(error.clone());
            }
            JournalEvent::Readiness { body, .. } => {
                responses.insert(body.trim().to_owned());
            }
            _ => {}
        }
    }
    (log, responses)
}

fn entry_ids(log_report: &LogReport) -> BTreeSet<String> {
    let related =
        log_report.incidents.iter().flat_map(|incident| incident.reasons.iter().chain(&incident.symptoms));
    let direct = log_report.incidents.iter().map(|incident| incident.id.clone());
    direct.chain(related.map(|related| related.id.clone())).collect()
}

#[test]
fn every_linked_scenario_produces_its_entry() {
    let mut ids_by_scenario = BTreeMap::new();
    for name in catalog::names() {
        let (log, responses) = run_scenario(name);
        let mut found_ids = entry_ids(&analyze_log(&log));
        responses.iter().for_each(|response| found_ids.extend(entry_ids(&analyze_log(response))));
        // An alternative wording is counted under its canonical entry, so look for its text directly.
        let wordings = Catalogue::embedded()
            .entries
            .iter()
            .filter(|entry| entry.same_as.as_ref().is_some_and(|id| found_ids.contains(id)));
        let wordings: Vec<_> = wordings
            .filter(|entry| {
                let literal_prefix = entry.patterns[0].split('{').next().unwrap();
                log.contains(literal_prefix)
                    || responses.iter().any(|response| response.contains(literal_prefix))
            })
            .map(|entry| entry.id.clone())
            .collect();
        found_ids.extend(wordings);
        ids_by_scenario.insert(name, found_ids);
    }
    let linked =
        Catalogue::embedded().entries.iter().filter_map(|entry| Some((entry, entry.scenario.as_deref()?)));
    let missing =
        linked.filter(|(entry, name)| !ids_by_scenario.get(name).is_some_and(|ids| ids.contains(&entry.id)));
    let missing: Vec<_> = missing.map(|(entry, name)| format!("{}: {name}", entry.id)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn each_scenario_log_gets_the_expected_verdict_and_top_incident() {
    for (name, verdict, first_id) in [
        ("healthy-3", Urgency::Look, Some("A01")),
        ("healthy-30-3-zones", Urgency::Look, Some("A01")),
        ("all-at-once-late-dns", Urgency::Look, Some("few")),
        ("scale-3-to-6", Urgency::Look, Some("A01")),
        ("rolling-restart", Urgency::Look, Some("lost")),
        ("graceful-shutdown", Urgency::Look, Some("lost")),
        ("fast-join-first-pod", Urgency::Act, Some("A11")),
        ("fast-join-unresolvable-name", Urgency::Act, Some("A11")),
        ("fast-join-dns-prefix", Urgency::Act, Some("A11")),
        ("wrong-join-list", Urgency::Act, Some("join")),
        ("sigkill-one-of-three", Urgency::Act, Some("lost")),
        ("second-ghost", Urgency::Act, Some("lost")),
        ("port-7946-blocked", Urgency::Act, Some("A01")),
        ("single-replica-rf3", Urgency::Act, Some("few")),
        ("abort-if-join-fails", Urgency::Act, Some("A12")),
        ("wrong-bind-address", Urgency::Act, Some("A23")),
        ("consul-outage", Urgency::Act, Some("store")),
    ] {
        let log_report = analyze_log(&run_scenario(name).0);
        assert_eq!(log_report.verdict, verdict, "{name}: {} {}", log_report.headline, log_report.why);
        if let Some(first_id) = first_id {
            assert_eq!(log_report.incidents[0].id, first_id, "{name}");
        }
    }
}

#[test]
fn a_failed_fast_join_that_recovers_asks_to_check_the_ring() {
    let log_report = analyze_log(&run_scenario("all-at-once-late-dns").0);
    let top_incident = &log_report.incidents[0];
    assert_eq!(
        (log_report.verdict, top_incident.id.as_str(), top_incident.asks_rings),
        (Urgency::Look, "few", true)
    );
}
