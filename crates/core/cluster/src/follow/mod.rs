//! Follows the pods that `ringside serve -n NAMESPACE` lists. `FollowedCluster` is a state machine: the caller
//! sends the requests, and passes in the time.
//!
//! A round lists the pods and visits some of them. Its results are published together, so that the cluster is
//! diagnosed once per round, from answers of the same age.

pub mod answer;
pub mod pod;
pub mod round;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use answer::{Answers, ListingFailure, ServedCluster};
use pod::{FollowedPod, PodChange, PodEvent, RingOutline, elapsed};
use ringside_engine::base::time::WallTime;
use round::Visit;

use super::access::address;
use super::access::discovery::{Discovery, LiveAccess, MAX_DISCOVERED_PODS};
use super::platform::is_valid_pod_name;
use super::pod_list::{self, ListedPod};
use super::poller::is_stale;
use super::watch::Source;

/// Browsers open 6 connections to a server, and one stays free for the list of pods.
const MAX_VISITS_IN_FLIGHT: usize = 5;
/// Pods that hang leave the other connections to those that answer.
const MAX_HANGING_VISITS: usize = 3;
/// How long results wait for pods that hang.
const PUBLISH_DELAY: Duration = Duration::from_secs(2);
/// A ring that is older than the newest by more than this isn't compared with it.
const MAX_RING_AGE_GAP: Duration = Duration::from_secs(4);
/// Pods that are down keep their history while there are fewer sources than this, which fit in a recording.
const MAX_SOURCES: usize = 48;
const MAX_EVENTS: usize = 2_000;

/// Whether the published results describe the present.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Contact {
    /// The list of pods is on its way, for the first time or after a break.
    #[default]
    Waiting,
    Live,
    Lost(ListingFailure),
}

#[derive(Debug, Default)]
pub struct FollowedCluster {
    /// The pods with ring pages in the server's order, then the others.
    pods: Vec<FollowedPod>,
    /// The list of pods as `kubectl get pods -o json` prints it.
    pub pod_list: String,
    config: Option<String>,
    pub access: Option<LiveAccess>,
    pub observed: Vec<(String, String)>,
    omitted: usize,
    events: VecDeque<PodEvent>,

    round_started_at: Option<WallTime>,
    is_listing: bool,
    listed_at: Option<WallTime>,
    failure: Option<ListingFailure>,
    queue: VecDeque<Visit>,
    /// The pods that are being asked, and whether each may hang.
    in_flight: BTreeMap<String, bool>,
    planned_count: usize,
    has_no_partitions: bool,

    /// The pod whose ring is drawn.
    shown: Option<String>,
    is_shown_by_choice: bool,
    /// When the oldest result arrived that isn't published yet.
    unpublished_since: Option<WallTime>,
    published_at: Option<WallTime>,
    contact: Contact,
}

impl FollowedCluster {
    /// Whether to list the pods now. If so, call `on_listing` with the result.
    pub fn start_round(&mut self, now: WallTime, interval: Duration) -> bool {
        // A slow server gets more time, or the pods at the end of each round would never be asked.
        let round_time = if self.has_prompt_visits_left() { interval * 2 } else { interval };
        let is_due =
            !self.is_listing && self.round_started_at.is_none_or(|at| elapsed(now, at) >= round_time);
        if is_due {
            (self.is_listing, self.round_started_at) = (true, Some(now));
        }
        is_due
    }

    /// Whether pods wait for their visit that are expected to answer at once.
    fn has_prompt_visits_left(&self) -> bool {
        self.queue.iter().any(|visit| !visit.may_hang)
    }

    /// Takes the list of pods, and plans the visits of this round in place of any that are left of the last.
    pub fn on_listing(
        &mut self,
        listing: Result<ServedCluster, ListingFailure>,
        now: WallTime,
        interval: Duration,
    ) {
        self.is_listing = false;
        // After a break, the cluster is only live again with the answers of a new round.
        self.unpublished_since.take_if(|_| self.contact != Contact::Live);
        self.unpublished_since.get_or_insert(now);
        self.queue.clear();
        match listing {
            Ok(ServedCluster { discovery, observed }) => {
                self.observed = observed;
                self.update_pods(discovery, now);
                (self.listed_at, self.failure) = (Some(now), None);
                self.plan_round(now, interval);
            }
            Err(failure) => self.failure = Some(failure),
        }
    }

