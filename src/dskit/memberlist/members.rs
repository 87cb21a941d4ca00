use std::sync::Arc;
use std::time::Duration;

use super::{Address, Meta, Name, State};
use crate::base::prng::Prng;
use crate::base::time::Instant;

/// What one node knows about a member (`memberlist.NodeState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeState {
    pub name: Name,
    pub address: Address,
    /// Its metadata.
    pub meta: Meta,
    /// The latest incarnation known here.
    pub incarnation: u32,
    pub state: State,
    pub state_change: Instant,
}

impl NodeState {
    /// Whether it is dead or has left.
    pub const fn dead_or_left(&self) -> bool {
        matches!(self.state, State::Dead | State::Left)
    }
}

/// The member table, in the random order in which members are probed.
#[derive(Debug, Clone, Default)]
pub(super) struct Members {
    /// Copies of a cluster share it until it changes, which is rare.
    nodes: Arc<Vec<NodeState>>,
    /// Positions in `nodes`, by the number of the name; [`NOWHERE`] for others.
    places: Arc<Vec<u32>>,
    /// How many there are: most events ask only that, and need not fetch the table for it.
    len: usize,
    not_gone: usize,
}

const NOWHERE: u32 = u32::MAX;

impl Members {
    /// A table of these nodes, in random order.
    pub(super) fn of(nodes: &[NodeState], prng: &mut Prng) -> Self {
        let not_gone = nodes.iter().filter(|node| !node.dead_or_left()).count();
        let mut members =
            Self { nodes: nodes.to_vec().into(), places: Arc::default(), len: nodes.len(), not_gone };
        members.shuffle(prng);
        members
    }

    pub(super) fn as_slice(&self) -> &[NodeState] {
        &self.nodes
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Whether a copy still has the same memory.
    pub(super) fn shares_storage(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.nodes, &other.nodes)
    }

    /// Number of alive and suspect members.
    pub(super) fn not_gone(&self) -> usize {
        self.not_gone
    }

    pub(super) fn place(&self, name: Name) -> Option<usize> {
        self.places.get(name.0 as usize).filter(|place| **place != NOWHERE).map(|place| *place as usize)
    }

    pub(super) fn get(&self, name: Name) -> Option<&NodeState> {
        Some(&self.nodes[self.place(name)?])
    }

    /// Changes everything but the state, which also updates a count.
    pub(super) fn update(&mut self, place: usize, incarnation: u32, address: Address, meta: Meta) {
        let node = &mut Arc::make_mut(&mut self.nodes)[place];
        (node.incarnation, node.address, node.meta) = (incarnation, address, meta);
    }

    pub(super) fn set_incarnation(&mut self, place: usize, incarnation: u32) {
        Arc::make_mut(&mut self.nodes)[place].incarnation = incarnation;
    }

    pub(super) fn set_state(&mut self, place: usize, state: State, now: Instant) -> State {
        let node = &mut Arc::make_mut(&mut self.nodes)[place];
        let before = node.state;
        self.not_gone -= usize::from(!node.dead_or_left());
        (node.state, node.state_change) = (state, now);
        self.not_gone += usize::from(!node.dead_or_left());
        before
    }

    /// Inserts a new node at a random position and moves the node there to the end. Returns the position.
    pub(super) fn insert(&mut self, node: NodeState, prng: &mut Prng) -> usize {
        let last = self.nodes.len();
        let place = prng.index(last);
        self.not_gone += usize::from(!node.dead_or_left());
        let nodes = Arc::make_mut(&mut self.nodes);
        nodes.push(node);
        nodes.swap(place, last);
        self.len += 1;
        self.note_places([place, last].into_iter());
        place
    }

    /// Drops members that have been gone for longer than `keep`, and shuffles the others (`resetNodes`).
    pub(super) fn reset(
        &mut self,
        now: Instant,
        keep: Duration,
        prng: &mut Prng,
        mut reaped: impl FnMut(Name),
    ) {
        Arc::make_mut(&mut self.nodes).retain(|node| {
            let stays = !node.dead_or_left() || now.since(node.state_change) <= keep;
            if !stays {
                reaped(node.name);
            }
            stays
        });
        self.len = self.nodes.len();
        self.shuffle(prng);
    }

    fn shuffle(&mut self, prng: &mut Prng) {
        prng.shuffle(Arc::make_mut(&mut self.nodes).as_mut_slice());
        self.places = Arc::new(vec![NOWHERE; self.places.len()]);
        self.note_places(0..self.nodes.len());
    }

    fn note_places(&mut self, moved: impl Iterator<Item = usize>) {
        let places = Arc::make_mut(&mut self.places);
        for place in moved {
            let name = self.nodes[place].name.0 as usize;
            if name >= places.len() {
                places.resize(name + 1, NOWHERE);
            }
            places[name] = place as u32;
        }
    }
}

/// Adds random positions to `chosen` until there are `k`, with at most three draws per candidate and with replacement
/// (`kRandomNodes`). So there may be fewer, even with enough candidates.
pub(super) fn k_random_nodes(
    prng: &mut Prng,
    chosen: &mut Vec<u32>,
    k: usize,
    candidates: usize,
    place: impl Fn(usize) -> u32,
    excluded: impl Fn(u32) -> bool,
) {
    for _ in 0..3 * candidates {
        if chosen.len() >= k {
            return;
        }
        let drawn = place(prng.index(candidates));
        if !excluded(drawn) && !chosen.contains(&drawn) {
            chosen.push(drawn);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_choice_may_miss_a_peer_of_a_small_cluster() {
        let mut prng = Prng::stream(1, "choice", 0);
        let mut missed = 0;
        for _ in 0..10_000 {
            let mut chosen = Vec::new();
            k_random_nodes(&mut prng, &mut chosen, 3, 3, |drawn| drawn as u32, |place| place == 0);
            assert!(chosen.len() <= 2 && !chosen.contains(&0));
            missed += 2 - chosen.len();
        }
        // 20,000 times (2/3)^9.
        assert!((430..610).contains(&missed), "{missed}");
    }

    #[test]
    fn the_chosen_are_different_and_no_more_than_wanted() {
        let mut prng = Prng::stream(1, "choice", 0);
        for _ in 0..1000 {
            let mut chosen = vec![7];
            k_random_nodes(&mut prng, &mut chosen, 3, 100, |drawn| drawn as u32, |place| place % 2 == 0);
            assert!(chosen[0] == 7 && chosen.len() == 3 && chosen[1..].iter().all(|place| place % 2 == 1));
            chosen.sort_unstable();
            chosen.dedup();
            assert_eq!(chosen.len(), 3);
        }
        k_random_nodes(&mut prng, &mut Vec::new(), 3, 0, |drawn| drawn as u32, |_| false);
    }
}
