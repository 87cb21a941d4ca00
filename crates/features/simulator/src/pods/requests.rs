//! Has the engine trace a push or a query. That takes a copy of the whole run, so a trace is kept until
//! something that it depends on changes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_draw::pods::picture::{Mark, Quorum, Request, RequestKind, RequestOutcome};
use ringside_engine::base::prng::Ratio;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::ring::{
    DisplayedState, InstanceDesc, Operation, push_quorum, query_quorum, query_spare_zones,
};
use ringside_engine::loki::Labels;
use ringside_engine::sim::{
    IngesterOutcome, Pod, Process, ServiceState, Simulation, TimedCommand, TracedRequest,
};

use super::entries::Entries;
use crate::view::snapshot::RingCopy;

/// More pods than this in a column or zone are folded, and so are troubled pods beyond this many.
pub(super) const MAX_UNFOLDED: usize = 3;

/// What decides which pod gets a request.
#[derive(Clone, Copy, Default)]
pub(super) struct Focus<'a> {
    pub(super) selected: Option<u32>,
    /// The pods that have lines of the stream. They are never folded.
    pub(super) holders: &'a [u32],
    /// Counts the pushes, if the visible pods take turns.
    pub(super) turn: Option<usize>,
}

#[derive(Debug, Clone)]
pub(super) struct MarkedRequest {
    pub(super) request: Request,
    /// By the ingester's ID.
    pub(super) marks: BTreeMap<Arc<str>, Mark>,
    /// The ring by which it was routed.
    pub(super) entries: Entries,
    /// Without their heartbeats. Tokens and addresses can change while the states stay the same.
    instances: Vec<InstanceDesc>,
}

#[derive(Debug, Default)]
pub(super) struct RequestTracer {
    conditions: Conditions,
    traces: Vec<Arc<MarkedRequest>>,
}

/// What decides a request, besides the ring of the pod that gets it.
#[derive(Debug, Default, PartialEq)]
struct Conditions {
    labels: Labels,
    past_steps: Vec<TimedCommand>,
    processes: Vec<Option<ProcessCondition>>,
    lacks_scheduler: bool,
    lacks_gateway: bool,
    /// Set while equal requests can end differently. A trace then only holds for its own instant.
    traced_at: Option<Instant>,
}

#[derive(Debug, PartialEq)]
struct ProcessCondition {
    epoch: u32,
    ingester: Option<ServiceState>,
    is_listening: bool,
    is_stopping: bool,
    is_throttled: bool,
}

impl RequestTracer {
    pub(super) fn drop_outdated(&mut self, simulation: &Simulation, labels: &Labels) {
        let condition = |process: &Process| ProcessCondition {
            epoch: process.epoch,
            ingester: process.modules.iter().find(|it| it.module.name == "ingester").map(|it| it.state),
            is_listening: process.serves_http(),
            is_stopping: process.stop_received,
            is_throttled: process.is_throttled(),
        };
        let is_past = |step: &&TimedCommand| step.instant() <= simulation.now();
        let conditions = Conditions {
            labels: labels.clone(),
            past_steps: simulation.steps().iter().filter(is_past).cloned().collect(),
            processes: simulation.pods.iter().map(|pod| pod.process.as_deref().map(condition)).collect(),
            lacks_scheduler: simulation.lacks_scheduler(),
            lacks_gateway: simulation.lacks_gateway(),
            traced_at: depends_on_chance(simulation).then(|| simulation.now()),
        };
        if self.conditions != conditions {
            *self = Self { conditions, traces: Vec::new() };
        }
    }

