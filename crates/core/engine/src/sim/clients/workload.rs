//! Client traffic: generates pushes and queries, and routes them through distributors and queriers to
//! ingesters.
//!
//! Models loki pkg/distributor/distributor.go:968-1079,1497-1563 and pkg/querier/ingester_querier.go:196-218:
//! each process uses its own copy of the ring. Differences from Loki: an ingester has no limits,
//! log lines are counted but have no content, and gRPC connections are already open.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use super::requests::{PendingPush, PendingQuery, PushTarget, QUERY_TIMEOUT};
use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{
    BatchOutcome, ErrorFamily, HeartbeatHealth, InstanceResponse, LookupBuffer, Operation,
};
use crate::loki::query_retry::retry_waits;
use crate::loki::{KeyedStream, Labels, PushTracker, shard_stream, with_service_name};
use crate::sim::events::event::{EventKind, IngesterPush, WORLD_POD_INDEX};
use crate::sim::events::journal::JournalEvent;
use crate::sim::network::dns::{HostPort, address_with_port};
use crate::sim::process::Process;
use crate::sim::process::modules::{RingRole, ServiceState};
use crate::sim::{Options, World};

/// One stream to push.
#[derive(Debug, Clone)]
pub(crate) struct PushStream {
    pub(crate) labels: Labels,
    pub(crate) line_count: u32,
}

#[derive(Debug, Clone)]
pub(crate) enum Request {
    Push(Vec<PushStream>),
    Query { failed_tries: u32 },
}

/// A request that a process has received, but can't handle yet.
#[derive(Debug, Clone)]
pub(crate) struct WaitingRequest {
    pub(super) request: Request,
    pub(super) pod: u32,
    pub(super) epoch: u32,
    pub(super) deadline: Instant,
}

const SHUTTING_DOWN_ERROR: &str = "rpc error: code = Unavailable desc = Ingester is shutting down";
const FULL_DISK_ERROR: &str = "rpc error: code = Unknown desc = Ingester is shutting down";

impl Process {
    pub(super) fn is_module_running(&self, module: &str) -> bool {
        self.modules.iter().any(|module_instance| {
            module_instance.module.name == module && module_instance.state == ServiceState::Running
        })
    }

    /// Whether the process accepts pushes from clients.
    pub fn accepts_pushes(&self) -> bool {
        !self.stop_received && self.is_module_running("distributor")
    }

    pub(crate) fn runs_ingester(&self) -> bool {
        !self.stop_received && self.is_module_running("ingester")
    }

    /// Whether the process accepts pushes as an ingester.
    pub(crate) fn takes_lines(&self) -> bool {
        self.runs_ingester() && !self.is_throttled
    }

    /// Whether the process responds to queries as an ingester. It still responds while it flushes before
    /// leaving. It doesn't respond while it replays its write-ahead log, because in Kubernetes a new pod has
    /// a new address, which the ring only learns when the ingester joins.
    pub fn serves_ingester_queries(&self) -> bool {
        self.ingester_state()
            .is_some_and(|state| (ServiceState::Running..=ServiceState::Stopping).contains(&state))
    }

    pub(crate) fn ingester_state(&self) -> Option<ServiceState> {
        self.modules.iter().find(|module| module.work == RingRole::Ingester).map(|module| module.state)
    }

    /// Whether the process accepts queries from clients.
    pub fn accepts_queries(&self) -> bool {
        !self.stop_received && self.is_module_running("querier")
    }

    /// Sends a gRPC request over an open connection. The `request` event fires at `addr`. The `on_error`
    /// event fires at the caller when the connection is refused, or after `timeout`.
    fn call_grpc(
        &self,
        addr: &str,
        timeout: Duration,
        request: EventKind,
        on_error: impl FnOnce(&str) -> EventKind,
        world: &mut World,
    ) {
        let host = HostPort::parse(addr).ip().and_then(|ip| world.host_at(address_with_port(ip, None)));
        let live_host = host.filter(|host| !world.hosts[*host as usize].dark);
        let route = live_host.and_then(|host| Some((host, world.network.one_way_latency(self.pod, host)?)));
        let (delay, error): (_, Cow<str>) = match route {
            Some((host, latency)) if world.hosts[host as usize].serves => {
                let epoch = world.hosts[host as usize].epoch;
                // Only the client limits how long a query waits for a slow ingester.
                let is_slow_query =
                    matches!(request, EventKind::QueryIn { .. }) && !world.faults.delay(host).is_zero();
                let timeout = if is_slow_query { QUERY_TIMEOUT } else { timeout };
                world.schedule(world.now + latency, host, epoch, request);
                // If the receiver dies or is paused before it responds, the request times out.
                (timeout, DEADLINE_ERROR.into())
            }
            Some((_, latency)) => (latency * 2, connection_refused(addr).into()),
            None => (timeout, DEADLINE_ERROR.into()),
        };
        world.schedule(world.now + delay, self.pod, self.epoch, on_error(&error));
    }

