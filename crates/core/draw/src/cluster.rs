//! Helpers shared by the cluster diagrams: node labels, status texts and counts by status.

use std::sync::Arc;

use ringside_engine::base::sort;
use ringside_engine::base::text::{ellipsize, format_count, plural, short_names};
use ringside_engine::dskit::ring::DisplayedState;

use crate::snapshot::{Node, ProcessState, Snapshot};

/// Longer names are truncated.
const MAX_NAME_CHARS: usize = 18;

/// The names of all nodes as shown in diagrams. Only recomputed when the nodes change.
#[derive(Debug, Clone, Default)]
pub(super) struct NodeLabels {
    full_names: Vec<Arc<str>>,
    short_labels: Vec<String>,
}

impl NodeLabels {
    /// Recomputes the labels from the snapshot's node names. Returns whether the names changed.
    pub(super) fn refresh(&mut self, snapshot: &Snapshot) -> bool {
        let is_unchanged = self.full_names.len() == snapshot.nodes.len()
            && self.full_names.iter().zip(&snapshot.nodes).all(|(name, node)| *name == node.name);
        if is_unchanged {
            return false;
        }
        self.full_names = snapshot.nodes.iter().map(|node| node.name.clone()).collect();
        let names: Vec<&str> = self.full_names.iter().map(|name| &**name).collect();
        let all_fit = names.iter().all(|name| name.chars().count() <= 10);
        let names = if all_fit { names } else { short_names(&names) };
        self.short_labels = names.into_iter().map(|name| ellipsize(name, MAX_NAME_CHARS)).collect();
        true
    }

    /// A node's name, shortened to the part that differs from the others.
    pub(super) fn get(&self, node: u32) -> &str {
        self.short_labels.get(node as usize).map_or("", String::as_str)
    }

    /// Length of the longest label, in characters.
    pub(super) fn max_len(&self) -> usize {
        self.short_labels.iter().map(|name| name.chars().count()).max().unwrap_or(0)
    }
}

/// A node's status in one word: its process state if it is not up, otherwise its state in the ring.
pub(super) fn node_status(node: &Node) -> &'static str {
    match node.process {
        ProcessState::Up => node.instance.map_or(ProcessState::Up.name(), DisplayedState::name),
        process => process.name(),
    }
}

/// Counts the nodes by status: `5 members: 4 ACTIVE, 1 down`.
pub fn summarize_nodes(snapshot: &Snapshot) -> String {
    let mut counts: Vec<(&str, u64)> = Vec::new();
    for node in &snapshot.nodes {
        let status = node_status(node);
        match counts.iter_mut().find(|(other, _)| *other == status) {
            Some((_, count)) => *count += 1,
            None => counts.push((status, 1)),
        }
    }
    sort::by_key(&mut counts, |&(_, count)| std::cmp::Reverse(count));
    let parts: Vec<String> =
        counts.iter().map(|(status, count)| format!("{} {status}", format_count(*count))).collect();
    let total_text = plural(snapshot.nodes.len() as u64, "member");
    if parts.is_empty() { total_text } else { format!("{total_text}: {}", parts.join(", ")) }
}
