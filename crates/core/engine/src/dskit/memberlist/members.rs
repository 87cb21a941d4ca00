//! A node's member table, and the random selection of peers from it.

use std::sync::Arc;
use std::time::Duration;

use super::{Address, MemberState, NodeMeta, NodeName};
use crate::base::prng::Prng;
use crate::base::time::Instant;

/// What one node knows about a member (`memberlist.NodeState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeState {
    pub name: NodeName,
    pub address: Address,
    pub meta: NodeMeta,
    /// The member's highest incarnation number that this node has seen.
    pub incarnation: u32,
    pub state: MemberState,
    /// When `state` last changed.
    pub state_change: Instant,
}

impl NodeState {
    pub const fn dead_or_left(&self) -> bool {
        matches!(self.state, MemberState::Dead | MemberState::Left)
    }
}

/// The member table, in the random order in which members are probed.
#[derive(Debug, Clone, Default)]
pub(super) struct MemberTable {
    /// Copy-on-write: clones of the table share this vector until one of them changes it, which is rare.
    nodes: Arc<Vec<NodeState>>,
    /// The index in `nodes` for each `NodeName`, or [`NO_INDEX`] for unknown names.
    index_by_name: Arc<Vec<u32>>,
    /// The length of `nodes`. Most events need only the length, and caching it saves them a pointer
    /// dereference.
    len: usize,
    live_count: usize,
}

const NO_INDEX: u32 = u32::MAX;

impl MemberTable {
    /// Creates a table of these nodes, in random order.
    pub(super) fn shuffled(nodes: &[NodeState], prng: &mut Prng) -> Self {
        let live_count = nodes.iter().filter(|node| !node.dead_or_left()).count();
        let mut members = Self {
            nodes: nodes.to_vec().into(),
            index_by_name: Arc::default(),
            len: nodes.len(),
            live_count,
        };
        members.shuffle(prng);
        members
    }

    pub(super) fn as_slice(&self) -> &[NodeState] {
        &self.nodes
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Whether both tables share the same allocation.
    pub(super) fn shares_storage(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.nodes, &other.nodes)
    }

    /// Number of alive and suspect members.
    pub(super) fn live_count(&self) -> usize {
        self.live_count
    }

    #[inline]
    pub(super) fn index_of(&self, name: NodeName) -> Option<usize> {
        self.index_by_name
            .get(name.0 as usize)
            .filter(|index| **index != NO_INDEX)
            .map(|index| *index as usize)
    }

    #[inline]
    pub(super) fn get(&self, name: NodeName) -> Option<&NodeState> {
        Some(&self.nodes[self.index_of(name)?])
    }

    /// Updates a member's incarnation, address and metadata. To change its state, use `set_state`, which also
    /// maintains `live_count`.
    pub(super) fn update(&mut self, index: usize, incarnation: u32, address: Address, meta: NodeMeta) {
        let node = &mut Arc::make_mut(&mut self.nodes)[index];
        (node.incarnation, node.address, node.meta) = (incarnation, address, meta);
    }

    pub(super) fn set_incarnation(&mut self, index: usize, incarnation: u32) {
        Arc::make_mut(&mut self.nodes)[index].incarnation = incarnation;
    }

    /// Returns the previous state.
    pub(super) fn set_state(&mut self, index: usize, state: MemberState, now: Instant) -> MemberState {
        let node = &mut Arc::make_mut(&mut self.nodes)[index];
        let previous = node.state;
        self.live_count -= usize::from(!node.dead_or_left());
        (node.state, node.state_change) = (state, now);
        self.live_count += usize::from(!node.dead_or_left());
        previous
    }

    /// Inserts a node at a random index, and moves the node that was at that index to the end. Returns the
    /// index.
    pub(super) fn insert(&mut self, node: NodeState, prng: &mut Prng) -> usize {
        let last_index = self.nodes.len();
        let index = prng.index(last_index);
        self.live_count += usize::from(!node.dead_or_left());
        let nodes = Arc::make_mut(&mut self.nodes);
        nodes.push(node);
        nodes.swap(index, last_index);
        self.len += 1;
        self.reindex([index, last_index].into_iter());
        index
    }

    /// Drops members that have been dead or left for longer than `retention`, and shuffles the others
    /// (`resetNodes`).
    pub(super) fn reset(
        &mut self,
        now: Instant,
        retention: Duration,
        prng: &mut Prng,
        mut on_reaped: impl FnMut(NodeName),
    ) {
        Arc::make_mut(&mut self.nodes).retain(|node| {
            let is_retained = !node.dead_or_left() || now.since(node.state_change) <= retention;
            if !is_retained {
                on_reaped(node.name);
            }
            is_retained
        });
        self.len = self.nodes.len();
        self.shuffle(prng);
    }

    fn shuffle(&mut self, prng: &mut Prng) {
        prng.shuffle(Arc::make_mut(&mut self.nodes).as_mut_slice());
        self.index_by_name = Arc::new(vec![NO_INDEX; self.index_by_name.len()]);
        self.reindex(0..self.nodes.len());
    }

    fn reindex(&mut self, moved_indices: impl Iterator<Item = usize>) {
        let index_by_name = Arc::make_mut(&mut self.index_by_name);
        for index in moved_indices {
            let name = self.nodes[index].name.0 as usize;
            if name >= index_by_name.len() {
                index_by_name.resize(name + 1, NO_INDEX);
            }
            index_by_name[name] = index as u32;
        }
    }
}

/// Adds random indices to `chosen` until there are `k` (`kRandomNodes`). It draws with replacement, at most
/// `3 * candidate_count` times, so it may find fewer than `k` even if there are enough candidates.
pub(super) fn k_random_nodes(
    prng: &mut Prng,
    chosen: &mut Vec<u32>,
    k: usize,
    candidate_count: usize,
    candidate_index: impl Fn(usize) -> u32,
    is_excluded: impl Fn(u32) -> bool,
) {
    for _ in 0..3 * candidate_count {
        if chosen.len() >= k {
            return;
        }
        let index = candidate_index(prng.index(candidate_count));
        if !is_excluded(index) && !chosen.contains(&index) {
            chosen.push(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_choice_may_miss_a_peer_of_a_small_cluster() {
        let mut prng = Prng::stream(1, "choice", 0);
        let mut missed_count = 0;
        for _ in 0..10_000 {
            let mut chosen = Vec::new();
            k_random_nodes(&mut prng, &mut chosen, 3, 3, |i| i as u32, |index| index == 0);
            assert!(chosen.len() <= 2 && !chosen.contains(&0));
            missed_count += 2 - chosen.len();
        }
        // The expected number is 20,000 × (2/3)^9.
        assert!((430..610).contains(&missed_count), "{missed_count}");
    }

    #[test]
    fn chosen_nodes_are_distinct_and_at_most_k() {
        let mut prng = Prng::stream(1, "choice", 0);
        for _ in 0..1000 {
            let mut chosen = vec![7];
            k_random_nodes(&mut prng, &mut chosen, 3, 100, |i| i as u32, |index| index % 2 == 0);
            assert!(chosen[0] == 7 && chosen.len() == 3 && chosen[1..].iter().all(|index| index % 2 == 1));
            chosen.sort_unstable();
            chosen.dedup();
            assert_eq!(chosen.len(), 3);
        }
        k_random_nodes(&mut prng, &mut Vec::new(), 3, 0, |i| i as u32, |_| false);
    }
}
