//! What is open: the tab on the stage, and the panel beside it.

use ringside_cluster::shape::presets::{DESCRIBED_NAME, EXAMPLE_NAME};
use ringside_draw::pods::unit::Unit;
use ringside_simulator::story::LOG_LINE_SCENARIO;
use ringside_simulator::story::featured::Picture;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SideTab {
    Scenario,
    Cluster,
    More,
    Settings,
    Commands,
}

impl SideTab {
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Scenario => "Scenarios",
            Self::Cluster => "Cluster",
            Self::More => "More",
            Self::Settings => "All settings",
            Self::Commands => "Other faults",
        }
    }

    /// The identifier used in test IDs.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Scenario => "scenario",
            Self::Cluster => "cluster",
            Self::More => "more",
            Self::Settings => "settings",
            Self::Commands => "commands",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum StageTab {
    #[default]
    Ring,
    Pods,
    Copies,
    Messages,
    Beliefs,
    Logs,
    Metrics,
    Nodes,
    Endpoints,
}

impl From<Picture> for StageTab {
    fn from(picture: Picture) -> Self {
        match picture {
            Picture::Ring => Self::Ring,
            Picture::Pods => Self::Pods,
        }
    }
}

impl StageTab {
    /// The tabs that are always offered. The others are opened from More.
    pub(crate) const PRIMARY: [Self; 6] =
        [Self::Ring, Self::Pods, Self::Copies, Self::Messages, Self::Logs, Self::Metrics];

    /// The tabs that a link can name.
    pub(crate) const LINKED: [Self; 8] = [
        Self::Pods,
        Self::Copies,
        Self::Messages,
        Self::Beliefs,
        Self::Logs,
        Self::Metrics,
        Self::Nodes,
        Self::Endpoints,
    ];

    /// The tab on which a scenario opens. The ring can't show what these are about.
    pub(crate) fn for_scenario(name: &str) -> Self {
        match name {
            LOG_LINE_SCENARIO
            | DESCRIBED_NAME
            | EXAMPLE_NAME
            | "full-disk"
            | "object-store-outage"
            | "simple-scalable"
            | "fast-join-first-pod"
            | "fast-join-unresolvable-name"
            | "fast-join-dns-prefix"
            | "all-at-once-late-dns"
            | "abort-if-join-fails"
            | "no-pod-can-be-first" => Self::Pods,
            _ => Self::Ring,
        }
    }

    pub(crate) fn label(self, unit: Unit) -> &'static str {
        match self {
            Self::Pods if unit == Unit::Container => "Containers",
            Self::Logs if unit == Unit::Container => "Loki’s logs",
            Self::Ring => "Ring",
            Self::Pods => "Pods",
            Self::Copies => "Copies",
            Self::Messages => "Messages",
            Self::Beliefs => "Beliefs",
            Self::Logs => "Pod logs",
            Self::Metrics => "Metrics",
            Self::Nodes => "Table",
            Self::Endpoints => "Loki’s pages",
        }
    }

    /// The identifier used in links and test IDs.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Pods => "pods",
            Self::Copies => "copies",
            Self::Messages => "messages",
            Self::Beliefs => "beliefs",
            Self::Logs => "log",
            Self::Metrics => "metrics",
            Self::Nodes => "nodes",
            Self::Endpoints => "pages",
        }
    }
}
