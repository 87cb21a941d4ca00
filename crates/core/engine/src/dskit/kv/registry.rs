//! Assigns numbers to ring messages. Queues and packets hold only these numbers, and nodes use them to
//! remember which messages they have seen.

use std::sync::{Arc, OnceLock};

use litemap::LiteMap;

use super::message::{Key, KvMessage};
use super::round_payload::PayloadPool;
use super::shared_entry::id_hash_byte;
use super::table::MessageTable;
use crate::base::bit_set::BitSet;

/// Allocates and recycles message numbers. All nodes of a simulated cluster share one registry, which each
/// borrows while it handles an event. A standalone node has its own.
#[derive(Debug, Clone)]
pub struct MessageRegistry {
    pub(super) table: Arc<MessageTable>,
    /// The unused numbers in descending order, so that the lowest is popped first.
    free_numbers: Vec<u32>,
    /// The metadata of each message, by number. Most receivers need nothing else.
    pub(super) metas: Vec<MessageMeta>,
    /// For each queue name (see `MessageDigest::queue_name`), the number of one message with that name.
    numbers_by_name: LiteMap<u64, u32>,
    /// Disables deduplication, so that nodes handle every copy of a message in turn. This is slower and gives
    /// the same results.
    pub looks_at_all: bool,
    pub(super) scratch: ScratchBuffers,
}

/// Scratch buffers for the node that is handling an event. They stay in the CPU cache because all nodes use
/// them.
#[derive(Debug, Clone, Default)]
pub(super) struct ScratchBuffers {
    pub(super) unseen_numbers: Vec<u32>,
    pub(super) payloads: PayloadPool,
}

/// A few bytes of metadata about a message, so that the metadata of all messages fits in the CPU cache.
#[derive(Debug, Clone, Copy)]
pub(super) struct MessageMeta {
    /// The address of the `SharedEntry` if the message has a single entry that has not left, and otherwise 0.
    /// The table keeps that entry alive.
    pub(super) entry_addr: usize,
    /// The entry's index in the sender's ring.
    pub(super) index_hint: u32,
    /// The entry's heartbeat, in seconds after the shared entry's base heartbeat.
    pub(super) heartbeat_offset: i16,
    pub(super) key: Key,
    /// One byte of the first instance's ID hash.
    pub(super) id_hash_byte: u8,
    pub(super) bytes: u32,
    /// The next message with the same name, in a circular list. If there is no other, this is the message's
    /// own number.
    pub(super) next_same_name: u32,
}

/// A number that no message has.
pub(super) const NO_MESSAGE: u32 = 0;

/// A table is replaced when it has fewer free numbers than this, because a node may need several numbers at
/// once.
const MIN_FREE_NUMBERS: usize = 8;

impl MessageMeta {
    const EMPTY: Self = Self {
        entry_addr: 0,
        index_hint: 0,
        heartbeat_offset: 0,
        key: Key(0),
        id_hash_byte: 0,
        bytes: 0,
        next_same_name: NO_MESSAGE,
    };

    fn from_message(message: &KvMessage) -> Self {
        let bytes = u32::try_from(message.bytes).unwrap_or(u32::MAX);
        let id_byte = message.entries.first().map_or(0, |update| id_hash_byte(update.shared.id_hash));
        let mut meta = Self { key: message.key, id_hash_byte: id_byte, bytes, ..Self::EMPTY };
        if let [update] = &*message.entries
            && !update.shared.has_left()
            && let Some(heartbeat_offset) = update.shared.heartbeat_offset(update.heartbeat)
        {
            (meta.entry_addr, meta.index_hint, meta.heartbeat_offset) =
                (Arc::as_ptr(&update.shared).addr(), update.index_hint as u32, heartbeat_offset);
        }
        meta
    }
}

impl MessageRegistry {
    /// Creates the registry that all nodes of a cluster share.
    pub(crate) fn new_shared() -> Self {
        Self::new(true)
    }

    pub(super) fn new(is_shared: bool) -> Self {
        Self {
            table: Arc::new(MessageTable { slots: Box::default(), is_shared }),
            free_numbers: Vec::new(),
            metas: Vec::new(),
            numbers_by_name: LiteMap::new_vec(),
            looks_at_all: false,
            scratch: ScratchBuffers::default(),
        }
    }

    /// Returns a message's number, reusing that of an equal message if there is one. Full state exchanges and
    /// partial merges produce many equal messages.
    pub(crate) fn add(&mut self, mut message: Arc<KvMessage>) -> u32 {
        let name = message.digest.queue_name();
        let is_equal = |number: &u32| {
            self.table.get(*number).is_some_and(|existing| existing.digest.is_same_update(&message.digest))
        };
        if let Some(&first) =
            name.and_then(|name| self.numbers_by_name.get(&name)).filter(|_| !self.looks_at_all)
            && let Some(equal_number) = self.same_name_numbers(first).chain([first]).find(is_equal)
        {
            return equal_number;
        }
        let mut meta = MessageMeta::from_message(&message);
        let number = loop {
            if let Some(&number) = self.free_numbers.last() {
                match self.table.slots[number as usize].set(message) {
                    Ok(()) => break number,
                    // A clone of the cluster, which shares the table, has already filled this slot.
                    Err(rejected_message) => message = rejected_message,
                }
            }
            let mut in_use = BitSet::default();
            (0..self.table.len()).for_each(|number| in_use.insert(number));
            self.free_numbers.iter().for_each(|number| in_use.remove(*number as usize));
            self.retain(&in_use);
        };
        self.free_numbers.pop();
        meta.next_same_name = match name.and_then(|name| self.numbers_by_name.insert(name, number)) {
            Some(other) => std::mem::replace(&mut self.metas[other as usize].next_same_name, number),
            None => number,
        };
        self.metas[number as usize] = meta;
        number
    }

