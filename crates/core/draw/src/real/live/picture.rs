//! What was read of a real cluster at one moment, as plain data. `None` always means "not read".

use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::traffic::{FlushState, RequestCounts};
use ringside_engine::dskit::ring::DisplayedState;

use super::levels::RequestLevel;
use crate::palette::Role;
use crate::pods::picture::RingArc;

#[derive(Debug, Clone, PartialEq)]
pub enum LivePicture {
    Pods(MeasuredCluster),
    /// Only `/ring` was read, and it isn't known from which pod.
    Answers(Answers),
}

#[derive(Debug, Clone, PartialEq)]
pub struct MeasuredCluster {
    /// The ingesters, by zone and name.
    pub pods: Vec<MeasuredPod>,
    /// Pushes and queries, summed over all processes.
    pub requests: Option<[RequestCounts; 2]>,
    pub levels: [RequestLevel; 2],
    /// How many processes that aren't ingesters got pushes, and how many got queries.
    pub other_receivers: [usize; 2],
    /// The time over which requests were counted.
    pub counted_for: Duration,
    pub copies: Copies,
}

/// How the copies of the ring that were read compare.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Copies {
    Agree(usize),
    Differ(usize),
    /// There are this many separate rings.
    Separate(usize),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    pub name: Arc<str>,
    pub zone: Arc<str>,
    pub colour: Role,
}

#[derive(Debug, Clone, PartialEq)]
pub struct MeasuredPod {
    pub member: Member,
    pub condition: PodCondition,
    pub is_responding: bool,
    /// Whether it has started since the watch began.
    pub has_restarted: bool,
    /// Its own copy of the ring.
    pub ring: Option<Vec<RingArc>>,
    /// Whether it is known to run a distributor, and a querier.
    pub parts: [bool; 2],
    /// The pushes and queries that clients sent to it.
    pub requests: Option<[RequestCounts; 2]>,
    /// Whether writes from distributors arrived at its ingester.
    pub gets_writes: bool,
    pub chunks: Option<u64>,
    /// How full the disk of its WAL is, from 0 to 1.
    pub disk: Option<f64>,
    pub flushes: Option<Flushes>,
}

/// The one thing that a card says about its pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PodCondition {
    /// It responds, and its entry is ACTIVE.
    Running {
        is_ready: bool,
        uptime: Option<Duration>,
    },
    /// Its entry is ACTIVE, and the pod itself wasn't read.
    Unread,
    /// No copy of the ring is recent.
    Stale,
    NotReady,
    Replaying {
        lines: u64,
    },
    /// Its entry is on its way into the ring or out of it.
    Changing(DisplayedState),
    /// It has no entry any more.
    Away {
        ago: Duration,
    },
    /// Most copies of the ring lack it, and it wasn't seen to leave.
    Unlisted,
    /// Its entry is ACTIVE, but the pod doesn't respond.
    Silent,
    /// Kubernetes says why it isn't running.
    Down(String),
    Unhealthy {
        heartbeat_age: Duration,
    },
    /// It responds, and some copies of the ring mark it as UNHEALTHY.
    Disputed {
        marking: usize,
        copies: usize,
    },
    /// Its ring of this size lacks most of the majority's.
    Separate {
        size: usize,
    },
    /// Most of the writes that distributors send to it don't arrive.
    Unreached,
    FullDisk,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flushes {
    InDoubt(FlushState),
    Worked { ago: Duration },
    NoneSeen,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Answers {
    /// The majority's first.
    pub rings: Vec<AnsweredRing>,
    /// The recent answers, oldest first. `None` for one that failed or fits no ring. Empty unless an address is watched.
    pub recent: Vec<Option<RecentAnswer>>,
    pub is_stale: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub struct RecentAnswer {
    /// The index in `Answers::rings` of the copy that it came from.
    pub copy: usize,
    /// That copy at the time of the answer.
    pub ring: AnsweredRing,
}

#[derive(Debug, Clone, PartialEq)]
pub struct AnsweredRing {
    pub entries: Vec<AnsweredEntry>,
    /// The ingesters that only other rings have.
    pub lacks: Vec<Arc<str>>,
    /// Whether it lacks most of the majority's ring.
    pub is_separate: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnsweredEntry {
    pub member: Member,
    pub state: DisplayedState,
    /// `None` if the heartbeat is in the future.
    pub heartbeat_age: Option<Duration>,
}

impl PodCondition {
    pub const fn is_fault(&self) -> bool {
        matches!(
            self,
            Self::Silent
                | Self::Down(_)
                | Self::Unhealthy { .. }
                | Self::Disputed { .. }
                | Self::Separate { .. }
                | Self::Unreached
                | Self::FullDisk
        )
    }
}

impl Flushes {
    pub const fn is_fault(self) -> bool {
        matches!(self, Self::InDoubt(FlushState::Failing | FlushState::Hanging))
    }
}

impl MeasuredPod {
    /// Whether it needs a card of its own among many pods.
    pub(super) fn stands_out(&self) -> bool {
        !matches!(self.condition, PodCondition::Running { .. } | PodCondition::Unread | PodCondition::Stale)
    }
}

impl MeasuredCluster {
    /// The worst that any pod shows, or else the latest flush.
    pub fn flushes(&self) -> Option<Flushes> {
        self.pods.iter().filter_map(|pod| pod.flushes).min_by_key(|flushes| match *flushes {
            Flushes::InDoubt(state) => (0, Some(state), Duration::ZERO),
            Flushes::Worked { ago } => (1, None, ago),
            Flushes::NoneSeen => (2, None, Duration::ZERO),
        })
    }
}

/// A small ring can't show more arcs than this.
const MAX_ARCS: usize = 48;

/// The arcs for a ring's entries. In a large ring, neighbours share one.
pub fn ring_arcs(entries: impl Iterator<Item = (Role, DisplayedState)>) -> Vec<RingArc> {
    let arcs: Vec<_> = entries
        .map(|(colour, state)| RingArc { colour, is_unhealthy: state == DisplayedState::Unhealthy })
        .collect();
    let merge = |group: &[RingArc]| RingArc {
        colour: group[0].colour,
        is_unhealthy: group.iter().any(|arc| arc.is_unhealthy),
    };
    arcs.chunks(arcs.len().div_ceil(MAX_ARCS).max(1)).map(merge).collect()
}
