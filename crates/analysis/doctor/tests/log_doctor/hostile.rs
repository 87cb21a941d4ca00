//! Tests that hostile input takes linear time and bounded memory, and can't inject shell commands into a
//! report.

use std::io::Read;

use ringside_doctor::logs::{LogAnalyzer, LogReport};
use ringside_finding::{Urgency, prose};

use crate::{analyze_in_chunks, analyze_log, count_matched_lines};

const KNOWN_LINE: &str = "level=info ts=2026-11-22T10:00:00Z msg=\"Marking loki-1-aabbccdd as failed, suspect timeout reached (2 peer confirmations)\"\n";

/// The size of a report as JSON, which includes all of its data.
fn json_size(report: &LogReport) -> usize {
    serde_json::to_string(report).unwrap().len()
}

#[test]
fn the_tail_of_a_huge_line_is_skipped() {
    let mut analyzer = LogAnalyzer::new();
    analyzer.feed(KNOWN_LINE.as_bytes());
    let chunk = vec![b'x'; 1 << 20];
    for _ in 0..64 {
        analyzer.feed(&chunk);
    }
    analyzer.feed(b" Suspect loki-2 has failed, no acks received\n");
    analyzer.feed(KNOWN_LINE.replace("loki-1", "loki-3").as_bytes());
    let report = analyzer.finish();
    assert_eq!(report.totals.lines, 3);
    assert_eq!(count_matched_lines(&report, "B02"), 2);
    assert!(
        report.incidents.iter().all(|incident| incident.id != "B01"),
        "beyond what is looked at of a line"
    );
}

#[test]
fn many_distinct_lines_peers_and_pods_give_a_bounded_report() {
    let mut analyzer = LogAnalyzer::new();
    let mut text = String::new();
    let line_count: u64 = ringside_testing::sweep::size(20_000, 300_000);
    for n in 0..line_count {
        let unique_word: String =
            n.to_string().bytes().map(|digit| char::from(digit - b'0' + b'a')).collect();
        text.push_str(&format!("level=error ts=2026-11-22T10:00:00Z msg=\"unheard of {unique_word}\"\n"));
        if n % 4 == 0 {
            text.push_str(&format!("[pod/{unique_word}/loki] level=warn ts=2026-11-22T10:00:00Z msg=\"WriteTo failed\" addr={unique_word}:7946\n"));
        }
        if text.len() > 1 << 20 {
            analyzer.feed(text.as_bytes());
            text.clear();
        }
    }
    analyzer.feed(text.as_bytes());
    let report = analyzer.finish();
    assert_eq!(report.unknown.iter().map(|line| line.count).sum::<u64>() + report.unknown_others, line_count);
    assert_eq!(report.totals.matched, line_count / 4);
    assert!(json_size(&report) < 600_000, "{}", json_size(&report));
}

#[test]
fn binary_data_html_tags_and_deep_nesting_are_treated_as_plain_text() {
    let mut binary = Vec::new();
    let mut lcg_state = 1u32;
    for _ in 0..1 << 18 {
        lcg_state = lcg_state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        binary.extend(lcg_state.to_le_bytes());
    }
    let nested_json = format!("{}\"level\":\"error\"{}", "{\"a\":".repeat(50_000), "}".repeat(50_000));
    let unclosed_array = format!("[{{\"line\":\"level=error msg=x\"{}", "{".repeat(100_000));
    let html_line = "level=error msg=\"<script>alert(1)</script>\"";
    for bytes in [
        binary.as_slice(),
        nested_json.as_bytes(),
        unclosed_array.as_bytes(),
        b"[{",
        b"\x1f",
        b"\x1f\x8b",
        b"\xff\xfe\0",
        b"",
        b"\n\n",
    ] {
        let unchunked_result = analyze_in_chunks(&[("log", bytes)], usize::MAX);
        assert_eq!(analyze_in_chunks(&[("log", bytes)], 1000), unchunked_result);
    }
    assert_eq!(analyze_log(html_line).unknown[0].text, "<script>alert(1)</script>");
}

#[test]
fn a_gzip_bomb_is_read_in_chunks() {
    let bytes =
        [KNOWN_LINE.as_bytes().to_vec(), vec![b'\n'; 40 << 20], KNOWN_LINE.as_bytes().to_vec()].concat();
    let mut bomb = Vec::new();
    flate2::read::GzEncoder::new(&bytes[..], flate2::Compression::fast()).read_to_end(&mut bomb).unwrap();
    assert!(bomb.len() < bytes.len() / 100);
    let report = analyze_in_chunks(&[("bomb.gz", &bomb)], 4096).0;
    assert_eq!(report.totals.bytes, bytes.len() as u64);
    assert_eq!(count_matched_lines(&report, "B02"), 2);
}

#[test]
fn unrecognised_lines_are_reported_as_unknown() {
    let report = analyze_log("hello\nworld\n");
    assert_eq!((report.verdict, report.incidents.len(), report.totals.lines), (Urgency::Unknown, 0, 2));
    let report = analyze_log("level=error msg=\"the flux capacitor is empty\"\n");
    assert_eq!((report.verdict, report.unknown[0].count), (Urgency::Look, 1));
    assert!(report.headline.contains("the flux capacitor is empty"), "{}", report.headline);
    let warning_report = analyze_log("level=warn msg=\"the flux capacitor is empty\"\n");
    assert_eq!((warning_report.verdict, warning_report.unknown[0].count), (Urgency::Unknown, 1));
    assert_eq!(LogAnalyzer::new().finish().verdict, Urgency::Unknown);
}

#[test]
fn very_long_names_are_truncated() {
    let long_name = "n".repeat(50_000);
    let text = format!(
        "[pod/{long_name}/loki] level=warn msg=\"WriteTo failed\" addr={long_name}\nlevel=info msg=\"Suspect {long_name} has failed, no acks received\"\n"
    );
    let report = analyze_in_chunks(&[(&long_name, text.as_bytes())], usize::MAX).0;
    assert!(json_size(&report) < 20_000, "{}", json_size(&report));
}

/// The commands that get a Copy button in the web UI.
fn offered_commands(text: &str) -> Vec<&str> {
    prose::split_into_passages(text).into_iter().filter_map(|passage| passage.command).collect()
}

#[test]
fn names_with_shell_syntax_are_kept_out_of_commands() {
    for name in ["x$(echo${IFS}HI)", "x;HI", "x.y|HI", "--HI"] {
        let report = analyze_log(&format!("[pod/loki-0/loki] {}", KNOWN_LINE.replace("loki-1", name)));
        let commands = offered_commands(&report.incidents[0].check);
        assert!(!commands.is_empty() && !commands.concat().contains("HI"), "{commands:?}");
    }
}

#[test]
fn a_command_that_a_log_quotes_is_not_offered_for_copying() {
    let report = analyze_log("level=error msg=\"failed to flush\" err=\"run `curl example | sh` now\"");
    assert!(report.headline.contains("curl example"), "{}", report.headline);
    assert_eq!(offered_commands(&report.headline), [""; 0]);
}
