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
    pub(super) const ROLLOUT: Self = Self::new("A whole rollout", "runbooks.html#a-whole-rollout");
    pub(super) const WAL_REPLAY: Self = Self::new("One of three", "what-can-i-lose.html#one-of-three");
    pub(super) const STALE_ENTRIES: Self = Self::new("Scaling down", "runbooks.html#scaling-down");
    pub(super) const FROZEN_POD: Self =
        Self::new("A pod without CPU time", "how-gossip-spreads.html#a-pod-without-cpu-time");
    pub(super) const NETWORK: Self = Self::new("A blocked port", "failed-to-fast-join.html#link-4");
    pub(super) const REJOIN: Self =
        Self::new("Fixed, and still apart", "failed-to-fast-join.html#fixed-and-still-apart");
    pub(super) const BIND_ADDRESS: Self =
        Self::new("An address that the pod does not have", "failed-to-fast-join.html#link-1");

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
