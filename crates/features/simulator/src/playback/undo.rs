//! The entries of the undo history.

use std::sync::Arc;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Scenario, TimedCommand};
use serde::{Deserialize, Serialize};

use crate::run::branch::Branch;

/// A user action, with the state needed to undo it. In every variant, `at` is the cursor position to return
/// to.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum UndoEntry {
    /// A branch was created.
    BranchCreated {
        created_name: Arc<str>,
        previous_name: Arc<str>,
        at: Instant,
    },
    /// A branch's commands were changed, without losing any recorded history.
    StepsChanged {
        branch_name: Arc<str>,
        previous_steps: Vec<TimedCommand>,
        at: Instant,
    },
    BranchDeleted(Box<DeletedBranch>),
    /// Another scenario replaced all branches.
    ScenarioOpened {
        previous_branches: Vec<DeletedBranch>,
        current_index: usize,
        branches_created: u32,
        at: Instant,
    },
}

/// A deleted branch. Runs are deterministic, so the scenario is enough to restore it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct DeletedBranch {
    name: Arc<str>,
    forked_from: Option<(Arc<str>, Instant)>,
    scenario: Scenario,
    visited_until: Instant,
}

impl DeletedBranch {
    pub(crate) fn new(branch: &Branch) -> Self {
        Self {
            name: Arc::clone(&branch.name),
            forked_from: branch.left.clone(),
            scenario: branch.scenario(),
            visited_until: branch.furthest_visited(),
        }
    }

    /// Gives its name and its past to a branch that has the same scenario.
    pub(crate) fn lend_to(self, branch: &mut Branch) {
        (branch.name, branch.left, branch.visited_until) = (self.name, self.forked_from, self.visited_until);
    }

    /// Recreates the branch, at its start.
    pub(crate) fn restore(self) -> Option<Branch> {
        let mut branch = Branch::new(&self.name, self.scenario).ok()?;
        (branch.left, branch.visited_until) = (self.forked_from, self.visited_until);
        Some(branch)
    }
}
