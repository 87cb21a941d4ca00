//! Decides the fate of log lines at one moment of a run.

use std::ops::Range;

use super::fate::{CLIENT_PATIENCE_SECS, Cause, CopyPlace, Fate, LineCopy, LineState, Refusal};
use super::observe::READ_PATH;
use super::queries::QueryPlan;
use super::routes::{Route, Routing};
use super::storage::{Chunk, CopyState, Index};
use super::timing::{Nanos, SECOND, nanos, nanos_at};
use crate::base::time::Instant;
use crate::loki::{Labels, token_for, with_service_name};
use crate::sim::{Ledger, Omission, Pod, Process, Simulation, Target};

/// Answers what has become of the log lines by now. A line is known by its stream's ring key, and by the second of
/// the run at which it was sent. Those that a settled cluster starts with have negative seconds.
#[derive(Debug)]
pub struct LineAccount<'a> {
    pub(super) simulation: &'a Simulation,
    pub(super) ledger: &'a Ledger,
    pub(super) now: Nanos,
    pub(super) plans: Vec<QueryPlan>,
    pub(super) do_queries_fail: bool,
    /// The pods that take queries.
    pub(super) queriers: Vec<u32>,
    /// When each process that downloads the index started.
    pub(super) reader_starts: Vec<Nanos>,
    /// Every reader has what was uploaded by then.
    pub(super) oldest_download: Nanos,
    /// No reader has what was uploaded after that.
    pub(super) newest_download: Nanos,
}

/// Consecutive lines of one stream that fare alike.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineSpan {
    pub seconds: Range<i64>,
    pub outcome: Acceptance,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Acceptance {
    Accepted(Fate),
    Refused(Refusal),
}

/// The states of the copies that each pod took in a period, by pod index.
pub(super) type PodSpans = Vec<Vec<(Range<i64>, CopyState)>>;

impl<'a> LineAccount<'a> {
    pub fn new(simulation: &'a Simulation) -> Self {
        let ledger = &simulation.world.ledger;
        let now = nanos_at(simulation.now());
        let routes = simulation.routes(&READ_PATH, simulation.now());
        let mut plans: Vec<_> =
            routes.iter().filter_map(|route| QueryPlan::new(route, simulation.pods.len())).collect();
        let do_queries_fail = plans.is_empty() || simulation.lacks_scheduler();
        if do_queries_fail {
            // No answer is incomplete, so all that is left to say is which lines no running ingester has.
            let group_of =
                |pod: &Pod| (!pod.paused && has_running_ingester(pod)).then_some(pod.index as usize);
            plans = vec![QueryPlan { groups: simulation.pods.iter().map(group_of).collect(), spare: 0 }];
        }
        let start_of = |reader: &Process| now - nanos(reader.uptime(simulation.now()));
        let reader_starts: Vec<_> = index_readers(simulation).into_iter().map(start_of).collect();
        // Without a reader, the next one downloads everything when it starts.
        let downloads = reader_starts.iter().map(|started| ledger.timing.last_download(now, *started));
        let oldest_download = downloads.clone().min().unwrap_or(now);
        let newest_download = downloads.max().unwrap_or(now);
        Self {
            simulation,
            ledger,
            now,
            plans,
            do_queries_fail,
            queriers: simulation.senders(&READ_PATH).iter().map(|process| process.pod).collect(),
            reader_starts,
            oldest_download,
            newest_download,
        }
    }

    /// The seconds of all lines so far. It is empty until the clients begin.
    pub fn seconds(&self) -> Range<i64> {
        let end = self.now / SECOND + 1;
        self.ledger.routes.first_second().unwrap_or(end)..end
    }

    /// One plan for each way in which queriers see the cluster. It is empty while all queries fail.
    pub fn query_plans(&self) -> &[QueryPlan] {
        if self.do_queries_fail { &[] } else { &self.plans }
    }

    /// Whether every push would still succeed without one more ingester.
    pub fn do_pushes_have_spare(&self) -> bool {
        self.ledger.routes.latest().iter().all(Route::has_spare)
    }