    /// Handles a push from a client.
    pub(crate) fn push(&mut self, streams: &[PushStream], world: &mut World) {
        let options = Arc::clone(&world.options);
        let mut keyed_streams: Vec<KeyedStream> = Vec::new();
        for stream in streams {
            let labels = with_service_name(&stream.labels);
            let shard_count = u64::from(options.workload.shards);
            let line_count = stream.line_count as usize;
            keyed_streams.extend(shard_stream(
                &options.workload.tenant,
                &labels,
                shard_count,
                line_count,
                &mut self.requests.shard_tracker,
            ));
        }
        let is_distributor =
            |module_instance: &&crate::sim::ModuleInstance| module_instance.module.name == "distributor";
        if self
            .modules
            .iter()
            .find(is_distributor)
            .is_some_and(|module_instance| module_instance.state > ServiceState::Running)
        {
            // The workers that send to ingesters have already stopped, so the push hangs without a response.
            return self.send_push(&keyed_streams, Vec::new(), Vec::new(), world);
        }
        let health = self.heartbeat_health(world);
        let mut buffer = std::mem::take(&mut self.requests.lookup_buffer);
        let routes = self.route_push(&keyed_streams, health, &mut buffer, world);
        self.requests.lookup_buffer = buffer;
        match routes {
            Err(error) => self.finish_push(world.now, Some(error), Vec::new(), world),
            Ok((quorums, targets)) => self.send_push(&keyed_streams, quorums, targets, world),
        }
    }

    /// Routes a push using this process's view of the ring. Returns two lists: each stream's quorum (its
    /// replica count and allowed errors), and each target ingester with its address.
    #[expect(clippy::type_complexity, reason = "two lists that live for one call")]
    fn route_push(
        &mut self,
        keyed_streams: &[KeyedStream],
        health: HeartbeatHealth,
        buffer: &mut LookupBuffer,
        world: &World,
    ) -> Result<(Vec<(usize, usize)>, Vec<(PushTarget, Arc<str>)>), String> {
        let Some(ring) = self.ring(RingKind::Ingester, world) else { return Err("empty ring".into()) };
        let mut quorums = Vec::new();
        let mut targets: Vec<(PushTarget, Arc<str>)> = Vec::new();
        for (stream_index, keyed_stream) in keyed_streams.iter().enumerate() {
            let set = ring
                .get(keyed_stream.hash_key, Operation::WRITE_NO_EXTEND, health, buffer)
                .map_err(|error| error.to_string())?;
            quorums.push((set.instances.len(), set.max_errors));
            for instance_index in set.instances {
                let addr = &ring.instance(*instance_index).addr;
                match targets.iter_mut().find(|(_, target_addr)| target_addr == addr) {
                    Some((target, _)) => target.stream_indices.push(stream_index),
                    None => {
                        let target = PushTarget {
                            ingester_id: Arc::clone(ring.id(*instance_index)),
                            stream_indices: vec![stream_index],
                            has_responded: false,
                        };
                        targets.push((target, Arc::clone(addr)));
                    }
                }
            }
        }
        Ok((quorums, targets))
    }

    fn send_push(
        &mut self,
        keyed_streams: &[KeyedStream],
        quorums: Vec<(usize, usize)>,
        targets: Vec<(PushTarget, Arc<str>)>,
        world: &mut World,
    ) {
        let id = self.requests.next_id;
        self.requests.next_id += 1;
        let records: Vec<u32> =
            keyed_streams.iter().map(|stream| world.ledger.add_record(stream.entries as u32)).collect();
        let timeout = world.options.workload.push_timeout.0;
        for (index, (target, addr)) in targets.iter().enumerate() {
            let target_index = index as u32;
            let target_records: Arc<[u32]> =
                target.stream_indices.iter().map(|stream| records[*stream]).collect();
            let push = IngesterPush {
                push: id,
                from: self.pod,
                from_epoch: self.epoch,
                instance: target_index,
                records: target_records,
            };
            let on_error = |error: &str| EventKind::PushBack {
                push: id,
                instance: target_index,
                error: Some(error.into()),
            };
            self.call_grpc(addr, timeout, EventKind::PushIn(Box::new(push)), on_error, world);
        }
        self.requests.append_count += targets.len() as u64;
        let push_targets = targets.into_iter().map(|(target, _)| target).collect();
        self.requests.pushes.push(PendingPush {
            id,
            started_at: world.now,
            tracker: PushTracker::new(quorums),
            records,
            targets: push_targets,
            accepted_by: Vec::new(),
        });
    }

