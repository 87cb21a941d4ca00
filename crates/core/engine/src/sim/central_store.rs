//! A key-value store outside the cluster (Consul, etcd), or in one process's own memory.
//!
//! Models dskit kv/{consul/client,etcd/etcd,consul/mock}.go: a compare-and-swap reads a value, modifies it,
//! and writes it back unless it has changed in the meantime. Differences from dskit: the store is a single
//! machine that responds in order, and Consul's rate limit on watches is not modelled.

use std::sync::Arc;

use litemap::LiteMap;

use super::StoreKind;
use crate::dskit::kv::{Key, RingEdit};
use crate::dskit::ring::{Desc, InstanceState};

#[derive(Debug, Clone, Default)]
pub struct CentralStore {
    /// The version and the value for each pair of owner and key. Owner 0 is the shared store, and any other
    /// owner is a process with an in-memory store.
    values: LiteMap<(u32, Key), (u64, Arc<Desc>)>,
    last_version: u64,
    is_down: bool,
}

/// The result of a read: the version, and the ring if the key exists.
pub(super) type VersionedRing = (u64, Option<Arc<Desc>>);

impl CentralStore {
    pub fn is_down(&self) -> bool {
        self.is_down
    }

    pub(crate) fn set_down(&mut self, is_down: bool) {
        self.is_down = is_down;
    }

    /// Reads a key from `owner`'s in-memory store. Owner 0 is the shared store.
    pub fn get(&self, owner: u32, key: Key) -> VersionedRing {
        match self.values.get(&(owner, key)) {
            Some((version, desc)) => (*version, Some(Arc::clone(desc))),
            None => (0, None),
        }
    }

    /// Applies `edit` if the value is still at `expected_version`. Returns whether the write succeeded.
    pub(crate) fn cas(&mut self, owner: u32, key: Key, expected_version: u64, edit: &RingEdit) -> bool {
        let (version, desc) = self.get(owner, key);
        if version != expected_version {
            return false;
        }
        let mut desc = desc.map_or_else(Desc::default, |desc| Desc::clone(&desc));
        if let Some((id, entry)) = &edit.put {
            desc.ingesters.insert(Arc::clone(id), entry.clone());
        }
        desc.ingesters.retain(|id, entry| {
            entry.state != InstanceState::Left && !edit.remove.iter().any(|removed| **removed == *id)
        });
        self.last_version += 1;
        self.values.insert((owner, key), (self.last_version, Arc::new(desc)));
        true
    }

    /// Stores an initial ring, as if `write_count` writes had built it before the run began.
    pub(super) fn preload(&mut self, owner: u32, key: Key, write_count: u64, desc: Arc<Desc>) {
        self.last_version += write_count;
        self.values.insert((owner, key), (self.last_version, desc));
    }

    /// Deletes the in-memory rings of a process that has exited.
    pub(crate) fn drop_owner(&mut self, owner: u32) {
        self.values.retain(|(entry_owner, _), _| *entry_owner != owner);
    }
}

impl StoreKind {
    /// The error of a compare-and-swap that ran out of retries (dskit kv/consul/client.go:201,
    /// kv/etcd/etcd.go:200).
    pub(crate) fn cas_exhausted_error(self, key: &str) -> String {
        format!("failed to CAS {key}")
    }

    /// The error of a client that can't reach the store.
    pub(crate) const fn unreachable_error(self) -> &'static str {
        match self {
            Self::Consul => "Get \"http://consul:8500/v1/kv\": dial tcp: connect: connection refused",
            Self::Etcd => "context deadline exceeded",
            Self::Memberlist | Self::Inmemory => "unavailable",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::InstanceDesc;

    #[test]
    fn cas_with_a_stale_version_fails_and_changes_nothing() {
        let mut store = CentralStore::default();
        let key = Key(0);
        let put_edit = |id: &str| RingEdit::put(&id.into(), InstanceDesc::default());
        assert!(store.cas(0, key, 0, &put_edit("a")));
        assert!(!store.cas(0, key, 0, &put_edit("b")));
        let (version, desc) = store.get(0, key);
        assert_eq!(desc.unwrap().ingesters.len(), 1);
        assert!(store.cas(0, key, version, &RingEdit::remove(&"a".into())));
        assert!(store.get(0, key).1.unwrap().ingesters.is_empty());
    }

    #[test]
    fn in_memory_stores_are_isolated_per_process() {
        let mut store = CentralStore::default();
        assert!(store.cas(1, Key(0), 0, &RingEdit::put(&"a".into(), InstanceDesc::default())));
        assert_eq!(store.get(2, Key(0)), (0, None));
        store.drop_owner(1);
        assert_eq!(store.get(1, Key(0)), (0, None));
    }
}
