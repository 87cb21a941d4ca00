//! The one picture's view of a simulated cluster: as it really is, or as one of its pods has it.

use std::sync::Arc;

use super::snapshot::{clock_of, process_state, refresh_ring, refresh_ring_from};
use crate::base::sort;
use crate::draw::ring::{Ingester, Link, Newcomer, Outsider, RingEntry, RingView, Stream, Trouble};
use crate::draw::snapshot::ProcessState;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::State;
use crate::dskit::ring::{Desc, Ring};
use crate::loki::service::{self, Outlook, Service};
use crate::loki::{Labels, token_for, with_service_name};
use crate::sim::{Heartbeat, Pod, Simulation, Target};
use crate::simulator::health::reachability::{CutOff, Reach, unattended};
use crate::simulator::health::verdicts::{AllPushes, Streams};

/// Fills views, and keeps what only changes with the cluster's members.
#[derive(Debug, Default)]
pub struct RingObserver {
    ring: Option<Ring>,
    /// Whose names stand around the ring, in order.
    order: Vec<Arc<str>>,
    /// The place of each instance of the ring.
    places: Vec<u32>,
    /// Every token with the place of its owner.
    tokens: Arc<[(u32, u32)]>,
    pushes: AllPushes,
    reach: Reach,
}

/// The stream whose way is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Traced {
    /// Whose it is.
    pub tenant: String,
    /// Its labels, as they are pushed; Loki adds a `service_name`.
    pub labels: Labels,
}

/// What users of the cluster meet, as far as the observer knows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Services {
    /// Pushes of the traced stream.
    pub push: Outlook,
    /// The streams whose pushes fail.
    pub failing: Streams,
    /// Queries of recent logs.
    pub query: Outlook,
    /// Processes where requests fail although they work at all others.
    pub cut_off: Vec<CutOff>,
}

impl Services {
    /// Whether requests of some streams fail.
    pub fn fails(&self) -> bool {
        self.failing != Streams::None || self.query.service == Service::Fails
    }
}

impl RingObserver {
    /// Replaces a view by what an observer sees, or by the true state without one. Nothing of the old view stays, as its
    /// places may belong to other ingesters now. Returns `None` while there is no ring.
    pub fn observe(
        &mut self,
        simulation: &Simulation,
        observer: Option<u32>,
        traced: &Traced,
        into: &mut RingView,
    ) -> Option<Services> {
        let has_changed = refresh_ring(simulation, observer, &mut self.ring);
        self.fill(simulation, observer, traced, has_changed, into)
    }

    /// The same where the newest entries are known already.
    pub(crate) fn observe_from(
        &mut self,
        newest: &Desc,
        simulation: &Simulation,
        observer: Option<u32>,
        traced: &Traced,
        into: &mut RingView,
    ) -> Option<Services> {
        let has_changed = refresh_ring_from(newest, simulation, observer, &mut self.ring);
        self.fill(simulation, observer, traced, has_changed, into)
    }

