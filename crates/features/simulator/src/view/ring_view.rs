//! Builds the ring diagram's `RingView` from a simulated cluster: either the true state, or the state as one
//! pod sees it.

use std::sync::Arc;
use std::time::Duration;

use ringside_draw::pods::unit::Unit;
use ringside_draw::ring::{
    FaultyLink, IngesterView, LinkFaultKind, Newcomer, OtherProcess, Overlays, Push, Refusal, RingEntry,
    RingView, Store, TracedStream, Tracks, Walk,
};
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::sort;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::{Desc, Operation, Ring};
use ringside_engine::loki::service::{self, Availability, RequestPrediction};
use ringside_engine::loki::trace::trace_key;
use ringside_engine::loki::{Labels, token_for, with_service_name};
use ringside_engine::sim::lines::{IngesterPhase, LineAccount};
use ringside_engine::sim::{Pod, Simulation, StoreKind, Target, TracedHeartbeat};

use super::service_status::EvaluatedRing;
use super::snapshot::{observer_time, process_state, refresh_ring_from};
use crate::health::faults::ClientRequest;
use crate::health::reachability::{CutOffProcess, missing_entry_points, responds_to};
use crate::health::status::{RingEvaluator, RingOutcome};
use crate::health::verdicts::AffectedStreams;

/// Fills `RingView`s, and caches the data that only changes with the ring's membership.
#[derive(Debug, Default)]
pub struct RingViewBuilder {
    /// The key to trace in place of the stream’s hash.
    pub(super) position: Option<u32>,
    /// An ingester that has joined within this time is highlighted, even if it is no longer new.
    pub(super) newcomer_period: Duration,
    /// The traced stream’s walk, as of the last update.
    walk: Option<Walk>,
    ring: Option<Ring>,
    /// The ingesters' names in the order in which they appear around the diagram.
    names: Vec<Arc<str>>,
    /// For each ring instance, its position in `names`.
    positions: Vec<u32>,
    /// Every token, paired with the position of its owner in `names`.
    tokens: Arc<[(u32, u32)]>,
    tracks: Option<Arc<Tracks>>,
    evaluator: RingEvaluator,
    outcome: Option<RingOutcome>,
}

/// The stream whose route through the ring is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamSelection {
    pub tenant: String,
    /// The labels as pushed; Loki adds a `service_name`.
    pub labels: Labels,
}

impl StreamSelection {
    /// The labels to show and the ring key. A bare `position` has no labels.
    fn labels_and_key(&self, position: Option<u32>) -> (Arc<str>, u32) {
        match position {
            Some(key) => ("".into(), key),
            None => (
                self.labels.to_string().into(),
                token_for(&self.tenant, with_service_name(&self.labels).to_string()),
            ),
        }
    }
}

/// What one observer's copy of the ring means for the traced stream, and for queries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestStatus {
    /// Pushes of the traced stream.
    pub push: RequestPrediction,
    /// The share of all streams whose pushes fail.
    pub failing: AffectedStreams,
    /// Queries of recent logs.
    pub query: RequestPrediction,
    /// Processes whose requests fail although they succeed elsewhere.
    pub cut_off: Vec<CutOffProcess>,
}

impl RequestStatus {
    fn new(mut push: RequestPrediction, outcome: &RingOutcome, simulation: &Simulation) -> Self {
        let (mut failing, mut query) = (AffectedStreams::of(&outcome.pushes), outcome.query.clone());
        let [no_distributor, no_querier] =
            missing_entry_points(simulation).map(|is_missing| is_missing || simulation.lacks_gateway());
        if no_distributor {
            (push.service, failing) = (Availability::Fails, AffectedStreams::All);
        }
        if no_querier || simulation.lacks_scheduler() {
            query.service = Availability::Fails;
        }
        Self { push, failing, query, cut_off: outcome.cut_off.clone() }
    }

    /// Whether queries fail, or pushes of at least some streams.
    pub fn has_failures(&self) -> bool {
        self.failing != AffectedStreams::None || self.query.service == Availability::Fails
    }
}

impl RingViewBuilder {
    /// Overwrites `view` with what the observer sees, or with the true state if there is no observer. Nothing
    /// of the old view is kept, because its positions may belong to other ingesters. Returns `None` while
    /// there is no ring.
    pub fn update(
        &mut self,
        simulation: &Simulation,
        observer: Option<u32>,
        traced: &StreamSelection,
        view: &mut RingView,
    ) -> Option<RequestStatus> {
        self.update_from(None, simulation, observer, traced, view)
    }

