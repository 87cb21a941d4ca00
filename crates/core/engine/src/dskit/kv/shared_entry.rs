//! The internal representation of ring entries: all nodes share one entry, and each node stores only its own
//! heartbeat for it.

use std::cmp::Ordering;
use std::sync::Arc;

use xxhash_rust::xxh64::Xxh64;

use crate::dskit::ring::{InstanceDesc, InstanceState};

/// A ring entry that nodes share even if they have different heartbeats for it. The fields that are read for
/// every heartbeat come first, so that they share one cache line.
#[derive(Debug, PartialEq)]
#[repr(C)]
pub(super) struct SharedEntry {
    /// Hash of everything but the heartbeat.
    pub(super) content_hash: u64,
    /// The heartbeat at the time this entry was created. Nodes store theirs as an offset in seconds from it.
    base_heartbeat: i64,
    /// Hash of the instance's ID.
    pub(super) id_hash: u64,
    /// The hash of the zone, cached because a lifecycler counts all instances by zone and state on every
    /// heartbeat.
    pub(super) zone_hash: u64,
    pub(super) state: InstanceState,
    /// The first 16 bytes of the ID, which are usually enough to compare two IDs.
    id_prefix: (u64, u64),
    /// The size on the wire, without the heartbeat.
    wire_bytes: usize,
    pub(super) entry: InstanceDesc,
    pub(super) id: Arc<str>,
}

/// A shared entry with one specific heartbeat, as carried in a message.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct EntryUpdate {
    pub(super) shared: Arc<SharedEntry>,
    /// In Unix seconds.
    pub(super) heartbeat: i64,
    /// The entry's index in the sender's ring, where receivers look first.
    pub(super) index_hint: usize,
}

impl SharedEntry {
    pub(super) fn new(id: &Arc<str>, entry: &InstanceDesc) -> Arc<Self> {
        let mut prefix_bytes = [0; 16];
        prefix_bytes.iter_mut().zip(id.bytes()).for_each(|(slot, byte)| *slot = byte);
        let prefix = u128::from_be_bytes(prefix_bytes);
        Arc::new(Self {
            content_hash: content_hash(id, entry),
            base_heartbeat: entry.timestamp,
            id_hash: hash_name(id),
            zone_hash: hash_name(&entry.zone),
            state: entry.state,
            id_prefix: ((prefix >> 64) as u64, prefix as u64),
            wire_bytes: entry_bytes(id, entry),
            entry: entry.clone(),
            id: Arc::clone(id),
        })
    }

    /// Returns `self` if it can represent `entry` (of the same instance), and otherwise a new shared entry.
    pub(super) fn reuse_for(self: &Arc<Self>, entry: &InstanceDesc) -> Arc<Self> {
        let can_reuse =
            self.entry.eq_ignoring_heartbeat(entry) && self.heartbeat_offset(entry.timestamp).is_some();
        if can_reuse { Arc::clone(self) } else { Self::new(&self.id, entry) }
    }

    #[inline]
    pub(super) fn cmp_id(&self, other: &Self) -> Ordering {
        if std::ptr::eq(self, other) || self.id_hash == other.id_hash {
            return Ordering::Equal;
        }
        self.id_prefix.cmp(&other.id_prefix).then_with(|| self.id.cmp(&other.id))
    }

    /// The offset of `heartbeat` from the base heartbeat, or `None` if it doesn't fit in an `i16` (about 9
    /// hours).
    #[inline]
    pub(super) fn heartbeat_offset(&self, heartbeat: i64) -> Option<i16> {
        heartbeat.checked_sub(self.base_heartbeat)?.try_into().ok()
    }

    /// The inverse of `heartbeat_offset`.
    #[inline]
    pub(super) const fn heartbeat_at(&self, offset: i16) -> i64 {
        self.base_heartbeat + offset as i64
    }

    /// The ID and the full entry, with `timestamp` as its heartbeat.
    pub(super) fn with_timestamp(&self, timestamp: i64) -> (Arc<str>, InstanceDesc) {
        (Arc::clone(&self.id), InstanceDesc { timestamp, ..self.entry.clone() })
    }

