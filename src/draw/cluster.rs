//! Shared by the pictures of a cluster: names, conditions and counts.

use std::sync::Arc;

use crate::base::text::{count, cut, plural, short_names};
use crate::draw::snapshot::{Node, ProcessState, Snapshot};
use crate::dskit::ring::ShownState;

/// Longer names are truncated.
const LONGEST_NAME: usize = 18;

/// The names of all nodes as shown in pictures. Only recomputed when the nodes change.
#[derive(Debug, Clone, Default)]
pub(super) struct Names {
    whole: Vec<Arc<str>>,
    short: Vec<String>,
}

impl Names {
    /// Updates to the snapshot's names. Returns whether they changed.
    pub(super) fn refresh(&mut self, snapshot: &Snapshot) -> bool {
        let same = self.whole.len() == snapshot.nodes.len()
            && self.whole.iter().zip(&snapshot.nodes).all(|(one, node)| *one == node.name);
        if same {
            return false;
        }
        self.whole = snapshot.nodes.iter().map(|node| node.name.clone()).collect();
        let names: Vec<&str> = self.whole.iter().map(|name| &**name).collect();
        let fit = names.iter().all(|name| name.chars().count() <= 10);
        let names = if fit { names } else { short_names(&names) };
        self.short = names.into_iter().map(|name| cut(name, LONGEST_NAME)).collect();
        true
    }

    /// A node's name, shortened to the part that differs from the others.
    pub(super) fn of(&self, node: u32) -> &str {
        self.short.get(node as usize).map_or("", String::as_str)
    }

    /// Length of the longest name in letters.
    pub(super) fn longest(&self) -> usize {
        self.short.iter().map(|name| name.chars().count()).max().unwrap_or(0)
    }
}

/// A node's condition in a word: its process state if it is not up, otherwise its state in the ring.
pub(super) fn condition(node: &Node) -> &'static str {
    match node.process {
        ProcessState::Up => node.instance.map_or(ProcessState::Up.name(), ShownState::name),
        process => process.name(),
    }
}

/// `5 nodes: 4 ACTIVE, 1 down`.
pub fn nodes_text(snapshot: &Snapshot) -> String {
    let mut counts: Vec<(&str, u64)> = Vec::new();
    for node in &snapshot.nodes {
        let word = condition(node);
        match counts.iter_mut().find(|(other, _)| *other == word) {
            Some((_, number)) => *number += 1,
            None => counts.push((word, 1)),
        }
    }
    counts.sort_by_key(|&(_, number)| std::cmp::Reverse(number));
    let parts: Vec<String> =
        counts.iter().map(|(word, number)| format!("{} {word}", count(*number))).collect();
    let all = plural(snapshot.nodes.len() as u64, "node");
    if parts.is_empty() { all } else { format!("{all}: {}", parts.join(", ")) }
}
