//! `StoredRing`: a node's copy of a ring in the memberlist KV store, in a compact form that shares entries
//! between nodes.

use std::cmp::Ordering;
use std::sync::{Arc, OnceLock};

use super::instance_counter::InstanceCounter;
use super::message::MessageDigest;
use super::registry::MessageMeta;
use super::shared_entry::{EntryUpdate, SharedEntry};
use crate::base::prefetch::touch_cache_lines;
use crate::base::time::{Instant, WallTime};
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

/// One node's copy of the ring that is stored under one key.
///
/// Nearly all changes to a ring are heartbeats, and nodes agree on the other fields. A node therefore stores
/// only a 2-byte heartbeat offset per entry and shares the rest. The full `Desc` is only assembled when it is
/// read.
#[derive(Debug, Clone)]
pub struct StoredRing {
    /// The number of changes that this node has accepted. Versions of different nodes are not comparable.
    pub version: u64,
    /// The number of tombstones dropped so far.
    pub tombstones_removed: u64,
    pub(super) changed_at: Instant,
    /// The entries, sorted by ID. Nodes that agree on all of them may share the list.
    shared_entries: Arc<Vec<Arc<SharedEntry>>>,
    /// The latest heartbeat of each entry, in seconds after the shared entry's base heartbeat.
    heartbeat_offsets: Vec<i16>,
    /// The assembled ring, if it has been read since the last change.
    cached_desc: OnceLock<Desc>,
    /// An assembled ring whose heartbeats may be out of date. `materialize` refreshes its heartbeats, which
    /// is cheaper than assembling the ring again.
    stale_desc: Option<Desc>,
    /// The heartbeat of the oldest tombstone, or `i64::MAX` if there is none. Until that tombstone expires,
    /// there is nothing to clean up.
    oldest_tombstone_time: i64,
    /// The size on the wire, and the version at which it was computed.
    cached_wire_bytes: Option<(u64, usize)>,
}

/// An update that a merge accepts, with the index of the entry that it replaces (`Ok`) or its insertion point
/// (`Err`).
pub(super) type AcceptedUpdate<'a> = (&'a EntryUpdate, Result<usize, usize>);

impl StoredRing {
    pub(super) fn new(updates: &[EntryUpdate]) -> Self {
        let mut ring = Self {
            version: 0,
            tombstones_removed: 0,
            changed_at: Instant::START,
            shared_entries: Arc::new(updates.iter().map(|update| Arc::clone(&update.shared)).collect()),
            heartbeat_offsets: vec![0; updates.len()],
            cached_desc: OnceLock::new(),
            stale_desc: None,
            oldest_tombstone_time: i64::MAX,
            cached_wire_bytes: None,
        };
        for (index, update) in updates.iter().enumerate() {
            ring.set_heartbeat(index, update.heartbeat);
            ring.track_tombstone(update);
        }
        ring
    }

    /// Creates a ring as if `version` changes had produced it.
    pub fn with_version(desc: Desc, version: u64) -> Self {
        let entries = desc.ingesters.iter().enumerate();
        let updates = entries.map(|(index, (id, entry))| EntryUpdate::new(id, entry, index));
        Self { version, ..Self::new(&updates.into_iter().collect::<Vec<_>>()) }
    }

    /// Returns a copy of this ring as held by a node that has missed some heartbeats. Each item is the index
    /// of an instance that has not left, and its previous heartbeat.
    #[must_use]
    pub fn with_older_heartbeats(&self, heartbeats: impl Iterator<Item = (usize, i64)>) -> Self {
        let mut ring = Self { cached_desc: OnceLock::new(), cached_wire_bytes: None, ..self.clone() };
        for (index, timestamp) in heartbeats {
            ring.set_heartbeat(index, timestamp.min(ring.heartbeat_at(index)));
        }
        ring
    }

    /// The ring, including tombstones.
    pub fn desc(&self) -> &Desc {
        self.cached_desc.get_or_init(|| {
            (0..self.len())
                .map(|index| self.shared_entries[index].with_timestamp(self.heartbeat_at(index)))
                .collect()
        })
    }

    /// All entries in ID order, with their state and heartbeat (Unix seconds). This doesn't assemble the
    /// ring.
    pub fn states_and_heartbeats(&self) -> impl Iterator<Item = (&Arc<str>, InstanceState, i64)> {
        self.entries_with_heartbeats().map(|(id, entry, heartbeat)| (id, entry.state, heartbeat))
    }