    /// Handles a push that arrives at this ingester.
    pub(crate) fn on_ingester_push(&mut self, push: &IngesterPush, world: &mut World) {
        let error = if !self.runs_ingester() {
            Some(Arc::from(SHUTTING_DOWN_ERROR))
        } else if self.is_throttled {
            Some(Arc::from(FULL_DISK_ERROR))
        } else {
            for record in push.records.iter() {
                world.ledger.add_copy(self.pod, *record, world.now);
            }
            self.requests.in_memory_count += push.records.len();
            None
        };
        if let Some(latency) = world.network.one_way_latency(self.pod, push.from) {
            let response = EventKind::PushBack { push: push.push, instance: push.instance, error };
            let arrives_at = world.now + latency + world.faults.delay(self.pod);
            world.schedule(arrives_at, push.from, push.from_epoch, response);
        }
    }

    pub(crate) fn on_push_response(
        &mut self,
        push_id: u32,
        target_index: u32,
        error: Option<Arc<str>>,
        world: &mut World,
    ) {
        let Some(index) = self.requests.pushes.iter().position(|push| push.id == push_id) else { return };
        let push = &mut self.requests.pushes[index];
        let target = &mut push.targets[target_index as usize];
        if std::mem::replace(&mut target.has_responded, true) {
            return;
        }
        let response =
            if error.is_some() { InstanceResponse::Error(ErrorFamily::Server) } else { InstanceResponse::Ok };
        if error.is_none() {
            push.accepted_by.push(Arc::clone(&target.ingester_id));
        }
        match push.tracker.record(target_index as usize, &target.stream_indices, response) {
            None => {}
            Some(BatchOutcome::Success) => {
                let push = self.requests.pushes.swap_remove(index);
                world.ledger.mark_accepted(&push.records);
                self.finish_push(push.started_at, None, push.accepted_by, world);
            }
            Some(BatchOutcome::Failure { .. }) => {
                let push = self.requests.pushes.swap_remove(index);
                self.finish_push(
                    push.started_at,
                    error.as_deref().map(String::from),
                    push.accepted_by,
                    world,
                );
            }
        }
    }

    fn finish_push(
        &mut self,
        started_at: Instant,
        error: Option<String>,
        accepted_by: Vec<Arc<str>>,
        world: &mut World,
    ) {
        world.add_to_fingerprint(u64::from(error.is_some()) << 48 | u64::from(self.pod));
        self.requests.push_responses.count(error.is_none());
        world.ledger.record_push(error.as_deref());
        if let Some(error) = &error {
            let line = failed_push_line(&world.options.workload.tenant, world.now.since(started_at), error);
            world.log_unfingerprinted(self.pod, self.clock_offset, line);
        }
        world.record(Some(self.pod), JournalEvent::Push { error, written: accepted_by });
    }

    /// Handles a query from a client by querying the ingesters.
    pub(crate) fn query(&mut self, failed_tries: u32, world: &mut World) {
        let health = self.heartbeat_health(world);
        let mut buffer = std::mem::take(&mut self.requests.lookup_buffer);
        let routes = match self.ring(RingKind::Ingester, world) {
            None => Err("empty ring".to_owned()),
            Some(ring) => ring
                .replication_set_for_operation(Operation::READ, health, &mut buffer)
                .map(|set| {
                    let is_zone_aware = set.zone_awareness_enabled;
                    let to_target = |(index, instance): (usize, &u32)| {
                        let group = if is_zone_aware { ring.topology().zone_of(*instance) } else { index };
                        (group, (Arc::clone(ring.id(*instance)), Arc::clone(&ring.instance(*instance).addr)))
                    };
                    let ingesters: Vec<_> = set.instances.iter().enumerate().map(to_target).collect();
                    (ingesters, if is_zone_aware { set.max_unavailable_zones } else { set.max_errors })
                })
                .map_err(|error| error.to_string()),
        };
        self.requests.lookup_buffer = buffer;
        let (targets, max_errors) = match routes {
            Ok(routes) => routes,
            Err(error) => return self.finish_query(Some(error), 0, failed_tries, world),
        };
        let id = self.requests.next_id;
        self.requests.next_id += 1;
        let timeout = world.options.workload.push_timeout.0;
        for (index, (_, (_, addr))) in targets.iter().enumerate() {
            let target_index = index as u32;
            let request = EventKind::QueryIn {
                query: id,
                instance: target_index,
                from: self.pod,
                from_epoch: self.epoch,
            };
            let on_error = |_: &str| EventKind::QueryBack { query: id, instance: target_index, ok: false };
            self.call_grpc(addr, timeout, request, on_error, world);
        }
        let responses: Vec<_> = targets.iter().map(|(group, _)| (*group, None)).collect();
        let group_count = PendingQuery::count_groups(&responses, |_| true);
        self.requests.queries.push(PendingQuery {
            id,
            responses,
            ingesters: targets.into_iter().map(|(_, ingester)| ingester).collect(),
            failed_tries,
            deadline: world.now + timeout,
            group_count,
            max_errors,
        });
    }

