//! A causal trace: the messages, timers and log lines of a run, each with the events that led to it.
//! Recording one has no effect on the run.

mod record;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::ExitReason;
use super::network::dns::DnsAnswer;
use crate::base::logfmt::LogLine;
use crate::base::time::Instant;
use crate::dskit::memberlist::{Address, MemberState, MemberUpdate};
use crate::dskit::ring::InstanceState;

#[derive(Debug, Clone)]
pub struct Trace {
    /// Every event comes after its causes. Other than that, they aren't strictly ordered by time.
    pub events: Vec<TraceEvent>,
    pub start: Instant,
    pub end: Instant,
    /// The pods' names, by index.
    pub pod_names: Vec<Arc<str>>,
}

#[derive(Debug, Clone)]
pub struct TraceEvent {
    /// For a message, when it was sent.
    pub at: Instant,
    /// Where it happened. For a message from DNS or the store, the receiver.
    pub pod: u32,
    pub kind: TraceKind,
    /// The indices of the events that directly led to this one.
    pub causes: Vec<usize>,
}

#[derive(Debug, Clone)]
pub enum TraceKind {
    Message(TracedMessage),
    /// A timer that had an effect. It ran since its first cause.
    Timeout,
    Log {
        line: Arc<LogLine>,
        topic: LogTopic,
    },
    /// The pod's memberlist changed its mind about the pod `about`.
    Belief {
        about: u32,
        from: Option<MemberState>,
        to: MemberState,
        incarnation: u32,
    },
    /// A suspicion's countdown starts, or a confirmation shortens it.
    Countdown {
        about: u32,
        deadline: Instant,
    },
    /// An entry changed its state in the pod's copy of the ingesters' ring.
    RingEntry {
        id: Arc<str>,
        state: InstanceState,
    },
    Process(ProcessChange),
}

/// A message, or one part of a packet. Each member update in a packet is an event of its own, because it has
/// other causes than the ping that it rides on.
#[derive(Debug, Clone)]
pub struct TracedMessage {
    /// The ID in the journal, which the parts of a packet share. `None` to and from DNS and the store.
    pub id: Option<u64>,
    pub from: Peer,
    pub to: Peer,
    pub content: MessageContent,
    /// `None` if it couldn't be delivered.
    pub arrives_at: Option<Instant>,
    /// When the receiver handled it, if it has.
    pub read_at: Option<Instant>,
    /// Whether it arrived while the receiver was paused.
    pub has_waited: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Peer {
    Dns,
    /// Consul or etcd.
    Store,
    Pod(u32),
    /// An address that no pod has.
    Unknown(Address),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MessageContent {
    /// `requester` is the pod that asked for an indirect ping.
    Ping {
        requester: Option<u32>,
    },
    IndirectPing,
    Ack,
    Nack,
    Update(MemberUpdate),
    /// Ring updates, and announcements of new members.
    Gossip,
    /// The followed heartbeat, on its way to a pod that doesn't have it yet.
    Heartbeat {
        id: Arc<str>,
        first_sent_at: Instant,
    },
    Exchange {
        is_reply: bool,
    },
    Lookup,
    LookupAnswer(DnsAnswer),
    StoreRequest {
        is_write: bool,
    },
    StoreAnswer,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogTopic {
    ProbeFailed {
        about: u32,
    },
    MarkedDead {
        about: u32,
    },
    Refuted,
    /// A step of joining.
    Join,
    /// The last line of the fast-join, of the join at startup, or of a rejoin.
    JoinResult {
        is_fast: bool,
    },
    Other,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcessChange {
    /// It ran when the trace began.
    WasRunning,
    Started,
    Exited(ExitReason),
    Paused,
    Resumed,
    Ready,
}

impl Trace {
    /// The indices of these events, and of everything that led to them.
    pub fn with_causes(&self, indices: impl IntoIterator<Item = usize>) -> BTreeSet<usize> {
        let (mut found, mut pending) = (BTreeSet::new(), indices.into_iter().collect::<Vec<_>>());
        while let Some(index) = pending.pop() {
            if found.insert(index) {
                pending.extend(&self.events[index].causes);
            }
        }
        found
    }

    /// The indices of the beliefs about a pod that others adopted from a message.
    pub fn hearsay(&self, subject: u32) -> impl Iterator<Item = usize> {
        self.find(move |event| {
            matches!(event.kind, TraceKind::Belief { about, .. } if about == subject)
                && event.causes.iter().all(|cause| self.events[*cause].message().is_some())
        })
    }

    /// The indices of the events that match.
    pub fn find(&self, matches: impl Fn(&TraceEvent) -> bool) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.events.len()).filter(move |index| matches(&self.events[*index]))
    }
}

impl TraceEvent {
    pub const fn message(&self) -> Option<&TracedMessage> {
        match &self.kind {
            TraceKind::Message(message) => Some(message),
            _ => None,
        }
    }

    pub fn log_line(&self) -> Option<(&LogLine, LogTopic)> {
        match &self.kind {
            TraceKind::Log { line, topic } => Some((line, *topic)),
            _ => None,
        }
    }
}
