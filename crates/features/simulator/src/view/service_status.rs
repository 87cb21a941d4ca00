//! Decides whether pushes and queries work.
//!
//! A client reaches any distributor or querier, and that process routes the request by its own copy of the
//! ring. Most copies agree with their island's ring, so only the others are evaluated separately.

use std::sync::Arc;

use ringside_change::hindrance::Hindrance;
use ringside_change::outcome::Unsimulated;
use ringside_engine::dskit::ring::{Operation, Ring};
use ringside_engine::loki::service::ServiceLevel;
use ringside_engine::sim::{Pod, Simulation};

use super::healing::Healing;
use super::islands::Island;
use super::snapshot::{RingCopy, observe_ring, observer_time, sample_copies};
use crate::health::faults::{awaits_readiness, hung_pod};
use crate::health::reachability::{missing_entry_points, responding_instances, responds_to};
use crate::health::status::{Cause, ClientRequest, RequestHealth, RingEvaluator, RingOutcome, ServiceStatus};

/// The number of ring entries, over all deviating copies, that one measurement evaluates.
const MAX_EVALUATED_ENTRIES: usize = 400;

/// An observer's copy of the ring, and what becomes of the requests that are routed by it.
#[derive(Debug, Clone, Default)]
pub(crate) struct ObservedRing {
    pub(crate) ring: Option<Ring>,
    outcome: Option<RingOutcome>,
    evaluator: RingEvaluator,
}

/// A ring with its outcome; `None` if there is no ring.
pub(crate) type EvaluatedRing<'a> = Option<(&'a Ring, &'a RingOutcome)>;

impl ObservedRing {
    pub(crate) fn update(&mut self, simulation: &Simulation, observer: Option<u32>) {
        let now = observe_ring(simulation, observer, &mut self.ring);
        self.outcome = self.ring.as_ref().map(|ring| {
            let responding = responding_instances(simulation, observer, ring);
            self.evaluator.evaluate(simulation, observer, ring, now, responding)
        });
    }

    pub(crate) fn evaluated(&self) -> EvaluatedRing<'_> {
        self.ring.as_ref().zip(self.outcome.as_ref())
    }
}

/// Measures a `ServiceStatus`, and caches the rings of the processes that deviate from their island.
#[derive(Debug, Clone, Default)]
pub(crate) struct StatusProbe {
    own_rings: Vec<ObservedRing>,
}

/// How a process's copy of the ring looks, in the respects that can fail requests that work elsewhere.
#[derive(Default, PartialEq)]
struct CopySummary {
    /// Entries that have timed out although their pod responds.
    misjudged: Vec<Arc<str>>,
    /// Entries whose pod doesn't respond, and that the island's ring doesn't have.
    gone: Vec<Arc<str>>,
    /// The number of entries, up to the replication factor.
    size: usize,
    replication_factor: usize,
    is_zone_aware: bool,
}

/// What the cause of a failure depends on, besides the ring.
struct Circumstances<'s> {
    simulation: &'s Simulation,
    is_healing: bool,
    is_split: bool,
}