    pub(super) fn trace(
        &mut self,
        simulation: &Simulation,
        kind: RequestKind,
        pods: &[&Pod],
        focus: Focus<'_>,
    ) -> Arc<MarkedRequest> {
        let receiver = focus.receiver(simulation, kind, pods).filter(|_| !simulation.lacks_gateway());
        let via = receiver.map(|pod| pod.index);
        let entries = receiver.and_then(|pod| Entries::of(pod, simulation)).unwrap_or_default();
        let copy = receiver.and_then(|pod| RingCopy::from_process(pod.process.as_deref()?));
        let instance = |id: &str| Some(InstanceDesc { timestamp: 0, ..copy.as_ref()?.entry(id)? });
        let instances: Vec<_> = entries.0.iter().filter_map(|(id, _)| instance(id)).collect();
        let has_same_way = |trace: &MarkedRequest| trace.request.kind == kind && trace.request.via == via;
        self.traces
            .retain(|trace| !has_same_way(trace) || trace.entries == entries && trace.instances == instances);
        if let Some(trace) = self.traces.iter().find(|trace| has_same_way(trace)) {
            return Arc::clone(trace);
        }

        let traced = via.and_then(|via| match kind {
            RequestKind::Push => TracedRequest::push(simulation, via, &self.conditions.labels),
            RequestKind::Query => TracedRequest::query(simulation, via),
        });
        let outcome = match (receiver, &traced) {
            (None, _) if simulation.lacks_gateway() => RequestOutcome::NoGateway,
            (None, _) => RequestOutcome::NoReceiver,
            (Some(_), None) => RequestOutcome::NoResponse,
            (Some(pod), Some(traced)) => outcome_of(traced, kind, pod, &entries, simulation),
        };
        let took = traced.as_ref().map(|traced| noticeable(traced.took)).unwrap_or_default();
        let waits = traced.as_ref().map(waits_of).unwrap_or_default();
        let marks = traced.map(|traced| marks_of(&traced, kind)).unwrap_or_default();
        Arc::clone(self.traces.push_mut(Arc::new(MarkedRequest {
            request: Request { kind, via, outcome, took, waits, remark: None },
            marks,
            entries,
            instances,
        })))
    }
}

impl Focus<'_> {
    fn receiver<'s>(self, simulation: &Simulation, kind: RequestKind, pods: &[&'s Pod]) -> Option<&'s Pod> {
        let has_room = pods.iter().filter(|pod| kind.is_taken_by(pod.target)).count() <= MAX_UNFOLDED;
        let is_visible = |pod: &&Pod| has_room || self.holders.contains(&pod.index);
        let endpoints = pods.iter().copied().filter(|pod| is_endpoint(simulation, kind, pod));
        let first = endpoints
            .clone()
            .min_by_key(|pod| (Some(pod.index) != self.selected, pod.paused, !is_visible(pod)))?;
        let mut visible = endpoints.filter(is_visible);
        match (self.turn, visible.clone().count()) {
            (Some(turn), count @ 1..) if kind == RequestKind::Push && Some(first.index) != self.selected => {
                visible.nth(turn % count)
            }
            _ => Some(first),
        }
    }
}

pub(super) fn is_endpoint(simulation: &Simulation, kind: RequestKind, pod: &Pod) -> bool {
    let accepts = match kind {
        RequestKind::Push => Process::accepts_pushes,
        RequestKind::Query => Process::accepts_queries,
    };
    simulation.gets_requests(pod) && pod.process.as_deref().is_some_and(accepts)
}

/// Rounds down to tenths of a second, so that the jitter of a healthy network doesn't show.
fn noticeable(time: Duration) -> Duration {
    Duration::from_millis(time.as_millis() as u64 / 100 * 100)
}

fn waits_of(traced: &TracedRequest) -> Vec<(Arc<str>, Duration)> {
    let mut waits = Vec::new();
    for (id, outcome) in &traced.ingesters {
        if let IngesterOutcome::Succeeded(after)
        | IngesterOutcome::Refused(after)
        | IngesterOutcome::TimedOut(after) = *outcome
            && !noticeable(after).is_zero()
        {
            waits.push((Arc::clone(id), noticeable(after)));
        }
    }
    waits
}

