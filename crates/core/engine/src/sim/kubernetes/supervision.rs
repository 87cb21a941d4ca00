//! What a pod's supervisor plans to do next, and what it leaves to a person.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::base::time::Instant;

/// What a cluster waits for, because it doesn't recover by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Repair {
    FreeSpace,
    RestoreNode,
    /// Its node and its disk are gone.
    ReplacePod,
    /// A Deployment's new pod needs the volume of the old one.
    MoveVolume,
    Uncordon,
    /// No restart policy covers what has happened.
    Start,
    /// The liveness probe kills a pod again and again.
    FixProbe,
}

/// What the supervisor knows of one pod.
#[derive(Debug, Clone, Default)]
pub(crate) struct Supervision {
    pub(super) task: Option<(Instant, Task)>,
    /// Why the pod stays down.
    pub(super) awaited: Option<Repair>,
    /// Since the pod was last ready.
    pub(super) liveness_kills: u32,
    pub(crate) node_silent_since: Option<Instant>,
    pub(crate) is_cordoned: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Task {
    ProbeLiveness { kills_at: Instant },
    Restart,
    ReplaceElsewhere,
}

/// Kubernetes' `node-monitor-grace-period`, after which the pods of a silent node aren't Ready.
pub(crate) const NODE_GRACE: Duration = Duration::from_secs(50);
/// By default, pods tolerate an unreachable node for another 300 s.
pub const EVICTION_TIME: Duration = Duration::from_secs(NODE_GRACE.as_secs() + 300);
/// The kubelet's first wait before it restarts a container.
pub const RESTART_DELAY: Duration = Duration::from_secs(10);

/// The wait doubles with each crash.
pub(super) fn backoff_after(first: Duration, earlier_crashes: u32) -> Duration {
    const MAX_BACKOFF: Duration = Duration::from_secs(300);

    first.saturating_mul(1 << earlier_crashes.min(16)).min(MAX_BACKOFF)
}
