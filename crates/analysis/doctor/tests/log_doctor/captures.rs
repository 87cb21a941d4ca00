//! Tests with complete logs that were captured from real Loki processes. The findings must match what was
//! done to those processes.

use std::fs;

use ringside_doctor::logs::catalogue::Catalogue;
use ringside_doctor::logs::{LogEventKind, LogReport};
use ringside_finding::Urgency;

use crate::{analyze_in_chunks, count_matched_lines, fixture_path, only_incident};

/// The name and the content of each log file of a capture whose file name begins with `prefix`.
pub(crate) fn capture_files(capture: &str, prefix: &str) -> Vec<(String, Vec<u8>)> {
    let folder = fixture_path("captures").join(capture);
    let mut files: Vec<_> = fs::read_dir(folder)
        .unwrap()
        .map(|entry| {
            let path = entry.unwrap().path();
            (path.file_name().unwrap().to_str().unwrap().to_owned(), fs::read(path).unwrap())
        })
        .collect();
    files.retain(|(name, _)| name.starts_with(prefix));
    files.sort();
    assert!(!files.is_empty());
    files
}

fn analyze_files(files: &[(String, Vec<u8>)]) -> LogReport {
    let files: Vec<_> = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
    analyze_in_chunks(&files, usize::MAX).0
}

fn analyze_capture(name: &str) -> LogReport {
    analyze_files(&capture_files(name, ""))
}

fn event_kinds(report: &LogReport, pod: &str) -> Vec<LogEventKind> {
    let events = report.timeline.iter().filter(|event| event.pod == pod && event.id.is_none());
    events.map(|event| event.kind).collect()
}

#[test]
fn a_single_process_that_joins_itself_is_usually_harmless() {
    let report = analyze_capture("01_single_rf1");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    use LogEventKind::{Joined, Start, Stopped, Stopping, Up};
    assert_eq!(event_kinds(&report, "loki-1"), [Start, Joined, Up, Stopping, Stopped]);
}

#[test]
fn a_healthy_start_and_stop_of_three_pods_only_suggests_a_look_at_the_ring() {
    let report = analyze_capture("02_three_rf3_healthy");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    assert_eq!(only_incident(&report, "E01").verdict, Urgency::Harmless);
    assert_eq!(report.totals.pods, ["igw-4", "loki-1", "loki-2", "loki-3"]);
}

#[test]
fn unreachable_join_members_give_the_verdict_act_with_earlier_lines_as_symptoms() {
    let report = analyze_capture("03_first_pod_alone_dead_join");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "A11"));
    let join_failure = only_incident(&report, "A11");
    let symptoms: Vec<_> =
        join_failure.symptoms.iter().map(|symptom| (symptom.id.as_str(), symptom.count)).collect();
    assert!(symptoms.contains(&("A10", 10)) && symptoms.contains(&("A01", 2)), "{symptoms:?}");
    assert_eq!(join_failure.reasons[0].id, "A18");
    assert_eq!(count_matched_lines(&report, "G03"), 4);
    assert!(report.headline.ends_with(" since 09:56:47."), "{}", report.headline);
}

#[test]
fn unresolvable_join_members_give_the_verdict_act_with_and_without_the_dns_prefix() {
    for (name, cause_id) in
        [("04a_first_pod_alone_dns_plain", "A17"), ("04b_first_pod_alone_dns_prefix", "A19")]
    {
        let report = analyze_capture(name);
        assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "A01"), "{name}");
        assert!(report.incidents[0].names_pod && report.headline.starts_with("loki-1 "), "{name}");
        assert!(report.incidents[0].symptoms.iter().any(|symptom| symptom.id == cause_id), "{name}");
    }
}

#[test]
fn the_first_seconds_of_a_failing_join_give_the_verdict_wait() {
    for (name, _) in [("03_first_pod_alone_dead_join", 0), ("04a_first_pod_alone_dns_plain", 0)] {
        let compressed = &capture_files(name, "")[0].1;
        let text = gunzip(compressed);
        let first_lines = text.lines().take(90).collect::<Vec<_>>().join("\n");
        let report = crate::analyze_log(&first_lines);
        assert_eq!(report.verdict, Urgency::Wait, "{name}: {} {}", report.headline, report.why);
        assert_eq!(report.incidents[0].id, "A01");
        assert!(report.why.contains("`joining memberlist cluster succeeded`"), "{}", report.why);
    }
}

