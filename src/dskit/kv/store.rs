use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::message::Digest;
use super::shared_entry::Part;
use super::value::News;
use super::{Edit, Key, KvMessage, Value};
use crate::base::time::WallTime;
use crate::dskit::ring::{Desc, InstanceState};

/// One node's copy of all keys (dskit kv/memberlist/memberlist_client.go, `KV.store`).
///
/// Differs: values are always rings, and keys are never deleted.
#[derive(Debug, Clone)]
pub struct Store {
    values: Vec<Option<Value>>,
    left_ingesters_timeout: Duration,
    /// Tokens that may be claimed twice; `None` if unknown.
    contested: Option<Contested>,
    transitions: Vec<Transition>,
    /// Whether an entry was dropped or may have become older.
    is_set_back: bool,
}

/// An entry whose state changed. Heartbeats do not count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Transition {
    pub key: Key,
    pub id: Arc<str>,
    /// Its state now.
    pub state: InstanceState,
}

/// For each key the tokens ever claimed by two instances anywhere, sorted. No other token can have a conflict, so no
/// node needs to check it.
pub type Contested = Arc<BTreeMap<Key, Vec<u32>>>;

impl Store {
    /// An empty store for `keys` keys that keeps tombstones for the given time.
    pub fn new(keys: usize, left_ingesters_timeout: Duration) -> Self {
        Self {
            values: vec![None; keys],
            left_ingesters_timeout,
            contested: None,
            transitions: Vec::new(),
            is_set_back: false,
        }
    }

    /// Puts a ring there that was settled before the run began.
    pub(super) fn put(&mut self, key: Key, value: Value) {
        if let Some(slot) = self.values.get_mut(usize::from(key.0)) {
            *slot = Some(value);
        }
    }

    /// Whether any state has changed since [`Self::take_transitions`].
    pub fn has_transitions(&self) -> bool {
        !self.transitions.is_empty()
    }

    /// Whether since the last call any ring has forgotten something, so that an old message may be new to it again.
    #[inline]
    pub(super) fn take_setback(&mut self) -> bool {
        std::mem::take(&mut self.is_set_back)
    }

    /// Returns the state changes since the last call.
    pub fn take_transitions(&mut self) -> Vec<Transition> {
        std::mem::take(&mut self.transitions)
    }

    /// Sets which tokens may be claimed twice.
    #[inline]
    pub fn set_contested(&mut self, contested: &Contested) {
        if !self.contested.as_ref().is_some_and(|known| Arc::ptr_eq(known, contested)) {
            self.contested = Some(Arc::clone(contested));
        }
    }

    /// The value of a key, if there is one.
    #[inline(always)]
    pub fn get(&self, key: Key) -> Option<&Value> {
        self.values.as_slice().get(key.0 as usize)?.as_ref()
    }

    /// The keys that have a value.
    pub fn keys(&self) -> impl Iterator<Item = (Key, &Value)> {
        self.values.iter().enumerate().filter_map(|(index, value)| Some((Key(index as u8), value.as_ref()?)))
    }

    /// How many entries all its rings have, with tombstones.
    pub fn entries(&self) -> usize {
        self.values.iter().flatten().map(Value::len).sum()
    }

    /// How many of them are in lists that it doesn't share with an earlier copy of itself.
    pub(crate) fn entries_beside(&self, earlier: Option<&Self>) -> usize {
        let is_own = |(key, value): &(Key, &Value)| {
            !earlier
                .and_then(|earlier| earlier.get(*key))
                .is_some_and(|earlier| value.shares_entries(earlier))
        };
        self.keys().filter(is_own).map(|(_, value)| value.len()).sum()
    }

    /// Applies a message if it is only a heartbeat, without reading it. Returns whether it was new, or `None` if
    /// [`Self::merge_remote`] has to decide.
    #[inline]
    pub fn take_heartbeat(&mut self, digest: &Digest) -> Option<bool> {
        let value = self.get_mut(digest.key)?;
        let is_later = value.compare_heartbeat(digest)?;
        if is_later {
            value.take_heartbeat(digest);
        }
        Some(is_later)
    }

