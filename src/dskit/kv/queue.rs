//! The messages about rings that a node passes on, and those that a packet carries, by their numbers.
//!
//! dskit sends them by size, but their order hardly ever matters: heartbeats of different instances can be handled in any. So
//! they stay as they came, and the receiver that needs their order works it out.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::base::bits::{Bits, each_line};
use crate::dskit::memberlist::turns::Turns;

use super::head::{sign, tag};
use super::message::KvMessage;
use super::updates::{Table, Updates};

/// One of a node's two queues.
#[derive(Debug, Clone)]
pub(super) struct Queue {
    pub(super) turns: Turns<u32>,
    /// What the last pick took that took everything, and where what is left of it begins. Nothing has come since.
    picked: Option<(Arc<Pick>, usize)>,
    /// The same messages as a set.
    set: Bits,
}

/// Messages for one peer: this node's own first, then forwarded ones.
#[derive(Debug, Clone)]
pub struct Batch {
    pub(super) local: Option<Sent>,
    pub(super) gossip: Option<Sent>,
}

/// What one queue gives to a packet.
#[derive(Debug, Clone)]
pub(super) struct Sent {
    pick: Arc<Pick>,
    from: u32,
    pub(super) len: u32,
    /// Total size without overhead.
    pub(super) bytes: u32,
}

