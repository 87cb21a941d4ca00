use std::sync::Arc;

use super::shared_entry::tag;
use super::{Census, Value};
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

/// A ring as its clients see it, without tombstones.
#[derive(Debug, Clone, Copy)]
pub struct View<'a>(Source<'a>);

#[derive(Debug, Clone, Copy)]
enum Source<'a> {
    Desc(&'a Desc),
    /// A node's copy. It is put together as a whole only for those who read all of it.
    Value(&'a Value),
}

/// The change that one compare-and-swap wants to make.
///
/// dskit's callbacks return a whole new ring. But they only ever write one entry or remove entries, and the merge
/// only looks at the difference.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Edit {
    /// The entry to write.
    pub put: Option<(Arc<str>, InstanceDesc)>,
    /// The entries to remove; they become LEFT.
    pub remove: Vec<Arc<str>>,
}

/// The result of the callback of a compare-and-swap, given the current ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    /// Done, nothing to write.
    Unchanged,
    Edit(Edit),
    /// Give up with this error.
    Fail(String),
}

impl<'a> View<'a> {
    /// A view of the ring in `desc`.
    pub fn new(desc: &'a Desc) -> Self {
        Self(Source::Desc(desc))
    }

    /// A view of a node's copy of the ring.
    pub fn of(value: &'a Value) -> Self {
        Self(Source::Value(value))
    }

    fn desc(self) -> &'a Desc {
        match self.0 {
            Source::Desc(desc) => desc,
            Source::Value(value) => value.desc(),
        }
    }

    /// The instance with this ID.
    pub fn get(self, id: &str) -> Option<&'a InstanceDesc> {
        self.desc().ingesters.get(id).filter(|entry| entry.state != InstanceState::Left)
    }

    /// A copy of the instance with this ID. Costs less than [`Self::get`] where heartbeats have come.
    pub fn entry(self, id: &str) -> Option<InstanceDesc> {
        let entry = match self.0 {
            Source::Desc(desc) => desc.ingesters.get(id).cloned(),
            Source::Value(value) => value.entry(id),
        };
        entry.filter(|entry| entry.state != InstanceState::Left)
    }

    /// The instance with this ID, with any of its heartbeats.
    pub(crate) fn get_but_heartbeat(self, id: &str) -> Option<&'a InstanceDesc> {
        let entry = match self.0 {
            Source::Desc(desc) => desc.ingesters.get(id),
            Source::Value(value) => value.entry_but_heartbeat(id),
        };
        entry.filter(|entry| entry.state != InstanceState::Left)
    }

    /// All instances, by ID, each with its heartbeat in Unix seconds. The entries themselves may have another one: that
    /// makes it cheap.
    pub fn heartbeats(self) -> impl Iterator<Item = (&'a Arc<str>, &'a InstanceDesc, i64)> + Clone {
        let (whole, shared) = match self.0 {
            Source::Desc(desc) => (desc.ingesters.as_slice(), None),
            Source::Value(value) => (&[][..], Some(value)),
        };
        let whole = whole.iter().map(|(id, entry)| (id, entry, entry.timestamp));
        let all = whole.chain(shared.into_iter().flat_map(Value::entries));
        all.filter(|(_, entry, _)| entry.state != InstanceState::Left)
    }

    /// Counts all instances but the one that the census is for.
    pub(crate) fn count(self, census: &mut Census) {
        match self.0 {
            Source::Value(value) => value.count(census),
            Source::Desc(desc) => {
                for (id, entry) in desc.ingesters.as_slice() {
                    census.count_other(tag(id), tag(&entry.zone), entry.state, entry.timestamp);
                }
            }
        }
    }

    /// All instances, by ID.
    pub fn iter(self) -> impl Iterator<Item = (&'a Arc<str>, &'a InstanceDesc)> + Clone {
        self.desc().ingesters.iter().filter(|(_, entry)| entry.state != InstanceState::Left)
    }

    pub fn len(self) -> usize {
        self.heartbeats().count()
    }

    /// Whether there are no instances.
    pub fn is_empty(self) -> bool {
        self.heartbeats().next().is_none()
    }

    /// The first instance in which two copies of a ring differ, or one that only one of them has. Heartbeats do not
    /// count: they are always on their way.
    pub fn first_difference(self, other: View<'a>) -> Option<&'a Arc<str>> {
        if let (Source::Value(ours), Source::Value(theirs)) = (self.0, other.0)
            && ours.shares_entries(theirs)
        {
            return None;
        }
        let [mut ours, mut theirs] =
            [self, other].map(|view| view.heartbeats().map(|(id, entry, _)| (id, entry)));
        loop {
            match (ours.next(), theirs.next()) {
                (None, None) => return None,
                (Some((id, one)), Some((other, two))) if id == other && is_alike(one, two) => {}
                // The smaller name is the one that the other lacks, or they are the same.
                (Some((id, _)), Some((other, _))) => return Some(id.min(other)),
                (Some((id, _)), None) | (None, Some((id, _))) => return Some(id),
            }
        }
    }

    /// Whether two copies have the same of one instance, as [`Self::first_difference`] sees it.
    pub fn agrees_on(self, other: View<'_>, id: &str) -> bool {
        match (self.get_but_heartbeat(id), other.get_but_heartbeat(id)) {
            (Some(mine), Some(theirs)) => is_alike(mine, theirs),
            (mine, theirs) => mine.is_none() && theirs.is_none(),
        }
    }

    /// The ring as a value of its own.
    pub fn to_desc(self) -> Desc {
        self.iter().map(|(id, entry)| (Arc::clone(id), entry.clone())).collect()
    }
}

fn is_alike(one: &InstanceDesc, other: &InstanceDesc) -> bool {
    one.state == other.state && one.tokens == other.tokens
}

impl Edit {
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
        let differs = |entries: &[(&str, InstanceState, u32, i64)]| {
            let theirs = ring(entries);
            let (ours, theirs) = (View::new(&ours), View::new(&theirs));
            let first = ours.first_difference(theirs).map(ToString::to_string);
            assert!(first.as_deref().is_none_or(|id| !ours.agrees_on(theirs, id)));
            first
        };
        assert_eq!(differs(&[("a", Active, 1, 25), ("b", Active, 2, 10), ("c", Left, 3, 9)]), None);
        assert_eq!(differs(&[("a", Active, 1, 10), ("b", Leaving, 2, 10)]).as_deref(), Some("b"));
        assert_eq!(differs(&[("a", Active, 7, 10), ("b", Active, 2, 10)]).as_deref(), Some("a"));
        assert_eq!(differs(&[("b", Active, 2, 10)]).as_deref(), Some("a"));
    }
}
