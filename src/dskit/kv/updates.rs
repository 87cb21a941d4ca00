//! Numbers for the messages about rings. Queues and packets have only these, and a node remembers by them what it knows.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use crate::base::bits::Bits;

use super::message::{Digest, KvMessage};

/// Gives numbers to messages, and takes them back. All nodes of a simulated cluster share one, and each borrows it while it
/// acts; any other node has its own.
#[derive(Debug, Clone)]
pub struct Updates {
    pub(super) table: Arc<Table>,
    /// The lowest stands last.
    free: Vec<u32>,
    /// The numbers of the messages with a name.
    named: BTreeMap<u64, Vec<u32>>,
    /// The messages whose name another one also has.
    rivals: Bits,
    /// Whether nodes look at every copy of a message, one after the other. That is slower and changes nothing else.
    pub looks_at_all: bool,
    pub(super) scratch: Scratch,
}

/// Room for the node that acts, which is in the cache because all of them use it.
#[derive(Debug, Clone, Default)]
pub(super) struct Scratch {
    pub(super) unknown: Vec<u32>,
    pub(super) ranks: Vec<u64>,
}

/// Messages by their numbers. A place is filled once, so queues and packets can read their messages at any later time; to
/// give a number again takes a new table.
#[derive(Debug)]
pub(super) struct Table {
    places: Box<[OnceLock<Update>]>,
    /// Whether its numbers mean the same to all nodes.
    pub(super) is_common: bool,
}

/// A message, with what most receivers need of it.
#[derive(Debug, Clone)]
pub(super) struct Update {
    pub(super) digest: Digest,
    pub(super) message: Arc<KvMessage>,
    pub(super) bytes: usize,
}

/// A number that no message has.
pub(super) const NO_MESSAGE: u32 = 0;

/// A table is renewed before it is full, since a node may need several numbers at once.
const SPARE: usize = 8;

impl Table {
    #[inline]
    pub(super) fn get(&self, number: u32) -> Option<&Update> {
        self.places.get(number as usize)?.get()
    }

    /// The size of a message.
    #[inline]
    pub(super) fn bytes(&self, number: u32) -> usize {
        self.get(number).map_or(0, |update| update.bytes)
    }

    /// Puts messages of a packet into the order in which they are handled: stretch by stretch, each ended by [`NO_MESSAGE`], and
    /// in each the shorter ones first.
    pub(super) fn sort(&self, numbers: &mut [u32], ranks: &mut Vec<u64>) {
        for stretch in numbers.split_mut(|number| *number == NO_MESSAGE) {
            ranks.clear();
            ranks.extend(
                stretch.iter().zip(0_u64..).map(|(number, place)| (self.bytes(*number) as u64) << 32 | place),
            );
            ranks.sort_unstable();
            ranks.iter_mut().for_each(|rank| *rank = stretch[*rank as u32 as usize].into());
            stretch.iter_mut().zip(&*ranks).for_each(|(number, sorted)| *number = *sorted as u32);
        }
    }

    /// All numbers are below this.
    fn len(&self) -> usize {
        self.places.len()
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
            named: BTreeMap::new(),
            rivals: Bits::default(),
            looks_at_all: false,
            scratch: Scratch::default(),
        }
    }

    /// Adds a message, and returns its number.
    pub(crate) fn add(&mut self, message: Arc<KvMessage>) -> u32 {
        let name = message.digest.name();
        let mut update = Update { digest: message.digest, bytes: message.bytes, message };
        let number = loop {
            if let Some(&number) = self.free.last() {
                match self.table.places[number as usize].set(update) {
                    Ok(()) => break number,
                    // A copy of the cluster, which shares the table, was here first.
                    Err(refused) => update = refused,
                }
            }
            let mut taken = Bits::default();
            (0..self.table.len()).for_each(|number| taken.insert(number));
            self.free.iter().for_each(|number| taken.remove(*number as usize));
            self.keep(&taken);
        };
        self.free.pop();
        if let Some(name) = name {
            let same = self.named.entry(name).or_default();
            same.push(number);
            if let [.., before, _] = **same {
                self.rivals.insert(before as usize);
                self.rivals.insert(number as usize);
            }
        }
        number
    }

    /// The numbers of all messages with the name of this one, if there is another.
    #[inline]
    pub(super) fn rivals(&self, number: u32) -> Option<&[u32]> {
        if !self.rivals.has(number as usize) {
            return None;
        }
        Some(self.named.get(&self.table.get(number)?.digest.name()?)?)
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
        let room = count / 3 + 16 * SPARE;
        let len = (1 + count + room).max(numbers().next_back().unwrap_or_default() + 1);
        let place = |number| kept(number).cloned().map_or_else(OnceLock::new, OnceLock::from);
        let table = Table { places: (0..len).map(place).collect(), is_common: self.table.is_common };
        // Only the lowest numbers are given, so that the table shrinks again after a busy time.
        self.free.clear();
        self.free
            .extend((NO_MESSAGE + 1..len as u32).filter(|number| table.get(*number).is_none()).take(room));
        self.free.reverse();
        self.rivals.clear();
        self.named.retain(|_, same| {
            same.retain(|number| table.get(*number).is_some());
            if same.len() > 1 {
                same.iter().for_each(|number| self.rivals.insert(*number as usize));
            }
            !same.is_empty()
        });
        self.table = Arc::new(table);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::kv::Key;
    use crate::dskit::ring::InstanceDesc;

    fn message(id: &str, timestamp: i64) -> Arc<KvMessage> {
        let entry = InstanceDesc { timestamp, ..InstanceDesc::default() };
        Arc::new(KvMessage::new(Key(0), [(id, entry)].into_iter().collect(), 0))
    }

    fn heartbeat(updates: &Updates, number: u32) -> Option<i64> {
        updates.table.get(number).map(|update| update.digest.precedence / 2)
    }

    #[test]
    fn a_number_is_given_again_when_its_message_is_not_needed() {
        let mut updates = Updates::common();
        let numbers = [("a", 1), ("b", 2), ("a", 3)].map(|(id, at)| updates.add(message(id, at)));
        assert_eq!(numbers, [1, 2, 3]);
        assert_eq!(numbers.map(|number| updates.rivals(number)), [Some(&[1, 3][..]), None, Some(&[1, 3])]);
        let mut needed = Bits::default();
        [2, 3].into_iter().for_each(|number| needed.insert(number));
        let before = updates.clone();
        updates.keep(&needed);
        assert_eq!(numbers.map(|number| updates.rivals(number)), [None; 3]);
        assert_eq!(updates.add(message("b", 4)), 1);
        assert_eq!((heartbeat(&updates, 1), heartbeat(&before, 1)), (Some(4), Some(1)));
        assert_eq!(updates.rivals(1), Some(&[2, 1][..]));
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
