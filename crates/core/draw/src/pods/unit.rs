//! What runs one Loki process, and so what texts call it.

use std::fmt;

use ringside_engine::base::text::plural;
use ringside_engine::sim::Simulation;

/// It is displayed as a singular noun.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Unit {
    #[default]
    Pod,
    /// Outside Kubernetes, so there is no Service and no node.
    Container,
}

impl Unit {
    pub fn of(simulation: &Simulation) -> Self {
        match simulation.settings().supervisor {
            Some(supervisor) if !supervisor.is_kubernetes() => Self::Container,
            _ => Self::Pod,
        }
    }

    pub const fn noun(self) -> &'static str {
        match self {
            Self::Pod => "pod",
            Self::Container => "container",
        }
    }

    /// The noun at the start of a sentence or a label.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Pod => "Pod",
            Self::Container => "Container",
        }
    }

    /// What it runs on.
    pub const fn host(self) -> &'static str {
        match self {
            Self::Pod => "node",
            Self::Container => "machine",
        }
    }

    /// For example, `3 containers`.
    pub fn count(self, count: usize) -> String {
        plural(count as u64, self.noun())
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.noun())
    }
}
