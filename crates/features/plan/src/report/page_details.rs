//! The parts of a plan that only the page shows.

use ringside_change::upgrade::Upgrade;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct PageDetails {
    /// The plan's reason without the side effects, if those are among the costs.
    pub(super) reason: Option<String>,
    pub(super) costs: Vec<Cost>,
    /// What was simulated, for the pictures.
    pub(super) upgrade: Option<Upgrade>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Cost {
    pub(super) subject: Subject,
    pub(super) value: String,
    pub(super) note: String,
    pub(super) is_failure: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    Pushes,
    Queries,
    Failing,
    Clients,
    Lines,
    Warning,
    Time,
}

impl Subject {
    pub(super) const fn label(self) -> &'static str {
        match self {
            Self::Pushes => "Pushes",
            Self::Queries => "Queries",
            Self::Failing => "Failing",
            Self::Clients => "Clients",
            Self::Lines => "Log lines",
            Self::Warning => "Warning",
            Self::Time => "Time",
        }
    }
}
