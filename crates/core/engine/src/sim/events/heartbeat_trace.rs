//! Traces how one heartbeat spreads through the cluster, by recording the sender from which each pod received
//! it.

use super::journal::TracedHeartbeat;
use crate::base::time::Instant;
use crate::dskit::kv::{Batch, MemberlistKv, MessageRegistry};
use crate::dskit::memberlist::{Delegate, PushPull};

/// The message that brought the traced heartbeat to a pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeartbeatDelivery {
    /// The message's ID.
    pub id: u64,
    /// The index of the sending pod.
    pub from: u32,
    /// The index of the receiving pod.
    pub to: u32,
    /// When the receiving pod processed the message. This is later than the arrival time if the pod was
    /// paused.
    pub heard: Instant,
}

/// The part of a network message that carries ring updates.
#[derive(Clone, Copy)]
pub(crate) enum GossipPayload<'a> {
    Packet(Option<&'a Batch>),
    /// The request or the reply of a full state exchange.
    Exchange(&'a FullState),
}

pub(crate) type FullState = PushPull<<MemberlistKv as Delegate>::State>;

impl GossipPayload<'_> {
    /// Whether the payload contains `heartbeat`, or a later heartbeat of the same instance.
    pub(crate) fn contains(self, heartbeat: &TracedHeartbeat, registry: &MessageRegistry) -> bool {
        match self {
            Self::Packet(batch) => batch.is_some_and(|batch| {
                batch
                    .messages_about(&heartbeat.id, registry)
                    .any(|message| heartbeat.is_contained_in(message))
            }),
            Self::Exchange(state) => state
                .user_state
                .iter()
                .flat_map(|messages| messages.iter())
                .any(|message| heartbeat.is_contained_in(message)),
        }
    }
}
