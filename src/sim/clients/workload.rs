//! Client traffic: pushes, queries, and which log lines get lost.
//!
//! Models loki pkg/distributor/distributor.go:968-1079,1497-1563 and pkg/querier/ingester_querier.go:196-218: each
//! process decides by its own copy of the ring. Differs: a running ingester accepts every push; lines are only
//! counted; gRPC connections are already open.

use std::sync::Arc;
use std::time::Duration;

use super::requests::{Push, Query, Target};
use crate::base::go::duration;
use crate::base::logfmt::{Level, LogLine};
use crate::base::time::Instant;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::{Answer, Decision, ErrorFamily, HeartbeatHealth, LookupBuffer, Operation};
use crate::loki::{KeyedStream, Labels, PushTracker, shard_stream, with_service_name};
use crate::sim::events::event::{EventKind, PushIn};
use crate::sim::events::journal::JournalEvent;
use crate::sim::network::dns::{HostPort, at_port};
use crate::sim::process::Process;
use crate::sim::process::modules::{ServiceState, Work};
use crate::sim::{Options, World};

/// One stream to push.
#[derive(Debug, Clone)]
pub(crate) struct Stream {
    pub(crate) labels: Labels,
    pub(crate) lines: u32,
}

const SHUTTING_DOWN: &str = "rpc error: code = Unavailable desc = Ingester is shutting down";

impl Process {
    fn runs(&self, module: &str) -> bool {
        self.modules
            .iter()
            .any(|running| running.module.name == module && running.state == ServiceState::Running)
    }

    /// Whether it takes pushes.
    pub fn distributes(&self) -> bool {
        !self.stop_received && self.runs("distributor")
    }

    /// Whether it answers queries as an ingester. One that still flushes before it leaves does. One that replays its log
    /// does not: in Kubernetes a new pod has a new address, which the ring only learns when the ingester joins.
    pub fn answers_queries(&self) -> bool {
        let ingester = self.modules.iter().find(|running| running.work == Work::Ingester);
        ingester.is_some_and(|it| (ServiceState::Running..=ServiceState::Stopping).contains(&it.state))
    }

    /// Whether it answers queries.
    pub fn queries(&self) -> bool {
        !self.stop_received && self.runs("querier")
    }

    /// Sends a gRPC request to an address, over an open connection. `request` happens there. `failed` happens to the
    /// caller with the error, after `timeout` if there is no answer by then.
    fn call(
        &self,
        addr: &str,
        timeout: Duration,
        request: EventKind,
        failed: impl FnOnce(String) -> EventKind,
        world: &mut World,
    ) {
        const DEADLINE: &str = "rpc error: code = DeadlineExceeded desc = context deadline exceeded";

        let host = HostPort::parse(addr).ip().and_then(|ip| world.host_at(at_port(ip, None)));
        let lit = host.filter(|host| !world.hosts[*host as usize].dark);
        let way = lit.and_then(|host| Some((host, world.network.pass(self.pod, host)?)));
        let (after, error) = match way {
            Some((host, way)) if world.hosts[host as usize].serves => {
                let epoch = world.hosts[host as usize].epoch;
                world.plan(world.now + way, host, epoch, request);
                // A process that dies or is paused before it answers never does.
                (timeout, DEADLINE.into())
            }
            Some((_, way)) => (way * 2, connection_refused(addr)),
            None => (timeout, DEADLINE.into()),
        };
        world.plan(world.now + after, self.pod, self.epoch, failed(error));
    }

    /// Takes a push from a client.
    pub(crate) fn push(&mut self, streams: &[Stream], world: &mut World) {
        let options = Arc::clone(&world.options);
        let mut keyed: Vec<KeyedStream> = Vec::new();
        for stream in streams {
            let labels = with_service_name(&stream.labels);
            let shards = u64::from(options.workload.shards);
            let lines = stream.lines as usize;
            keyed.extend(shard_stream(
                &options.workload.tenant,
                &labels,
                shards,
                lines,
                &mut self.requests.shards,
            ));
        }
        let is_distributor = |running: &&crate::sim::Running| running.module.name == "distributor";
        if self.modules.iter().find(is_distributor).is_some_and(|it| it.state > ServiceState::Running) {
            // The workers that send are already gone, so the push hangs and gets no answer.
            return self.send_push(&keyed, Vec::new(), Vec::new(), world);
        }
        let health = self.health(world);
        let mut buffer = std::mem::take(&mut self.requests.buffer);
        let planned = self.plan_push(&keyed, health, &mut buffer, world);
        self.requests.buffer = buffer;
        match planned {
            Err(error) => self.push_decided(world.now, Some(error), Vec::new(), world),
            Ok((sets, targets)) => self.send_push(&keyed, sets, targets, world),
        }
    }