/// What the packets of one round share.
#[derive(Debug, Clone)]
struct Pick {
    numbers: Vec<u32>,
    /// Where each stretch of them ends. A receiver handles one stretch after the other; in each, shorter messages come first, and
    /// equally long ones as they stand.
    ends: Vec<u32>,
    /// The same numbers as a set.
    set: Bits,
    table: Arc<Table>,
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
    fn all_of(&mut self, turns: &Turns<u32>, set: &Bits, table: &Arc<Table>) -> Arc<Pick> {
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

impl Queue {
    pub(super) fn new(retransmit_mult: u32) -> Self {
        Self { turns: Turns::new(retransmit_mult), picked: None, set: Bits::default() }
    }

    /// Queues a message, and drops those that it makes obsolete (dskit kv/memberlist/broadcast.go:18-49). A node's versions only
    /// grow, so there is no need to compare them.
    pub(super) fn push(&mut self, number: u32, updates: &Updates) {
        match updates.table.get(number) {
            Some(message) if message.digest.who == 0 => self.drop_covered(message, updates),
            Some(_) => self.drop_named_like(number, updates),
            None => return,
        }
        self.put(number, updates.bytes(number), 0);
    }

    /// The same for heartbeats of different instances, which have so many `bytes` together.
    #[inline(always)]
    pub(super) fn push_heartbeats(&mut self, numbers: &[u32], bytes: usize, updates: &Updates) {
        let briefs = updates.briefs.as_slice();
        for &number in numbers {
            if briefs[number as usize].rival != number {
                self.drop_named_like(number, updates);
            }
            self.set.insert(number as usize);
        }
        self.turns.push_all(numbers, bytes);
        self.forget_pick();
    }

    /// The message itself may come a second time, after the ring has forgotten something.
    fn drop_named_like(&mut self, number: u32, updates: &Updates) {
        let mut rival = number;
        loop {
            rival = updates.briefs.as_slice()[rival as usize].rival;
            if self.set.has(rival as usize) {
                self.set.remove(rival as usize);
                self.turns.remove(|older| *older == rival, |older| updates.bytes(*older));
            }
            if rival == number {
                return;
            }
        }
    }

    /// Queues a message that was `sent` so often, and makes none obsolete.
    pub(super) fn put(&mut self, number: u32, bytes: usize, sent: u32) {
        self.turns.push(number, bytes, sent);
        self.set.insert(number as usize);
        self.forget_pick();
    }

    #[inline(always)]
    pub(super) fn forget_pick(&mut self) {
        if self.picked.is_some() {
            self.picked = None;
        }
    }

    fn drop_covered(&mut self, message: &KvMessage, updates: &Updates) {
        // Most are about another instance, which a few bits of its hash show.
        let mut instances = [false; 1 << 8];
        message.parts.iter().for_each(|part| instances[usize::from(sign(part.head.tag))] = true);
        let is_covered = |older: &u32| {
            instances[usize::from(updates.briefs[*older as usize].sign)]
                && updates.table.get(*older).is_some_and(|older| message.covers(older))
        };
        let size = |older: &u32| {
            self.set.remove(*older as usize);
            updates.bytes(*older)
        };
        self.turns.remove(is_covered, size);
    }

    /// See [`super::MemberlistKv::fetch`].
    #[inline(always)]
    pub(super) fn fetch(&self, depth: u8, sends: bool) -> usize {
        let numbers = self.turns.messages();
        match depth {
            0 => numbers.len() ^ self.turns.bytes() ^ self.set.words() ^ usize::from(self.picked.is_some()),
            1 if sends => self.turns.fetch_runs() ^ each_line(numbers, |number| number as usize),
            1 => self.turns.fetch_runs() ^ self.set.fetch() ^ numbers.last().map_or(0, |last| *last as usize),
            _ => 0,
        }
    }

    /// Gives its messages other numbers.
    pub(super) fn renumber(&mut self, mut new: impl FnMut(u32) -> u32) {
        self.turns.messages_mut().iter_mut().for_each(|number| *number = new(*number));
        self.picked = None;
        self.set = set_of(self.turns.messages());
    }

    /// Adds the numbers of its messages.
    pub(super) fn mark(&mut self, needed: &mut Bits) {
        self.set.shrink();
        needed.add(&self.set);
    }

    /// Takes messages that fit into `limit` bytes, each with an `overhead`, and counts them as sent once. Drops those that a
    /// cluster of `nodes` has been sent often enough.
    #[inline(always)]
    pub(super) fn pick(
        &mut self,
        nodes: usize,
        overhead: usize,
        limit: usize,
        updates: &mut Updates,
    ) -> Option<Sent> {
        if self.turns.len() == 0 {
            return None;
        }
        let Self { turns, picked, set } = self;
        if !turns.fits(overhead, limit) || picked.is_none() && !turns.is_in_turn() {
            return self.pick_fitting(nodes, overhead, limit, updates);
        }
        let (pick, from) = match picked {
            Some(picked) => picked,
            None => picked.insert((updates.scratch.picks.all_of(turns, set, &updates.table), 0)),
        };
        let (len, bytes) = (turns.len() as u32, turns.bytes() as u32);
        let sent = Sent { pick: Arc::clone(pick), from: *from as u32, len, bytes };
        let (numbers, end) = (pick.numbers.as_slice(), *from + turns.send_all(nodes));
        while *from < end {
            set.remove(numbers[*from] as usize);
            *from += 1;
        }
        if turns.len() == 0 {
            *picked = None;
        }
        Some(sent)
    }

    #[cold]
    fn pick_fitting(
        &mut self,
        nodes: usize,
        overhead: usize,
        limit: usize,
        updates: &Updates,
    ) -> Option<Sent> {
        self.picked = None;
        let size = |number: &u32| updates.bytes(*number);
        let numbers = self.turns.send_fitting(nodes, overhead, limit, size);
        let (len, bytes) = (numbers.len() as u32, numbers.iter().map(size).sum::<usize>() as u32);
        let is_end =
            |end: &u32| *end == len || size(&numbers[*end as usize - 1]) > size(&numbers[*end as usize]);
        let ends = (1..=len).filter(is_end).collect();
        self.set = set_of(self.turns.messages());
        let pick = Pick { set: set_of(&numbers), numbers, ends, table: Arc::clone(&updates.table) };
        (len > 0).then(|| Sent { pick: Arc::new(pick), from: 0, len, bytes })
    }
}

fn set_of(numbers: &[u32]) -> Bits {
    let mut set = Bits::default();
    numbers.iter().for_each(|number| set.insert(*number as usize));
    set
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
