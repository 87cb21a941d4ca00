//! What a list of pods shows.

use crate::cluster::pod_list::ListedPod;
use crate::doctor::finding::{FindingKind, Verdict};

/// A pod, and the name of its process.
pub(crate) type NamedPod<'a> = (&'a str, &'a ListedPod);

/// No list in here is empty.
pub(crate) enum PodProblem<'a> {
    /// They aren't running, and there is no ring. `worst` matters most.
    Down {
        pods: Vec<NamedPod<'a>>,
        worst: NamedPod<'a>,
        impact: Impact,
    },
    /// They aren't running, and no ring shows them. The first matters most; `has_peers` says that other pods of
    /// its workload are running.
    DownOutsideRings {
        pods: Vec<NamedPod<'a>>,
        impact: Impact,
        has_peers: bool,
    },
    /// They restarted, and aren't ready yet.
    Restarting(Vec<NamedPod<'a>>),
    /// They restarted, and are running again.
    Restarted(Vec<NamedPod<'a>>),
    Unready(Vec<NamedPod<'a>>),
    /// That doesn't show whether requests work.
    AllRunning(Vec<NamedPod<'a>>),
}

/// What it means that a pod isn't running.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Impact {
    /// Requests don't need it, as with a cache.
    Optional,
    /// It may be up shortly.
    Starting,
    /// Other pods of its workload are running.
    Replaceable,
    /// Requests may need it.
    Needed,
    /// No other pod is running.
    Total,
}

impl Impact {
    pub(crate) const fn verdict(self) -> Verdict {
        match self {
            Self::Optional => Verdict::Harmless,
            Self::Starting => Verdict::Wait,
            Self::Replaceable => Verdict::CantTell,
            Self::Needed | Self::Total => Verdict::Act,
        }
    }
}

impl PodProblem<'_> {
    pub(super) const fn classify(&self) -> (FindingKind, Verdict) {
        match self {
            // Without a ring, nothing says that the rest is well.
            Self::Down { impact: Impact::Optional, .. } => (FindingKind::PodsDown, Verdict::CantTell),
            Self::Down { impact, .. } | Self::DownOutsideRings { impact, .. } => {
                (FindingKind::PodsDown, impact.verdict())
            }
            _ => (FindingKind::PodsRunning, Verdict::CantTell),
        }
    }
}
