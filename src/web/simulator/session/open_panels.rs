//! What a reader can open beside and below the picture.

/// What the panel at the side shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Side {
    Scenario,
    Settings,
    Commands,
}

/// What a drawer has in it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Drawer {
    Nodes,
    Log,
    Charts,
    Pages,
}

/// How high a drawer is at first, in pixels.
pub(crate) const USUAL_HEIGHT: f64 = 304.0;

impl Drawer {
    pub(crate) const ALL: [Self; 4] = [Self::Log, Self::Charts, Self::Nodes, Self::Pages];
    /// Those with a button on the picture; from there it is one more click to the others.
    pub(crate) const FIRST: [Self; 2] = [Self::Log, Self::Charts];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Nodes => "Nodes",
            Self::Log => "Logs",
            Self::Charts => "Charts",
            Self::Pages => "Pages",
        }
    }

    /// Its name in tests, and where it is remembered.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Nodes => "nodes",
            Self::Log => "log",
            Self::Charts => "charts",
            Self::Pages => "pages",
        }
    }

    pub(crate) fn of(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|drawer| drawer.key() == key)
    }
}
