//! Follows one push or query to each of its ingesters, in a copy of the run.

use std::sync::Arc;
use std::time::Duration;

use super::requests::QUERY_TIMEOUT;
use super::workload::{PushStream, Request};
use crate::dskit::lifecycle::RingKind;
use crate::dskit::ring::LookupBuffer;
use crate::loki::Labels;
use crate::sim::events::event::EventKind;
use crate::sim::lines::account::LineAccount;
use crate::sim::{Journal, JournalEvent, Simulation};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedRequest {
    /// How long the client waited.
    pub took: Duration,
    pub error: Option<String>,
    /// The stream's replicas for a push, and all ingesters for a query, by the ring of the pod that got it.
    pub ingesters: Vec<(Arc<str>, IngesterOutcome)>,
}

/// Times count from the client's request. An ingester may respond after the client has its answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IngesterOutcome {
    /// The ring ruled it out, or the request failed before any ingester was asked.
    NotAsked,
    Succeeded(Duration),
    Refused(Duration),
    TimedOut(Duration),
}

impl TracedRequest {
    /// What becomes of one line that is pushed to the pod `via` now. `None` if that runs no distributor.
    pub fn push(simulation: &Simulation, via: u32, labels: &Labels) -> Option<Self> {
        let mut copy = quiet_copy(simulation);
        let key = LineAccount::new(simulation).key_of(labels);
        let process = copy.pods.get_mut(via as usize)?.process.as_deref_mut()?;
        if !process.accepts_pushes() {
            return None;
        }
        let ids = process.ring(RingKind::Ingester, &copy.world).map_or_else(Vec::new, |ring| {
            let mut buffer = LookupBuffer::default();
            ring.push_replicas(key, &mut buffer).iter().map(|index| Arc::clone(ring.id(*index))).collect()
        });
        let stream = PushStream { labels: labels.clone(), line_count: 1 };
        follow(copy, via, Request::Push(vec![stream]), ids)
    }

    /// What becomes of the first try of a query that is sent to the pod `via` now. `None` if that runs no querier.
    pub fn query(simulation: &Simulation, via: u32) -> Option<Self> {
        let mut copy = quiet_copy(simulation);
        let process = copy.pods.get_mut(via as usize)?.process.as_deref_mut()?;
        if !process.accepts_queries() {
            return None;
        }
        let ring = process.ring(RingKind::Ingester, &copy.world);
        let ids = ring.iter().flat_map(|ring| ring.instances()).map(|(id, _)| Arc::clone(id)).collect();
        follow(copy, via, Request::Query { failed_tries: 0 }, ids)
    }
}

/// A copy without other requests and without the commands to come.
fn quiet_copy(simulation: &Simulation) -> Simulation {
    let mut copy = simulation.clone();
    copy.world.scheduler.remove(|event| {
        matches!(
            event.what,
            EventKind::Command(_)
                | EventKind::Push
                | EventKind::Query
                | EventKind::PushIn(_)
                | EventKind::QueryIn { .. }
                | EventKind::PushBack { .. }
                | EventKind::QueryBack { .. }
        )
    });
    copy.waiting_requests.clear();
    for process in copy.pods.iter_mut().filter_map(|pod| pod.process.as_deref_mut()) {
        process.requests.pushes.clear();
        process.requests.queries.clear();
    }
    copy.world.journal = Journal::new(usize::MAX);
    copy.world.settings.query_tries = 1;
    Arc::make_mut(&mut copy.world.options).workload.shards = 1;
    copy
}

fn follow(mut copy: Simulation, via: u32, request: Request, ids: Vec<Arc<str>>) -> Option<TracedRequest> {
    let sent_at = copy.now();
    let timeout = copy.world.options.workload.push_timeout.0;
    let mut ingesters: Vec<_> = ids.into_iter().map(|id| (id, IngesterOutcome::NotAsked)).collect();
    let mut asked = Vec::new();
    let mut responded = Vec::new();
    let mut calls_in_flight = 0;
    let totals = copy.world.ledger.tally;
    copy.send_to(via, request);
    while copy.world.ledger.tally == totals || responded.len() < asked.len() {
        if asked.is_empty() {
            asked = asked_ingesters(&copy, via);
            if !asked.is_empty() {
                calls_in_flight =
                    copy.world.scheduler.iter().filter(|(_, event)| is_call(&event.what)).count();
            }
        }
        let due = copy.world.scheduler.pop_until(sent_at + 2 * QUERY_TIMEOUT + timeout)?;
        let response = match &due.event.what {
            EventKind::PushBack { instance, error, .. } => Some((*instance, error.is_none())),
            EventKind::QueryBack { instance, ok, .. } => Some((*instance, *ok)),
            _ => None,
        };
        if let Some((instance, is_success)) = response
            && !responded.contains(&instance)
        {
            responded.push(instance);
            let elapsed = due.at.since(sent_at);
            let outcome = if is_success {
                IngesterOutcome::Succeeded(elapsed)
            } else if elapsed < timeout {
                IngesterOutcome::Refused(elapsed)
            } else {
                IngesterOutcome::TimedOut(elapsed)
            };
            let id = asked.get(instance as usize)?;
            match ingesters.iter_mut().find(|(other, _)| other == id) {
                Some((_, slot)) => *slot = outcome,
                None => ingesters.push((Arc::clone(id), outcome)),
            }
        }
        // Once every call has arrived, all responses are scheduled. Gossiping on until a timeout would take
        // seconds in a large cluster.
        if asked.is_empty() || calls_in_flight > 0 || response.is_some() {
            calls_in_flight = calls_in_flight.saturating_sub(is_call(&due.event.what).into());
            copy.run_event(due);
        }
    }
    let (at, error) = copy.world.journal.entries().find_map(|entry| match &entry.what {
        JournalEvent::Push { error, .. } | JournalEvent::Query { error, .. } => {
            Some((entry.at, error.clone()))
        }
        _ => None,
    })?;
    Some(TracedRequest { took: at.since(sent_at), error, ingesters })
}

fn is_call(event: &EventKind) -> bool {
    matches!(event, EventKind::PushIn(_) | EventKind::QueryIn { .. })
}

/// The IDs of the ingesters to which a process has sent its only request.
fn asked_ingesters(simulation: &Simulation, via: u32) -> Vec<Arc<str>> {
    let Some(process) = &simulation.pods[via as usize].process else { return Vec::new() };
    let pushed = process.requests.pushes.iter().flat_map(|push| &push.targets);
    let queried = process.requests.queries.iter().flat_map(|query| &query.ingesters);
    pushed.map(|target| &target.ingester_id).chain(queried.map(|(id, _)| id)).cloned().collect()
}
