//! The messages and packets that memberlist nodes exchange, and their sizes on the wire.

use std::fmt;
use std::sync::Arc;

/// A node's name, which the simulation interns as a number because only equality matters. Real memberlist
/// sends a string.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeName(pub u32);

/// An availability zone's name, interned by the simulation. 0 is the empty name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Zone(pub u16);

/// Address of a node: IPv4 and port.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Address {
    /// The four octets, most significant first.
    pub ip: u32,
    pub port: u16,
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", std::net::Ipv4Addr::from(self.ip), self.port)
    }
}

/// A node's metadata for zone-aware routing. Nodes without metadata have the default.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct NodeMeta {
    pub zone: Zone,
    pub role: NodeRole,
}

/// A node's role in zone-aware routing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum NodeRole {
    /// Only talks to nodes in its zone.
    #[default]
    Member,
    /// Also talks to bridges of other zones.
    Bridge,
}

/// The states of a member (memberlist state.go).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MemberState {
    Alive,
    /// Did not answer a probe.
    Suspect,
    /// Did not answer for the whole suspicion timeout.
    Dead,
    /// Left the cluster gracefully.
    Left,
}

/// A probe message, which is the part of a packet that is handled immediately (memberlist net.go).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProbeMessage {
    /// Asks `target` for an ack. Nodes with other names ignore it.
    Ping {
        /// Matches an ack to its ping.
        seq_no: u32,
        target: NodeName,
    },
    /// Asks the receiver to ping `target`.
    IndirectPing {
        /// The requesting node's sequence number.
        seq_no: u32,
        target: NodeName,
        address: Address,
    },
    /// The pinged node is alive.
    Ack {
        /// Sequence number of the ping.
        seq_no: u32,
    },
    /// The receiver of an indirect ping has pinged the target, but got no ack in time.
    Nack {
        /// The sequence number of the `IndirectPing`.
        seq_no: u32,
    },
}

/// A gossiped message about a member's state: memberlist's `alive`, `suspect` or `dead`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberUpdate {
    /// `name` is alive at `address`.
    Alive {
        name: NodeName,
        address: Address,
        /// Increases with each of the node's announcements.
        incarnation: u32,
        meta: NodeMeta,
    },
    /// `from` got no answer from `name`.
    Suspect {
        name: NodeName,
        /// The incarnation that is suspected.
        incarnation: u32,
        /// The node that suspects it.
        from: NodeName,
    },
    /// `name` is dead or, if `from` is `name` itself, has left.
    Dead {
        name: NodeName,
        /// The incarnation that is dead.
        incarnation: u32,
        /// The node that declares it dead.
        from: NodeName,
    },
}

/// The fields of `MemberUpdate::Alive`, as a type that can be passed to a function.
#[derive(Debug, Clone, Copy)]
pub(super) struct AliveMessage {
    pub(super) name: NodeName,
    pub(super) address: Address,
    pub(super) incarnation: u32,
    pub(super) meta: NodeMeta,
}

impl MemberUpdate {
    /// The member that the update is about.
    pub const fn name(&self) -> NodeName {
        match *self {
            Self::Alive { name, .. } | Self::Suspect { name, .. } | Self::Dead { name, .. } => name,
        }
    }

    /// Approximate size on the wire.
    pub(super) fn size(&self) -> usize {
        match self {
            Self::Alive { meta, .. } => ALIVE_BYTES + meta.size(),
            Self::Suspect { .. } | Self::Dead { .. } => SUSPECT_OR_DEAD_BYTES,
        }
    }
}

impl ProbeMessage {
    /// Approximate size on the wire.
    pub(super) const fn size(&self) -> usize {
        match self {
            Self::Ping { .. } => PING_BYTES,
            Self::IndirectPing { .. } => INDIRECT_PING_BYTES,
            Self::Ack { .. } => ACK_BYTES,
            Self::Nack { .. } => NACK_BYTES,
        }
    }
}

impl NodeMeta {
    fn size(self) -> usize {
        // A version, a role, a length, and the zone's name.
        if self == Self::default() { 0 } else { 3 + "zone-a".len() }
    }
}

// The sizes of MessagePack maps with memberlist's field names, assuming typical Loki node names, small
// numbers and IPv4 addresses.
const NAME_BYTES: usize = 1 + "ingester-0-1a2b3c4d".len();
const ALIVE_BYTES: usize = 55 + NAME_BYTES;
const SUSPECT_OR_DEAD_BYTES: usize = 25 + 2 * NAME_BYTES;
const PING_BYTES: usize = 57 + 2 * NAME_BYTES;
const INDIRECT_PING_BYTES: usize = 83 + 2 * NAME_BYTES;
const ACK_BYTES: usize = 20;
const NACK_BYTES: usize = 11;

/// The size of a packet's compound header. It and the two per-message overheads below come from memberlist
/// net.go:79-81.
pub(super) const COMPOUND_HEADER_OVERHEAD: usize = 2;
pub(super) const COMPOUND_OVERHEAD: usize = 2;
pub(super) const USER_MSG_OVERHEAD: usize = 1;

/// The key under which a member update is queued; a newer update with the same key replaces it. memberlist
/// uses the member's name or, for refutations, the node's own IP as text (memberlist state.go:947).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BroadcastKey {
    Name(NodeName),
    Ip(u32),
}

impl BroadcastKey {
    /// The message's name in the broadcast queue.
    pub(super) fn queue_name(self) -> u64 {
        match self {
            Self::Name(NodeName(number)) => 1 << 32 | u64::from(number),
            Self::Ip(ip) => 2 << 32 | u64::from(ip),
        }
    }
}

/// The content of one packet: an optional probe message, then the queued messages that fit, with memberlist's
/// own before the delegate's.
#[derive(Debug, Clone, PartialEq)]
pub struct Packet<B> {
    /// The probe message, such as a ping or an ack, which is handled before the rest of the packet.
    pub head: Option<ProbeMessage>,
    /// Member updates: `alive`, `suspect` and `dead` messages.
    pub rumours: Vec<MemberUpdate>,
    /// The delegate's messages, which are ring updates.
    pub batch: Option<B>,
    /// Approximate size on the wire.
    pub bytes: u32,
}

/// One member in a full state exchange.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PushNodeState {
    pub name: NodeName,
    pub address: Address,
    pub meta: NodeMeta,
    /// The incarnation that the state belongs to.
    pub incarnation: u32,
    /// The member's state, as the sender sees it.
    pub state: MemberState,
}

/// A node's full state, as sent over a TCP stream in a push/pull exchange.
#[derive(Debug, Clone)]
pub struct PushPull<S> {
    /// The sender's whole member table.
    pub nodes: Arc<[PushNodeState]>,
    /// The delegate's full state; `None` if it has none.
    pub user_state: Option<S>,
    /// Whether the sender is joining.
    pub join: bool,
}
