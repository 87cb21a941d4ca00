//! The rules on the metrics of real Loki processes under Kubernetes. Each file in `tests/fixtures/metrics/` has the
//! series that the rules use, scraped every 15 seconds.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::promtool::{self, INTERVAL, Series, with_labels};

#[derive(Deserialize)]
struct Recording {
    samples: u64,
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Target {
    labels: BTreeMap<String, String>,
    series: Series,
}

/// The first and the last second at which each alert fires.
fn firing_spans(name: &str) -> BTreeMap<String, (u64, u64)> {
    let path = format!("{}/tests/fixtures/metrics/{name}.json", env!("CARGO_MANIFEST_DIR"));
    let recording: Recording = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let mut all_series = Series::new();
    for Target { labels, series } in recording.targets {
        let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value:?}")).collect();
        let labels = labels.join(",");
        all_series.extend(series.into_iter().map(|(series, values)| (with_labels(&series, &labels), values)));
    }
    let mut spans = BTreeMap::new();
    for firing in promtool::firings(name, &all_series, (recording.samples - 1) * INTERVAL) {
        spans.entry(firing.alert).or_insert((firing.at, 0)).1 = firing.at;
    }
    spans
}

/// Pushes and queries failed from 1,450 s to 1,600 s, after a scale-down had left two entries. The recording also has
/// the first start, two upgrades, a paused pod, shorter outages, and 7 minutes with one of three pods gone.
#[test]
fn of_a_series_of_real_faults_only_the_outage_of_more_than_two_minutes_pages() {
    let spans = firing_spans("monolithic");
    assert_eq!(Vec::from_iter(spans.keys()), ["LokiRingPushesFailing", "LokiRingQueriesFailing"]);
    assert!(spans.values().all(|(first, last)| *first > 1450 && *last <= 1630), "{spans:?}");
}

/// Ten upgrades, a scale-down and a deleted pod. Requests never failed for more than 80 seconds in a row.
#[test]
fn real_rollouts_with_short_gaps_or_none_are_silent() {
    for name in ["six-in-zones", "three-in-zones", "no-zones"] {
        assert_eq!(firing_spans(name), BTreeMap::new(), "{name}");
    }
}

/// From 654 s to the end, two of three processes were dead, and each query hung until its client gave up.
#[test]
fn queries_that_hang_page_too() {
    let spans = firing_spans("hanging-queries");
    assert!(spans["LokiRingQueriesFailing"].1 > 950, "{spans:?}");
}