    #[inline(always)]
    pub(super) fn get_mut(&mut self, key: Key) -> Option<&mut Value> {
        self.values.get_mut(key.0 as usize)?.as_mut()
    }

    /// Whether a merge would accept anything of a message.
    pub(super) fn has_news(&self, message: &KvMessage) -> bool {
        self.get(message.key).is_none_or(|value| value.news_in(&message.parts).next().is_some())
    }

    /// See [`super::MemberlistKv::fetch`].
    #[inline(always)]
    pub(super) fn fetch(&self, depth: u8) -> usize {
        match (depth, self.values.as_slice()) {
            (0, all) => all.len() ^ self.transitions.len() ^ usize::from(self.contested.is_some()),
            (_, [Some(ingesters), ..]) => ingesters.fetch(depth),
            _ => 0,
        }
    }

    /// All rings as messages.
    pub(super) fn messages(&self) -> impl Iterator<Item = KvMessage> {
        self.keys()
            .map(|(key, value)| KvMessage::of(key, (0..value.len()).map(|at| value.part(at)).collect()))
    }

    /// Merges a change from another node. Returns the part that was new here, to be forwarded.
    pub fn merge_remote(&mut self, message: &Arc<KvMessage>, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = self.merge(message.key, &message.parts, now)?;
        let is_same = |(ours, theirs): (&Part, &Part)| {
            ours.head.content_hash == theirs.head.content_hash && ours.heartbeat == theirs.heartbeat
        };
        // Forwarded unchanged, unless only a part of it was new.
        if change.len() == message.parts.len() && change.iter().zip(&message.parts).all(is_same) {
            return Some(Arc::clone(message));
        }
        Some(Arc::new(KvMessage::of(message.key, change)))
    }

    /// Prepares a key's ring, so that reading it is free until the next heartbeat.
    pub fn catch_up(&mut self, key: Key) {
        self.get_mut(key).into_iter().for_each(Value::catch_up);
    }

    /// Prepares all rings in the same way.
    pub fn catch_up_all(&mut self) {
        self.values.iter_mut().flatten().for_each(Value::catch_up);
    }

    /// Lets copies of a ring that differ only in heartbeats share their memory. `known` are those of other nodes.
    pub fn share(&mut self, known: &mut Vec<Value>) {
        /// While a ring changes, nodes have many versions of it, and the search for an equal one also takes time.
        const LOOKED_AT: usize = 12;

        for value in self.values.iter_mut().flatten() {
            if !known.iter().rev().take(LOOKED_AT).any(|other| value.share(other)) {
                known.push(value.clone());
            }
        }
    }

    /// Drops what it has only put together for readers.
    pub(crate) fn shrink(&mut self) {
        self.values.iter_mut().flatten().for_each(Value::shrink);
    }

    /// Applies a write of this node. `None` if it changes nothing, for example because an entry is written twice in
    /// one second.
    pub fn edit(&mut self, key: Key, edit: Edit, now: WallTime) -> Option<Arc<KvMessage>> {
        let change = match (self.get(key), &edit.put) {
            (Some(value), Some((id, entry))) if edit.remove.is_empty() => {
                self.merge(key, &[value.written(id, entry)], now)
            }
            (Some(_), _) => self.merge_rings(key, edit.put.into_iter().collect(), &edit.remove, now),
            (None, _) => self.merge(key, &KvMessage::new(key, edit.put.into_iter().collect(), 0).parts, now),
        };
        Some(Arc::new(KvMessage::of(key, change?)))
    }

