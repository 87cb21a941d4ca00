//! The state of a ring that holds no streams, such as that of the compactors.

use std::time::Duration;

use crate::doctor::finding::{FindingKind, Verdict};
use crate::dskit::lifecycle::RingKind;

pub(crate) struct AuxiliaryRing<'a> {
    /// `None` if the response doesn't say which ring it shows.
    pub(crate) kind: Option<RingKind>,
    /// The process that shows it.
    pub(crate) process_name: &'a str,
    pub(crate) active_count: usize,
    /// The members that aren't ACTIVE.
    pub(crate) inactive: Vec<&'a str>,
    /// Whether all of `inactive` are UNHEALTHY, and none is joining or leaving.
    pub(crate) are_unhealthy: bool,
    /// How long after its last heartbeat an entry is removed; `None` if it never is.
    pub(crate) forget_after: Option<Duration>,
    /// Whether logs show failing requests, for any reason.
    pub(crate) do_requests_fail: bool,
    pub(crate) state: AuxiliaryState,
}

pub(crate) enum AuxiliaryState {
    /// It is empty, as it may be in a healthy cluster.
    Unused,
    Empty,
    NoneActive,
    Impaired(Impairment),
    /// Some members aren't ACTIVE, but the others are enough.
    Enough,
    /// All are ACTIVE, and all have responded.
    Healthy,
    /// All are ACTIVE, but only their heartbeats show it. The oldest is this old.
    Unverified(Duration),
}

/// What fails, or would fail after one more loss.
pub(crate) enum Impairment {
    NoActiveCompactor,
    NoScheduler,
    OneScheduler,
    /// `remaining` of a tenant's gateways are left. `is_sharded` means that each tenant uses only some gateways.
    /// `is_certain` is false if only the assumed replication factor makes them too few.
    IndexGateways {
        replication_factor: usize,
        needed: usize,
        remaining: usize,
        is_sharded: bool,
        is_certain: bool,
    },
    /// The percentage of rule groups that aren't evaluated.
    RuleGroups(f64),
    /// The percentage of streams without patterns.
    Patterns(f64),
}

impl AuxiliaryRing<'_> {
    pub(super) fn classify(&self) -> (FindingKind, Verdict) {
        let verdict = match &self.state {
            AuxiliaryState::Unused => return (FindingKind::UnusedRing, Verdict::Harmless),
            AuxiliaryState::Unverified(_) => return (FindingKind::Unverified, Verdict::CantTell),
            AuxiliaryState::Empty | AuxiliaryState::NoneActive => Verdict::Act,
            AuxiliaryState::Impaired(impairment) => impairment.verdict(),
            AuxiliaryState::Enough => Verdict::Harmless,
            AuxiliaryState::Healthy => Verdict::Healthy,
        };
        (self.kind.map_or(FindingKind::UnknownRing, FindingKind::AuxiliaryRing), verdict)
    }
}

impl Impairment {
    const fn verdict(&self) -> Verdict {
        match *self {
            Self::NoActiveCompactor | Self::RuleGroups(_) => Verdict::Wait,
            Self::OneScheduler => Verdict::NoSpare,
            Self::IndexGateways { needed, remaining, .. } if remaining >= needed => Verdict::NoSpare,
            Self::IndexGateways { is_certain: false, .. } => Verdict::CantTell,
            Self::NoScheduler | Self::IndexGateways { .. } | Self::Patterns(_) => Verdict::Act,
        }
    }
}