    /// Whether so many ingesters have replayed unflushed lines that a stream may have no other copy of them.
    pub fn may_rest_on_replay(&self) -> bool {
        let config = self.simulation.ring_config(None);
        let ingesters = self.simulation.pods.iter().filter(|pod| pod.is_ingester());
        let copy_count = config.replication_factor.min(ingesters.clone().count());
        let first_line_at = self.seconds().start * SECOND;

        let mut holders = Vec::new();
        for pod in ingesters {
            let holder = if config.zone_awareness_enabled { &pod.zone } else { &pod.name };
            if holders.len() < copy_count
                && !holders.contains(&holder)
                && self.ledger.storage(pod.index).has_replayed_unflushed(first_line_at)
            {
                holders.push(holder);
            }
        }
        !holders.is_empty() && holders.len() == copy_count
    }

    /// The ring key of a stream that the cluster's tenant pushes.
    pub fn key_of(&self, labels: &Labels) -> u32 {
        token_for(&self.simulation.world.options.workload.tenant, with_service_name(labels).to_string())
    }

    /// The state of a stream's worst accepted line, if it has one.
    pub fn stream_state(&self, key: u32) -> Option<LineState> {
        let states = self.stream(key).into_iter().filter_map(|span| match span.outcome {
            Acceptance::Accepted(fate) => Some(fate.state),
            Acceptance::Refused(_) => None,
        });
        states.max()
    }

    /// The fate of one line, unless it wasn't accepted at that second.
    pub fn line(&self, key: u32, second: i64) -> Option<Fate> {
        let (seconds, routing) =
            self.ledger.routes.periods(second..self.seconds().end.min(second + 1)).next()?;
        self.accepted_spans(key, seconds, routing).pop().map(|(_, fate)| fate)
    }

    /// The first whole second by which a pod had flushed its copy of a line, if that has come.
    pub fn flush_second(&self, pod: u32, line_second: i64) -> Option<i64> {
        self.ledger.storage(pod).flush_second(line_second * SECOND, self.now, &self.ledger.timing)
    }

    /// Whether a pod has lost its disk, and hasn't started with a new one yet.
    pub fn has_lost_disk(&self, pod: u32) -> bool {
        self.ledger.storage(pod).has_lost_disk_since_start()
    }

    /// Whether a pod has ever lost chunks that it kept on its disk.
    pub fn has_lost_chunks(&self, pod: u32) -> bool {
        !self.ledger.timing.is_storage_shared && self.ledger.storage(pod).has_lost_chunk_folder()
    }

    /// Whether an ingester was killed in a flush that would have ended.
    pub fn was_flush_cut_short(&self, pod: u32) -> bool {
        self.simulation.pods[pod as usize].was_flush_cut_short
    }

    /// By how much skipped waits have moved the seconds of all earlier lines.
    pub const fn skipped_secs(&self) -> u64 {
        self.ledger.skipped_secs
    }

    /// Why lines may not be safe, even where this account finds them so.
    pub fn omission(&self) -> Option<Omission> {
        self.simulation.world.settings.find_omission()
    }

    /// All lines of a stream, oldest first.
    pub fn stream(&self, key: u32) -> Vec<LineSpan> {
        let all_seconds = self.seconds();
        let mut spans = Vec::new();
        let mut next_second = all_seconds.start;
        for (seconds, routing) in self.ledger.routes.periods(all_seconds.clone()) {
            for (seconds, fate) in self.accepted_spans(key, seconds, routing) {
                spans.extend(refused_spans(
                    next_second..seconds.start,
                    Refusal::Resent { second: seconds.start },
                ));
                next_second = seconds.end;
                spans.push(LineSpan { seconds, outcome: Acceptance::Accepted(fate) });
            }
        }
        spans.extend(refused_spans(next_second..all_seconds.end, Refusal::Waiting));
        spans
    }

    /// Covers all of `seconds`, or nothing if every distributor refused the stream. Where distributors chose
    /// different ingesters, the worst fate counts.
    fn accepted_spans(&self, key: u32, seconds: Range<i64>, routing: &Routing) -> Vec<(Range<i64>, Fate)> {
        let Routing::Routes(routes) = routing else {
            let cause = self.do_chunk_reads_fail().then_some(Cause::ObjectStoreDown);
            let state = if cause.is_some() { LineState::Hidden } else { LineState::Safe };
            return vec![(seconds, Fate { state, cause, safe_at: None, copies: Vec::new() })];
        };
        let accepting_holders = |route: &Route| {
            let holders = route.holders(key);
            (holders.len() >= route.quorum()).then_some(holders)
        };
        let choices: Vec<_> = routes.iter().filter_map(accepting_holders).collect();
        let all_holders = choices.concat();
        let pod_spans = self.pod_spans(&all_holders, &seconds);
        let mut spans = Vec::new();
        for_each_span(&all_holders, &pod_spans, |seconds, all_copies| {
            let mut remaining = all_copies;
            let fates = choices.iter().filter_map(|holders| {
                Some(self.fate(remaining.split_off(..holders.len())?, seconds.end - 1))
            });
            if let Some(worst) = fates.max_by_key(|fate| fate.state) {
                spans.push((seconds, worst));
            }
        });
        spans
    }

