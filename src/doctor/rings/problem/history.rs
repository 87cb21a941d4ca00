//! What only shows when a ring is watched over time.

use std::time::Duration;

use crate::doctor::finding::{FindingKind, Verdict};
use crate::dskit::ring::InstanceState;

pub(crate) enum HistoryProblem<'a> {
    /// The process has returned the same time for this long.
    FrozenResponse(&'a str, Duration),
    /// The process's clock is this many seconds ahead of this machine's.
    LocalClockSkew(&'a str, i64),
    /// They keep turning UNHEALTHY and recovering.
    Flapping(Vec<&'a str>),
    /// The entry of this instance alternates between two addresses.
    AlternatingAddress(&'a str, [&'a str; 2]),
    /// They are in a state that normally ends by itself, the first of them for `longest`.
    Stuck { ids: Vec<&'a str>, state: InstanceState, longest: Duration },
}

impl HistoryProblem<'_> {
    pub(super) const fn classify(&self) -> (FindingKind, Verdict) {
        match self {
            Self::FrozenResponse(..) => (FindingKind::FrozenResponse, Verdict::CantTell),
            Self::LocalClockSkew(..) => (FindingKind::LocalClockSkew, Verdict::Healthy),
            Self::Flapping(_) => (FindingKind::Flapping, Verdict::Act),
            Self::AlternatingAddress(..) => (FindingKind::DuplicateId, Verdict::Act),
            Self::Stuck { state: InstanceState::Pending, .. } => (FindingKind::StuckPending, Verdict::Act),
            Self::Stuck { state: InstanceState::Joining, .. } => (FindingKind::StuckJoining, Verdict::Act),
            Self::Stuck { .. } => (FindingKind::StuckLeaving, Verdict::Act),
        }
    }
}
