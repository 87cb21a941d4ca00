//! What the Pods view shows, as plain data.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::{GatewayState, ObjectStoreFault, StoreKind, Target};

use super::unit::Unit;
use crate::palette::Role;

#[derive(Debug, Clone, PartialEq)]
pub struct PodsPicture {
    pub unit: Unit,
    pub areas: Vec<Area>,
    /// The pods of the areas for which there is no room.
    pub omitted_pod_count: usize,
    pub replication_factor: usize,
    pub ring_store: StoreKind,
    pub is_ring_store_down: bool,
    /// `None` with filesystem storage.
    pub object_store: Option<ObjectStoreFault>,
    /// Empty if clients reach Loki directly.
    pub gateways: Vec<GatewayState>,
}

/// Pods that share a ring.
#[derive(Debug, Clone, PartialEq)]
pub struct Area {
    pub workloads: Vec<Workload>,
    pub member_count: usize,
    /// `None` if too many copies of the ring would have to be compared.
    pub copies_agree: Option<bool>,
    /// Whether the network is cut between this area and the previous one.
    pub is_cut_off: bool,
    pub requests: Vec<Request>,
}

/// The pods of an area that do the same jobs.
#[derive(Debug, Clone, PartialEq)]
pub struct Workload {
    pub name: String,
    pub target: Target,
    pub ring_use: RingUse,
    pub ready_count: usize,
    pub pod_count: usize,
    pub tiles: Vec<Tile>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingUse {
    Member,
    Reader,
    Bystander,
    /// An entry whose pod is gone, or isn't in this area.
    EntryOnly,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Tile {
    Pod(PodCard),
    Zone { name: Arc<str>, shown: Vec<PodCard>, folded: Vec<PodCard> },
    Folded(Vec<PodCard>),
}

#[derive(Debug, Clone, PartialEq)]
pub struct PodCard {
    /// The pod's index. `None` for an entry without a pod in this area.
    pub pod: Option<u32>,
    pub name: Arc<str>,
    pub status: PodStatus,
    pub ring_use: RingUse,
    pub colour: Role,
    /// The pod's own copy of the ring. `None` if it has none, or if its card is folded.
    pub ring: Option<Vec<RingArc>>,
    /// Its ingester's state, in the ring of the pod that gets the push.
    pub entry: Option<DisplayedState>,
    pub has_own_storage: bool,
    /// Whether the card has room for the lines in its memory and on its disk.
    pub has_pile: bool,
    pub is_selected: bool,
    /// By [`RequestKind`]. `None` if the request doesn't concern this pod's ingester.
    pub marks: [Option<Mark>; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PodStatus {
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
    CrashLoop,
    Elsewhere,
    Gone,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct RingArc {
    pub colour: Role,
    pub is_unhealthy: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mark {
    NotAsked,
    Answered,
    /// It answered a query after the client had its response.
    NotAwaited,
    Failed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    Push,
    Query,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    pub kind: RequestKind,
    /// The pod that gets it.
    pub via: Option<u32>,
    pub outcome: RequestOutcome,
    /// How long the client waited.
    pub took: Duration,
    /// The ingesters whose response, or timeout, took a noticeable time.
    pub waits: Vec<(Arc<str>, Duration)>,
    pub remark: Option<Remark>,
}

/// What the response itself doesn't show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remark {
    LacksLines,
    /// The query frontend tries again, so the client still waits.
    Retried,
    /// A part is down that the simulated query doesn't pass.
    NotSimulated,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestOutcome {
    Succeeded(Quorum),
    Failed(Quorum),
    /// The ring has too few healthy ingesters, so none is asked.
    Rejected(Quorum),
    NoScheduler,
    NoResponse,
    NoReceiver,
    NoGateway,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quorum {
    /// How many answered or, if none was asked, are healthy.
    pub available: usize,
    pub needed: usize,
    pub total: usize,
    pub counts_zones: bool,
}

impl RequestKind {
    pub const ALL: [Self; 2] = [Self::Push, Self::Query];

    pub fn is_taken_by(self, target: Target) -> bool {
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
    pub fn is_crash(self) -> bool {
        matches!(self, Self::Killed { .. } | Self::Crashed { .. } | Self::CrashLoop)
    }

    pub fn is_running(self) -> bool {
        !self.is_crash() && !matches!(self, Self::NotStarted | Self::Stopped | Self::Elsewhere | Self::Gone)
    }
}

impl PodCard {
    pub(crate) fn has_ingester(&self) -> bool {
        matches!(self.ring_use, RingUse::Member | RingUse::EntryOnly)
    }

    pub fn is_troubled(&self) -> bool {
        self.status != PodStatus::Ready
            || self.marks.contains(&Some(Mark::Failed))
            || self.has_ingester() && self.entry != Some(DisplayedState::ACTIVE)
    }
}

impl Tile {
    pub fn cards(&self) -> impl Iterator<Item = &PodCard> + Clone {
        let parts: [&[PodCard]; 2] = match self {
            Self::Pod(card) => [std::slice::from_ref(card), &[]],
            Self::Zone { shown, folded, .. } => [shown, folded],
            Self::Folded(cards) => [cards, &[]],
        };
        parts.into_iter().flatten()
    }

    pub fn cards_mut(&mut self) -> impl Iterator<Item = &mut PodCard> {
        let parts: [&mut [PodCard]; 2] = match self {
            Self::Pod(card) => [std::slice::from_mut(card), &mut []],
            Self::Zone { shown, folded, .. } => [shown, folded],
            Self::Folded(cards) => [cards, &mut []],
        };
        parts.into_iter().flatten()
    }

    /// A zone of one pod becomes that pod's card, which says more, unless the zone's name would be lost.
    pub fn unwrap_lone_pod(&mut self) {
        if let Self::Zone { name, shown, folded } = self
            && let ([card], []) = (&shown[..], &folded[..])
            && card.name.contains(&**name)
        {
            *self = Self::Pod(card.clone());
        }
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
    pub fn cards(&self) -> impl Iterator<Item = &PodCard> {
        self.workloads.iter().flat_map(|workload| &workload.tiles).flat_map(Tile::cards)
    }
}