/// Whether lost segments or varying latency can decide if a response is in time, or how late it is.
fn depends_on_chance(simulation: &Simulation) -> bool {
    let network = &simulation.world.network;
    let options = &simulation.world.options;
    let link_delay = network.link_delays().map(|(_, _, delay)| delay).max().unwrap_or_default();
    let round_trip =
        2 * (options.network.latency_max.0 + options.network.latency_between_zones.0 + link_delay);
    let is_borderline = |pod: &Pod| {
        let delay = simulation.response_delay(pod.index);
        (delay..=delay + round_trip).contains(&options.workload.push_timeout.0)
            || noticeable(delay) != noticeable(delay + round_trip)
    };
    network.loss() != Ratio::ZERO
        || network.link_losses().next().is_some()
        || simulation.pods.iter().any(is_borderline)
}

fn marks_of(traced: &TracedRequest, kind: RequestKind) -> BTreeMap<Arc<str>, Mark> {
    let mark = |outcome| match outcome {
        IngesterOutcome::NotAsked => Mark::NotAsked,
        // A late copy of a push is still kept, but a late answer to a query is dropped.
        IngesterOutcome::Succeeded(after)
            if kind == RequestKind::Query
                && traced.error.is_none()
                && noticeable(after) > noticeable(traced.took) =>
        {
            Mark::NotAwaited
        }
        IngesterOutcome::Succeeded(_) => Mark::Answered,
        IngesterOutcome::Refused(_) | IngesterOutcome::TimedOut(_) => Mark::Failed,
    };
    traced.ingesters.iter().map(|(id, outcome)| (Arc::clone(id), mark(*outcome))).collect()
}

fn outcome_of(
    traced: &TracedRequest,
    kind: RequestKind,
    receiver: &Pod,
    entries: &Entries,
    simulation: &Simulation,
) -> RequestOutcome {
    let config = simulation.ring_config(Some(receiver.index));
    let counts_zones = kind == RequestKind::Query && config.zone_awareness_enabled;
    let operation = if kind == RequestKind::Push { Operation::WRITE_NO_EXTEND } else { Operation::READ };
    let has_asked = traced.ingesters.iter().any(|(_, outcome)| *outcome != IngesterOutcome::NotAsked);
    let copy = receiver.process.as_deref().and_then(RingCopy::from_process);

    // Whether each ingester or zone counts towards the quorum.
    let mut votes = BTreeMap::new();
    for (id, outcome) in &traced.ingesters {
        let voter = match &copy {
            Some(copy) if counts_zones => copy.entry(id).map(|entry| entry.zone).unwrap_or_default(),
            _ => Arc::clone(id),
        };
        *votes.entry(voter).or_insert(true) &= if has_asked {
            matches!(outcome, IngesterOutcome::Succeeded(_))
        } else {
            matches!(entries.state(id), Some(DisplayedState::Stated(state)) if operation.is_healthy(state))
        };
    }
    let total = votes.len();
    let needed = match kind {
        RequestKind::Push => push_quorum(config.replication_factor.max(total)),
        RequestKind::Query if counts_zones => total - query_spare_zones(total, config.replication_factor),
        RequestKind::Query => query_quorum(total, config.replication_factor),
    };
    let quorum =
        Quorum { available: votes.values().filter(|vote| **vote).count(), needed, total, counts_zones };
    match traced.error {
        None => RequestOutcome::Succeeded(quorum),
        Some(_) if has_asked => RequestOutcome::Failed(quorum),
        // Entries without tokens make an empty ring, however healthy they are.
        Some(_) if traced.took.is_zero() && quorum.available >= needed => {
            RequestOutcome::Rejected(Quorum { available: 0, total: 0, ..quorum })
        }
        Some(_) if traced.took.is_zero() => RequestOutcome::Rejected(quorum),
        Some(_) if kind == RequestKind::Query && simulation.lacks_scheduler() => RequestOutcome::NoScheduler,
        Some(_) => RequestOutcome::NoResponse,
    }
}
