//! What an operator could see of a pod in one state: its ring, logs and metrics, trimmed.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;
use serde::Serialize;
use serde_json::Value;

use super::requests::get;

static METRIC: LazyLock<Regex> = LazyLock::new(|| {
    let names = [
        "loki_ingester_(memory_chunks|flush_queue_length|chunks_(flush_failures|flushed|stored)_total)",
        "loki_ingester_wal_(disk_full_failures_total|disk_usage_percent|(recovered|duplicate)_entries_total)",
        "loki_distributor_ingester_append(s|_timeouts)_total",
        "loki_tsdb_shipper_tables_(upload|sync)_operation_total",
        "loki_s3_request_duration_seconds_count",
        r#"loki_request_duration_seconds_count\{.*route="loki_api_v1_(push|query_range)".*"#,
    ];
    Regex::new(&format!(r"^({})(\{{.*\}})? ", names.join("|"))).unwrap()
});

static NOTABLE_LINE: LazyLock<Regex> = LazyLock::new(|| {
    let messages = "SIGTERM|Loki started|Loki stopped|changing instance state|disk usage|uploading table ";
    Regex::new(&format!("^level=(warn|error) |{messages}")).unwrap()
});

static CALLER: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"caller=\S+").unwrap());

#[derive(Default, Serialize)]
pub(super) struct Evidence {
    ready: Option<String>,
    /// The entries of `/ring`, without their tokens.
    ring: Vec<Value>,
    metrics: Vec<String>,
    logs: Vec<String>,
}

impl Evidence {
    pub(super) fn from_endpoints(url: &str) -> Self {
        let mut ring = ring_entries(url);
        for entry in &mut ring {
            entry.as_object_mut().unwrap().remove("tokens");
        }
        let metrics = get(&format!("{url}/metrics")).unwrap_or_default();
        Self {
            ready: get(&format!("{url}/ready")),
            ring,
            metrics: metrics.lines().filter(|line| METRIC.is_match(line)).map(str::to_owned).collect(),
            logs: Vec::new(),
        }
    }

    /// Keeps the first notable line from each place in Loki's code.
    pub(super) fn add_logs(&mut self, log: &str) {
        let mut callers = BTreeSet::new();
        for line in log.lines().filter(|line| NOTABLE_LINE.is_match(line)) {
            if callers.insert(CALLER.find(line).map(|caller| caller.as_str())) {
                self.logs.push(line.to_owned());
            }
        }
    }
}

pub(super) fn ring_entries(url: &str) -> Vec<Value> {
    let page = get(&format!("{url}/ring")).unwrap_or_default();
    let ring: Value = serde_json::from_str(&page).unwrap_or_default();
    ring["shards"].as_array().cloned().unwrap_or_default()
}

/// `name` includes the labels.
pub(super) fn metric(url: &str, name: &str) -> Option<f64> {
    let metrics = get(&format!("{url}/metrics"))?;
    metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}
