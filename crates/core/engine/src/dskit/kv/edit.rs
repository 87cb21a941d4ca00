//! How clients read and write a stored ring: the tombstone-free `DescView`, and the `RingEdit` of a
//! compare-and-swap.

use std::sync::Arc;

use super::shared_entry::hash_name;
use super::{InstanceCounter, StoredRing};
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

/// A ring as its clients see it, without tombstones.
#[derive(Debug, Clone, Copy)]
pub struct DescView<'a>(ViewSource<'a>);

#[derive(Debug, Clone, Copy)]
enum ViewSource<'a> {
    Desc(&'a Desc),
    /// A node's copy, which is only assembled into a `Desc` for callers that read all of it.
    Stored(&'a StoredRing),
}

/// The change that one compare-and-swap wants to make.
///
/// dskit's callbacks return a whole new ring. However, they only ever write one entry or remove entries, and
/// the merge only looks at the difference.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RingEdit {
    /// The entry to write.
    pub put: Option<(Arc<str>, InstanceDesc)>,
    /// The entries to remove, which become LEFT.
    pub remove: Vec<Arc<str>>,
}

/// What the callback of a compare-and-swap decides, given the current ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CasDecision {
    /// There is nothing to write.
    Unchanged,
    Edit(RingEdit),
    /// Give up with this error.
    Fail(String),
}

impl<'a> DescView<'a> {
    pub fn new(desc: &'a Desc) -> Self {
        Self(ViewSource::Desc(desc))
    }

    /// A view of a node's copy of the ring.
    pub fn from_stored_ring(stored_ring: &'a StoredRing) -> Self {
        Self(ViewSource::Stored(stored_ring))
    }

    fn desc(self) -> &'a Desc {
        match self.0 {
            ViewSource::Desc(desc) => desc,
            ViewSource::Stored(stored_ring) => stored_ring.desc(),
        }
    }

    pub fn get(self, id: &str) -> Option<&'a InstanceDesc> {
        self.desc().ingesters.get(id).filter(|entry| entry.state != InstanceState::Left)
    }

    /// A clone of the instance with this ID. Cheaper than [`Self::get`] after heartbeats have arrived,
    /// because the ring isn't assembled.
    pub fn get_cloned(self, id: &str) -> Option<InstanceDesc> {
        let entry = match self.0 {
            ViewSource::Desc(desc) => desc.ingesters.get(id).cloned(),
            ViewSource::Stored(stored_ring) => stored_ring.entry(id),
        };
        entry.filter(|entry| entry.state != InstanceState::Left)
    }

    /// The instance with this ID. The entry's heartbeat may be out of date.
    pub(crate) fn get_ignoring_heartbeat(self, id: &str) -> Option<&'a InstanceDesc> {
        let entry = match self.0 {
            ViewSource::Desc(desc) => desc.ingesters.get(id),
            ViewSource::Stored(stored_ring) => stored_ring.entry_ignoring_heartbeat(id),
        };
        entry.filter(|entry| entry.state != InstanceState::Left)
    }

    /// All instances in ID order, each with its current heartbeat in Unix seconds. Use that heartbeat,
    /// because an entry's own `timestamp` may be out of date. In return, the ring doesn't have to be
    /// assembled, which makes this cheap.
    pub fn iter_with_heartbeats(self) -> impl Iterator<Item = (&'a Arc<str>, &'a InstanceDesc, i64)> + Clone {
        let (desc_entries, stored_ring) = match self.0 {
            ViewSource::Desc(desc) => (desc.ingesters.as_slice(), None),
            ViewSource::Stored(stored_ring) => (&[][..], Some(stored_ring)),
        };
        let desc_entries = desc_entries.iter().map(|(id, entry)| (id, entry, entry.timestamp));
        let entries =
            desc_entries.chain(stored_ring.into_iter().flat_map(StoredRing::entries_with_heartbeats));
        entries.filter(|(_, entry, _)| entry.state != InstanceState::Left)
    }

    /// Adds all instances to `counter`, except the instance that owns the counter.
    pub(crate) fn count_instances(self, counter: &mut InstanceCounter) {
        match self.0 {
            ViewSource::Stored(stored_ring) => stored_ring.count_instances(counter),
            ViewSource::Desc(desc) => {
                for (id, entry) in desc.ingesters.as_slice() {
                    counter.count_other(hash_name(id), hash_name(&entry.zone), entry.state, entry.timestamp);
                }
            }
        }
    }

    /// All instances in ID order.
    pub fn iter(self) -> impl Iterator<Item = (&'a Arc<str>, &'a InstanceDesc)> + Clone {
        self.desc().ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left)
    }

    pub fn len(self) -> usize {
        self.iter_with_heartbeats().count()
    }

    pub fn is_empty(self) -> bool {
        self.iter_with_heartbeats().next().is_none()
    }

    /// The ID of the first instance that differs between two copies of a ring, or that only one of them has.
    /// Heartbeats are ignored, because some are always in flight.
    pub fn first_difference(self, other: DescView<'a>) -> Option<&'a Arc<str>> {
        if let (ViewSource::Stored(ours), ViewSource::Stored(theirs)) = (self.0, other.0)
            && ours.shares_entries(theirs)
        {
            return None;
        }
        let [mut ours, mut theirs] =
            [self, other].map(|view| view.iter_with_heartbeats().map(|(id, entry, _)| (id, entry)));
        loop {
            match (ours.next(), theirs.next()) {
                (None, None) => return None,
                (Some((id, our_entry)), Some((other_id, their_entry)))
                    if id == other_id && same_state_and_tokens(our_entry, their_entry) => {}
                // Either the IDs are equal, or the smaller one is missing from the other copy.
                (Some((id, _)), Some((other_id, _))) => return Some(id.min(other_id)),
                (Some((id, _)), None) | (None, Some((id, _))) => return Some(id),
            }
        }
    }

    /// Whether two copies agree on one instance, by the rules of [`Self::first_difference`].
    pub fn agrees_on(self, other: DescView<'_>, id: &str) -> bool {
        match (self.get_ignoring_heartbeat(id), other.get_ignoring_heartbeat(id)) {
            (Some(ours), Some(theirs)) => same_state_and_tokens(ours, theirs),
            (ours, theirs) => ours.is_none() && theirs.is_none(),
        }
    }

    /// An owned copy of the ring.
    pub fn to_desc(self) -> Desc {
        self.iter().map(|(id, entry)| (Arc::clone(id), entry.clone())).collect()
    }
}

