//! What can be wrong with the entries of one copy of a ring.

use std::time::Duration;

use crate::base::time::WallTime;
use crate::doctor::finding::{FindingKind, Verdict};
use crate::doctor::rings::ProcessEvidence;
use crate::dskit::lifecycle::RingKind;

pub(crate) enum StructureProblem<'a> {
    /// These processes are starting, and no ingester has registered.
    EmptyWhileStarting(Vec<&'a str>),
    Empty {
        name: &'a str,
        process: &'a ProcessEvidence,
    },
    /// The response has no time of its own, and its newest heartbeat is this old.
    StaleCopy {
        age: Duration,
        process: &'a ProcessEvidence,
    },
    /// They are named after `product`, and most instances after `main_product`.
    Foreign {
        ids: Vec<&'a str>,
        product: &'a str,
        main_product: &'a str,
        process: &'a ProcessEvidence,
    },
    /// Both send heartbeats.
    SharedAddress {
        ids: [&'a str; 2],
        address: &'a str,
    },
    /// The second instance has taken over the address of the first. `silent_for` is set if the first has been
    /// silent for longer than a move to another address takes.
    ReusedAddress {
        ids: [&'a str; 2],
        address: &'a str,
        silent_for: Option<Duration>,
        is_unhealthy: bool,
    },
    MissingTokens(&'a str),
    ContestedTokens {
        ids: [&'a str; 2],
        count: usize,
        is_settling: bool,
        process: &'a ProcessEvidence,
    },
    /// Zone awareness is on, and these have no zone.
    Zoneless(Vec<&'a str>),
    /// `spare_zones` may be lost before pushes fail; `None` if they fail already.
    TooFewZones {
        count: usize,
        replication_factor: usize,
        spare_zones: Option<usize>,
    },
    /// The smallest and the largest zone, each with its number of ingesters.
    UnevenZones([(usize, &'a str); 2]),
    UnevenOwnership {
        id: &'a str,
        percent: f64,
        ratio: f64,
    },
    /// `since` is when the first became read-only.
    ReadOnly {
        ids: Vec<&'a str>,
        ring: Option<RingKind>,
        since: Option<WallTime>,
        age: Option<Duration>,
    },
}

impl StructureProblem<'_> {
    pub(super) const fn classify(&self) -> (FindingKind, Verdict) {
        use FindingKind as Kind;
        use Verdict::{Act, CantTell, Harmless, Healthy, NoSpare, Wait};

        match self {
            Self::EmptyWhileStarting(_) => (Kind::NoneReady, Wait),
            Self::Empty { .. } => (Kind::EmptyRing, Act),
            Self::StaleCopy { .. } => (Kind::StaleCopy, CantTell),
            Self::Foreign { .. } => (Kind::ForeignInstances, Act),
            Self::SharedAddress { .. } => (Kind::SharedAddress, Act),
            // A leftover entry only costs one replica, so fixing it can wait until working hours.
            Self::ReusedAddress { is_unhealthy: true, .. } => (Kind::SharedAddress, NoSpare),
            Self::ReusedAddress { .. } => (Kind::SharedAddress, Wait),
            Self::MissingTokens(_) => (Kind::MissingTokens, NoSpare),
            Self::ContestedTokens { is_settling: true, .. } => (Kind::ContestedTokens, Wait),
            Self::ContestedTokens { .. } => (Kind::ContestedTokens, Harmless),
            Self::Zoneless(_) | Self::TooFewZones { spare_zones: None, .. } => (Kind::MissingZones, Act),
            Self::TooFewZones { spare_zones: Some(0), .. } => (Kind::MissingZones, NoSpare),
            Self::TooFewZones { .. } => (Kind::MissingZones, Healthy),
            Self::UnevenZones(_) => (Kind::UnevenZones, Healthy),
            Self::UnevenOwnership { .. } => (Kind::UnevenOwnership, Healthy),
            Self::ReadOnly { .. } => (Kind::ReadOnly, Healthy),
        }
    }
}
