//! Numbers for the messages about rings. Queues and packets have only these, and a node remembers by them what it knows.

use std::sync::{Arc, OnceLock};

use litemap::LiteMap;

use super::message::{Key, KvMessage};
use super::round_payload::Picks;
use super::shared_entry::sign;
use super::table::Table;
use crate::base::bit_set::Bits;

/// Gives numbers to messages, and takes them back. All nodes of a simulated cluster share one, and each borrows it while it
/// acts; any other node has its own.
#[derive(Debug, Clone)]
pub struct Updates {
    pub(super) table: Arc<Table>,
    /// The lowest stands last.
    free: Vec<u32>,
    /// What most receivers need of each message, by its number.
    pub(super) briefs: Vec<Brief>,
    /// For each name, the number of one message that has it.
    named: LiteMap<u64, u32>,
    /// Whether nodes look at every copy of a message, one after the other. That is slower and changes nothing else.
    pub looks_at_all: bool,
    pub(super) scratch: Scratch,
}

/// Room for the node that acts, which is in the cache because all of them use it.
#[derive(Debug, Clone, Default)]
pub(super) struct Scratch {
    pub(super) unknown: Vec<u32>,
    pub(super) picks: Picks,
}

/// A message in a few bytes, so that those of all messages stay in the processor's cache.
#[derive(Debug, Clone, Copy)]
pub(super) struct Brief {
    /// If it has one entry, which has not left: the address of its head. The table keeps that alive. Otherwise 0.
    pub(super) head: usize,
    /// The position of that entry in the sender's ring.
    pub(super) place: u32,
    /// Its heartbeat, in seconds after that of the head.
    pub(super) seconds: i16,
    pub(super) key: Key,
    /// Of its first instance.
    pub(super) sign: u8,
    pub(super) bytes: u32,
    /// The next message with the same name. They form a circle, so this is its own number if there is no other.
    pub(super) rival: u32,
}

/// A number that no message has.
pub(super) const NO_MESSAGE: u32 = 0;

/// A table is renewed before it is full, since a node may need several numbers at once.
const SPARE: usize = 8;

impl Brief {
    const NONE: Self =
        Self { head: 0, place: 0, seconds: 0, key: Key(0), sign: 0, bytes: 0, rival: NO_MESSAGE };

    fn of(message: &KvMessage) -> Self {
        let bytes = u32::try_from(message.bytes).unwrap_or(u32::MAX);
        let sign = message.parts.first().map_or(0, |part| sign(part.head.tag));
        let mut brief = Self { key: message.key, sign, bytes, ..Self::NONE };
        if let [part] = &*message.parts
            && !part.head.has_left()
            && let Some(seconds) = part.head.seconds_until(part.heartbeat)
        {
            (brief.head, brief.place, brief.seconds) =
                (Arc::as_ptr(&part.head).addr(), part.place as u32, seconds);
        }
        brief
    }
}

impl Updates {
    /// Numbers for all nodes of a cluster.
    pub(crate) fn common() -> Self {
        Self::new(true)
    }

    pub(super) fn new(is_common: bool) -> Self {
        Self {
            table: Arc::new(Table { places: Box::default(), is_common }),
            free: Vec::new(),
            briefs: Vec::new(),
            named: LiteMap::new_vec(),
            looks_at_all: false,
            scratch: Scratch::default(),
        }
    }

    /// Returns the number of a message, which is new unless a heartbeat has come this way before: full exchanges and partial
    /// news make many equal messages.
    pub(crate) fn add(&mut self, mut message: Arc<KvMessage>) -> u32 {
        let name = message.digest.name();
        let is_equal =
            |number: &u32| self.table.get(*number).is_some_and(|it| it.digest.is_like(&message.digest));
        if let Some(&one) = name.and_then(|name| self.named.get(&name)).filter(|_| !self.looks_at_all)
            && let Some(equal) = self.rivals(one).chain([one]).find(is_equal)
        {
            return equal;
        }
        let mut brief = Brief::of(&message);
        let number = loop {
            if let Some(&number) = self.free.last() {
                match self.table.places[number as usize].set(message) {
                    Ok(()) => break number,
                    // A copy of the cluster, which shares the table, was here first.
                    Err(refused) => message = refused,
                }
            }
            let mut taken = Bits::default();
            (0..self.table.len()).for_each(|number| taken.insert(number));
            self.free.iter().for_each(|number| taken.remove(*number as usize));
            self.keep(&taken);
        };
        self.free.pop();
        brief.rival = match name.and_then(|name| self.named.insert(name, number)) {
            Some(other) => std::mem::replace(&mut self.briefs[other as usize].rival, number),
            None => number,
        };
        self.briefs[number as usize] = brief;
        number
    }

