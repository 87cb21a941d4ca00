//! Compares the lines of one process as Loki logged them with the lines that the simulator logs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use ringside_engine::sim::{JournalEvent, Simulation};

use super::line::CapturedLine;
use super::threads::{ordering_violations, thread_name};

/// The log of one process, as real Loki wrote it and as the simulator writes it.
#[derive(Debug)]
pub(super) struct ProcessLogs {
    /// The name of the capture.
    pub capture: String,
    /// The process, such as `loki-3.run2`.
    pub process: String,
    pub loki_lines: Vec<CapturedLine>,
    pub simulated_lines: Vec<CapturedLine>,
}

impl ProcessLogs {
    /// Loads the logs of all processes of a capture.
    pub(super) fn load_all(capture: &str, folder: &Path, simulation: &Simulation) -> Vec<Self> {
        let mut all_logs = Vec::new();
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            let Some(process) = name.strip_prefix("log-").and_then(|name| name.strip_suffix(".txt")) else {
                continue;
            };
            let (instance, run_number) = process.rsplit_once(".run").unwrap();
            all_logs.push(Self {
                capture: capture.into(),
                process: process.into(),
                loki_lines: fs::read_to_string(&path).unwrap().lines().map(CapturedLine::parse).collect(),
                simulated_lines: collect_simulated_lines(simulation, instance, run_number.parse().unwrap()),
            });
        }
        all_logs.sort_by(|a, b| a.process.cmp(&b.process));
        all_logs
    }

    /// Describes the lines that only one of the two logs has, and the lines that are in a different order.
    pub(super) fn differences(&self) -> Vec<String> {
        let process = &self.process;
        let mut differences = Vec::new();
        let (loki_threads, simulated_threads) =
            (group_by_thread(&self.loki_lines), group_by_thread(&self.simulated_lines));
        for thread in loki_threads.keys().chain(simulated_threads.keys()).collect::<BTreeSet<_>>() {
            let lines_of_thread = |threads: &BTreeMap<String, Vec<CapturedLine>>| {
                threads.get(thread).cloned().unwrap_or_default()
            };
            let (loki_lines, simulated_lines) =
                (lines_of_thread(&loki_threads), lines_of_thread(&simulated_threads));
            let count_before = differences.len();
            differences.extend(
                unmatched(&loki_lines, &simulated_lines)
                    .map(|line| format!("{process}: Loki has, we don't: {line}")),
            );
            differences.extend(
                unmatched(&simulated_lines, &loki_lines)
                    .map(|line| format!("{process}: we have, Loki doesn't: {line}")),
            );
            if differences.len() == count_before && loki_lines != simulated_lines {
                let index = loki_lines.iter().zip(&simulated_lines).position(|(a, b)| a != b).unwrap();
                differences.push(format!(
                    "{process}: thread {thread:?}, line {index}: Loki wrote {}, we wrote {}",
                    loki_lines[index], simulated_lines[index]
                ));
            }
        }
        for (log_owner, lines) in [("Loki's", &self.loki_lines), ("our", &self.simulated_lines)] {
            differences.extend(
                ordering_violations(lines)
                    .into_iter()
                    .map(|violation| format!("{process}: in {log_owner} log {violation}")),
            );
        }
        differences
    }

    /// Removes the matching lines from both logs. Returns whether the removed lines differed.
    pub(super) fn remove_from_both(&mut self, predicate: impl Fn(&CapturedLine) -> bool) -> bool {
        let take = |lines: &mut Vec<CapturedLine>| -> Vec<CapturedLine> {
            lines.extract_if(.., |line| predicate(line)).collect()
        };
        take(&mut self.loki_lines) != take(&mut self.simulated_lines)
    }
}

fn group_by_thread(lines: &[CapturedLine]) -> BTreeMap<String, Vec<CapturedLine>> {
    let mut threads: BTreeMap<String, Vec<CapturedLine>> = BTreeMap::new();
    for line in lines {
        threads.entry(thread_name(line)).or_default().push(line.clone());
    }
    threads
}

/// Returns the lines in `lines` that have no counterpart in `others`.
fn unmatched<'a>(
    lines: &'a [CapturedLine],
    others: &[CapturedLine],
) -> impl Iterator<Item = &'a CapturedLine> {
    let mut remaining = others.to_vec();
    lines.iter().filter(move |line| match remaining.iter().position(|other| other == *line) {
        Some(index) => {
            remaining.remove(index);
            false
        }
        None => true,
    })
}

/// Returns the lines that a pod logged during its run number `run_number`, limited to the Go files that are
/// compared.
fn collect_simulated_lines(simulation: &Simulation, instance: &str, run_number: u32) -> Vec<CapturedLine> {
    const COMPARED_FILES: [&str; 12] = [
        "basic_lifecycler",
        "basic_lifecycler_delegates",
        "compactor",
        "lifecycler",
        "loki",
        "memberlist_client",
        "memberlist_logger",
        "resolver",
        "ring",
        "ringmanager",
        "ruler",
        "signals",
    ];
    let pod = simulation.pod(instance).unwrap().index;
    let mut current_run = 0;
    let mut lines = Vec::new();
    for entry in simulation.world.journal.entries().filter(|entry| entry.pod == Some(pod)) {
        match &entry.what {
            JournalEvent::Started { run } => current_run = *run,
            JournalEvent::Log { line, clock } if current_run == run_number => {
                let line = CapturedLine::parse(&line.to_logfmt(*clock));
                if COMPARED_FILES.contains(&line.caller_file()) || line.caller_file() == "tcp_transport" {
                    lines.push(line);
                }
            }
            _ => {}
        }
    }
    lines
}
