//! The tabs of the side panel, and of the drawer below the diagram.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SideTab {
    Scenario,
    Settings,
    Commands,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DrawerTab {
    Nodes,
    Log,
    Charts,
    Endpoints,
}

/// The drawer's initial height, in pixels.
pub(crate) const DEFAULT_DRAWER_HEIGHT: f64 = 304.0;

impl DrawerTab {
    pub(crate) const ALL: [Self; 4] = [Self::Log, Self::Charts, Self::Nodes, Self::Endpoints];
    /// The tabs with a button on the diagram. The others are reached from the open drawer.
    pub(crate) const PRIMARY: [Self; 2] = [Self::Log, Self::Charts];

    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Nodes => "Nodes",
            Self::Log => "Logs",
            Self::Charts => "Charts",
            Self::Endpoints => "Pages",
        }
    }

    /// The identifier used in test IDs and stored preferences.
    pub(crate) const fn key(self) -> &'static str {
        match self {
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
