//! Groups log lines that match the same catalogue entry, come from the same run of a process, are about the
//! same peer, and are less than 2 minutes apart.
//!
//! Rules are evaluated per group. If there are too many groups, old ones are evicted: first those that a
//! later group repeats, then those that are routine.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::sort;

use super::MAX_NAME_BYTES;
use super::line_facts::WINDOW_GAP_SECS;
use super::spans::Span;
use crate::logs::catalogue::{Catalogue, CatalogueEntry, EntryRole, FailureEffect};
use crate::logs::model::EvidenceLine;
use crate::logs::timestamp::{LogTime, earliest};

const MAX_GROUPS: usize = 16_384;

const MAX_PEERS: usize = 4_096;

/// The maximum number of evidence lines in all groups together.
const MAX_EVIDENCE_LINES: usize = 6_000;

/// The peer ID for lines that aren't about a peer.
pub(crate) const NO_PEER: u32 = 0;

/// Returns how many items to keep during eviction: `limit` if it hasn't been reached, and otherwise three
/// quarters of it.
const fn retention_budget(used: usize, limit: usize) -> usize {
    if used < limit { limit } else { limit / 4 * 3 }
}

/// What the lines of a group have in common.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct GroupKey {
    pub(crate) process: u32,
    pub(crate) run: u32,
    /// The index of the catalogue entry that the lines match.
    pub(crate) entry: u32,
    /// One bit for each rule of the catalogue entry, set if the lines meet the rule's per-line conditions.
    pub(crate) rule_bits: u32,
    /// The ID of the peer that the lines are about.
    pub(crate) peer: u32,
    /// Whether the catalogue entry matched an error nested in a line, rather than the line's own message.
    pub(crate) is_inner: bool,
    /// `None` unless a client wrote the lines, about a push that failed.
    pub(crate) delivery: Option<Delivery>,
}

/// What becomes of the lines in a failed push.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Delivery {
    Retried,
    Dropped,
}

/// Log lines that are evaluated together and get one verdict.
#[derive(Debug, Clone, Default)]
pub(crate) struct LineGroup {
    /// Unique among all groups, including evicted ones.
    pub(crate) id: u32,
    pub(crate) key: GroupKey,
    /// The name or address of the peer; empty for `NO_PEER`.
    pub(crate) peer: String,
    pub(crate) count: u64,
    /// Like `count`, but lines less than a second apart count once: a library and its caller often both log
    /// the same event.
    pub(crate) event_count: u64,
    last_event_time: Option<LogTime>,
    pub(crate) first_time: Option<LogTime>,
    pub(crate) last_time: Option<LogTime>,
    /// Position of the first line among all lines.
    pub(crate) first_position: u64,
    /// Position of the last line among all lines.
    pub(crate) last_position: u64,
    /// The first line and, if there are more, the last.
    pub(crate) evidence: Vec<EvidenceLine>,
    /// The catalogue entries that match the errors nested in these lines, each with its count.
    pub(crate) inner_entries: Vec<(u32, u64)>,
}

impl LineGroup {
    pub(crate) fn entry(&self) -> &'static CatalogueEntry {
        &Catalogue::embedded().entries[self.key.entry as usize]
    }

    /// The entry under which the lines are counted: their own, unless that is another wording of a message.
    pub(crate) fn canonical_index(&self) -> usize {
        Catalogue::embedded().canonical_index(self.key.entry as usize)
    }

    pub(crate) const fn span(&self) -> Span {
        Span { first: self.first_time, last: self.last_time, count: self.count }
    }

    pub(crate) fn effect(&self) -> Option<FailureEffect> {
        Catalogue::embedded().effect(self.key.entry as usize)
    }

    pub(crate) fn has_role(&self, role: EntryRole) -> bool {
        Catalogue::embedded().has_role(&self.entry().id, role)
    }
}

