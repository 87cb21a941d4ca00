//! `KvStore`: one node's copy of all rings, and the merging of local and remote changes into it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::message::MessageDigest;
use super::shared_entry::EntryUpdate;
use super::value::AcceptedUpdate;
use super::{Key, KvMessage, RingEdit, StoredRing};
use crate::base::time::WallTime;
use crate::dskit::ring::{Desc, InstanceState};

/// One node's copy of all keys (dskit kv/memberlist/memberlist_client.go, `KV.store`).
///
/// Differences from dskit: values are always rings, and keys are never deleted.
#[derive(Debug, Clone)]
pub struct KvStore {
    values: Vec<Option<StoredRing>>,
    left_ingesters_timeout: Duration,
    /// The tokens that may be claimed twice, or `None` if any token may be.
    contested: Option<ContestedTokens>,
    transitions: Vec<StateTransition>,
    /// Whether an entry was dropped, or its timestamp may have moved back.
    has_regressed: bool,
}

/// A change of an entry's state. Heartbeats do not count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StateTransition {
    pub key: Key,
    pub id: Arc<str>,
    /// The new state.
    pub state: InstanceState,
}

/// For each key, the sorted tokens that two instances have ever claimed anywhere. No other token can
/// conflict, so nodes only need to check these.
pub type ContestedTokens = Arc<BTreeMap<Key, Vec<u32>>>;

impl KvStore {
    /// An empty store for `keys` keys that keeps tombstones for the given time.
    pub fn new(keys: usize, left_ingesters_timeout: Duration) -> Self {
        Self {
            values: vec![None; keys],
            left_ingesters_timeout,
            contested: None,
            transitions: Vec::new(),
            has_regressed: false,
        }
    }

    /// Stores a ring that existed before the run began.
    pub(super) fn put(&mut self, key: Key, value: StoredRing) {
        if let Some(slot) = self.values.get_mut(usize::from(key.0)) {
            *slot = Some(value);
        }
    }

    /// Whether any state has changed since [`Self::take_transitions`].
    pub fn has_transitions(&self) -> bool {
        !self.transitions.is_empty()
    }

    /// Whether any ring has dropped an entry or moved its timestamp back since the last call, so that an old
    /// message may be new again.
    #[inline]
    pub(super) fn take_regression(&mut self) -> bool {
        std::mem::take(&mut self.has_regressed)
    }

    /// Returns the state changes since the last call.
    pub fn take_transitions(&mut self) -> Vec<StateTransition> {
        std::mem::take(&mut self.transitions)
    }

    /// Sets which tokens may be claimed twice.
    #[inline]
    pub fn set_contested(&mut self, contested: &ContestedTokens) {
        if !self.contested.as_ref().is_some_and(|current| Arc::ptr_eq(current, contested)) {
            self.contested = Some(Arc::clone(contested));
        }
    }

    #[inline(always)]
    pub fn get(&self, key: Key) -> Option<&StoredRing> {
        self.values.as_slice().get(key.0 as usize)?.as_ref()
    }

    /// The keys that have a value.
    pub fn keys(&self) -> impl Iterator<Item = (Key, &StoredRing)> {
        self.values.iter().enumerate().filter_map(|(index, value)| Some((Key(index as u8), value.as_ref()?)))
    }

    /// The number of entries in all rings, including tombstones.
    pub fn entry_count(&self) -> usize {
        self.values.iter().flatten().map(StoredRing::len).sum()
    }

    /// The number of entries in lists that are not shared with an `earlier` clone of this store.
    pub(crate) fn unshared_entry_count(&self, earlier: Option<&Self>) -> usize {
        let is_unshared = |(key, value): &(Key, &StoredRing)| {
            !earlier
                .and_then(|earlier| earlier.get(*key))
                .is_some_and(|earlier| value.shares_entries(earlier))
        };
        self.keys().filter(is_unshared).map(|(_, value)| value.len()).sum()
    }

    /// Applies a message that is only a heartbeat, using just its digest. Returns whether it was new, or
    /// `None` if [`Self::merge_remote`] has to decide.
    #[inline]
    pub fn apply_heartbeat(&mut self, digest: &MessageDigest) -> Option<bool> {
        let value = self.get_mut(digest.key)?;
        let is_later = value.compare_heartbeat(digest)?;
        if is_later {
            value.apply_heartbeat(digest);
        }
        Some(is_later)
    }

