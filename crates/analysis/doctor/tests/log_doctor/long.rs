//! Tests with long logs of many pods. The doctor must still know from a pod's last line how long it lived,
//! and must keep the latest events.

use ringside_doctor::logs::{LogEventKind, LogReport};
use ringside_finding::Urgency;

use crate::{analyze_log, count_matched_lines};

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

/// The log of two pods that take turns, one line per second. Near the end, the second pod is suspected and
/// refutes the suspicion at once.
fn log_with_refuted_suspicion(seconds: usize) -> Vec<String> {
    let line_at = |second: usize| match seconds - second {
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
    (1..=seconds).map(line_at).collect()
}

fn analyze_lines(lines: &[String]) -> LogReport {
    analyze_log(&lines.join("\n"))
}

#[test]
fn a_pod_that_logs_to_the_end_is_alive_however_long_its_log_is() {
    for seconds in [300, 2_200, 2_201, 2_231, 9_000] {
        let mut lines = log_with_refuted_suspicion(seconds);
        for order in ["oldest first", "newest first"] {
            let report = analyze_lines(&lines);
            assert_ne!(report.verdict, Urgency::Act, "{seconds} lines, {order}: {}", report.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_pod_that_stops_logging_is_reported_killed_at_the_time_of_its_last_line() {
    const POD_COUNT: usize = 40;
    for last_line_secs in [4_000, 4_013, 4_031] {
        let mut lines = Vec::new();
        for second in 0..5_000 {
            let is_logging =
                |pod: &usize| *pod != 7 || second <= last_line_secs && (second % 100 == last_line_secs % 100);
            lines.extend(
                (0..POD_COUNT)
                    .filter(|pod| (second + pod) % 20 == 0 || *pod == 7)
                    .filter(is_logging)
                    .map(|pod| routine_line(pod, second)),
            );
            if second == last_line_secs + 20 {
                lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", timestamp(second)));
            }
        }
        let killed_at = &timestamp(last_line_secs)[11..];
        for order in ["oldest first", "newest first"] {
            let report = analyze_lines(&lines);
            let first_incident = &report.incidents[0];
            assert_eq!(
                (first_incident.id.as_str(), &first_incident.pods[..]),
                ("lost", &["loki-7".to_owned()][..]),
                "{order}"
            );
            assert!(report.headline.contains(killed_at), "{last_line_secs}, {order}: {}", report.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_restart_ends_the_previous_run_at_its_last_line() {
    let start_line = |second: usize| {
        format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", timestamp(second))
    };
    let mut lines = vec![start_line(0)];
    lines.extend((1..5_000).map(|second| routine_line(1, second)));
    lines.push(start_line(5_030));
    lines.extend((5_031..9_000).map(|second| routine_line(1, second)));
    for order in ["oldest first", "newest first"] {
        let report = analyze_lines(&lines);
        let vanished_events = report.timeline.iter().filter(|event| event.kind == LogEventKind::Vanished);
        assert_eq!(
            vanished_events.map(|event| event.at.time_of_day()).collect::<Vec<_>>(),
            ["01:23:19"],
            "{order}: {}",
            report.headline
        );
        lines.reverse();
    }
}

#[test]
fn the_report_for_a_day_of_thirty_pods_keeps_the_newest_events_and_counts_the_omitted_ones() {
    let mut lines = Vec::new();
    for round in 0..700 {
        for pod in 0..30 {
            let (second, peer) = (round * 122 + pod, (pod + 1) % 30);
            lines.push(format!("[pod/loki-{pod}/loki] ts={}Z level=info msg=\"Suspect loki-{peer}-4aa6fd89 has failed, no acks received\"", timestamp(second)));
        }
    }
    let end_secs = 700 * 122;
    lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", timestamp(end_secs)));
    lines.extend((0..30).filter(|pod| *pod != 7).map(|pod| routine_line(pod, end_secs + 60)));
    let report = analyze_lines(&lines);
    assert_eq!(report.verdict, Urgency::Act);
    assert_eq!(report.incidents[0].pods, ["loki-7"], "{}", report.headline);
    assert!(report.timeline.iter().any(|event| event.kind == LogEventKind::PeerFailed), "the newest event");
    let omitted = &report.totals.left_out;
    let matched_line_count = count_matched_lines(&report, "B01");
    assert!(
        omitted.older > 0 && matched_line_count + omitted.older == 21_000,
        "{matched_line_count} and {omitted:?}"
    );
    assert!(omitted.until < report.totals.last, "{omitted:?}");
}

#[test]
fn a_long_crash_loop_is_reported_with_its_latest_crash() {
    let crash_lines = |minute: usize| {
        [
            format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", timestamp(minute * 60)),
            format!(
                "[pod/loki-1/loki] level=error ts={}Z msg=\"error running loki\" err=\"listen tcp :3100: bind: address already in use\"",
                timestamp(minute * 60 + 2)
            ),
        ]
    };
    let report = analyze_lines(&(0..1_000).flat_map(crash_lines).collect::<Vec<_>>());
    assert_eq!(report.verdict, Urgency::Act);
    let last_crash = report.timeline.iter().rfind(|event| event.kind == LogEventKind::Crashed);
    assert_eq!(last_crash.map(|event| event.at.time_of_day()).as_deref(), Some("16:39:02"));
    assert!(report.timeline.len() <= 400 && report.totals.left_out.moments > 0);
}

#[test]
fn a_json_error_late_in_a_log_is_found_in_every_wrapper() {
    let line = r#"{"level":"error","ts":"2026-11-22T10:00:00Z","msg":"the flux capacitor is empty"}"#;
    let docker_line = serde_json::json!({"log": line, "stream": "stderr"}).to_string();
    let csv_row = format!("2026-11-22 10:00:00,\"{}\"", line.replace('"', "\"\""));
    let filler = "2026-11-22 10:00:00,nothing\n".repeat(3_000);
    for text in
        [format!("{filler}{line}"), format!("{filler}{docker_line}"), format!("Date,Line\n{filler}{csv_row}")]
    {
        assert_eq!(analyze_log(&text).totals.errors, 1, "{}", &text[..20]);
    }
}
