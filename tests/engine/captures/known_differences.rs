//! The accepted differences between Loki's logs and the simulator's, with the reason for each.

use std::collections::BTreeSet;

use super::line::CapturedLine;
use super::run::ProcessLogs;

/// A difference that is not a bug in the simulator.
pub(super) struct KnownDifference {
    pub(super) description: &'static str,
    pub(super) reason: &'static str,
    /// Removes the difference from all processes of a capture. Returns whether it was present.
    pub(super) normalize: fn(&mut [ProcessLogs]) -> bool,
}

pub(super) const KNOWN_DIFFERENCES: &[KnownDifference] = &[
    KnownDifference {
        description: "the order in which a fast-join fails to reach nodes",
        reason: "it takes them in random order (8.6)",
        normalize: ignore_fast_join_order,
    },
    KnownDifference {
        description: "how often, and by whom, a dead member is suspected and found dead",
        reason: "members are probed in random order, and whoever hears of a death first does not log it; \
              suspecting comes before finding dead, and the texts are the same",
        normalize: ignore_suspicion_counts,
    },
    KnownDifference {
        description: "how often a goodbye looks whether its messages are out, and how many are left each time",
        reason: "messages go out at the next tick of the gossip, which is any time within 200 ms",
        normalize: ignore_drain_progress,
    },
    KnownDifference {
        description: "whether a goodbye times out that is said while others say theirs",
        reason: "it ends when it was sent often enough, and whoever left first is not there to be sent to",
        normalize: ignore_leave_timeouts,
    },
    KnownDifference {
        description: "which module one that could not start says it depends on",
        reason: "it waits for all modules that it needs in the random order of a Go map, and names the one that it \
              was waiting for",
        normalize: ignore_dependency_names,
    },
    KnownDifference {
        description: "the last lines of a process",
        reason: "Loki writes them in threads that nobody waits for; three processes were over before",
        normalize: ignore_missing_last_lines,
    },
    KnownDifference {
        description: "which rings loki-2 of capture 02 finds when it starts",
        reason: "it finds those that a join brought, and joins come before or after another process's first entry; \
              three processes began within 100 ms on a machine that was busy, where a join took up to 92 ms",
        normalize: |runs| ignore_missing_ring_lines(runs, "loki-2.run1"),
    },
    KnownDifference {
        description: "an index gateway that does not miss its ring",
        reason: "its ring client starts beside the lifecycler that creates the ring, and may come second",
        normalize: |runs| ignore_missing_ring_lines(runs, "igw-4.run1"),
    },
];

fn ignore_fast_join_order(runs: &mut [ProcessLogs]) -> bool {
    let is_join_failure = |line: &CapturedLine| line.caller == "memberlist_client.go:782";
    let mut applied = false;
    for run in runs {
        let mut loki: Vec<_> = run.loki.iter().filter(|line| is_join_failure(line)).cloned().collect();
        let mut ours: Vec<_> = run.ours.iter().filter(|line| is_join_failure(line)).cloned().collect();
        if loki != ours {
            loki.sort();
            ours.sort();
            applied |= loki == ours && run.remove_from_both(is_join_failure);
        }
    }
    applied
}

fn ignore_suspicion_counts(runs: &mut [ProcessLogs]) -> bool {
    let is_suspicion = |line: &CapturedLine| {
        line.file() == "memberlist_logger"
            && ["Suspect ", "Marking "].iter().any(|start| line.message().starts_with(start))
    };
    let distinct_lines = |logs: Vec<&Vec<CapturedLine>>| {
        let lines = logs.into_iter().flatten().filter(|line| is_suspicion(line)).cloned();
        lines.collect::<BTreeSet<_>>()
    };
    let loki = distinct_lines(runs.iter().map(|run| &run.loki).collect());
    let ours = distinct_lines(runs.iter().map(|run| &run.ours).collect());
    let mut applied = false;
    if loki == ours {
        runs.iter_mut().for_each(|run| applied |= run.remove_from_both(is_suspicion));
    }
    applied
}

fn ignore_drain_progress(runs: &mut [ProcessLogs]) -> bool {
    let is_drain_wait = |line: &CapturedLine| line.caller == "memberlist_client.go:1006";
    let mut applied = false;
    for run in runs {
        if run.loki.iter().any(is_drain_wait) == run.ours.iter().any(is_drain_wait) {
            applied |= run.remove_from_both(is_drain_wait);
        }
    }
    applied
}

fn ignore_leave_timeouts(runs: &mut [ProcessLogs]) -> bool {
    let is_leaving =
        |run: &&mut ProcessLogs| run.loki.iter().any(|line| line.message() == "leaving memberlist cluster");
    let mut applied = false;
    if runs.iter_mut().filter(|run| is_leaving(run)).count() > 1 {
        for run in runs {
            applied |= run.remove_from_both(|line| line.caller == "memberlist_client.go:1019");
        }
    }
    applied
}

fn ignore_dependency_names(runs: &mut [ProcessLogs]) -> bool {
    let mut applied = false;
    for run in runs {
        let was_equal = run.loki == run.ours;
        for line in run.loki.iter_mut().chain(&mut run.ours) {
            let Some((message, reason)) = line.field("error").split_once(", because it depends on module ")
            else {
                continue;
            };
            let Some((_, cause)) = reason.split_once(", which has failed: ") else { continue };
            if cause == "context canceled"
                || cause.starts_with("invalid service state: Failed, expected: Running")
            {
                let message = message.to_owned();
                line.set_field("error", &message);
                applied |= !was_equal;
            }
        }
    }
    applied
}

fn ignore_missing_last_lines(runs: &mut [ProcessLogs]) -> bool {
    const EXITED_EARLY: [(&str, &str); 3] = [
        ("02_three_rf3_healthy", "loki-1.run1"),
        ("10_malformed_ip", "loki-1-malformed-ip.run1"),
        ("11_abort_if_fast_join_fails", "loki-2-fast-join-abort.run1"),
    ];
    let mut applied = false;
    for run in runs.iter_mut().filter(|run| EXITED_EARLY.contains(&(&run.capture, &run.process))) {
        let loki_lines = run.loki.clone();
        let count_before = run.ours.len();
        let is_late_line = |line: &CapturedLine| {
            line.caller.starts_with("loki.go:6") || line.caller == "memberlist_client.go:1019"
        };
        run.ours.retain(|line| !is_late_line(line) || loki_lines.contains(line));
        applied |= run.ours.len() < count_before;
    }
    applied
}

fn ignore_missing_ring_lines(runs: &mut [ProcessLogs], process: &str) -> bool {
    let mut applied = false;
    for run in runs.iter_mut().filter(|run| run.capture == "02_three_rf3_healthy" && run.process == process) {
        applied |= run.remove_from_both(|line| line.caller == "ring.go:390");
    }
    applied
}
