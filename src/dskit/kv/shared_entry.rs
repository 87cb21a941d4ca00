//! Entries of rings as nodes keep and compare them: all nodes share an entry, and each has its own heartbeat of it.

use std::cmp::Ordering;
use std::sync::Arc;

use xxhash_rust::xxh64::Xxh64;

use crate::dskit::ring::{InstanceDesc, InstanceState};

/// An entry of a ring, with any of its heartbeats. What every heartbeat compares stands first, in one line of the cache.
#[derive(Debug, PartialEq)]
#[repr(C)]
pub(super) struct Head {
    /// Hash of everything but the heartbeat.
    pub(super) content_hash: u64,
    /// That heartbeat. Nodes store theirs as the seconds since.
    heartbeat: i64,
    /// Hash of the instance's ID.
    pub(super) tag: u64,
    /// Hash of its zone, and its state: each heartbeat counts all instances by them.
    pub(super) zone: u64,
    pub(super) state: InstanceState,
    /// The first bytes of the ID, which mostly decide its order.
    prefix: [u64; 2],
    /// Its size on the wire, without the heartbeat.
    bytes: usize,
    pub(super) entry: InstanceDesc,
    pub(super) id: Arc<str>,
}

/// An entry with one heartbeat, as a message has it.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Part {
    pub(super) head: Arc<Head>,
    /// In Unix seconds.
    pub(super) heartbeat: i64,
    /// Its position in the sender's ring. Readers look there first.
    pub(super) place: usize,
}

impl Head {
    pub(super) fn new(id: &Arc<str>, entry: &InstanceDesc) -> Arc<Self> {
        let mut bytes = [0; 16];
        bytes.iter_mut().zip(id.bytes()).for_each(|(place, byte)| *place = byte);
        let prefix = u128::from_be_bytes(bytes);
        Arc::new(Self {
            content_hash: content_hash(id, entry),
            heartbeat: entry.timestamp,
            tag: tag(id),
            zone: tag(&entry.zone),
            state: entry.state,
            prefix: [(prefix >> 64) as u64, prefix as u64],
            bytes: entry_bytes(id, entry),
            entry: entry.clone(),
            id: Arc::clone(id),
        })
    }

    /// This head if it can stand for `entry` of the same instance, or else a new one.
    pub(super) fn with(self: &Arc<Self>, entry: &InstanceDesc) -> Arc<Self> {
        let is_same =
            self.entry.is_same_but_heartbeat(entry) && self.seconds_until(entry.timestamp).is_some();
        if is_same { Arc::clone(self) } else { Self::new(&self.id, entry) }
    }

    /// The order of the IDs.
    #[inline]
    pub(super) fn order(&self, other: &Self) -> Ordering {
        if std::ptr::eq(self, other) || self.tag == other.tag {
            return Ordering::Equal;
        }
        let [ours, theirs] = [self.prefix, other.prefix].map(|[high, low]| (high, low));
        ours.cmp(&theirs).then_with(|| self.id.cmp(&other.id))
    }

    /// How much later than its own a heartbeat is, unless that is many hours.
    #[inline]
    pub(super) fn seconds_until(&self, heartbeat: i64) -> Option<i16> {
        heartbeat.checked_sub(self.heartbeat)?.try_into().ok()
    }

    /// The heartbeat so many seconds after its own.
    #[inline]
    pub(super) const fn after(&self, seconds: i16) -> i64 {
        self.heartbeat + seconds as i64
    }

    /// The entry with a heartbeat.
    pub(super) fn at(&self, timestamp: i64) -> (Arc<str>, InstanceDesc) {
        (Arc::clone(&self.id), InstanceDesc { timestamp, ..self.entry.clone() })
    }

    pub(super) fn has_left(&self) -> bool {
        self.state == InstanceState::Left
    }
}

impl Part {
    pub(super) fn new(id: &Arc<str>, entry: &InstanceDesc, place: usize) -> Self {
        Self { head: Head::new(id, entry), heartbeat: entry.timestamp, place }
    }

    /// Whether it replaces an entry of the same instance, which has this heartbeat and may have left.
    #[inline]
    pub(super) fn supersedes(&self, heartbeat: i64, has_left: impl Fn() -> bool) -> bool {
        self.heartbeat > heartbeat || self.heartbeat == heartbeat && self.head.has_left() && !has_left()
    }

    /// The entry as a ring has it.
    pub(super) fn entry(&self) -> (Arc<str>, InstanceDesc) {
        self.head.at(self.heartbeat)
    }

    /// Its size on the wire.
    pub(super) fn bytes(&self) -> usize {
        self.head.bytes + number_bytes(self.heartbeat)
    }
}

/// Hash of an instance's ID, or of a zone; never 0.
pub(super) fn tag(id: &str) -> u64 {
    xxhash_rust::xxh64::xxh64(id.as_bytes(), 0) | 1
}

/// A few bits of such a hash.
pub(super) const fn sign(tag: u64) -> u8 {
    (tag >> 56) as u8
}

/// Hash of an instance without its heartbeat; never 0.
fn content_hash(id: &str, entry: &InstanceDesc) -> u64 {
    let mut hash = Xxh64::new(0);
    for text in [id, &entry.addr, &entry.zone] {
        hash.update(&text.len().to_le_bytes()[..4]);
        hash.update(text.as_bytes());
    }
    hash.update(&[entry.state as u8, entry.read_only.into()]);
    hash.update(&entry.registered_timestamp.to_le_bytes());
    hash.update(&entry.read_only_updated_timestamp.to_le_bytes());
    // Many at once, as each update has its price.
    for tokens in entry.tokens.chunks(64) {
        let mut bytes = [0; 256];
        bytes
            .chunks_exact_mut(4)
            .zip(tokens)
            .for_each(|(four, token)| four.copy_from_slice(&token.to_le_bytes()));
        hash.update(&bytes[..4 * tokens.len()]);
    }
    hash.digest() | 1
}

/// The size of an entry without its heartbeat.
fn entry_bytes(id: &str, entry: &InstanceDesc) -> usize {
    let text = |text: &str| if text.is_empty() { 0 } else { 2 + text.len() };
    // One byte per seven bits started, without branches, as rings are mostly tokens.
    let longer = |token: &u32, bits: u32| usize::from(token >> bits > 0);
    let tokens: usize = entry
        .tokens
        .iter()
        .map(|token| (7..32).step_by(7).map(|bits| longer(token, bits)).sum::<usize>())
        .sum();
    let tokens = tokens + entry.tokens.len();
    let state = if entry.state == InstanceState::Active { 0 } else { 2 };
    8 + 2 * text(id)
        + text(&entry.addr)
        + text(&entry.zone)
        + number_bytes(entry.registered_timestamp)
        + state
        + tokens
}

/// The size of a field with a number, such as a heartbeat.
fn number_bytes(number: i64) -> usize {
    if number == 0 { 0 } else { 1 + varint_bytes(number.unsigned_abs()) }
}

fn varint_bytes(value: u64) -> usize {
    (64 - (value | 1).leading_zeros() as usize).div_ceil(7)
}
