//! Complete logs of real Loki processes: the findings must match what was done to the processes.

use std::fs;

use ringside::doctor::finding::Urgency;
use ringside::doctor::logs::catalogue::Catalogue;
use ringside::doctor::logs::{LogEventKind, LogReport};

use crate::{fixture_path, line_count, only_incident, read_files};

/// The logs of a capture whose names begin with `prefix`.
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

fn decode(files: &[(String, Vec<u8>)]) -> LogReport {
    let files: Vec<_> = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
    read_files(&files, usize::MAX).0
}

fn decode_capture(name: &str) -> LogReport {
    decode(&capture_files(name, ""))
}

fn event_kinds(report: &LogReport, pod: &str) -> Vec<LogEventKind> {
    let events = report.timeline.iter().filter(|event| event.pod == pod && event.id.is_none());
    events.map(|event| event.kind).collect()
}

#[test]
fn a_single_process_that_joins_itself_is_usually_harmless() {
    let report = decode_capture("01_single_rf1");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    use LogEventKind::{Joined, Start, Stopped, Stopping, Up};
    assert_eq!(event_kinds(&report, "loki-1"), [Start, Joined, Up, Stopping, Stopped]);
}

#[test]
fn a_healthy_start_and_stop_of_three_pods_only_suggests_a_look_at_the_ring() {
    let report = decode_capture("02_three_rf3_healthy");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    assert_eq!(only_incident(&report, "E01").verdict, Urgency::Harmless);
    assert_eq!(report.totals.pods, ["igw-4", "loki-1", "loki-2", "loki-3"]);
}

#[test]
fn a_dead_join_list_means_act_and_earlier_lines_are_its_symptoms() {
    let report = decode_capture("03_first_pod_alone_dead_join");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "A11"));
    let gave_up = only_incident(&report, "A11");
    let symptoms: Vec<_> =
        gave_up.symptoms.iter().map(|symptom| (symptom.id.as_str(), symptom.count)).collect();
    assert!(symptoms.contains(&("A10", 10)) && symptoms.contains(&("A01", 2)), "{symptoms:?}");
    assert_eq!(gave_up.reasons[0].id, "A18");
    assert_eq!(line_count(&report, "G03"), 4);
    assert!(report.headline.ends_with(" since 09:56:47."), "{}", report.headline);
}

#[test]
fn names_that_never_resolve_mean_act_with_prefix_and_without() {
    for (name, cause) in [("04a_first_pod_alone_dns_plain", "A17"), ("04b_first_pod_alone_dns_prefix", "A19")]
    {
        let report = decode_capture(name);
        assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "A01"), "{name}");
        assert!(report.incidents[0].names_pod && report.headline.starts_with("loki-1 "), "{name}");
        assert!(report.incidents[0].symptoms.iter().any(|symptom| symptom.id == cause), "{name}");
    }
}

#[test]
fn the_first_seconds_of_the_same_log_only_mean_wait() {
    for (name, _) in [("03_first_pod_alone_dead_join", 0), ("04a_first_pod_alone_dns_plain", 0)] {
        let compressed = &capture_files(name, "")[0].1;
        let text = gunzip(compressed);
        let early = text.lines().take(90).collect::<Vec<_>>().join("\n");
        let report = crate::read_log(&early);
        assert_eq!(report.verdict, Urgency::Wait, "{name}: {} {}", report.headline, report.why);
        assert_eq!(report.incidents[0].id, "A01");
        assert!(report.why.contains("`joining memberlist cluster succeeded`"), "{}", report.why);
    }
}

#[test]
fn a_single_replica_with_factor_three_cannot_take_pushes() {
    let report = decode_capture("05_single_replica_rf3");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "few"));
    assert!(line_count(&report, "G01") > 0);
    assert_eq!(only_incident(&report, "G06").verdict, Urgency::Harmless, "the push before the ring existed");
}

#[test]
fn a_killed_process_is_named_with_the_time_and_what_followed_from_it() {
    let report = decode_capture("06_sigkill_one_of_three");
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "lost"));
    assert!(report.headline.contains("10:18:09"), "{}", report.headline);
    assert_eq!(report.incidents[0].pods, ["loki-3"]);
    assert_eq!((line_count(&report, "B02"), line_count(&report, "H08")), (4, 199));
    assert!(event_kinds(&report, "loki-3").contains(&LogEventKind::Vanished));
}

#[test]
fn the_log_of_one_survivor_is_enough_to_name_the_dead_pod() {
    let report = decode(&capture_files("06_sigkill_one_of_three", "log-loki-1"));
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "lost"));
    assert_eq!(report.incidents[0].peers[0].name, "loki-3");
}

