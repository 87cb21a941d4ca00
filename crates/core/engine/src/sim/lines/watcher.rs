//! Follows the shares of a running simulation, which are too expensive to count every second.

use super::account::LineAccount;
use super::fate::CLIENT_PATIENCE_SECS;
use super::queries::QueryPlan;
use super::replicas::{MAX_RANGES, ReplicaCache};
use super::routes::Routing;
use super::shares::LineShares;
use super::storage::{CopyState, Index};
use super::timing::{Nanos, SECOND};
use crate::base::sort;
use crate::sim::ObjectStoreFault;

#[derive(Debug, Clone, Default)]
pub struct LineWatcher {
    inputs: Option<Inputs>,
    cache: ReplicaCache,
}

/// What the shares depend on. It leaves out how many lines are in each state, which changes every second.
#[derive(Debug, Clone, PartialEq)]
struct Inputs {
    plans: Vec<QueryPlan>,
    do_queries_fail: bool,
    object_store: ObjectStoreFault,
    reader_starts: Vec<Nanos>,
    downloads: [Nanos; 2],
    period_starts: Vec<i64>,
    /// How many periods began so long ago that a client may have given up since.
    old_period_count: usize,
    spans: Vec<Span>,
}

#[derive(Debug, Clone, PartialEq)]
struct Span {
    pod: u32,
    is_serving: bool,
    copy: CopyState,
    /// The rank of its end among the bounds of all spans and periods.
    end: i64,
}

impl LineWatcher {
    /// Counts as if each ingester had this many tokens.
    pub fn with_tokens(count: usize) -> Self {
        Self { inputs: None, cache: ReplicaCache { token_count: Some(count), tables: Vec::new() } }
    }

    /// Whether the shares may differ from those at the last call, which must have been about the same run.
    pub fn has_changed(&mut self, account: &LineAccount<'_>) -> bool {
        self.inputs.replace(Inputs::of(account)) != self.inputs
    }

    /// Makes the next account count as changed.
    pub fn reset(&mut self) {
        self.inputs = None;
    }

    /// `None` if a large ring has changed so often that counting would freeze a page.
    pub fn shares(&mut self, account: &LineAccount<'_>) -> Option<LineShares> {
        let mut range_count = 0;
        for (_, routing) in account.ledger.routes.periods(account.seconds()) {
            let Routing::Routes(routes) = routing else { continue };
            for member in routes.iter().flat_map(|route| &*route.members) {
                range_count += self.cache.token_count.unwrap_or(member.tokens.len());
            }
            if range_count > MAX_RANGES {
                self.cache.tables.clear();
                return None;
            }
        }
        Some(account.count_shares(account.seconds(), &mut self.cache))
    }
}

impl Inputs {
    fn of(account: &LineAccount<'_>) -> Self {
        let ledger = account.ledger;
        let periods = ledger.routes.periods(account.seconds());
        let period_starts: Vec<_> = periods.map(|(seconds, _)| seconds.start).collect();
        let oldest_kept = account.seconds().end - CLIENT_PATIENCE_SECS;
        let mut spans = Vec::new();
        for pod in account.simulation.pods.iter().filter(|pod| pod.target.has_ingester()) {
            let is_serving = pod.process.as_ref().is_some_and(|process| process.serves_ingester_queries());
            for (seconds, mut copy) in
                ledger.storage(pod.index).spans(account.seconds(), account.now, &ledger.timing)
            {
                // An upload changes nothing until a reader downloads it, and in a large cluster there always is one.
                if matches!(
                    copy.index,
                    Index::Local { upload_at: Some(_) } | Index::Uploaded { is_on_disk: true, .. }
                ) {
                    copy.index = Index::Everywhere;
                }
                spans.pop_if(|last: &mut Span| last.pod == pod.index && last.copy == copy);
                spans.push(Span { pod: pod.index, is_serving, copy, end: seconds.end });
            }
        }
        let mut bounds: Vec<_> =
            spans.iter().map(|span| span.end).chain(period_starts.iter().copied()).collect();
        sort::by(&mut bounds, Ord::cmp);
        bounds.dedup();
        for span in &mut spans {
            span.end = bounds.partition_point(|bound| *bound < span.end) as i64;
        }
        // In the worst case, a download is due every second.
        let precision = if ledger.timing.is_worst_case { 20 * SECOND } else { 1 };
        Self {
            plans: account.plans.clone(),
            do_queries_fail: account.do_queries_fail,
            object_store: account.simulation.world.faults.object_store,
            reader_starts: account.reader_starts.clone(),
            downloads: [account.oldest_download, account.newest_download].map(|at| at / precision),
            old_period_count: period_starts.partition_point(|start| *start < oldest_kept),
            period_starts,
            spans,
        }
    }
}
