//! An action of a menu.

use super::prompt::Question;
use crate::sim::Command;

/// An action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MenuItem {
    /// Its place in the menu.
    pub group: Group,
    /// Its key while the menu is open.
    pub key: char,
    /// Two or three words.
    pub label: String,
    /// What happens then, in a sentence.
    pub about: String,
    /// What to do when it is chosen.
    pub act: Act,
    /// Whether it causes damage.
    pub danger: bool,
    /// Why it is not possible now.
    pub disabled_reason: Option<String>,
}

/// Parts of a menu.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Group {
    Stop,
    Network,
    Clock,
    Disk,
    Ring,
    Ask,
}

/// What an action does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Act {
    /// Runs these commands.
    Do(Vec<Command>),
    /// Asks a question, then runs a command.
    Ask(Question),
    /// Follows the next heartbeat of a pod; `None` stops following.
    Follow(Option<String>),
}

/// Whether an action causes damage.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Weight {
    Danger,
    Harmless,
}

impl Group {
    /// Its heading.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Stop => "Process",
            Self::Network => "Network",
            Self::Clock => "Clock",
            Self::Disk => "Disk",
            Self::Ring => "Ring",
            Self::Ask => "Ask it",
        }
    }
}

impl MenuItem {
    pub(super) fn new(
        group: Group,
        (key, label): (char, &str),
        about: impl Into<String>,
        weight: Weight,
        act: Act,
    ) -> Self {
        let (label, about) = (label.to_owned(), about.into());
        Self { group, key, label, about, act, danger: weight == Weight::Danger, disabled_reason: None }
    }

    /// Disables the action if there is a reason. The first reason stays.
    pub(super) fn unless(mut self, disabled_reason: Option<String>) -> Self {
        self.disabled_reason = self.disabled_reason.or(disabled_reason);
        self
    }
}
