//! The accepted differences between Loki's logs and the simulator's, with the reason for each.

use std::collections::BTreeSet;

use super::line::CapturedLine;
use super::run::ProcessLogs;

/// A difference that is not a bug in the simulator.
pub(super) struct KnownDifference {
    pub(super) description: &'static str,
    pub(super) reason: &'static str,
    /// Removes the difference from the logs of all processes of a capture. Returns whether the logs had this
    /// difference.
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
        normalize: |all_logs| ignore_missing_ring_lines(all_logs, "loki-2.run1"),
    },
    KnownDifference {
        description: "an index gateway that does not miss its ring",
        reason: "its ring client starts beside the lifecycler that creates the ring, and may come second",
        normalize: |all_logs| ignore_missing_ring_lines(all_logs, "igw-4.run1"),
    },
];

fn ignore_fast_join_order(all_logs: &mut [ProcessLogs]) -> bool {
    let is_join_failure = |line: &CapturedLine| line.caller == "memberlist_client.go:782";
    let mut was_applied = false;
    for logs in all_logs {
        let mut loki_lines: Vec<_> =
            logs.loki_lines.iter().filter(|line| is_join_failure(line)).cloned().collect();
        let mut simulated_lines: Vec<_> =
            logs.simulated_lines.iter().filter(|line| is_join_failure(line)).cloned().collect();
        if loki_lines != simulated_lines {
            loki_lines.sort();
            simulated_lines.sort();
            was_applied |= loki_lines == simulated_lines && logs.remove_from_both(is_join_failure);
        }
    }
    was_applied
}

fn ignore_suspicion_counts(all_logs: &mut [ProcessLogs]) -> bool {
    let is_suspicion = |line: &CapturedLine| {
        line.caller_file() == "memberlist_logger"
            && ["Suspect ", "Marking "].iter().any(|prefix| line.message().starts_with(prefix))
    };
    let distinct_lines = |line_lists: Vec<&Vec<CapturedLine>>| {
        let lines = line_lists.into_iter().flatten().filter(|line| is_suspicion(line)).cloned();
        lines.collect::<BTreeSet<_>>()
    };
    let loki_lines = distinct_lines(all_logs.iter().map(|logs| &logs.loki_lines).collect());
    let simulated_lines = distinct_lines(all_logs.iter().map(|logs| &logs.simulated_lines).collect());
    let mut was_applied = false;
    if loki_lines == simulated_lines {
        all_logs.iter_mut().for_each(|logs| was_applied |= logs.remove_from_both(is_suspicion));
    }
    was_applied
}

fn ignore_drain_progress(all_logs: &mut [ProcessLogs]) -> bool {
    let is_drain_wait = |line: &CapturedLine| line.caller == "memberlist_client.go:1006";
    let mut was_applied = false;
    for logs in all_logs {
        if logs.loki_lines.iter().any(is_drain_wait) == logs.simulated_lines.iter().any(is_drain_wait) {
            was_applied |= logs.remove_from_both(is_drain_wait);
        }
    }
    was_applied
}

fn ignore_leave_timeouts(all_logs: &mut [ProcessLogs]) -> bool {
    let is_leaving = |logs: &&mut ProcessLogs| {
        logs.loki_lines.iter().any(|line| line.message() == "leaving memberlist cluster")
    };
    let mut was_applied = false;
    if all_logs.iter_mut().filter(|logs| is_leaving(logs)).count() > 1 {
        for logs in all_logs {
            was_applied |= logs.remove_from_both(|line| line.caller == "memberlist_client.go:1019");
        }
    }
    was_applied
}

fn ignore_dependency_names(all_logs: &mut [ProcessLogs]) -> bool {
    let mut was_applied = false;
    for logs in all_logs {
        let was_equal = logs.loki_lines == logs.simulated_lines;
        for line in logs.loki_lines.iter_mut().chain(&mut logs.simulated_lines) {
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
                was_applied |= !was_equal;
            }
        }
    }
    was_applied
}

fn ignore_missing_last_lines(all_logs: &mut [ProcessLogs]) -> bool {
    /// The processes that exited before Loki had written their last lines, as (capture, process).
    const EXITED_EARLY: [(&str, &str); 3] = [
        ("02_three_rf3_healthy", "loki-1.run1"),
        ("10_malformed_ip", "loki-1-malformed-ip.run1"),
        ("11_abort_if_fast_join_fails", "loki-2-fast-join-abort.run1"),
    ];
    let mut was_applied = false;
    for logs in all_logs.iter_mut().filter(|logs| EXITED_EARLY.contains(&(&logs.capture, &logs.process))) {
        let loki_lines = logs.loki_lines.clone();
        let count_before = logs.simulated_lines.len();
        let is_late_line = |line: &CapturedLine| {
            line.caller.starts_with("loki.go:6") || line.caller == "memberlist_client.go:1019"
        };
        logs.simulated_lines.retain(|line| !is_late_line(line) || loki_lines.contains(line));
        was_applied |= logs.simulated_lines.len() < count_before;
    }
    was_applied
}

fn ignore_missing_ring_lines(all_logs: &mut [ProcessLogs], process: &str) -> bool {
    let mut was_applied = false;
    for logs in
        all_logs.iter_mut().filter(|logs| logs.capture == "02_three_rf3_healthy" && logs.process == process)
    {
        was_applied |= logs.remove_from_both(|line| line.caller == "ring.go:390");
    }
    was_applied
}