    /// All entries in ID order, each with its latest heartbeat. The entry's own `timestamp` may be older.
    pub(super) fn entries_with_heartbeats(
        &self,
    ) -> impl Iterator<Item = (&Arc<str>, &InstanceDesc, i64)> + Clone {
        let pairs = self.shared_entries.iter().zip(&self.heartbeat_offsets);
        pairs.map(|(shared, offset)| (&shared.id, &shared.entry, shared.heartbeat_at(*offset)))
    }

    /// Adds all entries to `counter`.
    pub(super) fn count_instances(&self, counter: &mut InstanceCounter) {
        let (shared_entries, offsets) = (self.shared_entries.as_slice(), self.heartbeat_offsets.as_slice());
        let mut index = 0;
        while index < shared_entries.len() && index < offsets.len() {
            let shared = &*shared_entries[index];
            counter.count_other(
                shared.id_hash,
                shared.zone_hash,
                shared.state,
                shared.heartbeat_at(offsets[index]),
            );
            index += 1;
        }
    }

    /// The number of entries, including tombstones.
    pub(super) fn len(&self) -> usize {
        self.heartbeat_offsets.len()
    }

    pub fn contains(&self, id: &str) -> bool {
        self.search(id).is_ok()
    }

    /// The latest heartbeat of an entry, in Unix seconds.
    pub fn heartbeat(&self, id: &str) -> Option<i64> {
        self.search(id).ok().map(|index| self.heartbeat_at(index))
    }

    /// One entry with its latest heartbeat.
    pub fn entry(&self, id: &str) -> Option<InstanceDesc> {
        self.search(id)
            .ok()
            .map(|index| self.shared_entries[index].with_timestamp(self.heartbeat_at(index)).1)
    }

    /// One entry, whose heartbeat may be out of date.
    pub(crate) fn entry_ignoring_heartbeat(&self, id: &str) -> Option<&InstanceDesc> {
        self.search(id).ok().map(|index| &self.shared_entries[index].entry)
    }

    /// The index of an instance, or its insertion point.
    fn search(&self, id: &str) -> Result<usize, usize> {
        self.shared_entries.binary_search_by(|shared| (*shared.id).cmp(id))
    }

    /// Like `search`, but uses an exponential search that starts at `hint`, the entry's likely index.
    fn search_near(&self, shared: &SharedEntry, hint: usize) -> Result<usize, usize> {
        let shared_entries = self.shared_entries.as_slice();
        let hint = hint.min(shared_entries.len().saturating_sub(1));
        let compare_at = |index: usize| shared_entries[index].cmp_id(shared);
        let mut step = 1;
        let (start, end) = match shared_entries.get(hint).map(|existing| existing.cmp_id(shared)) {
            None => return Err(0),
            Some(Ordering::Equal) => return Ok(hint),
            Some(Ordering::Less) => {
                while hint + step < shared_entries.len() && compare_at(hint + step).is_lt() {
                    step *= 2;
                }
                (hint + step / 2 + 1, shared_entries.len().min(hint + step + 1))
            }
            Some(Ordering::Greater) => {
                while step <= hint && compare_at(hint - step).is_gt() {
                    step *= 2;
                }
                (hint.saturating_sub(step), hint - step / 2)
            }
        };
        shared_entries[start..end]
            .binary_search_by(|existing| existing.cmp_id(shared))
            .map(|position| start + position)
            .map_err(|position| start + position)
    }

    /// Converts the entry at `index` into an update for a gossip message.
    pub(super) fn update_at(&self, index: usize) -> EntryUpdate {
        EntryUpdate {
            shared: Arc::clone(&self.shared_entries[index]),
            heartbeat: self.heartbeat_at(index),
            index_hint: index,
        }
    }

    /// All entries as updates for a gossip message.
    pub(super) fn to_updates(&self) -> Vec<EntryUpdate> {
        (0..self.len()).map(|index| self.update_at(index)).collect()
    }

    /// A copy that shares the list of entries.
    pub(super) fn without_caches(&self) -> Self {
        Self {
            shared_entries: Arc::clone(&self.shared_entries),
            heartbeat_offsets: self.heartbeat_offsets.clone(),
            cached_desc: OnceLock::new(),
            stale_desc: None,
            ..*self
        }
    }

