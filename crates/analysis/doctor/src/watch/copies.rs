//! Compares the copies of the ring at one time: whose they are, what most of them say, and who belongs in the picture.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::access::address::process_host;
use ringside_cluster::answers::Answers;
use ringside_cluster::history::{ChangeKind, RingFrame};
use ringside_cluster::poller::is_stale;
use ringside_cluster::watch::{Source, SourceKind};
use ringside_draw::palette::Role;
use ringside_draw::real::live::picture::Member;
use ringside_draw::ring::MAX_COLOURED;
use ringside_draw::table::natural_cmp;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_finding::FindingKind;

use super::observation::Observation;
use crate::rings::{Finding, Verdict};

/// An ingester that has left keeps its card for this long. After that, it was probably scaled away.
const AWAY_MEMORY: Duration = Duration::from_secs(600);
/// An earlier gap between two answers makes a source's next one due that much later, up to this limit.
const MAX_USUAL_GAP: Duration = Duration::from_secs(60);

/// For each source, the ID of its own ingester, if that is known.
pub(super) struct PodNames(Vec<Option<Arc<str>>>);

impl PodNames {
    pub(super) fn new(observation: &Observation<'_>) -> Self {
        Self(observation.sources.iter().map(|source| own_id(source, observation)).collect())
    }

    pub(super) fn has_any(&self) -> bool {
        self.0.iter().any(Option::is_some)
    }

    pub(super) fn sources<'a>(&'a self, observation: &Observation<'a>) -> BTreeMap<&'a str, &'a Source> {
        self.0
            .iter()
            .zip(observation.sources)
            .filter_map(|(id, source)| Some((id.as_deref()?, *source)))
            .collect()
    }
}

fn own_id(source: &Source, observation: &Observation<'_>) -> Option<Arc<str>> {
    let answers = Answers::at(source, observation.at);
    if source.has_other_ring() || answers.is_some_and(|it| !it.address.is_one_process()) {
        return None;
    }
    let history = &source.history;
    let listed = source.own_id(observation.at).cloned();
    let keys = [&*source.name, process_host(&source.address)];
    let configured = || keys.into_iter().find_map(|key| observation.census.ingester_ids.get(key));
    // An ingester lists itself, so a ring of one tells its ID.
    let alone = || match history.frame_at(observation.at)?.roster.entries() {
        [only] => history.metrics_at(observation.at)?.counters.ingester().map(|_| only.id.clone()),
        _ => None,
    };
    listed.or_else(|| Some(configured()?.as_str().into())).or_else(alone)
}

impl Observation<'_> {
    /// Whether what a source returned at `time` still stands for the present.
    pub(super) fn is_recent(&self, source: &Source, time: WallTime) -> bool {
        let previous = source.history.frame_at(time.add_nanos(-1)).and_then(|frame| time.since(frame.at));
        let interval = self.interval.max(previous.unwrap_or_default().min(MAX_USUAL_GAP));
        let is_cut_off = self.followed.is_some_and(|cluster| cluster.live_at().is_none());
        source.kind == SourceKind::Given
            || !is_cut_off && !is_stale(self.at.since(time).unwrap_or_default(), interval)
    }

    pub(super) fn is_silent(&self, source: &Source) -> bool {
        source.history.failure_at(self.at).is_some()
            || source.missing_page_reason().is_some_and(|(is_down, _)| is_down)
    }
}

pub(super) struct RingCopy {
    pub(super) owner: Option<Arc<str>>,
    pub(super) frame: RingFrame,
    /// Whether it lacks most of the majority's ring, and the verdict takes that for a fault.
    pub(super) is_separate: bool,
}

/// An entry as most copies have it.
pub(super) struct Entry {
    pub(super) zone: Arc<str>,
    pub(super) state: DisplayedState,
    pub(super) heartbeat_age: Option<Duration>,
    pub(super) registered_at: i64,
    /// How many copies mark it as UNHEALTHY.
    pub(super) marking_count: usize,
}