fn same_state_and_tokens(a: &InstanceDesc, b: &InstanceDesc) -> bool {
    a.state == b.state && a.tokens == b.tokens
}

impl RingEdit {
    pub fn put(id: &Arc<str>, entry: InstanceDesc) -> Self {
        Self { put: Some((Arc::clone(id), entry)), remove: Vec::new() }
    }

    /// Removes one entry.
    pub fn remove(id: &Arc<str>) -> Self {
        Self { put: None, remove: vec![Arc::clone(id)] }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::Tokens;

    fn ring(entries: &[(&str, InstanceState, u32, i64)]) -> Desc {
        let entry = |&(id, state, token, timestamp): &(&str, InstanceState, u32, i64)| {
            let tokens = Tokens::from(vec![token]);
            (Arc::from(id), InstanceDesc { state, tokens, timestamp, ..InstanceDesc::default() })
        };
        entries.iter().map(entry).collect()
    }

    #[test]
    fn copies_that_differ_in_heartbeats_and_tombstones_agree() {
        use InstanceState::{Active, Leaving, Left};
        let ours = ring(&[("a", Active, 1, 10), ("b", Active, 2, 10)]);
        let first_difference = |entries: &[(&str, InstanceState, u32, i64)]| {
            let theirs = ring(entries);
            let (ours, theirs) = (DescView::new(&ours), DescView::new(&theirs));
            let differing_id = ours.first_difference(theirs).map(ToString::to_string);
            assert!(differing_id.as_deref().is_none_or(|id| !ours.agrees_on(theirs, id)));
            differing_id
        };
        assert_eq!(first_difference(&[("a", Active, 1, 25), ("b", Active, 2, 10), ("c", Left, 3, 9)]), None);
        assert_eq!(first_difference(&[("a", Active, 1, 10), ("b", Leaving, 2, 10)]).as_deref(), Some("b"));
        assert_eq!(first_difference(&[("a", Active, 7, 10), ("b", Active, 2, 10)]).as_deref(), Some("a"));
        assert_eq!(first_difference(&[("b", Active, 2, 10)]).as_deref(), Some("a"));
    }
}
