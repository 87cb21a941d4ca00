//! The per-process state of the write and read paths: pushes and queries in flight.

use std::sync::Arc;
use std::time::Duration;

use crate::base::time::Instant;
use crate::dskit::ring::LookupBuffer;
use crate::loki::{PushTracker, ShardTracker};

/// How long a client waits for a query: the default of Grafana, and of Loki's `http_server_write_timeout`.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(30);

/// A process's requests to ingesters, and the records it holds as an ingester.
#[derive(Debug, Clone, Default)]
pub struct RequestState {
    pub(crate) pushes: Vec<PendingPush>,
    pub(crate) queries: Vec<PendingQuery>,
    pub(crate) next_id: u32,
    pub(crate) in_memory_count: usize,
    pub(crate) shard_tracker: ShardTracker,
    pub(crate) lookup_buffer: LookupBuffer,
    pub(crate) push_responses: ResponseCounts,
    pub(crate) query_responses: ResponseCounts,
    /// How many calls to ingesters the pushes have caused.
    pub(crate) append_count: u64,
}

/// How many requests from clients a process has answered.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ResponseCounts {
    pub(crate) succeeded: u64,
    pub(crate) failed: u64,
}

impl ResponseCounts {
    pub(crate) fn count(&mut self, is_success: bool) {
        *(if is_success { &mut self.succeeded } else { &mut self.failed }) += 1;
    }
}

#[derive(Debug, Clone)]
pub(crate) struct PendingPush {
    pub(crate) id: u32,
    pub(crate) started_at: Instant,
    pub(crate) tracker: PushTracker,
    /// The `Ledger` ID of each stream's record.
    pub(crate) records: Vec<u32>,
    pub(crate) targets: Vec<PushTarget>,
    /// The IDs of the ingesters that have accepted the push.
    pub(crate) accepted_by: Vec<Arc<str>>,
}

/// An ingester that receives some of the streams of a push.
#[derive(Debug, Clone)]
pub(crate) struct PushTarget {
    pub(crate) ingester_id: Arc<str>,
    pub(crate) stream_indices: Vec<usize>,
    pub(crate) has_responded: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct PendingQuery {
    pub(crate) id: u32,
    /// The quorum group of each queried ingester, and whether its request succeeded (`None` while pending).
    /// The group is the zone with zone awareness, and otherwise the ingester itself.
    pub(crate) responses: Vec<(usize, Option<bool>)>,
    /// The ID and address of each queried ingester.
    pub(crate) ingesters: Vec<(Arc<str>, Arc<str>)>,
    /// How often the query frontend has tried this query before.
    pub(crate) failed_tries: u32,
    pub(crate) deadline: Instant,
    pub(crate) group_count: usize,
    /// How many groups may fail.
    pub(crate) max_errors: usize,
}

impl RequestState {
    /// How many records this ingester holds in memory.
    pub fn in_memory_count(&self) -> usize {
        self.in_memory_count
    }
}

impl PendingQuery {
    /// Counts the quorum groups in which at least one response satisfies `predicate`.
    pub(crate) fn count_groups(
        responses: &[(usize, Option<bool>)],
        predicate: fn(&Option<bool>) -> bool,
    ) -> usize {
        let mut groups: Vec<_> =
            responses.iter().filter(|(_, response)| predicate(response)).map(|(group, _)| *group).collect();
        groups.sort_unstable();
        groups.dedup();
        groups.len()
    }

    /// Decides the query's outcome. Returns `Some(true)` once all ingesters of enough groups have succeeded,
    /// `Some(false)` once too many groups have failed, and otherwise `None` (dskit
    /// ring/replication_set_tracker.go).
    pub(crate) fn quorum_outcome(&self) -> Option<bool> {
        let count_groups_with = |predicate| Self::count_groups(&self.responses, predicate);
        if count_groups_with(|response| *response == Some(false)) > self.max_errors {
            return Some(false);
        }
        let succeeded_groups = self.group_count - count_groups_with(|response| *response != Some(true));
        (succeeded_groups >= self.group_count.saturating_sub(self.max_errors)).then_some(true)
    }
}
