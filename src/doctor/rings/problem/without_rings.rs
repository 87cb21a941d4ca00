//! What memberlist, metrics and failed requests show when there is no ring.

use crate::cluster::endpoints::memberlist::MemberlistPage;
use crate::doctor::finding::{FindingKind, Verdict};
use crate::doctor::rings::ProcessEvidence;

/// No list in here is empty, unless its comment says so.
pub(crate) enum RinglessProblem<'a> {
    Unresponsive(Vec<&'a ProcessEvidence>),
    /// The largest memberlist, and the process that shows it. `lost` are the processes that don't respond, if fewer
    /// members are left than a push needs; otherwise it is empty.
    MemberlistOnly {
        process: &'a ProcessEvidence,
        memberlist: &'a MemberlistPage,
        lost: Vec<&'a ProcessEvidence>,
        replication_factor: usize,
    },
    /// The counts in a process's metrics prove that pushes or queries fail.
    TooFewInMetrics(IngesterCounts<'a>),
    MetricsOnly(IngesterCounts<'a>),
    /// They respond, but have no `/ring`.
    NoRingEndpoint(Vec<&'a ProcessEvidence>),
    NoMemberlist(Vec<&'a ProcessEvidence>),
}

pub(crate) struct IngesterCounts<'a> {
    pub(crate) process: &'a ProcessEvidence,
    pub(crate) active: usize,
    pub(crate) total: usize,
    pub(crate) replication_factor: usize,
    pub(crate) do_pushes_fail: bool,
    pub(crate) do_queries_fail: bool,
}

impl RinglessProblem<'_> {
    pub(super) const fn classify(&self) -> (FindingKind, Verdict) {
        use Verdict::{Act, CantTell};

        match self {
            // A single failure may just mean that the address is wrong, but several point to a problem in the
            // cluster.
            Self::Unresponsive(processes) => {
                (FindingKind::Unresponsive, if processes.len() == 1 { CantTell } else { Act })
            }
            Self::MemberlistOnly { lost, .. } => {
                (FindingKind::MemberlistOnly, if lost.is_empty() { CantTell } else { Act })
            }
            Self::TooFewInMetrics(_) => (FindingKind::TooFewInMetrics, Act),
            Self::MetricsOnly(_) => (FindingKind::Unverified, CantTell),
            Self::NoRingEndpoint(_) => (FindingKind::NoRingEndpoint, CantTell),
            Self::NoMemberlist(_) => (FindingKind::NoMemberlist, CantTell),
        }
    }
}
