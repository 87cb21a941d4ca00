//! Client traffic: generates pushes and queries, and routes them through distributors and queriers to
//! ingesters.
//!
//! Models loki pkg/distributor/distributor.go:968-1079,1497-1563 and pkg/querier/ingester_querier.go:196-218:
//! each process uses its own copy of the ring. Differences from Loki: a running ingester accepts every push,
//! log lines are counted but have no content, and gRPC connections are already open.

use std::sync::Arc;
use std::time::Duration;

use super::requests::{PendingPush, PendingQuery, PushTarget};
use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{
    BatchOutcome, ErrorFamily, HeartbeatHealth, InstanceResponse, LookupBuffer, Operation,
};
use crate::loki::{KeyedStream, Labels, PushTracker, shard_stream, with_service_name};
use crate::sim::events::event::{EventKind, IngesterPush};
use crate::sim::events::journal::JournalEvent;
use crate::sim::network::dns::{HostPort, address_with_port};
use crate::sim::process::Process;
use crate::sim::process::modules::{RingRole, ServiceState};
use crate::sim::{Options, World};

/// One stream to push.
#[derive(Debug, Clone)]
pub(crate) struct PushStream {
    pub(crate) labels: Labels,
    pub(crate) lines: u32,
}

const SHUTTING_DOWN_ERROR: &str = "rpc error: code = Unavailable desc = Ingester is shutting down";

impl Process {
    fn is_module_running(&self, module: &str) -> bool {
        self.modules.iter().any(|module_instance| {
            module_instance.module.name == module && module_instance.state == ServiceState::Running
        })
    }

    /// Whether the process accepts pushes from clients.
    pub fn accepts_pushes(&self) -> bool {
        !self.stop_received && self.is_module_running("distributor")
    }

    /// Whether the process responds to queries as an ingester. It still responds while it flushes before
    /// leaving. It doesn't respond while it replays its write-ahead log, because in Kubernetes a new pod has
    /// a new address, which the ring only learns when the ingester joins.
    pub fn serves_ingester_queries(&self) -> bool {
        let ingester = self.modules.iter().find(|module_instance| module_instance.work == RingRole::Ingester);
        ingester.is_some_and(|module_instance| {
            (ServiceState::Running..=ServiceState::Stopping).contains(&module_instance.state)
        })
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
        on_error: impl FnOnce(String) -> EventKind,
        world: &mut World,
    ) {
        const DEADLINE_ERROR: &str = "rpc error: code = DeadlineExceeded desc = context deadline exceeded";

        let host = HostPort::parse(addr).ip().and_then(|ip| world.host_at(address_with_port(ip, None)));
        let live_host = host.filter(|host| !world.hosts[*host as usize].dark);
        let route = live_host.and_then(|host| Some((host, world.network.one_way_latency(self.pod, host)?)));
        let (delay, error) = match route {
            Some((host, latency)) if world.hosts[host as usize].serves => {
                let epoch = world.hosts[host as usize].epoch;
                world.schedule(world.now + latency, host, epoch, request);
                // If the receiver dies or is paused before it responds, the request times out.
                (timeout, DEADLINE_ERROR.into())
            }
            Some((_, latency)) => (latency * 2, connection_refused(addr)),
            None => (timeout, DEADLINE_ERROR.into()),
        };
        world.schedule(world.now + delay, self.pod, self.epoch, on_error(error));
    }

