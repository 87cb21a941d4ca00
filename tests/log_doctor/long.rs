//! Long logs of many pods: a pod's lifetime is still known from its last line, and the latest events are
//! kept.

use ringside::doctor::finding::Urgency;
use ringside::doctor::logs::{LogEventKind, LogReport};

use crate::{line_count, read_log};

fn timestamp(seconds: usize) -> String {
    format!(
        "2026-11-{:02}T{:02}:{:02}:{:02}",
        22 + seconds / 86_400,
        seconds / 3600 % 24,
        seconds / 60 % 60,
        seconds % 60
    )
}

fn routine_line(pod: usize, seconds: usize) -> String {
    format!(
        "[pod/loki-{pod}/loki] level=info ts={}.0Z caller=table_manager.go:148 index-store=tsdb-2024-01-01 msg=\"uploading tables\"",
        timestamp(seconds)
    )
}

/// Two pods that log alternately, one line per second. Near the end, the second one is suspected and refutes
/// that at once.
fn log_with_refuted_suspicion(seconds: usize) -> Vec<String> {
    let line = |second: usize| match seconds - second {
        99 => format!(
            "[pod/loki-1/loki] ts={}.1Z level=info msg=\"Suspect loki-2-4aa6fd89 has failed, no acks received\"",
            timestamp(second)
        ),
        98 => format!(
            "[pod/loki-2/loki] ts={}.2Z level=warn msg=\"Refuting a suspect message (from: loki-1-1b2c3d4e)\"",
            timestamp(second)
        ),
        _ => routine_line(2 - second % 2, second),
    };
    (1..=seconds).map(line).collect()
}

fn read_lines(lines: &[String]) -> LogReport {
    read_log(&lines.join("\n"))
}

#[test]
fn a_pod_that_logs_to_the_end_is_alive_however_long_its_log_is() {
    for seconds in [300, 2_200, 2_201, 2_231, 9_000] {
        let mut lines = log_with_refuted_suspicion(seconds);
        for order in ["oldest first", "newest first"] {
            let report = read_lines(&lines);
            assert_ne!(report.verdict, Urgency::Act, "{seconds} lines, {order}: {}", report.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_pod_that_stops_logging_is_reported_killed_at_the_time_of_its_last_line() {
    const PODS: usize = 40;
    for end in [4_000, 4_013, 4_031] {
        let mut lines = Vec::new();
        for second in 0..5_000 {
            let is_due = |pod: &usize| *pod != 7 || second <= end && (second % 100 == end % 100);
            lines.extend(
                (0..PODS)
                    .filter(|pod| (second + pod) % 20 == 0 || *pod == 7)
                    .filter(is_due)
                    .map(|pod| routine_line(pod, second)),
            );
            if second == end + 20 {
                lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", timestamp(second)));
            }
        }
        let killed_at = &timestamp(end)[11..];
        for order in ["oldest first", "newest first"] {
            let report = read_lines(&lines);
            let first = &report.incidents[0];
            assert_eq!((first.id.as_str(), &first.pods[..]), ("lost", &["loki-7".to_owned()][..]), "{order}");
            assert!(report.headline.contains(killed_at), "{end}, {order}: {}", report.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_restart_ends_the_previous_run_at_its_last_line() {
    let start = |second: usize| {
        format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", timestamp(second))
    };
    let mut lines = vec![start(0)];
    lines.extend((1..5_000).map(|second| routine_line(1, second)));
    lines.push(start(5_030));
    lines.extend((5_031..9_000).map(|second| routine_line(1, second)));
    for order in ["oldest first", "newest first"] {
        let report = read_lines(&lines);
        let ends = report.timeline.iter().filter(|event| event.kind == LogEventKind::Vanished);
        assert_eq!(
            ends.map(|end| end.at.time_of_day()).collect::<Vec<_>>(),
            ["01:23:19"],
            "{order}: {}",
            report.headline
        );
        lines.reverse();
    }
}

#[test]
fn a_day_of_thirty_pods_keeps_its_newest_events_and_says_what_it_leaves_out() {
    let mut lines = Vec::new();
    for round in 0..700 {
        for pod in 0..30 {
            let (second, peer) = (round * 122 + pod, (pod + 1) % 30);
            lines.push(format!("[pod/loki-{pod}/loki] ts={}Z level=info msg=\"Suspect loki-{peer}-4aa6fd89 has failed, no acks received\"", timestamp(second)));
        }
    }
    let end = 700 * 122;
    lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", timestamp(end)));
    lines.extend((0..30).filter(|pod| *pod != 7).map(|pod| routine_line(pod, end + 60)));
    let report = read_lines(&lines);
    assert_eq!(report.verdict, Urgency::Act);
    assert_eq!(report.incidents[0].pods, ["loki-7"], "{}", report.headline);
    assert!(report.timeline.iter().any(|event| event.kind == LogEventKind::PeerFailed), "the newest event");
    let left_out = &report.totals.left_out;
    let counted = line_count(&report, "B01");
    assert!(left_out.older > 0 && counted + left_out.older == 21_000, "{counted} and {left_out:?}");
    assert!(left_out.until < report.totals.last, "{left_out:?}");
}

#[test]
fn a_long_crash_loop_is_reported_with_its_latest_crash() {
    let crash = |n: usize| {
        [
            format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", timestamp(n * 60)),
            format!(
                "[pod/loki-1/loki] level=error ts={}Z msg=\"error running loki\" err=\"listen tcp :3100: bind: address already in use\"",
                timestamp(n * 60 + 2)
            ),
        ]
    };
    let report = read_lines(&(0..1_000).flat_map(crash).collect::<Vec<_>>());
    assert_eq!(report.verdict, Urgency::Act);
    let last = report.timeline.iter().rfind(|event| event.kind == LogEventKind::Crashed);
    assert_eq!(last.map(|event| event.at.time_of_day()).as_deref(), Some("16:39:02"));
    assert!(report.timeline.len() <= 400 && report.totals.left_out.moments > 0);
}

#[test]
fn an_error_in_json_is_found_in_every_wrapper_on_every_line() {
    let line = r#"{"level":"error","ts":"2026-11-22T10:00:00Z","msg":"the flux capacitor is empty"}"#;
    let docker_line = serde_json::json!({"log": line, "stream": "stderr"}).to_string();
    let cell = format!("2026-11-22 10:00:00,\"{}\"", line.replace('"', "\"\""));
    let filler = "2026-11-22 10:00:00,nothing\n".repeat(3_000);
    for text in
        [format!("{filler}{line}"), format!("{filler}{docker_line}"), format!("Date,Line\n{filler}{cell}")]
    {
        assert_eq!(read_log(&text).totals.errors, 1, "{}", &text[..20]);
    }
}
