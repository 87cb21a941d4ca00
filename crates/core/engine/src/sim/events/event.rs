//! The events that the scheduler delivers to pods and processes, and their payloads.

use std::sync::Arc;

use crate::dskit::kv::MemberlistKv;
use crate::dskit::lifecycle;
use crate::dskit::memberlist::{self, Address, Delegate, Packet, PushPull};
use crate::dskit::ring::Desc;

/// A scheduled event, and the pod it is for.
#[derive(Debug, Clone)]
pub struct Event {
    /// The index of the target pod, or [`WORLD_POD_INDEX`] if the event concerns no single pod.
    pub pod: u32,
    /// Identifies the pod's process, so that a restarted process does not get its predecessor's events. An
    /// epoch of 0 addresses the pod itself, whichever process runs in it. A `Query` has no pod, and counts its
    /// failed tries here.
    pub epoch: u32,
    /// The kind of event, with its payload.
    pub what: EventKind,
}

/// The pod index of events that concern no single pod.
pub(crate) const WORLD_POD_INDEX: u32 = u32::MAX;

/// Kinds of events. Large ones are boxed to keep scheduling cheap.
#[derive(Debug, Clone)]
pub enum EventKind {
    /// The process has read its configuration.
    Begin,
    /// The process has built its modules.
    Modules,
    /// The process receives SIGTERM.
    Terminate,
    /// A memberlist timer fires.
    Swim(memberlist::MemberlistTimer),
    /// A packet arrives.
    Packet(Box<PacketArrival>),
    /// A push/pull request arrives on a TCP stream that another process opened.
    StreamIn(Box<StreamRequest>),
    /// The push/pull response arrives on a TCP stream that this process opened.
    StreamBack(Box<StreamReply>),
    /// A TCP stream that this process opened fails. `exchange` is the ID of its push/pull exchange.
    StreamFailed { exchange: u32, error: StreamError },
    /// Sending a packet to `to` fails, because the connection can't be opened.
    WriteFailed { to: Address },
    /// A lifecycler's timer fires.
    Lifecycler {
        /// The index of the ring in the process.
        ring: u8,
        timer: lifecycle::LifecyclerTimer,
    },
    /// The next attempt of a compare-and-swap.
    Cas {
        /// The ID of the compare-and-swap operation.
        run: u32,
    },
    /// The central store's response to a read.
    CentralRead {
        /// The ID of the compare-and-swap operation.
        run: u32,
        /// The version and the ring, or `None` if the store did not respond.
        answer: Option<Box<(u64, Option<Arc<Desc>>)>>,
    },
    /// The central store's response to a write.
    CentralWritten {
        /// The ID of the compare-and-swap operation.
        run: u32,
        /// Whether the write succeeded, or `None` if the store did not respond.
        written: Option<bool>,
    },
    /// The central store notifies a watcher of a change.
    CentralNotice {
        /// The index of the ring in the process.
        ring: u8,
        desc: Arc<Desc>,
    },
    /// A delay during the memberlist join ends. `token` is the joiner's ID for that delay, not a ring token.
    Join { token: u32 },
    /// The rejoin interval has elapsed.
    Rejoin,
    /// A flush has finished.
    Flushed {
        /// The index of the ring in the process.
        ring: u8,
    },
    /// A compactor checks whether it is the leader.
    LeaderPoll,
    /// The module with this index has finished stopping.
    ModuleStopped { module: u8 },
    /// A leaving process checks whether its local broadcasts have been sent.
    LeavePoll,
    /// Sending the leave message took too long.
    LeaveTimeout,
    /// The write-ahead log has been replayed.
    WalReplayed,
    /// A push request arrives at an ingester.
    PushIn(Box<IngesterPush>),
    /// An ingester's response to a push.
    PushBack {
        /// The push's ID at the distributor.
        push: u32,
        /// The index of the ingester among those that the push went to.
        instance: u32,
        error: Option<Arc<str>>,
    },
    /// A query arrives at an ingester.
    QueryIn {
        /// The query's ID at the querier.
        query: u32,
        /// The index of the ingester among those that the query went to.
        instance: u32,
        /// The index of the querier's pod.
        from: u32,
        /// The sender's epoch, so that a restarted process does not get the response.
        from_epoch: u32,
    },
    /// An ingester's response to a query.
    QueryBack {
        /// The query's ID at the querier.
        query: u32,
        /// The index of the ingester among those that the query went to.
        instance: u32,
        ok: bool,
    },
    /// The pod's container starts.
    Start,
    /// The orchestrator probes the pod's readiness. Without a pod, the simulation checks on its lasting faults.
    Probe,
    /// The pod's termination grace period ends.
    GraceOver,
    /// The command with this index is due.
    Command(u32),
    /// The simulated clients send their next push.
    Push,
    /// The simulated clients send their next query.
    Query,
    /// The rollout with this index checks whether it can continue.
    Rollout(u32),
}