    /// Handles a query that arrives at this ingester.
    pub(crate) fn on_ingester_query(
        &mut self,
        query_id: u32,
        target_index: u32,
        querier_pod: u32,
        querier_epoch: u32,
        world: &mut World,
    ) {
        let is_success = self.serves_ingester_queries();
        if let Some(latency) = world.network.one_way_latency(self.pod, querier_pod) {
            world.schedule(
                world.now + latency + world.faults.delay(self.pod),
                querier_pod,
                querier_epoch,
                EventKind::QueryBack { query: query_id, instance: target_index, ok: is_success },
            );
        }
    }

    pub(crate) fn on_query_response(
        &mut self,
        query_id: u32,
        target_index: u32,
        is_success: bool,
        world: &mut World,
    ) {
        let Some(index) = self.requests.queries.iter().position(|query| query.id == query_id) else { return };
        let query = &mut self.requests.queries[index];
        query.responses[target_index as usize].1.get_or_insert(is_success);
        let Some(has_quorum) = query.quorum_outcome() else { return };
        let queried_count = query.responses.len();
        let query = self.requests.queries.swap_remove(index);
        // Loki returns the error that cost the query its quorum.
        let error = if has_quorum {
            None
        } else if world.now >= query.deadline {
            Some(DEADLINE_ERROR.to_owned())
        } else {
            Some(connection_refused(&query.ingesters[target_index as usize].1))
        };
        self.finish_query(error, queried_count, query.failed_tries, world);
    }

    fn finish_query(
        &mut self,
        error: Option<String>,
        queried_count: usize,
        failed_tries: u32,
        world: &mut World,
    ) {
        world.add_to_fingerprint(u64::from(error.is_some()) << 49 | u64::from(self.pod));
        self.requests.query_responses.count(error.is_none());
        if world.end_query_try(failed_tries, error.as_deref()) {
            world.record(Some(self.pod), JournalEvent::Query { error, asked: queried_count });
        }
    }
}

impl World {
    /// Does what the query frontend does after a try: it schedules another, or answers the client. Returns
    /// whether it answered.
    pub(crate) fn end_query_try(&mut self, failed_tries: u32, error: Option<&str>) -> bool {
        if error.is_some()
            && let Some(wait) = retry_waits(self.settings.query_tries).nth(failed_tries as usize)
        {
            self.schedule(self.now + wait, WORLD_POD_INDEX, failed_tries + 1, EventKind::Query);
            return false;
        }
        self.ledger.record_query(error);
        true
    }
}

const DEADLINE_ERROR: &str = "rpc error: code = DeadlineExceeded desc = context deadline exceeded";

fn connection_refused(addr: &str) -> String {
    format!(
        "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: dial tcp \
         {addr}: connect: connection refused\""
    )
}

/// The line that dskit's request log writes for a push that failed with status 500 (middleware/logging.go).
fn failed_push_line(tenant: &str, elapsed: Duration, error: &str) -> LogLine {
    let message = format!("POST /loki/api/v1/push (500) {} Response: {error}\n", duration::format(elapsed));
    LogLine::new(Level::Warn, "logging.go:144", message).with_context("orgID", tenant.to_owned())
}

/// Picks the streams that the simulated clients push.
#[derive(Debug, Clone)]
pub(crate) struct StreamSampler {
    cumulative_weights: Arc<[u64]>,
}

impl StreamSampler {
    pub(crate) fn new(options: &Options) -> Self {
        const MAX_WEIGHT: u64 = 1 << 36;

        let workload = &options.workload;
        let mut sum = 0;
        let cumulative_weights = (1..=u64::from(workload.streams))
            .map(|rank| {
                sum += (MAX_WEIGHT / rank.pow(workload.skew)).max(1);
                sum
            })
            .collect();
        Self { cumulative_weights }
    }

    /// Picks the streams of one push at random, in proportion to their weights.
    pub(crate) fn draw_streams(
        &self,
        options: &Options,
        prng: &mut crate::base::prng::Prng,
    ) -> Vec<PushStream> {
        let total_weight = self.cumulative_weights.last().copied().unwrap_or(1);
        (0..options.workload.streams_per_push)
            .map(|_| {
                let random_weight = prng.below(total_weight);
                let index = self.cumulative_weights.partition_point(|sum| *sum <= random_weight);
                let labels = Labels::from_pairs([("app", format!("app-{index}"))]);
                PushStream { labels, line_count: options.workload.lines_per_stream }
            })
            .collect()
    }
}
