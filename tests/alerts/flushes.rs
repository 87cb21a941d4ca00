//! The rule about flushes, on the polls of real Loki processes in `tests/fixtures/live/`.

use std::collections::BTreeMap;
use std::fs::File;

use flate2::read::GzDecoder;
use serde::Deserialize;

use crate::promtool::{self, INTERVAL, Series, with_labels};

const ALERT: &str = "LokiRingFlushesFailing";
const FAILURES: &str = "loki_ingester_chunks_flush_failures_total";

/// A poll of one process, or the moment when a fault showed.
#[derive(Deserialize)]
struct Record {
    /// Seconds, which `read` counts from the start of the recording.
    at: u64,
    url: Option<String>,
    metrics: Option<String>,
    fault: Option<String>,
}

fn read(name: &str) -> Vec<Record> {
    let path = format!("{}/tests/fixtures/live/{name}.jsonl.gz", env!("CARGO_MANIFEST_DIR"));
    let text = std::io::read_to_string(GzDecoder::new(File::open(path).unwrap())).unwrap();
    let records: Vec<Record> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let start = records.iter().map(|record| record.at).min().unwrap();
    records.into_iter().map(|record| Record { at: record.at - start, ..record }).collect()
}

/// The seconds at which the alert fires, if each scrape gets the last poll before it.
fn replay(name: &str, records: &[Record]) -> Vec<u64> {
    let last_scrape = records.iter().map(|record| record.at.div_ceil(INTERVAL)).max().unwrap();
    let mut samples = BTreeMap::new();
    for record in records {
        let (Some(url), Some(metrics)) = (&record.url, &record.metrics) else { continue };
        let values = samples.entry(url).or_insert_with(|| vec!["_"; last_scrape as usize + 1]);
        if let Some(value) = metrics.lines().find_map(|line| line.strip_prefix(FAILURES)) {
            values[record.at.div_ceil(INTERVAL) as usize] = value.trim();
        }
    }
    assert!(samples.values().flatten().any(|value| *value != "_"), "{name} lacks the counter");

    let series = samples.into_iter().map(|(url, values)| (counter_of(url), values.join(" ")));
    firing_times(name, &series.collect(), last_scrape * INTERVAL)
}

fn counter_of(instance: &str) -> String {
    with_labels(FAILURES, &format!(r#"namespace="loki",instance="{instance}""#))
}

fn firing_times(name: &str, series: &Series, seconds: u64) -> Vec<u64> {
    let firings = promtool::firings(name, series, seconds).into_iter();
    firings.filter(|firing| firing.alert == ALERT).map(|firing| firing.at).collect()
}

#[test]
fn a_store_that_refuses_writes_is_reported_within_90_seconds_and_not_before() {
    for name in ["one-store", "three-store"] {
        let records = read(name);
        let fault = records.iter().find(|record| record.fault.as_deref() == Some("StoreRefuses")).unwrap();
        let times = replay(name, &records);

        assert!(times.first().is_some_and(|at| (fault.at..=fault.at + 90).contains(at)), "{name}: {times:?}");
    }
}

/// Between their healthy stretches, these have a full disk, a killed process and a paused one.
#[test]
fn clusters_with_a_working_store_are_silent() {
    for name in ["one-process", "three-processes"] {
        assert_eq!(replay(name, &read(name)), [0; 0], "{name}");
    }
}

/// No recording is long enough for this, so the series are written by hand.
#[test]
fn stray_and_old_failures_are_silent_and_the_alert_ends_after_a_repair() {
    let fire = |values: &str| {
        firing_times("flushes", &Series::from([(counter_of("loki-0"), values.to_owned())]), 20 * 60)
    };

    assert_eq!(fire("59x20 60x5 61x30 0x30"), [0; 0]);
    assert_eq!(fire("0x19 0+5x20 100x40").last().map(|at| at / 60), Some(14));
}