#[test]
fn a_single_replica_with_replication_factor_three_cannot_accept_pushes() {
    let report = analyze_capture("05_single_replica_rf3");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "few"));
    assert!(count_matched_lines(&report, "G01") > 0);
    assert_eq!(only_incident(&report, "G06").verdict, Urgency::Harmless, "the push before the ring existed");
}

#[test]
fn a_killed_process_is_reported_with_its_time_and_its_symptoms() {
    let report = analyze_capture("06_sigkill_one_of_three");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "lost"));
    assert!(report.headline.contains("10:18:09"), "{}", report.headline);
    assert_eq!(report.incidents[0].pods, ["loki-3"]);
    assert_eq!((count_matched_lines(&report, "B02"), count_matched_lines(&report, "H08")), (4, 199));
    assert!(event_kinds(&report, "loki-3").contains(&LogEventKind::Vanished));
}

#[test]
fn the_log_of_one_survivor_is_enough_to_name_the_dead_pod() {
    let report = analyze_files(&capture_files("06_sigkill_one_of_three", "log-loki-1"));
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "lost"));
    assert_eq!(report.incidents[0].peers[0].name, "loki-3");
}

#[test]
fn graceful_shutdowns_only_suggest_a_look_at_the_ring() {
    let report = analyze_capture("08_graceful_shutdown");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    let stop_count =
        event_kinds(&report, "loki-3").into_iter().filter(|kind| *kind == LogEventKind::Stopped).count();
    assert_eq!(stop_count, 3);
    assert!(!event_kinds(&report, "loki-3").contains(&LogEventKind::Vanished));
}

#[test]
fn one_survivors_log_shows_that_a_pause_is_over() {
    let lines = [
        "ts=2026-11-22T10:00:00Z level=info msg=\"Suspect loki-3-aabbccdd has failed, no acks received\"",
        "ts=2026-11-22T10:00:01Z level=error msg=\"unable to get stream rates from ingester\" ingester=10.0.0.3:9095 err=x",
        "ts=2026-11-22T10:00:20Z level=info msg=\"Marking loki-3-aabbccdd as failed, suspect timeout reached (1 peer confirmations)\"",
        "ts=2026-11-22T10:01:30Z level=info component=querier msg=\"adding connection\" addr=10.0.0.3:9095",
        "ts=2026-11-22T10:03:30Z level=info msg=\"uploading tables\"",
    ];
    let recovered_report = crate::analyze_log(&lines.join("\n"));
    assert_eq!(
        (recovered_report.verdict, recovered_report.incidents[0].id.as_str()),
        (Urgency::Look, "lost"),
        "{}",
        recovered_report.headline
    );
    let lost_report = crate::analyze_log(&[&lines[..3], &lines[4..]].concat().join("\n"));
    assert_eq!(
        (lost_report.verdict, lost_report.incidents[0].id.as_str()),
        (Urgency::Act, "lost"),
        "{}",
        lost_report.headline
    );
}

#[test]
fn a_wrong_bind_address_is_reported_as_one_exit_with_its_symptoms() {
    for (prefix, id) in [
        ("log-loki-1-not-local", "A23"),
        ("log-loki-1-port-taken", "A23"),
        ("log-loki-1-not-an-ip", "H10"),
        ("log-loki-1-malformed-ip", "H10"),
    ] {
        let report = analyze_files(&capture_files("10_wrong_bind_addr", prefix));
        assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, id), "{prefix}");
        let urgent_incidents = report.incidents.iter().filter(|incident| incident.verdict == Urgency::Act);
        assert_eq!(urgent_incidents.count(), 1, "{prefix}: {:#?}", report.incidents);
        assert!(report.incidents[0].symptoms.iter().any(|symptom| symptom.id == "A30"), "{prefix}");
    }
    let report = analyze_files(&capture_files("10_wrong_bind_addr", "log-loki-1-bind-other"));
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
}

