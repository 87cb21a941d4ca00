//! The ring messages that a packet carries, identified by their numbers in the `MessageTable`.
//!
//! In dskit, a receiver handles a packet's messages ordered by size (the handling order). That order rarely
//! matters, because heartbeats of different instances can be handled in any order. The messages therefore
//! stay in queue order here, and a receiver sorts them only when it needs to.

use std::sync::Arc;

use super::message::KvMessage;
use super::registry::MessageRegistry;
use super::round_payload::RoundPayload;
use super::shared_entry::{hash_name, id_hash_byte};
use super::table::MessageTable;
use crate::base::bit_set::BitSet;

/// The messages for one peer: this node's own first, then forwarded ones.
#[derive(Debug, Clone)]
pub struct Batch {
    pub(super) own: Option<QueueSlice>,
    pub(super) forwarded: Option<QueueSlice>,
}

/// The messages that one queue contributes to a packet.
#[derive(Debug, Clone)]
pub(super) struct QueueSlice {
    pub(super) payload: Arc<RoundPayload>,
    /// The index in `payload.numbers` at which this slice begins.
    pub(super) start: u32,
    pub(super) len: u32,
    /// The total size of the messages, without the per-message overhead of the packet.
    pub(super) bytes: u32,
}

impl QueueSlice {
    /// The message numbers that are not in `seen`, in the order of [`Self::numbers`]. The result is stored in
    /// `buffer`.
    #[inline]
    pub(super) fn unseen_numbers<'a>(&self, seen: &mut BitSet, buffer: &'a mut Vec<u32>) -> &'a mut [u32] {
        seen.find_missing(self.numbers(), &self.payload.number_set, buffer)
    }

    /// The message numbers in queue order. Messages of equal size are already in the order in which a
    /// receiver handles them.
    #[inline]
    pub(super) fn numbers(&self) -> &[u32] {
        self.payload.numbers.as_slice().split_at(self.start as usize).1
    }

    /// The table that the numbers refer to.
    #[inline]
    pub(super) fn table(&self) -> &MessageTable {
        &self.payload.table
    }

    /// The message numbers in the order in which a receiver handles them.
    pub(super) fn numbers_in_handling_order(&self) -> Vec<u32> {
        let mut numbers = self.numbers().to_vec();
        self.sort_into_handling_order(&mut numbers, &|number| self.table().message_bytes(number));
        numbers
    }

    /// Sorts `subset`, which holds some of the numbers in the order of [`Self::numbers`], into handling
    /// order.
    pub(super) fn sort_into_handling_order(
        &self,
        mut subset: &mut [u32],
        size_of_message: &dyn Fn(u32) -> usize,
    ) {
        let (mut segment_start, mut sort_keys) = (self.start, Vec::new());
        for &end in self.payload.segment_ends.iter().filter(|end| **end > self.start) {
            let mut segment_len = 0;
            for number in &self.payload.numbers[segment_start as usize..end as usize] {
                segment_len += usize::from(subset.get(segment_len) == Some(number));
            }
            let (segment, rest) = subset.split_at_mut(segment_len);
            sort_keys.clear();
            sort_keys.extend(
                segment
                    .iter()
                    .zip(0_u64..)
                    .map(|(number, index)| (size_of_message(*number) as u64) << 32 | index),
            );
            sort_keys.sort_unstable();
            sort_keys.iter_mut().for_each(|sort_key| *sort_key = segment[*sort_key as u32 as usize].into());
            segment.iter_mut().zip(&sort_keys).for_each(|(number, sorted)| *number = *sorted as u32);
            (segment_start, subset) = (end, rest);
        }
    }
}

impl Batch {
    /// All messages: the sender's own first, then forwarded ones.
    pub fn messages(&self) -> impl Iterator<Item = &KvMessage> {
        let numbers = self.slices().flat_map(|slice| {
            slice.numbers_in_handling_order().into_iter().rev().map(move |number| (slice, number))
        });
        numbers.filter_map(|(slice, number)| Some(&**slice.table().get(number)?))
    }

    /// The messages that may concern an instance, in no particular order.
    pub(crate) fn messages_about<'a>(
        &'a self,
        id: &str,
        registry: &'a MessageRegistry,
    ) -> impl Iterator<Item = &'a KvMessage> {
        let (id_byte, metas) = (id_hash_byte(hash_name(id)), registry.metas.as_slice());
        let may_match = move |number: &&u32| {
            metas
                .get(**number as usize)
                .is_none_or(|meta| meta.id_hash_byte == id_byte || meta.entry_addr == 0)
        };
        let numbers = self.slices().flat_map(QueueSlice::numbers).filter(may_match);
        numbers.filter_map(|number| Some(&**registry.table.get(*number)?))
    }

    /// Adds the numbers of the batch's messages to `needed`.
    pub(crate) fn mark_needed(&self, needed: &mut BitSet) {
        self.slices().for_each(|slice| needed.union_with(&slice.payload.number_set));
    }

    pub(super) fn slices(&self) -> impl DoubleEndedIterator<Item = &QueueSlice> {
        self.own.iter().chain(&self.forwarded)
    }
}
