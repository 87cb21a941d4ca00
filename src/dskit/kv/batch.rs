//! The ring messages that a packet carries, identified by their numbers in the `MessageTable`.
//!
//! dskit orders the messages by size, but the order rarely matters, because heartbeats of different instances
//! can be handled in any order. The messages therefore stay in queue order, and a receiver sorts them only
//! when it needs to.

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
    pub(super) local: Option<QueueSlice>,
    pub(super) gossip: Option<QueueSlice>,
}

/// The messages that one queue contributes to a packet.
#[derive(Debug, Clone)]
pub(super) struct QueueSlice {
    pub(super) payload: Arc<RoundPayload>,
    pub(super) start: u32,
    pub(super) len: u32,
    /// Total size without overhead.
    pub(super) bytes: u32,
}

impl QueueSlice {
    /// The message numbers that are not in `seen`, in the order of [`Self::numbers`]. The result is stored in
    /// `buffer`.
    #[inline(always)]
    pub(super) fn unseen_numbers<'a>(&self, seen: &mut BitSet, buffer: &'a mut Vec<u32>) -> &'a mut [u32] {
        seen.find_missing(self.numbers(), &self.payload.set, buffer)
    }

    /// The message numbers. Messages of equal size are in the order in which a receiver handles them.
    #[inline(always)]
    pub(super) fn numbers(&self) -> &[u32] {
        self.payload.numbers.as_slice().split_at(self.start as usize).1
    }

    /// The table that the numbers refer to.
    #[inline(always)]
    pub(super) fn table(&self) -> &MessageTable {
        &self.payload.table
    }

    /// The message numbers in the order in which a receiver handles them.
    pub(super) fn in_handling_order(&self) -> Vec<u32> {
        let mut numbers = self.numbers().to_vec();
        self.sort(&mut numbers, &|number| self.table().bytes(number));
        numbers
    }

    /// Sorts a `subset` of the numbers from the order of [`Self::numbers`] into handling order.
    pub(super) fn sort(&self, mut subset: &mut [u32], size: &dyn Fn(u32) -> usize) {
        let (mut start, mut ranks) = (self.start, Vec::new());
        for &end in self.payload.segment_ends.iter().filter(|end| **end > self.start) {
            let mut count = 0;
            for number in &self.payload.numbers[start as usize..end as usize] {
                count += usize::from(subset.get(count) == Some(number));
            }
            let (segment, rest) = subset.split_at_mut(count);
            ranks.clear();
            ranks.extend(
                segment.iter().zip(0_u64..).map(|(number, index)| (size(*number) as u64) << 32 | index),
            );
            ranks.sort_unstable();
            ranks.iter_mut().for_each(|rank| *rank = segment[*rank as u32 as usize].into());
            segment.iter_mut().zip(&ranks).for_each(|(number, sorted)| *number = *sorted as u32);
            (start, subset) = (end, rest);
        }
    }
}

impl Batch {
    /// All messages: the sender's own first, then forwarded ones.
    pub fn messages(&self) -> impl Iterator<Item = &KvMessage> {
        let numbers = self
            .slices()
            .flat_map(|slice| slice.in_handling_order().into_iter().rev().map(move |number| (slice, number)));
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
        self.slices().for_each(|slice| needed.union_with(&slice.payload.set));
    }

    pub(super) fn slices(&self) -> impl DoubleEndedIterator<Item = &QueueSlice> {
        self.local.iter().chain(&self.gossip)
    }
}
