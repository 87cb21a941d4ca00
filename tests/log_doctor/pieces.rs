//! Logs that were saved twice, exported in pieces, or given in another order have the same result as the whole log.

use ringside::doctor::logs::{Reading, Verdict};

use crate::captures::{files, plain};
use crate::{read, read_files};

/// All that a reading says, without files and places.
#[derive(Debug, PartialEq)]
struct Told {
    verdict: Verdict,
    headline: String,
    incidents: Vec<(String, Verdict, u64, Vec<String>)>,
    /// Recognised lines, errors, warnings, and those of them that are not known.
    counts: [u64; 4],
    pods: Vec<String>,
}

fn told(reading: &Reading) -> Told {
    let incidents = reading
        .incidents
        .iter()
        .map(|incident| (incident.title.clone(), incident.verdict, incident.count, incident.pods.clone()));
    let totals = &reading.totals;
    Told {
        verdict: reading.verdict,
        headline: reading.headline.clone(),
        incidents: incidents.collect(),
        counts: [totals.matched, totals.errors, totals.warnings, totals.unknown],
        pods: totals.pods.clone(),
    }
}

fn read_texts(texts: &[(&str, &str)]) -> Reading {
    read_files(&Vec::from_iter(texts.iter().map(|(name, text)| (*name, text.as_bytes()))), usize::MAX).0
}

/// The log of a recorded process, with all its runs.
fn log_of(capture: &str, start: &str) -> String {
    files(capture, start).iter().map(|(_, bytes)| plain(bytes)).collect()
}

#[test]
fn the_same_log_twice_is_one_process() {
    for capture in ["02_three_rf3_healthy", "06_sigkill_one_of_three", "08_graceful_shutdown"] {
        let texts =
            Vec::from_iter(files(capture, "").iter().map(|(name, bytes)| (name.clone(), plain(bytes))));
        let once = Vec::from_iter(texts.iter().map(|(name, text)| (name.as_str(), text.as_str())));
        let names = Vec::from_iter(texts.iter().map(|(name, _)| format!("{name} (1).log")));
        let again = names.iter().zip(&texts).map(|(name, (_, text))| (name.as_str(), text.as_str()));
        let twice = Vec::from_iter(once.iter().copied().chain(again));
        let (once, twice) = (read_texts(&once), read_texts(&twice));
        assert_eq!(told(&once), told(&twice), "{capture}");
        assert_eq!((once.totals.left_out.repeated, twice.totals.left_out.repeated > 20), (0, true));
    }
}

#[test]
fn pieces_that_overlap_say_what_the_whole_log_says_in_any_order() {
    for (capture, pod) in
        [("06_sigkill_one_of_three", "log-loki-1"), ("06_sigkill_one_of_three", "log-loki-3")]
    {
        let text = log_of(capture, pod);
        let lines = Vec::from_iter(text.lines());
        let part =
            |from: usize, to: usize| lines[lines.len() * from / 10..lines.len() * to / 10].join("\n") + "\n";
        let (early, late) = (part(0, 7), part(4, 10));
        let whole = read_texts(&[("loki.log", &text)]);
        for pieces in [
            [("loki.log", early.as_str()), ("loki (1).log", late.as_str())],
            [("loki.log", &late), ("loki (1).log", &early)],
            [("loki.log", &early), ("loki.log", &text)],
            [("loki.log", &text), ("loki (1).log", &late)],
        ] {
            let reading = read_texts(&pieces);
            assert_eq!(
                told(&reading),
                told(&whole),
                "{pod}: {}, then {}",
                pieces[0].1.len(),
                pieces[1].1.len()
            );
        }
        assert_eq!(told(&read_texts(&[("loki.log", &(early + &late))])), told(&whole), "{pod}, in one file");
    }
}

#[test]
fn a_log_with_the_name_of_the_pod_on_each_line_and_one_without_are_the_same() {
    let text = log_of("06_sigkill_one_of_three", "log-loki-1");
    let prefixed = text.lines().map(|line| format!("[pod/loki-1/loki] {line}\n")).collect::<String>();
    let (once, twice) = (read(&prefixed), read_texts(&[("all.log", &prefixed), ("loki.log", &text)]));
    assert_eq!(told(&once), told(&twice));
}

/// A pod that calls itself `loki-1` and lives for two minutes.
fn twin(address: &str, nanos: u32) -> String {
    let at = |seconds: u32| format!("ts=2026-11-22T10:{:02}:{:02}.{nanos:09}Z", seconds / 60, seconds % 60);
    let mut text = format!("level=info {} msg=\"Starting Loki\"\n", at(0));
    text += &format!(
        "level=info {} msg=\"server listening on addresses\" http={address}:3100 grpc={address}:9095\n",
        at(1)
    );
    text += &format!(
        "level=info {} msg=\"instance not found in ring, adding with no tokens\" instance=loki-1 ring=ingester\n",
        at(2)
    );
    text + &(3..120)
        .map(|second| format!("level=info {} msg=\"uploading tables\"\n", at(second)))
        .collect::<String>()
}

#[test]
fn two_pods_that_share_a_name_are_found_even_if_their_logs_are_given_twice() {
    for nanos in [(0, 0), (1_234, 5_678)] {
        let (one, two) = (twin("10.0.0.1", nanos.0), twin("10.0.0.2", nanos.1));
        let twins = read_texts(&[("a.log", &one), ("b.log", &two)]);
        assert_eq!(twins.incidents[0].id, "twin", "{}", twins.headline);
        let again = read_texts(&[("a.log", &one), ("b.log", &two), ("a (1).log", &one), ("b (1).log", &two)]);
        assert_eq!(again.headline, twins.headline);
        let same = read_texts(&[("a.log", &one), ("b.log", &one)]);
        assert!(same.incidents.iter().all(|incident| incident.id != "twin"), "{}", same.headline);
    }
}
