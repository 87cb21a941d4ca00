//! The messages about rings that a packet carries, by their numbers.
//!
//! dskit sends them by size, but their order hardly ever matters: heartbeats of different instances can be handled in any. So
//! they stay as they came, and the receiver that needs their order works it out.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::base::bits::Bits;
use crate::dskit::memberlist::turns::Turns;

use super::head::{sign, tag};
use super::message::KvMessage;
use super::updates::{Table, Updates};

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

/// What the packets of one round share.
#[derive(Debug, Clone)]
pub(super) struct Pick {
    pub(super) numbers: Vec<u32>,
    /// Where each stretch of them ends. A receiver handles one stretch after the other; in each, shorter messages come first, and
    /// equally long ones as they stand.
    pub(super) ends: Vec<u32>,
    /// The same numbers as a set.
    pub(super) set: Bits,
    pub(super) table: Arc<Table>,
}

/// The latest picks of all nodes, oldest first. Once the packets of one have arrived, its memory serves for another.
#[derive(Debug, Default)]
pub(super) struct Picks(VecDeque<Arc<Pick>>);

impl Clone for Picks {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Picks {
    /// More are under way only on a slow network.
    const MOST: usize = 64;

    /// A pick of everything that waits.
    pub(super) fn all_of(&mut self, turns: &Turns<u32>, set: &Bits, table: &Arc<Table>) -> Arc<Pick> {
        let is_spare =
            self.0.len() == Self::MOST || self.0.front().is_some_and(|it| Arc::strong_count(it) == 1);
        let oldest = if is_spare { self.0.pop_front() } else { None };
        let mut shared = oldest.unwrap_or_else(|| Arc::new(Pick::new(table)));
        let pick = Arc::make_mut(&mut shared);
        if !Arc::ptr_eq(&pick.table, table) {
            pick.table = Arc::clone(table);
        }
        pick.numbers.clear();
        pick.numbers.extend_from_slice(turns.messages());
        pick.set.copy(set);
        pick.ends.clear();
        turns.note_ends(&mut pick.ends);
        self.0.push_back(Arc::clone(&shared));
        shared
    }
}

impl Pick {
    fn new(table: &Arc<Table>) -> Self {
        Self { numbers: Vec::new(), ends: Vec::new(), set: Bits::default(), table: Arc::clone(table) }
    }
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
