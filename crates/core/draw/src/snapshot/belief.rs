//! Each node's view of every other node, in the ring and in memberlist.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;

/// One node's (the observer's) view of another node (the subject).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Belief {
    /// The state in the ring, including tombstones; `None` if the subject has no entry.
    pub ring: Option<DisplayedState>,
    /// The heartbeat's age in eighths of the timeout, at most 8; 0 if there is no heartbeat.
    pub age: u8,
    /// The state in memberlist; `None` if the observer never knew the subject, or has forgotten it.
    pub member: Option<MemberState>,
}

/// The beliefs of all observers about all nodes. Rows are observers and columns are subjects, both by node
/// index. The observers are all nodes, or the first few.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Beliefs {
    node_count: usize,
    cells: Vec<Belief>,
    /// For each observer, whether it has a view, which requires a running process.
    has_view: Vec<bool>,
    true_states: Vec<Belief>,
}

impl Beliefs {
    /// Sizes the matrix for `node_count` subjects, of which the first `observer_count` are also observers. If
    /// either count changes, all beliefs are cleared.
    pub fn resize(&mut self, observer_count: usize, node_count: usize) {
        if (self.has_view.len(), self.node_count) != (observer_count, node_count) {
            *self = Self {
                node_count,
                cells: vec![Belief::default(); observer_count * node_count],
                has_view: vec![false; observer_count],
                true_states: vec![Belief::default(); node_count],
            };
        }
    }

    pub(crate) fn observer_count(&self) -> usize {
        self.has_view.len()
    }

    pub fn node_count(&self) -> usize {
        self.node_count
    }

    /// The beliefs of an observer, by subject; `None` if its process is not running.
    pub fn row(&self, observer: u32) -> Option<&[Belief]> {
        let start = observer as usize * self.node_count;
        self.has_view.get(observer as usize)?.then(|| &self.cells[start..start + self.node_count])
    }

    /// Marks the observer as having a view, and returns its row to fill in.
    pub fn row_mut(&mut self, observer: u32) -> &mut [Belief] {
        self.has_view[observer as usize] = true;
        let start = observer as usize * self.node_count;
        &mut self.cells[start..start + self.node_count]
    }

    /// Marks the observer as having no view, because its process isn't running.
    pub fn clear_row(&mut self, observer: u32) {
        self.has_view[observer as usize] = false;
    }

    /// The true state, by subject.
    pub fn true_states(&self) -> &[Belief] {
        &self.true_states
    }

    pub fn true_states_mut(&mut self) -> &mut [Belief] {
        &mut self.true_states
    }

    /// Returns `(agreeing, total)`: the number of observers that agree with the true state on all subjects,
    /// ignoring heartbeat ages, and the number of observers that have a view.
    pub fn agreement_counts(&self) -> (usize, usize) {
        let rows = (0..self.observer_count() as u32).filter_map(|observer| self.row(observer));
        let agrees = |row: &[Belief]| {
            row.iter().zip(&self.true_states).all(|(belief, true_state)| belief.agrees_with(*true_state))
        };
        rows.fold((0, 0), |(agreeing, total), row| (agreeing + usize::from(agrees(row)), total + 1))
    }
}

impl Belief {
    /// The instance's state as ring clients see it; `None` if it has no entry or only a tombstone.
    pub fn visible_ring_state(self) -> Option<DisplayedState> {
        self.ring.filter(|state| *state != DisplayedState::LEFT)
    }

    /// Whether two beliefs are equivalent, ignoring heartbeat ages. A tombstone equals a missing entry,
    /// because ring clients never see it. Dead, left and unknown members are also equal, because none of them
    /// is contacted.
    pub fn agrees_with(self, other: Self) -> bool {
        self.ring_agrees_with(other) && self.member_agrees_with(other)
    }

    /// Whether two beliefs are equivalent for memberlist.
    pub(crate) fn member_agrees_with(self, other: Self) -> bool {
        let is_absent = |member: Option<MemberState>| {
            matches!(member, None | Some(MemberState::Dead | MemberState::Left))
        };
        self.member == other.member || is_absent(self.member) && is_absent(other.member)
    }

    /// Whether two beliefs are equivalent for the ring.
    pub(crate) fn ring_agrees_with(self, other: Self) -> bool {
        self.visible_ring_state() == other.visible_ring_state()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn observers_without_beliefs_do_not_disagree() {
        let mut beliefs = Beliefs::default();
        beliefs.resize(3, 3);
        let active = Belief { ring: Some(DisplayedState::ACTIVE), age: 1, member: Some(MemberState::Alive) };
        beliefs.true_states_mut().fill(active);
        beliefs.row_mut(0).fill(Belief { age: 3, ..active });
        beliefs.row_mut(1).fill(active);
        assert_eq!(beliefs.agreement_counts(), (2, 2), "ages differ, beliefs do not");
        beliefs.row_mut(1)[2].member = Some(MemberState::Suspect);
        assert_eq!(beliefs.agreement_counts(), (1, 2));
        beliefs.clear_row(1);
        assert_eq!((beliefs.agreement_counts(), beliefs.row(1)), ((1, 1), None));
    }

    #[test]
    fn there_can_be_fewer_observers_than_nodes() {
        let mut beliefs = Beliefs::default();
        beliefs.resize(2, 5);
        beliefs.row_mut(1)[4].ring = Some(DisplayedState::ACTIVE);
        assert_eq!((beliefs.row(1).unwrap().len(), beliefs.row(2)), (5, None));
        assert_eq!(beliefs.agreement_counts(), (0, 1));
    }

    #[test]
    fn a_tombstone_agrees_with_a_missing_entry() {
        let mut beliefs = Beliefs::default();
        beliefs.resize(1, 1);
        beliefs.row_mut(0)[0].ring = Some(DisplayedState::LEFT);
        assert_eq!(beliefs.agreement_counts(), (1, 1));
    }
}
