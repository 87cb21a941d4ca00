//! The items of a context menu.

use ringside_engine::sim::Command;

use super::prompt::MenuPrompt;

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

    /// A harmless item in this section. It does nothing until it is given an action.
    pub(super) fn item(self, key: char, label: &str, about: impl Into<String>) -> MenuItem {
        MenuItem {
            group: self,
            key,
            label: label.to_owned(),
            about: about.into(),
            act: MenuAction::Do(Vec::new()),
            danger: false,
            disabled_reason: None,
        }
    }

    /// Like [`Self::item`], for a destructive action.
    pub(super) fn fault(self, key: char, label: &str, about: impl Into<String>) -> MenuItem {
        MenuItem { danger: true, ..self.item(key, label, about) }
    }
}

impl MenuItem {
    pub(super) fn runs(self, commands: impl Into<Vec<Command>>) -> Self {
        Self { act: MenuAction::Do(commands.into()), ..self }
    }

    pub(super) fn asks(self, prompt: MenuPrompt) -> Self {
        Self { act: MenuAction::Ask(prompt), ..self }
    }

    /// Disables the item if `disabled_reason` is `Some`. An item that is already disabled keeps its first
    /// reason.
    pub(super) fn disabled_if(mut self, disabled_reason: Option<String>) -> Self {
        self.disabled_reason = self.disabled_reason.or(disabled_reason);
        self
    }
}