pub(super) struct RingCopies {
    pub(super) copies: Vec<RingCopy>,
    pub(super) entries: BTreeMap<Arc<str>, Entry>,
    /// Whether no copy is recent, so that `copies` has the last one.
    pub(super) is_stale: bool,
    /// When each ingester last left the ring, and its zone.
    pub(super) departures: BTreeMap<Arc<str>, (WallTime, Arc<str>)>,
}

impl RingCopies {
    pub(super) fn new(observation: &Observation<'_>, names: &PodNames) -> Option<Self> {
        let (mut copies, mut old) = (Vec::new(), Vec::new());
        for (source, owner) in observation.sources.iter().zip(&names.0).filter(|(it, _)| !it.has_other_ring())
        {
            let Some(answers) = Answers::at(source, observation.at) else { continue };
            let Some(latest) = source.history.frame_at(observation.at) else { continue };
            // Behind a gateway, one failed request among good ones is one pod's.
            let is_silent = observation.is_silent(source) && answers.address.is_one_process();
            let copy = RingCopy { owner: owner.clone(), frame: answers.majority_frame(), is_separate: false };
            if observation.is_recent(source, latest.at) && !is_silent {
                copies.push(copy)
            } else {
                old.push(copy)
            }
        }
        let is_stale = copies.is_empty();
        if is_stale {
            copies.push(old.into_iter().max_by_key(|copy| copy.frame.at)?);
        }

        let entries = vote(&copies);
        let is_fault = observation.assessment.is_some_and(|assessment| {
            let mut kinds = assessment.diagnosis.findings.iter().map(Finding::kind);
            let is_split = kinds.any(|kind| matches!(kind, FindingKind::Split | FindingKind::Isolated));
            is_split || assessment.verdict == Verdict::Act && assessment.rollout.is_none()
        });
        for copy in &mut copies {
            let shared = copy.frame.roster.entries().iter().filter(|it| entries.contains_key(&it.id)).count();
            copy.is_separate = is_fault && 2 * shared < entries.len();
        }
        Some(Self { copies, entries, is_stale, departures: departures(observation) })
    }

    /// The ingesters that have left lately, and aren't back.
    pub(super) fn recently_left(&self, observation: &Observation<'_>) -> Vec<Arc<str>> {
        let is_away = |(id, (at, _)): &(&Arc<str>, &(WallTime, _))| {
            !self.entries.contains_key(*id) && observation.at.since(*at) <= Some(AWAY_MEMORY)
        };
        self.departures.iter().filter(is_away).map(|(id, _)| id.clone()).collect()
    }

    /// All ingesters to draw, by zone and name. Each keeps its colour while it is away.
    pub(super) fn members(&self, observation: &Observation<'_>) -> Vec<Member> {
        let mut zones: BTreeMap<_, _> =
            self.entries.iter().map(|(id, it)| (id.clone(), it.zone.clone())).collect();
        for id in self.recently_left(observation) {
            zones.insert(id.clone(), self.departures[&id].1.clone());
        }
        let answers = observation.sources.iter().filter(|source| !source.has_other_ring());
        let answers: Vec<_> = answers.filter_map(|source| Answers::at(source, observation.at)).collect();
        let other_sides = answers.iter().flat_map(|answers| &answers.copies[1..]).map(|copy| copy.frame);
        for entry in
            self.copies.iter().map(|copy| &copy.frame).chain(other_sides).flat_map(|it| it.roster.entries())
        {
            zones.entry(entry.id.clone()).or_insert_with(|| entry.zone.clone());
        }

        let mut members: Vec<_> =
            zones.into_iter().map(|(name, zone)| Member { name, zone, colour: Role::owner(0) }).collect();
        sort::by(&mut members, |a, b| {
            natural_cmp(&a.zone, &b.zone).then_with(|| natural_cmp(&a.name, &b.name))
        });
        assign_colours(&mut members, observation);
        members
    }
}

