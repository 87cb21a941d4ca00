//! Groups lines: same entry, same run of a process, same peer, less than 2 minutes apart.
//!
//! Rules judge groups. If there are too many, old ones are forgotten: first those that a later group repeats, then those that
//! are routine.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::doctor::logs::model::Evidence;
use crate::doctor::logs::timestamp::{Stamp, earliest};

/// After this many seconds without a line, the next one starts a new group.
const PAUSE: i64 = 120;

/// Maximum number of groups.
const MOST_GROUPS: usize = 16_384;

/// Maximum number of peer names kept.
const MOST_PEERS: usize = 4_096;

/// Maximum number of lines kept as evidence, over all groups.
const MOST_EVIDENCE: usize = 6_000;

/// Maximum length of a name in bytes.
const LONGEST_NAME: usize = 120;

/// Stands for no peer, or for one beyond the limit.
pub(crate) const NO_PEER: u32 = 0;

/// How much may stay: as much as the limit allows, or three quarters of that once it is reached.
const fn room(used: usize, most: usize) -> usize {
    if used < most { most } else { most / 4 * 3 }
}

/// What the lines of a group have in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    pub(crate) process: u32,
    pub(crate) run: u32,
    pub(crate) entry: u32,
    /// Rules whose conditions on single lines match, as bits.
    pub(crate) traits: u32,
    /// The peer it is about.
    pub(crate) peer: u32,
    /// Whether another entry's lines report it as their error.
    pub(crate) is_inner: bool,
}

/// Lines that are judged together.
#[derive(Debug, Clone)]
pub(crate) struct Group {
    /// Its number among all groups, including forgotten ones.
    pub(crate) number: u32,
    /// What the lines have in common.
    pub(crate) key: Key,
    pub(crate) count: u64,
    pub(crate) first: Option<Stamp>,
    pub(crate) last: Option<Stamp>,
    /// Position of the first line among all lines.
    pub(crate) first_place: u64,
    /// Position of the last line among all lines.
    pub(crate) last_place: u64,
    /// The first line and, if there are more, the last.
    pub(crate) evidence: Vec<Evidence>,
    /// Entries that match the errors of these lines.
    pub(crate) inner: Vec<(u32, u64)>,
}

#[derive(Debug)]
pub(crate) struct Groups {
    /// In order of their numbers.
    pub(crate) all: Vec<Group>,
    /// Places of the groups with a key.
    by_key: BTreeMap<Key, Vec<u32>>,
    peers: Vec<String>,
    peer_numbers: BTreeMap<String, u32>,
    evidence: usize,
    /// How many groups there were.
    begun: u32,
    /// Number of lines in forgotten groups, and the time of the last one.
    pub(crate) forgotten: (u64, Option<Stamp>),
}

impl Default for Groups {
    fn default() -> Self {
        Self {
            all: Vec::new(),
            by_key: BTreeMap::new(),
            peers: vec![String::new()],
            peer_numbers: BTreeMap::new(),
            evidence: 0,
            begun: 0,
            forgotten: (0, None),
        }
    }
}

impl Groups {
    /// Whether old groups have to be forgotten before the next line is counted.
    pub(crate) const fn is_full(&self) -> bool {
        self.all.len() >= MOST_GROUPS || self.peers.len() >= MOST_PEERS || self.evidence >= MOST_EVIDENCE
    }

    /// The number for a peer's name.
    pub(crate) fn peer(&mut self, name: &str) -> u32 {
        let name = &name[..name.floor_char_boundary(LONGEST_NAME)];
        if name.is_empty() {
            return NO_PEER;
        }
        if let Some(number) = self.peer_numbers.get(name) {
            return *number;
        }
        let number = self.peers.len() as u32;
        self.peers.push(name.to_owned());
        self.peer_numbers.insert(name.to_owned(), number);
        number
    }

    /// The name of a peer; empty if there is none.
    pub(crate) fn peer_name(&self, number: u32) -> &str {
        self.peers.get(number as usize).map_or("", String::as_str)
    }

    /// Counts a line and returns the number of its group. `evidence` writes down the line.
    pub(crate) fn count(
        &mut self,
        key: Key,
        time: Option<Stamp>,
        place: u64,
        inner: impl Iterator<Item = u32>,
        evidence: impl FnOnce(&mut Evidence),
    ) -> u32 {
        let groups = self.by_key.entry(key).or_default();
        let fits = |group: &Group| match (time, group.first, group.last) {
            (Some(time), Some(first), Some(last)) => time >= first.plus(-PAUSE) && time <= last.plus(PAUSE),
            _ => true,
        };
        // It is nearly always the latest group. A few older ones are checked for logs that are not in order.
        let known = groups.iter().rev().take(8).copied().find(|place| fits(&self.all[*place as usize]));
        let at = known.unwrap_or_else(|| {
            groups.push(self.all.len() as u32);
            self.all.push(Group {
                number: self.begun,
                key,
                count: 0,
                first: time,
                last: time,
                first_place: place,
                last_place: place,
                evidence: Vec::new(),
                inner: Vec::new(),
            });
            self.begun += 1;
            self.all.len() as u32 - 1
        });
        let group = &mut self.all[at as usize];
        group.count += 1;
        group.last_place = place;
        (group.first, group.last) = (earliest(group.first, time), group.last.max(time));
        if group.evidence.len() < 2 {
            self.evidence += 1;
            group.evidence.push(Evidence::default());
        }
        group.evidence.last_mut().map(evidence);
        for entry in inner {
            match group.inner.iter().position(|(known, _)| *known == entry) {
                Some(place) => group.inner[place].1 += 1,
                None if group.inner.len() < 8 => group.inner.push((entry, 1)),
                None => {}
            }
        }
        group.number
    }

