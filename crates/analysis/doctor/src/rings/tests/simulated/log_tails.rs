//! Tests the diagnosis of simulated clusters when the user has only the last lines of a log and the rings of
//! the processes that still respond.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, JournalEvent, Simulation};
use ringside_testing::sweep;

use super::{assumptions_for, harmless_advice, observe_requests, query_pods};
use crate::logs::{LogAnalyzer, LogReport};
use crate::rings::tests::diagnose_all;
use crate::rings::{ClusterDiagnosis, Verdict};

/// The number of log lines that users typically copy.
const MAX_LINES: usize = 10;
const MAX_LINE_AGE: Duration = Duration::from_secs(60);

/// The last warnings and errors of a pod.
fn recent_problem_lines(simulation: &Simulation, pod_index: u32) -> String {
    let recent = simulation
        .world
        .journal
        .entries()
        .rev()
        .take_while(|entry| simulation.now().since(entry.at) <= MAX_LINE_AGE);
    let lines = recent.filter(|entry| entry.pod == Some(pod_index)).filter_map(|entry| match &entry.what {
        JournalEvent::Log { line, clock } => Some(line.to_logfmt(*clock)),
        _ => None,
    });
    let lines = lines.filter(|line| !line.contains("level=info") && !line.contains("level=debug"));
    let mut lines: Vec<_> = lines.take(MAX_LINES).collect();
    lines.reverse();
    lines.iter().fold(String::new(), |mut text, line| {
        let _ = writeln!(text, "{line}");
        text
    })
}

/// Converts Loki's log lines about failed pushes into the lines that the client would log.
fn to_client_log(lines: &str) -> String {
    let convert_line = |line: &str| {
        let timestamp = line.split_once("ts=")?.1.split(' ').next()?;
        let error = line.split_once("Response: ")?.1.trim_end_matches("\\n\"");
        Some(format!(
            "level=warn ts={timestamp} caller=client.go:419 component=client host=loki msg=\"error sending batch, will retry\" status=500 \
             tenant= error=\"server returned HTTP status 500 Internal Server Error (500): {error}\"\n"
        ))
    };
    lines.lines().filter_map(convert_line).collect()
}

fn analyze_log(name: &str, lines: &str) -> LogReport {
    let mut analyzer = LogAnalyzer::new();
    analyzer.begin_file(name);
    analyzer.feed(lines.as_bytes());
    analyzer.finish()
}

/// Finds a sentence in the diagnosis that says that pushes work.
fn find_reassurance(diagnosis: &ClusterDiagnosis) -> Option<&str> {
    let texts = diagnosis.findings.iter().flat_map(|finding| [finding.what.as_str(), finding.why.as_str()]);
    let sentences = texts.flat_map(|text| text.split(". "));
    let is_reassuring = |sentence: &&str| {
        ["ushes work", "ushes and queries work", "ushes don’t need", "ushes and queries don’t need"]
            .iter()
            .any(|phrase| sentence.contains(phrase))
    };
    sentences.into_iter().find(is_reassuring)
}

#[test]
fn never_claims_that_pushes_work_while_the_log_shows_failures() {
    /// All pods are up after this time.
    const STARTUP_SECS: u64 = 100;
    /// The time between killing a pod and the moment when the user copies the log lines.
    const COPY_DELAY_SECS: u64 = 8;

    let (mut failures, mut verdict_counts) = (Vec::new(), BTreeMap::<&str, u32>::new());
    for seed in sweep::seeds(8, 40) {
        let mut scenario = harmless_advice::random_scenario(seed, false);
        scenario.steps.clear();
        let Ok(mut simulation) = scenario.start() else { continue };
        let mut prng = Prng::stream(seed, "lines", 0);
        simulation.run_until(Instant::START + Duration::from_secs(STARTUP_SECS));
        let before = query_pods(&mut simulation, |_| true);
        let mut pods: Vec<_> = (0..simulation.pods.len() as u32).collect();
        let logging_pod = pods.swap_remove(prng.index(pods.len()));
        while pods.len() > 1 {
            let pod_to_kill =
                simulation.pods[pods.swap_remove(prng.index(pods.len())) as usize].name.to_string();
            simulation.apply(Command::Kill { pod: pod_to_kill, dark: false }).unwrap();
            let mut forked = simulation.clone();
            forked.run_until(forked.now() + Duration::from_secs(COPY_DELAY_SECS));
            let lines = recent_problem_lines(&forked, logging_pod);
            let survivors = query_pods(&mut forked, |pod| pod == logging_pod || pods.contains(&pod));
            let name = forked.pods[logging_pod as usize].name.to_string();
            let shows_failure = lines.lines().last().is_some_and(|line| line.contains("/push (500)"));
            if !shows_failure || observe_requests(&mut forked).persistent_error(|via| via == name).is_none() {
                continue;
            }
            // Either the rings of all pods are from just before the failure, or only the survivors were
            // queried.
            for (scope, processes) in [("all", &before), ("survivors", &survivors)] {
                for (file, lines) in [(name.as_str(), lines.clone()), ("client", to_client_log(&lines))] {
                    let diagnosis = diagnose_all(
                        processes,
                        &assumptions_for(&scenario),
                        Some(&analyze_log(file, &lines)),
                        &[],
                    );
                    *verdict_counts.entry(diagnosis.verdict.key()).or_default() += 1;
                    if diagnosis.verdict != Verdict::Act || find_reassurance(&diagnosis).is_some() {
                        let (verdict, reassurance) =
                            (diagnosis.verdict.key(), find_reassurance(&diagnosis).unwrap_or_default());
                        failures.push(format!(
                            "seed {seed}, rings of {scope}, lines of {file}: {verdict}, {} {reassurance}\n{lines}",
                            diagnosis.headline
                        ));
                    }
                }
            }
        }
    }
    println!("{verdict_counts:?}");
    assert!(
        failures.is_empty(),
        "{verdict_counts:?}, {} wrong\n{}",
        failures.len(),
        failures[..failures.len().min(12)].join("\n")
    );
    assert!(
        verdict_counts.values().sum::<u32>() > sweep::size(10, 80),
        "{verdict_counts:?}: too few to prove anything"
    );
}