    /// Handles a push from a client.
    pub(crate) fn push(&mut self, streams: &[PushStream], world: &mut World) {
        let options = Arc::clone(&world.options);
        let mut keyed_streams: Vec<KeyedStream> = Vec::new();
        for stream in streams {
            let labels = with_service_name(&stream.labels);
            let shards = u64::from(options.workload.shards);
            let lines = stream.lines as usize;
            keyed_streams.extend(shard_stream(
                &options.workload.tenant,
                &labels,
                shards,
                lines,
                &mut self.requests.shards,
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
        let health = self.health(world);
        let mut buffer = std::mem::take(&mut self.requests.buffer);
        let routes = self.route_push(&keyed_streams, health, &mut buffer, world);
        self.requests.buffer = buffer;
        match routes {
            Err(error) => self.finish_push(world.now, Some(error), Vec::new(), world),
            Ok((sets, targets)) => self.send_push(&keyed_streams, sets, targets, world),
        }
    }

    /// Routes a push by this process's view of the ring. Returns each stream's replica count and allowed
    /// errors, and each ingester's streams and address.
    #[expect(clippy::type_complexity, reason = "two lists that live for one call")]
    fn route_push(
        &mut self,
        keyed_streams: &[KeyedStream],
        health: HeartbeatHealth,
        buffer: &mut LookupBuffer,
        world: &World,
    ) -> Result<(Vec<(usize, usize)>, Vec<(PushTarget, Arc<str>)>), String> {
        let Some(ring) = self.ring(RingKind::Ingester, world) else { return Err("empty ring".into()) };
        let mut sets = Vec::new();
        let mut targets: Vec<(PushTarget, Arc<str>)> = Vec::new();
        for (stream, key) in keyed_streams.iter().enumerate() {
            let set = ring
                .get(key.hash_key, Operation::WRITE_NO_EXTEND, health, buffer)
                .map_err(|error| error.to_string())?;
            sets.push((set.instances.len(), set.max_errors));
            for instance in set.instances {
                let addr = &ring.instance(*instance).addr;
                match targets.iter_mut().find(|(_, target_addr)| target_addr == addr) {
                    Some((target, _)) => target.streams.push(stream),
                    None => {
                        let target = PushTarget {
                            id: Arc::clone(ring.id(*instance)),
                            streams: vec![stream],
                            has_responded: false,
                        };
                        targets.push((target, Arc::clone(addr)));
                    }
                }
            }
        }
        Ok((sets, targets))
    }

    fn send_push(
        &mut self,
        keyed_streams: &[KeyedStream],
        sets: Vec<(usize, usize)>,
        targets: Vec<(PushTarget, Arc<str>)>,
        world: &mut World,
    ) {
        let id = self.requests.next_id;
        self.requests.next_id += 1;
        let records: Vec<u32> =
            keyed_streams.iter().map(|stream| world.ledger.add(stream.entries as u32)).collect();
        let timeout = world.options.workload.push_timeout.0;
        for (index, (target, addr)) in targets.iter().enumerate() {
            let instance = index as u32;
            let target_records: Arc<[u32]> = target.streams.iter().map(|stream| records[*stream]).collect();
            let push = IngesterPush {
                push: id,
                from: self.pod,
                from_epoch: self.epoch,
                instance,
                records: target_records,
            };
            let on_error =
                |error: String| EventKind::PushBack { push: id, instance, error: Some(error.into()) };
            self.call_grpc(addr, timeout, EventKind::PushIn(Box::new(push)), on_error, world);
        }
        let instances = targets.into_iter().map(|(target, _)| target).collect();
        self.requests.pushes.push(PendingPush {
            id,
            started_at: world.now,
            tracker: PushTracker::new(sets),
            records,
            targets: instances,
            written: Vec::new(),
        });
    }

    /// Handles a push that arrives at this ingester.
    pub(crate) fn on_ingester_push(&mut self, push: &IngesterPush, world: &mut World) {
        let error = if self.stop_received || !self.is_module_running("ingester") {
            Some(Arc::from(SHUTTING_DOWN_ERROR))
        } else {
            for record in push.records.iter() {
                world.ledger.add_copy(*record);
                self.requests.memory.push((world.now, *record));
            }
            None
        };
        if let Some(latency) = world.network.one_way_latency(self.pod, push.from) {
            let response = EventKind::PushBack { push: push.push, instance: push.instance, error };
            world.schedule(world.now + latency, push.from, push.from_epoch, response);
        }
    }

    pub(crate) fn on_push_response(
        &mut self,
        id: u32,
        instance: u32,
        error: Option<Arc<str>>,
        world: &mut World,
    ) {
        let Some(index) = self.requests.pushes.iter().position(|push| push.id == id) else { return };
        let push = &mut self.requests.pushes[index];
        let target = &mut push.targets[instance as usize];
        if std::mem::replace(&mut target.has_responded, true) {
            return;
        }
        let response =
            if error.is_some() { InstanceResponse::Error(ErrorFamily::Server) } else { InstanceResponse::Ok };
        if error.is_none() {
            push.written.push(Arc::clone(&target.id));
        }
        let streams = target.streams.clone();
        match push.tracker.record(instance as usize, &streams, response) {
            None => {}
            Some(BatchOutcome::Success) => {
                let push = self.requests.pushes.swap_remove(index);
                world.ledger.accept(&push.records);
                self.finish_push(push.started_at, None, push.written, world);
            }
            Some(BatchOutcome::Failure { .. }) => {
                let push = self.requests.pushes.swap_remove(index);
                self.finish_push(push.started_at, error.as_deref().map(String::from), push.written, world);
            }
        }
    }

    fn finish_push(
        &mut self,
        started_at: Instant,
        error: Option<String>,
        written: Vec<Arc<str>>,
        world: &mut World,
    ) {
        world.add_to_fingerprint(u64::from(error.is_some()) << 48 | u64::from(self.pod));
        world.ledger.record_push(error.as_deref());
        if let Some(error) = &error {
            let line = failed_push_line(&world.options.workload.tenant, world.now.since(started_at), error);
            world.log_unfingerprinted(self.pod, self.clock_offset, line);
        }
        world.record(Some(self.pod), JournalEvent::Push { error, written });
    }

    /// Handles a query from a client by querying the ingesters.
    pub(crate) fn query(&mut self, world: &mut World) {
        let health = self.health(world);
        let mut buffer = std::mem::take(&mut self.requests.buffer);
        let routes = match self.ring(RingKind::Ingester, world) {
            None => Err("empty ring".to_owned()),
            Some(ring) => ring
                .replication_set_for_operation(Operation::READ, health, &mut buffer)
                .map(|set| {
                    let is_zone_aware = set.zone_awareness_enabled;
                    let group = |(index, instance): (usize, &u32)| {
                        let group = if is_zone_aware { ring.topology().zone_of(*instance) } else { index };
                        (group, Arc::clone(&ring.instance(*instance).addr))
                    };
                    let ingesters: Vec<_> = set.instances.iter().enumerate().map(group).collect();
                    (ingesters, if is_zone_aware { set.max_unavailable_zones } else { set.max_errors })
                })
                .map_err(|error| error.to_string()),
        };
        self.requests.buffer = buffer;
        let (targets, max_errors) = match routes {
            Ok(routes) => routes,
            Err(error) => return self.finish_query(Some(error), 0, world),
        };
        let id = self.requests.next_id;
        self.requests.next_id += 1;
        let timeout = world.options.workload.push_timeout.0;
        for (index, (_, addr)) in targets.iter().enumerate() {
            let instance = index as u32;
            let request = EventKind::QueryIn { query: id, instance, from: self.pod, from_epoch: self.epoch };
            let on_error = |_| EventKind::QueryBack { query: id, instance, ok: false };
            self.call_grpc(addr, timeout, request, on_error, world);
        }
        let responses: Vec<_> = targets.iter().map(|(group, _)| (*group, None)).collect();
        let group_count = PendingQuery::count_groups(&responses, |_| true);
        self.requests.queries.push(PendingQuery { id, responses, group_count, max_errors });
    }

    /// Handles a query that arrives at this ingester.
    pub(crate) fn on_ingester_query(
        &mut self,
        query: u32,
        instance: u32,
        from: u32,
        from_epoch: u32,
        world: &mut World,
    ) {
        let ok = self.serves_ingester_queries();
        if let Some(latency) = world.network.one_way_latency(self.pod, from) {
            world.schedule(
                world.now + latency,
                from,
                from_epoch,
                EventKind::QueryBack { query, instance, ok },
            );
        }
    }

    pub(crate) fn on_query_response(&mut self, id: u32, instance: u32, ok: bool, world: &mut World) {
        let Some(index) = self.requests.queries.iter().position(|query| query.id == id) else { return };
        let query = &mut self.requests.queries[index];
        query.responses[instance as usize].1.get_or_insert(ok);
        let Some(ok) = query.decision() else { return };
        let queried_count = query.responses.len();
        self.requests.queries.swap_remove(index);
        let error =
            (!ok).then(|| "rpc error: code = Unavailable desc = too many failed ingesters".to_owned());
        self.finish_query(error, queried_count, world);
    }

    fn finish_query(&mut self, error: Option<String>, queried_count: usize, world: &mut World) {
        world.add_to_fingerprint(u64::from(error.is_some()) << 49 | u64::from(self.pod));
        world.ledger.record_query(error.as_deref());
        world.record(Some(self.pod), JournalEvent::Query { error, asked: queried_count });
    }
}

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
pub(crate) struct Clients {
    /// The cumulative weights of the streams.
    cumulative_weights: Arc<[u64]>,
}

impl Clients {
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

    /// Draws the streams of one push, by weight.
    pub(crate) fn draw_streams(
        &self,
        options: &Options,
        prng: &mut crate::base::prng::Prng,
    ) -> Vec<PushStream> {
        let total = self.cumulative_weights.last().copied().unwrap_or(1);
        (0..options.workload.streams_per_push)
            .map(|_| {
                let point = prng.below(total);
                let index = self.cumulative_weights.partition_point(|sum| *sum <= point);
                let labels = Labels::from_pairs([("app", format!("app-{index}"))]);
                PushStream { labels, lines: options.workload.lines_per_stream }
            })
            .collect()
    }
}