    /// Merges entries, and returns those that were new, as they are now.
    fn merge(&mut self, key: Key, parts: &[Part], now: WallTime) -> Option<Vec<Part>> {
        let slot = self.values.get_mut(key.0 as usize)?;
        let Some(value) = slot else {
            if parts.is_empty() {
                return None;
            }
            // The first value of a key is stored as received, without a merge.
            let value = slot.insert(Value::new(parts));
            let change = Vec::from_iter((0..parts.len()).map(|place| value.part(place)));
            self.transitions.extend(parts.iter().map(|part| Transition::to(key, part)));
            return self.accepted(key, change, now);
        };
        let news = Vec::from_iter(value.news_in(parts));
        if news.is_empty() {
            return None;
        }
        let contested = contested_in(self.contested.as_ref(), key);
        if news.iter().any(|news| may_lose_tokens(news, value, contested)) {
            let incoming = news.iter().map(|(part, _)| part.entry()).collect();
            return self.merge_rings(key, incoming, &[], now);
        }
        let is_transition = |(part, found): &&News<'_>| {
            !found.is_ok_and(|place| value.entry_at(place).state == part.head.entry.state)
        };
        self.transitions.extend(news.iter().filter(is_transition).map(|(part, _)| Transition::to(key, part)));
        let change = value.take(&news);
        self.accepted(key, change, now)
    }

    /// The same as dskit does it, with the whole ring. That is needed where entries are removed, or tokens may change hands.
    #[cold]
    fn merge_rings(
        &mut self,
        key: Key,
        incoming: Desc,
        removed: &[Arc<str>],
        now: WallTime,
    ) -> Option<Vec<Part>> {
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let mut desc = value.desc().clone();
        value.shrink();
        let touched = incoming.ingesters.keys().chain(removed);
        let before = touched.map(|id| (Arc::clone(id), desc.ingesters.get(id).map(|entry| entry.state)));
        let before = Vec::from_iter(before);
        let change = desc.apply(incoming, removed, contested_in(self.contested.as_ref(), key), now)?.change;
        for (id, before) in before {
            if let Some(entry) = change.ingesters.get(&id)
                && before != Some(entry.state)
            {
                self.transitions.push(Transition { key, id, state: entry.state });
            }
        }
        // An entry that is removed gets the time of this clock, which may be behind.
        self.is_set_back |= !removed.is_empty();
        let change = value.take_ring(&desc, &change);
        self.accepted(key, change, now)
    }

    /// Ends a merge, at which tombstones that have expired are dropped.
    fn accepted(&mut self, key: Key, change: Vec<Part>, now: WallTime) -> Option<Vec<Part>> {
        let limit = now.offset(-i64::try_from(self.left_ingesters_timeout.as_nanos()).unwrap_or(i64::MAX));
        let value = self.values.get_mut(key.0 as usize)?.as_mut()?;
        let dropped_before = value.tombstones_removed;
        let rest = value.accepted(change, limit);
        self.is_set_back |= value.tombstones_removed != dropped_before;
        rest
    }
}

impl Transition {
    fn to(key: Key, part: &Part) -> Self {
        Self { key, id: Arc::clone(&part.head.id), state: part.head.entry.state }
    }
}

/// The tokens of a ring that may be claimed twice; `None` if any may be.
fn contested_in(contested: Option<&Contested>, key: Key) -> Option<&[u32]> {
    contested.map(|tokens| tokens.get(&key).map_or(&[][..], Vec::as_slice))
}

/// Whether any instance may lose tokens by this entry. No token has two owners before it comes, since every merge sees to that.
fn may_lose_tokens((part, found): &News<'_>, value: &Value, contested: Option<&[u32]>) -> bool {
    let tokens = &part.head.entry.tokens;
    if part.head.has_left() && !tokens.is_empty() {
        return true;
    }
    let are_known = found.map_or(tokens.is_empty(), |place| value.entry_at(place).tokens == *tokens);
    !are_known && contested.is_none_or(|all| all.iter().any(|token| tokens.binary_search(token).is_ok()))
}
