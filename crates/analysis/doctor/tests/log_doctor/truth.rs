//! Compares the verdicts with what really happened in every built-in scenario. The logs never show all of
//! that.

use std::time::Duration;

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{JournalEvent, Simulation};
use ringside_finding::Urgency;

use crate::analyze_log;

/// What went wrong in a run.
struct GroundTruth {
    /// Descriptions of failed pushes and queries, and of ingesters that are alone in their ring at the end.
    problems: Vec<String>,
    /// Whether no push succeeded for more than a minute, or an ingester is alone.
    is_lasting: bool,
}

fn ground_truth(simulation: &Simulation) -> GroundTruth {
    let tally = simulation.world.ledger.tally;
    let mut problems = Vec::new();
    for (count, label) in [(tally.pushes_failed, "pushes failed"), (tally.queries_failed, "queries failed")] {
        if count > 0 {
            problems.push(format!("{count} {label}"));
        }
    }
    let live: Vec<_> = simulation.pods.iter().filter_map(|pod| Some((pod, pod.process.as_ref()?))).collect();
    let is_ingester = |name: &str| live.iter().any(|(pod, _)| *pod.name == *name);
    let alone = live.iter().filter(|(pod, process)| {
        let ring = process.ring_view(RingKind::Ingester);
        let ids = ring.iter().flat_map(|ring| ring.iter().map(|(id, _)| id.to_string()));
        let ids: Vec<_> = ids.into_iter().collect();
        live.len() > 1 && ids.len() == 1 && ids[0] == *pod.name && is_ingester(&ids[0])
    });
    let alone: Vec<_> = alone.map(|(pod, _)| format!("{} is alone", pod.name)).collect();
    let (mut failing_since, mut longest_outage) = (None, Duration::ZERO);
    for entry in simulation.world.journal.entries() {
        match &entry.what {
            JournalEvent::Push { error: None, .. } => failing_since = None,
            JournalEvent::Push { error: Some(_), .. } => {
                longest_outage = longest_outage.max(entry.at.since(*failing_since.get_or_insert(entry.at)));
            }
            _ => {}
        }
    }
    let is_lasting = longest_outage > Duration::from_secs(60) || !alone.is_empty();
    problems.extend(alone);
    GroundTruth { problems, is_lasting }
}

/// The combined log of all pods, called `all`, and then each pod's own log.
fn named_logs(simulation: &Simulation) -> Vec<(String, String)> {
    let names = simulation.pods.iter().map(|pod| pod.name.to_string());
    let mut logs: Vec<_> =
        ["all".to_owned()].into_iter().chain(names).map(|name| (name, String::new())).collect();
    for entry in simulation.world.journal.entries() {
        if let (JournalEvent::Log { line, clock }, Some(pod)) = (&entry.what, entry.pod) {
            let text =
                format!("[pod/{}/loki] {}\n", simulation.pods[pod as usize].name, line.to_logfmt(*clock));
            logs[0].1.push_str(&text);
            logs[pod as usize + 1].1.push_str(&text);
        }
    }
    logs
}

#[test]
fn no_log_of_a_cluster_in_which_something_failed_is_called_harmless() {
    let mut failures = Vec::new();
    let mut lasting_count = 0;
    for mut scenario in catalog::all() {
        scenario.options.journal = usize::MAX;
        let report = scenario.run().unwrap();
        let truth = ground_truth(&report.simulation);
        lasting_count += u32::from(truth.is_lasting);
        for (name, log) in named_logs(&report.simulation) {
            let log_report = analyze_log(&log);
            let text = format!("{} {}", log_report.headline, log_report.why).to_lowercase();
            let is_understated = log_report.verdict == Urgency::Harmless || text.contains("nothing to do");
            let is_missed = truth.is_lasting && name == "all" && log_report.verdict != Urgency::Act;
            if !truth.problems.is_empty() && is_understated || is_missed {
                let problems = truth.problems.join(", ");
                failures
                    .push(format!("{}, {name}: {problems}; {:?}: {text}", scenario.name, log_report.verdict));
            }
        }
    }
    assert!(lasting_count >= 4, "only {lasting_count} scenarios have lasting trouble");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
