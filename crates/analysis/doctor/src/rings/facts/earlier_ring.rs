//! What is kept of a ring once newer rings have replaced it.

use ringside_cluster::endpoints::ring::RingPage;
use ringside_cluster::history::RingFrame;
use ringside_cluster::watch::Source;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

/// A ring that could explain an error, and that newer rings have replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EarlierRing {
    /// `None` if the user has only read the ring after the repair.
    pub at: Option<WallTime>,
    /// A ring of one shows no fault, although it may be too small.
    pub has_fault: bool,
}

impl EarlierRing {
    /// `None` if the ring explains no error.
    pub fn of(ring: &RingPage) -> Option<Self> {
        let has_fault =
            ring.desc.ingesters.keys().any(|id| ring.shown_state(id) == DisplayedState::Unhealthy);
        (has_fault || ring.desc.ingesters.len() == 1)
            .then(|| Self { at: Some(ring.evaluation_time(None)), has_fault })
    }

    /// The last ring with an UNHEALTHY entry that a source has shown until `at`, and when the next answer arrived.
    /// `None` while that ring is the latest.
    pub fn watched(sources: &[&Source], at: WallTime) -> Option<(Self, WallTime)> {
        let has_fault = |frame: &RingFrame| {
            (0..frame.roster.entries().len()).any(|index| frame.state(index) == DisplayedState::Unhealthy)
        };
        let faults = sources.iter().filter(|source| !source.has_other_ring()).filter_map(|source| {
            let mut next_at = None;
            for frame in source.history.frames().rev().skip_while(|frame| frame.at > at) {
                if has_fault(frame) {
                    return Some((frame, next_at));
                }
                next_at = Some(frame.at);
            }
            None
        });
        let (frame, next_at) = faults.max_by_key(|(frame, _)| frame.at)?;
        Some((Self { at: Some(frame.now()), has_fault: true }, next_at?))
    }
}

/// Whether `ring` shows that the pod with this name is back.
pub fn shows_as_back(ring: &RingPage, name: &str) -> bool {
    ring.desc.ingesters.contains_key(name) && ring.shown_state(name) == DisplayedState::ACTIVE
}