    /// The size of all entries on the wire.
    pub(super) fn wire_bytes(&mut self) -> usize {
        if let Some((version, bytes)) = self.cached_wire_bytes
            && version == self.version
        {
            return bytes;
        }
        let entries = self.shared_entries.iter().zip(&self.heartbeat_offsets);
        let bytes = entries.map(|(shared, offset)| shared.wire_bytes(shared.heartbeat_at(*offset))).sum();
        self.cached_wire_bytes = Some((self.version, bytes));
        bytes
    }

    /// The entries that a merge into `other` may accept. It leaves out those that `other` is known to have with
    /// the same or a later heartbeat, without touching their reference counts.
    pub(super) fn updates_for(&self, other: &Self) -> Vec<EntryUpdate> {
        // Between two exchanges of a starting cluster, most rings don't change.
        let pairs = self.shared_entries.iter().zip(other.shared_entries.iter());
        if self.heartbeat_offsets == other.heartbeat_offsets
            && pairs.fold(true, |are_same, (ours, theirs)| are_same & Arc::ptr_eq(ours, theirs))
        {
            return Vec::new();
        }
        let (theirs, mut position, mut updates) = (other.shared_entries.as_slice(), 0, Vec::new());
        for (index, (shared, offset)) in self.shared_entries.iter().zip(&self.heartbeat_offsets).enumerate() {
            while theirs
                .get(position)
                .is_some_and(|their| !Arc::ptr_eq(their, shared) && their.cmp_id(shared).is_lt())
            {
                position += 1;
            }
            let is_shared = theirs.get(position).is_some_and(|their| Arc::ptr_eq(their, shared));
            if !is_shared || *offset > other.heartbeat_offsets[position] {
                updates.push(self.update_at(index));
            }
            position += usize::from(is_shared);
        }
        updates
    }

    /// Converts an entry that this node writes into an update, reusing the shared entry if possible.
    pub(super) fn update_for(&self, id: &Arc<str>, entry: &InstanceDesc) -> EntryUpdate {
        match self.search(id) {
            Ok(index) => EntryUpdate {
                shared: self.shared_entries[index].reuse_for(entry),
                heartbeat: entry.timestamp,
                index_hint: index,
            },
            Err(insert_at) => EntryUpdate::new(id, entry, insert_at),
        }
    }

    /// The entry at `index`, whose heartbeat may be out of date.
    pub(super) fn entry_at(&self, index: usize) -> &InstanceDesc {
        &self.shared_entries[index].entry
    }

