use std::sync::Arc;

use super::shared_entry::Part;
use crate::base::time::WallTime;
use crate::dskit::ring::Desc;

/// A key of the store. Keys are numbered by the simulated world.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u8);

/// A change to one key's value on its way through the cluster (dskit kv/memberlist/kv.proto, `KeyValuePair`). All
/// nodes that forward it share it.
#[derive(Debug, Clone, PartialEq)]
pub struct KvMessage {
    pub key: Key,
    /// The changed entries; in a full state exchange all of them.
    pub change: Desc,
    /// Approximate size on the wire.
    pub bytes: usize,
    /// Summary, to compare without reading the message.
    pub digest: Digest,
    /// The same entries as receivers keep them.
    pub(super) parts: Box<[Part]>,
}

/// A summary of a message. Most messages bring nothing new, and this shows it without reading them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Digest {
    /// Hash of the one instance it is about; 0 if there are several.
    pub(super) who: u64,
    /// Hash of everything but the heartbeat; 0 if the message must be read to decide.
    pub(super) content_hash: u64,
    /// The precedence that entries of an instance are compared by.
    pub(super) precedence: i64,
    /// Position of the first entry in the sender's ring. Readers look there first.
    pub(super) place: u32,
    pub(super) key: Key,
}

/// A message in a queue (dskit kv/memberlist/broadcast.go).
#[derive(Debug, Clone)]
pub struct RingBroadcast {
    pub message: Arc<KvMessage>,
    /// The version of the value on this node after the change.
    pub version: u64,
    /// Summary, to compare without reading the message.
    pub digest: Digest,
}

impl KvMessage {
    /// A message for this change. `place` is the position of its first entry in the sender's ring.
    pub fn new(key: Key, change: Desc, place: usize) -> Self {
        let parts =
            change.ingesters.iter().zip(place..).map(|((id, entry), place)| Part::new(id, entry, place));
        Self::with_parts(key, parts.collect(), change)
    }

    /// A message with these entries, which are in the order of their IDs.
    pub(super) fn of(key: Key, parts: Vec<Part>) -> Self {
        let change = parts.iter().map(Part::entry).collect();
        Self::with_parts(key, parts.into(), change)
    }

    fn with_parts(key: Key, parts: Box<[Part]>, change: Desc) -> Self {
        /// What the encoded pair has besides its entries. Tokens don't compress, so the value counts as one literal.
        const AROUND: usize = 36;

        let place = parts.first().map_or(0, |part| part.place as u32);
        let mut digest = Digest { who: 0, content_hash: 0, precedence: 0, place, key };
        if let [Part { head, heartbeat, .. }] = &*parts {
            digest.who = head.tag;
            // Tombstones and impossible timestamps can only be decided by reading the message.
            if let Some(precedence) = heartbeat.checked_mul(2).filter(|_| !head.has_left()) {
                (digest.content_hash, digest.precedence) = (head.content_hash, precedence);
            }
        }
        Self { key, change, bytes: AROUND + parts.iter().map(Part::bytes).sum::<usize>(), digest, parts }
    }

    /// Whether this message has every instance of `older`, in the same ring.
    pub(super) fn covers(&self, older: &Self) -> bool {
        let has = |old: &Part| self.parts.binary_search_by(|new| new.head.order(&old.head)).is_ok();
        self.key == older.key && older.parts.len() <= self.parts.len() && older.parts.iter().all(has)
    }
}

impl RingBroadcast {
    /// A message for a change that made this version on this node.
    pub fn new(message: Arc<KvMessage>, version: u64) -> Self {
        Self { digest: message.digest, message, version }
    }

    /// Whether this message makes `older` obsolete: same key, no other instances, no later version (dskit
    /// kv/memberlist/broadcast.go:18-49).
    pub fn invalidates(&self, older: &Self) -> bool {
        self.version >= older.version && self.message.covers(&older.message)
    }
}

impl Digest {
    /// Whether both are of the same entry with the same heartbeat, as far as that shows without reading the messages.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.content_hash != 0 && *self == Self { place: self.place, ..*other }
    }

    /// The name under which the queue keeps the message: its ring and its one instance. `None` if there are several
    /// instances.
    pub(super) fn name(&self) -> Option<u64> {
        (self.who != 0).then(|| self.who ^ u64::from(self.key.0) << 1)
    }
}

/// Converts virtual time to the time of one process's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Clock {
    /// Wall-clock time at the start of the run.
    pub epoch: WallTime,
    /// How far this clock is ahead, in nanoseconds; negative if it is behind.
    pub offset: i64,
}

impl Clock {
    /// What this clock shows at `now`.
    pub fn at(self, now: crate::base::time::Instant) -> WallTime {
        self.epoch.offset(i64::try_from(now.nanos()).unwrap_or(i64::MAX)).offset(self.offset)
    }
}
