//! Tests when a failure begins and ends, and that it stays in the answer once it is over.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency::{Act, Look, NothingFound, Wait};

use crate::clients::{CLIENTS, Format, clock};
use crate::{analyze_in_chunks, analyze_log, assert_report, summary_text};

const LOST_QUORUM: &str =
    "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.1.0.5:9095,10.1.0.6:9095";

/// A push each minute, which gets status 502 in the minutes for which `fails` is true.
fn gateway_log(minutes: std::ops::Range<u32>, fails: impl Fn(u32) -> bool) -> String {
    minutes.map(|it| Format::Gateway.write(it * 60, if fails(it) { 502 } else { 204 }, "")).collect()
}

fn analyze_files(files: &[(&str, &str)]) -> LogReport {
    let files: Vec<_> = files.iter().map(|(name, text)| (*name, text.as_bytes())).collect();
    analyze_in_chunks(&files, usize::MAX).0
}

fn fluent_bit_drop(seconds: u32, output: &str) -> String {
    let clock = clock(seconds);
    format!(
        "[2026/03/02 {clock}] [error] [engine] chunk '1.flb' cannot be retried: task_id=0 > output={output}\n"
    )
}

#[test]
fn an_empty_gap_between_equal_errors_ends_nothing() {
    for format in CLIENTS.into_iter().chain([Format::Loki, Format::Gateway]) {
        for error in [LOST_QUORUM, "something new"] {
            let report = analyze_log(&[0, 720, 1_440, 2_160].map(|it| format.write(it, 500, error)).concat());

            assert_eq!(report.verdict, Act, "{format:?}: {}", report.headline);
            assert!(report.headline.contains("since 10:00:00"), "{format:?}: {}", report.headline);
        }
    }
}

#[test]
fn a_few_other_lines_between_distant_errors_show_that_each_was_brief() {
    for format in CLIENTS.into_iter().chain([Format::Loki, Format::Gateway]) {
        let hour = |start: u32| {
            let routine = [5, 900, 3_598].map(|it| format.write_routine(start + it));
            format.write(start, 502, "something new") + &routine.concat()
        };

        let report = analyze_log(&[0, 3_600, 7_200].map(hour).concat());

        assert_eq!(report.verdict, NothingFound, "{format:?}: {}", summary_text(&report));
    }
}

#[test]
fn the_lines_of_another_pod_do_not_end_a_failure() {
    let failures =
        [0, 60, 120].map(|it| format!("[pod/loki-0/loki] {}", Format::Loki.write(it, 500, LOST_QUORUM)));
    let log_with = |pod| format!("{}[pod/{pod}/loki] {}", failures.concat(), Format::Loki.write_routine(900));

    assert_eq!(analyze_log(&log_with("loki-1")).verdict, Act);
    assert_eq!(analyze_log(&log_with("loki-0")).verdict, Look);
}

#[test]
fn a_later_success_ends_an_outage_in_whichever_file_it_is() {
    let successes = gateway_log(10..11, |_| false);
    for (format, error) in [(Format::Gateway, ""), (Format::Promtail, ""), (Format::Loki, LOST_QUORUM)] {
        let failures: String = (240..=540).step_by(60).map(|it| format.write(it, 500, error)).collect();
        assert_eq!(analyze_log(&failures).verdict, Act, "{format:?}");

        for files in [[("a", &*failures), ("b", &successes)], [("b", &successes), ("a", &failures)]] {
            let report = analyze_files(&files);

            assert_eq!(report.verdict, Look, "{format:?}: {}", report.headline);
            assert!(report.headline.contains("from 10:04:00 to 10:09:00"), "{}", report.headline);
        }
    }
}

#[test]
fn a_rotated_log_continues_in_the_current_one() {
    let failures = [0, 60, 120].map(|it| Format::Loki.write(it, 500, LOST_QUORUM)).concat();
    let later = Format::Loki.write_routine(900);

    for (name, verdict) in [("loki.log.1", Look), ("loki.previous.log", Look), ("loki-1.log", Act)] {
        assert_eq!(analyze_files(&[("loki.log", &later), (name, &failures)]).verdict, verdict, "{name}");
    }
}

#[test]
fn a_later_failure_does_not_erase_an_outage() {
    let fails = |minute| (1..=12).contains(&minute) || minute == 24;
    let period = "from 10:01:00 to 10:12:00";

    assert_report(&analyze_log(&gateway_log(0..40, fails)), Look, "requests", &["12 of 39", period]);

    let report = analyze_log(&gateway_log(0..25, fails));
    assert_eq!((report.verdict, report.incidents[1].verdict), (Wait, Look));
    assert!(report.incidents[1].consequence.contains(period));
}

#[test]
fn a_later_failure_does_not_erase_an_outage_with_a_known_error() {
    let failures: String = (0..=300).step_by(10).map(|it| Format::Loki.write(it, 500, LOST_QUORUM)).collect();
    let later = [Format::Loki.write_routine(1_500), Format::Loki.write(3_000, 500, LOST_QUORUM)];

    let report = analyze_log(&(failures + &later.concat() + &Format::Loki.write_routine(4_000)));

    assert_report(&report, Look, "lost", &["from 10:00:00 to 10:05:00"]);
}

#[test]
fn the_short_bursts_of_an_upgrade_are_no_outage_but_steady_failures_are() {
    let log_with = |fails: fn(u32) -> bool| {
        let push = |it| Format::Gateway.write(it, if fails(it) { 502 } else { 204 }, "");
        (0..300).step_by(5).map(push).collect::<String>()
    };

    assert_eq!(analyze_log(&log_with(|it| it < 240 && (30..40).contains(&(it % 90)))).verdict, Wait);
    assert_eq!(analyze_log(&log_with(|it| it % 25 == 0)).verdict, Act);
}

#[test]
fn dropped_lines_are_never_harmless_or_a_reason_to_wait() {
    for format in CLIENTS {
        let retry = |seconds| format.write(seconds, 502, "");
        let drop = match format {
            Format::FluentBit => fluent_bit_drop(7, "loki.0"),
            Format::Collector => retry(7).replace("Will retry the request after interval", "Dropping data"),
            _ => retry(7).replace("error sending batch, will retry", "final error sending batch"),
        };
        let mut log = retry(0);

        let steps = [
            (drop, Act),
            (format.write_routine(900), Look),
            (retry(1_800), Look),
            (format.write_routine(3_000), Look),
        ];
        for (line, verdict) in steps {
            log += &line;
            let report = analyze_log(&log);

            assert_eq!(report.verdict, verdict, "{log}{}", summary_text(&report));
            assert!(report.headline.contains("dropped"), "{log}{}", report.headline);
        }
    }
}

#[test]
fn fluent_bit_drops_lines_under_the_alias_of_its_output() {
    let failure = "[2026/03/02 10:00:00] [error] [output:loki:logs] no upstream connections available\n";
    let report_for = |output| analyze_log(&(failure.to_owned() + &fluent_bit_drop(7, output)));

    assert_report(&report_for("logs"), Act, "H70", &[]);
    assert!(report_for("archive").incidents.iter().all(|incident| incident.id != "H70"));
}
