//! `MessageTable`: the lookup from message numbers to ring messages.

use std::sync::{Arc, OnceLock};

use super::message::KvMessage;

/// Maps numbers to messages. Each slot is written once, so queues and packets can read their messages at any
/// later time. Reusing a number requires a new table.
#[derive(Debug)]
pub(super) struct MessageTable {
    pub(super) slots: Box<[OnceLock<Arc<KvMessage>>]>,
    /// Whether the table is shared by all nodes, so that its numbers mean the same everywhere.
    pub(super) is_shared: bool,
}

impl MessageTable {
    #[inline]
    pub(super) fn get(&self, number: u32) -> Option<&Arc<KvMessage>> {
        self.slots.get(number as usize)?.get()
    }

    /// The wire size of a message.
    #[inline]
    pub(super) fn message_bytes(&self, number: u32) -> usize {
        self.get(number).map_or(0, |message| message.bytes)
    }

    /// An exclusive upper bound on the message numbers.
    pub(super) fn len(&self) -> usize {
        self.slots.len()
    }
}
