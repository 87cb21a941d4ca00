use std::collections::VecDeque;
use std::sync::Arc;

use super::table::Table;
use crate::base::bit_set::Bits;
use crate::dskit::memberlist::retransmit_queue::Turns;

/// What the packets of one round share.
#[derive(Debug, Clone)]
pub(super) struct Pick {
    pub(super) numbers: Vec<u32>,
    /// Where each stretch of them ends. A receiver handles one stretch after the other; in each, shorter messages come first, and
    /// equally long ones as they stand.
    pub(super) ends: Vec<u32>,
    /// The same numbers as a set.
    pub(super) set: Bits,
    pub(super) table: Arc<Table>,
}

/// The latest picks of all nodes, oldest first. Once the packets of one have arrived, its memory serves for another.
#[derive(Debug, Default)]
pub(super) struct Picks(VecDeque<Arc<Pick>>);

impl Clone for Picks {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Picks {
    /// More are under way only on a slow network.
    const MOST: usize = 64;

    /// A pick of everything that waits.
    pub(super) fn all_of(&mut self, turns: &Turns<u32>, set: &Bits, table: &Arc<Table>) -> Arc<Pick> {
        let is_spare =
            self.0.len() == Self::MOST || self.0.front().is_some_and(|it| Arc::strong_count(it) == 1);
        let oldest = if is_spare { self.0.pop_front() } else { None };
        let mut shared = oldest.unwrap_or_else(|| Arc::new(Pick::new(table)));
        let pick = Arc::make_mut(&mut shared);
        if !Arc::ptr_eq(&pick.table, table) {
            pick.table = Arc::clone(table);
        }
        pick.numbers.clear();
        pick.numbers.extend_from_slice(turns.messages());
        pick.set.copy(set);
        pick.ends.clear();
        turns.note_ends(&mut pick.ends);
        self.0.push_back(Arc::clone(&shared));
        shared
    }
}

impl Pick {
    fn new(table: &Arc<Table>) -> Self {
        Self { numbers: Vec::new(), ends: Vec::new(), set: Bits::default(), table: Arc::clone(table) }
    }
}
