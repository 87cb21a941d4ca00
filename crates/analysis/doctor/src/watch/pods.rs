//! Fills in each ingester's card from its ring entry, its own answers and its counters.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::follow::pod::PodState;
use ringside_cluster::history::MetricsFrame;
use ringside_cluster::traffic::RequestCounts;
use ringside_cluster::watch::{Source, SourceKind, time_range};
use ringside_draw::real::live::levels::RequestLevel;
use ringside_draw::real::live::picture::{
    Copies, Flushes, MeasuredCluster, MeasuredPod, Member, PodCondition, ring_arcs,
};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::copies::{PodNames, RingCopies, RingCopy};
use super::observation::Observation;
use crate::rings::{Readiness, Verdict};

const FLUSHED: &str = "loki_ingester_chunks_flushed_total";
/// The last flush is looked for in this many readings.
const MAX_FLUSH_LOOKBACK: usize = 120;

/// What a pod has said about itself, beyond what its card shows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PodDetails {
    pub version: Option<String>,
    /// When its process started, in Unix seconds.
    pub started_at: Option<i64>,
    /// The lines that it got back from its WAL, once the replay is over.
    pub replayed_lines: Option<u64>,
    pub is_ready: Option<bool>,
    /// The entries in its own copy of the ring.
    pub ring_size: Option<usize>,
}

/// What was read from one pod, if it is recent.
struct PodEvidence<'a> {
    member: &'a Member,
    source: Option<&'a Source>,
    copy: Option<&'a RingCopy>,
    metrics: Option<&'a MetricsFrame>,
    /// What following the cluster has shown.
    state: Option<PodState>,
    /// Its name in the counted traffic.
    process: &'a str,
}

pub(super) fn measure(
    observation: &Observation<'_>,
    names: &PodNames,
    copies: &RingCopies,
    members: &[Member],
    levels: [RequestLevel; 2],
) -> (MeasuredCluster, BTreeMap<Arc<str>, PodDetails>) {
    let sources = names.sources(observation);
    let recent = if copies.is_stale { &[][..] } else { &copies.copies };
    let own_copies: BTreeMap<_, _> =
        recent.iter().filter_map(|copy| Some((copy.owner.as_deref()?, copy))).collect();
    let followed = observation.followed.and_then(|cluster| Some((cluster.live_at()?, cluster.pods())));
    let states: BTreeMap<_, _> =
        followed.iter().flat_map(|(at, pods)| pods.iter().map(|pod| (&*pod.name, pod.state(*at)))).collect();
    let traffic = observation.assessment.and_then(|assessment| assessment.traffic.as_ref());

    let mut pods = Vec::new();
    let mut details = BTreeMap::new();
    let mut drawn = BTreeSet::new();
    for member in members {
        let source = sources.get(&*member.name).copied();
        let responding = source.filter(|source| !observation.is_silent(source));
        let metrics = responding.and_then(|source| {
            source.history.metrics_at(observation.at).filter(|frame| observation.is_recent(source, frame.at))
        });
        let process = source
            .map(|source| &*source.name)
            .filter(|name| traffic.is_some_and(|it| it.processes.contains_key(*name)));
        let evidence = PodEvidence {
            member,
            source,
            copy: own_copies.get(&*member.name).copied(),
            metrics,
            state: states.get(&*member.name).cloned(),
            process: process.unwrap_or(&member.name),
        };
        drawn.insert(evidence.process);
        let own = evidence.details(observation);
        pods.push(evidence.card(observation, copies, members, &own));
        details.insert(member.name.clone(), own);
    }

    let counted = traffic.filter(|traffic| !traffic.processes.is_empty());
    let others =
        || counted.iter().flat_map(|it| &it.processes).filter(|(name, _)| !drawn.contains(name.as_str()));
    let cluster = MeasuredCluster {
        pods,
        requests: counted.map(|traffic| traffic.totals()),
        levels,
        other_receivers: [0, 1]
            .map(|kind| others().filter(|(_, it)| it[kind] != RequestCounts::default()).count()),
        counted_for: Duration::from_secs(counted.map_or(0, |traffic| traffic.seconds())),
        copies: compare(recent),
    };
    (cluster, details)
}