    /// Like `update`. A caller that already has the newest entry of every instance passes them as `merged_ring`.
    pub(super) fn update_from(
        &mut self,
        merged_ring: Option<&Desc>,
        simulation: &Simulation,
        observer: Option<u32>,
        traced: &StreamSelection,
        view: &mut RingView,
    ) -> Option<RequestStatus> {
        let has_membership_changed = refresh_ring_from(merged_ring, simulation, observer, &mut self.ring);
        let now = observer_time(simulation, observer);
        let ordered = ordered_ingesters(simulation, self.ring.as_ref());
        let names: Vec<_> = ordered.iter().map(|(name, _)| Arc::clone(name)).collect();
        let has_config_changed =
            self.tracks.as_ref().map(|it| it.ring.config()) != self.ring.as_ref().map(Ring::config);
        if has_membership_changed || has_config_changed || names != self.names {
            self.names = names;
            self.update_token_positions();
        }
        let mut pod_positions = vec![None; simulation.pods.len()];
        let mut view_ingesters = Vec::with_capacity(ordered.len());
        let mut responding = Vec::with_capacity(ordered.len());
        let pod_colours = colour_indices(simulation);
        // Entries without a pod get the colours after those of the pods.
        let mut spare_colours = pod_colours.iter().flatten().count() as u32..;
        let mut colours = Vec::with_capacity(ordered.len());
        for (position, (name, pod)) in ordered.into_iter().enumerate() {
            if let Some(pod) = pod {
                pod_positions[pod.index as usize] = Some(position as u32);
            }
            responding.push(pod.is_some_and(|pod| responds_to(simulation, observer, pod)));
            colours
                .extend(pod.and_then(|pod| pod_colours[pod.index as usize]).or_else(|| spare_colours.next()));
            let zone = pod.map_or(0, |pod| pod.zone_number);
            let entry =
                self.ring.as_ref().and_then(|ring| Some(RingEntry::new(ring, ring.index_of(&name)?, now)));
            view_ingesters.push(IngesterView {
                process: observed_state(simulation, observer, pod),
                name,
                zone,
                entry,
            });
        }
        self.walk = None;
        let (stream, status) = match &self.ring {
            Some(ring) => {
                let responds = self.positions.iter().map(|position| responding[*position as usize]);
                let outcome = self.evaluator.evaluate(simulation, observer, ring, now, responds.collect());
                let instance_responds =
                    |instance: u32| outcome.serving[ClientRequest::Push as usize][instance as usize];
                let (labels, key) = traced.labels_and_key(self.position);
                let trace = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now);
                let mut walk =
                    Walk::new(ring, &trace, |instance| self.positions[instance as usize], instance_responds);
                if missing_entry_points(simulation)[ClientRequest::Push as usize] {
                    walk.refuse_all(Refusal::NoDistributor);
                }
                let copies = self.walk.insert(walk).copies();
                let stream = (!copies.is_empty()).then_some(TracedStream { labels, key, copies });
                let push = service::predict_push(ring, key, now, instance_responds);
                (stream, Some(RequestStatus::new(push, self.outcome.insert(outcome), simulation)))
            }
            None => (None, None),
        };
        *view = RingView {
            ingesters: view_ingesters,
            zones: simulation.world.zones.clone(),
            tokens: Arc::clone(&self.tokens),
            colours,
            newcomers: self.ring.as_ref().map_or_else(Vec::new, |ring| {
                Newcomer::find_within(ring, &self.positions, now, self.newcomer_period)
            }),
            stream,
            followed: None,
            others: non_ingester_counts(simulation),
            links: ingester_links(simulation, &pod_positions),
            outsiders: non_ingester_links(simulation, &pod_positions),
            places: pod_positions,
        };
        status
    }

    /// What the diagram shows beyond the view of the last update. `status` is that update’s result.
    pub(super) fn overlays(&mut self, simulation: &Simulation, status: Option<&RequestStatus>) -> Overlays {
        let store_name = match simulation.world.options.store {
            StoreKind::Consul => Some("Consul"),
            StoreKind::Etcd => Some("etcd"),
            StoreKind::Memberlist | StoreKind::Inmemory => None,
        };
        let sender = non_ingester_kinds(simulation).iter().position(|(target, _)| target.has_distributor());
        Overlays {
            walk: self.walk.take(),
            tracks: self.tracks.clone(),
            impaired: self.impaired_positions(),
            store: store_name.map(|name| Store { name, is_down: simulation.world.central.is_down() }),
            push: sender.zip(status).map(|(sender, status)| Push {
                sender,
                is_acknowledged: status.push.service != Availability::Fails,
            }),
            ..Overlays::default()
        }
    }

    /// The positions of the ingesters that respond, but take no pushes.
    fn impaired_positions(&self) -> Vec<u32> {
        let Some((_, outcome)) = self.evaluated_ring() else { return Vec::new() };
        let takes_pushes = &outcome.serving[ClientRequest::Push as usize];
        let is_impaired = |instance: &usize| outcome.responding[*instance] && !takes_pushes[*instance];
        (0..self.positions.len()).filter(is_impaired).map(|instance| self.positions[instance]).collect()
    }

    /// The ring of the last update, with what becomes of requests.
    pub(super) fn evaluated_ring(&self) -> EvaluatedRing<'_> {
        self.ring.as_ref().zip(self.outcome.as_ref())
    }

    fn update_token_positions(&mut self) {
        let mut scratch = RingView::default();
        self.positions.clear();
        if let Some(ring) = &self.ring {
            let position_of =
                |id: &Arc<str>| self.names.iter().position(|name| name == id).unwrap_or(0) as u32;
            self.positions = ring.instances().iter().map(|(id, _)| position_of(id)).collect();
            scratch.set_tokens(ring.topology(), &self.positions);
        }
        self.tokens = scratch.tokens;
        self.tracks =
            self.ring.clone().map(|ring| Arc::new(Tracks::new(ring.into(), self.positions.clone())));
    }
}