    fn update_pods(&mut self, Discovery { rings, omitted, pods, config, access }: Discovery, now: WallTime) {
        self.access = access;
        // The parser looks for the kind at the start, and a `Value` sorts its keys.
        self.pod_list = format!(r#"{{"apiVersion":"v1","kind":"PodList","items":{}}}"#, pods["items"]);
        let listed = pod_list::parse(&self.pod_list).unwrap_or_default();
        let mut listed: BTreeMap<_, _> = listed.into_iter().map(|pod| (pod.name.clone(), pod)).collect();
        let (mut current, mut names) = (Vec::new(), BTreeSet::new());
        for path in rings.iter().filter(|path| address::is_relayed(path)).take(MAX_DISCOVERED_PODS) {
            let name = address::display_name(path);
            if is_valid_pod_name(name) && names.insert(name) {
                let unlisted = || ListedPod { name: name.to_owned(), ..ListedPod::default() };
                current.push((listed.remove(name).unwrap_or_else(unlisted), Some(path.clone())));
            }
        }
        self.omitted = omitted.saturating_add(rings.len() - current.len());
        current.extend(listed.into_values().map(|pod| (pod, None)));
        // The server can't read the configuration while no ingester answers, when it is needed most.
        self.config = config.or(self.config.take()).filter(|_| !current.is_empty());

        let mut previous: BTreeMap<_, _> = self.pods.drain(..).map(|pod| (pod.name.clone(), pod)).collect();
        let mut changes = Vec::new();
        for (listed, ring_path) in current {
            let name = listed.name.clone();
            let known = previous.remove(&name);
            changes.extend(known.is_none().then(|| (name.clone(), PodChange::Created)));
            let mut pod = known.unwrap_or_else(|| FollowedPod { name: name.clone(), ..Default::default() });
            changes.extend(pod.update(listed, ring_path).map(|change| (name, change)));
            self.pods.push(pod);
        }
        changes.extend(previous.into_keys().map(|name| (name, PodChange::Deleted)));
        if self.listed_at.is_some() {
            self.events.extend(changes.into_iter().map(|(pod, change)| PodEvent { at: now, pod, change }));
            self.events.drain(..self.events.len().saturating_sub(MAX_EVENTS));
        }
    }

    fn plan_round(&mut self, now: WallTime, interval: Duration) {
        // A pod that is cut off sees all others as late, so the ring with the most heartbeats decides.
        let outlines = self.pods.iter().filter_map(|pod| pod.outline.as_ref());
        let best: Option<RingOutline> = outlines.max_by_key(|outline| outline.lively.len()).cloned();
        for pod in &mut self.pods {
            let is_missed = best.as_ref().is_some_and(|best| best.misses(&pod.name));
            pod.set_looks_unwell(is_missed || pod.listed.is_unready || pod.listed.is_down.is_some());
            if let Some((own, best)) = pod.outline.as_ref().zip(best.as_ref()) {
                pod.has_odd_ring = own.lively != best.lively;
            }
        }
        let compared = round::choose_compared(&self.pods, self.shown.as_deref());
        for (index, pod) in self.pods.iter_mut().enumerate() {
            pod.is_compared = compared.contains(&index);
            pod.outline.take_if(|_| !pod.is_compared);
        }
        let partition_reader = self.pods.iter().find(|pod| pod.is_compared && pod.may_show_ring());
        let partition_reader = partition_reader.filter(|_| !self.has_no_partitions).map(|pod| &*pod.name);
        let mut visits = round::plan_visits(&self.pods, now, interval, partition_reader);
        self.planned_count = visits.len();
        visits.retain(|visit| !self.in_flight.contains_key(&visit.pod));
        self.queue = visits.into();
    }

    /// The next pod to ask, if there is room for another request. Call `on_answers` with the result.
    pub fn next_visit(&mut self, now: WallTime) -> Option<Visit> {
        if self.in_flight.len() >= MAX_VISITS_IN_FLIGHT {
            return None;
        }
        let hanging_count = self.in_flight.values().filter(|may_hang| **may_hang).count();
        let index =
            self.queue.iter().position(|visit| !visit.may_hang || hanging_count < MAX_HANGING_VISITS)?;
        let visit = self.queue.remove(index)?;
        self.in_flight.insert(visit.pod.clone(), visit.may_hang);
        if let Some(pod) = self.pods.iter_mut().find(|pod| pod.name == visit.pod) {
            pod.asked_at = Some(now);
            pod.ring_asked_at = visit.wants_ring.then_some(now).or(pod.ring_asked_at);
        }
        Some(visit)
    }

    pub fn on_answers(&mut self, visit: &Visit, answers: &Answers, now: WallTime) {
        self.in_flight.remove(&visit.pod);
        self.unpublished_since.get_or_insert(now);
        self.has_no_partitions |= answers.partitions.as_ref().is_some_and(|page| page.status == 404);
        if let Some(pod) = self.pods.iter_mut().find(|pod| pod.name == visit.pod && pod.ring_path.is_some()) {
            pod.last_reply = Some((now, answers.reply.clone()));
            pod.outline = answers.ring.as_ref().map(|(at, page)| RingOutline::new(*at, page));
        }
    }

    /// Whether there is something new to show: the round is over or takes long, or its results have grown old.
    pub fn publish(&mut self, now: WallTime, interval: Duration) -> bool {
        let is_round_over = self.queue.is_empty() && self.in_flight.is_empty();
        let delay = if self.has_prompt_visits_left() { interval.max(PUBLISH_DELAY) } else { PUBLISH_DELAY };
        let has_results = self.unpublished_since.is_some_and(|at| is_round_over || elapsed(now, at) >= delay);
        let is_current = self.listed_at.is_some_and(|at| !is_stale(elapsed(now, at), interval));
        let contact = match &self.failure {
            Some(failure) => Contact::Lost(failure.clone()),
            None if !is_current => Contact::Waiting,
            None if has_results => Contact::Live,
            None => return false,
        };
        if contact == Contact::Live {
            (self.unpublished_since, self.published_at) = (None, Some(now));
            self.choose_shown();
        }
        let previous = std::mem::replace(&mut self.contact, contact);
        self.contact == Contact::Live || self.contact != previous
    }

    /// Keeps the shown pod while it returns a ring. The user's choice stays as long as the pod exists.
    fn choose_shown(&mut self) {
        let shown = self.pods.iter().find(|pod| Some(&pod.name) == self.shown.as_ref());
        self.is_shown_by_choice &= shown.is_some();
        if self.is_shown_by_choice || shown.is_some_and(|pod| pod.outline.is_some()) {
            return;
        }
        let replacement = self.pods.iter().find(|pod| pod.outline.is_some()).or(shown);
        self.shown = replacement.map(|pod| pod.name.clone());
    }

    /// Shows this pod's ring, and starts the next round at once if that ring has to be fetched.
    pub fn show(&mut self, name: &str) {
        (self.shown, self.is_shown_by_choice) = (Some(name.to_owned()), true);
        if !self.pods.iter().any(|pod| pod.name == name && pod.is_compared) {
            self.round_started_at = None;
        }
    }

    /// The pods whose history is worth keeping, out of those that have one: the compared ones, and some that
    /// will be compared again when they are back.
    pub fn histories_to_keep(&self, has_history: impl Fn(&str) -> bool) -> BTreeSet<&str> {
        let is_needed = |pod: &&FollowedPod| pod.is_compared || Some(&pod.name) == self.shown.as_ref();
        let (needed, others) = self.pods.iter().partition::<Vec<_>, _>(is_needed);
        let absent = others.into_iter().filter(|pod| !pod.may_show_ring());
        let names = needed.into_iter().chain(absent).map(|pod| &*pod.name);
        names.filter(|name| has_history(name)).take(MAX_SOURCES).collect()
    }

    pub fn pods(&self) -> &[FollowedPod] {
        &self.pods
    }

    pub fn config(&self) -> Option<&str> {
        self.config.as_deref()
    }

    /// The changes in the list of pods, oldest first.
    pub const fn events(&self) -> &VecDeque<PodEvent> {
        &self.events
    }

    pub fn shown(&self) -> Option<&str> {
        self.shown.as_deref()
    }

    pub const fn contact(&self) -> &Contact {
        &self.contact
    }

    /// When the results were last published.
    pub const fn published_at(&self) -> Option<WallTime> {
        self.published_at
    }

    /// Like `published_at`, but `None` if the results no longer describe the present.
    pub fn live_at(&self) -> Option<WallTime> {
        self.published_at.filter(|_| self.contact == Contact::Live)
    }

    pub fn namespaces(&self) -> BTreeSet<&str> {
        self.pods.iter().filter_map(|pod| pod.listed.place.namespace.as_deref()).collect()
    }

    /// How much of the cluster the published results cover.
    pub fn coverage(&self) -> Option<Coverage> {
        let now = self.live_at()?;
        let askable = || self.pods.iter().filter(|pod| pod.ring_path.is_some());
        Some(Coverage {
            askable: askable().count(),
            asked: self.planned_count.saturating_sub(self.queue.len()),
            rings: askable().filter(|pod| pod.outline.is_some()).count(),
            unasked: askable().filter(|pod| pod.reply(now).is_none()).count(),
            omitted: self.omitted,
        })
    }
}

/// Numbers of pods.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Coverage {
    /// Those that have a ring page.
    pub askable: usize,
    /// Those that were asked in the last round.
    pub asked: usize,
    /// Those whose rings are compared.
    pub rings: usize,
    /// Those that wait for their turn, and have no reply that counts.
    pub unasked: usize,
    /// Those that are never asked, because there are too many, or another has the same name.
    pub omitted: usize,
}

/// The sources whose rings at `at` are from about the same moment as the newest, or that had failed by then.
/// An older ring differs from the newest because of its age alone.
pub fn contemporaries<'s>(sources: &[&'s Source], at: WallTime) -> Vec<&'s Source> {
    let ring_time =
        |source: &Source| source.history.frame_at(at).map(|frame| frame.at).filter(|time| *time <= at);
    let newest = sources.iter().filter_map(|source| ring_time(source)).max();
    let is_contemporary = |source: &&Source| {
        source.history.failure_at(at).is_some()
            || ring_time(source)
                .zip(newest)
                .is_some_and(|(own, newest)| elapsed(newest, own) <= MAX_RING_AGE_GAP)
    };
    sources.iter().copied().filter(is_contemporary).collect()
}
