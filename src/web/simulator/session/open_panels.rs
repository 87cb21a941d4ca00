//! The panels that can take the inspector’s place: the toolbar’s, and the wider drawer.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SideTab {
    Scenario,
    Settings,
    Commands,
    More,
}

impl SideTab {
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Scenario => "Scenarios",
            Self::Settings => "Cluster",
            Self::Commands => "Faults",
            Self::More => "More",
        }
    }

    /// The identifier used in test IDs.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Scenario => "scenario",
            Self::Settings => "settings",
            Self::Commands => "commands",
            Self::More => "more",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DrawerTab {
    Beliefs,
    Nodes,
    Log,
    Charts,
    Endpoints,
}

impl DrawerTab {
    pub(crate) const ALL: [Self; 5] = [Self::Beliefs, Self::Log, Self::Charts, Self::Nodes, Self::Endpoints];
    /// The tabs with a button on the diagram. The others are reached from the open drawer.
    pub(crate) const PRIMARY: [Self; 3] = [Self::Beliefs, Self::Log, Self::Charts];

    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Beliefs => "Who believes what",
            Self::Nodes => "Nodes",
            Self::Log => "Logs",
            Self::Charts => "Charts",
            Self::Endpoints => "Pages",
        }
    }

    /// The identifier used in test IDs and stored preferences.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Beliefs => "beliefs",
            Self::Nodes => "nodes",
            Self::Log => "log",
            Self::Charts => "charts",
            Self::Endpoints => "pages",
        }
    }

    pub(crate) fn from_key(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|tab| tab.key() == key)
    }
}
