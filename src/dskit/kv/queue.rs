//! The messages about rings that a node passes on, by their numbers.

use std::sync::Arc;

use super::batch::Sent;
use super::message::KvMessage;
use super::registry::Updates;
use super::round_payload::Pick;
use super::shared_entry::sign;
use crate::base::bit_set::Bits;
use crate::base::prefetch::each_line;
use crate::dskit::memberlist::retransmit_queue::Turns;

/// One of a node's two queues.
#[derive(Debug, Clone)]
pub(super) struct Queue {
    pub(super) turns: Turns<u32>,
    /// What the last pick took that took everything, and where what is left of it begins. Nothing has come since.
    picked: Option<(Arc<Pick>, usize)>,
    /// The same messages as a set.
    set: Bits,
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
