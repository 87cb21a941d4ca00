//! Tests of the log formats that users paste. Every wrapper, line prefix and export format must give the same
//! report.

use std::fs;

use ringside_doctor::logs::LogReport;
use ringside_doctor::logs::report::markdown;
use ringside_finding::Urgency;
use serde_json::json;

use crate::{analyze_in_chunks, analyze_log, fixture_path, only_incident};

const JOIN_LOG_LINES: [&str; 3] = [
    "level=error ts=2026-11-22T10:00:00.5Z caller=memberlist_client.go:646 msg=\"failed to fast-join the memberlist cluster at startup\" err=\"fast-join failed to reach minimum required seed nodes: joined 0, required 1\"",
    "level=warn ts=2026-11-22T10:00:01Z caller=memberlist_client.go:848 phase=startup msg=\"joining memberlist cluster\" attempts=1 max_attempts=10 err=\"found no nodes to join\"",
    "level=info ts=2026-11-22T10:00:06Z caller=memberlist_client.go:821 phase=startup msg=\"joining memberlist cluster succeeded\" reached_nodes=3 elapsed_time=6s",
];

fn analyze_wrapped(wrap: impl Fn(&str) -> String) -> LogReport {
    analyze_log(&JOIN_LOG_LINES.map(wrap).join("\n"))
}

fn assert_join_incident(report: &LogReport, pod: &str, format: &str) {
    assert_eq!(report.verdict, Urgency::Look, "{format}: {}", report.headline);
    let join_incident = only_incident(report, "A01");
    assert_eq!((join_incident.pods.as_slice(), join_incident.count), (&[pod.to_owned()][..], 1), "{format}");
    assert_eq!(join_incident.first.map(|at| at.time_of_day()).as_deref(), Some("10:00:00"), "{format}");
    assert_eq!(report.totals.matched, 3, "{format}");
}

/// Wraps a line as a log collector or viewer would.
type LineWrapper = fn(&str) -> String;

#[test]
fn every_wrapper_gives_the_same_report() {
    let wrappers: [(&str, &str, LineWrapper); 14] = [
        ("plain", "log", str::to_owned),
        ("CRLF", "log", |line| format!("{line}\r")),
        ("kubectl --prefix", "loki-0", |line| format!("[pod/loki-0/loki] {line}")),
        ("kubectl --prefix --timestamps", "loki-0", |line| {
            format!("[pod/loki-0/loki] 2026-11-22T10:00:09.1Z {line}")
        }),
        ("stern", "loki-0", |line| format!("loki-0 loki {line}")),
        ("stern with colours", "loki-0", |line| {
            format!("\u{1b}[36mloki-0\u{1b}[0m \u{1b}[35mloki\u{1b}[0m {line}")
        }),
        ("coloured values", "log", |line| {
            line.replace("level=", "level=\u{1b}[31m").replace(" ts=", "\u{1b}[0m ts=")
        }),
        ("docker", "log", |line| {
            json!({"log": format!("{line}\n"), "stream": "stderr", "time": "2026-11-22T10:00:09Z"})
                .to_string()
        }),
        ("containerd", "log", |line| format!("2026-11-22T10:00:09.1+01:00 stderr F {line}")),
        ("journald", "node1", |line| format!("Nov 22 10:00:09 node1 loki[77]: {line}")),
        ("journald JSON", "node1", |line| {
            json!({"MESSAGE": line, "_HOSTNAME": "node1", "__REALTIME_TIMESTAMP": "1795341609000000"})
                .to_string()
        }),
        ("Explore, text", "log", |line| format!("2026-11-22T11:00:09.000+01:00\t{line}")),
        ("Explore, NDJSON", "loki-0", |line| {
            json!({"line": line, "timestamp": "1795341609000000000", "fields": {"pod": "loki-0", "job": "x"}})
                .to_string()
        }),
        ("compose", "loki-1", |line| format!("loki-1  | {line}")),
    ];
    for (format, pod, wrap) in wrappers {
        assert_join_incident(&analyze_wrapped(wrap), pod, format);
    }
}

#[test]
fn explore_exports_are_read_in_any_order_and_format() {
    let to_json_row = |line: &&str| json!({"line": line, "timestamp": "1795341609000000000", "date": "x", "fields": {"pod": "loki-0"}});
    let mut objects: Vec<_> = JOIN_LOG_LINES.iter().map(to_json_row).collect();
    objects.reverse();
    assert_join_incident(&analyze_log(&serde_json::to_string(&objects).unwrap()), "loki-0", "array");
    assert_join_incident(
        &analyze_log(&serde_json::to_string_pretty(&objects).unwrap()),
        "loki-0",
        "pretty array",
    );

    let quote_csv_cell = |text: &str| format!("\"{}\"", text.replace('"', "\"\""));
    let rows = JOIN_LOG_LINES.map(|line| {
        format!(
            "{},{},{}",
            quote_csv_cell("2026-11-22 11:00"),
            quote_csv_cell(line),
            quote_csv_cell("1795341609000000000")
        )
    });
    assert_join_incident(
        &analyze_log(&format!("\"Date\",\"Line\",\"tsNs\"\n{}\n", rows.join("\n"))),
        "log",
        "CSV",
    );
}