/// On a tie, the newest copy decides.
fn vote(copies: &[RingCopy]) -> BTreeMap<Arc<str>, Entry> {
    let ids: BTreeSet<_> =
        copies.iter().flat_map(|copy| copy.frame.roster.entries()).map(|it| &it.id).collect();
    let mut entries = BTreeMap::new();
    for id in ids {
        let mut votes = BTreeMap::<Option<DisplayedState>, (usize, &RingFrame)>::new();
        for RingCopy { frame, .. } in copies {
            let state = frame.roster.index_of(id).map(|index| frame.state(index));
            let (count, newest) = votes.entry(state).or_insert((0, frame));
            *count += 1;
            if frame.at > newest.at {
                *newest = frame;
            }
        }
        let marking_count = votes.get(&Some(DisplayedState::Unhealthy)).map_or(0, |(count, _)| *count);
        if let Some((_, frame)) = votes.into_values().max_by_key(|(count, frame)| (*count, frame.at))
            && let Some(index) = frame.roster.index_of(id)
        {
            let listed = &frame.roster.entries()[index];
            let entry = Entry {
                zone: listed.zone.clone(),
                state: frame.state(index),
                heartbeat_age: heartbeat_age(frame, index),
                registered_at: listed.registered_timestamp,
                marking_count,
            };
            entries.insert(id.clone(), entry);
        }
    }
    entries
}

pub(super) fn heartbeat_age(frame: &RingFrame, index: usize) -> Option<Duration> {
    frame.now().since(WallTime::from_unix_secs(frame.heartbeat(index)))
}

fn departures(observation: &Observation<'_>) -> BTreeMap<Arc<str>, (WallTime, Arc<str>)> {
    let mut departures = BTreeMap::<Arc<str>, (WallTime, Arc<str>)>::new();
    for source in observation.sources.iter().filter(|source| !source.has_other_ring()) {
        let changes = source.history.changes().take_while(|change| change.at <= observation.at);
        for change in changes.filter(|change| matches!(change.what, ChangeKind::Left(_))) {
            let before = source.history.frame_at(change.at.add_nanos(-1));
            // A pod that has just started lacks the others until gossip arrives.
            let size = |frame: Option<&RingFrame>| frame.map_or(0, |frame| frame.roster.entries().len());
            let has_collapsed = 2 * size(source.history.frame_at(change.at)) < size(before);
            if source.history.failure_at(change.at.add_nanos(-1)).is_some()
                || has_collapsed && observation.sources.len() > 1
            {
                continue;
            }
            let zone =
                before.and_then(|it| Some(it.roster.entries()[it.roster.index_of(&change.id)?].zone.clone()));
            if departures.get(&change.id).is_none_or(|(at, _)| *at < change.at) {
                departures.insert(change.id.clone(), (change.at, zone.unwrap_or_default()));
            }
        }
    }
    departures
}

/// As in the ring's diagram: by zone if there are several, and otherwise in the order in which they were first seen.
fn assign_colours(members: &mut [Member], observation: &Observation<'_>) {
    if members.first().map(|it| &it.zone) != members.last().map(|it| &it.zone) {
        for (zone, hue) in members.chunk_by_mut(|a, b| a.zone == b.zone).zip(0..) {
            zone.iter_mut().for_each(|member| member.colour = Role::owner(hue));
        }
    } else if members.len() <= MAX_COLOURED {
        let first_seen = |member: &Member| {
            let histories = observation.sources.iter().map(|source| &source.history);
            let is_original = |frame: &RingFrame| frame.roster.index_of(&member.name).is_some();
            if histories.clone().filter_map(|history| history.frames().next()).any(is_original) {
                return None;
            }
            histories.filter_map(|history| Some(history.changes().find(|it| it.id == member.name)?.at)).min()
        };
        let mut order: Vec<_> = members.iter_mut().map(|member| (first_seen(member), member)).collect();
        sort::by_key(&mut order, |(at, _)| *at);
        order.into_iter().zip(0..).for_each(|((_, member), hue)| member.colour = Role::owner(hue));
    }
}
