//! What the reader is pointing at in the pictures of a cluster.

use super::geometry::Point;
use crate::base::time::Instant;

/// What is selected and under the pointer, and how to show it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Interaction {
    pub node: Option<u32>,
    /// What is under the pointer, in any of the pictures.
    pub hover: Option<Hover>,
    pub message: Option<u64>,
    /// A line being dragged from a node to the pointer.
    pub drag: Option<(u32, Point)>,
    /// A line being dragged through the picture, to cut the network.
    pub cut: Option<(Point, Point)>,
    /// Without motion: messages are counted instead of shown in flight.
    pub reduced_motion: bool,
}

/// What is under the pointer. All pictures highlight it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hover {
    Node(u32),
    /// A message, by its number.
    Message(u64),
    Link {
        from: u32,
        to: u32,
    },
    /// A zone, by its number.
    Zone(u16),
    /// A belief of one node about another.
    Cell(BeliefCell),
    /// A milestone, by its index in the history.
    Milestone(usize),
    /// A node at an instant.
    Lane {
        node: u32,
        at: Instant,
    },
}

/// A cell, given by two node numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BeliefCell {
    /// The observer; `None` for the row with the true state.
    pub observer: Option<u32>,
    /// The node that the belief is about.
    pub subject: u32,
}

impl Interaction {
    /// The node under the pointer, in any of the pictures.
    pub fn hovered_node(&self) -> Option<u32> {
        match self.hover? {
            Hover::Node(node) | Hover::Lane { node, .. } => Some(node),
            Hover::Cell(cell) => Some(cell.subject),
            Hover::Message(_) | Hover::Link { .. } | Hover::Zone(_) | Hover::Milestone(_) => None,
        }
    }

    /// Whether a node is selected or under the pointer.
    pub fn points_at(&self, node: u32) -> bool {
        self.node == Some(node) || self.hovered_node() == Some(node)
    }

    /// Whether a message is selected or under the pointer.
    pub fn points_at_message(&self, id: u64) -> bool {
        self.message == Some(id) || self.hover == Some(Hover::Message(id))
    }
}

impl From<BeliefCell> for Hover {
    fn from(cell: BeliefCell) -> Self {
        Self::Cell(cell)
    }
}
