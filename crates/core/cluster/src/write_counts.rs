//! One process's counters of lines, and of the writes between distributors and ingesters.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::endpoints::metrics::{label, metric_value};

const MAX_REASON_BYTES: usize = 64;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WriteCounts {
    /// The lines that clients sent, including those that were rejected.
    pub lines: u64,
    /// Lines, by Loki's reason.
    pub discarded: BTreeMap<String, u64>,
    /// The writes of its distributor, by the ingester's address. Loki counts one when it has ended, however it did.
    pub sent: BTreeMap<String, u64>,
    /// Those of `sent` that failed. Loki doesn't count them by ingester.
    pub failed: u64,
    /// The writes that its ingester got.
    pub arrived: u64,
}

/// A reason ends up in headlines.
fn is_plain_reason(reason: &str) -> bool {
    (1..=MAX_REASON_BYTES).contains(&reason.len())
        && reason.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

impl WriteCounts {
    pub(crate) fn parse(metrics: &str) -> Self {
        let mut counts = Self::default();
        for line in metrics.lines() {
            let is_write = || line.contains("/logproto.Pusher/Push");
            let count = match line.split(['{', ' ']).next().unwrap_or_default() {
                "loki_distributor_lines_received_total" => &mut counts.lines,
                "loki_discarded_samples_total" => match label(line, "reason") {
                    Some(reason) if is_plain_reason(reason) => {
                        counts.discarded.entry(reason.to_owned()).or_default()
                    }
                    _ => continue,
                },
                "loki_distributor_ingester_appends_total" => {
                    counts.sent.entry(label(line, "ingester").unwrap_or_default().to_owned()).or_default()
                }
                "loki_ingester_client_request_duration_seconds_count"
                    if is_write() && matches!(label(line, "status_code"), Some("error" | "cancel")) =>
                {
                    &mut counts.failed
                }
                "loki_request_duration_seconds_count" if is_write() => &mut counts.arrived,
                _ => continue,
            };
            *count = count.saturating_add(metric_value(line).unwrap_or(0.0) as u64);
        }
        counts
    }

    pub(crate) fn since(&self, before: &Self) -> Self {
        let growth = |after: &BTreeMap<String, u64>, before: &BTreeMap<String, u64>| {
            let grown = after.iter().map(|(key, count)| {
                (key.clone(), count.saturating_sub(before.get(key).copied().unwrap_or(0)))
            });
            grown.filter(|(_, count)| *count > 0).collect()
        };
        Self {
            lines: self.lines.saturating_sub(before.lines),
            discarded: growth(&self.discarded, &before.discarded),
            sent: growth(&self.sent, &before.sent),
            failed: self.failed.saturating_sub(before.failed),
            arrived: self.arrived.saturating_sub(before.arrived),
        }
    }

    pub fn sent_to(&self, address: &str) -> u64 {
        self.sent.get(address).copied().unwrap_or(0)
    }
}