#[derive(Debug, Default)]
pub(crate) struct LineGroups {
    /// All groups, sorted by ID.
    pub(crate) all: Vec<LineGroup>,
    /// Indexes into `all`.
    by_key: BTreeMap<GroupKey, Vec<u32>>,
    peer_ids: BTreeMap<String, u32>,
    evidence_count: usize,
    next_id: u32,
    /// The number of lines in evicted groups, and the time of the latest such line.
    pub(crate) evicted_lines: (u64, Option<LogTime>),
}

impl LineGroups {
    /// Adds a line to its group, and returns the group's ID. `write_evidence` stores the line's text.
    pub(crate) fn add_line(
        &mut self,
        mut key: GroupKey,
        peer: &str,
        time: Option<LogTime>,
        position: u64,
        inner_entries: impl Iterator<Item = u32>,
        write_evidence: impl FnOnce(&mut EvidenceLine),
    ) -> u32 {
        if self.all.len() >= MAX_GROUPS
            || self.peer_ids.len() >= MAX_PEERS
            || self.evidence_count >= MAX_EVIDENCE_LINES
        {
            self.evict();
        }
        let peer = &peer[..peer.floor_char_boundary(MAX_NAME_BYTES)];
        key.peer = match self.peer_ids.get(peer) {
            Some(id) => *id,
            None if peer.is_empty() => NO_PEER,
            // A new peer also makes a new group, so this ID is never given out again.
            None => *self.peer_ids.entry(peer.to_owned()).or_insert(self.next_id + 1),
        };
        let indexes = self.by_key.entry(key).or_default();
        let is_within_gap = |group: &LineGroup| match (time, group.first_time, group.last_time) {
            (Some(time), Some(first), Some(last)) => {
                time >= first.plus_secs(-WINDOW_GAP_SECS) && time <= last.plus_secs(WINDOW_GAP_SECS)
            }
            _ => true,
        };
        // The line nearly always belongs to the latest group. A few older groups are also checked, in case
        // the log is out of order.
        let existing_index =
            indexes.iter().rev().take(8).copied().find(|index| is_within_gap(&self.all[*index as usize]));
        let group_index = existing_index.unwrap_or_else(|| {
            indexes.push(self.all.len() as u32);
            self.all.push(LineGroup {
                id: self.next_id,
                key,
                peer: peer.to_owned(),
                first_position: position,
                ..LineGroup::default()
            });
            self.next_id += 1;
            self.all.len() as u32 - 1
        });
        let group = &mut self.all[group_index as usize];
        group.count += 1;
        if time.zip(group.last_event_time).is_none_or(|(time, event)| time.seconds_since(event) != 0) {
            (group.event_count, group.last_event_time) = (group.event_count + 1, time);
        }
        group.last_position = position;
        (group.first_time, group.last_time) = (earliest(group.first_time, time), group.last_time.max(time));
        if group.evidence.len() < 2 {
            self.evidence_count += 1;
            group.evidence.push(EvidenceLine::default());
        }
        group.evidence.last_mut().map(write_evidence);
        for entry in inner_entries {
            match group.inner_entries.iter().position(|(existing_entry, _)| *existing_entry == entry) {
                Some(index) => group.inner_entries[index].1 += 1,
                None if group.inner_entries.len() < 8 => group.inner_entries.push((entry, 1)),
                None => {}
            }
        }
        group.id
    }

