//! How pushes, queries and the ring of a real cluster fare at one moment.

use std::sync::Arc;

use ringside_cluster::traffic::RequestCounts;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestLevel {
    /// Nothing was read at all.
    NoData,
    /// Rings were read, but no counters.
    Unmeasured,
    NoneSeen,
    Work,
    /// They work, but would fail if one more ingester were lost.
    NoSpare,
    /// There were requests, and the counters don’t show whether they work.
    Unclear,
    /// Pushes succeed, but many of their lines are discarded.
    Discarded,
    SomeRejected,
    Rejected,
    SomeFail,
    Fail,
}

impl RequestLevel {
    pub const fn is_fault(self) -> bool {
        matches!(self, Self::Discarded | Self::SomeRejected | Self::Rejected | Self::SomeFail | Self::Fail)
    }

    /// How many of one process's requests are part of the fault that this level stands for.
    pub(super) const fn lost_of(self, counts: RequestCounts) -> u64 {
        match self {
            Self::SomeRejected | Self::Rejected => counts.rejected,
            Self::SomeFail | Self::Fail => counts.failed,
            _ => 0,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RingLevel {
    NoData,
    /// This many ingesters are in it, and all are ACTIVE.
    Whole(usize),
    /// These have left it, or are on their way in or out.
    Away(Vec<Arc<str>>),
    /// These are UNHEALTHY, or don't respond.
    Down(Vec<Arc<str>>),
    Separate(usize),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Levels {
    /// Pushes and queries.
    pub requests: [RequestLevel; 2],
    pub ring: RingLevel,
}
