//! Undoes the actions of a reader.

use std::sync::Arc;

use crate::base::time::Instant;
use crate::sim::{Scenario, TimedCommand};
use crate::simulator::run::branch::Branch;

/// How to undo an action.
#[derive(Debug)]
pub(crate) enum Undo {
    /// A branch was created.
    Made { made: Arc<str>, current: Arc<str>, at: Instant },
    /// A branch got other commands, without losing anything that was seen.
    Changed { branch: Arc<str>, steps: Vec<TimedCommand>, at: Instant },
    /// A branch was deleted.
    Discarded(Box<Gone>),
    /// Another scenario took the place of all branches.
    Opened { runs: Vec<Gone>, current: usize, named: u32, at: Instant },
}

/// A run that is gone. Run again it is the same, so no more is kept of it than its scenario.
#[derive(Debug)]
pub(crate) struct Gone {
    name: Arc<str>,
    left: Option<(Arc<str>, Instant)>,
    scenario: Scenario,
    reached: Instant,
}

impl Gone {
    pub(crate) fn new(branch: &Branch) -> Self {
        Self {
            name: Arc::clone(&branch.name),
            left: branch.left.clone(),
            scenario: branch.scenario(),
            reached: branch.reached(),
        }
    }

    /// The run once more, at its start.
    pub(crate) fn again(self) -> Option<Branch> {
        let mut branch = Branch::new(&self.name, self.scenario).ok()?;
        (branch.left, branch.reached) = (self.left, self.reached);
        Some(branch)
    }
}
