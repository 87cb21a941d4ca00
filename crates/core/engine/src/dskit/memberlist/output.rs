//! The timers, actions and events that a memberlist node returns to its caller.

use super::{Address, Delegate, MemberState, NodeName, Packet, Zone};
use crate::base::time::Instant;

/// The timers of a node. They are never cancelled; the node recognises an obsolete timer by its fields and
/// ignores it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberlistTimer {
    /// Time for the next probe.
    Probe,
    /// The direct ping took too long.
    ProbeTimeout {
        seq_no: u32,
    },
    /// The probe's deadline has passed. Without an ack, the target becomes suspect.
    ProbeVerdict {
        seq_no: u32,
    },
    /// The ping on behalf of another node took too long.
    NackTimeout {
        /// Sequence number of that ping.
        seq_no: u32,
    },
    Gossip,
    /// The random wait before the first full state exchange is over.
    PushPullStagger,
    /// Time for a full state exchange.
    PushPull,
    /// A suspect's timeout may have expired.
    Suspicion {
        name: NodeName,
        /// When the member became suspect.
        since: Instant,
    },
}

/// An action that a node asks its process to take, or an event that it reports.
pub enum NodeOutput<D: Delegate> {
    Packet {
        to: Address,
        packet: Packet<D::Batch>,
    },
    /// Exchange full state with this node: send [`Memberlist::local_push_pull`](super::Memberlist::local_push_pull)
    /// over a stream, and pass the response to
    /// [`Memberlist::handle_push_pull_reply`](super::Memberlist::handle_push_pull_reply).
    PushPull {
        to: Address,
        name: NodeName,
    },
    /// Call [`Memberlist::handle_timer`](super::Memberlist::handle_timer) at this time.
    Timer {
        at: Instant,
        timer: MemberlistTimer,
    },
    /// The leave message was sent, or there is no other node.
    LeaveDone,
    /// An event to log or display. The caller doesn't have to act on it.
    Note(NodeEvent),
}

/// An event that memberlist logs, or a state change that diagrams show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeEvent {
    /// Logged as `Suspect {name} has failed, no acks received`.
    ProbeFailed { name: NodeName },
    /// Logged as `Marking {name} as failed, suspect timeout reached ({confirmations} peer confirmations)`.
    MarkingFailed { name: NodeName, confirmations: u32 },
    /// Logged as `Refuting a suspect message (from: {from})`.
    RefutingSuspect { from: NodeName },
    /// Logged as `Refuting a dead message (from: {from})`.
    RefutingDead { from: NodeName },
    /// Logged as `Refuting an alive message for {name}`: a message had wrong details about this node.
    RefutingAlive {
        name: NodeName,
        /// The address in the alive message.
        theirs: Address,
    },
    /// Logged as `Conflicting address for {name}. Mine: {mine} Theirs: {theirs} Old state: {old_state}`: the message was dropped.
    ConflictingAddress { name: NodeName, mine: Address, theirs: Address, old_state: MemberState },
    /// Logged as `Updating address for left or failed node {name} from {from} to {to}`.
    UpdatingAddress { name: NodeName, from: Address, to: Address },
    /// Logged as `Got ping for unexpected node '{target}'`.
    UnexpectedPing {
        target: NodeName,
        /// Sender of the ping.
        from: Address,
    },
    /// A member's state changed; a new member has no `from`. Not logged.
    StateChanged { name: NodeName, from: Option<MemberState>, to: MemberState },
    /// A dead member, or one that left, was dropped from the member table. Not logged.
    Reaped { name: NodeName },
    /// Logged as `memberlist zone-aware routing is skipped because a zone has no alive bridge`.
    ZoneWithoutBridge {
        /// The first zone that has no alive bridge.
        zone: Zone,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timer_takes_16_bytes() {
        assert_eq!(size_of::<MemberlistTimer>(), 16);
    }
}
