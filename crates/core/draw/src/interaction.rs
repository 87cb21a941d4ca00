//! Selection, hover and drag state, shared by the cluster diagrams.

use ringside_engine::base::time::Instant;

use super::geometry::Point;

/// The user's selection, hover and drag state, and whether to animate.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Interaction {
    /// The selected node.
    pub node: Option<u32>,
    /// The element under the pointer, in any of the diagrams.
    pub hover: Option<Hover>,
    /// The ID of the selected message.
    pub message: Option<u64>,
    /// A line being dragged from a node to the pointer.
    pub drag: Option<(u32, Point)>,
    /// The start and end of a line being dragged across the diagram, to cut the network.
    pub cut: Option<(Point, Point)>,
    /// If set, messages are counted instead of animated.
    pub reduced_motion: bool,
}

/// The element under the pointer. All diagrams highlight it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hover {
    Node(u32),
    /// A message, by its ID.
    Message(u64),
    /// The network link between two nodes.
    Link {
        from: u32,
        to: u32,
    },
    /// A zone, by its index.
    Zone(u16),
    /// A belief of one node about another.
    Cell(BeliefCell),
    /// A milestone, by its index in the history.
    Milestone(usize),
    /// A point in time on a node's lane of the timeline.
    Lane {
        node: u32,
        at: Instant,
    },
}

/// A cell of the belief matrix, identified by two node indices.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BeliefCell {
    /// The observer; `None` for the row with the true state.
    pub observer: Option<u32>,
    /// The node that the belief is about.
    pub subject: u32,
}

impl Interaction {
    /// The node under the pointer, in any of the diagrams.
    pub fn hovered_node(&self) -> Option<u32> {
        match self.hover? {
            Hover::Node(node) | Hover::Lane { node, .. } => Some(node),
            Hover::Cell(cell) => Some(cell.subject),
            Hover::Message(_) | Hover::Link { .. } | Hover::Zone(_) | Hover::Milestone(_) => None,
        }
    }

    /// Whether a node is selected or under the pointer.
    pub(crate) fn highlights_node(&self, node: u32) -> bool {
        self.node == Some(node) || self.hovered_node() == Some(node)
    }

    /// Whether a message is selected or under the pointer.
    pub(crate) fn highlights_message(&self, id: u64) -> bool {
        self.message == Some(id) || self.hover == Some(Hover::Message(id))
    }
}

impl From<BeliefCell> for Hover {
    fn from(cell: BeliefCell) -> Self {
        Self::Cell(cell)
    }
}

/// The index `step` places from `current` among `count` items in a circle. Without a current one, a step forward
/// leads to the first item, and a step back to the last.
pub fn step_around(current: Option<usize>, step: isize, count: usize) -> Option<usize> {
    let start = current.map_or(if step > 0 { -1 } else { 0 }, |index| index as isize);
    Some((start + step).checked_rem_euclid(count as isize)? as usize)
}
