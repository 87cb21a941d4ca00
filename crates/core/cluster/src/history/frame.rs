//! `RingFrame`: one recorded copy of a ring. Frames share the data that rarely changes, to save memory.

use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, DisplayedState, InstanceDesc, Tokens};

use crate::endpoints::ring::RingPage;

/// The part of a ring entry that rarely changes: everything but state and heartbeat.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RosterEntry {
    pub id: Arc<str>,
    pub addr: Arc<str>,
    pub zone: Arc<str>,
    pub tokens: Tokens,
    /// Registration time in Unix seconds; 0 if unknown.
    pub registered_timestamp: i64,
    pub read_only: bool,
    /// When `read_only` last changed, in Unix seconds; 0 for never.
    pub read_only_updated_timestamp: i64,
}

/// The rarely changing parts of a ring's entries, sorted by ID. Consecutive frames share one roster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Roster(Vec<RosterEntry>);

impl Roster {
    /// Creates a roster from entries sorted by ID.
    pub(crate) fn new(entries: Vec<RosterEntry>) -> Self {
        Self(entries)
    }

    pub fn entries(&self) -> &[RosterEntry] {
        &self.0
    }

    pub fn index_of(&self, id: &str) -> Option<usize> {
        self.0.binary_search_by(|entry| (*entry.id).cmp(id)).ok()
    }

    /// Approximate memory use in bytes, excluding the tokens shared with `other`.
    pub(super) fn unshared_bytes(&self, other: Option<&Self>) -> usize {
        let is_shared = |entry: &RosterEntry| {
            let counterpart = other.and_then(|other| Some(&other.0[other.index_of(&entry.id)?]));
            counterpart.is_some_and(|other| std::ptr::eq(other.tokens.as_slice(), entry.tokens.as_slice()))
        };
        let entry_bytes = |entry: &RosterEntry| {
            size_of::<RosterEntry>() + if is_shared(entry) { 0 } else { entry.tokens.len() * 4 + 96 }
        };
        self.0.iter().map(entry_bytes).sum()
    }
}

/// A source's copy of the ring at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingFrame {
    /// When the response was received, by the local clock.
    pub at: WallTime,
    /// The server's clock, if the response includes it.
    pub server_now: Option<WallTime>,
    /// The instances in the ring.
    pub roster: Arc<Roster>,
    /// The states that the response reports, in the order of the roster.
    pub(super) states: Box<[DisplayedState]>,
    /// Last heartbeats in Unix seconds, in the order of the roster.
    pub(super) heartbeats: Box<[i64]>,
}

impl RingFrame {
    /// Builds a frame from a ring response. The frame shares the `previous` roster if nothing changed, and
    /// otherwise at least the unchanged tokens.
    pub fn new(at: WallTime, page: &RingPage, previous: Option<&Arc<Roster>>) -> Self {
        let instances = &page.desc.ingesters;
        let states = instances.keys().map(|id| page.shown_state(id));
        let heartbeats = instances.values().map(|instance| instance.timestamp);
        let (states, heartbeats) = (states.collect(), heartbeats.collect());
        let unchanged_roster = previous.filter(|previous| {
            let entries = previous.0.iter().zip(instances.iter());
            previous.0.len() == instances.len()
                && entries.into_iter().all(|(entry, (id, instance))| entry.matches(id, instance))
        });
        let roster = match unchanged_roster {
            Some(roster) => Arc::clone(roster),
            None => Arc::new(Roster(
                instances.iter().map(|(id, instance)| build_entry(id, instance, previous)).collect(),
            )),
        };
        Self { at, server_now: page.now, roster, states, heartbeats }
    }

    /// Builds a frame from stored parts. `None` unless there is a state and a heartbeat for every entry.
    pub(crate) fn from_parts(
        at: WallTime,
        server_now: Option<WallTime>,
        roster: Arc<Roster>,
        states: Vec<DisplayedState>,
        heartbeats: Vec<i64>,
    ) -> Option<Self> {
        let lengths_match = states.len() == roster.0.len() && heartbeats.len() == roster.0.len();
        lengths_match.then(|| Self {
            at,
            server_now,
            roster,
            states: states.into(),
            heartbeats: heartbeats.into(),
        })
    }

    /// The state that the response reports for the roster entry at `index`.
    pub fn state(&self, index: usize) -> DisplayedState {
        self.states[index]
    }

    /// The last heartbeat of the roster entry at `index`, in Unix seconds.
    pub fn heartbeat(&self, index: usize) -> i64 {
        self.heartbeats[index]
    }

    /// The server's clock, or the local clock if the response didn't include the server's.
    pub fn now(&self) -> WallTime {
        self.server_now.unwrap_or(self.at)
    }

    /// Rebuilds the `RingPage` that this frame was made from, without tombstones.
    pub fn to_page(&self) -> RingPage {
        let mut reported = BTreeMap::new();
        let instances = self.roster.0.iter().enumerate().map(|(index, entry)| {
            let state = self.states[index];
            reported.insert(Arc::clone(&entry.id), state);
            let instance = InstanceDesc {
                addr: Arc::clone(&entry.addr),
                zone: Arc::clone(&entry.zone),
                state: state.assumed_state(),
                timestamp: self.heartbeats[index],
                registered_timestamp: entry.registered_timestamp,
                read_only: entry.read_only,
                read_only_updated_timestamp: entry.read_only_updated_timestamp,
                tokens: entry.tokens.clone(),
            };
            (Arc::clone(&entry.id), instance)
        });
        let desc = Desc::from_iter(instances);
        RingPage { desc, now: self.server_now, reported, tombstones: Vec::new() }
    }

    /// Approximate memory use, excluding the shared roster.
    pub(super) fn own_bytes(&self) -> usize {
        size_of::<Self>() + self.states.len() * (size_of::<DisplayedState>() + size_of::<i64>()) + 32
    }
}

fn build_entry(id: &Arc<str>, instance: &InstanceDesc, previous: Option<&Arc<Roster>>) -> RosterEntry {
    let old = previous.and_then(|previous| Some(&previous.0[previous.index_of(id)?]));
    let reuse_if_equal = |text: &Arc<str>, old: Option<&Arc<str>>| match old {
        Some(old) if old == text => Arc::clone(old),
        _ => Arc::clone(text),
    };
    let tokens = match old {
        Some(old) if old.tokens == instance.tokens => old.tokens.clone(),
        _ => instance.tokens.clone(),
    };
    RosterEntry {
        id: reuse_if_equal(id, old.map(|old| &old.id)),
        addr: reuse_if_equal(&instance.addr, old.map(|old| &old.addr)),
        zone: reuse_if_equal(&instance.zone, old.map(|old| &old.zone)),
        tokens,
        registered_timestamp: instance.registered_timestamp,
        read_only: instance.read_only,
        read_only_updated_timestamp: instance.read_only_updated_timestamp,
    }
}

impl RosterEntry {
    fn matches(&self, id: &str, instance: &InstanceDesc) -> bool {
        *self.id == *id
            && self.addr == instance.addr
            && self.zone == instance.zone
            && self.tokens == instance.tokens
            && self.registered_timestamp == instance.registered_timestamp
            && self.read_only == instance.read_only
            && self.read_only_updated_timestamp == instance.read_only_updated_timestamp
    }
}
