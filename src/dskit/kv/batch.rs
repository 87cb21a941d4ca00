//! The messages about rings that a packet carries, by their numbers.
//!
//! dskit sends them by size, but their order hardly ever matters: heartbeats of different instances can be handled in any. So
//! they stay as they came, and the receiver that needs their order works it out.

use std::sync::Arc;

use super::message::KvMessage;
use super::registry::Updates;
use super::round_payload::Pick;
use super::shared_entry::{sign, tag};
use super::table::Table;
use crate::base::bit_set::Bits;

/// Messages for one peer: this node's own first, then forwarded ones.
#[derive(Debug, Clone)]
pub struct Batch {
    pub(super) local: Option<Sent>,
    pub(super) gossip: Option<Sent>,
}

/// What one queue gives to a packet.
#[derive(Debug, Clone)]
pub(super) struct Sent {
    pub(super) pick: Arc<Pick>,
    pub(super) from: u32,
    pub(super) len: u32,
    /// Total size without overhead.
    pub(super) bytes: u32,
}

impl Sent {
    /// Those of its numbers that are not `known`, in the order of [`Self::numbers`]. `room` is for the answer.
    #[inline(always)]
    pub(super) fn unknown<'a>(&self, known: &mut Bits, room: &'a mut Vec<u32>) -> &'a mut [u32] {
        known.missing(self.numbers(), &self.pick.set, room)
    }

    /// The numbers of its messages. Equally long messages stand as they are handled.
    #[inline(always)]
    pub(super) fn numbers(&self) -> &[u32] {
        self.pick.numbers.as_slice().split_at(self.from as usize).1
    }

    /// Where its messages are.
    #[inline(always)]
    pub(super) fn table(&self) -> &Table {
        &self.pick.table
    }

    /// Its messages as a receiver handles them.
    pub(super) fn as_handled(&self) -> Vec<u32> {
        let mut numbers = self.numbers().to_vec();
        self.sort(&mut numbers, &|number| self.table().bytes(number));
        numbers
    }

    /// Puts some of its numbers, which stand in the order of [`Self::numbers`], into that in which they are handled.
    pub(super) fn sort(&self, mut some: &mut [u32], size: &dyn Fn(u32) -> usize) {
        let (mut start, mut ranks) = (self.from, Vec::new());
        for &end in self.pick.ends.iter().filter(|end| **end > self.from) {
            let mut count = 0;
            for number in &self.pick.numbers[start as usize..end as usize] {
                count += usize::from(some.get(count) == Some(number));
            }
            let (stretch, rest) = some.split_at_mut(count);
            ranks.clear();
            ranks.extend(
                stretch.iter().zip(0_u64..).map(|(number, place)| (size(*number) as u64) << 32 | place),
            );
            ranks.sort_unstable();
            ranks.iter_mut().for_each(|rank| *rank = stretch[*rank as u32 as usize].into());
            stretch.iter_mut().zip(&ranks).for_each(|(number, sorted)| *number = *sorted as u32);
            (start, some) = (end, rest);
        }
    }
}

impl Batch {
    /// All messages: the sender's own first, then forwarded ones.
    pub fn messages(&self) -> impl Iterator<Item = &KvMessage> {
        let numbers = self
            .parts()
            .flat_map(|sent| sent.as_handled().into_iter().rev().map(move |number| (sent, number)));
        numbers.filter_map(|(sent, number)| Some(&**sent.table().get(number)?))
    }

    /// Those messages that may have news about an instance, in no order.
    pub(crate) fn about<'a>(&'a self, id: &str, updates: &'a Updates) -> impl Iterator<Item = &'a KvMessage> {
        let (sign, briefs) = (sign(tag(id)), updates.briefs.as_slice());
        let may_have = move |number: &&u32| {
            briefs.get(**number as usize).is_none_or(|it| it.sign == sign || it.head == 0)
        };
        let numbers = self.parts().flat_map(Sent::numbers).filter(may_have);
        numbers.filter_map(|number| Some(&**updates.table.get(*number)?))
    }

    /// Adds the numbers of its messages.
    pub(crate) fn mark(&self, needed: &mut Bits) {
        self.parts().for_each(|sent| needed.add(&sent.pick.set));
    }

    pub(super) fn parts(&self) -> impl DoubleEndedIterator<Item = &Sent> {
        self.local.iter().chain(&self.gossip)
    }
}
