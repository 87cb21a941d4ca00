//! What the processes' `/metrics` showed about pushes, queries and flushes over a few seconds.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::redact::redact;
use ringside_engine::base::text::format_count;
use serde::{Deserialize, Serialize};

use super::endpoints::metrics::metric_value;
use super::write_counts::WriteCounts;

/// What a live check saw. It has no labels of the metrics, and so no names of tenants.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrafficSample {
    /// The key also identifies the file in an archive.
    #[serde(rename = "ringside_traffic_seconds")]
    pub(crate) seconds: u64,
    /// Pushes and queries, by process.
    pub processes: BTreeMap<String, [RequestCounts; 2]>,
    /// The ingesters whose flushes are in doubt.
    #[serde(default)]
    pub flushes: BTreeMap<String, FlushState>,
    /// The processes whose counters haven't been read twice yet.
    #[serde(default)]
    pub uncounted: BTreeSet<String>,
    #[serde(default)]
    pub unread: Vec<UnreadEndpoint>,
    /// The processes that run an ingester.
    #[serde(default)]
    pub ingesters: BTreeMap<String, IngesterMetrics>,
    #[serde(default)]
    pub writes: BTreeMap<String, WriteCounts>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IngesterMetrics {
    /// Whether its process is known to run these parts too.
    #[serde(default)]
    pub has_distributor: bool,
    #[serde(default)]
    pub has_querier: bool,
    pub has_ring_in_memory: bool,
    pub is_replaying: bool,
    /// How full the disk of the WAL is. Loki measures that from version 3.7.
    pub disk_percent: u8,
    pub disk: Option<DiskState>,
    /// The same measurement in thousandths, for drawing. Unlike the other, it tells an empty disk from an unknown one.
    pub disk_permille: Option<u16>,
    /// In memory.
    pub chunks: Option<u64>,
}

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiskState {
    RefusesWrites,
    /// Without a threshold, an ingester accepts lines that its WAL has no room for.
    SkipsWal,
    NearlyFull,
    Filling,
}

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FlushState {
    Failing,
    /// Stuck for longer than a slow store explains.
    Hanging,
    /// The queue doesn't move. A flush to a store that hangs takes ten minutes to fail.
    Stuck,
    /// Some failed before the first reading, and none has run since that reading.
    FailedEarlier,
    /// Before Loki 3.1, nothing counts the flushes that fail, and they leave the queue until the next sweep.
    Unchecked,
}

/// An endpoint that timed out or failed, as opposed to one that isn't offered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreadEndpoint {
    pub process: String,
    pub path: String,
    pub reason: String,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestCounts {
    pub succeeded: u64,
    pub failed: u64,
    /// Answered with 4xx, as for a limit or a bad query.
    pub rejected: u64,
    /// Given up by their client.
    pub(crate) cancelled: u64,
    pub(crate) in_flight: u64,
    /// The queries that were answered over HTTP. In the other counts, queriers add the parts of each query.
    #[serde(default)]
    from_clients: u64,
    /// In a sum: whether all requests to one process hang. The successes of the others would hide that.
    #[serde(skip)]
    has_hung_process: bool,
}

impl RequestCounts {
    /// The pushes and the queries since the process started. `None` if the metrics count no requests.
    pub(crate) fn parse(metrics: &str) -> Option<[Self; 2]> {
        let mut counts = None;
        let mut client_queries = 0.0;
        for line in metrics.lines() {
            if line.starts_with("loki_response_message_bytes_count{") && line.contains("api_v1_query") {
                client_queries += metric_value(line).unwrap_or(0.0);
            }
            let Some((name @ ("loki_request_duration_seconds_count" | "loki_inflight_requests"), rest)) =
                line.split_once('{')
            else {
                continue;
            };
            let [pushes, queries] = counts.get_or_insert([Self::default(); 2]);
            let label = |start: &str| rest.split_once(start).and_then(|(_, value)| value.split('"').next());
            // A path prefix becomes part of the route.
            let route = label("route=\"").unwrap_or_default();
            let counts =
                if ["api_v1_push", "api_prom_push", "otlp_v1_logs"].iter().any(|end| route.ends_with(end)) {
                    pushes
                } else if route.contains("api_v1_query") {
                    queries
                } else {
                    continue;
                };
            let count = match label("status_code=\"").and_then(|code| code.parse().ok()) {
                _ if name == "loki_inflight_requests" => &mut counts.in_flight,
                Some(200..300) => &mut counts.succeeded,
                Some(499) => &mut counts.cancelled,
                Some(300..500) => &mut counts.rejected,
                _ => &mut counts.failed,
            };
            *count = count.saturating_add(metric_value(line)? as u64);
        }
        counts.map(|[pushes, queries]| [pushes, Self { from_clients: client_queries as u64, ..queries }])
    }