    /// The numbers of the other messages with the name of this one.
    fn rivals(&self, number: u32) -> impl Iterator<Item = u32> {
        let mut rival = number;
        std::iter::from_fn(move || {
            rival = self.briefs[rival as usize].rival;
            (rival != number).then_some(rival)
        })
    }

    /// The size of a message.
    #[inline]
    pub(super) fn bytes(&self, number: u32) -> usize {
        self.briefs[number as usize].bytes as usize
    }

    /// Whether it is time for [`Self::keep`].
    #[inline]
    pub(crate) fn is_full(&self) -> bool {
        self.free.len() < SPARE
    }

    /// Forgets all messages but those that are needed, and makes room for more.
    pub(crate) fn keep(&mut self, needed: &Bits) {
        let kept = |number: usize| self.table.get(number as u32).filter(|_| needed.has(number));
        let numbers = || (0..self.table.len()).filter(|number| kept(*number).is_some());
        let count = numbers().count();
        let room = count / 2 + 16 * SPARE;
        let len = (1 + count + room).max(numbers().next_back().unwrap_or_default() + 1);
        let place = |number| kept(number).cloned().map_or_else(OnceLock::new, OnceLock::from);
        let table = Table { places: (0..len).map(place).collect(), is_common: self.table.is_common };
        // Only the lowest numbers are given, so that the table shrinks again after a busy time.
        self.free.clear();
        self.free
            .extend((NO_MESSAGE + 1..len as u32).filter(|number| table.get(*number).is_none()).take(room));
        self.free.reverse();
        let mut named = LiteMap::new_vec();
        for (&name, &one) in self.named.iter() {
            let same = Vec::from_iter(self.rivals(one).chain([one]).filter(|it| table.get(*it).is_some()));
            let Some(mut before) = same.last().copied() else { continue };
            named.insert(name, before);
            for number in same {
                self.briefs[std::mem::replace(&mut before, number) as usize].rival = number;
            }
        }
        self.named = named;
        self.briefs.resize(len, Brief::NONE);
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

    fn heartbeat(updates: &Updates, number: u32) -> Option<i64> {
        updates.table.get(number).map(|message| message.digest.precedence / 2)
    }

    #[test]
    fn a_number_is_given_again_when_its_message_is_not_needed() {
        let mut updates = Updates::common();
        let numbers = [("a", 1), ("b", 2), ("a", 3)].map(|(id, at)| updates.add(message(id, at)));
        assert_eq!(numbers, [1, 2, 3]);
        assert_eq!(numbers.map(|number| updates.rivals(number).next()), [Some(3), None, Some(1)]);
        assert_eq!(updates.add(message("a", 1)), 1);
        let mut needed = Bits::default();
        [2, 3].into_iter().for_each(|number| needed.insert(number));
        let before = updates.clone();
        updates.keep(&needed);
        assert_eq!([2, 3].map(|number| updates.rivals(number).next()), [None; 2]);
        assert_eq!(updates.add(message("b", 4)), 1);
        assert_eq!((heartbeat(&updates, 1), heartbeat(&before, 1)), (Some(4), Some(1)));
        assert!(updates.rivals(1).eq([2]));
    }

    #[test]
    fn copies_of_a_cluster_give_the_same_number_to_different_messages() {
        let mut one = Updates::common();
        one.add(message("a", 1));
        let mut other = one.clone();
        assert_eq!((one.add(message("b", 2)), other.add(message("c", 3))), (2, 2));
        assert_eq!([1, 2].map(|number| heartbeat(&one, number)), [Some(1), Some(2)]);
        assert_eq!([1, 2].map(|number| heartbeat(&other, number)), [Some(1), Some(3)]);
    }

    #[test]
    fn a_table_grows_while_all_its_messages_are_needed_and_shrinks_afterwards() {
        let mut updates = Updates::common();
        let numbers = Vec::from_iter((1..500).map(|at| updates.add(message("a", at))));
        assert!(numbers.iter().map(|number| heartbeat(&updates, *number)).eq((1..500).map(Some)));
        // Afterwards only the newest one is.
        for at in 500..1_000 {
            let mut needed = Bits::default();
            needed.insert(updates.add(message("a", at)) as usize);
            if updates.is_full() {
                updates.keep(&needed);
            }
        }
        assert!(updates.table.len() < 200, "{}", updates.table.len());
    }
}
