//! A copy-on-write map from instance ID to ring entry, and a cursor for looking up IDs in order.

use std::cmp::Ordering;
use std::ops::Index;
use std::sync::Arc;

use super::InstanceDesc;
use crate::base::sort;

/// Instances by ID, stored as a sorted list because rings are usually read, copied and merged as a whole, and
/// entries are rarely added or removed. Clones share the list until one of them is changed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct InstanceMap(Arc<Vec<InstanceEntry>>);

type InstanceEntry = (Arc<str>, InstanceDesc);

impl InstanceMap {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The entries, in the order of their IDs.
    pub fn as_slice(&self) -> &[(Arc<str>, InstanceDesc)] {
        &self.0
    }

    pub fn get(&self, id: &str) -> Option<&InstanceDesc> {
        self.search(id).ok().map(|index| &self.0[index].1)
    }

    pub fn get_mut(&mut self, id: &str) -> Option<&mut InstanceDesc> {
        self.search(id).ok().map(|index| self.at_mut(index))
    }

    pub fn contains_key(&self, id: &str) -> bool {
        self.search(id).is_ok()
    }

    /// Inserts an entry. Returns the one it replaces.
    pub fn insert(&mut self, id: Arc<str>, instance: InstanceDesc) -> Option<InstanceDesc> {
        match self.search(&id) {
            Ok(index) => Some(std::mem::replace(self.at_mut(index), instance)),
            Err(index) => {
                self.entries_mut().insert(index, (id, instance));
                None
            }
        }
    }

    pub fn remove(&mut self, id: &str) -> Option<InstanceDesc> {
        self.search(id).ok().map(|index| self.entries_mut().remove(index).1)
    }

    /// Keeps the entries for which `keep` returns true.
    pub fn retain(&mut self, mut keep: impl FnMut(&str, &InstanceDesc) -> bool) {
        self.entries_mut().retain(|(id, instance)| keep(id, instance));
    }

    pub fn keys(&self) -> impl ExactSizeIterator<Item = &Arc<str>> + Clone {
        self.0.iter().map(|(id, _)| id)
    }

    /// The instances, in the order of their IDs.
    pub fn values(&self) -> impl ExactSizeIterator<Item = &InstanceDesc> + Clone {
        self.0.iter().map(|(_, instance)| instance)
    }

    pub fn values_mut(&mut self) -> impl ExactSizeIterator<Item = &mut InstanceDesc> {
        self.entries_mut().iter_mut().map(|(_, instance)| instance)
    }

    /// IDs and instances, in the order of the IDs.
    pub fn iter(&self) -> <&Self as IntoIterator>::IntoIter {
        self.into_iter()
    }

    /// The index of the entry with this ID in [`Self::as_slice`].
    pub fn index_of(&self, id: &str) -> Option<usize> {
        self.search(id).ok()
    }

    fn search(&self, id: &str) -> Result<usize, usize> {
        self.0.binary_search_by(|(entry_id, _)| (**entry_id).cmp(id))
    }

    /// The entry at an index, such as one that a [`Cursor`] returned.
    pub(super) fn at_mut(&mut self, index: usize) -> &mut InstanceDesc {
        &mut self.entries_mut()[index].1
    }

    fn from_unsorted(mut entries: Vec<InstanceEntry>) -> Self {
        if !entries.is_sorted_by(|a, b| a.0 < b.0) {
            sort::by(&mut entries, by_id);
            entries.dedup_by(|later, earlier| {
                let is_duplicate = later.0 == earlier.0;
                if is_duplicate {
                    std::mem::swap(later, earlier);
                }
                is_duplicate
            });
        }
        Self(Arc::new(entries))
    }

    fn entries_mut(&mut self) -> &mut Vec<InstanceEntry> {
        Arc::make_mut(&mut self.0)
    }