    /// What happened after `before`. Only requests that may have been in flight all that time count as such.
    pub(crate) fn since(self, before: Self) -> Self {
        Self { in_flight: self.in_flight.min(before.in_flight), ..self.combine(before, u64::saturating_sub) }
    }

    fn combine(self, other: Self, operation: fn(u64, u64) -> u64) -> Self {
        Self {
            succeeded: operation(self.succeeded, other.succeeded),
            failed: operation(self.failed, other.failed),
            rejected: operation(self.rejected, other.rejected),
            cancelled: operation(self.cancelled, other.cancelled),
            in_flight: operation(self.in_flight, other.in_flight),
            from_clients: operation(self.from_clients, other.from_clients),
            has_hung_process: false,
        }
    }

    /// A busy cluster always has a few failures, which clients retry.
    pub const fn works(self) -> bool {
        self.failed <= self.succeeded / 100 && self.succeeded > self.rejected && !self.hangs()
    }

    /// Whether so many succeeded that a predicted outage is in doubt. Unlike `works`, it allows for a few failures.
    pub const fn mostly_succeeds(self) -> bool {
        const MIN_SUCCESSES: u64 = 3;

        self.succeeded >= MIN_SUCCESSES
            && self.failed.saturating_add(self.cancelled) <= self.succeeded / 10
            && self.succeeded > self.rejected
            && !self.hangs()
    }

    /// Clients give up, and most requests get no answer. One that gives up may only have changed its mind.
    pub const fn hangs(self) -> bool {
        self.has_hung_process
            || self.cancelled > 1
                && self.in_flight > 0
                && self.cancelled.saturating_add(self.in_flight) > self.succeeded
    }

    /// One failure among successes is too little to go by.
    pub const fn fails(self) -> bool {
        self.failed > self.succeeded / 100 && (self.failed > 1 || self.succeeded == 0)
    }

    /// Whether there were requests, and they are neither known to work nor to fail.
    pub fn is_stalled(self) -> bool {
        !self.fails() && !self.works() && self != Self::default()
    }
}

impl TrafficSample {
    /// The time over which requests were counted.
    pub const fn seconds(&self) -> u64 {
        self.seconds
    }

    pub fn add_unread(&mut self, process: &str, path: &str, reason: &str) {
        let reason = redact(reason).to_string();
        self.unread.push(UnreadEndpoint { process: process.to_owned(), path: path.to_owned(), reason });
    }

    pub fn rename(&mut self, process: &str, name: &str) {
        fn move_entry<T>(map: &mut BTreeMap<String, T>, from: &str, to: &str) {
            if let Some(value) = map.remove(from) {
                map.insert(to.to_owned(), value);
            }
        }

        move_entry(&mut self.processes, process, name);
        move_entry(&mut self.flushes, process, name);
        move_entry(&mut self.ingesters, process, name);
        move_entry(&mut self.writes, process, name);
        if self.uncounted.remove(process) {
            self.uncounted.insert(name.to_owned());
        }
        for unread in self.unread.iter_mut().filter(|unread| unread.process == process) {
            name.clone_into(&mut unread.process);
        }
    }

    /// Whether the counters leave open if a process's flushes fail, which its log can tell.
    pub fn has_unsettled_flushes(&self, process: &str) -> bool {
        matches!(self.flushes.get(process), Some(FlushState::FailedEarlier | FlushState::Unchecked))
    }

    /// `log` is all that the process wrote within the last `FLUSH_RETRY_WINDOW`. Loki logs each attempt that fails.
    pub fn settle_flushes(&mut self, process: &str, log: &str) {
        // A kubelet that can't read a log ends the response with its own error, and status 200.
        let is_whole = log.lines().last().is_none_or(|line| line.contains("level"));
        if self.has_unsettled_flushes(process) && is_whole && !log.contains("failed to flush") {
            self.flushes.remove(process);
        }
    }

