//! Merges layers of values within one tree, as Helm does. Every value keeps its position.

use std::collections::BTreeMap;

use ringside_engine::base::sort;

use super::error::{MAX_DEPTH, MAX_NODES};
use super::yaml::{MapEntry, Node, NodeId, NodeKind, NodeRef, YamlTree};

/// Helm's own limit is higher, but no list that matters here is longer.
const MAX_INDEX: usize = 100;
/// Bounds the entries that one merge copies, because aliases can repeat a large mapping many times.
const MAX_COPIED_ENTRIES: usize = MAX_NODES;

/// What a `null` in a later layer does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Nulls {
    /// It reaches Helm, and removes the chart's default.
    Stay,
    /// It removes the key from the earlier layers, so that the default returns.
    RemoveKey,
}

enum Segment {
    Key(String),
    Index(usize),
}

impl YamlTree {
    /// Merges the mapping `layer` into `base`: mappings are combined, and any other value replaces the earlier one.
    /// `None` if that is too much work.
    pub(crate) fn overlay(&mut self, base: NodeId, layer: NodeId, nulls: Nulls) -> Option<()> {
        let mut budget = MAX_COPIED_ENTRIES;
        let mut pending = vec![(base, layer)];
        while let Some((base, layer)) = pending.pop() {
            let mut entries = self.flat_entries(base);
            let added = self.flat_entries(layer);
            budget = budget.checked_sub(1 + entries.len() + added.len())?;
            for (key, entry) in added {
                let value = self.node(entry.value.node);
                match entries.get_mut(&key) {
                    Some(_) if value.is_null() && nulls == Nulls::RemoveKey => _ = entries.remove(&key),
                    Some(existing) if value.is_map() && self.node(existing.value.node).is_map() => {
                        // Another key may have the same mapping through an alias.
                        let copy = self.node(existing.value.node).clone();
                        budget = budget.checked_sub(copy.entries().len())?;
                        existing.value.node = self.push(copy);
                        pending.push((existing.value.node, entry.value.node));
                    }
                    _ => _ = entries.insert(key, entry),
                }
            }
            let mut merged: Vec<_> = entries.into_values().collect();
            sort::by_key(&mut merged, |entry| (entry.span.is_empty(), entry.line));
            self.edit_entries(base, |entries| *entries = merged);
        }
        Some(())
    }

    /// Whether the order in which two mappings are merged may matter.
    pub(crate) fn conflict(&self, first: NodeId, second: NodeId) -> bool {
        const MAX_PAIRS: usize = 2_000;

        let mut pending = vec![(first, second)];
        for _ in 0..MAX_PAIRS {
            let Some((first, second)) = pending.pop() else { return false };
            let [a, b] = [first, second].map(|id| self.node(id));
            if !(a.is_map() && b.is_map()) && (a.text().is_none() || a.text() != b.text()) {
                return true;
            }
            let shared = a
                .entries()
                .iter()
                .filter_map(|it| Some((it.value.node, self.get(second, &it.key)?.value.node)));
            pending.extend(shared);
        }
        true
    }

    /// Gives a subchart's values the `global` of its parent, which wins over its own, as Helm does.
    pub(crate) fn pass_globals(&mut self, parent: NodeId, subchart: NodeId) {
        let Some(global) = self.get(parent, "global").cloned() else { return };
        if self.node(global.value.node).is_map() && self.node(subchart).is_map() {
            let layer = self.push(Node::empty_map(global.line));
            self.edit_entries(layer, |entries| entries.push(global));
            let _ = self.overlay(subchart, layer, Nulls::Stay);
        }
    }

    /// Lets lookups in `map` fall back to `parent`, after its earlier parents.
    pub(crate) fn inherit(&mut self, map: NodeId, parent: NodeId) {
        self.edit_entries(map, |entries| entries.insert(0, MapEntry::generated("<<", 1, parent)));
    }

    /// The entries that apply, including those from `<<`.
    pub(crate) fn flat_entries(&self, map: NodeId) -> BTreeMap<String, MapEntry> {
        let mut entries = BTreeMap::new();
        for entry in self.with_merged(map).flat_map(|map| self.node(map).entries().iter().rev()) {
            entries.entry(entry.key.clone()).or_insert_with(|| entry.clone());
        }
        entries.remove("<<");
        entries
    }

    /// Applies `--set PATH=VALUE`, with a path such as `a.b\.c[0]`. `None` if the path is invalid.
    pub(crate) fn assign(&mut self, root: NodeId, path: &str, value: NodeId) -> Option<()> {
        let changed = self.with_value(Some(root), &parse_path(path)?, value)?;
        let merged = self.node(changed).entries().to_vec();
        self.edit_entries(root, |entries| *entries = merged);
        Some(())
    }

    /// A copy of `old` that has `value` at `path`. `None` if that is too much work.
    fn with_value(&mut self, old: Option<NodeId>, path: &[Segment], value: NodeId) -> Option<NodeId> {
        const MAX_SIBLINGS: usize = 500;

        let Some((first, rest)) = path.split_first() else { return Some(value) };
        let line = self.node(value).line;
        let mut copy = old.map_or_else(|| Node::empty_map(line), |old| self.node(old).clone());
        if copy.entries().len() + copy.items().len() > MAX_SIBLINGS {
            return None;
        }
        match first {
            Segment::Key(key) => {
                let existing = old.and_then(|old| self.get(old, key)).cloned();
                let node = self.with_value(existing.as_ref().map(|entry| entry.value.node), rest, value)?;
                let entry = match existing {
                    Some(entry) if !rest.is_empty() => {
                        MapEntry { value: NodeRef { node, ..entry.value }, ..entry }
                    }
                    _ => MapEntry::generated(key, line, node),
                };
                if !copy.is_map() {
                    copy = Node::empty_map(line);
                }
                let copy = self.push(copy);
                self.edit_entries(copy, |entries| {
                    entries.retain(|other| other.key != *key);
                    entries.push(entry);
                });
                Some(copy)
            }
            Segment::Index(index) => {
                let mut items = copy.items().to_vec();
                let null = self.push(Node::scalar("", line));
                items.resize(items.len().max(index + 1), NodeRef { node: null, is_alias: false });
                items[*index].node = self.with_value(Some(items[*index].node), rest, value)?;
                Some(self.push(Node::generated(NodeKind::Seq { items, is_flow: false }, line)))
            }
        }
    }
}

fn parse_path(path: &str) -> Option<Vec<Segment>> {
    let mut segments = Vec::new();
    for part in path.replace("\\.", "\0").split('.') {
        let mut pieces = part.split('[');
        let key = pieces.next().filter(|key| !key.is_empty())?;
        segments.push(Segment::Key(key.replace('\0', ".")));
        for piece in pieces {
            let index = piece.strip_suffix(']')?.parse().ok().filter(|index| *index <= MAX_INDEX)?;
            segments.push(Segment::Index(index));
        }
    }
    (segments.len() < MAX_DEPTH / 4).then_some(segments)
}