    /// Makes room where a limit is reached. Groups of the older half go first: those that a later group of the same process
    /// repeats, then those that are routine.
    pub(crate) fn forget(&mut self, is_routine: impl Fn(u32) -> bool) {
        let mut order = Vec::from_iter(0..self.all.len());
        let all = &self.all;
        order.sort_by_key(|place| Reverse((all[*place].last, all[*place].last_place)));
        let mut said = BTreeSet::new();
        let mut value = vec![(false, false, false); all.len()];
        for (rank, place) in order.iter().enumerate() {
            let Key { process, entry, peer, is_inner, .. } = all[*place].key;
            let is_last_word = said.insert((process, entry, peer, is_inner));
            value[*place] = (rank < all.len() / 2, is_last_word, !is_routine(entry));
        }
        order.sort_by_key(|place| Reverse(value[*place]));
        let most_peers = room(self.peers.len(), MOST_PEERS);
        let most_evidence = room(self.evidence, MOST_EVIDENCE);
        let (mut peers, mut evidence) = (BTreeSet::from([NO_PEER]), 0);
        let mut stays = vec![false; all.len()];
        for place in order.into_iter().take(room(all.len(), MOST_GROUPS)) {
            let group = &mut self.all[place];
            if peers.contains(&group.key.peer) || peers.len() < most_peers {
                peers.insert(group.key.peer);
                stays[place] = true;
                evidence += group.evidence.len();
                if evidence > most_evidence {
                    evidence -= group.evidence.len();
                    group.evidence.clear();
                }
            }
        }
        let numbers = self.forget_peers(&peers);
        self.retain(|place, group| {
            group.key.peer = numbers.get(&group.key.peer).copied().unwrap_or(NO_PEER);
            stays[place]
        });
    }

    /// Keeps the groups for which `stays` is true. It may change their keys.
    pub(crate) fn retain(&mut self, mut stays: impl FnMut(usize, &mut Group) -> bool) {
        let (mut place, forgotten) = (0, &mut self.forgotten);
        self.all.retain_mut(|group| {
            place += 1;
            let stays = stays(place - 1, group);
            if !stays && !group.key.is_inner {
                *forgotten = (forgotten.0 + group.count, forgotten.1.max(group.last));
            }
            stays
        });
        self.evidence = self.all.iter().map(|group| group.evidence.len()).sum();
        self.by_key.clear();
        for (place, group) in self.all.iter().enumerate() {
            self.by_key.entry(group.key).or_default().push(place as u32);
        }
    }

    /// Keeps the names of these peers only. Returns their new numbers.
    fn forget_peers(&mut self, used: &BTreeSet<u32>) -> BTreeMap<u32, u32> {
        self.peers = used.iter().map(|number| std::mem::take(&mut self.peers[*number as usize])).collect();
        self.peer_numbers = self.peers.iter().cloned().zip(0..).skip(1).collect();
        used.iter().copied().zip(0..).collect()
    }

    /// Joins the spans of groups that have the same key and no pause between them.
    pub(crate) fn join(&mut self) {
        for places in self.by_key.values().filter(|places| places.len() > 1) {
            let mut places = places.clone();
            places.sort_by_key(|place| self.all[*place as usize].first);
            let goes_on = |one: &u32, next: &u32| {
                let (one, next) = (&self.all[*one as usize], &self.all[*next as usize]);
                one.last.map(|last| last.plus(PAUSE)) >= next.first
            };
            let spells = Vec::from_iter(places.chunk_by(goes_on).map(<[u32]>::to_vec));
            for spell in spells {
                let groups = || spell.iter().map(|place| &self.all[*place as usize]);
                let first = groups().filter_map(|group| group.first).min();
                let last = groups().filter_map(|group| group.last).max();
                let first_place = groups().map(|group| group.first_place).min().unwrap_or_default();
                let last_place = groups().map(|group| group.last_place).max().unwrap_or_default();
                for place in &spell {
                    let group = &mut self.all[*place as usize];
                    (group.first, group.last) = (first, last);
                    (group.first_place, group.last_place) = (first_place, last_place);
                }
            }
        }
    }

    /// The groups of an entry in one process, or only in one of its runs.
    pub(crate) fn of(&self, process: u32, run: Option<u32>, entry: u32) -> impl Iterator<Item = &Group> {
        let key = |run, entry, low: bool| Key {
            process,
            run,
            entry,
            traits: if low { 0 } else { u32::MAX },
            peer: if low { 0 } else { u32::MAX },
            is_inner: !low,
        };
        let range = match run {
            Some(run) => key(run, entry, true)..=key(run, entry, false),
            None => key(0, 0, true)..=key(u32::MAX, u32::MAX, false),
        };
        let numbers = self
            .by_key
            .range(range)
            .filter(move |(key, _)| key.entry == entry)
            .flat_map(|(_, groups)| groups);
        numbers.map(|number| &self.all[*number as usize])
    }
}
