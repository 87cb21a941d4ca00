//! The ring as stored in the key-value store, and how copies are merged.
//!
//! Models dskit ring/model.go, with two differences: token lists are sorted when they are created, not when
//! they are merged (see [`super::Tokens`]); `is_ready` reports the first failing instance by ID, while Go
//! picks one in map order.

use std::sync::Arc;
use std::time::Duration;

use litemap::LiteMap;

use super::instance_map::Cursor;
use super::topology::SortedClaims;
use super::{HeartbeatHealth, InstanceDesc, InstanceMap, InstanceState, Tokens};
use crate::base::time::WallTime;

/// All instances of a ring, by ID (`ring.Desc`).
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Desc {
    /// The entries; LEFT ones are tombstones.
    pub ingesters: InstanceMap,
}

/// The result of [`Desc::remove_tombstones`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TombstoneCounts {
    /// The number of tombstones that remain after the removal.
    pub total: usize,
    /// Tombstones that were removed.
    pub removed: usize,
}

/// The result of a merge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MergeResult {
    /// The entries that the merge added or replaced, in their merged form.
    pub change: Desc,
    /// Whether any instance, possibly outside `change`, lost tokens in a conflict.
    pub lost_tokens: bool,
}

/// Why a starting ingester would not become ready.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotReady {
    /// An instance's heartbeat is too old.
    #[error("instance {addr} past heartbeat timeout")]
    PastHeartbeatTimeout {
        /// The instance's `host:port`.
        addr: Arc<str>,
    },
    /// An instance is not ACTIVE.
    #[error("instance {addr} in state {state}")]
    NotActive {
        /// The instance's `host:port`.
        addr: Arc<str>,
        state: InstanceState,
    },
    #[error("no tokens in ring")]
    NoTokens,
}

impl Desc {
    /// Merges `other` into this ring. Returns the entries that changed, or `None` if none did
    /// (`mergeWithTime`, dskit ring/model.go:228-305).
    ///
    /// The entry with the newer heartbeat replaces the other one completely; with equal heartbeats, only a
    /// LEFT entry replaces the existing one. With `local_cas`, `other` counts as the complete ring, so
    /// instances missing from it become LEFT at `now`. A token that two instances claim goes to one of them.
    pub fn merge(&mut self, other: Self, local_cas: bool, now: WallTime) -> Option<Self> {
        let missing_ids = if local_cas { self.live_ids_missing_from(&other) } else { Vec::new() };
        self.merge_and_remove(other, &missing_ids, None, now).map(|result| result.change)
    }

    /// Equivalent to [`Self::merge`] with `local_cas` and a copy of this ring in which the `upserts` were set
    /// and the `removed_ids` were removed, but without making the copy. Removing an unknown instance or a
    /// tombstone changes nothing.
    ///
    /// If `contested_tokens` is given, only those tokens are checked for conflicts, so it must include every
    /// token that could have more than one owner after the merge.
    pub fn apply(
        &mut self,
        upserts: Self,
        removed_ids: &[Arc<str>],
        contested_tokens: Option<&[u32]>,
        now: WallTime,
    ) -> Option<MergeResult> {
        let is_live =
            |id: &Arc<str>| self.ingesters.get(id).is_some_and(|entry| entry.state != InstanceState::Left);
        let missing_ids: Vec<_> = removed_ids.iter().filter(|id| is_live(id)).cloned().collect();
        self.merge_and_remove(upserts, &missing_ids, contested_tokens, now)
    }

    fn merge_and_remove(
        &mut self,
        other: Self,
        missing_ids: &[Arc<str>],
        contested_tokens: Option<&[u32]>,
        now: WallTime,
    ) -> Option<MergeResult> {
        let mut changed_entries = Vec::new();
        let mut added_entries = Vec::new();
        let mut tokens_changed = false;
        let mut cursor = Cursor::default();
        for (id, mut theirs) in other.ingesters {
            if theirs.state == InstanceState::Left {
                theirs.tokens = Tokens::EMPTY;
            }
            let Some(index) = cursor.find(&self.ingesters, &id) else {
                if supersedes(&theirs, 0, InstanceState::default()) {
                    tokens_changed |= !theirs.tokens.is_empty();
                    added_entries.push((Arc::clone(&id), theirs.clone()));
                    changed_entries.push((id, theirs));
                }
                continue;
            };
            let ours = self.ingesters.at_mut(index);
            if supersedes(&theirs, ours.timestamp, ours.state) {
                tokens_changed |= !ours.tokens.shares_storage(&theirs.tokens) && ours.tokens != theirs.tokens;
                changed_entries.push((id, theirs.clone()));
                *ours = theirs;
            }
        }
        self.ingesters.insert_new(added_entries);

        for id in missing_ids {
            if let Some(ours) = self.ingesters.get_mut(id) {
                ours.state = InstanceState::Left;
                ours.tokens = Tokens::EMPTY;
                // Use `now` even if it is before the last heartbeat. The tombstone is meant to override
                // gossip messages that are still in flight.
                ours.timestamp = now.unix_secs();
                changed_entries.push((Arc::clone(id), ours.clone()));
            }
        }

        if changed_entries.is_empty() {
            return None;
        }
        let lost_tokens = tokens_changed
            && match contested_tokens {
                None => self.resolve_conflicts(),
                Some(tokens) => self.resolve_conflicts_for(tokens),
            };
        if lost_tokens {
            for (id, entry) in &mut changed_entries {
                entry.tokens = self.ingesters[id].tokens.clone();
            }
        }
        Some(MergeResult { change: Self { ingesters: changed_entries.into_iter().collect() }, lost_tokens })
    }

