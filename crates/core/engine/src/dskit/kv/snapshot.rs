//! `KvSnapshot`: all rings of a node, as it sends them in a full state exchange.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use super::message::{Key, KvMessage};
use super::store::KvStore;
use super::value::StoredRing;

/// A node's rings at one instant. It dereferences to one message for each ring.
///
/// When N pods start together, they make about N² exchanges, and nearly all entries in them are known to the
/// receiver. So a snapshot shares the node's lists of entries, and the messages are only built for inspection.
#[derive(Debug, Clone)]
pub struct KvSnapshot(Arc<Contents>);

#[derive(Debug)]
struct Contents {
    rings: Vec<(Key, StoredRing)>,
    bytes: usize,
    messages: OnceLock<Vec<Arc<KvMessage>>>,
}

impl KvSnapshot {
    pub(super) fn new(store: &mut KvStore) -> Self {
        let bytes = store.wire_bytes();
        let rings = store.iter().map(|(key, ring)| (key, ring.without_caches())).collect();
        Self(Arc::new(Contents { rings, bytes, messages: OnceLock::new() }))
    }

    pub(super) fn rings(&self) -> &[(Key, StoredRing)] {
        &self.0.rings
    }

    /// The size of all its messages on the wire.
    pub(crate) fn wire_bytes(&self) -> usize {
        self.0.bytes
    }
}

impl Deref for KvSnapshot {
    type Target = [Arc<KvMessage>];

    fn deref(&self) -> &Self::Target {
        let to_message =
            |(key, ring): &(Key, StoredRing)| Arc::new(KvMessage::from_entries(*key, ring.to_updates()));
        self.0.messages.get_or_init(|| self.rings().iter().map(to_message).collect())
    }
}