    /// The ingesters of each stream, by this process's own view, and the streams of each ingester.
    #[expect(clippy::type_complexity, reason = "two lists that live for one call")]
    fn plan_push(
        &mut self,
        keyed: &[KeyedStream],
        health: HeartbeatHealth,
        buffer: &mut LookupBuffer,
        world: &World,
    ) -> Result<(Vec<(usize, usize)>, Vec<(Target, Arc<str>)>), String> {
        let Some(ring) = self.ring(RingKind::Ingester, world) else { return Err("empty ring".into()) };
        let mut sets = Vec::new();
        let mut targets: Vec<(Target, Arc<str>)> = Vec::new();
        for (stream, key) in keyed.iter().enumerate() {
            let set = ring
                .get(key.hash_key, Operation::WRITE_NO_EXTEND, health, buffer)
                .map_err(|error| error.to_string())?;
            sets.push((set.instances.len(), set.max_errors));
            for instance in set.instances {
                let addr = &ring.instance(*instance).addr;
                match targets.iter_mut().find(|(_, known)| known == addr) {
                    Some((target, _)) => target.streams.push(stream),
                    None => {
                        let target = Target {
                            id: Arc::clone(ring.id(*instance)),
                            streams: vec![stream],
                            answered: false,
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
        keyed: &[KeyedStream],
        sets: Vec<(usize, usize)>,
        targets: Vec<(Target, Arc<str>)>,
        world: &mut World,
    ) {
        let id = self.requests.next;
        self.requests.next += 1;
        let records: Vec<u32> = keyed.iter().map(|stream| world.ledger.add(stream.entries as u32)).collect();
        let timeout = world.options.workload.push_timeout.0;
        for (index, (target, addr)) in targets.iter().enumerate() {
            let instance = index as u32;
            let sent: Arc<[u32]> = target.streams.iter().map(|stream| records[*stream]).collect();
            let push = PushIn { push: id, from: self.pod, from_epoch: self.epoch, instance, records: sent };
            let failed =
                |error: String| EventKind::PushBack { push: id, instance, error: Some(error.into()) };
            self.call(addr, timeout, EventKind::PushIn(Box::new(push)), failed, world);
        }
        let instances = targets.into_iter().map(|(target, _)| target).collect();
        self.requests.pushes.push(Push {
            id,
            begun: world.now,
            tracker: PushTracker::new(sets),
            records,
            instances,
            written: Vec::new(),
        });
    }

    /// A push has reached this ingester.
    pub(crate) fn push_in(&mut self, push: &PushIn, world: &mut World) {
        let error = if self.stop_received || !self.runs("ingester") {
            Some(Arc::from(SHUTTING_DOWN))
        } else {
            for record in push.records.iter() {
                world.ledger.copy(*record);
                self.requests.memory.push((world.now, *record));
            }
            None
        };
        if let Some(way) = world.network.pass(self.pod, push.from) {
            let what = EventKind::PushBack { push: push.push, instance: push.instance, error };
            world.plan(world.now + way, push.from, push.from_epoch, what);
        }
    }

    /// An ingester has answered a push.
    pub(crate) fn push_back(&mut self, id: u32, instance: u32, error: Option<Arc<str>>, world: &mut World) {
        let Some(place) = self.requests.pushes.iter().position(|push| push.id == id) else { return };
        let push = &mut self.requests.pushes[place];
        let target = &mut push.instances[instance as usize];
        if std::mem::replace(&mut target.answered, true) {
            return;
        }
        let answer = if error.is_some() { Answer::Error(ErrorFamily::Server) } else { Answer::Ok };
        if error.is_none() {
            push.written.push(Arc::clone(&target.id));
        }
        let streams = target.streams.clone();
        match push.tracker.record(instance as usize, &streams, answer) {
            None => {}
            Some(Decision::Success) => {
                let push = self.requests.pushes.swap_remove(place);
                world.ledger.accept(&push.records);
                self.push_decided(push.begun, None, push.written, world);
            }
            Some(Decision::Failure { .. }) => {
                let push = self.requests.pushes.swap_remove(place);
                self.push_decided(push.begun, error.as_deref().map(String::from), push.written, world);
            }
        }
    }

    fn push_decided(
        &mut self,
        begun: Instant,
        error: Option<String>,
        written: Vec<Arc<str>>,
        world: &mut World,
    ) {
        world.mix(u64::from(error.is_some()) << 48 | u64::from(self.pod));
        world.ledger.pushed(error.as_deref());
        if let Some(error) = &error {
            let line = refused(&world.options.workload.tenant, world.now.since(begun), error);
            world.repeat(self.pod, self.clock_offset, line);
        }
        world.note(Some(self.pod), JournalEvent::Push { error, written });
    }

    /// Asks the ingesters, as a query does.
    pub(crate) fn query(&mut self, world: &mut World) {
        let health = self.health(world);
        let mut buffer = std::mem::take(&mut self.requests.buffer);
        let planned = match self.ring(RingKind::Ingester, world) {
            None => Err("empty ring".to_owned()),
            Some(ring) => ring
                .replication_set_for_operation(Operation::READ, health, &mut buffer)
                .map(|set| {
                    let zones = set.zone_awareness_enabled;
                    let group = |(place, instance): (usize, &u32)| {
                        let group = if zones { ring.topology().zone_of(*instance) } else { place };
                        (group, Arc::clone(&ring.instance(*instance).addr))
                    };
                    let asked = Vec::from_iter(set.instances.iter().enumerate().map(group));
                    (asked, if zones { set.max_unavailable_zones } else { set.max_errors })
                })
                .map_err(|error| error.to_string()),
        };
        self.requests.buffer = buffer;
        let (targets, max_errors) = match planned {
            Ok(planned) => planned,
            Err(error) => return self.query_decided(Some(error), 0, world),
        };
        let id = self.requests.next;
        self.requests.next += 1;
        let timeout = world.options.workload.push_timeout.0;
        for (place, (_, addr)) in targets.iter().enumerate() {
            let instance = place as u32;
            let request = EventKind::QueryIn { query: id, instance, from: self.pod, from_epoch: self.epoch };
            let failed = |_| EventKind::QueryBack { query: id, instance, ok: false };
            self.call(addr, timeout, request, failed, world);
        }
        let asked = Vec::from_iter(targets.iter().map(|(group, _)| (*group, None)));
        let groups = Query::groups(&asked, |_| true);
        self.requests.queries.push(Query { id, asked, groups, max_errors });
    }

    /// A query has reached this ingester.
    pub(crate) fn query_in(
        &mut self,
        query: u32,
        instance: u32,
        from: u32,
        from_epoch: u32,
        world: &mut World,
    ) {
        let ok = self.answers_queries();
        if let Some(way) = world.network.pass(self.pod, from) {
            world.plan(world.now + way, from, from_epoch, EventKind::QueryBack { query, instance, ok });
        }
    }

    /// An ingester has answered a query.
    pub(crate) fn query_back(&mut self, id: u32, instance: u32, ok: bool, world: &mut World) {
        let Some(place) = self.requests.queries.iter().position(|query| query.id == id) else { return };
        let query = &mut self.requests.queries[place];
        query.asked[instance as usize].1.get_or_insert(ok);
        let Some(ok) = query.decision() else { return };
        let asked = query.asked.len();
        self.requests.queries.swap_remove(place);
        let error =
            (!ok).then(|| "rpc error: code = Unavailable desc = too many failed ingesters".to_owned());
        self.query_decided(error, asked, world);
    }

    fn query_decided(&mut self, error: Option<String>, asked: usize, world: &mut World) {
        world.mix(u64::from(error.is_some()) << 49 | u64::from(self.pod));
        world.ledger.queried(error.as_deref());
        world.note(Some(self.pod), JournalEvent::Query { error, asked });
    }
}

fn connection_refused(addr: &str) -> String {
    format!(
        "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: dial tcp \
         {addr}: connect: connection refused\""
    )
}

/// What dskit's request log says of a push that was answered with 500 (middleware/logging.go).
fn refused(tenant: &str, took: Duration, error: &str) -> LogLine {
    let message = format!("POST /loki/api/v1/push (500) {} Response: {error}\n", duration::format(took));
    LogLine::new(Level::Warn, "logging.go:144", message).within("orgID", tenant.to_owned())
}

/// The streams that the workload's clients push, and how often each.
#[derive(Debug, Clone)]
pub(crate) struct Clients {
    /// Sums of the streams' shares.
    sums: Arc<[u64]>,
}

impl Clients {
    /// The clients that `options` describe.
    pub(crate) fn new(options: &Options) -> Self {
        const WHOLE: u64 = 1 << 36;

        let workload = &options.workload;
        let mut sum = 0;
        let sums = (1..=u64::from(workload.streams))
            .map(|rank| {
                sum += (WHOLE / rank.pow(workload.skew)).max(1);
                sum
            })
            .collect();
        Self { sums }
    }

    /// A push's streams, drawn by their shares.
    pub(crate) fn draw(&self, options: &Options, prng: &mut crate::base::prng::Prng) -> Vec<Stream> {
        let total = self.sums.last().copied().unwrap_or(1);
        (0..options.workload.streams_per_push)
            .map(|_| {
                let point = prng.below(total);
                let place = self.sums.partition_point(|sum| *sum <= point);
                let labels = Labels::from_pairs([("app", format!("app-{place}"))]);
                Stream { labels, lines: options.workload.lines_per_stream }
            })
            .collect()
    }
}
