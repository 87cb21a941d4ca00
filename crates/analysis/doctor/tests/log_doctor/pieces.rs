//! Tests that logs that were saved twice, exported in pieces, or added in another order give the same result
//! as the whole log.

use ringside_doctor::logs::LogReport;
use ringside_finding::Urgency;

use crate::captures::{capture_files, gunzip};
use crate::{analyze_in_chunks, analyze_log};

/// The content of a report, without file names and line numbers.
#[derive(Debug, PartialEq)]
struct ReportDigest {
    verdict: Urgency,
    headline: String,
    incidents: Vec<(String, Urgency, u64, Vec<String>)>,
    /// The numbers of recognised lines, errors, warnings, and unrecognised errors and warnings.
    counts: [u64; 4],
    pods: Vec<String>,
}

fn digest(report: &LogReport) -> ReportDigest {
    let incidents = report
        .incidents
        .iter()
        .map(|incident| (incident.title.clone(), incident.verdict, incident.count, incident.pods.clone()));
    let totals = &report.totals;
    ReportDigest {
        verdict: report.verdict,
        headline: report.headline.clone(),
        incidents: incidents.collect(),
        counts: [totals.matched, totals.errors, totals.warnings, totals.unknown],
        pods: totals.pods.clone(),
    }
}

fn read_texts(texts: &[(&str, &str)]) -> LogReport {
    analyze_in_chunks(
        &texts.iter().map(|(name, text)| (*name, text.as_bytes())).collect::<Vec<_>>(),
        usize::MAX,
    )
    .0
}

/// The log of a recorded process, with all its runs.
fn log_of(capture: &str, prefix: &str) -> String {
    capture_files(capture, prefix).iter().map(|(_, bytes)| gunzip(bytes)).collect()
}

#[test]
fn the_same_log_twice_is_one_process() {
    for capture in ["02_three_rf3_healthy", "06_sigkill_one_of_three", "08_graceful_shutdown"] {
        let texts: Vec<_> =
            capture_files(capture, "").iter().map(|(name, bytes)| (name.clone(), gunzip(bytes))).collect();
        let once: Vec<_> = texts.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
        let names: Vec<_> = texts.iter().map(|(name, _)| format!("{name} (1).log")).collect();
        let duplicates = names.iter().zip(&texts).map(|(name, (_, text))| (name.as_str(), text.as_str()));
        let twice: Vec<_> = once.iter().copied().chain(duplicates).collect();
        let (once, twice) = (read_texts(&once), read_texts(&twice));
        assert_eq!(digest(&once), digest(&twice), "{capture}");
        assert_eq!((once.totals.left_out.repeated, twice.totals.left_out.repeated > 20), (0, true));
    }
}

#[test]
fn overlapping_pieces_in_any_order_give_the_same_report_as_the_whole_log() {
    for (capture, pod) in
        [("06_sigkill_one_of_three", "log-loki-1"), ("06_sigkill_one_of_three", "log-loki-3")]
    {
        let text = log_of(capture, pod);
        let lines: Vec<_> = text.lines().collect();
        let slice_by_tenths =
            |from: usize, to: usize| lines[lines.len() * from / 10..lines.len() * to / 10].join("\n") + "\n";
        let (early, late) = (slice_by_tenths(0, 7), slice_by_tenths(4, 10));
        let whole = read_texts(&[("loki.log", &text)]);
        for pieces in [
            [("loki.log", early.as_str()), ("loki (1).log", late.as_str())],
            [("loki.log", &late), ("loki (1).log", &early)],
            [("loki.log", &early), ("loki.log", &text)],
            [("loki.log", &text), ("loki (1).log", &late)],
        ] {
            let report = read_texts(&pieces);
            assert_eq!(
                digest(&report),
                digest(&whole),
                "{pod}: {}, then {}",
                pieces[0].1.len(),
                pieces[1].1.len()
            );
        }
        assert_eq!(
            digest(&read_texts(&[("loki.log", &(early + &late))])),
            digest(&whole),
            "{pod}, in one file"
        );
    }
}

#[test]
fn a_prefixed_and_an_unprefixed_copy_of_a_log_are_merged() {
    let text = log_of("06_sigkill_one_of_three", "log-loki-1");
    let prefixed = text.lines().map(|line| format!("[pod/loki-1/loki] {line}\n")).collect::<String>();
    let (once, twice) = (analyze_log(&prefixed), read_texts(&[("all.log", &prefixed), ("loki.log", &text)]));
    assert_eq!(digest(&once), digest(&twice));
}

/// The log of a pod that has the instance ID `loki-1` and runs for two minutes.
fn same_name_log(address: &str, nanos: u32) -> String {
    let timestamp =
        |seconds: u32| format!("ts=2026-11-22T10:{:02}:{:02}.{nanos:09}Z", seconds / 60, seconds % 60);
    let mut text = format!("level=info {} msg=\"Starting Loki\"\n", timestamp(0));
    text += &format!(
        "level=info {} msg=\"server listening on addresses\" http={address}:3100 grpc={address}:9095\n",
        timestamp(1)
    );
    text += &format!(
        "level=info {} msg=\"instance not found in ring, adding with no tokens\" instance=loki-1 ring=ingester\n",
        timestamp(2)
    );
    text + &(3..120)
        .map(|second| format!("level=info {} msg=\"uploading tables\"\n", timestamp(second)))
        .collect::<String>()
}

#[test]
fn two_pods_that_share_a_name_are_found_even_if_their_logs_are_given_twice() {
    for nanos in [(0, 0), (1_234, 5_678)] {
        let (log_a, log_b) = (same_name_log("10.0.0.1", nanos.0), same_name_log("10.0.0.2", nanos.1));
        let duplicate_id_report = read_texts(&[("a.log", &log_a), ("b.log", &log_b)]);
        assert_eq!(duplicate_id_report.incidents[0].id, "twin", "{}", duplicate_id_report.headline);
        let repeated_report =
            read_texts(&[("a.log", &log_a), ("b.log", &log_b), ("a (1).log", &log_a), ("b (1).log", &log_b)]);
        assert_eq!(repeated_report.headline, duplicate_id_report.headline);
        let same_log_report = read_texts(&[("a.log", &log_a), ("b.log", &log_a)]);
        assert!(
            same_log_report.incidents.iter().all(|incident| incident.id != "twin"),
            "{}",
            same_log_report.headline
        );
    }
}
