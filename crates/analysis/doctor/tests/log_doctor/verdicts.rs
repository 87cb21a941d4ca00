//! Tests that verdicts depend on context: the same line can be rated harmless, wait or act, depending on the
//! lines around it.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency;

use crate::{analyze_in_chunks, analyze_log, count_matched_lines, only_incident};

/// A log line at `seconds` after 10:00.
fn log_line(seconds: u32, rest: &str) -> String {
    let (h, m, s) = (10 + seconds / 3600, seconds / 60 % 60, seconds % 60);
    format!("ts=2026-11-22T{h:02}:{m:02}:{s:02}Z {rest}\n")
}

const START: &str = "level=info msg=\"Starting Loki\" version=\"(version=3.1.0, branch=x)\"";
const FAST_JOIN_FAILED: &str =
    "level=error msg=\"failed to fast-join the memberlist cluster at startup\" err=x";
const JOINED: &str = "level=info msg=\"joining memberlist cluster succeeded\" reached_nodes=2";
const ROUTINE: &str = "level=info msg=\"uploading tables\"";

fn read_timed_lines(lines: &[(u32, &str)]) -> LogReport {
    analyze_log(&lines.iter().map(|(seconds, line)| log_line(*seconds, line)).collect::<String>())
}

#[test]
fn the_verdict_on_a_failed_fast_join_depends_on_what_follows() {
    let attempt = "level=warn msg=\"joining memberlist cluster\" attempts=3 err=\"found no nodes to join\"";
    for (lines, verdict) in [
        (vec![(0, FAST_JOIN_FAILED)], Urgency::Wait),
        (vec![(0, FAST_JOIN_FAILED), (20, JOINED)], Urgency::Look),
        (vec![(0, FAST_JOIN_FAILED), (20, attempt), (160, attempt)], Urgency::Act),
        (vec![(0, FAST_JOIN_FAILED), (20, attempt), (400, ROUTINE)], Urgency::Look),
        (vec![(0, FAST_JOIN_FAILED), (2, "level=error msg=\"error running loki\" err=x")], Urgency::Act),
        (
            vec![
                (0, FAST_JOIN_FAILED),
                (60, "level=error msg=\"joining memberlist cluster failed\" err=x"),
                (600, ROUTINE),
            ],
            Urgency::Act,
        ),
    ] {
        let report = read_timed_lines(&lines);
        assert_eq!(report.verdict, verdict, "{lines:?}: {} {}", report.headline, report.why);
    }
}

#[test]
fn a_join_that_reached_only_one_node_is_suspicious() {
    let joined = |pod: u32, nodes: u32| {
        let line = format!("level=info msg=\"joining memberlist cluster succeeded\" reached_nodes={nodes}");
        format!("[pod/loki-{pod}/loki] {}", log_line(pod, &line))
    };
    assert_eq!(analyze_log(&joined(0, 1)).verdict, Urgency::Look);
    assert_eq!(analyze_log(&joined(0, 2)).verdict, Urgency::NothingFound);
    assert_eq!(analyze_log(&(joined(0, 1) + &joined(1, 2))).verdict, Urgency::Look);
    // The second pod may have reached the first. If it finds no ring afterwards, it has reached only itself.
    assert_eq!(analyze_log(&(joined(0, 1) + &joined(1, 1))).verdict, Urgency::Look);
    let no_ring = |pod: u32| {
        let line = log_line(pod + 2, "level=info msg=\"ring doesn't exist in KV store yet\"");
        format!("[pod/loki-{pod}/loki] {line}")
    };
    assert_ne!(analyze_log(&(joined(0, 1) + &joined(1, 1) + &no_ring(0))).verdict, Urgency::Act);
    assert_eq!(
        analyze_log(&(joined(0, 1) + &joined(1, 1) + &no_ring(0) + &no_ring(1))).verdict,
        Urgency::Act
    );
}

#[test]
fn a_failed_fast_join_needs_action_if_pushes_fail_after_the_join() {
    let failed_push = "level=warn msg=\"POST /loki/api/v1/push (500) 1ms Response: at least 2 live replicas required, could only find 1\\n\"";
    let lines: Vec<_> = [(0, FAST_JOIN_FAILED), (20, JOINED)]
        .into_iter()
        .chain((0..9).map(|n| (25 + n * 10, failed_push)))
        .collect();
    let report = read_timed_lines(&lines);
    assert_eq!((report.verdict, report.incidents[0].id.as_str()), (Urgency::Act, "A01"));
    let recovered_report = read_timed_lines(&[(0, FAST_JOIN_FAILED), (5, failed_push), (20, JOINED)]);
    assert_eq!((recovered_report.verdict, recovered_report.incidents[0].id.as_str()), (Urgency::Look, "few"));
}