#[test]
fn with_the_abort_settings_a_failed_join_is_reported_as_an_exit() {
    let full_join_report = analyze_files(&capture_files("11_abort_if_join_fails", "log-loki-1"));
    assert_eq!((full_join_report.verdict, full_join_report.incidents[0].id.as_str()), (Urgency::Act, "A12"));
    let fast_join_report = analyze_files(&capture_files("11_abort_if_join_fails", "log-loki-2"));
    assert_eq!((fast_join_report.verdict, fast_join_report.incidents[0].id.as_str()), (Urgency::Act, "A01"));
    for report in [full_join_report, fast_join_report] {
        assert!(report.timeline.iter().any(|event| event.kind == LogEventKind::Crashed));
    }
}

#[test]
fn nearly_all_warnings_and_errors_about_rings_and_gossip_are_recognised() {
    const RING_KEYWORDS: [&str; 22] = [
        "memberlist",
        "ring",
        "lifecycler",
        "gossip",
        "ingester",
        "scheduler",
        "instance",
        "replica",
        "quorum",
        "heartbeat",
        "autoforget",
        "join",
        "resolver",
        "KV",
        "token",
        "bind addr",
        "broadcast",
        "module failed",
        "transport",
        "healthcheck",
        "unhealthy",
        "suspect",
    ];
    let (mut relevant_count, mut recognised_count) = (0, 0);
    let mut missed_lines = Vec::new();
    for folder in fs::read_dir(fixture_path("captures")).unwrap() {
        let folder = folder.unwrap().file_name().into_string().unwrap();
        for (name, compressed) in capture_files(&folder, "") {
            let text = gunzip(&compressed);
            let is_warning_or_error =
                |line: &str| line.contains("level=warn") || line.contains("level=error");
            let is_relevant = |line: &str| RING_KEYWORDS.iter().any(|word| line.contains(word));
            for line in text.lines().filter(|line| is_warning_or_error(line) && is_relevant(line)) {
                relevant_count += 1;
                match crate::entry_id_of(line) {
                    Some(_) => recognised_count += 1,
                    None => missed_lines.push(format!("{folder}/{name}: {line}")),
                }
            }
        }
    }
    assert!(relevant_count > 300, "{relevant_count}");
    assert!(
        recognised_count * 100 >= relevant_count * 95,
        "{recognised_count} of {relevant_count}\n{}",
        missed_lines.join("\n")
    );
}

#[test]
fn chunk_size_and_compression_do_not_change_the_report() {
    let compressed = capture_files("06_sigkill_one_of_three", "");
    let uncompressed: Vec<_> =
        compressed.iter().map(|(name, bytes)| (name.clone(), gunzip(bytes).into_bytes())).collect();
    let expected = analyze_files(&uncompressed);
    assert_eq!(analyze_files(&compressed), expected);
    for chunk_size in [1, 7, 1000, 65_537] {
        for files in [&compressed, &uncompressed] {
            let files: Vec<_> = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
            assert!(analyze_in_chunks(&files, chunk_size).0 == expected, "chunks of {chunk_size}");
        }
    }
}

#[test]
fn a_report_round_trips_through_json() {
    let report = analyze_capture("06_sigkill_one_of_three");
    let json = serde_json::to_string(&report).unwrap();
    assert_eq!(serde_json::from_str::<LogReport>(&json).unwrap(), report);
    assert!(
        report
            .incidents
            .iter()
            .all(|incident| incident.told || Catalogue::embedded().index_of(&incident.id).is_some())
    );
}

#[test]
fn a_reversed_log_has_the_same_verdict() {
    for name in ["01_single_rf1", "03_first_pod_alone_dead_join", "05_single_replica_rf3"] {
        let text = gunzip(&capture_files(name, "")[0].1);
        let reversed_text = text.lines().rev().collect::<Vec<_>>().join("\n");
        let (forward_report, reversed_report) =
            (crate::analyze_log(&text), crate::analyze_log(&reversed_text));
        assert_eq!(
            (forward_report.verdict, &forward_report.incidents[0].id),
            (reversed_report.verdict, &reversed_report.incidents[0].id),
            "{name}"
        );
    }
}

pub(crate) fn gunzip(compressed: &[u8]) -> String {
    std::io::read_to_string(flate2::read::GzDecoder::new(compressed)).unwrap()
}
