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
    /// The tokens that more than one instance has claimed. `None` means that this is unknown, so every token
    /// has to be checked for conflicts.
    contested_tokens: Option<ContestedTokens>,
    transitions: Vec<StateTransition>,
    /// Whether an entry was dropped, or an entry's timestamp may have moved back.
    was_rolled_back: bool,
}

/// A change of an entry's state. Heartbeats do not count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StateTransition {
    pub key: Key,
    pub id: Arc<str>,
    /// The new state.
    pub state: InstanceState,
}

/// For each key, the sorted tokens that more than one instance has ever claimed, on any node. No other token
/// can conflict, so nodes only need to check these.
pub type ContestedTokens = Arc<BTreeMap<Key, Vec<u32>>>;

impl KvStore {
    /// An empty store for `key_count` keys that keeps tombstones for `left_ingesters_timeout`.
    pub fn new(key_count: usize, left_ingesters_timeout: Duration) -> Self {
        Self {
            values: vec![None; key_count],
            left_ingesters_timeout,
            contested_tokens: None,
            transitions: Vec::new(),
            was_rolled_back: false,
        }
    }

    /// Stores a ring that existed before the run began.
    pub(super) fn put(&mut self, key: Key, value: StoredRing) {
        if let Some(slot) = self.values.get_mut(usize::from(key.0)) {
            *slot = Some(value);
        }
    }

    /// Whether any entry's state has changed since the last call of [`Self::take_transitions`].
    pub fn has_transitions(&self) -> bool {
        !self.transitions.is_empty()
    }

    /// Whether any ring has dropped an entry or moved an entry's timestamp back since the last call. After
    /// such a rollback, an old message may be new again.
    #[inline]
    pub(super) fn take_rollback_flag(&mut self) -> bool {
        std::mem::take(&mut self.was_rolled_back)
    }

    /// Returns the state changes since the last call.
    pub fn take_transitions(&mut self) -> Vec<StateTransition> {
        std::mem::take(&mut self.transitions)
    }

    /// Sets the tokens that more than one instance has claimed, which are the only ones that merges check for
    /// conflicts.
    #[inline]
    pub fn set_contested_tokens(&mut self, contested: &ContestedTokens) {
        if !self.contested_tokens.as_ref().is_some_and(|current| Arc::ptr_eq(current, contested)) {
            self.contested_tokens = Some(Arc::clone(contested));
        }
    }

    #[inline]
    pub fn get(&self, key: Key) -> Option<&StoredRing> {
        self.values.as_slice().get(key.0 as usize)?.as_ref()
    }

    /// The keys that have a value, each with its ring.
    pub fn iter(&self) -> impl Iterator<Item = (Key, &StoredRing)> {
        self.values.iter().enumerate().filter_map(|(index, value)| Some((Key(index as u8), value.as_ref()?)))
    }

    /// The number of entries in all rings, including tombstones.
    pub fn entry_count(&self) -> usize {
        self.values.iter().flatten().map(StoredRing::len).sum()
    }

    /// The number of entries in the rings whose entry list is not shared with an `earlier` clone of this
    /// store.
    pub(crate) fn unshared_entry_count(&self, earlier: Option<&Self>) -> usize {
        let is_unshared = |(key, value): &(Key, &StoredRing)| {
            !earlier
                .and_then(|earlier| earlier.get(*key))
                .is_some_and(|earlier| value.shares_entries(earlier))
        };
        self.iter().filter(is_unshared).map(|(_, value)| value.len()).sum()
    }

    /// Applies a message that is only a heartbeat, using just its digest. Returns whether it was new, or
    /// `None` if [`Self::merge_remote`] has to decide.
    #[inline]
    pub fn apply_heartbeat(&mut self, digest: &MessageDigest) -> Option<bool> {
        let value = self.get_mut(digest.key)?;
        let is_later = value.is_later_heartbeat(digest)?;
        if is_later {
            value.apply_heartbeat(digest);
        }
        Some(is_later)
    }

    #[inline]
    pub(super) fn get_mut(&mut self, key: Key) -> Option<&mut StoredRing> {
        self.values.get_mut(key.0 as usize)?.as_mut()
    }

    /// Whether a merge would accept any part of a message.
    pub(super) fn has_new_entries(&self, message: &KvMessage) -> bool {
        self.get(message.key).is_none_or(|value| value.new_updates(&message.entries).next().is_some())
    }

    /// Reads the store's memory into the CPU cache; see [`super::MemberlistKv::prefetch`].
    #[inline]
    pub(super) fn prefetch(&self, pointer_depth: u8) -> usize {
        match (pointer_depth, self.values.as_slice()) {
            (0, values) => {
                values.len() ^ self.transitions.len() ^ usize::from(self.contested_tokens.is_some())
            }
            (_, [Some(ingester_ring), ..]) => ingester_ring.prefetch(pointer_depth),
            _ => 0,
        }
    }

    /// The size of all rings as messages.
    pub(super) fn wire_bytes(&mut self) -> usize {
        self.values.iter_mut().flatten().map(|ring| KvMessage::OVERHEAD_BYTES + ring.wire_bytes()).sum()
    }

    /// Merges another node's whole ring. Returns the part that was new here, to be forwarded.
    pub(super) fn merge_ring(
        &mut self,
        key: Key,
        ring: &StoredRing,
        now: WallTime,
    ) -> Option<Arc<KvMessage>> {
        let updates = self.get(key).map_or_else(|| ring.to_updates(), |own| ring.updates_for(own));
        Some(Arc::new(KvMessage::from_entries(key, self.merge(key, &updates, now)?)))
    }