#[test]
fn lines_without_timestamps_are_evaluated_in_order() {
    let text = |lines: [&str; 2]| lines.join("\n");
    assert_eq!(analyze_log(&text([FAST_JOIN_FAILED, JOINED])).verdict, Urgency::Look);
    assert_eq!(analyze_log(&text([JOINED, FAST_JOIN_FAILED])).verdict, Urgency::Wait);
}

#[test]
fn a_success_of_another_process_does_not_count() {
    let (a, b) = (log_line(0, FAST_JOIN_FAILED), log_line(20, JOINED));
    let report = analyze_in_chunks(&[("a.log", a.as_bytes()), ("b.log", b.as_bytes())], usize::MAX).0;
    assert_eq!(report.verdict, Urgency::Wait);
}

#[test]
fn an_empty_ring_is_harmless_at_the_start_and_not_minutes_later() {
    let empty = "level=error msg=\"error getting ingester clients\" err=\"empty ring\"";
    assert_eq!(
        only_incident(&read_timed_lines(&[(0, START), (1, empty), (40, ROUTINE)]), "G07").verdict,
        Urgency::Harmless
    );
    assert_eq!(only_incident(&read_timed_lines(&[(0, START), (1, empty)]), "G07").verdict, Urgency::Wait);
    let long_log: Vec<_> = [(0, START)].into_iter().chain((0..20).map(|n| (600 + n * 10, empty))).collect();
    assert_eq!(only_incident(&read_timed_lines(&long_log), "G07").verdict, Urgency::Act);
}

#[test]
fn one_refutation_is_harmless_and_frequent_ones_need_action() {
    let refuting = "level=warn msg=\"Refuting a suspect message (from: loki-1-aabbccdd)\"";
    assert_eq!(
        only_incident(&read_timed_lines(&[(100, refuting), (400, ROUTINE)]), "B03").verdict,
        Urgency::Harmless
    );
    let frequent_lines: Vec<_> = (0..12).map(|n| (n * 40, refuting)).collect();
    let report = read_timed_lines(&frequent_lines);
    assert_eq!((report.verdict, report.incidents[0].count), (Urgency::Act, 12));
    assert_eq!(report.incidents[0].peers[0].name, "loki-1");
}

#[test]
fn write_timeouts_are_harmless_if_they_stop_and_need_action_if_they_persist() {
    let failed = "level=warn component=\"memberlist TCPTransport\" msg=\"WriteTo failed\" addr=10.0.0.5:7946 err=\"dial tcp 10.0.0.5:7946: i/o timeout\"";
    let short_log: Vec<_> = (0..5).map(|n| (n * 10, failed)).chain([(200, ROUTINE)]).collect();
    assert_eq!(only_incident(&read_timed_lines(&short_log), "C01").verdict, Urgency::Harmless);
    let long_log: Vec<_> = (0..40).map(|n| (n * 10, failed)).collect();
    assert_eq!(read_timed_lines(&long_log).verdict, Urgency::Act);
}

#[test]
fn symptoms_about_the_dead_member_follow_from_its_death() {
    let dead = "level=info msg=\"Marking loki-3-aabbccdd as failed, suspect timeout reached (2 peer confirmations)\"";
    let suspect = "level=info msg=\"Suspect loki-3-aabbccdd has failed, no acks received\"";
    let other = "level=info msg=\"Suspect loki-9-aabbccdd has failed, no acks received\"";
    let report = read_timed_lines(&[(0, suspect), (3, other), (20, dead)]);
    let death = only_incident(&report, "lost");
    assert_eq!((death.pods.as_slice(), count_matched_lines(&report, "B01")), (&["loki-3".to_owned()][..], 2));
}

#[test]
fn blocked_readiness_needs_action_only_if_the_other_entry_is_stale() {
    let blocked = |error: &str| {
        format!(
            "level=warn msg=\"found an existing instance(s) with a problem in the ring, this instance cannot become ready until this problem is resolved.\" ring=ingester err=\"{error}\""
        )
    };
    let starting = blocked("instance 10.0.0.2:9095 in state PENDING");
    let stale = blocked("instance 10.0.0.2:9095 past heartbeat timeout");
    assert_eq!(read_timed_lines(&[(0, START), (2, &starting), (60, ROUTINE)]).verdict, Urgency::NothingFound);
    assert_eq!(read_timed_lines(&[(0, START), (2, &starting)]).verdict, Urgency::Wait);
    assert_eq!(read_timed_lines(&[(0, START), (2, &stale)]).verdict, Urgency::Act);
}