#[test]
fn json_logs_are_read_like_logfmt() {
    let lines = [
        json!({"level": "error", "ts": "2026-11-22T10:00:00.5Z", "msg": "failed to fast-join the memberlist cluster at startup", "err": "x"}),
        json!({"level": "warn", "ts": "2026-11-22T10:00:01Z", "msg": "joining memberlist cluster", "attempts": 1, "err": "found no nodes to join"}),
        json!({"level": "info", "ts": "2026-11-22T10:00:06Z", "msg": "joining memberlist cluster succeeded", "reached_nodes": 3}),
    ];
    assert_join_incident(&analyze_log(&lines.map(|line| line.to_string()).join("\n")), "log", "JSON");
}

#[test]
fn lines_that_a_terminal_wrapped_are_rejoined() {
    for width in [60, 80, 97] {
        let hard_wrap = |line: &str| {
            let chars: Vec<_> = line.chars().collect();
            let pieces =
                chars.chunks(width).map(|piece| piece.iter().collect::<String>().trim_end().to_owned());
            pieces.collect::<Vec<_>>().join("\n")
        };
        assert_join_incident(&analyze_wrapped(hard_wrap), "log", &format!("cut at {width}"));
    }
    let truncated = analyze_wrapped(|line| line.chars().take(130).collect());
    assert_eq!(only_incident(&truncated, "A01").count, 1);
}

#[test]
fn utf_16_from_windows_shells_is_read() {
    let text = JOIN_LOG_LINES.join("\r\n");
    let little_endian: Vec<_> =
        [0xff, 0xfe].into_iter().chain(text.encode_utf16().flat_map(u16::to_le_bytes)).collect();
    let big_endian: Vec<_> =
        [0xfe, 0xff].into_iter().chain(text.encode_utf16().flat_map(u16::to_be_bytes)).collect();
    for bytes in [&little_endian, &big_endian] {
        for chunk_size in [1, 3, usize::MAX] {
            assert_join_incident(&analyze_in_chunks(&[("log", bytes)], chunk_size).0, "log", "UTF-16");
        }
    }
}

#[test]
fn several_pods_in_one_stream_are_distinguished() {
    let lines = ["loki-0", "loki-1"].map(|pod| JOIN_LOG_LINES.map(|line| format!("[pod/{pod}/loki] {line}")));
    let interleaved: Vec<_> =
        (0..3).flat_map(|index| [lines[0][index].clone(), lines[1][index].clone()]).collect();
    let without_success =
        interleaved.iter().filter(|line| !(line.contains("loki-1") && line.contains("succeeded")));
    let report = analyze_log(&without_success.cloned().collect::<Vec<_>>().join("\n"));
    assert_eq!(report.verdict, Urgency::Wait);
    let join_incidents = report.incidents.iter().filter(|incident| incident.id == "A01");
    let actual: Vec<_> = join_incidents.map(|incident| (incident.verdict, incident.pods.join(","))).collect();
    assert_eq!(actual, [(Urgency::Wait, "loki-1".to_owned()), (Urgency::Look, "loki-0".to_owned())]);
}

#[test]
fn a_line_is_recognised_amid_other_languages_and_invalid_utf_8() {
    let mut bytes = "Störung! 障害が発生しました\n".as_bytes().to_vec();
    bytes.extend(b"\xff\xfe\x80 ");
    bytes.extend(JOIN_LOG_LINES.join("\n").bytes());
    bytes.extend(b"\n\xc3\x28 level=error msg=\"caf\xe9\"\n");
    let report = analyze_in_chunks(&[("log", &bytes)], usize::MAX).0;
    assert_eq!(only_incident(&report, "A01").verdict, Urgency::Look);
    assert_eq!((report.unknown.len(), report.unknown[0].text.as_str()), (1, "caf\u{fffd}"));
}

#[test]
fn the_markdown_report_escapes_log_content() {
    let hostile_line =
        "level=error ts=2026-11-22T10:00:00Z msg=\"<script>alert(1)</script> ```js [x](http://evil) @all\"";
    let report = analyze_log(&format!(
        "{}\n{hostile_line}\nlevel=warn msg=\"Suspect `a`<b> has failed, no acks received\"",
        JOIN_LOG_LINES.join("\n")
    ));
    let markdown = markdown::render_markdown(&report);
    assert!(markdown.starts_with("## Wait: "), "{markdown}");
    let outside_code: Vec<_> = markdown.lines().map(|line| line.split("` ").next().unwrap()).collect();
    assert!(
        outside_code.iter().all(|line| !line.contains("<script>") && !line.contains("<b>")),
        "{markdown}"
    );
    assert!(markdown.contains("```` <script>alert(1)</script> ```js"), "{markdown}");
    assert!(fs::metadata(fixture_path("lines.json")).is_ok());
}