/// A packet with its sender.
#[derive(Debug, Clone)]
pub struct PacketArrival {
    /// The message ID, by which a command can drop or delay the packet.
    pub id: u64,
    /// The index of the sending pod.
    pub sender: u32,
    /// The sender's address, as stated in the packet.
    pub from: Address,
    pub packet: Packet<<MemberlistKv as Delegate>::Batch>,
}

/// The request of a push/pull exchange.
#[derive(Debug, Clone)]
pub struct StreamRequest {
    /// The message ID, by which a command can drop or delay the request.
    pub id: u64,
    /// The index of the pod that opened the stream.
    pub sender: u32,
    /// The sender's epoch, so that a restarted process does not get the reply.
    pub epoch: u32,
    /// The ID that matches the reply to this request.
    pub exchange: u32,
    /// The full state of the sender.
    pub state: PushPull<<MemberlistKv as Delegate>::State>,
}

/// The reply of a push/pull exchange.
#[derive(Debug, Clone)]
pub struct StreamReply {
    /// The message ID, by which a command can drop or delay the reply.
    pub id: u64,
    /// The exchange ID from the request.
    pub exchange: u32,
    /// The full state of the responder, from before it merged the request.
    pub state: PushPull<<MemberlistKv as Delegate>::State>,
}

/// Why a stream failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StreamError {
    /// The connection is refused.
    Refused,
    /// The connection attempt gets no response.
    DialTimeout,
    /// The connection was opened, but no reply comes.
    ReadTimeout,
    /// The other side closed the stream because it belongs to another cluster.
    Closed,
}

/// A push on its way to one ingester.
#[derive(Debug, Clone)]
pub struct IngesterPush {
    /// The push's ID at the distributor.
    pub push: u32,
    /// The index of the distributor's pod.
    pub from: u32,
    /// The sender's epoch, so that a restarted process does not get the response.
    pub from_epoch: u32,
    /// The index of the ingester among those that the push goes to.
    pub instance: u32,
    /// The `Ledger` indices of the records that this ingester receives.
    pub records: Arc<[u32]>,
}

impl EventKind {
    /// The ID of the arriving message, if this event delivers one.
    pub fn message_id(&self) -> Option<u64> {
        match self {
            Self::Packet(arrival) => Some(arrival.id),
            Self::StreamIn(request) => Some(request.id),
            Self::StreamBack(reply) => Some(reply.id),
            _ => None,
        }
    }
}

impl StreamError {
    /// The error message that Go produces.
    pub(crate) fn go_message(self, to: Address) -> String {
        match self {
            Self::Refused => format!("dial tcp {to}: connect: connection refused"),
            Self::DialTimeout => format!("dial tcp {to}: i/o timeout"),
            Self::ReadTimeout => format!("read tcp {to}: i/o timeout"),
            Self::Closed => "EOF".into(),
        }
    }
}
