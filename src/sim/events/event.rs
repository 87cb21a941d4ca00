use std::sync::Arc;

use crate::dskit::kv::MemberlistKv;
use crate::dskit::lifecycle;
use crate::dskit::memberlist::{self, Address, Delegate, Packet, PushPull};
use crate::dskit::ring::Desc;

/// A scheduled event, and the pod it is for.
#[derive(Debug, Clone)]
pub struct Event {
    /// The pod, or [`WORLD`] if the event concerns no single pod.
    pub pod: u32,
    /// The process that it is for, so that a restarted process does not get events of its predecessor. 0 is for the
    /// pod, whatever runs in it.
    pub epoch: u32,
    pub what: EventKind,
}

/// Takes the place of a pod's number in events that concern no single pod.
pub(crate) const WORLD: u32 = u32::MAX;

/// Kinds of events. Large ones are boxed to keep scheduling cheap.
#[derive(Debug, Clone)]
pub enum EventKind {
    /// The process has read its configuration.
    Begin,
    /// The process has built its modules.
    Modules,
    Terminate,
    /// A timer of memberlist.
    Swim(memberlist::Timer),
    /// A packet arrives.
    Packet(Box<Arrival>),
    /// Another process opens a stream.
    StreamIn(Box<StreamIn>),
    /// The answer on an own stream arrives.
    StreamBack(Box<StreamBack>),
    /// An own stream fails.
    StreamFailed {
        exchange: u32,
        error: StreamError,
    },
    /// The connection for a packet fails.
    WriteFailed {
        to: Address,
    },
    Lifecycler {
        /// Which of the process's rings.
        ring: u8,
        timer: lifecycle::Timer,
    },
    /// The next try of a compare-and-swap.
    Cas {
        run: u32,
    },
    /// A central store's answer to a read.
    CentralRead {
        run: u32,
        /// The version, and the ring; nothing if the store did not answer.
        answer: Option<Box<(u64, Option<Arc<Desc>>)>>,
    },
    /// A central store's answer to a write.
    CentralWritten {
        run: u32,
        /// Whether it was written; nothing if the store did not answer.
        written: Option<bool>,
    },
    /// A central store tells a watcher of a change.
    CentralNotice {
        /// Which of the process's rings.
        ring: u8,
        desc: Arc<Desc>,
    },
    /// A wait during the join is over.
    Join {
        token: u32,
    },
    /// Time to join once more.
    Rejoin,
    /// A flush is over.
    Flushed {
        /// Which of the process's rings.
        ring: u8,
    },
    /// A compactor checks which one should compact.
    LeaderPoll,
    /// A module's own ending is over.
    ModuleStopped {
        module: u8,
    },
    /// Checks whether the own messages are sent.
    LeavePoll,
    /// Sending the leave message took too long.
    LeaveTimeout,
    /// The write-ahead log is read.
    WalReplayed,
    /// A push is at an ingester.
    PushIn(Box<PushIn>),
    /// An ingester's answer to a push.
    PushBack {
        push: u32,
        /// Which of its ingesters.
        instance: u32,
        /// Its error, if any.
        error: Option<Arc<str>>,
    },
    /// A query is at an ingester.
    QueryIn {
        query: u32,
        /// Which of its ingesters.
        instance: u32,
        from: u32,
        /// The run of that pod, as a restarted process must not get the answer.
        from_epoch: u32,
    },
    /// An ingester's answer to a query.
    QueryBack {
        query: u32,
        /// Which of its ingesters.
        instance: u32,
        ok: bool,
    },
    /// The pod's container starts.
    Start,
    /// Its orchestrator asks whether it is ready.
    Probe,
    /// Its termination grace period is over.
    GraceOver,
    /// A command's time has come.
    Command(u32),
    /// The next push of the workload.
    Push,
    /// The next query of the workload.
    Query,
    /// A rollout checks whether it can continue.
    Rollout(u32),
}

/// A packet with its sender.
#[derive(Debug, Clone)]
pub struct Arrival {
    pub id: u64,
    /// Which pod sent it.
    pub sender: u32,
    /// The sender's address, as the packet says.
    pub from: Address,
    pub packet: Packet<<MemberlistKv as Delegate>::Batch>,
}

/// A stream's first half.
#[derive(Debug, Clone)]
pub struct StreamIn {
    pub id: u64,
    /// Which pod opened it.
    pub sender: u32,
    /// The run of that pod, as a restarted process must not get the answer.
    pub epoch: u32,
    pub exchange: u32,
    /// The full state of the sender.
    pub state: PushPull<<MemberlistKv as Delegate>::State>,
}

/// A stream's second half.
#[derive(Debug, Clone)]
pub struct StreamBack {
    pub id: u64,
    /// The number that it was opened with.
    pub exchange: u32,
    /// The full state of the other side before the merge.
    pub state: PushPull<<MemberlistKv as Delegate>::State>,
}

/// Why a stream failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StreamError {
    Refused,
    /// The connection attempt gets no answer.
    DialTimeout,
    /// The connection was opened, but no answer comes.
    ReadTimeout,
    /// The other side closed it: it belongs to another cluster.
    Closed,
}

/// A push on its way to one ingester.
#[derive(Debug, Clone)]
pub struct PushIn {
    /// Its number at the distributor.
    pub push: u32,
    pub from: u32,
    /// The run of that pod, as a restarted process must not get the answer.
    pub from_epoch: u32,
    /// Which of the push's ingesters this is.
    pub instance: u32,
    /// The records of what is pushed to it.
    pub records: Arc<[u32]>,
}

impl EventKind {
    /// The number of the message that arrives, if one does.
    pub fn message(&self) -> Option<u64> {
        match self {
            Self::Packet(arrival) => Some(arrival.id),
            Self::StreamIn(stream) => Some(stream.id),
            Self::StreamBack(back) => Some(back.id),
            _ => None,
        }
    }
}

impl StreamError {
    /// The error as Go words it.
    pub fn text(self, to: Address) -> String {
        match self {
            Self::Refused => format!("dial tcp {to}: connect: connection refused"),
            Self::DialTimeout => format!("dial tcp {to}: i/o timeout"),
            Self::ReadTimeout => format!("read tcp {to}: i/o timeout"),
            Self::Closed => "EOF".into(),
        }
    }
}