impl StatusProbe {
    /// Whether pushes and queries work in a cluster that consists of these islands.
    pub(crate) fn measure(
        &mut self,
        simulation: &Simulation,
        islands: &[(&Island, EvaluatedRing<'_>)],
    ) -> ServiceStatus {
        let unheard = Healing::find(simulation).and_then(Healing::into_unheard);
        let circumstances =
            Circumstances { simulation, is_healing: unheard.is_some(), is_split: islands.len() > 1 };
        let mut met = [Vec::new(), Vec::new()];
        let mut own_ring_count = 0;
        for (index, (island, evaluated)) in islands.iter().enumerate() {
            // Processes without any ring are in no island, but clients reach them all the same.
            let is_outside = |pod: &Pod| islands.iter().all(|(other, _)| !other.contains(pod.index));
            let is_member = |pod: &&Pod| match island.observer {
                Some(_) if island.pods.is_empty() => false,
                _ => islands.len() == 1 || island.contains(pod.index) || index == 0 && is_outside(pod),
            };
            let members: Vec<_> = simulation.pods.iter().filter(is_member).collect();
            self.visit_island(&circumstances, island, *evaluated, &members, &mut own_ring_count, &mut met);
        }
        self.own_rings.truncate(own_ring_count);
        let lacks_entry_point = missing_entry_points(simulation);
        let mut requests = ClientRequest::ALL.map(|request| {
            if lacks_entry_point[request as usize] {
                return RequestHealth { level: ServiceLevel::Fails, cause: Some(Cause::NoEntryPoint) };
            }
            if awaits_readiness(simulation, request) {
                return RequestHealth { level: ServiceLevel::Fails, cause: Some(Cause::NotReady) };
            }
            if request == ClientRequest::Query && simulation.lacks_scheduler() {
                return RequestHealth { level: ServiceLevel::Fails, cause: Some(Cause::NoScheduler) };
            }
            let mut met = std::mem::take(&mut met[request as usize]);
            // No process takes these requests yet, or a single observer's view was asked for.
            if met.is_empty() {
                met.extend(islands.iter().map(|(island, evaluated)| {
                    circumstances.health(request, island.observer, *evaluated, None)
                }));
            }
            let mut health = combine(met);
            if !health.level.has_failures()
                && let Some(pod) = hung_pod(simulation, request)
            {
                health =
                    RequestHealth { level: ServiceLevel::SomeFail, cause: Some(Cause::HungPod(pod.index)) };
            }
            let outcomes = islands.iter().filter_map(|(_, evaluated)| Some((*evaluated)?.1));
            let mut cut_off = outcomes.flat_map(|outcome| &outcome.cut_off);
            match cut_off.find(|process| process.failing_requests()[request as usize]) {
                _ if health.level.has_failures() => health,
                Some(process) => RequestHealth {
                    level: ServiceLevel::SomeFail,
                    cause: Some(Cause::CutLinks(process.clone())),
                },
                None if unheard.as_ref().is_some_and(|unheard| unheard.may_expire) => {
                    RequestHealth { level: ServiceLevel::NoSpare, cause: Some(Cause::Unheard) }
                }
                None => health,
            }
        });
        for request in ClientRequest::ALL {
            add_hindrance(&mut requests[request as usize], request, simulation);
        }
        ServiceStatus { requests, unheard }
    }

    /// Adds to `met` what pushes and queries meet at the island's distributors and queriers.
    fn visit_island(
        &mut self,
        circumstances: &Circumstances<'_>,
        island: &Island,
        evaluated: EvaluatedRing<'_>,
        members: &[&Pod],
        own_ring_count: &mut usize,
        met: &mut [Vec<RequestHealth>; 2],
    ) {
        let simulation = circumstances.simulation;
        let entry_count = evaluated.map_or(0, |(ring, _)| ring.instances().len());
        let max_own_rings = (MAX_EVALUATED_ENTRIES / entry_count.max(1)).max(1);
        let usual = CopySummary::of_island(simulation, island.observer, evaluated);
        // Each deviating copy with its index in `own_rings`.
        let mut deviations = Vec::<(CopySummary, usize)>::new();
        for request in ClientRequest::ALL {
            let entry_points: Vec<_> =
                members.iter().filter(|pod| accepts(pod, request) && simulation.gets_requests(pod)).collect();
            let mut visited = Vec::new();
            for pod in sample_copies(&entry_points, entry_count) {
                let summary = CopySummary::of_pod(simulation, pod, evaluated);
                let mut deviation = deviations.iter().position(|(other, _)| *other == summary);
                if summary != usual && deviation.is_none() && deviations.len() < max_own_rings {
                    if self.own_rings.len() == *own_ring_count {
                        self.own_rings.push(ObservedRing::default());
                    }
                    self.own_rings[*own_ring_count].update(simulation, Some(pod.index));
                    deviation = Some(deviations.len());
                    deviations.push((summary, *own_ring_count));
                    *own_ring_count += 1;
                }
                if visited.contains(&deviation) {
                    continue;
                }
                visited.push(deviation);
                met[request as usize].push(match deviation.map(|index| &deviations[index]) {
                    Some((summary, index)) => {
                        let own_ring = self.own_rings[*index].evaluated();
                        circumstances.health(request, Some(pod.index), own_ring, Some(summary))
                    }
                    None => circumstances.health(request, island.observer, evaluated, None),
                });
            }
        }
    }
}

fn add_hindrance(health: &mut RequestHealth, request: ClientRequest, simulation: &Simulation) {
    let hindrance = match Hindrance::find(simulation, request.kind()) {
        // The object store has sentences of its own, which keep what the ring says.
        None | Some(Hindrance::ObjectStoreDown) => return,
        Some(hindrance @ (Hindrance::NoGateway | Hindrance::NoFrontend)) => {
            *health = RequestHealth { level: ServiceLevel::Fails, cause: Some(Cause::Hindered(hindrance)) };
            return;
        }
        Some(hindrance) => hindrance,
    };
    if health.level.has_failures() && hindrance != Hindrance::Unsimulated(Unsimulated::OverlappingPods) {
        return;
    }
    let fails = hindrance.level(request.kind()).has_failures();
    health.level = if fails { ServiceLevel::SomeFail } else { ServiceLevel::NoSpare };
    health.cause = Some(Cause::Hindered(hindrance));
}

fn accepts(pod: &Pod, request: ClientRequest) -> bool {
    let process = pod.process.as_deref().filter(|_| !pod.foreign && !pod.paused);
    process.is_some_and(|process| request.is_accepted_by(process))
}

/// The health of requests that are spread over several processes: all fail only if they fail at each.
fn combine(met: Vec<RequestHealth>) -> RequestHealth {
    let some_work = met.iter().any(|health| health.level != ServiceLevel::Fails);
    let mut worst = met.into_iter().min_by_key(|health| health.level).unwrap_or_default();
    if some_work {
        worst.level = worst.level.max(ServiceLevel::SomeFail);
    }
    worst
}

impl CopySummary {
    fn of_island(simulation: &Simulation, observer: Option<u32>, evaluated: EvaluatedRing<'_>) -> Self {
        let Some((ring, outcome)) = evaluated else { return Self::default() };
        let health = ring.health_at(observer_time(simulation, observer));
        let entries = ring.instances().iter().zip(&outcome.responding);
        let misjudged =
            entries.filter(|((_, entry), responds)| **responds && !health.is_recent(entry.timestamp));
        Self {
            misjudged: misjudged.map(|((id, _), _)| Arc::clone(id)).collect(),
            gone: Vec::new(),
            size: ring.instances().len().min(ring.config().replication_factor),
            replication_factor: ring.config().replication_factor,
            is_zone_aware: ring.config().zone_awareness_enabled,
        }
    }

    fn of_pod(simulation: &Simulation, pod: &Pod, island_ring: EvaluatedRing<'_>) -> Self {
        let mut summary = Self::default();
        let Some(process) = pod.process.as_deref() else { return summary };
        let Some(copy) = RingCopy::from_process(process) else { return summary };
        let health = process.heartbeat_health(&simulation.world);
        let responds = |id: &str| {
            simulation.pod(id).is_some_and(|other| responds_to(simulation, Some(pod.index), other))
        };
        // Both are sorted by ID.
        let mut island_ids =
            island_ring.map_or(&[][..], |(ring, _)| ring.instances()).iter().map(|(id, _)| id).peekable();
        copy.for_each_heartbeat(|id, heartbeat| {
            summary.size += 1;
            while island_ids.next_if(|other| !Arc::ptr_eq(other, id) && *other < id).is_some() {}
            if island_ids.next_if(|other| Arc::ptr_eq(other, id) || *other == id).is_none() && !responds(id) {
                summary.gone.push(Arc::clone(id));
            } else if !health.is_recent(heartbeat) && responds(id) {
                summary.misjudged.push(Arc::clone(id));
            }
        });
        let replication_factor = simulation.ring_config(Some(pod.index)).replication_factor;
        Self {
            size: summary.size.min(replication_factor),
            replication_factor,
            is_zone_aware: process.zone_awareness_enabled,
            ..summary
        }
    }
}

impl Circumstances<'_> {
    /// The health of requests that `observer` routes by this ring. `deviation` is set if the ring is its own
    /// and differs from its island's.
    fn health(
        &self,
        request: ClientRequest,
        observer: Option<u32>,
        evaluated: EvaluatedRing<'_>,
        deviation: Option<&CopySummary>,
    ) -> RequestHealth {
        let Some((ring, outcome)) = evaluated.filter(|(ring, _)| !ring.instances().is_empty()) else {
            return RequestHealth {
                level: ServiceLevel::Fails,
                cause: Some(Cause::NoRing { pod: observer }),
            };
        };
        let level = outcome.level(request);
        let cause = level.has_failures().then(|| self.cause(request, observer, ring, outcome, deviation));
        RequestHealth { level, cause }
    }

    fn cause(
        &self,
        request: ClientRequest,
        observer: Option<u32>,
        ring: &Ring,
        outcome: &RingOutcome,
        deviation: Option<&CopySummary>,
    ) -> Cause {
        let world = &self.simulation.world;
        let health = ring.health_at(observer_time(self.simulation, observer));
        let operation = match request {
            ClientRequest::Push => Operation::WRITE_NO_EXTEND,
            ClientRequest::Query => Operation::READ,
        };
        let entries = || ring.instances().iter().zip(&outcome.responding);
        let has_missed_heartbeats =
            entries().any(|((_, entry), responds)| *responds && !health.is_recent(entry.timestamp));
        let unavailable: Vec<_> = entries()
            .filter(|((_, entry), responds)| !**responds || !entry.is_healthy(operation, health))
            .map(|(instance, _)| instance)
            .collect();
        match (observer, deviation) {
            _ if world.network.is_partitioned() => Cause::NetworkCut,
            _ if outcome.serving[request as usize] != outcome.responding => Cause::IngestersImpaired,
            _ if world.is_store_down() && has_missed_heartbeats => Cause::StoreDown,
            _ if self.is_healing && (has_missed_heartbeats || unavailable.is_empty()) => Cause::Unheard,
            _ if self.is_split && (has_missed_heartbeats || unavailable.is_empty()) => Cause::SeparateRings,
            (Some(pod), Some(copy)) if !copy.misjudged.is_empty() => {
                Cause::OwnCopy { pod, unhealthy: copy.misjudged.clone() }
            }
            (Some(pod), Some(copy)) if !copy.gone.is_empty() => {
                Cause::OutdatedCopy { pod, gone: copy.gone.clone() }
            }
            _ if unavailable.is_empty() => {
                Cause::TooFewIngesters { pod: deviation.and(observer), count: ring.instances().len() }
            }
            _ => {
                let zone = &unavailable[0].1.zone;
                let needs_zone_awareness = !ring.config().zone_awareness_enabled
                    && unavailable.len() > 1
                    && unavailable.iter().all(|(_, entry)| entry.zone == *zone)
                    && ring.instances().iter().any(|(_, entry)| entry.zone != *zone)
                    && ring.config().replication_factor > 2;
                let ids = unavailable.iter().map(|(id, _)| Arc::clone(id)).collect();
                Cause::IngestersUnavailable { ids, needs_zone_awareness }
            }
        }
    }
}
