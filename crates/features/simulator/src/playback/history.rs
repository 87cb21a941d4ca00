//! The other runs and the undo history as text, so that they outlast a reload.

use serde::{Deserialize, Serialize};

use super::Simulator;
use super::undo::{DeletedBranch, UndoEntry};

#[derive(Serialize, Deserialize)]
struct History {
    branches: Vec<DeletedBranch>,
    current: usize,
    compared: Option<usize>,
    branches_created: u32,
    undo_stack: Vec<UndoEntry>,
}

impl Simulator {
    pub fn write_history(&self) -> String {
        let history = History {
            branches: self.branches.iter().map(DeletedBranch::new).collect(),
            current: self.current,
            compared: self.compared,
            branches_created: self.branches_created,
            undo_stack: self.undo_stack.clone(),
        };
        serde_json::to_string(&history).unwrap_or_default()
    }

    /// Puts the current run back among the others. It changes nothing if the text is damaged.
    pub fn restore_history(&mut self, text: &str) -> Option<()> {
        let History { mut branches, current, compared, branches_created, undo_stack } =
            serde_json::from_str(text).ok()?;
        let own = (current < branches.len()).then(|| branches.remove(current))?;
        let mut branches: Vec<_> = branches.into_iter().map(DeletedBranch::restore).collect::<Option<_>>()?;

        own.lend_to(branches.insert_mut(current, self.branches.swap_remove(self.current)));
        self.compared = compared.filter(|index| *index < branches.len() && *index != current);
        (self.branches, self.current) = (branches, current);
        (self.branches_created, self.undo_stack) = (branches_created, undo_stack);
        self.mark_changed();
        Some(())
    }
}