#[test]
fn auto_forget_on_a_single_ingester_is_noise_and_on_two_it_is_not() {
    let line = |unhealthy: u32, total: u32| {
        format!(
            "level=warn msg=\"autoforget have seen {unhealthy} unhealthy ingesters out of {total}, network may be partioned, skip forgeting ingesters this round\""
        )
    };
    assert_eq!(read_timed_lines(&[(0, &line(0, 1)), (15, &line(0, 1))]).verdict, Urgency::NothingFound);
    assert_eq!(read_timed_lines(&[(0, &line(1, 2)), (15, &line(1, 2))]).verdict, Urgency::Act);
}

#[test]
fn a_process_that_is_killed_again_and_again_needs_action() {
    let once = [
        (0, START),
        (5, "level=info msg=\"Loki started\""),
        (90, ROUTINE),
        (95, START),
        (99, "level=info msg=\"Loki started\""),
    ];
    let recovered_report = read_timed_lines(&once);
    assert_eq!(recovered_report.verdict, Urgency::Look);
    assert!(
        recovered_report.headline.contains("10:01:30") && recovered_report.headline.contains("10:01:39"),
        "{}",
        recovered_report.headline
    );
    let twice: Vec<_> = once
        .into_iter()
        .chain([(200, ROUTINE), (210, START), (215, "level=info msg=\"Loki started\"")])
        .collect();
    let report = read_timed_lines(&twice);
    assert_eq!(
        (report.verdict, report.incidents[0].id.as_str(), report.incidents[0].peers.len()),
        (Urgency::Act, "lost", 2)
    );
    assert_eq!(report.totals.versions, ["3.1.0"]);
}

#[test]
fn each_line_gets_the_verdict_of_its_own_run() {
    let text = [
        log_line(0, FAST_JOIN_FAILED),
        log_line(20, JOINED),
        log_line(500, START),
        log_line(501, FAST_JOIN_FAILED),
        log_line(502, "level=error msg=what"),
    ]
    .concat();
    let (_, lines) = analyze_in_chunks(&[("log", text.as_bytes())], usize::MAX);
    let actual: Vec<_> = lines.iter().map(|(line, id, verdict)| (*line, id.as_deref(), *verdict)).collect();
    use Urgency::{Harmless, Look, Unknown, Wait};
    assert_eq!(
        actual,
        [
            (1, Some("A01"), Look),
            (2, Some("A09"), Harmless),
            (3, Some("H01"), Harmless),
            (4, Some("A01"), Wait),
            (5, None, Unknown)
        ]
    );
}

#[test]
fn a_refused_push_only_means_wait_if_the_log_shows_a_stop() {
    use Urgency::{Look, Wait};

    let error = "rpc error: code = Code(503) desc = Ingester is shutting down";
    let refusal = log_line(600, &format!("level=warn msg=gRPC err=\"{error}\""));
    let retry = format!("level=warn msg=\"error sending batch, will retry\" status=500 error=\"{error}\"");
    let export = format!(
        "level=info msg=\"Exporting failed. Will retry the request after interval.\" error=\"{error}\""
    );
    // A retry doesn't help against a full disk. The collector's line doesn't say that it is about Loki.
    for (log, verdict) in [(error, Look), (&refusal, Look), (&retry, Look), (&export, Wait)] {
        let report = analyze_log(log);
        assert_eq!(report.incidents[0].verdict, verdict, "{log}");
        assert!(report.incidents[0].check.contains("disk"), "{log}");
    }

    for (pod, seconds, is_explained) in
        [("loki-write-0", 595, true), ("loki-write-0", 5, false), ("loki-querier-0", 595, false)]
    {
        let stop = log_line(seconds, "level=info msg=\"=== received SIGINT/SIGTERM ===\"");
        let files = [("loki-write-1", refusal.as_bytes()), (pod, stop.as_bytes())];
        let (report, _) = analyze_in_chunks(&files, usize::MAX);
        let says_wait = report.incidents.iter().any(|it| it.id == "G22" && it.until.is_some());
        assert_eq!(says_wait, is_explained, "{pod} {seconds}");
    }
}
