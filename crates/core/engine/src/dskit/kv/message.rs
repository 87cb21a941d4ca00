//! The messages by which ring changes are gossiped, with their digests, and a process's wall clock.

use super::shared_entry::EntryUpdate;
use crate::base::time::WallTime;
use crate::dskit::ring::Desc;

/// A key of the KV store, as an index. The simulation's `World` assigns the indices.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u8);

/// A change to one key's value that is gossiped through the cluster (dskit kv/memberlist/kv.proto,
/// `KeyValuePair`). All nodes that forward it share one allocation.
#[derive(Debug, Clone, PartialEq)]
pub struct KvMessage {
    pub key: Key,
    /// The changed entries, or all entries in a full state exchange.
    pub change: Desc,
    /// Approximate size on the wire.
    pub bytes: usize,
    /// A summary that can be compared without reading the message's entries.
    pub digest: MessageDigest,
    /// The entries of `change`, in the form in which receivers store them.
    pub(super) entries: Box<[EntryUpdate]>,
}

/// A summary of a message. Most messages contain nothing new, and a receiver can tell that from the digest
/// without reading the message's entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MessageDigest {
    /// The ID hash of the message's only instance, or 0 if there are several.
    pub(super) id_hash: u64,
    /// The hash of the entry's fields other than the heartbeat, or 0 if a receiver has to read the message to
    /// tell whether it is new.
    pub(super) content_hash: u64,
    /// The precedence by which entries of the same instance are compared.
    pub(super) precedence: i64,
    /// The index of the first entry in the sender's ring, where receivers look first.
    pub(super) index_hint: u32,
    pub(super) key: Key,
}

impl KvMessage {
    /// The size of the encoded key-value pair without its entries. Tokens don't compress, so the compressed
    /// value is counted as one uncompressed literal.
    pub(super) const OVERHEAD_BYTES: usize = 36;

    /// Creates a message for `change`. `index_hint` is the index of its first entry in the sender's ring.
    pub fn new(key: Key, change: Desc, index_hint: usize) -> Self {
        let entries = change
            .ingesters
            .iter()
            .zip(index_hint..)
            .map(|((id, entry), index_hint)| EntryUpdate::new(id, entry, index_hint));
        Self::build(key, entries.collect(), change)
    }

    /// Creates a message from entries that are sorted by ID.
    pub(super) fn from_entries(key: Key, entries: Vec<EntryUpdate>) -> Self {
        let change = entries.iter().map(EntryUpdate::to_id_and_entry).collect();
        Self::build(key, entries.into(), change)
    }

    fn build(key: Key, entries: Box<[EntryUpdate]>, change: Desc) -> Self {
        let index_hint = entries.first().map_or(0, |update| update.index_hint as u32);
        let mut digest = MessageDigest { id_hash: 0, content_hash: 0, precedence: 0, index_hint, key };
        if let [EntryUpdate { shared, heartbeat, .. }] = &*entries {
            digest.id_hash = shared.id_hash;
            // For tombstones and for timestamps whose precedence overflows, the digest stays empty, so
            // receivers have to read the message.
            if let Some(precedence) = heartbeat.checked_mul(2).filter(|_| !shared.has_left()) {
                (digest.content_hash, digest.precedence) = (shared.content_hash, precedence);
            }
        }
        Self {
            key,
            change,
            bytes: Self::OVERHEAD_BYTES + entries.iter().map(EntryUpdate::wire_bytes).sum::<usize>(),
            digest,
            entries,
        }
    }

    /// Whether this message is for the same ring as `older` and includes all of its instances.
    pub(super) fn covers(&self, older: &Self) -> bool {
        let has_same_instance =
            |old: &EntryUpdate| self.entries.binary_search_by(|new| new.shared.cmp_id(&old.shared)).is_ok();
        self.key == older.key
            && older.entries.len() <= self.entries.len()
            && older.entries.iter().all(has_same_instance)
    }
}

impl MessageDigest {
    /// Whether both digests describe the same entry with the same heartbeat, as far as digests can tell.
    pub(super) fn is_same_update(&self, other: &Self) -> bool {
        self.content_hash != 0 && *self == Self { index_hint: self.index_hint, ..*other }
    }

    /// The message's name in a broadcast queue, which is derived from its ring and its only instance. A newer
    /// message replaces an older one with the same name. `None` if the message has several instances.
    pub(super) fn queue_name(&self) -> Option<u64> {
        (self.id_hash != 0).then(|| self.id_hash ^ u64::from(self.key.0) << 1)
    }
}

/// Converts virtual time to the time of one process's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProcessClock {
    /// Wall-clock time at the start of the run.
    pub epoch: WallTime,
    /// How far this clock is ahead, in nanoseconds; negative if it is behind.
    pub offset: i64,
}

impl ProcessClock {
    /// The wall-clock time at `now`.
    pub fn wall_time_at(self, now: crate::base::time::Instant) -> WallTime {
        self.epoch.add_nanos(i64::try_from(now.nanos()).unwrap_or(i64::MAX)).add_nanos(self.offset)
    }
}