    /// The numbers of the other messages with the same name as `number`.
    fn same_name_numbers(&self, number: u32) -> impl Iterator<Item = u32> {
        let mut current = number;
        std::iter::from_fn(move || {
            current = self.metas[current as usize].next_same_name;
            (current != number).then_some(current)
        })
    }

    /// The wire size of a message.
    #[inline]
    pub(super) fn message_bytes(&self, number: u32) -> usize {
        self.metas[number as usize].bytes as usize
    }

    /// Whether so few numbers are free that it is time to call [`Self::retain`].
    #[inline]
    pub(crate) fn is_full(&self) -> bool {
        self.free_numbers.len() < MIN_FREE_NUMBERS
    }

    /// Frees all messages that are not in `needed`, and makes room for more.
    pub(crate) fn retain(&mut self, needed: &BitSet) {
        let retained_message =
            |number: usize| self.table.get(number as u32).filter(|_| needed.contains(number));
        let retained_numbers = || (0..self.table.len()).filter(|number| retained_message(*number).is_some());
        let retained_count = retained_numbers().count();
        let headroom = retained_count / 2 + 16 * MIN_FREE_NUMBERS;
        let table_len =
            (1 + retained_count + headroom).max(retained_numbers().next_back().unwrap_or_default() + 1);
        let build_slot =
            |number| retained_message(number).cloned().map_or_else(OnceLock::new, OnceLock::from);
        let table =
            MessageTable { slots: (0..table_len).map(build_slot).collect(), is_shared: self.table.is_shared };
        // Only the lowest numbers are handed out, so that the table shrinks again after a burst.
        self.free_numbers.clear();
        self.free_numbers.extend(
            (NO_MESSAGE + 1..table_len as u32).filter(|number| table.get(*number).is_none()).take(headroom),
        );
        self.free_numbers.reverse();
        let mut numbers_by_name = LiteMap::new_vec();
        for (&name, &first) in self.numbers_by_name.iter() {
            let same_name: Vec<_> = self
                .same_name_numbers(first)
                .chain([first])
                .filter(|number| table.get(*number).is_some())
                .collect();
            let Some(mut previous) = same_name.last().copied() else { continue };
            numbers_by_name.insert(name, previous);
            for number in same_name {
                self.metas[std::mem::replace(&mut previous, number) as usize].next_same_name = number;
            }
        }
        self.numbers_by_name = numbers_by_name;
        self.metas.resize(table_len, MessageMeta::EMPTY);
        self.table = Arc::new(table);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::InstanceDesc;

    fn message(id: &str, timestamp: i64) -> Arc<KvMessage> {
        let entry = InstanceDesc { timestamp, ..InstanceDesc::default() };
        Arc::new(KvMessage::new(Key(0), [(id, entry)].into_iter().collect(), 0))
    }

    fn heartbeat(registry: &MessageRegistry, number: u32) -> Option<i64> {
        registry.table.get(number).map(|message| message.digest.precedence / 2)
    }

    #[test]
    fn numbers_of_unneeded_messages_are_reused() {
        let mut registry = MessageRegistry::new_shared();
        let numbers =
            [("a", 1), ("b", 2), ("a", 3)].map(|(id, timestamp)| registry.add(message(id, timestamp)));
        assert_eq!(numbers, [1, 2, 3]);
        assert_eq!(numbers.map(|number| registry.same_name_numbers(number).next()), [Some(3), None, Some(1)]);
        assert_eq!(registry.add(message("a", 1)), 1);
        let mut needed = BitSet::default();
        [2, 3].into_iter().for_each(|number| needed.insert(number));
        let earlier_registry = registry.clone();
        registry.retain(&needed);
        assert_eq!([2, 3].map(|number| registry.same_name_numbers(number).next()), [None; 2]);
        assert_eq!(registry.add(message("b", 4)), 1);
        assert_eq!((heartbeat(&registry, 1), heartbeat(&earlier_registry, 1)), (Some(4), Some(1)));
        assert!(registry.same_name_numbers(1).eq([2]));
    }

    #[test]
    fn cloned_registries_assign_numbers_independently() {
        let mut original = MessageRegistry::new_shared();
        original.add(message("a", 1));
        let mut clone = original.clone();
        assert_eq!((original.add(message("b", 2)), clone.add(message("c", 3))), (2, 2));
        assert_eq!([1, 2].map(|number| heartbeat(&original, number)), [Some(1), Some(2)]);
        assert_eq!([1, 2].map(|number| heartbeat(&clone, number)), [Some(1), Some(3)]);
    }

    #[test]
    fn a_table_grows_while_all_its_messages_are_needed_and_shrinks_afterwards() {
        let mut registry = MessageRegistry::new_shared();
        let numbers: Vec<_> = (1..500).map(|timestamp| registry.add(message("a", timestamp))).collect();
        assert!(numbers.iter().map(|number| heartbeat(&registry, *number)).eq((1..500).map(Some)));
        // From here on, only the newest message is needed.
        for timestamp in 500..1_000 {
            let mut needed = BitSet::default();
            needed.insert(registry.add(message("a", timestamp)) as usize);
            if registry.is_full() {
                registry.retain(&needed);
            }
        }
        assert!(registry.table.len() < 200, "{}", registry.table.len());
    }
}
