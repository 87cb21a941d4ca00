//! Computes the changes to instances between two recorded copies of a ring.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::frame::{RingFrame, RosterEntry};

/// A change to one instance between two frames.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InstanceChange {
    /// When the change was observed, by the local clock. It happened at some point since the previous frame.
    pub at: WallTime,
    pub id: Arc<str>,
    /// The kind of change.
    pub what: ChangeKind,
}

/// What changed about an instance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ChangeKind {
    /// The instance was added to the ring in this state.
    Joined(DisplayedState),
    /// The instance was removed from the ring. Holds its last state.
    Left(DisplayedState),
    /// The state that `/ring` shows changed.
    State {
        from: DisplayedState,
        to: DisplayedState,
    },
    /// The tokens changed, so streams have moved.
    Tokens {
        /// Number of tokens before.
        from: usize,
        /// Number of tokens after.
        to: usize,
        /// Number of tokens that are in both sets.
        kept: usize,
    },
    /// The address changed, so the pod has moved.
    Address {
        from: Arc<str>,
        to: Arc<str>,
    },
    Zone {
        from: Arc<str>,
        to: Arc<str>,
    },
    /// The instance registered again: its registration time changed.
    Registered,
    /// The read-only flag changed to this value.
    ReadOnly(bool),
    /// A heartbeat arrived after a gap of this length.
    HeartbeatGap(Duration),
    /// The heartbeat is older than in the previous frame, by this much. That only happens if another process
    /// answered the request.
    HeartbeatBack(Duration),
}

impl ChangeKind {
    /// Whether the change deserves attention.
    pub fn is_problem(&self) -> bool {
        match self {
            Self::State { to, .. } => *to == DisplayedState::Unhealthy,
            Self::Left(state) => *state != DisplayedState::LEAVING,
            Self::Tokens { kept, from, .. } => kept < from,
            Self::HeartbeatBack(_) => true,
            // A heartbeat after a gap means that the instance has recovered.
            Self::HeartbeatGap(_)
            | Self::Joined(_)
            | Self::Address { .. }
            | Self::Zone { .. }
            | Self::Registered
            | Self::ReadOnly(_) => false,
        }
    }
}

impl fmt::Display for ChangeKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Joined(state) => write!(f, "joined the ring as {state}"),
            Self::Left(state) => write!(f, "left the ring; it was {state}"),
            Self::State { from, to } => write!(f, "{from} → {to}"),
            Self::Tokens { from: 0, to, .. } => write!(f, "has {to} tokens"),
            Self::Tokens { from, to, kept } => {
                write!(f, "tokens: {from} before, {to} now, {kept} of them the same")
            }
            Self::Address { from, to } => write!(f, "address {from} → {to}"),
            Self::Zone { from, to } => write!(f, "zone \"{from}\" → \"{to}\""),
            Self::Registered => f.write_str("registered again"),
            Self::ReadOnly(true) => f.write_str("is read-only now"),
            Self::ReadOnly(false) => f.write_str("is no longer read-only"),
            Self::HeartbeatGap(gap) => {
                write!(f, "sent a heartbeat after {} of silence", duration::format(*gap))
            }
            Self::HeartbeatBack(delta) => {
                write!(f, "shows a heartbeat that is {} older", duration::format(*delta))
            }
        }
    }
}

/// The differences between two frames, ordered by instance ID. A new heartbeat within `max_heartbeat_gap` of
/// the previous one is not a change.
pub(crate) fn changes_between(
    old: &RingFrame,
    new: &RingFrame,
    max_heartbeat_gap: Duration,
) -> Vec<InstanceChange> {
    // Any number of heartbeats may have come between distant frames.
    let was_watched = new.at.since(old.at) <= Some(max_heartbeat_gap);
    let max_heartbeat_gap = if was_watched { max_heartbeat_gap } else { Duration::MAX };
    let mut changes = Vec::new();
    let mut push = |entry: &RosterEntry, what: ChangeKind| {
        changes.push(InstanceChange { at: new.at, id: Arc::clone(&entry.id), what })
    };
    let mut old_entries = old.roster.entries().iter().enumerate().peekable();
    for (index, entry) in new.roster.entries().iter().enumerate() {
        while let Some((old_index, gone)) = old_entries.next_if(|(_, other)| other.id < entry.id) {
            push(gone, ChangeKind::Left(old.state(old_index)));
        }
        let Some((old_index, old_entry)) = old_entries.next_if(|(_, other)| other.id == entry.id) else {
            push(entry, ChangeKind::Joined(new.state(index)));
            continue;
        };
        diff_entry(old_entry, entry, |kind| push(entry, kind));
        if let Some(kind) =
            heartbeat_change(old.heartbeat(old_index), new.heartbeat(index), max_heartbeat_gap)
        {
            push(entry, kind);
        }
        if old.state(old_index) != new.state(index) {
            push(entry, ChangeKind::State { from: old.state(old_index), to: new.state(index) });
        }
    }
    old_entries.for_each(|(old_index, gone)| push(gone, ChangeKind::Left(old.state(old_index))));
    changes
}

fn diff_entry(old: &RosterEntry, new: &RosterEntry, mut push: impl FnMut(ChangeKind)) {
    if old.tokens != new.tokens {
        let kept_count = new.tokens.common_count(&old.tokens);
        push(ChangeKind::Tokens { from: old.tokens.len(), to: new.tokens.len(), kept: kept_count });
    }
    if old.addr != new.addr {
        push(ChangeKind::Address { from: Arc::clone(&old.addr), to: Arc::clone(&new.addr) });
    }
    if old.zone != new.zone {
        push(ChangeKind::Zone { from: Arc::clone(&old.zone), to: Arc::clone(&new.zone) });
    }
    if old.registered_timestamp != new.registered_timestamp {
        push(ChangeKind::Registered);
    }
    if old.read_only != new.read_only {
        push(ChangeKind::ReadOnly(new.read_only));
    }
}

fn heartbeat_change(old: i64, new: i64, max_gap: Duration) -> Option<ChangeKind> {
    if old == 0 || new == 0 {
        return None;
    }
    let abs_duration = |delta: i64| Duration::from_secs(delta.unsigned_abs());
    match new.saturating_sub(old) {
        delta if delta < 0 => Some(ChangeKind::HeartbeatBack(abs_duration(delta))),
        delta if abs_duration(delta) > max_gap => Some(ChangeKind::HeartbeatGap(abs_duration(delta))),
        _ => None,
    }
}