    #[inline(always)]
    pub(super) fn get_mut(&mut self, key: Key) -> Option<&mut StoredRing> {
        self.values.get_mut(key.0 as usize)?.as_mut()
    }

    /// Whether a merge would accept any part of a message.
    pub(super) fn has_new_entries(&self, message: &KvMessage) -> bool {
        self.get(message.key).is_none_or(|value| value.new_updates(&message.entries).next().is_some())
    }

    /// Reads the store's memory into the CPU cache; see [`super::MemberlistKv::prefetch`].
    #[inline(always)]
    pub(super) fn prefetch(&self, depth: u8) -> usize {
        match (depth, self.values.as_slice()) {
            (0, values) => values.len() ^ self.transitions.len() ^ usize::from(self.contested.is_some()),
            (_, [Some(ingesters), ..]) => ingesters.prefetch(depth),
            _ => 0,
        }
    }

    /// All rings as messages.
    pub(super) fn messages(&self) -> impl Iterator<Item = KvMessage> {
        self.keys().map(|(key, value)| {
            KvMessage::from_entries(key, (0..value.len()).map(|index| value.update_at(index)).collect())
        })
    }

    /// Merges a change from another node. Returns the part that was new here, to be forwarded.
    pub fn merge_remote(&mut self, message: &Arc<KvMessage>, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = self.merge(message.key, &message.entries, now)?;
        let is_same = |(ours, theirs): (&EntryUpdate, &EntryUpdate)| {
            ours.shared.content_hash == theirs.shared.content_hash && ours.heartbeat == theirs.heartbeat
        };
        // Forwarded unchanged, unless only a part of it was new.
        if change.len() == message.entries.len() && change.iter().zip(&message.entries).all(is_same) {
            return Some(Arc::clone(message));
        }
        Some(Arc::new(KvMessage::from_entries(message.key, change)))
    }

    /// Builds and caches the full `Desc` of a key's ring, so that reading it is free until the next
    /// heartbeat.
    pub fn materialize(&mut self, key: Key) {
        self.get_mut(key).into_iter().for_each(StoredRing::materialize);
    }

    /// Builds and caches the full `Desc` of every ring, as `materialize` does.
    pub fn materialize_all(&mut self) {
        self.values.iter_mut().flatten().for_each(StoredRing::materialize);
    }

    /// Makes copies of a ring that differ only in heartbeats share their memory. `candidates` holds the
    /// distinct values of the nodes visited so far.
    pub fn share(&mut self, candidates: &mut Vec<StoredRing>) {
        /// While a ring changes, nodes hold many versions of it, so the search for an equal one is limited.
        const MAX_CANDIDATES: usize = 12;

        for value in self.values.iter_mut().flatten() {
            if !candidates.iter().rev().take(MAX_CANDIDATES).any(|other| value.try_share_entries(other)) {
                candidates.push(value.clone());
            }
        }
    }

    /// Drops the cached `Desc`s that `materialize` built.
    pub(crate) fn shrink(&mut self) {
        self.values.iter_mut().flatten().for_each(StoredRing::drop_caches);
    }

    /// Applies a local write. Returns `None` if nothing changes, for example because an entry is written
    /// twice in one second.
    pub fn edit(&mut self, key: Key, edit: RingEdit, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = match (self.get(key), &edit.put) {
            (Some(value), Some((id, entry))) if edit.remove.is_empty() => {
                self.merge(key, &[value.update_for(id, entry)], now)
            }
            (Some(_), _) => self.merge_rings(key, edit.put.into_iter().collect(), &edit.remove, now),
            (None, _) => {
                self.merge(key, &KvMessage::new(key, edit.put.into_iter().collect(), 0).entries, now)
            }
        };
        Some(Arc::new(KvMessage::from_entries(key, change?)))
    }

