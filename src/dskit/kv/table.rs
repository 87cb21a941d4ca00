use std::sync::{Arc, OnceLock};

use super::message::KvMessage;

/// Messages by their numbers. A place is filled once, so queues and packets can read their messages at any later time; to
/// give a number again takes a new table.
#[derive(Debug)]
pub(super) struct Table {
    pub(super) places: Box<[OnceLock<Arc<KvMessage>>]>,
    /// Whether its numbers mean the same to all nodes.
    pub(super) is_common: bool,
}

impl Table {
    #[inline]
    pub(super) fn get(&self, number: u32) -> Option<&Arc<KvMessage>> {
        self.places.get(number as usize)?.get()
    }

    /// The size of a message.
    #[inline]
    pub(super) fn bytes(&self, number: u32) -> usize {
        self.get(number).map_or(0, |message| message.bytes)
    }

    /// All numbers are below this.
    pub(super) fn len(&self) -> usize {
        self.places.len()
    }
}
