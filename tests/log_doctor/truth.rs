//! Verdicts held against what really happened in every built-in scenario, which no log tells in full.

use std::time::Duration;

use ringside::doctor::logs::Verdict;
use ringside::dskit::lifecycle::RingKind;
use ringside::sim::experiment::{Report, catalog};
use ringside::sim::{JournalEvent, Simulation};

use crate::read;

/// What went wrong in a run.
struct Truth {
    /// Pushes and queries that failed, and ingesters that are alone at the end, in words; empty if there are none.
    trouble: Vec<String>,
    /// For more than a minute no push succeeded, or an ingester is alone.
    lasting: bool,
}

fn truth(simulation: &Simulation) -> Truth {
    let tally = simulation.world.ledger.tally;
    let mut trouble = Vec::new();
    for (count, what) in [(tally.pushes_failed, "pushes failed"), (tally.queries_failed, "queries failed")] {
        if count > 0 {
            trouble.push(format!("{count} {what}"));
        }
    }
    let live = Vec::from_iter(simulation.pods.iter().filter_map(|pod| Some((pod, pod.process.as_ref()?))));
    let is_ingester = |name: &str| live.iter().any(|(pod, _)| *pod.name == *name);
    let alone = live.iter().filter(|(pod, process)| {
        let ring = process.view(RingKind::Ingester);
        let ids = ring.iter().flat_map(|ring| ring.iter().map(|(id, _)| id.to_string()));
        let ids = Vec::from_iter(ids);
        live.len() > 1 && ids.len() == 1 && ids[0] == *pod.name && is_ingester(&ids[0])
    });
    let alone = Vec::from_iter(alone.map(|(pod, _)| format!("{} is alone", pod.name)));
    let (mut failing, mut longest) = (None, Duration::ZERO);
    for entry in simulation.world.journal.entries() {
        match &entry.what {
            JournalEvent::Push { error: None, .. } => failing = None,
            JournalEvent::Push { error: Some(_), .. } => {
                longest = longest.max(entry.at.since(*failing.get_or_insert(entry.at)));
            }
            _ => {}
        }
    }
    let lasting = longest > Duration::from_secs(60) || !alone.is_empty();
    trouble.extend(alone);
    Truth { trouble, lasting }
}

/// The log of all pods, and that of each, with its name.
fn logs(simulation: &Simulation) -> Vec<(String, String)> {
    let names = simulation.pods.iter().map(|pod| pod.name.to_string());
    let mut logs =
        Vec::from_iter(["all".to_owned()].into_iter().chain(names).map(|name| (name, String::new())));
    for entry in simulation.world.journal.entries() {
        if let (JournalEvent::Log { line, clock }, Some(pod)) = (&entry.what, entry.pod) {
            let text = format!("[pod/{}/loki] {}\n", simulation.pods[pod as usize].name, line.logfmt(*clock));
            logs[0].1.push_str(&text);
            logs[pod as usize + 1].1.push_str(&text);
        }
    }
    logs
}

#[test]
fn no_log_of_a_cluster_in_which_something_failed_is_called_harmless() {
    let mut wrong = Vec::new();
    let mut lasting = 0;
    for mut scenario in catalog::all() {
        scenario.options.journal = usize::MAX;
        let report = Report::of(&scenario).unwrap();
        let truth = truth(&report.simulation);
        lasting += u32::from(truth.lasting);
        for (name, log) in logs(&report.simulation) {
            let reading = read(&log);
            let words = format!("{} {}", reading.headline, reading.why).to_lowercase();
            let plays_down = reading.verdict == Verdict::Harmless || words.contains("nothing to do");
            let misses = truth.lasting && name == "all" && reading.verdict != Verdict::Act;
            if !truth.trouble.is_empty() && plays_down || misses {
                let trouble = truth.trouble.join(", ");
                wrong.push(format!("{}, {name}: {trouble}; {:?}: {words}", scenario.name, reading.verdict));
            }
        }
    }
    assert!(lasting >= 4, "only {lasting} scenarios have lasting trouble");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