fn compare(copies: &[RingCopy]) -> Copies {
    let outline = |copy: &RingCopy| {
        let entries = copy.frame.roster.entries().iter().enumerate();
        entries.map(|(index, entry)| (entry.id.clone(), copy.frame.state(index))).collect::<Vec<_>>()
    };
    let separate: BTreeSet<_> = copies.iter().filter(|copy| copy.is_separate).map(outline).collect();
    if !separate.is_empty() {
        Copies::Separate(separate.len() + usize::from(copies.iter().any(|copy| !copy.is_separate)))
    } else if copies.iter().map(outline).collect::<BTreeSet<_>>().len() > 1 {
        Copies::Differ(copies.len())
    } else {
        Copies::Agree(copies.len())
    }
}

impl PodEvidence<'_> {
    fn value(&self, metric: &str) -> Option<f64> {
        self.metrics?.value(metric)
    }

    fn is_replaying(&self) -> bool {
        self.value("loki_ingester_wal_replay_active") > Some(0.0)
    }

    fn recovered_lines(&self) -> Option<u64> {
        self.value("loki_ingester_wal_recovered_entries_total").map(|lines| lines as u64)
    }

    fn is_responding(&self) -> bool {
        match self.state {
            Some(PodState::Down(_) | PodState::Silent) => false,
            Some(PodState::Ready | PodState::NotReady) => true,
            _ => self.copy.is_some() || self.metrics.is_some(),
        }
    }

    fn details(&self, observation: &Observation<'_>) -> PodDetails {
        let readiness = self.source.and_then(|source| match source.kind {
            _ if self.copy.is_none() => None,
            SourceKind::Given => source.readiness,
            SourceKind::Polled | SourceKind::Recorded => source.history.readiness_at(observation.at),
        });
        let build =
            self.metrics.and_then(|it| it.text().lines().find(|line| line.starts_with("loki_build_info")));
        let version =
            build.and_then(|line| line.split(['{', ',']).find_map(|label| label.strip_prefix("version=\"")));
        PodDetails {
            version: version.and_then(|rest| rest.split('"').next()).map(str::to_owned),
            started_at: self.value("process_start_time_seconds").map(|seconds| seconds as i64),
            replayed_lines: if self.is_replaying() { None } else { self.recovered_lines() },
            is_ready: match self.state {
                Some(PodState::Ready) => Some(true),
                Some(PodState::NotReady) => Some(false),
                _ => readiness.map(|readiness| readiness == Readiness::Ready),
            },
            ring_size: self.copy.map(|copy| copy.frame.roster.entries().len()),
        }
    }

    fn card(
        &self,
        observation: &Observation<'_>,
        copies: &RingCopies,
        members: &[Member],
        details: &PodDetails,
    ) -> MeasuredPod {
        let name = &self.member.name;
        let traffic = observation.assessment.and_then(|assessment| assessment.traffic.as_ref());
        let delivery = observation.assessment.and_then(|it| it.deliveries.iter().find(|it| *it.id == **name));
        let ingester = traffic.and_then(|traffic| traffic.ingesters.get(self.process));
        let registered_at = copies.entries.get(name).map(|entry| entry.registered_at).filter(|at| *at > 0);
        let watched_since = time_range(observation.sources).map(|(start, _)| start.unix_secs());
        let has_returned = copies.departures.contains_key(name) && copies.entries.contains_key(name);
        let has_restarted = has_returned || details.started_at > watched_since;
        // An entry can be older than its process, so it only tells the time of a start that was seen.
        let started_at = details.started_at.or(if has_returned { registered_at } else { None });
        let uptime = started_at.and_then(|at| observation.at.since(WallTime::from_unix_secs(at)));

        let arcs = |copy: &RingCopy| {
            let state_of =
                |member: &Member| Some(copy.frame.state(copy.frame.roster.index_of(&member.name)?));
            ring_arcs(members.iter().filter_map(|member| Some((member.colour, state_of(member)?))))
        };
        let sampled_disk =
            ingester.filter(|it| it.disk_percent > 0).map(|it| f64::from(it.disk_percent) / 100.0);
        let sampled_disk =
            ingester.and_then(|it| Some(f64::from(it.disk_permille?) / 1_000.0)).or(sampled_disk);
        let doubt = traffic.and_then(|traffic| traffic.flushes.get(self.process)).copied();
        // A pod that is down keeps the parts that it had.
        let last_metrics = self.source.and_then(|source| source.history.metrics_at(observation.at));
        let sampled_parts = ingester.map_or([false; 2], |it| [it.has_distributor, it.has_querier]);
        MeasuredPod {
            parts: last_metrics.map_or(sampled_parts, |metrics| metrics.counters.takes_requests()),
            member: self.member.clone(),
            condition: self.condition(observation, copies, details, uptime),
            is_responding: self.is_responding(),
            has_restarted,
            ring: self.copy.map(arcs),
            requests: traffic.and_then(|traffic| traffic.processes.get(self.process)).copied(),
            gets_writes: delivery.is_some_and(|it| it.arrived > 0 && !it.is_unreached),
            chunks: self
                .value("loki_ingester_memory_chunks")
                .map(|chunks| chunks as u64)
                .or_else(|| ingester?.chunks),
            disk: self.value("loki_ingester_wal_disk_usage_percent").or(sampled_disk),
            flushes: doubt.map(Flushes::InDoubt).or_else(|| self.last_flush(observation)),
        }
    }

    fn last_flush(&self, observation: &Observation<'_>) -> Option<Flushes> {
        let total = self.metrics?.value(FLUSHED).unwrap_or_default();
        let readings = self.source?.history.metrics().rev().skip_while(|frame| frame.at > observation.at);
        let mut seen_at = observation.at;
        for reading in readings.take(MAX_FLUSH_LOOKBACK) {
            // The counter starts again with each process.
            if reading.value(FLUSHED).unwrap_or_default() != total {
                let ago = observation.at.since(seen_at).unwrap_or_default();
                return Some(if total > 0.0 { Flushes::Worked { ago } } else { Flushes::NoneSeen });
            }
            seen_at = reading.at;
        }
        Some(Flushes::NoneSeen)
    }

    fn condition(
        &self,
        observation: &Observation<'_>,
        copies: &RingCopies,
        details: &PodDetails,
        uptime: Option<Duration>,
    ) -> PodCondition {
        let name = &self.member.name;
        let assessment = observation.assessment;
        // While the verdict only asks to wait, a pod that doesn't respond may be on its way out.
        let is_restarting = assessment.is_some_and(|it| {
            it.verdict == Verdict::Wait
                || it.rollout.as_ref().is_some_and(|rollout| rollout.current.contains(name))
        });
        let is_responding = self.is_responding();
        let is_silent =
            self.state == Some(PodState::Silent) || self.source.is_some_and(|it| observation.is_silent(it));
        let entry = copies.entries.get(name);

        if let Some(copy) = self.copy.filter(|copy| copy.is_separate) {
            return PodCondition::Separate { size: copy.frame.roster.entries().len() };
        }
        if let Some(PodState::Down(reason)) = &self.state
            && !is_restarting
        {
            return PodCondition::Down(reason.clone());
        }
        if copies.is_stale {
            // Without any answer, it may be the way to the cluster that is down, unless the verdict says otherwise.
            let is_down = is_silent && assessment.is_some_and(|it| it.verdict == Verdict::Act);
            return if is_down { PodCondition::Silent } else { PodCondition::Stale };
        }
        if self.is_replaying() {
            return PodCondition::Replaying { lines: self.recovered_lines().unwrap_or_default() };
        }
        let Some(entry) = entry else {
            let left_at = copies.departures.get(name).map(|(at, _)| *at);
            return match left_at.and_then(|at| observation.at.since(at)) {
                Some(ago) => PodCondition::Away { ago },
                None => PodCondition::Unlisted,
            };
        };
        match entry.state {
            DisplayedState::Unhealthy if is_responding => {
                PodCondition::Disputed { marking: entry.marking_count, copies: copies.copies.len() }
            }
            DisplayedState::Unhealthy => {
                PodCondition::Unhealthy { heartbeat_age: entry.heartbeat_age.unwrap_or_default() }
            }
            DisplayedState::ACTIVE if is_silent && !is_restarting => PodCondition::Silent,
            DisplayedState::ACTIVE if is_silent => PodCondition::Changing(entry.state),
            DisplayedState::ACTIVE
                if assessment.is_some_and(|it| it.full_disks.iter().any(|it| **it == **name)) =>
            {
                PodCondition::FullDisk
            }
            DisplayedState::ACTIVE
                if assessment
                    .is_some_and(|it| it.deliveries.iter().any(|it| it.is_unreached && *it.id == **name)) =>
            {
                PodCondition::Unreached
            }
            DisplayedState::ACTIVE if details.is_ready == Some(false) => PodCondition::NotReady,
            DisplayedState::ACTIVE if is_responding => {
                PodCondition::Running { is_ready: details.is_ready.is_some(), uptime }
            }
            DisplayedState::ACTIVE => PodCondition::Unread,
            state => PodCondition::Changing(state),
        }
    }
}
