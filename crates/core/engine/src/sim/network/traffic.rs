//! Counts the memberlist messages and bytes that the cluster sends.

use crate::dskit::kv::KvSnapshot;
use crate::dskit::memberlist::{ProbeMessage, PushPull};

/// Counts every message sent since the start, by kind, whether or not it arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    totals_by_kind: [TrafficTotals; MessageKind::ALL.len()],
    /// The total over all kinds.
    message_count: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TrafficTotals {
    /// Packets, plus the requests and replies of full state exchanges.
    pub messages: u64,
    /// The approximate size on the wire.
    pub bytes: u64,
}

/// The kinds of messages between memberlist nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MessageKind {
    Ping,
    Ack,
    /// Asks another node to ping the target.
    IndirectPing,
    /// Reports that the target did not respond.
    Nack,
    Gossip,
    /// The request or the reply of a full state exchange, over a stream.
    PushPull,
}

impl Traffic {
    pub fn totals_for(&self, kind: MessageKind) -> TrafficTotals {
        self.totals_by_kind[kind as usize]
    }

    /// The total of all kinds.
    pub fn total(&self) -> TrafficTotals {
        self.totals_by_kind.iter().fold(TrafficTotals::default(), |sum, totals| TrafficTotals {
            messages: sum.messages + totals.messages,
            bytes: sum.bytes + totals.bytes,
        })
    }

    /// Counts a message, and returns its zero-based ID.
    #[inline]
    pub(crate) fn record(&mut self, kind: MessageKind, bytes: u32) -> u64 {
        let id = self.message_count;
        self.message_count += 1;
        let totals = &mut self.totals_by_kind[kind as usize];
        totals.messages += 1;
        totals.bytes += u64::from(bytes);
        id
    }

    /// How many messages have been sent, which is also the ID of the next one.
    #[inline]
    pub fn message_count(&self) -> u64 {
        self.message_count
    }
}

impl MessageKind {
    pub const ALL: [Self; 6] =
        [Self::Ping, Self::Ack, Self::IndirectPing, Self::Nack, Self::Gossip, Self::PushPull];

    /// The kind of a packet, given its probe message. A packet without a probe message is gossip.
    pub const fn from_probe(probe: Option<ProbeMessage>) -> Self {
        match probe {
            None => Self::Gossip,
            Some(ProbeMessage::Ping { .. }) => Self::Ping,
            Some(ProbeMessage::IndirectPing { .. }) => Self::IndirectPing,
            Some(ProbeMessage::Ack { .. }) => Self::Ack,
            Some(ProbeMessage::Nack { .. }) => Self::Nack,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Ping => "ping",
            Self::Ack => "ack",
            Self::IndirectPing => "indirect ping",
            Self::Nack => "nack",
            Self::Gossip => "gossip",
            Self::PushPull => "push/pull",
        }
    }
}

/// The approximate wire size of the request or the reply of a full state exchange.
pub(crate) fn push_pull_bytes(state: &PushPull<KvSnapshot>) -> u32 {
    /// The size of one member's state: a MessagePack map of seven fields, with a typical Loki node name and
    /// an IPv4 address.
    const MEMBER_BYTES: usize = 82;

    let bytes =
        state.nodes.len() * MEMBER_BYTES + state.user_state.as_ref().map_or(0, KvSnapshot::wire_bytes);
    u32::try_from(bytes).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_ids_are_sequential_across_kinds_and_totals_are_per_kind() {
        let mut traffic = Traffic::default();
        let kinds = [MessageKind::Ping, MessageKind::Gossip, MessageKind::Ping];
        assert_eq!(kinds.map(|kind| traffic.record(kind, 10)), [0, 1, 2]);
        assert_eq!(traffic.totals_for(MessageKind::Ping), TrafficTotals { messages: 2, bytes: 20 });
        assert_eq!(traffic.total(), TrafficTotals { messages: 3, bytes: 30 });
    }
}