/// Faulty one-way links, as `(from pod, to pod, fault)`.
fn link_faults(simulation: &Simulation) -> impl Iterator<Item = (u32, u32, LinkFaultKind)> {
    let network = &simulation.world.network;
    let cuts = network.cuts().map(|(from, to)| (from, to, LinkFaultKind::Cut));
    let slow = network.link_delays().map(|(from, to, _)| (from, to, LinkFaultKind::Slow));
    let lossy = network.link_losses().map(|(from, to, _)| (from, to, LinkFaultKind::Lossy));
    cuts.chain(slow).chain(lossy)
}

/// Faulty links between ingesters in the diagram. Each link appears once, with the worse fault of its two
/// directions.
fn ingester_links(simulation: &Simulation, pod_positions: &[Option<u32>]) -> Vec<FaultyLink> {
    let position_of = |pod: u32| pod_positions.get(pod as usize).copied().flatten();
    let to_faulty_link = |(from, to, fault)| {
        let (from, to) = position_of(from).zip(position_of(to))?;
        Some(FaultyLink { from: from.min(to), to: from.max(to), trouble: fault })
    };
    let mut links: Vec<_> = link_faults(simulation).filter_map(to_faulty_link).collect();
    sort::by_key(&mut links, |link| (link.from, link.to, link.trouble));
    links.dedup_by_key(|link| (link.from, link.to));
    links
}

/// Non-ingester processes with faulty links to ingesters. Each link has the worse fault of its two
/// directions.
fn non_ingester_links(simulation: &Simulation, pod_positions: &[Option<u32>]) -> Vec<OtherProcess> {
    let position_of = |pod: u32| pod_positions.get(pod as usize).copied().flatten();
    let to_outsider_link = |(from, to, fault)| match (position_of(from), position_of(to)) {
        (None, Some(position)) => Some((from, position, fault)),
        (Some(position), None) => Some((to, position, fault)),
        _ => None,
    };
    let mut links: Vec<_> = link_faults(simulation).filter_map(to_outsider_link).collect();
    sort::by(&mut links, Ord::cmp);
    links.dedup_by_key(|(pod, position, _)| (*pod, *position));
    let to_other_process = |links: &[(u32, u32, LinkFaultKind)]| OtherProcess {
        name: Arc::clone(&simulation.pods[links[0].0 as usize].name),
        links: links.iter().map(|(_, position, fault)| (*position, *fault)).collect(),
    };
    links.chunk_by(|a, b| a.0 == b.0).map(to_other_process).collect()
}

/// Each ingester's colour index, by pod index. The colour stays the same when other ingesters join.
pub fn colour_indices(simulation: &Simulation) -> Vec<Option<u32>> {
    let mut indices = 0..;
    simulation.pods.iter().map(|pod| pod.is_ingester().then(|| indices.next()).flatten()).collect()
}

/// Leaves out the ingesters that have flushed and were removed, which would look like losses.
fn shown_pods(simulation: &Simulation) -> Vec<&Pod> {
    let mut pods: Vec<_> = simulation.pods.iter().filter(|pod| pod.is_ingester()).collect();
    let is_removed = |pod: &&Pod| !pod.is_up() && simulation.is_scaled_down(pod);
    if pods.iter().any(is_removed) && !pods.iter().all(is_removed) {
        let account = LineAccount::new(simulation);
        pods.retain(|pod| !is_removed(pod) || account.phase(pod) == IngesterPhase::Abandoned);
    }
    pods
}