    /// Merges a change from another node. Returns the part that was new here, to be forwarded.
    pub fn merge_remote(&mut self, message: &Arc<KvMessage>, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = self.merge(message.key, &message.entries, now)?;
        let is_same = |(ours, theirs): (&EntryUpdate, &EntryUpdate)| {
            ours.shared.content_hash == theirs.shared.content_hash && ours.heartbeat == theirs.heartbeat
        };
        // The message is forwarded unchanged, unless only a part of it was new.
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

    /// Deduplicates the entry lists of this store's rings: a ring that differs from one of `candidates` only
    /// in its heartbeats then shares that candidate's list. `candidates` holds the distinct rings of the
    /// nodes visited so far, and rings without a match are added to it.
    pub fn dedup_entries(&mut self, candidates: &mut Vec<StoredRing>) {
        /// While a ring changes, nodes hold many versions of it, so only this many of the latest candidates
        /// are compared.
        const MAX_CANDIDATES: usize = 12;

        for value in self.values.iter_mut().flatten() {
            if !candidates.iter().rev().take(MAX_CANDIDATES).any(|other| value.try_share_entries(other)) {
                candidates.push(value.clone());
            }
        }
    }

    /// Drops the cached `Desc`s that `materialize` built.
    pub(crate) fn drop_caches(&mut self) {
        self.values.iter_mut().flatten().for_each(StoredRing::drop_caches);
    }

    /// Applies a local write. Returns `None` if nothing changes, for example because an entry is written
    /// twice in one second.
    pub fn apply_edit(&mut self, key: Key, edit: RingEdit, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = match (self.get(key), &edit.put) {
            (Some(value), Some((id, entry))) if edit.remove.is_empty() => {
                self.merge(key, &[value.update_for(id, entry)], now)
            }
            (Some(_), _) => self.merge_whole_ring(key, edit.put.into_iter().collect(), &edit.remove, now),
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
            let change = value.to_updates();
            self.transitions.extend(updates.iter().map(|update| StateTransition::from_update(key, update)));
            return self.finish_merge(key, change, now);
        };
        let new_entries: Vec<_> = value.new_updates(updates).collect();
        if new_entries.is_empty() {
            return None;
        }
        let contested = contested_tokens_of(self.contested_tokens.as_ref(), key);
        if new_entries.iter().any(|new_entry| may_take_tokens(new_entry, value, contested)) {
            let incoming = new_entries.iter().map(|(update, _)| update.to_id_and_entry()).collect();
            return self.merge_whole_ring(key, incoming, &[], now);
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
    fn merge_whole_ring(
        &mut self,
        key: Key,
        incoming: Desc,
        removed: &[Arc<str>],
        now: WallTime,
    ) -> Option<Vec<EntryUpdate>> {
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let mut desc = value.desc().clone();
        value.drop_caches();
        let touched_ids = incoming.ingesters.keys().chain(removed);
        let old_states =
            touched_ids.map(|id| (Arc::clone(id), desc.ingesters.get(id).map(|entry| entry.state)));
        let old_states: Vec<_> = old_states.into_iter().collect();
        let change = desc
            .apply(incoming, removed, contested_tokens_of(self.contested_tokens.as_ref(), key), now)?
            .change;
        for (id, old_state) in old_states {
            if let Some(entry) = change.ingesters.get(&id)
                && old_state != Some(entry.state)
            {
                self.transitions.push(StateTransition { key, id, state: entry.state });
            }
        }
        // A removed entry gets its timestamp from this node's clock, which may be behind.
        self.was_rolled_back |= !removed.is_empty();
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
        let tombstone_cutoff =
            now.add_nanos(-i64::try_from(self.left_ingesters_timeout.as_nanos()).unwrap_or(i64::MAX));
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let dropped_before = value.tombstones_removed;
        let remaining_change = value.finish_merge(change, tombstone_cutoff);
        self.was_rolled_back |= value.tombstones_removed != dropped_before;
        remaining_change
    }
}

impl StateTransition {
    fn from_update(key: Key, update: &EntryUpdate) -> Self {
        Self { key, id: Arc::clone(&update.shared.id), state: update.shared.entry.state }
    }
}

/// The tokens of a ring that more than one instance has claimed, or `None` if every token has to be checked
/// for conflicts.
fn contested_tokens_of(contested: Option<&ContestedTokens>, key: Key) -> Option<&[u32]> {
    contested.map(|tokens| tokens.get(&key).map_or(&[][..], Vec::as_slice))
}

/// Whether this update may take tokens from any instance. Before the update, no token has two owners, because
/// every merge resolves conflicts.
fn may_take_tokens(
    (update, position): &AcceptedUpdate<'_>,
    value: &StoredRing,
    contested: Option<&[u32]>,
) -> bool {
    let tokens = &update.shared.entry.tokens;
    if update.shared.has_left() && !tokens.is_empty() {
        return true;
    }
    let are_tokens_unchanged =
        position.map_or(tokens.is_empty(), |index| value.entry_at(index).tokens == *tokens);
    !are_tokens_unchanged
        && contested.is_none_or(|contested_tokens| {
            contested_tokens.iter().any(|token| tokens.binary_search(token).is_ok())
        })
}