    /// Evicts groups to get below the limits. Groups in the older half go first: those that a later group of
    /// the same process repeats, then those whose catalogue entry is routine.
    fn evict(&mut self) {
        let mut sorted_indexes: Vec<_> = (0..self.all.len()).collect();
        let groups = &self.all;
        sort::by_key(&mut sorted_indexes, |index| {
            Reverse((groups[*index].last_time, groups[*index].last_position))
        });
        let mut seen = BTreeSet::new();
        let mut priority = vec![(false, false, false); groups.len()];
        for (rank, index) in sorted_indexes.iter().enumerate() {
            let GroupKey { process, entry, peer, is_inner, .. } = groups[*index].key;
            let is_latest_of_kind = seen.insert((process, entry, peer, is_inner));
            let is_routine = Catalogue::embedded().is_routine(entry as usize);
            priority[*index] = (rank < groups.len() / 2, is_latest_of_kind, !is_routine);
        }
        sort::by_key(&mut sorted_indexes, |index| Reverse(priority[*index]));
        let max_peers = retention_budget(self.peer_ids.len(), MAX_PEERS);
        let max_evidence = retention_budget(self.evidence_count, MAX_EVIDENCE_LINES);
        let (mut kept_peers, mut kept_evidence_count) = (BTreeSet::from([NO_PEER]), 0);
        let mut should_keep = vec![false; groups.len()];
        for index in sorted_indexes.into_iter().take(retention_budget(groups.len(), MAX_GROUPS)) {
            let group = &mut self.all[index];
            if kept_peers.contains(&group.key.peer) || kept_peers.len() < max_peers {
                kept_peers.insert(group.key.peer);
                should_keep[index] = true;
                kept_evidence_count += group.evidence.len();
                if kept_evidence_count > max_evidence {
                    kept_evidence_count -= group.evidence.len();
                    group.evidence.clear();
                }
            }
        }
        self.peer_ids.retain(|_, id| kept_peers.contains(id));
        self.retain(|index, _| should_keep[index]);
    }

    /// Keeps the groups for which `keep` returns true. `keep` may change their keys.
    pub(crate) fn retain(&mut self, mut keep: impl FnMut(usize, &mut LineGroup) -> bool) {
        let (mut index, evicted) = (0, &mut self.evicted_lines);
        self.all.retain_mut(|group| {
            index += 1;
            let is_kept = keep(index - 1, group);
            if !is_kept && !group.key.is_inner {
                *evicted = (evicted.0 + group.count, evicted.1.max(group.last_time));
            }
            is_kept
        });
        self.evidence_count = self.all.iter().map(|group| group.evidence.len()).sum();
        self.by_key.clear();
        for (index, group) in self.all.iter().enumerate() {
            self.by_key.entry(group.key).or_default().push(index as u32);
        }
    }

    /// Extends groups that have the same key and are at most `WINDOW_GAP_SECS` apart, so that each covers
    /// their combined time span.
    pub(crate) fn merge_adjacent_spans(&mut self) {
        for indexes in self.by_key.values().filter(|indexes| indexes.len() > 1) {
            let mut indexes = indexes.clone();
            sort::by_key(&mut indexes, |index| self.all[*index as usize].first_time);
            let is_adjacent = |a: &u32, b: &u32| {
                let (a, b) = (&self.all[*a as usize], &self.all[*b as usize]);
                a.last_time.map(|last| last.plus_secs(WINDOW_GAP_SECS)) >= b.first_time
            };
            let chains: Vec<_> = indexes.chunk_by(is_adjacent).map(<[u32]>::to_vec).collect();
            for chain in chains {
                let groups = || chain.iter().map(|index| &self.all[*index as usize]);
                let first_time = groups().filter_map(|group| group.first_time).min();
                let last_time = groups().filter_map(|group| group.last_time).max();
                let first_position = groups().map(|group| group.first_position).min().unwrap_or_default();
                let last_position = groups().map(|group| group.last_position).max().unwrap_or_default();
                for index in &chain {
                    let group = &mut self.all[*index as usize];
                    (group.first_time, group.last_time) = (first_time, last_time);
                    (group.first_position, group.last_position) = (first_position, last_position);
                }
            }
        }
    }

    /// Returns the groups of a catalogue entry in one process, or only in one of its runs.
    pub(crate) fn for_entry(
        &self,
        process: u32,
        run: Option<u32>,
        entry: u32,
    ) -> impl Iterator<Item = &LineGroup> {
        let first_key = |process, run, entry| GroupKey { process, run, entry, ..GroupKey::default() };
        let range = match run {
            Some(run) => first_key(process, run, entry)..first_key(process, run, entry + 1),
            None => first_key(process, 0, 0)..first_key(process + 1, 0, 0),
        };
        let keys = self.by_key.range(range).filter(move |(key, _)| key.entry == entry);
        keys.flat_map(|(_, indexes)| indexes).map(|index| &self.all[*index as usize])
    }
}
