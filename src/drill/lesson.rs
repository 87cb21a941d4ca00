//! The lessons that explain the incidents of drills.

/// A step of a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LessonLink {
    pub title: &'static str,
    /// Relative to `learn/`.
    pub address: &'static str,
}

impl LessonLink {
    pub(super) const HEALTH: Self = Self::new("Is my ring healthy?", "is-my-ring-healthy.html");
    pub(super) const FAST_JOIN: Self = Self::new("The error you saw", "failed-to-fast-join.html");
    pub(super) const ROLLOUT: Self =
        Self::new("Rolling out without fear", "rolling-out.html#one-after-the-other");
    pub(super) const WAL_REPLAY: Self =
        Self::new("Running is not ready", "rolling-out.html#running-is-not-ready");
    pub(super) const STALE_ENTRIES: Self = Self::new("Scaling down", "rolling-out.html#scaling-down");
    pub(super) const FROZEN_POD: Self =
        Self::new("A pod without CPU time", "how-gossip-spreads.html#a-pod-without-cpu-time");
    pub(super) const NETWORK: Self = Self::new("A blocked port", "when-it-is-real.html#a-blocked-port");
    pub(super) const REJOIN: Self =
        Self::new("The port is open again", "when-it-is-real.html#the-port-is-open-again");
    pub(super) const BIND_ADDRESS: Self = Self::new(
        "An address that the pod does not have",
        "when-it-is-real.html#an-address-that-the-pod-does-not-have",
    );

    pub const ALL: [Self; 9] = [
        Self::HEALTH,
        Self::FAST_JOIN,
        Self::ROLLOUT,
        Self::WAL_REPLAY,
        Self::STALE_ENTRIES,
        Self::FROZEN_POD,
        Self::NETWORK,
        Self::REJOIN,
        Self::BIND_ADDRESS,
    ];

    const fn new(title: &'static str, address: &'static str) -> Self {
        Self { title, address }
    }
}