    pub(super) fn pod_spans(&self, pods: &[u32], seconds: &Range<i64>) -> PodSpans {
        let mut spans = vec![Vec::new(); self.simulation.pods.len()];
        for pod in pods {
            spans[*pod as usize] =
                self.ledger.storage(*pod).spans(seconds.clone(), self.now, &self.ledger.timing);
        }
        spans
    }

    fn fate(&self, copies: &[(u32, CopyState)], second: i64) -> Fate {
        let state = self.state(copies);
        let to_line_copy = |&(pod, copy): &(u32, CopyState)| LineCopy {
            pod,
            place: self.place(copy),
            is_served: self.is_served(pod, copy),
        };
        let mut fate =
            Fate { state, cause: None, safe_at: None, copies: copies.iter().map(to_line_copy).collect() };
        if state != LineState::Safe {
            fate.cause = Some(self.cause(copies));
            let first_upload = copies.iter().filter_map(|(pod, _)| self.upload_time(*pod, second)).min();
            fate.safe_at = first_upload.map(|uploaded| self.downloaded_at(uploaded));
        }
        fate
    }

    pub(super) fn state(&self, copies: &[(u32, CopyState)]) -> LineState {
        let can_read_chunks = !self.do_chunk_reads_fail();
        let is_uploaded_by =
            |time: Nanos| can_read_chunks && copies.iter().any(|(_, copy)| is_uploaded_by(*copy, time));
        let pods_where = |has_line: fn(CopyState) -> bool| {
            copies.iter().filter(move |(_, copy)| has_line(*copy)).map(|(pod, _)| *pod)
        };
        // A querier asks for flushed chunks in a second call, which may leave out other ingesters than the first
        // (loki pkg/storage/async_store.go).
        let always_finds = |plan: &QueryPlan| {
            plan.always_uses_one_of(pods_where(|copy| copy.chunk == Chunk::Memory))
                || can_read_chunks && plan.always_uses_one_of(pods_where(CopyState::has_index_on_disk))
        };
        let owners = pods_where(|copy| copy.index == Index::OwnQuerierOnly);
        let owning_queriers = owners.filter(|pod| self.queriers.contains(pod)).count();
        if copies.iter().all(|(_, copy)| copy.is_lost()) {
            LineState::Lost
        } else if is_uploaded_by(self.oldest_download)
            || self.plans.iter().all(always_finds)
            || owning_queriers >= self.queriers.len().max(1)
        {
            LineState::Safe
        } else if is_uploaded_by(self.newest_download)
            || owning_queriers > 0
            || copies.iter().any(|(pod, copy)| self.is_served(*pod, *copy))
        {
            LineState::SometimesHidden
        } else {
            LineState::Hidden
        }
    }

    pub(super) fn cause(&self, copies: &[(u32, CopyState)]) -> Cause {
        copies.iter().map(|(pod, copy)| self.cause_of_copy(*pod, *copy)).min().unwrap_or(Cause::TooFewCopies)
    }

    /// What this copy has to do with a line that isn't safe.
    pub(super) fn cause_of_copy(&self, pod: u32, copy: CopyState) -> Cause {
        match (copy.chunk, copy.index) {
            (_, Index::LostWithDisk) if self.ledger.timing.is_storage_shared => Cause::IndexLost,
            (_, Index::LostWithIndexFolder) => Cause::IndexLost,
            (_, Index::LostWithDisk) => Cause::ChunksLost,
            (_, Index::OwnQuerierOnly) if self.queriers.contains(&pod) => Cause::OwnDirectory,
            (Chunk::LostWithDisk, Index::Unflushed) => Cause::DiskLost,
            (Chunk::Dropped, Index::Unflushed) => Cause::NoWal,
            (Chunk::SkippedInReplay, _) => Cause::IncompleteReplay,
            _ if self.do_chunk_reads_fail() && !copy.is_unflushed() => Cause::ObjectStoreDown,
            _ if self.is_served(pod, copy) && self.plans.iter().all(|plan| plan.may_use(pod)) => {
                Cause::TooFewCopies
            }
            (_, Index::Uploaded { .. } | Index::Local { upload_at: Some(_) }) => Cause::IndexPending,
            _ if has_running_ingester(&self.simulation.pods[pod as usize]) => Cause::IngesterUnreached,
            _ => Cause::IngesterStopped,
        }
    }