    fn fill(
        &mut self,
        simulation: &Simulation,
        observer: Option<u32>,
        traced: &Traced,
        has_changed: bool,
        into: &mut RingView,
    ) -> Option<Services> {
        let now = clock_of(simulation, observer);
        let order = ingesters(simulation, self.ring.as_ref());
        let names = Vec::from_iter(order.iter().map(|(name, _)| Arc::clone(name)));
        if has_changed || names != self.order {
            self.order = names;
            self.place_tokens();
        }
        let mut places = vec![None; simulation.pods.len()];
        let mut around = Vec::with_capacity(order.len());
        let mut answering = Vec::with_capacity(order.len());
        let own = colours(simulation);
        // Entries that no pod has any more come last.
        let mut further = own.iter().flatten().count() as u32..;
        let mut colours = Vec::with_capacity(order.len());
        for (place, (name, pod)) in order.into_iter().enumerate() {
            if let Some(pod) = pod {
                places[pod.index as usize] = Some(place as u32);
            }
            answering.push(pod.is_some_and(|pod| answers(simulation, observer, pod)));
            colours.extend(pod.and_then(|pod| own[pod.index as usize]).or_else(|| further.next()));
            let zone = pod.map_or(0, |pod| pod.zone_number);
            let entry =
                self.ring.as_ref().and_then(|ring| Some(RingEntry::new(ring, ring.index_of(&name)?, now)));
            around.push(Ingester { process: process(simulation, observer, pod), name, zone, entry });
        }
        let (stream, services) = match &self.ring {
            Some(ring) => {
                let answers = |instance: u32| answering[self.places[instance as usize] as usize];
                let key = token_for(&traced.tenant, with_service_name(&traced.labels).to_string());
                let mut push = service::push(ring, key, now, answers);
                let copies = push.ingesters.iter().map(|(one, takes)| (self.places[*one as usize], *takes));
                let stream = (!push.ingesters.is_empty()).then(|| Stream {
                    labels: traced.labels.to_string().into(),
                    key,
                    copies: copies.collect(),
                });
                let mut failing = self.pushes.failing(ring, now, answers);
                let mut query = service::query(ring, now, answers);
                let [no_pushes, no_queries] = unattended(simulation);
                if no_pushes {
                    (push.service, failing) = (Service::Fails, Streams::All);
                }
                if no_queries {
                    query.service = Service::Fails;
                }
                // A part of a cluster is seen from inside.
                let cut_off = match simulation.world.network.is_partitioned() {
                    true => Vec::new(),
                    false => self.reach.cut_off(simulation, ring, now, answers),
                };
                (stream, Some(Services { push, failing, query, cut_off }))
            }
            None => (None, None),
        };
        *into = RingView {
            ingesters: around,
            zones: simulation.world.zones.clone(),
            tokens: Arc::clone(&self.tokens),
            colours,
            newcomers: self.ring.as_ref().map_or_else(Vec::new, |ring| Newcomer::of(ring, &self.places, now)),
            stream,
            followed: None,
            others: others(simulation),
            links: links(simulation, &places),
            outsiders: outsiders(simulation, &places),
            places,
        };
        services
    }

    fn place_tokens(&mut self) {
        let mut placed = RingView::default();
        self.places.clear();
        if let Some(ring) = &self.ring {
            let place = |id: &Arc<str>| self.order.iter().position(|name| name == id).unwrap_or(0) as u32;
            self.places = ring.instances().iter().map(|(id, _)| place(id)).collect();
            placed.place_tokens(ring.topology(), &self.places);
        }
        self.tokens = placed.tokens;
    }
}

/// One-way links with trouble, by pods.
fn troubles(simulation: &Simulation) -> impl Iterator<Item = (u32, u32, Trouble)> {
    let network = &simulation.world.network;
    let cuts = network.cuts().map(|(from, to)| (from, to, Trouble::Cut));
    let slow = network.clogs().map(|(from, to, _)| (from, to, Trouble::Slow));
    let lossy = network.losses().map(|(from, to, _)| (from, to, Trouble::Lossy));
    cuts.chain(slow).chain(lossy)
}

/// Links with trouble between ingesters in the picture, each once, with the worse trouble of its two directions.
fn links(simulation: &Simulation, places: &[Option<u32>]) -> Vec<Link> {
    let place = |pod: u32| places.get(pod as usize).copied().flatten();
    let link = |(from, to, trouble)| {
        let (from, to) = place(from).zip(place(to))?;
        Some(Link { from: from.min(to), to: from.max(to), trouble })
    };
    let mut links = Vec::from_iter(troubles(simulation).filter_map(link));
    sort::by_key(&mut links, |link| (link.from, link.to, link.trouble));
    links.dedup_by_key(|link| (link.from, link.to));
    links
}

/// Other processes whose links to ingesters have trouble, with the worse trouble of the two directions of each.
fn outsiders(simulation: &Simulation, places: &[Option<u32>]) -> Vec<Outsider> {
    let place = |pod: u32| places.get(pod as usize).copied().flatten();
    let link = |(from, to, trouble)| match (place(from), place(to)) {
        (None, Some(place)) => Some((from, place, trouble)),
        (Some(place), None) => Some((to, place, trouble)),
        _ => None,
    };
    let mut links = Vec::from_iter(troubles(simulation).filter_map(link));
    sort::by(&mut links, Ord::cmp);
    links.dedup_by_key(|(pod, place, _)| (*pod, *place));
    let outsider = |links: &[(u32, u32, Trouble)]| Outsider {
        name: Arc::clone(&simulation.pods[links[0].0 as usize].name),
        links: links.iter().map(|(_, place, trouble)| (*place, *trouble)).collect(),
    };
    links.chunk_by(|one, other| one.0 == other.0).map(outsider).collect()
}

/// The number of each ingester's colour, by its pod's number. It stays the same when others join.
pub fn colours(simulation: &Simulation) -> Vec<Option<u32>> {
    let mut numbers = 0..;
    simulation.pods.iter().map(|pod| pod.is_ingester().then(|| numbers.next()).flatten()).collect()
}

