//! The items of a context menu.

use super::prompt::MenuPrompt;
use crate::sim::Command;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MenuItem {
    /// The section of the menu that the item is in.
    pub group: MenuGroup,
    /// The keyboard shortcut while the menu is open.
    pub key: char,
    /// The text shown in the menu, at most three words long.
    pub label: String,
    /// The description of the action, as a full sentence.
    pub about: String,
    /// The action that runs when the item is chosen.
    pub act: MenuAction,
    /// Whether the action is destructive, that is, whether it injects a fault.
    pub danger: bool,
    /// Why the item is currently disabled, if it is.
    pub disabled_reason: Option<String>,
}

/// A section of a menu.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum MenuGroup {
    /// Actions on the process: kill, stop, start, pause and restart.
    Stop,
    Network,
    Clock,
    Disk,
    Ring,
    /// Requests sent to the pod: readiness probe, push and query.
    Ask,
}

/// What a menu item does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MenuAction {
    /// Runs these commands.
    Do(Vec<Command>),
    /// Prompts for a value, then runs a command.
    Ask(MenuPrompt),
    /// Follows the next heartbeat of a pod; `None` stops following.
    Follow(Option<String>),
}

/// Whether an action is destructive.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Risk {
    Danger,
    Harmless,
}

impl MenuGroup {
    pub const fn heading(self) -> &'static str {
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
        group: MenuGroup,
        (key, label): (char, &str),
        description: impl Into<String>,
        risk: Risk,
        action: MenuAction,
    ) -> Self {
        let (label, description) = (label.to_owned(), description.into());
        Self {
            group,
            key,
            label,
            about: description,
            act: action,
            danger: risk == Risk::Danger,
            disabled_reason: None,
        }
    }

    /// Disables the item if `disabled_reason` is `Some`. An item that is already disabled keeps its first
    /// reason.
    pub(super) fn disabled_if(mut self, disabled_reason: Option<String>) -> Self {
        self.disabled_reason = self.disabled_reason.or(disabled_reason);
        self
    }
}