    /// The IDs that are not tombstones here and are missing from `other`.
    fn live_ids_missing_from(&self, other: &Self) -> Vec<Arc<str>> {
        let mut cursor = Cursor::default();
        let live = self.ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left);
        live.filter(|(id, _)| cursor.find(&other.ingesters, id).is_none())
            .map(|(id, _)| Arc::clone(id))
            .collect()
    }

    /// Assigns each token that several instances claim to one of them. Instances that aren't LEAVING are
    /// preferred, and the smaller ID breaks a tie (dskit ring/model.go:368-456). Heartbeats do not change.
    /// Returns whether there was a conflict.
    fn resolve_conflicts(&mut self) -> bool {
        // IDs are sorted, so among equal tokens the first claim wins.
        let claims =
            SortedClaims::from_token_lists(self.ingesters.as_slice().iter().map(|(_, entry)| &*entry.tokens));
        let mut lost_tokens_by_owner: LiteMap<u32, Vec<u32>> = LiteMap::new();
        let mut offset = 0;
        for equal_tokens in claims.tokens.chunk_by(|a, b| a == b) {
            let claimants = &claims.owners[offset..offset + equal_tokens.len()];
            offset += equal_tokens.len();
            self.resolve_token(equal_tokens[0], claimants, &mut lost_tokens_by_owner);
        }
        self.remove_lost_tokens(&lost_tokens_by_owner)
    }

    /// Like `resolve_conflicts`, but only checks `tokens` for conflicts.
    fn resolve_conflicts_for(&mut self, tokens: &[u32]) -> bool {
        let mut lost_tokens_by_owner: LiteMap<u32, Vec<u32>> = LiteMap::new();
        for token in tokens {
            let claims_token =
                |(_, entry): &(usize, &InstanceDesc)| entry.tokens.binary_search(token).is_ok();
            let claimants =
                self.ingesters.values().enumerate().filter(claims_token).map(|(index, _)| index as u32);
            self.resolve_token(*token, &claimants.into_iter().collect::<Vec<_>>(), &mut lost_tokens_by_owner);
        }
        self.remove_lost_tokens(&lost_tokens_by_owner)
    }

    /// Records `token` in `lost_tokens_by_owner` for every claimant but the winner. `claimants` holds entry
    /// indices, in ascending order.
    fn resolve_token(
        &self,
        token: u32,
        claimants: &[u32],
        lost_tokens_by_owner: &mut LiteMap<u32, Vec<u32>>,
    ) {
        if claimants.len() < 2 {
            return;
        }
        let entries = self.ingesters.as_slice();
        let is_leaving = |owner: &&u32| entries[**owner as usize].1.state == InstanceState::Leaving;
        let winner = claimants.iter().min_by_key(is_leaving);
        for loser in claimants.iter().filter(|claimant| Some(*claimant) != winner) {
            lost_tokens_by_owner.entry(*loser).or_default().push(token);
        }
    }

    /// Removes the lost tokens from each owner's entry; each list must be sorted. Returns whether any tokens
    /// were lost.
    fn remove_lost_tokens(&mut self, lost_tokens_by_owner: &LiteMap<u32, Vec<u32>>) -> bool {
        for (loser, lost_tokens) in lost_tokens_by_owner {
            let entry = self.ingesters.at_mut(*loser as usize);
            let remaining = entry.tokens.iter().filter(|token| lost_tokens.binary_search(token).is_err());
            entry.tokens = remaining.copied().collect();
        }
        !lost_tokens_by_owner.is_empty()
    }

    /// Drops tombstones with a heartbeat before `cutoff`, or all tombstones if `cutoff` is `None`
    /// (`RemoveTombstones`).
    pub fn remove_tombstones(&mut self, cutoff: Option<WallTime>) -> TombstoneCounts {
        let mut counts = TombstoneCounts { total: 0, removed: 0 };
        self.ingesters.retain(|_, entry| {
            if entry.state != InstanceState::Left {
                return true;
            }
            let keep = cutoff.is_some_and(|cutoff| WallTime::from_unix_secs(entry.timestamp) >= cutoff);
            *if keep { &mut counts.total } else { &mut counts.removed } += 1;
            keep
        });
        counts
    }

    /// The ring's part of an ingester's `/ready`: all instances are ACTIVE with a recent heartbeat, and there are
    /// tokens (`Desc.IsReady`).
    pub fn is_ready(&self, now: WallTime, heartbeat_timeout: Duration) -> Result<(), NotReady> {
        let health = HeartbeatHealth::at(now, heartbeat_timeout);
        for entry in self.ingesters.values() {
            if !health.is_recent(entry.timestamp) {
                return Err(NotReady::PastHeartbeatTimeout { addr: Arc::clone(&entry.addr) });
            }
            if entry.state != InstanceState::Active {
                return Err(NotReady::NotActive { addr: Arc::clone(&entry.addr), state: entry.state });
            }
        }
        if self.ingesters.values().any(|entry| !entry.tokens.is_empty()) {
            Ok(())
        } else {
            Err(NotReady::NoTokens)
        }
    }
}

/// Whether the incoming entry `theirs` replaces the existing one, which has `our_timestamp` and `our_state`.
/// A missing entry counts as timestamp 0.
fn supersedes(theirs: &InstanceDesc, our_timestamp: i64, our_state: InstanceState) -> bool {
    let is_new_tombstone = theirs.state == InstanceState::Left && our_state != InstanceState::Left;
    theirs.timestamp > our_timestamp || theirs.timestamp == our_timestamp && is_new_tombstone
}

impl<I: Into<Arc<str>>> FromIterator<(I, InstanceDesc)> for Desc {
    fn from_iter<T: IntoIterator<Item = (I, InstanceDesc)>>(entries: T) -> Self {
        Self { ingesters: entries.into_iter().map(|(id, entry)| (id.into(), entry)).collect() }
    }
}