    /// Inserts `added`, which must be sorted by ID and contain no ID that is already in the map.
    pub(super) fn insert_new(&mut self, mut added: Vec<(Arc<str>, InstanceDesc)>) {
        match added.len() {
            0 => {}
            1 => added.into_iter().for_each(|(id, instance)| {
                self.insert(id, instance);
            }),
            _ => {
                // Two sorted runs, which the stable sort merges in one pass.
                let entries = self.entries_mut();
                entries.append(&mut added);
                sort::by(entries, by_id);
            }
        }
    }
}

/// Looks up IDs in ascending order, with a galloping search from the previous position. That takes one or two
/// comparisons per entry when a whole ring is merged, and a binary search for a single entry.
#[derive(Default)]
pub(super) struct Cursor(usize);

impl Cursor {
    /// Returns the index of `id` in `map`, if it is there.
    pub(super) fn find(&mut self, map: &InstanceMap, id: &str) -> Option<usize> {
        let rest = &map.0[self.0..];
        // Copies of a ring usually share the same ID string at the same index.
        if rest.first().is_some_and(|(entry_id, _)| std::ptr::eq(&**entry_id, id)) {
            return Some(self.0);
        }
        let mut step = 1;
        while step < rest.len() && *rest[step - 1].0 < *id {
            step *= 2;
        }
        let window = &rest[step / 2..step.min(rest.len())];
        let search_result = window.binary_search_by(|(entry_id, _)| (**entry_id).cmp(id));
        self.0 += step / 2 + search_result.unwrap_or_else(|index| index);
        search_result.is_ok().then_some(self.0)
    }
}

impl Index<&str> for InstanceMap {
    type Output = InstanceDesc;

    /// # Panics
    ///
    /// If there is no such entry.
    fn index(&self, id: &str) -> &InstanceDesc {
        self.get(id).unwrap_or_else(|| panic!("no instance {id:?}"))
    }
}

impl FromIterator<(Arc<str>, InstanceDesc)> for InstanceMap {
    /// If an ID occurs several times, the last entry wins.
    fn from_iter<I: IntoIterator<Item = (Arc<str>, InstanceDesc)>>(entries: I) -> Self {
        Self::from_unsorted(entries.into_iter().collect::<Vec<_>>())
    }
}

fn by_id(a: &InstanceEntry, b: &InstanceEntry) -> Ordering {
    a.0.cmp(&b.0)
}

impl<'a> IntoIterator for &'a InstanceMap {
    type Item = (&'a Arc<str>, &'a InstanceDesc);
    type IntoIter = std::iter::Map<std::slice::Iter<'a, InstanceEntry>, fn(&'a InstanceEntry) -> Self::Item>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter().map(|(id, instance)| (id, instance))
    }
}

impl IntoIterator for InstanceMap {
    type Item = (Arc<str>, InstanceDesc);
    type IntoIter = std::vec::IntoIter<Self::Item>;

    fn into_iter(self) -> Self::IntoIter {
        Arc::unwrap_or_clone(self.0).into_iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map_with_ids(ids: impl IntoIterator<Item = u32>) -> InstanceMap {
        ids.into_iter().map(|id| (format!("{id:03}").into(), InstanceDesc::default())).collect()
    }

    #[test]
    fn cursor_matches_binary_search() {
        let map = map_with_ids((0..200).filter(|id| id % 3 != 0));
        for stride in [1, 2, 7, 50, 199] {
            let mut cursor = Cursor::default();
            for id in (0..210).step_by(stride) {
                let id = format!("{id:03}");
                assert_eq!(cursor.find(&map, &id), map.search(&id).ok(), "{id} by {stride}");
            }
        }
        assert_eq!(Cursor::default().find(&InstanceMap::default(), "a"), None);
    }

    #[test]
    fn the_last_entry_with_an_id_wins() {
        let entry = |timestamp| InstanceDesc { timestamp, ..InstanceDesc::default() };
        let map: InstanceMap = [("b", 1), ("a", 2), ("b", 3)]
            .map(|(id, timestamp)| (id.into(), entry(timestamp)))
            .into_iter()
            .collect();
        assert_eq!(map.len(), 2);
        assert_eq!(map["b"].timestamp, 3);
    }
}