    /// The updates of a message that a merge would accept.
    #[inline]
    pub(super) fn new_updates<'a>(
        &self,
        updates: &'a [EntryUpdate],
    ) -> impl Iterator<Item = AcceptedUpdate<'a>> {
        // The difference between an entry's index in this ring and in the sender's, as of the previous
        // update.
        let mut index_shift = 0;
        updates.iter().filter_map(move |update| {
            let hint = update.index_hint.saturating_add_signed(index_shift);
            let is_at_hint =
                self.shared_entries.get(hint).is_some_and(|shared| Arc::ptr_eq(shared, &update.shared));
            let position = if is_at_hint { Ok(hint) } else { self.search_near(&update.shared, hint) };
            let (Ok(index) | Err(index)) = position;
            index_shift = index as isize - update.index_hint as isize;
            let is_new = match position {
                Ok(index) => {
                    update.supersedes(self.heartbeat_at(index), || self.shared_entries[index].has_left())
                }
                // An entry that is missing counts as one with heartbeat 0.
                Err(_) => update.supersedes(0, || false),
            };
            is_new.then_some((update, position))
        })
    }

    /// Applies accepted updates, which are sorted by ID, without further checks. Returns them with their
    /// indices in this ring.
    pub(super) fn apply(&mut self, accepted: &[AcceptedUpdate<'_>]) -> Vec<EntryUpdate> {
        let insert_count = accepted.iter().filter(|(_, position)| position.is_err()).count();
        if insert_count > 0 {
            // Each node has its own list while a cluster joins, so avoid spare capacity.
            Arc::make_mut(&mut self.shared_entries).reserve_exact(insert_count);
            self.heartbeat_offsets.reserve_exact(insert_count);
        }
        let mut inserted_count = 0;
        let apply_one = |&(update, position): &AcceptedUpdate<'_>| {
            let (Ok(index) | Err(index)) = position;
            let index = index + inserted_count;
            if position.is_err() {
                Arc::make_mut(&mut self.shared_entries).insert(index, Arc::clone(&update.shared));
                self.heartbeat_offsets.insert(index, 0);
                self.stale_desc = None;
                inserted_count += 1;
            } else if self.shared_entries[index].content_hash != update.shared.content_hash {
                Arc::make_mut(&mut self.shared_entries)[index] = Arc::clone(&update.shared);
                self.stale_desc = None;
            }
            self.set_heartbeat(index, update.heartbeat);
            self.track_tombstone(update);
            EntryUpdate { index_hint: index, ..update.clone() }
        };
        let applied = accepted.iter().map(apply_one).collect();
        self.cached_desc = OnceLock::new();
        applied
    }

    /// Replaces the ring with `desc`, the result of merging into [`Self::desc`]. Returns an update for each
    /// instance in `change`.
    pub(super) fn replace_with_merged(&mut self, desc: &Desc, change: &Desc) -> Vec<EntryUpdate> {
        let updates: Vec<_> = desc.ingesters.iter().map(|(id, entry)| self.update_for(id, entry)).collect();
        let previous_oldest_time = self.oldest_tombstone_time;
        self.replace_entries(&updates);
        self.oldest_tombstone_time = self.oldest_tombstone_time.min(previous_oldest_time);
        change
            .ingesters
            .keys()
            .filter_map(|id| self.search(id).ok())
            .map(|index| self.update_at(index))
            .collect()
    }

    fn replace_entries(&mut self, updates: &[EntryUpdate]) {
        let Self { version, tombstones_removed, changed_at, .. } = *self;
        *self = Self { version, tombstones_removed, changed_at, ..Self::new(updates) };
    }

    /// Finishes a merge: drops the tombstones older than `cutoff` from both the ring and `change`, and
    /// increments the version. Returns the remaining updates of `change`, if there are any.
    pub(super) fn finish_merge(
        &mut self,
        mut change: Vec<EntryUpdate>,
        cutoff: WallTime,
    ) -> Option<Vec<EntryUpdate>> {
        if self.has_expired_tombstone(cutoff) {
            let is_retained = |update: &EntryUpdate| {
                !update.shared.has_left() || WallTime::from_unix_secs(update.heartbeat) >= cutoff
            };
            let updates: Vec<_> =
                (0..self.len()).map(|index| self.update_at(index)).filter(is_retained).collect();
            self.tombstones_removed += (self.len() - updates.len()) as u64;
            self.replace_entries(&updates);
            change.retain(is_retained);
            for update in &mut change {
                update.index_hint = self.search_near(&update.shared, update.index_hint).unwrap_or_default();
            }
        }
        self.version += u64::from(!change.is_empty());
        (!change.is_empty()).then_some(change)
    }

    /// Whether any tombstone is older than `cutoff`, so that the next change drops it.
    fn has_expired_tombstone(&self, cutoff: WallTime) -> bool {
        WallTime::from_unix_secs(self.oldest_tombstone_time) < cutoff
    }

    fn track_tombstone(&mut self, update: &EntryUpdate) {
        if update.shared.has_left() {
            self.oldest_tombstone_time = self.oldest_tombstone_time.min(update.heartbeat);
        }
    }

    #[inline]
    fn heartbeat_at(&self, index: usize) -> i64 {
        self.shared_entries[index].heartbeat_at(self.heartbeat_offsets[index])
    }

    #[inline]
    fn set_heartbeat(&mut self, index: usize, heartbeat: i64) {
        self.heartbeat_offsets[index] =
            self.shared_entries[index].heartbeat_offset(heartbeat).unwrap_or_else(|| {
                self.rebase_entry(index, heartbeat);
                0
            });
    }

    /// Gives the entry a new base heartbeat, for when the offset from the old base doesn't fit in an `i16`.
    #[cold]
    fn rebase_entry(&mut self, index: usize, heartbeat: i64) {
        let (id, entry) = self.shared_entries[index].with_timestamp(heartbeat);
        Arc::make_mut(&mut self.shared_entries)[index] = SharedEntry::new(&id, &entry);
    }

    /// Assembles and caches the `Desc`, and keeps a copy in `stale_desc`, so that after a heartbeat only the
    /// timestamps need updating.
    pub(super) fn materialize(&mut self) {
        if self.cached_desc.get().is_none()
            && let Some(mut desc) = self.stale_desc.take()
        {
            let entries = desc.ingesters.values_mut().zip(self.entries_with_heartbeats());
            entries.for_each(|(entry, (.., heartbeat))| entry.timestamp = heartbeat);
            self.cached_desc = desc.into();
        }
        self.stale_desc = Some(self.desc().clone());
    }

    /// Whether the message's heartbeat is later than the stored one. Returns `None` if the message may change
    /// more than a heartbeat, and so needs a full merge.
    #[inline]
    pub(super) fn is_later_heartbeat(&self, digest: &MessageDigest) -> Option<bool> {
        let index = digest.index_hint as usize;
        let shared =
            self.shared_entries.get(index).filter(|shared| shared.content_hash == digest.content_hash)?;
        Some(digest.precedence >> 1 > shared.heartbeat_at(*self.heartbeat_offsets.get(index)?))
    }

    /// Applies a heartbeat that [`Self::is_later_heartbeat`] has found to be later.
    #[inline]
    pub(super) fn apply_heartbeat(&mut self, digest: &MessageDigest) {
        self.set_heartbeat(digest.index_hint as usize, digest.precedence >> 1);
        self.mark_changed();
    }

    /// Like [`Self::is_later_heartbeat`], but identifies the shared entry by its address, which avoids
    /// loading it from memory.
    #[inline]
    pub(super) fn is_later_heartbeat_by_meta(&self, meta: &MessageMeta) -> Option<bool> {
        let (shared_entries, offsets, index) =
            (self.shared_entries.as_slice(), self.heartbeat_offsets.as_slice(), meta.index_hint as usize);
        if index < shared_entries.len() && Arc::as_ptr(&shared_entries[index]).addr() == meta.entry_addr {
            Some(meta.heartbeat_offset > offsets[index])
        } else {
            None
        }
    }

    /// Applies a heartbeat that [`Self::is_later_heartbeat_by_meta`] has found to be later.
    #[inline]
    pub(super) fn apply_heartbeat_by_meta(&mut self, meta: &MessageMeta) {
        self.heartbeat_offsets.as_mut_slice()[meta.index_hint as usize] = meta.heartbeat_offset;
        self.mark_changed();
    }

    #[inline]
    fn mark_changed(&mut self) {
        if self.cached_desc.get().is_some() {
            self.cached_desc = OnceLock::new();
        }
        self.version += 1;
    }

    /// Touches this ring's memory so that the CPU caches it. See [`super::MemberlistKv::prefetch`].
    #[inline]
    pub(super) fn prefetch(&self, pointer_depth: u8) -> usize {
        match pointer_depth {
            1 => {
                self.len()
                    ^ self.version as usize
                    ^ usize::from(self.cached_desc.get().is_some())
                    ^ Arc::as_ptr(&self.shared_entries).addr()
            }
            _ => touch_cache_lines(&self.heartbeat_offsets, |offset| offset as usize),
        }
    }

    /// Shares `other`'s list of entries if the two differ only in heartbeats, which are preserved. Returns
    /// whether the list is now shared.
    pub(super) fn try_share_entries(&mut self, other: &Self) -> bool {
        if self.shares_entries(other) {
            return true;
        }
        let rebased_offset =
            |(index, theirs): (usize, &Arc<SharedEntry>)| match self.shared_entries.get(index)? {
                ours if Arc::ptr_eq(ours, theirs) => Some(self.heartbeat_offsets[index]),
                ours if ours.content_hash == theirs.content_hash => {
                    theirs.heartbeat_offset(self.heartbeat_at(index))
                }
                _ => None,
            };
        let offsets = || other.shared_entries.iter().enumerate().map(rebased_offset);
        let can_share = self.len() == other.len() && offsets().all(|offset| offset.is_some());
        if can_share {
            self.heartbeat_offsets = offsets().map(Option::unwrap_or_default).collect();
            self.shared_entries.clone_from(&other.shared_entries);
        }
        can_share
    }

    /// Whether both rings use the same allocation for their entries. If so, they differ at most in
    /// heartbeats; the converse doesn't hold.
    pub fn shares_entries(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.shared_entries, &other.shared_entries)
    }

    /// Drops the cached `Desc`s to save memory.
    pub(super) fn drop_caches(&mut self) {
        (self.cached_desc, self.stale_desc) = (OnceLock::new(), None);
    }
}
