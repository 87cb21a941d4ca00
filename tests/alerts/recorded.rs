//! The rules on the metrics of real Loki processes under Kubernetes. Each file in `tests/fixtures/metrics/` has the
//! series that the rules use, scraped every 15 seconds.

use std::collections::{BTreeMap, BTreeSet};

use ringside_simulator::metrics::panel::Panel;
use serde::Deserialize;

use crate::promtool::{self, Firing, INTERVAL, Series, with_labels};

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

/// All series, and the second of their last scrape.
fn read(name: &str) -> (Series, u64) {
    let path = format!("{}/tests/fixtures/metrics/{name}.json", env!("CARGO_MANIFEST_DIR"));
    let recording: Recording = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let mut all_series = Series::new();
    for Target { labels, series } in recording.targets {
        let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value:?}")).collect();
        let labels = labels.join(",");
        all_series.extend(series.into_iter().map(|(series, values)| (with_labels(&series, &labels), values)));
    }
    (all_series, (recording.samples - 1) * INTERVAL)
}

fn firings(name: &str) -> BTreeSet<Firing> {
    let (series, seconds) = read(name);
    promtool::firings(name, &series, seconds)
}

/// The first and the last second at which each alert fires.
fn firing_spans(name: &str) -> BTreeMap<String, (u64, u64)> {
    let mut spans = BTreeMap::new();
    for firing in firings(name) {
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

/// From 330 s to 600 s, every request to loki-3 failed. From 654 s to the end, two of three processes were dead, and
/// each query hung until its client gave up. An alert takes up to 30 s to resolve.
#[test]
fn two_outages_in_a_row_are_all_that_pages_and_queries_that_hang_page_too() {
    let outages = [330..=630, 654..=990];
    let pages: Vec<_> = firings("hanging-queries").into_iter().filter(|firing| firing.pages).collect();
    let causes: BTreeSet<_> =
        pages.iter().map(|page| outages.iter().position(|outage| outage.contains(&page.at))).collect();

    assert_eq!(causes, BTreeSet::from([Some(0), Some(1)]));
    assert!(pages.iter().any(|page| page.alert == "LokiRingQueriesFailing" && page.at > 950), "{pages:?}");
}

/// The recording only has the series of the rules, so the count of gossip members comes from a single real scrape.
#[test]
fn each_query_of_the_metrics_tab_returns_a_series_during_a_real_outage() {
    const SECOND: u64 = 1_545;

    let (mut series, _) = read("monolithic");
    let scrape = include_str!("../fixtures/pages/06_killed_after_heartbeat_timeout/loki-1.metrics.http");
    let samples = scrape
        .lines()
        .filter(|line| line.starts_with("loki_memberlist_client_"))
        .filter_map(|line| line.rsplit_once(' '));
    series.extend(samples.map(|(name, value)| (name.to_owned(), format!("{value}+0x{}", SECOND / INTERVAL))));

    for panel in Panel::ALL {
        promtool::assert_returns_series(&format!("{panel:?}"), &panel.query().concat(), &series, SECOND);
    }
}
