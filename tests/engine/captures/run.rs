//! Compares the lines of one process as Loki logged them with the lines that the simulator logs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use ringside::sim::{JournalEvent, Simulation};

use super::line::CapturedLine;
use super::threads::{ordering_violations, thread_name};

/// Both logs of one process.
#[derive(Debug)]
pub(super) struct ProcessLogs {
    /// The name of the capture.
    pub capture: String,
    /// The process, such as `loki-3.run2`.
    pub process: String,
    /// The lines that Loki logged.
    pub loki: Vec<CapturedLine>,
    /// The lines that the simulator logged.
    pub ours: Vec<CapturedLine>,
}

impl ProcessLogs {
    /// Loads the logs of all processes of a capture.
    pub(super) fn load_all(capture: &str, folder: &Path, simulation: &Simulation) -> Vec<Self> {
        let mut runs = Vec::new();
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            let Some(process) = name.strip_prefix("log-").and_then(|name| name.strip_suffix(".txt")) else {
                continue;
            };
            let (instance, run) = process.rsplit_once(".run").unwrap();
            runs.push(Self {
                capture: capture.into(),
                process: process.into(),
                loki: fs::read_to_string(&path).unwrap().lines().map(CapturedLine::parse).collect(),
                ours: simulated_lines(simulation, instance, run.parse().unwrap()),
            });
        }
        runs.sort_by(|a, b| a.process.cmp(&b.process));
        runs
    }

    /// Describes the lines that only one of the two logs has, and the lines that are in a different order.
    pub(super) fn differences(&self) -> Vec<String> {
        let process = &self.process;
        let mut out = Vec::new();
        let (loki, ours) = (by_thread(&self.loki), by_thread(&self.ours));
        for name in loki.keys().chain(ours.keys()).collect::<BTreeSet<_>>() {
            let lines = |threads: &BTreeMap<String, Vec<CapturedLine>>| {
                threads.get(name).cloned().unwrap_or_default()
            };
            let (theirs, ours) = (lines(&loki), lines(&ours));
            let count_before = out.len();
            out.extend(
                unmatched(&theirs, &ours).map(|line| format!("{process}: Loki has, we don't: {line}")),
            );
            out.extend(
                unmatched(&ours, &theirs).map(|line| format!("{process}: we have, Loki doesn't: {line}")),
            );
            if out.len() == count_before && theirs != ours {
                let index = theirs.iter().zip(&ours).position(|(a, b)| a != b).unwrap();
                out.push(format!(
                    "{process}: thread {name:?}, line {index}: Loki wrote {}, we wrote {}",
                    theirs[index], ours[index]
                ));
            }
        }
        for (whose, lines) in [("Loki's", &self.loki), ("our", &self.ours)] {
            out.extend(
                ordering_violations(lines)
                    .into_iter()
                    .map(|violation| format!("{process}: in {whose} log {violation}")),
            );
        }
        out
    }

    /// Removes the matching lines from both logs. Returns whether the removed lines differed.
    pub(super) fn remove_from_both(&mut self, predicate: impl Fn(&CapturedLine) -> bool) -> bool {
        let take = |lines: &mut Vec<CapturedLine>| -> Vec<CapturedLine> {
            lines.extract_if(.., |line| predicate(line)).collect()
        };
        take(&mut self.loki) != take(&mut self.ours)
    }
}

fn by_thread(lines: &[CapturedLine]) -> BTreeMap<String, Vec<CapturedLine>> {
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

/// Returns what run number `run` of a pod logged from the Go files that are compared.
fn simulated_lines(simulation: &Simulation, instance: &str, run: u32) -> Vec<CapturedLine> {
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
            JournalEvent::Log { line, clock } if current_run == run => {
                let line = CapturedLine::parse(&line.to_logfmt(*clock));
                if COMPARED_FILES.contains(&line.file()) || line.file() == "tcp_transport" {
                    lines.push(line);
                }
            }
            _ => {}
        }
    }
    lines
}