    /// Its name and its text, unless it is empty.
    pub fn to_file(&self) -> Option<(String, String)> {
        let text = serde_json::to_string(self).ok()?;
        (*self != Self::default()).then(|| ("traffic.json".to_owned(), text))
    }

    pub fn parse(text: &str) -> Option<Self> {
        text.get(..64)?.contains("\"ringside_traffic_seconds\"").then(|| serde_json::from_str(text).ok())?
    }

    pub fn totals(&self) -> [RequestCounts; 2] {
        [0, 1].map(|kind| {
            let each = self.processes.values().map(|counts| counts[kind]);
            RequestCounts {
                has_hung_process: each.clone().any(|counts| counts.succeeded == 0 && counts.hangs()),
                ..each.fold(RequestCounts::default(), |sum, counts| sum.combine(counts, u64::saturating_add))
            }
        })
    }

    /// For example, `In 3 s: 42 pushes, none failed; no queries`.
    pub fn describe(&self) -> String {
        let describe = |counts: RequestCounts, one: &str, many: &str| {
            let others = [
                (counts.failed, "failed"),
                (counts.rejected, "rejected"),
                (counts.cancelled, "cancelled"),
                (counts.in_flight, "unanswered"),
            ];
            let total = others.iter().fold(counts.succeeded, |sum, (count, _)| sum.saturating_add(*count));
            let others = others.iter().filter(|(count, _)| *count > 0);
            let others: Vec<_> =
                others.map(|(count, word)| format!("{} {word}", format_count(*count))).collect();
            let outcome = if others.is_empty() { "none failed".to_owned() } else { others.join(", ") };
            match total {
                0 => format!("no {many}"),
                1 => format!("1 {one}, {outcome}"),
                _ => format!("{} {many}, {outcome}", format_count(total)),
            }
        };
        let [pushes, queries] = self.totals();
        // Only the counts that include the parts have a status.
        let unsuccessful = RequestCounts { succeeded: 0, from_clients: 0, ..queries };
        let queries = if unsuccessful == RequestCounts::default()
            && (queries.from_clients > 0 || queries.succeeded == 0)
        {
            describe(RequestCounts { succeeded: queries.from_clients, ..queries }, "query", "queries")
        } else {
            describe(queries, "query", "queries and subqueries")
        };
        format!("In {} s: {}; {queries}", self.seconds, describe(pushes, "push", "pushes"),)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_clients_sent_between_the_two_readings_counts() {
        let read = |pushed: &str, hanging: u32| {
            let count = "loki_request_duration_seconds_count";
            RequestCounts::parse(&format!(
                "{count}{{route=\"logs_loki_api_v1_push\",status_code=\"204\"}} {pushed}\n\
                 {count}{{route=\"logs_loki_api_v1_push\",status_code=\"500\"}} 7\n\
                 {count}{{route=\"/logproto.Pusher/Push\",status_code=\"error\"}} {pushed}\n\
                 loki_inflight_requests{{route=\"loki_api_v1_query_range\"}} {hanging}\n"
            ))
            .unwrap()
        };
        let (before, after) = (read("5e+09", 2), read("5.000000042e+09", 3));
        let counts = [0, 1].map(|kind| after[kind].since(before[kind]));
        let traffic =
            TrafficSample { seconds: 3, processes: [("loki-0".into(), counts)].into(), ..Default::default() };
        assert_eq!(
            traffic.describe(),
            "In 3 s: 42 pushes, none failed; 2 queries and subqueries, 2 unanswered"
        );
        assert!(counts[0].works() && counts[1].is_stalled());
        assert_eq!(TrafficSample::parse(&serde_json::to_string(&traffic).unwrap()), Some(traffic));
        assert_eq!(RequestCounts::parse("loki_ring_members{} 3"), None);
    }

    #[test]
    fn the_parts_of_a_query_are_not_called_queries() {
        let counts = RequestCounts::parse(
            "loki_request_duration_seconds_count{route=\"loki_api_v1_query_range\",status_code=\"200\"} 10\n\
             loki_response_message_bytes_count{route=\"loki_api_v1_query_range\"} 5\n",
        );
        let traffic =
            TrafficSample { processes: [("read".into(), counts.unwrap())].into(), ..Default::default() };

        assert!(traffic.describe().ends_with("; 5 queries, none failed"), "{}", traffic.describe());
    }
}