    pub(super) fn do_chunk_reads_fail(&self) -> bool {
        self.simulation.world.faults.do_chunk_reads_fail()
    }

    fn is_served(&self, pod: u32, copy: CopyState) -> bool {
        let has_line = copy.chunk == Chunk::Memory || copy.has_index_on_disk() && !self.do_chunk_reads_fail();
        has_line && self.plans.iter().any(|plan| plan.may_use(pod))
    }

    fn place(&self, copy: CopyState) -> CopyPlace {
        match copy.chunk {
            _ if copy.is_lost() => CopyPlace::Gone,
            _ if is_uploaded_by(copy, self.oldest_download) => CopyPlace::Stored,
            _ if !copy.is_unflushed() => CopyPlace::Flushed,
            Chunk::Memory => CopyPlace::Memory,
            _ => CopyPlace::Wal,
        }
    }

    pub(super) fn upload_time(&self, pod: u32, second: i64) -> Option<Nanos> {
        if self.do_chunk_reads_fail() {
            return None;
        }
        self.ledger.storage(pod).upload_time(second * SECOND, self.now, &self.ledger.timing)
    }

    /// When the last reader gets an index file.
    pub(super) fn downloaded_at(&self, uploaded: Nanos) -> Instant {
        let downloads =
            self.reader_starts.iter().map(|started| self.ledger.timing.download_time(uploaded, *started));
        Instant::from_nanos(downloads.max().unwrap_or(uploaded).unsigned_abs())
    }
}

/// Visits the spans in which none of these pods' copies changes its state.
pub(super) fn for_each_span(
    pods: &[u32],
    spans: &PodSpans,
    mut visit: impl FnMut(Range<i64>, &[(u32, CopyState)]),
) {
    let Some((first, _)) = pods.first().and_then(|pod| spans[*pod as usize].first()) else { return };
    let mut start = first.start;
    let mut copies = Vec::new();
    loop {
        let mut end = i64::MAX;
        for pod in pods {
            let spans = &spans[*pod as usize];
            let Some((seconds, copy)) = spans.get(spans.partition_point(|(seconds, _)| seconds.end <= start))
            else {
                return;
            };
            end = end.min(seconds.end);
            copies.push((*pod, *copy));
        }
        visit(start..end, &copies);
        copies.clear();
        start = end;
    }
}

/// The lines of an outage. The client only has the latest ones at its end, and `ending` says what became of those.
fn refused_spans(outage: Range<i64>, ending: Refusal) -> impl Iterator<Item = LineSpan> {
    let oldest_kept = outage.start.max(outage.end - CLIENT_PATIENCE_SECS);
    [(outage.start..oldest_kept, Refusal::Dropped), (oldest_kept..outage.end, ending)]
        .into_iter()
        .filter(|(seconds, _)| !seconds.is_empty())
        .map(|(seconds, refusal)| LineSpan { seconds, outcome: Acceptance::Refused(refusal) })
}

fn is_uploaded_by(copy: CopyState, time: Nanos) -> bool {
    match copy.index {
        Index::Uploaded { at, .. } => at <= time,
        index => index == Index::Everywhere,
    }
}

fn has_running_ingester(pod: &Pod) -> bool {
    pod.process.as_deref().is_some_and(Process::serves_ingester_queries)
}

/// The index gateways, or the queriers if none runs.
fn index_readers(simulation: &Simulation) -> Vec<&Process> {
    let is_gateway = |pod: &&Pod| {
        !pod.foreign && !pod.paused && matches!(pod.target, Target::IndexGateway | Target::Backend)
    };
    let gateways: Vec<_> =
        simulation.pods.iter().filter(is_gateway).filter_map(|pod| pod.process.as_deref()).collect();
    if gateways.is_empty() { simulation.senders(&READ_PATH) } else { gateways }
}