/// The ingesters shown around the ring, in display order: ingester pods, and entries whose pod is gone.
fn ordered_ingesters<'s>(
    simulation: &'s Simulation,
    ring: Option<&Ring>,
) -> Vec<(Arc<str>, Option<&'s Pod>)> {
    let pods = shown_pods(simulation).into_iter();
    let mut ingesters: Vec<_> = pods.map(|pod| (Arc::clone(&pod.name), Some(pod))).collect();
    if let Some(ring) = ring {
        let mut has_pod = vec![false; ring.instances().len()];
        ingesters
            .iter()
            .filter_map(|(name, _)| ring.index_of(name))
            .for_each(|index| has_pod[index as usize] = true);
        // These entries belong to a pod of another cluster, or to a pod that is gone.
        let others = ring.instances().iter().zip(has_pod).filter(|(_, has_pod)| !has_pod);
        ingesters.extend(others.map(|((id, _), _)| (Arc::clone(id), simulation.pod(id))));
    }
    let zone_of = |pod: &Option<&Pod>| pod.map_or(0, |pod| usize::from(pod.zone_number));
    sort::by(&mut ingesters, |(a_name, a_pod), (b_name, b_pod)| {
        RingView::cmp_display_order((zone_of(a_pod), &**a_name), (zone_of(b_pod), &**b_name))
    });
    ingesters
}

/// The state of a pod's process, as far as the observer can know it.
fn observed_state(simulation: &Simulation, observer: Option<u32>, pod: Option<&Pod>) -> ProcessState {
    let Some(pod) = pod else { return ProcessState::Down };
    match (process_state(pod), observer) {
        (ProcessState::Waiting, _) => ProcessState::Waiting,
        (_, Some(observer)) if observer != pod.index => {
            let observer_process =
                simulation.pods.get(observer as usize).and_then(|pod| pod.process.as_ref());
            let swim = observer_process.and_then(|process| process.swim.as_ref());
            let is_alive = swim.is_none_or(|swim| {
                let members = swim.members();
                let belongs_to_pod = |name| {
                    simulation.world.owner_of_node_name(name).is_some_and(|(owner, _)| owner == pod.index)
                };
                members.iter().any(|member| member.state == MemberState::Alive && belongs_to_pod(member.name))
            });
            if is_alive { ProcessState::Up } else { ProcessState::Unknown }
        }
        (state, _) => state,
    }
}

/// The next heartbeat of an ingester; `None` if it isn't running, or if its ring isn't stored in memberlist.
pub fn next_heartbeat(pod: &Pod) -> Option<TracedHeartbeat> {
    let process = pod.process.as_deref().filter(|_| pod.target.has_ingester())?;
    let key = process.ring_slot(RingKind::Ingester)?.key;
    let own_entry = process.kv.store.get(key)?.states_and_heartbeats().find(|(id, ..)| **id == pod.name);
    Some(TracedHeartbeat {
        key,
        id: Arc::clone(&pod.name),
        after: own_entry.map_or(0, |(_, _, timestamp)| timestamp),
        sent: None,
    })
}

/// The number of running non-ingester pods of each kind that has ever started, queriers first.
fn non_ingester_kinds(simulation: &Simulation) -> Vec<(Target, usize)> {
    let mut counts = Vec::<(Target, usize)>::new();
    let is_non_ingester = |pod: &&Pod| pod.epoch > 0 && !pod.foreign && !pod.target.has_ingester();
    for pod in simulation.pods.iter().filter(is_non_ingester) {
        match counts.iter_mut().find(|(target, _)| *target == pod.target) {
            Some((_, count)) => *count += usize::from(pod.is_up()),
            None if pod.target.has_querier() => counts.insert(0, (pod.target, usize::from(pod.is_up()))),
            None => counts.push((pod.target, usize::from(pod.is_up()))),
        }
    }
    counts
}

fn non_ingester_counts(simulation: &Simulation) -> Vec<(Arc<str>, usize)> {
    let name_of = |target: Target| match target {
        Target::Read | Target::Backend => format!("{} {}", target.name(), Unit::of(simulation)),
        _ => target.name().to_owned(),
    };
    non_ingester_kinds(simulation)
        .into_iter()
        .map(|(target, count)| (name_of(target).into(), count))
        .collect()
}
