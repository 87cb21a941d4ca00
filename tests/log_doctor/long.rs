//! Long logs of many pods: how long a pod lived is still known from its last line, and the latest events stay.

use ringside::doctor::logs::{MomentKind, Reading, Verdict};

use crate::{lines_of, read};

fn at(seconds: usize) -> String {
    format!(
        "2026-11-{:02}T{:02}:{:02}:{:02}",
        22 + seconds / 86_400,
        seconds / 3600 % 24,
        seconds / 60 % 60,
        seconds % 60
    )
}

fn routine(pod: usize, seconds: usize) -> String {
    format!(
        "[pod/loki-{pod}/loki] level=info ts={}.0Z caller=table_manager.go:148 index-store=tsdb-2024-01-01 msg=\"uploading tables\"",
        at(seconds)
    )
}

/// Two pods that log in turns, one line per second. Near the end the second one is suspected, and refutes it at once.
fn suspected(seconds: usize) -> Vec<String> {
    let line = |second: usize| match seconds - second {
        99 => format!(
            "[pod/loki-1/loki] ts={}.1Z level=info msg=\"Suspect loki-2-4aa6fd89 has failed, no acks received\"",
            at(second)
        ),
        98 => format!(
            "[pod/loki-2/loki] ts={}.2Z level=warn msg=\"Refuting a suspect message (from: loki-1-1b2c3d4e)\"",
            at(second)
        ),
        _ => routine(2 - second % 2, second),
    };
    (1..=seconds).map(line).collect()
}

fn told(lines: &[String]) -> Reading {
    read(&lines.join("\n"))
}

#[test]
fn a_pod_that_logs_to_the_end_is_alive_however_long_its_log_is() {
    for seconds in [300, 2_200, 2_201, 2_231, 9_000] {
        let mut lines = suspected(seconds);
        for order in ["oldest first", "newest first"] {
            let reading = told(&lines);
            assert_ne!(reading.verdict, Verdict::Act, "{seconds} lines, {order}: {}", reading.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_pod_that_falls_silent_among_others_is_killed_to_the_second_of_its_last_line() {
    const PODS: usize = 40;
    for end in [4_000, 4_013, 4_031] {
        let mut lines = Vec::new();
        for second in 0..5_000 {
            let is_due = |pod: &usize| *pod != 7 || second <= end && (second % 100 == end % 100);
            lines.extend(
                (0..PODS)
                    .filter(|pod| (second + pod) % 20 == 0 || *pod == 7)
                    .filter(is_due)
                    .map(|pod| routine(pod, second)),
            );
            if second == end + 20 {
                lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", at(second)));
            }
        }
        let killed = &at(end)[11..];
        for order in ["oldest first", "newest first"] {
            let reading = told(&lines);
            let first = &reading.incidents[0];
            assert_eq!((first.id.as_str(), &first.pods[..]), ("lost", &["loki-7".to_owned()][..]), "{order}");
            assert!(reading.headline.contains(killed), "{end}, {order}: {}", reading.headline);
            lines.reverse();
        }
    }
}

#[test]
fn a_restart_ends_the_run_before_it_with_its_last_line() {
    let start =
        |second: usize| format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", at(second));
    let mut lines = vec![start(0)];
    lines.extend((1..5_000).map(|second| routine(1, second)));
    lines.push(start(5_030));
    lines.extend((5_031..9_000).map(|second| routine(1, second)));
    for order in ["oldest first", "newest first"] {
        let reading = told(&lines);
        let ends = reading.timeline.iter().filter(|moment| moment.kind == MomentKind::Vanished);
        assert_eq!(
            Vec::from_iter(ends.map(|end| end.at.clock())),
            ["01:23:19"],
            "{order}: {}",
            reading.headline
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
            lines.push(format!("[pod/loki-{pod}/loki] ts={}Z level=info msg=\"Suspect loki-{peer}-4aa6fd89 has failed, no acks received\"", at(second)));
        }
    }
    let end = 700 * 122;
    lines.push(format!("[pod/loki-1/loki] ts={}Z level=info msg=\"Marking loki-7-4aa6fd89 as failed, suspect timeout reached (2 peer confirmations)\"", at(end)));
    lines.extend((0..30).filter(|pod| *pod != 7).map(|pod| routine(pod, end + 60)));
    let reading = told(&lines);
    assert_eq!(reading.verdict, Verdict::Act);
    assert_eq!(reading.incidents[0].pods, ["loki-7"], "{}", reading.headline);
    assert!(reading.timeline.iter().any(|moment| moment.kind == MomentKind::PeerFailed), "the newest event");
    let left_out = &reading.totals.left_out;
    let counted = lines_of(&reading, "B01");
    assert!(left_out.older > 0 && counted + left_out.older == 21_000, "{counted} and {left_out:?}");
    assert!(left_out.until < reading.totals.last, "{left_out:?}");
}

#[test]
fn a_crash_loop_of_a_day_is_told_with_its_latest_crash() {
    let crash = |n: usize| {
        [
            format!("[pod/loki-1/loki] level=info ts={}Z msg=\"Starting Loki\"", at(n * 60)),
            format!(
                "[pod/loki-1/loki] level=error ts={}Z msg=\"error running loki\" err=\"listen tcp :3100: bind: address already in use\"",
                at(n * 60 + 2)
            ),
        ]
    };
    let reading = told(&Vec::from_iter((0..1_000).flat_map(crash)));
    assert_eq!(reading.verdict, Verdict::Act);
    let last = reading.timeline.iter().rfind(|moment| moment.kind == MomentKind::Crashed);
    assert_eq!(last.map(|moment| moment.at.clock()).as_deref(), Some("16:39:02"));
    assert!(reading.timeline.len() <= 400 && reading.totals.left_out.moments > 0);
}

#[test]
fn an_error_in_json_is_found_in_every_wrapper_on_every_line() {
    let line = r#"{"level":"error","ts":"2026-11-22T10:00:00Z","msg":"the flux capacitor is empty"}"#;
    let packed = serde_json::json!({"log": line, "stream": "stderr"}).to_string();
    let cell = format!("2026-11-22 10:00:00,\"{}\"", line.replace('"', "\"\""));
    let filler = "2026-11-22 10:00:00,nothing\n".repeat(3_000);
    for text in [format!("{filler}{line}"), format!("{filler}{packed}"), format!("Date,Line\n{filler}{cell}")]
    {
        assert_eq!(read(&text).totals.errors, 1, "{}", &text[..20]);
    }
}