#[test]
fn graceful_shutdowns_only_suggest_a_look_at_the_ring() {
    let report = decode_capture("08_graceful_shutdown");
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
    let stops =
        event_kinds(&report, "loki-3").into_iter().filter(|kind| *kind == LogEventKind::Stopped).count();
    assert_eq!(stops, 3);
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
    let recovered = crate::read_log(&lines.join("\n"));
    assert_eq!(
        (recovered.verdict, recovered.incidents[0].id.as_str()),
        (Urgency::Look, "lost"),
        "{}",
        recovered.headline
    );
    let gone = crate::read_log(&[&lines[..3], &lines[4..]].concat().join("\n"));
    assert_eq!((gone.verdict, gone.incidents[0].id.as_str()), (Urgency::Act, "lost"), "{}", gone.headline);
}

#[test]
fn a_wrong_bind_address_is_an_exit_with_its_symptoms_under_it() {
    for (prefix, id) in [
        ("log-loki-1-not-local", "A23"),
        ("log-loki-1-port-taken", "A23"),
        ("log-loki-1-not-an-ip", "H10"),
        ("log-loki-1-malformed-ip", "H10"),
    ] {
        let report = decode(&capture_files("10_wrong_bind_addr", prefix));
        assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, id), "{prefix}");
        let urgent = report.incidents.iter().filter(|incident| incident.verdict == Urgency::Act);
        assert_eq!(urgent.count(), 1, "{prefix}: {:#?}", report.incidents);
        assert!(report.incidents[0].symptoms.iter().any(|symptom| symptom.id == "A30"), "{prefix}");
    }
    let report = decode(&capture_files("10_wrong_bind_addr", "log-loki-1-bind-other"));
    assert_eq!(report.verdict, Urgency::Look, "{}", report.headline);
}

#[test]
fn the_abort_switches_make_a_failed_join_an_exit() {
    let slow = decode(&capture_files("11_abort_if_join_fails", "log-loki-1"));
    assert_eq!((slow.verdict, slow.incidents[0].id.as_str()), (Urgency::Act, "A12"));
    let fast = decode(&capture_files("11_abort_if_join_fails", "log-loki-2"));
    assert_eq!((fast.verdict, fast.incidents[0].id.as_str()), (Urgency::Act, "A01"));
    for report in [slow, fast] {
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
    let (mut relevant, mut recognised) = (0, 0);
    let mut missed = Vec::new();
    for folder in fs::read_dir(fixture_path("captures")).unwrap() {
        let folder = folder.unwrap().file_name().into_string().unwrap();
        for (name, compressed) in capture_files(&folder, "") {
            let text = gunzip(&compressed);
            let is_warning_or_error =
                |line: &str| line.contains("level=warn") || line.contains("level=error");
            let is_relevant = |line: &str| RING_KEYWORDS.iter().any(|word| line.contains(word));
            for line in text.lines().filter(|line| is_warning_or_error(line) && is_relevant(line)) {
                relevant += 1;
                match crate::entry_id_of(line) {
                    Some(_) => recognised += 1,
                    None => missed.push(format!("{folder}/{name}: {line}")),
                }
            }
        }
    }
    assert!(relevant > 300, "{relevant}");
    assert!(recognised * 100 >= relevant * 95, "{recognised} of {relevant}\n{}", missed.join("\n"));
}

#[test]
fn chunk_size_and_compression_do_not_change_the_report() {
    let compressed = capture_files("06_sigkill_one_of_three", "");
    let uncompressed: Vec<_> =
        compressed.iter().map(|(name, bytes)| (name.clone(), gunzip(bytes).into_bytes())).collect();
    let expected = decode(&uncompressed);
    assert_eq!(decode(&compressed), expected);
    for chunk in [1, 7, 1000, 65_537] {
        for files in [&compressed, &uncompressed] {
            let files: Vec<_> = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
            assert!(read_files(&files, chunk).0 == expected, "chunks of {chunk}");
        }
    }
}

#[test]
fn a_report_round_trips_through_json() {
    let report = decode_capture("06_sigkill_one_of_three");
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
        let backwards = text.lines().rev().collect::<Vec<_>>().join("\n");
        let (forward, reversed) = (crate::read_log(&text), crate::read_log(&backwards));
        assert_eq!(
            (forward.verdict, &forward.incidents[0].id),
            (reversed.verdict, &reversed.incidents[0].id),
            "{name}"
        );
    }
}

pub(crate) fn gunzip(compressed: &[u8]) -> String {
    std::io::read_to_string(flate2::read::GzDecoder::new(compressed)).unwrap()
}
