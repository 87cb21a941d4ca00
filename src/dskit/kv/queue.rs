//! The messages about rings that a node passes on, and those that a packet carries, by their numbers.
//!
//! dskit sends them by size, but their order hardly ever matters: heartbeats of different instances can be handled in any. So
//! they stay as they came, and the receiver that needs their order works it out.

use std::sync::Arc;

use crate::base::bits::Bits;
use crate::dskit::memberlist::turns::Turns;

use super::head::tag;
use super::message::KvMessage;
use super::updates::{NO_MESSAGE, Table, Update, Updates};

/// One of a node's two queues.
#[derive(Debug, Clone)]
pub(super) struct Queue {
    pub(super) turns: Turns<u32>,
    /// What the last pick took that took everything, and where what is left of it begins. Nothing has come since.
    picked: Option<(Arc<Pick>, usize)>,
    /// The messages that it has, and some that it has had.
    had: Bits,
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
#[derive(Debug)]
struct Pick {
    /// Stretches, each ended by [`NO_MESSAGE`], as a receiver handles them. In each, shorter messages are handled first, and
    /// equally long ones as they stand.
    numbers: Box<[u32]>,
    table: Arc<Table>,
}

impl Queue {
    pub(super) fn new(retransmit_mult: u32) -> Self {
        Self { turns: Turns::new(retransmit_mult), picked: None, had: Bits::default() }
    }

    /// Queues a message, and drops those that it makes obsolete (dskit kv/memberlist/broadcast.go:18-49). A node's versions only
    /// grow, so there is no need to compare them.
    #[inline]
    pub(super) fn push(&mut self, number: u32, update: &Update, updates: &Updates) {
        let size = |number: &u32| updates.table.bytes(*number);
        if update.digest.who == 0 {
            self.drop_covered(&update.message, &updates.table);
        } else if let Some(rivals) = updates.rivals(number) {
            for rival in rivals.iter().filter(|rival| self.had.has(**rival as usize)) {
                self.turns.remove(|older| older == rival, size);
            }
        }
        self.put(number, update.bytes, 0);
    }

    /// Queues a message that was `sent` so often, and makes none obsolete.
    #[inline]
    pub(super) fn put(&mut self, number: u32, bytes: usize, sent: u32) {
        self.turns.push(number, bytes, sent);
        self.had.insert(number as usize);
        self.forget_pick();
    }

    #[inline]
    pub(super) fn forget_pick(&mut self) {
        if self.picked.is_some() {
            self.picked = None;
        }
    }

    fn drop_covered(&mut self, message: &KvMessage, table: &Table) {
        // Most are about another instance, which a few bits of its hash show.
        let hashed = |who: u64| (who >> 54) as usize;
        let mut instances = Bits::default();
        message.parts.iter().for_each(|part| instances.insert(hashed(part.head.tag)));
        let is_covered = |older: &Update| {
            (older.digest.who == 0 || instances.has(hashed(older.digest.who)))
                && message.covers(&older.message)
        };
        self.turns.remove(|older| table.get(*older).is_some_and(is_covered), |older| table.bytes(*older));
    }

    /// Gives its messages other numbers.
    pub(super) fn renumber(&mut self, mut new: impl FnMut(u32) -> u32) {
        self.turns.messages_mut().iter_mut().for_each(|number| *number = new(*number));
        self.picked = None;
        self.mark(&mut Bits::default());
    }

    /// Adds the numbers of its messages, and forgets which others it has had.
    pub(super) fn mark(&mut self, needed: &mut Bits) {
        self.had.clear();
        for &number in self.turns.messages() {
            self.had.insert(number as usize);
            needed.insert(number as usize);
        }
    }

    /// Takes messages that fit into `limit` bytes, each with an `overhead`, and counts them as sent once. Drops those that a
    /// cluster of `nodes` has been sent often enough.
    #[inline]
    pub(super) fn pick(
        &mut self,
        nodes: usize,
        overhead: usize,
        limit: usize,
        table: &Arc<Table>,
    ) -> Option<Sent> {
        if self.turns.len() == 0 {
            return None;
        }
        if !self.turns.sends_all(overhead, limit) {
            return self.pick_fitting(nodes, overhead, limit, table);
        }
        let Self { turns, picked, .. } = self;
        let (pick, from) = picked.get_or_insert_with(|| {
            let mut numbers = Vec::with_capacity(turns.len() + turns.runs().len());
            for run in turns.runs() {
                numbers.extend_from_slice(run);
                numbers.push(NO_MESSAGE);
            }
            (Arc::new(Pick { numbers: numbers.into(), table: Arc::clone(table) }), 0)
        });
        let (len, bytes) = (turns.len() as u32, turns.bytes() as u32);
        let sent = Sent { pick: Arc::clone(pick), from: *from as u32, len, bytes };
        let left = turns.send_all(nodes);
        *from += left.messages + left.runs;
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
        table: &Arc<Table>,
    ) -> Option<Sent> {
        self.picked = None;
        let size = |number: &u32| table.bytes(*number);
        let taken = self.turns.send_fitting(nodes, overhead, limit, size);
        let stretches = taken.chunk_by(|one, next| size(one) <= size(next));
        let numbers = stretches.flat_map(|stretch| stretch.iter().copied().chain([NO_MESSAGE])).collect();
        let (len, bytes) = (taken.len() as u32, taken.iter().map(size).sum::<usize>() as u32);
        (len > 0).then(|| Sent {
            pick: Arc::new(Pick { numbers, table: Arc::clone(table) }),
            from: 0,
            len,
            bytes,
        })
    }
}

impl Sent {
    /// The numbers of its messages, with [`NO_MESSAGE`] in between. Equally long messages stand as they are handled.
    #[inline]
    pub(super) fn numbers(&self) -> &[u32] {
        &self.pick.numbers[self.from as usize..]
    }

    /// Where its messages are.
    pub(super) fn table(&self) -> &Table {
        &self.pick.table
    }

    /// Its messages as a receiver handles them.
    pub(super) fn as_handled(&self) -> impl DoubleEndedIterator<Item = u32> + use<> {
        let mut numbers = self.numbers().to_vec();
        self.table().sort(&mut numbers, &mut Vec::new());
        numbers.into_iter().filter(|number| *number != NO_MESSAGE)
    }
}

impl Batch {
    /// All messages: the sender's own first, then forwarded ones.
    pub fn messages(&self) -> impl Iterator<Item = &KvMessage> {
        let numbers = self.parts().flat_map(|sent| sent.as_handled().rev().map(move |number| (sent, number)));
        numbers.filter_map(|(sent, number)| Some(&*sent.table().get(number)?.message))
    }

    /// Those messages that may have news about an instance, in no order.
    pub(crate) fn about(&self, id: &str) -> impl Iterator<Item = &KvMessage> {
        let who = tag(id);
        let all = self.parts().flat_map(|sent| sent.numbers().iter().filter_map(|it| sent.table().get(*it)));
        all.filter(move |update| update.digest.who == 0 || update.digest.who == who).map(|it| &*it.message)
    }

    /// Adds the numbers of its messages.
    pub(crate) fn mark(&self, needed: &mut Bits) {
        self.parts().flat_map(Sent::numbers).for_each(|number| needed.insert(*number as usize));
    }

    pub(super) fn parts(&self) -> impl DoubleEndedIterator<Item = &Sent> {
        self.local.iter().chain(&self.gossip)
    }
}
