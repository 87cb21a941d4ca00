//! How the heartbeat that is followed spreads: who has heard it from whom.

use super::journal::Heartbeat;
use crate::base::time::Instant;
use crate::dskit::kv::{Batch, MemberlistKv, Updates};
use crate::dskit::memberlist::{Delegate, PushPull};

/// The message that brought the followed heartbeat to a pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct News {
    /// The message's number.
    pub id: u64,
    pub from: u32,
    pub to: u32,
    /// When the pod took it in: later than it arrived if the pod was paused.
    pub heard: Instant,
}

/// What brings a process messages about rings.
#[derive(Clone, Copy)]
pub(crate) enum Carrier<'a> {
    Packet(Option<&'a Batch>),
    /// One half of a full exchange.
    Exchange(&'a Everything),
}

pub(crate) type Everything = PushPull<<MemberlistKv as Delegate>::State>;

impl Carrier<'_> {
    /// Whether it has this heartbeat or a later one.
    pub(crate) fn has(self, heartbeat: &Heartbeat, updates: &Updates) -> bool {
        match self {
            Self::Packet(batch) => {
                batch.is_some_and(|batch| batch.about(&heartbeat.id, updates).any(|one| heartbeat.is_in(one)))
            }
            Self::Exchange(half) => {
                half.user_state.iter().flat_map(|all| all.iter()).any(|one| heartbeat.is_in(one))
            }
        }
    }
}