    /// The size on the wire, with this heartbeat.
    #[inline]
    pub(super) fn wire_bytes(&self, heartbeat: i64) -> usize {
        self.wire_bytes + number_bytes(heartbeat)
    }

    pub(super) fn has_left(&self) -> bool {
        self.state == InstanceState::Left
    }
}

impl EntryUpdate {
    pub(super) fn new(id: &Arc<str>, entry: &InstanceDesc, index_hint: usize) -> Self {
        Self { shared: SharedEntry::new(id, entry), heartbeat: entry.timestamp, index_hint }
    }

    /// Whether this update replaces an existing entry of the same instance, given that entry's heartbeat and
    /// whether it has left.
    #[inline]
    pub(super) fn supersedes(&self, heartbeat: i64, has_left: impl Fn() -> bool) -> bool {
        self.heartbeat > heartbeat || self.heartbeat == heartbeat && self.shared.has_left() && !has_left()
    }

    /// The ID and the full entry, as a `Desc` stores them.
    pub(super) fn to_id_and_entry(&self) -> (Arc<str>, InstanceDesc) {
        self.shared.with_timestamp(self.heartbeat)
    }

    /// The size on the wire.
    pub(super) fn wire_bytes(&self) -> usize {
        self.shared.wire_bytes(self.heartbeat)
    }
}

/// Hashes an instance ID or a zone. Never returns 0.
pub(super) fn hash_name(name: &str) -> u64 {
    xxhash_rust::xxh64::xxh64(name.as_bytes(), 0) | 1
}

/// The top byte of an ID's hash.
pub(super) const fn id_hash_byte(hash: u64) -> u8 {
    (hash >> 56) as u8
}

/// Hashes an instance without its heartbeat. Never returns 0.
fn content_hash(id: &str, entry: &InstanceDesc) -> u64 {
    let mut hash = Xxh64::new(0);
    for text in [id, &entry.addr, &entry.zone] {
        hash.update(&text.len().to_le_bytes()[..4]);
        hash.update(text.as_bytes());
    }
    hash.update(&[entry.state as u8, entry.read_only.into()]);
    hash.update(&entry.registered_timestamp.to_le_bytes());
    hash.update(&entry.read_only_updated_timestamp.to_le_bytes());
    // Hash the tokens in chunks, because each `update` call has a fixed cost.
    for tokens in entry.tokens.chunks(64) {
        let mut bytes = [0; 256];
        bytes
            .chunks_exact_mut(4)
            .zip(tokens)
            .for_each(|(chunk, token)| chunk.copy_from_slice(&token.to_le_bytes()));
        hash.update(&bytes[..4 * tokens.len()]);
    }
    hash.digest() | 1
}

/// The wire size of an entry without its heartbeat.
fn entry_bytes(id: &str, entry: &InstanceDesc) -> usize {
    let text_bytes = |text: &str| if text.is_empty() { 0 } else { 2 + text.len() };
    // A varint takes one byte per seven bits. This is branch-free because rings are mostly tokens.
    let extra_byte = |token: &u32, bits: u32| usize::from(token >> bits > 0);
    let extra_token_bytes: usize = entry
        .tokens
        .iter()
        .map(|token| (7..32).step_by(7).map(|bits| extra_byte(token, bits)).sum::<usize>())
        .sum();
    let token_bytes = extra_token_bytes + entry.tokens.len();
    let state_bytes = if entry.state == InstanceState::Active { 0 } else { 2 };
    8 + 2 * text_bytes(id)
        + text_bytes(&entry.addr)
        + text_bytes(&entry.zone)
        + number_bytes(entry.registered_timestamp)
        + state_bytes
        + token_bytes
}

/// The wire size of a numeric field, such as a heartbeat.
fn number_bytes(number: i64) -> usize {
    if number == 0 { 0 } else { 1 + varint_bytes(number.unsigned_abs()) }
}

fn varint_bytes(value: u64) -> usize {
    (64 - (value | 1).leading_zeros() as usize).div_ceil(7)
}
