//! The part of a `/metrics` response that a history keeps, and that the relay lets through.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;
use std::time::Duration;

use ringside_engine::base::time::WallTime;

use crate::counters::{CounterWatch, MAX_DELAY};
use crate::endpoints::metrics::{self, label, metric_value};
use crate::endpoints::ready::Readiness;
use crate::traffic::TrafficSample;

pub(crate) const MAX_SERIES_BYTES: usize = 512;

/// The starts of the names that are kept.
const KEPT: &[&str] = &[
    "cortex_ingester_flush_queue_length",
    "loki_build_info",
    "loki_discarded_samples_total",
    "loki_distributor_ingester_appends_total",
    "loki_distributor_lines_received_total",
    "loki_distributor_replication_factor",
    "loki_inflight_requests",
    "loki_ingester_chunks_flush",
    "loki_ingester_client_request_duration_seconds_count",
    "loki_ingester_flush_queue_length",
    "loki_ingester_memory_chunks",
    "loki_ingester_wal_disk",
    "loki_ingester_wal_recovered_",
    "loki_ingester_wal_replay_active",
    "loki_kv_request_duration_seconds_count",
    "loki_memberlist_client_cluster_members_count",
    "loki_querier_worker_concurrency",
    "loki_request_duration_seconds_count",
    "loki_response_message_bytes_count",
    "loki_ring_members",
    "process_start_time_seconds",
];

/// Series that only differ in other labels are added up, which leaves out the names of tenants.
const KEPT_LABELS: [&str; 10] = [
    "ingester",
    "kv_name",
    "name",
    "operation",
    "reason",
    "route",
    "state",
    "status_code",
    "type",
    "version",
];

/// One response of `/metrics`.
#[derive(Debug, Clone)]
pub struct MetricsFrame {
    pub at: WallTime,
    /// What this reading and the earlier ones show.
    pub counters: CounterWatch,
    pub(crate) interval: Duration,
    pub(super) text: Box<str>,
}

impl MetricsFrame {
    /// The series that are kept, in the format of `/metrics`.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Adds the counters, unless they are too old to say anything about `at`.
    pub fn add_to(&self, sample: &mut TrafficSample, process: &str, at: WallTime) {
        if at.since(self.at) <= Some(self.interval + MAX_DELAY) {
            self.counters.add_to(sample, process);
        } else {
            CounterWatch::default().add_to(sample, process);
        }
    }

    /// The sum of all series with this name.
    pub fn value(&self, name: &str) -> Option<f64> {
        let lines = self.text.lines().filter(|line| line.split(['{', ' ']).next() == Some(name));
        lines.filter_map(metric_value).reduce(|sum, value| sum + value)
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Readings {
    pub(super) metrics: VecDeque<MetricsFrame>,
    pub(super) text_bytes: usize,
    pub(super) readiness: VecDeque<(WallTime, Readiness)>,
}

pub(super) fn trim(text: &str) -> String {
    add_up(text.lines().filter(|line| is_kept(line)), &KEPT_LABELS)
}

/// All that the web UI reads of a `/metrics` response. It has no names of tenants.
pub fn metrics_for_web_ui(text: &str) -> String {
    // These describe the present, so a history doesn't keep them.
    let of_rings = text.lines().filter(|line| !is_kept(line) && metrics::parse(line).is_some());
    trim(text) + &add_up(of_rings, &["key", "name", "state"])
}

fn is_kept(line: &str) -> bool {
    KEPT.iter().any(|name| line.starts_with(name))
}

fn add_up<'l>(lines: impl Iterator<Item = &'l str>, kept_labels: &[&str]) -> String {
    let mut sums = BTreeMap::<String, f64>::new();
    for line in lines {
        let Some(value) = metric_value(line).filter(|value| value.is_finite()) else { continue };
        let name = line.split(['{', ' ']).next().unwrap_or_default();
        if name.starts_with("loki_kv_") && label(line, "kv_name") != Some("ingester-lifecycler") {
            continue;
        }

        let is_about_logs = |route: &str| ["ush", "api_v1_query", "otlp"].iter().any(|it| route.contains(it));
        let labels = kept_labels.iter().filter_map(|key| match (*key, label(line, key)?) {
            ("route" | "operation", route) if !is_about_logs(route) => None,
            (key, value) => Some(format!("{key}=\"{value}\"")),
        });
        let series = format!("{name}{{{}}}", labels.collect::<Vec<_>>().join(","));
        if series.len() <= MAX_SERIES_BYTES {
            *sums.entry(series).or_default() += value;
        }
    }

    let mut text = String::new();
    for (series, value) in sums {
        let _ = writeln!(text, "{series} {value}");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tenants_are_added_up_and_other_metrics_dropped() {
        let text = trim(
            "loki_discarded_samples_total{reason=\"rate_limited\",tenant=\"secret\"} 2\ngo_goroutines 9\n\
             loki_discarded_samples_total{reason=\"rate_limited\",tenant=\"other\"} 3e+00\n\
             loki_ingester_memory_chunks NaN\n",
        );

        assert_eq!(text, "loki_discarded_samples_total{reason=\"rate_limited\"} 5\n");
        assert_eq!(trim(&text), text);
    }

    #[test]
    fn the_web_ui_reads_the_same_from_its_metrics_as_from_all() {
        let all = "loki_discarded_samples_total{reason=\"rate_limited\",tenant=\"acme\"} 2\n\
                   loki_ingester_memory_streams{tenant=\"acme\"} 7\nloki_distributor_replication_factor 3\n\
                   cortex_ring_members{name=\"ingester\",state=\"ACTIVE\",tenant=\"acme\"} 3\n\
                   loki_memberlist_client_cluster_node_health_score 2\n\
                   loki_memberlist_client_kv_store_value_tombstones{key=\"collectors/ring\"} 1\n";

        let relayed = metrics_for_web_ui(all);

        assert!(!relayed.contains("acme") && !relayed.contains("memory_streams"), "{relayed}");
        assert_eq!((trim(&relayed), metrics::parse(&relayed)), (trim(all), metrics::parse(all)));
    }
}