/// All that have a place around the ring: pods that are ingesters, and entries whose pod is gone.
fn ingesters<'s>(simulation: &'s Simulation, ring: Option<&Ring>) -> Vec<(Arc<str>, Option<&'s Pod>)> {
    let pods = simulation.pods.iter().filter(|pod| pod.is_ingester());
    let mut all = Vec::from_iter(pods.map(|pod| (Arc::clone(&pod.name), Some(pod))));
    if let Some(ring) = ring {
        let mut has_pod = vec![false; ring.instances().len()];
        all.iter()
            .filter_map(|(name, _)| ring.index_of(name))
            .for_each(|place| has_pod[place as usize] = true);
        // A pod of another cluster, or none any more.
        let others = ring.instances().iter().zip(has_pod).filter(|(_, has_pod)| !has_pod);
        all.extend(others.map(|((id, _), _)| (Arc::clone(id), simulation.pod(id))));
    }
    let zone = |pod: &Option<&Pod>| pod.map_or(0, |pod| usize::from(pod.zone_number));
    sort::by(&mut all, |(name, pod), (other, its)| {
        RingView::order((zone(pod), &**name), (zone(its), &**other))
    });
    all
}

/// What a process does, as far as the observer can know it.
fn process(simulation: &Simulation, observer: Option<u32>, pod: Option<&Pod>) -> ProcessState {
    let Some(pod) = pod else { return ProcessState::Down };
    match (process_state(pod), observer) {
        (ProcessState::Waiting, _) => ProcessState::Waiting,
        (_, Some(observer)) if observer != pod.index => {
            let asked = simulation.pods.get(observer as usize).and_then(|pod| pod.process.as_ref());
            let swim = asked.and_then(|process| process.swim.as_ref());
            let is_alive = swim.is_none_or(|swim| {
                let members = swim.members();
                let is_pod =
                    |name| simulation.world.pod_of_name(name).is_some_and(|(one, _)| one == pod.index);
                members.iter().any(|member| member.state == State::Alive && is_pod(member.name))
            });
            if is_alive { ProcessState::Up } else { ProcessState::Unknown }
        }
        (process, _) => process,
    }
}

/// Which instances of an observer's ring answer requests from there.
pub fn answering(simulation: &Simulation, observer: Option<u32>, ring: &Ring) -> Vec<bool> {
    let pods = ring.instances().iter().map(|(id, _)| simulation.pod(id));
    pods.map(|pod| pod.is_some_and(|pod| answers(simulation, observer, pod))).collect()
}

/// Whether a pod answers requests from the observer's part of the network. While it replays its log it does not, but its
/// old entry is still in the ring.
fn answers(simulation: &Simulation, observer: Option<u32>, pod: &Pod) -> bool {
    let network = &simulation.world.network;
    let is_reached = observer.is_none_or(|observer| network.is_same_part(observer, pod.index));
    let has_ingester = pod.process.as_ref().is_some_and(|process| process.answers_queries());
    has_ingester && pod.responds() && is_reached
}

/// The next heartbeat of an ingester; `None` if it does not run, or keeps its ring where there is no gossip.
pub fn next_heartbeat(pod: &Pod) -> Option<Heartbeat> {
    let process = pod.process.as_deref().filter(|_| pod.target.has_ingester())?;
    let key = process.slot(RingKind::Ingester)?.key;
    let own = process.kv.store.get(key)?.heartbeats().find(|(id, ..)| **id == pod.name);
    Some(Heartbeat {
        key,
        id: Arc::clone(&pod.name),
        after: own.map_or(0, |(_, _, timestamp)| timestamp),
        sent: None,
    })
}

/// Processes that keep no streams, by what they are.
fn others(simulation: &Simulation) -> Vec<(Arc<str>, usize)> {
    let mut others = Vec::<(Arc<str>, usize)>::new();
    let apart = |pod: &&Pod| pod.is_up() && !pod.foreign && !pod.target.has_ingester();
    for pod in simulation.pods.iter().filter(apart) {
        let kind = match pod.target {
            Target::Read => "read pod",
            Target::Backend => "backend pod",
            target => target.name(),
        };
        match others.iter_mut().find(|(known, _)| **known == *kind) {
            Some((_, count)) => *count += 1,
            None => others.push((kind.into(), 1)),
        }
    }
    others
}
