//! What the Pods view shows, as plain data.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::internal::ObjectStoreFault;

use crate::draw::palette::Role;
use crate::dskit::ring::DisplayedState;
use crate::sim::{StoreKind, Target};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PodsPicture {
    pub(crate) areas: Vec<Area>,
    /// The pods of the areas for which there is no room.
    pub(crate) omitted_pod_count: usize,
    pub(crate) replication_factor: usize,
    pub(crate) ring_store: StoreKind,
    pub(crate) is_ring_store_down: bool,
    /// `None` with filesystem storage.
    pub(crate) object_store: Option<ObjectStoreFault>,
}

/// Pods that share a ring.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Area {
    pub(crate) workloads: Vec<Workload>,
    pub(crate) member_count: usize,
    /// `None` if too many copies of the ring would have to be compared.
    pub(crate) copies_agree: Option<bool>,
    /// Whether the network is cut between this area and the previous one.
    pub(crate) is_cut_off: bool,
    pub(crate) requests: Vec<Request>,
}

/// The pods of an area that do the same jobs.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Workload {
    pub(crate) name: String,
    pub(crate) target: Target,
    pub(crate) ring_use: RingUse,
    pub(crate) ready_count: usize,
    pub(crate) pod_count: usize,
    pub(crate) tiles: Vec<Tile>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RingUse {
    Member,
    Reader,
    Bystander,
    /// An entry whose pod is gone, or isn't in this area.
    EntryOnly,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Tile {
    Pod(PodCard),
    Zone { name: Arc<str>, shown: Vec<PodCard>, folded: Vec<PodCard> },
    Folded(Vec<PodCard>),
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PodCard {
    /// The pod's index. `None` for an entry without a pod in this area.
    pub(crate) pod: Option<u32>,
    pub(crate) name: Arc<str>,
    pub(crate) status: PodStatus,
    pub(crate) ring_use: RingUse,
    pub(crate) colour: Role,
    /// The pod's own copy of the ring. `None` if it has none, or if its card is folded.
    pub(crate) ring: Option<Vec<RingArc>>,
    /// Its ingester's state, in the ring of the pod that gets the push.
    pub(crate) entry: Option<DisplayedState>,
    pub(crate) has_own_storage: bool,
    pub(crate) is_selected: bool,
    /// By [`RequestKind`]. `None` if the request doesn't concern this pod's ingester.
    pub(crate) marks: [Option<Mark>; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PodStatus {
    Ready,
    NotReady,
    Terminating,
    Paused,
    Slow,
    DiskFull,
    NotStarted,
    Stopped,
    Killed { ago: Duration },
    Crashed { ago: Duration },
    Elsewhere,
    Gone,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct RingArc {
    pub(crate) colour: Role,
    pub(crate) is_unhealthy: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Mark {
    NotAsked,
    Answered,
    /// It answered a query after the client had its response.
    NotAwaited,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestKind {
    Push,
    Query,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Request {
    pub(crate) kind: RequestKind,
    /// The pod that gets it.
    pub(crate) via: Option<u32>,
    pub(crate) outcome: RequestOutcome,
    /// How long the client waited.
    pub(crate) took: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestOutcome {
    Succeeded(Quorum),
    Failed(Quorum),
    /// The ring has too few healthy ingesters, so none is asked.
    Rejected(Quorum),
    NoScheduler,
    NoResponse,
    NoReceiver,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Quorum {
    /// How many answered or, if none was asked, are healthy.
    pub(crate) available: usize,
    pub(crate) needed: usize,
    pub(crate) total: usize,
    pub(crate) counts_zones: bool,
}

impl RequestKind {
    pub(crate) const ALL: [Self; 2] = [Self::Push, Self::Query];

    pub(crate) fn is_taken_by(self, target: Target) -> bool {
        match self {
            Self::Push => target.has_distributor(),
            Self::Query => target.has_querier(),
        }
    }
}

impl Request {
    pub(crate) fn has_no_spare(&self) -> bool {
        matches!(self.outcome, RequestOutcome::Succeeded(quorum) if quorum.available <= quorum.needed)
    }
}

impl PodStatus {
    pub(crate) fn is_crash(self) -> bool {
        matches!(self, Self::Killed { .. } | Self::Crashed { .. })
    }

    pub(crate) fn is_running(self) -> bool {
        !self.is_crash() && !matches!(self, Self::NotStarted | Self::Stopped | Self::Elsewhere | Self::Gone)
    }
}

impl PodCard {
    pub(crate) fn has_ingester(&self) -> bool {
        matches!(self.ring_use, RingUse::Member | RingUse::EntryOnly)
    }

    pub(crate) fn is_troubled(&self) -> bool {
        self.status != PodStatus::Ready
            || self.marks.contains(&Some(Mark::Failed))
            || self.has_ingester() && self.entry != Some(DisplayedState::ACTIVE)
    }
}

impl Tile {
    pub(crate) fn cards(&self) -> impl Iterator<Item = &PodCard> + Clone {
        let parts: [&[PodCard]; 2] = match self {
            Self::Pod(card) => [std::slice::from_ref(card), &[]],
            Self::Zone { shown, folded, .. } => [shown, folded],
            Self::Folded(cards) => [cards, &[]],
        };
        parts.into_iter().flatten()
    }

    /// The mark on the tile's branch. One failure shows, however many pods share the branch.
    pub(crate) fn mark(&self, kind: RequestKind) -> Option<Mark> {
        let mut marks = self.cards().filter_map(|card| card.marks[kind as usize]);
        match (self, marks.clone().max()?) {
            (Self::Folded(_), Mark::NotAwaited) if marks.any(|mark| mark == Mark::Answered) => {
                Some(Mark::Answered)
            }
            (_, mark) => Some(mark),
        }
    }
}

impl Area {
    pub(crate) fn cards(&self) -> impl Iterator<Item = &PodCard> {
        self.workloads.iter().flat_map(|workload| &workload.tiles).flat_map(Tile::cards)
    }
}
