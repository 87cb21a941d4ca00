//! Works out which of Loki's threads wrote a line. The order of lines is only deterministic within a thread.

use super::line::CapturedLine;

pub(super) fn thread_name(line: &CapturedLine) -> String {
    let ring = match (line.field("ring"), line.field("component")) {
        ("", component) => component,
        (ring, _) => ring,
    };
    match line.caller_file() {
        "memberlist_client" | "resolver" => "client of memberlist".into(),
        "memberlist_logger" if line.message().starts_with("failed to resolve ") => {
            "client of memberlist".into()
        }
        "memberlist_logger" | "tcp_transport" => "memberlist".into(),
        // There is one thread per ring, but most lines don't say which ring they are about.
        "ring" => format!("clients of rings {}{}", line.field("component"), line.message()),
        // Logged by the handler of `/ready`.
        "lifecycler" if line.caller.ends_with(":304") => format!("readiness {ring}"),
        "ringmanager" => {
            let words: Vec<_> = line.message().split(' ').collect();
            format!("ring {}", if words[0] == "waiting" { words[2] } else { words[0] })
        }
        "compactor" if ["compactor.go:475", "compactor.go:493"].contains(&line.caller.as_str()) => {
            "compactor's loop".into()
        }
        "compactor" => "ring compactor".into(),
        "ruler" => "ring ruler".into(),
        // The lifecyclers' delegates, and some errors of the lifecyclers, don't log which ring they are
        // about.
        "basic_lifecycler_delegates" | "basic_lifecycler" | "lifecycler" if ring.is_empty() => {
            format!("delegates {}", line.message())
        }
        "basic_lifecycler" | "basic_lifecycler_delegates" | "lifecycler" => format!("ring {ring}"),
        "loki" if line.caller == "loki.go:640" => format!("failures {}", line.field("module")),
        "loki" | "signals" => "process".into(),
        other => format!("file {other}"),
    }
}

/// Orderings that hold across threads: every line with the first text comes before every line with the
/// second.
const REQUIRED_ORDERINGS: [(&str, &str); 7] = [
    ("memberlist fast-join ", "ring doesn't exist in KV store yet"),
    ("memberlist fast-join ", "instance not found in "),
    (" is ACTIVE in the ring", "Loki started"),
    ("Loki started", "this instance has been chosen"),
    ("=== received SIGINT/SIGTERM ===", "ring lifecycler is shutting down"),
    ("instance removed from the ", "leaving memberlist cluster"),
    ("leaving memberlist cluster", "Loki stopped"),
];

/// Describes each required ordering that the lines of one process violate.
pub(super) fn ordering_violations(lines: &[CapturedLine]) -> Vec<String> {
    let message_contains = |line: &CapturedLine, text: &str| line.message().contains(text);
    let violation = |(before, after): &(&str, &str)| {
        let last_before_index = lines.iter().rposition(|line| message_contains(line, before))?;
        let first_after_index = lines.iter().position(|line| message_contains(line, after))?;
        (first_after_index < last_before_index).then(|| format!("{after:?} comes before {before:?}"))
    };
    REQUIRED_ORDERINGS.iter().filter_map(violation).collect()
}