    /// Merges updates, and returns those that were new, in their merged form.
    fn merge(&mut self, key: Key, updates: &[EntryUpdate], now: WallTime) -> Option<Vec<EntryUpdate>> {
        let slot = self.values.get_mut(key.0 as usize)?;
        let Some(value) = slot else {
            if updates.is_empty() {
                return None;
            }
            // The first value of a key is stored as received, without a merge.
            let value = slot.insert(StoredRing::new(updates));
            let change: Vec<_> = (0..updates.len()).map(|index| value.update_at(index)).collect();
            self.transitions.extend(updates.iter().map(|update| StateTransition::from_update(key, update)));
            return self.finish_merge(key, change, now);
        };
        let new_entries: Vec<_> = value.new_updates(updates).collect();
        if new_entries.is_empty() {
            return None;
        }
        let contested = contested_in(self.contested.as_ref(), key);
        if new_entries.iter().any(|new_entry| may_lose_tokens(new_entry, value, contested)) {
            let incoming = new_entries.iter().map(|(update, _)| update.entry()).collect();
            return self.merge_rings(key, incoming, &[], now);
        }
        let is_transition = |(update, position): &&AcceptedUpdate<'_>| {
            !position.is_ok_and(|index| value.entry_at(index).state == update.shared.entry.state)
        };
        self.transitions.extend(
            new_entries
                .iter()
                .filter(is_transition)
                .map(|(update, _)| StateTransition::from_update(key, update)),
        );
        let change = value.apply(&new_entries);
        self.finish_merge(key, change, now)
    }

    /// Merges as dskit does, with the whole ring. This is needed when entries are removed or tokens may
    /// change owners.
    #[cold]
    fn merge_rings(
        &mut self,
        key: Key,
        incoming: Desc,
        removed: &[Arc<str>],
        now: WallTime,
    ) -> Option<Vec<EntryUpdate>> {
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let mut desc = value.desc().clone();
        value.drop_caches();
        let touched = incoming.ingesters.keys().chain(removed);
        let old_states = touched.map(|id| (Arc::clone(id), desc.ingesters.get(id).map(|entry| entry.state)));
        let old_states: Vec<_> = old_states.into_iter().collect();
        let change = desc.apply(incoming, removed, contested_in(self.contested.as_ref(), key), now)?.change;
        for (id, old_state) in old_states {
            if let Some(entry) = change.ingesters.get(&id)
                && old_state != Some(entry.state)
            {
                self.transitions.push(StateTransition { key, id, state: entry.state });
            }
        }
        // A removed entry gets its timestamp from this node's clock, which may be behind.
        self.has_regressed |= !removed.is_empty();
        let change = value.replace_with_merged(&desc, &change);
        self.finish_merge(key, change, now)
    }

    /// Finishes a merge by dropping expired tombstones.
    fn finish_merge(
        &mut self,
        key: Key,
        change: Vec<EntryUpdate>,
        now: WallTime,
    ) -> Option<Vec<EntryUpdate>> {
        let limit = now.add_nanos(-i64::try_from(self.left_ingesters_timeout.as_nanos()).unwrap_or(i64::MAX));
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let dropped_before = value.tombstones_removed;
        let remaining_change = value.finish_merge(change, limit);
        self.has_regressed |= value.tombstones_removed != dropped_before;
        remaining_change
    }
}

impl StateTransition {
    fn from_update(key: Key, update: &EntryUpdate) -> Self {
        Self { key, id: Arc::clone(&update.shared.id), state: update.shared.entry.state }
    }
}

/// The tokens of a ring that may be claimed twice, or `None` if any token may be.
fn contested_in(contested: Option<&ContestedTokens>, key: Key) -> Option<&[u32]> {
    contested.map(|tokens| tokens.get(&key).map_or(&[][..], Vec::as_slice))
}

/// Whether this update may take tokens from any instance. Before the update, no token has two owners, because
/// every merge resolves conflicts.
fn may_lose_tokens(
    (update, position): &AcceptedUpdate<'_>,
    value: &StoredRing,
    contested: Option<&[u32]>,
) -> bool {
    let tokens = &update.shared.entry.tokens;
    if update.shared.has_left() && !tokens.is_empty() {
        return true;
    }
    let are_unchanged = position.map_or(tokens.is_empty(), |index| value.entry_at(index).tokens == *tokens);
    !are_unchanged
        && contested.is_none_or(|contested_tokens| {
            contested_tokens.iter().any(|token| tokens.binary_search(token).is_ok())
        })
}
